//! A parsed guide. All line numbers count from 1, and all HTML is safe to insert into the page.

use crate::language::{EventRef, Query, StepCommand};
use crate::programming::ProgrammingTask;
use crate::task::{TaskCheck, TaskCondition};
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::LabSpec;

/// A lesson or an assignment.
#[derive(Clone, Debug, Default)]
pub struct Guide {
    /// The title as it is written, with any quotation marks. A student's work is stored under it.
    pub id: String,
    pub title: String,
    /// The first line that would give a solution or tests away. Such a guide must not be handed out, but
    /// students who have it can still open it.
    pub leak: Option<crate::GuideError>,
    /// A one-sentence summary.
    pub description: String,
    /// Whether readers hand in their solutions to the tasks.
    pub is_assignment: bool,
    /// Never empty.
    pub steps: Vec<GuideStep>,
    /// The author's Markdown.
    pub text: String,
    /// The Markdown to give to readers. It has no notes, and that of an assignment no solutions.
    pub handout: String,
}

impl Guide {
    /// The steps that have a task.
    pub fn tasks(&self) -> impl Iterator<Item = GuideTask<'_>> {
        let steps = self.steps.iter().enumerate();
        steps.filter_map(|(step_index, step)| {
            Some(GuideTask {
                step_index,
                step,
                check: step.check.as_ref()?,
            })
        })
    }
}

/// A step that has a task.
#[derive(Clone, Copy, Debug)]
pub struct GuideTask<'a> {
    /// The step's position among all steps of the guide.
    pub step_index: usize,
    pub step: &'a GuideStep,
    pub check: &'a TaskCheck,
}

/// A command and its line in the guide.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocatedCommand {
    pub line: usize,
    pub command: StepCommand,
}

/// One page of a guide, with an optional question or task.
#[derive(Clone, Debug, Default)]
pub struct GuideStep {
    /// The line of its heading.
    pub line: usize,
    pub title: String,
    /// The text, rendered from Markdown.
    pub html: String,
    /// Plain text for the speaker.
    pub notes: String,
    /// The scenario that the step's first command loads.
    pub start: Option<Scenario>,
    /// Commands to run, in order.
    pub commands: Vec<LocatedCommand>,
    pub question: Option<GuideQuestion>,
    pub check: Option<TaskCheck>,
    /// What the step's texts link to.
    pub(crate) links: Vec<GuideLink>,
}

impl GuideStep {
    /// The titles of the views that the step's texts link to.
    pub fn linked_views(&self) -> impl Iterator<Item = &str> {
        self.links.iter().filter_map(|link| match &link.target {
            LinkTarget::View(title) => Some(title.as_str()),
            LinkTarget::Event(_) => None,
        })
    }

    /// The starter code and the tests, if the step's task is to write a program.
    pub fn programming_task(&self) -> Option<ProgrammingTask> {
        self.check
            .as_ref()
            .filter(|check| check.condition == TaskCondition::Tests)?;
        let program = self.start.as_ref()?.lab.spec().program?;
        Some(ProgrammingTask {
            starter: program.source,
            tests: program.tests?,
        })
    }
}

/// A link and its line in the guide.
#[derive(Clone, Debug)]
pub(crate) struct GuideLink {
    pub(crate) line: usize,
    pub(crate) target: LinkTarget,
}

/// A link target that may be missing from a run.
#[derive(Clone, Debug)]
pub(crate) enum LinkTarget {
    Event(EventRef),
    View(String),
}

/// A question for the reader.
#[derive(Clone, Debug)]
pub struct GuideQuestion {
    /// The line of the query.
    pub line: usize,
    /// The question, as HTML.
    pub html: String,
    pub query: Query,
    /// Explicit choices, if they are not derived from the run.
    pub choices: Vec<String>,
    /// Feedback for a correct answer, as HTML.
    pub correct_feedback: String,
    /// Feedback for a wrong answer that matches none of `mistakes`.
    pub wrong_feedback: String,
    pub mistakes: Vec<CommonMistake>,
}

/// A common wrong answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommonMistake {
    pub line: usize,
    /// The answer, with its parts separated by commas.
    pub answer: String,
    /// An explanation of the misconception, as HTML.
    pub explanation: String,
}

impl CommonMistake {
    /// Whether the reader gave this answer. For a choice with a colon, the text before the colon is
    /// enough.
    pub fn matches(&self, given: &[String]) -> bool {
        let given = given
            .iter()
            .map(|text| text.trim())
            .collect::<Vec<_>>()
            .join(", ");
        given == self.answer
            || given
                .strip_prefix(&self.answer)
                .is_some_and(|rest| rest.starts_with(':'))
    }

    /// The parts of the answer.
    pub fn answer_parts(&self) -> Vec<String> {
        self.answer.split(", ").map(String::from).collect()
    }
}

impl GuideQuestion {
    /// The feedback for a wrong answer, specific if it is a common mistake.
    pub fn feedback_for(&self, given: &[String]) -> &str {
        self.mistakes
            .iter()
            .find(|mistake| mistake.matches(given))
            .map_or(&self.wrong_feedback, |mistake| &mistake.explanation)
    }
}

/// The scenario of a parsed `load` command: `LAB/ID` or JSON.
pub fn load_scenario(labs: Labs, source: &str) -> Result<Scenario, String> {
    let json = match source.rsplit_once('/') {
        Some((lab, id)) if !source.starts_with('{') => {
            let spec = find_lab(labs, lab)?;
            let known = spec.scenarios.iter().map(|builtin| builtin.id).collect();
            spec.scenario(id)
                .ok_or_else(|| unknown("scenario", id, known))?
                .json()
        }
        _ => source.into(),
    };
    labs.parse(&json).map_err(|e| e.to_string())
}

pub(crate) fn find_lab(labs: Labs, id: &str) -> Result<&'static LabSpec, String> {
    labs.find(id)
        .map(|lab| lab.spec())
        .ok_or_else(|| unknown("lab", id, labs.native_ids()))
}

/// Fails with the list of `known` names unless `name` is among them.
pub(crate) fn check_known_name<'a>(
    noun: &str,
    name: &str,
    known: impl IntoIterator<Item = &'a str>,
) -> Result<(), String> {
    let known = Vec::from_iter(known);
    if known.contains(&name) {
        Ok(())
    } else {
        Err(unknown(noun, name, known))
    }
}

fn unknown(noun: &str, name: &str, known: Vec<&str>) -> String {
    format!(
        "there is no {noun} {name} (available: {})",
        known.join(", ")
    )
}
