//! Histories in EDN: a sequence or vector of maps.

mod preprocess;

use self::preprocess::{NUMBER_TAG, preprocess};
use super::LineError;
use super::jepsen::{JepsenEvent, build_history};
use super::value::{RawValue, excerpt};
use crate::model::Model;
use crate::operation::History;
use clojure_reader::edn::{self, Edn};
use clojure_reader::error::Code;

/// Reads a history in EDN.
pub(super) fn parse(text: &str, model: Model) -> Result<History, LineError> {
    let text = &preprocess(text)?;
    let mut reader = EdnReader {
        rest: text,
        line: 1,
    };
    reader.skip_whitespace();
    let closing = match reader.rest.chars().next() {
        Some('[') => Some(']'),
        Some('(') => Some(')'),
        _ => None,
    };
    if closing.is_some() {
        reader.advance(1);
    }
    build_history(
        std::iter::from_fn(|| reader.next_event(closing).transpose()),
        model,
    )
}

/// The first value in a line of another format.
pub(super) fn parse_first_value(text: &str, line: usize) -> Result<RawValue, LineError> {
    let text = &preprocess(text).map_err(|e| LineError::new(line, e.what))?;
    EdnReader { rest: text, line }.next_value()
}

struct EdnReader<'a> {
    rest: &'a str,
    line: usize,
}

impl EdnReader<'_> {
    fn advance(&mut self, bytes: usize) {
        self.line += self.rest[..bytes].matches('\n').count();
        self.rest = &self.rest[bytes..];
    }

    /// Skips white space, commas and comments.
    fn skip_whitespace(&mut self) {
        loop {
            let rest = self.rest;
            let blank = rest.len()
                - rest
                    .trim_start_matches(|c: char| c.is_whitespace() || c == ',')
                    .len();
            self.advance(blank);
            if !self.rest.starts_with(';') {
                return;
            }
            let comment = self.rest.find('\n').unwrap_or(self.rest.len());
            self.advance(comment);
        }
    }

    /// The next event of a history that ends with `closing`.
    fn next_event(&mut self, closing: Option<char>) -> Result<Option<JepsenEvent>, LineError> {
        self.skip_whitespace();
        let line = self.line;
        match (self.rest.chars().next(), closing) {
            (None, None) => Ok(None),
            (None, Some(end)) => Err(LineError::new(
                line,
                format!("the vector is missing its closing {end}"),
            )),
            (next, _) if next == closing => {
                self.advance(1);
                self.skip_whitespace();
                if self.rest.is_empty() {
                    Ok(None)
                } else {
                    Err(LineError::new(
                        self.line,
                        "unexpected text after the end of the vector",
                    ))
                }
            }
            _ => match self.next_value()? {
                map @ RawValue::Map(_) => JepsenEvent::from_map(&map, line).map(Some),
                other => Err(LineError::new(
                    line,
                    format!("expected a map, found {}", excerpt(&other.canonical_text())),
                )),
            },
        }
    }

    fn next_value(&mut self) -> Result<RawValue, LineError> {
        let rest = self.rest;
        match edn::read(rest) {
            Ok((value, after)) => {
                self.advance(rest.len() - after.len());
                Ok(convert_value(&value))
            }
            Err(e) => {
                let line = self.line + e.line.unwrap_or(1).max(1) - 1;
                Err(LineError::new(
                    line,
                    format!("this is not valid EDN: {}", describe_error(&e.code)),
                ))
            }
        }
    }
}

fn describe_error(code: &Code) -> String {
    match code {
        Code::HashMapDuplicateKey => "duplicate key in a map".into(),
        Code::SetDuplicateKey => "duplicate value in a set".into(),
        Code::InvalidChar => "invalid character".into(),
        Code::InvalidEscape => "invalid escape sequence in a string".into(),
        Code::InvalidKeyword => "invalid keyword".into(),
        Code::InvalidNumber | Code::InvalidRadix(_) => "invalid number".into(),
        Code::InvalidTag => "invalid tag".into(),
        Code::UnexpectedEOF => "the text ends in the middle of a value".into(),
        Code::UnmatchedDelimiter(c) => format!("unmatched {c}, or an unclosed bracket before it"),
        _ => "syntax error".into(),
    }
}

fn convert_value(value: &Edn<'_>) -> RawValue {
    match value {
        Edn::Nil => RawValue::Nil,
        // What Python, Java and SQL print for an empty read.
        Edn::Symbol(word) if matches!(&**word, "None" | "null" | "NULL") => RawValue::Nil,
        Edn::Key(word) | Edn::Symbol(word) => RawValue::Keyword(word.to_string()),
        Edn::Str(text) => RawValue::Text(text.to_string()),
        Edn::Vector(items) | Edn::List(items) => {
            RawValue::List(items.iter().map(convert_value).collect())
        }
        Edn::Set(items) => RawValue::List(items.iter().map(convert_value).collect()),
        Edn::Map(pairs) => {
            let name = |key: &Edn<'_>| convert_value(key).to_name().unwrap_or_else(|| "nil".into());
            RawValue::Map(
                pairs
                    .iter()
                    .map(|(key, value)| (name(key), convert_value(value)))
                    .collect(),
            )
        }
        Edn::Tagged(tag, inner) if *tag == NUMBER_TAG => {
            RawValue::Literal(convert_value(inner).to_name().unwrap_or_default())
        }
        // Treat a tagged record, such as Jepsen's `Op`, as a plain map.
        Edn::Tagged(_, inner) => convert_value(inner),
        other => RawValue::Literal(other.to_string()),
    }
}
