//! A state machine with all its transitions. The states are in a row, with the machine's own
//! transitions above them and the forced ones below.
//!
//! Each side is built outwards: the arrows between neighbours, the loops, and then ever longer
//! arcs, each just high enough to clear the labels so far. So no arrow crosses a label.

use super::highlight_ink;
use crate::drawing::{Drawing, Font, join_parts, largest};
use crate::geometry::{bezier, distance};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect};
use lightcone_trace::frame::{Highlight, MachineState, MachineTransition, StateMachine};

/// The least share of the machine's size that its room must have. The page shrinks it that far.
const FIT_MIN: f32 = 0.85;
/// A small machine is centred above a key of this width.
const WIDTH_MIN: f32 = 560.0;
/// Only a figure in a file has so much height, and such a figure can also grow in width.
const UNBOUNDED_HEIGHT: f32 = 2_000.0;
const SCALE_MAX: f32 = 1.6;
/// The usual height of the key. The scale does not depend on the real one, which grows with a run.
const KEY_HEIGHT: f32 = 100.0;

const STATE_SIZE: Point = (69.0, 56.0);
const STATE_CORNER_RADIUS: f32 = 12.0;
/// The distance between two states' centres, which leaves room for a label between them.
const PITCH: f32 = 186.0;
/// The distance from the row's axis to the arrows between neighbours.
const STRAIGHT_OFFSET: f32 = 10.0;
/// The shortest arc meets a state this far from its middle, and each longer one a step nearer.
const PORT_OFFSET: f32 = 29.0;
const PORT_STEP: f32 = 11.0;
const LOOP_HEIGHT: f32 = 27.0;
const LOOP_HALF_WIDTH: f32 = 8.0;
/// How far a loop's control points lean outwards, which makes it round.
const LOOP_FLARE: f32 = 17.0;
const ARC_STEP: f32 = 4.0;
/// An arc rises at most this often, in case a wide label lies directly over its end.
const ARC_STEPS_MAX: usize = 40;
/// Curves are polygons, with sides shorter than a line of text is high.
const CURVE_SEGMENTS: u8 = 96;
const ARROWHEAD_PX: f32 = 9.0;
const DASH: (f32, f32) = (5.0, 3.5);

const LABEL_FONT: Font = Font::SMALL.centred();
const LINE_PX: f32 = 14.0;
/// The gap between an arrow and its label, which leaves room for the numbers on the arrow.
const LABEL_GAP: f32 = 9.0;
const CLEARANCE: f32 = 4.0;
const BADGE_FONT: Font = LABEL_FONT.bold().in_ink(ColourRole::Paper);
const BADGE_HEIGHT: f32 = 16.0;

/// `None` if the room is too small.
pub(super) fn draw_machine(machine: &StateMachine, room: Point) -> Option<Drawing> {
    // The first state's centre is the origin, until the extent of the labels is known.
    let mut shapes = Drawing::default();
    let mut boxes = Vec::new();
    for (index, state) in machine.states.iter().enumerate() {
        boxes.push(draw_state(&mut shapes, state, x_of(index)));
    }
    for is_forced in [false, true] {
        boxes.extend(Side::new(machine, is_forced).draw(&mut shapes, machine.states.len()));
    }

    let left = largest(boxes.iter().map(|rect| -rect.x)) + CLEARANCE;
    let top = largest(boxes.iter().map(|rect| -rect.y));
    shapes.width = largest(boxes.iter().map(|rect| rect.x + rect.w)) + CLEARANCE;
    shapes.height = largest(boxes.iter().map(|rect| rect.y + rect.h));
    let mut drawing = Drawing::new(WIDTH_MIN, 0.0);
    let indent = (drawing.width - left - shapes.width).max(0.0) / 2.0;
    drawing.place(shapes, (indent + left, top + LINE_PX));

    drawing.text((0.0, LINE_PX / 2.0), &machine.subject, Font::NAME);
    if machine.note.is_empty() {
        // Without a key it is a presentation's picture, and fills its room.
        drawing.alternative = alternative(machine);
        let scale = (room.0 / drawing.width).min(room.1 / drawing.height);
        return (scale >= FIT_MIN).then(|| drawing.zoomed(scale));
    }
    let is_figure = room.1 >= UNBOUNDED_HEIGHT;
    if !is_figure && (room.0 / drawing.width).min(room.1 / drawing.height) < FIT_MIN {
        return None;
    }
    let scale = (room.0 / drawing.width).min(room.1 / (drawing.height + KEY_HEIGHT));
    append_key(&mut drawing, machine);
    drawing.alternative = alternative(machine);
    // A figure keeps the size of its type, so that it matches its caption.
    let scale_max = if is_figure { 1.0 } else { SCALE_MAX };
    Some(drawing.scaled(scale.clamp(1.0, scale_max)))
}

