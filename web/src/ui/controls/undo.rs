//! The undo and redo buttons, whose tooltips name the step.

use super::{ControlProps, icon, send};
use lightcone_model::features::branches::BranchCommand;
use yew::prelude::*;

#[component]
pub(crate) fn UndoButtons(props: &ControlProps) -> Html {
    let s = props.model.get();
    let back = history_button(
        "Undo",
        "Ctrl+Z",
        s.document.undo_history.undo_label(),
        "M8 5 4 9l4 4M4 9h8a4 4 0 0 1 0 8H9",
        send(&props.on_command, BranchCommand::Undo),
    );
    let forward = history_button(
        "Redo",
        "Ctrl+Shift+Z",
        s.document.undo_history.redo_label(),
        "M12 5l4 4-4 4M16 9H8a4 4 0 0 0 0 8h3",
        send(&props.on_command, BranchCommand::Redo),
    );
    html! {
        <div class="group undo" role="group" aria-label="Undo and redo">{ back }{ forward }</div>
    }
}

/// `step_label` names the step to undo or redo. Without one, the button is disabled.
fn history_button(
    name: &'static str,
    key: &str,
    step_label: Option<&str>,
    icon_path: &'static str,
    onclick: Callback<MouseEvent>,
) -> Html {
    let title = step_label.map_or_else(
        || format!("Nothing to {}.", name.to_lowercase()),
        |step_label| format!("{name}: {step_label} ({key})"),
    );
    html! {
        <button class="icon" aria-label={name} {title} disabled={step_label.is_none()} {onclick}>
            { icon(icon_path) }
        </button>
    }
}
