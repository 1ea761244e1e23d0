//! A view along an axis: [`Drawing`] says what is drawn, [`Projection`] where, and
//! [`Painter`] how.

mod background;
mod bars;
mod cut;
mod draft;
mod events;
mod footer;
mod guides;
mod headings;
mod labels;
mod lane_names;
mod messages;
mod partitions;
mod projection;
mod ruler;
mod steps;
mod upcoming;
mod violations;

pub(crate) use bars::FOLD_PX;
pub(crate) use draft::Draft;
pub(crate) use upcoming::ring_upcoming_event;

use crate::layout::figure::RunFigure;
use crate::layout::legend::add_footer_of_view;
use crate::layout::painter::{
    ArrowLine, BandSpan, LANE_MARGIN, MarkSpot, Painter, RIGHT_MARGIN, RULER_HEIGHT, Strip,
    fit_lanes,
};
use crate::layout::sheet;
use crate::layout::view::DiagramView;
use crate::scene::geometry::Orientation;
use crate::scene::{Point, Rect, Scene};
use crate::select::drawing::{Drawing, Moment, Side};
use crate::select::lanes::{Lane, Lanes};
use crate::select::selection;
use crate::select::source::Source;
use crate::select::times::{Axis, Times};
use guides::Guide;
use lightcone_split::split_point;
use lightcone_trace::{NodeId, RecordId};
use projection::Projection;
use std::collections::BTreeSet;
use std::ops::Range;
use violations::ViolationRow;

/// The width of the times beside the lanes when time runs downwards.
pub(crate) const VERTICAL_RULER_WIDTH: f32 = 76.0;
/// The largest distance between two tracks of a lane.
const TRACK_SPACING: f32 = 23.0;
/// The distance between lanes in an export when time runs downwards.
pub(crate) const VERTICAL_LANE_SPACING: f32 = 170.0;
/// Room for a band and a label.
const READABLE_LANE_SPACING: f32 = 38.0;
/// The height of a footer of one line.
pub(crate) const FOOTER_PX: f32 = 26.0;
/// The position of omitted lanes.
const OFF_SCREEN: f32 = -1_000.0;
/// With more marks than this, lanes show density instead. Exports have a higher limit, since
/// readers cannot zoom in.
const MARKS_MAX: usize = 3_000;
pub(crate) const EXPORT_MARKS_MAX: usize = selection::MARKS_MAX;

/// The height of a diagram whose lanes are `spacing` pixels apart.
pub(crate) fn height_for(lanes: usize, spacing: f32) -> f32 {
    RULER_HEIGHT + 2.0 * LANE_MARGIN + spacing * lanes.saturating_sub(1) as f32
}

/// Like [`height_for`], with the tracks of some lanes.
pub(crate) fn row_height(lanes: &Lanes, spacing: f32) -> f32 {
    let tracks = (lanes.all.len() - lanes.count()) as f32 * TRACK_SPACING.min(spacing * 0.38);
    height_for(lanes.count(), spacing) + tracks
}

/// The least height at which labels fit between the lanes of a view.
pub(crate) fn readable_height(source: Source, view: &DiagramView) -> f32 {
    let violations_px =
        violations::LINE_PX * source.stated_violations(&view.selection).len() as f32;
    row_height(&view.lanes(source), READABLE_LANE_SPACING) + violations_px
}

/// The height that a view's violations need for all their words.
pub(crate) fn violations_height(source: Source, view: &DiagramView) -> f32 {
    let width = axis_length(&view.lanes(source), view);
    ViolationRow::height_of(&ViolationRow::all(source, &view.selection, width, f32::MAX))
}

/// The length of the time axis in one row of a view.
pub(crate) fn axis_length(lanes: &Lanes, view: &DiagramView) -> f32 {
    let length = if view.orientation == Orientation::Down {
        view.height
    } else {
        view.width
    };
    (length - lane_names::names_extent(lanes, view) - RIGHT_MARGIN).max(1.0)
}

pub(crate) fn lay_out(source: Source, view: &DiagramView) -> Scene {
    match view.step_rows() {
        Some(_) => lay_out_down_the_page(&source, view),
        None => lay_out_along_axis(source, view),
    }
}

/// Lays out a view whose steps are rows. A short run does not need this, so it stays out of the
/// page's first download.
#[split_point("rows")]
fn lay_out_down_the_page(source: &Source, view: &DiagramView) -> Scene {
    RunFigure::of(*source, view, None).scene
}

pub(crate) fn lay_out_along_axis(source: Source, view: &DiagramView) -> Scene {
    let rows = if view.orientation == Orientation::Right {
        view.rows.max(1)
    } else {
        1
    };
    let moment = source.moment();
    let draw_rows = |height: f32| {
        let row_height = height / f32::from(rows);
        let mut words = BTreeSet::new();
        let draw = |row: u8| draw_row(source, view, &moment, (row, row_height), &mut words);
        sheet::stack(&mut (0..rows).map(draw))
    };

    // Paper has room below the figure, so a long footer takes none from the lanes.
    if view.footer && view.paper().is_some() {
        let mut scene = draw_rows(view.height - FOOTER_PX);
        add_footer_of_view(&mut scene, source, view);
        return scene;
    }

    let mut scene = draw_rows(view.height);
    if view.footer {
        // The footer's text, and so its height, depends on what is drawn. Measure it with the first
        // scene, and draw the rows again in the height that it leaves.
        add_footer_of_view(&mut scene, source, view);
        scene = draw_rows(2.0 * view.height - scene.height);
        add_footer_of_view(&mut scene, source, view);
        scene.height = scene.height.max(view.height);
    }
    scene
}

