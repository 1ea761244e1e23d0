//! Printable exercise sheets and answer keys. A sheet is a scene, so it can be exported in every picture format.
//!
//! A sheet is drawn from the exercise's data, because the run's own diagram would give the answers away.

mod figure;
mod place;
mod rows;

use super::Exercise;
use crate::diagram::font::text_width;
use crate::diagram::scene::{Anchor, Item, Point, Rect, Scene, Shape};
use crate::diagram::theme::Ink;
use crate::export::picture::broken;
use lightcone_tables::ExerciseKind;

/// A4 in pixels at 96 dpi, and its width in millimetres.
const PAGE: (f32, f32) = (793.7, 1122.5);
const PAGE_MM: f32 = 210.0;
const MARGIN: f32 = 62.0;
/// Font sizes.
const TITLE: f32 = 21.0;
const TEXT: f32 = 12.5;
const SMALL: f32 = 10.5;
/// Line height, as a multiple of the font size.
const LEADING: f32 = 1.42;
/// Length of the line for a name.
const NAME_LINE: f32 = 210.0;
/// Minimum and maximum height of a lane.
const LANE: (f32, f32) = (48.0, 86.0);
/// Gap between the picture and the questions, and the side margin of a standalone picture.
const ROWS_APART: f32 = 14.0;
const EDGE: f32 = 6.0;

/// Collects the shapes of a sheet.
#[derive(Default)]
struct Pen {
    items: Vec<Item>,
}

impl Pen {
    fn put(&mut self, shape: Shape, ink: Ink) {
        self.items.push(Item { shape, ink, alpha: 1.0, clipped: false, part: None });
    }

    fn line(&mut self, from: Point, to: Point, width: f32, ink: Ink) {
        self.put(Shape::Line { from, to, width, dash: None }, ink);
    }

    fn text(&mut self, at: Point, size: f32, bold: bool, anchor: Anchor, text: impl Into<String>) {
        self.put(Shape::Text { at, size, bold, anchor, text: text.into(), halo: false, along: None }, Ink::Text);
    }

    /// Draws a circled question number.
    fn number(&mut self, (x, y): Point, number: usize) {
        self.put(Shape::Ring { at: (x, y), r: 8.5, width: 1.1, filled: true }, Ink::Text);
        self.text((x, y + 3.8), 10.5, true, Anchor::Middle, number.to_string());
    }

