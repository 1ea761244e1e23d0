//! What precedes the first step: the front matter, a `#` heading and an introduction.
//!
//! The front matter is not parsed as YAML, which would reject `title: Homework 3: Raft`.

use super::handout::is_solution_line;
use super::{BLOCK_TAGS, FENCE, SourceLine, parse_fields};
use crate::guide::{GuideStep, check_known_name};
use crate::markdown::render_block;
use crate::{GuideError, error_at, fail_at};
use lightcone_scenario::Labs;

/// The keys that Lightcone reads. Any other key is for another tool, such as Pandoc or Jekyll.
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
        let start = lines.iter().take_while(|l| l.is_blank()).count();
        let mut parts = lines[start..].splitn(3, |l| ["---", "..."].contains(&l.text.trim_end()));
        let is_kind =
            |l: &&SourceLine<'_>| l.text.starts_with("kind:") && is_assignment_line(l.text);
        match (parts.next(), parts.next(), parts.next()) {
            (Some([]), Some(head), Some(body)) => Ok((FrontMatter::parse(labs, head)?, body)),
            (Some([]), Some(_), None) => {
                fail_at(1, "the front matter needs a second line of --- at its end")
            }
            // There is no front matter. If the author wrote `kind: assignment` anyway, fail rather
            // than treat the file as a guide, whose solutions are handed out.
            _ if let Some(kind) = lines.iter().find(is_kind) => fail_at(
                kind.line,
                "put this at the very top, between two lines of ---",
            ),
            _ => Ok((FrontMatter::default(), lines)),
        }
    }

    fn parse(labs: Labs, lines: &[SourceLine<'_>]) -> Result<FrontMatter, GuideError> {
        let mut found = FrontMatter::default();
        let mut has_kind = false;
        for field in parse_fields(&lines_with_known_keys(lines))? {
            let without_comment = field.value.split(" #").next().unwrap_or_default();
            let name = unquoted(without_comment.trim_end());
            let locate = error_at(field.line);
            match &*field.key.to_ascii_lowercase() {
                "title" => found.title = Some(field.value),
                "says" => found.description = unquoted(&field.value),
                "lab" if labs.find(&name).is_some() => found.lab = Some(name),
                "lab" => check_known_name("lab", &name, labs.native_ids()).map_err(locate)?,
                _ => {
                    check_known_name("kind", &name, ["guide", "assignment"]).map_err(locate)?;
                    found.is_assignment = name == "assignment";
                    has_kind = true;
                }
            }
        }

        // Without a `kind`, the file counts as a guide and is handed out with its solutions. If a
        // line looks like a mistyped `kind: assignment`, ask the author which kind is meant.
        if !has_kind && let Some(mistyped) = lines.iter().find(|l| is_assignment_line(l.text)) {
            return fail_at(
                mistyped.line,
                "start a line with kind: assignment, or with kind: guide to keep the solutions",
            );
        }
        Ok(found)
    }
}

/// The lines with one of the [`KEYS`], and the indented ones that continue them.
fn lines_with_known_keys<'a>(lines: &[SourceLine<'a>]) -> Vec<SourceLine<'a>> {
    let mut kept = Vec::new();
    let mut is_key_known = false;
    for line in lines {
        if line.is_blank() || line.text.starts_with('#') {
            continue;
        }
        if !line.text.starts_with([' ', '\t']) {
            let key = line.text.split(':').next().unwrap_or_default();
            is_key_known = KEYS.contains(&key.to_ascii_lowercase().trim());
        }
        if is_key_known {
            kept.push(*line);
        }
    }
    kept
}

/// Whether a line may be meant as `kind: assignment`.
fn is_assignment_line(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    let mut words = text
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty());
    let is_prose = matches!(words.next(), Some("title" | "says"));
    !is_prose
        && words.next() == Some("assignment")
        && words.all(|word| !word.contains(char::is_numeric))
}

/// A value without YAML's quotation marks, or without its mark for a text of several lines.
pub(super) fn unquoted(value: &str) -> String {
    for (quote, escaped) in [("\"", "\\\""), ("'", "''")] {
        if let Some(rest) = value.strip_prefix(quote)
            && let Some(inner) = rest.strip_suffix(quote)
            && !inner.replace(escaped, "").contains(quote)
        {
            return inner.replace(escaped, quote);
        }
    }
    match value.split_once(' ') {
        Some((">" | ">-" | "|" | "|-", text)) => text.into(),
        _ => value.into(),
    }
}

/// Whether a line only repeats one mark.
fn is_line_of(text: &str, mark: char) -> bool {
    text.starts_with(mark) && text.trim_end().chars().all(|c| c == mark)
}

fn is_horizontal_rule(text: &str) -> bool {
    text.len() > 2 && "=-*".chars().any(|mark| is_line_of(text, mark))
}

/// The text before the first step.
#[derive(Default)]
pub(super) struct Introduction<'a> {
    pub heading: Option<&'a str>,
    /// The Markdown. Its `#` headings and horizontal rules are replaced by blank lines, since the
    /// page shows the title itself.
    lines: Vec<SourceLine<'a>>,
}

impl<'a> Introduction<'a> {
    /// Reads the introduction, and returns it with the lines from the first step on.
    pub(super) fn read(lines: &'a [SourceLine<'a>]) -> (Introduction<'a>, &'a [SourceLine<'a>]) {
        let mut found = Introduction::default();
        let mut is_in_code = false;
        for (i, &SourceLine { line, mut text }) in lines.iter().enumerate() {
            is_in_code ^= text.starts_with(FENCE);
            if !is_in_code {
                if text.starts_with("## ") {
                    return (found, &lines[i..]);
                }
                let is_underlined = lines
                    .get(i + 1)
                    .is_some_and(|next| is_line_of(next.text, '='));
                let heading = text.strip_prefix("# ").or(is_underlined.then_some(text));
                found.heading = found.heading.or(heading.map(str::trim));
                if heading.is_some() || is_horizontal_rule(text) {
                    text = "";
                }
            }
            found.lines.push(SourceLine { line, text });
        }
        (found, &[])
    }

    /// Puts the introduction at the top of the first step.
    pub(super) fn prepend_to(&self, first_step: &mut GuideStep) -> Result<(), GuideError> {
        for &SourceLine { line, text } in &self.lines {
            let tag = text.strip_prefix(FENCE).unwrap_or_default();
            if BLOCK_TAGS.contains(&tag.trim()) || is_solution_line(text) {
                return fail_at(line, "this belongs in a step; put a ## heading above it");
            }
        }
        let text: Vec<&str> = self.lines.iter().map(|l| l.text).collect();
        let first_line = self.lines.first().map_or(1, |first| first.line);
        let html = render_block(&text.join("\n"), first_line, &mut first_step.links)?;
        first_step.html.insert_str(0, &html);
        Ok(())
    }
}
