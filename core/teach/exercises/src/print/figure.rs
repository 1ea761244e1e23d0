//! The picture of an exercise: lanes, events and messages, without the answers.

use super::route;
use crate::document::label_placer::{Obstacles, centred_rect, distance_to_path, point_distance};
use crate::document::{LINE_HEIGHT, SMALL_SIZE, ShapeList, TEXT_WIDTH, wrap_lines};
use crate::questions::join_with_and;
use crate::{Event, Exercise, Lane, Message};
use lightcone_base::random::Rng;
use lightcone_diagram::font::text_width;
use lightcone_diagram::marks::{arrowhead, point_before_end};
use lightcone_diagram::scene::{Point, Rect, Scene, Shape, TextAnchor};
use lightcone_diagram::theme::{ColourRole, PROCESS_COLOURS};
use lightcone_spec::ExerciseKind;

/// Radius of an event, and the font size of a lane's name.
const MARK_RADIUS: f32 = 4.2;
const NAME_FONT_SIZE: f32 = 13.0;
/// Margin at the sides.
const SIDE_MARGIN: f32 = 6.0;
/// Distance between lanes: the minimum, and what each event adds, since long arrows need height to
/// stay apart.
const LANE_SPACING_MIN: f32 = 44.0;
const LANE_SPACING_PER_EVENT: f32 = 4.4;
/// The most that the lanes may span if the questions are to fit on the page.
const HEIGHT_MAX: f32 = 430.0;
/// Stroke width of an arrow, and the length of a dash with its gap.
const STROKE_WIDTH: f32 = 1.1;
const DASH_PERIOD: f32 = 7.0;
/// Size of a circled number's bounding box.
const NUMBER_SIZE: f32 = 19.0;
/// Every other arrow is at least this much further from a label than its own.
const LABEL_MARGIN: f32 = 5.0;
/// Layouts to try, each with slightly different positions of the events.
const LAYOUT_ATTEMPTS: u64 = 60;

/// Draws the picture and its legend.
pub(super) fn draw(exercise: &Exercise) -> Scene {
    let mut best = FigureLayout::new(exercise, 0);
    for attempt in 1..LAYOUT_ATTEMPTS {
        if best.penalty() == 0 {
            break;
        }
        best = std::cmp::min_by_key(
            best,
            FigureLayout::new(exercise, attempt),
            FigureLayout::penalty,
        );
    }
    let FigureLayout {
        mut shapes,
        mut height,
        ..
    } = best;
    for line in wrap_lines(&footnotes(exercise), SMALL_SIZE, TEXT_WIDTH) {
        height += SMALL_SIZE * LINE_HEIGHT;
        shapes.text(
            (SIDE_MARGIN, height),
            SMALL_SIZE,
            false,
            TextAnchor::Start,
            line,
        );
    }
    Scene {
        width: TEXT_WIDTH + 2.0 * SIDE_MARGIN,
        height: height + SIDE_MARGIN,
        items: shapes.items,
        ..Scene::default()
    }
}

/// Letters that abbreviate message labels, which would not fit beside the arrows.
fn legend(exercise: &Exercise) -> Vec<(char, &String)> {
    let mut all: Vec<&String> = Vec::new();
    let arrived = exercise
        .messages
        .iter()
        .filter(|message| !message.received.is_empty());
    for label in arrived.filter_map(|message| message.says.as_ref()) {
        if exercise.kind == ExerciseKind::States && !all.contains(&label) {
            all.push(label);
        }
    }
    ('a'..='z').zip(all).collect()
}

/// Explains letters, unfinished arrows and omitted lanes.
fn footnotes(exercise: &Exercise) -> String {
    let letters: Vec<String> = legend(exercise)
        .iter()
        .map(|(letter, label)| format!("{letter}: {label}"))
        .collect();
    let mut notes = letters.join(" · ") + "\n";
    let has_stub = |lost: bool| {
        exercise
            .messages
            .iter()
            .any(|m| m.received.is_empty() && m.lost == lost)
    };
    if has_stub(true) {
        notes += "An arrow that ends in a cross is a lost message. ";
    }
    if has_stub(false) {
        notes +=
            "An arrow that stops short is a message still in transit at the end of the figure. ";
    }
    let idle = exercise.lanes.iter().filter(|lane| lane.events.is_empty());
    match idle
        .map(|lane| lane.process.clone())
        .collect::<Vec<_>>()
        .as_slice()
    {
        [] => notes,
        [one] => format!("{notes}{one} has no events and is not drawn."),
        several => format!(
            "{notes}{} have no events and are not drawn.",
            join_with_and(several)
        ),
    }
}

