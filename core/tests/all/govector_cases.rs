//! Known answers from GoVector's tests for comparing and merging vector clocks. GoVector also
//! counts identical clocks as concurrent; here they are only equal.

use lightcone_base::clock::{Relation, compare, merge};

const COMPARISON_CASES: [(&[u32], &[u32], Relation); 5] = [
    (&[2, 1, 1], &[1, 3, 1], Relation::Concurrent),
    (&[1, 0], &[1, 1], Relation::Before),
    (&[2, 0], &[1, 1], Relation::Concurrent),
    (&[1, 2, 3], &[1, 2, 3], Relation::Equal),
    (&[1, 2, 3], &[3, 2, 1], Relation::Concurrent),
];

#[test]
fn vector_clocks_compare_and_merge() {
    for row @ (a, b, relation) in COMPARISON_CASES {
        let reversed = match relation {
            Relation::Before => Relation::After,
            other => other,
        };
        assert_eq!(
            (compare(a, b), compare(b, a)),
            (relation, reversed),
            "{row:?}"
        );
    }
    let mut merged = vec![2, 1, 1];
    merge(&mut merged, &[1, 3, 1]);
    assert_eq!(merged, [2, 3, 1]);
}

/// Published cases: what a lock service must do when its leader dies or is cut off, and the clocks
/// of a textbook's run.
mod published {
    use crate::common::{parse_scenario, parsed_trace_lines, read_shared_data};
    use lightcone_core::engine::{Run, run};
    use serde_json::Value;

    fn run_published_case(name: &str) -> (Run, Value) {
        let expected: Value = serde_json::from_str(&read_shared_data("cases/EXPECTED.json"))
            .expect("the answers are JSON");
        (
            run(parse_scenario(&read_shared_data(&format!("cases/{name}")))),
            expected[name].clone(),
        )
    }

    fn held_locks(run: &Run, client: &str) -> String {
        let frame = run.frame();
        let process = frame
            .processes
            .iter()
            .find(|p| p.name == client)
            .expect("the client");
        process
            .fields
            .iter()
            .find(|field| field.name == "holds")
            .expect("what it holds")
            .value
            .clone()
    }

    fn granted_tokens(run: &Run) -> Vec<u64> {
        let granted = parsed_trace_lines(run)
            .into_iter()
            .filter(|l| l["kind"] == "reply" && l["data"]["result"] == "granted");
        granted
            .filter_map(|l| l["data"]["token"].as_u64())
            .collect()
    }

    #[test]
    #[ignore = "reads data that lie beside the project"]
    fn a_client_whose_leader_dies_keeps_its_lock() {
        let (run, expected) = run_published_case("raft-lock-leader-dies.json");
        assert_eq!(expected["client_A holds"][0], "a exclusive 1");
        assert_eq!(
            (
                held_locks(&run, "client_A").as_str(),
                held_locks(&run, "client_B").as_str()
            ),
            ("a exclusive (1)", "–")
        );
        assert_eq!(granted_tokens(&run), [1]);
    }

    #[test]
    #[ignore = "reads data that lie beside the project"]
    fn an_isolated_leader_renews_no_lease() {
        let (run, expected) = run_published_case("raft-lock-cut-leader-renews.json");
        assert_eq!(expected["client_B holds at the end"][0], "a exclusive 2");
        assert_eq!(
            (
                held_locks(&run, "client_A").as_str(),
                held_locks(&run, "client_B").as_str()
            ),
            ("–", "a exclusive (2)")
        );
    }

    #[test]
    #[ignore = "reads data that lie beside the project"]
    fn nineteen_events_have_the_clocks_of_the_book() {
        let (run, expected) = run_published_case("vector-clocks-19-events.json");
        let vectors = &expected["vectors after each event, in the order of time"];
        let events = parsed_trace_lines(&run)
            .into_iter()
            .filter(|l| matches!(l["kind"].as_str(), Some("send" | "receive" | "local")));
        let clock = |line: &Value| -> Vec<u64> {
            line["data"]["after"]
                .as_object()
                .expect("a clock")
                .values()
                .map(|n| n.as_u64().expect("the field is a number"))
                .collect()
        };
        let mut clocks: Vec<Vec<u64>> = events.map(|line| clock(&line)).collect();
        let mut expected_clocks: Vec<Vec<u64>> =
            serde_json::from_value(vectors.clone()).expect("lists of numbers");
        assert_eq!(clocks.len(), 19);
        // The source lists simultaneous events in process order.
        clocks.sort();
        expected_clocks.sort();
        assert_eq!(clocks, expected_clocks);
    }
}
