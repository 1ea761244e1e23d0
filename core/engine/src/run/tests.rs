//! Tests that discarding old records does not change the rest of a run.

use super::{Run, run};
use crate::explore::random_scenario;
use lightcone_labs::{self as labs, LABS};
use lightcone_scenario::Scenario;
use lightcone_tables::Setup;
use std::convert::Infallible;

/// Plays a scenario while discarding old records, and collects each record's line before it is discarded.
fn discard_before(scenario: Scenario, keep: u32) -> (Run, Vec<String>) {
    let (mut run, mut lines) = (Run::new(scenario), Vec::new());
    let Ok(()) = run.play(keep, |run| {
        lines.extend((lines.len() as u32..run.position()).map(|id| run.line(id)));
        Ok::<(), Infallible>(())
    });
    run.discard_before(run.position().saturating_sub(keep));
    (run, lines)
}

fn compare(scenario: &Scenario, keep: u32) {
    let (mut whole, (mut rest, mut lines)) = (run(scenario.clone()), discard_before(scenario.clone(), keep));
    let name = format!("{}, seed {}", scenario.lab.spec().id, scenario.seed);
    assert_eq!(whole.settle(), rest.settle(), "{name}");
    assert!(whole.frame() == rest.frame(), "{name} ends in another way");
    lines.extend((lines.len() as u32..rest.position()).map(|id| rest.line(id)));
    assert!(lines.iter().cloned().eq((0..whole.position()).map(|id| whole.line(id))), "{name}");
    assert_eq!((whole.hash(), whole.violations()), (rest.hash(), rest.violations()), "{name}");
    assert_eq!((whole.first(), whole.metrics()), (0, rest.metrics()), "{name}");
    // Seeking still works within the kept records.
    for position in [0, rest.first() + 70, rest.first()] {
        rest.seek(position);
        whole.seek(position.max(rest.first()));
        assert!(rest.frame() == whole.frame(), "{name} was different at {position}");
    }
    rest.seek_time(0, 0);
    assert_eq!(rest.position(), if rest.first() > 0 { rest.first() } else { rest.trace().count_until(0) }, "{name}");
}

#[test]
fn a_run_that_lets_go_of_its_past_goes_on_as_the_whole_one() {
    let mut gone = 0;
    for lab in LABS {
        for builtin in lab.spec().scenarios {
            compare(&labs::parse(&builtin.json()).expect("a scenario"), 10);
        }
        for seed in 0..12 {
            let scenario = random_scenario(*lab, &Setup::default(), seed);
            compare(&scenario, 10);
            gone += u32::from(discard_before(scenario, 10).0.first() > 0);
        }
    }
    assert!(gone > 40, "{gone} runs were long enough");
}
