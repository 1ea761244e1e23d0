//! Finds the slowest tests in the output of test runners.

use crate::test_counts::playwright_tests;

const LISTED_TESTS: usize = 10;

/// The seconds and name of each test.
#[derive(Default)]
pub(crate) struct TestTimes(Vec<(f64, String)>);

impl TestTimes {
    /// Reads libtest's line `test NAME ... ok <1.234s>`, and ignores any other.
    pub(crate) fn add_libtest(&mut self, package: &str, line: &str) {
        let parse = || {
            let (name, result) = line.strip_prefix("test ")?.split_once(" ... ")?;
            let (_, seconds) = result.strip_suffix("s>")?.split_once('<')?;
            Some((seconds.parse().ok()?, format!("{package}: {name}")))
        };
        self.0.extend(parse());
    }

    pub(crate) fn add_playwright(&mut self, report: &str) {
        for (name, test) in playwright_tests(report) {
            self.0.extend(test["results"][0]["duration"].as_f64().map(|ms| (ms / 1000.0, name)));
        }
    }

    /// A table of the slowest tests; `None` if no test has run.
    pub(crate) fn slowest(&self) -> Option<String> {
        let mut sorted = Vec::from_iter(&self.0);
        sorted.sort_by(|(a, _), (b, _)| b.total_cmp(a));
        let rows = sorted.iter().take(LISTED_TESTS).map(|(seconds, name)| format!("{seconds:>7.1}  {name}"));
        let rows = rows.collect::<Vec<_>>().join("\n");
        (!rows.is_empty()).then(|| format!("seconds  slowest tests\n{rows}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ten_slowest_tests_of_both_runners_are_listed() {
        let mut times = TestTimes::default();
        times.add_libtest("core", "test long ... ignored, slow");
        assert_eq!(times.slowest(), None);
        for seconds in 1..=12 {
            times.add_libtest("core", &format!("test case_{seconds} ... ok <{seconds}.000s>"));
        }
        times.add_playwright(
            r#"{"suites":[{"specs":[{"title":"it plays","file":"a.spec.ts","line":4,
                "tests":[{"projectName":"phone","results":[{"duration":11500}]}]}]}]}"#,
        );
        let table = times.slowest().expect("tests have run");
        let rows: Vec<&str> = table.lines().skip(1).map(str::trim).collect();
        assert_eq!(rows[..2], ["12.0  core: case_12", "11.5  [phone] a.spec.ts:4: it plays"]);
        assert_eq!(rows[9..], ["4.0  core: case_4"]);
    }
}
