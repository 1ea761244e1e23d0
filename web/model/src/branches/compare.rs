//! Compares two branches: their first difference, and the records that only one has.

use super::{BranchId, CompareTarget};
use lightcone_base::json::millis_text;
use lightcone_diagram::{DiagramIndex, tooltips};
use lightcone_engine::Run;
use lightcone_trace::frame::Frame;
use lightcone_trace::{NO_NODE, RecordId};
use std::collections::{BTreeMap, BTreeSet};

/// Records compared after the first difference: far more than a diagram shows individually.
const COMPARED_MAX: u32 = 20_000;

/// The first difference between two runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FirstDifference {
    /// Id of the first record that differs.
    pub record: RecordId,
    /// Time of the earlier of the two records.
    pub at_us: u64,
    /// For each run, false if it ends before this record.
    pub has_record: [bool; 2],
}

/// The branch that the current one is compared with.
pub struct Comparison {
    pub branch: BranchId,
    pub run: Run,
    pub index: DiagramIndex,
    pub frame: Frame,
    pub first_difference: Option<FirstDifference>,
    /// For each run, the first event that the other does not have at that time, in words.
    pub first_unique_labels: [Option<String>; 2],
    /// Records unique to the current branch, and to this one.
    pub unique_records: [BTreeSet<RecordId>; 2],
    /// How far the runs were compared.
    pub until_us: u64,
    pub hover: Option<RecordId>,
    /// Its separate time; `None` while it follows the current branch.
    pub unlinked_time_us: Option<u64>,
    /// How it is derived from the current branch, if it repeats that branch's actions.
    pub variant: Option<CompareTarget>,
}

/// Commands for the time of the compared run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ComparedClockCommand {
    /// Separates its time from the current run's, or links them again.
    Unlink {
        enabled: bool,
    },
    Step {
        forward: bool,
    },
    /// In microseconds.
    Seek(u64),
}

impl Comparison {
    /// Compares two runs at least up to `until_us`.
    pub fn new(current: &Run, other: BranchId, mut run: Run, until_us: u64) -> Comparison {
        let end_us = |run: &Run| {
            let last_us = run.trace().last_us();
            last_us.max(run.scenario().until_us)
        };
        let until_us = until_us.max(end_us(current)).max(end_us(&run));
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
        let alone = first.map_or_else(Default::default, |d| {
            [
                unique(&completed, &run, d.record),
                unique(&run, &completed, d.record),
            ]
        });
        let first_unique_label = |ours: &Run, theirs: &Run| {
            let id = unique_records(ours, theirs, first?.record).next()?;
            Some(format!(
                "{} ({} ms)",
                tooltips::describe_event(ours, id),
                millis_text(ours.trace().record(id).at_us)
            ))
        };
        let departures = [
            first_unique_label(&completed, &run),
            first_unique_label(&run, &completed),
        ];
        let index = DiagramIndex::of(&run);
        Comparison {
            branch: other,
            frame: run.frame(),
            index,
            run,
            first_difference: first,
            first_unique_labels: departures,
            unique_records: alone,
            until_us,
            hover: None,
            unlinked_time_us: None,
            variant: None,
        }
    }

    /// The compared run's time, given the current run's.
    pub fn now_us(&self, current_us: f64) -> f64 {
        self.unlinked_time_us.map_or(current_us, |us| us as f64)
    }

    pub(crate) fn set_clock(&mut self, clock: ComparedClockCommand, current_us: u64) {
        let now_us = self.unlinked_time_us.unwrap_or(current_us);
        let trace = self.run.trace();
        self.unlinked_time_us = match clock {
            ComparedClockCommand::Unlink {
                enabled: is_unlinked,
            } => is_unlinked.then_some(now_us),
            ComparedClockCommand::Seek(us) => Some(us.min(self.until_us)),
            ComparedClockCommand::Step { forward: true } => {
                let next = trace.count_until(now_us);
                Some(if next < trace.len() {
                    trace.record(next).at_us
                } else {
                    self.until_us
                })
            }
            ComparedClockCommand::Step { forward: false } => {
                let before = trace.first_at(now_us).checked_sub(1);
                Some(before.map_or(0, |id| trace.record(id).at_us))
            }
        };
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
    let (x, y) = (a.trace().record(i), b.trace().record(j));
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

pub fn first_difference(a: &Run, b: &Run) -> Option<FirstDifference> {
    let (len_a, len_b) = (a.trace().len(), b.trace().len());
    let record = (0..len_a.max(len_b))
        .find(|&id| id >= len_a || id >= len_b || !records_match(a, id, b, id))?;
    let at = |run: &Run, len: u32| (record < len).then(|| run.trace().record(record).at_us);
    let times = [at(a, len_a), at(b, len_b)];
    let at_us = times.into_iter().flatten().min().unwrap_or(0);
    Some(FirstDifference {
        record,
        at_us,
        has_record: times.map(|t| t.is_some()),
    })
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
        let (first, end) = (
            other.trace().first_at(at_us),
            other.trace().count_until(at_us),
        );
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
    use lightcone_trace::{Action, ActionTime, PlannedAction, RecordKind};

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
        let first = comparison.first_difference.expect("one has crashed");
        assert_eq!(first.at_us, 60_000);
        assert_eq!(crashed.trace().record(first.record).kind, RecordKind::Crash);
        assert!(comparison.unique_records[1].contains(&first.record));
        // The next record of the plain run happens in both, so it is no departure.
        assert_eq!(
            comparison.first_unique_labels,
            ["P2 gets a request: local (104 ms)", "P2 crashes (60 ms)"].map(|s| Some(s.into()))
        );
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
    fn the_compared_run_can_have_an_unlinked_clock() {
        let plain = engine::run(default_scenario(BUILT_IN));
        let mut comparison = Comparison::new(&plain, 1, plain.fork(), 0);
        assert_eq!(comparison.now_us(70_000.0), 70_000.0, "it goes along");
        comparison.set_clock(ComparedClockCommand::Unlink { enabled: true }, 70_000);
        assert_eq!(
            comparison.now_us(20_000.0),
            70_000.0,
            "it stays where it was"
        );
        comparison.set_clock(ComparedClockCommand::Step { forward: false }, 20_000);
        assert_eq!(comparison.unlinked_time_us, Some(58_000));
        comparison.set_clock(ComparedClockCommand::Step { forward: true }, 20_000);
        assert_eq!(comparison.unlinked_time_us, Some(70_000));
        comparison.set_clock(ComparedClockCommand::Seek(u64::MAX), 20_000);
        assert_eq!(
            comparison.unlinked_time_us,
            Some(comparison.until_us),
            "no further than both are known"
        );
        comparison.set_clock(ComparedClockCommand::Step { forward: true }, 20_000);
        assert_eq!(comparison.unlinked_time_us, Some(comparison.until_us));
        comparison.set_clock(ComparedClockCommand::Seek(0), 20_000);
        comparison.set_clock(ComparedClockCommand::Step { forward: false }, 20_000);
        assert_eq!(comparison.unlinked_time_us, Some(0));
        comparison.set_clock(ComparedClockCommand::Unlink { enabled: false }, 20_000);
        assert_eq!(comparison.now_us(20_000.0), 20_000.0);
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
            (first.record, first.has_record),
            (plain.trace().len(), [false, true])
        );
    }
}
