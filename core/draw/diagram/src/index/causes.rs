//! The one rule for what a view must add: whatever is drawn or told has its causes drawn, back to a
//! request, a timeout or the edge of the picture.
//!
//! The index applies it to all that a summary draws, an overview to what its steps tell, and a view
//! to what the user points at.

use crate::index::HintTable;
use lightcone_trace::causality::step_input;
use lightcone_trace::hints::BandShape;
use lightcone_trace::{MessageId, RecordId, RecordKind, Trace};

/// The other replies to a multicast are looked for among this many records, so that the work stays
/// linear if a message takes very long.
const RECORDS_SEARCHED_MAX: RecordId = 2_000;

/// The receive whose handler has made a record. `None` after a request or a timeout.
pub(crate) fn trigger_of(trace: &Trace, id: RecordId) -> Option<RecordId> {
    use RecordKind::{Deliver, Local, Persist, Receive, Reply, Send, State};
    let input = match trace.record(id).kind {
        Deliver | Local | Persist | Send | State => trace.record(id).cause_id()?,
        // The cause of a reply is its request.
        Reply => step_input(trace, id)?,
        Receive => id,
        _ => return None,
    };
    (trace.record(input).kind == Receive).then_some(input)
}

/// The send of the message that a record receives or loses.
pub(crate) fn send_of(trace: &Trace, end: RecordId) -> RecordId {
    trace.message(trace.record(end).message).send
}

/// The input to which the sender of a message's own trigger reacted. All replies to one multicast
/// have the same.
fn origin_of_round(trace: &Trace, receive: RecordId) -> Option<RecordId> {
    let question = trigger_of(trace, send_of(trace, receive))?;
    trace.record(send_of(trace, question)).cause_id()
}

impl HintTable {
    pub(crate) fn is_hidden(&self, message: MessageId) -> bool {
        self.message(message)
            .is_some_and(|hint| hint.bookkeeping.is_some())
    }

    /// Whether a message is a hidden reply to a bus. The box of the transaction stands for it, and
    /// for the snoop that it answers.
    fn is_in_box(&self, trace: &Trace, receive: RecordId) -> bool {
        let record = trace.record(receive);
        let starts = self.bands(record.node.into(), &(0..receive + 1));
        let first = starts.iter().find_map(|start| start.band.as_ref());
        self.is_hidden(record.message) && first.is_some_and(|band| band.shape == BandShape::Solid)
    }

    /// Like [`trigger_of`], but the end of a disk write leads on to the message that began it.
    fn cause_of(&self, trace: &Trace, effect: RecordId) -> Option<RecordId> {
        trigger_of(trace, effect).or_else(|| {
            let timer = step_input(trace, effect)?;
            let is_write =
                timer + 1 < trace.len() && trace.record(timer + 1).kind == RecordKind::Persist;
            let receive = self.receives_before_timers.get(&timer)?;
            is_write.then_some(*receive)
        })
    }

    /// Calls `add` with each receive that has led to a record. It returns whether the receive is
    /// new, so that its causes are needed too.
    pub(crate) fn trace_back(
        &self,
        trace: &Trace,
        effect: RecordId,
        add: &mut dyn FnMut(RecordId) -> bool,
    ) {
        let mut pending = Vec::new();
        let mut next = Some(effect);
        while let Some(effect) = next {
            match self.cause_of(trace, effect) {
                Some(reply) if self.is_in_box(trace, reply) => {
                    let answered = trigger_of(trace, send_of(trace, reply));
                    pending.extend(answered.map(|snoop| send_of(trace, snoop)));
                }
                Some(trigger) => {
                    let others = self.hidden_replies_before(trace, trigger, effect);
                    for receive in others.into_iter().chain([trigger]) {
                        if add(receive) {
                            pending.push(send_of(trace, receive));
                        }
                    }
                }
                None => {}
            }
            next = pending.pop();
        }
    }

    /// The earlier replies to the same multicast, for which a process has waited as well. Only
    /// hidden ones can be missing.
    fn hidden_replies_before(
        &self,
        trace: &Trace,
        trigger: RecordId,
        effect: RecordId,
    ) -> Vec<RecordId> {
        let last = trace.record(trigger);
        let mut sent = trace.record(effect).sent_messages();
        let is_answer = sent.len() == 1
            && sent.all(|id| trace.message(id).to == trace.message(last.message).from);
        if effect == trigger || is_answer || !self.is_hidden(last.message) {
            return Vec::new();
        }
        let Some(origin) = origin_of_round(trace, trigger) else {
            return Vec::new();
        };
        let is_reply = |&id: &RecordId| {
            let record = trace.record(id);
            (record.kind, record.node) == (RecordKind::Receive, last.node)
                && origin_of_round(trace, id) == Some(origin)
        };
        let first = origin.max(trigger.saturating_sub(RECORDS_SEARCHED_MAX));
        (first..trigger).filter(is_reply).collect()
    }
}
