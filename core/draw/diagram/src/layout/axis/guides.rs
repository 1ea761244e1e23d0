//! The dashed lines across the lanes: the cursor, a step of no process, and the way to a violation's row.

use super::RunRow;
use crate::scene::Rect;
use crate::scene::theme::ColourRole;
use lightcone_base::sort::sort_by_key;
use std::ops::Range;

/// A line stops this far from a mark that is not its own.
const MARK_GAP_PX: f32 = 6.0;

pub(super) struct Guide {
    x: f32,
    ys: Range<f32>,
    width: f32,
    dash: (f32, f32),
    ink: ColourRole,
}

impl Guide {
    pub(super) fn cursor(x: f32, ys: Range<f32>) -> Guide {
        Guide {
            x,
            ys,
            width: 1.3,
            dash: (2.0, 3.0),
            ink: ColourRole::Accent,
        }
    }

    pub(super) fn step(x: f32, ys: Range<f32>) -> Guide {
        Guide {
            x,
            ys,
            width: 1.2,
            dash: (6.0, 3.0),
            ink: ColourRole::Muted,
        }
    }

    pub(super) fn violation(x: f32, ys: Range<f32>) -> Guide {
        Guide {
            ink: ColourRole::Bad,
            ..Guide::step(x, ys)
        }
    }
}

impl RunRow<'_> {
    /// Draws them behind the arrows, with a gap for each text and each mark that they pass. Call this once
    /// all texts have their places.
    pub(super) fn draw_guides(&mut self) {
        if self.guides.is_empty() {
            return;
        }
        let item_count = self.painter.scene.items.len();
        let marks = self
            .spots
            .iter()
            .map(|spot| self.painter.spot_rect(spot).padded(0.0, MARK_GAP_PX));
        let marks = Vec::from_iter(marks);
        let texts = Vec::from_iter(self.painter.text_places());
        for Guide {
            x,
            ys,
            width,
            dash,
            ink,
        } in std::mem::take(&mut self.guides)
        {
            let is_struck = |area: &&Rect| (area.x..=area.right()).contains(&x);
            let passed = marks
                .iter()
                .filter(|mark| ys.start < mark.y && mark.bottom() < ys.end);
            let mut gaps = Vec::from_iter(texts.iter().chain(passed).filter(is_struck).copied());
            sort_by_key(&mut gaps, |gap| gap.y as i32);
            gaps.push(Rect::around((x, ys.end), 0.0, 0.0));

            let mut from = ys.start;
            for gap in gaps {
                let to = gap.y.min(ys.end);
                if from < to {
                    self.painter
                        .line([(x, from), (x, to)], width, Some(dash), ink, 1.0);
                }
                from = from.max(gap.bottom());
            }
        }
        let piece_count = self.painter.scene.items.len() - item_count;
        self.painter.scene.items[self.backdrop_len..].rotate_right(piece_count);
    }
}
