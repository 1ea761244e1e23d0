//! The glossary: one-sentence definitions, and how to find their terms in a text.
//!
//! It is written in Markdown (`guides/glossary.md`, format in `docs/guides.md`) and reaches the page as JSON. The page
//! and the test that checks all labels share the matching code here, so they cannot disagree.

mod source;

pub use source::{GLOSSARY_STEM, build_glossary, parse_glossary};

use lightcone_base::json::{InputError, JsonValue};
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
    /// Other spellings of it.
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
        let entries = JsonValue::parse(json)?.list()?.iter().map(parse_entry).collect::<Result<Vec<_>, _>>()?;
        Ok(Glossary { entries })
    }

    /// Finds a lab's terms in a text, from left to right and without overlaps.
    ///
    /// The longest spelling wins. It must be a whole word. Unless it [`needs_exact_match`], it may have a plural `s` and its
    /// first letter may be in either case.
    pub fn find(&self, text: &str, lab: &str) -> TermMatches {
        let mut spellings: Vec<(&str, usize)> = self.spellings(lab).collect();
        // Longest first. The sort is stable, so ties keep the glossary's order.
        spellings.sort_by_key(|(spelling, _)| std::cmp::Reverse(spelling.len()));
        let mut found = Vec::new();
        let (mut end, mut before) = (0, None);
        for (at, first) in text.char_indices() {
            // Shortcut: no match starts inside a word.
            let inside = before.replace(first).is_some_and(|before| are_in_same_word(before, first));
            if at < end || inside {
                continue;
            }
            let matched = spellings.iter().find_map(|(spelling, entry)| Some((match_end(text, at, spelling)?, *entry)));
            if let Some((until, entry)) = matched {
                found.push((at..until, entry));
                end = until;
            }
        }
        found
    }

    /// Looks up an entry by any of its spellings.
    pub fn lookup(&self, word: &str, lab: &str) -> Option<&GlossaryEntry> {
        let known = self.spellings(lab).find(|(spelling, _)| match_end(word, 0, spelling) == Some(word.len()));
        known.map(|(_, entry)| &self.entries[entry])
    }

    /// All spellings that apply to a lab, with their entry indices.
    fn spellings(&self, lab: &str) -> impl Iterator<Item = (&str, usize)> {
        let applicable = self.entries.iter().enumerate().filter(move |(_, entry)| entry.applies_to(lab));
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
        std::iter::once(&self.term).chain(&self.also).map(String::as_str)
    }
}

/// Whether a spelling must match exactly: it is a single character or has a capital after the first. So `S` does not
/// match `s`, nor `DIFF` `diff`, but `lease` matches `Lease`.
pub fn needs_exact_match(spelling: &str) -> bool {
    let mut rest = spelling.chars();
    rest.next();
    let mut rest = rest.peekable();
    rest.peek().is_none() || rest.any(char::is_uppercase)
}

/// The end of a whole-word match of `spelling` at byte `at`.
fn match_end(text: &str, at: usize, spelling: &str) -> Option<usize> {
    let mut chars = text[at..].char_indices();
    let mut last = None;
    for (i, wanted) in spelling.chars().enumerate() {
        let (offset, actual) = chars.next()?;
        let same = actual == wanted
            || (i == 0 && actual.to_lowercase().eq(wanted.to_lowercase()) && !needs_exact_match(spelling));
        if !same {
            return None;
        }
        last = Some((at + offset + actual.len_utf8(), actual));
    }
    let (end, last) = last?;
    let first = text[at..].chars().next()?;
    if text[..at].chars().next_back().is_some_and(|before| are_in_same_word(before, first)) {
        return None;
    }
    let ends = |end: usize, last: char| text[end..].chars().next().is_none_or(|next| !are_in_same_word(last, next));
    let plural = text[end..].starts_with('s') && last.is_alphanumeric() && !needs_exact_match(spelling);
    match ends(end, last) {
        true => Some(end),
        false => (plural && ends(end + 1, 's')).then_some(end + 1),
    }
}

/// Whether there is no word boundary between two characters. Next to a sign such as → there always is one.
fn are_in_same_word(a: char, b: char) -> bool {
    let is_word_char = |c: char| c.is_alphanumeric() || c == '_';
    is_word_char(a) && is_word_char(b)
}

