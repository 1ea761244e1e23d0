//! The compressed axis (`Axis::Story`), which spreads out events and
//! compresses idle time.
//!
//! Its unit is the mean message delay, so a run looks the same on every screen. An idle period
//! keeps its length up to two units; the rest shrinks to at most one more. Marks of one process are
//! a minimum distance apart, even at the same instant. Routine events are placed by their time and
//! do not stretch the axis.
//!
//! An *anchor* is a non-routine event. Every time is placed relative to the anchor before it.
//! Positions are scaled so that 1 µs of uncompressed time has length 1.
//!
//! A position never depends on later events, so the picture stays still while a run grows.

use crate::index::routine::RoutineClassifier;
use lightcone_engine::Run;
use lightcone_trace::{Record, RecordId, RecordKind};
use std::collections::BTreeSet;

/// Units of idle time that are drawn to scale.
const TO_SCALE_UNITS: f64 = 2.0;
/// The rest of an idle period shrinks to at most this many units.
const COMPRESSED_UNITS_MAX: f64 = 1.0;
/// Units of idle time beyond `TO_SCALE_UNITS` that fill half of `COMPRESSED_UNITS_MAX`.
const HALF_SATURATION_UNITS: f64 = 4.0;
/// Minimum idle time for a labelled gap, in units.
const GAP_MIN_UNITS: f64 = 5.0;
/// Minimum distance between two marks of a process, in units.
const MARK_SPACING_UNITS: f64 = 0.4;
/// Units of the gap after the last anchor that map back to a time.
const FINAL_GAP_UNITS: f64 = 0.99;
/// Bounds of the unit, so that even a network without delay has one.
const UNIT_BOUNDS_US: (u64, u64) = (1_000, 1_000_000);

/// A non-routine event, with its position.
#[derive(Clone, Copy, Debug)]
struct AxisAnchor {
    id: RecordId,
    at_us: u64,
    position: f64,
    /// Whether the idle time after it is drawn to scale.
    expanded: bool,
}

/// A gap: an idle period that the axis compresses.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct IdleGap {
    pub from_us: u64,
    pub to_us: u64,
    /// Start, in axis units.
    pub from: f64,
    /// End, in axis units.
    pub to: f64,
    /// Whether the user has expanded the gap to its true length.
    pub open: bool,
}

/// Positions on the compressed axis, extended record by record.
#[derive(Clone, Debug, Default)]
pub(crate) struct CompressedAxis {
    /// The mean message delay in µs. 0 until the first record is added.
    unit: f64,
    /// Each record's position, by record id. Positions never decrease.
    positions: Vec<f64>,
    anchors: Vec<AxisAnchor>,
    gaps: Vec<IdleGap>,
    /// Position of each process's last mark.
    last_mark_positions: Vec<f64>,
    pub(super) routine: RoutineClassifier,
    /// Start times of the gaps that the user has expanded, in µs.
    pub(super) expanded_gaps: BTreeSet<u64>,
}

impl CompressedAxis {
    /// An empty axis that remembers the expanded gaps.
    pub(crate) fn cleared(&self) -> CompressedAxis {
        CompressedAxis {
            expanded_gaps: self.expanded_gaps.clone(),
            ..CompressedAxis::default()
        }
    }

    /// Places the next record. It takes up no space unless `is_kept`.
    pub(crate) fn add_record(&mut self, run: &Run, id: RecordId, record: &Record, is_kept: bool) {
        if self.positions.is_empty() {
            let unit_us = run
                .scenario()
                .network
                .delay
                .mean_us()
                .clamp(UNIT_BOUNDS_US.0, UNIT_BOUNDS_US.1);
            self.unit = unit_us as f64;
            self.last_mark_positions = vec![f64::MIN; run.names().len()];
        }
        let previous = self.positions.last().copied().unwrap_or(0.0);
        let by_time = self.anchors.last().map_or(record.at_us as f64, |anchor| {
            self.position_after_anchor(anchor, record.at_us as f64)
        });
        let mut position = by_time.max(previous);
        let is_routine = self.routine.add_record(run, record);
        if !is_routine && is_kept {
            // Keep the marks of a process apart. A reply needs no room, since it is drawn above the
            // event that produced it.
            if super::takes_step(record.kind)
                && record.kind != RecordKind::Reply
                && let Some(node) = record.node_id()
            {
                let last = &mut self.last_mark_positions[usize::from(node)];
                position = position.max(*last + self.unit * MARK_SPACING_UNITS);
                *last = position;
            }
            self.gaps.extend(self.trailing_gap(record.at_us, position));
            let expanded = self.expanded_gaps.contains(&record.at_us);
            self.anchors.push(AxisAnchor {
                id,
                at_us: record.at_us,
                position,
                expanded,
            });
        }
        self.positions.push(position);
    }

