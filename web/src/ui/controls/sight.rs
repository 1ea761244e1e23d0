//! Scrolls parts of the page into view.

use crate::platform::{document, is_small, window};
use gloo_timers::callback::Timeout;
use web_sys::{ScrollIntoViewOptions, ScrollLogicalPosition};

/// Time allowed for rendering and layout.
const DRAWN_MS: u32 = 50;
/// Where a small screen's tabs are scrolled to, as a fraction of its height.
const TABS_AT: f64 = 0.5;

/// Scrolls an element to the top after rendering.
pub(crate) fn bring(selector: &'static str) {
    bring_to(selector, ScrollLogicalPosition::Start);
}

/// Like [`bring`], but scrolls as little as possible.
pub(crate) fn bring_near(selector: &'static str) {
    bring_to(selector, ScrollLogicalPosition::Nearest);
}

fn bring_to(selector: &'static str, block: ScrollLogicalPosition) {
    let bring = move || {
        let options = ScrollIntoViewOptions::new();
        options.set_block(block);
        if let Ok(Some(part)) = document().query_selector(selector) {
            part.scroll_into_view_with_scroll_into_view_options(&options);
        }
    };
    Timeout::new(2 * DRAWN_MS, bring).forget();
}

/// On a small screen, scrolls back to the diagram after a panel below it has changed what it shows.
pub(crate) fn return_to_diagram() {
    if is_small() {
        bring(".card.diagram");
    }
}

/// On a small screen, scrolls the tabs up so that the selected panel is visible.
pub(crate) fn raise_tabs() {
    if !is_small() {
        return;
    }
    let raise = || {
        let height = window().inner_height().ok().and_then(|h| h.as_f64()).unwrap_or(0.0);
        let tabs = document().query_selector(".tabs").ok().flatten();
        let too_low = tabs.map_or(0.0, |tabs| tabs.get_bounding_client_rect().top() - TABS_AT * height);
        if too_low > 0.0 {
            window().scroll_by_with_x_and_y(0.0, too_low);
        }
    };
    Timeout::new(DRAWN_MS, raise).forget();
}

/// Scrolls the right column back to its top, or the inspector where it lies over a small screen.
pub(crate) fn rewind_side() {
    for selector in [".side", "[data-slot=inspect]"] {
        if let Ok(Some(part)) = document().query_selector(selector) {
            part.set_scroll_top(0);
        }
    }
}
