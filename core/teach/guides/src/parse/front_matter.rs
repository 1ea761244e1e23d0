//! What precedes the first step: the front matter, a `#` heading and an introduction.
//!
//! The front matter is not parsed as YAML, which would reject `title: Homework 3: Raft`.

use super::handout::is_solution_line;
use super::{BLOCK_TAGS, FENCE, Field, SourceLine, parse_fields};
use crate::guide::{GuideStep, check_known_name};
use crate::markdown::render_block;
use crate::{GuideError, error_at, fail_at};
use lightcone_scenario::Labs;

/// Any other key is for another tool, such as Pandoc or Jekyll.
const KEYS: [&str; 4] = ["title", "says", "lab", "kind"];

#[derive(Default)]
pub(super) struct FrontMatter {
    pub title: Option<String>,
    pub description: String,
    pub lab: Option<String>,
    pub is_assignment: bool,
}

impl FrontMatter {
    /// Reads the front matter, if there is any, and returns the lines after it.
    pub(super) fn read<'a>(
        labs: Labs,
        lines: &'a [SourceLine<'a>],
    ) -> Result<(FrontMatter, &'a [SourceLine<'a>]), GuideError> {
        let start = lines
            .iter()
            .take_while(|l| l.text.trim().is_empty())
            .count();
        let mut parts = lines[start..].splitn(3, |l| ["---", "..."].contains(&l.text.trim_end()));
        match (parts.next(), parts.next(), parts.next()) {
            (Some([]), Some(head), Some(body)) => Ok((FrontMatter::parse(labs, head)?, body)),
            (Some([]), Some(_), None) => {
                fail_at(1, "the front matter needs a second line of --- at its end")
            }
            _ => match lines
                .iter()
                .find(|l| l.text.starts_with("kind:") && is_assignment_line(l.text))
            {
                Some(kind) => fail_at(
                    kind.line,
                    "put this at the very top, between two lines of ---",
                ),
                None => Ok((FrontMatter::default(), lines)),
            },
        }
    }

    fn parse(labs: Labs, lines: &[SourceLine<'_>]) -> Result<FrontMatter, GuideError> {
        let (mut own_lines, mut is_own) = (Vec::new(), false);
        for &line in lines
            .iter()
            .filter(|l| !l.text.trim().is_empty() && !l.text.starts_with('#'))
        {
            if !line.text.starts_with([' ', '\t']) {
                is_own = KEYS.iter().any(|key| {
                    line.text
                        .split(':')
                        .next()
                        .is_some_and(|k| k.trim().eq_ignore_ascii_case(key))
                });
            }
            own_lines.extend(is_own.then_some(line));
        }
        let (mut found, mut has_kind) = (FrontMatter::default(), false);
        for Field {
            line, key, value, ..
        } in parse_fields(1, &own_lines, &[])?
        {
            let name = || unquoted(value.split(" #").next().unwrap_or(&value).trim_end());
            match &*key.to_ascii_lowercase() {
                "title" => found.title = Some(value),
                "says" => found.description = unquoted(&value),
                "lab" if labs.find(&name()).is_some() => found.lab = Some(name()),
                "lab" => {
                    check_known_name("lab", &name(), labs.native_ids()).map_err(error_at(line))?
                }
                _ => {
                    check_known_name("kind", &name(), ["guide", "assignment"])
                        .map_err(error_at(line))?;
                    (found.is_assignment, has_kind) = (name() == "assignment", true);
                }
            }
        }
        // As a guide, it would be handed out with its solutions.
        match lines
            .iter()
            .find(|l| !has_kind && is_assignment_line(l.text))
        {
            Some(l) => fail_at(
                l.line,
                "start a line with kind: assignment, or with kind: guide to keep the solutions",
            ),
            None => Ok(found),
        }
    }
}

/// Whether a line may be meant as `kind: assignment`.
fn is_assignment_line(text: &str) -> bool {
    let mut words = text
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty());
    let is_text = |key: &str| {
        ["title", "says"]
            .iter()
            .any(|known| key.eq_ignore_ascii_case(known))
    };
    words.next().is_some_and(|key| !is_text(key))
        && words
            .next()
            .is_some_and(|value| value.eq_ignore_ascii_case("assignment"))
        && words.all(|word| !word.contains(char::is_numeric))
}

/// A value without YAML's quotation marks, or without its mark for a text of several lines.
pub(super) fn unquoted(value: &str) -> String {
    let inside = |quote: char, escaped: &str| {
        let inner = value.strip_prefix(quote)?.strip_suffix(quote)?;
        (!inner.replace(escaped, "").contains(quote))
            .then(|| inner.replace(escaped, &quote.to_string()))
    };
    let folded = || {
        ["> ", ">- ", "| ", "|- "]
            .iter()
            .find_map(|mark| value.strip_prefix(mark))
            .unwrap_or(value)
            .into()
    };
    inside('"', "\\\"")
        .or_else(|| inside('\'', "''"))
        .unwrap_or_else(folded)
}

/// The text before the first step.
#[derive(Default)]
pub(super) struct Introduction<'a> {
    pub heading: Option<&'a str>,
    /// Headings and rules are blank, since the page shows the title itself.
    lines: Vec<SourceLine<'a>>,
}

impl<'a> Introduction<'a> {
    /// Also returns the lines from the first step on.
    pub(super) fn read(lines: &'a [SourceLine<'a>]) -> (Introduction<'a>, &'a [SourceLine<'a>]) {
        let (mut found, mut is_in_code) = (Introduction::default(), false);
        for (i, &SourceLine { line, text }) in lines.iter().enumerate() {
            is_in_code ^= text.starts_with(FENCE);
            if !is_in_code && text.starts_with("## ") {
                return (found, &lines[i..]);
            }
            let is_line_of = |text: &str, mark| {
                text.starts_with(mark) && text.trim_end().chars().all(|c| c == mark)
            };
            let is_underlined = lines
                .get(i + 1)
                .is_some_and(|next| is_line_of(next.text, '='));
            let heading = text
                .strip_prefix("# ")
                .or(is_underlined.then_some(text))
                .filter(|_| !is_in_code);
            let is_rule = !is_in_code
                && text.len() > 2
                && ['=', '-', '*'].iter().any(|&mark| is_line_of(text, mark));
            found.heading = found.heading.or(heading.map(str::trim));
            found.lines.push(SourceLine {
                line,
                text: if heading.is_some() || is_rule {
                    ""
                } else {
                    text
                },
            });
        }
        (found, &[])
    }

    /// Puts the introduction at the top of the first step.
    pub(super) fn prepend_to(&self, first_step: &mut GuideStep) -> Result<(), GuideError> {
        let is_block = |text: &str| {
            text.strip_prefix(FENCE)
                .is_some_and(|tag| BLOCK_TAGS.contains(&tag.trim()))
        };
        if let Some(SourceLine { line, .. }) = self
            .lines
            .iter()
            .find(|l| is_block(l.text) || is_solution_line(l.text))
        {
            return fail_at(*line, "this belongs in a step; put a ## heading above it");
        }
        let text: Vec<&str> = self.lines.iter().map(|l| l.text).collect();
        let first_line = self.lines.first().map_or(1, |first| first.line);
        let html = render_block(&text.join("\n"), first_line, &mut first_step.links)?;
        first_step.html.insert_str(0, &html);
        Ok(())
    }
}
