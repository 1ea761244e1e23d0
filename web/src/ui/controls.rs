//! Small components and form helpers.

mod drawing;
mod dropdown;
mod help;
mod magnified;
mod markup;
mod playback_bar;
mod rows;
pub(super) mod scroll_into_view;
mod scrubber;
mod splitter;
mod text_field;
mod undo;

pub(crate) use drawing::{FittedDrawing, render_shapes};
pub(crate) use dropdown::{Dropdown, close_and_send, close_dropdown, menu_choice, menu_item};
pub(crate) use help::{HelpDialog, HelpTopic};
pub(crate) use magnified::{Magnification, ViewArea, client_point, local_point};
pub(crate) use markup::{
    checkbox, definition, labelled_row, matrix_head, select_row, svg_circle, svg_line, svg_text,
    table_head,
};
pub(crate) use playback_bar::{BACK_ICON, FORWARD_ICON, PlaybackBar, icon};
pub(crate) use rows::{TableArea, bounds_of, use_whole_rows};
pub(crate) use splitter::Splitter;
pub(crate) use text_field::{FieldEdit, TextField};
pub(crate) use undo::UndoButtons;

use crate::platform;
use js_sys::Reflect;
use lightcone_base::sort::sort_by_key;
use lightcone_diagram::scene::Point;
use lightcone_model::Model;
use lightcone_model::features::memory_trace::FileId;
use lightcone_model::page::command::Command;
use lightcone_model::session::ViewCommand;
use lightcone_trace::RecordId;
use web_sys::{Element, HtmlDialogElement, HtmlElement, HtmlInputElement};
use yew::prelude::*;
use yew::virtual_dom::VTag;

/// A shorter movement counts as a click.
pub(crate) const DRAG_THRESHOLD_PX: f32 = 5.0;
pub(crate) const LONG_PRESS_MS: u32 = 550;
/// What is too large for its pane tries these in turn. Smaller text would be unreadable.
const SCALES: [f32; 4] = [1.0, 0.9, 0.8, 0.7];

/// The properties of most controls.
#[derive(Properties, PartialEq)]
pub(crate) struct ControlProps {
    pub model: Model,
    pub on_command: Callback<Command>,
}

/// A click on an event selects it. With Shift, it is compared with the selected one.
pub(crate) fn select_command(id: RecordId, e: &MouseEvent) -> Command {
    if e.shift_key() {
        Command::View(ViewCommand::CompareWith(id))
    } else {
        Command::View(ViewCommand::Select(Some(id)))
    }
}

/// An element's width and height in pixels, which are 0 until it is mounted.
#[hook]
pub(crate) fn use_size(node: &NodeRef) -> (i32, i32) {
    let size = use_state_eq(|| (0, 0));
    let set_size = size.setter();
    use_effect_with(node.clone(), move |node| {
        let watcher = node.cast::<HtmlElement>().map(|element| {
            let measured = element.clone();
            // A horizontal scroll bar must not change the layout that has caused it.
            let measure = move || set_size.set((measured.client_width(), measured.offset_height()));
            measure();
            let watcher = platform::ResizeWatcher::new(measure);
            watcher.observe(Some(element.into()));
            watcher
        });
        move || drop(watcher)
    });
    *size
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
    labelled_row(name, segmented_buttons(name, choices, current, on_select))
}

/// An event handler that sends a command.
pub(crate) fn send<C: Clone + 'static, E>(
    on_command: &Callback<C>,
    command: impl Into<C>,
) -> Callback<E> {
    let command = command.into();
    on_command.reform(move |_| command.clone())
}

/// Like [`send`], for a button that removes its row. The second half of a double click would hit
/// the button of the next row.
pub(crate) fn send_once<C: Clone + 'static>(
    on_command: &Callback<C>,
    command: impl Into<C>,
) -> Callback<MouseEvent> {
    let command = command.into();
    let on_command = on_command.clone();
    Callback::from(move |e: MouseEvent| {
        if e.detail() <= 1 {
            on_command.emit(command.clone());
        }
    })
}

/// An event handler that replaces a component's state.
pub(crate) fn set_state<T: 'static, E>(
    state: &UseStateHandle<T>,
    value: impl Fn(E) -> T + 'static,
) -> Callback<E> {
    Callback::from(state.setter()).reform(value)
}

/// An event handler that changes a copy of a component's state.
pub(crate) fn edit_state<T: Clone + 'static, E>(
    state: &UseStateHandle<T>,
    edit: impl Fn(&mut T, E) + 'static,
) -> Callback<E> {
    let current = state.clone();
    set_state(state, move |event| {
        let mut next = (*current).clone();
        edit(&mut next, event);
        next
    })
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
    let value = e
        .target()
        .and_then(|field| Reflect::get(&field, &"value".into()).ok()?.as_string());
    value.unwrap_or_default()
}

/// The choice in a list whose values are indices.
pub(crate) fn selected_index(e: Event) -> usize {
    event_value(&e).parse().unwrap_or(0)
}

/// Keeps a pointer's events coming to their target after it has left that.
pub(crate) fn capture_pointer(e: &PointerEvent) {
    let _ = e
        .target_unchecked_into::<Element>()
        .set_pointer_capture(e.pointer_id());
}

pub(crate) fn client_position(e: &MouseEvent) -> (i32, i32) {
    (e.client_x(), e.client_y())
}

/// The picked files, sorted by name because browsers differ in their order.
pub(crate) fn picked_files(e: &Event) -> Vec<FileId> {
    let Some(input) = e.target_dyn_into::<HtmlInputElement>() else {
        return Vec::new();
    };
    let selected = input.files();
    let mut files: Vec<web_sys::File> = selected
        .iter()
        .flat_map(|files| (0..files.length()).filter_map(|i| files.get(i)))
        .collect();
    sort_by_key(&mut files, web_sys::File::name);
    // Allows picking the same file again after editing it.
    input.set_value("");
    files.into_iter().map(platform::register_file).collect()
}

pub(crate) fn is_checked(e: &Event) -> bool {
    let input = e.target_dyn_into::<HtmlInputElement>();
    input.is_some_and(|i| i.checked())
}

/// A slider's value; 0 if it has none.
pub(crate) fn input_number(e: &InputEvent) -> f64 {
    let input = e.target_dyn_into::<HtmlInputElement>();
    input
        .map(|i| i.value_as_number())
        .filter(|n| n.is_finite())
        .unwrap_or(0.0)
}

/// Opens a dialog as modal and restores the focus afterwards.
#[hook]
pub(crate) fn use_modal() -> NodeRef {
    let dialog_ref = use_node_ref();
    use_effect_with(dialog_ref.clone(), |dialog_ref| {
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
    dialog_ref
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

/// Below the button, since a key gives no position.
pub(crate) fn menu_position(e: &MouseEvent) -> (i32, i32) {
    e.target_dyn_into::<web_sys::HtmlElement>().map_or_else(
        || client_position(e),
        |button| {
            let area = button.get_bounding_client_rect();
            (area.left() as i32, area.bottom() as i32)
        },
    )
}
