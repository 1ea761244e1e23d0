//! The questions of a sheet, with blanks or checkboxes.

use crate::diagram::font::text_width;
use crate::diagram::scene::{Anchor, Point, Shape};
use crate::diagram::theme::Ink;
use crate::document::{LEADING, MARGIN, Pen, SMALL, TEXT, WIDTH};
use crate::exercise::{Exercise, Question};
use crate::export::picture::broken;
use lightcone_tables::ExerciseKind;

/// Height of a question: room for handwriting.
const ROW: f32 = 34.0;
/// Gaps between a question's number and its text, between columns, and between fields.
const NUMBER: f32 = 26.0;
const COLUMNS: f32 = 26.0;
const APART: f32 = 6.0;
/// Size of a checkbox.
const BOX: f32 = 11.0;

fn wide(text: &str, bold: bool) -> f32 {
    text_width(text, TEXT, bold)
}

/// A part of an answer.
enum Field {
    /// Fixed text.
    Word(String),
    /// Width and correct answer.
    Blank(f32, String),
    /// A checkbox: whether it is correct, and its label.
    Tick(bool, String),
}

impl Field {
    fn width(&self) -> f32 {
        match self {
            Field::Word(text) => wide(text, false),
            Field::Blank(width, _) => *width,
            Field::Tick(_, text) => BOX + APART + wide(text, false) + 2.0 * APART,
        }
    }
}

/// A question as it is laid out.
pub(super) struct Row {
    head: String,
    fields: Vec<Field>,
    /// Other correct answers.
    also: String,
}

impl Row {
    fn fields_width(&self) -> f32 {
        self.fields.iter().map(|field| field.width() + APART).sum::<f32>() - APART
    }
}

pub(super) fn rows(exercise: &Exercise) -> Vec<Row> {
    exercise.questions.iter().map(|question| row(exercise, question)).collect()
}

fn row(exercise: &Exercise, question: &Question) -> Row {
    let answer = question.accept[0].as_str();
    let others = || question.accept[1..].join("; ");
    let process = || question.about[0].rsplit_once('.').map_or(String::new(), |(process, _)| process.to_string());
    let blank = |width: f32, text: &str| Field::Blank(width, text.to_string());
    let word = |text: &str| Field::Word(text.to_string());
    match exercise.kind {
        ExerciseKind::Clocks => {
            let numbers = answer.trim_matches(['(', ')']).split(", ");
            let mut fields = vec![word("(")];
            for (i, number) in numbers.enumerate() {
                fields.extend((i > 0).then(|| word(",")));
                fields.push(blank(29.0, number));
            }
            fields.push(word(")"));
            Row { head: process(), fields, also: String::new() }
        }
        ExerciseKind::Order => {
            let width = question.about.iter().map(|name| wide(name, true)).fold(46.0, f32::max) + 8.0;
            let mut fields = Vec::new();
            for (i, event) in answer.split(", ").enumerate() {
                fields.extend((i > 0).then(|| word(",")));
                fields.push(blank(width, event));
            }
            Row { head: question.about.join(", "), fields, also: others() }
        }
        ExerciseKind::Relation => {
            let (choices, correct) = question.relation_choices();
            let fields = choices.into_iter().enumerate().map(|(i, text)| Field::Tick(i == correct, text)).collect();
            Row { head: String::new(), fields, also: String::new() }
        }
        ExerciseKind::Cut => {
            let named: Vec<&str> =
                question.about.iter().filter(|event| !event.ends_with(".0")).map(String::as_str).collect();
            let fits = answer == "consistent";
            let message = blank(48.0, if fits { "" } else { answer });
            let fields =
                vec![Field::Tick(fits, "consistent".into()), Field::Tick(!fits, "no, because of".into()), message];
            Row { head: named.join(", "), fields, also: others() }
        }
        ExerciseKind::HoldBack => Row { head: process(), fields: vec![blank(190.0, answer)], also: String::new() },
        ExerciseKind::States if exercise.is_by_turns() => {
            let events = exercise.lanes.iter().flat_map(|lane| &lane.events);
            let says = events.filter(|event| event.id == question.about[0]).find_map(|event| event.says.clone());
            let states = exercise.lanes.iter().zip(answer.split(", "));
            let fields = states.flat_map(|(lane, state)| [word(&lane.process), blank(40.0, state), word(" ")]);
            Row {
                head: format!("{}: {}", process(), says.unwrap_or_default()),
                fields: fields.collect(),
                also: String::new(),
            }
        }
        ExerciseKind::States => {
            let (role, number) = answer.rsplit_once(' ').unwrap_or((answer, ""));
            let phase = exercise.scenario.lab.spec().phases.map_or("", |phases| phases.word);
            let fields = vec![blank(104.0, role), word(phase), blank(34.0, number)];
            Row { head: process(), fields, also: String::new() }
        }
    }
}

