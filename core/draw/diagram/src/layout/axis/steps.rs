//! The numbers of a scenario's steps, and the lines at which rules are violated.

use super::RunRow;
use crate::layout::defects::footprint_of;
use crate::layout::painter::NO_ROUND;
use crate::layout::painter::{FORBIDDEN, Font, Size};
use crate::scene::geometry::centre;
use crate::scene::marks::point_before_end;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, SceneItem, Shape, ShapeOwner};
use crate::select::steps::KeyEvent;
use lightcone_base::sort::sort_by;
use lightcone_trace::{RecordId, RecordKind};
use std::ops::Range;

/// That of a line across all lanes.
const STEP_LINE_DASH: (f32, f32) = (6.0, 3.0);

pub(super) const NUMBER_RADIUS: f32 = 9.5;
/// The distances by which a number may move along its lane.
const SHIFTS: [f32; 11] = [
    0.0, 12.0, -12.0, 22.0, -22.0, 34.0, -34.0, 48.0, -48.0, 66.0, -66.0,
];
/// A number that has moved further than this is joined to its mark by a line.
const LEADER_PX: f32 = 20.0;
/// The penalty for a label that seems to belong to another violation. It is worse than crossing
/// two arrows.
const CONFUSION_COST: f32 = 2.5;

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

