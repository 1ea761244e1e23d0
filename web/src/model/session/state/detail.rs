//! How much the diagram shows.

use lightcone_core::engine::Run;
use lightcone_core::tables::ClockLabels;
use lightcone_core::trace::RecordId;
use lightcone_core::views::diagram::{LINK_LAYER, message_kind_of_record};

#[derive(Clone)]
pub(crate) struct Detail {
    pub labels: ClockLabels,
    /// Whether the story axis shows routine messages such as heartbeats.
    pub routine: bool,
    /// Hidden message kinds.
    pub hidden: Vec<&'static str>,
}

impl Detail {
    pub(crate) fn new(labels: ClockLabels) -> Detail {
        Detail { labels, routine: false, hidden: vec![LINK_LAYER] }
    }

    pub(crate) fn hides(&self, run: &Run, id: RecordId) -> bool {
        message_kind_of_record(run, run.trace().record(id)).is_some_and(|kind| self.hidden.contains(&kind))
    }

    pub(crate) fn toggle_hidden(&mut self, kind: &'static str) {
        match self.hidden.iter().position(|k| *k == kind) {
            Some(i) => drop(self.hidden.remove(i)),
            None => self.hidden.push(kind),
        }
    }
}
