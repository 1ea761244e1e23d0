//! Measures a picture, and gives more room to the labels and chips that have found none.
//!
//! The spacing only estimates where words will stand. Most find a place without any room of their
//! own, so a crowded axis is better spent on those that have not.

use super::items::{ItemKind, LabelNeed};
use super::{AxisScale, Spacing};
use crate::layout::defects::{Defects, touched_marks};
use crate::scene::Scene;
use lightcone_base::sort::sort_by_key;

/// Each round costs a layout.
const ROUNDS_MAX: usize = 4;
/// A picture with more arrows is not repaired, since it would not become plain anyway.
const ARROWS_MAX: usize = 60;
/// What each round adds for a label, and after a chip.
const LABEL_PUSH: f32 = 10.0;
const CHIP_PUSH: f32 = 16.0;

impl Spacing {
    /// Like [`Spacing::fit`], but with as few defects as some attempts can find.
    pub(crate) fn fit_and_repair(
        &mut self,
        length: f32,
        lay_out: &dyn Fn(&AxisScale) -> Scene,
    ) -> AxisScale {
        let mut best = self.fit(length);
        if self
            .items
            .iter()
            .filter(|item| item.arrow.is_some())
            .count()
            > ARROWS_MAX
        {
            return best;
        }

        // Curves are worth a picture without defects. If some remain anyway, as they do on a phone,
        // a curve disturbs as much as one more.
        let judge = |scene: &Scene| {
            let defects = Defects::of(scene, &[]).total();
            (defects > 0, defects + scene.curved_arrows().count())
        };
        let mut scene = lay_out(&best);
        let mut least = judge(&scene);
        for _ in 0..ROUNDS_MAX {
            if least == (false, 0) || !self.make_room(&scene) {
                break;
            }
            let scale = self.fit(length);
            if scale.length() > best.length() + 0.5 {
                break;
            }
            scene = lay_out(&scale);
            let result = judge(&scene);
            // Room for a label is wasted unless it helps here. An arrow that still touches a chip
            // has come nearer to clearing it, as it then does in a taller window.
            if result < least || (result == least && !touched_marks(&scene).is_empty()) {
                (best, least) = (scale, result);
            }
        }
        best
    }

    /// Returns whether anything in the scene could use more room.
    fn make_room(&mut self, scene: &Scene) -> bool {
        let labelled = Vec::from_iter(scene.labels.iter().map(|label| label.of.0));
        let written = self
            .items
            .iter()
            .filter(|item| labelled.contains(&item.label.message));
        let written = Vec::from_iter(written.map(|item| item.label.wording));
        // A label that has found a place may have taken that of something else, so it goes on
        // getting room while the picture has a defect.
        let is_wanting = |label: &LabelNeed| {
            let is_missing = !label.is_repeated && !written.contains(&label.wording);
            label.px > 0.0 && (label.is_wanting || is_missing)
        };
        let mut has_changed = false;
        // A label may stand before its arrow, or between that and the next event.
        let mut follows_label = false;
        for item in &mut self.items {
            if item.has_own_mark() && std::mem::take(&mut follows_label) {
                item.push += LABEL_PUSH;
            }
            follows_label |= is_wanting(&item.label);
            let sent = item.sent_label.as_mut().map(|(_, label)| label);
            for label in sent.into_iter().chain([&mut item.label]) {
                if is_wanting(label) {
                    label.is_wanting = true;
                    has_changed = true;
                }
            }
        }

        // A chip can only get out of an arrow's way if the lane's next mark lets it.
        let touched = touched_marks(scene);
        let mut pushed = Vec::new();
        for (position, chip) in self.items.iter().enumerate() {
            if chip.kind == ItemKind::Chip && touched.contains(&chip.id) {
                let mut later = self.items.iter().enumerate().skip(position + 1);
                let next = later.find(|(_, item)| item.lane == chip.lane && item.has_own_mark());
                pushed.extend(next.map(|(next, _)| next));
            }
        }
        sort_by_key(&mut pushed, |&position| position);
        pushed.dedup();
        for &next in &pushed {
            self.items[next].push += CHIP_PUSH;
        }
        has_changed || !pushed.is_empty()
    }
}
