//! Moves the keyboard focus to a neighbour when a key press removes the focused element.

use super::window::{document, focus, focus_still, window};
use gloo_timers::callback::Timeout;
use std::cell::{Cell, RefCell};
use wasm_bindgen::prelude::*;
use web_sys::{Element, Event, EventTarget, FocusEvent, HtmlElement, KeyboardEvent};

/// Focusable elements.
const TAKES_IT: &str =
    "button:not(:disabled), summary, a[href], [tabindex], select:not(:disabled), input:not(:disabled)";
/// Elements that may inherit the focus. Text fields would swallow the next shortcut.
const NEIGHBOUR: &str = "button:not(:disabled), summary, a[href]";
/// The search for a neighbour stops at these containers.
const WHOLE: &str = ".page, #app, body";
/// The fallback, where all shortcuts work.
const DIAGRAM: &str = "#diagram";
/// Delays after a key press at which the focus is checked. The later ones wait for the panels to render.
const LOOKS_MS: [u32; 3] = [20, 150, 400];

/// The last focused element.
#[derive(Clone)]
struct Had {
    /// The element and its ancestors.
    chain: Vec<Element>,
    /// Its position at the key press.
    at: (f64, f64),
}

thread_local! {
    static HAD: RefCell<Option<Had>> = const { RefCell::new(None) };
    /// `DOWN`: a pointer is pressed. `CLICKED`: the focus came from a pointer.
    static DOWN: Cell<bool> = const { Cell::new(false) };
    static CLICKED: Cell<bool> = const { Cell::new(false) };
}

/// Whether the target handles Space and Enter itself. A button focused by a click does not count.
pub(crate) fn is_button(target: Option<EventTarget>) -> bool {
    let element = target.and_then(|target| target.dyn_into::<Element>().ok());
    !CLICKED.get() && element.is_some_and(|element| element.matches("button, summary, a").unwrap_or(false))
}

/// Unfocuses a clicked button. Some browsers activate it when Space is released, even if keydown was cancelled.
pub(crate) fn leave_button() {
    if focused().is_some_and(|element| element.matches("button, summary").unwrap_or(false)) {
        focus(DIAGRAM);
    }
}

/// Tracks whether the focus came from a pointer.
fn watch_pointers() {
    let on_pointer = Closure::<dyn FnMut(Event)>::new(|e: Event| {
        let is_down = e.type_() == "pointerdown";
        DOWN.set(is_down);
        CLICKED.set(is_down || CLICKED.get());
    });
    for name in ["pointerdown", "pointerup", "pointercancel"] {
        let _ = window().add_event_listener_with_callback_and_bool(name, on_pointer.as_ref().unchecked_ref(), true);
    }
    on_pointer.forget();
}

fn middle(element: &Element) -> (f64, f64) {
    let rect = element.get_bounding_client_rect();
    (rect.x() + rect.width() / 2.0, rect.y() + rect.height() / 2.0)
}

/// Checks the focus after every key that may close something.
pub(crate) fn keep_focus() {
    watch_pointers();
    let had = Closure::<dyn FnMut(FocusEvent)>::new(|e: FocusEvent| {
        CLICKED.set(DOWN.get());
        let element = e.target().and_then(|target| target.dyn_into::<Element>().ok());
        HAD.with(|had| *had.borrow_mut() = element.map(|element| of(&element)));
    });
    let _ = window().add_event_listener_with_callback("focusin", had.as_ref().unchecked_ref());
    had.forget();
    let on_key = Closure::<dyn FnMut(KeyboardEvent)>::new(|e: KeyboardEvent| {
        if let (Some(element), "Enter" | " " | "Escape") = (focused(), e.key().as_str()) {
            HAD.with(|had| *had.borrow_mut() = Some(of(&element)));
            LOOKS_MS.into_iter().for_each(|ms| drop(Timeout::new(ms, pass_on).forget()));
        }
    });
    // Capture, so that the element still exists. Space activates on keyup.
    for name in ["keydown", "keyup"] {
        let _ = window().add_event_listener_with_callback_and_bool(name, on_key.as_ref().unchecked_ref(), true);
    }
    on_key.forget();
}

fn of(element: &Element) -> Had {
    let inside = |element: &Element| element.parent_element().filter(|parent| !parent.matches(WHOLE).unwrap_or(true));
    Had { at: middle(element), chain: std::iter::successors(Some(element.clone()), inside).collect() }
}

fn focused() -> Option<Element> {
    document().active_element().filter(|element| element.tag_name() != "BODY")
}

/// If the focus was lost, gives it to the nearest neighbour.
fn pass_on() {
    let had = HAD.with(|had| had.borrow().clone()).filter(|_| focused().is_none());
    let Some(Had { chain, at }) = had else { return };
    let is_seen = |element: &Element| element.get_bounding_client_rect().width() > 0.0;
    let before = &chain[0];
    if is_seen(before) && before.matches(TAKES_IT).unwrap_or(false) {
        // A field was blurred on purpose; a button was only moved within its list.
        if !before.matches("select, input").unwrap_or(true) {
            focus_still(before.unchecked_ref::<HtmlElement>());
        }
        return;
    }
    let far = |element: &Element| {
        let (x, y) = middle(element);
        (x - at.0).hypot(y - at.1)
    };
    let inside = |place: &Element| {
        if place.has_attribute("tabindex") {
            return Some(place.clone());
        }
        let all = place.query_selector_all(NEIGHBOUR).ok()?;
        let all = (0..all.length()).filter_map(|n| all.get(n)?.dyn_into::<Element>().ok()).filter(is_seen);
        all.min_by(|a, b| far(a).total_cmp(&far(b)))
    };
    let next = chain[1..].iter().filter(|place| is_seen(place)).find_map(inside);
    let next = next.or_else(|| document().query_selector(DIAGRAM).ok()?);
    if let Some(next) = next {
        focus_still(next.unchecked_ref::<HtmlElement>());
    }
}
