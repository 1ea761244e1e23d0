//! Compact rows, such as `p0: a s1 r3 b`. Courses number either the messages or the other process.

use crate::header::Header;
use crate::rows::{ROW_VERBS, are_commands};
use crate::source::{Line, LineKind, lines};
use crate::vocabulary::literal;
use crate::words::{Commas, Fragment, Word, find_keyword};
use crate::{CompiledScript, Result, ScriptError, compile_script};
use lightcone_scenario::{Labs, Scenario};
use lightcone_trace::Action;
use std::collections::BTreeSet;

/// Pads the rows of a matrix to one length.
const PADDING: [&str; 2] = ["null", "-"];

struct CompactRow<'a> {
    label: Word,
    rest: Fragment<'a>,
    events: Vec<Word>,
}

/// The verb and the number of `s1` or `r3`.
pub(crate) fn split_event(word: &str) -> Option<(&'static str, usize)> {
    let number = word.strip_prefix(['s', 'S', 'r', 'R'])?.parse().ok()?;
    Some((
        if word.starts_with(['s', 'S']) {
            "send"
        } else {
            "recv"
        },
        number,
    ))
}

fn read_row<'a>(line: &Line<'a>) -> Option<CompactRow<'a>> {
    let (label, rest) = line.whole.split_label()?;
    let mut events = rest.words(Commas::Separate).ok()?;
    events.retain(|word| !word.is_comma() && !PADDING.iter().any(|padding| word.is(padding)));
    let is_compact = !events
        .iter()
        .any(|word| find_keyword(&word.text, ROW_VERBS).is_some());
    is_compact.then_some(CompactRow {
        label,
        rest,
        events,
    })
}

/// Compiles the rows with what `object` makes of each number.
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
    let replacement = |row: &CompactRow<'_>| {
        (
            row.rest.span(),
            row.events.iter().map(event).collect::<Vec<_>>().join(", "),
        )
    };
    let script = crate::edit::replace_spans(text, rows.iter().map(replacement).collect());
    compile_script(labs, &script, previous).map_err(|error| {
        let before = script
            .lines()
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

/// `None` unless every number is that of a row.
fn compile_by_process(
    labs: Labs,
    text: &str,
    rows: &[CompactRow<'_>],
    previous: Option<&Scenario>,
) -> Option<CompiledScript> {
    let row_number = |i: usize| {
        rows[i]
            .label
            .text
            .trim_start_matches(|c: char| !c.is_ascii_digit())
            .parse()
            .unwrap_or(i + 1)
    };
    let object = |verb: &str, number: usize| {
        let peer = (0..rows.len())
            .find(|i| row_number(*i) == number)
            .map(|i| literal(&rows[i].label.value()));
        peer.map(|peer| format!("{} {peer}", if verb == "send" { "to" } else { "from" }))
            .unwrap_or_default()
    };
    compile_reading(labs, text, rows, previous, &object).ok()
}

pub(super) fn compile(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
) -> Option<Result<CompiledScript>> {
    let lines = lines(text);
    let body: Vec<&Line<'_>> = lines
        .iter()
        .filter(|line| line.kind == LineKind::Body)
        .collect();
    let rows: Vec<CompactRow<'_>> = body
        .iter()
        .map(|line| read_row(line))
        .collect::<Option<_>>()?;
    let verbs: BTreeSet<&str> = rows
        .iter()
        .flat_map(|row| &row.events)
        .filter_map(|word| Some(split_event(&word.text)?.0))
        .collect();
    // In ordinary rows, `s1, s2` are the names of local events.
    let has_commas = rows.iter().any(|row| row.rest.text.contains(','));
    if verbs.len() <= usize::from(has_commas) {
        return None;
    }
    Header::read(labs, &lines, previous).ok().filter(|header| {
        header.scenario.lab.script_profile().rows.is_some() && !are_commands(&body, header)
    })?;
    let by_message = compile_reading(labs, text, &rows, previous, &|_, number| {
        format!("m{number}")
    });
    let arrivals = |compiled: &CompiledScript| {
        compiled
            .scenario
            .acts
            .iter()
            .filter(|planned| matches!(planned.act, Action::Message { .. }))
            .cloned()
            .collect::<Vec<_>>()
    };
    let (mut compiled, note) = match (by_message, compile_by_process(labs, text, &rows, previous)) {
        (Ok(compiled), Some(other)) if arrivals(&compiled) != arrivals(&other) => (
            compiled,
            "the numbers were read as messages, so r1 receives what s1 sends; if they are \
             processes, write “send to” and “recv from” with their names",
        ),
        (Err(_), Some(compiled)) => (
            compiled,
            "the numbers were read as processes, so s1 sends to process 1; as messages, they do \
             not fit together",
        ),
        (result, _) => return Some(result),
    };
    compiled.notes.insert(0, note.into());
    Some(Ok(compiled))
}
