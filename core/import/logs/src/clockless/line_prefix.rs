//! Tells a line's message from what the logger has written before it.

use super::vocabulary::{Action, LOGGER_WORDS};
use lightcone_execution::text::{is_process_noun, prefix_length};
use std::ops::Range;

const VERB_TAG_BYTES_MAX: usize = 20;

/// Whether a word is a level, a thread of a pool, a source position such as `raft.go:12` or a
/// logger such as `com.example.Node`.
pub(crate) fn is_logger_word(word: &str) -> bool {
    let name = word.split(':').next().unwrap_or(word);
    let is_dotted = name
        .rsplit_once('.')
        .is_some_and(|(_, last)| last.starts_with(char::is_alphabetic));
    let is_pool_thread = [
        "-dispatcher-",
        "-thread-",
        "-exec-",
        "Thread-",
        "MainThread",
    ]
    .iter()
    .any(|part| word.contains(part));
    is_dotted || is_pool_thread || LOGGER_WORDS.contains(word.trim_end_matches('-'))
}

/// The name in a prefix of Docker Compose, such as `node1-1  | `.
pub(crate) fn container_name(line: &str) -> Option<&str> {
    let (name, rest) = line.trim_start().split_once(' ')?;
    let is_spelled_like_name = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
        && name.contains(char::is_lowercase);
    if !is_spelled_like_name {
        return None;
    }

    // `info | …` and `send | …` are the columns of a logger.
    let is_numbered = name.ends_with(|c: char| c.is_ascii_digit());
    let is_column = !is_numbered && (LOGGER_WORDS.contains(name) || Action::of(name).is_some());
    (!is_column && rest.trim_start().starts_with('|')).then_some(name)
}

/// The message of a line that names its process in `name`. The line's timestamp ends at `from`.
pub(crate) fn message_range(line: &str, from: usize, name: Range<usize>) -> Range<usize> {
    if let Some(range) = quoted_message(line) {
        return range;
    }

    let before = line.get(from..name.start).unwrap_or_default();
    // `syslog` writes the machine and the program first: `pc raft[77]: `.
    let before = before.rsplit_once("]: ").map_or(before, |(_, rest)| rest);
    let Header {
        open_brackets,
        is_prose,
    } = scan_header(before);
    let whole = skip_logger_fields(line, from);

    // The message starts after the name and any brackets around it, as in `[S1 term 2] voted`.
    let mut start = name.end.max(from);
    if open_brackets > 0 {
        start += closing_bracket_end(&line[start..], open_brackets).unwrap_or(0);
    }
    let start = skip_logger_fields(line, start);

    // A name inside a sentence or at its end, as in "vote cast by S1", stays in the message.
    let end = line.trim_end().len();
    if is_prose || start >= end {
        whole.min(end)..end
    } else {
        start..end
    }
}

/// The message of a structured line, such as `level=info msg="voted"` or `{"msg":"voted"}`.
fn quoted_message(line: &str) -> Option<Range<usize>> {
    let keys = [
        "msg=\"",
        "\"msg\":\"",
        "\"msg\": \"",
        "\"message\":\"",
        "\"message\": \"",
    ];
    let is_structured = line.starts_with('{')
        || line
            .split(' ')
            .next()
            .is_some_and(|first| first.contains('='));
    if !is_structured {
        return None;
    }

    let start = keys
        .iter()
        .find_map(|key| Some(line.find(key)? + key.len()))?;
    let (end, _) = line[start..]
        .match_indices('"')
        .find(|(at, _)| !line[..start + at].ends_with('\\'))?;
    Some(start..start + end)
}

/// Whether a text has only a logger's fields, and no part of a message.
pub(super) fn is_only_prefix(text: &str) -> bool {
    let header = scan_header(text.trim_end_matches(['[', '(']));
    !header.is_prose && header.open_brackets == 0
}

/// What a line has before the name of its process.
struct Header {
    /// How many brackets are open at the name.
    open_brackets: usize,
    /// Whether words of a sentence stand outside the brackets.
    is_prose: bool,
}

fn scan_header(text: &str) -> Header {
    let mut depth = 0_usize;
    let mut outside = String::new();
    for c in text.chars() {
        match c {
            '[' | '(' | '{' => depth += 1,
            ']' | ')' | '}' => depth = depth.saturating_sub(1),
            _ if depth == 0 => outside.push(c),
            _ => {}
        }
    }
    Header {
        open_brackets: depth,
        is_prose: outside.split_whitespace().any(is_prose_word),
    }
}

/// Whether a word belongs to a sentence, as "Voted" does, but not "INFO", "main" or "server".
fn is_prose_word(word: &str) -> bool {
    word.chars().all(char::is_alphabetic)
        && word.ends_with(char::is_lowercase)
        && !is_logger_word(word)
        && !is_process_noun(word)
}

fn closing_bracket_end(text: &str, mut depth: usize) -> Option<usize> {
    let closes = |c: char| {
        depth = depth + usize::from("[({".contains(c)) - usize::from("])}".contains(c));
        depth == 0
    };
    text.find(closes).map(|at| at + 1)
}

/// Skips punctuation, levels, loggers and tags in brackets, as long as a message remains.
fn skip_logger_fields(line: &str, from: usize) -> usize {
    let mut rest = &line[from..];
    loop {
        rest = rest.trim_start_matches([' ', '\t', ':', ',', ';', '|', ']', ')', '}', '"']);
        match logger_field_length(rest) {
            Some(length) if rest[length..].contains(char::is_alphanumeric) => {
                rest = &rest[length..];
            }
            _ => return line.len() - rest.len(),
        }
    }
}

/// The length of the field that starts a text, such as `[main]`, `INFO`, `raft::node:` or `--`.
fn logger_field_length(text: &str) -> Option<usize> {
    if text.starts_with(['[', '(']) {
        let end = closing_bracket_end(&text[1..], 1)? + 1;
        // A tag such as `[SEND]` is the line's verb.
        let is_verb = end <= VERB_TAG_BYTES_MAX && Action::of(&text[..end]).is_some();
        return (!is_verb).then_some(end);
    }

    let word = &text[..prefix_length(text, |c| !c.is_whitespace())];
    if matches!(word, "-" | "--" | "'s") {
        return Some(word.len());
    }

    // "error" and "time" may start a sentence, so a level needs capitals.
    let may_be_prose = word.contains(char::is_lowercase) && !word.contains('.');
    let is_logger = !may_be_prose && is_logger_word(word.trim_end_matches(':'));
    let is_module = word.contains("::") && word.ends_with(':');
    // A call such as `node.send(x)` is the message.
    let is_call = word.contains('(');
    ((is_logger || is_module) && !is_call).then_some(word.len())
}
