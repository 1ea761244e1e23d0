//! Finds the lines on which a Maelstrom node logs a message.
//!
//! | Library | Line |
//! |---|---|
//! | Go | `Received {c1 n0 {"type":"read"}}` and `Sent {"src":"n0","dest":"c1","body":{…}}` |
//! | Rust (`maelstrom-node`) | `Received` and `Sent`, then JSON |
//! | Ruby | `Received {:src=>"c1", …}` and `Sent {…}` |
//! | Python (`raft.py`) | `Received` and `Sent`, then a dictionary on the following lines |
//! | JavaScript | `Got`, then JSON, and `Sending { src: 'n0', … }` on several lines |
//! | Java | Logs nothing itself, but prints a message as `(msg c1 n0 {…})` |

mod literal;

use self::literal::{Literal, LiteralReader};
use crate::clock::find_clocks;
use crate::text::range_in;
use lightcone_base::format::shorten;
use std::collections::BTreeSet;

/// The words of the libraries, directly before a message.
const LIBRARY_WORDS: [&str; 4] = ["Sent", "Sending", "Received", "Got"];
/// The words of people who log messages themselves, in lower case.
const SEND_WORDS: [&str; 7] = [
    "sent", "sending", "send", "sends", "outbound", "outgoing", "replying",
];
const RECEIVE_WORDS: [&str; 9] = [
    "received",
    "recieved",
    "receiving",
    "receive",
    "receives",
    "recv",
    "got",
    "inbound",
    "incoming",
];
/// A line with one of these before the message reports a problem with it.
const PROBLEM_WORDS: [&str; 7] = [
    "error",
    "failed",
    "exception",
    "ignoring",
    "not",
    "cannot",
    "unable",
];
/// The keys of a body that are not its arguments.
const HEADER_KEYS: [&str; 3] = ["type", "msg_id", "in_reply_to"];
/// Limits that keep an event's text short.
const ARGUMENTS_CHARS_MAX: usize = 32;
const LISTED_ITEMS_MAX: usize = 4;
pub(crate) const SECOND_US: u64 = 1_000_000;
const DAY_US: u64 = 86_400 * SECOND_US;

/// A message, as one node logged it.
#[derive(Debug, Default)]
pub(crate) struct LoggedMessage {
    pub(crate) line: usize,
    /// The node that wrote the line.
    pub(crate) node: String,
    pub(crate) is_sent: bool,
    /// The time of day, if the line has it.
    pub(crate) at_us: Option<u64>,
    pub(crate) src: String,
    pub(crate) dest: String,
    /// JSON with sorted keys.
    pub(crate) body: String,
    pub(crate) kind: String,
    pub(crate) msg_id: Option<u64>,
    pub(crate) in_reply_to: Option<u64>,
    /// The type and arguments, such as `broadcast(4)`.
    pub(crate) label: String,
    pub(crate) is_abbreviated: bool,
    is_from_library: bool,
}

impl LoggedMessage {
    /// The other end of the message.
    pub(crate) fn peer(&self) -> &str {
        if self.is_sent { &self.dest } else { &self.src }
    }
}

/// Whether a text has a line about a message to or from a Maelstrom node. A clock before it means
/// another format.
pub(crate) fn is_node_log(text: &str) -> bool {
    text.split_inclusive('\n').any(|line| {
        let rest = &text[range_in(text, line).start..];
        parse_line(line, rest).is_some_and(|(message, _)| is_node(&message.node))
            && find_direction(line).is_some_and(|(start, _)| find_clocks(&line[..start]).is_empty())
    })
}

