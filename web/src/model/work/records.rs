//! Which records of a run are written, in a form that the helper in the background understands as well as the page.

use lightcone_core::engine::Run;
use lightcone_core::trace::RecordId;
use lightcone_core::views::diagram::{Index, Only, sort_of_record};
use serde::{Deserialize, Serialize};

/// Records that are written.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Chosen {
    /// The first of them.
    pub first: RecordId,
    /// The first one behind them.
    pub end: RecordId,
    /// Sorts of messages that are left out.
    pub hidden: Vec<String>,
    /// Where there are any: only the causal past of these records.
    pub past_of: Vec<RecordId>,
}

impl Chosen {
    /// How many records are looked at, at most.
    pub(crate) fn len(&self) -> u32 {
        self.end - self.first
    }

    /// The numbers of the records in a run.
    pub(crate) fn ids(&self, run: &Run) -> Vec<RecordId> {
        let only = (!self.past_of.is_empty()).then(|| Index::only_of(run, Only::past_of(run, &self.past_of)));
        let hidden = |id: RecordId| {
            let sort = sort_of_record(run, run.trace().record(id));
            sort.is_some_and(|sort| self.hidden.iter().any(|hidden| hidden == sort))
        };
        let left_out = |id: RecordId| only.as_ref().is_some_and(|index| index.leaves_out(id)) || hidden(id);
        (self.first..self.end.min(run.trace().len())).filter(|&id| !left_out(id)).collect()
    }
}
