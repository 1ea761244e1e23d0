//! The questions of a sheet, with blanks or checkboxes.

use crate::document::{
    Document, LINE_HEIGHT, MARGIN, SMALL, SMALL_SIZE, ShapeList, TEXT, TEXT_SIZE, TEXT_WIDTH,
};
use crate::{Exercise, Question, split_event_id};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Shape};
use lightcone_export::picture::wrap_text;
use lightcone_spec::ExerciseKind;

/// Height of a question: room for handwriting.
const ROW_HEIGHT: f32 = 34.0;
/// Gaps between a question's number and its text, between columns, and between fields.
const NUMBER_WIDTH: f32 = 26.0;
const COLUMN_GAP: f32 = 26.0;
const FIELD_GAP: f32 = 6.0;
/// Size of a checkbox.
const CHECKBOX_SIZE: f32 = 11.0;

/// A part of an answer.
enum AnswerField {
    /// Fixed text.
    Text(String),
    /// Width and correct answer.
    Blank(f32, String),
    /// A checkbox: whether it is correct, and its label.
    Checkbox(bool, String),
}

impl AnswerField {
    fn width(&self) -> f32 {
        match self {
            AnswerField::Text(text) => TEXT.width(text),
            AnswerField::Blank(width, _) => *width,
            AnswerField::Checkbox(_, text) => {
                CHECKBOX_SIZE + FIELD_GAP + TEXT.width(text) + 2.0 * FIELD_GAP
            }
        }
    }
}

/// A question as it is laid out.
struct QuestionRow {
    heading: String,
    fields: Vec<AnswerField>,
    /// Other correct answers.
    other_answers: String,
}

impl QuestionRow {
    fn fields_width(&self) -> f32 {
        self.fields
            .iter()
            .map(|field| field.width() + FIELD_GAP)
            .sum::<f32>()
            - FIELD_GAP
    }
}

fn build_row(exercise: &Exercise, question: &Question) -> QuestionRow {
    let answer = question.accept[0].as_str();
    let process = || split_event_id(&question.about[0]).0.to_string();
    let blank = |width: f32, text: &str| AnswerField::Blank(width, text.to_string());
    let word = |text: &str| AnswerField::Text(text.to_string());
    // One blank for each item of a list, with commas between them.
    let blanks = |width: f32, list: &str| {
        let pairs = list
            .split(", ")
            .flat_map(|part| [word(","), blank(width, part)]);
        Vec::from_iter(pairs.skip(1))
    };

    let (heading, fields) = match exercise.kind {
        ExerciseKind::Clocks => {
            let mut fields = vec![word("(")];
            fields.extend(blanks(29.0, answer.trim_matches(['(', ')'])));
            fields.push(word(")"));
            (process(), fields)
        }
        ExerciseKind::Order => {
            // All blanks are equally wide, so that their widths do not give the order away.
            let name_widths = question.about.iter().map(|name| TEXT.bold().width(name));
            let width = name_widths.fold(46.0, f32::max) + 8.0;
            (question.about.join(", "), blanks(width, answer))
        }
        ExerciseKind::Relation => {
            let (choices, correct) = question.relation_choices();
            let fields = choices
                .into_iter()
                .enumerate()
                .map(|(i, text)| AnswerField::Checkbox(i == correct, text))
                .collect();
            (String::new(), fields)
        }
        ExerciseKind::Cut => {
            // An id such as "P1.0" means that the cut has no event of that process.
            let named: Vec<&str> = question
                .about
                .iter()
                .filter(|event| !event.ends_with(".0"))
                .map(String::as_str)
                .collect();
            let is_consistent = answer == "consistent";
            let message = blank(48.0, if is_consistent { "" } else { answer });
            let fields = vec![
                AnswerField::Checkbox(is_consistent, "consistent".into()),
                AnswerField::Checkbox(!is_consistent, "no, because of".into()),
                message,
            ];
            (named.join(", "), fields)
        }
        ExerciseKind::HoldBack => (process(), vec![blank(190.0, answer)]),
        ExerciseKind::States if exercise.is_turn_based() => {
            let detail = exercise
                .events()
                .filter(|event| event.id == question.about[0])
                .find_map(|event| event.says.clone());
            let states = exercise.lanes.iter().zip(answer.split(", "));
            let fields = states
                .flat_map(|(lane, state)| [word(&lane.process), blank(40.0, state), word(" ")]);
            (
                format!("{}: {}", process(), detail.unwrap_or_default()),
                fields.collect(),
            )
        }
        ExerciseKind::States => {
            let (role, number) = answer.rsplit_once(' ').unwrap_or((answer, ""));
            let phase = exercise
                .scenario
                .lab
                .spec()
                .phases
                .map_or("", |phases| phases.word);
            let fields = vec![blank(104.0, role), word(phase), blank(34.0, number)];
            (process(), fields)
        }
    };

    let other_answers = match exercise.kind {
        ExerciseKind::Order | ExerciseKind::Cut => question.accept[1..].join("; "),
        _ => String::new(),
    };
    QuestionRow {
        heading,
        fields,
        other_answers,
    }
}

