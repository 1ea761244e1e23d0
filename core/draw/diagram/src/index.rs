//! Fast lookups for the diagram: arrows and holds by time, logical steps, status changes.

pub(crate) mod axis;
pub(crate) mod bands;
pub(crate) mod causes;
mod compressed_axis;
mod delays;
pub(crate) mod filter;
pub(crate) mod folding;
mod foreground;
pub(crate) mod groups;
mod hints;
pub(crate) mod message_kinds;
pub(crate) mod names;
mod phases;
mod plumbing;
mod retransmissions;
mod retries;
mod routine;
pub mod search;
pub(crate) mod time_range;
pub mod tooltips;
mod tracks;

use crate::index::filter::RecordFilter;
use crate::index::message_kinds::LINK_LAYER;
use compressed_axis::CompressedAxis;
pub use compressed_axis::IdleGap;
pub(crate) use hints::{BandStart, HintTable, RecordHints};
use lightcone_engine::Run;
use lightcone_trace::frame::Band;
use lightcone_trace::hints::{BandHint, Hue};
use lightcone_trace::{Action, MessageId, NodeId, Record, RecordId, RecordKind, Trace};
pub use phases::{Phase, PhaseTracker};
use std::collections::BTreeSet;
use std::rc::Rc;
pub(crate) use tracks::{SubjectId, TrackRow};

/// Intervals per block of `IntervalIndex`.
const BLOCK_LEN: usize = 256;

/// A message, a copy of one, or a frame of the link layer that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// [`NONE`] for a link-layer acknowledgement.
    pub message: MessageId,
    pub copy: u16,
    /// The record that sent it.
    pub origin: RecordId,
    /// The record that received or dropped it.
    pub end: RecordId,
    /// Whether it is a frame that the link layer added.
    pub link: bool,
}

#[derive(Clone, Debug)]
struct Interval<T> {
    from_us: u64,
    to_us: u64,
    item: T,
}

/// Time intervals sorted by their ends, for overlap queries.
#[derive(Clone, Debug)]
struct IntervalIndex<T> {
    intervals: Vec<Interval<T>>,
    /// The earliest start in each block of `BLOCK_LEN` intervals. A query skips the blocks that
    /// start after its range.
    block_starts_us: Vec<u64>,
}

impl<T> Default for IntervalIndex<T> {
    fn default() -> Self {
        IntervalIndex {
            intervals: Vec::new(),
            block_starts_us: Vec::new(),
        }
    }
}

impl<T> IntervalIndex<T> {
    /// `to_us` must not be earlier than the end of any previous interval.
    fn push(&mut self, from_us: u64, to_us: u64, item: T) {
        if self.intervals.len().is_multiple_of(BLOCK_LEN) {
            self.block_starts_us.push(u64::MAX);
        }
        let earliest = self
            .block_starts_us
            .last_mut()
            .expect("every interval belongs to a block");
        *earliest = (*earliest).min(from_us);
        self.intervals.push(Interval {
            from_us,
            to_us,
            item,
        });
    }

