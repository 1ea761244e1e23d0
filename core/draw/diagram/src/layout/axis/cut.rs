//! Where the lab's cuts and the user's cross the lanes.

use super::RunRow;
use crate::layout::painter::{Font, Size, cut_position};
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect};
use lightcone_trace::hints::CutHint;
use lightcone_trace::{NodeId, RecordId};

/// From a lab's cut to the first event outside it.
const CUT_GAP: f32 = 22.0;
/// How far a lab's cut runs straight beyond a band.
const CUT_OVERHANG: f32 = 7.0;
/// Its label may cross a few arrows.
const LABEL_COST_MAX: f32 = 10.0;

impl RunRow<'_> {
    /// Draws the lab's own cuts, unless the user is drawing one.
    pub(super) fn draw_hinted_cuts(&mut self) {
        let cuts = if self.view.pointer.cut.is_none() {
            self.drawing.cuts()
        } else {
            &[]
        };
        if let Some(error) = cuts.iter().find_map(|cut| cut.error.as_ref()) {
            self.write_cut_error(error);
        }
        for cut in cuts.iter().filter(|cut| cut.error.is_none()) {
            self.draw_hinted_cut(cut);
        }
    }

    fn write_cut_error(&mut self, error: &str) {
        let style = Font::ERROR.with_halo();
        let room = self.painter.upright(self.plot.w, self.plot.h).w;
        let text = style.truncate(error, room);
        let Size { w, h } = self.painter.text_size(&text, style);
        let rect = Rect { w, h, ..self.plot };
        self.painter.placer.reserve(rect);
        self.painter.write(rect, text, style);
    }

    /// The line is broken at the lanes that have not reached it.
    fn draw_hinted_cut(&mut self, cut: &CutHint) {
        let reach = self.painter.band_half() + CUT_OVERHANG;
        let crossing = |lane: usize| {
            let id = *cut
                .first_outside
                .get(&self.drawing.lanes.all[lane].node)
                .filter(|id| **id < self.times.record_count())?;
            Some((self.x_before(id, lane), self.lane_y(lane)))
        };
        let crossings = Vec::from_iter((0..self.drawing.lanes.all.len()).map(crossing));

        let mut lines = cut_lines(&crossings, reach);
        lines.retain(|[from, to]| {
            from.0.max(to.0) >= self.plot.x && from.0.min(to.0) <= self.plot.right()
        });
        for [from, to] in lines {
            self.painter
                .line([from, to], 2.2, Some((6.0, 4.0)), ColourRole::Text, 0.9);
            self.painter.placer.add_line(from, to, 1.0, usize::MAX);
        }

        // The label goes below or above one of the crossings, preferably the lowest.
        let style = Font::PLAIN.bold().with_halo();
        let label = self.drawing.words.label(&cut.label);
        let Size { w, h } = self.painter.text_size(&label, style);
        let mut in_row = Vec::from_iter(crossings.into_iter().flatten());
        in_row.retain(|at| self.is_in_row(at.0));
        let rows = in_row
            .into_iter()
            .rev()
            .flat_map(|(x, y)| [(x, y + reach), (x, y - reach - h)]);
        let places = rows.flat_map(|(x, y)| {
            [(x - w - 3.0, 0.0), (x - w / 2.0, 0.1), (x + 3.0, 0.2)]
                .map(|(x, cost)| (Rect { x, y, w, h }, cost))
        });
        self.painter
            .write_cheapest(places, LABEL_COST_MAX, &label, style);
    }

    /// A position between a record and the earlier marks of its lane.
    fn x_before(&self, id: RecordId, lane: usize) -> f32 {
        let x = self
            .point_of(id)
            .map_or_else(|| self.projection.x_of(id), |at| at.0);
        let earlier = self
            .drawing
            .marks
            .iter()
            .zip(&self.spots)
            .filter(|(mark, _)| mark.lane == lane && mark.id < id);
        let row_start = if self.is_in_row(x) {
            self.plot.x
        } else {
            f32::MIN
        };
        earlier
            .map(|(_, spot)| f32::midpoint(spot.at.0, x))
            .fold((x - CUT_GAP).max(row_start), f32::max)
    }

    pub(super) fn draw_cut(&mut self) {
        let Some(cut) = &self.view.pointer.cut else {
            return;
        };
        let lanes = (0..).zip(&self.painter.scene.lanes);
        let handles: Vec<Point> = lanes
            .zip(&cut.handles)
            .map(|((node, &y), &(units, bound))| (self.cut_x(node, units, bound), y))
            .collect();
        let in_order: Vec<Point> = self
            .drawing
            .lanes
            .all
            .iter()
            .filter_map(|lane| handles.get(usize::from(lane.node)).copied())
            .collect();

        if self.view.footer {
            // On paper, leave out the handles, which would look like events.
            self.painter
                .draw_cut(&in_order, &[], cut.backwards.is_empty(), None);

            // Keep labels off the line.
            for &[from, to] in self.painter.cut_path(&in_order).array_windows() {
                self.painter.placer.add_line(from, to, 1.0, usize::MAX);
            }
            return;
        }

        let chosen = cut.chosen.map(usize::from);
        self.painter
            .draw_cut(&in_order, &handles, cut.backwards.is_empty(), chosen);
    }

    /// `bound` is the first record outside the cut.
    fn cut_x(&self, node: NodeId, units: f64, bound: RecordId) -> f32 {
        let marks = self.drawing.marks.iter().zip(&self.spots);
        let sides = marks
            .filter(|(mark, _)| self.drawing.node_of(mark.id) == node)
            .map(|(mark, spot)| (spot.at.0, mark.id < bound));
        // On screen, the line has to stay under the pointer.
        let clearance = if self.view.footer {
            CUT_GAP
        } else {
            self.painter.mark_radius()
        };
        cut_position(self.projection.x(units), sides, clearance)
    }
}

/// The pieces of a cut's line, which runs straight for `reach` pixels beyond the lanes. `crossings`
/// has `None` for each lane at which the line is broken.
fn cut_lines(crossings: &[Option<Point>], reach: f32) -> Vec<[Point; 2]> {
    let mut lines = Vec::new();
    for part in crossings.split(Option::is_none) {
        let (Some(&Some(first)), Some(&Some(last))) = (part.first(), part.last()) else {
            continue;
        };
        let mut points = vec![(first.0, first.1 - reach)];
        for (&upper, &lower) in part.iter().flatten().zip(part.iter().flatten().skip(1)) {
            // The line clears the lane that it crosses earlier before it turns. Otherwise marks
            // piled there would end up on its wrong side.
            let bend = if upper.0 < lower.0 {
                (upper.0, upper.1 + reach)
            } else {
                (lower.0, lower.1 - reach)
            };
            points.extend([upper, bend, lower]);
        }
        points.push((last.0, last.1 + reach));
        points.dedup();
        lines.extend(points.windows(2).map(|pair| [pair[0], pair[1]]));
    }
    lines
}
