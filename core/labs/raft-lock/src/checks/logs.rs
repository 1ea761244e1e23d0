//! Checks for logs, commits and applied entries.

use super::{applied_entry, is_full_check_due, persist_note, status_note};
use crate::protocol::locks::LockEffect;
use crate::protocol::note::SavedSnapshot;
use crate::protocol::setup::initial_disk;
use crate::protocol::{
    AppendResult, Ctx, Entry, Index, Log, Note, PersistNote, RaftLock, Role, Term,
};
use lightcone_base::shared_vec::SharedVec;
use lightcone_lab_common::same_prefix::SequencePosition;
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::rc::Rc;

/// Each server's log on disk, reconstructed from its writes.
#[derive(Clone, Debug)]
struct DiskLogs(Vec<Log>);

impl DiskLogs {
    fn new(ctx: &Ctx) -> DiskLogs {
        let disks =
            (0..ctx.setup.initial_states.len() as NodeId).map(|server| initial_disk(ctx, server));
        DiskLogs(disks.map(|disk| disk.log).collect())
    }

    fn log_of(&self, node: NodeId) -> &Log {
        &self.0[usize::from(node)]
    }

    fn write(&mut self, node: NodeId, saved: &PersistNote) {
        let log = &mut self.0[usize::from(node)];
        match saved.snapshot {
            Some(SavedSnapshot {
                index,
                term,
                installed: true,
            }) => log.install(index, term, None),
            // When a server compacts its own log, keep the entries for later checks.
            Some(SavedSnapshot {
                installed: false, ..
            }) => return,
            None => {}
        }
        log.truncate_from(saved.from);
        for entry in saved.entries.iter() {
            log.push(entry.clone());
        }
    }
}

/// The role and term that each server last reported.
#[derive(Clone, Debug)]
struct ReportedRoles(Vec<ReportedRole>);

#[derive(Clone, Copy, Debug)]
struct ReportedRole {
    role: Role,
    term: Term,
}

impl ReportedRoles {
    fn new(ctx: &Ctx) -> ReportedRoles {
        ReportedRoles(vec![
            ReportedRole {
                role: Role::Follower,
                term: 0
            };
            ctx.setup.servers.count()
        ])
    }

    fn observe(&mut self, cx: &CheckContext<'_, RaftLock>, record: &Record) {
        match record.kind {
            RecordKind::State => {
                if let Some(status) = status_note(cx, record) {
                    self.0[usize::from(record.node)] = ReportedRole {
                        role: status.role,
                        term: status.term,
                    };
                }
            }
            RecordKind::Crash if cx.ctx.setup.servers.has(record.node) => {
                self.0[usize::from(record.node)].role = Role::Follower;
            }
            _ => {}
        }
    }

    /// The term in which a server leads, if it does.
    fn leader_term(&self, node: NodeId) -> Option<Term> {
        let ReportedRole { role, term } = self.0[usize::from(node)];
        (role == Role::Leader).then_some(term)
    }
}

/// A leader's log only grows.
#[derive(Clone, Debug)]
pub(super) struct LeaderAppendOnly {
    logs: DiskLogs,
    roles: ReportedRoles,
}

impl LeaderAppendOnly {
    pub(super) fn new(ctx: &Ctx) -> LeaderAppendOnly {
        LeaderAppendOnly {
            logs: DiskLogs::new(ctx),
            roles: ReportedRoles::new(ctx),
        }
    }
}

impl Check<RaftLock> for LeaderAppendOnly {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        self.roles.observe(cx, record);
        if record.kind != RecordKind::Persist {
            return None;
        }
        let saved = persist_note(cx, record)?;
        let last = self.logs.log_of(record.node).last_index();
        self.logs.write(record.node, saved);
        let term = self.roles.leader_term(record.node)?;
        let overwrites_entries = saved.from <= last && saved.snapshot.is_none();
        // A write in a higher term means that the leader has just stepped down, so it is allowed.
        if !overwrites_entries || saved.term != Some(term) {
            return None;
        }
        let name = cx.ctx.name(record.node);
        let explain = format!(
            "{name}, leader of term {term}, overwrites its own log from index {} (last index: \
             {last}).",
            saved.from
        );
        Some(RuleViolation {
            explain,
            events: vec![id],
        })
    }
}

/// If two logs have the same term at an index, they are identical up to that index.
#[derive(Clone, Debug)]
pub(super) struct LogMatching {
    logs: DiskLogs,
    /// For each server, the record of its last disk write; 0 if it has written nothing.
    last_write: Vec<RecordId>,
}

impl LogMatching {
    pub(super) fn new(ctx: &Ctx) -> LogMatching {
        LogMatching {
            logs: DiskLogs::new(ctx),
            last_write: vec![0; ctx.setup.servers.count()],
        }
    }