struct RoutedArrow<'a> {
    message: &'a Message,
    path: Vec<Point>,
}

struct FigureLayout<'a> {
    exercise: &'a Exercise,
    shapes: ShapeList,
    obstacles: Obstacles,
    height: f32,
    /// The events, lane by lane, and where they are.
    events: Vec<&'a Event>,
    positions: Vec<Point>,
    /// Arrows that pass too close to an event.
    near_misses: usize,
}

impl<'a> FigureLayout<'a> {
    fn new(exercise: &'a Exercise, attempt: u64) -> FigureLayout<'a> {
        let lanes: Vec<&Lane> = exercise
            .lanes
            .iter()
            .filter(|lane| !lane.events.is_empty())
            .collect();
        let wanted = if exercise.messages.is_empty() {
            60.0
        } else {
            LANE_SPACING_MIN + LANE_SPACING_PER_EVENT * exercise.events().count() as f32
        };
        let lane_spacing = wanted
            .min(HEIGHT_MAX / (lanes.len() as f32 - 1.0))
            .max(LANE_SPACING_MIN);
        let padding = if exercise.messages.is_empty() {
            30.0
        } else {
            38.0
        };
        let height = lane_spacing * (lanes.len() as f32 - 1.0) + 2.0 * padding;
        let (mut shapes, mut obstacles) = (
            ShapeList::default(),
            Obstacles::new(Rect {
                x: SIDE_MARGIN,
                y: 0.0,
                w: TEXT_WIDTH,
                h: height,
            }),
        );
        let left = lanes
            .iter()
            .map(|lane| text_width(&lane.process, NAME_FONT_SIZE, true))
            .fold(0.0, f32::max)
            + SIDE_MARGIN
            + 10.0;
        let events: Vec<&Event> = exercise.events().collect();
        let step = (TEXT_WIDTH - left - 24.0) / events.len() as f32;
        let (mut places, mut rng) = (Vec::new(), Rng::new(attempt));
        for (i, lane) in lanes.iter().enumerate() {
            let y = padding + lane_spacing * i as f32;
            shapes.text(
                (SIDE_MARGIN, y + NAME_FONT_SIZE * 0.35),
                NAME_FONT_SIZE,
                true,
                TextAnchor::Start,
                &lane.process,
            );
            shapes.line(
                (left, y),
                (SIDE_MARGIN + TEXT_WIDTH, y),
                1.2,
                ColourRole::Lane,
            );
            obstacles.add_rect(Rect {
                x: SIDE_MARGIN,
                y: y - 1.0,
                w: TEXT_WIDTH,
                h: 2.0,
            });
            obstacles.add_rect(Rect {
                x: SIDE_MARGIN,
                y: y - NAME_FONT_SIZE / 2.0,
                w: left - SIDE_MARGIN,
                h: NAME_FONT_SIZE,
            });
            for event in &lane.events {
                let jitter = if attempt == 0 {
                    0.0
                } else {
                    rng.range(0, 30) as f32 / 100.0 - 0.15
                };
                places.push((left + step * (event.place as f32 - 0.4 + jitter), y));
            }
        }
        let mut figure = FigureLayout {
            exercise,
            shapes,
            obstacles,
            height,
            events,
            positions: places,
            near_misses: 0,
        };
        let arrows = figure.route_arrows(step);
        arrows.iter().for_each(|arrow| figure.draw_arrow(arrow));
        figure.draw_marks(&lanes);
        // Whichever labels come first get the better places, so try both orders.
        if attempt.is_multiple_of(2) {
            figure.label_events();
            figure.label_arrows(&arrows);
        } else {
            figure.label_arrows(&arrows);
            figure.label_events();
        }
        figure
    }

    fn penalty(&self) -> usize {
        8 * self.near_misses + self.obstacles.misplaced()
    }

    /// Settles the events' positions and finds a path for each arrow.
    fn route_arrows(&mut self, step: f32) -> Vec<RoutedArrow<'a>> {
        let exercise = self.exercise;
        let index = |id: &str| self.events.iter().position(|event| event.id == id);
        let receipts = exercise
            .messages
            .iter()
            .flat_map(|message| message.received.iter().map(move |id| (message, id)));
        let (messages, ends): (Vec<&Message>, Vec<(usize, usize)>) = receipts
            .filter_map(|(message, id)| Some((message, (index(&message.sent)?, index(id)?))))
            .unzip();
        route::shift_events(&mut self.positions, &ends, step);
        let paths = ends.iter().map(|&(from, to)| {
            route::path_between(self.positions[from], self.positions[to], &self.positions)
        });
        let mut arrows: Vec<RoutedArrow> = messages
            .into_iter()
            .zip(paths)
            .map(|(message, path)| RoutedArrow { message, path })
            .collect();
        let mut stubs = Vec::new();
        for message in exercise
            .messages
            .iter()
            .filter(|message| message.received.is_empty())
        {
            let Some(from) = index(&message.sent) else {
                continue;
            };
            let lane = |process: &str| {
                exercise
                    .lanes
                    .iter()
                    .take_while(|lane| lane.process != process)
                    .count()
            };
            let side = if lane(&message.to) < lane(&message.from) {
                -1.0
            } else {
                1.0
            };
            // Draw only one unfinished arrow per side, since they would look alike.
            if !stubs.contains(&(from, side, message.lost)) {
                stubs.push((from, side, message.lost));
                let others: Vec<&[Point]> =
                    arrows.iter().map(|arrow| arrow.path.as_slice()).collect();
                let path = route::stub_path(self.positions[from], side, &self.positions, &others);
                arrows.push(RoutedArrow { message, path });
            }
        }
        arrows
    }

