//! A picture as a list of shapes, independent of theme and output format.

pub(crate) mod clipping;
pub mod font;
pub mod footer;
pub mod geometry;
pub mod marks;
pub mod text;
pub mod theme;

pub use crate::scene::geometry::{Point, Rect};

use self::footer::Footer;
use crate::scene::geometry::{Orientation, centre, distance_to_segment};
use crate::scene::theme::ColourRole;
use lightcone_trace::{MessageId, NodeId, RecordId};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// Horizontal alignment of a text relative to its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TextAnchor {
    Start,
    Middle,
    End,
}

/// A point with its axes swapped.
fn transposed(point: Point) -> Point {
    let (x, y) = point;
    (y, x)
}

/// A drawing primitive. Any `width` is a stroke width. Reports store these names.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Shape {
    Line {
        from: Point,
        to: Point,
        width: f32,
        /// Dash and gap; `None` for a solid line.
        dash: Option<(f32, f32)>,
    },
    /// A filled rectangle.
    Fill(Rect),
    /// A rectangle hatched with slanted lines.
    Hatched(Rect),
    /// A closed, filled polygon.
    Polygon(Vec<Point>),
    /// A closed outline filled with the background colour.
    Outline { points: Vec<Point>, width: f32 },
    /// A filled disc.
    Disc { at: Point, r: f32 },
    /// The outline of a circle.
    Ring {
        at: Point,
        r: f32,
        width: f32,
        /// Filled with the background colour instead of transparent.
        filled: bool,
    },
    /// An open line through several points.
    Path { points: Vec<Point>, width: f32 },
    /// One line of text.
    Text {
        /// The anchor point, on the baseline.
        at: Point,
        /// Size in pixels.
        size: f32,
        /// Semibold.
        bold: bool,
        anchor: TextAnchor,
        text: String,
        /// Outline the text in the background colour, to keep it readable over lines.
        halo: bool,
        /// Unit vector of the writing direction, never pointing left; `None` for horizontal.
        along: Option<Point>,
    },
}

impl Shape {
    pub fn shift(&mut self, dx: f32, dy: f32) {
        self.move_points(|(x, y)| (x + dx, y + dy));
    }

    fn move_points(&mut self, moved: impl Fn(Point) -> Point) {
        match self {
            Shape::Line { from, to, .. } => (*from, *to) = (moved(*from), moved(*to)),
            Shape::Fill(rect) | Shape::Hatched(rect) => (rect.x, rect.y) = moved((rect.x, rect.y)),
            Shape::Polygon(points) | Shape::Outline { points, .. } | Shape::Path { points, .. } => {
                points.iter_mut().for_each(|p| *p = moved(*p));
            }
            Shape::Disc { at, .. } | Shape::Ring { at, .. } | Shape::Text { at, .. } => {
                *at = moved(*at)
            }
        }
    }

    /// Swaps x and y. Text stays upright.
    fn transpose(&mut self) {
        match self {
            Shape::Fill(rect) | Shape::Hatched(rect) => *rect = rect.transposed(),
            _ => self.move_points(transposed),
        }
    }
}

/// Scales a shape about the origin, with its strokes.
pub fn zoom_shape(shape: &mut Shape, factor: f32) {
    shape.move_points(|(x, y)| (x * factor, y * factor));
    let lengths = match shape {
        Shape::Line { width, dash, .. } => {
            let pattern = dash.iter_mut().flat_map(|(dash, gap)| [dash, gap]);
            pattern.chain([width]).collect()
        }
        Shape::Fill(rect) | Shape::Hatched(rect) => vec![&mut rect.w, &mut rect.h],
        Shape::Polygon(_) => Vec::new(),
        Shape::Outline { width, .. } | Shape::Path { width, .. } => vec![width],
        Shape::Disc { r, .. } => vec![r],
        Shape::Ring { r, width, .. } => vec![r, width],
        Shape::Text { size, .. } => vec![size],
    };
    for length in lengths {
        *length *= factor;
    }
}

/// The event or arrow that a shape belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShapeOwner {
    /// The mark of an event.
    Event(RecordId),
    /// An index into [`Scene::arrows`].
    Arrow(usize),
}

/// A shape with its style.
#[derive(Clone, Debug, PartialEq)]
pub struct SceneItem {
    pub shape: Shape,
    pub ink: ColourRole,
    /// 0 invisible, 1 opaque.
    pub alpha: f32,
    /// Whether [`Scene::clip`] applies.
    pub clipped: bool,
    pub part: Option<ShapeOwner>,
}

impl SceneItem {
    /// An opaque shape that does not scroll and has no owner.
    pub fn new(shape: Shape, ink: ColourRole) -> SceneItem {
        SceneItem {
            shape,
            ink,
            alpha: 1.0,
            clipped: false,
            part: None,
        }
    }
}

