//! Follows clients' requests, and each message from its producer to its acknowledgement.

use super::facts::{Entry, Fact, Job, JobFacts, JobId, Progress, RedeliveryCause, SentDelivery};
use super::{
    ACK, CONSUME, CONTROL, DEAD_LETTER, DELAY, DELIVERY, EXPIRY, Event, JOIN, LEAVE, PRODUCE,
    QueueNarrator, REDELIVERY, STATUS,
};
use crate::protocol::note::{
    DeliveryState, MoveReason, RequestNote, RequestResult, TransitionNote,
};
use crate::protocol::{
    BrokerReply, ClientRequest, ControlKind, Delivery, Id, Message, MessagePhase, Note, Receipt,
    RefusalReason, Setup, StoredMessage,
};
use crate::spec::script::message_name;
use lightcone_protocol::episodes::EpisodeKind;
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
use lightcone_trace::{MessageId, NONE, NodeId, RecordId};

impl QueueNarrator {
    pub(super) fn observe_request(&mut self, event: &mut Event<'_>) {
        let Some(request) = event.cx.history.request(event.record) else {
            return;
        };
        let kind = match request.operation.name {
            "status" => {
                event.log.begin(&STATUS, event.id);
                return;
            }
            "join" => return self.begin_membership_change(event, &JOIN),
            "leave" => return self.begin_membership_change(event, &LEAVE),
            "produce" => &PRODUCE,
            "consume" | "drain" => &CONSUME,
            "ack" => &ACK,
            _ => &CONTROL,
        };

        let job = self.begin_job(event, event.id, kind);
        event.log.feature(event.id);
        let client = &mut self.clients[usize::from(request.node)];
        let latest = client.jobs_by_number.last().copied().flatten();
        let is_working = client.processing.is_some()
            || latest.is_some_and(|job| self.jobs[job].awaited.is_some());
        let unanswered = &mut client.unanswered[usize::from(*kind == CONTROL)];
        // Control calls run alongside the other jobs, so they wait only for each other.
        let waits_for_work = is_working && *kind != CONTROL;
        let is_busy = !unanswered.is_empty() || waits_for_work;
        unanswered.push_back(job);
        let fact = if is_busy {
            Fact::Queued
        } else {
            Fact::Requested
        };
        self.tell(event, job, fact);
    }

    fn begin_job(
        &mut self,
        event: &mut Event<'_>,
        request: RecordId,
        kind: &'static EpisodeKind,
    ) -> JobId {
        let job = self.jobs.len();
        let episode = event.log.begin(kind, event.id);
        self.jobs.push(Job {
            client: event.record.node,
            request,
            episode,
            target: (*kind == PRODUCE).then_some(job),
            ..Job::default()
        });
        let entries = Vec::new();
        self.job_facts.insert(episode, JobFacts { job, entries });
        job
    }

    pub(super) fn forget_jobs(&mut self, node: NodeId, crash: RecordId) {
        let client = &mut self.clients[usize::from(node)];
        for job in client.unanswered.iter_mut().flat_map(std::mem::take) {
            self.jobs[job].awaited = None;
        }
        client.processing = None;
        client.last_crash = crash;
    }

    fn entries(&mut self, job: JobId) -> &mut Vec<Entry> {
        let facts = self.job_facts.get_mut(self.jobs[job].episode);
        &mut facts.expect("a job has an episode").entries
    }

    fn tell(&mut self, event: &mut Event<'_>, job: JobId, fact: Fact) -> bool {
        self.tell_about(event, job, self.jobs[job].target, fact)
    }

    /// Returns whether the fact is new. Retries may continue for ever, so a fact is told again only
    /// after a fault or a repair.
    fn tell_about(
        &mut self,
        event: &mut Event<'_>,
        job: JobId,
        message: Option<JobId>,
        fact: Fact,
    ) -> bool {
        let record = event.id;
        let episode = self.jobs[job].episode;
        let node = match fact {
            Fact::SentToPaused(_, to) => to,
            _ => event.record.node,
        };
        event.assign(episode);
        let last_fault = self.last_fault;
        let entries = self.entries(job);
        let mut recent = entries.iter().filter(|told| told.record > last_fault);
        let is_new = matches!(
            fact,
            Fact::Delivered(_) | Fact::Reserved | Fact::Answered { .. }
        ) || recent
            .all(|told| (told.node, told.message, told.fact) != (node, message, fact));
        if is_new {
            entries.push(Entry {
                record,
                node,
                fact,
                message,
            });
            event.log.episode_mut(episode).end = record;
            event.log.cite(record);
        }
        is_new
    }

