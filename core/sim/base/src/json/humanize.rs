//! JSON for readers who do not know JSON.

use super::JsonValue;
use crate::format::{identifier_to_words, quoted, shorten};

/// Longer values are truncated.
const VALUE_CHARS_MAX: usize = 40;

/// `{"to":"P2","wait_ms":5}` as `to P2, wait 5 ms`. Text that is not JSON stays as it is.
pub fn humanize(json: &str) -> String {
    JsonValue::parse(json).map_or_else(
        |_| json.into(),
        |doc| format_members(&doc).unwrap_or_else(|| format_value(&doc)),
    )
}

/// The members of an object or list.
fn format_members(doc: &JsonValue<'_>) -> Option<String> {
    let members: Vec<String> = match doc.object() {
        Ok(mut object) => object
            .keys()
            .iter()
            .filter_map(|key| Some(format_member(key, &object.take(key)?)))
            .collect(),
        Err(_) => doc.list().ok()?.iter().map(format_value).collect(),
    };
    Some(members.join(", "))
}

fn format_member(key: &str, doc: &JsonValue<'_>) -> String {
    match key.strip_suffix("_ms") {
        Some(key) => format!("{} {} ms", identifier_to_words(key), format_value(doc)),
        None => format!("{} {}", identifier_to_words(key), format_value(doc)),
    }
}

fn format_value(doc: &JsonValue<'_>) -> String {
    let truncate = |text: &str| shorten(text, VALUE_CHARS_MAX);
    let is_word = |text: &str| {
        !text.is_empty()
            && text
                .chars()
                .all(|c| c.is_alphanumeric() || "_-/".contains(c))
    };
    match (doc.string(), format_members(doc)) {
        (Ok(text), _) if is_word(&text) => truncate(&text),
        (Ok(text), _) => quoted(&truncate(&text)),
        (_, Some(members)) if !members.is_empty() => format!("({})", truncate(&members)),
        (_, None) if !doc.is_null() => truncate(doc.raw),
        _ => "none".into(),
    }
}
