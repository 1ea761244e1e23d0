//! A cache: it serves its processor, issues bus requests and responds to snoops.

mod crash;
mod snooping;

use super::line::WriteId;
use super::note::{ChangeCause, CoherenceMiss, LineChange, LineSource, ServedAccess};
use super::setup::InitialLine;
use super::stats::{self, CacheStats, LineTransition};
use super::{
    Access, Ctx, Disk, DiskChange, Effects, Line, LineContent, Mesi, Message, Note, Request,
    SnoopResponse, Timer, Txn, Write,
};
use lightcone_base::json::{JsonObject, Payload};
use lightcone_coherence::{
    Cache, CacheAction, CacheEvent, CoherenceProtocol, DataSource, LineState, Transaction,
    lookup_transition,
};
use lightcone_protocol::Input;
use lightcone_trace::{NodeId, RecordId};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

/// A cache's volatile state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct CacheState {
    pub(crate) incarnation: u32,
    serial: u32,
    pub(crate) lines: Cache<Rc<str>, LineContent>,
    /// Accesses queued behind the current one.
    pub(crate) queue: VecDeque<(RecordId, Rc<Access>)>,
    /// The access that waits for the bus.
    pub(crate) active_access: Option<(RecordId, Rc<Access>)>,
    /// The completed fetch of a write miss whose BusWr or BusUpd is still pending.
    completed_fetch: Option<FetchResult>,
    /// The pending bus request.
    pub(crate) pending: Option<PendingRequest>,
    /// Highest transaction number seen.
    highest_txn: Txn,
    /// The last snoop response, kept for retransmission.
    last_response: Option<SentResponse>,
    /// The last transaction in which this cache gave up a dirty line without updating memory.
    dirty_handover_txn: Option<Txn>,
    /// The last transaction granted to this cache.
    last_granted_txn: Txn,
    /// The line most recently accessed or changed.
    pub(crate) last_line: Option<Line>,
    /// Lines invalidated by another cache's write whose old content is still in their slot.
    invalidated_lines: BTreeSet<Line>,
    /// Lines refetched because of false sharing, with the cache, its access and the miss.
    pub(crate) false_sharing_lines: BTreeMap<Line, Rc<(NodeId, Rc<Access>, CoherenceMiss)>>,
}

/// The result of a fetch: whether the line was shared, its supplier, and the details of a coherence
/// miss.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct FetchResult {
    shared: bool,
    supplier: Option<NodeId>,
    coherence_miss: Option<CoherenceMiss>,
}

/// A request to the bus.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct PendingRequest {
    serial: u32,
    pub(crate) transaction: Transaction,
    pub(crate) line: Line,
}

/// Starts a cache with the scenario's initial contents, or empty after a restart.
pub(crate) fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> CacheState {
    let incarnation = disk.incarnation + 1;
    out.annotate_input(None, Some(Write(DiskChange::Incarnation(incarnation))));
    let mut cache_state = CacheState {
        incarnation,
        serial: 0,
        lines: Cache::new(ctx.setup.sets, ctx.setup.ways),
        queue: VecDeque::new(),
        active_access: None,
        completed_fetch: None,
        pending: None,
        highest_txn: 0,
        last_response: None,
        dirty_handover_txn: None,
        last_granted_txn: 0,
        last_line: None,
        invalidated_lines: BTreeSet::new(),
        false_sharing_lines: BTreeMap::new(),
    };

    // Only the first boot has the scenario's contents. A crash empties the cache.
    let initial_lines = if disk.incarnation == 0 {
        ctx.setup.contents.get(usize::from(me))
    } else {
        None
    };
    for InitialLine {
        line,
        state,
        content,
    } in initial_lines.into_iter().flatten()
    {
        let slot = cache_state.lines.victim(line.set, &line.name);
        cache_state
            .lines
            .put(slot, Rc::clone(&line.name), *state, content.clone());
        cache_state.last_line = Some(line.clone());
        let change = LineChange {
            line: line.clone(),
            to: *state,
            after: content.clone(),
            ..blank_change(ChangeCause::InitialContents, LineContent::default())
        };
        out.state(Note::Changed(Box::new(change)));
    }
    cache_state
}

