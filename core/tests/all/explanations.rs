//! Explanations of timeouts, and the milestones of a run.

mod why_questions;

use crate::common::builtin_scenario;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::LABS;
use lightcone_core::trace::RecordKind;

/// A built-in scenario, played to its end.
fn run_builtin(lab: &str, scenario: &str) -> Run {
    run(builtin_scenario(lab, scenario))
}

#[test]
fn every_timeout_and_the_sends_it_causes_are_explained() {
    for lab in LABS {
        let spec = lab.spec();
        for builtin in spec.scenarios.iter().take(4) {
            let run = run_builtin(spec.id, builtin.id);
            for (id, record) in run.trace().iter() {
                if record.kind == RecordKind::Timeout {
                    assert!(
                        run.rule_for_event(id).is_some(),
                        "{}/{}: {}",
                        spec.id,
                        builtin.id,
                        run.label(id)
                    );
                }
                let caused =
                    (record.kind == RecordKind::Send).then(|| run.trace().record(record.cause));
                if caused.is_some_and(|cause| cause.kind == RecordKind::Timeout) {
                    assert!(
                        !run.reasons(id).is_empty(),
                        "{}/{}: {}",
                        spec.id,
                        builtin.id,
                        run.label(id)
                    );
                }
            }
        }
    }
}
