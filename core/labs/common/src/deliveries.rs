//! Checks for labs that deliver application messages.
//!
//! [`Presentation::message_facts`] and [`Presentation::note_facts`] identify each message by its
//! origin and a sequence number from 1.

use super::number_set::NumberSet;
use lightcone_protocol::{Check, CheckContext, Context, Presentation, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};

/// Names the message that a record delivers, for use in a sentence.
pub type MessageNamer<P> = fn(&CheckContext<'_, P>, &Record) -> String;

/// The message that a record sends.
pub fn sent_message_id<P: Presentation>(
    cx: &CheckContext<'_, P>,
    record: &Record,
) -> Option<(NodeId, u64)> {
    (record.kind == RecordKind::Send)
        .then(|| P::message_facts(cx.history.messages.at(record.message as usize)).item)?
}

/// The message that a record delivers.
pub fn delivered_message_id<P: Presentation>(
    cx: &CheckContext<'_, P>,
    record: &Record,
) -> Option<(NodeId, u64)> {
    (record.kind == RecordKind::Deliver)
        .then(|| P::note_facts(cx.history.note(record)?).delivered_item)?
}

/// A set of messages for each process, indexed by process and then by origin.
#[derive(Clone, Debug)]
pub struct MessageSets(Vec<Vec<NumberSet>>);

impl MessageSets {
    pub fn new(processes: usize) -> MessageSets {
        MessageSets(vec![vec![NumberSet::default(); processes]; processes])
    }

    pub fn has(&self, node: NodeId, (origin, number): (NodeId, u64)) -> bool {
        self.0[usize::from(node)][usize::from(origin)].has(number)
    }

    /// Adds a message to a process's set. Returns false if it was already there.
    pub fn add(&mut self, node: NodeId, (origin, number): (NodeId, u64)) -> bool {
        self.0[usize::from(node)][usize::from(origin)].insert(number)
    }
}

/// Checks that no process delivers a message twice, or a message that was never sent.
#[derive(Clone, Debug)]
pub struct AtMostOnce<P: Presentation> {
    sent: Vec<NumberSet>,
    delivered: MessageSets,
    name_message: MessageNamer<P>,
}

impl<P: Presentation> AtMostOnce<P> {
    pub fn new(ctx: &Context<P>, name_message: MessageNamer<P>) -> AtMostOnce<P> {
        let n = ctx.processes();
        AtMostOnce {
            sent: vec![NumberSet::default(); n],
            delivered: MessageSets::new(n),
            name_message,
        }
    }
}

impl<P: Presentation> Check<P> for AtMostOnce<P> {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, P>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if let Some((origin, number)) = sent_message_id(cx, record) {
            self.sent[usize::from(origin)].insert(number);
            return None;
        }
        let item @ (origin, number) = delivered_message_id(cx, record)?;
        // In a group of one, a process delivers its own messages without sending them.
        let never_sent = !self.sent[usize::from(origin)].has(number) && origin != record.node;
        if self.delivered.add(record.node, item) && !never_sent {
            return None;
        }
        let me = cx.ctx.name(record.node);
        let name = (self.name_message)(cx, record);
        if never_sent {
            return Some(RuleViolation {
                explain: format!("{me} delivers {name}, which was never sent."),
                events: vec![id],
            });
        }
        let trace = &cx.history.trace;
        let same = |&other: &RecordId| {
            trace.record(other).node == record.node
                && delivered_message_id(cx, trace.record(other)) == Some(item)
        };
        let explain = format!("{me} delivers {name} a second time.");
        Some(RuleViolation {
            explain,
            events: (trace.first()..id)
                .find(same)
                .into_iter()
                .chain([id])
                .collect(),
        })
    }
}

/// Checks that each sender's messages are delivered in FIFO order, without gaps.
#[derive(Clone, Debug)]
pub struct SenderOrder<P: Presentation> {
    /// The highest number delivered, by receiver and then by origin.
    last: Vec<Vec<u64>>,
    name_message: fn(&Context<P>, NodeId, u64) -> String,
}

impl<P: Presentation> SenderOrder<P> {
    pub fn new(
        ctx: &Context<P>,
        name_message: fn(&Context<P>, NodeId, u64) -> String,
    ) -> SenderOrder<P> {
        SenderOrder {
            last: vec![vec![0; ctx.processes()]; ctx.processes()],
            name_message,
        }
    }
}

impl<P: Presentation> Check<P> for SenderOrder<P> {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, P>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let (origin, number) = delivered_message_id(cx, record)?;
        let last = &mut self.last[usize::from(record.node)][usize::from(origin)];
        let expected = *last + 1;
        *last = (*last).max(number);
        if number <= expected {
            return None;
        }
        let ctx = cx.ctx;
        let name_message = self.name_message;
        let explain = format!(
            "{} delivers {} before {}, which was sent earlier.",
            ctx.name(record.node),
            name_message(ctx, origin, number),
            name_message(ctx, origin, expected)
        );
        Some(RuleViolation {
            explain,
            events: vec![id],
        })
    }
}
