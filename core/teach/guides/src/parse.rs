//! Parses the Markdown of a guide.
//!
//! A *section* is the lines of one step, from its `##` heading to the next. A *block* is a fenced
//! part of a section that holds instructions, and a *field* is a `key: value` entry in a block or
//! in the front matter. The *handout* is the students' copy. It lacks the *private* lines,
//! which hold notes and an assignment's solutions.

mod front_matter;
mod handout;
mod outline;
mod program_blocks;

pub use outline::{Matches, match_steps};

use crate::guide::{
    CommonMistake, Guide, GuideQuestion, GuideStep, LocatedCommand, check_known_name, load_scenario,
};
use crate::language::{Query, StepCommand};
use crate::markdown::{render_block, render_inline};
use crate::migrations::plain_scenario_block;
use crate::task::{ACTION_KINDS, TaskCheck, TaskCondition};
use crate::{GuideError, error_at, fail_at};
use front_matter::{FrontMatter, Introduction};
use lightcone_base::json::strip_comments;
use lightcone_scenario::{Audience, Labs, Shared};
use program_blocks::ProgramBlocks;
use std::collections::{BTreeMap, BTreeSet};

/// The tags of the fenced blocks that hold instructions.
pub(crate) const BLOCK_TAGS: [&str; 8] = [
    "do", "scenario", "ask", "check", "notes", "program", "tests", "solution",
];
const FENCE: &str = "```";
/// Fifty times the size of the longest built-in guide.
const BYTES_MAX: usize = 500_000;
const STEPS_MAX: usize = 200;

/// A line of a guide.
#[derive(Clone, Copy, Default)]
struct SourceLine<'a> {
    /// Counted from 1.
    line: usize,
    text: &'a str,
}

impl SourceLine<'_> {
    fn is_blank(&self) -> bool {
        self.text.trim().is_empty()
    }
}

fn source_lines(source: &str) -> Vec<SourceLine<'_>> {
    let numbered = (1..).zip(source.trim_start_matches('\u{feff}').lines());
    Vec::from_iter(numbered.map(|(line, text)| SourceLine { line, text }))
}

/// Whether a text has a step, and starts with front matter or, if it has instructions, with a `#`
/// heading.
pub fn looks_like_guide(text: &str) -> bool {
    let has_block = || {
        BLOCK_TAGS
            .iter()
            .any(|tag| text.contains(&format!("\n{FENCE}{tag}")))
    };
    let start = text.trim_start();
    let starts_like_guide = if start.starts_with("---") {
        text.contains("\ntitle:") || has_block()
    } else {
        start.starts_with("# ") && has_block()
    };
    starts_like_guide && text.contains("\n## ")
}

