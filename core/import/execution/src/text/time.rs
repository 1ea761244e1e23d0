//! Reads the timestamps of events.

use super::vocabulary::Words;
use crate::LogEvent;

/// The keys for a time in JSON and in expressions.
pub const TIME_KEYS: Words = Words("time t timestamp ts @timestamp date asctime time_ms");
/// A time further into the line is part of the message.
const SEARCHED_BYTES: usize = 64;
pub const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];
pub const SECOND: u128 = 1_000_000_000;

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

pub fn digits_at(text: &str, at: usize) -> usize {
    text.as_bytes()
        .iter()
        .skip(at)
        .take_while(|b| b.is_ascii_digit())
        .count()
}

/// Where `12:34:56` starts.
pub fn find_clock(text: &str) -> Option<usize> {
    let is_clock = |window: &[u8]| {
        window.iter().zip(b"0:00:00").all(|(b, pattern)| {
            if *pattern == b':' {
                *b == b':'
            } else {
                b.is_ascii_digit()
            }
        })
    };
    let at = text
        .as_bytes()
        .windows(7)
        .take(SEARCHED_BYTES)
        .position(is_clock)?;
    Some(at - usize::from(at > 0 && digits_at(text, at - 1) > 0))
}

fn shorten_time(text: &str) -> &str {
    let Some(clock) = find_clock(text) else {
        return text;
    };
    let end = clock + digits_at(text, clock) + ":00:00".len();
    let fraction = if text[end..].starts_with(['.', ',']) {
        1 + digits_at(text, end + 1).min(3)
    } else {
        0
    };
    &text[clock..end + fraction]
}

/// A decimal number in billionths.
fn parse_decimal(text: &str) -> Option<u128> {
    let digits = digits_at(text, 0);
    let fraction = text[digits..]
        .strip_prefix(['.', ',', ':'])
        .unwrap_or_default();
    let fraction = fraction
        .bytes()
        .take_while(u8::is_ascii_digit)
        .chain(std::iter::repeat(b'0'))
        .take(9);
    let whole: u64 = text[..digits].parse().ok()?;
    Some(
        u128::from(whole) * SECOND
            + fraction.fold(0, |sum, digit| sum * 10 + u128::from(digit - b'0')),
    )
}

/// A value that orders the timestamps of one log: nanoseconds, or billionths of a bare number.
pub fn parse_time(text: &str) -> Option<u128> {
    let Some(clock) = find_clock(text) else {
        let number = &text[text.find(|c: char| c.is_ascii_digit())?..];
        if let Some((minutes, seconds)) = number.split_once(':') {
            return Some(60 * parse_decimal(minutes)? + parse_decimal(seconds)?);
        }
        let unit = number.trim_start_matches(|c: char| !c.is_alphabetic());
        let per_second = [
            ("ms", 1_000),
            ("µs", 1_000_000),
            ("us", 1_000_000),
            ("ns", SECOND),
        ];
        return Some(
            parse_decimal(number)?
                / per_second
                    .iter()
                    .find(|(name, _)| *name == unit)
                    .map_or(1, |(_, n)| *n),
        );
    };
    let (hours, rest) = text[clock..].split_once(':')?;
    let (minutes, seconds) = rest.split_once(':')?;
    let mut hours: u128 = hours.parse().ok()?;
    if text.ends_with(" AM") || text.ends_with(" PM") {
        hours = hours % 12 + if text.ends_with("PM") { 12 } else { 0 };
    }
    // The extra day keeps the sum positive in any time zone.
    let mut minutes =
        ((day_number(&text[..clock]) + 1) * 24 + hours) * 60 + minutes.parse::<u128>().ok()?;
    if let Some(sign) = seconds.find(['+', '-']) {
        let offset: u16 = seconds[sign + 1..]
            .replace(':', "")
            .get(..4)?
            .parse()
            .ok()?;
        let offset = u128::from(offset / 100 * 60 + offset % 100);
        minutes = if seconds[sign..].starts_with('+') {
            minutes.saturating_sub(offset)
        } else {
            minutes + offset
        };
    }
    Some(minutes * 60 * SECOND + parse_decimal(seconds)?)
}

/// A number that grows with the date, or 0 if the order of day and month is unknown.
fn day_number(date: &str) -> u128 {
    let numbers: Vec<u16> = date
        .split(|c: char| !c.is_ascii_digit())
        .filter_map(|part| part.parse().ok())
        .collect();
    let (year, month, day) = match (
        MONTHS.iter().position(|name| date.contains(name)),
        numbers.as_slice(),
    ) {
        (Some(month), [day]) => (0, month as u16 + 1, *day),
        (None, [year, month, day]) if *year > 31 => (*year, *month, *day),
        _ => return 0,
    };
    (u128::from(year) * 12 + u128::from(month)) * 31 + u128::from(day)
}
