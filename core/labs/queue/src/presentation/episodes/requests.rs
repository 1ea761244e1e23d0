//! Follows clients' requests, and each message from its producer to its acknowledgement.

use super::facts::{Fact, Job, JobFacts, JobId, Progress, RedeliveryCause, SentDelivery};
use super::wording::message_noun;
use super::{
    ACK, CONSUME, CONTROL, DEAD_LETTER, DELAY, DELIVERY, EXPIRY, Event, JOIN, LEAVE, PRODUCE,
    QueueNarrator, REDELIVERY,
};
use crate::protocol::note::{DeliveryState, MoveReason, RequestResult, TransitionNote};
use crate::protocol::{
    BrokerReply, ClientRequest, ControlKind, Delivery, Id, Message, MessagePhase, Note, Receipt,
    StoredMessage,
};
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind};
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
use lightcone_trace::{MessageId, NONE, NodeId, RecordId};

/// Further jobs that a fault interrupts get their own steps.
const JOBS_TOLD_WITH_FAULT_MAX: usize = 1;

impl QueueNarrator {
    pub(super) fn observe_request(&mut self, event: &mut Event<'_>) {
        let Some(request) = event.cx.history.request(event.record) else {
            return;
        };
        let kind = match request.operation.name {
            "status" => return,
            "join" => return self.begin_membership_change(event, &JOIN),
            "leave" => return self.begin_membership_change(event, &LEAVE),
            "produce" => &PRODUCE,
            "consume" | "drain" => &CONSUME,
            "ack" => &ACK,
            _ => &CONTROL,
        };
        let job = self.begin_job(event, event.id, kind);
        event.log.feature(event.id);
        let unanswered =
            &mut self.clients[usize::from(request.node)].unanswered[usize::from(*kind == CONTROL)];
        unanswered.push_back(job);
        if unanswered.len() > 1 {
            self.tell(event, job, Fact::Queued);
        }
    }

    fn begin_job(
        &mut self,
        event: &mut Event<'_>,
        request: RecordId,
        kind: &'static EpisodeKind,
    ) -> JobId {
        let (job, episode) = (self.jobs.len(), event.log.begin(kind, event.id));
        self.jobs
            .push(Job::new(event.record.node, request, episode, kind));
        self.job_facts.insert(episode, JobFacts::new(job));
        job
    }

    pub(super) fn forget_jobs(&mut self, node: NodeId, crash: RecordId) {
        let client = &mut self.clients[usize::from(node)];
        for job in client.unanswered.iter_mut().flat_map(std::mem::take) {
            self.jobs[job].awaited = None;
        }
        (client.processing, client.last_crash) = (None, crash);
    }

    fn is_interrupted(&self, event: &Event<'_>, job: JobId) -> bool {
        let job = &self.jobs[job];
        event.log.episode(job.episode).first
            < self
                .last_fault
                .max(self.last_takeover)
                .max(job.interruption)
    }

    /// Adds the record to a job's current episode. A continuation stays trivial until it has a
    /// fact.
    fn attach(&mut self, event: &mut Event<'_>, job: JobId) -> EpisodeId {
        if self.is_interrupted(event, job) {
            let episode = self.begin_sequel(event, self.jobs[job].kind);
            event.log.episode_mut(episode).is_trivial = true;
            // A takeover keeps its step and its heading to itself.
            event
                .log
                .episode_mut(episode)
                .joined_to
                .take_if(|_| self.last_takeover > self.last_fault);
            self.job_facts.insert(episode, JobFacts::new(job));
            self.jobs[job].episode = episode;
        }
        event.assign(self.jobs[job].episode);
        self.jobs[job].episode
    }

    fn tell(&mut self, event: &mut Event<'_>, job: JobId, fact: Fact) -> bool {
        self.tell_about(event, job, event.record.node, fact)
    }

    /// Returns whether the fact is new to the episode.
    fn tell_about(&mut self, event: &mut Event<'_>, job: JobId, node: NodeId, fact: Fact) -> bool {
        let id = self.attach(event, job);
        let is_new = self
            .job_facts
            .get_mut(id)
            .is_some_and(|facts| facts.add(node, fact, event.id));
        let episode = event.log.episode_mut(id);
        if std::mem::take(&mut episode.is_trivial) {
            self.continued_jobs += 1;
            episode
                .joined_to
                .take_if(|_| self.continued_jobs > JOBS_TOLD_WITH_FAULT_MAX);
        }
        if is_new {
            episode.end = event.id;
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
                return has.last().and_then(|(id, stage)| {
                    Some((self.replicating_job(event, *id, stage.phase)?, true))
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
                || message.holders.len() < copies && !self.is_interrupted(event, job);
            phase == MessagePhase::Live
                && (awaited.is_some() || message.holders.is_empty() || is_incomplete())
        })
    }

    pub(super) fn observe_send(&mut self, event: &mut Event<'_>) {
        let history = &event.cx.history;
        for id in event.sent() {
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
            self.attach(event, job);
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
                self.tell_about(event, job, to, Fact::SentToPaused(message_noun(message)));
            }
        }
    }

