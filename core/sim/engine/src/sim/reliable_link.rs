//! The reliable FIFO link layer, for protocols that assume such channels.
//!
//! Each link numbers its messages (the n-th is frame n), acknowledges cumulatively, retransmits
//! with capped exponential backoff, and delivers exactly once and in order. The sender's
//! unacknowledged messages and the receiver's position survive crashes. Buffered out-of-order
//! frames do not, and are retransmitted. A protocol may ask for delivery on arrival instead of in
//! order.
//!
//! A message's first transmission is the protocol's `send` record, and its delivery is the
//! `receive`. The layer's other events are `link` records. They have no stamps, so hiding them does
//! not affect happened-before.

use super::queue::EventKind;
use super::{FlightKind, Job, ProcessInput, RunShared, World};
use lightcone_trace::{
    Detail, LinkEvent, LinkNote, Message, MessageId, NONE, NodeId, Record, RecordId, RecordKind,
};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Retransmission timeout before the first round trip is measured.
const INITIAL_TIMEOUT_US: u64 = 100_000;
/// Minimum timeout: several typical delays, so that a slow acknowledgement is not taken for a lost
/// one.
const MIN_TIMEOUT_US: u64 = 40_000;
/// Maximum timeout, so that a restarted peer is retried within a second.
const MAX_TIMEOUT_US: u64 = 1_000_000;
/// The timeout is this many smoothed round trips.
const ROUND_TRIPS_PER_TIMEOUT: u64 = 3;
/// How often the timeout doubles at most. That already exceeds [`MAX_TIMEOUT_US`].
const DOUBLINGS_MAX: u32 = 8;
/// The `resend_event_seq` of a channel whose retransmission timer is not armed.
const NO_RESEND_EVENT: u64 = 0;
/// Maximum number of frames per retransmission burst. The rest follow once these are acknowledged.
const RESEND_BURST_MAX: usize = 16;

/// One direction between two processes.
#[derive(Clone, Debug, Default)]
pub(super) struct Channel {
    /// Messages that are not acknowledged, in order.
    outstanding: VecDeque<MessageId>,
    /// Number of the last acknowledged frame.
    last_acked: u32,
    /// Retransmissions since the last progress.
    retries: u32,
    /// Number of the last frame in the latest retransmission burst.
    burst_end: u32,
    /// Number of the last frame that was outstanding when the latest burst was sent.
    backlog_end: u32,
    /// The sequence number of the pending retransmission event, or [`NO_RESEND_EVENT`].
    resend_event_seq: u64,
    /// Smoothed round-trip time; 0 before the first measurement.
    smoothed_rtt_us: u64,
    /// Number of the last frame delivered to the protocol.
    last_delivered: u32,
    /// Buffered out-of-order frames, by their number.
    out_of_order: BTreeMap<u32, MessageId>,
    /// Frames after `last_delivered` that a link that reorders has delivered. They survive crashes.
    delivered_early: BTreeSet<u32>,
}

impl Channel {
    fn is_delivered(&self, n: u32) -> bool {
        n <= self.last_delivered || self.delivered_early.contains(&n)
    }

    fn mark_delivered(&mut self, n: u32) {
        if n == self.last_delivered + 1 {
            self.last_delivered = n;
        } else {
            self.delivered_early.insert(n);
        }
        while self.delivered_early.remove(&(self.last_delivered + 1)) {
            self.last_delivered += 1;
        }
    }

    /// Messages that are unacknowledged or buffered.
    pub(super) fn retained_messages(&self) -> impl Iterator<Item = MessageId> {
        self.outstanding
            .iter()
            .chain(self.out_of_order.values())
            .copied()
    }
}

impl World {
    fn channel_mut(&mut self, from: NodeId, to: NodeId) -> &mut Channel {
        let n = self.processes.len();
        &mut self.channels[usize::from(from) * n + usize::from(to)]
    }

    fn channel(&self, from: NodeId, to: NodeId) -> Option<&Channel> {
        self.channels
            .get(usize::from(from) * self.processes.len() + usize::from(to))
    }

    /// Whether the link layer would discard a message as a duplicate.
    pub(crate) fn is_delivered_by_link(&self, message: &Message) -> bool {
        self.channel(message.from, message.to)
            .is_some_and(|channel| channel.is_delivered(message.n))
    }

