//! What lies behind the arrows: lanes with their bands, partitions, light cones, and the density of
//! a crowded view.

use super::RunRow;
use crate::layout::painter::{BandSpan, Font, MarkSpot, SMALL_FONT};
use crate::scene::theme::ColourRole;
use crate::scene::{Rect, Shape};
use crate::select::drawing::BandStart;
use lightcone_trace::RecordId;
use lightcone_trace::hints::{BandHint, BandShape, Hue};
use std::sync::Arc;

/// The width of a column of the density picture.
const COLUMN_PX: f32 = 2.0;
/// A dense view draws at most this many faults and search hits.
const DENSE_MARKS_MAX: usize = 400;

impl RunRow<'_> {
    pub(super) fn draw_lanes(&mut self) {
        for lane in 0..self.drawing.lanes.all.len() {
            let is_thin = self.drawing.lanes.all[lane].is_thin;
            let alpha = if is_thin { 0.5 } else { 1.0 };
            self.painter
                .draw_lane(self.lane_y(lane), self.plot.x, self.plot.right(), alpha);
            if !is_thin {
                self.collect_bands(lane);
            }
        }
        for lane in 0..self.drawing.lanes.all.len() {
            self.collect_cones(lane);
        }

        // Solid bands are drawn after the arrows, if the view has any.
        for band in &self.bands {
            if !band.is_solid() || self.drawing.is_dense {
                self.painter.draw_band(band);
            }
        }
    }

    /// Adds a lane's bands to the list.
    fn collect_bands(&mut self, lane: usize) {
        let starts = self.drawing.bands(lane);
        // What a process starts with reaches to the left edge, even if the axis starts later than
        // the run.
        let x_of = |id: RecordId| {
            if self.times.us(id) == 0 && self.projection.scale.is_some() {
                self.plot.x
            } else {
                self.projection.x_of(id)
            }
        };

        let mut idle_count = 0;
        let mut from = starts.first().map_or(0.0, |start| x_of(start.record));
        for (i, start) in starts.iter().enumerate() {
            // A band lasts until the next one starts.
            let end = starts.get(i + 1).map(|next| x_of(next.record));
            let end = end.or_else(|| self.end_of_last_band(start.band.as_ref()?, from));
            let to = end
                .unwrap_or(self.plot.right())
                .min(self.plot.right())
                .max(from);
            let left = from.max(self.plot.x);
            from = to;

            let Some(hint) = &start.band else { continue };
            let mut span = BandSpan {
                y: self.lane_y(lane),
                from: left,
                to,
                hint: self.drawing.words.band(hint),
                is_darker: false,
            };
            // A crash or a pause covers all tracks of a process, and is named on the first.
            if hint.shape == BandShape::Dashed && self.repeats_track_above(lane, start) {
                Arc::make_mut(&mut span.hint).wordings.clear();
            }
            if to - left >= 1.5 {
                // Idle bands in a row alternate their shades, so that they can be told apart.
                let is_idle = hint.hue == Hue::Grey;
                idle_count = if is_idle { idle_count + 1 } else { 0 };
                span.is_darker = is_idle && idle_count % 2 == 0;

                // A box replaces the marks in it, which only works if it can show its word.
                let may_be_box =
                    || self.view.selection.shares_marks() && self.painter.has_room_for_word(&span);
                if span.is_solid() && !may_be_box() {
                    let plain = Arc::make_mut(&mut span.hint);
                    plain.shape = BandShape::Plain;
                    plain.footnote = None;
                }
                self.bands.push(span);
            }
        }
    }

    fn repeats_track_above(&self, lane: usize, start: &BandStart) -> bool {
        let is_same =
            |above: &BandStart| (above.record, &above.band) == (start.record, &start.band);
        self.drawing.lanes.all[lane].is_continuation
            && self.drawing.bands(lane - 1).iter().any(is_same)
    }

    /// Where the band that has not ended stops, if not at the edge. A transaction in progress, and
    /// any state on an axis that goes on into an unknown future, reaches only as far as the run has
    /// got, with room for its name.
    fn end_of_last_band(&self, band: &BandHint, from: f32) -> Option<f32> {
        let name = if band.shape == BandShape::Solid {
            band.wordings.first()?
        } else if self.has_unknown_future() {
            band.wordings.last()?
        } else {
            return None;
        };
        let name_end = from + Font::SMALL.bold().width(name) + SMALL_FONT;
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
                hint: cone.hint,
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

    pub(super) fn label_bands(&mut self) {
        self.painter.label_bands(&self.bands, self.view.rows > 1);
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

        let marked = self
            .drawing
            .faults()
            .iter()
            .chain(&self.view.pointer.hits)
            .filter(|id| self.drawing.records.contains(id));
        for id in marked.copied().take(DENSE_MARKS_MAX).collect::<Vec<_>>() {
            self.draw_lone_mark(id);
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

    fn draw_lone_mark(&mut self, id: RecordId) {
        let Some(lane) = self.drawing.lanes.open(self.drawing.node_of(id)) else {
            return;
        };
        let at = (self.projection.x_of(id), self.lane_y(lane));
        let spot = MarkSpot::new(self.drawing.kind_of(id), lane, at, ColourRole::Text);
        self.painter
            .draw_event(id, &spot, self.emphasis(&|other| other == id));
    }
}
