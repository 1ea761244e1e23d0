//! Splits a script into lines, and tells their kinds apart without knowing the lab.

use crate::words::{Dialect, Fragment, find_keyword};

/// The first words of the lines that describe the whole run, wherever they stand.
pub(crate) const HEADER_KEYWORDS: [&str; 8] = [
    "lab", "title", "subtitle", "seed", "set", "break", "names", "event",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LineKind {
    Comment,
    Header(&'static str),
    Sentence,
    /// Commands, or a row.
    Body,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Line<'a> {
    pub(crate) kind: LineKind,
    pub(crate) whole: Fragment<'a>,
    /// What follows the keyword or sign.
    pub(crate) rest: Fragment<'a>,
}

/// The trimmed lines, other than blank ones and Markdown fences.
pub(crate) fn fragments<'a>(text: &'a str) -> impl Iterator<Item = Fragment<'a>> {
    let mut offset = 0;
    let line_break = if text.contains('\n') { '\n' } else { '\r' };
    let fragment = move |(line, text): (usize, &'a str)| {
        let mut fragment = Fragment::of(text.trim_end());
        (fragment.line, fragment.offset) = (line, offset);
        offset += text.len();
        let without_mark = text.strip_prefix('\u{feff}').unwrap_or(text);
        fragment.skip(text.len() - without_mark.len())
    };
    let is_content = |line: &Fragment<'_>| {
        !line.text.is_empty() && !line.text.starts_with("```") && !line.text.starts_with("~~~")
    };
    (1..)
        .zip(text.split_inclusive(line_break))
        .map(fragment)
        .filter(is_content)
}

pub(crate) fn lines(text: &str) -> Vec<Line<'_>> {
    let mut lines: Vec<Line<'_>> = fragments(text).map(classify).collect();
    // A process that the user has called "Lab" is an exact match, unlike the keyword.
    let name_words = with_keyword(&lines, "names")
        .flat_map(|line| line.rest.words(Dialect::Script).unwrap_or_default());
    let names: Vec<String> = name_words
        .map(|word| word.value())
        .filter(|name| header_keyword(name).is_some())
        .collect();
    for line in &mut lines {
        let first = line.whole.split_first().0;
        if !HEADER_KEYWORDS.contains(&first) && names.iter().any(|name| name == first) {
            (line.kind, line.rest) = (LineKind::Body, line.whole);
        }
    }
    lines
}

fn header_keyword(word: &str) -> Option<&'static str> {
    let with_colon = || {
        HEADER_KEYWORDS
            .into_iter()
            .find(|keyword| word.strip_suffix(':') == Some(keyword))
    };
    find_keyword(word, HEADER_KEYWORDS)
        .or_else(with_colon)
        .or(word.eq_ignore_ascii_case("name").then_some("names"))
}

fn classify(whole: Fragment<'_>) -> Line<'_> {
    let (first, rest) = whole.split_first();
    let (kind, rest) = match header_keyword(first) {
        Some(keyword) => (LineKind::Header(keyword), rest),
        None if first.starts_with('#') => (LineKind::Comment, whole.skip(1)),
        None if first.starts_with('>') => (LineKind::Sentence, whole.skip(1)),
        None => (LineKind::Body, whole),
    };
    Line { kind, whole, rest }
}

pub(crate) fn with_keyword<'a>(
    lines: &[Line<'a>],
    keyword: &'static str,
) -> impl Iterator<Item = Line<'a>> {
    lines
        .iter()
        .copied()
        .filter(move |line| line.kind == LineKind::Header(keyword))
}

/// The lines with commands or rows.
pub(crate) fn body<'a>(lines: &[Line<'a>]) -> impl Iterator<Item = Line<'a>> {
    lines
        .iter()
        .copied()
        .filter(|line| line.kind == LineKind::Body)
}
