//! Writes a figure in the user's words.

use super::selection::Selection;
use lightcone_engine::Run;
use lightcone_scenario::Replacements;
use lightcone_trace::hints::BandHint;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

/// A text that has passed through [`Words`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LoggedText {
    pub(crate) original: String,
    pub(crate) shown: String,
    pub(crate) is_label: bool,
}

/// By their shown text without its spaces. The user may have made several read alike.
type TextsByKey = BTreeMap<String, Vec<LoggedText>>;

/// Collects the phrases of a layout.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct PhraseLog(pub(crate) Rc<RefCell<TextsByKey>>);

/// Lines may break anywhere, so spaces do not count.
pub(crate) fn key_of(text: &str) -> String {
    text.split_whitespace().collect()
}

fn split_words(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(|c: char| !c.is_alphabetic());
    parts.filter(|word| !word.is_empty())
}

/// Every text of a figure, except clocks and times, passes through this once.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Words {
    replacements: Replacements,
    log: Option<PhraseLog>,
}

impl Words {
    pub(crate) fn of(run: &Run, selection: &Selection) -> Words {
        Words::new(run, selection.phrase_log.clone())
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
                alike.push(LoggedText {
                    original: text.into(),
                    shown: shown.clone(),
                    is_label,
                });
            }
        }
        shown
    }
}
