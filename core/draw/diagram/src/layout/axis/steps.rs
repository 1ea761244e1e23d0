//! The numbers of a scenario's steps. They stand at their events: in a margin, each would need a line
//! across the arrows.

use super::RunRow;
use super::guides::Guide;
use crate::layout::painter::{ArrowLine, Font, Sketch};
use crate::layout::placement::{Anchor, Chart, Form, Label, Need, Place, Placement, Subject};
use crate::scene::geometry::distance;
use crate::scene::marks::point_before_end;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, Shape, ShapeOwner};
use crate::select::steps::KeyEvent;
use lightcone_trace::RecordId;
use std::ops::Range;

pub(super) const NUMBER_RADIUS: f32 = 9.5;
/// The distance between the centres of two numbers at one event.
const NUMBER_PITCH: f32 = 2.0 * NUMBER_RADIUS + 2.0;
/// The ring around the cross of a loss that is a step.
const LOSS_RING_RADIUS: f32 = 7.5;
/// A number that is further than this from the edge of its band is joined to its mark by a line.
const LEADER_PX: f32 = 20.0;
/// The room between a number and what the lab says about its event, and the prices of writing that on its
/// left, and of leaving it out.
const CALLOUT_GAP: f32 = 5.0;
const CALLOUT_ON_LEFT: f32 = 14.0;
const CALLOUT_MISSING: f32 = 400.0;
const CALLOUT_FONT: Font = Font::SMALL.bold().with_halo();

/// Where a step's event is drawn.
#[derive(Clone, Copy, PartialEq)]
enum StepSpot {
    /// By its position among the drawing's marks.
    Mark(usize),
    /// The cross of a lost message.
    Loss(Point),
    /// One lane, or the corner of a partition.
    Unmarked(Point),
    /// A line across all lanes.
    Across(Point),
}

