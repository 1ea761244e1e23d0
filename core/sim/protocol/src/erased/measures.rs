//! The verdicts of a lab's checks, and its metrics and samples.

use super::{DetectedViolation, DynState, RecordsView};
use crate::ReplyStatus;
use crate::{BrokenAssumption, Reading, UncheckedRule};
use lightcone_spec::{ProgramError, Sample};
use lightcone_trace::{NoteId, RecordId, Violation};
use std::ops::Range;

/// A part of [`DynProtocol`](super::DynProtocol).
pub trait DynMeasures {
    /// Runs the checks on newly written records.
    fn observe(
        &self,
        protocol_state: &mut dyn DynState,
        records: RecordsView<'_>,
        ids: Range<RecordId>,
    ) -> Vec<DetectedViolation>;
    /// Runs the liveness checks after settling.
    fn settled(
        &self,
        protocol_state: &mut dyn DynState,
        records: RecordsView<'_>,
    ) -> Vec<DetectedViolation>;
    /// The explanation of an earlier violation with the user's names, if there are any.
    fn display_violation(
        &self,
        protocol_state: &dyn DynState,
        violation: &Violation,
    ) -> Option<String>;
    /// The rules that have no check under these settings, or whose check could not be applied.
    fn unchecked(&self, protocol_state: &dyn DynState) -> Vec<UncheckedRule>;
    /// In the order in which they were broken.
    fn broken_assumptions<'a>(&self, protocol_state: &'a dyn DynState) -> &'a [BrokenAssumption];
    /// See [`StateCheck::raised_error`](crate::StateCheck::raised_error).
    fn raised_error<'a>(&self, protocol_state: &'a dyn DynState) -> Option<&'a ProgramError>;
    /// The metrics of the lab and its checks.
    fn metrics(&self, protocol_state: &dyn DynState, now_us: u64) -> Vec<(&'static str, u64)>;
    /// Like [`DynMeasures::metrics`], with the lab's meter read at `idle_until_us`, after a time
    /// without events.
    fn metrics_after_idling(
        &self,
        protocol_state: &dyn DynState,
        now_us: u64,
        idle_until_us: u64,
    ) -> Vec<(&'static str, u64)>;
    /// See [`Meter::readings`](crate::Meter::readings).
    fn readings(&self, protocol_state: &dyn DynState, now_us: u64) -> Vec<Reading>;
    /// See [`Presentation::reply_status`](crate::Presentation::reply_status).
    fn reply_status(&self, note: NoteId) -> ReplyStatus;
    /// The samples that the lab's [`Meter`](crate::Meter) takes of the records before `end`, each
    /// with its record, and its open interval at `now_us`.
    fn replay_meter(
        &self,
        records: RecordsView<'_>,
        end: RecordId,
        now_us: u64,
    ) -> (Vec<(RecordId, Sample)>, Option<Sample>);
    /// The samples that the lab's meter takes of one record.
    fn metered_samples(&self, records: RecordsView<'_>, id: RecordId) -> Vec<Sample>;
}
