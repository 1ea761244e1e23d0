//! Describes an event by what happens in it, as in `S2 receive Append tea from S1`.
//!
//! A record's id and time change with every edit of a run. Its pattern does not.

use crate::Run;
use lightcone_base::format::replace_words;
use lightcone_base::json::quote;
use lightcone_scenario::words::{Dialect, Fragment, Word};
use lightcone_scenario::{ParseContext, console};
use lightcone_trace::{Action, MessageId, NodeId, RecordId, RecordKind};

/// A longer payload would make a line of a script hard to read.
const PAYLOAD_CHARS_MAX: usize = 30;
/// The words with a meaning after the event's kind.
const KEYWORDS: [&str; 3] = ["any", "from", "to"];

/// Processes are given by their ids, such as `P1`, since their numbers depend on the run's size.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventPattern {
    /// `None` for an event of the network.
    process: Option<String>,
    pub kind: RecordKind,
    /// Each is the name or a payload of the event's message, a word of its request, or the id of its
    /// timer.
    details: Vec<String>,
    from: Option<String>,
    to: Option<String>,
    /// Whether heartbeats and the like count too.
    pub counts_routine: bool,
    /// Which of the matching events is meant, counted from 1.
    pub ordinal: usize,
}

impl EventPattern {
    /// The pattern of a record, counted among the records in `scope`. With `message`, it also names the
    /// receiver of that one of the record's messages.
    pub fn of(
        run: &Run,
        id: RecordId,
        message: Option<MessageId>,
        scope: impl Iterator<Item = RecordId> + Clone,
    ) -> EventPattern {
        let record = run.trace().record(id);
        let id_of = |node: NodeId| run.names()[usize::from(node)].clone();
        let counted = |pattern: EventPattern| {
            let earlier = scope.clone().take_while(|other| *other < id);
            EventPattern {
                ordinal: earlier.filter(|other| pattern.fits(run, *other)).count() + 1,
                ..pattern
            }
        };

        let own_message = message.or(messages_of(run, id).next());
        let ends = own_message.map(|message| run.trace().message(message));
        // A loss has no process that would tell it from those on other links.
        let names_receiver = message.is_some() || record.node_id().is_none();
        let pattern = counted(EventPattern {
            process: record.node_id().map(id_of),
            kind: record.kind,
            details: own_message.map_or_else(|| words_of(run, id), |id| telling_words(run, id)),
            from: None,
            to: ends.filter(|_| names_receiver).map(|ends| id_of(ends.to)),
            counts_routine: run.is_background(id),
            ordinal: 1,
        });

        // The sender is a better reason than a number.
        match ends {
            Some(ends) if pattern.ordinal > 1 && record.kind != RecordKind::Send => {
                counted(EventPattern {
                    from: Some(id_of(ends.from)),
                    ..pattern
                })
            }
            _ => pattern,
        }
    }

    /// The event that it means among the records in `scope`.
    pub fn find(&self, run: &Run, scope: impl Iterator<Item = RecordId>) -> Option<RecordId> {
        scope.filter(|id| self.fits(run, *id)).nth(self.ordinal - 1)
    }

    /// Whether a record matches, whatever the ordinal.
    pub fn fits(&self, run: &Run, id: RecordId) -> bool {
        let record = run.trace().record(id);
        let process = record.node_id().map(|node| &run.names()[usize::from(node)]);
        if record.kind != self.kind || process != self.process.as_ref() {
            return false;
        }
        let has_details = if messages_of(run, id).next().is_some() {
            self.messages(run, id).next().is_some()
        } else {
            self.from.is_none() && self.to.is_none() && self.is_among(&words_of(run, id))
        };
        has_details && (self.counts_routine || !run.is_background(id))
    }

    /// Those of a record's messages that it describes.
    pub fn messages(&self, run: &Run, id: RecordId) -> impl Iterator<Item = MessageId> {
        let is = |wanted: &Option<String>, node: NodeId| {
            let name = &run.names()[usize::from(node)];
            wanted.as_ref().is_none_or(|wanted| wanted == name)
        };
        messages_of(run, id).filter(move |&id| {
            let message = run.trace().message(id);
            let words = || [vec![run.message_name(id).into()], run.message_payloads(id)].concat();
            is(&self.from, message.from) && is(&self.to, message.to) && self.is_among(&words())
        })
    }

    /// Whether its details are the words by which a message is known, and not only among its payloads.
    pub fn names(&self, run: &Run, id: MessageId) -> bool {
        self.is_among(&telling_words(run, id))
    }

    fn is_among(&self, words: &[String]) -> bool {
        self.details.iter().all(|detail| words.contains(detail))
    }

