//! What a view needs to know about a whole run before it plays: its lanes and the spacing of its axis.

use super::KeyEvent;
use crate::content::Content;
use crate::layout::{EXPORT_MARKS_MAX, axis_length, visible_records};
use crate::scale::{LabelRoom, Spacing};
use crate::{Axis, AxisScale, DiagramIndex, DiagramView};
use lightcone_engine::Run;
use lightcone_trace::hints::Hue;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};
use std::ops::Range;
use std::rc::Rc;

/// On screen, users act on idle lanes too. So they are hidden only if there are more lanes than this.
const UNCROWDED_LANES_MAX: usize = 5;
/// A run that has to scroll gets this much more than the length that its words need, which leaves room for time.
const SCROLLING_SLACK: f32 = 1.2;
/// A run that is at most this much too long for readable words is shown whole anyway.
const CROWDING_MAX: f32 = 1.7;

/// How a run is shown on screen.
#[derive(Clone, Debug, PartialEq)]
pub struct Framing {
    /// The spacing of the story axis.
    pub scale: Option<Rc<AxisScale>>,
    /// The length of the visible part of the axis, in pixels.
    pub axis_px: f64,
    pub order: Vec<NodeId>,
    pub idle_lanes: Vec<NodeId>,
    /// The groups that the story needs to be expanded, each by one of its members.
    pub expanded: Vec<NodeId>,
}

impl Framing {
    /// Frames a run that has been simulated to its end, for a view with the size, detail and steps of `view`.
    pub fn of(run: &Run, index: &DiagramIndex, mut view: DiagramView) -> Framing {
        let records = 0..run.trace().len();
        view.lit = run.cited_records();
        let expanded = groups_to_expand(run, index, &view, &records);
        view.expanded = view.expanded_after_toggling(&expanded);
        let mut content = Content::select(run, index, &view, records.clone(), EXPORT_MARKS_MAX);
        if content.lanes.all.len() > UNCROWDED_LANES_MAX && view.folded && !run.scenario().lab.capabilities().drawing {
            view.left_out = idle_lanes(run, index, &view, &content);
            content = Content::select(run, index, &view, records, EXPORT_MARKS_MAX);
        }
        let axis_px = axis_length(&content.lanes, &view);
        let scale = (view.axis == Axis::Story).then(|| {
            let mut spacing = Spacing::new(run, index, &view, &content, Some(run.scenario().until_us));
            spacing.set_rows(axis_px, false);
            let readable = spacing.length_min(LabelRoom::Readable);
            let fits = spacing.length_min(LabelRoom::Bare) <= axis_px && readable <= CROWDING_MAX * axis_px.max(600.0);
            let mut scale = spacing.fit(if fits { axis_px } else { readable * SCROLLING_SLACK });
            // The run may grow while this framing is in use.
            scale.records.end = RecordId::MAX;
            Rc::new(scale)
        });
        let order = index.lane_order(run.names().len(), &[]);
        Framing { scale, axis_px: axis_px.into(), order, idle_lanes: view.left_out, expanded }
    }
}

impl DiagramView {
    /// The groups that are expanded, if `automatic` ones are by default and the user has toggled those in `expanded`.
    pub fn expanded_after_toggling(&self, automatic: &[NodeId]) -> Vec<NodeId> {
        let all = automatic.iter().chain(&self.expanded).copied();
        all.filter(|node| automatic.contains(node) != self.expanded.contains(node)).collect()
    }
}

/// Gives a view of the story axis a scale for its range and its width.
pub(crate) fn with_scale(run: &Run, index: &DiagramIndex, mut view: DiagramView) -> DiagramView {
    let (first, end) = visible_records(run.trace(), index, &view);
    let content = Content::select(run, index, &view, first..end, usize::MAX);
    let (mut spacing, length) = (Spacing::new(run, index, &view, &content, None), axis_length(&content.lanes, &view));
    spacing.set_rows(length, false);
    view.set_scale(spacing.fit(length));
    view
}

impl DiagramView {
    /// Shows all of a scale.
    pub(crate) fn set_scale(&mut self, scale: AxisScale) {
        (self.from, self.to) = scale.range();
        self.scale = Some(Rc::new(scale));
    }
}

/// The groups whose members have a story of their own: one fails, a partition divides them, or a step names one.
pub(super) fn groups_to_expand(
    run: &Run,
    index: &DiagramIndex,
    view: &DiagramView,
    records: &Range<RecordId>,
) -> Vec<NodeId> {
    let trace = run.trace();
    let has_story = |members: &[NodeId]| {
        let affects = |&id: &RecordId| match run.action_of(id) {
            Some(Action::Partition(sides)) => sides.iter().any(|side| {
                let inside = members.iter().filter(|member| side.contains(member)).count();
                inside > 0 && inside < members.len()
            }),
            _ => members.contains(&trace.record(id).node),
        };
        let is_named = |event: &KeyEvent| members.iter().any(|&member| event.names(run, member));
        let is_outside_request =
            |id: RecordId| trace.record(id).kind == RecordKind::Request && !members.contains(&trace.record(id).node);
        index.changes().iter().filter(|&&id| id < records.end).any(affects)
            || view.excerpt.events.iter().any(is_named)
            || !index.landmarks().iter().copied().any(is_outside_request)
    };
    index
        .hints
        .run
        .groups
        .iter()
        .filter(|group| has_story(&group.members))
        .filter_map(|group| group.members.first().copied())
        .collect()
}

/// The processes that have no part in some content. Empty if that applies to all.
pub(super) fn idle_lanes(run: &Run, index: &DiagramIndex, view: &DiagramView, content: &Content) -> Vec<NodeId> {
    let mut is_active = vec![false; content.lanes.all.len()];
    let ends = content.arrows.iter().flat_map(|drawn| drawn.lanes);
    let in_flight = run.frame().in_flight.into_iter().filter(|flight| {
        content.mark_of(flight.origin).is_some()
            && flight.message.is_some_and(|message| content.hides(run, index, view, message).is_none())
    });
    let targets = in_flight.filter_map(|flight| content.lanes.of_node(flight.to));
    content.marks.iter().map(|mark| mark.lane).chain(ends).chain(targets).for_each(|lane| is_active[lane] = true);
    if !is_active.contains(&true) {
        return Vec::new();
    }
    for (lane, is_active) in content.lanes.all.iter().zip(&mut is_active) {
        // A process that holds a lock or is down matters even if it does nothing.
        let bands = index.hints.bands(lane.band_slot, &content.records).iter().filter_map(|start| start.band.as_ref());
        *is_active |= lane.is_thin || bands.into_iter().any(|band| band.hue != Hue::Grey);
    }
    let is_idle = |&node: &NodeId| {
        content.lanes.of_node(node).is_none_or(|lane| !is_active[lane])
            && !view.excerpt.events.iter().any(|event| event.concerns(run, node))
    };
    (0..run.names().len() as NodeId).filter(is_idle).collect()
}
