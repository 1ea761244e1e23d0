//! Checks for total order, based on the `send` and `deliver` records.

use crate::presentation::labels::{self, describe_blocker};
use crate::protocol::{Ctx, Multicast, Note, QueueView, TotalOrder, account};
use lightcone_lab_common::deliveries::{AtMostOnce, SenderOrder};
use lightcone_lab_common::labels::join_names;
use lightcone_lab_common::same_prefix::{SamePrefix, SequencePosition};
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleCheck, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

/// All checks, in the order of the rule table.
pub(super) fn all(ctx: &Ctx) -> Vec<RuleCheck<TotalOrder>> {
    vec![
        RuleCheck::new(
            "total-order",
            SamePrefix::new(delivered_message, describe_message_mismatch),
        ),
        RuleCheck::new(
            "sender-order",
            SenderOrder::new(ctx, |ctx, origin, seq| {
                labels::multicast_name(ctx, (origin, seq as u32))
            }),
        ),
        RuleCheck::new(
            "same-balance",
            SamePrefix::new(delivered_balance, describe_balance_mismatch),
        ),
        RuleCheck::new(
            "no-duplication",
            AtMostOnce::new(ctx, |cx, record| match delivery(cx, record) {
                Some((message, _)) => labels::multicast_name(cx.ctx, message.id()),
                None => unreachable!("AtMostOnce names only deliver records"),
            }),
        ),
        RuleCheck::new(
            "stuck",
            NothingPending {
                undelivered: BTreeMap::new(),
            },
        ),
    ]
}

/// The message of a `deliver` record and the resulting balance.
fn delivery<'a>(
    cx: &CheckContext<'a, TotalOrder>,
    record: &Record,
) -> Option<(&'a Multicast, i64)> {
    if record.kind != RecordKind::Deliver {
        return None;
    }
    match cx.history.note(record)? {
        Note::Deliver {
            message, balance, ..
        } => Some((message, *balance)),
        _ => None,
    }
}

/// Extracts the delivered message, to check that the k-th delivery is the same at every process.
fn delivered_message(
    cx: &CheckContext<'_, TotalOrder>,
    record: &Record,
) -> Option<(SequencePosition, (NodeId, u32))> {
    let (message, _) = delivery(cx, record)?;
    Some((SequencePosition::Next, message.id()))
}

type NodeValue<'a, T> = (NodeId, &'a T);

fn describe_message_mismatch(
    cx: &CheckContext<'_, TotalOrder>,
    index: usize,
    (first, expected): NodeValue<'_, (NodeId, u32)>,
    (node, actual): NodeValue<'_, (NodeId, u32)>,
) -> String {
    let ctx = cx.ctx;
    let name = |&(origin, seq): &(NodeId, u32)| labels::multicast_name(cx.ctx, (origin, seq));
    let node_name = ctx.name(node);
    let first_name = ctx.name(first);
    match index {
        0 => format!(
            "{node_name} delivered {} first, but {first_name} delivered {} first.",
            name(actual),
            name(expected)
        ),
        _ => format!(
            "{node_name} delivered {} in position {}, but {first_name} delivered {}.",
            name(actual),
            index + 1,
            name(expected)
        ),
    }
}

/// Extracts the balance, to check that all replicas agree after the same number of deliveries.
fn delivered_balance(
    cx: &CheckContext<'_, TotalOrder>,
    record: &Record,
) -> Option<(SequencePosition, i64)> {
    delivery(cx, record).map(|(_, balance)| (SequencePosition::Next, balance))
}

fn describe_balance_mismatch(
    cx: &CheckContext<'_, TotalOrder>,
    index: usize,
    (first, first_value): NodeValue<'_, i64>,
    (node, own_value): NodeValue<'_, i64>,
) -> String {
    let node_name = cx.ctx.name(node);
    let first_name = cx.ctx.name(first);
    let own_value = account::format_cents(*own_value);
    let first_value = account::format_cents(*first_value);
    format!(
        "After delivery {}, the balance is {own_value} at {node_name} but {first_value} at \
         {first_name}.",
        index + 1
    )
}

/// Once the run has settled, every process has delivered every message and all queues are empty.
#[derive(Clone, Debug)]
struct NothingPending {
    /// Pending multicasts, each with its send record and the processes that have yet to deliver it.
    undelivered: BTreeMap<(NodeId, u32), (RecordId, BTreeSet<NodeId>)>,
}

impl Check<TotalOrder> for NothingPending {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, TotalOrder>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        match cx.history.note(record)? {
            Note::Multicast { message, .. } => {
                let all = (0..cx.ctx.processes() as NodeId).collect();
                self.undelivered.insert(message.id(), (id, all));
            }
            Note::Deliver { message, .. } => {
                let key = message.id();
                if let Some((_, remaining)) = self.undelivered.get_mut(&key) {
                    remaining.remove(&record.node);
                    if remaining.is_empty() {
                        self.undelivered.remove(&key);
                    }
                }
            }
            _ => {}
        }
        None
    }

    fn settled(
        &mut self,
        cx: &CheckContext<'_, TotalOrder>,
        processes: &[ProcessView<'_, TotalOrder>],
    ) -> Option<RuleViolation> {
        let ctx = cx.ctx;
        // First look for a multicast that is stuck at the head of a queue.
        for (me, process) in processes.iter().enumerate() {
            let Some(message) = process.durable.queue.values().next() else {
                continue;
            };
            let view = QueueView::of(process.durable);
            let missing = view.awaited_processes(ctx, me as NodeId, message);
            let sent = self.undelivered.get(&message.id()).map(|(id, _)| *id);
            let name = labels::multicast_name(ctx, message.id());
            let me = &ctx.names[me];
            let explain = if ctx.setup.sequencer
                && let Some(blocker) = describe_blocker(ctx, process.durable)
            {
                format!("{me} never delivers {name}: it is still waiting for {blocker}.")
            } else if missing.is_empty() {
                format!("{me} never delivers {name}, although it is not waiting for any process.")
            } else {
                let missing_names = join_names(ctx, &missing, "and");
                let min_timestamp = message.timestamp;
                format!(
                    "{me} never delivers {name}: it still needs a timestamp of at least \
                     {min_timestamp} from {missing_names}."
                )
            };
            return Some(RuleViolation {
                explain,
                events: sent.into_iter().collect(),
            });
        }

        // All queues are empty, but a process may never have received a multicast.
        let (&(origin, seq), (id, remaining)) = self.undelivered.iter().next()?;
        let remaining: Vec<NodeId> = remaining.iter().copied().collect();
        let explain = format!(
            "{} was never delivered at {}.",
            labels::multicast_name(ctx, (origin, seq)),
            join_names(ctx, &remaining, "and")
        );
        Some(RuleViolation {
            explain,
            events: vec![*id],
        })
    }
}
