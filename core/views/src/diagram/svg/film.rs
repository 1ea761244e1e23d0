//! Animated diagrams: a cursor sweeps along the axis and reveals shapes, while messages travel along their arrows.
//!
//! Timing depends only on positions, so it works on every axis. A `part` is the cursor's progress from 0 to 1. Viewers
//! without animation show the complete picture.

use super::super::font::text_width;
use super::super::scene::{Anchor, ArrowPlace, Item, Part, Point, Rect, Scene, Shape};
use super::super::theme::{Ink, Theme};
use super::format_number;
use std::fmt::Write;

/// How long the complete picture is shown before the animation restarts.
pub const REST_SECONDS: f32 = 2.0;
/// Radius of a message in transit.
const DOT: f32 = 4.6;
/// Arrows fainter than this are routine and get no moving dot.
const FAINT: f32 = 0.4;

/// When an item appears, in terms of the cursor's progress.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Entrance {
    Always,
    At(f32),
    /// Grows from the first value to the second.
    Grows(f32, f32),
}

/// The progress at which the cursor reaches a point.
fn part_of(scene: &Scene, p: Point) -> f32 {
    let (start, length) = scene.stretch();
    (scene.along(p).0 - start) / length.max(1.0)
}

/// The minimum and maximum progress of some points.
fn ends(scene: &Scene, points: &[Point]) -> (f32, f32) {
    let parts = points.iter().map(|p| part_of(scene, *p));
    parts.fold((f32::MAX, f32::MIN), |(first, last), part| (first.min(part), last.max(part)))
}

fn corners(r: &Rect) -> [Point; 2] {
    [(r.x, r.y), (r.x + r.w, r.y + r.h)]
}

fn entrance(scene: &Scene, item: &Item) -> Entrance {
    if !item.clipped || matches!(item.ink, Ink::Grid | Ink::Lane | Ink::Paper) {
        return Entrance::Always;
    }
    if let Some(Part::Event(id)) = item.part {
        let place = scene.events.iter().find(|event| event.id == id);
        return place.map_or(Entrance::Always, |event| Entrance::At(part_of(scene, event.at)));
    }
    let (first, last) = match &item.shape {
        Shape::Line { from, to, .. } => ends(scene, &[*from, *to]),
        Shape::Fill(r) | Shape::Hatched(r) => ends(scene, &corners(r)),
        Shape::Polygon(points) | Shape::Outline { points, .. } | Shape::Path { points, .. } => {
            return Entrance::At(ends(scene, points).1);
        }
        Shape::Disc { at, .. } | Shape::Ring { at, .. } => return Entrance::At(part_of(scene, *at)),
        // A label appears when the cursor reaches its centre.
        Shape::Text { at, size, bold, anchor, text, along, .. } => {
            let half = text_width(text, *size, *bold) / 2.0;
            let to_middle = match anchor {
                Anchor::Start => half,
                Anchor::Middle => 0.0,
                Anchor::End => -half,
            };
            let (dx, dy) = along.unwrap_or((1.0, 0.0));
            return Entrance::At(part_of(scene, (at.0 + dx * to_middle, at.1 + dy * to_middle)));
        }
    };
    if last - first < 0.002 { Entrance::At(last) } else { Entrance::Grows(first.max(0.0), last.min(1.0)) }
}

/// Where the cursor crosses a line, clamped to its ends.
fn between(scene: &Scene, from: Point, to: Point, part: f32) -> Point {
    let (a, b) = (part_of(scene, from), part_of(scene, to));
    let share = if b == a { 1.0 } else { ((part - a) / (b - a)).clamp(0.0, 1.0) };
    (from.0 + (to.0 - from.0) * share, from.1 + (to.1 - from.1) * share)
}

/// The arrows that get a moving dot, with their colours.
fn running(scene: &Scene) -> impl Iterator<Item = (&ArrowPlace, Ink)> {
    scene.arrows.iter().enumerate().filter_map(|(i, arrow)| {
        let line = scene.items.iter().find(|item| {
            item.part == Some(Part::Arrow(i)) && item.alpha >= FAINT && matches!(item.shape, Shape::Line { .. })
        })?;
        Some((arrow, line.ink))
    })
}

