//! The field in which the user names a process or an event.

use crate::ui::controls::{FieldEdit, TextField, send};
use lightcone_model::Model;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::NameTarget;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub target: NameTarget,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn NameForm(props: &Props) -> Html {
    let target = props.target;
    let s = props.model.get();
    let value = match target {
        NameTarget::Process(node) => s.document.process_name(node).to_string(),
        NameTarget::Event(id) => s.run().event_name(id).unwrap_or_default().into(),
    };
    let rename = move |edit: FieldEdit| edit.command(|name| ScriptCommand::Rename(target, name));
    html! {
        <div class="name-form">
            <TextField
                name="Name"
                {value}
                on_edit={props.on_command.reform(rename)}
                on_done={send(&props.on_command, Command::Menu(None))}
            />
            <button class="primary" onclick={send(&props.on_command, Command::Menu(None))}>
                { "Done" }
            </button>
        </div>
    }
}