    fn draw_arrow(&mut self, RoutedArrow { message, path }: &RoutedArrow) {
        self.near_misses +=
            usize::from(route::clearance(path, &self.positions) < route::CLEARANCE_MIN);
        path.windows(2)
            .for_each(|pair| self.obstacles.add_line(pair[0], pair[1]));
        let end = path[path.len() - 1];
        // The last piece is straight, so that the head lines up with it.
        let kept = path
            .iter()
            .rposition(|point| point_distance(*point, end) > MARK_RADIUS + 8.0)
            .unwrap_or(0);
        let tip = if message.received.is_empty() {
            end
        } else {
            point_before_end(path[kept], end, MARK_RADIUS + 0.5)
        };
        let points = [
            &path[..=kept],
            &[point_before_end(
                path[kept],
                tip,
                if message.lost { 0.0 } else { 2.0 },
            )],
        ]
        .concat();
        self.obstacles.add_rect(centred_rect(
            point_before_end(path[kept], tip, 3.0),
            7.0,
            7.0,
        ));
        if self.exercise.kind == ExerciseKind::HoldBack && message.says.is_none() {
            for pair in points.windows(2) {
                // A whole number of dashes, so that the pattern continues in the next segment.
                let period = point_distance(pair[0], pair[1])
                    / (point_distance(pair[0], pair[1]) / DASH_PERIOD)
                        .round()
                        .max(1.0);
                let dash = Some((0.57 * period, 0.43 * period));
                self.shapes.add(
                    Shape::Line {
                        from: pair[0],
                        to: pair[1],
                        width: STROKE_WIDTH,
                        dash,
                    },
                    ColourRole::Text,
                );
            }
        } else {
            self.shapes.add(
                Shape::Path {
                    points,
                    width: STROKE_WIDTH,
                },
                ColourRole::Text,
            );
        }
        if message.lost {
            let ((x, y), d) = (end, 3.6);
            self.shapes
                .line((x - d, y - d), (x + d, y + d), 1.6, ColourRole::Text);
            self.shapes
                .line((x - d, y + d), (x + d, y - d), 1.6, ColourRole::Text);
        } else {
            self.shapes.add(
                arrowhead(
                    path[kept],
                    tip,
                    if message.received.is_empty() {
                        5.5
                    } else {
                        8.0
                    },
                ),
                ColourRole::Text,
            );
        }
    }

    fn draw_marks(&mut self, lanes: &[&Lane]) {
        let tones = lanes
            .iter()
            .zip((0..PROCESS_COLOURS).cycle())
            .flat_map(|(lane, tone)| lane.events.iter().map(move |_| tone));
        for (&at, tone) in self.positions.iter().zip(tones) {
            self.shapes.add(
                Shape::Disc { at, r: MARK_RADIUS },
                ColourRole::Process(tone),
            );
            self.obstacles.add_mark(at, MARK_RADIUS);
        }
    }

