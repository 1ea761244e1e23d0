//! The labels and `data` of a program's messages and events.

use crate::description::Description;
use crate::spec::intern;
use lightcone_base::format::shorten;
use lightcone_base::json::{JsonObject, JsonValue};
use lightcone_base::random::mix_in;
use lightcone_trace::frame::Band;

const LABEL_CHARS_MAX: usize = 40;
const BAND_CHARS_MAX: usize = 24;
pub(crate) const VALUE_CHARS_MAX: usize = 160;
/// The grey of the palette. The tones before it are colours.
const NEUTRAL_TONE: u8 = 6;

/// The keys and JSON values of a JSON object.
pub(crate) fn json_entries(json: &str) -> Vec<(String, String)> {
    let Ok(mut object) = JsonValue::parse(json).and_then(|doc| doc.object()) else {
        return Vec::new();
    };
    let keys = object.keys().into_iter();
    keys.filter_map(|key| {
        Some((
            key.clone(),
            object.take(&key)?.payload().ok()?.json().into(),
        ))
    })
    .collect()
}

/// The start of a JSON value as Python would print it, without quotes.
pub(crate) fn format_value(mut json: &str) -> String {
    const SPELLINGS: [(&str, &str); 5] = [
        ("null", "None"),
        ("true", "True"),
        ("false", "False"),
        (",", ", "),
        (":", ": "),
    ];
    let mut text = String::new();
    while let Some(first) = json
        .chars()
        .next()
        .filter(|_| text.len() < 4 * LABEL_CHARS_MAX)
    {
        let mut strings = serde_json::Deserializer::from_str(json).into_iter::<String>();
        let length = if first == '"'
            && let Some(Ok(string)) = strings.next()
        {
            text += &string;
            strings.byte_offset()
        } else {
            let character = &json[..first.len_utf8()];
            let (from, to) = SPELLINGS
                .into_iter()
                .find(|(from, _)| json.starts_with(from))
                .unwrap_or((character, character));
            text += to;
            from.len()
        };
        json = &json[length..];
    }
    shorten(&text, LABEL_CHARS_MAX)
}

/// anysystem allows empty names.
pub(crate) fn visible_name(name: &str) -> &str {
    if name.is_empty() { "\"\"" } else { name }
}

/// A message, timer or request with its values, such as `vote(3, P1)`.
pub(crate) fn format_call(name: &str, fields: &[(String, String)]) -> String {
    let name = visible_name(name);
    let values: Vec<String> = fields.iter().map(|(_, json)| format_value(json)).collect();
    if values.is_empty() {
        name.into()
    } else {
        format!("{name}({})", shorten(&values.join(", "), LABEL_CHARS_MAX))
    }
}

/// Like [`format_call`], with the names of the fields: `vote(term=3, by=P1)`.
pub(crate) fn format_call_with_names(name: &str, fields: &[(String, String)]) -> String {
    let name = visible_name(name);
    let values: Vec<String> = fields
        .iter()
        .map(|(field, json)| format!("{field}={}", format_value(json)))
        .collect();
    if values.is_empty() {
        name.into()
    } else {
        format!("{name}({})", shorten(&values.join(", "), VALUE_CHARS_MAX))
    }
}

/// The band for a value of `self.state`. The first state in the source is grey.
pub(crate) fn state_band(description: &Description, json: &str) -> Option<Band> {
    Some(format_value(json))
        .filter(|label| json != "null" && !label.is_empty())
        .map(|label| band(description, &label))
}

pub(crate) fn band(description: &Description, label: &str) -> Band {
    let hash = || {
        label
            .bytes()
            .fold(0, |hash, byte| mix_in(hash, byte.into()))
    };
    let tone = match description.states.iter().position(|state| state == label) {
        Some(0) => NEUTRAL_TONE,
        index => {
            (index.map_or_else(hash, |index| index as u64 - 1) % u64::from(NEUTRAL_TONE)) as u8
        }
    };
    Band {
        word: intern(&shorten(label, BAND_CHARS_MAX)),
        tone,
        ..Band::default()
    }
}

/// Writes a delivery or a reply, and returns its label.
pub(crate) fn describe_output(
    description: &Description,
    json: &str,
    data: &mut JsonObject,
) -> String {
    data.raw("value", json);
    // These are the fields that the history checker reads.
    match description.history.as_deref() {
        Some("lock") => data.raw("result", json),
        Some("queue") if json == "null" => data.bool("empty", true),
        Some("queue") => data
            .raw("message_id", json)
            .raw("message", json)
            .bool("ok", true),
        _ => data,
    };
    match &description
        .anysystem
        .as_ref()
        .map(|_| json_entries(json))
        .unwrap_or_default()[..]
    {
        [(_, kind), (_, fields)] if fields.starts_with('{') => {
            format_call(&format_value(kind), &json_entries(fields))
        }
        [(_, kind), data] => format_call(&format_value(kind), std::slice::from_ref(data)),
        _ => format_value(json),
    }
}
