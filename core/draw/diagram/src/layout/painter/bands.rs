//! Lanes, and the bands that name a process's state.

use super::label_placer::Search;
use super::{BAND_FONT, FORBIDDEN, Font, MARK_SPACING, Painter, SMALL_FONT, Size};
use crate::layout::wording::{choose_wordings, fixed_wording, state_of, wording_at};
use crate::scene::Rect;
use crate::scene::marks::rounded_rect;
use crate::scene::theme::ColourRole;
use lightcone_trace::hints::{BandHint, BandShape, Hue};
use std::sync::Arc;

const CORNER_RADIUS: f32 = 4.0;
/// The placer knows only the middle of a line, and letters reach below their box.
const ARROW_CLEARANCE: f32 = 1.5;
const SLIVER_PX_MIN: f32 = 3.5;
/// How far a solid band reaches beyond its records, so that arrows end on its edge and not at its
/// corners.
pub(super) const SOLID_OVERHANG: f32 = 8.0;
/// The font size of a band whose word is one letter.
const LETTER_FONT: f32 = 15.0;
/// The cost for a label of covering a band, and a bare lane.
pub(super) const BAND_COST: f32 = 4.0;
const LANE_COST: f32 = 3.0;
/// A band of this width lacks room for a word only because of its marks and arrows.
const WIDE_PX: f32 = 110.0;
/// A narrower idle band gets no word beside it.
const IDLE_PX_MIN: f32 = 28.0;
/// With more bands without a word on a screen, words beside them could not be told apart.
const NARROW_BANDS_MAX: usize = 40;
/// So many of a state's bands may have their word beside them, before all get a shorter one.
const BESIDE_PERCENT_MAX: usize = 34;
/// The distance between the places that such a word tries, and their greatest number.
const BESIDE_STEP_PX: f32 = 30.0;
const BESIDE_PLACES_MAX: f32 = 12.0;
/// The number of latest words in idle bands that a new word may line up with.
const ALIGNED_WORDS_MAX: usize = 16;

/// A stretch of a lane in one state.
#[derive(Clone, Debug)]
pub(crate) struct BandSpan {
    pub(crate) y: f32,
    pub(crate) from: f32,
    pub(crate) to: f32,
    pub(crate) hint: Arc<BandHint>,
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

    fn word_style(&self, band_height: f32, is_letter: bool) -> Font {
        let is_idle = self.hint.hue == Hue::Grey;
        let style = match self.hint.shape {
            BandShape::Solid => Font::SMALL.in_ink(ColourRole::Paper),
            _ if is_idle => Font::MUTED,
            _ if band_height >= 20.0 => Font::PLAIN.sized(BAND_FONT).in_hue(self.hint.hue),
            _ => Font::SMALL.in_hue(self.hint.hue),
        };
        if is_letter {
            style.sized(LETTER_FONT).bold()
        } else {
            style.bold_if(!is_idle)
        }
    }

    /// Whether this is a box that covers the point.
    pub(crate) fn covers(&self, x: f32, y: f32) -> bool {
        self.is_solid()
            && self.y == y
            && (self.from - SOLID_OVERHANG..=self.to + SOLID_OVERHANG).contains(&x)
    }
}

impl Painter {
    pub(crate) fn draw_lane(&mut self, y: f32, from: f32, to: f32, alpha: f32) {
        // Shorten the line, so that its ends stay behind the round corners of bands.
        self.line(
            [(from + 1.0, y), (to - 1.0, y)],
            1.5,
            None,
            ColourRole::Lane,
            0.55 * alpha,
        );
        self.placer.add_area(
            Rect {
                x: from,
                y: y - 1.0,
                w: to - from,
                h: 2.0,
            },
            LANE_COST,
        );
    }