    /// The job that a message serves, and whether that job depends on it.
    fn job_of_message(&self, event: &Event<'_>, id: MessageId) -> Option<(JobId, bool)> {
        let history = &event.cx.history;
        let (client, number) = match history.messages.at(id as usize) {
            Message::Ask { n, .. } => (history.trace.message(id).from, *n),
            Message::Route { client, n, .. } => (*client, *n),
            Message::Answer { n, .. } => (history.trace.message(id).to, *n),
            Message::Copy { items, .. } => {
                return items.last().and_then(|item| {
                    Some((self.replicating_job(event, item.id, item.phase)?, true))
                });
            }
            Message::Stored { has, .. } => {
                return has.last().and_then(|(id, version)| {
                    Some((self.replicating_job(event, *id, version.stage.phase)?, true))
                });
            }
            Message::Fetch { .. } => {
                return Some((
                    self.job_facts
                        .get(event.log.owner(event.record.cause)?)?
                        .job,
                    true,
                ));
            }
            _ => return None,
        };
        self.job_of_request(client, number)
            .map(|job| (job, self.jobs[job].awaited == Some(number)))
    }

    /// The job that produces a message, while its first copies are being made. Later copies belong
    /// to a rebalancing.
    fn replicating_job(&self, event: &Event<'_>, id: Id, phase: MessagePhase) -> Option<JobId> {
        let setup = &event.cx.ctx.setup;
        let copies = if setup.shared_storage {
            1
        } else {
            setup.replicas
        };
        self.producing_job(id).filter(|&job| {
            let Job {
                awaited, message, ..
            } = &self.jobs[job];
            let is_incomplete =
                || message.holders.len() < copies && self.jobs[job].request > self.last_fault;
            phase == MessagePhase::Live
                && (awaited.is_some() || message.holders.is_empty() || is_incomplete())
        })
    }

    pub(super) fn observe_send(&mut self, event: &mut Event<'_>) {
        let history = &event.cx.history;
        for id in event.record.sent_messages() {
            let message = history.messages.at(id as usize);
            match message {
                Message::Heartbeat { .. } if id == event.record.message => {
                    event.log.assign(event.id, None)
                }
                Message::Ask { n, ask } => self.observe_ask(event, *n, ask),
                _ => {}
            }
            let Some((job, is_needed)) = self.job_of_message(event, id) else {
                continue;
            };
            event.assign(self.jobs[job].episode);
            match message {
                Message::Answer {
                    answer: BrokerReply::Delivered { item, delivery, .. },
                    ..
                } => {
                    self.observe_delivery(event, job, item.id, *delivery);
                }
                Message::Answer { answer, .. } if is_needed => {
                    self.observe_answer(event, job, id, answer)
                }
                _ => {}
            }
            let to = history.trace.message(id).to;
            if is_needed && event.log.faults().status(to) == Status::Paused {
                self.tell(event, job, Fact::SentToPaused(message_name(message), to));
            }
        }
    }

