//! A history as an interval chart: one row per client and one bar from each call to its return. The
//! linearization points are numbered and joined in the order found.
//!
//! Only the order of calls and returns affects the verdict, so the axis is not to scale: bars
//! stretch to fit their labels.

mod axis;
mod draw;
mod figure;
mod rows;
mod visible_range;

pub use figure::HistoryFigure;

use crate::layout::painter::{Font, NameColumn, RIGHT_MARGIN, RULER_HEIGHT};
use crate::scene::{Point, Rect, Scene};
use axis::HistoryAxis;
use draw::Window;
use lightcone_base::json::millis_text;
use lightcone_consistency::{
    CheckResult, Consistency, History, Verdict, name_part, operation_label,
};
use rows::{assign_rows, shares_rows};
use std::collections::BTreeSet;
pub use visible_range::trim_judgements;

/// The height of a row, and the offset and height of its bars.
pub const ROW_PX: f32 = 52.0;
const BAR_TOP_PX: f32 = 18.0;
const BAR_PX: f32 = 20.0;
/// Heights of the lines for a key heading, a fault and the violation's label.
const KEY_ROW_PX: f32 = 24.0;
const FAULT_ROW_PX: f32 = 20.0;
const VIOLATION_ROW_PX: f32 = 18.0;
/// The room after the last operation.
const MARGIN_PX: f32 = 12.0;
/// Maximum width of an operation's label, in pixels.
const LABEL_WIDTH_MAX: f32 = 240.0;
/// Radius of a linearization point.
const POINT_RADIUS_PX: f32 = 9.5;
/// Minimum distance between two time labels.
const TICK_DISTANCE_PX: f32 = 84.0;
/// Room for the dashed tail of an operation that never returned.
const TAIL_PX: f32 = 30.0;

/// An operation's role in a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ViolationRole {
    Uninvolved,
    /// It fits nowhere in the order.
    Unplaceable,
    /// It conflicts with a broken operation.
    Conflicting,
}

/// An operation, placed.
#[derive(Clone, Debug)]
pub struct OperationBar {
    pub operation: usize,
    pub label: String,
    role: ViolationRole,
    is_update: bool,
    /// Whether the search reached it.
    reached: bool,
    /// The bar runs from call to return, or to the end of its label if there is no return.
    pub from: f32,
    pub to: f32,
    /// End of the dashed tail, if the operation never returned.
    tail: Option<f32>,
    /// Top of its row.
    pub y: f32,
}

/// A text at a position: the top of a row for names and headings, and x for labels on the axis.
#[derive(Clone, Debug)]
struct Label {
    at: f32,
    text: String,
}

/// The stretch of the axis during which a fault lasts.
#[derive(Clone, Debug)]
struct FaultSpan {
    from: f32,
    to: f32,
    /// Its line in the header, counted from 0.
    line: usize,
    label: String,
}

/// Where an operation takes effect.
#[derive(Clone, Debug)]
pub struct LinearizationPoint {
    pub at: Point,
    /// The operation's place in the order, counted from 1.
    pub number: usize,
}

/// The geometry of a chart, computed once. Visible parts are laid out on demand.
#[derive(Clone, Debug, Default)]
pub struct HistoryGeometry {
    bars: Vec<OperationBar>,
    /// The name of each row.
    lanes: Vec<Label>,
    /// The heading of each key.
    headings: Vec<Label>,
    /// One list for each judgement.
    linearization_points: Vec<Vec<LinearizationPoint>>,
    time_labels: Vec<Label>,
    faults: Vec<FaultSpan>,
    /// The end of the longest valid prefix.
    violation: Option<Label>,
    /// Size of the scrolling area.
    width: f32,
    height: f32,
}

/// The viewport and selection of a chart.
#[derive(Clone, Copy, Debug)]
pub struct HistoryViewport {
    /// Scroll offset in pixels.
    pub scroll: Point,
    /// Width and height in pixels.
    pub size: (f32, f32),
    pub chosen: Option<usize>,
}

