//! Messages, timers and badges. Symbols are centred on the origin.

use super::layout::TIMER_RIM_PX;
use crate::drawing::Drawing;
use crate::geometry::{NodeBox, distance, lerp, message_path};
use lightcone_base::format::capitalised;
use lightcone_diagram::scene::{Point, Shape};
use lightcone_diagram::theme::ColourRole;
use lightcone_diagram::{DiagramIndex, kind_of_message, message_style_index};
use lightcone_engine::Run;
use lightcone_trace::frame::{BadgeStatus, InFlightFrame, ProcessFrame, Status, TimerFrame};
use lightcone_trace::hints::Hue;
use std::collections::BTreeMap;
use std::f32::consts::PI;

/// From the centre of a message to the tip of its arrow.
const POINTER_PX: f32 = 15.0;
const ORIGIN: Point = (0.0, 0.0);
/// The symbol for each kind of message after the first, which is a disc. Further kinds reuse these
/// shapes.
const MESSAGE_POLYGONS: [&[Point]; 6] = [
    &[(-4.4, -4.4), (4.4, -4.4), (4.4, 4.4), (-4.4, 4.4)],
    &[(0.0, -6.0), (6.0, 0.0), (0.0, 6.0), (-6.0, 0.0)],
    &[(0.0, -6.0), (6.0, 4.6), (-6.0, 4.6)],
    &[
        (0.0, -7.0),
        (2.0, -2.0),
        (7.0, 0.0),
        (2.0, 2.0),
        (0.0, 7.0),
        (-2.0, 2.0),
        (-7.0, 0.0),
        (-2.0, -2.0),
    ],
    &[(-5.0, -5.4), (5.0, -5.4), (-5.0, 5.4), (5.0, 5.4)],
    &[(0.0, 6.0), (6.0, -4.6), (-6.0, -4.6)],
];

/// A message in flight.
#[derive(Clone, Debug, PartialEq)]
pub struct MessageMarker {
    pub flight: InFlightFrame,
    pub(super) hue: Hue,
    kind: &'static str,
    style: usize,
}

impl MessageMarker {
    pub fn new(run: &Run, index: &DiagramIndex, flight: &InFlightFrame) -> MessageMarker {
        let kind = kind_of_message(run, flight.message, flight.link);
        let hue = flight
            .message
            .map_or(Hue::Grey, |message| index.message_hue(message));
        MessageMarker {
            flight: flight.clone(),
            hue,
            kind,
            style: message_style_index(run, index, kind),
        }
    }

    /// The fraction of its path that the message has travelled, from 0 to 1.
    pub fn progress(&self, now_us: f64) -> f32 {
        let duration_us = self
            .flight
            .arrive_us
            .saturating_sub(self.flight.sent_us)
            .max(1);
        ((now_us - self.flight.sent_us as f64) / duration_us as f64).clamp(0.0, 1.0) as f32
    }

    pub fn path(&self, boxes: &[NodeBox]) -> (Point, Point) {
        message_path(
            &boxes[usize::from(self.flight.from)],
            &boxes[usize::from(self.flight.to)],
        )
    }

    /// The symbol with an arrowhead along its path, which shows the direction during a pause.
    pub fn directed_symbol(&self, (from, to): (Point, Point)) -> Drawing {
        let mut drawing = Drawing::default();
        let scale = POINTER_PX / distance(from, to).max(1.0);
        let tip = ((to.0 - from.0) * scale, (to.1 - from.1) * scale);
        drawing.arrow(ORIGIN, tip, 0.8, ColourRole::ink(self.hue));
        drawing.place(self.symbol(), ORIGIN);
        drawing
    }

    pub fn symbol(&self) -> Drawing {
        let style = if self.flight.link {
            None
        } else {
            Some(self.style)
        };
        let is_duplicate = self.flight.copy > 1;
        message_symbol(style, self.hue, is_duplicate)
    }
}

/// The symbol for a message. A link-layer frame, which has no style, is a small dot. A duplicate is
/// hollow.
pub fn message_symbol(style: Option<usize>, hue: Hue, is_duplicate: bool) -> Drawing {
    // Shape 0 is the disc, and the polygons follow.
    let shape_index = style.map(|style| style % (MESSAGE_POLYGONS.len() + 1));
    let shape = match (shape_index, is_duplicate) {
        (None, _) => Shape::Disc { at: ORIGIN, r: 2.2 },
        (Some(0), false) => Shape::Disc { at: ORIGIN, r: 4.8 },
        (Some(0), true) => Shape::Ring {
            at: ORIGIN,
            r: 4.8,
            width: 2.0,
            filled: true,
        },
        (Some(index), false) => Shape::Polygon(MESSAGE_POLYGONS[index - 1].into()),
        (Some(index), true) => Shape::Outline {
            points: MESSAGE_POLYGONS[index - 1].into(),
            width: 2.0,
        },
    };

    let mut symbol = Drawing::default();
    symbol.add(shape, ColourRole::ink(hue));
    symbol
}

/// Half a circle, clockwise from the angle `start`.
fn half_circle((x, y): Point, radius: f32, start: f32) -> impl Iterator<Item = Point> {
    (0..=16)
        .map(move |n| start + PI * n as f32 / 16.0)
        .map(move |angle| (x + radius * angle.sin(), y - radius * angle.cos()))
}

