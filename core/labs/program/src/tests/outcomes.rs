//! Every request succeeds, fails or stays unanswered.

use super::*;
use crate::examples::ALL;
use RequestOutcome::{Failed, Succeeded, Unanswered};
use lightcone_base::random::Rng;
use lightcone_engine::measure::{Measurements, RequestOutcome};

/// The gallery's operations that can succeed without a message.
const LOCAL_OPERATIONS: [(&str, &str); 13] = [
    ("byzantine-generals", "betray"),
    ("chain-replication", "halt"),
    // A node may own the key itself.
    ("chord", "lookup"),
    ("commit-wait", "write"),
    ("crdt", "add"),
    ("crdt", "increment"),
    ("crdt", "remove"),
    ("dijkstra-scholten", "finish"),
    ("gossip", "delete"),
    ("gossip", "update"),
    ("lamport-clocks", "work"),
    ("three-phase-commit", "abort"),
    ("two-phase-commit", "abort"),
];
/// These fail unless another operation comes first.
const DEPENDENT_OPERATIONS: [&str; 4] = ["delegate", "finish", "release", "remove"];
const REQUEST_COUNT: usize = 6;

fn outcomes(run: &Run) -> Vec<RequestOutcome> {
    let requests = Measurements::of(run).requests;
    requests.iter().map(|request| request.outcome).collect()
}

fn count(measured: &Measurements, key: &str) -> usize {
    let (_, value) = measured.values.iter().find(|(m, _)| m.key == key).unwrap();
    value.expect(key) as usize / 1000
}

/// A load of one operation at all processes that take it, with a crash if there is any loss.
fn run_load(lab: &'static dyn Lab, operation: &str, loss: f64, rng: &mut Rng) -> Run {
    let empty = Run::new(Scenario::empty(lab));
    let names = empty.names();
    let spec = lab.spec().operation(operation).unwrap();
    let takers = (0..).zip(names.iter());
    let takers = takers.filter(|(node, _)| spec.is_taken_by(empty.role(*node)));
    let takers = Vec::from_iter(takers.map(|(_, name)| name));
    let workload = serde_json::json!({
        "op": operation, "nodes": takers, "count": REQUEST_COUNT, "every_ms": rng.range(5, 30),
    });
    let mut acts = vec![serde_json::json!({"at_ms": 1, "act": {"workload": workload}})];
    if loss > 0.0 {
        let node = &names[rng.range(0, names.len() as u64 - 1) as usize];
        let at_ms = rng.range(2, 150);
        acts.push(serde_json::json!({"at_ms": at_ms, "act": {"crash": {"node": node}}}));
    }
    let json = serde_json::json!({
        "format": "lightcone/1",
        "lab": "program",
        "seed": rng.range(1, 1000),
        "setup": {"program": lab.spec().program.unwrap().source},
        "network": {"delay_ms": 10, "loss": loss},
        "until_ms": 600,
        "acts": acts,
    });
    lightcone_engine::run(Scenario::parse(&json.to_string(), &[&crate::LAB]).unwrap())
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_gallerys_outcomes_add_up_and_only_local_operations_survive_total_loss() {
    let mut rng = Rng::new(1);
    for example in &ALL[2..] {
        let lab = load(example.source).unwrap();
        for operation in lab.spec().operations {
            let name = operation.name;
            for loss in [0.0, 0.3, 1.0] {
                let case = format!("{} {name} with loss {loss}", example.id);
                let measured = Measurements::of(&run_load(lab, name, loss, &mut rng));
                let [succeeded, failed, unanswered] =
                    ["succeeded", "failed", "unanswered"].map(|key| count(&measured, key));
                assert_eq!(succeeded + failed + unanswered, REQUEST_COUNT, "{case}");
                if loss == 0.0 {
                    assert_eq!(
                        succeeded == 0,
                        DEPENDENT_OPERATIONS.contains(&name),
                        "{case}"
                    );
                    // The second client waits for a lock that the first never releases.
                    assert_eq!(unanswered, usize::from(name == "acquire"), "{case}");
                }
                if loss == 1.0 && !LOCAL_OPERATIONS.contains(&(example.id, name)) {
                    assert_eq!(succeeded, 0, "{case}");
                }
            }
        }
    }
}

const MARKING: &str = "class Process:
    def tell(self): send('P2', 'news')
    def on_news(self, sender): mark_succeeded()
    def refuse(self): mark_failed(request()); mark_succeeded()
    def wait(self): pass
    def wake(self): mark_succeeded('wait'); timer('later', 1)
    def after_later(self): mark_failed(request())
";

fn run_marking(source: &str, actions: &str) -> Run {
    run(&format!("{source}def scenario_it(): {actions}"))
}

#[test]
fn a_mark_ends_the_request_that_led_to_it_or_those_of_an_operation() {
    let source = format!("COUNT_ALL_REQUESTS = True\n{MARKING}");
    let cases: [(&str, &[RequestOutcome]); 5] = [
        ("at(1, 'P1', 'tell')", &[Succeeded]),
        ("at(1, 'P1', 'tell'); crash(2, 'P2')", &[Unanswered]),
        ("at(1, 'P1', 'refuse')", &[Failed]),
        (
            "at(1, ['P1', 'P1', 'P2'], 'wait'); at(5, 'P1', 'wake')",
            &[Succeeded, Succeeded, Unanswered, Unanswered],
        ),
        (
            "at(1, 'P1', 'wait'); crash(2, 'P1'); restart(3, 'P1'); at(5, 'P1', 'wake')",
            &[Unanswered, Unanswered],
        ),
    ];
    for (actions, expected) in cases {
        let run = run_marking(&source, actions);
        assert_eq!(violation_reports(&run), [""; 0], "{actions}");
        assert_eq!(outcomes(&run), expected, "{actions}");
    }
}

#[test]
fn without_the_option_an_operation_that_never_ends_is_left_out() {
    let run = run_marking(MARKING, "at(1, 'P1', 'tell'); at(2, 'P1', 'wait')");
    assert_eq!(outcomes(&run), [Succeeded]);
    assert_eq!(Measurements::of(&run).uncounted_operations, ["wait"]);
}

#[test]
fn marks_add_no_events() {
    let actions = "at(1, 'P1', 'tell'); at(2, 'P1', 'refuse')";
    let without = MARKING.replace("mark_succeeded", "str");
    let without = without.replace("mark_failed", "str");
    let [with, without] = [MARKING, &without].map(|source| {
        let run = run_marking(source, actions);
        Vec::from_iter((0..run.trace().len()).map(|id| run.label(id)))
    });
    assert_eq!(with, without);
}

#[test]
fn a_mark_rejects_other_arguments() {
    let source = "class Process:\n    def go(self): mark_failed([1])\n";
    assert_eq!(
        violation_reports(&run_marking(source, "at(1, 'P1', 'go')")),
        [
            "no-errors: P1 failed on line 2: TypeError: mark_failed() takes nothing, the name of an \
          operation or a result of request()"
        ]
    );
}