/// Where an event was drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct EventHitbox {
    pub id: RecordId,
    pub at: Point,
    /// Whether it shares the mark of another event, as an immediate answer shares that of its
    /// receive.
    pub folded: bool,
}

/// Where a message was drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ArrowHitbox {
    pub message: MessageId,
    pub copy: u16,
    /// The record that sent it.
    pub origin: RecordId,
    /// The record that received or dropped it, if any.
    pub end: Option<RecordId>,
    pub from: Point,
    pub to: Point,
    pub in_flight: bool,
    /// Whether it is a frame that the link layer added.
    pub link: bool,
}

/// Where the name of a lane was drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NameHitbox {
    pub node: NodeId,
    /// The clickable area.
    pub rect: Rect,
    /// Whether the name was truncated.
    pub shortened: bool,
    /// Whether a click expands the lane's group, or joins it again.
    pub toggles_group: bool,
}

/// A laid-out picture in pixels, with the positions needed for hit testing.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    pub width: f32,
    pub height: f32,
    /// Shapes, from the back to the front.
    pub items: Vec<SceneItem>,
    pub events: Vec<EventHitbox>,
    /// The chips with their deliveries, and the bars with their deciding events. A chip is drawn to
    /// the right of its event's position.
    pub ballots: Vec<(Rect, RecordId)>,
    /// Whether each chip also has a plain mark at that position, as it does on the time axis.
    pub has_pinned_chips: bool,
    pub labels: Vec<LabelHitbox>,
    pub arrows: Vec<ArrowHitbox>,
    /// Position of each lane across the time axis.
    pub lanes: Vec<f32>,
    pub names: Vec<NameHitbox>,
    /// Handles of the cut, one for each lane.
    pub handles: Vec<Point>,
    /// The part that scrolls.
    pub plot: Option<Rect>,
    pub clip: Option<Rect>,
    pub orientation: Orientation,
    /// Printed width, if one was requested.
    pub millimetres: Option<f32>,
    pub folds: Vec<GapHitbox>,
    pub counts: LabelCounts,
    pub footer: Footer,
    /// The rows after the first, if the picture wraps.
    pub rows: Vec<WrappedRow>,
    pub breaks: PageBreaks,
}

/// How many labels have found room.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LabelCounts {
    /// Visible rounds of messages that have a label to show: (labelled, total).
    pub named: (u32, u32),
    /// Number of clock labels that did not fit.
    pub clockless: u32,
}

/// Where a tall picture may continue on another page, from its top. Reports store these names.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PageBreaks {
    /// Between steps, or other parts that can be read alone. Ascending.
    pub preferred: Vec<f32>,
    /// Only the closing sentence and the legend lie below this.
    pub body_end: Option<f32>,
    /// If the lanes run down: the strip with their names, and where they end.
    pub names: Option<(Range<f32>, f32)>,
}

impl PageBreaks {
    fn zoomed(&self, factor: f32) -> PageBreaks {
        let zoom_names = |(strip, end): &(Range<f32>, f32)| {
            (strip.start * factor..strip.end * factor, end * factor)
        };
        PageBreaks {
            preferred: Vec::from_iter(self.preferred.iter().map(|y| y * factor)),
            body_end: self.body_end.map(|y| y * factor),
            names: self.names.as_ref().map(zoom_names),
        }
    }
}

/// A further row of a picture that wraps.
#[derive(Clone, Debug, PartialEq)]
pub struct WrappedRow {
    /// Its shapes, as positions in [`Scene::items`].
    pub items: Range<usize>,
    /// How much further right it would be if the picture did not wrap.
    pub offset: f32,
}

/// Where a message label was drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LabelHitbox {
    /// Which message, and which copy of it.
    pub of: (MessageId, u16),
    /// The ends of its centre line.
    pub line: (Point, Point),
    /// Half the text height.
    pub half: f32,
}

/// Where a gap in the axis was drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct GapHitbox {
    /// Start time of the gap. For an imported log, its first step.
    pub from_us: u64,
    /// The clickable area.
    pub rect: Rect,
}

/// Hit radius of an event, in pixels: half a fingertip.
const HIT_RADIUS: f32 = 16.0;
/// Hit distance of an arrow, in pixels.
const ARROW_HIT_DISTANCE: f32 = 7.0;

impl Scene {
    /// The start time of the gap at a point.
    pub fn gap_at(&self, at: Point) -> Option<u64> {
        self.folds
            .iter()
            .find(|fold| fold.rect.contains(at))
            .map(|fold| fold.from_us)
    }

