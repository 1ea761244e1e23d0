//! The bands of a log: roles, terms or whatever word the user chose.

use super::{LogGeometry, ScreenGeometry};
use crate::painter::BandSpan;
use lightcone_log_import::{Band, BandTone, Execution};
use lightcone_trace::hints::{BandHint, Hue};
use std::rc::Rc;

/// How far a band starts before the mark of its first event.
const LEAD_PX: f32 = 9.0;

impl LogGeometry {
    /// The visible parts of the bands.
    pub(super) fn band_spans(&self, execution: &Execution, screen: &ScreenGeometry<'_, '_>) -> Vec<BandSpan> {
        let (left, right) = (screen.clip.x, screen.clip.x + screen.clip.w);
        let lead_px = LEAD_PX.min(screen.viewport.step_px / 2.0);
        let start = |band: &Band| screen.event_position(self, execution, band.event).0 - lead_px;
        // Each band ends where the next one of its host starts, so go backwards.
        let mut ends = vec![screen.x(self.length() + 0.5); execution.hosts.len()];
        let mut spans = Vec::new();
        for band in execution.bands.iter().rev() {
            let host = execution.events[band.event as usize].host;
            let (from, y) = (start(band), screen.lanes[host as usize]);
            let to = std::mem::replace(&mut ends[host as usize], from);
            if to > left && from < right && screen.clip.contains((left, y)) && !screen.is_collapsed(host) {
                let hint = BandHint { wordings: band.wordings.clone(), hue: hue(band.tone), ..BandHint::default() };
                let (from, to) = (from.max(left - lead_px), to.min(right + lead_px));
                spans.push(BandSpan { y, from, to, hint: Rc::new(hint), is_darker: false });
            }
        }
        spans.reverse();
        spans
    }
}

fn hue(tone: BandTone) -> Hue {
    match tone {
        BandTone::Leading => Hue::Green,
        BandTone::Waiting => Hue::Amber,
        BandTone::Idle => Hue::Grey,
        BandTone::Value(n) => Hue::of_item(n),
    }
}