    /// Compares two logs starting at `from`: entries with the same term must have the same command
    /// and the same preceding term. Returns `other` and the index of the first mismatch.
    fn find_pair_mismatch(
        &self,
        node: NodeId,
        other: NodeId,
        from: Index,
    ) -> Option<(NodeId, Index)> {
        let own_log = self.logs.log_of(node);
        let other_log = self.logs.log_of(other);
        for index in from.max(1)..=own_log.last_index().min(other_log.last_index()) {
            let (Some(a), Some(b)) = (own_log.entry(index), other_log.entry(index)) else {
                continue;
            };
            if a.term != b.term {
                continue;
            }
            if a.command != b.command {
                return Some((other, index));
            }
            if let (Some(a), Some(b)) = (own_log.term_at(index - 1), other_log.term_at(index - 1))
                && a != b
            {
                return Some((other, index - 1));
            }
        }
        None
    }

    /// Compares a server's log with all others, starting at `from`.
    fn find_mismatch(&self, node: NodeId, from: Index) -> Option<(NodeId, Index)> {
        (0..self.logs.0.len() as NodeId)
            .filter(|other| *other != node)
            .find_map(|other| self.find_pair_mismatch(node, other, from))
    }

    fn violation(
        &self,
        cx: &CheckContext<'_, RaftLock>,
        node: NodeId,
        mismatch: (NodeId, Index),
    ) -> RuleViolation {
        let (other, index) = mismatch;
        let one = cx.ctx.name(node);
        let two = cx.ctx.name(other);
        let explain = format!(
            "{one} and {two} have an entry with the same index and term, but their logs differ at \
             index {index}."
        );
        let mut events = vec![
            self.last_write[usize::from(node)],
            self.last_write[usize::from(other)],
        ];
        events.sort_unstable();
        events.dedup();
        RuleViolation { explain, events }
    }

    /// Compares all pairs of logs in full.
    fn check_all_pairs(&self, cx: &CheckContext<'_, RaftLock>) -> Option<RuleViolation> {
        let servers = self.logs.0.len() as NodeId;
        let pairs = (0..servers).flat_map(|one| (one + 1..servers).map(move |two| (one, two)));
        pairs.into_iter().find_map(|(one, two)| {
            let common_prefix = self
                .logs
                .log_of(one)
                .common_prefix_end(self.logs.log_of(two));
            let mismatch = self.find_pair_mismatch(one, two, common_prefix + 1)?;
            Some(self.violation(cx, one, mismatch))
        })
    }
}

impl Check<RaftLock> for LogMatching {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if is_full_check_due(id)
            && let Some(violation) = self.check_all_pairs(cx)
        {
            return Some(violation);
        }
        if record.kind != RecordKind::Persist {
            return None;
        }
        let saved = persist_note(cx, record)?;
        self.logs.write(record.node, saved);
        self.last_write[usize::from(record.node)] = id;
        let mismatch = self.find_mismatch(record.node, saved.from)?;
        Some(self.violation(cx, record.node, mismatch))
    }

    fn settled(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        _processes: &[ProcessView<'_, RaftLock>],
    ) -> Option<RuleViolation> {
        self.check_all_pairs(cx)
    }
}

/// Every later leader has all committed entries and never removes one from any log.
///
/// A delayed message from an earlier leader may still remove one, but only on a server that was not
/// part of the majority.
#[derive(Clone, Debug)]
pub(super) struct LeaderCompleteness {
    logs: DiskLogs,
    roles: ReportedRoles,
    /// The applied entries, in log order.
    committed: SharedVec<CommittedEntry>,
    /// Indexed by server.
    verified: Vec<VerifiedPrefix>,
}

/// An entry at the time when it was first applied.
#[derive(Clone, Copy, Debug, Default)]
struct CommittedEntry {
    term: Term,
    /// The term of the server that applied it.
    commit_term: Term,
    record_id: RecordId,
}

/// How much of a leader's log has been verified, and in which term.
#[derive(Clone, Copy, Debug, Default)]
struct VerifiedPrefix {
    term: Term,
    until: Index,
}

impl LeaderCompleteness {
    pub(super) fn new(ctx: &Ctx) -> LeaderCompleteness {
        let committed = SharedVec::default();
        let verified = vec![VerifiedPrefix::default(); ctx.setup.servers.count()];
        LeaderCompleteness {
            logs: DiskLogs::new(ctx),
            roles: ReportedRoles::new(ctx),
            committed,
            verified,
        }
    }

    /// The first entry after `from` that was committed before `term` and is missing from `log`.
    fn first_missing_entry(&self, log: &Log, term: Term, from: Index) -> Option<(Index, RecordId)> {
        let from = from.max(log.base());
        self.committed
            .iter_from(from as usize)
            .zip(from + 1..)
            .find_map(|(entry, index)| {
                (entry.commit_term < term && log.term_at(index) != Some(entry.term))
                    .then_some((index, entry.record_id))
            })
    }

