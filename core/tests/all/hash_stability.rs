//! Rewording a text must not affect saved runs or trace hashes.

use crate::common::{parse_scenario, parsed_trace_lines, run_with_index};
use lightcone_core::labs::LABS;

#[test]
fn a_built_in_scenario_is_recognised_under_a_former_title() {
    for builtin in LABS.iter().flat_map(|lab| lab.spec().scenarios) {
        let mut scenario = parse_scenario(&builtin.json());
        scenario.title = "A former title".into();
        assert_eq!(scenario.builtin().map(|found| found.id), Some(builtin.id));
        scenario.seed += 1_000;
        assert_eq!(scenario.builtin(), None);
    }
}

#[test]
fn a_reworded_refusal_keeps_its_hash() {
    for (lab, node, op, args, expected_text, hash) in [
        (
            "causal-kv",
            "client1",
            "get_all",
            r#"{"keys":[]}"#,
            "expected 1 to",
            "b865681af4e35d71",
        ),
        (
            "causal-kv",
            "client1",
            "put",
            r#"{"vector":1}"#,
            "expected an object that",
            "41ed9ba8a897cd28",
        ),
        (
            "causal-kv",
            "client1",
            "put",
            r#"{"vector":{"x":1}}"#,
            "(available:",
            "a8c96738fc273c03",
        ),
        (
            "mesi",
            "C1",
            "read",
            r#"{"key":""}"#,
            "must not be empty",
            "455f4f7a8560fa7c",
        ),
        (
            "queue",
            "w1",
            "ack",
            r#"{"message_id":"x"}"#,
            "expected a message id",
            "a8b99e4d3310f52d",
        ),
        (
            "queue",
            "w1",
            "ack",
            r#"{"message_id":"p1-1","receipt":"x"}"#,
            "expected a receipt",
            "e39f363b83398b4c",
        ),
        (
            "raft-lock",
            "client_A",
            "work",
            r#"{"resource_ids":[]}"#,
            "expected 1 to",
            "94e4c60b0852c96e",
        ),
        (
            "zk-lock",
            "c1",
            "lock",
            r#"{"path":"x"}"#,
            "expected a path",
            "1cbd3c3a28cdd111",
        ),
        (
            "zk-lock",
            "c1",
            "delete",
            r#"{"path":"/x","version":"x"}"#,
            "expected a whole",
            "3971a6480c0383cf",
        ),
    ] {
        let (run, _) = run_with_index(&format!(
            r#"{{"format":"lightcone/1","lab":"{lab}","until_ms":3,"acts":[{{"at_ms":1,"act":
            {{"workload":{{"op":"{op}","nodes":["{node}"],"count":1,"every_ms":1,"args":{args}}}}}}}]}}"#
        ));
        let refused = parsed_trace_lines(&run)
            .into_iter()
            .find(|line| line["kind"] == "refused")
            .expect(args);
        assert!(
            refused["label"].to_string().contains(expected_text),
            "{refused}"
        );
        assert_eq!(format!("{:016x}", run.hash()), hash, "{refused}");
    }
}
