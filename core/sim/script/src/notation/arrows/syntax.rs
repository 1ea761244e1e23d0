//! The syntax of arrows, participants and texts.

use crate::cleanup::{DASHES, is_arrow, is_left_arrow, is_right_arrow};

const QUOTES: [char; 3] = ['"', '“', '”'];
/// Whole and half arrowheads. Each comes before those that are a part of it.
const LEFT_HEADS: [&str; 8] = ["<<", "<", "/|", "\\|", "//", "\\\\", "/", "\\"];
const RIGHT_HEADS: [&str; 9] = [">>", ">", "|/", "|\\", "//", "\\\\", "/", "\\", ")"];
const NAMED_ENTITIES: [(&str, char); 6] = [
    ("amp", '&'),
    ("apos", '\''),
    ("gt", '>'),
    ("lt", '<'),
    ("nbsp", ' '),
    ("quot", '"'),
];

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Language {
    Mermaid,
    PlantUml,
    /// No line names the language, so the forms of both are accepted.
    #[default]
    Plain,
}

#[derive(Clone, Copy)]
pub(super) struct Participant<'a> {
    pub(super) id: &'a str,
    pub(super) name: &'a str,
}

/// A line that is split at its arrow. Its two sides may still be anything.
#[derive(Default)]
pub(super) struct Arrow<'a> {
    pub(super) left: &'a str,
    pub(super) right: &'a str,
    /// What follows the colon.
    pub(super) text: Option<&'a str>,
    pub(super) has_left_head: bool,
    pub(super) has_right_head: bool,
    pub(super) is_lost: bool,
    /// PlantUML uses such arrows for spacing.
    pub(super) is_hidden: bool,
    pub(super) activates: bool,
}

/// The offsets of the characters outside quotes and square brackets.
fn unquoted_offsets(text: &str) -> impl Iterator<Item = usize> {
    let mut in_quotes = false;
    let mut in_brackets = false;
    text.char_indices().filter_map(move |(offset, c)| {
        let is_outside = !in_quotes && !in_brackets;
        match c {
            _ if QUOTES.contains(&c) => in_quotes = !in_quotes,
            // At the start, a bracket is PlantUML's edge of the diagram.
            '[' | ']' if !in_quotes => in_brackets = c == '[' && offset > 0,
            _ => {}
        }
        is_outside.then_some(offset)
    })
}

/// Splits a text at the first of these separators that is not quoted.
pub(super) fn split_unquoted<'a>(text: &'a str, separators: &[&str]) -> (&'a str, Option<&'a str>) {
    for offset in unquoted_offsets(text) {
        if let Some(rest) = strip_any_prefix(&text[offset..], separators) {
            return (text[..offset].trim(), Some(rest.trim()));
        }
    }
    (text.trim(), None)
}

fn strip_any_prefix<'a>(text: &'a str, prefixes: &[&str]) -> Option<&'a str> {
    prefixes.iter().find_map(|prefix| text.strip_prefix(prefix))
}

fn strip_any_suffix<'a>(text: &'a str, suffixes: &[&str]) -> Option<&'a str> {
    suffixes.iter().find_map(|suffix| text.strip_suffix(suffix))
}

/// Splits a text that starts with brackets into their content and the rest.
fn split_bracketed(text: &str, open: char, close: char) -> Option<(&str, &str)> {
    text.strip_prefix(open)?.split_once(close)
}

/// Whether parentheses hold PlantUML's slant, `(10)`, or Mermaid's central connection, `()`.
fn is_slant(content: &str) -> bool {
    content.bytes().all(|byte| byte.is_ascii_digit())
}

