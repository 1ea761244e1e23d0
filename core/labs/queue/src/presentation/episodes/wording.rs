//! The sentences about one job.

use super::facts::{Entry, Fact, JobFacts, JobId, Progress, RedeliveryCause};
use super::{ACK, CONSUME, CONTROL, Cx, DELIVERY, EXPIRY, PRODUCE, QueueNarrator, REDELIVERY};
use crate::protocol::note::MoveReason;
use crate::protocol::{BrokerReply, ClientRequest, ControlKind, Id, Message, RefusalReason};
use lightcone_base::format::{self, capitalised, identifier_to_words};
use lightcone_base::json::{Payload, humanize, millis_text};
use lightcone_lab_common::labels::{short_name, shorten};
use lightcone_protocol::episodes::{Episode, Wording, count_in_words, join_with_and, loss_reason};
use lightcone_spec::Values;
use lightcone_trace::{NodeId, RecordKind};
use std::rc::Rc;

/// Longer lists of messages or queues are counted.
const LISTED_MAX: usize = 3;
/// In an exercise with given positions, the list of queues is the answer.
const POSITIONED_LISTED_MAX: usize = 8;
/// Further kinds of losses in an episode are counted.
const LOSSES_TOLD_MAX: usize = 2;
/// A heading has this much room for a message.
const HEADING_BODY_CHARS_MAX: usize = 12;

/// Joins consecutive clauses with the same subject into one sentence.
#[derive(Default)]
pub(super) struct Sentences(Vec<(String, Vec<String>)>);

impl Sentences {
    pub(super) fn add(&mut self, subject: &str, predicate: impl Into<String>) {
        match self.0.last_mut() {
            Some((last, predicates))
                if last == subject && !predicates.iter().any(|said| said.contains(", ")) =>
            {
                predicates.push(predicate.into());
            }
            _ => self.0.push((subject.into(), vec![predicate.into()])),
        }
    }

    pub(super) fn finish(self) -> String {
        let sentences = self
            .0
            .iter()
            .map(|(subject, predicates)| format!("{subject} {}.", join_with_and(predicates)));
        sentences.collect::<Vec<_>>().join(" ")
    }
}

pub(super) fn list_names(cx: &Cx<'_>, nodes: impl IntoIterator<Item = NodeId>) -> String {
    join_with_and(nodes.into_iter().map(|node| cx.ctx.name(node)))
}

fn queue_text(cx: &Cx<'_>, queue: &str) -> String {
    short_name(queue) + &cx.ctx.setup.position_suffix(queue)
}

pub(super) fn list_queues<'a>(
    cx: &Cx<'_>,
    queues: impl IntoIterator<Item = &'a Rc<str>>,
) -> String {
    let names: Vec<String> = queues
        .into_iter()
        .map(|queue| queue_text(cx, queue))
        .collect();
    let listed_max = if cx.ctx.setup.positions.is_some() {
        POSITIONED_LISTED_MAX
    } else {
        LISTED_MAX
    };
    if names.len() > listed_max {
        count_in_words(names.len(), "", "queues")
    } else {
        join_with_and(names)
    }
}

pub(super) fn message_noun(message: &Message) -> &'static str {
    match message {
        Message::Ask {
            ask: ClientRequest::Ack { .. },
            ..
        }
        | Message::Route {
            ask: ClientRequest::Ack { .. },
            ..
        } => "ack",
        Message::Ask { .. } | Message::Route { .. } | Message::Fetch { .. } => "request",
        Message::Answer {
            answer: BrokerReply::Produced,
            ..
        } => "confirmation",
        Message::Answer {
            answer: BrokerReply::Delivered { .. },
            ..
        } => "delivery",
        Message::Answer { .. } | Message::Stored { .. } | Message::Marked { .. } => "reply",
        Message::Heartbeat { .. } => "heartbeat",
        Message::Copy { .. } => "copy",
        Message::Offer { .. } => "offer of copies",
        Message::Mark { .. } => "delivery notice",
        Message::Commit { .. } => "commit notice",
    }
}

fn body_text(body: &Payload) -> String {
    if body.json().starts_with(['{', '[']) {
        humanize(body.json())
    } else {
        body.display_text()
    }
}

