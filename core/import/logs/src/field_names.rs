//! What the parts of an event are called, in expressions and in JSON.

use lightcone_base::json::split_records;
use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// The groups of an expression.
pub(super) const HOST: &str = "host";
pub(super) const CLOCK: &str = lightcone_execution::CLOCK_FIELD;
pub(super) const EVENT: &str = "event";
pub(super) const SEND: &str = "send";
pub(super) const RECEIVE: &str = "receive";

/// Synonyms among the keys of a JSON object, by priority. The capitalised ones are those of
/// DistributedClocks/tracing.
pub(super) const HOST_KEYS: [&str; 6] = [
    HOST,
    "node",
    "process",
    "TracerIdentity",
    "node_id",
    "process_id",
];
pub(super) const CLOCK_KEYS: [&str; 8] = [
    CLOCK,
    "vector",
    "vc",
    "VectorClock",
    "vectorClock",
    "vector_clock",
    "vclock",
    "lamport",
];
pub(super) const EVENT_KEYS: [&str; 6] = [EVENT, "label", "text", "msg", "message", "Tag"];

/// The fields of a JSON object.
pub(super) type JsonFields<'a> = BTreeMap<String, &'a RawValue>;

/// Whether a text is a JSON array of objects or starts with a pretty-printed object.
pub(super) fn is_json_document(text: &str) -> bool {
    let text = text.trim_start();
    text.starts_with("{\n")
        || text
            .strip_prefix('[')
            .is_some_and(|rest| rest.trim_start().starts_with('{'))
}

/// Whether the start of a log has a JSON object with a host, a description, and something that
/// orders it.
pub fn has_json_events(text: &str) -> bool {
    if is_json_document(text) {
        return has_event_keys(text);
    }

    let event_count = text.lines().filter(|line| has_event_keys(line)).count();
    if event_count > 0 && text.trim_start().starts_with('{') {
        return true;
    }

    // In a log of another form, a description may quote a message that has the same keys. So most
    // lines with a brace must be events.
    2 * event_count > text.lines().filter(|line| line.contains('{')).count()
}

/// Whether the first JSON object of a text has the keys of an event.
fn has_event_keys(text: &str) -> bool {
    let record = text
        .find('{')
        .and_then(|start| split_records(&text[start..]).next()?.1.ok());
    let Some(Ok(fields)) = record.map(serde_json::from_str::<JsonFields<'_>>) else {
        return false;
    };
    let has_any = |keys: &[&str]| keys.iter().any(|key| fields.contains_key(*key));
    let has_order = has_any(&CLOCK_KEYS) || has_any(&[SEND, RECEIVE, "at_us"]);
    has_any(&HOST_KEYS) && has_any(&EVENT_KEYS) && has_order
}

/// Whether a line is a JSON object with a host and a description, such as a Lightcone record.
pub fn is_json_event(line: &str) -> bool {
    let Ok(fields) = serde_json::from_str::<JsonFields<'_>>(line.trim()) else {
        return false;
    };
    let one_of = |keys: &[&str]| keys.iter().any(|key| fields.contains_key(*key));
    one_of(&HOST_KEYS) && one_of(&EVENT_KEYS)
}