fn marks_max(view: &DiagramView) -> usize {
    if view.cursor.now_us.or(view.cursor.seen_us).is_some() {
        MARKS_MAX
    } else {
        EXPORT_MARKS_MAX
    }
}

/// Whether a view has too many events for marks and arrows, and shows their density instead.
pub(crate) fn is_dense(source: Source, view: &DiagramView) -> bool {
    view.drawing_of(source, visible_records(source, view), marks_max(view))
        .is_dense
}

pub(crate) fn visible_records(source: Source, view: &DiagramView) -> Range<RecordId> {
    match view.step_rows() {
        Some(_) => source.records(&view.selection),
        None => Projection::new(source.times(), view, 0.0, 1.0, None).records(),
    }
}

/// One row of a diagram under construction. Most diagrams have only one.
struct RunRow<'a> {
    times: Times<'a>,
    view: &'a DiagramView,
    moment: &'a Moment,
    projection: Projection<'a>,
    drawing: &'a Drawing<'a>,
    painter: Painter,
    plot: Rect,
    is_last_row: bool,
    /// Whether it is only measured, for a [`Draft`].
    is_draft: bool,
    /// The place of each of the drawing's marks.
    spots: Vec<MarkSpot>,
    bands: Vec<BandSpan>,
    /// The sides of partitions in this row, with their boxes.
    sides: Vec<(Side, Rect)>,
    violation_rows: Vec<ViolationRow>,
    guides: Vec<Guide>,
    /// The lit records that violate a rule themselves.
    offending: Vec<RecordId>,
    /// The number of the scene's items that lie behind all arrows, marks and text.
    backdrop_len: usize,
}

/// What the names and the ruler leave of a row.
fn plot_of(view: &DiagramView, lanes: &Lanes, height: f32) -> Rect {
    // With time downwards, the footer takes its room from the axis.
    let (breadth, top, footer_px) = match view.orientation {
        Orientation::Down => (view.width, VERTICAL_RULER_WIDTH, view.height - height),
        Orientation::Right => (height, RULER_HEIGHT, 0.0),
    };
    Rect {
        x: lane_names::names_extent(lanes, view),
        y: top,
        w: (axis_length(lanes, view) - footer_px).max(1.0),
        h: (breadth - top - 2.0).max(1.0),
    }
}

/// `words` has the labels of the earlier rows, and gets those of this one.
fn draw_row(
    source: Source,
    view: &DiagramView,
    moment: &Moment,
    (row, height): (u8, f32),
    words: &mut BTreeSet<String>,
) -> Scene {
    // The axis decides which records fall into this row.
    let plot = plot_of(view, &view.lanes(source), height);
    let is_wrapped = view.rows > 1 && view.orientation == Orientation::Right;
    let projection = Projection::new(
        source.times(),
        view,
        plot.x,
        plot.w,
        is_wrapped.then_some(row),
    );
    let drawing = view.drawing_of(source, projection.records(), marks_max(view));
    let mut run_row = RunRow::new(source, view, moment, projection, &drawing, plot, height);
    run_row.is_last_row = !is_wrapped || row + 1 == view.rows;
    run_row.draw(words)
}

impl<'a> RunRow<'a> {
    fn new(
        source: Source<'a>,
        view: &'a DiagramView,
        moment: &'a Moment,
        projection: Projection<'a>,
        drawing: &'a Drawing<'a>,
        mut plot: Rect,
        height: f32,
    ) -> RunRow<'a> {
        let lanes = &drawing.lanes;
        let breadth = plot.bottom() + 2.0;
        let spare_px = breadth - row_height(lanes, READABLE_LANE_SPACING);
        let width = plot.w.min(axis_length(lanes, view));
        let violation_rows = ViolationRow::all(source, &view.selection, width, spare_px);
        plot.h = (plot.h - ViolationRow::height_of(&violation_rows)).max(1.0);

        // Spread the lanes over the plot. A process with several tracks is located at their middle.
        let track_spacing = track_spacing(lanes, plot.h);
        let strips: Vec<Strip> = lanes.all.iter().map(strip_of).collect();
        let (lane_ys, lane_spacing) = fit_lanes(
            &strips,
            view.orientation,
            plot,
            track_spacing.unwrap_or(0.0),
        );
        let middle =
            |first: usize| f32::midpoint(lane_ys[first], lane_ys[lanes.tracks_from(first).end - 1]);
        let y_of = |node: usize| lanes.of_node(node as NodeId).map_or(OFF_SCREEN, middle);
        let process_ys = (0..lanes.process_count()).map(y_of).collect();

