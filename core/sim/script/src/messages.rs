//! Finds the message in transit that a line means, and words for one that the user has picked.

use crate::vocabulary::literal;
use crate::words::{Word, find_keyword};
use lightcone_base::format::{format_ms, shorten};
use lightcone_base::json::millis_text;
use lightcone_engine::{MessageInTransit, Obstacle, Run};
use lightcone_protocol::episodes::join_with_and;
use lightcone_spec::DELAY_US_MIN;
use lightcone_trace::frame::Status;
use lightcone_trace::{MessageChange, MessageId, MessageSelector, NodeId};
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

/// An error lists this many messages, and counts the rest.
const LISTED_MAX: usize = 8;
const PAYLOAD_CHARS_MAX: usize = 30;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MessageFate {
    Receive,
    Lose,
}

/// What becomes of the message in a line such as `when P1 send tea to P2: drop it`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageEdit {
    Drop,
    Duplicate,
    /// It arrives this many µs later than it would have.
    DelayBy(u64),
    /// It arrives this many µs from now.
    DeliverIn(u64),
}

impl MessageEdit {
    /// `None` if the words are another command.
    pub(crate) fn read(words: &[Word]) -> crate::Result<Option<MessageEdit>> {
        let [verb, it, rest @ ..] = words else {
            return Ok(None);
        };
        let verb = find_keyword(&verb.text, ["drop", "duplicate", "delay", "deliver"]);
        let time_us = |time: &Word| crate::Result::Ok(time.time_us()?.max(DELAY_US_MIN));
        Ok(Some(match (verb.filter(|_| it.is("it")), rest) {
            (None, _) => return Ok(None),
            (Some("drop"), []) => MessageEdit::Drop,
            (Some("duplicate"), []) => MessageEdit::Duplicate,
            (Some("delay"), [by, time]) if by.is("by") => MessageEdit::DelayBy(time_us(time)?),
            (Some("deliver"), [word, time]) if word.is("in") => {
                MessageEdit::DeliverIn(time_us(time)?)
            }
            _ => {
                return it
                    .error("expected drop it, duplicate it, delay it by 50 or deliver it in 50");
            }
        }))
    }

    /// What people read, such as `drop tea to P2`.
    pub fn label(self, run: &Run, id: MessageId) -> String {
        let receiver = name(run, run.trace().message(id).to);
        let message = format!("{} to {receiver}", describe_message(run, id));
        match self {
            MessageEdit::Drop => format!("drop {message}"),
            MessageEdit::Duplicate => format!("duplicate {message}"),
            MessageEdit::DelayBy(us) => format!("delay {message} by {}", format_ms(us)),
            MessageEdit::DeliverIn(us) => format!("deliver {message} in {}", format_ms(us)),
        }
    }
}

impl From<MessageChange> for MessageEdit {
    fn from(change: MessageChange) -> MessageEdit {
        match change {
            MessageChange::Drop => MessageEdit::Drop,
            MessageChange::Duplicate => MessageEdit::Duplicate,
            MessageChange::DeliverIn(us) => MessageEdit::DeliverIn(us),
        }
    }
}

impl fmt::Display for MessageEdit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MessageEdit::Drop => write!(f, "drop it"),
            MessageEdit::Duplicate => write!(f, "duplicate it"),
            MessageEdit::DelayBy(us) => write!(f, "delay it by {}", millis_text(*us)),
            MessageEdit::DeliverIn(us) => write!(f, "deliver it in {}", millis_text(*us)),
        }
    }
}

/// What a `receive` or `lose` line says about its message.
#[derive(Debug)]
pub(crate) struct MessageQuery {
    pub(crate) fate: MessageFate,
    pub(crate) to: NodeId,
    pub(crate) from: Option<NodeId>,
    /// The message's payload or name.
    pub(crate) what: Option<Word>,
    /// A payload in parentheses after the name, as in `Write (x=1)`.
    pub(crate) payload: Option<String>,
    /// Which of the matching messages is meant, counted from 1 for the oldest.
    pub(crate) ordinal: usize,
}

/// The ids within which each payload occurs, so that a line need not read all held messages.
#[derive(Default)]
pub(crate) struct PayloadIndex {
    ranges: BTreeMap<String, Range<MessageId>>,
    /// The first message that is not in the index yet.
    end: MessageId,
}

impl PayloadIndex {
    /// Adds the run's new messages to the index, and then looks up a payload.
    fn range(&mut self, run: &Run, payload: &str) -> Option<Range<MessageId>> {
        for id in self.end..run.trace().message_count() {
            self.end = id + 1;
            for payload in run.message_payloads(id) {
                self.ranges.entry(payload).or_insert(id..id).end = self.end;
            }
        }
        self.ranges.get(payload).cloned()
    }
}

