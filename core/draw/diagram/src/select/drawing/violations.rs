//! The violations of rules in a drawing, and the events that they cite.

use super::Drawing;
use crate::select::selection::Selection;
use crate::select::source::Source;
use crate::select::steps::KeyEvent;
use lightcone_trace::RecordId;

/// Later ones mostly follow from these, and each takes a row from the lanes.
const STATED_MAX: usize = 3;

#[derive(Clone, Debug)]
pub(crate) struct Violation {
    /// `None` if the run violates the rule only by going on for ever.
    pub(crate) id: Option<RecordId>,
    /// The event that completes it.
    pub(crate) culprit: Option<RecordId>,
    /// The rule's name for readers.
    pub(crate) rule: String,
    /// What has gone wrong. Empty if only the rule can say that.
    pub(crate) explanation: String,
}

impl Violation {
    pub(crate) fn verdict(&self) -> String {
        verdict_on(&self.rule)
    }
}

pub(crate) fn verdict_on(rule: &str) -> String {
    format!("The rule “{rule}” is violated.")
}

impl Source<'_> {
    fn violations(self, selection: &Selection) -> Vec<Violation> {
        let spec = self.run.scenario().lab.spec();
        let story = selection.story();
        let reports = self.run.violations().into_iter();
        let happened = reports.map(|report| Violation {
            id: Some(report.id),
            culprit: report.events.last().copied(),
            rule: spec.plain_name(report.rule),
            // The story of a run that is still growing has no hindsight.
            explanation: story
                .explanations
                .get(&report.id)
                .cloned()
                .unwrap_or_default(),
        });
        let eventual = selection.excerpt.eventual_violation.map(|rule| Violation {
            id: None,
            culprit: None,
            rule: spec.plain_name(rule),
            explanation: "Waiting longer would not help.".into(),
        });
        happened.chain(eventual).collect()
    }

    /// The violations that the diagram states, also those after the cursor: the first, and those that are
    /// steps.
    pub(crate) fn stated_violations(self, selection: &Selection) -> Vec<Violation> {
        let Selection {
            hindsight,
            excerpt,
            records,
            ..
        } = selection;
        if let Some(known) = hindsight
            .as_ref()
            .and_then(|known| known.violations.clone())
        {
            return known;
        }
        let mut violations = self.violations(selection);
        violations.retain(|violation| violation.id.is_none_or(|id| records.contains(&id)));
        let first = violations.first().map(|violation| violation.id);
        violations.retain(|violation| {
            Some(violation.id) == first || violation.id.is_none_or(|id| excerpt.has(id))
        });
        violations.truncate(STATED_MAX);
        // Several explanations would outweigh the lanes. That of the first step is the lesson.
        let is_step = |violation: &Violation| violation.id.is_some_and(|id| excerpt.has(id));
        let explained = violations.iter().position(is_step).unwrap_or(0);
        for (position, violation) in violations.iter_mut().enumerate() {
            if position != explained {
                violation.explanation.clear();
            }
        }
        violations
    }
}

impl Drawing<'_> {
    /// The violations before the cursor, and the one in the end.
    pub(crate) fn violations(&self) -> Vec<Violation> {
        Source::new(self.run, self.index).violations(self.selection)
    }

    /// Names the rule that is violated at an author's step, whose sentences say only what has gone wrong.
    pub(crate) fn verdict_at(&self, event: &KeyEvent) -> Option<String> {
        if event.is_automatic() || !self.is_violation(event.id) {
            return None;
        }
        let stated = Source::new(self.run, self.index).stated_violations(self.selection);
        let violation = stated.iter().find(|found| found.id == Some(event.id))?;
        Some(self.words.sentences(&violation.verdict()))
    }

    /// The records of all violations, also of those after the cursor.
    pub(crate) fn violation_records(&self) -> &[RecordId] {
        self.index.violations()
    }

    pub(crate) fn is_violation(&self, id: RecordId) -> bool {
        self.violation_records().binary_search(&id).is_ok()
    }

    /// The lit records, except those that only lead up to a violation. A violation cites the
    /// offending one last.
    pub(crate) fn offending_records(&self) -> Vec<RecordId> {
        let violations = self.run.violations();
        let mut offending = self.selection.lit.clone();
        offending.retain(|id| {
            let is_last = violations
                .iter()
                .any(|found| found.events.last() == Some(id));
            is_last || !violations.iter().any(|found| found.events.contains(id))
        });
        offending
    }
}
