//! Runs native tests, and prints only their progress and their failures.

use super::counts::{self, TestCounts};
use super::ignored::IgnoredTest;
use crate::process::run_lines;
use std::io::Write;
use std::process::Command;
use std::time::Instant;

/// Every line of dots stands for this many tests.
const DOTS_PER_LINE: u64 = 80;

/// What one run of a test program has reported.
#[derive(Default)]
pub(super) struct Report {
    pub(super) count: TestCounts,
    pub(super) ignored: Vec<IgnoredTest>,
    /// What libtest prints after the tests, if some have failed.
    failures: Vec<String>,
    finished: u64,
}

impl Report {
    /// Returns the mark for a test that has finished.
    fn read(&mut self, line: &str) -> Option<char> {
        if let Some(count) = counts::parse_libtest(line) {
            self.count += count;
        } else if line == "failures:" || !self.failures.is_empty() {
            self.failures.push(line.into());
        } else if let Some(test) = IgnoredTest::parse(line) {
            self.ignored.push(test);
        } else if line.ends_with(" ... ok") {
            return Some('.');
        } else if line.ends_with(" ... FAILED") {
            return Some('F');
        }
        None
    }
}

pub(super) fn run(title: &str, tests: &mut Command) -> (Report, Result<(), String>) {
    let start = Instant::now();
    let mut report = Report::default();
    let result = run_lines(tests, |line| {
        let Some(mark) = report.read(line) else {
            return;
        };
        if report.finished == 0 {
            print!("{title} ");
        } else if report.finished % DOTS_PER_LINE == 0 {
            print!("\n{title} ");
        }
        report.finished += 1;
        print!("{mark}");
        // A closed output must not stop the tests.
        let _ = std::io::stdout().flush();
    });
    if report.finished > 0 {
        println!(" {} s", start.elapsed().as_secs());
    }
    for line in &report.failures {
        println!("{line}");
    }
    // The command line may name hundreds of tests.
    let result = result.map_err(|_| format!("the tests of {title} failed"));
    (report, result)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_marks_and_failures_are_kept() {
        let output = "running 3 tests\n\
            test a ... ok\n\
            test b ... ignored, slow\n\
            test c ... FAILED\n\
            failures:\n\
            the test printed ... ok\n\
            test result: FAILED. 1 passed; 1 failed; 1 ignored; 0 measured";
        let mut report = Report::default();
        let marks = String::from_iter(output.lines().filter_map(|line| report.read(line)));
        assert_eq!(marks, ".F");
        assert_eq!(report.failures, ["failures:", "the test printed ... ok"]);
        assert_eq!(report.ignored[0].name, "b");
        assert_eq!(report.count.to_string(), "1 passed, 1 failed, 1 skipped");
    }
}
