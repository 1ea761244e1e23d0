//! Writes a self-contained HTML file for each student, with a figure and a replay of each failure.
//!
//! Only public scenarios go into it, so it does not reveal the source of the tests.

use super::files::has_extension;
use crate::output::write_file;
use crate::terminal::{Context, Failure};
use crate::testing::worker::Outcome;
use crate::testing::{
    Verdict, failing_run, format_score, format_total, paragraphs, replay_link, safe_file_stem,
};
use lightcone_diagram::write::svg::{escape, with_unique_ids};
use lightcone_grading::TestResult;
use lightcone_guides::link_packing::run_link::percent_encode;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

/// How every feedback file starts. No other file is overwritten.
const PROLOGUE: &str = "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n\
    <meta name=\"generator\" content=\"lightcone grade\">\n";
/// A second line of defence, since the file quotes students' programs and lecturers open it too.
const CONTENT_POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'";
const CAPTION: &str =
    "The smallest failing run that was found. It may leave out some of the test’s actions.";

pub(super) fn is_feedback_file(path: &Path) -> bool {
    let mut start = [0; PROLOGUE.len()];
    has_extension(&path.to_string_lossy(), &["html"])
        && path.symlink_metadata().is_ok_and(|file| file.is_file())
        && File::open(path)
            .and_then(|mut file| file.read_exact(&mut start))
            .is_ok()
        && start == PROLOGUE.as_bytes()
}

pub(super) struct FeedbackFolder {
    /// A file for each program.
    paths: Vec<PathBuf>,
    site: String,
}

/// The first of `anna.html`, `anna-2.html` and so on that is free or holds earlier feedback. Adds
/// each name that it tries to `taken`.
fn choose_path(folder: &Path, program: &str, taken: &mut BTreeSet<String>) -> PathBuf {
    let stem = safe_file_stem(program.rsplit_once('.').map_or(program, |(stem, _)| stem));
    let mut name = format!("{stem}.html");
    let mut number = 1_u64;
    loop {
        // Some file systems ignore case.
        let is_new = taken.insert(name.to_lowercase());
        let path = folder.join(name);
        if is_new && (path.symlink_metadata().is_err() || is_feedback_file(&path)) {
            return path;
        }
        number += 1;
        name = format!("{stem}-{number}.html");
    }
}

impl FeedbackFolder {
    /// Creates the folder, and chooses a file for each of the programs with these names.
    pub(super) fn create<'a>(
        folder: &Path,
        names: impl Iterator<Item = &'a str>,
        site: &str,
    ) -> Result<FeedbackFolder, Failure> {
        fs::create_dir_all(folder).in_file(folder)?;
        let mut taken = BTreeSet::new();
        Ok(FeedbackFolder {
            paths: names
                .map(|name| choose_path(folder, name, &mut taken))
                .collect(),
            site: site.into(),
        })
    }

    pub(super) fn write(&self, index: usize, name: &str, outcome: &Outcome) -> Result<(), Failure> {
        let title = format!("Test results for {}", escape(name));
        let total = format_total(&outcome.report);
        let mut html = format!(
            "{PROLOGUE}<meta http-equiv=\"Content-Security-Policy\" content=\"{CONTENT_POLICY}\">\n\
             <meta name=\"viewport\" content=\"width=device-width\">\n<title>{title}</title>\n<style>\n{}</style>\n\
             <h1>{title}</h1>\n<p><strong>{total}</strong></p>\n",
            include_str!("feedback.css")
        );
        for (number, test) in outcome.report.tests.iter().enumerate() {
            html += &self.section(
                test,
                outcome
                    .figures
                    .get(&number)
                    .map(|svg| with_unique_ids(svg, number)),
            );
        }
        write_file(&self.paths[index], (html + "</html>\n").as_bytes())
    }

    fn section(&self, test: &TestResult, figure: Option<String>) -> String {
        let verdict = Verdict::of(test);
        let label = verdict.label();
        let mark = verdict.symbol();
        let class = label.replace(' ', "-");
        let name = escape(&test.name);
        let score = format_score(test.points(), test.max_points);
        let mut html = format!(
            "<section class=\"{class}\">\n<h2>{mark} {name} <small>{label}, {score}</small></h2>\n"
        );

        if !test.description.is_empty() {
            html += &format!(
                "<p class=\"description\">{}</p>\n",
                escape(&test.description)
            );
        }
        for paragraph in paragraphs(test) {
            html += &format!("<p>{}</p>\n", escape(&paragraph));
        }
        if let Some(svg) = figure {
            html += &format!("<figure>\n{svg}<figcaption>{CAPTION}</figcaption>\n</figure>\n");
        }

        if let Some(run) = failing_run(test) {
            let link = replay_link(&self.site, run);
            let replay =
                link.map(|link| format!("<a href=\"{}\">Replay this run</a> · ", escape(&link)));
            html += &format!(
                "<p>{}<a download=\"{}.lightcone.json\" href=\"data:application/json,{}\">Save this run</a> \
                 and drop the file on Lightcone’s page.</p>\n",
                replay.unwrap_or_default(),
                safe_file_stem(&test.name),
                percent_encode(&run.public_scenario.json_line())
            );
        }
        html + "</section>\n"
    }
}
