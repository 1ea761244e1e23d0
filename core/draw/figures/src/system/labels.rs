//! Places the labels of faults. They come before the pills, so that they stay where they are.

use super::layout::Layout;
use super::path::{Path, is_within};
use crate::drawing::{Drawing, Font};
use lightcone_diagram::scene::geometry::centre;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect};

/// What it costs to cover a line on which messages may travel. Each later place costs 1 more.
const COVERED_LINE_COST: usize = 25;

#[derive(Clone)]
pub(super) struct Labels {
    pub drawing: Drawing,
    /// The cards and the labels so far.
    pub taken: Vec<Rect>,
    /// Lines that labels keep off if they can.
    pub lines: Vec<Path>,
    area: Point,
}

pub(super) fn label_size(text: &str, font: Font) -> Point {
    (font.width(text) + 0.5, 1.3 * font.size)
}

impl Labels {
    pub(super) fn new(layout: &Layout) -> Labels {
        Labels {
            drawing: Drawing::default(),
            taken: layout.obstacles(),
            lines: Vec::new(),
            area: layout.area,
        }
    }

    /// Writes a text on a patch of `fill` at one of `places`, which come best first. Returns whether
    /// any was free.
    pub(super) fn write(
        &mut self,
        text: &str,
        font: Font,
        fill: ColourRole,
        places: &[Point],
    ) -> bool {
        let best = self.best_place(text, font, places);
        if let Some((rect, _)) = best {
            self.drawing.fill(rect, 0.15, fill);
            self.drawing.text(centre(rect), text, font.centred());
            self.taken.push(rect);
        }
        best.is_some()
    }

    /// Whether a text can be written at one of `places` without covering a line.
    pub(super) fn has_clear_place(&self, text: &str, font: Font, places: &[Point]) -> bool {
        self.best_place(text, font, places)
            .is_some_and(|(_, cost)| cost < COVERED_LINE_COST)
    }

    fn best_place(&self, text: &str, font: Font, places: &[Point]) -> Option<(Rect, usize)> {
        let (width, height) = label_size(text, font);
        let mut best: Option<(Rect, usize)> = None;
        for (rank, &at) in places.iter().enumerate() {
            let rect = Rect::around(at, width, height);
            let padded = rect.padded(0.1, 0.1);
            let is_promising = best.is_none_or(|(_, cost)| rank < cost);
            if !is_promising
                || !is_within(rect, self.area)
                || self.taken.iter().any(|other| other.overlaps(&padded))
            {
                continue;
            }
            let covered = self.lines.iter().filter(|line| line.touches(padded));
            let cost = rank + COVERED_LINE_COST * covered.count();
            if best.is_none_or(|(_, best_cost)| cost < best_cost) {
                best = Some((rect, cost));
            }
        }
        best
    }

    /// Writes a text wherever there is room, as near to the top or bottom edge as possible.
    pub(super) fn write_aside(&mut self, text: &str, font: Font, fill: ColourRole) -> bool {
        let (width, height) = label_size(text, font);
        let mut places = Vec::new();
        let mut y = 0.2 + height / 2.0;
        while y < self.area.1 / 2.0 + height {
            for share in [0.0, 1.0, 0.5, 0.25, 0.75] {
                let x = 0.2 + width / 2.0 + share * (self.area.0 - width - 0.4);
                places.extend([(x, y), (x, self.area.1 - y)]);
            }
            y += height + 0.2;
        }
        self.write(text, font, fill, &places)
    }
}
