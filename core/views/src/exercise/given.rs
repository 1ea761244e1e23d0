//! What an exercise gives: the beginning of a run, without clocks.

use super::{Event, Lane, Message};
use lightcone_base::json::quote;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_tables::{ExerciseKind, OwnExercise, Value};
use lightcone_trace::{Act, Kind, LAYER_LINK, MessageId, NO_NODE, NONE, NodeId, Record, RecordId, Trace, causality};
use std::collections::{BTreeMap, BTreeSet};

/// What is given, and how its events are called.
pub(super) struct Given {
    pub(super) lanes: Vec<Lane>,
    pub(super) messages: Vec<Message>,
    pub(super) ids: BTreeMap<RecordId, String>,
    /// The events in the order in which they happened.
    pub(super) chosen: Vec<RecordId>,
}

impl Given {
    /// The first events of a run. Where a lab's own rules have to be applied, what they speak of is given, too.
    pub(super) fn of(run: &Run, most: usize, own: Option<&OwnExercise>) -> Given {
        let (trace, names) = (run.trace(), run.names());
        let by_turns = own.is_some_and(|own| !own.turns.is_empty());
        let chosen = if by_turns { requests(run, most) } else { beginning(trace, most, own.is_some()) };
        let lane = |name: &String| Lane { process: name.clone(), events: Vec::new() };
        let mut lanes: Vec<Lane> = names.iter().take(trace.width()).map(lane).collect();
        let mut ids = BTreeMap::new();
        for (place, &id) in chosen.iter().enumerate() {
            let record = trace.record(id);
            let Some(lane) = lanes.get_mut(usize::from(record.node)) else { continue };
            let name = format!("{}.{}", lane.process, lane.events.len() + 1);
            ids.insert(id, name.clone());
            let messages = messages(record).map(called).collect();
            let says = own.and_then(|_| match record.kind {
                Kind::Timeout => run.timer_of(record).map(|timer| format!("{timer} timeout")),
                Kind::Request => run.act_of(id).and_then(asked_for),
                _ => None,
            });
            lane.events.push(Event { id: name, does: record.kind.name(), messages, place: place + 1, says });
        }
        let mut messages = given_messages(trace, names, &chosen, &ids);
        if let Some(own) = own {
            name_messages(run, own.kind, &mut messages);
        }
        Given { lanes, messages: messages.into_values().collect(), ids, chosen }
    }

    /// Leaves only the lanes of some processes.
    pub(super) fn keep(&mut self, nodes: &[NodeId]) {
        let mut node = 0..;
        self.lanes.retain(|_| node.next().is_some_and(|node| nodes.contains(&node)));
    }

    /// Where an event stands among all, in the order in which they happened.
    pub(super) fn place(&self, event: &str) -> Option<usize> {
        let mut all = self.lanes.iter().flat_map(|lane| &lane.events);
        all.find(|other| other.id == event).map(|event| event.place)
    }

    /// How many events of a process are given.
    pub(super) fn count(&self, lane: usize) -> usize {
        self.lanes[lane].events.len()
    }
}

/// The set-up field of a run that is not as a lab's own rules need it.
pub(super) fn unfit(scenario: &Scenario, own: &OwnExercise) -> Option<&'static str> {
    let fits = |(field, value): &&(&str, &str)| {
        let with = scenario.with_setup_field(field, value);
        with.is_ok_and(|with| with.setup.fields == scenario.setup.fields)
    };
    own.needs.iter().find(|need| !fits(need)).map(|(field, _)| *field)
}

/// The same run where the lab shows what its first request is about, if it shows something else.
pub(super) fn looked_at(run: &Run) -> Option<Run> {
    let (trace, scenario) = (run.trace(), run.scenario());
    let first = (0..trace.len()).find(|id| trace.record(*id).kind == Kind::Request)?;
    let next = scenario.with_setup_field(scenario.lab.spec().shows?, &quote(&subject(run.act_of(first)?)?)).ok()?;
    (next.setup != scenario.setup).then(|| lightcone_engine::run(next))
}

/// The first argument of a request, where it is a name.
fn subject(act: &Act) -> Option<String> {
    let Act::Request(request) = act else { return None };
    match request.args.value(request.operation.args, request.operation.args.first()?.name) {
        Value::Text(text) => Some(text),
        _ => None,
    }
}

/// Whether the protocol's own clock of some process does not begin with zeros.
pub(super) fn begins_elsewhere(run: &Run) -> bool {
    let trace = run.trace();
    let first = |node: NodeId| {
        let mut own = (0..trace.len()).filter(|id| trace.record(*id).node == node);
        own.find_map(|id| run.own_clock(id)).is_some_and(|(before, _)| before.iter().any(|count| *count > 0))
    };
    (0..run.names().len() as NodeId).any(first)
}

/// What a request asks for, with its first argument: `write x`.
fn asked_for(act: &Act) -> Option<String> {
    let Act::Request(request) = act else { return None };
    Some(format!("{} {}", request.operation.name, subject(act).unwrap_or_default()))
}

