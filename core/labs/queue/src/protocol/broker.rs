//! A broker: its boot and input dispatch.
//!
//! The submodules form layers. Each uses only those listed before it:
//!
//! 1. Data: `request`, `journal`, `delivery`, `queue_state`, `queues`, `state`.
//! 2. Basic operations: `placement`, `storage`.
//! 3. Serving clients: `visibility`, `control`, `owner`.
//! 4. Working with other brokers: `commit`, `replication`, `membership`.
//! 5. `completion`, which resumes the work of layers 3 and 4 once a write is durable.
//!
//! `store` is the shared store, a separate process that uses only `journal`.

mod commit;
mod completion;
mod conflict;
mod control;
pub(crate) mod delivery;
mod journal;
mod membership;
mod owner;
mod placement;
mod queue_state;
mod queues;
mod replication;
mod request;
pub(super) mod state;
mod storage;
pub(crate) mod store;
mod visibility;

use super::members::Rings;
use super::note::{BootNote, PhaseCounts};
use super::{Broker, Ctx, Disk, DiskChange, Effects, Message, Note, Queue, Request, Timer, Write};
use journal::Journal;
use lightcone_base::shared_map::SharedMap;
use lightcone_lab_common::step::StepContext;
use lightcone_protocol::Input;
use lightcone_trace::NodeId;
use queues::Queues;
use request::RequestId;
use state::Peer;
use std::collections::BTreeMap;
use std::rc::Rc;

/// Starts from what is on disk.
pub(crate) fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> Broker {
    let cx = StepContext {
        ctx,
        me,
        now_us: out.now_us(),
    };
    let mut broker = Broker {
        membership: disk.membership.clone(),
        rings: Rc::new(Rings::from_table(ctx, &disk.membership)),
        peers: vec![Peer::new(out.now_us()); ctx.setup.brokers.count()],
        // A new broker has nothing to catch up on.
        is_serving: disk.incarnation == 0,
        incarnation: disk.incarnation + 1,
        boot_us: out.now_us(),
        queues: Queues::default(),
        journal: Journal::default(),
        remote_writes: BTreeMap::new(),
        delivery_count: disk.delivery_count,
        last_deliveries: BTreeMap::new(),
        latest_requests: BTreeMap::new(),
        last_step_us: cx.now_us,
        membership_request: None,
        stored_since_join: 0,
        ring_movement: None,
        visibility_timer_us: None,
        delay_timer_us: None,
        last_status: None,
        input_note: None,
        input_writes: vec![DiskChange::Incarnation(disk.incarnation + 1)],
    };

    // Rebuild the queues from the settings and the disk.
    for name in ctx.setup.given_queues() {
        broker.queue_mut(cx, &name);
    }
    for (name, log) in disk.log.iter() {
        let queue_state = broker.queue_mut(cx, name);
        for item in log.values() {
            queue_state.insert_or_merge(item);
        }
    }
    for (name, ids) in disk.committed.iter() {
        broker.queue_mut(cx, name).committed.clone_from(ids);
    }
    let torn_accepted = broker.accept_torn_writes(cx, disk);
    broker.input_note = Some(Note::Booted(Box::new(BootNote {
        incarnation: broker.incarnation,
        phase_counts: PhaseCounts::of(disk.log.values().flat_map(SharedMap::values)),
        torn_writes: disk.unfinished_writes.len() as u32,
        torn_accepted,
        balance_percent: broker.rings.current.balance_percent(),
    })));

    // Announce a restart at once. The new incarnation tells the peers to check again which copies
    // this broker has.
    if broker.incarnation > 1 {
        membership::send_heartbeats(cx, &broker, out);
    }
    // Arming the timer here keeps the sends before and after it in separate events.
    out.arm(
        Timer::Heartbeat,
        ctx.setup.heartbeat_us,
        ctx.setup.heartbeat_us,
    );
    broker.update_placement(cx, out);
    broker.finish_step(cx, out);
    broker
}

