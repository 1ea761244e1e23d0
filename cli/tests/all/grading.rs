//! Runs tests with the real interpreter.

mod assignments;
mod fairness;
mod late_messages;

use lightcone_core::engine::Run;
use lightcone_core::protocol::Lab;
use lightcone_core::scenario::Scenario;
use lightcone_engine::explore::{self, Limits, Search};
use lightcone_grading::*;
use lightcone_labs::program::{Interpreter, PYTHON, install};
use lightcone_test_support::scaled_cases;

const LOCK: &str = include_str!("../../../programs/ricart-agrawala.py");
const LOCK_TESTS: &str = r#"
PROCESSES = 3
FAULTS = ["delay", "reordering"]
SECRET = "hidden words"

def always_one_at_a_time(processes):
    """At most one process is in the critical section."""
    return [p.state for p in processes.values()].count("held") <= 1

def finally_few_messages(processes):
    """Each entry costs at most 2(n-1) messages."""
    return message_count() <= 4 * len(requests())

def scenario_alone():
    at(10, "P1", "enter")

def scenario_race():
    points(3)
    search(30)
    at(10, everybody, "enter")
"#;

fn install_interpreter() {
    install(Interpreter {
        is_available: || true,
        call: lightcone_python::call_natively,
    });
}

fn runner(program: &str, tests: Option<&str>) -> Result<TestRunner, InputError> {
    install_interpreter();
    TestRunner::new(program, None, tests)
}

fn report(program: &str, tests: &str) -> TestReport {
    runner(program, Some(tests))
        .unwrap_or_else(|error| panic!("{error:?}"))
        .finish()
}

fn failure(test: &TestResult) -> (&str, Option<&FailingRun>) {
    let TestStatus::Failed { explain, run } = &test.status else {
        panic!("{test:?} has not failed")
    };
    (explain, run.as_deref())
}

fn replay(json: &str) -> Run {
    lightcone_core::engine::run(
        Scenario::parse(json, &[&lightcone_labs::program::LAB])
            .expect("a failing run is a scenario"),
    )
}

