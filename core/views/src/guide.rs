//! Guides: step-by-step texts beside the diagram, and what each step does to the page.
//!
//! A guide is written in Markdown (see `docs/guides.md`) and reaches the page as JSON with HTML text. A step's commands
//! stay plain text, which this module parses for both the builder and the page. A question stores a [`Query`] instead
//! of an answer, so the answer always comes from the run.

mod moves;
mod query;
#[cfg(test)]
mod tests;
mod words;

pub use moves::{CLUSTER, Condition, Move, PANELS, Place};
pub use query::{Answer, Query};
pub use words::EventRef;

use lightcone_base::json::{Doc, InputError, Object};
use lightcone_engine::Run;

/// A tutorial for a lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guide {
    pub title: String,
    /// A one-sentence summary.
    pub says: String,
    /// Never empty.
    pub steps: Vec<Step>,
}

/// One page of a guide, with an optional question or task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    pub title: String,
    /// The text, rendered from Markdown.
    pub html: String,
    /// Commands to run, in order.
    pub moves: Vec<Move>,
    pub ask: Option<Ask>,
    pub check: Option<Check>,
}

/// A question for the reader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ask {
    /// The question, as HTML.
    pub question: String,
    pub answer: Query,
    /// Explicit choices, if they are not derived from the run.
    pub choices: Vec<String>,
    /// Feedback for a correct answer, as HTML.
    pub right: String,
    /// Feedback for a wrong answer that matches none of `slips`.
    pub wrong: String,
    pub slips: Vec<Slip>,
}

/// A common wrong answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slip {
    /// The answer, with its parts separated by commas.
    pub given: String,
    /// An explanation of the misconception, as HTML.
    pub says: String,
}

impl Slip {
    /// Whether the reader gave this answer. For a choice with a colon, the text before the colon is enough.
    pub fn fits(&self, given: &[String]) -> bool {
        let given = given.iter().map(|text| text.trim()).collect::<Vec<_>>().join(", ");
        given == self.given || given.strip_prefix(&self.given).is_some_and(|rest| rest.starts_with(':'))
    }

    /// The parts of the answer.
    pub fn texts(&self) -> Vec<String> {
        self.given.split(", ").map(String::from).collect()
    }
}

impl Ask {
    /// The feedback for a wrong answer, specific if it is a known slip.
    pub fn said_to(&self, given: &[String]) -> &str {
        self.slips.iter().find(|slip| slip.fits(given)).map_or(&self.wrong, |slip| &slip.says)
    }
}

/// A task for the reader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    pub until: Condition,
    /// What to do, as HTML.
    pub hint: String,
    /// Feedback once the task is done.
    pub done: String,
    /// Commands that do the task for the reader.
    pub show: Vec<Move>,
}

impl Step {
    /// The lab that the step switches to, if any.
    pub fn lab(&self) -> Option<&str> {
        self.moves.iter().find_map(Move::elsewhere).map(|(lab, _)| lab)
    }

    /// Whether the step loads a scenario.
    pub fn loads(&self) -> bool {
        self.moves.iter().any(|m| matches!(m, Move::Load(_)))
    }
}

impl Guide {
    /// Parses the JSON that the page receives.
    pub fn parse(json: &str) -> Result<Guide, InputError> {
        let doc = Doc::parse(json)?;
        let mut o = doc.object()?;
        let (title, says) = (text(&mut o, "title")?, text(&mut o, "says")?);
        let steps = o.need("steps")?.list()?.iter().map(step).collect::<Result<Vec<_>, _>>()?;
        o.finish()?;
        if steps.is_empty() {
            return doc.error("a guide needs at least one step");
        }
        Ok(Guide { title, says, steps })
    }
}

fn text(o: &mut Object<'_>, key: &str) -> Result<String, InputError> {
    o.take(key).map_or(Ok(String::new()), |doc| doc.string())
}

/// Parses each string of an optional list.
fn lines<T>(o: &mut Object<'_>, key: &str, read: impl Fn(&str) -> Result<T, String>) -> Result<Vec<T>, InputError> {
    let Some(doc) = o.take(key) else { return Ok(Vec::new()) };
    doc.list()?.iter().map(|item| read(&item.string()?).or_else(|what| item.error(what))).collect()
}

fn read<T>(o: &mut Object<'_>, key: &str, read: impl Fn(&str) -> Result<T, String>) -> Result<T, InputError> {
    let doc = o.need(key)?;
    read(&doc.string()?).or_else(|what| doc.error(what))
}

fn step(doc: &Doc<'_>) -> Result<Step, InputError> {
    let mut o = doc.object()?;
    let (title, html) = (text(&mut o, "title")?, text(&mut o, "html")?);
    let moves = lines(&mut o, "do", Move::parse)?;
    let ask = o.take("ask").map(|doc| ask(&doc)).transpose()?;
    let check = o.take("check").map(|doc| check(&doc)).transpose()?;
    o.finish()?;
    Ok(Step { title, html, moves, ask, check })
}

fn ask(doc: &Doc<'_>) -> Result<Ask, InputError> {
    let mut o = doc.object()?;
    let question = text(&mut o, "question")?;
    let answer = read(&mut o, "answer", Query::parse)?;
    let choices = lines(&mut o, "choices", |s| Ok(s.to_string()))?;
    let (right, wrong) = (text(&mut o, "right")?, text(&mut o, "wrong")?);
    let slips = o.take("slips").map_or(Ok(Vec::new()), |doc| doc.list()?.iter().map(slip).collect())?;
    o.finish()?;
    Ok(Ask { question, answer, choices, right, wrong, slips })
}

fn slip(doc: &Doc<'_>) -> Result<Slip, InputError> {
    let mut o = doc.object()?;
    let (given, says) = (text(&mut o, "given")?, text(&mut o, "says")?);
    o.finish()?;
    Ok(Slip { given, says })
}

fn check(doc: &Doc<'_>) -> Result<Check, InputError> {
    let mut o = doc.object()?;
    let until = read(&mut o, "until", Condition::parse)?;
    let (hint, done) = (text(&mut o, "hint")?, text(&mut o, "done")?);
    let show = lines(&mut o, "show", Move::parse)?;
    o.finish()?;
    Ok(Check { until, hint, done, show })
}

/// A copy of a run simulated to its end, for resolving queries and cursor positions.
pub fn whole(run: &Run) -> Run {
    let mut whole = run.fork();
    let until_us = whole.scenario().until_us;
    whole.seek_time(until_us.max(whole.now_us()), u32::MAX);
    whole
}
