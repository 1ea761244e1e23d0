//! JSON, as lines or as an array: our own records, and those with the keys of Jepsen's maps.

use super::jepsen::{JepsenEvent, build_history};
use super::value::RawValue;
use super::{LineError, lightcone};
use crate::model::Model;
use crate::operation::History;
use lightcone_base::json::{JsonValue, split_records};

/// Reads a history in JSON.
pub(super) fn parse(text: &str, model: Model) -> Result<History, LineError> {
    let objects = || {
        split_records(text).map(|(line, record)| match record.and_then(parse_object) {
            Ok(value) => Ok((line, value)),
            Err(message) => Err(LineError::new(line, message)),
        })
    };
    // Only our own records number their operations.
    if text.contains("\"operation\"")
        && objects()
            .flatten()
            .any(|(_, value)| value.get("operation").is_some())
    {
        return lightcone::parse(&objects().collect::<Result<Vec<_>, _>>()?, model);
    }
    build_history(
        objects()
            .map(|object| object.and_then(|(line, value)| JepsenEvent::from_map(&value, line))),
        model,
    )
}

fn parse_object(record: &str) -> Result<RawValue, String> {
    match JsonValue::parse(record).and_then(|doc| RawValue::from_json(&doc)) {
        Ok(value @ RawValue::Map(_)) => Ok(value),
        Ok(_) => Err("expected a JSON object".into()),
        // The parser counts lines from the start of the record.
        Err(e) => Err(e.to_string().replace(" at line 1 column", " at column")),
    }
}
