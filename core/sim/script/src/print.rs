//! Writes a scenario as a script that gives the same run.

use crate::anchor;
use crate::command::{Command, Effect};
use crate::header::{NETWORK_KEYS, VOTES_SETTING, implied_flag, map_processes, textbook_scenario};
use crate::parse::read_statements;
use crate::vocabulary::{Vocabulary, literal};
use crate::words::{Dialect, Fragment, join, join_words, leading_key};
use lightcone_base::json::{JsonObject, JsonValue, millis_text, probability_text, quote};
use lightcone_engine::Run;
use lightcone_protocol::DynamicRole;
use lightcone_scenario::{EventKey, Labs, Scenario, console, leader_action_times_us};
use lightcone_spec::{Fields, Param, Value};
use lightcone_trace::{Action, ActionTime, PlannedAction, RecordId, RecordKind};

/// The header lines of which a script needs at most one, with their texts. An empty text needs no
/// line.
pub(crate) fn header_lines(labs: Labs, scenario: &Scenario) -> [(&'static str, String); 6] {
    let seed = match scenario.seed {
        1 => String::new(),
        seed => seed.to_string(),
    };
    let subtitle = scenario.subtitle().unwrap_or_default();
    [
        ("lab", lab_reference(labs, scenario)),
        ("title", one_line(&scenario.title)),
        ("subtitle", one_line(subtitle)),
        ("seed", seed),
        ("break", scenario.setup.broken.join(" ")),
        ("names", names(scenario)),
    ]
}

fn one_line(text: &str) -> String {
    let line = text.replace(['\n', '\r'], " ");
    // A lone sign after the keyword is read as a separator.
    match line.split_whitespace().next() {
        Some(":" | "=") => format!(": {}", line.trim()),
        _ => line.trim().to_string(),
    }
}

/// A user's own program has no name, and stays attached to the run.
fn lab_reference(labs: Labs, scenario: &Scenario) -> String {
    let edition = scenario.lab.edition_id().unwrap_or_default();
    // The number of the edition is needed only for a replaced one.
    let candidates = [edition.split('@').next().unwrap_or_default(), &edition];
    let found = candidates
        .into_iter()
        .find(|id| labs.find(id).is_some_and(|lab| lab == scenario.lab));
    found.unwrap_or(scenario.lab.spec().id).into()
}

fn names(scenario: &Scenario) -> String {
    let ids = scenario.names();
    let names = scenario.display_names();
    let named: Vec<usize> = (0..ids.len()).filter(|&i| ids[i] != names[i]).collect();
    let count = named.last().map_or(0, |last| last + 1);
    let keyed: Vec<String> = named
        .iter()
        .map(|&i| format!("{}={}", ids[i], literal(&names[i])))
        .collect();
    if named.len() < count && keyed.iter().all(|word| leading_key(word).is_some()) {
        return keyed.join(" ");
    }
    join(names[..count].iter().map(|name| literal(name)), " ")
}

/// The settings of `new` that `old` does not have.
pub(crate) fn changed_settings(old: &Scenario, new: &Scenario) -> Vec<(&'static str, String)> {
    let old = settings(old);
    let mut changed = settings(new);
    changed.retain(|setting| !old.contains(setting));
    changed
}

/// Every key of `set`, with its value.
fn settings(scenario: &Scenario) -> Vec<(&'static str, String)> {
    let params = scenario.lab.spec().setup;
    let network = scenario.network;
    let mut fields = scenario.setup.fields.with_defaults(params);
    let names = scenario.user_names();
    let mut settings = Vec::new();
    for param in params {
        let Some(value) = fields.explicit_value(param.name) else {
            continue;
        };
        if let Some(named) = map_processes(value, param.name == VOTES_SETTING, |id| names.get(id)) {
            fields.set(param.name, named);
        }
        if let Some(text) = setting_text(&fields, param) {
            settings.push((param.name, text));
        }
    }

    let network_values = [
        console::format_delay(network.delay),
        probability_text(network.loss_ppm),
        probability_text(network.duplicate_ppm),
        network.fifo.to_string(),
    ];
    settings.extend(NETWORK_KEYS.into_iter().zip(network_values));
    settings
}

/// A setting's value as in a scenario file, except that a plain word needs no quotes.
fn setting_text(fields: &Fields, param: &Param) -> Option<String> {
    let mut object = JsonObject::new();
    fields.write_one(param, &mut object);
    let json = object.end();
    let mut written = JsonValue::parse(&json).ok()?.object().ok()?;
    let value = written.take(param.name)?;
    match value.string() {
        Ok(text) => Some(literal(&text)),
        Err(_) => Some(value.payload().ok()?.json().into()),
    }
}

pub(crate) fn label_lines(scenario: &Scenario) -> Vec<String> {
    let line = |(old, new): &(String, String)| format!("label {} {}", quote(old), quote(new));
    scenario.replacements().pairs().iter().map(line).collect()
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

/// The shortest form that gives the action again: with names, else with ids, else as JSON.
pub(crate) fn write_action(action: &Action, vocabulary: &Vocabulary) -> String {
    let line = console::write(action, &vocabulary.context());
    if let Some(short) = shorten_command(&line, vocabulary)
        && reads_as(&short, action, vocabulary)
    {
        return short;
    }
    if reads_as(&line, action, vocabulary) {
        return line;
    }
    action.json(vocabulary.machine.names())
}

fn reads_as(line: &str, action: &Action, vocabulary: &Vocabulary) -> bool {
    let line = crate::cleanup::without_ending(Fragment::of(line));
    let statements = read_statements(line, vocabulary).unwrap_or_default();
    let [only] = &statements[..] else {
        return false;
    };
    match only.command.read_without_roles(vocabulary) {
        Ok(Effect::Actions(actions)) => actions == [action.clone()],
        Ok(Effect::Timeout(node, Some(timer))) => *action == Action::Timeout { node, timer },
        _ => false,
    }
}

/// Replaces ids by names, and leaves out the keys of a request's first arguments.
fn shorten_command(line: &str, vocabulary: &Vocabulary) -> Option<String> {
    /// Later arguments are hard to recognise by their position.
    const POSITIONAL_MAX: usize = 3;
    let command = Command::exact(
        Fragment::of(line).words(Dialect::SingleCommand).ok()?,
        vocabulary,
    );
    let mut words = command.words.clone();
    let ids = vocabulary.machine.names();
    for (i, word) in words.iter_mut().enumerate() {
        if command
            .param_at(i)
            .is_some_and(|param| crate::names::needs_quotes(param, &word.with_text(&word.text)))
        {
            word.text = quote(&word.text);
        }
        if command.is_process_at(i)
            && let Some(node) = ids.iter().position(|id| *id == word.value())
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
            .take_while(|(word, param)| word.has_key(param.name))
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

/// Like [`with_time`], but describes the event that the command follows, if `run` has it.
pub(crate) fn with_lasting_time(run: &Run, time: ActionTime, command: &str) -> String {
    match time {
        ActionTime::After(id) if id < run.trace().len() => {
            format!("after {}: {command}", anchor::describe(run, id))
        }
        _ => with_time(time, command),
    }
}

/// The command for an action that is meant for whichever process leads. `None` unless it crashes or
/// isolates the only leader at the run's cursor.
pub fn leader_command(run: &Run, action: &Action) -> Option<&'static str> {
    let [leader] = run.processes_in_role(DynamicRole::Leader)[..] else {
        return None;
    };
    // A process with this name would take the role's place.
    if run
        .display_names()
        .iter()
        .any(|name| name.eq_ignore_ascii_case("leader"))
    {
        return None;
    }
    match action {
        Action::Crash(node) if *node == leader => Some("crash leader"),
        Action::Partition(groups) if *groups == [[leader]] => Some("isolate leader"),
        _ => None,
    }
}

/// Writes the lines for a scenario's actions.
pub(crate) struct ActionWriter {
    vocabulary: Vocabulary,
    leader_times: Vec<u64>,
    /// Only needed to describe events and roles.
    run: Option<Run>,
}

impl ActionWriter {
    /// Uses ids, which takes no simulation.
    fn exact(scenario: &Scenario) -> ActionWriter {
        ActionWriter {
            vocabulary: Vocabulary::of(scenario),
            leader_times: Vec::new(),
            run: None,
        }
    }

    /// Says what the user has meant, so that the lines survive later edits.
    pub(crate) fn lasting(scenario: &Scenario) -> ActionWriter {
        let leader_times = leader_action_times_us(scenario);
        let follows_event = |planned: &PlannedAction| matches!(planned.when, ActionTime::After(_));
        let needs_run = !leader_times.is_empty() || scenario.acts.iter().any(follows_event);
        let run = needs_run.then(|| {
            let mut run = Run::new(scenario.clone());
            run.seek_time(scenario.until_us, anchor::RECORDS_MAX);
            run
        });
        ActionWriter {
            leader_times,
            run,
            ..ActionWriter::exact(scenario)
        }
    }

    pub(crate) fn line(&mut self, planned: &PlannedAction) -> String {
        let command = match self.as_leader_command(planned) {
            Some(command) => command.into(),
            None => write_action(&planned.act, &self.vocabulary),
        };
        match &self.run {
            Some(run) => with_lasting_time(run, planned.when, &command),
            None => with_time(planned.when, &command),
        }
    }

    /// After an action in its past, the action's process may no longer be the leader.
    fn as_leader_command(&mut self, planned: &PlannedAction) -> Option<&'static str> {
        let (ActionTime::At(us), Some(run)) = (planned.when, &mut self.run) else {
            return None;
        };
        if !self.leader_times.contains(&us) {
            return None;
        }
        let trace = run.trace();
        let is_fault = |id: &RecordId| {
            matches!(
                trace.record(*id).kind,
                RecordKind::Crash | RecordKind::Partition
            )
        };
        let fault = (trace.first_at(us)..trace.count_until(us)).find(is_fault)?;
        run.seek(fault);
        leader_command(run, &planned.act)
    }
}

/// A script in which every line has its time. It gives the same run, and so the same hash.
pub fn print(labs: Labs, scenario: &Scenario) -> String {
    print_with(labs, scenario, ActionWriter::exact(scenario))
}

pub(crate) fn print_with(labs: Labs, scenario: &Scenario, mut writer: ActionWriter) -> String {
    let mut lines = Vec::new();
    for (keyword, text) in header_lines(labs, scenario) {
        if !text.is_empty() {
            lines.push(format!("{keyword} {text}"));
        }
    }
    let mut unstated = textbook_scenario(scenario.lab);
    if let Some(flag) = implied_flag(scenario) {
        unstated.setup.fields.set(flag, Value::Bool(true));
    }
    for (key, value) in changed_settings(&unstated, scenario) {
        lines.push(format!("set {key}={value}"));
    }
    for (event, name) in scenario.event_names() {
        lines.push(event_line(&writer.vocabulary, event, &name));
    }
    lines.extend(label_lines(scenario));
    lines.push(String::new());
    lines.extend(timed_lines(scenario, &mut writer));
    lines.push(format!("until {}\n", millis_text(scenario.until_us)));
    lines.join("\n")
}

/// Only the run knows when a record happens, so the times after one come last.
pub(crate) fn sort_key(time: ActionTime) -> u64 {
    match time {
        ActionTime::At(us) => us,
        ActionTime::After(_) => u64::MAX,
    }
}

fn timed_lines(scenario: &Scenario, writer: &mut ActionWriter) -> impl Iterator<Item = String> {
    let mut lines = Vec::new();
    let mut sentences = scenario.sentences();
    let mut add = |at_us, line: String| {
        lines.push((at_us, line));
        if let Some(sentence) = sentences.remove(&at_us) {
            lines.push((at_us, format!("> {sentence}")));
        }
    };
    for period in scenario.setup.hold_periods() {
        let from_us = period.from_us;
        add(from_us, with_time(ActionTime::At(from_us), "hold"));
        if let Some(us) = period.until_us {
            add(us, with_time(ActionTime::At(us), "continue"));
        }
    }
    for planned in &scenario.acts {
        add(sort_key(planned.when), writer.line(planned));
    }
    for (us, sentence) in sentences {
        lines.push((
            us,
            with_time(ActionTime::At(us), &format!("wait\n> {sentence}")),
        ));
    }
    lines.sort_by_key(|(at_us, _)| *at_us);
    lines.into_iter().map(|(_, line)| line)
}