impl Guide {
    /// Parses a guide without running it. Reports the first error of each step.
    pub fn parse(labs: Labs, source: &str) -> Result<Guide, Vec<GuideError>> {
        if source.len() > BYTES_MAX {
            return Err(vec![error_at(1)(format!(
                "a guide may have at most {} kB",
                BYTES_MAX / 1_000
            ))]);
        }
        let lines = source_lines(source);
        let (front_matter, body) = FrontMatter::read(labs, &lines).map_err(|e| vec![e])?;
        let (introduction, body) = Introduction::read(body);
        let Some(id) = front_matter
            .title
            .or(introduction.heading.map(String::from))
        else {
            let problem =
                "a guide must begin with title: … between two lines of ---, or with a # heading";
            return Err(vec![error_at(1)(problem.into())]);
        };
        let sections = split_sections(body, lines.len()).map_err(|e| vec![e])?;
        let mut parser = GuideParser {
            labs,
            guide: Guide {
                title: front_matter::unquoted(&id),
                id,
                description: front_matter.description,
                is_assignment: front_matter.is_assignment,
                ..Guide::default()
            },
            lab: front_matter.lab.or_else(|| implied_lab(labs, &sections)),
            private_lines: BTreeSet::new(),
            public_lines: BTreeMap::new(),
        };

        let mut errors = Vec::new();
        for section in sections {
            match parser.parse_step(section) {
                Ok(step) => parser.guide.steps.push(step),
                Err(e) => errors.push(e),
            }
        }
        if let Some(first_step) = parser.guide.steps.first_mut()
            && let Err(e) = introduction.prepend_to(first_step)
        {
            errors.insert(0, e);
        }
        if !errors.is_empty() {
            // An indented `show:` is read as part of the value above it, and may make that value
            // invalid. If there is such a line, report it before the errors that it may cause.
            errors.splice(..0, parser.guide.leak);
            return Err(errors);
        }

        let mut guide = parser.guide;
        let public = lines.iter().filter_map(|l| {
            let is_private = parser.private_lines.contains(&l.line);
            let replacement = parser.public_lines.get(&l.line);
            let text = replacement
                .map(String::as_str)
                .or((!is_private).then_some(l.text))?;
            Some(SourceLine { line: l.line, text })
        });
        if guide.is_assignment && guide.leak.is_none() {
            guide.leak = public
                .clone()
                .try_for_each(|l| handout::check_public_line(&l))
                .err();
        }
        guide.handout = public.flat_map(|l| [l.text, "\n"]).collect();
        guide.text = lines.iter().flat_map(|l| [l.text, "\n"]).collect();
        Ok(guide)
    }
}

/// The only lab that has all the scenarios named by `load ID`, for a guide whose front matter names
/// none.
fn implied_lab(labs: Labs, sections: &[StepSection<'_>]) -> Option<String> {
    let mut ids = Vec::new();
    for block in sections.iter().flat_map(|section| &section.blocks) {
        // In a `do` block, every line is a command. Elsewhere, commands follow `show:`.
        let prefix = if block.tag == "do" { "" } else { "show:" };
        for line in block.lines {
            if let Some(command) = line.text.strip_prefix(prefix)
                && let Ok(StepCommand::Load(source)) = StepCommand::parse(command)
                && !source.contains(['/', '{'])
            {
                ids.push(source);
            }
        }
    }

    let mut fitting = labs
        .native
        .iter()
        .filter(|lab| ids.iter().all(|id| lab.spec().scenario(id).is_some()));
    let lab = fitting.next()?;
    let is_ambiguous = fitting.next().is_some();
    if is_ambiguous {
        return None;
    }
    Some(lab.spec().id.into())
}

/// The lines of one step.
#[derive(Default)]
struct StepSection<'a> {
    heading: SourceLine<'a>,
    /// The Markdown below the heading. Blocks are replaced by blank lines, which keeps line numbers
    /// correct.
    text: Vec<&'a str>,
    blocks: Vec<Block<'a>>,
}

/// A fenced block with one of the [`BLOCK_TAGS`].
#[derive(Clone, Copy)]
struct Block<'a> {
    /// The line of the opening fence.
    line: usize,
    tag: &'a str,
    lines: &'a [SourceLine<'a>],
}

