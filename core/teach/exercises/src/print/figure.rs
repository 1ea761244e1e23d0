//! The picture of an exercise: lanes, events and messages, without the answers.

use super::route::{self, distance_to_path};
use crate::document::{LINE_HEIGHT, SMALL, SMALL_SIZE, ShapeList, TEXT_WIDTH, wrap_lines};
use crate::questions::join_with_and;
use crate::{Event, Exercise, Lane, Message};
use lightcone_base::random::Rng;
use lightcone_diagram::layout::painter::{
    ArrowEnd, ArrowLine, FORBIDDEN, LabelPlacer, MARK_RADIUS, MarkSpot, NameColumn, Painter,
    stack_lanes,
};
use lightcone_diagram::scene::geometry::{centre, direction, distance, lerp};
use lightcone_diagram::scene::theme::{ColourRole, PROCESS_COLOURS};
use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem};
use lightcone_spec::ExerciseKind;
use lightcone_trace::RecordKind;
use lightcone_trace::hints::Stroke;

/// Margin at the sides.
const SIDE_MARGIN: f32 = 6.0;
/// Distance between lanes: the minimum, and what each event adds, since long arrows need height to
/// stay apart.
const LANE_SPACING_MIN: f32 = 44.0;
const LANE_SPACING_PER_EVENT: f32 = 4.4;
/// The most that the lanes may span if the questions are to fit on the page.
const HEIGHT_MAX: f32 = 430.0;
/// The cost of a label that seems to belong to another event. Crossing an arrow costs 1.
const AMBIGUOUS: f32 = FORBIDDEN / 2.0;
/// Size of a circled number's bounding box.
const NUMBER_SIZE: f32 = 19.0;
/// Every other arrow is at least this much further from a label than its own.
const LABEL_MARGIN: f32 = 5.0;
/// The penalty for an arrow that passes too close to an event. An ambiguous label adds at least 1.
const CLOSE_ARROW_PENALTY: usize = 8;
/// Layouts to try, each with slightly different positions of the events.
const LAYOUT_ATTEMPTS: u64 = 60;

