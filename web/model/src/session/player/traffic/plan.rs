//! Turns a lab's traffic pattern into actions with their times.
//!
//! A pattern is rehearsed on a copy of the run. That shows when its messages arrive, and whether a
//! program would ignore it. So the result does not depend on the frame rate or the pace.

use crate::session::player::live_speed::mean_delay_us;
use crate::session::{Session, requests};
use lightcone_base::json::JsonObject;
use lightcone_base::sort::sort_by_key;
use lightcone_engine::{Run, is_ignored_request, traffic_pattern};
use lightcone_protocol::{LaneRequest, TrafficRequest};
use lightcone_split::split_point;
use lightcone_trace::causality::chain_of_causes;
use lightcone_trace::frame::Status;
use lightcone_trace::{
    Action, MessageChange, MessageSelector, NodeId, Record, RecordId, RecordKind, Trace,
};

/// A message that takes more records to arrive is lost or stuck behind a fault.
const REHEARSED_RECORDS_MAX: u32 = 2_000;
/// A process reacts to a message after this fraction of a message's delay, so that the two events
/// are drawn apart.
const REACTIONS_PER_DELAY: u64 = 4;
/// No gallery program has more patterns.
const PATTERNS_MAX: usize = 4;

#[derive(Clone)]
pub(super) struct TimedAction {
    pub at_us: u64,
    pub action: Action,
}

pub(super) enum Plan {
    Send {
        turn: usize,
        /// In order of time.
        actions: Vec<TimedAction>,
    },
    /// No request is useful now, but that may change.
    Wait,
    Finished,
}

/// The first pattern from `first_turn` on that would have an effect.
#[split_point("details")]
pub(super) fn next_plan(s: &Session, first_turn: usize) -> Plan {
    let process_count = s.run().names().len();
    let is_running = |node: &NodeId| s.document.process_status((*node).into()) == Status::Up;
    let running = Vec::from_iter((0..process_count as NodeId).filter(is_running));

    // Within this many turns, every process has had every part in every pattern.
    let turn_count = process_count * s.lab().spec().operations.len().max(PATTERNS_MAX);
    for turn in first_turn..first_turn + turn_count {
        let actions = steps(s, &running, turn).and_then(|steps| rehearse(s, steps));
        if let Some(actions) = actions.filter(|actions| !actions.is_empty()) {
            return Plan::Send { turn, actions };
        }
    }

    if running.len() == process_count && has_finished(s.run()) {
        Plan::Finished
    } else {
        Plan::Wait
    }
}

/// Whether the run is idle, and not just stuck.
fn has_finished(run: &Run) -> bool {
    if run.fork().next_us().is_some() {
        return false;
    }
    let mut settled = run.fork();
    settled.settle();
    settled.violations().len() == run.violations().len()
}

/// A request of a pattern, with its action.
struct Step {
    request: TrafficRequest,
    action: Action,
}

/// `None` if the lab does not accept one of the requests.
fn steps(s: &Session, running: &[NodeId], turn: usize) -> Option<Vec<Step>> {
    let Some(pattern) = traffic_pattern(s.run(), running, turn) else {
        return default_step(s, running, turn).map(|step| vec![step]);
    };
    let step = |request: TrafficRequest| {
        let mut args = JsonObject::new();
        for (name, json) in &request.args {
            args.raw(name, json);
        }
        let name = &s.run().names()[usize::from(request.node)];
        let operation = s.lab().spec().operation(request.operation)?;
        let json = requests::request_json(name, operation, &args.end());
        let action = s.run().scenario().read_action(&json).ok()?;
        Some(Step { request, action })
    };
    pattern.into_iter().map(step).collect()
}

/// In a program without patterns, the operations take turns, and so do the processes.
fn default_step(s: &Session, running: &[NodeId], turn: usize) -> Option<Step> {
    let operations = s.lab().spec().operations;
    let operation = &operations[turn.checked_rem(operations.len())?];
    let takes_it = |node: &&NodeId| operation.is_taken_by(s.run().role(**node));
    let mut nodes = running.iter().filter(takes_it);
    let index = (turn / operations.len()).checked_rem(nodes.clone().count())?;
    let node = *nodes.nth(index)?;
    Some(Step {
        request: TrafficRequest::new(node, operation.name),
        action: requests::from_lane(s, node, &LaneRequest::new("", operation.name))?,
    })
}

