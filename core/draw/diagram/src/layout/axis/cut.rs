//! Where the lab's cuts and the user's cross the lanes.

use super::RunRow;
use crate::layout::painter::{Font, Size, Sketch, cut_position};
use crate::layout::placement::footprint::Footprint;
use crate::layout::placement::{Anchor, Need, Node, Part};
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect};
use lightcone_trace::hints::CutHint;
use lightcone_trace::{NodeId, RecordId};

/// From a lab's cut to the first event outside it.
const CUT_GAP: f32 = 22.0;
/// How far a lab's cut runs straight beyond a band.
const CUT_OVERHANG: f32 = 7.0;

impl RunRow<'_> {
    /// The lab's own cuts, unless the user is drawing one.
    fn hinted_cuts(&self) -> &[CutHint] {
        match self.view.pointer.cut {
            None => self.drawing.cuts(),
            Some(_) => &[],
        }
    }

    /// What is wrong with one of those, and where that is written.
    fn cut_error(&self) -> Option<(String, Rect)> {
        let error = self
            .hinted_cuts()
            .iter()
            .find_map(|cut| cut.error.as_ref())?;
        let room = self.painter.upright(self.plot.w, self.plot.h).w;
        let text = Font::ERROR.truncate(error, room);
        let Size { w, h } = self.painter.text_size(&text, Font::ERROR);
        Some((text, Rect { w, h, ..self.plot }))
    }

    /// Each cut without an error, with the points at which it crosses the lanes that have reached it.
    fn hinted_crossings(&self) -> Vec<(&CutHint, Vec<Option<Point>>)> {
        let crossing = |cut: &CutHint, lane: usize| {
            let id = cut.first_outside.get(&self.drawing.lanes.all[lane].node);
            let id = *id.filter(|id| **id < self.times.record_count())?;
            Some((self.x_before(id, lane), self.lane_y(lane)))
        };
        let lanes = 0..self.drawing.lanes.all.len();
        let cuts = self.hinted_cuts().iter().filter(|cut| cut.error.is_none());
        Vec::from_iter(
            cuts.map(|cut| (cut, lanes.clone().map(|lane| crossing(cut, lane)).collect())),
        )
    }

    fn hinted_lines(&self) -> Vec<[Point; 2]> {
        let reach = self.painter.band_half() + CUT_OVERHANG;
        let cuts = self.hinted_crossings().into_iter();
        let mut lines =
            Vec::from_iter(cuts.flat_map(|(_, crossings)| cut_lines(&crossings, reach)));
        lines.retain(|[from, to]| {
            from.0.max(to.0) >= self.plot.x && from.0.min(to.0) <= self.plot.right()
        });
        lines
    }

    /// Keeps labels off the cuts, and adds the names of the lab's.
    pub(super) fn add_cuts(&self, sketch: &mut Sketch) {
        if let Some((_, area)) = self.cut_error() {
            sketch.add_fixture(Part::Body, Footprint::of_rect(area));
        }
        for line in self.hinted_lines() {
            sketch.add_line(line);
        }
        // On screen, the user's cut moves under the pointer, and labels would move with it.
        if let Some((crossings, _)) = self.users_cut().filter(|_| self.view.footer) {
            for &line in self.painter.cut_path(&crossings).array_windows() {
                sketch.add_line(line);
            }
        }

        for (cut, crossings) in self.hinted_crossings() {
            let Some((x, y)) = crossings
                .into_iter()
                .flatten()
                .rfind(|at| self.is_in_row(at.0))
            else {
                continue;
            };
            let end = Node {
                half: (0.0, self.painter.band_half() + CUT_OVERHANG),
                ..Node::point(y)
            };
            let node = sketch.add_node(end, x, None);
            let name = self.drawing.words.label(&cut.label);
            let anchor = Anchor::Event { node, side: 1.0 };
            sketch
                .chart
                .add_note(anchor, Need::Essential, &name, Font::PLAIN.bold());
        }
    }

    pub(super) fn draw_hinted_cuts(&mut self) {
        if let Some((text, area)) = self.cut_error() {
            self.painter.write(area, text, Font::ERROR.with_halo());
        }
        for line in self.hinted_lines() {
            self.painter
                .line(line, 2.2, Some((6.0, 4.0)), ColourRole::Text, 0.9);
        }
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

    /// Where the user's cut crosses the lanes: in their order, and for each process.
    fn users_cut(&self) -> Option<(Vec<Point>, Vec<Point>)> {
        let cut = self.view.pointer.cut.as_ref()?;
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
        Some((in_order, handles))
    }

    pub(super) fn draw_cut(&mut self) {
        let Some((cut, (crossings, handles))) =
            self.view.pointer.cut.as_ref().zip(self.users_cut())
        else {
            return;
        };
        // On paper, leave out the handles, which would look like events.
        let handles = if self.view.footer { &[] } else { &handles[..] };
        let chosen = cut.chosen.map(usize::from);
        self.painter
            .draw_cut(&crossings, handles, cut.backwards.is_empty(), chosen);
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
