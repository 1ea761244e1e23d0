//! Reads, checks and grades guides and assignments, for the page and the command line alike.
//! `docs/guides.md` and `docs/assignments.md` describe the format. All input is untrusted.

mod compat;
mod dry_run;
mod editions;
pub mod glossary;
mod guide;
pub mod language;
pub mod link_packing;
mod mail;
mod markdown;
mod parse;
mod programming;
mod spelling;
pub mod submission;
pub mod task;

pub use dry_run::dry_run;
pub use glossary::{GLOSSARY_STEM, build_glossary};
pub use guide::{
    CommonMistake, Guide, GuideQuestion, GuideStep, GuideTask, LocatedCommand, load_scenario,
};
pub use parse::looks_like_guide;
pub use programming::ProgrammingTask;

use lightcone_scenario::Labs;
use std::path::{Path, PathBuf};

/// The longest run that a guide or a solution may have.
const RECORDS_MAX: u32 = 200_000;

/// The folder with the guides and the glossary.
pub fn guides_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../guides")
}

/// The lab and path of every guide.
pub fn guide_files() -> Result<Vec<(String, PathBuf)>, String> {
    let folder = guides_folder();
    let entries =
        std::fs::read_dir(&folder).map_err(|e| format!("cannot read {}: {e}", folder.display()))?;
    let mut found = Vec::new();
    for path in entries.flatten().map(|entry| entry.path()) {
        let stem = path.file_stem().unwrap_or_default().to_string_lossy();
        if stem != GLOSSARY_STEM && path.extension().is_some_and(|e| e == "md") {
            found.push((stem.into_owned(), path));
        }
    }
    found.sort();
    Ok(found)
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
        Err(errors) => editions::with_earlier_editions(labs, &guide, errors.clone()).ok_or(errors),
    }
}

/// Reads and checks a built-in guide. Errors name the file and line.
pub fn build_guide(labs: Labs, path: &Path) -> Result<Guide, String> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let source = std::fs::read_to_string(path).map_err(|e| format!("guides/{name}: {e}"))?;
    let format_error = |e: &GuideError| format!("guides/{name}:{}: {}", e.line, e.message);
    check_guide(labs, &source).map_err(|errors| {
        errors
            .iter()
            .map(format_error)
            .collect::<Vec<_>>()
            .join("\n")
    })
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
