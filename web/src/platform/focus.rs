//! The keyboard focus: which element has it, moving it, and passing it to a neighbour when a key
//! press removes the focused element.

use super::window::{add_window_listener, document, window};
use gloo_timers::callback::Timeout;
use lightcone_model::page::KeyTarget;
use std::cell::{Cell, RefCell};
use wasm_bindgen::prelude::*;
use web_sys::{Element, Event, FocusEvent, HtmlElement, KeyboardEvent};
use yew::TargetCast;

/// Focusable elements.
const FOCUSABLE_SELECTOR: &str = "button:not(:disabled), summary, a[href], [tabindex], \
                                  select:not(:disabled), input:not(:disabled)";
/// Elements that may inherit the focus. Text fields would swallow the next shortcut.
const NEIGHBOUR_SELECTOR: &str = "button:not(:disabled), summary, a[href]";
/// Groups of buttons. Each is one tab stop, and the arrow keys move within it. The stage has none,
/// because there those keys go through the talk, whichever button the speaker has used last.
const GROUP_SELECTOR: &str =
    ":is([role=toolbar], .segmented, .section.steps:not(.expanded) ol):not(.present *)";
const MENU_SELECTOR: &str = "[role=menu], .menu:has(> :popover-open)";
const MENU_ENTRY_SELECTOR: &str = "button:enabled:not([popovertarget]), a, input:enabled, summary";
/// The search for a neighbour stops at these containers.
const PAGE_ROOT_SELECTOR: &str = ".page, #app, body";
/// The fallback, where all shortcuts work.
const DIAGRAM_SELECTOR: &str = "#diagram";
/// Delays after a key press at which the focus is checked. The later ones wait for the panels to
/// render.
const CHECK_DELAYS_MS: [u32; 3] = [20, 150, 400];

/// The last focused element.
#[derive(Clone)]
struct LastFocus {
    /// The element and its ancestors.
    ancestry: Vec<Element>,
    /// Its position at the key press.
    centre: (f64, f64),
}

thread_local! {
    static LAST_FOCUS: RefCell<Option<LastFocus>> = const { RefCell::new(None) };
    static IS_POINTER_DOWN: Cell<bool> = const { Cell::new(false) };
    /// Whether the focus came from a pointer, not from the keyboard.
    static FOCUSED_BY_POINTER: Cell<bool> = const { Cell::new(false) };
}

/// Unfocuses a clicked button. Some browsers activate it when Space is released, even if keydown
/// was cancelled.
pub(crate) fn blur_button() {
    if focused_element().is_some_and(|element| element.matches("button, summary").unwrap_or(false))
    {
        focus_selector(DIAGRAM_SELECTOR);
    }
}

/// Tracks whether the focus came from a pointer.
fn track_pointer_focus() {
    let on_pointer = Closure::<dyn FnMut(Event)>::new(|e: Event| {
        if e.type_() == "pointerdown" {
            IS_POINTER_DOWN.set(true);
            FOCUSED_BY_POINTER.set(true);
        } else {
            // Count the pointer as pressed until after the click, which comes next. A click on a
            // menu's entry moves the focus to the menu's button.
            Timeout::new(0, || IS_POINTER_DOWN.set(false)).forget();
        }
    });
    for name in ["pointerdown", "pointerup", "pointercancel"] {
        let _ = window().add_event_listener_with_callback_and_bool(
            name,
            on_pointer.as_ref().unchecked_ref(),
            true,
        );
    }
    on_pointer.forget();
}

fn centre_of(element: &Element) -> (f64, f64) {
    let rect = element.get_bounding_client_rect();
    (
        rect.x() + rect.width() / 2.0,
        rect.y() + rect.height() / 2.0,
    )
}

/// Checks the focus after every key that may close something.
pub(crate) fn install_focus_recovery() {
    track_pointer_focus();
    add_window_listener("focusin", |e: FocusEvent| {
        FOCUSED_BY_POINTER.set(IS_POINTER_DOWN.get());
        let element = e
            .target()
            .and_then(|target| target.dyn_into::<Element>().ok());
        LAST_FOCUS.set(element.as_ref().map(capture_focus));
    });

    let on_key = Closure::<dyn FnMut(KeyboardEvent)>::new(|e: KeyboardEvent| {
        if let (Some(element), "Enter" | " " | "Escape") = (focused_element(), e.key().as_str()) {
            LAST_FOCUS.set(Some(capture_focus(&element)));
            for delay_ms in CHECK_DELAYS_MS {
                Timeout::new(delay_ms, recover_lost_focus).forget();
            }
        }
    });
    // Listen in the capture phase, while the element still exists. Space activates a button on
    // `keyup`.
    for name in ["keydown", "keyup"] {
        let _ = window().add_event_listener_with_callback_and_bool(
            name,
            on_key.as_ref().unchecked_ref(),
            true,
        );
    }
    on_key.forget();
}

