//! A small space-time diagram whose marks are placed by hand.

use lightcone_core::trace::hints::Hue;
use lightcone_diagram::scene::geometry::{direction, distance, lerp};
use lightcone_diagram::scene::marks::{arrowhead, rounded_rect};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, SceneItem, Shape, TextAnchor};
use lightcone_diagram::write::svg::write_inline;
use std::ops::Range;

pub(super) const WIDTH_PX: f32 = 288.0;
const HEIGHT_PX: f32 = 162.0;
/// From the edge of the picture to the outer lanes, with room for a clock.
const MARGIN_PX: f32 = 26.0;
const FONT_PX: f32 = 12.0;
/// From the middle of a line of text to its baseline.
const BASELINE_PX: f32 = 4.0;
const BAND_PX: f32 = 20.0;
const DOT_RADIUS_PX: f32 = 3.5;

/// A lane's position from the top, and a distance from the left edge.
pub(super) type Place = (usize, f32);

pub(super) struct Sketch {
    lane_ys: Vec<f32>,
    background: Vec<SceneItem>,
    arrows: Vec<SceneItem>,
    /// Painted last, so that an arrow ends under its dot.
    marks: Vec<SceneItem>,
}

impl Sketch {
    /// The lanes begin at `left`.
    pub(super) fn new(names: &[&str], left: f32) -> Sketch {
        let spacing = (HEIGHT_PX - 2.0 * MARGIN_PX) / (names.len() - 1) as f32;
        let mut sketch = Sketch {
            lane_ys: Vec::from_iter((0..names.len()).map(|i| MARGIN_PX + i as f32 * spacing)),
            background: Vec::new(),
            arrows: Vec::new(),
            marks: Vec::new(),
        };
        for (lane, name) in names.iter().enumerate() {
            let ends = [left, WIDTH_PX].map(|x| sketch.point((lane, x)));
            let mut item = SceneItem::new(line(ends, 1.2), ColourRole::Lane);
            item.alpha = 0.6;
            sketch.background.push(item);
            sketch.write(
                sketch.point((lane, 0.0)),
                TextAnchor::Start,
                name,
                ColourRole::Text,
            );
        }
        sketch
    }

    fn point(&self, (lane, x): Place) -> Point {
        (x, self.lane_ys[lane])
    }

    fn write(&mut self, middle: Point, anchor: TextAnchor, text: &str, ink: ColourRole) {
        let shape = Shape::Text {
            at: (middle.0, middle.1 + BASELINE_PX),
            size: FONT_PX,
            bold: true,
            anchor,
            text: text.into(),
            halo: false,
            along: None,
        };
        self.marks.push(SceneItem::new(shape, ink));
    }

    /// A message, from a filled dot to a hollow one.
    pub(super) fn arrow(mut self, hue: Hue, from: Place, to: Place) -> Sketch {
        let ink = ColourRole::ink(hue);
        let [start, end] = [from, to].map(|place| self.point(place));
        let tip = lerp(end, start, (DOT_RADIUS_PX + 1.0) / distance(start, end));
        let (dx, dy) = direction(start, end);
        let neck = (tip.0 - 4.0 * dx, tip.1 - 4.0 * dy);
        let shapes = [line([start, neck], 1.5), arrowhead(start, tip, 8.0)];
        self.arrows
            .extend(shapes.map(|shape| SceneItem::new(shape, ink)));

        // An immediate answer leaves from the hollow dot of its receive.
        let is_at_start =
            |item: &SceneItem| matches!(item.shape, Shape::Ring { at, .. } if at == start);
        if !self.marks.iter().any(is_at_start) {
            let send = Shape::Disc {
                at: start,
                r: DOT_RADIUS_PX,
            };
            self.marks.push(SceneItem::new(send, ink));
        }
        let receive = Shape::Ring {
            at: end,
            r: DOT_RADIUS_PX,
            width: 1.5,
            filled: true,
        };
        self.marks.push(SceneItem::new(receive, ink));
        self
    }

    /// A word whose middle is `dy` below a place.
    pub(super) fn label(mut self, hue: Hue, place: Place, dy: f32, text: &str) -> Sketch {
        let (x, y) = self.point(place);
        self.write((x, y + dy), TextAnchor::Middle, text, ColourRole::ink(hue));
        self
    }

    /// A state, with its word in the middle.
    pub(super) fn band(mut self, hue: Hue, lane: usize, span: Range<f32>, text: &str) -> Sketch {
        let middle = self.point((lane, f32::midpoint(span.start, span.end)));
        let area = Rect::around(middle, span.end - span.start, BAND_PX);
        self.background.push(SceneItem::new(
            rounded_rect(area, 5.0),
            ColourRole::tint(hue),
        ));
        if !text.is_empty() {
            self.write(middle, TextAnchor::Middle, text, ColourRole::ink(hue));
        }
        self
    }

    /// A delivery.
    pub(super) fn chip(mut self, hue: Hue, place: Place, letter: &str) -> Sketch {
        let middle = self.point(place);
        let shape = rounded_rect(Rect::around(middle, BAND_PX, BAND_PX), 5.0);
        self.marks.push(SceneItem::new(shape, ColourRole::ink(hue)));
        self.write(middle, TextAnchor::Middle, letter, ColourRole::Paper);
        self
    }

    /// A crash, after which the process stays down.
    pub(super) fn crash(mut self, (lane, x): Place) -> Sketch {
        let y = self.lane_ys[lane];
        for dy in [-4.5, 4.5] {
            let stroke = line([(x - 4.5, y - dy), (x + 4.5, y + dy)], 2.4);
            self.marks
                .push(SceneItem::new(stroke, ColourRole::ink(Hue::Red)));
        }
        self.band(Hue::Red, lane, x..WIDTH_PX, "")
            .label(Hue::Red, (lane, x + 36.0), 0.0, "Crashed")
    }

    pub(super) fn into_svg(self) -> String {
        let shapes = write_inline(&[self.background, self.arrows, self.marks].concat());
        format!(
            r#"<svg width="100%" height="100%" viewBox="0 0 {WIDTH_PX} {HEIGHT_PX}" text-rendering="geometricPrecision">{shapes}</svg>"#
        )
    }
}

fn line([from, to]: [Point; 2], width: f32) -> Shape {
    Shape::Line {
        from,
        to,
        width,
        dash: None,
    }
}
