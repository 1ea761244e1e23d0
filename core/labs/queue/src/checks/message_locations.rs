//! Tracks the location of every message, using only the trace.

use super::{is_retained, sent_messages};
use crate::protocol::note::ReplyNote;
use crate::protocol::{BrokerReply, ClientRequest, Ctx, Id, Message, MessageStage, Note, Queue};
use lightcone_base::json::Payload;
use lightcone_protocol::CheckContext;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// A message as its producer first sent it.
#[derive(Clone, Debug)]
pub(super) struct ProducedMessage {
    pub(super) body: Payload,
    pub(super) queue: Rc<str>,
    pub(super) sent_in: RecordId,
}

/// What has become of every message so far.
#[derive(Clone, Debug, Default)]
pub(super) struct MessageLocations {
    pub(super) produced: BTreeMap<Id, ProducedMessage>,
    /// Confirmed but unprocessed messages, with the record of the reply.
    pub(super) unprocessed: BTreeMap<Id, RecordId>,
    /// How often each message was processed.
    pub(super) processed: BTreeMap<Id, u32>,
    /// Each message's stage on each disk.
    disks: BTreeMap<Id, BTreeMap<NodeId, MessageStage>>,
    /// All disks that have ever held each message.
    pub(super) ever_stored_on: BTreeMap<Id, BTreeSet<NodeId>>,
    /// Deliveries in transit, by network message id.
    deliveries_in_transit: BTreeMap<u32, Id>,
    /// Messages that consumers are processing.
    being_processed: BTreeSet<(NodeId, Id)>,
    down: BTreeSet<NodeId>,
    /// The last record removed a message from a disk.
    pub(super) removed_from_disk: bool,
}

impl MessageLocations {
    pub(super) fn observe(&mut self, cx: &CheckContext<'_, Queue>, id: RecordId, record: &Record) {
        self.removed_from_disk = false;

        // The kind of record says what is in transit and which processes are down.
        match record.kind {
            RecordKind::Send => self.apply_send(cx, id, record),
            RecordKind::Drop => {
                self.deliveries_in_transit.remove(&record.message);
            }
            RecordKind::Receive => self.apply_receive(cx, record),
            RecordKind::Crash => {
                self.down.insert(record.node);
                self.being_processed
                    .retain(|(consumer, _)| *consumer != record.node);
            }
            RecordKind::Restart => {
                self.down.remove(&record.node);
            }
            _ => {}
        }

        // The note says what is on disk and what has been processed.
        match cx.history.note(record) {
            Some(Note::Saved(saved)) => {
                for item in saved.items.iter() {
                    let disk = self
                        .disks
                        .entry(item.id)
                        .or_default()
                        .entry(record.node)
                        .or_insert(item.stage());
                    *disk = item.stage().max(*disk);
                    self.ever_stored_on
                        .entry(item.id)
                        .or_default()
                        .insert(record.node);
                    self.removed_from_disk |= !is_retained(item.phase);
                }
            }
            Some(Note::Dropped(_, ids)) => {
                self.removed_from_disk = true;
                for id in ids.iter() {
                    self.disks.entry(*id).or_default().remove(&record.node);
                }
            }
            Some(Note::Processed { id, .. }) => {
                *self.processed.entry(*id).or_default() += 1;
                self.unprocessed.remove(id);
                self.being_processed.remove(&(record.node, *id));
            }
            Some(Note::Failed { id, .. }) => {
                self.being_processed.remove(&(record.node, *id));
            }
            Some(Note::Replied(replied)) => {
                if let ReplyNote::Produced { id: message, .. } = &**replied
                    && !self.processed.contains_key(message)
                {
                    self.unprocessed.insert(*message, id);
                }
            }
            _ => {}
        }
    }

    fn apply_send(&mut self, cx: &CheckContext<'_, Queue>, id: RecordId, record: &Record) {
        for (number, message) in sent_messages(cx, record) {
            match message {
                Message::Ask {
                    n,
                    ask: ClientRequest::Produce { queue, body, .. },
                } => {
                    let produced_id = Id {
                        producer: record.node,
                        n: *n,
                    };
                    self.produced
                        .entry(produced_id)
                        .or_insert_with(|| ProducedMessage {
                            body: body.clone(),
                            queue: Rc::clone(queue),
                            sent_in: id,
                        });
                }
                Message::Answer {
                    answer: BrokerReply::Delivered { item, .. },
                    ..
                } => {
                    self.deliveries_in_transit.insert(number, item.id);
                }
                _ => {}
            }
        }
    }

    fn apply_receive(&mut self, cx: &CheckContext<'_, Queue>, record: &Record) {
        if let Some(id) = self.deliveries_in_transit.remove(&record.message)
            && matches!(
                cx.history.note(record),
                Some(Note::Came { late: false, .. })
            )
        {
            self.being_processed.insert((record.node, id));
        }
    }

    /// The disks that keep a message, live or as a dead letter.
    pub(super) fn disks_holding(&self, id: Id) -> Vec<NodeId> {
        let disks = self.disks.get(&id).into_iter().flatten();
        disks
            .filter(|(_, stage)| is_retained(stage.phase))
            .map(|(node, _)| *node)
            .collect()
    }

    /// Whether the message is being processed or is in transit to a consumer.
    pub(super) fn is_with_consumer(&self, id: Id) -> bool {
        self.being_processed.iter().any(|(_, held)| *held == id)
            || self
                .deliveries_in_transit
                .values()
                .any(|in_transit| *in_transit == id)
    }

    pub(super) fn brokers_down(&self, ctx: &Ctx) -> Vec<NodeId> {
        self.down
            .iter()
            .copied()
            .filter(|node| ctx.setup.brokers.has(*node))
            .collect()
    }

    pub(super) fn stage(&self, id: Id, node: NodeId) -> Option<MessageStage> {
        self.disks
            .get(&id)
            .and_then(|disks| disks.get(&node))
            .copied()
    }

    /// All messages that were ever on a disk.
    pub(super) fn stored_ids(&self) -> impl Iterator<Item = Id> + '_ {
        self.ever_stored_on.keys().copied()
    }
}
