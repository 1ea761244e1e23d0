//! What is drawn of a run, with nothing left to decide.

use super::choices::{Choices, DetailLevel, KeptLanes};
use super::drawing::{Drawing, Omission, Violation};
use super::highlights::Highlights;
use super::lanes::{LaneSelection, Lanes, idle_lanes};
use super::overrides::Overrides;
use super::overview::OverviewPlan;
use super::pointer::Pointer;
use super::source::Source;
use super::values::Values;
use super::wording::Wording;
use super::words::PhraseLog;
use crate::index::message_kinds::LINK_LAYER;
use crate::index::{DiagramIndex, TrackRow};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_spec::ClockLabels;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind, Trace};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

/// A run with more marks is drawn as a density, for which lanes and omissions do not matter.
pub(crate) const MARKS_MAX: usize = 50_000;

/// The screen keeps idle lanes up to this number of lanes.
const UNCROWDED_LANES_MAX: usize = 5;

/// What only the whole run shows. A picture of its beginning needs it, so that nothing changes
/// while the run plays.
#[derive(Clone, Debug)]
pub struct Hindsight {
    pub(super) story: Arc<Story>,
    pub(crate) values: Arc<Values>,
    /// The folded messages, each with its kind.
    pub(crate) folds: BTreeMap<MessageId, &'static str>,
    /// The short chips that would stand for several things.
    pub(crate) ambiguous_chips: Arc<BTreeSet<String>>,
    pub(crate) tracks: Arc<[TrackRow]>,
    pub(crate) omissions: Option<Vec<Omission>>,
    /// Those that the diagram states.
    pub(crate) violations: Option<Vec<Violation>>,
}

impl PartialEq for Hindsight {
    fn eq(&self, other: &Hindsight) -> bool {
        // The rest follows from the run and the selection.
        self.story.steps == other.story.steps
    }
}

/// Whether the traffic of an idle system is looked at.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Background {
    #[default]
    Read,
    /// A summary hides it anyway, so a frame of a long run need not read it.
    Skipped,
    /// The same, but a live run draws what is sent after this time in µs: its *tail*.
    DrawnAfter(u64),
}

/// The lanes, messages, events and steps of a run's diagram. Every size and format gets the same.
#[derive(Clone, Debug, PartialEq)]
pub struct Selection {
    /// The clocks to write beside events.
    pub labels: ClockLabels,
    /// Draw a summary, which hides bookkeeping, instead of every event.
    pub folded: bool,
    pub wording: Wording,
    /// Message kinds to hide.
    pub hidden: Vec<&'static str>,
    pub overrides: Arc<Overrides>,
    pub lanes: LaneSelection,
    /// It may reach beyond the run's end.
    pub records: Range<RecordId>,
    pub excerpt: Highlights,
    /// Records highlighted as part of a violation.
    pub lit: Vec<RecordId>,
    /// Records that the steps' sentences tell, which are drawn with their causes. Sorted.
    pub told: Vec<RecordId>,
    /// Write each event's name beside it.
    pub numbers_events: bool,
    /// Events that get their name, because a text refers to them. Sorted.
    pub named: Vec<RecordId>,
    /// Set if less than a summary is drawn.
    pub plan: Option<Arc<OverviewPlan>>,
    /// Whether each step should have a row, with time running down.
    pub wants_rows: bool,
    /// Whether its arrows would be hard to follow in one row, however wide.
    pub is_tangled: bool,
    /// `None` for a run that is still growing.
    pub hindsight: Option<Arc<Hindsight>>,
    pub background: Background,
    /// Receives the texts that are written.
    pub phrase_log: Option<PhraseLog>,
}

impl Default for Selection {
    /// Every event, with its vector clock.
    fn default() -> Selection {
        Selection {
            labels: ClockLabels::Vector,
            folded: false,
            wording: Wording::default(),
            hidden: vec![LINK_LAYER],
            overrides: Arc::default(),
            lanes: LaneSelection::default(),
            records: 0..RecordId::MAX,
            excerpt: Highlights::default(),
            lit: Vec::new(),
            told: Vec::new(),
            numbers_events: false,
            named: Vec::new(),
            plan: None,
            wants_rows: false,
            is_tangled: false,
            hindsight: None,
            background: Background::Read,
            phrase_log: None,
        }
    }
}

