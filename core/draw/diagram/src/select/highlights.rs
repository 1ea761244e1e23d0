//! Which part of a run a figure shows: its steps with their causes and effects.
//!
//! A *cut* is a place between two marks where the figure may begin or end. It has the index of the
//! mark after it, and *severs* the arrows that are in transit there.

use crate::index::DiagramIndex;
use crate::select::drawing::Drawing;
use crate::select::steps::reword_steps;
use crate::select::steps::{KeyEvent, ResolvedSteps};
use lightcone_engine::story::Story;
use lightcone_engine::{Run, eventual_violation};
use lightcone_trace::causality::step_input;
use lightcone_trace::{NONE, RecordId, RecordKind};
use std::ops::Range;

/// The first step is traced back through at most this many messages.
const CAUSES_MAX: usize = 8;
/// A figure looks this many marks beyond its steps for a moment at which no message is under way.
const QUIET_SEARCH_MARKS: usize = 24;
/// So few marks before the first step or after the last are not worth leaving out.
const NEGLIGIBLE_MARKS: usize = 6;
/// A single message this many delays before the story only sets it up.
const PRELUDE_DELAYS: f64 = 8.0;
/// The most marks that such a prelude can have.
const PRELUDE_MARKS_MAX: usize = 3;
/// Marks closer than this many message delays are probably joined by hidden messages.
const BUSY_DELAYS: f64 = 2.6;
/// The cost of a cut between two marks of the same instant.
const SAME_INSTANT_COST: u32 = 1_000;
/// The cost of each arrow that a cut severs. A cut between two close marks costs 1.
const SEVERED_ARROW_COST: u32 = 2;

/// The key events of a drawing.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Highlights {
    pub events: Vec<KeyEvent>,
    /// Number the events, because a text beside the diagram explains the numbers.
    pub numbered: bool,
    /// The liveness rule that the run violates if it continues.
    pub eventual_violation: Option<&'static str>,
}

impl Highlights {
    /// The key events among some records, in the user's words.
    pub(crate) fn among(
        run: &Run,
        index: &DiagramIndex,
        story: &Story,
        records: &Range<RecordId>,
    ) -> Highlights {
        let mut highlights = Highlights::before_replacements(run, index, story, records);
        reword_steps(run, &mut highlights.events);
        highlights
    }

    /// The key events among some records, before the user's replacements of words. If events have
    /// names, an author's sentence starts with its event's name, as an automatic sentence does.
    pub(crate) fn before_replacements(
        run: &Run,
        index: &DiagramIndex,
        story: &Story,
        records: &Range<RecordId>,
    ) -> Highlights {
        let mut events = ResolvedSteps::before_replacements(run, story).events;
        events.retain(|KeyEvent { id, number, .. }| {
            number.is_some() && !index.excludes(*id) && records.contains(id)
        });
        if index.hints.run.features_clocks {
            for event in events.iter_mut().filter(|event| !event.is_automatic()) {
                if let Some(name) = event.drawn_name(run, index) {
                    event.step.says = format!("Event {name}: {}", event.step.says);
                }
            }
        }
        Highlights {
            events,
            numbered: true,
            eventual_violation: eventual_violation(run),
        }
    }

    /// Whether a record is a key event.
    pub fn has(&self, id: RecordId) -> bool {
        self.events.iter().any(|event| event.id == id)
    }

    pub(crate) fn has_automatic_step_at(&self, id: RecordId) -> bool {
        let position = self.events.binary_search_by_key(&id, |event| event.id);
        position.is_ok_and(|position| self.events[position].is_automatic())
    }

    /// Whether an author has chosen the steps.
    pub(crate) fn is_authored(&self, run: &Run) -> bool {
        !self.events.iter().any(KeyEvent::is_automatic)
            && self
                .events
                .iter()
                .any(|event| run.trace().record(event.id).kind != RecordKind::Violation)
    }
}

/// Finds quiet places before an author's first step and after the last.
pub(crate) struct RangeFinder<'a> {
    drawing: &'a Drawing<'a>,
    /// For each mark, the cost of a cut just before it, which grows with the arrows that it would
    /// sever.
    cut_costs: Vec<u32>,
}

/// The time between a mark and the one before it. It is unlimited at both ends of the diagram.
fn pause_before(drawing: &Drawing, mark: usize) -> u64 {
    if mark == 0 || mark >= drawing.marks.len() {
        return u64::MAX;
    }
    let time = |mark: usize| drawing.trace.record(drawing.marks[mark].id).at_us;
    time(mark) - time(mark - 1)
}

