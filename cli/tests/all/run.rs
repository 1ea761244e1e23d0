//! The command-line program as scripts see it: what goes to standard output, and the exit status.

use crate::common::{
    lightcone, lightcone_command, lightcone_with_stdin, stderr, stdout, stdout_json, temp_file,
    temp_path,
};
use lightcone_core::labs::LABS;
use lightcone_core::spec::BuiltinScenario;
use serde_json::Value;
use std::process::Output;

const CRASH_SCENARIO: &str = r#"{"format":"lightcone/1","lab":"vector-clocks","seed":5,"acts":[
    {"at_ms":1,"act":{"request":{"node":"P1","op":"multicast","args":{"message":{"a":[1,2]}}}}},
    {"at_ms":2,"act":{"crash":{"node":"P2"}}}],"until_ms":100}"#;

fn exit_code(output: &Output) -> i32 {
    output.status.code().expect("it was not killed")
}

fn builtins() -> impl Iterator<Item = (String, &'static BuiltinScenario)> {
    LABS.iter().flat_map(|lab| {
        lab.spec()
            .scenarios
            .iter()
            .map(|b| (format!("{}/{}", lab.spec().id, b.id), b))
    })
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn labs_json_lists_the_full_spec_of_each_lab() {
    let output = lightcone(&["labs", "--json"]);
    assert_eq!(exit_code(&output), 0);
    let labs = stdout_json(&output);
    let labs = labs.as_array().expect("the field is an array");
    assert_eq!(labs.len(), lightcone_core::labs::all().count());
    assert_eq!(
        labs[1]["messages"],
        serde_json::json!(["Multicast", "Ack", "Order", "Message"])
    );
    for (lab, known) in labs.iter().zip(lightcone_core::labs::all()) {
        let spec = known.spec();
        assert_eq!(lab["id"], spec.id);
        let lists = [
            "setup",
            "operations",
            "rules",
            "switches",
            "timers",
            "scenarios",
        ];
        assert!(lists.iter().all(|key| lab[key].is_array()), "{}", spec.id);
        for field in lab["setup"].as_array().expect("the field is an array") {
            assert!(
                field["name"].is_string()
                    && field["takes"]["type"].is_string()
                    && field.get("default").is_some()
            );
        }
        for operation in lab["operations"].as_array().expect("the field is an array") {
            assert!(
                operation["op"].is_string()
                    && operation["args"].is_array()
                    && operation["says"].is_string()
            );
        }
        for switch in lab["switches"].as_array().expect("the field is an array") {
            let rules = lab["rules"].as_array().expect("the field is an array");
            assert!(
                rules.iter().any(|r| r["rule"] == switch["rule"]),
                "a switch offends one of the rules"
            );
            assert!(matches!(
                switch["kind"].as_str(),
                Some("safety" | "liveness")
            ));
            // A safety switch's scenario violates the rule without further options.
            if switch["kind"] == "safety" {
                let run = lightcone_with_stdin(&["run", "-"], switch["scenario"].to_string());
                assert_eq!(exit_code(&run), 1, "{}", switch["switch"]);
                let violations = stdout_json(&run)["violations"].clone();
                assert!(
                    violations
                        .as_array()
                        .is_some_and(|v| v.iter().any(|v| v["rule"] == switch["rule"]))
                );
            }
        }
    }
}

#[test]
fn labs_lists_the_measures() {
    let text = stdout(&lightcone(&["labs", "mesi"]));
    assert!(text.contains("  measure hit_percent          Hit ratio (%)\n"));
    assert!(text.contains("  measure i_to_e               I to E\n"));
    assert_eq!(
        stdout_json(&lightcone(&["labs", "mesi", "--json"]))[0]["measures"][0],
        serde_json::json!({"key": "latency", "name": "Mean latency", "unit": "ms"})
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_programs_latency_ends_with_its_reply_or_its_last_delivery() {
    for (program, command, row) in [
        ("central-lock", "client1 acquire", "1,20,0"),
        ("sequencer", "P1 broadcast", "1,20,0"),
        ("isis", "P1 broadcast", "1,30,0"),
    ] {
        let script = format!(
            "lab program/{program}\nset network.delay=10\nmeasure latency unanswered\n{command}"
        );
        let output = lightcone_with_stdin(&["run", "-", "--table", "-"], &script);
        assert_eq!(
            stdout(&output).lines().nth(1),
            Some(row),
            "{}",
            stderr(&output)
        );
    }
}

#[test]
fn labs_prints_titles_and_descriptions() {
    let output = lightcone(&["labs"]);
    assert_eq!(exit_code(&output), 0);
    assert!(stdout(&output).contains("  messages RequestVote, Vote, "));
    for lab in LABS {
        assert!(
            stdout(&output).contains(lab.spec().title) && stdout(&output).contains(lab.spec().says)
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_built_in_scenario_runs_and_its_status_says_whether_a_rule_was_broken() {
    for (name, builtin) in builtins() {
        let output = lightcone(&["run", &name]);
        let summary = stdout_json(&output);
        for key in [
            "lab",
            "seed",
            "until_us",
            "events",
            "trace_hash",
            "violations",
            "metrics",
            "replies",
            "state",
        ] {
            assert!(summary.get(key).is_some(), "{name} has no {key}");
        }
        let hash = summary["trace_hash"]
            .as_str()
            .expect("the field is a string");
        assert!(
            hash.len() == 16
                && hash
                    .bytes()
                    .all(|b| b.is_ascii_hexdigit() && !b.is_ascii_uppercase()),
            "{hash}"
        );
        let violations = summary["violations"]
            .as_array()
            .expect("the field is an array");
        assert_eq!(
            exit_code(&output),
            i32::from(!violations.is_empty()),
            "{name}"
        );
        for violation in violations {
            assert!(
                stderr(&output).contains(violation["rule"].as_str().expect("a rule")),
                "{name}"
            );
        }
        let given = serde_json::from_str::<Value>(&builtin.json()).expect("the text is valid JSON");
        let by_stdin = lightcone_with_stdin(&["run", "-"], given.to_string());
        assert_eq!(
            stdout_json(&by_stdin)["trace_hash"],
            summary["trace_hash"],
            "{name}: the same scenario, the same hash"
        );
    }
}

#[test]
fn a_trace_has_one_line_per_event() {
    let path = temp_path("trace.jsonl");
    let output = lightcone_with_stdin(
        &[
            "run",
            "-",
            "--trace",
            path.to_str().expect("the path is UTF-8"),
        ],
        CRASH_SCENARIO,
    );
    assert_eq!(exit_code(&output), 0, "{}", stderr(&output));
    let text = std::fs::read_to_string(&path).expect("the trace was written");
    let lines: Vec<Value> = text
        .lines()
        .map(|l| serde_json::from_str(l).expect("the text is valid JSON"))
        .collect();
    assert_eq!(
        Some(lines.len() as u64),
        stdout_json(&output)["events"].as_u64()
    );
    for (id, line) in lines.iter().enumerate() {
        assert_eq!(line["id"].as_u64(), Some(id as u64));
        for key in ["at_us", "node", "kind", "label", "data"] {
            assert!(line.get(key).is_some(), "{line}");
        }
    }
    let again = lightcone_with_stdin(
        &[
            "run",
            "-",
            "--trace",
            path.to_str().expect("the path is UTF-8"),
        ],
        CRASH_SCENARIO,
    );
    assert_eq!(stdout(&again), stdout(&output));
    assert_eq!(
        std::fs::read_to_string(&path).expect("the trace was written"),
        text,
        "to the byte"
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn keeping_few_records_does_not_change_the_result() {
    let workload_scenario = |lab: &str, op: &str, nodes: &str, every: &str| {
        format!(
            r#"{{"format":"lightcone/1","lab":"{lab}","until_ms":60000,"network":{{"loss":0.01}},"acts":[{{"at_ms":500,"act":
            {{"workload":{{"op":"{op}","nodes":[{nodes}],"count":3000,"every_ms":{every}}}}}}}]}}"#
        )
    };
    let clients = r#""client_A","client_B""#;
    for scenario in [
        workload_scenario("raft-lock", "acquire", clients, "10"),
        workload_scenario("causal-multicast", "multicast", r#""P1","P2""#, "5"),
    ] {
        let full = temp_path("whole.jsonl");
        let short = temp_path("short.jsonl");
        let run = |path: &std::path::Path, extra_args: &[&str]| {
            let args = [
                "run",
                "-",
                "--settle",
                "--trace",
                path.to_str().expect("the path is UTF-8"),
            ];
            lightcone_with_stdin(&[&args[..], extra_args].concat(), &scenario)
        };
        let one = run(&full, &[]);
        let other = run(&short, &["--keep", "1000"]);
        assert!(
            stdout_json(&one)["events"].as_u64() > Some(10_000),
            "{}",
            stderr(&one)
        );
        assert!(
            (exit_code(&one), stdout(&one)) == (exit_code(&other), stdout(&other)),
            "{}",
            stderr(&other)
        );
        assert!(std::fs::read(&full).expect("a trace") == std::fs::read(&short).expect("a trace"));
    }
    let refused = lightcone_with_stdin(
        &["run", "-", "--trace", "-", "--history", "-"],
        CRASH_SCENARIO,
    );
    assert!(
        exit_code(&refused) == 2 && stderr(&refused).contains("only one output"),
        "{}",
        stderr(&refused)
    );
    let refused = lightcone_with_stdin(
        &["run", "-", "--keep", "5000", "--table", "x.csv"],
        CRASH_SCENARIO,
    );
    assert_eq!(exit_code(&refused), 2);
    assert!(
        stderr(&refused).contains("--table needs all records"),
        "{}",
        stderr(&refused)
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn discarding_records_changes_no_measure() {
    // Records are discarded after a batch of 65,536.
    for (lab, loads) in [
        ("vector-clocks", "workload multicast count=20000 every=5"),
        ("total-order", "workload multicast count=4000 every=20"),
        ("causal-multicast", "workload multicast count=10000 every=5"),
        ("causal-kv", "workload put count=5000 every=30"),
        ("zk-lock", "workload increment count=1000 every=200"),
        ("raft-lock", "workload work count=1500 every=200"),
        (
            "queue",
            "workload produce count=1500 every=150 & workload consume count=1500 every=150",
        ),
        ("mesi", "workload access count=10000 every=50"),
    ] {
        let script = format!("lab {lab}\nat 500: {loads}\nuntil 500000");
        let [all, few] = ["4000000", "1000"].map(|keep| {
            stdout_json(&lightcone_with_stdin(
                &["run", "-", "--keep", keep],
                &script,
            ))
        });
        assert!(all["events"].as_u64() > Some(70_000), "{lab}");
        for key in ["measures", "metrics"] {
            assert_eq!(all[key], few[key], "{lab}");
        }
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_run_that_outgrows_its_memory_keeps_its_result_so_far() {
    let load = r#"{"workload":{"op":"multicast","nodes":["P1"],"count":100000,"every_ms":1}}"#;
    let acts = (0..100).map(|i| format!(r#"{{"at_ms":{},"act":{load}}}"#, i * 100_000));
    let scenario = format!(
        r#"{{"format":"lightcone/1","lab":"vector-clocks","until_ms":10000000,"acts":[{}]}}"#,
        Vec::from_iter(acts).join(",")
    );
    let output = std::process::Command::new("sh")
        .args(["-c", r#"ulimit -v 600000 && exec "$@""#, "sh"])
        .args([
            env!("CARGO_BIN_EXE_lightcone"),
            "run",
            "--keep",
            "100000000",
        ])
        .arg(temp_file("endless.json", &scenario))
        .output()
        .expect("the shell starts");
    let sentence = stderr(&output);
    assert!(
        sentence.contains("the memory is nearly full, so the result covers only the first"),
        "{sentence}"
    );
    assert_eq!((exit_code(&output), sentence.lines().count()), (2, 1));
    assert!(stdout_json(&output)["events"].as_u64() > Some(100_000));
}

#[test]
fn until_ms_sets_the_end_of_the_run() {
    let events = |args: &[&str]| {
        let output = lightcone_with_stdin(args, CRASH_SCENARIO);
        assert_eq!(exit_code(&output), 0);
        (
            stdout_json(&output)["until_us"].as_u64(),
            stdout_json(&output)["events"]
                .as_u64()
                .expect("the field is a number"),
        )
    };
    let (until, all) = events(&["run", "-"]);
    assert_eq!(until, Some(100_000));
    // Until 1.5 ms: three boots, the request and its send. The crash comes at 2.
    assert_eq!(events(&["run", "-", "--until-ms", "1.5"]), (Some(1_500), 5));
    assert_eq!(events(&["run", "-", "--until-ms", "0"]), (Some(0), 3));
    assert!(all > 6);
    assert_eq!(events(&["run", "--until-ms=2", "-"]), (Some(2_000), 6));
}

#[test]
fn unusable_input_has_status_two_one_clear_sentence_and_no_output() {
    for (args, input, expected) in [
        (&["run", "-"][..], "{", "standard input"),
        (&["run", "-"], "{}", "$: the key \"format\" is missing"),
        (
            &["run", "-"],
            &CRASH_SCENARIO.replace("P2", "P9"),
            "$.acts[1].act.crash.node: there is no process \"P9\"",
        ),
        (
            &["run", "-"],
            &CRASH_SCENARIO.replace("until_ms", "untill_ms"),
            "$.untill_ms: unknown key",
        ),
        (
            &["run", "-"],
            &CRASH_SCENARIO.replace("\"seed\":5", "\"seed\":-5"),
            "$.seed: expected a whole number",
        ),
        (&["run", "no/such/file"], "", "no/such/file"),
        (&["run"], "", "needs a scenario"),
        (
            &["run", "-", "--until-ms", "soon"],
            CRASH_SCENARIO,
            "--until-ms",
        ),
        (
            &["run", "-", "--until-ms", "-1"],
            CRASH_SCENARIO,
            "--until-ms",
        ),
        (&["run", "-", "--fast"], CRASH_SCENARIO, "--fast"),
        (&["run", "-", "-"], CRASH_SCENARIO, ""),
        (
            &["run", "-", "--trace", "no/such/folder/file"],
            CRASH_SCENARIO,
            "no/such/folder/file",
        ),
        (&["labs", "--xml"], "", "--xml"),
        (&["walk"], "", "walk"),
        (&[], "", "no command"),
    ] {
        let output = lightcone_with_stdin(args, input);
        assert_eq!(exit_code(&output), 2, "{args:?}");
        assert_eq!(
            stdout(&output),
            "",
            "{args:?}: data only goes to standard output"
        );
        // Errors may call standard input by either name.
        let message = stderr(&output).replace("lightcone: -:", "lightcone: standard input:");
        assert!(message.contains(expected), "{args:?}: {message}");
    }
}

/// Uses Linux's `/dev/full` as a full disk.
#[test]
#[cfg(target_os = "linux")]
fn a_failed_write_is_reported_with_status_two() {
    let full = std::fs::File::options()
        .write(true)
        .open("/dev/full")
        .expect("Linux has it");
    let mut run = lightcone_command();
    let output = run
        .args(["run", "vector-clocks/textbook"])
        .stdout(full)
        .output()
        .expect("the program starts");
    assert_eq!(output.status.code(), Some(2));
    assert!(
        stderr(&output).contains("standard output: "),
        "{}",
        stderr(&output)
    );
}

#[test]
fn a_file_and_standard_input_give_the_same_result() {
    let path = temp_path("crash.lightcone.json");
    std::fs::write(&path, format!("\u{feff}{CRASH_SCENARIO}")).expect("the file can be written");
    let from_file = lightcone(&["run", path.to_str().expect("the path is UTF-8")]);
    assert_eq!(
        stdout(&from_file),
        stdout(&lightcone_with_stdin(&["run", "-"], CRASH_SCENARIO))
    );
    std::fs::write(&path, [0xff, 0xfe, b'{']).expect("the file can be written");
    let garbage = lightcone(&["run", path.to_str().expect("the path is UTF-8")]);
    assert_eq!(exit_code(&garbage), 2);
    assert!(stderr(&garbage).contains("this file is damaged"));
}

#[test]
fn help_and_version_are_printed() {
    let help = lightcone(&["--help"]);
    assert_eq!(exit_code(&help), 0);
    for word in ["labs", "run", "render", "Exit status"] {
        assert!(stdout(&help).contains(word), "{word}");
    }
    assert!(stdout(&lightcone(&["--version"])).starts_with("lightcone "));
}

#[test]
fn an_http_request_runs_as_the_equivalent_operation() {
    let scenario = |put: &str, get: &str| {
        format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"causal-kv\",\"seed\":3,\"acts\":[\
             {{\"at_ms\":5,\"act\":{put}}},{{\"at_ms\":90,\"act\":{get}}}],\"until_ms\":200}}"
        )
    };
    let http = scenario(
        r#"{"http":"POST node2 /put {\"key\":\"x y\",\"value\":{\"a\":1},\"client_id\":\"client2\"}"}"#,
        r#"{"http":{"method":"GET","node":"node1","path":"/get?key=x%20y"}}"#,
    );
    let native = scenario(
        r#"{"request":{"node":"client2","op":"put","args":{"node":"node2","key":"x y","value":{"a":1}}}}"#,
        r#"{"request":{"node":"client1","op":"get","args":{"node":"node1","key":"x y"}}}"#,
    );
    let http = lightcone_with_stdin(&["run", "-"], &http);
    let native = lightcone_with_stdin(&["run", "-"], &native);
    assert_eq!(exit_code(&http), 0, "{}", stderr(&http));
    assert_eq!(stdout(&http), stdout(&native), "the trace hash among it");
    let value = &stdout_json(&http)["replies"][1]["data"]["value"];
    assert_eq!(value, &serde_json::json!({"a": 1}));

    for (act, expected) in [
        (
            r#"{"http":"DELETE node1 /put"}"#,
            "$.acts[0].act.http: this lab has no DELETE /put; it has POST <node> /put",
        ),
        (
            r#"{"http":"GET node9 /"}"#,
            "$.acts[0].act.http: there is no process \"node9\" (available: node1, node2, node3)",
        ),
        (
            r#"{"http":"POST node1 /put {\"key\":\"x\",\"value\":1,\"client_id\":\"client7\"}"}"#,
            "$.acts[0].act.http.body.client_id: there is no process \"client7\" (available: client1, client2)",
        ),
        (
            r#"{"http":"POST node1 /put {\"key\":\"x\",\"value\":1,\"vector\":{\"node7\":1}}"}"#,
            "$.acts[0].act.http: vector: there is no node \"node7\" (available: node1, node2, node3)",
        ),
    ] {
        let output = lightcone_with_stdin(&["run", "-"], scenario(act, r#"{"heal":{}}"#));
        assert_eq!(exit_code(&output), 2, "{act}");
        assert!(
            stderr(&output).contains(expected),
            "{act}: {}",
            stderr(&output)
        );
    }
}

#[test]
fn labs_lists_the_http_routes() {
    let labs = stdout_json(&lightcone(&["labs", "--json"]));
    let store = labs
        .as_array()
        .expect("the field is an array")
        .iter()
        .find(|lab| lab["id"] == "causal-kv")
        .expect("it is listed");
    let usages: Vec<&str> = store["http"]
        .as_array()
        .expect("the field is an array")
        .iter()
        .filter_map(|f| f["usage"].as_str())
        .collect();
    assert_eq!(
        usages,
        [
            "POST <node> /put {\"key\":…, \"value\":…, \"vector\":…?, \"client_id\":…?}",
            "GET <node> /get?key=…&client_id=…?",
            "POST <node> /delete {\"key\":…, \"client_id\":…?}",
            "POST <node> /get_all {\"keys\":…, \"client_id\":…?}",
            "GET <node> /keys?client_id=…?",
            "GET <node> /?client_id=…?",
            "PUT <node> /put {\"key\":…, \"value\":…, \"vector\":…?, \"client_id\":…?}",
            "GET <node> /read?key=…&client_id=…?",
            "GET <node> /get/{key}?client_id=…?",
            "GET <node> /read/{key}?client_id=…?",
            "GET <node> /status?client_id=…?",
            "GET <node> /metrics?client_id=…?",
            "POST <node> /replicate {\"key\":…, \"value\":…, \"vector\":…, \"sender\":…}",
        ]
    );
    assert_eq!(
        store["http"][0]["client"],
        serde_json::json!({"role": "client", "key": "client_id", "in": "body"})
    );
    assert!(stdout(&lightcone(&["labs"])).contains("http  put"));
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn output_never_contains_the_none_sentinel() {
    for lab in LABS {
        for builtin in lab.spec().scenarios {
            let name = format!("{}/{}", lab.spec().id, builtin.id);
            let half = (builtin.stop_us / 2_000).to_string();
            for until in ["30", &half] {
                let out = lightcone(&["run", &name, "--until-ms", until]);
                assert!(
                    !stdout(&out).contains(&u32::MAX.to_string()),
                    "{name} {until:?}: {}",
                    stdout(&out)
                );
            }
        }
    }
}

#[test]
#[cfg(feature = "python")]
fn a_programs_scenario_without_an_end_runs_until_it_has_settled() {
    let scenario = "def scenario_late():\n configure(processes=[1, 'new3', 6], bits=3)\n at(10, 'new3', 'join')\n settle(200)\n";
    let file = temp_file(
        "late.py",
        &format!("{}\n{scenario}", include_str!("../../../programs/chord.py")),
    );
    let result = stdout_json(&lightcone(&["run", &file, "--scenario", "late"]));
    assert!(
        result["state"]["new3"].to_string().contains("[6, 6, 1]"),
        "{}",
        result["state"]["new3"]
    );
    assert_eq!(result["not_checked"], serde_json::json!([]));
}

#[test]
#[cfg(feature = "python")]
fn a_script_that_ends_in_settle_is_checked_although_a_timer_was_cancelled() {
    let script = "lab program/clock-sync\nat 10: client cristian\nat 60: settle\n";
    let result = stdout_json(&lightcone(&["run", &temp_file("settle.lightcone", script)]));
    assert_eq!(result["not_checked"], serde_json::json!([]));
}

#[test]
fn impossible_raft_logs_run_with_a_warning() {
    let scenario = r#"{"format": "lightcone/1", "lab": "raft-lock",
        "setup": {"servers": 3, "logs": {"S1": [1, 1], "S2": [1, 1], "S3": [1, 2]}}}"#;
    let output = lightcone(&["run", &temp_file("impossible-logs.json", scenario)]);
    assert!(output.status.success());
    assert!(
        stderr(&output).contains("no majority could have elected a leader of term 2"),
        "{}",
        stderr(&output)
    );
}

#[test]
fn every_lab_writes_a_table() {
    let table = |scenario: &str| stdout(&lightcone(&["run", scenario, "--table", "-"]));
    let scenarios = LABS
        .iter()
        .map(|lab| format!("{}/{}", lab.spec().id, lab.spec().scenarios[0].id));
    for scenario in scenarios.chain(["program/once-around".into()]) {
        assert!(table(&scenario).lines().count() > 1, "{scenario}");
    }
    let clocks = table("vector-clocks/intro");
    assert!(
        clocks
            .lines()
            .any(|row| row.starts_with("b1,") && row.ends_with(",3,\"(2, 1, 0)\"")),
        "{clocks}"
    );
}

#[test]
fn a_written_table_has_the_rows_that_the_page_leaves_out() {
    let scenario = r#"{"format":"lightcone/1","lab":"queue","until_ms":20000,"acts":[{"at_ms":0,"act":{"workload":
        {"op":"produce","nodes":["p1"],"count":210,"every_ms":90,"args":{"queue":"q"}}}}]}"#;
    assert_eq!(
        stdout(&lightcone_with_stdin(
            &["run", "-", "--table", "-"],
            scenario
        ))
        .lines()
        .count(),
        211
    );
}

#[test]
fn a_process_has_one_status_in_json() {
    let output = lightcone_with_stdin(&["run", "-"], "lab queue\nwait 1");
    assert!(!stdout(&output).contains(r#""status":"up","status""#));
    let broker = &stdout_json(&output)["state"]["b1"];
    assert_eq!(
        [&broker["status"], &broker["process_status"]],
        ["member", "up"]
    );
}

#[test]
fn a_rule_that_only_returns_false_blames_nobody() {
    let program = r#"PROCESSES = 3

class Process:
    def broadcast(self):
        send(everybody, "message")

    def on_message(self, sender):
        if me != "P2":
            deliver("a")

def finally_delivered(processes):
    """Everybody delivers P1's message."""
    return len(deliveries()) == 3 * len(requests())

def scenario_once():
    """P1 broadcasts."""
    at(10, "P1", "broadcast")
"#;
    let file = temp_file("boolean_rule.py", program);
    let violation = &stdout_json(&lightcone(&["run", &file, "--settle"]))["violations"][0];
    assert_eq!(violation["events"], serde_json::json!([violation["id"]]));
    let report = stdout(&lightcone(&["test", &file]));
    assert!(report.contains("P1 and P3 have delivered “a”"), "{report}");
}

#[test]
#[cfg(feature = "python")]
fn a_timer_that_is_fired_or_moved_by_hand_breaks_an_assumption_about_time() {
    for line in ["timeout P1 phase", "timer P1 phase in 1"] {
        let script = format!("lab program/three-phase-commit\nat 10: P1 commit\nat 15: {line}\n");
        let output = lightcone(&["run", &temp_file("early.lightcone", &script)]);
        let broken = &stdout_json(&output)["broken_assumptions"];
        assert!(broken.to_string().contains("fired by hand"), "{line}");
    }
}

/// The sentences of the steps of a script.
#[cfg(feature = "python")]
fn step_texts(file: &str) -> Vec<String> {
    let result = stdout_json(&lightcone(&["run", file]));
    let steps = result["steps"].as_array().unwrap().iter();
    Vec::from_iter(steps.map(|step| step["says"].as_str().unwrap().into()))
}

#[test]
#[cfg(feature = "python")]
fn a_chord_lookup_fits_on_a_page_whenever_it_starts() {
    // The second lookup overlaps a round of maintenance.
    for time in ["", "at 3990: "] {
        let script =
            format!("lab program/chord\nset bits=6 processes=[3,14,26,40,51]\n{time}P3 lookup 46");
        let file = temp_file("chord-lookup.lightcone", &script);
        let steps = step_texts(&file);
        assert!(
            steps.len() == 4 && steps[0].starts_with("P3 looks up key 46."),
            "{steps:?}"
        );

        // A figure that is too tall gets a warning.
        let figure = temp_file("chord-lookup.svg", "");
        let output = lightcone(&[
            "render",
            &file,
            "--preset",
            "page",
            "--caption",
            "-o",
            &figure,
        ]);
        assert_eq!(
            (output.status.code(), stderr(&output).as_str()),
            (Some(0), "")
        );
    }
}

#[test]
#[cfg(feature = "python")]
fn each_vote_is_told_in_the_step_in_which_it_is_cast() {
    let steps = |lines: &str| {
        let script = format!(
            "lab program/two-phase-commit\nset processes={{\"coordinator\":1,\"site\":3}}\n{lines}"
        );
        step_texts(&temp_file("votes.lightcone", &script))
    };
    let by_hand = steps("coordinator commit\nsite1 receive\nsite2 receive\nsite3 receive");
    assert_eq!(by_hand.len(), 4);
    for (number, text) in (1..).zip(&by_hand[1..]) {
        assert!(
            text.contains(&format!(". site{number} votes yes")),
            "{by_hand:?}"
        );
    }

    let late = steps("delay coordinator site3 90\ncoordinator commit");
    let step_of = |words| {
        late.iter()
            .position(|text| text.contains(words))
            .expect(words)
    };
    assert!(
        step_of("site2 does the same") < step_of("site3 votes yes"),
        "{late:?}"
    );
}