    /// If `node` is a leader, checks the part of its log that is not verified yet.
    fn check_leader(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        node: NodeId,
    ) -> Option<RuleViolation> {
        let term = self.roles.leader_term(node)?;
        let VerifiedPrefix {
            term: verified_term,
            until,
        } = self.verified[usize::from(node)];
        // Which entries a leader must have depends on its term, so start again in a new term.
        let from = if verified_term == term { until } else { 0 };
        let missing = self.first_missing_entry(self.logs.log_of(node), term, from);
        let Some((index, record_id)) = missing else {
            self.verified[usize::from(node)] = VerifiedPrefix {
                term,
                until: self.committed.len() as Index,
            };
            return None;
        };
        let explain = format!(
            "{} is the leader of term {term} but is missing entry {index}, which was committed in \
             an earlier term.",
            cx.ctx.name(node)
        );
        Some(RuleViolation {
            explain,
            events: vec![record_id, id],
        })
    }

    fn check_all_leaders(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
    ) -> Option<RuleViolation> {
        self.verified.fill(VerifiedPrefix::default());
        (0..self.logs.0.len() as NodeId).find_map(|node| self.check_leader(cx, id, node))
    }

    /// Applies a write. Returns the first entry it removes that was committed in the server's term
    /// or earlier.
    fn write_and_find_erased(
        &mut self,
        node: NodeId,
        saved: &PersistNote,
    ) -> Option<(Index, RecordId)> {
        let last = self
            .logs
            .log_of(node)
            .last_index()
            .min(self.committed.len() as Index);
        let current_term = saved.term.unwrap_or(self.roles.0[usize::from(node)].term);
        let committed_entry = |logs: &DiskLogs, index: Index| {
            let CommittedEntry {
                term,
                commit_term,
                record_id,
            } = *self.committed.at(index as usize - 1);
            (commit_term <= current_term && logs.log_of(node).term_at(index) == Some(term))
                .then_some((index, record_id))
        };

        // Note the committed entries that the write could replace, then apply it.
        let held_before: Vec<(Index, RecordId)> = (saved.from..=last)
            .filter_map(|index| committed_entry(&self.logs, index))
            .collect();
        self.logs.write(node, saved);

        // The part of the log that the write changed has to be verified again.
        let verified = &mut self.verified[usize::from(node)].until;
        *verified = if saved.snapshot.is_some() {
            0
        } else {
            (*verified).min(saved.from.saturating_sub(1))
        };

        // An entry that is now covered by the snapshot does not count as erased.
        held_before.into_iter().find(|(index, _)| {
            *index > self.logs.log_of(node).base() && committed_entry(&self.logs, *index).is_none()
        })
    }
}

impl Check<RaftLock> for LeaderCompleteness {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        self.roles.observe(cx, record);
        if is_full_check_due(id)
            && let Some(violation) = self.check_all_leaders(cx, id)
        {
            return Some(violation);
        }
        match record.kind {
            RecordKind::State => self.check_leader(cx, id, record.node),
            RecordKind::Deliver => {
                let applied = applied_entry(cx, record)?;
                if applied.index as usize == self.committed.len() + 1 {
                    let term = self.roles.0[usize::from(record.node)].term;
                    self.committed.push(CommittedEntry {
                        term: applied.entry.term,
                        commit_term: term,
                        record_id: id,
                    });
                }
                None
            }
            RecordKind::Persist => {
                let (index, record_id) =
                    self.write_and_find_erased(record.node, persist_note(cx, record)?)?;
                let explain = format!(
                    "{} deletes entry {index}, which is already committed.",
                    cx.ctx.name(record.node)
                );
                Some(RuleViolation {
                    explain,
                    events: vec![record_id, id],
                })
            }
            _ => None,
        }
    }

    fn settled(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        _processes: &[ProcessView<'_, RaftLock>],
    ) -> Option<RuleViolation> {
        self.check_all_leaders(cx, cx.history.trace.len() - 1)
    }
}

/// An applied entry and its effects, which must be the same on all servers.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct AppliedEffects {
    entry: Entry,
    effects: Rc<[LockEffect]>,
}

pub(super) fn applied_effects(
    cx: &CheckContext<'_, RaftLock>,
    record: &Record,
) -> Option<(SequencePosition, AppliedEffects)> {
    let applied = applied_entry(cx, record)?;
    Some((
        SequencePosition::At(applied.index as usize - 1),
        AppliedEffects {
            entry: applied.entry.clone(),
            effects: Rc::clone(&applied.effects),
        },
    ))
}

