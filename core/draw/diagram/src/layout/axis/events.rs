//! The marks of events, with their rings, clocks and notes.

use super::RunRow;
use crate::layout::painter::clock::Clock;
use crate::layout::painter::{Emphasis, FORBIDDEN, Font, MarkSpot, Size};
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, ShapeOwner};
use crate::select::drawing::Mark;
use crate::select::times::Axis;
use lightcone_base::format::shorten;
use lightcone_trace::{RecordId, RecordKind};

/// With more marks than this, there is no room for notes.
const ANNOTATED_MARKS_MAX: usize = 500;
/// Only marks within this distance can be nearer to a clock than its own.
const NEIGHBOUR_PX: f32 = 160.0;
/// A note may cover a line that is no arrow, or touch a ring.
const NOTE_COST_MAX: f32 = 2.3;
const CALLOUT_COST_MAX: f32 = 0.9;
/// A note on a track may cover its lane and its band.
const INLINE_COST_MAX: f32 = 7.5;
/// The distances between a mark and a value on its lane.
const INLINE_GAPS_PX: [f32; 6] = [11.0, 25.0, 45.0, 70.0, 100.0, 135.0];
/// If a note wider than this finds no room, it is shortened to `SHORT_NOTE_CHARS`.
const LONG_NOTE_PX: f32 = 90.0;
const SHORT_NOTE_CHARS: usize = 12;

