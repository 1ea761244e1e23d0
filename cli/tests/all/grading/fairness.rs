//! A search crashes a program only where a real crash could, and ignores what it draws or prints.

use super::assignments::load;
use super::*;
use lightcone_core::trace::RecordKind;

/// `pass` marks the places for annotations.
const RELAY: &str = r#"
ROUTINE = ["beat"]
class Process:
    def start(self):
        self.phase = 0
        timer("beat", 2000)
    def after_beat(self):
        timer("beat", 2000); pass
    def go(self):
        pass; deliver("go"); pass
        self.disk["done"] = True
        for peer in others:
            send(peer, "note"); pass
        reply("ok"); pass
    def on_note(self, sender):
        pass; deliver("note"); pass; send(sender, "ack"); pass
    def on_ack(self, sender):
        pass
"#;
const GO: &str =
    "def scenario_go():\n    at(10, 'P1', 'go')\n    at(90, 'P2', 'go')\n    until(200)\n";

fn first_scenario(program: &str, tests: &str) -> Scenario {
    let lab = load(program, tests);
    Scenario::parse(&lab.spec().scenarios[0].json(), &[lab]).expect("it has loaded")
}

fn plain_and_annotated() -> [Scenario; 2] {
    let plain = RELAY.replace("pass", "self.phase += 1");
    let annotated = RELAY
        .replace("pass", "self.phase += 1; print('here')")
        .replace("phase", "state");
    [plain, annotated].map(|program| first_scenario(&program, GO))
}

#[test]
fn annotations_change_neither_the_faults_of_a_variation_nor_its_end() {
    for number in 1..=scaled_cases(200).max(12) {
        let [plain, annotated] = plain_and_annotated().map(|scenario| {
            let mut run = explore::run_variation(&scenario, number, &Limits::default());
            run.settle();
            let records = run.trace().records();
            let events = records.filter(|r| {
                !matches!(
                    r.kind,
                    RecordKind::State | RecordKind::Local | RecordKind::Send
                )
            });
            Vec::from_iter(
                events.map(|record| (record.at_us, record.node, record.kind, record.message)),
            )
        });
        assert_eq!(plain, annotated, "variation {number}");
    }
}

#[test]
fn annotations_do_not_guide_a_search() {
    let mut searches =
        plain_and_annotated().map(|scenario| Search::new(Scenario::empty(scenario.lab)));
    for number in 0..scaled_cases(40).max(2) {
        let [plain, annotated] = searches.each_mut().map(|search| {
            let result = search.attempt(number);
            search.merge_batch(vec![result.clone()]);
            result.coverage
        });
        assert_eq!(plain, annotated, "run {number}");
    }
}

/// A program whose operation `go` runs `body`.
fn program_with(body: &str) -> String {
    format!(
        "class Process:\n    def go(self):\n        {body}\n    def on_note(self, sender):\n        pass\n"
    )
}

/// The number of deliveries and of messages must match the disk.
const IN_STEP: &str = r#"
FAULTS = ["crash"]
def finally_in_step(processes):
    return len(deliveries("P1")) == message_count() == len(processes["P1"].disk)
"#;

#[test]
fn a_crash_loses_only_messages_after_the_last_write() {
    let tests = format!(
        "{IN_STEP}def scenario_go():\n    search(15)\n    workload(0, 'P1', 'go', 4, 50)\n"
    );
    for (body, passes) in [
        (
            "self.state = now(); deliver(1); send('P2', 'note'); self.disk[now()] = 1",
            true,
        ),
        (
            "send('P2', 'note'); self.state = self.disk[now()] = now(); deliver(1)",
            true,
        ),
        (
            "deliver(1); self.disk[now()] = 1; send('P2', 'note')",
            false,
        ),
    ] {
        let report = runner(&program_with(body), Some(&tests))
            .expect("both load")
            .with_shrink_budget(0)
            .finish();
        assert_eq!(report.all_passed(), passes, "{body}");
    }
}

#[test]
fn a_saved_crash_before_a_write_replays_but_does_not_count_in_a_search() {
    let program = program_with("deliver(1); send('P2', 'note'); self.disk[0] = 1");
    let tests = format!(
        "{IN_STEP}def scenario_go():\n    at(1, 'P1', 'go')\n    crash(after_event(4), 'P1')\n"
    );
    let run = explore::run_and_settle(first_scenario(&program, &tests));
    assert!(run.is_violated() && explore::is_outside_assumptions(&run));
}

#[test]
fn too_many_annotations_are_left_out_without_an_error() {
    let program =
        program_with("for self.n in range(10_005): self.state = self.n\n        deliver(1)");
    let run = lightcone_core::engine::run(first_scenario(
        &program,
        "def scenario_go():\n    at(1, 'P1', 'go')\n",
    ));
    assert_eq!(run.violations(), []);
    assert!(run.data(run.trace().len() - 1).contains("10004"));
}
