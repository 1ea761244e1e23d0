//! Episodes: each local event, and each message with what its receivers learn.

use crate::protocol::{ClockChange, VectorClocks};
use lightcone_base::clock::format_vector;
use lightcone_base::format::capitalised;
use lightcone_lab_common::episodes::{
    CATCH_UP, Fact, FactKind, ItemIndex, ItemTracker, ItemWriter, NodeSet, Vocabulary, agree,
    name_in_sentence, sentences, short_list, vector_remark,
};
use lightcone_lab_common::labels::shorten_message;
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{
    EpisodeId, EpisodeLog, Narrator, Wording, count_in_words, join_with_and,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{MessageId, NONE, NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;

type Cx<'a> = CheckContext<'a, VectorClocks>;

/// A sentence gives at most this many clocks.
const CLOCKS_TOLD_MAX: usize = 4;
const NEW_CLOCK: &str = ", and its clock is now";

#[derive(Clone)]
pub(crate) struct Episodes {
    tracker: ItemTracker,
    /// The events of each process.
    events: Vec<Vec<RecordId>>,
    /// The newest message that has arrived on each link.
    newest: Vec<ItemIndex>,
    /// For the `receive` of an overtaken message, the one that overtook it.
    overtakers: BTreeMap<RecordId, ItemIndex>,
    message_count: MessageId,
}

impl Episodes {
    pub(crate) fn new(processes: usize) -> Episodes {
        Episodes {
            tracker: ItemTracker::new(processes, processes),
            events: vec![Vec::new(); processes],
            newest: vec![0; processes * processes],
            overtakers: BTreeMap::new(),
            message_count: 0,
        }
    }

    fn writer<'a>(&'a self, cx: &'a Cx<'_>) -> ItemWriter<'a> {
        ItemWriter::new(
            &self.tracker,
            cx.history.trace,
            &cx.ctx.names,
            Vocabulary::MESSAGES,
            |send| {
                Some(name_in_sentence(&shorten_message(
                    &cx.history.message(send)?.payload.display_text(),
                )))
            },
        )
    }

    /// A process's clock after a record.
    fn clock<'a>(&self, cx: &Cx<'a>, node: NodeId, at: RecordId) -> &'a [u32] {
        let events = &self.events[usize::from(node)];
        let latest = events[..events.partition_point(|&event| event <= at)].last();
        let change = latest.and_then(|&event| cx.history.note(cx.history.trace.record(event)));
        change.map_or(&cx.ctx.setup.clocks[usize::from(node)], |change| {
            &change.after
        })
    }

    /// What the receivers of one message learn.
    fn describe_arrivals(&self, cx: &Cx<'_>, facts: &[Fact]) -> String {
        let (writer, clock) = (self.writer(cx), |fact: &Fact| {
            self.clock(cx, fact.node, fact.record)
        });
        let arrivals: Vec<&Fact> = facts
            .iter()
            .filter(|fact| matches!(fact.kind, FactKind::Received(_)))
            .collect();
        let overtaken = arrivals.iter().find_map(|fact| {
            let overtaker = writer.item(*self.overtakers.get(&fact.record)?);
            Some(format!(
                "On the way to {}, {overtaker} overtakes it.",
                cx.ctx.name(fact.node)
            ))
        });
        let overtaken = overtaken.or_else(|| {
            arrivals
                .iter()
                .find_map(|fact| self.describe_crossing(cx, fact))
        });
        let learned = match arrivals[..] {
            [] => String::new(),
            [fact] => format!(
                "{} learns {}{}.",
                cx.ctx.name(fact.node),
                describe_news(cx, fact),
                vector_remark(NEW_CLOCK, clock(fact))
            ),
            _ if cx.ctx.processes() > CLOCKS_TOLD_MAX + 1 => {
                format!(
                    "It reaches {}.",
                    writer.names(arrivals.iter().map(|fact| fact.node).collect())
                )
            }
            _ => {
                let clocks = arrivals.iter().map(|fact| {
                    format!(
                        "{} at {}",
                        format_vector(clock(fact)),
                        cx.ctx.name(fact.node)
                    )
                });
                format!("On arrival, the clocks become {}.", join_with_and(clocks))
            }
        };
        let again: NodeSet = facts
            .iter()
            .filter(|fact| fact.kind == FactKind::Duplicate)
            .map(|fact| fact.node)
            .collect();
        let again = (!again.is_empty())
            .then(|| format!("A duplicate tells {} nothing new.", writer.names(again)));
        sentences(&[
            overtaken.unwrap_or_default(),
            learned,
            again.unwrap_or_default(),
        ])
    }

    /// Names the event of a later step that precedes an arrival. Otherwise the receiver's clock
    /// would seem to go back.
    fn describe_crossing(&self, cx: &Cx<'_>, arrival: &Fact) -> Option<String> {
        let (events, sent) = (
            &self.events[usize::from(arrival.node)],
            self.tracker.item(arrival.item).record,
        );
        let earlier = events[..events.partition_point(|&event| event < arrival.record)]
            .iter()
            .rev();
        let event = earlier
            .take_while(|&&event| event > sent)
            .find_map(|&event| {
                let record = cx.history.trace.record(event);
                let Some(item) = self.tracker.item_of(record.message) else {
                    return Some("has a local event".into());
                };
                let verb = if record.kind == RecordKind::Send {
                    "sends"
                } else {
                    "receives"
                };
                (item > arrival.item).then(|| format!("{verb} {}", self.writer(cx).item(item)))
            })?;
        Some(format!(
            "It arrives after {} {event}.",
            cx.ctx.name(arrival.node)
        ))
    }

    /// The messages that have waited for a process, or been rescheduled.
    fn describe_catch_up(&self, cx: &Cx<'_>, facts: &[Fact]) -> Wording {
        let writer = self.writer(cx);
        let describe = |node: NodeId| {
            let arrivals = facts.iter().filter(|fact| fact.node == node);
            let clock = self.clock(cx, node, arrivals.clone().next_back()?.record);
            let name = |fact: &Fact| match self.overtakers.get(&fact.record) {
                _ if fact.kind == FactKind::Duplicate => {
                    format!("{} again", writer.item(fact.item))
                }
                Some(&other) => format!(
                    "{} (overtaken by {})",
                    writer.item(fact.item),
                    writer.item(other)
                ),
                None => writer.item(fact.item),
            };
            let items = short_list(&mut arrivals.collect::<Vec<_>>().into_iter().map(name));
            Some(format!(
                "{} receives {items}{}.",
                cx.ctx.name(node),
                vector_remark(NEW_CLOCK, clock)
            ))
        };
        Wording::new(
            "Arrival",
            sentences(
                &self
                    .tracker
                    .group()
                    .iter()
                    .filter_map(describe)
                    .collect::<Vec<_>>(),
            ),
        )
    }

    fn describe_totals(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        let (sent, writer) = (self.message_count as usize, self.writer(cx));
        let received: usize = self
            .tracker
            .items()
            .iter()
            .map(|item| item.received.len())
            .sum();
        let mut text = match sent {
            0 => "No message has been sent".into(),
            1 => format!(
                "The message has {}arrived",
                if received == 0 { "not " } else { "" }
            ),
            2 if received == sent => "Both messages have arrived".into(),
            _ if received == sent => {
                format!("All {} have arrived", count_in_words(sent, "", "messages"))
            }
            _ if received == 0 => "No message has arrived".into(),
            _ => format!(
                "{} {} {} arrived",
                capitalised(&count_in_words(received, "of", "of")),
                count_in_words(sent, "", "messages"),
                agree(received, "has", "have")
            ),
        };
        let lost: Vec<MessageId> = (0..self.message_count)
            .filter(|&message| self.tracker.is_lost(message))
            .collect();
        let name = |&message: &MessageId| {
            let item = self
                .tracker
                .item_of(message)
                .map(|item| writer.item(item))
                .unwrap_or_default();
            format!(
                "{item} to {}",
                cx.ctx.name(cx.history.trace.message(message).to)
            )
        };
        if !lost.is_empty() {
            text += &format!(
                "; {} {} lost",
                short_list(&mut lost.iter().map(name)),
                agree(lost.len(), "was", "were")
            );
        }
        let is_waiting = |&message: &MessageId| {
            let to = cx.history.trace.message(message).to;
            log.faults().status(to) == Status::Paused
                && !self.tracker.is_lost(message)
                && self
                    .tracker
                    .item_of(message)
                    .is_some_and(|item| !self.tracker.item(item).received.contains(to))
        };
        let waiting = (0..self.message_count).filter(is_waiting).count();
        let in_flight = sent.saturating_sub(received + lost.len() + waiting);
        for (count, state) in [
            (waiting, "waiting for a paused process"),
            (in_flight, "still on the way"),
        ] {
            if count > 0 {
                text += &format!("; {} {state}", count_in_words(count, "is", "are"));
            }
        }
        text + "."
    }
}

