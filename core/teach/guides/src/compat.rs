//! The names that methods had in released versions, for code outside this repository.

use crate::glossary::{Glossary, GlossaryEntry};
use crate::language::Answer;

#[doc(hidden)]
impl Answer {
    pub fn given(&self) -> Vec<String> {
        self.correct_input()
    }
    pub fn is_right(&self, input: &[String]) -> bool {
        self.is_correct(input)
    }
}

#[doc(hidden)]
impl Glossary {
    pub fn named(&self, word: &str, lab: &str) -> Option<&GlossaryEntry> {
        self.lookup(word, lab)
    }
}

#[doc(hidden)]
impl GlossaryEntry {
    pub fn is_of(&self, lab: &str) -> bool {
        self.applies_to(lab)
    }
}
