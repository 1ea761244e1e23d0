//! Says what an experiment keeps fixed, so that a reader could repeat it.

use super::edit::current_value;
use super::factor::{find_setting, level};
use super::{Experiment, directives};
use crate::header::words_after;
use crate::source::{body, lines};
use crate::words::{Dialect, Fragment, Word, join_words};
use lightcone_base::format::{capitalised, identifier_to_words, shorten, with_thousands};
use lightcone_spec::{LabSpec, Meaning};

/// Longer commands are only counted, since a caption is no place for a script.
const COMMANDS_CHARS_MAX: usize = 160;
/// Stands for a value with a variable, which the chart's axis gives.
const VARIED: &str = "varied";

pub(super) fn describe(experiment: &Experiment) -> String {
    let lines = lines(&experiment.text);
    let base = &experiment.base;
    let mut sentences = vec![base.lab.spec().title.to_string()];

    // State the sizes, the delay and the loss even if the script does not set them.
    let mut settings = words_after(&lines, "set").unwrap_or_default();
    let sizes = base.lab.spec().settings_with(Meaning::Size);
    for key in sizes
        .map(|param| param.name)
        .chain(["network.delay", "network.loss"])
    {
        if let Some(value) = current_value(base, key) {
            let mut word = Fragment::of(&value).to_word();
            word.key = Some(key.into());
            settings.push(word);
        }
    }

    // State each setting once, and skip those that the experiment varies.
    let mut told = Vec::from_iter(
        experiment
            .variations
            .iter()
            .map(|variation| variation.quantity.clone()),
    );
    for word in settings {
        let setting = word
            .key
            .as_ref()
            .and_then(|key| find_setting(base.lab, key));
        match setting {
            Some(setting) if told.contains(&setting) => {}
            Some(setting) => {
                let value = if word.text.contains('$') {
                    VARIED.into()
                } else {
                    setting.with_unit(&level(&word, &setting.unit).label)
                };
                sentences.push(format!("{}: {value}", setting.name));
                told.push(setting);
            }
            None => sentences.push(capitalised(&describe_word(base.lab.spec(), &word))),
        }
    }

    let directives = directives(&lines);
    let commands = body(&lines).filter(|line| {
        directives
            .iter()
            .all(|(_, other)| other.line != line.whole.line)
    });
    let switches = join_words(&words_after(&lines, "break").unwrap_or_default());
    let described = commands.map(|line| describe_command(base.lab.spec(), line.whole));
    let described = Vec::from_iter(described);
    let mut commands = described.join("; ");
    if commands.chars().count() > COMMANDS_CHARS_MAX && described.len() > 1 {
        commands = format!(
            "the same {} commands",
            with_thousands(described.len() as u64)
        );
    }
    let lists = [("Broken on purpose", switches), ("In each run", commands)];
    for (heading, list) in lists.iter().filter(|(_, list)| !list.is_empty()) {
        sentences.push(format!("{heading}: {}", shorten(list, COMMANDS_CHARS_MAX)));
    }

    for (_, measure) in &experiment.measures {
        if measure.covers_whole_run(base) {
            sentences.push(format!(
                "“{}” includes any start-up and idle time",
                measure.name
            ));
        }
    }

    let each = ["", " for each value", " for each pair of values"][experiment.variations.len()];
    let runs = with_thousands(experiment.repetitions);
    sentences.push(format!("Runs: {runs}{each}, from seed {}.", base.seed));
    let subtitle = base.subtitle().map(|text| format!("{text} "));
    subtitle.unwrap_or_default() + &sentences.join(". ")
}

/// A command without the syntax of scripts, such as "a series of “work” requests (locks: a)".
fn describe_command(spec: &LabSpec, line: Fragment<'_>) -> String {
    let Ok(words) = line.words(Dialect::SingleCommand) else {
        return line.text.into();
    };
    let mut plain = Vec::new();
    let mut arguments = Vec::new();
    for word in &words {
        match word.key {
            Some(_) => arguments.push(describe_word(spec, word)),
            None => plain.push(describe_word(spec, word)),
        }
    }
    let command = match &plain[..] {
        [first, operation] if first == "workload" => format!("a series of “{operation}” requests"),
        [first, time]
            if first == "wait" && time.split("..").all(|end| end.parse::<f64>().is_ok()) =>
        {
            format!("wait {} ms", time.replace("..", " to "))
        }
        _ => plain.join(" "),
    };
    if arguments.is_empty() {
        command
    } else {
        format!("{command} ({})", arguments.join(", "))
    }
}

/// A value without its brackets and quotes, after the name of its key.
fn describe_word(spec: &LabSpec, word: &Word) -> String {
    let value = if word.text.contains('$') {
        VARIED.into()
    } else {
        word.value()
            .replace(['[', ']', '"'], "")
            .replace('&', "and")
    };
    match word.key.as_deref() {
        None => value,
        Some("every") if value.parse::<f64>().is_ok() => format!("every {value} ms"),
        Some(key) => match key.strip_suffix("_ms") {
            Some(name) => format!("{} in ms: {value}", identifier_to_words(name)),
            None => format!("{}: {value}", spec.plain_name(key)),
        },
    }
}
