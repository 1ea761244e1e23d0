//! Puts a picture together, and remembers what must stay as it is in the next one.

use super::card::{CardPainter, draw_bus, state_ink};
use super::layout::{Brief, Layout};
use super::legend::{Symbols, draw_legend};
use super::links::{Ground, Lines};
use super::logs::draw_logs;
use super::picture::{Dial, DrawnCard, DrawnLink, DrawnMessage, Picture, draw_dial_face};
use super::pills::{Planner, Track};
use super::row::Entry;
use super::seating::Seat;
use super::{NOTE, System};
use crate::drawing::scale_rect;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Scene};
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct PaintOptions {
    /// In pixels.
    pub room: Point,
    pub now_us: f64,
    /// Whether time passes, so that pills need tracks on which they will not collide.
    pub is_moving: bool,
    /// Whether large cards leave room for buttons.
    pub has_buttons: bool,
    /// Cards lose detail rather than have smaller type, as long as their names fit.
    pub font_min_px: f32,
    /// Where the user has put each card, in shares of the picture's size.
    pub user_positions: Vec<Option<Point>>,
    /// The process whose links all show.
    pub pointed: Option<usize>,
}

impl PaintOptions {
    pub fn new(room: Point, now_us: f64) -> PaintOptions {
        PaintOptions {
            room,
            now_us,
            ..PaintOptions::default()
        }
    }
}

/// Paints the successive pictures of a run.
#[derive(Default)]
pub struct Painter {
    layout: Option<Layout>,
    ground: Option<Ground>,
    tracks: Vec<Track>,
}

impl Painter {
    /// A still picture that is no larger than its room.
    pub fn paint_within(&mut self, system: &System, options: &PaintOptions) -> Scene {
        let picture = self.paint(system, options);
        let shrink = (options.room.0 / picture.size.0).min(options.room.1 / picture.size.1);
        let drawing = picture.into_drawing(options.now_us);
        drawing.zoomed(shrink).into_scene(None)
    }

    pub fn paint(&mut self, system: &System, options: &PaintOptions) -> Picture {
        let brief = Brief::new(system, options);
        if self.layout.take_if(|known| known.brief != brief).is_some() {
            self.ground = None;
            self.tracks.clear();
        }
        self.ground.take_if(|known| known.network != system.network);
        let layout = &*self.layout.get_or_insert_with(|| brief.lay_out());
        let ground = &*self
            .ground
            .get_or_insert_with(|| Ground::new(system, layout));
        let em = layout.em;

        let mut labels = ground.labels.clone();
        if system.omitted_flight_count > 0 {
            let note = format!("{} more in transit", system.omitted_flight_count);
            labels.write_aside(&note, NOTE, ColourRole::Paper);
        }
        let arrows = ground.arrows(system, layout);
        let lines = Lines::draw(system, layout, &arrows, options.pointed);
        // A moving pill passes over a label, since waiting before it would misstate its progress.
        let cards = layout.obstacles();
        let planner = Planner {
            flights: &system.flights,
            arrows: &arrows,
            obstacles: if options.is_moving {
                &cards
            } else {
                &labels.taken
            },
            wall: ground.wall.as_ref(),
            connections: &lines.connections,
            area: layout.area,
            now_us: options.now_us,
            is_moving: options.is_moving,
        };
        self.tracks = planner.plan(&self.tracks);

        if !system.network.description.is_empty() {
            labels
                .drawing
                .alternative
                .push(system.network.description.clone());
        }
        let (width, height) = layout.area;
        let mut picture = Picture {
            size: (
                ((width + layout.logs_width) * em).round(),
                ((height + layout.legend_height) * em).round(),
            ),
            font_px: em,
            ground: Rc::new(ground.drawing.clone().zoomed(em)),
            lines: Rc::new(lines.drawing.zoomed(em)),
            ..Picture::default()
        };

        for (a, b) in lines.joined {
            picture.links.push(DrawnLink {
                ends: (a, b),
                points: layout.link(a, b).in_pixels(em),
            });
        }

        let mut items = Vec::new();
        for process in 0..system.processes.len() {
            items.extend(add_card(&mut picture, system, layout, process));
        }
        if layout.logs_width > 0.0 {
            items.extend(draw_logs(&mut labels.drawing, system, layout));
        }
        let symbols = Symbols {
            items,
            has_connection: !lines.connections.is_empty(),
            has_dial: !picture.dials.is_empty(),
            has_dot: self.tracks.iter().any(|track| track.text.is_none()),
        };
        if layout.legend_height > 0.0 {
            draw_legend(&mut labels.drawing, system, layout, &symbols);
        }
        picture.labels = Rc::new(labels.drawing.zoomed(em));

        let messages = system.flights.iter().zip(&self.tracks);
        let (pills, dots): (Vec<_>, Vec<_>) = messages.partition(|(_, track)| track.text.is_some());
        for (flight, track) in dots.into_iter().chain(pills) {
            picture.messages.push(DrawnMessage {
                flight: flight.clone(),
                drawing: Rc::new(track.draw(flight).zoomed(em)),
                track: track.clone(),
                em,
            });
        }
        picture
    }
}

/// Returns the items that it shows.
fn add_card(picture: &mut Picture, system: &System, layout: &Layout, index: usize) -> Vec<Entry> {
    let process = &system.processes[index];
    let rect = layout.cards[index];
    let detail = layout.details[index];
    let bar = layout.bar_of(index);
    let (drawing, entries) = if let Some(bar) = bar {
        draw_bus(process, bar, &system.captions.store, rect, detail)
    } else {
        let mut shown = process.clone();
        if layout.logs_width > 0.0 && layout.seats[index] == Seat::Ring {
            shown.card.rows.pop();
        }
        let mut card = CardPainter::paint(&shown, rect, detail);
        if let (Some(centre), Some(timer)) = (card.dial_at, &process.timer) {
            draw_dial_face(&mut card.drawing, centre, state_ink(process));
            picture.dials.push(Dial {
                centre,
                ink: state_ink(process),
                em: layout.em,
                times_us: (timer.armed_us, timer.due_us),
            });
        }
        (card.drawing, card.entries)
    };

    let has_buttons = layout.buttons_height > 0.0 && detail.has_rows() && bar.is_none();
    let buttons = Rect {
        y: rect.y + rect.h - layout.buttons_height,
        h: layout.buttons_height,
        ..rect
    };
    let in_pixels = |mut rect: Rect| {
        scale_rect(&mut rect, layout.em);
        rect
    };
    picture.cards.push(DrawnCard {
        rect: in_pixels(rect),
        bar: bar.map(in_pixels),
        buttons: has_buttons.then(|| in_pixels(buttons)),
        drawing: Rc::new(drawing.zoomed(layout.em)),
        description: process.describe(),
    });
    entries
}
