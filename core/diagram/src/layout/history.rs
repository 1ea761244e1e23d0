//! A history as an interval chart: one row per client and one bar from each call to its return. The linearization
//! points are numbered and joined in the order found.
//!
//! Only the order of calls and returns affects the verdict, so the axis is not to scale: bars stretch to fit their
//! labels.

mod axis;
mod rows;
mod visible_range;

use super::super::font::text_width;
use super::super::scene::{EventHitbox, NameHitbox, Point, Rect, Scene, SceneItem, Shape, ShapeOwner, TextAnchor};
use super::super::theme::ColourRole;
use crate::painter::truncate_to_width;
use axis::HistoryAxis;
use lightcone_base::json::millis_text;
use lightcone_consistency::{CheckResult, Consistency, History, Operation, Verdict, operation_label};
use rows::{assign_rows, shares_rows};
use std::collections::BTreeSet;
pub use visible_range::trim_judgements;

/// Row height, then the offsets of the label's baseline and of the bar within the row.
const ROW_PX: f32 = 46.0;
const LABEL_BASELINE_PX: f32 = 13.0;
const BAR_TOP_PX: f32 = 18.0;
const BAR_PX: f32 = 14.0;
/// Heights of the lines for a key heading, the times, a fault and the violation's label.
const KEY_ROW_PX: f32 = 24.0;
const TIME_ROW_PX: f32 = 22.0;
const FAULT_ROW_PX: f32 = 20.0;
const VIOLATION_ROW_PX: f32 = 18.0;
/// Outer margin, and the gap between a name and its row.
const MARGIN_PX: f32 = 12.0;
const GAP_PX: f32 = 12.0;
/// Font sizes.
const FONT_PX: f32 = 12.0;
const TICK_FONT_PX: f32 = 11.0;
/// Names may take this fraction of the picture's width, clamped to the pixel limits below.
const NAME_SHARE_MAX: f32 = 0.28;
const NAME_WIDTH_MAX: f32 = 160.0;
const NAME_WIDTH_MIN: f32 = 90.0;
/// Maximum width of an operation's label, in pixels.
const LABEL_WIDTH_MAX: f32 = 240.0;
/// Radius of a linearization point.
const POINT_RADIUS_PX: f32 = 8.5;
/// Minimum distance between two time labels.
const TICK_DISTANCE_PX: f32 = 84.0;
/// Room for the dashed tail of an operation that never returned.
const TAIL_PX: f32 = 30.0;
/// Opacity of operations that the search did not reach.
const UNREACHED_ALPHA: f32 = 0.4;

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
struct OperationBar {
    operation: usize,
    label: String,
    role: ViolationRole,
    /// Filled bar: the operation is not read-only.
    filled: bool,
    /// Whether the search reached it.
    reached: bool,
    /// The bar runs from call to return, or to the end of its label if there is no return.
    from: f32,
    to: f32,
    /// End of the dashed tail, if the operation never returned.
    tail: Option<f32>,
    /// Top of its row.
    y: f32,
}

