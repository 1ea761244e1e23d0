//! Commands for guides and presentations.

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum GuideCommand {
    /// Opens the current lab's guide.
    Open,
    /// Opens the tour of all labs.
    Tour,
    /// A guide's JSON has arrived. With `restored`, the open run comes from a link or reload and is kept.
    Fetched {
        name: &'static str,
        text: String,
        step: usize,
        restored: bool,
    },
    /// Goes to a step.
    To(usize),
    /// Resets the current step after the user has deviated from it.
    Restore,
    Leave,
    Answer(Vec<String>),
    /// Reveals the answer or performs the task.
    ShowMe,
    /// Selects an event that the text mentions.
    Event(String),
    /// Highlights a panel that the text mentions.
    Panel(String),
    Present {
        enabled: bool,
    },
    /// Moves through a presentation.
    Slide(Slide),
    /// Opens the speaker view in a second window.
    SpeakerView,
}

/// Where a key leads in a presentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Slide {
    First,
    Previous,
    Next,
    Last,
}
