//! What a view needs to know about a whole run before it plays: its lanes and the spacing of its
//! axis.

use crate::index::DiagramIndex;
use crate::index::axis::Axis;
use crate::layout::axis::{EXPORT_MARKS_MAX, axis_length};
use crate::layout::axis::{lay_out, readable_height};
use crate::layout::defects::Defects;
use crate::layout::scale::AxisScale;
use crate::layout::scale::{LabelRoom, Spacing};
use crate::layout::view::{DiagramView, Mode};
use crate::scene::Scene;
use crate::scene::geometry::Orientation;
use crate::select::detail::{DetailChooser, DetailLevel, DetailRequest};
use crate::select::drawing::Content;
use crate::select::lanes::Lanes;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordId};
use std::rc::Rc;
use std::sync::Arc;

/// On screen, users act on idle lanes too. So they are hidden only in a prepared run, or if there
/// are more lanes than this.
const UNCROWDED_LANES_MAX: usize = 5;
/// A run that has to scroll gets this much more than the length that its words need, which leaves
/// room for time.
const SCROLLING_SLACK: f32 = 1.2;
/// *Crowding* is the length that readable words need, divided by the length of the axis. Up to this
/// crowding, a run is still shown whole instead of scrolling.
const CROWDING_MAX: f32 = 1.7;
/// A summary that is more crowded than this does not fit one row.
const SUMMARY_CROWDING_MAX: f32 = 1.15;
const AUTHORED_CROWDING_MAX: f32 = 1.3;
/// A run that is at most this crowded would leave most of the rows' room empty.
const SHORT_CROWDING_MAX: f32 = 0.6;
/// The height of the diagram in a window of 1366×650.
const LAPTOP_HEIGHT_PX: f32 = 282.0;
/// The most marks for which a summary is tried. No screen has room for more.
const SUMMARY_MARKS_MAX: usize = 1_000;

/// How a run is shown along a time axis, on screen and on slides.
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
    /// Frames a run that has been simulated to its end, for a view with the size, detail and steps
    /// of `view`.
    pub fn of(run: &Run, index: &DiagramIndex, view: DiagramView) -> Framing {
        Framing::with_story(run, index, view, &Arc::new(Story::of(run)))
    }

    /// Like [`Framing::of`], for a caller that has the run's story.
    pub fn with_story(
        run: &Run,
        index: &DiagramIndex,
        mut view: DiagramView,
        story: &Arc<Story>,
    ) -> Framing {
        let request = DetailRequest::default();
        let chooser = DetailChooser::new(run, index, story, &request);
        let lanes = LaneChoice::apply(&chooser, &mut view);
        Candidate::new(&chooser, view).into_framing(&chooser, lanes)
    }

    /// Whether a run is clean in one row of the view's width. Any other is shown as [`Rows`].
    ///
    /// [`Rows`]: crate::layout::screen_rows::Rows
    pub fn is_clean_row(
        run: &Run,
        index: &DiagramIndex,
        mut view: DiagramView,
        story: &Arc<Story>,
    ) -> bool {
        let request = DetailRequest::default();
        let chooser = DetailChooser::new(run, index, story, &request);
        let lanes = LaneChoice::apply(&chooser, &mut view);
        if !lanes.has_few_marks || chooser.level(&view) == DetailLevel::Overview {
            return false;
        }
        let mut summary = Candidate::new(&chooser, view);
        // An author has made the run for this picture, so it may be tighter if it has no defect.
        let is_authored = summary.view.excerpt.is_authored(run);
        if !(summary.is_clear() || (is_authored && summary.is_tolerable())) {
            return false;
        }
        let scale = summary.scale(run, index);
        let scene = lay_out_on_laptop(run, index, &summary.view, &scale);
        let defects = Defects::of(&scene, &[]);
        // A short run is not turned for the sake of one word.
        let is_short = summary.crowding() <= SHORT_CROWDING_MAX;
        let has_clear_arrows = defects.arrows_through_marks + defects.hidden_ends == 0;
        defects.total() == 0 || (is_short && has_clear_arrows)
    }

    /// Frames a run with all its arrows, if they are readable at the view's size.
    ///
    /// # Errors
    /// Otherwise the run needs a [`Timeline`](crate::Timeline), with the lanes that are returned.
    pub fn fit(
        run: &Run,
        index: &DiagramIndex,
        mut view: DiagramView,
        story: &Arc<Story>,
    ) -> Result<Framing, LaneChoice> {
        let request = DetailRequest::default();
        let chooser = DetailChooser::new(run, index, story, &request);
        let lanes = LaneChoice::apply(&chooser, &mut view);
        if !lanes.has_few_marks || chooser.has_misleading_columns() {
            return Err(lanes);
        }
        let summary = Candidate::new(&chooser, view);
        if !summary.is_clear() {
            return Err(lanes);
        }
        Ok(summary.into_framing(&chooser, lanes))
    }
}

