//! The results of a program's tests.

use crate::ui::controls::send;
use lightcone_base::format::{capitalised, identifier_to_words, pluralize};
use lightcone_grading::{TestResult, TestStatus};
use lightcone_model::features::program::{ProgramCommand, TestRun};
use lightcone_spec::Program;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub run: Rc<TestRun>,
    /// `None` while the editor's text does not load.
    pub current: Option<Program>,
    pub on_command: Callback<ProgramCommand>,
}

#[component]
pub(super) fn TestResults(
    Props {
        run,
        current,
        on_command,
    }: &Props,
) -> Html {
    let is_out_of_date = current.is_none_or(|current| current.source != run.program.source);
    let tests = &run.report.tests;
    let running = if run.is_running {
        tests
            .iter()
            .position(|test| test.status == TestStatus::Pending)
    } else {
        None
    };
    let row = |(index, test): (usize, &TestResult)| {
        let on_open = send(on_command, ProgramCommand::OpenFailure(index));
        render_test(
            test,
            running == Some(index),
            run.opened == Some(index),
            on_open,
        )
    };
    html! {
        <section
            class={classes!("program-tests", is_out_of_date.then_some("stale"))}
            aria-label="Tests"
        >
            <header>
                <p aria-live="polite">
                    if is_out_of_date {
                        <b>{ "Out of date: the code has changed. " }</b>
                    }
                    { run.summary() }
                </p>
                <button class="quiet more" onclick={send(on_command, ProgramCommand::CloseTests)}>
                    { if run.is_running { "Stop" } else { "Close" } }
                </button>
            </header>
            <ul>{ for tests.iter().enumerate().map(row) }</ul>
        </section>
    }
}

fn render_test(
    test: &TestResult,
    is_running: bool,
    is_opened: bool,
    on_open: Callback<MouseEvent>,
) -> Html {
    let name = capitalised(&identifier_to_words(&test.name));
    let sign = |class: &'static str, sign: &'static str, word: &'static str| {
        html! {
            <i {class} role="img" aria-label={word}>{ sign }</i>
        }
    };
    match &test.status {
        TestStatus::Pending => html! {
            <li title={test.description.clone()}>
                { sign("", "·", "Not run") }
                { name }
                if is_running {
                    <progress
                        max={test.max_runs.to_string()}
                        value={test.runs.to_string()}
                        aria-label="Runs"
                    />
                }
            </li>
        },
        TestStatus::Passed { .. } | TestStatus::Unchecked { .. } => html! {
            <li title={test.description.clone()}>
                if test.is_unchecked() {
                    { sign("", "?", "Not checked") }
                } else {
                    { sign("test-passed", "✓", "Passed") }
                }
                { name }
                if test.runs > 1 {
                    <small>{ pluralize(test.runs, "run", "runs") }</small>
                }
                for note in test.notes() {
                    <p>{ note }</p>
                }
            </li>
        },
        TestStatus::Failed { explain, run } => {
            let opened_run = if is_opened { run.as_ref() } else { None };
            html! {
                <li title={test.description.clone()} aria-current={is_opened.then_some("true")}>
                    { sign("test-failed", "✕", "Failed") }
                    if run.is_some() {
                        <button
                            class="link"
                            title="Open the smallest failing run"
                            onclick={on_open}
                        >
                            { name }
                        </button>
                    } else {
                        { name }
                    }
                    <p>{ explain }</p>
                    if let Some(run) = opened_run {
                        <ol aria-label="How it happens">
                            { for run.story
                            .iter()
                            .take(2)
                            .map(|sentence| html! { <li>{ sentence }</li> }) }
                        </ol>
                    }
                </li>
            }
        }
    }
}