fn quote_body(body: &Payload) -> String {
    format!("“{}”", shorten(&body_text(body)))
}

fn refusal_reason(reason: RefusalReason) -> &'static str {
    match reason {
        RefusalReason::Over => "the receipt is not the current one",
        RefusalReason::NotYours => "the message went to another consumer",
        RefusalReason::Unknown => "it does not have the message",
        RefusalReason::NotProcessed => "the message is not processed",
    }
}

fn expiry_reason(consumer: &str, progress: Progress) -> String {
    let predicate = match progress {
        Progress::Sent => "has not received it",
        Progress::Ignored => "has ignored it",
        Progress::Processing => "is still processing it",
        Progress::Abandoned => "has given up on it",
        Progress::Processed => "has not acknowledged it",
        Progress::AckSent => return format!(" without {consumer}'s ack"),
        Progress::ConsumerCrashed => "has crashed",
        Progress::ConsumerPaused => "is paused",
    };
    format!(", because {consumer} {predicate}")
}

impl QueueNarrator {
    fn operation<'a>(&self, cx: &Cx<'a>, job: JobId) -> (&'static str, Values<'a>) {
        let request = cx
            .history
            .request(cx.history.trace.record(self.jobs[job].request));
        let request = request.expect("a job begins with a request");
        (
            request.operation.name,
            Values::new(request.operation.args, &request.args),
        )
    }

    /// Names messages, given the jobs that produce them.
    pub(super) fn list_messages(&self, cx: &Cx<'_>, jobs: &[JobId]) -> String {
        if jobs.len() > LISTED_MAX {
            return count_in_words(jobs.len(), "", "messages");
        }
        join_with_and(
            jobs.iter()
                .map(|&job| quote_body(&self.operation(cx, job).1.json("message"))),
        )
    }

    pub(super) fn describe_job(&self, cx: &Cx<'_>, episode: &Episode, facts: &JobFacts) -> Wording {
        let (operation, args) = self.operation(cx, facts.job);
        let client = cx.ctx.name(self.jobs[facts.job].client);
        let is_introduced = episode.request.is_some() || facts.entries.is_empty();
        let text = Sentences::default();
        let mut writer = JobWriter {
            narrator: self,
            cx,
            facts,
            args,
            client,
            is_introduced,
            text,
            last_named: None,
        };
        if is_introduced {
            writer.introduce(operation);
        }
        writer.add_entries();
        Wording::new(self.job_heading(cx, episode, facts), writer.text.finish())
    }

    /// "Send tea", "Deliver tea", "No message".
    fn job_heading(&self, cx: &Cx<'_>, episode: &Episode, facts: &JobFacts) -> String {
        let consumed = facts
            .entries
            .iter()
            .rev()
            .find_map(|entry| match entry.fact {
                Fact::Delivered(id, _)
                | Fact::AckSent(id)
                | Fact::Acked(id)
                | Fact::AckRefused(id, _) => self.producing_job(id),
                _ => None,
            });
        let (words, producer) = match episode.kind {
            kind if *kind == PRODUCE => ("send", Some(facts.job)),
            kind if *kind == EXPIRY => ("timeout of", Some(facts.job)),
            kind if *kind == DELIVERY => ("deliver", consumed),
            kind if *kind == REDELIVERY => ("redeliver", consumed),
            kind if *kind == CONTROL => (self.operation(cx, facts.job).0, None),
            kind if *kind == CONSUME && facts.has(|fact| fact == Fact::Empty) => {
                ("no message", None)
            }
            kind if *kind == ACK && facts.has(|fact| matches!(fact, Fact::Abandoned(_))) => {
                ("failure", None)
            }
            _ if consumed.is_some() => ("ack", consumed),
            kind => (kind.singular, None),
        };
        let body = producer
            .map(|job| body_text(&self.operation(cx, job).1.json("message")))
            .unwrap_or_default();
        let body = format::shorten(&body, HEADING_BODY_CHARS_MAX);
        format!("{} {body}", capitalised(&identifier_to_words(words)))
            .trim_end()
            .into()
    }
}

