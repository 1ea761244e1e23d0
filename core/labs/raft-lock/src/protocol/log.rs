//! The replicated log (Figure 2, §5.3): entries by index, without the prefix that a snapshot
//! covers.

pub(crate) mod config;

use super::{Command, Config, Ctx, Index, Term};
use borsh::BorshSerialize;
use std::rc::Rc;

/// One entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Entry {
    /// The term in which a leader created the entry.
    pub(crate) term: Term,
    pub(crate) command: Rc<Command>,
}

/// The rules of an append that a switch can turn off.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SkippedChecks {
    /// Skips the comparison of `prev_term`.
    pub(crate) no_log_check: bool,
    /// Removes all entries after the new ones, even without a conflict.
    pub(crate) truncate_on_stale: bool,
}

/// What an append did to a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct AppendSummary {
    /// The last index that is now known to agree with the leader's log.
    pub(crate) last_new: Index,
    /// The first index that changed, if any.
    pub(crate) first_changed: Option<Index>,
    /// Number of entries removed.
    pub(crate) dropped: u32,
}

/// Why an append was rejected. Lets the leader skip back a whole term at a time (end of §5.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Conflict {
    /// The follower's conflicting term; `None` if its log is too short.
    pub(crate) term: Option<Term>,
    /// The first index of that term, or the index after the follower's last entry.
    pub(crate) index: Index,
}

/// The term and index of the last entry of a log. A greater value is more up-to-date (§5.4.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub(crate) struct LogEnd {
    pub(crate) term: Term,
    pub(crate) index: Index,
}

/// A log. Indices count from 1; everything up to `base` is in a snapshot.
#[derive(Clone, Debug, Default)]
pub(crate) struct Log {
    base: Index,
    base_term: Term,
    entries: lightcone_base::shared_vec::SharedVec<Entry>,
    /// The configuration entries in order, including the last one that the snapshot covers.
    configs: Vec<(Index, Config)>,
}

impl Log {
    /// The last compacted index, or 0 if there is no snapshot.
    pub(crate) fn base(&self) -> Index {
        self.base
    }

    pub(crate) fn last_index(&self) -> Index {
        self.base + self.entries.len() as Index
    }

    pub(crate) fn last_term(&self) -> Term {
        self.term_at(self.last_index()).unwrap_or(0)
    }

    /// The term at an index: 0 at index 0, `None` before `base` or past the end.
    pub(crate) fn term_at(&self, index: Index) -> Option<Term> {
        if index == self.base {
            return Some(self.base_term);
        }
        self.entry(index).map(|entry| entry.term)
    }

    pub(crate) fn entry(&self, index: Index) -> Option<&Entry> {
        self.entries.get(index.checked_sub(self.base + 1)? as usize)
    }

    /// The entries starting at `from`, with their indices.
    pub(crate) fn iter_from(&self, from: Index) -> impl Iterator<Item = (Index, &Entry)> {
        let from = from.max(self.base + 1);
        (from..).zip(self.entries.iter_from((from - self.base - 1) as usize))
    }

    /// The end of the common prefix of two logs, comparing commands by pointer. Returns 0 if their
    /// bases differ.
    pub(crate) fn common_prefix_end(&self, other: &Log) -> Index {
        if self.base != other.base {
            return 0;
        }
        let len = self.entries.len().min(other.entries.len());
        let mut prefix_len = 0;
        while prefix_len < len {
            let own_entries = self.entries.slice_in_block(prefix_len, len);
            let other_entries = other.entries.slice_in_block(prefix_len, len);
            let pairs = own_entries.iter().zip(other_entries);
            let count = own_entries
                .len()
                .min(other_entries.len())
                .min(len - prefix_len);
            let equal =
                |(a, b): &(&Entry, &Entry)| a.term == b.term && Rc::ptr_eq(&a.command, &b.command);
            let equal_count = pairs.take(count).take_while(equal).count();
            prefix_len += equal_count;
            if equal_count < count {
                break;
            }
        }
        self.base + prefix_len as Index
    }

    /// At most `max_entries` entries from an index on; 0 means no limit.
    pub(crate) fn slice(&self, from: Index, max_entries: usize) -> Vec<Entry> {
        let max_entries = if max_entries == 0 {
            usize::MAX
        } else {
            max_entries
        };
        self.iter_from(from)
            .take(max_entries)
            .map(|(_, entry)| entry.clone())
            .collect()
    }

    /// The last configuration entry up to `index`.
    pub(crate) fn config_entry(&self, index: Index) -> Option<(Index, Config)> {
        self.configs
            .iter()
            .rfind(|(entry_index, _)| *entry_index <= index)
            .copied()
    }

    /// The configuration in effect at `index`.
    pub(crate) fn config_at(&self, ctx: &Ctx, index: Index) -> Config {
        self.config_entry(index)
            .map_or(ctx.setup.config, |(_, config)| config)
    }

