//! `lightcone grade`.

mod answers;
mod feedback;
mod files;
mod layout;
mod names;
mod programs;
mod worker;

use super::guide;
use crate::child::Limits;
use crate::option_parsers::count;
use crate::output::{check_outputs, write_file};
use crate::terminal::{
    Context, Failure, escape_controls, file_error, show_progress, show_progress_bar, warn,
};
use answers::{AnswerEntry, find_entries};
use files::HandedIn;
use lightcone_base::format::shorten;
use lightcone_base::table::csv;
use lightcone_guides::Guide;
use lightcone_guides::submission::{AnswerFile, SavedRun};
use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use textwrap::core::display_width;
use worker::Worker;

const NAME_CHARS_MAX: usize = 100;
/// An error may quote any amount of a damaged answer.
const REMARK_CHARS_MAX: usize = 400;

#[derive(clap::Args)]
#[command(after_help = "\
Reads answer files, and answer links in text, HTML, mail and tables. An unreadable file gets a row with the reason.

With --tests, it tests every Python program instead.

Examples:
  lightcone grade answers --assignment homework.md -o grades.csv
  lightcone grade submissions.zip --tests tests.py -o grades.csv --link https://example.edu/lightcone/")]
pub(crate) struct Options {
    /// The folder with the answers, which may have subfolders, or a ZIP archive, or a single file
    #[arg(value_hint = clap::ValueHint::AnyPath)]
    folder: PathBuf,
    /// Your copy of the assignment [default: assignment.md in FOLDER]
    #[arg(long, value_name = "FILE")]
    assignment: Option<PathBuf>,
    /// Also write the table as CSV
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    limits: Limits,
    /// Test every .py file with these tests
    #[arg(
        long,
        value_name = "FILE",
        conflicts_with = "assignment",
        help_heading = "Programs"
    )]
    tests: Option<PathBuf>,
    /// Write each student's feedback here [default: NAME-feedback for -o NAME.csv]
    #[arg(
        long,
        value_name = "FOLDER",
        requires = "tests",
        help_heading = "Programs"
    )]
    feedback: Option<PathBuf>,
    /// Write no feedback, which is faster
    #[arg(
        long,
        requires = "tests",
        conflicts_with = "feedback",
        help_heading = "Programs"
    )]
    no_feedback: bool,
    /// The address of the page that replays failures [default: that of cargo xtask serve]
    #[arg(
        long = "link",
        value_name = "URL",
        requires = "tests",
        help_heading = "Programs"
    )]
    page_url: Option<String>,
    /// Test this many programs at a time [default: one per processor]
    #[arg(long, value_name = "N", requires = "tests", value_parser = count(256), help_heading = "Programs")]
    jobs: Option<u64>,
    /// Be the child process that replays solutions
    #[arg(long, hide = true)]
    worker: bool,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    match &options.tests {
        _ if options.worker => worker::serve(),
        Some(tests) => programs::grade(options, tests),
        None => grade_answers(options),
    }
}

fn grade_answers(options: &Options) -> Result<(), Failure> {
    let folder = &options.folder;
    let mut paths = files::list(folder)?;
    let path = options
        .assignment
        .clone()
        .unwrap_or_else(|| folder.join("assignment.md"));
    if options.assignment.is_none() && !path.exists() {
        let hint = "name your assignment with --assignment FILE, or your tests with --tests FILE";
        return Err(file_error(
            folder,
            format!("there is no assignment.md here; {hint}"),
        ));
    }
    let (assignment, _) = guide::read_and_check(&path)?;
    if !assignment.is_assignment {
        return Err(file_error(
            &path,
            "this is not an assignment; its front matter needs the line kind: assignment",
        ));
    }
    // The table of an earlier run may be replaced, but an answer may not.
    let is_table =
        |path: &&PathBuf| fs::read_to_string(path).is_ok_and(|old| old.contains("Name,Task 1,"));
    files::exclude(
        &mut paths,
        &[
            Some(&path),
            options
                .output
                .as_ref()
                .filter(|path| path.is_file())
                .filter(is_table),
        ],
    );
    let stream = check_outputs(paths.iter().chain([&path]), &[options.output.as_ref()])?;
    let files = answers::UNPACKER.expand(folder, &paths)?;
    if files.is_empty() {
        return Err(file_error(folder, "this folder contains no answers"));
    }
    let table = Grader {
        assignment,
        limits: options.limits,
        worker: None,
    }
    .build_table(&files)?;
    if let Some(output) = &options.output {
        write_file(output, csv(table.iter()).as_bytes())?;
    }
    stream.print(&format_table(&table))
}

struct Grader {
    assignment: Guide,
    limits: Limits,
    /// Started when it is first needed, and again after a replay that ran a program or did not
    /// finish.
    worker: Option<Worker>,
}

