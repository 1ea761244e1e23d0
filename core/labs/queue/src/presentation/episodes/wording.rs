//! The sentences about one job.

use super::facts::{Entry, Fact, JobFacts, JobId, Progress, RedeliveryCause};
use super::requests::awaits_replicas;
use super::{Cx, QueueNarrator};
use crate::presentation::labels::{body_text, receipt_text};
use crate::protocol::note::{MoveReason, ReplyNote, RequestResult};
use crate::protocol::{BrokerReply, ClientRequest, ControlKind, Ctx, Id, Message, Note, Receipt};
use lightcone_base::format::{capitalised, identifier_to_words, replace_words};
use lightcone_base::json::{Payload, millis_text};
use lightcone_lab_common::user_text::{abbreviate, whole, whole_name};
use lightcone_protocol::episodes::{
    Clause, Episode, NamedValue, Wording, count_in_words, join_with_and, loss_reason,
};
use lightcone_spec::Values;
use lightcone_trace::{MessageId, NodeId, RecordId, RequestAction};
use std::rc::Rc;

/// A longer list of messages or queues is replaced by their number.
const LISTED_MAX: usize = 3;
/// The limit for queues on a ring with given positions. It is higher because the list of queues is
/// the answer to the exercise.
const POSITIONED_LISTED_MAX: usize = 8;
/// A heading has this much room for a message.
const HEADING_BODY_CHARS_MAX: usize = 12;
const BROKEN: &str = "(broken on purpose)";

