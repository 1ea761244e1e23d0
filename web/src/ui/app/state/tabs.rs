//! The selected tab in each part of the screen.

use crate::model::command::Tab;

pub(crate) struct Tabs {
    pub left: Tab,
    pub middle: Tab,
    /// The only panel that a small screen shows.
    pub small: Tab,
}

impl Tabs {
    pub(crate) fn new() -> Tabs {
        Tabs { left: Tab::Act, middle: Tab::Lab, small: Tab::Lab }
    }

    pub(crate) fn show(&mut self, tab: Tab) {
        self.small = tab;
        if tab.is_beside() {
            self.left = tab;
        } else if !matches!(tab, Tab::Inspect | Tab::Code) {
            self.middle = tab;
        }
    }

    /// The ids to store. Showing them in this order restores the selection.
    pub(crate) fn text(&self) -> String {
        [self.left, self.middle, self.small].map(Tab::id).join(" ")
    }
}
