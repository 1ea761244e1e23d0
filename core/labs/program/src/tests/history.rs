//! What rules see of the requests, replies and deliveries so far.

use super::interruptions::TRANSFERRED_BYTES;
use super::*;

const ECHO: &str = "class Process:
    def say(self, value): deliver(value)
    def ask(self): reply('a'); deliver('b')
";

#[test]
fn new_lists_what_the_latest_handler_has_added() {
    let rule = "def always_new(processes):
    if now() < 3: return True
    lists = requests(new=True), replies(new=True), deliveries(new=True), deliveries('P1', new=True)
    counts = request_count(), request_count('P1'), request_count(operation='ask')
    return f'{[r.operation for r in lists[0]]} {lists[1:]} {deliveries()} {counts}'
def scenario_it(): at(1, 'P1', 'say', 1); at(2, 'P1', 'say', 2); at(3, 'P2', 'ask')";
    assert_eq!(
        violation_reports(&run(&format!("{ECHO}{rule}"))),
        ["new: ['ask'] (['a'], ['b'], []) [1, 2, 'b'] (3, 2, 1)"]
    );
}

#[test]
fn changing_the_lists_has_no_effect() {
    let rule = "def always_same(processes):
    if not deliveries(): return True
    deliveries()[0]['a'].append(2)
    requests()[0].args['value']['a'].clear()
    deliveries().clear()
    is_same = deliveries()[0] == requests()[0].args['value'] == {'a': [1]}
    return is_same and type(deliveries()) is list
def scenario_it(): at(1, 'P1', 'say', {'a': [1]}); at(2, 'P1', 'say', 2)";
    let run = run(&format!("{ECHO}{rule}"));
    assert_eq!(labels(&run, RecordKind::Deliver).len(), 2);
    assert_eq!(violation_reports(&run), [""; 0]);
}

#[test]
fn runs_that_take_turns_each_see_their_own_history() {
    let rest = "def always_list(processes): return now() < 30 or str(deliveries())
def say_all(values):
    for ms, value in zip([10, 20, 30], values): at(ms, 'P1', 'say', value)
def scenario_first(): say_all([1, 2, 3])
def scenario_second(): say_all([4, 2, 3])";
    let lab = load(&format!("{ECHO}{rest}")).unwrap();
    let mut runs = [0, 1].map(|index| Run::new(parse(&lab.spec().scenarios[index])));
    for until_ms in [15, 25, 35] {
        for run in &mut runs {
            run.seek_time(until_ms * 1000, u32::MAX);
        }
    }
    assert_eq!(
        runs.each_ref().map(violation_reports),
        [["list: [1, 2, 3]"], ["list: [4, 2, 3]"]]
    );
}

#[test]
fn ten_times_the_history_costs_ten_times_the_bytes() {
    let [short, long] = [20, 200].map(|count| {
        let scenario = first_scenario(&format!(
            "{ECHO}def always_answered(processes): return len(replies()) == request_count()
def scenario_it(): workload(1, everybody, 'ask', count={count}, every_ms=1)"
        ));
        TRANSFERRED_BYTES.set(0);
        let run = lightcone_engine::run(scenario);
        assert_eq!(labels(&run, RecordKind::Reply).len(), count);
        assert_eq!(violation_reports(&run), [""; 0]);
        TRANSFERRED_BYTES.get()
    });
    assert!(long < 11 * short, "{short} bytes, then {long}");
}

/// A script is played like this, so its handlers are cached before the rules run.
#[test]
fn rules_do_not_reload_a_large_memory_after_a_run_without_them() {
    const MEMORY_BYTES: usize = 20_000;
    let scenario = first_scenario(&format!(
        "PROCESSES = 2
class Process:
    def start(self): self.texts = ['x' * {MEMORY_BYTES}]; self.count = 0
    def add(self): self.count += 1
def always_counted(processes): return sum(p.count for p in processes.values()) == request_count()
def scenario_it(): workload(1, everybody, 'add', count=100, every_ms=1)"
    ));
    let mut builder = lightcone_engine::ScenarioBuilder::new(scenario.clone(), false);
    builder.run_at(scenario.until_us).unwrap();

    TRANSFERRED_BYTES.set(0);
    let run = lightcone_engine::run(scenario);
    assert_eq!(labels(&run, RecordKind::Request).len(), 100);
    assert_eq!(violation_reports(&run), [""; 0]);
    // Both memories at each request would be 200 times the size.
    let bytes = TRANSFERRED_BYTES.get();
    assert!(bytes < 30 * MEMORY_BYTES, "{bytes}");
}
