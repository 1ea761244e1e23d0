//! Small components and form helpers.

mod drawing;
mod dropdown;
mod help;
mod playback_bar;
pub(super) mod scroll_into_view;
mod scrubber;
mod splitter;
mod text_input;
mod undo;

pub(crate) use drawing::{FittedDrawing, render_shapes};
pub(crate) use dropdown::{Dropdown, close_and_send, close_dropdown, menu_choice, menu_item};
pub(crate) use help::HelpDialog;
pub(crate) use playback_bar::{BACK_ICON, FORWARD_ICON, PlaybackBar, icon};
pub(crate) use splitter::Splitter;
pub(crate) use text_input::TextInput;
pub(crate) use undo::UndoButtons;

use crate::platform;
use lightcone_core::diagram::scene::Point;
use lightcone_core::trace::RecordId;
use lightcone_model::Model;
use lightcone_model::command::{Command, SessionCommand};
use lightcone_model::memory_trace::FileId;
use wasm_bindgen::JsCast;
use web_sys::HtmlDialogElement;
use yew::prelude::*;
use yew::virtual_dom::VTag;

/// The properties of most controls.
#[derive(Properties, PartialEq)]
pub(crate) struct ControlProps {
    pub model: Model,
    pub on_command: Callback<Command>,
}

/// A click on an event selects it. With Shift, it is compared with the selected one.
pub(crate) fn select_command(id: RecordId, e: &MouseEvent) -> Command {
    if e.shift_key() {
        Command::Session(SessionCommand::CompareWith(id))
    } else {
        Command::Session(SessionCommand::Select(Some(id)))
    }
}

/// Keeps the current row or step visible within a scrolling area, without scrolling the page.
#[hook]
pub(crate) fn use_scroll_to_current_row(area: NodeRef, current: Option<usize>) {
    use_effect_with(current, move |_| {
        let Some(area) = area.cast::<web_sys::Element>() else {
            return;
        };
        let Ok(Some(row)) = area.query_selector("tr.current, [aria-current=step]") else {
            return;
        };
        let (outer, inner) = (
            area.get_bounding_client_rect(),
            row.get_bounding_client_rect(),
        );
        // The heading covers the top row.
        let heading = if row.tag_name() == "TR" {
            inner.height()
        } else {
            0.0
        };
        let above = (inner.top() - heading - outer.top()).min(0.0);
        area.set_scroll_top(
            area.scroll_top() + (above + (inner.bottom() - outer.bottom()).max(0.0).ceil()) as i32,
        );
    });
}

/// A row of buttons of which one is pressed.
pub(crate) fn segmented_buttons<T: Copy + PartialEq + 'static>(
    name: &'static str,
    choices: &[(T, &'static str)],
    current: T,
    on_select: Callback<T>,
) -> Html {
    let button = |&(value, text): &(T, &'static str)| {
        let onclick = on_select.reform(move |_| value);
        html! {
            <button aria-pressed={(value == current).to_string()} {onclick}>{ text }</button>
        }
    };
    html! {
        <div class="segmented" role="group" aria-label={name}>
            { for choices.iter().map(button) }
        </div>
    }
}

/// The same with its name in front.
pub(crate) fn choice_row<T: Copy + PartialEq + 'static>(
    name: &'static str,
    choices: &[(T, &'static str)],
    current: T,
    on_select: Callback<T>,
) -> Html {
    html! {
        <div class="row">
            <span>{ name }</span>
            { segmented_buttons(name, choices, current, on_select) }
        </div>
    }
}

/// A click handler that sends a command.
pub(crate) fn send(on_command: &Callback<Command>, command: Command) -> Callback<MouseEvent> {
    on_command.reform(move |_| command.clone())
}

/// An `<option>`. Sets `selected` as a property, because browsers ignore the attribute once the
/// user has chosen.
pub(crate) fn select_option(value: impl ToString, selected: bool, text: impl ToString) -> Html {
    let mut option = VTag::new("option");
    option.add_attribute("value", value.to_string());
    option.add_property("selected", selected);
    option.add_child(text.to_string().into());
    option.into()
}

/// The value of the field that an event came from.
pub(crate) fn event_value(e: &Event) -> String {
    let target = e.target();
    if let Some(input) = target
        .clone()
        .and_then(|t| t.dyn_into::<web_sys::HtmlInputElement>().ok())
    {
        return input.value();
    }
    target
        .and_then(|t| t.dyn_into::<web_sys::HtmlSelectElement>().ok())
        .map(|s| s.value())
        .unwrap_or_default()
}

pub(crate) fn input_value(e: &InputEvent) -> String {
    e.target()
        .and_then(|t| t.dyn_into::<web_sys::HtmlInputElement>().ok())
        .map(|i| i.value())
        .unwrap_or_default()
}

/// The picked files, sorted by name because browsers differ in their order.
pub(crate) fn picked_files(e: &Event) -> Vec<FileId> {
    let Some(input) = e
        .target()
        .and_then(|t| t.dyn_into::<web_sys::HtmlInputElement>().ok())
    else {
        return Vec::new();
    };
    let selected = input.files();
    let mut files: Vec<web_sys::File> = selected
        .iter()
        .flat_map(|files| (0..files.length()).filter_map(|i| files.get(i)))
        .collect();
    files.sort_by_key(web_sys::File::name);
    // Allows picking the same file again after editing it.
    input.set_value("");
    files.into_iter().map(platform::register_file).collect()
}

pub(crate) fn is_checked(e: &Event) -> bool {
    let input = e
        .target()
        .and_then(|t| t.dyn_into::<web_sys::HtmlInputElement>().ok());
    input.is_some_and(|i| i.checked())
}

/// A slider's value; 0 if it has none.
pub(crate) fn input_number(e: &InputEvent) -> f64 {
    let input = e
        .target()
        .and_then(|t| t.dyn_into::<web_sys::HtmlInputElement>().ok());
    input
        .map(|i| i.value_as_number())
        .filter(|n| n.is_finite())
        .unwrap_or(0.0)
}

/// Opens a dialog as modal and restores the focus afterwards.
#[hook]
pub(crate) fn use_modal(dialog_ref: NodeRef) {
    use_effect_with((), move |()| {
        let dialog = dialog_ref.cast::<HtmlDialogElement>();
        if let Some(dialog) = &dialog {
            let _ = dialog.show_modal();
        }
        move || {
            if let Some(dialog) = dialog {
                dialog.close();
            }
        }
    });
}

/// The pointer's position within the event's target.
pub(crate) fn pointer_position(e: &MouseEvent) -> Point {
    (e.offset_x() as f32, e.offset_y() as f32)
}

/// A link to the manual, which opens beside the run. `page` is a file of `docs/` as HTML, with an
/// optional anchor.
pub(crate) fn manual_link(page: &str) -> Html {
    html! {
        <a class="to-manual" href={format!("manual/{page}")} target="_blank" rel="noopener">
            { "Manual" }
        </a>
    }
}