fn x_of(state: usize) -> f32 {
    state as f32 * PITCH
}

fn draw_state(drawing: &mut Drawing, state: &MachineState, x: f32) -> Rect {
    let rect = Rect::around((x, 0.0), STATE_SIZE.0, STATE_SIZE.1);
    drawing.fill(rect, STATE_CORNER_RADIUS, ColourRole::tint(state.hue));
    drawing.outline(rect, STATE_CORNER_RADIUS, 1.4, ColourRole::ink(state.hue));

    let bold = LABEL_FONT.bold();
    let holders = state
        .holders
        .iter()
        .find(|text| bold.width(text) < rect.w - CLEARANCE);
    let name_y = if holders.is_some() { 2.0 } else { 10.0 };
    let font = LABEL_FONT.in_hue(state.hue);
    drawing.text((x, name_y - 16.0), state.letter, font.sized(18.0).bold());
    drawing.text((x, name_y), &state.name, font);
    if let Some(holders) = holders {
        drawing.text((x, name_y + LINE_PX + 1.0), holders, bold);
    }
    rect
}

fn append_key(drawing: &mut Drawing, machine: &StateMachine) {
    const SAMPLE_PX: f32 = 30.0;
    let mut inputs = Vec::new();
    for (number, input) in (1usize..).zip(&machine.inputs) {
        let number = number.to_string();
        let width = badge_width(&number);
        let mut symbol = Drawing::new(width, 0.0);
        draw_badge(&mut symbol, (width / 2.0, 0.0), &number, ColourRole::Accent);
        inputs.push((symbol, input.clone()));
    }
    drawing.append(Drawing::legend(inputs, drawing.width), 10.0);

    let sample = |is_forced: bool, meaning: &str| {
        let mut symbol = Drawing::new(SAMPLE_PX, 0.0);
        let points = [0.0, SAMPLE_PX - ARROWHEAD_PX, SAMPLE_PX].map(|x| (x, 0.0));
        draw_curve(&mut symbol, &points, is_forced, Highlight::Plain);
        (symbol, meaning.to_string())
    };
    let [own, forced] = machine.causes;
    let samples = vec![sample(false, own), sample(true, forced)];
    drawing.append(Drawing::legend(samples, drawing.width), 5.0);
    drawing.append_paragraph(&machine.note, Font::MUTED);
}

fn alternative(machine: &StateMachine) -> Vec<String> {
    let mut lines = Vec::new();
    for state in &machine.states {
        let holders = state.holders.first().map_or("", String::as_str);
        lines.push(join_parts(&[state.letter, &state.name, holders]));
    }
    for transition in &machine.transitions {
        let [from, to] = [transition.from, transition.to].map(|state| machine.states[state].letter);
        let mut line = join_parts(&[&format!("{from} → {to}"), &full_label(machine, transition)]);
        for number in &transition.numbers {
            line += &format!(", {number}: {}", machine.inputs[number - 1]);
        }
        if transition.mark == Highlight::Bad {
            line += ", wrong";
        }
        lines.push(line);
    }
    lines
}

