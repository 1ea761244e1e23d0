//! Notices when a run has a fault that a program's `FAULTS` does not list.

use crate::description::CRASH_STOP;
use crate::protocol::Python;
use crate::protocol::note::NoteContent;
use crate::protocol::setup::Settings;
use lightcone_protocol::{BrokenAssumption, CheckContext, ProcessView};
use lightcone_trace::{DropReason, NodeId, Record, RecordId, RecordKind, drop_reason};
use std::collections::BTreeMap;

/// The JSON values that are false in Python.
const FALSE_VALUES: [&str; 7] = ["false", "null", "0", "0.0", "\"\"", "[]", "{}"];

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

/// Whether `FAULTS` lists the fault, or `FAULTS_IF` does for a setting that is on.
fn is_tolerated(setup: &Settings, fault: &str) -> bool {
    let description = setup.lab.description;
    let is_on = |setting: &String| {
        let value = setup.value(setting);
        value.is_some_and(|json| !FALSE_VALUES.contains(&json.as_str()))
    };
    let mut conditional = description.faults_if.iter();
    description.tolerates(fault)
        || conditional.any(|(setting, faults)| faults.iter().any(|f| f == fault) && is_on(setting))
}

/// Whether a record drops a message of a crashed sender. This is how a scenario lets a crash
/// interrupt a broadcast, so it is no separate fault.
pub(super) fn is_lost_with_sender(
    cx: &CheckContext<'_, Python>,
    processes: &[ProcessView<'_, Python>],
    record: &Record,
) -> bool {
    let sender = || usize::from(cx.history.trace.message(record.message).from);
    record.kind == RecordKind::Drop && processes[sender()].state.is_none()
}

#[derive(Clone, Default)]
pub(crate) struct FaultCheck {
    /// For each link, the highest number among its received messages. Empty if reordering is
    /// tolerated.
    latest_received: BTreeMap<(NodeId, NodeId), u32>,
    /// For each link, the lowest number among the messages that were lost in their sender's crash.
    first_lost: BTreeMap<(NodeId, NodeId), u32>,
}

impl FaultCheck {
    pub(crate) fn observe(
        &mut self,
        cx: &CheckContext<'_, Python>,
        processes: &[ProcessView<'_, Python>],
        id: RecordId,
    ) -> Option<BrokenAssumption> {
        let record = cx.history.trace.record(id);
        if is_lost_with_sender(cx, processes, record) {
            let message = cx.history.trace.message(record.message);
            let link = (message.from, message.to);
            let first = self.first_lost.entry(link).or_insert(message.n);
            *first = message.n.min(*first);
            return None;
        }
        let (assumption, cause) = self.unlisted_fault(cx, record)?;
        Some(broken_assumption(id, assumption, &cause, true))
    }

    fn unlisted_fault(
        &mut self,
        cx: &CheckContext<'_, Python>,
        record: &Record,
    ) -> Option<(&'static str, String)> {
        let excludes = |faults: &[&str]| !faults.iter().any(|f| is_tolerated(&cx.ctx.setup, f));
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
        if record.kind == RecordKind::Restart {
            self.first_lost.retain(|(from, _), _| *from != record.node);
        }
        match record.kind {
            RecordKind::Crash if excludes(&["crash", CRASH_STOP]) && !is_exception() => {
                Some(("No process crashes", by_process("crashes")))
            }
            RecordKind::Restart if excludes(&["crash"]) && !excludes(&[CRASH_STOP]) => {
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
                let link = (message.from, message.to);
                // On a reliable FIFO link, a crash can only take the last messages with it.
                let leaves_gap = self.first_lost.get(&link).is_some_and(|n| *n < message.n);
                if leaves_gap && excludes(&["loss", "partition"]) {
                    return Some(("No message is lost", by_message("arrives after a lost one")));
                }
                let latest = self.latest_received.entry(link).or_default();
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
