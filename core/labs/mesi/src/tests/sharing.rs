//! Classification of misses as true or false sharing.

use super::{play, trace_lines};
use crate::spec::SPEC;
use lightcone_engine::Run;
use serde_json::Value;

const BY_ADDRESS: &str = "\"caches\":3,\"size\":256,\"ways\":2,\"line\":64";
/// Caches with a single slot.
const ONE_SLOT: &str = "\"caches\":3,\"size\":64,\"ways\":1,\"line\":64";

/// Runs accesses such as `C1 w 1008`, one every 100 ms; `C1 crash` and `C1 restart` are also
/// accepted. All writes use the same value, since the classification must not depend on values.
fn run_accesses(setup: &str, script: &str) -> Run {
    let action = |(i, text): (usize, &str)| {
        let words: Vec<&str> = text.trim().split(' ').collect();
        let node = words[0];
        let action = match words[1..] {
            ["r", key] => {
                format!(
                    "\"request\":{{\"node\":\"{node}\",\"op\":\"read\",\"args\":{{\"key\":\"{key}\"}}}}"
                )
            }
            ["w", key] => format!(
                "\"request\":{{\"node\":\"{node}\",\"op\":\"write\",\"args\":{{\"key\":\"{key}\",\"value\":\"same\"}}}}"
            ),
            [action] => format!("\"{action}\":{{\"node\":\"{node}\"}}"),
            _ => panic!("{text} is no access"),
        };
        format!("{{\"at_ms\":{},\"act\":{{{action}}}}}", 100 * (i + 1))
    };
    let actions: Vec<String> = script.split(',').enumerate().map(action).collect();
    play(&format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"network\":{{\"delay_ms\":1}},\"setup\":{{{setup}}},\"acts\":[{}],\
         \"until_ms\":{}}}",
        actions.join(","),
        100 * (actions.len() + 2)
    ))
}

fn metric(run: &Run, name: &str) -> u64 {
    run.metrics()
        .into_iter()
        .find(|(n, _)| *n == name)
        .unwrap_or_else(|| panic!("there is no {name}"))
        .1
}

/// The outcome of the last access, and the numbers of coherence, true-sharing and false-sharing
/// misses.
fn outcome_and_miss_counts(run: &Run) -> (String, [u64; 3]) {
    assert_eq!(run.violations(), []);
    let reply = trace_lines(run)
        .into_iter()
        .rfind(|l| l["kind"] == "reply")
        .expect("somebody was served");
    let label = reply["label"].as_str().expect("a label").to_string();
    assert_eq!(
        reply["data"]["false_sharing"] == true,
        label.ends_with("false-sharing miss"),
        "{label}"
    );
    let outcome = label.rsplit(", ").next().unwrap_or_default().to_string();
    (
        outcome,
        [
            "coherence_misses",
            "true_sharing_misses",
            "false_sharing_misses",
        ]
        .map(|name| metric(run, name)),
    )
}

