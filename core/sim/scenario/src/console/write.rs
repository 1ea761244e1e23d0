//! Writes an action as a console line, so that users can edit it without JSON.

use super::commands::{COMMANDS, NamedArgType, PositionalArgType};
use crate::ParseContext;
use lightcone_base::json::{JsonValue, ObjectReader};
use lightcone_trace::Action;

/// A line that [`super::parse`] reads back as `action`. An action that no command expresses is
/// written as JSON.
pub fn write(action: &Action, cx: &ParseContext<'_>) -> String {
    let json = action.json(cx.names);
    format_command(action, &json, cx)
        .filter(|line| super::parse(line, cx).as_ref() == Ok(action))
        .unwrap_or(json)
}

fn format_command(action: &Action, json: &str, cx: &ParseContext<'_>) -> Option<String> {
    let mut fields = JsonValue::parse(json)
        .ok()?
        .object()
        .ok()?
        .take(action.kind())?
        .object()
        .ok()?;
    let mut words = match action {
        Action::Partition(_) => return Some(action.label(cx.names)),
        Action::Request(_) => vec![
            format_value(&fields.take("node")?)?,
            format_value(&fields.take("op")?)?,
        ],
        _ => command_words(action.kind(), &mut fields)?,
    };
    if let Some(mut args) = fields.take("args").and_then(|args| args.object().ok()) {
        for name in args.keys() {
            words.push(format!("{name}={}", format_value(&args.take(&name)?)?));
        }
    }
    Some(words.join(" "))
}

fn command_words(kind: &str, fields: &mut ObjectReader<'_>) -> Option<Vec<String>> {
    let keys = fields.keys();
    let spec = COMMANDS.iter().find(|spec| {
        spec.action_kind == kind
            && spec
                .fixed_field
                .is_none_or(|(key, _)| keys.iter().any(|k| k == key))
    })?;
    let mut words = vec![spec.name.to_string()];
    let mut take = |key| format_value(&fields.take(key)?);
    for slot in spec.positional_args {
        words.push(match slot.arg_type {
            PositionalArgType::Keyword => slot.key.into(),
            _ => take(slot.key)
                .or_else(|| Some(format!("{}->{}#{}", take("from")?, take("to")?, take("n")?)))?,
        });
    }
    for key in spec.named_args {
        let Some(value) = fields.take(key.json_key) else {
            continue;
        };
        let short = match key.arg_type {
            NamedArgType::Nodes => join_values(&value, ","),
            NamedArgType::Delay => value
                .object()
                .ok()
                .and_then(|mut delay| join_values(&delay.take("uniform")?, "..")),
            NamedArgType::Number | NamedArgType::Bool => None,
        };
        words.push(format!(
            "{}={}",
            key.name,
            short.or_else(|| format_value(&value))?
        ));
    }
    Some(words)
}

fn join_values(list: &JsonValue<'_>, separator: &str) -> Option<String> {
    Some(
        list.list()
            .ok()?
            .iter()
            .map(format_value)
            .collect::<Option<Vec<_>>>()?
            .join(separator),
    )
}

/// A value, without quotes if it means the same.
fn format_value(value: &JsonValue<'_>) -> Option<String> {
    let is_bare = |text: &String| {
        !text.is_empty()
            && text
                .chars()
                .all(|c| c.is_alphanumeric() || "_-/".contains(c))
            && JsonValue::parse(text).is_err()
    };
    value
        .string()
        .ok()
        .filter(is_bare)
        .or_else(|| Some(value.payload().ok()?.json().into()))
}
