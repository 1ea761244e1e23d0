//! The marks of events, with their rings.

use super::RunRow;
use crate::layout::painter::clock::Clock;
use crate::layout::painter::{Emphasis, MarkSpot};
use crate::scene::ShapeOwner;
use crate::scene::theme::ColourRole;
use crate::select::drawing::Mark;
use crate::select::times::Axis;
use lightcone_trace::{RecordId, RecordKind};

impl RunRow<'_> {
    pub(super) fn place_marks(&mut self) {
        let marks = self.drawing.marks.iter();
        self.spots = marks.map(|mark| self.new_spot(mark)).collect();
        self.painter.arrange_marks(&mut self.spots);
    }

    /// A mark on its lane, before the painter has moved it out of the way of others.
    fn new_spot(&self, mark: &Mark) -> MarkSpot {
        let at = (self.projection.x_of(mark.id), self.lane_y(mark.lane));
        let extent = |clock: &Clock| self.painter.upright(clock.width(), clock.size + 4.0).w;
        MarkSpot {
            alpha: self.drawing.alpha_of(mark.id),
            is_faint: mark.is_faint,
            chip: mark.chip.clone().filter(|_| mark.bar.is_none()),
            pin: (mark.chip.is_some() && self.view.axis == Axis::Time).then_some(at),
            clock_px: mark.clock.as_ref().map_or(0.0, |clock| extent(clock) + 7.0),
            ..MarkSpot::new(mark.kind, mark.lane, at, ColourRole::ink(mark.hue))
        }
    }

    /// Whether a box on the lane stands for a mark.
    pub(super) fn is_in_box(&self, x: f32, lane: usize) -> bool {
        self.bands
            .iter()
            .any(|band| band.covers(x, self.lane_y(lane)))
    }

    pub(super) fn draw_marks(&mut self) {
        for (mark, spot) in self.drawing.marks.iter().zip(&self.spots) {
            if !self.is_in_row(spot.x) {
                continue;
            }
            let id = mark.id;
            let shared = &mark.shared;
            let position = spot.pin.unwrap_or((spot.x, spot.at.1));

            // A pinned record gets a group of its own in an SVG file, even if it shares the mark.
            let pinned = shared
                .iter()
                .copied()
                .filter(|id| self.drawing.is_pinned(*id));
            for owner in pinned.chain([id]) {
                self.painter.owner = Some(ShapeOwner::Event(owner));
                if mark.bar.is_some() || self.is_in_box(spot.x, spot.lane) {
                    self.painter.draw_anchor(spot.at);
                } else {
                    self.painter.draw_mark(spot);
                }
            }
            let emphasis = self.emphasis(&|other| mark.stands_for(other));
            self.painter.draw_rings(spot, emphasis);
            self.painter.owner = None;

            if spot.chip.is_some() {
                let area = self.painter.spot_rect(spot);
                self.painter.scene.ballots.push((area, id));
            }
            self.painter.add_hitbox(id, position, false);
            for &id in shared {
                self.painter.add_hitbox(id, position, true);
            }
        }
    }

    /// A summary has no marks for the starts of processes, but scripts locate them to find the
    /// lanes.
    pub(super) fn locate_boots(&mut self) {
        let at_start = 0..self.times.first_after(0).min(self.drawing.records.end);
        for id in at_start.filter(|&id| self.drawing.kind_of(id) == RecordKind::Boot) {
            let lane = self.drawing.lanes.open(self.drawing.node_of(id));
            let x = self.projection.x_of(id);
            if let Some(lane) = lane
                && self.drawing.mark_of(id).is_none()
                && self.is_in_row(x)
            {
                self.painter.add_hitbox(id, (x, self.lane_y(lane)), true);
            }
        }
    }

    /// The emphasis of the records that a mark stands for.
    pub(super) fn emphasis(&self, represents: &dyn Fn(RecordId) -> bool) -> Emphasis {
        self.drawing.emphasis(&self.offending, represents)
    }
}
