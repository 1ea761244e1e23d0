//! The user's text, in which "Figure 2" stays with its figure.

use super::BlockId;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The number of a figure that has been removed.
const MISSING: &str = "?";
const PLURAL_NOUNS: [&str; 2] = ["figures", "figs."];
const SINGULAR_NOUNS: [&str; 2] = ["figure", "fig."];
/// What stands between the numbers after a plural.
const SEPARATORS: [&str; 7] = [", and", ",", "and", "or", "to", "–", "-"];

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Piece {
    Words(String),
    /// The number of this figure.
    Number(BlockId),
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Prose(Vec<Piece>);

impl Prose {
    /// A text that refers to no figure yet.
    pub(super) fn unbound(text: String) -> Prose {
        Prose(vec![Piece::Words(text)])
    }

    /// `figures` are the report's, in their order.
    pub(super) fn text(&self, figures: &[BlockId]) -> String {
        let text = |piece: &Piece| match piece {
            Piece::Words(words) => words.clone(),
            Piece::Number(id) => {
                let position = figures.iter().position(|figure| figure == id);
                position.map_or_else(|| MISSING.into(), |position| (position + 1).to_string())
            }
        };
        self.0.iter().map(text).collect()
    }

    /// Takes another text, and ties its numbers to the figures that have them now. Each "Figure ?" keeps its
    /// removed figure, which the user may bring back.
    pub(super) fn rewritten(&self, text: &str, figures: &[BlockId]) -> Prose {
        let mut removed = self.0.iter().filter_map(|piece| match piece {
            Piece::Number(id) if !figures.contains(id) => Some(*id),
            _ => None,
        });
        let mut pieces = Vec::new();
        let mut start = 0;
        for span in numbers_of_figures(text) {
            let figure = match &text[span.clone()] {
                MISSING => removed.next(),
                digits if digits.starts_with('0') => None,
                digits => digits
                    .parse()
                    .ok()
                    .and_then(|number: usize| figures.get(number - 1).copied()),
            };
            if let Some(id) = figure {
                pieces.extend([
                    Piece::Words(text[start..span.start].into()),
                    Piece::Number(id),
                ]);
                start = span.end;
            }
        }
        pieces.push(Piece::Words(text[start..].into()));
        Prose(pieces)
    }
}

/// Where a text has the numbers of the report's own figures.
fn numbers_of_figures(text: &str) -> Vec<Range<usize>> {
    let text = text.to_ascii_lowercase();
    let mut found = Vec::new();
    for (at, _) in text.match_indices("fig") {
        let after = |nouns: &[&str]| nouns.iter().find_map(|noun| text[at..].strip_prefix(noun));
        let plural = after(&PLURAL_NOUNS);
        let mut rest = plural.or_else(|| after(&SINGULAR_NOUNS));
        let mut numbers = Vec::new();
        while let Some(number) = rest.and_then(|rest| leading_number(&text, rest)) {
            let tail = text[number.end..].trim_start();
            rest = plural.and_then(|_| {
                SEPARATORS
                    .iter()
                    .find_map(|separator| tail.strip_prefix(separator))
            });
            numbers.push(number);
        }
        let is_word = !text[..at].ends_with(char::is_alphanumeric);
        if is_word
            && numbers
                .last()
                .is_some_and(|last| !is_citation(&text[..at], &text[last.end..]))
        {
            found.extend(numbers);
        }
    }
    found
}

/// The place in `text` of the whole number with which `rest`, its end, starts.
fn leading_number(text: &str, rest: &str) -> Option<Range<usize>> {
    let rest = rest.trim_start();
    let after = rest
        .strip_prefix(MISSING)
        .unwrap_or_else(|| rest.trim_start_matches(|c: char| c.is_ascii_digit()));
    // A book has numbers such as 6.2.
    let has_fraction = after
        .strip_prefix('.')
        .is_some_and(|end| end.starts_with(|c: char| c.is_ascii_digit()));
    let is_whole = after.len() < rest.len()
        && !has_fraction
        && !after.starts_with(|c: char| c.is_ascii_alphanumeric());
    is_whole.then(|| text.len() - rest.len()..text.len() - after.len())
}

/// Whether the words around a figure's name say that it is another work's, as in "Figure 2 of the Raft paper".
fn is_citation(before: &str, after: &str) -> bool {
    const SOURCE_WORDS_MAX: usize = 3;
    let names_source = |word: &str| {
        ["[", "paper", "book"]
            .iter()
            .any(|start| word.starts_with(start))
    };
    let mut words = after.split_whitespace();
    let is_followed = match words.next() {
        Some("of") => true,
        Some("in" | "from") => words.take(SOURCE_WORDS_MAX).any(names_source),
        _ => false,
    };
    is_followed || ["'s ", "’s "].iter().any(|owner| before.ends_with(owner))
}
