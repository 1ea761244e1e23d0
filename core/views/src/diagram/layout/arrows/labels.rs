//! Message labels: beside the arrow, along it, or further away with a leader line.

use crate::diagram::font;
use crate::diagram::layout::{Cone, Face, LABEL, Sheet};
use crate::diagram::marks::short_of;
use crate::diagram::scene::{Anchor, ArrowPlace, LabelPlace, Point, Rect, Shape};
use crate::diagram::theme::Ink;
use lightcone_trace::RecordId;
use std::collections::BTreeSet;

/// Minimum lane spacing for message labels, in pixels.
const GAP_LEAST: f32 = 14.0;
/// With more visible messages than this, horizontal labels are tried before slanted ones, which take more room.
const SLANTED_MAX: usize = 24;
/// A slanted label needs an arrow with a slope of at most `FLAT` and a rise of at least `LEVEL` pixels.
const FLAT: f32 = 0.75;
const LEVEL: f32 = 6.0;
/// Pixels that a slanted label leaves free at the two ends of its arrow, in total.
const ENDS: f32 = 34.0;
/// If lanes are closer than this many text heights, labels are centred between them.
const NARROW: f32 = 3.2;
/// With more visible messages than this, only the first of `WAYS` is tried.
const SEARCHED_MAX: usize = 150;
/// Whether a label is next to its arrow (or else has a leader line), and its number of lines.
type Way = (bool, usize);
/// Placements in order of preference.
const WAYS: [Way; 4] = [(true, 1), (true, 2), (false, 1), (false, 2)];
/// Candidate positions, as fractions of the arrow's length.
const SHARES: [f32; 17] =
    [0.5, 0.44, 0.56, 0.38, 0.62, 0.33, 0.67, 0.28, 0.72, 0.23, 0.77, 0.18, 0.82, 0.14, 0.86, 0.1, 0.9];
/// Candidate lengths of a leader line, in pixels.
const OFFS: [f32; 9] = [14.0, 20.0, 28.0, 40.0, 54.0, 70.0, 90.0, 112.0, 140.0];
/// Gap between a leader line and its label, in pixels.
const AIR: f32 = 3.0;