impl RunRow<'_> {
    /// The steps that the lanes show, each with its position in the list and its place.
    fn shown_steps(&self, lines: &[ArrowLine]) -> Vec<(usize, &KeyEvent, StepSpot)> {
        let mut in_columns = Vec::new();
        if self.has_columns() {
            in_columns.extend((0..self.spots.len()).filter_map(|mark| self.step_in_heading(mark)));
        }
        let has_names = self.drawing.steps_name_events();
        let is_shown = |&(step, event): &(usize, &KeyEvent)| {
            let is_violation = self.drawing.is_violation(event.id);
            let is_identified_otherwise = event.is_automatic()
                && (!event.step.figure || self.view.is_timeline() && !is_violation);
            let has_own_line = is_violation || !(has_names && self.is_named(event));
            has_own_line && !is_identified_otherwise && !in_columns.contains(&step)
        };
        let events = self.view.selection.excerpt.events.iter().enumerate();
        let spots = events.filter(is_shown);
        Vec::from_iter(
            spots.filter_map(|(step, event)| {
                Some((step, event, self.spot_of_step(event.id, lines)?))
            }),
        )
    }

    /// Whether a step's sentence has the name of its event, if the events have names.
    fn is_named(&self, event: &KeyEvent) -> bool {
        event.is_automatic() || self.view.footer
    }

    /// `None` if the step is not in this row.
    fn spot_of_step(&self, id: RecordId, lines: &[ArrowLine]) -> Option<StepSpot> {
        if !self.drawing.records.contains(&id) {
            return None;
        }
        if let Some(mark) = self.drawing.mark_of(id) {
            return self
                .is_in_row(self.spots[mark].x)
                .then_some(StepSpot::Mark(mark));
        }
        let x = self.projection.x_of(id);
        if !self.is_in_row(x) {
            return None;
        }
        if let Some(line) = lines.iter().find(|line| line.hitbox.end == Some(id)) {
            return Some(StepSpot::Loss(line.hitbox.to));
        }
        let on_lane = self
            .drawing
            .lane_of_step(id)
            .map(|lane| (x, self.lane_y(lane)));
        let first_lane = (
            x,
            self.painter.lane_ys.first().copied().unwrap_or(self.plot.y),
        );
        Some(match self.partition_corner(id).or(on_lane) {
            Some(at) => StepSpot::Unmarked(at),
            // A violation has a line of its own.
            None if self.drawing.is_violation(id) => StepSpot::Unmarked(first_lane),
            None => StepSpot::Across(first_lane),
        })
    }

    /// Adds the numbers. Returns the marks whose callouts stand beside them.
    pub(super) fn add_steps(&self, sketch: &mut Sketch, lines: &[ArrowLine]) -> Vec<usize> {
        let is_numbered = self.view.selection.excerpt.numbered && !self.view.is_timeline();
        let has_names = self.drawing.steps_name_events();
        let violations = self.drawing.violations();
        let mut numbers = Vec::new();
        for (step, event, spot) in self.shown_steps(lines) {
            // A violation's number goes to the event that completes it. One that is long past has only
            // prepared it.
            let violation = violations
                .iter()
                .find(|violation| violation.id == Some(event.id));
            let culprit = violation.and_then(|violation| violation.culprit);
            let culprit = culprit.filter(|&id| self.times.us(id) == self.times.us(event.id));
            let ring = culprit.and_then(|id| self.drawing.mark_of(id));
            let node = match (spot, ring) {
                (StepSpot::Mark(mark), _) | (_, Some(mark)) => mark,
                (StepSpot::Loss(at) | StepSpot::Unmarked(at), None) => {
                    sketch.node_at(at, Some(event.id))
                }
                (StepSpot::Across(at), None) => {
                    if !self.is_draft {
                        sketch.add_line([at, (at.0, self.plot.bottom())]);
                    }
                    sketch.node_at(at, Some(event.id))
                }
            };
            if is_numbered && !(has_names && self.is_named(event)) {
                numbers.push((step, node));
            }
        }

        let mut with_callouts = Vec::new();
        for at_one_event in numbers.chunk_by(|a, b| (a.0 + 1, a.1) == *b) {
            let (first, node) = at_one_event[0];
            let mark = self.drawing.marks.get(node);
            let callout = mark.and_then(|mark| mark.callout.as_deref());
            with_callouts.extend(callout.map(|_| node));
            // Clocks have the usual side.
            let side = self.side_of(sketch.chart.nodes[node].y);
            let has_clock = mark.is_some_and(|mark| mark.clock.is_some());
            sketch.chart.add_label(Label {
                subject: Subject::Number(first..first + at_one_event.len()),
                anchor: Anchor::Event {
                    node,
                    side: if has_clock { -side } else { side },
                },
                need: Need::Essential,
                font: CALLOUT_FONT,
                forms: forms_of_numbers(at_one_event.len(), callout),
            });
        }
        with_callouts
    }

    /// Makes sure that each step is visible. One without a mark gets a ring if it is a loss, an anchor if it
    /// concerns one place, and otherwise a line across the lanes.
    pub(super) fn mark_steps(&mut self, lines: &[ArrowLine]) {
        let steps = self.shown_steps(lines).into_iter();
        for (id, spot) in Vec::from_iter(steps.map(|(_, event, spot)| (event.id, spot))) {
            match spot {
                StepSpot::Mark(_) => {}
                StepSpot::Loss(at) => {
                    let ring = Shape::Ring {
                        at,
                        r: LOSS_RING_RADIUS,
                        width: 0.8,
                        filled: false,
                    };
                    self.painter.owner = Some(ShapeOwner::Event(id));
                    self.painter.add(ring, ColourRole::Muted, 1.0);
                    self.painter.owner = None;
                    self.painter
                        .add_hitbox(id, (self.projection.x_of(id), at.1), true);
                }
                StepSpot::Unmarked(at) => self.locate_unmarked(id, at),
                StepSpot::Across(at) => {
                    self.locate_unmarked(id, at);
                    let ys = self.plot.y + 2.0..self.plot.bottom() - 6.0;
                    self.guides.push(Guide::step(at.0, ys));
                }
            }
        }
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

    /// Draws the numbers at one event, with the callout beside them.
    pub(super) fn draw_numbers(
        &mut self,
        chart: &Chart,
        placement: &Placement,
        label: &Label,
        place: &Place,
        steps: Range<usize>,
    ) {
        let Anchor::Event { node, .. } = label.anchor else {
            return;
        };
        let middle = chart.pivot_of(label, place);
        let to_right = |px: f32| {
            let (dx, dy) = chart.turned((px, 0.0));
            (middle.0 + dx, middle.1 + dy)
        };
        self.join_to_mark(
            middle,
            placement.point_of(chart, node),
            chart.nodes[node].half,
        );

        let half_row = NUMBER_PITCH * (steps.len() - 1) as f32 / 2.0;
        for (position, step) in steps.enumerate() {
            self.draw_number(to_right(NUMBER_PITCH * position as f32 - half_row), step);
        }
        let form = &label.forms[place.form];
        if let [callout] = &form.lines[..] {
            let reach = half_row + NUMBER_RADIUS + CALLOUT_GAP + CALLOUT_FONT.width(callout) / 2.0;
            let at = to_right(reach.copysign(-form.pivot));
            self.painter
                .write(Rect::around(at, 0.0, 0.0), callout.clone(), CALLOUT_FONT);
        }
    }

    /// Joins a number to its event with a line if it could be mistaken for another's.
    fn join_to_mark(&mut self, number: Point, at: Point, (half_width, half_height): Point) {
        let reach = half_height.max(self.painter.band_half()) + LEADER_PX;
        let is_far = (number.0 - at.0).abs() > LEADER_PX || (number.1 - at.1).abs() > reach;
        let is_nearer =
            |other: Point| other != at && distance(other, number) < distance(at, number);
        if is_far || self.spots.iter().any(|spot| is_nearer(spot.at)) {
            let end = point_before_end(number, at, half_width.min(half_height) + 1.0);
            self.painter
                .line([number, end], 1.0, None, ColourRole::Text, 0.8);
        }
    }

    /// Draws the number of the step at a position in the list. The step that the cursor has reached
    /// last stands out.
    pub(super) fn draw_number(&mut self, centre: Point, step: usize) {
        let events = &self.view.selection.excerpt.events;
        let reached = events.partition_point(|event| event.id < self.moment.position);
        let ink = if self.view.cursor.now_us.is_some() && step + 1 == reached {
            ColourRole::Accent
        } else {
            ColourRole::Text
        };
        if let Some(number) = events[step].number {
            self.painter.draw_number(centre, NUMBER_RADIUS, number, ink);
        }
    }
}

/// Some numbers in a row: with a callout on their right or their left, and alone.
fn forms_of_numbers(count: usize, callout: Option<&str>) -> Vec<Form> {
    let width = NUMBER_PITCH * (count - 1) as f32 + 2.0 * NUMBER_RADIUS;
    let form = |price: f32, side: f32, text: Option<&str>| {
        let text_px = text.map_or(0.0, |text| CALLOUT_GAP + CALLOUT_FONT.width(text));
        Form {
            price,
            lines: Vec::from_iter(text.map(String::from)),
            size: (width + text_px, 2.0 * NUMBER_RADIUS),
            pivot: -side * text_px / 2.0,
        }
    };
    match callout {
        None => vec![form(0.0, 0.0, None)],
        Some(_) => vec![
            form(0.0, 1.0, callout),
            form(CALLOUT_ON_LEFT, -1.0, callout),
            form(CALLOUT_MISSING, 0.0, None),
        ],
    }
}
