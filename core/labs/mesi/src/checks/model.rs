//! A model of cache states, memory and latest writes, built from the trace.

use crate::protocol::line::value_json;
use crate::protocol::note::{ChangeCause, CommitNote, ServedAccess};
use crate::protocol::{Ctx, LineContent, Note};
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_trace::{NodeId, RecordId};
use std::collections::BTreeMap;
use std::rc::Rc;

/// A line in a cache.
#[derive(Clone, Debug)]
pub(super) struct LineCopy {
    pub(super) state: LineState,
    pub(super) content: LineContent,
    /// The record of its last change.
    pub(super) changed_at: RecordId,
}

/// A line's most recently written content.
#[derive(Clone, Debug, Default)]
struct LatestWrite {
    content: LineContent,
    /// The records of the last writes, by key.
    writes: BTreeMap<Rc<str>, RecordId>,
    /// The cache that flushes the line in the open transaction.
    flushing_cache: Option<NodeId>,
    /// The flushing cache has crashed. The commit will show whether its value reached the bus.
    in_doubt: bool,
    /// The cache that crashed during its write-back of the line.
    crashed_in_write_back: Option<NodeId>,
    /// A holder has crashed and memory may be stale. The next transaction shows whether the latest
    /// value survived.
    is_orphaned: bool,
    /// The content of the caches that have snooped the open BusUpd. Their reads come after it in
    /// bus order.
    updated_copies: BTreeMap<NodeId, LineContent>,
}

/// A read's actual and expected values, as JSON.
pub(super) struct ObservedRead {
    pub(super) key: Rc<str>,
    pub(super) actual: String,
    pub(super) expected: String,
    pub(super) write_record: Option<RecordId>,
}

/// The system as an outside observer sees it.
#[derive(Clone, Debug)]
pub(super) struct ObserverModel {
    /// The valid copies, by line name and then by cache.
    copies: BTreeMap<Rc<str>, BTreeMap<NodeId, LineCopy>>,
    memory: BTreeMap<Rc<str>, LineContent>,
    latest_writes: BTreeMap<Rc<str>, LatestWrite>,
    /// The line of the transaction that is on the bus; `None` while the bus is idle.
    open_line: Option<Rc<str>>,
    /// Whether the protocol has the state O.
    has_owner: bool,
}

impl ObserverModel {
    pub(super) fn new(ctx: &Ctx) -> ObserverModel {
        let memory: BTreeMap<Rc<str>, LineContent> = ctx.setup.memory.iter().cloned().collect();
        let latest = |(name, content): (&Rc<str>, &LineContent)| {
            (
                Rc::clone(name),
                LatestWrite {
                    content: content.clone(),
                    ..LatestWrite::default()
                },
            )
        };
        // Take the caches' initial contents from their first records, since a cache may crash
        // partway through them.
        ObserverModel {
            copies: BTreeMap::new(),
            latest_writes: memory.iter().map(latest).collect(),
            memory,
            open_line: None,
            has_owner: ctx.setup.protocol().has_owner(),
        }
    }

    /// The valid copies of a line.
    pub(super) fn copies(&self, line: &str) -> impl Iterator<Item = (NodeId, &LineCopy)> {
        self.copies
            .get(line)
            .into_iter()
            .flatten()
            .map(|(cache, copy)| (*cache, copy))
    }

    pub(super) fn memory_content(&self, line: &str) -> LineContent {
        self.memory.get(line).cloned().unwrap_or_default()
    }

    /// The expected content of a clean copy: the owner's if there is one, otherwise memory's.
    /// `None` while it is unknown whether a crashed owner's value survived.
    pub(super) fn expected_clean_content(
        &self,
        line: &str,
        state: LineState,
    ) -> Option<LineContent> {
        let owner = self
            .copies(line)
            .find(|(_, copy)| copy.state == LineState::O);
        if let Some((_, owner)) = owner
            && state == LineState::S
        {
            return Some(owner.content.clone());
        }
        let latest = self.latest_writes.get(line);
        if latest.is_some_and(|latest| latest.is_orphaned) {
            return None;
        }
        Some(self.memory_content(line))
    }

    /// Whether a transaction is open on a line.
    pub(super) fn has_open_transaction(&self, line: &str) -> bool {
        self.open_line.as_deref() == Some(line)
    }

