//! The steps of an overview: their headings, the frames of open ones, and folded columns.

use super::{RIGHT_MARGIN, RowLayout};
use crate::font::text_width;
use crate::index::BandStart;
use crate::marks::rounded_rect;
use crate::overview::{OverviewPlan, Section, StepDetail};
use crate::painter::{SMALL_FONT, TextStyle};
use crate::scene::{EventHitbox, GapHitbox, Rect, TextAnchor};
use crate::theme::ColourRole;
use lightcone_trace::hints::{BandHint, Hue};
use std::rc::Rc;

/// How far a step's heading and frame start before its first record, and the room for its number.
const OVERHANG: f32 = 11.0;
const NUMBER_PX: f32 = 24.0;
/// The middle of the heading, and of the time under it.
const LINE_YS: [f32; 2] = [13.0, 28.0];
const CLOSE: &str = "Close";

impl RowLayout<'_> {
    pub(super) fn draw_sections(&mut self, plan: &OverviewPlan) {
        let known = plan.sections.iter().take_while(|section| section.first < self.trace.len());
        for (i, section) in known.enumerate() {
            let x = self.projection.x_of(section.first);
            let next = plan.sections.get(i + 1).and_then(|next| self.projection.x_of_planned(next.first));
            let next = next.map_or(f32::MAX, |next| next - OVERHANG).min(self.plot_end() + RIGHT_MARGIN - 3.0);
            let last = self.projection.x_of_planned(section.last).unwrap_or(next);
            let bottom = self.plot.y + self.plot.h - 3.0;
            let mut target = Rect { x: x - OVERHANG, y: 0.0, w: next - x + OVERHANG, h: self.plot.y };
            if section.is_open {
                let right = (next - 1.0).max(last + OVERHANG);
                if let Some(frame) = self.clipped_column(target.x - 1.0, right, 1.0, bottom) {
                    self.painter.draw_box(frame, 8.0, Hue::Blue, 0.16);
                }
            } else if section.detail == StepDetail::Folded
                && let Some(column) = self.clipped_column(x, last, self.plot.y, bottom)
            {
                self.painter.add(rounded_rect(column, 4.0), ColourRole::tint(Hue::Grey), 0.55);
                self.painter.scene.folds.push(GapHitbox { from_us: i as u64, rect: column });
            }
            if self.is_in_row(x) {
                self.draw_heading(section, x, next);
                self.locate_section(section, x);
            }
            (target.w, target.x) = (next - target.x.max(0.0), target.x.max(0.0));
            if target.w > 0.0 {
                self.painter.scene.folds.push(GapHitbox { from_us: i as u64, rect: target });
            }
        }
    }

    fn clipped_column(&self, left: f32, right: f32, top: f32, bottom: f32) -> Option<Rect> {
        let is_visible = left < self.plot_end() && right > self.plot.x + OVERHANG;
        let (left, right) = (left.max(self.plot.x - 20.0), right.min(self.plot_end() + 20.0));
        is_visible.then_some(Rect { x: left, y: top, w: (right - left).max(2.0), h: bottom - top })
    }

    /// Scripts find a closed event without a bar at the start of its step.
    fn locate_section(&mut self, section: &Section, x: f32) {
        if self.content.mark_of(section.first).is_none() {
            let y = self.point_of(section.first).map_or(self.plot.y, |(_, y)| y);
            self.painter.scene.events.push(EventHitbox { id: section.first, at: (x, y), folded: true });
        }
    }

    fn draw_heading(&mut self, section: &Section, x: f32, end: f32) {
        let steps = &self.view.excerpt;
        let step = steps.events.iter().position(|event| event.id == section.first).filter(|_| steps.numbered);
        if let Some(step) = step {
            self.draw_number((x, LINE_YS[0]), step);
        }
        if self.painter.is_vertical() {
            let fits = text_width(&section.time, SMALL_FONT, false) < self.plot.y - NUMBER_PX && end > x;
            let rect = Rect { x: x - SMALL_FONT / 2.0, y: NUMBER_PX + 2.0, w: SMALL_FONT, h: 0.0 };
            if fits {
                self.painter.add(
                    self.painter.text_shape(rect, Some(0.0), section.time.clone(), TextStyle::MUTED),
                    ColourRole::Muted,
                    1.0,
                );
            }
            return;
        }
        let left = x - OVERHANG + if step.is_some() { NUMBER_PX } else { 5.0 };
        let first_part = section.heading.split(", ").next().unwrap_or_default();
        let heading =
            [&section.heading, first_part].into_iter().find(|text| left + text_width(text, SMALL_FONT, true) < end);
        let Some(heading) = heading else { return };
        let mut write = |x: f32, line: usize, text: &str, style: TextStyle| {
            if x + text_width(text, style.size, style.bold) < end {
                let shape = style.shape((x, LINE_YS[line] + SMALL_FONT * 0.35), TextAnchor::Start, text.into());
                self.painter.add(shape, style.ink, 1.0);
            }
        };
        write(left, 0, heading, TextStyle::bold(SMALL_FONT, ColourRole::Text));
        write(left, 1, &section.time, TextStyle::MUTED);
        let close = end - text_width(CLOSE, SMALL_FONT, false) - OVERHANG;
        if section.is_open
            && self.view.now_us.is_some()
            && close > left + text_width(heading, SMALL_FONT, true) + OVERHANG
        {
            write(close, 0, CLOSE, TextStyle { ink: ColourRole::Accent, ..TextStyle::MUTED });
        }
    }
}

/// Joins the bands of one colour that follow each other in a folded column. Alternating ones stay, and show the turns.
pub(super) fn merge_folded_bands(plan: &OverviewPlan, starts: &[BandStart]) -> Vec<BandStart> {
    let key = |start: &BandStart| Some((plan.fold_at(start.record)?.first, start.band.as_ref()?.hue));
    let merge = |similar: &[BandStart]| match similar {
        [BandStart { record, band: Some(first) }, .., BandStart { band: Some(last), .. }] => {
            let wordings = range_wordings(first, last, similar.len());
            BandStart {
                record: *record,
                band: Some(Rc::new(BandHint { wordings, hue: first.hue, ..BandHint::default() })),
            }
        }
        _ => similar[0].clone(),
    };
    starts.chunk_by(|a, b| key(a).is_some() && key(a) == key(b)).map(merge).collect()
}

/// "Candidate, term 3 … 25" and "Candidate ×23". Bands that differ in more than a final number get only common words.
fn range_wordings(first: &BandHint, last: &BandHint, count: usize) -> Vec<String> {
    let range = |(from, to): (&String, &String)| {
        let [from_stem, to_stem] = [from, to].map(|text| text.trim_end_matches(|c: char| c.is_ascii_digit()));
        let is_number = to_stem.is_empty() || to_stem.ends_with(' ');
        (from_stem == to_stem && from != to && is_number).then(|| format!("{from} … {}", &to[to_stem.len()..]))
    };
    let pairs = || first.wordings.iter().zip(&last.wordings);
    let is_counted = pairs().any(|pair| range(pair).is_some());
    let common = |word: &String| if is_counted { format!("{word} ×{count}") } else { word.clone() };
    let is_shortest = |word: &String| first.wordings.last() == Some(word) && first.hue != Hue::Grey;
    pairs()
        .filter_map(|(from, to)| {
            range((from, to)).or_else(|| (from == to && (is_counted || is_shortest(from))).then(|| common(from)))
        })
        .collect()
}
