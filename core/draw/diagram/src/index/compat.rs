//! Released methods that nothing here calls, but that need the index's private fields.

use super::{DiagramIndex, IntervalIndex};
use lightcone_engine::Run;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;

/// The time between the arrival of an application's message and its delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldBack {
    pub node: NodeId,
    /// The message's original sender.
    pub origin: NodeId,
    /// The `receive`, or the `send` at the sender itself.
    pub from: RecordId,
    /// The `deliver`; `None` while the message waits.
    pub to: Option<RecordId>,
}

/// Collects the holds of a run. It grows with the index, because
/// [`DiagramIndex::holds_between`] has no run to read.
#[derive(Clone, Debug, Default)]
pub(super) struct HoldTracker {
    finished: IntervalIndex<HoldBack>,
    /// By receiver, origin and sequence number.
    waiting: BTreeMap<(NodeId, NodeId, u64), HoldBack>,
    /// Highest delivered sequence number by receiver and origin.
    delivered: BTreeMap<(NodeId, NodeId), u64>,
}

impl HoldTracker {
    /// Follows an application's message from its arrival to its delivery.
    pub(super) fn add_record(&mut self, run: &Run, id: RecordId, record: &Record) {
        let Record { node, kind, .. } = *record;
        if kind == RecordKind::Crash && !run.scenario().lab.spec().buffers_on_disk {
            self.waiting.retain(|_, hold| hold.node != node);
        }
        if !matches!(
            kind,
            RecordKind::Send | RecordKind::Receive | RecordKind::Deliver
        ) {
            return;
        }
        let Some((origin, number)) = run.application_message(id) else {
            return;
        };
        let key = (node, origin, number);
        if kind == RecordKind::Deliver {
            let last = self.delivered.entry((node, origin)).or_insert(0);
            *last = number.max(*last);
            if let Some(mut hold) = self.waiting.remove(&key) {
                hold.to = Some(id);
                self.finished
                    .push(run.trace().record(hold.from).at_us, record.at_us, hold);
            }
        } else if kind == RecordKind::Receive || node == origin {
            // A message that arrives again after its delivery does not wait.
            let last_delivered = self.delivered.get(&(node, origin));
            if last_delivered.is_some_and(|last| number <= *last) {
                return;
            }
            self.waiting.entry(key).or_insert(HoldBack {
                node,
                origin,
                from: id,
                to: None,
            });
        }
    }
}

#[doc(hidden)]
impl DiagramIndex {
    /// The finished holds that overlap a time range, followed by all unfinished ones.
    pub fn holds_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = HoldBack> {
        let finished = self.holds.finished.overlapping(from_us, to_us);
        finished.chain(self.holds.waiting.values()).copied()
    }

    /// The trace revision and the number of records indexed.
    pub const fn progress(&self) -> (u32, u32) {
        (self.revision, self.indexed_records)
    }
}
