//! `lightcone grade --tests`: tests every Python program that was handed in.

use super::feedback::{self, FeedbackFolder};
use super::files::{self, Content, HandedIn, Unpacker, has_extension};
use super::layout::{split_path, without_program};
use super::{Options, format_table};
use crate::output::{check_outputs, is_replaceable, write_file};
use crate::terminal::{Failure, file_error, print_message, show_progress, show_progress_bar, warn};
use crate::testing::worker::{Extras, Outcome, Tester};
use crate::testing::{PROGRAM_BYTES_MAX, TestsFile, read_program};
use lightcone_base::table::csv;
use lightcone_grading::{TestResult, format_points};
use rayon_core::ThreadPoolBuilder;
use std::fs::{self, File};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

/// Where `cargo xtask serve` serves the page.
const LOCAL_PAGE_URL: &str = "http://127.0.0.1:8080/";
/// Less than `test` spends, because minimising would otherwise take most of the time for a class.
const SHRINK_BUDGET: u32 = 40;

const UNPACKER: Unpacker = Unpacker {
    is_wanted: is_python,
    file_bytes_max: PROGRAM_BYTES_MAX,
};

fn is_python(name: &str) -> bool {
    has_extension(name, &["py"])
}

/// A program's row in the table, and why some of its tests have no verdict.
struct Grade {
    row: Vec<String>,
    problem: Option<String>,
}

pub(super) fn grade(options: &Options, tests_path: &PathBuf) -> Result<(), Failure> {
    let folder = &options.folder;
    let feedback_path = feedback_path(options);
    let mut paths = files::list(folder)?;
    // The results of an earlier run may be replaced, but a submission may not.
    let is_table = |path: &&PathBuf| {
        path.is_file()
            && fs::read_to_string(path)
                .is_ok_and(|old| old.trim_start_matches('\u{feff}').starts_with("File,Total"))
    };
    files::exclude(
        &mut paths,
        &[Some(tests_path), options.output.as_ref().filter(is_table)],
    );
    paths.retain(|path| !feedback::is_feedback_file(path));
    let stream = check_outputs(paths.iter().chain([tests_path]), &[options.output.as_ref()])?;

    let tests = TestsFile::read(tests_path)?;
    let programs = select_programs(UNPACKER.expand(folder, &paths)?, &tests);
    if programs.is_empty() {
        return Err(file_error(
            folder,
            "there are no Python programs (.py) here",
        ));
    }
    let site = options.page_url.as_deref().unwrap_or(LOCAL_PAGE_URL);
    let names = programs.iter().map(|program| program.name.as_str());
    let feedback = feedback_path
        .as_ref()
        .map(|path| FeedbackFolder::create(path, names, site))
        .transpose()?;

    let grades = grade_all(&programs, &tests, feedback.as_ref(), options)?;

    let columns = ["File", "Total"]
        .into_iter()
        .chain(tests.listing.tests.iter().map(|test| test.name.as_str()));
    let mut table = vec![columns.map(String::from).collect()];
    for Grade { row, problem } in grades {
        // Such a mark is not a verdict, so it must not go unnoticed.
        if let Some(problem) = problem {
            warn(format!("{}: not fully tested: {problem}", row[0]));
        }
        table.push(row);
    }
    stream.print(&format_table(&table))?;
    if let Some(output) = &options.output {
        write_file(output, csv(table.iter()).as_bytes())?;
    }

    if let Some(path) = feedback_path {
        let mut message = format!("Feedback is in {}.", path.display());
        if options.page_url.is_none() {
            message += &format!(
                " Its links lead to {site}; use --link URL for the page that your students use."
            );
        }
        print_message(message);
    }
    Ok(())
}

/// The folder that was asked for, or else `grades-feedback` beside `grades.csv`.
fn feedback_path(options: &Options) -> Option<PathBuf> {
    let sibling_path = |table: &PathBuf| {
        let mut name = table.file_stem()?.to_os_string();
        name.push("-feedback");
        Some(table.with_file_name(name))
    };
    let table = options
        .output
        .as_ref()
        .filter(|table| is_replaceable(table) && !options.no_feedback);
    options
        .feedback
        .clone()
        .or_else(|| table.and_then(sibling_path))
}

