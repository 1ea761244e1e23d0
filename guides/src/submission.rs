//! A student's answer to an assignment. It holds runs and no verdicts, so editing it cannot earn points.

use crate::task::{Check, Judgement, Marks};
use crate::{Guide, RECORDS_MAX, link};
use lightcone_core::base::json::{Doc, InputError, JsonObject};
use lightcone_core::base::text::head;
use lightcone_core::engine::Run;
use lightcone_core::labs;
use lightcone_core::scenario::Scenario;

const FORMAT: &str = "lightcone-answer/1";

/// A run that is claimed to solve a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Solution {
    pub scenario: Scenario,
    /// The number of records to replay.
    pub events: u32,
    pub marks: Marks,
}

impl Solution {
    /// Records a run at its cursor.
    pub fn new(check: &Check, run: &Run, marks: Marks) -> Solution {
        Solution { scenario: run.scenario().clone(), events: check.until.records_needed(run), marks }
    }

    fn replay(&self, check: &Check, start: &Scenario) -> Result<(), String> {
        // Do not simulate a scenario that cannot count.
        check.objection(start, &self.scenario).map_or(Ok(()), Err)?;
        let mut run = Run::new(self.scenario.clone());
        run.seek(self.events);
        match check.judge(start, &run, &self.marks) {
            Judgement::Solved => Ok(()),
            Judgement::Open => Err("The run does not meet the condition.".into()),
            Judgement::Rejected(why) => Err(why),
        }
    }

    fn parse(doc: &Doc<'_>) -> Result<Solution, InputError> {
        let mut o = doc.object()?;
        let record = |doc: &Doc<'_>| doc.int(0, RECORDS_MAX.into()).map(|id| id as u32);
        let mut records = |key| o.need(key)?.list()?.iter().map(record).collect::<Result<Vec<_>, _>>();
        let (chosen, cut) = (records("chosen")?, records("cut")?);
        let marks = Marks { chosen: [0, 1].map(|i| chosen.get(i).copied()), cut };
        Ok(Solution {
            scenario: labs::parse(&o.need("scenario")?.string()?)?,
            events: record(&o.need("events")?)?,
            marks,
        })
    }

    fn json(&self) -> String {
        let mut o = JsonObject::new();
        o.text("scenario", &self.scenario.to_json_line()).int("events", self.events);
        o.list("chosen", self.marks.chosen.iter().flatten().map(u32::to_string));
        o.list("cut", self.marks.cut.iter().map(u32::to_string)).end()
    }
}

/// What a student hands in.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Submission {
    pub name: String,
    /// The assignment as the student had it. The page needs it to show the answer; grading ignores it.
    pub handout: String,
    /// One entry per task, in order.
    pub solutions: Vec<Option<Solution>>,
}

impl Submission {
    /// Whether a text is meant to be an answer file.
    pub fn is_one(text: &str) -> bool {
        text.trim_start().starts_with('{') && head(text, 100).contains("\"lightcone-answer/")
    }

    /// Parses an answer file.
    pub fn parse(text: &str) -> Result<Submission, InputError> {
        let mut o = Doc::parse(text)?.object()?;
        let format = o.need("format")?;
        if format.string()? != FORMAT {
            return format.error(format!("unsupported format; expected {FORMAT}"));
        }
        let solution = |doc: &Doc<'_>| (!doc.is_null()).then(|| Solution::parse(doc)).transpose();
        let solutions = o.need("solutions")?.list()?.iter().map(solution).collect::<Result<_, _>>()?;
        Ok(Submission { name: o.need("name")?.string()?, handout: o.need("assignment")?.string()?, solutions })
    }

    /// The text of an answer file.
    pub fn json(&self) -> String {
        let mut o = JsonObject::new();
        o.text("format", FORMAT).text("name", self.name.trim());
        o.list("solutions", self.solutions.iter().map(|s| s.as_ref().map_or("null".into(), Solution::json)));
        o.text("assignment", &self.handout).end()
    }

    /// The answers in an answer file, or in any text with answer links. Never empty: a problem gives a sentence.
    pub fn find_all(text: &str) -> Vec<Result<Submission, String>> {
        let parse = |json: &str| Submission::parse(json).map_err(|e| format!("The answer is damaged. {e}"));
        if Submission::is_one(text) {
            return vec![parse(text)];
        }
        let read = |content: Option<String>| match content {
            Some(json) if Submission::is_one(&json) => parse(&json),
            Some(_) => Err("This link leads to the assignment; it was not made with Copy answer link.".into()),
            None => Err("The link is damaged or incomplete.".into()),
        };
        let mut found: Vec<_> = link::contents(text).map(read).collect();
        // HTML has a link twice: as the target and as the text.
        found.dedup();
        if found.is_empty() {
            found.push(Err("This is not an answer file, and it contains no answer link.".into()));
        }
        found
    }

    /// Replays the solutions against a checked assignment. Gives each task's points, or why it earns none.
    pub fn grade(&self, assignment: &Guide) -> Vec<Result<u32, String>> {
        let grades = assignment.tasks().enumerate().map(|(task, (_, step, check))| {
            let solution = self.solutions.get(task).and_then(Option::as_ref).ok_or("No solution was handed in.")?;
            let start = step.start.as_ref().ok_or("The task has no scenario.")?;
            solution.replay(check, start).map(|()| check.points)
        });
        grades.collect()
    }
}
