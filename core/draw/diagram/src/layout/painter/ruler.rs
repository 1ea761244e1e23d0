//! The ruler above the lanes. Its labels get their room in the order in which they are drawn.

use super::{Font, Painter, RIGHT_MARGIN, Size};
use crate::scene::Rect;
use crate::scene::marks::rounded_rect;
use crate::scene::theme::ColourRole;
use lightcone_trace::hints::Hue;

/// The least distance between two labels.
pub(crate) const TICK_GAP: f32 = 9.0;

impl Painter {
    /// The place of a label centred on `x`, moved inwards if it would stick out of the picture.
    pub(crate) fn ruler_rect(&self, x: f32, text: &str, style: Font) -> Rect {
        let Size { w, h } = self.text_size(text, style);
        let start = if self.is_vertical() {
            self.plot.x - 7.0
        } else {
            2.0
        };
        let end = self.plot.right() + RIGHT_MARGIN;
        Rect {
            x: (x - w / 2.0).min(end - w).max(start),
            y: self.ruler_y - 5.0 - h,
            w,
            h,
        }
    }

    /// Takes a place if it is at least `gap` pixels from all others.
    fn take_ruler_place(&mut self, label: Rect, gap: f32) -> bool {
        let taken = &mut self.ruler_labels;
        let next = taken.partition_point(|other| label.x >= other.right() + gap);
        let is_apart = |other: &Rect| other.x >= label.right() + gap;
        let is_free = label.y >= 0.0 && taken.get(next).is_none_or(is_apart);
        if is_free {
            taken.insert(next, label);
        }
        is_free
    }

    /// Writes a label near `x` if there is room, and returns whether there was.
    pub(crate) fn write_in_ruler(&mut self, x: f32, text: String) -> bool {
        let rect = self.ruler_rect(x, &text, Font::MUTED);
        let fits = self.take_ruler_place(rect, TICK_GAP);
        if fits {
            self.write_unclipped(rect, text, Font::MUTED);
        }
        fits
    }

    /// Draws a tick if there is room for its label exactly above it, and returns whether there was.
    pub(crate) fn draw_tick(&mut self, x: f32, text: String, gap: f32) -> bool {
        let rect = self.ruler_rect(x, &text, Font::MUTED);
        let is_centred = (rect.x + rect.w / 2.0 - x).abs() < 0.1;
        let fits = self.is_in_row(x) && is_centred && self.take_ruler_place(rect, gap);
        if fits {
            self.draw_grid_line(x, self.plot.y);
            self.write_unclipped(rect, text, Font::MUTED);
        }
        fits
    }

    pub(crate) fn draw_grid_line(&mut self, x: f32, top: f32) {
        let bottom = self.plot.bottom() - 8.0;
        self.line([(x, top), (x, bottom)], 1.0, None, ColourRole::Grid, 0.75);
    }

    /// Draws a grey column for what the axis leaves out.
    pub(crate) fn draw_fold(&mut self, column: Rect) {
        self.add(rounded_rect(column, 4.0), ColourRole::tint(Hue::Grey), 0.55);
    }
}