impl<'a> Arrow<'a> {
    pub(super) fn read(line: &'a str, language: Language) -> Option<Arrow<'a>> {
        let (ends, text) = split_unquoted(line, &[":"]);
        let mut arrow = unquoted_offsets(ends)
            .filter_map(|offset| Arrow::at_shaft(&ends[..offset], &ends[offset..]))
            // In `node-x1 -> B`, the cross is a part of the name.
            .min_by_key(|arrow| arrow.is_lost)?;
        arrow.text = text;
        arrow.strip_slants();
        if language != Language::Mermaid {
            arrow.strip_plantuml_marks();
        }
        let right = arrow.right.trim();
        arrow.left = arrow.left.trim();
        arrow.right = right.trim_matches(['+', '-', '*', '!', ' ']);
        arrow.activates = arrow.right != right;
        Some(arrow)
    }

    /// The arrow whose shaft starts at the beginning of `rest`.
    fn at_shaft(before: &'a str, rest: &'a str) -> Option<Arrow<'a>> {
        let mut arrow = Arrow {
            left: before,
            ..Arrow::default()
        };
        if let Some(right) = rest.strip_prefix(is_arrow) {
            // An emoji keyboard adds a variation selector.
            arrow.right = right.trim_start_matches('\u{fe0f}');
            arrow.left = before.trim_end_matches(DASHES);
            arrow.has_left_head = !rest.starts_with(is_right_arrow);
            arrow.has_right_head = !rest.starts_with(is_left_arrow);
            return Some(arrow);
        }
        if before.ends_with(DASHES) {
            return None;
        }
        arrow.right = rest.strip_prefix(DASHES)?.trim_start_matches(DASHES);
        if let Some((style, right)) = split_bracketed(arrow.right, '[', ']') {
            arrow.is_hidden = style.contains("hidden");
            arrow.right = right.trim_start_matches(DASHES);
        }
        if let Some(left) = strip_any_suffix(before, &LEFT_HEADS) {
            arrow.left = left;
            arrow.has_left_head = true;
        }
        if let Some(right) = strip_any_prefix(arrow.right, &RIGHT_HEADS) {
            arrow.right = right;
            arrow.has_right_head = true;
        } else if !arrow.has_left_head {
            arrow.right = arrow.right.strip_prefix(['x', 'X'])?;
            arrow.is_lost = true;
        }
        Some(arrow)
    }

    fn strip_slants(&mut self) {
        // Our PlantUML export writes slants with a function of this name.
        let right = self.right.trim_start().trim_start_matches("$falls");
        if let Some((content, right)) = split_bracketed(right, '(', ')')
            && is_slant(content)
        {
            self.right = right;
        }
        if let Some(left) = self.left.trim_end().strip_suffix(')')
            && let Some((left, content)) = left.rsplit_once('(')
            && (content.is_empty() || (self.has_left_head && is_slant(content)))
        {
            self.left = left;
        }
    }

    /// Removes crosses, circles, the `&` of a parallel message, an `{anchor}` and styles.
    fn strip_plantuml_marks(&mut self) {
        self.left = self.left.trim_start_matches(['&', ' ']);
        if let Some((_, left)) = split_bracketed(self.left, '{', '}') {
            self.left = left.trim_start();
        }
        // Only a cross at the receiver's end means a loss.
        if let Some(left) = strip_any_suffix(self.left, &[" x", " X", " o", " O"]) {
            self.is_lost |= self.has_left_head && self.left.ends_with(['x', 'X']);
            self.left = left;
        }
        if let Some(right) = strip_any_prefix(self.right, &["x ", "X ", "o ", "O "]) {
            self.is_lost |= self.has_right_head && self.right.starts_with(['x', 'X']);
            self.right = right;
        }
        self.right = split_unquoted(self.right, &[" #", "<<", "[["]).0;
    }
}

