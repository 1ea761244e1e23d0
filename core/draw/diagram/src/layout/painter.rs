//! The layout of a space-time diagram along an axis: the ruler, lanes, bands, arrows, marks and
//! cuts. It knows no source, so runs, logs, histories and exercises look alike. Rows of
//! steps have their own layout, in [`crate::layout::rows`].
//!
//! Time always runs along x here. If it runs downwards, the finished scene is transposed; only text
//! needs special handling, because it stays upright.

mod arrows;
mod bands;
mod bar;
pub(crate) mod clock;
mod cut;
mod label_placer;
mod lanes;
mod marks;
mod names;
mod ruler;
mod sides;
mod sketch;
mod text;

pub use arrows::{ArrowEnd, ArrowLine};
pub(crate) use bands::BandSpan;
pub(crate) use bar::{BAR_DOT_RADIUS, BAR_OVERHANG, BAR_THICKNESS};
pub(crate) use cut::cut_position;
pub use label_placer::{FORBIDDEN, LabelPlacer};
pub use lanes::stack_lanes;
pub(crate) use lanes::{LANE_MARGIN, Strip, THIN_LANE_SPACING, fit_lanes};
pub(crate) use marks::chip_width;
pub use marks::{Emphasis, MarkSpot};
pub(crate) use names::{NAME_GAP, NAME_MARGIN, NAME_ROW_HEIGHT};
pub use names::{NameColumn, shorten_names};
pub(crate) use ruler::TICK_GAP;
pub(crate) use sketch::Sketch;
pub use text::{Font, wrap_text};
pub(crate) use text::{is_unbreakable, phrases};

use crate::layout::defects::footprint_of;
use crate::scene::geometry::Orientation;
use crate::scene::marks::{outline_points, rounded_rect};
use crate::scene::theme::ColourRole;
use crate::scene::{EventHitbox, Point, Rect, Scene, SceneItem, Shape, ShapeOwner};
use lightcone_base::sort::sort_by_key;
use lightcone_trace::hints::Hue;

/// Font sizes. No text is smaller than the first.
pub(crate) const SMALL_FONT: f32 = 12.0;
pub(crate) const LABEL_FONT: f32 = 13.0;
pub(crate) const BAND_FONT: f32 = 13.0;
pub(crate) const NAME_FONT: f32 = 14.0;
/// The least distance between the centres of two marks, and between two chips.
pub(crate) const MARK_SPACING: f32 = 12.0;
pub(crate) const CHIP_GAP: f32 = 4.5;
pub const MARK_RADIUS: f32 = 4.6;
/// The opacity of a faint arrow and its marks.
pub(crate) const FAINT_ALPHA: f32 = 0.58;
/// The opacity of events that are concurrent with the one in focus.
pub(crate) const CONCURRENT_ALPHA: f32 = 0.25;
/// The lengths of a dash and a gap for what the link layer does, a duplicate, and a message that
/// has not been received.
pub(crate) const LINK_DASH: (f32, f32) = (1.5, 3.0);
pub(crate) const DUPLICATE_DASH: (f32, f32) = (7.0, 3.0);
pub(crate) const WAITING_DASH: (f32, f32) = (4.0, 3.0);
/// The height of the times above the lanes.
pub(crate) const RULER_HEIGHT: f32 = 22.0;
pub(crate) const RIGHT_MARGIN: f32 = 10.0;
/// The largest distance between lanes, with time to the right and downwards.
pub(crate) const LANE_SPACING_MAX: [f32; 2] = [135.0, 240.0];
/// The usual length of the axis on a screen.
const SCREEN_PX: f32 = 1_200.0;

/// The extent of something along and across the time axis, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Size {
    pub(crate) w: f32,
    pub(crate) h: f32,
}

/// A scene under construction.
pub struct Painter {
    pub(crate) scene: Scene,
    /// Labels and scrolling shapes stay within this.
    pub(crate) bounds: Rect,
    /// The area of the lanes, without their names and the ruler.
    pub(crate) plot: Rect,
    /// The lower edge of the ruler.
    pub(crate) ruler_y: f32,
    /// The places that the ruler's labels have taken, from left to right.
    pub(crate) ruler_labels: Vec<Rect>,
    /// The position of each lane across the time axis, ascending.
    pub(crate) lane_ys: Vec<f32>,
    /// The distance between two open lanes.
    pub(crate) lane_spacing: f32,
    /// The distance between two tracks of a lane, if any lane has several.
    pub(crate) track_spacing: Option<f32>,
    /// Whether marks that would overlap may leave their lane.
    pub(crate) piles_marks: bool,
    /// The event or arrow that new shapes belong to.
    pub owner: Option<ShapeOwner>,
}

impl Painter {
    pub fn new(
        (width, height): Point,
        plot: Rect,
        bounds: Rect,
        lane_ys: Vec<f32>,
        lane_spacing: f32,
    ) -> Painter {
        Painter {
            scene: Scene {
                width,
                height,
                lanes: lane_ys.clone(),
                plot: Some(plot),
                clip: Some(bounds),
                ..Scene::default()
            },
            plot,
            ruler_y: plot.y,
            ruler_labels: Vec::new(),
            bounds,
            lane_ys,
            lane_spacing,
            track_spacing: None,
            piles_marks: true,
            owner: None,
        }
    }

    pub(crate) fn is_vertical(&self) -> bool {
        self.scene.orientation == Orientation::Down
    }

    /// Marks shrink when the lanes are close together.
    pub(crate) fn mark_radius(&self) -> f32 {
        (self.lane_spacing / 5.0).clamp(2.4, MARK_RADIUS)
    }