    /// The index of the latest configuration entry, or 0 if there is none.
    pub(crate) fn config_index(&self) -> Index {
        self.configs.last().map_or(0, |(index, _)| *index)
    }

    pub(crate) fn push(&mut self, entry: Entry) -> Index {
        if let Command::Configure(config) = *entry.command {
            self.configs.push((self.last_index() + 1, config));
        }
        self.entries.push(entry);
        self.last_index()
    }

    /// Removes the entry at `from` and all later ones.
    pub(crate) fn truncate_from(&mut self, from: Index) {
        self.entries
            .truncate(from.saturating_sub(self.base + 1) as usize);
        let last = self.last_index();
        self.configs.retain(|(index, _)| *index <= last);
    }

    /// Whether a candidate's log is at least as up-to-date as this one (§5.4.1).
    pub(crate) fn is_candidate_up_to_date(&self, last_term: Term, last_index: Index) -> bool {
        (last_term, last_index) >= (self.last_term(), self.last_index())
    }

    /// The receiver's part of AppendEntries, points 2 to 4 of Figure 2.
    pub(crate) fn append_entries(
        &mut self,
        prev_index: Index,
        prev_term: Term,
        entries: &[Entry],
        skipped: SkippedChecks,
    ) -> Result<AppendSummary, Conflict> {
        // Step 2: the log must contain the previous entry.
        if prev_index > self.last_index() {
            return Err(Conflict {
                term: None,
                index: self.last_index() + 1,
            });
        }
        // Entries covered by a snapshot are committed, so they always match.
        if let Some(term) = self.term_at(prev_index)
            && term != prev_term
            && !skipped.no_log_check
        {
            return Err(Conflict {
                term: Some(term),
                index: self.first_index_of_term(prev_index, term),
            });
        }

        // Steps 3 and 4: replace the log from the first entry that differs. If none differs, keep
        // the later entries, because the append may be a delayed one.
        let last_new = prev_index + entries.len() as Index;
        let old_last = self.last_index();
        let first_new = (prev_index + 1..)
            .zip(entries)
            .find(|(index, entry)| *index > self.base && self.term_at(*index) != Some(entry.term));
        let mut first_changed = first_new.map(|(index, _)| index);
        if let Some(from) = first_changed {
            self.truncate_from(from);
            for entry in &entries[(from - prev_index - 1) as usize..] {
                self.push(entry.clone());
            }
        } else if skipped.truncate_on_stale && last_new < old_last && last_new >= self.base {
            self.truncate_from(last_new + 1);
            first_changed = Some(last_new + 1);
        }

        let dropped = first_changed.map_or(0, |from| (old_last + 1).saturating_sub(from));
        Ok(AppendSummary {
            last_new,
            first_changed,
            dropped,
        })
    }

    fn first_index_of_term(&self, from: Index, term: Term) -> Index {
        let mut index = from;
        while index > self.base + 1 && self.term_at(index - 1) == Some(term) {
            index -= 1;
        }
        index
    }

    /// The leader's next index after a conflict: just past its last entry of the conflicting term,
    /// if it has one.
    pub(crate) fn next_index_after_conflict(&self, conflict: Conflict) -> Index {
        let Some(term) = conflict.term else {
            return conflict.index;
        };
        let mut index = self.last_index();
        while index > self.base && self.term_at(index).is_some_and(|t| t > term) {
            index -= 1;
        }
        if index > self.base && self.term_at(index) == Some(term) {
            index + 1
        } else {
            conflict.index
        }
    }

    /// Discards the entries up to `index`, which a snapshot now covers (§7).
    pub(crate) fn compact(&mut self, index: Index, term: Term) {
        self.rebase(index, term, self.config_entry(index));
    }

    fn rebase(&mut self, index: Index, term: Term, config: Option<(Index, Config)>) {
        let rest = self.slice(index + 1, 0);
        self.configs = Vec::from_iter(config);
        self.base = index;
        self.base_term = term;
        self.entries = lightcone_base::shared_vec::SharedVec::default();
        for entry in rest {
            self.push(entry);
        }
    }

    /// Installs a leader's snapshot. Later entries are kept only if the log contains the snapshot's
    /// last entry (§7).
    pub(crate) fn install(&mut self, index: Index, term: Term, config: Option<(Index, Config)>) {
        if self.term_at(index) != Some(term) {
            self.truncate_from(self.base + 1);
        }
        self.rebase(index, term, config);
    }
}

/// The leader's new commit index: the highest entry of its own term that a majority has (§5.3,
/// §5.4.2). `matched` has one index per server, including the leader.
pub(crate) fn commit_index(
    config: Config,
    matched: &[Index],
    log: &Log,
    term: Term,
    commit: Index,
    any_term: bool,
) -> Index {
    let majority = config.quorum_value(matched);
    let term_is_current = any_term || log.term_at(majority) == Some(term);
    if majority > commit && term_is_current {
        majority
    } else {
        commit
    }
}
