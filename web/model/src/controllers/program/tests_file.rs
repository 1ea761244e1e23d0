//! Tells tests files from programs, and attaches them to the open program.

use super::testing::has_hidden_tests;
use super::{
    apply_program_source, close_tests, current_rejected_edit, open_program, rebuild_with_program,
};
use crate::page::Page;
use crate::screen::Sheet;
use lightcone_base::format::pluralize;
use lightcone_grading::list_tests;
use lightcone_program::{PYTHON, error_in_tests};
use lightcone_spec::ProgramError;

/// Opens a program, a tests file, or one of each.
pub(super) fn open_files(page: &mut Page, texts: Vec<String>) {
    let (mut tests, mut programs): (Vec<_>, Vec<_>) =
        texts.into_iter().partition(|text| is_tests_file(text));
    if tests.len() > 1 || programs.len() > 1 {
        return page
            .notices
            .error("Open at most one program and one tests file at a time.".to_string());
    }
    if let Some(program) = programs.pop() {
        open_program(page, program);
    }
    if let Some(tests) = tests.pop()
        && let Err(problem) = attach(page, &tests)
    {
        page.notices
            .error(format!("{}.", problem.trim_end_matches('.')));
    }
}

/// Judges mostly by the text, so that a tests file with an error does not replace the program.
fn is_tests_file(text: &str) -> bool {
    let has_line = |starts: &[&str]| {
        text.lines().any(|line| {
            starts
                .iter()
                .any(|start| line.trim_start().starts_with(start))
        })
    };
    let has_handler = text
        .lines()
        .any(|line| line.contains("def on_") && line.contains("(self"));
    let has_process =
        has_handler || has_line(&["class Process:", "class Process(", "def start(self"]);
    // Another class is either a role or a helper of the rules.
    let has_only_helpers =
        || !has_line(&["class "]) || list_tests(text).is_ok() && (PYTHON.load)(text, None).is_err();
    has_line(&["def scenario_", "def always_", "def finally_"])
        && !has_process
        && has_only_helpers()
}

fn attach(page: &mut Page, tests: &str) -> Result<(), String> {
    let current = page.store.read().lab();
    let program = current
        .spec()
        .program
        .ok_or("This is a tests file, so open the program to test first")?;
    let in_tests = |error: ProgramError| format!("The tests file has an error on {error}");
    let count = list_tests(tests).map_err(in_tests)?.tests.len();
    let lab = (PYTHON.load_with_tests)(program.source, None, Some(tests)).map_err(|error| {
        error_in_tests(&error).map_or_else(
            || format!("The program does not load with these tests: {error}"),
            in_tests,
        )
    })?;
    let rejected_text = current_rejected_edit(page).map(|rejected| rejected.text.clone());
    close_tests(page);
    if has_hidden_tests(current) {
        // The graded run stays open, and the real rules now check it.
        rebuild_with_program(page, lab);
    } else {
        page.open_scenario_json(&lab.spec().scenarios[0].json());
    }
    if let Some(text) = rejected_text {
        apply_program_source(page, text);
    }
    page.screen.sheet = Sheet::Code;
    let tests = pluralize(count as u64, "test", "tests");
    page.notices.info(format!(
        "The tests file is attached to the program. Press Test to run its {tests}."
    ));
    Ok(())
}
