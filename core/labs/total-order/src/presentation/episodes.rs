//! Episodes: each multicast with its acknowledgements or its number, who holds it back, and its
//! place in the order.
//!
//! An *item* is a multicast or a plain message that the tracker follows. A *blocker* is what keeps
//! a process from delivering an item.

use super::hints::full_name;
use super::labels::multicast_name;
use crate::protocol::sequencer::SEQUENCER;
use crate::protocol::{BlockedHead, Message, Multicast, Note, Order, TotalOrder, account};
use lightcone_base::format::replace_words;
use lightcone_lab_common::episodes::{
    Blocker, Fact, FactKind, ItemIndex, ItemTracker, ItemWriter, NodeSet, Vocabulary,
    because_of_switch, group_nodes, name_in_sentence, peer_request_purpose, sentences, short_list,
};
use lightcone_lab_common::user_text::whole;
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{Clause, EpisodeId, EpisodeLog, Narrator, Wording};
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind, RequestAction};
use std::collections::{BTreeMap, BTreeSet};

type Cx<'a> = CheckContext<'a, TotalOrder>;

/// How many earlier items are searched for an equal timestamp. The limit keeps the time to narrate
/// a run linear in its length.
const COMPARED_MAX: u32 = 64;

#[derive(Clone, Default)]
pub(crate) struct Episodes {
    tracker: ItemTracker,
    /// The processes that the head of each queue waits for.
    awaited: Vec<Option<NodeSet>>,
    /// The latest receive at each process from each other one.
    last_heard: BTreeMap<(NodeId, NodeId), RecordId>,
    /// The sequencer's numbers that each process knows and has not delivered.
    numbers: BTreeMap<(NodeId, ItemIndex), u32>,
    /// The sequencer's highest number so far.
    highest_number: u32,
    /// The multicasts that get an already used number, each with the numbering record and the
    /// number.
    reused_numbers: BTreeMap<ItemIndex, (RecordId, u32)>,
    /// For each delivery that skips a lower sequence number, the number that it delivers.
    skips: BTreeMap<RecordId, u32>,
    /// Who has heard from whom about which item, until there is a `first_implied_ack`.
    heard_about: BTreeSet<(NodeId, NodeId, ItemIndex)>,
    /// The first delivery for which another message has served as an acknowledgement.
    first_implied_ack: Option<RecordId>,
}

