//! Splits a line into words, and keeps their places for error messages and edits.

use lightcone_base::json::{InputError, JsonValue, quote};
use lightcone_spec::TIME_US_MAX;
use std::borrow::Borrow;
use std::ops::Range;

const CURLY_QUOTES: [char; 3] = ['“', '”', '„'];
/// Arguments whose value is a list with commas.
const LIST_KEYS: [&str; 1] = ["nodes"];

/// What is wrong at one place of a text.
#[derive(Debug)]
#[non_exhaustive]
pub struct TextError {
    pub line: usize,
    pub column: usize,
    /// Leads into a JSON value at that place, as in `.uniform[1]`.
    pub path: String,
    pub message: String,
}

pub(crate) type Result<T, E = TextError> = std::result::Result<T, E>;

/// A part of one line.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Fragment<'a> {
    pub text: &'a str,
    pub line: usize,
    pub column: usize,
    /// In bytes from the start of the script.
    pub offset: usize,
}

/// `value` or `key=value`. A value in quotes or brackets may contain spaces.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Word {
    pub key: Option<String>,
    /// With its quotes, which are straight.
    pub text: String,
    pub line: usize,
    pub column: usize,
    /// In bytes from the start of the script.
    pub span: Range<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Dialect {
    /// Commas and semicolons are words of their own.
    Script,
    /// One command of a script, in which they are text.
    SingleCommand,
    /// Curly quotes are text too, and a space must follow a closing quote or bracket.
    Console,
}

impl<'a> Fragment<'a> {
    pub fn of(text: &'a str) -> Fragment<'a> {
        Fragment {
            text,
            line: 1,
            column: 1,
            offset: 0,
        }
    }

    /// What follows the first `len` bytes and any spaces.
    pub fn skip(self, len: usize) -> Fragment<'a> {
        let text = self.text[len..].trim_start();
        let skipped = &self.text[..self.text.len() - text.len()];
        Fragment {
            text,
            line: self.line,
            column: self.column + skipped.chars().count(),
            offset: self.offset + skipped.len(),
        }
    }

    pub fn span(self) -> Range<usize> {
        self.offset..self.offset + self.text.len()
    }

