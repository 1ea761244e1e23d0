//! A student's answer to an assignment. It holds runs and programs but no verdicts, so editing it
//! cannot earn points.
//!
//! An *answer* covers the whole assignment, and a *solution* one task. A task's *start* is the
//! scenario that it begins with. To *verify* a solution is to replay it and judge the result.

use crate::migrations::{start_for, start_with_source};
use crate::parse::match_steps;
use crate::programming::first_scenario_json;
use crate::task::{DiagramSelection, TaskCheck, TaskVerdict};
use crate::{Guide, GuideTask, ProgrammingTask, RECORDS_MAX, link_packing, mail};
use lightcone_base::decode::truncate_to_bytes;
use lightcone_base::json::{InputError, JsonObject, JsonValue};
use lightcone_engine::Run;
use lightcone_program::Edition;
use lightcone_protocol::Lab;
use lightcone_scenario::{PROGRAM_KEY, Scenario, TESTS_KEY, UNTIL_US_DEFAULT};
use std::collections::BTreeSet;
use xxhash_rust::xxh64::xxh64;

const FORMAT: &str = "lightcone-answer/1";
const MISSING_SOLUTION: &str = "No solution was handed in.";
const PROGRAM_NOT_TESTED: &str = "Press Test to check the program.";
/// How far the end of a run may lie after both its solution and the task's own end. The page
/// simulates a run up to its end, so a later end is moved back to this limit.
const OVERRUN_US_MAX: u64 = 60_000_000;

/// A run that is claimed to solve a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Solution {
    pub scenario: Scenario,
    /// The number of records to replay.
    pub events: u32,
    pub selection: DiagramSelection,
}

impl Solution {
    /// Records a run at its cursor.
    pub fn new(check: &TaskCheck, run: &Run, selection: DiagramSelection) -> Solution {
        Solution {
            scenario: run.scenario().clone(),
            events: check.condition.records_needed(run),
            selection,
        }
    }

    /// The solution that this run becomes if it is played to its end, which is at least a second
    /// after its cursor. `None` if the task is not solved at that point.
    pub fn played_to_end(&self, check: &TaskCheck, start: &Scenario) -> Option<Solution> {
        let mut run = Run::new(self.scenario.clone());
        run.seek(self.events);
        let end_us = self.scenario.until_us.max(run.now_us() + UNTIL_US_DEFAULT);
        run.seek_time(end_us, RECORDS_MAX.saturating_sub(run.trace().len()));
        (check.evaluate(start, &run, &self.selection) == TaskVerdict::Solved)
            .then(|| Solution::new(check, &run, self.selection.clone()))
    }

    fn to_saved_run(&self) -> SavedRun {
        SavedRun {
            scenario: self.scenario.to_json_line(),
            events: self.events,
            selection: self.selection.clone(),
        }
    }
}

/// A [`Solution`] as it is in a file. Its scenario is still text, because parsing a scenario runs
/// its program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SavedRun {
    scenario: String,
    events: u32,
    selection: DiagramSelection,
}

impl SavedRun {
    /// The answer to a programming task: a scenario with nothing but the program, which need not
    /// load.
    fn from_program(source: &str) -> SavedRun {
        let lab_id = lightcone_program::LAB.spec().id;
        let mut setup = JsonObject::new();
        let mut scenario = JsonObject::new();
        setup.text(PROGRAM_KEY, source);
        scenario
            .text("format", lightcone_scenario::FORMAT)
            .text("lab", lab_id);
        scenario.raw("setup", &setup.end());
        SavedRun {
            scenario: scenario.end(),
            events: 0,
            selection: DiagramSelection::default(),
        }
    }

    /// The source of the scenario's program. Reading it runs nothing.
    pub fn program_source(&self) -> Result<String, String> {
        let source = self.setup_text(PROGRAM_KEY).map_err(damaged_message)?;
        source.ok_or_else(|| "The answer contains no program.".into())
    }

    fn setup_text(&self, key: &'static str) -> Result<Option<String>, InputError> {
        let setup = JsonValue::parse(&self.scenario)?.object()?.take("setup");
        let Some(setup) = setup else {
            return Ok(None);
        };
        setup
            .object()?
            .take(key)
            .map(|doc| doc.string())
            .transpose()
    }