pub(super) fn draw_cross(drawing: &mut Drawing, (x, y): Point, reach: f32) {
    for rise in [reach, -reach] {
        drawing.line(
            (x - reach, y - rise),
            (x + reach, y + rise),
            2.4,
            ColourRole::Bad,
        );
    }
}

/// A tick, a half disc, an empty disc or a cross.
pub fn badge_symbol(status: BadgeStatus) -> Drawing {
    let mut symbol = Drawing::default();
    let circle = Shape::Ring {
        at: ORIGIN,
        r: 5.0,
        width: 1.2,
        filled: true,
    };
    match status {
        BadgeStatus::Have => {
            symbol.add(
                Shape::Disc { at: ORIGIN, r: 5.6 },
                ColourRole::ink(Hue::Green),
            );
            symbol.path(
                vec![(-3.0, 0.0), (-0.8, 2.4), (3.0, -2.4)],
                1.6,
                ColourRole::Paper,
            );
        }
        BadgeStatus::Coming => {
            symbol.add(circle, ColourRole::Text);
            symbol.add(
                Shape::Polygon(half_circle(ORIGIN, 5.0, 0.0).collect()),
                ColourRole::Text,
            );
        }
        BadgeStatus::Open => symbol.add(circle, ColourRole::Muted),
        BadgeStatus::Refused => draw_cross(&mut symbol, ORIGIN, 3.6),
    }
    symbol
}

/// The timer that expires first; `None` if the process has none or has crashed.
pub(super) fn next_timer(process: &ProcessFrame) -> Option<&TimerFrame> {
    if process.status == Status::Crashed {
        return None;
    }
    process.timers.iter().min_by_key(|timer| timer.due_us)
}

/// A process's next timer, drawn as a rim that shortens.
#[derive(Clone, Copy, Debug)]
pub struct TimerArc {
    /// The index of the process.
    pub process: usize,
    /// The simulated time at which the timer was set.
    armed_us: u64,
    /// The simulated time at which the timer expires.
    due_us: u64,
}

impl TimerArc {
    pub fn all<'a>(processes: impl IntoIterator<Item = &'a ProcessFrame>) -> Vec<TimerArc> {
        let arc = |(process, frame)| {
            next_timer(frame).map(|timer| TimerArc {
                process,
                armed_us: timer.armed_us,
                due_us: timer.due_us,
            })
        };
        processes.into_iter().enumerate().filter_map(arc).collect()
    }

    /// The length of the rim that is left, in pixels.
    pub fn remaining_px(&self, node: &NodeBox, now_us: f64) -> f32 {
        let duration_us = self.due_us.saturating_sub(self.armed_us).max(1);
        let fraction = (self.due_us as f64 - now_us) / duration_us as f64;

        // The whole rim consists of two half circles and two straight sides.
        let (half_width, radius) = node.half_size;
        let rim_px = 2.0 * PI * (radius + TIMER_RIM_PX) + 4.0 * (half_width - radius);
        fraction.clamp(0.0, 1.0) as f32 * rim_px
    }

    pub fn draw(&self, node: &NodeBox, now_us: f64) -> Drawing {
        let (x, y) = node.centre;
        let radius = node.half_size.1 + TIMER_RIM_PX;
        let top = (x, y - radius);
        let half_straight = node.half_size.0 - node.half_size.1;
        let right_end = half_circle((x + half_straight, y), radius, 0.0);
        let left_end = half_circle((x - half_straight, y), radius, PI);

        // Follow the rim clockwise from the top until the remaining length is used up.
        let mut points = vec![top];
        let mut remaining = self.remaining_px(node, now_us);
        for next in right_end.chain(left_end).chain([top]) {
            let last = points[points.len() - 1];
            let length = distance(last, next).max(0.001);
            points.push(lerp(last, next, (remaining / length).min(1.0)));
            remaining -= length;
            if remaining <= 0.0 {
                break;
            }
        }

        let mut drawing = Drawing::default();
        drawing.path(points, 2.4, ColourRole::Lane);
        drawing
    }
}

pub(super) fn legend(messages: &[MessageMarker], has_timers: bool, width: f32) -> Drawing {
    let entry = |symbol: Drawing, meaning: &str| {
        let mut placed = Drawing::new(14.0, 0.0);
        placed.place(symbol, (7.0, 0.0));
        (placed, capitalised(meaning))
    };

    let kinds = BTreeMap::from_iter(messages.iter().map(|message| (message.style, message.kind)));
    let mut entries = Vec::new();
    for (style, kind) in kinds {
        entries.push(entry(message_symbol(Some(style), Hue::Grey, false), kind));
    }
    if has_timers {
        entries.push(entry(timer_symbol(), "Time left on the next timer"));
    }
    Drawing::legend(entries, width)
}

/// The rim of a timer with three quarters of its time left, around a process of no size.
fn timer_symbol() -> Drawing {
    let timer = TimerArc {
        process: 0,
        armed_us: 0,
        due_us: 4,
    };
    let point = NodeBox {
        centre: ORIGIN,
        half_size: (0.0, 0.0),
    };
    timer.draw(&point, 1.0)
}
