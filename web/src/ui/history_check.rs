//! A history of operations: from a file on the lab screen, or from the open run in a tool.

mod panel;
mod verdict;

pub(crate) use panel::{HistoryPanel, paste_item};
pub(crate) use verdict::{render_error, render_file_verdict, render_test_verdict};

use crate::ui::imported::{FileCanvas, Gesture, line_link};
use lightcone_consistency::describe_operation;
use lightcone_model::features::history_check::{
    HistoryCheckModel, HistoryCheckState, HistoryCommand,
};
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::page::command::Command;
use yew::prelude::*;

pub(crate) fn render_diagram(
    file: &ImportedFile,
    id: &'static str,
    canvas: &NodeRef,
    on_command: &Callback<Command>,
) -> Html {
    let checker = file.history.clone();
    let on_command = on_command.clone();
    let on_gesture = move |gesture| {
        if let Some(command) = gesture_command(&checker, gesture) {
            on_command.emit(command.into());
        }
    };
    let label = format!(
        "Diagram of {}. {}",
        file.describe_size(),
        file.history.get().describe_verdict()
    );
    html! {
        <div class="stage">
            <FileCanvas {id} {canvas} {label} {on_gesture} />
        </div>
    }
}

fn gesture_command(checker: &HistoryCheckModel, gesture: Gesture) -> Option<HistoryCommand> {
    let command = match gesture {
        Gesture::Click(at) => HistoryCommand::Select(checker.get().operation_at(at)),
        Gesture::Pan(right, down) => HistoryCommand::Pan(right, down),
        Gesture::Wheel(down, _) if checker.get().has_hidden_lanes() => {
            HistoryCommand::Pan(0.0, down)
        }
        Gesture::Wheel(down, _) => HistoryCommand::Pan(down, 0.0),
        Gesture::Hover(_) | Gesture::Pinch(..) | Gesture::MoveCut(..) => return None,
    };
    Some(command)
}

pub(crate) fn render_selection(
    checker: &HistoryCheckState,
    on_command: &Callback<Command>,
) -> Html {
    let Some(operation) = checker.selected.map(|n| &checker.history.operations[n]) else {
        return html! {
            <p class="note">
                { "Each bar runs from an operation's call to its return. Click a bar for details." }
            </p>
        };
    };
    html! {
        <>
            <p class="what">{ describe_operation(operation) }</p>
            if checker.file_name.is_some() {
                <div class="links">
                    { line_link("Show the call".into(), operation.invoked.line, on_command) }
                    if let Some(end) = operation.returned {
                        { line_link("Show the return".into(), end.line, on_command) }
                    }
                </div>
            }
        </>
    }
}
