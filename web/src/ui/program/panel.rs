//! The panel with the editor, its buttons and its status.

use super::code::CodeEditor;
use super::guide::GuideStep;
use super::help::ProgramHelp;
use super::processes::ProcessesForm;
use super::testing::TestResults;
use crate::platform::{self, Editor};
use crate::ui::controls::{Dropdown, close_dropdown, send};
use lightcone_base::format::{identifier_to_words, pluralize};
use lightcone_engine::{RulesVerdict, UncheckedReason, raised_error, unchecked_reasons};
use lightcone_labs::program::help::{STUB_FILE, STUB_FILE_NAME};
use lightcone_labs::program::{examples, guide, source_edit};
use lightcone_model::Model;
use lightcone_model::features::program::{ProgramCommand, RejectedEdit, TestRun};
use lightcone_model::page::command::Command;
use lightcone_model::session::Session;
use lightcone_protocol::{Interruption, InterruptionKind};
use lightcone_python_rpc::StopReason;
use lightcone_spec::{Program, ProgramError};
use lightcone_trace::RecordKind;
use std::rc::Rc;
use yew::prelude::*;

/// How far back the status line looks for a refused action.
const REFUSAL_RECORDS_MAX: usize = 5_000;

/// Why the program is not running to its end.
struct HaltReason {
    /// For the status line.
    message: String,
    /// The line to mark, if a limit was exceeded.
    error: Option<ProgramError>,
    can_start: bool,
}

