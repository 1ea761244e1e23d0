//! The glossary: one-sentence definitions, and how to find their terms in a text.
//!
//! It is written in Markdown (`guides/glossary.md`, format in `source.rs`) and reaches the
//! page as JSON. The page and the test that checks all labels share the matching code here, so they
//! cannot disagree.

mod source;

pub use source::{build_glossary, parse_glossary};

use lightcone_base::json::{InputError, JsonValue};
use lightcone_base::sort::sort_by_key;
use std::ops::Range;

/// All entries, in the order in which they are written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Glossary {
    pub entries: Vec<GlossaryEntry>,
}

/// A term and what it means.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GlossaryEntry {
    pub term: String,
    /// Other spellings of the term.
    pub also: Vec<String>,
    /// Ids of the labs that this definition applies to; empty for all.
    pub labs: Vec<String>,
    /// One sentence, as plain text.
    pub text: String,
    /// The heading of its section.
    pub group: String,
}

/// Matches in a text: byte range and entry index.
pub type TermMatches = Vec<(Range<usize>, usize)>;

impl Glossary {
    /// Parses the JSON that the page receives.
    pub fn parse(json: &str) -> Result<Glossary, InputError> {
        let entries = JsonValue::parse(json)?
            .list()?
            .iter()
            .map(parse_entry)
            .collect::<Result<Vec<_>, _>>()?;
        Ok(Glossary { entries })
    }

    /// Finds a lab's terms in a text, from left to right and without overlaps.
    ///
    /// The longest spelling wins. It must be a whole word. Unless it [`needs_exact_match`], it may
    /// have a plural `s` and its first letter may be in either case.
    pub fn find(&self, text: &str, lab: &str) -> TermMatches {
        let mut spellings: Vec<(&str, usize)> = self.spellings(lab).collect();
        // Longest first. The sort is stable, so ties keep the glossary's order.
        sort_by_key(&mut spellings, |(spelling, _)| {
            std::cmp::Reverse(spelling.len())
        });
        let mut found = Vec::new();
        let mut end = 0;
        for (at, _) in text.char_indices() {
            if at < end || is_inside_word(text, at) {
                continue;
            }
            let matched = spellings
                .iter()
                .find_map(|(spelling, entry)| Some((match_end(text, at, spelling)?, *entry)));
            if let Some((until, entry)) = matched {
                found.push((at..until, entry));
                end = until;
            }
        }
        found
    }

    /// Looks up an entry by any of its spellings.
    pub fn lookup(&self, word: &str, lab: &str) -> Option<&GlossaryEntry> {
        let known = self
            .spellings(lab)
            .find(|(spelling, _)| match_end(word, 0, spelling) == Some(word.len()));
        known.map(|(_, entry)| &self.entries[entry])
    }

    /// All spellings that apply to a lab, with their entry indices.
    fn spellings(&self, lab: &str) -> impl Iterator<Item = (&str, usize)> {
        let applicable = self
            .entries
            .iter()
            .enumerate()
            .filter(move |(_, entry)| entry.applies_to(lab));
        applicable.flat_map(|(i, entry)| entry.spellings().map(move |spelling| (spelling, i)))
    }
}

impl GlossaryEntry {
    /// Whether the entry applies to a lab.
    pub fn applies_to(&self, lab: &str) -> bool {
        self.labs.is_empty() || self.labs.iter().any(|known| known == lab)
    }

    /// The term and its other spellings.
    pub fn spellings(&self) -> impl Iterator<Item = &str> {
        std::iter::once(&self.term)
            .chain(&self.also)
            .map(String::as_str)
    }
}

/// Whether a spelling must match exactly: it is a single character or has a capital after the
/// first. So `S` does not match `s`, nor `DIFF` `diff`, but `lease` matches `Lease`.
pub fn needs_exact_match(spelling: &str) -> bool {
    let mut rest = spelling.chars().skip(1).peekable();
    rest.peek().is_none() || rest.any(char::is_uppercase)
}

/// The end of a match of `spelling` that starts at byte `at` and does not end inside a word.
fn match_end(text: &str, at: usize, spelling: &str) -> Option<usize> {
    let mut actual = text[at..].chars();
    let mut wanted = spelling.chars();
    let first = actual.next()?;
    let wanted_first = wanted.next()?;
    let rest = actual.as_str().strip_prefix(wanted.as_str())?;
    let is_flexible = !needs_exact_match(spelling);
    let is_first_equal = first == wanted_first
        || (is_flexible && first.to_lowercase().eq(wanted_first.to_lowercase()));
    if !is_first_equal {
        return None;
    }
    let end = text.len() - rest.len();
    if !is_inside_word(text, end) {
        return Some(end);
    }
    let is_plural =
        is_flexible && spelling.ends_with(char::is_alphanumeric) && rest.starts_with('s');
    (is_plural && !is_inside_word(text, end + 1)).then_some(end + 1)
}

/// Whether there is no word boundary at a byte. Next to a sign such as → there always is one.
fn is_inside_word(text: &str, at: usize) -> bool {
    let is_word_char = |c: char| c.is_alphanumeric() || c == '_';
    text[..at].ends_with(is_word_char) && text[at..].starts_with(is_word_char)
}

fn parse_entry(doc: &JsonValue<'_>) -> Result<GlossaryEntry, InputError> {
    let mut o = doc.object()?;
    let mut text = |key: &str| o.need(key)?.string();
    let term = text("term")?;
    let definition = text("text")?;
    let group = text("group")?;
    let mut texts = |key: &str| {
        o.need(key)?
            .list()?
            .iter()
            .map(JsonValue::string)
            .collect::<Result<Vec<_>, _>>()
    };
    let aliases = texts("also")?;
    let labs = texts("labs")?;
    o.finish()?;
    Ok(GlossaryEntry {
        term,
        also: aliases,
        labs,
        text: definition,
        group,
    })
}