impl RunRow<'_> {
    pub(super) fn place_marks(&mut self) {
        let marks = self.drawing.marks.iter();
        self.spots = marks.map(|mark| self.new_spot(mark)).collect();
        self.painter.arrange_marks(&mut self.spots);
    }

    /// A mark on its lane, before the painter has moved it out of the way of others.
    fn new_spot(&self, mark: &Mark) -> MarkSpot {
        let at = (self.projection.x_of(mark.id), self.lane_y(mark.lane));
        let extent = |clock: &Clock| self.painter.upright(clock.width(), clock.size + 4.0).w;
        MarkSpot {
            alpha: self.drawing.alpha_of(mark.id),
            is_faint: mark.is_faint,
            chip: mark.chip.clone().filter(|_| mark.bar.is_none()),
            pin: (mark.chip.is_some() && self.view.axis == Axis::Time).then_some(at),
            clock_px: mark.clock.as_ref().map_or(0.0, |clock| extent(clock) + 7.0),
            ..MarkSpot::new(mark.kind, mark.lane, at, ColourRole::ink(mark.hue))
        }
    }

    /// Whether a box on the lane stands for a mark.
    pub(super) fn is_in_box(&self, x: f32, lane: usize) -> bool {
        self.bands
            .iter()
            .any(|band| band.covers(x, self.lane_y(lane)))
    }

    pub(super) fn draw_marks(&mut self) {
        for (mark, spot) in self.drawing.marks.iter().zip(&self.spots) {
            if !self.is_in_row(spot.x) {
                continue;
            }
            let id = mark.id;
            let shared = &mark.shared;
            let position = spot.pin.unwrap_or((spot.x, spot.at.1));

            // A pinned record gets a group of its own in an SVG file, even if it shares the mark.
            let pinned = shared
                .iter()
                .copied()
                .filter(|id| self.drawing.is_pinned(*id));
            for owner in pinned.chain([id]) {
                self.painter.owner = Some(ShapeOwner::Event(owner));
                if mark.bar.is_some() || self.is_in_box(spot.x, spot.lane) {
                    self.painter.draw_anchor(spot.at);
                } else {
                    self.painter.draw_mark(spot);
                }
            }
            let emphasis = self.emphasis(&|other| mark.stands_for(other));
            self.painter.draw_rings(spot, emphasis);
            self.painter.owner = None;

            if spot.chip.is_some() {
                let area = self.painter.spot_rect(spot);
                self.painter.scene.ballots.push((area, id));
            }
            self.painter.add_hitbox(id, position, false);
            for &id in shared {
                self.painter.add_hitbox(id, position, true);
            }
        }
    }

    /// A summary has no marks for the starts of processes, but scripts locate them to find the
    /// lanes.
    pub(super) fn locate_boots(&mut self) {
        let at_start = 0..self.times.first_after(0).min(self.drawing.records.end);
        for id in at_start.filter(|&id| self.drawing.kind_of(id) == RecordKind::Boot) {
            let lane = self.drawing.lanes.open(self.drawing.node_of(id));
            let x = self.projection.x_of(id);
            if let Some(lane) = lane
                && self.drawing.mark_of(id).is_none()
                && self.is_in_row(x)
            {
                self.painter.add_hitbox(id, (x, self.lane_y(lane)), true);
            }
        }
    }

    /// The emphasis of the records that a mark stands for.
    pub(super) fn emphasis(&self, represents: &dyn Fn(RecordId) -> bool) -> Emphasis {
        self.drawing.emphasis(&self.offending, represents)
    }

    pub(super) fn draw_clocks(&mut self) {
        let mut clocked: Vec<usize> = (0..self.spots.len())
            .filter(|&i| self.spots[i].clock_px > 0.0 && self.is_in_row(self.spots[i].x))
            .collect();

        let needed_px: f32 = clocked.iter().map(|&i| self.spots[i].clock_px).sum();
        // Searching for places that cannot exist would only slow down a long run.
        if needed_px > 4.0 * self.plot.w * self.painter.lane_ys.len() as f32 {
            let count = clocked.len();
            clocked.retain(|&i| self.drawing.is_named(self.drawing.marks[i].id));
            self.painter.scene.clockless += (count - clocked.len()) as u32;
        }

        for (n, &i) in clocked.iter().enumerate() {
            let spot = &self.spots[i];
            let clock = self.drawing.marks[i].clock.as_ref();
            let is_near =
                |other: &&MarkSpot| (other.x - spot.x).abs() < NEIGHBOUR_PX + spot.clock_px;
            let (before, after) = self.spots.split_at(i);
            let near = before
                .iter()
                .rev()
                .take_while(is_near)
                .chain(after.iter().take_while(is_near));
            let neighbours: Vec<Point> = near.map(|other| other.at).collect();

            // Leave room for the next clock on the same lane.
            let later = clocked[n + 1..]
                .iter()
                .map(|&next| &self.spots[next])
                .take_while(is_near)
                .filter(|next| next.lane == spot.lane);
            let next_x = later
                .map(|next| next.at.0 - next.clock_px / 2.0)
                .fold(f32::MAX, f32::min);

            let is_drawn = clock
                .is_some_and(|clock| self.painter.draw_clock(spot, clock, &neighbours, next_x));
            self.painter.scene.clockless += u32::from(!is_drawn);
            if !is_drawn
                && let Some(clock) = clock
                && clock.is_named_by_user
            {
                // The name alone may still fit.
                let name = Clock {
                    runs: Vec::new(),
                    ..clock.clone()
                };
                self.painter.draw_clock(spot, &name, &neighbours, next_x);
            }
        }
    }

    /// Writes "a" and "b" at the two events that are being compared.
    pub(super) fn draw_selection_letters(&mut self) {
        // They would be mistaken for the names that the user or a caption has given.
        if self.drawing.has_names() {
            return;
        }
        for (id, letter) in self.view.pointer.chosen.into_iter().zip(["a", "b"]) {
            if let Some(at) = id.and_then(|id| Some(self.spot_of(id)?.at))
                && self.is_in_row(at.0)
            {
                self.painter
                    .write_beside(at, letter, Font::NAME.in_ink(ColourRole::Accent), 10.0);
            }
        }
    }

    /// Writes the values that the steps rest on, before other words take their places.
    pub(super) fn draw_values(&mut self) {
        for (mark, spot) in self.drawing.marks.iter().zip(&self.spots) {
            if let Some(value) = &mark.note
                && self.drawing.has_value(mark)
                && self.is_in_row(spot.x)
            {
                let font = Font {
                    alpha: spot.alpha,
                    ..Font::SMALL.with_halo()
                };
                let size = self.painter.text_size(value, font);
                let mut places = self.painter.places_at_mark(spot.at, size);
                // Where arrows pass on both sides, the lane itself still has room.
                let Size { w, h } = size;
                let (x, y) = (spot.at.0, spot.at.1 - h / 2.0);
                for gap in INLINE_GAPS_PX {
                    let xs = [x + gap, x - gap - w];
                    places.extend(xs.map(|x| (Rect { x, y, w, h }, 0.04 * gap)));
                }
                if let Some(place) = self.painter.placer.place_anyhow(&places, FORBIDDEN) {
                    self.painter.write(place, value.clone(), font);
                }
            }
        }
    }

    /// Writes the other notes, and the callouts that no step has written. Where there is no room, they
    /// are left out.
    pub(super) fn draw_notes(&mut self, written: &[usize]) {
        if self.spots.len() > ANNOTATED_MARKS_MAX {
            return;
        }
        // Steps say what matters; without them, the lab's callouts do.
        let has_steps = self.view.selection.excerpt.events.len() > 1;
        for (i, (mark, spot)) in self.drawing.marks.iter().zip(&self.spots).enumerate() {
            if !self.is_in_row(spot.x) {
                continue;
            }
            if let Some(note) = mark.note.as_ref().filter(|_| !self.drawing.has_value(mark)) {
                let style = Font {
                    alpha: spot.alpha,
                    ..Font::MUTED
                };
                let Size { w, h } = self.painter.text_size(note, style);
                let (x, y) = spot.at;

                // Above or below a track, the note would seem to belong to the next one, so try the
                // track itself first.
                let is_on_track = self.painter.track_spacing.is_some()
                    && self.drawing.lanes.all[mark.lane].track.is_some();
                if is_on_track {
                    let y = y - h / 2.0;
                    let inline = [x + 9.0, x + 28.0].map(|x| (Rect { x, y, w, h }, 0.0));
                    if self
                        .painter
                        .write_cheapest(inline, INLINE_COST_MAX, note, style)
                    {
                        continue;
                    }
                }

                let is_written = self
                    .painter
                    .write_beside(spot.at, note, style, NOTE_COST_MAX);
                if !is_written && w > LONG_NOTE_PX {
                    let short = shorten(note, SHORT_NOTE_CHARS);
                    self.painter
                        .write_beside(spot.at, &short, style, NOTE_COST_MAX);
                }
            }

            if let Some(callout) = mark.callout.as_ref()
                && !has_steps
                && !written.contains(&i)
            {
                let style = Font {
                    alpha: spot.alpha,
                    ..Font::SMALL.bold()
                };
                self.painter
                    .write_beside(spot.at, callout, style, CALLOUT_COST_MAX);
            }
        }
    }
}
