//! Animated diagrams: a cursor sweeps along the axis and reveals shapes, while messages travel
//! along their arrows.
//!
//! Timing depends only on positions, so it works on every axis. A `part` is the cursor's progress
//! from 0 to 1. Viewers without animation show the complete picture.

use super::{format_number, format_pair, format_points, line_attributes};
use crate::scene::geometry::{lerp, point_on_path};
use crate::scene::text::text_width;
use crate::scene::theme::{ColourRole, Theme};
use crate::scene::{Point, Rect, Scene, SceneItem, Shape, ShapeOwner, TextAnchor};
use std::fmt::Write;

/// How long the complete picture is shown before the animation restarts.
pub const END_PAUSE_SECONDS: f32 = 2.0;
/// Radius of a message in transit.
const DOT_RADIUS: f32 = 4.6;
/// Arrows fainter than this are routine and get no moving dot.
const DOT_ALPHA_MIN: f32 = 0.4;

/// When an item appears, in terms of the cursor's progress.
#[derive(Clone, Copy, Debug, PartialEq)]
enum RevealTiming {
    Always,
    At(f32),
    /// Grows from the first value to the second.
    Grows(f32, f32),
}

/// The progress at which the cursor reaches a point.
fn progress_at(scene: &Scene, p: Point) -> f32 {
    let (start, length) = scene.plot_span();
    let along = (scene.along(p).0 - start) / length.max(1.0);
    if scene.rows.is_empty() {
        along
    } else {
        (row_of(scene, p) + along.clamp(0.0, 1.0)) / row_count(scene)
    }
}

fn row_count(scene: &Scene) -> f32 {
    (scene.rows.len() + 1) as f32
}

/// The row of a wrapped axis that a point is in, counted from 0.
fn row_of(scene: &Scene, p: Point) -> f32 {
    let height = scene.clip.map_or(scene.height, |clip| clip.h);
    let top = scene.clip.map_or(0.0, |clip| clip.y);
    ((p.1 - top) / height * row_count(scene))
        .floor()
        .clamp(0.0, row_count(scene) - 1.0)
}

/// The minimum and maximum progress of some points.
fn progress_range(scene: &Scene, points: &[Point]) -> (f32, f32) {
    let parts = points.iter().map(|p| progress_at(scene, *p));
    parts.fold((f32::MAX, f32::MIN), |(first, last), progress| {
        (first.min(progress), last.max(progress))
    })
}

fn corners(r: &Rect) -> [Point; 2] {
    [(r.x, r.y), (r.right(), r.bottom())]
}

fn reveal_timing(scene: &Scene, item: &SceneItem) -> RevealTiming {
    if !item.clipped
        || matches!(
            item.ink,
            ColourRole::Grid | ColourRole::Lane | ColourRole::Paper
        )
    {
        return RevealTiming::Always;
    }
    if let Some(ShapeOwner::Event(id)) = item.part {
        let place = scene.events.iter().find(|event| event.id == id);
        return place.map_or(RevealTiming::Always, |event| {
            RevealTiming::At(progress_at(scene, event.at))
        });
    }
    let (first, last) = match &item.shape {
        Shape::Line { from, to, .. } => progress_range(scene, &[*from, *to]),
        Shape::Fill(r) | Shape::Hatched(r) => progress_range(scene, &corners(r)),
        Shape::Polygon(points) if matches!(item.ink, ColourRole::Band(_)) => {
            progress_range(scene, points)
        }
        Shape::Polygon(points) | Shape::Outline { points, .. } | Shape::Path { points, .. } => {
            return RevealTiming::At(progress_range(scene, points).1);
        }
        Shape::Disc { at, .. } | Shape::Ring { at, .. } => {
            return RevealTiming::At(progress_at(scene, *at));
        }
        // A label appears when the cursor reaches its centre.
        Shape::Text {
            at,
            size,
            bold,
            anchor,
            text,
            along,
            ..
        } => {
            let half = text_width(text, *size, *bold) / 2.0;
            let to_middle = match anchor {
                TextAnchor::Start => half,
                TextAnchor::Middle => 0.0,
                TextAnchor::End => -half,
            };
            let (dx, dy) = along.unwrap_or((1.0, 0.0));
            return RevealTiming::At(progress_at(
                scene,
                (at.0 + dx * to_middle, at.1 + dy * to_middle),
            ));
        }
    };
    if last - first < 0.002 {
        RevealTiming::At(last)
    } else {
        RevealTiming::Grows(first.max(0.0), last.min(1.0))
    }
}

