//! All checks of a run.

use crate::erased::DetectedViolation;
use crate::{CheckContext, Context, Presentation, ProcessView, RuleCheck, StateCheck};
use lightcone_trace::{NONE, RecordId};

#[derive(Clone)]
pub(super) struct Checks<P: Presentation> {
    pub(super) rules: Vec<RuleCheck<P>>,
    pub(super) state: Option<Box<dyn StateCheck<P>>>,
}

impl<P: Presentation> Checks<P> {
    pub(super) fn new(ctx: &Context<P>) -> Checks<P> {
        Checks {
            rules: P::checks(ctx),
            state: P::EXTENSIONS.state_check.map(|new| new()),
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
            violations.extend(
                check
                    .observe(cx, &views, id)
                    .into_iter()
                    .map(|(rule, violation)| (id, rule, violation)),
            );
        }
        for RuleCheck { rule, check } in &mut self.rules {
            if let Some(violation) = check.observe(cx, id, cx.history.trace.record(id)) {
                violations.push((id, rule, violation));
            }
        }
    }

    pub(super) fn settled(
        &mut self,
        cx: &CheckContext<'_, P>,
        views: &[ProcessView<'_, P>],
    ) -> Vec<DetectedViolation> {
        let of_rules = self
            .rules
            .iter_mut()
            .filter_map(|RuleCheck { rule, check }| Some((*rule, check.settled(cx, views)?)));
        let of_state = self
            .state
            .iter_mut()
            .flat_map(|check| check.settled(cx, views));
        of_rules
            .chain(of_state)
            .map(|(rule, violation)| (NONE, rule, violation))
            .collect()
    }
}

/// A check words a violation when it finds it, so the user's names need a second set of checks.
/// These decide nothing.
#[derive(Clone)]
pub(super) struct DisplayChecks<P: Presentation> {
    pub(super) checks: Checks<P>,
    pub(super) sentences: Sentences,
}

/// For each violated rule, its first explanation with ids and with the user's names.
#[derive(Clone, Default)]
pub(super) struct Sentences(Vec<(&'static str, [String; 2])>);

impl Sentences {
    pub(super) fn add(
        &mut self,
        with_ids: &[DetectedViolation],
        with_names: Vec<DetectedViolation>,
    ) {
        for ((_, rule, plain), (_, named_rule, named)) in with_ids.iter().zip(with_names) {
            if *rule == named_rule && self.0.iter().all(|(known, _)| known != rule) {
                self.0.push((rule, [plain.explain.clone(), named.explain]));
            }
        }
    }

    /// Keeps any remark that the engine has put before the check's sentence.
    pub(super) fn with_names(&self, rule: &str, explanation: &str) -> Option<String> {
        let (_, [plain, named]) = self.0.iter().find(|(known, _)| *known == rule)?;
        Some(format!("{}{named}", explanation.strip_suffix(plain)?))
    }
}
