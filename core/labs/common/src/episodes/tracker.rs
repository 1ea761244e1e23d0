//! Follows items through losses, hold-backs and releases, and sorts their records into episodes.

use super::{
    Blocker, CATCH_UP, Fact, FactKind, ItemIndex, LOCAL_EVENT, MESSAGE, MULTICAST, NodeSet, Route,
    TrackedItem,
};
use crate::held_back::ItemId;
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap};
use lightcone_protocol::{CheckContext, Protocol};
use lightcone_trace::frame::Status;
use lightcone_trace::{
    Action, DropReason, MessageChange, MessageId, MessageSelector, NodeId, Record, RecordId,
    RecordKind, RequestAction, Trace, drop_reason,
};
use std::collections::{BTreeMap, BTreeSet};

/// Acknowledgements grow with the square of a group's size. In a larger group, a control message
/// joins an episode, and so the overview, only if it is lost or decides a delivery.
const FULLY_DRAWN_GROUP_MAX: usize = 3;

#[derive(Clone, Copy, Debug, Default)]
struct MessageState {
    item: Option<ItemIndex>,
    is_control: bool,
    is_lost: bool,
    is_resent: bool,
    is_out_of_order: bool,
    is_received: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ProcessState {
    pub(super) held: BTreeSet<ItemIndex>,
    pub(super) deliveries: Vec<(ItemIndex, RecordId)>,
    /// The number of items that are meant for it and have not arrived.
    lacking: usize,
    /// Those of them that a partition or a blocked link has stopped.
    blocked: BTreeSet<ItemIndex>,
    /// Its latest restart or resumption, with the time.
    recovery: Option<(EpisodeId, u64)>,
    /// The sender and the time of the latest message that came late.
    late_arrival: Option<(NodeId, u64)>,
}

/// The items of a run, and the facts of its episodes.
#[derive(Clone, Debug, Default)]
pub struct ItemTracker {
    pub(super) group: NodeSet,
    pub(super) processes: Vec<ProcessState>,
    /// The processes that lack an item at the time of a repair.
    pub(super) lagging: BTreeMap<EpisodeId, NodeSet>,
    /// Those of them that lack an item because of a partition.
    pub(super) cut_off: BTreeMap<EpisodeId, NodeSet>,
    /// The records of the actions that duplicate a message.
    pub(super) duplications: BTreeSet<RecordId>,
    /// The new arrival times of rescheduled messages.
    rescheduled_us: BTreeMap<MessageId, u64>,
    items: Vec<TrackedItem>,
    indices: BTreeMap<ItemId, ItemIndex>,
    messages: Vec<MessageState>,
    /// Each fact links to the previous one of its episode, which saves an allocation for each
    /// episode.
    facts: Vec<(Fact, Option<u32>)>,
    last_facts: EpisodeMap<u32>,
    latest_fault: Option<EpisodeId>,
}

impl ItemTracker {
    /// The first `group_size` of the processes receive items.
    pub fn new(processes: usize, group_size: usize) -> ItemTracker {
        let group = (0..group_size as NodeId).collect();
        ItemTracker {
            group,
            processes: vec![ProcessState::default(); processes],
            ..ItemTracker::default()
        }
    }

    pub fn group(&self) -> NodeSet {
        self.group
    }

    pub fn items(&self) -> &[TrackedItem] {
        &self.items
    }

    pub fn item(&self, item: ItemIndex) -> &TrackedItem {
        &self.items[item as usize]
    }

    pub fn find(&self, id: ItemId) -> Option<ItemIndex> {
        self.indices.get(&id).copied()
    }

    /// The item that a message carries or is about.
    pub fn item_of(&self, message: MessageId) -> Option<ItemIndex> {
        self.messages.get(message as usize)?.item
    }

    /// Whether a process has had an item before a record.
    pub fn has_arrived(&self, item: ItemIndex, node: NodeId, before: RecordId) -> bool {
        self.facts_backwards(self.item(item).episode).any(|fact| {
            let is_arrival = matches!(fact.kind, FactKind::Created | FactKind::Received(_));
            is_arrival && fact.item == item && fact.node == node && fact.record < before
        })
    }

    pub fn is_lost(&self, message: MessageId) -> bool {
        self.messages
            .get(message as usize)
            .is_some_and(|state| state.is_lost && !state.is_received)
    }

    pub fn held(&self, node: NodeId) -> &BTreeSet<ItemIndex> {
        &self.processes[usize::from(node)].held
    }

    pub fn deliveries(&self, node: NodeId) -> &[(ItemIndex, RecordId)] {
        &self.processes[usize::from(node)].deliveries
    }

