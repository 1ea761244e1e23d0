//! What `test` and `grade --tests` share: testing one program in a child process, and describing
//! the results.

pub(crate) mod worker;

use crate::input::read_text;
use crate::terminal::{Context, Failure};
use lightcone_base::decode::decode;
use lightcone_grading::{
    FailingRun, TestReport, TestResult, TestStatus, format_points, list_tests,
};
use lightcone_guides::link_packing::{READ_CHARS_MAX, run_link};
use lightcone_labs::PROGRAMMABLE;
use std::io::Read;
use std::path::Path;

/// Far more than a program may have, so that the interpreter reports its own limit for anything
/// plausible.
pub(crate) const PROGRAM_BYTES_MAX: u64 = 1 << 20;

/// A tests file that loads.
pub(crate) struct TestsFile {
    pub source: String,
    /// Its tests, all pending.
    pub listing: TestReport,
}

impl TestsFile {
    pub(crate) fn read(path: &Path) -> Result<TestsFile, Failure> {
        let source = read_text(path)?;
        let listing = list_tests(&source).in_file(path)?;
        Ok(TestsFile { source, listing })
    }
}

/// Reads a student's program. The error is a clause that says why it is unreadable.
pub(crate) fn read_program(reader: impl Read) -> Result<String, String> {
    let mut bytes = Vec::new();
    reader
        .take(PROGRAM_BYTES_MAX + 1)
        .read_to_end(&mut bytes)
        .map_err(|e| e.to_string())?;
    let too_large = || format!("it is larger than {} MB", PROGRAM_BYTES_MAX >> 20);
    if bytes.len() as u64 > PROGRAM_BYTES_MAX {
        return Err(too_large());
    }
    // Decoding also unpacks gzip.
    Some(decode(&bytes)?.text)
        .filter(|text| text.len() as u64 <= PROGRAM_BYTES_MAX)
        .ok_or_else(too_large)
}

/// Such as "2 of 3 points".
pub(crate) fn format_score(points: f64, max_points: f64) -> String {
    let [points, max_points] = [points, max_points].map(format_points);
    format!(
        "{points} of {max_points} {}",
        if max_points == "1" { "point" } else { "points" }
    )
}

/// Such as "1 of 2 tests passed, 3 of 4 points".
pub(crate) fn format_total(report: &TestReport) -> String {
    format!(
        "{}, {}",
        report.summary(),
        format_score(report.points(), report.max_points())
    )
}

#[derive(Clone, Copy)]
pub(crate) enum Verdict {
    Passed,
    Failed,
    NotChecked,
}

impl Verdict {
    pub(crate) fn of(test: &TestResult) -> Verdict {
        match test.status {
            TestStatus::Passed { .. } => Verdict::Passed,
            TestStatus::Unchecked { .. } => Verdict::NotChecked,
            TestStatus::Pending | TestStatus::Failed { .. } => Verdict::Failed,
        }
    }

    pub(crate) fn label(self) -> &'static str {
        match self {
            Verdict::Passed => "passed",
            Verdict::Failed => "failed",
            Verdict::NotChecked => "not checked",
        }
    }

    pub(crate) fn symbol(self) -> char {
        match self {
            Verdict::Passed => '✓',
            Verdict::Failed => '✗',
            Verdict::NotChecked => '?',
        }
    }
}

pub(crate) fn failing_run(test: &TestResult) -> Option<&FailingRun> {
    match &test.status {
        TestStatus::Failed { run, .. } => run.as_deref(),
        _ => None,
    }
}

/// The paragraphs about a result: the notes of a passed test, or why it failed and how.
pub(crate) fn paragraphs(test: &TestResult) -> Vec<String> {
    match &test.status {
        TestStatus::Pending => Vec::new(),
        TestStatus::Passed { .. } | TestStatus::Unchecked { .. } => test.notes(),
        TestStatus::Failed { explain, run } => {
            // The story ends with the violation, which has just been explained.
            let sentences = run
                .iter()
                .flat_map(|run| &run.story)
                .filter(|sentence| !explain.contains(*sentence));
            let story = sentences.map(String::as_str).collect::<Vec<_>>().join(" ");
            [explain.clone(), story]
                .into_iter()
                .filter(|paragraph| !paragraph.is_empty())
                .collect()
        }
    }
}

/// A link that opens a failing run at its violation, in the page at `site`. `None` if the page
/// would refuse its length.
pub(crate) fn replay_link(site: &str, run: &FailingRun) -> Option<String> {
    let fields = [("moment", "violation.1".into())];
    let fragment =
        run_link::write_fragment(PROGRAMMABLE[0].spec().id, &run.public_scenario, &fields);
    (fragment.len() <= READ_CHARS_MAX)
        .then(|| format!("{}#{fragment}", site.split('#').next().unwrap_or(site)))
}

/// Turns any text into a file name that is valid everywhere and cannot leave its folder.
pub(crate) fn safe_file_stem(text: &str) -> String {
    const BYTES_MAX: usize = 180;
    let safe: String = text
        .chars()
        .map(|c| {
            if c.is_alphanumeric() || " -_.".contains(c) {
                c
            } else {
                '_'
            }
        })
        .collect();
    let stem = safe[..safe.floor_char_boundary(BYTES_MAX)].trim_matches(['.', ' ']);
    if stem.is_empty() {
        "_".into()
    } else {
        stem.into()
    }
}
