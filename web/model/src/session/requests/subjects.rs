//! The locks, keys, queues or addresses that requests can be about.

use super::{argument_suggestions, default_text, latest_first};
use lightcone_base::sort::sort_by_key;
use lightcone_scenario::Scenario;
use lightcone_spec::{Operation, Param, Value};

/// More would not fit into one row of the menu. The full form takes any.
const LISTED_MAX: usize = 4;
/// A new address is this far from the last, which is the usual size of a cache line.
const ADDRESS_STRIDE: u64 = 0x40;

/// The argument of an operation that names its subject, unless the operation does without one.
pub(super) fn subject_param(
    scenario: &Scenario,
    operation: &'static Operation,
) -> Option<&'static Param> {
    let profile = scenario.lab.script_profile();
    let (name, _) = profile.subject?;
    let param = operation.args.iter().find(|param| param.name == name)?;
    let is_common = profile.operation(operation.name).menu_label.is_some();
    let is_optional = param.default.is_some() && default_text(param).is_empty();
    (is_common && !is_optional).then_some(param)
}

/// The subject of each request, latest first.
pub(super) fn used_subjects(scenario: &Scenario) -> impl Iterator<Item = String> {
    latest_first(scenario).filter_map(|request| {
        let param = subject_param(scenario, request.operation)?;
        Some(match request.args.explicit_value(param.name) {
            Some(Value::Text(text)) => text.to_string(),
            _ => default_text(param),
        })
    })
}

/// What the request menu lets the user choose from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subjects {
    /// Such as "Lock".
    pub label: &'static str,
    /// That of the latest request, or else the lab's default.
    pub current: String,
    /// The run's latest ones, sorted.
    pub known: Vec<String>,
    pub unused: String,
}

impl Subjects {
    /// `None` if the lab's requests have no subject.
    pub fn of(scenario: &Scenario) -> Option<Subjects> {
        let (_, label) = scenario.lab.script_profile().subject?;
        let mut used = Vec::from_iter(used_subjects(scenario));
        if used.is_empty() {
            used.push(default_subject(scenario)?);
        }
        let mut known = Vec::new();
        for subject in &used {
            if known.len() < LISTED_MAX && !known.contains(subject) {
                known.push(subject.clone());
            }
        }
        sort_by_key(&mut known, String::clone);
        let current = used[0].clone();
        let unused = (1..)
            .map(|distance| successor(&current, distance))
            .find(|name| !used.contains(name))?;
        Some(Subjects {
            label,
            current,
            known,
            unused,
        })
    }
}

fn default_subject(scenario: &Scenario) -> Option<String> {
    scenario.lab.spec().operations.iter().find_map(|operation| {
        let param = subject_param(scenario, operation)?;
        let suggested = argument_suggestions(scenario, operation, param)
            .into_iter()
            .next();
        Some(suggested.unwrap_or_else(|| default_text(param)))
    })
}

/// A later name of the same kind: "b" after "a", "0x80" after "0x40", "orders2" after "orders".
fn successor(name: &str, distance: usize) -> String {
    if let Some(digits) = name.strip_prefix("0x")
        && let Ok(address) = u64::from_str_radix(digits, 16)
    {
        return format!(
            "{:#x}",
            address.wrapping_add(ADDRESS_STRIDE * distance as u64)
        );
    }
    if let Ok(letter) = name.parse::<char>()
        && let Some(later) = (letter..='z')
            .take_while(char::is_ascii_alphabetic)
            .nth(distance)
    {
        return later.into();
    }
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    format!("{stem}{}", distance + 1)
}