    /// Another text that starts in the same place.
    pub fn with_text(self, text: &'a str) -> Fragment<'a> {
        Fragment { text, ..self }
    }

    pub fn error<T, E: From<TextError>>(self, message: impl Into<String>) -> Result<T, E> {
        self.to_word().error(message)
    }

    /// The whole fragment as one word.
    pub fn to_word(self) -> Word {
        Word {
            key: None,
            text: self.text.into(),
            line: self.line,
            column: self.column,
            span: self.span(),
        }
    }

    /// The text before the first space, and the rest.
    pub fn split_first(self) -> (&'a str, Fragment<'a>) {
        let first = self
            .text
            .split(char::is_whitespace)
            .next()
            .unwrap_or_default();
        (first, self.skip(first.len()))
    }

    /// Splits `LABEL: REST`, where the label is one word.
    pub fn split_label(self) -> Option<(Word, Fragment<'a>)> {
        let (len, text) = if self.text.starts_with(is_opening_quote) {
            self.delimited_value(Dialect::Script).ok()?
        } else {
            let len = self
                .text
                .find(|c: char| c.is_whitespace() || ":{[".contains(c))
                .filter(|len| *len > 0)?;
            (len, self.text[..len].into())
        };
        let colon = self.skip(len);
        if !colon.text.starts_with(':') {
            return None;
        }
        let label = self.with_text(&self.text[..len]).to_word();
        Some((label.with_text(text), colon.skip(1)))
    }

    pub fn words(self, dialect: Dialect) -> Result<Vec<Word>> {
        let is_script = dialect != Dialect::Console;
        let opens_value = |c| "\"{[".contains(c) || (is_script && is_opening_quote(c));
        let mut words = Vec::new();
        let mut rest = self.skip(0);
        while !rest.text.is_empty() {
            let key = leading_key(rest.text).filter(|key| is_script || !key.contains('.'));
            let key_len = key.map_or(0, |key| key.len() + 1);
            let value = Fragment {
                text: &rest.text[key_len..],
                column: rest.column + key_len,
                ..rest
            };
            let (len, text) = if value.text.starts_with(opens_value) {
                value.delimited_value(dialect)?
            } else {
                let len = bare_len(value.text, key, dialect);
                (len, value.text[..len].into())
            };
            let span = rest.offset..rest.offset + key_len + len;
            words.push(Word {
                key: key.map(String::from),
                text,
                line: rest.line,
                column: rest.column,
                span,
            });
            rest = rest.skip(key_len + len);
        }
        Ok(words)
    }

    /// The length of the quoted or bracketed value at the start, and the value as JSON.
    fn delimited_value(self, dialect: Dialect) -> Result<(usize, String)> {
        // A text in curly quotes has no escapes, and ends at the next closing quote.
        if let Some(inner) = self.text.strip_prefix(|c| c != '"' && is_opening_quote(c)) {
            let closing: &[char] = if self.text.starts_with('‘') {
                &['’']
            } else {
                &['”', '“', '"']
            };
            let Some((content, rest)) = inner.split_once(closing) else {
                return self.error("this quote is not closed");
            };
            return Ok((self.text.len() - rest.len(), quote(content)));
        }

        let Some(len) = delimited_len(self.text) else {
            let sign = if self.text.starts_with('"') {
                "quote"
            } else {
                "bracket"
            };
            return self.error(format!("this {sign} is not closed"));
        };
        let (exact, after) = self.text.split_at(len);
        if dialect == Dialect::Console && after.starts_with(|c: char| !c.is_whitespace()) {
            return self.skip(len).error("expected a space");
        }

        // A word processor may have curled the quotes inside a JSON value.
        let straightened = exact.replace(CURLY_QUOTES, "\"");
        match JsonValue::parse(exact) {
            Ok(_) => Ok((len, exact.into())),
            Err(_) if dialect != Dialect::Console && JsonValue::parse(&straightened).is_ok() => {
                Ok((len, straightened))
            }
            // Cut off the JSON parser's position, which is relative to the value and not the line.
            Err(error) => self.error(error.what.split(" at line ").next().unwrap_or_default()),
        }
    }
}

/// Length of the quoted or bracketed value at the start of `text`; `None` if it is not closed.
pub fn delimited_len(text: &str) -> Option<usize> {
    let mut depth = 0usize;
    let mut in_string = false;
    let mut escaped = false;
    for (at, c) in text.char_indices() {
        if in_string {
            in_string = escaped || c != '"';
            escaped = !escaped && c == '\\';
        } else {
            match c {
                '"' => in_string = true,
                '{' | '[' => depth += 1,
                '}' | ']' => depth = depth.saturating_sub(1),
                _ => {}
            }
        }
        if depth == 0 && !in_string {
            return Some(at + c.len_utf8());
        }
    }
    None
}

fn is_opening_quote(c: char) -> bool {
    c == '"' || c == '‘' || CURLY_QUOTES.contains(&c)
}

pub fn leading_key(text: &str) -> Option<&str> {
    let len = text.find(|c: char| !c.is_ascii_alphanumeric() && !"_-.".contains(c))?;
    let is_key =
        text.starts_with(|c: char| c.is_ascii_alphabetic()) && text[len..].starts_with('=');
    let key = &text[..len];
    let has_stray_dot = key.contains('.') && !key.starts_with("network.");
    (is_key && !has_stray_dot).then_some(key)
}

fn bare_len(text: &str, key: Option<&str>, dialect: Dialect) -> usize {
    let is_list = dialect != Dialect::Console && key.is_some_and(|key| LIST_KEYS.contains(&key));
    let separates = |c: char| dialect == Dialect::Script && (c == ';' || (c == ',' && !is_list));
    let len = text
        .find(|c: char| c.is_whitespace() || separates(c))
        .unwrap_or(text.len());
    match key {
        Some(_) if is_list => text[..len].trim_end_matches(',').len(),
        Some(_) => len,
        None => len.max(1),
    }
}

impl Word {
    pub fn is_quoted(&self) -> bool {
        self.text.starts_with('"')
    }

