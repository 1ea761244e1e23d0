//! Serving a queue: what its owner does for producers and consumers.

use super::delivery::{DeferredReply, InFlightDelivery};
use super::journal::AfterWrite;
use super::queue_state::QueueState;
use super::request::RequestId;
use super::state::LastDelivery;
use super::{conflict, control};
use crate::protocol::note::{
    DeliveryState, MoveReason, RequestNote, RequestResult, TransitionNote,
};
use crate::protocol::{
    Broker, BrokerReply, ClientRequest, Delivery, DiskChange, Effects, Id, Message, MessagePhase,
    Note, Queue, Receipt, RefusalReason, Schedule, StoredMessage, Write,
};
use lightcone_base::json::Payload;
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Forwarding limit, after which a request is dropped. Brokers may disagree about the owner for a
/// while.
const HOPS_MAX: u8 = 3;

/// Handles a direct or forwarded client request and returns a note with the outcome.
pub(super) fn on_client_request(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    request_id: RequestId,
    request: &ClientRequest,
    hops: u8,
    out: &mut Effects,
) -> Note {
    let RequestId { client, number: n } = request_id;
    let queue = request.queue();
    let incarnation = broker.incarnation;
    let queue_state = broker.queue_mut(cx, queue);
    let owner = queue_state.owner;
    let replicas = queue_state.target_replicas.clone();
    let note = |result| {
        Note::Asked(Box::new(RequestNote {
            request: request.clone(),
            result,
            owner,
            replicas,
        }))
    };

    // A broker that does not serve the queue forwards the request to the owner.
    if queue_state.owner_state.is_none() {
        let Some(to) = owner.filter(|owner| *owner != cx.me && hops < HOPS_MAX) else {
            return note(RequestResult::Dropped);
        };
        let forwarded = Message::Route {
            client,
            n,
            ask: request.clone(),
            hops: hops + 1,
        };
        out.send(to, forwarded);
        return note(RequestResult::Forwarded);
    }

    // Other brokers may have written to the shared store. It checks deliveries and acknowledgements
    // itself, but any other answer needs a fresh copy.
    let needs_fresh_copy = match request {
        ClientRequest::Produce { .. } => false,
        ClientRequest::Consume { .. } => (queue_state.owner_state.as_ref())
            .is_some_and(|owner_state| owner_state.ready.is_empty()),
        ClientRequest::Ack { id, receipt, .. } => {
            validate_ack(cx, queue_state, client, *id, *receipt).is_err()
        }
        ClientRequest::Call { .. } => true,
    };
    let may_be_stale = needs_fresh_copy && !queue_state.just_loaded;
    let needs_fetch = !queue_state.is_loaded || queue_state.is_distrusted || may_be_stale;
    if let Some(store) = cx.ctx.setup.store()
        && needs_fetch
    {
        queue_state.is_loaded = false;
        // A client has at most one control call and one other request pending, so this request
        // replaces an earlier one of its kind.
        let is_call = |request: &ClientRequest| matches!(request, ClientRequest::Call { .. });
        queue_state.deferred_requests.retain(|(other, deferred)| {
            other.client != client || is_call(deferred) != is_call(request)
        });
        queue_state
            .deferred_requests
            .push((request_id, request.clone()));
        out.send(
            store,
            Message::Fetch {
                queue: Rc::clone(queue),
                fetch: queue_state.fetch_id(incarnation),
            },
        );
        return note(RequestResult::AwaitingFetch);
    }

    // A consumer sends these one at a time, so it ignores the answer to any but its latest.
    let mut is_outdated = false;
    if matches!(
        request,
        ClientRequest::Consume { .. } | ClientRequest::Ack { .. }
    ) {
        let latest = broker.latest_requests.entry(client).or_default();
        is_outdated = n < *latest;
        *latest = n.max(*latest);
    }

    let result = match request {
        ClientRequest::Consume { .. } if is_outdated => RequestResult::Outdated,
        ClientRequest::Produce { body, schedule, .. } => {
            let id = Id {
                producer: client,
                n,
            };
            on_produce(cx, broker, queue, id, body, *schedule, out)
        }
        ClientRequest::Call { call, .. } => {
            control::on_control_call(cx, broker, queue, request_id, *call, out)
        }
        ClientRequest::Consume { .. } => on_consume(cx, broker, queue, request_id, out),
        ClientRequest::Ack { id, receipt, .. } => {
            on_ack(cx, broker, queue, request_id, *id, *receipt, out)
        }
    };
    note(result)
}

