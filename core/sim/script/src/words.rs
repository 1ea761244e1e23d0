//! Splits a line into words, and keeps their places for error messages and edits.

use crate::{Result, ScriptError};
use lightcone_base::format::shorten;
use lightcone_base::json::{InputError, JsonValue, quote};
use lightcone_spec::TIME_US_MAX;
use std::ops::Range;

const CURLY_QUOTES: [char; 3] = ['“', '”', '„'];
/// Arguments whose value is a list with commas.
const LIST_KEYS: [&str; 1] = ["nodes"];
const CITED_CHARS_MAX: usize = 40;

/// A part of one line.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fragment<'a> {
    pub(crate) text: &'a str,
    pub(crate) line: usize,
    pub(crate) column: usize,
    /// In bytes from the start of the script.
    pub(crate) offset: usize,
}

/// `value` or `key=value`. A value in quotes or brackets may contain spaces.
#[derive(Clone, Debug)]
pub(crate) struct Word {
    pub(crate) key: Option<String>,
    /// With its quotes, which are straight.
    pub(crate) text: String,
    pub(crate) line: usize,
    pub(crate) column: usize,
    /// In bytes from the start of the script.
    pub(crate) span: Range<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Commas {
    /// Commas and semicolons are words of their own.
    Separate,
    AreText,
}

impl<'a> Fragment<'a> {
    pub(crate) fn of(text: &'a str) -> Fragment<'a> {
        Fragment {
            text,
            line: 1,
            column: 1,
            offset: 0,
        }
    }

    /// What follows the first `len` bytes and any spaces.
    pub(crate) fn skip(self, len: usize) -> Fragment<'a> {
        let text = self.text[len..].trim_start();
        let skipped = &self.text[..self.text.len() - text.len()];
        Fragment {
            text,
            line: self.line,
            column: self.column + skipped.chars().count(),
            offset: self.offset + skipped.len(),
        }
    }

    pub(crate) fn span(self) -> Range<usize> {
        self.offset..self.offset + self.text.len()
    }

    pub(crate) fn error<T>(self, message: impl Into<String>) -> Result<T> {
        Err(ScriptError {
            line: self.line,
            column: self.column,
            message: message.into(),
            command: None,
        })
    }

    /// The whole fragment as one word.
    pub(crate) fn to_word(self) -> Word {
        Word {
            key: None,
            text: self.text.into(),
            line: self.line,
            column: self.column,
            span: self.span(),
        }
    }

    /// The text before the first space, and the rest.
    pub(crate) fn split_first(self) -> (&'a str, Fragment<'a>) {
        let first = self
            .text
            .split(char::is_whitespace)
            .next()
            .unwrap_or_default();
        (first, self.skip(first.len()))
    }

    /// Splits `LABEL: REST`, where the label is one word.
    pub(crate) fn split_label(self) -> Option<(Word, Fragment<'a>)> {
        let (len, text) = if self.text.starts_with(is_opening_quote) {
            self.delimited_value().ok()?
        } else {
            let len = self
                .text
                .find(|c: char| c.is_whitespace() || ":{[".contains(c))
                .filter(|len| *len > 0)?;
            (len, self.text[..len].into())
        };
        let colon = Some(self.skip(len)).filter(|rest| rest.text.starts_with(':'))?;
        Some((
            Fragment {
                text: &self.text[..len],
                ..self
            }
            .to_word()
            .with_text(text),
            colon.skip(1),
        ))
    }

