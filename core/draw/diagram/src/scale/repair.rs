//! Moves the ends of arrows along the story axis, so that fewer have to curve around a mark.

use super::{AxisScale, Spacing};
use crate::Defects;
use crate::scene::Scene;
use std::collections::BTreeSet;

/// A picture with more curved arrows is not repaired: each attempt costs a layout, and the picture
/// would not become plain anyway.
const CURVES_MAX: usize = 4;
/// The distances to try, in pixels: about the width of one mark, two marks and four marks.
const PUSHES: [f32; 3] = [14.0, 30.0, 56.0];

impl Spacing {
    /// Improves a `scale` from [`Spacing::fit`]. Marks that are to scale keep their places.
    pub(crate) fn repair(
        &mut self,
        mut scale: AxisScale,
        lay_out: &dyn Fn(&AxisScale) -> Scene,
    ) -> AxisScale {
        let length = scale.length() as f32;
        let judge = |scene: &Scene| {
            (
                Defects::of(scene, &[]).total(),
                scene.curved_arrows().count(),
            )
        };
        let scene = lay_out(&scale);
        let ends = BTreeSet::from_iter(scene.curved_arrows().filter_map(|arrow| arrow.end));
        let has_fixed_marks = scale.is_to_scale && !self.has_only_order;
        if has_fixed_marks || ends.len() > CURVES_MAX {
            return scale;
        }

        // Push the end of each curved arrow, and keep the first push that reduces the defects, or
        // else the curves, without making the axis longer.
        let mut best = judge(&scene);
        for end in ends {
            let mut best_push = 0.0;
            for push in PUSHES {
                self.set_push(end, push);
                let pushed = self.fit(length);
                if pushed.length() > scale.length() + 0.5 {
                    break;
                }
                let result = judge(&lay_out(&pushed));
                if result < best {
                    best = result;
                    best_push = push;
                    scale = pushed;
                    break;
                }
            }
            self.set_push(end, best_push);
        }
        scale
    }
}