impl HistoryGeometry {
    /// Positions the operations, with one group of rows per judgement.
    pub fn new(history: &History, judgements: &[CheckResult]) -> HistoryGeometry {
        let mut geometry = HistoryGeometry::default();
        let has_headings = judgements.len() > 1;

        // The axis stretches to fit the labels, so the bars get their labels first.
        for judgement in judgements {
            add_unplaced_bars(&mut geometry.bars, history, judgement, has_headings);
        }
        let axis = HistoryAxis::new(history, judgements, &geometry.bars);
        for bar in &mut geometry.bars {
            (bar.from, bar.to) = axis.ranges[&bar.operation];
        }
        geometry.width = axis.width;

        let mut first_bar = 0;
        for judgement in judgements {
            if has_headings {
                geometry.add_heading(history, judgement);
            }
            geometry.add_rows(history, judgement, first_bar, &axis);
            first_bar += judgement.operations.len();
        }

        geometry.time_labels = time_labels(history, &geometry.bars);
        geometry.faults = pack_faults(history, &axis);
        geometry.violation = judgements
            .iter()
            .find_map(|judgement| violation_marker(judgement, &geometry.bars));
        geometry
    }

    /// Adds a line with a judgement's key at the bottom of the chart.
    fn add_heading(&mut self, history: &History, judgement: &CheckResult) {
        let key = name_part(history, judgement).unwrap_or_else(|| "no key".into());
        let verdict = match judgement.verdict {
            Verdict::Yes => "",
            Verdict::No => " fails the check",
            Verdict::Unknown => " is undecided",
        };
        self.headings.push(Label {
            at: self.height,
            text: format!("{key}{verdict}"),
        });
        self.height += KEY_ROW_PX;
    }

    /// Puts a judgement's bars, which start at `first_bar`, into rows at the bottom of the chart.
    fn add_rows(
        &mut self,
        history: &History,
        judgement: &CheckResult,
        first_bar: usize,
        axis: &HistoryAxis,
    ) {
        let bars = &mut self.bars[first_bar..first_bar + judgement.operations.len()];
        let group_top = self.height;

        // `assign_rows` measures from the top of the group.
        for (text, top) in assign_rows(history, bars, axis.width) {
            let at = group_top + top;
            self.lanes.push(Label { at, text });
        }
        self.height += bars.iter().map(|bar| bar.y + ROW_PX).fold(0.0, f32::max);
        for bar in bars.iter_mut() {
            bar.y += group_top;
        }

        let points = linearization_points(judgement, bars, axis);
        self.linearization_points.push(points);
    }

    /// Height of the header above the rows.
    fn header_height(&self) -> f32 {
        let fault_lines = self.faults.iter().map(|fault| fault.line + 1).max();
        let faults_px = fault_lines.unwrap_or(0) as f32 * FAULT_ROW_PX;
        let violation_px = if self.violation.is_some() {
            VIOLATION_ROW_PX
        } else {
            0.0
        };
        RULER_HEIGHT + faults_px + violation_px
    }

    fn names(&self, width: f32) -> NameColumn {
        let names = Vec::from_iter(self.lanes.iter().map(|name| name.text.as_str()));
        NameColumn::new(&names, width)
    }

    /// The least size of the whole chart in pixels, for a viewport of the given width. It fills a
    /// larger viewport.
    pub fn extent(&self, width: f32) -> Point {
        (
            self.names(width).width + self.width + RIGHT_MARGIN,
            self.header_height() + self.height,
        )
    }

    /// Bounds of an operation's bar and label in the viewport.
    pub fn place(&self, viewport: &HistoryViewport, operation: usize) -> Option<Rect> {
        let bar = self.bars.iter().find(|bar| bar.operation == operation)?;
        Some(Window::new(self, viewport).area(bar))
    }

    /// The operation at a point of the picture.
    pub fn operation_at(&self, viewport: &HistoryViewport, at: Point) -> Option<usize> {
        let window = Window::new(self, viewport);
        let bar = self
            .bars
            .iter()
            .find(|bar| window.area(bar).padded(3.0, 6.0).contains(at))?;
        (at.0 >= window.plot.x && at.1 >= window.plot.y).then_some(bar.operation)
    }

    /// Lays out the visible part. [`Scene::event_at`] finds its operations. The legend and the note
    /// are not drawn.
    pub fn lay_out(&self, viewport: &HistoryViewport) -> Scene {
        Window::new(self, viewport).draw()
    }
}

/// The bars of a chart, and the linearization points of each judgement.
pub fn bars_and_points(
    geometry: &HistoryGeometry,
) -> (&[OperationBar], &[Vec<LinearizationPoint>]) {
    (&geometry.bars, &geometry.linearization_points)
}

impl OperationBar {
    /// Width of the label, with padding.
    fn label_width(&self) -> f32 {
        Font::SMALL.bold().width(&self.label) + 8.0
    }
}