fn is_violation_line(item: &SceneItem) -> bool {
    item.ink == ColourRole::Bad
        && matches!(
            item.shape,
            Shape::Line {
                dash: Some(STEP_LINE_DASH),
                ..
            }
        )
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

    /// Draws the steps and violations. Returns the marks whose callouts it has written.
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

        self.draw_violations();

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

    /// The longest label that fits. A narrow figure has no room for the rule's name.
    fn violation_label(&self, name: &str, verdict: &str) -> String {
        let fits = |text: &String| {
            self.plot.x + self.painter.text_size(text, Font::ERROR).w
                <= self.painter.placer.bounds.right()
        };
        let words = &self.drawing.words;
        [
            format!("rule “{name}” {verdict}"),
            format!("“{name}” {verdict}"),
        ]
        .into_iter()
        .map(|text| words.label(&text))
        .find(fits)
        .unwrap_or_else(|| words.label(&format!("rule {verdict}")))
    }

    fn draw_violations(&mut self) {
        let mut violations = self.drawing.violations();
        violations.retain(|violation| self.drawing.records.contains(&violation.id));
        let mut labels = Vec::new();
        for (n, violation) in violations.iter().enumerate() {
            let x = if self.view.selection.excerpt.has(violation.id) {
                self.projection.x_of(violation.id)
            } else if n == 0
                && let Some((x, _)) = self.mark_step(violation.id)
            {
                x
            } else {
                // Further violations are mostly consequences of the first, so they get no label.
                continue;
            };
            let culprit_y = self.culprit_at(violation.id, x).map(|(_, y)| y);
            labels.push((
                x,
                culprit_y,
                self.violation_label(&violation.rule, "violated"),
            ));
        }
        if self.is_last_row
            && let Some(rule) = self.drawing.eventual_violation()
        {
            let text = self.violation_label(&rule, "violated in the end");
            labels.push((self.plot.right(), None, text));
        }

        labels.retain(|(x, ..)| self.is_in_row(*x));
        let lines = Vec::from_iter(labels.iter().map(|(x, ..)| *x));
        let mut previous = None;
        for (x, culprit_y, text) in labels {
            let place = self.write_violation(x, text, &lines, previous);
            if let Some((label, y)) = place.zip(culprit_y) {
                self.shorten_violation_line(x, label.y.min(y)..label.bottom().max(y));
            }
            previous = place.or(previous);
        }
    }

    /// Where the event is drawn that completes a violation, if it lies on the violation's line.
    fn culprit_at(&self, violation: RecordId, x: f32) -> Option<Point> {
        let earlier_lit = self
            .view
            .selection
            .lit
            .iter()
            .filter(|&&lit| lit < violation);
        let spot = self.spot_of(*earlier_lit.max()?)?;
        ((spot.x - x).abs() < 1.0).then_some(spot.at)
    }

    /// Beyond its label and its event, the line would only cross other lanes.
    fn shorten_violation_line(&mut self, x: f32, span: Range<f32>) {
        let items = self.painter.scene.items.iter_mut();
        for item in items.filter(|item| is_violation_line(item)) {
            if let Shape::Line { from, to, .. } = &mut item.shape
                && from.0 == x
            {
                (from.1, to.1) = (span.start, span.end);
            }
        }
    }

    /// Interrupts the lines of violations where they would strike through a text. Call this last.
    pub(super) fn interrupt_violation_lines(&mut self) {
        let items = &mut self.painter.scene.items;
        if !items.iter().any(is_violation_line) {
            return;
        }
        let texts = items
            .iter()
            .filter(|item| matches!(item.shape, Shape::Text { .. }));
        let mut boxes =
            Vec::from_iter(texts.map(|item| footprint_of(&item.shape).bounds().padded(3.0, 3.0)));
        sort_by(&mut boxes, |a, b| a.y.total_cmp(&b.y));

        for item in std::mem::take(items) {
            let (x, mut top, bottom, width) = match item.shape {
                Shape::Line {
                    from, to, width, ..
                } if is_violation_line(&item) && from.0 == to.0 => (from.0, from.1, to.1, width),
                _ => {
                    items.push(item);
                    continue;
                }
            };
            let struck = boxes
                .iter()
                .filter(|text| (text.x..text.right()).contains(&x));
            let gaps = struck.map(|text| (text.y.min(bottom), text.bottom()));
            for (end, next) in gaps.chain([(bottom, bottom)]) {
                if end > top {
                    let shape = Shape::Line {
                        from: (x, top),
                        to: (x, end),
                        width,
                        dash: Some(STEP_LINE_DASH),
                    };
                    items.push(SceneItem {
                        shape,
                        ..item.clone()
                    });
                }
                top = top.max(next);
            }
        }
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
        let kind = self.drawing.kind_of(id);
        if !self.is_in_row(x) {
            return None;
        }

        let cross = self
            .painter
            .scene
            .arrows
            .iter()
            .find(|arrow| arrow.end == Some(id))
            .map(|arrow| arrow.to);
        let top = self.plot.y + 2.0;
        let bottom = self.plot.bottom() - 6.0;
        let own_lane = self.drawing.lane_of_step(id);
        let local = self
            .partition_corner(id)
            .or(own_lane.map(|lane| (x, self.lane_y(lane))));
        let at = cross
            .or(local)
            .unwrap_or((x, self.painter.lane_ys.first().copied().unwrap_or(top)));

        self.painter.owner = Some(ShapeOwner::Event(id));
        match cross {
            Some(at) => self.painter.add(
                Shape::Ring {
                    at,
                    r: 7.5,
                    width: 0.8,
                    filled: false,
                },
                ColourRole::Muted,
                1.0,
            ),
            None if local.is_some() => self.painter.draw_anchor(at),
            None => {
                let ink = if kind == RecordKind::Violation {
                    ColourRole::Bad
                } else {
                    ColourRole::Muted
                };
                self.painter
                    .line([(x, top), (x, bottom)], 1.2, Some(STEP_LINE_DASH), ink, 1.0);
                // Move the new line behind all arrows, marks and text.
                self.painter.scene.items[self.backdrop_len..].rotate_right(1);
            }
        }
        self.painter.owner = None;
        self.painter
            .add_hitbox(id, (x, at.1), cross.is_some() || kind.ticks());

        // A violation's number goes to the event that completes it.
        if kind == RecordKind::Violation {
            return self.culprit_at(id, x).or(Some(at));
        }
        Some(at)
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

    /// Labels the violation whose line is at `x`, and returns the label's place. `lines` has the x
    /// of every labelled violation, and `previous` is the place of the last label. A violation
    /// concerns all lanes, so its text may go anywhere across them.
    fn write_violation(
        &mut self,
        x: f32,
        text: String,
        lines: &[f32],
        previous: Option<Rect>,
    ) -> Option<Rect> {
        let style = Font::ERROR.with_halo();
        let Size { w, h } = self.painter.text_size(&text, style);
        let plot = self.plot;
        let xs = [
            (x - 5.0 - w, 0.0),
            (x + 5.0, 0.0),
            (x - 16.0 - w, 0.1),
            (x + 16.0, 0.1),
            (x - 60.0 - w, 0.9),
            (x - 140.0 - w, 1.5),
        ];

        // A label is confusing if another violation's line lies between it and its own, or if it
        // stands to the left of the previous label.
        let xs = xs.map(|(left, cost)| {
            let left = left.min(plot.right() - w).max(plot.x);
            let reach = left.min(x)..(left + w).max(x);
            let passes_line = lines.iter().any(|line| *line != x && reach.contains(line));
            let is_swapped =
                previous.is_some_and(|label| left < label.x && left + w < label.right() - 1.0);
            let confusion = f32::from(passes_line) + 2.0 * f32::from(is_swapped);
            (left, cost + CONFUSION_COST * confusion)
        });

        // Try every height, with a slight preference for the top.
        let rows = (0..(plot.h / 4.0) as u32).map(|row| 4.0 * row as f32);
        let places = rows.flat_map(|dy| {
            let y = plot.y + dy;
            xs.map(|(x, cost)| (Rect { x, y, w, h }, cost + dy * 0.000_5))
        });
        let place = self
            .painter
            .placer
            .place_anyhow(&Vec::from_iter(places), CONFUSION_COST)?;
        self.painter.write(place, text, style);
        Some(place)
    }
}