    fn overlapping(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &T> {
        let first = self
            .intervals
            .partition_point(|interval| interval.to_us < from_us);
        let blocks = first / BLOCK_LEN..self.block_starts_us.len();
        blocks
            .filter(move |&b| self.block_starts_us[b] <= to_us)
            .flat_map(move |b| {
                let end = ((b + 1) * BLOCK_LEN).min(self.intervals.len());
                self.intervals[(b * BLOCK_LEN).max(first).min(end)..end].iter()
            })
            .filter(move |interval| interval.from_us <= to_us)
            .map(|interval| &interval.item)
    }
}

/// Lookup tables that grow with a run and are rebuilt when it loses records that they cover.
#[derive(Clone, Debug, Default)]
pub struct DiagramIndex {
    /// The trace's revision at the last update.
    revision: u32,
    /// The number of records that the tables cover.
    indexed_records: u32,
    arrows: IntervalIndex<Arrow>,
    pub(crate) retransmissions: retransmissions::Retransmissions,
    delays: delays::Delays,
    /// The logical step of each record.
    steps: Vec<u32>,
    /// Records that change a status: crash, restart, pause, resume, partition, heal.
    status_changes: Vec<RecordId>,
    /// The records that change the network's delay, each with the new mean in µs.
    pub(crate) delay_changes: Vec<(RecordId, u64)>,
    violations: Vec<RecordId>,
    /// Actions, requests, faults, recoveries and violations.
    landmarks: Vec<RecordId>,
    /// Band changes per process.
    bands: Vec<Vec<(RecordId, Option<Band>)>>,
    /// The number of the trace's band changes that `bands` and `phases` cover.
    indexed_band_changes: usize,
    phases: PhaseTracker,
    /// Message kinds in order of first appearance.
    message_kinds: Vec<&'static str>,
    filter: Option<Rc<RecordFilter>>,
    pub(super) compressed_axis: CompressedAxis,
    pub(crate) hints: HintTable,
    /// The records that are more than background traffic, in order.
    pub(crate) foreground: Vec<RecordId>,
    /// The records at which a band visibly changes.
    pub(crate) band_effects: Vec<RecordId>,
    /// The messages that a summary draws only because they cause something that it draws.
    pub(crate) hidden_causes: BTreeSet<MessageId>,
}

/// Whether a record is drawn as a mark on a lane, unless it is hidden.
pub fn has_mark(kind: RecordKind) -> bool {
    !matches!(
        kind,
        RecordKind::Drop
            | RecordKind::Partition
            | RecordKind::Heal
            | RecordKind::Network
            | RecordKind::Act
            | RecordKind::Refused
            | RecordKind::Violation
    )
}

/// Whether a record stops a process or starts it again.
pub fn changes_status(kind: RecordKind) -> bool {
    use RecordKind::{Crash, Pause, Restart, Resume};
    matches!(kind, Crash | Restart | Pause | Resume)
}

/// Whether a record takes a step of its own on the logical axis.
pub(super) fn takes_step(kind: RecordKind) -> bool {
    !matches!(
        kind,
        RecordKind::Boot
            | RecordKind::Request
            | RecordKind::Violation
            | RecordKind::Act
            | RecordKind::Network
            | RecordKind::Link
            | RecordKind::Refused
    )
}

/// The arrow that ends at a record, with its start time in µs.
pub(crate) fn arrow_ending_at(
    trace: &Trace,
    id: RecordId,
    record: &Record,
) -> Option<(u64, Arrow)> {
    if record.cause_id().is_none()
        || !matches!(
            record.kind,
            RecordKind::Receive | RecordKind::Drop | RecordKind::Link
        )
    {
        return None;
    }
    let cause = trace.record(record.cause);
    // A retransmission is caused by a `send` on the same process, which needs no arrow.
    let has_arrow = record.kind != RecordKind::Link || cause.node != record.node;
    let link = record.kind == RecordKind::Link || cause.kind == RecordKind::Link;
    let copy = if record.kind == RecordKind::Link {
        1
    } else {
        record.count
    };
    let arrow = Arrow {
        message: record.message,
        copy,
        origin: record.cause,
        end: id,
        link,
    };
    has_arrow.then_some((cause.at_us, arrow))
}

impl DiagramIndex {
    /// Indexes all known records of a run.
    pub fn of(run: &Run) -> DiagramIndex {
        DiagramIndex::default().updated(run)
    }

    /// Indexes a filtered run.
    pub fn filtered(run: &Run, filter: RecordFilter) -> DiagramIndex {
        DiagramIndex {
            filter: Some(Rc::new(filter)),
            ..DiagramIndex::default()
        }
        .updated(run)
    }

    fn updated(mut self, run: &Run) -> DiagramIndex {
        self.update(run);
        self
    }

    /// The filter, if any.
    pub fn filter(&self) -> Option<&RecordFilter> {
        self.filter.as_deref()
    }

    /// Whether the filter leaves a record out.
    pub fn excludes(&self, id: RecordId) -> bool {
        self.filter
            .as_ref()
            .is_some_and(|filter| filter.excludes(id))
    }

    /// Indexes the records added since the last call.
    pub fn update(&mut self, run: &Run) {
        let trace = run.trace();
        // Start again if the trace no longer has the indexed records.
        if !trace.has_kept(self.indexed_records, self.revision) {
            let compressed_axis = self.compressed_axis.cleared();
            let filter = self.filter.take();
            *self = DiagramIndex {
                compressed_axis,
                filter,
                ..DiagramIndex::default()
            };
        }
        self.revision = trace.revision();

        let mut band_changes = trace.bands.iter_from(self.indexed_band_changes).peekable();
        for id in self.indexed_records..trace.len() {
            let record = trace.record(id);
            let step = self.steps.last().copied().unwrap_or(0);
            self.steps.push(step + u32::from(takes_step(record.kind)));
            self.add_to_compressed_axis(run, id);
            let band_change = band_changes
                .next_if(|change| change.record == id)
                .map(|change| &change.band);
            self.hints.add_record(run, id, band_change, &|message| {
                self.compressed_axis.routine.is_routine_message(message)
            });
            self.retransmissions.add_record(run, id);
            self.delays.add_record(run, id);
            if let Some((from_us, arrow)) = arrow_ending_at(trace, id, record) {
                self.arrows.push(from_us, record.at_us, arrow);
            }
            self.update_foreground(trace, id, band_change.is_some());
            self.list_by_kind(run, id, record);
        }
        self.indexed_records = trace.len();

        self.add_band_changes(run);
    }

