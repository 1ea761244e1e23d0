//! Whatever a figure draws or tells has its causes drawn. The check reads the finished scene, and
//! asks the diagram only what is marked as plumbing and what lies in a named fold.
//!
//! A retry needs no rule of its own: one that has a visible effect is a cause like any other.

use lightcone_core::engine::Run;
use lightcone_core::trace::causality::happened_before;
use lightcone_core::trace::{NodeId, RecordId, RecordKind};
use lightcone_diagram::scene::{Rect, Scene};
use lightcone_diagram::{DiagramIndex, DiagramView, round_trip_of, visible_records};
use lightcone_engine::story::Story;
use lightcone_trace::causality::step_input;
use std::collections::BTreeSet;
use std::ops::Range;

const TRACKS_PX: f32 = 45.0;

pub(super) struct CauseCheck<'a> {
    run: &'a Run,
    index: &'a DiagramIndex,
    view: &'a DiagramView,
    scene: &'a Scene,
    story: Story,
    records: Range<RecordId>,
    /// The records at which arrows end.
    heads: BTreeSet<RecordId>,
}

impl<'a> CauseCheck<'a> {
    pub(super) fn new(
        run: &'a Run,
        index: &'a DiagramIndex,
        view: &'a DiagramView,
        scene: &'a Scene,
    ) -> CauseCheck<'a> {
        let (first, end) = visible_records(run, index, view);
        CauseCheck {
            run,
            index,
            view,
            scene,
            story: Story::of(run),
            records: first..end,
            heads: scene.arrows.iter().filter_map(|arrow| arrow.end).collect(),
        }
    }

    /// A line for each effect that lacks a cause.
    pub(super) fn missing_causes(&self) -> Vec<String> {
        let mut missing = Vec::new();
        let mut pending = self.effects();
        let mut seen = BTreeSet::new();
        while let Some((effect, shown_at)) = pending.pop() {
            if !seen.insert(effect) || !self.records.contains(&effect) || self.is_folded(effect) {
                continue;
            }
            missing.extend(self.missing_senders(effect, shown_at));
            let Some(receive) = self.trigger(effect) else {
                continue;
            };
            if let Some(start) = self.folded_round_trip(receive) {
                pending.push((start, shown_at));
            } else if !self.is_shown(receive, shown_at) {
                missing.push(format!(
                    "{} lacks {}",
                    self.name(effect),
                    self.name(receive)
                ));
            } else if !self.heads.contains(&receive) {
                // Whatever stands for the message has its causes too.
                let trace = self.run.trace();
                pending.push((trace.message(trace.record(receive).message).send, shown_at));
            }
        }
        missing
    }

    /// If a receive ends a round trip of plumbing of which nothing is drawn, the send with which
    /// that began. It must have come back to the same lane.
    fn folded_round_trip(&self, receive: RecordId) -> Option<RecordId> {
        let trace = self.run.trace();
        let first = round_trip_of(self.index, trace.record(receive).message)?;
        let start = trace.message(first);
        let lane = |node: NodeId| self.scene.lanes[usize::from(node)];
        let mut arrows = self.scene.arrows.iter();
        let is_whole = arrows.all(|arrow| round_trip_of(self.index, arrow.message) != Some(first));
        let returns = lane(start.from) == lane(trace.record(receive).node)
            && happened_before(trace, start.send, receive);
        (is_whole && returns).then_some(start.send)
    }

    fn name(&self, id: RecordId) -> String {
        format!("{id} “{}”", self.run.screen_label(id))
    }

    /// The sends of arrows, the marks, and what the sentences tell. Each comes with the record
    /// before which a bar has to stand.
    fn effects(&self) -> Vec<(RecordId, RecordId)> {
        let trace = self.run.trace();
        let arrows = self.scene.arrows.iter().filter(|arrow| !arrow.link);
        let mut effects = Vec::from_iter(arrows.map(|arrow| (arrow.origin, arrow.origin)));
        let marks = self.scene.events.iter().filter(|event| !event.folded);
        effects.extend(marks.map(|event| (event.id, event.id)));
        for event in self.view.selection.excerpt.events.iter() {
            let Some(step) = self
                .story
                .step_at(event.id)
                .filter(|_| event.is_automatic())
            else {
                continue;
            };
            for clause in &self.story.steps[step].clauses {
                // A sentence may tell a message for which a later bar stands.
                let is_message = trace.record(clause.record).message_id().is_some();
                effects.push((
                    clause.record,
                    if is_message {
                        RecordId::MAX
                    } else {
                        clause.record
                    },
                ));
            }
        }
        effects
    }

    fn trigger(&self, id: RecordId) -> Option<RecordId> {
        use RecordKind::{Deliver, Local, Receive, Reply, Send, State};
        let kind = |id| self.run.trace().record(id).kind;
        if !matches!(kind(id), Deliver | Local | Receive | Reply | Send | State) {
            return None;
        }
        step_input(self.run.trace(), id).filter(|&input| kind(input) == Receive)
    }

    /// An acknowledgement may have only the episode of what it acknowledges.
    fn episode_of(&self, id: RecordId) -> Option<u32> {
        let trace = self.run.trace();
        let send = trace
            .record(id)
            .message_id()
            .map(|id| trace.message(id).send);
        let log = &self.story.log;
        log.owner(id).or_else(|| log.owner(self.trigger(send?)?))
    }

    fn is_folded(&self, id: RecordId) -> bool {
        self.view
            .selection
            .plan
            .as_ref()
            .is_some_and(|plan| plan.is_folded(id))
    }

    /// Whether a received message is an arrow, or a lane, a bar, a fold or a box stands for it.
    fn is_shown(&self, receive: RecordId, shown_at: RecordId) -> bool {
        let trace = self.run.trace();
        let message = trace.message(trace.record(receive).message);
        let [from, to] = [message.from, message.to].map(|node| self.scene.lanes[usize::from(node)]);
        let is_bar = |(area, id): &(Rect, RecordId)| {
            // A bar ends at the track of its subject, which may not be a lane's first.
            let (_, breadth) = self.scene.along((area.w, area.h));
            breadth + TRACKS_PX >= (from - to).abs()
                && self.episode_of(*id) == self.episode_of(receive)
                && step_input(trace, *id) <= Some(shown_at)
        };
        // The box of a transaction stands for the snoops that nothing else shows an effect of.
        let is_snoop = self.run.scenario().lab.spec().id == "mesi"
            && self.index.is_bookkeeping(trace, receive)
            && (self.run.names()[usize::from(message.to)] == "bus"
                || self.trigger(shown_at.min(trace.len() - 1)) != Some(receive));
        self.heads.contains(&receive)
            || receive < self.records.start
            || (from == to && message.from != message.to)
            || self.is_folded(receive)
            || is_snoop
            || self.scene.ballots.iter().any(is_bar)
    }

    /// Counts the processes that an effect has waited for, from what its protocol demands.
    fn missing_senders(&self, effect: RecordId, shown_at: RecordId) -> Option<String> {
        let trace = self.run.trace();
        let record = trace.record(effect);
        let role = self.run.role(record.node_id()?);
        let nodes = 0..self.run.names().len() as NodeId;
        let peer_count = nodes.filter(|&node| self.run.role(node) == role).count();
        let label = self.run.label(effect);
        let needed = match (self.run.scenario().lab.spec().id, record.kind) {
            ("total-order", RecordKind::Deliver) => peer_count - 1,
            ("raft-lock", RecordKind::State) if label.starts_with("leader") => peer_count / 2,
            _ => return None,
        };

        let episode = self.story.log.owner(effect)?;
        let own_send = (0..effect).find(|&id| {
            trace.record(id).kind == RecordKind::Send && self.story.log.owner(id) == Some(episode)
        })?;
        let senders: BTreeSet<NodeId> = (0..effect)
            .filter(|&id| trace.record(id).kind == RecordKind::Receive)
            .filter(|&id| trace.record(id).node == record.node && self.is_shown(id, shown_at))
            .map(|id| trace.message(trace.record(id).message))
            // A message from before the multicast or the election says nothing about it.
            .filter(|message| {
                message.send == own_send || !happened_before(trace, message.send, own_send)
            })
            .map(|message| message.from)
            .collect();
        let is_standard = self.run.scenario().builtin().is_none();
        (is_standard && senders.len() < needed)
            .then(|| format!("{} has heard from only {senders:?}", self.name(effect)))
    }
}
