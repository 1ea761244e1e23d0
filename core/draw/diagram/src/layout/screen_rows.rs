//! A run on screen as its figure: time runs down, and each step is a row.
//!
//! The rows are laid out once. Playing and
//! scrolling only cut a window from that scene, and veil what has not happened yet.

use crate::layout::fit::{FigureRequest, FigureSize, Fitter};
use crate::layout::rows::{Body, StepLettering, VerticalLayout};
use crate::layout::scale::AxisScale;
use crate::layout::view::DiagramView;
use crate::scene::geometry::Orientation;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, Scene, SceneItem, Shape, ShapeOwner};
use crate::select::pointer::Pointer;
use crate::select::selection::Selection;
use crate::select::source::Source;
use crate::select::times::Times;
use lightcone_base::sort::sort_by_key;
use lightcone_split::split_point;
use lightcone_trace::MessageId;
use lightcone_trace::{NodeId, RecordId};
use std::ops::Range;

/// How much of a later event the veil hides.
const VEIL_ALPHA: f32 = 0.66;
const TINT_ALPHA: f32 = 0.09;
/// The veil stays this far above a later event's mark.
const MARK_REACH_PX: f32 = 8.0;
/// If it has room, it stays this far below the latest event, where a new state has its name.
const TAG_REACH_PX: f32 = 30.0;
/// Playback spends at least as long between two instants as on this many pixels, and on the time
/// before the first and after the last.
const INSTANT_PX_MIN: f32 = 8.0;
const MARGIN_PX: f32 = 20.0;

/// A step's row, with its words. A text's position is the middle of its left edge.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct StepRow {
    pub event: RecordId,
    /// The first record that is drawn in it.
    pub first: RecordId,
    /// Counted from 1.
    pub number: usize,
    pub top: f32,
    pub bottom: f32,
    pub is_violation: bool,
    /// The centre of its number.
    pub number_at: Point,
    /// Empty if the rows have no times.
    pub time: (Point, String),
    /// Empty if the rows have no sentences.
    pub lines: Vec<(Point, String)>,
}

/// What stands above a lane.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct LaneHeading {
    pub node: NodeId,
    pub x: f32,
    pub name: String,
    /// Whether several processes share the lane.
    pub is_group: bool,
    /// Whether a click expands the lane's group, or joins it again.
    pub toggles_group: bool,
    /// The position and the label of each track.
    pub tracks: Vec<(f32, String)>,
}

impl LaneHeading {
    /// The least room between two names.
    pub const GAP_PX: f32 = 5.0;
}

/// The state of playback, and the part of the rows that is painted.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct RowsWindow {
    /// In the rows' own coordinates.
    pub range: Range<f32>,
    /// The number of records that have happened, and the time.
    pub position: RecordId,
    pub now_us: f64,
    /// The number of records that the page has simulated. Only those can be pointed at.
    pub known: RecordId,
    /// Whether later events are invisible, and not only pale.
    pub hides_future: bool,
    /// Positions among [`Rows::steps`].
    pub tinted: Vec<usize>,
}

/// Where a record is drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Spot {
    id: RecordId,
    at_us: u64,
    /// The lowest position of it and all earlier spots, and the highest of it and all later ones.
    /// Concurrent events need not be in the order of their times.
    lowest_so_far: f32,
    highest_from_here: f32,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Rows {
    view: DiagramView,
    has_sentences: bool,
    /// It has no numbers and sentences.
    scene: Scene,
    steps: Vec<StepRow>,
    lanes: Vec<LaneHeading>,
    /// By record.
    spots: Vec<Spot>,
    scale: AxisScale,
}

impl Rows {
    pub(crate) fn of(
        source: Source,
        selection: Selection,
        width: f32,
        wants_sentences: bool,
    ) -> Option<Rows> {
        let request = FigureRequest {
            has_caption: wants_sentences,
            canvas: Some((width, width)),
            ..FigureRequest::story(FigureSize::FixedWidth, None)
        };
        let view = Fitter::new(source, selection, Pointer::default(), request).fit_rows()?;
        Rows::draw(source, view, wants_sentences)
    }

