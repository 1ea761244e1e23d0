//! Logs without vector clocks: a host, then a Lamport clock or the id of a message.

use super::plausibility::count_rising;
use super::position::{EventRanges, lines_with_offsets};
use super::prefix::{self, split_first_word};
use crate::clock::columns::{ListClockEvent, assign_columns};
use crate::text::range_in;
use lightcone_execution::text::Words;
use std::collections::BTreeSet;

/// Words before the id of a message.
const SEND_VERBS: Words = Words("send sends sent");
const RECEIVE_VERBS: Words = Words("receive receives received recv rcv");
/// Words after `send` or `receive` that are prose, not message ids.
const NON_ID_WORDS: [&str; 14] = [
    "a", "an", "the", "its", "his", "her", "another", "some", "any", "all", "from", "to", "of",
    "that",
];

const PUNCTUATION: [char; 4] = [',', ':', ';', '.'];

/// Whether a word says what kind of event a line is.
pub(super) fn is_event_verb(word: &str) -> bool {
    [SEND_VERBS, RECEIVE_VERBS, Words("local internal")]
        .iter()
        .any(|verbs| verbs.contains(word))
}

/// Parses a line such as `P1 7 send m3 …`. Only the host and some text after it are required.
/// `line` must be a slice of `text`.
pub(super) fn parse_plain_line(text: &str, line: &str) -> Option<EventRanges> {
    let line = line.trim_end();
    let (host, after_host) = split_first_word(line);
    let host = host.trim_end_matches(':');
    if host.is_empty() || after_host.is_empty() {
        return None;
    }
    let (clock, after_clock) = split_first_word(after_host);
    let has_clock = clock.bytes().all(|b| b.is_ascii_digit()) && !after_clock.is_empty();
    let description = if has_clock { after_clock } else { after_host };
    let (verb, after_verb) = split_first_word(description);
    let (object, _) = split_first_word(after_verb);
    let sends = SEND_VERBS.contains(verb);
    let is_prose = object != "A"
        && NON_ID_WORDS
            .iter()
            .any(|word| word.eq_ignore_ascii_case(object));
    let id = object.trim_end_matches(PUNCTUATION);
    let has_id = (sends || RECEIVE_VERBS.contains(verb)) && !is_prose && !id.is_empty();
    Some(EventRanges {
        full: range_in(text, line),
        host: range_in(text, host),
        clock: has_clock.then(|| range_in(text, clock)),
        description: range_in(text, description.trim_start()),
        message_id: has_id.then(|| (sends, range_in(text, id))),
    })
}

/// Moves each message id that is a host's name to the next word, as in `P1 send P2 m1`.
pub(super) fn skip_peers(text: &str, rows: Vec<EventRanges>) -> impl Iterator<Item = EventRanges> {
    let mut hosts = BTreeSet::from_iter(rows.iter().map(|row| &text[row.host.clone()]));
    // With `1 send 1`, hosts and messages are numbered independently.
    let is_named_like_host = |row: &EventRanges| {
        row.message_id
            .clone()
            .is_some_and(|(_, id)| text[id] == text[row.host.clone()])
    };
    if rows.iter().any(is_named_like_host) {
        hosts.retain(|host| host.parse::<u64>().is_err());
    }
    rows.into_iter().map(move |mut row| {
        row.message_id = row.message_id.and_then(|(sends, id)| {
            let words = text[id.start..row.description.end].split_whitespace();
            let id = words
                .map(|word| word.trim_end_matches(PUNCTUATION))
                .find(|word| !hosts.contains(word))?;
            (!id.is_empty() && !NON_ID_WORDS.contains(&id)).then(|| (sends, range_in(text, id)))
        });
        row
    })
}

/// The events of a log whose lines start with a logger's prefix.
pub(super) fn parse_prefixed_lines(text: &str) -> Vec<EventRanges> {
    let candidates =
        |line| prefix::suffixes_after_fields(line).filter_map(|rest| parse_plain_line(text, rest));
    let host = |row: &EventRanges| &text[row.host.clone()];
    let ordered = |line| {
        let is_ordered = |row: &EventRanges| row.clock.is_some() || row.message_id.is_some();
        candidates(line)
            .filter(|row| {
                is_ordered(row)
                    && !is_event_verb(host(row))
                    && !prefix::starts_with_logger_prefix(&text[row.full.clone()])
            })
            // In `[A] 1 send m1`, the number is the clock and not another host.
            .max_by_key(|row| row.clock.is_some())
    };
    // Other programs write to the same log, so a line without a clock or an id needs a known host.
    let hosts: BTreeSet<&str> = text
        .lines()
        .filter_map(ordered)
        .map(|row| host(&row))
        .collect();
    let event = |(offset, line)| {
        let row = ordered(line).or_else(|| {
            candidates(line)
                .filter(|row| hosts.contains(host(row)))
                .last()
        })?;
        Some(EventRanges {
            full: offset..row.full.end,
            ..row
        })
    };
    lines_with_offsets(text).filter_map(event).collect()
}

/// An expression for the logs that [`has_bare_vectors`] detects.
pub(super) const BARE_VECTORS_EXPRESSION: &str = r"^.*?(?<host>[A-Za-z][\w.-]*):?\s+(?:\d+\s+(?=\d+,))?(?<clock>\d+(?:[, \t]+\d+)+)(?!\S)[ \t]*(?<event>.*)$";

/// Whether the hosts are followed by vector clocks without brackets, such as `P1 2 0 1`, which
/// start like Lamport clocks.
pub(super) fn has_bare_vectors(text: &str) -> bool {
    let line_count = text.lines().count();
    let vectors: Vec<(&str, Vec<u64>)> = text
        .lines()
        .filter_map(|line| bare_vector(line, line_count))
        .collect();
    let hosts: BTreeSet<&str> = vectors.iter().map(|(host, _)| *host).collect();
    let wide = vectors
        .iter()
        .filter(|(_, counters)| counters.len() >= hosts.len());
    let lists: Vec<ListClockEvent<'_>> = wide
        .map(|(host, counters)| ListClockEvent { host, counters })
        .collect();
    let (columns, _) = assign_columns(&lists);
    let own = lists.iter().filter_map(|event| event.own_counter(&columns));
    hosts.len() > 1 && 2 * count_rising(own) > line_count
}

/// A name, and the numbers up to `maximum` that follow it, if there are several.
fn bare_vector(line: &str, maximum: usize) -> Option<(&str, Vec<u64>)> {
    prefix::suffixes_after_fields(line).find_map(|rest| {
        if !rest.starts_with(char::is_alphabetic) {
            return None;
        }
        let (host, numbers) = rest.split_once(char::is_whitespace)?;
        let words = numbers
            .split([' ', '\t', ','])
            .filter(|word| !word.is_empty());
        let counters: Vec<u64> = words
            .map_while(|word| word.parse().ok().filter(|n| *n <= maximum as u64))
            .collect();
        (counters.len() > 1).then_some((host, counters))
    })
}
