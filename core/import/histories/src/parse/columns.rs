//! Operations in columns, such as `0 :invoke :cas [3 0]`: alone in Jepsen's `history.txt`, and
//! after a prefix in its logs.

use super::LineError;
use super::edn;
use super::jepsen::{JepsenEvent, OPERATION_NAMES, build_history};
use super::value::RawValue;
use crate::model::Model;
use crate::operation::History;

/// The loggers that print operations.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];
const EVENT_TYPES: [&str; 4] = ["invoke", "ok", "fail", "info"];
const MALFORMED_MESSAGE: &str = "this looks like an operation but cannot be read: expected a \
                                 process, a type, an operation and a value, such as \"0 :ok :read \
                                 3\"";

/// Whether a text has an invocation in this format.
pub(super) fn matches_format(text: &str) -> bool {
    text.lines()
        .filter(|line| line.contains("invoke"))
        .any(|line| operation_text(line).is_some())
}

/// Commas are white space, as in EDN.
fn is_separator(c: char) -> bool {
    c.is_whitespace() || c == ','
}

fn split_first_word(text: &str, is_separator: fn(char) -> bool) -> (&str, &str) {
    let text = text.trim_start_matches(is_separator);
    text.split_at(text.find(is_separator).unwrap_or(text.len()))
}

fn is_number(word: &str) -> bool {
    word.bytes().all(|b| b.is_ascii_digit())
}

/// The text after the name of a logger of operations: ` 0 :ok :read 3` in
/// `INFO jepsen.util - 0 :ok :read 3`.
fn logger_message(line: &str) -> Option<&str> {
    let (_, rest) = LOGGERS.iter().find_map(|logger| line.split_once(logger))?;
    Some(
        rest.trim_start_matches(':')
            .trim_start()
            .trim_start_matches('-'),
    )
}

/// The part of a line from the process on, or `None` if the line is about something else.
///
/// The process is the first word that, with the next one, looks like `0 :ok`.
fn operation_text(line: &str) -> Option<&str> {
    let message = logger_message(line);
    let mut rest = message.unwrap_or(line);
    let mut is_first_word = true;
    loop {
        // Later in a line, commas belong to timestamps and quoted maps.
        let separator = if is_first_word {
            is_separator
        } else {
            char::is_whitespace
        };
        let (process, after) = split_first_word(rest, separator);
        let (kind, _) = split_first_word(after, separator);

        // Logs also quote operations as maps, in warnings and in the final analysis.
        let is_in_map = process.contains("{:") || process == ":process";
        if process.is_empty() || is_in_map {
            return None;
        }

        // Where an operation is expected, one sign may be missing, so that a damaged line such as
        // `0 :okay :read 3` is reported and not skipped.
        let starts_with_name = line.starts_with(|c: char| c.is_alphanumeric() || c == '"');
        let may_start_operation = message.is_some() || is_number(process) || starts_with_name;
        let is_expected = is_first_word && may_start_operation;
        let signs_needed = if is_expected { 2 } else { 3 };
        if count_operation_signs(process, kind) >= signs_needed {
            return Some(rest);
        }

        (_, rest) = split_first_word(rest, char::is_whitespace);
        is_first_word = false;
    }
}

/// How many of the three signs of an operation two adjacent words show. `0 :ok` has all of them.
/// `c1 :ok` lacks the first, `0 ok` the second and `0 :okay` the third.
fn count_operation_signs(process: &str, kind: &str) -> usize {
    let is_process = is_number(process) || process == ":nemesis";
    // In `7 :nemesis :info :start`, the process is the nemesis and not 7.
    let is_keyword = kind.starts_with(':') && kind != ":nemesis";
    let is_known_type = EVENT_TYPES.contains(&kind.trim_start_matches(':'));
    usize::from(is_process) + usize::from(is_keyword) + usize::from(is_known_type)
}

/// Whether a line that [`operation_text`] does not recognise is a mistyped operation rather than a
/// log's other output.
fn is_mistyped(line: &str) -> bool {
    let text = logger_message(line).unwrap_or(line);
    let words = bare_words(text);
    is_operation_map(line, &words)
        || starts_with_process(&words)
        || has_type_before_operation(&words)
        || has_process_before_keyword(text, &words)
        || starts_with_keywords(text)
}

/// The words of a text without their punctuation: `0`, `ok` and `read` for `[0] :ok/read`.
fn bare_words(text: &str) -> Vec<&str> {
    // Dots and dashes keep dates, addresses and the methods of a stack trace in one piece.
    let is_punctuation = |c: char| !c.is_alphanumeric() && !matches!(c, '.' | '-' | '_' | '$');
    text.split(is_punctuation)
        .filter(|word| word.contains(char::is_alphanumeric))
        .collect()
}

/// Whether a word is an event type, in any case. Only `INFO` is taken for a log level.
fn is_event_type(word: &str) -> bool {
    word != "INFO" && EVENT_TYPES.contains(&word.to_lowercase().as_str())
}

fn is_operation_name(word: &str) -> bool {
    OPERATION_NAMES.contains(&word.to_lowercase().as_str())
}

