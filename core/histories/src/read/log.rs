//! Operations in columns, such as `0 :invoke :cas [3 0]`: alone in Jepsen's `history.txt`, and after a prefix in its
//! logs.

use super::LineError;
use super::datum::Datum;
use super::edn;
use super::jepsen::{Event, assemble};
use crate::model::Model;
use crate::operation::History;

/// The loggers that print operations.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];
const TYPES: [&str; 4] = ["invoke", "ok", "fail", "info"];

/// Whether a text has an invocation in this format.
pub(super) fn looks_like(text: &str) -> bool {
    text.lines().filter(|line| line.contains("invoke")).any(|line| operation(line).is_some())
}

fn word(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    text.split_at(text.find(char::is_whitespace).unwrap_or(text.len()))
}

/// The part of a line from the process on, or `None` if the line is about something else.
fn operation(line: &str) -> Option<&str> {
    let logged = LOGGERS.iter().find_map(|logger| line.split_once(logger)).map(|(_, rest)| rest);
    let mut rest = logged.map_or(line, |rest| rest.trim_start_matches(':').trim_start().trim_start_matches('-'));
    let mut is_first = true;
    loop {
        let (process, after) = word(rest);
        // Logs also quote operations as maps, in warnings and in the final analysis.
        if process.is_empty() || process.contains("{:") || process == ":process" {
            return None;
        }
        let kind = word(after).0;
        let (is_keyword, is_type) = (kind.starts_with(':'), TYPES.contains(&kind.trim_start_matches(':')));
        let is_process = process == ":nemesis" || process.bytes().all(|b| b.is_ascii_digit());
        // Where an operation is expected, two of the three signs suffice, so that a damaged line is reported and not
        // skipped.
        let is_expected = is_first && (logged.is_some() || line.starts_with(|c: char| c.is_alphanumeric() || c == '"'));
        let signs = [is_process, is_keyword && kind != ":nemesis", is_type].into_iter().filter(|sign| *sign).count();
        if signs + usize::from(is_expected) >= 3 {
            return Some(rest);
        }
        (rest, is_first) = (after, false);
    }
}

/// Reads a history in this format.
pub(super) fn read(text: &str, model: Model) -> Result<History, LineError> {
    assemble(text.lines().zip(1..).filter_map(|(line, n)| Some(event(operation(line)?, n))), model)
}

fn event(text: &str, line: usize) -> Result<Event, LineError> {
    let (process, rest) = word(text);
    let (kind, rest) = word(rest);
    let (f, rest) = word(rest);
    if f.is_empty() {
        return Err(LineError::new(line, "expected an operation such as :read, found the end of the line"));
    }
    let keyword = |text: &str| Datum::Word(text.trim_start_matches(':').into());
    // The value of a failure or of the nemesis is free text, and an error may follow any value.
    let has_value =
        process != ":nemesis" && (kind.ends_with("invoke") || kind.ends_with("ok")) && !rest.trim().is_empty();
    let pairs = [
        ("process", edn::first(process, line)?),
        ("type", keyword(kind)),
        ("f", keyword(f)),
        ("value", if has_value { edn::first(rest.trim(), line)? } else { Datum::Nil }),
    ];
    Event::of(&Datum::Map(pairs.map(|(key, value)| (key.to_string(), value)).into()), line)
}
