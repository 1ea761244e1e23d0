//! Lanes, and the bands that name a process's state.

use super::{BAND_FONT, Font, Painter, SMALL_FONT};
use crate::layout::placement::state_font;
use crate::scene::Rect;
use crate::scene::marks::rounded_rect;
use crate::scene::theme::ColourRole;
use lightcone_trace::RecordId;
use lightcone_trace::hints::{BandHint, BandShape, Hue};
use std::sync::Arc;

const CORNER_RADIUS: f32 = 4.0;
/// How far a solid band reaches beyond its records, so that arrows end on its edge and not at its
/// corners.
const SOLID_OVERHANG: f32 = 8.0;
/// The room at both ends of the word in a solid band.
const SOLID_PADDING: f32 = 5.0;
/// The font size of a band whose word is one letter.
const LETTER_FONT: f32 = 15.0;
/// A band of this height has larger words.
const TALL_PX: f32 = 20.0;
const SOLID_FONT: Font = Font::SMALL.bold().in_ink(ColourRole::Paper);

/// A stretch of a lane in one state.
#[derive(Clone, Debug)]
pub(crate) struct BandSpan {
    pub(crate) y: f32,
    pub(crate) from: f32,
    pub(crate) to: f32,
    pub(crate) hint: Arc<BandHint>,
    pub(crate) word: String,
    /// The records at which it starts and ends, unless that is at an edge of the picture.
    pub(crate) records: [Option<RecordId>; 2],
    /// Whether it is the second of two idle bands in a row, which is a shade darker.
    pub(crate) is_darker: bool,
}

impl BandSpan {
    pub(crate) fn is_solid(&self) -> bool {
        self.hint.shape == BandShape::Solid
    }

    fn fill(&self) -> ColourRole {
        match self.hint.shape {
            BandShape::Solid => ColourRole::ink(self.hint.hue),
            _ if self.is_darker => ColourRole::tint(Hue::Black),
            _ => ColourRole::tint(self.hint.hue),
        }
    }

    /// Whether this is a box that covers the point.
    pub(crate) fn covers(&self, x: f32, y: f32) -> bool {
        self.is_solid()
            && self.y == y
            && (self.from - SOLID_OVERHANG..=self.to + SOLID_OVERHANG).contains(&x)
    }

    /// The least distance between the first and the last record of a box, for its word.
    pub(crate) fn box_length_min(&self) -> f32 {
        SOLID_FONT.width(&self.word) + 2.0 * (SOLID_PADDING - SOLID_OVERHANG)
    }
}

impl Painter {
    pub(crate) fn draw_lane(&mut self, y: f32, from: f32, to: f32, alpha: f32) {
        // Shorten the line, so that its ends stay behind the round corners of bands.
        let ends = [(from + 1.0, y), (to - 1.0, y)];
        self.line(ends, 1.5, None, ColourRole::Lane, 0.55 * alpha);
    }

    pub(crate) fn band_rect(&self, span: &BandSpan) -> Rect {
        let half = self.band_half();
        let rect = Rect {
            x: span.from,
            y: span.y - half,
            w: span.to - span.from,
            h: 2.0 * half,
        };
        if span.is_solid() {
            rect.padded(SOLID_OVERHANG, 0.0)
        } else {
            rect.padded(-0.8, 0.0)
        }
    }

    /// Whether bands are high enough for words.
    pub(crate) fn has_words_in_bands(&self) -> bool {
        2.0 * self.band_half() >= SMALL_FONT + 1.0
    }

    /// Whether the box of a solid band has room for its word.
    pub(crate) fn has_room_for_word(&self, span: &BandSpan) -> bool {
        // The edges of the picture take up to two pixels from each side.
        self.has_words_in_bands() && span.to - span.from >= span.box_length_min() - 4.0
    }

    pub(crate) fn font_of_band(&self, span: &BandSpan) -> Font {
        let font = state_font(span.hint.hue);
        let mut letters = span.word.chars();
        let is_letter = letters.next().is_some_and(char::is_alphabetic) && letters.next().is_none();
        match span.hint.hue {
            _ if 2.0 * self.band_half() < TALL_PX => font,
            _ if is_letter => font.sized(LETTER_FONT).bold(),
            Hue::Grey => font,
            _ => font.sized(BAND_FONT),
        }
    }

    /// Only a box gets its word here, since nothing else can be on it.
    pub(crate) fn draw_band(&mut self, span: &BandSpan) {
        let rect = self.band_rect(span);
        if rect.w < 1.0 {
            return;
        }
        self.add(rounded_rect(rect, CORNER_RADIUS), span.fill(), 1.0);
        if span.is_solid() {
            let middle = (f32::midpoint(span.from, span.to), span.y);
            self.write_along_axis(middle, span.word.clone(), SOLID_FONT);
        }
        if span.hint.shape == BandShape::Dashed {
            let Rect { x, y, w, h } = rect;
            let left = x + CORNER_RADIUS.min(w / 2.0);
            let right = x + w - CORNER_RADIUS.min(w / 2.0);
            let ink = ColourRole::ink(span.hint.hue);
            for y in [y, y + h] {
                self.line([(left, y), (right, y)], 1.0, Some((4.0, 3.0)), ink, 0.6);
            }
        }
    }
}
