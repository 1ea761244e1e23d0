//! Words the facts of one episode.

use super::tracker::sent_messages;
use super::{
    Blocker, CATCH_UP, Fact, FactKind, ItemIndex, ItemTracker, LOCAL_EVENT, MESSAGE, NodeSet,
    Route, agree, group_nodes, sentences, short_list,
};
use lightcone_base::format::capitalised;
use lightcone_protocol::episodes::{
    Episode, EpisodeId, EpisodeLog, Wording, count_in_words, loss_reason,
};
use lightcone_trace::{NodeId, Record, RecordId, Trace};
use std::collections::BTreeSet;
use std::fmt;

/// If processes differ in more ways than this, a sentence leaves out the differences.
pub(super) const GROUPS_MAX: usize = 3;

/// More items than this are only counted.
pub(super) const ITEMS_NAMED_MAX: usize = 9;

/// Later items are not compared for equal names, which would take quadratic time.
const ITEMS_COMPARED_MAX: ItemIndex = 32;

/// A lab's words.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Vocabulary {
    pub(super) item: &'static str,
    /// A plural that also covers direct messages.
    items: &'static str,
    /// The singular, the plural and the participle.
    pub(super) deliver: [&'static str; 3],
    /// The name of a control message. Only a total order has them.
    pub(super) control: Option<&'static str>,
}

impl Vocabulary {
    pub const MESSAGES: Vocabulary = Vocabulary {
        item: "message",
        items: "messages",
        deliver: ["receives", "receive", "received"],
        control: None,
    };
    pub const MULTICASTS: Vocabulary = Vocabulary {
        item: "multicast",
        items: "messages",
        deliver: ["delivers", "deliver", "delivered"],
        control: None,
    };
    pub const WRITES: Vocabulary = Vocabulary {
        item: "write",
        items: "writes",
        deliver: ["applies", "apply", "applied"],
        control: None,
    };

    pub const fn totally_ordered_by(control: &'static str) -> Vocabulary {
        Vocabulary {
            control: Some(control),
            ..Vocabulary::MULTICASTS
        }
    }

    pub(super) fn is_total_order(self) -> bool {
        self.control.is_some()
    }
}

type ItemNamer<'a> = Box<dyn Fn(&Record) -> Option<String> + 'a>;

/// Turns a tracker's facts into sentences.
pub struct ItemWriter<'a> {
    pub(super) tracker: &'a ItemTracker,
    pub(super) trace: &'a Trace,
    pub(super) words: Vocabulary,
    names: &'a [String],
    name_item: ItemNamer<'a>,
}

impl fmt::Debug for ItemWriter<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ItemWriter")
    }
}

fn nodes_with(facts: &[Fact], test: fn(FactKind) -> bool) -> NodeSet {
    facts
        .iter()
        .filter(|fact| test(fact.kind))
        .map(|fact| fact.node)
        .collect()
}

fn is_delivery(kind: FactKind) -> bool {
    matches!(kind, FactKind::Delivered(_))
}

