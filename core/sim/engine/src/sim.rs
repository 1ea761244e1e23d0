//! The simulated world: virtual time, processes and the event queue.
//!
//! The simulator pops the next event, runs the process's step, then applies and records its effects
//! one at a time. An action can fall between any two records, so a crash can interrupt a step.
//!
//! A clone of a [`World`] is a snapshot. It holds positions in the [`RecordStore`], not its
//! contents. Protocol-specific state is opaque here: see [`lightcone_protocol`].

mod actions;
mod discard;
mod effects;
pub(crate) mod hold;
mod manual_order;
mod pending_jobs;
mod queue;
mod record;
pub(crate) mod reliable_link;
pub(crate) mod settle;

use crate::network::Network;
use crate::record_store::RecordStore;
use hold::{HeldEvents, HoldChange};
use lightcone_protocol::CrashNotice;
use lightcone_protocol::erased::{
    DynInput, DynProtocol, DynRequest, DynState, PendingEffect, StepOutcome,
};
use lightcone_spec::{HoldPeriod, LinkSettings};
use lightcone_trace::frame::{Band, Status};
use lightcone_trace::{
    Action, ActionTime, Detail, DropReason, LAYER_LINK, Message, MessageId, NONE, NodeId,
    PlannedAction, Record, RecordId, RecordKind, TimerId, Workload,
};
use pending_jobs::{PendingJobs, StepInProgress};
use queue::{Event, EventKind, EventQueue};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// Maximum number of records in a run, so that all ids fit easily into 32 bits.
pub const RECORDS_MAX: u32 = 100_000_000;

/// A `limit_us` that lets the simulation continue to the next record, however late it is.
pub(crate) const NO_TIME_LIMIT: u64 = u64::MAX;

/// Whether a program's record of this kind is only drawn or printed.
pub(crate) fn is_annotation(kind: RecordKind) -> bool {
    matches!(kind, RecordKind::State | RecordKind::Local)
}

/// What a [`Flight`] carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FlightKind {
    /// A protocol's message on a plain link.
    Message,
    /// A protocol's message in a link-layer frame.
    Data,
    /// An acknowledgement of everything up to a frame.
    Ack(u32),
}

/// A message, or a copy of one, in transit.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Flight {
    /// The sequence number of the queue event that ends this flight; 0 if the slot is free.
    event_seq: u64,
    pub(crate) message: MessageId,
    pub(crate) copy: u16,
    pub(crate) lost: bool,
    pub(crate) sent_us: u64,
    pub(crate) end_us: u64,
    pub(crate) arrive_us: u64,
    pub(crate) kind: FlightKind,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    /// The `send` or `link` record that sent it.
    pub(crate) origin: RecordId,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct TimerSlot {
    pub(crate) timer: TimerId,
    event_seq: u64,
    pub(crate) armed_us: u64,
    pub(crate) due_us: u64,
    is_armed: bool,
    draw_count: u32,
}

/// An input for a process.
#[derive(Clone, Debug)]
enum ProcessInput {
    Message {
        message: MessageId,
        copy: u16,
    },
    /// A link-layer frame that carries a message.
    Frame {
        message: MessageId,
        origin: RecordId,
    },
    /// A link-layer acknowledgement.
    Ack {
        peer: NodeId,
        n: u32,
        origin: RecordId,
    },
    /// The link layer's retransmission timer expired.
    Resend {
        to: NodeId,
    },
    /// `event_seq` detects whether the timer was restarted since it expired.
    Timeout {
        timer: TimerId,
        event_seq: u64,
        forced: bool,
    },
    Request {
        action: Arc<Action>,
        request: DynRequest,
    },
    /// A notification for the crash detector, with the crash's record if it has just happened.
    Crash(CrashNotice, RecordId),
}

/// A unit of pending work at the current instant.
#[derive(Clone, Debug)]
enum Job {
    /// Performs the action with this index in [`ActionPlan::actions`].
    Action(u32),
    Input(NodeId, ProcessInput),
    Step(StepInProgress),
    /// `to` acknowledges the frames it has received from `from`.
    Acknowledge {
        from: NodeId,
        to: NodeId,
    },
}