    fn observe_ask(&mut self, event: &mut Event<'_>, number: u32, ask: &ClientRequest) {
        if let Some(job) = self.job_of_request(event.record.node, number) {
            let is_ack = matches!(ask, ClientRequest::Ack { .. });
            self.tell(
                event,
                job,
                if is_ack {
                    Fact::AckResent
                } else {
                    Fact::Retried
                },
            );
            return;
        }
        let (node, lane) = (
            usize::from(event.record.node),
            usize::from(matches!(ask, ClientRequest::Call { .. })),
        );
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
        (self.jobs[job].is_started, self.jobs[job].awaited) = (true, Some(number));
        let jobs = &mut self.clients[node].jobs_by_number;
        jobs.resize(jobs.len().max(number as usize + 1), None);
        jobs[number as usize] = Some(job);
        if let ClientRequest::Ack { id, receipt, .. } = *ask {
            self.set_progress(id, receipt, Progress::AckSent);
            self.tell(event, job, Fact::AckSent(id));
        } else if let ClientRequest::Call { call, .. } = ask {
            self.jobs[job].target = call.delivery.map(|(id, _)| id);
            if let (ControlKind::Extend, Some((extended, ..))) =
                (call.verb, self.clients[node].processing)
            {
                self.jobs[extended].interruption = event.id;
            }
        }
    }

    fn observe_answer(
        &mut self,
        event: &mut Event<'_>,
        job: JobId,
        message: MessageId,
        answer: &BrokerReply,
    ) {
        let fact = match answer {
            BrokerReply::Produced => Fact::Confirmed,
            BrokerReply::Empty => Fact::Empty,
            BrokerReply::Called(..) => Fact::Called,
            _ => return,
        };
        if !self.tell(event, job, fact) {
            return;
        }
        let Job {
            episode,
            message: history,
            ..
        } = &mut self.jobs[job];
        event.log.decide(*episode, event.id);
        history.is_confirmed = fact == Fact::Confirmed;
        if let Some(facts) = self.job_facts.get_mut(*episode) {
            facts.answer.get_or_insert(message);
            if facts
                .entries
                .iter()
                .any(|entry| entry.fact == Fact::Stored && entry.node != event.record.node)
            {
                event.log.episode_mut(*episode).round = Some(Hue::Green);
                event.log.cite(event.record.cause);
            }
        }
    }

    fn observe_delivery(&mut self, event: &mut Event<'_>, job: JobId, id: Id, delivery: Delivery) {
        let Some(producer) = self
            .producing_job(id)
            .filter(|_| self.unsent.remove(&delivery.receipt))
        else {
            return;
        };
        let (message, broker) = (&mut self.jobs[producer].message, event.record.node);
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
        self.tell(event, job, Fact::Delivered(id, cause));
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
        let (history, record) = (&event.cx.history, event.record);
        let (message, note) = (history.message(record), history.note(record));
        if let Some(Message::Copy { .. }) = message {
            self.brokers[usize::from(record.node)].last_copy = Some(event.id);
        }
        let Some((job, is_needed)) = self.job_of_message(event, record.message) else {
            return;
        };
        self.attach(event, job);
        if is_needed && matches!(message, Some(Message::Answer { .. })) {
            self.jobs[job].awaited = None;
        }
        match (message, note) {
            (_, Some(Note::Asked(asked))) => {
                self.observe_result(event, job, is_needed, &asked.request, asked.result)
            }
            (
                Some(Message::Answer {
                    answer: BrokerReply::Delivered { item, delivery, .. },
                    ..
                }),
                _,
            ) => {
                if is_needed {
                    self.set_progress(item.id, delivery.receipt, Progress::Processing);
                    self.clients[usize::from(record.node)].processing =
                        Some((job, item.id, *delivery));
                    self.tell(event, job, Fact::Received(item.id));
                    self.jobs[job].kind = &ACK;
                    event.log.feature(event.id);
                } else if self.set_progress(item.id, delivery.receipt, Progress::Ignored) {
                    self.tell(event, job, Fact::Ignored(item.id));
                    event.log.feature(event.id);
                }
            }
            (
                Some(Message::Answer {
                    answer: BrokerReply::Acked(Ok(())),
                    ..
                }),
                _,
            ) => {}
            (Some(Message::Answer { .. }), _) if is_needed => event.log.feature(event.id),
            _ => {}
        }
    }

