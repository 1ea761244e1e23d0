//! ShiViz logs: the parser expression, an empty execution delimiter, then two lines per event
//! (`host {clock}` and a description).
//!
//! Only records that advance the clock are events; the others are merged into an event's
//! description. ShiViz requires each host to number its events from 1 without gaps, which part of a
//! run does not. So clocks are renumbered to count only the selected events. This preserves their
//! order.

use super::to_single_line;
use lightcone_base::json::JsonObject;
use lightcone_engine::Run;
use lightcone_trace::causality::is_event;
use lightcone_trace::{RecordId, RecordKind};

/// The first line of the file: the expression that parses one event.
pub const PARSER: &str = r"(?<host>\S+) (?<clock>\{.*\})\n(?<event>.*)";

struct ShivizEvent {
    id: RecordId,
    text: String,
}

/// Writes records as a ShiViz log.
pub fn write(run: &Run, ids: &[RecordId]) -> String {
    let trace = run.trace();
    let hosts = distinct_host_names(run.display_names());
    let events = group_into_events(run, ids);
    // Per process: its own clock component at each selected event.
    let mut own_components: Vec<Vec<u32>> = vec![Vec::new(); hosts.len()];
    for event in &events {
        let record = trace.record(event.id);
        own_components[usize::from(record.node)]
            .push(trace.component(record, usize::from(record.node)));
    }
    let mut out = format!("{PARSER}\n\n");
    for ShivizEvent { id, text } in &events {
        let record = trace.record(*id);
        let mut clock = JsonObject::new();
        for (process, name) in hosts.iter().enumerate() {
            let component = trace.component(record, process);
            let count = own_components[process].partition_point(|own| *own <= component);
            if count > 0 {
                clock.int(name, count as u32);
            }
        }
        out += &format!(
            "{} {}\n{}\n",
            hosts[usize::from(record.node)],
            clock.end(),
            to_single_line(text)
        );
    }
    out
}

/// Groups records into events. A record joins its process's previous event; requests, and records
/// before the first event, join the next one.
fn group_into_events(run: &Run, ids: &[RecordId]) -> Vec<ShivizEvent> {
    let trace = run.trace();
    let mut events: Vec<ShivizEvent> = Vec::new();
    let mut last: Vec<Option<usize>> = vec![None; run.names().len()];
    let mut pending_text: Vec<String> = vec![String::new(); run.names().len()];
    for &id in ids {
        let record = trace.record(id);
        // Network and link-layer records are not process events.
        if record.node_id().is_none()
            || matches!(
                record.kind,
                RecordKind::Boot | RecordKind::Link | RecordKind::Drop
            )
        {
            continue;
        }
        let node = usize::from(record.node);
        let text = record_description(run, id);
        if is_event(record) {
            let name = run
                .event_name(id)
                .map(|name| format!("{name}: "))
                .unwrap_or_default();
            last[node] = Some(events.len());
            events.push(ShivizEvent {
                id,
                text: name + &std::mem::take(&mut pending_text[node]) + &text,
            });
            continue;
        }

        // A request joins the process's next event. Other records join its previous one, if any.
        if record.kind != RecordKind::Request
            && let Some(position) = last[node]
        {
            events[position].text += &format!("; {text}");
        } else {
            pending_text[node] += &format!("{text}; ");
        }
    }

    // Requests with no following event join the last one.
    for (node, text) in pending_text
        .iter()
        .enumerate()
        .filter(|(_, text)| !text.is_empty())
    {
        if let Some(position) = last[node] {
            events[position].text += &format!("; {}", text.trim_end_matches("; "));
        }
    }
    events
}

fn record_description(run: &Run, id: RecordId) -> String {
    let record = run.trace().record(id);
    let label = run.display_label(id);
    match record.kind {
        RecordKind::Receive => {
            let from = &run.display_names()[usize::from(run.trace().message(record.message).from)];
            format!("receive {label} from {from}")
        }
        RecordKind::Crash | RecordKind::Restart | RecordKind::Pause | RecordKind::Resume => {
            record.kind.name().into()
        }
        kind if label.starts_with(kind.name()) => label,
        kind => format!("{} {label}", kind.name()),
    }
}

/// Keeps "a b" and "a_b" apart.
fn distinct_host_names(names: &[String]) -> Vec<String> {
    let mut hosts = Vec::new();
    for mut host in names.iter().map(|name| host_name(name)) {
        while hosts.contains(&host) {
            host.push('_');
        }
        hosts.push(host);
    }
    hosts
}

/// A process name without whitespace, which ShiViz does not allow in a host.
fn host_name(name: &str) -> String {
    name.chars()
        .map(|c| {
            if c.is_whitespace() || c.is_control() {
                '_'
            } else {
                c
            }
        })
        .collect()
}