    /// The value without its quotes.
    pub fn value(&self) -> String {
        if self.is_quoted()
            && let Ok(unquoted) = JsonValue::parse(&self.text).and_then(|doc| doc.string())
        {
            return unquoted;
        }
        self.text.clone()
    }

    /// Like [`Word::value`], where `a=b` is just a text.
    pub fn whole_value(&self) -> String {
        match &self.key {
            Some(key) => format!("{key}={}", self.value()),
            None => self.value(),
        }
    }

    pub fn to_source(&self) -> String {
        match &self.key {
            Some(key) => format!("{key}={}", self.text),
            None => self.text.clone(),
        }
    }

    pub fn is(&self, keyword: &str) -> bool {
        self.key.is_none() && self.text.eq_ignore_ascii_case(keyword)
    }

    pub fn has_key(&self, key: &str) -> bool {
        self.key.as_deref() == Some(key)
    }

    pub fn is_comma(&self) -> bool {
        self.is(",") || self.is(";")
    }

    /// Another word in the same place.
    pub fn with_text(&self, text: impl Into<String>) -> Word {
        Word {
            key: None,
            text: text.into(),
            span: self.span.clone(),
            ..*self
        }
    }

    pub fn error<T, E: From<TextError>>(&self, message: impl Into<String>) -> Result<T, E> {
        Err(E::from(TextError {
            line: self.line,
            column: self.column,
            path: String::new(),
            message: message.into(),
        }))
    }

    /// The three parts of `P1->P2#3`.
    pub fn split_link(&self) -> Option<(&str, &str, &str)> {
        let (link, n) = self.text.split_once('#')?;
        link.split_once("->").map(|(from, to)| (from, to, n))
    }

    /// Makes each `|` of `P1|P2` a word.
    pub fn split_sides(&self) -> Vec<Word> {
        if self.is_quoted() || self.key.is_some() {
            return vec![self.clone()];
        }
        let mut rest = Fragment {
            text: &self.text,
            line: self.line,
            column: self.column,
            offset: self.span.start,
        };
        let mut pieces = Vec::new();
        while !rest.text.is_empty() {
            let len = rest.text.find('|').unwrap_or(rest.text.len()).max(1);
            pieces.push(rest.with_text(&rest.text[..len]).to_word());
            rest = rest.skip(len);
        }
        pieces
    }

    /// Reads the word as JSON, or as a string if it is none.
    pub fn read<T>(&self, read: impl FnOnce(&JsonValue<'_>) -> Result<T, InputError>) -> Result<T> {
        JsonValue::parse(&to_json(&self.text))
            .and_then(|doc| read(&doc))
            .or_else(|error| self.error(error.what))
    }

    /// Reads milliseconds, and returns µs.
    pub fn time_us(&self) -> Result<u64> {
        self.with_text(self.text.trim_end_matches("ms").trim_end())
            .read(|doc| doc.millis(0, TIME_US_MAX))
    }

    /// Reads a user's name for a process or an event.
    pub fn name(&self) -> Result<String> {
        let name = self.value();
        match crate::check_name(&name) {
            Ok(()) => Ok(name),
            Err(problem) => self.error(problem),
        }
    }
}

/// Keeps valid JSON and quotes anything else.
pub(crate) fn to_json(text: &str) -> String {
    JsonValue::parse(text).map_or_else(|_| quote(text), |_| text.into())
}

pub fn join(items: impl IntoIterator<Item = impl Borrow<str>>, separator: &str) -> String {
    Vec::from_iter(items).join(separator)
}

/// An example of a command, with a run's names in place of P1, P2 and P3.
pub fn with_names(usage: &str, names: &[String]) -> String {
    let name = |word| names.get(["P1", "P2", "P3"].iter().position(|id| *id == word)?);
    let words = usage
        .split(' ')
        .map(|word| name(word).map_or(word, String::as_str));
    join(words, " ")
}