impl Language {
    /// The name in a text, unless it is punctuation or the remains of an arrow.
    fn read_name(self, text: &str) -> Option<&str> {
        if let Some(name) = unquote(text) {
            return Some(name);
        }
        let is_allowed = |c: char| match self {
            Language::PlantUml => c.is_alphanumeric() || "_.@-".contains(c),
            _ => !is_arrow(c) && !"<>:,;[]{}|\\=\"“”".contains(c),
        };
        let is_name = text.starts_with(|c: char| !c.is_ascii_punctuation() || "_@".contains(c))
            && text.chars().all(is_allowed)
            && text.matches('(').count() == text.matches(')').count()
            && !text.ends_with(DASHES)
            && !text.contains(" -");
        is_name.then_some(text)
    }

    /// Mermaid writes `ID as NAME`. PlantUML writes `NAME as ID`, or `ID as "NAME"`.
    pub(super) fn read_participant(self, text: &str) -> Option<Participant<'_>> {
        let (left, right) = split_unquoted(text, &[" as ", " AS ", " As "]);
        if self == Language::Mermaid {
            let (id, settings) = split_unquoted(left, &["@{"]);
            let id = self.read_name(id)?;
            let alias = || settings?.split_once("\"alias\"")?.1.split('"').nth(1);
            let name = right.or_else(alias).unwrap_or(id);
            return Some(Participant {
                id,
                name: unquote(name).unwrap_or(name),
            });
        }
        let (id, name) = match right {
            Some(right) if right.starts_with(QUOTES) => (left, right),
            _ => (right.unwrap_or(left), left),
        };
        Some(Participant {
            id: self.read_name(id)?,
            name: self.read_name(name)?,
        })
    }

    /// The participants at one end of an arrow.
    pub(super) fn read_end(self, text: &str) -> Option<Vec<Participant<'_>>> {
        let separators: &[&str] = match self {
            Language::Mermaid => {
                return self
                    .read_name(text)
                    .map(|id| vec![Participant { id, name: id }]);
            }
            Language::PlantUml => &[" & "],
            Language::Plain => &[", and ", ",", " & ", " and "],
        };
        let mut participants = Vec::new();
        let mut rest = Some(text);
        while let Some((first, others)) = rest.map(|rest| split_unquoted(rest, separators)) {
            participants.push(self.read_participant(first)?);
            rest = others;
        }
        Some(participants)
    }

    /// A text on one line, with its character codes decoded.
    pub(super) fn decode(self, text: &str) -> String {
        let mut rest = text;
        if self == Language::Mermaid {
            rest = strip_any_prefix(text, &["wrap:", "nowrap:"])
                .unwrap_or(text)
                .trim_start();
        }
        let mut decoded = String::new();
        while let Some(first) = rest.chars().next() {
            let (c, after) = self
                .split_code(rest)
                .unwrap_or((first, &rest[first.len_utf8()..]));
            decoded.push(c);
            rest = after;
        }
        decoded
    }

    /// The character for a line break, `#59;` or `<U+003B>` at the start of a text, and the rest.
    fn split_code(self, text: &str) -> Option<(char, &str)> {
        if let Some(rest) = strip_any_prefix(text, &["<br/>", "<br />", "<br>", "\\n"]) {
            return Some((' ', rest));
        }
        let (open, close, radix) = match self {
            Language::Mermaid => ("#", ';', 10),
            _ if text.starts_with('&') => ("&#", ';', 10),
            _ => ("<U+", '>', 16),
        };
        let text = text.strip_prefix(open)?;
        let (code, rest) = text.split_at(text.find(|c: char| !c.is_alphanumeric())?);
        let c = match NAMED_ENTITIES.iter().find(|(name, _)| *name == code) {
            Some((_, c)) => *c,
            None => char::from_u32(u32::from_str_radix(code, radix).ok()?)?,
        };
        // A line break would start another line of the script.
        let is_blank = c.is_control() || c.is_whitespace();
        Some((if is_blank { ' ' } else { c }, rest.strip_prefix(close)?))
    }
}

fn unquote(text: &str) -> Option<&str> {
    let content = text.strip_prefix(QUOTES)?.strip_suffix(QUOTES)?;
    (!content.contains('"')).then_some(content)
}