    fn observe_ask(&mut self, event: &mut Event<'_>, number: u32, ask: &ClientRequest) {
        if let Some(job) = self.job_of_request(event.record.node, number) {
            if self.lacks_copies(event, job) {
                let copies = self.jobs[job].message.holders.len();
                self.tell(event, job, Fact::TooFewCopies(copies));
            }
            if !self.tell(event, job, Fact::Retried(number)) {
                self.tell(event, job, Fact::KeepsRetrying(number));
            }
            return;
        }
        let node = usize::from(event.record.node);
        let lane = usize::from(matches!(ask, ClientRequest::Call { .. }));
        let processed = self.clients[node]
            .processing
            .take_if(|_| matches!(ask, ClientRequest::Ack { .. }));
        let job = match (processed, self.clients[node].unanswered[lane].front()) {
            (Some((job, ..)), _) => job,
            (None, Some(&drain)) if self.jobs[drain].is_started => {
                let next = self.begin_job(event, self.jobs[drain].request, &CONSUME);
                self.clients[node].unanswered[lane][0] = next;
                next
            }
            (None, Some(&job)) => job,
            (None, None) => return,
        };
        self.jobs[job].is_started = true;
        self.jobs[job].awaited = Some(number);
        let jobs = &mut self.clients[node].jobs_by_number;
        jobs.resize(jobs.len().max(number as usize + 1), None);
        jobs[number as usize] = Some(job);
        if event.record.cause == self.jobs[job].request {
            // A request that is sent at once needs no introduction.
            self.entries(job).clear();
        }
        if let ClientRequest::Call { call, .. } = ask {
            self.jobs[job].target = call.delivery.and_then(|(id, _)| self.producing_job(id));
        }
        if let ClientRequest::Ack { id, receipt, .. } = *ask {
            self.set_progress(id, receipt, Progress::AckSent);
            self.tell_about(event, job, self.producing_job(id), Fact::AckSent);
        } else {
            let has_waited = !self.entries(job).is_empty();
            self.tell(event, job, Fact::Sent { has_waited });
        }
    }

    /// Whether a job's message is stored, but on fewer disks than its confirmation needs.
    fn lacks_copies(&self, event: &Event<'_>, job: JobId) -> bool {
        let setup = &event.cx.ctx.setup;
        let message = &self.jobs[job].message;
        awaits_replicas(setup)
            && !skips_replicas(setup)
            && !message.is_confirmed
            && (1..setup.min_replicas).contains(&message.holders.len())
    }

    fn observe_answer(
        &mut self,
        event: &mut Event<'_>,
        job: JobId,
        message: MessageId,
        answer: &BrokerReply,
    ) {
        let node = event.record.node;
        let episode = self.jobs[job].episode;
        let is_answer = |told: &Entry| {
            told.node == node && matches!(told.fact, Fact::Called(_) | Fact::Refused(_))
        };
        let fact = match answer {
            BrokerReply::Produced => {
                let message = &mut self.jobs[job].message;
                message.is_confirmed = true;
                if message.holders.iter().any(|holder| *holder != node) {
                    event.log.episode_mut(episode).round = Some(Hue::Green);
                    event.log.cite(event.record.cause);
                }
                let copies = message.holders.len();
                Fact::Confirmed(copies, skipped_safeguard(event, copies))
            }
            BrokerReply::Empty => Fact::Empty,
            // After a fetch from the shared store, only the answer shows whose call is refused.
            BrokerReply::Called(_, Err(reason)) if !self.entries(job).iter().any(is_answer) => {
                Fact::Refused(refusal_reason(*reason, None, false))
            }
            BrokerReply::Called(_, Ok(_)) if !self.entries(job).iter().any(is_answer) => {
                Fact::Called(message)
            }
            _ => return,
        };
        if self.tell(event, job, fact) {
            event.log.decide(episode, event.id);
        }
        if fact == Fact::Empty
            && let Some((missing, holder)) = self.missing_message(event, job)
        {
            self.tell_about(event, job, Some(missing), Fact::Missing(holder));
        }
    }

    /// A message that a poll cannot get, because it is only on another broker.
    fn missing_message(&mut self, event: &Event<'_>, poll: JobId) -> Option<(JobId, NodeId)> {
        let queue = self.operation(event.cx, poll).1.text("queue");
        let messages = &mut self.queues.get_mut(&*queue)?.messages;
        messages.retain(|&job| !self.jobs[job].message.is_finished());
        messages.iter().find_map(|&job| {
            let holders = &self.jobs[job].message.holders;
            (!holders.contains(&event.record.node)).then_some((job, *holders.first()?))
        })
    }

