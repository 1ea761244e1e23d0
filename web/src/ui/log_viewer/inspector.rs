//! The selected event of a log with its clock, or the relation between two events.

use crate::ui::controls::{definition, matrix_head, send};
use crate::ui::panels::compare_clocks;
use lightcone_log_import::{ClockKind, Execution, LogEvent, Relation};
use lightcone_model::features::imported::{FileView, ImportedCommand};
use lightcone_model::features::log_viewer::{ExecutionView, LogCommand, LogViewerState};
use lightcone_model::page::command::Command;
use yew::prelude::*;

pub(crate) fn render_selection(viewer: &LogViewerState, on_command: &Callback<Command>) -> Html {
    let below = viewer.inspects_compared();
    let Some((execution, view)) = viewer.execution_and_view(below) else {
        return html! {};
    };
    let on_log = on_command.reform(move |command| {
        Command::Log(if below {
            LogCommand::OnCompared(Box::new(command))
        } else {
            command
        })
    });
    match view.selected {
        [Some(a), Some(b)] => render_event_comparison(execution, a, b, &on_log),
        [Some(n), None] => {
            let onclick = send(on_command, ImportedCommand::ShowView(FileView::File));
            let location = html! {
                <button class="link inline" {onclick}>
                    { viewer.describe_line(execution.events[n as usize].line) }
                </button>
            };
            render_selected_event(location, execution, view, n, &on_log)
        }
        _ => {
            html! {
                <p class="note">{ "Click an event to see its possible causes and effects." }</p>
            }
        }
    }
}

/// Clocks that rest on inferred messages would look like facts, and those computed from version
/// vectors would contradict the log.
fn has_vector_clocks(execution: &Execution) -> bool {
    matches!(execution.clocks, ClockKind::Vector | ClockKind::Messages)
        && !execution.has_version_vectors()
}

/// An event's version vector or Lamport clock.
fn logged_clock(execution: &Execution, n: u32) -> Option<String> {
    let field = execution.events[n as usize]
        .fields
        .iter()
        .find(|(name, _)| name == "clock");
    field
        .map(|(_, clock)| clock.clone())
        .or_else(|| execution.lamport.get(n as usize).map(u64::to_string))
}

fn event_link(execution: &Execution, n: u32, on_command: &Callback<LogCommand>) -> Html {
    let event = &execution.events[n as usize];
    let text = format!("{}: {}", execution.hosts[event.host as usize], event.text);
    html! {
        <button class="link" onclick={send(on_command, LogCommand::GoToEvent(n))}>{ text }</button>
    }
}

fn render_selected_event(
    location: Html,
    execution: &Execution,
    view: &ExecutionView,
    n: u32,
    on_command: &Callback<LogCommand>,
) -> Html {
    let event = &execution.events[n as usize];
    let host = &execution.hosts[event.host as usize];
    let before = execution.events[..n as usize]
        .iter()
        .rev()
        .find(|other| other.host == event.host);
    let row = |(host_index, entry)| clock_row(execution, event, before, host_index, entry);

    let sources = view.newly_known_events(n);
    let sources_heading = match execution.clocks {
        ClockKind::Inferred => "Probably sent by",
        _ if sources.iter().all(|(_, is_send)| *is_send) => "Sent by",
        _ => "Learns of",
    };
    let lamport = execution
        .lamport
        .get(n as usize)
        .filter(|value| **value > 0);

    html! {
        <>
            <h3 class="what">{ &*event.text }</h3>
            <p class="facts">
                { host }
                { ", " }
                { location }
                if let Some(value) = lamport {
                    { format!(", Lamport clock {value}") }
                }
            </p>
            if !event.fields.is_empty() {
                <dl class="log-fields">
                    { for event.fields.iter().map(
                        |(name, value)| definition(name, value),
                    ) }
                </dl>
            }
            if !sources.is_empty() {
                <h3>{ sources_heading }</h3>
                <ul>
                    for &(from, _) in sources {
                        <li>{ event_link(execution, from, on_command) }</li>
                    }
                </ul>
            }
            if has_vector_clocks(execution) {
                <div
                    class="scroll clocks"
                    tabindex="0"
                    role="region"
                    aria-label="Clock of this event"
                >
                    <table>
                        { matrix_head(["Before", "Clock"]) }
                        <tbody>{ for event.clock.iter().map(row) }</tbody>
                    </table>
                </div>
            }
            <p
                class="note hint"
            >
                { "Click another event to compare." }
            </p>
        </>
    }
}

