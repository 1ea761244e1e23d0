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
pub(super) struct PhaseTracker {
    /// Each process's current band, if it is that of a leader, a candidate or a follower.
    bands: Vec<Option<Band>>,
    pub(super) phases: Vec<Phase>,
}

impl PhaseTracker {
    pub(super) fn add_band_change(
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

#[cfg(test)]
mod tests {
    use super::*;

    const SPEC: Phases = Phases {
        word: "term",
        leads: "leader",
        stands: &["candidate"],
        follows: &["follower"],
    };

    type Change = (u64, NodeId, Option<(&'static str, u32)>);

    fn phases(changes: &[Change]) -> Vec<(u64, u32, Option<NodeId>)> {
        let mut tracker = PhaseTracker::default();
        for &(at_us, node, band) in changes {
            let band = band.map(|(word, number)| Band {
                word,
                number: Some(number),
                ..Band::default()
            });
            tracker.add_band_change(
                &SPEC,
                3,
                &BandChange {
                    record: 0,
                    node,
                    band,
                },
                at_us,
            );
        }
        tracker
            .phases
            .iter()
            .map(|p| (p.from_us, p.number, p.leader))
            .collect()
    }

    #[test]
    fn a_new_number_or_leader_starts_a_phase() {
        let changes = [
            (0, 0, Some(("follower", 0))),
            (10, 0, Some(("candidate", 1))),
            (20, 0, Some(("leader", 1))),
            (30, 0, None),
            (40, 1, Some(("leader", 2))),
        ];
        assert_eq!(
            phases(&changes),
            [
                (0, 0, None),
                (10, 1, None),
                (20, 1, Some(0)),
                (30, 1, None),
                (40, 2, Some(1))
            ]
        );
    }

    #[test]
    fn stale_leaders_and_unrelated_bands_are_ignored() {
        let changes = [
            (0, 0, Some(("leader", 1))),
            (10, 1, Some(("leader", 3))),
            (20, 2, Some(("holds", 9))),
            (30, 1, Some(("follower", 3))),
        ];
        assert_eq!(
            phases(&changes),
            [(0, 1, Some(0)), (10, 3, Some(1)), (30, 3, None)]
        );
    }

    #[test]
    fn zero_length_phases_are_dropped() {
        let changes = [
            (0, 0, Some(("leader", 1))),
            (10, 0, None),
            (10, 0, Some(("leader", 1))),
        ];
        assert_eq!(phases(&changes), [(0, 1, Some(0))]);
    }
}