impl Sheet<'_> {
    pub(in crate::diagram::layout) fn draw_arrow_labels(&mut self) {
        if self.gap < GAP_LEAST {
            return;
        }
        for &y in &self.scene.lanes {
            self.room.take(Rect { x: self.plot.x, y: y - 1.0, w: self.plot.w, h: 2.0 });
        }
        let arrows = self.scene.arrows.clone();
        let mut said: BTreeSet<(RecordId, &str)> = BTreeSet::new();
        let wanted: Vec<(&ArrowPlace, String)> =
            arrows.iter().filter_map(|arrow| Some((arrow, self.name_of(arrow)?))).collect();
        // One event may send several messages with different labels.
        let sends: Vec<RecordId> = wanted.iter().map(|(arrow, _)| self.trace.message(arrow.message).send).collect();
        let last = if wanted.len() > SEARCHED_MAX { 1 } else { WAYS.len() };
        let slanted = if wanted.len() <= SLANTED_MAX { WAYS[0] } else { WAYS[2] };
        // The arrows of key events try every way before the others take the room.
        let (key, other): (Vec<_>, Vec<_>) =
            wanted.iter().zip(&sends).partition(|((arrow, _), _)| self.is_key_arrow(arrow));
        for (group, way) in
            [&key, &other].into_iter().flat_map(|group| WAYS[..last].iter().map(move |way| (group, way)))
        {
            for &((arrow, name), send) in group {
                // A multicast is labelled only once.
                if !said.contains(&(*send, name)) && self.name_arrow(arrow, name, *way, *way == slanted) {
                    said.insert((*send, name));
                }
            }
        }
        let named = wanted.iter().zip(&sends).filter(|((_, name), send)| said.contains(&(**send, name))).count();
        self.scene.named = (named as u32, wanted.len() as u32);
    }

    /// An arrow's label, or `None` if it should have none.
    fn name_of(&self, arrow: &ArrowPlace) -> Option<String> {
        if arrow.link || arrow.copy > 1 {
            return None;
        }
        let message = self.trace.message(arrow.message);
        let cone = self.cone(message.send);
        let faint = self.is_collapsed(message.from) || self.is_collapsed(message.to);
        let middle = f32::midpoint(arrow.from.0, arrow.to.0);
        let in_sight = middle >= self.plot.x && middle <= self.plot.x + self.plot.w;
        let stands =
            in_sight && !self.is_stub(arrow) && !self.is_ahead(message.send) && cone != Cone::Outside && !faint;
        let wanted = stands && !self.is_quiet(arrow.message, cone) && !self.shows_only_evidence()
            || in_sight && self.is_evidence(arrow.message, arrow.origin);
        wanted.then(|| self.run.message_label(arrow.message)).filter(|name| !name.is_empty())
    }

    /// Labels an arrow and returns whether there was room.
    fn name_arrow(&mut self, arrow: &ArrowPlace, text: &str, (near, lines): Way, slanted: bool) -> bool {
        let ink = Self::word_ink(self.trace.message(arrow.message).from);
        if slanted && self.write_along(arrow, text, self.ground(text, LABEL), ink) {
            return true;
        }
        let texts = if lines == 1 { Some(vec![text.to_string()]) } else { in_two_lines(text) };
        let Some(texts) = texts else { return false };
        let sizes = texts.iter().map(|text| self.ground(text, LABEL));
        let size = if self.down {
            sizes.fold((0.0, 0.0_f32), |(w, h), line| (w + line.0, h.max(line.1)))
        } else {
            sizes.fold((0.0_f32, 0.0), |(w, h), line| (w.max(line.0), h + line.1))
        };
        let place = if near { self.near_arrow(arrow, size) } else { self.off_arrow(arrow, size) };
        let Some(rect) = place else { return false };
        let (x, y) = (rect.x + rect.w / 2.0, rect.y + rect.h / 2.0);
        let line = if self.down { ((x, rect.y), (x, rect.y + rect.h)) } else { ((rect.x, y), (rect.x + rect.w, y)) };
        let half = LABEL.size * 0.6 * texts.len() as f32;
        self.scene.labels.push(LabelPlace { of: (arrow.message, arrow.copy), line, half });
        // Align the lines on the side that faces the arrow.
        let is_before = !self.down && lines > 1 && x < x_at(arrow, y);
        let face = if is_before { Face { anchor: Anchor::End, ..LABEL } } else { LABEL };
        for (i, text) in texts.into_iter().enumerate() {
            let (w, h) = (rect.w / lines as f32, rect.h / lines as f32);
            let rect = if self.down {
                Rect { x: rect.x + w * i as f32, w, ..rect }
            } else {
                Rect { y: rect.y + h * i as f32, h, ..rect }
            };
            self.write(rect, text, face, ink, 1.0);
        }
        true
    }

    /// A place right beside an arrow.
    fn near_arrow(&mut self, arrow: &ArrowPlace, size: (f32, f32)) -> Option<Rect> {
        let sides = [(1.0, 5.0), (1.0, 9.0), (-1.0, 5.0), (-1.0, 9.0), (1.0, 14.0), (-1.0, 14.0)];
        let places = SHARES.into_iter().flat_map(|share| sides.map(|(side, off)| (share, side, off)));
        // Outside the lanes that the arrow joins, the label would seem to belong to another arrow.
        let (top, bottom) = (arrow.from.1.min(arrow.to.1), arrow.from.1.max(arrow.to.1));
        let belongs = |rect: &Rect| {
            let middle = rect.y + rect.h / 2.0;
            bottom - top < rect.h || (top..=bottom).contains(&middle)
        };
        let (beside, between) = (beside(arrow, size), between(&self.scene.lanes, self.plot.y, self.gap));
        let places = places.map(|(share, side, off)| between(beside(share, side, off)));
        self.room.place(places.filter(belongs))
    }

    /// Writes a slanted label if the arrow is long and flat enough, and returns whether it did.
    fn write_along(&mut self, arrow: &ArrowPlace, text: &str, (w, h): (f32, f32), ink: Ink) -> bool {
        let (dx, dy) = (arrow.to.0 - arrow.from.0, arrow.to.1 - arrow.from.1);
        let length = dx.hypot(dy).max(0.001);
        if self.down || dy.abs() > dx * FLAT || dy.abs() < LEVEL || length < w + ENDS {
            return false;
        }
        let (ux, uy) = (dx / length, dy / length);
        let off = h / 2.0 + 2.5;
        for share in [0.5, 0.42, 0.58, 0.35, 0.65] {
            let rest = length * (0.5 - (share - 0.5_f32).abs());
            if rest < (w + ENDS) / 2.0 {
                continue;
            }
            // Over the arrow, or under it.
            for side in [-1.0, 1.0] {
                let on = (arrow.from.0 + dx * share, arrow.from.1 + dy * share);
                let middle = (on.0 - uy * off * side, on.1 + ux * off * side);
                if self.room.place_strip(middle, (ux, uy), (w, h), (arrow.message, arrow.copy)) {
                    let Face { size, bold, halo, .. } = LABEL;
                    let base = size * 0.35;
                    let at = (middle.0 - uy * base, middle.1 + ux * base);
                    let text = text.to_string();
                    let along = Some((ux, uy));
                    let end = |side: f32| (middle.0 + ux * side * w / 2.0, middle.1 + uy * side * w / 2.0);
                    let of = (arrow.message, arrow.copy);
                    self.scene.labels.push(LabelPlace { of, line: (end(-1.0), end(1.0)), half: size * 0.6 });
                    self.put(Shape::Text { at, size, bold, anchor: Anchor::Middle, text, halo, along }, ink, 1.0);
                    return true;
                }
            }
        }
        false
    }

    /// Takes a place further from the arrow and draws a leader line to it.
    fn off_arrow(&mut self, arrow: &ArrowPlace, size: (f32, f32)) -> Option<Rect> {
        let (rect, from, to) = self.clear_off(arrow, size)?;
        let ink = Self::word_ink(self.trace.message(arrow.message).from);
        // Leave a gap, or the line would look like a minus sign.
        let to = short_of(from, to, AIR);
        self.put(Shape::Line { from, to, width: 0.7, dash: None }, ink, 0.7);
        self.room.take(rect);
        Some(rect)
    }

    /// A free place whose leader line avoids marks and texts, and the two ends of that line.
    fn clear_off(&self, arrow: &ArrowPlace, size: (f32, f32)) -> Option<(Rect, Point, Point)> {
        let (beside, between) = (beside(arrow, size), between(&self.scene.lanes, self.plot.y, self.gap));
        let (dx, dy) = (arrow.to.0 - arrow.from.0, arrow.to.1 - arrow.from.1);
        for off in OFFS {
            for (share, side) in SHARES.into_iter().flat_map(|share| [(share, 1.0), (share, -1.0)]) {
                let rect = between(beside(share, side, off));
                let from = (arrow.from.0 + dx * share, arrow.from.1 + dy * share);
                let to = (from.0.clamp(rect.x, rect.x + rect.w), from.1.clamp(rect.y, rect.y + rect.h));
                if self.room.is_free(&rect) && self.room.is_clear(from, to) {
                    return Some((rect, from, to));
                }
            }
        }
        None
    }
}