    /// The pattern of the same consequence after its action has got another process or other values.
    pub fn adapted(mut self, old_action: &EventPattern, new_action: &EventPattern) -> EventPattern {
        let mut pairs = Vec::new();
        if let (Some(old), Some(new)) = (&old_action.process, &new_action.process) {
            pairs.push((old, new));
        }
        if old_action.details.len() == new_action.details.len() {
            pairs.splice(..0, old_action.details.iter().zip(&new_action.details));
        }
        pairs.retain(|(old, new)| old != new);

        let processes = [&mut self.process, &mut self.from, &mut self.to];
        for word in processes.into_iter().flatten().chain(&mut self.details) {
            *word = replace_words(word, &pairs);
        }
        self
    }

    /// Reads what [`EventPattern::write`] gives. `process` returns the id for a word that names one,
    /// and `kind` the kind.
    pub fn read(
        words: &[Word],
        process: &dyn Fn(&Word) -> Option<String>,
        kind: &dyn Fn(&Word) -> Option<RecordKind>,
    ) -> Option<EventPattern> {
        let (process_id, kind, mut rest) = match words {
            [first, rest @ ..] if process(first).is_none() => (None, kind(first)?, rest),
            [first, second, rest @ ..] => (process(first), kind(second)?, rest),
            _ => return None,
        };
        let mut pattern = EventPattern {
            process: process_id,
            kind,
            details: Vec::new(),
            from: None,
            to: None,
            counts_routine: false,
            ordinal: 1,
        };
        let number = |word: &Word| word.text.strip_prefix('#')?.parse().ok().filter(|n| *n > 0);
        while let [word, later @ ..] = rest {
            rest = later;
            match (&*word.text, later.first().and_then(process), number(word)) {
                ("any", ..) => pattern.counts_routine = true,
                ("from", Some(id), _) => (pattern.from, rest) = (Some(id), &later[1..]),
                ("to", Some(id), _) => (pattern.to, rest) = (Some(id), &later[1..]),
                (.., Some(ordinal)) if later.is_empty() => pattern.ordinal = ordinal,
                _ => pattern.details.push(word.whole_value()),
            }
        }
        Some(pattern)
    }

    /// `process` gives the word for a process's id.
    pub fn write(&self, process: &dyn Fn(&str) -> String) -> String {
        let mut words = Vec::from_iter(self.process.as_deref().map(process));
        words.push(self.kind.name().into());
        words.extend(self.counts_routine.then(|| "any".into()));
        for detail in &self.details {
            let is_bare = detail.chars().all(char::is_alphanumeric)
                && !detail.is_empty()
                && !KEYWORDS.contains(&&**detail);
            words.push(if is_bare {
                detail.clone()
            } else {
                quote(detail)
            });
        }
        words.extend(self.from.iter().map(|id| format!("from {}", process(id))));
        words.extend(self.to.iter().map(|id| format!("to {}", process(id))));
        words.extend((self.ordinal > 1).then(|| format!("#{}", self.ordinal)));
        words.join(" ")
    }

    /// The form in a scenario file, in which exactly the processes and some details have quotes.
    pub fn to_stored(&self) -> String {
        self.write(&quote)
    }

    /// The inverse of [`EventPattern::to_stored`].
    pub fn from_stored(text: &str) -> Option<EventPattern> {
        let words = Fragment::of(text).words(Dialect::Console).ok()?;
        let process = |word: &Word| word.is_quoted().then(|| word.value());
        let kind = |word: &Word| {
            RecordKind::ALL
                .into_iter()
                .find(|kind| word.is(kind.name()))
        };
        EventPattern::read(&words, &process, &kind)
    }
}

/// The messages that a record sends, receives, loses or changes.
pub(crate) fn messages_of(run: &Run, id: RecordId) -> std::ops::Range<MessageId> {
    let record = run.trace().record(id);
    let single = match (record.kind, run.action_of(id)) {
        (RecordKind::Send, _) => return record.sent_messages(),
        (_, Some(Action::Message { which, .. })) => run.selected_message(*which),
        _ => record.message_id(),
    };
    single.map_or(0..0, |message| message..message + 1)
}

/// A message's name and its first payload. Where messages are the user's own, the payload is enough.
fn telling_words(run: &Run, id: MessageId) -> Vec<String> {
    let mut payloads = run.message_payloads(id).into_iter();
    let payload = payloads
        .next()
        .filter(|text| text.chars().count() <= PAYLOAD_CHARS_MAX);
    let needs_name = payload.is_none() || run.scenario().lab.script_profile().rows.is_none();
    let name = needs_name.then(|| run.message_name(id).to_string());
    name.into_iter().chain(payload).collect()
}

/// The operation and the values of a record's request, or else the id of its timer.
fn words_of(run: &Run, id: RecordId) -> Vec<String> {
    let Some(request @ Action::Request(_)) = run.action_of(id) else {
        return Vec::from_iter(run.timer_of(run.trace().record(id)).map(String::from));
    };
    let line = console::write(request, &ParseContext::from_protocol(&*run.store.machine));
    let words = Fragment::of(&line)
        .words(Dialect::Console)
        .unwrap_or_default();
    words.iter().skip(1).map(Word::value).collect()
}
