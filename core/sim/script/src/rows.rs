//! Rows: the events of each process in order, such as `A: a, b send m1`.

mod order;

use crate::Result;
use crate::cleanup::{self, without_tag};
use crate::header::Header;
use crate::names::{CONNECTIVES, is_doubtful};
use crate::source::{Line, body};
use crate::words::{Dialect, Word, cite, find_keyword, is_any, span_of};
use lightcone_protocol::RowSend;
use lightcone_scenario::{ParseContext, console};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

const ROW_VERBS: [&str; 7] = [
    "send",
    "multicast",
    "broadcast",
    "recv",
    "receive",
    "lose",
    "local",
];

/// Labels of lines on a sheet that are not about a process.
const HEADINGS: &str = "name|author|date|note|question|answer|task|exercise|homework|scenario|steps|setup|nodes|messages|delay|todo";

pub(crate) fn is_row_verb(word: &str) -> bool {
    find_keyword(word, ROW_VERBS).is_some()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum EventKind {
    Local,
    Send,
    Receive,
    Lose,
}

#[derive(Debug)]
struct RowEvent {
    kind: EventKind,
    name: Option<Word>,
    /// For a local event, its first word.
    message: Word,
    /// The processes after `to` or `from`.
    peers: Vec<Word>,
    first: Word,
    span: Range<usize>,
}

#[derive(Debug)]
struct Row {
    label: Word,
    events: Vec<RowEvent>,
}

#[derive(Debug, Default)]
pub(crate) struct Rows {
    by_line: BTreeMap<usize, Row>,
    sends_to_all: bool,
}

/// Whether lines such as `P1: send P2 hello` are all commands, as they were before there were rows.
pub(crate) fn are_commands(lines: &[Line<'_>], header: &Header) -> bool {
    let machine = crate::header::textbook_scenario(header.scenario.lab).machine();
    let ids = header.possible_ids();
    let roles = vec![machine.roles()[0]; ids.len()];
    let cx = ParseContext {
        spec: machine.spec(),
        names: &ids,
        roles: &roles,
        machine: None,
    };
    body(lines)
        .filter(|line| line.whole.split_label().is_some())
        .all(|line| console::parse_sequence(line.whole.text, &cx).is_ok())
}

/// Makes two words of `send(m1)`.
fn split_call(word: &Word) -> Vec<Word> {
    if let Some(call) = word.text.strip_suffix(')')
        && let Some((verb, message)) = call.split_once('(')
        && is_row_verb(verb)
        && !message.is_empty()
    {
        return vec![word.with_text(verb), word.with_text(message)];
    }
    vec![word.clone()]
}

/// Whether each word is an event, as in `a b recv(m2) send(m3)`.
fn is_event_list(words: &[Word]) -> bool {
    let is_call = |word: &Word| split_call(word).len() > 1;
    let is_short = |word: &Word| word.text.chars().filter(|c| c.is_alphabetic()).count() == 1;
    words
        .iter()
        .all(|word| is_call(word) || is_short(word) || is_any(word, "local|internal"))
}

/// `b send(m1)` is one event with its name, unless other rows are lists without commas.
fn read_events(words: &[Word], has_lists: bool) -> Result<Vec<RowEvent>> {
    if has_lists && is_event_list(words) {
        return words
            .iter()
            .map(|word| read_event(&split_call(word)))
            .collect();
    }
    let words: Vec<Word> = words.iter().flat_map(split_call).collect();
    let mut events = Vec::new();
    for part in words.split(|word| is_any(word, ",|;|then") || cleanup::is_arrow_word(word)) {
        // `send m1 recv m2`
        let has_several = part.len() > 2 && is_row_verb(&part[0].text);
        for event in part.chunk_by(|_, next| !(has_several && is_row_verb(&next.text))) {
            events.push(read_event(event)?);
        }
    }
    Ok(events)
}

/// Refuses a name of an event that was meant as a fault, a message or a process.
fn check_event_names(row: &Row, processes: &[String]) -> Result<()> {
    let is_numbered = row.label.text.starts_with(|c: char| c.is_ascii_digit());
    for (i, event) in row.events.iter().enumerate() {
        let Some(name) = event.name.as_ref().filter(|name| !name.is_quoted()) else {
            continue;
        };
        let is_alone = event.span == name.span;
        let follows_receiver = is_alone && i > 0 && !row.events[i - 1].peers.is_empty();
        let is_process = (is_numbered || follows_receiver) && processes.contains(&name.text);
        let is_fault = is_alone && find_keyword(&name.text, ["crash", "die", "restart"]).is_some();
        let is_message =
            name.text.contains("(m") || name.text.contains('(') != name.text.contains(')');
        if is_process || is_fault || is_message {
            return name.error(format!(
                "{} would only be the name of an event; put it in quotes, or write a row such as: \
                 A: a, send m1 to B C, recv m2",
                cite(&name.text)
            ));
        }
    }
    Ok(())
}

/// Refuses a process that would come from a heading, or from the rest of a sentence.
fn check_processes(row: &Row, known: &[String]) -> Result<()> {
    let is_idle = row
        .events
        .iter()
        .all(|event| event.kind == EventKind::Local);
    if is_idle && is_any(&row.label, HEADINGS) {
        return row.label.error(format!(
            "{} would be a process; start a comment with #, or put the name in quotes",
            cite(&row.label.text)
        ));
    }
    let is_no_name = |word: &&Word| {
        is_doubtful(word)
            || is_row_verb(&word.text)
            || is_any(word, CONNECTIVES)
            || is_any(word, "all|everyone|everybody|others|both|process|&")
    };
    let peers = row
        .events
        .iter()
        .flat_map(|event| event.peers.iter().enumerate());
    let mut unknown = peers.filter(|(_, word)| !known.contains(&word.value()));
    // Such as the last word of `send m1 to B slowly`.
    let is_prose = |word: &Word| word.text.len() > 2 && word.text.chars().all(char::is_lowercase);
    match unknown.find(|(i, word)| is_no_name(word) || (*i > 0 && is_prose(word))) {
        Some((_, word)) => word.error(format!(
            "{} would be a process; name each process, and put commas between events",
            cite(&word.text)
        )),
        None => Ok(()),
    }
}

fn read_event(words: &[Word]) -> Result<RowEvent> {
    let verb_at = |i: usize| Some((i, find_keyword(&words.get(i)?.text, ROW_VERBS)?));
    let first = words[0].clone();
    let span = span_of(words);
    let (name, verb, rest) = match verb_at(0).or_else(|| verb_at(1)) {
        Some((i, verb)) => (words[..i].first(), verb, &words[i + 1..]),
        None => (words.first(), "local", &words[1..]),
    };
    let (name, rest) = match rest {
        [rest @ .., keyword, given] if name.is_none() && keyword.is("as") => (Some(given), rest),
        _ => (name, rest),
    };
    let (kind, preposition) = match verb {
        "local" => (EventKind::Local, ""),
        "recv" | "receive" => (EventKind::Receive, "from"),
        "lose" => (EventKind::Lose, "from"),
        _ => (EventKind::Send, "to"),
    };
    let (message, peers) = match (kind, rest) {
        (EventKind::Local, []) => (&first, rest),
        (EventKind::Local, [noun]) if noun.is("event") => (&first, &rest[1..]),
        (EventKind::Local, [extra, ..]) => {
            return extra.error(format!(
                "expected send, recv or a comma before {}, as in: A: a, b send m1, c recv m2",
                cite(&extra.text)
            ));
        }
        (_, []) => return first.error(format!("expected the name of a message, as in: {verb} m1")),
        (_, [message]) => (message, &rest[1..]),
        (_, [keyword, peer]) if keyword.is(preposition) => (peer, &rest[1..]),
        (_, [message, keyword, _, ..]) if keyword.is(preposition) => (message, &rest[2..]),
        (_, [_, extra, ..]) => {
            return extra.error(format!(
                "expected a comma before {}, or a process as in: {verb} m1 {preposition} B",
                cite(&extra.text)
            ));
        }
    };
    let peers = peers
        .iter()
        .filter(|word| !word.is("and"))
        .cloned()
        .collect();
    Ok(RowEvent {
        kind,
        name: name.cloned(),
        message: message.clone(),
        peers,
        first,
        span,
    })
}

impl Rows {
    pub(crate) fn find(lines: &[Line<'_>], header: &Header) -> Result<Rows> {
        let Some(send) = header.scenario.lab.script_profile().rows else {
            return Ok(Rows::default());
        };
        let mut rows = Rows {
            by_line: BTreeMap::new(),
            sends_to_all: send == RowSend::ToAll,
        };
        if are_commands(lines, header) {
            return Ok(rows);
        }
        let mut typed = Vec::new();
        let mut processes = header.possible_ids();
        processes.extend(header.names.iter().map(Word::value));
        for (label, rest) in body(lines).filter_map(|line| line.whole.split_label()) {
            processes.push(label.value());
            typed.push((label, without_tag(cleanup::words(rest, Dialect::Script)?)));
        }
        let has_lists = typed
            .iter()
            .any(|(_, words)| is_event_list(words) && read_events(words, false).is_err());
        for (label, words) in typed {
            let row = Row {
                label,
                events: read_events(&words, has_lists)?,
            };
            check_processes(&row, &processes)?;
            check_event_names(&row, &processes)?;
            rows.by_line.insert(row.label.line, row);
        }
        Ok(rows)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.by_line.is_empty()
    }

    pub(crate) fn has_line(&self, line: &Line<'_>) -> bool {
        self.by_line.contains_key(&line.whole.line)
    }

    pub(crate) fn starts_at(&self, line: &Line<'_>) -> bool {
        self.by_line.keys().next() == Some(&line.whole.line)
    }

    /// The labels, then the processes that events name.
    pub(crate) fn process_words(&self) -> impl Iterator<Item = &Word> {
        let peers = self
            .by_line
            .values()
            .flat_map(|row| &row.events)
            .flat_map(|event| &event.peers);
        self.by_line.values().map(|row| &row.label).chain(peers)
    }

    /// The names of the messages that some row sends.
    pub(crate) fn sent_messages(&self) -> impl Iterator<Item = String> {
        let events = self.by_line.values().flat_map(|row| &row.events);
        events
            .filter(|event| event.kind == EventKind::Send)
            .map(|event| event.message.whole_value())
    }

    /// Makes the run have exactly the processes of the rows, so that clocks have no entries for
    /// others.
    pub(crate) fn add_processes(&self, header: &mut Header) {
        if self.is_empty() {
            return;
        }
        let mut seen: BTreeSet<String> = header.names.iter().map(Word::value).collect();
        let new: Vec<&Word> = self
            .process_words()
            .filter(|word| seen.insert(word.value()))
            .collect();

        // If all new words are ids, such as P1 and P3, the highest decides the size. Otherwise they
        // are the user's names for the processes.
        let ids = header.possible_ids();
        let numbers: Option<Vec<usize>> = new
            .iter()
            .map(|word| Some(ids.iter().position(|id| *id == word.value())? + 1))
            .collect();
        let size = match numbers {
            Some(numbers) => numbers.into_iter().fold(header.names.len(), usize::max),
            None => {
                header.names.extend(new.into_iter().cloned());
                header.names.len()
            }
        };
        header.set_size(size);
    }
}
