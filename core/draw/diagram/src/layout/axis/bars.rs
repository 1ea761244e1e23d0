//! What stands for several messages: the bar of a round, and the column of a fold.

use super::RunRow;
use crate::layout::painter::{BAR_THICKNESS, FORBIDDEN, Font, Size};
use crate::scene::theme::ColourRole;
use crate::scene::{Rect, Shape, ShapeOwner};

/// The distance between a fold's column and the marks beside it.
const FOLD_MARGIN_PX: f32 = 8.0;
const NAMED_FOLD_PX_MIN: f32 = 70.0;
const LINE_PX: f32 = 15.0;

impl RunRow<'_> {
    pub(super) fn draw_bars(&mut self) {
        for (mark, spot) in self.drawing.marks.iter().zip(&self.spots) {
            if let Some(bar) = mark.bar.as_ref().filter(|_| self.is_in_row(spot.x)) {
                let at = |lane: usize| (spot.x, self.lane_y(lane));
                let members = Vec::from_iter(bar.lanes.iter().copied().map(at));
                let initiator = bar.initiator.map(at);
                self.painter.owner = Some(ShapeOwner::Event(mark.id));
                let area = self.painter.draw_bar(&members, initiator, bar.hue);
                self.painter.owner = None;
                self.painter.placer.reserve(area);
                self.painter.scene.ballots.push((area, mark.id));
            }
        }
    }

    /// Writes each bar's name beside it, between two of its lanes.
    pub(super) fn label_bars(&mut self) {
        for (mark, spot) in self.drawing.marks.iter().zip(&self.spots) {
            let Some(bar) = mark.bar.as_ref().filter(|_| self.is_in_row(spot.x)) else {
                continue;
            };
            let font = Font::SMALL.bold().in_hue(bar.hue).with_halo();
            let gaps = Vec::from_iter(
                bar.lanes
                    .array_windows()
                    .map(|&[upper, lower]| f32::midpoint(self.lane_y(upper), self.lane_y(lower))),
            );
            for name in &bar.wordings {
                let Size { w, h } = self.painter.text_size(name, font);
                let xs = [spot.x - BAR_THICKNESS - w, spot.x + BAR_THICKNESS];
                let place = |x, y| (Rect { x, y, w, h }, 0.0);
                let places = gaps.iter().flat_map(|y| xs.map(|x| place(x, y - h / 2.0)));
                if self.painter.write_cheapest(places, FORBIDDEN, name, font) {
                    break;
                }
            }
        }
    }

    /// A folded stretch is a grey column, with its name as wide as that allows.
    pub(super) fn draw_folds(&mut self) {
        for (records, heading) in self.drawing.folds() {
            let left = self.projection.x_of(records.start).max(self.plot.x) + FOLD_MARGIN_PX;
            let right = self.projection.x_of(records.end - 1).min(self.plot.right());
            let column = Rect {
                x: left,
                w: right - FOLD_MARGIN_PX - left,
                ..self.plot
            };
            if column.w <= 0.0 {
                continue;
            }
            // It covers the bands, whose changes it stands for too.
            self.painter
                .add(Shape::Fill(column), ColourRole::Paper, 1.0);
            self.painter.draw_fold(column);
            self.painter.placer.reserve(column);

            // The edge of the picture may leave only a sliver.
            if column.w < NAMED_FOLD_PX_MIN {
                continue;
            }
            let font = Font::SMALL.bold().in_ink(ColourRole::Muted).with_halo();
            let lines = font.wrap(&heading, column.w);
            let top = column.y + (column.h - LINE_PX * lines.len() as f32) / 2.0;
            for (number, line) in lines.into_iter().enumerate() {
                let Size { w, h } = self.painter.text_size(&line, font);
                let middle = (left + column.w / 2.0, top + LINE_PX * (number as f32 + 0.5));
                let area = Rect::around(middle, w, h);
                self.painter.write(area, line, font);
            }
        }
    }
}