    /// Reads what [`SavedRun::json`] writes.
    pub fn parse(json: &str) -> Result<SavedRun, InputError> {
        SavedRun::from_json_value(&JsonValue::parse(json)?)
    }

    fn from_json_value(doc: &JsonValue<'_>) -> Result<SavedRun, InputError> {
        let mut o = doc.object()?;
        let record = |doc: &JsonValue<'_>| doc.int(0, RECORDS_MAX.into()).map(|id| id as u32);
        let mut records = |key| {
            o.need(key)?
                .list()?
                .iter()
                .map(record)
                .collect::<Result<Vec<_>, _>>()
        };
        let selected = records("chosen")?;
        let cut = records("cut")?;
        let selection = DiagramSelection {
            selected: [0, 1].map(|i| selected.get(i).copied()),
            cut,
        };
        Ok(SavedRun {
            scenario: o.need("scenario")?.string()?,
            events: record(&o.need("events")?)?,
            selection,
        })
    }

    /// One line of JSON.
    pub fn json(&self) -> String {
        let mut o = JsonObject::new();
        o.text("scenario", &self.scenario)
            .int("events", self.events);
        o.list(
            "chosen",
            self.selection.selected.iter().flatten().map(u32::to_string),
        );
        o.list("cut", self.selection.cut.iter().map(u32::to_string))
            .end()
    }

    /// Parses the scenario, unless it has another lab or program than the task's `start`. All
    /// editions of a gallery program count as the same program.
    pub fn load(&self, start: &Scenario) -> Result<Solution, String> {
        if !self
            .has_same_lab_and_program(start)
            .map_err(damaged_message)?
        {
            return Err("The lab or program was changed.".into());
        }
        let scenario = Scenario::parse(&self.scenario, &[start.lab]).map_err(damaged_message)?;
        Ok(Solution {
            scenario,
            events: self.events,
            selection: self.selection.clone(),
        })
    }

    fn has_same_lab_and_program(&self, start: &Scenario) -> Result<bool, InputError> {
        let mut scenario = JsonValue::parse(&self.scenario)?.object()?;
        let spec = start.lab.spec();
        let source = self.setup_text(PROGRAM_KEY)?;
        let has_source = source.is_none_or(|source| {
            spec.program.is_some_and(|program| program.source == source)
                || start_with_source(start, &source).is_some()
        });
        // Tests are Python too, and loading the scenario would run them.
        let has_tests = self.setup_text(TESTS_KEY)?.as_deref()
            == spec.program.and_then(|program| program.tests);
        Ok(scenario.need("lab")?.string()? == spec.id && has_source && has_tests)
    }

    /// Replays the run against a task of a checked assignment, or runs the tests of a programming
    /// task. The error says why it earns no points.
    pub fn verify(&self, assignment: &Guide, task: usize) -> Result<Solution, String> {
        let GuideTask { step, check, .. } = assignment
            .tasks()
            .nth(task)
            .ok_or("The assignment has no such task.")?;
        if let Some(task) = step.programming_task() {
            return self.verify_program(task);
        }
        let start = step.start.as_ref().ok_or("The task has no scenario.")?;
        let mut solution = self.load(start)?;

        // Do not simulate a scenario that cannot count.
        if let Some(reason) = check.rejection_reason(start, &solution.scenario) {
            return Err(reason);
        }

        // The dry run checks that playing the start does not solve the task, but only for one
        // edition of a gallery program. The student may have used another, so check that one too.
        if Edition::of(start).is_some()
            && is_solved_by_playing(check, &start_for(start, &solution.scenario))
        {
            return Err(
                "The answer uses an edition of the program that solves the task without any \
                 action."
                    .into(),
            );
        }

        let mut run = Run::new(solution.scenario.clone());
        run.seek(self.events);
        let until_us_max = start.until_us.max(run.now_us()) + OVERRUN_US_MAX;
        solution.scenario.until_us = solution.scenario.until_us.min(until_us_max);
        match check.evaluate(start, &run, &self.selection) {
            TaskVerdict::Solved => Ok(solution),
            TaskVerdict::Unsolved => Err("The run does not meet the condition.".into()),
            TaskVerdict::Rejected(reason) => Err(reason),
        }
    }