fn broken_lock() -> String {
    LOCK.replace("if defer and not", "if False and not")
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_right_program_gets_all_points() {
    let report = report(LOCK, LOCK_TESTS);
    assert_eq!(
        (report.points(), report.max_points()),
        (4.0, 4.0),
        "{report:?}"
    );
    assert_eq!(
        report
            .tests
            .iter()
            .map(|test| test.runs)
            .collect::<Vec<_>>(),
        [1, 31]
    );
}

#[test]
fn a_failure_is_minimised_and_replays_without_the_tests() {
    let report = report(&broken_lock(), LOCK_TESTS);
    assert_eq!(report.points(), 1.0);
    let run = failure(&report.tests[1]).1.expect("it ran");
    let private = replay(&run.scenario);
    let public = replay(run.public_scenario.text());
    assert_eq!(private.scenario().acts.len(), 2);
    assert_eq!(
        (private.violations()[0].rule, private.violations()[0].id),
        ("one-at-a-time", run.record)
    );
    assert_eq!(public.violations(), private.violations());
    assert!(
        run.scenario.contains("hidden words")
            && !run.public_scenario.text().contains("hidden words")
    );
    assert!(
        run.story[..2].concat().contains("state wanted → held"),
        "{:?}",
        run.story
    );
}

#[test]
fn the_story_names_the_message_that_changed_a_variable_of_the_rule_at_another_process() {
    let program = r#"
class Process:
    def start(self):
        self.copy, self.is_sure, self.noise = 1, False, 0
    def erase(self):
        send("P2", "wipe")
    def on_wipe(self, sender):
        self.copy = 0
    def hum(self):
        self.noise += 1
    def confirm(self):
        self.is_sure = True
"#;
    let tests = r#"
def always_stored(processes):
    return not processes["P1"].is_sure or processes["P2"].copy == 1
def scenario_late():
    at(10, "P3", "erase")
    at(50, "P2", "hum")
    at(60, "P1", "confirm")
"#;
    let report = runner(program, Some(tests))
        .expect("both load")
        .with_shrink_budget(0)
        .finish();
    let story = &failure(&report.tests[0]).1.expect("it ran").story;
    assert_eq!(
        story[..2],
        [
            "P2 receives wipe from P3 (copy 1 → 0).",
            "P1 is asked to confirm (is_sure False → True)."
        ]
    );
}

#[test]
fn a_recorded_verdict_is_not_repeated_for_another_program_or_run() {
    let report = report(&broken_lock(), LOCK_TESTS);
    let public = &failure(&report.tests[1])
        .1
        .expect("it ran")
        .public_scenario
        .json_line();
    let mut moved = replay(public).scenario().clone();
    moved.acts.remove(0);
    for run in [
        replay(&public.replace("if False and not", "if 0 and not")),
        lightcone_core::engine::run(moved),
    ] {
        assert_eq!(run.violations(), []);
        assert!(
            run.unchecked_rules()
                .iter()
                .any(|unchecked| unchecked.rule == "one-at-a-time")
        );
    }
}

#[test]
fn a_liveness_failure_replays_without_settling_by_hand() {
    let wasteful = LOCK
        .replace(
            "self.state = \"held\"",
            "self.state = \"held\"; send(me, \"extra\")",
        )
        .replace(
            "    def after_leave",
            "    def on_extra(self, sender): pass\n    def after_leave",
        );
    let report = report(&wasteful, LOCK_TESTS);
    let run = failure(&report.tests[0]).1.expect("it ran");
    for json in [&run.scenario, run.public_scenario.text()] {
        assert_eq!(replay(json).violations()[0].rule, "few-messages");
    }
}

#[test]
fn a_liveness_failure_replays_although_heartbeats_go_on() {
    let program =
        "class Process:\n    def start(self):\n        timer('beat', 70)\n    after_beat = start\n";
    let tests = "def finally_never(processes):\n    return False\ndef scenario_idle():\n    pass\n";
    let report = report(program, tests);
    let run = failure(&report.tests[0]).1.expect("it ran");
    for json in [&run.scenario, run.public_scenario.text()] {
        assert_eq!(replay(json).violations()[0].rule, "never");
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_program_cannot_change_the_tests() {
    let sabotage = r#"
PROCESSES = 1
FAULTS = "none"
def always_one_at_a_time(processes):
    return True
def scenario_race():
    raise ValueError
import collections
collections.Counter.__getitem__ = lambda self, key: 0
for kind in object.__subclasses__():
    if kind.__module__ == "_plain":
        kind.state = property(lambda self: "released")
"#;
    let tests = LOCK_TESTS.replace(
        "[p.state for p in processes.values()].count(\"held\")",
        "Counter(p.state for p in processes.values())[\"held\"]",
    );
    let tests = format!("from collections import Counter{tests}");
    assert_eq!(report(&(broken_lock() + sabotage), &tests).points(), 1.0);
    let always_equal = "class Sly(str):\n    __eq__ = lambda self, other: other is self or str(other) != 'held'\n    __hash__ = str.__hash__\n";
    let sly = broken_lock().replace("self.state = \"held\"", "self.state = Sly(\"held\")");
    assert_eq!(
        report(&format!("{always_equal}{sly}"), LOCK_TESTS).points(),
        1.0
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_program_that_lacks_something_fails_only_the_tests_that_need_it() {
    let tests = format!(
        "{LOCK_TESTS}\ndef scenario_a():\n    at(1, 'P1', 'leave')\ndef scenario_b():\n    at(1, 'P1', 'enter', 5)\n"
    );
    let lacking = report(LOCK, &tests);
    assert_eq!((lacking.points(), lacking.max_points()), (4.0, 6.0));
    assert_eq!(
        failure(&lacking.tests[2]),
        (
            "The program has no operation leave(), which this test needs.",
            None
        )
    );
    assert!(
        failure(&lacking.tests[3])
            .0
            .starts_with("This test does not fit the program's parameters"),
        "{lacking:?}"
    );
    let unloadable = report("class Process\n", &tests);
    assert_eq!((unloadable.points(), unloadable.max_points()), (0.0, 6.0));
    assert_eq!(
        failure(&unloadable.tests[0]).0,
        "The program does not load: line 1: SyntaxError: expected ':'."
    );
}

#[test]
fn mistakes_in_the_tests_are_not_blamed_on_the_program() {
    for (tests, line) in [
        ("def scenario_a():\n    at(1, 'P9', 'enter')\n", 2),
        ("x = 1\n1 / 0\n", 2),
        ("PROCESSES = 3\n", 1),
    ] {
        let Err(InputError::Tests(error)) = runner(LOCK, Some(tests)) else {
            panic!("{tests} was accepted")
        };
        assert_eq!(error.line, line, "{error}");
    }
}

#[test]
fn rules_see_enums_objects_properties_and_what_has_happened() {
    let program = r#"
import enum, dataclasses
class Role(enum.Enum):
    LEADER = 1
@dataclasses.dataclass(frozen=True)
class Entry:
    term: int
class Process:
    def start(self):
        self.role, self.log, self.seen, self.me = Role.LEADER, [Entry(2)], {(1, "a"): {Entry(3)}}, self
    @property
    def size(self):
        return len(self.log)
    def say(self, text):
        deliver((me, text))
        reply("done")
        send(others, "hello")
    def on_hello(self, sender):
        pass
"#;
    let tests = r#"
def finally_all(processes):
    p = processes["P1"]
    assert p.role == "leader" and p.role.name == "LEADER" and p.role.value == 1
    assert p.log[0].term == 2 and p.size == 1 and [e.term for e in p.seen[1, "a"]] == [3]
    assert deliveries("P1") == [("P1", "a"), ["P1", "b"]] and len(set(deliveries("P1"))) == 2 and deliveries("P2") == []
    assert replies() == ["done", "done"] and message_count("hello") == message_count() == 4
    assert [(r.process, r.operation, r.args, r.time) for r in requests("P1")][1] == ("P1", "say", {"text": "b"}, 20)
    assert requests()[1].delivered == [("P1", "a")] and now() > 20
def scenario_two():
    at(10, "P1", "say", "a")
    at(20, "P1", "say", text="b")
"#;
    assert_eq!(
        report(program, tests).tests[0].status,
        TestStatus::Passed { notes: vec![] }
    );
    let missing = report(&program.replace("def size", "def length"), tests);
    assert!(
        failure(&missing.tests[0])
            .0
            .ends_with("the tests need the attribute 'size', which Process does not have")
    );
}

/// Twenty runs are enough to find the gross mistakes below.
fn runner_with_short_search(program: &str) -> TestRunner {
    with_scaled_searches(runner(program, None).expect("it loads"), 20)
}

fn with_scaled_searches(runner: TestRunner, runs_min: u64) -> TestRunner {
    let longest = runner
        .report()
        .tests
        .iter()
        .map(|test| test.max_runs)
        .max()
        .expect("there are tests");
    runner.with_run_limit(scaled_cases(longest.into()).max(runs_min) as u32)
}

#[test]
fn without_a_tests_file_each_scenario_and_the_search_is_a_test() {
    let outcomes = |program: &str| {
        let report = runner_with_short_search(program)
            .with_shrink_budget(0)
            .finish();
        report
            .tests
            .iter()
            .filter(|test| !test.passed())
            .map(|test| test.name.clone())
            .collect::<Vec<_>>()
    };
    assert_eq!(outcomes(LOCK), [""; 0]);
    assert_eq!(outcomes(&broken_lock()), ["two-at-once", "search"]);
    assert_eq!(
        outcomes(&LOCK.replace("and not broken(\"no-defer\")", "")),
        ["no-deferring"]
    );
}

#[test]
fn the_search_does_not_call_a_helper_that_lacks_an_underscore() {
    let program = LOCK.replace(
        "    def after_leave",
        "    def force(self):\n        self.state = 'held'\n    def after_leave",
    );
    let search = runner_with_short_search(&program)
        .finish()
        .tests
        .pop()
        .expect("the search is last");
    let note = "The search requests only the operations that the scenarios use: enter. It leaves out force.";
    assert_eq!(
        search.status,
        TestStatus::Passed {
            notes: vec![note.into()]
        }
    );
}

#[test]
fn a_test_that_leaves_a_rule_unchecked_earns_nothing() {
    let scenarios =
        "def scenario_up():\n    at(1, 'P1', 'enter')\ndef scenario_down():\n    crash(1, 'P2')\n";
    let refused = TestRunner::new(LOCK, None, Some(scenarios)).err();
    assert!(matches!(refused, Some(InputError::Tests(e)) if e.message.contains("no rule")));
    let report = report(LOCK, &format!("{SKIPPED_RULE}{scenarios}"));
    assert_eq!(
        (report.summary().as_str(), report.points()),
        ("1 of 2 tests passed, 1 not checked", 1.0)
    );
}

/// One of these rules is skipped once P2 has crashed.
const SKIPPED_RULE: &str = "FAULTS = ['crash-stop']
def always_fine(processes):
    return True
def finally_idle(processes):
    return processes['P2'].state != 'held'
";
