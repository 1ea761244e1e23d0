//! The numbers of a scenario's steps. They stand at their events: in a margin, each would need a line
//! across the arrows.

use super::RunRow;
use super::guides::Guide;
use crate::layout::painter::NO_ROUND;
use crate::layout::painter::{FORBIDDEN, Font, Size};
use crate::scene::geometry::centre;
use crate::scene::marks::point_before_end;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, Shape, ShapeOwner};
use crate::select::steps::KeyEvent;
use lightcone_base::sort::sort_by;
use lightcone_trace::{RecordId, RecordKind};

pub(super) const NUMBER_RADIUS: f32 = 9.5;
/// The ring around the cross of a loss that is a step.
const LOSS_RING_RADIUS: f32 = 7.5;
/// The distances by which a number may move along its lane.
const SHIFTS: [f32; 11] = [
    0.0, 12.0, -12.0, 22.0, -22.0, 34.0, -34.0, 48.0, -48.0, 66.0, -66.0,
];
/// A number that has moved further than this is joined to its mark by a line.
const LEADER_PX: f32 = 20.0;

/// Where a step's number goes.
struct PlacedNumber {
    /// The step's position among the view's key events.
    step: usize,
    /// Where the step's event is drawn.
    at: Point,
    centre: Point,
    /// The position of the event's mark among the drawing's marks, if it has one.
    mark: Option<usize>,
}

