//! What was run: the variant of the protocol, its switches and the network.

use super::StoryStep;
use crate::Run;
use lightcone_base::format::identifier_to_words;
use lightcone_base::json::millis_text;
use lightcone_spec::{Delay, Fields, LinkSettings, Meaning, ParamType, Value};
use lightcone_spec::{LinkChange, Param};
use lightcone_trace::{Action, RecordId, RecordKind};

/// The variant's name, and a sentence for each unusual condition.
pub(super) fn describe(run: &Run) -> (String, Vec<String>) {
    let (variant, mut conditions) = describe_variant(run);
    let switches = run.scenario().setup.broken.iter().copied();
    let lists = [
        (
            "Broken on purpose",
            switches.map(identifier_to_words).collect(),
        ),
        ("Network", describe_network(run)),
    ];
    for (heading, items) in lists {
        if !items.is_empty() {
            conditions.push(format!("{heading}: {}.", items.join(", ")));
        }
    }
    (variant, conditions)
}

/// The lab's title, and the choices and flags that differ from its defaults.
fn describe_variant(run: &Run) -> (String, Vec<String>) {
    let spec = run.scenario().lab.spec();
    let fields = &run.scenario().setup.fields;
    let mut title = spec.title.to_string();
    let mut settings = Vec::new();

    for param in spec.setup {
        if !matches!(param.takes, ParamType::Choice(_) | ParamType::Bool) && !param.is_stated {
            continue;
        }
        let default = param
            .default
            .map(|_| Fields::default().value(spec.setup, param.name));
        match (fields.value(spec.setup, param.name), default) {
            (value, Some(default)) if value == default => {}
            // Every script has these, and readers of the textbook expect them.
            (Value::Bool(flag), _)
                if param.textbook == Some(&flag.to_string())
                    || matches!(param.meaning, Some(Meaning::ImpliedBy(_))) => {}
            // A lab that is named after its default, such as MESI, takes the variant's name.
            (Value::Text(choice), Some(Value::Text(default)))
                if title.starts_with(&default.to_uppercase()) =>
            {
                title = title.replacen(&default.to_uppercase(), &choice.to_uppercase(), 1);
            }
            (Value::Text(choice), _) => settings.push(format!("{}: {choice}.", param.label())),
            (Value::Bool(true), _) => settings.push(format!("{}: on.", param.label())),
            (Value::Bool(false), _) => settings.push(format!("{}: off.", param.label())),
            (value, _) => settings.extend(describe_number(param, &value)),
        }
    }
    (title, settings)
}

/// A setting with its unit, such as "Lease: 600 ms."
fn describe_number(param: &Param, value: &Value) -> Option<String> {
    let number = match (value, param.takes) {
        (Value::Int(us), ParamType::Millis { .. }) => format!("{} ms", millis_text(*us)),
        (Value::Int(number), _) => number.to_string(),
        _ => return None,
    };
    Some(match param.unit {
        Some(unit) => format!("{}: {number} {unit}.", param.label()),
        None => format!("{}: {number}.", param.label()),
    })
}

/// Marks the first steps if they only set delays, unless nothing else would be left to tell.
pub(super) fn mark_steps(run: &Run, steps: &mut [StoryStep]) {
    let delays = initial_delays(run);
    let is_delay = |record: RecordId| delays.iter().any(|(id, _)| *id == record);
    let earlier_count = steps.len().saturating_sub(1);
    for step in steps[..earlier_count].iter_mut().take(delays.len()) {
        step.is_condition = step.clauses.iter().all(|clause| is_delay(clause.record));
    }
}

/// The delays that are set before anything else happens, each with its record. They are conditions
/// of the run rather than a part of its story.
fn initial_delays(run: &Run) -> Vec<(RecordId, String)> {
    let trace = run.trace();
    let is_event = |id: &RecordId| {
        matches!(
            trace.record(*id).kind,
            RecordKind::Request | RecordKind::Send | RecordKind::Timeout
        )
    };
    let describe = |id: RecordId| {
        let (link, change) = match run.action_of(id)? {
            Action::Link { from, to, change } => {
                let [from, to] = [from, to].map(|&node| &run.display_names()[usize::from(node)]);
                (format!(" from {from} to {to}"), change)
            }
            Action::Network(change) => (" on every link".into(), change),
            _ => return None,
        };
        let only_delay = LinkChange {
            delay: change.delay,
            ..LinkChange::default()
        };
        let is_accepted = trace.record(id).kind != RecordKind::Refused;
        let delay = change
            .delay
            .filter(|_| is_accepted && *change == only_delay)?;
        Some((id, delay_text(delay) + &link))
    };
    let before = trace.ids().take_while(|id| !is_event(id));
    before.filter_map(describe).collect()
}

/// What is unusual about the network at the start. Later changes have steps.
fn describe_network(run: &Run) -> Vec<String> {
    let scenario = run.scenario();
    let LinkSettings {
        delay,
        loss_ppm,
        duplicate_ppm,
        ..
    } = scenario.network;
    let mut items = Vec::new();
    for (ppm, noun) in [(loss_ppm, "loss"), (duplicate_ppm, "duplication")] {
        if ppm > 0 {
            items.push(format!("{} {noun}", percent_text(ppm)));
        }
    }
    let usual = [
        LinkSettings::default().delay,
        Delay::Constant(scenario.lab.script_profile().delay_us),
    ];
    if !usual.contains(&delay) {
        items.push(format!("delays of {}", delay_text(delay)));
    }
    items.extend(initial_delays(run).into_iter().map(|(_, text)| text));
    items
}

pub(super) fn percent_text(ppm: u32) -> String {
    // A thousandth of a percent is ten parts per million.
    millis_text(u64::from(ppm).div_ceil(10)) + "%"
}

pub(super) fn delay_text(delay: Delay) -> String {
    match delay {
        Delay::Constant(us) => format!("{} ms", millis_text(us)),
        Delay::Uniform { min_us, max_us } => {
            format!("{} to {} ms", millis_text(min_us), millis_text(max_us))
        }
        Delay::Exponential { mean_us, .. } => format!("{} ms on average", millis_text(mean_us)),
    }
}
