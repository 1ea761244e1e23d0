//! Checks for causal multicast. They track sends and deliveries themselves instead of trusting the
//! protocol's vectors. A multicast is identified by its origin and sequence number.

use crate::presentation::labels::{format_all_missing, message_name, short_label};
use crate::protocol::{CausalMulticast, Ctx, EventKind, Message, missing_dependencies};
use lightcone_base::shared_vec::SharedVec;
use lightcone_lab_common::deliveries::{AtMostOnce, MessageSets};
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleCheck, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

pub(super) fn all(ctx: &Ctx) -> Vec<RuleCheck<CausalMulticast>> {
    let sent = MulticastLog(vec![SharedVec::default(); ctx.processes()]);
    let delivered = MessageSets::new(ctx.processes());
    let pasts = vec![SharedVec::default(); ctx.processes()];
    let newest = vec![
        ctx.setup
            .clocks
            .iter()
            .enumerate()
            .map(|(me, clock)| clock[me])
            .collect();
        ctx.processes()
    ];
    let order = CausalOrder {
        sent: sent.clone(),
        delivered: delivered.clone(),
        pasts,
        highest_seqs: newest,
        direct_messages: BTreeMap::new(),
    };
    vec![
        RuleCheck::new("causal-order", order),
        RuleCheck::new(
            "no-duplication",
            AtMostOnce::new(ctx, name_delivered_message),
        ),
        RuleCheck::new("stuck", NothingPending { sent, delivered }),
    ]
}

fn name_delivered_message(cx: &CheckContext<'_, CausalMulticast>, record: &Record) -> String {
    let message = delivered_multicast(cx, record).expect("AtMostOnce names only deliver records");
    format!(
        "{} (“{}”)",
        message_name(cx.ctx, message),
        short_label(message)
    )
}

/// The multicast that a record sends.
fn sent_multicast<'a>(
    cx: &CheckContext<'a, CausalMulticast>,
    record: &Record,
) -> Option<&'a Arc<Message>> {
    let message =
        (record.kind == RecordKind::Send).then(|| cx.history.messages.at(record.message as usize));
    message.filter(|message| message.direct_number.is_none())
}

/// The multicast that a record delivers.
fn delivered_multicast<'a>(
    cx: &CheckContext<'a, CausalMulticast>,
    record: &Record,
) -> Option<&'a Message> {
    match &cx.history.note(record)?.event {
        EventKind::Delivered(message, _) if record.kind == RecordKind::Deliver => Some(message),
        _ => None,
    }
}

/// A multicast that was sent.
#[derive(Clone, Debug)]
struct SentMulticast {
    seq: u32,
    message: Arc<Message>,
    send_record: RecordId,
    /// Index range in the sender's `pasts` log: what it sent and delivered since its previous
    /// multicast.
    past_range: Range<u32>,
}

/// All multicasts sent, by origin, in ascending order of sequence number.
#[derive(Clone, Debug)]
struct MulticastLog(Vec<SharedVec<SentMulticast>>);

impl MulticastLog {
    fn add(&mut self, message: &Arc<Message>, send: RecordId, past_range: Range<u32>) {
        let multicast = SentMulticast {
            seq: message.seq(),
            message: Arc::clone(message),
            send_record: send,
            past_range,
        };
        self.0[usize::from(message.origin)].push(multicast);
    }

    fn find(&self, origin: NodeId, seq: u32) -> Option<&SentMulticast> {
        let log = &self.0[usize::from(origin)];
        log.get(log.partition_point(|multicast| multicast.seq < seq))
            .filter(|multicast| multicast.seq == seq)
    }
}

/// A multicast is delivered only after all multicasts that its sender had previously sent or
/// delivered.
///
/// It is enough to check the sender's previous multicast and the deliveries since then. Older
/// dependencies were checked when that multicast was delivered. The induction fails only after the
/// rule has already been violated.
#[derive(Clone, Debug)]
struct CausalOrder {
    sent: MulticastLog,
    delivered: MessageSets,
    /// What each process has sent and delivered, in order.
    pasts: Vec<SharedVec<(NodeId, u32)>>,
    /// The highest sequence number sent or delivered, by process and then by origin.
    highest_seqs: Vec<Vec<u32>>,
    /// For each point-to-point message: the sender's row of `newest` at the time, and the send
    /// record.
    direct_messages: BTreeMap<(NodeId, u32), (Vec<u32>, RecordId)>,
}

