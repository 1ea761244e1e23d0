//! Connects a programming task to the editor and the Test button.

use super::with_player;
use crate::features::program::{self, ProgramCommand};
use crate::page::screen::Sheet;
use crate::page::{PROGRAM_COMMAND_BUDGET_MS, Page};
use lightcone_grading::TestReport;
use lightcone_protocol::Lab;
use lightcone_spec::Program;
use lightcone_split::split_point;

/// Keeps the results of one task's tests from being shown beside another task. `lab` is about to
/// open.
pub(super) fn close_other_test_results(page: &mut Page, lab: Option<&'static dyn Lab>) {
    let tests = |lab: &dyn Lab| lab.spec().program?.tests;
    let open_tests = tests(page.store.read().lab());
    if let Some(lab) = lab.filter(|lab| tests(*lab) != open_tests) {
        program::before_opening(page, lab);
    }
}

/// Puts the student's program into the editor, if the current step is a programming task.
pub(super) fn open_task_program(page: &mut Page) {
    let Some(text) = with_player(page, |player, s| player.program_to_edit(s)).flatten() else {
        return;
    };
    // A text that hangs must leave the page usable.
    let _non_blocking = page.platform.limit_program_time(PROGRAM_COMMAND_BUDGET_MS);
    // Undo must not lead to the starter code, which would replace the student's program.
    page.store.change(|s| s.document.set_guide_acting(true));
    program::apply_program_source(page, text);
    page.store.change(|s| s.document.set_guide_acting(false));
    page.screen.sheet = Sheet::Code;
}

/// Keeps the editor's text for the current programming task.
#[split_point("tools")]
pub(crate) fn on_program_command(page: &Page, command: &ProgramCommand) {
    if let ProgramCommand::Type(text) | ProgramCommand::Edit(text) = command
        && with_player(page, |player, s| player.record_program_edit(s, text)) == Some(true)
    {
        render_guide_again(page);
    }
}

/// Marks a programming task as solved if its latest program has passed all its tests.
pub(crate) fn on_tests_finished(page: &mut Page, program: Program, report: &TestReport) {
    let has_passed = !report.tests.is_empty() && report.all_passed();
    if has_passed && with_player(page, |player, _| player.record_passed_tests(program)).is_some() {
        super::check_progress(page);
        render_guide_again(page);
    }
}

/// The guide's panel renders only when the session has a new version.
fn render_guide_again(page: &Page) {
    page.store.mark_changed();
}
