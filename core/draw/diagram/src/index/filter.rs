//! Filters a run down to the causal past of some events, the effects of one request, or the events
//! of one key.

use crate::index::changes_status;
use lightcone_base::json::quote;
use lightcone_engine::Run;
use lightcone_trace::causality::happened_before;
use lightcone_trace::{NO_NODE, NodeId, RecordId, RecordKind, Trace};

/// The records and lanes that pass a filter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecordFilter {
    records: Vec<bool>,
    lanes: Vec<bool>,
}

impl RecordFilter {
    fn from_predicate(run: &Run, keeps: impl Fn(RecordId) -> bool) -> RecordFilter {
        let trace = run.trace();
        let records: Vec<bool> = trace.ids().map(keeps).collect();
        let mut lanes = vec![false; trace.width()];
        for (id, _) in records.iter().enumerate().filter(|(_, kept)| **kept) {
            let node = trace.record(id as RecordId).node;
            if node != NO_NODE {
                lanes[usize::from(node)] = true;
            }
        }
        RecordFilter { records, lanes }
    }

    /// The causal past of events, themselves included.
    pub fn past_of(run: &Run, events: &[RecordId]) -> RecordFilter {
        let trace = run.trace();
        RecordFilter::from_predicate(run, |id| {
            let mut known = events
                .iter()
                .filter(|&&event| event < trace.len() && trace.record(event).node_id().is_some());
            trace.record(id).kind != RecordKind::Boot
                && known.any(|&event| id == event || happened_before(trace, id, event))
        })
    }

    /// The events that a request caused, up to its reply.
    ///
    /// # Errors
    /// If the record is neither a request nor caused by one.
    pub fn request(run: &Run, id: RecordId) -> Result<RecordFilter, String> {
        let trace = run.trace();
        if id >= trace.len() {
            return Err(format!(
                "there is no event {id}; the run has {} events",
                trace.len()
            ));
        }
        let Some(request) = causing_request(trace, id) else {
            return Err(format!("event {id} is neither a request nor caused by one"));
        };

        // A cause comes before its effects, so one pass finds them all.
        let mut is_caused = vec![false; trace.len() as usize];
        is_caused[request as usize] = true;
        let client = trace.record(request).node;
        let mut reply = None;
        for next in request + 1..trace.len() {
            let record = trace.record(next);
            let cause = record.cause_id();
            if !cause.is_some_and(|cause| is_caused[cause as usize]) {
                continue;
            }
            is_caused[next as usize] = true;
            if record.kind == RecordKind::Reply && record.node == client {
                reply = Some(next);
                break;
            }
        }

        // A reply's cause is its request, although another input may have triggered it.
        if let Some(reply) = reply {
            keep_causes_of_reply(run, reply, &mut is_caused);
        }
        let last = reply.unwrap_or(trace.len());
        Ok(RecordFilter::from_predicate(run, |id| {
            id <= last && is_caused[id as usize]
        }))
    }

    /// The events that concern a key, lock, queue or cache line.
    ///
    /// # Errors
    /// If no event mentions `key`.
    pub fn key(run: &Run, key: &str) -> Result<RecordFilter, String> {
        let trace = run.trace();
        let mentions_key =
            |id| trace.record(id).kind != RecordKind::Boot && run.mentions_key(id, key);
        let mut is_relevant = Vec::from_iter(trace.ids().map(mentions_key));
        if !is_relevant.contains(&true) {
            return Err(format!("no event in this run mentions {}", quote(key)));
        }

        // Add direct effects and their receipts, since a reply need not mention the key.
        add_effects(trace, &mut is_relevant, |kind| kind != RecordKind::Receive);
        add_effects(trace, &mut is_relevant, |kind| kind == RecordKind::Receive);

        // An arrow needs both its ends.
        for id in trace.ids() {
            let record = trace.record(id);
            if is_relevant[id as usize]
                && record.kind == RecordKind::Receive
                && let Some(cause) = record.cause_id()
            {
                is_relevant[cause as usize] = true;
            }
        }

        // Crashes and pauses of the processes involved explain why something is missing or late.
        let lanes = RecordFilter::from_predicate(run, |id| is_relevant[id as usize]).lanes;
        Ok(RecordFilter::from_predicate(run, |id| {
            let record = trace.record(id);
            let is_fault = changes_status(record.kind);
            is_relevant[id as usize] || (is_fault && lanes[usize::from(record.node)])
        }))
    }

    pub fn excludes(&self, id: RecordId) -> bool {
        !self.records.get(id as usize).copied().unwrap_or_default()
    }

    /// The lanes on which nothing is kept.
    pub fn excluded_lanes(&self) -> Vec<NodeId> {
        (0..self.lanes.len())
            .filter(|&i| !self.lanes[i])
            .map(|i| i as NodeId)
            .collect()
    }

    /// The first record that is kept, and the last one.
    pub fn ends(&self) -> Option<(RecordId, RecordId)> {
        let first = self.records.iter().position(|kept| *kept)?;
        let last = self.records.iter().rposition(|kept| *kept)?;
        Some((first as RecordId, last as RecordId))
    }
}

/// The nearest request in a record's chain of causes, which may be the record itself.
fn causing_request(trace: &Trace, mut id: RecordId) -> Option<RecordId> {
    while trace.record(id).kind != RecordKind::Request {
        id = trace.record(id).cause_id()?;
    }
    Some(id)
}

/// Keeps the direct effects of the kept records, but not their effects in turn.
fn add_effects(trace: &Trace, kept: &mut [bool], is_wanted: fn(RecordKind) -> bool) {
    // Backwards, because a cause comes before its effect.
    for id in trace.ids().rev() {
        let record = trace.record(id);
        if let Some(cause) = record.cause_id()
            && is_wanted(record.kind)
        {
            kept[id as usize] |= kept[cause as usize];
        }
    }
}

/// Keeps the chain of causes of a reply, back to a record that is already kept or has no cause,
/// such as a timeout.
fn keep_causes_of_reply(run: &Run, reply: RecordId, kept: &mut [bool]) {
    let trace = run.trace();
    let node = trace.record(reply).node;
    let is_input = |id: &RecordId| {
        let record = trace.record(*id);
        record.node == node
            && matches!(
                record.kind,
                RecordKind::Receive | RecordKind::Timeout | RecordKind::Request
            )
    };
    let mut next = (0..reply).rev().find(is_input);
    while let Some(id) = next.filter(|id| !kept[*id as usize]) {
        kept[id as usize] = true;
        next = trace.record(id).cause_id();
    }
}
