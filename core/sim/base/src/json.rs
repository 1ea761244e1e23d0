//! Strict reading and canonical writing of JSON.
//!
//! Reading goes through `serde_json`'s raw values, one level at a time: every value knows its path,
//! an unknown or repeated key is an error, numbers are read from their decimal text (no float
//! ever), and a payload keeps its source text. Writing is a thin builder, because a trace must come
//! out byte for byte the same everywhere.

mod comments;
mod humanize;
mod split;
mod write;

pub use comments::strip_comments;
pub use humanize::humanize;
pub use split::split_records;
pub use write::{JsonObject, list, millis_text, pretty, probability_text, quote};

use borsh::BorshSerialize;
use serde::de::{self, Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;
use std::fmt;
use std::sync::Arc;

/// Maximum nesting depth of a payload, kept below the limits of other JSON parsers.
pub const PAYLOAD_DEPTH_MAX: usize = 64;
/// Longest payload in bytes: generous for a teaching tool, small enough to draw and to share.
pub const PAYLOAD_BYTES_MAX: usize = 100_000;

/// What is wrong with an input, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputError {
    /// JSON path of the offending value, such as `$.acts[2].at_ms`.
    pub path: String,
    /// One sentence.
    pub what: String,
}

impl InputError {
    pub fn new(path: impl Into<String>, message: impl Into<String>) -> InputError {
        InputError {
            path: path.into(),
            what: message.into(),
        }
    }
}

impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.what)
    }
}

impl std::error::Error for InputError {}

/// A JSON value as it was written, without the white space between its tokens.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub struct Payload(Arc<str>);

impl Payload {
    /// A payload that is a JSON string.
    pub fn from_text(text: &str) -> Payload {
        Payload(quote(text).into())
    }

    /// Parses a payload. Fails if the text is not JSON, too long or too deeply nested.
    pub fn from_json(text: &str) -> Result<Payload, InputError> {
        JsonValue::parse(text)?.payload()
    }

    pub fn json(&self) -> &str {
        &self.0
    }

    /// The text to display: a string without its quotes, any other value as JSON.
    pub fn display_text(&self) -> String {
        serde_json::from_str::<String>(&self.0).unwrap_or_else(|_| self.0.to_string())
    }
}

/// A JSON value with its path.
#[derive(Clone, Debug)]
pub struct JsonValue<'a> {
    path: String,
    raw: &'a str,
}

struct RawFields<'a>(Vec<(String, &'a RawValue)>);

impl<'de: 'a, 'a> Deserialize<'de> for RawFields<'a> {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        struct V;
        impl<'de> Visitor<'de> for V {
            type Value = RawFields<'de>;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an object")
            }
            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<RawFields<'de>, A::Error> {
                let mut pairs: Vec<(String, &'de RawValue)> = Vec::new();
                while let Some((key, value)) = map.next_entry::<String, &'de RawValue>()? {
                    if pairs.iter().any(|(k, _)| *k == key) {
                        return Err(de::Error::custom(format!(
                            "the key {} appears twice",
                            quote(&key)
                        )));
                    }
                    pairs.push((key, value));
                }
                Ok(RawFields(pairs))
            }
        }
        d.deserialize_map(V)
    }
}

impl<'a> JsonValue<'a> {
    /// Parses a whole text as one JSON value. Errors include the line and column.
    pub fn parse(text: &'a str) -> Result<JsonValue<'a>, InputError> {
        let text = text.strip_prefix('\u{feff}').unwrap_or(text);
        match serde_json::from_str::<&RawValue>(text) {
            Ok(raw) => Ok(JsonValue {
                path: "$".into(),
                raw: raw.get(),
            }),
            Err(e) => Err(InputError::new("$", format!("this is not valid JSON: {e}"))),
        }
    }

    pub fn path(&self) -> &str {
        &self.path
    }

    /// The same value under another path.
    pub fn with_path(self, path: String) -> JsonValue<'a> {
        JsonValue {
            path,
            raw: self.raw,
        }
    }

    pub fn error<T>(&self, message: impl Into<String>) -> Result<T, InputError> {
        Err(InputError::new(self.path.clone(), message))
    }

    fn type_error<T>(&self, expectation: &str) -> Result<T, InputError> {
        let mut found: String = self.raw.chars().take(40).collect();
        if found.len() < self.raw.len() {
            found.push('…');
        }
        self.error(format!("expected {expectation}, found {found}"))
    }

    pub fn is_null(&self) -> bool {
        self.raw == "null"
    }

    pub fn is_string(&self) -> bool {
        self.raw.starts_with('"')
    }

    pub fn is_object(&self) -> bool {
        self.raw.starts_with('{')
    }

    pub fn is_list(&self) -> bool {
        self.raw.starts_with('[')
    }

