//! Logs in CSV, with a header and without clocks.

use super::builder::{ExecutionBuilder, RawEvent};
use super::{ParsedLog, push_execution};
use crate::clockless::TableColumns;
use lightcone_base::table::read_csv;

pub(super) fn read(text: &str, first_line: usize, columns: TableColumns) -> ParsedLog {
    let (mut log, mut builder) = (ParsedLog::default(), ExecutionBuilder::default());
    let rows = read_csv(text, columns.delimiter);
    let Some((header, rows)) = rows.split_first() else { return log };
    // Joined files repeat the header.
    for row in rows.iter().filter(|row| row.cells != header.cells) {
        let (line, cell) =
            (first_line + row.line - 1, |column: usize| row.cells.get(column).map_or("", String::as_str));
        let host = columns.host(cell(columns.text));
        if cell(host).is_empty() {
            log.left_over.get_or_insert((line, 0)).1 += 1;
            continue;
        }
        let others = header.cells.iter().zip(&row.cells).enumerate();
        let others = others.filter(|(column, (_, value))| ![host, columns.text].contains(column) && !value.is_empty());
        builder.add_event(RawEvent {
            line,
            host: cell(host),
            text: cell(columns.text).into(),
            fields: others.map(|(_, (name, value))| (name.clone(), value.clone())).collect(),
            ..RawEvent::default()
        });
    }
    push_execution(&mut log, builder, String::new());
    log
}
