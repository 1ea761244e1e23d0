//! `lightcone guide`.

use crate::input::read_text;
use crate::output::{check_outputs, write_file};
use crate::terminal::{Context, Failure, bail, escape_controls, input_error, warn};
use lightcone_base::format::pluralize;
use lightcone_guides::language::{Answer, StepCommand};
use lightcone_guides::{Guide, GuideError, LocatedCommand, check_guide, dry_run, link_packing};
use lightcone_labs::BUILT_IN;
use std::path::{Path, PathBuf};

#[derive(clap::Args)]
#[command(after_help = "\
Plays every step, and prints the answer to each question. Errors give their line (status 2).

Example:
  lightcone guide lesson.md --link https://example.edu/lightcone/")]
pub(crate) struct Options {
    /// A guide or an assignment in Markdown, or - for standard input
    #[arg(value_hint = clap::ValueHint::FilePath)]
    file: PathBuf,
    /// Print a link that contains the students' copy, for the page at this address
    #[arg(long = "link", value_name = "URL")]
    page_url: Option<String>,
    /// Write the students' copy, which leaves out notes and an assignment's solutions
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let stream = check_outputs([&options.file], &[options.output.as_ref()])?;
    let (guide, answers) = read_and_check(&options.file)?;
    if let Some(leak) = &guide.leak {
        bail!("{}:{}: {}", options.file.display(), leak.line, leak.message);
    }
    if let Some(path) = &options.output {
        // Jekyll converts a file whose first line starts front matter.
        let padding = if guide.handout.starts_with("---") {
            "\n"
        } else {
            ""
        };
        write_file(path, format!("{padding}{}", guide.handout).as_bytes())?;
    }
    let Some(site) = &options.page_url else {
        return stream.print(&format_outline(&guide, &answers));
    };
    let link = link_packing::link_with_content(site, &guide.handout).in_file(&options.file)?;
    if link.len() > link_packing::WRITTEN_CHARS_MAX {
        warn("the link is so long that mail programs and learning platforms may cut it off");
    }
    stream.print(&(link + "\n"))
}

/// Parses and rehearses a guide. Also returns the answer to each step's question.
pub(super) fn read_and_check(path: &Path) -> Result<(Guide, Vec<Option<Answer>>), Failure> {
    let report = |errors: Vec<GuideError>| {
        let mut lines = errors
            .iter()
            .map(|e| format!("{}:{}: {}", path.display(), e.line, e.message));
        let last = lines.next_back().unwrap_or_default();
        lines.for_each(warn);
        input_error(last)
    };
    let text = read_text(path)?;
    let written = Guide::parse(BUILT_IN, &text).map_err(report)?;
    let errors = match dry_run(BUILT_IN, &written) {
        Ok(answers) => return Ok((written, answers)),
        Err(errors) => errors,
    };
    let guide = check_guide(BUILT_IN, &text).map_err(report)?;
    let mut changed = commands(&guide)
        .zip(commands(&written))
        .filter(|(new, old)| new != old)
        .peekable();
    if changed.peek().is_none() {
        return Err(report(errors));
    }
    for (LocatedCommand { line, command }, _) in changed {
        if let StepCommand::Load(name) = command {
            let reason = "the guide only works with an earlier edition of this program";
            warn(format!(
                "{}:{line}: {reason}, so it loads {name}",
                path.display()
            ));
        }
    }
    let answers = dry_run(BUILT_IN, &guide).map_err(report)?;
    Ok((guide, answers))
}

fn commands(guide: &Guide) -> impl Iterator<Item = &LocatedCommand> {
    guide.steps.iter().flat_map(|step| &step.commands)
}

fn format_outline(guide: &Guide, answers: &[Option<Answer>]) -> String {
    let mut lines = vec![format!(
        "{}: {}, no errors",
        guide.title,
        pluralize(guide.steps.len() as u64, "step", "steps")
    )];
    for (i, (step, answer)) in guide.steps.iter().zip(answers).enumerate() {
        let result = match (answer, &step.check) {
            (Some(answer), _) => format!(" – answer: {}", answer.text()),
            (_, Some(check)) if check.solution_commands.is_empty() => {
                " – task without a solution to test".into()
            }
            (_, Some(_)) => " – the solution works".into(),
            _ => String::new(),
        };
        lines.push(format!("{:3}. {}{result}", i + 1, step.title));
    }
    lines
        .iter()
        .map(|line| escape_controls(line) + "\n")
        .collect()
}