/// A verb and the words after it.
type Predicate = (&'static str, String);

pub(super) fn list_names(cx: &Cx<'_>, nodes: impl IntoIterator<Item = NodeId>) -> String {
    join_with_and(nodes.into_iter().map(|node| cx.ctx.name(node)))
}

pub(super) fn quote_whole(body: &Payload) -> String {
    format!("“{}”", whole(&body_text(body)))
}

fn queue_text(cx: &Cx<'_>, queue: &str) -> String {
    whole_name(queue) + &cx.ctx.setup.position_suffix(queue)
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

fn redelivery_reason(cx: &Cx<'_>, cause: RedeliveryCause) -> String {
    match cause {
        RedeliveryCause::Requeued(MoveReason::Nacked) => " after the nack".into(),
        RedeliveryCause::Requeued(MoveReason::Redriven) => " after the redrive".into(),
        RedeliveryCause::Requeued(_) => " after the timeout".into(),
        RedeliveryCause::UnawareOf(broker) => {
            format!(", unaware of {}'s delivery", cx.ctx.name(broker))
        }
        RedeliveryCause::Unknown => String::new(),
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
    pub(super) fn operation<'a>(&self, cx: &Cx<'a>, job: JobId) -> (&'static str, Values<'a>) {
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
        join_with_and(jobs.iter().map(|&job| quote_whole(&self.body(cx, job))))
    }

    pub(super) fn body(&self, cx: &Cx<'_>, producer: JobId) -> Payload {
        self.operation(cx, producer).1.json("message")
    }

    fn quote(&self, cx: &Cx<'_>, producer: Option<JobId>) -> String {
        producer.map_or("a message".into(), |job| quote_whole(&self.body(cx, job)))
    }

    /// A message of the network, such as "the ack for “tea”".
    pub(super) fn transmission(&self, cx: &Cx<'_>, message: MessageId) -> String {
        let quote = |id: Id| self.quote(cx, self.producing_job(id));
        let noun = match cx.history.messages.at(message as usize) {
            Message::Ask { ask, .. } | Message::Route { ask, .. } => match ask {
                ClientRequest::Produce { body, .. } => {
                    &format!("request with {}", quote_whole(body))
                }
                ClientRequest::Ack { id, .. } => &format!("ack for {}", quote(*id)),
                ClientRequest::Consume { .. } => "poll",
                ClientRequest::Call { .. } => "request",
            },
            Message::Answer { answer, .. } => match answer {
                BrokerReply::Delivered { item, .. } => &format!("delivery of {}", quote(item.id)),
                BrokerReply::Produced => "confirmation",
                BrokerReply::Acked(_) => "reply to the ack",
                _ => "reply",
            },
            Message::Copy { items, .. } => match &items[..] {
                [item] if item.body.is_some() => &format!("copy of {}", quote(item.id)),
                _ => "queue update",
            },
            Message::Stored { .. } | Message::Marked { .. } => "storage report",
            Message::Rejected { .. } => "rejection",
            Message::Fetch { .. } => "request for the queue",
            Message::Heartbeat { .. } => "heartbeat",
            Message::Offer { .. } => "offer of copies",
            Message::Mark { .. } => "delivery notice",
            Message::Commit { .. } => "commit notice",
        };
        format!("the {noun}")
    }

    pub(super) fn describe_job(&self, cx: &Cx<'_>, episode: &Episode, facts: &JobFacts) -> Wording {
        let (operation, args) = self.operation(cx, facts.job);
        let client = cx.ctx.name(self.jobs[facts.job].client);
        let writer = JobWriter {
            narrator: self,
            cx,
            operation,
            args,
            client,
        };
        let mut clauses = Vec::new();
        let mut last_named = None;
        let mut heading = capitalised(episode.kind.singular);
        for entry in &facts.entries {
            let is_named = entry.message.is_some() && entry.message == last_named;
            last_named = if entry.fact.is_setback() {
                None
            } else {
                entry.message
            };
            let part = writer.heading(entry);
            // Storing, confirming and finding a duplicate are stages of a send. They give the
            // episode its heading only if they come first.
            let is_stage = matches!(
                entry.fact,
                Fact::Stored | Fact::Confirmed(..) | Fact::Duplicate { .. }
            );
            if (entry.record <= episode.deciding && !is_stage) || clauses.is_empty() {
                heading.clone_from(&part);
            }
            clauses.push(writer.clause(entry, is_named).headed(part));
        }
        Wording::of(heading, clauses)
    }

    /// What the receiver does with a message, for an arrival that has produced no fact.
    pub(super) fn describe_arrival(&self, cx: &Cx<'_>, id: RecordId) -> Option<Clause> {
        use RequestResult::*;
        let record = cx.history.trace.record(id);
        let (verb, rest) = match cx.history.note(record) {
            _ if self.stale_answers.contains(&id) => {
                ("ignore", "it, because that request has ended")
            }
            Some(Note::Copied { new: 0, known: 1.. }) => ("already have", "that data"),
            Some(Note::Asked(asked)) => match asked.result {
                Forwarded => ("forward", &*format!("it to {}", cx.ctx.name(asked.owner?))),
                Accepted | AckAccepted => ("accept", "it"),
                AwaitingFetch | DeliveryUnrecorded => ("wait", "for the shared disk"),
                DeliveryResent => ("repeat", "the same delivery"),
                DuplicateMessage(_) | DuplicateAck | DuplicateCall => ("recognise", "a duplicate"),
                Outdated => ("ignore", "it as outdated"),
                Dropped => ("drop", "it"),
                Empty => ("have", "no message ready"),
                AckRefused(_) | TooFewReplicas => ("refuse", "it"),
                Delivered | CallExecuted(_) => return None,
            },
            _ => return None,
        };
        Some(Clause::new(id, cx.ctx.name(record.node), verb, rest))
    }
}

/// The purpose of a send or a poll, such as "to poll orders". `None` for other operations, such as
/// those on a delivered message, whose arguments say which message it is.
pub(super) fn request_purpose(cx: &Cx<'_>, request: &RequestAction) -> Option<String> {
    let args = Values::new(request.operation.args, &request.args);
    let queue = || queue_text(cx, &args.text("queue"));
    match request.operation.name {
        "produce" => Some(format!(
            "to send {} to {}",
            quote_whole(&args.json("message")),
            queue()
        )),
        "consume" | "drain" => Some(format!("to poll {}", queue())),
        "ack" => Some("to acknowledge a message".into()),
        "nack" => Some("to return a message to its queue".into()),
        "extend" => Some("to extend a message's visibility timeout".into()),
        "dead_letters" => Some(format!("to list the dead letters of {}", queue())),
        "redrive" => Some(format!("to return the dead letters to {}", queue())),
        "status" => Some("for its status".into()),
        "join" => Some("to join the ring".into()),
        "leave" => Some("to leave the ring".into()),
        _ => None,
    }
}

/// `id` is the reply to `status`, or the request if there is none.
pub(super) fn describe_status(cx: &Cx<'_>, id: RecordId) -> Wording {
    let record = cx.history.trace.record(id);
    let (verb, rest) = match cx.history.note(record) {
        Some(Note::Replied(reply))
            if let ReplyNote::Status {
                members, queues, ..
            } = &**reply =>
        {
            let live = queues.iter().map(|queue| queue.live as usize).sum();
            let messages = count_in_words(live, "open message", "open messages");
            let ring = list_names(cx, members.iter().copied());
            (
                "report",
                format!("that it holds {messages}, and sees {ring} on the ring"),
            )
        }
        _ => ("be", "asked for its status".into()),
    };
    let clause = Clause::new(id, cx.ctx.name(record.node), verb, rest);
    Wording::of("Status", vec![clause])
}

/// Writes the headings and clauses about one job.
struct JobWriter<'a> {
    narrator: &'a QueueNarrator,
    cx: &'a Cx<'a>,
    operation: &'static str,
    args: Values<'a>,
    client: &'a str,
}

impl JobWriter<'_> {
    /// The heading for an entry, such as "Send tea", "Deliver tea" or "No message".
    fn heading(&self, entry: &Entry) -> String {
        let verb = match (entry.fact, self.operation) {
            (Fact::Empty | Fact::Missing(_), _) => return "No message".into(),
            (Fact::Dead(_), _) => return "Dead letter".into(),
            (Fact::DelayEnded, _) => return "Delay ends".into(),
            (Fact::Refused(_) | Fact::TooFewReplicas, _) => return "Refusal".into(),
            (Fact::Abandoned, _) => return "Failure".into(),
            (Fact::Lost(..), _) => return "Loss".into(),
            (Fact::Answered { .. }, _) => return "Answer".into(),
            (Fact::Retried(_) | Fact::KeepsRetrying(_) | Fact::TooFewCopies(_), _) => {
                return "Retry".into();
            }
            (Fact::Queued, _) => return "Request waits".into(),
            (Fact::Duplicate { .. }, _) => return "Duplicate".into(),
            (Fact::Stored, _) => "store",
            (Fact::Confirmed(..), _) => "confirm",
            (Fact::Expired(_), _) => "timeout of",
            (Fact::Delivered(Some(_)), _) => "redeliver",
            (Fact::Processed, _) => "process",
            (Fact::AckSent | Fact::Acked, _) => "ack",
            (_, "produce") => "send",
            (_, "consume" | "drain") => entry.message.map_or("poll", |_| "deliver"),
            (_, operation) => operation,
        };
        let verb = capitalised(&identifier_to_words(verb));
        let Some(producer) = entry.message else {
            return verb;
        };
        let body = body_text(&self.narrator.body(self.cx, producer));
        format!("{verb} {}", abbreviate(&body, HEADING_BODY_CHARS_MAX))
    }

    /// The clause for an entry. `is_named` means that the previous clause has named the entry's
    /// message, so this one may use a pronoun.
    fn clause(&self, entry: &Entry, is_named: bool) -> Clause {
        let cx = self.cx;
        let message = self.narrator.quote(self.cx, entry.message);
        let transmission = || {
            let id = cx.history.trace.record(entry.record).message;
            let noun = capitalised(&self.narrator.transmission(cx, id));
            let sender = cx.ctx.name(cx.history.trace.message(id).from);
            format!("{noun} from {sender}")
        };
        let subject = match entry.fact {
            Fact::Stored if cx.ctx.setup.shared_storage => "The shared disk".into(),
            Fact::TooFewCopies(_) => "The owner".into(),
            Fact::Expired(_) => format!("The visibility timeout of {message}"),
            Fact::Lost(_, to) => format!("{} to {}", transmission(), cx.ctx.name(to)),
            Fact::SentToPaused(..) => transmission(),
            _ => cx.ctx.name(entry.node).into(),
        };
        let (verb, rest) = self.predicate(entry, &message);
        let clause = Clause::new(entry.record, subject, verb, rest).naming(self.values(entry));
        match entry.fact {
            Fact::Stored if is_named => clause.briefly("it").shared(),
            Fact::AckSent if is_named => clause.briefly("an ack"),
            Fact::Acked if is_named => clause.briefly(format!("{}'s ack", self.client)),
            Fact::Stored | Fact::Acked => clause.shared(),
            Fact::Duplicate { .. } | Fact::Refused(_) => clause,
            _ if is_named => clause.briefly(self.predicate(entry, "it").1),
            _ => clause,
        }
    }

    /// What the diagram has to show for an entry to make sense.
    fn values(&self, entry: &Entry) -> Vec<NamedValue> {
        let setup = &self.cx.ctx.setup;
        let message = self.cx.history.trace.record(entry.record).message;
        match entry.fact {
            Fact::Confirmed(0, _) if setup.broken.ack_before_disk => {
                vec![NamedValue::OnArrow(message, "not on disk yet".into())]
            }
            Fact::Confirmed(copies, _) if awaits_replicas(setup) && copies < setup.min_replicas => {
                let copies = format!("{copies} of {} copies", setup.min_replicas);
                vec![NamedValue::OnArrow(message, copies)]
            }
            Fact::StaleReceipt | Fact::Refused(_) => self.receipts(entry).unwrap_or_default(),
            _ => Vec::new(),
        }
    }

    /// If a request has an outdated receipt: that one, on the request and on its delivery, and the current
    /// one.
    fn receipts(&self, entry: &Entry) -> Option<Vec<NamedValue>> {
        let history = &self.cx.history;
        let record = history.trace.record(entry.record);
        let (Message::Ask { ask, .. } | Message::Route { ask, .. }) = history.message(record)?
        else {
            return None;
        };
        let used = match ask {
            ClientRequest::Ack { receipt, .. } => *receipt,
            ClientRequest::Call { call, .. } => call.delivery?.1,
            ClientRequest::Produce { .. } | ClientRequest::Consume { .. } => return None,
        };
        let deliveries = self.narrator.jobs[entry.message?].message.deliveries.iter();
        let mut earlier =
            deliveries.filter(|(id, _)| history.trace.message(*id).send < entry.record);
        let &(latest, current) = earlier
            .clone()
            .next_back()
            .filter(|(_, last)| *last != used)?;
        let &(outdated, _) = earlier.find(|(_, receipt)| *receipt == used)?;

        // Each broker counts its own receipts.
        let name = |receipt: Receipt| match used.broker == current.broker {
            true => format!("receipt {}", receipt.n),
            false => format!(
                "{}'s receipt {}",
                self.cx.ctx.name(receipt.broker),
                receipt.n
            ),
        };
        let named = [(outdated, used), (latest, current), (record.message, used)];
        Some(
            named
                .map(|(id, receipt)| NamedValue::OnArrow(id, name(receipt)))
                .to_vec(),
        )
    }

    fn queue(&self) -> String {
        queue_text(self.cx, &self.args.text("queue"))
    }

    fn request(&self, message: &str) -> Predicate {
        match self.operation {
            "produce" => {
                let priority = match self.args.int("priority") {
                    0 => String::new(),
                    priority => format!(" with priority {priority}"),
                };
                (
                    "send",
                    format!("{message} to the queue {}{priority}", self.queue()),
                )
            }
            "consume" | "drain" => ("poll", self.queue()),
            "ack" => ("acknowledge", message.into()),
            "nack" => ("send", format!("a nack for {message}")),
            "extend" => {
                let time = millis_text(self.args.int("visibility_ms"));
                ("ask", format!("for {time} ms to finish {message}"))
            }
            "redrive" => ("request", format!("a redrive of {}", self.queue())),
            _ => ("ask", format!("for the dead letters of {}", self.queue())),
        }
    }

    fn predicate(&self, entry: &Entry, message: &str) -> Predicate {
        let cx = self.cx;
        let trace = self.cx.history.trace;
        let record = trace.record(entry.record);
        let transmission = || self.narrator.transmission(cx, record.message);
        let wish = |obstacle: &str| {
            let (verb, rest) = self.request(message);
            ("want", format!("to {verb} {rest}{obstacle}"))
        };
        match entry.fact {
            Fact::Requested => wish(""),
            Fact::Queued if self.operation == "ack" => wish(" once its work is done"),
            Fact::Queued => wish(", but is busy with an earlier request"),
            Fact::Sent { has_waited } => match self.request(message) {
                ("send", rest) if has_waited => ("now send", rest),
                ("poll", rest) if has_waited => ("now poll", rest),
                predicate => predicate,
            },
            Fact::Retried(_) => ("resend", transmission()),
            Fact::KeepsRetrying(_) => ("keep", "retrying".into()),
            Fact::TooFewCopies(count) => {
                let needed = count_in_words(cx.ctx.setup.min_replicas, "", "copies");
                let stored = count_in_words(count, "of", "of");
                (
                    "cannot",
                    format!("confirm {message} with only {stored} {needed}"),
                )
            }
            Fact::Lost(..) => (
                "be",
                format!("lost {}", loss_reason(trace, &cx.ctx.names, record)),
            ),
            Fact::SentToPaused(_, to) => ("go", format!("to {}, which is paused", cx.ctx.name(to))),
            Fact::Answered { follows_loss: true } => {
                ("receive", transmission() + " on another attempt")
            }
            Fact::Answered { .. } => ("receive", transmission()),
            Fact::Corrupted => (
                "receive",
                format!("a damaged copy of {message}, because checksums are switched off"),
            ),
            Fact::Ignored => (
                "ignore",
                format!("{message}, because it answers an earlier poll that has ended"),
            ),
            Fact::Processed => ("process", message.into()),
            Fact::Abandoned => ("give", format!("up on {message}")),
            Fact::AckSent => ("send", format!("an ack for {message}")),
            Fact::NoDelivery => ("find", "no delivery that it can use".into()),
            _ => self.broker_predicate(entry, message),
        }
    }

    fn broker_predicate(&self, entry: &Entry, message: &str) -> Predicate {
        let cx = self.cx;
        let client = self.client;
        match entry.fact {
            Fact::Called(answer) => self.call_result(answer, message),
            Fact::Unroutable => ("find", format!("no owner for {client}'s request")),
            Fact::TooFewReplicas => (
                "refuse",
                format!("{message}, because too few replicas are in sync"),
            ),
            Fact::Duplicate { is_stored: true } => (
                "already have",
                format!("{message}, so the repeated request adds nothing"),
            ),
            Fact::Duplicate { .. } => (
                "be",
                format!("already writing {message}, so it ignores the repeated request"),
            ),
            Fact::Stored => ("store", message.into()),
            Fact::Confirmed(_, None) => ("confirm", format!("{message} to {client}")),
            Fact::Confirmed(_, Some(flaw)) => ("confirm", format!("{message} {flaw} {BROKEN}")),
            Fact::Delayed => {
                let time = millis_text(self.args.int("delay_ms"));
                ("delay", format!("{message} by {time} ms"))
            }
            Fact::Empty => ("have", format!("no message ready for {client}")),
            Fact::Missing(holder) => (
                "lack",
                format!("{message}, which is on {}", cx.ctx.name(holder)),
            ),
            Fact::Reserved => ("reserve", format!("{message} for {client}")),
            Fact::Delivered(None) if cx.ctx.setup.broken.no_redelivery => (
                "deliver",
                format!("{message} to {client} without a timeout {BROKEN}"),
            ),
            Fact::Delivered(None) => ("deliver", format!("{message} to {client}")),
            Fact::Delivered(Some(cause)) => {
                let reason = redelivery_reason(cx, cause);
                ("redeliver", format!("{message} to {client}{reason}"))
            }
            Fact::Acked => ("record", format!("{client}'s ack for {message}")),
            Fact::Deleted => ("delete", format!("{message} without an ack {BROKEN}")),
            Fact::StaleReceipt => ("accept", format!("{client}'s outdated receipt {BROKEN}")),
            Fact::Refused(reason) => {
                let noun = match self.operation {
                    "nack" => "nack",
                    "extend" => "extension",
                    _ => "ack",
                };
                (
                    "refuse",
                    format!("{client}'s {noun} for {message}, because {reason}"),
                )
            }
            Fact::Expired(cause) => {
                let reason =
                    cause.map(|(node, progress)| expiry_reason(cx.ctx.name(node), progress));
                let broker = cx.ctx.name(entry.node);
                (
                    "expire",
                    format!("at {broker}{}", reason.unwrap_or_default()),
                )
            }
            Fact::DelayEnded => ("make", format!("{message} visible after its delay")),
            Fact::Dead(count) => {
                let deliveries = count_in_words(count as usize, "delivery", "deliveries");
                (
                    "move",
                    format!("{message} to the dead-letter queue after {deliveries} without an ack"),
                )
            }
            _ => unreachable!("the other facts are about clients or the network"),
        }
    }

    fn call_result(&self, answer: MessageId, message: &str) -> Predicate {
        let Message::Answer {
            answer: BrokerReply::Called(verb, Ok(items)),
            ..
        } = self.cx.history.messages.at(answer as usize)
        else {
            unreachable!("a refused call has a fact of its own")
        };
        let jobs: Vec<JobId> = items
            .iter()
            .filter_map(|item| self.narrator.producing_job(item.id))
            .collect();
        let dead_letters = self.narrator.list_messages(self.cx, &jobs);
        match verb {
            ControlKind::Nack => ("take", format!("{message} back")),
            ControlKind::Extend if self.cx.ctx.setup.broken.extend_ignored => (
                "confirm",
                format!("a new timeout for {message}, but keeps the old one {BROKEN}"),
            ),
            ControlKind::Extend => ("set", format!("the new timeout for {message}")),
            _ if jobs.is_empty() => ("find", format!("no dead letters in {}", self.queue())),
            ControlKind::DeadLetters => ("report", format!("{dead_letters} as dead")),
            ControlKind::Redrive => ("move", format!("{dead_letters} back to the queue")),
        }
    }
}

