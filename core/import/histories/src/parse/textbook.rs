//! One row of reads and writes for each process, as in textbooks: `P2: R(x)1 W(x)2`.

use super::{DETECTION_BYTES, LineError};
use crate::model::Model;
use crate::operation::{Call, History, HistoryPosition, NO_TIMES_NOTE, Operation, Value};
use lightcone_base::decode::truncate_to_bytes;
use lightcone_base::format::shorten;
use std::collections::{BTreeMap, BTreeSet};

const INITIAL_VALUES: [&str; 4] = ["nil", "null", "none", "⊥"];
/// With one of these words, the rows are a script's.
const SCRIPT_WORDS: [&str; 5] = ["lab", "send", "recv", "receive", "local"];
/// Enough to find the place of an error in its line.
const CITED_CHARS_MAX: usize = 20;

/// The lines with their numbers, without comments and Markdown fences.
fn content_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let lines = text.trim_start_matches('\u{feff}').lines().map(|line| {
        let comment = ["#", "//", "```"]
            .iter()
            .filter_map(|sign| line.find(sign))
            .min();
        line[..comment.unwrap_or(line.len())].trim()
    });
    (1..).zip(lines).filter(|(_, line)| !line.is_empty())
}

fn is_separator(c: char) -> bool {
    c.is_whitespace() || matches!(c, ',' | ';')
}

fn is_word(text: &str) -> bool {
    text.contains(char::is_alphanumeric)
        && text
            .chars()
            .all(|c| c.is_alphanumeric() || "_-.'".contains(c))
}

/// Splits `P2: R(x)1 W(x)2` into the process and its operations.
fn split_row(line: &str) -> Option<(&str, &str)> {
    let (process, operations) = line.split_once(':')?;
    let is_name = process.trim_end().split(' ').all(is_word);
    is_name.then_some((process.trim_end(), operations.trim_start()))
}

/// The key and call of `W(x)1`, `W2(x)=1` or `W(x, 1)` at the start of a text, and the rest.
fn split_operation(text: &str) -> Option<(&str, Call, &str)> {
    let (verb, rest) = text.split_once('(')?;
    let (arguments, rest) = rest.split_once(')')?;
    let (key, value, rest) = match arguments.split_once([',', '=']) {
        // The value is inside the brackets: `W(x, 1)` or `W(x=1)`.
        Some((key, value)) => (key, value.trim(), rest.trim_start_matches('.')),
        // The value follows them: `R(x)1`, `R(x)=1` or `R(x) -> 1`.
        None => {
            let rest = rest
                .trim_start()
                .trim_start_matches("->")
                .trim_start_matches(['=', ':', '→', ' ']);
            let (value, rest) = rest.split_once(is_separator).unwrap_or((rest, ""));
            (arguments, value.trim_end_matches('.'), rest)
        }
    };

    let value = if INITIAL_VALUES.contains(&value.to_lowercase().as_str()) {
        Value::Nil
    } else if is_word(value) {
        Value::Plain(value.into())
    } else {
        return None;
    };

    // The 2 of `W2(x)1` is ignored, since the row already names the process.
    let verb = verb.trim_end_matches(char::is_numeric).to_lowercase();
    let call = match verb.as_str() {
        "r" | "read" => Call::Read(value),
        "w" | "write" => Call::Write(value),
        _ => return None,
    };
    is_word(key.trim()).then_some((key.trim(), call, rest.trim_start_matches(is_separator)))
}

/// Whether a text is meant to be in this format: at least half of its lines start like such rows.
pub(super) fn matches_format(text: &str) -> bool {
    let mut rows = 0;
    let mut others = 0;
    for (_, line) in content_lines(truncate_to_bytes(text, DETECTION_BYTES)) {
        let lower = line.to_lowercase();
        let mut words = lower.split([' ', '\t', ',', ':', '(']);
        if words.any(|word| SCRIPT_WORDS.contains(&word)) {
            return false;
        }
        match split_row(line) {
            // A row without operations, such as `P3:`, counts for neither side.
            Some((_, "")) => {}
            Some((_, operations)) if split_operation(operations).is_some() => rows += 1,
            _ => others += 1,
        }
    }
    rows > 0 && rows >= others
}

pub(super) fn parse(text: &str, model: Model) -> Result<History, LineError> {
    if !matches!(model, Model::Register | Model::CasRegister | Model::Kv) {
        let message = format!(
            "rows of reads and writes do not fit the {} model; use kv",
            model.name()
        );
        return Err(LineError::new(0, message));
    }

    let mut history = History::default();
    // A second row of a process continues its first.
    let mut row_widths: BTreeMap<&str, usize> = BTreeMap::new();
    for (line, row) in content_lines(text) {
        let Some((process, mut rest)) = split_row(row) else {
            return Err(LineError::new(
                line,
                "expected a row such as P2: R(x)1 W(x)2",
            ));
        };
        let width = row_widths.entry(process).or_default();
        *width += row.len();
        while !rest.is_empty() {
            let Some((key, call, after)) = split_operation(rest) else {
                let found = shorten(rest, CITED_CHARS_MAX);
                let message = format!(
                    "expected an operation with its value, such as R(x)1 or W(x)2, found {found:?}"
                );
                return Err(LineError::new(line, message));
            };
            history.operations.push(Operation {
                process: process.into(),
                key: Some(key.into()),
                call,
                invoked: HistoryPosition {
                    place: *width - rest.len(),
                    line,
                    at_us: None,
                },
                returned: None,
                write: None,
            });
            rest = after;
        }
    }

    // The chart follows the text's columns. No verdict depends on them.
    history
        .operations
        .sort_by_key(|operation| operation.invoked.place);
    for (index, operation) in history.operations.iter_mut().enumerate() {
        operation.invoked.place = 2 * index;
        operation.returned = Some(operation.invoked.just_after());
    }
    history.notes.push(NO_TIMES_NOTE.into());
    resolve_reads_of_zero(&mut history);
    Ok(history)
}

/// In many textbooks, variables start at 0.
fn resolve_reads_of_zero(history: &mut History) {
    let zero = Value::Plain("0".into());
    let read = Call::Read(zero.clone());
    let write = Call::Write(zero);
    let writes = history.operations.iter().filter(|o| o.call == write);
    let written_keys: BTreeSet<_> = writes.map(|o| o.key.clone()).collect();
    for operation in history.operations.iter_mut().filter(|o| o.call == read) {
        let note = if written_keys.contains(&operation.key) {
            "where 0 is written, a read of 0 must see such a write; use NIL for the initial value"
        } else {
            operation.call = Call::Read(Value::Nil);
            "a 0 that nobody writes is read as the initial value, nil"
        };
        if history.notes.iter().all(|known| known != note) {
            history.notes.push(note.into());
        }
    }
}