pub(crate) fn step(
    ctx: &Ctx,
    me: NodeId,
    cache_state: &mut CacheState,
    disk: &Disk,
    input: Input<'_, Mesi>,
    out: &mut Effects,
) {
    let mut step = CacheStep {
        ctx,
        me,
        state: cache_state,
        stats: disk.cache_stats.clone(),
        note: None,
        out,
    };

    match input {
        Input::Request {
            id,
            request: Request::Access(access),
        } => {
            step.state.queue.push_back((id, Rc::clone(access)));
            step.serve_accesses();
        }
        Input::Request {
            id,
            request: Request::Status,
        } => {
            let json = status_json(ctx, step.state).into();
            step.out.reply(id, Note::Told("its lines", json));
        }
        Input::Request {
            id,
            request: Request::Metrics,
        } => {
            let json = stats::metrics_json(step.protocol(), &step.stats).into();
            step.out.reply(id, Note::Told("its numbers", json));
        }
        Input::Message {
            message:
                Message::Snoop {
                    txn,
                    transaction,
                    line,
                },
            ..
        } => {
            step.on_snoop(*txn, *transaction, line, None);
        }
        Input::Message {
            message: Message::Update { txn, line, word },
            ..
        } => {
            step.on_snoop(*txn, Transaction::BusUpd, line, Some(word));
        }
        Input::Message {
            message:
                Message::Grant {
                    txn,
                    life: incarnation,
                    serial,
                    transaction,
                    content,
                    shared,
                    from,
                    ..
                },
            ..
        } => {
            let data = GrantData {
                content: content.clone(),
                shared: *shared,
                supplier: *from,
            };
            step.on_grant(*txn, *incarnation, *serial, *transaction, data);
        }
        Input::Timeout(Timer::Retry) => step.send_request(),
        Input::Message { message, .. } => {
            unreachable!(
                "{} is a cache, but received a message that only the bus handles: {message:?}",
                ctx.name(me)
            )
        }
        Input::Timeout(Timer::Turn) => unreachable!(
            "{} is a cache, which never arms the bus's timer",
            ctx.name(me)
        ),
    }

    // The statistics are kept on disk, so that they survive a crash.
    let CacheStep {
        stats, note, out, ..
    } = step;
    out.annotate_input(note, Some(Write(DiskChange::CacheStats(Box::new(stats)))));
}

/// The payload of a grant.
struct GrantData {
    content: Option<LineContent>,
    shared: bool,
    supplier: Option<NodeId>,
}

/// A snoop response, with the transaction and the line that it is about.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct SentResponse {
    txn: Txn,
    line: Line,
    response: SnoopResponse,
}

/// How the processor was served: see [`ServedAccess`].
struct AccessResult {
    hit: bool,
    write_recorded: bool,
    before: Option<LineContent>,
    source: Option<LineSource>,
    coherence_miss: Option<CoherenceMiss>,
}

/// A step of a cache.
struct CacheStep<'a> {
    ctx: &'a Ctx,
    me: NodeId,
    state: &'a mut CacheState,
    stats: CacheStats,
    note: Option<Note>,
    out: &'a mut Effects,
}

const TABLE_IS_COMPLETE: &str =
    "the table has a cell for whatever the processor and the cache itself do";