/// The first events of a run. It ends before a receive whose sending is not an event of the run: nobody could answer then. Where
/// only a protocol's rules are given, it ends before the first fault, too: they do not speak of those.
fn beginning(trace: &Trace, most: usize, by_rules: bool) -> Vec<RecordId> {
    let mut chosen = Vec::new();
    let mut known = BTreeSet::new();
    for id in 0..trace.len() {
        let record = trace.record(id);
        if by_rules && matches!(record.kind, Kind::Crash | Kind::Restart | Kind::Pause | Kind::Resume) {
            break;
        }
        if !causality::is_event(record) || record.node == NO_NODE {
            continue;
        }
        let sent = |message: MessageId| known.contains(&trace.message(message).send);
        if record.kind == Kind::Receive && (record.message == NONE || !sent(record.message)) {
            break;
        }
        chosen.push(id);
        known.insert(id);
        if chosen.len() == most {
            break;
        }
    }
    chosen
}

/// The first requests of a run, as far as each came when the one before it had been answered.
fn requests(run: &Run, most: usize) -> Vec<RecordId> {
    let trace = run.trace();
    let (mut chosen, mut answered): (Vec<RecordId>, usize) = (Vec::new(), 0);
    let about = |id: RecordId| run.act_of(id).and_then(subject);
    for id in 0..trace.len() {
        match trace.record(id).kind {
            Kind::Reply => answered += 1,
            Kind::Crash | Kind::Pause | Kind::Drop => break,
            Kind::Request if chosen.len() == most || answered != chosen.len() => break,
            // Only one thing is looked at.
            Kind::Request if chosen.first().is_some_and(|first| about(*first) != about(id)) => break,
            Kind::Request => chosen.push(id),
            _ => {}
        }
    }
    // The last one may have no answer in this run.
    if answered < chosen.len() {
        chosen.pop();
    }
    chosen
}

/// How a message is called: counted from 1 over the run.
pub(super) fn called(message: MessageId) -> String {
    format!("m{}", u64::from(message) + 1)
}

/// The messages that an event sent, or the one that it received.
fn messages(record: &Record) -> std::ops::Range<MessageId> {
    let count = match record.kind {
        Kind::Send => u32::from(record.count),
        Kind::Receive => 1,
        _ => 0,
    };
    if record.message == NONE { 0..0 } else { record.message..record.message.saturating_add(count) }
}

/// All messages that are sent in the beginning of a run, with their receives there.
fn given_messages(
    trace: &Trace,
    names: &[String],
    chosen: &[RecordId],
    ids: &BTreeMap<RecordId, String>,
) -> BTreeMap<MessageId, Message> {
    let name = |node: u16| names.get(usize::from(node)).cloned().unwrap_or_default();
    let mut all = BTreeMap::new();
    for &id in chosen {
        let record = trace.record(id);
        for message in messages(record) {
            if record.kind == Kind::Send {
                let (from, to) = (name(record.node), name(trace.message(message).to));
                let sent = ids[&id].clone();
                let (id, received) = (called(message), Vec::new());
                all.insert(message, Message { id, from, to, sent, received, lost: false, says: None });
            } else if let Some(known) = all.get_mut(&message) {
                known.received.push(ids[&id].clone());
            }
        }
    }
    // A frame of the link layer may be lost, and its message arrives all the same.
    let is_lost = |record: &&Record| record.kind == Kind::Drop && record.code & LAYER_LINK == 0;
    for record in trace.records.iter_from(0).filter(is_lost) {
        if let Some(known) = all.get_mut(&record.message) {
            known.lost = known.received.is_empty();
        }
    }
    all
}

/// The multicast that a record is about, by origin and number there.
pub(super) type Item = (NodeId, u64);

/// Names of the multicasts of a run, in the order of their sending: `a`, `b` and so on.
pub(super) fn multicasts(run: &Run) -> BTreeMap<Item, String> {
    let mut names = BTreeMap::new();
    for id in 0..run.trace().len() {
        if let Some(item) = run.item(id).filter(|_| run.trace().record(id).kind == Kind::Send) {
            let count = names.len();
            names.entry(item).or_insert_with(|| letter(count));
        }
    }
    names
}

/// `a` to `z`, then `a1` and so on.
fn letter(count: usize) -> String {
    let letter = char::from(b'a' + (count % 26) as u8);
    if count < 26 { letter.into() } else { format!("{letter}{}", count / 26) }
}

/// Says of each message what a protocol's rules speak of: which multicast it is, or what it says.
fn name_messages(run: &Run, kind: ExerciseKind, messages: &mut BTreeMap<MessageId, Message>) {
    let names = multicasts(run);
    for (id, message) in messages {
        message.says = match kind {
            ExerciseKind::HoldBack => {
                run.item(run.trace().message(*id).send).and_then(|item| names.get(&item)).cloned()
            }
            _ => Some(run.message_label(*id)),
        };
    }
}

/// Who can be asked for what a request of the run asked for: the processes whose states are looked at.
pub(super) fn asked_roles(run: &Run, requests: &[RecordId]) -> Vec<NodeId> {
    let all = 0..run.names().len() as NodeId;
    let operation = requests.iter().find_map(|id| match run.act_of(*id) {
        Some(Act::Request(request)) => Some(request.operation),
        _ => None,
    });
    all.filter(|node| operation.is_none_or(|o| o.is_taken_by(run.role(*node)))).collect()
}
