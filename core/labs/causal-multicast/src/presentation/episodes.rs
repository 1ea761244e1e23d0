//! Episodes: each message, where it is held back and for what.

#[cfg(test)]
mod tests;

use super::labels::short_label;
use crate::protocol::{
    ArrivalResult, CausalMulticast, EventKind, Message, MissingDependency, missing_dependencies,
};
use lightcone_lab_common::delivery_log::LoggedItem;
use lightcone_lab_common::episodes::{
    Blocker, Fact, FactKind, ItemTracker, ItemWriter, Vocabulary, because_of_switch,
    name_in_sentence, peer_request_purpose, sentences, short_list, vector_remark,
};
use lightcone_lab_common::user_text::{restore_texts, whole};
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{Clause, EpisodeId, EpisodeLog, Narrator, Wording};
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind, RequestAction};

type Cx<'a> = CheckContext<'a, CausalMulticast>;

/// How many earlier items are searched for concurrent multicasts. The limit keeps the time to
/// narrate a run linear in its length.
const COMPARED_MAX: u32 = 64;

#[derive(Clone)]
pub(crate) struct Episodes {
    tracker: ItemTracker,
    /// Each process's latest record with a note, which has its vector.
    latest_events: Vec<Option<RecordId>>,
}

/// The message that a record sends or delivers.
fn message_of<'a>(cx: &Cx<'a>, record: &Record) -> Option<&'a Message> {
    match &cx.history.note(record)?.event {
        EventKind::Delivered(message, _) => Some(message),
        _ => Some(cx.history.message(record)?),
    }
}

fn whole_text(message: &Message) -> String {
    whole(&message.payload.display_text())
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
        }
    }

    fn writer<'a>(&'a self, cx: &'a Cx<'_>) -> ItemWriter<'a> {
        ItemWriter::new(
            &self.tracker,
            cx.history.trace,
            &cx.ctx.names,
            Vocabulary::MULTICASTS,
            |record| Some(name_in_sentence(&whole_text(message_of(cx, record)?))),
        )
    }

    /// Passes an event to the tracker. The result has no meaning; it only allows early returns with
    /// `?`.
    fn observe_event(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> Option<()> {
        let event = &cx.history.note(record)?.event;
        let tracker = &mut self.tracker;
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
                // In a group of one, nothing is sent, so the delivery has to create the item.
                let item = tracker
                    .find(message.id())
                    .unwrap_or_else(|| tracker.create_for_group(message.id(), id, record, log));
                tracker.deliver(item, id, record, log);
            }
            EventKind::Local | EventKind::Received(..) => {}
        }
        Some(())
    }

    /// What a process does differently because of a switch.
    fn describe_switch(&self, cx: &Cx<'_>, fact: &Fact) -> Option<Clause> {
        let setup = &cx.ctx.setup;
        let name = cx.ctx.name(fact.node);
        let record = cx.history.trace.record(fact.record);
        let (text, switch) = match fact.kind {
            FactKind::Duplicate if !setup.no_buffer => {
                return Some(Clause::new(fact.record, name, "discard", "the duplicate"));
            }
            FactKind::Delivered(_) if setup.no_buffer => {
                let message =
                    message_of(cx, record).filter(|message| message.origin != fact.node)?;
                let missing = missing_dependencies(&cx.history.note(record)?.before, message);
                let awaited = self.writer(cx).awaited(blocker(&missing)?, fact.record);
                (format!("{name} does not wait for {awaited}"), "no buffer")
            }
            FactKind::Received(_) if setup.tick_on_receive => {
                let item = self.writer(cx).item(fact.item);
                (
                    format!("{name} counts receiving {item} as a multicast"),
                    "tick on receive",
                )
            }
            FactKind::Redelivered if setup.deliver_before_disk => (
                "The first delivery was not on disk".into(),
                "deliver before disk",
            ),
            FactKind::Lost if setup.raw_links => ("Nothing is resent".into(), "raw links"),
            _ => return None,
        };
        Some(Clause::sentence(
            fact.record,
            format!("{text}{}.", because_of_switch(switch)),
        ))
    }

    /// Names the earlier multicasts that are concurrent with this one, which explains different
    /// orders of delivery.
    fn concurrency_remark(&self, cx: &Cx<'_>, send: &Record) -> Option<String> {
        let message = message_of(cx, send)?;
        let item = self.tracker.find(message.id())?;
        // Whether `b` is a multicast that the timestamp of `a` does not cover.
        let is_unaware = |a: &Message, b: &Message| {
            b.is_multicast() && a.timestamp[usize::from(b.origin)] < b.seq()
        };
        let mut concurrent = Vec::from_iter(item.saturating_sub(COMPARED_MAX)..item);
        concurrent.retain(|&earlier| {
            let record = cx.history.trace.record(self.tracker.item(earlier).record);
            message_of(cx, record)
                .is_some_and(|earlier| is_unaware(message, earlier) && is_unaware(earlier, message))
        });
        if concurrent.is_empty() {
            return None;
        }
        let writer = self.writer(cx);
        let names = short_list(&mut concurrent.into_iter().map(|item| writer.item(item)));
        Some(format!(", concurrently with {names}"))
    }

    /// What the oldest message in a process's buffer waits for.
    fn current_blocker(&self, cx: &Cx<'_>, node: NodeId) -> Option<Blocker> {
        let trace = cx.history.trace;
        let latest_event = trace.record(self.latest_events[usize::from(node)]?);
        let vector = &cx.history.note(latest_event)?.after;
        let oldest = self.tracker.item(*self.tracker.held(node).first()?);
        let message = message_of(cx, trace.record(oldest.record))?;
        blocker(&missing_dependencies(vector, message))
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
        }
    }

    fn describe(&self, cx: &Cx<'_>, log: &EpisodeLog, episode: EpisodeId) -> Wording {
        let remark = |record: &Record| match cx.history.note(record) {
            Some(note) if record.kind != RecordKind::Local => {
                vector_remark(" with", &note.after)
                    + &self.concurrency_remark(cx, record).unwrap_or_default()
            }
            Some(note) if note.before != note.after => {
                " and counts it as a multicast".to_owned() + &because_of_switch("tick on local")
            }
            _ => ", which does not change its vector".into(),
        };
        let comments = |fact: &Fact| Vec::from_iter(self.describe_switch(cx, fact));
        self.writer(cx)
            .describe_with(log, episode, &remark, &comments)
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

    fn reword_violation(&self, cx: &Cx<'_>, explanation: &str) -> Option<String> {
        let items = self.tracker.items().iter();
        let messages =
            items.filter_map(|item| message_of(cx, cx.history.trace.record(item.record)));
        let texts = messages.map(|message| (short_label(message), whole_text(message)));
        Some(restore_texts(explanation, texts))
    }

    fn request_purpose(&self, cx: &Cx<'_>, request: &RequestAction) -> Option<String> {
        Some(peer_request_purpose(&cx.ctx.names, request, "payload"))
    }

    fn outcome(&self, cx: &Cx<'_>, _log: &EpisodeLog) -> String {
        let blocker = |node| self.current_blocker(cx, node);
        let mut texts = vec![self.writer(cx).outcome(&blocker)];
        let overlooks_message =
            |node| !self.tracker.held(node).is_empty() && blocker(node).is_none();
        if cx.ctx.setup.single_pass && self.tracker.group().iter().any(overlooks_message) {
            let reason = because_of_switch("single pass");
            texts.push(format!("A deliverable message stays in a buffer{reason}."));
        }
        sentences(&texts)
    }
}
