//! Built-in log formats. Dedicated parsers are many times faster than regular expressions and
//! cannot hang.
//!
//! A *host* is a process in a log. An event's *own counter* is its host's entry in its vector
//! clock. A *row* has the byte ranges of one event's parts.

mod detect;
mod line_template;
pub(crate) mod maelstrom;
mod plausibility;
mod position;
mod prefix;
pub(crate) mod spans;
mod tlc;
mod without_vectors;

pub use line_template::LineTemplate;
pub use spans::has_spans;

use self::line_template::HostPosition;
use self::position::{EventRanges, lines_with_offsets};
use self::without_vectors::parse_plain_line;
use super::clock::{ParsedClock, find_clocks};
use super::clockless::{TableColumns, likely_processes};
use super::field_names::{
    CLOCK, EVENT, HOST, RECEIVE, SEND, has_json_events, is_json_document, is_json_event,
};
use super::matches::push_offsets;
use lightcone_base::decode::truncate_to_bytes;
use lightcone_base::json::split_records;
use std::collections::BTreeSet;
use std::ops::Range;

/// GoVector's format: a line with host and clock, then a line with the description.
pub const GOVECTOR: &str = r"^(?<host>\S+) (?<clock>\{.*\})[ \t]*\n(?<event>.*)$";
/// ShiViz's default format: the description, then a line with host and clock.
pub const EVENT_FIRST: &str = r"^(?<event>.*)\n(?<host>\S+) (?<clock>\{.*\})[ \t]*$";
/// Host, clock and description on one line.
pub const ONE_LINE: &str = r"^(?<host>\S+) (?<clock>\{[^}]*\})[ \t]+(?<event>\S.*)$";

/// Number of bytes examined to detect the format.
const DETECTION_BYTES: usize = 100_000;
/// Up to this many lists can tick like clocks by chance.
const PAYLOAD_LINES_MAX: usize = 3;
/// A line that starts and ends with this separates executions.
const EXECUTION_SEPARATOR: &str = "===";

/// A log format that needs no expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogFormat {
    /// A line with host and clock, then one with the description.
    HostFirst,
    /// A line with the description, then one with host and clock.
    EventFirst,
    /// Host, clock and description on one line.
    OneLine,
    /// Host, optional Lamport clock and description on one line. The description may start with
    /// `send` or `receive` and a message id.
    Plain,
    /// Like [`LogFormat::Plain`], after a logger's prefix.
    PrefixedPlain,
    /// JSON objects: one per line, pretty-printed, or in an array.
    JsonLines,
    /// A host and a vector clock in any notation, surrounded by other text.
    Embedded(LineTemplate),
    /// An error trace of the TLA+ model checker.
    Tlc,
    /// One line for each event, with a process name and perhaps a time.
    WithoutClocks,
    /// The `Sent` and `Received` lines of Maelstrom's nodes.
    Maelstrom,
    /// Spans from OpenTelemetry, Jaeger or Zipkin, as JSON.
    Spans,
}

/// An expression for a log whose vector clocks have no brackets. Lightcone cannot tell them from
/// other numbers unasked.
pub fn suggested_expression(text: &str) -> Option<String> {
    without_vectors::has_bare_vectors(truncate_to_bytes(text, DETECTION_BYTES))
        .then(|| without_vectors::BARE_VECTORS_EXPRESSION.into())
}

/// What a text in no known format seems to be, and how to write it instead.
pub fn describe_unknown_log(text: &str) -> String {
    if suggested_expression(text).is_some() {
        return "this seems to be a log with vector clocks that have no brackets; check the \
                expression for them"
            .into();
    }
    let clock_hint = match clock_like_value(text) {
        Some(example) => format!(
            "a log with vector clocks such as “{example}”, but no word fits them as the host"
        ),
        None => "text in which no word names a process".into(),
    };
    format!("this seems to be {clock_hint}; start each line with a name such as P1")
}

/// An example of the values that look like vector clocks, if many lines have one.
pub(crate) fn clock_like_value(text: &str) -> Option<String> {
    let start = truncate_to_bytes(text, DETECTION_BYTES);
    let samples = detect::sample_by_notation(start);
    samples
        .iter()
        .find(|sample| sample.dominates(start))?
        .example()
}

