//! Formats text and numbers for labels.

use crate::json::millis_text;

/// Quotes a user's text for use in a sentence.
pub fn quoted(text: &str) -> String {
    format!("\"{text}\"")
}

/// Truncates text for display, adding … if it was longer. Control characters, including newlines,
/// become spaces.
pub fn shorten(text: &str, chars_max: usize) -> String {
    let end = text.char_indices().nth(chars_max).map(|(end, _)| end);
    let mut short: String = text[..end.unwrap_or(text.len())]
        .chars()
        .map(|c| if c.is_control() { ' ' } else { c })
        .collect();
    if end.is_some() {
        short.push('…');
    }
    short
}

/// An identifier such as `no-acks` or `lock_type` as separate words.
pub fn identifier_to_words(identifier: &str) -> String {
    identifier.replace(['-', '_'], " ")
}

/// The text with its first letter in upper case.
pub fn capitalised(text: &str) -> String {
    let mut chars = text.chars();
    chars
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .chain(chars)
        .collect()
}

/// Joins the texts that are not empty, and gives each a full stop if it has no such mark.
pub fn join_sentences(texts: &[&str]) -> String {
    let texts = texts
        .iter()
        .map(|text| text.trim())
        .filter(|text| !text.is_empty());
    let stop = |text: &str| {
        if text.ends_with(['.', '?', '!']) {
            ""
        } else {
            "."
        }
    };
    Vec::from_iter(texts.map(|text| format!("{text}{}", stop(text)))).join(" ")
}

/// A file's name without its extension, made of a title's words.
pub fn file_stem_of(title: &str) -> String {
    const CHARS_MAX: usize = 60;
    let is_separator = |c: char| c.is_whitespace() || (c.is_ascii() && !c.is_ascii_alphanumeric());
    let title = title.replace(['\'', '’', '“', '”', '–'], "").to_lowercase();
    let words = Vec::from_iter(title.split(is_separator).filter(|word| !word.is_empty()));
    match words.is_empty() {
        true => "lightcone".into(),
        false => words.join("-").chars().take(CHARS_MAX).collect(),
    }
}

/// Formats a number with thousands separators.
pub fn with_thousands(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (i, digit) in digits.chars().enumerate() {
        if i > 0 && (digits.len() - i).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Rounds to three significant digits, but keeps all before the point: "4.25 ms", "1,204".
pub fn format_amount(thousandths: u64, unit: &str) -> String {
    let step = match thousandths {
        0..1000 => 1,
        1000..10_000 => 10,
        10_000..100_000 => 100,
        _ => 1000,
    };
    let rounded = thousandths.saturating_add(step / 2) / step * step;
    let number = match rounded % 1000 {
        0 => with_thousands(rounded / 1000),
        _ => millis_text(rounded),
    };
    format!("{number} {unit}").trim_end().to_string()
}

/// A time or a duration, rounded for reading. [`millis_text`] is exact.
pub fn format_ms(us: u64) -> String {
    format_amount(us, "ms")
}

/// A count with its noun: "1 process", "1,200 processes".
pub fn pluralize(count: impl Into<u64>, singular: &str, plural: &str) -> String {
    let count: u64 = count.into();
    format!(
        "{} {}",
        with_thousands(count),
        if count == 1 { singular } else { plural }
    )
}

/// If all of `text` matches the template `from`, fills the template `to` with what each `{}`
/// matched. There, `{-}` drops its value.
pub fn rewrite_by_template(text: &str, from: &str, to: &str) -> Option<String> {
    let to = to.replace("{-}", "{}\0");
    let mut from = from.split("{}").peekable();
    let mut to = to.split("{}");
    let mut rest = text.strip_prefix(from.next()?)?;
    let mut result = to.next()?.to_string();
    while let Some(literal) = from.next() {
        let (value, after) = if from.peek().is_some() {
            rest.split_once(literal)?
        } else {
            (rest.strip_suffix(literal)?, "")
        };
        let literal = to.next()?;
        result.extend(
            literal
                .strip_prefix('\0')
                .map_or([value, literal], |literal| ["", literal]),
        );
        rest = after;
    }
    rest.is_empty().then_some(result)
}

/// Replaces whole words and phrases in one pass. Where several start at one place, the longest
/// wins.
pub fn replace_words(text: &str, replacements: &[(impl AsRef<str>, impl AsRef<str>)]) -> String {
    let is_in_word = |c: char| c.is_alphanumeric() || c == '_';
    let splits_word =
        |at: usize| text[..at].ends_with(is_in_word) && text[at..].starts_with(is_in_word);
    let mut result = String::new();
    let mut start = 0;
    while let Some(next) = text[start..].chars().next() {
        let is_here = |old: &str| {
            !old.is_empty()
                && text[start..].starts_with(old)
                && !splits_word(start)
                && !splits_word(start + old.len())
        };
        let found = replacements.iter().filter(|(old, _)| is_here(old.as_ref()));
        if let Some((old, new)) = found.max_by_key(|(old, _)| old.as_ref().len()) {
            result += new.as_ref();
            start += old.as_ref().len();
        } else {
            result.push(next);
            start += next.len_utf8();
        }
    }
    result
}

/// Puts the users' names in place of the ids of processes in a sentence. An id such as `0` is left
/// alone, since it cannot be told from a number, and so is the id in a tag such as `P1#2`.
pub fn replace_ids<'a>(text: &str, name_of: impl Fn(&str) -> Option<&'a String>) -> String {
    let is_separator = |c: char| !c.is_alphanumeric() && !"_-#".contains(c);
    let mut result = String::new();
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        if word.starts_with(char::is_alphabetic)
            && let Some(name) = name_of(word)
        {
            result += name;
        } else {
            result += word;
        }
        result += &piece[word.len()..];
    }

    result
}
