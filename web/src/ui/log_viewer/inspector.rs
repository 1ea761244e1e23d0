//! The log's inspector: an event with its clock and source lines, or the relation between two events.

use super::warnings::render_warnings;
use lightcone_core::log_import::{ClockKind, Execution, Relation};
use lightcone_model::log_viewer::{ExecutionView, LogCommand, LogViewerState};
use yew::prelude::*;

pub(super) fn render_inspector(viewer: &LogViewerState, on_command: &Callback<LogCommand>) -> Html {
    let Some((execution, view)) = viewer.execution_and_view(false) else { return html! {} };
    // Without a selection above, use the lower execution's.
    let (inspected, view, on_inspected_command) = match viewer.execution_and_view(true) {
        Some((inspected, below)) if view.selected[0].is_none() => {
            (inspected, below, on_command.reform(|command| LogCommand::OnCompared(Box::new(command))))
        }
        _ => (execution, view, on_command.clone()),
    };
    let content = match view.selected {
        [Some(a), Some(b)] => render_event_comparison(inspected, a, b, &on_inspected_command),
        [Some(n), None] => render_selected_event(viewer, inspected, view, n, &on_inspected_command),
        _ => html! {
            <>
                <h2>{ "Quick start" }</h2>
                <p class="says">{ "Click an event to highlight its possible causes and effects and to see its lines in the file. \
                    Click a second event to see how they are related." }</p>
                <p class="says">{ "Drag to pan, scroll to zoom, and click a name to collapse its lane. \
                    “Story” collapses the events between messages, and “Cut” checks whether a global state is consistent." }</p>
            </>
        },
    };
    html! {
        <aside class="log-side" aria-label="Selected event and notes on this log">
            <section class="card inspector" aria-live="polite">{ content }</section>
            { render_warnings(viewer, execution, on_command) }
        </aside>
    }
}

/// Clocks that rest on inferred messages would look like facts.
fn has_vector_clocks(execution: &Execution) -> bool {
    matches!(execution.clocks, ClockKind::Vector | ClockKind::Messages)
}

fn event_link(n: u32, text: String, on_command: &Callback<LogCommand>) -> Html {
    html! { <button class="link" onclick={on_command.reform(move |_: MouseEvent| LogCommand::GoToEvent(n))}>{ text }</button> }
}

fn event_label(execution: &Execution, n: u32) -> String {
    let event = &execution.events[n as usize];
    format!("{}: {}", execution.hosts[event.host as usize], event.text)
}

fn render_selected_event(
    viewer: &LogViewerState,
    execution: &Execution,
    view: &ExecutionView,
    n: u32,
    on_command: &Callback<LogCommand>,
) -> Html {
    let event = &execution.events[n as usize];
    let host = &execution.hosts[event.host as usize];
    let before = execution.events[..n as usize].iter().rev().find(|other| other.host == event.host);
    let row = |(host_index, entry): (u32, u64)| {
        let previous_value = before.map_or(0, |before| before.entry(host_index));
        let class = if host_index == event.host {
            "own"
        } else if previous_value != entry {
            "learned"
        } else {
            ""
        };
        html! { <tr {class}><th scope="row">{ &execution.hosts[host_index as usize] }</th><td>{ previous_value }</td><td class="after">{ entry }</td></tr> }
    };
    let sources = view.newly_known_events(n);
    let line = |(number, text): (usize, &str)| {
        let own = (number == event.line).then_some("own");
        html! { <span class={classes!(own)}><i>{ number }</i>{ text }{ "\n" }</span> }
    };
    let lamport = execution.lamport.get(n as usize).filter(|value| **value > 0);
    html! {
        <>
            <h2>{ "Selected event" }</h2>
            <h3 class="what">{ &*event.text }</h3>
            <p class="facts">{ format!("{host}, {}", viewer.describe_line(event.line)) }if let Some(value) = lamport { { format!(", Lamport clock {value}") } }</p>
            if !event.fields.is_empty() {
                <dl class="log-fields">{ for event.fields.iter().map(|(name, value)| html! { <><dt>{ name }</dt><dd>{ value }</dd></> }) }</dl>
            }
            if !sources.is_empty() {
                <h3>{ if execution.clocks == ClockKind::Inferred { "Probably sent by" } else { "Sent by" } }</h3>
                <ul>{ for sources.iter().map(|(from, _)| html! { <li>{ event_link(*from, event_label(execution, *from), on_command) }</li> }) }</ul>
            }
            if has_vector_clocks(execution) {
                <div class="scroll clocks" tabindex="0" role="region" aria-label="Clock of this event"><table>
                    <thead><tr><td></td><th scope="col">{ "Before" }</th><th scope="col">{ "Clock" }</th></tr></thead>
                    <tbody>{ for event.clock.iter().map(row) }</tbody>
                </table></div>
            }
            <h3>{ "In the file" }</h3>
            <pre class="log-lines" tabindex="0">{ for viewer.lines_around(event.line).into_iter().map(line) }</pre>
        </>
    }
}

