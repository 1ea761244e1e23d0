//! Failure detection and membership: heartbeats, suspicion, joining and leaving.

use super::completion::total_live_count;
use super::placement::compute_placement;
use super::queue_state::QueueState;
use super::state::{MembershipRequest, next_ring_size};
use super::{owner, replication, storage};
use crate::protocol::note::{PhaseCounts, QueueStatus, ReplyNote};
use crate::protocol::{Broker, Effects, MemberStatus, Message, Note, Queue, Timer};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::{NodeId, RecordId};
use std::rc::Rc;

/// After this many suspicion timeouts, a restarted broker serves even if its peers have not
/// confirmed that it has caught up. One-way link failures could otherwise block it forever.
const CATCH_UP_TIMEOUTS_MAX: u64 = 5;

const TOO_FEW_MEMBERS: &str = "too few would be left for all copies";

impl Broker {
    /// Recomputes owners and replicas after a broker has joined, left, been suspected or been heard
    /// from again.
    pub(super) fn update_placement(&mut self, cx: StepContext<'_, Queue>, out: &mut Effects) {
        let names: Vec<Rc<str>> = self.queues.names().cloned().collect();
        for name in &names {
            let mut queue_state = std::mem::take(self.queue_mut(cx, name));
            let was_serving = queue_state.owner_state.is_some();
            compute_placement(cx, self, &mut queue_state);
            let serves = queue_state.owner == Some(cx.me) && self.is_serving;
            let note = (serves != was_serving).then(|| queue_state.set_serving(cx, serves));
            queue_state.rebuild_unconfirmed(cx, self.membership.status(cx.me));
            self.queues.insert(queue_state);
            if let Some(note) = note {
                out.state(note);
            }
        }

        replication::replicate_all(cx, self, out);
        for name in &names {
            replication::drop_surplus_copies(cx, self, name, out);
            owner::confirm_to_producers(cx, self, name, out);
        }
    }

    /// Treats any message from a broker as a sign of life.
    pub(super) fn note_alive(
        &mut self,
        cx: StepContext<'_, Queue>,
        from: NodeId,
        out: &mut Effects,
    ) {
        let Some(peer) = self.peers.get_mut(usize::from(from)) else {
            return;
        };
        peer.last_heard_us = cx.now_us;
        if peer.suspected {
            peer.suspected = false;
            self.distrust_caches();
            self.update_placement(cx, out);
        }
    }

    /// Notes that another broker may have served this one's queues.
    pub(super) fn distrust_caches(&mut self) {
        for queue_state in self.queues.values_mut() {
            queue_state.is_distrusted = true;
        }
    }

    /// Whether all unsuspected peers report that this broker has caught up.
    fn is_caught_up(&self, cx: StepContext<'_, Queue>) -> bool {
        cx.ctx.setup.brokers.all_except(cx.me).all(|b| {
            let peer = &self.peers[usize::from(b)];
            peer.suspected || peer.reports_caught_up
        })
    }

    /// Whether a joining broker has its copies. It cannot tell while all replicas of some queue may
    /// be among the suspects.
    fn has_share(&self, cx: StepContext<'_, Queue>) -> bool {
        let setup = &cx.ctx.setup;
        let is_serving = |b: &NodeId| {
            matches!(
                self.membership.status(*b),
                MemberStatus::Member | MemberStatus::Leaving
            )
        };
        let members = || setup.brokers.all_except(cx.me).filter(is_serving);
        let suspects = members().filter(|b| self.peers[usize::from(*b)].suspected);
        let reaches_every_queue = suspects.count() < members().count().clamp(1, setup.replicas);
        self.is_caught_up(cx) && (setup.shared_storage || reaches_every_queue)
    }
}

/// Suspects silent peers, retries unanswered messages and sends heartbeats.
pub(super) fn on_heartbeat_timer(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    out: &mut Effects,
) {
    let setup = &cx.ctx.setup;
    let mut changed = false;
    for other in cx.ctx.setup.brokers.all_except(cx.me) {
        let peer = &mut broker.peers[usize::from(other)];
        if !peer.suspected && cx.now_us > peer.last_heard_us + setup.suspect_us {
            // The peer may have crashed, so only its own heartbeat can set `is_serving` again.
            peer.suspected = true;
            peer.is_serving = false;
            changed = true;
        }
    }
    if changed {
        broker.update_placement(cx, out);
    }

    replication::replicate_all(cx, broker, out);
    storage::retry_store_requests(cx, broker, out);
    owner::retry_unrecorded_deliveries(cx, broker, out);
    // Arming the timer here keeps the retries and the heartbeats in separate events.
    out.arm(Timer::Heartbeat, setup.heartbeat_us, setup.heartbeat_us);
    send_heartbeats(cx, broker, out);
}

