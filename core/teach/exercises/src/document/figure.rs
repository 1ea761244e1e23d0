//! Figures at their printed size, which continue on the next page if they must.

use super::{Document, MARGIN, PARAGRAPH_GAP, SMALL};
use lightcone_diagram::Pager;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Scene, Shape};

/// A figure shrinks to no less than this share of its size. Its type has at least 7 pt, even if it must grow for that.
pub(crate) const FIGURE_SCALE_MIN: f32 = 0.8;
const TYPE_PX_MIN: f32 = 7.01 * 96.0 / 72.0;
/// A page that is this full rather ends than takes the first part of a figure.
const FULL_SHARE: f32 = 0.6;
/// One that is emptier than this takes a part even if that does not end with a step.
const EMPTY_SHARE: f32 = 0.3;
/// The least part of a figure that stays with the text after it, and the most of that text that stays.
const LAST_PART_PX: f32 = 80.0;
const FOLLOWING_PX_MAX: f32 = 200.0;
/// The room for the line that says that a figure continues.
const CONTINUATION_PX: f32 = 18.0;

impl Document {
    /// Adds a figure, with room for the `following` pixels on its last page. It shrinks a little if
    /// that avoids a page break.
    pub(crate) fn flowing_figure(&mut self, figure: &Scene, name: &str, following: f32) {
        let figure = figure.with_clip_applied().at_printed_size();
        let following = following.min(FOLLOWING_PX_MAX) + PARAGRAPH_GAP + 1.0;
        let widest = self.width() / figure.width;
        let least = (TYPE_PX_MIN / smallest_type(&figure))
            .max(FIGURE_SCALE_MIN)
            .min(widest);
        let usual = self.packing.figure_scale.clamp(least, widest);
        let scale_within = |room: f32| {
            let scale = usual.min((room - following) / figure.height);
            (scale >= least).then_some(scale)
        };
        if let Some(scale) = scale_within(self.room()) {
            return self.figure(&figure.zoomed(scale));
        }

        let mut pager = Pager::new(&figure.zoomed(usual));
        let own_page = scale_within(self.page_room());
        let is_worth_starting = self.filled_share() < FULL_SHARE
            && (own_page.is_none()
                || self.filled_share() < EMPTY_SHARE
                || pager.end_within(self.room_for_part(&pager)).is_natural);
        if !is_worth_starting {
            self.break_page();
            if let Some(scale) = own_page {
                return self.figure(&figure.zoomed(scale));
            }
        }
        while pager.remaining_height() + following > self.room() {
            let end = pager.end_within(self.room_for_part(&pager));
            self.figure(&pager.take(Some(end)));
            let (right, y) = (
                MARGIN + self.width(),
                MARGIN + self.used_height + SMALL.size,
            );
            let font = SMALL.in_ink(ColourRole::Muted).right_aligned();
            self.shapes.text(
                (right, y),
                font,
                format!("{name} continues on the next page."),
            );
            self.break_page();
        }
        self.figure(&pager.take(None));
    }

    /// The room on this page for a part of a figure that is not its last.
    fn room_for_part(&self, pager: &Pager) -> f32 {
        let room = self.room() - PARAGRAPH_GAP - CONTINUATION_PX;
        room.min(pager.remaining_height() - LAST_PART_PX)
            .max(LAST_PART_PX)
    }
}

fn smallest_type(figure: &Scene) -> f32 {
    let sizes = figure.items.iter().filter_map(|item| match item.shape {
        Shape::Text { size, .. } => Some(size),
        _ => None,
    });
    sizes.fold(f32::MAX, f32::min)
}
