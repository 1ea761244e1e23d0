//! Tracks which of the lab's panels are visible, and scrolls to them.

use crate::platform::{document, is_small, prefers, window};
use gloo_timers::callback::Timeout;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{AddEventListenerOptions, Element, FocusOptions, HtmlElement, ScrollBehavior, ScrollIntoViewOptions};
use web_sys::{ScrollLogicalPosition, Window};
use yew::Callback;

const PANELS: &str = ".below .tabbed[data-for=lab] > .panel:has(> h2[tabindex])";
/// A panel counts as visible if it shows this fraction of what would fit.
const PART: f64 = 0.5;
/// Time allowed for rendering and layout.
const DRAWN_MS: u32 = 50;
/// Where a small screen's tabs are scrolled to, as a fraction of its height.
const TABS_AT: f64 = 0.5;

fn panels() -> Vec<Element> {
    let Ok(found) = document().query_selector_all(PANELS) else { return Vec::new() };
    (0..found.length()).filter_map(|i| found.item(i)?.dyn_into().ok()).collect()
}

pub(crate) fn panels_in_sight() -> Vec<bool> {
    let height = window().inner_height().ok().and_then(|h| h.as_f64()).unwrap_or(0.0);
    let place = |selector| Some(document().query_selector(selector).ok()??.get_bounding_client_rect());
    let (mut top, mut bottom) = (0.0_f64, height);
    if let Some(pane) = place(".card.below") {
        (top, bottom) = (top.max(pane.top()), bottom.min(pane.bottom()));
    }
    // On a small screen, sticky bars cover the edges.
    if let Some(chips) = place(".chips").filter(|chips| chips.bottom() > top && chips.bottom() < bottom) {
        top = chips.bottom();
    }
    if let Some(foot) = place(".transport") {
        bottom = bottom.min(foot.top());
    }
    let seen = |panel: Element| {
        let rect = panel.get_bounding_client_rect();
        let part = rect.bottom().min(bottom) - rect.top().max(top);
        rect.height() > 0.0 && part >= PART * rect.height().min(bottom - top)
    };
    panels().into_iter().map(seen).collect()
}

/// Scrolls to a panel after rendering, without moving the focus.
pub(crate) fn turn_to_panel(place: usize) {
    let turn = move || {
        if let Some(panel) = panels().get(place) {
            let options = ScrollIntoViewOptions::new();
            // Centre a ring, to show as much of it as possible.
            let ring = panel.query_selector("svg.ring").ok().flatten();
            options.set_block(ring.as_ref().map_or(ScrollLogicalPosition::Start, |_| ScrollLogicalPosition::Center));
            ring.as_ref().unwrap_or(panel).scroll_into_view_with_scroll_into_view_options(&options);
        }
    };
    // Repeat once the neighbours have their final size.
    [2 * DRAWN_MS, 8 * DRAWN_MS].into_iter().for_each(|ms| drop(Timeout::new(ms, turn).forget()));
}

/// Scrolls to a panel and focuses its heading.
pub(crate) fn show_panel(place: usize) {
    let panels = panels();
    let Some(panel) = panels.get(place) else { return };
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Start);
    let still = prefers("(prefers-reduced-motion: reduce)");
    options.set_behavior(if still { ScrollBehavior::Instant } else { ScrollBehavior::Smooth });
    panel.scroll_into_view_with_scroll_into_view_options(&options);
    let head = panel.query_selector("h2").ok().flatten().and_then(|head| head.dyn_into::<HtmlElement>().ok());
    if let Some(head) = head {
        let options = FocusOptions::new();
        options.set_prevent_scroll(true);
        let _ = head.focus_with_options(&options);
    }
}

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

/// A listener that is removed on drop.
struct Listens(Closure<dyn FnMut()>);

const EVENTS: [&str; 2] = ["scroll", "resize"];

impl Listens {
    fn new(look: Callback<()>) -> Listens {
        let closure = Closure::<dyn FnMut()>::new(move || look.emit(()));
        let options = AddEventListenerOptions::new();
        // Scroll events do not bubble.
        options.set_capture(true);
        options.set_passive(true);
        for name in EVENTS {
            let listener = closure.as_ref().unchecked_ref();
            let _ = window().add_event_listener_with_callback_and_add_event_listener_options(name, listener, &options);
        }
        Listens(closure)
    }
}

impl Drop for Listens {
    fn drop(&mut self) {
        let there: Option<Window> = web_sys::window();
        for name in EVENTS {
            let listener = self.0.as_ref().unchecked_ref();
            let _ = there.as_ref().map(|w| w.remove_event_listener_with_callback_and_bool(name, listener, true));
        }
    }
}

/// Calls `look` after every scroll, resize and render.
#[yew::hook]
pub(crate) fn use_sight(look: Callback<()>) {
    let newest = yew::use_mut_ref(|| look.clone());
    *newest.borrow_mut() = look;
    let call = move |newest: &Rc<RefCell<Callback<()>>>| {
        let look = newest.borrow().clone();
        look.emit(());
    };
    {
        let newest = Rc::clone(&newest);
        yew::use_effect_with((), move |()| {
            let listens = Listens::new(Callback::from(move |()| call(&newest)));
            move || drop(listens)
        });
    }
    // Wait for the other components to render.
    yew::use_effect(move || {
        let later = Timeout::new(DRAWN_MS, move || call(&newest));
        move || drop(later)
    });
}
