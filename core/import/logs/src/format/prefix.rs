//! Recognises what loggers put before a message: timestamps, levels, logger and container names,
//! line numbers.

use lightcone_execution::text::MONTHS;

const LEVELS: [&str; 11] = [
    "TRACE", "DEBUG", "INFO", "NOTICE", "WARN", "WARNING", "ERROR", "FATAL", "CRITICAL", "SEVERE",
    "FINE",
];

const DATE_WORDS: [&str; 11] = [
    "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun", "AM", "PM", "UTC", "GMT",
];
const FIELDS_MAX: usize = 16;

/// The line itself, then what remains after each field of its prefix.
pub(super) fn suffixes_after_fields(line: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(line.trim_start()), |rest| {
        skip_field(rest)
            .map(str::trim_start)
            .filter(|rest| !rest.is_empty())
    })
    .take(FIELDS_MAX)
}

/// The line without its prefix.
pub(super) fn strip_logger_prefix(line: &str) -> &str {
    suffixes_after_fields(line).last().unwrap_or(line)
}

/// Whether a line starts with something that cannot be a host's name.
pub(super) fn starts_with_logger_prefix(line: &str) -> bool {
    let first = split_first_word(line).0.trim_matches(['[', ']']);
    let (start, rest) = first.split_once(':').unwrap_or((first, ""));
    let is_numbered = is_numeric(start) && rest.starts_with(char::is_alphabetic);
    let is_time = is_numeric(first) && first.matches([':', '-', '/']).count() > 1;
    LEVELS.contains(&start) || is_numbered || is_time || skip_syslog_date(line).is_some()
}

pub(super) fn split_first_word(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    text.split_at(text.find(char::is_whitespace).unwrap_or(text.len()))
}

fn is_numeric(word: &str) -> bool {
    word.contains(|c: char| c.is_ascii_digit())
        && word
            .chars()
            .all(|c| c.is_ascii_digit() || ":-/.,+TZ".contains(c))
}

/// Skips `Dec 24 03:44:11`.
fn skip_syslog_date(text: &str) -> Option<&str> {
    let (month, rest) = split_first_word(text);
    let (day, rest) = split_first_word(rest);
    let (time, rest) = split_first_word(rest);
    (MONTHS.iter().any(|name| month.ends_with(name)) && is_numeric(day) && is_numeric(time))
        .then_some(rest)
}

fn skip_field(text: &str) -> Option<&str> {
    if text.starts_with('[') {
        return text.split_once(']').map(|(_, rest)| rest);
    }
    if let Some(rest) = skip_syslog_date(text) {
        let (tag, message) = split_first_word(split_first_word(rest).1);
        return Some(if tag.ends_with(':') { message } else { rest });
    }
    let (first, rest) = split_first_word(text);
    let (second, after_second) = split_first_word(rest);
    if matches!(second, "|" | "-") || second.ends_with("]:") && !second.starts_with('[') {
        return Some(after_second);
    }
    let is_level = |word: &str| LEVELS.iter().any(|level| level.eq_ignore_ascii_case(word));
    match first.split_once(':') {
        // Python's default is `LEVEL:logger:message`.
        Some((level, more)) if is_level(level) => {
            Some(&text[level.len() + 1 + more.find(':').map_or(0, |at| at + 1)..])
        }
        // `grep -n` writes `12:message`.
        Some((number, _)) if is_numeric(number) && !is_numeric(first) => {
            Some(&text[number.len() + 1..])
        }
        _ => {
            let is_logger = first.trim_end_matches('.').contains('.') || first.ends_with(':');
            let is_filler = !first.contains(char::is_alphanumeric) || DATE_WORDS.contains(&first);
            (is_numeric(first) || is_level(first) || is_logger || is_filler).then_some(rest)
        }
    }
}
