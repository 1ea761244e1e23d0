//! What the user has marked: an event with its past and future, a pair of events, or a cut.

use super::Drawing;
use lightcone_trace::NONE;
use lightcone_trace::RecordId;
use lightcone_trace::causality::happened_before;
use lightcone_trace::hints::{BandHint, Hue};
use std::sync::Arc;

/// The past or the future of the event in focus, on one lane.
pub(crate) struct Cone {
    pub(crate) hint: Arc<BandHint>,
    /// The marks at its ends. `None` is the edge of the picture.
    pub(crate) span: [Option<RecordId>; 2],
}

impl Drawing<'_> {
    /// Whether the past and the future of the event in focus are bands. They are not if states need
    /// the lanes.
    fn shows_cones_as_bands(&self) -> bool {
        self.trace.bands.is_empty()
    }

    /// The event whose past and future are shown.
    pub(crate) fn focus(&self) -> Option<RecordId> {
        let has_clock =
            |&id: &RecordId| id < self.trace.len() && self.trace.record(id).stamp != NONE;
        self.pointer.focus.filter(has_clock)
    }

    /// Whether a record is faded, because it is concurrent with the one in focus.
    pub(crate) fn is_faded(&self, id: RecordId) -> bool {
        let is_related = |focus: RecordId| {
            focus == id || happened_before(self.trace, id.min(focus), id.max(focus))
        };
        !self.shows_cones_as_bands() && !self.focus().is_none_or(is_related)
    }

    pub(crate) fn cones(&self, lane: usize) -> Vec<Cone> {
        let mut cones = Vec::new();
        let Some(focus) = self.focus() else {
            return cones;
        };
        if !self.shows_cones_as_bands() || self.is_dense {
            return cones;
        }

        let on_lane = self.marks.iter().filter(|mark| mark.lane == lane);
        let ids = on_lane.map(|mark| mark.id);
        let is_past = |&id: &RecordId| id == focus || happened_before(self.trace, id, focus);
        let is_future = |&id: &RecordId| id == focus || happened_before(self.trace, focus, id);
        if let Some(last) = ids.clone().rfind(is_past) {
            cones.push(Cone {
                hint: self.cone_band(focus, Hue::Blue, "Past"),
                span: [None, Some(last)],
            });
        }
        if let Some(first) = ids.clone().find(is_future) {
            cones.push(Cone {
                hint: self.cone_band(focus, Hue::Green, "Future"),
                span: [Some(first), None],
            });
        }
        cones
    }

    fn cone_band(&self, focus: RecordId, hue: Hue, word: &str) -> Arc<BandHint> {
        let mut wordings = Vec::new();
        if let Some(name) = self.index.drawn_name(focus)
            && self.selection.folded
        {
            wordings.push(format!("{word} of {name}"));
        }
        wordings.push(word.into());
        self.words.reword_wordings(&mut wordings);
        Arc::new(BandHint {
            wordings,
            hue,
            ..BandHint::default()
        })
    }
}
