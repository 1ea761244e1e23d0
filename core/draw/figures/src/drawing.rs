//! Shapes with their links and their text alternative, and the parts that all views are drawn from.

use crate::geometry::{distance, lerp};
pub(crate) use lightcone_diagram::layout::painter::Font;
use lightcone_diagram::scene::marks::{arrowhead, outline_points, point_before_end, rounded_rect};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{
    PageBreaks, Point, Rect, Scene, SceneItem, Shape, TextAnchor, zoom_shape,
};
use lightcone_trace::explanation::Question;
use lightcone_trace::hints::Hue;

/// Relative to the font size.
pub(crate) const LINE_HEIGHT: f32 = 1.35;
const LEGEND_ROW_PX: f32 = 17.0;

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum HotspotAction {
    Explain(Question),
    /// Opens the run of an experiment with this number.
    OpenRun(usize),
    /// Shows an item, such as a cache line, on the lanes.
    Select {
        key: String,
        is_selected: bool,
    },
}

/// An area with a tooltip, which may also be a button.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Hotspot {
    pub rect: Rect,
    pub label: String,
    pub action: Option<HotspotAction>,
}

/// A view after layout, in pixels.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Drawing {
    pub width: f32,
    pub height: f32,
    pub items: Vec<SceneItem>,
    pub hotspots: Vec<Hotspot>,
    /// The same information in words, for screen readers.
    pub alternative: Vec<String>,
    /// Where it had best continue on another page, from its top.
    pub(crate) breaks: Vec<f32>,
}

/// The colour of a state that a panel gives as a palette index.
pub(crate) fn state_hue(tone: u8) -> Hue {
    [
        Hue::Blue,
        Hue::Amber,
        Hue::Green,
        Hue::Purple,
        Hue::Teal,
        Hue::Magenta,
        Hue::Grey,
    ][usize::from(tone) % 7]
}

pub(crate) fn largest(lengths: impl IntoIterator<Item = f32>) -> f32 {
    lengths.into_iter().fold(0.0, f32::max)
}

/// Joins the parts that are not empty with commas.
pub(crate) fn join_parts(parts: &[&str]) -> String {
    Vec::from_iter(parts.iter().copied().filter(|part| !part.is_empty())).join(", ")
}

impl Drawing {
    pub(crate) fn new(width: f32, height: f32) -> Drawing {
        Drawing {
            width,
            height,
            ..Drawing::default()
        }
    }

    /// A drawing that only says why there is nothing to draw.
    pub(crate) fn placeholder(text: &str, width: f32) -> Drawing {
        let text = if text.is_empty() {
            "Nothing yet."
        } else {
            text
        };
        let mut drawing = Drawing::new(width.min(Font::PLAIN.width(text)), 2.0);
        drawing.append_paragraph(text, Font::PLAIN.in_ink(ColourRole::Muted));
        drawing.alternative.push(text.into());
        drawing
    }

    pub(crate) fn add(&mut self, shape: Shape, ink: ColourRole) {
        self.add_translucent(shape, ink, 1.0);
    }

    pub(crate) fn add_translucent(&mut self, shape: Shape, ink: ColourRole, alpha: f32) {
        self.items.push(SceneItem {
            shape,
            ink,
            alpha,
            clipped: false,
            part: None,
        });
    }

    /// Writes a line that is centred vertically on `at`.
    pub(crate) fn text(&mut self, at: Point, text: &str, font: Font) {
        self.text_along(at, None, text, font);
    }

    /// `along` is the direction of writing, as a unit vector.
    pub(crate) fn text_along(&mut self, at: Point, along: Option<Point>, text: &str, font: Font) {
        let (dx, dy) = along.unwrap_or((1.0, 0.0));
        // Move from the middle of the line to its baseline.
        let at = (at.0 - dy * font.size * 0.35, at.1 + dx * font.size * 0.35);
        if !text.is_empty() {
            let line = text.replace(char::is_control, " ");
            self.add(font.shape_along(at, along, line), font.ink);
        }
    }

    pub(crate) fn line(&mut self, from: Point, to: Point, width: f32, ink: ColourRole) {
        self.add(
            Shape::Line {
                from,
                to,
                width,
                dash: None,
            },
            ink,
        );
    }

    pub(crate) fn path(&mut self, points: Vec<Point>, width: f32, ink: ColourRole) {
        self.add(Shape::Path { points, width }, ink);
    }

    pub(crate) fn arrow(&mut self, from: Point, to: Point, width: f32, ink: ColourRole) {
        self.line(from, point_before_end(from, to, 6.0), width, ink);
        self.add(arrowhead(from, to, 7.0 + 1.5 * width), ink);
    }

    /// Draws each dash on its own, because a path has no dash pattern.
    pub(crate) fn dashed_path(
        &mut self,
        points: &[Point],
        width: f32,
        (dash, gap): (f32, f32),
        ink: ColourRole,
    ) {
        // How far into the pattern a segment starts, so that dashes continue around corners.
        let mut phase = 0.0;
        for pair in points.windows(2) {
            let length = distance(pair[0], pair[1]).max(0.001);
            let point = |along: f32| lerp(pair[0], pair[1], (along / length).clamp(0.0, 1.0));
            let starts = (0..)
                .map(|n| n as f32 * (dash + gap) - phase)
                .take_while(|start| *start < length);
            for start in starts.filter(|start| start + dash > 0.0) {
                self.line(point(start), point(start + dash), width, ink);
            }
            phase = (phase + length) % (dash + gap);
        }
    }

