//! Discarding old records does not change the rest of a run.

use crate::common::{parse_scenario, sampled_cases, scaled_cases};
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, play_in_batches, with_snapshot_interval};
use lightcone_labs::LABS;
use lightcone_scenario::Scenario;
use lightcone_spec::Setup;
use std::convert::Infallible;

/// Both are far smaller than usual, so that short runs discard records too.
const SNAPSHOT_INTERVAL: u32 = 64;
const BATCH_RECORDS: u32 = 90;

/// Plays a scenario while discarding old records, and collects each record's line before it is
/// discarded.
fn play_discarding_records(scenario: Scenario, keep: u32) -> (Run, Vec<String>) {
    let mut run = with_snapshot_interval(scenario, SNAPSHOT_INTERVAL);
    let mut lines = Vec::new();
    let Ok(()) = play_in_batches(&mut run, BATCH_RECORDS, keep, |run| {
        lines.extend((lines.len() as u32..run.position()).map(|id| run.json_line(id)));
        Ok::<(), Infallible>(())
    });
    run.discard_before(run.position().saturating_sub(keep));
    (run, lines)
}

fn assert_discarding_changes_nothing(scenario: &Scenario, keep: u32) {
    let mut full = with_snapshot_interval(scenario.clone(), SNAPSHOT_INTERVAL);
    full.seek_time(scenario.until_us, u32::MAX);
    let (mut trimmed, mut lines) = play_discarding_records(scenario.clone(), keep);
    let name = format!("{}, seed {}", scenario.lab.spec().id, scenario.seed);
    assert_eq!(full.settle(), trimmed.settle(), "{name}");
    assert!(
        full.frame() == trimmed.frame(),
        "{name} ends in another way"
    );
    lines.extend((lines.len() as u32..trimmed.position()).map(|id| trimmed.json_line(id)));
    assert!(
        lines
            .iter()
            .cloned()
            .eq((0..full.position()).map(|id| full.json_line(id))),
        "{name}"
    );
    assert_eq!(
        (full.hash(), full.violations()),
        (trimmed.hash(), trimmed.violations()),
        "{name}"
    );
    assert_eq!(
        (full.first_position(), full.metrics()),
        (0, trimmed.metrics()),
        "{name}"
    );
    // Seeking still works within the kept records.
    for position in [0, trimmed.first_position() + 70, trimmed.first_position()] {
        trimmed.seek(position);
        full.seek(position.max(trimmed.first_position()));
        assert!(
            trimmed.frame() == full.frame(),
            "{name} was different at {position}"
        );
    }
    trimmed.seek_time(0, 0);
    assert_eq!(
        trimmed.position(),
        if trimmed.first_position() > 0 {
            trimmed.first_position()
        } else {
            trimmed.trace().count_until(0)
        },
        "{name}"
    );
}

#[test]
fn discarding_old_records_does_not_change_a_run() {
    let runs_per_lab = scaled_cases(12).max(2);
    let mut trimmed_runs = 0;
    for lab in LABS {
        for builtin in sampled_cases(lab.spec().scenarios) {
            assert_discarding_changes_nothing(&parse_scenario(&builtin.json()), 10);
        }
        for seed in 0..runs_per_lab {
            let scenario = random_scenario(*lab, &Setup::default(), seed);
            assert_discarding_changes_nothing(&scenario, 10);
            trimmed_runs += u64::from(play_discarding_records(scenario, 10).0.first_position() > 0);
        }
    }
    assert!(
        12 * trimmed_runs > 5 * runs_per_lab * LABS.len() as u64,
        "{trimmed_runs} runs were long enough"
    );
}
