//! Asks the run who sends a call of curl that names no client.

use super::Scheduler;
use crate::Result;
use crate::command::{Effect, Verb};
use crate::http::{body_text, named_client, route_of};
use crate::migrations::Edition;
use crate::parse::Statement;
use crate::placement::{Outcome, Placement};
use crate::words::{cite, join};
use lightcone_base::json::{JsonValue, quote};
use lightcone_engine::Run;
use lightcone_spec::{HttpRoute, HttpTarget};
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, ActionTime, NodeId, RecordKind, RequestAction};
use std::collections::BTreeSet;

const MESSAGE_ID_KEY: &str = "message_id";
/// More would not fit into a sentence.
const LISTED_MAX: usize = 10;

pub(super) fn request_of(placement: &Placement) -> Option<&RequestAction> {
    match &placement.outcome {
        Outcome::Action(Action::Request(request)) => Some(request),
        _ => None,
    }
}

/// Whether a route acknowledges, rejects or extends a delivery.
fn answers_delivery(route: &HttpRoute) -> bool {
    route.body.iter().any(|key| key.name == MESSAGE_ID_KEY)
}

/// Each message that has reached a consumer so far, with that consumer, oldest first.
fn deliveries(run: &Run) -> impl DoubleEndedIterator<Item = (String, NodeId)> {
    (0..run.position()).filter_map(move |id| {
        let record = run.trace().record(id);
        if record.kind != RecordKind::Receive || !run.message_facts(record.message).is_delivery {
            return None;
        }
        let data = run.data(id);
        let mut fields = JsonValue::parse(&data).ok()?.object().ok()?;
        Some((fields.take(MESSAGE_ID_KEY)?.string().ok()?, record.node))
    })
}