impl Grader {
    /// A header and one row per answer.
    fn build_table(&mut self, files: &[HandedIn]) -> Result<Vec<Vec<String>>, Failure> {
        let tasks = self.assignment.tasks().count();
        let max_points: u64 = self
            .assignment
            .tasks()
            .map(|task| u64::from(task.check.points))
            .sum();
        let mut header = vec!["Name".to_string()];
        header.extend((1..=tasks).map(|task| format!("Task {task}")));
        header.extend([
            format!("Total of {max_points}"),
            "File".into(),
            "Remarks".into(),
        ]);

        let mut table = vec![header];
        let mut names = BTreeSet::new();
        let mut previous = None;
        for (i, file) in files.iter().enumerate() {
            show_progress_bar(i, files.len(), &format!("{i} of {} graded", files.len()));
            for AnswerEntry { location, answer } in find_entries(file) {
                let answer = answer.and_then(|candidate| candidate.read());

                // Skip a repeated answer. Moodle lets a student hand in both the file and the link.
                if let (Some(student), Ok(answer)) = (layout::moodle_student(&file.name), &answer) {
                    let current = Some((student, answer.clone()));
                    if current == previous {
                        continue;
                    }
                    previous = current;
                }

                let (mut row, mut remarks) = match answer {
                    Ok(answer) => self.grade(&answer, &file.name)?,
                    Err(reason) => (vec![String::new(); tasks + 2], vec![reason]),
                };
                if !row[0].is_empty() && !names.insert(row[0].clone()) {
                    remarks.push("An earlier row has the same name.".into());
                }
                if !remarks.is_empty()
                    && let Some(location) = location
                {
                    remarks.insert(0, location);
                }

                let remarks: Vec<String> = remarks
                    .iter()
                    .map(|remark| shorten(remark, REMARK_CHARS_MAX))
                    .collect();
                row.extend([file.name.clone(), remarks.join(" ")]);
                table.push(row);
            }
        }
        show_progress("");
        Ok(table)
    }

    /// The cells from the name to the total, and the remarks.
    fn grade(
        &mut self,
        answer: &AnswerFile,
        file: &str,
    ) -> Result<(Vec<String>, Vec<String>), Failure> {
        let mut row = vec![shorten(&answer.name, NAME_CHARS_MAX)];
        let mut remarks = Vec::new();
        let mut total = 0;
        let max_points: Vec<u32> = self
            .assignment
            .tasks()
            .map(|task| task.check.points)
            .collect();
        let matched = answer.matched_to(&self.assignment);
        for (task, max_points) in max_points.into_iter().enumerate() {
            let verdict = match matched.run(task) {
                Ok(run) => self.replay(task, run, file)?,
                Err(reason) => Err(reason),
            };
            let points = if verdict.is_ok() { max_points } else { 0 };
            remarks.extend(
                verdict
                    .err()
                    .map(|reason| format!("Task {}: {reason}", task + 1)),
            );
            total += u64::from(points);
            row.push(points.to_string());
        }
        if answer.handout.trim() != self.assignment.handout.trim() {
            remarks.push("The student's copy of the assignment differs from yours.".into());
        }
        row.push(total.to_string());
        Ok((row, remarks))
    }

    /// Whether a run solves a task. Fails only if no run can be replayed at all.
    fn replay(
        &mut self,
        task: usize,
        run: &SavedRun,
        file: &str,
    ) -> Result<Result<(), String>, Failure> {
        let worker = self
            .worker
            .take()
            .map_or_else(|| Worker::start(&self.assignment, self.limits), Ok);
        let mut worker = worker.context("cannot start the process that replays answers")?;
        let problem = match worker.replay(task, run) {
            Ok(verdict) => {
                // A student's program must not leave anything behind in the interpreter for the
                // next student.
                let mut starts = self
                    .assignment
                    .steps
                    .iter()
                    .filter_map(|step| step.start.as_ref());
                self.worker = starts
                    .all(|start| start.lab.spec().program.is_none())
                    .then_some(worker);
                return Ok(verdict);
            }
            Err(stop) => stop.describe("the replay"),
        };
        // This 0 is not a verdict, so it must not go unnoticed.
        warn(format!(
            "{file}: task {} was not checked: {problem}",
            task + 1
        ));
        Ok(Err(format!("Not checked: {problem}.")))
    }
}

fn format_table(table: &[Vec<String>]) -> String {
    let width = |cell: &String| display_width(&escape_controls(cell));
    let widths: Vec<usize> = (0..table[0].len())
        .map(|i| table.iter().map(|row| width(&row[i])).max().unwrap_or(0))
        .collect();
    let padded = |(cell, column_width): (&String, &usize)| {
        escape_controls(cell) + &" ".repeat(column_width + 2 - width(cell))
    };
    table
        .iter()
        .map(|row| {
            row.iter()
                .zip(&widths)
                .map(padded)
                .collect::<String>()
                .trim_end()
                .to_string()
                + "\n"
        })
        .collect()
}
