//! The bus and main memory. The bus serves one transaction at a time.
//!
//! In MOESI, memory may be stale for a shared line, which its owner then supplies. The bus tracks
//! the owners, much as the Synapse machine keeps a bit per line in memory (Frank 1984, "Tightly
//! Coupled Multiprocessor System Speeds Memory Access Times"). If an owner crashes, a `Rescue`
//! transaction copies the line from a sharer into memory.
//!
//! All bus state is durable. A commit and its memory update are written together with their record.
//! After a crash the bus resends its unanswered messages.

mod commit;

use super::cache::arm_retry;
use super::note::{BusNote, TransactionEnd, TransactionStart};
use super::setup::Arbitration;
use super::stats::BusStats;
use super::{
    Ctx, Disk, DiskChange, Effects, Line, LineContent, Mesi, Message, Note, Setup, SnoopResponse,
    Timer, Txn, Write,
};
use lightcone_base::shared_map::SharedMap;
use lightcone_coherence::{LineState, Supplier, Transaction};
use lightcone_protocol::{CrashNotice, Input};
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Bus {
    /// Number of the last transaction that began.
    last_txn: Txn,
    pub(crate) open: Option<OpenTransaction>,
    /// Waiting requests, in order of arrival.
    pub(crate) queue: Vec<TransactionRequest>,
    peers: Vec<CachePeer>,
    /// The cache that was served last.
    last_served: NodeId,
    /// The owner of each line in state O.
    owners: BTreeMap<Line, NodeId>,
    /// Lines whose owner has crashed and that need a `Rescue`.
    orphaned_lines: BTreeSet<Line>,
}

/// A cache as the bus knows it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct CachePeer {
    /// The cache's boot count. Messages with a lower one are ignored.
    incarnation: u32,
    /// Highest serial number of a served or withdrawn request.
    served_serial: u32,
    is_up: bool,
}

/// A queued or active request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct TransactionRequest {
    pub(crate) requester: NodeId,
    serial: u32,
    pub(crate) transaction: Transaction,
    pub(crate) line: Line,
    content: Option<LineContent>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum BusPhase {
    /// The bus arbitrates and broadcasts the address.
    Address,
    /// The other caches check whether they have the line.
    Snoop,
    /// A cache or memory transfers the data.
    Data,
    /// The transaction has committed, and the bus waits for the requester's `Done`.
    Granted,
}

/// The transaction that is being served.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct OpenTransaction {
    pub(crate) txn: Txn,
    pub(crate) request: TransactionRequest,
    pub(crate) phase: BusPhase,
    /// Each cache's snoop response: `None` while awaited, `SnoopResponse::NO_COPY` if the cache
    /// is not snooped.
    pub(crate) snoop_responses: Vec<Option<SnoopResponse>>,
    /// The requester has crashed, or there is none.
    requester_crashed: bool,
    /// Set on commit if the requester gets the only copy and memory is stale.
    moves_dirty_copy: bool,
    /// Set on commit if the line had lost its owner, or later if the requester was its owner.
    was_orphaned: bool,
    pub(crate) started_us: u64,
}

/// Number of recent transactions kept for display.
pub(crate) const LOG_MAX: usize = 8;

/// A committed transaction.
#[derive(Clone, Debug)]
pub(crate) struct TransactionLogEntry {
    pub(crate) txn: Txn,
    pub(crate) transaction: Transaction,
    pub(crate) line: Line,
    pub(crate) requester: NodeId,
    /// The cache that supplied the data.
    pub(crate) supplier: Option<NodeId>,
    /// Whether memory was updated.
    pub(crate) updated_memory: bool,
    pub(crate) at_us: u64,
}

impl Bus {
    pub(crate) fn new(setup: &Setup) -> Bus {
        let caches = setup.contents.iter().enumerate();
        let owned = caches.flat_map(|(i, cache)| {
            let owned = cache.iter().filter(|start| start.state == LineState::O);
            owned.map(move |start| (start.line.clone(), i as NodeId))
        });
        let peers = vec![
            CachePeer {
                incarnation: 1,
                served_serial: 0,
                is_up: true
            };
            setup.caches
        ];
        Bus {
            peers,
            owners: owned.collect(),
            ..Bus::default()
        }
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.open.is_none() && self.queue.is_empty() && self.orphaned_lines.is_empty()
    }
}

