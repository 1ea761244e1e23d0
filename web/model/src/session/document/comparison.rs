//! Compares two branches: their first difference, and the records that only one has.

use crate::session::{BranchId, CompareTarget, last_significant_arrival_us};
use lightcone_base::format::format_ms;
use lightcone_diagram::DiagramIndex;
use lightcone_diagram::index::tooltips;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_split::split_point;
use lightcone_trace::frame::Frame;
use lightcone_trace::{NO_NODE, NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

/// Records compared after the first difference: far more than a diagram shows individually.
const COMPARED_MAX: u32 = 20_000;
/// Up to this many lanes, idle ones are shown too.
const UNCROWDED_LANES_MAX: usize = 5;
/// A run that still sends after this many further message delays is taken to go on for ever.
const FINAL_DELAYS_MAX: usize = 12;
/// The window at the first difference has room for the labels of about this many records.
const WINDOW_RECORDS: usize = 20;
/// Limits on the message delays in that window.
const WINDOW_DELAYS_MIN: f64 = 6.5;
const WINDOW_DELAYS_MAX: f64 = 16.0;

/// The first difference between two runs that their diagrams show, or else the first hidden one.
#[derive(Clone, Debug, PartialEq)]
pub struct FirstDifference {
    /// Id of the first record that differs, even if it is hidden.
    pub record: RecordId,
    pub at_us: u64,
    /// For each run, what only it does at that time.
    texts: [Option<String>; 2],
    /// The length of a window in which what follows is readable.
    pub(crate) span_us: f64,
}

/// The branch that the current one is compared with.
pub struct Comparison {
    pub branch: BranchId,
    pub run: Run,
    pub index: DiagramIndex,
    pub frame: Frame,
    pub first_difference: Option<FirstDifference>,
    /// Records unique to the current branch, and to this one.
    pub unique_records: [BTreeSet<RecordId>; 2],
    /// The lanes that give way to labels, because nothing happens on them in either run.
    pub(crate) idle_lanes: Vec<NodeId>,
    /// When both runs have ended.
    pub end_us: u64,
    /// How far the runs were compared.
    pub until_us: u64,
    pub hover: Option<RecordId>,
    /// How it is derived from the current branch, if it repeats that branch's actions.
    pub variant: Option<CompareTarget>,
}

impl Comparison {
    /// Compares two runs at least up to `until_us`.
    pub fn new(current: &Run, other: BranchId, mut run: Run, until_us: u64) -> Comparison {
        let end_us = quiet_end_us(current).max(quiet_end_us(&run));
        let until_us = until_us.max(end_us);
        let mut completed = current.fork();
        completed.seek_time(until_us, u32::MAX);
        run.seek_time(until_us, u32::MAX);
        let first = first_difference(&completed, &run);
        // Other settings shift the times of nearly all events, so there only the events themselves
        // count.
        let is_variant = completed.scenario().setup != run.scenario().setup;
        let unique = |ours, theirs, from| {
            if is_variant {
                unique_ignoring_time(ours, theirs, from)
            } else {
                unique_records(ours, theirs, from).collect()
            }
        };
        let alone = first.as_ref().map_or_else(Default::default, |d| {
            [
                unique(&completed, &run, d.record),
                unique(&run, &completed, d.record),
            ]
        });
        let index = DiagramIndex::of(&run);
        Comparison {
            branch: other,
            idle_lanes: idle_lanes(&completed, &run),
            frame: run.frame(),
            index,
            run,
            first_difference: first,
            end_us,
            unique_records: alone,
            until_us,
            hover: None,
            variant: None,
        }
    }

    /// One sentence about the first difference, given the names of the runs.
    pub fn summary(&self, [ours, theirs]: &[String; 2]) -> String {
        let Some(first) = &self.first_difference else {
            let until = format_ms(self.until_us);
            return format!("“{ours}” and “{theirs}” are identical up to {until}.");
        };
        let difference = match &first.texts {
            [Some(a), Some(b)] => format!(": {a} ({ours}), whereas {b} ({theirs})"),
            [Some(text), None] => format!(", only in “{ours}”: {text}"),
            [None, Some(text)] => format!(", only in “{theirs}”: {text}"),
            [None, None] => ": the same events happen in another order".into(),
        };
        let at = format_ms(first.at_us);
        format!("First difference at {at}{difference}.")
    }

    /// Seeks the compared run. Returns whether it needs repainting.
    pub fn seek(&mut self, at_us: u64) -> bool {
        let before = (self.run.position(), self.run.trace().len());
        self.run.seek_time(at_us, u32::MAX);
        if self.frame.at_us == self.run.now_us()
            && before == (self.run.position(), self.run.trace().len())
        {
            return false;
        }
        self.index.update(&self.run);
        self.frame = self.run.frame();
        true
    }
}

/// Whether two records have the same time, kind, process and label.
fn records_match(a: &Run, i: RecordId, b: &Run, j: RecordId) -> bool {
    let x = a.trace().record(i);
    let y = b.trace().record(j);
    let name = |run: &Run, node: u16| {
        if node == NO_NODE {
            String::new()
        } else {
            run.names()[usize::from(node)].clone()
        }
    };
    (x.at_us, x.kind) == (y.at_us, y.kind)
        && name(a, x.node) == name(b, y.node)
        && a.label(i) == b.label(j)
}

fn idle_lanes(a: &Run, b: &Run) -> Vec<NodeId> {
    let count = a.names().len();
    let mut idle = Vec::from_iter(0..count as NodeId);
    for trace in [a.trace(), b.trace()] {
        let records = trace.records();
        for record in records.filter(|record| record.kind.ticks() || record.at_us > 0) {
            idle.retain(|node| *node != record.node);
        }
    }
    if count <= UNCROWDED_LANES_MAX || idle.len() == count || a.names() != b.names() {
        idle.clear();
    }
    idle
}

/// The end of a run, including the exchange of messages that is under way at its planned end.
#[split_point("tools")]
fn quiet_end_us(run: &Run) -> u64 {
    let planned_us = run.scenario().until_us.max(run.trace().last_us());
    let mut run = run.fork();
    let mut index = DiagramIndex::default();
    let mut end_us = planned_us;
    for _ in 0..FINAL_DELAYS_MAX {
        run.seek_time(end_us, u32::MAX);
        index.update(&run);

        // If nothing is in transit, also look at the next event if it comes soon. A short timer,
        // such as a bus's arbitration, does not end an exchange.
        run.step();
        let next_us = run.now_us();
        let is_soon = next_us <= end_us + index.story_unit() as u64;
        let mut arrival_us = |at_us| {
            run.seek_time(at_us, u32::MAX);
            index.update(&run);
            last_significant_arrival_us(&run, &run.frame(), &index)
        };
        let mut last_arrival_us = arrival_us(end_us);
        if last_arrival_us.is_none() && is_soon {
            last_arrival_us = arrival_us(next_us);
        }
        match last_arrival_us {
            Some(arrival_us) => end_us = arrival_us,
            None => return end_us,
        }
    }
    planned_us
}

#[split_point("tools")]
fn first_difference(a: &Run, b: &Run) -> Option<FirstDifference> {
    let len_a = a.trace().len();
    let len_b = b.trace().len();
    let record = (0..len_a.max(len_b))
        .find(|&id| id >= len_a || id >= len_b || !records_match(a, id, b, id))?;
    let sides = [Side::new(a, b, record), Side::new(b, a, record)];
    let earliest = |id: &dyn Fn(&Side<'_>) -> Option<RecordId>| {
        sides
            .iter()
            .filter_map(|side| side.time_us(id(side)?))
            .min()
    };
    let at_us = earliest(&|side| side.unique.iter().copied().find(|id| side.is_visible(*id)))
        .or_else(|| earliest(&|side| side.unique.first().copied()))
        .or_else(|| earliest(&|_| Some(record)))?;
    let [a, b] = &sides;
    let texts = match [a.unique_clause(b, at_us), b.unique_clause(a, at_us)] {
        [None, None] => [a.unique_event(at_us), b.unique_event(at_us)],
        clauses => clauses,
    };
    Some(FirstDifference {
        record,
        at_us,
        texts,
        span_us: a.readable_span_us(at_us).min(b.readable_span_us(at_us)),
    })
}

/// One of two runs that differ.
struct Side<'a> {
    run: &'a Run,
    index: DiagramIndex,
    story: Story,
    /// The records that the other run does not have at the same time.
    unique: Vec<RecordId>,
}

