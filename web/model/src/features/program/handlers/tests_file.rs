//! Tells tests files from programs, and attaches them to the open program.

use super::saving::{save_change, seen_version};
use super::testing::lacks_rules;
use super::{
    apply_program_source, close_tests, current_rejected_edit, open_program, rebuild_with_program,
};
use crate::page::Page;
use crate::page::screen::Sheet;
use lightcone_base::format::pluralize;
use lightcone_grading::list_tests;
use lightcone_program::{PYTHON, error_in_tests};
use lightcone_protocol::Lab;
use lightcone_spec::ProgramError;

/// How the lines begin that define a scenario or a rule.
const TEST_DEFINITIONS: [&str; 3] = ["def scenario_", "def always_", "def finally_"];
/// How the lines begin that only a program has, apart from its handlers.
const PROCESS_DEFINITIONS: [&str; 3] = ["class Process:", "class Process(", "def start(self"];

/// Opens a program, a tests file, or one of each.
pub(super) fn open_files(page: &mut Page, texts: Vec<String>) {
    let (mut tests, mut programs): (Vec<_>, Vec<_>) =
        texts.into_iter().partition(|text| is_tests_file(text));
    if tests.len() > 1 || programs.len() > 1 {
        let problem = "Open at most one program and one tests file at a time.";
        page.notices.error(problem.to_string());
        return;
    }

    // The program comes first, so that the tests are attached to it.
    if let Some(program) = programs.pop() {
        open_program(page, program);
    }
    if let Some(tests) = tests.pop() {
        open_tests(page, &tests);
    }
}

/// Judges mostly by the text, so that a tests file with an error does not replace the program.
fn is_tests_file(text: &str) -> bool {
    if !has_line_starting_with(text, &TEST_DEFINITIONS) || defines_process(text) {
        return false;
    }
    if !has_line_starting_with(text, &["class "]) {
        return true;
    }
    // Another class is either a role or a helper of the rules. Only loading the file can tell.
    list_tests(text).is_ok() && (PYTHON.load)(text, None).is_err()
}

fn defines_process(text: &str) -> bool {
    let is_handler = |line: &str| line.contains("def on_") && line.contains("(self");
    text.lines().any(is_handler) || has_line_starting_with(text, &PROCESS_DEFINITIONS)
}

/// Ignores indentation.
fn has_line_starting_with(text: &str, starts: &[&str]) -> bool {
    let mut lines = text.lines().map(str::trim_start);
    lines.any(|line| starts.iter().any(|start| line.starts_with(start)))
}

/// Attaches tests to the open program, or says why that fails.
fn open_tests(page: &mut Page, tests: &str) {
    let current = page.store.read().lab();
    match TestedProgram::load(current, tests) {
        Ok(tested) => {
            switch_to(page, tested.lab);
            let tests = pluralize(tested.test_count as u64, "test", "tests");
            page.notices.info(format!(
                "The tests file is attached to the program. Press Test to run its {tests}."
            ));
        }
        Err(problem) => {
            let sentence = format!("{}.", problem.trim_end_matches('.'));
            page.notices.error(sentence);
        }
    }
}

/// A program with a tests file.
struct TestedProgram {
    lab: &'static dyn Lab,
    test_count: usize,
}

impl TestedProgram {
    fn load(current: &dyn Lab, tests: &str) -> Result<TestedProgram, String> {
        let Some(program) = current.spec().program else {
            return Err("This is a tests file, so open the program to test first".into());
        };
        let listed = list_tests(tests).map_err(describe_error_in_tests)?;
        let loaded = (PYTHON.load_with_tests)(program.source, None, Some(tests));
        Ok(TestedProgram {
            lab: loaded.map_err(describe_load_error)?,
            test_count: listed.tests.len(),
        })
    }
}

fn describe_error_in_tests(error: ProgramError) -> String {
    format!("The tests file has an error on {error}")
}

fn describe_load_error(error: ProgramError) -> String {
    match error_in_tests(&error) {
        Some(in_tests) => describe_error_in_tests(in_tests),
        None => format!("The program does not load with these tests: {error}"),
    }
}

/// Replaces the open program by the same one with other tests.
fn switch_to(page: &mut Page, lab: &'static dyn Lab) {
    // The editor may have a text that does not load. Opening a run would discard it.
    let rejected_text = current_rejected_edit(page).map(|rejected| rejected.text.clone());
    let is_graded_run = lacks_rules(page.store.read().lab());

    close_tests(page);
    if is_graded_run {
        // The graded run stays open, and the real rules now check it.
        rebuild_with_program(page, lab);
    } else if let Some(session) = page.parse_session(&lab.spec().scenarios[0].json()) {
        // It is still the same item.
        session.document.tree().work.program.set(seen_version(page));
        page.open_session(session);
    }

    if let Some(text) = rejected_text {
        apply_program_source(page, text);
    }
    save_change(page);
    page.screen.sheet = Sheet::Code;
}
