//! Random membership changes under faults, and the search for each membership switch.

use super::parse;
use crate::LAB;
use lightcone_base::random::Rng;
use lightcone_engine::explore::{BATCH_SIZE, Search, random_scenario, run_and_settle};
use lightcone_scenario::Scenario;
use lightcone_test_support::scaled_cases;
use lightcone_trace::{Action, ActionTime, PlannedAction, RecordKind};

pub(super) fn random_membership_scenario(seed: u64) -> Scenario {
    let mut rng = Rng::new(seed ^ 0xc0f1);
    let servers = rng.range(2, 6);
    let text = format!(
        r#"{{"format":"lightcone/1","lab":"raft-lock","setup":{{"servers":{servers},"clients":2,"voters":{},
        "membership":"{}","prevote":{},"check_quorum":{},"noop":{},"max_append_entries":{},"snapshot_every":{}}}}}"#,
        rng.range(1, servers),
        if rng.percent(50) { "joint" } else { "single" },
        rng.percent(50),
        rng.percent(50),
        rng.percent(70),
        rng.range(0, 2),
        3 * rng.range(0, 2),
    );
    let mut scenario = random_scenario(
        &LAB,
        &parse(&text).expect("the scenario is valid").setup,
        seed,
    );
    // Stretch the run, or most faults would end before there is a leader.
    scenario.until_us *= 4;
    for PlannedAction { when, act } in &mut scenario.acts {
        *when = match *when {
            ActionTime::At(us) => ActionTime::At(4 * us),
            ActionTime::After(id) => ActionTime::After(4 * id),
        };
        if let Action::Workload(workload) = act {
            // Only the leader accepts a change, so most of these requests are refused.
            match workload.operation.name {
                "add_server" | "remove_server" | "reconfigure" => {
                    (workload.count, workload.every_us) = (40, rng.range(20_000, 90_000))
                }
                _ => workload.every_us *= 4,
            }
        }
    }
    scenario
}

#[test]
fn random_changes_with_faults_violate_no_rule() {
    let runs = scaled_cases(40).max(5);
    let mut changes = 0;
    let mut never_idle = 0;
    for seed in 0..runs {
        let run = run_and_settle(random_membership_scenario(seed));
        assert!(
            run.violations().is_empty(),
            "seed {seed}: {:?}\n{}",
            run.violations(),
            random_membership_scenario(seed).to_json()
        );
        let applied = run.trace().ids_of(RecordKind::Deliver);
        let configs = applied
            .map(|id| run.label(id))
            .filter(|label| label.contains("voters"));
        changes += configs.collect::<std::collections::BTreeSet<_>>().len() as u64;
        never_idle += u64::from(run.now_us() > 100_000_000);
    }
    println!(
        "{runs} runs, {changes} configurations committed, {never_idle} runs never became idle"
    );
    assert!(changes > runs);
}

#[test]
#[ignore = "slow"]
fn the_search_finds_each_membership_switch_within_200_runs() {
    let mut missed = Vec::new();
    for switch in [
        "no-joint-consensus",
        "overlapping-changes",
        "change-before-commit",
        "no-catch-up",
        "removed-leader-counts",
        "retire-before-commit",
        "learners-never-vote",
    ] {
        let mut base = Scenario::empty(&LAB);
        base.setup.toggle_switch(switch);
        let mut search = Search::new(base);
        let mut batch = Vec::new();
        let found = (0..200).find_map(|number| {
            let result = search.attempt(number);
            let found = result
                .found
                .as_ref()
                .map(|found| (number + 1, found.violation.rule));
            batch.push(result);
            if batch.len() as u64 == BATCH_SIZE {
                search.merge_batch(std::mem::take(&mut batch));
            }
            found
        });
        println!("{switch}: {found:?}");
        if found.is_none() {
            missed.push(switch);
        }
    }
    assert_eq!(missed, [""; 0]);
}
