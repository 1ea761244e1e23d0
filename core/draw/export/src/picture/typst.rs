//! A Typst document (0.13 or newer) that draws a picture without any packages.
//!
//! A fallback font may differ from the one the layout measured, so texts that would be too wide are
//! condensed to fit.

use super::{
    HALO_WIDTH, HATCH_WIDTH, anchor_fraction, angle_degrees, hatch_lines, points_per_unit,
};
use crate::{is_control_or_line_break, to_single_line};
use lightcone_diagram::scene::text::{in_reading_order, text_width};
use lightcone_diagram::scene::theme::{ColourRole, Theme};
use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem, Shape};
use lightcone_diagram::write::svg::format_number;
use std::fmt::Write;

/// Places a text on its baseline. `before` is the fraction of its width left of the anchor.
const TEXT_FUNCTION: &str = r#"
#let words(x, y, size, room, ink, body, before: 0, weight: 400, halo: none, turn: 0deg) = place(
  top + left,
  dx: x,
  dy: y,
  rotate(turn, origin: top + left, box(width: 0pt, height: 0pt, context {
    let letters(..more) = text(
      font: ("Lightcone Sans", "IBM Plex Sans", "Inter", "Helvetica", "Arial", "Liberation Sans", "DejaVu Sans"),
      size: size,
      weight: weight,
      fill: ink,
      top-edge: "baseline",
      bottom-edge: "baseline",
      ligatures: false,
      ..more,
      body,
    )
    let wide = measure(letters()).width
    let fit = if wide > room { room / wide } else { 1 }
    let put(what) = place(
      top + left,
      dx: -before * wide * fit,
      scale(x: fit * 100%, origin: top + left, block(width: wide + 1pt, what)),
    )
    if halo != none { put(letters(stroke: halo)) }
    put(letters())
  })),
)
"#;

/// Writes a document with one page the size of the picture.
pub fn write(scene: &Scene, theme: Theme, title: &str) -> String {
    let unit_pt = points_per_unit(scene);
    let w = format_number(scene.width * unit_pt);
    let h = format_number(scene.height * unit_pt);
    let writer = TypstWriter {
        unit_pt,
        theme,
        origin: (0.0, 0.0),
    };
    let paper = writer.format_colour(ColourRole::Paper, 1.0);
    let mut out = format!("// {}\n", to_single_line(title));
    out += "// Drawn by Lightcone. To use it in a document, copy everything except the lines that \
            set up the page.\n";
    let _ = writeln!(out, "#set document(title: {})", quote(title));
    let _ = writeln!(
        out,
        "#set page(width: {w}pt, height: {h}pt, margin: 0pt, fill: {paper})"
    );
    // Missing fonts are not an error: Typst uses the next one in the list.
    out += TEXT_FUNCTION;
    let _ = writeln!(
        out,
        "\n#block(width: {w}pt, height: {h}pt, clip: true, fill: {paper}, {{"
    );
    let clip = scene.clip.unwrap_or(Rect {
        x: 0.0,
        y: 0.0,
        w: scene.width,
        h: scene.height,
    });
    let inside = TypstWriter {
        origin: (clip.x, clip.y),
        ..writer
    };
    for items in scene.items.chunk_by(|a, b| a.clipped == b.clipped) {
        if items[0].clipped {
            let [x, y, w, h] = [clip.x, clip.y, clip.w, clip.h].map(|n| writer.format_length(n));
            let _ = writeln!(
                out,
                "  place(dx: {x}, dy: {y}, block(width: {w}, height: {h}, clip: true, {{"
            );
            out.extend(items.iter().map(|item| inside.format_item(item)));
            out += "  }))\n";
        } else {
            out.extend(items.iter().map(|item| writer.format_item(item)));
        }
    }
    out + "})\n"
}

/// Quotes a text as a Typst string.
pub fn quote(text: &str) -> String {
    let mut out = String::from("\"");
    for c in text.chars() {
        match c {
            '"' | '\\' => out.extend(['\\', c]),
            c if is_control_or_line_break(c) => out.push(' '),
            c => out.push(c),
        }
    }
    out + "\""
}

#[derive(Clone, Copy)]
struct TypstWriter {
    /// Points per scene unit.
    unit_pt: f32,
    theme: Theme,
    /// Top left corner of the enclosing block.
    origin: Point,
}

impl TypstWriter {
    fn format_length(&self, value: f32) -> String {
        format_number(value * self.unit_pt) + "pt"
    }

    fn coordinates(&self, (x, y): Point) -> [String; 2] {
        [x - self.origin.0, y - self.origin.1].map(|n| self.format_length(n))
    }

    fn format_circle(&self, (x, y): Point, r: f32, paint: &str) -> String {
        let circle = format!("circle(radius: {}, {paint})", self.format_length(r));
        self.format_placed((x - r, y - r), &circle)
    }

    fn format_stroke(&self, paint: &str, width: f32) -> String {
        let width = self.format_length(width);
        format!("(paint: {paint}, thickness: {width}, join: \"round\")")
    }

    fn format_colour(&self, ink: ColourRole, alpha: f32) -> String {
        let hex = self.theme.hex(ink);
        if alpha < 0.995 {
            format!(
                "rgb(\"{hex}{:02x}\")",
                (alpha.max(0.0) * 255.0).round() as u8
            )
        } else {
            format!("rgb(\"{hex}\")")
        }
    }

    fn format_point(&self, p: Point) -> String {
        let [x, y] = self.coordinates(p);
        format!("({x}, {y})")
    }