impl OpenTransaction {
    /// The cache that supplies the line: the one that must, or else the first that may. In MOESI
    /// with memory as the supplier of clean lines, a shared copy is used only if the line has lost
    /// its owner.
    fn supplier(&self, setup: &Setup, is_orphaned: bool) -> Option<(NodeId, &SnoopResponse)> {
        let responses = self.snoop_responses.iter().enumerate();
        let with_data = responses.filter_map(|(i, answer)| Some((i as NodeId, answer.as_ref()?)));
        let with_data: Vec<(NodeId, &SnoopResponse)> = with_data
            .filter(|(_, answer)| answer.content.is_some())
            .collect();

        let must_supply = |answer: &SnoopResponse| {
            answer.flush
                || answer.previous_state.is_dirty()
                || answer.previous_state == LineState::F
        };
        if let Some(supplier) = with_data.iter().find(|(_, answer)| must_supply(answer)) {
            return Some(*supplier);
        }

        let may_supply = !setup.protocol().has_owner()
            || setup.coherence.supplier == Supplier::Cache
            || is_orphaned;
        if may_supply {
            with_data.first().copied()
        } else {
            None
        }
    }

    fn is_shared(&self) -> bool {
        self.snoop_responses
            .iter()
            .flatten()
            .any(|answer| answer.previous_state.is_valid())
    }
}

pub(crate) fn step(ctx: &Ctx, disk: &Disk, input: Input<'_, Mesi>, out: &mut Effects) {
    let mut step = BusStep::new(ctx, disk, out);
    match input {
        Input::Message {
            from,
            message:
                Message::Request {
                    life: incarnation,
                    serial,
                    transaction,
                    line,
                    content,
                },
        } => {
            let line = line.clone();
            let content = content.clone();
            let request = TransactionRequest {
                requester: from,
                serial: *serial,
                transaction: *transaction,
                line,
                content,
            };
            step.on_request(*incarnation, request);
        }
        Input::Message {
            from,
            message:
                Message::Answer {
                    txn,
                    life: incarnation,
                    answer,
                },
        } => {
            step.on_snoop_response(from, *incarnation, *txn, answer);
        }
        Input::Message {
            from,
            message:
                Message::Done {
                    txn,
                    life: incarnation,
                },
        } => step.on_done(from, *incarnation, *txn),
        Input::Timeout(Timer::Retry) => step.on_retry(),
        Input::Timeout(Timer::Turn) => step.on_phase_timer(),
        Input::Message { message, .. } => {
            unreachable!("the bus received a message that only caches handle: {message:?}")
        }
        Input::Request { .. } => unreachable!("the bus accepts no operations"),
    }
    step.finish();
}

pub(crate) fn on_crash(ctx: &Ctx, disk: &Disk, crash: CrashNotice, out: &mut Effects) {
    let mut step = BusStep::new(ctx, disk, out);
    step.note.crashed_cache = Some(crash.node);
    let peer = &mut step.bus.peers[usize::from(crash.node)];
    // The bus may have missed earlier crashes, or know of this one already.
    if peer.incarnation <= crash.boot_count {
        *peer = CachePeer {
            incarnation: crash.boot_count + 1,
            served_serial: 0,
            is_up: false,
        };
        step.handle_cache_loss(crash.node);
    }
    step.finish();
}

/// Starts the bus, resuming any open transaction.
pub(crate) fn boot(ctx: &Ctx, disk: &Disk, out: &mut Effects) {
    let mut step = BusStep::new(ctx, disk, out);
    match step.bus.open.as_ref().map(|open| open.phase) {
        None => {}
        Some(BusPhase::Address) => step.arm_phase_timer(ctx.setup.bus_us),
        Some(BusPhase::Data) => step.arm_phase_timer(ctx.setup.memory_us),
        Some(BusPhase::Snoop | BusPhase::Granted) => step.on_retry(),
    }
    step.finish();
}

