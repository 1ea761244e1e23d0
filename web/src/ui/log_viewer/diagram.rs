//! A log's diagram, with its cut, its tooltip and the execution that it is compared with.

use crate::ui::controls::send;
use crate::ui::diagram::{SceneRef, wheel_factor};
use crate::ui::imported::{FileCanvas, Gesture};
use lightcone_base::format::with_thousands;
use lightcone_diagram::scene::Point;
use lightcone_log_import::{Execution, LogEvent};
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::features::log_viewer::{
    ExecutionView, LogCommand, LogViewerState, describe_cut,
};
use lightcone_model::page::command::Command;
use yew::prelude::*;

/// Maximum width of a tooltip; must match static/styles/base.css.
const TOOLTIP_WIDTH_PX: f32 = 260.0;

/// `canvases` and `scenes` are for the current and the compared execution.
pub(crate) fn render_diagrams(
    file: &ImportedFile,
    canvases: [&NodeRef; 2],
    scenes: &[SceneRef; 2],
    on_command: &Callback<Command>,
) -> Html {
    let viewer = file.log.get();
    let on_command = on_command.reform(Command::Log);
    let stage = |below: bool, id: &'static str, label: String| {
        let canvas = canvases[usize::from(below)];
        let scene = &scenes[usize::from(below)];
        let on_gesture = gesture_handler(scene, below, &on_command);
        html! {
            if let Some((execution, view)) = viewer.execution_and_view(below) {
                <div class="stage">
                    <FileCanvas {id} {canvas} scene={scene.clone()} {label} {on_gesture} />
                    { render_tooltip(&viewer, execution, view, scene) }
                </div>
            }
        }
    };
    html! {
        <>
            { render_cut_bar(&viewer, &on_command) }
            { stage(
            false,
            "diagram",
            format!(
                "Diagram of {}. The Events pane lists them.",
                file.describe_size()
            ),
        ) }
            { render_first_difference(&viewer, &on_command) }
            { stage(true, "other", "Diagram of the compared execution".into()) }
        </>
    }
}

/// Turns gestures into commands for the current execution, or for the compared one `below` it.
fn gesture_handler(
    scene: &SceneRef,
    below: bool,
    on_command: &Callback<LogCommand>,
) -> Callback<Gesture> {
    let scene = scene.clone();
    on_command.reform(move |gesture| {
        let command = gesture_command(&scene, gesture);
        if below {
            LogCommand::OnCompared(Box::new(command))
        } else {
            command
        }
    })
}

fn gesture_command(scene: &SceneRef, gesture: Gesture) -> LogCommand {
    match gesture {
        Gesture::Click(at) => click_command(scene, at),
        Gesture::Hover(event) => LogCommand::Hover(event),
        Gesture::Pan(right, down) => LogCommand::Pan(right, down),
        Gesture::Wheel(down, x) => {
            LogCommand::Zoom(1.0 / wheel_factor(down.into()) as f32, Some(x))
        }
        Gesture::Pinch(factor, x) => LogCommand::Zoom(factor, Some(x)),
        Gesture::MoveCut(lane, x) => LogCommand::MoveCut(lane, x),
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

/// Describes the first difference between two executions.
fn render_first_difference(viewer: &LogViewerState, on_command: &Callback<LogCommand>) -> Html {
    let (Some(other), Some(above)) = (&viewer.compared, viewer.execution()) else {
        return html! {};
    };
    let Some(difference) = other.first_difference else {
        return comparison_bar("The two executions are identical.".into(), on_command);
    };

    let below = &viewer.log.executions[other.execution_index];
    let event =
        |execution: &Execution, n: Option<u32>| n.map(|n| execution.events[n as usize].clone());
    let event_above = event(above, difference[0]);
    let event_below = event(below, difference[1]);
    let host = event_above
        .as_ref()
        .map(|e| &above.hosts[e.host as usize])
        .or(event_below.as_ref().map(|e| &below.hosts[e.host as usize]));

    let quote_event = |event: Option<LogEvent>| {
        event.map_or_else(
            || "no further event".into(),
            |event| format!("“{}”", event.text),
        )
    };
    let description = match (event_above, event_below) {
        (Some(a), Some(b)) if a.text == b.text => {
            format!(
                "{} has different causes in the two executions",
                quote_event(Some(a))
            )
        }
        (a, b) => format!("{} above, {} below", quote_event(a), quote_event(b)),
    };

    let text = html! {
        <>
            <button
                class="link inline"
                onclick={send(on_command, LogCommand::GoToFirstDifference)}
            >
                { "First difference" }
            </button>
            { format!(" at {}: {description}.", host.map_or("", String::as_str)) }
        </>
    };
    comparison_bar(text, on_command)
}

fn comparison_bar(text: Html, on_command: &Callback<LogCommand>) -> Html {
    html! {
        <div class="cut-bar">
            <p>{ text }</p>
            <button
                class="plain"
                onclick={send(on_command, LogCommand::CompareWith(None))}
                aria-label="Stop comparing"
            >
                { "×" }
            </button>
        </div>
    }
}

/// The cut's verdict.
fn render_cut_bar(viewer: &LogViewerState, on_command: &Callback<LogCommand>) -> Html {
    let Some((execution, view)) = viewer.execution_and_view(false) else {
        return html! {};
    };
    let Some(report) = view.cut_report(execution) else {
        return html! {};
    };
    let (is_inconsistent, verdict) = describe_cut(execution, &report);
    let selected = view.selected[0].map(|n| &execution.events[n as usize]);
    html! {
        <div class={classes!("cut-bar", is_inconsistent.then_some("torn"))}>
            <p role="status">
                <b>{ verdict }</b>
            </p>
            if let Some(event) = selected {
                <button onclick={send(on_command, LogCommand::MoveCutToSelection)}>
                    { format!(
                        "Cut {} after the selected event",
                        execution.hosts[event.host as usize]
                    ) }
                </button>
            }
            <span
                class="flying"
            >
                { format!("{} in transit", with_thousands(report.in_flight.len() as u64)) }
            </span>
            <button
                class="plain"
                onclick={send(on_command, LogCommand::ToggleCut)}
                aria-label="Remove cut"
                title="Remove cut (c)"
            >
                { "×" }
            </button>
        </div>
    }
}

fn render_tooltip(
    viewer: &LogViewerState,
    execution: &Execution,
    view: &ExecutionView,
    scene: &SceneRef,
) -> Html {
    let scene = scene.painted.borrow();
    let hitbox = view
        .hover
        .and_then(|n| scene.events.iter().find(|event| event.id == n));
    let Some((hitbox, event)) =
        hitbox.and_then(|hitbox| Some((hitbox, execution.events.get(hitbox.id as usize)?)))
    else {
        return html! {};
    };
    let (x, y) = hitbox.at;
    let left = if x + TOOLTIP_WIDTH_PX + 20.0 > scene.width {
        (x - TOOLTIP_WIDTH_PX - 16.0).max(4.0)
    } else {
        x + 16.0
    };
    let (side, top) = if y > scene.height * 0.55 {
        ("above", y - 16.0)
    } else {
        ("below", y + 16.0)
    };
    html! {
        <div
            class={classes!("tip", side)}
            style={format!("left:{}px;top:{}px", left as i32, top as i32)}
            aria-hidden="true"
        >
            <b>{ &*event.text }</b>
            <span>
                { format!(
                    "{}, {}",
                    execution.hosts[event.host as usize],
                    viewer.describe_line(event.line)
                ) }
            </span>
        </div>
    }
}