/// The lanes that stay while the user edits a run. An edit can add a lane, but removes none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeptLanes {
    /// The only processes that may be left out, as long as they are idle.
    pub hidden: Vec<NodeId>,
    /// See [`Framing::expanded`]. Another group expands only if the user disturbs its members.
    pub expanded: Vec<NodeId>,
}

impl KeptLanes {
    /// A lane for every client. Servers share one, unless they are the lab's subject.
    pub fn for_new_run(index: &DiagramIndex) -> KeptLanes {
        let mut lanes = KeptLanes::default();
        if index.hints.groups_need_overview {
            lanes.expanded = LaneChoice::all(index).expanded;
        }
        lanes
    }
}

/// Which lanes a run needs on screen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LaneChoice {
    pub idle: Vec<NodeId>,
    /// See [`Framing::expanded`].
    pub expanded: Vec<NodeId>,
    /// Whether a summary could fit on a screen.
    has_few_marks: bool,
}

impl LaneChoice {
    /// A lane for every process, since the user may act on any of them next.
    pub fn all(index: &DiagramIndex) -> LaneChoice {
        let groups = index.hints.run.groups.iter();
        LaneChoice {
            expanded: groups
                .filter_map(|group| group.members.first().copied())
                .collect(),
            ..LaneChoice::default()
        }
    }

    /// Chooses the lanes for a whole run, and gives them to a view.
    fn apply(chooser: &DetailChooser<'_>, view: &mut DiagramView) -> LaneChoice {
        let DetailChooser { run, index, .. } = *chooser;
        view.lit = run.cited_records();
        view.scale = None;
        view.mode = Mode::Plain;
        let expanded = chooser.groups_to_expand(view);
        view.expanded = view.expanded_after_toggling(&expanded);
        let is_crowded = Lanes::of(run, index, view).count() > UNCROWDED_LANES_MAX;
        let is_prepared = run.scenario().steps.is_empty() && view.excerpt.is_authored(run);
        let may_hide = match &view.kept_lanes {
            Some(kept) => !kept.hidden.is_empty(),
            None => is_crowded || is_prepared,
        };
        let leaves_out = may_hide && view.folded && !run.scenario().lab.capabilities().drawing;
        // Only the search for idle lanes needs the marks of a long run.
        let marks_max = if leaves_out {
            EXPORT_MARKS_MAX
        } else {
            SUMMARY_MARKS_MAX
        };
        let content = Content::select(run, index, view, 0..run.trace().len(), marks_max);
        let has_few_marks = content.marks.len() <= SUMMARY_MARKS_MAX;
        if leaves_out {
            view.left_out = idle_lanes(&content);
        }
        LaneChoice {
            idle: view.left_out.clone(),
            expanded,
            has_few_marks,
        }
    }
}

/// One way to show a run, with the room that it needs.
struct Candidate {
    view: DiagramView,
    spacing: Spacing,
    axis_px: f32,
    is_tangled: bool,
}

impl Candidate {
    fn new(chooser: &DetailChooser<'_>, view: DiagramView) -> Candidate {
        let run = chooser.run;
        let index = chooser.index;
        let content = Content::select(run, index, &view, 0..run.trace().len(), EXPORT_MARKS_MAX);
        let axis_px = axis_length(&content.lanes, &view);
        let mut spacing = Spacing::new(&content, Some(run.scenario().until_us));
        spacing.set_rows(axis_px, false);
        Candidate {
            is_tangled: chooser.is_tangled(&content),
            view,
            spacing,
            axis_px,
        }
    }

    fn fits(&self, label_room: LabelRoom) -> bool {
        self.spacing.length_min(label_room) <= self.axis_px
    }

    fn crowding(&self) -> f32 {
        self.spacing.length_min(LabelRoom::Readable) / self.axis_px
    }

    fn is_clear(&self) -> bool {
        !self.is_tangled && self.fits(LabelRoom::Tight) && self.crowding() <= SUMMARY_CROWDING_MAX
    }

