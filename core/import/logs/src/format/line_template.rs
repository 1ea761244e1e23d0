//! Lines in which the host and its vector clock are surrounded by other text.

use super::position::{EventRanges, lines_with_offsets};
use super::prefix;
use crate::clock::{ParsedClock, find_clocks};
use crate::text::{range_in, split_words};
use lightcone_base::decode::truncate_to_bytes;
use std::ops::Range;

/// How far from its clock a host's name is looked for, in bytes.
const HOST_SEARCH_BYTES: usize = 1_000;
/// Words that only introduce a clock.
const CLOCK_LABELS: [&str; 10] = [
    "clock",
    "vector",
    "vc",
    "vclock",
    "vectorclock",
    "vector_clock",
    "map",
    "ts",
    "at",
    "time",
];

/// Where the lines of a log have their host, clock and description.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LineTemplate {
    pub(super) notation: ClockNotation,
    /// Whether a line's last clock is the event's own, as in `got [1,0], now [1,1]`.
    pub(super) uses_last_clock: bool,
    pub(super) host: HostPosition,
    pub(super) description: DescriptionPosition,
}

/// What distinguishes a log's clocks from other text in brackets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ClockNotation {
    pub(super) bracket: char,
    pub(super) is_list: bool,
    /// The length of a list, if it is fixed.
    pub(super) width: Option<usize>,
}

impl ClockNotation {
    /// The notation of a clock, without a fixed width.
    pub(super) fn from_clock(source: &str, parsed_clock: &ParsedClock<'_>) -> ClockNotation {
        ClockNotation {
            bracket: source.chars().next().unwrap_or_default(),
            is_list: parsed_clock.is_list(),
            width: None,
        }
    }

    pub(super) fn matches(self, source: &str, parsed_clock: &ParsedClock<'_>) -> bool {
        source.starts_with(self.bracket)
            && self.is_list == parsed_clock.is_list()
            && self
                .width
                .is_none_or(|width| width == parsed_clock.counters.len())
    }
}

/// How to find the host of a line. Words are counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HostPosition {
    /// Of the names in the clock, the one mentioned last before it.
    NearestName,
    /// Of the names in the clock, the one mentioned first.
    FirstName,
    BeforeClock(usize),
    AfterPrefix(usize),
    FromStart(usize),
    AfterClock(usize),
}

/// The line that describes an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DescriptionPosition {
    Inline,
    Below,
    Above,
}

/// A host and its clock in a line.
pub(super) struct HostAndClock<'a, 's> {
    pub(super) host: &'a str,
    pub(super) clock_range: Range<usize>,
    pub(super) parsed_clock: &'s ParsedClock<'a>,
}

impl HostPosition {
    pub(super) fn find_host<'a>(
        self,
        line: &'a str,
        clock: &Range<usize>,
        parsed_clock: &ParsedClock<'_>,
    ) -> Option<&'a str> {
        let before = &line
            [line.floor_char_boundary(clock.start.saturating_sub(HOST_SEARCH_BYTES))..clock.start];
        let after = truncate_to_bytes(&line[clock.end..], HOST_SEARCH_BYTES);
        let names = |text: &'a str| {
            parsed_clock
                .names
                .iter()
                .flat_map(move |name| mentions(text, name))
        };
        let host = match self {
            Self::NearestName => {
                names(before).max_by_key(|name| (range_in(line, name).end, name.len()))
            }
            Self::FirstName => names(before)
                .chain(names(after))
                .min_by_key(|name| (range_in(line, name).start, usize::MAX - name.len())),
            Self::BeforeClock(n) => split_words(before).rev().nth(n),
            Self::AfterPrefix(n) => split_words(prefix::strip_logger_prefix(before)).nth(n),
            Self::FromStart(n) => split_words(before).nth(n),
            Self::AfterClock(n) => split_words(after).nth(n),
        };
        // Between two hosts, the peer in "sends to B" would fit a list as well as the sender does.
        let is_peer = |host| {
            let mut earlier = split_words(&line[..range_in(line, host).start]).rev();
            match (earlier.next(), earlier.next()) {
                (Some("from"), Some("sent")) => false,
                (preposition, verb) => matches!(preposition, Some("to" | "from")) && verb.is_some(),
            }
        };
        host.filter(|host| {
            if parsed_clock.is_list() {
                !is_clock_label(host) && !is_peer(host)
            } else {
                parsed_clock.counter(host).is_some()
            }
        })
    }
}

/// The occurrences of a name that are not part of a longer word.
fn mentions<'a>(text: &'a str, name: &str) -> impl Iterator<Item = &'a str> {
    let is_whole_word = move |(offset, name): &(usize, &str)| {
        !text[..*offset].ends_with(char::is_alphanumeric)
            && !text[offset + name.len()..].starts_with(char::is_alphanumeric)
    };
    text.match_indices(name)
        .filter(is_whole_word)
        .map(|(_, name)| name)
}

