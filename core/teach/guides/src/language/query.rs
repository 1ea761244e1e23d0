//! Queries that compute a guide's answers from the trace, so that no answer is hard-coded.

use lightcone_base::clock::{self, Relation};
use lightcone_base::json::{InputError, JsonValue};
use lightcone_engine::Run;
use lightcone_engine::event_ref::{EventRef, Token, format_token, tokenize};
use lightcone_spec::migrations::former_field_name;
use lightcone_trace::RecordId;
use lightcone_trace::causality::relation;
use std::collections::BTreeSet;

/// A question about a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Query {
    /// The protocol's own clock after an event, or the simulator's if the protocol keeps none.
    Clock(EventRef),
    /// The vector timestamp computed by the simulator.
    Stamp(EventRef),
    Lamport(EventRef),
    /// The causal relation of two events.
    Relation(EventRef, EventRef),
    /// An event's label. The labels of all matching events are the choices.
    Label(EventRef),
    /// The order of the matching events.
    Order(EventRef),
    /// The process at which an event happens.
    Node(EventRef),
    /// The number of matching events.
    Count(EventRef),
    Exists(EventRef),
    /// The value at a path in an event's data.
    Value(EventRef, String),
    /// A field of a process just after an event: (event, process, field).
    Field(EventRef, String, String),
}

/// A correct answer. Its variant determines the input control.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// Process names and their components.
    Clock(Vec<String>, Vec<u32>),
    Number(u64),
    /// The options and the index of the correct one.
    Choice(Vec<String>, usize),
    /// Texts in the correct order.
    Order(Vec<String>),
    Text(String),
}

/// The choices of a relation question.
const RELATION_CHOICES: [&str; 3] = [
    "a → b: a happened before b",
    "b → a: b happened before a",
    "a ∥ b: a and b are concurrent",
];

impl Query {
    /// Parses a query such as `clock receive P2 #1`.
    pub fn parse(line: &str) -> Result<Query, String> {
        let (word, rest) = line
            .trim()
            .split_once(char::is_whitespace)
            .unwrap_or((line.trim(), ""));
        let parse_event = || EventRef::parse(rest);
        Ok(match word {
            "clock" => Query::Clock(parse_event()?),
            "stamp" => Query::Stamp(parse_event()?),
            "lamport" => Query::Lamport(parse_event()?),
            "label" => Query::Label(parse_event()?),
            "order" => Query::Order(parse_event()?),
            "node" => Query::Node(parse_event()?),
            "count" => Query::Count(parse_event()?),
            "exists" => Query::Exists(parse_event()?),
            "relation" => {
                match <[EventRef; 2]>::try_from(EventRef::parse_list(&tokenize(rest)?)?) {
                    Ok([a, b]) => Query::Relation(a, b),
                    Err(_) => return Err("relation takes two events separated by a comma".into()),
                }
            }
            "value" => {
                let (path, event) = rest
                    .split_once(" of ")
                    .ok_or("expected value PATH of EVENT")?;
                Query::Value(EventRef::parse(event)?, path.trim().to_string())
            }
            "field" => {
                let (field, event) = rest
                    .split_once(" after ")
                    .ok_or("expected field PROCESS NAME after EVENT")?;
                match tokenize(field)?.as_slice() {
                    [Token::Word(node), name] => {
                        Query::Field(EventRef::parse(event)?, node.clone(), unquoted_text(name))
                    }
                    _ => return Err("expected field PROCESS NAME after EVENT".into()),
                }
            }
            _ => {
                let known = "clock, stamp, lamport, relation, label, order, node, count, exists, \
                             value, field";
                return Err(format!("unknown query {word}; expected one of {known}"));
            }
        })
    }

    /// The events to reveal with the answer.
    pub fn events(&self) -> Vec<&EventRef> {
        match self {
            Query::Relation(a, b) => vec![a, b],
            Query::Exists(_) | Query::Count(_) | Query::Order(_) => Vec::new(),
            Query::Clock(e)
            | Query::Stamp(e)
            | Query::Lamport(e)
            | Query::Label(e)
            | Query::Node(e)
            | Query::Value(e, _)
            | Query::Field(e, ..) => vec![e],
        }
    }

    /// Whether the answer is a clock, which the diagram must then hide.
    pub fn is_clock(&self) -> bool {
        matches!(self, Query::Clock(_) | Query::Stamp(_) | Query::Lamport(_))
    }