/// The geometry of a chart, computed once. Visible parts are laid out on demand.
#[derive(Clone, Debug, Default)]
pub struct HistoryGeometry {
    bars: Vec<OperationBar>,
    /// Row labels: top, text, and whether it is a heading.
    row_labels: Vec<(f32, String, bool)>,
    /// Per order: the position and number of each point.
    linearization_points: Vec<Vec<(Point, usize)>>,
    /// Time labels: x and text.
    time_labels: Vec<(f32, String)>,
    /// Start x, end x, line and label of each fault.
    faults: Vec<(f32, f32, usize, String)>,
    /// Position and label of the end of the longest valid prefix.
    violation: Option<(f32, String)>,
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
        for judgement in judgements {
            let placed: BTreeSet<usize> = judgement.order.iter().copied().collect();
            let shared_rows = shares_rows(history, &judgement.operations);
            for &n in &judgement.operations {
                let mut operation = history.operations[n].clone();
                if judgements.len() > 1 {
                    // The heading already shows the key.
                    operation.key = None;
                }
                let prefix = if shared_rows { format!("{}: ", operation.process) } else { String::new() };
                let reached = judgement.verdict != Verdict::No || placed.contains(&n);
                geometry.bars.push(OperationBar::new(
                    judgement,
                    n,
                    &operation,
                    prefix + &operation_label(&operation),
                    reached,
                ));
            }
        }
        let axis = HistoryAxis::new(history, judgements, &geometry.bars);
        for bar in &mut geometry.bars {
            (bar.from, bar.to) = axis.x_range(bar.operation);
        }
        geometry.width = axis.width;
        let (mut first, mut y) = (0, 0.0);
        for judgement in judgements {
            let bars = &mut geometry.bars[first..first + judgement.operations.len()];
            first += bars.len();
            if judgements.len() > 1 {
                let key = judgement.part.as_deref().unwrap_or("no key");
                let verdict = match judgement.verdict {
                    Verdict::Yes => "",
                    Verdict::No => " fails the check",
                    Verdict::Unknown => " is undecided",
                };
                geometry.row_labels.push((y, format!("{key}{verdict}"), true));
                y += KEY_ROW_PX;
            }
            for (name, top) in assign_rows(history, bars, axis.width) {
                geometry.row_labels.push((y + top, name, false));
            }
            let rows = bars.iter().map(|bar| bar.y + ROW_PX).fold(0.0, f32::max);
            bars.iter_mut().for_each(|bar| bar.y += y);
            y += rows;
            geometry.linearization_points.push(linearization_points(judgement, bars, &axis));
        }
        geometry.height = y;
        geometry.time_labels = time_labels(history, &geometry.bars);
        geometry.faults = pack_faults(history, &axis);
        geometry.violation = judgements.iter().find_map(|judgement| violation_marker(judgement, &geometry.bars));
        geometry
    }

    /// Height of the header above the rows.
    fn header_height(&self) -> f32 {
        let lines = self.faults.iter().map(|(_, _, line, _)| line + 1).max().unwrap_or(0);
        let times = if self.time_labels.is_empty() { 0.0 } else { TIME_ROW_PX };
        MARGIN_PX + times + lines as f32 * FAULT_ROW_PX + if self.violation.is_some() { VIOLATION_ROW_PX } else { 0.0 }
    }

    /// Left edge of the rows in a viewport of the given width.
    fn rows_left(&self, width: f32) -> f32 {
        let available_px = (width * NAME_SHARE_MAX).clamp(NAME_WIDTH_MIN, NAME_WIDTH_MAX);
        let names = self.row_labels.iter().filter(|(.., heading)| !heading);
        let text_px = names.map(|(_, name, _)| text_width(name, FONT_PX, true)).fold(0.0, f32::max);
        MARGIN_PX + text_px.min(available_px) + GAP_PX
    }

    /// Size of the whole chart in pixels, for a viewport of the given width.
    pub fn extent(&self, width: f32) -> Point {
        (self.rows_left(width) + self.width + MARGIN_PX, self.header_height() + self.height + MARGIN_PX)
    }

    /// Bounds of an operation's bar and label in the viewport.
    pub fn place(&self, viewport: &HistoryViewport, operation: usize) -> Option<Rect> {
        let bar = self.bars.iter().find(|bar| bar.operation == operation)?;
        let (x, y) = self.origin(viewport);
        Some(Rect { x: x + bar.from, y: y + bar.y, w: bar.to - bar.from, h: BAR_TOP_PX + BAR_PX })
    }

    /// The operation at a point of the picture.
    pub fn operation_at(&self, viewport: &HistoryViewport, at: Point) -> Option<usize> {
        let (left, top) = self.origin(viewport);
        if at.0 < self.rows_left(viewport.size.0) - GAP_PX || at.1 < self.header_height() {
            return None;
        }
        let (x, y) = (at.0 - left, at.1 - top);
        let under =
            |bar: &&OperationBar| (bar.y..bar.y + ROW_PX).contains(&y) && (bar.from - 3.0..=bar.to + 3.0).contains(&x);
        self.bars.iter().find(under).map(|bar| bar.operation)
    }

    /// Where the first row begins in the picture.
    fn origin(&self, viewport: &HistoryViewport) -> Point {
        (self.rows_left(viewport.size.0) - viewport.scroll.0, self.header_height() - viewport.scroll.1)
    }

    /// Lays out the visible part.
    pub fn lay_out(&self, viewport: &HistoryViewport) -> Scene {
        let (left, header_height) = (self.rows_left(viewport.size.0), self.header_height());
        let plot = Rect {
            x: left,
            y: header_height,
            w: (viewport.size.0 - left).max(0.0),
            h: (viewport.size.1 - header_height).max(0.0),
        };
        let clip = Rect { x: left - GAP_PX / 2.0, w: plot.w + GAP_PX / 2.0, ..plot };
        let mut scene = Scene {
            width: viewport.size.0,
            height: viewport.size.1,
            plot: Some(plot),
            clip: Some(clip),
            ..Scene::default()
        };
        self.draw_background(&mut scene, viewport, plot);
        let (x, y) = self.origin(viewport);
        for order in &self.linearization_points {
            for pair in order.windows(2) {
                let [(from, to)] = [(pair[0].0, pair[1].0)];
                if x + from.0.max(to.0) > clip.x && x + from.0.min(to.0) < clip.x + clip.w {
                    let line = Shape::Line {
                        from: (x + from.0, y + from.1),
                        to: (x + to.0, y + to.1),
                        width: 1.6,
                        dash: None,
                    };
                    add_clipped(&mut scene, line, ColourRole::Accent, 0.75, None);
                }
            }
        }
        for bar in &self.bars {
            let end = x + bar.tail.unwrap_or(bar.to);
            let inside = y + bar.y + ROW_PX > clip.y && y + bar.y < clip.y + clip.h;
            if inside && end > clip.x && x + bar.from < clip.x + clip.w {
                bar.draw(&mut scene, (x, y), viewport.chosen == Some(bar.operation));
            }
        }
        for ((px, py), number) in self.linearization_points.iter().flatten() {
            let at = (x + px, y + py);
            if clip.contains(at)
                || clip.contains((at.0 + POINT_RADIUS_PX, at.1))
                || clip.contains((at.0 - POINT_RADIUS_PX, at.1))
            {
                add_clipped(&mut scene, Shape::Disc { at, r: POINT_RADIUS_PX }, ColourRole::Accent, 1.0, None);
                let size = [10.5, 10.5, 9.0, 7.0][(*number as f32).log10().clamp(0.0, 3.0) as usize];
                let number = text_shape((at.0, at.1 + size * 0.35), size, true, TextAnchor::Middle, number.to_string());
                add_clipped(&mut scene, number, ColourRole::Paper, 1.0, None);
            }
        }
        scene
    }

    /// Draws times, faults, rows, row labels and the violation line.
    fn draw_background(&self, scene: &mut Scene, viewport: &HistoryViewport, plot: Rect) {
        let (x, y) = self.origin(viewport);
        let (right, bottom) = (plot.x + plot.w, (y + self.height).min(plot.y + plot.h));
        let mut top = MARGIN_PX;
        for (at, label) in &self.time_labels {
            let half = text_width(label, TICK_FONT_PX, false) / 2.0;
            if x + at - half >= plot.x - 24.0 && x + at + half <= right {
                let line = Shape::Line { from: (x + at, plot.y - 3.0), to: (x + at, bottom), width: 1.0, dash: None };
                add_unclipped(scene, line, ColourRole::Grid, 1.0);
                add_unclipped(
                    scene,
                    text_shape((x + at, top + TICK_FONT_PX), TICK_FONT_PX, false, TextAnchor::Middle, label.clone()),
                    ColourRole::Muted,
                    1.0,
                );
            }
        }
        top += if self.time_labels.is_empty() { 0.0 } else { TIME_ROW_PX };
        for (from, to, line, label) in &self.faults {
            let (from, to) = ((x + from).max(plot.x), (x + to).min(right));
            if to - from < 2.0 {
                continue;
            }
            let lane = top + *line as f32 * FAULT_ROW_PX;
            add_unclipped(
                scene,
                Shape::Fill(Rect { x: from, y: lane, w: to - from, h: (bottom - lane).max(0.0) }),
                ColourRole::Hatch,
                0.1,
            );
            add_unclipped(
                scene,
                Shape::Fill(Rect { x: from, y: lane, w: to - from, h: FAULT_ROW_PX - 3.0 }),
                ColourRole::Hatch,
                0.25,
            );
            let label = truncate_to_width(label, TICK_FONT_PX, false, to - from - 8.0);
            if label.chars().count() > 2 {
                add_unclipped(
                    scene,
                    text_shape((from + 4.0, lane + 12.5), TICK_FONT_PX, false, TextAnchor::Start, label),
                    ColourRole::Text,
                    1.0,
                );
            }
        }
        self.draw_rows(scene, y, Rect { h: bottom - plot.y, ..plot });
        self.draw_violation_line(scene, viewport, Rect { h: bottom - plot.y, ..plot });
    }

    /// `y` is the top of the first row, which may be scrolled out of `plot`.
    fn draw_rows(&self, scene: &mut Scene, y: f32, plot: Rect) {
        let (right, bottom) = (plot.x + plot.w, plot.y + plot.h);
        for (at, name, heading) in &self.row_labels {
            let at = y + at;
            if at + if *heading { 4.0 } else { BAR_TOP_PX } < plot.y || at > bottom {
                continue;
            }
            if *heading {
                add_unclipped(
                    scene,
                    text_shape((MARGIN_PX, at + 17.0), FONT_PX, true, TextAnchor::Start, name.clone()),
                    ColourRole::Text,
                    1.0,
                );
                continue;
            }
            let middle = at + BAR_TOP_PX + BAR_PX / 2.0;
            let shown = truncate_to_width(name, FONT_PX, true, plot.x - GAP_PX - MARGIN_PX + 0.5);
            let rect = Rect { x: MARGIN_PX, y: middle - 10.0, w: plot.x - MARGIN_PX, h: 20.0 };
            scene.names.push(NameHitbox { node: 0, rect, shortened: shown != *name, toggles_group: false });
            add_unclipped(
                scene,
                text_shape((MARGIN_PX, middle + 4.5), FONT_PX, true, TextAnchor::Start, shown),
                ColourRole::Text,
                1.0,
            );
            let line = Shape::Line { from: (plot.x, middle), to: (right, middle), width: 1.0, dash: None };
            add_unclipped(scene, line, ColourRole::Grid, 1.0);
        }
    }

    fn draw_violation_line(&self, scene: &mut Scene, viewport: &HistoryViewport, plot: Rect) {
        let (x, right, bottom) = (self.origin(viewport).0, plot.x + plot.w, plot.y + plot.h);
        if let Some((at, label)) = self.violation.as_ref().filter(|(at, _)| x + at > plot.x && x + at < right) {
            let at = x + at;
            let line = Shape::Line {
                from: (at, plot.y - VIOLATION_ROW_PX),
                to: (at, bottom),
                width: 1.6,
                dash: Some((5.0, 4.0)),
            };
            add_unclipped(scene, line, ColourRole::Bad, 1.0);
            // Put the label on the side that has room.
            let text_px = text_width(label, FONT_PX, true);
            let before = at - plot.x > text_px + 8.0;
            // If neither has, align it with the right edge.
            let after = (at + 6.0).min(viewport.size.0 - MARGIN_PX / 2.0 - text_px).max(0.0);
            let (place, anchor) = if before { (at - 6.0, TextAnchor::End) } else { (after, TextAnchor::Start) };
            add_unclipped(
                scene,
                text_shape((place, plot.y - 6.0), FONT_PX, true, anchor, label.clone()),
                ColourRole::Bad,
                1.0,
            );
        }
    }
}