fn control_noun(cx: &Cx<'_>) -> &'static str {
    if cx.ctx.setup.sequencer {
        "sequence number"
    } else {
        "acknowledgement"
    }
}

/// Whether a delivery waits for acknowledgements.
fn awaits_acks(cx: &Cx<'_>) -> bool {
    let setup = &cx.ctx.setup;
    !setup.sequencer && !setup.no_acks && !setup.deliver_on_receive
}

impl Episodes {
    pub(crate) fn new(processes: usize) -> Episodes {
        Episodes {
            tracker: ItemTracker::new(processes, processes),
            awaited: vec![None; processes],
            ..Episodes::default()
        }
    }

    fn writer<'a>(&'a self, cx: &'a Cx<'_>) -> ItemWriter<'a> {
        let words = Vocabulary::totally_ordered_by(control_noun(cx));
        ItemWriter::new(
            &self.tracker,
            cx.history.trace,
            &cx.ctx.names,
            words,
            |record| {
                let name = match (cx.history.note(record)?, cx.history.message(record)) {
                    (Note::Multicast { message, .. }, _) => full_name(message, &cx.ctx.names),
                    (_, Some(Message::Plain { payload, .. })) => payload.display_text(),
                    _ => return None,
                };
                Some(name_in_sentence(&whole(&name)))
            },
        )
    }

    fn multicast<'a>(&self, cx: &Cx<'a>, item: ItemIndex) -> Option<&'a Multicast> {
        let creation = cx.history.trace.record(self.tracker.item(item).record);
        match cx.history.note(creation)? {
            Note::Multicast { message, .. } => Some(message),
            _ => None,
        }
    }

    /// Passes an event to the tracker, and notes what blocks its item. The result has no meaning;
    /// it only allows early returns with `?`.
    fn observe_event(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> Option<()> {
        let node = record.node;
        let setup = &cx.ctx.setup;
        let (item, blocker) = match cx.history.note(record)? {
            Note::Multicast { message, .. } => {
                let item = self.tracker.create_for_group(message.id(), id, record, log);
                // The new timestamp exceeds all that the sender has received, so the multicast
                // waits for every other process.
                let others = self.tracker.group().without(NodeSet::of(node));
                self.awaited[usize::from(node)].get_or_insert(others);
                let needs_acks = awaits_acks(cx) && !others.is_empty();
                let blocker = if setup.sequencer {
                    self.missing_number(cx, node, item)
                } else {
                    needs_acks.then_some(Blocker::Processes(others))
                };
                (item, blocker)
            }
            Note::Plain { .. } => {
                let receivers = ItemTracker::receivers(cx.history.trace, record);
                let item = self.tracker.create(None, receivers, id, record, log);
                (item, None)
            }
            Note::Receive { head, .. } => {
                let sender = cx.history.trace.message(record.message).from;
                self.last_heard.insert((node, sender), id);
                self.awaited[usize::from(node)] = head
                    .as_ref()
                    .map(|head| head.awaited.iter().copied().collect());
                let item = self.tracker.item_of(record.message)?;
                if self.first_implied_ack.is_none() {
                    self.heard_about.insert((node, sender, item));
                }
                (item, self.blocker_in_queue(cx, item, head.as_ref()?))
            }
            note @ (Note::Queued { .. } | Note::Ordered { .. }) => {
                let item = self.tracker.item_of(record.message)?;
                if let Note::Ordered { order, .. } = note {
                    self.numbers.insert((node, item), order.number);
                }
                (item, self.missing_number(cx, node, item))
            }
            Note::Deliver {
                message, position, ..
            } => {
                let item = self.tracker.find(message.id())?;
                if let Some(number) = self.numbers.remove(&(node, item))
                    && setup.skip_gaps
                    && number > *position
                {
                    self.skips.insert(id, number);
                }
                // Any late enough message lets a delivery go ahead, not only an acknowledgement.
                for (_, &receive) in self.last_heard.range((node, 0)..(node + 1, 0)) {
                    log.cite(receive);
                }
                if self.first_implied_ack.is_none() && self.has_implied_ack(cx, record, item) {
                    self.first_implied_ack = Some(id);
                    self.heard_about.clear();
                }
                self.tracker.deliver(item, id, record, log);
                return None;
            }
            note @ (Note::Ack { .. } | Note::Numbered { .. } | Note::Local { .. }) => {
                if let Note::Numbered { order, .. } = note {
                    if order.number <= self.highest_number {
                        self.reused_numbers
                            .insert(self.tracker.find(order.id())?, (id, order.number));
                    }
                    self.highest_number = self.highest_number.max(order.number);
                }
                if let Message::Ack { origin, seq, .. }
                | Message::Order {
                    order: Order { origin, seq, .. },
                    ..
                } = *cx.history.message(record)?
                {
                    self.tracker
                        .send_control(self.tracker.find((origin, seq))?, id, record, log);
                }
                return None;
            }
        };
        self.tracker.hold(item, blocker?, id, node);
        Some(())
    }

    /// Whether a message releases a delivery although its sender has said nothing about that item.
    fn has_implied_ack(&self, cx: &Cx<'_>, delivery: &Record, item: ItemIndex) -> bool {
        let trace = cx.history.trace;
        let input = trace.record(delivery.cause);
        if !awaits_acks(cx) || input.kind != RecordKind::Receive {
            return false;
        }
        let sender = trace.message(input.message).from;
        !self.heard_about.contains(&(delivery.node, sender, item))
    }

    /// Says once in a run why a delivery does not wait for an acknowledgement.
    fn describe_implied_ack(&self, cx: &Cx<'_>, fact: &Fact) -> Option<Clause> {
        if self.first_implied_ack != Some(fact.record) {
            return None;
        }
        let trace = cx.history.trace;
        let receive = trace.record(fact.record).cause;
        let sender = trace.message(trace.record(receive).message).from;
        let text = format!(
            "At {}, a late enough timestamp from {} counts as an acknowledgement of {}.",
            cx.ctx.name(fact.node),
            cx.ctx.name(sender),
            self.writer(cx).item(fact.item)
        );
        Some(Clause::sentence(receive, text))
    }

    /// What stops a multicast in Lamport's algorithm. `None` if it sorts before the first one that
    /// is blocked.
    fn blocker_in_queue(
        &self,
        cx: &Cx<'_>,
        item: ItemIndex,
        head: &BlockedHead,
    ) -> Option<Blocker> {
        let multicast = self.multicast(cx, item)?;
        let key = |multicast: &Multicast| {
            (
                multicast.timestamp,
                (!cx.ctx.setup.no_tiebreak).then_some(multicast.origin),
            )
        };
        if multicast.id() == head.message.id() {
            Some(Blocker::Processes(head.awaited.iter().copied().collect()))
        } else if key(multicast) >= key(&head.message) {
            self.tracker.find(head.message.id()).map(Blocker::Behind)
        } else {
            None
        }
    }

    /// What stops a multicast that the sequencer orders.
    fn missing_number(&self, cx: &Cx<'_>, node: NodeId, item: ItemIndex) -> Option<Blocker> {
        if node == SEQUENCER || cx.ctx.setup.deliver_on_receive {
            return None;
        }
        let next = self.tracker.deliveries(node).len() as u32 + 1;
        match self.numbers.get(&(node, item)) {
            None => Some(Blocker::OwnNumber(SEQUENCER)),
            Some(&number) => {
                // A reused number can be lower than `next`. Only a higher one leaves a gap.
                (number > next && !cx.ctx.setup.skip_gaps).then_some(Blocker::Number(next))
            }
        }
    }

    /// Names the switch that makes a process depart from the algorithm.
    fn describe_switch(&self, cx: &Cx<'_>, fact: &Fact) -> Option<Clause> {
        let setup = &cx.ctx.setup;
        let multicast = self.multicast(cx, fact.item)?;
        let name = cx.ctx.name(fact.node);
        let is_origin = fact.node == multicast.origin;
        let mut at = fact.record;
        let (text, switch) = match fact.kind {
            FactKind::Created if setup.counter_in_memory => {
                let &(numbering, number) = self.reused_numbers.get(&fact.item)?;
                at = numbering;
                let item = self.writer(cx).item(fact.item);
                (
                    format!("The sequencer reuses number {number} for {item}"),
                    "counter in memory",
                )
            }
            FactKind::Delivered(_) if is_origin && setup.deliver_on_receive => {
                (format!("{name} does not wait"), "deliver on receive")
            }
            FactKind::Delivered(_) if is_origin && setup.no_acks && !setup.sequencer => {
                (format!("{name} does not wait"), "no acks")
            }
            FactKind::Delivered(position @ 2..) if setup.no_tiebreak && !setup.sequencer => {
                let (previous, _) = self.tracker.deliveries(fact.node)[position as usize - 2];
                let previous = self.multicast(cx, previous)?;
                if previous.timestamp != multicast.timestamp || previous.origin <= multicast.origin
                {
                    return None;
                }
                (
                    format!("{name} orders equal timestamps by arrival"),
                    "no tiebreak",
                )
            }
            FactKind::Delivered(_) => (
                format!(
                    "{name} has skipped to sequence number {}",
                    self.skips.get(&at)?
                ),
                "skip gaps",
            ),
            FactKind::Lost if setup.raw_links => ("Nothing is resent".into(), "raw links"),
            _ => return None,
        };
        Some(Clause::sentence(
            at,
            format!("{text}{}.", because_of_switch(switch)),
        ))
    }

    /// Names the rule that orders a new multicast and an earlier one with the same timestamp.
    fn describe_tie(&self, cx: &Cx<'_>, fact: &Fact) -> Option<Clause> {
        let setup = &cx.ctx.setup;
        let is_new = matches!(fact.kind, FactKind::Held(_))
            && fact.record == self.tracker.item(fact.item).record;
        if !is_new || setup.sequencer || setup.no_tiebreak {
            return None;
        }
        let new = self.multicast(cx, fact.item)?;
        let mut earlier = fact.item.saturating_sub(COMPARED_MAX)..fact.item;
        let rival = earlier.rfind(|&item| {
            self.multicast(cx, item)
                .is_some_and(|old| old.timestamp == new.timestamp)
        })?;
        let winner = if new.origin < self.multicast(cx, rival)?.origin {
            fact.item
        } else {
            rival
        };
        let writer = self.writer(cx);
        let text = format!(
            "It ties with {}, so the lower sender wins: {} comes first.",
            writer.item(rival),
            writer.item(winner)
        );
        Some(Clause::sentence(fact.record, text))
    }

    /// The balances, if the account is in use and everything is delivered.
    fn describe_balances(&self, cx: &Cx<'_>) -> Option<String> {
        let uses_account = self.tracker.deliveries(SEQUENCER).iter().any(|(item, _)| {
            self.multicast(cx, *item)
                .is_some_and(|multicast| multicast.change.is_some())
        });
        let mut items = self.tracker.items().iter();
        if !uses_account || items.any(|item| item.delivered != item.recipients) {
            return None;
        }

        // A process's final balance is in the note of its last delivery.
        let groups = group_nodes(self.tracker.group(), &|node| {
            let &(_, last_delivery) = self.tracker.deliveries(node).last()?;
            match cx.history.note(cx.history.trace.record(last_delivery))? {
                Note::Deliver { balance, .. } => Some(account::format_cents(*balance)),
                _ => None,
            }
        });
        let place = |nodes: NodeSet| {
            if groups.len() == 1 {
                "everywhere".into()
            } else {
                format!("at {}", self.writer(cx).names(nodes))
            }
        };
        Some(format!(
            "The balance started at {}, and is now {}.",
            account::format_cents(account::INITIAL_BALANCE),
            short_list(
                &mut groups
                    .iter()
                    .map(|(nodes, balance)| format!("{balance} {}", place(*nodes)))
            )
        ))
    }
}