/// Such as "to S if shared". Without the state, it would read as a condition on the action.
fn condition_text(machine: &StateMachine, transition: &MachineTransition) -> Option<String> {
    let next = machine.states[transition.to].letter;
    Some(format!("to {next} {}", transition.condition?))
}

fn full_label(machine: &StateMachine, transition: &MachineTransition) -> String {
    match condition_text(machine, transition) {
        Some(condition) => format!("{} ({condition})", transition.label),
        None => transition.label.clone(),
    }
}

fn badge_width(text: &str) -> f32 {
    (BADGE_FONT.width(text) + 8.0).max(BADGE_HEIGHT)
}

fn draw_badge(drawing: &mut Drawing, at: Point, text: &str, ink: ColourRole) {
    let rect = Rect::around(at, badge_width(text), BADGE_HEIGHT);
    drawing.fill(rect, BADGE_HEIGHT / 2.0, ink);
    drawing.text(at, text, BADGE_FONT);
}

/// Such as "1, 4–6". Numbers for which there is no room are counted, as in "1 +3".
fn format_numbers(numbers: &[usize], width_max: f32) -> String {
    let mut text = String::new();
    for count in (1..=numbers.len()).rev() {
        let runs = numbers[..count].chunk_by(|a, b| a + 1 == *b);
        let runs = runs.map(|run| match run {
            [first, .., last] => format!("{first}–{last}"),
            _ => run[0].to_string(),
        });
        text = Vec::from_iter(runs).join(", ");
        if count < numbers.len() {
            text += &format!(" +{}", numbers.len() - count);
        }
        if badge_width(&text) <= width_max {
            break;
        }
    }
    text
}

fn draw_curve(drawing: &mut Drawing, points: &[Point], is_dashed: bool, mark: Highlight) {
    let (ink, width) = highlight_ink(mark).map_or((ColourRole::Muted, 1.1), |ink| (ink, 2.0));
    let tip = points[points.len() - 1];
    let neck = points
        .iter()
        .rposition(|point| distance(*point, tip) >= ARROWHEAD_PX);
    let shaft = &points[..=neck.unwrap_or(0)];
    if is_dashed {
        drawing.dashed_path(shaft, width, DASH, ink);
    } else {
        drawing.path(shaft.to_vec(), width, ink);
    }
    drawing.arrow(shaft[shaft.len() - 1], tip, width, ink);
}

/// A cubic Bézier curve between two points at the same height, whose middle is `rise` below them.
fn arch(start: Point, end: Point, rise: f32, flare: f32) -> Vec<Point> {
    let control_y = start.1 + rise * 4.0 / 3.0;
    let first = (start.0 - flare, control_y);
    let second = (end.0 + flare, control_y);
    bezier([start, first, second, end], CURVE_SEGMENTS)
}

/// All transitions of one side between the same two states.
struct Arrow {
    from: usize,
    to: usize,
    lines: Vec<(String, Font)>,
    mark: Highlight,
    numbers: Vec<usize>,
}

impl Arrow {
    fn span(&self) -> usize {
        self.from.abs_diff(self.to)
    }

    fn add(&mut self, machine: &StateMachine, transition: &MachineTransition) {
        let font =
            highlight_ink(transition.mark).map_or(LABEL_FONT, |ink| LABEL_FONT.bold().in_ink(ink));
        // Two transactions in one line would not fit between two states.
        let lines = transition.label.split_inclusive(", ");
        self.lines
            .extend(lines.map(|line| (line.trim_end().into(), font)));
        let condition = condition_text(machine, transition);
        self.lines
            .extend(condition.map(|text| (text, font.bold_if(false))));
        if transition.mark == Highlight::Bad {
            self.lines.push(("(wrong)".into(), font.bold_if(false)));
        }

        if self.mark == Highlight::Plain || transition.mark == Highlight::Bad {
            self.mark = transition.mark;
        }
        for number in &transition.numbers {
            if let Err(index) = self.numbers.binary_search(number) {
                self.numbers.insert(index, *number);
            }
        }
    }