impl CausalOrder {
    /// Records that a process has sent or delivered a multicast.
    fn update_highest_seq(&mut self, me: NodeId, message: &Message) {
        let newest = &mut self.highest_seqs[usize::from(me)][usize::from(message.origin)];
        *newest = message.seq().max(*newest);
    }

    /// Checks the delivery of a point-to-point message. It has dependencies, but is never a
    /// dependency itself.
    fn direct_messages(
        &self,
        ctx: &Ctx,
        id: RecordId,
        me: NodeId,
        message: &Message,
    ) -> Option<RuleViolation> {
        let (known, send) = self
            .direct_messages
            .get(&(message.origin, message.direct_number?))?;
        let highest = &self.highest_seqs[usize::from(me)];
        let origin = known
            .iter()
            .zip(highest)
            .position(|(known, highest)| known > highest)?;
        let log = &self.sent.0[origin];
        let before = log.get(log.partition_point(|multicast| multicast.seq <= highest[origin]))?;
        Some(RuleViolation {
            explain: format!(
                "{} delivers “{}” from {} before {} (“{}”), which {} had {} earlier.",
                ctx.name(me),
                short_label(message),
                ctx.name(message.origin),
                message_name(ctx, &before.message),
                short_label(&before.message),
                ctx.name(message.origin),
                if origin == usize::from(message.origin) {
                    "sent"
                } else {
                    "delivered"
                },
            ),
            events: vec![before.send_record, *send, id],
        })
    }
}

impl Check<CausalMulticast> for CausalOrder {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, CausalMulticast>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let me = usize::from(record.node);

        // A multicast depends on its sender's past. Store only the part since the sender's previous
        // multicast, which covers the rest.
        if let Some(message) = sent_multicast(cx, record) {
            let past = &mut self.pasts[me];
            let log = &self.sent.0[me];
            let from = log
                .len()
                .checked_sub(1)
                .map_or(0, |last| log.at(last).past_range.end);
            self.sent.add(message, id, from..past.len() as u32);
            past.push((message.origin, message.seq()));
            self.update_highest_seq(record.node, message);
            return None;
        }

        // Any other send is a point-to-point message. Remember what its sender knew.
        if record.kind == RecordKind::Send {
            let message = cx.history.messages.at(record.message as usize);
            if let Some(number) = message.direct_number {
                let known = self.highest_seqs[me].clone();
                self.direct_messages
                    .insert((message.origin, number), (known, id));
            }
            return None;
        }

        // The delivery of a point-to-point message is a `state` record.
        if let (RecordKind::State, Some(EventKind::Delivered(message, _))) =
            (record.kind, cx.history.note(record).map(|note| &note.event))
        {
            return self.direct_messages(cx.ctx, id, record.node, message);
        }

        // A multicast may be delivered only after all that it depends on.
        let message = delivered_multicast(cx, record)?;
        self.update_highest_seq(record.node, message);
        let item = message.multicast_id()?;
        let multicast = self.sent.find(message.origin, message.seq())?;
        let past = &self.pasts[usize::from(message.origin)];
        let needed = multicast.past_range.clone().map(|i| *past.at(i as usize));
        let unmet = needed
            .clone()
            .find(|&(origin, seq)| !self.delivered.has(record.node, (origin, seq.into())));
        let is_first_delivery = self.delivered.add(record.node, item);
        if is_first_delivery && message.origin != record.node {
            self.pasts[me].push((message.origin, message.seq()));
        }

        let (origin, seq) = unmet?;
        let SentMulticast {
            message: before,
            send_record: first,
            ..
        } = self.sent.find(origin, seq)?;
        let ctx = cx.ctx;
        Some(RuleViolation {
            explain: format!(
                "{} delivers {} (“{}”) before {} (“{}”), which {} had {} earlier.",
                ctx.name(record.node),
                message_name(ctx, message),
                short_label(message),
                message_name(ctx, before),
                short_label(before),
                ctx.name(message.origin),
                if origin == message.origin {
                    "sent"
                } else {
                    "delivered"
                },
            ),
            events: vec![*first, multicast.send_record, id],
        })
    }
}