/// Splits a label into two balanced lines; `None` for a single word.
fn in_two_lines(text: &str) -> Option<Vec<String>> {
    let width = |text: &str| font::text_width(text, LABEL.size, LABEL.bold);
    let breaks = text.match_indices(' ').map(|(at, _)| (&text[..at], &text[at + 1..]));
    let longer = |(a, b): &(&str, &str)| width(a).max(width(b));
    let (first, second) = breaks.min_by(|a, b| longer(a).total_cmp(&longer(b)))?;
    Some(vec![first.to_string(), second.to_string()])
}

/// Returns a function from (fraction along the arrow, side, distance) to a rectangle beside the arrow.
fn beside(arrow: &ArrowPlace, (w, h): (f32, f32)) -> impl Fn(f32, f32, f32) -> Rect + use<> {
    let (from, dx, dy) = (arrow.from, arrow.to.0 - arrow.from.0, arrow.to.1 - arrow.from.1);
    let length = (dx * dx + dy * dy).sqrt().max(0.001);
    // The normal that points right, or up where the arrow is level.
    let (nx, ny) = if dy < 0.0 { (-dy / length, dx / length) } else { (dy / length, -dx / length) };
    let half = (nx.abs() * w + ny.abs() * h) / 2.0;
    move |share, side, off| {
        let off = side * (half + off);
        let (x, y) = (from.0 + dx * share + nx * off, from.1 + dy * share + ny * off);
        Rect { x: x - w / 2.0, y: y - h / 2.0, w, h }
    }
}

/// Returns a function that centres a rectangle between two lanes if they are too close for any other position.
fn between(lanes: &[f32], top: f32, gap: f32) -> impl Fn(Rect) -> Rect {
    move |rect| {
        if gap > rect.h * NARROW {
            return rect;
        }
        let middle = rect.y + rect.h / 2.0;
        let above = lanes.iter().copied().filter(|lane| *lane <= middle).fold(f32::MIN, f32::max);
        if above < top { rect } else { Rect { y: above + (gap - rect.h) / 2.0, ..rect } }
    }
}

/// An arrow's x coordinate at `y`.
fn x_at(arrow: &ArrowPlace, y: f32) -> f32 {
    let (from, to) = (arrow.from, arrow.to);
    if (to.1 - from.1).abs() < 1.0 { from.0 } else { from.0 + (to.0 - from.0) * (y - from.1) / (to.1 - from.1) }
}