    /// As if all lines were bold, so that nothing moves when a transition is taken.
    fn label_size(&self) -> Point {
        let widths = self
            .lines
            .iter()
            .map(|(text, font)| font.bold().width(text));
        (largest(widths), self.lines.len() as f32 * LINE_PX)
    }
}

/// The arrows above the states, or those below them.
struct Side {
    arrows: Vec<Arrow>,
    is_forced: bool,
    /// The sign of y on this side.
    outwards: f32,
}

impl Side {
    fn new(machine: &StateMachine, is_forced: bool) -> Side {
        let mut arrows: Vec<Arrow> = Vec::new();
        for transition in machine
            .transitions
            .iter()
            .filter(|t| t.is_forced == is_forced)
        {
            let MachineTransition { from, to, .. } = *transition;
            let known = arrows
                .iter()
                .position(|arrow| (arrow.from, arrow.to) == (from, to));
            let index = known.unwrap_or(arrows.len());
            if known.is_none() {
                arrows.push(Arrow {
                    from,
                    to,
                    lines: Vec::new(),
                    mark: Highlight::Plain,
                    numbers: Vec::new(),
                });
            }
            arrows[index].add(machine, transition);
        }
        Side {
            arrows,
            is_forced,
            outwards: if is_forced { 1.0 } else { -1.0 },
        }
    }

    fn with_span(&self, span: usize) -> impl Iterator<Item = &Arrow> {
        self.arrows.iter().filter(move |arrow| arrow.span() == span)
    }

    /// Returns the boxes of the labels.
    fn draw(&self, drawing: &mut Drawing, state_count: usize) -> Vec<Rect> {
        let mut labels = Vec::new();
        for arrow in self.with_span(1) {
            labels.push(self.draw_straight(drawing, arrow));
        }
        for arrow in self.with_span(0) {
            labels.push(self.draw_loop(drawing, arrow, &labels));
        }

        // Arcs of one length share a height, so each passes under the others' labels.
        let mut height = LOOP_HEIGHT;
        for span in 2..state_count {
            for _ in 0..ARC_STEPS_MAX {
                let is_clear = |arrow| is_clear_of(&self.arc(arrow, height), &labels);
                if self.with_span(span).all(is_clear) {
                    break;
                }
                height += ARC_STEP;
            }
            for arrow in self.with_span(span) {
                let points = self.arc(arrow, height);
                let mut label = self.label_box(arrow, &points);
                // A longer arc may start at the state under the label.
                let (left, right) = self.gap_between_arcs(arrow.from.midpoint(arrow.to), span);
                label.x = label.x.max(left).min(right - label.w);
                self.draw_arrow(drawing, arrow, &points, label, PITCH - STATE_SIZE.0);
                labels.push(label);
            }
        }
        labels
    }

    fn edge_y(&self) -> f32 {
        self.outwards * (STATE_SIZE.1 / 2.0 + 1.0)
    }

    /// The states that arcs join to this one.
    fn arc_partners(&self, state: usize) -> Vec<usize> {
        let touches = |arrow: &&Arrow| arrow.span() > 1 && [arrow.from, arrow.to].contains(&state);
        let arcs = self.arrows.iter().filter(touches);
        arcs.map(|arc| if arc.from == state { arc.to } else { arc.from })
            .collect()
    }

    /// Where the arc to `other` meets a state. Arcs nest, since a longer one starts further in.
    fn port(&self, state: usize, other: usize) -> Point {
        let between = state.min(other) + 1..state.max(other);
        let partners = self.arc_partners(state);
        let shorter = partners.iter().filter(|partner| between.contains(partner));
        let offset = PORT_OFFSET - PORT_STEP * shorter.count() as f32;
        let sign = if other > state { 1.0 } else { -1.0 };
        (x_of(state) + sign * offset, self.edge_y())
    }

    fn arc(&self, arrow: &Arrow, height: f32) -> Vec<Point> {
        let start = self.port(arrow.from, arrow.to);
        let end = self.port(arrow.to, arrow.from);
        arch(start, end, self.outwards * height, 0.0)
    }