    fn observe_delivery(&mut self, event: &mut Event<'_>, job: JobId, id: Id, delivery: Delivery) {
        let Some(producer) = self.producing_job(id) else {
            return;
        };
        if !self.unsent.remove(&delivery.receipt) {
            return;
        }
        let message = &mut self.jobs[producer].message;
        message
            .deliveries
            .push((event.record.message, delivery.receipt));
        let broker = event.record.node;
        let sent = SentDelivery {
            delivery,
            job,
            send: event.id,
            progress: Progress::Sent,
        };
        let cause =
            message
                .last_delivery
                .replace(sent)
                .map(|previous| match message.requeued.take() {
                    _ if previous.delivery.count >= delivery.count
                        && previous.delivery.receipt.broker != broker =>
                    {
                        RedeliveryCause::UnawareOf(previous.delivery.receipt.broker)
                    }
                    Some((node, reason)) if node == broker => RedeliveryCause::Requeued(reason),
                    _ => RedeliveryCause::Unknown,
                });
        self.tell_about(event, job, Some(producer), Fact::Delivered(cause));
        let episode = self.jobs[job].episode;
        event.log.decide(episode, event.id);
        let kind = &mut event.log.episode_mut(episode).kind;
        *kind = if cause.is_some() || **kind == REDELIVERY {
            &REDELIVERY
        } else {
            &DELIVERY
        };
    }

    fn set_progress(&mut self, id: Id, receipt: Receipt, progress: Progress) -> bool {
        let sent = self
            .producing_job(id)
            .and_then(|job| self.jobs[job].message.last_delivery.as_mut());
        let Some(sent) = sent.filter(|sent| sent.delivery.receipt == receipt) else {
            return false;
        };
        // Ignoring a second copy of a delivery changes nothing.
        let is_change = progress != Progress::Ignored || sent.progress == Progress::Sent;
        if is_change {
            sent.progress = progress;
        }
        is_change
    }

    pub(super) fn observe_receive(&mut self, event: &mut Event<'_>) {
        let history = &event.cx.history;
        let record = event.record;
        let message = history.message(record);
        let note = history.note(record);
        if let Some(Message::Copy { .. }) = message {
            self.brokers[usize::from(record.node)].last_copy = Some(event.id);
        }
        let Some((job, is_needed)) = self.job_of_message(event, record.message) else {
            return;
        };
        event.assign(self.jobs[job].episode);
        if let Some(Note::Asked(asked)) = note {
            self.observe_result(event, job, is_needed, asked);
        }
        let Some(Message::Answer { answer, .. }) = message else {
            return;
        };
        if is_needed {
            self.jobs[job].awaited = None;
            if let Some(told) = self
                .entries(job)
                .last()
                .filter(|told| told.fact.is_setback())
            {
                let follows_loss = matches!(told.fact, Fact::Lost(..));
                self.tell(event, job, Fact::Answered { follows_loss });
            }
            if !matches!(answer, BrokerReply::Acked(Ok(()))) {
                event.log.feature(event.id);
            }
        } else {
            self.stale_answers.insert(event.id);
        }
        let BrokerReply::Delivered { item, delivery, .. } = answer else {
            return;
        };
        let producer = self.producing_job(item.id);
        if is_needed {
            self.set_progress(item.id, delivery.receipt, Progress::Processing);
            self.clients[usize::from(record.node)].processing = Some((job, item.id, *delivery));
            if event.cx.ctx.setup.broken.no_checksum
                && item.body != producer.map(|job| self.body(event.cx, job))
            {
                self.tell_about(event, job, producer, Fact::Corrupted);
            }
        } else if self.set_progress(item.id, delivery.receipt, Progress::Ignored) {
            self.tell_about(event, job, producer, Fact::Ignored);
            event.log.feature(event.id);
        }
    }

