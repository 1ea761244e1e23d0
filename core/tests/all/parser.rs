//! Fuzzes the scenario parser: it never panics, accepted input round-trips, and every error has a
//! JSON path.

use crate::common::{ALL_FEATURES, TestRng, random_scenario_json, scaled_cases};
use lightcone_core::labs;
use lightcone_core::labs::{LABS, find};
use lightcone_core::scenario::Scenario;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Numbers at and beyond the limits.
const ODD_NUMBERS: [&str; 34] = [
    "0",
    "-0",
    "1",
    "-1",
    "2",
    "26",
    "27",
    "0.001",
    "0.0001",
    "0.5",
    "1.0",
    "1e3",
    "1E-3",
    "1e400",
    "-1e400",
    "5e-324",
    "65535",
    "65536",
    "100000",
    "100001",
    "4294967294",
    "4294967295",
    "3600000000",
    "3600000000.001",
    "3600000001",
    "56250000",
    "36000",
    "36000.001",
    "9007199254740993",
    "18446744073709551615",
    "18446744073709551616",
    "99999999999999999999999999999999999999999",
    "0.9999999999999999",
    "1e-06",
];

/// Keywords of the format, and awkward tokens.
const ODD_TOKENS: [&str; 60] = [
    "null",
    "true",
    "false",
    "\"\"",
    "\"P1\"",
    "\"P2\"",
    "\"P3\"",
    "\"P26\"",
    "\"P27\"",
    "\"p1\"",
    "\"\\u0050\\u0031\"",
    "\"\\u0000\"",
    "\"\\ud800\"",
    "\"\u{1f600}\"",
    "\"\\\\\"",
    "[]",
    "{}",
    "[[]]",
    "[[],[]]",
    "{\"heal\":{}}",
    "\"acts\"",
    "\"at_ms\"",
    "\"after_event\"",
    "\"act\"",
    "\"seed\"",
    "\"setup\"",
    "\"broken\"",
    "\"no-merge\"",
    "\"network\"",
    "\"delay_ms\"",
    "\"uniform\"",
    "\"exponential\"",
    "\"min\"",
    "\"mean\"",
    "\"loss\"",
    "\"duplicate\"",
    "\"drop\"",
    "\"deliver_in_ms\"",
    "\"id\"",
    "\"n\"",
    "\"from\"",
    "\"to\"",
    "\"node\"",
    "\"op\"",
    "\"args\"",
    "\"send\"",
    "\"multicast\"",
    "\"workload\"",
    "\"count\"",
    "\"every_ms\"",
    "\"crash\"",
    "\"request\"",
    "\"http\"",
    "\"method\"",
    "\"path\"",
    "\"body\"",
    "\"GET node1 /get?key=%2\"",
    "\"POST node1 /put {\"",
    "\"GET\"",
    "\"/get?key=%C3&key\"",
];

/// Roughly splits JSON into strings, words, numbers and punctuation.
fn split_tokens(text: &str) -> Vec<&str> {
    let bytes = text.as_bytes();
    let mut tokens = Vec::new();
    let mut start = 0;
    while start < bytes.len() {
        let mut end = start + 1;
        if bytes[start] == b'"' {
            while end < bytes.len() && bytes[end] != b'"' {
                end += 1 + usize::from(bytes[end] == b'\\');
            }
            end = (end + 1).min(bytes.len());
        } else if bytes[start].is_ascii_alphanumeric() || bytes[start] == b'-' {
            while end < bytes.len()
                && (bytes[end].is_ascii_alphanumeric() || b"+-.".contains(&bytes[end]))
            {
                end += 1;
            }
        }
        while !text.is_char_boundary(end) {
            end += 1;
        }
        if !bytes[start].is_ascii_whitespace() {
            tokens.push(&text[start..end]);
        }
        start = end;
    }
    tokens
}