/// Writes a new message to disk. The producer is answered once enough brokers have it.
fn on_produce(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    id: Id,
    body: &Payload,
    schedule: Schedule,
    out: &mut Effects,
) -> RequestResult {
    let is_being_written = broker.journal.pending_writes_of(id).next().is_some()
        || broker.remote_writes.contains_key(&(Rc::clone(queue), id));
    let queue_state = broker.queue_mut(cx, queue);
    let stored_phase = queue_state.items.get(&id).map(|item| item.phase);
    let is_new = stored_phase.is_none() && !is_being_written;
    if is_new && queue_state.refuses_messages(&cx.ctx.setup) {
        return RequestResult::TooFewReplicas;
    }

    // A retry is not stored again, but its producer is waiting for an answer too.
    if let Some(owner_state) = &mut queue_state.owner_state {
        owner_state.unconfirmed.insert(id);
    }
    if let Some(phase) = stored_phase {
        confirm_to_producers(cx, broker, queue, out);
        return RequestResult::DuplicateMessage(phase);
    }
    if is_being_written {
        return RequestResult::DuplicateMessage(MessagePhase::Live);
    }

    let item = StoredMessage {
        id,
        queue: Rc::clone(queue),
        body: Some(body.clone()),
        born_us: cx.now_us,
        phase: MessagePhase::Live,
        last: None,
        schedule,
        redriven_at: 0,
    };
    broker.save(cx, item, AfterWrite::MakeAvailable, out);
    if cx.ctx.setup.broken.ack_before_disk {
        out.send(
            id.producer,
            Message::Answer {
                n: id.n,
                answer: BrokerReply::Produced,
            },
        );
    }
    RequestResult::Accepted
}

/// Answers the producers whose messages are on enough disks.
pub(super) fn confirm_to_producers(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    out: &mut Effects,
) {
    let setup = &cx.ctx.setup;
    let Some(queue_state) = broker.queues.get_mut(queue) else {
        return;
    };
    let Some(mut owner_state) = queue_state.owner_state.take() else {
        return;
    };

    let mut answered = Vec::new();
    owner_state.unconfirmed.retain(|id| {
        let Some(item) = queue_state.items.get(id) else {
            return true;
        };
        let one_copy_suffices =
            !setup.acks_all || setup.shared_storage || setup.broken.no_replication;
        let enough = one_copy_suffices
            || item.phase == MessagePhase::Acked
            || queue_state.copy_count(cx, *id) >= queue_state.copies_needed(setup);
        if enough {
            answered.push(*id);
        }
        !enough
    });
    queue_state.owner_state = Some(owner_state);

    for id in answered {
        out.send(
            id.producer,
            Message::Answer {
                n: id.n,
                answer: BrokerReply::Produced,
            },
        );
    }
}

