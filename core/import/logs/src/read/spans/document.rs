//! Finds the spans in a file, whatever lists and envelopes surround them.

use super::span::{Nanos, Span};
use super::{jaeger, otlp, zipkin};
use crate::field_names::{JsonFields, has_json_events};
use crate::read::json::value_text;
use lightcone_base::decode::truncate_to_bytes;
use lightcone_base::format::shorten;
use lightcone_execution::Warning;
use serde_json::value::RawValue;

/// Bytes at the start of a file in which the keys of a span must appear.
const DETECTION_BYTES: usize = 100_000;
/// The keys under which the query APIs of Jaeger and Tempo return traces.
const ENVELOPE_KEYS: [&str; 4] = ["data", "result", "trace", "traces"];
/// No format nests its traces in more lists and envelopes.
const DEPTH_MAX: usize = 6;

/// Whether a text is JSON with spans from OpenTelemetry, Jaeger or Zipkin. The start of a file is
/// enough.
pub fn has_spans(text: &str) -> bool {
    let start = truncate_to_bytes(text, DETECTION_BYTES);
    if !start
        .trim_start_matches(|c: char| c == '[' || c.is_whitespace())
        .starts_with('{')
    {
        return false;
    }
    let has = |key: &str| has_key(start, key);
    let is_otlp = has("resourceSpans")
        || has("resource_spans")
        || has("batches") && otlp::SCOPE_KEYS.into_iter().any(has)
        // The Collector may write logs and metrics to the same file.
        || (has("resourceLogs") || has("resourceMetrics")) && has_key(text, "resourceSpans");
    let is_jaeger = has("spanID") && has("operationName");
    let is_zipkin = has("traceId")
        && has("id")
        && (["localEndpoint", "annotations", "binaryAnnotations"]
            .into_iter()
            .any(has)
            || ["name", "timestamp", "duration"].into_iter().all(has));
    // The events of a log may quote spans.
    (is_otlp || is_jaeger || is_zipkin) && !has_json_events(start)
}

fn has_key(text: &str, key: &str) -> bool {
    text.split(&format!("\"{key}\""))
        .skip(1)
        .any(|rest| rest.trim_start().starts_with(':'))
}

/// The spans of a file, and a warning for each part that cannot be read.
pub(super) fn read_spans(text: &str, first_line: usize) -> (Vec<Span>, Vec<Warning>) {
    let line_starts = std::iter::once(0)
        .chain(text.match_indices('\n').map(|(offset, _)| offset + 1))
        .collect();
    let mut file = SpanFile {
        text,
        first_line,
        line_starts,
        spans: Vec::new(),
        errors: Vec::new(),
    };
    let mut next = Some(0);
    while let Some(line) = next {
        next = file.read_from(line);
    }
    (file.spans, file.errors)
}

/// A file being read.
pub(super) struct SpanFile<'a> {
    text: &'a str,
    first_line: usize,
    line_starts: Vec<usize>,
    spans: Vec<Span>,
    errors: Vec<Warning>,
}

impl<'a> SpanFile<'a> {
    /// Reads values from the line with this index on. After a syntax error, returns the line at
    /// which to continue: a Collector that is stopped leaves half a line, and appends to it later.
    fn read_from(&mut self, line: usize) -> Option<usize> {
        let text = self.text[self.line_starts[line]..].trim_end();
        let mut values = serde_json::Deserializer::from_str(text).into_iter();
        let error = loop {
            match values.next()? {
                Ok(value) => self.visit(value, 0),
                Err(error) => break error,
            }
        };
        let error_line = line + error.line().saturating_sub(1);
        let message = if error.is_eof() {
            "the JSON ends too early; save the whole file again".into()
        } else {
            format!("this is not valid JSON: {error}")
                .replace(&format!(" line {}", error.line()), "")
        };
        self.errors
            .push(Warning::new(self.first_line + error_line, &message));
        // The line after half a line may have been read as a part of it.
        let after_start = self
            .line_starts
            .partition_point(|start| *start <= self.line_starts[line] + values.byte_offset());
        let starts_value =
            |line: &usize| self.text[self.line_starts[*line]..].starts_with(['{', '[']);
        (after_start.max(error_line.saturating_sub(1))..self.line_starts.len()).find(starts_value)
    }

    fn visit(&mut self, value: &'a RawValue, depth: usize) {
        if depth > DEPTH_MAX {
            return;
        }
        let Some(object) = Object::parse(value) else {
            return items(value)
                .into_iter()
                .for_each(|item| self.visit(item, depth + 1));
        };
        if object.get(&otlp::RESOURCE_KEYS).is_some() {
            otlp::read_request(&object, self);
        } else if object.get(&["spans"]).is_some() {
            jaeger::read_trace(&object, self);
        } else if object.get(&["spanID"]).is_some() {
            jaeger::read_lone_span(&object, self);
        } else if let Some(inner) = object.get(&ENVELOPE_KEYS) {
            self.visit(inner, depth + 1);
        } else if object.get(&["traceId", "id", "localEndpoint"]).is_some() {
            self.add(&object, zipkin::read_sides(&object));
        } else if object.get(&["resourceLogs", "resourceMetrics"]).is_none()
            && !object.fields.is_empty()
        {
            self.errors.push(Warning::new(
                self.line_of(value),
                "this object is skipped, because it is not a span",
            ));
        }
    }

