//! Implements [`DynMeasures`] for any lab.

use super::{ProcessSlot, ProtocolAdapter, TypedState};
use crate::ReplyStatus;
use crate::erased::DynMeasures;
use crate::erased::{DetectedViolation, DynState, RecordsView};
use crate::meter::MeterCursor;
use crate::{
    BrokenAssumption, CheckContext, Meter, Presentation, ProcessView, Reading, UncheckedRule,
};
use lightcone_spec::{ProgramError, Sample};
use lightcone_trace::{NoteId, RecordId, Violation};
use std::ops::Range;

impl<P: Presentation> DynMeasures for ProtocolAdapter<P> {
    fn observe(
        &self,
        protocol_state: &mut dyn DynState,
        records: RecordsView<'_>,
        ids: Range<RecordId>,
    ) -> Vec<DetectedViolation> {
        let mut violations = Vec::new();
        let mut named_violations = Vec::new();
        let typed_state = TypedState::<P>::downcast_mut(protocol_state);

        for id in ids {
            // Only the meter's totals are kept. `metered_samples` recomputes a record's samples.
            if let Some(meter) = &mut typed_state.meter {
                meter.observe(
                    &self.check_context(records),
                    id,
                    records.trace.record(id),
                    &mut Vec::new(),
                );
            }

            typed_state.checks.observe(
                &self.check_context(records),
                &typed_state.processes,
                id,
                &mut violations,
            );
            if let Some(display) = &mut typed_state.display_checks
                && self.repeats_checks()
            {
                display.checks.observe(
                    &self.display_check_context(records),
                    &typed_state.processes,
                    id,
                    &mut named_violations,
                );
            }
        }

        // The display checks only contribute their wording, for `display_violation`.
        if let Some(display) = &mut typed_state.display_checks {
            display.sentences.add(&violations, named_violations);
        }
        violations
    }

    fn settled(
        &self,
        protocol_state: &mut dyn DynState,
        records: RecordsView<'_>,
    ) -> Vec<DetectedViolation> {
        let TypedState {
            processes,
            checks,
            display_checks,
            ..
        } = TypedState::<P>::downcast_mut(protocol_state);
        let views: Vec<ProcessView<'_, P>> = processes.iter().map(ProcessSlot::view).collect();
        let violations = checks.settled(&self.check_context(records), &views);

        if let Some(display) = display_checks
            && self.repeats_checks()
        {
            let cx = self.display_check_context(records);
            let named_violations = display.checks.settled(&cx, &views);
            display.sentences.add(&violations, named_violations);
        }
        violations
    }

    fn display_violation(
        &self,
        protocol_state: &dyn DynState,
        violation: &Violation,
    ) -> Option<String> {
        self.display_checks(protocol_state)?
            .sentences
            .with_names(violation.rule, &violation.explain)
    }

    fn unchecked(&self, protocol_state: &dyn DynState) -> Vec<UncheckedRule> {
        let checks = self.shown_checks(protocol_state);
        if let Some(state_check) = &checks.state {
            return state_check.unchecked(self.display_ctx());
        }

        let without_check = self
            .spec
            .rules
            .iter()
            .filter(|rule| checks.rules.iter().all(|check| check.rule != rule.name));
        let reason = "it does not apply with these settings";
        without_check
            .map(|rule| UncheckedRule {
                rule: rule.name,
                reason: reason.into(),
            })
            .collect()
    }

    fn broken_assumptions<'a>(&self, protocol_state: &'a dyn DynState) -> &'a [BrokenAssumption] {
        self.shown_checks(protocol_state)
            .state
            .as_ref()
            .map_or(&[], |check| check.broken_assumptions())
    }

    fn raised_error<'a>(&self, protocol_state: &'a dyn DynState) -> Option<&'a ProgramError> {
        self.shown_checks(protocol_state)
            .state
            .as_ref()?
            .raised_error()
    }

    fn metrics(&self, protocol_state: &dyn DynState, now_us: u64) -> Vec<(&'static str, u64)> {
        self.metrics_after_idling(protocol_state, now_us, now_us)
    }

    fn metrics_after_idling(
        &self,
        protocol_state: &dyn DynState,
        now_us: u64,
        idle_until_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let typed_state = TypedState::<P>::downcast(protocol_state);
        let mut metrics = typed_state
            .meter
            .as_ref()
            .map_or_else(Vec::new, |meter| meter.metrics(idle_until_us));

        let views = Self::process_views(protocol_state);
        metrics.extend(P::metrics(&self.ctx, &views, now_us));

        for rule_check in &typed_state.checks.rules {
            metrics.extend(rule_check.check.counts());
        }
        metrics
    }

    fn readings(&self, protocol_state: &dyn DynState, now_us: u64) -> Vec<Reading> {
        let meter = TypedState::<P>::downcast(protocol_state).meter.as_ref();
        meter.map_or_else(Vec::new, |meter| meter.readings(now_us))
    }

    fn reply_status(&self, note: NoteId) -> ReplyStatus {
        P::reply_status(self.note(note))
    }

    fn replay_meter(
        &self,
        records: RecordsView<'_>,
        end: RecordId,
        now_us: u64,
    ) -> (Vec<(RecordId, Sample)>, Option<Sample>) {
        let Some(mut meter) = P::meter(&self.ctx) else {
            return (Vec::new(), None);
        };
        let cx = self.check_context(records);
        let mut all = Vec::new();
        let mut samples = Vec::new();
        for id in records.trace.first()..end {
            take_samples(&mut *meter, &cx, id, &mut samples);
            all.extend(samples.drain(..).map(|sample| (id, sample)));
        }
        (all, meter.open_interval(now_us))
    }

    fn metered_samples(&self, records: RecordsView<'_>, id: RecordId) -> Vec<Sample> {
        let first = records.trace.first();
        let trace_revision = records.trace.revision();

        // A meter only reads forward. Start a new one if the trace has changed or the previous
        // call has passed `id`.
        let is_usable = |cursor: &MeterCursor<P>| {
            cursor.trace_revision == trace_revision && (first..=id).contains(&cursor.next)
        };
        let restart = || {
            Some(MeterCursor {
                meter: P::meter(&self.ctx)?,
                next: first,
                trace_revision,
            })
        };
        let Some(mut cursor) = self.meter_cursor.take().filter(is_usable).or_else(restart) else {
            return Vec::new();
        };

        // The meter must see every record on the way, but only the last one's samples are wanted.
        let cx = self.check_context(records);
        let mut samples = Vec::new();
        for next in cursor.next..=id {
            samples.clear();
            take_samples(&mut *cursor.meter, &cx, next, &mut samples);
        }

        self.meter_cursor.replace(Some(MeterCursor {
            next: id + 1,
            ..cursor
        }));
        samples
    }
}

/// Lets a meter observe a record, and adds the samples of its note.
fn take_samples<P: Presentation>(
    meter: &mut dyn Meter<P>,
    cx: &CheckContext<'_, P>,
    id: RecordId,
    samples: &mut Vec<Sample>,
) {
    let record = cx.history.trace.record(id);
    meter.observe(cx, id, record, samples);
    if let Some(note) = cx.history.note(record) {
        samples.extend(meter.samples(note));
    }
}
