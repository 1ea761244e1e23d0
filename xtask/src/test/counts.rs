//! Reads test counts from the output of test runners.

use crate::process::run;
use serde_json::Value;
use std::fmt;
use std::ops::AddAssign;
use std::process::Command;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TestCounts {
    pub(crate) passed: u64,
    pub(crate) failed: u64,
    pub(crate) skipped: u64,
}

impl TestCounts {
    /// Counts a result as one test.
    pub(crate) fn record<T>(&mut self, result: Result<T, String>) -> Result<T, String> {
        self.passed += u64::from(result.is_ok());
        self.failed += u64::from(result.is_err());
        result
    }

    /// Runs a command and counts it as one test.
    pub(crate) fn check(&mut self, command: &mut Command) -> Result<(), String> {
        self.record(run(command))
    }

    /// Continues after a failure, and returns the first.
    pub(crate) fn check_all<'a>(
        &mut self,
        commands: impl IntoIterator<Item = &'a mut Command>,
    ) -> Result<(), String> {
        commands
            .into_iter()
            .map(|command| self.check(command))
            .fold(Ok(()), Result::and)
    }

    pub(crate) fn skip(&mut self, tests: usize, why: &str) {
        println!("{why}");
        self.skipped += tests as u64;
    }
}

impl AddAssign for TestCounts {
    fn add_assign(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped += other.skipped;
    }
}

impl fmt::Display for TestCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} passed, {} failed", self.passed, self.failed)?;
        if self.skipped > 0 {
            write!(f, ", {} skipped", self.skipped)?;
        }
        Ok(())
    }
}

/// Reads libtest's line `test result: ok. 3 passed; 0 failed; 1 ignored; ...`.
pub(crate) fn parse_libtest(line: &str) -> Option<TestCounts> {
    let (_, rest) = line.strip_prefix("test result: ")?.split_once(". ")?;
    let of = |what: &str| -> Option<u64> {
        let part = rest.split(';').find_map(|p| p.trim().strip_suffix(what))?;
        part.trim().parse().ok()
    };
    Some(TestCounts {
        passed: of("passed")?,
        failed: of("failed")?,
        skipped: of("ignored").unwrap_or(0),
    })
}

/// Reads the `stats` of Playwright's JSON report.
pub(crate) fn parse_playwright(json: &str) -> Option<TestCounts> {
    let report: Value = serde_json::from_str(json).ok()?;
    let of = |key: &str| report["stats"][key].as_u64();
    // Flaky tests passed on a retry, which only CI allows. Playwright lists them by name.
    Some(TestCounts {
        passed: of("expected")? + of("flaky")?,
        failed: of("unexpected")?,
        skipped: of("skipped")?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn libtest_lines_are_counted() {
        let ok = "test result: ok. 12 passed; 0 failed; 1 ignored; 0 measured; 2 filtered out; \
                  finished in 0.00s";
        let count = TestCounts {
            passed: 12,
            failed: 0,
            skipped: 1,
        };
        assert_eq!(parse_libtest(ok), Some(count));
        let bad = "test result: FAILED. 3 passed; 2 failed; 0 ignored; 0 measured; 0 filtered out";
        let count = TestCounts {
            passed: 3,
            failed: 2,
            skipped: 0,
        };
        assert_eq!(parse_libtest(bad), Some(count));
        assert_eq!(parse_libtest("test core::a ... ok"), None);
        assert_eq!(parse_libtest("test result: unclear"), None);
    }

    #[test]
    fn playwright_reports_are_counted() {
        let json = r#"{"suites":[{"title":"\"stats\""}],"errors":[],
            "stats":{"startTime":"x","duration":1.5,
            "expected": 7, "skipped": 2, "unexpected": 1, "flaky": 1}}"#;
        let count = TestCounts {
            passed: 8,
            failed: 1,
            skipped: 2,
        };
        assert_eq!(parse_playwright(json), Some(count));
        assert_eq!(parse_playwright("{}"), None);
    }

    #[test]
    fn the_last_line_has_its_exact_form() {
        let mut count = TestCounts {
            passed: 3,
            failed: 0,
            skipped: 0,
        };
        assert_eq!(count.to_string(), "3 passed, 0 failed");
        count += TestCounts {
            passed: 1,
            failed: 2,
            skipped: 1,
        };
        assert_eq!(count.to_string(), "4 passed, 2 failed, 1 skipped");
    }
}
