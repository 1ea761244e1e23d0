//! Shrinking a failing run, over all switches of all labs.

use crate::common::{builtin_scenario, sampled_cases};
use lightcone_engine::explore::Limits;
use lightcone_engine::shrink::{
    Candidate, DEFAULT_BUDGET, EXPANDED_ACTIONS_MAX, MinimisedRun, Pass, Shrinker, shrink,
};
use lightcone_engine::{Run, run};
use lightcone_labs::{self as labs, LABS};
use lightcone_scenario::Scenario;
use lightcone_trace::Action;

/// Asserts that a minimised scenario, saved and reloaded, breaks the same rule at the same record.
fn assert_reproduces_violation(minimised: &MinimisedRun) {
    let scenario = labs::parse(&minimised.scenario.to_json()).expect("it was saved");
    assert_eq!(scenario, minimised.scenario);
    let mut again: Run = run(scenario);
    if minimised.settle {
        again.settle();
    }
    assert_eq!(again.violations().first(), Some(&minimised.violation));
}

#[test]
fn every_switch_scenario_shrinks_and_reproduces_its_violation() {
    let mut switch_count = 0;
    for lab in LABS {
        for switch in sampled_cases(lab.spec().switches) {
            let scenario = builtin_scenario(lab.spec().id, switch.scenario);
            let Some(minimised) = shrink(&scenario, 120) else {
                panic!("{} breaks nothing", switch.name);
            };
            switch_count += 1;
            assert_reproduces_violation(&minimised);
            assert!(
                minimised.runs <= 122,
                "{}: {} runs",
                switch.name,
                minimised.runs
            );
            assert!(minimised.after.processes <= minimised.before.processes);
            // A workload counts as one action and becomes many.
            if scenario
                .acts
                .iter()
                .all(|a| !matches!(a.act, Action::Workload(_)))
            {
                assert!(
                    minimised.after.acts <= minimised.before.acts.max(EXPANDED_ACTIONS_MAX),
                    "{}: {:?}",
                    switch.name,
                    minimised.stages
                );
            }
            assert!(
                minimised.scenario.setup.broken.contains(&switch.name),
                "{}",
                switch.name
            );
        }
    }
    assert!(switch_count >= LABS.len());
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn shrinking_is_deterministic_and_shrinking_again_adds_nothing() {
    for lab in LABS {
        let Some(switch) = lab.spec().switches.first() else {
            continue;
        };
        let scenario = builtin_scenario(lab.spec().id, switch.scenario);
        let (a, b) = (
            shrink(&scenario, 200).expect("the scenario violates a rule"),
            shrink(&scenario, 200).expect("the scenario violates a rule"),
        );
        assert_eq!(
            (&a.scenario, a.runs, &a.stages),
            (&b.scenario, b.runs, &b.stages)
        );
        let again = shrink(&a.scenario, 200).expect("it is still bad");
        assert_eq!(again.violation.rule, a.violation.rule);
        assert!(again.after.acts <= a.after.acts.max(EXPANDED_ACTIONS_MAX));
        assert_reproduces_violation(&again);
    }
}

#[test]
fn a_partition_is_replaced_by_an_equivalent_slow_link() {
    let fault = r#"{"format":"lightcone/1","lab":"causal-multicast","setup":{"broken":["no-buffer"]},"network":{"delay_ms":10},"acts":[
        {"at_ms":0,"act":{"request":{"node":"P3","op":"multicast"}}},{"at_ms":0,"act":{"partition":{"groups":[["P2","P3"]]}}},
        {"at_ms":100,"act":{"request":{"node":"P2","op":"multicast"}}},{"at_ms":200,"act":{"heal":{}}}],"until_ms":300}"#;
    let minimised = shrink(&labs::parse(fault).expect("a scenario"), DEFAULT_BUDGET)
        .expect("the scenario violates a rule");
    // The textbook example: two multicasts, and the first reaches one process late.
    assert_eq!(minimised.after.acts, 3, "{}", minimised.scenario.to_json());
    assert_reproduces_violation(&minimised);
}

#[test]
fn a_run_that_breaks_nothing_has_nothing_to_shrink() {
    for lab in LABS {
        assert!(Shrinker::new(&Scenario::empty(*lab), DEFAULT_BUDGET).is_none());
    }
}