/// "of two events at P1 and one at P3", or "nothing new".
fn describe_news(cx: &Cx<'_>, arrival: &Fact) -> String {
    let change = cx.history.note(cx.history.trace.record(arrival.record));
    let gains = change
        .into_iter()
        .flat_map(|ClockChange { before, after }| after.iter().zip(before.iter()));
    let gains = (0..).zip(gains.map(|(after, before)| (after - before) as usize));
    let gains: Vec<(NodeId, usize)> = gains
        .filter(|&(node, gain)| node != arrival.node && gain > 0)
        .collect();
    let describe = |(index, &(node, gain)): (usize, &(NodeId, usize))| {
        let count = if index == 0 {
            count_in_words(gain, "new event at", "new events at")
        } else {
            count_in_words(gain, "at", "at")
        };
        format!("{count} {}", cx.ctx.name(node))
    };
    match gains.len() {
        0 => "nothing new".into(),
        1 | 2 => format!(
            "of {}",
            join_with_and(gains.iter().enumerate().map(describe))
        ),
        count => format!("of events at {}", count_in_words(count, "", "processes")),
    }
}

impl Narrator<VectorClocks> for Episodes {
    fn observe(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        let (trace, node) = (cx.history.trace, usize::from(record.node));
        self.tracker.observe(cx, id, record, log);
        match record.kind {
            RecordKind::Request => {
                self.tracker.begin_request(
                    ItemTracker::kind_of(cx.history.request(record)),
                    id,
                    record,
                    log,
                );
            }
            RecordKind::Send => {
                self.tracker
                    .create(None, ItemTracker::receivers(trace, record), id, record, log);
                self.message_count += u32::from(record.count);
            }
            RecordKind::Receive if let Some(item) = self.tracker.item_of(record.message) => {
                let newest = &mut self.newest
                    [usize::from(trace.message(record.message).from) * self.events.len() + node];
                self.overtakers
                    .extend((*newest > item).then_some((id, *newest)));
                *newest = item.max(*newest);
            }
            _ => {}
        }
        if record.kind.ticks() {
            self.events[node].push(id);
        }
    }

