//! The happened-before relation, causal paths and cuts.
//!
//! For distinct events, a → b exactly when `V(b)[node(a)] ≥ V(a)[node(a)]` (Mattern 1989). So each
//! query costs one comparison, and a light cone is one pass over the visible records.

use crate::{LAYER_LINK, MessageId, NONE, Record, RecordId, RecordKind, Trace};
use lightcone_base::clock::Relation;

/// Whether a record is an event, that is, advances its process's clock.
pub fn is_event(record: &Record) -> bool {
    record.kind.ticks()
}

/// Whether program order and messages lead from record `a` to record `b`.
///
/// A record that does not tick has the stamp of the event before it. Other processes can learn of
/// it only through a later event, so comparing the two stamps is not enough.
pub fn happened_before(trace: &Trace, a: RecordId, b: RecordId) -> bool {
    let first = trace.record(a);
    let second = trace.record(b);
    if a >= b || first.node_id().is_none() || second.node_id().is_none() {
        return false;
    }
    let process = usize::from(first.node);
    let needed = || trace.component(first, process) + u32::from(!is_event(first));
    first.node == second.node
        || (first.stamp != NONE && trace.component(second, process) >= needed())
}

/// How two records are related; `None` if one of them has no stamp.
pub fn relation(trace: &Trace, a: RecordId, b: RecordId) -> Option<Relation> {
    if trace.record(a).stamp == NONE || trace.record(b).stamp == NONE {
        None
    } else if a == b {
        Some(Relation::Equal)
    } else if happened_before(trace, a, b) {
        Some(Relation::Before)
    } else if happened_before(trace, b, a) {
        Some(Relation::After)
    } else {
        Some(Relation::Concurrent)
    }
}

/// The last event before record `id` at the same process.
pub fn previous_event(trace: &Trace, id: RecordId) -> Option<RecordId> {
    let node = trace.record(id).node;
    (0..id).rev().find(|&i| {
        let record = trace.record(i);
        record.node == node && is_event(record)
    })
}

/// Record `id`, its cause, the cause of that, and so on.
pub fn chain_of_causes(trace: &Trace, id: RecordId) -> impl Iterator<Item = RecordId> {
    std::iter::successors(Some(id), |&id| trace.record(id).cause_id())
}

/// The input whose step made record `id`: the record itself if it is one.
pub fn step_input(trace: &Trace, id: RecordId) -> Option<RecordId> {
    let Record { node, at_us, .. } = *trace.record(id);
    let is_input = |kind| {
        matches!(
            kind,
            RecordKind::Receive
                | RecordKind::Timeout
                | RecordKind::Request
                | RecordKind::Boot
                | RecordKind::Restart
        )
    };
    let mut instant = (trace.first()..=id)
        .rev()
        .take_while(|&i| trace.record(i).at_us == at_us);
    instant.find(|&i| trace.record(i).node == node && is_input(trace.record(i).kind))
}

/// The message that a record sends, receives or loses, or else the one whose arrival led to the
/// record.
pub fn related_message(trace: &Trace, id: RecordId) -> Option<MessageId> {
    let message_of = |id| trace.record(id).message_id();
    message_of(id).or_else(|| message_of(step_input(trace, id)?))
}

/// The record before `end` that receives a message, or else the one that first loses it.
pub fn receive_or_drop_record(
    trace: &Trace,
    message: MessageId,
    end: RecordId,
) -> Option<RecordId> {
    let since = trace.message(message).send.max(trace.first());
    let first = |kind| {
        (since..end)
            .find(|&id| (trace.record(id).kind, trace.record(id).message) == (kind, message))
    };
    first(RecordKind::Receive).or_else(|| first(RecordKind::Drop))
}

/// A causal path from `a` to `b` inclusive, along program order and messages. Empty if there is
/// none.
pub fn path(trace: &Trace, a: RecordId, b: RecordId) -> Vec<RecordId> {
    let start = trace.record(a);
    if start.node_id().is_none() || (a != b && !happened_before(trace, a, b)) {
        return Vec::new();
    }
    let mut path = vec![b];
    let mut current = b;
    while current != a {
        let record = trace.record(current);
        if record.node == start.node {
            // The rest of the path is program order.
            path.push(a);
            break;
        }
        let by_message = (record.kind == RecordKind::Receive && record.cause_id().is_some())
            .then_some(record.cause)
            .filter(|&send| send == a || happened_before(trace, a, send));
        let Some(next) = by_message.or_else(|| previous_event(trace, current)) else {
            return Vec::new();
        };
        path.push(next);
        current = next;
    }
    path.reverse();
    path
}

/// The messages that cross a cut.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cut {
    /// Messages received inside the cut but sent outside it, each with its receive record.
    pub backwards: Vec<(MessageId, RecordId)>,
    /// Messages sent inside the cut but not yet received or lost: the channel state.
    pub in_flight: Vec<MessageId>,
}

impl Cut {
    /// Whether every message received inside the cut was also sent inside it (Chandy and Lamport
    /// 1985).
    pub fn is_consistent(&self) -> bool {
        self.backwards.is_empty()
    }
}

/// Where a message's events lie relative to a cut. A duplicated message can end on both sides.
struct MessageEnds {
    sent_inside: bool,
    ended_inside: bool,
    ended_outside: bool,
}

impl MessageEnds {
    fn is_in_flight(&self) -> bool {
        self.sent_inside && (self.ended_outside || !self.ended_inside)
    }
}

/// Finds the messages that cross the cut made of each process's records before its bound.
///
/// A drop counts as happening at the receiver.
///
/// # Panics
/// Unless there is one bound per process.
pub fn cut(trace: &Trace, bounds: &[RecordId]) -> Cut {
    assert_eq!(
        bounds.len(),
        trace.width(),
        "a cut has a bound for each process"
    );
    let mut cut = Cut::default();
    let sent = trace.messages.iter_from(0);
    let mut ends: Vec<MessageEnds> = sent
        .map(|m| MessageEnds {
            sent_inside: m.send < bounds[usize::from(m.from)],
            ended_inside: false,
            ended_outside: false,
        })
        .collect();

    for (id, record) in trace.iter() {
        // The link layer retransmits lost frames, so their messages are still in transit.
        let is_final_loss = record.kind == RecordKind::Drop && record.code & LAYER_LINK == 0;
        let ends_here = record.kind == RecordKind::Receive || is_final_loss;
        if !ends_here || record.message_id().is_none() {
            continue;
        }
        let to = usize::from(trace.message(record.message).to);
        let message = &mut ends[record.message as usize];
        if id >= bounds[to] {
            message.ended_outside = true;
            continue;
        }
        message.ended_inside = true;
        if record.kind == RecordKind::Receive && !message.sent_inside {
            cut.backwards.push((record.message, id));
        }
    }

    cut.in_flight = ends
        .iter()
        .enumerate()
        .filter(|(_, message)| message.is_in_flight())
        .map(|(id, _)| id as MessageId)
        .collect();
    cut
}