/// Delivers the first ready message. A retry gets the same delivery while that is still in flight.
fn on_consume(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    request_id: RequestId,
    out: &mut Effects,
) -> RequestResult {
    if let Some(LastDelivery {
        request_number,
        id,
        receipt,
    }) = broker.last_deliveries.get(&request_id.client).copied()
    {
        let flight = broker
            .queue_mut(cx, queue)
            .owner_state
            .as_ref()
            .and_then(|owner_state| owner_state.in_flight.get(&id).copied());

        // A retry whose delivery has already expired is treated as a new request.
        if request_number == request_id.number
            && let Some(flight) = flight
            && flight.delivery.receipt == receipt
        {
            if !flight.is_sent() {
                replicate_delivery(cx, broker, queue, id, flight.delivery, out);
                return RequestResult::DeliveryUnrecorded;
            }
            send_delivery(cx, broker, queue, request_id, id, flight.delivery, out);
            return RequestResult::DeliveryResent;
        }
    }

    let queue_state = broker.queue_mut(cx, queue);
    let Some(id) = queue_state
        .owner_state
        .as_mut()
        .and_then(|owner_state| owner_state.ready.pop())
    else {
        request_id.reply(BrokerReply::Empty, out);
        return RequestResult::Empty;
    };

    let count = queue_state
        .items
        .get(&id)
        .map_or(0, StoredMessage::receive_count)
        + 1;
    broker.delivery_count += 1;
    let receipt = Receipt {
        broker: cx.me,
        n: broker.delivery_count,
    };
    broker.last_deliveries.insert(
        request_id.client,
        LastDelivery {
            request_number: request_id.number,
            id,
            receipt,
        },
    );
    let delivery = Delivery {
        count,
        receipt,
        consumer: request_id.client,
    };

    // If the store must record the delivery first, `on_delivery_recorded` answers the consumer.
    let deferred_reply = cx
        .ctx
        .setup
        .records_delivery_first()
        .then_some(DeferredReply {
            request: request_id,
            marked_us: cx.now_us,
        });
    mark_in_flight(cx, broker, queue, id, delivery, deferred_reply, out);
    if deferred_reply.is_none() {
        send_delivery(cx, broker, queue, request_id, id, delivery, out);
    }
    replicate_delivery(cx, broker, queue, id, delivery, out);
    RequestResult::Delivered
}

/// Makes a message invisible and persists the delivery.
fn mark_in_flight(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    id: Id,
    delivery: Delivery,
    deferred_reply: Option<DeferredReply>,
    out: &mut Effects,
) {
    let setup = &cx.ctx.setup;
    let queue_state = broker.queue_mut(cx, queue);
    let until_us = cx.now_us + setup.visibility_us;
    if let Some(item) = queue_state.items.get_mut(&id) {
        item.last = Some(delivery);
    }
    if let Some(owner_state) = &mut queue_state.owner_state {
        owner_state.in_flight.insert(
            id,
            InFlightDelivery {
                delivery,
                invisible_until_us: until_us,
                deferred_reply,
            },
        );
    }

    let note = queue_state.transition_note(id, DeliveryState::InFlight, MoveReason::Delivered);
    let mut changes = vec![DiskChange::Delivered];
    if !setup.shared_storage {
        changes.push(DiskChange::DeliveryMark(Rc::clone(queue), id, delivery));
    }
    out.state_with_write(note, Write(changes));
}

/// Sends a delivery to its consumer once the shared store has recorded it. The visibility timeout
/// starts only now, as in SQS, where it starts when the message is returned.
pub(super) fn on_delivery_recorded(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    id: Id,
    receipt: Receipt,
    out: &mut Effects,
) {
    broker.input_note = Some(Note::Nothing);
    let queue_state = broker.queue_mut(cx, queue);
    let flight = queue_state
        .owner_state
        .as_mut()
        .and_then(|owner_state| owner_state.in_flight.get_mut(&id));
    let Some(flight) = flight.filter(|flight| flight.delivery.receipt == receipt) else {
        return;
    };
    let delivery = flight.delivery;
    // A fetch may have shown another owner's delivery since.
    let is_overtaken = |item: &&StoredMessage| item.receive_count() > delivery.count;
    if let Some(stored) = queue_state.items.get(&id).filter(is_overtaken).cloned() {
        return conflict::on_rejected(cx, broker, &stored, receipt, out);
    }
    if let Some(DeferredReply { request, .. }) = flight.deferred_reply.take() {
        flight.invisible_until_us = cx.now_us + cx.ctx.setup.visibility_us;
        send_delivery(cx, broker, queue, request, id, delivery, out);
    }
}

