//! Reads the timestamps of events.
//!
//! A timestamp has a *clock*, such as `12:34:56.789`, with an optional date before it and a time zone
//! after it. Or it is an elapsed time, such as `1.5s`, `02:10` or a bare number.

use super::vocabulary::Words;
use crate::LogEvent;

/// The keys for a time in JSON and in expressions.
pub const TIME_KEYS: Words = Words("time t timestamp ts @timestamp date asctime time_ms");
pub const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];
/// In nanoseconds.
pub const SECOND: u128 = 1_000_000_000;
const NANOSECOND_DIGITS: usize = 9;
const MILLISECOND_DIGITS: usize = 3;
/// The shortest clock. Each 0 stands for a digit.
const CLOCK_PATTERN: &[u8] = b"0:00:00";
const MONTH_DAYS_MAX: u16 = 31;

impl LogEvent {
    /// The event's timestamp as the log writes it.
    pub fn time(&self) -> Option<&str> {
        self.fields
            .iter()
            .find(|(name, _)| TIME_KEYS.contains(name))
            .map(|(_, value)| value.as_str())
    }

    /// The timestamp in microseconds from some origin. `None` for a bare number, whose unit is
    /// unknown.
    pub fn time_us(&self) -> Option<u64> {
        let time = self
            .time()
            .filter(|time| time.contains(':') || time.ends_with('s'))?;
        (parse_time(time)? / 1_000).try_into().ok()
    }

    /// The timestamp without its date and time zone, to the millisecond.
    pub fn short_time(&self) -> Option<&str> {
        self.time().map(shorten_time)
    }
}

/// The number of consecutive digits from a byte on.
pub fn digits_at(text: &str, at: usize) -> usize {
    text.as_bytes()
        .iter()
        .skip(at)
        .take_while(|b| b.is_ascii_digit())
        .count()
}

/// Where `12:34:56` starts.
pub fn find_clock(text: &str) -> Option<usize> {
    let mut windows = text.as_bytes().windows(CLOCK_PATTERN.len());
    let start = windows.position(matches_clock_pattern)?;
    let has_two_hour_digits = start > 0 && text.as_bytes()[start - 1].is_ascii_digit();
    Some(if has_two_hour_digits {
        start - 1
    } else {
        start
    })
}

fn matches_clock_pattern(bytes: &[u8]) -> bool {
    std::iter::zip(bytes, CLOCK_PATTERN).all(|(byte, expected)| match expected {
        b'0' => byte.is_ascii_digit(),
        _ => byte == expected,
    })
}

fn shorten_time(text: &str) -> &str {
    let Some(start) = find_clock(text) else {
        return text;
    };
    let mut end = start + digits_at(text, start) + ":00:00".len();
    if text[end..].starts_with(['.', ',']) {
        end += 1 + digits_at(text, end + 1).min(MILLISECOND_DIGITS);
    }
    &text[start..end]
}

/// A value that orders the timestamps of one log: nanoseconds, or billionths of a bare number.
pub fn parse_time(text: &str) -> Option<u128> {
    match find_clock(text) {
        Some(start) => parse_clock_time(&text[..start], &text[start..]),
        None => parse_elapsed_time(text),
    }
}

/// Reads `02:10.5` as minutes and seconds, and otherwise a number with an optional unit.
fn parse_elapsed_time(text: &str) -> Option<u128> {
    let number = &text[text.find(|c: char| c.is_ascii_digit())?..];
    if let Some((minutes, seconds)) = number.split_once(':') {
        return Some(60 * parse_decimal(minutes)? + parse_decimal(seconds)?);
    }
    let unit = number.trim_start_matches(|c: char| !c.is_alphabetic());
    let units_per_second = match unit {
        "ms" => 1_000,
        "µs" | "us" => 1_000_000,
        "ns" => SECOND,
        _ => 1,
    };
    Some(parse_decimal(number)? / units_per_second)
}

/// `clock` may end in AM, PM or a time zone.
fn parse_clock_time(date: &str, clock: &str) -> Option<u128> {
    let (hours, rest) = clock.split_once(':')?;
    let (minutes, seconds) = rest.split_once(':')?;
    let hours: u128 = hours.parse().ok()?;
    let minutes: u128 = minutes.parse().ok()?;
    let hours = match clock.rsplit_once(' ') {
        Some((_, "AM")) => hours % 12,
        Some((_, "PM")) => hours % 12 + 12,
        _ => hours,
    };

    // The extra day keeps the sum positive in any time zone.
    let days = day_number(date) + 1;
    let local_minutes = (days * 24 + hours) * 60 + minutes;
    let utc_minutes = local_minutes.saturating_add_signed(-zone_offset_minutes(seconds)?);
    Some(utc_minutes * 60 * SECOND + parse_decimal(seconds)?)
}

/// How far a zone such as `+02:00` or `-0530` is ahead of UTC. It is 0 if the text has no sign, and
/// `None` if no zone follows the sign.
fn zone_offset_minutes(text: &str) -> Option<i128> {
    let Some(sign) = text.find(['+', '-']) else {
        return Some(0);
    };
    let digits = text[sign + 1..].replace(':', "");
    let hours_and_minutes: u16 = digits.get(..4)?.parse().ok()?;
    let offset = i128::from(hours_and_minutes / 100 * 60 + hours_and_minutes % 100);
    let is_ahead = text[sign..].starts_with('+');
    Some(if is_ahead { offset } else { -offset })
}

/// The decimal number at the start of a text, in billionths.
fn parse_decimal(text: &str) -> Option<u128> {
    let (whole, rest) = text.split_at(digits_at(text, 0));
    let whole: u64 = whole.parse().ok()?;
    let mut billionths = u128::from(whole) * SECOND;

    // Some loggers put a colon before the milliseconds.
    let fraction = rest.strip_prefix(['.', ',', ':']).unwrap_or_default();
    let digits = fraction.bytes().take_while(u8::is_ascii_digit);
    let mut place_value = SECOND;
    for digit in digits.take(NANOSECOND_DIGITS) {
        place_value /= 10;
        billionths += place_value * u128::from(digit - b'0');
    }
    Some(billionths)
}

/// A number that grows with the date, or 0 if the order of day and month is unknown.
fn day_number(date: &str) -> u128 {
    let numbers: Vec<u16> = date
        .split(|c: char| !c.is_ascii_digit())
        .filter_map(|part| part.parse().ok())
        .collect();
    let named_month = MONTHS.iter().position(|name| date.contains(name));
    let (year, month, day) = match (named_month, &numbers[..]) {
        // As in syslog's "Mar 7".
        (Some(index), &[day]) => (0, index as u16 + 1, day),
        // As in "2024-03-07".
        (None, &[year, month, day]) if year > MONTH_DAYS_MAX => (year, month, day),
        _ => return 0,
    };
    let months = u128::from(year) * 12 + u128::from(month);
    months * u128::from(MONTH_DAYS_MAX) + u128::from(day)
}