impl Selection {
    /// What follows from the choices alone, without steps. It suits a run whose end is not known.
    pub fn unplanned(run: &Run, index: &DiagramIndex, choices: &Choices) -> Selection {
        let overrides = Overrides::of(run);
        let mut selection = Selection {
            labels: choices.labels,
            folded: choices.detail != DetailLevel::EveryEvent,
            hidden: choices.hidden.clone(),
            lanes: LaneSelection {
                collapsed: choices.collapsed.clone(),
                order: choices.order.clone(),
                ..LaneSelection::default()
            },
            overrides: Arc::new(overrides),
            lit: run.cited_records(),
            numbers_events: choices.numbers_events,
            named: choices.named.clone(),
            ..Selection::default()
        };
        if !index.hints.groups_are_subject {
            selection.lanes.joined = index.group_leaders();
        }
        selection.lanes.toggle_groups(&choices.toggled_groups);
        selection
    }

    /// The same drawing of only some records. Its steps keep their numbers.
    pub fn within(mut self, run: &Run, index: &DiagramIndex, records: Range<RecordId>) -> Self {
        let steps = &mut self.excerpt.events;
        steps.retain(|event| records.contains(&event.id));
        self.told.retain(|id| records.contains(id));
        self.records = records;
        let story = self.story();
        self.settled(run, index, story)
    }

    /// The same with what the run's author has hidden or shown.
    pub(crate) fn with_overrides(mut self, run: &Run, index: &DiagramIndex) -> Self {
        let overrides = Overrides::of(run);
        if overrides == *self.overrides {
            return self;
        }
        self.overrides = Arc::new(overrides);
        let story = self.story();
        self.settled(run, index, story)
    }

    /// A copy without the steps and what they tell. Its cost does not depend on the run's length.
    pub fn without_steps(&self) -> Selection {
        Selection {
            hidden: self.hidden.clone(),
            overrides: Arc::clone(&self.overrides),
            lanes: self.lanes.clone(),
            records: self.records.clone(),
            excerpt: Highlights {
                events: Vec::new(),
                ..self.excerpt
            },
            lit: self.lit.clone(),
            told: Vec::new(),
            named: self.named.clone(),
            plan: self.plan.clone(),
            hindsight: self.hindsight.clone(),
            phrase_log: self.phrase_log.clone(),
            ..*self
        }
    }

    /// Adds the idle lanes that the screen needs, because users act on them. Rows, an example and a
    /// crowded run do without.
    pub fn add_idle_lanes(&mut self, run: &Run, index: &DiagramIndex, kept: Option<&KeptLanes>) {
        let idle = std::mem::take(&mut self.lanes.left_out);
        let is_crowded = Lanes::of(run, index, self, Pointer::NONE).count() > UNCROWDED_LANES_MAX;
        let is_example = run.scenario().own_steps().is_empty() && self.excerpt.is_authored(run);
        let can_draw = run.scenario().lab.capabilities().drawing && !self.wants_rows;
        let is_needed = |node: &NodeId| match kept {
            _ if can_draw => true,
            Some(kept) => !kept.hidden.contains(node),
            None => !(self.wants_rows || is_example || is_crowded),
        };
        (self.lanes.faded, self.lanes.left_out) = idle.into_iter().partition(is_needed);
    }

    /// Finds the idle lanes and what is hidden, once all else is decided.
    pub(super) fn settled(mut self, run: &Run, index: &DiagramIndex, story: Arc<Story>) -> Self {
        let mut hindsight = Hindsight {
            values: Arc::new(Values::of(
                run,
                index,
                &story,
                self.excerpt.is_authored(run),
            )),
            story,
            folds: BTreeMap::new(),
            ambiguous_chips: Arc::clone(&index.hints.summary.ambiguous_chips),
            tracks: index.hints.tracks.rows(),
            omissions: None,
            violations: None,
        };
        self.lanes.left_out.clear();
        self.hindsight = Some(Arc::new(hindsight.clone()));

        let drawing = self.drawing(run, index, MARKS_MAX);
        if !drawing.is_dense {
            hindsight.folds = drawing.folded_messages();
        }
        hindsight.violations = Some(Source::new(run, index).stated_violations(&self));
        hindsight.omissions = Some(drawing.count_omissions());
        self.lanes.left_out = match index.filter() {
            _ if self.folded => idle_lanes(&drawing),
            filter => filter.map(|f| f.excluded_lanes()).unwrap_or_default(),
        };
        self.hindsight = Some(Arc::new(hindsight));
        self
    }