pub(crate) fn step(
    ctx: &Ctx,
    me: NodeId,
    broker: &mut Broker,
    input: Input<'_, Queue>,
    out: &mut Effects,
) {
    let cx = StepContext {
        ctx,
        me,
        now_us: out.now_us(),
    };
    // After such a pause, its peers have suspected this broker.
    if cx.now_us - std::mem::replace(&mut broker.last_step_us, cx.now_us) > ctx.setup.suspect_us {
        broker.distrust_caches();
    }
    match input {
        Input::Message { from, message } => on_message(cx, broker, from, message, out),
        Input::Timeout(Timer::Heartbeat) => membership::on_heartbeat_timer(cx, broker, out),
        Input::Timeout(Timer::Disk) => completion::on_written(cx, broker, out),
        Input::Timeout(Timer::Visibility) => visibility::on_visibility_timeout(cx, broker, out),
        Input::Timeout(Timer::Delay) => visibility::on_delay_timeout(cx, broker, out),
        Input::Request {
            id,
            request: Request::Status,
        } => membership::on_status(cx, broker, id, out),
        Input::Request {
            id,
            request: Request::Join,
        } => membership::on_join(cx, broker, id, out),
        Input::Request {
            id,
            request: Request::Leave,
        } => membership::on_leave(cx, broker, id, out),
        Input::Timeout(_) | Input::Request { .. } => {
            unreachable!(
                "broker {} has no client timers and takes no client operations",
                ctx.name(me)
            )
        }
    }
    broker.finish_step(cx, out);
}

fn on_message(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    from: NodeId,
    message: &Message,
    out: &mut Effects,
) {
    broker.note_alive(cx, from, out);

    let is_from_store = cx.ctx.setup.store() == Some(from);
    match message {
        Message::Ask { n, ask: request } => {
            let request_id = RequestId {
                client: from,
                number: *n,
            };
            let note = owner::on_client_request(cx, broker, request_id, request, 0, out);
            broker.input_note = Some(note);
        }
        Message::Route {
            client,
            n,
            ask: request,
            hops,
        } => {
            let request_id = RequestId {
                client: *client,
                number: *n,
            };
            let note = owner::on_client_request(cx, broker, request_id, request, *hops, out);
            broker.input_note = Some(note);
        }
        Message::Heartbeat { .. } => membership::on_heartbeat(cx, broker, from, message, out),
        Message::Copy {
            queue,
            items,
            fetch: Some(fetch),
        } => completion::on_fetched(cx, broker, queue, *fetch, items, out),
        Message::Copy { queue, items, .. } => {
            replication::on_copy(cx, broker, from, queue, items, out)
        }
        Message::Offer { queue, ids } => replication::on_offer(cx, broker, from, queue, ids, out),
        Message::Stored {
            queue, has: stored, ..
        } if is_from_store => completion::on_stored_remote(cx, broker, queue, stored, out),
        Message::Stored { .. } => replication::on_stored(cx, broker, from, message, out),
        Message::Mark {
            queue,
            id,
            delivery,
        } => replication::on_delivery_mark(cx, broker, queue, *id, *delivery, out),
        Message::Marked { queue, id, receipt } => {
            owner::on_delivery_recorded(cx, broker, queue, *id, *receipt, out)
        }
        Message::Rejected { item, receipt } => {
            conflict::on_rejected(cx, broker, item, *receipt, out)
        }
        Message::Commit { queue, ids } => commit::on_commit(cx, broker, queue, ids),
        Message::Answer { .. } | Message::Fetch { .. } => {
            unreachable!(
                "answers go to clients and fetches to the store, not to broker {}",
                cx.ctx.name(cx.me)
            )
        }
    }
}

impl Broker {
    /// Ends every step: makes pending transitions, arms timers, and attaches the note and writes to
    /// the input.
    fn finish_step(&mut self, cx: StepContext<'_, Queue>, out: &mut Effects) {
        membership::advance_membership(cx, self, out);
        commit::commit_replicated(cx, self, out);
        self.record_status(cx, out);
        self.begin_write(cx, out);
        visibility::arm_timers(cx, self, out);
        self.queues.finish_step(cx);

        let writes = std::mem::take(&mut self.input_writes);
        out.annotate_input(
            self.input_note.take(),
            (!writes.is_empty()).then_some(Write(writes)),
        );
    }
}
