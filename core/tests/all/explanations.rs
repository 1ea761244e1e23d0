//! Explanations of timeouts, and the milestones of a run.

mod why_questions;

use crate::common::builtin_scenario;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::LABS;
use lightcone_core::trace::RecordKind;
use lightcone_diagram::DiagramIndex;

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

#[test]
fn key_moments_include_the_subject_of_the_scenario() {
    for (lab, scenario, expected) in [
        ("zk-lock", "sleeper", "file: rejected: write 1 by c1"),
        ("zk-lock", "holder-crash", "expired"),
        ("raft-lock", "deadlock-two", "deadlock"),
        ("queue", "consumer-crash", "visibility timeout expired"),
        ("queue", "poison", "dead letter"),
    ] {
        let run = run_builtin(lab, scenario);
        let moments: Vec<String> = DiagramIndex::of(&run)
            .moments(&run)
            .into_iter()
            .map(|moment| moment.words)
            .collect();
        assert!(
            moments.iter().any(|words| words.contains(expected)),
            "{lab}/{scenario}: {moments:#?}"
        );
    }
}
