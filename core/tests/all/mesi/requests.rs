//! Requests to a cache: invalid requests, HTTP forms and generated mixes.

use crate::common::parse_scenario;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs;
use lightcone_core::scenario::Scenario;
use lightcone_core::trace::RecordKind;
use serde_json::{Value, json};

/// A scenario with these settings and acts, or what is wrong with it.
fn try_scenario(setup: &str, actions: &[&str]) -> Result<Scenario, String> {
    let actions: Vec<String> = actions
        .iter()
        .enumerate()
        .map(|(i, action)| format!("{{\"at_ms\":{},\"act\":{action}}}", 50 * (i + 1)))
        .collect();
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"setup\":{{{setup}}},\"network\":{{\"delay_ms\":2}},\"acts\":[{}],\
         \"until_ms\":1000}}",
        actions.join(",")
    );
    labs::parse(&text).map_err(|e| e.to_string())
}

#[test]
#[expect(clippy::too_many_lines, reason = "a table of cases")]
fn invalid_input_is_rejected_with_its_path() {
    let address = "\"size\":256,\"ways\":2,\"line\":64";
    let read_request = |key: &str| {
        format!(
            "{{\"request\":{{\"node\":\"C1\",\"op\":\"read\",\"args\":{{\"key\":\"{key}\"}}}}}}"
        )
    };
    let long = "k".repeat(101);
    for (setup, action, expected) in [
        (
            "\"caches\":1",
            "",
            "$.setup.caches: expected a whole number from 2 to 8",
        ),
        ("\"caches\":9", "", "$.setup.caches"),
        (
            "\"protocol\":\"dragon\"",
            "",
            "$.setup.protocol: expected one of mesi, msi, moesi, mesif",
        ),
        (
            "\"supplier\":\"bus\"",
            "",
            "$.setup.supplier: expected one of auto, cache, memory",
        ),
        (
            "\"write\":\"around\"",
            "",
            "$.setup.write: expected one of back, through, through-allocate",
        ),
        (
            "\"write\":\"through\",\"protocol\":\"moesi\"",
            "",
            "$.setup.write: write-through uses only",
        ),
        (
            "\"protocol\":\"mesif\",\"supplier\":\"memory\"",
            "",
            "$.setup.supplier: the supplier must be \"cache\" in MESIF",
        ),
        (
            "\"contents\":[]",
            "",
            "$.setup.contents: expected an object",
        ),
        (
            "\"contents\":{\"C4\":{}}",
            "",
            "$.setup.contents.C4: unknown key",
        ),
        (
            "\"contents\":{\"C1\":{\"x\":\"O\"}}",
            "",
            "$.setup.contents.C1.x: MESI has the states M, E, S, I, not \"O\"",
        ),
        (
            "\"contents\":{\"C1\":{\"x\":{\"value\":1}}}",
            "",
            "$.setup.contents.C1.x: the key \"state\" is missing",
        ),
        (
            "\"contents\":{\"C1\":{\"x\":\"M\"},\"C3\":{\"x\":\"S\"}}",
            "",
            "$.setup.contents.C3.x: C1 has x in M, so no other cache may have a copy, but C3 has it in S",
        ),
        (
            "\"contents\":{\"C2\":{\"x\":\"S\"},\"C3\":{\"x\":\"E\"}}",
            "",
            "$.setup.contents.C2.x: C3 has x in E, so no other cache may have a copy, but C2 has it in S",
        ),
        (
            "\"protocol\":\"moesi\",\"contents\":{\"C1\":{\"x\":\"O\"},\"C2\":{\"x\":\"O\"}}",
            "",
            "no other cache may have it in that state, but C2 has it in O",
        ),
        (
            "\"memory\":{\"x\":3},\"contents\":{\"C2\":{\"x\":{\"state\":\"S\",\"value\":5}}}",
            "",
            "$.setup.contents.C2.x: C2 has x in S with the value 5, but memory has 3",
        ),
        (
            "\"protocol\":\"moesi\",\"contents\":{\"C1\":{\"x\":{\"state\":\"O\",\"value\":4}},\"C2\":{\"x\":{\"state\":\"S\",\"value\":5}}}",
            "",
            "C2 has x in S with the value 5, but its owner C1 has 4",
        ),
        (
            "\"lines\":1,\"contents\":{\"C1\":{\"x\":\"S\",\"y\":\"S\"}}",
            "",
            "C1.y: this line does not fit: its set has room for 1 line",
        ),
        (
            "\"size\":256,\"contents\":{\"C1\":{\"0x1000\":\"M\",\"0x1008\":\"S\"}}",
            "",
            "line 0x1000 cannot be in both M and S",
        ),
        (
            "\"contents\":{\"C1\":{\"x\":{\"state\":\"I\",\"value\":5}}}",
            "",
            "an invalid line cannot have a value",
        ),
        (
            "\"contents\":{\"C1\":7}",
            "",
            "$.setup.contents.C1: expected a list",
        ),
        (
            "\"contents\":{\"C1\":[{\"key\":\"x\"}]}",
            "",
            "C1[0]: the key \"state\" is missing",
        ),
        (
            "\"contents\":{\"C1\":[{\"key\":\"x\",\"state\":\"Q\"}]}",
            "",
            "C1[0]: MESI has the states",
        ),
        (
            "\"contents\":{\"C1\":{\"\":\"S\"}}",
            "",
            "the key must not be empty",
        ),
        (
            "\"size\":100",
            "",
            "$.setup.size: the number of sets must be a power of two, but size / (ways × line) is 100 /",
        ),
        (
            "\"size\":1048576,\"ways\":2",
            "",
            "$.setup.size: a cache in this lab can have at most 4096 lines",
        ),
        ("\"memory\":[1]", "", "$.setup.memory: expected an object"),
        (
            "\"size\":256,\"memory\":{\"xyz\":1}",
            "",
            "$.setup.memory: expected a hexadecimal address such as 0x1040",
        ),
        (
            "\"size\":256,\"show\":\"user\"",
            "",
            "$.setup.show: expected a hexadecimal address",
        ),
        ("\"broken\":[\"no-snoop\"]", "", "$.setup.broken[0]"),
        ("", &read_request(""), "key: the key must not be empty"),
        (
            "",
            &read_request(&long),
            "$.acts[0].act.request.args.key: this text is 101 bytes long; the limit is 100",
        ),
        (
            address,
            &read_request("user_1"),
            "key: expected a hexadecimal address such as 0x1040, found \"user_1\"",
        ),
        (
            address,
            &read_request("0x"),
            "key: expected a hexadecimal address",
        ),
        (
            address,
            &read_request("10000000000000000"),
            "key: expected a hexadecimal address",
        ),
        (
            "",
            "{\"request\":{\"node\":\"bus\",\"op\":\"read\",\"args\":{\"key\":\"x\"}}}",
            "bus is a bus",
        ),
        (
            "",
            "{\"request\":{\"node\":\"C1\",\"op\":\"write\",\"args\":{\"key\":\"x\"}}}",
            "the key \"value\" is missing",
        ),
        (
            "",
            "{\"request\":{\"node\":\"C1\",\"op\":\"access\"}}",
            "the key \"pick\" is missing",
        ),
        (
            "",
            "{\"http\":\"GET C2 /read/\"}",
            "this lab has no GET /read/",
        ),
        ("", "{\"http\":\"GET bus /status\"}", "bus is a bus"),
        ("", "{\"http\":\"POST C1 /write/x {}\"}", "value"),
    ] {
        let actions: &[&str] = if action.is_empty() { &[] } else { &[action] };
        let error = try_scenario(setup, actions).expect_err(&format!("{setup} {action}"));
        assert!(error.contains(expected), "{setup} {action}: {error}");
    }
}

