//! The visual style of a space-time diagram: bands, arrows, marks and their labels. It knows
//! neither runs nor labs, so simulated runs and imported logs look alike.
//!
//! Time always runs along x here. If it runs downwards, the finished scene is transposed; only text
//! needs special handling, because it stays upright.

mod arrows;
mod bands;
mod frame;
mod marks;

pub(crate) use arrows::{ArrowEnd, ArrowLine};
pub(crate) use bands::BandSpan;
pub(crate) use frame::NameColumn;
pub(crate) use marks::{MarkSpot, chip_width};

use crate::Orientation;
use crate::font::{UNITS_PER_EM, advance, text_width};
use crate::label_placer::{LabelPlacer, Size};
use crate::marks::rounded_rect;
use crate::scene::{Point, Rect, Scene, SceneItem, Shape, ShapeOwner, TextAnchor, transposed};
use crate::theme::ColourRole;
use lightcone_trace::hints::Hue;

/// Font sizes. No text is smaller than the first.
pub(crate) const SMALL_FONT: f32 = 12.0;
pub(crate) const LABEL_FONT: f32 = 13.0;
pub(crate) const BAND_FONT: f32 = 13.0;
pub(crate) const NAME_FONT: f32 = 14.0;
/// The least distance between the centres of two marks, and between two chips.
pub(crate) const MARK_SPACING: f32 = 12.0;
pub(crate) const CHIP_GAP: f32 = 3.0;
pub(crate) const BAR_WIDTH: f32 = 14.0;
pub(crate) const MARK_RADIUS: f32 = 4.6;
/// The opacity of a faint arrow and its marks.
pub(crate) const FAINT_ALPHA: f32 = 0.58;
/// The usual length of the axis on a screen.
const SCREEN_PX: f32 = 1_200.0;

#[derive(Clone, Copy, Debug)]
pub(crate) struct TextStyle {
    pub(crate) size: f32,
    pub(crate) bold: bool,
    pub(crate) ink: ColourRole,
    pub(crate) alpha: f32,
    /// Outline the text in the background colour, to keep it readable over lines.
    pub(crate) halo: bool,
}

impl TextStyle {
    /// Small grey text.
    pub(crate) const MUTED: TextStyle = TextStyle {
        size: SMALL_FONT,
        bold: false,
        ink: ColourRole::Muted,
        alpha: 1.0,
        halo: false,
    };

    pub(crate) const fn bold(size: f32, ink: ColourRole) -> TextStyle {
        TextStyle {
            size,
            bold: true,
            ink,
            ..TextStyle::MUTED
        }
    }

    pub(crate) const fn with_halo(self) -> TextStyle {
        TextStyle { halo: true, ..self }
    }

    /// A text that starts at, is centred on or ends at `at`, on its baseline.
    pub(crate) fn shape(self, at: Point, anchor: TextAnchor, text: String) -> Shape {
        Shape::Text {
            at,
            size: self.size,
            bold: self.bold,
            anchor,
            text,
            halo: self.halo,
            along: None,
        }
    }
}

/// A scene under construction.
pub(crate) struct Painter {
    pub(crate) scene: Scene,
    pub(crate) placer: LabelPlacer,
    /// The position of each lane across the time axis, ascending.
    pub(crate) lane_ys: Vec<f32>,
    /// The distance between two open lanes.
    pub(crate) lane_spacing: f32,
    /// The distance between two tracks of a lane, if any lane has several.
    pub(crate) track_spacing: Option<f32>,
    /// Whether marks that would overlap may leave their lane.
    pub(crate) piles_marks: bool,
    /// The event or arrow that new shapes belong to.
    pub(crate) owner: Option<ShapeOwner>,
    /// The words in idle bands with their positions, so that the next lane can line up with them.
    idle_words: Vec<(String, f32)>,
}

impl Painter {
    /// Labels stay within `bounds`.
    pub(crate) fn new(scene: Scene, bounds: Rect, lane_ys: Vec<f32>, lane_spacing: f32) -> Painter {
        Painter {
            scene,
            placer: LabelPlacer::new(bounds),
            lane_ys,
            lane_spacing,
            track_spacing: None,
            piles_marks: true,
            owner: None,
            idle_words: Vec::new(),
        }
    }