/// Changes one to three tokens.
fn mutate_tokens(rng: &mut TestRng, seed: &[&str], other: &[&str]) -> String {
    let mut tokens = seed.to_vec();
    for _ in 0..rng.range(1, 3) {
        let i = rng.range(0, tokens.len() as u64 - 1) as usize;
        let is_number = tokens[i].starts_with(|c: char| c.is_ascii_digit());
        match rng.range(0, 9) {
            0..=3 => {
                // Mostly replace one number with another, since most limits are numeric.
                let start = i;
                let number = (0..tokens.len())
                    .map(|k| (start + k) % tokens.len())
                    .find(|&k| tokens[k].starts_with(|c: char| c.is_ascii_digit()));
                if let Some(k) = number {
                    tokens[k] = rng.choose(&ODD_NUMBERS);
                }
            }
            4 => {
                tokens[i] = if is_number {
                    rng.choose(&ODD_NUMBERS)
                } else {
                    rng.choose(&ODD_TOKENS)
                }
            }
            5 => {
                let j = rng.range(0, tokens.len() as u64 - 1) as usize;
                tokens.swap(i, j);
            }
            6 => drop(tokens.remove(i)),
            7 => tokens.insert(i, rng.choose(&[",", ":", "{", "}", "[", "]", "0", "\"x\""])),
            8 => tokens[i] = rng.choose(other),
            _ => {
                let j = (i + rng.range(1, 30) as usize).min(tokens.len());
                let copy = tokens[i..j].to_vec();
                tokens.splice(i..i, copy);
            }
        }
        if tokens.is_empty() {
            break;
        }
    }
    tokens.concat()
}

fn mutate_bytes(rng: &mut TestRng, seed: &str) -> Vec<u8> {
    let mut bytes = seed.as_bytes().to_vec();
    for _ in 0..rng.range(1, 4) {
        if bytes.is_empty() {
            break;
        }
        let i = rng.range(0, bytes.len() as u64 - 1) as usize;
        let j = (i + rng.range(1, 12) as usize).min(bytes.len());
        match rng.range(0, 4) {
            0 => bytes[i] ^= 1 << rng.range(0, 7),
            1 => bytes.insert(i, rng.next_u64() as u8),
            2 => drop(bytes.drain(i..j)),
            3 => {
                let copy = bytes[i..j].to_vec();
                bytes.splice(i..i, copy);
            }
            _ => bytes[i] = rng.choose(b"0123456789.-eE\"\\{}[],: \n"),
        }
    }
    bytes
}

fn arbitrary_json(rng: &mut TestRng, depth: u64) -> String {
    match rng.range(0, if depth == 0 { 1 } else { 3 }) {
        0 => rng.choose(&ODD_NUMBERS).to_string(),
        1 => rng.choose(&ODD_TOKENS).to_string(),
        2 => {
            let items: Vec<String> = (0..rng.range(0, 3))
                .map(|_| arbitrary_json(rng, depth - 1))
                .collect();
            format!("[{}]", items.join(","))
        }
        _ => {
            let item = |rng: &mut TestRng| {
                let key = rng.choose(&ODD_TOKENS[20..]);
                format!("{key}:{}", arbitrary_json(rng, depth - 1))
            };
            let items: Vec<String> = (0..rng.range(0, 4)).map(|_| item(rng)).collect();
            format!("{{{}}}", items.join(","))
        }
    }
}

/// Parses `text` and, if it is accepted, asserts that it round-trips through both output forms.
fn check_round_trip(text: &str) -> Option<Scenario> {
    let scenario = match labs::parse(text) {
        Ok(scenario) => scenario,
        Err(e) => {
            assert!(e.path.starts_with('$') && !e.what.is_empty(), "{e}");
            return None;
        }
    };
    let written = scenario.to_json();
    let again = labs::parse(&written).unwrap_or_else(|e| panic!("{e}: it wrote\n{written}"));
    assert!(again == scenario, "it came back as another one:\n{written}");
    assert_eq!(again.to_json(), written);
    let line = labs::parse(&scenario.to_json_line()).expect("it wrote this itself");
    assert!(line == scenario, "it came back as another one");
    Some(scenario)
}

/// Runs a scenario for up to 2,000 records and exercises all its output.
fn smoke_run(scenario: Scenario) -> u32 {
    let until_us = scenario.until_us;
    let mut run = lightcone_core::engine::Run::new(scenario);
    run.seek_time(until_us, 2_000);
    let len = run.trace().len();
    for id in (0..len).step_by(1 + len as usize / 20) {
        let _ = run.json_line(id);
    }
    let _ = (run.frame(), run.views());
    let _ = run.hash();
    run.seek(len / 2);
    run.next_us();
    let _ = (run.frame(), run.views());
    len
}

/// Requests as a service's own clients would write them.
const HTTP_SCENARIO: &str = r#"{"format":"lightcone/1","lab":"causal-kv","acts":[
    {"at_ms":1,"act":{"http":"POST node1 /put {\"key\":\"x\",\"value\":1,\"client_id\":\"client2\"}"}},
    {"at_ms":2,"act":{"http":{"method":"POST","node":"node2","path":"/put","body":{"key":"y","value":[1],"vector":null}}}},
    {"at_ms":3,"act":{"http":{"method":"GET","node":"node2","path":"/get?key=x%20y&client_id=client1"}}},
    {"at_ms":4,"act":{"http":"GET node3 /"}}],"until_ms":100}"#;