impl Job {
    fn as_input(&self) -> Option<&ProcessInput> {
        if let Job::Input(_, input) = self {
            Some(input)
        } else {
            None
        }
    }
}

/// The simulator's state for a process. The protocol's state is in the [`DynState`].
#[derive(Clone, Debug)]
pub(crate) struct Process {
    pub(crate) status: Status,
    boot_count: u32,
    pub(crate) timers: Vec<TimerSlot>,
    /// Inputs that arrived during a pause.
    inbox: VecDeque<ProcessInput>,
    /// Jobs interrupted by a pause.
    pending: VecDeque<Job>,
    /// Its current stamp row in the trace.
    stamp: u32,
    pub(crate) lamport: u32,
    /// Its band after its last record.
    pub(crate) band: Option<Band>,
}

impl Process {
    pub(crate) fn waiting_input_count(&self) -> u32 {
        let pending = self.pending.iter().filter_map(Job::as_input);
        (self.inbox.len() + pending.count()) as u32
    }

    pub(crate) fn armed_timers(&self) -> impl Iterator<Item = &TimerSlot> {
        self.timers.iter().filter(|t| t.is_armed)
    }
}

/// An action that takes place at a fixed time.
#[derive(Clone, Copy, Debug)]
struct TimedAction {
    at_us: u64,
    /// Index into [`ActionPlan::actions`].
    index: u32,
}

/// The first violation of a rule.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ViolatedRule {
    pub(crate) rule: &'static str,
    pub(crate) record: RecordId,
}

/// The actions of a run, indexed by time or by anchor record.
#[derive(Clone, Debug, Default)]
pub(crate) struct ActionPlan {
    /// Dropping an action from `timed` or `anchored` leaves it here, so that indices stay valid.
    actions: Vec<Arc<Action>>,
    /// In execution order.
    timed: Vec<TimedAction>,
    /// For each record, the actions that directly follow it, as indices into `actions`.
    anchored: BTreeMap<RecordId, Vec<u32>>,
    pub(crate) hold_changes: Vec<HoldChange>,
}

impl ActionPlan {
    pub(crate) fn new(actions: &[PlannedAction]) -> ActionPlan {
        let mut plan = ActionPlan::default();
        for planned in actions {
            plan.push(planned);
        }
        plan
    }

    pub(crate) fn with_holding(self, periods: &[HoldPeriod]) -> ActionPlan {
        ActionPlan {
            hold_changes: HoldChange::all_of(periods),
            ..self
        }
    }

    /// Adds an action after any others with the same time, and returns its index.
    pub(crate) fn push(&mut self, planned: &PlannedAction) -> u32 {
        let index = self.push_unscheduled(planned.act.clone());
        match planned.when {
            ActionTime::At(us) => {
                let place = self.timed.partition_point(|timed| timed.at_us <= us);
                self.timed.insert(place, TimedAction { at_us: us, index });
            }
            ActionTime::After(id) => self.anchored.entry(id).or_default().push(index),
        }
        index
    }

    /// Adds an unscheduled action. The caller performs it by the returned index.
    pub(crate) fn push_unscheduled(&mut self, action: Action) -> u32 {
        self.actions.push(Arc::new(action));
        self.actions.len() as u32 - 1
    }

    /// Removes timed actions by their indices in `timed`, which must be ascending.
    pub(crate) fn drop_timed(&mut self, indices: &[usize]) {
        for &index in indices.iter().rev() {
            self.timed.remove(index);
        }
    }

    /// Removes the actions scheduled after `at_us`.
    pub(crate) fn drop_timed_after(&mut self, at_us: u64) {
        self.timed.retain(|timed| timed.at_us <= at_us);
    }

    /// Removes the actions anchored to record `id` or later.
    pub(crate) fn drop_anchored_from(&mut self, id: RecordId) {
        self.anchored.split_off(&id);
    }
}