    /// All of the drawing, while the user points at nothing.
    pub(crate) fn drawing<'a>(
        &'a self,
        run: &'a Run,
        index: &'a DiagramIndex,
        marks_max: usize,
    ) -> Drawing<'a> {
        let records = self.records_in(run.trace());
        Drawing::select(run, index, self, Pointer::NONE, records, marks_max)
    }

    /// The records that a trace has.
    pub fn records_in(&self, trace: &Trace) -> Range<RecordId> {
        self.records.start.min(trace.len())..self.records.end.min(trace.len())
    }

    pub(super) fn story(&self) -> Arc<Story> {
        let story = self.hindsight.as_ref().map(|known| &known.story);
        story.cloned().unwrap_or_default()
    }

    /// `None` while the run grows, and for a diagram of every event, which has no room for them.
    pub(crate) fn values(&self) -> Option<&Values> {
        let known = self.hindsight.as_ref()?;
        self.folded.then_some(&known.values)
    }

    /// Whether only the index's foreground can have marks.
    pub(crate) fn skips_background(&self) -> bool {
        self.background != Background::Read
            && self.folded
            && self.hidden.contains(&LINK_LAYER)
            && self.overrides.shown_kinds.is_empty()
    }

    /// Whether one mark or box may stand for several events. It may not if each event has its own
    /// clock or name.
    pub(crate) fn shares_marks(&self) -> bool {
        self.folded && self.labels == ClockLabels::None && !self.numbers_events
    }

    /// The records that are drawn even if they are bookkeeping: selected or named ones, steps and
    /// violations. Sorted.
    pub(crate) fn pinned_records(
        &self,
        trace: &Trace,
        index: &DiagramIndex,
        pointer: &Pointer,
    ) -> Vec<RecordId> {
        // A plan draws what an automatic step tells, which need not be its first record.
        let steps = self.excerpt.events.iter();
        let steps = steps.filter(|event| !event.is_automatic() || self.plan.is_none());
        let marked = [
            &self.lit,
            &self.named,
            &index.hints.named,
            &pointer.ringed,
            &pointer.hits,
        ];

        let mut all = Vec::from_iter(pointer.chosen.into_iter().flatten());
        all.extend(steps.map(|event| event.id));
        all.extend(marked.into_iter().flatten());
        all.retain(|&id| id < trace.len());
        all.sort_unstable();
        all.dedup();
        all
    }

    /// The messages that are drawn even if they are bookkeeping: those of `pinned` records, and the
    /// evidence.
    pub(crate) fn pinned_messages(
        &self,
        trace: &Trace,
        pointer: &Pointer,
        pinned: &[RecordId],
    ) -> Vec<MessageId> {
        let mut all = pointer.evidence.clone();
        all.extend(
            self.values()
                .into_iter()
                .flat_map(|values| &values.messages),
        );
        if pointer.draws_proof {
            all.extend(pointer.cut.iter().flat_map(|cut| &cut.backwards));
            for hop in pointer.causal_path(trace).windows(2) {
                let arrival = trace.record(hop[1]);
                if arrival.node != trace.record(hop[0]).node {
                    all.extend(arrival.message_id());
                }
            }
        }

        // An automatic step needs only a place for its number, and must not take a group apart.
        let needs_arrow = |&&id: &&RecordId| {
            pointer.chosen.contains(&Some(id)) || !self.excerpt.has_automatic_step_at(id)
        };
        for &id in pinned.iter().filter(needs_arrow) {
            let record = trace.record(id);
            let sent = record.sent_messages();
            if sent.is_empty() && record.kind != RecordKind::Link {
                all.extend(record.message_id());
            }
            all.extend(sent);
        }
        all.retain(|&id| id < trace.message_count());
        all.sort_unstable();
        all
    }
}