pub(super) fn describe_mismatch(
    cx: &CheckContext<'_, RaftLock>,
    position: usize,
    first: (NodeId, &AppliedEffects),
    other: (NodeId, &AppliedEffects),
) -> String {
    let (first_node, first_applied) = first;
    let (other_node, other_applied) = other;
    let index = position + 1;
    let other_name = cx.ctx.name(other_node);
    let first_name = cx.ctx.name(first_node);
    let other_term = other_applied.entry.term;
    let first_term = first_applied.entry.term;
    format!(
        "At index {index}, {other_name} applies an entry from term {other_term}, but {first_name} \
         applied a different one from term {first_term}."
    )
}

/// A leader commits by counting replicas only for entries of its own term.
#[derive(Clone, Debug)]
pub(super) struct CommitCurrentTerm {
    logs: DiskLogs,
    roles: ReportedRoles,
    /// For each server, its commit index when it last applied an entry.
    commits: Vec<Index>,
}

impl CommitCurrentTerm {
    pub(super) fn new(ctx: &Ctx) -> CommitCurrentTerm {
        CommitCurrentTerm {
            logs: DiskLogs::new(ctx),
            roles: ReportedRoles::new(ctx),
            commits: vec![0; ctx.setup.servers.count()],
        }
    }
}

impl Check<RaftLock> for CommitCurrentTerm {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        self.roles.observe(cx, record);
        match record.kind {
            RecordKind::Persist => self.logs.write(record.node, persist_note(cx, record)?),
            RecordKind::Deliver => {
                let commit = applied_entry(cx, record)?.commit;
                let previous =
                    std::mem::replace(&mut self.commits[usize::from(record.node)], commit);
                let term = self.roles.leader_term(record.node)?;
                let entry_term = self.logs.log_of(record.node).term_at(commit)?;
                if commit > previous && entry_term != term {
                    let name = cx.ctx.name(record.node);
                    let explain = format!(
                        "{name}, leader of term {term}, commits up to entry {commit}, which is \
                         from term {entry_term}."
                    );
                    return Some(RuleViolation {
                        explain,
                        events: vec![id],
                    });
                }
            }
            _ => {}
        }
        None
    }
}

/// Between restarts, the commit index never decreases and entries are applied consecutively.
#[derive(Clone, Debug)]
pub(super) struct CommitMonotonic {
    /// Indexed by server.
    indices: Vec<ServerIndices>,
}

/// A server's commit index and last applied index.
#[derive(Clone, Copy, Debug, Default)]
struct ServerIndices {
    commit: Index,
    applied: Index,
}

impl CommitMonotonic {
    pub(super) fn new(servers: usize) -> CommitMonotonic {
        CommitMonotonic {
            indices: vec![ServerIndices::default(); servers],
        }
    }

    /// The commit index and applied index that a record reports. Boots and installed snapshots
    /// reset the baseline.
    fn reported_indices(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        record: &Record,
    ) -> Option<(Index, Option<Index>)> {
        let previous = self.indices.get_mut(usize::from(record.node))?;
        match (record.kind, cx.history.note(record)?) {
            (RecordKind::Boot | RecordKind::Restart, Note::Booted(booted)) => {
                let index = booted.snapshot.map_or(0, |(index, _)| index);
                *previous = ServerIndices {
                    commit: index,
                    applied: index,
                };
                None
            }
            (RecordKind::Persist, Note::Saved(saved)) => {
                if let Some(SavedSnapshot {
                    index,
                    installed: true,
                    ..
                }) = saved.snapshot
                {
                    *previous = ServerIndices {
                        commit: index,
                        applied: index,
                    };
                }
                None
            }
            (RecordKind::Receive, Note::Appended(appended)) => match appended.result {
                AppendResult::Accepted { commit, .. } => Some((commit, None)),
                _ => None,
            },
            (RecordKind::Deliver, Note::Applied(applied)) => {
                Some((applied.commit, Some(applied.index)))
            }
            _ => None,
        }
    }
}

impl Check<RaftLock> for CommitMonotonic {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if !matches!(
            record.kind,
            RecordKind::Boot
                | RecordKind::Restart
                | RecordKind::Persist
                | RecordKind::Receive
                | RecordKind::Deliver
        ) {
            return None;
        }
        let (commit, applied) = self.reported_indices(cx, record)?;
        let previous = &mut self.indices[usize::from(record.node)];
        let name = cx.ctx.name(record.node);
        let before = *previous;
        *previous = ServerIndices {
            commit,
            applied: applied.unwrap_or(before.applied),
        };
        if commit < before.commit {
            let explain = format!(
                "{name}'s commit index decreased from {} to {commit}.",
                before.commit
            );
            return Some(RuleViolation {
                explain,
                events: vec![id],
            });
        }
        let index = applied?;
        if index == before.applied + 1 {
            return None;
        }
        let explain = format!(
            "{name} applies entry {index} directly after entry {}.",
            before.applied
        );
        Some(RuleViolation {
            explain,
            events: vec![id],
        })
    }
}