        let size = (view.width, height);
        // Labels may reach into the margin under the ruler's numbers.
        let bounds = Rect {
            y: plot.y - 4.0,
            h: plot.h + 5.0,
            ..plot.padded(7.0, 0.0)
        };
        let mut painter = Painter::new(size, plot, bounds, lane_ys, lane_spacing);
        painter.scene = Scene {
            lanes: process_ys,
            clip: Some(Rect {
                x: plot.x - 8.0,
                y: 0.0,
                w: plot.w + 16.0,
                h: breadth,
            }),
            orientation: view.orientation,
            millimetres: view.millimetres,
            has_pinned_chips: view.axis == Axis::Time,
            ..painter.scene
        };
        painter.track_spacing = track_spacing;
        painter.piles_marks = !view.selection.folded || projection.scale.is_none();

        RunRow {
            times: source.times(),
            view,
            moment,
            projection,
            offending: drawing.offending_records(),
            drawing,
            painter,
            plot,
            is_last_row: true,
            is_draft: false,
            spots: Vec::new(),
            bands: Vec::new(),
            sides: Vec::new(),
            violation_rows,
            guides: Vec::new(),
            backdrop_len: 0,
        }
    }

    /// Later shapes cover earlier ones.
    fn draw(mut self, words: &mut BTreeSet<String>) -> Scene {
        self.draw_ruler();
        self.collect_sides();
        self.collect_all_bands();
        self.draw_backdrop();
        self.backdrop_len = self.painter.scene.items.len();

        // Arrows end at marks, so the marks need their places first, although they lie on top.
        let mut lines = Vec::new();
        if !self.drawing.is_dense {
            self.place_marks();
            lines = self.arrow_lines();
        }
        // While a run plays, an arrow that grows would push labels around, and its own label would turn.
        let is_growing = |line: &ArrowLine| self.view.cursor.is_playing && line.hitbox.in_flight;
        let still = lines.iter().position(is_growing).unwrap_or(lines.len());
        let mut sketch = self.sketch(&lines[..still], words.clone());
        let placement = sketch.place(&mut lines[..still]);
        self.move_chips(&sketch, &placement);
        if !self.is_last_row {
            let written = placement.placed(&sketch.chart);
            words.extend(written.map(|(label, _)| label.text().into()));
        }

        if self.drawing.is_dense {
            self.draw_density();
        } else {
            self.draw_events(&lines);
        }
        self.draw_hinted_cuts();
        // On screen, the cut's handles lie on top.
        if self.view.footer {
            self.draw_cut();
        }
        self.write_labels(&sketch, &placement, &lines);

        self.write_note();
        self.add_cursor_line();
        self.draw_guides();
        if !self.view.footer {
            self.draw_cut();
        }
        self.draw_lane_names();
        self.painter.finish()
    }

    fn draw_events(&mut self, lines: &[ArrowLine]) {
        self.highlight(lines);
        self.painter.draw_arrows(lines);
        self.draw_solid_bands();
        self.locate_boots();
        self.draw_bars();
        self.draw_marks();
        self.draw_messages_in_transit(lines);
        self.mark_steps(lines);
        self.draw_violations();
        self.describe_symbols(lines);
    }

    fn is_in_row(&self, x: f32) -> bool {
        self.painter.is_in_row(x)
    }

    fn lane_y(&self, lane: usize) -> f32 {
        self.painter.lane_ys[lane]
    }

    fn spot_of(&self, id: RecordId) -> Option<&MarkSpot> {
        self.spots.get(self.drawing.mark_of(id)?)
    }

    /// Where a record is drawn, or would be. `None` if it has no lane.
    fn point_of(&self, id: RecordId) -> Option<Point> {
        if let Some(spot) = self.spot_of(id) {
            return Some(spot.at);
        }
        let lane = self.drawing.lanes.of_node(self.drawing.node_of(id))?;
        Some((self.projection.x_of(id), self.lane_y(lane)))
    }

    /// The position of the current time. `None` in an export of the whole run.
    fn x_of_now(&self) -> Option<f32> {
        let now_us = self.view.cursor.now_us.or(self.view.cursor.seen_us)?;
        Some(self.projection.x_of_cursor(self.moment.event, now_us))
    }
}

/// The distance between the tracks of a lane. `None` if no lane has several.
fn track_spacing(lanes: &Lanes, room: f32) -> Option<f32> {
    if lanes.count() >= lanes.all.len() {
        return None;
    }

    // Tracks need the height of a letter before lanes get room between them. `gap` is that room, as
    // a multiple of the distance between tracks.
    let spacing = |gap: f32| room / (lanes.all.len() as f32 + gap * lanes.count() as f32);
    Some(spacing(1.3).clamp(15.0, TRACK_SPACING).min(spacing(0.4)))
}

fn strip_of(lane: &Lane) -> Strip {
    if lane.is_continuation {
        Strip::Track
    } else if lane.is_thin {
        Strip::Thin
    } else {
        Strip::Open
    }
}