impl<'a> Side<'a> {
    fn new(run: &'a Run, other: &Run, from: RecordId) -> Side<'a> {
        Side {
            run,
            index: DiagramIndex::of(run),
            story: Story::of(run),
            unique: unique_records(run, other, from).collect(),
        }
    }

    fn time_us(&self, id: RecordId) -> Option<u64> {
        (id < self.run.trace().len()).then(|| self.run.trace().record(id).at_us)
    }

    fn is_visible(&self, id: RecordId) -> bool {
        let trace = self.run.trace();
        !matches!(
            trace.record(id).kind,
            RecordKind::Persist | RecordKind::Link
        ) && !self.index.is_routine(id)
            && !self.index.is_bookkeeping(trace, id)
    }

    fn clauses_at(&self, at_us: u64) -> impl Iterator<Item = String> {
        let clauses = self.story.steps.iter().flat_map(|step| &step.clauses);
        clauses
            .filter(move |clause| self.time_us(clause.record) == Some(at_us))
            .map(|clause| clause.text())
    }

    /// What only this run's story tells about an instant, as part of a sentence.
    fn unique_clause(&self, other: &Side<'_>, at_us: u64) -> Option<String> {
        // The other story may merely leave out an event that both runs have. So a clause counts
        // only if this run has an event at that instant that the other run lacks.
        let event_description = self.unique_event(at_us)?;
        let told: Vec<String> = other.clauses_at(at_us).collect();
        let text = self.clauses_at(at_us).find(|text| !told.contains(text))?;
        let (word, rest) = text.trim_end_matches('.').split_once(' ')?;
        match word {
            // The word "It" refers to an earlier clause, so describe the event instead.
            "It" => Some(event_description),
            "The" | "Nothing" => Some(format!("{} {rest}", word.to_lowercase())),
            _ => Some(format!("{word} {rest}")),
        }
    }

    fn unique_event(&self, at_us: u64) -> Option<String> {
        let events = self
            .unique
            .iter()
            .filter(|id| self.time_us(**id) == Some(at_us));
        let id = events.min_by_key(|id| !self.is_visible(**id))?;
        Some(tooltips::describe_event(self.run, *id))
    }

    fn readable_span_us(&self, from_us: u64) -> f64 {
        let trace = self.run.trace();
        let delay_us = self.index.story_unit();
        (trace.first_at(from_us)..trace.len())
            .filter(|id| self.is_visible(*id))
            .nth(WINDOW_RECORDS)
            .map_or(f64::MAX, |id| (trace.record(id).at_us - from_us) as f64)
            .clamp(WINDOW_DELAYS_MIN * delay_us, WINDOW_DELAYS_MAX * delay_us)
    }
}

/// The records of `run`, starting at `from`, that have no counterpart in `other` at any time.
fn unique_ignoring_time(run: &Run, other: &Run, from: RecordId) -> BTreeSet<RecordId> {
    let compared = |run: &Run| from..run.trace().len().min(from.saturating_add(COMPARED_MAX));
    let mut counterparts = BTreeMap::<String, i32>::new();
    compared(other).for_each(|id| {
        *counterparts
            .entry(tooltips::describe_event(other, id))
            .or_default() += 1
    });
    let has_no_counterpart = |id: &RecordId| {
        *counterparts
            .entry(tooltips::describe_event(run, *id))
            .and_modify(|remaining| *remaining -= 1)
            .or_insert(-1)
            < 0
    };
    compared(run).filter(has_no_counterpart).collect()
}

/// Lazily yields the records of `run`, starting at `from`, that `other` does not have at the same
/// time.
pub fn unique_records(run: &Run, other: &Run, from: RecordId) -> impl Iterator<Item = RecordId> {
    let has_counterpart = move |&id: &RecordId| {
        let at_us = run.trace().record(id).at_us;
        let first = other.trace().first_at(at_us);
        let end = other.trace().count_until(at_us);
        (first.max(from)..end).any(|counterpart| records_match(run, id, other, counterpart))
    };
    let end = run.trace().len().min(from.saturating_add(COMPARED_MAX));
    (from..end).filter(move |id| !has_counterpart(id))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_scenario;
    use lightcone_engine as engine;
    use lightcone_labs::BUILT_IN;
    use lightcone_trace::{Action, ActionTime, PlannedAction};

    #[test]
    fn the_first_difference_is_the_action_that_only_one_run_has() {
        let mut scenario = default_scenario(BUILT_IN);
        let plain = engine::run(scenario.clone());
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(60_000),
            act: Action::Crash(1),
        });
        let crashed = engine::run(scenario);
        let comparison = Comparison::new(&plain, 1, crashed.fork(), 0);
        let first = comparison
            .first_difference
            .clone()
            .expect("one has crashed");
        assert_eq!(first.at_us, 60_000);
        assert_eq!(crashed.trace().record(first.record).kind, RecordKind::Crash);
        assert!(comparison.unique_records[1].contains(&first.record));
        // The next record of the plain run happens in both, so it is no departure.
        assert_eq!(first.texts, [None, Some("P2 crashes".into())]);
        // What happened before is the same, and is marked in neither.
        assert!(
            comparison
                .unique_records
                .iter()
                .flatten()
                .all(|&id| id >= first.record)
        );
        // What P1 does by itself is the same in both.
        let same_later = (first.record..crashed.trace().len())
            .find(|id| !comparison.unique_records[1].contains(id));
        assert!(
            same_later.is_some(),
            "the scenario's own acts of P1 come in both"
        );
    }

    #[test]
    fn a_run_does_not_differ_from_itself_and_a_longer_one_differs_at_its_end() {
        let mut scenario = default_scenario(BUILT_IN);
        let plain = engine::run(scenario.clone());
        assert_eq!(first_difference(&plain, &plain.fork()), None);
        let until_us = scenario.until_us;
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(until_us),
            act: Action::Crash(0),
        });
        let longer = engine::run(scenario);
        let first = first_difference(&plain, &longer).expect("one more record");
        assert_eq!(
            (first.record, first.texts),
            (plain.trace().len(), [None, Some("P1 crashes".into())])
        );
    }
}
