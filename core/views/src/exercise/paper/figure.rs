//! The picture of an exercise: lanes, events and messages, without the answers.

use super::Pen;
use super::place::Ground;
use crate::diagram::font::text_width;
use crate::diagram::marks::{head, short_of};
use crate::diagram::scene::{Anchor, Point, Rect, Shape};
use crate::diagram::theme::{Ink, TONES};
use crate::exercise::{Event, Exercise, Message};
use lightcone_tables::ExerciseKind;
use std::collections::{BTreeMap, BTreeSet};

/// Radius of an event, and font sizes.
const MARK: f32 = 4.2;
const LETTERS: f32 = 10.5;
const NAME: f32 = 13.0;
/// Dash pattern of messages other than multicasts.
const DASH: (f32, f32) = (4.0, 3.0);
/// Half the size of a circled number's bounding box.
const NUMBER: f32 = 9.5;
/// An unfinished arrow slopes as if it took `OPEN_STEPS` steps, and covers `OPEN_PART` of the lane spacing.
const OPEN_STEPS: f32 = 2.2;
const OPEN_PART: f32 = 0.42;
/// Minimum distance between an event and unrelated arrows.
const CLEAR: f32 = 10.0;
/// Shifts to try, in steps. All are below half a step, so events keep their order.
const MOVES: [f32; 7] = [0.0, 0.12, -0.12, 0.24, -0.24, 0.36, -0.36];
/// Number of passes in `clear`.
const ROUNDS: usize = 4;

/// Letters that abbreviate message labels, which would not fit beside the arrows.
pub(super) fn legend(exercise: &Exercise) -> Vec<(char, String)> {
    let mut all: Vec<(char, String)> = Vec::new();
    if exercise.kind != ExerciseKind::States {
        return all;
    }
    let arrived = exercise.messages.iter().filter(|message| !message.received.is_empty());
    for says in arrived.filter_map(|message| message.says.as_ref()) {
        if all.iter().all(|(_, known)| known != says) {
            let letter = ('a'..='z').nth(all.len()).unwrap_or('*');
            all.push((letter, says.clone()));
        }
    }
    all
}

/// Whether this is a hold-back exercise and the message is not a multicast.
fn is_aside(exercise: &Exercise, message: &Message) -> bool {
    exercise.kind == ExerciseKind::HoldBack && message.says.is_none()
}

struct Figure<'a> {
    exercise: &'a Exercise,
    pen: &'a mut Pen,
    ground: Ground,
    places: BTreeMap<&'a str, Point>,
    lanes: BTreeMap<&'a str, f32>,
    /// Distance between events; `gap` is the distance between lanes.
    step: f32,
    gap: f32,
}

/// Distance from a point to a line segment.
fn distance(p: Point, a: Point, b: Point) -> f32 {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    let part = (((p.0 - a.0) * dx + (p.1 - a.1) * dy) / (dx * dx + dy * dy).max(1.0)).clamp(0.0, 1.0);
    (p.0 - a.0 - part * dx).hypot(p.1 - a.1 - part * dy)
}

/// Shifts events along their lanes so that no unrelated arrow runs through them.
fn clear(exercise: &Exercise, places: &mut BTreeMap<&str, Point>, step: f32) {
    let names: Vec<&str> = places.keys().copied().collect();
    let number = |name: &str| names.iter().position(|known| *known == name);
    let lines: Vec<(usize, usize)> = exercise
        .messages
        .iter()
        .flat_map(|message| message.received.iter().map(|receive| (number(&message.sent), number(receive))))
        .filter_map(|(from, to)| Some((from?, to?)))
        .collect();
    let home: Vec<Point> = places.values().copied().collect();
    let mut points = home.clone();
    let met = |points: &[Point]| -> usize {
        let meets = |&(a, b): &(usize, usize)| {
            let others = points.iter().enumerate().filter(|(i, _)| *i != a && *i != b);
            others.filter(|(_, p)| distance(**p, points[a], points[b]) < CLEAR).count()
        };
        lines.iter().map(meets).sum()
    };
    for _ in 0..ROUNDS {
        for i in 0..points.len() {
            if met(&points) == 0 {
                break;
            }
            let moved = |by: &f32| (home[i].0 + by * step, home[i].1);
            let cost = |(n, by): &(usize, &f32)| {
                let mut tried = points.clone();
                tried[i] = moved(by);
                (met(&tried), *n)
            };
            if let Some((_, by)) = MOVES.iter().enumerate().min_by_key(cost) {
                points[i] = moved(by);
            }
        }
    }
    places.values_mut().zip(points).for_each(|(place, point)| *place = point);
}

