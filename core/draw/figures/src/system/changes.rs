//! Finds what has just changed, by comparing each card with that of half a network delay ago.

use super::System;
use super::process::Process;
use crate::view::ViewSource;
use lightcone_trace::RecordId;
use lightcone_trace::cards::{CardRow, RowKind};
use lightcone_trace::frame::Status;

/// After a jump, the earlier cards come from a replay, which only a short run can afford.
const REPLAYED_RECORDS_MAX: u32 = 3_000;
/// A playing run compares with cards that are up to this many records too old.
const SKIPPED_RECORDS_MAX: u32 = 12;

/// The cards of the latest instants, which save a playing run from replaying its past.
#[derive(Default)]
pub struct RecentCards {
    /// With the positions of the cursor, oldest first.
    instants: Vec<(RecordId, Vec<Process>)>,
}

impl RecentCards {
    /// Marks the changes in `system`, which is that at the cursor of `source`.
    pub fn mark_changes(&mut self, source: ViewSource<'_>, system: &mut System, is_playing: bool) {
        let run = source.run;
        let since_us = run.now_us().saturating_sub(run.mean_delay_us() / 2 + 1);
        let since = run.trace().count_until(since_us).min(run.position());

        let tolerance = if is_playing { SKIPPED_RECORDS_MAX } else { 0 };
        let useful = since.saturating_sub(tolerance)..run.position();
        self.instants
            .retain(|(position, _)| useful.contains(position));
        self.instants
            .push((run.position(), system.processes.clone()));
        if self.instants[0].0 > since
            && !is_playing
            && let Some(cards) = replay(source, since)
        {
            self.instants.insert(0, (since, cards));
        }

        let baseline = self
            .instants
            .iter()
            .rposition(|(position, _)| *position <= since);
        mark_differences(
            &mut system.processes,
            &self.instants[baseline.unwrap_or(0)].1,
        );
    }
}

fn replay(source: ViewSource<'_>, position: RecordId) -> Option<Vec<Process>> {
    let run = source.run;
    if run.position() > REPLAYED_RECORDS_MAX || run.first_position() > 0 {
        return None;
    }
    let mut earlier = run.fork();
    earlier.seek(position);
    let source = ViewSource {
        run: &earlier,
        ..source
    };
    Some(System::new(source, &earlier.frame(), &[]).processes)
}

impl System {
    /// Marks what has changed since the instant of the record `first` began.
    pub(crate) fn mark_changes_since(&mut self, source: ViewSource<'_>, first: RecordId) {
        let trace = source.run.trace();
        if first >= source.run.position() {
            return;
        }
        // That the processes have started is no change.
        let since = match trace.record(first).at_us {
            0 => first,
            at_us => trace.first_at(at_us),
        };
        if let Some(earlier) = replay(source, since) {
            mark_differences(&mut self.processes, &earlier);
        }
    }

    /// Marks what has changed since the previous picture of a series.
    pub(crate) fn mark_changes(&mut self, previous: &System) {
        mark_differences(&mut self.processes, &previous.processes);
    }
}

fn mark_differences(processes: &mut [Process], earlier: &[Process]) {
    for (process, before) in processes.iter_mut().zip(earlier) {
        process.changed_items.clear();
        // A crash or a restart changes the whole card, and its header says so.
        let is_comparable = ![process.status, before.status].contains(&Status::Crashed);
        process.is_summary_changed = is_comparable && process.card.summary != before.card.summary;
        if !is_comparable {
            continue;
        }

        for (number, row) in process.card.rows.iter().enumerate() {
            // Rows may change places, and several may have the same label. The most similar one is
            // the earlier form of this row.
            let similarity = |&(old_number, old): &(usize, &CardRow)| {
                let common = row.items.iter().filter(|item| old.items.contains(item));
                (common.count(), old_number == number)
            };
            let old_rows = before.card.rows.iter().enumerate();
            let old_row = old_rows
                .filter(|(_, old)| old.label == row.label)
                .max_by_key(similarity);
            for position in 0..row.items.len() {
                if !old_row.is_some_and(|(_, old)| had_item(old, row, position)) {
                    process.changed_items.push((number, position));
                }
            }
        }
    }
}

fn had_item(old: &CardRow, row: &CardRow, position: usize) -> bool {
    let item = &row.items[position];
    match row.kind {
        RowKind::Vector => old.items.get(position) == Some(item),
        RowKind::Log => {
            let index = row.count.saturating_sub(row.items.len()) + position;
            let old_position = index.checked_sub(old.count.saturating_sub(old.items.len()));
            old_position.is_none_or(|position| old.items.get(position) == Some(item))
        }
        // The items of a list move up without changing.
        _ => old.items.contains(item),
    }
}
