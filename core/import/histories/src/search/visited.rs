//! The configurations that a search has visited recently.
//!
//! A search meets a configuration again only by reordering operations that overlap, so it can
//! forget those that lie far behind it. Forgetting can cost time but never changes a verdict.

use super::config_set::ConfigSet;

/// The search moves this many operations, forward or back, before the older of two generations is
/// dropped.
const GENERATION_DEPTH: usize = 1_024;
/// How often a search can cross the whole history and still forget. After that it keeps everything,
/// so it reaches its limit and ends.
const CROSSINGS_MAX: usize = 4;

pub(super) struct VisitedConfigs {
    recent: ConfigSet,
    older: Option<ConfigSet>,
    /// The number of operations that were placed when `recent` was started.
    generation_start_depth: usize,
    generations_left: usize,
}

impl VisitedConfigs {
    /// For a history with this many operations in real-time order; 0 to forget nothing.
    pub(super) fn new(operations: usize) -> VisitedConfigs {
        VisitedConfigs {
            recent: ConfigSet::new(),
            older: None,
            generation_start_depth: 0,
            generations_left: CROSSINGS_MAX * (operations / GENERATION_DEPTH),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.recent.len() + self.older.as_ref().map_or(0, ConfigSet::len)
    }

    pub(super) fn memory_bytes(&self) -> usize {
        self.recent.memory_bytes() + self.older.as_ref().map_or(0, ConfigSet::memory_bytes)
    }

    /// Whether configurations on the current path may have been forgotten.
    pub(super) fn may_have_forgotten(&self) -> bool {
        self.older.is_some()
    }

    /// Adds a configuration of `depth` placed operations; false if it is known.
    pub(super) fn insert(&mut self, depth: usize, hash: u64, set: &[u64], state: u32) -> bool {
        if depth.abs_diff(self.generation_start_depth) >= GENERATION_DEPTH
            && self.generations_left > 0
        {
            self.older = Some(std::mem::replace(&mut self.recent, ConfigSet::new()));
            self.generation_start_depth = depth;
            self.generations_left -= 1;
        }
        self.older
            .as_ref()
            .is_none_or(|older| older.free_slot(hash, set, state).is_some())
            && self.recent.insert(hash, set, state)
    }
}