    fn observe_result(
        &mut self,
        event: &mut Event<'_>,
        job: JobId,
        is_needed: bool,
        asked: &RequestNote,
    ) {
        use RequestResult::{AckAccepted, AckRefused, AwaitingFetch, CallExecuted};
        let node = event.record.node;
        let broken = event.cx.ctx.setup.broken;
        let broker = &mut self.brokers[usize::from(node)];

        // Find the delivery that the request names, and whether a switch accepts a stale receipt.
        let (delivery, accepts_stale) = match asked.request {
            ClientRequest::Ack { id, receipt, .. } => {
                if matches!(asked.result, AckAccepted | AwaitingFetch) {
                    broker.acks.insert(id, job);
                }
                (Some((id, receipt)), broken.stale_ack_accepted)
            }
            ClientRequest::Call { call, .. } => (
                call.delivery,
                broken.stale_nack_accepted && call.verb == ControlKind::Nack,
            ),
            _ => (None, false),
        };
        if asked.result == RequestResult::Accepted {
            broker.last_accepted = Some(job);
        }

        // The receipt is stale if this broker's latest change to the message has a different one.
        let producer = delivery.map_or(self.jobs[job].target, |(id, _)| self.producing_job(id));
        let last_move = producer
            .and_then(|job| self.jobs[job].message.last_move)
            .filter(|(broker, ..)| *broker == node);
        let current = last_move.and_then(|(.., receipt)| receipt);
        let is_stale = current.is_some() && current != delivery.map(|(_, receipt)| receipt);

        let disk = event.cx.ctx.setup.store().unwrap_or(node);
        let fact = match asked.result {
            RequestResult::Forwarded => return,
            RequestResult::Dropped if is_needed => Some(Fact::Unroutable),
            RequestResult::TooFewReplicas if is_needed => Some(Fact::TooFewReplicas),
            RequestResult::DuplicateMessage(_) => Some(Fact::Duplicate {
                is_stored: self.jobs[job].message.holders.contains(&disk),
            }),
            AckAccepted | CallExecuted(Ok(())) if accepts_stale && is_stale => {
                Some(Fact::StaleReceipt)
            }
            AckRefused(reason) | CallExecuted(Err(reason)) => {
                let state = last_move.map(|(_, state, reason, _)| (state, reason));
                Some(Fact::Refused(refusal_reason(reason, state, is_stale)))
            }
            _ => None,
        };

        let is_featured = match fact {
            Some(fact) => self.tell_about(event, job, producer, fact),
            None => is_needed,
        };
        if is_featured {
            feature_route(event);
        }
        if asked.result != RequestResult::Dropped {
            self.notice_owner(event, asked.request.queue());
        }
    }

    /// A broker handles the requests that have waited for the shared store.
    pub(super) fn observe_deferred(&mut self, event: &mut Event<'_>, asked: &RequestNote) {
        if let ClientRequest::Ack { id, .. } = asked.request
            && let Some(&job) = self.brokers[usize::from(event.record.node)].acks.get(&id)
        {
            self.observe_result(event, job, false, asked);
        }
    }

    pub(super) fn observe_loss(&mut self, event: &mut Event<'_>) {
        let history = &event.cx.history;
        let record = event.record;
        let Some(message) = history.message(record) else {
            return;
        };
        let Some((job, is_needed)) = self.job_of_message(event, record.message) else {
            return;
        };
        let last_fault = self.last_fault;
        let matters = match message {
            Message::Answer {
                answer: BrokerReply::Delivered { .. },
                ..
            } => true,
            // "Keeps retrying" stands for all further attempts.
            Message::Ask { n, .. } | Message::Route { n, .. } => {
                let covers =
                    |told: &Entry| told.record > last_fault && told.fact == Fact::KeepsRetrying(*n);
                is_needed && !self.entries(job).iter().any(covers)
            }
            _ => is_needed,
        };
        let to = history.trace.message(record.message).to;
        if matters && self.tell(event, job, Fact::Lost(message_name(message), to)) {
            feature_route(event);
        }
    }

    pub(super) fn observe_write(&mut self, event: &mut Event<'_>, item: &StoredMessage) {
        let node = event.record.node;
        let Some(job) = self.producing_job(item.id) else {
            return;
        };
        if item.phase != MessagePhase::Live || self.jobs[job].message.holders.contains(&node) {
            return;
        }
        if self.replicating_job(event, item.id, item.phase).is_some() {
            self.tell(event, job, Fact::Stored);
        } else {
            self.observe_late_copy(event, job);
        }
        self.jobs[job].message.holders.push(node);
        if let Some(queue) = self.queues.get_mut(&item.queue)
            && !event.cx.ctx.setup.shared_storage
        {
            queue.messages.push(job);
        }
    }