/// Splits the lines from the first `##` heading on into steps. If there is no step, the error is
/// reported at `last_line`.
fn split_sections<'a>(
    mut lines: &'a [SourceLine<'a>],
    last_line: usize,
) -> Result<Vec<StepSection<'a>>, GuideError> {
    let mut found: Vec<StepSection<'a>> = Vec::new();
    while let Some(&SourceLine { line, text }) = lines.split_off_first() {
        if let Some(title) = text.strip_prefix("## ") {
            if found.len() == STEPS_MAX {
                return fail_at(line, format!("a guide may have at most {STEPS_MAX} steps"));
            }
            found.push(StepSection {
                heading: SourceLine {
                    line,
                    text: title.trim(),
                },
                ..StepSection::default()
            });
            continue;
        }
        let section = found
            .last_mut()
            .expect("the caller removes the lines before the first heading");
        let Some(tag) = text.strip_prefix(FENCE).map(str::trim) else {
            section.text.push(text);
            continue;
        };

        // The next fence must close this block. If it has a tag, it opens another block instead.
        let end = lines.iter().position(|l| l.text.starts_with(FENCE));
        let Some(end) = end.filter(|&end| lines[end].text.trim_end() == FENCE) else {
            return fail_at(line, "this block is not closed");
        };
        if BLOCK_TAGS.contains(&tag) {
            section.blocks.push(Block {
                line,
                tag,
                lines: &lines[..end],
            });
            section.text.extend(std::iter::repeat_n("", end + 2));
        } else if lines[..end]
            .iter()
            .any(|l| l.text.starts_with("until:") || l.text.starts_with("question:"))
        {
            return fail_at(
                line,
                "start a question with ```ask and a task with ```check",
            );
        } else if tag.to_lowercase().contains("solution") {
            // A block with a mistyped tag is shown as code, so the solution would stay in the
            // handout. Reject it instead.
            return fail_at(line, "start a solution with exactly ```solution");
        } else {
            section.text.push(text);
            section.text.extend(lines[..=end].iter().map(|l| l.text));
        }
        lines = &lines[end + 1..];
    }
    if found.is_empty() {
        fail_at(last_line, "there is no step; start one with a ## heading")
    } else {
        Ok(found)
    }
}

/// A `key: value` line. Indented lines continue the value.
struct Field<'a> {
    line: usize,
    /// The last line that continues the value, or else `line`.
    last_line: usize,
    key: &'a str,
    value: String,
}

impl Field<'_> {
    fn number(&self) -> Result<u32, GuideError> {
        self.value
            .parse()
            .or_else(|_| fail_at(self.line, format!("{} takes a whole number", self.key)))
    }
}

fn parse_fields<'a>(lines: &[SourceLine<'a>]) -> Result<Vec<Field<'a>>, GuideError> {
    let mut found = Vec::<Field<'a>>::new();
    let mut keys = BTreeSet::new();
    for &SourceLine { line, text } in lines.iter().filter(|l| !l.is_blank()) {
        let is_indented = text.starts_with([' ', '\t']);
        match (is_indented, found.last_mut(), text.split_once(':')) {
            (true, Some(field), _) => {
                field.value.extend([" ", text.trim()]);
                field.last_line = line;
            }
            (false, _, Some((key, value))) => {
                let key = key.trim();
                // A solution may need several commands, so `show` is the only key that may repeat.
                let is_repeated = !keys.insert(key);
                if is_repeated && key != "show" {
                    return fail_at(line, format!("{key} appears twice"));
                }
                found.push(Field {
                    line,
                    last_line: line,
                    key,
                    value: value.trim().into(),
                });
            }
            _ => return fail_at(line, "expected key: value"),
        }
    }
    Ok(found)
}

/// Removes a field that the block at `first_line` must have.
fn take_required<'a>(
    fields: &mut Vec<Field<'a>>,
    key: &str,
    first_line: usize,
) -> Result<Field<'a>, GuideError> {
    match fields.iter().position(|field| field.key == key) {
        Some(i) => Ok(fields.remove(i)),
        None => fail_at(first_line, format!("the line {key}: … is missing")),
    }
}

struct GuideParser {
    labs: Labs,
    guide: Guide,
    /// The lab of `load` commands that name none.
    lab: Option<String>,
    /// The lines with solutions and notes.
    private_lines: BTreeSet<usize>,
    /// What the handout has in the place of some of them.
    public_lines: BTreeMap<usize, String>,
}