#[test]
fn a_step_is_one_run() {
    let lab = LABS
        .iter()
        .find(|lab| !lab.spec().switches.is_empty())
        .expect("some lab has a switch");
    let mut shrinker = Shrinker::new(
        &builtin_scenario(lab.spec().id, lab.spec().switches[0].scenario),
        40,
    )
    .expect("the scenario violates a rule");
    let mut steps = 0;
    while shrinker.step() {
        steps += 1;
        assert_eq!(shrinker.best_so_far().violation.rule, shrinker.rule());
    }
    assert!(steps > 0 && steps < 40);
    assert!(shrinker.pass_results().len() > 1);
}

#[test]
fn chained_anchored_actions_keep_their_positions() {
    let text = r#"{"format":"lightcone/1","lab":"raft-lock","acts":[
        {"after_event":7,"act":{"timer":{"node":"S1","timer":"election","due_in_ms":150}}},
        {"after_event":8,"act":{"timer":{"node":"S2","timer":"election","due_in_ms":150}}},
        {"after_event":9,"act":{"crash":{"node":"S3"}}}],"until_ms":400}"#;
    let scenario = labs::parse(text).expect("a scenario");
    let original = run(scenario.clone());
    let again = run(Candidate::from_scenario(&scenario, &original)
        .run_until_violation(false, &Limits::default())
        .scenario);
    assert_eq!(again.hash(), original.hash());
}

/// In Figure 8 of the Raft paper, a leader commits an old entry by counting replicas, and a later
/// leader overwrites it.
#[test]
fn figure_8_shrinks_to_its_essential_steps_when_leader_completeness_is_watched() {
    let scenario = builtin_scenario("raft-lock", "broken-figure-8");
    let limits = Limits {
        watched: vec!["leader-completeness"],
        ..Limits::default()
    };
    let minimised = Shrinker::with_limits(&scenario, limits.clone(), DEFAULT_BUDGET)
        .expect("the scenario violates a rule")
        .finish();
    assert_eq!(minimised.violation.rule, "leader-completeness");
    assert!(
        minimised.after.acts <= 12 && minimised.after.processes <= 6,
        "{:?}",
        minimised.after
    );
    let again = run(labs::parse(&minimised.scenario.to_json()).expect("it was saved"));
    assert_eq!(
        again.violations()[0].rule,
        "commit-current-term",
        "that is how it comes about"
    );
    assert_eq!(limits.first_violation(&again), Some(minimised.violation));
}

#[test]
fn retiming_slants_the_arrows_and_keeps_events_apart() {
    let steep = r#"{"format":"lightcone/1","lab":"causal-multicast","setup":{"broken":["no-buffer"]},"network":{"delay_ms":10},"acts":[
        {"at_ms":0,"act":{"link":{"from":"P1","to":"P3","delay_ms":5000}}},{"at_ms":0,"act":{"request":{"node":"P1","op":"multicast"}}},
        {"at_ms":2000,"act":{"request":{"node":"P2","op":"multicast"}}}],"until_ms":3000}"#;
    let minimised = shrink(&labs::parse(steep).expect("a scenario"), DEFAULT_BUDGET)
        .expect("the scenario violates a rule");
    assert_reproduces_violation(&minimised);
    let [.., shrunk, retimed] = minimised.stages[..] else {
        panic!("there are several passes")
    };
    assert_eq!(
        (retimed.pass, retimed.size.acts),
        (Pass::Retime, shrunk.size.acts)
    );
    let run = minimised.replay();
    for message in run.trace().messages.iter_from(0) {
        assert!(
            message.due_us <= minimised.scenario.until_us,
            "the arrow is complete"
        );
        assert!(
            message.sent_us > 0,
            "nothing is sent on top of a process's start"
        );
        assert!(
            (message.due_us - message.sent_us) * 6 >= minimised.scenario.until_us,
            "{message:?}"
        );
    }
}

/// `watches-fire` is a safety rule, but finds this violation only in the check at the end.
#[test]
fn a_minimised_run_lasts_until_its_final_check() {
    let minimised = shrink(&builtin_scenario("zk-lock", "broken-watches"), 5).unwrap();
    assert_eq!(
        (minimised.violation.rule, minimised.settle),
        ("watches-fire", false)
    );
    assert_reproduces_violation(&minimised);
}