/// A step of the bus.
struct BusStep<'a> {
    ctx: &'a Ctx,
    bus: Bus,
    stats: BusStats,
    memory: &'a SharedMap<Rc<str>, LineContent>,
    note: BusNote,
    /// The open transaction commits at the end of this step.
    should_commit: bool,
    out: &'a mut Effects,
}

const IS_OPEN: &str = "the bus advances a transaction only while it is open";

impl<'a> BusStep<'a> {
    fn new(ctx: &'a Ctx, disk: &'a Disk, out: &'a mut Effects) -> BusStep<'a> {
        let stats = disk.bus_stats;
        let note = BusNote::default();
        BusStep {
            ctx,
            bus: disk.bus.clone(),
            stats,
            memory: &disk.memory,
            note,
            should_commit: false,
            out,
        }
    }

    /// Persists the bus state and commits the open transaction if it is due.
    fn finish(mut self) {
        let note = std::mem::take(&mut self.note);
        let has_note =
            note.ended.is_some() || note.started.is_some() || note.crashed_cache.is_some();
        let write = Write(DiskChange::Bus(Box::new((self.bus.clone(), self.stats))));
        self.out
            .annotate_input(has_note.then_some(Note::Bus(note)), Some(write));
        if self.should_commit {
            self.commit();
        }
    }

    /// Marks the sender as running and returns true, unless the message predates its last restart.
    /// A higher boot count implies a crash, which is handled first.
    fn accept_message(&mut self, from: NodeId, incarnation: u32) -> bool {
        let peer = &mut self.bus.peers[usize::from(from)];
        if incarnation < peer.incarnation {
            return false;
        }
        let restarted = incarnation > peer.incarnation;
        if restarted {
            *peer = CachePeer {
                incarnation,
                served_serial: 0,
                is_up: true,
            };
        }
        peer.is_up = true;
        if restarted {
            self.handle_cache_loss(from);
        }
        true
    }

    fn on_request(&mut self, incarnation: u32, request: TransactionRequest) {
        let is_accepted = self.accept_message(request.requester, incarnation);
        if !is_accepted {
            return;
        }

        // Caches resend their requests, so ignore one that was served or is being served.
        let peer = &self.bus.peers[usize::from(request.requester)];
        let was_served = request.serial <= peer.served_serial;
        let is_being_served = self.bus.open.as_ref().is_some_and(|open| {
            open.request.requester == request.requester
                && !open.requester_crashed
                && open.request.serial >= request.serial
        });
        if was_served || is_being_served {
            return;
        }

        self.enqueue(request);
        self.begin_next_transaction();
    }

    /// Queues a request, replacing any older one from the same cache.
    fn enqueue(&mut self, request: TransactionRequest) {
        match self
            .bus
            .queue
            .iter_mut()
            .find(|waiting| waiting.requester == request.requester)
        {
            Some(waiting) if waiting.serial < request.serial => *waiting = request,
            Some(_) => {}
            None => self.bus.queue.push(request),
        }
    }

    fn on_snoop_response(
        &mut self,
        from: NodeId,
        incarnation: u32,
        txn: Txn,
        answer: &SnoopResponse,
    ) {
        let is_accepted = self.accept_message(from, incarnation);
        if !is_accepted {
            return;
        }

        // Snoops are resent, so ignore late and duplicate responses.
        let Some(open) = &mut self.bus.open else {
            return;
        };
        if open.txn != txn || open.phase != BusPhase::Snoop {
            return;
        }
        let response_slot = &mut open.snoop_responses[usize::from(from)];
        if response_slot.is_some() {
            return;
        }
        *response_slot = Some(answer.clone());

        // The snoop may have made the cache cancel or replace its own queued request.
        let line = open.request.line.clone();
        if let Some(serial) = answer.cancelled_serial {
            self.bus
                .queue
                .retain(|waiting| waiting.requester != from || waiting.serial > serial);
            self.mark_served(from, serial);
        }
        if let Some(serial) = answer.replacement_serial {
            self.mark_served(from, serial - 1);
            self.enqueue(TransactionRequest {
                requester: from,
                serial,
                transaction: Transaction::BusRdX,
                line,
                content: None,
            });
        }
        self.try_start_data_phase();
    }

    fn mark_served(&mut self, cache: NodeId, serial: u32) {
        let served = &mut self.bus.peers[usize::from(cache)].served_serial;
        *served = (*served).max(serial);
    }

    fn on_done(&mut self, from: NodeId, incarnation: u32, txn: Txn) {
        let is_accepted = self.accept_message(from, incarnation);
        if !is_accepted {
            return;
        }
        let open = self.bus.open.as_ref();
        if open.is_some_and(|open| {
            open.txn == txn && open.request.requester == from && open.phase == BusPhase::Granted
        }) {
            self.close_transaction();
        }
    }

    /// Drops the requests of a crashed or restarted cache and stops waiting for its response.
    fn handle_cache_loss(&mut self, node: NodeId) {
        self.bus.queue.retain(|waiting| waiting.requester != node);
        self.orphan_lines_of(node);
        let Some(open) = self.bus.open.as_mut() else {
            return self.begin_next_transaction();
        };

        if open.request.requester == node {
            open.requester_crashed = true;
            // A transaction that has been snooped must complete, since a flush may be in transit.
            if open.phase == BusPhase::Granted && open.moves_dirty_copy {
                // The data sent to the requester may be the only copy.
                let mut responses = open.snoop_responses.iter().flatten();
                open.was_orphaned |= !responses.any(|answer| answer.previous_state.is_dirty());
                open.request.transaction = Transaction::Rescue;
                open.phase = BusPhase::Data;
                self.out.disarm(Timer::Retry);
                self.should_commit = true;
            } else if matches!(open.phase, BusPhase::Address | BusPhase::Granted) {
                self.close_transaction();
            }
        } else {
            let answer = &mut open.snoop_responses[usize::from(node)];
            if let Some(answer) = answer.as_mut()
                && answer.previous_state.is_dirty()
                && open.phase != BusPhase::Granted
            {
                // The cache that would have become the owner has crashed, so memory takes the line.
                answer.flush |= answer.content.is_some();
            }
            if open.phase == BusPhase::Snoop {
                answer.get_or_insert(SnoopResponse::NO_COPY);
                self.try_start_data_phase();
            }
        }
    }

    /// Marks the lines that `node` owned as orphans.
    fn orphan_lines_of(&mut self, node: NodeId) {
        let lost = self.bus.owners.extract_if(.., |_, owner| *owner == node);
        self.bus.orphaned_lines.extend(lost.map(|(line, _)| line));
    }

    fn on_retry(&mut self) {
        match self.bus.open.as_ref().map(|open| open.phase) {
            Some(BusPhase::Snoop) => self.send_snoops(),
            Some(BusPhase::Granted) => self.resend_grant(),
            _ => {}
        }
    }

    fn on_phase_timer(&mut self) {
        match self.bus.open.as_ref().map(|open| open.phase) {
            Some(BusPhase::Address) => self.start_snoop_phase(),
            Some(BusPhase::Data) => self.should_commit = true,
            Some(BusPhase::Granted) => self.close_transaction(),
            _ => {}
        }
    }

    fn arm_phase_timer(&mut self, delay_us: u64) {
        self.out.arm(Timer::Turn, delay_us.max(1), delay_us.max(1));
    }

    /// Ends the open transaction, and begins the next.
    fn close_transaction(&mut self) {
        let open = self.bus.open.take().expect(IS_OPEN);
        let from_us = open.started_us;
        let to_us = self.out.now_us();
        self.stats.busy_us += to_us - from_us;
        if open.request.requester != self.ctx.setup.bus() {
            self.bus.last_served = open.request.requester;
        }
        self.note.ended = Some(TransactionEnd {
            txn: open.txn,
            line: open.request.line,
            from_us,
            to_us,
        });
        self.out.disarm(Timer::Retry);
        self.out.disarm(Timer::Turn);
        self.begin_next_transaction();
    }

    /// Begins the next transaction, if there is one and the bus is free.
    fn begin_next_transaction(&mut self) {
        if self.bus.open.is_some() {
            return;
        }

        // Rescues take priority. They have no requester, which counts as a crashed one.
        let orphan = self.bus.orphaned_lines.first().cloned();
        let requester_crashed = orphan.is_some();
        let request = if let Some(line) = orphan {
            TransactionRequest {
                requester: self.ctx.setup.bus(),
                serial: 0,
                transaction: Transaction::Rescue,
                line,
                content: None,
            }
        } else if self.bus.queue.is_empty() {
            return;
        } else {
            self.bus.queue.remove(self.arbitrate())
        };

        self.bus.last_txn += 1;
        let txn = self.bus.last_txn;
        let transaction = request.transaction;
        let line = request.line.clone();
        let requester = request.requester;
        self.note.started = Some(TransactionStart {
            txn,
            transaction,
            line,
            requester,
        });
        self.bus.open = Some(OpenTransaction {
            txn,
            request,
            phase: BusPhase::Address,
            snoop_responses: vec![Some(SnoopResponse::NO_COPY); self.ctx.setup.caches],
            requester_crashed,
            moves_dirty_copy: false,
            was_orphaned: false,
            started_us: self.out.now_us(),
        });

        if self.ctx.setup.bus_us == 0 {
            return self.start_snoop_phase();
        }
        self.arm_phase_timer(self.ctx.setup.bus_us);
    }

    /// The queue index of the request that wins arbitration.
    fn arbitrate(&self) -> usize {
        let caches = self.ctx.setup.caches as NodeId;
        let waiting = self.bus.queue.iter().enumerate();
        let winner = match self.ctx.setup.arbitration {
            Arbitration::Fifo => return 0,
            Arbitration::Fixed => waiting.min_by_key(|(_, request)| request.requester),
            // The cache that was just served comes last.
            Arbitration::RoundRobin => waiting.min_by_key(|(_, request)| {
                (request.requester + caches - self.bus.last_served - 1) % caches
            }),
        };
        winner.map_or(0, |(index, _)| index)
    }

    /// Broadcasts the address to all other running caches.
    fn start_snoop_phase(&mut self) {
        let open = self.bus.open.as_mut().expect(IS_OPEN);
        open.phase = BusPhase::Snoop;
        if open.request.transaction.snoop_event().is_some() {
            for (i, peer) in self.bus.peers.iter().enumerate() {
                if peer.is_up && i != usize::from(open.request.requester) {
                    open.snoop_responses[i] = None;
                }
            }
        }
        self.send_snoops();
        self.try_start_data_phase();
    }

    /// Sends the snoop to the caches that have not responded yet.
    fn send_snoops(&mut self) {
        let OpenTransaction {
            txn,
            request:
                TransactionRequest {
                    transaction,
                    line,
                    content,
                    ..
                },
            snoop_responses: responses,
            ..
        } = self.bus.open.clone().expect(IS_OPEN);
        let unanswered = responses
            .iter()
            .enumerate()
            .filter(|(_, answer)| answer.is_none());
        let unanswered: Vec<NodeId> = unanswered.map(|(i, _)| i as NodeId).collect();
        if !unanswered.is_empty() {
            arm_retry(self.ctx, self.out);
        }

        let message = match content {
            Some(word) if transaction == Transaction::BusUpd => Message::Update { txn, line, word },
            _ => Message::Snoop {
                txn,
                transaction,
                line,
            },
        };
        for cache in unanswered {
            self.out.send(cache, message.clone());
        }
    }

    /// Starts the data phase once all caches have responded.
    fn try_start_data_phase(&mut self) {
        let open = self.bus.open.as_mut().expect(IS_OPEN);
        if open.snoop_responses.iter().any(Option::is_none) {
            return;
        }

        open.phase = BusPhase::Data;
        let is_orphaned = self.bus.orphaned_lines.contains(&open.request.line);
        let supplier = open.supplier(&self.ctx.setup, is_orphaned);
        let delay_us = match (open.request.transaction, supplier) {
            // An upgrade transfers no data.
            (Transaction::BusUpgr, _) => 0,
            (Transaction::BusRd | Transaction::BusRdX, Some(_)) => self.ctx.setup.transfer_us,
            _ => self.ctx.setup.memory_us,
        };
        self.out.disarm(Timer::Retry);
        if delay_us == 0 {
            self.should_commit = true;
        } else {
            self.arm_phase_timer(delay_us);
        }
    }
}
