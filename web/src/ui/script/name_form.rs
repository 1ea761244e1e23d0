//! The field in which the user names a process or an event.

use lightcone_model::Model;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::NameTarget;
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub target: NameTarget,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn NameForm(props: &Props) -> Html {
    let field = use_node_ref();
    let target = props.target;
    let s = props.model.get();
    let name = match target {
        NameTarget::Process(node) => s.document.process_name(node).to_string(),
        NameTarget::Event(id) => s.run().event_name(id).unwrap_or_default().into(),
    };
    use_effect_with((name, field.clone()), |(name, field)| {
        if let Some(field) = field.cast::<HtmlInputElement>() {
            field.set_value(name);
            let _ = field.focus();
            field.select();
        }
    });
    let submitted = field.clone();
    let onsubmit = props.on_command.reform(move |e: SubmitEvent| {
        e.prevent_default();
        Command::Script(ScriptCommand::Rename(
            target,
            submitted
                .cast::<HtmlInputElement>()
                .map(|field| field.value())
                .unwrap_or_default(),
        ))
    });
    html! {
        <form class="name-form" {onsubmit}>
            <input
                type="text"
                ref={field}
                aria-label="Name"
                autocomplete="off"
                autocapitalize="off"
            />
            <button class="primary">{ "Rename" }</button>
        </form>
    }
}
