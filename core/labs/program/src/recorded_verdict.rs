//! Replays a failed test without the tests.
//!
//! A student's link has a tests file without rules, and the violation that the real one found. The
//! violation is repeated only if the run is the same up to that point, since nothing else was
//! checked.

use crate::checks::failed_rule_prefix;
use crate::description::Rule;
use crate::load::loaded_program;
use lightcone_base::json::quote;
use lightcone_base::random::mix_in;
use lightcone_scenario::Scenario;
use lightcone_spec::RuleKind;
use lightcone_trace::{Record, RecordId, RecordKind, Trace};
use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct RecordedVerdict {
    pub(crate) rule: String,
    pub(crate) help: String,
    pub(crate) is_liveness: bool,
    pub(crate) explain: String,
    pub(crate) events: Vec<RecordId>,
    pub(crate) fingerprint: u64,
    /// False in feedback from versions in which a print or a change of state kept a run from
    /// settling.
    #[serde(default)]
    pub(crate) settles_despite_annotations: bool,
}

/// The fingerprint of a run without records.
pub(crate) fn initial_fingerprint(source: &str, settings: &str, switches: &[String]) -> u64 {
    let bytes = [source, settings]
        .into_iter()
        .chain(switches.iter().map(String::as_str))
        .flat_map(str::bytes);
    bytes.fold(0, |hash, byte| mix_in(hash, byte.into()))
}

/// Only inputs count, because they determine everything else.
pub(crate) fn extend_fingerprint(fingerprint: u64, record: &Record) -> u64 {
    use RecordKind::{Boot, Crash, Receive, Request, Restart, Timeout};
    if !matches!(
        record.kind,
        Boot | Crash | Receive | Request | Restart | Timeout
    ) {
        return fingerprint;
    }
    [
        record.kind as u64,
        record.node.into(),
        record.at_us,
        record.message.into(),
    ]
    .into_iter()
    .fold(fingerprint, mix_in)
}

/// A violation in a run of a program under tests.
#[derive(Clone, Copy, Debug)]
pub struct FoundViolation<'a> {
    pub trace: &'a Trace,
    pub record: RecordId,
    pub rule: &'a str,
    pub explain: &'a str,
    pub events: &'a [RecordId],
}

/// A tests file for the same processes and settings, without rules and scenarios. With a violation,
/// it repeats that. `None` if the scenario's program has no tests file.
pub fn public_tests(scenario: &Scenario, violation: Option<FoundViolation<'_>>) -> Option<String> {
    let lab = loaded_program(scenario.lab)?.lab;
    let source = &lab.description.tests.as_ref()?.public_source;
    let Some(FoundViolation {
        trace,
        record,
        rule,
        explain,
        events,
    }) = violation
    else {
        return Some(source.clone());
    };
    let (rule, environment) = (lab.spec.rule(rule)?, lab.environment(&scenario.setup).ok()?);
    let initial = initial_fingerprint(&lab.source.text, &environment.settings, &environment.broken);
    let has_raised = |liveness: &Rule| explain.starts_with(&failed_rule_prefix(&liveness.name));
    let verdict = RecordedVerdict {
        rule: rule.name.into(),
        help: rule.says.into(),
        is_liveness: rule.sort == RuleKind::Liveness
            || lab.description.liveness.iter().any(has_raised),
        explain: explain.into(),
        events: events.into(),
        fingerprint: (0..record)
            .map(|id| trace.record(id))
            .fold(initial, extend_fingerprint),
        settles_despite_annotations: true,
    };
    // A JSON string is also a Python string.
    Some(format!(
        "{source}RECORDED_VERDICT = {}\n",
        quote(&serde_json::to_string(&verdict).ok()?)
    ))
}