    /// Adds a record to the lists that its kind belongs in.
    fn list_by_kind(&mut self, run: &Run, id: RecordId, record: &Record) {
        match record.kind {
            kind if changes_status(kind)
                || matches!(kind, RecordKind::Partition | RecordKind::Heal) =>
            {
                self.status_changes.push(id);
                self.landmarks.push(id);
            }
            RecordKind::Request | RecordKind::Act => self.landmarks.push(id),
            RecordKind::Network => {
                self.landmarks.push(id);
                if let Some(Action::Network(change)) = run.action_of(id)
                    && let Some(delay) = change.delay
                {
                    self.delay_changes.push((id, delay.mean_us()));
                }
            }
            RecordKind::Send => self.register_message_kind(run.message_kind(record.message)),
            RecordKind::Link => self.register_message_kind(LINK_LAYER),
            RecordKind::Violation => {
                self.violations.push(id);
                self.landmarks.push(id);
            }
            _ => {}
        }
    }

    fn add_band_changes(&mut self, run: &Run) {
        let trace = run.trace();
        self.bands.resize(trace.width(), Vec::new());
        for change in trace.bands.iter_from(self.indexed_band_changes) {
            self.bands[usize::from(change.node)].push((change.record, change.band));
            if let Some(phases) = &run.scenario().lab.spec().phases {
                self.phases.add_band_change(
                    phases,
                    trace.width(),
                    change,
                    trace.record(change.record).at_us,
                );
            }
        }
        self.indexed_band_changes = trace.bands.len();
    }

    /// The number of records that the index covers.
    pub const fn indexed_records(&self) -> u32 {
        self.indexed_records
    }

    /// All known phases, including those after the cursor.
    pub fn phases(&self) -> &[Phase] {
        &self.phases.phases
    }

    /// Expands or collapses the gap that starts at `from_us`.
    pub fn toggle_gap(&mut self, run: &Run, from_us: u64) {
        self.compressed_axis = self.compressed_axis.cleared();
        let expanded = &mut self.compressed_axis.expanded_gaps;
        if !expanded.remove(&from_us) {
            expanded.insert(from_us);
        }
        for id in 0..self.indexed_records {
            self.add_to_compressed_axis(run, id);
        }
    }

    /// The start times of the gaps that are expanded.
    pub fn expanded_gaps(&self) -> impl Iterator<Item = u64> {
        self.compressed_axis.expanded_gaps.iter().copied()
    }

    fn add_to_compressed_axis(&mut self, run: &Run, id: RecordId) {
        let record = run.trace().record(id);
        let is_kept = !self.excludes(id);
        self.compressed_axis.add_record(run, id, record, is_kept);
    }

    /// A process's band changes in `first..end`, preceded by the last one before `first`.
    pub fn bands(
        &self,
        node: NodeId,
        first: RecordId,
        end: RecordId,
    ) -> &[(RecordId, Option<Band>)] {
        let Some(all) = self.bands.get(usize::from(node)) else {
            return &[];
        };
        let from = all.partition_point(|(id, _)| *id < first).saturating_sub(1);
        let to = all.partition_point(|(id, _)| *id < end);
        &all[from..to.max(from)]
    }

    /// A process's band just after a record.
    pub fn band(&self, node: NodeId, id: RecordId) -> Option<Band> {
        self.bands(node, id, id.saturating_add(1))
            .last()
            .filter(|(at, _)| *at <= id)
            .and_then(|(_, band)| *band)
    }

    fn register_message_kind(&mut self, kind: &'static str) {
        if !self.message_kinds.contains(&kind) {
            self.message_kinds.push(kind);
        }
    }

    /// The receives and the losses of a message.
    pub(crate) fn ends_of(&self, trace: &Trace, id: MessageId) -> impl Iterator<Item = RecordId> {
        let sent_us = trace.message(id).sent_us;
        let arrows = self.arrows_between(sent_us, sent_us);
        arrows
            .filter(move |arrow| arrow.message == id)
            .map(|arrow| arrow.end)
    }

    /// The arrows that overlap a time range.
    pub fn arrows_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &Arrow> {
        self.arrows.overlapping(from_us, to_us)
    }

    /// Message kinds in order of first appearance.
    pub fn kinds(&self) -> &[&'static str] {
        &self.message_kinds
    }

    /// Crashes, pauses, partitions and their ends, in order.
    pub fn changes(&self) -> &[RecordId] {
        &self.status_changes
    }

