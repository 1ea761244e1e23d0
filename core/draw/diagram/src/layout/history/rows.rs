//! Assigns operations to rows.

use super::{OperationBar, ROW_PX, TAIL_PX};
use lightcone_consistency::History;
use std::collections::BTreeSet;
use std::rc::Rc;

/// Minimum distance between two bars of a row.
const BAR_SPACING_PX: f32 = 8.0;
/// With more processes than this, a new process reuses the row of one whose last operation never
/// returned.
const PROCESSES_MAX: usize = 8;

#[derive(Default)]
struct Row {
    processes: Vec<Rc<str>>,
    /// Where its last bar ends, and whether that operation never returned.
    end: f32,
    open: bool,
    bars: Vec<usize>,
}

/// Whether processes reuse rows.
pub(super) fn shares_rows(history: &History, operations: &[usize]) -> bool {
    let processes: BTreeSet<&str> = operations
        .iter()
        .map(|n| &*history.operations[*n].process)
        .collect();
    processes.len() > PROCESSES_MAX
        && operations
            .iter()
            .any(|n| history.operations[*n].returned.is_none())
}

/// Gives each process a row, or several if its operations overlap. Returns each row's label and
/// top.
pub(super) fn assign_rows(
    history: &History,
    bars: &mut [OperationBar],
    width: f32,
) -> Vec<(String, f32)> {
    let operations: Vec<usize> = bars.iter().map(|bar| bar.operation).collect();
    let shared_rows = shares_rows(history, &operations);
    let mut rows: Vec<Row> = Vec::new();
    for (n, bar) in bars.iter().enumerate() {
        let operation = &history.operations[bar.operation];
        let process = &operation.process;
        let free = |row: &Row| row.end + BAR_SPACING_PX <= bar.from;
        let own = rows
            .iter()
            .position(|row| row.processes.last() == Some(process) && free(row));
        let is_new = || !rows.iter().any(|row| row.processes.contains(process));
        let reusable_row = || {
            if !shared_rows {
                return None;
            }
            let row = rows.iter().position(|row| row.open && free(row))?;
            is_new().then_some(row)
        };
        let at = own.or_else(reusable_row).unwrap_or_else(|| {
            rows.push(Row::default());
            rows.len() - 1
        });
        let row = &mut rows[at];
        if row.processes.last() != Some(process) {
            row.processes.push(Rc::clone(process));
        }
        row.end = bar.to;
        row.open = operation.returned.is_none();
        row.bars.push(n);
    }

    // Natural order (2 before 10), which also keeps a process's rows together.
    rows.sort_by_key(|row| (row.processes[0].len(), Rc::clone(&row.processes[0])));
    let mut labels: Vec<(String, f32)> = Vec::new();
    for (place, row) in rows.iter().enumerate() {
        let top = place as f32 * ROW_PX;
        for (i, &n) in row.bars.iter().enumerate() {
            let next = row
                .bars
                .get(i + 1)
                .map_or(width, |next| bars[*next].from - BAR_SPACING_PX);
            let bar = &mut bars[n];
            bar.y = top;
            let open = history.operations[bar.operation].returned.is_none();
            bar.tail = open.then(|| next.min(bar.to + 3.0 * TAIL_PX).max(bar.to));
        }

        // Only the first of a process's rows shows its name.
        let is_repeat = place > 0 && rows[place - 1].processes == row.processes;
        let names: Vec<&str> = row.processes.iter().map(|name| &**name).collect();
        let label = if is_repeat {
            String::new()
        } else {
            names.join(", ")
        };
        labels.push((label, top));
    }
    labels
}
