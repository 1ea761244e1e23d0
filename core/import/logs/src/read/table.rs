//! Logs in CSV, with a header and without clocks.

use super::builder::{ExecutionBuilder, RawEvent};
use super::parsed_log::{ParsedLog, push_execution};
use crate::clockless::{TIME_FIELD, TableColumns};
use crate::corrections::{Corrections, LinePart};
use crate::text::range_in;
use lightcone_base::table::read_csv;
use lightcone_execution::text::TIME_KEYS;

/// `None` if the text has no header.
pub(crate) fn read(text: &str, first_line: usize, corrections: &Corrections) -> Option<ParsedLog> {
    let (header, columns) = TableColumns::find_header(text, corrections.get(LinePart::Process))?;
    let (above, text) = text.split_at(range_in(text, header).start);
    let first_line = first_line + above.lines().count();
    let rows = read_csv(text, columns.delimiter);
    let (header, rows) = rows.split_first()?;

    let chosen = |part| {
        header.cells.iter().position(|name| {
            corrections
                .get(part)
                .is_some_and(|rule| name.trim().eq_ignore_ascii_case(rule))
        })
    };
    let time = chosen(LinePart::Time);
    let clock = chosen(LinePart::Clock);

    // If the user has a rule for the time, no other column may keep a name such as "time".
    let has_time_rule = corrections.get(LinePart::Time).is_some();
    let field_name = |column: usize, name: &String| {
        if Some(column) == time {
            TIME_FIELD.into()
        } else if has_time_rule && TIME_KEYS.contains(name) {
            format!("column {name}")
        } else {
            name.clone()
        }
    };

    let mut log = ParsedLog::default();
    let mut builder = ExecutionBuilder::default();
    // Joined files repeat the header.
    for row in rows.iter().filter(|row| row.cells != header.cells) {
        let line = first_line + row.line - 1;
        let cell = |column: usize| row.cells.get(column).map_or("", String::as_str);
        let host = columns.host(cell(columns.text));
        if cell(host).is_empty() {
            log.left_over.get_or_insert((line, 0)).1 += 1;
            continue;
        }

        let others = header.cells.iter().zip(&row.cells).enumerate();
        let others = others.filter(|(column, (_, value))| {
            ![host, columns.text].contains(column) && !value.is_empty()
        });
        builder.add_event(RawEvent {
            line,
            host: cell(host),
            clock: clock.map(cell),
            text: cell(columns.text).into(),
            fields: others
                .map(|(column, (name, value))| (field_name(column, name), value.clone()))
                .collect(),
            ..RawEvent::default()
        });
    }
    push_execution(&mut log, builder, String::new());
    Some(log)
}