    /// Swaps x and y everywhere, so that time runs downwards.
    pub(crate) fn transpose(&mut self) {
        for item in &mut self.items {
            item.shape.transpose();
        }
        for event in &mut self.events {
            event.at = transposed(event.at);
        }
        for arrow in &mut self.arrows {
            (arrow.from, arrow.to) = (transposed(arrow.from), transposed(arrow.to));
        }
        for LabelHitbox { line, .. } in &mut self.labels {
            *line = (transposed(line.0), transposed(line.1));
        }
        for handle in &mut self.handles {
            *handle = transposed(*handle);
        }
        for rect in self.rects_mut() {
            *rect = rect.transposed();
        }
    }

    /// The shapes in CSS pixels at their printed size, for a page that has other things on it.
    #[doc(hidden)]
    pub fn at_printed_size(&self) -> Scene {
        const PX_PER_MM: f32 = 96.0 / 25.4;
        let factor = self
            .millimetres
            .map_or(1.0, |mm| mm * PX_PER_MM / self.width);
        self.zoomed(factor)
    }

    /// The shapes at another size, without the hitboxes.
    #[must_use]
    pub fn zoomed(&self, factor: f32) -> Scene {
        let mut items = self.items.clone();
        for item in &mut items {
            zoom_shape(&mut item.shape, factor);
        }
        Scene {
            width: self.width * factor,
            height: self.height * factor,
            items,
            clip: self.clip.map(|clip| Rect {
                x: clip.x * factor,
                y: clip.y * factor,
                w: clip.w * factor,
                h: clip.h * factor,
            }),
            millimetres: self.millimetres,
            breaks: self.breaks.zoomed(factor),
            ..Scene::default()
        }
    }

    /// Removes the hitboxes of some arrows. Their shapes stay.
    pub(crate) fn retain_arrows(&mut self, is_kept: &dyn Fn(&ArrowHitbox) -> bool) {
        let mut kept_count = 0;
        let mut new_owner = |arrow| {
            let owner = is_kept(arrow).then_some(ShapeOwner::Arrow(kept_count));
            kept_count += usize::from(owner.is_some());
            owner
        };
        let owners = Vec::from_iter(self.arrows.iter().map(&mut new_owner));
        for item in &mut self.items {
            if let Some(ShapeOwner::Arrow(arrow)) = item.part {
                item.part = owners[arrow];
            }
        }
        self.arrows.retain(is_kept);
    }

    /// Makes room above everything.
    pub(crate) fn shift_down(&mut self, dy: f32) {
        self.height += dy;
        for item in &mut self.items {
            item.shape.shift(0.0, dy);
        }
        let events = self.events.iter_mut().map(|event| &mut event.at);
        let arrows = self
            .arrows
            .iter_mut()
            .flat_map(|arrow| [&mut arrow.from, &mut arrow.to]);
        let labels = self
            .labels
            .iter_mut()
            .flat_map(|label| [&mut label.line.0, &mut label.line.1]);
        for point in events.chain(arrows).chain(labels).chain(&mut self.handles) {
            point.1 += dy;
        }
        self.rects_mut().for_each(|rect| rect.y += dy);
        if self.orientation == Orientation::Right {
            self.lanes.iter_mut().for_each(|y| *y += dy);
        }
    }

    fn rects_mut(&mut self) -> impl Iterator<Item = &mut Rect> {
        let names = self.names.iter_mut().map(|name| &mut name.rect);
        names
            .chain(self.folds.iter_mut().map(|fold| &mut fold.rect))
            .chain(self.ballots.iter_mut().map(|(rect, _)| rect))
            .chain(&mut self.plot)
            .chain(&mut self.clip)
    }

    /// For each arrow, the points through which it is drawn, with both its ends.
    pub(crate) fn arrow_paths(&self) -> Vec<Vec<Point>> {
        let mut paths = Vec::from_iter(self.arrows.iter().map(|arrow| vec![arrow.from]));
        let mut ends = Vec::from_iter(self.arrows.iter().map(|arrow| arrow.from));
        for item in &self.items {
            // The strokes of a cross do not continue the line.
            if let (Some(ShapeOwner::Arrow(arrow)), &Shape::Line { from, to, .. }) =
                (item.part, &item.shape)
                && ends.get(arrow) == Some(&from)
            {
                if from != self.arrows[arrow].from {
                    paths[arrow].push(from);
                }
                ends[arrow] = to;
            }
        }
        for (path, arrow) in paths.iter_mut().zip(&self.arrows) {
            path.push(arrow.to);
        }
        paths
    }

    /// The arrows between two lanes that are not straight.
    pub(crate) fn curved_arrows(&self) -> impl Iterator<Item = &ArrowHitbox> {
        let arrows = self.arrows.iter().zip(self.arrow_paths());
        let across = |point: Point| self.along(point).1;
        arrows.filter_map(move |(arrow, path)| {
            (path.len() > 2 && across(arrow.from) != across(arrow.to)).then_some(arrow)
        })
    }

