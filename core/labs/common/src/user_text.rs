//! The user's names and values in sentences, diagrams and panels.
//!
//! Labels in the trace and the explanations of violations use [`labels`](crate::labels) instead.
//! They must keep their form, because steps find events by them, or because they are hashed.

use crate::labels::quote_name;
use lightcone_base::format::{replace_words, shorten};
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

/// Replaces the middle of a long text with an ellipsis, between words if possible. The end stays,
/// because that is where similar texts usually differ: "Soup for…table 4".
pub fn abbreviate(text: &str, chars_max: usize) -> String {
    let printable = |c: char| if c.is_control() { ' ' } else { c };
    let chars: Vec<char> = text.chars().map(printable).collect();
    // An ellipsis is no shorter than one more character.
    if chars.len() <= chars_max + 1 {
        return String::from_iter(chars);
    }

    // The end gets up to half of the room. Look at one more character, which may be a separator.
    let end = &chars[chars.len() - chars_max / 2 - 1..];
    let separator = end[..end.len() - 1].iter().position(is_separator);
    let tail = &end[separator.unwrap_or(0) + 1..];

    let room = chars_max - tail.len();
    let word_end = chars[..=room].iter().rposition(is_separator);
    let head_count = word_end.filter(|&count| count >= HEAD_CHARS_MIN);
    let head = &chars[..head_count.unwrap_or(room)];
    format!("{}…{}", String::from_iter(head), String::from_iter(tail))
}

/// The short forms of a run's texts. Different texts get different forms.
#[derive(Clone, Debug, Default)]
pub struct ShortTexts {
    /// The form of each text that is too long.
    forms: BTreeMap<String, String>,
    /// The text that each of those forms stands for.
    texts: BTreeMap<String, String>,
}

impl ShortTexts {
    /// A text keeps the form that it gets first, so later texts do not change what is drawn.
    pub fn shorten(&mut self, text: &str, chars_max: usize) -> String {
        if let Some(form) = self.forms.get(text) {
            return form.clone();
        }
        let mut form = abbreviate(text, chars_max);
        if form == text {
            return form;
        }

        if let Some(rival) = self.texts.get(&form) {
            let difference = from_first_difference(text, rival);
            form = format!("…{}", shorten(&difference, chars_max - 1));
        }
        if self.texts.contains_key(&form) {
            form = format!("{} #{}", abbreviate(text, chars_max), self.texts.len() + 1);
        }
        self.forms.insert(text.into(), form.clone());
        self.texts.insert(form.clone(), text.into());
        form
    }
}

/// The rest of a text, from the word in which it first differs from another.
fn from_first_difference(text: &str, other: &str) -> String {
    let pairs = text.chars().zip(other.chars());
    let common: Vec<char> = pairs.take_while(|(a, b)| a == b).map(|(a, _)| a).collect();
    let word_part = common.iter().rev().take_while(|c| !is_separator(c));
    // In a long word, the difference itself must still be visible.
    let start = common.len() - word_part.take(HEAD_CHARS_MIN).count();
    text.chars().skip(start).collect()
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