    /// Draws wrapped text and returns its bottom edge.
    fn paragraph(&mut self, top: f32, size: f32, text: &str) -> f32 {
        let lines = broken(text, size, PAGE.0 - 2.0 * MARGIN);
        let count = lines.len();
        for (i, line) in lines.into_iter().enumerate() {
            self.text((MARGIN, top + size + i as f32 * size * LEADING), size, false, Anchor::Start, line);
        }
        top + count as f32 * size * LEADING
    }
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
            ExerciseKind::States if self.is_by_turns() => "States of a cache line",
            ExerciseKind::States => "Roles and terms",
        }
    }

    /// The instructions.
    pub fn task(&self) -> String {
        let names: Vec<&str> = self.lanes.iter().map(|lane| lane.process.as_str()).collect();
        let rules = self.scenario.lab.spec().exercises.own(self.kind).map_or("", |own| own.rules);
        match self.kind {
            ExerciseKind::Clocks => format!(
                "Each process has a vector clock that starts at zero and counts every event. The components are in \
                 the order {}. Write down the clock right after each numbered event.",
                names.join(", ")
            ),
            ExerciseKind::Order => "List the events in each question in an order that respects happened-before. If \
                                    several orders are correct, give any one of them."
                .into(),
            ExerciseKind::Relation => "Decide how each pair of events is related. a → b means that a happened before \
                                       b. If neither happened before the other, they are concurrent."
                .into(),
            ExerciseKind::Cut => "Each cut contains each process's events up to and including the one listed, and \
                                  none from unlisted processes. Is the cut consistent? If not, name a message that is \
                                  received inside the cut but sent outside it."
                .into(),
            ExerciseKind::HoldBack => {
                format!("{rules} Which multicasts is the process holding back right after each numbered event?")
            }
            ExerciseKind::States if self.is_by_turns() => {
                format!("{rules} What is the state of the line in each cache after each access?")
            }
            ExerciseKind::States => format!("{rules} Write down the role and term right after each numbered event."),
        }
    }

    /// A hint on the format of an answer.
    pub fn hint(&self) -> &'static str {
        match self.kind {
            ExerciseKind::Clocks => "e.g. (1, 0, 2)",
            ExerciseKind::Order => "separated by commas",
            ExerciseKind::Relation => "",
            ExerciseKind::Cut => "consistent, or e.g. m3",
            ExerciseKind::HoldBack => "e.g. a, c (or none)",
            ExerciseKind::States if self.is_by_turns() => "e.g. M, I, I",
            ExerciseKind::States => "e.g. follower 1",
        }
    }

    /// The exercise on an A4 page, with the answers or with blanks.
    pub fn sheet(&self, with_answers: bool) -> Scene {
        let mut pen = Pen::default();
        let rows = rows::rows(self);
        let top = self.head(&mut pen, with_answers);
        // The picture gets the rest of the page.
        let room = PAGE.1 - MARGIN - top - rows::height(&rows, with_answers) - ROWS_APART;
        let top = self.draw(&mut pen, top, room) + ROWS_APART;
        let end = rows::draw(&rows, &mut pen, top, with_answers);
        let height = PAGE.1.max(end + MARGIN / 2.0);
        Scene { width: PAGE.0, height, items: pen.items, millimetres: Some(PAGE_MM), ..Scene::default() }
    }

    /// The picture without the questions.
    pub fn picture(&self) -> Scene {
        let mut pen = Pen::default();
        let height = self.draw(&mut pen, 0.0, 0.0);
        pen.items.iter_mut().for_each(|item| item.shape.shift(EDGE - MARGIN, 0.0));
        Scene { width: PAGE.0 - 2.0 * (MARGIN - EDGE), height, items: pen.items, ..Scene::default() }
    }

    /// Draws the picture and its legend, within a height of `room` if possible. Returns the bottom edge.
    fn draw(&self, pen: &mut Pen, top: f32, room: f32) -> f32 {
        let legend = figure::legend(self);
        let says: Vec<String> = legend.iter().map(|(letter, says)| format!("{letter}: {says}")).collect();
        let notes = [says.join(" · "), self.notes()];
        let count = self.lanes.len().max(1) as f32;
        let lane = ((room - 24.0 * notes.len() as f32) / count).clamp(LANE.0, LANE.1);
        let ground = Rect { x: MARGIN, y: top, w: PAGE.0 - 2.0 * MARGIN, h: lane * count };
        figure::draw(self, pen, &ground, &legend);
        let mut end = top + ground.h + 8.0;
        for note in notes.iter().filter(|note| !note.is_empty()) {
            end = pen.paragraph(end, SMALL, note) + 3.0;
        }
        end
    }

    /// Draws the heading, name line, sheet number and instructions. Returns the bottom edge.
    fn head(&self, pen: &mut Pen, with_answers: bool) -> f32 {
        let right = PAGE.0 - MARGIN;
        let base = MARGIN + 8.0;
        pen.text((MARGIN, base), TITLE, true, Anchor::Start, self.title());
        if with_answers {
            pen.text((right, base), TITLE, true, Anchor::End, "Answers");
        } else {
            let left = right - NAME_LINE;
            pen.text((left - 8.0, base), TEXT, false, Anchor::End, "Name");
            pen.line((left, base + 2.0), (right, base + 2.0), 0.8, Ink::Text);
        }
        let lab = self.scenario.lab.spec().title;
        let which = format!("{lab} · level {} · sheet {}", u8::from(self.level), self.seed);
        pen.text((MARGIN, base + 19.0), SMALL, false, Anchor::Start, which);
        pen.paragraph(base + 31.0, TEXT, &self.task()) + 16.0
    }

    /// Explains lost and unfinished arrows, if the picture has any.
    fn notes(&self) -> String {
        let mut notes = Vec::new();
        let open = |lost: bool| self.messages.iter().any(|m| m.received.is_empty() && m.lost == lost);
        if open(true) {
            notes.push("An arrow that ends in a cross is a lost message.");
        }
        if open(false) {
            notes.push("An arrow that stops short is a message still in transit at the end of the figure.");
        }
        notes.join(" ")
    }

    /// Whether the states of all processes are asked for after each request.
    fn is_by_turns(&self) -> bool {
        self.scenario.lab.spec().exercises.own(self.kind).is_some_and(|own| !own.turns.is_empty())
    }
}

fn wide(text: &str, bold: bool) -> f32 {
    text_width(text, TEXT, bold)
}
