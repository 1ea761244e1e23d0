//! Converts a user's log into a scenario with the same events and messages, so that the user can
//! inject faults.

use lightcone_base::json::{JsonObject, millis_text, quote};
use lightcone_execution::{ClockKind, EventPlacement, Execution};
use lightcone_lab_common::peers::PROCESSES_MAX;

/// Maximum number of events converted to actions. Keeps the run and its file readable.
const EVENTS_MAX: usize = 300;
/// Simulated time between two steps of the log.
const STEP_US: u64 = 10_000;
/// An event that both receives and sends is split in two. This is the delay before the send.
const SEND_DELAY_US: u64 = 2_000;
/// Maximum length of a message's text, which must fit beside its arrow.
const TEXT_CHARS_MAX: usize = 40;

/// The scenario as JSON.
pub(crate) fn scenario_json(execution: &Execution) -> Result<String, String> {
    let processes = execution.hosts.len() as u64;
    if processes > PROCESSES_MAX {
        return Err(format!(
            "the lab supports at most {PROCESSES_MAX} processes, but this log has {processes} \
             hosts"
        ));
    }
    if execution.clocks == ClockKind::Lamport {
        return Err("messages cannot be reconstructed from Lamport clocks".into());
    }
    let placed = execution.placements();
    let mut order: Vec<usize> = (0..placed.len()).collect();
    order.sort_by_key(|n| placed[*n].step);
    let source = match order.len() > EVENTS_MAX {
        true => format!("From the first {EVENTS_MAX} events of a log"),
        false => "From a log".into(),
    };
    order.truncate(EVENTS_MAX);
    let end = order.last().map_or(0, |n| placed[*n].step);
    let hosts = execution
        .hosts
        .iter()
        .enumerate()
        .map(|(n, host)| format!("{} is {host}", process_name(n)));
    let mut o = JsonObject::new();
    o.text("format", "lightcone/1")
        .text("lab", crate::spec::SPEC.id);
    o.text(
        "title",
        &format!("{source}: {}", hosts.collect::<Vec<_>>().join(", ")),
    )
    .int("seed", 1);
    o.raw(
        "setup",
        &JsonObject::new().int("processes", processes).end(),
    );
    o.raw(
        "network",
        &JsonObject::new()
            .raw("delay_ms", &millis_text(STEP_US))
            .end(),
    );
    o.list("acts", actions_json(execution, &placed, order))
        .raw("until_ms", &millis_text((u64::from(end) + 1) * STEP_US));
    Ok(o.end())
}

/// The requests and message delays that replay the events in `order`.
fn actions_json(
    execution: &Execution,
    placed: &[EventPlacement],
    order: Vec<usize>,
) -> Vec<String> {
    // For each event, find the events that receive a message from it.
    let mut receivers: Vec<Vec<usize>> = vec![Vec::new(); placed.len()];
    for (n, place) in placed.iter().enumerate() {
        for (source, _) in &place.heard {
            receivers[*source as usize].push(n);
        }
    }

    let host = |n: usize| execution.events[n].host as usize;
    let mut sent = vec![vec![0u64; execution.hosts.len()]; execution.hosts.len()];
    let mut actions = Vec::new();
    for n in order {
        let at_us = u64::from(placed[n].step) * STEP_US;
        let has_received = !placed[n].heard.is_empty();

        // A multicast reaches each host at most once.
        receivers[n].sort_by_key(|to| host(*to));
        receivers[n].dedup_by_key(|to| host(*to));

        // An event that only receives needs no request, since the message's arrival causes it.
        if receivers[n].is_empty() {
            if !has_received {
                actions.push(action_json(
                    at_us,
                    "request",
                    &request_json(host(n), "local", "{}"),
                ));
            }
            continue;
        }

        // An event that both receives and sends becomes a receive and a slightly later send.
        let at_us = at_us + if has_received { SEND_DELAY_US } else { 0 };
        let text: String = execution.events[n]
            .text
            .chars()
            .take(TEXT_CHARS_MAX)
            .collect();
        let mut args = JsonObject::new();
        args.text("message", &text).list(
            "to",
            receivers[n]
                .iter()
                .map(|to| quote(&process_name(host(*to)))),
        );
        actions.push(action_json(
            at_us,
            "request",
            &request_json(host(n), "multicast", &args.end()),
        ));

        // Just after the send, set each message's delay so that it arrives at its receiver's step.
        for &to in &receivers[n] {
            let count = &mut sent[host(n)][host(to)];
            *count += 1;
            let flight_us = u64::from(placed[to].step) * STEP_US - at_us - 1;
            let mut message = JsonObject::new();
            message
                .text("from", &process_name(host(n)))
                .text("to", &process_name(host(to)))
                .int("n", *count);
            actions.push(action_json(
                at_us + 1,
                "message",
                &message.raw("deliver_in_ms", &millis_text(flight_us)).end(),
            ));
        }
    }
    actions
}

fn process_name(host: usize) -> String {
    format!("P{}", host + 1)
}

fn request_json(host: usize, op: &str, args: &str) -> String {
    JsonObject::new()
        .text("node", &process_name(host))
        .text("op", op)
        .raw("args", args)
        .end()
}

fn action_json(at_us: u64, kind: &str, json: &str) -> String {
    let action = JsonObject::new().raw(kind, json).end();
    JsonObject::new()
        .raw("at_ms", &millis_text(at_us))
        .raw("act", &action)
        .end()
}