/// Where the cursor crosses a line, clamped to its ends.
fn point_at_progress(scene: &Scene, from: Point, to: Point, progress: f32) -> Point {
    let a = progress_at(scene, from);
    let b = progress_at(scene, to);
    let fraction = if b == a {
        1.0
    } else {
        ((progress - a) / (b - a)).clamp(0.0, 1.0)
    };
    lerp(from, to, fraction)
}

/// The paths of the arrows that get a moving dot, with their colours.
fn animated_arrows(scene: &Scene) -> impl Iterator<Item = (Vec<Point>, ColourRole)> {
    let paths = scene.arrow_paths().into_iter().enumerate();
    paths.filter_map(|(i, path)| {
        let line = scene.items.iter().find(|item| {
            item.part == Some(ShapeOwner::Arrow(i))
                && item.alpha >= DOT_ALPHA_MIN
                && matches!(item.shape, Shape::Line { .. })
        })?;
        Some((path, line.ink))
    })
}

/// Where the cursor crosses a path, clamped to its ends.
fn dot_at_progress(scene: &Scene, path: &[Point], progress: f32) -> Point {
    point_on_path(path, progress, |point| progress_at(scene, point))
}

/// The ends of the cursor line.
fn cursor_line(scene: &Scene, progress: f32) -> (Point, Point) {
    let (start, length) = scene.plot_span();
    let x = start + length * progress;
    let (top, bottom) = scene.plot.map_or((0.0, 0.0), |plot| {
        let [a, b] = corners(&plot);
        (scene.along(a).1, scene.along(b).1)
    });
    // `along` is its own inverse.
    (scene.along((x, top)), scene.along((x, bottom)))
}

/// The still frame at a progress from 0 to 1.
pub fn animation_frame(scene: &Scene, progress: f32) -> Scene {
    let mut items = Vec::with_capacity(scene.items.len());
    for item in &scene.items {
        match reveal_timing(scene, item) {
            RevealTiming::At(reveal_at) if reveal_at > progress => {}
            RevealTiming::Grows(first, _) if first > progress => {}
            RevealTiming::Grows(_, last) if last > progress => {
                items.push(truncate_at_cursor(scene, item, progress))
            }
            _ => items.push(item.clone()),
        }
    }
    let mut put = |shape, ink| {
        items.push(SceneItem {
            shape,
            ink,
            alpha: 1.0,
            clipped: true,
            part: None,
        })
    };
    // A cursor could not follow a wrapped axis without jumping.
    if progress < 1.0 && scene.rows.is_empty() {
        let (from, to) = cursor_line(scene, progress);
        put(
            Shape::Line {
                from,
                to,
                width: 1.5,
                dash: None,
            },
            ColourRole::Accent,
        );
    }
    for (path, ink) in animated_arrows(scene) {
        let (sent, ended) = progress_range(scene, &path);
        if (sent..ended).contains(&progress) {
            put(
                Shape::Disc {
                    at: dot_at_progress(scene, &path, progress),
                    r: DOT_RADIUS,
                },
                ink,
            );
        }
    }
    Scene {
        items,
        ..scene.clone()
    }
}