/// Short scenarios that have every kind of act in them, and the built-in ones.
fn corpus() -> Vec<String> {
    let mut corpus: Vec<String> = LABS
        .iter()
        .flat_map(|lab| lab.spec().scenarios.iter().map(|b| b.json().to_string()))
        .collect();
    corpus.push(HTTP_SCENARIO.into());
    for seed in 0..12 {
        let mut scenario =
            crate::common::parse_scenario(&random_scenario_json(seed, ALL_FEATURES, ""));
        scenario.acts.truncate(12);
        corpus.push(scenario.to_json_line());
    }
    corpus
}

#[test]
fn fuzzed_inputs_do_not_panic() {
    let corpus = corpus();
    let split: Vec<Vec<&str>> = corpus.iter().map(|text| split_tokens(text)).collect();
    let total = scaled_cases(100_000);
    let threads = 2;
    let work = |thread: u64| {
        let mut accepted = 0u64;
        let mut records = 0u64;
        for case in (thread..total).step_by(threads as usize) {
            let mut rng = TestRng::new(case);
            let pick = rng.range(0, corpus.len() as u64 - 1) as usize;
            let text = match rng.range(0, 9) {
                0..=5 => mutate_tokens(&mut rng, &split[pick], &split[(pick + 1) % split.len()]),
                6 | 7 => {
                    String::from_utf8_lossy(&mutate_bytes(&mut rng, &corpus[pick])).into_owned()
                }
                8 => {
                    let mut json = arbitrary_json(&mut rng, 5);
                    if rng.percent(70) && json.starts_with('{') {
                        let comma = if json.len() > 2 { "," } else { "" };
                        json.replace_range(
                            ..1,
                            &format!(
                                "{{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\"{comma}"
                            ),
                        );
                    }
                    json
                }
                _ => {
                    let bytes: Vec<u8> = (0..rng.range(0, 60))
                        .map(|_| rng.next_u64() as u8)
                        .collect();
                    String::from_utf8_lossy(&bytes).into_owned()
                }
            };
            let outcome = catch_unwind(AssertUnwindSafe(|| check_round_trip(&text).map(smoke_run)));
            match outcome {
                Ok(None) => {}
                Ok(Some(record_count)) => {
                    accepted += 1;
                    records += u64::from(record_count);
                }
                Err(_) => panic!("case {case}: this input did harm:\n{text}"),
            }
        }
        (accepted, records)
    };
    let counts: Vec<(u64, u64)> = std::thread::scope(|scope| {
        let handles: Vec<_> = (0..threads)
            .map(|thread| scope.spawn(move || work(thread)))
            .collect();
        handles
            .into_iter()
            .map(|h| h.join().expect("no input does harm"))
            .collect()
    });
    let sum = counts.iter().fold((0, 0), |a, c| (a.0 + c.0, a.1 + c.1));
    println!(
        "{total} inputs, {} of them accepted and run, {} records",
        sum.0, sum.1
    );
    assert!(
        sum.0 > total / 20 && sum.1 > 0,
        "the mutators find what is accepted"
    );
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::with_cases(scaled_cases(2_000) as u32) })]

    #[test]
    fn any_title_seed_and_payload_round_trips(title in ".{0,40}", seed: u64, payload in ".{0,40}") {
        let quote = |text: &str| serde_json::to_string(text).expect("a string");
        let text = format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\",\"title\":{},\"seed\":{seed},\"acts\":[{{\"at_ms\":1,\
             \"act\":{{\"request\":{{\"node\":\"P1\",\"op\":\"multicast\",\"args\":{{\"message\":{}}}}}}}}}]}}",
            quote(&title), quote(&payload)
        );
        let scenario = check_round_trip(&text).expect("it is a scenario");
        prop_assert_eq!(&scenario.title, &title);
        prop_assert_eq!(scenario.seed, seed);
        let run = lightcone_core::engine::run(scenario);
        for id in run.trace().ids() {
            let line: serde_json::Value = serde_json::from_str(&run.json_line(id)).expect("a line is JSON");
            if line["kind"] == "send" {
                prop_assert_eq!(line["data"]["message"].as_str(), Some(payload.as_str()));
            }
        }
    }

    #[test]
    fn any_text_is_read_or_refused(text in ".{0,200}") {
        check_round_trip(&text);
    }
}

