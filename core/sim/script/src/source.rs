//! Splits a script into lines, and tells their kinds apart without knowing the lab.

use crate::cleanup::{
    Quotes, is_blank, is_number, is_soft_break, plain, spelled_number, trim, without_ending,
    without_marker,
};
use crate::curl;
use crate::header::lab_named;
use crate::http;
use crate::rows::is_row_verb;
use crate::words::{Dialect, Fragment, find_keyword, leading_key};

/// The first words of the lines that describe the whole run, wherever they stand.
pub(crate) const HEADER_KEYWORDS: [&str; 9] = [
    "lab", "title", "subtitle", "seed", "set", "break", "names", "event", "label",
];

/// Whether a word starts a header line even if a process has that name. Released scripts may have
/// a process called `label`.
fn is_reserved(word: &str) -> bool {
    HEADER_KEYWORDS.contains(&word) && word != "label"
}

/// What a line such as `3 servers` or `Loss: 10%` can set without `set`.
const SETTING_NOUNS: [&str; 15] = [
    "process",
    "processor",
    "core",
    "cpu",
    "node",
    "server",
    "client",
    "cache",
    "broker",
    "producer",
    "consumer",
    "replica",
    "protocol",
    "algorithm",
    "loss",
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
    /// Without a list marker, and for most kinds without a comment and a final stop.
    pub(crate) whole: Fragment<'a>,
    /// What follows the keyword or sign.
    pub(crate) rest: Fragment<'a>,
}

/// The lines with their line breaks.
pub(crate) fn split_lines(text: &str) -> impl Iterator<Item = &str> {
    let line_break = if text.contains('\n') { '\n' } else { '\r' };
    text.split_inclusive(line_break).flat_map(|paragraph| {
        let mut quotes = Quotes::default();
        paragraph.split_inclusive(move |c| !quotes.cover(c) && is_soft_break(c))
    })
}

/// The trimmed lines, other than blank ones and Markdown fences.
pub(crate) fn fragments<'a>(text: &'a str) -> impl Iterator<Item = Fragment<'a>> {
    let mut offset = 0;
    let fragment = move |(line, text): (usize, &'a str)| {
        let mut fragment = Fragment::of(text.trim_end());
        fragment.line = line;
        fragment.offset = offset;
        offset += text.len();
        trim(fragment)
    };
    let is_content = |line: &Fragment<'_>| {
        !line.text.is_empty() && !line.text.starts_with("```") && !line.text.starts_with("~~~")
    };
    (1..)
        .zip(split_lines(text))
        .map(fragment)
        .filter(is_content)
}

/// Classifies each line. A call of curl, or a request with its body, becomes one line, even if it
/// spans several in the text.
pub(crate) fn classify_all(text: &str) -> Vec<Line<'_>> {
    let mut lines = Vec::new();
    let mut call_end = None;
    for typed in fragments(text) {
        if call_end.is_some_and(|end| typed.offset < end) {
            continue;
        }
        let line = classify(typed);
        match curl::whole_command(text, line.whole).or_else(|| http::with_body(text, line.whole)) {
            Some(whole) => {
                call_end = Some(whole.span().end);
                lines.push(Line {
                    kind: LineKind::Body,
                    whole,
                    rest: whole,
                });
            }
            None => lines.push(line),
        }
    }
    lines
}

pub(crate) fn lines(text: &str) -> Vec<Line<'_>> {
    let mut lines = classify_all(text);
    if body(&lines).any(|line| curl::command_of(line.whole).is_some()) {
        lines.retain(|line| !curl::is_echo(line.whole));
    }

    // If the user has called a process "Lab", a line that starts with exactly that spelling is a
    // command and not a header line.
    let name_words = with_keyword(&lines, "names")
        .flat_map(|line| line.rest.words(Dialect::Script).unwrap_or_default());
    let names: Vec<String> = name_words
        .map(|word| word.value())
        .filter(|name| header_keyword(name).is_some() || name.eq_ignore_ascii_case("use"))
        .collect();
    for line in &mut lines {
        let first = line.whole.split_first().0.trim_end_matches(':');
        if !is_reserved(first) && names.iter().any(|name| name == first) {
            line.kind = LineKind::Body;
            line.rest = line.whole;
        }
    }

    if let Some(parts) = lines.first().and_then(split_heading) {
        lines.splice(..1, parts);
    }
    mark_headings(&mut lines);
    lines
}

/// Makes a `lab` and a `set` line of `Raft (5 servers)` or `Raft with 10 % loss`.
fn split_heading<'a>(line: &Line<'a>) -> Option<[Line<'a>; 2]> {
    let text = line.rest.text;
    let (name, settings) = ["(", " with ", ","]
        .iter()
        .filter_map(|sign| text.split_once(sign))
        .find(|(name, _)| lab_named(name).is_some())?;
    let settings = line
        .rest
        .skip(text.len() - settings.len())
        .with_text(settings.trim().trim_end_matches(')'));
    let is_heading = matches!(line.kind, LineKind::Body | LineKind::Header("lab"));
    if !is_heading || !settings.text.contains(char::is_numeric) {
        return None;
    }

    let part = |keyword, rest| Line {
        kind: LineKind::Header(keyword),
        rest,
        ..*line
    };
    Some([
        part("lab", line.rest.with_text(name.trim_end())),
        part("set", settings),
    ])
}

