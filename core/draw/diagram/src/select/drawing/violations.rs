//! The violations of rules in a drawing, and the events that they cite.

use super::Drawing;
use lightcone_trace::RecordId;

pub(crate) struct Violation {
    pub(crate) id: RecordId,
    /// The event that completes it.
    pub(crate) culprit: Option<RecordId>,
    /// The rule's name for readers.
    pub(crate) rule: String,
}

impl Drawing<'_> {
    pub(crate) fn violations(&self) -> Vec<Violation> {
        let spec = self.run.scenario().lab.spec();
        let reports = self.run.violations().into_iter();
        Vec::from_iter(reports.map(|report| Violation {
            id: report.id,
            culprit: report.events.last().copied(),
            rule: spec.plain_name(report.rule),
        }))
    }

    /// The records of all violations, also of those after the cursor.
    pub(crate) fn violation_records(&self) -> &[RecordId] {
        self.index.violations()
    }

    pub(crate) fn is_violation(&self, id: RecordId) -> bool {
        self.violation_records().binary_search(&id).is_ok()
    }

    /// The name of the rule that the run violates if it continues.
    pub(crate) fn eventual_violation(&self) -> Option<String> {
        let rule = self.selection.excerpt.eventual_violation?;
        Some(self.run.scenario().lab.spec().plain_name(rule))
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
