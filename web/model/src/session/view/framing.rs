//! Fits the diagram to a short run before it plays, so that its lanes and its axis stay still.

use crate::session::{DetailSettings, LaneSettings, ScenarioCacheKey};
use lightcone_diagram::{Axis, DetailLevel, Framing};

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
    pub is_drawing: bool,
    pub shows_rows: bool,
    pub drawn_detail: DetailLevel,
    pub is_comparing: bool,
    pub detail: DetailSettings,
    pub lanes: LaneSettings,
    pub expanded_gaps: Vec<u64>,
}

/// A framing, and what it was made for.
#[derive(Default)]
pub(super) struct FramingState {
    key: Option<FramingKey>,
    /// `None` if the run is long, is shown as rows, or is being compared.
    framing: Option<Framing>,
}

impl FramingState {
    pub(super) fn new(key: FramingKey, framing: Option<Framing>) -> FramingState {
        FramingState {
            key: Some(key),
            framing,
        }
    }

    pub(super) fn was_for_rows(&self) -> bool {
        self.key.as_ref().is_some_and(|key| key.shows_rows)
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
}
