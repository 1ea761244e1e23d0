//! The sides of partitions, how long they last, and where they stop a message.

use super::{Drawing, Transmission};
use crate::index::Arrow;
use lightcone_base::sort::sort_by_key;
use lightcone_protocol::episodes::FaultState;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};
use std::ops::Range;

/// Neighbouring lanes on one side of a partition. Each side but the largest is marked.
#[derive(Clone)]
pub(crate) struct Side {
    pub(crate) lanes: Range<usize>,
    pub(crate) start: RecordId,
    pub(crate) end: Option<RecordId>,
    /// Its position among the sides that are marked.
    pub(crate) number: usize,
    /// Who is meant, if the box alone does not say so.
    pub(crate) name: Option<String>,
}

impl Drawing<'_> {
    /// The marked sides of all partitions that last into the drawing's records.
    pub(crate) fn sides(&self) -> Vec<Side> {
        let changes = self.index.changes().iter();
        let begun = changes.take_while(|&&id| id < self.records.end);
        let mut sides = Vec::from_iter(begun.flat_map(|&id| self.sides_of(id)));
        sides.retain(|side| side.end.is_none_or(|end| end >= self.records.start));
        sides
    }

    /// The processes of each side but the largest. Empty unless the record is a partition.
    fn marked_groups(&self, id: RecordId) -> Vec<Vec<NodeId>> {
        let Some(Action::Partition(groups)) = self.run.action_of(id) else {
            return Vec::new();
        };
        let mut groups = FaultState::sides_of(groups, self.run.names().len());
        groups.pop();
        sort_by_key(&mut groups, |group| group.iter().min().copied());
        groups
    }

    fn sides_of(&self, start: RecordId) -> Vec<Side> {
        let groups = self.marked_groups(start);
        let mut sides: Vec<Side> = Vec::new();
        let has_lane =
            |group: &&Vec<NodeId>| group.iter().any(|&node| self.lanes.of_node(node).is_some());
        let drawn = Vec::from_iter(groups.iter().filter(has_lane));
        for (number, group) in drawn.iter().enumerate() {
            let name = (drawn.len() > 1).then(|| format!("Side {}", number + 1));
            for lane in 0..self.lanes.all.len() {
                let first_track = self.lanes.tracks_around(lane).start;
                let (inside, outside): (Vec<NodeId>, Vec<NodeId>) = (0..self.run.names().len()
                    as NodeId)
                    .filter(|&node| self.lanes.of_node(node) == Some(first_track))
                    .partition(|node| group.contains(node));
                if inside.is_empty() {
                    continue;
                }
                // A group's lane may stand for processes on several sides.
                let names = inside.iter();
                let names = names.map(|&node| self.run.display_names()[usize::from(node)].as_str());
                let name = match outside.is_empty() {
                    true => name.clone(),
                    false => Some(format!("only {}", Vec::from_iter(names).join(", "))),
                };
                let name = name.map(|name| self.words.label(&name));
                match sides.last_mut() {
                    Some(side)
                        if (side.number, side.lanes.end, &side.name) == (number, lane, &name) =>
                    {
                        side.lanes.end += 1
                    }
                    _ => sides.push(Side {
                        lanes: lane..lane + 1,
                        start,
                        end: self.end_of_partition(start),
                        number,
                        name,
                    }),
                }
            }
        }
        sides
    }

    fn end_of_partition(&self, id: RecordId) -> Option<RecordId> {
        let ends_partition = |&later: &RecordId| match self.trace.record(later).kind {
            RecordKind::Act => self.run.action_of(later) == Some(&Action::Settle),
            kind => matches!(kind, RecordKind::Partition | RecordKind::Heal),
        };
        let landmarks = self.index.landmarks();
        let next = landmarks.partition_point(|other| *other <= id);
        landmarks[next..].iter().copied().find(ends_partition)
    }

    /// The partition that is in force at a record.
    fn partition_at(&self, id: RecordId) -> Option<RecordId> {
        let changes = self.index.changes();
        let earlier = &changes[..changes.partition_point(|&change| change < id)];
        let is_partition = |&&id: &&RecordId| self.trace.record(id).kind == RecordKind::Partition;
        let start = *earlier.iter().rfind(is_partition)?;
        let is_in_force = self.end_of_partition(start).is_none_or(|end| end > id);
        is_in_force.then_some(start)
    }

    /// The box at whose edge a message is lost: the sender's, or else the receiver's.
    pub(crate) fn side_that_stops(&self, loss: RecordId, lanes: [usize; 2]) -> Option<Side> {
        let mut sides = self.sides_of(self.partition_at(loss)?);
        sides.retain(|side| side.lanes.contains(&lanes[0]) != side.lanes.contains(&lanes[1]));
        let position = |lane| sides.iter().position(|side| side.lanes.contains(lane));
        let position = lanes.iter().find_map(position)?;
        Some(sides.swap_remove(position))
    }

    /// See [`EarlyArrival::BeforePartition`](super::EarlyArrival::BeforePartition).
    pub(super) fn partition_passed_by(&self, arrow: Arrow, start: RecordId) -> Option<RecordId> {
        let end = self.trace.record(arrow.end);
        if end.kind != RecordKind::Receive {
            return None;
        }
        let partition = self.partition_at(arrow.end).filter(|&id| id > start)?;
        self.separates(partition, arrow).then_some(partition)
    }

    /// Whether the ends of an arrow are on different sides of a partition.
    fn separates(&self, partition: RecordId, arrow: Arrow) -> bool {
        let groups = self.marked_groups(partition);
        let side_of = |id| {
            let node = self.trace.record(id).node;
            groups.iter().position(|group| group.contains(&node))
        };
        side_of(arrow.origin) != side_of(arrow.end)
    }

    /// What the legend says about the boxes. A partition loses a message only on arrival, so one
    /// that is sent shortly before the heal crosses the edge of a box. Only a figure says so, because on
    /// screen a remark that comes and goes would move the lanes.
    pub(crate) fn explain_sides(&self, is_figure: bool) -> Vec<String> {
        let outlasts_partition = |drawn: &Transmission| {
            let partition = self.partition_at(drawn.start);
            self.trace.record(drawn.arrow.end).kind == RecordKind::Receive
                && partition.is_some_and(|partition| self.separates(partition, drawn.arrow))
        };
        let mut remarks = vec!["A box marks a partition.".into()];
        if is_figure && self.arrows.iter().any(outlasts_partition) {
            remarks.push("A message gets across if the partition heals before it arrives.".into());
        }
        remarks
    }
}