/// The ends of the cursor line.
fn now(scene: &Scene, part: f32) -> (Point, Point) {
    let (start, length) = scene.stretch();
    let x = start + length * part;
    let (top, bottom) = scene.plot.map_or((0.0, 0.0), |plot| {
        let [a, b] = corners(&plot);
        (scene.along(a).1, scene.along(b).1)
    });
    // `along` is its own inverse.
    (scene.along((x, top)), scene.along((x, bottom)))
}

/// The still frame at a progress from 0 to 1.
pub fn moment(scene: &Scene, part: f32) -> Scene {
    let mut items = Vec::with_capacity(scene.items.len());
    for item in &scene.items {
        match entrance(scene, item) {
            Entrance::At(when) if when > part => {}
            Entrance::Grows(first, _) if first > part => {}
            Entrance::Grows(_, last) if last > part => items.push(cut(scene, item, part)),
            _ => items.push(item.clone()),
        }
    }
    let mut put = |shape, ink| items.push(Item { shape, ink, alpha: 1.0, clipped: true, part: None });
    if part < 1.0 {
        let (from, to) = now(scene, part);
        put(Shape::Line { from, to, width: 1.5, dash: None }, Ink::Accent);
    }
    for (arrow, ink) in running(scene) {
        let (sent, ended) = (part_of(scene, arrow.from), part_of(scene, arrow.to));
        if (sent..ended).contains(&part) {
            put(Shape::Disc { at: between(scene, arrow.from, arrow.to, part), r: DOT }, ink);
        }
    }
    Scene { items, ..scene.clone() }
}

/// Truncates a line or rectangle at the cursor.
fn cut(scene: &Scene, item: &Item, part: f32) -> Item {
    let mut item = item.clone();
    match &mut item.shape {
        Shape::Line { from, to, .. } => {
            if part_of(scene, *from) > part_of(scene, *to) {
                std::mem::swap(from, to);
            }
            *to = between(scene, *from, *to, part);
        }
        Shape::Fill(r) | Shape::Hatched(r) => {
            let [a, b] = corners(r);
            let (end, _) = scene.along(between(scene, a, b, part));
            let (begin, _) = scene.along(a);
            let side = if scene.along((1.0, 0.0)).0 > 0.0 { &mut r.w } else { &mut r.h };
            *side = end - begin;
        }
        _ => {}
    }
    item
}

/// Writes the SVG animations of a scene.
pub(super) struct Film<'a> {
    scene: &'a Scene,
    /// Duration of one sweep.
    seconds: f32,
}