fn render_event_comparison(execution: &Execution, a: u32, b: u32, on_command: &Callback<LogCommand>) -> Html {
    let events = [a, b].map(|n| &execution.events[n as usize]);
    let is_inferred = execution.clocks == ClockKind::Inferred && events[0].host != events[1].host;
    let (symbol, name, sentence) = match execution.relation(a, b) {
        Relation::Before if is_inferred => {
            ("a → b ?", "inferred", "If the inferred arrows are right, a happened before b.")
        }
        Relation::After if is_inferred => {
            ("b → a ?", "inferred", "If the inferred arrows are right, b happened before a.")
        }
        Relation::Unknown => {
            ("a ? b", "unknown", "No inferred arrows link these events, and the log has no clocks to tell more.")
        }
        Relation::Before => ("a → b", "happened before", "b knows about a, so a may have caused b."),
        Relation::After => ("b → a", "happened before", "a knows about b, so b may have caused a."),
        Relation::Concurrent => {
            ("a ∥ b", "concurrent", "Neither event knows about the other, so neither caused the other.")
        }
        Relation::NotAfter => (
            "a → b ?",
            "or concurrent",
            "a has the smaller Lamport clock, so b did not happen before a. Lamport clocks cannot tell you more.",
        ),
        Relation::NotBefore => (
            "b → a ?",
            "or concurrent",
            "b has the smaller Lamport clock, so a did not happen before b. Lamport clocks cannot tell you more.",
        ),
    };
    let row = |host: u32| {
        let (x, y) = (events[0].entry(host), events[1].entry(host));
        let (class, symbol) = match x.cmp(&y) {
            std::cmp::Ordering::Less => ("learned", "<"),
            std::cmp::Ordering::Equal => ("", "="),
            std::cmp::Ordering::Greater => ("learned", ">"),
        };
        (x + y > 0).then(|| html! { <tr {class}><th scope="row">{ &execution.hosts[host as usize] }</th><td>{ x }</td><td>{ symbol }</td><td>{ y }</td></tr> })
    };
    html! {
        <>
            <h2>{ "Two events" }</h2>
            <h3 class="relation"><span>{ symbol }</span><small>{ name }</small></h3>
            <p class="facts">{ "a: " }{ event_link(a, event_label(execution, a), on_command) }<br />{ "b: " }{ event_link(b, event_label(execution, b), on_command) }</p>
            <p class="why">{ sentence }</p>
            if execution.clocks == ClockKind::Lamport {
                <p class="facts">{ format!("Lamport clocks: {} and {}", execution.lamport[a as usize], execution.lamport[b as usize]) }</p>
            } else if has_vector_clocks(execution) {
                <div class="scroll clocks" tabindex="0" role="region" aria-label="Comparison of the two clocks"><table>
                    <thead><tr><td></td><th scope="col">{ "a" }</th><td></td><th scope="col">{ "b" }</th></tr></thead>
                    <tbody>{ for (0..execution.hosts.len() as u32).filter_map(row) }</tbody>
                </table></div>
            }
        </>
    }
}