impl<'a> ItemWriter<'a> {
    /// `name_item` gets the record that creates an item.
    pub fn new(
        tracker: &'a ItemTracker,
        trace: &'a Trace,
        names: &'a [String],
        words: Vocabulary,
        name_item: impl Fn(&Record) -> Option<String> + 'a,
    ) -> ItemWriter<'a> {
        ItemWriter {
            tracker,
            trace,
            words,
            names,
            name_item: Box::new(name_item),
        }
    }

    pub(super) fn name(&self, node: NodeId) -> &str {
        &self.names[usize::from(node)]
    }

    pub fn names(&self, nodes: NodeSet) -> String {
        let nodes: Vec<NodeId> = nodes.iter().collect();
        short_list(&mut nodes.iter().map(|&node| self.name(node).into()))
    }

    /// The start of a sentence: "P1 delivers", "P1 and P2 deliver", "All deliver".
    pub fn subject(&self, nodes: NodeSet, singular: &str, plural: &str) -> String {
        if nodes == self.tracker.group && nodes.len() > 2 {
            let has_clients = nodes.len() < self.names.len();
            return format!("All {}{plural}", if has_clients { "nodes " } else { "" });
        }
        format!(
            "{} {}",
            self.names(nodes),
            agree(nodes.len(), singular, plural)
        )
    }

    pub(super) fn deliverers(&self, nodes: NodeSet) -> String {
        self.subject(nodes, self.words.deliver[0], self.words.deliver[1])
    }

    /// An item's name, with a number if earlier ones have the same.
    pub fn item(&self, item: ItemIndex) -> String {
        let name_of = |item| {
            (self.name_item)(self.trace.record(self.tracker.item(item).record)).unwrap_or_default()
        };
        let name = name_of(item);
        let earlier = if item < ITEMS_COMPARED_MAX {
            0..item
        } else {
            0..0
        };
        match earlier.filter(|&other| name_of(other) == name).count() {
            0 => name,
            count => format!("{name} (#{})", count + 1),
        }
    }

    pub fn items(&self, items: &[ItemIndex]) -> String {
        if items.len() > ITEMS_NAMED_MAX {
            return count_in_words(items.len(), "", self.words.items);
        }
        short_list(&mut items.iter().map(|&item| self.item(item)))
    }

    /// What is awaited at a record. An item that does not exist by then has no name.
    pub fn awaited(&self, blocker: Blocker, at: RecordId) -> String {
        match blocker {
            Blocker::Processes(nodes) => self.names(nodes),
            Blocker::Behind(item) => self.item(item),
            Blocker::OwnNumber(sequencer) => format!("a number from {}", self.name(sequencer)),
            Blocker::Number(number) => format!("no. {number}"),
            Blocker::Dependencies { first, last, count } => {
                let name = |id| match self
                    .tracker
                    .find(id)
                    .filter(|&item| self.tracker.item(item).record < at)
                {
                    Some(item) => self.item(item),
                    None => format!("{}'s {} {}", self.name(id.0), self.words.item, id.1),
                };
                match count {
                    1 => name(first),
                    2 => format!("{} and {}", name(first), name(last)),
                    _ => format!(
                        "{} and {}",
                        name(first),
                        count_in_words(count as usize - 1, "", "more")
                    ),
                }
            }
        }
    }

    pub(super) fn reason(&self, blocker: Blocker, at: RecordId) -> String {
        let relation = if matches!(blocker, Blocker::Behind(_)) {
            "behind"
        } else {
            "waiting for"
        };
        format!("{relation} {}", self.awaited(blocker, at))
    }

    /// An episode in a group of peers. `remark` ends the first sentence, given the record of the
    /// send or local event.
    pub fn describe(
        &self,
        log: &EpisodeLog,
        id: EpisodeId,
        remark: &dyn Fn(&Record) -> String,
    ) -> Wording {
        let (episode, facts) = (log.episode(id), self.tracker.facts(id));
        if *episode.kind == CATCH_UP {
            return self.describe_catch_up(&facts);
        }
        let (name, noun) = (
            self.name(self.trace.record(episode.first).node),
            episode.kind.singular,
        );
        let Some(created) = facts.first() else {
            let text = if episode.end == episode.first {
                format!("{name} is asked for a {noun}, but has not acted yet.")
            } else {
                let event = if *episode.kind == LOCAL_EVENT {
                    "has a local event"
                } else {
                    "multicasts to nobody"
                };
                format!("{name} {event}{}.", remark(self.trace.record(episode.end)))
            };
            return Wording::new(capitalised(noun), text);
        };
        let (item, remark) = (
            self.item(created.item),
            remark(self.trace.record(created.record)),
        );
        let recipients = self.tracker.item(created.item).recipients;
        let (verb, opening) = if *episode.kind == MESSAGE || recipients != self.tracker.group {
            let receivers = if recipients == NodeSet::of(created.node) {
                "itself".into()
            } else {
                self.names(recipients)
            };
            (
                "Send",
                format!("{name} sends {item} to {receivers}{remark}."),
            )
        } else {
            ("Multicast", format!("{name} multicasts {item}{remark}."))
        };
        let is_unordered = *episode.kind == MESSAGE && self.words.is_total_order();
        let has_arrived = facts
            .iter()
            .any(|fact| matches!(fact.kind, FactKind::Received(_)));
        let arrival = if is_unordered && has_arrived {
            "It arrives."
        } else {
            ""
        };
        let text = sentences(&[opening, self.describe_progress(&facts), arrival.into()]);
        Wording::new(Self::heading(episode, verb, &item), text)
    }

    /// A verb, with its object if there is room.
    pub fn heading(episode: &Episode, verb: &str, object: &str) -> String {
        const CHARS_MAX: usize = 16;
        if episode.joined_to.is_none() && verb.len() + object.chars().count() < CHARS_MAX {
            format!("{verb} {object}")
        } else {
            verb.into()
        }
    }

    /// How far the item that an episode creates gets in it. The sentences call the item "it".
    pub fn describe_progress(&self, facts: &[Fact]) -> String {
        let Some(created) = facts.first() else {
            return String::new();
        };
        let (own, others): (Vec<Fact>, Vec<Fact>) =
            facts.iter().partition(|fact| fact.item == created.item);
        let repaired = nodes_with(&own, |kind| kind == FactKind::Received(Route::AntiEntropy));
        let mut texts = vec![
            self.describe_losses(&own),
            self.describe_absences(created, &own),
        ];
        texts.extend(
            (!repaired.is_empty())
                .then(|| format!("Anti-entropy brings it to {}.", self.names(repaired))),
        );
        // After a lost acknowledgement, "it" would mean that.
        let is_ambiguous = own.iter().any(|fact| fact.kind == FactKind::ControlLost);
        let object = if is_ambiguous {
            self.item(created.item)
        } else {
            "it".into()
        };
        texts.extend([
            self.describe_holds(&own, &format!("{object} back")),
            self.describe_positions(&own),
            self.describe_releases(&others),
            self.describe_redeliveries(facts),
        ]);
        sentences(&texts)
    }

    /// "P2's acknowledgement to P1", or "two acknowledgements to P1".
    pub(super) fn name_controls(&self, facts: &[&Fact]) -> Option<String> {
        let noun = self.words.control?;
        let message = self
            .trace
            .message(self.trace.record(facts.first()?.record).message);
        Some(match facts.len() {
            1 => format!(
                "{}'s {noun} to {}",
                self.name(message.from),
                self.name(message.to)
            ),
            count => count_in_words(
                count,
                noun,
                &format!(
                    "{noun}s to {}",
                    self.names(facts.iter().map(|fact| fact.node).collect())
                ),
            ),
        })
    }

    fn describe_losses(&self, facts: &[Fact]) -> String {
        let message = |fact: &Fact| self.trace.record(fact.record).message;
        let is_resent = |fact: &&Fact| {
            matches!(
                fact.kind,
                FactKind::Received(Route::Resent) | FactKind::ControlReceived(Route::Resent)
            )
        };
        let resent: BTreeSet<_> = facts.iter().filter(is_resent).map(message).collect();
        let mut by_reason: Vec<(String, Vec<&Fact>)> = Vec::new();
        for loss in facts
            .iter()
            .filter(|fact| matches!(fact.kind, FactKind::Lost | FactKind::ControlLost))
        {
            let sequel = if resent.contains(&message(loss)) {
                ", and resent"
            } else {
                ""
            };
            let reason =
                loss_reason(self.trace, self.names, self.trace.record(loss.record)) + sequel;
            match by_reason.iter_mut().find(|(known, _)| *known == reason) {
                Some((_, losses)) => losses.push(loss),
                None => by_reason.push((reason, vec![loss])),
            }
        }
        let describe = |(reason, losses): &(String, Vec<&Fact>)| {
            let (copies, controls): (Vec<&Fact>, Vec<&Fact>) =
                losses.iter().partition(|loss| loss.kind == FactKind::Lost);
            let nodes: NodeSet = copies.iter().map(|loss| loss.node).collect();
            let has_twin = |loss: &Fact| {
                facts.iter().any(|fact| {
                    fact.node == loss.node && fact.kind == FactKind::Received(Route::Direct)
                })
            };
            let subject = match copies[..] {
                [] => None,
                [loss] if has_twin(loss) => {
                    Some(format!("one of the copies for {}", self.names(nodes)))
                }
                [loss] if self.tracker.item(loss.item).recipients.len() == 1 => Some("it".into()),
                _ => Some(format!(
                    "the {} for {}",
                    agree(nodes.len(), "copy", "copies"),
                    self.names(nodes)
                )),
            };
            let others = match self.words.control {
                Some(noun)
                    if !controls.is_empty()
                        && controls.iter().all(|loss| nodes.contains(loss.node)) =>
                {
                    Some(count_in_words(controls.len(), noun, &format!("{noun}s")))
                }
                _ => self.name_controls(&controls),
            };
            let verb = agree(copies.len(), "is", "are");
            match (
                subject.map(|subject| capitalised(&subject)),
                others.unwrap_or_default(),
            ) {
                (Some(subject), _) if controls.is_empty() => {
                    format!("{subject} {verb} lost {reason}.")
                }
                (Some(subject), others) => format!("{subject} and {others} are lost {reason}."),
                (None, others) if controls.len() == 1 => format!("{others} is lost {reason}."),
                (None, others) => format!("{} are lost {reason}.", capitalised(&others)),
            }
        };
        sentences(&by_reason.iter().map(describe).collect::<Vec<_>>())
    }

    /// The copies that neither arrive nor are lost, and those that arrive although they were sent
    /// during a fault.
    fn describe_absences(&self, created: &Fact, facts: &[Fact]) -> String {
        let item = self.tracker.item(created.item);
        let Some(send) = item.send.map(|send| self.trace.record(send)) else {
            return if item.recipients.len() > 1 {
                "It has not been sent to the others.".into()
            } else {
                String::new()
            };
        };
        let settled = nodes_with(facts, |kind| {
            matches!(kind, FactKind::Lost | FactKind::Received(_))
        });
        let out_of_order = nodes_with(facts, |kind| kind == FactKind::OutOfOrder);
        let paused =
            sent_messages(send).filter(|&message| self.tracker.meets_pause(self.trace, message));
        let paused: NodeSet = paused
            .map(|message| self.trace.message(message).to)
            .collect();
        let absent = ItemTracker::receivers(self.trace, send).without(settled);
        let (paused, running) = (absent.shared_with(paused), absent.without(paused));
        let in_flight = running.without(out_of_order);
        let direct = nodes_with(facts, |kind| kind == FactKind::Received(Route::Direct));
        let waits = agree(
            item.recipients.len(),
            "It waits at",
            agree(paused.len(), "A copy waits at", "Copies wait at"),
        );
        let cases = [
            (
                direct.shared_with(item.unreachable),
                "By the time it reaches",
                ", the fault is over",
            ),
            (
                paused,
                waits,
                agree(paused.len(), ", which is paused", ", which are paused"),
            ),
            (
                running.without(in_flight),
                "On the way to",
                ", it waits behind an earlier message",
            ),
            (in_flight, "It has yet to reach", ""),
        ];
        sentences(&cases.map(|(nodes, before, after)| {
            if nodes.is_empty() {
                String::new()
            } else {
                format!("{before} {}{after}.", self.names(nodes))
            }
        }))
    }

    /// Who holds back one item. `object` follows "holds".
    fn describe_holds(&self, facts: &[Fact], object: &str) -> String {
        let is_hold = |kind| matches!(kind, FactKind::Held(_));
        let first_us = |node: NodeId, test: fn(FactKind) -> bool| {
            facts
                .iter()
                .find(|fact| fact.node == node && test(fact.kind))
                .map(|fact| self.trace.record(fact.record).at_us)
        };
        let mut holders = nodes_with(facts, is_hold);
        let stuck = holders.without(nodes_with(facts, is_delivery));
        let mut adverb = "";
        // In a total order nearly every process waits briefly, which is not worth listing.
        if self.words.is_total_order() && !stuck.is_empty() {
            holders = stuck;
        } else if self.words.is_total_order() {
            let wait_us = |node: &NodeId| {
                first_us(*node, is_delivery)?.checked_sub(first_us(*node, is_hold)?)
            };
            adverb = if holders.len() > 1 { " longest" } else { "" };
            let longest_us = holders.iter().filter_map(|node| wait_us(&node)).max();
            holders = holders
                .iter()
                .filter(|node| wait_us(node) == longest_us && longest_us > Some(0))
                .collect();
        }
        let groups = group_nodes(holders, &|node| {
            facts
                .iter()
                .rev()
                .filter(|fact| fact.node == node)
                .find_map(|fact| match fact.kind {
                    FactKind::Held(blocker @ Blocker::Dependencies { count, .. })
                        if !stuck.contains(node) =>
                    {
                        let verb = agree(count as usize, "is", "are");
                        Some(format!(
                            "until {} {verb} {}",
                            self.awaited(blocker, fact.record),
                            self.words.deliver[2]
                        ))
                    }
                    FactKind::Held(blocker) => Some(self.reason(blocker, fact.record)),
                    _ => None,
                })
        });
        let clause = format!(
            "{} {object}{adverb}",
            self.subject(holders, "holds", "hold")
        );
        match &groups[..] {
            [] => String::new(),
            [(_, reason)] if reason.starts_with("waiting") || !adverb.is_empty() => {
                format!("{clause}, {reason}.")
            }
            [(_, reason)] => format!("{clause} {reason}."),
            _ if groups.len() > GROUPS_MAX => format!("{clause}."),
            _ => {
                let reasons: Vec<String> = groups
                    .iter()
                    .map(|(nodes, reason)| format!("{} {reason}", self.names(*nodes)))
                    .collect();
                format!("{clause}: {}.", reasons.join("; "))
            }
        }
    }

    /// Who delivers one item and, in a total order, at which position.
    fn describe_positions(&self, facts: &[Fact]) -> String {
        let nodes = nodes_with(facts, is_delivery);
        let groups = group_nodes(nodes, &|node| {
            facts
                .iter()
                .filter(|fact| fact.node == node)
                .find_map(|fact| match fact.kind {
                    FactKind::Delivered(position) => Some(format!("as no. {position}")),
                    _ => None,
                })
        });
        match &groups[..] {
            [] => String::new(),
            _ if !self.words.is_total_order() => format!("{} it.", self.deliverers(nodes)),
            [(_, position)] => format!("{} it {position}.", self.deliverers(nodes)),
            [(first, position), (second, other)] => {
                format!(
                    "{} it {position}, but {} {other}.",
                    self.deliverers(*first),
                    self.names(*second)
                )
            }
            _ => format!("{} it, at different positions.", self.deliverers(nodes)),
        }
    }

    /// Groups the processes by the items of their facts of some kind.
    pub(super) fn group_by_items(
        &self,
        facts: &[Fact],
        test: &dyn Fn(FactKind) -> bool,
    ) -> Vec<(NodeSet, Vec<ItemIndex>)> {
        group_nodes(self.tracker.group, &|node| {
            let items: Vec<ItemIndex> = facts
                .iter()
                .filter(|fact| fact.node == node && test(fact.kind))
                .map(|fact| fact.item)
                .collect();
            (!items.is_empty()).then_some(items)
        })
    }

    /// "P1 delivers A; P2 and P3 deliver B".
    pub(super) fn clauses(
        &self,
        groups: &[(NodeSet, Vec<ItemIndex>)],
        singular: &str,
        plural: &str,
    ) -> String {
        if groups.len() > GROUPS_MAX {
            let nodes = groups.iter().flat_map(|(nodes, _)| nodes.iter()).collect();
            let most = groups
                .iter()
                .map(|(_, items)| items.len())
                .max()
                .unwrap_or(0);
            let count = count_in_words(most, self.words.item, &format!("{}s", self.words.item));
            let is_even = groups.iter().all(|(_, items)| items.len() == most);
            return format!(
                "{} {}{count} each",
                self.subject(nodes, singular, plural),
                if is_even { "" } else { "up to " }
            );
        }
        let clause = |(nodes, items): &(NodeSet, Vec<ItemIndex>)| {
            format!(
                "{} {}",
                self.subject(*nodes, singular, plural),
                self.items(items)
            )
        };
        groups.iter().map(clause).collect::<Vec<_>>().join("; ")
    }

    /// A sentence on who does something with which items. Empty if nobody does.
    fn tell(
        &self,
        facts: &[Fact],
        test: &dyn Fn(FactKind) -> bool,
        [singular, plural]: [&str; 2],
        ending: &str,
    ) -> String {
        let groups = self.group_by_items(facts, test);
        if groups.is_empty() {
            String::new()
        } else {
            format!("{}{ending}.", self.clauses(&groups, singular, plural))
        }
    }

    /// "A to P1, and B to P2 and P3".
    pub(super) fn places(&self, groups: &[(NodeSet, Vec<ItemIndex>)], preposition: &str) -> String {
        if groups.len() > GROUPS_MAX {
            let nodes = groups.iter().flat_map(|(nodes, _)| nodes.iter()).collect();
            return format!(
                "earlier {}s {preposition} {}",
                self.words.item,
                self.names(nodes)
            );
        }
        let place = |(nodes, items): &(NodeSet, Vec<ItemIndex>)| {
            format!("{} {preposition} {}", self.items(items), self.names(*nodes))
        };
        let places: Vec<String> = groups.iter().map(place).collect();
        match places.split_last() {
            Some((last, others)) if !others.is_empty() => {
                format!("{}, and {last}", others.join(", "))
            }
            _ => places.concat(),
        }
    }

    fn describe_releases(&self, facts: &[Fact]) -> String {
        let groups = self.group_by_items(facts, &is_delivery);
        if groups.is_empty() {
            String::new()
        } else {
            format!("It also releases {}.", self.places(&groups, "at"))
        }
    }

    fn describe_redeliveries(&self, facts: &[Fact]) -> String {
        self.tell(
            facts,
            &|kind| kind == FactKind::Redelivered,
            [self.words.deliver[0], self.words.deliver[1]],
            " again",
        )
    }

    /// The items that have waited or been slow, unless the deliveries say as much. Otherwise, such
    /// control messages.
    fn describe_late_arrivals(
        &self,
        facts: &[Fact],
        deliveries: &[(NodeSet, Vec<ItemIndex>)],
    ) -> String {
        let is_arrival = |kind| matches!(kind, FactKind::Received(Route::Waited | Route::Late));
        let arrivals = self.group_by_items(facts, &is_arrival);
        let controls: Vec<&Fact> = facts
            .iter()
            .filter(|fact| matches!(fact.kind, FactKind::ControlReceived(_)))
            .collect();
        match (&arrivals[..], self.name_controls(&controls)) {
            ([], Some(subject)) => {
                // A single message starts with its sender's name.
                let subject = if controls.len() == 1 {
                    subject
                } else {
                    capitalised(&subject)
                };
                format!(
                    "{subject} now {} through.",
                    agree(controls.len(), "gets", "get")
                )
            }
            ([], None) => self.tell(
                facts,
                &|kind| kind == FactKind::Duplicate,
                ["receives", "receive"],
                " again",
            ),
            _ if arrivals == deliveries => String::new(),
            _ => self.tell(facts, &is_arrival, ["now receives", "now receive"], ""),
        }
    }

    /// What arrives late, and what that releases.
    pub fn describe_catch_up(&self, facts: &[Fact]) -> Wording {
        let (mut heading, mut texts) = ("Backlog", Vec::new());
        let ([singular, plural, _], deliveries) =
            (self.words.deliver, self.group_by_items(facts, &is_delivery));
        let mut releases = self.tell(facts, &is_delivery, [singular, plural], "");
        for (route, title, means) in [
            (Route::Resent, "Resend", "Retransmission"),
            (Route::AntiEntropy, "Repair", "Anti-entropy"),
        ] {
            let groups = self.group_by_items(facts, &|kind| kind == FactKind::Received(route));
            let gets_item = |node| groups.iter().any(|(nodes, _)| nodes.contains(node));
            let controls: Vec<&Fact> = facts
                .iter()
                .filter(|fact| {
                    fact.kind == FactKind::ControlReceived(route) && !gets_item(fact.node)
                })
                .collect();
            let mut brought = match (self.name_controls(&controls), self.places(&groups, "to")) {
                (None, _) if groups.is_empty() => continue,
                (None, items) => items,
                (Some(controls), _) if groups.is_empty() => controls,
                (Some(controls), items) => format!("{controls}, as well as {items}"),
            };
            if let [(nodes, items)] = &groups[..]
                && groups == deliveries
            {
                brought += &format!(
                    ", which {} {}",
                    agree(nodes.len(), singular, plural),
                    agree(items.len(), "it", "them")
                );
                releases.clear();
            }
            heading = title;
            texts.push(format!("{means} brings {brought}."));
        }
        let is_late = |kind| {
            matches!(
                kind,
                FactKind::Received(Route::Late) | FactKind::ControlReceived(Route::Late)
            )
        };
        if texts.is_empty() && facts.iter().any(|fact| is_late(fact.kind)) {
            heading = "Arrival";
        }
        if texts.is_empty() {
            texts.push(self.describe_late_arrivals(facts, &deliveries));
        }
        texts.extend([
            self.describe_losses(facts),
            releases,
            self.describe_redeliveries(facts),
        ]);
        let delivered: BTreeSet<_> = facts
            .iter()
            .filter(|fact| is_delivery(fact.kind))
            .map(|fact| (fact.node, fact.item))
            .collect();
        let is_stuck = |fact: &&Fact| {
            matches!(fact.kind, FactKind::Held(_)) && !delivered.contains(&(fact.node, fact.item))
        };
        if let Some(item) = facts.iter().filter(is_stuck).map(|fact| fact.item).min() {
            let holds: Vec<Fact> = facts
                .iter()
                .filter(is_stuck)
                .filter(|fact| fact.item == item)
                .copied()
                .collect();
            texts.push(self.describe_holds(&holds, &format!("back {}", self.item(item))));
        }
        match sentences(&texts) {
            text if text.is_empty() => Wording::new(
                heading,
                format!(
                    "Overdue messages are handled, but nothing new is {}.",
                    self.words.deliver[2]
                ),
            ),
            text => Wording::new(heading, text),
        }
    }
}
