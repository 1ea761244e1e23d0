//! Shows the variables of a program's processes, and what they print.

use super::debugger;
use crate::protocol::note::NoteContent;
use crate::protocol::values::VALUE_CHARS_MAX;
use crate::protocol::{Python, stored_process};
use crate::spec::{OUTPUT_VIEW, VARIABLES_VIEW};
use lightcone_base::format::{shorten, with_thousands};
use lightcone_protocol::{Context, ProcessView, TracePrefix};
use lightcone_python_rpc::Call;
use lightcone_trace::RecordKind;
use lightcone_trace::causality::step_input;
use lightcone_trace::frame::{Cell, Chip, ChipRow, Field, Panel};

/// The table is rebuilt for every frame.
const OUTPUT_ROWS_MAX: usize = 2_000;

pub(crate) fn fields(ctx: &Context<Python>, process: &ProcessView<'_, Python>) -> Vec<Field> {
    let process = stored_process(process);
    let listed = ctx
        .setup
        .call(&Call::Inspect(process.reference()), process.memory);
    let listed =
        listed.unwrap_or_else(|failure| vec![(format!("line {}", failure.line), failure.error)]);
    listed
        .into_iter()
        .map(|(name, value): (String, String)| Field { name, value })
        .collect()
}

pub(crate) fn views(
    prefix: &TracePrefix<'_, Python>,
    processes: &[ProcessView<'_, Python>],
) -> Vec<Panel> {
    let brief = |process| {
        debugger::variables(prefix.ctx, process)
            .into_iter()
            .map(|v| Field {
                name: v.name,
                value: v.text,
            })
            .collect()
    };
    let mut rows = variable_rows(processes.iter().map(brief).collect());
    rows.sort_by_cached_key(|(name, _)| variable_rank(&prefix.ctx.setup.lab.source.text, name));
    vec![variables_table(prefix.ctx, rows), output(prefix)]
}

/// Orders variables as the source mentions them, so that rows keep their places whichever processes
/// have them.
pub fn variable_rank(source: &str, name: &str) -> (usize, String) {
    let attribute = format!("self.{name}");
    let ends_here = |(start, _): &(usize, &str)| {
        !source[start + attribute.len()..].starts_with(|c: char| c.is_alphanumeric() || c == '_')
    };
    (
        source
            .match_indices(&attribute)
            .find(ends_here)
            .map_or(usize::MAX, |(start, _)| start),
        name.into(),
    )
}

fn variable_rows(processes: Vec<Vec<Field>>) -> Vec<(String, Vec<Cell>)> {
    let mut rows: Vec<(String, Vec<Cell>)> = Vec::new();
    let count = processes.len();
    for (node, fields) in processes.into_iter().enumerate() {
        for Field { name, value } in fields {
            let row = rows
                .iter()
                .position(|(known, _)| *known == name)
                .unwrap_or_else(|| {
                    rows.push((name, vec![Cell::plain(""); count]));
                    rows.len() - 1
                });
            let (_, cells) = &mut rows[row];
            cells[node] = Cell::plain(shorten(&value, VALUE_CHARS_MAX));
        }
    }
    rows
}

fn variables_table(ctx: &Context<Python>, rows: Vec<(String, Vec<Cell>)>) -> Panel {
    let caption = "The attributes of each process. Only its disk survives a crash.".into();
    Panel::Table {
        title: VARIABLES_VIEW.into(),
        says: caption,
        columns: ctx.names.clone(),
        rows,
    }
}

fn output(prefix: &TracePrefix<'_, Python>) -> Panel {
    let trace = prefix.history.trace;
    let latest_input = prefix
        .end
        .checked_sub(1)
        .and_then(|latest| step_input(trace, latest));
    // Like the variables, the output shows the whole of the current handler.
    let is_in_handler = |id: &u32| latest_input.is_some() && step_input(trace, *id) == latest_input;
    let end = (prefix.end..trace.len())
        .take_while(is_in_handler)
        .last()
        .map_or(prefix.end, |last| last + 1);
    let rest =
        (prefix.end..end).map(|id| (id, trace.record(id), prefix.history.note(trace.record(id))));
    let prints = prefix
        .recent()
        .chain(rest)
        .rev()
        .filter_map(|(id, record, note)| match &note?.content {
            NoteContent::Label(text) if record.kind == RecordKind::Local => {
                Some((id, record, text))
            }
            _ => None,
        });
    let mut rows = Vec::new();
    for (id, record, text) in prints.take(OUTPUT_ROWS_MAX + 1) {
        let cells = [
            Chip::muted((record.at_us / 1000).to_string()),
            Chip::bold(prefix.ctx.name(record.node)),
            Chip::text(text),
        ];
        let is_current = latest_input.is_some_and(|input| input < id);
        rows.push(ChipRow {
            cells: cells.map(|chip| vec![chip]).into(),
            is_current,
            event: Some(id),
        });
    }
    let is_truncated = rows.len() > OUTPUT_ROWS_MAX || prefix.is_truncated();
    rows.truncate(OUTPUT_ROWS_MAX);
    rows.reverse();
    let conclusion = match is_truncated {
        true => format!(
            "These are the last {}. Go back in time for earlier ones.",
            with_thousands(rows.len() as u64)
        ),
        false => String::new(),
    };
    let caption = "What print() and logging write appears here.";
    Panel::chips(
        OUTPUT_VIEW,
        caption,
        &["ms", "By", "Printed"],
        rows,
        conclusion,
    )
}
