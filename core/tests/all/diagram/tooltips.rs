//! The sentence that compares two records.

use crate::common::parse_scenario;
use lightcone_base::clock::Relation;
use lightcone_diagram::index::tooltips::explain_comparison;
use lightcone_engine::Run;
use lightcone_labs::LABS;
use lightcone_trace::causality::relation;
use lightcone_trace::{RecordId, RecordKind};
use std::collections::BTreeSet;

/// The causal past of each record, computed from program order and messages instead of clocks.
fn causal_pasts(run: &Run) -> Vec<BTreeSet<RecordId>> {
    let trace = run.trace();
    let mut pasts = Vec::<BTreeSet<RecordId>>::new();
    for (id, record) in trace.iter() {
        let previous = (0..id).rfind(|&other| trace.record(other).node == record.node);
        let causes = previous
            .into_iter()
            .chain((record.kind == RecordKind::Receive).then_some(record.cause));
        pasts.push(
            causes
                .flat_map(|cause| pasts[cause as usize].iter().copied().chain([cause]))
                .collect(),
        );
    }
    pasts
}

#[test]
fn records_that_do_not_tick_are_compared_correctly() {
    let mut equal_clocks = 0;
    for lab in LABS {
        let mut run = Run::new(parse_scenario(&lab.spec().scenarios[0].json()));
        run.seek(90);
        let trace = run.trace();
        let pasts = causal_pasts(&run);
        for (a, b) in trace.ids().flat_map(|b| (0..b).map(move |a| (a, b))) {
            let Some(sentence) = explain_comparison(&run, a, b) else {
                continue;
            };
            let before = pasts[b as usize].contains(&a);
            let equal = trace.vector(trace.record(a)) == trace.vector(trace.record(b));
            let description = format!("{} {a} {b}: {sentence}", lab.spec().id);
            assert_eq!(
                relation(trace, a, b),
                Some(if before {
                    Relation::Before
                } else {
                    Relation::Concurrent
                }),
                "{description}"
            );
            assert_eq!(
                sentence.contains("one is smaller"),
                before && !equal,
                "{description}"
            );
            assert_eq!(
                sentence.contains("clocks are equal"),
                before && equal,
                "{description}"
            );
            equal_clocks += usize::from(equal);
        }
    }
    assert!(equal_clocks > 100);
}
