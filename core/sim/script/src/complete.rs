//! Suggests how the text at the caret can go on.

use crate::header::{NETWORK_KEYS, lab_ids};
use crate::messages::message_reference;
use crate::parse::{Script, split_time};
use crate::source::{LineKind, lines};
use crate::vocabulary::{KEYWORDS, MESSAGE_VERBS, keyword_of, literal};
use crate::words::{Dialect, Fragment, Word, find_meaning};
use lightcone_engine::Run;
use lightcone_scenario::console::{self, Completion};
use lightcone_scenario::{Labs, ParseContext, Scenario};
use lightcone_spec::ParamType;

/// Records that are simulated to find the messages in transit.
const RECORDS_MAX: u32 = 200_000;
const MESSAGES_MAX: usize = 50;
const COMMON_KEYWORDS: [&str; 10] = [
    "crash",
    "delay",
    "timeout",
    "pause",
    "resume",
    "restart",
    "partition",
    "heal",
    "wait",
    "hold",
];

struct Completer<'a> {
    /// The text before the caret.
    head: &'a str,
    /// The start of the word at the caret.
    word_start: usize,
    completions: Vec<Completion>,
}

/// Completions for the caret at a byte offset. Their `from` counts from the start of the text.
pub fn complete(
    labs: Labs,
    text: &str,
    caret: usize,
    previous: Option<&Scenario>,
) -> Vec<Completion> {
    let head = &text[..text.floor_char_boundary(caret)];
    let line_start = head.rfind('\n').map_or(0, |end| end + 1);
    let word_start = head
        .trim_end_matches(|c: char| !c.is_whitespace() && !",;:".contains(c))
        .len();
    let mut completer = Completer {
        head,
        word_start,
        completions: Vec::new(),
    };

    // The line with the caret is unfinished, so only the others decide the lab and its processes.
    let (current, others): (Vec<_>, Vec<_>) = lines(text)
        .into_iter()
        .partition(|line| (line_start..=head.len()).contains(&line.whole.offset));
    let line = Fragment::of(head).skip(line_start);
    // While the first word is being typed, it does not yet tell the kind of the line.
    let kind = match current.first() {
        Some(typed) if word_start > line.offset => typed.kind,
        _ => LineKind::Body,
    };

    match (kind, Script::without_statements(labs, &others, previous)) {
        (LineKind::Header("lab"), _) => {
            for id in lab_ids(labs) {
                completer.offer(id, "");
            }
        }
        (LineKind::Header("set"), Ok(script)) => completer.complete_setting(&script.scenario),
        (LineKind::Header("break"), Ok(script)) => {
            for switch in script.scenario.lab.spec().switches {
                completer.offer(switch.name, switch.says);
            }
        }
        (LineKind::Body, Ok(script)) => completer
            .complete_body(line, &script, text)
            .unwrap_or_default(),
        _ => {}
    }
    completer.completions
}

/// The beginnings of the lab's usual requests and faults, for an empty line at a byte offset.
pub fn common_commands(scenario: &Scenario, from: usize) -> Vec<Completion> {
    let machine = scenario.machine();
    let names = scenario.display_names();
    let common = Vec::from_iter(scenario.lab.script_profile().menu_operations());
    let mut requests = Vec::new();
    let mut rare_requests = Vec::new();
    for operation in scenario.lab.spec().operations {
        let node = machine
            .roles()
            .iter()
            .position(|role| operation.at.contains(role));
        let text = format!("{} {}", literal(&names[node.unwrap_or(0)]), operation.name);
        // A program does not say which of its requests are common.
        if common.is_empty() || common.contains(&operation.name) {
            requests.push((text, operation.says));
        } else {
            rare_requests.push((text, operation.says));
        }
    }

    let usages = console::COMMANDS.map(|command| (command.usage, command.says));
    let faults = COMMON_KEYWORDS.into_iter().filter_map(|keyword| {
        let (_, says) = KEYWORDS
            .iter()
            .chain(&usages)
            .find(|(usage, _)| keyword_of(usage) == keyword)?;
        Some((keyword.to_string(), *says))
    });
    requests
        .into_iter()
        .chain(faults)
        .chain(rare_requests)
        .map(|(text, says)| Completion { text, from, says })
        .collect()
}

