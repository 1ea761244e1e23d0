//! The transaction log: entries by zxid, without the prefix that a snapshot covers.

use super::tree::{Tree, Txn};
use borsh::BorshSerialize;
use std::fmt;
use std::rc::Rc;

/// A transaction id: the proposing leader's epoch and a counter within that epoch (Zab §3).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub struct Zxid {
    pub(crate) epoch: u32,
    /// Starts at 1 in each epoch.
    pub(crate) counter: u32,
}

impl Zxid {
    /// ZooKeeper's 64-bit encoding, with the epoch in the upper half.
    pub(crate) const fn to_u64(self) -> u64 {
        (self.epoch as u64) << 32 | self.counter as u64
    }
}

impl fmt::Display for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.epoch, self.counter)
    }
}

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Entry {
    pub(crate) zxid: Zxid,
    /// Position in the log across all epochs, from 1.
    pub(crate) index: u32,
    /// When the leader proposed the transaction. ZooKeeper records this too.
    pub(crate) at_us: u64,
    pub(crate) txn: Rc<Txn>,
}

/// The tree after a transaction.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Snapshot {
    pub(crate) zxid: Zxid,
    pub(crate) index: u32,
    pub(crate) tree: Tree,
}

impl Snapshot {
    /// The state before any transaction.
    pub(crate) fn initial(first_sequence: i64) -> Rc<Snapshot> {
        Rc::new(Snapshot {
            zxid: Zxid::default(),
            index: 0,
            tree: Tree::new(first_sequence),
        })
    }
}

/// A transaction log. A snapshot covers everything up to `base`.
#[derive(Clone, Debug, Default)]
pub(crate) struct TxnLog {
    /// The zxid of the last transaction that the snapshot covers.
    base: Zxid,
    /// The index of the last transaction that the snapshot covers; 0 without a snapshot.
    base_index: u32,
    entries: lightcone_base::shared_vec::SharedVec<Entry>,
}

impl TxnLog {
    pub(crate) fn base(&self) -> Zxid {
        self.base
    }

    /// The last zxid, or 0:0 if there is none.
    pub(crate) fn last_zxid(&self) -> Zxid {
        self.entries
            .len()
            .checked_sub(1)
            .map_or(self.base, |last| self.entries.at(last).zxid)
    }

    pub(crate) fn last_index(&self) -> u32 {
        self.base_index + self.entries.len() as u32
    }

    pub(crate) fn entry(&self, index: u32) -> Option<&Entry> {
        self.entries
            .get(index.checked_sub(self.base_index + 1)? as usize)
    }

    /// The number of stored entries up to and including `zxid`.
    fn count_up_to(&self, zxid: Zxid) -> usize {
        self.entries.partition_point(|entry| entry.zxid <= zxid)
    }

    /// The highest known zxid that is at most `zxid`; `None` if `zxid` is before the base.
    pub(crate) fn floor(&self, zxid: Zxid) -> Option<Zxid> {
        match self.count_up_to(zxid) {
            0 => (zxid >= self.base).then_some(self.base),
            count => Some(self.entries.at(count - 1).zxid),
        }
    }

    pub(crate) fn entries_after(&self, zxid: Zxid) -> Vec<Entry> {
        self.entries
            .iter_from(self.count_up_to(zxid))
            .cloned()
            .collect()
    }

    /// The entries in order, from the base on.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter_from(0)
    }

    pub(crate) fn push(&mut self, entry: Entry) {
        assert!(
            entry.zxid > self.last_zxid() && entry.index == self.last_index() + 1,
            "a log grows in order"
        );
        self.entries.push(entry);
    }

    /// Removes all entries after `zxid`.
    pub(crate) fn truncate(&mut self, zxid: Zxid) {
        let count = self.count_up_to(zxid);
        self.entries.truncate(count);
    }

    /// Discards the entries that the server's own snapshot covers.
    pub(crate) fn compact(&mut self, snapshot: &Snapshot) {
        let rest = self.entries_after(snapshot.zxid);
        self.install(snapshot);
        for entry in rest {
            self.push(entry);
        }
    }

    /// Clears the log and makes the snapshot its base.
    pub(crate) fn install(&mut self, snapshot: &Snapshot) {
        self.base = snapshot.zxid;
        self.base_index = snapshot.index;
        self.entries = lightcone_base::shared_vec::SharedVec::default();
    }
}
