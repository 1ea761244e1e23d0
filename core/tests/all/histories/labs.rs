//! The labs' histories satisfy the consistency models that the labs claim.

use crate::common::{TestRng, parse_scenario, run_in_parallel, scaled_cases};
use lightcone_consistency::format_report;
use lightcone_core::consistency::{
    Consistency, Model, SearchLimits, Verdict, check_history, parse_history,
};
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::find;
use lightcone_core::scenario::Scenario;
use lightcone_core::trace::{ActionTime, PlannedAction};
use lightcone_export::history;
use std::collections::BTreeMap;

/// Random runs of each lab with nothing broken.
const RUNS: u64 = 400;

/// The verdict on a run's history, and its explanation.
fn check_run_history(run: &Run, model: Model, consistency: Consistency) -> (Verdict, String) {
    let text = history::write(run);
    let history = parse_history(&text, model).unwrap_or_else(|e| panic!("{e}\n{text}"));
    let result = check_history(
        &history,
        model,
        consistency,
        SearchLimits {
            states: 1_000_000,
            ..SearchLimits::default()
        },
    )
    .expect("it can be judged");
    (
        result.verdict,
        format!(
            "{}\n{text}\n{}",
            format_report(&history, &result),
            run.scenario().to_json()
        ),
    )
}

fn run_builtin(name: &str) -> Run {
    let (lab, id) = name.split_once('/').expect("a lab and a scenario");
    run(parse_scenario(
        &find(lab)
            .expect("the lab is registered")
            .spec()
            .scenario(id)
            .expect("the lab has this scenario")
            .json(),
    ))
}

/// A random scenario with mixed client requests and faults.
fn random_scenario_json(lab: &str, seed: u64, broken: &str) -> String {
    let mut rng = TestRng::new(seed ^ 0x1157);
    let (clients, servers): (&[&str], &[&str]) = match lab {
        "raft-lock" => (&["client_A", "client_B", "client_C"], &["S1", "S2", "S3"]),
        "zk-lock" => (&["c1", "c2", "c3"], &["zk1", "zk2", "zk3"]),
        _ => (
            &["client1", "client2", "client3"],
            &["node1", "node2", "node3"],
        ),
    };
    let mut actions = Vec::new();
    let mut action =
        |at: u64, action: String| actions.push(format!("{{\"at_ms\":{at},\"act\":{action}}}"));
    // The store answers at once, so its requests overlap only if the gaps are short.
    let gap = if lab == "causal-kv" { 80 } else { 500 };
    for client in clients {
        let mut at = rng.range(200, 200 + gap);
        for _ in 0..if lab == "causal-kv" {
            rng.range(6, 12)
        } else {
            rng.range(2, 5)
        } {
            for (op, args) in random_requests(&mut rng, lab) {
                action(
                    at,
                    format!(
                        "{{\"request\":{{\"node\":\"{client}\",\"op\":\"{op}\",\"args\":{args}}}}}"
                    ),
                );
                at += rng.range(20, 20 + gap);
            }
        }
    }
    if lab == "causal-kv" {
        // Slow links between the servers make a write visible at one server long before the others.
        for from in servers {
            for to in servers.iter().filter(|to| *to != from) {
                let delay = rng.range(100, 400);
                action(
                    0,
                    format!(
                        "{{\"link\":{{\"from\":\"{from}\",\"to\":\"{to}\",\"delay_ms\":{delay}}}}}"
                    ),
                );
            }
        }
    }
    for _ in 0..rng.range(0, 5) {
        let at = rng.range(300, 2_500);
        let end = rng.range(50, 1_500);
        let node = if rng.percent(40) {
            rng.choose(clients)
        } else {
            rng.choose(servers)
        };
        let (on, off) = match rng.range(0, 2) {
            0 => (
                format!("{{\"crash\":{{\"node\":\"{node}\"}}}}"),
                format!("{{\"restart\":{{\"node\":\"{node}\"}}}}"),
            ),
            1 => (
                format!("{{\"pause\":{{\"node\":\"{node}\"}}}}"),
                format!("{{\"resume\":{{\"node\":\"{node}\"}}}}"),
            ),
            _ => (
                format!("{{\"partition\":{{\"groups\":[[\"{node}\"]]}}}}"),
                "{\"heal\":{}}".into(),
            ),
        };
        action(at, on);
        action(at + end, off);
    }
    let setup = match lab {
        "raft-lock" => "\"servers\":3,\"clients\":3,\"lease_ms\":700",
        "zk-lock" => "\"servers\":3,\"clients\":3,\"session_ms\":800",
        _ => "\"nodes\":3,\"clients\":3",
    };
    let loss = if rng.percent(40) { rng.range(0, 15) } else { 0 };
    format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"{lab}\",\"seed\":{seed},\"setup\":{{{setup},\"broken\":[{broken}]}},\
         \"network\":{{\"delay_ms\":{{\"uniform\":[{},{}]}},\"loss\":0.{loss:02}}},\"acts\":[{}],\"until_ms\":5000}}",
        rng.range(1, 8),
        rng.range(9, 40),
        actions.join(",")
    )
}