    /// The gap from the last anchor to time `to_us` at position `to`, if it is long enough for a
    /// label.
    pub(super) fn trailing_gap(&self, to_us: u64, to: f64) -> Option<IdleGap> {
        let anchor = self.anchors.last().filter(|anchor| {
            to_us.saturating_sub(anchor.at_us) as f64 >= GAP_MIN_UNITS * self.unit
        })?;
        Some(IdleGap {
            from_us: anchor.at_us,
            to_us,
            from: anchor.position + TO_SCALE_UNITS * self.unit,
            to,
            open: anchor.expanded,
        })
    }

    /// Position of a time, assuming that nothing has happened since `anchor`.
    fn position_after_anchor(&self, anchor: &AxisAnchor, us: f64) -> f64 {
        let units = (us - anchor.at_us as f64).max(0.0) / self.unit.max(1.0);
        if anchor.expanded {
            return anchor.position + self.unit * units;
        }
        let excess = (units - TO_SCALE_UNITS).max(0.0);
        let compressed = COMPRESSED_UNITS_MAX * excess / (excess + HALF_SATURATION_UNITS);
        anchor.position + self.unit * (units.min(TO_SCALE_UNITS) + compressed)
    }

    /// The mean message delay in µs.
    pub(crate) fn unit(&self) -> f64 {
        self.unit.max(UNIT_BOUNDS_US.0 as f64)
    }

    pub(crate) fn position(&self, id: RecordId) -> f64 {
        self.positions
            .get(id as usize)
            .or(self.positions.last())
            .copied()
            .unwrap_or(0.0)
    }

    /// Position of a time. If events occur at that time, the position of the first.
    pub(crate) fn position_at(&self, us: f64) -> f64 {
        let next = self
            .anchors
            .partition_point(|anchor| (anchor.at_us as f64) < us);
        match self.anchors.get(next) {
            Some(anchor) if anchor.at_us as f64 == us => anchor.position,
            _ => self.position_before_anchor(next, us).unwrap_or(us.max(0.0)),
        }
    }

    /// Position of a time between record `id` and the next anchor.
    pub(crate) fn position_after_record(&self, id: RecordId, us: f64) -> f64 {
        let next = self.anchors.partition_point(|anchor| anchor.id <= id);
        self.position_before_anchor(next, us).unwrap_or(us)
    }

    /// Position of a time just before the anchor at index `next`. `None` if no anchor precedes it.
    fn position_before_anchor(&self, next: usize, us: f64) -> Option<f64> {
        let last = self.anchors[..next].last()?;
        let limit = self
            .anchors
            .get(next)
            .map_or(f64::MAX, |next| next.position);
        Some(self.position_after_anchor(last, us).min(limit))
    }

    /// The time at a position, in µs.
    pub(crate) fn time_at(&self, position: f64) -> f64 {
        let next = self
            .anchors
            .partition_point(|anchor| anchor.position <= position);
        let Some(last) = self.anchors[..next].last() else {
            return position;
        };
        let until = self
            .anchors
            .get(next)
            .map_or(f64::MAX, |next| next.at_us as f64);
        let units = (position - last.position) / self.unit.max(1.0);
        if last.expanded {
            return (last.at_us as f64 + units * self.unit).min(until);
        }
        let rest = (units - TO_SCALE_UNITS).max(0.0);
        // The inverse of `position_after_anchor`. It diverges at the end of a gap, so clamp the
        // input.
        let rest = rest.min(if until < f64::MAX {
            COMPRESSED_UNITS_MAX - 1e-9
        } else {
            FINAL_GAP_UNITS
        });
        let excess = HALF_SATURATION_UNITS * rest / (COMPRESSED_UNITS_MAX - rest);
        (last.at_us as f64 + (units.min(TO_SCALE_UNITS) + excess) * self.unit).min(until)
    }

    pub(crate) fn first_record_after(&self, position: f64) -> RecordId {
        self.positions.partition_point(|other| *other <= position) as RecordId
    }

    /// Position of the end of a run that is known up to `end_us`.
    pub(crate) fn end(&self, end_us: f64) -> f64 {
        self.position_at(end_us)
            .max(self.positions.last().copied().unwrap_or(0.0))
            + self.unit * MARK_SPACING_UNITS
    }

    /// The gaps between two positions.
    pub(crate) fn gaps(&self, from: f64, to: f64) -> &[IdleGap] {
        let first = self.gaps.partition_point(|gap| gap.to < from);
        &self.gaps[first..self.gaps.partition_point(|gap| gap.from <= to).max(first)]
    }
}
