//! Closes rounds of messages into bars, where a bar is true.
//!
//! A *round* is a connected series of messages of one episode that nothing interrupts: no fault of
//! those who take part, no silence, and no foreign message. Its bar stands after all its causes and
//! before all its effects.

use super::told::{Form, Told};
use super::{Bar, StepDetail};
use crate::index::SubjectId;
use crate::index::causes::{send_of, trigger_of};
use crate::index::message_kinds::label_wordings;
use lightcone_base::sort::{set_of, sort_by_key};
use lightcone_engine::story::handler_of;
use lightcone_protocol::episodes::{Episode, EpisodeId};
use lightcone_trace::hints::Hue;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

/// A pause of this many message delays interrupts a round.
const SILENCE_DELAYS: f64 = 5.0;
/// A message may continue any of this many latest rounds.
const OPEN_ROUNDS_MAX: usize = 3;

/// Fewer messages are as clear as arrows, in a step with this detail.
fn messages_min(detail: Option<StepDetail>) -> usize {
    match detail {
        Some(StepDetail::Arrows) => 5,
        _ => 3,
    }
}

/// The messages of an episode, by their receives and in the order of their sends.
struct Round {
    /// `None` for background traffic.
    episode: Option<EpisodeId>,
    receives: Vec<RecordId>,
    /// The processes that its messages connect.
    members: BTreeSet<NodeId>,
    last_receive: RecordId,
    /// The first effect that may depend on one of them, other than further messages of the episode.
    first_effect: RecordId,
}

/// All that is drawn or told, by process and record. A send is listed with each of its ends, and any
/// other record with itself.
struct Effects(BTreeSet<(NodeId, RecordId, RecordId)>);

impl Effects {
    fn of(told: &Told<'_>) -> Effects {
        let Told { trace, index, .. } = *told;
        let events = told.events.iter().filter(|&&id| told.has_own_mark(id));
        let unreceived = told.unreceived.iter().map(|&id| trace.message(id).send);
        let records = events.chain(&index.band_effects).copied().chain(unreceived);
        let sends = told.ends.keys().map(|&end| (send_of(trace, end), end));
        let all = records.map(|id| (id, id)).chain(sends);
        Effects(
            all.map(|(id, end)| (trace.record(id).node, id, end))
                .collect(),
        )
    }

    /// The first record that follows a receive at its process, and so may depend on it. The sends
    /// of `is_inner` ends do not count.
    fn first_after(
        &self,
        node: NodeId,
        receive: RecordId,
        is_inner: impl Fn(RecordId) -> bool,
    ) -> RecordId {
        let mut later = self.0.range((node, receive, 0)..(node + 1, 0, 0));
        let first = later.find(|&&(_, id, end)| id == end || !is_inner(end));
        first.map_or(RecordId::MAX, |&(_, id, _)| id)
    }
}

impl<'a> Told<'a> {
    /// Removes the messages that bars can stand for, and returns those bars.
    pub(super) fn close_rounds(&mut self) -> BTreeMap<RecordId, Bar> {
        let effects = Effects::of(self);
        // A reader would take a bar and an arrow for different kinds of message. So a kind that has
        // to be an arrow once is always one, and the rounds are found again without it.
        let closable = loop {
            let placed = |round: Round| Some((self.place_of_bar(&round, &effects)?, round));
            let closable = Vec::from_iter(self.rounds(&effects).into_iter().filter_map(placed));
            let arrows = self.kinds_of_arrows(&closable);
            let closed = set_of(closable.iter().flat_map(|(_, round)| self.kinds_of(round)));
            if closed.is_disjoint(&arrows) {
                break closable;
            }
            let Told { run, trace, .. } = *self;
            for (&end, form) in &mut self.ends {
                if arrows.contains(run.message_kind(trace.record(end).message)) {
                    *form = Form::Arrow;
                }
            }
        };

        let mut bars = BTreeMap::new();
        for (place, round) in closable {
            bars.insert(place, self.bar(&round));
            self.remove(&round);
        }
        bars
    }

