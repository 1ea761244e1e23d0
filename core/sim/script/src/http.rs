//! Connects HTTP requests with the rest of a script: the user's names, and the lines around them.
//!
//! A request is a [`Command`] whose words are a method, a node, a target and perhaps a body, whether
//! it was written as `POST S1 /acquire {…}` or as a call of curl.

mod assumptions;
pub(crate) mod demo;
pub(crate) mod routes;

use crate::cleanup::{Quotes, is_blank};
use crate::command::{Command, Verb};
use crate::parse::Statement;
use crate::source::{Line, body};
use crate::vocabulary::{Vocabulary, command_keywords};
use crate::words::{Fragment, Word, join};
use demo::split_port;
use lightcone_base::json::{JsonObject, JsonValue, list, quote};
use lightcone_spec::{HttpRoute, HttpTarget, LabSpec, ParamType};
use percent_encoding::percent_decode_str;

const METHODS: [&str; 5] = ["GET", "POST", "PUT", "PATCH", "DELETE"];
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
/// Without limits, each unclosed bracket would read the whole script again and again.
const BODY_BYTES_MAX: usize = 20_000;
const BODY_OBJECTS_MAX: usize = 16;

/// Skips the `at 40:` or `when P1 send:` before a command.
pub(crate) fn without_time(line: Fragment<'_>) -> Fragment<'_> {
    if !["at", "after", "when", "as"].contains(&line.split_first().0) {
        return line;
    }
    let mut quotes = Quotes::default();
    let colon = line.text.find(|c| !quotes.cover(c) && c == ':');
    colon.map_or(line, |colon| line.skip(colon + 1))
}

/// Whether a line is worth reading for requests. Unlike reading it, this needs no lab.
pub(crate) fn may_have_request(line: Fragment<'_>) -> bool {
    let has_method = || {
        line.text
            .split([' ', '\t', ',', ';', ':'])
            .any(|word| METHODS.contains(&word))
    };
    let is_row = || {
        without_time(line)
            .split_label()
            .is_some_and(|(label, _)| !METHODS.contains(&label.text.as_str()))
    };
    crate::curl::command_of(line).is_some()
        || (line.text.contains('/') && has_method() && !is_row())
}

/// A target without its query.
pub(crate) fn path_of(target: &Word) -> &str {
    target.text.split('?').next().unwrap_or_default()
}

pub(crate) fn find_route(spec: &LabSpec, method: &str, target: &str) -> Option<&'static HttpRoute> {
    spec.http
        .iter()
        .find(|route| route.method == method && route.matches_path(target))
}

pub(crate) fn route_of(words: &[Word], vocabulary: &Vocabulary) -> Option<&'static HttpRoute> {
    find_route(
        vocabulary.machine.spec(),
        &words[0].text,
        &words.get(2)?.text,
    )
}

pub(crate) fn body_text(body: &Word, key: &str) -> Option<String> {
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

fn takes_body(line: Fragment<'_>) -> bool {
    ["POST", "PUT"].contains(&without_time(line).split_first().0)
}

/// Extends a line such as `POST /acquire` to the end of a body that follows it in `text`.
pub(crate) fn with_body<'a>(text: &'a str, line: Fragment<'a>) -> Option<Fragment<'a>> {
    if !takes_body(line) {
        return None;
    }
    let request = without_time(line);
    // A bracket inside a word belongs to the path, as in `/write/{key}`.
    let starts_word = |&(at, _): &(usize, &str)| request.text[..at].ends_with(is_blank);
    let start = match request.text.match_indices('{').find(starts_word) {
        Some((start, _)) => request.offset + start,
        None => text.len() - text[line.span().end..].trim_start().len(),
    };
    let rest = &text[start..text.floor_char_boundary(start + BODY_BYTES_MAX)];
    let mut ends = rest.match_indices('}').take(BODY_OBJECTS_MAX);
    let body = ends.find_map(|(end, _)| {
        let body = &rest[..=end];
        Some((body, JsonValue::parse(body).ok()?.object().ok()?))
    });
    let (body, mut object) = body?;

    // Released scripts skip what follows a body on the same line, except in a line that has a time,
    // has a bracket in its path or ends in a bracket. Their runs must not change.
    let is_on_line = start + body.len() <= line.span().end;
    let is_first_bracket = !text[line.offset..start].contains('{');
    let is_cut = request.offset == line.offset && is_first_bracket && !line.text.ends_with('}');
    if is_on_line && !is_cut {
        return None;
    }

    // A line of JSON with one key may be an action of its own, as in `{"crash": {"node": "b2"}}`.
    // A write's value may be an object too.
    let is_action = match &object.keys()[..] {
        [key] if (is_on_line || key != "value") && !body.contains('\n') => {
            key == "http"
                || command_keywords().any(|keyword| keyword == key)
                || object.take(key).is_some_and(|value| value.is_object())
        }
        _ => false,
    };
    (!is_action).then(|| line.with_text(&text[line.offset..start + body.len()]))
}

/// A note about the first request whose line goes on after [`with_body`] has ended it.
pub(crate) fn find_skipped_text(text: &str, lines: &[Line<'_>]) -> Option<String> {
    let has_skipped_text = |line: &Fragment<'_>| {
        let rest = text[line.span().end..].split(['\n', '\r', '#', '/']).next();
        takes_body(*line) && rest.is_some_and(|rest| rest.contains(char::is_alphanumeric))
    };
    let line = body(lines).map(|line| line.whole).find(has_skipped_text)?;
    Some(format!(
        "the text after the body of line {} is skipped; put it on a line of its own",
        line.line
    ))
}

/// A note about the first request that names no node.
pub(crate) fn find_implied_node(
    statements: &[Statement],
    vocabulary: &Vocabulary,
) -> Option<String> {
    let requests = statements.iter().map(|statement| &statement.command);
    let mut requests = requests.filter(|command| command.verb == Verb::Http && !command.is_curl);
    let node =
        requests.find_map(|command| command.words.get(1).filter(|node| node.span.is_empty()))?;
    let name = vocabulary.name(0);
    Some(format!(
        "line {} names no node before its path, so {name} gets it",
        node.line
    ))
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