/// `None` if one of the requests would be refused or ignored.
fn rehearse(s: &Session, steps: Vec<Step>) -> Option<Vec<TimedAction>> {
    let mut run = s.run().fork();
    let mut at_us = s.player.playback.now_us();
    let mut actions = Vec::new();
    let mut previous = None;
    for Step { request, action } in steps {
        if request.awaits_message {
            // Without the message, the rest of the pattern makes no sense.
            let Some(arrival) = first_arrival(&mut run.fork(), previous?, None, request.node)
            else {
                break;
            };
            at_us = at_us.max(arrival.at_us) + mean_delay_us(&run) / REACTIONS_PER_DELAY;
        }

        let record = perform(&mut run, &action, request.node, at_us);
        actions.push(TimedAction { at_us, action });
        // A slow handler has to finish in the real run, which knows how to wait for it.
        if run.interruption().is_some() {
            break;
        }
        let record = record?;
        if let (Some(link), Some(previous)) = (request.overtakes, previous) {
            actions.extend(delay_until_overtaken(&run, link, previous, record));
        }
        previous = Some(record);
    }
    sort_by_key(&mut actions, |timed| timed.at_us);
    Some(actions)
}

/// Returns the request's record, unless it is refused or changes nothing.
fn perform(run: &mut Run, request: &Action, node: NodeId, at_us: u64) -> Option<RecordId> {
    let timers = |run: &Run| run.frame().processes.swap_remove(node.into()).timers;
    run.seek_time(at_us, REHEARSED_RECORDS_MAX);
    let first = run.position();
    let timers_before = timers(run);
    run.apply_action(request.clone(), at_us);
    run.seek_time(at_us, REHEARSED_RECORDS_MAX);

    let is_request = |id: &RecordId| run.trace().record(*id).kind == RecordKind::Request;
    let record = (first..run.position()).find(is_request)?;
    // Starting a timer leaves no record.
    let has_effect = !is_ignored_request(run, record) || timers(run) != timers_before;
    has_effect.then_some(record)
}

/// Delays the message of the request `earlier` on a link until that of `later` has reached the same
/// receiver. `None` if one of them is lost, or if they arrive in that order anyway.
fn delay_until_overtaken(
    run: &Run,
    (from, to): (NodeId, NodeId),
    earlier: RecordId,
    later: RecordId,
) -> Option<TimedAction> {
    let mut run = run.fork();
    let slow = first_arrival(&mut run, earlier, Some(from), to)?;
    let fast = first_arrival(&mut run, later, None, to)?;
    if slow.at_us > fast.at_us {
        return None;
    }

    let message = run.trace().message(slow.message);
    let sent_us = run.trace().record(message.send).at_us;
    let arrival_us = fast.at_us + mean_delay_us(&run);
    Some(TimedAction {
        at_us: sent_us,
        action: Action::Message {
            which: MessageSelector::OnLink {
                from,
                to,
                n: message.n,
            },
            surgery: MessageChange::DeliverIn(arrival_us - sent_us),
        },
    })
}

/// Simulates until `to` receives a message that a request has caused. Any sender counts, unless
/// there is a `from`.
fn first_arrival(
    run: &mut Run,
    request: RecordId,
    from: Option<NodeId>,
    to: NodeId,
) -> Option<Record> {
    for id in request..request + REHEARSED_RECORDS_MAX {
        if id >= run.position() && !run.step() {
            return None;
        }
        let trace = run.trace();
        let record = trace.record(id);
        if record.kind == RecordKind::Receive
            && record.node == to
            && from.is_none_or(|from| trace.message(record.message).from == from)
            && is_caused_by(trace, id, request)
        {
            return Some(*record);
        }
    }
    None
}

fn is_caused_by(trace: &Trace, id: RecordId, request: RecordId) -> bool {
    chain_of_causes(trace, id).any(|cause| cause == request)
}