impl CacheStep<'_> {
    fn protocol(&self) -> CoherenceProtocol {
        self.ctx.setup.protocol()
    }

    /// Serves the processor until it has to wait.
    fn serve_accesses(&mut self) {
        while self.state.active_access.is_none() {
            let Some((request, access)) = self.state.queue.pop_front() else {
                return;
            };
            self.state.last_line = Some(access.line.clone());
            let Some(slot) = self.state.lines.find(access.line.set, &access.line.name) else {
                self.state.active_access = Some((request, access));
                return self.handle_miss();
            };

            // The line is cached, but a write may still need the bus.
            let state = self.state.lines.at(slot).state;
            let table_entry =
                lookup_transition(self.protocol(), state, access.event()).expect(TABLE_IS_COMPLETE);
            if let CacheAction::Ask(transaction) = table_entry.does {
                self.state.active_access = Some((request, Rc::clone(&access)));
                return self.request_transaction(transaction, access.line.clone());
            }

            self.state.lines.touch(slot);
            let before = self.state.lines.at(slot).value.clone();
            let write_recorded = self.apply_access(slot, &access, table_entry.to, None);
            self.stats
                .counters
                .record_access(access.value.is_some(), None);
            let outcome = AccessResult {
                hit: true,
                write_recorded,
                before: Some(before),
                source: None,
                coherence_miss: None,
            };
            self.reply_from_slot(request, &access, slot, outcome);
        }
    }

    /// Makes room for the missing line and requests it.
    fn handle_miss(&mut self) {
        let (_, access) = self
            .state
            .active_access
            .clone()
            .expect("a miss belongs to the active access");
        let miss = lookup_transition(self.protocol(), LineState::I, access.event())
            .expect(TABLE_IS_COMPLETE);
        let CacheAction::Ask(transaction) = miss.does else {
            unreachable!("a miss starts a bus transaction")
        };
        if !miss.to.is_valid() {
            // Without write allocation, no slot is needed.
            return self.request_transaction(transaction, access.line.clone());
        }

        let slot = self.state.lines.victim(access.line.set, &access.line.name);
        let way = self.state.lines.at(slot);
        if way.state.is_valid() {
            let old = Line {
                name: Rc::clone(&way.key),
                set: access.line.set,
            };
            let table_entry = lookup_transition(self.protocol(), way.state, CacheEvent::Evict)
                .expect(TABLE_IS_COMPLETE);
            if let CacheAction::Ask(write_back) = table_entry.does {
                // The grant of the write-back calls this function again, with the slot free.
                return self.request_transaction(write_back, old);
            }
            let eviction = blank_change(ChangeCause::Event(CacheEvent::Evict), way.value.clone());
            self.change_state(slot, &old, table_entry.to, eviction);
        }

        self.request_transaction(transaction, access.line.clone());
    }

    fn request_transaction(&mut self, transaction: Transaction, line: Line) {
        self.state.serial += 1;
        if self.note.is_none() {
            self.note = Some(Note::Waits {
                transaction,
                line: line.clone(),
            });
        }
        self.state.pending = Some(PendingRequest {
            serial: self.state.serial,
            transaction,
            line,
        });
        self.send_request();
    }

    /// Sends or resends the pending request.
    fn send_request(&mut self) {
        let Some(PendingRequest {
            serial,
            transaction,
            line,
        }) = self.state.pending.clone()
        else {
            return;
        };

        let content = match transaction {
            Transaction::WriteBack => {
                let slot = self
                    .state
                    .lines
                    .find(line.set, &line.name)
                    .expect("a dirty line stays cached until its write-back is granted");
                Some(self.state.lines.at(slot).value.clone())
            }
            // Send only the written word.
            Transaction::BusWr | Transaction::BusUpd => {
                let (_, access) =
                    self.state.active_access.as_ref().expect(
                        "a transaction other than a write-back belongs to the active access",
                    );
                let value = access
                    .value
                    .as_ref()
                    .expect("a BusWr or BusUpd belongs to a write");
                Some(LineContent::default().with_write(&access.key, value, self.current_write_id()))
            }
            _ => None,
        };

        arm_retry(self.ctx, self.out);
        let request = Message::Request {
            life: self.state.incarnation,
            serial,
            transaction,
            line,
            content,
        };
        self.out.send(self.ctx.setup.bus(), request);
    }

    /// Changes a slot's state and records the change. Its value must already be up to date.
    fn change_state(&mut self, slot: usize, line: &Line, to: LineState, change: LineChange) {
        let from = self.state.lines.at(slot).state;
        self.state.lines.set_state(slot, to);
        self.record_change(LineChange {
            line: line.clone(),
            from,
            to,
            ..change
        });
    }

    fn record_change(&mut self, change: LineChange) {
        self.stats.transition_counts[change.from as usize][change.to as usize] += 1;
        self.state.last_line = Some(change.line.clone());
        self.remember_transition(&change);
        self.out.state(Note::Changed(Box::new(change)));
    }

    /// Remembers the last transition, for the state diagram.
    fn remember_transition(&mut self, change: &LineChange) {
        let shown_line = self.ctx.setup.shown_line.as_ref();
        if shown_line.is_none_or(|shown| *shown == change.line) {
            self.stats.last_transition = Some(LineTransition {
                line: change.line.clone(),
                from: change.from,
                to: change.to,
                cause: change.cause,
                transaction: change.transaction,
                flushed: change.flushed,
                at_us: self.out.now_us(),
            });
        }
    }

    /// A unique id for the current write. The write counter is incremented later, when the access
    /// is served.
    fn current_write_id(&self) -> WriteId {
        WriteId {
            writer: self.me,
            number: self.stats.counters.writes,
        }
    }

    /// Performs the access on a slot and sets its state to `to`. Returns true if it recorded a
    /// state change.
    fn apply_access(
        &mut self,
        slot: usize,
        access: &Access,
        to: LineState,
        bus_transaction: Option<(Transaction, LineState)>,
    ) -> bool {
        let way = self.state.lines.at(slot);
        let before = way.value.clone();
        let from = bus_transaction.map_or(way.state, |(_, from)| from);
        let written_word = access
            .value
            .clone()
            .map(|value| (Rc::clone(&access.key), value));
        let write_id = self.current_write_id();
        let after = written_word.as_ref().map_or_else(
            || before.clone(),
            |(key, value)| before.with_write(key, value, write_id),
        );
        self.state.lines.set_value(slot, after.clone());
        self.state.lines.set_state(slot, to);

        let change = LineChange {
            line: access.line.clone(),
            from,
            to,
            after,
            written_word,
            transaction: bus_transaction.map(|(transaction, _)| transaction),
            ..blank_change(ChangeCause::Event(access.event()), before)
        };
        if from == to {
            self.remember_transition(&change);
            return false;
        }
        self.record_change(change);
        true
    }

    fn reply_from_slot(
        &mut self,
        request: RecordId,
        access: &Access,
        slot: usize,
        outcome: AccessResult,
    ) {
        let value = self.state.lines.at(slot).value.get(&access.key).cloned();
        self.reply_with_value(request, access, value, outcome);
    }

    fn reply_with_value(
        &mut self,
        request: RecordId,
        access: &Access,
        value: Option<Payload>,
        outcome: AccessResult,
    ) {
        let AccessResult {
            hit,
            write_recorded,
            before,
            source,
            coherence_miss,
        } = outcome;
        let served = ServedAccess {
            line: access.line.clone(),
            key: Rc::clone(&access.key),
            is_write: access.value.is_some(),
            value,
            hit,
            write_recorded,
            before,
            source,
            coherence_miss,
        };
        self.out.reply(request, Note::Served(Box::new(served)));
    }

    /// Completes the pending request when its grant arrives.
    fn on_grant(
        &mut self,
        txn: Txn,
        incarnation: u32,
        serial: u32,
        transaction: Transaction,
        data: GrantData,
    ) {
        let done = Message::Done {
            txn,
            life: self.state.incarnation,
        };
        let bus = self.ctx.setup.bus();
        if incarnation != self.state.incarnation {
            // The grant predates a restart. The reply gives the bus the new boot count.
            return self.out.send(bus, done);
        }
        self.state.highest_txn = self.state.highest_txn.max(txn);
        let pending = self
            .state
            .pending
            .take_if(|p| p.serial == serial && txn > self.state.last_granted_txn);
        let Some(pending) = pending else {
            // A duplicate grant: the `Done` may have been lost.
            return self.out.send(bus, done);
        };

        self.state.last_granted_txn = txn;
        self.out.disarm(Timer::Retry);
        self.stats.counters.record_request(transaction);

        if transaction.writes_word() {
            return self.complete_word_write(transaction, data.shared, done);
        }
        if transaction == Transaction::WriteBack {
            let slot = self
                .state
                .lines
                .find(pending.line.set, &pending.line.name)
                .expect("the line of a granted write-back is still cached");
            let content = self.state.lines.at(slot).value.clone();
            let eviction = LineChange {
                transaction: Some(transaction),
                ..blank_change(ChangeCause::Event(CacheEvent::Evict), content)
            };
            self.change_state(slot, &pending.line, LineState::I, eviction);
            self.out.send(bus, done);
            // The slot is free now, so the access that needed it can continue.
            return self.handle_miss();
        }
        self.install_granted_line(transaction, data, done);
    }

    /// Installs the granted line and serves the waiting access.
    fn install_granted_line(
        &mut self,
        transaction: Transaction,
        GrantData {
            content,
            shared,
            supplier,
        }: GrantData,
        done: Message,
    ) {
        let (request, access) = self
            .state
            .active_access
            .take()
            .expect("a transaction other than a write-back belongs to the active access");
        let Line { name, set } = access.line.clone();

        // An upgrade already has the line; other transactions use the slot `handle_miss` freed.
        let existing_slot = self.state.lines.find(set, &name);
        let slot = existing_slot.unwrap_or_else(|| self.state.lines.victim(set, &name));
        let state = existing_slot.map_or(LineState::I, |slot| self.state.lines.at(slot).state);
        let was_invalidated = self.state.invalidated_lines.remove(&access.line);
        let mut coherence_miss = None;
        if transaction == Transaction::BusUpgr {
            self.state.lines.touch(slot);
        } else {
            let content = content.unwrap_or_default();
            if was_invalidated {
                let old_content = &self.state.lines.at(slot).value;
                coherence_miss = Some(CoherenceMiss::new(old_content, &content, &access.key));
            }
            self.clear_sharing_info(slot, set);
            if let Some(miss) = &coherence_miss
                && miss.is_false_sharing()
            {
                let cause = Rc::new((self.me, Rc::clone(&access), miss.clone()));
                self.state
                    .false_sharing_lines
                    .insert(access.line.clone(), cause);
            }
            self.state.lines.put(slot, name, state, content);
        }

        // Choose the new state. A write that does not get M needs a second transaction.
        let is_write = access.value.is_some();
        let ignores_sharers = self.ctx.setup.broken.exclusive_without_snoop && !is_write;
        let to = match transaction {
            Transaction::BusRd if is_write && self.protocol().is_write_update() && !shared => {
                LineState::M
            }
            Transaction::BusRd => self.protocol().after_read(shared && !ignores_sharers),
            _ => LineState::M,
        };
        if is_write && to != LineState::M {
            let fetch = FetchResult {
                shared,
                supplier,
                coherence_miss,
            };
            return self.continue_write_miss(slot, request, access, to, fetch, done);
        }
        let write_recorded = self.apply_access(slot, &access, to, Some((transaction, state)));
        self.out.send(self.ctx.setup.bus(), done);

        // Fetching a line that was still cached counts as a fetch, but not as a miss.
        let missed = transaction.needs_data() && existing_slot.is_none();
        let data_source = self.fetch_source(shared, supplier);
        let counters = &mut self.stats.counters;
        if transaction.needs_data() && !missed {
            counters.record_fetch(data_source);
        }
        counters.record_access(is_write, missed.then_some(data_source));
        if let Some(coherence_miss) = &coherence_miss {
            self.stats.count_coherence_miss(coherence_miss);
        }

        let source = transaction
            .needs_data()
            .then_some(LineSource { shared, supplier });
        let outcome = AccessResult {
            hit: !missed,
            write_recorded,
            before: None,
            source,
            coherence_miss,
        };
        self.reply_from_slot(request, &access, slot, outcome);
        self.serve_accesses();
    }

    /// Installs the line fetched for a write miss, then issues the BusWr or BusUpd.
    fn continue_write_miss(
        &mut self,
        slot: usize,
        request: RecordId,
        access: Rc<Access>,
        to: LineState,
        fetch: FetchResult,
        done: Message,
    ) {
        let content = self.state.lines.at(slot).value.clone();
        let change = LineChange {
            transaction: Some(Transaction::BusRd),
            ..blank_change(ChangeCause::Event(CacheEvent::PrWr), content)
        };
        self.change_state(slot, &access.line, to, change);
        self.state.completed_fetch = Some(fetch);
        self.out.send(self.ctx.setup.bus(), done);

        let line = access.line.clone();
        self.state.active_access = Some((request, access));
        let word_write = if self.protocol().is_write_update() {
            Transaction::BusUpd
        } else {
            Transaction::BusWr
        };
        self.request_transaction(word_write, line);
    }

    /// Completes a BusWr or BusUpd: updates the local copy, if it is still valid, and serves the
    /// processor.
    fn complete_word_write(&mut self, transaction: Transaction, shared: bool, done: Message) {
        let (request, access) = self
            .state
            .active_access
            .take()
            .expect("a transaction other than a write-back belongs to the active access");
        let fetch = self.state.completed_fetch.take();
        let slot = self.state.lines.find(access.line.set, &access.line.name);
        let hit = slot.is_some() && fetch.is_none();
        let before = slot.map(|slot| self.state.lines.at(slot).value.clone());

        let mut write_recorded = false;
        if let Some(slot) = slot {
            self.state.lines.touch(slot);
            let from = self.state.lines.at(slot).state;
            // Memory has the word too, so the line is as clean as after a read.
            let to = self.protocol().after_read(shared);
            write_recorded = self.apply_access(slot, &access, to, Some((transaction, from)));
        }
        self.out.send(self.ctx.setup.bus(), done);

        let miss = fetch.as_ref().map_or(DataSource::No, |fetch| {
            self.fetch_source(fetch.shared, fetch.supplier)
        });
        self.stats
            .counters
            .record_access(true, (!hit).then_some(miss));
        let source = fetch.as_ref().map(|fetch| LineSource {
            shared: fetch.shared,
            supplier: fetch.supplier,
        });
        let coherence_miss = fetch.and_then(|fetch| fetch.coherence_miss);
        if let Some(coherence_miss) = &coherence_miss {
            self.stats.count_coherence_miss(coherence_miss);
        }

        let outcome = AccessResult {
            hit,
            write_recorded,
            before,
            source,
            coherence_miss,
        };
        self.reply_with_value(request, &access, access.value.clone(), outcome);
        self.serve_accesses();
    }

    /// The source of a line, for the counters. A line withheld under `no-flush` counts as supplied
    /// by a cache.
    fn fetch_source(&self, shared: bool, supplier: Option<NodeId>) -> DataSource {
        let withheld = shared && self.ctx.setup.broken.no_flush;
        if supplier.is_some() || withheld {
            DataSource::Cache
        } else {
            DataSource::Memory
        }
    }

    /// Clears the sharing information of the line that is about to be replaced in `slot`.
    fn clear_sharing_info(&mut self, slot: usize, set: usize) {
        let old = Line {
            name: Rc::clone(&self.state.lines.at(slot).key),
            set,
        };
        self.state.invalidated_lines.remove(&old);
        self.state.false_sharing_lines.remove(&old);
    }
}