/// Truncates a line, a rectangle or a band at the cursor.
fn truncate_at_cursor(scene: &Scene, item: &SceneItem, progress: f32) -> SceneItem {
    let mut item = item.clone();
    match &mut item.shape {
        Shape::Line { from, to, .. } => {
            if progress_at(scene, *from) > progress_at(scene, *to) {
                std::mem::swap(from, to);
            }
            *to = point_at_progress(scene, *from, *to, progress);
        }
        Shape::Fill(r) | Shape::Hatched(r) => {
            let [a, b] = corners(r);
            let (end, _) = scene.along(point_at_progress(scene, a, b, progress));
            let (begin, _) = scene.along(a);
            let side = if scene.along((1.0, 0.0)).0 > 0.0 {
                &mut r.w
            } else {
                &mut r.h
            };
            *side = end - begin;
        }
        Shape::Polygon(points) => {
            let (start, length) = scene.plot_span();
            let limit =
                |p: Point| start + length * (progress * row_count(scene) - row_of(scene, p));
            for point in points {
                let (along, across) = scene.along(*point);
                *point = scene.along((along.min(limit(*point)), across));
            }
        }
        _ => {}
    }
    item
}

/// Writes the SVG animations of a scene.
pub(super) struct Animation<'a> {
    pub(super) scene: &'a Scene,
    /// Duration of one sweep.
    pub(super) seconds: f32,
}

