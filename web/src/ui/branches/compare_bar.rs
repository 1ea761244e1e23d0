//! The comparison of two runs and their first difference.

use crate::ui::controls::{capture_pointer, pointer_position, send};
use crate::ui::diagram::{EventTooltip, SceneRef, wheel_command};
use lightcone_base::format::{format_ms, pluralize};
use lightcone_diagram::scene::Point;
use lightcone_model::Model;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::{PlayerCommand, ViewCommand};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

/// A shorter movement counts as a click.
const DRAG_THRESHOLD_PX: f32 = 3.0;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// The compared branch's canvas.
    pub canvas: NodeRef,
    pub scene: SceneRef,
    pub on_command: Callback<Command>,
}

/// The bar between the diagrams, and the lower diagram.
#[component]
pub(crate) fn CompareBar(props: &Props) -> Html {
    let last_position = use_mut_ref(Point::default);
    let press_position = use_mut_ref(Point::default);
    let s = props.model.get();
    let (Some(compare), Some(names)) = (s.document.comparison(), s.document.compared_names())
    else {
        return html! {};
    };
    let [shown, other] = &names;
    let command = |command: BranchCommand| send(&props.on_command, command);
    let label = format!(
        "Space-time diagram of “{other}”: {} so far, at {}.",
        pluralize(compare.frame.position, "event", "events"),
        format_ms(s.player.playback.now_us())
    );
    let (wheel, on_pointer_down, on_pointer_move) =
        pointer_handlers(props, &last_position, &press_position);
    let click = click_handler(props, &press_position);
    let leave = send(&props.on_command, ViewCommand::HoverCompared(None));
    html! {
        <>
            <div class="compare">
                <p role="status">{ compare.summary(&names) }</p>
                <div class="group wrap">
                    <button
                        class="quiet"
                        onclick={command(BranchCommand::GoToFirstDifference)}
                        disabled={compare.first_difference.is_none()}
                        title={if compare.first_difference.is_none() {
                            "The two runs are identical."
                        } else {
                            "Go to the point where the runs diverge"
                        }}
                    >
                        { "Go to first difference" }
                    </button>
                    <button
                        class="quiet"
                        onclick={command(BranchCommand::Enter(compare.branch))}
                        title="Make the other run the current one, so that you can change it"
                    >
                        { "Swap sides" }
                    </button>
                    <button
                        class="quiet"
                        onclick={command(BranchCommand::Compare(None))}
                        title="Close the comparison (Esc)"
                    >
                        { "Close" }
                    </button>
                </div>
            </div>
            <div class="which shown-name">
                <b>{ shown }</b>
            </div>
            <div class="which other-name">
                <b>{ other }</b>
                <span>{ "Boxed events happen in only one run." }</span>
            </div>
            <canvas
                id="other"
                class="other"
                ref={props.canvas.clone()}
                role="img"
                aria-label={label}
                onwheel={wheel}
                onpointerdown={on_pointer_down}
                onpointermove={on_pointer_move}
                onpointerleave={leave}
                onclick={click}
            />
            <EventTooltip
                model={props.model.clone()}
                canvas={props.canvas.clone()}
                scene={props.scene.clone()}
                for_compared_run=true
            />
        </>
    }
}

/// Handlers for the lower diagram. Pan and zoom move both diagrams; hovering shows light cones.
fn pointer_handlers(
    props: &Props,
    last_position: &Rc<RefCell<Point>>,
    press_position: &Rc<RefCell<Point>>,
) -> (
    Callback<WheelEvent>,
    Callback<PointerEvent>,
    Callback<PointerEvent>,
) {
    let scene = props.scene.clone();
    let wheel = props.on_command.reform(move |e: WheelEvent| {
        e.prevent_default();
        wheel_command(&scene, &e, pointer_position(&e))
    });
    let on_pointer_down = {
        let last_position = Rc::clone(last_position);
        let press_position = Rc::clone(press_position);
        Callback::from(move |e: PointerEvent| {
            *last_position.borrow_mut() = pointer_position(&e);
            *press_position.borrow_mut() = pointer_position(&e);
            capture_pointer(&e);
        })
    };
    let on_pointer_move = {
        let on_command = props.on_command.clone();
        let last_position = Rc::clone(last_position);
        let scene = props.scene.clone();
        let model = props.model.clone();
        Callback::from(move |e: PointerEvent| {
            if e.buttons() == 0 {
                let event = scene.painted.borrow().event_at(pointer_position(&e));
                let before = model
                    .get()
                    .document
                    .comparison()
                    .as_ref()
                    .and_then(|c| c.hover);
                if event != before {
                    on_command.emit(ViewCommand::HoverCompared(event).into());
                }
            }
            let before = last_position.replace(pointer_position(&e));
            if e.buttons() & 1 == 1 && pointer_position(&e) != before {
                on_command.emit(scene.pan_command(before, pointer_position(&e)));
            }
        })
    };
    (wheel, on_pointer_down, on_pointer_move)
}

/// Clicking an event seeks to it in both runs. It also hovers the event, for touch screens.
fn click_handler(props: &Props, press_position: &Rc<RefCell<Point>>) -> Callback<MouseEvent> {
    let on_command = props.on_command.clone();
    let press_position = Rc::clone(press_position);
    let scene = props.scene.clone();
    let model = props.model.clone();
    Callback::from(move |e: MouseEvent| {
        let at = pointer_position(&e);
        let from = *press_position.borrow();
        if (at.0 - from.0).abs().max((at.1 - from.1).abs()) > DRAG_THRESHOLD_PX {
            return;
        }
        let event = scene.painted.borrow().event_at(at);
        let at_us = event
            .zip(model.get().document.comparison())
            .map(|(event, c)| c.run.trace().record(event).at_us);
        if let Some(at_us) = at_us {
            on_command.emit(PlayerCommand::Seek(at_us as f64).into());
        }
        on_command.emit(ViewCommand::HoverCompared(event).into());
    })
}
