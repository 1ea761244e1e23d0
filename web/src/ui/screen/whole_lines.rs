//! Hides the lines of text that the edges of a scrolling section would cut in half.

use crate::platform;
use wasm_bindgen::prelude::*;
use web_sys::{Element, Event, HtmlElement};

/// The parts of the column that scroll, so that the others stay in view.
const AREAS: [&str; 2] = [
    ".steps:not(.expanded) ol",
    ".section.inspector:not(.expanded)",
];
/// The elements in them that consist of lines of one height.
const PARAGRAPHS: &str = "li span, header, h3, p, dt, dd, .add-step";
/// Positions are rounded, and a line has some space above and below its letters.
const TOLERANCE_PX: f64 = 2.0;

/// Call this after each render.
pub(crate) fn hide_cut_lines() {
    for selector in AREAS {
        if let Ok(Some(area)) = platform::document().query_selector(selector) {
            clip_to_whole_lines(area.unchecked_ref());
        }
    }
}

pub(crate) fn hide_cut_lines_after_scrolling() {
    let on_scroll = Closure::<dyn FnMut(Event)>::new(|event: Event| {
        if let Some(Ok(area)) = event.target().map(JsCast::dyn_into::<HtmlElement>)
            && area.matches(&AREAS.join(",")) == Ok(true)
        {
            clip_to_whole_lines(&area);
        }
    });
    // Scroll events do not bubble.
    let _ = platform::window().add_event_listener_with_callback_and_bool(
        "scroll",
        on_scroll.as_ref().unchecked_ref(),
        true,
    );
    on_scroll.forget();
}

fn clip_to_whole_lines(area: &HtmlElement) {
    let mut clip = String::new();
    let remaining_px = area.scroll_height() - area.client_height();
    if remaining_px > 0 {
        let bounds = area.get_bounding_client_rect();
        let above = line_at(area, bounds.top()).map_or(0.0, |(_, end)| end - bounds.top());
        let below = line_at(area, bounds.bottom()).map_or(0.0, |(top, _)| bounds.bottom() - top);
        clip = format!("inset({}px 0 {}px)", above as i32, below as i32);
    }
    // Setting the same value again would make the browser compute styles again.
    if area.get_attribute("data-clip").unwrap_or_default() != clip {
        let _ = area.set_attribute("data-clip", &clip);
        let _ = area.style().set_property("--whole-lines", &clip);
    }
    let has_more = area.scroll_top() + 1 < remaining_px;
    let _ = area.toggle_attribute_with_force("data-continues", has_more);
}

/// The top and the bottom of the line of text that `y` cuts.
fn line_at(area: &Element, y: f64) -> Option<(f64, f64)> {
    let paragraphs = area.query_selector_all(PARAGRAPHS).ok()?;
    let mut paragraphs = (0..paragraphs.length()).filter_map(|index| paragraphs.get(index));
    paragraphs.find_map(|paragraph| {
        let paragraph: &Element = paragraph.unchecked_ref();
        let bounds = paragraph.get_bounding_client_rect();
        if !(bounds.top()..bounds.bottom()).contains(&y) {
            return None;
        }
        let line_count = (bounds.height() / line_height(paragraph)?).round().max(1.0);
        let height = bounds.height() / line_count;
        let top = y - (y - bounds.top()) % height;
        let is_cut = (top + TOLERANCE_PX..top + height - TOLERANCE_PX).contains(&y);
        is_cut.then_some((top, top + height))
    })
}

fn line_height(element: &Element) -> Option<f64> {
    let style = platform::window().get_computed_style(element).ok()??;
    let value = style.get_property_value("line-height").ok()?;
    value.strip_suffix("px")?.parse().ok()
}