struct JobWriter<'a> {
    narrator: &'a QueueNarrator,
    cx: &'a Cx<'a>,
    facts: &'a JobFacts,
    args: Values<'a>,
    client: &'a str,
    /// Whether the text starts with the client's request.
    is_introduced: bool,
    text: Sentences,
    /// The message that "it" would refer to.
    last_named: Option<JobId>,
}

impl JobWriter<'_> {
    fn name(&mut self, producer: Option<JobId>) -> String {
        match producer {
            Some(job) if self.last_named.replace(job) == Some(job) => "it".into(),
            Some(job) => self.narrator.list_messages(self.cx, &[job]),
            None => "a message".into(),
        }
    }

    fn message(&mut self, id: Id) -> String {
        self.name(self.narrator.producing_job(id))
    }

    fn own_message(&mut self) -> String {
        self.name(Some(self.facts.job))
    }

    fn queue(&self) -> String {
        queue_text(self.cx, &self.args.text("queue"))
    }

    fn introduce(&mut self, operation: &str) {
        let is_queued = matches!(
            self.facts.entries[..],
            [Entry {
                fact: Fact::Queued,
                ..
            }]
        );
        let predicate = match operation {
            "produce" => {
                let priority = Some(self.args.int("priority")).filter(|priority| *priority > 0);
                let priority = priority
                    .map(|priority| format!(" with priority {priority}"))
                    .unwrap_or_default();
                let verb = if is_queued { "wants to send" } else { "sends" };
                format!(
                    "{verb} {} to {}{priority}",
                    self.own_message(),
                    self.queue()
                )
            }
            "consume" | "drain" if is_queued => format!("wants a message from {}", self.queue()),
            "consume" | "drain" => format!("polls {}", self.queue()),
            "ack" if self.facts.has(|fact| matches!(fact, Fact::AckSent(_))) => return,
            "ack" => "wants to acknowledge a message".into(),
            "nack" => "asks to return a message".into(),
            "extend" => format!(
                "asks for {} ms to finish a message",
                millis_text(self.args.int("visibility_ms"))
            ),
            "redrive" => format!("asks to redrive {}", self.queue()),
            _ => format!("asks for the dead letters of {}", self.queue()),
        };
        let reason = if is_queued {
            ", but its earlier request has no answer yet"
        } else {
            ""
        };
        self.text.add(self.client, predicate + reason);
    }

    fn add_entries(&mut self) {
        let (cx, entries) = (self.cx, &self.facts.entries);
        let (mut losses_told, mut other_losses) = (0, 0);
        for similar in entries.chunk_by(|a, b| a.fact == Fact::Stored && b.fact == Fact::Stored) {
            let (entry, name) = (&similar[0], cx.ctx.name(similar[0].node));
            match entry.fact {
                Fact::Stored => {
                    let predicate = format!(
                        "store{} {}",
                        if similar.len() == 1 { "s" } else { "" },
                        self.own_message()
                    );
                    let names = list_names(cx, similar.iter().map(|entry| entry.node));
                    self.text.add(
                        if cx.ctx.setup.shared_storage {
                            "The shared disk"
                        } else {
                            &names
                        },
                        predicate,
                    );
                }
                Fact::Lost(..) if losses_told == LOSSES_TOLD_MAX => {
                    other_losses += entry.count as usize
                }
                Fact::Lost(noun, _) => {
                    losses_told += 1;
                    let reason = loss_reason(
                        cx.history.trace,
                        &cx.ctx.names,
                        cx.history.trace.record(entry.record),
                    );
                    let subject = format!("{} to {name}", self.network_message(noun, entry));
                    self.text
                        .add(&subject, format!("is lost{} {reason}", repetitions(entry)));
                }
                Fact::SentToPaused(noun) => {
                    let subject = self.network_message(noun, entry);
                    self.text
                        .add(&subject, format!("goes to {name}, which is paused"));
                }
                Fact::Expired(cause) => {
                    let subject = format!("The visibility timeout of {}", self.own_message());
                    let reason = cause
                        .map(|(consumer, progress)| expiry_reason(cx.ctx.name(consumer), progress));
                    self.text.add(
                        &subject,
                        format!("expires at {name}{}", reason.unwrap_or_default()),
                    );
                }
                Fact::Confirmed
                    if self
                        .text
                        .0
                        .last()
                        .is_none_or(|(subject, _)| subject != name) =>
                {
                    let predicate = self.predicate(entry).unwrap_or_default();
                    self.text.add(&format!("The owner {name}"), predicate);
                }
                _ => self
                    .predicate(entry)
                    .into_iter()
                    .for_each(|predicate| self.text.add(name, predicate)),
            }
        }
        if other_losses > 0 {
            self.text.add(
                &capitalised(&count_in_words(
                    other_losses,
                    "other transmission is",
                    "other transmissions are",
                )),
                "lost",
            );
        }
        let copies = entries
            .iter()
            .filter(|entry| entry.fact == Fact::Stored)
            .count();
        let is_overdue = self.facts.has(|fact| fact == Fact::Retried)
            && !self.facts.has(|fact| fact == Fact::Confirmed);
        if self.is_introduced && is_overdue && copies == 1 && !cx.ctx.setup.shared_storage {
            self.text.add(
                &self.narrator.list_messages(cx, &[self.facts.job]),
                "is still unconfirmed, with only one copy",
            );
        }
    }

    fn network_message(&mut self, noun: &str, entry: &Entry) -> String {
        self.last_named = None;
        let trace = self.cx.history.trace;
        let record = trace.record(entry.record);
        let is_earlier_retry = |retry: &Entry| {
            retry.fact == Fact::Retried && retry.count > 1 && retry.record <= entry.record
        };
        match noun {
            "request" if entry.count == 1 && self.facts.entries.iter().any(is_earlier_retry) => {
                format!("One {noun}")
            }
            "request" | "ack" if self.text.0.is_empty() => format!("{}'s {noun}", self.client),
            "reply" if entry.count == 1 && record.kind == RecordKind::Drop => {
                format!(
                    "{}'s reply",
                    self.cx.ctx.name(trace.message(record.message).from)
                )
            }
            "copy" if self.text.0.is_empty() => {
                format!(
                    "The copy of {}",
                    self.narrator.list_messages(self.cx, &[self.facts.job])
                )
            }
            _ => format!("The {noun}"),
        }
    }

    /// What the entry's process does. `None` if another entry implies it.
    fn predicate(&mut self, entry: &Entry) -> Option<String> {
        let (facts, client) = (self.facts, self.client);
        let is_delivered = facts.has(|fact| matches!(fact, Fact::Delivered(..)));

        let is_ack_sent = facts.has(|fact| matches!(fact, Fact::AckSent(_)));
        let to_client = if self.is_introduced {
            String::new()
        } else {
            format!(" to {client}")
        };
        let is_smooth_ack = facts.entries.windows(2).any(|pair| {
            matches!(
                (pair[0].fact, pair[1].fact),
                (Fact::AckSent(_), Fact::Acked(_))
            )
        });
        Some(match entry.fact {
            Fact::Retried => format!("retries{}", repetitions(entry)),
            Fact::AckResent => format!("resends its ack{}", repetitions(entry)),
            Fact::Unroutable => format!("finds no owner for {client}'s request"),
            Fact::TooFewReplicas => format!(
                "refuses {}, because too few replicas are in sync",
                self.own_message()
            ),
            Fact::Duplicate => {
                self.last_named = None;
                format!("recognises {client}'s request as a duplicate")
            }
            Fact::Confirmed => format!("confirms {}{to_client}", self.own_message()),
            Fact::Delayed => format!(
                "delays {} by {} ms",
                self.own_message(),
                millis_text(self.args.int("delay_ms"))
            ),
            Fact::Empty if self.is_introduced => "has no message ready".into(),
            Fact::Empty => format!("has no message ready for {client} in {}", self.queue()),
            Fact::Reserved(id) if !is_delivered => {
                format!("reserves {} for {client}", self.message(id))
            }
            Fact::Delivered(id, None) => format!("delivers {}{to_client}", self.message(id)),
            Fact::Delivered(id, Some(cause)) => {
                format!(
                    "redelivers {}{to_client}{}",
                    self.message(id),
                    self.redelivery_reason(cause)
                )
            }
            Fact::Received(id) if let Some(body) = self.corrupt_body(entry, id) => {
                format!("receives {body} instead")
            }
            Fact::Received(id) if !is_delivered => format!("receives {}", self.message(id)),
            Fact::Received(id) if facts.has(|fact| matches!(fact, Fact::Lost("delivery", _))) => {
                format!("receives {} on another attempt", self.message(id))
            }
            Fact::Ignored(id) => format!(
                "ignores {}, because that request has ended",
                self.message(id)
            ),
            Fact::Processed(id) if !is_ack_sent => format!("processes {}", self.message(id)),
            Fact::Abandoned(id) => format!("gives up on {}", self.message(id)),
            Fact::AckSent(id) if is_smooth_ack => format!("acknowledges {}", self.message(id)),
            Fact::AckSent(id) => format!("sends an ack for {}", self.message(id)),
            Fact::Acked(id) if !is_smooth_ack => {
                format!("accepts {client}'s ack for {}", self.message(id))
            }
            Fact::Deleted(id) => format!("deletes {} without waiting for an ack", self.message(id)),
            Fact::AckRefused(_, reason) => {
                format!("refuses {client}'s ack, because {}", refusal_reason(reason))
            }
            Fact::Called => self.call_result(entry)?,
            Fact::NoDelivery => "finds no delivery that it can use".into(),
            Fact::DelayEnded => format!(
                "makes {} visible, because its delay has ended",
                self.own_message()
            ),
            Fact::Dead(count) => {
                let deliveries = count_in_words(count as usize, "delivery", "deliveries");
                format!(
                    "moves {} to the dead-letter queue after {deliveries}",
                    self.own_message()
                )
            }
            _ => return None,
        })
    }

    fn redelivery_reason(&self, cause: RedeliveryCause) -> String {
        match cause {
            RedeliveryCause::Requeued(MoveReason::Nacked) => " after the nack".into(),
            RedeliveryCause::Requeued(MoveReason::Redriven) => " after the redrive".into(),
            RedeliveryCause::Requeued(_) => " after the timeout".into(),
            RedeliveryCause::UnawareOf(broker) => {
                format!(", unaware of {}'s delivery", self.cx.ctx.name(broker))
            }
            RedeliveryCause::Unknown => String::new(),
        }
    }

    /// What the consumer has received, if a torn write has changed it.
    fn corrupt_body(&self, entry: &Entry, id: Id) -> Option<String> {
        let message = self
            .cx
            .history
            .message(self.cx.history.trace.record(entry.record))?;
        let Message::Answer {
            answer: BrokerReply::Delivered { item, .. },
            ..
        } = message
        else {
            return None;
        };
        let produced = self
            .narrator
            .operation(self.cx, self.narrator.producing_job(id)?)
            .1
            .json("message");
        item.body
            .as_ref()
            .filter(|body| **body != produced)
            .map(quote_body)
    }

    fn call_result(&mut self, entry: &Entry) -> Option<String> {
        let (history, client) = (&self.cx.history, self.client);
        let answer = self
            .facts
            .answer
            .filter(|&id| history.trace.message(id).from == entry.node)?;
        let Message::Answer {
            answer: BrokerReply::Called(verb, result),
            ..
        } = history.messages.at(answer as usize)
        else {
            return None;
        };
        let jobs: Vec<JobId> = match result {
            Ok(items) => items
                .iter()
                .filter_map(|item| self.narrator.producing_job(item.id))
                .collect(),
            Err(reason) => {
                return Some(format!(
                    "refuses {client}'s request, because {}",
                    refusal_reason(*reason)
                ));
            }
        };
        let target = self.name(
            self.narrator.jobs[self.facts.job]
                .target
                .and_then(|id| self.narrator.producing_job(id)),
        );
        let dead_letters = self.narrator.list_messages(self.cx, &jobs);
        Some(match verb {
            ControlKind::Nack => format!("takes {target} back"),
            ControlKind::Extend => format!("confirms the new timeout of {target}"),
            _ if jobs.is_empty() => "finds no dead letters".into(),
            ControlKind::DeadLetters => format!("reports {dead_letters} as dead"),
            ControlKind::Redrive => format!("moves {dead_letters} back to the queue"),
        })
    }
}

fn repetitions(entry: &Entry) -> String {
    match entry.count {
        1 => String::new(),
        2 => " twice".into(),
        count => format!(" {}", count_in_words(count as usize, "", "times")),
    }
}