fn parse_error(text: &str) -> String {
    match labs::parse(text) {
        Ok(_) => panic!("this was accepted: {text}"),
        Err(e) => e.to_string(),
    }
}

/// A scenario with some more fields.
fn scenario_json_with(fields: &str) -> String {
    format!("{{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\",{fields}}}")
}

/// A scenario with one act.
fn scenario_json_with_action(action: &str) -> String {
    scenario_json_with(&format!("\"acts\":[{{\"at_ms\":1,\"act\":{action}}}]"))
}

#[test]
#[expect(clippy::too_many_lines, reason = "a table of cases")]
fn top_level_errors_give_their_path() {
    for (text, expected) in [
        (
            "",
            "$: this is not valid JSON: EOF while parsing a value at line 1 column 0",
        ),
        (
            "{",
            "$: this is not valid JSON: EOF while parsing an object at line 1 column 1",
        ),
        ("[]", "$: expected an object, found []"),
        ("{}", "$: the key \"format\" is missing"),
        (
            r#"{"format":"lightcone/1"}"#,
            "$: the key \"lab\" is missing",
        ),
        (r#"{"format":1}"#, "$.format: expected a string, found 1"),
        (
            r#"{"format":"lightcone/2","lab":"x"}"#,
            "$.format: unsupported format; expected \"lightcone/1\"",
        ),
        (
            r#"{"format":"lightcone/1","format":"lightcone/1"}"#,
            "$: the key \"format\" appears twice",
        ),
    ] {
        assert_eq!(parse_error(text), expected, "{text}");
    }
    let unknown_lab = parse_error(r#"{"format":"lightcone/1","lab":"paxos"}"#);
    assert!(
        unknown_lab.starts_with("$.lab: there is no such lab (available: vector-clocks"),
        "{unknown_lab}"
    );
    for (fields, expected) in [
        (
            r#""sede":1"#,
            "$.sede: unknown key (valid keys: format, lab, title, seed, setup, network, until_ms, acts, steps, automatic_steps_from_ms, subtitle, leader_actions_at_ms, names, event_names, sentences, remarks, hidden, shown, labels, script, mermaid, faulty_script)",
        ),
        (
            r#""seed":-1"#,
            "$.seed: expected a whole number from 0 to 18446744073709551615, found -1",
        ),
        (
            r#""seed":1.5"#,
            "$.seed: expected a whole number from 0 to 18446744073709551615, found 1.5",
        ),
        (r#""title":7"#, "$.title: expected a string, found 7"),
        (
            r#""until_ms":-1"#,
            "$.until_ms: expected milliseconds from 0 to 3600000000, found -1",
        ),
        (
            r#""until_ms":0.0005"#,
            "$.until_ms: expected milliseconds with at most three decimal places, found 0.0005",
        ),
        (
            r#""until_ms":"1""#,
            "$.until_ms: expected a number of milliseconds from 0 to 3600000000, found \"1\"",
        ),
        (
            r#""setup":{"processes":27}"#,
            "$.setup.processes: expected a whole number from 1 to 26, found 27",
        ),
        (
            r#""setup":{"processes":"3"}"#,
            "$.setup.processes: expected a whole number from 1 to 26, found \"3\"",
        ),
        (
            r#""setup":{"nodes":3}"#,
            "$.setup.nodes: unknown key (valid keys: processes, clocks, broken, hold)",
        ),
        (
            r#""setup":{"broken":["no-clue"]}"#,
            "$.setup.broken[0]: there is no switch \"no-clue\" (available: no-merge, no-tick-on-receive)",
        ),
        (
            r#""setup":{"broken":["no-merge","no-merge"]}"#,
            "$.setup.broken[1]: this switch is listed twice",
        ),
        (
            r#""network":{"loss":1.5}"#,
            "$.network.loss: expected a probability from 0 to 1, found 1.5",
        ),
        (
            r#""network":{"delay_ms":0}"#,
            "$.network.delay_ms: expected milliseconds from 0.001 to 3600000000, found 0",
        ),
        (
            r#""network":{"delay_ms":{"uniform":[20,5]}}"#,
            "$.network.delay_ms.uniform[1]: expected milliseconds from 20 to 3600000000, found 5",
        ),
        (
            r#""network":{"delay_ms":{"uniform":[5]}}"#,
            "$.network.delay_ms.uniform: expected two numbers, [min, max]",
        ),
        (
            r#""network":{"fifo":1}"#,
            "$.network.fifo: expected true or false, found 1",
        ),
        (
            r#""network":{"blocked":true}"#,
            "$.network.blocked: unknown key (valid keys: delay_ms, loss, duplicate, fifo)",
        ),
        (r#""acts":{}"#, "$.acts: expected a list, found {}"),
        (
            r#""acts":[{"act":{"heal":{}}}]"#,
            "$.acts[0]: exactly one of at_ms and after_event must be given",
        ),
        (
            r#""acts":[{"at_ms":1}]"#,
            "$.acts[0]: the key \"act\" is missing",
        ),
        (
            r#""acts":[{"at_ms":1,"after_event":2,"act":{"heal":{}}}]"#,
            "$.acts[0]: exactly one of at_ms and after_event must be given",
        ),
        (
            r#""acts":[{"at_ms":1,"act":{"heal":{}},"why":1}]"#,
            "$.acts[0].why: unknown key (valid keys: at_ms, after_event, act)",
        ),
    ] {
        assert_eq!(
            parse_error(&scenario_json_with(fields)),
            expected,
            "{fields}"
        );
    }
}

#[test]
#[expect(clippy::too_many_lines, reason = "a table of cases")]
fn action_errors_give_their_path() {
    let at = "$.acts[0].act";
    for (text, path, message) in [
        (
            "{}",
            "",
            "an action must have exactly one key, as in {\"crash\":{\"node\":…}}",
        ),
        (
            r#"{"heal":{},"crash":{}}"#,
            "",
            "an action must have exactly one key, as in {\"crash\":{\"node\":…}}",
        ),
        (r#"{"crash":{}}"#, ".crash", "the key \"node\" is missing"),
        (
            r#"{"crash":{"node":"P4"}}"#,
            ".crash.node",
            "there is no process \"P4\" (available: P1, P2, P3)",
        ),
        (
            r#"{"crash":{"node":1}}"#,
            ".crash.node",
            "expected a string, found 1",
        ),
        (
            r#"{"crash":{"node":"P1","hard":true}}"#,
            ".crash.hard",
            "unknown key (valid keys: node)",
        ),
        (
            r#"{"heal":{"all":1}}"#,
            ".heal.all",
            "unknown key (no keys are allowed here)",
        ),
        (
            r#"{"partition":{"groups":[["P1"],["P1"]]}}"#,
            ".partition.groups[1][0]",
            "P1 is in two groups",
        ),
        (
            r#"{"partition":{"groups":["P1"]}}"#,
            ".partition.groups[0]",
            "expected a list, found \"P1\"",
        ),
        (
            r#"{"link":{"from":"P1"}}"#,
            ".link",
            "the key \"to\" is missing",
        ),
        (
            r#"{"link":{"from":"P1","to":"P2","reset":false}}"#,
            ".link.reset",
            "the only valid value is true",
        ),
        (
            r#"{"message":{"id":1,"copy":0,"drop":true}}"#,
            ".message.copy",
            "expected a whole number from 1 to 65535, found 0",
        ),
        (
            r#"{"message":{"id":1}}"#,
            ".message",
            "exactly one of drop, duplicate and deliver_in_ms must be given",
        ),
        (
            r#"{"message":{"id":1,"drop":true,"duplicate":true}}"#,
            ".message",
            "exactly one of drop, duplicate and deliver_in_ms must be given",
        ),
        (
            r#"{"message":{"id":1,"drop":false}}"#,
            ".message.drop",
            "the only valid value is true",
        ),
        (
            r#"{"message":{"drop":true}}"#,
            ".message",
            "the key \"from\" is missing",
        ),
        (
            r#"{"message":{"from":"P1","to":"P2","n":0,"drop":true}}"#,
            ".message.n",
            "expected a whole number from 1 to 4294967294, found 0",
        ),
        (
            r#"{"timeout":{"node":"P1","timer":"x"}}"#,
            ".timeout.timer",
            "this lab has no timers",
        ),
        (
            r#"{"request":{"node":"P1","op":"put"}}"#,
            ".request.op",
            "this lab has no operation \"put\"; it has send, multicast, local",
        ),
        (
            r#"{"request":{"node":"P1","op":"send"}}"#,
            ".request.args",
            "the key \"to\" is missing",
        ),
        (
            r#"{"request":{"node":"P1","op":"send","args":{"to":"P9"}}}"#,
            ".request.args.to",
            "there is no process \"P9\" (available: P1, P2, P3)",
        ),
        (
            r#"{"request":{"node":"P1","op":"multicast","args":{"to":["P2","P9"]}}}"#,
            ".request.args.to",
            "there is no process P9",
        ),
        (
            r#"{"request":{"node":"P1","op":"multicast","args":{"to":["P2","P2"]}}}"#,
            ".request.args.to",
            "P2 is named twice",
        ),
        (
            r#"{"request":{"node":"P1","op":"local","args":{"x":1}}}"#,
            ".request.args.x",
            "unknown key (no keys are allowed here)",
        ),
        (
            r#"{"workload":{"op":"local","nodes":[],"count":1,"every_ms":1}}"#,
            ".workload.nodes",
            "a workload needs at least one process",
        ),
        (
            r#"{"workload":{"op":"local","nodes":["P1"],"count":100001,"every_ms":1}}"#,
            ".workload.count",
            "expected a whole number from 1 to 100000, found 100001",
        ),
        (
            r#"{"workload":{"op":"local","nodes":["P1"],"count":1,"every_ms":0}}"#,
            ".workload.every_ms",
            "expected milliseconds from 0.001 to 36000, found 0",
        ),
        (
            r#"{"workload":{"op":"local","nodes":["P1"],"count":1}}"#,
            ".workload",
            "exactly one of every_ms and rate must be given",
        ),
        (
            r#"{"workload":{"op":"local","nodes":["P1"],"count":1,"every_ms":1,"rate":1}}"#,
            ".workload",
            "exactly one of every_ms and rate must be given",
        ),
        (
            r#"{"workload":{"op":"local","nodes":["P1"],"count":1,"rate":0}}"#,
            ".workload.rate",
            "expected a whole number from 1 to 1000000, found 0",
        ),
        (
            r#"{"workload":{"op":"local","nodes":["P1"],"count":1,"rate":2.5}}"#,
            ".workload.rate",
            "expected a whole number from 1 to 1000000, found 2.5",
        ),
    ] {
        assert_eq!(
            parse_error(&scenario_json_with_action(text)),
            format!("{at}{path}: {message}"),
            "{text}"
        );
    }
    let unknown = parse_error(&scenario_json_with_action(r#"{"explode":{}}"#));
    assert!(
        unknown.starts_with("$.acts[0].act.explode: unknown action (valid actions: crash, "),
        "{unknown}"
    );
    let deep = format!("{}1{}", "[".repeat(65), "]".repeat(65));
    let text = scenario_json_with_action(&format!(
        "{{\"request\":{{\"node\":\"P1\",\"op\":\"multicast\",\"args\":{{\"message\":{deep}}}}}}}"
    ));
    assert_eq!(
        parse_error(&text),
        "$.acts[0].act.request.args.message: this value is nested 65 levels deep; the limit is 64"
    );
}

/// 50 per second is one every 20 ms. For 3 per second the interval is rounded up, so the rate is
/// never exceeded.
#[test]
fn a_rate_is_equivalent_to_an_interval() {
    for lab in LABS {
        let operation = lab.spec().operations[0];
        let workload_with = |rate_field: &str| {
            let scenario = Scenario::empty(*lab);
            let fits = |p: &lightcone_core::protocol::ProcessInfo| {
                operation.at.is_empty() || operation.at.contains(&p.role)
            };
            let node = scenario
                .processes()
                .into_iter()
                .find(fits)
                .expect("somebody takes it")
                .name;
            let text = format!(
                "{{\"op\":\"{}\",\"nodes\":[\"{node}\"],\"count\":4,{rate_field}}}",
                operation.name
            );
            scenario
                .read_action(&format!("{{\"workload\":{text}}}"))
                .expect("a workload")
        };
        assert_eq!(
            workload_with("\"rate\":50"),
            workload_with("\"every_ms\":20")
        );
        assert_eq!(
            workload_with("\"rate\":3"),
            workload_with("\"every_ms\":333.334")
        );
        assert_eq!(
            workload_with("\"rate\":1000000"),
            workload_with("\"every_ms\":0.001")
        );
    }
}

#[test]
fn a_lab_is_found_by_its_id_alone() {
    for lab in LABS {
        assert!(find(lab.spec().id).is_some_and(|found| found == *lab));
        let text = format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"{}\"}}",
            lab.spec().id
        );
        assert_eq!(
            check_round_trip(&text).expect("nothing else is required"),
            Scenario::empty(*lab)
        );
    }
    assert!(find("").is_none());
}
