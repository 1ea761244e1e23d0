//! How the page presents a lab.

/// A group of scenarios in the picker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Topic {
    pub title: &'static str,
    /// Scenario ids, with the simplest first.
    pub scenarios: &'static [&'static str],
}

/// A lab's wishes for the screen. The page has a default for everything that is empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScreenHints {
    /// A short sentence for the lab's card on the start screen.
    pub tagline: &'static str,
    /// The ids of the views in the narrow left pane and the wide right one. Besides the lab's
    /// own panels, these can be the page's "system", "relation" and "clock-table". A view without
    /// a listed id is named by its title.
    pub panes: [&'static str; 2],
    /// The id of the view that assignments ask for. Reports include it.
    pub table: &'static str,
    /// The heading above the list of requests.
    pub request_heading: &'static str,
    /// The basics come first. If there are topics, a scenario without one opens only by its id.
    pub topics: &'static [Topic],
    /// Values of settings with their names, where a capital letter is not enough.
    pub value_names: &'static [(&'static str, &'static str)],
}

impl ScreenHints {
    pub const NONE: ScreenHints = ScreenHints {
        tagline: "",
        panes: ["", ""],
        table: "",
        request_heading: "",
        topics: &[],
        value_names: &[],
    };
}
