//! Other notations for a run with vector clocks. Each is translated into a script.

pub(crate) mod arrows;
pub(crate) mod compact;

use crate::source::{Line, body, lines, with_keyword};
use crate::words::Fragment;
use crate::{CompiledScript, Result};
use lightcone_scenario::{Labs, Scenario};

/// `None` if the text is in neither notation.
pub(crate) fn compile(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
) -> Option<Result<CompiledScript>> {
    let lines = lines(text);
    if arrows::is_sequence_diagram(text, &lines) {
        let as_script = |error| arrows::compile_among_commands(labs, text, previous).ok_or(error);
        Some(arrows::compile(labs, text, previous).or_else(as_script))
    } else if let Some(row) = first_history_row(&lines) {
        Some(row.error(
            "this seems to be a history of operations: open it as a file in the page, or check it \
             with lightcone history",
        ))
    } else {
        compact::compile(labs, text, &lines, previous)
    }
}

/// The first row of a text that has only rows such as `P2: R(x)1 W(x)2`. As a script, it would be
/// local events with odd names.
fn first_history_row<'a>(lines: &[Line<'a>]) -> Option<Fragment<'a>> {
    let is_access = |word: &str| {
        let arguments = word.strip_prefix(['R', 'W', 'r', 'w']).unwrap_or_default();
        arguments.starts_with('(') && !arguments.trim_end_matches(',').ends_with(')')
    };
    let is_row = |row: Fragment<'_>| {
        row.split_label().is_some_and(|(_, rest)| {
            !rest.text.is_empty() && rest.text.split_whitespace().all(is_access)
        })
    };
    let first = body(lines).next()?.whole;
    let has_lab = with_keyword(lines, "lab").next().is_some();
    (!has_lab && body(lines).all(|line| is_row(line.whole))).then_some(first)
}