/// A random sequence of requests for one client.
fn random_requests(rng: &mut TestRng, lab: &str) -> Vec<(&'static str, String)> {
    match lab {
        "raft-lock" => {
            let resource = format!("\"resource_id\":\"{}\"", rng.choose(&["a", "b"]));
            let mode = rng.choose(&["exclusive", "exclusive", "shared"]);
            let acquire = (
                "acquire",
                format!("{{{resource},\"lock_type\":\"{mode}\"}}"),
            );
            match rng.range(0, 5) {
                0 => vec![("locks", "{}".into())],
                // Omitted arguments must enter the history with their defaults.
                3 => vec![
                    ("acquire", "{}".into()),
                    ("release", "{\"resource_id\":\"a\"}".into()),
                ],
                4 => vec![
                    acquire,
                    (
                        "work",
                        format!(
                            "{{\"resource_ids\":[\"a\",\"b\"],\"for_ms\":{}}}",
                            rng.range(1, 50)
                        ),
                    ),
                ],
                1 => vec![
                    acquire.clone(),
                    acquire,
                    ("locks", "{}".into()),
                    ("release", format!("{{{resource}}}")),
                ],
                _ => vec![acquire, ("release", format!("{{{resource}}}"))],
            }
        }
        "zk-lock" => {
            let mode = rng.choose(&["exclusive", "exclusive", "shared"]);
            let lock = (
                "lock",
                format!("{{\"path\":\"/lock\",\"mode\":\"{mode}\"}}"),
            );
            match rng.range(0, 5) {
                4 => vec![("lock", "{}".into()), ("close", "{}".into())],
                0 | 1 => vec![(
                    "increment",
                    format!("{{\"times\":{}}}", if rng.percent(15) { 2 } else { 1 }),
                )],
                2 => vec![("read", "{}".into())],
                _ => vec![lock, ("unlock", "{\"path\":\"/lock\"}".into())],
            }
        }
        _ => {
            let key = rng.choose(&["x", "y"]);
            let node = rng.choose(&["node1", "node2", "node3", "any"]);
            let value = rng.range(1, 1_000_000);
            match rng.range(0, 5) {
                0 | 1 => vec![(
                    "put",
                    format!("{{\"node\":\"{node}\",\"key\":\"{key}\",\"value\":{value}}}"),
                )],
                3 => vec![("put", format!("{{\"value\":{value}}}"))],
                2 => vec![(
                    "delete",
                    format!("{{\"node\":\"{node}\",\"key\":\"{key}\"}}"),
                )],
                _ => vec![("get", format!("{{\"node\":\"{node}\",\"key\":\"{key}\"}}"))],
            }
        }
    }
}

fn assert_lock_histories_are_linearizable(lab: &str) {
    let checked_count = run_in_parallel(
        0..scaled_cases(RUNS),
        |seed, checked_count: &mut u64| {
            let run = run(parse_scenario(&random_scenario_json(lab, seed, "")));
            assert!(run.violations().is_empty(), "{}", run.scenario().to_json());
            let (verdict, explanation) = check_lock_history(&run);
            assert_eq!(verdict, Verdict::Yes, "{lab} seed {seed}: {explanation}");
            *checked_count += 1;
        },
        |total, more| *total += more,
    );
    println!("{lab}: {checked_count} histories are linearizable");
}

fn check_lock_history(run: &Run) -> (Verdict, String) {
    check_run_history(run, Model::Lock, Consistency::Linearizable)
}

#[test]
fn locks_on_raft_are_linearizable() {
    assert_lock_histories_are_linearizable("raft-lock");
}

#[test]
fn locks_on_zookeeper_are_linearizable() {
    assert_lock_histories_are_linearizable("zk-lock");
}

#[test]
fn a_broken_rule_shows_in_the_history() {
    for name in [
        "raft-lock/broken-reads",
        "raft-lock/broken-dedupe",
        "zk-lock/broken-fencing",
        "zk-lock/broken-fence-writes",
    ] {
        let (verdict, explanation) = check_lock_history(&run_builtin(name));
        assert_eq!(verdict, Verdict::No, "{name}: {explanation}");
    }
    // The violation must not depend on one particular seed.
    let lab = find("raft-lock").expect("the lab is registered");
    let stale = parse_scenario(
        &lab.spec()
            .scenario("broken-reads")
            .expect("the lab has this scenario")
            .json(),
    );
    let broken = (0..20).filter(|seed| {
        let scenario = Scenario {
            seed: *seed,
            ..stale.clone()
        };
        check_lock_history(&run(scenario)).0 == Verdict::No
    });
    let broken = broken.count();
    println!("stale-reads: {broken} of 20 seeds are not linearizable");
    assert!(broken > 5, "{broken}");
}

