//! The progress and result of a search.

use super::steps;
use crate::ui::controls::{definition, send};
use crate::ui::glossary::with_glossary_terms;
use lightcone_base::format::{format_ms, identifier_to_words, pluralize, with_thousands};
use lightcone_engine::explore::CONDITION_RULE_NAME;
use lightcone_model::Model;
use lightcone_model::features::explore::{
    ExploreCommand, Explorer, RunVersion, RunningSearch, SearchOutcome, SearchStatus,
};
use lightcone_model::page::jobs::{FailingRunSummary, ShrinkProgress};
use lightcone_trace::explanation::Explanation;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub explorer: Model<Explorer>,
    /// The title of the search's lab, if another lab is open.
    pub other_lab_title: Option<&'static str>,
    pub is_out_of_date: bool,
    /// The step that the diagram highlights.
    pub highlighted_step: Option<Explanation>,
    pub on_command: Callback<ExploreCommand>,
}

#[component]
pub(super) fn SearchResult(props: &Props) -> Html {
    let e = props.explorer.get();
    let inner = match &e.status {
        SearchStatus::Idle => html! {},
        SearchStatus::Running(search) => render_progress(search, &props.on_command),
        SearchStatus::Finished(outcome) => {
            render_outcome(outcome, props.highlighted_step.as_ref(), &props.on_command)
        }
    };
    html! {
        <section class="result" aria-label="Search">
            if let Some(lab) = props.other_lab_title {
                <p class="of">
                    <b>{ lab }</b>
                    { ", where this search was started:" }
                </p>
            } else if props.is_out_of_date {
                <p class="of">
                    <b>{ "Out of date" }</b>
                    { ": the code has changed since this search. Its runs open with the earlier \
                     code." }
                </p>
            }
            { inner }
        </section>
    }
}

fn render_progress(search: &RunningSearch, on_command: &Callback<ExploreCommand>) -> Html {
    let is_shrinking =
        search.failing_run.is_some() || (search.max_runs == 0 && !search.is_systematic);
    let status = match (search.paused, is_shrinking) {
        (true, _) => "Paused",
        (_, true) => "Minimising",
        _ => "Searching",
    };
    let (pause, command) = if search.paused {
        ("Resume", ExploreCommand::Resume)
    } else {
        ("Pause", ExploreCommand::Pause)
    };
    html! {
        <>
            <div class="far">
                <b>{ status }</b>
                if !is_shrinking && !search.is_systematic {
                    <progress
                        max={search.max_runs.max(1).to_string()}
                        value={search.runs_tried.to_string()}
                        aria-label="Runs tried"
                    />
                }
                <button
                    onclick={send(on_command, command)}
                >
                    { pause }
                </button>
                <button onclick={send(on_command, ExploreCommand::Stop)}>{ "Stop" }</button>
            </div>
            if search.is_systematic || search.max_runs > 0 {
                { render_search_counts(search, Some(search.max_runs)) }
            }
            if let Some(failing_run) = &search.failing_run {
                { render_violation(failing_run) }
            }
            if let Some(step) = &search.shrink_progress {
                <p class="step">
                    <span>
                        { format!(
                            "Now {}, after {}: {}.",
                            format_run_size(step.acts, step.processes, step.events),
                            pluralize(step.runs, "attempt", "attempts"),
                            step.says
                        ) }
                    </span>
                </p>
            }
        </>
    }
}

/// `total` is the number of runs that the search may try, while it is running.
fn render_search_counts(search: &RunningSearch, total: Option<u64>) -> Html {
    let [tried, coverage] = [search.runs_tried, search.coverage].map(with_thousands);
    let rate = search
        .runs_per_second()
        .map_or("–".into(), |rate| with_thousands(rate.round() as u64));
    let counts = if search.is_systematic {
        let state = "A state is identified by the event history of each process";
        let revisit = "Events that led to a state already visited, which is not explored again";
        [
            ("states", tried, Some(state)),
            ("states per second", rate, None),
            ("already visited", coverage, Some(revisit)),
        ]
    } else {
        let of_total = total.map(|total| format!(" of {}", with_thousands(total)));
        let meaning = "Distinct pairs of consecutive events at a process, plus distinct \
                       combinations of process states";
        [
            ("runs tried", tried + &of_total.unwrap_or_default(), None),
            ("runs per second", rate, None),
            ("coverage", coverage, Some(meaning)),
        ]
    };
    html! {
        <dl class="counts">
            for (name, value, title) in counts {
                <div {title}>{ definition(name, value) }</div>
            }
        </dl>
    }
}

fn format_run_size(actions: u32, processes: u32, events: u32) -> String {
    let actions = pluralize(actions, "action", "actions");
    let processes = pluralize(processes, "process", "processes");
    format!(
        "{actions}, {processes}, {}",
        pluralize(events, "event", "events")
    )
}

fn render_violation(failing_run: &FailingRunSummary) -> Html {
    html! {
        <div class="broke">
            if failing_run.rule != CONDITION_RULE_NAME {
                <p>
                    <b>
                        { format!(
                            "✕ The rule “{}” is violated",
                            identifier_to_words(&failing_run.rule)
                        ) }
                    </b>
                    { if failing_run.settle { " once all faults have ended" } else { "" } }
                </p>
            }
            if failing_run.steps.is_empty() {
                <p>{ with_glossary_terms(failing_run.explain.clone()) }</p>
            }
        </div>
    }
}