    /// Actions, requests, faults, recoveries and violations, in order.
    pub fn landmarks(&self) -> &[RecordId] {
        &self.landmarks
    }

    pub fn violations(&self) -> &[RecordId] {
        &self.violations
    }

    /// Whether a record is routine, such as a heartbeat, its reply or its timer.
    pub fn is_routine(&self, id: RecordId) -> bool {
        self.compressed_axis.routine.is_routine(id)
    }

    /// Whether a summary hides a record that is a message, a delivery, a local event or a timeout.
    pub fn is_bookkeeping(&self, trace: &Trace, id: RecordId) -> bool {
        let record = trace.record(id);
        match self.hints.message(record.message) {
            Some(message) => message.bookkeeping.is_some(),
            None => {
                let is_routine_timeout = record.kind == RecordKind::Timeout && self.is_routine(id);
                self.hints.bookkeeping(id).is_some() || is_routine_timeout
            }
        }
    }

    /// The longest wording and the colour of a process's band, just before the record at
    /// `position`.
    pub fn drawn_band(&self, node: NodeId, position: RecordId) -> Option<(&str, Hue)> {
        let band = self.band_hint(node, position)?;
        Some((band.wordings.first()?, band.hue))
    }

    /// Like [`DiagramIndex::drawn_band`], with all wordings.
    pub fn band_hint(&self, node: NodeId, position: RecordId) -> Option<&BandHint> {
        let starts = self.hints.bands(node.into(), &(position..position));
        starts
            .last()
            .filter(|start| start.record < position)?
            .band
            .as_deref()
    }

    /// The name that is written beside an event, such as `a3`.
    pub fn drawn_name(&self, id: RecordId) -> Option<&str> {
        self.hints.record(id)?.name.as_deref()
    }

    /// The colour of a message's arrow.
    pub fn message_hue(&self, message: MessageId) -> Hue {
        self.hints
            .message(message)
            .map(|hint| hint.hue)
            .unwrap_or_default()
    }

    /// Whether a record is worth room in a figure: visible, not routine and not a process's start.
    pub fn is_notable(&self, trace: &Trace, id: RecordId) -> bool {
        let is_silent = matches!(
            trace.record(id).kind,
            RecordKind::Boot | RecordKind::Act | RecordKind::Network | RecordKind::Refused
        );
        !is_silent && !self.is_routine(id) && !self.excludes(id)
    }

    /// The lanes without a notable event among `records`. Empty if that applies to all.
    pub fn idle_lanes(
        &self,
        trace: &Trace,
        records: impl Iterator<Item = RecordId>,
    ) -> Vec<NodeId> {
        let mut active = vec![false; trace.width()];
        for id in
            records.filter(|&id| has_mark(trace.record(id).kind) && self.is_notable(trace, id))
        {
            active[usize::from(trace.record(id).node)] = true;
        }
        let has_activity = active.contains(&true);
        (0..active.len())
            .filter(|&i| has_activity && !active[i])
            .map(|i| i as NodeId)
            .collect()
    }

    pub fn is_routine_message(&self, message: MessageId) -> bool {
        self.compressed_axis.routine.is_routine_message(message)
    }

    /// Whether the loss of a routine message caused a timeout.
    pub fn was_missed(&self, message: MessageId) -> bool {
        self.compressed_axis.routine.missed.contains(&message)
    }

    /// The unit of the compressed axis: the mean message delay in µs.
    pub fn story_unit(&self) -> f64 {
        self.compressed_axis.unit()
    }

    /// The gaps in the compressed axis between two positions.
    pub fn folds(&self, from: f64, to: f64) -> &[IdleGap] {
        self.compressed_axis.gaps(from, to)
    }

    /// Like [`Self::folds`], plus the gap that is still growing at the end of a run known up to
    /// `known_us`.
    pub fn gaps(&self, from: f64, to: f64, known_us: u64) -> Vec<IdleGap> {
        let last = self
            .compressed_axis
            .trailing_gap(known_us, self.compressed_axis.position_at(known_us as f64));
        self.folds(from, to)
            .iter()
            .copied()
            .chain(last.filter(|gap| gap.from <= to && from <= gap.to))
            .collect()
    }

    /// Step of a record on the logical axis, counted from 1.
    pub fn step(&self, id: RecordId) -> u32 {
        self.steps
            .get(id as usize)
            .copied()
            .unwrap_or_else(|| self.step_count())
    }

    /// Number of steps of the whole run.
    pub fn step_count(&self) -> u32 {
        self.steps.last().copied().unwrap_or(0)
    }

    /// First record that has at least this step.
    pub fn first_at_step(&self, step: u32) -> RecordId {
        self.steps.partition_point(|&s| s < step) as RecordId
    }
}
