//! Finds where each text of a figure stands, so that the user can change it there.

use crate::layout::defects::footprint_of;
use crate::scene::{Rect, Scene, SceneItem, Shape};
use crate::select::words::{LoggedText, PhraseLog, key_of};
use lightcone_scenario::Replacements;
use std::collections::BTreeMap;

/// A shortened label is recognised only by this many letters, so that no name of an event is.
const SHORTENED_LETTERS_MIN: usize = 3;

/// A text of a figure that the user can change.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Phrase {
    /// As Lightcone would write it.
    pub original: String,
    /// After the user's replacements.
    pub shown: String,
    /// Its lines, wherever it occurs.
    pub areas: Vec<Rect>,
    is_label: bool,
}

impl Phrase {
    /// The replacements with which it reads `text`, or as it was if that is empty.
    ///
    /// # Errors
    /// If the table cannot hold that text.
    pub fn reworded(&self, table: &Replacements, text: &str) -> Result<Replacements, String> {
        let mut table = table.clone();
        if self.is_label {
            table.reword_label(&self.original, text)?;
        } else {
            table.reword_sentences(&self.original, text)?;
        }
        Ok(table)
    }
}

type PhrasesByKey = BTreeMap<String, Vec<Phrase>>;

impl PhraseLog {
    /// The phrases that a scene shows: sentences and then labels, in the order of their originals,
    /// which no change to the layout disturbs.
    pub fn locate(&self, scene: &Scene) -> Vec<Phrase> {
        let phrase = |text: &LoggedText| Phrase {
            original: text.original.clone(),
            shown: text.shown.clone(),
            areas: Vec::new(),
            is_label: text.is_label,
        };
        let mut phrases = PhrasesByKey::new();
        for (key, alike) in self.0.borrow().iter() {
            phrases.insert(key.clone(), alike.iter().map(phrase).collect());
        }

        let mut items = &scene.items[..];
        while !items.is_empty() {
            let found =
                longest_phrase(&phrases, items).or_else(|| shortened_label(&phrases, &items[0]));
            let count = found.as_ref().map_or(1, |(_, count)| *count);
            let alike = found.and_then(|(key, _)| phrases.get_mut(&key));
            for phrase in alike.into_iter().flatten() {
                let lines = items[..count].iter();
                phrase
                    .areas
                    .extend(lines.map(|line| footprint_of(&line.shape).bounds()));
            }
            items = &items[count..];
        }

        let mut shown = Vec::from_iter(phrases.into_values().flatten());
        shown.retain(|phrase| !phrase.areas.is_empty());
        shown.sort_by(|a, b| (a.is_label, &a.original).cmp(&(b.is_label, &b.original)));
        shown
    }
}

fn text_of(item: &SceneItem) -> Option<&str> {
    match &item.shape {
        Shape::Text { text, .. } => Some(text),
        _ => None,
    }
}

/// The key of the longest phrase that the first items spell, and their number.
fn longest_phrase(phrases: &PhrasesByKey, items: &[SceneItem]) -> Option<(String, usize)> {
    let mut key = String::new();
    let mut longest = None;
    for (count, line) in (1..).zip(items.iter().map_while(text_of)) {
        key += &key_of(line);
        match phrases.range(key.clone()..).next() {
            Some((next, _)) if *next == key => longest = Some((key.clone(), count)),
            Some((next, _)) if next.starts_with(&key) => {}
            _ => break,
        }
    }
    longest
}

/// The same for a label of which only a part had room.
fn shortened_label(phrases: &PhrasesByKey, item: &SceneItem) -> Option<(String, usize)> {
    let part = key_of(text_of(item)?.trim_matches('…'));
    if part.chars().filter(|c| c.is_alphabetic()).count() < SHORTENED_LETTERS_MIN {
        return None;
    }
    let mut labels = phrases.iter().filter(|(_, alike)| alike[0].is_label);
    let (key, _) = labels.find(|(key, _)| key.contains(&part))?;
    Some((key.clone(), 1))
}
