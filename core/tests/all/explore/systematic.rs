//! Trying every order.

use crate::common::{parse_scenario, scaled_cases};
use lightcone_engine::explore::systematic::{
    ACTIONS_MAX, DEFAULT_DEPTH, GENERATED_REQUESTS, SearchStats, StepResult, SystematicSearch,
};
use lightcone_engine::explore::{FailingRun, Fault, Limits};
use lightcone_engine::run;
use lightcone_labs::{self as labs, LABS};
use lightcone_scenario::Scenario;

fn scenario(lab: &str, setup: &str, actions: &str) -> Scenario {
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"{lab}\",\"setup\":{{{setup}}},\"network\":{{\"delay_ms\":10}},\"acts\":[{actions}],\"until_ms\":500}}"
    );
    parse_scenario(&text)
}

fn request_json(at_ms: u32, node: &str, op: &str, args: &str) -> String {
    format!(
        "{{\"at_ms\":{at_ms},\"act\":{{\"request\":{{\"node\":\"{node}\",\"op\":\"{op}\",\"args\":{{{args}}}}}}}}}"
    )
}

/// Runs until a violation is found or all orders are tried.
fn explore(scenario: &Scenario, limits: Limits) -> (SearchStats, Option<FailingRun>) {
    let mut search = SystematicSearch::new(scenario, limits, DEFAULT_DEPTH)
        .expect("the scenario has few enough actions to search");
    loop {
        match search.step() {
            StepResult::More => {}
            StepResult::Found(found) => return (search.stats(), Some(*found)),
            StepResult::Over => return (search.stats(), None),
        }
    }
}

/// Two caches that each access the same line `accesses` times.
fn two_cache_scenario(switches: &str, accesses: u32) -> Scenario {
    let all: Vec<String> = (0..accesses)
        .flat_map(|i| {
            let write = |cache: u32| {
                request_json(
                    i,
                    &format!("C{cache}"),
                    "write",
                    &format!("\"key\":\"x\",\"value\":{cache}{i}"),
                )
            };
            let read = |cache: u32| request_json(i, &format!("C{cache}"), "read", "\"key\":\"x\"");
            if i % 2 == 0 {
                [write(1), read(2)]
            } else {
                [read(1), write(2)]
            }
        })
        .collect();
    scenario(
        "mesi",
        &format!("\"caches\":2,\"broken\":[{switches}]"),
        &all.join(","),
    )
}

#[test]
fn two_messages_to_two_processes_have_as_many_states_as_their_orders_allow() {
    // P1 sends to P2 and then to P3. The messages can arrive at any point after they are sent.
    let sends = [
        request_json(1, "P1", "send", "\"to\":\"P2\",\"message\":\"a\""),
        request_json(2, "P1", "send", "\"to\":\"P3\",\"message\":\"b\""),
    ];
    let (stats, found) = explore(
        &scenario("vector-clocks", "", &sends.join(",")),
        Limits::default(),
    );
    assert!(found.is_none());
    // Nothing; a sent, with a arrived or not; both sent, with each arrived or not.
    assert_eq!(
        (stats.states, stats.cut, stats.longest),
        (1 + 2 + 4, 0, 4),
        "{stats:?}"
    );
    assert!(stats.again > 0 && stats.ends > 0);
}

#[test]
fn textbook_bugs_are_found_and_reproduce_as_ordinary_scenarios() {
    let multicast = |node| request_json(1, node, "multicast", "\"payload\":\"m\"");
    let two = [multicast("P1"), multicast("P2")].join(",");
    for (lab, switch, actions) in [
        ("causal-multicast", "no-buffer", two.as_str()),
        ("total-order", "no-acks", two.as_str()),
        (
            "vector-clocks",
            "no-merge",
            &request_json(1, "P1", "send", "\"to\":\"P2\",\"message\":\"a\""),
        ),
    ] {
        let correct = scenario(lab, "", actions);
        let (stats, found) = explore(&correct, Limits::default());
        assert!(found.is_none() && stats.cut == 0, "{lab}: {stats:?}");
        let broken = scenario(lab, &format!("\"broken\":[\"{switch}\"]"), actions);
        let (stats, found) = explore(&broken, Limits::default());
        let found = found.unwrap_or_else(|| panic!("{switch}: {stats:?}"));
        let replay = labs::parse(&found.scenario.to_json()).expect("it was saved");
        let mut replay = run(replay);
        if found.liveness {
            replay.settle();
        }
        assert_eq!(
            replay.violations().first(),
            Some(&found.violation),
            "{switch}"
        );
    }
}

#[test]
fn two_caches_pass_in_every_order_unless_a_switch_is_set() {
    let (stats, found) = explore(&two_cache_scenario("", 2), Limits::default());
    println!("two accesses each: {stats:?}");
    assert!(found.is_none() && stats.cut == 0 && stats.states > 100);
    for switch in ["no-invalidate", "no-flush", "exclusive-without-snoop"] {
        let (stats, found) = explore(
            &two_cache_scenario(&format!("\"{switch}\""), 2),
            Limits::default(),
        );
        assert!(found.is_some(), "{switch}: {stats:?}");
    }
}

#[test]
fn a_crash_or_a_loss_is_tried_where_it_is_allowed() {
    let actions = [request_json(
        1,
        "P1",
        "send",
        "\"to\":\"P2\",\"message\":\"a\"",
    )];
    let scenario = scenario("vector-clocks", "", &actions.join(","));
    let states = |faults, most| {
        explore(
            &scenario,
            Limits {
                faults,
                most,
                ..Limits::default()
            },
        )
        .0
        .states
    };
    let none = states(vec![Fault::Crash, Fault::Loss], None);
    assert_eq!(none, states(Vec::new(), Some(3)));
    assert_eq!(none + 1, states(vec![Fault::Loss], Some(1)));
    assert!(states(vec![Fault::Crash], Some(1)) > none + 1);
}

#[test]
fn a_scenario_without_actions_gets_a_few_requests_and_violates_nothing() {
    for lab in LABS {
        let mut search = SystematicSearch::new(&Scenario::empty(*lab), Limits::default(), 12)
            .expect("the scenario has few enough actions to search");
        assert!(
            !search.scenario().acts.is_empty()
                && search.scenario().acts.len() <= GENERATED_REQUESTS
        );
        for _ in 0..scaled_cases(2_000).max(200) {
            if let StepResult::Found(found) = search.step() {
                panic!(
                    "{}: {:?} {}",
                    lab.spec().id,
                    found.violation,
                    found.scenario.to_json()
                );
            }
        }
        assert!(
            search.stats().states > 10,
            "{}: {:?}",
            lab.spec().id,
            search.stats()
        );
    }
}

#[test]
fn too_many_actions_are_refused() {
    let actions: Vec<String> = (0..=ACTIONS_MAX as u32)
        .map(|i| request_json(i, "P1", "local", ""))
        .collect();
    let error = SystematicSearch::new(
        &scenario("vector-clocks", "", &actions.join(",")),
        Limits::default(),
        DEFAULT_DEPTH,
    )
    .err();
    assert!(error.is_some_and(|message| message.contains("at most 64 actions")));
}