fn is_clock_label(word: &str) -> bool {
    CLOCK_LABELS
        .iter()
        .any(|label| label.eq_ignore_ascii_case(word))
}

impl<'a> HostAndClock<'a, '_> {
    /// What the line says about the event apart from its host and clock.
    pub(super) fn description(&self, line: &'a str) -> &'a str {
        let host = range_in(line, self.host);
        let between =
            &line[host.end.min(self.clock_range.end)..host.start.max(self.clock_range.start)];
        let mut after = &line[host.end.max(self.clock_range.end)..];
        // In a structured log the whole message is one string, and other fields follow it.
        if line[..host.start].matches('"').count() % 2 == 1
            && !between.contains('"')
            && !after.starts_with('"')
        {
            let end = after
                .match_indices('"')
                .find(|(offset, _)| !after[..*offset].ends_with('\\'));
            after = end.map_or(after, |(end, _)| after[..end].trim_end_matches("\\n"));
        }
        let text = match (
            split_words(between).rfind(|word| !is_clock_label(word)),
            split_words(after).next(),
        ) {
            (None, _) => after,
            (Some(_), None) => {
                let label = split_words(between)
                    .rev()
                    .take_while(|word| is_clock_label(word))
                    .last();
                let end = label.map_or(between.len(), |label| range_in(between, label).start);
                between[..end].trim_end_matches([' ', '\t', ',', ':', '|', '(', '[', '-', '='])
            }
            (Some(_), Some(_)) => &line[range_in(line, between).start..range_in(line, after).end],
        };
        text.trim_start_matches(['"', ']', ')', '>', '}'])
            .trim_start_matches([' ', '\t', ':', ',', ';', '|'])
            .trim_start_matches("- ")
            .trim_end()
    }
}

impl LineTemplate {
    /// Picks the event's clock among those of a line, and finds its host.
    pub(super) fn locate<'a, 's>(
        self,
        line: &'a str,
        clocks: &'s [(Range<usize>, ParsedClock<'a>)],
    ) -> Option<HostAndClock<'a, 's>> {
        let mut found = clocks
            .iter()
            .filter(|(clock, parsed_clock)| {
                self.notation.matches(&line[clock.clone()], parsed_clock)
            })
            .filter_map(|(clock, parsed_clock)| {
                Some(HostAndClock {
                    host: self.host.find_host(line, clock, parsed_clock)?,
                    clock_range: clock.clone(),
                    parsed_clock,
                })
            });
        if self.uses_last_clock {
            found.next_back()
        } else {
            found.next()
        }
    }

    /// The event in the line of `text` that starts at `offset`, if the line has one.
    fn event_in_line(self, text: &str, offset: usize, line: &str) -> Option<EventRanges> {
        let clocks = find_clocks(line);
        let found = self.locate(line, &clocks)?;
        let description = range_in(text, found.description(line));

        // A description on a line of its own may quote a clock without being an event.
        if self.description != DescriptionPosition::Inline && !description.is_empty() {
            return None;
        }
        Some(EventRanges {
            full: offset..offset + line.len(),
            host: range_in(text, found.host),
            clock: Some(offset + found.clock_range.start..offset + found.clock_range.end),
            description,
            message_id: None,
        })
    }

    /// Reports each event of a text.
    pub(super) fn for_each_event(self, text: &str, on_event: &mut dyn FnMut(EventRanges)) {
        let mut lines = lines_with_offsets(text)
            .map(|(offset, line)| (line, self.event_in_line(text, offset, line)))
            .peekable();
        let mut above = None;
        while let Some((line, row)) = lines.next() {
            let Some(mut row) = row else {
                above = Some(line);
                continue;
            };

            let other = match self.description {
                DescriptionPosition::Inline => None,
                DescriptionPosition::Below => lines
                    .next_if(|(_, row)| row.is_none())
                    .map(|(line, _)| line),
                DescriptionPosition::Above => above.take(),
            };
            if let Some(other) = other {
                // Strip at most as many prefix fields from the description as the clock's line has.
                let fields = prefix::suffixes_after_fields(line)
                    .take_while(|rest| range_in(text, rest).start <= row.host.start);
                let suffixes = prefix::suffixes_after_fields(other).take(fields.count());
                row.description = range_in(text, suffixes.last().unwrap_or(other));
                row.full = row.full.start.min(range_in(text, other).start)
                    ..row.full.end.max(row.description.end);
            } else if row.description.is_empty() {
                // Structured loggers write the message first, and then fields such as host and
                // clock.
                row.description = range_in(
                    text,
                    prefix::strip_logger_prefix(&text[row.full.start..row.host.start]).trim_end(),
                );
            }
            on_event(row);
        }
    }
}
