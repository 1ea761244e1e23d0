//! A splitter, moved by dragging or with the arrow keys.

use super::{capture_pointer, send};
use lightcone_model::page::command::{Command, LayoutCommand};
use lightcone_model::page::panel_layout::SplitterEdge;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent, PointerEvent};
use yew::prelude::*;

/// Distance per key press.
const ARROW_KEY_STEP_PX: f64 = 24.0;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub edge: SplitterEdge,
    /// Size of the adjacent area, in pixels.
    pub size: u32,
    pub on_command: Callback<Command>,
}

/// The pointer's coordinate and the area's size when a drag began, in pixels.
#[derive(Clone, Copy)]
struct DragStart {
    pointer: f64,
    size: f64,
}

#[component]
pub(crate) fn Splitter(props: &Props) -> Html {
    let Props { edge, size, .. } = *props;

    let drag_start = use_mut_ref(|| None::<DragStart>);
    let coordinate = move |e: &PointerEvent| {
        f64::from(if edge == SplitterEdge::Below {
            e.client_y()
        } else {
            e.client_x()
        })
    };
    let on_pointer_down = {
        let drag_start = drag_start.clone();
        Callback::from(move |e: PointerEvent| {
            capture_pointer(&e);
            e.prevent_default();
            let size = measure_bottom_panel(&e, edge).unwrap_or(f64::from(size));
            *drag_start.borrow_mut() = Some(DragStart {
                pointer: coordinate(&e),
                size,
            });
        })
    };
    let on_pointer_move = {
        let drag_start = drag_start.clone();
        let on_command = props.on_command.clone();
        Callback::from(move |e: PointerEvent| {
            if let Some(start) = *drag_start.borrow() {
                // The area lies right of or below the splitter, so a larger coordinate shrinks it.
                let size = start.size - (coordinate(&e) - start.pointer);
                on_command.emit(LayoutCommand::MoveSplitter(edge, size).into());
            }
        })
    };
    let on_pointer_up = Callback::from(move |_: PointerEvent| *drag_start.borrow_mut() = None);

    let on_key = {
        let on_command = props.on_command.clone();
        Callback::from(move |e: KeyboardEvent| {
            let direction = match (e.key().as_str(), edge == SplitterEdge::Below) {
                ("ArrowLeft", false) | ("ArrowUp", true) => -1.0,
                ("ArrowRight", false) | ("ArrowDown", true) => 1.0,
                // Home gives the minimum size, and End the maximum.
                ("Home", _) => f64::INFINITY,
                ("End", _) => f64::NEG_INFINITY,
                _ => return,
            };
            e.prevent_default();
            e.stop_propagation();
            let size = measure_bottom_panel(&e, edge).unwrap_or(f64::from(size));
            on_command.emit(
                LayoutCommand::MoveSplitter(edge, size - direction * ARROW_KEY_STEP_PX).into(),
            );
        })
    };
    let on_reset = send(&props.on_command, LayoutCommand::ResetSplitter(edge));

    let (class, name, orientation) = match edge {
        SplitterEdge::Right => ("right-edge", "Width of the right column", "vertical"),
        SplitterEdge::Below => (
            "below-edge",
            "Height of the panes below the diagram",
            "horizontal",
        ),
    };
    let range = edge.size_limits();
    html! {
        <div
            class={classes!("splitter", class)}
            role="separator"
            tabindex="0"
            aria-label={name}
            aria-orientation={orientation}
            aria-valuemin={range.min.to_string()}
            aria-valuemax={range.max.to_string()}
            aria-valuenow={size.to_string()}
            onpointerdown={on_pointer_down}
            onpointermove={on_pointer_move}
            onpointerup={on_pointer_up.clone()}
            onpointercancel={on_pointer_up}
            onkeydown={on_key}
            ondblclick={on_reset}
        />
    }
}

/// Measures the views below the diagram, which by default have no fixed height.
fn measure_bottom_panel(e: &web_sys::Event, edge: SplitterEdge) -> Option<f64> {
    let line = e.target()?.dyn_into::<Element>().ok()?;
    if edge != SplitterEdge::Below {
        return None;
    }
    Some(
        line.next_element_sibling()?
            .get_bounding_client_rect()
            .height(),
    )
}