impl GuideParser {
    fn parse_step(&mut self, section: StepSection<'_>) -> Result<GuideStep, GuideError> {
        let SourceLine { line, text: title } = section.heading;
        let mut step = GuideStep {
            line,
            title: title.into(),
            ..GuideStep::default()
        };
        step.html = render_block(&section.text.join("\n"), line + 1, &mut step.links)?;

        let mut program_blocks = ProgramBlocks::default();
        for block @ Block { line, tag, lines } in section.blocks {
            let content = || lines.iter().map(|l| l.text).collect::<Vec<_>>().join("\n");
            if matches!(tag, "notes" | "solution") {
                // The two fences are private too.
                self.private_lines.extend(line..line + lines.len() + 2);
            }
            match tag {
                "scenario" => {
                    let json = strip_comments(&plain_scenario_block(&content()))
                        .map_err(error_at(line))?
                        .trim()
                        .to_string();
                    if !json.starts_with('{') {
                        return fail_at(line, "a scenario block must contain a JSON object");
                    }
                    if let Some(shared) = self.shared_scenario(line, &json)? {
                        self.private_lines.extend(lines.iter().map(|l| l.line));
                        self.public_lines.insert(line + 1, shared.text().into());
                    }
                    // The scenario is opened first, wherever its block is.
                    let command = StepCommand::Load(json);
                    step.commands.insert(0, LocatedCommand { line, command });
                }
                "do" => {
                    for &SourceLine { line, text } in lines.iter().filter(|l| !l.is_blank()) {
                        let located = self.parse_command(line, text)?;
                        if let StepCommand::Load(json) = &located.command
                            && json.starts_with('{')
                            && let Some(shared) = self.shared_scenario(line, json)?
                        {
                            self.public_lines
                                .insert(line, format!("load {}", shared.json_line()));
                        }
                        step.commands.push(located);
                    }
                }
                "notes" => {
                    step.notes = format!("{}\n\n{}", step.notes, content()).trim().into();
                }
                "program" | "tests" | "solution" => program_blocks.add(block)?,
                "ask" | "check" if step.question.is_some() || step.check.is_some() => {
                    return fail_at(line, "a step may have only one ask or check block");
                }
                "ask" => step.question = Some(parse_question(line, lines, &mut step)?),
                _ => step.check = Some(self.parse_check(line, lines, &mut step)?),
            }
        }
        program_blocks.add_commands(&mut step)?;

        self.load_start(&mut step)?;
        Ok(step)
    }

    /// What readers get instead of a pasted scenario, if it has notes. One with tests is a leak:
    /// without their rules, readers would not see the run that the author has checked.
    fn shared_scenario(&mut self, line: usize, json: &str) -> Result<Option<Shared>, GuideError> {
        let scenario = load_scenario(self.labs, json).map_err(error_at(line))?;
        if scenario.has_hidden_tests() {
            let advice = "students would see this scenario's tests; remove \"tests\" from its \
                          setup, and move the rules that they may see into its program";
            self.guide.leak.get_or_insert(error_at(line)(advice.into()));
            return Ok(None);
        }
        if !scenario.has_speaker_notes() {
            return Ok(None);
        }
        Ok(Shared::new(&scenario, Audience::Reader))
    }

    /// Loads the scenario that the step opens, if it opens one.
    fn load_start(&self, step: &mut GuideStep) -> Result<(), GuideError> {
        for (i, LocatedCommand { line, command }) in step.commands.iter().enumerate() {
            let StepCommand::Load(source) = command else {
                continue;
            };
            if i > 0 {
                return fail_at(
                    *line,
                    "a step may open only one scenario, and must do so first",
                );
            }
            step.start = Some(load_scenario(self.labs, source).map_err(error_at(*line))?);
        }
        Ok(())
    }

    /// Parses a command, and completes `load ID` to `load LAB/ID`.
    fn parse_command(&self, line: usize, text: &str) -> Result<LocatedCommand, GuideError> {
        let mut command = StepCommand::parse(text).map_err(error_at(line))?;
        if let StepCommand::Load(id) = &mut command
            && !id.contains(['/', '{'])
        {
            let Some(lab) = &self.lab else {
                return fail_at(
                    line,
                    format!("write load LAB/{id}, or add lab: LAB to the front matter"),
                );
            };
            *id = format!("{lab}/{id}");
        }
        Ok(LocatedCommand { line, command })
    }

