//! The History tool, which checks the requests and replies of the open run.

use super::verdict::{render_error, render_verdicts};
use super::{render_diagram, render_selection};
use crate::ui::controls::{Dropdown, TextField, close_dropdown, send};
use crate::ui::screen::{fold, open_file_button};
use lightcone_model::Model;
use lightcone_model::features::export::ExportCommand;
use lightcone_model::features::history_check::HistoryCommand;
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::page::command::Command;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub file: ImportedFile,
    pub canvas: NodeRef,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn HistoryPanel(
    Props {
        model,
        file,
        canvas,
        on_command,
    }: &Props,
) -> Html {
    let s = model.get();
    let checker = file.history.get();
    let on_history = on_command.reform(Command::History);
    // The history updates with the run.
    let check = on_history.reform(|()| HistoryCommand::CheckOpenRun);
    use_effect_with(
        (s.document.scenario_cache_key(), s.run().trace().len()),
        move |_| check.emit(()),
    );
    html! {
        <div class="history">
            <div class="head">
                <Dropdown class="quiet more" text="Your own history">
                    { open_file_button(on_command) }
                    { html! { <PasteForm {on_command} /> } }
                </Dropdown>
                if file.has_diagram() {
                    <button
                        class="quiet more"
                        onclick={send(on_command, ExportCommand::OpenForHistory)}
                    >
                        { "Export history…" }
                    </button>
                }
            </div>
            { render_error(&checker) }
            if file.has_diagram() {
                { render_verdicts(&checker, &on_history) }
                <div class="stage" onkeydown={key_handler(file, on_command)}>
                    { render_diagram(file, "history", canvas, on_command) }
                </div>
                <div class="told" aria-live="polite">
                    { render_selection(&checker, on_command) }
                </div>
            } else if checker.error.is_none() {
                <p class="empty">
                    { "No client has made a request yet. Send some requests to check whether the \
                     replies are consistent." }
                </p>
            }
        </div>
    }
}

/// Here the arrow keys step through the operations, and not through the run.
fn key_handler(file: &ImportedFile, on_command: &Callback<Command>) -> Callback<KeyboardEvent> {
    let file = file.clone();
    let on_command = on_command.clone();
    Callback::from(move |e: KeyboardEvent| {
        let command = match e.key().as_str() {
            "ArrowRight" => file.step_command(true),
            "ArrowLeft" => file.step_command(false),
            "Escape" => Some(Command::History(HistoryCommand::Select(None))),
            _ => return,
        };
        e.prevent_default();
        if let Some(command) = command {
            on_command.emit(command);
        }
    })
}

pub(crate) fn paste_item(on_command: &Callback<Command>) -> Html {
    fold(
        "Paste a history",
        html! {
            <PasteForm {on_command} />
        },
    )
}

#[derive(Properties, PartialEq)]
struct PasteFormProps {
    on_command: Callback<Command>,
}

/// A field for pasting a history.
#[component]
fn PasteForm(props: &PasteFormProps) -> Html {
    let text = use_state(|| EXAMPLE_HISTORY.to_string());
    let pasted = text.clone();
    let onclick = props.on_command.reform(move |e: MouseEvent| {
        close_dropdown(&e);
        HistoryCommand::Open("pasted".into(), (*pasted).clone()).into()
    });
    html! {
        <div class="paste">
            <p class="says">
                { "Paste a Jepsen or Maelstrom history (EDN, history.txt or log), JSON, or the \
                 output of " }
                <code>{ "lightcone run --history" }</code>
                { ", with one line per call or return:" }
            </p>
            <TextField
                name="History text"
                rows=8
                value={(*text).clone()}
                is_transient=true
                on_input={Callback::from(text.setter())}
            />
            <button class="primary" {onclick}>{ "Check history" }</button>
        </div>
    }
}

/// The field's initial text: a history with a stale read.
const EXAMPLE_HISTORY: &str = "{:process 1, :type :invoke, :f :write, :value 1}
{:process 1, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :write, :value 2}
{:process 2, :type :invoke, :f :read}
{:process 2, :type :ok, :f :read, :value 2}
{:process 3, :type :invoke, :f :read}
{:process 3, :type :ok, :f :read, :value 1}
{:process 1, :type :ok, :f :write, :value 2}
";