impl LogFormat {
    /// Detects the form of a log.
    pub fn detect(text: &str) -> Option<LogFormat> {
        let start = truncate_to_bytes(text, DETECTION_BYTES);
        if has_spans(text) {
            return Some(LogFormat::Spans);
        }
        if maelstrom::is_node_log(start) {
            return Some(LogFormat::Maelstrom);
        }
        if has_json_events(start) {
            return Some(LogFormat::JsonLines);
        }
        if tlc::is_trace(start) {
            return Some(LogFormat::Tlc);
        }
        let with_clocks = LogFormat::detect_with_clocks(text);
        if with_clocks.is_some_and(|format| format.is_plausible(start)) {
            return with_clocks;
        }
        let is_json = text.trim_start().starts_with('{');
        let first_record = || {
            split_records(start)
                .next()
                .and_then(|(_, record)| record.ok())
        };
        if (is_json || is_json_document(start)) && first_record().is_some_and(is_json_event) {
            return Some(LogFormat::JsonLines);
        }
        let is_table = TableColumns::find_header(start, None).is_some();
        let has_processes = || is_table || likely_processes(text).is_some();
        if !without_vectors::has_bare_vectors(start) && has_processes() {
            return Some(LogFormat::WithoutClocks);
        }

        // No format fits. Return the closest one anyway, since its reader says which line is wrong.
        with_clocks
            .filter(|format| format.expression().is_some())
            .or(is_json.then_some(LogFormat::JsonLines))
    }

    /// Detects the form of a log that was joined from files. Several files need no process names in
    /// their lines.
    pub fn detect_in_files(text: &str, file_count: usize) -> Option<LogFormat> {
        let is_by_file = || file_count > 1 && suggested_expression(text).is_none();
        LogFormat::detect(text).or_else(|| is_by_file().then_some(LogFormat::WithoutClocks))
    }

    /// The form of text with clocks or message ids that fits best, if any does.
    fn detect_with_clocks(text: &str) -> Option<LogFormat> {
        let start = truncate_to_bytes(text, DETECTION_BYTES);
        // A truncated event could look like one in another format. If the sample is only part of
        // the text, end it after a clock line, or at least after a whole line.
        let cut = if start.len() < text.len() {
            last_clock_line_end(start).or_else(|| start.rfind('\n'))
        } else {
            None
        };
        let start = &start[..cut.unwrap_or(start.len())];

        // Take the fixed format that finds the most events with a description, if it misses none.
        let event_counts = [
            LogFormat::OneLine,
            LogFormat::EventFirst,
            LogFormat::HostFirst,
        ]
        .map(|format| {
            let rows = format.event_ranges(start);
            let described = rows.iter().filter(|row| !row.description.is_empty());
            (format, described.count())
        });
        let exact = event_counts
            .into_iter()
            .filter(|(_, count)| *count > 0)
            .max_by_key(|(_, count)| *count)
            .map(|(format, _)| format);
        if exact
            .is_some_and(|format| format.finds_all_clocks(truncate_to_bytes(text, start.len() + 1)))
        {
            return exact;
        }

        // Otherwise look for vector clocks in any notation, or for Lamport clocks and message ids.
        let samples = detect::sample_by_notation(text);
        let has_vectors = samples.iter().any(|sample| sample.dominates(text));
        let plain = if has_vectors || without_vectors::has_bare_vectors(start) {
            None
        } else {
            LogFormat::detect_without_vectors(start)
        };
        match detect::best_template(text, &samples) {
            // A few lists in a log with Lamport clocks are payloads.
            Some((template, lines))
                if plain.is_none() || lines > PAYLOAD_LINES_MAX || !template.notation.is_list =>
            {
                Some(LogFormat::Embedded(template))
            }
            _ if text.trim_start().starts_with('{') => None,
            // If no clock has an entry for the word before it, that word is not the host.
            _ => exact
                .filter(|format| !has_vectors || !format.own_counters(start).is_empty())
                .or(plain),
        }
    }

