//! Keeps a script from inventing a process, key, lock or queue that its author did not mean.
//!
//! A request's *naming argument* is the one that names its key, lock or queue. A *note* warns the
//! author about a likely mistake, but does not stop the script from compiling.

use crate::Result;
use crate::cleanup::{fold, is_number, plain, spelled_number};
use crate::command::{Command, Verb};
use crate::parse::{Script, Statement};
use crate::vocabulary::Vocabulary;
use crate::words::{Word, cite, implied, is_any};
use lightcone_base::json::quote;
use lightcone_lab_common::lab_names::{NAMING_PARAMS, QUEUE_PARAM};
use lightcone_scenario::console::Keyword;
use lightcone_spec::{Param, ParamType};
use std::collections::{BTreeMap, BTreeSet};

/// Words that say to whom, when or how often, and so are no part of a payload without quotes.
pub(crate) const CONNECTIVES: &str = "to|from|at|via|and|then|but|after|before|while|when|with|\
    which|except|only|as|twice|times|messages|concurrently|simultaneously|later|first|lost|\
    delayed|->|→";
/// Words that are taken for a part of a sentence, and not for a name, unless they are quoted.
const FILLERS: &str = "the|an|to|from|on|at|in|into|of|for|and|then|with|via|again|twice|back|them";
/// Nouns that, like `it`, stand for a name from an earlier line.
const NOUNS: &str = "lock|queue|message";
/// The most notes that one check returns.
const NOTES_MAX: usize = 10;
/// The index of a request's first argument among its words, after the process and the operation.
const FIRST_ARGUMENT: usize = 2;

/// Whether a word is more likely a part of a sentence than a name.
pub(crate) fn is_doubtful(word: &Word) -> bool {
    let text = &word.text;
    let has_punctuation = text.ends_with(['.', ':', '!', '?'])
        || text.starts_with(['\'', '`'])
        || text.contains([',', ';', '(', ')', '=', '<', '>', '→', '←'])
        || text == "-";
    word.key.is_none()
        && !text.starts_with(['"', '[', '{'])
        && (has_punctuation || is_any(word, FILLERS))
}

/// Whether a printed argument would not be read back as a name.
pub(crate) fn needs_quotes(param: &Param, word: &Word) -> bool {
    NAMING_PARAMS.contains(&param.name)
        && (is_doubtful(word) || word.is("it") || is_any(word, NOUNS))
}

/// Refuses a request such as `p1 produce to orders`, whose queue would be called "to".
pub(crate) fn check_arguments(command: &Command) -> Result<()> {
    for (i, word) in command.words.iter().enumerate() {
        let Some(param) = command.param_at(i) else {
            continue;
        };
        let is_name = NAMING_PARAMS.contains(&param.name);
        let is_inner = i + 1 < command.words.len();
        let is_prose = is_inner && (word.is_comma() || is_any(word, FILLERS));
        let is_adverb = param.name == "value" && is_any(word, "again|twice|too");
        let is_count = (is_number(&word.text) || spelled_number(&word.text).is_some())
            && command
                .words
                .get(i + 1)
                .is_some_and(|next| is_any(next, "message|messages|item|items|times|locks"));
        if (is_name && (is_doubtful(word) || is_count)) || is_prose || is_adverb {
            return word.error(format!(
                "{} would be the {}; leave it out, or put it in quotes if you mean that",
                cite(&word.text),
                param.name
            ));
        }
    }
    Ok(())
}

/// The warning about two spellings of what is probably one name.
fn twin_problem(first: &str, second: &Word) -> String {
    format!(
        "{} and {} are different names; spell them alike if they are one",
        cite(first),
        cite(&second.value())
    )
}

/// Refuses processes such as P2 and P₂, and returns notes about those such as P2 and p2.
pub(crate) fn check_processes(names: &[Word]) -> Result<Vec<String>> {
    let mut spellings = BTreeMap::new();
    let mut notes = Vec::new();
    for word in names {
        let name = word.value();
        let earlier = spellings.insert(fold(&name), name.clone());
        match earlier.filter(|first| *first != name) {
            Some(first) if plain(&first) == plain(&name) => {
                return word.error(twin_problem(&first, word));
            }
            Some(first) => notes.push(twin_problem(&first, word)),
            None => {}
        }
    }
    Ok(notes)
}

