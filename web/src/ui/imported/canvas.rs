//! The canvas of a log or history, which turns pointer events into gestures.

use crate::ui::controls::{DRAG_THRESHOLD_PX, capture_pointer, pointer_position};
use crate::ui::diagram::{PINCH_DISTANCE_MIN_PX, SceneRef, WHEEL_LINE_PX};
use lightcone_diagram::scene::Point;
use lightcone_trace::NodeId;
use web_sys::{PointerEvent, WheelEvent};
use yew::prelude::*;

/// Distances and positions are in pixels.
#[derive(Clone, Copy)]
pub(crate) enum Gesture {
    Click(Point),
    Hover(Option<u32>),
    /// To the right and down.
    Pan(f32, f32),
    /// The distance downwards, and the pointer's x.
    Wheel(f32, f32),
    /// The factor, and the centre's x.
    Pinch(f32, f32),
    /// The lane, and the new x of its handle.
    MoveCut(u32, f32),
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub id: &'static str,
    pub canvas: NodeRef,
    /// For the events under the pointer, and the handles of a cut.
    #[prop_or_default]
    pub scene: SceneRef,
    /// The accessible name.
    pub label: AttrValue,
    pub on_gesture: Callback<Gesture>,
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
fn drag_gesture(pointers: &mut [ActivePointer], e: &PointerEvent) -> Option<Gesture> {
    let at = pointer_position(e);
    let n = pointers
        .iter()
        .position(|pointer| pointer.id == e.pointer_id())?;
    let before = std::mem::replace(&mut pointers[n].position, at);
    pointers[n].travelled_px += (at.0 - before.0).abs() + (at.1 - before.1).abs();

    if let Some(host) = pointers[n].cut_handle {
        return Some(Gesture::MoveCut(u32::from(host), at.0));
    }
    if pointers[n].travelled_px < DRAG_THRESHOLD_PX {
        return None;
    }

    match pointers.iter().find(|pointer| pointer.id != e.pointer_id()) {
        Some(other) => {
            let new_distance = (at.0 - other.position.0).abs().max(PINCH_DISTANCE_MIN_PX);
            let old_distance = (before.0 - other.position.0)
                .abs()
                .max(PINCH_DISTANCE_MIN_PX);
            Some(Gesture::Pinch(
                new_distance / old_distance,
                (at.0 + other.position.0) / 2.0,
            ))
        }
        None => Some(Gesture::Pan(before.0 - at.0, before.1 - at.1)),
    }
}

fn take_pointer(pointers: &mut Vec<ActivePointer>, id: i32) -> Option<ActivePointer> {
    let index = pointers.iter().position(|pointer| pointer.id == id)?;
    Some(pointers.remove(index))
}

fn wheel_gesture(e: &WheelEvent) -> Gesture {
    let unit = if e.delta_mode() == WheelEvent::DOM_DELTA_LINE {
        WHEEL_LINE_PX
    } else {
        1.0
    };
    let (dx, dy) = ((e.delta_x() * unit) as f32, (e.delta_y() * unit) as f32);
    if e.shift_key() || dx.abs() > dy.abs() {
        Gesture::Pan(if dx == 0.0 { dy } else { dx }, 0.0)
    } else {
        Gesture::Wheel(dy, pointer_position(e).0)
    }
}

#[component]
pub(crate) fn FileCanvas(props: &Props) -> Html {
    let pointers = use_mut_ref(Vec::<ActivePointer>::new);
    let hovered = use_mut_ref(|| None::<u32>);

    let onpointerdown = {
        let pointers = pointers.clone();
        let scene = props.scene.clone();
        Callback::from(move |e: PointerEvent| {
            if e.button() == 0 {
                capture_pointer(&e);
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
        let pointers = pointers.clone();
        let scene = props.scene.clone();
        let on_gesture = props.on_gesture.clone();
        Callback::from(move |e: PointerEvent| {
            if !pointers.borrow().is_empty() {
                let gesture = drag_gesture(&mut pointers.borrow_mut(), &e);
                if let Some(gesture) = gesture {
                    on_gesture.emit(gesture);
                }
                return;
            }
            let event = scene.painted.borrow().event_at(pointer_position(&e));
            if hovered.replace(event) != event {
                on_gesture.emit(Gesture::Hover(event));
            }
        })
    };

    let onpointerup = {
        let on_gesture = props.on_gesture.clone();
        Callback::from(move |e: PointerEvent| {
            let pointer = take_pointer(&mut pointers.borrow_mut(), e.pointer_id());
            let is_click = pointer.is_some_and(|pointer| pointer.travelled_px < DRAG_THRESHOLD_PX);
            if is_click && e.type_() == "pointerup" {
                on_gesture.emit(Gesture::Click(pointer_position(&e)));
            }
        })
    };

    let onwheel = props.on_gesture.reform(|e: WheelEvent| {
        e.prevent_default();
        wheel_gesture(&e)
    });
    html! {
        <canvas
            ref={props.canvas.clone()}
            id={props.id}
            class="panned"
            tabindex="0"
            role="img"
            aria-label={props.label.clone()}
            {onpointerdown}
            {onpointermove}
            onpointerup={onpointerup.clone()}
            onpointercancel={onpointerup}
            onpointerleave={props.on_gesture.reform(|_: PointerEvent| Gesture::Hover(None))}
            {onwheel}
        />
    }
}