    fn observe_result(
        &mut self,
        event: &mut Event<'_>,
        job: JobId,
        is_needed: bool,
        ask: &ClientRequest,
        result: RequestResult,
    ) {
        let fact = match (result, ask) {
            (RequestResult::Forwarded, _) => return,
            (RequestResult::Dropped, _) => Some(Fact::Unroutable),
            (RequestResult::TooFewReplicas, _) => Some(Fact::TooFewReplicas),
            (RequestResult::DuplicateMessage(_), _) => Some(Fact::Duplicate),
            (RequestResult::AckRefused(reason), ClientRequest::Ack { id, .. }) => {
                Some(Fact::AckRefused(*id, reason))
            }
            (
                RequestResult::AckAccepted | RequestResult::AwaitingFetch,
                ClientRequest::Ack { id, .. },
            ) => {
                self.brokers[usize::from(event.record.node)]
                    .acks
                    .insert(*id, job);
                None
            }
            (RequestResult::Accepted, _) => {
                self.brokers[usize::from(event.record.node)].last_accepted = Some(job);
                None
            }
            _ => None,
        };
        let is_in_story = !event.log.episode(self.jobs[job].episode).is_trivial;
        let is_told = |fact| {
            (is_needed || fact == Fact::Duplicate && is_in_story) && self.tell(event, job, fact)
        };
        if fact.map_or(is_needed, is_told) {
            feature_route(event);
        }
        if result != RequestResult::Dropped {
            self.notice_owner(event, ask.queue());
        }
    }

    pub(super) fn observe_loss(&mut self, event: &mut Event<'_>) {
        let (history, record) = (&event.cx.history, event.record);
        let Some(message) = history.message(record) else {
            return;
        };
        let Some((job, is_needed)) = self.job_of_message(event, record.message) else {
            return;
        };
        let matters = is_needed
            || matches!(
                message,
                Message::Answer {
                    answer: BrokerReply::Delivered { .. },
                    ..
                }
            );
        let to = history.trace.message(record.message).to;
        if matters
            && self.tell_about(
                event,
                job,
                to,
                Fact::Lost(message_noun(message), record.code),
            )
        {
            feature_route(event);
        }
    }

    pub(super) fn observe_write(&mut self, event: &mut Event<'_>, item: &StoredMessage) {
        let (node, Some(job)) = (event.record.node, self.producing_job(item.id)) else {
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
                let expiry = message.last_expiry;
                let Some(job) = self.consuming_job(event, delivery.consumer) else {
                    return;
                };
                self.jobs[job].interruption = self.jobs[job].interruption.max(expiry);
                (Some(job), Fact::Reserved(id))
            }
            (MoveReason::Acknowledged, _) => (
                self.brokers[usize::from(event.record.node)]
                    .acks
                    .remove(&id),
                Fact::Acked(id),
            ),
            (MoveReason::RemovedOnDelivery, _) => (
                message.last_delivery.map(|sent| sent.job),
                Fact::Deleted(id),
            ),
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
            self.tell(event, job, fact);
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
                jobs.rfind(|&job| *self.jobs[job].kind != CONTROL)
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
        let cause = sent.map(
            |SentDelivery {
                 delivery: Delivery { consumer, .. },
                 job,
                 send,
                 progress,
             }| {
                self.jobs[job].interruption = event.id;
                let progress = match progress {
                    Progress::Abandoned | Progress::Ignored | Progress::AckSent => progress,
                    _ if self.clients[usize::from(consumer)].last_crash > send => {
                        Progress::ConsumerCrashed
                    }
                    _ if event.log.faults().status(consumer) == Status::Paused => {
                        Progress::ConsumerPaused
                    }
                    _ => progress,
                };
                (consumer, progress)
            },
        );
        self.jobs[producer].message.last_expiry = event.id;
        self.tell_alone(event, producer, &EXPIRY, Fact::Expired(cause));
    }

    /// Makes an episode of a change that no client has asked for.
    fn tell_alone(
        &mut self,
        event: &mut Event<'_>,
        producer: JobId,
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
        self.job_facts.insert(episode, JobFacts::new(producer)).add(
            event.record.node,
            fact,
            event.id,
        );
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
            self.attach(event, job);
            if !self.jobs[job].is_started {
                self.tell(event, job, Fact::NoDelivery);
            }
        } else if let Some((job, id, delivery)) = client.processing {
            let (progress, fact) = match note {
                Note::Processed { .. } => (Progress::Processed, Fact::Processed(id)),
                _ => (Progress::Abandoned, Fact::Abandoned(id)),
            };
            client
                .processing
                .take_if(|_| progress == Progress::Abandoned || !event.cx.ctx.setup.auto_ack);
            self.set_progress(id, delivery.receipt, progress);
            self.tell(event, job, fact);
        }
    }
}

/// Features a message's arrow and, if it was forwarded, the arrows that lead to it from the client.
fn feature_route(event: &mut Event<'_>) {
    let (history, mut id) = (&event.cx.history, event.id);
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
