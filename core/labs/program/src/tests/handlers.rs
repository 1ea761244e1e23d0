//! Messages, timers, replies, disks and rules.

use super::*;
use lightcone_engine::explore::run_and_settle;

#[test]
fn records_name_the_line_that_produced_them() {
    let run = run("PROCESSES = ['a', 'b']
class Process:
    def go(self, n=2):
        self.state = 'busy'
        send(others, 'pre-vote', n=n, at=(1, me))
    def on_pre_vote(self, sender, n, at):
        deliver(at)
def scenario_one():
    at(1, 'a', 'go', 7)");
    let expected = [
        r#"go(7) {"op":"go","args":{"n":7},"line":3}"#,
        r#"busy {"line":4,"state":"busy"}"#,
        r#"pre-vote(7, [1, a]) to b {"kind":"pre-vote","fields":{"n":7,"at":[1,"a"]},"line":5}"#,
        r#"pre-vote(7, [1, a]) {"kind":"pre-vote","fields":{"n":7,"at":[1,"a"]},"line":6}"#,
        r#"[1, a] {"line":7,"value":[1,"a"]}"#,
    ];
    assert_eq!(
        Vec::from_iter((2..run.trace().len()).map(|id| format!(
            "{} {}",
            run.label(id),
            run.data(id)
        ))),
        expected
    );
}

#[test]
fn timers_restart_and_are_told_apart_by_their_fields() {
    let source = "PROCESSES = 1
class Process:
    def start(self):
        for n in (1, 2, 3):
            timer('t', n, n=n)
        timer('t', 5.5, n=1)
        cancel('t', n=2)
    def after_t(self, n):
        print(n, now())";
    assert_eq!(printed_lines(source), ["3 3", "1 5.5"]);
}

#[test]
fn only_the_disk_survives_a_crash_and_processes_share_nothing() {
    let source = "PROCESSES = 2
SETTINGS = {'seen': []}
count, log = 0, []
class Process:
    shared = []
    def start(self):
        self.kept = self.disk.setdefault('kept', [])
    def go(self, default=[]):
        global count
        count += 1
        lists = self.kept, log, self.shared, default, settings['seen'], others
        for items in lists:
            items.append(1)
        print(count, *map(len, lists))
def scenario_one():
    at(1, ['P1', 'P1', 'P2'], 'go')
    crash(2, 'P1')
    restart(3, 'P1')
    at(4, 'P1', 'go')";
    assert_eq!(
        printed_lines(source),
        [
            "1 1 1 1 1 1 2",
            "2 2 2 2 2 1 2",
            "1 1 1 1 1 1 2",
            "1 3 1 1 1 1 2"
        ]
    );
}

#[test]
fn a_reply_answers_the_request_that_led_to_it() {
    let run = run("class Process:
    def wait(self, ms):
        timer('t', ms, value=ms)
    def after_t(self, value):
        reply(value)
def scenario_one():
    at(1, 'P1', 'wait', 9)
    at(2, 'P1', 'wait', 3)");
    let answered = |id| {
        format!(
            "{} {}",
            run.label(run.trace().record(id).cause),
            run.label(id)
        )
    };
    assert_eq!(
        Vec::from_iter(
            record_ids(&run, RecordKind::Reply)
                .into_iter()
                .map(answered)
        ),
        ["wait(3) 3", "wait(9) 9"]
    );
}

#[test]
fn rules_change_nothing_and_skip_processes_that_are_down() {
    let source = "class Process:
    def start(self):
        self.items = [1]
        self.disk['n'] = 1
def always_clears(processes):
    return processes['P1'].items.pop() == 1
def always_sees_all(processes, disks):
    return all(p.items for p in processes.values()) and disks['P1'] == {'n': 1}
def always_up(processes):
    return len(processes) == 3 or 'One is down.'
def finally_empty(processes):
    'No items are left.'
    return not processes['P1'].items
def scenario_one():
    crash(1, 'P1')";
    let expected = [
        "up: One is down.",
        "empty: “No items are left” is false at the end.",
    ];
    assert_eq!(
        violation_reports(&run_and_settle(first_scenario(source))),
        expected
    );
}

#[test]
fn a_run_settles_when_only_routine_work_is_left() {
    let source = "PROCESSES = 1
ROUTINE = ['beat']
class Process:
    def start(self):
        self.left = 10
        self.after_beat()
        self.after_work()
    def after_beat(self):
        self.last = now()
        timer('beat', 500)
    def after_work(self):
        self.left -= 1
        if self.left:
            timer('work', 1000)
def finally_done(processes):
    return processes['P1'].left == 0";
    let run = run_and_settle(first_scenario(source));
    // The work ends at 9 s, and three quiet seconds follow.
    assert_eq!(
        (violation_reports(&run), run.trace().last_us() / 1_000_000),
        (vec![], 12)
    );
}

#[test]
fn liveness_is_not_checked_while_a_delayed_message_is_in_transit() {
    let source = "class Process:
    def start(self):
        self.got = 0
        send('P2', 'ping')
    def on_ping(self, sender):
        self.got += 1
def finally_all_arrive(processes):
    return processes['P2'].got == 3
def scenario_one():
    delay(1, 'P1', 'P2', 9000, n=1)";
    let run = run_and_settle(first_scenario(source));
    assert_eq!(
        (violation_reports(&run), run.trace().last_us()),
        (vec![], 9_001_000)
    );
}

#[test]
fn choices_follow_the_seed() {
    let scenario = first_scenario(
        "import random, uuid
class Process:
    def start(self):
        print(choose(range(999)), chance(50), random.random(), uuid.uuid4())",
    );
    let output_for_seed = |seed| {
        labels(
            &lightcone_engine::run(Scenario {
                seed,
                ..scenario.clone()
            }),
            RecordKind::Local,
        )
    };
    let other_thread = std::thread::scope(|scope| scope.spawn(|| output_for_seed(1)).join())
        .expect("it does not panic");
    assert_eq!(output_for_seed(1), other_thread);
    assert_ne!(output_for_seed(2), other_thread);
    assert_ne!(other_thread[0], other_thread[1]);
}

#[test]
fn a_saved_scenario_keeps_the_program_and_its_settings() {
    let source = "PROCESSES = 1\nSETTINGS = {'n': 1}\nclass Process:\n    def start(self):\n        print(settings['n'])";
    let scenario = first_scenario(source)
        .with_setup_field("n", "-2.5")
        .expect("any value fits");
    let json: serde_json::Value =
        serde_json::from_str(&scenario.to_json()).expect("the text is valid JSON");
    assert_eq!(
        json["setup"],
        serde_json::json!({"program": source, "settings": {"n": -2.5}})
    );
    let again = Scenario::parse(&scenario.to_json(), &[&crate::LAB]).expect("it was saved");
    assert_eq!(
        labels(&lightcone_engine::run(again), RecordKind::Local),
        ["-2.5"]
    );
}

#[test]
fn a_step_prefers_the_receive_that_has_an_effect() {
    let run = run(
        "NETWORK = {'delay_ms': 10}\nclass Process:\n    def start(self): send('P1', 'vote')\n    \
        def on_vote(self, sender):\n        if sender == 'P2': self.state = 'elected'\n",
    );
    let event = lightcone_engine::event_ref::find_step_event("P1 at 15 ms", &run);
    assert_eq!(event, Ok(record_ids(&run, RecordKind::Receive)[1]));
}
