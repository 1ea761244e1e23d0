//! Decides which ignored Rust tests can run on this machine.
//!
//! A running test cannot report itself as skipped: returning early counts as passing. So a test
//! that needs a tool or the external data has `#[ignore = "reason"]`, and `cargo xtask test` runs
//! it in a second pass if it has what it needs. That pass also runs the tests that are too [`LONG`]
//! for `cargo test`. The reason `slow` keeps a test for `--full`.

use crate::process::{command, output};
use crate::tools::typst;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The variable that names the folder of public data with known answers.
pub(crate) const DATA: &str = "LIGHTCONE_DATA";
const SLOW: &str = "slow";
/// The reason for a test of several seconds.
const LONG: &str = "long: cargo xtask test runs it";

/// A test that libtest reported as ignored.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct IgnoredTest {
    pub(crate) name: String,
    pub(crate) reason: String,
}

impl IgnoredTest {
    pub(crate) fn is_slow(&self) -> bool {
        self.reason == SLOW
    }

    /// Reads libtest's line `test NAME ... ignored, REASON`.
    pub(crate) fn parse(line: &str) -> Option<IgnoredTest> {
        let (name, reason) = line.strip_prefix("test ")?.split_once(" ... ignored, ")?;
        Some(IgnoredTest {
            name: name.into(),
            reason: reason.into(),
        })
    }
}

/// Runs a command and says whether it succeeded.
type Probe<'a> = &'a dyn Fn(&[&str]) -> bool;

/// Whether the tool named in an `ignore` reason is installed; `None` if the reason names no known
/// tool.
fn has_tool(reason: &str, succeeds: Probe<'_>) -> Option<bool> {
    Some(match reason.strip_prefix("needs ")? {
        tool @ ("pdftotext" | "pdfinfo") => succeeds(&[tool, "-v"]),
        tool @ ("python3" | "node") => succeeds(&[tool, "--version"]),
        "pdflatex and TikZ" => {
            succeeds(&["pdflatex", "--version"]) && succeeds(&["kpsewhich", "tikz.sty"])
        }
        "typst" => {
            succeeds(&["typst", "--version"]) || succeeds(&["python3", "-c", "import typst"])
        }
        "plantuml" => succeeds(&["plantuml", "-help"]),
        "javac" => succeeds(&["javac", "-version"]) && succeeds(&["java", "-version"]),
        "go" => succeeds(&["go", "version"]),
        _ => return None,
    })
}

/// Ignored tests, divided by whether they can run.
pub(crate) struct Selection {
    pub(crate) runnable: Vec<IgnoredTest>,
    pub(crate) skipped: Vec<IgnoredTest>,
}

/// The data folder, if it exists.
pub(crate) fn data_folder(root: &Path) -> Option<PathBuf> {
    let named = std::env::var_os(DATA).map(PathBuf::from);
    named
        .or_else(|| Some(root.parent()?.join("shared/data")))
        .filter(|folder| folder.is_dir())
}

pub(crate) fn select(root: &Path, tests: Vec<IgnoredTest>) -> Selection {
    select_with(tests, data_folder(root).is_some(), &|words| {
        let mut probe = command(root, words[0], &words[1..]);
        typst::add_to_python_path(&mut probe);
        output(&mut probe).is_some()
    })
}

/// If the reason is neither a tool nor a duration, the test needs the external data.
fn select_with(tests: Vec<IgnoredTest>, has_data: bool, succeeds: Probe<'_>) -> Selection {
    let mut by_reason = BTreeMap::new();
    let (runnable, skipped) = tests.into_iter().partition(|test| {
        test.is_slow()
            || test.reason == LONG
            || *by_reason
                .entry(test.reason.clone())
                .or_insert_with(|| has_tool(&test.reason, succeeds).unwrap_or(has_data))
    });
    Selection { runnable, skipped }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::project_root;

    const OUTPUT: &str = "test a::plain ... ok\n\
        test in_go ... ignored, needs go\n\
        test in_js ... ignored, needs node\n\
        test a::with_data ... ignored, reads the data beside the project\n\
        test search ... ignored, slow\n\
        test sweep ... ignored, long: cargo xtask test runs it\n\
        test src/lib.rs - example (line 3) ... ignored\n\
        test result: ok. 1 passed; 0 failed; 4 ignored";

    #[test]
    fn a_test_runs_only_if_it_has_what_it_needs() {
        let names = |tests: Vec<IgnoredTest>| {
            tests
                .into_iter()
                .map(|test| test.name)
                .collect::<Vec<_>>()
                .join(" ")
        };
        for (has_data, runnable, skipped) in [
            (true, "in_js a::with_data search sweep", "in_go"),
            (false, "in_js search sweep", "in_go a::with_data"),
        ] {
            let ignored = OUTPUT.lines().filter_map(IgnoredTest::parse).collect();
            let selection = select_with(ignored, has_data, &|words| words[0] == "node");
            assert_eq!(
                [names(selection.runnable), names(selection.skipped)],
                [runnable, skipped]
            );
        }
    }

    #[test]
    fn tests_that_use_tools_are_ignored_with_a_known_reason() {
        for file in [
            "cli/tests/all/export/checkers.rs",
            "core/tests/all/log_examples.rs",
        ] {
            let text = std::fs::read_to_string(project_root().join(file))
                .unwrap_or_else(|e| panic!("{file}: {e}"));
            let reasons = text
                .lines()
                .filter_map(|line| line.strip_prefix("#[ignore = \"")?.strip_suffix("\"]"));
            let reasons: Vec<&str> = reasons
                .filter(|reason| ![SLOW, LONG].contains(reason))
                .collect();
            assert!(reasons.len() >= 4, "{file}: {reasons:?}");
            for reason in reasons {
                assert_eq!(
                    has_tool(reason, &|_| false),
                    Some(false),
                    "{file}: {reason}"
                );
            }
        }
    }
}