    /// The messages that the link layer has yet to deliver in order, oldest first.
    pub(crate) fn undelivered_frames(
        &self,
        from: NodeId,
        to: NodeId,
    ) -> impl Iterator<Item = MessageId> {
        let channel = self.channel(from, to).into_iter();
        channel.flat_map(|c| {
            // The oldest outstanding frames may be delivered already, and only lack their ack.
            let delivered_count = (c.last_delivered - c.last_acked) as usize;
            c.outstanding.iter().copied().skip(delivered_count)
        })
    }

    fn write_link_record(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        cause: RecordId,
        note: LinkNote,
    ) -> RecordId {
        let detail = self.store_detail(shared, Detail::Link(note));
        let record = Record {
            node,
            cause,
            detail,
            ..self.blank_record(RecordKind::Link)
        };
        self.write_record(shared, record)
    }

    /// Tracks a newly sent message until it is acknowledged.
    pub(super) fn track_unacknowledged(&mut self, from: NodeId, to: NodeId, message: MessageId) {
        let channel = self.channel_mut(from, to);
        channel.outstanding.push_back(message);
        if channel.resend_event_seq == NO_RESEND_EVENT {
            self.arm_resend_timer(from, to);
        }
    }

    fn arm_resend_timer(&mut self, from: NodeId, to: NodeId) {
        let channel = self.channel_mut(from, to);
        let timeout_us = if channel.smoothed_rtt_us == 0 {
            INITIAL_TIMEOUT_US
        } else {
            (channel.smoothed_rtt_us * ROUND_TRIPS_PER_TIMEOUT).max(MIN_TIMEOUT_US)
        };
        // Exponential backoff: each retry doubles the timeout.
        let doublings = channel.retries.min(DOUBLINGS_MAX);
        let timeout_us = (timeout_us << doublings).min(MAX_TIMEOUT_US);
        let n = self.processes.len();
        let index = (usize::from(from) * n + usize::from(to)) as u32;
        let event_seq = self
            .queue
            .push(self.now_us + timeout_us, EventKind::Resend(index));
        self.channel_mut(from, to).resend_event_seq = event_seq;
    }

    /// Handles the retransmission timeout of the channel with this index, unless the timer was
    /// stopped or restarted since the event was queued.
    pub(super) fn handle_resend_timeout(
        &mut self,
        shared: &mut RunShared<'_>,
        index: u32,
        event_seq: u64,
        at_us: u64,
    ) {
        let n = self.processes.len();
        let from = (index as usize / n) as NodeId;
        let to = (index as usize % n) as NodeId;
        if self.channel_mut(from, to).resend_event_seq != event_seq {
            return;
        }
        self.now_us = at_us;
        self.channel_mut(from, to).resend_event_seq = NO_RESEND_EVENT;
        self.handle_or_queue_input(shared, from, ProcessInput::Resend { to });
    }

    /// Retransmits a burst of the oldest unacknowledged frames, unless the timer is armed again.
    pub(super) fn resend(&mut self, shared: &mut RunShared<'_>, from: NodeId, to: NodeId) {
        let channel = self.channel_mut(from, to);
        let frames: Vec<MessageId> = channel
            .outstanding
            .iter()
            .take(RESEND_BURST_MAX)
            .copied()
            .collect();
        if frames.is_empty() || channel.resend_event_seq != NO_RESEND_EVENT {
            return;
        }
        channel.retries += 1;
        channel.burst_end = channel.last_acked + frames.len() as u32;
        channel.backlog_end = channel.last_acked + channel.outstanding.len() as u32;
        for message in frames {
            let Message { n, send, .. } = *shared.store.trace.message(message);
            let note = LinkNote {
                event: LinkEvent::Resent,
                peer: to,
                n,
                message,
            };
            let origin = self.write_link_record(shared, from, send, note);
            self.transmit_frame(from, to, message, FlightKind::Data, origin);
        }
        self.arm_resend_timer(from, to);
    }

    fn transmit_frame(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: MessageId,
        frame: FlightKind,
        origin: RecordId,
    ) {
        let send_result =
            self.network
                .send_frame(self.seed, usize::from(from), usize::from(to), self.now_us);
        self.launch(send_result, [from, to], message, frame, origin);
    }