/// A `Change` with only the reason and the old content filled in.
fn blank_change(cause: ChangeCause, before: LineContent) -> LineChange {
    LineChange {
        line: Line {
            name: "".into(),
            set: 0,
        },
        from: LineState::I,
        to: LineState::I,
        cause,
        after: before.clone(),
        before,
        written_word: None,
        transaction: None,
        flushed: false,
        supplied_dirty: false,
        write_back_cancelled: false,
        upgrade_replaced: false,
        in_doubt: false,
    }
}

/// Arms the retry timer, unless `no-retry` is set.
pub(crate) fn arm_retry(ctx: &Ctx, out: &mut Effects) {
    if !ctx.setup.broken.no_retry {
        out.arm(
            Timer::Retry,
            ctx.setup.retry_us,
            ctx.setup.retry_us + ctx.setup.retry_us / 2,
        );
    }
}

impl Access {
    pub(crate) fn event(&self) -> CacheEvent {
        if self.value.is_some() {
            CacheEvent::PrWr
        } else {
            CacheEvent::PrRd
        }
    }
}

impl CacheState {
    pub(crate) fn state_of(&self, line: &Line) -> LineState {
        let slot = self.lines.find(line.set, &line.name);
        slot.map_or(LineState::I, |slot| self.lines.at(slot).state)
    }