/// Adds a bar with a label and a role, but without a position, for each operation of a judgement.
fn add_unplaced_bars(
    bars: &mut Vec<OperationBar>,
    history: &History,
    judgement: &CheckResult,
    has_heading: bool,
) {
    let placed: BTreeSet<usize> = judgement.order.iter().copied().collect();
    let shared_rows = shares_rows(history, &judgement.operations);
    for &n in &judgement.operations {
        let mut operation = history.operations[n].clone();
        if has_heading {
            // The heading already shows the key.
            operation.key = None;
        }
        // The name of a shared row does not tell whose operation this is.
        let prefix = if shared_rows {
            format!("{}: ", operation.process)
        } else {
            String::new()
        };
        let label = prefix + &operation_label(&operation);

        let role = if judgement.breaks.contains(&n) {
            ViolationRole::Unplaceable
        } else if judgement.against.contains(&n) {
            ViolationRole::Conflicting
        } else {
            ViolationRole::Uninvolved
        };
        let reached = judgement.verdict != Verdict::No
            || placed.contains(&n)
            || role != ViolationRole::Uninvolved;

        bars.push(OperationBar {
            operation: n,
            label: Font::SMALL.bold().truncate(&label, LABEL_WIDTH_MAX),
            role,
            is_update: !operation.call.only_reads(),
            reached,
            from: 0.0,
            to: 0.0,
            tail: None,
            y: 0.0,
        });
    }
}

/// Where the operations of an order took effect.
fn linearization_points(
    judgement: &CheckResult,
    bars: &[OperationBar],
    axis: &HistoryAxis,
) -> Vec<LinearizationPoint> {
    if judgement.consistency == Consistency::Causal {
        return Vec::new();
    }

    let mut points = Vec::new();
    for (place, n) in judgement.order.iter().enumerate() {
        // A trimmed judgement has no bars for some operations of its order.
        let Ok(position) = judgement.operations.binary_search(n) else {
            continue;
        };
        let bar = &bars[position];
        let x = match judgement.consistency {
            Consistency::Linearizable => axis.linearization_xs.get(n).copied(),
            _ => Some(f32::midpoint(bar.from, bar.to)),
        };
        if let Some(x) = x {
            points.push(LinearizationPoint {
                at: (x, bar.y + BAR_TOP_PX + BAR_PX / 2.0),
                number: place + 1,
            });
        }
    }
    points
}

/// Position and label of the first violation.
fn violation_marker(judgement: &CheckResult, bars: &[OperationBar]) -> Option<Label> {
    if judgement.verdict != Verdict::No || judgement.consistency == Consistency::Sequential {
        return None;
    }
    let broken = judgement.breaks.first()?;
    let bar = bars.iter().find(|bar| bar.operation == *broken)?;
    Some(Label {
        at: bar.to,
        text: format!("{} up to here", judgement.consistency.adjective()),
    })
}

/// Labels for as many call times as fit.
fn time_labels(history: &History, bars: &[OperationBar]) -> Vec<Label> {
    let mut calls: Vec<(f32, u64)> = bars
        .iter()
        .filter_map(|bar| Some((bar.from, history.operations[bar.operation].invoked.at_us?)))
        .collect();
    calls.sort_by(|a, b| a.0.total_cmp(&b.0));
    calls.dedup_by(|next, kept| next.0 - kept.0 < TICK_DISTANCE_PX);
    calls
        .into_iter()
        .map(|(x, at_us)| Label {
            at: x,
            text: format!("{} ms", millis_text(at_us)),
        })
        .collect()
}

/// Packs the faults into as few lines as possible.
fn pack_faults(history: &History, axis: &HistoryAxis) -> Vec<FaultSpan> {
    let mut ends: Vec<f32> = Vec::new();
    let mut placed = Vec::new();
    for fault in &history.faults {
        let from = axis.x_at_position(fault.from);
        let to = fault.to.map_or(axis.width, |to| axis.x_at_position(to));
        let line = ends
            .iter()
            .position(|end| *end <= from)
            .unwrap_or(ends.len());
        if line == ends.len() {
            ends.push(to);
        }
        ends[line] = to;
        placed.push(FaultSpan {
            from,
            to,
            line,
            label: fault.words.clone(),
        });
    }
    placed
}

/// Lays out a whole chart at its natural size.
pub fn lay_out_history(history: &History, judgements: &[CheckResult]) -> Scene {
    let geometry = HistoryGeometry::new(history, judgements);
    let size = geometry.extent(f32::MAX);
    geometry.lay_out(&HistoryViewport {
        scroll: (0.0, 0.0),
        size,
        chosen: None,
    })
}
