//! A button with a menu. The menu is a popover, so no scrolling area can clip it.

use crate::platform;
use lightcone_model::page::command::Command;
use std::sync::atomic::{AtomicU32, Ordering};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, Node};
use yew::prelude::*;

/// Distance from the button and from the window's edges, in pixels.
const GAP_PX: f64 = 4.0;
/// A menu opens upwards if its button is below this fraction of the window.
const UPWARDS_FRACTION: f64 = 0.56;

static NEXT_ID: AtomicU32 = AtomicU32::new(0);

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// The tooltip.
    #[prop_or_default]
    pub name: Option<AttrValue>,
    /// The accessible name, if the button's text does not say what it is for.
    #[prop_or_default]
    pub label: Option<AttrValue>,
    pub text: AttrValue,
    #[prop_or_default]
    pub class: Classes,
    pub children: Html,
}

#[component]
pub(crate) fn Dropdown(props: &Props) -> Html {
    let id = use_memo((), |()| {
        AttrValue::from(format!("menu-{}", NEXT_ID.fetch_add(1, Ordering::Relaxed)))
    });
    let wrapper = use_node_ref();
    let menu = use_node_ref();

    let onclick = {
        let wrapper = wrapper.clone();
        let menu = menu.clone();
        move |_: MouseEvent| {
            if let (Some(button), Some(menu)) = (wrapper.cast(), menu.cast()) {
                place(&menu, &button);
            }
        }
    };

    let onfocusout = {
        let wrapper = wrapper.clone();
        let menu = menu.clone();
        move |e: FocusEvent| {
            let next = e
                .related_target()
                .and_then(|target| target.dyn_into::<Node>().ok());
            let has_focus_left = next.is_some()
                && wrapper
                    .get()
                    .is_some_and(|wrapper| !wrapper.contains(next.as_ref()));
            if has_focus_left && let Some(menu) = menu.cast::<HtmlElement>() {
                hide(&menu);
            }
        }
    };

    let onkeydown = {
        let menu = menu.clone();
        move |e: KeyboardEvent| {
            if let Some(menu) = menu.cast::<HtmlElement>() {
                handle_key(&menu, &e);
            }
        }
    };

    html! {
        <div class={classes!("menu", props.class.clone())} ref={wrapper} {onfocusout} {onkeydown}>
            <button
                type="button"
                popovertarget={&*id}
                title={props.name.clone()}
                aria-label={props.label.clone()}
                {onclick}
            >
                <span>{ &props.text }</span>
            </button>
            <div
                class="drop"
                popover="auto"
                id={&*id}
                ref={menu}
                role="group"
                aria-label={props.label.clone().unwrap_or_else(|| props.text.clone())}
            >
                { props.children.clone() }
            </div>
        </div>
    }
}

/// Puts a menu next to its button, on the side with more room.
fn place(menu: &Element, button: &Element) {
    let rect = button.get_bounding_client_rect();
    let width = platform::window_width();
    let height = platform::window_height();
    let (side, across) = if rect.left() + rect.right() > width {
        ("right", width - rect.right())
    } else {
        ("left", rect.left())
    };
    let (edge, along) = if rect.top() > height * UPWARDS_FRACTION {
        ("bottom", height - rect.top())
    } else {
        ("top", rect.bottom())
    };

    let room_px = height - along - 3.0 * GAP_PX;
    let along = along + GAP_PX;
    let style =
        format!("--across:{across}px;{side}:var(--inset);{edge}:{along}px;max-height:{room_px}px");
    let _ = menu.set_attribute("style", &style);
}

fn is_open(menu: &HtmlElement) -> bool {
    menu.matches(":popover-open").unwrap_or(false)
}

fn hide(menu: &HtmlElement) {
    if is_open(menu) {
        let _ = menu.hide_popover();
    }
}

/// Escape closes an open menu and nothing else.
fn handle_key(menu: &HtmlElement, e: &KeyboardEvent) {
    if is_open(menu) && e.key() == "Escape" {
        e.prevent_default();
        platform::focus_element(menu.previous_element_sibling().as_ref());
        hide(menu);
    }
}

/// Closes the menu around an event's target and focuses its button.
pub(crate) fn close_dropdown(e: &Event) {
    let menu = e
        .target_dyn_into::<Element>()
        .and_then(|target| target.closest("[popover]").ok().flatten());
    if let Some(menu) = menu.and_then(|menu| menu.dyn_into::<HtmlElement>().ok()) {
        platform::focus_element(menu.previous_element_sibling().as_ref());
        hide(&menu);
    }
}

/// A click handler that closes the menu and sends a command.
pub(crate) fn close_and_send(
    on_command: &Callback<Command>,
    command: impl Into<Command>,
) -> Callback<MouseEvent> {
    let command = command.into();
    on_command.reform(move |e: MouseEvent| {
        close_dropdown(&e);
        command.clone()
    })
}

/// An entry of a menu. `note` is small text beside it, such as its key.
pub(crate) fn menu_item(
    text: &str,
    note: &str,
    command: impl Into<Command>,
    on_command: &Callback<Command>,
) -> Html {
    html! {
        <button onclick={close_and_send(on_command, command)}>
            { text }
            if !note.is_empty() {
                <span aria-hidden="true">{ note }</span>
            }
        </button>
    }
}

/// An entry that is one of several alternatives.
pub(crate) fn menu_choice(
    text: &str,
    is_current: bool,
    command: impl Into<Command>,
    on_command: &Callback<Command>,
) -> Html {
    html! {
        <button
            aria-current={is_current.then_some("true")}
            onclick={close_and_send(on_command, command)}
        >
            { text }
        </button>
    }
}
