//! Which lanes a view has, and which processes share one.

use crate::index::DiagramIndex;
use crate::index::{SubjectId, TrackRow};
use crate::layout::view::DiagramView;
use crate::select::words::Words;
use lightcone_engine::Run;
use lightcone_protocol::TrackOwner;
use lightcone_spec::ClockLabels;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind, Trace};
use std::ops::Range;
use std::sync::Arc;

/// The line of one process or group, or one of its tracks.
#[derive(Clone, Debug)]
pub(crate) struct Lane {
    /// The process, or the group's first member.
    pub(crate) node: NodeId,
    /// Where the hints keep this lane's bands.
    pub(crate) band_slot: usize,
    pub(crate) name: String,
    /// The role, or the size of the group.
    pub(crate) subtitle: String,
    pub(crate) is_group: bool,
    /// Whether a click on the name joins this lane with the rest of its group.
    pub(crate) leads_open_group: bool,
    /// Whether the user has collapsed the lane to a thin line.
    pub(crate) is_thin: bool,
    pub(crate) track: Option<TrackRow>,
    /// Whether this is a further track of the lane above.
    pub(crate) is_continuation: bool,
}

/// The lanes of a view, in display order.
#[derive(Clone, Debug)]
pub(crate) struct Lanes {
    pub(crate) all: Vec<Lane>,
    by_node: Vec<Option<usize>>,
}

impl Lanes {
    pub(crate) fn of(run: &Run, index: &DiagramIndex, view: &DiagramView) -> Lanes {
        let trace = run.trace();
        let names = run.display_names();
        let hints = &index.hints;
        // What the user points at is always drawn, so it brings back its lane and opens its group.
        let pinned = view.pinned_records(trace, index);
        let ends_of = |id| [trace.message(id).from, trace.message(id).to];
        let messages = view.pinned_messages(trace, &pinned);
        let message_ends = Vec::from_iter(messages.into_iter().map(ends_of));
        let mut needed = Vec::new();
        if index.filter().is_none() {
            needed.extend(pinned.iter().map(|&id| trace.record(id).node));
            needed.extend(message_ends.as_flattened());
        }
        let is_open = |members: &[NodeId]| {
            let is_member = |node: &NodeId| members.contains(node);
            let is_singled_out = view.expanded.iter().chain(&view.collapsed).any(is_member);
            is_singled_out || message_ends.iter().any(|ends| ends.iter().all(is_member))
        };
        let mut lanes = Lanes {
            all: Vec::new(),
            by_node: vec![None; names.len()],
        };
        let tracks = view
            .scale
            .as_ref()
            .map_or_else(|| hints.tracks.rows(), |scale| Arc::clone(&scale.tracks));
        let words = Words::of(run, view);
        let has_groups = view.folded && (!hints.groups_need_overview || view.is_overview());
        for node in index.lane_order(names.len(), &view.order) {
            let is_left_out = view.left_out.contains(&node) && !needed.contains(&node);
            if is_left_out || lanes.of_node(node).is_some() {
                continue;
            }
            let group = hints
                .run
                .groups
                .iter()
                .enumerate()
                .find(|(_, group)| group.members.contains(&node));
            let group = group.filter(|(_, group)| has_groups && group.members.len() > 1);
            let mut lane = Lane {
                node,
                band_slot: usize::from(node),
                name: names[usize::from(node)].clone(),
                subtitle: hints.role(node).into(),
                is_group: false,
                leads_open_group: group.is_some_and(|(_, group)| group.members[0] == node),
                is_thin: view.collapsed.contains(&node),
                track: None,
                is_continuation: false,
            };
            lanes.by_node[usize::from(node)] = Some(lanes.all.len());
            if let Some((number, group)) = group
                && !is_open(&group.members)
            {
                for &member in &group.members {
                    lanes.by_node[usize::from(member)] = Some(lanes.all.len());
                }
                lane.name = group.name.into();
                lane.subtitle = format!("{} {}", group.members.len(), group.plural);
                lane.band_slot = names.len() + number;
                lane.is_group = true;
                lane.leads_open_group = false;
            }
            words.reword([&mut lane.name, &mut lane.subtitle]);
            lanes.push_with_tracks(lane, &tracks);
        }
        for track in lanes.all.iter_mut().flat_map(|lane| &mut lane.track) {
            track.label = words.label(&track.label).into();
        }
        lanes
    }

    fn push_with_tracks(&mut self, lane: Lane, tracks: &[TrackRow]) {
        let first = self.all.len();
        let owner = if lane.is_group {
            TrackOwner::Group
        } else {
            TrackOwner::Process(lane.node)
        };
        for row in tracks
            .iter()
            .filter(|row| row.owner == owner && !lane.is_thin)
        {
            self.all.push(Lane {
                track: Some(row.clone()),
                is_continuation: self.all.len() > first,
                ..lane.clone()
            });
        }
        if self.all.len() == first {
            self.all.push(lane);
        }
    }

    /// The number of lanes, if a lane with tracks counts once.
    pub(crate) fn count(&self) -> usize {
        self.all.iter().filter(|lane| !lane.is_continuation).count()
    }