/// The parameter that names a request's key, lock or queue, and the index of its word unless the
/// argument is omitted.
fn naming_argument(command: &Command) -> Option<(&'static Param, Option<usize>)> {
    let Verb::Request(Some(operation)) = command.verb else {
        return None;
    };
    let param = operation
        .args
        .iter()
        .find(|param| NAMING_PARAMS.contains(&param.name))?;
    let index = (FIRST_ARGUMENT..command.words.len()).find(|&i| command.param_at(i) == Some(param));
    Some((param, index))
}

/// Whether a request was rewritten from a phrase. Its operation was then not typed, so that word
/// covers no bytes of the script.
fn is_from_phrase(request: &Command) -> bool {
    request.words[1].span.is_empty()
}

/// Reads the `tea` of `p1 produce tea` as the payload, if the other lines only consume from the
/// default queue. Returns a note for each such word that no other line uses as a queue.
pub(crate) fn find_payloads(statements: &mut [Statement]) -> Vec<String> {
    // Sort the words in a queue's place into certain queues and possible payloads.
    let mut doubtful = Vec::new();
    let mut queues = BTreeSet::new();
    let mut has_consumer = false;
    for Statement { command, time, .. } in statements {
        let argument = naming_argument(command).filter(|(param, _)| param.name == QUEUE_PARAM);
        let (Verb::Request(Some(operation)), Some((param, index))) = (command.verb, argument)
        else {
            continue;
        };
        let produces = operation.name == "produce";
        has_consumer |= ["consume", "drain"].contains(&operation.name);

        let default = param.default.unwrap_or_default();
        let Some(word) = index
            .map(|i| &command.words[i])
            .filter(|word| !word.is("it") && quote(&word.value()) != default)
        else {
            continue;
        };
        // The word is certainly a queue if it has a key, if the line has a time as in a printed
        // run, or if it comes from a phrase.
        let is_explicit = word.key.is_some() || time.is_some() || is_from_phrase(command);
        let lacks_payload = command.words.len() == FIRST_ARGUMENT + 1;
        if produces && !is_explicit && lacks_payload {
            doubtful.push((word.value(), default, command));
        } else {
            queues.insert(word.value());
        }
    }

    doubtful.retain(|(name, ..)| !queues.contains(name));
    let mut notes = Vec::new();
    for (name, default, Command { words, .. }) in doubtful {
        let reading = if has_consumer && queues.is_empty() {
            words.insert(FIRST_ARGUMENT, implied(&words[FIRST_ARGUMENT], default));
            format!("a payload for the queue {default}")
        } else {
            "a queue, from which no line consumes".into()
        };
        notes.push(format!(
            "in line {}, {} is {reading}",
            words[0].line,
            cite(&name)
        ));
    }
    notes.truncate(NOTES_MAX);
    notes
}

/// Replaces `it` and `lock` by the only name that earlier lines use. Returns notes about names that
/// are probably slips.
pub(crate) fn resolve(statements: &mut [Statement]) -> Result<Vec<String>> {
    let mut names = BTreeSet::<String>::new();
    let mut payloads = BTreeSet::new();
    let mut spellings = BTreeMap::new();
    let mut notes = Vec::new();
    for Statement { command, .. } in statements {
        let Some((param, index)) = naming_argument(command) else {
            continue;
        };
        let line = command.words[0].line;
        let mut default = command.words[0].with_text(param.default.unwrap_or("it"));
        let word = index.map_or(&mut default, |i| &mut command.words[i]);

        let is_noun = is_any(word, NOUNS) && !names.is_empty();
        if (word.is("it") || is_noun) && !names.contains(&word.text) {
            word.text = match (names.first(), param.default) {
                (Some(only), _) if names.len() == 1 => quote(only),
                (None, Some(default)) => default.into(),
                _ => {
                    return word.error(format!(
                        "it is not clear which {} is meant; give its name",
                        param.name
                    ));
                }
            };
        }

        // A new name is probably a slip if it respells an earlier one, is a lock mode, is the
        // default although other lines give names, or was a payload in an earlier line.
        let name = word.value();
        if !name.is_empty() && !names.contains(&name) {
            let is_lock_mode = is_any(word, "shared|exclusive");
            let is_omitted_after_others = index.is_none() && !names.is_empty();
            let was_payload = param.name == QUEUE_PARAM && payloads.contains(&name);

            names.insert(name.clone());
            let other_spelling = spellings.insert(fold(&name), name.clone());
            if let Some(first) = other_spelling
                && index.is_some()
            {
                notes.push(format!("in line {line}, {}", twin_problem(&first, word)));
            } else if is_lock_mode || is_omitted_after_others || was_payload {
                notes.push(format!(
                    "line {line} uses the {} {}, which no earlier line does",
                    param.name,
                    cite(&name)
                ));
            }
        }

        for (i, word) in command.words.iter().enumerate() {
            if command
                .param_at(i)
                .is_some_and(|param| param.takes == ParamType::Json)
            {
                payloads.insert(word.value());
            }
        }
    }
    notes.truncate(NOTES_MAX);
    Ok(notes)
}