/// Once the run has settled, every process has delivered every multicast and all buffers are empty.
#[derive(Clone, Debug)]
struct NothingPending {
    sent: MulticastLog,
    delivered: MessageSets,
}

/// A multicast that one process has not delivered.
struct MissedDelivery<'a> {
    receiver: NodeId,
    origin: NodeId,
    multicast: &'a SentMulticast,
}

impl NothingPending {
    /// The earliest multicast not delivered everywhere.
    fn earliest_undelivered(&self) -> Option<MissedDelivery<'_>> {
        let all = 0..self.sent.0.len() as NodeId;
        let unmet = all.clone().flat_map(|me| {
            all.clone().filter_map(move |origin| {
                let is_undelivered = |multicast: &&SentMulticast| {
                    !self.delivered.has(me, (origin, multicast.seq.into()))
                };
                let multicast = self.sent.0[usize::from(origin)]
                    .iter_from(0)
                    .find(is_undelivered)?;
                Some(MissedDelivery {
                    receiver: me,
                    origin,
                    multicast,
                })
            })
        });
        unmet.min_by_key(|missed| (missed.multicast.send_record, missed.receiver))
    }

    /// Describes what a buffered message is waiting for, and whether that was ever sent.
    fn describe_wait(&self, ctx: &Ctx, vector: &[u32], message: &Message) -> String {
        let unmet = missing_dependencies(vector, message);
        let Some(first) = unmet.first() else {
            return "is ready, but the buffer is never checked again".into();
        };
        let lost = self.sent.find(first.component, first.actual + 1).is_none();
        let unsent_remark = if lost { ", which was never sent" } else { "" };
        format!(
            "is waiting for {}{unsent_remark}",
            format_all_missing(ctx, &unmet)
        )
    }
}

impl Check<CausalMulticast> for NothingPending {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, CausalMulticast>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if let Some(message) = sent_multicast(cx, record) {
            self.sent.add(message, id, 0..0);
        } else if let Some(message) = delivered_multicast(cx, record) {
            self.delivered
                .add(record.node, (message.origin, message.seq().into()));
        }
        None
    }

    fn settled(
        &mut self,
        cx: &CheckContext<'_, CausalMulticast>,
        processes: &[ProcessView<'_, CausalMulticast>],
    ) -> Option<RuleViolation> {
        let ctx = cx.ctx;
        if let Some(MissedDelivery {
            receiver: me,
            origin,
            multicast,
        }) = self.earliest_undelivered()
        {
            let disk = processes[usize::from(me)].durable;
            let held = disk
                .buffered()
                .find(|l| (l.origin, l.seq()) == (origin, multicast.seq));
            let reason = match held {
                Some(message) => {
                    format!(
                        "the buffered message {}",
                        self.describe_wait(ctx, &disk.vector, message)
                    )
                }
                None => "it never arrived".into(),
            };

            let trace = &cx.history.trace;
            let arrived = |&id: &RecordId| {
                let record = trace.record(id);
                (record.kind, record.node, record.cause)
                    == (RecordKind::Receive, me, multicast.send_record)
            };
            let receive = (multicast.send_record.max(trace.first())..trace.len()).find(arrived);
            let name = ctx.name(me);
            let from = ctx.name(origin);
            let seq = multicast.seq;
            return Some(RuleViolation {
                explain: format!("{name} will never deliver {from}'s multicast {seq}: {reason}."),
                events: [multicast.send_record].into_iter().chain(receive).collect(),
            });
        }

        // No multicast is missing, but a process may still have a message left to deliver.
        let blocked = processes
            .iter()
            .position(|s| !s.durable.buffer.is_empty() || s.durable.undelivered_own.is_some())?;
        let wait_text =
            processes[blocked].durable.buffered().next().map(|message| {
                self.describe_wait(ctx, &processes[blocked].durable.vector, message)
            });
        let explain = match wait_text {
            Some(wait_text) => format!(
                "{} is still holding back a message that {wait_text}.",
                ctx.names[blocked]
            ),
            None => format!("{} still has a message to deliver.", ctx.names[blocked]),
        };
        Some(RuleViolation {
            explain,
            events: Vec::new(),
        })
    }
}
