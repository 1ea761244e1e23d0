//! What an exercise gives: the beginning of a run, without clocks.

use super::{Event, Lane, Message};
use lightcone_base::json::quote;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_spec::{ExerciseKind, LabExercise, Value};
use lightcone_trace::{
    Action, LAYER_LINK, MessageId, NodeId, Record, RecordId, RecordKind, Trace, causality,
};
use std::collections::BTreeMap;

/// The given events and messages, with their names.
pub(super) struct GivenEvents {
    pub(super) lanes: Vec<Lane>,
    pub(super) messages: Vec<Message>,
    /// The name of each given event, such as `A.2`.
    pub(super) event_names: BTreeMap<RecordId, String>,
    /// The events in the order in which they happened.
    pub(super) records: Vec<RecordId>,
}

impl GivenEvents {
    /// Takes up to `max_events` events from the start of a run. `protocol_exercise` adds the
    /// details that the protocol's rules need.
    pub(super) fn from_run(
        run: &Run,
        max_events: usize,
        protocol_exercise: Option<&LabExercise>,
    ) -> GivenEvents {
        let trace = run.trace();
        let names = run.names();
        let records = if protocol_exercise.is_some_and(super::has_turns) {
            first_sequential_requests(run, max_events)
        } else {
            first_events(trace, max_events, protocol_exercise.is_some())
        };
        let lane = |name: &String| Lane {
            process: name.clone(),
            events: Vec::new(),
        };
        let mut lanes: Vec<Lane> = names.iter().take(trace.width()).map(lane).collect();
        let mut event_names = BTreeMap::new();
        for (place, &id) in records.iter().enumerate() {
            let record = trace.record(id);
            let Some(lane) = lanes.get_mut(usize::from(record.node)) else {
                continue;
            };
            let name = format!("{}.{}", lane.process, lane.events.len() + 1);
            event_names.insert(id, name.clone());
            let messages = message_ids(record).map(message_name).collect();
            let description = protocol_exercise.and_then(|_| match record.kind {
                RecordKind::Timeout => run.timer_of(record).map(|timer| format!("{timer} timeout")),
                RecordKind::Request => run.action_of(id).and_then(request_label),
                _ => None,
            });
            lane.events.push(Event {
                id: name,
                does: record.kind.name(),
                messages,
                place: place + 1,
                says: description,
            });
        }
        let mut messages = given_messages(run, &records, &event_names);
        if let Some(protocol_exercise) = protocol_exercise {
            annotate_messages(run, protocol_exercise.kind, &mut messages);
        }
        GivenEvents {
            lanes,
            messages: messages.into_values().collect(),
            event_names,
            records,
        }
    }

    /// Removes all lanes but those of `nodes`.
    pub(super) fn retain_lanes(&mut self, nodes: &[NodeId]) {
        let mut node = 0..;
        self.lanes
            .retain(|_| node.next().is_some_and(|node| nodes.contains(&node)));
    }

    /// How many events of a process are given.
    pub(super) fn event_count(&self, lane: usize) -> usize {
        self.lanes[lane].events.len()
    }
}

/// The first setup field that lacks the value the exercise needs.
pub(super) fn first_mismatched_setting(
    scenario: &Scenario,
    protocol_exercise: &LabExercise,
) -> Option<&'static str> {
    // A field already has the needed value if setting it to that value changes nothing.
    let fits = |(field, value): &&(&str, &str)| {
        let changed = scenario.with_setup_field(field, value);
        let params = scenario.lab.spec().setup;
        changed.is_ok_and(|changed| {
            changed.setup.fields.with_defaults(params)
                == scenario.setup.fields.with_defaults(params)
        })
    };
    protocol_exercise
        .needs
        .iter()
        .find(|need| !fits(need))
        .map(|(field, _)| *field)
}

/// Reruns the scenario with the lab showing the subject of the first request; `None` if no change
/// is needed.
pub(super) fn rerun_showing_subject(run: &Run) -> Option<Run> {
    let trace = run.trace();
    let scenario = run.scenario();
    let first = trace.ids_of(RecordKind::Request).next()?;
    let field = scenario.lab.spec().shows?;
    let subject = request_subject(run.action_of(first)?)?;
    let next = scenario.with_setup_field(field, &quote(&subject)).ok()?;
    (next.setup != scenario.setup).then(|| lightcone_engine::run(next))
}

/// The subject of a request, such as `x` in `write x`: its first argument, if that is text.
fn request_subject(action: &Action) -> Option<String> {
    let Action::Request(request) = action else {
        return None;
    };
    let params = request.operation.args;
    match request.args.value(params, params.first()?.name) {
        Value::Text(text) => Some(text),
        _ => None,
    }
}

/// Whether any process's protocol clock starts above zero.
pub(super) fn has_nonzero_initial_clock(run: &Run) -> bool {
    let trace = run.trace();
    let starts_above_zero = |node: NodeId| {
        let mut own_records = trace.ids().filter(|id| trace.record(*id).node == node);
        own_records
            .find_map(|id| run.own_clock(id))
            .is_some_and(|(before, _)| before.iter().any(|count| *count > 0))
    };
    (0..run.names().len() as NodeId).any(starts_above_zero)
}

/// A request's operation and first argument: `write x`.
fn request_label(action: &Action) -> Option<String> {
    let Action::Request(request) = action else {
        return None;
    };
    Some(format!(
        "{} {}",
        request.operation.name,
        request_subject(action).unwrap_or_default()
    ))
}

