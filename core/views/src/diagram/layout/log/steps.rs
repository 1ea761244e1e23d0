//! Positions of a log's steps. The story axis folds steps in which no message is sent or received.

use std::iter::repeat_n;

/// Minimum number of steps in a fold.
const LEAST: usize = 4;
/// Width of a fold, in steps.
const WIDTH: f32 = 1.5;

/// A stretch of steps in which no message is sent or received.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Fold {
    /// Its first step, counted from 1.
    pub from: u32,
    /// Its last step, inclusive.
    pub to: u32,
    /// Whether the user has expanded it.
    pub open: bool,
}

/// Positions of steps, in step widths from the left.
#[derive(Clone, Debug, Default)]
pub(super) struct Steps {
    /// Empty if the steps are evenly spaced.
    places: Vec<f32>,
    folds: Vec<Fold>,
    length: f32,
}

impl Steps {
    pub(super) fn even(count: u32) -> Steps {
        Steps { length: count as f32, ..Steps::default() }
    }

    /// Folds runs of idle steps, except those that start at a step in `opened`. Steps count from 1.
    pub(super) fn story(busy: &[bool], opened: &[u32]) -> Steps {
        let mut steps = Steps { places: vec![0.0], ..Steps::default() };
        while steps.places.len() < busy.len() {
            let first = steps.places.len();
            let idle = busy[first..].iter().take_while(|busy| !**busy).count();
            let open = opened.contains(&(first as u32));
            if idle >= LEAST {
                steps.folds.push(Fold { from: first as u32, to: (first + idle - 1) as u32, open });
            }
            if idle >= LEAST && !open {
                steps.places.extend(repeat_n(steps.length + (WIDTH + 1.0) / 2.0, idle));
                steps.length += WIDTH;
            } else {
                for _ in 0..idle.max(1) {
                    steps.length += 1.0;
                    steps.places.push(steps.length);
                }
            }
        }
        steps
    }

    /// Length of the axis in step widths.
    pub(super) fn length(&self) -> f32 {
        self.length
    }

    pub(super) fn place(&self, step: u32) -> f32 {
        if self.places.is_empty() {
            return step as f32;
        }
        self.places.get(step as usize).copied().unwrap_or(self.length + 1.0)
    }

    /// The first step after a position.
    pub(super) fn behind(&self, place: f32) -> u32 {
        if self.places.is_empty() {
            return place.max(0.0) as u32 + 1;
        }
        self.places.partition_point(|p| *p <= place) as u32
    }

    pub(super) fn folds(&self) -> &[Fold] {
        &self.folds
    }

    /// The collapsed fold that contains a step.
    pub(super) fn fold_of(&self, step: u32) -> Option<Fold> {
        let n = self.folds.partition_point(|fold| fold.to < step);
        self.folds.get(n).copied().filter(|fold| fold.from <= step && !fold.open)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn idle_stretches_are_folded_and_every_step_keeps_its_order() {
        let busy: Vec<bool> = "-x.....xx..x......".chars().map(|c| c == 'x').collect();
        let steps = Steps::story(&busy, &[]);
        assert_eq!(steps.folds().iter().map(|f| (f.from, f.to)).collect::<Vec<_>>(), [(2, 6), (12, 17)]);
        assert_eq!([1, 2, 6, 7, 11, 12].map(|step| steps.place(step)), [1.0, 2.25, 2.25, 3.5, 7.5, 8.75]);
        assert_eq!((steps.length(), steps.fold_of(4).map(|f| f.from), steps.fold_of(9)), (9.0, Some(2), None));
        assert_eq!((steps.behind(0.5), steps.behind(1.0), steps.behind(2.5), steps.behind(99.0)), (1, 2, 7, 18));
        let opened = Steps::story(&busy, &[2]);
        assert_eq!((opened.place(6), opened.fold_of(4), opened.folds().len()), (6.0, None, 2));
        let even = Steps::even(17);
        assert_eq!((even.place(9), even.behind(9.5), even.length()), (9.0, 10, 17.0));
    }
}