/// Turns the lines above the commands that only name a lab into header lines. Such a line chooses
/// the lab or, if the lab is chosen already, its variant, such as `MOESI`.
fn mark_headings(lines: &mut [Line<'_>]) {
    let mut has_lab = with_keyword(lines, "lab").next().is_some();
    for line in lines.iter_mut().filter(|line| line.kind == LineKind::Body) {
        let may_be_command = has_lab && line.whole.text.contains(is_blank);
        // One word before a colon starts a row.
        let heading = line
            .whole
            .text
            .strip_suffix(':')
            .filter(|name| name.contains(' '));
        let name = heading.unwrap_or(line.whole.text);
        if may_be_command || lab_named(name).is_none() {
            return;
        }
        line.rest = line.whole.with_text(name);
        line.kind = LineKind::Header(if has_lab { "set" } else { "lab" });
        has_lab = true;
    }
}

/// Skips the number of `Lab 3 – Raft` or `Lab 3: Raft`, but not that of `lab 2-phase commit`.
fn without_lab_number(value: Fragment<'_>) -> Fragment<'_> {
    let (first, rest) = value.split_first();
    let name = without_marker(rest);
    let is_numbered =
        is_number(first.trim_end_matches([':', '.'])) && lab_named(name.text).is_some();
    if is_numbered { name } else { value }
}

fn header_keyword(word: &str) -> Option<&'static str> {
    find_keyword(&plain(word), HEADER_KEYWORDS)
        .or(word.eq_ignore_ascii_case("name").then_some("names"))
}

fn is_setting_noun(word: &str) -> bool {
    find_keyword(word, SETTING_NOUNS).is_some()
}

/// The keyword and the value of `lab mesi`, `Lab: mesi` or `3 servers`.
fn split_header(line: Fragment<'_>) -> Option<(&'static str, Fragment<'_>)> {
    let key = line
        .text
        .split(|c: char| c.is_whitespace() || matches!(c, ':' | '='))
        .next()?;
    if !key.starts_with(char::is_alphanumeric) {
        return None;
    }

    let after_key = line.skip(key.len());
    let has_sign = after_key.text.starts_with([':', '=']);
    let value = trim(after_key.skip(has_sign.into()));
    // The sign belongs to the text in `title =1+1`, but not in `title=Sums` or `title = Sums`.
    let is_sign_in_text = has_sign
        && line.text[key.len()..].starts_with(is_blank)
        && !after_key.text[1..].starts_with(is_blank);

    let parts: Vec<&str> = without_ending(value)
        .text
        .split(|c| is_blank(c) || matches!(c, ',' | '('))
        .collect();
    let is_event =
        |part: &&str| is_row_verb(part) || crate::notation::compact::split_event(part).is_some();
    // A row's process may be called Lab or Server.
    let is_row = has_sign && !is_reserved(key) && parts.iter().any(is_event);
    let ends_with_row_verb = || {
        parts
            .last()
            .is_some_and(|last| is_row_verb(last) && *last != "local")
    };
    let is_amount = value.text.starts_with(|c: char| c.is_ascii_digit());

    match (header_keyword(key), key.to_lowercase().as_str()) {
        // `Name: Alice` gives the student's own name.
        (_, "name") if has_sign => None,
        (Some(keyword @ ("title" | "subtitle")), _) if is_sign_in_text => {
            Some((keyword, after_key))
        }
        (Some(keyword @ ("title" | "subtitle" | "names")), _) => Some((keyword, value)),
        // A lab's name may end in a row's verb, as in `Lab: causal multicast`.
        (Some("lab"), _) if ends_with_row_verb() => Some(("lab", value)),
        _ if is_row => None,
        (Some(keyword), _) => Some((keyword, value)),
        // `Processes: Alice, Bob`
        (_, "processes" | "participants") if !is_amount && !value.text.starts_with(['[', '{']) => {
            Some(("names", value))
        }
        // `Use MOESI`
        (_, "use") if !has_sign && parts.len() <= 2 && !is_event(&parts[0]) => Some(("set", value)),
        // `There are 3 servers`
        (_, "there") if matches!(parts[..], ["are", _, noun] if is_setting_noun(noun)) => {
            Some(("set", value.split_first().1))
        }
        // `Protocol: MOESI`
        (_, "protocol" | "algorithm") if parts.len() == 1 => Some(("set", line)),
        _ => {
            // `Servers: 3` or `Loss: 10%`, but not `Process 1 …`
            let is_noun_then_amount = is_setting_noun(key)
                && key.ends_with('s')
                && is_amount
                && !key.eq_ignore_ascii_case("process");
            // `3 servers` or `three servers`
            let is_count = is_number(key) || spelled_number(key).is_some();
            let is_count_then_noun = is_count && !has_sign && is_setting_noun(parts[0]);
            // `servers=3`
            let is_assignment =
                after_key.text.starts_with('=') && leading_key(&format!("{key}=")).is_some();

            let is_setting = is_noun_then_amount || is_count_then_noun || is_assignment;
            is_setting.then_some(("set", line))
        }
    }
}

fn classify(typed: Fragment<'_>) -> Line<'_> {
    let whole = curl::without_prompt(without_marker(typed));
    let (kind, rest) = match split_header(whole) {
        Some(("lab", rest)) => (
            LineKind::Header("lab"),
            without_lab_number(without_ending(rest)),
        ),
        Some((keyword, rest)) => (LineKind::Header(keyword), rest),
        None if whole.text.starts_with('#') => (LineKind::Comment, whole.skip(1)),
        None if whole.text.starts_with("//") => (LineKind::Comment, whole.skip(2)),
        // `Step 3:` alone is a heading.
        None if whole.text.is_empty() => (LineKind::Comment, whole),
        None if whole.text.starts_with('>') => (LineKind::Sentence, whole.skip(1)),
        None => (LineKind::Body, whole),
    };

    // Free text keeps its final stop and anything that looks like a comment.
    match kind {
        LineKind::Comment | LineKind::Sentence | LineKind::Header("title" | "subtitle") => {
            Line { kind, whole, rest }
        }
        _ => Line {
            kind,
            whole: without_ending(whole),
            rest: without_ending(rest),
        },
    }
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
