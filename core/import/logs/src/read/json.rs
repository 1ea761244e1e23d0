//! JSON logs with one object per event, including Lightcone's own traces.

use super::builder::{ExecutionBuilder, RawEvent};
use crate::field_names::{
    CLOCK_KEYS, EVENT_KEYS, HOST_KEYS, JsonFields, RECEIVE, SEND, is_json_document,
};
use lightcone_base::json::split_records;
use lightcone_execution::Warning;
use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// The record kinds in a Lightcone trace that are events. Other records become fields of the
/// preceding event.
const EVENT_RECORD_KINDS: [&str; 4] = ["local", "send", "receive", "timeout"];

/// Splits a record such as `INFO {"host": "A"}` into its prefix and its fields.
fn parse_record(record: &str) -> Result<(&str, JsonFields<'_>), String> {
    let (prefix, object) = record.split_at(record.find('{').unwrap_or(0));
    let fields = serde_json::from_str(object.trim()).map_err(|e| {
        format!("this is not a JSON object: {e}").replace(" at line 1 column", " at column")
    })?;
    Ok((prefix, fields))
}

/// Reads the events of a part of a log that begins in line `first_line`, and reports each prefix
/// that it skips.
pub(super) fn read_events(
    text: &str,
    first_line: usize,
    builder: &mut ExecutionBuilder,
    on_prefix: &mut dyn FnMut(&str),
) {
    // For a Lightcone trace: the last event of each process.
    let mut last_events: BTreeMap<String, usize> = BTreeMap::new();
    let lines = (1..)
        .zip(text.lines())
        .filter(|(_, line)| !line.trim().is_empty())
        .map(|(n, line)| (n, Ok(line)));
    let records = if is_json_document(text) {
        split_records(text)
    } else {
        Box::new(lines)
    };
    for (n, record) in records {
        let line_number = first_line + n - 1;
        let fields = match record.and_then(parse_record) {
            Ok((prefix, fields)) => {
                on_prefix(prefix);
                fields
            }
            Err(message) => {
                builder.errors.push(Warning::new(line_number, &message));
                continue;
            }
        };

        let is_lightcone_record = ["id", "at_us", "kind", "node"]
            .iter()
            .all(|key| fields.contains_key(*key));
        if is_lightcone_record && !accept_or_attach_record(&fields, &last_events, builder) {
            continue;
        }
        if let Err(message) = add_event(&fields, line_number, builder) {
            builder.errors.push(Warning::new(line_number, &message));
        } else if is_lightcone_record {
            last_events.insert(
                value_text(fields["node"]),
                builder.events.len().saturating_sub(1),
            );
        }
    }
}

/// Whether a record is an event. If not, attaches its label to its process's last event.
fn accept_or_attach_record(
    fields: &JsonFields<'_>,
    last_events: &BTreeMap<String, usize>,
    builder: &mut ExecutionBuilder,
) -> bool {
    let kind = value_text(fields["kind"]);
    if EVENT_RECORD_KINDS.contains(&kind.as_str()) {
        return true;
    }
    let before = last_events
        .get(&value_text(fields["node"]))
        .and_then(|n| builder.events.get_mut(*n));
    if let (Some(event), Some(label)) = (before, fields.get("label")) {
        let mut fields = std::mem::take(&mut event.fields).into_vec();
        fields.push((kind, value_text(label)));
        event.fields = fields.into();
    }
    false
}

fn add_event(
    fields: &JsonFields<'_>,
    line: usize,
    builder: &mut ExecutionBuilder,
) -> Result<(), String> {
    let one_of = |keys: &[&'static str]| keys.iter().copied().find(|key| fields.contains_key(*key));
    let required_key = |keys: &[&'static str]| {
        one_of(keys).ok_or_else(|| format!("the key \"{}\" is missing", keys[0]))
    };
    let vector = CLOCK_KEYS.into_iter().find(|key| {
        fields
            .get(*key)
            .is_some_and(|raw| raw.get().contains(['{', '[']))
    });
    // Loggers add the machine as "host", while the clock may count by "node".
    let is_in_clock = |key: &&str| {
        vector
            .zip(fields.get(*key))
            .is_some_and(|(clock, name)| fields[clock].get().contains(name.get()))
    };
    let host = HOST_KEYS
        .into_iter()
        .filter(|key| {
            fields
                .get(*key)
                .is_some_and(|raw| raw.get().starts_with('"'))
        })
        .find(is_in_clock);
    let host = host.unwrap_or(required_key(&HOST_KEYS)?);
    let event = required_key(&EVENT_KEYS)?;
    let clock = vector.or_else(|| one_of(&CLOCK_KEYS));
    let used = [Some(host), Some(event), clock, Some(SEND), Some(RECEIVE)];
    let others = fields
        .iter()
        .filter(|(key, _)| !used.contains(&Some(key.as_str())));
    let text = |key: &str| fields.get(key).map(|raw| value_text(raw));
    let clock = clock.and_then(text);
    let send = text(SEND);
    let receive = text(RECEIVE);
    builder.add_event(RawEvent {
        line,
        host: &value_text(fields[host]),
        clock: clock.as_deref(),
        send: send.as_deref(),
        receive: receive.as_deref(),
        text: value_text(fields[event]),
        fields: others
            .map(|(key, raw)| (key.clone(), value_text(raw)))
            .collect(),
    });
    Ok(())
}

/// A string without its quotes, or any other value as JSON.
pub(super) fn value_text(raw: &RawValue) -> String {
    serde_json::from_str(raw.get()).unwrap_or_else(|_| raw.get().to_string())
}
