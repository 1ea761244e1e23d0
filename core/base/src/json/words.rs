//! JSON for readers who do not know JSON.

use super::Doc;
use crate::words::{quoted, shorten, spaced};

/// Longer values are truncated.
const VALUE_CHARS_MAX: usize = 40;

/// `{"to":"P2","wait_ms":5}` as `to P2, wait 5 ms`. Text that is not JSON stays as it is.
pub fn in_words(json: &str) -> String {
    Doc::parse(json).map_or_else(|_| json.into(), |doc| members(&doc).unwrap_or_else(|| value(&doc)))
}

/// The members of an object or list.
fn members(doc: &Doc<'_>) -> Option<String> {
    let members: Vec<String> = match doc.object() {
        Ok(mut object) => object.keys().iter().filter_map(|key| Some(member(key, &object.take(key)?))).collect(),
        Err(_) => doc.list().ok()?.iter().map(value).collect(),
    };
    Some(members.join(", "))
}

fn member(key: &str, doc: &Doc<'_>) -> String {
    match key.strip_suffix("_ms") {
        Some(key) => format!("{} {} ms", spaced(key), value(doc)),
        None => format!("{} {}", spaced(key), value(doc)),
    }
}

fn value(doc: &Doc<'_>) -> String {
    let short = |text: &str| shorten(text, VALUE_CHARS_MAX);
    let is_word = |text: &str| !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "_-/".contains(c));
    match (doc.string(), members(doc)) {
        (Ok(text), _) if is_word(&text) => short(&text),
        (Ok(text), _) => quoted(&short(&text)),
        (_, Some(members)) if !members.is_empty() => format!("({})", short(&members)),
        (_, None) if !doc.is_null() => short(doc.raw),
        _ => "none".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::in_words;

    #[test]
    fn values_read_as_words() {
        for (json, words) in [
            (r#"{"to":"P2","message":"from P1"}"#, r#"to P2, message "from P1""#),
            (r#"{"lock_type":"shared","for_ms":2.5}"#, "lock type shared, for 2.5 ms"),
            (r#"{"P1":[2,0,0],"lines":[],"vote":null}"#, "P1 (2, 0, 0), lines none, vote none"),
            ("{}", ""),
            ("{oops", "{oops"),
        ] {
            assert_eq!(in_words(json), words);
        }
    }
}