    /// Gives each event its question's number, and its extra detail or, if questions refer to ids,
    /// its id.
    fn label_events(&mut self) {
        let questions = &self.exercise.questions;
        let by_id = questions.iter().any(|question| question.about.len() > 1);
        for (event, &at) in self.events.iter().zip(&self.positions) {
            if let Some(i) = questions
                .iter()
                .position(|question| question.about == [event.id.as_str()])
            {
                let rect = self
                    .obstacles
                    .place_beside_mark(at, NUMBER_SIZE, NUMBER_SIZE);
                self.shapes.circled_number(
                    (rect.x + NUMBER_SIZE / 2.0, rect.y + NUMBER_SIZE / 2.0),
                    i + 1,
                );
            }
        }
        for (event, &at) in self.events.iter().zip(&self.positions) {
            if let Some(text) = event.says.as_ref().or(by_id.then_some(&event.id)) {
                let rect = self.obstacles.place_beside_mark(
                    at,
                    text_width(text, SMALL_SIZE, false) + 3.0,
                    SMALL_SIZE,
                );
                self.shapes.label(rect, false, text.clone());
            }
        }
    }

    fn label_of(&self, message: &Message) -> Option<String> {
        match self.exercise.kind {
            ExerciseKind::HoldBack => message.says.clone(),
            // A message that does not arrive affects neither cuts nor terms.
            _ if message.received.is_empty() => None,
            ExerciseKind::Cut => Some(message.id.clone()),
            _ => {
                let entry = legend(self.exercise)
                    .into_iter()
                    .find(|(_, label)| Some(*label) == message.says.as_ref());
                entry.map(|(letter, _)| letter.to_string())
            }
        }
    }

    /// Labels every arrow that arrives. A multicast that arrives nowhere gets one label for all its
    /// short arrows.
    fn label_arrows(&mut self, arrows: &[RoutedArrow]) {
        // Short arrows come last and have the fewest places for a label.
        for (arrow_index, RoutedArrow { message, .. }) in arrows.iter().enumerate().rev() {
            let is_sibling =
                |i: usize| message.received.is_empty() && arrows[i].message.sent == message.sent;
            let group: Vec<usize> = (0..arrows.len())
                .filter(|&i| i == arrow_index || is_sibling(i))
                .collect();
            let Some(text) = self.label_of(message).filter(|_| group[0] == arrow_index) else {
                continue;
            };
            let width = text_width(&text, SMALL_SIZE, true) + 1.0;
            let places: Vec<(Rect, usize)> = group
                .iter()
                .flat_map(|&i| label_candidates(arrows, i, width))
                .collect();
            self.shapes
                .label(self.obstacles.place_cheapest(&places), true, text);
        }
    }
}

/// Places beside or on an arrow for a label of width `w`. They cost more the closer another arrow
/// is.
fn label_candidates(arrows: &[RoutedArrow], arrow_index: usize, w: f32) -> Vec<(Rect, usize)> {
    let path = &arrows[arrow_index].path;
    let mut candidates = Vec::new();
    for step in 1..=24_usize {
        let along = step as f32 / 24.0 * (path.len() - 1) as f32;
        let segment = (along as usize).min(path.len() - 2);
        let (a, b, fraction) = (path[segment], path[segment + 1], along - segment as f32);
        let (nx, ny) = (
            (b.1 - a.1) / point_distance(a, b),
            (a.0 - b.0) / point_distance(a, b),
        );
        let side_offset = (w * nx.abs() + SMALL_SIZE * ny.abs()) / 2.0 + 1.0;
        for off in [side_offset, -side_offset, 0.0] {
            let at = (
                a.0 + (b.0 - a.0) * fraction + nx * off,
                a.1 + (b.1 - a.1) * fraction + ny * off,
            );
            let others = arrows.iter().enumerate().filter(|(i, _)| *i != arrow_index);
            let lead = others
                .map(|(_, other)| distance_to_path(at, &other.path))
                .fold(99.0, f32::min)
                - off.abs();
            let ambiguity_cost = if lead < LABEL_MARGIN {
                3 * Obstacles::MISPLACED_COST
            } else {
                0
            } + (48.0 - 3.0 * lead) as usize;
            candidates.push((
                centred_rect(at, w, SMALL_SIZE),
                ambiguity_cost + step.abs_diff(12),
            ));
        }
    }
    candidates
}