fn replies(run: &Run) -> Vec<Value> {
    let all = run.trace().ids_of(RecordKind::Reply);
    all.map(|id| serde_json::from_str(&run.data(id)).expect("the text is valid JSON"))
        .collect()
}

#[test]
fn http_requests_equal_their_operations() {
    let http = [
        r#"{"http":"POST C1 /write/user_123 {\"value\":{\"name\":\"Ada\"}}"}"#,
        r#"{"http":{"method":"GET","node":"C2","path":"/read/user_123"}}"#,
        r#"{"http":"GET C1 /read/user%20123"}"#,
        r#"{"http":"GET C1 /status"}"#,
        r#"{"http":"GET C1 /metrics"}"#,
        r#"{"http":"GET C1 /"}"#,
    ];
    let direct = [
        r#"{"request":{"node":"C1","op":"write","args":{"key":"user_123","value":{"name":"Ada"}}}}"#,
        r#"{"request":{"node":"C2","op":"read","args":{"key":"user_123"}}}"#,
        r#"{"request":{"node":"C1","op":"read","args":{"key":"user 123"}}}"#,
        r#"{"request":{"node":"C1","op":"status"}}"#,
        r#"{"request":{"node":"C1","op":"metrics"}}"#,
        r#"{"request":{"node":"C1","op":"status"}}"#,
    ];
    let http = run(try_scenario("", &http).expect("forms"));
    let direct = run(try_scenario("", &direct).expect("requests"));
    assert_eq!(http.hash(), direct.hash());
    let replies = replies(&http);
    assert_eq!(replies.len(), 6);
    assert_eq!(
        (&replies[0]["op"], &replies[0]["hit"]),
        (&json!("write"), &json!(false))
    );
    assert_eq!(
        (&replies[1]["value"], &replies[1]["from"]),
        (&json!({"name": "Ada"}), &json!("C1"))
    );
    assert_eq!(replies[2]["value"], Value::Null, "nobody has written there");
    let lines = &replies[3]["told"]["lines"];
    assert_eq!(
        lines[0],
        json!({"line": "user_123", "state": "S", "value": {"name": "Ada"}})
    );
    assert_eq!(replies[3]["told"], replies[5]["told"]);
    let numbers = &replies[4]["told"];
    assert_eq!(
        (
            &numbers["writes"],
            &numbers["interv"],
            &numbers["transitions"]["m_to_s"]
        ),
        (&json!(1), &json!(1), &json!(1))
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_mix_of_ten_thousand_accesses_follows_from_the_seed() {
    let mix = |seed: u64, write: u64, shared: u64| {
        parse_scenario(&format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"seed\":{seed},\"setup\":{{\"caches\":4,\"lines\":8}},\
             \"network\":{{\"delay_ms\":0.1}},\"acts\":[{{\"at_ms\":0,\"act\":{{\"workload\":{{\"op\":\"access\",\"nodes\":\
             [\"C1\",\"C2\",\"C3\",\"C4\"],\"count\":10000,\"every_ms\":4,\"args\":{{\"write_percent\":{write},\
             \"shared_percent\":{shared}}}}}}}}}],\"until_ms\":60000}}"
        ))
    };
    let count = |run: &Run, name: &str| {
        run.metrics()
            .into_iter()
            .find(|(n, _)| *n == name)
            .expect("the lab has this metric")
            .1
    };
    let one = run(mix(5, 30, 50));
    let two = run(mix(5, 30, 50));
    assert_eq!(one.hash(), two.hash());
    assert_eq!(one.violations(), []);
    let reads = count(&one, "reads");
    let writes = count(&one, "writes");
    assert_eq!(reads + writes, 10_000, "every access ends");
    assert!((2_800..3_200).contains(&writes), "{writes} of 10,000 write");
    assert_ne!(run(mix(6, 30, 50)).hash(), one.hash());
    // Private data causes no coherence traffic, and reads cause no write-backs.
    let alone = run(mix(5, 30, 0));
    assert_eq!(
        (
            count(&alone, "invalidations"),
            count(&alone, "cache_to_cache")
        ),
        (0, 0)
    );
    let readers = run(mix(5, 0, 100));
    assert_eq!(
        (
            count(&readers, "writes"),
            count(&readers, "write_backs"),
            count(&readers, "bus_rdx")
        ),
        (0, 0, 0)
    );
    println!(
        "{} records; hits {} %, bus busy {} %",
        one.trace().len(),
        count(&one, "hit_percent"),
        count(&one, "bus_busy_percent")
    );
}