    pub(super) fn facts_backwards(&self, episode: EpisodeId) -> impl Iterator<Item = Fact> {
        let at = |index: Option<u32>| Some(self.facts[index? as usize]);
        std::iter::successors(
            at(self.last_facts.get(episode).copied()),
            move |(_, previous)| at(*previous),
        )
        .map(|(fact, _)| fact)
    }

    pub fn facts(&self, episode: EpisodeId) -> Vec<Fact> {
        let mut facts: Vec<Fact> = self.facts_backwards(episode).collect();
        facts.reverse();
        facts
    }

    /// The restart or resumption of a record's process, if it is at the same instant.
    pub fn recovery_at(&self, record: &Record) -> Option<EpisodeId> {
        let (action, at_us) = self.processes.get(usize::from(record.node))?.recovery?;
        (at_us == record.at_us).then_some(action)
    }

    fn add_fact(&mut self, kind: FactKind, item: ItemIndex, node: NodeId, record: RecordId) {
        let episode = self.item(item).episode;
        let fact = Fact {
            kind,
            item,
            node,
            record,
        };
        self.facts
            .push((fact, self.last_facts.get(episode).copied()));
        self.last_facts.insert(episode, self.facts.len() as u32 - 1);
    }

    /// Moves a record into an item's episode, and features it.
    fn feature(&self, item: ItemIndex, id: RecordId, log: &mut EpisodeLog) {
        log.assign(id, Some(self.item(item).episode));
        log.feature(id);
    }

    /// Makes an item's episode last until the current record, which may be told but not drawn.
    fn extend_episode(&self, item: ItemIndex, id: RecordId, log: &mut EpisodeLog) {
        log.episode_mut(self.item(item).episode).end = id;
    }

    /// Begins a request's episode. The first thing that a resumed process does is told with the
    /// resumption.
    pub fn begin_request(
        &self,
        kind: &'static EpisodeKind,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> EpisodeId {
        let episode = log.begin(kind, id);
        log.episode_mut(episode).joined_to = self
            .recovery_at(record)
            .filter(|action| action + 1 == episode);
        episode
    }

    /// Begins an episode that ends a wait. It is told with the current action, unless that is a new
    /// fault.
    pub fn begin_sequel(
        &self,
        kind: &'static EpisodeKind,
        id: RecordId,
        log: &mut EpisodeLog,
    ) -> EpisodeId {
        let episode = log.begin(kind, id);
        log.episode_mut(episode).joined_to = log
            .current_action()
            .filter(|action| Some(*action) != self.latest_fault);
        episode
    }

    /// The kind of a request in a group of peers.
    pub fn kind_of(request: Option<&RequestAction>) -> &'static EpisodeKind {
        match request.map(|request| request.operation.name) {
            Some("multicast") => &MULTICAST,
            Some("send") => &MESSAGE,
            _ => &LOCAL_EVENT,
        }
    }

    /// Follows faults, and the messages of known items. Call it for each record, before the other
    /// methods.
    pub fn observe<P: Protocol>(
        &mut self,
        cx: &CheckContext<'_, P>,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) {
        let trace = cx.history.trace;
        if record.kind != RecordKind::Act {
            return self.observe_event(trace, id, record, log);
        }
        match cx.history.action(record) {
            Some(&Action::Message {
                which,
                surgery: MessageChange::DeliverIn(us),
            }) => {
                self.reschedule(trace, which, record.at_us + us);
            }
            Some(Action::Message {
                surgery: MessageChange::Duplicate,
                ..
            }) => {
                self.duplications.insert(id);
            }
            _ => {}
        }
    }

    fn reschedule(&mut self, trace: &Trace, selector: MessageSelector, due_us: u64) -> Option<()> {
        let message = match selector {
            MessageSelector::Id(id) | MessageSelector::Copy(id, _) => id,
            MessageSelector::OnLink { from, to, n } => (0..self.messages.len() as MessageId)
                .rfind(|&id| {
                    let message = trace.message(id);
                    (message.from, message.to, message.n) == (from, to, n)
                })?,
        };
        self.rescheduled_us.insert(message, due_us);
        Some(())
    }

    fn observe_event(
        &mut self,
        trace: &Trace,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) {
        if matches!(
            record.kind,
            RecordKind::Crash | RecordKind::Pause | RecordKind::Partition
        ) {
            self.latest_fault = log.owner(id);
        }
        match record.kind {
            RecordKind::Receive => self.observe_receive(trace, id, record, log),
            RecordKind::Drop => self.observe_loss(trace, id, record, log),
            RecordKind::Link if record.cause_id().is_some() => {
                self.observe_frame(trace, id, record, log)
            }
            RecordKind::Local => log.feature(id),
            RecordKind::Crash | RecordKind::Restart | RecordKind::Resume | RecordKind::Heal => {
                let Some(action) = log.owner(id) else { return };
                let lagging = self.group.iter().filter(|&node| {
                    let process = &self.processes[usize::from(node)];
                    let awaits_acknowledgements = node == record.node
                        && !process.held.is_empty()
                        && self.awaits_control_message(trace, node);
                    process.lacking > 0 || awaits_acknowledgements
                });
                self.lagging.insert(action, lagging.collect());
                let is_cut_off =
                    |&node: &NodeId| !self.processes[usize::from(node)].blocked.is_empty();
                let cut_off = self.group.iter().filter(is_cut_off).collect();
                self.cut_off.insert(action, cut_off);

                let Some(process) = self.processes.get_mut(usize::from(record.node)) else {
                    return;
                };
                process.recovery =
                    (record.kind != RecordKind::Crash).then_some((action, record.at_us));
            }
            _ => {}
        }
    }

