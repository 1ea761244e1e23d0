//! Reads test counts from the output of test runners.

use serde_json::Value;
use std::fmt;
use std::ops::AddAssign;

const ERROR_LINES_MAX: usize = 8;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TestCounts {
    pub(crate) passed: u64,
    pub(crate) failed: u64,
    pub(crate) skipped: u64,
}

impl TestCounts {
    /// Counts a check as one test.
    pub(crate) fn record(&mut self, result: &Result<(), String>) {
        self.passed += u64::from(result.is_ok());
        self.failed += u64::from(result.is_err());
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

/// Reads the line at the end of `cargo xtask test`.
pub(crate) fn parse_totals(line: &str) -> Option<TestCounts> {
    let of = |what: &str| line.split(", ").find_map(|part| part.strip_suffix(what)?.trim().parse().ok());
    Some(TestCounts { passed: of("passed")?, failed: of("failed")?, skipped: of("skipped").unwrap_or(0) })
}

/// Reads libtest's line `test result: ok. 3 passed; 0 failed; 1 ignored; ...`.
pub(crate) fn parse_libtest(line: &str) -> Option<TestCounts> {
    let (_, rest) = line.strip_prefix("test result: ")?.split_once(". ")?;
    let of = |what: &str| -> Option<u64> {
        let part = rest.split(';').find_map(|p| p.trim().strip_suffix(what))?;
        part.trim().parse().ok()
    };
    Some(TestCounts { passed: of("passed")?, failed: of("failed")?, skipped: of("ignored").unwrap_or(0) })
}

/// Reads the `stats` at the end of Playwright's JSON report.
pub(crate) fn parse_playwright(json: &str) -> Option<TestCounts> {
    // Use the last match, since test output earlier in the report may contain anything.
    let stats = &json[json.rfind("\"stats\"")?..];
    let of = |key: &str| -> Option<u64> {
        let (_, rest) = stats.split_once(&format!("\"{key}\":"))?;
        let rest = rest.trim_start();
        let end = rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len());
        rest[..end].parse().ok()
    };
    // Flaky tests passed on a retry, which only CI allows. Playwright lists them by name.
    Some(TestCounts { passed: of("expected")? + of("flaky")?, failed: of("unexpected")?, skipped: of("skipped")? })
}

/// For each failed test in Playwright's JSON report, indented lines with its place, title and the start of its error.
pub(crate) fn playwright_failures(json: &str) -> Vec<String> {
    let failed = playwright_tests(json).into_iter().filter(|(_, test)| test["status"] == "unexpected");
    let describe = |(name, test): (String, Value)| {
        let error = test["results"][0]["error"]["message"].as_str().unwrap_or_default();
        let lines = error.lines().filter(|line| !line.trim().is_empty()).take(ERROR_LINES_MAX);
        let error: String = lines.flat_map(|line| ["\n    ", line]).collect();
        format!("\n  {name}{error}")
    };
    failed.map(describe).collect()
}

/// Each test in Playwright's JSON report, with its place and title.
pub(crate) fn playwright_tests(json: &str) -> Vec<(String, Value)> {
    let mut tests = Vec::new();
    collect_tests(&serde_json::from_str(json).unwrap_or_default(), &mut tests);
    tests
}

fn collect_tests(suite: &Value, tests: &mut Vec<(String, Value)>) {
    let items = |value: &Value, key: &str| value[key].as_array().cloned().unwrap_or_default();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_string();
    for spec in items(suite, "specs") {
        for test in items(&spec, "tests") {
            let (project, file, title) = (text(&test["projectName"]), text(&spec["file"]), text(&spec["title"]));
            tests.push((format!("[{project}] {file}:{}: {title}", spec["line"]), test));
        }
    }
    items(suite, "suites").iter().for_each(|inner| collect_tests(inner, tests));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printed_totals_can_be_parsed() {
        for count in [TestCounts { passed: 12, failed: 0, skipped: 3 }, TestCounts { passed: 0, failed: 1, skipped: 0 }]
        {
            assert_eq!(parse_totals(&count.to_string()), Some(count));
        }
        assert_eq!(parse_totals("failed: wasm: something else"), None);
    }

    #[test]
    fn libtest_lines_are_counted() {
        let ok = "test result: ok. 12 passed; 0 failed; 1 ignored; 0 measured; 2 filtered out; finished in 0.00s";
        let count = TestCounts { passed: 12, failed: 0, skipped: 1 };
        assert_eq!(parse_libtest(ok), Some(count));
        let bad = "test result: FAILED. 3 passed; 2 failed; 0 ignored; 0 measured; 0 filtered out";
        let count = TestCounts { passed: 3, failed: 2, skipped: 0 };
        assert_eq!(parse_libtest(bad), Some(count));
        assert_eq!(parse_libtest("test core::a ... ok"), None);
        assert_eq!(parse_libtest("test result: unclear"), None);
    }

    #[test]
    fn playwright_reports_are_counted() {
        let json = r#"{"suites":[{"title":"\"stats\""}],"errors":[],
            "stats":{"startTime":"x","duration":1.5,
            "expected": 7, "skipped": 2, "unexpected": 1, "flaky": 1}}"#;
        let count = TestCounts { passed: 8, failed: 1, skipped: 2 };
        assert_eq!(parse_playwright(json), Some(count));
        assert_eq!(parse_playwright("{}"), None);
    }

    #[test]
    fn failed_browser_tests_are_named() {
        let json = r#"{"suites":[{"suites":[{"specs":[{"title":"it plays","file":"a.spec.ts","line":4,"tests":[
            {"projectName":"desktop","status":"expected"},
            {"projectName":"phone","status":"unexpected","results":[{"error":{"message":"Error: no\n\nTimeout"}}]}
        ]}]}]}]}"#;
        assert_eq!(playwright_failures(json), ["\n  [phone] a.spec.ts:4: it plays\n    Error: no\n    Timeout"]);
        assert!(playwright_failures("").is_empty());
    }

    #[test]
    fn the_last_line_has_its_exact_form() {
        let mut count = TestCounts { passed: 3, failed: 0, skipped: 0 };
        assert_eq!(count.to_string(), "3 passed, 0 failed");
        count += TestCounts { passed: 1, failed: 2, skipped: 1 };
        assert_eq!(count.to_string(), "4 passed, 2 failed, 1 skipped");
    }
}
