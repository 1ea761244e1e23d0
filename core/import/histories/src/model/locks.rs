//! Reentrant exclusive and shared locks with increasing fencing tokens, and counters guarded by
//! them.

use crate::operation::{Call, HeldLock, HiddenLock, LockMode, Operation};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// An active grant. `token` is `None` if the reply never arrived.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Holder {
    process: Rc<str>,
    mode: LockMode,
    token: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
struct Lock {
    holders: Vec<Holder>,
    /// The highest token issued.
    highest_token: u64,
    /// Tokens of expired grants. Releasing them still succeeds.
    expired_tokens: BTreeSet<u64>,
}

impl Lock {
    /// The index of a process's grant with this token. Without an exact match, `None` matches any
    /// token.
    fn holder_index(&self, process: &str, token: Option<u64>) -> Option<usize> {
        let exact = |h: &Holder| *h.process == *process && h.token == token;
        let loose = |h: &Holder| *h.process == *process && (h.token.is_none() || token.is_none());
        self.holders
            .iter()
            .position(exact)
            .or_else(|| self.holders.iter().position(loose))
    }

    /// Returns false if the grant is impossible.
    fn acquire(&mut self, process: &Rc<str>, mode: LockMode, token: Option<u64>) -> bool {
        let is_reentry = self.holder_index(process, token).is_some_and(|index| {
            let held = &self.holders[index];
            let covers_mode = held.mode == LockMode::Exclusive || mode == LockMode::Shared;
            let has_no_new_token = held.token == token || token.is_none();
            covers_mode && has_no_new_token
        });
        if is_reentry {
            return true;
        }

        // A grant replaces the process's shared grant if it is an upgrade. It also replaces one
        // without a token, since this reply may reveal the token of a grant whose reply was lost.
        let is_replaced = |held: &Holder| {
            let is_upgrade = held.mode == LockMode::Shared && mode == LockMode::Exclusive;
            held.process == *process && (is_upgrade || held.token.is_none())
        };
        let is_compatible = |held: &Holder| {
            let are_shared = held.mode == LockMode::Shared && mode == LockMode::Shared;
            are_shared || is_replaced(held)
        };
        let is_stale = token.is_some_and(|token| token <= self.highest_token);
        if is_stale || !self.holders.iter().all(is_compatible) {
            return false;
        }

        self.holders.retain(|held| !is_replaced(held));
        self.holders.push(Holder {
            process: Rc::clone(process),
            mode,
            token,
        });
        self.holders.sort();
        self.highest_token = token.unwrap_or(self.highest_token);
        true
    }

    /// Removes a grant. Returns false if there is none.
    fn release(&mut self, process: &str, token: Option<u64>) -> bool {
        let index_found = self.holder_index(process, token);
        index_found
            .map(|index| self.holders.remove(index))
            .is_some()
    }
}

/// Locks by name, and counters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub(super) struct LockTable {
    locks: BTreeMap<Option<Rc<str>>, Lock>,
    /// The last known value of each counter. An absent counter may have any value.
    counters: BTreeMap<Option<Rc<str>>, u64>,
}

impl LockTable {
    pub(super) fn apply(&self, operation: &Operation) -> Option<LockTable> {
        let key = &operation.key;
        let process = &operation.process;
        let mut next = self.clone();
        let mut lock = next.locks.remove(key).unwrap_or_default();
        let is_legal = match operation.call {
            Call::Acquire(mode, token) => lock.acquire(process, mode, token),
            // A nested release: the process still holds the lock.
            Call::Release(token, 1..) => lock.holder_index(process, token).is_some(),
            Call::Release(token, 0) => {
                let expired = token.is_some_and(|token| lock.expired_tokens.contains(&token));
                lock.release(process, token) || expired
            }
            Call::NotHeld => lock.holder_index(process, None).is_none(),
            Call::Expire(token) => {
                lock.release(process, token);
                lock.expired_tokens.extend(token);
                true
            }
            Call::Table(ref held, ref hidden) => self.matches_snapshot(held, hidden),
            Call::Increment(value) => {
                let current = next.counters.remove(key);
                let incremented = current.map_or(value, |current| current.checked_add(1));
                if let Some(incremented) = incremented {
                    next.counters.insert(key.clone(), incremented);
                }
                value.is_none() || value == incremented
            }
            Call::Counter(value) => {
                let current = next.counters.insert(key.clone(), value);
                current.is_none_or(|current| current == value)
            }
            Call::Lost => {
                next.counters.remove(key);
                true
            }
            _ => false,
        };
        if lock != Lock::default() {
            next.locks.insert(key.clone(), lock);
        }
        is_legal.then_some(next)
    }

    /// Whether `held` matches the lock table, ignoring `hidden` locks.
    fn matches_snapshot(&self, held: &[HeldLock], hidden: &[HiddenLock]) -> bool {
        let is_visible = |process: &str, resource: Option<&str>| {
            !hidden.iter().any(|h| h.covers(process, resource))
        };
        let mut unmatched: Vec<&HeldLock> = held
            .iter()
            .filter(|h| is_visible(&h.process, Some(&h.resource)))
            .collect();
        for (resource, lock) in &self.locks {
            for holder in &lock.holders {
                if !is_visible(&holder.process, resource.as_deref()) {
                    continue;
                }
                let same = |h: &HeldLock| {
                    Some(&h.resource) == resource.as_ref()
                        && h.process == holder.process
                        && h.mode == holder.mode
                        && (h.token == holder.token || h.token.is_none() || holder.token.is_none())
                };
                let Some(index) = unmatched.iter().position(|h| same(h)) else {
                    return false;
                };
                unmatched.remove(index);
            }
        }
        unmatched.is_empty()
    }

    /// What an operation finds, as the object of "it should have seen".
    pub(super) fn describe(&self, operation: &Operation) -> String {
        match operation.call {
            Call::Increment(_) | Call::Counter(_) | Call::Lost => self
                .counters
                .get(&operation.key)
                .map_or_else(|| "unknown".into(), u64::to_string),
            Call::Table(..) => {
                let held: Vec<String> = self
                    .locks
                    .iter()
                    .filter_map(|(key, lock)| describe_holders(key.as_deref(), lock))
                    .collect();
                if held.is_empty() {
                    "no lock held".into()
                } else {
                    held.join("; ")
                }
            }
            _ => {
                let lock = self.locks.get(&operation.key).cloned().unwrap_or_default();
                let held = describe_holders(None, &lock).unwrap_or_else(|| "a free lock".into());
                match operation.call {
                    Call::Acquire(_, Some(token)) if token <= lock.highest_token => {
                        format!("{held} (highest token so far: {})", lock.highest_token)
                    }
                    _ => held,
                }
            }
        }
    }
}

/// Describes a lock's holders; `None` if it is free.
fn describe_holders(name: Option<&str>, lock: &Lock) -> Option<String> {
    let mut holders = Vec::new();
    for holder in &lock.holders {
        let mut text = holder.process.to_string();
        if holder.mode == LockMode::Shared {
            text += " in shared mode";
        }
        if let Some(token) = holder.token {
            text += &format!(" with token {token}");
        }
        holders.push(text);
    }
    let name = name.map_or_else(|| "the lock".into(), |name| format!("lock {name}"));
    (!holders.is_empty()).then(|| format!("{name} held by {}", holders.join(" and ")))
}
