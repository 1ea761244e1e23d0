//! Marks what a summary folds: retries, and polls that find nothing new.

use super::Cx;
use crate::protocol::{BrokerReply, ClientRequest, Message};
use lightcone_protocol::SummaryHint;
use lightcone_trace::causality::step_input;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::collections::BTreeMap;

const EMPTY_POLLS: &str = "empty polls";

#[derive(Clone, Default)]
pub(super) struct Plumbing {
    consumers: BTreeMap<NodeId, Consumer>,
}

#[derive(Clone, Default)]
struct Consumer {
    /// The number of its latest poll, and the messages of that poll's latest attempt.
    poll: (u32, Vec<MessageId>),
    /// Whether it is news if that poll finds nothing: somebody has asked for it, and the previous
    /// poll has found something.
    is_news: bool,
    has_found_nothing: bool,
    /// The user's request for that poll, if it is not part of a longer job.
    request: Option<RecordId>,
}

impl Plumbing {
    /// Adds the hints for a message that the record sends.
    pub(super) fn mark(
        &mut self,
        cx: &Cx<'_>,
        id: MessageId,
        message: &Message,
        hints: &mut Vec<SummaryHint>,
    ) {
        let trace = cx.history.trace;
        let attempt = |client: NodeId, n: u32| SummaryHint::Attempt {
            message: id,
            stream: 0,
            request: [client.into(), n, 0],
        };

        match *message {
            Message::Ask { n, ref ask } => {
                hints.push(attempt(cx.record.node, n));
                if matches!(ask, ClientRequest::Consume { .. }) {
                    let input = step_input(trace, cx.id);
                    let consumer = self.consumers.entry(cx.record.node).or_default();
                    // A retry is not plumbing, because it would leave its first attempt unanswered.
                    let is_retry = consumer.poll.0 == n && !consumer.poll.1.is_empty();
                    consumer.request =
                        input.filter(|&id| trace.record(id).kind == RecordKind::Request);
                    let is_requested = consumer.request.is_some();
                    consumer.is_news = is_retry || (is_requested && !consumer.has_found_nothing);
                    consumer.poll = (n, vec![id]);
                }
            }
            Message::Route { client, n, .. } => {
                hints.push(attempt(client, n));
                if let Some(consumer) = self.polling(client, n) {
                    consumer.poll.1.push(id);
                }
            }
            Message::Answer { n, ref answer } => {
                let Some(consumer) = self.polling(trace.message(id).to, n) else {
                    return;
                };
                consumer.has_found_nothing = matches!(answer, BrokerReply::Empty);
                if consumer.has_found_nothing && !consumer.is_news {
                    let (_, messages) = std::mem::take(&mut consumer.poll);
                    let first = messages[0];
                    let request = consumer.request;
                    let all = messages.into_iter().chain([id]);
                    hints.extend(all.map(|message| SummaryHint::Plumbing {
                        message,
                        first,
                        name: EMPTY_POLLS,
                        request,
                    }));
                }
            }
            _ => {}
        }
    }

    /// A consumer, if its latest poll has this number.
    fn polling(&mut self, client: NodeId, n: u32) -> Option<&mut Consumer> {
        let consumer = self.consumers.get_mut(&client)?;
        (consumer.poll.0 == n && !consumer.poll.1.is_empty()).then_some(consumer)
    }
}
