//! The stories of the labs that spread messages, multicasts or writes, against their JSON traces.

use lightcone_engine::Run;
use lightcone_engine::explore::random_scenario;
use lightcone_spec::Setup;
use lightcone_test_support::format_vector;
use lightcone_test_support::stories::{checked_story, overlapping_runs};
use serde_json::Value;

fn script_run(text: &str) -> Run {
    let script = lightcone_core::script::compile(text, None).expect("the script is valid");
    lightcone_engine::run(script.scenario)
}

#[track_caller]
fn assert_told_in_order(script: &str, expected: &[&str]) {
    let steps = checked_story(&script_run(script)).steps;
    let text: String = steps.into_iter().map(|step| step.text + " ").collect();
    let positions: Option<Vec<_>> = expected.iter().map(|part| text.find(part)).collect();
    assert!(positions.is_some_and(|all| all.is_sorted()), "{text}");
}

#[test]
fn a_clock_never_seems_to_run_backwards() {
    assert_told_in_order(
        "lab vector-clocks\nhold\nP1 send P2 a\nP1 send P2 b\nP2 receive b\nP2 receive a",
        &[
            "sends b",
            "now (2,1,0)",
            "b has overtaken it",
            "now (2,2,0)",
        ],
    );
}

#[test]
fn a_loss_is_told_after_the_crash_that_causes_it() {
    assert_told_in_order(
        "lab causal-multicast\ndelay P1 P3 80\nP1 multicast A\nwait 20\nP2 multicast B\n\
         wait 20\ncrash P3\nwait 100\nrestart P3",
        &[
            "P3 holds B back",
            "P3 crashes",
            "because P3 is down",
            "P3 delivers A and B",
        ],
    );
}

#[test]
fn a_heal_does_not_foresee_the_repair_that_anti_entropy_brings() {
    assert_told_in_order(
        "lab causal-kv\nnetwork delay=30\npartition node1 client1\nclient1 put node1 x 1\n\
         wait 115\nheal\nwait 300",
        &["The partition heals. node2 and node3 have yet to catch up. Anti-entropy at node3"],
    );
}

#[test]
fn a_receiver_that_does_not_merge_names_the_switch() {
    assert_told_in_order(
        "lab vector-clocks\nbreak no-merge\nP1 send P2 a",
        &["ignores the timestamp (1,0,0)", "“no merge”", "now (0,1,0)"],
    );
}

#[test]
fn four_processes_keep_only_the_deciding_acknowledgements() {
    let run = script_run("lab total-order\nnames P1 P2 P3 P4\nP1 multicast A");
    let story = checked_story(&run);
    let receives = run
        .trace()
        .ids()
        .filter(|&id| run.trace().record(id).kind.name() == "receive");
    // Three copies, and the last acknowledgement to reach each process.
    assert_eq!(receives.filter_map(|id| story.step_of(id)).count(), 3 + 4);
}

fn plain(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), String::from)
}

/// The parts that a clause must have, given its verb and its record.
fn required_parts(run: &Run, text: &str, line: &Value) -> Vec<String> {
    let data = &line["data"];
    let node = plain(&line["node"]);
    let verb = text.split(' ').nth(1).unwrap_or_default();
    let (kind, mut parts) = match verb {
        "delivers" | "applies" => ("deliver", vec![format!("{node} {verb}")]),
        "receives" | "holds" | "learns" => ("receive", vec![format!("{node} {verb}")]),
        "at" if text.contains(" fetches ") => ("receive", vec![format!("at {node} ")]),
        "brings" => ("receive", vec![format!("to {node}.")]),
        "asks" => (
            "send",
            vec![format!("{node} asks {}", plain(&line["messages"][0]["to"]))],
        ),
        "gets" => ("reply", vec![format!("{node} gets")]),
        "sends" | "multicasts" if text.starts_with('P') => ("send", vec![format!("{node} {verb}")]),
        "clock" => ("receive", vec![format!("{node}'s clock")]),
        _ if text.contains(" is lost ") => ("drop", Vec::new()),
        _ if text.contains("(waiting for P") => {
            return vec![
                format!("{node} queues"),
                data["waits_for"].get(0).map(plain).unwrap_or_default(),
            ];
        }
        _ => return Vec::new(),
    };
    // A multicast without recipients has no send, and a direct message's delivery is a state.
    let is_exception = verb == "multicasts" || verb == "delivers" && line["kind"] == "state";
    assert!(line["kind"] == kind || is_exception, "{text} at {line}");
    if verb == "clock" || text.contains(" with (") {
        parts.push(format_vector(run, &data["after"]));
    }
    if text.contains("with timestamp") {
        parts.push(format!("with timestamp {}.", data["timestamp"]));
    }
    if text.contains("as no.") {
        parts.push(format!("as no. {}.", data["position"]));
    }
    if matches!(
        verb,
        "sends" | "multicasts" | "delivers" | "applies" | "asks" | "gets"
    ) {
        // Longer values may be shortened.
        let values = ["payload", "key", "value"]
            .map(|key| &data[key])
            .into_iter();
        let scalars = values.filter(|value| value.is_string() || value.is_number());
        parts.extend(scalars.map(plain).filter(|value| value.len() < 10));
    }
    parts
}

fn check_random_stories(name: &str) {
    let lab = script_run(&format!("lab {name}\nwait 1")).scenario().lab;
    let switches = lab.spec().switches;
    let scenario = |seed: u64| {
        let switch = (seed % 2 == 1).then(|| switches[seed as usize / 2 % switches.len()].name);
        let setup = Setup {
            broken: switch.into_iter().collect(),
            ..Setup::default()
        };
        random_scenario(lab, &setup, seed)
    };
    let mut checked_count = 0;
    let mut run_count = 0;
    for run in overlapping_runs(scenario) {
        run_count += 1;
        let story = checked_story(&run);
        for clause in story.steps.iter().flat_map(|step| &step.clauses) {
            let line: Value =
                serde_json::from_str(&run.json_line(clause.record)).expect("a line is JSON");
            let text = clause.text();
            for part in required_parts(&run, &text, &line) {
                assert!(text.contains(&part), "{text} lacks {part} at {line}");
                checked_count += 1;
            }
        }
    }
    assert!(
        checked_count > 13 * run_count,
        "{checked_count} in {run_count} runs"
    );
}

#[test]
fn vector_clocks_clauses_agree_with_their_records() {
    check_random_stories("vector-clocks");
}

#[test]
fn total_order_clauses_agree_with_their_records() {
    check_random_stories("total-order");
}

#[test]
fn causal_multicast_clauses_agree_with_their_records() {
    check_random_stories("causal-multicast");
}

#[test]
fn causal_kv_clauses_agree_with_their_records() {
    check_random_stories("causal-kv");
}