pub(super) fn draw(exercise: &Exercise, pen: &mut Pen, ground: &Rect, legend: &[(char, String)]) {
    let widest = exercise.lanes.iter().map(|lane| text_width(&lane.process, NAME, true)).fold(0.0, f32::max);
    let left = ground.x + widest + 14.0;
    let all = || exercise.lanes.iter().flat_map(|lane| &lane.events);
    let count = all().map(|event| event.place).max().unwrap_or(1);
    let step = (ground.x + ground.w - left - 12.0) / (count as f32 + 0.8);
    let gap = ground.h / exercise.lanes.len().max(1) as f32;
    let (mut places, mut lanes) = (BTreeMap::new(), BTreeMap::new());
    for (i, lane) in exercise.lanes.iter().enumerate() {
        let y = ground.y + gap * (i as f32 + 0.5);
        lanes.insert(lane.process.as_str(), y);
        places.extend(lane.events.iter().map(|e| (e.id.as_str(), (left + step * (e.place as f32 - 0.3), y))));
    }
    clear(exercise, &mut places, step);
    let free = Ground::new(ground.x, ground.x + ground.w);
    let mut figure = Figure { exercise, pen, ground: free, places, lanes, step, gap };
    figure.draw_lanes(ground.x, left, ground.x + ground.w);
    let ends: Vec<(usize, Point, Point)> = figure.draw_arrows();
    figure.draw_marks();
    figure.draw_numbers();
    figure.name_events();
    figure.name_messages(&ends, legend);
}