    /// The box just outside the middle of an arrow.
    fn label_box(&self, arrow: &Arrow, points: &[Point]) -> Rect {
        let (x, y) = points[points.len() / 2];
        let (width, height) = arrow.label_size();
        Rect::around(
            (x, y + self.outwards * (LABEL_GAP + height / 2.0)),
            width,
            height,
        )
    }

    fn draw_straight(&self, drawing: &mut Drawing, arrow: &Arrow) -> Rect {
        let [from, to] = [arrow.from, arrow.to].map(x_of);
        let inset = (STATE_SIZE.0 / 2.0 + 1.0).copysign(to - from);
        let y = self.outwards * STRAIGHT_OFFSET;
        let points = arch((from + inset, y), (to - inset, y), 0.0, 0.0);
        let label = self.label_box(arrow, &points);
        let badge_room = PITCH - STATE_SIZE.0 - 3.0 * ARROWHEAD_PX;
        self.draw_arrow(drawing, arrow, &points, label, badge_room);
        label
    }

    /// The range of x over a state that is free of its arcs that are longer than `span`.
    fn gap_between_arcs(&self, state: usize, span: usize) -> (f32, f32) {
        let mut left = x_of(state) - PITCH;
        let mut right = x_of(state) + PITCH;
        for other in self.arc_partners(state) {
            let (x, _) = self.port(state, other);
            if other + span < state {
                left = left.max(x + CLEARANCE);
            } else if other > state + span {
                right = right.min(x - CLEARANCE);
            }
        }
        (left, right)
    }

    fn draw_loop(&self, drawing: &mut Drawing, arrow: &Arrow, labels: &[Rect]) -> Rect {
        let middle = x_of(arrow.from);
        let (left, right) = self.gap_between_arcs(arrow.from, 0);
        let reach = STATE_SIZE.0 / 2.0;
        let x = (left.max(middle - reach) + right.min(middle + reach)) / 2.0;
        let [start, end] = [-1.0, 1.0].map(|sign| (x + sign * LOOP_HALF_WIDTH, self.edge_y()));

        // It grows until its label is clear of those between the states.
        let mut height = LOOP_HEIGHT;
        loop {
            let points = arch(start, end, self.outwards * height, LOOP_FLARE);
            let mut label = self.label_box(arrow, &points);
            label.x = label.x.max(left).min(right - label.w);
            let padded = label.padded(CLEARANCE, CLEARANCE);
            if !labels.iter().any(|other| other.overlaps(&padded)) {
                let badge_room = 2.0 * (x - left).min(right - x).min(reach);
                self.draw_arrow(drawing, arrow, &points, label, badge_room);
                return label;
            }
            height += ARC_STEP;
        }
    }

    fn draw_arrow(
        &self,
        drawing: &mut Drawing,
        arrow: &Arrow,
        points: &[Point],
        label: Rect,
        badge_room: f32,
    ) {
        draw_curve(drawing, points, self.is_forced, arrow.mark);
        for (index, (text, font)) in arrow.lines.iter().enumerate() {
            let y = label.y + (index as f32 + 0.5) * LINE_PX;
            drawing.text((label.x + label.w / 2.0, y), text, *font);
        }
        if !arrow.numbers.is_empty()
            && let Some(ink) = highlight_ink(arrow.mark)
        {
            let numbers = format_numbers(&arrow.numbers, badge_room);
            draw_badge(drawing, points[points.len() / 2], &numbers, ink);
        }
    }
}

/// Whether an arc passes outside all labels, with room for its numbers.
fn is_clear_of(points: &[Point], labels: &[Rect]) -> bool {
    labels.iter().all(|label| {
        let reach = (-label.y).max(label.y + label.h) + LABEL_GAP + CLEARANCE;
        let columns = label.x - CLEARANCE / 2.0..label.x + label.w + CLEARANCE / 2.0;
        points
            .iter()
            .all(|(x, y)| !columns.contains(x) || y.abs() > reach)
    })
}
