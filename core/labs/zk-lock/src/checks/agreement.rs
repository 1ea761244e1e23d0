//! Checks that all servers apply the same transactions and never lose one that a client has seen.

use super::applied_entry;
use crate::protocol::{Entry, Message, ToClient, ZkLock, Zxid, as_server};
use lightcone_base::shared_vec::SharedVec;
use lightcone_lab_common::same_prefix::{SamePrefix, SequencePosition};
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};

/// All servers apply the same transactions in the same order, even across restarts.
pub(super) fn committed_agree() -> SamePrefix<ZkLock, Entry> {
    let extract = |cx: &CheckContext<'_, ZkLock>, record: &Record| {
        let entry = applied_entry(cx, record)?;
        Some((
            SequencePosition::At(entry.index as usize - 1),
            entry.clone(),
        ))
    };
    SamePrefix::new(extract, |cx, position, (one, first), (two, other)| {
        format!(
            "At log position {}, {} applies transaction {}, but {} applied {}.",
            position + 1,
            cx.ctx.name(two),
            other.zxid,
            cx.ctx.name(one),
            first.zxid
        )
    })
}

/// A transaction that a client has seen is part of every later history.
#[derive(Clone, Debug, Default)]
pub(super) struct AcknowledgedSurvives {
    /// The first transaction applied at each position.
    first_applied: SharedVec<Zxid>,
    /// The longest prefix that a client has seen.
    acknowledged: SeenPrefix,
    /// The earliest position at which a server applied a different transaction.
    first_mismatch: Option<Mismatch>,
}

/// A prefix of the history, and the record in which a client saw it.
#[derive(Clone, Copy, Debug, Default)]
struct SeenPrefix {
    length: usize,
    record_id: RecordId,
}

/// A server applied a different transaction than the first one applied at that position.
#[derive(Clone, Copy, Debug)]
struct Mismatch {
    position: usize,
    record_id: RecordId,
    node: NodeId,
}

impl AcknowledgedSurvives {
    fn violation(&self, cx: &CheckContext<'_, ZkLock>) -> Option<RuleViolation> {
        let Mismatch {
            position,
            record_id,
            node,
        } = self
            .first_mismatch
            .filter(|mismatch| mismatch.position < self.acknowledged.length)?;
        let explain = format!(
            "A client has seen transaction {}, but {} applied a different one in its place.",
            self.first_applied.at(position),
            cx.ctx.name(node)
        );
        let mut events = vec![self.acknowledged.record_id, record_id];
        events.sort_unstable();
        Some(RuleViolation { explain, events })
    }
}

impl Check<ZkLock> for AcknowledgedSurvives {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        // Compare each applied transaction with the first one that was applied at its position.
        if let Some(entry) = applied_entry(cx, record) {
            let position = entry.index as usize - 1;
            if position == self.first_applied.len() {
                self.first_applied.push(entry.zxid);
            } else if self
                .first_applied
                .get(position)
                .is_some_and(|zxid| *zxid != entry.zxid)
            {
                let is_earliest = self
                    .first_mismatch
                    .is_none_or(|earlier| position < earlier.position);
                if is_earliest {
                    self.first_mismatch = Some(Mismatch {
                        position,
                        record_id: id,
                        node: record.node,
                    });
                    return self.violation(cx);
                }
            }
            return None;
        }

        // A push shows its client all transactions up to its zxid.
        if record.kind != RecordKind::Receive {
            return None;
        }
        let message = cx.history.message(record)?;
        let Message::ToClient {
            says: ToClient::Push { zxid, .. },
            ..
        } = message
        else {
            return None;
        };
        let count = self
            .first_applied
            .partition_point(|earlier| earlier <= zxid);
        if count <= self.acknowledged.length
            || self.first_applied.get(count.checked_sub(1)?) != Some(zxid)
        {
            return None;
        }

        // Report a mismatch only once, when the acknowledged prefix first reaches it.
        let length_before = self.acknowledged.length;
        self.acknowledged = SeenPrefix {
            length: count,
            record_id: id,
        };
        if self.first_mismatch?.position < length_before {
            return None;
        }
        self.violation(cx)
    }

    fn settled(
        &mut self,
        _: &CheckContext<'_, ZkLock>,
        processes: &[ProcessView<'_, ZkLock>],
    ) -> Option<RuleViolation> {
        let highest_applied = processes
            .iter()
            .filter_map(as_server)
            .map(|s| s.applied.index)
            .max()?;
        if highest_applied as usize >= self.acknowledged.length {
            return None;
        }
        let explain = format!(
            "A client has seen transaction {}, but at the end of the run no server has applied \
             anything beyond log position {highest_applied}.",
            self.first_applied.at(self.acknowledged.length - 1)
        );
        Some(RuleViolation {
            explain,
            events: vec![self.acknowledged.record_id],
        })
    }
}