/// The layout of the questions. `below` puts the fields under their heading instead of beside it.
struct Plan {
    columns: usize,
    width: f32,
    indent: f32,
    below: bool,
}

fn plan(rows: &[Row]) -> Plan {
    let half = (WIDTH - COLUMNS) / 2.0;
    let head = rows.iter().map(|row| wide(&row.head, true)).fold(0.0, f32::max);
    let fields = rows.iter().map(Row::fields_width).fold(0.0, f32::max);
    let indent = if head > 0.0 { head + 2.0 * APART } else { APART };
    let beside = NUMBER + indent + fields;
    if beside <= half {
        Plan { columns: 2, width: half, indent, below: false }
    } else if beside <= WIDTH {
        Plan { columns: 1, width: WIDTH, indent, below: false }
    } else {
        Plan { columns: 1, width: WIDTH, indent: 0.0, below: true }
    }
}

/// The lines that list other correct answers.
fn also(row: &Row, plan: &Plan, with_answers: bool) -> Vec<String> {
    if !with_answers || row.also.is_empty() {
        return Vec::new();
    }
    broken(&format!("or {}", row.also), SMALL, plan.width - NUMBER - plan.indent)
}

fn heights(rows: &[Row], plan: &Plan, with_answers: bool) -> Vec<f32> {
    let one = |row: &Row| {
        let more = also(row, plan, with_answers).len() as f32 * SMALL * LEADING;
        ROW + more + if plan.below { TEXT * LEADING } else { 0.0 }
    };
    let lines = rows.len().div_ceil(plan.columns);
    // Downwards first, then the next column.
    let line = |i: usize| (0..plan.columns).filter_map(|c| rows.get(c * lines + i)).map(one).fold(0.0, f32::max);
    (0..lines).map(line).collect()
}

pub(super) fn height(rows: &[Row], with_answers: bool) -> f32 {
    heights(rows, &plan(rows), with_answers).iter().sum()
}

/// Draws all questions.
pub(super) fn draw(rows: &[Row], pen: &mut Pen, top: f32, with_answers: bool) {
    let plan = plan(rows);
    let heights = heights(rows, &plan, with_answers);
    for (i, row) in rows.iter().enumerate() {
        let (column, line) = (i / heights.len(), i % heights.len());
        let x = MARGIN + column as f32 * (plan.width + COLUMNS);
        let mut y = top + heights[..line].iter().sum::<f32>() + ROW * 0.6;
        pen.number((x + 8.5, y - 4.2), i + 1);
        pen.text((x + NUMBER, y), TEXT, true, Anchor::Start, row.head.clone());
        if plan.below {
            y += TEXT * LEADING + 6.0;
        }
        let mut at = x + NUMBER + plan.indent;
        for field in &row.fields {
            draw_field(pen, field, (at, y), with_answers);
            at += field.width() + APART;
        }
        for (n, text) in also(row, &plan, with_answers).into_iter().enumerate() {
            let at = (x + NUMBER + plan.indent, y + SMALL * LEADING * (n as f32 + 1.0) + 3.0);
            pen.text(at, SMALL, false, Anchor::Start, text);
        }
    }
}

fn draw_field(pen: &mut Pen, field: &Field, (x, y): Point, with_answers: bool) {
    match field {
        Field::Word(text) => pen.text((x, y), TEXT, false, Anchor::Start, text.clone()),
        Field::Blank(width, answer) => {
            pen.line((x, y + 3.0), (x + width, y + 3.0), 0.8, Ink::Text);
            if with_answers {
                pen.text((x + width / 2.0, y), TEXT, true, Anchor::Middle, answer.clone());
            }
        }
        Field::Tick(on, text) => {
            let top = y - BOX + 1.5;
            let points = vec![(x, top), (x + BOX, top), (x + BOX, top + BOX), (x, top + BOX)];
            pen.put(Shape::Outline { points, width: 1.0 }, Ink::Text);
            let is_answer = with_answers && *on;
            if is_answer {
                let points = vec![(x + 2.0, top + 5.5), (x + 4.6, top + 8.6), (x + 10.5, top - 1.5)];
                pen.put(Shape::Path { points, width: 2.0 }, Ink::Text);
            }
            pen.text((x + BOX + APART, y), TEXT, is_answer, Anchor::Start, text.clone());
        }
    }
}
