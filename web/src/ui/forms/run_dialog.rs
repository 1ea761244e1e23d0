//! What the dialogs for a new run and for a comparison have in common.

mod compare;
mod new;

pub(crate) use compare::CompareDialog;
pub(crate) use new::NewRunDialog;

use crate::ui::controls::{input_value, use_modal};
use lightcone_core::base::json::InputError;
use lightcone_core::labs;
use lightcone_core::protocol::Lab;
use lightcone_core::trace::Action;
use lightcone_model::branches::compare_settings;
use lightcone_model::command::Command;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
struct FormDialogProps {
    title: &'static str,
    /// The lab whose settings errors refer to.
    lab: &'static dyn Lab,
    submit_label: &'static str,
    /// Gives the commands that the form stands for. After an error, the dialog stays open.
    submit: Callback<(), Result<Vec<Command>, InputError>>,
    on_command: Callback<Command>,
    children: Html,
}

#[component]
fn FormDialog(props: &FormDialogProps) -> Html {
    let (dialog, error) = (use_node_ref(), use_state(|| None::<String>));
    use_modal(dialog.clone());
    let close = props.on_command.reform(|()| Command::RunDialog(None));
    let (submit, on_command, set_error) = (props.submit.clone(), props.on_command.clone(), error.setter());
    let lab = props.lab;
    let onsubmit = move |e: SubmitEvent| {
        e.prevent_default();
        match submit.emit(()) {
            Ok(commands) => {
                [Command::RunDialog(None)].into_iter().chain(commands).for_each(|command| on_command.emit(command))
            }
            Err(error) => set_error.set(Some(compare_settings::describe_error(lab.spec(), &error))),
        }
    };
    html! {
        <dialog class="dialog run-dialog" ref={dialog} aria-label={props.title} oncancel={close.reform(|_| ())}>
            <form {onsubmit} novalidate=true>
                <h2>{ props.title }</h2>
                { props.children.clone() }
                if let Some(error) = &*error { <p class="trouble" role="alert">{ error }</p> }
                <div class="group wrap">
                    <button class="primary">{ props.submit_label }</button>
                    <button type="button" onclick={close.reform(|_| ())}>{ "Cancel" }</button>
                </div>
            </form>
        </dialog>
    }
}

fn text_row(name: &'static str, text: &UseStateHandle<String>, placeholder: &'static str) -> Html {
    let set = text.setter();
    html! {
        <label class="row"><span>{ name }</span>
            <input type="text" value={(**text).clone()} {placeholder} autocomplete="off" spellcheck="false" oninput={move |e| set.set(input_value(&e))} />
        </label>
    }
}

/// The field for a sequence, with the first requests of the lab's first scenario as an example.
fn sequence_row(lab: &'static dyn Lab, text: &UseStateHandle<String>, placeholder: &'static str) -> Html {
    let example = lab.spec().scenarios.first().and_then(|first| labs::parse(&first.json()).ok()).map(|first| {
        let requests = first.acts.iter().filter(|planned| matches!(planned.act, Action::Request(_)));
        requests.take(2).map(|planned| first.write_line(&planned.act)).collect::<Vec<_>>().join(", ")
    });
    let example =
        if lab.capabilities().memory_trace.is_some() { Some("C1 reads x, C2 writes x".into()) } else { example };
    html! { <>
        { text_row("Sequence", text, placeholder) }
        if let Some(example) = example.filter(|example| !example.is_empty()) {
            <p class="says">{ "Steps that happen one after another, such as " }<code>{ example }</code></p>
        }
    </> }
}
