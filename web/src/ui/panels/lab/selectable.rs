//! Selectable items such as cache lines. A click shows one on the lanes; hovering highlights it in
//! all panels.

use crate::ui::controls::send;
use lightcone_base::json::quote;
use lightcone_model::page::command::Command;
use lightcone_trace::frame::SelectableRow;
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget};
use yew::prelude::*;

/// The context for rendering items.
#[derive(Clone)]
pub(super) struct SelectionContext {
    /// The setup field that names the selected item.
    pub setup_field: Option<&'static str>,
    /// The hovered item's key; empty if there is none.
    pub hovered: UseStateHandle<String>,
    pub on_command: Callback<Command>,
}

/// The attribute with an item's key.
const ITEM_KEY_ATTRIBUTE: &str = "data-thing";

impl SelectionContext {
    /// A button that toggles an item's selection.
    fn render_item_button(&self, name: Html, key: &str, selected: bool) -> Html {
        let Some(field) = self.setup_field else {
            return name;
        };
        let json = quote(if selected { "" } else { key });
        let onclick = send(&self.on_command, Command::SetSetupField(field, json));
        let title = if selected {
            "Shown on the lanes. Click to deselect."
        } else {
            "Show on the lanes"
        };
        html! {
            <button class="thing" aria-pressed={selected.to_string()} {title} {onclick}>
                { name }
            </button>
        }
    }

    /// The same button, invisible over a drawing.
    pub(super) fn render_hotspot(&self, label: &str, key: &str, selected: bool) -> Html {
        let button = self.render_item_button(
            html! {
                <span class="sr">{ label }</span>
            },
            key,
            selected,
        );
        html! {
            <span class={self.item_classes(key, selected)} data-thing={key.to_string()}>
                { button }
            </span>
        }
    }

    fn item_classes(&self, key: &str, selected: bool) -> Classes {
        classes!(
            (!key.is_empty() && *self.hovered == key).then_some("lit"),
            selected.then_some("chosen")
        )
    }

    /// Wraps a panel to track the hovered item.
    pub(super) fn render_panel(&self, content: Html) -> Html {
        let key_of = |e: Option<EventTarget>| {
            let row = e
                .and_then(|t| t.dyn_into::<Element>().ok())
                .and_then(|t| t.closest(&format!("[{ITEM_KEY_ATTRIBUTE}]")).ok()?);
            row.and_then(|row| row.get_attribute(ITEM_KEY_ATTRIBUTE))
                .unwrap_or_default()
        };
        let set = {
            let hovered = self.hovered.clone();
            move |key: String| {
                if *hovered != key {
                    hovered.set(key);
                }
            }
        };
        // Fall back to the focused item, since the page may have scrolled under a resting pointer.
        let hovered_or_focused = move |e: Option<EventTarget>| {
            let under = key_of(e);
            let focused = || key_of(crate::platform::document().active_element().map(Into::into));
            if under.is_empty() { focused() } else { under }
        };
        let over = {
            let set = set.clone();
            Callback::from(move |e: PointerEvent| set(hovered_or_focused(e.target())))
        };
        let focus = {
            let set = set.clone();
            Callback::from(move |e: FocusEvent| set(key_of(e.target())))
        };
        let out = set.clone();
        let blur = set;
        html! {
            <div
                class="panel"
                onpointerover={over}
                onpointerleave={move |_: PointerEvent| out(hovered_or_focused(None))}
                onfocusin={focus}
                onfocusout={move |_: FocusEvent| blur(String::new())}
            >
                { content }
            </div>
        }
    }

    pub(super) fn render_row(&self, row: &SelectableRow) -> Html {
        html! {
            <tr class={self.item_classes(&row.key, row.chosen)} data-thing={row.key.clone()}>
                <th scope="row">
                    { self.render_item_button(row.name.as_str().into(), &row.key, row.chosen) }
                </th>
                { for row.cells.iter().map(|cell| super::render_cell(cell, &self.on_command)) }
            </tr>
        }
    }
}
