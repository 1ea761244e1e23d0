//! The undo and redo buttons, whose tooltips name the step.

use super::Props;
use crate::model::branches::BranchCommand;
use crate::model::command::Command;
use yew::prelude::*;

#[component]
pub(crate) fn UndoButtons(props: &Props) -> Html {
    let s = props.model.get();
    let button =
        |command: BranchCommand, name: &'static str, key: &str, what: Option<&str>, none: &str, path: &'static str| {
            let title = what.map_or_else(|| none.to_string(), |what| format!("{name}: {what} ({key})"));
            let onclick = props.on.reform(move |_: MouseEvent| Command::Tree(command.clone()));
            html! {
                <button class="icon" aria-label={name} {title} disabled={what.is_none()} {onclick}>
                    <svg viewBox="0 0 20 20" aria-hidden="true"><path d={path} /></svg>
                </button>
            }
        };
    let back = button(
        BranchCommand::Undo,
        "Undo",
        "Ctrl+Z",
        s.history().last(),
        "Nothing to undo.",
        "M8 5 4 9l4 4M4 9h8a4 4 0 0 1 0 8H9",
    );
    let forward = button(
        BranchCommand::Redo,
        "Redo",
        "Ctrl+Shift+Z",
        s.history().next(),
        "Nothing to redo.",
        "M12 5l4 4-4 4M16 9H8a4 4 0 0 0 0 8h3",
    );
    html! { <div class="group undo" role="group" aria-label="Undo and redo">{ back }{ forward }</div> }
}