/// Sends each peer a heartbeat, which also reports whether that peer has caught up.
pub(super) fn send_heartbeats(cx: StepContext<'_, Queue>, broker: &Broker, out: &mut Effects) {
    for to in cx.ctx.setup.brokers.all_except(cx.me) {
        let caught_up = broker.queues.is_caught_up(cx, to);
        let table = broker.membership.clone();
        let incarnation = broker.incarnation;
        let serves = broker.is_serving;
        let receiver_incarnation = broker.peers[usize::from(to)].incarnation;
        out.send(
            to,
            Message::Heartbeat {
                table,
                life: incarnation,
                serves,
                caught_up,
                of_life: receiver_incarnation,
            },
        );
    }
}

pub(super) fn on_heartbeat(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    from: NodeId,
    message: &Message,
    out: &mut Effects,
) {
    let Message::Heartbeat {
        table,
        life: incarnation,
        serves,
        caught_up,
        of_life: receiver_incarnation,
    } = message
    else {
        return;
    };
    // Ignore a heartbeat sent before the peer's last restart.
    if *incarnation < broker.peers[usize::from(from)].incarnation {
        return;
    }

    let merged = broker.membership.merged(table);
    let new_table = merged != broker.membership;
    if new_table {
        broker.adopt_membership(cx, merged);
    }

    let same_table = *table == broker.membership;
    let own_incarnation = broker.incarnation;
    let peer = &mut broker.peers[usize::from(from)];
    let was_serving = peer.is_serving;
    let restarted = peer.incarnation != 0 && peer.incarnation != *incarnation;
    peer.incarnation = *incarnation;
    peer.is_serving = *serves;
    peer.reports_caught_up = *caught_up && same_table && *receiver_incarnation == own_incarnation;
    peer.has_same_table = same_table;

    // What a peer confirmed before its restart has to be confirmed again.
    if restarted {
        for queue_state in broker.queues.values_mut() {
            if let Some(progress) = queue_state.replication.get_mut(&from) {
                progress.reset();
            }
        }
    }

    if new_table || restarted || was_serving != *serves {
        broker.update_placement(cx, out);
    }
}

/// Runs after every step: starts serving once caught up, and completes a join or leave once its
/// handover is done.
pub(super) fn advance_membership(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    out: &mut Effects,
) {
    let status = broker.membership.status(cx.me);
    let is_overdue = cx.now_us >= broker.boot_us + CATCH_UP_TIMEOUTS_MAX * cx.ctx.setup.suspect_us;
    if !broker.is_serving && (broker.is_caught_up(cx) || is_overdue) {
        broker.is_serving = true;
        broker.update_placement(cx, out);
        send_heartbeats(cx, broker, out);
    }

    let next = match status {
        MemberStatus::Joining if broker.is_serving && broker.has_share(cx) => MemberStatus::Member,
        MemberStatus::Leaving if broker.can_leave(cx) => MemberStatus::Out,
        // Other brokers are leaving too, and too few would remain.
        MemberStatus::Leaving if next_ring_size(&broker.membership) < cx.ctx.setup.replicas => {
            set_member_status(cx, broker, MemberStatus::Member, out);
            return fail_pending_request(cx, broker, TOO_FEW_MEMBERS, out);
        }
        _ => return,
    };

    set_member_status(cx, broker, next, out);
    if let Some(MembershipRequest {
        id: request,
        is_join,
    }) = broker.membership_request.take()
    {
        let description = if is_join {
            "its share is here"
        } else {
            "others have its share"
        };
        let items = if is_join {
            broker.stored_since_join
        } else {
            total_live_count(broker) as u32
        };
        out.reply(
            request,
            Note::Replied(Box::new(ReplyNote::Moved {
                joins: is_join,
                ok: true,
                standing: next,
                says: description,
                items,
            })),
        );
    }
}

impl Broker {
    /// Whether the handover is complete and no request is pending. At least R remaining members
    /// must know of the departure, so concurrent departures cannot leave too few.
    fn can_leave(&self, cx: StepContext<'_, Queue>) -> bool {
        let is_remaining = |b: &NodeId| {
            let peer = &self.peers[usize::from(*b)];
            *b != cx.me && peer.has_same_table && !peer.suspected
        };
        // Count only full members, since a join may still be cancelled.
        let members = self
            .membership
            .brokers_where(|status| status == MemberStatus::Member);
        if members.filter(is_remaining).count() < cx.ctx.setup.replicas {
            return false;
        }

        let has_pending_work = |queue_state: &QueueState| {
            queue_state
                .owner_state
                .as_ref()
                .is_some_and(|state| !state.unconfirmed.is_empty())
        };
        if !self.journal.is_empty()
            || !self.remote_writes.is_empty()
            || self.queues.values().any(has_pending_work)
        {
            return false;
        }

        // With shared storage, the messages are in the store and there is nothing to hand over.
        cx.ctx.setup.shared_storage
            || self
                .queues
                .values()
                .all(|queue_state| queue_state.is_handed_over(cx))
    }
}

