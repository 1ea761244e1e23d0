//! What lies behind the arrows: lanes with their bands, partitions, light cones, and the density of
//! a crowded view.

use super::RunRow;
use crate::layout::painter::{BandSpan, Font, MarkSpot, SMALL_FONT};
use crate::scene::theme::ColourRole;
use crate::scene::{Rect, Shape};
use crate::select::drawing::State;
use crate::select::wording::Wording;
use lightcone_trace::RecordId;
use lightcone_trace::hints::{BandHint, BandShape, Hue};
use std::sync::Arc;

/// The width of a column of the density picture.
const COLUMN_PX: f32 = 2.0;
/// A dense view draws at most this many faults and search hits.
const DENSE_MARKS_MAX: usize = 400;

impl RunRow<'_> {
    /// Draws all that lies behind the arrows.
    pub(super) fn draw_backdrop(&mut self) {
        for &(_, area) in &self.sides {
            self.painter.shade_side(area);
        }
        for (position, lane) in self.drawing.lanes.all.iter().enumerate() {
            let alpha = if lane.is_thin { 0.5 } else { 1.0 };
            self.painter
                .draw_lane(self.lane_y(position), self.plot.x, self.plot.right(), alpha);
        }
        // Solid bands are drawn after the arrows, if the view has any.
        for band in &self.bands {
            if !band.is_solid() || self.drawing.is_dense {
                self.painter.draw_band(band);
            }
        }
        // The outlines lie on top of the bands, which would otherwise hide much of a box.
        for (side, area) in &self.sides {
            self.painter.outline_side(*area, side.number);
        }
        self.draw_folds();
    }

    pub(super) fn collect_all_bands(&mut self) {
        for lane in 0..self.drawing.lanes.all.len() {
            self.collect_bands(lane);
        }
        for lane in 0..self.drawing.lanes.all.len() {
            self.collect_cones(lane);
        }
    }

    /// The record at whose position a state begins. What a process starts with has none: it reaches to the
    /// left edge, even if the axis starts later than the run.
    fn start_of(&self, state: &State) -> Option<RecordId> {
        let Some(mark) = state.mark else {
            let is_initial = self.times.us(state.record) == 0 && self.projection.scale.is_some();
            return (!is_initial).then_some(state.record);
        };
        // An attached chip has the position of the mark that it follows.
        let host = self.drawing.marks[..=mark]
            .iter()
            .rfind(|mark| !mark.is_attached);
        host.map(|host| host.id)
    }

    /// Adds a lane's bands to the list.
    fn collect_bands(&mut self, lane: usize) {
        let states = self.drawing.states(lane);
        let starts = Vec::from_iter(states.iter().map(|state| self.start_of(state)));
        let x_of =
            |start: &Option<RecordId>| start.map_or(self.plot.x, |id| self.projection.x_of(id));
        let xs = Vec::from_iter(starts.iter().map(x_of));

        let mut idle_count = 0;
        let mut from = xs.first().copied().unwrap_or(0.0);
        for (i, State { band, word, .. }) in states.into_iter().enumerate() {
            // A band lasts until the next one starts.
            let end = xs.get(i + 1).copied();
            let end = end.or_else(|| self.end_of_last_band(band.as_ref()?, &word, from));
            let to = end.unwrap_or(f32::MAX).min(self.plot.right()).max(from);
            let left = from.max(self.plot.x);
            from = to;

            let records = [starts[i], starts.get(i + 1).copied().flatten()];
            let is_visible = to - left >= 1.5
                || (self.is_draft && records[0].is_some() && records[0] != records[1]);
            let Some(hint) = band.filter(|_| is_visible) else {
                continue;
            };
            // Idle bands in a row alternate their shades, so that they can be told apart.
            let is_idle = hint.hue == Hue::Grey;
            idle_count = if is_idle { idle_count + 1 } else { 0 };
            let mut span = BandSpan {
                y: self.lane_y(lane),
                from: left,
                to,
                hint,
                word,
                records,
                is_darker: is_idle && idle_count % 2 == 0,
            };

            // The user may have zoomed out so far that a box holds only a shorter word.
            if span.is_solid() && !self.is_draft {
                // The row before has the word of a box that wraps.
                let is_rest = self.view.rows > 1 && xs[i] < self.plot.x;
                let shorter = if is_rest {
                    vec![String::new()]
                } else {
                    span.hint.wordings.clone()
                };
                let mut wordings = shorter.into_iter();
                while !self.painter.has_room_for_word(&span)
                    && let Some(word) = wordings.next()
                {
                    span.word = word;
                }
            }
            // A box replaces the marks in it, which only works if it can show its word.
            let has_room = self.is_draft || self.painter.has_room_for_word(&span);
            if span.is_solid() && !(self.view.selection.shares_marks() && has_room) {
                let plain = Arc::make_mut(&mut span.hint);
                plain.shape = BandShape::Plain;
                plain.footnote = None;
            }
            self.bands.push(span);
        }
    }

    /// Where the band that has not ended stops, if not at the edge. A transaction in progress, and
    /// any state on an axis that goes on into an unknown future, reaches only as far as the run has
    /// got, with room for its name.
    fn end_of_last_band(&self, band: &BandHint, word: &str, from: f32) -> Option<f32> {
        if band.shape != BandShape::Solid && !self.has_unknown_future() {
            return None;
        }
        let name_end = from + Font::SMALL.bold().width(word) + 2.0 * SMALL_FONT;
        Some(self.x_of_known_end()?.max(name_end))
    }

    pub(super) fn has_unknown_future(&self) -> bool {
        self.view.cursor.now_us.is_some()
            && (self.view.is_timeline() || self.projection.scale.is_none())
    }

    /// How far the run has got.
    pub(super) fn x_of_known_end(&self) -> Option<f32> {
        let last_record = self.projection.x_of(self.times.record_count() - 1);
        Some(self.x_of_now()?.max(last_record))
    }

    /// Adds bands for the causal past and future of the event in focus.
    fn collect_cones(&mut self, lane: usize) {
        for cone in self.drawing.cones(lane) {
            let [from, to] = cone.span.map(|id| Some(self.projection.x_of(id?)));
            self.bands.push(BandSpan {
                y: self.lane_y(lane),
                from: from.unwrap_or(f32::MIN).max(self.plot.x),
                to: to.unwrap_or(f32::MAX).min(self.plot.right()),
                word: Wording::Full.of_state(&cone.hint).into(),
                hint: cone.hint,
                records: cone.span,
                is_darker: false,
            });
        }
    }

    /// Boxes lie on top of the arrows that reach them.
    pub(super) fn draw_solid_bands(&mut self) {
        for band in self.bands.iter().filter(|band| band.is_solid()) {
            self.painter.draw_band(band);
        }
    }

    /// Draws a histogram of the events on each lane, with marks only for faults and search hits.
    pub(super) fn draw_density(&mut self) {
        let columns = (self.plot.w / COLUMN_PX).ceil() as usize + 1;
        let counts = self.count_events(columns);
        let count_max = counts.iter().copied().max().unwrap_or(0).max(1) as f32;

        // The bars hang below the band, so that its word stays readable.
        let offset = if self.bands.is_empty() {
            1.0
        } else {
            self.painter.band_half() + 1.0
        };
        let height_max = (self.painter.lane_spacing * 0.25).clamp(3.0, 22.0);
        for (i, &count) in counts.iter().enumerate().filter(|(_, count)| **count > 0) {
            let bar = Rect {
                x: self.plot.x + (i % columns) as f32 * COLUMN_PX,
                y: self.lane_y(i / columns) + offset,
                w: COLUMN_PX,
                h: height_max * (0.25 + 0.75 * (count as f32 / count_max).sqrt()),
            };
            self.painter.add(Shape::Fill(bar), ColourRole::Muted, 0.7);
        }

        for (id, spot) in self.lone_marks() {
            self.painter
                .draw_event(id, &spot, self.emphasis(&|other| other == id));
        }
    }

    /// The number of events in each column, lane after lane.
    fn count_events(&self, columns: usize) -> Vec<u32> {
        let mut counts = vec![0; self.drawing.lanes.all.len() * columns];
        let mut first = self.drawing.records.start;
        let end = self.drawing.records.end;

        // There may be 100,000 records, so find each column's bounds instead of each record's
        // position.
        for column in 0..columns {
            let right = self
                .projection
                .units(self.plot.x + (column + 1) as f32 * COLUMN_PX);
            let column_end = if column + 1 == columns {
                end
            } else {
                self.times
                    .first_beyond(self.view.axis, right)
                    .clamp(first, end)
            };
            for lane in (first..column_end).filter_map(|id| self.drawing.counted_lane(id)) {
                counts[lane * columns + column] += 1;
            }
            first = column_end;
        }
        counts
    }

    /// The only marks of a dense view.
    pub(super) fn lone_marks(&self) -> Vec<(RecordId, MarkSpot)> {
        let with_spot = |&id: &RecordId| {
            let lane = self.drawing.lanes.open(self.drawing.node_of(id))?;
            let at = (self.projection.x_of(id), self.lane_y(lane));
            let spot = MarkSpot::new(self.drawing.kind_of(id), lane, at, ColourRole::Text);
            Some((id, spot))
        };
        let marked = self.drawing.faults().iter().chain(&self.view.pointer.hits);
        let in_view = marked.filter(|id| self.drawing.records.contains(id));
        in_view
            .take(DENSE_MARKS_MAX)
            .filter_map(with_spot)
            .collect()
    }
}
