//! The Test button, tests files and feedback.

use crate::tab::Tab;
use lightcone_grading::{TestRunner, TestStatus};
use lightcone_model::features::program::{ProgramCommand, current_rejected_edit};
use lightcone_model::page::command::Command;
use lightcone_scenario::Shared;

/// Its scenario makes no requests, which keeps the search short.
pub(crate) const LOCK: &str = "PROCESSES = 1
class Process:
    def acquire(self):
        deliver('granted')
def scenario_idle():
    pass
";
pub(crate) const TESTS: &str = "def always_one_holder(processes):
    return not (deliveries('P1') and deliveries('P2'))
def scenario_race():
    at(10, ['P1', 'P2'], 'acquire')
";

fn tab_with_lock() -> Tab {
    let mut tab = Tab::open("");
    tab.open_file("lock.py", LOCK);
    tab
}

fn run_tests(tab: &mut Tab) -> String {
    tab.run(Command::Program(ProgramCommand::Test));
    tab.wait_until(|tab| {
        tab.page
            .program
            .tests
            .as_ref()
            .is_some_and(|tests| !tests.is_running)
    });
    tab.page
        .program
        .tests
        .as_ref()
        .expect("the tests have run")
        .summary()
}

fn sources(tab: &Tab) -> (&'static str, Option<&'static str>) {
    let program = tab.session().document.program().expect("a program is open");
    (program.source, program.tests)
}

#[test]
fn a_program_without_rules_is_not_checked_until_a_tests_file_is_opened() {
    let mut tab = tab_with_lock();
    assert_eq!(run_tests(&mut tab), "2 tests not checked.");
    tab.open_file("tests.py", TESTS);
    assert_eq!(
        tab.notice(),
        "The tests file is attached to the program. Press Test to run its 1 test."
    );
    assert_eq!(run_tests(&mut tab), "0 of 1 test passed.");
    tab.reload();
    assert_eq!(sources(&tab), (LOCK, Some(TESTS)));
}

#[test]
fn feedback_is_not_checked_until_its_tests_file_is_opened() {
    let mut tab = tab_with_lock();
    let report = TestRunner::new(LOCK, None, Some(TESTS))
        .expect("both load")
        .with_shrink_budget(0)
        .finish();
    let TestStatus::Failed { run: Some(run), .. } = &report.tests[0].status else {
        panic!("{report:?}")
    };
    tab.open_file("race.lightcone.json", run.public_scenario.text());
    let source = Shared::for_figure(&tab.session().document.scenario());
    assert_eq!(source, None, "a figure does not give away a tests file");
    let summary = run_tests(&mut tab);
    assert!(
        summary.contains("not checked") && !summary.contains("passed"),
        "{summary}"
    );
    tab.open_file("tests.py", TESTS);
    assert!(tab.session().run().is_violated());
    assert_eq!(run_tests(&mut tab), "0 of 1 test passed.");
}

#[test]
fn opening_a_tests_file_loses_no_code() {
    let mut tab = tab_with_lock();
    tab.open_file("tests.py", TESTS.replace("race():", "race()"));
    assert!(
        tab.notice()
            .starts_with("The tests file has an error on line 3: SyntaxError"),
        "{}",
        tab.notice()
    );
    assert_eq!(sources(&tab), (LOCK, None));
    tab.run(Command::Program(ProgramCommand::Edit(
        "class Unfinished".into(),
    )));
    tab.open_file("tests.py", format!("class Helper:\n    pass\n{TESTS}"));
    assert!(sources(&tab).1.is_some());
    assert_eq!(
        current_rejected_edit(&tab.page)
            .expect("the editor keeps its text")
            .text,
        "class Unfinished"
    );
}

#[test]
fn a_tests_file_needs_a_program_which_may_come_with_it() {
    let mut tab = Tab::open("");
    tab.open_file("tests.py", TESTS);
    assert_eq!(
        tab.notice(),
        "This is a tests file, so open the program to test first."
    );
    let files = [("a.py", TESTS), ("b.py", LOCK)]
        .map(|(name, text)| tab.browser.pick_file(name, text.as_bytes()));
    tab.run(Command::OpenFiles(files.into()));
    assert_eq!(sources(&tab), (LOCK, Some(TESTS)));
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn each_example_assignment_opens_its_starter_code_with_its_tests() {
    for name in ["causal-broadcast", "lock", "raft-election"] {
        let folder = format!(
            "{}/../../examples/assignments/{name}",
            env!("CARGO_MANIFEST_DIR")
        );
        let read = |file: &str| std::fs::read_to_string(format!("{folder}/{file}")).expect(file);
        let mut tab = Tab::open("");
        tab.open_file("assignment.md", read("assignment.md"));
        assert_eq!(
            sources(&tab),
            (read("starter.py").as_str(), Some(read("tests.py").as_str()))
        );
    }
}