fn parse_entry(doc: &JsonValue<'_>) -> Result<GlossaryEntry, InputError> {
    let mut o = doc.object()?;
    let mut text = |key: &str| o.need(key)?.string();
    let (term, definition, group) = (text("term")?, text("text")?, text("group")?);
    let mut texts = |key: &str| o.need(key)?.list()?.iter().map(JsonValue::string).collect::<Result<Vec<_>, _>>();
    let (aliases, labs) = (texts("also")?, texts("labs")?);
    o.finish()?;
    Ok(GlossaryEntry { term, also: aliases, labs, text: definition, group })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn glossary_of(terms: &[(&str, &[&str], &[&str])]) -> Glossary {
        let texts = |texts: &[&str]| texts.iter().map(ToString::to_string).collect::<Vec<_>>();
        let entry = |(term, aliases, labs): &(&str, &[&str], &[&str])| GlossaryEntry {
            term: (*term).into(),
            also: texts(aliases),
            labs: texts(labs),
            text: "It is so.".into(),
            group: "G".into(),
        };
        Glossary { entries: terms.iter().map(entry).collect() }
    }

    /// Each match as (matched text, term).
    fn matched_terms<'a>(glossary: &'a Glossary, text: &'a str, lab: &str) -> Vec<(&'a str, &'a str)> {
        let found = glossary.find(text, lab);
        found.into_iter().map(|(range, i)| (&text[range], glossary.entries[i].term.as_str())).collect()
    }

    #[test]
    fn a_term_is_found_in_a_label() {
        let glossary =
            glossary_of(&[("AppendEntries", &["append"], &[]), ("term", &[], &[]), ("log index", &["prev"], &[])]);
        assert_eq!(
            matched_terms(&glossary, "AppendEntries term 2 prev 3", "raft-lock"),
            [("AppendEntries", "AppendEntries"), ("term", "term"), ("prev", "log index")]
        );
        assert_eq!(matched_terms(&glossary, "append 3 term 2", "raft-lock")[0], ("append", "AppendEntries"));
        assert_eq!(matched_terms(&glossary, "", "raft-lock"), []);
    }

    #[test]
    fn a_term_matches_only_whole_words() {
        let glossary = glossary_of(&[("term", &[], &[]), ("log", &[], &[])]);
        for text in ["determined", "termite", "term_2", "_log", "blog", "log2", "llog"] {
            assert_eq!(matched_terms(&glossary, text, ""), [], "{text}");
        }
        for text in ["term.", "(term)", "a term", "term-monotonic", "“term”", "term→", "P1's term", "äh term, oh"]
        {
            assert_eq!(matched_terms(&glossary, text, ""), [("term", "term")], "{text}");
        }
    }

    #[test]
    fn the_longest_spelling_wins_and_matches_do_not_overlap() {
        let glossary = glossary_of(&[("lock", &[], &[]), ("lock table", &[], &[]), ("table of nodes", &[], &[])]);
        assert_eq!(matched_terms(&glossary, "lock table of nodes", ""), [("lock table", "lock table")]);
        assert_eq!(matched_terms(&glossary, "lock tab", ""), [("lock", "lock")]);
    }

    #[test]
    fn single_letters_and_acronyms_count_only_as_they_are_written() {
        let glossary = glossary_of(&[("S", &[], &[]), ("M", &[], &[]), ("DIFF", &[], &[]), ("matchIndex", &[], &[])]);
        assert_eq!(matched_terms(&glossary, "x M→S", "mesi"), [("M", "M"), ("S", "S")]);
        for text in ["s", "m", "C1's", "diff", "Diff", "DIFFs", "MatchIndex", "matchindex", "Ms"] {
            assert_eq!(matched_terms(&glossary, text, ""), [], "{text}");
        }
        assert_eq!(matched_terms(&glossary, "had M, flushed", ""), [("M", "M")]);
        assert!(
            needs_exact_match("zNode")
                && needs_exact_match("S")
                && !needs_exact_match("Lease")
                && !needs_exact_match("zxid")
                && !needs_exact_match("→ x")
        );
    }

    #[test]
    fn other_terms_may_begin_a_sentence_and_have_an_s() {
        let glossary = glossary_of(&[("lease", &[], &[]), ("Lamport clock", &[], &[]), ("zxid", &[], &[])]);
        assert_eq!(matched_terms(&glossary, "Leases end", ""), [("Leases", "lease")]);
        assert_eq!(matched_terms(&glossary, "lamport clocks", ""), [("lamport clocks", "Lamport clock")]);
        assert_eq!(matched_terms(&glossary, "Zxid", ""), [("Zxid", "zxid")]);
        for text in ["LEASE", "leASE", "leasess", "leased", "Lamport Clock"] {
            assert_eq!(matched_terms(&glossary, text, ""), [], "{text}");
        }
    }

    #[test]
    fn signs_need_no_space_around_them() {
        let glossary = glossary_of(&[("→", &[], &[]), ("concurrent", &["∥"], &[])]);
        assert_eq!(matched_terms(&glossary, "a→b, a ∥ b", ""), [("→", "→"), ("∥", "concurrent")]);
        assert_eq!(matched_terms(&glossary, "→s", ""), [("→", "→")]);
    }

    #[test]
    fn definitions_depend_on_the_lab() {
        let glossary =
            glossary_of(&[("epoch", &[], &["zk-lock"]), ("vote", &[], &["raft-lock"]), ("vote", &[], &["zk-lock"])]);
        assert_eq!(glossary.find("vote, epoch", "raft-lock"), [(0..4, 1)]);
        assert_eq!(glossary.find("vote, epoch", "zk-lock"), [(0..4, 2), (6..11, 0)]);
        assert_eq!(glossary.find("vote, epoch", "mesi"), []);
        assert_eq!(glossary.lookup("Votes", "zk-lock"), Some(&glossary.entries[2]));
        assert_eq!(glossary.lookup("vote, epoch", "zk-lock"), None);
    }

    #[test]
    fn invalid_json_is_refused_with_its_path() {
        let json = r#"[{"term":"ack","also":["acks"],"labs":[],"text":"It is so.","group":"G"}]"#;
        let glossary = Glossary::parse(json).expect("a glossary");
        assert_eq!(glossary.entries[0].spellings().collect::<Vec<_>>(), ["ack", "acks"]);
        assert!(glossary.entries[0].applies_to("mesi"));
        for (json, path) in [
            ("{}", "$"),
            ("[7]", "$[0]"),
            (r#"[{"term":"ack"}]"#, "$[0]"),
            (r#"[{"term":"ack","also":[7],"labs":[],"text":"","group":""}]"#, "$[0].also[0]"),
            (r#"[{"term":"ack","also":[],"labs":[],"text":"","group":"","more":1}]"#, "$[0]"),
        ] {
            assert!(Glossary::parse(json).expect_err(json).path.starts_with(path), "{json}");
        }
    }
}
