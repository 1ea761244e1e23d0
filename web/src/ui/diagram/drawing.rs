//! Drawing by hand: a surface over the diagram that turns gestures into edits.

mod gesture;
mod label;

use super::canvas::Props;
use super::wheel::capture_wheel;
use crate::platform;
use crate::ui::controls::{self, capture_pointer, pointer_position, send};
use crate::ui::diagram::wheel_command;
use gesture::{DrawGesture, GestureOutcome};
use label::{MessageLabel, MessageLabelField};
use lightcone_model::session::DrawCommand;
use yew::prelude::*;

/// Says what the gestures do.
#[component]
pub(crate) fn DrawingBar(
    controls::ControlProps { model, on_command }: &controls::ControlProps,
) -> Html {
    let s = model.get();
    if !s.is_drawing() {
        return html! {};
    }
    let delete = s
        .delete_selected_command()
        .map(|delete| send(on_command, delete));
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
                { format!(" {click} an arrow.") }
            </p>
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
                {onwheel}
            />
            <svg class="overlay" aria-hidden="true">{ preview }</svg>
            if let Some(label) = (*label).clone() {
                <MessageLabelField
                    {label}
                    on_command={&props.on_command}
                    on_close={move |()| close.set(None)}
                />
            }
        </>
    }
}