/// A workload, and how many of its requests were made.
#[derive(Clone, Debug)]
struct ActiveWorkload {
    workload: Workload,
    issued_count: u64,
}

/// The complete simulation state at one moment.
#[derive(Clone)]
pub(crate) struct World {
    pub(crate) now_us: u64,
    /// Number of records written so far.
    pub(crate) record_count: u32,
    pub(crate) message_count: u32,
    detail_count: u32,
    stamp_count: u32,
    /// Number of band changes so far.
    band_change_count: u32,
    /// True if something happened since the last record without producing one, such as an arrival
    /// at a paused process.
    pub(crate) unrecorded_progress: bool,
    booted_count: u16,
    pending_jobs: PendingJobs,
    queue: EventQueue,
    /// Slots for the messages in transit. [`World::in_flight`] skips the free ones.
    flights: Vec<Flight>,
    free_flight_slots: Vec<u32>,
    pub(crate) processes: Vec<Process>,
    pub(crate) protocol_state: Box<dyn DynState>,
    /// Whether the lab has checks. Cached, like `has_bands`, because every record needs it.
    pub(crate) has_checks: bool,
    pub(crate) has_bands: bool,
    /// The observer's vector clocks, one row for each process. See [`World::clock`].
    clocks: Vec<u32>,
    pub(crate) network: Network,
    /// How many of the plan's timed actions were performed, which is also the next one's index.
    pub(crate) timed_actions_done: usize,
    hold_changes_done: usize,
    /// `Some` while messages and timers are held.
    held: Option<Box<HeldEvents>>,
    workloads: Vec<ActiveWorkload>,
    pub(crate) violations: Vec<ViolatedRule>,
    seed: u64,
    /// State of the reliable link layer. Empty if the protocol uses plain links.
    channels: Vec<reliable_link::Channel>,
    pub(crate) settling: settle::SettleState,
}

/// The parts of a run that all its snapshots share.
pub(crate) struct RunShared<'a> {
    pub(crate) plan: &'a ActionPlan,
    pub(crate) store: &'a mut RecordStore,
}

/// A process's Lamport clock at the start, which follows from its initial vector clock.
pub(crate) fn initial_lamport(machine: &dyn DynProtocol, node: NodeId) -> u32 {
    let vector = machine.observed(node, vec![0; machine.names().len()]);
    // Learning of another process's events takes a receive, which comes after them.
    let bound = |(other, count): (NodeId, u32)| count + u32::from(other != node && count > 0);
    (0..).zip(vector).map(bound).max().unwrap_or(0)
}

impl World {
    /// The world before anything has happened.
    pub(crate) fn new(machine: &dyn DynProtocol, seed: u64, network: LinkSettings) -> World {
        let n = machine.names().len();
        let protocol_state = machine.interior(seed);
        let process = |node| Process {
            boot_count: 0,
            status: Status::Crashed,
            timers: Vec::new(),
            inbox: VecDeque::new(),
            pending: VecDeque::new(),
            stamp: 0,
            lamport: initial_lamport(machine, node),
            band: None,
        };
        World {
            now_us: 0,
            record_count: 0,
            message_count: 0,
            detail_count: 0,
            stamp_count: 0,
            band_change_count: 0,
            unrecorded_progress: false,
            booted_count: 0,
            pending_jobs: PendingJobs::default(),
            queue: EventQueue::default(),
            flights: Vec::new(),
            free_flight_slots: Vec::new(),
            processes: (0..n as NodeId).map(process).collect(),
            has_checks: protocol_state.is_watched(),
            has_bands: machine.has_bands(),
            protocol_state,
            clocks: vec![0; n * n],
            network: Network::new(n, network),
            timed_actions_done: 0,
            hold_changes_done: 0,
            held: None,
            workloads: Vec::new(),
            violations: Vec::new(),
            seed,
            channels: if machine.reliable_links() {
                vec![reliable_link::Channel::default(); n * n]
            } else {
                Vec::new()
            },
            settling: settle::SettleState::default(),
        }
    }

