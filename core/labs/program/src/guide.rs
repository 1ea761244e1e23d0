//! The guide "Build it yourself", from an empty program to Ricart–Agrawala.
//!
//! Each file has the step's instruction as its docstring, then the solution, then the checks. The
//! first line of the user's program names the step, so links and saved files keep it.

use crate::examples::split_docstring;

/// Steps are counted from 1. File 0 is the program before the first step.
pub const STEPS: usize = FILES.len() - 1;

macro_rules! files {
    ($($step:literal)+) => { &[$(include_str!(concat!("../../../../programs/build-it-yourself/", $step, ".py"))),+] };
}

const FILES: &[&str] = files!("0-start" "1-state" "2-leave" "3-ask" "4-wait" "5-defer" "6-defer-waiting" "7-number" "8-highest");
const TITLE_PREFIX: &str = "Build it yourself: step ";
const CHECKS_MARKER: &str = "\n# Checks";

/// The step that a program is at, if it belongs to the guide.
pub fn step_of(text: &str) -> Option<usize> {
    let step = split_docstring(text)
        .0
        .strip_prefix(TITLE_PREFIX)?
        .split(' ')
        .next()?
        .parse()
        .ok()?;
    (1..=STEPS).contains(&step).then_some(step)
}

/// What to do in a step.
pub fn instruction(step: usize) -> &'static str {
    split_docstring(FILES[step]).0
}

/// The code of a program with the checks of a step.
pub fn with_checks_for_step(text: &str, step: usize) -> String {
    let code = split_docstring(text).1;
    let code = code
        .rsplit_once(CHECKS_MARKER)
        .map_or(code, |(code, _)| code);
    let checks = FILES[step]
        .rsplit_once(CHECKS_MARKER)
        .map_or("", |(_, checks)| checks);
    format!("\"\"\"{TITLE_PREFIX}{step} of {STEPS}.\"\"\"{code}{CHECKS_MARKER}{checks}")
}

/// The program that the user starts with.
pub fn initial_program() -> String {
    with_checks_for_step(FILES[0], 1)
}

/// A program that passes a step.
pub fn solution(step: usize) -> String {
    with_checks_for_step(FILES[step], step)
}
