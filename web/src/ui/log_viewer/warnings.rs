//! Notes on a log: the source of its order, missing events and contradictions.

use super::guesses::render_guesses;
use lightcone_core::base::format::{pluralize, with_thousands};
use lightcone_core::log_import::{ClockKind, Execution, Warning};
use lightcone_model::log_viewer::{LogCommand, LogViewerState};
use yew::prelude::*;

/// Limit per kind. Many similar remarks usually share one cause.
const WARNINGS_SHOWN_MAX: usize = 12;

pub(super) fn render_warnings(
    viewer: &LogViewerState,
    execution: &Execution,
    on_command: &Callback<LogCommand>,
) -> Html {
    let ordering_note = match execution.clocks {
        ClockKind::Vector => None,
        ClockKind::Messages => Some(
            "This log has no vector clocks, so only its messages order the events of different hosts. \
             Events shown as concurrent may be linked by messages that it does not identify.",
        ),
        ClockKind::Lamport => Some(
            "This log has only Lamport clocks, so there are no arrows. Across hosts, these clocks show only that an \
             event did not happen before one with a smaller clock. Log vector clocks or message ids to see more.",
        ),
        ClockKind::Inferred => Some(
            "This log has no clocks, so the order across lanes is not causal. Arrows are inferred from words such as \
             “sends … to” and “received … from”. One that stops short of a lane has only one end in the log.",
        ),
    };
    let unparsed_note = viewer.log.left_over.map(|(line, count)| {
        let lines = pluralize(count as u64, "line is", "lines are");
        format!("{lines} not part of any event, starting at {}.", viewer.describe_line(line))
    });
    let skipped = viewer.skipped_text_notes().join(" ");
    if ordering_note.is_none()
        && skipped.is_empty()
        && unparsed_note.is_none()
        && execution.gaps.is_empty()
        && execution.impossible.is_empty()
    {
        return html! {};
    }
    html! {
        <section class="card log-remarks" aria-label="Notes on this log">
            if let Some(ordering_note) = ordering_note { <p class="says">{ ordering_note }</p> }
            if execution.clocks == ClockKind::Inferred { { render_guesses(viewer, execution, on_command) } }
            if !skipped.is_empty() { <p class="says">{ skipped }</p> }
            { render_warning_list("Inconsistent clocks", "bad", &execution.impossible, viewer, execution, on_command) }
            { render_warning_list("Missing or uncertain", "", &execution.gaps, viewer, execution, on_command) }
            if let Some(unparsed_note) = unparsed_note {
                <p class="says">{ unparsed_note }{ " " }<button class="link" onclick={on_command.reform(|_: MouseEvent| LogCommand::RegexForm { open: true })}>{ "Log format…" }</button></p>
            }
        </section>
    }
}

fn render_warning_list(
    title: &'static str,
    class: &'static str,
    warnings: &[Warning],
    viewer: &LogViewerState,
    execution: &Execution,
    on_command: &Callback<LogCommand>,
) -> Html {
    if warnings.is_empty() {
        return html! {};
    }
    let item = |warning: &Warning| {
        let event = execution.events.iter().position(|event| event.line == warning.line);
        let location = viewer.describe_line(warning.line);
        let location = match event {
            Some(n) => {
                html! { <button class="link" onclick={on_command.reform(move |_: MouseEvent| LogCommand::GoToEvent(n as u32))}>{ location }</button> }
            }
            None => html! { <b>{ location }</b> },
        };
        html! { <li>{ location }{ ": " }{ &warning.what }</li> }
    };
    let more = warnings.len().saturating_sub(WARNINGS_SHOWN_MAX);
    html! {
        <>
            <h3 {class}>{ format!("{title} ({})", with_thousands(warnings.len() as u64)) }</h3>
            <ul>
                { for warnings.iter().take(WARNINGS_SHOWN_MAX).map(item) }
                if more > 0 { <li>{ format!("and {} more like these", with_thousands(more as u64)) }</li> }
            </ul>
        </>
    }
}