    /// Applies a record to the model. For a read, returns the values to compare.
    pub(super) fn apply(
        &mut self,
        id: RecordId,
        node: NodeId,
        note: &Note,
    ) -> Option<ObservedRead> {
        match note {
            Note::Changed(change) => {
                let line = &change.line.name;
                let copies = self.copies.entry(Rc::clone(line)).or_default();
                if change.to.is_valid() {
                    copies.insert(
                        node,
                        LineCopy {
                            state: change.to,
                            content: change.after.clone(),
                            changed_at: id,
                        },
                    );
                } else {
                    copies.remove(&node);
                }
                let latest = self.latest_writes.entry(Rc::clone(line)).or_default();
                latest.crashed_in_write_back = change.in_doubt.then_some(node);
                // A dirty copy means that the line has an owner again.
                latest.is_orphaned &= !change.to.is_dirty();
                if change.cause == ChangeCause::InitialContents && change.to.is_dirty() {
                    latest.content = change.after.clone();
                }
                if change.cause == ChangeCause::Event(CacheEvent::BusUpd) {
                    latest.updated_copies.insert(node, change.after.clone());
                }
                if change.flushed || change.supplied_dirty {
                    latest.flushing_cache = Some(node);
                }
                if let Some((key, value)) = &change.written_word {
                    latest.content = latest.content.with_value(key, value);
                    latest.writes.insert(Rc::clone(key), id);
                }
                if change.cause == ChangeCause::Crash && change.from == LineState::M {
                    // The latest value is lost, so reads must now return memory's.
                    latest.content = self.memory.get(line).cloned().unwrap_or_default();
                    latest.writes.clear();
                } else if change.cause == ChangeCause::Crash && self.has_owner {
                    latest.is_orphaned = true;
                }
            }
            Note::Doubt { line, .. } => {
                let latest = self.latest_writes.entry(Rc::clone(&line.name)).or_default();
                latest.in_doubt |= latest.flushing_cache == Some(node);
            }
            Note::Committed(commit) => self.apply_commit(commit),
            Note::Bus(bus) => {
                if bus.ended.is_some() {
                    self.open_line = None;
                }
                if let Some(started) = &bus.started {
                    self.open_line = Some(Rc::clone(&started.line.name));
                }
            }
            Note::Served(served) => return self.apply_access(id, node, served),
            Note::Told(..) | Note::Waits { .. } => {}
        }
        None
    }

    fn apply_commit(&mut self, commit: &CommitNote) {
        let line = &commit.line.name;
        let has_copy = self.copies(line).next().is_some();
        self.memory.insert(Rc::clone(line), commit.memory.clone());
        let latest = self.latest_writes.entry(Rc::clone(line)).or_default();
        latest.flushing_cache = None;
        latest.updated_copies.clear();
        if let Some(word) = &commit.written_word {
            latest.content = latest.content.overwritten_by(word);
        }

        // After a crash, the commit shows which value survived. In the three cases below, reads
        // must return memory's value from now on.
        let is_crashed_write_back = commit.transaction == Transaction::WriteBack
            && latest.crashed_in_write_back == Some(commit.requester);
        let no_copy_left =
            !has_copy && (commit.supplier.is_none() || commit.transaction == Transaction::Rescue);
        let rescued = commit.transaction == Transaction::Rescue;
        let is_orphaned = latest.is_orphaned || rescued;
        let was_in_doubt = std::mem::take(&mut latest.in_doubt);
        let flush_in_doubt =
            was_in_doubt && (commit.flushed_by.is_some() || commit.supplier.is_none());
        let is_orphan_lost = is_orphaned && no_copy_left;
        if flush_in_doubt || is_crashed_write_back || is_orphan_lost {
            latest.content = commit.memory.clone();
            latest.writes.clear();
        }
        // Memory can still be stale if the owner supplied the line and crashed before the commit.
        latest.is_orphaned &= !rescued && latest.content != commit.memory;
    }

    fn apply_access(
        &mut self,
        id: RecordId,
        node: NodeId,
        served: &ServedAccess,
    ) -> Option<ObservedRead> {
        let line = &served.line.name;
        let latest = self.latest_writes.entry(Rc::clone(line)).or_default();
        if !served.is_write {
            let visible = latest.updated_copies.get(&node).unwrap_or(&latest.content);
            return Some(ObservedRead {
                key: Rc::clone(&served.key),
                actual: value_json(served.value.as_ref()).into(),
                expected: value_json(visible.get(&served.key)).into(),
                write_record: latest.writes.get(&served.key).copied(),
            });
        }
        if !served.write_recorded
            && let Some(value) = &served.value
        {
            latest.content = latest.content.with_value(&served.key, value);
            latest.writes.insert(Rc::clone(&served.key), id);
            if let Some(copy) = self
                .copies
                .get_mut(line)
                .and_then(|copies| copies.get_mut(&node))
            {
                copy.content = copy.content.with_value(&served.key, value);
            }
        }
        None
    }
}