    /// The observer's vector clock for a process.
    pub(crate) fn clock(&self, index: usize) -> &[u32] {
        let n = self.processes.len();
        &self.clocks[index * n..(index + 1) * n]
    }

    /// Whether jobs are pending at the current instant.
    pub(crate) fn is_mid_step(&self) -> bool {
        !self.pending_jobs.is_empty()
    }

    /// Whether a message, a timer, a retransmission or an action is still to come.
    pub(crate) fn has_pending_events(&self, plan: &ActionPlan) -> bool {
        let has_actions = self.timed_actions_done < plan.timed.len();
        let holds_for_ever =
            self.held.is_some() && self.hold_changes_done == plan.hold_changes.len();
        if holds_for_ever {
            return has_actions || self.in_flight().any(|flight| self.is_released(flight));
        }

        // A paused process's timer does nothing until an action resumes it.
        let has_timers = self
            .processes
            .iter()
            .any(|process| process.status == Status::Up && process.armed_timers().next().is_some());
        let has_requests = self
            .workloads
            .iter()
            .any(|active| active.issued_count < active.workload.count);
        has_actions
            || has_timers
            || has_requests
            || self
                .in_flight()
                .any(|flight| flight.kind == FlightKind::Message)
            || self.has_undelivered_frames()
    }

    /// Empties a plan that has been carried out. Earlier states cannot be replayed afterwards.
    pub(crate) fn clear_finished_plan(&mut self, plan: &mut ActionPlan) {
        let has_anchored_actions = plan.anchored.range(self.record_count..).next().is_some();
        let is_finished = self.timed_actions_done == plan.timed.len()
            && self.hold_changes_done == plan.hold_changes.len()
            && !has_anchored_actions
            && !self.is_mid_step();
        if is_finished {
            *plan = ActionPlan::default();
            self.timed_actions_done = 0;
            self.hold_changes_done = 0;
        }
    }

    /// Whether there is no partition or pause, and no action or request is still to come.
    pub(crate) fn is_undisturbed(&self, plan: &ActionPlan) -> bool {
        plan.actions.is_empty()
            && self.network.groups().is_none()
            && self
                .processes
                .iter()
                .all(|process| process.status != Status::Paused)
            && self
                .workloads
                .iter()
                .all(|active| active.issued_count >= active.workload.count)
    }

    pub(crate) fn is_down(&self, node: NodeId) -> bool {
        self.processes[usize::from(node)].status == Status::Crashed
    }

    /// Messages in transit.
    pub(crate) fn in_flight(&self) -> impl Iterator<Item = &Flight> {
        self.flights.iter().filter(|f| f.event_seq != 0)
    }

    /// The most messages that have been in transit at once. A copy of the world has room for all.
    pub(crate) fn flight_slot_count(&self) -> u32 {
        self.flights.len() as u32
    }

    /// Runs until at least one record is written. Returns false if there is none up to `limit_us`.
    pub(crate) fn advance(&mut self, shared: &mut RunShared<'_>, limit_us: u64) -> bool {
        let before = self.record_count;
        if before >= RECORDS_MAX {
            return false;
        }

        // Much work leaves no record, such as arming a timer or skipping a cancelled one.
        while self.record_count == before {
            if !self.advance_once(shared, limit_us) {
                return false;
            }
            self.unrecorded_progress = true;
        }
        self.unrecorded_progress = false;

        self.run_checks(shared, before);
        true
    }

    /// Updates bands, runs checks and schedules anchored actions for the records from `before` on.
    #[inline(always)]
    fn run_checks(&mut self, shared: &mut RunShared<'_>, before: u32) {
        if self.has_bands {
            self.record_band_changes(shared, before);
        }
        if self.has_checks {
            self.check_records(shared, before);
        }
        if !shared.plan.anchored.is_empty() {
            self.schedule_anchored_actions(shared, before);
        }
    }