impl OperationBar {
    fn new(judgement: &CheckResult, n: usize, operation: &Operation, label: String, reached: bool) -> OperationBar {
        let filled = !operation.call.only_reads();
        let role = if judgement.breaks.contains(&n) {
            ViolationRole::Unplaceable
        } else if judgement.against.contains(&n) {
            ViolationRole::Conflicting
        } else {
            ViolationRole::Uninvolved
        };
        let label = truncate_to_width(&label, FONT_PX, true, LABEL_WIDTH_MAX);
        OperationBar {
            operation: n,
            label,
            role,
            filled,
            reached: reached || role != ViolationRole::Uninvolved,
            from: 0.0,
            to: 0.0,
            tail: None,
            y: 0.0,
        }
    }

    /// Width of the label, with padding.
    fn label_width(&self) -> f32 {
        text_width(&self.label, FONT_PX, true) + 8.0
    }

    fn draw(&self, scene: &mut Scene, position: Point, selected: bool) {
        let (x, y) = position;
        let (from, to, top) = (x + self.from, x + self.to, y + self.y + BAR_TOP_PX);
        let part = Some(ShapeOwner::Event(self.operation as u32));
        let alpha = if self.reached { 1.0 } else { UNREACHED_ALPHA };
        let (ink, bold) = match self.role {
            ViolationRole::Unplaceable => (ColourRole::Bad, true),
            ViolationRole::Conflicting => (ColourRole::Text, true),
            ViolationRole::Uninvolved => (ColourRole::Lane, false),
        };
        scene.events.push(EventHitbox { id: self.operation as u32, at: (from, top), folded: false });
        let corners = |off: f32| {
            let (left, right, up, down) = (from - off, to + off, top - off, top + BAR_PX + off);
            vec![(left, up), (right, up), (right, down), (left, down)]
        };
        let width = if bold { 2.0 } else { 1.2 };
        add_clipped(scene, Shape::Outline { points: corners(0.0), width }, ink, alpha, part);
        if self.filled || bold {
            let fill = Shape::Fill(Rect { x: from, y: top, w: to - from, h: BAR_PX });
            add_clipped(scene, fill, ink, alpha * if bold { 0.25 } else { 0.4 }, part);
        }
        if let Some(tail) = self.tail {
            // The operation never returned, so leave the bar open.
            add_clipped(
                scene,
                Shape::Fill(Rect { x: to - 1.5, y: top + 1.5, w: 3.0, h: BAR_PX - 3.0 }),
                ColourRole::Paper,
                1.0,
                part,
            );
            for edge in [top, top + BAR_PX] {
                let line = Shape::Line { from: (to, edge), to: (x + tail, edge), width: 1.2, dash: Some((4.0, 4.0)) };
                add_clipped(scene, line, ink, alpha, part);
            }
        }
        if self.role == ViolationRole::Unplaceable {
            let (cx, cy, r) = (f32::midpoint(from, to), top + BAR_PX / 2.0, 6.0);
            for (dx, dy) in [(r, r), (r, -r)] {
                let line = Shape::Line { from: (cx - dx, cy - dy), to: (cx + dx, cy + dy), width: 2.6, dash: None };
                add_clipped(scene, line, ink, 1.0, part);
            }
        }
        let label = Shape::Text {
            at: (from, y + self.y + LABEL_BASELINE_PX),
            size: FONT_PX,
            bold,
            anchor: TextAnchor::Start,
            text: self.label.clone(),
            halo: true,
            along: None,
        };
        add_clipped(
            scene,
            label,
            if self.role == ViolationRole::Unplaceable { ColourRole::Bad } else { ColourRole::Text },
            alpha.max(0.6),
            part,
        );
        if selected {
            let mut ring = corners(3.5);
            ring.push(ring[0]);
            add_clipped(scene, Shape::Path { points: ring, width: 2.0 }, ColourRole::Accent, 1.0, None);
        }
    }
}

