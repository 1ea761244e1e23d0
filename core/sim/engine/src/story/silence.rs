//! Finds the long waits that begin a new step.
//!
//! A *silence* is a wait for a timer or for one slow message. An exchange of many ordinary messages
//! is none, however long it takes. Only the causes of a record are read, so later records cannot
//! change the answer.

use super::division::{handler_of, input_of};
use crate::Run;
use lightcone_protocol::episodes::EpisodeLog;
use lightcone_spec::Delay;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};

/// A silence is longer than this many of the network's message delays. In that time, a request can
/// be forwarded, replicated and answered.
const DELAYS_MAX: u64 = 5;
/// The same on a very fast network, where every timer would otherwise begin a step.
const SHORT_WAIT_MAX_US: u64 = 10_000;
/// Work, such as reading memory or processing a message, may take this long without being a
/// silence. The labs' default durations are shorter.
const WORK_MAX_US: u64 = 250_000;

pub(super) struct Silences<'a> {
    run: &'a Run,
    /// The records that change the delay of the whole network. Slow links are not among them, since
    /// the wait for one is a silence.
    delay_changes: Vec<(RecordId, Delay)>,
}

impl<'a> Silences<'a> {
    pub(super) fn new(run: &'a Run, log: &EpisodeLog) -> Silences<'a> {
        let mut delay_changes = Vec::new();
        for id in log.episodes().iter().map(|episode| episode.first) {
            if run.trace().record(id).kind == RecordKind::Network
                && let Some(Action::Network(change)) = run.action_of(id)
                && let Some(delay) = change.delay
            {
                delay_changes.push((id, delay));
            }
        }
        Silences { run, delay_changes }
    }

    /// The longest wait after a record that is not a silence.
    fn wait_max_us(&self, after: RecordId) -> u64 {
        let count = self.delay_changes.partition_point(|(id, _)| *id <= after);
        let delay = match self.delay_changes[..count].last() {
            Some(&(_, delay)) => delay,
            None => self.run.scenario().network.delay,
        };
        (DELAYS_MAX * delay.p95_us()).max(SHORT_WAIT_MAX_US)
    }

    /// The input that ends a silence after the `earlier` record, if one has led to the `later`.
    pub(super) fn end_between(&self, earlier: RecordId, later: RecordId) -> Option<RecordId> {
        let trace = self.run.trace();
        let wait_max_us = self.wait_max_us(earlier);
        let mut input = input_of(trace, later);
        while trace.record(input).at_us > trace.record(earlier).at_us + wait_max_us {
            // Without a message as its cause, nothing has led to this input but time.
            let Some(send) = self.send_of(input) else {
                return Some(input);
            };
            if trace.record(input).at_us - trace.record(send).at_us > wait_max_us {
                return Some(input);
            }
            input = input_of(trace, send);
        }
        None
    }

    /// Whether the `end` of a silence may be that of some brief work which began after `earlier`.
    pub(super) fn may_be_work(&self, earlier: RecordId, end: RecordId) -> bool {
        let [earlier, end] = [earlier, end].map(|id| self.run.trace().record(id));
        self.run.is_plain_timer(end) && end.at_us - earlier.at_us <= WORK_MAX_US
    }

    /// The process and the timer of a retry, given a record of the retry or its loss.
    pub(super) fn retry_timer(&self, id: RecordId) -> Option<(NodeId, &'static str)> {
        let trace = self.run.trace();
        let attempt = match trace.record(id).kind {
            RecordKind::Drop => self.send_of(id)?,
            _ => id,
        };
        let mut handler = handler_of(trace, attempt);
        let input = trace.record(*handler.start());
        let timer = self.run.timer_of(input)?;
        // A process that gives up sends nothing.
        let sends = handler.any(|id| trace.record(id).kind == RecordKind::Send);
        sends.then_some((input.node, timer))
    }

    /// The send of the message that a record receives or loses.
    fn send_of(&self, id: RecordId) -> Option<RecordId> {
        let record = self.run.trace().record(id);
        match record.kind {
            RecordKind::Receive | RecordKind::Drop => record.cause_id(),
            _ => None,
        }
    }
}
