//! Logs without vector clocks: a host, then a Lamport clock or the id of a message.

use super::prefix;
use super::row::{Row, lines, range_in};
use std::collections::BTreeSet;
use std::ops::Range;

/// Words before the id of a message.
const SENDS: [&str; 3] = ["send", "sends", "sent"];
const RECEIVES: [&str; 5] = ["receive", "receives", "received", "recv", "rcv"];
/// Words after `send` or `receive` that are prose, not message ids.
const NO_IDS: [&str; 14] =
    ["a", "an", "the", "its", "his", "her", "another", "some", "any", "all", "from", "to", "of", "that"];

/// Whether a word says what kind of event a line is.
pub(super) fn is_verb(word: &str) -> bool {
    SENDS.iter().chain(&RECEIVES).chain(&["local", "internal"]).any(|verb| verb.eq_ignore_ascii_case(word))
}

/// Parses a line such as `P1 7 send m3 …`. Only the host and some text after it are required.
pub(super) fn plain(line: &str, at: usize) -> Option<Row> {
    let line = line.trim_end();
    let start = line.len() - line.trim_start().len();
    let name = start + line[start..].find(char::is_whitespace)?;
    let mut said = name + (line[name..].len() - line[name..].trim_start().len());
    let word = |from: usize| {
        let rest = &line[from..];
        let from = from + rest.len() - rest.trim_start().len();
        from..from + line[from..].find(char::is_whitespace).unwrap_or(line.len() - from)
    };
    let first = word(said);
    let counts = line[first.clone()].bytes().all(|b| b.is_ascii_digit()) && first.end < line.len();
    let clock = counts.then(|| at + first.start..at + first.end);
    if counts {
        said = word(first.end).start;
    }
    let verb = word(said);
    let verb_text = line[verb.clone()].to_ascii_lowercase();
    let sends = SENDS.contains(&verb_text.as_str());
    let named = |range: &Range<usize>| !NO_IDS.contains(&line[range.clone()].to_ascii_lowercase().as_str());
    let id = (sends || RECEIVES.contains(&verb_text.as_str())).then(|| word(verb.end)).filter(named).map(|range| {
        let id = line[range.clone()].trim_end_matches([',', ':', ';', '.']);
        (sends, at + range.start..at + range.start + id.len())
    });
    let host = line[start..name].trim_end_matches(':');
    (!host.is_empty()).then(|| Row {
        all: at..at + line.len(),
        host: at + start..at + start + host.len(),
        clock,
        event: at + said..at + line.len(),
        id: id.filter(|(_, range)| !range.is_empty()),
    })
}

/// The events of a log whose lines start with a logger's prefix.
pub(super) fn after_prefixes(text: &str) -> Vec<Row> {
    let readings = |line| prefix::remainders(line).filter_map(|rest| plain(rest, range_in(text, rest).start));
    let host = |row: &Row| &text[row.host.clone()];
    let ordered = |line| {
        let is_ordered = |row: &Row| row.clock.is_some() || row.id.is_some();
        readings(line)
            .filter(|row| is_ordered(row) && !is_verb(host(row)) && !prefix::is_certain(&text[row.all.clone()]))
            // In `[A] 1 send m1`, the number is the clock and not another host.
            .max_by_key(|row| row.clock.is_some())
    };
    // Other programs write to the same log, so a line without a clock or an id needs a known host.
    let hosts: BTreeSet<&str> = text.lines().filter_map(ordered).map(|row| host(&row)).collect();
    let event = |(at, line)| {
        let row = ordered(line).or_else(|| readings(line).filter(|row| hosts.contains(host(row))).last())?;
        Some(Row { all: at..row.all.end, ..row })
    };
    lines(text).filter_map(event).collect()
}

/// An expression for the logs that [`has_bare_vectors`] detects.
pub(super) const BARE_VECTORS: &str =
    r"^.*?(?<host>[A-Za-z][\w.-]*):?\s+(?:\d+\s+(?=\d+,))?(?<clock>\d+(?:[, \t]+\d+)+)(?!\S)[ \t]*(?<event>.*)$";

/// Whether the hosts are followed by vector clocks without brackets, such as `P1 2 0 1`, which start like Lamport
/// clocks.
pub(super) fn has_bare_vectors(text: &str) -> bool {
    let line_count = text.lines().count();
    let (mut hosts, mut widths) = (BTreeSet::new(), Vec::new());
    for line in text.lines() {
        let vector = prefix::remainders(line).find_map(|rest| {
            let (host, rest) =
                rest.split_once(char::is_whitespace).filter(|_| rest.starts_with(char::is_alphabetic))?;
            let numbers = rest.split([' ', '\t', ',']).filter(|word| !word.is_empty());
            let width = numbers.take_while(|word| word.parse().is_ok_and(|n: usize| n <= line_count)).count();
            (width > 1).then_some((host, width))
        });
        hosts.extend(vector.map(|(host, _)| host));
        widths.extend(vector.map(|(_, width)| width));
    }
    hosts.len() > 1 && 2 * widths.iter().filter(|width| **width >= hosts.len()).count() > line_count
}