/// The messages of a text, and the numbers of its other lines that are not blank.
pub(crate) fn read_messages(text: &str, first_line: usize) -> (Vec<LoggedMessage>, Vec<usize>) {
    let mut messages = Vec::<LoggedMessage>::new();
    let mut other_lines = Vec::new();
    let mut parsed_to = 0;
    for (line, number) in text.split_inclusive('\n').zip(first_line..) {
        let start = range_in(text, line).start;
        if start < parsed_to || line.trim().is_empty() || is_start_notice(line) {
            continue;
        }
        let Some((mut message, length)) = parse_line(line, &text[start..]) else {
            other_lines.push(number);
            continue;
        };
        message.line = number;
        parsed_to = start + length;
        // A node may forward a client's message unchanged, and it has no name until it has handled
        // `init`.
        if message.is_sent && (message.src.is_empty() || is_client(&message.src)) {
            message.node = messages
                .last()
                .map(|last| last.node.clone())
                .unwrap_or_default();
        }
        if message.src.is_empty() {
            message.src.clone_from(&message.node);
        }
        if message.node.is_empty() {
            other_lines.push(number)
        } else {
            messages.push(message)
        }
    }
    drop_repetitions(&mut messages, &mut other_lines);
    continue_past_midnight(&mut messages);
    (messages, other_lines)
}

/// Whether a line only repeats what the `init` message says. The libraries print one.
fn is_start_notice(line: &str) -> bool {
    let mut words = line.split_ascii_whitespace().rev();
    words.next() == Some("initialized") && words.nth(1) == Some("Node")
}

/// If a node's library logs every message, the program's own lines about them are repetitions.
fn drop_repetitions(messages: &mut Vec<LoggedMessage>, other_lines: &mut Vec<usize>) {
    let complete: BTreeSet<(&str, bool)> = messages
        .iter()
        .filter(|m| m.is_from_library)
        .map(|m| (m.node.as_str(), m.is_sent))
        .collect();
    let is_repetition =
        |m: &&LoggedMessage| !m.is_from_library && complete.contains(&(m.node.as_str(), m.is_sent));
    other_lines.extend(messages.iter().filter(is_repetition).map(|m| m.line));
    other_lines.sort_unstable();
    messages.retain(|m| other_lines.binary_search(&m.line).is_err());
}

fn continue_past_midnight(messages: &mut [LoggedMessage]) {
    let latest = messages.iter().filter_map(|m| m.at_us).max().unwrap_or(0);
    for at_us in messages
        .iter_mut()
        .filter_map(|m| m.at_us.as_mut())
        .filter(|at_us| **at_us + DAY_US / 2 < latest)
    {
        *at_us += DAY_US;
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphabetic())
        .filter(|word| !word.is_empty())
}

fn is_one_of(word: &str, known: &[&str]) -> bool {
    known.iter().any(|known| known.eq_ignore_ascii_case(word))
}

/// The offset of the first word that says whether a message is sent or received, and that word.
fn find_direction(line: &str) -> Option<(usize, &str)> {
    let word =
        words(line).find(|word| is_one_of(word, &SEND_WORDS) || is_one_of(word, &RECEIVE_WORDS))?;
    Some((range_in(line, word).start, word))
}

/// Reads the message that starts on `line`, the first line of `text`. Also returns where it ends.
fn parse_line(line: &str, text: &str) -> Option<(LoggedMessage, usize)> {
    let (word_start, word) = find_direction(line)?;
    let word_end = word_start + word.len();
    let brace = line[word_end..]
        .find('{')
        .map_or(line.len(), |offset| word_end + offset);
    let start = line[word_end..brace]
        .find("(msg ")
        .map_or(brace, |offset| word_end + offset);
    let between = line[word_end..start].trim();
    let is_from_library = LIBRARY_WORDS.contains(&word) && matches!(between, "" | "\"");
    if !is_from_library
        && (start == line.len()
            || words(&line[..start]).any(|word| is_one_of(word, &PROBLEM_WORDS)))
    {
        return None;
    }
    // Ruby's `inspect` and Rust's `{:?}` print a line of input as a string.
    let is_quoted = text[start..].starts_with("{\\\"") && line[..start].ends_with('"');
    let mut reader = LiteralReader::new(&text[start - usize::from(is_quoted)..]);
    let message = if is_quoted {
        parse_message(&mut LiteralReader::new(reader.value()?.as_text()?))
    } else {
        parse_message(&mut reader)
    }?;
    let is_sent = is_one_of(word, &SEND_WORDS);
    let node = if is_sent {
        message.src.clone()
    } else {
        message.dest.clone()
    };
    let at_us = time_of_day_us(&line[..word_start]);
    Some((
        LoggedMessage {
            node,
            is_sent,
            at_us,
            is_from_library,
            ..message
        },
        text.len() - reader.rest.len(),
    ))
}