    /// Schedules an action directly after the last record. Returns false if that needs a replay,
    /// because there is unrecorded progress or another action is anchored to the same record.
    pub(crate) fn try_insert_action(&mut self, index: u32) -> bool {
        if self.unrecorded_progress || self.pending_jobs.starts_with_action() {
            return false;
        }
        self.pending_jobs.push_front(Job::Action(index));
        true
    }

    /// Does the most urgent piece of work. Returns false if there is none up to `limit_us`.
    ///
    /// The order of the cases decides every tie, so changing it changes the released traces.
    fn advance_once(&mut self, shared: &mut RunShared<'_>, limit_us: u64) -> bool {
        // Time cannot pass while the current instant has work left. A step applies one effect at a
        // time, so that an action such as a crash can come between two of them.
        if let Some(step) = self.pending_jobs.take_front_step() {
            self.apply_next_effect(shared, step);
            return true;
        }
        if let Some(job) = self.pending_jobs.pop_front() {
            self.run_job(shared, job);
            return true;
        }

        // All processes boot before the first action, even one at time 0.
        if usize::from(self.booted_count) < self.processes.len() {
            let node = self.booted_count;
            self.booted_count += 1;
            self.boot(shared, node, RecordKind::Boot);
            self.report_crashed_nodes(shared, node);
            return true;
        }

        // Held messages and timers must leave the queue before its next time is read.
        if self.held.is_some() {
            self.hold_new_events();
        }
        let event_us = self.queue.next_us();
        let action = shared.plan.timed.get(self.timed_actions_done).copied();

        // Only the time of the next event shows whether a settling run has become quiet.
        if self.settling.is_in_progress()
            && self.check_liveness_if_settled(shared, event_us, limit_us)
        {
            return true;
        }

        // Time moves to whatever is due first. At equal times, events come first, then a change of
        // holding, and then actions. So an action sees all that the network did at its time.
        let next_action_us = action.map_or(limit_us, |action| action.at_us.min(limit_us));
        if let Some(&change) = shared.plan.hold_changes.get(self.hold_changes_done)
            && change.at_us <= next_action_us
            && event_us.is_none_or(|at_us| change.at_us < at_us)
        {
            self.apply_hold_change(change);
            return true;
        }
        if event_us.is_some_and(|at_us| at_us <= next_action_us) {
            let event = self
                .queue
                .pop()
                .expect("the queue has the event whose time it just gave");
            self.handle_event(shared, event);
            return true;
        }
        if let Some(TimedAction { at_us, index }) = action
            && at_us <= limit_us
        {
            self.timed_actions_done += 1;
            self.now_us = self.now_us.max(at_us);
            self.run_job(shared, Job::Action(index));
            return true;
        }
        false
    }

    fn run_job(&mut self, shared: &mut RunShared<'_>, job: Job) {
        match job {
            Job::Action(index) => {
                let action = Arc::clone(&shared.plan.actions[index as usize]);
                self.apply_action(shared, &action);
            }
            Job::Input(node, input) => self.handle_input(shared, node, input),
            Job::Step(step) => self.apply_next_effect(shared, step),
            Job::Acknowledge { from, to } => self.send_ack(shared, from, to),
        }
    }

    /// A heap cannot remove an entry, so a cancelled or rescheduled event stays in the queue. Its
    /// sequence number then differs from its slot's, and it is skipped without moving the time.
    #[inline]
    fn handle_event(&mut self, shared: &mut RunShared<'_>, event: Event) {
        match event.kind {
            EventKind::Flight(slot) => {
                let flight = self.flights[slot as usize];
                if flight.event_seq == event.seq {
                    self.now_us = event.at_us;
                    self.end_activity(shared, flight.sent_us, false);
                    self.finish_flight(shared, slot, flight);
                }
            }
            EventKind::Timer(node, slot) => {
                let process = &self.processes[usize::from(node)];
                let TimerSlot {
                    timer,
                    event_seq,
                    is_armed,
                    armed_us,
                    ..
                } = process.timers[usize::from(slot)];
                if is_armed && event_seq == event.seq {
                    self.now_us = event.at_us;
                    self.end_activity(shared, armed_us, true);
                    let input = ProcessInput::Timeout {
                        timer,
                        event_seq,
                        forced: false,
                    };
                    self.handle_or_queue_input(shared, node, input);
                }
            }
            EventKind::Workload(index) => {
                self.now_us = event.at_us;
                self.issue_workload_request(shared, index as usize);
            }
            EventKind::Resend(index) => {
                self.handle_resend_timeout(shared, index, event.seq, event.at_us)
            }
        }
    }

