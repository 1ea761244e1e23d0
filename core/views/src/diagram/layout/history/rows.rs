//! Which row each operation stands in.

use super::{Bar, ROW_PX, TAIL_PX};
use lightcone_histories::History;
use std::collections::BTreeSet;
use std::rc::Rc;

/// Least distance between two bars of a row, in pixels.
const APART_PX: f32 = 8.0;
/// With more processes than this, one that begins when another has given up takes over its row, as it did its work.
const PROCESSES_MAX: usize = 8;

/// A row while it fills.
struct Row {
    processes: Vec<Rc<str>>,
    /// Where its last bar ends, and whether that operation never returned.
    end: f32,
    open: bool,
    bars: Vec<usize>,
}

/// Whether rows have several processes, one after the other.
pub(super) fn has_heirs(history: &History, operations: &[usize]) -> bool {
    let processes: BTreeSet<&str> = operations.iter().map(|n| &*history.operations[*n].process).collect();
    processes.len() > PROCESSES_MAX && operations.iter().any(|n| history.operations[*n].returned.is_none())
}

/// Puts the bars into rows, one for each process, and more where its operations overlap; names of the rows with their tops.
pub(super) fn rows(history: &History, bars: &mut [Bar], width: f32) -> Vec<(String, f32)> {
    let operations: Vec<usize> = bars.iter().map(|bar| bar.operation).collect();
    let heirs = has_heirs(history, &operations);
    let mut rows: Vec<Row> = Vec::new();
    for (n, bar) in bars.iter().enumerate() {
        let operation = &history.operations[bar.operation];
        let process = &operation.process;
        let free = |row: &Row| row.end + APART_PX <= bar.from;
        let own = rows.iter().position(|row| row.processes.last() == Some(process) && free(row));
        let is_new = || !rows.iter().any(|row| row.processes.contains(process));
        let heir = || rows.iter().position(|row| row.open && free(row)).filter(|_| heirs && is_new());
        let at = own.or_else(heir).unwrap_or_else(|| {
            rows.push(Row { processes: Vec::new(), end: 0.0, open: false, bars: Vec::new() });
            rows.len() - 1
        });
        let row = &mut rows[at];
        if row.processes.last() != Some(process) {
            row.processes.push(Rc::clone(process));
        }
        (row.end, row.open) = (bar.to, operation.returned.is_none());
        row.bars.push(n);
    }
    // Names in the order in which people count, and several rows of one process together.
    rows.sort_by_key(|row| (row.processes[0].len(), Rc::clone(&row.processes[0])));
    let mut named: Vec<(String, f32)> = Vec::new();
    for (place, row) in rows.iter().enumerate() {
        let top = place as f32 * ROW_PX;
        for (i, &n) in row.bars.iter().enumerate() {
            let next = row.bars.get(i + 1).map_or(width, |next| bars[*next].from - APART_PX);
            let bar = &mut bars[n];
            bar.y = top;
            let open = history.operations[bar.operation].returned.is_none();
            bar.tail = open.then(|| next.min(bar.to + 3.0 * TAIL_PX).max(bar.to));
        }
        let again = place > 0 && rows[place - 1].processes == row.processes;
        let names: Vec<&str> = row.processes.iter().map(|name| &**name).collect();
        named.push((if again { String::new() } else { names.join(", ") }, top));
    }
    named
}