fn send_delivery(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    request_id: RequestId,
    id: Id,
    delivery: Delivery,
    out: &mut Effects,
) {
    let queue_state = broker.queue_mut(cx, queue);
    let (Some(item), Some(owner_state)) = (queue_state.items.get(&id), &queue_state.owner_state)
    else {
        return;
    };
    let depth = owner_state.ready.len() as u32;
    let lag = depth + owner_state.in_flight.len() as u32;
    let visibility_us = cx.ctx.setup.visibility_us;
    let answer = BrokerReply::Delivered {
        item: item.clone(),
        delivery,
        visibility_us,
        depth,
        lag,
    };
    request_id.reply(answer, out);
}

/// Reports a delivery to the replicas or the store. With `ack-on-delivery`, removes the message
/// instead.
fn replicate_delivery(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    id: Id,
    delivery: Delivery,
    out: &mut Effects,
) {
    let setup = &cx.ctx.setup;
    let queue_state = broker.queue_mut(cx, queue);
    if setup.broken.ack_on_delivery {
        let tombstone = queue_state
            .items
            .get(&id)
            .map(|item| item.to_tombstone(Some(delivery)));
        if let Some(owner_state) = &mut queue_state.owner_state {
            owner_state.in_flight.remove(&id);
        }
        queue_state.retiring.insert(id, Some(delivery));
        if let Some(tombstone) = tombstone {
            broker.save(cx, tombstone, AfterWrite::RemoveOnDelivery, out);
        }
        return;
    }

    let recipients: Vec<NodeId> = match setup.store() {
        Some(store) => vec![store],
        None if setup.broken.no_replication => Vec::new(),
        None => queue_state
            .target_replicas
            .iter()
            .copied()
            .filter(|replica| *replica != cx.me)
            .collect(),
    };
    let flight = queue_state
        .owner_state
        .as_mut()
        .and_then(|owner_state| owner_state.in_flight.get_mut(&id));
    if let Some(deferred) = flight.and_then(|flight| flight.deferred_reply.as_mut()) {
        deferred.marked_us = cx.now_us;
    }
    for recipient in recipients {
        out.send(
            recipient,
            Message::Mark {
                queue: Rc::clone(queue),
                id,
                delivery,
            },
        );
    }
}

/// Asks the shared store again to record the deliveries that it has not confirmed. Their consumers
/// may have stopped asking.
pub(super) fn retry_unrecorded_deliveries(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    out: &mut Effects,
) {
    let is_due = |deferred: DeferredReply| cx.now_us >= deferred.marked_us + cx.ctx.setup.retry_us;
    let mut due = Vec::new();
    for queue_state in broker.queues.active() {
        for (id, flight) in queue_state
            .owner_state
            .iter()
            .flat_map(|state| &state.in_flight)
        {
            if flight.deferred_reply.is_some_and(is_due) {
                due.push((Rc::clone(&queue_state.name), *id, flight.delivery));
            }
        }
    }
    for (queue, id, delivery) in due {
        replicate_delivery(cx, broker, &queue, id, delivery, out);
    }
}

/// Handles an acknowledgement, which is valid only for the latest delivery.
fn on_ack(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    request_id: RequestId,
    id: Id,
    receipt: Receipt,
    out: &mut Effects,
) -> RequestResult {
    let queue_state = broker.queue_mut(cx, queue);
    match validate_ack(cx, queue_state, request_id.client, id, receipt) {
        Ok(ValidAck::Ends(delivery)) => {
            let item = queue_state
                .items
                .get(&id)
                .map(|item| item.to_tombstone(Some(delivery)));
            if let Some(owner_state) = &mut queue_state.owner_state {
                owner_state.remove(id);
            }
            queue_state.retiring.insert(id, Some(delivery));
            if let Some(item) = item {
                broker.save(cx, item, AfterWrite::ConfirmAck(request_id), out);
            }
            RequestResult::AckAccepted
        }
        // Answer again only if the first acknowledgement has reached the disk.
        Ok(ValidAck::Duplicate) => {
            if !queue_state.retiring.contains_key(&id) {
                request_id.reply(BrokerReply::Acked(Ok(())), out);
            }
            RequestResult::DuplicateAck
        }
        Err(refusal) => {
            request_id.reply(BrokerReply::Acked(Err(refusal)), out);
            RequestResult::AckRefused(refusal)
        }
    }
}