    fn describe(&self, cx: &Cx<'_>, log: &EpisodeLog, episode: EpisodeId) -> Wording {
        let facts = self.tracker.facts(episode);
        if *log.episode(episode).kind == CATCH_UP {
            return self.describe_catch_up(cx, &facts);
        }
        let start = self.writer(cx).describe(log, episode, &|record| {
            let words = if record.kind == RecordKind::Send {
                " with"
            } else {
                NEW_CLOCK
            };
            cx.history
                .note(record)
                .map(|change| vector_remark(words, &change.after))
                .unwrap_or_default()
        });
        Wording::new(
            start.heading,
            sentences(&[start.text, self.describe_arrivals(cx, &facts)]),
        )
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
        let id = log.episode(action).first;
        let record = cx.history.trace.record(id);
        match record.kind {
            RecordKind::Restart => Some(format!(
                "It reads its clock{} from disk.",
                vector_remark("", self.clock(cx, record.node, id))
            )),
            RecordKind::Resume if !has_sequel => Some("No message is waiting for it.".into()),
            RecordKind::Heal => Some("New messages get across, but nothing is resent.".into()),
            _ => self.writer(cx).describe_effect(
                log,
                action,
                has_sequel,
                ItemWriter::link_effects(false),
            ),
        }
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        Some(self.writer(cx).item(self.tracker.item_of(message)?))
    }

    fn outcome(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        let (totals, group) = (self.describe_totals(cx, log), self.tracker.group());
        if group.len() > CLOCKS_TOLD_MAX {
            return totals;
        }
        let clocks = group.iter().map(|node| {
            format!(
                "{} at {}",
                format_vector(self.clock(cx, node, NONE)),
                cx.ctx.name(node)
            )
        });
        format!(
            "{totals} The {} {}.",
            agree(group.len(), "clock is", "clocks are"),
            join_with_and(clocks)
        )
    }
}
