//! Removes what lists, prose and word processors add to a line, before the grammar sees it.
//!
//! Every fragment and word keeps its place in the text as typed. Quoted text never changes.

use crate::Result;
use crate::words::{Dialect, Fragment, Word, find_keyword, find_meaning, leading_key, merge};
use lightcone_base::json::JsonValue;
use std::ops::Range;

const BULLETS: &str = "-*+•◦▪‣·●\u{f0b7}";
/// The hyphen, and the dashes that word processors turn it into.
pub(crate) const DASHES: [char; 13] = [
    '-', '‐', '‑', '‒', '–', '—', '―', '−', '⁃', '﹘', '﹣', '－', '─',
];
/// Brackets after these words hold processes.
const GROUP_KEYWORDS: [&str; 4] = ["partition", "split", "isolate", "to"];
/// The power of ten that turns each unit into milliseconds, or into a probability.
const UNITS: [(&str, i8); 10] = [
    ("ms", 0),
    ("msec", 0),
    ("millisecond", 0),
    ("s", 3),
    ("sec", 3),
    ("second", 3),
    ("us", -3),
    ("µs", -3),
    ("%", -2),
    ("percent", -2),
];

/// Word writes its arrows in Wingdings, whose characters are for private use.
pub(crate) fn is_right_arrow(c: char) -> bool {
    matches!(c, '➙'..='➯' | '➱'..='➾')
        || (!c.is_ascii() && "→⟶⇒⟹↦⟼⇢⇨⇾⇀↝⇝⟿↠↣➔⭢⮕🡒🡢🡪🡺￫\u{f0e0}\u{f0e8}".contains(c))
}

pub(crate) fn is_left_arrow(c: char) -> bool {
    !c.is_ascii() && "←⟵⇐⟸↤⟻⇠⇦⇽↼↜⇜↞↢⭠⬅🡐🡠🡨🡸￩\u{f0df}\u{f0e7}".contains(c)
}

/// Whether a character is an arrow to the left, to the right or in both directions.
pub(crate) fn is_arrow(c: char) -> bool {
    is_right_arrow(c) || is_left_arrow(c) || matches!(c, '↔' | '⟷' | '⇔' | '⟺')
}

/// Whether a word is an arrow to the right, and nothing else.
pub(crate) fn is_arrow_word(word: &Word) -> bool {
    word.is("->") || word.to_source().strip_prefix(is_right_arrow) == Some("")
}

/// Whether a character has no width and can be dropped. Joiners are kept, since emoji and some
/// alphabets need them.
fn is_invisible(c: char) -> bool {
    !c.is_ascii() && "\u{ad}\u{200b}\u{200e}\u{200f}\u{2060}\u{feff}".contains(c)
}

pub(crate) fn is_blank(c: char) -> bool {
    c.is_whitespace() || is_invisible(c)
}

/// What word processors put between the lines of one paragraph.
pub(crate) fn is_soft_break(c: char) -> bool {
    "\u{b}\u{85}\u{2028}\u{2029}".contains(c)
}

/// A text with ordinary digits, dashes and letters in place of typographic ones.
pub(crate) fn plain(text: &str) -> String {
    let shift = |c: char, from: char, to: u8| char::from(to + (c as u32 - from as u32) as u8);
    let plain_char = |c| match c {
        '₀'..='₉' => shift(c, '₀', b'0'),
        '！'..='～' => shift(c, '！', b'!'),
        _ if DASHES.contains(&c) => '-',
        _ => c,
    };
    text.chars()
        .filter(|c| !is_invisible(*c))
        .map(plain_char)
        .collect()
}

/// What all spellings of a name have in common, such as `p1` for P₁ and P_1.
pub(crate) fn fold(name: &str) -> String {
    plain(name).to_lowercase().replace(['_', '-'], "")
}

/// Follows the quotes of a line.
#[derive(Default)]
pub(crate) struct Quotes {
    /// What would close the open quote.
    closing: &'static str,
    is_escaped: bool,
}

impl Quotes {
    /// Takes the next character, and says whether it is part of a quoted text.
    pub(crate) fn cover(&mut self, c: char) -> bool {
        if self.closing.is_empty() {
            self.closing = match c {
                '"' => "\"",
                '“' | '”' | '„' => "“”\"",
                '‘' => "’",
                _ => return false,
            };
        } else if !self.is_escaped && self.closing.contains(c) {
            self.closing = "";
        }
        self.is_escaped = !self.is_escaped && c == '\\' && self.closing == "\"";
        true
    }
}