    /// Runs the task's tests on the student's program. Nothing else is taken from the answer.
    fn verify_program(&self, task: ProgrammingTask) -> Result<Solution, String> {
        let source = self.program_source()?;
        task.run_tests(&source)?;
        let json = first_scenario_json(&source, task.tests).map_err(|e| e.to_string())?;
        let scenario =
            Scenario::parse(&json, &[&lightcone_program::LAB]).map_err(|e| e.to_string())?;
        Ok(Solution {
            scenario,
            events: 0,
            selection: DiagramSelection::default(),
        })
    }
}

fn is_solved_by_playing(check: &TaskCheck, start: &Scenario) -> bool {
    let mut run = Run::new(start.clone());
    run.seek_time(start.until_us, RECORDS_MAX);
    check.evaluate(start, &run, &DiagramSelection::default()) == TaskVerdict::Solved
}

fn damaged_message(error: InputError) -> String {
    format!("The answer is damaged. {error}")
}

/// What a student hands in.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Submission {
    pub name: String,
    /// The assignment as the student had it. The page needs it to show the answer. Grading only
    /// learns from it which task each solution is for.
    pub handout: String,
    /// One entry per task, in order; `None` for a task without a solution.
    pub solutions: Vec<Option<Solution>>,
}

impl Submission {
    /// Whether a text is meant to be an answer file.
    pub fn is_answer_file(text: &str) -> bool {
        text.trim_start().starts_with('{')
            && truncate_to_bytes(text, 100).contains("\"lightcone-answer/")
    }

    /// The text of an answer file, on one line.
    pub fn json(&self) -> String {
        self.json_with_programs(&[])
    }

    /// The text of an answer file with the source of a program, if any, for each task.
    pub fn json_with_programs(&self, programs: &[Option<&str>]) -> String {
        let entry =
            |(task, solution): (usize, &Option<Solution>)| match (programs.get(task), solution) {
                (Some(Some(source)), _) => SavedRun::from_program(source).json(),
                (_, Some(solution)) => solution.to_saved_run().json(),
                _ => "null".into(),
            };
        let mut o = JsonObject::new();
        o.text("format", FORMAT).text("name", self.name.trim());
        o.list("solutions", self.solutions.iter().enumerate().map(entry));
        o.text("assignment", &self.handout).end()
    }
}

/// A [`Submission`] as it is read back. Reading it runs nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AnswerFile {
    pub name: String,
    pub handout: String,
    /// For each task, its run or why there is none.
    runs: Vec<Result<SavedRun, String>>,
}

impl AnswerFile {
    /// Reads an answer file. Damage inside a solution affects only its task.
    pub fn parse(text: &str) -> Result<AnswerFile, InputError> {
        let mut o = JsonValue::parse(text)?.object()?;
        let format = o.need("format")?;
        if format.string()? != FORMAT {
            return format.error(format!("unsupported format; expected {FORMAT}"));
        }
        let run = |doc: &JsonValue<'_>| {
            if doc.is_null() {
                Err(MISSING_SOLUTION.into())
            } else {
                SavedRun::from_json_value(doc).map_err(damaged_message)
            }
        };
        let runs = o.need("solutions")?.list()?.iter().map(run).collect();
        Ok(AnswerFile {
            name: o.need("name")?.string()?,
            handout: o.need("assignment")?.string()?,
            runs,
        })
    }

    /// The same answer with its runs in the order of an assignment's tasks, which may have been
    /// edited since the student got their copy.
    pub fn matched_to(&self, assignment: &Guide) -> AnswerFile {
        let matches = match_steps(&assignment.handout, &self.handout);
        let mut lost_tasks = matches.lost_tasks.iter();
        let missing = match lost_tasks.find(|(task, _)| self.run(*task).is_ok()) {
            Some((_, heading)) => format!(
                "The student's copy lacks this task, but has “{heading}”. If that is the same, \
                 give it its old heading again."
            ),
            None => "The student's copy lacks this task.".into(),
        };
        let run = |task: &Option<usize>| match task {
            Some(task) => self.run(*task).cloned(),
            None => Err(missing.clone()),
        };
        AnswerFile {
            name: self.name.clone(),
            handout: assignment.handout.clone(),
            runs: matches.tasks.iter().map(run).collect(),
        }
    }

    /// The run for a task of the student's copy, or why there is none.
    pub fn run(&self, task: usize) -> Result<&SavedRun, String> {
        self.runs
            .get(task)
            .ok_or(MISSING_SOLUTION)?
            .as_ref()
            .map_err(String::clone)
    }

    /// Replays the runs against a checked assignment. Gives each task's solution, or why it earns
    /// no points.
    pub fn verify(&self, assignment: &Guide) -> Vec<Result<Solution, String>> {
        let answer = self.matched_to(assignment);
        (0..assignment.tasks().count())
            .map(|task| answer.run(task)?.verify(assignment, task))
            .collect()
    }

    /// Like [`AnswerFile::verify`], but runs none of the student's programs, which may never
    /// finish.
    pub fn verify_without_programs(&self, assignment: &Guide) -> Vec<Result<Solution, String>> {
        let answer = self.matched_to(assignment);
        let verdict = |(i, task): (usize, GuideTask<'_>)| {
            let run = answer.run(i)?;
            match task.step.programming_task() {
                Some(_) => run.program_source().and(Err(PROGRAM_NOT_TESTED.into())),
                None => run.verify(assignment, i),
            }
        };
        assignment.tasks().enumerate().map(verdict).collect()
    }

    /// For each task, the source that was handed in if it is a programming task.
    pub fn programs(&self, assignment: &Guide) -> Vec<Option<String>> {
        let answer = self.matched_to(assignment);
        let source = |(task, GuideTask { step, .. }): (usize, GuideTask<'_>)| {
            step.programming_task()
                .and_then(|_| answer.run(task).ok()?.program_source().ok())
        };
        assignment.tasks().enumerate().map(source).collect()
    }
}