fn render_outcome(
    outcome: &SearchOutcome,
    highlighted: Option<&Explanation>,
    on_command: &Callback<ExploreCommand>,
) -> Html {
    let failing_run = outcome
        .shrunk
        .as_ref()
        .map(|(failing_run, _)| failing_run)
        .or(outcome.search.failing_run.as_ref());
    let status = describe_outcome(outcome, failing_run);
    html! {
        <>
            <div class="finding">
                if let Some(failing_run) = failing_run {
                    { render_violation(failing_run) }
                }
                <p
                    class="came"
                >
                    { status }
                </p>
                if let Some((minimised, _)) = &outcome.shrunk {
                    <button
                        class="primary"
                        onclick={send(
                            on_command,
                            ExploreCommand::Open(RunVersion::Shrunk),
                        )}
                    >
                        { "Open the minimal example" }
                    </button>
                    if minimised.broken {
                        <button onclick={send(on_command, ExploreCommand::Compare)}>
                            { "Show beside the correct run" }
                        </button>
                    }
                }
                if outcome.search.failing_run.is_some() {
                    <button
                        onclick={send(
                            on_command,
                            ExploreCommand::Open(RunVersion::Original),
                        )}
                    >
                        { "Open the original run" }
                    </button>
                }
            </div>
            if let Some((minimised, _)) = &outcome.shrunk {
                { steps::render_list(
                    &minimised.steps,
                    highlighted,
                    &on_command.reform(ExploreCommand::HighlightStep),
                ) }
            }
            if let Some(covered) = &outcome.coverage_description {
                <p>{ covered.clone() }</p>
            }
            <details class="fold" open={failing_run.is_none()}>
                <summary>{ "Search statistics" }</summary>
                if outcome.search.is_systematic || outcome.search.runs_tried > 0 {
                    { render_search_counts(&outcome.search, None) }
                }
                { render_size_table(outcome) }
                if let Some((_, steps)) = &outcome.shrunk {
                    { render_passes(steps) }
                }
            </details>
        </>
    }
}

/// The run's size before and after shrinking.
fn render_size_table(outcome: &SearchOutcome) -> Html {
    let Some((minimised, steps)) = &outcome.shrunk else {
        return html! {};
    };
    let Some(first) = steps.first() else {
        return html! {};
    };
    let row = |name: &'static str, before: String, after: String| {
        html! {
            <tr>
                <th scope="row">{ name }</th>
                <td>{ before }</td>
                <td>{ after }</td>
            </tr>
        }
    };
    let number = |n: u32| with_thousands(u64::from(n));
    html! {
        <table class="sizes">
            <thead>
                <tr>
                    <th />
                    <th scope="col">{ "Before" }</th>
                    <th scope="col">{ "After" }</th>
                </tr>
            </thead>
            <tbody>
                { row("Actions", number(first.acts), number(minimised.acts)) }
                { row("Processes", number(first.processes), number(minimised.processes)) }
                { row("Events until violation", number(first.events), number(minimised.events)) }
                if let Some(original) = &outcome.search.failing_run {
                    { row(
                        "Time until violation",
                        format_ms(original.at_us),
                        format_ms(minimised.at_us),
                    ) }
                }
            </tbody>
        </table>
    }
}

/// The result of each shrinking pass.
fn render_passes(steps: &[ShrinkProgress]) -> Html {
    html! {
        <ol class="passes">{ for steps.iter().map(render_pass) }</ol>
    }
}

fn render_pass(step: &ShrinkProgress) -> Html {
    html! {
        <li>
            <b>{ step.says.clone() }</b>
            { format!(
                ": {} ({})",
                format_run_size(step.acts, step.processes, step.events),
                pluralize(step.runs, "attempt", "attempts")
            ) }
        </li>
    }
}

fn describe_outcome(outcome: &SearchOutcome, failing_run: Option<&FailingRunSummary>) -> String {
    match (failing_run, &outcome.error) {
        (_, Some(error)) => format!("The search failed. {error}"),
        (Some(_), None) if outcome.search.is_systematic => {
            format!(
                "Found a violation after {}.",
                pluralize(outcome.search.runs_tried, "state", "states")
            )
        }
        (Some(failing_run), None) if outcome.search.runs_tried > 0 => {
            let predicate = if failing_run.rule == CONDITION_RULE_NAME {
                "meets the condition"
            } else {
                "violates a rule"
            };
            format!(
                "Run {} {predicate}.",
                with_thousands(outcome.search.runs_tried)
            )
        }
        (Some(_), None) => "The run was minimised.".into(),
        (None, None) if outcome.was_cancelled => "Stopped before anything was found.".into(),
        (None, None) if outcome.search.is_systematic => {
            "None of the selected rules is violated.".into()
        }
        (None, None) => format!(
            "No run {} ({} tried).",
            outcome.search.goal_description,
            with_thousands(outcome.search.runs_tried)
        ),
    }
}
