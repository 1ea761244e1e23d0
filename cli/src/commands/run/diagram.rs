//! The space-time diagram as text: one column per process, one row per event, and time running
//! downwards.

use crate::terminal::{BOLD, ERROR_STYLE, FAINT, escape_controls};
use anstyle::Style;
use lightcone_base::format::pluralize;
use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_trace::{LAYER_LINK, NodeId, Record, RecordId, RecordKind};

/// Columns from one lane to the next.
const LANE_WIDTH: usize = 3;
/// Descriptions get at least this many columns, even if the lanes fill the terminal.
const TEXT_WIDTH_MIN: usize = 30;
const LEGEND: &str = "● event  ○ request, reply or change of state  ├─>● message arrives\n× crash \
                      or lost message  ┊ crashed or paused  ! part of a violation";

/// The diagram, with ANSI styles, wrapped at `width` columns.
pub(super) fn format_diagram(run: &Run, width: usize) -> String {
    let trace = run.trace();
    let index = DiagramIndex::of(run);
    let blamed: Vec<RecordId> = run
        .violations()
        .into_iter()
        .flat_map(|v| v.events.into_iter().chain([v.id]))
        .collect();

    // A row has a margin with the id and the time, three columns for a flag, the lanes and a text.
    let id_width = trace.len().to_string().len().max(2);
    let time_width = format_millis(trace.last_us()).len();
    let margin = |id: &str, time: &str| format!("{id:>id_width$} {time:>time_width$}");
    let blank = margin("", "");
    let text_width = width
        .saturating_sub(blank.len() + 3 + LANE_WIDTH * trace.width())
        .max(TEXT_WIDTH_MIN);

    let mut out = String::new();
    for (row, names) in header_rows(run.display_names()).iter().enumerate().rev() {
        let margin = if row == 0 {
            &margin("id", "ms")
        } else {
            &blank
        };
        out += &format!("{BOLD}{margin}   {names}{BOLD:#}\n");
    }

    let mut lanes: Vec<char> = format!("{:LANE_WIDTH$}", '│')
        .repeat(trace.width())
        .chars()
        .collect();
    let mut hidden = 0;
    for id in trace.ids() {
        let record = trace.record(id);
        let is_blamed = blamed.contains(&id);
        if !is_blamed
            && run.event_name(id).is_none()
            && (is_housekeeping(record) || index.is_routine(id))
        {
            hidden += u32::from(record.kind != RecordKind::Boot);
            continue;
        }

        // A lane is dotted while its process is down or paused.
        match record.kind {
            RecordKind::Crash | RecordKind::Pause => lanes[lane_column(record.node)] = '┊',
            RecordKind::Restart | RecordKind::Resume => lanes[lane_column(record.node)] = '│',
            _ => {}
        }

        let (flag, style) = if is_blamed {
            ('!', ERROR_STYLE)
        } else {
            (' ', Style::new())
        };
        let margin = margin(&id.to_string(), &format_millis(record.at_us));
        let first = format!(
            "{FAINT}{margin}{FAINT:#} {style}{flag}{style:#} {}",
            draw_row(run, record, lanes.clone())
        );
        let continued = format!("{blank}   {}", String::from_iter(&lanes));
        let description = describe_record(run, id);
        let description = escape_controls(&description);
        for (i, line) in textwrap::wrap(&description, text_width).iter().enumerate() {
            let start = if i == 0 { &first } else { &continued };
            out += &format!("{start}{style}{line}{style:#}\n");
        }
    }

    out += &format!("\n{LEGEND}\n");
    if hidden > 0 {
        out += &format!(
            "Not shown: {} (heartbeats, link frames, disk writes)\n",
            pluralize(hidden, "routine event", "routine events")
        );
    }
    out + "\n"
}

fn format_millis(us: u64) -> String {
    format!("{}.{:03}", us / 1_000, us % 1_000)
}

fn lane_column(node: NodeId) -> usize {
    usize::from(node) * LANE_WIDTH
}

fn is_housekeeping(record: &Record) -> bool {
    match record.kind {
        RecordKind::Boot | RecordKind::Link | RecordKind::Persist => true,
        RecordKind::Drop => record.code & LAYER_LINK != 0,
        _ => false,
    }
}

/// The rows of process names, bottom row first. Each name starts above its lane, in the lowest row
/// that has room.
fn header_rows(names: &[String]) -> Vec<String> {
    let mut rows: Vec<String> = Vec::new();
    for (lane, name) in names.iter().enumerate() {
        let start = lane * LANE_WIDTH;
        let name = escape_controls(name);
        match rows.iter_mut().find(|row| row.chars().count() < start) {
            Some(row) => *row = format!("{row:start$}{name}"),
            None => rows.push(format!("{:start$}{name}", "")),
        }
    }
    rows
}

/// Draws a record's mark, and its arrow if it has one, over the empty lanes.
fn draw_row(run: &Run, record: &Record, mut cells: Vec<char>) -> String {
    let mark = match record.kind {
        RecordKind::Crash | RecordKind::Drop => '×',
        kind if kind.ticks() => '●',
        _ => '○',
    };
    if matches!(record.kind, RecordKind::Receive | RecordKind::Drop)
        && let Some(message) = record.message_id()
    {
        let message = run.trace().message(message);
        let from = lane_column(message.from);
        let to = lane_column(message.to);
        cells[from.min(to)..from.max(to)].fill('─');
        if from < to {
            cells[from] = '├';
            cells[to - 1] = '>';
        } else if to < from {
            cells[from] = '┤';
            cells[to + 1] = '<';
        }
        cells[to] = mark;
    } else if record.node_id().is_none() {
        let last_lane = cells.len() - LANE_WIDTH;
        cells[..=last_lane].fill('═');
    } else {
        cells[lane_column(record.node)] = mark;
    }
    String::from_iter(cells)
}

fn describe_record(run: &Run, id: RecordId) -> String {
    let record = run.trace().record(id);
    let label = run.display_label(id);
    let kind = record.kind.name();
    let text =
        if label.contains(kind) || matches!(record.kind, RecordKind::State | RecordKind::Drop) {
            label
        } else {
            format!("{kind} {label}")
        };
    let text = run
        .event_name(id)
        .map(|name| format!("{name}: "))
        .unwrap_or_default()
        + &text;
    let clock = run.own_clock(id).map_or(String::new(), |(_, after)| {
        format!(" {}", format!("{after:?}").replace(' ', ""))
    });
    if record.kind == RecordKind::Receive {
        // The arrow is drawn in the row of its arrival, so the text has to say where it started.
        return format!("{text}{clock} (sent at #{})", record.cause);
    }
    text + &clock
}
