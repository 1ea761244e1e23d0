//! Data as JSON, Ruby's `inspect`, Python's `repr` and Node's `console` print it.
//!
//! A node may log what it sends in one notation and what it receives in another, so all become JSON
//! with sorted keys.

use lightcone_base::json::{JsonObject, list, quote};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// Maximum nesting depth, since parsing and dropping are recursive.
const DEPTH_MAX: usize = 64;
/// Stands for data that Node left out, as in `[Array]` or `... 20 more items`.
const OMITTED: &str = "…";

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Literal<'a> {
    /// A number, `true`, `false` or `null`.
    Word(&'a str),
    Text(Cow<'a, str>),
    List(Vec<Literal<'a>>),
    Map(BTreeMap<Cow<'a, str>, Literal<'a>>),
}

impl Literal<'_> {
    pub(super) fn as_text(&self) -> Option<&str> {
        match self {
            Literal::Text(text) => Some(text),
            _ => None,
        }
    }

    pub(super) fn to_json(&self) -> String {
        match self {
            Literal::Word(word) => word.to_string(),
            Literal::Text(text) => quote(text),
            Literal::List(items) => list(items.iter().map(Literal::to_json)),
            Literal::Map(pairs) => {
                let mut object = JsonObject::new();
                for (key, value) in pairs {
                    object.raw(key, &value.to_json());
                }
                object.end()
            }
        }
    }
}

/// Reads literals from the start of a text. They may span lines.
pub(super) struct LiteralReader<'a> {
    pub(super) rest: &'a str,
    /// Whether the printer left out some of the data.
    pub(super) is_abbreviated: bool,
}

impl<'a> LiteralReader<'a> {
    pub(super) fn new(text: &'a str) -> LiteralReader<'a> {
        LiteralReader {
            rest: text,
            is_abbreviated: false,
        }
    }

    /// Skips white space, and `token` if it comes next.
    pub(super) fn eat(&mut self, token: &str) -> bool {
        self.rest = self.rest.trim_ascii_start();
        self.rest
            .strip_prefix(token)
            .map(|rest| self.rest = rest)
            .is_some()
    }

    pub(super) fn word(&mut self) -> Option<&'a str> {
        let text = self.rest.trim_ascii_start();
        let end = text
            .bytes()
            .position(|b| !b.is_ascii_alphanumeric() && !b"_-+.$".contains(&b));
        let (word, rest) = text.split_at(end.unwrap_or(text.len()));
        self.rest = rest;
        (!word.is_empty()).then_some(word)
    }

    pub(super) fn value(&mut self) -> Option<Literal<'a>> {
        self.nested_value(0)
    }

    fn nested_value(&mut self, depth: usize) -> Option<Literal<'a>> {
        self.rest = self.rest.trim_ascii_start();
        if depth > DEPTH_MAX {
            return None;
        }
        match self.rest.as_bytes() {
            [b'{', ..] => self.map(depth),
            [b'[', ..] if self.eat("[Array]") || self.eat("[Object]") => Some(self.omitted()),
            [b'[', ..] => self.list(["[", "]"], depth),
            [b'(', ..] => self.list(["(", ")"], depth),
            [b'.', b'.', b'.', ..] => {
                self.rest = self
                    .rest
                    .trim_start_matches(|c: char| c.is_alphanumeric() || matches!(c, '.' | ' '));
                Some(self.omitted())
            }
            [b'"' | b'\'' | b':', ..] | [b'u', b'\'', ..] => self.name().map(Literal::Text),
            _ => Some(Literal::Word(match self.word()? {
                "nil" | "None" | "undefined" => "null",
                "True" => "true",
                "False" => "false",
                word => word,
            })),
        }
    }

    fn omitted(&mut self) -> Literal<'a> {
        self.is_abbreviated = true;
        Literal::Text(OMITTED.into())
    }

    fn list(&mut self, [open, close]: [&str; 2], depth: usize) -> Option<Literal<'a>> {
        let mut items = Vec::new();
        self.eat(open);
        while !self.eat(close) {
            items.push(self.nested_value(depth + 1)?);
            (self.eat(",") || self.rest.starts_with(close)).then_some(())?;
        }
        Some(Literal::List(items))
    }

    fn map(&mut self, depth: usize) -> Option<Literal<'a>> {
        let mut pairs = BTreeMap::new();
        self.eat("{");
        while !self.eat("}") {
            let key = self.name()?;
            (self.eat("=>") || self.eat(":")).then_some(())?;
            pairs.insert(key, self.nested_value(depth + 1)?);
            (self.eat(",") || self.rest.starts_with('}')).then_some(())?;
        }
        Some(Literal::Map(pairs))
    }

    /// A string, a Ruby symbol or a bare key.
    fn name(&mut self) -> Option<Cow<'a, str>> {
        self.eat(":");
        // Python 2 marks its Unicode strings.
        if self.rest.starts_with("u'") {
            self.eat("u");
        }
        if self.rest.starts_with(['"', '\'']) {
            self.string()
        } else {
            self.word().map(Into::into)
        }
    }

    fn string(&mut self) -> Option<Cow<'a, str>> {
        let bytes = self.rest.as_bytes();
        let mut end = 1;
        while *bytes.get(end).filter(|byte| **byte != b'\n')? != bytes[0] {
            end += if bytes[end] == b'\\' { 2 } else { 1 };
        }
        let (source, rest) = self.rest.split_at(end + 1);
        self.rest = rest;
        let inside = &source[1..end];
        if !inside.contains('\\') {
            return Some(inside.into());
        }
        Some(
            serde_json::from_str(source)
                .unwrap_or_else(|_| unescape(inside))
                .into(),
        )
    }
}

/// Resolves the escapes that all the notations share.
fn unescape(text: &str) -> String {
    let mut chars = text.chars();
    let next = || match chars.next()? {
        '\\' => chars.next().map(|escaped| match escaped {
            'n' => '\n',
            't' => '\t',
            other => other,
        }),
        other => Some(other),
    };
    std::iter::from_fn(next).collect()
}
