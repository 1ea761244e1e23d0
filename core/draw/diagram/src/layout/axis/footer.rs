//! Collects what the legend and the note of a diagram say.

use super::RunRow;
use crate::layout::painter::ArrowLine;
use crate::layout::styling::DrawnSymbols;
use crate::select::times::Axis;

use lightcone_trace::RecordKind;
use std::collections::BTreeSet;

impl RunRow<'_> {
    pub(super) fn describe_symbols(&mut self, lines: &[ArrowLine]) {
        let mut kinds = BTreeSet::new();
        for (mark, spot) in self.drawing.marks.iter().zip(&self.spots) {
            if mark.bar.is_none() && self.is_in_row(spot.x) && !self.is_in_box(spot.x, spot.lane) {
                kinds.insert(spot.kind);
            }
        }
        // Where letters need the room, dots and rings go without saying.
        if self.has_columns() {
            kinds.retain(|kind| !matches!(kind, RecordKind::Send | RecordKind::Receive));
        }
        let bands = self.bands.iter().map(|band| &*band.hint).collect();
        let drawn = DrawnSymbols {
            kinds,
            lines,
            bands,
        };
        self.painter.scene.footer.legend = self.drawing.legend(&drawn);
    }

    pub(super) fn write_note(&mut self) {
        let mut remarks = Vec::new();
        if self.drawing.is_dense {
            remarks.push("Too many events to draw. Zoom in to see messages.".into());
        }

        let is_to_scale = self
            .projection
            .scale
            .is_some_and(|scale| scale.is_to_scale && scale.silences.is_empty());
        if self.shows_only_order() {
            remarks.push("Only the order of events is given, so the axis has no times.".into());
        } else if self.view.axis == Axis::Story && !is_to_scale {
            remarks.push("Not to scale.".into());
        }

        let mut arrows = self.painter.scene.arrows.iter();
        if self.times.holds_messages_at_end()
            && self.view.cursor.seen_us.is_none()
            && arrows.any(|arrow| arrow.in_flight)
        {
            remarks.push("Dashed arrows that end between lanes are still in transit.".into());
        }
        remarks.extend(self.drawing.explain_bars());
        if self.view.footer {
            remarks.extend(self.drawing.explain_group());
        }
        if !self.sides.is_empty() {
            remarks.extend(self.drawing.explain_sides(self.view.footer));
        }
        remarks.extend(
            self.drawing
                .remarks_on_marks(self.painter.scene.counts.clockless),
        );

        self.painter.scene.footer.note = self.drawing.note(remarks, self.view.footer);
    }
}
