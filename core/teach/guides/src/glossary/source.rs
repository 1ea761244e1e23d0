//! Converts the glossary from Markdown to JSON.
//!
//! Each entry is one plain sentence of at most 45 words, which ends with its source:
//!
//! ```markdown
//! - **matchIndex** (also: match index; labs: raft-lock): The highest log index known to be
//!   replicated on a follower (Raft Figure 2).
//! ```
//!
//! `also` lists other spellings, and `labs` restricts the entry to those labs. A spelling may be
//! defined only once per lab. Terms also match with a capital or a final `s`, except single letters
//! and words with inner capitals.

use super::{Glossary, GlossaryEntry};
use crate::guide::find_lab;
use crate::{GuideError, error_at, fail_at, guides_folder};
use lightcone_base::json::{JsonObject, list, quote};
use lightcone_scenario::Labs;

/// A definition must be short enough to read beside a diagram.
const WORDS_MAX: usize = 45;
/// Markdown syntax, which is not allowed because definitions are shown as plain text.
const MARKDOWN_CHARS: [char; 5] = ['*', '`', '[', '<', '_'];

/// Builds the JSON that the page fetches. Errors name the file and line.
pub fn build_glossary(labs: Labs) -> Result<String, String> {
    let name = "glossary.md";
    let source = std::fs::read_to_string(guides_folder().join(name))
        .map_err(|e| format!("guides/{name}: {e}"))?;
    let glossary = parse_glossary(labs, &source)
        .map_err(|e| format!("guides/{name}:{}: {}", e.line, e.message))?;
    let json = list(glossary.entries.iter().map(entry_json));
    Glossary::parse(&json).map_err(|e| format!("guides/{name}: {e}"))?;
    Ok(json)
}

/// Parses the Markdown of a glossary.
pub fn parse_glossary(labs: Labs, source: &str) -> Result<Glossary, GuideError> {
    let mut glossary = Glossary::default();
    let mut group = None;
    let mut lines = (1..).zip(source.lines()).peekable();
    while let Some((number, line)) = lines.next() {
        if let Some(heading) = line.strip_prefix("## ") {
            group = Some(heading.trim());
        } else if let Some(item) = line.strip_prefix("- ") {
            let Some(group) = group else {
                return fail_at(number, "an entry must be under a heading (##)");
            };
            let mut item = item.to_string();
            while let Some((_, more)) = lines.next_if(|(_, next)| next.starts_with("  ")) {
                item.extend([" ", more.trim()]);
            }
            let entry = parse_entry(labs, &item, group).map_err(error_at(number))?;
            check_not_defined(labs, &glossary, &entry).map_err(error_at(number))?;
            glossary.entries.push(entry);
        } else if group.is_some() && !line.trim().is_empty() {
            return fail_at(
                number,
                "only entries may follow a heading: - **term** (also: …; labs: …): …",
            );
        }
    }
    if glossary.entries.is_empty() {
        fail_at(
            source.lines().count().max(1),
            "there is no entry in the glossary",
        )
    } else {
        Ok(glossary)
    }
}

/// Parses `**term** (also: a, b; labs: x, y): One sentence.` The parentheses are optional.
fn parse_entry(labs: Labs, item: &str, group: &str) -> Result<GlossaryEntry, String> {
    const SYNTAX_ERROR: &str =
        "an entry is written as - **term** (also: …; labs: …): One sentence.";
    let (term, rest) = item
        .strip_prefix("**")
        .and_then(|rest| rest.split_once("**"))
        .ok_or(SYNTAX_ERROR)?;
    let mut aliases = Vec::new();
    let mut lab_ids = Vec::new();
    let text = if let Some(rest) = rest.strip_prefix(" (") {
        let (fields, text) = rest.split_once("): ").ok_or(SYNTAX_ERROR)?;
        for field in fields.split("; ") {
            let (key, values) = field.split_once(": ").ok_or(SYNTAX_ERROR)?;
            let values = values.split(", ").map(|v| v.trim().to_string()).collect();
            match key {
                "also" if aliases.is_empty() && lab_ids.is_empty() => aliases = values,
                "labs" if lab_ids.is_empty() => lab_ids = values,
                _ => {
                    return Err(format!(
                        "the parentheses may contain also: … followed by labs: …, not {key}"
                    ));
                }
            }
        }
        text
    } else {
        rest.strip_prefix(": ").ok_or(SYNTAX_ERROR)?
    };
    if let Some(empty) = std::iter::once(term)
        .chain(aliases.iter().map(String::as_str))
        .find(|s| s.trim() != *s || s.is_empty())
    {
        return Err(format!(
            "a term must not be empty or have surrounding spaces: “{empty}”"
        ));
    }
    for id in &lab_ids {
        find_lab(labs, id)?;
    }
    check_definition(text.trim())?;
    Ok(GlossaryEntry {
        term: term.into(),
        also: aliases,
        labs: lab_ids,
        text: text.trim().into(),
        group: group.into(),
    })
}

/// Checks that a text is one short sentence without markup.
fn check_definition(text: &str) -> Result<(), String> {
    let words = text.split_whitespace().count();
    if words > WORDS_MAX {
        return Err(format!(
            "the definition has {words} words; the limit is {WORDS_MAX}"
        ));
    }
    if let Some(mark) = text.chars().find(|c| MARKDOWN_CHARS.contains(c)) {
        return Err(format!("the definition must be plain text, without {mark}"));
    }
    // A full stop before a capital counts as the end of a sentence, so avoid "et al." there.
    let stops = ['.', '?', '!'];
    let mut after_stops = text
        .split(stops)
        .skip(1)
        .filter_map(|rest| rest.strip_prefix(' '));
    if after_stops.any(|rest| rest.starts_with(char::is_uppercase)) {
        return Err("the definition must be one sentence".into());
    }
    if !text.ends_with(stops) {
        return Err("the definition must end with a full stop".into());
    }
    Ok(())
}

/// Checks that no spelling of an entry is already defined for one of its labs.
fn check_not_defined(labs: Labs, glossary: &Glossary, entry: &GlossaryEntry) -> Result<(), String> {
    let mut spellings: Vec<&str> = Vec::new();
    for spelling in entry.spellings() {
        if spellings.contains(&spelling) {
            return Err(format!("{spelling} is listed twice"));
        }
        spellings.push(spelling);
        for lab in labs
            .native_ids()
            .into_iter()
            .filter(|lab| entry.applies_to(lab))
        {
            let mut others = glossary
                .entries
                .iter()
                .filter(|other| other.applies_to(lab));
            if let Some(other) = others.find(|other| other.spellings().any(|s| s == spelling)) {
                return Err(format!(
                    "in {lab}, {spelling} is already defined under {}",
                    other.term
                ));
            }
        }
    }
    Ok(())
}

fn entry_json(entry: &GlossaryEntry) -> String {
    let mut o = JsonObject::new();
    o.text("term", &entry.term)
        .list("also", entry.also.iter().map(|s| quote(s)));
    o.list("labs", entry.labs.iter().map(|s| quote(s)))
        .text("text", &entry.text)
        .text("group", &entry.group)
        .end()
}