/// What a fault means for the algorithm.
fn describe_dependence(cx: &Cx<'_>, fault: &Record) -> Option<&'static str> {
    let setup = &cx.ctx.setup;
    if setup.no_acks || setup.deliver_on_receive || setup.processes == 1 {
        return None;
    }
    match fault.kind {
        RecordKind::Crash | RecordKind::Pause => Some(match (setup.sequencer, fault.node) {
            (false, _) => {
                "Each delivery still needs a message from it with a late enough timestamp."
            }
            (true, SEQUENCER) => "No other process can number multicasts.",
            (true, _) => "It is not the sequencer, so the order does not depend on it.",
        }),
        _ => None,
    }
}

impl Narrator<TotalOrder> for Episodes {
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
            Some(Note::Local { after, .. }) => format!(", and its clock is now {after}"),
            Some(Note::Plain { .. }) => ", outside the total order".into(),
            Some(Note::Multicast { after, .. }) if !cx.ctx.setup.sequencer => {
                format!(" with timestamp {after}")
            }
            _ => String::new(),
        };
        let comments = |fact: &Fact| {
            Vec::from_iter(
                self.describe_switch(cx, fact)
                    .or(self.describe_tie(cx, fact))
                    .or(self.describe_implied_ack(cx, fact)),
            )
        };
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
        let effect = self.writer(cx).describe_effect(
            log,
            action,
            has_sequel,
            ItemWriter::link_effects(!cx.ctx.setup.raw_links),
        );
        effect.or_else(|| {
            describe_dependence(cx, cx.history.trace.record(log.episode(action).first))
                .map(String::from)
        })
    }

    fn arrival_clauses(
        &self,
        cx: &Cx<'_>,
        _log: &EpisodeLog,
        receive: RecordId,
    ) -> Option<Vec<Clause>> {
        let record = cx.history.trace.record(receive);
        let writer = self.writer(cx);
        let item = self.tracker.item_of(record.message)?;
        let is_early = !self.tracker.has_arrived(item, record.node, receive + 1);
        let (verb, rest) = match cx.history.note(record)? {
            Note::Receive { .. } if is_early => {
                ("keep", format!("it until {} arrives", writer.item(item)))
            }
            Note::Receive {
                head: Some(head), ..
            } => {
                let item = writer.item(self.tracker.find(head.message.id())?);
                let awaited = writer.names(head.awaited.iter().copied().collect());
                ("still hold", format!("{item} back, waiting for {awaited}"))
            }
            Note::Receive { head: None, .. } => ("have", "nothing left to wait for".into()),
            _ => return None,
        };
        Some(vec![Clause::new(
            receive,
            cx.ctx.name(record.node),
            verb,
            rest,
        )])
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        let name = self.writer(cx).item(self.tracker.item_of(message)?);
        Some(match cx.history.messages.at(message as usize) {
            Message::Ack { .. } | Message::Order { .. } => {
                format!("the {} of {name}", control_noun(cx))
            }
            Message::Multicast(_) | Message::Plain { .. } => name,
        })
    }

    /// A check names a multicast by its sender and its number. Replaces those names with the ones
    /// that the steps use.
    fn reword_violation(&self, cx: &Cx<'_>, explanation: &str) -> Option<String> {
        // "Why?" asks in every frame, and a long run has many multicasts.
        if !explanation.contains('#') {
            return None;
        }
        let writer = self.writer(cx);
        let mut names = Vec::new();
        for item in 0..self.tracker.items().len() as ItemIndex {
            if let Some(multicast) = self.multicast(cx, item) {
                let id = multicast_name(cx.ctx, multicast.id());
                if explanation.contains(&id) {
                    names.push((id, writer.item(item)));
                }
            }
        }
        Some(replace_words(explanation, &names))
    }

    fn request_purpose(&self, cx: &Cx<'_>, request: &RequestAction) -> Option<String> {
        Some(peer_request_purpose(&cx.ctx.names, request, "payload"))
    }

    fn outcome(&self, cx: &Cx<'_>, _log: &EpisodeLog) -> String {
        let order = self.writer(cx).outcome(&|node| {
            if cx.ctx.setup.sequencer {
                self.missing_number(cx, node, *self.tracker.held(node).first()?)
            } else {
                self.awaited[usize::from(node)].map(Blocker::Processes)
            }
        });
        sentences(&[order, self.describe_balances(cx).unwrap_or_default()])
    }
}
