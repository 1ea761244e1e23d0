//! The settings that every program has, and scenarios that do not fit its processes.

use super::*;

const MAJORITY: &str = r#"
PROCESSES = 3
MAJORITY = PROCESSES // 2 + 1
class Process:
    def ask(self):
        print(me, MAJORITY, len(others))
"#;

const GREETER: &str = r#"
PROCESSES = {"server": 1, "client": 1}
class Process:
    def greet(self):
        print(me, everybody)
class Server(Process): pass
class Spare(Process): pass
"#;

const TIMED: &str = r#"
import time
CLOCKS = {"P2": {"offset_ms": -40, "drift": 0.25}}
class Process:
    def wait(self):
        print(now(), clock(), time.time())
        timer("wake", 100)
    def after_wake(self):
        print(now(), clock())
"#;

fn with_scenario(program: &str, body: &str) -> String {
    format!("{program}def scenario_it():\n    {body}\n")
}

fn load_error(source: &str) -> String {
    load(source)
        .map(drop)
        .expect_err("it is invalid")
        .to_string()
}

#[test]
fn the_number_of_processes_reaches_the_module_and_the_scenario() {
    let source = with_scenario(
        MAJORITY,
        "configure(processes=6); at(1, everybody[-1], 'ask')",
    );
    assert_eq!(printed_lines(&source), ["P6 4 5"]);
    let smaller = first_scenario(&with_scenario(MAJORITY, "at(1, ['P2', 'P3'], 'ask')"));
    let smaller = smaller.with_setup_field("processes", "2").unwrap();
    let saved = Scenario::parse(&smaller.to_json(), &[&crate::LAB]).unwrap();
    assert_eq!(
        labels(&lightcone_engine::run(saved), RecordKind::Local),
        ["P2 2 1"]
    );
}

#[test]
fn processes_may_be_ids_or_roles() {
    let printed = |processes: &str| {
        printed_lines(&with_scenario(
            GREETER,
            &format!("configure(processes={processes}); at(1, everybody[1], 'greet')"),
        ))
    };
    assert_eq!(printed("[32, 5]"), ["P5 ['P32', 'P5']"]);
    assert_eq!(
        printed("{'server': 1, 'reader': 2}"),
        ["reader1 ['server', 'reader1', 'reader2']"]
    );
}

