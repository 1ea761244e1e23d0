//! Checks that what a format takes for clocks and message ids behaves like them. Process numbers,
//! printed structs and kinds of messages stand in the same places.

use super::LogFormat;
use super::position::EventRanges;
use crate::clock::ParsedClock;
use crate::clock::columns::{ListClockEvent, assign_columns};
use crate::clockless::{is_logger_word, likely_processes};
use crate::text::count_filled_lines;
use lightcone_execution::text::{QUANTITIES, is_process_noun, is_role};
use std::collections::{BTreeMap, BTreeSet};

/// A number this large is a time.
const LAMPORT_CLOCK_MAX: u64 = 100_000_000;

impl LogFormat {
    /// Whether the clocks or ids that this format finds in `text` could come from a program, even a
    /// faulty one.
    pub(super) fn is_plausible(self, text: &str) -> bool {
        let rows = self.event_ranges(text);
        if self.has_message_ids() {
            return are_lamport_clocks_or_ids(text, &rows, self.skips_prefixes());
        }
        let clocks: Vec<(&str, ParsedClock<'_>)> = rows
            .iter()
            .filter_map(|row| {
                let clock = ParsedClock::parse(&text[row.clock.clone()?])?;
                Some((&text[row.host.clone()], clock))
            })
            .collect();
        let covered: usize = rows
            .iter()
            .map(|row| text[row.full.clone()].lines().count())
            .sum();
        let is_on_most_lines = 2 * covered >= count_filled_lines(text);
        let hosts: BTreeSet<&str> = clocks.iter().map(|(host, _)| *host).collect();
        // One counter among other values, as in `{Term:1 Vote:2}` or a leader's `matchIndex`, is no
        // vector clock.
        let is_single_host_record =
            hosts.len() == 1 && clocks.iter().any(|(_, clock)| clock.counters.len() > 1);
        let rising = count_rising(own_counters(&clocks));
        let has_other_processes =
            || likely_processes(text).is_some_and(|choice| choice.has_several());
        // The keys of `[term: 4, index: 9]` count up too, but are no processes.
        let is_quantity = |host: &&str| host.len() > 1 && QUANTITIES.contains(host);
        let has_false_hosts =
            || hosts.iter().all(is_quantity) || hosts.len() == 1 && has_other_processes();
        if matches!(self, LogFormat::Embedded(_)) && has_false_hosts() {
            return false;
        }
        // A program with a bug in its clocks still prints them with most events.
        if is_on_most_lines {
            2 * rising >= clocks.len()
        } else {
            !is_single_host_record && 10 * rising >= 9 * clocks.len()
        }
    }
}

/// Each host's entry in its own clocks.
fn own_counters<'a>(clocks: &[(&'a str, ParsedClock<'_>)]) -> Vec<(&'a str, u64)> {
    let lists = clocks.iter().filter(|(_, clock)| clock.is_list());
    let lists: Vec<ListClockEvent<'_>> = lists
        .map(|(host, clock)| ListClockEvent {
            host,
            counters: &clock.counters,
        })
        .collect();
    let (columns, _) = assign_columns(&lists);
    let own = |host: &str, clock: &ParsedClock<'_>| {
        clock
            .counter(host)
            .or_else(|| clock.counters.get(*columns.get(host)?).copied())
    };
    clocks
        .iter()
        .filter_map(|(host, clock)| Some((*host, own(host, clock)?)))
        .collect()
}

/// How many counters are above all earlier ones of their host.
pub(super) fn count_rising<'a>(counters: impl IntoIterator<Item = (&'a str, u64)>) -> usize {
    let mut highest = BTreeMap::new();
    let mut count = 0;
    for (host, counter) in counters {
        if Some(&counter) > highest.get(host) {
            highest.insert(host, counter);
            count += 1;
        }
    }
    count
}