/// The questions in their columns.
pub(super) struct QuestionGrid {
    rows: Vec<QuestionRow>,
    with_answers: bool,
    columns: usize,
    width: f32,
    indent: f32,
    /// Whether the fields are under their heading instead of beside it.
    fields_below: bool,
}

impl QuestionGrid {
    pub(super) fn new(exercise: &Exercise, with_answers: bool) -> Self {
        let rows = Vec::from_iter(
            exercise
                .questions
                .iter()
                .map(|question| build_row(exercise, question)),
        );
        let half = (TEXT_WIDTH - COLUMN_GAP) / 2.0;
        let heading_width = rows
            .iter()
            .map(|row| TEXT.bold().width(&row.heading))
            .fold(0.0, f32::max);
        let fields = rows
            .iter()
            .map(QuestionRow::fields_width)
            .fold(0.0, f32::max);
        let indent = if heading_width > 0.0 {
            heading_width + 2.0 * FIELD_GAP
        } else {
            FIELD_GAP
        };
        let inline_width = NUMBER_WIDTH + indent + fields;
        let (columns, width) = if inline_width <= half {
            (2, half)
        } else {
            (1, TEXT_WIDTH)
        };
        let fields_below = inline_width > TEXT_WIDTH;
        QuestionGrid {
            rows,
            with_answers,
            columns,
            width,
            indent: if fields_below { 0.0 } else { indent },
            fields_below,
        }
    }

    /// The lines that list other correct answers.
    fn other_answer_lines(&self, row: &QuestionRow) -> Vec<String> {
        if !self.with_answers || row.other_answers.is_empty() {
            return Vec::new();
        }
        wrap_text(
            &format!("or {}", row.other_answers),
            SMALL_SIZE,
            self.width - NUMBER_WIDTH - self.indent,
        )
    }

    fn line_heights(&self) -> Vec<f32> {
        let one = |row: &QuestionRow| {
            let more = self.other_answer_lines(row).len() as f32 * SMALL_SIZE * LINE_HEIGHT;
            ROW_HEIGHT
                + more
                + if self.fields_below {
                    TEXT_SIZE * LINE_HEIGHT
                } else {
                    0.0
                }
        };
        let lines = self.rows.len().div_ceil(self.columns);
        // Downwards first, then the next column.
        let line = |i: usize| {
            (0..self.columns)
                .filter_map(|c| self.rows.get(c * lines + i))
                .map(one)
                .fold(0.0, f32::max)
        };
        (0..lines).map(line).collect()
    }

    pub(super) fn height(&self) -> f32 {
        self.line_heights().iter().sum()
    }

    /// Draws all questions.
    pub(super) fn write(&self, document: &mut Document) {
        let (shapes, top) = document.reserve_block(self.height());
        let heights = self.line_heights();
        for (i, row) in self.rows.iter().enumerate() {
            let column = i / heights.len();
            let line = i % heights.len();
            let x = MARGIN + column as f32 * (self.width + COLUMN_GAP);
            let mut y = top + heights[..line].iter().sum::<f32>() + ROW_HEIGHT * 0.6;
            shapes.circled_number((x + 8.5, y - 4.2), i + 1);
            shapes.text((x + NUMBER_WIDTH, y), TEXT.bold(), row.heading.clone());
            if self.fields_below {
                y += TEXT_SIZE * LINE_HEIGHT + 6.0;
            }
            let mut at = x + NUMBER_WIDTH + self.indent;
            for field in &row.fields {
                draw_field(shapes, field, (at, y), self.with_answers);
                at += field.width() + FIELD_GAP;
            }
            for (n, text) in self.other_answer_lines(row).into_iter().enumerate() {
                let at = (
                    x + NUMBER_WIDTH + self.indent,
                    y + SMALL_SIZE * LINE_HEIGHT * (n as f32 + 1.0) + 3.0,
                );
                shapes.text(at, SMALL, text);
            }
        }
    }
}

fn draw_field(shapes: &mut ShapeList, field: &AnswerField, (x, y): Point, with_answers: bool) {
    match field {
        AnswerField::Text(text) => shapes.text((x, y), TEXT, text.clone()),
        AnswerField::Blank(width, answer) => {
            shapes.line((x, y + 3.0), (x + width, y + 3.0), 0.8, ColourRole::Text);
            if with_answers {
                shapes.text((x + width / 2.0, y), TEXT.bold().centred(), answer.clone());
            }
        }
        AnswerField::Checkbox(is_correct, text) => {
            let top = y - CHECKBOX_SIZE + 1.5;
            let points = vec![
                (x, top),
                (x + CHECKBOX_SIZE, top),
                (x + CHECKBOX_SIZE, top + CHECKBOX_SIZE),
                (x, top + CHECKBOX_SIZE),
            ];
            shapes.add(Shape::Outline { points, width: 1.0 }, ColourRole::Text);
            let is_answer = with_answers && *is_correct;
            if is_answer {
                let points = vec![
                    (x + 2.0, top + 5.5),
                    (x + 4.6, top + 8.6),
                    (x + 10.5, top - 1.5),
                ];
                shapes.add(Shape::Path { points, width: 2.0 }, ColourRole::Text);
            }
            shapes.text(
                (x + CHECKBOX_SIZE + FIELD_GAP, y),
                TEXT.bold_if(is_answer),
                text.clone(),
            );
        }
    }
}