    /// A point's coordinates along and across the time axis.
    pub fn along(&self, p: Point) -> Point {
        self.orientation.time_first(p)
    }

    /// Start and length of the plot along the time axis, in pixels.
    pub fn plot_span(&self) -> (f32, f32) {
        let plot = self.plot.map(|plot| self.orientation.rect_time_first(plot));
        plot.map_or((0.0, 1.0), |plot| (plot.x, plot.w))
    }

    /// The event whose chip is at a point, or else the nearest event within reach.
    pub fn event_at(&self, p: Point) -> Option<RecordId> {
        if let Some((_, id)) = self.ballots.iter().find(|(rect, _)| rect.contains(p)) {
            return Some(*id);
        }
        let marks = self.events.iter().filter(|event| !event.folded);
        nearest_in_reach(p, marks.map(|event| (event.id, event.at)))
    }

    /// Where an event is drawn, even if it is a chip or shares a mark.
    pub fn position_of(&self, id: RecordId) -> Option<Point> {
        let chip = self
            .ballots
            .iter()
            .find(|(_, delivery)| *delivery == id && !self.has_pinned_chips);
        let centre = chip.map(|(rect, _)| centre(*rect));
        centre.or_else(|| {
            self.events
                .iter()
                .find(|event| event.id == id)
                .map(|event| event.at)
        })
    }

    /// The arrow whose label is at a point, or else the nearest arrow within reach.
    pub fn arrow_at(&self, p: Point) -> Option<ArrowHitbox> {
        let label = self
            .labels
            .iter()
            .find(|label| distance_to_segment(p, label.line.0, label.line.1) <= label.half);
        let named = label.and_then(|label| {
            self.arrows
                .iter()
                .find(|arrow| (arrow.message, arrow.copy) == label.of)
        });
        if let Some(arrow) = named {
            return Some(*arrow);
        }
        // A message in transit lies on its own finished arrow, and only it can be dragged.
        let distance = |arrow: &ArrowHitbox, path: Vec<Point>| {
            let pieces = path
                .windows(2)
                .map(|piece| distance_to_segment(p, piece[0], piece[1]));
            let straight = distance_to_segment(p, arrow.from, arrow.to);
            pieces.fold(straight, f32::min) - if arrow.in_flight { 0.5 } else { 0.0 }
        };
        let arrows = self.arrows.iter().zip(self.arrow_paths());
        let (nearest, distance) = arrows
            .map(|(arrow, path)| (*arrow, distance(arrow, path)))
            .min_by(|a, b| a.1.total_cmp(&b.1))?;
        (distance <= ARROW_HIT_DISTANCE).then_some(nearest)
    }

    /// The lane nearest to a point.
    pub fn nearest_lane(&self, p: Point) -> Option<NodeId> {
        // The outer tracks of a lane may be nearer to the middle of the next one.
        let beside = |name: &NameHitbox| {
            self.along((self.along((name.rect.x, name.rect.y)).0, self.along(p).1))
        };
        if let Some(name) = self
            .names
            .iter()
            .find(|name| name.rect.contains(beside(name)))
        {
            return Some(name.node);
        }
        self.lane_with_nearest_middle(self.along(p).1)
    }

    /// `across` is a position across the time axis.
    pub(crate) fn lane_with_nearest_middle(&self, across: f32) -> Option<NodeId> {
        let distance = |at: &f32| (at - across).abs();
        let (lane, _) = self
            .lanes
            .iter()
            .enumerate()
            .min_by(|a, b| distance(a.1).total_cmp(&distance(b.1)))?;
        Some(lane as NodeId)
    }

    /// The nearest lane, if it is within reach.
    pub fn lane_at(&self, p: Point) -> Option<NodeId> {
        let lane = self.nearest_lane(p)?;
        ((self.lanes[usize::from(lane)] - self.along(p).1).abs() <= HIT_RADIUS).then_some(lane)
    }

    /// The lane whose name is at a point.
    pub fn name_at(&self, p: Point) -> Option<NameHitbox> {
        self.names
            .iter()
            .find(|name| name.rect.contains(p))
            .copied()
    }

    /// The lane of the nearest cut handle within reach.
    pub fn handle_at(&self, p: Point) -> Option<NodeId> {
        nearest_in_reach(p, (0..).zip(self.handles.iter().copied()))
    }
}

fn nearest_in_reach<T>(p: Point, places: impl Iterator<Item = (T, Point)>) -> Option<T> {
    let squares = places.map(|(id, at)| (id, (at.0 - p.0).powi(2) + (at.1 - p.1).powi(2)));
    let (id, square) = squares.min_by(|a, b| a.1.total_cmp(&b.1))?;
    (square <= HIT_RADIUS * HIT_RADIUS).then_some(id)
}
