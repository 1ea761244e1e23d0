//! Suggests values for arguments.

use lightcone_base::json::Payload;
use lightcone_base::sort::sort_by_key;
use lightcone_protocol::erased::DynProtocol;
use lightcone_spec::{
    Operation, Param, ParamType, RequestTarget, Value, random_argument, to_form_text,
};
use lightcone_trace::{Action, NO_NODE, PlannedAction};

/// Maximum number of suggestions per argument.
const SUGGESTIONS_MAX: usize = 8;
/// Number of random values sampled to find them.
const SAMPLE_COUNT: u64 = 48;
/// Multiplier that spreads a counter over all 64 bits: 2^64 divided by the golden ratio.
const GOLDEN_RATIO_MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;
/// Distinct values for an argument, as a user would type them. The first is the initial choice.
pub(super) fn suggestions(
    machine: &dyn DynProtocol,
    operation: &Operation,
    param: &Param,
) -> Vec<String> {
    let lab_value = |number: u64| {
        machine.random_argument(
            operation.name,
            param.name,
            number.wrapping_mul(GOLDEN_RATIO_MULTIPLIER),
        )
    };
    let target = RequestTarget {
        roles: machine.roles(),
        node: NO_NODE,
    };
    let first = lab_value(0).or_else(|| random_argument(param, target, 0, 0));
    let form_text = |value: &Value| match value {
        // Without its quotes, the process name "0" would become a number.
        Value::Json(payload) if Payload::from_json(&payload.display_text()).is_ok() => {
            payload.json().to_string()
        }
        _ => to_form_text(param, value, machine.names()),
    };
    let mut found: Vec<String> = first.iter().map(form_text).collect();
    for number in 1..=SAMPLE_COUNT {
        // One numeric suggestion is enough.
        let text = lab_value(number).filter(|value| !matches!(value, Value::Int(_)));
        let text = text.map(|value| form_text(&value));
        found.extend(text.filter(|text| found.len() < SUGGESTIONS_MAX && !found.contains(text)));
    }
    if let Some((_, others)) = found.split_first_mut() {
        sort_by_key(others, |text| (text.len(), text.clone()));
    }
    found
}

/// The most frequent value of a required text argument, if it occurs more than once.
pub(super) fn most_frequent_value(actions: &[PlannedAction], param: &Param) -> Option<String> {
    if !matches!(param.takes, ParamType::Text { .. }) || param.default.is_some() {
        return None;
    }
    let mut counts: Vec<(&str, usize)> = Vec::new();
    for planned in actions {
        let Action::Request(request) = &planned.act else {
            continue;
        };
        let Some(Value::Text(text)) = request.args.explicit_value(param.name) else {
            continue;
        };
        match counts.iter_mut().find(|(name, _)| name == text) {
            Some((_, times)) => *times += 1,
            None => counts.push((text, 1)),
        }
    }
    // Of equal maxima, `max_by_key` takes the last.
    let (name, times) = counts.into_iter().rev().max_by_key(|(_, times)| *times)?;
    (times > 1).then(|| name.into())
}