    /// Reads an object, rejecting duplicate keys.
    pub fn object(&self) -> Result<ObjectReader<'a>, InputError> {
        if !self.is_object() {
            return self.type_error("an object");
        }
        match serde_json::from_str::<RawFields<'a>>(self.raw) {
            Ok(pairs) => {
                let path = self.path.clone();
                let fields = pairs.0.into_iter().map(|(key, raw)| {
                    let doc = JsonValue {
                        path: format!("{path}.{key}"),
                        raw: raw.get(),
                    };
                    Some((key, doc))
                });
                Ok(ObjectReader {
                    fields: fields.collect(),
                    requested_keys: Vec::new(),
                    path,
                })
            }
            Err(e) => self.error(message_without_position(&e)),
        }
    }

    /// Reads an array.
    pub fn list(&self) -> Result<Vec<JsonValue<'a>>, InputError> {
        if !self.is_list() {
            return self.type_error("a list");
        }
        match serde_json::from_str::<Vec<&RawValue>>(self.raw) {
            Ok(items) => {
                let doc = |(i, raw): (usize, &'a RawValue)| JsonValue {
                    path: format!("{}[{i}]", self.path),
                    raw: raw.get(),
                };
                Ok(items.into_iter().enumerate().map(doc).collect())
            }
            Err(e) => self.error(message_without_position(&e)),
        }
    }

    /// Reads a string, rejecting unpaired surrogates.
    pub fn string(&self) -> Result<String, InputError> {
        if !self.is_string() {
            return self.type_error("a string");
        }
        serde_json::from_str(self.raw).or_else(|e| self.error(message_without_position(&e)))
    }

    /// Reads a boolean.
    pub fn bool(&self) -> Result<bool, InputError> {
        match self.raw {
            "true" => Ok(true),
            "false" => Ok(false),
            _ => self.type_error("true or false"),
        }
    }

    /// Reads an integer in `min..=max`.
    pub fn int(&self, min: u64, max: u64) -> Result<u64, InputError> {
        match self.scaled(0) {
            Some(ScaledNumber::Integer(n)) if (i128::from(min)..=i128::from(max)).contains(&n) => {
                Ok(n as u64)
            }
            _ => self.type_error(&format!("a whole number from {min} to {max}")),
        }
    }

    /// Reads milliseconds with at most three decimals and returns µs in `min_us..=max_us`.
    ///
    /// Rounding errors of up to 0.001 µs are tolerated, because programs write
    /// `0.35000000000000003` for 0.35.
    pub fn millis(&self, min_us: u64, max_us: u64) -> Result<u64, InputError> {
        let range = || format!("from {} to {}", millis_text(min_us), millis_text(max_us));
        let scaled = match self.scaled(3) {
            Some(ScaledNumber::Fractional) => self.scaled_with_tolerance(3),
            other => other,
        };
        match scaled {
            Some(ScaledNumber::Integer(n))
                if (i128::from(min_us)..=i128::from(max_us)).contains(&n) =>
            {
                Ok(n as u64)
            }
            Some(ScaledNumber::Fractional) => {
                self.type_error("milliseconds with at most three decimal places")
            }
            Some(_) => self.type_error(&format!("milliseconds {}", range())),
            None => self.type_error(&format!("a number of milliseconds {}", range())),
        }
    }

    /// Reads a probability from 0 to 1, rounded to parts per million.
    pub fn probability(&self) -> Result<u32, InputError> {
        // Decimals after the twelfth cannot affect the rounding.
        const ONE: i128 = 1_000_000_000_000;
        match (self.scaled(12), self.scaled_truncated(12)) {
            (Some(ScaledNumber::Integer(n @ 0..=ONE)), _)
            | (_, Some(ScaledNumber::Integer(n @ 0..ONE))) => {
                Ok(((n + 500_000) / 1_000_000) as u32)
            }
            _ => self.type_error("a probability from 0 to 1"),
        }
    }

    /// Reads any JSON value verbatim. Fails if it is too long or too deeply nested.
    pub fn payload(&self) -> Result<Payload, InputError> {
        let (text, depth) = minify(self.raw);
        if depth > PAYLOAD_DEPTH_MAX {
            return self.error(format!(
                "this value is nested {depth} levels deep; the limit is {PAYLOAD_DEPTH_MAX}"
            ));
        }
        if text.len() > PAYLOAD_BYTES_MAX {
            return self.error(format!(
                "this value is {} bytes long; the limit is {PAYLOAD_BYTES_MAX}",
                text.len()
            ));
        }
        Ok(Payload(text.into()))
    }

    /// The exact value times 10^`places`; `None` if it is not a number.
    fn scaled(&self, places: i64) -> Option<ScaledNumber> {
        let (digits, exponent) = split_decimal(self.raw)?;
        Some(apply_exponent(
            digits,
            exponent.saturating_add(places),
            false,
        ))
    }

    /// The value times 10^`places`, rounded if it is within 0.001 of an integer.
    fn scaled_with_tolerance(&self, places: i64) -> Option<ScaledNumber> {
        const ONE: i128 = 1_000_000_000_000;
        let Some(ScaledNumber::Integer(n)) = self.scaled_truncated(places + 12) else {
            return Some(ScaledNumber::Fractional);
        };
        let nearest = (n + ONE / 2).div_euclid(ONE);
        Some(if (n - nearest * ONE).abs() <= ONE / 1000 {
            ScaledNumber::Integer(nearest)
        } else {
            ScaledNumber::Fractional
        })
    }

    fn scaled_truncated(&self, places: i64) -> Option<ScaledNumber> {
        let (digits, exponent) = split_decimal(self.raw)?;
        Some(apply_exponent(
            digits,
            exponent.saturating_add(places),
            true,
        ))
    }
}

