//! Parses histories, detecting the format from the content:
//!
//! - Jepsen's EDN: one map per call or return, optionally in a vector, such as
//!   `{:process 0, :type :invoke, :f :write, :value 3}`. Porcupine's key-value histories add
//!   `:key`.
//! - Jepsen's `history.txt` and its logs: `0 :invoke :write 3`, optionally after a logger's prefix.
//! - JSON from `lightcone run --history`, or with the EDN keys: lines, pretty-printed objects or an
//!   array.
//! - A textbook's rows, which have no times: `P2: R(x)1 W(x)2`.
//!
//! `:fail` means that the operation did not happen. With `:info` or no return, its outcome is
//! unknown.

mod columns;
mod edn;
mod jepsen;
mod json;
mod lightcone;
mod textbook;
mod value;

use super::model::Model;
use super::operation::{Call, History, Operation, Value};
use lightcone_base::decode::{normalize_lines, strip_ansi_escapes, truncate_to_bytes};
use std::fmt;

/// A one-sentence error in a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineError {
    /// Counted from 1; 0 for an error about the whole text.
    pub line: usize,
    /// The error message.
    pub what: String,
}

impl LineError {
    pub(super) fn new(line: usize, message: impl Into<String>) -> LineError {
        // Keep the message on one line, even if quoted names contain control characters.
        let message = message
            .into()
            .chars()
            .map(|c| if c.is_control() { ' ' } else { c })
            .collect();
        LineError {
            line,
            what: message,
        }
    }
}

impl fmt::Display for LineError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.line == 0 {
            f.write_str(&self.what)
        } else {
            write!(f, "line {}: {}", self.line, self.what)
        }
    }
}

impl std::error::Error for LineError {}

/// Reads a history for a model.
///
/// # Errors
/// If the text is malformed, is in an unknown format, or has an operation that the model lacks.
pub fn parse_history(text: &str, model: Model) -> Result<History, LineError> {
    let text = normalize_lines(text);
    let text = &*strip_ansi_escapes(&text).map_or(text, Into::into);
    match detect_format(text) {
        Some(HistoryFormat::Json) => json::parse(text, model),
        Some(HistoryFormat::Edn) => edn::parse(text, model),
        Some(HistoryFormat::Columns) => columns::parse(text, model),
        Some(HistoryFormat::Textbook) => textbook::parse(text, model),
        None => Err(
            match text.lines().position(|line| !line.trim().is_empty()) {
                None => LineError::new(0, "this history is empty"),
                Some(blank_lines) => LineError::new(blank_lines + 1, UNKNOWN_FORMAT_MESSAGE),
            },
        ),
    }
}

const UNKNOWN_FORMAT_MESSAGE: &str = "this is not a history: expected EDN maps such as {:process \
                                      0, :type :invoke, :f :read, :value nil}, their JSON \
                                      equivalent, lines such as \"0 :invoke :read nil\" or \
                                      \"P2: R(x)1 W(x)2\", or the output of lightcone run --history";
/// Bytes at the start of a text in which the keys of a history must appear.
const DETECTION_BYTES: usize = 20_000;

enum HistoryFormat {
    Json,
    Edn,
    Columns,
    Textbook,
}

fn detect_format(text: &str) -> Option<HistoryFormat> {
    let start =
        text.trim_start_matches(|c: char| c.is_whitespace() || matches!(c, ',' | '\u{feff}'));

    // The first map, which may be in a list, is `{"process": 0}` or `{:process 0}`.
    let first_item = start.strip_prefix(['[', '(']).unwrap_or(start).trim_start();
    if let Some(map) = first_item.strip_prefix('{') {
        let has_quoted_key = map.trim_start().starts_with('"');
        return Some(if has_quoted_key {
            HistoryFormat::Json
        } else {
            HistoryFormat::Edn
        });
    }

    // EDN may also start with a comment, or with a tag such as `#jepsen.history.Op`.
    if start.starts_with(';') || start.starts_with("#jepsen") {
        return Some(HistoryFormat::Edn);
    }
    if textbook::matches_format(text) {
        return Some(HistoryFormat::Textbook);
    }
    if columns::matches_format(text) {
        return Some(HistoryFormat::Columns);
    }

    // This comes last, because a log's prefix or a textbook's comment may start in the same way.
    start
        .starts_with(['[', '(', '#'])
        .then_some(HistoryFormat::Edn)
}