/// Changes this broker's member status and announces it at once.
fn set_member_status(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    status: MemberStatus,
    out: &mut Effects,
) {
    let table = broker.membership.with_status(cx.me, status);
    broker.adopt_membership(cx, table);
    broker.update_placement(cx, out);
    send_heartbeats(cx, broker, out);
}

pub(super) fn on_join(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    id: RecordId,
    out: &mut Effects,
) {
    let request = MembershipRequest { id, is_join: true };
    match broker.membership.status(cx.me) {
        MemberStatus::Out => {
            broker.membership_request = Some(request);
            broker.stored_since_join = 0;
            set_member_status(cx, broker, MemberStatus::Joining, out);
        }
        MemberStatus::Leaving => {
            fail_pending_request(cx, broker, "it was asked to stay", out);
            set_member_status(cx, broker, MemberStatus::Member, out);
            reply_to_request(cx, broker, request, Ok("it had not gone yet"), out);
        }
        MemberStatus::Joining => reply_to_request(cx, broker, request, Err("it is about to"), out),
        MemberStatus::Member => {
            reply_to_request(cx, broker, request, Err("it is on the ring"), out)
        }
    }
}

pub(super) fn on_leave(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    id: RecordId,
    out: &mut Effects,
) {
    let request = MembershipRequest { id, is_join: false };
    let others = broker
        .membership
        .brokers_where(MemberStatus::is_on_next_ring)
        .filter(|b| *b != cx.me)
        .count();
    match broker.membership.status(cx.me) {
        MemberStatus::Member if others < cx.ctx.setup.replicas => {
            reply_to_request(cx, broker, request, Err(TOO_FEW_MEMBERS), out);
        }
        MemberStatus::Member => {
            broker.membership_request = Some(request);
            set_member_status(cx, broker, MemberStatus::Leaving, out);
        }
        MemberStatus::Joining => {
            fail_pending_request(cx, broker, "it was asked to stay away", out);
            set_member_status(cx, broker, MemberStatus::Out, out);
            reply_to_request(cx, broker, request, Ok("it had not come yet"), out);
        }
        MemberStatus::Leaving => reply_to_request(cx, broker, request, Err("it is about to"), out),
        MemberStatus::Out => {
            reply_to_request(cx, broker, request, Err("it is not on the ring"), out)
        }
    }
}

/// Fails the pending join or leave request.
fn fail_pending_request(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    description: &'static str,
    out: &mut Effects,
) {
    if let Some(request) = broker.membership_request.take() {
        reply_to_request(cx, broker, request, Err(description), out);
    }
}

/// Answers a join or leave request that moves no messages. Both outcomes carry their reason.
fn reply_to_request(
    cx: StepContext<'_, Queue>,
    broker: &Broker,
    request: MembershipRequest,
    outcome: Result<&'static str, &'static str>,
    out: &mut Effects,
) {
    let (Ok(description) | Err(description)) = outcome;
    let status = broker.membership.status(cx.me);
    out.reply(
        request.id,
        Note::Replied(Box::new(ReplyNote::Moved {
            joins: request.is_join,
            ok: outcome.is_ok(),
            standing: status,
            says: description,
            items: 0,
        })),
    );
}

pub(super) fn on_status(
    cx: StepContext<'_, Queue>,
    broker: &Broker,
    request: RecordId,
    out: &mut Effects,
) {
    out.reply(
        request,
        Note::Replied(Box::new(ReplyNote::Status {
            standing: broker.membership.status(cx.me),
            serves: broker.is_serving,
            members: broker
                .membership
                .brokers_where(MemberStatus::is_on_ring)
                .collect(),
            suspects: broker.suspects(),
            queues: broker.queues.values().map(queue_status).collect(),
        })),
    );
}

fn queue_status(queue_state: &QueueState) -> QueueStatus {
    let in_flight = queue_state
        .owner_state
        .as_ref()
        .map_or(0, |owner_state| owner_state.in_flight.len() as u32);
    let PhaseCounts { live, dead, acked } = PhaseCounts::of(queue_state.items.values());
    QueueStatus {
        name: queue_state.name.clone(),
        owner: queue_state.owner,
        live,
        in_flight,
        dead,
        acked,
    }
}
