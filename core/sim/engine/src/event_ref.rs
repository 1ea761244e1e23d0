//! Textual references to events: `receive P2 #1`, `send P1 "m2"`, `deliver P3 last`,
//! `receive P3 from P1`. A step can also name a time: `at 40 ms`, `P2 at 40 ms`.

use crate::Run;
use lightcone_base::json::JsonValue;
use lightcone_spec::TIME_US_MAX;
use lightcone_spec::migrations::former_wording;
use lightcone_trace::{NO_NODE, RecordId, RecordKind};
use std::fmt;

/// A token of a reference, or of a guide command that contains references.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Token {
    Word(String),
    /// A quoted text, without its quotes.
    Text(String),
    Comma,
}

/// Splits a line into words, quoted texts and commas.
pub fn tokenize(line: &str) -> Result<Vec<Token>, String> {
    let mut found = Vec::new();
    let mut rest = line.trim_start();
    while !rest.is_empty() {
        let len = if rest.starts_with('"') {
            let len = quoted_len(rest).ok_or_else(|| format!("missing closing quote in {rest}"))?;
            let text = JsonValue::parse(&rest[..len])
                .and_then(|doc| doc.string())
                .map_err(|e| e.what)?;
            found.push(Token::Text(text));
            len
        } else if rest.starts_with(',') {
            found.push(Token::Comma);
            1
        } else {
            let len = rest
                .find(|c: char| c.is_whitespace() || c == ',' || c == '"')
                .unwrap_or(rest.len());
            found.push(Token::Word(rest[..len].to_string()));
            len
        };
        rest = rest[len..].trim_start();
    }
    Ok(found)
}

/// Byte length of the quoted text at the start, including the quotes.
fn quoted_len(text: &str) -> Option<usize> {
    let mut escaped = false;
    for (i, byte) in text.bytes().enumerate().skip(1) {
        match byte {
            _ if escaped => escaped = false,
            b'\\' => escaped = true,
            b'"' => return Some(i + 1),
            _ => {}
        }
    }
    None
}

/// Which of the matching events is meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ordinal {
    /// Counted from 1.
    Number(usize),
    Last,
}

/// A reference to an event by kind, process, sender, label and ordinal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventRef {
    pub kind: RecordKind,
    pub node: Option<String>,
    from: Option<String>,
    label_text: Option<String>,
    ordinal: Ordinal,
}

impl fmt::Display for EventRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind.name())?;
        if let Some(node) = &self.node {
            write!(f, " {node}")?;
        }
        if let Some(from) = &self.from {
            write!(f, " from {from}")?;
        }
        if let Some(text) = &self.label_text {
            write!(f, " “{text}”")?;
        }
        match self.ordinal {
            Ordinal::Number(1) => Ok(()),
            Ordinal::Number(n) => write!(f, " #{n}"),
            Ordinal::Last => f.write_str(" last"),
        }
    }
}

impl EventRef {
    /// Parses exactly one reference.
    pub fn parse(line: &str) -> Result<EventRef, String> {
        let list = Self::parse_list(&tokenize(line)?)?;
        let [one] = <[EventRef; 1]>::try_from(list)
            .map_err(|_| format!("expected exactly one event: {line}"))?;
        Ok(one)
    }

    /// A reference to a record by its kind, process and number, which rewording cannot break.
    pub fn to_record(run: &Run, id: RecordId) -> EventRef {
        let record = run.trace().record(id);
        // A process whose name would be read as a keyword or as several words is left out.
        let is_readable = |name: &&String| {
            EventRef::parse(&format!("send {name}"))
                .is_ok_and(|parsed| parsed.node.as_ref() == Some(name))
        };
        let node = run
            .names()
            .get(usize::from(record.node))
            .filter(is_readable)
            .cloned();
        let event = EventRef {
            kind: record.kind,
            node,
            from: None,
            label_text: None,
            ordinal: Ordinal::Last,
        };
        let number = (0..=id)
            .filter(|&earlier| event.matches_ignoring_label(run, earlier))
            .count();
        EventRef {
            ordinal: Ordinal::Number(number),
            ..event
        }
    }

    /// Parses comma-separated references.
    pub fn parse_list(tokens: &[Token]) -> Result<Vec<EventRef>, String> {
        tokens
            .split(|t| *t == Token::Comma)
            .map(Self::from_tokens)
            .collect()
    }

    fn from_tokens(tokens: &[Token]) -> Result<EventRef, String> {
        let Some((Token::Word(kind), rest)) = tokens.split_first() else {
            return Err("expected an event, such as receive P2 #1".into());
        };
        let kinds = || RecordKind::ALL.map(RecordKind::name).join(", ");
        let kind = RecordKind::ALL.into_iter().find(|k| k.name() == kind);
        let kind = kind.ok_or_else(|| {
            format!(
                "unknown event kind {}; expected one of {}",
                format_token(&tokens[0]),
                kinds()
            )
        })?;
        let mut event = EventRef {
            kind,
            node: None,
            from: None,
            label_text: None,
            ordinal: Ordinal::Number(1),
        };
        let mut rest = rest.iter();
        while let Some(token) = rest.next() {
            match token {
                Token::Text(text) if event.label_text.is_none() => {
                    event.label_text = Some(text.clone())
                }
                Token::Word(word) if word == "last" => event.ordinal = Ordinal::Last,
                Token::Word(word) if word == "from" => match rest.next() {
                    Some(Token::Word(node)) => event.from = Some(node.clone()),
                    _ => return Err("expected a process after “from”".into()),
                },
                Token::Word(word) if word.starts_with('#') => {
                    let n = word[1..].parse().ok().filter(|n| *n > 0);
                    event.ordinal = Ordinal::Number(
                        n.ok_or_else(|| format!("expected #1 or higher, found {word}"))?,
                    );
                }
                Token::Word(word) if event.node.is_none() => event.node = Some(word.clone()),
                other => {
                    return Err(format!(
                        "unexpected {} in an event description",
                        format_token(other)
                    ));
                }
            }
        }
        Ok(event)
    }