/// An acknowledgement that is not refused.
enum ValidAck {
    /// It ends this delivery.
    Ends(Delivery),
    /// The message is already acknowledged or retiring, and its last delivery is this one.
    Duplicate,
}

fn validate_ack(
    cx: StepContext<'_, Queue>,
    queue_state: &QueueState,
    client: NodeId,
    id: Id,
    receipt: Receipt,
) -> Result<ValidAck, RefusalReason> {
    let (Some(item), Some(owner_state)) = (queue_state.items.get(&id), &queue_state.owner_state)
    else {
        return Err(RefusalReason::Unknown);
    };
    // News of a later delivery does not undo an acknowledgement that is being written.
    let retiring = queue_state.retiring.get(&id).copied();
    let last = retiring
        .unwrap_or(item.last)
        .filter(|last| last.receipt == receipt);
    if item.phase == MessagePhase::Acked || retiring.is_some() {
        return match last {
            Some(delivery) if delivery.consumer == client => Ok(ValidAck::Duplicate),
            Some(_) => Err(RefusalReason::NotYours),
            None => Err(RefusalReason::Over),
        };
    }
    if cx.ctx.setup.broken.stale_ack_accepted && item.phase == MessagePhase::Live {
        // Broken on purpose: accept any receipt.
        return Ok(ValidAck::Ends(Delivery {
            count: item.receive_count(),
            receipt,
            consumer: client,
        }));
    }

    // The delivery must still be in flight. With `accept_late_ack`, it may also have timed out,
    // provided that the message has not been delivered again.
    let in_flight = owner_state
        .in_flight
        .get(&id)
        .filter(|flight| flight.is_sent())
        .map(|flight| flight.delivery)
        .filter(|d| d.receipt == receipt);
    let is_queued = owner_state.ready.contains(id) || owner_state.delayed.contains_key(&id);
    let timed_out = if cx.ctx.setup.accept_late_ack && is_queued && item.attempts() > 0 {
        last
    } else {
        None
    };
    match in_flight.or(timed_out) {
        Some(delivery) if delivery.consumer == client => Ok(ValidAck::Ends(delivery)),
        Some(_) => Err(RefusalReason::NotYours),
        None => Err(RefusalReason::Over),
    }
}

/// Updates the delivery state after a message has reached stable storage.
pub(super) fn update_delivery_state(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    item: &StoredMessage,
    reason: MoveReason,
    out: &mut Effects,
) {
    let queue_state = broker.queue_mut(cx, &item.queue);
    let Some(item) = queue_state.items.get(&item.id).cloned() else {
        return;
    };
    let is_committed = queue_state.is_committed(cx, &item);
    let is_retiring = queue_state.retiring.contains_key(&item.id);
    let new_state = queue_state
        .owner_state
        .as_mut()
        .and_then(|owner_state| owner_state.track_message(cx, &item, is_committed, is_retiring));
    if let Some(to) = new_state {
        out.state(queue_state.transition_note(item.id, to, reason));
    }
}

/// Retires a message once its tombstone or dead letter is stored. A merge may have advanced its
/// phase beyond `retired`.
pub(super) fn retire_message(
    queue_state: &mut QueueState,
    retired: &StoredMessage,
    reason: MoveReason,
    out: &mut Effects,
) {
    let id = retired.id;
    queue_state.retiring.remove(&id);
    if let Some(owner_state) = &mut queue_state.owner_state {
        owner_state.remove(id);
    }
    let dead = queue_state
        .items
        .get(&id)
        .is_some_and(|item| item.phase == MessagePhase::Dead);
    let to = if dead {
        DeliveryState::Dead
    } else {
        DeliveryState::Acked
    };
    let queue = Rc::clone(&queue_state.name);
    let receives = retired.receive_count();
    out.state(Note::Moved(Box::new(TransitionNote {
        id,
        queue,
        to,
        receive_count: receives,
        delivery: retired.last,
        reason,
    })));
}
