//! The form that gives one of the run's actions another process or other values.

use super::argument::ArgumentValues;
use super::request::argument_fields_and_json;
use crate::ui::controls::{select_option, select_row, selected_index, set_state};
use lightcone_model::Model;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::CommandEdit;
use lightcone_model::session::requests::argument_texts;
use lightcone_trace::{Action, NodeId, RecordId};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// The action's first record.
    pub record: RecordId,
    /// A request, or a fault of one process.
    pub action: Action,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn ChangeActionForm(props: &Props) -> Html {
    let s = props.model.get();
    let run = s.run();
    let node = use_state(|| usize::from(run.trace().record(props.record).node));
    let values = use_state(|| match &props.action {
        Action::Request(request) => argument_texts(request, run.names()),
        _ => ArgumentValues::new(),
    });

    let mut fields = Html::default();
    let target = *node as NodeId;
    let action = match &props.action {
        Action::Request(request) => {
            let json;
            (fields, json) =
                argument_fields_and_json(request.operation, run.scenario(), *node, &values);
            run.scenario().read_action(&json)
        }
        Action::Restart(_) => Ok(Action::Restart(target)),
        Action::Pause(_) => Ok(Action::Pause(target)),
        Action::Resume(_) => Ok(Action::Resume(target)),
        _ => Ok(Action::Crash(target)),
    };
    let problem = action.as_ref().err().map(|error| error.what.clone());

    let accepts = |node: &usize| match &props.action {
        Action::Request(request) => request.operation.is_taken_by(run.role(*node as NodeId)),
        _ => true,
    };
    let names = run.display_names();
    let options = (0..names.len())
        .filter(accepts)
        .map(|i| select_option(i, i == *node, names[i].clone()));
    let record = props.record;
    let on_command = props.on_command.clone();
    let onsubmit = move |e: SubmitEvent| {
        e.prevent_default();
        if let Ok(action) = action.clone() {
            on_command.emit(ScriptCommand::EditCommand(record, CommandEdit::Change(action)).into());
        }
    };
    html! {
        <form {onsubmit}>
            { select_row("Process", options, set_state(&node, selected_index)) }
            { fields }
            if let Some(problem) = &problem {
                <p class="note" role="alert">
                    { lightcone_base::format::capitalised(problem) }
                    { "." }
                </p>
            }
            <button
                class="primary submit"
                disabled={problem.is_some()}
            >
                { "Change action" }
            </button>
        </form>
    }
}