    fn kinds_of(&self, round: &Round) -> impl Iterator<Item = &'static str> {
        let kind = |&receive: &RecordId| self.run.message_kind(self.trace.record(receive).message);
        round.receives.iter().map(kind)
    }

    /// The kinds of the messages that arrive outside these rounds, or in none that is worth a bar.
    fn kinds_of_arrows(&self, rounds: &[(RecordId, Round)]) -> BTreeSet<&'static str> {
        let receives = rounds.iter().flat_map(|(_, round)| &round.receives);
        let closed = set_of(receives.flat_map(|&receive| self.ends_closed_with(receive)));
        let is_arrow = |&&end: &&RecordId| {
            self.trace.record(end).kind == RecordKind::Receive && !closed.contains(&end)
        };
        let arrows = self.ends.keys().filter(is_arrow);
        let delayed = self.index.delayed().iter().map(|&(message, _)| message);
        let messages = arrows.map(|&end| self.trace.record(end).message);
        let mut kinds = set_of(messages.chain(delayed).map(|id| self.run.message_kind(id)));

        let rounds = || rounds.iter().map(|(_, round)| round);
        let worthy = rounds().filter(|round| self.is_worth_bar(round));
        let worthy = set_of(worthy.flat_map(|round| self.kinds_of(round)));
        let all = rounds().flat_map(|round| self.kinds_of(round));
        kinds.extend(all.filter(|kind| !worthy.contains(kind)));
        kinds
    }

    /// A receive, and the ends of its multicast on which nothing depends.
    fn ends_closed_with(&self, receive: RecordId) -> Vec<RecordId> {
        let copies = self.copies_of(send_of(self.trace, receive));
        let idle = copies.filter(|copy| self.ends.get(copy) == Some(&Form::Copy));
        idle.chain([receive]).collect()
    }

    fn is_worth_bar(&self, round: &Round) -> bool {
        let is_preliminary = round.receives.iter().all(|&id| self.is_preliminary(id));
        let detail = self
            .detail_at(round.last_receive)
            .filter(|_| !is_preliminary);
        round.receives.len() >= messages_min(detail)
    }

    /// Whether there is a silence between two records of a process's peers, or a fault among them.
    fn is_interrupted(&self, from: RecordId, to: RecordId) -> bool {
        let changes = self.index.changes();
        let changes_before = |id| changes.partition_point(|&change| change < id);
        let roles = [from, to].map(|id| self.run.role(self.trace.record(id).node));
        let is_among_peers = |&change: &RecordId| {
            let node = self.trace.record(change).node_id();
            node.is_none_or(|node| roles.contains(&self.run.role(node)))
        };
        let [from_us, to_us] = [from, to].map(|id| self.trace.record(id).at_us);
        (to_us - from_us) as f64 > SILENCE_DELAYS * self.index.story_unit()
            || changes[changes_before(from)..changes_before(to)]
                .iter()
                .any(is_among_peers)
    }

    /// Whether a bar may stand for a message. What a client and a server say to each other stays
    /// an arrow.
    fn may_close(&self, end: RecordId) -> bool {
        let message = self.trace.message(self.trace.record(end).message);
        let is_among_peers = self.run.role(message.from) == self.run.role(message.to);
        self.ends.get(&end).is_some_and(|&form| form != Form::Arrow)
            && is_among_peers
            && !self.is_interrupted(message.send, end)
    }

    /// A message that its lab has put in no episode belongs to that of the message which it answers.
    fn episode_of(&self, end: RecordId) -> Option<EpisodeId> {
        let log = &self.plan.story.log;
        log.owner(end)
            .or_else(|| log.owner(trigger_of(self.trace, send_of(self.trace, end))?))
    }

    fn rounds(&self, effects: &Effects) -> Vec<Round> {
        let mut closable = BTreeSet::new();
        for &end in self.ends.keys().filter(|&&end| self.may_close(end)) {
            closable.insert((self.episode_of(end), send_of(self.trace, end), end));
        }

        let mut rounds: Vec<Round> = Vec::new();
        for (episode, send, receive) in closable {
            let ends = [send, receive].map(|id| self.trace.record(id).node);
            let continues = |round: &Round| {
                let is_in_time = |trigger: RecordId| {
                    trigger < round.first_effect || round.receives.contains(&trigger)
                };
                round.episode == episode
                    && ends.iter().any(|node| round.members.contains(node))
                    && trigger_of(self.trace, send).is_none_or(is_in_time)
                    && !self.is_interrupted(round.last_receive.min(send), send)
            };
            // The two sides of a partition may each have a round of the same episode.
            let recent = rounds.len().saturating_sub(OPEN_ROUNDS_MAX);
            let mut round = match rounds[recent..].iter().rposition(continues) {
                Some(position) => rounds.remove(recent + position),
                None => Round {
                    episode,
                    receives: Vec::new(),
                    members: BTreeSet::new(),
                    last_receive: receive,
                    first_effect: RecordId::MAX,
                },
            };
            round.members.extend(ends);
            round.receives.push(receive);
            round.last_receive = round.last_receive.max(receive);
            let is_inner = |end| self.episode_of(end) == episode && self.may_close(end);
            let effect = effects.first_after(self.trace.record(receive).node, receive, is_inner);
            round.first_effect = round.first_effect.min(effect);
            rounds.push(round);
        }
        rounds
    }

    /// The record at which a round's bar stands. `None` if no place is true.
    fn place_of_bar(&self, round: &Round, effects: &Effects) -> Option<RecordId> {
        let receives = set_of(round.receives.iter().copied());

        let effect_of = |&receive: &RecordId| {
            let node = self.trace.record(receive).node;
            effects.first_after(node, receive, |end| receives.contains(&end))
        };
        let first_effect = receives.iter().map(effect_of).min()?;
        let place = *receives.range(..=first_effect).next_back()?;

        // A sender may deliver its own message later, but before anyone else has received it.
        let start = *handler_of(self.trace, send_of(self.trace, round.receives[0])).end();
        let is_own_chip =
            |&id: &RecordId| self.has_chip(id) && self.plan.story.log.owner(id) == round.episode;
        let mut between = self.events.range(start + 1..).take_while(|&&id| id < place);
        if between.any(is_own_chip) {
            return None;
        }

        for &receive in &receives {
            let send = send_of(self.trace, receive);
            let trigger = trigger_of(self.trace, send).filter(|id| !receives.contains(id));
            // A bar does not lie across the arrows of its own multicast.
            let is_arrow = |end: RecordId| {
                self.trace.record(end).kind == RecordKind::Receive
                    && self.ends.get(&end) == Some(&Form::Arrow)
            };
            // Nor does it stand for the replies to an arrow, which would make a follower its leader.
            let is_answered = |end: RecordId| {
                let asker = self.trace.record(send_of(self.trace, end)).node;
                is_arrow(end) && asker == self.trace.record(receive).node
            };
            if trigger > Some(place)
                || trigger.is_some_and(is_answered)
                || self.copies_of(send).any(is_arrow)
            {
                return None;
            }
        }

        // The record that decides the episode says more than a receive, if nothing precedes it.
        let Some(deciding) = round
            .episode
            .map(|id| self.plan.story.log.episode(id).deciding)
        else {
            return Some(place);
        };
        let is_first_effect = trigger_of(self.trace, deciding) == Some(place)
            && !self.has_chip(deciding)
            && self.trace.record(deciding).kind != RecordKind::Send
            && deciding <= first_effect;
        Some(if is_first_effect { deciding } else { place })
    }

    /// The ends of all messages of a send.
    pub(super) fn copies_of(&self, send: RecordId) -> impl Iterator<Item = RecordId> + use<'a> {
        let Told { trace, index, .. } = *self;
        let sent = trace.record(send).sent_messages();
        sent.flat_map(move |message| index.ends_of(trace, message))
    }

    fn bar(&self, round: &Round) -> Bar {
        let episode = round.episode.map(|id| self.plan.story.log.episode(id));
        let ids = round.receives.iter();
        let messages = Vec::from_iter(ids.map(|&id| self.trace.record(id).message));

        let main = self.main_message(&messages);
        let hint = self.index.hints.message(main);
        let preliminaries = &self.index.hints.summary.preliminaries;
        let is_preliminary = messages.iter().all(|id| preliminaries.contains_key(id));
        let hue = if is_preliminary {
            None
        } else {
            episode.and_then(|episode| episode.round)
        };
        let hue = hue.or(hint.map(|hint| hint.hue));
        let start = self.trace.message(messages[0]).send;
        let follows = |episode: &Episode| (episode.first + 1..start).contains(&episode.deciding);
        let name = match (episode, hint.and_then(|hint| hint.bookkeeping)) {
            _ if is_preliminary => Some(preliminaries[&main]),
            // What follows the decision of an election is no election any more.
            (Some(episode), _)
                if episode.round.is_some() && episode.request.is_none() && !follows(episode) =>
            {
                Some(episode.kind.singular)
            }
            (None, plural) => plural.filter(|plural| !plural.is_empty()),
            _ => None,
        };
        let label = hint.map(|hint| label_wordings(self.run, self.index, main, 1, hint));
        let wordings = match (name, label) {
            (Some(name), _) => vec![name.into()],
            (None, Some(label)) if !label.is_empty() => label,
            (None, _) => vec![self.run.display_message_label(main)],
        };
        Bar {
            members: self.members_of(round),
            hue: hue.unwrap_or(Hue::Grey),
            wordings,
            episode: round.episode,
            receives: round.receives.clone(),
        }
    }

    /// A process with several tracks takes part on those that its messages are about. The one that
    /// has started the round comes first.
    fn members_of(&self, round: &Round) -> Vec<(NodeId, Option<SubjectId>)> {
        let mut members = Vec::new();
        for &receive in &round.receives {
            for end in [send_of(self.trace, receive), receive] {
                let mut records = std::iter::once(end).chain(handler_of(self.trace, end));
                let subject = records.find_map(|id| self.index.hints.tracks.subject_of(id));
                members.push((self.trace.record(end).node, subject));
            }
        }
        // A message without a subject, such as a server's OK, is about that of its round.
        let common = members.iter().find_map(|(_, subject)| *subject);
        let members = members
            .into_iter()
            .map(|(node, subject)| (node, subject.or(common)));
        let mut members = Vec::from_iter(members);
        let sender = self
            .trace
            .record(send_of(self.trace, round.receives[0]))
            .node;
        sort_by_key(&mut members, |&(node, subject)| {
            (node != sender, node, subject)
        });
        members.dedup();
        members
    }

    /// The message that names a round: its first multicast. A minor message names only a round that
    /// has nothing else.
    fn main_message(&self, messages: &[MessageId]) -> MessageId {
        let is_single = |id: MessageId| {
            let send = self.trace.record(self.trace.message(id).send);
            send.sent_messages().len() == 1
        };
        let main = messages
            .iter()
            .min_by_key(|&&id| (self.is_minor(id), is_single(id)));
        *main.expect("a round has a message")
    }

    /// Removes a round's messages, and a request that only starts it.
    fn remove(&mut self, round: &Round) {
        for &receive in &round.receives {
            for end in self.ends_closed_with(receive) {
                self.ends.remove(&end);
            }
            let send = send_of(self.trace, receive);
            let input = self.trace.record(send).cause_id();
            let request = input.filter(|&id| self.trace.record(id).kind == RecordKind::Request);
            if let Some(request) = request {
                self.events.remove(&request);
            }
        }
    }
}
