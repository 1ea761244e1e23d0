//! Keeps stored guides and answers working.
//!
//! An *edition* is one version of the source of a program in the gallery. A step that loads a
//! scenario without naming an edition leaves the edition *open*.

use crate::dry_run::play_steps;
use crate::language::StepCommand;
use crate::{Guide, GuideError, GuideStep, load_scenario};
use lightcone_program::Edition;
use lightcone_scenario::{Labs, Scenario};
use std::borrow::Cow;

const DOUBLE_QUOTES: [char; 6] = ['"', '“', '”', '„', '«', '»'];

/// A scenario block without the marks of a word processor or a chat, which earlier releases accepted.
/// Guides are stored as they were typed, and a student cannot correct one.
pub(crate) fn plain_scenario_block(block: &str) -> String {
    let mut plain = String::new();
    // The quote that opened the current string. Between straight quotes, curly ones are text.
    let mut opening = None;
    let mut is_escaped = false;
    let is_fence = |line: &&str| line.trim_start().starts_with("~~~");
    for line in block.lines().filter(|line| !is_fence(line)) {
        for c in line.chars() {
            let is_quote = DOUBLE_QUOTES.contains(&c);
            let is_space = c.is_whitespace() || matches!(c, '\u{200b}' | '\u{feff}');
            let straight = match opening {
                Some('"') => c,
                _ if is_quote => '"',
                None if is_space => ' ',
                _ => c,
            };
            if straight == '"' && !is_escaped {
                opening = opening.xor(Some(c));
            }
            is_escaped = !is_escaped && c == '\\';
            plain.push(straight);
        }
        // No string spans lines, but a comment may have a lone quote.
        opening = None;
        plain.push('\n');
    }
    plain
}

/// A task's `start` for a student who had the program `source`, if that is another edition of the
/// task's program.
pub(crate) fn start_with_source(start: &Scenario, source: &str) -> Option<Scenario> {
    Edition::of(start)?
        .other_with_source(source)?
        .counterpart(start)
}

/// The start that a student's scenario is compared with: its counterpart if the student had another
/// edition of the program, or else `start` itself.
pub(crate) fn start_for<'a>(start: &'a Scenario, scenario: &Scenario) -> Cow<'a, Scenario> {
    let program = if scenario.lab != start.lab {
        scenario.lab.spec().program
    } else {
        None
    };
    program
        .and_then(|program| start_with_source(start, program.source))
        .map_or(Cow::Borrowed(start), Cow::Owned)
}

/// The guide with the latest editions in which it has no errors, or `None` if going back does not
/// help. `errors` are those of the guide as `written`.
pub(crate) fn with_earlier_editions(
    labs: Labs,
    written: &Guide,
    mut errors: Vec<GuideError>,
) -> Option<Guide> {
    let mut guide = written.clone();
    loop {
        // Find the step that opened the scenario in which the first error occurs.
        let line = errors.first()?.line;
        let index = guide
            .steps
            .iter()
            .rposition(|step| step.line <= line && step.start.is_some())?;
        if !leaves_edition_open(&written.steps[index]) {
            return None;
        }

        // Move all steps that use this edition without naming it to the previous one, and retry.
        let failing = edition_of(&guide.steps[index])?;
        for (step, as_written) in guide.steps.iter_mut().zip(&written.steps) {
            if leaves_edition_open(as_written) && edition_of(step) == Some(failing) {
                go_back_one_edition(labs, step, failing)?;
            }
        }
        match play_steps(labs, &guide) {
            Ok(_) => return Some(guide),
            Err(remaining) => errors = remaining,
        }
    }
}

fn edition_of(step: &GuideStep) -> Option<Edition> {
    Edition::of(step.start.as_ref()?)
}

/// Whether a step loads a scenario by a name without an edition.
fn leaves_edition_open(step: &GuideStep) -> bool {
    let first = step.commands.first().map(|first| &first.command);
    matches!(first, Some(StepCommand::Load(name)) if !name.contains(['{', '@']))
}

/// Makes a step and its solution load the edition before `edition`. `None` if there is no such
/// edition, or if a scenario does not load.
fn go_back_one_edition(labs: Labs, step: &mut GuideStep, edition: Edition) -> Option<()> {
    // An edition is recognised by its text, so going back to an identical one would never end.
    let previous = edition
        .previous()
        .filter(|previous| previous.lab() != edition.lab())?;
    let solution = step
        .check
        .iter_mut()
        .flat_map(|check| &mut check.solution_commands);
    for (index, located) in step.commands.iter_mut().chain(solution).enumerate() {
        let StepCommand::Load(name) = &mut located.command else {
            continue;
        };
        if !name.contains('{') && Edition::of(&load_scenario(labs, name).ok()?) == Some(edition) {
            *name = format!("{previous}/{}", name.rsplit('/').next()?);
        }
        // Only a step's first command opens its start.
        if index == 0 {
            step.start = Some(load_scenario(labs, name).ok()?);
        }
    }
    Some(())
}