    /// Computes the answer from a complete run.
    pub fn answer(&self, complete_run: &Run, choices: &[String]) -> Result<Answer, String> {
        let trace = complete_run.trace();
        let find = |event: &EventRef| event.require(complete_run);
        let stamp = |id| {
            complete_run
                .observer_clock(id)
                .ok_or("this event has no timestamp")
        };
        let labels = |event: &EventRef| {
            event
                .all(complete_run)
                .into_iter()
                .map(|id| complete_run.label(id))
        };
        match self {
            Query::Clock(e) => {
                let id = find(e)?;
                let clock = match complete_run.own_clock(id) {
                    Some((_, after)) => after,
                    None => stamp(id)?,
                };
                Ok(clock_answer(complete_run, clock))
            }
            Query::Stamp(e) => Ok(clock_answer(complete_run, stamp(find(e)?)?)),
            Query::Lamport(e) => Ok(Answer::Number(trace.record(find(e)?).lamport.into())),
            Query::Relation(a, b) => {
                let found = relation(trace, find(a)?, find(b)?)
                    .ok_or("one of the events has no timestamp")?;
                let correct = match found {
                    Relation::Before => 0,
                    Relation::After => 1,
                    Relation::Concurrent => 2,
                    Relation::Equal => return Err("relation needs two different events".into()),
                };
                Ok(Answer::Choice(
                    RELATION_CHOICES.map(String::from).to_vec(),
                    correct,
                ))
            }
            Query::Order(e) => {
                let labels: Vec<String> = labels(e).collect();
                if labels.len() < 2 || BTreeSet::from_iter(&labels).len() < labels.len() {
                    return Err("order needs two or more labels, all different".into());
                }
                Ok(Answer::Order(labels))
            }
            Query::Node(e) => {
                let processes = complete_run.scenario().processes();
                let node = usize::from(trace.record(find(e)?).node);
                let correct = processes
                    .get(node)
                    .ok_or("this event does not belong to a process")?;
                // A client is not a plausible answer to a question about servers, so offer only the
                // processes with the correct one's role. If no other has that role, offer them all.
                let is_alone_in_role =
                    processes.iter().filter(|p| p.role == correct.role).count() == 1;
                let plausible = processes
                    .iter()
                    .filter(|p| is_alone_in_role || p.role == correct.role);
                text_answer(
                    correct.name.clone(),
                    choices,
                    plausible.map(|p| p.name.clone()),
                )
            }
            Query::Count(e) => Ok(Answer::Number(e.all(complete_run).len() as u64)),
            Query::Exists(e) => {
                let exists = e.find(complete_run).is_some();
                let correct = if exists { 0 } else { 1 };
                Ok(Answer::Choice(vec!["yes".into(), "no".into()], correct))
            }
            Query::Label(e) => text_answer(
                complete_run.label(find(e)?),
                choices,
                BTreeSet::from_iter(labels(e)),
            ),
            Query::Value(e, path) => {
                let value = value_at_path(&complete_run.data(find(e)?), path);
                text_answer(value.map_err(|e| e.to_string())?, choices, [])
            }
            Query::Field(e, node, name) => text_answer(
                process_field_after(complete_run, find(e)?, node, name)?,
                choices,
                [],
            ),
        }
    }
}

fn unquoted_text(token: &Token) -> String {
    match token {
        Token::Text(text) => text.clone(),
        other => format_token(other),
    }
}

/// The answer for a clock. A clock with a single component is asked for as a number.
fn clock_answer(run: &Run, clock: Vec<u32>) -> Answer {
    match clock.as_slice() {
        [one] => Answer::Number((*one).into()),
        _ => Answer::Clock(
            run.names().iter().take(clock.len()).cloned().collect(),
            clock,
        ),
    }
}

/// Offers the guide's choices, or else those from the run. If there are none, the reader types the
/// answer.
fn text_answer(
    correct: String,
    choices: &[String],
    from_run: impl IntoIterator<Item = String>,
) -> Result<Answer, String> {
    let options = if choices.is_empty() {
        Vec::from_iter(from_run)
    } else {
        choices.to_vec()
    };
    match options.iter().position(|option| *option == correct) {
        Some(position) => Ok(Answer::Choice(options, position)),
        None if options.is_empty() => Ok(correct
            .parse()
            .map_or(Answer::Text(correct), Answer::Number)),
        None => Err(format!(
            "the answer “{correct}” is not among the choices {}",
            options.join(", ")
        )),
    }
}

/// The value at a path such as `a.b` in the JSON text `data`.
fn value_at_path(data: &str, path: &str) -> Result<String, InputError> {
    let mut doc = JsonValue::parse(data)?;
    for key in path.split('.') {
        doc = doc.object()?.need(key)?;
    }
    Ok(doc.payload()?.display_text())
}

fn process_field_after(
    complete_run: &Run,
    id: RecordId,
    node: &str,
    name: &str,
) -> Result<String, String> {
    let mut replay = complete_run.fork();
    replay.seek(id + 1);
    let frame = replay.with_ids().frame();
    let process = frame
        .processes
        .iter()
        .find(|p| p.name == node)
        .ok_or_else(|| format!("there is no process {node}"))?;
    let names = || {
        process
            .fields
            .iter()
            .map(|f| f.name.as_str())
            .collect::<Vec<_>>()
            .join(", ")
    };
    let spec = complete_run.scenario().lab.spec();
    let found = process
        .fields
        .iter()
        .find(|f| f.name == name || former_field_name(spec.former, spec.id, &f.name) == Some(name));
    found
        .map(|f| f.value.clone())
        .ok_or_else(|| format!("{node} has no field {name}; expected one of {}", names()))
}

impl Answer {
    /// The correct input, with one text per field or list item.
    pub fn correct_input(&self) -> Vec<String> {
        match self {
            Answer::Clock(_, numbers) => numbers.iter().map(u32::to_string).collect(),
            Answer::Number(n) => vec![n.to_string()],
            Answer::Choice(options, correct) => vec![options[*correct].clone()],
            Answer::Order(texts) => texts.clone(),
            Answer::Text(text) => vec![text.clone()],
        }
    }

    /// Whether the reader's input is correct.
    pub fn is_correct(&self, input: &[String]) -> bool {
        let plain = |text: &String| text.trim().trim_matches('"').to_string();
        let numbers = input.iter().map(|text| text.trim().parse::<u64>());
        match self {
            Answer::Clock(_, clock) => numbers.eq(clock.iter().map(|&n| Ok(n.into()))),
            Answer::Number(n) => numbers.eq([Ok(*n)]),
            _ => input
                .iter()
                .map(plain)
                .eq(self.correct_input().iter().map(plain)),
        }
    }

    /// The answer formatted for display.
    pub fn text(&self) -> String {
        match self {
            Answer::Clock(_, numbers) => clock::format_vector(numbers),
            Answer::Order(texts) => texts.join(", then "),
            other => other.correct_input().remove(0),
        }
    }
}