/// One host's `entry` in the clock of `event`, beside its value in the event `before`.
fn clock_row(
    execution: &Execution,
    event: &LogEvent,
    before: Option<&LogEvent>,
    host_index: u32,
    entry: u64,
) -> Html {
    let previous_value = before.map_or(0, |before| before.entry(host_index));
    let class = if host_index == event.host {
        "own"
    } else if previous_value != entry {
        "learned"
    } else {
        ""
    };
    html! {
        <tr {class}>
            <th scope="row">{ &execution.hosts[host_index as usize] }</th>
            <td>{ previous_value }</td>
            <td class="after">{ entry }</td>
        </tr>
    }
}

fn render_event_comparison(
    execution: &Execution,
    a: u32,
    b: u32,
    on_command: &Callback<LogCommand>,
) -> Html {
    let events = [a, b].map(|n| &execution.events[n as usize]);
    let is_inferred = execution.clocks == ClockKind::Inferred && events[0].host != events[1].host;
    let RelationText {
        symbol,
        name,
        sentence,
    } = relation_text(execution.relation(a, b), is_inferred);
    let entries = (0..)
        .zip(&execution.hosts)
        .map(|(host, name)| (name, events.map(|event| event.entry(host))))
        .filter(|(_, entries)| *entries != [0, 0]);
    html! {
        <>
            <h3 class="relation">
                <span>{ symbol }</span>
                <small>{ name }</small>
            </h3>
            <p class="facts">
                { "a: " }
                { event_link(execution, a, on_command) }
                <br />
                { "b: " }
                { event_link(execution, b, on_command) }
            </p>
            <p class="why">{ sentence }</p>
            if has_vector_clocks(execution) {
                { compare_clocks(["a", "b"], entries) }
            } else if let [Some(a), Some(b)] = [a, b].map(|n| logged_clock(execution, n)) {
                <p class="note">{ format!("Clocks: {a} and {b}") }</p>
            }
        </>
    }
}

/// How the inspector words the relation of the events a and b.
struct RelationText {
    symbol: &'static str,
    name: &'static str,
    sentence: &'static str,
}

/// `is_inferred` says that the relation rests on arrows that were guessed from the log.
fn relation_text(relation: Relation, is_inferred: bool) -> RelationText {
    let (symbol, name, sentence) = match relation {
        Relation::Before if is_inferred => (
            "a → b ?",
            "inferred",
            "If the inferred arrows are right, a happened before b.",
        ),
        Relation::After if is_inferred => (
            "b → a ?",
            "inferred",
            "If the inferred arrows are right, b happened before a.",
        ),
        Relation::Unknown => (
            "a ? b",
            "unknown",
            "No inferred arrows link these events, and the log has no clocks to tell more.",
        ),
        Relation::Before => (
            "a → b",
            "happened before",
            "b knows about a, so a may have caused b.",
        ),
        Relation::After => (
            "b → a",
            "happened before",
            "a knows about b, so b may have caused a.",
        ),
        Relation::Concurrent => (
            "a ∥ b",
            "concurrent",
            "Neither event knows about the other, so neither caused the other.",
        ),
        Relation::NotAfter => (
            "a → b ?",
            "or concurrent",
            "a has the smaller Lamport clock, so b did not happen before a. Lamport clocks cannot \
             tell you more.",
        ),
        Relation::NotBefore => (
            "b → a ?",
            "or concurrent",
            "b has the smaller Lamport clock, so a did not happen before b. Lamport clocks cannot \
             tell you more.",
        ),
    };
    RelationText {
        symbol,
        name,
        sentence,
    }
}