    /// Of the evidence, only the messages that are drawn anyway are highlighted, so that a click moves
    /// nothing.
    pub(crate) fn pointed_at(&self, source: Source, mut pointer: Pointer) -> Option<Rows> {
        let is_drawn = |&id: &MessageId| self.scene.arrows.iter().any(|arrow| arrow.message == id);
        pointer.evidence.retain(is_drawn);
        let view = DiagramView {
            pointer,
            ..self.view.clone()
        };
        Rows::draw(source, view, self.has_sentences)
    }

    fn draw(source: Source, view: DiagramView, wants_sentences: bool) -> Option<Rows> {
        let paper = view.step_rows()?;
        let drawing = view.drawing(source, usize::MAX);
        let layout = VerticalLayout::new(drawing, &view, paper, wants_sentences);
        let has_sentences = layout.has_sentences();
        let Body {
            scene,
            steps,
            lanes,
            ..
        } = layout.draw(StepLettering::Omitted);
        let spots = spots_of(source.times(), &scene);
        Some(Rows {
            scale: scale_of(&spots, source.times().now_us()),
            spots,
            view,
            has_sentences,
            scene,
            steps,
            lanes,
        })
    }

    /// The view from which an export draws the same picture.
    pub fn view(&self) -> &DiagramView {
        &self.view
    }

    /// All of the rows, as if the run had ended.
    pub fn scene(&self) -> &Scene {
        &self.scene
    }

    /// About how far down each time lies. It sets the pace of playback, and spaces the slider.
    pub fn scale(&self) -> &AxisScale {
        &self.scale
    }

    pub fn steps(&self) -> &[StepRow] {
        &self.steps
    }

    pub fn lanes(&self) -> &[LaneHeading] {
        &self.lanes
    }

    pub fn has_sentences(&self) -> bool {
        self.has_sentences
    }

    /// From the upper edge of the first row to the lower edge of the last. The page writes the
    /// lanes' names itself.
    pub fn range(&self) -> Range<f32> {
        self.scene.plot.map_or(0.0, |plot| plot.y)..self.scene.height
    }

    /// The position of the row in which a record is drawn, or would be.
    pub fn row_of(&self, id: RecordId) -> Option<usize> {
        let count = self.steps.partition_point(|step| step.first <= id);
        count.checked_sub(1)
    }

    /// The lower edge of what has happened. Between two events it moves with the time.
    pub fn cursor_y(&self, position: RecordId, now_us: f64) -> f32 {
        let count = self.spots.partition_point(|spot| spot.id < position);
        let Some(next) = self.spots.get(count) else {
            return self.scene.height;
        };
        let limit = next.highest_from_here - MARK_REACH_PX;
        let Some(latest) = self.spots[..count].last() else {
            return limit;
        };
        let start = limit.min(latest.lowest_so_far + TAG_REACH_PX);
        let share = (now_us - latest.at_us as f64) / (next.at_us - latest.at_us).max(1) as f64;
        start + (limit - start) * share.clamp(0.0, 1.0) as f32
    }

    /// The picture of a window, with its upper edge at 0.
    #[split_point("rows", Rows)]
    pub fn paint(&self, window: &RowsWindow) -> Scene {
        let mut scene = Scene {
            items: self.items_in(window),
            events: self.scene.events.clone(),
            ballots: self.scene.ballots.clone(),
            labels: self.scene.labels.clone(),
            arrows: self.scene.arrows.clone(),
            lanes: self.scene.lanes.clone(),
            footer: self.scene.footer.clone(),
            width: self.scene.width,
            plot: self.scene.plot,
            clip: self.scene.clip,
            orientation: Orientation::Down,
            ..Scene::default()
        };
        scene.events.retain(|event| event.id < window.known);
        scene.ballots.retain(|(_, id)| *id < window.known);
        scene.retain_arrows(&|arrow| arrow.origin < window.known);
        scene.shift_down(-window.range.start);
        scene.height = window.range.end - window.range.start;
        scene
    }