    /// Detects a log in which most lines have a Lamport clock, or many send or receive a message.
    fn detect_without_vectors(text: &str) -> Option<LogFormat> {
        let line_count = LogFormat::Plain.event_ranges(text).len();
        let matches_format = |format: &LogFormat| {
            let rows = format.event_ranges(text);
            let ids = |is_send| rows.iter().filter_map(|row| row.id(is_send)).count();
            let sends = ids(true);
            let receives = ids(false);
            let clocks = rows.iter().filter(|row| row.clock.is_some()).count();
            2 * clocks > line_count
                || (sends > 0 && receives > 0 && 4 * (sends + receives) >= line_count)
        };

        // If most lines start with a logger's prefix, try only the format that skips it.
        let prefixed_lines = text
            .lines()
            .filter(|line| prefix::starts_with_logger_prefix(line));
        let is_prefixed = 2 * prefixed_lines.count() > line_count;
        [LogFormat::Plain, LogFormat::PrefixedPlain]
            .into_iter()
            .skip(usize::from(is_prefixed))
            .find(matches_format)
    }

    /// The host and own counter of each event that has one.
    fn own_counters(self, text: &str) -> BTreeSet<(&str, u64)> {
        let own = |row: EventRanges| {
            let host = &text[row.host];
            Some((host, ParsedClock::parse(&text[row.clock?])?.counter(host)?))
        };
        self.event_ranges(text)
            .into_iter()
            .filter_map(own)
            .collect()
    }

    /// Whether this form finds events, and misses none that has a prefix or lacks a description.
    fn finds_all_clocks(self, text: &str) -> bool {
        let found = self.own_counters(text);
        let descriptions: BTreeSet<usize> = self
            .event_ranges(text)
            .iter()
            .map(|row| row.description.start)
            .collect();
        let is_missed = |line: &str| {
            let own = find_clocks(line).iter().find_map(|(clock, parsed_clock)| {
                let host = HostPosition::NearestName.find_host(line, clock, parsed_clock)?;
                Some((host, parsed_clock.counter(host)?))
            });
            own.is_some_and(|own| !found.contains(&own))
        };
        let mut candidates = lines_with_offsets(text).filter(|(offset, line)| {
            !descriptions.contains(offset) || parse_clock_line(line, *offset).is_some()
        });
        !found.is_empty() && !candidates.any(|(_, line)| is_missed(line))
    }

    /// Whether lines may have text before the host that is not part of the event.
    pub(super) fn skips_prefixes(self) -> bool {
        matches!(self, LogFormat::Embedded(_) | LogFormat::PrefixedPlain)
    }

    fn has_message_ids(self) -> bool {
        matches!(self, LogFormat::Plain | LogFormat::PrefixedPlain)
    }