enum ScaledNumber {
    Integer(i128),
    Fractional,
    Overflow,
}

/// Splits a JSON number into its digits (with sign, without needless zeros) and a power of ten.
fn split_decimal(raw: &str) -> Option<(String, i64)> {
    let first = raw.bytes().next()?;
    if !(first == b'-' || first.is_ascii_digit()) {
        return None;
    }
    let (mantissa, exponent) = match raw.split_once(['e', 'E']) {
        Some((m, e)) => (
            m,
            e.parse::<i64>().unwrap_or(if e.starts_with('-') {
                i64::MIN / 4
            } else {
                i64::MAX / 4
            }),
        ),
        None => (raw, 0),
    };
    let (sign, mantissa) = mantissa.split_at(usize::from(first == b'-'));
    let (integer_part, fraction_part) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let mut exponent = exponent.saturating_sub(fraction_part.len() as i64);
    let all_digits = format!("{integer_part}{fraction_part}");
    let digits = all_digits.trim_start_matches('0');
    let trimmed = digits.trim_end_matches('0');
    exponent = exponent.saturating_add((digits.len() - trimmed.len()) as i64);
    if trimmed.is_empty() {
        return Some(("0".into(), 0));
    }
    Some((format!("{sign}{trimmed}"), exponent))
}

fn apply_exponent(digits: String, exponent: i64, truncate: bool) -> ScaledNumber {
    if exponent >= 0 {
        if digits == "0" {
            return ScaledNumber::Integer(0);
        }
        if exponent > 30 || digits.len() as i64 + exponent > 36 {
            return ScaledNumber::Overflow;
        }
        let zeros = "0".repeat(exponent as usize);
        return format!("{digits}{zeros}")
            .parse()
            .map_or(ScaledNumber::Overflow, ScaledNumber::Integer);
    }
    if !truncate {
        return ScaledNumber::Fractional;
    }
    let keep = digits.len() as i64 + exponent;
    if keep <= i64::from(digits.starts_with('-')) {
        return ScaledNumber::Integer(if digits.starts_with('-') { -1 } else { 0 });
    }
    digits[..keep as usize]
        .parse()
        .map_or(ScaledNumber::Overflow, ScaledNumber::Integer)
}

fn message_without_position(e: &serde_json::Error) -> String {
    let text = e.to_string();
    text.split(" at line ").next().unwrap_or(&text).to_string()
}

/// Drops white space between tokens and measures the depth. The text is known to be JSON.
fn minify(raw: &str) -> (String, usize) {
    let mut out = String::with_capacity(raw.len());
    let mut in_string = false;
    let mut escaped = false;
    let mut depth = 0usize;
    let mut max_depth = 0usize;
    for c in raw.chars() {
        if in_string {
            out.push(c);
            in_string = escaped || c != '"';
            escaped = !escaped && c == '\\';
            continue;
        }
        match c {
            ' ' | '\t' | '\n' | '\r' => continue,
            '"' => in_string = true,
            '[' | '{' => {
                depth += 1;
                max_depth = max_depth.max(depth);
            }
            ']' | '}' => depth -= 1,
            _ => {}
        }
        out.push(c);
    }
    (out, max_depth)
}

/// The fields of an object that have not been taken yet.
pub struct ObjectReader<'a> {
    fields: Vec<Option<(String, JsonValue<'a>)>>,
    requested_keys: Vec<String>,
    path: String,
}

impl<'a> ObjectReader<'a> {
    pub fn path(&self) -> &str {
        &self.path
    }

    /// The keys that have not been taken, in order.
    pub fn keys(&self) -> Vec<String> {
        self.fields
            .iter()
            .flatten()
            .map(|(k, _)| k.clone())
            .collect()
    }

    /// Removes and returns an optional field.
    pub fn take(&mut self, key: &str) -> Option<JsonValue<'a>> {
        self.requested_keys.push(key.to_string());
        let slot = self
            .fields
            .iter_mut()
            .find(|f| f.as_ref().is_some_and(|(k, _)| k == key))?;
        slot.take().map(|(_, doc)| doc)
    }

    /// Removes and returns a required field.
    pub fn need(&mut self, key: &str) -> Result<JsonValue<'a>, InputError> {
        self.take(key).ok_or_else(|| {
            InputError::new(self.path.clone(), format!("the key \"{key}\" is missing"))
        })
    }

    /// Fails if any key has not been taken.
    pub fn finish(self) -> Result<(), InputError> {
        match self.fields.into_iter().flatten().next() {
            None => Ok(()),
            Some((_, doc)) => {
                let valid_keys = self.requested_keys.join(", ");
                let hint = if valid_keys.is_empty() {
                    "no keys are allowed here".into()
                } else {
                    format!("valid keys: {valid_keys}")
                };
                doc.error(format!("unknown key ({hint})"))
            }
        }
    }
}
