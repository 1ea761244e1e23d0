//! The lines that a run's script can have, for help texts.

use crate::vocabulary::{KEYWORDS, Vocabulary, literal};
use lightcone_scenario::Scenario;
use lightcone_scenario::console::COMMANDS;
use lightcone_spec::{HttpKey, HttpRoute};

const ROW: (&str, &str) = (
    "A: a, b send m1, c recv m2",
    "Lists the events of one process, with your names.",
);
const OTHER_LINES: [(&str, &str); 5] = [
    (
        "P2 receive WHAT from P1",
        "A held message arrives. WHAT is its name or its payload.",
    ),
    ("P2 lose WHAT from P1", "A held message is lost."),
    (
        "COMMAND & COMMAND",
        "Both happen at once. Otherwise, a command waits until the one before has played out.",
    ),
    ("> TEXT", "Replaces the sentence for the line above."),
    ("# TEXT", "A comment."),
];

fn http_usage(route: &HttpRoute, process: &str) -> String {
    let keys = |keys: &[HttpKey], separator: &str| {
        keys.iter()
            .map(|key| key.name)
            .collect::<Vec<_>>()
            .join(separator)
    };
    let mut text = format!("{} {process} {}", route.method, route.path);
    if !route.query.is_empty() {
        text += &format!("?{}=…", keys(route.query, "=…&"));
    }
    if !route.body.is_empty() {
        text += &format!(" {{\"{}\":…}}", keys(route.body, "\":…,\""));
    }
    text
}

/// An example and the meaning of each kind of line, with the lab's requests first.
pub fn reference(scenario: &Scenario) -> Vec<(String, &'static str)> {
    let (spec, vocabulary) = (scenario.lab.spec(), Vocabulary::of(scenario));
    let first_with = |roles: &[&str]| {
        let node = vocabulary
            .machine
            .roles()
            .iter()
            .position(|role| roles.contains(role));
        literal(&vocabulary.names[node.unwrap_or(0)])
    };
    let with_names = |(usage, says): (&str, &'static str)| {
        let name = |word: &str| {
            vocabulary
                .names
                .get(["P1", "P2", "P3"].iter().position(|id| *id == word)?)
        };
        let words = usage
            .split(' ')
            .map(|word| name(word).map_or_else(|| word.into(), |name| literal(name)));
        (words.collect::<Vec<_>>().join(" "), says)
    };
    let mut lines = Vec::from_iter(scenario.lab.script_profile().rows.map(|_| with_names(ROW)));
    for operation in spec.operations {
        let arguments: String = operation
            .args
            .iter()
            .map(|param| format!(" {}", param.name.to_uppercase()))
            .collect();
        lines.push((
            format!("{} {}{arguments}", first_with(operation.at), operation.name),
            operation.says,
        ));
    }
    lines.extend(OTHER_LINES.map(with_names));
    lines.extend(KEYWORDS.map(|(_, usage, says)| with_names((usage, says))));
    lines.extend(
        COMMANDS
            .iter()
            .map(|command| with_names((command.usage, command.says))),
    );
    let route = |route: &HttpRoute| {
        (
            http_usage(route, &first_with(route.at)),
            spec.operation(route.operation)
                .map_or("", |operation| operation.says),
        )
    };
    lines.extend(spec.http.iter().map(route));
    lines
}
