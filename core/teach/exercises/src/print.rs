//! Printable exercise sheets and answer keys. A sheet is a scene, so it can be exported in every
//! picture format.
//!
//! A sheet is drawn from the exercise's data, because the run's own diagram would give the answers
//! away.

mod figure;
mod question_rows;
mod route;

use super::{Edition, Exercise, Question};
use crate::document::{Document, MARGIN, PageFormat, SMALL_SIZE, TEXT, TEXT_SIZE};
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_spec::ExerciseKind;
use question_rows::QuestionGrid;

/// Question numbers as drawn in the picture.
const CIRCLED_DIGITS: &str = "①②③④⑤⑥⑦⑧⑨";

/// Adds a line for the student to write their name on.
pub(super) fn write_name_line(document: &mut Document) {
    let (shapes, top) = document.reserve_block(34.0);
    shapes.text((MARGIN, top + 20.0), TEXT, "Name");
    shapes.line(
        (MARGIN + 42.0, top + 22.0),
        (MARGIN + 320.0, top + 22.0),
        0.8,
        ColourRole::Text,
    );
}

impl Exercise {
    /// The heading of the sheet.
    pub fn title(&self) -> &'static str {
        match self.kind {
            ExerciseKind::Clocks => "Vector clocks",
            ExerciseKind::Order => "Ordering events by happened-before",
            ExerciseKind::Relation => "Happened before, or concurrent?",
            ExerciseKind::Cut => "Consistent cuts",
            ExerciseKind::HoldBack => "The hold-back queue",
            ExerciseKind::States if self.is_turn_based() => "States of a cache line",
            ExerciseKind::States => "Roles and terms",
        }
    }

    /// The instructions.
    pub fn task(&self) -> String {
        let names: Vec<&str> = self
            .lanes
            .iter()
            .map(|lane| lane.process.as_str())
            .collect();
        let rules = self.protocol_exercise().map_or("", |own| own.rules);
        match self.kind {
            ExerciseKind::Clocks => format!(
                "Each process has a vector clock that starts at zero and counts every event. The \
                 components are in the order {}. Write down the clock right after each numbered \
                 event.",
                names.join(", ")
            ),
            ExerciseKind::Order => "List the events in each question in an order that respects \
                                    happened-before. If several orders are correct, give any one \
                                    of them."
                .into(),
            ExerciseKind::Relation => "Decide how each pair of events is related. a → b means \
                                       that a happened before b. If neither happened before the \
                                       other, they are concurrent."
                .into(),
            ExerciseKind::Cut => "Each cut contains each process's events up to and including the \
                                  one listed, and none from unlisted processes. Is the cut \
                                  consistent? If not, name a message that is received inside the \
                                  cut but sent outside it."
                .into(),
            ExerciseKind::HoldBack => {
                format!(
                    "{rules} Which multicasts is the process holding back right after each \
                     numbered event?"
                )
            }
            ExerciseKind::States if self.is_turn_based() => {
                format!("{rules} What is the state of the line in each cache after each access?")
            }
            ExerciseKind::States => {
                format!("{rules} Write down the role and term right after each numbered event.")
            }
        }
    }

    /// A hint on the format of an answer.
    pub fn hint(&self) -> String {
        let per_lane = |parts: [&str; 2]| {
            [vec![parts[0]], vec![parts[1]; self.lanes.len() - 1]]
                .concat()
                .join(", ")
        };
        match self.kind {
            ExerciseKind::Clocks => format!("e.g. ({})", per_lane(["1", "0"])),
            ExerciseKind::Order => "separated by commas".into(),
            ExerciseKind::Relation => "->, <- or ||".into(),
            ExerciseKind::Cut => "consistent, or e.g. m3".into(),
            ExerciseKind::HoldBack => "e.g. a, c (or none)".into(),
            ExerciseKind::States if self.is_turn_based() => {
                format!("e.g. {}", per_lane(["M", "I"]))
            }
            ExerciseKind::States => "e.g. follower 1".into(),
        }
    }

    /// A question's text for use beside the picture, where a single event is marked with the
    /// question's number.
    pub fn prompt(&self, question: &Question) -> String {
        let digit = self
            .questions
            .iter()
            .zip(CIRCLED_DIGITS.chars())
            .find(|(other, _)| other.id == question.id);
        match (question.about.as_slice(), digit) {
            ([event], Some((_, digit))) => question.text.replacen(event, &digit.to_string(), 1),
            _ => question.text.clone(),
        }
    }

    /// The picture in words, for screen readers.
    pub fn description(&self) -> String {
        let mut text = String::new();
        for event in self.events() {
            let number = self
                .questions
                .iter()
                .zip(CIRCLED_DIGITS.chars())
                .find(|(q, _)| q.about == [event.id.as_str()]);
            let message = self
                .messages
                .iter()
                .find(|message| event.messages.contains(&message.id));
            let detail = event
                .says
                .as_deref()
                .or_else(|| message?.says.as_deref())
                .unwrap_or_default();
            text.extend(number.map(|(_, digit)| digit));
            text += format!(
                "{} {} {} {detail}",
                event.id,
                event.does,
                event.messages.join(", ")
            )
            .trim_end();
            text += ". ";
        }
        text
    }

    /// The exercise on an A4 page, with the answers or with blanks.
    pub fn sheet(&self, with_answers: bool) -> Scene {
        let mut document = Document::new(PageFormat::Continuous);
        document.title(self.title());
        if with_answers {
            document.paragraph("Answers", TEXT_SIZE, true);
        } else {
            write_name_line(&mut document);
        }
        document.paragraph(&self.source_line(), SMALL_SIZE, false);
        self.write_body(&mut document, &self.picture(), with_answers);
        document.take_page().scene
    }

    /// The picture without the questions.
    pub fn picture(&self) -> Scene {
        figure::draw(self)
    }

    /// What it takes to generate this exercise again, and so its answers. Sheets for a class leave
    /// it out.
    fn source_line(&self) -> String {
        let edition = if self.edition == Edition::First {
            ""
        } else {
            " · edition 2"
        };
        format!(
            "{} · level {} · sheet {}{edition}",
            self.scenario.lab.spec().title,
            u8::from(self.level),
            self.seed
        )
    }

    /// Writes the instructions, the picture and the questions.
    pub(super) fn write_body(&self, document: &mut Document, picture: &Scene, with_answers: bool) {
        document.paragraph(&self.task(), TEXT_SIZE, false);
        document.figure(picture);
        QuestionGrid::new(self, with_answers).write(document);
    }

    /// The room that [`Exercise::write_body`] needs with blanks.
    pub(super) fn body_height(&self, document: &Document, picture: &Scene) -> f32 {
        let text = document.paragraph_height(&self.task(), TEXT_SIZE);
        text + picture.height + SMALL_SIZE + QuestionGrid::new(self, false).height()
    }
}
