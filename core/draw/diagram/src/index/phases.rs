//! The phases of a run: terms with their leaders, or whatever a lab counts.
//!
//! Phases are derived from changes of bands, so the engine does not need to know about them.

use lightcone_spec::Phases;
use lightcone_trace::frame::Band;
use lightcone_trace::{BandChange, NodeId, RecordId};

/// A period with one number and at most one leader. It lasts until the next phase starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Phase {
    pub from_us: u64,
    /// The record that starts it, such as the vote that completes a majority.
    pub record: RecordId,
    /// The highest number that any process has had so far.
    pub number: u32,
    pub leader: Option<NodeId>,
}

impl Phase {
    pub fn text(&self, spec: &Phases, names: &[String]) -> String {
        match self.leader {
            Some(leader) => format!(
                "{} {}, {} leads",
                spec.word,
                self.number,
                names[usize::from(leader)]
            ),
            None => format!("{} {}, no leader", spec.word, self.number),
        }
    }
}

/// Derives phases from band changes.
#[derive(Clone, Debug, Default)]
pub struct PhaseTracker {
    /// Each process's current band, if it is that of a leader, a candidate or a follower.
    bands: Vec<Option<Band>>,
    pub phases: Vec<Phase>,
}

impl PhaseTracker {
    pub fn add_band_change(
        &mut self,
        spec: &Phases,
        process_count: usize,
        change: &BandChange,
        at_us: u64,
    ) {
        self.bands.resize(process_count, None);
        self.bands[usize::from(change.node)] =
            change.band.filter(|band| spec.is_phase_band(band.word));
        let numbers = self.bands.iter().flatten().filter_map(|band| band.number);
        let number = numbers
            .chain(self.phases.last().map(|phase| phase.number))
            .max()
            .unwrap_or(0);
        let leads = |band: &Option<Band>| {
            band.is_some_and(|b| b.word == spec.leads && b.number == Some(number))
        };
        let leader = self.bands.iter().position(leads).map(|node| node as NodeId);
        let phase = Phase {
            from_us: at_us,
            record: change.record,
            number,
            leader,
        };
        let is_same = |last: &Phase| (last.number, last.leader) == (number, leader);
        // If a different phase started at this same time, it has zero length, so drop it.
        if self
            .phases
            .last()
            .is_some_and(|last| last.from_us == at_us && !is_same(last))
        {
            self.phases.pop();
        }
        if !self.phases.last().is_some_and(is_same) {
            self.phases.push(phase);
        }
    }
}