#[test]
fn a_miss_is_classified_by_the_writes_since_the_invalidation() {
    for (script, outcome, miss_counts) in [
        // Another cache wrote the same word.
        ("C1 r 1000, C2 w 1000, C1 r 1000", "miss", [1, 1, 0]),
        // Rewriting the same value counts as a write.
        (
            "C2 w 1000, C1 r 1000, C2 w 1000, C1 r 1000",
            "miss",
            [1, 1, 0],
        ),
        // Another word of the line; it does not matter whether the access reads or writes.
        (
            "C1 r 1000, C2 w 1008, C1 r 1000",
            "false-sharing miss",
            [1, 0, 1],
        ),
        (
            "C1 w 1000, C2 w 1008, C1 w 1000",
            "false-sharing miss",
            [1, 0, 1],
        ),
        // A BusUpgr has the same effect as a BusRdX.
        (
            "C1 r 1000, C2 r 1000, C2 w 1008, C1 r 1000",
            "false-sharing miss",
            [1, 0, 1],
        ),
        // Both words were written; the last writer and the supplier do not matter.
        (
            "C1 r 1000, C2 w 1008, C2 w 1000, C1 r 1000",
            "miss",
            [1, 1, 0],
        ),
        (
            "C1 r 1000, C2 w 1008, C3 w 1000, C1 r 1000",
            "miss",
            [1, 1, 0],
        ),
        (
            "C1 r 1000, C2 w 1000, C3 w 1008, C1 r 1000",
            "miss",
            [1, 1, 0],
        ),
        // C1 writes one word, C2 the other, and C1 reads what C2 wrote: true sharing, whatever C1
        // does later.
        ("C1 w 1000, C2 w 1008, C1 r 1008", "miss", [1, 1, 0]),
        // C1 had already seen C2's write to 1008; only 1000 has been written since.
        (
            "C2 w 1008, C1 r 1008, C2 w 1000, C1 r 1008",
            "false-sharing miss",
            [1, 0, 1],
        ),
        // The accessed word was never written.
        (
            "C1 r 1010, C2 w 1008, C1 r 1010",
            "false-sharing miss",
            [1, 0, 1],
        ),
        // No coherence miss: the line was never cached, is still valid, or was lost in a crash.
        ("C2 w 1008, C1 r 1000", "miss", [0, 0, 0]),
        ("C1 r 1000, C2 r 1008, C1 r 1000", "hit", [0, 0, 0]),
        (
            "C1 r 1000, C1 crash, C2 w 1008, C1 restart, C1 r 1000",
            "miss",
            [0, 0, 0],
        ),
        (
            "C1 r 1000, C2 w 1008, C1 crash, C1 restart, C1 r 1000",
            "miss",
            [0, 0, 0],
        ),
        // A write lost in a crash does not count, since it can never be read.
        (
            "C1 r 1000, C2 w 1008, C2 crash, C1 r 1000",
            "miss",
            [1, 0, 0],
        ),
        (
            "C1 r 1000, C2 w 1000, C2 crash, C1 r 1000",
            "miss",
            [1, 0, 0],
        ),
        (
            "C1 r 1000, C2 w 1000, C2 crash, C3 w 1008, C1 r 1000",
            "false-sharing miss",
            [1, 0, 1],
        ),
        // A write that reached memory before the crash does count.
        (
            "C1 r 1000, C2 w 1008, C3 r 1008, C2 crash, C1 r 1000",
            "false-sharing miss",
            [1, 0, 1],
        ),
    ] {
        let run = run_accesses(BY_ADDRESS, script);
        assert_eq!(
            outcome_and_miss_counts(&run),
            (outcome.to_string(), miss_counts),
            "{script}"
        );
    }
}

#[test]
fn a_miss_on_an_evicted_or_replaced_line_is_not_a_coherence_miss() {
    for (script, outcome, miss_counts) in [
        (
            "C1 r 1000, C1 r 2000, C2 w 1008, C1 r 1000",
            "miss",
            [0, 0, 0],
        ),
        (
            "C1 w 1000, C1 r 2000, C2 w 1008, C1 r 1000",
            "miss",
            [0, 0, 0],
        ),
        (
            "C1 r 1000, C2 w 1008, C1 r 2000, C1 r 1000",
            "miss",
            [0, 0, 0],
        ),
        (
            "C1 r 1000, C2 w 1008, C1 r 1000",
            "false-sharing miss",
            [1, 0, 1],
        ),
    ] {
        let run = run_accesses(ONE_SLOT, script);
        assert_eq!(
            outcome_and_miss_counts(&run),
            (outcome.to_string(), miss_counts),
            "{script}"
        );
    }
    // With two slots, 3000 reuses the invalidated slot of 2000, so 1000 is not evicted.
    let two = "\"caches\":2,\"size\":128,\"ways\":2,\"line\":64";
    let run = run_accesses(
        two,
        "C1 r 1000, C1 r 2000, C2 w 2000, C1 r 3000, C2 w 1008, C1 r 1000",
    );
    assert_eq!(
        outcome_and_miss_counts(&run),
        ("false-sharing miss".into(), [1, 0, 1]),
        "1000 is still there"
    );
}

