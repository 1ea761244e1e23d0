//! The user's names and values in sentences, diagrams and panels.
//!
//! Labels in the trace and the explanations of violations use [`labels`](crate::labels) instead.
//! They must keep their form, because steps find events by them, or because they are hashed.

use crate::labels::quote_name;
use lightcone_base::format::{quoted, replace_words};
use lightcone_protocol::SummaryHint;
use std::collections::{BTreeMap, BTreeSet};

/// A sentence quotes this many characters. The limit only guards against a pasted document.
const SENTENCE_CHARS_MAX: usize = 100;
/// The same for an arrow or a band, which is left without its text if there is no room.
const DIAGRAM_CHARS_MAX: usize = 32;
/// The same for a card, a cell or a heading.
pub const CELL_CHARS_MAX: usize = 16;
/// A shorter first word, such as "the", does not identify a text.
const HEAD_CHARS_MIN: usize = 4;

/// A text for a sentence.
pub fn whole(text: &str) -> String {
    abbreviate(text, SENTENCE_CHARS_MAX)
}

/// A name for a sentence, in quotes unless it is a single word.
pub fn whole_name(text: &str) -> String {
    quote_name(&whole(text))
}

/// A text for an arrow or a band.
pub fn diagram_text(text: &str) -> String {
    abbreviate(text, DIAGRAM_CHARS_MAX)
}

/// A name for an arrow or a band, in quotes unless it is a single word.
pub fn diagram_name(text: &str) -> String {
    quote_name(&diagram_text(text))
}

/// A text for a card, a cell or a heading.
pub fn cell_text(text: &str) -> String {
    abbreviate(text, CELL_CHARS_MAX)
}

/// A name for a card, a cell or a heading, in quotes unless it is a single word.
pub fn cell_name(text: &str) -> String {
    quote_name(&cell_text(text))
}

fn is_separator(c: &char) -> bool {
    matches!(c, ' ' | '_' | '-' | '/')
}

/// Replaces the middle words of a long text with an ellipsis. The end stays, because that is where
/// similar texts usually differ: "Soup for…table 4". The first and the last word stay whole even if
/// that takes more characters, unless one alone is too long.
pub fn abbreviate(text: &str, chars_max: usize) -> String {
    let printable = |c: char| if c.is_control() { ' ' } else { c };
    let chars: Vec<char> = text.chars().map(printable).collect();
    // An ellipsis is no shorter than one more character.
    if chars.len() <= chars_max + 1 {
        return String::from_iter(chars);
    }

    // The end gets up to half of the room, or else its last word.
    let breaks = Vec::from_iter((0..chars.len() - 1).filter(|&at| is_separator(&chars[at])));
    let tail_counts = || breaks.iter().map(|at| chars.len() - at - 1);
    let tail_count = tail_counts()
        .find(|&count| count <= chars_max / 2)
        .or(tail_counts()
            .next_back()
            .filter(|&count| count <= chars_max))
        .unwrap_or(chars_max / 2);

    let room = (chars_max - tail_count).max(HEAD_CHARS_MIN);
    let head_counts = || breaks.iter().copied().filter(|&at| at >= HEAD_CHARS_MIN);
    let head_count = head_counts()
        .rfind(|&count| count <= room)
        .or(head_counts().next().filter(|&count| count <= chars_max))
        .unwrap_or(room);

    if head_count + 1 + tail_count >= chars.len() {
        return String::from_iter(chars);
    }
    let [head, tail] = [&chars[..head_count], &chars[chars.len() - tail_count..]];
    format!("{}…{}", String::from_iter(head), String::from_iter(tail))
}

/// The short forms of a run's texts. One that is too long gets a letter, which the diagram explains.
#[derive(Clone, Debug, Default)]
pub struct ShortTexts {
    /// The letter of each text that is too long.
    letters: BTreeMap<String, String>,
    /// The letters in use, each with whether it stands for a longer text or for itself.
    taken: BTreeMap<String, bool>,
    /// The explanations of new letters, until they are taken.
    hints: Vec<SummaryHint>,
}

impl ShortTexts {
    /// A text keeps the form that it gets first, so later texts do not change what is drawn.
    pub fn shorten(&mut self, text: &str, chars_max: usize) -> String {
        if let Some(letter) = self.letters.get(text) {
            return letter.clone();
        }
        if text.chars().count() <= chars_max + 1 {
            let form = abbreviate(text, chars_max);
            let may_be_letter = form.len() == 1 || self.taken.contains_key(&form);
            let is_taken = may_be_letter && *self.taken.entry(form.clone()).or_default();
            return if is_taken { quoted(&form) } else { form };
        }

        let mut letters = (self.letters.len()..).map(nth_letter);
        let letter = letters.find(|letter| !self.taken.contains_key(letter));
        let letter = letter.expect("the letters never end");
        self.letters.insert(text.into(), letter.clone());
        self.taken.insert(letter.clone(), true);
        self.hints.push(SummaryHint::Letter {
            letter: letter.clone(),
            text: whole(text),
        });
        letter
    }

    /// The explanations of the letters that are new since the last call.
    pub fn take_hints(&mut self) -> Vec<SummaryHint> {
        std::mem::take(&mut self.hints)
    }
}

/// A to Z, then A2 to Z2, and so on.
fn nth_letter(index: usize) -> String {
    let letter = char::from(b'A' + (index % 26) as u8);
    match index / 26 {
        0 => letter.into(),
        round => format!("{letter}{}", round + 1),
    }
}

/// Restores the texts that a violation's explanation has cut. Takes the cut and the whole form of
/// each text. A cut form that stands for several texts is kept.
pub fn restore_texts(explanation: &str, texts: impl Iterator<Item = (String, String)>) -> String {
    let mut meanings = BTreeMap::<String, BTreeSet<String>>::new();
    for (cut, whole) in texts.filter(|(cut, whole)| cut != whole && explanation.contains(cut)) {
        meanings.entry(cut).or_default().insert(whole);
    }
    meanings.retain(|_, wholes| wholes.len() == 1);
    let replacements: Vec<_> = meanings
        .iter()
        .filter_map(|(cut, wholes)| Some((cut, wholes.first()?)))
        .collect();
    replace_words(explanation, &replacements)
}