/// Keeps the programs and the unreadable archives, and warns about students who handed in neither.
fn select_programs(files: Vec<HandedIn>, tests: &TestsFile) -> Vec<HandedIn> {
    let mut programs = Vec::new();
    let mut others = Vec::new();
    for file in files {
        let (folder, name) = split_path(&file.name);
        if is_python(name) && is_tests_file(&file, tests) {
            // A platform may have put the student's name before it.
            others.push(if name.starts_with("test") {
                folder.into()
            } else {
                file.name
            });
        } else if is_python(name) || matches!(file.content, Content::Unreadable(_)) {
            programs.push(file);
        } else {
            others.push(file.name);
        }
    }
    if !programs.is_empty() {
        let names: Vec<&str> = programs
            .iter()
            .map(|program| program.name.as_str())
            .collect();
        for name in without_program(
            &names,
            &others.iter().map(String::as_str).collect::<Vec<_>>(),
        ) {
            warn(format!(
                "{name}: skipped, because there is no Python program here"
            ));
        }
    }
    programs
}

/// Whether a file is a copy of the tests, or another version of them: students add scenarios, and
/// lecturers hide some.
fn is_tests_file(file: &HandedIn, tests: &TestsFile) -> bool {
    let Ok(source) = read(&file.content) else {
        return false;
    };
    let has_line = |start: &str| source.lines().any(|line| line.starts_with(start));
    source
        .split_whitespace()
        .eq(tests.source.split_whitespace())
        || split_path(&file.name).1.contains("test")
            && has_line("def scenario_")
            && !has_line("class ")
}

/// Tests the program with this index, and writes its feedback.
fn grade_program(
    index: usize,
    HandedIn { name, content }: &HandedIn,
    tester: &Tester<'_>,
    tests: &TestsFile,
    feedback: Option<&FeedbackFolder>,
) -> Result<Grade, Failure> {
    let outcome = match read(content) {
        Ok(program) => tester.test(&program, |_| {})?,
        Err(reason) => Outcome::unreadable(tests, &reason),
    };
    if let Some(feedback) = feedback {
        feedback.write(index, name, &outcome)?;
    }

    let report = &outcome.report;
    let mut row = vec![name.clone(), format_points(report.points())];
    row.extend(
        report
            .tests
            .iter()
            .map(TestResult::points)
            .map(format_points),
    );

    let unchecked = report.tests.iter().find(|test| test.is_unchecked());
    let unchecked = unchecked.map(|test| {
        format!(
            "the test {} earns no points. {}",
            test.name,
            test.notes()[0]
        )
    });
    Ok(Grade {
        row,
        problem: outcome.problem.or(unchecked),
    })
}

/// Grades several programs at a time, and returns the grades in the order of `programs`.
fn grade_all(
    programs: &[HandedIn],
    tests: &TestsFile,
    feedback: Option<&FeedbackFolder>,
    options: &Options,
) -> Result<Vec<Grade>, Failure> {
    let extras = feedback.map_or(Extras::NONE, |_| Extras {
        shrink_budget: Some(SHRINK_BUDGET),
        draws_figure: true,
    });
    let tester = Tester {
        tests: Some(tests),
        limits: options.limits,
        extras,
    };
    let show = |done| {
        show_progress_bar(
            done,
            programs.len(),
            &format!("{done} of {} graded", programs.len()),
        )
    };

    // Each thread takes the next program, until none is left or any thread has failed.
    let next = AtomicUsize::new(0);
    let done = AtomicUsize::new(0);
    let has_failed = AtomicBool::new(false);
    let work = || {
        let mut grades: Vec<(usize, Result<Grade, Failure>)> = Vec::new();
        loop {
            let index = next.fetch_add(1, Relaxed);
            if index >= programs.len() || has_failed.load(Relaxed) {
                return grades;
            }
            let grade = grade_program(index, &programs[index], &tester, tests, feedback);
            has_failed.fetch_or(grade.is_err(), Relaxed);
            grades.push((index, grade));
            show(done.fetch_add(1, Relaxed) + 1);
        }
    };

    show(0);
    // With 0, the pool has a thread for each core.
    let pool = ThreadPoolBuilder::new()
        .num_threads(options.jobs.unwrap_or(0) as usize)
        .build();
    let mut grades: Vec<_> = pool
        .map_or_else(|_| vec![work()], |pool| pool.broadcast(|_| work()))
        .into_iter()
        .flatten()
        .collect();
    show_progress("");

    grades.sort_by_key(|(index, _)| *index);
    grades.into_iter().map(|(_, grade)| grade).collect()
}

fn read(content: &Content) -> Result<String, String> {
    match content {
        // Opening a pipe would block.
        Content::OnDisk(path) if path.is_file() => {
            read_program(File::open(path).map_err(|e| e.to_string())?)
        }
        Content::Unpacked(bytes) => read_program(bytes.as_slice()),
        Content::Unreadable(reason) => Err(reason.clone()),
        Content::OnDisk(_) | Content::Skipped => Err("it is not a regular file".into()),
    }
}