    fn format_placed(&self, p: Point, content: &str) -> String {
        let [x, y] = self.coordinates(p);
        format!("  place(dx: {x}, dy: {y}, {content})\n")
    }

    fn format_points(&self, points: &[Point]) -> String {
        points
            .iter()
            .map(|p| self.format_point(*p))
            .collect::<Vec<_>>()
            .join(", ")
    }

    fn format_hatching(&self, r: &Rect, alpha: f32) -> String {
        let hatch_writer = TypstWriter {
            origin: (r.x, r.y),
            ..*self
        };
        let stroke = format!(
            "{} + {}",
            self.format_length(HATCH_WIDTH),
            self.format_colour(ColourRole::Hatch, alpha)
        );
        let lines = hatch_lines(r).into_iter().map(|(a, b)| {
            format!(
                "place(line(start: {}, end: {}, stroke: {stroke}))",
                hatch_writer.format_point(a),
                hatch_writer.format_point(b)
            )
        });
        let lines = lines.collect::<Vec<_>>().join("; ");
        let w = self.format_length(r.w);
        let h = self.format_length(r.h);
        self.format_placed(
            (r.x, r.y),
            &format!("block(width: {w}, height: {h}, clip: true, {{ {lines} }})"),
        )
    }

    fn format_dash(&self, (on, off): (f32, f32)) -> String {
        format!(
            ", dash: ({}, {})",
            self.format_length(on),
            self.format_length(off)
        )
    }

    fn format_path(&self, points: &[Point], stroke: &str) -> String {
        let Some((first, rest)) = points.split_first() else {
            return String::new();
        };
        let first = self.format_point(*first);
        let lines: Vec<String> = rest
            .iter()
            .map(|p| format!("curve.line({})", self.format_point(*p)))
            .collect();
        format!(
            "  place(curve(stroke: {stroke}, curve.move({first}), {}))\n",
            lines.join(", ")
        )
    }

    fn format_item(&self, item: &SceneItem) -> String {
        let ink = self.format_colour(item.ink, item.alpha);
        let paper = self.format_colour(ColourRole::Paper, item.alpha);
        let stroke = |width| self.format_stroke(&ink, width);
        match &item.shape {
            Shape::Line {
                from,
                to,
                width,
                dash,
            } => {
                let dash = dash.map_or(String::new(), |dash| self.format_dash(dash));
                let from = self.format_point(*from);
                let to = self.format_point(*to);
                let width = self.format_length(*width);
                format!(
                    "  place(line(start: {from}, end: {to}, stroke: (paint: {ink}, thickness: \
                     {width}{dash})))\n"
                )
            }
            Shape::Fill(r) => {
                let w = self.format_length(r.w);
                let h = self.format_length(r.h);
                self.format_placed(
                    (r.x, r.y),
                    &format!("rect(width: {w}, height: {h}, fill: {ink})"),
                )
            }
            Shape::Hatched(r) => self.format_hatching(r, item.alpha),
            Shape::Polygon(p) => {
                format!("  place(polygon(fill: {ink}, {}))\n", self.format_points(p))
            }
            Shape::Outline { points, width } => {
                format!(
                    "  place(polygon(fill: {paper}, stroke: {}, {}))\n",
                    stroke(*width),
                    self.format_points(points)
                )
            }
            Shape::Disc { at, r } => self.format_circle(*at, *r, &format!("fill: {ink}")),
            Shape::Ring {
                at,
                r,
                width,
                filled,
            } => {
                let fill = if *filled { paper } else { "none".into() };
                let paint = format!("fill: {fill}, stroke: {}", stroke(*width));
                self.format_circle(*at, *r, &paint)
            }
            Shape::Path { points, width } => self.format_path(points, &stroke(*width)),
            Shape::Text {
                at,
                size,
                bold,
                anchor,
                text,
                halo,
                along,
            } => {
                // Write only the options that differ from the defaults in `TEXT_FUNCTION`.
                let mut options = String::new();
                let before = anchor_fraction(*anchor);
                if before > 0.0 {
                    let _ = write!(options, ", before: {}", format_number(before));
                }
                if *bold {
                    options += ", weight: 600";
                }
                if *halo {
                    options += &format!(", halo: {}", self.format_stroke(&paper, HALO_WIDTH));
                }
                let angle = angle_degrees(*along);
                if angle != 0.0 {
                    let _ = write!(options, ", turn: {}deg", format_number(angle));
                }

                let max_width = self.format_length(text_width(text, *size, *bold).max(1.0));
                let [x, y] = self.coordinates(*at);
                format!(
                    "  words({x}, {y}, {}, {max_width}, {ink}, {}{options})\n",
                    self.format_length(*size),
                    quote(&in_reading_order(text))
                )
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::quote;
    use proptest::prelude::*;

    proptest! {
        /// Quoting escapes all quotes and changes nothing but control characters.
        #[test]
        fn quoted_text_round_trips(text in any::<String>()) {
            let quoted = quote(&text);
            let (mut read, mut chars) = (String::new(), quoted[1..quoted.len() - 1].chars());
            while let Some(c) = chars.next() {
                prop_assert!(c != '"', "{}", quoted);
                read.push(if c == '\\' { chars.next().expect("something is behind a backslash") } else { c });
            }
            prop_assert_eq!(read.chars().count(), text.chars().count());
            prop_assert!(text.chars().zip(read.chars()).all(|(a, b)| a == b || b == ' '));
        }
    }
}
