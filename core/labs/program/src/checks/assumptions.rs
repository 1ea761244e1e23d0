//! Notices when a run has a fault that a program's `FAULTS` does not list.

use crate::description::CRASH_STOP;
use crate::protocol::Python;
use crate::protocol::note::NoteContent;
use lightcone_protocol::{BrokenAssumption, CheckContext};
use lightcone_trace::{DropReason, NodeId, Record, RecordId, RecordKind, drop_reason};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) fn broken_assumption(
    record: RecordId,
    assumption: &str,
    cause: &str,
    is_fault: bool,
) -> BrokenAssumption {
    let explain = format!(
        "The assumption “{}” is broken. {cause}",
        assumption.trim_end_matches('.')
    );
    BrokenAssumption {
        record,
        explain: explain.trim_end().into(),
        is_fault,
    }
}

#[derive(Clone, Default)]
pub(crate) struct FaultCheck {
    /// For each link, the highest number among its received messages. Empty if reordering is
    /// tolerated.
    latest_received: BTreeMap<(NodeId, NodeId), u32>,
    down: BTreeSet<NodeId>,
}

impl FaultCheck {
    pub(crate) fn observe(
        &mut self,
        cx: &CheckContext<'_, Python>,
        id: RecordId,
    ) -> Option<BrokenAssumption> {
        let (assumption, cause) = self.unlisted_fault(cx, cx.history.trace.record(id))?;
        Some(broken_assumption(id, assumption, &cause, true))
    }

    fn unlisted_fault(
        &mut self,
        cx: &CheckContext<'_, Python>,
        record: &Record,
    ) -> Option<(&'static str, String)> {
        let description = cx.ctx.setup.lab.description;
        let excludes = |faults: &[&str]| !faults.iter().any(|fault| description.tolerates(fault));
        let by_process = |what: &str| format!("{} {what}.", cx.ctx.name(record.node));
        let by_message = |what: &str| {
            let message = cx.history.trace.message(record.message);
            format!(
                "A message from {} to {} {what}.",
                cx.ctx.name(message.from),
                cx.ctx.name(message.to)
            )
        };
        let is_exception = || {
            cx.history
                .note(record)
                .is_some_and(|note| matches!(note.content, NoteContent::Error(_)))
        };
        match record.kind {
            RecordKind::Crash => {
                self.down.insert(record.node);
            }
            RecordKind::Restart => {
                self.down.remove(&record.node);
            }
            _ => {}
        }
        match record.kind {
            // This is how a scenario lets a crash interrupt a broadcast.
            RecordKind::Drop
                if self
                    .down
                    .contains(&cx.history.trace.message(record.message).from) =>
            {
                None
            }
            RecordKind::Crash if excludes(&["crash", CRASH_STOP]) && !is_exception() => {
                Some(("No process crashes", by_process("crashes")))
            }
            RecordKind::Restart if description.is_crash_stop() => {
                Some(("A crashed process stays down", by_process("restarts")))
            }
            RecordKind::Pause if excludes(&["pause"]) => {
                Some(("No process pauses", by_process("pauses")))
            }
            // To a process, the two look the same.
            RecordKind::Drop if excludes(&["loss", "partition"]) => match drop_reason(record) {
                DropReason::Crashed => None,
                DropReason::Partition => {
                    Some(("The network is never partitioned", by_message("is blocked")))
                }
                DropReason::Loss | DropReason::Act => {
                    Some(("No message is lost", by_message("is lost")))
                }
            },
            RecordKind::Receive if record.count > 1 => excludes(&["duplication"])
                .then(|| ("No message is duplicated", by_message("arrives twice"))),
            RecordKind::Receive if excludes(&["reordering"]) => {
                let message = cx.history.trace.message(record.message);
                let latest = self
                    .latest_received
                    .entry((message.from, message.to))
                    .or_default();
                *latest = message.n.max(*latest);
                (message.n < *latest).then(|| {
                    (
                        "Links keep the order of messages",
                        by_message("is overtaken"),
                    )
                })
            }
            _ => None,
        }
    }
}