/// Something that is meant to be an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AnswerCandidate {
    /// The text of an answer file.
    File(String),
    /// The content of a link. It is still compressed, since it may be a thousand times as large.
    Link(String),
}

impl AnswerCandidate {
    /// The text itself if it is an answer file, or else its links and, in mail, the attached answer
    /// files.
    pub fn find_all(text: &str) -> Vec<AnswerCandidate> {
        match mail::split_messages(text) {
            Some(messages) => messages
                .iter()
                .flat_map(|parts| AnswerCandidate::find_in_message(parts))
                .collect(),
            None => AnswerCandidate::find_in_text(text),
        }
    }

    /// The answers in the parts of one mail message.
    ///
    /// A message has its link both as text and as HTML, so each answer is kept only once. It may
    /// also quote the link to the assignment. Such a link is returned only if there is no other.
    fn find_in_message(parts: &[String]) -> Vec<AnswerCandidate> {
        let mut answers = Vec::new();
        let mut others = Vec::new();
        // The hashes of the answers so far. `None` stands for a link that cannot be unpacked.
        let mut seen = BTreeSet::new();
        for candidate in parts
            .iter()
            .flat_map(|part| AnswerCandidate::find_in_text(part))
        {
            let json = match &candidate {
                AnswerCandidate::File(json) => Some(json.clone()),
                AnswerCandidate::Link(packed) => link_packing::unpack(packed),
            };
            match json {
                Some(json) if Submission::is_answer_file(&json) => {
                    let hash = xxh64(json.trim().as_bytes(), 0);
                    if seen.insert(Some(hash)) {
                        answers.push(candidate);
                    }
                }
                Some(_) => others.push(candidate),
                None => {
                    // Only the first link that cannot be unpacked is kept.
                    let is_first_broken = seen.insert(None);
                    if is_first_broken {
                        answers.push(candidate);
                    }
                }
            }
        }
        if answers.is_empty() {
            others.into_iter().take(1).collect()
        } else {
            answers
        }
    }

    fn find_in_text(text: &str) -> Vec<AnswerCandidate> {
        if Submission::is_answer_file(text) {
            return vec![AnswerCandidate::File(text.into())];
        }
        link_packing::find_packed_links(text)
            .into_iter()
            .map(AnswerCandidate::Link)
            .collect()
    }

    /// The answer, or a sentence that says why it is not one.
    pub fn read(&self) -> Result<AnswerFile, String> {
        match self {
            AnswerCandidate::File(json) => AnswerFile::parse(json).map_err(damaged_message),
            AnswerCandidate::Link(packed) => match link_packing::unpack(packed) {
                Some(json) if Submission::is_answer_file(&json) => {
                    AnswerFile::parse(&json).map_err(damaged_message)
                }
                Some(_) => Err(
                    "This link leads to the assignment; it was not made with Copy answer link."
                        .into(),
                ),
                None => Err("The link is damaged or incomplete.".into()),
            },
        }
    }
}
