//! The student's programs for the programming tasks of an assignment.
//!
//! They are kept as text, because they may not load, or may never finish loading. Only the Test
//! button runs their tests.

use super::{GuidePlayer, StepOutcome};
use crate::session::Session;
use lightcone_guides::ProgrammingTask;
use lightcone_spec::Program;
use xxhash_rust::xxh64::xxh64;

/// The student's work on one programming task.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaskProgram {
    /// The latest text in the editor; `None` until the starter code is edited.
    pub source: Option<String>,
    /// The fingerprint of the last version that passed all tests.
    pub passed_version: Option<u64>,
}

/// Includes the tests, because the lecturer may correct them.
fn fingerprint(task: ProgrammingTask, source: &str) -> u64 {
    xxh64(source.as_bytes(), xxh64(task.tests.as_bytes(), 0))
}

impl TaskProgram {
    fn text(&self, task: ProgrammingTask) -> &str {
        self.source.as_deref().unwrap_or(task.starter)
    }

    /// Whether the latest text has passed all tests.
    pub fn has_passed(&self, task: ProgrammingTask) -> bool {
        self.source
            .as_ref()
            .is_some_and(|source| self.passed_version == Some(fingerprint(task, source)))
    }
}

impl GuidePlayer {
    /// A step's programming task and its position among all tasks.
    fn programming_task_at(&self, step: usize) -> Option<(usize, ProgrammingTask)> {
        let task = self.guide.steps[step].programming_task()?;
        Some((
            self.guide
                .tasks()
                .position(|task| task.step_index == step)?,
            task,
        ))
    }

    /// The student's work on a step, if that is a programming task.
    pub fn task_program(&self, step: usize) -> Option<(&TaskProgram, ProgrammingTask)> {
        let (index, task) = self.programming_task_at(step)?;
        Some((self.results.programs.get(index)?, task))
    }

    /// The open program, if it belongs to the current step's programming task.
    pub(super) fn open_task_program(&self, s: &Session) -> Option<Program> {
        let task = self.step().programming_task()?;
        s.document
            .program()
            .filter(|program| task.shares_tests_with(*program))
    }

    /// The text that belongs in the editor, if the current step is a programming task and it is
    /// open.
    pub(crate) fn program_to_edit(&self, s: &Session) -> Option<String> {
        let (program, task) = self
            .open_task_program(s)
            .and(self.task_program(self.current_step))?;
        Some(program.text(task).into())
    }

    /// Keeps the editor's text, whether or not it loads. Returns whether it belongs to a
    /// programming task.
    pub(crate) fn record_program_edit(&mut self, s: &Session, text: &str) -> bool {
        let Some((index, task)) = self
            .open_task_program(s)
            .and(self.programming_task_at(self.current_step))
        else {
            return false;
        };
        let program = &mut self.results.programs[index];
        if program.text(task) != text {
            program.source = Some(text.into());
        }
        true
    }

    /// Takes the restored run's program only if none is stored, since the address may have an older
    /// version.
    pub(super) fn resume_program(&mut self, s: &Session) {
        self.running_source = self.open_task_program(s).map(|program| program.source);
        let is_unedited = self
            .task_program(self.current_step)
            .is_some_and(|(program, _)| program.source.is_none());
        if let Some(source) = self.running_source
            && is_unedited
        {
            self.record_program_edit(s, source);
        }
    }

    /// Follows the changes that do not come from the editor, such as Undo, and updates the tick.
    pub(super) fn check_program_progress(&mut self, s: &Session) {
        // An unchanged program must not replace a later text that does not load.
        if let Some(Program { source, .. }) = self.open_task_program(s)
            && self.running_source.replace(source) != Some(source)
        {
            self.record_program_edit(s, source);
        }
        self.progress[self.current_step].is_task_done = self
            .task_program(self.current_step)
            .is_some_and(|(program, task)| program.has_passed(task));
    }

    /// Records that a program has passed all its tests. The student may have moved to another step
    /// meanwhile.
    pub(crate) fn record_passed_tests(&mut self, tested: Program) {
        for step in 0..self.guide.steps.len() {
            let Some((index, task)) = self.programming_task_at(step) else {
                continue;
            };
            let program = &mut self.results.programs[index];
            if program.text(task) == tested.source && task.is_graded_as(tested) {
                let passed_version = Some(fingerprint(task, tested.source));
                *program = TaskProgram {
                    source: Some(tested.source.into()),
                    passed_version,
                };
                self.results.outcomes[step] = StepOutcome::Right;
            }
        }
    }

    /// Forgets the student's program for a step.
    pub(super) fn reset_program(&mut self, step: usize) {
        if let Some((index, _)) = self.programming_task_at(step) {
            self.results.programs[index] = TaskProgram::default();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tick_holds_only_for_the_text_and_the_tests_that_passed() {
        let task = ProgrammingTask {
            starter: "starter",
            tests: "tests",
        };
        let passed_version = Some(fingerprint(task, "solution"));
        let program = |source: &str| TaskProgram {
            source: Some(source.into()),
            passed_version,
        };
        assert!(program("solution").has_passed(task));
        assert!(!program("edited").has_passed(task));
        assert!(!program("solution").has_passed(ProgrammingTask {
            tests: "corrected",
            ..task
        }));
    }
}
