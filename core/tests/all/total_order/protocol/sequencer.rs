//! The sequencer: exact runs, message counts and random faults.

use super::*;
use lightcone_engine::explore::{Search, random_scenario};
use lightcone_test_support::scaled_cases;

fn setup_json(algorithm: &str, processes: u64) -> String {
    format!(
        r#""setup":{{"processes":{processes},"algorithm":"{algorithm}"}},"network":{{"delay_ms":10}}"#
    )
}

#[test]
fn a_later_number_waits_for_a_slow_message() {
    let actions = [
        at(0, &link_action("P2", "P3", r#""delay_ms":40"#)),
        at(1, &multicast("P2", ADD)),
        at(15, &multicast("P1", PERCENT)),
    ];
    assert_eq!(
        assert_transcript("sequencer", &setup_json("sequencer", 3), &actions).violations(),
        []
    );
}

#[test]
fn the_message_counts_match_the_traces_of_both_algorithms() {
    for n in 1..=6 {
        let actions = [
            at(1, &multicast("P1", ADD)),
            at(2, &multicast(&format!("P{n}"), PERCENT)),
        ];
        let [sequencer, lamport] =
            ["sequencer", "lamport"].map(|name| run(scenario(&setup_json(name, n), &actions)));
        for (metric, run, each) in [
            ("messages_with_sequencer", &sequencer, 2 * (n - 1)),
            ("messages_with_lamport", &lamport, n * (n - 1)),
        ] {
            assert_eq!(u64::from(run.trace().message_count()), 2 * each);
            assert!(sequencer.metrics().contains(&(metric, 2 * each)));
        }
    }
}

#[test]
fn only_a_crash_of_the_sequencer_stops_the_others() {
    for (down, deliveries) in [("P1", 0), ("P3", 2)] {
        let run = run(scenario(
            &setup_json("sequencer", 3),
            &[
                at(0, &node_action("crash", down)),
                at(1, &multicast("P2", ADD)),
            ],
        ));
        assert!(
            run.metrics().contains(&("deliveries", deliveries)),
            "{down}"
        );
    }
}

#[test]
fn a_crash_after_any_record_loses_nothing() {
    let setup = setup_json("sequencer", 3);
    let actions = ["P1", "P2", "P3"].map(|node| at(1, &multicast(node, ADD)));
    for id in 0..run(scenario(&setup, &actions)).trace().len() {
        for node in ["P1", "P2"] {
            let actions = [
                &actions[..],
                &[after_event(id.into(), &node_action("crash", node))],
            ]
            .concat();
            assert_eq!(
                run_and_settle(scenario(&setup, &actions)).violations(),
                [],
                "{node} after {id}"
            );
        }
    }
}

#[test]
fn random_faults_break_no_rule_and_no_mix_of_switches_panics() {
    for seed in 0..scaled_cases(100) {
        let mut setup = scenario(&setup_json("sequencer", 1 + seed % 5), &[]).setup;
        assert_eq!(
            run_and_settle(random_scenario(
                &lightcone_labs::total_order::LAB,
                &setup,
                seed
            ))
            .violations(),
            [],
            "seed {seed}"
        );
        let switches = TotalOrder::spec().switches.iter().enumerate();
        setup.broken = switches
            .filter(|(bit, _)| (seed >> bit) & 1 == 1)
            .map(|(_, switch)| switch.name)
            .collect();
        let run = run_and_settle(random_scenario(
            &lightcone_labs::total_order::LAB,
            &setup,
            seed,
        ));
        let _ = run.views();
    }
}

#[test]
#[ignore = "slow"]
fn the_search_finds_each_switch_within_two_hundred_runs() {
    for (switch, rule) in TotalOrder::spec()
        .switches
        .iter()
        .map(|switch| (switch.name, switch.rule))
    {
        let mut base = Scenario::empty(&lightcone_labs::total_order::LAB);
        base.setup.toggle_switch(switch);
        let search = Search::new(base);
        let mut found = (0..200).filter_map(|number| search.attempt(number).found);
        let found = found
            .find(|found| found.violation.rule == rule)
            .expect(switch);
        println!("{switch}: run {}", found.number + 1);
    }
}
