//! Names settings and their values, to tell two runs apart.

use lightcone_base::format::{capitalised, identifier_to_words};
use lightcone_base::json::{InputError, humanize, millis_text};
use lightcone_scenario::Scenario;
use lightcone_spec::{LabSpec, Param, ParamType, Value};

pub fn setting_value(scenario: &Scenario, param: &Param) -> Value {
    scenario
        .setup
        .fields
        .value(scenario.lab.spec().setup, param.name)
}

/// The name of one of a setting's choices.
pub fn value_name(spec: &LabSpec, value: &str) -> String {
    let mut names = spec.screen.value_names.iter();
    names
        .find(|(known, _)| *known == value)
        .map_or_else(|| capitalised(value), |(_, name)| name.to_string())
}

pub fn format_value(spec: &LabSpec, param: &Param, value: &Value) -> String {
    let label = match value {
        Value::Int(us) if matches!(param.takes, ParamType::Millis { .. }) => {
            format!("{} ms", millis_text(*us))
        }
        Value::Int(number) => number.to_string(),
        Value::Range(min, max) => format!("{} to {} ms", millis_text(*min), millis_text(*max)),
        Value::Bool(on) => if *on { "on" } else { "off" }.into(),
        Value::Text(text) if matches!(param.takes, ParamType::Choice(_)) => value_name(spec, text),
        Value::Text(text) => text.clone(),
        Value::Node(node) => node.to_string(),
        Value::Json(json) => humanize(json.json()),
    };
    if label.is_empty() {
        "none".into()
    } else {
        label
    }
}

/// The settings of `ours` that `theirs` does not share; empty if there are none.
pub fn describe_differences(ours: &Scenario, theirs: &Scenario) -> String {
    let params =
        ours.lab.spec().setup.iter().filter(|p| {
            ours.lab == theirs.lab && setting_value(ours, p) != setting_value(theirs, p)
        });
    let mut parts: Vec<String> = params
        .map(|p| {
            format!(
                "{}: {}",
                p.label(),
                format_value(ours.lab.spec(), p, &setting_value(ours, p))
            )
        })
        .collect();
    if ours.setup.broken != theirs.setup.broken {
        parts.push(match &ours.setup.broken[..] {
            [] => "correct protocol".into(),
            broken => format!("broken: {}", identifier_to_words(&broken.join(", "))),
        });
    }
    parts.join(", ")
}

/// An error in a form as one sentence, which names a setting by its label and not by its place in a
/// file.
pub fn describe_error(spec: &LabSpec, error: &InputError) -> String {
    let field = error.path.trim_start_matches("$.setup.");
    let label = spec
        .setup
        .iter()
        .find(|param| param.name == field)
        .map_or_else(|| field.into(), Param::label);
    format!(
        "{}: {}.",
        capitalised(&label),
        error.what.trim_end_matches('.')
    )
}