    /// The dirty line that this cache has put on the bus in a transaction, if any.
    pub(crate) fn dirty_content_sent_in(&self, txn: Txn) -> Option<&LineContent> {
        let sent = self.last_response.as_ref().filter(|sent| sent.txn == txn)?;
        if !sent.response.previous_state.is_dirty() {
            return None;
        }
        sent.response.content.as_ref()
    }

    /// The pending request's line and transient state, named by its start and end states as in
    /// Sorin, Hill & Wood.
    pub(crate) fn transient_state(
        &self,
        protocol: CoherenceProtocol,
    ) -> Option<(&Line, &'static str)> {
        let pending = self.pending.as_ref()?;
        let line = &pending.line;
        let state = self.state_of(line);
        let name = match (pending.transaction, state) {
            (Transaction::BusRd | Transaction::Rescue, _) => match protocol {
                CoherenceProtocol::Mesif => "I→F/E",
                CoherenceProtocol::Mosi | CoherenceProtocol::MsiRdx => "I→S",
                CoherenceProtocol::Firefly
                    if self
                        .active_access
                        .as_ref()
                        .is_some_and(|(_, access)| access.value.is_some()) =>
                {
                    "I→S/M"
                }
                CoherenceProtocol::Through | CoherenceProtocol::ThroughAllocate => "I→V",
                _ => "I→S/E",
            },
            (Transaction::BusUpd, _) => "S→S/E",
            (Transaction::BusRdX, LineState::S) => "S→M",
            (Transaction::BusRdX, _) => "I→M",
            (Transaction::BusUpgr, LineState::O) => "O→M",
            (Transaction::BusUpgr, LineState::F) => "F→M",
            (Transaction::BusUpgr, _) => "S→M",
            (Transaction::WriteBack, LineState::O) => "O→I",
            (Transaction::WriteBack, _) => "M→I",
            // The new value must not be read locally before memory has it.
            (Transaction::BusWr, LineState::V) => "V→V",
            (Transaction::BusWr, _) => "I→I",
        };
        Some((&pending.line, name))
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.active_access.is_none() && self.queue.is_empty() && self.pending.is_none()
    }
}

/// A cache's lines and what it waits for, as JSON.
fn status_json(ctx: &Ctx, cache_state: &CacheState) -> String {
    let lines = cache_state.lines.valid_lines().map(|way| {
        JsonObject::new()
            .text("line", &way.key)
            .text("state", way.state.letter())
            .raw("value", &way.value.to_json(ctx.setup.by_address()))
            .end()
    });
    let mut o = JsonObject::new();
    o.list("lines", lines)
        .int("places", cache_state.lines.slot_count() as u64)
        .int("waiting", cache_state.queue.len() as u64);
    if let Some((line, state)) = cache_state.transient_state(ctx.setup.protocol()) {
        o.raw(
            "waits",
            &JsonObject::new()
                .text("line", &line.name)
                .text("state", state)
                .end(),
        );
    }
    o.end()
}