/// Whether a line is an operation written as a map: `{:process 0, :type :ok, :f :read}`.
///
/// The map must start the line, because Jepsen's analysis indents the operations that it quotes.
fn is_operation_map(line: &str, words: &[&str]) -> bool {
    let starts_with_key = matches!(
        words,
        ["process" | "type" | "index" | "time" | "f" | "value", ..]
    );
    line.starts_with('{')
        && starts_with_key
        && words.contains(&"process")
        && words.iter().any(|word| is_event_type(word))
}

/// Whether a number comes first, and a type or an operation follows it.
fn starts_with_process(words: &[&str]) -> bool {
    let [process, second, rest @ ..] = words else {
        return false;
    };
    if !is_number(process) {
        return false;
    }

    // As in `0 OK`, or `0 read 3`, which lacks its type.
    if is_event_type(second) || is_operation_name(second) {
        return true;
    }

    // As in `0 okay read 3`, but not in a log's `12 INFO read the settings`.
    let may_be_type = !is_number(second) && *second != "INFO";
    may_be_type && rest.first().is_some_and(|third| is_operation_name(third))
}

/// Whether an operation follows a type anywhere, as in `ok read 3`, which lacks its process.
fn has_type_before_operation(words: &[&str]) -> bool {
    words
        .windows(2)
        .any(|pair| is_event_type(pair[0]) && is_operation_name(pair[1]))
}

/// Whether an operation's keyword comes two words after a number, as in `worker 0 okay :read 3`.
fn has_process_before_keyword(text: &str, words: &[&str]) -> bool {
    // Jepsen's analysis prints maps over many lines, so a line may also start with a key.
    let is_in_map = text.contains('{') || text.trim_start().starts_with(':');
    if is_in_map {
        return false;
    }

    let is_keyword = |name: &str| is_operation_name(name) && text.contains(&format!(":{name}"));
    words
        .windows(3)
        .any(|three| is_number(three[0]) && is_keyword(three[2]))
}

/// Whether a line has a name and two keywords, of which the second is an operation, as in
/// `c1 :okay :read 3`.
fn starts_with_keywords(text: &str) -> bool {
    let words: Vec<&str> = text
        .split(is_separator)
        .filter(|word| !word.is_empty())
        .take(3)
        .collect();
    let [process, kind, name] = words[..] else {
        return false;
    };
    process.starts_with(char::is_alphanumeric)
        && kind.starts_with(':')
        && name
            .strip_prefix(':')
            .is_some_and(|name| OPERATION_NAMES.contains(&name))
}

/// Reads a history in this format.
pub(super) fn parse(text: &str, model: Model) -> Result<History, LineError> {
    let events = text
        .lines()
        .zip(1..)
        .filter_map(|(line, number)| match operation_text(line) {
            Some(text) => Some(parse_event(text, number)),
            None if is_mistyped(line) => Some(Err(LineError::new(number, MALFORMED_MESSAGE))),
            None => None,
        });
    build_history(events, model)
}

/// Whether the text after an operation's name has another operation, as in `3 1 :invoke :read`.
fn has_second_operation(rest: &str) -> bool {
    // Strings and maps may quote an operation, so the search stops at the first of them.
    let unquoted = rest.split(['"', '{']).next().unwrap_or(rest);
    let words: Vec<&str> = unquoted
        .split(is_separator)
        .map(|word| word.trim_start_matches(':'))
        .filter(|word| !word.is_empty())
        .collect();
    words
        .windows(2)
        .any(|pair| EVENT_TYPES.contains(&pair[0]) && OPERATION_NAMES.contains(&pair[1]))
}

/// Reads `0 :ok :read 3` like the map `{:process 0, :type :ok, :f :read, :value 3}`.
fn parse_event(text: &str, line: usize) -> Result<JepsenEvent, LineError> {
    let (process, rest) = split_first_word(text, is_separator);
    let (kind, rest) = split_first_word(rest, is_separator);
    let (operation, rest) = split_first_word(rest, is_separator);
    let rest = rest.trim_matches(is_separator);

    if has_second_operation(rest) {
        return Err(LineError::new(
            line,
            "this line has two operations; put each on its own line",
        ));
    }
    if operation.is_empty() {
        return Err(LineError::new(
            line,
            "expected an operation such as :read, found the end of the line",
        ));
    }

    // The value of a failure or of the nemesis is free text, and an error may follow any value.
    let is_invoke_or_ok = kind.ends_with("invoke") || kind.ends_with("ok");
    let has_value = process != ":nemesis" && is_invoke_or_ok && !rest.is_empty();
    let process = edn::parse_first_value(process, line)?;
    let value = if has_value {
        edn::parse_first_value(rest, line)?
    } else {
        RawValue::Nil
    };

    let keyword = |text: &str| RawValue::Keyword(text.trim_start_matches(':').into());
    let pairs = [
        ("process", process),
        ("type", keyword(kind)),
        ("f", keyword(operation)),
        ("value", value),
    ];
    let map = RawValue::Map(pairs.map(|(key, value)| (key.to_string(), value)).into());
    JepsenEvent::from_map(&map, line)
}
