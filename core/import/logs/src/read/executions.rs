//! Finds where one run of a program ends and the next begins.

use crate::clockless::ProcessFinder;
use crate::format::parse_separator;
use crate::matches::ExecutionMatches;
use crate::text::range_in;

pub(super) fn is_boundary(line: &str) -> bool {
    test_boundary(line).is_some() || parse_separator(line).is_some()
}

/// A line that `go test` or the tester of MIT's course prints around each test.
enum TestBoundary<'a> {
    Start(&'a str),
    End,
}

fn test_boundary(line: &str) -> Option<TestBoundary<'_>> {
    let line = line.trim();
    if ["... Passed", "--- PASS", "--- FAIL"]
        .iter()
        .any(|start| line.starts_with(start))
    {
        return Some(TestBoundary::End);
    }

    // As in `Test (2A): initial election ...`.
    let is_course_title = line.starts_with("Test (") || line.starts_with("Test: ");
    if is_course_title && let Some(title) = line.strip_suffix("...") {
        return Some(TestBoundary::Start(title.trim()));
    }
    let title = line.strip_prefix("=== RUN")?;
    Some(TestBoundary::Start(title.trim()))
}

/// Splits after each test, because its processes start writing before its title is printed.
pub(super) fn split_executions(text: &str, finder: &mut ProcessFinder) -> Vec<ExecutionMatches> {
    let mut parts = Vec::new();
    let mut part = ExecutionMatches::default();
    // Whether the label comes from `=== RUN`, which the course's own title follows.
    let mut may_be_renamed = false;
    for line in text.lines() {
        let start = range_in(text, line).start;
        // Students also frame important events with equals signs.
        let is_title = |label: &&str| !label.is_empty() && finder.find(label).is_none();
        let (ends_part, label) = match test_boundary(line) {
            Some(TestBoundary::End) => (!part.label.is_empty(), ""),
            Some(TestBoundary::Start(title)) => {
                let is_run = line.starts_with('=');
                let ends_part = !part.label.is_empty() && (is_run || !may_be_renamed);
                may_be_renamed = is_run;
                (ends_part, title)
            }
            None => match parse_separator(line).filter(is_title) {
                Some(label) => (true, label),
                None => continue,
            },
        };
        if ends_part {
            part.range.end = start;
            parts.push(part);
            part = ExecutionMatches::new("", start..start);
        }
        part.label = label.into();
    }

    // Processes may keep writing after the last test.
    if part.label.is_empty()
        && let Some(last) = parts.last_mut()
    {
        last.range.end = text.len();
    } else {
        part.range.end = text.len();
        parts.push(part);
    }
    parts
}