    fn parse_check(
        &mut self,
        first_line: usize,
        lines: &[SourceLine<'_>],
        step: &mut GuideStep,
    ) -> Result<TaskCheck, GuideError> {
        // An indented `show:` would continue the field above it, where students could read it.
        if let Some(SourceLine { line, .. }) =
            lines.iter().find(|l| handout::is_indented_show(l.text))
        {
            self.guide.leak.get_or_insert_with(|| {
                error_at(*line)("remove the indentation before show:".into())
            });
        }

        let mut fields = parse_fields(lines)?;
        let until = take_required(&mut fields, "until", first_line)?;
        let mut check = TaskCheck {
            line: until.line,
            condition: TaskCondition::parse(&until.value).map_err(error_at(until.line))?,
            is_start_fixed: self.guide.is_assignment,
            actions_max: None,
            allowed_actions: Vec::new(),
            points: 1,
            hint: String::new(),
            done_feedback: String::new(),
            solution_commands: Vec::new(),
        };

        let is_programming = check.condition == TaskCondition::Tests;
        if is_programming && !self.guide.is_assignment {
            return fail_at(
                check.line,
                "until: tests needs the line kind: assignment in the front matter",
            );
        }

        for field in fields {
            let line = field.line;
            let value = &field.value;
            match field.key {
                key @ ("actions" | "allow" | "show") if is_programming => {
                    return fail_at(
                        line,
                        format!("a programming task takes until, points, hint and done, not {key}"),
                    );
                }
                "hint" => check.hint = render_inline(value, line, &mut step.links)?,
                "done" => check.done_feedback = render_inline(value, line, &mut step.links)?,
                "actions" => check.actions_max = Some(field.number()?),
                "points" => check.points = field.number()?,
                "allow" => {
                    for kind in value.split([' ', ',']).filter(|kind| !kind.is_empty()) {
                        check_known_name("action", kind, ACTION_KINDS).map_err(error_at(line))?;
                        check.allowed_actions.push(kind.into());
                    }
                }
                "show" => {
                    check
                        .solution_commands
                        .push(self.parse_command(line, value)?);
                    if self.guide.is_assignment {
                        self.private_lines.extend(line..=field.last_line);
                    }
                }
                key => {
                    let known = "until, actions, allow, points, hint, done and show";
                    return fail_at(line, format!("a check block takes {known}, not {key}"));
                }
            }
        }
        Ok(check)
    }
}

fn parse_question(
    first_line: usize,
    lines: &[SourceLine<'_>],
    step: &mut GuideStep,
) -> Result<GuideQuestion, GuideError> {
    let mut fields = parse_fields(lines)?;
    let mut html = |field: &Field<'_>| render_inline(&field.value, field.line, &mut step.links);
    let mut take = |key| take_required(&mut fields, key, first_line);
    let text = take("question")?;
    let answer = take("answer")?;
    let right = take("right")?;
    let mut question = GuideQuestion {
        line: answer.line,
        html: html(&text)?,
        query: Query::parse(&answer.value).map_err(error_at(answer.line))?,
        correct_feedback: html(&right)?,
        choices: Vec::new(),
        wrong_feedback: String::new(),
        mistakes: Vec::new(),
    };
    for field in fields {
        match (field.key, field.key.strip_prefix("wrong ")) {
            (_, Some(given)) => question.mistakes.push(CommonMistake {
                line: field.line,
                answer: given.trim().into(),
                explanation: html(&field)?,
            }),
            ("wrong", _) => question.wrong_feedback = html(&field)?,
            ("choices", _) => {
                question.choices = field
                    .value
                    .split('|')
                    .map(|choice| choice.trim().into())
                    .collect()
            }
            (key, _) => {
                let known = "question, answer, choices, right and wrong";
                return fail_at(field.line, format!("an ask block takes {known}, not {key}"));
            }
        }
    }
    Ok(question)
}