    pub(super) fn observe_transition(
        &mut self,
        event: &mut Event<'_>,
        transition: &TransitionNote,
    ) {
        let &TransitionNote {
            id,
            to,
            reason,
            delivery,
            ..
        } = transition;
        let Some(producer) = self.producing_job(id) else {
            return;
        };
        let message = &mut self.jobs[producer].message;
        let receipt = delivery.map(|delivery| delivery.receipt);
        message.last_move = Some((event.record.node, to, reason, receipt));
        let is_arrival = matches!(
            reason,
            MoveReason::Produced | MoveReason::Copied | MoveReason::Committed
        );
        if message
            .state
            .is_none_or(|(state, _)| state != DeliveryState::Acked && !is_arrival)
        {
            message.state = Some((to, reason));
        }
        if matches!(
            reason,
            MoveReason::Expired | MoveReason::Nacked | MoveReason::Redriven
        ) {
            message.requeued = Some((event.record.node, reason));
        }
        let (job, fact) = match (reason, delivery) {
            (MoveReason::Delivered, Some(delivery)) => {
                self.unsent.insert(delivery.receipt);
                // Without a shared store, the same handler sends the delivery.
                if !event.cx.ctx.setup.records_delivery_first() {
                    return;
                }
                (self.consuming_job(event, delivery.consumer), Fact::Reserved)
            }
            (MoveReason::Acknowledged, _) => (
                self.brokers[usize::from(event.record.node)]
                    .acks
                    .remove(&id),
                Fact::Acked,
            ),
            (MoveReason::RemovedOnDelivery, _) => {
                (message.last_delivery.map(|sent| sent.job), Fact::Deleted)
            }
            (MoveReason::Produced | MoveReason::Committed, _) if to == DeliveryState::Delayed => {
                (Some(producer), Fact::Delayed)
            }
            (MoveReason::Expired, _) => return self.observe_expiry(event, producer, delivery),
            (MoveReason::DelayEnded, _) => {
                return self.tell_alone(event, producer, &DELAY, Fact::DelayEnded);
            }
            (MoveReason::DeliveryLimit, _) if to == DeliveryState::Dead => {
                return self.tell_alone(
                    event,
                    producer,
                    &DEAD_LETTER,
                    Fact::Dead(transition.receive_count),
                );
            }
            _ => return,
        };
        if let Some(job) = job {
            self.tell_about(event, job, Some(producer), fact);
        }
    }

    /// The job that a broker is serving. If it had to fetch the queue first, this is the consumer's
    /// latest poll.
    fn consuming_job(&self, event: &Event<'_>, consumer: NodeId) -> Option<JobId> {
        let input = event.cx.history.trace.record(event.record.cause);
        match event.cx.history.message(input)? {
            Message::Ask { n, .. } | Message::Route { n, .. } => self.job_of_request(consumer, *n),
            _ => {
                let mut jobs = self.clients[usize::from(consumer)]
                    .jobs_by_number
                    .iter()
                    .flatten()
                    .copied();
                jobs.rfind(|&job| *event.log.episode(self.jobs[job].episode).kind != CONTROL)
            }
        }
    }

    fn observe_expiry(
        &mut self,
        event: &mut Event<'_>,
        producer: JobId,
        delivery: Option<Delivery>,
    ) {
        let sent = self.jobs[producer]
            .message
            .last_delivery
            .filter(|sent| Some(sent.delivery) == delivery);
        let cause = sent.map(|sent| {
            let consumer = sent.delivery.consumer;
            let progress = match sent.progress {
                Progress::Abandoned | Progress::Ignored | Progress::AckSent => sent.progress,
                _ if self.clients[usize::from(consumer)].last_crash > sent.send => {
                    Progress::ConsumerCrashed
                }
                _ if event.log.faults().status(consumer) == Status::Paused => {
                    Progress::ConsumerPaused
                }
                progress => progress,
            };
            (consumer, progress)
        });
        self.tell_alone(event, producer, &EXPIRY, Fact::Expired(cause));
    }

