//! The parts of a finished picture, in pixels.

use super::flight::{Flight, elapsed_share};
use super::pills::Track;
use crate::drawing::Drawing;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use std::f32::consts::TAU;
use std::rc::Rc;

const DIAL_RADIUS: f32 = 0.38;
const DIAL_STROKE: f32 = 0.24;
const DIAL_SEGMENTS: usize = 24;

/// The parts are listed from back to front.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Picture {
    /// Larger than the room only if not even the names would fit.
    pub size: Point,
    pub font_px: f32,
    /// The partition and faulty links.
    pub ground: Rc<Drawing>,
    /// Other links, and the arrows of messages.
    pub lines: Rc<Drawing>,
    /// The pairs that are joined in the two drawings above.
    pub links: Vec<DrawnLink>,
    /// One for each process.
    pub cards: Vec<DrawnCard>,
    pub dials: Vec<Dial>,
    /// The labels of faults, and the legend.
    pub labels: Rc<Drawing>,
    /// The dots come first, so that none is drawn over a pill's words.
    pub messages: Vec<DrawnMessage>,
}

#[derive(Clone)]
#[non_exhaustive]
pub struct DrawnCard {
    pub rect: Rect,
    /// The bar of a bus, which belongs to the same process.
    pub bar: Option<Rect>,
    /// The room for its buttons.
    pub buttons: Option<Rect>,
    pub drawing: Rc<Drawing>,
    pub description: String,
}

#[derive(Clone)]
#[non_exhaustive]
pub struct DrawnLink {
    pub ends: (usize, usize),
    pub points: Vec<Point>,
}

#[derive(Clone)]
#[non_exhaustive]
pub struct DrawnMessage {
    pub flight: Flight,
    /// Its pill or dot, around the origin.
    pub drawing: Rc<Drawing>,
    pub(super) track: Track,
    pub(super) em: f32,
}

impl DrawnMessage {
    pub fn centre(&self, now_us: f64) -> Point {
        let (x, y) = self.track.centre(now_us);
        (x * self.em, y * self.em)
    }

    pub fn size(&self) -> Point {
        (self.track.size.0 * self.em, self.track.size.1 * self.em)
    }

    /// `None` for a dot.
    pub fn text(&self) -> Option<&str> {
        self.track.text.as_deref()
    }

    pub fn arrow(&self) -> Vec<Point> {
        self.track.path.in_pixels(self.em)
    }
}

/// The arc of a timer, which shortens until the timer expires.
#[derive(Clone)]
#[non_exhaustive]
pub struct Dial {
    pub(super) centre: Point,
    pub(super) ink: ColourRole,
    pub(super) em: f32,
    /// When the timer was set, and when it expires.
    pub(super) times_us: (u64, u64),
}

impl Dial {
    fn remaining_share(&self, now_us: f64) -> f32 {
        1.0 - elapsed_share(self.times_us.0 as f64, self.times_us.1 as f64, now_us)
    }

    pub fn remaining_px(&self, now_us: f64) -> f32 {
        self.remaining_share(now_us) * TAU * DIAL_RADIUS * self.em
    }

    /// At time 0, the arc is a whole circle.
    pub fn draw(&self, now_us: f64) -> Drawing {
        let mut drawing = Drawing::default();
        draw_arc(
            &mut drawing,
            self.centre,
            self.remaining_share(now_us),
            self.ink,
        );
        drawing.zoomed(self.em)
    }
}

/// The pale ring behind a dial's arc.
pub(super) fn draw_dial_face(drawing: &mut Drawing, at: Point, ink: ColourRole) {
    let ring = Shape::Ring {
        at,
        r: DIAL_RADIUS,
        width: DIAL_STROKE,
        filled: false,
    };
    drawing.add_translucent(ring, ink, 0.22);
}

pub(super) fn draw_arc(drawing: &mut Drawing, (x, y): Point, share: f32, ink: ColourRole) {
    let point = |step: usize| {
        let angle = TAU * share * step as f32 / DIAL_SEGMENTS as f32;
        (x - DIAL_RADIUS * angle.sin(), y - DIAL_RADIUS * angle.cos())
    };
    drawing.path((0..=DIAL_SEGMENTS).map(point).collect(), DIAL_STROKE, ink);
}

impl Picture {
    /// All parts together, at one time.
    pub fn into_drawing(self, now_us: f64) -> Drawing {
        const ORIGIN: Point = (0.0, 0.0);
        let mut drawing = Rc::unwrap_or_clone(self.ground);
        drawing.place(Rc::unwrap_or_clone(self.lines), ORIGIN);
        for card in self.cards {
            drawing.place(Rc::unwrap_or_clone(card.drawing), ORIGIN);
            drawing.alternative.push(card.description);
        }
        for dial in self.dials {
            drawing.place(dial.draw(now_us), ORIGIN);
        }
        drawing.place(Rc::unwrap_or_clone(self.labels), ORIGIN);

        for message in self.messages {
            let at = message.centre(now_us);
            drawing.place(Rc::unwrap_or_clone(message.drawing), at);
            drawing.alternative.push(message.flight.description);
        }
        (drawing.width, drawing.height) = self.size;
        drawing
    }
}
