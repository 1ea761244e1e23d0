//! Mutual exclusion with fencing tokens.

use lightcone_trace::{NodeId, RecordId};
use std::collections::BTreeMap;

/// The holder of a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Holder {
    pub who: NodeId,
    pub shared: bool,
    /// The holder's serial number of the command that requested the lock.
    pub serial: u32,
    /// The record of the grant.
    pub since: RecordId,
}

/// What is wrong with a grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wrong {
    /// The grant conflicts with this holder: at least one of the two is exclusive.
    Clash(Holder),
    /// The new token is not higher than this previous one.
    Token(u32),
}

/// An observer's record of who holds which lock.
#[derive(Clone, Debug)]
pub struct Exclusion<K: Ord> {
    holders: BTreeMap<K, Vec<Holder>>,
    token: u32,
}

impl<K: Ord> Default for Exclusion<K> {
    fn default() -> Self {
        Exclusion { holders: BTreeMap::new(), token: 0 }
    }
}

impl<K: Ord> Exclusion<K> {
    /// Records a grant, replacing the holder's previous hold on `what`. Tokens must increase across all locks.
    pub fn grant(&mut self, what: K, holder: Holder, token: u32) -> Option<Wrong> {
        let holders = self.holders.entry(what).or_default();
        holders.retain(|h| h.who != holder.who);
        let clash = holders.iter().find(|h| !h.shared || !holder.shared).copied();
        holders.push(holder);
        let last = std::mem::replace(&mut self.token, token);
        clash.map(Wrong::Clash).or_else(|| (token <= last).then_some(Wrong::Token(last)))
    }

    /// Releases `who`'s hold on `what` if command `until` or an earlier one took it.
    pub fn release(&mut self, what: &K, who: NodeId, until: u32) {
        let Some(holders) = self.holders.get_mut(what) else { return };
        holders.retain(|h| h.who != who || h.serial > until);
        if holders.is_empty() {
            self.holders.remove(what);
        }
    }
}
