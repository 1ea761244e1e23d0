//! All checks of a run.

use crate::erased::DetectedViolation;
use crate::{
    Check, CheckContext, Context, Presentation, ProcessView, RuleCheck, RuleViolation, StateCheck,
};
use lightcone_trace::{NONE, RecordId};
use std::any::Any;

#[derive(Clone)]
pub(super) struct Checks<P: Presentation> {
    pub(super) rules: Vec<RuleCheck<P>>,
    pub(super) state: Option<Box<dyn StateCheck<P>>>,
}

impl<P: Presentation> Checks<P> {
    pub(super) fn new(ctx: &Context<P>) -> Checks<P> {
        Checks {
            rules: P::checks(ctx),
            state: P::EXTENSIONS.program.map(|program| (program.state_check)()),
        }
    }

    #[inline]
    pub(super) fn observe(
        &mut self,
        cx: &CheckContext<'_, P>,
        processes: &[super::ProcessSlot<P>],
        id: RecordId,
        violations: &mut Vec<DetectedViolation>,
    ) {
        if let Some(check) = &mut self.state {
            let views: Vec<ProcessView<'_, P>> =
                processes.iter().map(super::ProcessSlot::view).collect();
            for (rule, violation) in check.observe(cx, &views, id) {
                violations.push((id, rule, violation));
            }
        }

        let record = cx.history.trace.record(id);
        self.check_rules(id, violations, |check, table| match table {
            Some(table) => check.observe_with_table(table, cx, id, record),
            None => check.observe(cx, id, record),
        });
    }

    /// Calls each rule's check. All but the first get the first one's table.
    #[inline]
    fn check_rules(
        &mut self,
        id: RecordId,
        violations: &mut Vec<DetectedViolation>,
        call: impl Fn(&mut dyn Check<P>, Option<&dyn Any>) -> Option<RuleViolation>,
    ) {
        let Some((first, others)) = self.rules.split_first_mut() else {
            return;
        };
        if let Some(violation) = call(&mut *first.check, None) {
            violations.push((id, first.rule, violation));
        }
        let table = first.check.shared_table();
        for RuleCheck { rule, check } in others {
            if let Some(violation) = call(&mut **check, table) {
                violations.push((id, rule, violation));
            }
        }
    }

    pub(super) fn settled(
        &mut self,
        cx: &CheckContext<'_, P>,
        views: &[ProcessView<'_, P>],
    ) -> Vec<DetectedViolation> {
        // These violations are found in the final state, so they belong to no record.
        let mut violations = Vec::new();
        self.check_rules(NONE, &mut violations, |check, table| match table {
            Some(table) => check.settled_with_table(table, cx, views),
            None => check.settled(cx, views),
        });
        if let Some(check) = &mut self.state {
            for (rule, violation) in check.settled(cx, views) {
                violations.push((NONE, rule, violation));
            }
        }
        violations
    }
}

/// A second set of checks, which explains violations with the user's names for the processes.
///
/// It is needed because a check writes its explanation when it finds the violation. Only the first
/// set decides whether a rule is violated.
#[derive(Clone)]
pub(super) struct DisplayChecks<P: Presentation> {
    pub(super) checks: Checks<P>,
    pub(super) sentences: Sentences,
}

/// For each violated rule, its first explanation with ids and with the user's names.
#[derive(Clone, Default)]
pub(super) struct Sentences {
    explanations: Vec<RuleExplanation>,
}

#[derive(Clone)]
struct RuleExplanation {
    rule: &'static str,
    with_ids: String,
    with_names: String,
}

impl Sentences {
    pub(super) fn add(
        &mut self,
        with_ids: &[DetectedViolation],
        with_names: Vec<DetectedViolation>,
    ) {
        for ((_, rule, plain), (_, named_rule, named)) in with_ids.iter().zip(with_names) {
            if *rule == named_rule && self.find(rule).is_none() {
                self.explanations.push(RuleExplanation {
                    rule,
                    with_ids: plain.explain.clone(),
                    with_names: named.explain,
                });
            }
        }
    }

    /// Rewrites an explanation with the user's names. Keeps any remark that the engine has put
    /// before the check's sentence.
    pub(super) fn with_names(&self, rule: &str, explanation: &str) -> Option<String> {
        let known = self.find(rule)?;
        let remark = explanation.strip_suffix(&known.with_ids)?;
        Some(format!("{remark}{}", known.with_names))
    }

    fn find(&self, rule: &str) -> Option<&RuleExplanation> {
        self.explanations.iter().find(|known| known.rule == rule)
    }
}