    #[inline]
    fn finish_flight(&mut self, shared: &mut RunShared<'_>, slot: u32, flight: Flight) {
        self.flights[slot as usize].event_seq = 0;
        self.free_flight_slots.push(slot);

        // Random loss was drawn at the send. Partitions and crashes count at the arrival, so they
        // also catch messages that were already in transit.
        let reason = if flight.lost {
            Some(DropReason::Loss)
        } else if !self
            .network
            .is_reachable(usize::from(flight.from), usize::from(flight.to))
        {
            Some(DropReason::Partition)
        } else if self.is_down(flight.to) {
            Some(DropReason::Crashed)
        } else {
            None
        };
        if let Some(reason) = reason {
            return self.record_loss(shared, &flight, reason);
        }

        let Flight {
            message,
            copy,
            origin,
            ..
        } = flight;
        let input = match flight.kind {
            FlightKind::Message => ProcessInput::Message { message, copy },
            FlightKind::Data => ProcessInput::Frame { message, origin },
            FlightKind::Ack(n) => ProcessInput::Ack {
                peer: flight.from,
                n,
                origin,
            },
        };
        self.handle_or_queue_input(shared, flight.to, input);
    }

    fn record_loss(&mut self, shared: &mut RunShared<'_>, flight: &Flight, reason: DropReason) {
        let layer = match flight.kind {
            FlightKind::Message => 0,
            FlightKind::Data | FlightKind::Ack(_) => LAYER_LINK,
        };
        let record = Record {
            cause: flight.origin,
            message: flight.message,
            count: flight.copy,
            code: reason as u8 | layer,
            ..self.blank_record(RecordKind::Drop)
        };
        self.write_record(shared, record);
    }

    /// Passes an input to a process, or queues it if the process is paused.
    #[inline]
    fn handle_or_queue_input(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        input: ProcessInput,
    ) {
        match self.processes[usize::from(node)].status {
            Status::Up => self.handle_input(shared, node, input),
            Status::Paused => self.processes[usize::from(node)].inbox.push_back(input),
            Status::Crashed => unreachable!("a crashed process receives no input"),
        }
    }

    fn handle_input(&mut self, shared: &mut RunShared<'_>, node: NodeId, input: ProcessInput) {
        match input {
            ProcessInput::Message { message, copy } => {
                self.handle_message(shared, node, message, copy)
            }
            ProcessInput::Frame { message, origin } => self.handle_frame(shared, message, origin),
            ProcessInput::Ack { peer, n, origin } => self.handle_ack(shared, node, peer, n, origin),
            ProcessInput::Resend { to } => self.resend(shared, node, to),
            ProcessInput::Timeout {
                timer,
                event_seq,
                forced,
            } => self.handle_timeout(shared, node, timer, event_seq, forced),
            ProcessInput::Request { action, request } => {
                self.handle_request(shared, node, action, &request)
            }
            ProcessInput::Crash(crash, cause) => {
                let StepOutcome { note, left } =
                    self.step_protocol(shared, node, DynInput::Crash(crash));
                let detail = self.store_note(shared, note);
                let record = Record {
                    node,
                    cause,
                    detail,
                    ..self.blank_record(RecordKind::Local)
                };
                self.begin_step(shared, record, left);
            }
        }
    }

