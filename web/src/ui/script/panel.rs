//! The frame around the script: the list of commands, errors and notes.

use super::editor::ScriptEditor;
use crate::ui::controls::send;
use lightcone_model::Model;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::script::{ScriptCommand, ScriptView};
use lightcone_model::page::command::Command;
use lightcone_script::ScriptError;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub view: Rc<ScriptView>,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn ScriptPanel(
    Props {
        model,
        view,
        on_command,
    }: &Props,
) -> Html {
    let s = model.get();
    let shows_help = use_state(|| false);
    let set_help = shows_help.setter();
    let is_help_shown = *shows_help;
    let on_help = Callback::from(move |is_shown| set_help.set(is_shown));
    html! {
        <section class="script" aria-label="Script">
            <header>
                <h2>{ "Script" }</h2>
                <button
                    class="quiet"
                    aria-expanded={is_help_shown.to_string()}
                    onclick={on_help.reform(move |_| !is_help_shown)}
                >
                    { "Commands" }
                </button>
                <button
                    class="quiet"
                    aria-label="Close the script"
                    title="Close the script (Esc)"
                    onclick={send(on_command, ScriptCommand::Show { open: false })}
                >
                    { "×" }
                </button>
            </header>
            <ScriptEditor
                model={model.clone()}
                view={Rc::clone(view)}
                {on_help}
                on_undo={on_command.reform(Command::Branch)}
                on_command={on_command.reform(Command::Script)}
            >
                <div id="script-status" role="status">
                    if let Some(error) = &view.error {
                        { render_error(view, error, on_command) }
                    }
                    for (index, note) in view.notes.iter().enumerate() {
                        <p>
                            { note }
                            if let Some(Some(change)) = view.suggestions.get(index) {
                                { " " }
                                <button
                                    class="link inline"
                                    aria-label={format!("Apply: {}", change.line)}
                                    onclick={send(on_command, ScriptCommand::Edit(change.text.clone()))}
                                >
                                    { "Apply" }
                                </button>
                            }
                        </p>
                    }
                </div>
                if let Some(translation) = &view.translation {
                    <p class="translation">
                        { "The same as a script: " }
                        <button
                            class="link inline"
                            onclick={send(on_command, ScriptCommand::Discard)}
                        >
                            { "Edit that" }
                        </button>
                        <code>{ translation }</code>
                    </p>
                }
            </ScriptEditor>
            if is_help_shown {
                <div class="script-help" role="region" aria-label="Commands" tabindex="0">
                    { for lightcone_script::reference(s.run().scenario()).into_iter().map(
                        |(usage, says)| html! { <p><code>{ usage }</code>{ says }</p> },
                    ) }
                </div>
            }
        </section>
    }
}

/// The error in a script, with the ways to get rid of it.
fn render_error(view: &ScriptView, error: &ScriptError, on_command: &Callback<Command>) -> Html {
    let as_experiment = ExperimentCommand::Open(Some(view.text.clone()));
    html! {
        <p class="script-error">
            <b>{ format!("Line {}, column {}: ", error.line, error.column) }</b>
            { &error.message }
            { ". " }
            if lightcone_script::experiment::is_experiment(&view.text) {
                <button class="link inline" onclick={send(on_command, as_experiment)}>
                    { "Open as an experiment" }
                </button>
                { " · " }
            } else if let Some(correction) = &view.correction {
                <button
                    class="link inline"
                    onclick={send(on_command, ScriptCommand::Edit(correction.text.clone()))}
                >
                    { format!("Change to “{}”", correction.line) }
                </button>
                { " · " }
            }
            <button
                class="link inline"
                title="Go back to the last text without an error"
                onclick={send(on_command, ScriptCommand::Discard)}
            >
                { "Discard this edit" }
            </button>
            if !error.examples.is_empty() {
                <span class="examples" tabindex="0">
                    { "These lines run:" }
                    for line in &error.examples {
                        <code>{ line }</code>
                    }
                </span>
            }
        </p>
    }
}