impl Figure<'_> {
    fn draw_lanes(&mut self, x: f32, left: f32, right: f32) {
        for lane in &self.exercise.lanes {
            let y = self.lanes[lane.process.as_str()];
            self.pen.text((x, y + NAME * 0.35), NAME, true, Anchor::Start, lane.process.clone());
            self.pen.line((left - 4.0, y), (right, y), 1.2, Ink::Lane);
            self.ground.take_line((left, y), (right, y));
            self.ground.take(Rect { x, y: y - NAME / 2.0, w: left - 6.0 - x, h: NAME });
        }
    }

    /// Draws the messages. Returns each arrow's message index, start and end.
    fn draw_arrows(&mut self) -> Vec<(usize, Point, Point)> {
        let (exercise, mut drawn, mut open) = (self.exercise, Vec::new(), BTreeSet::new());
        for (i, message) in exercise.messages.iter().enumerate() {
            let Some(&from) = self.places.get(message.sent.as_str()) else { continue };
            for receive in &message.received {
                let Some(&to) = self.places.get(receive.as_str()) else { continue };
                self.draw_arrow(message, from, to);
                drawn.push((i, from, to));
            }
            // Draw only one unfinished arrow per side, since they would look alike.
            let side = self.lanes.get(message.to.as_str()).map(|lane| (*lane < from.1, message.lost));
            let is_shown = message.received.is_empty() && open.insert((message.sent.as_str(), side));
            if let (true, Some(&lane)) = (is_shown, self.lanes.get(message.to.as_str())) {
                // Stop before the next lane, or the arrow would seem to end at an event there.
                let across = lane - from.1;
                let part = OPEN_PART * self.gap / across.abs().max(self.gap);
                let to = (from.0 + self.step * OPEN_STEPS * part, from.1 + across * part);
                self.draw_open(message, from, to);
                drawn.push((i, from, to));
            }
        }
        drawn
    }

    fn draw_arrow(&mut self, message: &Message, from: Point, to: Point) {
        let dash = is_aside(self.exercise, message).then_some(DASH);
        if from.1 == to.1 {
            // A message to the sender itself is an arc above the lane.
            let high = |part: f32| from.1 - 22.0 * 4.0 * part * (1.0 - part);
            let points = (0..=8).map(|i| i as f32 / 8.0).map(|part| (from.0 + (to.0 - from.0) * part, high(part)));
            let points: Vec<Point> = points.collect();
            self.pen.put(head(points[7], short_of(points[7], to, MARK), 7.0), Ink::Text);
            self.pen.put(Shape::Path { points, width: 1.1 }, Ink::Text);
            return;
        }
        let tip = short_of(from, to, MARK + 0.5);
        self.pen.put(Shape::Line { from, to: short_of(from, tip, 5.0), width: 1.1, dash }, Ink::Text);
        self.pen.put(head(from, tip, 8.0), Ink::Text);
        self.ground.take_line(from, to);
    }

    /// A message that does not arrive in the picture.
    fn draw_open(&mut self, message: &Message, from: Point, to: Point) {
        let dash = is_aside(self.exercise, message).then_some(DASH);
        self.pen.put(Shape::Line { from, to, width: 1.1, dash }, Ink::Text);
        self.ground.take_line(from, to);
        let ((x, y), d) = (to, 3.6);
        if message.lost {
            self.pen.line((x - d, y - d), (x + d, y + d), 1.6, Ink::Text);
            self.pen.line((x - d, y + d), (x + d, y - d), 1.6, Ink::Text);
            self.ground.take(Rect { x: x - d, y: y - d, w: 2.0 * d, h: 2.0 * d });
        } else {
            let on = |part: f32| (x + (x - from.0) * part, y + (y - from.1) * part);
            self.pen.line(on(0.1), on(0.2), 1.1, Ink::Text);
            self.pen.line(on(0.32), on(0.42), 1.1, Ink::Text);
        }
    }

    fn draw_marks(&mut self) {
        for (i, lane) in self.exercise.lanes.iter().enumerate() {
            for event in &lane.events {
                let at = self.places[event.id.as_str()];
                self.pen.put(Shape::Disc { at, r: MARK }, Ink::Process((i % usize::from(TONES)) as u8));
                self.ground.take(Rect { x: at.0 - MARK, y: at.1 - MARK, w: 2.0 * MARK, h: 2.0 * MARK });
            }
        }
    }

    /// Marks each event that has its own question with that question's number.
    fn draw_numbers(&mut self) {
        for (i, question) in self.exercise.questions.iter().enumerate() {
            let ([event], Some(number)) = (question.about.as_slice(), i.checked_add(1)) else { continue };
            let Some(&(x, y)) = self.places.get(event.as_str()) else { continue };
            let around = [(0.0, -1.0), (0.0, 1.0), (0.75, -0.9), (-0.75, -0.9), (0.75, 0.9), (-0.75, 0.9)];
            let rects = [15.0, 21.0].into_iter().flat_map(|far| around.map(|(dx, dy)| (x + far * dx, y + far * dy)));
            let rects = rects.map(|(x, y)| Rect { x: x - NUMBER, y: y - NUMBER, w: 2.0 * NUMBER, h: 2.0 * NUMBER });
            if let Some(rect) = self.ground.best(rects) {
                self.pen.number((rect.x + NUMBER, rect.y + NUMBER), number);
            }
        }
    }

    /// An event's label: its extra detail, or its id if questions refer to ids.
    fn name_of(&self, event: &Event) -> Option<String> {
        let by_name = |exercise: &Exercise| exercise.questions.iter().any(|question| question.about.len() > 1);
        event.says.clone().or_else(|| by_name(self.exercise).then(|| event.id.clone()))
    }

    fn name_events(&mut self) {
        let exercise = self.exercise;
        for event in exercise.lanes.iter().flat_map(|lane| &lane.events) {
            let Some(text) = self.name_of(event) else { continue };
            let (x, y) = self.places[event.id.as_str()];
            let (w, h) = (text_width(&text, LETTERS, false) + 4.0, LETTERS);
            let sides = [(0.5, 1.0), (0.5, -1.0), (0.0, 1.0), (1.0, 1.0), (0.0, -1.0), (1.0, -1.0)];
            let rects = [MARK + 3.0, MARK + 12.0].into_iter().flat_map(|far| {
                sides.map(|(part, side)| {
                    let top = if side > 0.0 { y + far } else { y - far - h };
                    Rect { x: x - w * part, y: top, w, h }
                })
            });
            let place = self.ground.best(rects);
            self.write(place, text);
        }
    }

    fn name_messages(&mut self, ends: &[(usize, Point, Point)], legend: &[(char, String)]) {
        let exercise = self.exercise;
        for &(i, from, to) in ends {
            let message = &exercise.messages[i];
            let text = match (self.exercise.kind, &message.says) {
                // A message that does not arrive affects neither cuts nor terms.
                (ExerciseKind::Cut | ExerciseKind::States, _) if message.received.is_empty() => continue,
                (ExerciseKind::Cut, _) => message.id.clone(),
                (ExerciseKind::HoldBack, Some(letter)) => letter.clone(),
                (ExerciseKind::States, Some(says)) => legend
                    .iter()
                    .find(|(_, known)| known == says)
                    .map(|(letter, _)| letter.to_string())
                    .unwrap_or_default(),
                _ => continue,
            };
            let (w, h) = (text_width(&text, LETTERS, true), LETTERS);
            let (dx, dy) = (to.0 - from.0, to.1 - from.1);
            let length = (dx * dx + dy * dy).sqrt().max(1.0);
            let (nx, ny) = (dy / length, -dx / length);
            let off = (w * nx.abs() + h * ny.abs()) / 2.0 + 2.0;
            // From the middle outwards.
            let parts = (0..17).map(|i| 0.5 + 0.048 * ((i + 1) / 2) as f32 * if i % 2 == 0 { 1.0 } else { -1.0 });
            let rects = parts.flat_map(|part| {
                [1.0, -1.0].map(|side| {
                    let (x, y) = (from.0 + dx * part + nx * off * side, from.1 + dy * part + ny * off * side);
                    Rect { x: x - w / 2.0, y: y - h / 2.0, w, h }
                })
            });
            let place = self.ground.best(rects);
            self.write(place, text);
        }
    }

    fn write(&mut self, place: Option<Rect>, text: String) {
        let Some(rect) = place else { return };
        let at = (rect.x + rect.w / 2.0, rect.y + rect.h * 0.86);
        let (size, anchor) = (LETTERS, Anchor::Middle);
        self.pen.put(Shape::Text { at, size, bold: false, anchor, text, halo: true, along: None }, Ink::Text);
    }
}