fn capture_focus(element: &Element) -> LastFocus {
    let parent_within_page = |element: &Element| {
        element
            .parent_element()
            .filter(|parent| !parent.matches(PAGE_ROOT_SELECTOR).unwrap_or(true))
    };
    LastFocus {
        centre: centre_of(element),
        ancestry: std::iter::successors(Some(element.clone()), parent_within_page).collect(),
    }
}

fn focused_element() -> Option<Element> {
    document()
        .active_element()
        .filter(|element| element.tag_name() != "BODY")
}

/// If the focus was lost, gives it to the nearest neighbour.
fn recover_lost_focus() {
    if focused_element().is_some() {
        return;
    }
    let Some(LastFocus { ancestry, centre }) = LAST_FOCUS.with_borrow(Clone::clone) else {
        return;
    };

    let previous = &ancestry[0];
    if is_visible(previous) && previous.matches(FOCUSABLE_SELECTOR).unwrap_or(false) {
        // The element is still there. A field was blurred on purpose, but a button has only moved
        // within its list, and gets the focus back.
        if !previous.matches("select, input").unwrap_or(true) {
            focus_without_scrolling(previous.unchecked_ref::<HtmlElement>());
        }
        return;
    }

    // The element is gone. Search its ancestors from the inside out, and fall back to the diagram.
    let distance = |element: &Element| {
        let (x, y) = centre_of(element);
        (x - centre.0).hypot(y - centre.1)
    };
    let nearest_focusable = |container: &Element| {
        if container.has_attribute("tabindex") {
            return Some(container.clone());
        }
        let all = visible_elements(container, NEIGHBOUR_SELECTOR).into_iter();
        all.min_by(|a, b| distance(a).total_cmp(&distance(b)))
    };
    let next = ancestry[1..]
        .iter()
        .filter(|container| is_visible(container))
        .find_map(nearest_focusable);
    let next = next.or_else(|| document().query_selector(DIAGRAM_SELECTOR).ok()?);
    if let Some(next) = next {
        focus_without_scrolling(next.unchecked_ref::<HtmlElement>());
    }
}

pub(crate) fn has_element(selector: &str) -> bool {
    document().query_selector(selector).ok().flatten().is_some()
}

pub(crate) fn focus_selector(selector: &str) {
    focus_element(document().query_selector(selector).ok().flatten().as_ref());
}

/// Focuses a text area and selects its text.
pub(crate) fn select_text_area(selector: &str) {
    let area = document().query_selector(selector).ok().flatten();
    focus_element(area.as_ref());
    if let Some(area) = area
        .as_ref()
        .and_then(|area| area.dyn_ref::<web_sys::HtmlTextAreaElement>())
    {
        area.select();
    }
}

/// Focuses `selector` inside `container` on mount, and restores the focus on unmount.
#[yew::hook]
pub(crate) fn use_focus(container: yew::NodeRef, selector: &'static str) {
    yew::use_effect_with((), move |()| {
        let previous = document().active_element();
        let was_by_pointer = FOCUSED_BY_POINTER.get();
        // Fall back to the container if the element is gone by then, such as a dropped message.
        let ancestor = previous
            .as_ref()
            .and_then(|e| e.parent_element()?.closest("[tabindex]").ok()?);
        let initial = container
            .cast::<Element>()
            .and_then(|e| e.query_selector(selector).ok().flatten());
        focus_element(initial.as_ref());
        move || {
            let restore_to = previous.filter(|e| e.is_connected()).or(ancestor);
            if let Some(element) = restore_to {
                focus_without_scrolling(element.unchecked_ref());
                FOCUSED_BY_POINTER.set(was_by_pointer);
            }
        }
    });
}

/// Focuses without scrolling.
pub(super) fn focus_without_scrolling(element: &HtmlElement) {
    let options = web_sys::FocusOptions::new();
    options.set_prevent_scroll(true);
    let _ = element.focus_with_options(&options);
}

/// Also works for SVG elements.
pub(crate) fn focus_element(element: Option<&Element>) {
    if let Some(element) = element {
        let _ = element.unchecked_ref::<HtmlElement>().focus();
    }
}

pub(crate) fn is_focused_by_pointer() -> bool {
    FOCUSED_BY_POINTER.get()
}

pub(crate) fn nothing_has_focus() -> bool {
    focused_element().is_none()
}

