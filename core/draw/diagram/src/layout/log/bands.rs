//! The bands of a log: roles, terms or whatever word the user chose.

use super::LogRow;
use crate::layout::painter::{BandSpan, Font};
use lightcone_execution::{Band, BandTone};
use lightcone_trace::hints::{BandHint, Hue};
use std::sync::Arc;

/// How far a band starts before the mark of its first event.
const LEAD_PX: f32 = 9.0;
/// The room that a band's first mark takes from its word.
const WORD_ROOM_PX: f32 = 28.0;

impl LogRow<'_> {
    /// The visible parts of the bands.
    pub(super) fn band_spans(&self) -> Vec<BandSpan> {
        let left = self.clip.x;
        let right = self.clip.right();
        let lead_px = LEAD_PX.min(self.viewport.step_px / 2.0);
        let start = |band: &&Band| self.x(self.log.place_of(self.log.step(band.event))) - lead_px;
        let mut spans = Vec::new();
        for (host, y) in self
            .visible_lanes()
            .filter(|(host, _)| !self.is_collapsed(*host))
        {
            let bands = &self.shared.bands[host as usize];
            let bands = &bands[bands
                .partition_point(|band| start(band) <= left)
                .saturating_sub(1)..];
            for (n, band) in bands
                .iter()
                .enumerate()
                .take_while(|(_, band)| start(band) < right)
            {
                let to = bands
                    .get(n + 1)
                    .map_or(self.x(self.log.length() + 0.5), start);
                let from = start(band).max(left - lead_px);
                let to = to.min(right + lead_px);
                // A single letter would say nothing. The longest of the others that fits is written.
                let is_letter =
                    |word: &&String| word.len() == 1 && word.starts_with(char::is_alphabetic);
                let mut words = band.wordings.iter().filter(|word| !is_letter(word));
                let fits =
                    |word: &&String| Font::PLAIN.bold().width(word) + WORD_ROOM_PX <= to - from;
                let word = words
                    .clone()
                    .find(fits)
                    .or(words.next_back())
                    .or(band.wordings.last());
                let hint = BandHint {
                    hue: hue(band.tone),
                    ..BandHint::default()
                };
                spans.push(BandSpan {
                    y,
                    from,
                    to,
                    hint: Arc::new(hint),
                    word: word.cloned().unwrap_or_default(),
                    records: [None; 2],
                    is_darker: false,
                });
            }
        }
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