pub(crate) fn trim(line: Fragment<'_>) -> Fragment<'_> {
    let line = line.skip(line.text.len() - line.text.trim_start_matches(is_blank).len());
    line.with_text(line.text.trim_end_matches(is_blank))
}

pub(crate) fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// `3` for `three`.
pub(crate) fn spelled_number(word: &str) -> Option<usize> {
    let mut words = "zero one two three four five six seven eight nine ten".split(' ');
    words.position(|known| known.eq_ignore_ascii_case(word))
}

/// Skips `*`, `2.`, `(b)` or `Step 3:`.
pub(crate) fn without_marker(line: Fragment<'_>) -> Fragment<'_> {
    let (first, rest) = line.split_first();
    let (second, after_second) = rest.split_first();
    if first.eq_ignore_ascii_case("step") && is_number(second.trim_end_matches([':', '.', ')'])) {
        return trim(after_second);
    }

    // A list counts with numbers, letters or Roman numerals.
    let is_counter =
        |text: &str| is_number(text) || text.len() == 1 || text.trim_matches(['i', 'v']).is_empty();
    let counter = first.trim_start_matches('(').strip_suffix(['.', ')']);
    let is_dash = first.strip_prefix(DASHES).is_some_and(str::is_empty);
    let is_marker = BULLETS.contains(first) || is_dash || counter.is_some_and(is_counter);
    if is_marker && !first.starts_with(['#', '>']) && !rest.text.is_empty() {
        trim(rest)
    } else {
        line
    }
}

/// The byte at which a comment starts: `//`, or else `#`, `##` or `--` as a word before more text.
/// The sign must follow a blank and stand outside quotes.
fn find_comment(line: Fragment<'_>) -> Option<usize> {
    let mut quotes = Quotes::default();
    for (at, c) in line.text.char_indices() {
        let is_quoted = quotes.cover(c);
        if is_quoted || !matches!(c, '#' | '/' | '-') || !line.text[..at].ends_with(is_blank) {
            continue;
        }
        let (sign, rest) = line.skip(at).split_first();
        if sign.starts_with("//") || (["#", "##", "--"].contains(&sign) && !rest.text.is_empty()) {
            return Some(at);
        }
    }
    None
}

/// Cuts off a comment and a final stop.
pub(crate) fn without_ending(line: Fragment<'_>) -> Fragment<'_> {
    let end = find_comment(line).unwrap_or(line.text.len());
    let text = line.text[..end].trim_end_matches(is_blank);

    // An exclamation mark counts as a stop only after a number, as in `wait 5!`.
    let ends_in_number = |rest: &&str| rest.rsplit([' ', '=']).next().is_some_and(is_number);
    let exclaimed = text.strip_suffix('!').filter(ends_in_number);
    // Keep an ellipsis, and a stop that is the whole line.
    let sentence = text
        .strip_suffix(['.', '。', ';'])
        .or(exclaimed)
        .filter(|rest| !rest.is_empty() && !rest.ends_with('.'));
    trim(line.with_text(sentence.unwrap_or(text)))
}

/// Cuts off `#comment`. This is only for words that cannot be a payload such as `#news`.
pub(crate) fn without_tag(mut words: Vec<Word>) -> Vec<Word> {
    let is_tag = |word: &Word| {
        word.key.is_none()
            && word
                .text
                .strip_prefix('#')
                .is_some_and(|rest| !is_number(rest))
    };
    if let Some(start) = (1..words.len()).find(|&i| is_tag(&words[i])) {
        words.truncate(start);
    }
    words
}

/// Whether `rest` starts with processes in brackets, as in `partition {S1, S2}`.
fn starts_group(before: &str, rest: &str) -> bool {
    let Some(end) = rest.find(['}', ']', ')']) else {
        return false;
    };
    JsonValue::parse(&rest[..=end]).is_err()
        && !rest[..end].contains([':', '"'])
        && before
            .split(' ')
            .any(|word| find_keyword(word, GROUP_KEYWORDS).is_some())
}

/// Where a byte of a cleaned line comes from in the text as typed.
#[derive(Clone)]
struct Origin {
    column: usize,
    bytes: Range<usize>,
}

/// Whether to drop the character `c`, which stands between the cleaned text `before` and the typed
/// text `after`.
fn is_superfluous(before: &str, c: char, after: &str) -> bool {
    let precedes_value = || {
        let sign = after.trim_start_matches(is_blank).trim_start_matches(':');
        sign.len() > 1 && sign.starts_with('=')
    };
    // In `x= y=1`, the space separates two settings.
    let follows_sign =
        || before.ends_with('=') && !before.ends_with("==") && leading_key(after).is_none();

    if c.is_whitespace() {
        // Of several spaces, only the last is kept.
        after.starts_with(char::is_whitespace) || precedes_value() || follows_sign()
    } else if c == ':' {
        // `x := 1`
        precedes_value()
    } else {
        is_invisible(c)
    }
}

/// A line with plain spaces and dashes and without the brackets of groups, and the origin of each
/// of its bytes.
fn clean_line(line: Fragment<'_>) -> (String, Vec<Origin>) {
    let mut clean = String::new();
    let mut quotes = Quotes::default();
    let mut is_in_group = false;
    let mut origins = Vec::new();
    for (column, (at, c)) in (line.column..).zip(line.text.char_indices()) {
        let after = &line.text[at + c.len_utf8()..];
        let is_quoted = quotes.cover(c);
        if !is_quoted && is_superfluous(&clean, c, after) {
            continue;
        }

        if is_quoted {
            clean.push(c);
        } else if c.is_whitespace() || (is_in_group && c == ',') {
            clean.push(' ');
        } else if DASHES.contains(&c) && after.starts_with(|c: char| c == '>' || c.is_ascii_digit())
        {
            // The dash belongs to an arrow or a number.
            clean.push('-');
        } else if matches!(c, '{' | '[' | '(')
            && clean.ends_with([' ', '|', ','])
            && starts_group(&clean, &line.text[at..])
        {
            is_in_group = true;
        } else if is_in_group && matches!(c, '}' | ']' | ')') {
            // A bar separates this group from the next, if there is one.
            let next = after
                .trim_start_matches([' ', ','])
                .trim_start_matches("and ");
            is_in_group = next.starts_with(['{', '[', '(']);
            clean.push_str(if is_in_group { " | " } else { " " });
        } else {
            clean.push(c);
        }

        let start = line.offset + at;
        let bytes = start..start + c.len_utf8();
        origins.resize(clean.len(), Origin { column, bytes });
    }
    (clean, origins)
}

/// The words of a line, where `x = 1` is `x=1`, and `{A, B} {C}` is `A B | C`.
pub(crate) fn words(line: Fragment<'_>, dialect: Dialect) -> Result<Vec<Word>> {
    let (clean, origins) = clean_line(line);

    // Errors and words must point into the text as typed, not into the cleaned line.
    let mut words = Fragment::of(&clean).words(dialect).map_err(|mut error| {
        let place = clean.char_indices().nth(error.column - 1);
        error.column = place.map_or(line.column, |(at, _)| origins[at].column);
        error.line = line.line;
        error
    })?;
    for word in &mut words {
        let first = &origins[word.span.start];
        let last = &origins[word.span.end - 1];
        word.line = line.line;
        word.column = first.column;
        word.span = first.bytes.start..last.bytes.end;
    }
    Ok(words)
}

/// Multiplies a decimal number by a power of ten, exactly.
pub(crate) fn scale(number: &str, power: i8) -> Option<String> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if !is_number(&[whole, fraction].concat()) {
        return None;
    }

    // Pad with enough zeros for any unit, and move the decimal point.
    let padded = format!("0000{whole}{fraction}000");
    let (whole, fraction) = padded.split_at((whole.len() + 4).checked_add_signed(power.into())?);
    let scaled = format!(
        "{}.{}",
        whole.parse::<u64>().ok()?,
        fraction.trim_end_matches('0')
    );
    Some(scaled.trim_end_matches('.').into())
}

/// `1.5s` as `1500`, `5-20ms` as `5..20`, and `10%` as `0.1`. `None` without a unit.
pub(crate) fn convert_unit(text: &str) -> Option<String> {
    let amount = text.trim_end_matches(|c: char| !c.is_ascii_digit());
    let power = find_meaning(text[amount.len()..].trim(), &UNITS)?;
    match amount.split_once("..").or(amount.split_once('-')) {
        Some((min, max)) => Some(format!("{}..{}", scale(min, power)?, scale(max, power)?)),
        None => scale(amount, power),
    }
}

/// Converts every amount with a unit or a noun. This is only for words that cannot be a payload.
pub(crate) fn without_units(words: Vec<Word>) -> Vec<Word> {
    let mut result: Vec<Word> = Vec::new();
    for mut word in words {
        // `two seconds` becomes `2 seconds`.
        if let Some(last) = result.last_mut().filter(|last| last.key.is_none())
            && let Some(number) = spelled_number(&last.text)
        {
            last.text = number.to_string();
        }

        // The unit is either a separate word, as in `2 s`, or attached, as in `2s`.
        if let Some(last) = result.last_mut()
            && let Some(amount) = convert_unit(&format!("{} {}", last.text, word.to_source()))
        {
            *last = merge(last, &word, amount);
        } else {
            word.text = convert_unit(&word.text).unwrap_or(word.text);
            result.push(word);
        }
    }
    result
}
