//! Reads, checks and grades guides and assignments, for the page and the command line alike.
//! `docs/guides.md` and `docs/assignments.md` describe the format. All input is untrusted.

mod dry_run;
pub mod glossary;
mod guide;
pub mod language;
pub mod link_packing;
mod mail;
mod markdown;
mod migrations;
mod parse;
mod programming;
mod spelling;
pub mod submission;
pub mod task;

pub use dry_run::dry_run;
pub use glossary::build_glossary;
pub use guide::{
    CommonMistake, Guide, GuideQuestion, GuideStep, GuideTask, LocatedCommand, load_scenario,
};
pub use parse::{Matches, looks_like_guide, match_steps};
pub use programming::ProgrammingTask;

use lightcone_scenario::Labs;
use std::path::{Path, PathBuf};

/// The longest run that a guide or a solution may have.
const RECORDS_MAX: u32 = 200_000;

/// The folder with the guides and the glossary.
pub fn guides_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../guides")
}

/// Parses a guide and makes a dry run of it. Reports the first error of each step.
///
/// Unlike [`dry_run()`], it does not run the tests of programming tasks, which would freeze the
/// page. If the guide only works with an earlier edition of a gallery program, the result loads
/// that edition.
pub fn check_guide(labs: Labs, source: &str) -> Result<Guide, Vec<GuideError>> {
    let guide = Guide::parse(labs, source)?;
    match dry_run::play_steps(labs, &guide) {
        Ok(_) => Ok(guide),
        Err(errors) => {
            migrations::with_earlier_editions(labs, &guide, errors.clone()).ok_or(errors)
        }
    }
}

/// An error in a Markdown file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuideError {
    /// Counted from 1.
    pub line: usize,
    pub message: String,
}

fn fail_at<T>(line: usize, message: impl Into<String>) -> Result<T, GuideError> {
    Err(GuideError {
        line,
        message: message.into(),
    })
}

/// Attaches a line to an error message.
fn error_at(line: usize) -> impl Fn(String) -> GuideError {
    move |message| GuideError { line, message }
}