    #[inline]
    fn handle_message(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        message: MessageId,
        copy: u16,
    ) {
        let Message { from, send, .. } = *shared.store.trace.message(message);
        let StepOutcome { note, left } =
            self.step_protocol(shared, node, DynInput::Message { from, message });
        self.merge_clocks(shared, usize::from(node), send);
        let detail = self.store_note(shared, note);
        let record = Record {
            node,
            cause: send,
            message,
            count: copy,
            detail,
            ..self.blank_record(RecordKind::Receive)
        };
        self.begin_step(shared, record, left);
    }

    fn handle_timeout(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        timer: TimerId,
        event_seq: u64,
        forced: bool,
    ) {
        if !forced {
            let armed = self.processes[usize::from(node)]
                .timers
                .iter_mut()
                .find(|t| t.timer == timer);
            let armed = armed.expect("a timer that expires was armed");
            if !armed.is_armed || armed.event_seq != event_seq {
                // The timer expired during a pause, and an earlier queued input has cancelled or
                // restarted it.
                return;
            }
            armed.is_armed = false;
        }

        if self.settling.is_in_progress() && shared.store.machine.is_progress(timer) {
            self.settling.mark_progress(self.now_us);
        }
        let StepOutcome { note, left } = self.step_protocol(shared, node, DynInput::Timeout(timer));
        let detail = self.store_detail(shared, Detail::Timer(timer, note));
        let record = Record {
            node,
            detail,
            code: u8::from(forced),
            ..self.blank_record(RecordKind::Timeout)
        };
        self.begin_step(shared, record, left);
    }

    fn handle_request(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        action: Arc<Action>,
        request: &DynRequest,
    ) {
        // The request is the next record, and the protocol needs its id to reply.
        let input = DynInput::Request {
            id: self.record_count,
            request,
        };
        let StepOutcome { note, left } = self.step_protocol(shared, node, input);
        let detail = self.store_detail(shared, Detail::Request(action, note));
        let record = Record {
            node,
            detail,
            ..self.blank_record(RecordKind::Request)
        };
        self.begin_step(shared, record, left);
    }

    #[inline]
    fn step_protocol(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        input: DynInput<'_>,
    ) -> StepOutcome {
        let machine = &mut shared.store.machine;
        let outcome = machine.step(&mut *self.protocol_state, node, self.now_us, input);
        if self.settling.is_in_progress()
            && outcome.note != NONE
            && machine.note_facts(outcome.note).is_progress
        {
            self.settling.mark_progress(self.now_us);
        }
        outcome
    }

    /// Writes a step's first record and puts its effects at the front of the pending jobs.
    #[inline(always)]
    fn begin_step(&mut self, shared: &mut RunShared<'_>, record: Record, left: PendingEffect) {
        let cause = self.write_record(shared, record);
        if left != PendingEffect::Nothing {
            self.pending_jobs.push_front_step(StepInProgress {
                node: record.node,
                cause,
            });
        }
    }

    fn boot(&mut self, shared: &mut RunShared<'_>, node: NodeId, kind: RecordKind) {
        let process = &mut self.processes[usize::from(node)];
        process.status = Status::Up;
        process.boot_count += 1;
        let StepOutcome { note, left } =
            shared
                .store
                .machine
                .boot(&mut *self.protocol_state, node, self.now_us);

        // All processes share the first stamp, which is all zeros, until they receive something.
        if self.stamp_count == 0 {
            self.push_stamp(shared, 0);
        }
        let detail = self.store_note(shared, note);
        let record = Record {
            node,
            detail,
            ..self.blank_record(kind)
        };
        self.begin_step(shared, record, left);
    }

    /// Puts the actions anchored to records from `before` on at the front of the pending jobs.
    fn schedule_anchored_actions(&mut self, shared: &RunShared<'_>, before: u32) {
        let due_actions = shared
            .plan
            .anchored
            .range(before..self.record_count)
            .flat_map(|(_, actions)| actions);
        // Pushing to the front reverses them again.
        for index in due_actions.rev() {
            self.pending_jobs.push_front(Job::Action(*index));
        }
    }
}