/// The first events of a run. Stops before a receipt without a matching send, which would make
/// questions unanswerable. With `stop_at_fault`, also stops at the first fault, since the stated
/// rules do not cover faults.
fn first_events(trace: &Trace, max_events: usize, stop_at_fault: bool) -> Vec<RecordId> {
    let mut records = Vec::new();
    for (id, record) in trace.iter() {
        if stop_at_fault
            && matches!(
                record.kind,
                RecordKind::Crash | RecordKind::Restart | RecordKind::Pause | RecordKind::Resume
            )
        {
            break;
        }
        if !causality::is_event(record) || record.node_id().is_none() {
            continue;
        }
        let is_send_given = |message: MessageId| records.contains(&trace.message(message).send);
        if record.kind == RecordKind::Receive
            && (record.message_id().is_none() || !is_send_given(record.message))
        {
            break;
        }
        records.push(id);
        if records.len() == max_events {
            break;
        }
    }
    records
}

/// The first requests of a run, as long as they do not overlap.
fn first_sequential_requests(run: &Run, max_events: usize) -> Vec<RecordId> {
    let trace = run.trace();
    let mut records: Vec<RecordId> = Vec::new();
    let mut answered: usize = 0;
    let subject_of = |id: RecordId| run.action_of(id).and_then(request_subject);
    for (id, record) in trace.iter() {
        match record.kind {
            RecordKind::Reply => answered += 1,
            RecordKind::Crash | RecordKind::Pause | RecordKind::Drop => break,
            RecordKind::Request if records.len() == max_events || answered != records.len() => {
                break;
            }
            // All requests must have the same subject.
            RecordKind::Request
                if records
                    .first()
                    .is_some_and(|first| subject_of(*first) != subject_of(id)) =>
            {
                break;
            }
            RecordKind::Request => records.push(id),
            _ => {}
        }
    }

    // If the last request has no reply yet, its turn is incomplete, so leave it out.
    if answered < records.len() {
        records.pop();
    }
    records
}

/// A message's name: `m1`, `m2` and so on.
pub(super) fn message_name(message: MessageId) -> String {
    format!("m{}", u64::from(message) + 1)
}

/// The messages that an event sent, or the one that it received.
fn message_ids(record: &Record) -> std::ops::Range<MessageId> {
    match record.kind {
        RecordKind::Receive if let Some(message) = record.message_id() => message..message + 1,
        _ => record.sent_messages(),
    }
}

/// The messages that the given events send, with their receipts among those events.
fn given_messages(
    run: &Run,
    records: &[RecordId],
    event_names: &BTreeMap<RecordId, String>,
) -> BTreeMap<MessageId, Message> {
    let trace = run.trace();
    let names = run.names();
    let name = |node: u16| names.get(usize::from(node)).cloned().unwrap_or_default();
    let mut all = BTreeMap::new();
    for &id in records {
        let record = trace.record(id);
        for message in message_ids(record) {
            if record.kind == RecordKind::Send {
                all.insert(
                    message,
                    Message {
                        id: message_name(message),
                        from: name(record.node),
                        to: name(trace.message(message).to),
                        sent: event_names[&id].clone(),
                        received: Vec::new(),
                        lost: false,
                        says: None,
                    },
                );
            } else if let Some(known) = all.get_mut(&message) {
                known.received.push(event_names[&id].clone());
            }
        }
    }

    // A message is lost if it is dropped and no given event receives it. Ignore dropped link-layer
    // frames, since their message may still arrive.
    let is_lost =
        |record: &&Record| record.kind == RecordKind::Drop && record.code & LAYER_LINK == 0;
    for record in trace.records.iter_from(0).filter(is_lost) {
        if let Some(known) = all.get_mut(&record.message) {
            known.lost = known.received.is_empty();
        }
    }
    all
}

/// Names the multicasts `a`, `b` and so on, in the order sent. The key is the origin and sequence
/// number.
pub(super) fn multicast_names(run: &Run) -> BTreeMap<(NodeId, u64), String> {
    let mut names = BTreeMap::new();
    for (id, record) in run.trace().iter() {
        if let Some(item) = run.application_message(id)
            && record.kind == RecordKind::Send
        {
            let count = names.len();
            names.entry(item).or_insert_with(|| multicast_letter(count));
        }
    }
    names
}

/// `a` to `z`, then `a1` and so on.
fn multicast_letter(count: usize) -> String {
    let letter = char::from(b'a' + (count % 26) as u8);
    if count < 26 {
        letter.into()
    } else {
        format!("{letter}{}", count / 26)
    }
}

/// Annotates each message with its multicast's letter or its label.
fn annotate_messages(run: &Run, kind: ExerciseKind, messages: &mut BTreeMap<MessageId, Message>) {
    let names = multicast_names(run);
    for (id, message) in messages {
        message.says = match kind {
            ExerciseKind::HoldBack => run
                .application_message(run.trace().message(*id).send)
                .and_then(|item| names.get(&item))
                .cloned(),
            _ => Some(run.message_label(*id)),
        };
    }
}

/// The processes that accept the requested operation. Questions ask for their states.
pub(super) fn nodes_accepting_requests(run: &Run, requests: &[RecordId]) -> Vec<NodeId> {
    let all = 0..run.names().len() as NodeId;
    let operation = requests.iter().find_map(|id| match run.action_of(*id) {
        Some(Action::Request(request)) => Some(request.operation),
        _ => None,
    });
    all.filter(|node| operation.is_none_or(|o| o.is_taken_by(run.role(*node))))
        .collect()
}
