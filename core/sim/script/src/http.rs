//! Connects HTTP requests with the rest of a script: the user's names, and earlier messages.

use crate::Result;
use crate::command::{Command, Effect, Verb};
use crate::curl::demo::split_port;
use crate::parse::Statement;
use crate::vocabulary::Vocabulary;
use crate::words::{Word, cite, implied, join};
use lightcone_base::json::{JsonObject, JsonValue, list, quote};
use lightcone_lab_common::lab_names::QUEUE_PARAM;
use lightcone_spec::{HttpRoute, HttpTarget, LabSpec, ParamType, Values};
use lightcone_trace::{Action, NodeId};
use percent_encoding::percent_decode_str;
use std::collections::{BTreeMap, VecDeque};

/// Assignments agree on the routes of a causal store, but not on these keys.
const KEY_SPELLINGS: [(&str, &str); 4] = [
    ("vector_clock", "vector"),
    ("clock", "vector"),
    ("vc", "vector"),
    ("sender_id", "sender"),
];
/// Arguments of any JSON whose keys or items are processes.
const PROCESS_COLLECTIONS: [&str; 2] = ["vector", "voters"];
/// Enough to consume and process a message with the usual settings.
const CALL_GAP_US: u64 = 100_000;
/// More would not fit into a sentence.
const LISTED_IDS_MAX: usize = 10;

pub(crate) fn find_route(spec: &LabSpec, method: &str, target: &str) -> Option<&'static HttpRoute> {
    spec.http
        .iter()
        .find(|route| route.method == method && route.matches_path(target))
}

fn route_of(words: &[Word], vocabulary: &Vocabulary) -> Option<&'static HttpRoute> {
    find_route(
        vocabulary.machine.spec(),
        &words[0].text,
        &words.get(2)?.text,
    )
}

fn body_text(body: &Word, key: &str) -> Option<String> {
    let value = JsonValue::parse(&body.text)
        .ok()?
        .object()
        .ok()?
        .take(key)?;
    Some(value.payload().ok()?.display_text())
}

fn query_text(pair: &str, key: &str) -> Option<String> {
    let value = pair.strip_prefix(key)?.strip_prefix('=')?.replace('+', " ");
    Some(percent_decode_str(&value).decode_utf8_lossy().into())
}

/// The value of `key` in a request's body or query.
pub(crate) fn client_name(key: &str, target: &Word, body: Option<&Word>) -> Option<String> {
    match body {
        Some(body) => body_text(body, key),
        None => target
            .text
            .split(['?', '&'])
            .find_map(|pair| query_text(pair, key)),
    }
}

/// The key with which a request names its client, and that name.
pub(crate) fn named_client(
    command: &Command,
    vocabulary: &Vocabulary,
) -> Option<(&'static str, String)> {
    let words = &command.words;
    let HttpTarget::Client { key, .. } = route_of(words, vocabulary)?.performer else {
        return None;
    };
    Some((key, client_name(key, &words[2], words.get(3))?))
}

/// The id for a demo's host or a user's name. Any other text stays.
fn id_of<'a>(name: &'a str, vocabulary: &'a Vocabulary) -> &'a str {
    for (address, id) in &vocabulary.addresses {
        if address == name || split_port(address).0 == name {
            return id;
        }
    }
    // In released scripts, a body has ids, even if one is also another process's name.
    if vocabulary.machine.names().iter().any(|id| id == name) {
        return name;
    }
    vocabulary
        .find_exactly(name)
        .map_or(name, |node| vocabulary.id(node))
}

/// A list of processes, or an object whose keys are processes, with ids.
fn collection_with_ids(value: &JsonValue<'_>, vocabulary: &Vocabulary) -> Option<String> {
    if let Ok(items) = value.list() {
        let ids = items
            .iter()
            .map(|item| Some(quote(id_of(&item.string().ok()?, vocabulary))));
        return ids.collect::<Option<Vec<_>>>().map(list);
    }
    let mut object = value.object().ok()?;
    let mut result = JsonObject::new();
    for name in object.keys() {
        result.raw(
            id_of(&name, vocabulary),
            object.take(&name)?.payload().ok()?.json(),
        );
    }
    Some(result.end())
}