    /// Makes an episode of a change that no client has asked for.
    fn tell_alone(
        &mut self,
        event: &mut Event<'_>,
        job: JobId,
        kind: &'static EpisodeKind,
        fact: Fact,
    ) {
        let episode = event
            .log
            .begin(kind, event.unassigned_timeout().unwrap_or(event.id));
        event.assign(episode);
        event.log.decide(episode, event.id);
        event.log.feature(event.log.episode(episode).first);
        event.log.feature(event.id);
        let entries = vec![Entry {
            record: event.id,
            node: event.record.node,
            fact,
            message: Some(job),
        }];
        self.job_facts.insert(episode, JobFacts { job, entries });
    }

    pub(super) fn observe_client(&mut self, event: &mut Event<'_>, note: &Note) {
        let client = &mut self.clients[usize::from(event.record.node)];
        if let Note::Replied(_) = note {
            let is_answered = |job: &JobId| self.jobs[*job].request == event.record.cause;
            let lane = client
                .unanswered
                .iter_mut()
                .find(|jobs| jobs.front().is_some_and(is_answered));
            let Some(job) = lane.and_then(|jobs| jobs.pop_front()) else {
                return;
            };
            event.assign(self.jobs[job].episode);
            if !self.jobs[job].is_started {
                self.tell(event, job, Fact::NoDelivery);
            }
        } else if let Some((job, id, delivery)) = client.processing {
            let (progress, fact) = match note {
                Note::Processed { .. } => (Progress::Processed, Fact::Processed),
                _ => (Progress::Abandoned, Fact::Abandoned),
            };
            client
                .processing
                .take_if(|_| progress == Progress::Abandoned || !event.cx.ctx.setup.auto_ack);
            self.set_progress(id, delivery.receipt, progress);
            self.tell_about(event, job, self.producing_job(id), fact);
        }
    }
}

/// Whether the owner is meant to confirm a message only once other brokers have it too.
pub(super) fn awaits_replicas(setup: &Setup) -> bool {
    setup.replicas > 1 && setup.acks_all && !setup.shared_storage
}

/// Whether a switch lets the owner confirm a message with too few copies.
fn skips_replicas(setup: &Setup) -> bool {
    let broken = setup.broken;
    broken.no_replication || broken.no_min_replicas || broken.points_not_brokers
}

/// What a switch makes the owner skip when it confirms a message with this many copies.
fn skipped_safeguard(event: &Event<'_>, copies: usize) -> Option<&'static str> {
    let setup = &event.cx.ctx.setup;
    if setup.broken.ack_before_disk && copies == 0 {
        return Some("before it is on disk");
    }
    let lacks_replica = copies == 1 && awaits_replicas(setup);
    (lacks_replica && skips_replicas(setup)).then_some("without a replica")
}

/// The broker records only that a delivery is over. Its latest transition of the message shows why.
fn refusal_reason(
    reason: RefusalReason,
    state: Option<(DeliveryState, MoveReason)>,
    is_stale: bool,
) -> &'static str {
    match (reason, state) {
        (RefusalReason::NotYours, _) => "the message went to another consumer",
        (RefusalReason::Unknown, _) => "it does not have the message",
        (RefusalReason::NotProcessed, _) => "the message is not processed",
        (_, Some((DeliveryState::Dead, _))) => "the message is already a dead letter",
        (_, Some((DeliveryState::Acked, _))) => "the message is already deleted",
        _ if is_stale => "the receipt is not the current one",
        (_, Some((_, MoveReason::Expired))) => "the visibility timeout has expired",
        _ => "that delivery is not in flight",
    }
}

/// Features a message's arrow and, if it was forwarded, the arrows that lead to it from the client.
fn feature_route(event: &mut Event<'_>) {
    let history = &event.cx.history;
    let mut id = event.id;
    while id != NONE && event.log.owner(id) == event.log.owner(event.id) {
        event.log.feature(id);
        let record = history.trace.record(id);
        let Some(Message::Route { .. }) = history.message(record) else {
            return;
        };
        id = history
            .trace
            .record(history.trace.message(record.message).send)
            .cause;
    }
}
