//! Notes that processes attach to events.

use super::{Line, LineContent, Txn};
use borsh::BorshSerialize;
use lightcone_base::json::Payload;
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_trace::NodeId;
use std::rc::Rc;

/// The protocol's annotation of an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    /// A line changed its state in a cache, or a BusUpd changed its content.
    Changed(Box<LineChange>),
    /// A cache crashed before it knew whether its flush had reached the bus.
    Doubt {
        line: Line,
        txn: Txn,
        content: LineContent,
    },
    /// A cache completed its processor's read or write.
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
    /// The bus committed a transaction.
    Committed(Box<CommitNote>),
}

/// Why a line changed its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum ChangeCause {
    /// A transition from the protocol's table.
    Event(CacheEvent),
    Crash,
    /// The line is part of the initial contents.
    InitialContents,
}

impl ChangeCause {
    /// The name used in the trace.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            ChangeCause::Event(event) => event.name(),
            ChangeCause::Crash => "crash",
            ChangeCause::InitialContents => "start",
        }
    }
}

/// A line changed its state or its content.
#[derive(Clone, Debug, BorshSerialize)]
pub struct LineChange {
    pub(crate) line: Line,
    pub(crate) from: LineState,
    pub(crate) to: LineState,
    pub(crate) cause: ChangeCause,
    pub(crate) before: LineContent,
    pub(crate) after: LineContent,
    /// The key and value written.
    pub(crate) written_word: Option<(Rc<str>, Payload)>,
    /// The bus transaction that the change required.
    pub(crate) transaction: Option<Transaction>,
    /// The snoop response carries the line, and memory stores it.
    pub(crate) flushed: bool,
    /// The snoop response carries the dirty line, but memory stays stale.
    pub(crate) supplied_dirty: bool,
    /// The cache's pending write-back is cancelled.
    pub(crate) write_back_cancelled: bool,
    /// The cache's pending BusUpgr becomes a BusRdX.
    pub(crate) upgrade_replaced: bool,
    /// The cache crashed during a write-back, which may or may not complete.
    pub(crate) in_doubt: bool,
}

/// A read or write that a cache has completed for its processor.
#[derive(Clone, Debug, BorshSerialize)]
pub struct ServedAccess {
    pub(crate) line: Line,
    pub(crate) key: Rc<str>,
    pub(crate) is_write: bool,
    pub(crate) value: Option<Payload>,
    pub(crate) hit: bool,
    /// Whether a separate `Changed` note has already recorded the write.
    pub(crate) write_recorded: bool,
    /// On a hit: the line's previous content.
    pub(crate) before: Option<LineContent>,
    /// Set on a miss.
    pub(crate) source: Option<LineSource>,
    /// Set on a coherence miss.
    pub(crate) coherence_miss: Option<CoherenceMiss>,
}

/// Where a fetched line came from.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(crate) struct LineSource {
    /// Whether another cache had the line.
    pub(crate) shared: bool,
    /// `None` for memory.
    pub(crate) supplier: Option<NodeId>,
}

/// A coherence miss: another cache's write invalidated the line, and its old content was still in
/// the slot.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub(crate) struct CoherenceMiss {
    /// The words written since, each with its writer. Writes lost in a crash do not count.
    pub(crate) written_words: Vec<(Rc<str>, NodeId)>,
    /// `None` if no write survived.
    pub(crate) sharing: Option<SharingKind>,
}

/// The cause of a coherence miss (Eggers & Jeremiassen 1991; Dubois et al. 1993).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub(crate) enum SharingKind {
    /// Another cache wrote the accessed word.
    True,
    /// Only other words of the line were written.
    False,
}

impl CoherenceMiss {
    /// Classifies a miss on `key` by comparing the invalidated content with the refetched one.
    pub(crate) fn new(old: &LineContent, new: &LineContent, key: &str) -> CoherenceMiss {
        let written = new.written_since(old);
        let sharing = if written.iter().any(|(word, _)| **word == *key) {
            Some(SharingKind::True)
        } else if written.is_empty() {
            None
        } else {
            Some(SharingKind::False)
        };
        CoherenceMiss {
            written_words: written,
            sharing,
        }
    }

    pub(crate) fn is_false_sharing(&self) -> bool {
        self.sharing == Some(SharingKind::False)
    }
}

/// The transactions that a bus step ended and began, and any crash that it detected.
#[derive(Clone, Debug, Default, BorshSerialize)]
pub struct BusNote {
    pub(crate) ended: Option<TransactionEnd>,
    pub(crate) started: Option<TransactionStart>,
    pub(crate) crashed_cache: Option<NodeId>,
}

/// A transaction ends.
#[derive(Clone, Debug, BorshSerialize)]
pub(crate) struct TransactionEnd {
    pub(crate) txn: Txn,
    pub(crate) line: Line,
    /// When the transaction began.
    pub(crate) from_us: u64,
    /// When the transaction ended.
    pub(crate) to_us: u64,
}

/// A transaction begins.
#[derive(Clone, Debug, BorshSerialize)]
pub(crate) struct TransactionStart {
    pub(crate) txn: Txn,
    pub(crate) transaction: Transaction,
    pub(crate) line: Line,
    pub(crate) requester: NodeId,
}

/// A committed transaction.
#[derive(Clone, Debug, BorshSerialize)]
pub struct CommitNote {
    pub(crate) txn: Txn,
    pub(crate) transaction: Transaction,
    pub(crate) line: Line,
    pub(crate) requester: NodeId,
    /// The line's content in memory after the commit.
    pub(crate) memory: LineContent,
    /// The cache that flushed the line.
    pub(crate) flushed_by: Option<NodeId>,
    /// The cache that supplied the data.
    pub(crate) supplier: Option<NodeId>,
    /// Whether another cache had the line.
    pub(crate) shared: bool,
    /// The word that was written through.
    pub(crate) written_word: Option<LineContent>,
    /// If the line's owner had crashed: whether another cache still had a copy.
    pub(crate) orphan_rescued: Option<bool>,
    /// Number of lines in memory before the commit.
    pub(crate) memory_lines_before: u64,
    /// Number of lines in memory after the commit.
    pub(crate) memory_lines_after: u64,
}
