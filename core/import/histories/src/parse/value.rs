//! A common value type for EDN and JSON.

use crate::operation::Value;
use lightcone_base::json::{InputError, JsonValue};

/// Maximum nesting depth, since parsing and dropping are recursive.
pub(super) const DEPTH_MAX: usize = 64;

/// The subset of EDN and JSON that histories need.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum RawValue {
    Nil,
    /// A keyword or a symbol, without its colon.
    Keyword(String),
    Text(String),
    /// A number or other opaque value, as source text.
    Literal(String),
    List(Vec<RawValue>),
    Map(Vec<(String, RawValue)>),
}

impl RawValue {
    pub(super) fn str_at(&self, key: &str) -> Option<&str> {
        self.get(key)?.as_str()
    }

    pub(super) fn u64_at(&self, key: &str) -> Option<u64> {
        self.get(key)?.as_u64()
    }

    pub(super) fn from_json(doc: &JsonValue<'_>) -> Result<RawValue, InputError> {
        RawValue::from_json_at(doc, 0)
    }

    /// A value may have any length, because a read of a set returns all its items.
    fn from_json_at(doc: &JsonValue<'_>, depth: usize) -> Result<RawValue, InputError> {
        if depth > DEPTH_MAX {
            let problem = format!("this value is nested more than {DEPTH_MAX} levels deep");
            return Err(InputError::new("$", problem));
        }
        if doc.is_null() {
            return Ok(RawValue::Nil);
        }
        if doc.is_string() {
            return doc.string().map(RawValue::Text);
        }
        if doc.is_object() {
            let mut object = doc.object()?;
            let mut pairs = Vec::new();
            for key in object.keys() {
                let value = object.need(&key)?;
                pairs.push((key, RawValue::from_json_at(&value, depth + 1)?));
            }
            return Ok(RawValue::Map(pairs));
        }
        if doc.is_list() {
            return doc
                .list()?
                .iter()
                .map(|item| RawValue::from_json_at(item, depth + 1))
                .collect::<Result<_, _>>()
                .map(RawValue::List);
        }
        Ok(RawValue::Literal(doc.payload()?.json().into()))
    }

    /// A field of a map.
    pub(super) fn get(&self, key: &str) -> Option<&RawValue> {
        match self {
            RawValue::Map(pairs) => pairs.iter().find(|(k, _)| k == key).map(|(_, value)| value),
            _ => None,
        }
    }

    /// If a map lacks `key`, a key that looks like a misspelling of it.
    pub(super) fn misspelling_of(&self, key: &str) -> Option<&str> {
        let (RawValue::Map(pairs), None) = (self, self.get(key)) else {
            return None;
        };
        pairs
            .iter()
            .map(|(other, _)| other.as_str())
            .find(|other| is_misspelling(other, key))
    }

    /// The text of a keyword or string.
    pub(super) fn as_str(&self) -> Option<&str> {
        match self {
            RawValue::Keyword(word) | RawValue::Text(word) => Some(word),
            _ => None,
        }
    }

    pub(super) fn as_u64(&self) -> Option<u64> {
        match self {
            RawValue::Literal(source) => source.parse().ok(),
            _ => None,
        }
    }

    pub(super) fn as_list(&self) -> Option<&[RawValue]> {
        match self {
            RawValue::List(items) => Some(items),
            _ => None,
        }
    }

    /// A name for a process, a key or a lock.
    pub(super) fn to_name(&self) -> Option<String> {
        match self {
            RawValue::Keyword(text) | RawValue::Text(text) | RawValue::Literal(text) => {
                Some(text.clone())
            }
            RawValue::Nil => None,
            RawValue::List(_) | RawValue::Map(_) => Some(self.canonical_text()),
        }
    }

    /// The value of a register.
    pub(super) fn to_value(&self) -> Value {
        match self {
            RawValue::Nil => Value::Nil,
            RawValue::Text(text) => Value::Text(text.as_str().into()),
            other => Value::Plain(other.canonical_text().into()),
        }
    }

    /// A canonical text form, the same for EDN and JSON.
    pub(super) fn canonical_text(&self) -> String {
        match self {
            RawValue::Nil => "nil".into(),
            RawValue::Keyword(word) => format!(":{word}"),
            RawValue::Text(text) => format!("{text:?}"),
            RawValue::Literal(source) => source.clone(),
            RawValue::List(items) => {
                let items: Vec<String> = items.iter().map(RawValue::canonical_text).collect();
                format!("[{}]", items.join(" "))
            }
            RawValue::Map(pairs) => {
                let mut pairs: Vec<String> = pairs
                    .iter()
                    .map(|(k, v)| format!("{k} {}", v.canonical_text()))
                    .collect();
                pairs.sort();
                format!("{{{}}}", pairs.join(", "))
            }
        }
    }
}

/// The start of a text, for quoting it in a message.
pub(super) fn excerpt(text: &str) -> String {
    lightcone_base::format::shorten(text, 40)
}

/// Whether two different words differ only in case, in one character, or in the order of two
/// adjacent ones.
pub(super) fn is_misspelling(a: &str, b: &str) -> bool {
    let same = |(x, y): &(&u8, &u8)| x.eq_ignore_ascii_case(y);

    // Only the part between the common prefix and the common suffix differs.
    let prefix = a
        .as_bytes()
        .iter()
        .zip(b.as_bytes())
        .take_while(same)
        .count();
    let a_rest = &a.as_bytes()[prefix..];
    let b_rest = &b.as_bytes()[prefix..];
    let suffix = a_rest
        .iter()
        .rev()
        .zip(b_rest.iter().rev())
        .take_while(same)
        .count();
    let a_middle = &a_rest[..a_rest.len() - suffix];
    let b_middle = &b_rest[..b_rest.len() - suffix];

    match (a_middle, b_middle) {
        // As in "Value", "valu" and "velue" for "value".
        ([] | [_], [] | [_]) => a != b,
        // As in "vaule".
        ([p, q], [r, s]) => p == s && q == r,
        _ => false,
    }
}