/// Whether a mark and the one before it belong to one episode. What joins them may be folded.
fn splits_episode(drawing: &Drawing, story: &Story, mark: usize) -> bool {
    let owner = |mark: usize| story.log.owner(drawing.marks.get(mark)?.id);
    mark > 0 && owner(mark).is_some() && owner(mark) == owner(mark - 1)
}

impl<'a> RangeFinder<'a> {
    pub(crate) fn new(drawing: &'a Drawing, story: &Story) -> Self {
        // How the number of arrows in transit changes just before each mark.
        let mut changes = vec![0_i32; drawing.marks.len() + 2];
        for drawn in &drawing.arrows {
            let after = |id: RecordId| drawing.marks.partition_point(|mark| mark.step.start <= id);
            changes[after(drawn.arrow.origin)] += 1;
            changes[after(drawn.arrow.end)] -= 1;
        }

        let mut cut_costs = Vec::new();
        let mut in_transit = 0;
        for (mark, change) in changes[..=drawing.marks.len()].iter().enumerate() {
            in_transit += change;
            let pause_us = pause_before(drawing, mark);
            let pause_cost = if pause_us == 0 {
                SAME_INSTANT_COST
            } else {
                let is_busy = (pause_us as f64) < BUSY_DELAYS * drawing.index.story_unit();
                u32::from(is_busy || splits_episode(drawing, story, mark))
            };
            cut_costs.push(SEVERED_ARROW_COST * in_transit.max(0) as u32 + pause_cost);
        }
        RangeFinder { drawing, cut_costs }
    }

    /// The first mark that belongs to a record's step or to a later one.
    fn mark_at(&self, id: RecordId) -> usize {
        self.drawing
            .marks
            .partition_point(|mark| mark.step.end <= id)
            .min(self.drawing.marks.len().saturating_sub(1))
    }

    /// The cheapest cut among `candidates`. If several cost the same, the first of them.
    fn best_cut(&self, candidates: impl Iterator<Item = usize>) -> Option<usize> {
        candidates
            .filter(|&cut| cut < self.cut_costs.len())
            .min_by_key(|&cut| self.cut_costs[cut])
    }

    /// The records from the cause of the first step to the last effect of the last one.
    pub(crate) fn story(&self, steps: &[KeyEvent]) -> Range<RecordId> {
        let Drawing {
            trace,
            index,
            marks,
            records,
            ..
        } = self.drawing;

        let Some((first, last)) = steps.first().zip(steps.last()) else {
            return records.clone();
        };
        if marks.is_empty() {
            return records.clone();
        }

        // Trace the first step back through its causes, as long as they are not routine.
        let cause = |&id: &RecordId| {
            let record = trace.record(id);
            let input = if matches!(record.kind, RecordKind::Reply | RecordKind::Drop) {
                record.cause
            } else {
                step_input(trace, id)?
            };
            Some(if input == id { record.cause } else { input })
                .filter(|&cause| cause != NONE && !index.is_routine(cause))
        };
        let origin = std::iter::successors(Some(first.id), cause)
            .take(2 * CAUSES_MAX)
            .last()
            .unwrap_or(first.id);
        let start = self.mark_at(origin);
        let end = self.mark_at(last.id) + 1;

        // Widen the range to the cheapest cuts nearby. A fault is only understood together with
        // what it interrupts, so if the first step is one, include at least one mark before it.
        let is_fault = index.changes().contains(&first.id);
        let before = start.saturating_sub(usize::from(is_fault));
        let start = self
            .best_cut((before.saturating_sub(QUIET_SEARCH_MARKS)..=before).rev())
            .unwrap_or(0);
        let end = self
            .best_cut(end..=end + QUIET_SEARCH_MARKS)
            .unwrap_or(marks.len());

        // If only a few marks lie beyond a cut, keep them too, unless they are a prelude.
        let time = |mark: usize| trace.record(marks[mark].id).at_us;
        let is_prelude = start > 0
            && (time(start) - time(start - 1)) as f64 > PRELUDE_DELAYS * index.story_unit()
            && start <= PRELUDE_MARKS_MAX;
        let from = if start <= NEGLIGIBLE_MARKS && !is_prelude {
            records.start
        } else {
            trace.first_at(time(start)).min(first.id)
        };
        let to = if end + NEGLIGIBLE_MARKS >= marks.len() {
            records.end
        } else {
            trace.count_until(time(end - 1)).max(last.id + 1)
        };
        from..to
    }
}
