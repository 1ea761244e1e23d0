//! What stands for several messages: the bar of a round, and the column of a fold.

use super::RunRow;
use crate::layout::painter::{Font, Size, Sketch};
use crate::layout::placement::footprint::Footprint;
use crate::layout::placement::{Node, Part};
use crate::scene::geometry::centre;
use crate::scene::theme::ColourRole;
use crate::scene::{Rect, Shape, ShapeOwner};
use crate::select::drawing::Mark;
use lightcone_trace::RecordId;
use std::ops::Range;

/// The distance between the first and the last record of a fold.
pub(crate) const FOLD_PX: f32 = 104.0;
/// The distance between a fold's column and the marks beside it.
const FOLD_MARGIN_PX: f32 = 8.0;
const NAMED_FOLD_PX_MIN: f32 = 70.0;
const LINE_PX: f32 = 15.0;
const FOLD_FONT: Font = Font::SMALL.bold().in_ink(ColourRole::Muted).with_halo();
/// Where the node at the start of a fold is, across the axis.
pub(super) const FOLD_Y: f32 = 0.0;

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
                self.painter.scene.ballots.push((area, mark.id));
            }
        }
    }

    fn column_of(&self, records: &Range<RecordId>) -> Rect {
        let left = self.projection.x_of(records.start).max(self.plot.x);
        let right = match self.is_draft {
            true => left + FOLD_PX,
            false => self.projection.x_of(records.end - 1).min(self.plot.right()),
        };
        Rect {
            x: left,
            w: right - left,
            ..self.plot
        }
        .padded(-FOLD_MARGIN_PX, 0.0)
    }

    fn has_marks_in(&self, column: Rect) -> bool {
        let marks = &self.drawing.marks;
        let x_of = |mark: &Mark| self.projection.x_of(mark.id);
        let first = marks.partition_point(|mark| x_of(mark) < column.x);
        marks
            .get(first)
            .is_some_and(|mark| x_of(mark) <= column.right())
    }

    /// The name of a fold is in the middle of its column, or at the top if arrows end in there.
    fn area_of_name(&self, column: Rect, line_count: usize) -> Rect {
        let h = LINE_PX * line_count as f32;
        match self.has_marks_in(column) {
            true => Rect { h, ..column },
            false => Rect::around(centre(column), column.w, h),
        }
    }

    /// Labels keep off a fold's column. If it has marks, whose arrows need labels, then only off its name.
    pub(super) fn add_folds(&self, sketch: &mut Sketch) {
        for (records, heading) in self.drawing.folds() {
            let x = self.projection.x_of(records.start);
            let column = self.column_of(&records);
            if column.w <= 0.0 {
                continue;
            }
            let part = |part: Part, area: Rect| (part, Footprint::of_rect(area).moved(-x, 0.0));
            let parts = if self.has_marks_in(column) && !self.is_draft {
                let name = self.area_of_name(column, FOLD_FONT.wrap(&heading, column.w).len());
                vec![part(Part::Line, column), part(Part::Body, name)]
            } else {
                vec![part(Part::Body, column)]
            };
            let node = Node {
                parts,
                ..Node::point(FOLD_Y)
            };
            sketch.add_node(node, x, Some(records.start));
        }
    }

    /// A folded stretch is a grey column, with its name as wide as that allows.
    pub(super) fn draw_folds(&mut self) {
        for (records, heading) in self.drawing.folds() {
            let column = self.column_of(&records);
            if column.w <= 0.0 {
                continue;
            }
            // It covers the bands, whose changes it stands for too.
            self.painter
                .add(Shape::Fill(column), ColourRole::Paper, 1.0);
            self.painter.draw_fold(column);

            // The edge of the picture may leave only a sliver.
            if column.w < NAMED_FOLD_PX_MIN {
                continue;
            }
            let lines = FOLD_FONT.wrap(&heading, column.w);
            let top = self.area_of_name(column, lines.len()).y;
            for (number, line) in lines.into_iter().enumerate() {
                let Size { w, h } = self.painter.text_size(&line, FOLD_FONT);
                let middle = (
                    column.x + column.w / 2.0,
                    top + LINE_PX * (number as f32 + 0.5),
                );
                let area = Rect::around(middle, w, h);
                self.painter.write(area, line, FOLD_FONT);
            }
        }
    }
}
