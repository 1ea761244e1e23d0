//! Notes that processes attach to events.

use super::Txn;
use super::line::{Line, LineContent};
use borsh::BorshSerialize;
use lightcone_base::json::Payload;
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_trace::NodeId;
use std::rc::Rc;

/// The protocol's annotation of an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    Changed(Box<LineChange>),
    /// A cache crashed before it knew whether its flush had reached the bus.
    Doubt {
        line: Line,
        txn: Txn,
        content: LineContent,
    },
    Served(Box<ServedAccess>),
    /// The reply to `status` or `metrics`: a label and JSON.
    Told(&'static str, Rc<str>),
    /// The processor has to wait for the bus.
    Waits {
        transaction: Transaction,
        line: Line,
    },
    /// The bus began or ended a transaction, or was told of a crash.
    Bus(BusNote),
    Committed(Box<CommitNote>),
}

/// Why a line changed its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum ChangeCause {
    /// A transition from the protocol's table.
    Event(CacheEvent),
    Crash,
    /// The line is part of the initial contents.
    InitialContents,
}

impl ChangeCause {
    /// The name used in the trace.
    pub(super) const fn name(self) -> &'static str {
        match self {
            ChangeCause::Event(event) => event.name(),
            ChangeCause::Crash => "crash",
            ChangeCause::InitialContents => "start",
        }
    }
}

/// A line changed its state.
#[derive(Clone, Debug, BorshSerialize)]
pub struct LineChange {
    pub(super) line: Line,
    pub(super) from: LineState,
    pub(super) to: LineState,
    pub(super) cause: ChangeCause,
    pub(super) before: LineContent,
    pub(super) after: LineContent,
    /// The key and value written.
    pub(super) written_word: Option<(Rc<str>, Payload)>,
    /// The bus transaction that the change required.
    pub(super) transaction: Option<Transaction>,
    /// The snoop response carries the line, and memory stores it.
    pub(super) flushed: bool,
    /// The snoop response carries the dirty line, but memory stays stale.
    pub(super) supplied_dirty: bool,
    /// The cache's pending write-back is cancelled.
    pub(super) write_back_cancelled: bool,
    /// The cache's pending BusUpgr becomes a BusRdX.
    pub(super) upgrade_replaced: bool,
    /// The cache crashed during a write-back, which may or may not complete.
    pub(super) in_doubt: bool,
}

/// The processor was served.
#[derive(Clone, Debug, BorshSerialize)]
pub struct ServedAccess {
    pub(super) line: Line,
    pub(super) key: Rc<str>,
    pub(super) is_write: bool,
    pub(super) value: Option<Payload>,
    pub(super) hit: bool,
    /// Whether a separate `Changed` note has already recorded the write.
    pub(super) write_recorded: bool,
    /// On a hit: the line's previous content.
    pub(super) before: Option<LineContent>,
    /// Set on a miss.
    pub(super) source: Option<LineSource>,
    /// Set on a coherence miss.
    pub(super) coherence_miss: Option<CoherenceMiss>,
}

/// Where a fetched line came from.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(super) struct LineSource {
    /// Whether another cache had the line.
    pub(super) shared: bool,
    /// `None` for memory.
    pub(super) supplier: Option<NodeId>,
}

/// A coherence miss: another cache's write invalidated the line, and its old content was still in
/// the slot.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub(super) struct CoherenceMiss {
    /// The words written since, each with its writer. Writes lost in a crash do not count.
    pub(super) written_words: Vec<(Rc<str>, NodeId)>,
    /// `None` if no write survived.
    pub(super) sharing: Option<SharingKind>,
}

/// The cause of a coherence miss (Eggers & Jeremiassen 1991; Dubois et al. 1993).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub(super) enum SharingKind {
    /// Another cache wrote the accessed word.
    True,
    /// Only other words of the line were written.
    False,
}

impl CoherenceMiss {
    /// Classifies a miss on `key` by comparing the invalidated content with the refetched one.
    pub(super) fn new(old: &LineContent, new: &LineContent, key: &str) -> CoherenceMiss {
        let written = new.written_since(old);
        let sharing = if written.iter().any(|(word, _)| **word == *key) {
            Some(SharingKind::True)
        } else {
            (!written.is_empty()).then_some(SharingKind::False)
        };
        CoherenceMiss {
            written_words: written,
            sharing,
        }
    }

    pub(super) fn is_false_sharing(&self) -> bool {
        self.sharing == Some(SharingKind::False)
    }
}

/// The transactions that a bus step ended and began, and any crash that it detected.
#[derive(Clone, Debug, Default, BorshSerialize)]
pub struct BusNote {
    pub(super) ended: Option<TransactionEnd>,
    pub(super) started: Option<TransactionStart>,
    pub(super) crashed_cache: Option<NodeId>,
}

/// A transaction ends.
#[derive(Clone, Debug, BorshSerialize)]
pub(super) struct TransactionEnd {
    pub(super) txn: Txn,
    pub(super) line: Line,
    pub(super) from_us: u64,
    pub(super) to_us: u64,
}

/// A transaction begins.
#[derive(Clone, Debug, BorshSerialize)]
pub(super) struct TransactionStart {
    pub(super) txn: Txn,
    pub(super) transaction: Transaction,
    pub(super) line: Line,
    pub(super) requester: NodeId,
}

/// A committed transaction.
#[derive(Clone, Debug, BorshSerialize)]
pub struct CommitNote {
    pub(super) txn: Txn,
    pub(super) transaction: Transaction,
    pub(super) line: Line,
    pub(super) requester: NodeId,
    /// The line's content in memory after the commit.
    pub(super) memory: LineContent,
    /// The cache that flushed the line.
    pub(super) flushed_by: Option<NodeId>,
    /// The cache that supplied the data.
    pub(super) supplier: Option<NodeId>,
    /// Whether another cache had the line.
    pub(super) shared: bool,
    /// The word that was written through.
    pub(super) written_word: Option<LineContent>,
    /// If the line's owner had crashed: whether another cache still had a copy.
    pub(super) orphan_rescued: Option<bool>,
    /// Number of lines in memory before the commit.
    pub(super) memory_lines_before: u64,
    /// Number of lines in memory after the commit.
    pub(super) memory_lines_after: u64,
}