fn name(run: &Run, node: NodeId) -> &str {
    &run.display_names()[usize::from(node)]
}

/// How a word can refer to a message.
#[derive(Clone, Copy)]
enum MatchBy {
    Payload,
    ExactName,
    NameInAnyCase,
}

/// The messages that a word picks, oldest first. A match by payload is preferred to one by name,
/// and an exact name to one that differs in case.
fn matches<'a>(
    run: &'a Run,
    candidates: &'a [MessageInTransit],
    what: &'a str,
) -> impl Iterator<Item = &'a MessageInTransit> {
    let fits = move |by: MatchBy, id: MessageId| match by {
        MatchBy::Payload => run
            .message_payloads(id)
            .iter()
            .any(|payload| payload == what),
        MatchBy::ExactName => run.message_name(id) == what,
        MatchBy::NameInAnyCase => run.message_name(id).eq_ignore_ascii_case(what),
    };
    let best = [MatchBy::Payload, MatchBy::ExactName, MatchBy::NameInAnyCase]
        .into_iter()
        .find(|by| candidates.iter().any(|message| fits(*by, message.id)));
    candidates
        .iter()
        .filter(move |message| best.is_some_and(|by| fits(by, message.id)))
}

fn list(items: impl ExactSizeIterator<Item = String>) -> String {
    let more = (items.len() > LISTED_MAX).then(|| format!("{} more", items.len() - LISTED_MAX));
    format!(
        "there is {}",
        join_with_and(items.take(LISTED_MAX).chain(more))
    )
}

impl MessageQuery {
    /// The message that the query means, among those in transit with these ids.
    fn pick(&self, run: &Run, ids: Range<MessageId>) -> Option<MessageInTransit> {
        let mut candidates = run.in_transit_among(self.to, ids);
        if let Some(from) = self.from {
            candidates.retain(|message| message.from == from);
        }
        if let Some(payload) = &self.payload {
            candidates.retain(|message| run.message_payloads(message.id).contains(payload));
        }
        let found = match self.what.as_ref().map(Word::whole_value) {
            Some(what) => *matches(run, &candidates, &what).nth(self.ordinal - 1)?,
            None => *candidates.get(self.ordinal - 1)?,
        };
        Some(found)
    }

    /// Finds the message that the query means. If there is none, the error lists the messages that
    /// are in transit instead.
    pub(crate) fn find(
        &self,
        run: &Run,
        index: &mut PayloadIndex,
        place: &Word,
    ) -> crate::Result<MessageInTransit> {
        let what = self.what.as_ref().map(Word::whole_value);
        // First search only the ids that have this payload, which is fast. Then search them all.
        let by_payload = self.payload.as_ref().or(what.as_ref()).and_then(|payload| {
            self.pick(run, index.range(run, payload)?)
                .filter(|found| run.message_payloads(found.id).contains(payload))
        });
        let Some(message) = by_payload.or_else(|| self.pick(run, 0..MessageId::MAX)) else {
            return place.error(self.describe_absence(run, what.as_deref()));
        };
        match describe_obstacle(run, message) {
            Some(obstacle) if self.fate == MessageFate::Receive => place.error(obstacle),
            _ => Ok(message),
        }
    }

    fn describe_absence(&self, run: &Run, what: Option<&str>) -> String {
        let waiting = run.in_transit_to(self.to);
        let alike: Vec<&MessageInTransit> = what
            .iter()
            .flat_map(|what| matches(run, &waiting, what))
            .collect();
        let others: Vec<MessageInTransit> = (0..run.names().len() as NodeId)
            .flat_map(|to| run.in_transit_to(to))
            .collect();
        let with_sender = |message: &MessageInTransit| {
            format!(
                "{} from {}",
                describe_message(run, message.id),
                name(run, message.from)
            )
        };
        let instead = if !alike.is_empty() && self.payload.is_none() {
            list(
                alike
                    .iter()
                    .map(|message| format!("one from {}", name(run, message.from))),
            )
        } else if !waiting.is_empty() {
            list(waiting.iter().map(with_sender))
        } else if !others.is_empty() {
            list(
                others
                    .iter()
                    .map(|message| with_sender(message) + " to " + name(run, message.to)),
            )
        } else {
            "nothing is in transit, so a request or a timeout must come first".into()
        };
        let mut wanted = shorten(what.unwrap_or("message"), PAYLOAD_CHARS_MAX);
        if let Some(payload) = &self.payload {
            wanted += &format!(" ({payload})");
        }
        if let Some(from) = self.from {
            wanted += &format!(" from {}", name(run, from));
        }
        if self.ordinal > 1 {
            wanted += &format!(" #{}", self.ordinal);
        }
        format!(
            "no {wanted} is on its way to {}; {instead}",
            name(run, self.to)
        )
    }
}