impl Animation<'_> {
    /// An `<animate>` element for (progress, value) steps. `is_discrete` turns interpolation off.
    fn animate(&self, attribute: &str, steps: &[(f32, String)], is_discrete: bool) -> String {
        let cycle_seconds = self.seconds + END_PAUSE_SECONDS;
        let time = |progress: f32| {
            (progress.clamp(0.0, 1.0) * self.seconds / cycle_seconds * 10_000.0).round() / 10_000.0
        };
        let times: Vec<String> = steps
            .iter()
            .map(|(progress, _)| time(*progress).to_string())
            .collect();
        let values: Vec<&str> = steps.iter().map(|(_, value)| value.as_str()).collect();
        let mut times = times.join(";");
        let mut values = values.join(";");
        let mode = if is_discrete {
            " calcMode=\"discrete\""
        } else {
            ""
        };
        // With interpolation, the last key time must be 1.
        if let Some((_, last)) = steps.last()
            && !is_discrete
        {
            times += ";1";
            values += &format!(";{last}");
        }
        format!(
            "<animate attributeName=\"{attribute}\" values=\"{values}\" \
             keyTimes=\"{times}\"{mode} dur=\"{}s\" repeatCount=\"indefinite\"/>",
            format_number(cycle_seconds)
        )
    }

    /// Adds an entrance animation to the element that starts at `out[begin]`, where it is moved by
    /// `shift`.
    pub(super) fn add_reveal(
        &self,
        out: &mut String,
        begin: usize,
        item: &SceneItem,
        shift: Point,
    ) {
        let animation = match reveal_timing(self.scene, item) {
            RevealTiming::Always => return,
            RevealTiming::At(progress) if progress <= 0.0 => return,
            RevealTiming::At(progress) => self.animate(
                "opacity",
                &[(0.0, "0".into()), (progress, format_number(item.alpha))],
                true,
            ),
            RevealTiming::Grows(first, last) => self.animate_growth(item, first, last, shift),
        };
        let element = out.split_off(begin);
        let name: String = element
            .chars()
            .skip(1)
            .take_while(char::is_ascii_alphanumeric)
            .collect();
        let _ = match element.strip_suffix("/>\n") {
            Some(open) => writeln!(out, "{open}>{animation}</{name}>"),
            None => {
                let (open, close) = element.split_at(element.rfind("</").unwrap_or(element.len()));
                write!(out, "{open}{animation}{close}")
            }
        };
    }

    fn animate_growth(&self, item: &SceneItem, first: f32, last: f32, shift: Point) -> String {
        let is_horizontal = self.scene.along((1.0, 0.0)).0 > 0.0;
        let attributes: &[&str] = match item.shape {
            // The later end is the one that moves.
            Shape::Line { from, to, .. }
                if progress_at(self.scene, from) <= progress_at(self.scene, to) =>
            {
                &["x2", "y2"]
            }
            Shape::Line { .. } => &["x1", "y1"],
            Shape::Polygon(_) => &["points"],
            _ if is_horizontal => &["width"],
            _ => &["height"],
        };
        let value = |attribute: usize, progress: f32| {
            let mut shape = truncate_at_cursor(self.scene, item, progress.max(first)).shape;
            shape.shift(shift.0, shift.1);
            match shape {
                Shape::Line { to, .. } => format_number([to.0, to.1][attribute]),
                Shape::Polygon(points) => format_points(&points),
                Shape::Fill(r) | Shape::Hatched(r) => format_number(self.scene.along((r.w, r.h)).0),
                _ => unreachable!("only lines, bands and rectangles grow"),
            }
        };
        let animate = |(i, name): (usize, &&str)| {
            let steps = [0.0, first, last].map(|progress| (progress, value(i, progress)));
            self.animate(name, &steps, false)
        };
        attributes.iter().enumerate().map(animate).collect()
    }

    /// The moving dots and the cursor, which are invisible without animation.
    pub(super) fn overlay(&self, theme: Theme) -> String {
        let mut out = String::new();
        for (path, ink) in animated_arrows(self.scene) {
            self.write_dot(&mut out, &path, ink, theme);
        }
        if self.scene.rows.is_empty() {
            self.write_cursor(&mut out, theme);
        }
        out
    }

    /// Writes a dot that moves along an arrow while its message is in transit.
    fn write_dot(&self, out: &mut String, path: &[Point], ink: ColourRole, theme: Theme) {
        let (sent, ended) = progress_range(self.scene, path);
        if ended <= sent || ended <= 0.0 || sent >= 1.0 {
            return;
        }
        let appears = sent.max(0.0);
        let vanishes = ended.min(1.0);

        // The dot moves in straight lines, so it needs a stop at each bend.
        let bends = path[1..path.len() - 1]
            .iter()
            .map(|&bend| progress_at(self.scene, bend).clamp(appears, vanishes));
        let mut stops = Vec::from_iter(bends.chain([0.0, appears, vanishes]));
        stops.sort_by(f32::total_cmp);
        let mut x = Vec::new();
        let mut y = Vec::new();
        for progress in stops {
            let place = dot_at_progress(self.scene, path, progress);
            x.push((progress, format_number(place.0)));
            y.push((progress, format_number(place.1)));
        }

        // A message that is already in transit at the start has no invisible first phase.
        let phases = [
            (0.0, "0".to_string()),
            (appears, "1".into()),
            (vanishes, "0".into()),
        ];
        let opacity_steps = if appears > 0.0 {
            &phases[..]
        } else {
            &phases[1..]
        };
        let _ = writeln!(
            out,
            "<circle r=\"{}\" fill=\"{}\" opacity=\"0\">{}{}{}</circle>",
            format_number(DOT_RADIUS),
            theme.hex(ink),
            self.animate("cx", &x, false),
            self.animate("cy", &y, false),
            self.animate("opacity", opacity_steps, true)
        );
    }

    /// Writes the line that sweeps across the diagram, and disappears for the pause at the end.
    fn write_cursor(&self, out: &mut String, theme: Theme) {
        let (from, to) = cursor_line(self.scene, 0.0);
        let (end, _) = cursor_line(self.scene, 1.0);
        let sweep = format_pair((end.0 - from.0, end.1 - from.1));
        let cycle_seconds = self.seconds + END_PAUSE_SECONDS;
        let _ = writeln!(
            out,
            "<line {} stroke=\"{}\" stroke-width=\"1.5\" \
             opacity=\"0\"><animateTransform attributeName=\"transform\" type=\"translate\" \
             values=\"0 0;{sweep};{sweep}\" keyTimes=\"0;{:.4};1\" dur=\"{}s\" \
             repeatCount=\"indefinite\"/>{}</line>",
            line_attributes(from, to),
            theme.hex(ColourRole::Accent),
            self.seconds / cycle_seconds,
            format_number(cycle_seconds),
            self.animate("opacity", &[(0.0, "1".into()), (1.0, "0".into())], true)
        );
    }
}