fn is_process_key(key: &str, route: &HttpRoute, vocabulary: &Vocabulary) -> bool {
    let operation = vocabulary.machine.spec().operation(route.operation);
    let mut params = operation.iter().flat_map(|operation| operation.args);
    let names_client = matches!(route.performer, HttpTarget::Client { key: own, .. } if own == key);
    names_client
        || params.any(|param| {
            param.name == key
                && matches!(param.takes, ParamType::Node(_) | ParamType::NodeOr { .. })
        })
}

/// `None` for a malformed body, which the reader of requests reports.
fn body_with_ids(body: &str, route: &HttpRoute, vocabulary: &Vocabulary) -> Option<String> {
    let mut object = JsonValue::parse(body).ok()?.object().ok()?;
    let mut result = JsonObject::new();
    for typed in object.keys() {
        let value = object.take(&typed)?;
        let payload = value.payload().ok()?;
        let key = KEY_SPELLINGS
            .iter()
            .find(|(other, own)| *other == typed && route.keys(true).any(|key| key.name == *own))
            .map_or(typed.as_str(), |(_, own)| own);
        if is_process_key(key, route, vocabulary) {
            result.text(key, id_of(&payload.display_text(), vocabulary));
        } else if PROCESS_COLLECTIONS.contains(&key)
            && let Some(json) = collection_with_ids(&value, vocabulary)
        {
            result.raw(key, &json);
        } else {
            result.raw(key, payload.json());
        }
    }
    Some(result.end())
}

fn target_with_ids(target: &str, route: &HttpRoute, vocabulary: &Vocabulary) -> String {
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let segments = path
        .split('/')
        .zip(route.path.split('/'))
        .map(|(segment, pattern)| {
            if is_process_key(pattern.trim_matches(['{', '}']), route, vocabulary) {
                id_of(segment, vocabulary)
            } else {
                segment
            }
        });
    let mut result = join(segments, "/");

    for (i, pair) in query.split_terminator('&').enumerate() {
        result.push(if i == 0 { '?' } else { '&' });
        if let HttpTarget::Client { key, .. } = route.performer
            && let Some(name) = query_text(pair, key)
            && vocabulary.find_exactly(&name).is_some()
        {
            result += &format!("{key}={}", id_of(&name, vocabulary));
        } else {
            result += pair;
        }
    }
    result
}

/// Replaces the user's names wherever a request's path, query or body has a process.
pub(crate) fn use_ids(words: &mut [Word], vocabulary: &Vocabulary) {
    let Some(route) = route_of(words, vocabulary) else {
        return;
    };
    words[2].text = target_with_ids(&words[2].text, route, vocabulary);
    if let Some(body) = words.get_mut(3)
        && let Some(json) = body_with_ids(&body.text, route, vocabulary)
    {
        body.text = json;
    }
}

/// What the lines so far do to the queues, if nothing goes wrong.
#[derive(Default)]
struct Ledger {
    /// How many messages each producer has produced.
    counts: BTreeMap<NodeId, u32>,
    /// The ids of each queue's messages that have not been consumed.
    ready: BTreeMap<String, VecDeque<String>>,
    /// The consumer of each other message, by the message's id.
    consumers: BTreeMap<String, NodeId>,
    latest_consumer: Option<NodeId>,
    /// Only the run knows the messages of a workload.
    has_workload: bool,
}

impl Ledger {
    fn record(&mut self, action: &Action, vocabulary: &Vocabulary) {
        self.has_workload |= matches!(action, Action::Workload(_));
        let Action::Request(request) = action else {
            return;
        };
        let name = request.operation.name;
        if !["produce", "consume", "drain"].contains(&name) {
            return;
        }
        let queue = Values::new(request.operation.args, &request.args).text(QUEUE_PARAM);
        let ready = self.ready.entry(queue.to_string()).or_default();
        if name == "produce" {
            let count = self.counts.entry(request.node).or_default();
            *count += 1;
            ready.push_back(format!("{}-{count}", vocabulary.id(request.node)));
            return;
        }
        self.latest_consumer = Some(request.node);
        let taken = if name == "drain" {
            ready.len()
        } else {
            ready.len().min(1)
        };
        self.consumers
            .extend(ready.drain(..taken).map(|id| (id, request.node)));
    }