impl Scheduler<'_> {
    /// Whether a process still waits for the reply to its latest command among the first
    /// `count`.
    pub(super) fn is_waiting(&mut self, node: NodeId, count: usize) -> Result<bool> {
        let is_own = |placement: &&Placement| request_of(placement).is_some_and(|r| r.node == node);
        let Some(latest) = self.placements[..count].iter().rfind(is_own).cloned() else {
            return Ok(false);
        };
        let run = self.run()?;
        Ok(run.status(node) != Status::Crashed
            && latest.refusal(run).is_none()
            && latest.reply(run).is_none())
    }

    /// Completes what a statement has been read as: it gives an anonymous request its sender. If an
    /// invalid request names an unknown message, the error lists the ids that exist.
    pub(super) fn with_sender(
        &mut self,
        statement: &Statement,
        mut effect: Result<Effect>,
    ) -> Result<Effect> {
        let command = &statement.command;
        let vocabulary = &self.script.vocabulary;
        if command.verb != Verb::Http {
            return effect;
        }
        let Some(route) = route_of(&command.words, vocabulary) else {
            return effect;
        };
        let body = command.words.get(3);
        let message_id = body.and_then(|body| body_text(body, MESSAGE_ID_KEY));
        if let (Err(_), Some(id), Some(body)) = (&effect, &message_id, body)
            && answers_delivery(route)
            && deliveries(self.run()?).all(|(delivered, _)| delivered != *id)
        {
            return body.error(format!(
                "there is no message {}; {}",
                cite(id),
                self.id_advice()?
            ));
        }

        if let Ok(Effect::Actions(actions)) = &mut effect
            && let [Action::Request(request)] = &mut actions[..]
            && let HttpTarget::Client { role, .. } = route.performer
            && command.is_curl
            && named_client(command, vocabulary).is_none()
        {
            let line = statement.first_word().line;
            let sender = if answers_delivery(route) {
                self.holder(message_id.as_deref(), line)?
            } else if vocabulary.edition >= Edition::Third
                && !matches!(statement.time, Some(ActionTime::After(_)))
            {
                self.idle_client(request.node, role, line)?
            } else {
                None
            };
            request.node = sender.unwrap_or(request.node);
        }

        if let Ok(Effect::Actions(actions)) = &effect
            && let [Action::Request(request)] = &actions[..]
            && answers_delivery(route)
            && message_id.is_none()
        {
            self.note_repeated_answer(request, statement.first_word().line)?;
        }
        effect
    }

    /// An answer without an id is always about the latest message, which two in a row rarely mean.
    fn note_repeated_answer(&mut self, request: &RequestAction, line: usize) -> Result<()> {
        let mut earlier = self.placements.iter().filter_map(request_of);
        if earlier.rfind(|other| other.node == request.node) == Some(request)
            && let Some(ids) = self.delivered_ids()?
        {
            self.note(format!(
                "line {line} has no message_id, so it is about the latest message again; use {ids}"
            ));
        }
        Ok(())
    }

    /// The ids of the latest deliveries, as alternatives.
    fn delivered_ids(&mut self) -> Result<Option<String>> {
        let delivered = deliveries(self.run()?).rev().take(LISTED_MAX);
        let ids = BTreeSet::from_iter(delivered.map(|(id, _)| quote(&id)));
        Ok((!ids.is_empty()).then(|| join(ids, " or ")))
    }

    fn id_advice(&mut self) -> Result<String> {
        Ok(match self.delivered_ids()? {
            Some(ids) => format!("use {ids}, or leave out message_id for the latest"),
            None => "no earlier line consumes one".into(),
        })
    }

    /// The consumer that got this message last, or else the latest message.
    fn holder(&mut self, wanted: Option<&str>, line: usize) -> Result<Option<NodeId>> {
        let vocabulary = &self.script.vocabulary;
        let mut matching = deliveries(self.run()?).filter(|(id, _)| wanted.is_none_or(|w| w == id));
        let delivery = match vocabulary.edition {
            Edition::Third | Edition::Fourth | Edition::Fifth => matching.next_back(),
            Edition::Second => wanted.and_then(|_| matching.next()),
        };
        drop(matching);
        if let (None, Some(id)) = (&delivery, wanted) {
            let advice = self.id_advice()?;
            self.note(format!(
                "no consumer has got {} by line {line}; {advice}",
                cite(id)
            ));
        }

        let requests = self.placements.iter().rev().filter_map(request_of);
        let polls =
            requests.filter(|request| ["consume", "drain"].contains(&request.operation.name));
        let mut consumers = polls.map(|request| request.node);
        let holder = delivery.map(|(_, node)| node).or(consumers.clone().next());
        if let Some(holder) = holder
            && consumers.any(|other| other != holder)
        {
            let name = vocabulary.name(holder);
            self.note(format!(
                "line {line} has no consumer_id, so {name} sends it"
            ));
        }
        Ok(holder)
    }

    /// Another client, if the usual one would queue the request behind an earlier one.
    fn idle_client(&mut self, usual: NodeId, role: &str, line: usize) -> Result<Option<NodeId>> {
        let count = self.placements.len();
        if !self.is_waiting(usual, count)? {
            return Ok(None);
        }
        let vocabulary = &self.script.vocabulary;
        let roles = (0..).zip(vocabulary.machine.roles());
        let clients = roles.filter(|(_, own)| **own == role).map(|(node, _)| node);
        // A client that the user has named is somebody else, and so the last resort.
        let (named, unnamed): (Vec<NodeId>, Vec<NodeId>) =
            clients.partition(|node| vocabulary.name(*node) != vocabulary.id(*node));

        let busy = vocabulary.name(usual);
        for node in unnamed.into_iter().chain(named) {
            if self.run()?.status(node) == Status::Up && !self.is_waiting(node, count)? {
                let name = vocabulary.name(node);
                self.note(format!(
                    "{name} sends line {line}, because {busy} is still waiting"
                ));
                return Ok(Some(node));
            }
        }
        self.note(format!(
            "line {line} queues at {busy}, because every {role} is still waiting"
        ));
        Ok(None)
    }
}
