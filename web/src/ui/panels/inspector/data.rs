//! An event's `data` in words, with the JSON one click away.

use crate::ui::controls::definition;
use lightcone_base::format::shorten;
use lightcone_base::json::{JsonValue, millis_text, pretty};
use lightcone_spec::LabSpec;
use yew::prelude::*;

/// Longer or more deeply nested values are cut off. The JSON has them in full.
const CHARS_MAX: usize = 200;
const DEPTH_MAX: usize = 4;

pub(super) fn render_details(spec: &LabSpec, json: &str) -> Html {
    let fields = JsonValue::parse(json)
        .map(|doc| format_fields(&doc, 0))
        .unwrap_or_default();
    if fields.is_empty() {
        return html! {};
    }
    let row = |(name, value): &(String, String)| {
        definition(
            spec.plain_name(&name.replace(' ', "_")),
            shorten(value, CHARS_MAX),
        )
    };
    html! {
        <>
            <details class="data state" open=true>
                <summary>{ "Data" }</summary>
                <dl>{ for fields.iter().map(row) }</dl>
            </details>
            <details class="data">
                <summary>{ "JSON" }</summary>
                <pre tabindex="0">{ pretty(json) }</pre>
            </details>
        </>
    }
}

fn format_fields(doc: &JsonValue<'_>, depth: usize) -> Vec<(String, String)> {
    let Ok(mut object) = doc.object() else {
        return Vec::new();
    };
    let keys = object.keys();
    let field = |key: String| {
        let value = object.take(&key)?;
        Some(match (key.strip_suffix("_us"), value.int(0, u64::MAX)) {
            // Nested keys may be the user's own.
            _ if depth > 0 => (key, format_value(&value, depth)),
            (Some(name), Ok(us)) => (name.replace('_', " "), format!("{} ms", millis_text(us))),
            _ => (key.replace('_', " "), format_value(&value, depth)),
        })
    };
    keys.into_iter().take(CHARS_MAX).filter_map(field).collect()
}

fn format_value(doc: &JsonValue<'_>, depth: usize) -> String {
    let parts: Vec<String> = if depth > DEPTH_MAX {
        return "…".into();
    } else if let Ok(items) = doc.list() {
        items
            .iter()
            .take(CHARS_MAX)
            .map(|item| format_value(item, depth + 1))
            .collect()
    } else if doc.is_object() || doc.is_null() {
        format_fields(doc, depth + 1)
            .iter()
            .map(|(name, value)| format!("{name}: {value}"))
            .collect()
    } else if let Ok(yes) = doc.bool() {
        return if yes { "yes" } else { "no" }.into();
    } else {
        return doc
            .payload()
            .map(|value| value.display_text())
            .unwrap_or_default();
    };
    match (parts.is_empty(), depth) {
        (true, _) => "none".into(),
        (_, 0) => parts.join(", "),
        _ => format!("({})", parts.join(", ")),
    }
}
