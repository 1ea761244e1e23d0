//! Checks for locks: mutual exclusion, FIFO order and hold counts.

use super::AppliedCursor;
use crate::protocol::note::{LockNote, LockStatus};
use crate::protocol::setup::LockMode;
use crate::protocol::tree::{Path, TreeChange, node_name, parent, parse_queue_position};
use crate::protocol::{Entry, Note, ZkLock, Zxid};
use lightcone_lab_common::labels::quote_name;
use lightcone_protocol::{Check, CheckContext, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;
use std::rc::Rc;

/// A lock's node in the tree.
#[derive(Clone, Debug)]
pub(crate) struct LockNode {
    pub(crate) lock: Path,
    pub(crate) path: Path,
    pub(crate) shared: bool,
    pub(crate) client: NodeId,
    /// The zxid that created the node or, after a downgrade, the write node.
    pub(crate) token: Zxid,
    created_at: RecordId,
}

/// All live lock nodes by zxid, built from the transactions. `MutualExclusion` also removes a node
/// as soon as its client sends the delete.
#[derive(Clone, Debug, Default)]
pub(crate) struct LiveLockNodes {
    cursor: AppliedCursor,
    pub(crate) nodes: BTreeMap<Zxid, LockNode>,
}

impl LiveLockNodes {
    pub(crate) fn observe(&mut self, cx: &CheckContext<'_, ZkLock>, id: RecordId, record: &Record) {
        if let Some(entry) = self.cursor.advance(cx, record) {
            self.apply(id, entry);
        }
        // The read lock of a downgrade takes over the write lock's position, whatever its node is
        // called.
        if cx.ctx.setup.reentrant
            && let Some(state) =
                lock_note(cx, record).filter(|state| state.status == LockStatus::Granted)
            && let Some(lock_node) = self
                .nodes
                .values_mut()
                .find(|lock_node| lock_node.path == state.node)
        {
            lock_node.token = state.token;
        }
    }

    fn apply(&mut self, id: RecordId, entry: &Entry) {
        match &entry.txn.change {
            TreeChange::Create { path, .. } => {
                let (Some(position), Some(lock), Some(origin)) = (
                    parse_queue_position(node_name(path)),
                    parent(path),
                    entry.txn.origin,
                ) else {
                    return;
                };
                let lock = lock.into();
                let path = Rc::clone(path);
                let client = origin.client;
                self.nodes.insert(
                    entry.zxid,
                    LockNode {
                        lock,
                        path,
                        shared: position.shared,
                        client,
                        token: entry.zxid,
                        created_at: id,
                    },
                );
            }
            TreeChange::Delete { path } => {
                self.nodes.retain(|_, lock_node| lock_node.path != *path)
            }
            TreeChange::Close { deleted, .. } => self
                .nodes
                .retain(|_, lock_node| !deleted.contains(&lock_node.path)),
            _ => {}
        }
    }

    /// The first conflicting node with a lower token.
    fn first_blocker(&self, state: &LockNote) -> Option<&LockNode> {
        let conflicts =
            |lock_node: &LockNode| state.mode == LockMode::Exclusive || !lock_node.shared;
        self.nodes.values().find(|lock_node| {
            lock_node.token < state.token && lock_node.lock == state.path && conflicts(lock_node)
        })
    }
}

/// The lock state that a client reports in a record.
pub(crate) fn lock_note<'a>(
    cx: &CheckContext<'a, ZkLock>,
    record: &Record,
) -> Option<&'a LockNote> {
    if record.kind != RecordKind::State {
        return None;
    }
    match cx.history.note(record) {
        Some(Note::Lock(state)) => Some(state),
        _ => None,
    }
}

/// A lock is granted only after every conflicting lower node has been released or has expired.
#[derive(Clone, Debug, Default)]
pub(crate) struct MutualExclusion {
    lock_nodes: LiveLockNodes,
}

impl Check<ZkLock> for MutualExclusion {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        self.lock_nodes.observe(cx, id, record);
        let state = lock_note(cx, record)?;
        if state.status != LockStatus::Granted {
            if state.status == LockStatus::Released && cx.ctx.setup.reentrant {
                // After a downgrade, the read node and the write node share a token. So remove the
                // released node by its path.
                self.lock_nodes
                    .nodes
                    .retain(|_, lock_node| lock_node.path != state.node);
            } else if state.status == LockStatus::Released {
                self.lock_nodes.nodes.remove(&state.token);
            }
            return None;
        }
        let blocker = self.lock_nodes.first_blocker(state)?;
        let token = blocker.token;
        let me = cx.ctx.name(record.node);
        let other = cx.ctx.name(blocker.client);
        let explain = format!(
            "{me} is granted {} with token {}, but {other} still has a node with the earlier \
             token {token}.",
            quote_name(&state.path),
            state.token
        );
        Some(RuleViolation {
            explain,
            events: vec![blocker.created_at, id],
        })
    }
}

/// A lock's exclusive grants have increasing tokens. A grant is ignored if its node was already
/// deleted.
#[derive(Clone, Debug, Default)]
pub(crate) struct FifoGrants {
    lock_nodes: LiveLockNodes,
    /// The token and record of each lock's last exclusive grant.
    last_grants: BTreeMap<Path, (Zxid, RecordId)>,
}

impl Check<ZkLock> for FifoGrants {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        self.lock_nodes.observe(cx, id, record);
        let state = lock_note(cx, record)?;
        let exclusive = state.status == LockStatus::Granted && state.mode == LockMode::Exclusive;
        if !exclusive || !self.lock_nodes.nodes.contains_key(&state.token) {
            return None;
        }
        let previous = self
            .last_grants
            .insert(Rc::clone(&state.path), (state.token, id));
        let (last, record_id) = previous.filter(|(last, _)| *last >= state.token)?;
        let me = cx.ctx.name(record.node);
        let explain = format!(
            "{me} is granted {} out of order: token {} after token {last}.",
            quote_name(&state.path),
            state.token
        );
        Some(RuleViolation {
            explain,
            events: vec![record_id, id],
        })
    }
}

/// A client releases a lock only after every nested lock request has been matched by an unlock.
#[derive(Clone, Debug, Default)]
pub(crate) struct BalancedUnlock {
    /// The nested grants that no unlock has matched yet.
    nested: Vec<NestedGrant>,
}

/// A grant of a lock that the client already held.
#[derive(Clone, Copy, Debug)]
struct NestedGrant {
    token: Zxid,
    mode: LockMode,
    record_id: RecordId,
}

impl Check<ZkLock> for BalancedUnlock {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let mut pop_grant = |token, mode| {
            let position = self
                .nested
                .iter()
                .rposition(|grant| grant.token == token && grant.mode == mode)?;
            Some(self.nested.remove(position).record_id)
        };
        match cx.history.note(record)? {
            Note::Nested(nested) if nested.acquired => self.nested.push(NestedGrant {
                token: nested.token,
                mode: nested.mode,
                record_id: id,
            }),
            Note::Nested(nested) => {
                pop_grant(nested.token, nested.mode);
            }
            Note::Lock(state) if state.status == LockStatus::Released && state.was_granted => {
                let grant = pop_grant(state.token, state.mode)?;
                let me = cx.ctx.name(record.node);
                let lock = quote_name(&state.path);
                let explain = format!(
                    "{me} releases {lock}, although it has locked it more times than it has \
                     unlocked it."
                );
                return Some(RuleViolation {
                    explain,
                    events: vec![grant, id],
                });
            }
            _ => {}
        }
        None
    }
}
