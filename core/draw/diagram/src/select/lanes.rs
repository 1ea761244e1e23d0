//! Which lanes a drawing has, and which processes share one.

use crate::index::BandStart;
use crate::index::DiagramIndex;
use crate::index::{SubjectId, TrackRow};
use crate::select::drawing::Drawing;
use crate::select::pointer::Pointer;
use crate::select::selection::Selection;
use crate::select::words::Words;
use lightcone_engine::Run;
use lightcone_protocol::TrackOwner;
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordId};
use std::ops::Range;
use std::sync::Arc;

/// Which processes have lanes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LaneSelection {
    /// Lanes to show first, in this order; the rest follow by id. If empty, the lab's order applies.
    pub order: Vec<NodeId>,
    /// Lanes that are drawn as a thin line only.
    pub collapsed: Vec<NodeId>,
    /// The idle processes, which have no lane.
    pub left_out: Vec<NodeId>,
    /// The idle processes that the screen has added, so that the user can act on them.
    pub faded: Vec<NodeId>,
    /// The groups whose members share a lane in a summary, each by its first member.
    pub joined: Vec<NodeId>,
}

impl LaneSelection {
    /// Joins the groups that are expanded, and expands the others.
    pub fn toggle_groups(&mut self, leaders: &[NodeId]) {
        for leader in leaders {
            match self.joined.iter().position(|joined| joined == leader) {
                Some(position) => drop(self.joined.remove(position)),
                None => self.joined.push(*leader),
            }
        }
    }
}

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
    /// Whether a click on the name joins this lane with the rest of its group. That would be in the way
    /// where the members are the lab's subject.
    pub(crate) leads_open_group: bool,
    /// Whether the user has collapsed the lane to a thin line.
    pub(crate) is_thin: bool,
    pub(crate) track: Option<TrackRow>,
    /// Whether this is a further track of the lane above.
    pub(crate) is_continuation: bool,
}

impl Lane {
    /// The bands that reach into some records.
    pub(super) fn bands<'a>(
        &'a self,
        index: &'a DiagramIndex,
        records: &Range<RecordId>,
    ) -> &'a [BandStart] {
        match &self.track {
            Some(row) => index.hints.track_bands(row, records),
            None => index.hints.bands(self.band_slot, records),
        }
    }
}

/// The lanes of a drawing, in display order.
#[derive(Clone, Debug)]
pub(crate) struct Lanes {
    pub(crate) all: Vec<Lane>,
    by_node: Vec<Option<usize>>,
}

impl Lanes {
    pub(super) fn of(
        run: &Run,
        index: &DiagramIndex,
        selection: &Selection,
        pointer: &Pointer,
    ) -> Lanes {
        let trace = run.trace();
        let names = run.display_names();
        let hints = &index.hints;
        let chosen = &selection.lanes;
        let overrides = &selection.overrides;

        // What the user points at is always drawn, so it brings back its lane and opens its group.
        let pinned = selection.pinned_records(trace, index, pointer);
        let ends_of = |id| [trace.message(id).from, trace.message(id).to];
        let messages = selection.pinned_messages(trace, pointer, &pinned);
        let message_ends = Vec::from_iter(messages.into_iter().map(ends_of));
        let mut needed = overrides.shown_lanes.clone();
        if index.filter().is_none() {
            needed.extend(pinned.iter().map(|&id| trace.record(id).node));
            needed.extend(message_ends.as_flattened());
        }
        let is_open = |members: &[NodeId]| {
            let is_member = |node: &NodeId| members.contains(node);
            let mut singled_out = chosen.collapsed.iter().chain(&overrides.shown_lanes);
            !chosen.joined.iter().any(is_member)
                || singled_out.any(is_member)
                || message_ends.iter().any(|ends| ends.iter().all(is_member))
        };

        let mut lanes = Lanes {
            all: Vec::new(),
            by_node: vec![None; names.len()],
        };
        let tracks = match &selection.hindsight {
            Some(hindsight) => Arc::clone(&hindsight.tracks),
            None => hints.tracks.rows(),
        };
        let words = Words::of(run, selection);
        for node in index.lane_order(names.len(), &chosen.order) {
            let is_left_out = overrides.hidden_lanes.contains(&node)
                || (chosen.left_out.contains(&node) && !needed.contains(&node));
            if is_left_out || lanes.of_node(node).is_some() {
                continue;
            }
            let mut groups = hints.run.groups.iter().enumerate();
            let group = groups.find(|(_, group)| group.members.contains(&node));
            let group = group.filter(|(_, group)| selection.folded && group.members.len() > 1);
            let mut lane = Lane {
                node,
                band_slot: usize::from(node),
                name: names[usize::from(node)].clone(),
                subtitle: hints.role(node).into(),
                is_group: false,
                leads_open_group: !hints.groups_are_subject
                    && group.is_some_and(|(_, group)| group.members[0] == node),
                is_thin: chosen.collapsed.contains(&node),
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

    /// The number of processes, also of those without a lane.
    pub(crate) fn process_count(&self) -> usize {
        self.by_node.len()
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

/// The processes that have no part in a drawing. Empty if none has a part.
pub(super) fn idle_lanes(drawing: &Drawing) -> Vec<NodeId> {
    let Drawing {
        run,
        index,
        selection,
        ..
    } = drawing;
    let mut is_active = vec![false; drawing.lanes.all.len()];
    let ends = drawing.arrows.iter().flat_map(|drawn| drawn.lanes);
    let in_flight = run.frame().in_flight.into_iter().filter(|flight| {
        drawing.mark_of(flight.origin).is_some()
            && flight
                .message
                .is_some_and(|message| drawing.shows_message(message))
    });
    let targets = in_flight.filter_map(|flight| drawing.lanes.of_node(flight.to));
    let bars = drawing.marks.iter().flat_map(|mark| &mark.bar);
    let active_lanes = drawing
        .marks
        .iter()
        .map(|mark| mark.lane)
        .chain(bars.flat_map(|bar| bar.lanes.iter().copied()))
        .chain(ends)
        .chain(targets);
    for lane in active_lanes {
        is_active[lane] = true;
    }
    if drawing.is_dense || !is_active.contains(&true) {
        return Vec::new();
    }
    let last_mark = drawing.marks.last().map(|mark| mark.id);
    let is_in_last_fold =
        |id: RecordId| Some(id) > last_mark && drawing.plan.is_some_and(|plan| plan.is_folded(id));
    for (lane, is_active) in drawing.lanes.all.iter().zip(&mut is_active) {
        // A process that holds a lock or is down matters even if it does nothing.
        let bands = lane
            .bands(index, &drawing.records)
            .iter()
            .filter(|start| !is_in_last_fold(start.record))
            .filter_map(|start| start.band.as_ref());
        *is_active |= lane.is_thin || bands.into_iter().any(|band| band.hue != Hue::Grey);
    }
    let is_idle = |&node: &NodeId| {
        drawing
            .lanes
            .of_node(node)
            .is_none_or(|lane| !is_active[drawing.lanes.tracks_from(lane)].contains(&true))
            && !selection
                .excerpt
                .events
                .iter()
                .any(|event| event.concerns(run, node))
    };
    let nodes = 0..run.names().len() as NodeId;
    nodes.filter(is_idle).collect()
}
