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
pub enum GrantError {
    /// The grant conflicts with this holder: at least one of the two is exclusive.
    Clash(Holder),
    /// The new token is not higher than this previous one.
    Token(u32),
}

/// An observer's record of who holds which lock.
#[derive(Clone, Debug)]
pub struct LockTracker<K: Ord> {
    holders: BTreeMap<K, Vec<Holder>>,
    last_token: u32,
}

impl<K: Ord> Default for LockTracker<K> {
    fn default() -> Self {
        LockTracker {
            holders: BTreeMap::new(),
            last_token: 0,
        }
    }
}

impl<K: Ord> LockTracker<K> {
    /// Records a grant, replacing the holder's previous hold on `lock`. Tokens must increase across
    /// all locks.
    pub fn grant(&mut self, lock: K, holder: Holder, token: u32) -> Option<GrantError> {
        let holders = self.holders.entry(lock).or_default();
        holders.retain(|h| h.who != holder.who);
        let conflict = holders
            .iter()
            .find(|h| !h.shared || !holder.shared)
            .copied();
        holders.push(holder);
        let last = std::mem::replace(&mut self.last_token, token);
        conflict
            .map(GrantError::Clash)
            .or_else(|| (token <= last).then_some(GrantError::Token(last)))
    }

    /// Releases `owner`'s hold on `lock` if command `up_to_serial` or an earlier one took it.
    pub fn release(&mut self, lock: &K, owner: NodeId, up_to_serial: u32) {
        let Some(holders) = self.holders.get_mut(lock) else {
            return;
        };
        holders.retain(|h| h.who != owner || h.serial > up_to_serial);
        if holders.is_empty() {
            self.holders.remove(lock);
        }
    }
}