fn halt_reason(session: &Session, rejected: Option<&RejectedEdit>) -> Option<HaltReason> {
    let (line, message, is_final, can_start) = match rejected {
        Some(RejectedEdit { error, stop, .. }) => (
            error.line,
            &error.message,
            (*stop)?.is_final(),
            *stop == Some(StopReason::NotStarted),
        ),
        None => {
            let is_behind = |kind| {
                kind != InterruptionKind::Yielded
                    || session.player.playback.view_us() > session.run().now_us() as f64
            };
            let Interruption {
                kind,
                line,
                message,
            } = session.run().interruption().filter(|i| is_behind(i.kind))?;
            (
                *line,
                message,
                *kind == InterruptionKind::Stopped,
                *kind == InterruptionKind::NotStarted,
            )
        }
    };
    let error = (is_final && line > 0).then(|| ProgramError {
        line,
        message: message.clone(),
    });
    Some(HaltReason {
        message: format!("{message}."),
        error,
        can_start,
    })
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub rejected: Option<Rc<RejectedEdit>>,
    pub tests: Option<Rc<TestRun>>,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn ProgramPanel(
    Props {
        model,
        rejected,
        tests,
        on_command: on_page_command,
    }: &Props,
) -> Html {
    let on_command = &on_page_command.reform(Command::Program);
    let editor = use_state(|| None::<Editor>);
    let help = use_state(|| false);
    let changes = use_state(|| false);
    let session = model.get();
    let Some(program) = session.document.program() else {
        return html! {};
    };
    let text = rejected.as_ref().map_or(program.source.into(), |rejected| {
        AttrValue::from(rejected.text.clone())
    });

    let halt = halt_reason(&session, rejected.as_deref());
    let error = match &halt {
        Some(halt) => halt.error.clone(),
        None => rejected
            .as_ref()
            .map(|rejected| rejected.error.clone())
            .or_else(|| raised_error(session.run()).cloned()),
    };
    let handler = if rejected.is_none() {
        session.debugged_handler()
    } else {
        None
    };
    let original = examples::original_of(&text);
    let step = guide::step_of(&text);
    let editable_processes = if program.tests.is_none() {
        program.processes
    } else {
        None
    };
    let shown_tests = if *help { None } else { tests.clone() };

    let opened = editor.clone();
    let go_to = Callback::from(move |line| {
        if let Some(editor) = &*opened {
            editor.go_to_line(line);
        }
    });
    html! {
        <section class="program" aria-label="Program">
            { render_top_bar(&text, &help, on_command) }
            if let Some(step) = step {
                <GuideStep
                    {step}
                    text={&text}
                    model={model.clone()}
                    has_error={error.is_some()}
                    {on_command}
                />
            }
            if let Some(json) = editable_processes {
                <ProcessesForm {json} classes={program.classes} on_command={on_page_command} />
            }
            <CodeEditor
                editor={editor.clone()}
                text={&text}
                error={error.clone()}
                {handler}
                is_selected={session.view.selection.selected()[0].is_some()}
                original={original.filter(|original| *changes && text != *original)}
                {on_command}
            />
            if let Some(run) = shown_tests {
                <TestResults {run} current={rejected.is_none().then_some(program)} {on_command} />
            }
            if *help {
                <ProgramHelp on_insert={insert_example(&editor, on_command)} />
            }
            if rejected.is_none() {
                { render_disabled_scenarios(program, &go_to) }
            }
            <div
                class="program-bar last"
            >
                { render_status(
                    &session,
                    halt.as_ref(),
                    error.as_ref(),
                    rejected.as_deref().is_some_and(RejectedEdit::has_working_version),
                    &go_to,
                ) }
                if halt.as_ref().is_some_and(|halt| halt.can_start) {
                    <button
                        class="primary"
                        onclick={send(on_command, ProgramCommand::RunUnfinished)}
                    >
                        { "Run program" }
                    </button>
                } else if let Some(original) = original {
                    { original_buttons(&text, original, &changes, &go_to, on_command) }
                }
            </div>
        </section>
    }
}

/// The status line while no rule is violated.
fn status_text(session: &Session) -> String {
    let run = session.run();
    let unchecked = unchecked_reasons(run)
        .into_iter()
        .find(|(_, reason)| *reason != UncheckedReason::NotSettled);
    let mut recent = (0..run.position()).rev().take(REFUSAL_RECORDS_MAX);
    match recent.find(|id| run.trace().record(*id).kind == RecordKind::Refused) {
        Some(id) => format!("An action was {}.", run.screen_label(id)),
        None if let Some(assumption) = run.broken_assumptions().first() => {
            assumption.explain.clone()
        }
        None if let Some((rule, reason)) = unchecked => {
            format!(
                "The rule “{}” is not checked: {}.",
                identifier_to_words(rule),
                reason.clause()
            )
        }
        None if session.lab().spec().rules.len() == 1 => {
            "No errors. Add an always_… function to check a rule.".into()
        }
        None => match RulesVerdict::of(run) {
            RulesVerdict::AllHold => "✓ No rule is violated in this run so far.".into(),
            RulesVerdict::ViolatedInTheEnd(rule) => format!(
                "The rule “{}” is violated. Waiting longer would not help.",
                identifier_to_words(rule)
            ),
            _ => "No rule is violated so far. Liveness has not been checked yet.".into(),
        },
    }
}

fn toggle_button(label: &'static str, state: &UseStateHandle<bool>) -> Html {
    let pressed = state.to_string();
    let state = state.clone();
    html! {
        <button class="quiet" aria-pressed={pressed} onclick={move |_| state.set(!*state)}>
            { label }
        </button>
    }
}

fn render_top_bar(
    text: &AttrValue,
    help: &UseStateHandle<bool>,
    on_command: &Callback<ProgramCommand>,
) -> Html {
    let item = |label: &'static str, title: &'static str, action: Callback<()>| {
        let onclick = action.reform(|e: MouseEvent| close_dropdown(&e));
        html! {
            <button {title} {onclick}>{ label }</button>
        }
    };
    let open = |source: fn() -> String| on_command.reform(move |()| ProgramCommand::Open(source()));
    let download = |text: AttrValue, name: String| {
        Callback::from(move |()| platform::download_text(&text, &name, "text/x-python"))
    };
    let name = examples::file_name(text);
    html! {
        <div class="program-bar">
            <Dropdown class="quiet file-menu" label={format!("File: {name}")} text={name.clone()}>
                { item(
                    "New program",
                    "Start with an empty class",
                    open(|| examples::STARTER_PROGRAM.into()),
                ) }
                { item(
                    "Build it yourself",
                    "Write a mutual exclusion algorithm in eight guided steps",
                    open(guide::initial_program),
                ) }
                <hr />
                { item("Save", "Save the program as a .py file", download(text.clone(), name)) }
                { item(
                    "Download stub file",
                    "Tells your own editor about send, timer and the other names",
                    download(STUB_FILE.into(), STUB_FILE_NAME.into()),
                ) }
                <hr />
                <p class="says">{ "This Python program runs only inside the simulation." }</p>
            </Dropdown>
            { toggle_button("Help", help) }
            <button
                class="test"
                title="Run every scenario and search for failing runs"
                onclick={send(on_command, ProgramCommand::Test)}
            >
                { "Test" }
            </button>
        </div>
    }
}

fn render_status(
    session: &Session,
    halt: Option<&HaltReason>,
    error: Option<&ProgramError>,
    shows_earlier_version: bool,
    go_to: &Callback<u32>,
) -> Html {
    html! {
        <p role="status">
            if let Some(halt) = halt {
                <span class={classes!(halt.error.is_some().then_some("violated"))}>
                    { &halt.message }
                </span>
            } else if let Some(error) = error {
                <button class="link" onclick={send(go_to, error.line)}>
                    { format!("Error on line {}", error.line) }
                </button>
                <span class="sr">{ format!(": {}", error.message) }</span>
                if shows_earlier_version {
                    { ". The diagram shows the last working version." }
                }
            } else if let Some(violation) = session.run().violations().first() {
                <b class="violated">
                    { format!(
                    "The rule “{}” is violated.",
                    identifier_to_words(violation.rule)
                ) }
                </b>
                if let Some(assumption) = session.run().broken_assumptions().first() {
                    { " " }
                    { &assumption.explain }
                }
            } else {
                { status_text(session) }
            }
        </p>
    }
}

/// The buttons for a program from the gallery.
fn original_buttons(
    text: &str,
    original: &'static str,
    changes: &UseStateHandle<bool>,
    go_to: &Callback<u32>,
    on_command: &Callback<ProgramCommand>,
) -> Html {
    html! {
        if text != original {
            { toggle_button("Show changes", changes) }
            <button
                onclick={on_command.reform(move |_| ProgramCommand::Edit(original.into()))}
                title="Your copy stays under Branches and in the gallery"
            >
                { "Restore original" }
            </button>
        } else {
            <button
                class="primary"
                onclick={send(go_to, source_edit::first_class_line(text))}
                title="Your changes go into your own copy"
            >
                { "Change it" }
            </button>
        }
    }
}

fn render_disabled_scenarios(program: Program, go_to: &Callback<u32>) -> Html {
    html! {
        if let Some(first) = program.disabled_scenarios.first() {
            <p class="program-warning">
                <button class="link" onclick={send(go_to, first.error.line)}>
                    { first.to_string() }
                </button>
                if let more @ 1.. = program.disabled_scenarios.len() - 1 {
                    { format!(
                    " {} disabled too.",
                    pluralize(more as u64, "other is", "others are")
                ) }
                }
            </p>
        }
    }
}

/// Inserts an example from the help at the editor's cursor and runs the result.
fn insert_example(
    editor: &UseStateHandle<Option<Editor>>,
    on_command: &Callback<ProgramCommand>,
) -> Callback<&'static str> {
    let editor = editor.clone();
    let on_command = on_command.clone();
    Callback::from(move |example| {
        let Some(editor) = &*editor else { return };
        let (text, line) =
            source_edit::insert_example(&editor.text(), editor.cursor_line(), example);
        editor.show(&text);
        editor.go_to_line(line);
        on_command.emit(ProgramCommand::Edit(text));
    })
}
