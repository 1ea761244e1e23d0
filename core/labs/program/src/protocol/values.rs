//! Turns a program's values into the labels and bands that its handlers record.

use super::setup::Settings;
use crate::description::Description;
use crate::interpreter::memory::{Memory, StoredProcess};
use crate::spec::intern;
use lightcone_base::format::shorten;
use lightcone_base::json::JsonValue;
use lightcone_base::random::mix_in;
use lightcone_protocol::{DynamicRole, Interrupt};
use lightcone_python_rpc::{Call, Failure};
use lightcone_trace::debugger::Variable;
use lightcone_trace::frame::Band;
use serde::de::DeserializeOwned;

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

    // Read one string or symbol at a time: `{"a":[true,null]}` becomes `{a: [True, None]}`. Stop
    // once the text is long enough for a label, at up to 4 bytes per character.
    let mut text = String::new();
    while let Some(first) = json.chars().next()
        && text.len() < 4 * LABEL_CHARS_MAX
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

/// Shows an empty name, which anysystem allows, as `""`.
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
    let label = format_value(json);
    if json == "null" || label.is_empty() {
        return None;
    }
    Some(band(description, &label))
}

pub(crate) fn band(description: &Description, label: &str) -> Band {
    // The listed states take the colours in turn. Any other label gets one from its hash.
    let colour = |n: u64| (n % u64::from(NEUTRAL_TONE)) as u8;
    let tone = match description.states.iter().position(|state| state == label) {
        Some(0) => NEUTRAL_TONE,
        Some(index) => colour(index as u64 - 1),
        None => colour(
            label
                .bytes()
                .fold(0, |hash, byte| mix_in(hash, byte.into())),
        ),
    };
    Band {
        word: intern(&shorten(label, BAND_CHARS_MAX)),
        tone,
        ..Band::default()
    }
}

/// Calls the program and parses its answer. These calls are for display, so one that is stopped
/// must not interrupt the run.
pub(crate) fn ask<T: DeserializeOwned>(
    settings: &Settings,
    call: &Call,
    memory: &Memory,
) -> Result<T, Failure> {
    let json: String = settings
        .lab
        .source
        .call(call, &[memory], &Interrupt::default())?;
    serde_json::from_str(&json).map_err(|_| Failure {
        line: 1,
        error: "the values are too large to show".into(),
    })
}

pub(crate) fn saved_variables(settings: &Settings, process: StoredProcess<'_>) -> Vec<Variable> {
    ask(
        settings,
        &Call::Variables(process.reference()),
        process.memory,
    )
    .unwrap_or_else(|Failure { line, error }| {
        vec![Variable {
            name: format!("line {line}"),
            detail: error.clone(),
            text: error,
            items: None,
        }]
    })
}

/// The band that shows a variable.
pub(crate) fn variable_band(settings: &Settings, name: &str, memory: &Memory) -> Option<Band> {
    let variables = saved_variables(
        settings,
        StoredProcess {
            is_up: true,
            memory,
        },
    );
    let variable = variables
        .into_iter()
        .find(|variable| variable.name == name)?;
    Some(band(settings.lab.description, &variable.text))
}

/// The role that a value of `self.state` names. `holding` names none: multicast protocols use it
/// for held-back messages.
pub(crate) fn role_of_state(json: &str) -> Option<DynamicRole> {
    match format_value(json).to_lowercase().as_str() {
        "leader" | "coordinator" | "primary" => Some(DynamicRole::Leader),
        "holder" | "held" => Some(DynamicRole::Holder),
        _ => None,
    }
}
