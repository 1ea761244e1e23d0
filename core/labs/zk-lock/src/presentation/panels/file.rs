//! Panels for the file's contents and access log.

use super::as_file;
use crate::protocol::file::{AccessLogEntry, FileOp};
use crate::protocol::note::AccessNote;
use crate::protocol::{Ctx, File, Note, ZkLock};
use lightcone_base::format::pluralize;
use lightcone_lab_common::chips::{ROWS_MAX, omission_note};
use lightcone_lab_common::labels::quoted;
use lightcone_lab_common::user_text::{cell_text, diagram_text};
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, Chip, ChipRow, ChipStyle, Highlight, Panel};
use lightcone_trace::hints::Hue;

/// Only this many of the latest lines are shown.
const LINES_MAX: usize = 20;

pub(crate) fn find_file<'a>(
    ctx: &Ctx,
    processes: &'a [ProcessView<'_, ZkLock>],
) -> Option<&'a File> {
    as_file(processes.get(usize::from(ctx.setup.file_node()))?)
}

/// Whether the file has seen an access with an outdated token.
pub(crate) fn has_stale_access(ctx: &Ctx, processes: &[ProcessView<'_, ZkLock>]) -> bool {
    find_file(ctx, processes).is_some_and(|file| file.access_log.iter_from(0).any(is_stale))
}

/// Whether the file has lines, and nobody has changed its counter.
fn is_text(ctx: &Ctx, counter: u64, line_count: u64) -> bool {
    line_count > 0 && counter == ctx.setup.initial_counter
}

pub(crate) fn is_stale(entry: &AccessLogEntry) -> bool {
    entry.stale || !entry.accepted
}

/// The accesses in order, each with its token and result.
pub(super) fn access_log_panel(
    prefix: &TracePrefix<'_, ZkLock>,
    processes: &[ProcessView<'_, ZkLock>],
) -> Panel {
    let ctx = prefix.ctx;
    let mut rows = Vec::new();
    let mut conclusion = "No client has accessed the file yet.".to_string();
    // The disk changes with the record of an access, so its log ends with the same access as the
    // records.
    let on_disk = processes
        .get(usize::from(ctx.setup.file_node()))
        .and_then(|process| process.durable.file.as_deref());
    if let Some(file) = on_disk.filter(|file| !file.access_log.is_empty()) {
        let records = prefix
            .recent()
            .rev()
            .filter_map(|(id, _, note)| match note? {
                Note::Accessed(access) => Some((id, access)),
                _ => None,
            });
        for (i, (id, access)) in (0..file.access_log.len())
            .rev()
            .zip(records)
            .take(prefix.row_limit(ROWS_MAX))
        {
            let cells = access_cells(prefix, i, file.access_log.at(i), access);
            rows.push(ChipRow {
                cells,
                is_current: rows.is_empty(),
                event: Some(id),
            });
        }
        rows.reverse();
        let omission = omission_note(rows.len() < file.access_log.len());
        let line_count = file.lines.len() as u64;
        let contents = if is_text(ctx, file.counter, line_count) {
            format!("The file has {}", pluralize(line_count, "line", "lines"))
        } else {
            format!("The counter is {}", file.counter)
        };
        conclusion = format!(
            "{contents}, and the highest token is {}.{omission}",
            file.fence
        );
    }
    let caption = "Fencing: the file rejects any token lower than the highest it has seen.";
    Panel::chips(
        "File access log",
        caption,
        &["Time", "Client", "Access", "Token", "Result"],
        rows,
        conclusion,
    )
}

fn access_cells(
    prefix: &TracePrefix<'_, ZkLock>,
    index: usize,
    entry: &AccessLogEntry,
    note: &AccessNote,
) -> Vec<Vec<Chip>> {
    let ctx = prefix.ctx;
    let line_count = u64::from(note.line_count);
    let access = match &entry.access.op {
        FileOp::Read if entry.accepted && is_text(ctx, note.counter, line_count) => {
            format!("reads {}", pluralize(line_count, "line", "lines"))
        }
        FileOp::Read if entry.accepted => format!("reads {}", note.counter),
        FileOp::Read => "reads".into(),
        FileOp::SetCounter(value) => format!("writes {value}"),
        FileOp::Append(text) => format!("appends {}", quoted(&cell_text(text))),
        FileOp::Replace(text) => format!("writes {}", quoted(&cell_text(text))),
    };
    let result = match entry.accepted {
        true if entry.stale => Chip::new("Accepted, but stale", ChipStyle::Soft, Hue::Red),
        true => Chip::new("Accepted", ChipStyle::Text, Hue::Green),
        false => Chip::new("Rejected", ChipStyle::Soft, Hue::Red),
    };
    let chips = [
        Chip::text(prefix.format_time(entry.at_us)),
        Chip::bold(ctx.name(entry.client)),
        Chip::text(access),
        Chip::text(entry.access.token.to_string()),
        result.with_question(is_stale(entry).then_some(Topic::Rejected.about(entry.client, index))),
    ];
    chips.map(|chip| vec![chip]).into()
}

/// Counter and lines.
pub(crate) fn contents_panel(ctx: &Ctx, processes: &[ProcessView<'_, ZkLock>]) -> Panel {
    let mut counter = Vec::new();
    let mut lines = Vec::new();
    if let Some(file) = find_file(ctx, processes) {
        counter.push(Cell::marked(file.counter.to_string(), Highlight::Own));
        let skip = file.lines.len().saturating_sub(LINES_MAX);
        let latest = file.lines.values().skip(skip);
        lines.extend(latest.map(|line| Cell::plain(diagram_text(line))));
    }
    Panel::Lists {
        title: "File".into(),
        says: "The counter and the lines of text, newest last.".into(),
        lists: vec![("Counter".into(), counter), ("Lines".into(), lines)],
    }
}
