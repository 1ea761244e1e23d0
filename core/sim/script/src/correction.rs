//! Finds a line that works in place of one with an error.
//!
//! A candidate only adds punctuation or `set`, or respells one of the language's own words. So it
//! keeps every name and value. Each is compiled, so no advice is wrong about the grammar.

use crate::edit::replace_spans;
use crate::notation::arrows::is_sequence_diagram;
use crate::parse::Script;
use crate::source::{HEADER_KEYWORDS, Line, LineKind, lines};
use crate::vocabulary::{MESSAGE_VERBS, Vocabulary, command_keywords};
use crate::words::{Dialect, Word};
use crate::{ScriptError, compile, complete, curl};
use lightcone_scenario::{Labs, Scenario};
use lightcone_split::split_point;

/// Longer scripts and lines are not typed by hand, and would take long to try.
const TEXT_BYTES_MAX: usize = 50_000;
const LINE_BYTES_MAX: usize = 300;
/// Each candidate is simulated, while the user types.
const CANDIDATES_MAX: usize = 8;
/// A word with more slips than one in this many letters is another word.
const LETTERS_PER_SLIP: usize = 3;

/// A line that works in place of one with an error.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Correction {
    pub line: String,
    /// The whole script with that line. Later lines may have errors too.
    pub text: String,
}

/// For an error from [`compile`]. `None` unless a line with the same names and values works.
#[split_point("script")]
pub fn correct(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
    error: &ScriptError,
) -> Option<Correction> {
    if text.len() > TEXT_BYTES_MAX {
        return None;
    }
    let all = lines(text);
    let faulty = *all.iter().find(|line| line.whole.line == error.line)?;
    let typed = faulty.whole;
    if typed.text.len() > LINE_BYTES_MAX
        || curl::command_of(typed).is_some()
        || is_sequence_diagram(text, &all)
    {
        return None;
    }

    let script = Script::without_statements(labs, &all, previous);
    let offers = |caret: usize| match (faulty.kind, &script) {
        (LineKind::Body, Ok(script)) => grammar_words(&script.vocabulary),
        (LineKind::Header("lab" | "set" | "break"), _) => {
            let completions = complete(labs, text, caret, previous);
            completions.into_iter().map(|offer| offer.text).collect()
        }
        _ => Vec::new(),
    };
    let is_process = |word: &Word| {
        script
            .as_ref()
            .is_ok_and(|script| script.vocabulary.is_process(word))
    };

    // Try to respell the word at the error, or to read the line as a setting. A line that cannot
    // be split into words may lack a closing quote or bracket.
    let mut candidates = Vec::new();
    match typed.words(Dialect::Script) {
        Ok(words) => {
            let index = words.iter().rposition(|word| word.column <= error.column)?;
            let word = &words[index];
            let before = &text[typed.offset..word.span.start];
            let after = &text[word.span.end..typed.span().end];
            let is_own_word = faulty.kind != LineKind::Body
                || word.key.is_some()
                || is_verb_place(&words[..index], is_process);
            if is_own_word && !is_process(word) {
                for spelling in respellings(word, offers) {
                    candidates.push(format!("{before}{spelling}{after}"));
                }
            }
            candidates.extend(["", "%"].map(|unit| format!("set {}{unit}", typed.text)));
        }
        Err(_) => candidates.extend(['"', '}', ']'].map(|sign| format!("{}{sign}", typed.text))),
    }

    // Later commands cannot make this one work, but their errors would hide its own.
    let is_later_command = |line: &&Line<'_>| {
        line.whole.line > error.line
            && line.kind == LineKind::Body
            && line.whole.split_label().is_none()
    };
    let later = all.iter().filter(is_later_command);
    let trial = replace_spans(
        text,
        later
            .map(|line| (line.whole.span(), String::new()))
            .collect(),
    );
    let with_line = |text: &str, line: &str| replace_spans(text, vec![(typed.span(), line.into())]);
    let works = |line: &String| {
        let result = compile(labs, &with_line(&trial, line), previous);
        result.err().is_none_or(|other| other.line > error.line)
    };
    let line = candidates.into_iter().take(CANDIDATES_MAX).find(works)?;
    Some(Correction {
        text: with_line(text, &line),
        line,
    })
}

/// A verb starts its command, or follows the process that does.
fn is_verb_place(before: &[Word], is_process: impl Fn(&Word) -> bool) -> bool {
    let is_separator = |word: &Word| word.is_comma() || word.is("&") || word.text.ends_with(':');
    match before.rsplit(is_separator).next().unwrap_or_default() {
        [] => true,
        [subject] => is_process(subject),
        _ => false,
    }
}

/// The keywords, and the lab's operations with the names of their arguments.
fn grammar_words(vocabulary: &Vocabulary) -> Vec<String> {
    let mut words: Vec<&str> = command_keywords().chain(HEADER_KEYWORDS).collect();
    words.extend(MESSAGE_VERBS.map(|(verb, _)| verb));
    for operation in vocabulary.operations_of(None) {
        words.push(operation.name);
        words.extend(operation.args.iter().map(|param| param.name));
    }
    words.into_iter().map(String::from).collect()
}

/// How many slips lead from a known word to the typed one. `None` if they are different words.
fn slips(typed: &str, known: &str) -> Option<usize> {
    let count = strsim::osa_distance(typed, known);
    // A prefix can reverse the meaning, as in `unlock`, and another digit is another value.
    let is_alike = typed.chars().next() == known.chars().next()
        && typed
            .matches(char::is_numeric)
            .eq(known.matches(char::is_numeric));
    let count_max = typed.len().max(known.len()) / LETTERS_PER_SLIP;
    (is_alike && (1..=count_max).contains(&count)).then_some(count)
}

/// A word with its key or its text respelt, nearest first. `offers` gives the known words at a
/// byte.
fn respellings(word: &Word, offers: impl Fn(usize) -> Vec<String>) -> Vec<String> {
    let mut found = Vec::new();
    let mut consider = |typed: &str, known: &str, result: String| {
        if let Some(count) = slips(typed, known) {
            found.push((count, result));
        }
    };
    for offer in offers(word.span.start) {
        let known = offer.trim_end_matches('=');
        match &word.key {
            Some(key) => consider(key, known, format!("{known}={}", word.text)),
            None => consider(&word.text, known, known.into()),
        }
    }
    if let Some(key) = &word.key {
        for offer in offers(word.span.start + key.len() + 1) {
            let choice = offer.rsplit('=').next().unwrap_or_default();
            consider(&word.text, choice, format!("{key}={choice}"));
        }
    }
    found.sort();
    found.dedup();
    found.into_iter().map(|(_, result)| result).collect()
}