    /// The shapes in a window, with the veil and the tints.
    fn items_in(&self, window: &RowsWindow) -> Vec<SceneItem> {
        let Range { start, end } = window.range;
        // Only the headings and their rules are not clipped.
        let is_in_view = |item: &&SceneItem| {
            let bounds = item.shape.painted_bounds();
            item.clipped && bounds.y < end && bounds.bottom() > start
        };
        let visible = self.scene.items.iter().filter(is_in_view);
        let mut items = Vec::from_iter(visible.clone().cloned());

        let cursor_y = self.cursor_y(window.position, window.now_us);
        let alpha = if window.hides_future { 1.0 } else { VEIL_ALPHA };
        items.push(self.strip(cursor_y..self.scene.height, ColourRole::Paper, alpha));
        // An event may lie below one that happens after it.
        let has_happened = |item: &&SceneItem| match item.part {
            Some(ShapeOwner::Event(id)) => id < window.position,
            Some(ShapeOwner::Arrow(arrow)) => {
                let end = self.scene.arrows[arrow].end;
                end.is_some_and(|end| end < window.position)
            }
            None => false,
        };
        let is_veiled = |item: &&SceneItem| item.shape.painted_bounds().bottom() > cursor_y;
        items.extend(visible.filter(has_happened).filter(is_veiled).cloned());

        for step in window.tinted.iter().filter_map(|&row| self.steps.get(row)) {
            items.push(self.strip(step.top..step.bottom, ColourRole::Accent, TINT_ALPHA));
        }
        items
    }

    fn strip(&self, range: Range<f32>, ink: ColourRole, alpha: f32) -> SceneItem {
        let area = Rect {
            x: 0.0,
            y: range.start,
            w: self.scene.width,
            h: range.end - range.start,
        };
        SceneItem {
            alpha,
            ..SceneItem::new(Shape::Fill(area), ink)
        }
    }
}

fn scale_of(spots: &[Spot], end_us: u64) -> AxisScale {
    let mut points = vec![(0, 0.0)];
    let mut previous_y = spots
        .first()
        .map_or(0.0, |spot| spot.lowest_so_far - MARGIN_PX);
    for instant in spots.chunk_by(|a, b| a.at_us == b.at_us) {
        let last = instant[instant.len() - 1];
        let (us, px) = points[points.len() - 1];
        if last.at_us > us {
            let distance = (last.lowest_so_far - previous_y).max(INSTANT_PX_MIN);
            points.push((last.at_us, px + distance));
        }
        previous_y = last.lowest_so_far;
    }
    let (us, px) = points[points.len() - 1];
    points.push((end_us.max(us + 1), px + MARGIN_PX));
    AxisScale::through(&points)
}

/// The marks, the folds and the ends of the arrows.
fn spots_of(times: Times, scene: &Scene) -> Vec<Spot> {
    let marks = scene.events.iter().map(|event| (event.id, event.at.1));
    let arrows = scene.arrows.iter();
    let ends = arrows.filter_map(|arrow| Some((arrow.end?, arrow.to.1)));
    let mut spots = Vec::from_iter(marks.chain(ends).map(|(id, y)| Spot {
        id,
        at_us: times.us(id),
        lowest_so_far: y,
        highest_from_here: y,
    }));
    sort_by_key(&mut spots, |spot| spot.id);

    for i in 1..spots.len() {
        spots[i].lowest_so_far = spots[i].lowest_so_far.max(spots[i - 1].lowest_so_far);
    }
    for i in (1..spots.len()).rev() {
        let later = spots[i].highest_from_here;
        spots[i - 1].highest_from_here = spots[i - 1].highest_from_here.min(later);
    }
    spots
}