/// The run just before a `receive` that follows `head`.
fn run_before(head: &str, whole_text: &str, script: &Script) -> Option<Run> {
    let has_hold = lines(whole_text).iter().any(|line| {
        line.whole
            .text
            .split([' ', ','])
            .any(|word| word.eq_ignore_ascii_case("hold"))
    });
    let head = head.trim_end().trim_end_matches('&');
    let head = if head.ends_with(':') {
        head.rsplit_once('\n')?.0
    } else {
        head
    };
    let compiled = crate::compile_script(
        script.labs,
        &format!("{}\n{head}", if has_hold { "" } else { "hold" }),
        Some(&script.scenario),
    )
    .ok()?;
    let mut run = Run::new(compiled.scenario);
    run.seek_time(run.scenario().until_us, RECORDS_MAX)
        .then_some(run)
}

impl Completer<'_> {
    fn offer_from(&mut self, from: usize, text: String, says: &'static str) {
        if text
            .to_lowercase()
            .starts_with(&self.head[from..].to_lowercase())
            && self.completions.iter().all(|known| known.text != text)
        {
            self.completions.push(Completion { text, from, says });
        }
    }

    fn offer(&mut self, text: impl Into<String>, says: &'static str) {
        self.offer_from(self.word_start, text.into(), says);
    }

    fn complete_setting(&mut self, scenario: &Scenario) {
        let has_key = self.head[self.word_start..].contains('=');
        for param in scenario.lab.spec().setup {
            let values: &[&str] = if has_key {
                match param.takes {
                    ParamType::Bool => &["true", "false"],
                    ParamType::Choice(choices) => choices,
                    _ => param.default.as_slice(),
                }
            } else {
                // Until the `=` is typed, offer each key once, without a value.
                &[""]
            };
            for value in values {
                self.offer(format!("{}={value}", param.name), param.says);
            }
        }
        for key in NETWORK_KEYS {
            self.offer(format!("{key}="), "A setting of all links.");
        }
    }

    fn complete_body(&mut self, line: Fragment<'_>, script: &Script, text: &str) -> Option<()> {
        let vocabulary = &script.vocabulary;

        // Skip a row's label or the line's time, and find the command that the caret is in.
        let has_rows = script.scenario.lab.script_profile().rows.is_some();
        let row = if has_rows { line.split_label() } else { None };
        let rest = match row {
            Some((_, events)) => events,
            None => split_time(line, vocabulary).ok()?.1,
        };
        let words = rest.words(Dialect::Script).ok()?;
        let command = words
            .rsplit(|word| word.is_comma() || word.is("&"))
            .next()?;
        let finished: Vec<&Word> = command
            .iter()
            .filter(|word| word.span.end <= self.word_start)
            .collect();
        let start = command
            .first()
            .map_or(self.head.len(), |first| first.span.start);

        let names: Vec<String> = vocabulary.names.iter().map(|name| literal(name)).collect();
        let offer_names =
            |completer: &mut Self| names.iter().for_each(|name| completer.offer(name, ""));
        let is_arrival = |word: &Word| find_meaning(&word.text, &MESSAGE_VERBS).is_some();
        if row.is_some() {
            match finished[..] {
                [.., last] if is_arrival(last) => {
                    for name in script.rows.sent_messages().take(MESSAGES_MAX) {
                        self.offer(literal(&name), "");
                    }
                }
                [.., last] if last.is("to") || last.is("from") => offer_names(self),
                [] | [_] if !finished.iter().any(|word| word.is("send")) => {
                    self.offer("send", "Sends a message, as in: b send m1");
                    self.offer("recv", "Receives a message, as in: c recv m1");
                }
                _ => {}
            }
            return Some(());
        }

        // Offer what the console would offer, and then the words that only scripts have.
        let cx = ParseContext {
            names: &names,
            ..vocabulary.context()
        };
        for mut completion in console::complete(&self.head[start..], self.head.len() - start, &cx) {
            completion.from += start;
            self.completions.push(completion);
        }
        match finished[..] {
            [] => {
                offer_names(self);
                for (usage, says) in KEYWORDS {
                    self.offer(keyword_of(usage), says);
                }
            }
            [first] | [first, _] if first.is("delay") => offer_names(self),
            [first] if vocabulary.find(&first.value()).is_some() => {
                self.offer("receive", "A held message arrives.");
                self.offer("lose", "A held message is lost.");
            }
            [receiver, verb, ..] if is_arrival(verb) => {
                let run = run_before(&self.head[..start], text, script)?;
                let from = command
                    .get(2)
                    .map_or(self.head.len(), |what| what.span.start);
                let waiting = run.in_transit_to(vocabulary.find(&receiver.value())?);
                for message in waiting.into_iter().take(MESSAGES_MAX) {
                    self.offer_from(from, message_reference(&run, message), "In transit");
                }
            }
            _ => {}
        }
        Some(())
    }
}
