//! The sides of partitions, and how long they last.

use super::Content;
use lightcone_base::sort::sort_by_key;
use lightcone_protocol::episodes::FaultState;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};

const SIDE_LETTERS: [&str; 6] = ["X", "Y", "Z", "U", "V", "W"];

pub(crate) fn side_letter(number: usize) -> String {
    let letter = SIDE_LETTERS[number % SIDE_LETTERS.len()];
    match number / SIDE_LETTERS.len() {
        0 => letter.into(),
        round => format!("{letter}{}", round + 1),
    }
}

impl Content<'_> {
    /// The sides of a partition without the largest. Empty for other records.
    pub(crate) fn marked_sides(&self, id: RecordId) -> Vec<Vec<NodeId>> {
        let Some(Action::Partition(groups)) = self.run.action_of(id) else {
            return Vec::new();
        };
        let mut sides = FaultState::sides_of(groups, self.run.names().len());
        sides.pop();
        sort_by_key(&mut sides, |side| side.iter().min().copied());
        sides
    }

    pub(crate) fn end_of_partition(&self, id: RecordId) -> Option<RecordId> {
        let ends_partition = |&later: &RecordId| match self.trace.record(later).kind {
            RecordKind::Act => self.run.action_of(later) == Some(&Action::Settle),
            kind => matches!(kind, RecordKind::Partition | RecordKind::Heal),
        };
        let landmarks = self.index.landmarks();
        let next = landmarks.partition_point(|other| *other <= id);
        landmarks[next..].iter().copied().find(ends_partition)
    }
}