/// Draws the picture and its legend.
pub(super) fn draw(exercise: &Exercise) -> Scene {
    let mut best = FigureLayout::new(exercise, 0);
    for attempt in 1..LAYOUT_ATTEMPTS {
        if best.penalty == 0 {
            break;
        }
        best = std::cmp::min_by_key(best, FigureLayout::new(exercise, attempt), |figure| {
            figure.penalty
        });
    }

    let mut scene = best.painter.finish();
    let mut shapes = best.numbers;
    for line in wrap_lines(&footnotes(exercise), SMALL_SIZE, TEXT_WIDTH) {
        scene.height += SMALL_SIZE * LINE_HEIGHT;
        shapes.text((SIDE_MARGIN, scene.height), SMALL, line);
    }

    // Nothing on a sheet scrolls or has a tooltip.
    let items = scene
        .items
        .into_iter()
        .chain(shapes.items)
        .map(|item| SceneItem {
            clipped: false,
            part: None,
            ..item
        });
    Scene {
        width: scene.width,
        height: scene.height + SIDE_MARGIN,
        items: items.collect(),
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

    let idle_lanes = exercise.lanes.iter().filter(|lane| lane.events.is_empty());
    let idle: Vec<String> = idle_lanes.map(|lane| lane.process.clone()).collect();
    match idle.as_slice() {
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
    painter: Painter,
    placer: LabelPlacer,
    /// The circled numbers of the questions.
    numbers: ShapeList,
    /// The events, lane by lane, and where they are.
    events: Vec<&'a Event>,
    positions: Vec<Point>,
    /// Grows with each arrow that passes too close to an event, and each label without a clear
    /// place. The layout with the least is drawn.
    penalty: usize,
}

impl<'a> FigureLayout<'a> {
    fn new(exercise: &'a Exercise, attempt: u64) -> FigureLayout<'a> {
        let lanes: Vec<&Lane> = exercise
            .lanes
            .iter()
            .filter(|lane| !lane.events.is_empty())
            .collect();

        // Arrows need more height than events alone.
        let (wanted_spacing, padding) = if exercise.messages.is_empty() {
            (60.0, 30.0)
        } else {
            let event_count = exercise.events().count() as f32;
            (
                LANE_SPACING_MIN + LANE_SPACING_PER_EVENT * event_count,
                38.0,
            )
        };
        let lane_spacing = wanted_spacing
            .min(HEIGHT_MAX / (lanes.len() as f32 - 1.0))
            .max(LANE_SPACING_MIN);
        let height = lane_spacing * (lanes.len() as f32 - 1.0) + 2.0 * padding;
        let width = TEXT_WIDTH + 2.0 * SIDE_MARGIN;

        let names = NameColumn::new(
            &Vec::from_iter(lanes.iter().map(|lane| lane.process.as_str())),
            width,
        );
        let left = names.width;
        let bounds = Rect {
            x: SIDE_MARGIN,
            y: 0.0,
            w: TEXT_WIDTH,
            h: height,
        };
        let plot = Rect {
            x: left,
            w: width - SIDE_MARGIN - left,
            ..bounds
        };
        let lane_ys = stack_lanes(padding, lanes.iter().map(|_| lane_spacing));
        let mut painter =
            Painter::new((width, height), plot, bounds, lane_ys.clone(), lane_spacing);
        let mut placer = LabelPlacer::new(bounds);

        // Draw the lanes and place the events. After the first attempt, each event is shifted at
        // random by up to 0.15 steps.
        let events: Vec<&Event> = exercise.events().collect();
        let step = (TEXT_WIDTH - left - 24.0) / events.len() as f32;
        let mut places = Vec::new();
        let mut rng = Rng::new(attempt);
        for (i, lane) in lanes.iter().enumerate() {
            let y = lane_ys[i];
            painter.draw_named_lane(&names, i, y, plot.x + plot.w);
            // No label may touch a lane or its name.
            placer.reserve(Rect {
                y: y - 1.0,
                h: 2.0,
                ..plot
            });
            placer.reserve(Rect::around((left / 2.0, y), left, 14.0));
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
            painter,
            placer,
            numbers: ShapeList::default(),
            events,
            positions: places,
            penalty: 0,
        };
        let arrows = figure.route_arrows(step);
        for arrow in &arrows {
            figure.draw_arrow(arrow);
        }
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

    /// Settles the events' positions and finds a path for each arrow.
    fn route_arrows(&mut self, step: f32) -> Vec<RoutedArrow<'a>> {
        let exercise = self.exercise;
        let index = |id: &str| self.events.iter().position(|event| event.id == id);

        // A message gets an arrow to each event that receives it.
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

        // A message that does not arrive gets a short arrow towards its receiver.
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
        if route::clearance(path, &self.positions) < route::CLEARANCE_MIN {
            self.penalty += CLOSE_ARROW_PENALTY;
        }
        for &[from, to] in path.array_windows() {
            self.placer.add_line(from, to);
        }

        let end = if message.lost {
            ArrowEnd::Lost
        } else if message.received.is_empty() {
            ArrowEnd::Head(0.0)
        } else {
            ArrowEnd::Head(MARK_RADIUS + 0.8)
        };
        let is_acknowledgement =
            self.exercise.kind == ExerciseKind::HoldBack && message.says.is_none();
        let stroke = if is_acknowledgement {
            Stroke::Dashed
        } else {
            Stroke::Strong
        };
        let head = self
            .painter
            .draw_arrow(&ArrowLine::along(path, end, stroke));
        self.placer.reserve(head);
    }

    /// All events get the dot of a send, so that a sheet needs no legend.
    fn draw_marks(&mut self, lanes: &[&Lane]) {
        let mut positions = self.positions.iter();
        for (i, lane) in lanes.iter().enumerate() {
            let ink = ColourRole::Process(i as u8 % PROCESS_COLOURS);
            for &at in positions.by_ref().take(lane.events.len()) {
                self.painter
                    .draw_mark(&MarkSpot::new(RecordKind::Send, i, at, ink));
                self.placer
                    .reserve(Rect::around(at, 2.0 * MARK_RADIUS, 2.0 * MARK_RADIUS));
            }
        }
    }

    /// Reserves the cheapest place however bad it is, because a question needs all its labels.
    fn place(&mut self, places: Vec<(Rect, f32)>) -> Rect {
        let placer = &mut self.placer;
        let (rect, cost) = placer
            .cheapest(&mut places.into_iter(), f32::MAX)
            .expect("a label has places to try");
        placer.reserve(rect);
        self.penalty += (cost / AMBIGUOUS) as usize;
        rect
    }

    /// Takes a place for the label of the event at `at`, nearer to it than to any other event.
    fn place_beside(&mut self, at: Point, w: f32, h: f32) -> Rect {
        let mut places = Vec::new();
        for (offset, cost) in [(6.0, 0.0), (10.0, 0.27), (17.0, 0.8)] {
            for shift in [0.0, -0.2, 0.2, -0.4, 0.4, -0.6, 0.6_f32] {
                for side in [-1.0, 1.0] {
                    let centre = (at.0 + shift * w, at.1 + side * (offset + h / 2.0));
                    let reach = distance(at, centre) + 1.5;
                    let competes = |&other: &Point| other != at && distance(other, centre) < reach;
                    let mut cost = cost + shift.abs() / 2.0;
                    if self.positions.iter().any(competes) {
                        cost += AMBIGUOUS;
                    }
                    places.push((Rect::around(centre, w, h), cost));
                }
            }
        }
        self.place(places)
    }

    /// Gives each event its question's number, and its extra detail or, if questions refer to ids,
    /// its id.
    fn label_events(&mut self) {
        let questions = &self.exercise.questions;
        let by_id = questions.iter().any(|question| question.about.len() > 1);
        for (event, at) in self.exercise.events().zip(self.positions.clone()) {
            if let Some(i) = questions
                .iter()
                .position(|question| question.about == [event.id.as_str()])
            {
                let rect = self.place_beside(at, NUMBER_SIZE, NUMBER_SIZE);
                self.numbers.circled_number(centre(rect), i + 1);
            }
        }

        for (event, at) in self.exercise.events().zip(self.positions.clone()) {
            let id = if by_id { Some(&event.id) } else { None };
            if let Some(text) = event.says.as_ref().or(id) {
                let rect = self.place_beside(at, SMALL.width(text) + 3.0, SMALL_SIZE);
                self.painter.write(rect, text.clone(), SMALL.with_halo());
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
        // Start with the short arrows, which come last and have the fewest places for a label.
        for (arrow_index, RoutedArrow { message, .. }) in arrows.iter().enumerate().rev() {
            let is_sibling =
                |i: usize| message.received.is_empty() && arrows[i].message.sent == message.sent;
            let group: Vec<usize> = (0..arrows.len())
                .filter(|&i| i == arrow_index || is_sibling(i))
                .collect();
            let Some(text) = self.label_of(message) else {
                continue;
            };
            // The first arrow of a group places the label for all of them.
            if group[0] != arrow_index {
                continue;
            }
            let width = SMALL.bold().width(&text) + 1.0;
            let places = group
                .iter()
                .flat_map(|&i| label_candidates(arrows, i, width))
                .collect();
            let rect = self.place(places);
            self.painter.write(rect, text, SMALL.bold().with_halo());
        }
    }
}

/// Places beside or on an arrow for a label of width `w`. They cost more the closer another arrow
/// is.
fn label_candidates(arrows: &[RoutedArrow], arrow_index: usize, w: f32) -> Vec<(Rect, f32)> {
    const STEPS: usize = 24;
    let path = &arrows[arrow_index].path;
    let mut candidates = Vec::new();
    for step in 1..=STEPS {
        let along = step as f32 / STEPS as f32 * (path.len() - 1) as f32;
        let segment = (along as usize).min(path.len() - 2);
        let a = path[segment];
        let b = path[segment + 1];
        let fraction = along - segment as f32;
        let (x, y) = lerp(a, b, fraction);
        let (dx, dy) = direction(a, b);

        // Try each side of the arrow, and the arrow itself.
        let side_offset = (w * dy.abs() + SMALL_SIZE * dx.abs()) / 2.0 + 1.0;
        for offset in [side_offset, -side_offset, 0.0] {
            let at = (x + dy * offset, y - dx * offset);
            let others = arrows.iter().enumerate().filter(|(i, _)| *i != arrow_index);
            let distances = others.map(|(_, other)| distance_to_path(at, &other.path));
            // How much nearer the label is to its own arrow than to any other.
            let lead = distances.fold(99.0, f32::min) - offset.abs();
            let crowding_cost = (1.6 - lead / 10.0).max(0.0);
            let off_centre_cost = step.abs_diff(STEPS / 2) as f32 / 30.0;
            let mut cost = crowding_cost + off_centre_cost;
            if lead < LABEL_MARGIN {
                // A label that seems to belong to another arrow would change the answer, so even
                // covering something is better.
                cost += 3.0 * AMBIGUOUS;
            }
            candidates.push((Rect::around(at, w, SMALL_SIZE), cost));
        }
    }
    candidates
}
