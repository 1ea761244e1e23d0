//! What the dialogs for a new run and for a comparison have in common.

mod compare;
mod new;

pub(crate) use compare::CompareDialog;
pub(crate) use new::NewRunDialog;

use crate::ui::controls::{manual_link, use_modal};
use lightcone_base::json::InputError;
use lightcone_model::page::command::Command;
use lightcone_model::session::compare_settings;
use lightcone_protocol::Lab;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
struct FormDialogProps {
    title: &'static str,
    manual_page: &'static str,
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
    let dialog = use_modal();
    let error = use_state(|| None::<String>);

    let close = props.on_command.reform(|()| Command::RunDialog(None));
    let submit = props.submit.clone();
    let on_command = props.on_command.clone();
    let set_error = error.setter();
    let lab = props.lab;
    let onsubmit = move |e: SubmitEvent| {
        e.prevent_default();
        match submit.emit(()) {
            Ok(commands) => {
                on_command.emit(Command::RunDialog(None));
                for command in commands {
                    on_command.emit(command);
                }
            }
            Err(error) => set_error.set(Some(compare_settings::describe_error(lab.spec(), &error))),
        }
    };
    html! {
        <dialog
            class="dialog run-dialog"
            ref={dialog}
            aria-label={props.title}
            oncancel={close.reform(|_| ())}
        >
            <form {onsubmit} novalidate=true>
                <h2>{ props.title }</h2>
                { props.children.clone() }
                if let Some(error) = &*error {
                    <p class="trouble" role="alert">{ error }</p>
                }
                <div
                    class="group wrap"
                >
                    <button class="primary">{ props.submit_label }</button>
                    <button type="button" onclick={close.reform(|_| ())}>{ "Cancel" }</button>
                    { manual_link(props.manual_page) }
                </div>
            </form>
        </dialog>
    }
}