    fn is_tolerable(&self) -> bool {
        !self.is_tangled && self.fits(LabelRoom::Bare) && self.crowding() <= AUTHORED_CROWDING_MAX
    }

    fn into_framing(mut self, chooser: &DetailChooser<'_>, lanes: LaneChoice) -> Framing {
        let DetailChooser { run, index, .. } = *chooser;
        let scale = (self.view.axis == Axis::Story).then(|| Rc::new(self.scale(run, index)));
        Framing {
            scale,
            axis_px: self.axis_px.into(),
            order: index.lane_order(run.names().len(), &[]),
            idle_lanes: lanes.idle,
            expanded: lanes.expanded,
        }
    }

    fn scale(&mut self, run: &Run, index: &DiagramIndex) -> AxisScale {
        let readable = self.spacing.length_min(LabelRoom::Readable);
        let is_legible = readable <= CROWDING_MAX * self.axis_px.max(600.0);
        let length = if self.fits(LabelRoom::Bare) && is_legible {
            self.axis_px
        } else {
            readable * SCROLLING_SLACK
        };
        let mut scale = if length > self.axis_px || self.view.orientation == Orientation::Down {
            self.spacing.fit(length)
        } else {
            let lay_out = |scale: &AxisScale| lay_out_on_laptop(run, index, &self.view, scale);
            self.spacing.fit_and_repair(length, &lay_out)
        };

        // The run may grow while this framing is in use, so let the scale cover later records too.
        scale.records.end = RecordId::MAX;
        scale
    }
}

/// The axis does not depend on the window's height, so it is judged in a low one.
fn lay_out_on_laptop(
    run: &Run,
    index: &DiagramIndex,
    view: &DiagramView,
    scale: &AxisScale,
) -> Scene {
    let mut view = DiagramView {
        height: LAPTOP_HEIGHT_PX.max(readable_height(run, index, view)),
        now_us: None,
        seen_us: None,
        focus: None,
        ..view.with_scale(scale)
    };
    view.excerpt.numbered = true;
    lay_out(run, index, &view, &run.frame())
}

impl DiagramView {
    /// The groups that are expanded, if `automatic` ones are by default and the user has toggled
    /// those in `expanded`.
    pub fn expanded_after_toggling(&self, automatic: &[NodeId]) -> Vec<NodeId> {
        let all = automatic.iter().chain(&self.expanded).copied();
        all.filter(|node| automatic.contains(node) != self.expanded.contains(node))
            .collect()
    }
}

/// The processes that have no part in some content, and whose lanes are not kept. Empty if none has
/// a part.
pub(crate) fn idle_lanes(content: &Content) -> Vec<NodeId> {
    let Content {
        run, index, view, ..
    } = content;
    let mut is_active = vec![false; content.lanes.all.len()];
    let ends = content.arrows.iter().flat_map(|drawn| drawn.lanes);
    let in_flight = run.frame().in_flight.into_iter().filter(|flight| {
        content.mark_of(flight.origin).is_some()
            && flight
                .message
                .is_some_and(|message| content.shows_message(message))
    });
    let targets = in_flight.filter_map(|flight| content.lanes.of_node(flight.to));
    let bars = content.marks.iter().flat_map(|mark| &mark.bar);
    let active_lanes = content
        .marks
        .iter()
        .map(|mark| mark.lane)
        .chain(bars.flat_map(|bar| bar.lanes.iter().copied()))
        .chain(ends)
        .chain(targets);
    for lane in active_lanes {
        is_active[lane] = true;
    }
    if !is_active.contains(&true) {
        return Vec::new();
    }
    for (lane, is_active) in content.lanes.all.iter().zip(&mut is_active) {
        // A process that holds a lock or is down matters even if it does nothing.
        let bands = index
            .hints
            .lane_bands(lane, &content.records)
            .iter()
            .filter_map(|start| start.band.as_ref());
        *is_active |= lane.is_thin || bands.into_iter().any(|band| band.hue != Hue::Grey);
    }
    let is_idle = |&node: &NodeId| {
        content
            .lanes
            .of_node(node)
            .is_none_or(|lane| !is_active[content.lanes.tracks_from(lane)].contains(&true))
            && !view
                .excerpt
                .events
                .iter()
                .any(|event| event.concerns(run, node))
    };
    let may_hide = |node: &NodeId| {
        let kept = view.kept_lanes.as_ref();
        kept.is_none_or(|kept| kept.hidden.contains(node))
    };
    let nodes = 0..run.names().len() as NodeId;
    nodes.filter(may_hide).filter(is_idle).collect()
}