fn parse_message(reader: &mut LiteralReader<'_>) -> Option<LoggedMessage> {
    // A struct may be printed without its keys, as `{n1 n2 BODY}` or `(msg n1 n2 BODY)`. Otherwise
    // the message is a map.
    let mut fields = LiteralReader::new(reader.rest);
    let (src, dest, body) = if (fields.eat("{") || fields.eat("(msg "))
        && let Some(src) = fields.word()
        && let Some(dest) = fields.word()
    {
        let body = fields.value()?;
        let is_closed = fields.eat("}") || fields.eat(")");
        if !is_closed {
            return None;
        }
        *reader = fields;
        (src.to_string(), dest.to_string(), body)
    } else {
        let Literal::Map(mut map) = reader.value()? else {
            return None;
        };
        let name = |key: &str| map.get(key).and_then(Literal::as_text).map(str::to_string);
        (
            name("src").unwrap_or_default(),
            name("dest").filter(|dest| !dest.is_empty())?,
            map.remove("body")?,
        )
    };

    let Literal::Map(pairs) = &body else {
        return None;
    };
    let id = |key: &str| match pairs.get(key) {
        Some(Literal::Word(number)) => number.parse().ok(),
        _ => None,
    };
    let kind = pairs
        .get("type")
        .and_then(Literal::as_text)
        .unwrap_or("message")
        .to_string();

    // The label is like `echo(7)`, or has the keys if there are several arguments.
    let arguments: Vec<_> = pairs
        .iter()
        .filter(|(key, _)| !HEADER_KEYS.contains(&key.as_ref()))
        .collect();
    let arguments = if matches!(&*kind, "init" | "topology") {
        String::new()
    } else if let [(_, only)] = arguments[..] {
        summarise(only)
    } else {
        arguments
            .iter()
            .map(|(key, value)| format!("{key}={}", summarise(value)))
            .collect::<Vec<_>>()
            .join(", ")
    };
    let name = shorten(&kind, ARGUMENTS_CHARS_MAX);
    let label = if arguments.is_empty() {
        name
    } else {
        format!("{name}({})", shorten(&arguments, ARGUMENTS_CHARS_MAX))
    };

    Some(LoggedMessage {
        src,
        dest,
        body: body.to_json(),
        msg_id: id("msg_id"),
        in_reply_to: id("in_reply_to"),
        label,
        kind,
        is_abbreviated: reader.is_abbreviated,
        ..LoggedMessage::default()
    })
}

fn summarise(value: &Literal<'_>) -> String {
    match value {
        Literal::List(items) if items.len() > LISTED_ITEMS_MAX => format!("{} items", items.len()),
        other => other.to_json(),
    }
}

/// The first time such as `10:00:59` or `10:00:59.123` in a line's prefix.
fn time_of_day_us(prefix: &str) -> Option<u64> {
    let is_time = |w: &[u8]| {
        w.iter()
            .zip(b"00:00:00")
            .all(|(b, form)| b == form || b.is_ascii_digit() && *form == b'0')
    };
    let time = &prefix.as_bytes()[prefix.as_bytes().windows(8).position(is_time)?..];
    let append = |number: u64, digit: &u8| 10 * number + u64::from(digit - b'0');
    let seconds = time[..8]
        .chunks(3)
        .fold(0, |sum, part| 60 * sum + part[..2].iter().fold(0, append));
    let fraction = time[8..]
        .strip_prefix(b".")
        .or_else(|| time[8..].strip_prefix(b","))
        .unwrap_or_default();
    let digits = fraction
        .iter()
        .take_while(|b| b.is_ascii_digit())
        .chain(std::iter::repeat(&b'0'));
    Some(seconds * SECOND_US + digits.take(6).fold(0, append))
}

fn is_numbered(name: &str, letter: char) -> bool {
    name.strip_prefix(letter)
        .is_some_and(|number| !number.is_empty() && number.bytes().all(|b| b.is_ascii_digit()))
}

pub(crate) fn is_node(name: &str) -> bool {
    is_numbered(name, 'n')
}

pub(crate) fn is_client(name: &str) -> bool {
    is_numbered(name, 'c')
}