    pub(crate) fn words(self, commas: Commas) -> Result<Vec<Word>> {
        let (mut words, mut rest) = (Vec::new(), self.skip(0));
        while !rest.text.is_empty() {
            let key = leading_key(rest.text);
            let key_len = key.map_or(0, |key| key.len() + 1);
            let value = Fragment {
                text: &rest.text[key_len..],
                column: rest.column + key_len,
                ..rest
            };
            let (len, text) = if value
                .text
                .starts_with(|c| is_opening_quote(c) || "{[".contains(c))
            {
                value.delimited_value()?
            } else {
                let len = bare_len(value.text, key, commas);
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
    fn delimited_value(self) -> Result<(usize, String)> {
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
        let Some(len) = lightcone_scenario::console::delimited_len(self.text) else {
            return self.error(format!(
                "this {} is not closed",
                if self.text.starts_with('"') {
                    "quote"
                } else {
                    "bracket"
                }
            ));
        };
        let (exact, straightened) = (
            &self.text[..len],
            self.text[..len].replace(CURLY_QUOTES, "\""),
        );
        match JsonValue::parse(exact) {
            Ok(_) => Ok((len, exact.into())),
            Err(_) if JsonValue::parse(&straightened).is_ok() => Ok((len, straightened)),
            // The parser's own position is relative to the value.
            Err(error) => self.error(error.what.split(" at line ").next().unwrap_or_default()),
        }
    }
}

fn is_opening_quote(c: char) -> bool {
    c == '"' || c == '‘' || CURLY_QUOTES.contains(&c)
}

pub(crate) fn leading_key(text: &str) -> Option<&str> {
    let len = text.find(|c: char| !c.is_ascii_alphanumeric() && !"_-.".contains(c))?;
    let is_key =
        text.starts_with(|c: char| c.is_ascii_alphabetic()) && text[len..].starts_with('=');
    is_key
        .then(|| &text[..len])
        .filter(|key| !key.contains('.') || key.starts_with("network."))
}

fn bare_len(text: &str, key: Option<&str>, commas: Commas) -> usize {
    let is_list = key.is_some_and(|key| LIST_KEYS.contains(&key));
    let separates = |c: char| commas == Commas::Separate && (c == ';' || (c == ',' && !is_list));
    let len = text
        .find(|c: char| c.is_whitespace() || separates(c))
        .unwrap_or(text.len());
    match key {
        Some(_) if is_list => text[..len].trim_end_matches(',').len(),
        Some(_) => len,
        None => len.max(1),
    }
}

/// The keyword that a word stands for. Unless it is exact, its case and a final s make no
/// difference.
pub(crate) fn find_keyword<'k>(
    word: &str,
    keywords: impl IntoIterator<Item = &'k str> + Clone,
) -> Option<&'k str> {
    let lower = word.to_lowercase();
    let forms = [
        Some(word),
        Some(&lower),
        lower.strip_suffix('s'),
        lower.strip_suffix("es"),
    ];
    forms.into_iter().flatten().find_map(|form| {
        keywords
            .clone()
            .into_iter()
            .find(|keyword| *keyword == form)
    })
}

/// A user's text in an error message.
pub(crate) fn cite(text: &str) -> String {
    quote(&shorten(text, CITED_CHARS_MAX))
}

impl Word {
    pub(crate) fn is_quoted(&self) -> bool {
        self.text.starts_with('"')
    }

    /// The value without its quotes.
    pub(crate) fn value(&self) -> String {
        let unquoted = self.is_quoted().then(|| {
            JsonValue::parse(&self.text)
                .and_then(|doc| doc.string())
                .ok()
        });
        unquoted.flatten().unwrap_or_else(|| self.text.clone())
    }

    /// Like [`Word::value`], where `a=b` is just a text.
    pub(crate) fn whole_value(&self) -> String {
        self.key
            .as_ref()
            .map_or_else(|| self.value(), |key| format!("{key}={}", self.value()))
    }

    pub(crate) fn to_source(&self) -> String {
        self.key
            .as_ref()
            .map_or_else(|| self.text.clone(), |key| format!("{key}={}", self.text))
    }

    pub(crate) fn is(&self, keyword: &str) -> bool {
        self.key.is_none() && self.text.eq_ignore_ascii_case(keyword)
    }

    pub(crate) fn is_comma(&self) -> bool {
        self.is(",") || self.is(";")
    }

    /// Another word in the same place.
    pub(crate) fn with_text(&self, text: impl Into<String>) -> Word {
        Word {
            key: None,
            text: text.into(),
            span: self.span.clone(),
            ..*self
        }
    }

    pub(crate) fn error<T>(&self, message: impl Into<String>) -> Result<T> {
        Err(ScriptError {
            line: self.line,
            column: self.column,
            message: message.into(),
            command: None,
        })
    }

    /// Reads the word as JSON, or as a string if it is none.
    pub(crate) fn read<T>(
        &self,
        read: impl FnOnce(&JsonValue<'_>) -> std::result::Result<T, InputError>,
    ) -> Result<T> {
        let quoted = quote(&self.text);
        let doc = JsonValue::parse(&self.text).or_else(|_| JsonValue::parse(&quoted));
        doc.and_then(|doc| read(&doc))
            .or_else(|error| self.error(error.what))
    }

    /// Reads milliseconds, and returns µs.
    pub(crate) fn time_us(&self) -> Result<u64> {
        self.with_text(self.text.trim_end_matches("ms").trim_end())
            .read(|doc| doc.millis(0, TIME_US_MAX))
    }

    /// Reads a user's name for a process or an event.
    pub(crate) fn name(&self) -> Result<String> {
        let name = self.value();
        lightcone_scenario::check_name(&name)
            .map_or_else(|problem| self.error(problem), |()| Ok(name))
    }
}

pub(crate) fn join_words(words: &[Word]) -> String {
    words
        .iter()
        .map(Word::to_source)
        .collect::<Vec<_>>()
        .join(" ")
}

/// The bytes from the first word to the last.
pub(crate) fn span_of(words: &[Word]) -> Range<usize> {
    words.first().map_or(0, |first| first.span.start)..words.last().map_or(0, |last| last.span.end)
}
