//! Compact rows, such as `p0: a s1 r3 b`. Courses number either the messages or the other process.

use crate::cleanup::{self, plain, without_tag};
use crate::header::Header;
use crate::rows::{are_commands, is_row_verb};
use crate::source::{Line, body, split_lines};
use crate::vocabulary::literal;
use crate::words::{Dialect, Fragment, Word, join};
use crate::{CompiledScript, Result, ScriptError, compile_script};
use lightcone_scenario::{Labs, Scenario};
use lightcone_trace::Action;
use std::collections::BTreeSet;

/// Whether a word only pads the rows of a matrix to one length, or stands between events.
fn is_padding(word: &Word) -> bool {
    word.is("null") || cleanup::plain(&word.to_source()) == "-" || cleanup::is_arrow_word(word)
}

struct CompactRow<'a> {
    label: Word,
    rest: Fragment<'a>,
    events: Vec<Word>,
}

/// The verb and the number of `s1` or `r3`.
pub(crate) fn split_event(word: &str) -> Option<(&'static str, usize)> {
    let number = plain(word)
        .strip_prefix(['s', 'S', 'r', 'R'])?
        .parse()
        .ok()?;
    let verb = if word.starts_with(['s', 'S']) {
        "send"
    } else {
        "recv"
    };
    Some((verb, number))
}

fn read_row(line: Line<'_>) -> Option<CompactRow<'_>> {
    let (label, rest) = line.whole.split_label()?;
    let mut events = without_tag(cleanup::words(rest, Dialect::Script).ok()?);
    events.retain(|word| !word.is_comma() && !is_padding(word));
    let is_compact = !events.iter().any(|word| is_row_verb(&word.text));
    is_compact.then_some(CompactRow {
        label,
        rest,
        events,
    })
}

/// Compiles the rows under one reading of their numbers. `object` turns an event's verb and number
/// into the words after the verb, such as `m1` or `to B`.
fn compile_reading(
    labs: Labs,
    text: &str,
    rows: &[CompactRow<'_>],
    previous: Option<&Scenario>,
    object: &dyn Fn(&str, usize) -> String,
) -> Result<CompiledScript> {
    let event = |word: &Word| match split_event(&word.text) {
        Some((verb, number)) => format!("{} {verb} {}", word.text, object(verb, number)),
        None => word.to_source(),
    };
    let replacement =
        |row: &CompactRow<'_>| (row.rest.span(), join(row.events.iter().map(event), ", "));
    let script = crate::edit::replace_spans(text, rows.iter().map(replacement).collect());

    // An error points into the rewritten row. Counting the commas before it gives the typed event.
    compile_script(labs, &script, previous).map_err(|error| {
        let before = split_lines(&script)
            .nth(error.line - 1)
            .unwrap_or_default()
            .chars()
            .take(error.column);
        let row = rows
            .iter()
            .find(|row| row.label.line == error.line && row.rest.column <= error.column);
        let word = row.and_then(|row| row.events.get(before.filter(|c| *c == ',').count()));
        ScriptError {
            column: word.map_or(error.column, |word| word.column),
            command: None,
            ..error
        }
    })
}

/// Words such as `to B` for the row with this number, which is the one in its label or else its
/// position from 1. If there is no such row, the result is empty, so that compiling fails.
fn peer(rows: &[CompactRow<'_>], verb: &str, number: usize) -> String {
    let preposition = if verb == "send" { "to" } else { "from" };
    for (position, row) in (1..).zip(rows) {
        let digits = row
            .label
            .text
            .trim_start_matches(|c: char| !c.is_ascii_digit());
        if digits.parse().unwrap_or(position) == number {
            return format!("{preposition} {}", literal(&row.label.value()));
        }
    }
    String::new()
}

pub(super) fn compile(
    labs: Labs,
    text: &str,
    lines: &[Line<'_>],
    previous: Option<&Scenario>,
) -> Option<Result<CompiledScript>> {
    let rows: Vec<CompactRow<'_>> = body(lines).map(read_row).collect::<Option<_>>()?;
    let verbs: BTreeSet<&str> = rows
        .iter()
        .flat_map(|row| &row.events)
        .filter_map(|word| Some(split_event(&word.text)?.0))
        .collect();
    // In ordinary rows, `s1, s2` are the names of local events. So rows with commas count as
    // compact only if they have both sends and receives.
    let has_commas = rows.iter().any(|row| row.rest.text.contains(','));
    let verbs_min = if has_commas { 2 } else { 1 };
    if verbs.len() < verbs_min {
        return None;
    }
    let header = Header::read(labs, lines, previous).ok()?;
    if header.scenario.lab.script_profile().rows.is_none() || are_commands(lines, &header) {
        return None;
    }

    // Try both readings of the numbers. Prefer messages, and add a note if the choice matters.
    let by_message = compile_reading(labs, text, &rows, previous, &|_, number| {
        format!("m{number}")
    });
    let by_process = compile_reading(labs, text, &rows, previous, &|verb, number| {
        peer(&rows, verb, number)
    });
    let arrivals = |compiled: &CompiledScript| {
        let mut actions = compiled.scenario.acts.clone();
        actions.retain(|planned| matches!(planned.act, Action::Message { .. }));
        actions
    };
    let (mut compiled, note) = match (by_message, by_process) {
        (Ok(compiled), Ok(other)) if arrivals(&compiled) != arrivals(&other) => (
            compiled,
            "the numbers were read as messages, so r1 receives what s1 sends; if they are \
             processes, write “send to” and “recv from” with their names",
        ),
        (Err(_), Ok(compiled)) => (
            compiled,
            "the numbers were read as processes, so s1 sends to process 1; as messages, they do \
             not fit together",
        ),
        (result, _) => return Some(result),
    };
    compiled.notes.insert(0, note.into());
    Some(Ok(compiled))
}
