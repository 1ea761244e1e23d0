//! The undo and redo buttons, whose tooltips name the step.

use super::ControlProps;
use lightcone_model::branches::BranchCommand;
use lightcone_model::command::Command;
use yew::prelude::*;

#[component]
pub(crate) fn UndoButtons(props: &ControlProps) -> Html {
    let s = props.model.get();
    let button = |command: BranchCommand,
                  name: &'static str,
                  key: &str,
                  step_label: Option<&str>,
                  empty_title: &str,
                  path: &'static str| {
        let title = step_label.map_or_else(
            || empty_title.to_string(),
            |step_label| format!("{name}: {step_label} ({key})"),
        );
        let onclick = props
            .on_command
            .reform(move |_: MouseEvent| Command::Branch(command.clone()));
        html! {
            <button
                class="icon"
                aria-label={name}
                {title}
                disabled={step_label.is_none()}
                {onclick}
            >
                <svg viewBox="0 0 20 20" aria-hidden="true">
                    <path d={path} />
                </svg>
            </button>
        }
    };
    let back = button(
        BranchCommand::Undo,
        "Undo",
        "Ctrl+Z",
        s.undo_history.undo_label(),
        "Nothing to undo.",
        "M8 5 4 9l4 4M4 9h8a4 4 0 0 1 0 8H9",
    );
    let forward = button(
        BranchCommand::Redo,
        "Redo",
        "Ctrl+Shift+Z",
        s.undo_history.redo_label(),
        "Nothing to redo.",
        "M12 5l4 4-4 4M16 9H8a4 4 0 0 0 0 8h3",
    );
    html! {
        <div class="group undo" role="group" aria-label="Undo and redo">{ back }{ forward }</div>
    }
}
