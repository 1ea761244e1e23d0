//! The verdicts on a history, and the controls of its check.

use crate::ui::controls::{event_value, select_option, select_row, send};
use lightcone_consistency::{CheckResult, Consistency, Model, Verdict, format_verdict};
use lightcone_model::features::history_check::{
    ConsistencyResult, HistoryCheckState, HistoryCommand,
};
use lightcone_model::page::command::Command;
use yew::prelude::*;

pub(crate) fn render_error(checker: &HistoryCheckState) -> Html {
    html! {
        if let Some(error) = &checker.error {
            <p class="doubts hue-red" role="alert">{ error }</p>
        }
    }
}

pub(crate) fn render_file_verdict(
    checker: &HistoryCheckState,
    on_command: &Callback<Command>,
) -> Html {
    let on_history = on_command.reform(Command::History);
    let on_model = on_history.reform(|e: Event| {
        let name = event_value(&e);
        HistoryCommand::SetModel(
            Model::ALL
                .into_iter()
                .find(|model| model.name() == name)
                .unwrap_or(Model::Register),
        )
    });
    let option = |model: Model| {
        select_option(
            model.name(),
            model == checker.model,
            model_display_name(model),
        )
    };
    html! {
        <div class="history">
            if !checker.history.operations.is_empty() || checker.model.is_workload() {
                { render_verdicts(checker, &on_history) }
            }
            { select_row("Check as", Model::ALL.map(option), on_model) }
            if checker.has_diagram {
                { switch_button("Show messages", true, on_command) }
            }
        </div>
    }
}

/// The reason for the verdict on a Maelstrom test, beside the diagram of its messages.
pub(crate) fn render_test_verdict(
    checker: &HistoryCheckState,
    on_command: &Callback<Command>,
) -> Html {
    html! {
        <div class="history">
            <p role="status">
                { checker
                    .test_verdict()
                    .map(|test| test.evidence)
                    .or_else(|| checker.error.clone()) }
            </p>
            if !checker.history.operations.is_empty() {
                { switch_button("Show history", false, on_command) }
            }
        </div>
    }
}

fn switch_button(text: &'static str, shown: bool, on_command: &Callback<Command>) -> Html {
    html! {
        <button onclick={send(on_command, HistoryCommand::ShowDiagram { shown })}>{ text }</button>
    }
}

/// A model's display name.
fn model_display_name(model: Model) -> &'static str {
    match model {
        Model::Register => "a register",
        Model::CasRegister => "a register with compare-and-set",
        Model::Kv => "a key-value store",
        Model::Lock => "locks",
        Model::Queue => "a FIFO queue",
        Model::TotalQueue => "an unordered queue (total queue)",
        Model::Broadcast => "a broadcast (Maelstrom)",
        Model::Counter => "a counter (Maelstrom)",
        Model::GSet => "a grow-only set (Maelstrom)",
        Model::UniqueIds => "unique ids (Maelstrom)",
    }
}

/// The worker's progress bar and stop button.
fn render_progress(checker: &HistoryCheckState, on_command: &Callback<HistoryCommand>) -> Html {
    let Some((done, total)) = checker.worker_progress else {
        return html! {};
    };
    html! {
        <div class="progress" role="status">
            <span>{ "Searching for a valid order" }</span>
            <progress max={total.to_string()} value={done.to_string()} aria-label="Progress" />
            <button onclick={send(on_command, HistoryCommand::Stop)}>{ "Stop" }</button>
        </div>
    }
}

/// The verdict per consistency level, and an explanation of the selected one.
pub(super) fn render_verdicts(
    checker: &HistoryCheckState,
    on_command: &Callback<HistoryCommand>,
) -> Html {
    let button = |&consistency: &Consistency| verdict_button(checker, consistency, on_command);
    html! {
        <>
            { render_progress(checker, on_command) }
            <div class="verdicts" role="group" aria-label="Consistency models">
                { for checker.model.consistencies().iter().map(button) }
            </div>
            <p class="because">
                { checker.describe_verdict() }
                { " " }
                <span class="says">{ checker.shown_consistency.definition() }</span>
            </p>
            { render_part_select(checker, on_command) }
        </>
    }
}

fn verdict_button(
    checker: &HistoryCheckState,
    consistency: Consistency,
    on_command: &Callback<HistoryCommand>,
) -> Html {
    let (class, label) = match checker.result_for(consistency) {
        None if checker.worker_progress.is_some() => ("open", "…"),
        None | Some(ConsistencyResult::Inapplicable(_)) => ("open", "–"),
        Some(ConsistencyResult::Parts(parts)) => match parts.first().map(|worst| worst.verdict) {
            Some(Verdict::Yes) => ("yes", "yes"),
            Some(Verdict::No) => ("no", "no"),
            _ => ("open", "unknown"),
        },
    };
    let workload_result = if consistency.is_workload() {
        checker.worst_result()
    } else {
        None
    };
    let pressed = (consistency == checker.shown_consistency).to_string();
    html! {
        <button
            {class}
            aria-pressed={pressed}
            title={consistency.definition()}
            onclick={send(on_command, HistoryCommand::ShowConsistency(consistency))}
        >
            if let Some(worst) = workload_result {
                <b>{ format_verdict(worst) }</b>
            } else {
                { consistency.adjective() }
                { " " }
                <b>{ label }</b>
            }
        </button>
    }
}

/// Selects a key or lock if one chart cannot show all.
fn render_part_select(checker: &HistoryCheckState, on_command: &Callback<HistoryCommand>) -> Html {
    let Some(ConsistencyResult::Parts(all)) = checker.result_for(checker.shown_consistency) else {
        return html! {};
    };
    if all.len() < 2 || checker.judgements().len() == all.len() {
        return html! {};
    }
    let on_part = on_command
        .reform(|e: Event| HistoryCommand::ShowPart(event_value(&e).parse().unwrap_or(0)));
    let shown = checker.shown_part.unwrap_or(0);
    html! {
        <label class="row key" title="Keys are checked separately">
            <span>{ "Key" }</span>
            <select aria-label="Key" onchange={on_part}>
                { for all.iter().enumerate().map(|(n, result)| part_option(n, result, n == shown)) }
            </select>
        </label>
    }
}

fn part_option(n: usize, result: &CheckResult, is_shown: bool) -> Html {
    let verdict = match result.verdict {
        Verdict::Yes => "yes",
        Verdict::No => "no",
        Verdict::Unknown => "unknown",
    };
    let name = result.part.as_deref().unwrap_or("no key");
    select_option(n, is_shown, format!("{name}: {verdict}"))
}