#[test]
fn operations_omitted_from_a_history_do_not_hide_violations() {
    for (name, action) in [
        (
            "zk-lock/broken-fencing",
            r#"{"request":{"node":"c1","op":"increment","args":{"times":2}}}"#,
        ),
        (
            "raft-lock/broken-reads",
            r#"{"request":{"node":"client_A","op":"work","args":{"resource_ids":["zz"]}}}"#,
        ),
    ] {
        let mut scenario = run_builtin(name).scenario().clone();
        let action = scenario.read_action(action).expect("an act");
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(scenario.until_us),
            act: action,
        });
        scenario.until_us += 3_000_000;
        let (verdict, explanation) = check_lock_history(&run(scenario));
        assert_eq!(verdict, Verdict::No, "{name}: {explanation}");
    }
    // Concurrent increments are valid too, as is a read that overlaps them.
    let counted = r#"{"format":"lightcone/1","lab":"zk-lock","setup":{"clients":3},"network":{"delay_ms":5},"acts":[
        {"at_ms":500,"act":{"request":{"node":"c1","op":"increment","args":{"times":3}}}},
        {"at_ms":520,"act":{"request":{"node":"c2","op":"increment","args":{"times":1}}}},
        {"at_ms":530,"act":{"request":{"node":"c3","op":"read"}}},
        {"at_ms":3000,"act":{"request":{"node":"c3","op":"increment","args":{"times":1}}}},
        {"at_ms":4000,"act":{"request":{"node":"c2","op":"read"}}}],"until_ms":5000}"#;
    let (verdict, explanation) = check_lock_history(&run(parse_scenario(counted)));
    assert_eq!(verdict, Verdict::Yes, "{explanation}");
}

#[test]
fn an_expiry_is_a_release_at_its_commit() {
    for name in ["raft-lock/client-crash", "zk-lock/two-believe"] {
        let run = run_builtin(name);
        let text = history::write(&run);
        assert_eq!(
            text.matches("\"type\":\"expire\"").count(),
            1,
            "{name}:\n{text}"
        );
        assert_eq!(check_lock_history(&run).0, Verdict::Yes, "{name}:\n{text}");
        let without: Vec<&str> = text
            .lines()
            .filter(|line| !line.contains("\"type\":\"expire\""))
            .collect();
        let history = parse_history(&without.join("\n"), Model::Lock).expect("a history");
        let result = check_history(
            &history,
            Model::Lock,
            Consistency::Linearizable,
            SearchLimits::default(),
        )
        .expect("locks");
        assert_eq!(
            result.verdict,
            Verdict::No,
            "{name}: two would hold it at once"
        );
    }
}

#[test]
fn the_causal_store_is_causal_and_often_not_linearizable() {
    let counts = run_in_parallel(
        0..scaled_cases(RUNS).max(RUNS / 4),
        |seed, counts: &mut BTreeMap<(&str, bool), u64>| {
            let run = run(parse_scenario(&random_scenario_json("causal-kv", seed, "")));
            for consistency in Consistency::ALL {
                let (verdict, explanation) = check_run_history(&run, Model::Kv, consistency);
                assert_ne!(
                    verdict,
                    Verdict::Unknown,
                    "{consistency:?} of seed {seed}: {explanation}"
                );
                *counts
                    .entry((consistency.name(), verdict == Verdict::Yes))
                    .or_default() += 1;
                if consistency == Consistency::Causal && verdict == Verdict::No {
                    println!("seed {seed}: {explanation}");
                }
            }
        },
        |total, more| {
            more.into_iter()
                .for_each(|(key, n)| *total.entry(key).or_default() += n)
        },
    );
    println!("causal-kv: {counts:?}");
    let count = |name, verdict| counts.get(&(name, verdict)).copied().unwrap_or(0);
    assert_eq!(count("causal", false), 0, "{counts:?}");
    assert!(
        count("linearizable", false) > count("linearizable", true) / 3,
        "{counts:?}"
    );
    let (verdict, _) = check_run_history(
        &run_builtin("causal-kv/broken-no-context"),
        Model::Kv,
        Consistency::Causal,
    );
    assert_eq!(verdict, Verdict::No);
}