    pub(crate) fn fill(&mut self, rect: Rect, radius: f32, ink: ColourRole) {
        let shape = if is_circle(rect, radius) {
            Shape::Disc {
                at: (rect.x + radius, rect.y + radius),
                r: radius,
            }
        } else {
            rounded_rect(rect, radius)
        };
        self.add(shape, ink);
    }

    pub(crate) fn outline(&mut self, rect: Rect, radius: f32, width: f32, ink: ColourRole) {
        let shape = if is_circle(rect, radius) {
            Shape::Ring {
                at: (rect.x + radius, rect.y + radius),
                r: radius,
                width,
                filled: false,
            }
        } else {
            Shape::Path {
                points: outline_points(rect, radius),
                width,
            }
        };
        self.add(shape, ink);
    }

    pub(crate) fn dashed_outline(&mut self, rect: Rect, radius: f32, ink: ColourRole) {
        self.dashed_path(&outline_points(rect, radius), 1.2, (4.5, 3.0), ink);
    }

    pub(crate) fn hotspot(&mut self, rect: Rect, label: &str, why: Option<Question>) {
        self.hotspots.push(Hotspot {
            rect,
            label: label.into(),
            action: why.map(HotspotAction::Explain),
        });
    }

    /// Adds another drawing with its origin at a point, and grows to contain it.
    pub(crate) fn place(&mut self, other: Drawing, (x, y): Point) {
        self.width = self.width.max(x + other.width);
        self.height = self.height.max(y + other.height);
        for mut item in other.items {
            item.shape.shift(x, y);
            self.items.push(item);
        }
        for mut hotspot in other.hotspots {
            hotspot.rect.x += x;
            hotspot.rect.y += y;
            self.hotspots.push(hotspot);
        }
        self.alternative.extend(other.alternative);
        self.breaks.extend(other.breaks.iter().map(|own| y + own));
    }

    /// Adds another drawing below, after a gap.
    pub(crate) fn append(&mut self, other: Drawing, gap: f32) {
        self.place(other, (0.0, self.height + gap));
    }

    pub(crate) fn append_paragraph(&mut self, text: &str, font: Font) {
        let x = if font.anchor == TextAnchor::Middle {
            self.width / 2.0
        } else {
            0.0
        };
        for line in font.wrap(text, self.width) {
            self.text(
                (x, self.height + font.size * LINE_HEIGHT / 2.0),
                &line,
                font,
            );
            self.height += font.size * LINE_HEIGHT;
        }
    }

    /// Symbols with their meanings, in rows of at most `width`. A symbol starts at x = 0 and is
    /// centred on y = 0.
    pub(crate) fn legend(entries: Vec<(Drawing, String)>, width: f32) -> Drawing {
        let mut legend = Drawing::default();
        let mut x = 0.0;
        let mut y = LEGEND_ROW_PX / 2.0;
        for (mut entry, meaning) in entries {
            entry.text((entry.width + 5.0, 0.0), &meaning, Font::MUTED);
            entry.width += 5.0 + Font::MUTED.width(&meaning);
            entry.height = LEGEND_ROW_PX / 2.0;

            if x > 0.0 && x + entry.width > width {
                x = 0.0;
                y += LEGEND_ROW_PX;
            }
            let next_x = x + entry.width + 13.0;
            legend.place(entry, (x, y));
            x = next_x;
        }
        legend
    }

    pub(crate) fn scaled(self, factor: f32) -> Drawing {
        self.scaled_with(factor, scale_shape)
    }

    /// Like [`Drawing::scaled`], but strokes grow too.
    pub(crate) fn zoomed(self, factor: f32) -> Drawing {
        self.scaled_with(factor, zoom_shape)
    }

    fn scaled_with(mut self, factor: f32, scale: fn(&mut Shape, f32)) -> Drawing {
        for item in &mut self.items {
            scale(&mut item.shape, factor);
        }
        for hotspot in &mut self.hotspots {
            scale_rect(&mut hotspot.rect, factor);
        }
        Drawing {
            width: self.width * factor,
            height: self.height * factor,
            ..self
        }
    }

    pub(crate) fn into_scene(self, millimetres: Option<f32>) -> Scene {
        Scene {
            width: self.width,
            height: self.height,
            items: self.items,
            millimetres,
            breaks: PageBreaks {
                preferred: self.breaks,
                ..PageBreaks::default()
            },
            ..Scene::default()
        }
    }
}

/// Whether corners of this radius leave no straight side.
fn is_circle(rect: Rect, radius: f32) -> bool {
    rect.w.max(rect.h) <= 2.0 * radius
}

pub(crate) fn scale_rect(rect: &mut Rect, factor: f32) {
    let Rect { x, y, w, h } = rect;
    for length in [x, y, w, h] {
        *length *= factor;
    }
}

/// Strokes keep their width.
fn scale_shape(shape: &mut Shape, factor: f32) {
    let scale = |point: &mut Point| *point = (point.0 * factor, point.1 * factor);
    match shape {
        Shape::Line { from, to, .. } => [from, to].into_iter().for_each(scale),
        Shape::Fill(rect) | Shape::Hatched(rect) => scale_rect(rect, factor),
        Shape::Polygon(points) | Shape::Outline { points, .. } | Shape::Path { points, .. } => {
            points.iter_mut().for_each(scale)
        }
        Shape::Disc { at, r: size }
        | Shape::Ring { at, r: size, .. }
        | Shape::Text { at, size, .. } => {
            scale(at);
            *size *= factor;
        }
    }
}
