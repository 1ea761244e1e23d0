//! Splits a console line into words.

use crate::http::column;
use lightcone_base::json::{InputError, JsonValue};

/// A word of a line: `value` or `key=value`. A value in quotes or brackets may have spaces in it.
#[derive(Clone, Debug)]
pub(super) struct Token<'a> {
    pub(super) key: Option<&'a str>,
    /// The value as typed, including any quotes.
    pub(super) text: &'a str,
    /// In bytes from the start of the line, like `value_offset` and `end`.
    pub(super) offset: usize,
    pub(super) value_offset: usize,
    pub(super) end: usize,
}

pub(super) fn tokenize(line: &str) -> Result<Vec<Token<'_>>, InputError> {
    let mut tokens = Vec::new();
    let mut offset = 0;
    loop {
        let rest = &line[offset..];
        offset += rest.len() - rest.trim_start().len();
        let rest = &line[offset..];
        if rest.is_empty() {
            return Ok(tokens);
        }
        let key = leading_key(rest);
        let value_offset = offset + key.map_or(0, |key| key.len() + 1);
        let text = scan_value(line, value_offset)?;
        let end = value_offset + text.len();
        tokens.push(Token {
            key,
            text,
            offset,
            value_offset,
            end,
        });
        offset = end;
    }
}

/// The key of `key=value`.
fn leading_key(text: &str) -> Option<&str> {
    let (key, _) = text.split_once('=')?;
    let is_key_char = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
    (key.starts_with(|c: char| c.is_ascii_alphabetic()) && key.chars().all(is_key_char))
        .then_some(key)
}

/// The value at `offset`: up to the next space, or to the closing quote or bracket.
fn scan_value(line: &str, offset: usize) -> Result<&str, InputError> {
    let text = &line[offset..];
    let error = |at: usize, problem: String| {
        Err(InputError::new(
            format!("column {}", column(line, at)),
            problem,
        ))
    };
    if !text.starts_with(['"', '{', '[']) {
        return Ok(&text[..text.find(char::is_whitespace).unwrap_or(text.len())]);
    }
    let Some(len) = delimited_len(text) else {
        let problem = if text.starts_with('"') {
            "this quote"
        } else {
            "this bracket"
        };
        return error(offset, format!("{problem} is not closed"));
    };
    if text[len..].starts_with(|c: char| !c.is_whitespace()) {
        return error(offset + len, "expected a space".into());
    }
    match JsonValue::parse(&text[..len]) {
        Ok(_) => Ok(&text[..len]),
        // Drop the parser's position, which is relative to the value.
        Err(e) => error(
            offset,
            e.what
                .split(" at line ")
                .next()
                .unwrap_or_default()
                .to_string(),
        ),
    }
}

/// Length of the quoted or bracketed value at the start of `text`; `None` if it is not closed.
pub fn delimited_len(text: &str) -> Option<usize> {
    let (mut depth, mut in_string, mut escaped) = (0usize, false, false);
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