    /// Whether a message about an item has been sent to a process, and has not reached it.
    fn awaits_control_message(&self, trace: &Trace, node: NodeId) -> bool {
        (0..).zip(&self.messages).any(|(id, state)| {
            state.is_control && !state.is_received && trace.message(id).to == node
        })
    }

    /// A `link` record whose cause is a send is a retransmission, or else a frame that is not next
    /// on its link.
    fn observe_frame(
        &mut self,
        trace: &Trace,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) {
        let send = trace.record(record.cause);
        if send.kind != RecordKind::Send {
            return;
        }
        for message in send.sent_messages() {
            let Some(state) = self.messages.get_mut(message as usize) else {
                return;
            };
            if record.node == send.node {
                state.is_resent |= state.is_lost;
            } else if record.node == trace.message(message).to && !state.is_received {
                let is_repeated = std::mem::replace(&mut state.is_out_of_order, true);
                if let Some(item) = state.item
                    && !state.is_control
                    && !is_repeated
                {
                    self.add_fact(FactKind::OutOfOrder, item, record.node, id);
                    self.extend_episode(item, id, log);
                }
            }
        }
    }

    fn observe_loss(&mut self, trace: &Trace, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        let Some(state) = self.messages.get_mut(record.message as usize) else {
            return;
        };
        let Some(item) = state.item else {
            return;
        };
        // If only a retransmission is lost, the original is still on its way, or waits at a paused
        // process.
        let cause = record.cause_id().map(|cause| trace.record(cause).kind);
        if state.is_received || (!state.is_lost && cause == Some(RecordKind::Link)) {
            return;
        }
        let message = trace.message(record.message);
        let is_lacking = !self.items[item as usize].received.contains(message.to);
        if is_lacking && !state.is_control && drop_reason(record) == DropReason::Partition {
            self.processes[usize::from(message.to)].blocked.insert(item);
        }
        if state.is_lost {
            return;
        }
        state.is_lost = true;
        // The message has reached its receiver's link layer. Only a retransmission is lost.
        if state.is_out_of_order {
            return;
        }
        let kind = if state.is_control {
            FactKind::ControlLost
        } else {
            FactKind::Lost
        };
        self.add_fact(kind, item, message.to, id);
        if drop_reason(record) != DropReason::Act {
            self.feature(item, id, log);
        }
    }

    fn observe_receive(
        &mut self,
        trace: &Trace,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) {
        let Some(item) = self.item_of(record.message) else {
            return;
        };
        let state = self.messages[record.message as usize];
        self.messages[record.message as usize].is_received = true;
        let arrival = Some((trace.message(record.message).from, record.at_us));
        let is_recovering = self.recovery_at(record).is_some();
        let is_awaited = self
            .item(item)
            .awaited_by
            .without(self.item(item).received)
            .contains(record.node);
        let late_arrival = &mut self.processes[usize::from(record.node)].late_arrival;
        let was_buffered = state.is_out_of_order && *late_arrival == arrival;
        let route = if state.is_resent && !was_buffered {
            Route::Resent
        } else if is_recovering || was_buffered {
            Route::Waited
        } else if is_awaited || self.rescheduled_us.contains_key(&record.message) {
            Route::Late
        } else {
            Route::Direct
        };
        if route != Route::Direct {
            *late_arrival = arrival;
        }
        if !state.is_control {
            return self.receive(item, route, id, record, log);
        }
        if route != Route::Direct {
            self.add_fact(FactKind::ControlReceived(route), item, record.node, id);
        }
        if route != Route::Direct || !self.item(item).delivered.contains(record.node) {
            self.extend_episode(item, id, log);
        }
    }

