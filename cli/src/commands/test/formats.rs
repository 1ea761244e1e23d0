//! The results of `test` for other programs. `site` is the address of the page, for links that
//! replay failures.

use crate::testing::{Verdict, failing_run, format_total, paragraphs, replay_link};
use lightcone_base::json::{JsonObject, quote};
use lightcone_diagram::write::svg::escape;
use lightcone_grading::{TestReport, TestResult, TestStatus, format_points};

fn link(test: &TestResult, site: Option<&str>) -> Option<String> {
    replay_link(site?, failing_run(test)?)
}

/// Everything about a result as plain text.
fn details(test: &TestResult, site: Option<&str>) -> String {
    let description = Some(test.description.clone()).filter(|text| !text.is_empty());
    let replay = link(test, site).map(|link| format!("Replay: {link}"));
    description
        .into_iter()
        .chain(paragraphs(test))
        .chain(replay)
        .collect::<Vec<_>>()
        .join("\n")
}

fn test_json(test: &TestResult, site: Option<&str>) -> String {
    let mut object = JsonObject::new();
    object
        .text("name", &test.name)
        .bool("passed", test.passed());
    if test.is_unchecked() {
        object.text("status", Verdict::of(test).label());
    }
    object
        .raw("points", &format_points(test.points()))
        .raw("max_points", &format_points(test.max_points));

    let notes = test.notes();
    if !notes.is_empty() {
        object.list("notes", notes.iter().map(|note| quote(note)));
    }
    if let TestStatus::Failed { explain, .. } = &test.status {
        object.text("explain", explain);
    }
    if let Some(run) = failing_run(test) {
        object
            .text("rule", &run.rule)
            .list("story", run.story.iter().map(|sentence| quote(sentence)));
        object.raw("scenario", &run.public_scenario.json_line());
    }
    if let Some(link) = link(test, site) {
        object.text("link", &link);
    }
    object.end()
}

pub(super) fn json(report: &TestReport, site: Option<&str>) -> String {
    let mut object = JsonObject::new();
    object
        .raw("points", &format_points(report.points()))
        .raw("max_points", &format_points(report.max_points()));
    let tests = report.tests.iter().map(|test| test_json(test, site));
    object.list("tests", tests).end() + "\n"
}

fn gradescope_test(test: &TestResult, site: Option<&str>) -> String {
    let mut object = JsonObject::new();
    if test.is_unchecked() {
        // Neither of the two values of `status` would be true.
        object.text("name", &format!("{} (not checked)", test.name));
    } else {
        object
            .text("name", &test.name)
            .text("status", Verdict::of(test).label());
    }
    object
        .raw("score", &format_points(test.points()))
        .raw("max_score", &format_points(test.max_points));
    object.text("output", &details(test, site)).end()
}

/// Gradescope's `results.json`. Its formats are `text`, so that a program's messages cannot add
/// markup.
pub(super) fn gradescope(report: &TestReport, site: Option<&str>) -> String {
    let mut object = JsonObject::new();
    object
        .raw("score", &format_points(report.points()))
        .text("output", &format_total(report));
    for key in ["output_format", "test_output_format", "test_name_format"] {
        object.text(key, "text");
    }
    let tests = report.tests.iter().map(|test| gradescope_test(test, site));
    object.list("tests", tests).end() + "\n"
}

/// JUnit XML, with one suite that is named after the program.
pub(super) fn junit(report: &TestReport, program: &str, site: Option<&str>) -> String {
    let suite = escape(program);
    let failures = report.tests.iter().filter(|test| !test.passed()).count();
    let counts = format!(
        "tests=\"{}\" failures=\"{failures}\" errors=\"0\"",
        report.tests.len()
    );
    let mut xml = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {counts}>\n  <testsuite \
         name=\"{suite}\" {counts}>\n"
    );
    for test in &report.tests {
        let text = escape(&details(test, site));
        let content = match &test.status {
            TestStatus::Failed { explain, run } => {
                let rule = escape(run.as_ref().map_or("not-run", |run| &run.rule));
                format!(
                    "<failure type=\"{rule}\" message=\"{}\">{text}</failure>",
                    escape(explain)
                )
            }
            TestStatus::Unchecked { .. } => {
                format!("<failure type=\"not-checked\" message=\"not checked\">{text}</failure>")
            }
            _ if text.is_empty() => String::new(),
            _ => format!("<system-out>{text}</system-out>"),
        };
        xml += &format!(
            "    <testcase classname=\"{suite}\" name=\"{}\">{content}</testcase>\n",
            escape(&test.name)
        );
    }
    xml + "  </testsuite>\n</testsuites>\n"
}
