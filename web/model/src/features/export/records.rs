//! Selects the records to export, on the page or in a worker.

use lightcone_diagram::{DiagramIndex, RecordFilter, message_kind_of_record};
use lightcone_engine::Run;
use lightcone_trace::RecordId;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordSelection {
    pub first: RecordId,
    /// The record after the last one.
    pub end: RecordId,
    /// Message kinds to omit.
    pub hidden: Vec<String>,
    /// If not empty, only the causal past of these records is exported.
    pub past_of: Vec<RecordId>,
}

impl RecordSelection {
    /// An upper bound on the number of records.
    pub fn max_len(&self) -> u32 {
        self.end - self.first
    }

    pub fn ids(&self, run: &Run) -> Vec<RecordId> {
        let filtered_index = (!self.past_of.is_empty())
            .then(|| DiagramIndex::filtered(run, RecordFilter::past_of(run, &self.past_of)));
        let is_hidden = |id: RecordId| {
            let kind = message_kind_of_record(run, run.trace().record(id));
            kind.is_some_and(|kind| self.hidden.iter().any(|hidden| hidden == kind))
        };
        let is_excluded = |id: RecordId| {
            filtered_index
                .as_ref()
                .is_some_and(|index| index.excludes(id))
                || is_hidden(id)
        };
        (self.first..self.end.min(run.trace().len()))
            .filter(|&id| !is_excluded(id))
            .collect()
    }
}
