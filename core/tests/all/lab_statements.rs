//! What the labs' bands, symbols, explanations and warnings say.

use crate::common::{
    builtin_scenario, framed_view, parse_scenario, run_builtin_with_index, run_with_index,
};
use lightcone_core::trace::{RecordKind, frame::Panel, hints::Hue};
use lightcone_diagram::lay_out;
use serde_json::{Value, json};

/// Each request is a client's number, a lock and a mode. Returns the clients' final bands.
fn final_bands(lab: &str, requests: &[(usize, &str, &str)]) -> Vec<(String, Hue)> {
    let act = |(i, &(client, lock, mode)): (usize, &(usize, &str, &str))| {
        let (node, op, args) = match lab {
            "zk-lock" => (
                ["c1", "c2", "c3"][client],
                "lock",
                json!({"path": format!("/{lock}"), "mode": mode}),
            ),
            _ => (
                ["client_A", "client_B", "client_C"][client],
                "acquire",
                json!({"resource_id": lock, "lock_type": mode}),
            ),
        };
        json!({"at_ms": 500 + 200 * i, "act": {"request": {"node": node, "op": op, "args": args}}})
    };
    let acts: Vec<Value> = requests.iter().enumerate().map(act).collect();
    let scenario = json!({"format": "lightcone/1", "lab": lab, "setup": {"servers": 3},
        "network": {"delay_ms": 2}, "acts": acts, "until_ms": 1600});
    let (run, index) = run_with_index(&scenario.to_string());
    (3..6)
        .filter_map(|node| index.drawn_band(node, run.position()))
        .map(|(words, hue)| (words.into(), hue))
        .collect()
}

#[test]
fn a_band_names_every_lock_and_its_mode() {
    let requests = [
        (0, "x", "exclusive"),
        (0, "y", "shared"),
        (1, "y", "shared"),
        (2, "z", "exclusive"),
        (2, "x", "shared"),
    ];
    for (lab, awaited) in [("raft-lock", "x"), ("zk-lock", "c1")] {
        let expected = [
            ("Holds y (shared) and x".into(), Hue::Green),
            ("Holds y (shared)".into(), Hue::Blue),
            (format!("Holds z, waits (shared) for {awaited}"), Hue::Amber),
        ];
        assert_eq!(final_bands(lab, &requests), expected, "{lab}");
    }
}

#[test]
fn the_victim_of_a_deadlock_is_shown_to_have_started_last() {
    let (mut run, _) = run_builtin_with_index("raft-lock", "deadlock-two");
    run.seek(
        run.trace()
            .ids()
            .find(|id| run.data(*id).contains("cycles"))
            .expect("a deadlock")
            + 1,
    );
    let Panel::Graph { nodes, .. } = &run.views()[1] else {
        panic!("the second view is the wait-for graph")
    };
    assert_eq!(
        [&nodes[0].says, &nodes[1].says],
        ["since entry 2", "since entry 3, victim"]
    );
}

#[test]
fn only_a_timeout_has_the_timeout_symbol() {
    for (lab, id, has_timeout) in [
        ("queue", "happy-path", false),
        ("mesi", "intro", false),
        ("queue", "intro", true),
    ] {
        let (run, index) = run_builtin_with_index(lab, id);
        for folded in [true, false] {
            let mut view = framed_view(&run, &index, 4000.0);
            view.selection.folded = folded;
            let legend = lay_out(&run, &index, &view, &run.frame()).footer.legend;
            assert_eq!(
                legend.iter().any(|(_, meaning)| *meaning == "Timeout"),
                has_timeout,
                "{lab}/{id}"
            );
        }
    }
}

#[test]
fn a_queue_is_not_called_empty_before_its_deliveries() {
    let (run, _) = run_builtin_with_index("total-order", "intro");
    let delivery = run
        .trace()
        .records()
        .rfind(|r| r.kind == RecordKind::Deliver);
    let (reason, _) = run
        .rule_for_event(delivery.expect("a delivery").cause)
        .expect("a reason");
    assert!(reason.contains("No message has to wait"), "{reason}");
}

#[test]
fn only_logs_that_no_election_explains_get_a_warning() {
    let warning = |setup: Value| {
        parse_scenario(
            &json!({"format": "lightcone/1", "lab": "raft-lock", "setup": setup}).to_string(),
        )
        .warnings()
        .concat()
    };
    let logs = json!({"S1": [1, 1], "S2": [1, 4], "S3": [1, 2]});
    let expected = "in setup.logs, no majority could have elected a leader of term 4 with the log that S2 has before \
                    entry 2, because S1 and S3 cannot have voted for it";
    assert_eq!(warning(json!({"servers": 3, "logs": logs})), expected);
    assert_eq!(
        warning(json!({"servers": 5, "voters": 3, "logs": logs})),
        expected
    );
    assert_eq!(warning(json!({"servers": 4, "logs": logs})), expected);
    assert_eq!(warning(json!({"servers": 5, "logs": logs})), "");
    // Figure 8(c): S3 got entry 2 only after its vote in term 3.
    let figure_8 = json!({"S1": [1, 2, 4], "S2": [1, 2], "S3": [1, 2], "S4": [1], "S5": [1, 3]});
    assert_eq!(warning(json!({"logs": figure_8})), "");
    assert!(
        builtin_scenario("raft-lock", "figure-7")
            .machine()
            .setup_warnings()
            .is_empty()
    );
    assert!(
        builtin_scenario("raft-lock", "who-may-win")
            .warnings()
            .is_empty()
    );
}
