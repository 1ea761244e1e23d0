//! Pointer handling of a log's diagram: pan, zoom, select, collapse and cut.

use crate::ui::controls::pointer_position;
use crate::ui::diagram::SceneRef;
use lightcone_core::diagram::scene::Point;
use lightcone_core::trace::NodeId;
use lightcone_model::log_viewer::LogCommand;
use web_sys::{HtmlCanvasElement, PointerEvent, WheelEvent};
use yew::prelude::*;

/// A shorter movement counts as a click.
const DRAG_THRESHOLD_PX: f32 = 5.0;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub id: &'static str,
    pub canvas: NodeRef,
    pub scene: SceneRef,
    /// The accessible name.
    pub label: AttrValue,
    pub on_command: Callback<LogCommand>,
}

/// A pressed finger or mouse button.
struct ActivePointer {
    id: i32,
    position: Point,
    travelled_px: f32,
    /// The lane whose cut handle it holds.
    cut_handle: Option<NodeId>,
}

/// One pointer pans; two zoom.
fn drag_command(pointers: &mut [ActivePointer], e: &PointerEvent) -> Option<LogCommand> {
    let at = pointer_position(e);
    let n = pointers.iter().position(|pointer| pointer.id == e.pointer_id())?;
    let before = std::mem::replace(&mut pointers[n].position, at);
    pointers[n].travelled_px += (at.0 - before.0).abs() + (at.1 - before.1).abs();
    if let Some(host) = pointers[n].cut_handle {
        return Some(LogCommand::MoveCut(u32::from(host), at.0));
    }
    if pointers[n].travelled_px < DRAG_THRESHOLD_PX {
        return None;
    }
    match pointers.iter().find(|pointer| pointer.id != e.pointer_id()) {
        Some(other) => {
            let (new_distance, old_distance) =
                ((at.0 - other.position.0).abs().max(20.0), (before.0 - other.position.0).abs().max(20.0));
            Some(LogCommand::Zoom(new_distance / old_distance, Some((at.0 + other.position.0) / 2.0)))
        }
        None => Some(LogCommand::Pan(before.0 - at.0, before.1 - at.1)),
    }
}

fn click_command(scene: &SceneRef, at: Point) -> LogCommand {
    let scene = scene.painted.borrow();
    match (scene.name_at(at), scene.gap_at(at)) {
        (Some(name), _) => LogCommand::Collapse(u32::from(name.node)),
        (None, Some(step)) => LogCommand::ToggleGap(step as u32),
        (None, None) => LogCommand::Select(scene.event_at(at)),
    }
}

fn wheel_command(e: &WheelEvent) -> LogCommand {
    let unit = if e.delta_mode() == 1 { 20.0 } else { 1.0 };
    let (dx, dy) = ((e.delta_x() * unit) as f32, (e.delta_y() * unit) as f32);
    if e.shift_key() || dx.abs() > dy.abs() {
        LogCommand::Pan(if dx == 0.0 { dy } else { dx }, 0.0)
    } else {
        LogCommand::Zoom(1.0 / (1.0 + (dy * 0.0016).clamp(-0.33, 0.5)), Some(pointer_position(e).0))
    }
}

#[component]
pub(super) fn LogCanvas(props: &Props) -> Html {
    let pointers = use_mut_ref(Vec::<ActivePointer>::new);
    let hovered = use_mut_ref(|| None::<u32>);
    let onpointerdown = {
        let (pointers, canvas, scene) = (pointers.clone(), props.canvas.clone(), props.scene.clone());
        Callback::from(move |e: PointerEvent| {
            if e.button() == 0 {
                if let Some(canvas) = canvas.cast::<HtmlCanvasElement>() {
                    let _ = canvas.set_pointer_capture(e.pointer_id());
                }
                let handle = scene.painted.borrow().handle_at(pointer_position(&e));
                pointers.borrow_mut().push(ActivePointer {
                    id: e.pointer_id(),
                    position: pointer_position(&e),
                    travelled_px: 0.0,
                    cut_handle: handle,
                });
            }
        })
    };
    let onpointermove = {
        let (pointers, scene, on_command) = (pointers.clone(), props.scene.clone(), props.on_command.clone());
        Callback::from(move |e: PointerEvent| {
            if !pointers.borrow().is_empty() {
                let command = drag_command(&mut pointers.borrow_mut(), &e);
                command.into_iter().for_each(|command| on_command.emit(command));
                return;
            }
            let event = scene.painted.borrow().event_at(pointer_position(&e));
            if hovered.replace(event) != event {
                on_command.emit(LogCommand::Hover(event));
            }
        })
    };
    let onpointerup = {
        let (scene, on_command) = (props.scene.clone(), props.on_command.clone());
        Callback::from(move |e: PointerEvent| {
            let pointer = {
                let mut pointers = pointers.borrow_mut();
                let n = pointers.iter().position(|pointer| pointer.id == e.pointer_id());
                n.map(|n| pointers.remove(n))
            };
            if pointer.is_some_and(|pointer| pointer.travelled_px < DRAG_THRESHOLD_PX) && e.type_() == "pointerup" {
                on_command.emit(click_command(&scene, pointer_position(&e)));
            }
        })
    };
    let onwheel = props.on_command.reform(|e: WheelEvent| {
        e.prevent_default();
        wheel_command(&e)
    });
    html! {
        <canvas ref={props.canvas.clone()} id={props.id} tabindex="0" role="img" aria-label={props.label.clone()}
            {onpointerdown} {onpointermove} onpointerup={onpointerup.clone()} onpointercancel={onpointerup}
            onpointerleave={props.on_command.reform(|_: PointerEvent| LogCommand::Hover(None))} {onwheel} />
    }
}
