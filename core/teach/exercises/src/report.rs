//! A student's report: paragraphs and numbered figures, written as pages or as Markdown. The figure of a
//! whole run comes with its tables, and with answers to questions about causality.

mod figure;
mod happened_before;
mod layout;
mod markdown;
mod questions;
mod tables;

pub use figure::DrawnRun;
pub use happened_before::{answer_happened_before, format_question};
pub use lightcone_diagram::event_name;
pub use questions::{
    CausalAnswer, CausalQuestion, EventNames, move_questions, question_and_answer,
};
pub use tables::complete_table;
pub(crate) use tables::format_vector;

use lightcone_base::table::TextTable;
use lightcone_diagram::scene::Scene;
use lightcone_engine::Run;
use lightcone_protocol::episodes::join_with_and;
use lightcone_scenario::Shared;
use serde::{Deserialize, Serialize};

const QUESTIONS_HEADING: &str = "Happened-before questions";
const LINK_TEXT: &str = "Open it in Lightcone";

#[derive(Debug, Default)]
pub struct Report {
    pub title: String,
    pub author: String,
    pub parts: Vec<Part>,
    pub appendix: Appendix,
}

#[derive(Debug)]
pub enum Part {
    /// Markdown.
    Text(String),
    Figure(Box<Figure>),
}

/// What the end of a report says about the origin of its figures. These names are stored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Appendix {
    #[default]
    None,
    Scripts,
    ScriptsAndLinks,
}

/// What has one number in a report.
#[derive(Debug, Default)]
pub struct Figure {
    pub pictures: Vec<Scene>,
    /// Plain text.
    pub caption: String,
    /// They follow the caption.
    pub tables: Vec<TextTable>,
    /// The pictures have these sentences too, so only Markdown repeats them, as text.
    pub steps: Option<TextTable>,
    /// Each with its question before it.
    pub answers: Vec<(String, String)>,
    pub source: Source,
}

/// What a reader needs to make a figure again.
#[derive(Debug)]
pub struct Source {
    pub script: String,
    /// Or else a sentence that says why there is none, which is empty if nobody would expect one.
    pub link: Result<String, &'static str>,
    pub scenario: Option<Shared>,
}

impl Default for Source {
    fn default() -> Source {
        Source {
            script: String::new(),
            link: Err(""),
            scenario: None,
        }
    }
}

impl Figure {
    /// The width of a chart that fills the page, in pixels.
    pub const CHART_WIDTH: f32 = crate::document::TEXT_WIDTH;

    /// The diagram of a run with its tables, and with the answers to those questions whose events exist.
    pub fn of_run(run: &Run, drawn: &DrawnRun, questions: &[[String; 2]]) -> Figure {
        let answered = |entry: &[String; 2]| {
            let (question, answer) = question_and_answer(run, entry);
            Some((question, answer.ok()?))
        };
        let has_rows = |table: &TextTable| !table.rows.is_empty();
        let events = tables::drawn_event_table(run, drawn, questions);
        Figure {
            pictures: Vec::from_iter(drawn.picture.clone()),
            caption: drawn.caption.clone(),
            tables: tables::lab_table(run)
                .into_iter()
                .chain([events])
                .filter(has_rows)
                .collect(),
            steps: Some(tables::step_table(run)).filter(has_rows),
            answers: questions.iter().filter_map(answered).collect(),
            source: Source::default(),
        }
    }
}

impl Report {
    pub fn figures(&self) -> impl Iterator<Item = &Figure> {
        self.parts.iter().filter_map(|part| match part {
            Part::Text(_) => None,
            Part::Figure(figure) => Some(&**figure),
        })
    }

    /// The sources that the appendix lists, each once, after the names of its figures.
    fn appendix_entries(&self) -> Vec<(String, &Source)> {
        let mut entries: Vec<(Vec<String>, &Source)> = Vec::new();
        for (number, Figure { source, .. }) in (1_usize..).zip(self.figures()) {
            let is_listed = match self.appendix {
                Appendix::None => false,
                Appendix::Scripts => !source.script.is_empty(),
                Appendix::ScriptsAndLinks => !source.script.is_empty() || source.link != Err(""),
            };
            let is_same =
                |other: &Source| (&other.script, &other.link) == (&source.script, &source.link);
            match entries.iter_mut().find(|(_, other)| is_same(other)) {
                Some((numbers, _)) => numbers.push(number.to_string()),
                None if is_listed => entries.push((vec![number.to_string()], source)),
                None => {}
            }
        }
        let named = entries.into_iter().map(|(numbers, source)| {
            let noun = if numbers.len() == 1 {
                "Figure"
            } else {
                "Figures"
            };
            (format!("{noun} {}", join_with_and(numbers)), source)
        });
        named.collect()
    }
}

#[cfg(test)]
mod tests;
