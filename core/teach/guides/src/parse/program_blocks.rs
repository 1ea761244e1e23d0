//! The Python blocks of a programming task.

use super::Block;
use crate::guide::{GuideStep, LocatedCommand};
use crate::language::StepCommand;
use crate::programming::first_scenario_json;
use crate::task::TaskCondition;
use crate::{GuideError, fail_at};
use lightcone_grading::list_tests;
use lightcone_program::error_in_tests;
use lightcone_spec::ProgramError;

/// A step's `program`, `tests` and `solution` blocks.
#[derive(Default)]
pub(super) struct ProgramBlocks<'a>(Vec<Block<'a>>);

impl<'a> ProgramBlocks<'a> {
    pub(super) fn add(&mut self, block: Block<'a>) -> Result<(), GuideError> {
        if self.find(block.tag).is_some() {
            return fail_at(
                block.line,
                format!("a step may have only one {} block", block.tag),
            );
        }
        self.0.push(block);
        Ok(())
    }

    fn find(&self, tag: &str) -> Option<&Block<'a>> {
        self.0.iter().find(|block| block.tag == tag)
    }

    /// Makes a programming task open its starter code, and its solution command open the lecturer's
    /// program.
    pub(super) fn add_commands(&self, step: &mut GuideStep) -> Result<(), GuideError> {
        let Some(check) = step
            .check
            .as_mut()
            .filter(|check| check.condition == TaskCondition::Tests)
        else {
            return self.0.first().map_or(Ok(()), |Block { line, tag, .. }| {
                fail_at(
                    *line,
                    format!("a {tag} block needs a check block with until: tests"),
                )
            });
        };
        let (Some(starter), Some(tests)) = (self.find("program"), self.find("tests")) else {
            return fail_at(
                check.line,
                "until: tests needs a program block with the starter code, and a tests block",
            );
        };
        if let Some(other) = step
            .commands
            .iter()
            .find(|c| matches!(c.command, StepCommand::Load(_)))
        {
            return fail_at(
                other.line,
                "a programming task opens its starter code, so it cannot open a scenario",
            );
        }
        let tests_source = source(tests);
        list_tests(&tests_source).map_err(|error| locate(tests, error))?;

        step.commands
            .insert(0, load_command(starter, tests, &tests_source)?);
        if let Some(solution) = self.find("solution") {
            let load = load_command(solution, tests, &tests_source)?;
            check.solution_commands.push(load);
        }
        Ok(())
    }
}

/// The command that opens the first scenario of `tests` with the code in `program`.
fn load_command(
    program: &Block<'_>,
    tests: &Block<'_>,
    tests_source: &str,
) -> Result<LocatedCommand, GuideError> {
    match first_scenario_json(&source(program), tests_source) {
        Ok(json) => Ok(LocatedCommand {
            line: program.line,
            command: StepCommand::Load(json),
        }),
        Err(error) => match error_in_tests(&error) {
            Some(error) => Err(locate(tests, error)),
            None => Err(locate(program, error)),
        },
    }
}

fn source(block: &Block<'_>) -> String {
    block
        .lines
        .iter()
        .flat_map(|line| [line.text, "\n"])
        .collect()
}

/// Converts a line of a block to a line of the guide.
fn locate(block: &Block<'_>, error: ProgramError) -> GuideError {
    GuideError {
        line: block.line + block.lines.len().min(error.line as usize),
        message: error.message,
    }
}