    /// Half the thickness of a band.
    pub(crate) fn band_half(&self) -> f32 {
        let single = (self.lane_spacing * 0.19)
            .clamp(8.0, 12.5)
            .min(self.lane_spacing * 0.42);
        self.track_spacing.map_or(single, |spacing| spacing * 0.44)
    }

    /// Scales a limit for one screen to the length of the axis.
    pub(crate) fn per_screen(&self, limit: usize) -> usize {
        limit * ((self.bounds.w / SCREEN_PX) as usize).max(1)
    }

    /// Adds a shape to the part that scrolls.
    pub(crate) fn add(&mut self, shape: Shape, ink: ColourRole, alpha: f32) {
        self.scene.items.push(SceneItem {
            shape,
            ink,
            alpha,
            clipped: true,
            part: self.owner,
        });
    }

    pub(crate) fn add_unclipped(&mut self, shape: Shape, ink: ColourRole, alpha: f32) {
        self.scene.items.push(SceneItem {
            alpha,
            ..SceneItem::new(shape, ink)
        });
    }

    pub(crate) fn line(
        &mut self,
        ends: [Point; 2],
        width: f32,
        dash: Option<(f32, f32)>,
        ink: ColourRole,
        alpha: f32,
    ) {
        self.add(
            Shape::Line {
                from: ends[0],
                to: ends[1],
                width,
                dash,
            },
            ink,
            alpha,
        );
    }

    pub(crate) fn add_hitbox(&mut self, id: u32, at: Point, folded: bool) {
        self.scene.events.push(EventHitbox { id, at, folded });
    }

    /// A rounded rectangle with a tint and an outline.
    pub(crate) fn draw_box(&mut self, rect: Rect, radius: f32, hue: Hue, alpha: f32) {
        self.add(rounded_rect(rect, radius), ColourRole::tint(hue), alpha);
        let points = outline_points(rect, radius);
        self.add(
            Shape::Path { points, width: 1.1 },
            ColourRole::ink(hue),
            alpha.sqrt(),
        );
    }

    /// The extent of an upright box along and across the time axis.
    pub(crate) fn upright(&self, w: f32, h: f32) -> Size {
        let (w, h) = self.scene.along((w, h));
        Size { w, h }
    }

    pub(crate) fn text_size(&self, text: &str, style: Font) -> Size {
        self.upright(style.width(text), style.size + 1.0)
    }

    /// An upright text in `rect`. Without an `indent` from the left it is centred.
    pub(crate) fn text_shape(
        &self,
        rect: Rect,
        indent: Option<f32>,
        text: String,
        style: Font,
    ) -> Shape {
        // Position the text as it will appear, and convert the result back for `finish`.
        let rect = if self.is_vertical() {
            rect.transposed()
        } else {
            rect
        };
        let at = (
            rect.x + indent.unwrap_or(rect.w / 2.0),
            rect.y + (rect.h + style.size * 0.7) / 2.0,
        );
        let style = if indent.is_some() {
            style
        } else {
            style.centred()
        };
        style.shape(self.scene.along(at), text)
    }

    /// Writes a text that starts `indent` pixels into `rect`, or else is centred.
    pub(crate) fn write_indented(
        &mut self,
        rect: Rect,
        indent: Option<f32>,
        text: String,
        style: Font,
    ) {
        self.add(
            self.text_shape(rect, indent, text, style),
            style.ink,
            style.alpha,
        );
    }

    /// Like [`Painter::write`], for a text that does not scroll.
    pub(crate) fn write_unclipped(&mut self, rect: Rect, text: String, style: Font) {
        self.add_unclipped(self.text_shape(rect, None, text, style), style.ink, 1.0);
    }

    /// Writes a text that runs along the axis, so it is turned if time runs downwards.
    pub(crate) fn write_along_axis(&mut self, middle: Point, text: String, style: Font) {
        let offset = style.size * 0.35;
        let (baseline, along) = match self.is_vertical() {
            true => (middle.1 - offset, Some((0.0, 1.0))),
            false => (middle.1 + offset, None),
        };
        let shape = style
            .centred()
            .shape_along((middle.0, baseline), along, text);
        self.add(shape, style.ink, 1.0);
    }

    /// Writes a text in the middle of `rect`.
    pub fn write(&mut self, rect: Rect, text: String, style: Font) {
        self.write_indented(rect, None, text, style);
    }

    /// The places of all texts, which a line across the lanes must not strike through.
    pub(crate) fn text_places(&self) -> impl Iterator<Item = Rect> {
        let items = self.scene.items.iter();
        items.filter_map(|item| self.place_of_text(&item.shape))
    }

    /// The inverse of [`Painter::text_shape`], with a margin. `None` for other shapes.
    fn place_of_text(&self, shape: &Shape) -> Option<Rect> {
        let Shape::Text { at: (x, y), .. } = *shape else {
            return None;
        };
        let mut place = footprint_of(shape).bounds().padded(3.0, 3.0);
        if self.is_vertical() {
            // `finish` will move the text, but not turn it.
            place.x += y - x;
            place.y += x - y;
            place = place.transposed();
        }
        Some(place)
    }

    /// Whether a position on the axis is in this row. Marks outside it are not drawn.
    pub(crate) fn is_in_row(&self, x: f32) -> bool {
        (self.plot.x - 0.5..=self.plot.right() + 0.5).contains(&x)
    }

    /// Moves the existing unclipped shapes behind the clipped ones, since each switch between the
    /// two kinds costs a layer in a PNG.
    pub(crate) fn finish_background(&mut self) {
        sort_by_key(&mut self.scene.items, |item| item.clipped);
    }

    /// The finished scene.
    pub fn finish(mut self) -> Scene {
        if self.is_vertical() {
            self.scene.transpose();
        }
        self.scene
    }
}
