//! Finds the times of lines.

use super::line_prefix::{container_name, is_only_prefix};
use lightcone_base::decode::truncate_to_bytes;
use lightcone_execution::text::{MONTHS, digits_at, find_clock, parse_time};
use std::collections::BTreeSet;
use std::ops::Range;

/// A log with more different leading numbers than this does not start its lines with process
/// numbers.
const PROCESS_NUMBERS_MAX: usize = 16;
/// A time further into a line may be part of the message, as in "the lease ends at 12:00:05".
const EARLY_BYTES: usize = 64;
/// Room for the prefix that a test harness or a log collector puts before a program's own line.
const SEARCHED_BYTES: usize = 256;

/// Finds the timestamps of one log.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimestampFinder {
    /// Whether the number that starts a line is a time. It could also be a process.
    starts_with_time: bool,
    /// Whether most lines have a late time with a message after it.
    has_late_times: bool,
}

impl TimestampFinder {
    pub(crate) fn new(sample: &[&str]) -> TimestampFinder {
        let numbers: Vec<&str> = sample
            .iter()
            .filter_map(|line| Some(&line[leading_number(line)?]))
            .collect();
        let distinct = numbers.iter().collect::<BTreeSet<_>>().len();
        let decreases = numbers
            .windows(2)
            .filter(|pair| parse_time(pair[1]) < parse_time(pair[0]))
            .count();

        // Times rarely fall (less than a fifth of them) and mostly differ (more than two thirds).
        let counts_up =
            5 * decreases < numbers.len() && 3 * distinct > 2 * numbers.len() && numbers.len() > 3;
        let are_formatted = numbers.iter().all(|number| is_formatted_as_time(number));
        let starts_with_time = are_formatted || counts_up || distinct > PROCESS_NUMBERS_MAX;

        let has_late_time = |line: &&&str| {
            find_time_of_day(line).is_some_and(|(time, is_early)| {
                !is_early && line[time.end..].contains(char::is_alphabetic)
            })
        };
        TimestampFinder {
            starts_with_time,
            has_late_times: 2 * sample.iter().filter(has_late_time).count() > sample.len(),
        }
    }

    pub(crate) fn find(self, line: &str) -> Option<Range<usize>> {
        let start = container_name(line)
            .and_then(|_| line.find('|'))
            .map_or(0, |bar| bar + 1);
        let own = &line[start..];
        let number = leading_number(line).filter(|_| self.starts_with_time);
        let Some((time, is_early)) = find_time_of_day(own) else {
            return number;
        };
        let follows_prefix = || self.has_late_times || is_only_prefix(&own[..time.start]);
        if is_early || (number.is_none() && follows_prefix()) {
            Some(start + time.start..start + time.end)
        } else {
            number
        }
    }
}

/// Whether a number looks like a time and not like a process: `12.5`, `170000` or `0120`.
fn is_formatted_as_time(number: &str) -> bool {
    let is_integer = number.bytes().all(|b| b.is_ascii_digit());
    let is_padded = number.len() > 3 && number.starts_with('0');
    !is_integer || number.len() > 5 || is_padded
}

/// A number such as `000120`, `[12.5]`, `02:30`, `t=120` or `120ms` that starts a line.
fn leading_number(line: &str) -> Option<Range<usize>> {
    let rest = line.trim_start_matches([' ', '\t', '[', '(', '+', '@']);
    let key_length = ["t=", "T=", "time=", "ts="]
        .iter()
        .find(|key| rest.starts_with(**key))
        .map_or(0, |key| key.len());
    let start = line.len() - rest.len();
    let digits = digits_at(line, start + key_length);
    if digits == 0 {
        return None;
    }

    // Seconds and a fraction may follow, as in `02:30.5`.
    let mut end = start + key_length + digits;
    if line[end..].starts_with(':') && digits_at(line, end + 1) == 2 {
        end += ":00".len();
    }
    if line[end..].starts_with('.') && digits_at(line, end + 1) > 0 {
        end += 1 + digits_at(line, end + 1);
    }

    // The number must end its word, with or without a unit: `120ms`, but not `2PC`.
    let is_end = |rest: &str| rest.starts_with([' ', '\t', ']', ')', ':', '|', ',']);
    let has_unit = |unit: &&str| line[end..].strip_prefix(*unit).is_some_and(is_end);
    let unit = [" ms", "ms", "µs", "us", "ns", "s", ""]
        .into_iter()
        .find(has_unit)?;
    Some(start..end + unit.len())
}

/// The length of the " CET 2024" with which `date` and Java end a time.
fn zone_and_year_length(text: &str) -> Option<usize> {
    let (zone, year) = text.strip_prefix(' ')?.split_once(' ')?;
    let is_zone = (3..=4).contains(&zone.len())
        && zone.bytes().all(|b| b.is_ascii_uppercase())
        && (zone.ends_with('T') || zone == "UTC");
    let is_year = year.starts_with("20") && digits_at(year, 0) == 4;
    (is_zone && is_year).then_some(text.len() - year.len() + 4)
}

/// A time of day with its date, fraction and time zone, such as `2024-12-24T18:30:00.125+01:00`, and
/// whether it is early in the line.
fn find_time_of_day(line: &str) -> Option<(Range<usize>, bool)> {
    let clock = find_clock(truncate_to_bytes(line, SEARCHED_BYTES))?;
    Some((
        date_start(line, clock)..time_end(line, clock),
        clock < EARLY_BYTES,
    ))
}

/// Where the timestamp ends whose hours start at `clock`.
fn time_end(line: &str, clock: usize) -> usize {
    let mut end = clock + digits_at(line, clock) + ":00:00".len();
    if line[end..].starts_with(['.', ',', ':']) && digits_at(line, end + 1) > 0 {
        end += 1 + digits_at(line, end + 1);
    }

    // An offset such as `+0100` or ` -05:00`.
    let zone = line[end..].strip_prefix(' ').unwrap_or(&line[end..]);
    if zone.starts_with(['+', '-']) && (digits_at(zone, 1) == 4 || zone.get(3..4) == Some(":")) {
        let after = zone[1..].trim_start_matches(|c: char| c.is_ascii_digit() || c == ':');
        end = line.len() - after.len();
    }

    // Without a month, "PUT 2024" is the message.
    if MONTHS.iter().any(|month| line[..clock].contains(month)) {
        end += zone_and_year_length(&line[end..]).unwrap_or(0);
    }

    let suffix = ["Z", " AM", " PM", " UTC"]
        .iter()
        .find(|suffix| line[end..].starts_with(**suffix));
    end + suffix.map_or(0, |suffix| suffix.len())
}

/// Where the date before the hours at `clock` starts, or `clock` if there is none.
fn date_start(line: &str, clock: usize) -> usize {
    let before_clock = line[..clock].trim_end_matches([' ', 'T', '_']);
    let before_digits =
        before_clock.trim_end_matches(|c: char| c.is_ascii_digit() || "-/.".contains(c));

    // As in `2024-12-24` and `24.12.2024`.
    let digits = &before_clock[before_digits.len()..];
    if digits.matches(['-', '/', '.']).count() >= 2 {
        return before_digits.len();
    }

    // As in `Dec 24`.
    for month in MONTHS {
        if let Some(before_month) = before_digits.trim_end().strip_suffix(month) {
            return before_month.len();
        }
    }

    // Google's loggers write a level, the month and the day: `I1224`.
    let is_glog = before_digits.len() == 1 && before_clock.len() == 5;
    if is_glog { 0 } else { clock }
}
