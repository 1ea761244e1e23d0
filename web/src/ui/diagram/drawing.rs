//! Drawing by hand: a surface over the diagram that turns gestures into edits.

mod gesture;
mod label;

use super::canvas::{Props, event_near};
use super::wheel::capture_wheel;
use crate::platform;
use crate::ui::controls::{self, capture_pointer, pointer_position, send};
use crate::ui::diagram::wheel_command;
use gesture::{DrawGesture, GestureOutcome};
use label::{MessageLabel, MessageLabelField};
use lightcone_diagram::scene::Point;
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::session::{DrawCommand, NameTarget, Session};
use lightcone_trace::RecordId;
use yew::prelude::*;

/// Only events that advance a clock can have a name.
fn can_have_name(s: &Session, id: RecordId) -> bool {
    let trace = s.run().trace();
    id < trace.len() && trace.record(id).kind.ticks()
}

/// Opens the field for a name below the pointer.
fn name_menu(target: NameTarget, e: &MouseEvent) -> Command {
    Command::open_menu(MenuTarget::Name(target), (e.client_x(), e.client_y() + 20))
}

/// Renames the process or the event that a double click is on or near.
pub(super) fn rename_at(props: &Props, at: Point, e: &MouseEvent) {
    let scene = props.scene.painted.borrow();
    let event = || event_near(&scene, at).filter(|&id| can_have_name(&props.model.get(), id));
    let target = match scene.name_at(at) {
        Some(name) => Some(NameTarget::Process(name.node)),
        None => event().map(NameTarget::Event),
    };
    if let Some(target) = target {
        props.on_command.emit(name_menu(target, e));
    }
}

/// Says what the gestures do.
#[component]
pub(crate) fn DrawingBar(
    controls::ControlProps { model, on_command }: &controls::ControlProps,
) -> Html {
    let s = model.get();
    if !s.view.is_drawing(&s.document) {
        return html! {};
    }
    let delete = s
        .view
        .delete_selected_command(&s.document)
        .map(|delete| send(on_command, delete));
    let [first, second] = s.view.selection.selected();
    let rename = second
        .or(first)
        .filter(|&id| can_have_name(&s, id))
        .map(|id| on_command.reform(move |e: MouseEvent| name_menu(NameTarget::Event(id), &e)));
    let click = if platform::matches_media("(pointer: coarse)") {
        "tap"
    } else {
        "click"
    };
    html! {
        <div class="drawing-bar">
            <p>
                <b>{ "Message:" }</b>
                { " drag from lane to lane. " }
                <b>{ "Local event:" }</b>
                { format!(" {click} a lane. ") }
                <b>{ "Move:" }</b>
                { " drag an event. " }
                <b>{ "Rename:" }</b>
                { format!(" {click} an arrow, or double-{click} an event.") }
            </p>
            <button disabled={rename.is_none()} onclick={rename} title="Rename the selected event">
                { "Rename" }
            </button>
            <button
                disabled={delete.is_none()}
                onclick={delete}
                title="Delete the selected event (Delete)"
            >
                { "Delete" }
            </button>
            <button onclick={send(on_command, DrawCommand::Toggle)}>{ "Done" }</button>
        </div>
    }
}

#[component]
pub(super) fn DrawingSurface(props: &Props) -> Html {
    // Pointer events may arrive faster than renders, so the drag is not in a state handle.
    let drag = use_mut_ref(|| None::<DrawGesture>);
    let render = use_force_update();
    let label = use_state(|| None::<MessageLabel>);

    let onpointerdown = {
        let drag = drag.clone();
        let props = props.clone();
        move |e: PointerEvent| {
            if e.button() == 0 && e.is_primary() {
                capture_pointer(&e);
                drag.replace(Some(DrawGesture::new(
                    &props.scene.painted.borrow(),
                    pointer_position(&e),
                )));
                // Keys go to the diagram, and an open label is saved.
                e.prevent_default();
                platform::focus_selector("#diagram");
            }
        }
    };

    let onpointermove = {
        let drag = drag.clone();
        let render = render.clone();
        move |e: PointerEvent| {
            if !e.is_primary() {
                return;
            }
            match drag.borrow_mut().as_mut() {
                Some(gesture) => gesture.current = pointer_position(&e),
                None => return,
            }
            render.force_update();
        }
    };

    let on_release = {
        let drag = drag.clone();
        let props = props.clone();
        let label = label.setter();
        Callback::from(move |e: PointerEvent| {
            // A cancelled pointer ends the gesture without an outcome.
            let outcome = match drag.take() {
                Some(gesture) if e.type_() == "pointerup" => gesture.outcome(&props.model.get()),
                _ => GestureOutcome::default(),
            };

            // Open no label after a touch has drawn something: a phone's keyboard would cover the
            // diagram after every arrow.
            let is_drawn_by_touch = outcome.command.is_some() && e.pointer_type() == "touch";
            label.set(if is_drawn_by_touch {
                None
            } else {
                outcome.label
            });

            if let Some(command) = outcome.command {
                props.on_command.emit(command);
            }
            render.force_update();
        })
    };

    let scene = props.scene.clone();
    let on_command = props.on_command.clone();
    let onwheel = move |e: WheelEvent| {
        if capture_wheel(&e) {
            on_command.emit(wheel_command(&scene, &e, pointer_position(&e)));
        }
    };

    // The first click on an arrow has opened its label.
    let ondblclick = {
        let props = props.clone();
        let has_label = label.is_some();
        move |e: MouseEvent| {
            if !has_label {
                rename_at(&props, (e.offset_x() as f32, e.offset_y() as f32), &e);
            }
        }
    };

    let preview = drag
        .borrow()
        .as_ref()
        .map(|drag| drag.render_preview(&props.model.get()));
    let close = label.setter();
    html! {
        <>
            <div
                class="drawing"
                {onpointerdown}
                {onpointermove}
                onpointerup={&on_release}
                onpointercancel={on_release}
                {ondblclick}
                {onwheel}
            />
            <svg class="overlay" aria-hidden="true">{ preview }</svg>
            if let Some(label) = &*label {
                <MessageLabelField
                    key={format!("{:?}", label.send_point)}
                    label={label.clone()}
                    on_command={&props.on_command}
                    on_close={move |()| close.set(None)}
                />
            }
        </>
    }
}
