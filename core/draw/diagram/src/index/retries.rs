//! Finds the retries of each request, and those among them that had an effect.
//!
//! A *retry* begins when a timer makes a process send a request again. The replies that it gets,
//! and the requests that these cause in turn, are part of it.

use crate::index::causes::trigger_of;
use lightcone_base::shared_map::SharedMap;
use lightcone_trace::causality::step_input;
use lightcone_trace::{MessageId, NodeId, RecordKind, Trace};

#[derive(Clone, Copy, Debug)]
struct Retry {
    sender: NodeId,
    request: [u32; 3],
    has_effect: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Retries {
    /// The latest request in each stream of each process, with its first attempt.
    latest: SharedMap<(NodeId, u16), ([u32; 3], MessageId)>,
    /// By their first messages.
    retries: SharedMap<MessageId, Retry>,
    /// The first message of each message's retry.
    firsts: SharedMap<MessageId, MessageId>,
    /// The retries that follow each first attempt, in order.
    pub(crate) by_attempt: SharedMap<MessageId, Vec<MessageId>>,
}

impl Retries {
    /// Handles a [`SummaryHint::Attempt`](lightcone_protocol::SummaryHint::Attempt).
    pub(super) fn add_attempt(
        &mut self,
        trace: &Trace,
        id: MessageId,
        stream: u16,
        request: [u32; 3],
    ) {
        let message = trace.message(id);
        if let Some((first, retry)) = self.retry_behind(trace, id)
            && retry.request == request
        {
            self.firsts.insert(id, first);
            return;
        }

        let latest = self
            .latest
            .get_or_insert_with((message.from, stream), || (request, id));
        if latest.0 != request {
            *latest = (request, id);
        }
        let (_, first_attempt) = *latest;
        let input = step_input(trace, message.send).map(|input| trace.record(input).kind);
        if first_attempt != id && input == Some(RecordKind::Timeout) {
            let retry = Retry {
                sender: message.from,
                request,
                has_effect: false,
            };
            self.retries.insert(id, retry);
            self.firsts.insert(id, id);
            self.by_attempt
                .get_or_insert_with(first_attempt, Vec::new)
                .push(id);
        }
    }

    /// Adds a message to the retry that it answers, if any.
    pub(super) fn add_reply(&mut self, trace: &Trace, id: MessageId) {
        if let Some((first, retry)) = self.retry_behind(trace, id)
            && trace.message(id).to == retry.sender
        {
            self.firsts.insert(id, first);
        }
    }

    /// The retry whose arrival has caused a message.
    fn retry_behind(&self, trace: &Trace, id: MessageId) -> Option<(MessageId, Retry)> {
        let trigger = trigger_of(trace, trace.message(id).send)?;
        let first = self.first_of(trace.record(trigger).message)?;
        Some((first, *self.retries.get(&first)?))
    }

    /// Notes that a message's retry has had an effect.
    pub(super) fn keep(&mut self, message: MessageId) {
        let first = self.firsts.get(&message);
        if let Some(retry) = first.and_then(|first| self.retries.get_mut(first)) {
            retry.has_effect = true;
        }
    }

    /// The message that begins a message's retry, and so identifies it.
    pub(crate) fn first_of(&self, message: MessageId) -> Option<MessageId> {
        self.firsts.get(&message).copied()
    }

    /// Like [`Retries::first_of`], for a retry without an effect.
    pub(crate) fn futile(&self, message: MessageId) -> Option<MessageId> {
        self.first_of(message).filter(|first| {
            self.retries
                .get(first)
                .is_some_and(|retry| !retry.has_effect)
        })
    }
}