    /// The processes that the reference names.
    pub fn processes(&self) -> impl Iterator<Item = &String> {
        self.node.iter().chain(&self.from)
    }

    /// The words that a label must contain.
    pub fn label(&self) -> Option<&str> {
        self.label_text.as_deref()
    }

    fn matches_ignoring_label(&self, run: &Run, id: RecordId) -> bool {
        let trace = run.trace();
        let names = run.names();
        let record = trace.record(id);
        let name = |node: u16| match node {
            NO_NODE => None,
            _ => names.get(usize::from(node)),
        };
        let name_matches =
            |wanted: &Option<String>, node: u16| wanted.is_none() || name(node) == wanted.as_ref();
        let sender = || match record.kind {
            RecordKind::Receive | RecordKind::Drop if let Some(message) = record.message_id() => {
                trace.message(message).from
            }
            _ => NO_NODE,
        };
        record.kind == self.kind
            && name_matches(&self.node, record.node)
            && (self.from.is_none() || name_matches(&self.from, sender()))
    }

    /// All matching events, ignoring the ordinal. A text that no label contains may be in a label's
    /// former wording.
    pub fn all(&self, run: &Run) -> Vec<RecordId> {
        self.all_by(run, contains_words)
    }

    fn all_by(&self, run: &Run, contains: fn(&str, &str) -> bool) -> Vec<RecordId> {
        let candidates = run
            .trace()
            .ids()
            .filter(|&id| self.matches_ignoring_label(run, id));
        let Some(text) = &self.label_text else {
            return candidates.collect();
        };
        let found: Vec<RecordId> = candidates
            .clone()
            .filter(|&id| contains(&run.label(id), text))
            .collect();
        let spec = run.scenario().lab.spec();
        if !found.is_empty() || spec.former.is_empty() {
            return found;
        }
        candidates
            .filter(|&id| contains(&former_wording(spec.former, spec.id, &run.label(id)), text))
            .collect()
    }

    /// The event referred to, if it exists.
    pub fn find(&self, run: &Run) -> Option<RecordId> {
        self.choose(&self.all(run))
    }

    fn choose(&self, all: &[RecordId]) -> Option<RecordId> {
        match self.ordinal {
            Ordinal::Number(n) => all.get(n - 1).copied(),
            Ordinal::Last => all.last().copied(),
        }
    }

    /// Like [`Self::find`], with an error message if there is no such event.
    pub fn require(&self, run: &Run) -> Result<RecordId, String> {
        self.find(run)
            .ok_or_else(|| format!("there is no event “{self}” in this run"))
    }
}

/// Whether `label` has `text` without cutting a word, as "candidate" would cut "precandidate".
fn contains_words(label: &str, text: &str) -> bool {
    let is_joined = |left: &str, right: &str| {
        left.ends_with(char::is_alphanumeric) && right.starts_with(char::is_alphanumeric)
    };
    label.char_indices().any(|(start, _)| {
        let (before, rest) = label.split_at(start);
        rest.strip_prefix(text)
            .is_some_and(|after| !is_joined(before, text) && !is_joined(text, after))
    })
}

/// Whether a reference such as `S1 at 40 ms` or `at 40 ms` can mean this record.
fn can_be_step_event(run: &Run, id: RecordId, process: Option<&str>) -> bool {
    let record = run.trace().record(id);
    // These accompany another event, which is the one that the diagram marks.
    if matches!(
        record.kind,
        RecordKind::State | RecordKind::Persist | RecordKind::Act
    ) {
        return false;
    }
    let name = run.names().get(usize::from(record.node));
    process.is_none() || process == name.map(String::as_str)
}

/// Finds the event of a step, which is an [`EventRef`] or the latest event at or before a time.
pub fn find_step_event(reference: &str, run: &Run) -> Result<RecordId, String> {
    let (process, ms) = match reference.split_whitespace().collect::<Vec<_>>()[..] {
        ["at", ms, "ms"] => (None, ms),
        [process, "at", ms, "ms"] => (Some(process), ms),
        _ => {
            // The steps of a stored run may have only part of a word.
            let event = EventRef::parse(reference)?;
            let by_part = || event.choose(&event.all_by(run, |label, text| label.contains(text)));
            return event.require(run).or_else(|error| by_part().ok_or(error));
        }
    };
    let at_us = JsonValue::parse(ms)
        .and_then(|doc| doc.millis(0, TIME_US_MAX))
        .map_err(|error| error.what)?;

    let trace = run.trace();
    let mut candidates = (trace.first()..trace.count_until(at_us))
        .rev()
        .filter(|&id| can_be_step_event(run, id, process))
        .peekable();
    let latest = *candidates
        .peek()
        .ok_or_else(|| format!("there is no event “{reference}” in this run"))?;

    // Of several answers that arrive together, the one that completes a quorum matters, not the
    // last.
    let moment = |id: RecordId| (trace.record(id).node, trace.record(id).at_us);
    let has_effect = |&id: &RecordId| {
        trace.record(id).kind != RecordKind::Receive
            || (id + 1 < trace.len() && trace.record(id + 1).cause == id)
    };
    Ok(candidates
        .take_while(|id| moment(*id) == moment(latest))
        .find(has_effect)
        .unwrap_or(latest))
}

/// Formats a token for an error message.
pub fn format_token(token: &Token) -> String {
    match token {
        Token::Word(word) => word.clone(),
        Token::Text(text) => format!("“{text}”"),
        Token::Comma => ",".into(),
    }
}