/// The words of a text that look like an id, such as `p1-1` or `b1-2`, each with its number.
pub(super) fn ids_in(text: &str) -> impl Iterator<Item = (&str, u32)> {
    let words = text.split(|c: char| !c.is_alphanumeric() && c != '-');
    words.filter_map(|word| Some((word, word.rsplit_once('-')?.1.parse().ok()?)))
}

/// A text with the numbers that arrows give to receipts, in place of ids such as `b1-2`.
pub(super) fn with_receipt_numbers(ctx: &Ctx, text: &str) -> String {
    let receipt_of = |word: &str, n| {
        let brokers = 0..ctx.setup.brokers.count() as NodeId;
        let mut receipts = brokers.map(|broker| Receipt { broker, n });
        receipts.find(|&receipt| receipt_text(ctx, receipt) == word)
    };
    let receipts = ids_in(text).filter_map(|(word, n)| Some((word, receipt_of(word, n)?)));
    let receipts = Vec::from_iter(receipts);
    // Each broker counts its own receipts.
    let has_one_broker = receipts
        .array_windows()
        .all(|[(_, a), (_, b)]| a.broker == b.broker);
    let numbers = receipts.iter().map(|(word, receipt)| match has_one_broker {
        true => (format!("receipt {word}"), format!("receipt {}", receipt.n)),
        false => (
            format!("receipt {word}"),
            format!("receipt {} of {}", receipt.n, ctx.name(receipt.broker)),
        ),
    });
    replace_words(text, &Vec::from_iter(numbers))
}
