//! Episodes: each message, where it is held back and for what.

#[cfg(test)]
mod tests;

use crate::protocol::{
    ArrivalResult, CausalMulticast, EventKind, Message, MissingDependency, missing_dependencies,
};
use lightcone_lab_common::delivery_log::LoggedItem;
use lightcone_lab_common::episodes::{
    Blocker, ItemTracker, ItemWriter, Vocabulary, name_in_sentence, vector_remark,
};
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{EpisodeId, EpisodeLog, Narrator, Wording};
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, VecDeque};

type Cx<'a> = CheckContext<'a, CausalMulticast>;

#[derive(Clone)]
pub(crate) struct Episodes {
    tracker: ItemTracker,
    /// Each process's latest record with a note, which has its vector.
    latest_events: Vec<Option<RecordId>>,
    /// The direct messages on unordered links that have neither arrived nor been overtaken, by
    /// sender and receiver.
    direct_in_transit: BTreeMap<(NodeId, NodeId), VecDeque<MessageId>>,
}

/// The message that a record sends or delivers.
fn message_of<'a>(cx: &Cx<'a>, record: &Record) -> Option<&'a Message> {
    match &cx.history.note(record)?.event {
        EventKind::Delivered(message, _) => Some(message),
        _ => Some(cx.history.message(record)?),
    }
}

fn blocker(missing: &[MissingDependency]) -> Option<Blocker> {
    Blocker::from_counts(
        missing
            .iter()
            .map(|missing| (missing.component, missing.actual, missing.required)),
    )
}

impl Episodes {
    pub(crate) fn new(processes: usize) -> Episodes {
        Episodes {
            tracker: ItemTracker::new(processes, processes),
            latest_events: vec![None; processes],
            direct_in_transit: BTreeMap::new(),
        }
    }

    fn writer<'a>(&'a self, cx: &'a Cx<'_>) -> ItemWriter<'a> {
        ItemWriter::new(
            &self.tracker,
            cx.history.trace,
            &cx.ctx.names,
            Vocabulary::MULTICASTS,
            |record| {
                Some(name_in_sentence(
                    &message_of(cx, record)?.name(&cx.ctx.names),
                ))
            },
        )
    }

    fn observe_event(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> Option<()> {
        let (event, tracker) = (&cx.history.note(record)?.event, &mut self.tracker);
        self.latest_events[usize::from(record.node)] = Some(id);
        match event {
            EventKind::Sent => {
                tracker.create_for_group(message_of(cx, record)?.id(), id, record, log);
            }
            EventKind::SentDirect => {
                let receivers = ItemTracker::receivers(cx.history.trace, record);
                tracker.create(
                    Some(message_of(cx, record)?.id()),
                    receivers,
                    id,
                    record,
                    log,
                );
            }
            EventKind::Received(_, ArrivalResult::Held(missing)) => {
                tracker.hold(
                    tracker.item_of(record.message)?,
                    blocker(missing)?,
                    id,
                    record.node,
                );
            }
            EventKind::Delivered(message, _) => {
                // In a group of one, nothing is sent.
                let item = tracker
                    .find(message.id())
                    .unwrap_or_else(|| tracker.create_for_group(message.id(), id, record, log));
                tracker.deliver(item, id, record, log);
            }
            EventKind::Local | EventKind::Received(..) => {}
        }
        Some(())
    }

    /// Nothing is held back for a direct message, so its own step would tell its delivery too
    /// early.
    fn observe_overtaking(&mut self, cx: &Cx<'_>, record: &Record) -> Option<()> {
        let event = &cx.history.note(record)?.event;
        let link = || {
            let message = cx.history.trace.message(record.message);
            (message.from, message.to)
        };
        match event {
            EventKind::SentDirect => self
                .direct_in_transit
                .entry(link())
                .or_default()
                .push_back(record.message),
            EventKind::Received(..) => {
                let in_transit = self.direct_in_transit.get_mut(&link())?;
                let count = in_transit.partition_point(|message| *message <= record.message);
                for overtaken in in_transit
                    .drain(..count)
                    .filter(|message| *message != record.message)
                {
                    self.tracker
                        .mark_overtaken(self.tracker.item_of(overtaken)?, record.node);
                }
            }
            _ => {}
        }
        Some(())
    }

    /// Names the previous multicast if the two are concurrent, which explains different orders of
    /// delivery.
    fn concurrency_remark(&self, cx: &Cx<'_>, send: &Record) -> Option<String> {
        let message = message_of(cx, send)?;
        let item = self.tracker.find(message.id())?.checked_sub(1)?;
        let previous = message_of(cx, cx.history.trace.record(self.tracker.item(item).record))?;
        let is_unaware = |a: &Message, b: &Message| {
            b.is_multicast() && a.timestamp[usize::from(b.origin)] < b.seq()
        };
        let is_concurrent = is_unaware(message, previous) && is_unaware(previous, message);
        is_concurrent.then(|| format!(", concurrently with {}", self.writer(cx).item(item)))
    }

    /// What the oldest message in a process's buffer waits for.
    fn current_blocker(&self, cx: &Cx<'_>, node: NodeId) -> Option<Blocker> {
        let trace = cx.history.trace;
        let vector = &cx
            .history
            .note(trace.record(self.latest_events[usize::from(node)]?))?
            .after;
        let oldest = self.tracker.item(*self.tracker.held(node).first()?);
        blocker(&missing_dependencies(
            vector,
            message_of(cx, trace.record(oldest.record))?,
        ))
    }
}

impl Narrator<CausalMulticast> for Episodes {
    fn observe(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        self.tracker.observe(cx, id, record, log);
        if record.kind == RecordKind::Request {
            self.tracker.begin_request(
                ItemTracker::kind_of(cx.history.request(record)),
                id,
                record,
                log,
            );
        } else if record.kind != RecordKind::Link {
            self.observe_event(cx, id, record, log);
            if cx.ctx.setup.unordered_links {
                self.observe_overtaking(cx, record);
            }
        }
    }

    fn describe(&self, cx: &Cx<'_>, log: &EpisodeLog, episode: EpisodeId) -> Wording {
        self.writer(cx)
            .describe(log, episode, &|record| match cx.history.note(record) {
                Some(note) if record.kind != RecordKind::Local => {
                    vector_remark(" with", &note.after)
                        + &self.concurrency_remark(cx, record).unwrap_or_default()
                }
                Some(note) if note.before != note.after => {
                    ", and wrongly counts it as a multicast".into()
                }
                _ => ", which does not change its vector".into(),
            })
    }

    fn describe_repetition(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episodes: &[EpisodeId],
    ) -> Option<Wording> {
        Some(self.writer(cx).describe_repetition(log, episodes, &[]))
    }

    fn describe_effect(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        action: EpisodeId,
        has_sequel: bool,
    ) -> Option<String> {
        self.writer(cx).describe_effect(
            log,
            action,
            has_sequel,
            ItemWriter::link_effects(!cx.ctx.setup.raw_links),
        )
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        Some(self.writer(cx).item(self.tracker.item_of(message)?))
    }

    fn outcome(&self, cx: &Cx<'_>, _log: &EpisodeLog) -> String {
        self.writer(cx)
            .outcome(&|node| self.current_blocker(cx, node))
    }
}