    /// Handles a frame that arrives at a running process.
    pub(super) fn handle_frame(
        &mut self,
        shared: &mut RunShared<'_>,
        message: MessageId,
        origin: RecordId,
    ) {
        let Message { from, to, n, .. } = *shared.store.trace.message(message);
        let channel = self.channel_mut(from, to);
        let is_new = !channel.is_delivered(n);
        let is_next = n == channel.last_delivered + 1;
        if is_next || (is_new && shared.store.machine.reliable_links_reorder()) {
            channel.mark_delivered(n);
            let next_buffered = channel.out_of_order.remove(&(n + 1));
            // After this delivery's step, deliver the next buffered frame or else acknowledge.
            self.pending_jobs.push_front(match next_buffered {
                Some(message) => Job::Input(to, ProcessInput::Frame { message, origin }),
                None => Job::Acknowledge { from, to },
            });
            self.handle_input(shared, to, ProcessInput::Message { message, copy: 1 });
            return;
        }

        // The frame cannot be delivered: it is either early, and then buffered, or a duplicate.
        let event = if is_new {
            channel.out_of_order.insert(n, message);
            LinkEvent::Early
        } else {
            LinkEvent::Duplicate
        };
        self.write_link_record(
            shared,
            to,
            origin,
            LinkNote {
                event,
                peer: from,
                n,
                message,
            },
        );
        self.pending_jobs.push_front(Job::Acknowledge { from, to });
    }

    /// Acknowledges all frames delivered on a link.
    pub(super) fn send_ack(&mut self, shared: &mut RunShared<'_>, from: NodeId, to: NodeId) {
        let n = self.channel_mut(from, to).last_delivered;
        let note = LinkNote {
            event: LinkEvent::Ack,
            peer: from,
            n,
            message: NONE,
        };
        let origin = self.write_link_record(shared, to, NONE, note);
        self.transmit_frame(to, from, NONE, FlightKind::Ack(n), origin);
    }

    /// Handles `peer`'s acknowledgement of `node`'s frames up to `n`.
    pub(super) fn handle_ack(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        peer: NodeId,
        n: u32,
        origin: RecordId,
    ) {
        self.write_link_record(
            shared,
            node,
            origin,
            LinkNote {
                event: LinkEvent::Acked,
                peer,
                n,
                message: NONE,
            },
        );
        let now_us = self.now_us;
        let is_holding = self.held.is_some();
        let channel = self.channel_mut(node, peer);
        if n <= channel.last_acked {
            return;
        }

        // An acknowledgement is cumulative, so it covers every frame up to `n`.
        let mut newest = None;
        for _ in channel.last_acked..n {
            newest = channel.outstanding.pop_front();
        }
        channel.last_acked = n;

        // Measure the round trip only if nothing was retransmitted (Karn's rule) and messages are
        // not being held.
        if channel.retries == 0
            && !is_holding
            && let Some(message) = newest
        {
            let rtt_us = now_us - shared.store.trace.message(message).sent_us;
            let old_us = if channel.smoothed_rtt_us == 0 {
                rtt_us
            } else {
                channel.smoothed_rtt_us
            };
            // A moving average that gives the new sample a weight of 1/8, as in TCP.
            channel.smoothed_rtt_us = (7 * old_us + rtt_us) / 8;
        }
        channel.retries = 0;
        channel.resend_event_seq = NO_RESEND_EVENT;
        if (channel.burst_end..channel.backlog_end).contains(&n) && !is_holding {
            // The burst has arrived, so send the next one now. Waiting for each timeout would take
            // minutes to clear the backlog of a long crash.
            self.resend(shared, node, peer);
        } else if !channel.outstanding.is_empty() {
            self.arm_resend_timer(node, peer);
        }
    }

    /// Drops a crashed process's out-of-order frames and stops its retransmission timers.
    pub(super) fn reset_links_after_crash(&mut self, node: NodeId) {
        if self.channels.is_empty() {
            return;
        }
        for other in 0..self.processes.len() as NodeId {
            self.channel_mut(other, node).out_of_order.clear();
            self.channel_mut(node, other).resend_event_seq = NO_RESEND_EVENT;
        }
    }

    /// Restarts the retransmission timers of a restarted process.
    pub(super) fn resume_links_after_restart(&mut self, node: NodeId) {
        if self.channels.is_empty() {
            return;
        }
        for other in 0..self.processes.len() as NodeId {
            if !self.channel_mut(node, other).outstanding.is_empty() {
                self.channel_mut(node, other).retries = 0;
                self.arm_resend_timer(node, other);
            }
        }
    }

    /// Whether some message has been sent but not yet delivered in order.
    pub(super) fn has_undelivered_frames(&self) -> bool {
        self.channels
            .iter()
            .any(|c| c.last_delivered < c.last_acked + c.outstanding.len() as u32)
    }

    /// Whether some message waits to be acknowledged.
    pub(super) fn has_unacknowledged_frames(&self) -> bool {
        self.channels.iter().any(|c| !c.outstanding.is_empty())
    }
}