impl RunRow<'_> {
    /// Keeps words off the lines that steps without a mark will get.
    pub(super) fn reserve_step_lines(&mut self) {
        for &KeyEvent { id, ref step, .. } in &self.view.selection.excerpt.events {
            if step.figure
                && !self.view.is_timeline()
                && self.partition_corner(id).is_none()
                && self.drawing.records.contains(&id)
                && self.drawing.mark_of(id).is_none()
                && self.drawing.kind_of(id) != RecordKind::Drop
            {
                let x = self.projection.x_of(id);
                let top = self.plot.y + 2.0 * NUMBER_RADIUS + 10.0;
                self.painter
                    .placer
                    .add_line((x, top), (x, self.plot.bottom()), 0.5, NO_ROUND);
            }
        }
    }

    /// Draws the steps. Returns the marks whose callouts it has written.
    pub(super) fn draw_steps(&mut self) -> Vec<usize> {
        let numbers = self.place_numbers();
        for at_one_event in numbers.chunk_by(|a, b| a.at == b.at) {
            // Several numbers at one event must read from left to right, so hand out their places
            // in that order.
            let mut centres: Vec<Point> = at_one_event.iter().map(|number| number.centre).collect();
            sort_by(&mut centres, |a, b| a.0.total_cmp(&b.0));
            for (number, centre) in at_one_event.iter().zip(centres) {
                self.draw_number(centre, number.step);
            }
        }

        let mut written = Vec::new();
        for PlacedNumber { centre, mark, .. } in numbers {
            if let Some(mark) = mark
                && !written.contains(&mark)
                && self.write_callout(centre, mark)
            {
                written.push(mark);
            }
        }
        written
    }

    /// Finds places for the numbers that stand beside their events.
    fn place_numbers(&mut self) -> Vec<PlacedNumber> {
        let mut in_columns = Vec::new();
        if self.has_columns() {
            in_columns.extend((0..self.spots.len()).filter_map(|mark| self.step_in_heading(mark)));
        }
        let has_names = self.drawing.steps_name_events();
        let mut numbers = Vec::new();
        for (step, event) in self.view.selection.excerpt.events.iter().enumerate() {
            let is_violation = self.drawing.is_violation(event.id);
            let is_named = has_names && (event.is_automatic() || self.view.footer);
            if in_columns.contains(&step)
                || self.is_identified_otherwise(event)
                || (is_named && !is_violation)
            {
                continue;
            }
            if let Some(at) = self.mark_step(event.id)
                && self.view.selection.excerpt.numbered
                && !is_named
                && !self.view.is_timeline()
                && let Some(centre) = self.place_number(at)
            {
                numbers.push(PlacedNumber {
                    step,
                    at,
                    centre,
                    mark: self.drawing.mark_of(event.id),
                });
            }
        }
        numbers
    }

    /// Whether a step needs neither a number nor a line among the lanes.
    fn is_identified_otherwise(&self, event: &KeyEvent) -> bool {
        if !event.is_automatic() {
            return false;
        }
        !event.step.figure || self.view.is_timeline() && !self.drawing.is_violation(event.id)
    }

    /// Makes sure that a step is visible, and returns where it is. `None` if it is not in this row.
    ///
    /// A step without a mark gets a ring if it is a loss, an anchor if it concerns one place, and
    /// otherwise a line across the lanes.
    fn mark_step(&mut self, id: RecordId) -> Option<Point> {
        if !self.drawing.records.contains(&id) {
            return None;
        }
        if let Some(spot) = self.spot_of(id) {
            return self.is_in_row(spot.x).then_some(spot.at);
        }
        let x = self.projection.x_of(id);
        if !self.is_in_row(x) {
            return None;
        }

        let mut arrows = self.painter.scene.arrows.iter();
        if let Some(at) = arrows
            .find(|arrow| arrow.end == Some(id))
            .map(|arrow| arrow.to)
        {
            let ring = Shape::Ring {
                at,
                r: LOSS_RING_RADIUS,
                width: 0.8,
                filled: false,
            };
            self.painter.owner = Some(ShapeOwner::Event(id));
            self.painter.add(ring, ColourRole::Muted, 1.0);
            self.painter.owner = None;
            self.painter.add_hitbox(id, (x, at.1), true);
            return Some(at);
        }

        let on_lane = self
            .drawing
            .lane_of_step(id)
            .map(|lane| (x, self.lane_y(lane)));
        let place = self.partition_corner(id).or(on_lane);
        let first_lane = self.painter.lane_ys.first().copied();
        let at = place.unwrap_or((x, first_lane.unwrap_or(self.plot.y)));
        self.locate_unmarked(id, at);

        // A violation has a line of its own, and its number goes to the event that completes it. One that
        // is long past has only prepared it.
        let mut violations = self.drawing.violations().into_iter();
        if let Some(violation) = violations.find(|violation| violation.id == Some(id)) {
            return self
                .ring_of(&violation)
                .filter(|ring| ring.0 > x - 1.0)
                .or(Some(at));
        }
        if place.is_none() {
            self.guides
                .push(Guide::step(x, self.plot.y + 2.0..self.plot.bottom() - 6.0));
        }
        Some(at)
    }

    /// Gives a record without a mark its place in an SVG file, and for the pointer.
    pub(super) fn locate_unmarked(&mut self, id: RecordId, (_, y): Point) {
        let at = (self.projection.x_of(id), y);
        self.painter.owner = Some(ShapeOwner::Event(id));
        self.painter.draw_anchor(at);
        self.painter.owner = None;
        self.painter
            .add_hitbox(id, at, self.drawing.kind_of(id).ticks());
    }

    /// Returns the centre of a number. A caption refers to it, so if there is no room beside its
    /// event, it takes the nearest free place.
    fn place_number(&mut self, at: Point) -> Option<Point> {
        let side = 2.0 * NUMBER_RADIUS;
        let offset = self.painter.band_half() + NUMBER_RADIUS + 3.0;
        let beside = self.number_places_beside(at, offset);
        let grid = (-30..=30).map(|i| 4.0 * i as f32);
        let place_at = |dx: f32, dy: f32| {
            let rect = Rect::around((at.0 + dx, at.1 + dy), side, side);
            (rect, 0.1 * dx.hypot(dy))
        };
        let further = grid
            .clone()
            .flat_map(|dx| grid.clone().map(move |dy| place_at(dx, dy)));
        let placer = &mut self.painter.placer;
        let place = placer
            .place_off_arrows(beside.into_iter(), FORBIDDEN)
            .or_else(|| placer.place_anyhow(&Vec::from_iter(further), FORBIDDEN))?;
        let centre = centre(place);

        // Join the number to its event with a line if it could be mistaken for another's.
        let is_far = (centre.0 - at.0).abs() > LEADER_PX || (centre.1 - at.1).abs() > offset + 1.0;
        let is_nearer_to_other_mark = self.spots.iter().any(|spot| {
            spot.at != at
                && spot.at.1 == at.1
                && (spot.at.0 - centre.0).abs() < (at.0 - centre.0).abs()
        });
        if is_far || is_nearer_to_other_mark {
            let chip = self
                .spots
                .iter()
                .find(|spot| spot.at == at && spot.chip.is_some());
            let end = match chip.map(|spot| self.painter.spot_rect(spot)) {
                Some(chip) => (
                    centre.0.clamp(chip.x, chip.right()),
                    centre.1.clamp(chip.y, chip.bottom()),
                ),
                None => point_before_end(centre, at, self.painter.mark_radius() + 2.0),
            };
            self.painter
                .line([centre, end], 1.0, None, ColourRole::Text, 0.8);
        }
        Some(centre)
    }

    /// The places for a number in two rows on each side of its event's lane, with their penalties.
    /// The inner rows are `offset` pixels from the event.
    fn number_places_beside(&self, at: Point, offset: f32) -> Vec<(Rect, f32)> {
        // Prefer the side above the lane, except on the lowest of several lanes.
        let is_lowest = matches!(self.painter.lane_ys[..], [_, .., last] if at.1 >= last - 1.0);
        let outwards = if is_lowest { 1.0 } else { -1.0 };
        let rows = [
            (outwards, 0.0),
            (-outwards, 0.05),
            (1.9 * outwards, 1.6),
            (-1.9 * outwards, 1.65),
        ];

        let side = 2.0 * NUMBER_RADIUS;
        let mut places = Vec::new();
        for shift in SHIFTS {
            for (row, row_penalty) in rows {
                let rect = Rect::around((at.0 + shift, at.1 + row * offset), side, side);
                // The room beside arrows belongs to their labels.
                let nearby = self.painter.placer.crossings(&rect.padded(12.0, 4.0), None);
                let penalty = row_penalty + shift.abs() * 0.02 + 0.12 * nearby.min(3.0);
                places.push((rect, penalty));
            }
        }
        places
    }

    /// Draws the number of the step at a position in the list. The step that the cursor has reached
    /// last stands out.
    pub(super) fn draw_number(&mut self, centre: Point, step: usize) {
        let reached = self
            .view
            .selection
            .excerpt
            .events
            .partition_point(|event| event.id < self.moment.position);
        let ink = if self.view.cursor.now_us.is_some() && step + 1 == reached {
            ColourRole::Accent
        } else {
            ColourRole::Text
        };
        if let Some(number) = self.view.selection.excerpt.events[step].number {
            self.painter.draw_number(centre, NUMBER_RADIUS, number, ink);
        }
    }

    /// Writes a mark's callout beside its step's number, if there is room.
    fn write_callout(&mut self, number: Point, mark: usize) -> bool {
        let Some(text) = &self.drawing.marks[mark].callout else {
            return false;
        };
        let style = Font::SMALL.bold().with_halo();
        let Size { w, h } = self.painter.text_size(text, style);
        let gap = NUMBER_RADIUS + 5.0;
        let y = number.1 - h / 2.0;
        let rise = NUMBER_RADIUS + h / 2.0 + 1.0;
        let corners = [
            (number.0 + gap, y, 0.0),
            (number.0 - gap - w, y, 0.1),
            (number.0 - w / 2.0, y - rise, 0.2),
            (number.0 - w / 2.0, y + rise, 0.2),
            (number.0 + NUMBER_RADIUS - w, y + rise, 0.3),
            (number.0 - NUMBER_RADIUS, y + rise, 0.3),
        ];
        let places = corners.map(|(x, y, penalty)| (Rect { x, y, w, h }, penalty));
        self.painter.write_cheapest(places, 1.2, text, style)
    }
}