    /// The equivalent regular expression, if there is one.
    pub const fn expression(self) -> Option<&'static str> {
        match self {
            LogFormat::HostFirst => Some(GOVECTOR),
            LogFormat::EventFirst => Some(EVENT_FIRST),
            LogFormat::OneLine => Some(ONE_LINE),
            _ => None,
        }
    }

    /// The group names, in column order.
    pub(super) fn group_names(self) -> Vec<String> {
        let names: &[&str] = if self.has_message_ids() {
            &[HOST, CLOCK, EVENT, SEND, RECEIVE]
        } else {
            &[HOST, CLOCK, EVENT]
        };
        names.iter().map(|name| (*name).to_string()).collect()
    }

    /// Finds the events, as [`ExecutionMatches::rows`](crate::ExecutionMatches::rows). `start` is
    /// the offset of `text` in the log.
    pub(super) fn match_offsets(self, text: &str, start: usize) -> Vec<u32> {
        let mut rows = Vec::with_capacity(text.len() / 8);
        let ids = self.has_message_ids();
        self.for_each_event(text, &mut |row| {
            let ends = [row.id(true), row.id(false)];
            let parts = [
                Some(row.full),
                Some(row.host),
                row.clock,
                Some(row.description),
            ];
            push_offsets(&mut rows, start, parts);
            if ids {
                push_offsets(&mut rows, start, ends);
            }
        });
        rows
    }

    fn event_ranges(self, text: &str) -> Vec<EventRanges> {
        let mut rows = Vec::new();
        self.for_each_event(text, &mut |row| rows.push(row));
        rows
    }

    fn for_each_event(self, text: &str, on_event: &mut dyn FnMut(EventRanges)) {
        let mut lines = lines_with_offsets(text);
        match self {
            LogFormat::HostFirst => {
                while let Some(row) =
                    lines.find_map(|(offset, line)| parse_clock_line(line, offset))
                    && let Some((offset, line)) = lines.next()
                {
                    on_event(EventRanges {
                        full: row.full.start..offset + line.len(),
                        description: offset..offset + line.len(),
                        ..row
                    });
                }
            }
            LogFormat::EventFirst => {
                let mut above: Option<Range<usize>> = None;
                for (offset, line) in lines {
                    match (parse_clock_line(line, offset), above.take()) {
                        (Some(row), Some(event)) => on_event(EventRanges {
                            full: event.start..row.full.end,
                            description: event,
                            ..row
                        }),
                        _ => above = Some(offset..offset + line.len()),
                    }
                }
            }
            LogFormat::OneLine => lines
                .filter_map(|(offset, line)| parse_one_line_event(line, offset))
                .for_each(on_event),
            LogFormat::Plain => {
                let rows = lines
                    .filter_map(|(_, line)| parse_plain_line(text, line))
                    .collect();
                without_vectors::skip_peers(text, rows).for_each(on_event)
            }
            LogFormat::PrefixedPlain => {
                without_vectors::skip_peers(text, without_vectors::parse_prefixed_lines(text))
                    .for_each(on_event)
            }
            LogFormat::Embedded(template) => template.for_each_event(text, on_event),
            LogFormat::Tlc => tlc::for_each_event(text, on_event),
            LogFormat::JsonLines
            | LogFormat::WithoutClocks
            | LogFormat::Maelstrom
            | LogFormat::Spans => {}
        }
    }
}

/// The end of the last line that has only a host and a clock.
fn last_clock_line_end(text: &str) -> Option<usize> {
    let mut end = text.rfind('\n')?;
    loop {
        let start = text[..end].rfind('\n').map_or(0, |offset| offset + 1);
        if parse_clock_line(&text[start..end], start).is_some() {
            return Some(end);
        }
        end = start.checked_sub(1)?;
    }
}

/// Parses a line that has only a host and a clock.
fn parse_clock_line(line: &str, offset: usize) -> Option<EventRanges> {
    let line = line.trim_end_matches([' ', '\t']);
    let host_end = line.find(' ')?;
    let clock = &line[host_end + 1..];
    let is_valid =
        host_end > 0 && clock.len() > 1 && clock.starts_with('{') && clock.ends_with('}');
    (is_valid && !line[..host_end].contains(char::is_whitespace)).then(|| EventRanges {
        full: offset..offset + line.len(),
        host: offset..offset + host_end,
        clock: Some(offset + host_end + 1..offset + line.len()),
        description: offset..offset,
        message_id: None,
    })
}

fn parse_one_line_event(line: &str, offset: usize) -> Option<EventRanges> {
    let host_end = line.find(' ')?;
    let end = host_end + 1 + line[host_end + 1..].find('}')? + 1;
    let description = line[end..].trim_start_matches([' ', '\t']);
    let start = line.len() - description.len();
    let is_described = start > end && description.starts_with(|c: char| !c.is_whitespace());
    is_described.then_some(EventRanges {
        full: offset..offset + line.len(),
        description: offset + start..offset + line.len(),
        ..parse_clock_line(&line[..end], offset)?
    })
}

/// If the line separates two executions, returns the label of the next one.
pub(super) fn parse_separator(line: &str) -> Option<&str> {
    if !line.trim_end().ends_with(EXECUTION_SEPARATOR) {
        return None;
    }
    let start =
        prefix::suffixes_after_fields(line).find(|rest| rest.starts_with(EXECUTION_SEPARATOR))?;
    let inner = start
        .strip_prefix(EXECUTION_SEPARATOR)?
        .trim_end()
        .strip_suffix(EXECUTION_SEPARATOR)?;
    Some(inner.trim_matches('=').trim())
}

#[cfg(test)]
mod tests;
