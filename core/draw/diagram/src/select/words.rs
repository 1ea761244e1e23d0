//! Writes a figure in the user's words, and finds where each of its texts stands.

use crate::layout::defects::footprint_of;
use crate::layout::view::DiagramView;
use crate::scene::{Rect, Scene, SceneItem, Shape};
use lightcone_engine::Run;
use lightcone_scenario::Replacements;
use lightcone_trace::hints::BandHint;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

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

/// By their shown text without its spaces. The user may have made several read alike.
type PhrasesByKey = BTreeMap<String, Vec<Phrase>>;

/// Collects the phrases of a layout.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct PhraseLog(pub(crate) Rc<RefCell<PhrasesByKey>>);

impl PhraseLog {
    /// The phrases that a scene shows: sentences and then labels, in the order of their originals,
    /// which no change to the layout disturbs.
    pub fn locate(&self, scene: &Scene) -> Vec<Phrase> {
        let mut phrases = self.0.borrow().clone();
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

/// Lines may break anywhere, so spaces do not count.
fn key_of(text: &str) -> String {
    text.split_whitespace().collect()
}

fn split_words(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(|c: char| !c.is_alphabetic());
    parts.filter(|word| !word.is_empty())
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

/// Every text of a figure, except clocks and times, passes through this once.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Words {
    replacements: Replacements,
    log: Option<PhraseLog>,
}

impl Words {
    pub(crate) fn of(run: &Run, view: &DiagramView) -> Words {
        Words::new(run, view.phrase_log.clone())
    }

    /// The words of a run's author. `log` collects the phrases, so that the user can change them.
    pub fn new(run: &Run, log: Option<PhraseLog>) -> Words {
        Words {
            replacements: run.scenario().replacements(),
            log,
        }
    }

    /// Lets the screen, which is laid out for each frame, skip the copies.
    fn is_idle(&self) -> bool {
        self.log.is_none() && self.replacements.pairs().is_empty()
    }

    pub fn label(&self, text: &str) -> String {
        self.write(text, true)
    }

    pub fn sentences(&self, text: &str) -> String {
        self.write(text, false)
    }

    /// Changes labels in their places.
    pub fn reword<'a>(&self, labels: impl IntoIterator<Item = &'a mut String>) {
        if !self.is_idle() {
            for label in labels {
                *label = self.label(label);
            }
        }
    }

    /// Changes the longer and shorter wordings of one label. If the user has replaced some, the
    /// layout must not fall back on another with words that they have never seen.
    pub fn reword_wordings(&self, wordings: &mut Vec<String>) {
        if self.is_idle() {
            return;
        }
        let originals = wordings.clone();
        self.reword(wordings.iter_mut());
        let mut replaced = wordings.clone();
        replaced.retain(|text| !originals.contains(text));
        if replaced.is_empty() {
            return;
        }

        let replaced = replaced.join(" ");
        let known = Vec::from_iter(split_words(&replaced));
        let is_known = |word: &str| word.chars().count() == 1 || known.contains(&word);
        wordings.retain(|text| split_words(text).all(is_known));
    }

    pub(crate) fn band(&self, band: &Arc<BandHint>) -> Arc<BandHint> {
        let mut band = Arc::clone(band);
        if !self.is_idle() {
            let band = Arc::make_mut(&mut band);
            self.reword_wordings(&mut band.wordings);
            self.reword(&mut band.footnote);
        }
        band
    }

    /// A text that is only measured, or is a part of a phrase.
    pub(crate) fn apply(&self, text: &str) -> String {
        self.replacements.apply(text)
    }

    fn write(&self, text: &str, is_label: bool) -> String {
        let shown = self.apply(text);
        if let Some(log) = &self.log
            && text.contains(char::is_alphabetic)
        {
            let mut phrases = log.0.borrow_mut();
            let alike = phrases.entry(key_of(&shown)).or_default();
            if alike.iter().all(|phrase| phrase.original != text) {
                alike.push(Phrase {
                    original: text.into(),
                    shown: shown.clone(),
                    areas: Vec::new(),
                    is_label,
                });
            }
        }
        shown
    }
}
