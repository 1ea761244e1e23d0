//! Scrolls parts of the page into view.

use crate::platform::document;
use web_sys::{ScrollIntoViewOptions, ScrollLogicalPosition};

/// Scrolls that wait for the next render, which creates or moves their elements.
#[derive(Default)]
pub(crate) struct PendingScrolls(Vec<(&'static str, ScrollLogicalPosition)>);

impl PendingScrolls {
    pub(crate) fn show_at_top(&mut self, selector: &'static str) {
        self.0.push((selector, ScrollLogicalPosition::Start));
    }

    /// Scrolls as little as possible.
    pub(crate) fn show(&mut self, selector: &'static str) {
        self.0.push((selector, ScrollLogicalPosition::Nearest));
    }

    pub(crate) fn after_render(&mut self) {
        for (selector, block) in self.0.drain(..) {
            scroll_into_view(selector, block);
        }
    }
}

/// Scrolls an element that is already there to the top.
pub(crate) fn scroll_to_top(selector: &str) {
    scroll_into_view(selector, ScrollLogicalPosition::Start);
}

fn scroll_into_view(selector: &str, block: ScrollLogicalPosition) {
    let options = ScrollIntoViewOptions::new();
    options.set_block(block);
    if let Ok(Some(element)) = document().query_selector(selector) {
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}