/// Where the operations of an order took effect.
fn linearization_points(judgement: &CheckResult, bars: &[OperationBar], axis: &HistoryAxis) -> Vec<(Point, usize)> {
    if judgement.consistency == Consistency::Causal {
        return Vec::new();
    }
    let point = |(place, n): (usize, &usize)| {
        let bar = &bars[judgement.operations.binary_search(n).ok()?];
        let x = match judgement.consistency {
            Consistency::Linearizable => axis.linearization_x(*n)?,
            _ => f32::midpoint(bar.from, bar.to),
        };
        Some(((x, bar.y + BAR_TOP_PX + BAR_PX / 2.0), place + 1))
    };
    judgement.order.iter().enumerate().filter_map(point).collect()
}

/// Position and label of the first violation.
fn violation_marker(judgement: &CheckResult, bars: &[OperationBar]) -> Option<(f32, String)> {
    if judgement.verdict != Verdict::No || judgement.consistency == Consistency::Sequential {
        return None;
    }
    let broken = judgement.breaks.first()?;
    let bar = bars.iter().find(|bar| bar.operation == *broken)?;
    Some((bar.to, format!("{} up to here", judgement.consistency.adjective())))
}

/// Labels for as many call times as fit.
fn time_labels(history: &History, bars: &[OperationBar]) -> Vec<(f32, String)> {
    let mut calls: Vec<(f32, u64)> =
        bars.iter().filter_map(|bar| Some((bar.from, history.operations[bar.operation].invoked.at_us?))).collect();
    calls.sort_by(|a, b| a.0.total_cmp(&b.0));
    let mut last = f32::MIN;
    calls.retain(|(x, _)| {
        let has_room = x - last >= TICK_DISTANCE_PX;
        if has_room {
            last = *x;
        }
        has_room
    });
    calls.into_iter().map(|(x, at_us)| (x, format!("{} ms", millis_text(at_us)))).collect()
}

