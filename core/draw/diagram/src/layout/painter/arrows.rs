//! The lines, heads and crosses of arrows.

use super::{FAINT_ALPHA, LINK_DASH, Painter};
use crate::scene::geometry::distance;
use crate::scene::marks::{arrowhead, cross, point_before_end};
use crate::scene::theme::ColourRole;
use crate::scene::{ArrowHitbox, Point, Rect, ShapeOwner};
use lightcone_trace::RecordId;
use lightcone_trace::hints::Stroke;

/// The line of a lost message.
const LOST_WIDTH: f32 = 1.1;
const LOST_ALPHA: f32 = 0.65;
const LOST_DASH: (f32, f32) = (4.0, 3.0);

/// How an arrow ends.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub enum ArrowEnd {
    /// With a head, this far before its end point.
    Head(f32),
    /// With a cross, because the message is lost.
    Lost,
}

/// An arrow, ready to be drawn.
#[derive(Clone, Debug)]
pub struct ArrowLine {
    pub hitbox: ArrowHitbox,
    /// The points between its ends, if it is not straight.
    pub(crate) bends: Vec<Point>,
    pub(crate) end: ArrowEnd,
    pub(crate) ink: ColourRole,
    pub(crate) stroke: Stroke,
    pub(crate) alpha: f32,
    /// Overrides the stroke's pattern.
    pub(crate) dash: Option<(f32, f32)>,
    /// Draws the line twice as wide.
    pub(crate) is_heavy: bool,
    /// It may be empty.
    pub(crate) label: String,
    /// The records at which its line starts and ends. They differ from the hitbox's if it is sent again,
    /// or arrives before it is received.
    pub(crate) start: RecordId,
    pub(crate) arrival: Option<RecordId>,
    /// Whether it reacts to a message, so that it can share the label of others that do.
    pub(crate) is_reaction: bool,
}

impl ArrowLine {
    /// A black arrow without a label, through at least two points.
    pub fn along(path: &[Point], end: ArrowEnd, stroke: Stroke) -> ArrowLine {
        let mut line = ArrowLine {
            hitbox: ArrowHitbox::default(),
            bends: Vec::new(),
            end,
            ink: ColourRole::Text,
            stroke,
            alpha: 1.0,
            dash: None,
            is_heavy: false,
            label: String::new(),
            start: 0,
            arrival: None,
            is_reaction: false,
        };
        line.set_path(path);
        line
    }

    pub(crate) fn set_path(&mut self, path: &[Point]) {
        let [from, ref bends @ .., to] = *path else {
            panic!("an arrow has two ends")
        };
        (self.hitbox.from, self.hitbox.to) = (from, to);
        self.bends = bends.to_vec();
    }

    /// The line for the time in which its message has arrived, but is not received yet.
    pub(crate) fn into_wait(mut self, label: String) -> ArrowLine {
        self.hitbox.link = true;
        ArrowLine {
            stroke: Stroke::Faint,
            dash: Some(LINK_DASH),
            is_heavy: false,
            label,
            ..self
        }
    }

    /// Its ends and its bends.
    pub(crate) fn path(&self) -> Vec<Point> {
        [&[self.hitbox.from], &self.bends[..], &[self.hitbox.to]].concat()
    }

    fn is_minor(&self) -> bool {
        self.stroke == Stroke::Faint || self.end == ArrowEnd::Lost || self.alpha < 1.0
    }
}

/// Fits a whole number of dashes between two points, so that the pattern continues after them.
fn fit_dash((dash, gap): (f32, f32), from: Point, to: Point) -> (f32, f32) {
    let periods = distance(from, to) / (dash + gap);
    let stretch = periods / periods.round().max(1.0);
    (dash * stretch, gap * stretch)
}

impl Painter {
    /// Highlights a piece of the causal path between two selected events.
    pub(crate) fn underlay_path(&mut self, ends: [Point; 2]) {
        self.line(ends, 5.0, None, ColourRole::Accent, 0.42);
    }

    /// Draws arrows, with the faint ones below the others.
    pub(crate) fn draw_arrows(&mut self, lines: &[ArrowLine]) {
        for is_minor in [true, false] {
            for line in lines.iter().filter(|line| line.is_minor() == is_minor) {
                self.draw_arrow(line);
            }
        }
    }

    /// How far the arrow of a message from a lane to itself rises above that lane.
    pub(super) fn loop_height(&self) -> f32 {
        (self.lane_spacing * 0.36).min(22.0)
    }

    /// Returns the area of its head or its cross.
    pub fn draw_arrow(&mut self, line: &ArrowLine) -> Rect {
        let ArrowHitbox { mut from, to, .. } = line.hitbox;
        let ink = line.ink;
        let (width, alpha, head, dash) = match line.stroke {
            Stroke::Strong => (1.6, line.alpha, 9.0, None),
            Stroke::Faint => (1.1, line.alpha * FAINT_ALPHA, 8.0, None),
            Stroke::Dashed => (1.2, line.alpha, 8.0, Some((4.0, 2.5))),
        };
        let width = if line.is_heavy { 2.0 * width } else { width };
        let dash = line.dash.or(dash);
        let (bend_width, bend_alpha) = match line.end {
            ArrowEnd::Lost => (LOST_WIDTH, line.alpha * LOST_ALPHA),
            ArrowEnd::Head(_) => (width, alpha),
        };
        let dash = dash.or((line.end == ArrowEnd::Lost).then_some(LOST_DASH));

        self.owner = Some(ShapeOwner::Arrow(self.scene.arrows.len()));
        for &bend in &line.bends {
            // The last piece is straight, so that the head lines up with it.
            if distance(bend, to) > head + self.mark_radius() {
                self.line(
                    [from, bend],
                    bend_width,
                    dash.map(|dash| fit_dash(dash, from, bend)),
                    ink,
                    bend_alpha,
                );
                from = bend;
            }
        }

        // A message from a lane to itself would vanish in the lane, so it makes a loop.
        if line.bends.is_empty() && (from.1 - to.1).abs() < 1.0 {
            let top = (f32::midpoint(from.0, to.0), from.1 - self.loop_height());
            self.line([from, top], width, dash, ink, alpha);
            from = top;
        }

        let end = match line.end {
            ArrowEnd::Lost => {
                self.line(
                    [from, point_before_end(from, to, 4.0)],
                    LOST_WIDTH,
                    Some(LOST_DASH),
                    ink,
                    line.alpha * LOST_ALPHA,
                );
                for stroke in cross(to, 3.6, 1.7) {
                    self.add(stroke, ink, line.alpha);
                }
                Rect::around(to, 9.0, 9.0)
            }
            ArrowEnd::Head(distance) => {
                let head = head * self.mark_radius() / super::MARK_RADIUS;
                let tip = point_before_end(from, to, distance);
                let base = point_before_end(from, tip, head * 0.8);
                self.line([from, base], width, dash, ink, alpha);
                let length = (tip.0 - from.0).hypot(tip.1 - from.1);
                self.add(arrowhead(from, tip, head.min(length)), ink, alpha);
                let middle = point_before_end(from, tip, head * 0.55);
                let side = head * 1.15;
                Rect::around(middle, side, side)
            }
        };

        self.owner = None;
        self.scene.arrows.push(line.hitbox);
        end
    }
}