    fn check_id(&self, id: &String, body: &Word) -> Result<()> {
        if self.has_workload
            || self.consumers.contains_key(id)
            || self.ready.values().any(|ready| ready.contains(id))
        {
            return Ok(());
        }
        let ids = self
            .consumers
            .keys()
            .take(LISTED_IDS_MAX)
            .map(|id| quote(id));
        let advice = if self.consumers.is_empty() {
            "no earlier line consumes one".into()
        } else {
            format!(
                "use {}, or leave out message_id for the latest",
                join(ids, " or ")
            )
        };
        body.error(format!("there is no message {}; {advice}", cite(id)))
    }
}

/// Checks the id of each `/ack`, and lets the message's consumer send one from curl that names
/// nobody. Returns a note about these consumers, if there was a choice.
pub(crate) fn resolve_acks(
    statements: &mut [Statement],
    vocabulary: &Vocabulary,
) -> Result<Option<String>> {
    let is_ack = |command: &Command| {
        command.verb == Verb::Http
            && route_of(&command.words, vocabulary)
                .is_some_and(|route| route.body.iter().any(|key| key.name == "message_id"))
    };
    if !statements
        .iter()
        .any(|statement| is_ack(&statement.command))
    {
        return Ok(None);
    }

    let mut ledger = Ledger::default();
    let mut choices = Vec::new();
    for Statement { command, .. } in statements {
        let effect = command.read_without_roles(vocabulary);
        if !is_ack(command) {
            match effect {
                Ok(Effect::Actions(actions)) => ledger.record(&actions[0], vocabulary),
                Ok(_) => {}
                // Stop, so that this line's error is reported and not one that it causes later.
                Err(_) => break,
            }
            continue;
        }

        let id = command
            .words
            .get(3)
            .and_then(|body| body_text(body, "message_id"));
        // Released scripts may acknowledge an id that nobody has, to show the refusal.
        if let Some(id) = &id
            && (command.is_curl || effect.is_err())
        {
            ledger.check_id(id, &command.words[3])?;
        }

        let holder = id.and_then(|id| ledger.consumers.get(&id).copied());
        if command.is_curl
            && named_client(command, vocabulary).is_none()
            && let Some(consumer) = holder.or(ledger.latest_consumer)
        {
            set_consumer(&mut command.words, vocabulary.id(consumer));
            if ledger.consumers.values().any(|other| *other != consumer) {
                choices.push(format!(
                    "{} sends line {}",
                    vocabulary.name(consumer),
                    command.words[0].line
                ));
            }
        }
    }

    if choices.is_empty() {
        return Ok(None);
    }
    choices.truncate(LISTED_IDS_MAX);
    Ok(Some(format!(
        "without a consumer_id, {}",
        choices.join(", ")
    )))
}

/// Keeps curl from waiting for the visibility timeout between a demo's `/consume` and its `/ack`.
pub(crate) fn pace_deliveries(statements: &mut [Statement], vocabulary: &Vocabulary) {
    let calls = |statement: &Statement, operation: &str| {
        statement.command.is_curl
            && route_of(&statement.command.words, vocabulary)
                .is_some_and(|route| route.operation == operation)
    };
    let first = statements.iter().position(|one| calls(one, "consume"));
    let last = statements.iter().rposition(|one| calls(one, "ack"));
    let (Some(first), Some(last)) = (first, last) else {
        return;
    };
    for i in first..last {
        if statements[i].command.is_curl && statements[i + 1].command.is_curl {
            statements[i].next_in_us = Some(CALL_GAP_US);
        }
    }
}

fn set_consumer(words: &mut Vec<Word>, id: &str) {
    if words.len() == 3 {
        words.push(implied(&words[2], "{}"));
    }
    let rest = words[3].text[1..].trim_start();
    let comma = if rest == "}" { "" } else { "," };
    words[3].text = format!("{{\"consumer_id\":{}{comma}{rest}", quote(id));
}