/// Packs the faults into as few lines as possible.
fn pack_faults(history: &History, axis: &HistoryAxis) -> Vec<(f32, f32, usize, String)> {
    let mut ends: Vec<f32> = Vec::new();
    let mut placed = Vec::new();
    for fault in &history.faults {
        let (from, to) = (axis.x_at_position(fault.from), fault.to.map_or(axis.width, |to| axis.x_at_position(to)));
        let line = ends.iter().position(|end| *end <= from).unwrap_or(ends.len());
        if line == ends.len() {
            ends.push(to);
        }
        ends[line] = to;
        placed.push((from, to, line, fault.words.clone()));
    }
    placed
}

/// Lays out a whole chart at its natural size.
pub fn lay_out_history(history: &History, judgements: &[CheckResult]) -> Scene {
    let geometry = HistoryGeometry::new(history, judgements);
    let size = geometry.extent(f32::MAX);
    geometry.lay_out(&HistoryViewport { scroll: (0.0, 0.0), size, chosen: None })
}

/// Adds a shape that is clipped to the scrolling area.
fn add_clipped(scene: &mut Scene, shape: Shape, ink: ColourRole, alpha: f32, part: Option<ShapeOwner>) {
    scene.items.push(SceneItem { shape, ink, alpha, clipped: true, part });
}

/// Adds an unclipped shape.
fn add_unclipped(scene: &mut Scene, shape: Shape, ink: ColourRole, alpha: f32) {
    scene.items.push(SceneItem { shape, ink, alpha, clipped: false, part: None });
}

fn text_shape(at: Point, size: f32, bold: bool, anchor: TextAnchor, text: String) -> Shape {
    Shape::Text { at, size, bold, anchor, text, halo: false, along: None }
}

#[cfg(test)]
mod tests;