/// A reference that stays right when messages on other links come and go.
pub(crate) fn selector(run: &Run, message: MessageInTransit) -> MessageSelector {
    // A number on a link cannot tell the copies of a duplicated message apart.
    let copies = run.in_transit_among(message.to, message.id..message.id + 1);
    if copies.len() > 1 {
        return MessageSelector::Copy(message.id, message.copy);
    }
    MessageSelector::OnLink {
        from: message.from,
        to: message.to,
        n: run.trace().message(message.id).n,
    }
}

/// Whether the lab's messages are the user's own, so that their payloads say more than their names.
fn is_known_by_payload(run: &Run) -> bool {
    run.scenario().lab.script_profile().rows.is_some()
}

/// A message in the words that a script can pick it by, such as `RequestVote`, `m1` or
/// `Write (x=1)`.
pub fn describe_message(run: &Run, id: MessageId) -> String {
    match run
        .message_payloads(id)
        .first()
        .map(|payload| shorten(payload, PAYLOAD_CHARS_MAX))
    {
        Some(payload) if is_known_by_payload(run) => payload,
        Some(payload) => format!("{} ({payload})", run.message_name(id)),
        None => run.message_name(id).into(),
    }
}

/// Why a message cannot arrive next, and what would help.
pub fn describe_obstacle(run: &Run, message: MessageInTransit) -> Option<String> {
    let obstacle = run.obstacle_for(message)?;
    let from = name(run, message.from);
    let to = name(run, message.to);
    Some(match obstacle {
        Obstacle::Receiver(Status::Crashed) => {
            format!("{to} is down; restart it first, or lose the message")
        }
        Obstacle::Receiver(_) => format!("{to} is paused; resume it first"),
        Obstacle::Earlier(first) => {
            let is_lost = run
                .in_transit_to(message.to)
                .iter()
                .all(|other| other.id != first);
            let resent = if is_lost {
                ", which was lost and is only sent again after continue"
            } else {
                ""
            };
            format!(
                "the link from {from} to {to} keeps its order (FIFO), so {} must arrive \
                 first{resent}",
                describe_message(run, first)
            )
        }
        _ => format!("{from} is cut off from {to}; heal the network first, or lose the message"),
    })
}

/// What follows `receive` to pick exactly this message.
pub(crate) fn message_reference(run: &Run, message: MessageInTransit) -> String {
    let mut on_link = run.in_transit_to(message.to);
    on_link.retain(|other| other.from == message.from);
    let mut words = run.message_payloads(message.id);
    words.retain(|payload| payload.chars().count() <= PAYLOAD_CHARS_MAX);
    let name_index = if is_known_by_payload(run) {
        words.len()
    } else {
        0
    };
    words.insert(name_index, run.message_name(message.id).into());

    // Choose the word that matches the fewest older messages on the link. At a tie, the earlier
    // word wins.
    let with_position = |what: &String| {
        let position = matches(run, &on_link, what).position(|other| *other == message)?;
        Some((position, format!("{} ", literal(what))))
    };
    let best = words
        .iter()
        .filter_map(with_position)
        .min_by_key(|(position, _)| *position);
    let (position, what) = best.unwrap_or_else(|| {
        (
            on_link.partition_point(|other| *other < message),
            String::new(),
        )
    });
    let ordinal = if position > 0 {
        format!(" #{}", position + 1)
    } else {
        String::new()
    };
    format!("{what}from {}{ordinal}", literal(name(run, message.from)))
}

/// The line that delivers or loses a held message.
pub fn message_command(run: &Run, message: MessageInTransit, fate: MessageFate) -> String {
    let [usual_verb, other_verb] = if fate == MessageFate::Lose {
        ["lose", "loses"]
    } else {
        ["receive", "recv"]
    };
    // If the lab has an operation with the usual verb's name, the line would be read as a request.
    let is_operation = run.scenario().lab.spec().operation(usual_verb).is_some();
    let verb = if is_operation { other_verb } else { usual_verb };
    format!(
        "{} {verb} {}",
        literal(name(run, message.to)),
        message_reference(run, message)
    )
}
