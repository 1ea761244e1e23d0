//! Writes a scenario as a script that gives the same run.

use crate::command::{Command, Effect};
use crate::header::{NETWORK_KEYS, map_keys, textbook_scenario};
use crate::parse::read_statements;
use crate::vocabulary::{Vocabulary, literal};
use crate::words::{Commas, Fragment, join_words, leading_key};
use lightcone_base::json::{JsonObject, JsonValue, millis_text, probability_text};
use lightcone_program::Edition;
use lightcone_scenario::{EventKey, Labs, Scenario, console};
use lightcone_spec::{Delay, Param};
use lightcone_trace::{Action, ActionTime};

/// The header lines of which a script needs at most one, with their texts. An empty text needs no
/// line.
pub(crate) fn header_lines(labs: Labs, scenario: &Scenario) -> [(&'static str, String); 6] {
    let one_line = |text: &str| text.replace(['\n', '\r'], " ").trim().to_string();
    [
        ("lab", lab_reference(labs, scenario)),
        ("title", one_line(&scenario.title)),
        (
            "subtitle",
            one_line(scenario.subtitle().unwrap_or_default()),
        ),
        (
            "seed",
            if scenario.seed == 1 {
                String::new()
            } else {
                scenario.seed.to_string()
            },
        ),
        ("break", scenario.setup.broken.join(" ")),
        ("names", names(scenario)),
    ]
}

/// A user's own program has no name, and stays attached to the run.
fn lab_reference(labs: Labs, scenario: &Scenario) -> String {
    let edition = Edition::of(scenario)
        .map(|edition| edition.to_string())
        .unwrap_or_default();
    let candidates = [edition.split('@').next().unwrap_or_default(), &edition];
    let found = candidates
        .into_iter()
        .find(|id| labs.find(id).is_some_and(|lab| lab == scenario.lab));
    found.unwrap_or(scenario.lab.spec().id).into()
}

fn names(scenario: &Scenario) -> String {
    let (ids, names) = (scenario.names(), scenario.display_names());
    let named: Vec<usize> = (0..ids.len()).filter(|&i| ids[i] != names[i]).collect();
    let count = named.last().map_or(0, |last| last + 1);
    let keyed: Vec<String> = named
        .iter()
        .map(|&i| format!("{}={}", ids[i], literal(&names[i])))
        .collect();
    if named.len() < count && keyed.iter().all(|word| leading_key(word).is_some()) {
        return keyed.join(" ");
    }
    names[..count]
        .iter()
        .map(|name| literal(name))
        .collect::<Vec<_>>()
        .join(" ")
}

/// Every key of `set`, with its value.
pub(crate) fn settings(scenario: &Scenario) -> Vec<(&'static str, String)> {
    let (params, network) = (scenario.lab.spec().setup, scenario.network);
    let (mut fields, names) = (
        scenario.setup.fields.with_defaults(params),
        scenario.user_names(),
    );
    for param in params {
        if let Some(named) = fields
            .explicit_value(param.name)
            .and_then(|value| map_keys(value, |id| names.get(id).cloned()))
        {
            fields.set(param.name, named);
        }
    }
    let setting = |param: &Param| {
        let mut object = JsonObject::new();
        fields.write_one(param, &mut object);
        let json = object.end();
        let value = JsonValue::parse(&json)
            .ok()?
            .object()
            .ok()?
            .take(param.name)?;
        let text = value
            .string()
            .map(|text| literal(&text))
            .or_else(|_| value.payload().map(|payload| payload.json().into()));
        Some((param.name, text.ok()?))
    };
    let delay = match network.delay {
        Delay::Uniform { min_us, max_us } => {
            format!("{}..{}", millis_text(min_us), millis_text(max_us))
        }
        other => other.json(),
    };
    let values = [
        delay,
        probability_text(network.loss_ppm),
        probability_text(network.duplicate_ppm),
        network.fifo.to_string(),
    ];
    params
        .iter()
        .filter_map(setting)
        .chain(NETWORK_KEYS.into_iter().zip(values))
        .collect()
}

pub(crate) fn event_line(vocabulary: &Vocabulary, (node, number): EventKey, name: &str) -> String {
    format!(
        "event {} {number} {}",
        literal(vocabulary.name(node)),
        literal(name)
    )
}

/// The command for an action, with the user's names.
pub fn action_command(scenario: &Scenario, action: &Action) -> String {
    write_action(action, &Vocabulary::of(scenario))
}

pub(crate) fn write_action(action: &Action, vocabulary: &Vocabulary) -> String {
    let reads_back = |line: &String| {
        let statements = read_statements(Fragment::of(line), vocabulary).unwrap_or_default();
        let [only] = &statements[..] else {
            return false;
        };
        match only
            .command
            .read(vocabulary, &|word| vocabulary.process(word), 0)
        {
            Ok(Effect::Actions(actions)) => actions == [action.clone()],
            Ok(Effect::Timeout(node, Some(timer))) => *action == Action::Timeout { node, timer },
            _ => false,
        }
    };
    let line = console::write(action, &vocabulary.context());
    shorten_command(&line, vocabulary)
        .into_iter()
        .chain([line])
        .find(reads_back)
        .unwrap_or_else(|| action.json(vocabulary.machine.names()))
}

/// Replaces ids by names, and leaves out the keys of a request's first arguments.
fn shorten_command(line: &str, vocabulary: &Vocabulary) -> Option<String> {
    /// Later arguments are hard to recognise by their position.
    const POSITIONAL_MAX: usize = 3;
    let command = Command::new(Fragment::of(line).words(Commas::AreText).ok()?, vocabulary);
    let mut words = command.words.clone();
    for (_, word) in words
        .iter_mut()
        .enumerate()
        .filter(|(i, _)| command.is_process_at(*i))
    {
        if let Some(node) = vocabulary
            .machine
            .names()
            .iter()
            .position(|id| *id == word.value())
        {
            word.text = literal(&vocabulary.names[node]);
        }
    }
    if let crate::command::Verb::Request(Some(operation)) = command.verb {
        let arguments = words[2..]
            .iter_mut()
            .zip(operation.args)
            .take(POSITIONAL_MAX);
        arguments
            .take_while(|(word, param)| word.key.as_deref() == Some(param.name))
            .for_each(|(word, _)| word.key = None);
    }
    Some(join_words(&words))
}

pub(crate) fn with_time(time: ActionTime, command: &str) -> String {
    match time {
        ActionTime::At(us) => format!("at {}: {command}", millis_text(us)),
        ActionTime::After(id) => format!("after {id}: {command}"),
    }
}

/// A script in which every line has its time. It gives the same run, and so the same hash.
pub fn print(labs: Labs, scenario: &Scenario) -> String {
    let (vocabulary, textbook) = (
        Vocabulary::of(scenario),
        settings(&textbook_scenario(scenario.lab)),
    );
    let header = header_lines(labs, scenario)
        .into_iter()
        .filter(|(_, text)| !text.is_empty());
    let mut lines: Vec<String> = header
        .map(|(keyword, text)| format!("{keyword} {text}"))
        .collect();
    let changed = settings(scenario)
        .into_iter()
        .filter(|setting| !textbook.contains(setting));
    lines.extend(changed.map(|(key, value)| format!("set {key}={value}")));
    lines.extend(
        scenario
            .event_names()
            .iter()
            .map(|(event, name)| event_line(&vocabulary, *event, name)),
    );
    lines.push(String::new());
    lines.extend(timed_lines(scenario, &vocabulary));
    lines.push(format!("until {}\n", millis_text(scenario.until_us)));
    lines.join("\n")
}

fn timed_lines(scenario: &Scenario, vocabulary: &Vocabulary) -> impl Iterator<Item = String> {
    let mut commands: Vec<(ActionTime, String)> = Vec::new();
    for period in scenario.setup.hold_periods() {
        commands.push((ActionTime::At(period.from_us), "hold".into()));
        commands.extend(
            period
                .until_us
                .map(|us| (ActionTime::At(us), "continue".into())),
        );
    }
    commands.extend(
        scenario
            .acts
            .iter()
            .map(|planned| (planned.when, write_action(&planned.act, vocabulary))),
    );
    let (mut lines, mut sentences) = (Vec::new(), scenario.sentences());
    for (time, command) in commands {
        // Only the run knows when a record happens, so these lines come last.
        let at_us = if let ActionTime::At(us) = time {
            us
        } else {
            u64::MAX
        };
        lines.push((at_us, with_time(time, &command)));
        lines.extend(
            sentences
                .remove(&at_us)
                .map(|sentence| (at_us, format!("> {sentence}"))),
        );
    }
    lines.extend(sentences.iter().map(|(us, sentence)| {
        (
            *us,
            format!("{}\n> {sentence}", with_time(ActionTime::At(*us), "wait")),
        )
    }));
    lines.sort_by_key(|(at_us, _)| *at_us);
    lines.into_iter().map(|(_, line)| line)
}