fn are_lamport_clocks_or_ids(text: &str, rows: &[EventRanges], has_prefixes: bool) -> bool {
    let clock = |row: &EventRanges| {
        Some((
            &text[row.host.clone()],
            text[row.clock.clone()?].parse().unwrap_or(u64::MAX),
        ))
    };
    let clocks: Vec<(&str, u64)> = rows.iter().filter_map(clock).collect();

    let ids = |is_send: bool| -> Vec<&str> {
        rows.iter()
            .filter_map(|row| Some(&text[row.id(is_send)?]))
            .collect()
    };
    let sent = ids(true);
    let received = ids(false);
    let distinct: BTreeSet<&str> = sent.iter().copied().collect();
    // "sends RequestVote to S2" names a kind of message, which repeats.
    let has_ids =
        4 * distinct.len() >= 3 * sent.len() && received.iter().any(|id| distinct.contains(id));
    let are_numbered = distinct
        .iter()
        .any(|id| id.contains(|c: char| c.is_ascii_digit()));
    let hosts: BTreeSet<&str> = clocks.iter().map(|(host, _)| *host).collect();
    let is_noun = |host: &&str| host.len() > 1 && is_process_noun(host);

    // If at most half of the rows have a clock, the ids decide.
    if 2 * clocks.len() <= rows.len() {
        let has_process_numbers = hosts.iter().any(is_noun);
        return has_ids
            && !has_process_numbers
            && are_hosts(text, rows, are_numbered, has_prefixes);
    }

    let rising = count_rising(clocks.iter().copied());
    if hosts.iter().all(is_noun) {
        // "Server 1" and "Server 2" are two processes, but "client 1" and "server 2" may be two
        // clocks.
        let values: BTreeSet<u64> = clocks.iter().map(|(_, value)| *value).collect();
        let is_counting = rising == rows.len() && 2 * values.len() > rows.len();
        return hosts.len() > 1 && !hosts.iter().any(|host| is_role(host)) && is_counting;
    }

    // A single word, as in "step 1" and "step 2", is a host only if its numbers always rise.
    let is_word = |host: &&str| host.len() > 1 && !host.contains(|c: char| c.is_ascii_digit());
    if hosts.len() == 1 && hosts.iter().all(is_word) {
        return rising == clocks.len();
    }

    // Many different hosts such as `[12:30:01]` are timestamps.
    let is_time = |host: &&str| {
        let bare = host.trim_start_matches('[');
        host.len() > 3 && bare.starts_with(|c: char| c.is_ascii_digit())
    };
    let are_times = hosts.iter().all(is_time) && 2 * hosts.len() > clocks.len() + 2;
    let are_small = clocks.iter().all(|(_, value)| *value < LAMPORT_CLOCK_MAX);
    let mostly_rise = 3 * rising + 2 > 2 * clocks.len();
    let has_numbered_ids = has_ids && are_numbered;
    !are_times && are_small && (has_numbered_ids || mostly_rise)
}

/// Whether the words before "send" and "receive" are hosts. They may also be levels or roles.
fn are_hosts(text: &str, rows: &[EventRanges], has_numbered_ids: bool, has_prefixes: bool) -> bool {
    let name =
        |row: &EventRanges| text[row.host.clone()].trim_matches(|c: char| !c.is_alphanumeric());
    let hosts: BTreeSet<&str> = rows.iter().map(name).collect();
    let Some(guess) = likely_processes(text) else {
        return !hosts.iter().all(|host| is_role(host));
    };
    // A word such as "PREPARE" is weak evidence of an id, so the lines must not name other
    // processes as well. After a logger's prefix, it is far more often a kind of message.
    if has_prefixes && !has_numbered_ids {
        return false;
    }
    let is_guessed = |host: &&str| guess.examples.split(", ").any(|example| example == *host);
    hosts.iter().any(is_guessed)
        || has_numbered_ids
            && !hosts
                .iter()
                .any(|host| is_role(host) || is_logger_word(host))
}