    /// The positions of all tracks of the lane that starts at a position.
    pub(crate) fn tracks_from(&self, first: usize) -> Range<usize> {
        first
            ..first
                + 1
                + self.all[first + 1..]
                    .iter()
                    .take_while(|lane| lane.is_continuation)
                    .count()
    }

    /// The positions of all tracks of the lane that has the track at a position.
    pub(crate) fn tracks_around(&self, track: usize) -> Range<usize> {
        let first = (0..=track).rfind(|&lane| !self.all[lane].is_continuation);
        self.tracks_from(first.unwrap_or(0))
    }

    /// The position of a subject's track in the lane that starts at `first`, or else of the row for
    /// all others, or `first`.
    pub(crate) fn track_of(&self, first: usize, subject: Option<SubjectId>) -> usize {
        let fits = |row: &TrackRow| row.subject == subject || row.subject.is_none();
        self.tracks_from(first)
            .find(|&lane| self.all[lane].track.as_ref().is_some_and(fits))
            .unwrap_or(first)
    }

    /// The position of a process's lane; `None` if it is left out, or for the network.
    pub(crate) fn of_node(&self, node: NodeId) -> Option<usize> {
        *self.by_node.get(usize::from(node))?
    }

    pub(crate) fn is_grouped(&self, node: NodeId) -> bool {
        self.of_node(node)
            .is_some_and(|lane| self.all[lane].is_group)
    }

    /// Like [`Lanes::of_node`], but also `None` for a thin lane, which has no marks.
    pub(crate) fn open(&self, node: NodeId) -> Option<usize> {
        self.of_node(node).filter(|&lane| !self.all[lane].is_thin)
    }
}

impl DiagramIndex {
    /// The first member of a process's group, or the process itself.
    pub fn group_leader(&self, node: NodeId) -> NodeId {
        self.hints
            .run
            .groups
            .iter()
            .find(|group| group.members.contains(&node))
            .map_or(node, |group| group.members[0])
    }

    /// All `count` lanes in display order: those in `first`, or else in the order that the lab
    /// suggests.
    pub fn lane_order(&self, count: usize, first: &[NodeId]) -> Vec<NodeId> {
        lane_order(
            count,
            if first.is_empty() {
                &self.hints.run.order
            } else {
                first
            },
        )
    }
}

impl DiagramView {
    /// Whether one mark or box may stand for several events. It may not if each event has its own
    /// clock or name.
    pub(crate) fn shares_marks(&self) -> bool {
        self.folded && self.labels == ClockLabels::None && !self.numbers_events
    }

    /// The records that are drawn even if they are bookkeeping: selected or named ones, steps and
    /// violations. Sorted.
    pub(crate) fn pinned_records(&self, trace: &Trace, index: &DiagramIndex) -> Vec<RecordId> {
        // An overview has the numbers of automatic steps above its lanes.
        let steps = self
            .excerpt
            .events
            .iter()
            .filter(|event| !event.is_automatic() || !self.is_overview());
        let steps = steps.map(|event| event.id);
        let marked = [
            &self.lit,
            &self.ringed,
            &self.hits,
            &self.named,
            &index.hints.named,
        ]
        .into_iter()
        .flatten()
        .copied();
        let mut all: Vec<RecordId> = self
            .chosen
            .into_iter()
            .flatten()
            .chain(steps)
            .chain(marked)
            .collect();
        all.retain(|&id| id < trace.len());
        all.sort_unstable();
        all.dedup();
        all
    }

    /// The messages that are drawn even if they are bookkeeping: those of `pinned` records, and the
    /// evidence.
    pub(crate) fn pinned_messages(&self, trace: &Trace, pinned: &[RecordId]) -> Vec<MessageId> {
        let mut all = self.evidence.clone();
        // The reader of a figure cannot open a step to check what its caption says.
        if self.footer {
            all.extend(self.cut.iter().flat_map(|cut| &cut.backwards));
            for hop in self.causal_path(trace).windows(2) {
                let arrival = trace.record(hop[1]);
                if arrival.node != trace.record(hop[0]).node {
                    all.extend(arrival.message_id());
                }
            }
        }
        // An automatic step needs only a place for its number, and must not take a group apart.
        let needs_arrow = |id: &&RecordId| {
            self.chosen.contains(&Some(**id))
                || !self
                    .excerpt
                    .events
                    .iter()
                    .any(|event| event.id == **id && event.is_automatic())
        };
        for record in pinned
            .iter()
            .filter(needs_arrow)
            .map(|&id| trace.record(id))
        {
            let sent = record.sent_messages();
            let is_link = record.kind == RecordKind::Link;
            if sent.is_empty()
                && let Some(message) = record.message_id()
                && !is_link
            {
                all.push(message);
            }
            all.extend(sent);
        }
        all.retain(|&id| id < trace.message_count());
        all.sort_unstable();
        all
    }
}

/// All `count` lanes in display order, starting with those in `first`.
pub fn lane_order(count: usize, first: &[NodeId]) -> Vec<NodeId> {
    let mut all: Vec<NodeId> = Vec::with_capacity(count);
    for node in first.iter().copied().chain(0..count as NodeId) {
        if usize::from(node) < count && !all.contains(&node) {
            all.push(node);
        }
    }
    all
}