#[test]
fn invalid_processes_are_rejected_with_the_reason() {
    let scenario = first_scenario(GREETER);
    let error = |json| {
        scenario
            .with_setup_field("processes", json)
            .map(drop)
            .expect_err("it is invalid")
            .what
    };
    assert!(error("65").starts_with("the value must be a number from 1 to 64"));
    assert_eq!(error("[1, 1]"), "the value has the name 'P1' twice");
    assert_eq!(
        error(r#"{"spare": 1}"#),
        "the role spare needs the class Spare, which PROCESSES does not use"
    );
}

#[test]
fn an_edit_that_cannot_keep_the_processes_resets_them() {
    let scenario = first_scenario(GREETER)
        .with_setup_field("processes", r#"["a", "b"]"#)
        .unwrap();
    assert_eq!(
        scenario
            .with_lab(load(&format!("{GREETER}# edited")).unwrap())
            .names(),
        ["a", "b"]
    );
    assert_eq!(
        scenario.with_lab(load(MAJORITY).unwrap()).names(),
        ["P1", "P2", "P3"]
    );
}

#[test]
fn a_program_keeps_its_own_meaning_of_these_names() {
    let source = "SETTINGS = {'processes': 1, 'clocks': 2}\nCLOCKS = {'P1': 0}\ndef clock(): return 7\n\
        class Process:\n    def show(self): print(len(everybody), settings['processes'], settings['clocks'], clock())\n";
    let source = with_scenario(
        source,
        "configure(processes=9, clocks=8); at(1, everybody[-1], 'show')",
    );
    assert_eq!(printed_lines(&source), ["3 9 8 7"]);
}

#[test]
fn the_comment_beside_a_setting_is_its_help() {
    let spec =
        load("SETTINGS = {\n    'a': '#1',  # the first\n    'b': 2,\n}\nclass Process: pass")
            .unwrap()
            .spec();
    assert_eq!(
        [spec.setup[0].says, spec.setup[1].says],
        ["The first.", "A setting defined by the program."]
    );
}

#[test]
fn a_clock_has_an_offset_and_a_drift_which_timers_follow() {
    assert_eq!(
        printed_lines(&with_scenario(TIMED, "at(200, 'P2', 'wait')")),
        ["200 210 0.21", "280 310"]
    );
    assert_eq!(
        printed_lines(&with_scenario(TIMED, "at(200, 'P1', 'wait')")),
        ["200 200 0.2", "300 300"]
    );
    let replaced = with_scenario(
        TIMED,
        "configure(clocks={'P2': {'drift': -0.5}}); at(200, 'P2', 'wait')",
    );
    assert_eq!(printed_lines(&replaced), ["200 100 0.1", "400 200"]);
}

#[test]
fn a_program_can_let_messages_win_ties_with_timers() {
    let source = "PROCESSES = 1\nNETWORK = {'delay_ms': 10}\nclass Process:\n    \
        def start(self): timer('limit', 10); send(me, 'answer')\n    \
        def on_answer(self, sender): print('answer')\n    def after_limit(self): print('limit')\n";
    assert_eq!(printed_lines(source), ["limit", "answer"]);
    assert_eq!(
        printed_lines(&format!("MESSAGES_FIRST = True\n{source}")),
        ["answer", "limit"]
    );
}

#[test]
fn only_a_rule_reads_other_clocks() {
    let rule = "def always_close(processes):\n    return clock('P2') >= 0 or f\"P2 shows {clock('P2')}.\"\n";
    assert_eq!(
        violation_reports(&run(&format!("{TIMED}{rule}"))),
        ["close: P2 shows -40."]
    );
    let spy = run("class Process:\n    def start(self): clock('P2')");
    assert!(violation_reports(&spy)[0].contains("a process reads its own clock with clock()"));
}

#[test]
fn invalid_clocks_are_rejected_with_the_reason() {
    let configured = |clocks: &str| {
        load_error(&with_scenario(
            TIMED,
            &format!("configure(clocks={clocks})"),
        ))
    };
    assert!(configured("{'P1': {'drift': -1}}").contains("the drift of P1 must be from -0.9 to 9"));
    assert!(configured("{'P1': {'offset': 1}}").contains("expected numbers for each process"));
    assert!(
        load_error(&TIMED.replace("P2", "P9"))
            .contains("line 3: ValueError: CLOCKS: there is no process \"P9\"")
    );
}

#[test]
fn a_scenario_with_a_missing_process_disables_only_itself() {
    let source = format!(
        "{MAJORITY}def scenario_big():\n    crash(1, 'P4')\ndef scenario_small():\n    crash(1, 'P3')\n"
    );
    let spec = load(&source).unwrap().spec();
    assert_eq!(
        Vec::from_iter(spec.scenarios.iter().map(|scenario| scenario.id)),
        ["small"]
    );
    assert_eq!(
        Vec::from_iter(
            spec.program
                .unwrap()
                .disabled_scenarios
                .iter()
                .map(ToString::to_string)
        ),
        [
            "The scenario big is disabled by line 8: there is no process \"P4\" (available: P1, P2, P3)."
        ]
    );
}

#[test]
fn a_scenario_is_disabled_if_its_settings_lack_a_process() {
    for body in [
        "configure(clocks={'P4': {'drift': 0.1}})",
        "configure(processes=2); crash(1, 'P3')",
    ] {
        let source = format!("{MAJORITY}def scenario_other():\n    {body}\n");
        let program = load(&source).unwrap().spec().program.unwrap();
        assert_eq!(program.disabled_scenarios.len(), 1, "{body}");
    }
}
