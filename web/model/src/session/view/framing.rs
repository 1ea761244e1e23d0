//! Fits the diagram to a short run before it plays, so that its lanes and its axis stay still.

use crate::session::{DetailSettings, LaneSettings, ScenarioCacheKey};
use lightcone_diagram::{Axis, DetailLevel, Framing};
use lightcone_trace::RecordId;

/// Everything that a framing depends on.
#[derive(PartialEq)]
pub(super) struct FramingKey {
    pub scenario: ScenarioCacheKey,
    pub until_us: u64,
    pub trace_revision: u32,
    /// The length of the trace, if the framing grows with it.
    pub record_count: Option<u32>,
    pub is_growing: bool,
    pub may_use_timeline: bool,
    pub length_px: f64,
    pub axis: Axis,
    /// The level that is drawn, which a tool may choose instead of the user.
    pub level: DetailLevel,
    pub is_comparing: bool,
    pub detail: DetailSettings,
    pub lanes: LaneSettings,
    pub expanded_gaps: Vec<u64>,
}

/// A framing, and what it was made for.
#[derive(Default)]
pub(super) struct FramingState {
    key: Option<FramingKey>,
    /// `None` if the run is long, or is being compared.
    framing: Option<Framing>,
    /// If it is an overview: the framing with all steps closed, and the steps that are open.
    overview: Option<(Framing, Vec<RecordId>)>,
}

impl FramingState {
    /// `frame` frames the run with the given steps open. `closed` is its result for none, if that
    /// is known.
    pub(in crate::session) fn new(
        key: FramingKey,
        closed: Option<Framing>,
        open_steps: Vec<RecordId>,
        frame: impl Fn(Vec<RecordId>) -> Option<Framing>,
    ) -> FramingState {
        let closed = closed.or_else(|| frame(Vec::new()));
        let overview = closed
            .clone()
            .filter(is_overview)
            .map(|closed| (closed, open_steps));
        let framing = match &overview {
            Some((_, open)) if !open.is_empty() => frame(open.clone()),
            _ => closed,
        };
        FramingState {
            key: Some(key),
            framing,
            overview,
        }
    }

    pub(super) fn without_overview(key: FramingKey, framing: Option<Framing>) -> FramingState {
        FramingState {
            key: Some(key),
            framing,
            overview: None,
        }
    }

    pub(super) fn is_for(&self, key: FramingKey) -> bool {
        self.key == Some(key)
    }

    pub(in crate::session) fn get(
        &self,
        scenario: ScenarioCacheKey,
        axis: Axis,
    ) -> Option<&Framing> {
        let key = self.key.as_ref()?;
        if key.scenario == scenario && key.axis == axis {
            self.framing.as_ref()
        } else {
            None
        }
    }

    pub(super) fn closed_overview(&self) -> Option<&Framing> {
        self.overview.as_ref().map(|(closed, _)| closed)
    }

    /// `None` unless it is an overview.
    pub(super) fn open_steps(&self) -> Option<&[RecordId]> {
        self.overview.as_ref().map(|(_, open)| &open[..])
    }
}

pub(super) fn is_overview(framing: &Framing) -> bool {
    framing.overview.is_some()
}