impl<'a> Film<'a> {
    pub(super) fn new(scene: &'a Scene, seconds: f32) -> Film<'a> {
        Film { scene, seconds }
    }

    /// An `<animate>` element for (progress, value) steps. `jumps` turns interpolation off.
    fn animate(&self, attribute: &str, steps: &[(f32, String)], jumps: bool) -> String {
        let all = self.seconds + REST_SECONDS;
        let time = |part: f32| (part.clamp(0.0, 1.0) * self.seconds / all * 10_000.0).round() / 10_000.0;
        let times: Vec<String> = steps.iter().map(|(part, _)| time(*part).to_string()).collect();
        let values: Vec<&str> = steps.iter().map(|(_, value)| value.as_str()).collect();
        let (times, values) = (times.join(";"), values.join(";"));
        let mode = if jumps { " calcMode=\"discrete\"" } else { "" };
        // With interpolation, the last key time must be 1.
        let (times, values) = match steps.last() {
            Some((_, last)) if !jumps => (format!("{times};1"), format!("{values};{last}")),
            _ => (times, values),
        };
        format!(
            "<animate attributeName=\"{attribute}\" values=\"{values}\" keyTimes=\"{times}\"{mode} dur=\"{}s\" \
             repeatCount=\"indefinite\"/>",
            format_number(all)
        )
    }

    /// Adds an entrance animation to the element that starts at `out[begin]`.
    pub(super) fn enter(&self, out: &mut String, begin: usize, item: &Item) {
        let moves = match entrance(self.scene, item) {
            Entrance::Always => return,
            Entrance::At(part) if part <= 0.0 => return,
            Entrance::At(part) => {
                self.animate("opacity", &[(0.0, "0".into()), (part, format_number(item.alpha))], true)
            }
            Entrance::Grows(first, last) => self.grow(item, first, last),
        };
        let element = out.split_off(begin);
        let name: String = element.chars().skip(1).take_while(char::is_ascii_alphanumeric).collect();
        let (open, close) = match element.strip_suffix("/>\n") {
            Some(open) => (format!("{open}>"), format!("</{name}>\n")),
            None => {
                let end = element.rfind("</").unwrap_or(element.len());
                (element[..end].to_string(), element[end..].to_string())
            }
        };
        let _ = write!(out, "{open}{moves}{close}");
    }

    fn grow(&self, item: &Item, first: f32, last: f32) -> String {
        let at = |part: f32| cut(self.scene, item, part).shape;
        let steps = |value: fn(&Shape) -> f32| -> Vec<(f32, String)> {
            [0.0, first, last].map(|part| (part, format_number(value(&at(part.max(first)))))).to_vec()
        };
        match &item.shape {
            Shape::Line { from, to, .. } => {
                // The later end is the one that moves.
                let later = part_of(self.scene, *from) <= part_of(self.scene, *to);
                let end = |shape: &Shape| if let Shape::Line { to, .. } = shape { *to } else { (0.0, 0.0) };
                let x = [0.0, first, last].map(|part| (part, format_number(end(&at(part.max(first))).0)));
                let y = [0.0, first, last].map(|part| (part, format_number(end(&at(part.max(first))).1)));
                let (name_x, name_y) = if later { ("x2", "y2") } else { ("x1", "y1") };
                self.animate(name_x, &x, false) + &self.animate(name_y, &y, false)
            }
            _ if self.scene.along((1.0, 0.0)).0 > 0.0 => self.animate("width", &steps(width), false),
            _ => self.animate("height", &steps(height), false),
        }
    }

    /// The moving dots and the cursor, which are invisible without animation.
    pub(super) fn over(&self, theme: Theme) -> String {
        let mut out = String::new();
        for (arrow, ink) in running(self.scene) {
            let (sent, ended) = (part_of(self.scene, arrow.from), part_of(self.scene, arrow.to));
            if ended <= sent || ended <= 0.0 || sent >= 1.0 {
                continue;
            }
            let place = |part: f32| between(self.scene, arrow.from, arrow.to, part);
            let ends = [0.0, sent.max(0.0), ended.min(1.0)];
            let x = ends.map(|part| (part, format_number(place(part).0)));
            let y = ends.map(|part| (part, format_number(place(part).1)));
            let seen = [(0.0, "0".to_string()), (ends[1], "1".into()), (ends[2], "0".into())];
            let seen = if ends[1] > 0.0 { &seen[..] } else { &seen[1..] };
            let _ = writeln!(
                out,
                "<circle r=\"{}\" fill=\"{}\" opacity=\"0\">{}{}{}</circle>",
                format_number(DOT),
                theme.hex(ink),
                self.animate("cx", &x, false),
                self.animate("cy", &y, false),
                self.animate("opacity", seen, true)
            );
        }
        let ((from, to), (end, _)) = (now(self.scene, 0.0), now(self.scene, 1.0));
        let (dx, dy, all) = (format_number(end.0 - from.0), format_number(end.1 - from.1), self.seconds + REST_SECONDS);
        let _ = writeln!(
            out,
            "<line x1=\"{}\" y1=\"{}\" x2=\"{}\" y2=\"{}\" stroke=\"{}\" stroke-width=\"1.5\" opacity=\"0\">\
             <animateTransform attributeName=\"transform\" type=\"translate\" values=\"0 0;{dx} {dy};{dx} {dy}\" \
             keyTimes=\"0;{:.4};1\" dur=\"{}s\" repeatCount=\"indefinite\"/>{}</line>",
            format_number(from.0),
            format_number(from.1),
            format_number(to.0),
            format_number(to.1),
            theme.hex(Ink::Accent),
            self.seconds / all,
            format_number(all),
            self.animate("opacity", &[(0.0, "1".into()), (1.0, "0".into())], true)
        );
        out
    }
}

fn width(shape: &Shape) -> f32 {
    if let Shape::Fill(r) | Shape::Hatched(r) = shape { r.w } else { 0.0 }
}

fn height(shape: &Shape) -> f32 {
    if let Shape::Fill(r) | Shape::Hatched(r) = shape { r.h } else { 0.0 }
}