    pub(crate) fn is_vertical(&self) -> bool {
        self.scene.orientation == Orientation::Down
    }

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
        limit * ((self.placer.bounds.w / SCREEN_PX) as usize).max(1)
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
            shape,
            ink,
            alpha,
            clipped: false,
            part: None,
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

    /// A rounded rectangle with a tint and an outline.
    pub(crate) fn draw_box(&mut self, rect: Rect, radius: f32, hue: Hue, alpha: f32) {
        let fill = rounded_rect(rect, radius);
        self.add(fill.clone(), ColourRole::tint(hue), alpha);
        if let Shape::Polygon(mut points) = fill {
            points.push(points[0]);
            self.add(
                Shape::Path { points, width: 1.1 },
                ColourRole::ink(hue),
                alpha.sqrt(),
            );
        }
    }

    /// The extent of an upright box along and across the time axis.
    pub(crate) fn upright(&self, w: f32, h: f32) -> Size {
        if self.is_vertical() {
            Size { w: h, h: w }
        } else {
            Size { w, h }
        }
    }

    pub(crate) fn text_size(&self, text: &str, style: TextStyle) -> Size {
        self.upright(text_width(text, style.size, style.bold), style.size + 1.0)
    }

    /// An upright text in `rect`. Without an `indent` from the left it is centred.
    pub(crate) fn text_shape(
        &self,
        rect: Rect,
        indent: Option<f32>,
        text: String,
        style: TextStyle,
    ) -> Shape {
        let rect = if self.is_vertical() {
            rect.transposed()
        } else {
            rect
        };
        let at = (
            rect.x + indent.unwrap_or(rect.w / 2.0),
            rect.y + (rect.h + style.size * 0.7) / 2.0,
        );
        let anchor = if indent.is_some() {
            TextAnchor::Start
        } else {
            TextAnchor::Middle
        };
        style.shape(
            if self.is_vertical() {
                transposed(at)
            } else {
                at
            },
            anchor,
            text,
        )
    }

    /// Writes a text in the middle of `rect`.
    pub(crate) fn write(&mut self, rect: Rect, text: String, style: TextStyle) {
        self.add(
            self.text_shape(rect, None, text, style),
            style.ink,
            style.alpha,
        );
    }

    /// Writes a text just above or below a point on a lane, if there is room. Returns whether there
    /// was.
    pub(crate) fn write_beside(
        &mut self,
        at: Point,
        text: &str,
        style: TextStyle,
        cost_max: f32,
    ) -> bool {
        let (Size { w, h }, offset) = (self.text_size(text, style), self.band_half() + 2.5);
        let bounds = self.placer.bounds;
        let centred = (at.0 - w / 2.0)
            .min(bounds.x + bounds.w - w - 0.1)
            .max(bounds.x);
        let xs = [
            (centred, 0.0),
            (at.0 - 4.0, 0.1),
            (at.0 + 4.0 - w, 0.15),
            (at.0 + 9.0, 0.2),
            (at.0 - 9.0 - w, 0.25),
        ];
        let rows = [(at.1 - offset - h, 0.0), (at.1 + offset, 0.05)];
        let mut places = xs
            .into_iter()
            .flat_map(|(x, a)| rows.map(|(y, b)| (Rect { x, y, w, h }, a + b)));
        let place = self.placer.place(&mut places, cost_max);
        place
            .inspect(|rect| self.write(*rect, text.into(), style.with_halo()))
            .is_some()
    }

    /// The finished scene.
    pub(crate) fn finish(mut self) -> Scene {
        if self.is_vertical() {
            self.scene.transpose();
        }
        self.scene
    }
}

/// Puts a text on one line and truncates it to `available_px` pixels with an ellipsis.
pub(crate) fn truncate_to_width(text: &str, size: f32, bold: bool, available_px: f32) -> String {
    let line = text.replace(char::is_control, " ");
    if fitting_prefix(&line, size, bold, available_px).len() == line.len() {
        return line;
    }
    format!(
        "{}…",
        fitting_prefix(&line, size, bold, available_px - size)
    )
}

/// The longest start of a text that fits into `available_px` pixels.
pub(crate) fn fitting_prefix(text: &str, size: f32, bold: bool, available_px: f32) -> &str {
    let mut units = 0;
    let overflow = text.find(|c| {
        units += advance(c, bold);
        units as f32 * size / UNITS_PER_EM as f32 > available_px
    });
    &text[..overflow.unwrap_or(text.len())]
}
