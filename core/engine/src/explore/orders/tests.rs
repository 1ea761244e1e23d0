//! Tests of trying every order.

use super::*;
use lightcone_labs::{self as labs, LABS};

fn scenario(lab: &str, setup: &str, acts: &str) -> Scenario {
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"{lab}\",\"setup\":{{{setup}}},\"network\":{{\"delay_ms\":10}},\"acts\":[{acts}],\"until_ms\":500}}"
    );
    labs::parse(&text).unwrap_or_else(|e| panic!("{e}"))
}

fn request(at_ms: u32, node: &str, op: &str, args: &str) -> String {
    format!("{{\"at_ms\":{at_ms},\"act\":{{\"request\":{{\"node\":\"{node}\",\"op\":\"{op}\",\"args\":{{{args}}}}}}}}}")
}

/// Runs until a violation is found or all orders are tried.
fn explore(scenario: &Scenario, limits: Limits) -> (Seen, Option<Found>) {
    let mut orders = Orders::new(scenario, limits, DEPTH).expect("there are few acts");
    loop {
        match orders.step() {
            Next::More => {}
            Next::Found(found) => return (orders.seen(), Some(*found)),
            Next::Over => return (orders.seen(), None),
        }
    }
}

/// Two caches that each access the same line `accesses` times.
fn caches(switches: &str, accesses: u32) -> Scenario {
    let all: Vec<String> = (0..accesses)
        .flat_map(|i| {
            let write =
                |cache: u32| request(i, &format!("C{cache}"), "write", &format!("\"key\":\"x\",\"value\":{cache}{i}"));
            let read = |cache: u32| request(i, &format!("C{cache}"), "read", "\"key\":\"x\"");
            if i % 2 == 0 { [write(1), read(2)] } else { [read(1), write(2)] }
        })
        .collect();
    scenario("mesi", &format!("\"caches\":2,\"broken\":[{switches}]"), &all.join(","))
}

#[test]
fn two_messages_to_two_processes_have_as_many_states_as_their_orders_allow() {
    // P1 sends to P2 and then to P3. The messages can arrive at any point after they are sent.
    let sends = [
        request(1, "P1", "send", "\"to\":\"P2\",\"message\":\"a\""),
        request(2, "P1", "send", "\"to\":\"P3\",\"message\":\"b\""),
    ];
    let (seen, found) = explore(&scenario("vector-clocks", "", &sends.join(",")), Limits::default());
    assert!(found.is_none());
    // Nothing; a sent, with a arrived or not; both sent, with each arrived or not.
    assert_eq!((seen.states, seen.cut, seen.longest), (1 + 2 + 4, 0, 4), "{seen:?}");
    assert!(seen.again > 0 && seen.ends > 0);
}

#[test]
fn what_the_textbook_shows_is_found_by_trying_every_order_and_breaks_again_as_an_ordinary_scenario() {
    let multicast = |node| request(1, node, "multicast", "\"payload\":\"m\"");
    let two = [multicast("P1"), multicast("P2")].join(",");
    for (lab, switch, acts) in [
        ("causal-multicast", "no-buffer", two.as_str()),
        ("total-order", "no-acks", two.as_str()),
        ("vector-clocks", "no-merge", &request(1, "P1", "send", "\"to\":\"P2\",\"message\":\"a\"")),
    ] {
        let sound = scenario(lab, "", acts);
        let (seen, found) = explore(&sound, Limits::default());
        assert!(found.is_none() && seen.cut == 0, "{lab}: {seen:?}");
        let broken = scenario(lab, &format!("\"broken\":[\"{switch}\"]"), acts);
        let (seen, found) = explore(&broken, Limits::default());
        let found = found.unwrap_or_else(|| panic!("{switch}: {seen:?}"));
        let again = labs::parse(&found.scenario.to_json()).expect("it was saved");
        let mut again = run(again);
        if found.liveness {
            again.settle();
        }
        assert_eq!(again.violations().first(), Some(&found.violation), "{switch}");
    }
}

#[test]
fn every_order_of_a_few_accesses_of_two_caches_is_sound_and_a_broken_rule_is_found() {
    let (seen, found) = explore(&caches("", 2), Limits::default());
    println!("two accesses each: {seen:?}");
    assert!(found.is_none() && seen.cut == 0 && seen.states > 100);
    for switch in ["no-invalidate", "no-flush", "exclusive-without-snoop"] {
        let (seen, found) = explore(&caches(&format!("\"{switch}\""), 2), Limits::default());
        assert!(found.is_some(), "{switch}: {seen:?}");
    }
}

#[test]
fn a_crash_or_a_loss_is_tried_where_it_is_allowed() {
    let acts = [request(1, "P1", "send", "\"to\":\"P2\",\"message\":\"a\"")];
    let scenario = scenario("vector-clocks", "", &acts.join(","));
    let states = |faults, most| explore(&scenario, Limits { faults, most, ..Limits::default() }).0.states;
    let none = states(vec![Fault::Crash, Fault::Loss], None);
    assert_eq!(none, states(Vec::new(), Some(3)));
    assert_eq!(none + 1, states(vec![Fault::Loss], Some(1)));
    assert!(states(vec![Fault::Crash], Some(1)) > none + 1);
}

#[test]
fn a_run_without_acts_gets_a_few_requests_and_nothing_breaks() {
    for lab in LABS {
        let mut orders = Orders::new(&Scenario::empty(*lab), Limits::default(), 12).expect("there are few acts");
        assert!(!orders.scenario().acts.is_empty() && orders.scenario().acts.len() <= REQUESTS);
        for _ in 0..2_000 {
            if let Next::Found(found) = orders.step() {
                panic!("{}: {:?} {}", lab.spec().id, found.violation, found.scenario.to_json());
            }
        }
        assert!(orders.seen().states > 10, "{}: {:?}", lab.spec().id, orders.seen());
    }
}

#[test]
fn too_many_acts_are_refused() {
    let acts: Vec<String> = (0..=ACTS_MAX as u32).map(|i| request(i, "P1", "local", "")).collect();
    let wrong = Orders::new(&scenario("vector-clocks", "", &acts.join(",")), Limits::default(), DEPTH).err();
    assert!(wrong.is_some_and(|what| what.contains("at most 64 actions")));
}