fn visible_elements(container: &Element, selector: &str) -> Vec<Element> {
    let all = container
        .query_selector_all(selector)
        .expect("the selector is valid");
    (0..all.length())
        .filter_map(|n| all.get(n)?.dyn_into().ok())
        .filter(is_visible)
        .collect()
}

fn is_visible(element: &Element) -> bool {
    // The content of a closed fold keeps its size.
    let is_folded = element.matches("details:not([open]) > :not(summary) *") == Ok(true);
    !is_folded && element.get_bounding_client_rect().width() > 0.0
}

/// A group's buttons, without the entries of their menus.
fn group_buttons(group: &Element) -> Vec<Element> {
    visible_elements(group, "button:enabled:not(:scope [popover] *)")
}

/// Takes all but one button of each group out of the tab order, for one press of Tab. A lasting
/// `tabindex` would go stale as buttons come and go.
fn leave_one_tab_stop_per_group() {
    let body = document().body().expect("the page has a body");
    for group in visible_elements(&body, GROUP_SELECTOR) {
        let buttons = group_buttons(&group);
        let find = |selector| buttons.iter().position(|b| b.matches(selector) == Ok(true));
        let stop = find(":focus, :has(+ :popover-open)")
            .or_else(|| find("[aria-pressed=true], [aria-current]"))
            .unwrap_or(0);
        for (index, button) in buttons.into_iter().enumerate() {
            let _ = button.set_attribute("tabindex", if index == stop { "0" } else { "-1" });
            Timeout::new(0, move || drop(button.remove_attribute("tabindex"))).forget();
        }
    }
}

/// The control that an arrow key leads to, within the open menu or the focused group.
fn arrow_key_target(e: &KeyboardEvent) -> Option<Element> {
    let (is_vertical, is_forward) = match e.key().as_str() {
        "ArrowDown" => (true, true),
        "ArrowUp" => (true, false),
        "ArrowRight" => (false, true),
        "ArrowLeft" => (false, false),
        _ => return None,
    };
    let has_modifier = e.shift_key() || e.alt_key() || e.ctrl_key() || e.meta_key();
    let focused = focused_element()?;
    let target = key_target(e);
    if has_modifier || target.is_text_input || e.default_prevented() {
        return None;
    }

    let controls = if is_vertical && let Some(menu) = focused.closest(MENU_SELECTOR).ok()? {
        visible_elements(&menu, MENU_ENTRY_SELECTOR)
    } else if target.is_keyboard_focused_button {
        group_buttons(&focused.closest(GROUP_SELECTOR).ok()??)
    } else {
        // After a click, the arrow keys still move through time.
        return None;
    };

    let next = match controls.iter().position(|control| *control == focused) {
        Some(index) if is_forward => (index + 1) % controls.len(),
        Some(index) => index.checked_sub(1).unwrap_or(controls.len() - 1),
        None if is_vertical => 0,
        None => return None,
    };
    controls.into_iter().nth(next)
}

/// Must be installed before the shortcuts, which leave a handled key alone.
pub(crate) fn install_focus_groups() {
    add_window_listener("keydown", |e: KeyboardEvent| {
        if e.key() == "Tab" {
            set_tabbed(true);
            leave_one_tab_stop_per_group();
        } else if let Some(next) = arrow_key_target(&e) {
            e.prevent_default();
            focus_element(Some(&next));
        }
    });
    add_window_listener("pointerdown", |_: Event| set_tabbed(false));
}

/// Tells the style sheets whether the user has pressed Tab since the last click. Browsers show a
/// focus frame after any key.
fn set_tabbed(is_tabbed: bool) {
    if let Some(root) = document().document_element() {
        let _ = root.toggle_attribute_with_force("data-tabbed", is_tabbed);
    }
}

/// The properties of an event's target that decide which keys it needs for itself.
pub(crate) fn key_target(e: &Event) -> KeyTarget {
    let Some(element) = e.target_dyn_into::<HtmlElement>() else {
        return KeyTarget::default();
    };
    let matches = |selector| element.matches(selector).unwrap_or(false);
    // Measuring forces a layout, so only scrolling panes are measured.
    let overflows = || {
        element.scroll_width() > element.client_width() + 1
            || element.scroll_height() > element.client_height() + 1
    };
    KeyTarget {
        is_text_input: element.is_content_editable()
            || matches("textarea, select, input:not([type=range]):not([type=checkbox])"),
        is_form_field: matches("input, select, textarea"),
        is_check_box: matches("input[type=checkbox]"),
        is_clicked_check_box: FOCUSED_BY_POINTER.get() && matches("input[type=checkbox]"),
        is_scrollable: matches(".scroll") && overflows(),
        is_keyboard_focused_button: !FOCUSED_BY_POINTER.get() && matches("button, summary, a"),
    }
}