    /// Adds the spans that were read from an object, or reports why it is skipped.
    pub(super) fn add(
        &mut self,
        object: &Object<'_>,
        spans: Result<impl IntoIterator<Item = Span>, String>,
    ) {
        // In indented JSON, the first line of a span has only a brace.
        let line = self.line_of(
            object
                .get(&["name", "operationName"])
                .unwrap_or(object.source),
        );
        match spans {
            Ok(spans) => self
                .spans
                .extend(spans.into_iter().map(|span| Span { line, ..span })),
            Err(reason) => self.errors.push(Warning::new(
                line,
                &format!("this span is skipped, because {reason}"),
            )),
        }
    }

    fn line_of(&self, value: &RawValue) -> usize {
        let offset = value.get().as_ptr().addr() - self.text.as_ptr().addr();
        self.first_line + self.line_starts.partition_point(|start| *start <= offset) - 1
    }
}

/// A JSON object whose values are parsed on demand, so that a large file never exists as a tree.
///
/// Its methods take all the spellings of a key. Unknown keys are ignored, as OTLP requires.
pub(super) struct Object<'a> {
    source: &'a RawValue,
    pub(super) fields: JsonFields<'a>,
}

impl<'a> Object<'a> {
    pub(super) fn parse(source: &'a RawValue) -> Option<Object<'a>> {
        Some(Object {
            source,
            fields: serde_json::from_str(source.get()).ok()?,
        })
    }

    pub(super) fn get(&self, keys: &[&str]) -> Option<&'a RawValue> {
        keys.iter()
            .filter_map(|key| self.fields.get(*key).copied())
            .find(|value| value.get() != "null")
    }

    pub(super) fn object(&self, keys: &[&str]) -> Option<Object<'a>> {
        Object::parse(self.get(keys)?)
    }

    /// The objects in a list.
    pub(super) fn objects(&self, keys: &[&str]) -> impl Iterator<Item = Object<'a>> + use<'a> {
        self.get(keys)
            .map(items)
            .unwrap_or_default()
            .into_iter()
            .filter_map(Object::parse)
    }

    /// A value as text, which is empty if there is none.
    pub(super) fn text(&self, keys: &[&str]) -> String {
        self.get(keys).map(value_text).unwrap_or_default()
    }

    /// An id in one spelling: hexadecimal ids may differ in case and leading zeros. Tempo's are
    /// Base64.
    pub(super) fn id(&self, keys: &[&str]) -> Option<String> {
        let mut id = self.text(keys);
        if id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            id.make_ascii_lowercase();
            // Zeros stand for no id. Shorter ones are written by hand, and meant as ids.
            if id.is_empty() || id.len() >= 16 && id.bytes().all(|byte| byte == b'0') {
                return None;
            }
            let width = if id.trim_start_matches('0').len() > 16 {
                32
            } else {
                16
            };
            id = format!("{:0>width$}", id.trim_start_matches('0'));
        }
        Some(id)
    }

    pub(super) fn required_id(&self, keys: &[&str]) -> Result<String, String> {
        self.id(keys)
            .ok_or_else(|| format!("it has no \"{}\"", keys[0]))
    }

    /// A time or duration that is given in multiples of `unit`, as a number or a string.
    pub(super) fn time(&self, keys: &[&str], unit: Nanos) -> Result<Option<Nanos>, String> {
        let Some(text) = self.get(keys).map(value_text) else {
            return Ok(None);
        };
        let error = || {
            format!(
                "its \"{}\" is not a number: {}",
                keys[0],
                shorten(&text, 40)
            )
        };
        parse_decimal(&text, unit).map(Some).ok_or_else(error)
    }
}

/// Multiplies a decimal by `unit`. Tools that hold numbers as floats write times such as `1.7e+18`.
fn parse_decimal(text: &str, unit: Nanos) -> Option<Nanos> {
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let digits = format!("{whole}{fraction}")
        .parse::<Nanos>()
        .ok()?
        .checked_mul(unit)?;
    let shift = exponent
        .parse::<i32>()
        .ok()?
        .checked_sub(i32::try_from(fraction.len()).ok()?)?;
    let scale = Nanos::checked_pow(10, shift.unsigned_abs())?;
    let value = if shift < 0 {
        digits / scale
    } else {
        digits.checked_mul(scale)?
    };
    (value.unsigned_abs() < 1 << 80).then_some(value)
}

fn items(list: &RawValue) -> Vec<&RawValue> {
    serde_json::from_str(list.get()).unwrap_or_default()
}