/// Whether a text is a history rather than a log or a scenario.
pub fn is_history(text: &str) -> bool {
    let has_keys = |keys: &[&str]| {
        keys.iter()
            .all(|key| truncate_to_bytes(text, DETECTION_BYTES).contains(key))
    };
    match detect_format(strip_ansi_escapes(text).as_deref().unwrap_or(text)) {
        Some(HistoryFormat::Json) => {
            has_keys(&["\"process\"", "\"type\""])
                && (has_keys(&["\"f\""]) || has_keys(&["\"operation\""]))
        }
        Some(HistoryFormat::Edn) => {
            has_keys(&[":type ", ":process "]) || has_keys(&[":type ", ":f "])
        }
        Some(HistoryFormat::Columns) => text.contains(":invoke") || text.contains("\tinvoke"),
        Some(HistoryFormat::Textbook) => true,
        None => false,
    }
}

/// Reads a history with the model that leaves out the fewest kinds of operations.
///
/// # Errors
/// If all models fail, the error of the one that got furthest.
pub fn parse_with_best_model(text: &str) -> Result<(Model, History), LineError> {
    let mut best: Option<(Model, History)> = None;
    let mut error: Option<LineError> = None;
    for model in Model::ALL {
        match parse_history(text, model) {
            Ok(history) => {
                let skipped_kinds = history.notes.len();
                if best
                    .as_ref()
                    .is_none_or(|(_, best)| skipped_kinds < best.notes.len())
                {
                    best = Some((model, history));
                }
                if skipped_kinds == 0 {
                    break;
                }
            }
            Err(e) if error.as_ref().is_none_or(|error| e.line > error.line) => error = Some(e),
            Err(_) => {}
        }
    }
    match (best, error) {
        // Named registers form a key-value store.
        (Some((Model::Register, history)), _)
            if history.operations.iter().any(|o| o.key.is_some()) =>
        {
            Ok((Model::Kv, history))
        }
        (Some((Model::Register, history)), _) if is_workload_without_updates(text, &history) => {
            let parse = |model| Some((model, parse_history(text, model).ok()?));
            Ok([Model::Broadcast, Model::Counter]
                .into_iter()
                .find_map(parse)
                .unwrap_or((Model::Register, history)))
        }
        // A simulated queue delivers at least once, so it makes no claim to be FIFO.
        (Some((Model::Queue, history)), _) if history.undrained => Ok((Model::TotalQueue, history)),
        (Some(best), _) => Ok(best),
        (None, Some(error)) => Err(error),
        (None, None) => Err(LineError::new(0, "this history is empty")),
    }
}

/// Whether a history has only reads, which fit a register too, and shows signs of Maelstrom. A
/// short test may end before its first update.
fn is_workload_without_updates(text: &str, history: &History) -> bool {
    let operations = &history.operations;
    let has_only_reads = operations.iter().all(|o| matches!(o.call, Call::Read(_)));
    if !has_only_reads {
        return false;
    }
    operations.iter().any(reads_list) || text.contains(":final?") || text.contains(":net-timeout")
}

/// Whether an operation reads a value such as `[1 2]`.
fn reads_list(operation: &Operation) -> bool {
    matches!(&operation.call, Call::Read(Value::Plain(value)) if value.starts_with('['))
}

/// Reads the history of a Maelstrom test, to check it at the first of the model's consistency
/// levels.
///
/// # Errors
/// Like [`parse_with_best_model`], and if that check would not be Maelstrom's.
pub fn parse_maelstrom_history(text: &str) -> Result<(Model, History), LineError> {
    let (model, history) = parse_with_best_model(text)?;
    // Such a test fails whatever its workload is.
    if !history.never_succeeded.is_empty() {
        return Ok((model, history));
    }
    if history
        .operations
        .iter()
        .any(|operation| matches!(operation.call, Call::Txn(_)))
    {
        return Err(LineError::new(
            0,
            "Maelstrom checks transactions for an isolation level, which Lightcone cannot do",
        ));
    }
    // The operations of `lin-kv` have keys.
    if !model.is_workload()
        && history
            .operations
            .iter()
            .all(|o| o.returned.is_none() || o.key.is_none())
    {
        return Err(LineError::new(
            0,
            "no successful operation shows which workload this is",
        ));
    }
    Ok((model, history))
}

#[cfg(test)]
mod tests;