    fn band_rect(&self, span: &BandSpan) -> Rect {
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

    /// Whether the box of a solid band has room for one of its wordings.
    pub(crate) fn has_room_for_word(&self, span: &BandSpan) -> bool {
        let rect = self.band_rect(span);
        // The edges of the picture take up to a pixel from each side.
        let fits = |word: &String| Font::SMALL.bold().width(word) <= rect.w - 6.0;
        rect.h >= SMALL_FONT + 1.0 && span.hint.wordings.iter().any(fits)
    }

    pub(crate) fn draw_band(&mut self, span: &BandSpan) {
        let rect = self.band_rect(span);
        if rect.w < 1.0 {
            return;
        }
        self.add(rounded_rect(rect, CORNER_RADIUS), span.fill(), 1.0);
        if span.hint.shape == BandShape::Dashed {
            let Rect { x, y, w, h } = rect;
            let left = x + CORNER_RADIUS.min(w / 2.0);
            let right = x + w - CORNER_RADIUS.min(w / 2.0);
            for y in [y, y + h] {
                self.line(
                    [(left, y), (right, y)],
                    1.0,
                    Some((4.0, 3.0)),
                    ColourRole::ink(span.hint.hue),
                    0.6,
                );
            }
        }
    }

    /// Writes a word between the marks of each band, in one wording for each state. Afterwards,
    /// other labels avoid the bands. The rows of a wrapped figure cannot choose one by one.
    pub(crate) fn label_bands(&mut self, spans: &[BandSpan], is_wrapped: bool) {
        let labels = spans.iter().map(|span| {
            (
                (!span.is_solid()).then(|| state_of(&span.hint)),
                &span.hint.wordings[..],
            )
        });
        let fits = |position: usize, text: &str| {
            let span = &spans[position];
            // A band that is cut off at an edge may be much longer, so it has no say.
            let is_cut_off = span.from <= self.plot.x && span.to < self.plot.x + WIDE_PX;
            is_cut_off || self.place_in_band(span, text, Search::Any).is_some()
        };
        // A box has no word beside it.
        let spared_percent = |state: &Option<_>| {
            if state.is_some() {
                BESIDE_PERCENT_MAX
            } else {
                0
            }
        };
        let mut texts = choose_wordings(&Vec::from_iter(labels), &spared_percent, &fits);
        for (span, text) in spans.iter().zip(&mut texts) {
            // The axis has made room for the words of boxes.
            if is_wrapped && !span.is_solid() {
                *text = fixed_wording(&span.hint);
            }
        }

        let continues = |earlier: usize| {
            let [first, second] = [&spans[earlier], &spans[earlier + 1]];
            (first.y, first.to, first.hint.hue) == (second.y, second.from, second.hint.hue)
                && !first.is_solid()
        };
        let mut is_named = vec![false; spans.len()];
        for (i, (span, &text)) in spans.iter().zip(&texts).enumerate() {
            // "Waits" is not written twice in a row, nor just before "Waits for c1".
            let is_repeated = i > 0 && is_named[i - 1] && continues(i - 1) && texts[i - 1] == text;
            let is_prelude = texts.get(i + 1).is_some_and(|next| {
                continues(i)
                    && next
                        .strip_prefix(text)
                        .is_some_and(|rest| rest.starts_with(' '))
            });
            is_named[i] = is_repeated || is_prelude || self.write_in_band(span, text);
            // A box that is cut off has had no say, but must not be blank.
            if !is_named[i] && span.is_solid() {
                is_named[i] = self.write_in_band(span, wording_at(&span.hint.wordings, 0));
            }
            self.reserve_band(span);
        }

        for (i, (span, &text)) in spans.iter().zip(&texts).enumerate() {
            let rect = self.band_rect(span);
            let mut alike =
                (0..spans.len()).filter(|&other| is_named[other] && texts[other] == text);
            let mut needs_word = || match span.hint.hue {
                Hue::Grey => rect.w >= IDLE_PX_MIN && alike.next().is_none(),
                // A letter is short enough to be repeated on its lane.
                _ if text.chars().count() == 1 => rect.w >= SLIVER_PX_MIN,
                _ => rect.w >= SLIVER_PX_MIN && alike.all(|other| spans[other].y != span.y),
            };
            if !is_named[i] && !text.is_empty() && rect.h >= SMALL_FONT + 1.0 && needs_word() {
                self.narrow_bands.push((span.clone(), text.into()));
            }
        }
    }

    fn reserve_band(&mut self, span: &BandSpan) {
        let rect = self.band_rect(span);
        let cost = if span.is_solid() {
            FORBIDDEN
        } else {
            BAND_COST
        };
        self.placer.add_area(rect, cost);

        if let Some(footnote) = &span.hint.footnote {
            self.write_footnote(rect, footnote);
        }
    }

    /// Writes a text under a band. If there is no room, it drops the first word: "data from memory"
    /// becomes "from memory".
    fn write_footnote(&mut self, band: Rect, footnote: &str) {
        let shortened = footnote.split_once(' ').map_or("", |(_, rest)| rest);
        for text in [footnote, shortened] {
            let Size { w, h } = self.text_size(text, Font::MUTED);
            let below = Rect {
                x: band.x + (band.w - w) / 2.0,
                y: band.y + band.h + 4.0,
                w,
                h,
            };
            let place = self
                .placer
                .place_off_arrows(std::iter::once((below, 0.0)), 1.0);
            if let Some(place) = place
                && !text.is_empty()
            {
                self.write(place, text.into(), Font::MUTED);
                return;
            }
        }
    }

    /// Writes the words that did not fit into their bands in the row above or below.
    pub(crate) fn label_narrow_bands(&mut self) {
        let mut spans = std::mem::take(&mut self.narrow_bands);
        if spans.len() > self.per_screen(NARROW_BANDS_MAX) {
            spans.retain(|(span, _)| span.to - span.from >= WIDE_PX);
        }
        for (span, word) in spans {
            // A wide band is only full of marks and arrows, so try several places along it.
            let left = span.from.max(self.placer.bounds.x);
            let style = match span.hint.hue {
                Hue::Grey => Font::MUTED,
                hue => Font::SMALL.bold().in_hue(hue),
            };
            // Beyond the band's end, the word would seem to name the next state.
            let length = span.to - left;
            let width =
                (length - self.text_size(&word, style).w / 2.0).max(length.min(BESIDE_STEP_PX));
            let count = (width / BESIDE_STEP_PX).clamp(1.0, BESIDE_PLACES_MAX);
            for place in 0..count as usize {
                let x = left + (place as f32 + 0.5) * width / count;
                if self.write_beside((x, span.y), &word, style, LANE_COST) {
                    break;
                }
            }
        }
    }

    /// Writes a word into a band. Returns whether it had room.
    fn write_in_band(&mut self, span: &BandSpan, text: &str) -> bool {
        let Some(rect) = self.place_in_band(span, text, Search::Cheapest) else {
            return false;
        };
        let band = self.band_rect(span);
        let is_letter = is_large_letter(text, band);
        let style = span.word_style(band.h, is_letter);
        self.placer.reserve(rect);
        if span.hint.hue == Hue::Grey {
            let x = rect.x + (rect.w - style.width(text)) / 2.0;
            self.idle_words.push((text.into(), x));
        }

        if is_letter {
            self.write(rect, text.into(), style);
        } else {
            self.write_along_axis((rect.x + rect.w / 2.0, span.y), text.into(), style);
        }
        true
    }

    /// The best place for a word in the visible part of a band, clear of its marks and of all arrows.
    fn place_in_band(&self, span: &BandSpan, text: &str, search: Search) -> Option<Rect> {
        let band = self.band_rect(span);
        if band.h < SMALL_FONT + 1.0 || text.is_empty() {
            return None;
        }
        let style = span.word_style(band.h, is_large_letter(text, band));

        // The word's left edge can be anywhere from `left` to `right`.
        let w = style.width(text);
        let bounds = self.placer.bounds;
        let left = band.x.max(bounds.x) + 2.0;
        let right = band.right().min(bounds.right()) - w - 2.0;
        if right < left {
            return None;
        }
        let rect_at = |x: f32| Rect {
            x,
            y: span.y - style.size / 2.0,
            w,
            h: style.size,
        };
        if span.is_solid() {
            return Some(rect_at(f32::midpoint(left, right)));
        }

        let is_letter = is_large_letter(text, band);
        let first = (left + 6.0).min(f32::midpoint(left, right));
        let preferred_x = if is_letter || self.track_spacing.is_some() {
            first
        } else {
            self.aligned_x(span, band, text, first, right)
        };
        // A letter has no shorter wording, so in a narrow band it squeezes between the marks.
        let is_squeezed = is_letter && !self.is_vertical() && band.w < w + 2.0 * MARK_SPACING;
        let margin = if is_squeezed { 0.0 } else { 3.5 };
        let cheapest = |xs: &mut dyn Iterator<Item = f32>| {
            let mut best: Option<(Rect, f32)> = None;
            for x in xs {
                let penalty = (x - preferred_x).abs() * 0.000_3;
                let limit = best.map_or(FORBIDDEN, |(_, cost)| cost);
                let rect = rect_at(x).padded(margin, 0.0);
                // The lane itself costs the same everywhere, so it does not count.
                let is_free = || {
                    self.placer.cover(&rect) <= LANE_COST
                        && self
                            .placer
                            .is_off_arrows(&rect.padded(0.0, ARROW_CLEARANCE))
                };
                if penalty >= limit || !is_free() {
                    continue;
                }
                if search == Search::Any {
                    return Some(rect);
                }
                let cost = penalty + self.placer.crossings(&rect, None);
                if cost < limit {
                    best = Some((rect, cost));
                }
            }
            best.map(|(rect, _)| rect)
        };

        // This runs in every frame, and the preferred place is usually free, so try it alone first.
        let preferred = || std::iter::once(preferred_x.max(first));
        if let Some(rect) = cheapest(&mut preferred())
            && self.placer.crossings(&rect, None) == 0.0
        {
            return Some(rect);
        }

        let step = ((right - left) / 80.0).max(2.0).floor();
        let xs = (0..)
            .map(|i| first + i as f32 * step)
            .take_while(|x| *x <= right);
        let coarse = cheapest(&mut xs.chain(preferred()))?;
        if search == Search::Any {
            return Some(coarse);
        }

        // The best whole pixel does not depend on the step. So the word keeps its place while a
        // live band grows and scrolls.
        let nearby = (1 - step as i32..step as i32).map(|px| coarse.x + margin + px as f32);
        cheapest(&mut nearby.filter(|x| (first..=right).contains(x))).or(Some(coarse))
    }

    /// Where a word should start, from `first` to `last`, to line up with those of other lanes.
    fn aligned_x(&self, span: &BandSpan, band: Rect, text: &str, first: f32, last: f32) -> f32 {
        for (word, x) in self.idle_words.iter().rev().take(ALIGNED_WORDS_MAX) {
            if word == text && (first..=last).contains(x) {
                return *x;
            }
        }

        // The words of lanes that end up idle line up at the right edge, out of the way of the
        // story.
        let bounds = self.placer.bounds;
        let ends_up_idle = span.hint.hue == Hue::Grey
            && band.x > bounds.x + 12.0
            && band.right() > bounds.right() - 12.0;
        if ends_up_idle { last - 6.0 } else { first }
    }
}

/// Whether a wording is a single letter in a band that is high enough for [`LETTER_FONT`].
fn is_large_letter(text: &str, band: Rect) -> bool {
    text.chars().count() == 1 && text.chars().all(char::is_alphabetic) && band.h >= 20.0
}