    /// Adds an item to the episode of the record that creates it. With an `item_id`, it can be
    /// [found](Self::find).
    pub fn create(
        &mut self,
        item_id: Option<ItemId>,
        recipients: NodeSet,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> ItemIndex {
        let item = self.items.len() as ItemIndex;
        let episode = log
            .owner(id)
            .unwrap_or_else(|| self.begin_sequel(&CATCH_UP, id, log));
        self.items.push(TrackedItem {
            record: id,
            recipients,
            received: NodeSet::default(),
            delivered: NodeSet::default(),
            send: None,
            episode,
            awaited_by: NodeSet::default(),
            paused: NodeSet::default(),
        });
        self.indices.extend(item_id.map(|item_id| (item_id, item)));
        recipients
            .iter()
            .for_each(|node| self.processes[usize::from(node)].lacking += 1);
        self.add_fact(FactKind::Created, item, record.node, id);
        if record.kind == RecordKind::Send {
            self.send(item, id, record, log);
        }
        item
    }

    /// Adds an item for the whole group, which its origin has from the start.
    pub fn create_for_group(
        &mut self,
        item_id: ItemId,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> ItemIndex {
        let item = self.create(Some(item_id), self.group, id, record, log);
        self.mark_received(item, record.node);
        item
    }

    /// The receivers of a `send` record.
    pub fn receivers(trace: &Trace, send: &Record) -> NodeSet {
        send.sent_messages()
            .map(|message| trace.message(message).to)
            .collect()
    }

    /// Notes that a record's messages carry an item.
    pub fn send(&mut self, item: ItemIndex, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        let tracked = &mut self.items[item as usize];
        let faults = log.faults();
        let is_paused = |&node: &NodeId| faults.status(node) == Status::Paused;
        tracked.paused = tracked.recipients.iter().filter(is_paused).collect();
        tracked.send = Some(id);
        self.add_messages(
            record,
            MessageState {
                item: Some(item),
                ..MessageState::default()
            },
        );
        self.feature(item, id, log);
    }

    /// Notes that a record's messages are about an item.
    pub fn send_control(
        &mut self,
        item: ItemIndex,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) {
        self.add_messages(
            record,
            MessageState {
                item: Some(item),
                is_control: true,
                ..MessageState::default()
            },
        );
        let is_drawn = self.group.len() <= FULLY_DRAWN_GROUP_MAX;
        log.assign(id, is_drawn.then_some(self.item(item).episode));
    }

    fn add_messages(&mut self, send: &Record, state: MessageState) {
        self.messages
            .resize(send.message as usize, MessageState::default());
        self.messages.extend(send.sent_messages().map(|_| state));
    }

    fn mark_received(&mut self, item: ItemIndex, node: NodeId) -> bool {
        let is_new = self.items[item as usize].received.insert(node);
        let process = &mut self.processes[usize::from(node)];
        process.lacking -= usize::from(is_new);
        process.blocked.remove(&item);
        is_new
    }

    /// Notes an item's arrival. [`Self::observe`] does this for the item's own messages.
    pub fn receive(
        &mut self,
        item: ItemIndex,
        route: Route,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) {
        let kind = if self.mark_received(item, record.node) {
            FactKind::Received(route)
        } else {
            FactKind::Duplicate
        };
        self.add_fact(kind, item, record.node, id);
        self.feature(item, id, log);
    }

    /// Notes what an item waits for, if the process has it and has not delivered it.
    pub fn hold(&mut self, item: ItemIndex, blocker: Blocker, id: RecordId, node: NodeId) {
        let tracked = self.item(item);
        if tracked.received.without(tracked.delivered).contains(node) {
            self.processes[usize::from(node)].held.insert(item);
            self.add_fact(FactKind::Held(blocker), item, node, id);
            if let Blocker::Dependencies { first, last, .. } = blocker {
                for dependency in [self.find(first), self.find(last)].into_iter().flatten() {
                    self.items[dependency as usize].awaited_by.insert(node);
                }
            }
        }
    }

    /// Forgets what a process holds back, since it has lost its memory. Returns those items.
    pub fn discard_held(&mut self, node: NodeId) -> BTreeSet<ItemIndex> {
        let process = &mut self.processes[usize::from(node)];
        process.lacking += process.held.len();
        for &item in &process.held {
            let received = &mut self.items[item as usize].received;
            *received = received.without(NodeSet::of(node));
        }
        std::mem::take(&mut process.held)
    }

    pub fn deliver(
        &mut self,
        item: ItemIndex,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) {
        let tracked = &mut self.items[item as usize];
        let episode = tracked.episode;
        let process = &mut self.processes[usize::from(record.node)];
        if process.held.remove(&item)
            && let Some(cause) = record.cause_id()
        {
            log.assign(cause, log.owner(cause).or(Some(episode)));
            log.feature(cause);
        }
        process.deliveries.push((item, id));
        let position = process.deliveries.len() as u32;
        let kind = if tracked.delivered.insert(record.node) {
            FactKind::Delivered(position)
        } else {
            FactKind::Redelivered
        };
        self.add_fact(kind, item, record.node, id);
        self.feature(item, id, log);
        log.decide(episode, id);
    }
}