/// Notes about commands that are valid, but often typed with another meaning.
pub(crate) fn find_ambiguities(statements: &[Statement], vocabulary: &Vocabulary) -> Vec<String> {
    let mut partition_words: &[Word] = &[];
    let mut latest_requests = BTreeMap::new();
    let mut notes = Vec::new();
    for Statement { command, time, .. } in statements {
        let subject = vocabulary.find(&command.words[0].value());
        let mut asks_again = false;
        match command.verb {
            // Skip commands with a time. They may come from a printed run, which means exactly what
            // it says.
            Verb::Action(Keyword::Partition | Keyword::Heal) if time.is_none() => {
                partition_words = &command.words
            }
            Verb::Request(Some(operation)) if time.is_none() => {
                let arguments =
                    Vec::from_iter(command.words[FIRST_ARGUMENT..].iter().map(Word::value));
                let request = (operation.name, arguments);
                let previous = latest_requests.insert(subject, request.clone());
                asks_again = previous == Some(request)
                    && ["acquire", "lock"].contains(&operation.name)
                    && is_from_phrase(command);
            }
            _ => {}
        }

        let is_left_out = subject.is_some()
            && partition_words.iter().any(|word| word.is("|"))
            && partition_words
                .iter()
                .all(|word| vocabulary.find(&word.value()) != subject);
        let reading = match (naming_argument(command), &command.words[..]) {
            (_, [name, ..]) if is_left_out => {
                format!(
                    "{} reaches neither side of the partition, which does not list it",
                    name.value()
                )
            }
            (_, [name, ..]) if asks_again => {
                format!("{} asks for the lock once more", name.value())
            }
            // The key, lock or queue has the name of a process.
            (Some((param, Some(i))), words)
                if vocabulary
                    .find_exactly(words[i].value().trim_start_matches('/'))
                    .is_some() =>
            {
                format!(
                    "{} is the {}, not the process",
                    cite(&words[i].value()),
                    param.name
                )
            }
            // `put x x+1`
            (Some(_), [.., value]) if !value.is_quoted() && value.text.contains('+') => {
                format!("{} is text, and is not calculated", cite(&value.text))
            }
            // `wait 2`
            (_, [_, digit])
                if command.verb == Verb::Wait
                    && digit.span.len() == 1
                    && digit.text.len() == 1
                    && digit.text != "0" =>
            {
                format!("the wait is {0} ms; write {0}s for seconds", digit.text)
            }
            _ => continue,
        };
        notes.push(format!("in line {}, {reading}", command.words[0].line));
    }
    notes.truncate(NOTES_MAX);
    notes
}

/// A note if a line seems meant to come between a consumer's receive and its acknowledgement.
pub(crate) fn find_late_interruption(script: &Script) -> Option<String> {
    let Script {
        statements,
        vocabulary,
        scenario,
        ..
    } = script;
    if scenario.setup.fields.explicit_value("auto_ack").is_some() {
        return None;
    }
    let name = |statement: &Statement| match statement.command.verb {
        Verb::Request(Some(operation)) => operation.name,
        verb => verb.name(),
    };
    let process = |statement: &Statement| {
        vocabulary.find(&statement.command.process_words(vocabulary).next()?.value())
    };

    let interrupts = |consume: &Statement, next: &Statement| {
        name(consume) == "consume"
            && matches!(name(next), "ack" | "nack" | "crash")
            && process(consume) == process(next)
            && next.time.is_none()
            && next.anchor.is_none()
            && !next.is_simultaneous
    };
    let mut pairs = statements
        .windows(2)
        .take_while(|pair| pair[0].command.verb != Verb::Hold);
    let pair = pairs.find(|pair| interrupts(&pair[0], &pair[1]))?;
    Some(format!(
        "line {} also acknowledges what it consumes; to prevent that, add: set auto_ack=false",
        pair[0].first_word().line
    ))
}