#[test]
fn an_upgrade_that_loses_a_race_is_a_coherence_miss() {
    let race_writes = |second: &str| {
        let write = |node: &str, key: &str| {
            format!(
                "{{\"at_ms\":60,\"act\":{{\"request\":{{\"node\":\"{node}\",\"op\":\"write\",\"args\":{{\"key\":\"{key}\",\"value\":1}}}}}}}}"
            )
        };
        let read = |at: u32, node: &str| {
            format!(
                "{{\"at_ms\":{at},\"act\":{{\"request\":{{\"node\":\"{node}\",\"op\":\"read\",\"args\":{{\"key\":\"1000\"}}}}}}}}"
            )
        };
        play(&format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"network\":{{\"delay_ms\":1}},\"setup\":{{{BY_ADDRESS}}},\
             \"acts\":[{},{},{},{}],\"until_ms\":200}}",
            read(1, "C1"),
            read(30, "C2"),
            write("C1", "1000"),
            write("C2", second)
        ))
    };
    assert_eq!(
        outcome_and_miss_counts(&race_writes("1000")),
        ("miss".into(), [1, 1, 0])
    );
    assert_eq!(
        outcome_and_miss_counts(&race_writes("1008")),
        ("false-sharing miss".into(), [1, 0, 1])
    );
}

#[test]
fn a_one_word_line_never_has_false_sharing() {
    let run = run_accesses(
        "\"caches\":3",
        "C1 r x, C2 w x, C1 r x, C3 w x, C2 w x, C1 w x, C2 r x, C2 r y, C1 w y, C2 r y",
    );
    assert_eq!(outcome_and_miss_counts(&run).1, [5, 5, 0]);
    for builtin in SPEC
        .scenarios
        .iter()
        .filter(|b| !b.json().contains("\"size\""))
    {
        assert_eq!(
            metric(&play(&builtin.json()), "false_sharing_misses"),
            0,
            "{}",
            builtin.id
        );
    }
}

fn run_scenario(id: &str) -> Run {
    play(
        &SPEC
            .scenario(id)
            .unwrap_or_else(|| panic!("there is no {id}"))
            .json(),
    )
}

#[test]
fn the_scenario_shows_false_sharing_and_its_fix_shows_none() {
    let falsely_shared = run_scenario("false-sharing");
    // Each cache's first write is a cold miss.
    assert_eq!(
        outcome_and_miss_counts(&falsely_shared),
        ("false-sharing miss".into(), [6, 0, 6])
    );
    assert_eq!(
        outcome_and_miss_counts(&run_scenario("false-sharing-cured")),
        ("hit".into(), [0, 0, 0])
    );
    // The event's explanation and the panel both name the written words and their writers.
    let last = falsely_shared
        .trace()
        .ids()
        .rfind(|id| falsely_shared.data(*id).contains("false_sharing"))
        .expect("a reply");
    let (reason, source) = falsely_shared.rule_for_event(last).expect("a reason");
    assert!(
        reason.contains("C1 wrote 0x1000, but no cache wrote 0x1008"),
        "{reason}"
    );
    assert!(source.contains("Eggers & Jeremiassen 1991"), "{source}");
    let panels = serde_json::to_value(falsely_shared.panels()).expect("the text is valid JSON");
    let panel = panels
        .as_array()
        .expect("panels")
        .iter()
        .find(|p| p["panel"] == "caches")
        .expect("caches");
    let description = |cache: usize| {
        let sets = panel["caches"][cache]["sets"]
            .as_array()
            .expect("sets")
            .clone();
        let slots = sets
            .iter()
            .flat_map(|set| set["places"].as_array().expect("places").clone());
        slots
            .map(|slot| slot["shared_falsely"].clone())
            .find(|description| *description != Value::Null)
            .expect("a mark")
    };
    assert_eq!(
        description(0),
        "false sharing: C1 writes 0x1000, C2 wrote 0x1008"
    );
    assert_eq!(
        description(1),
        "false sharing: C2 writes 0x1008, C1 wrote 0x1000"
    );
}
