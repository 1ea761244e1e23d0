//! Positions of a log's steps. A step is *idle* if no message is sent or received in it. The
//! compressed axis collapses each long stretch of idle steps into a *gap*.

use std::iter::repeat_n;

/// Minimum number of steps in a gap.
const GAP_STEPS_MIN: usize = 4;
/// Width of a collapsed gap, in steps.
const GAP_WIDTH: f32 = 1.5;

/// A stretch of steps in which no message is sent or received.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct StepGap {
    /// Its first step, counted from 1.
    pub from: u32,
    /// Its last step, inclusive.
    pub to: u32,
    /// Whether the user has expanded it.
    pub expanded: bool,
}

/// Positions of steps, in step widths from the left.
#[derive(Clone, Debug, Default)]
pub struct StepAxis {
    /// The position of each step, by its number. Empty if the steps are evenly spaced.
    pub positions: Vec<f32>,
    pub gaps: Vec<StepGap>,
    pub length: f32,
}

impl StepAxis {
    pub fn even(count: u32) -> StepAxis {
        StepAxis {
            length: count as f32,
            ..StepAxis::default()
        }
    }

    /// Collapses the gaps, except those that start at a step in `opened`. `busy` says for each step
    /// whether it sends or receives a message. Steps count from 1, so `busy[0]` is ignored.
    pub fn compressed(busy: &[bool], opened: &[u32]) -> StepAxis {
        let mut axis = StepAxis {
            positions: vec![0.0],
            ..StepAxis::default()
        };
        while axis.positions.len() < busy.len() {
            let first = axis.positions.len();
            let idle = busy[first..].iter().take_while(|busy| !**busy).count();
            let is_gap = idle >= GAP_STEPS_MIN;
            let expanded = opened.contains(&(first as u32));
            if is_gap {
                axis.gaps.push(StepGap {
                    from: first as u32,
                    to: (first + idle - 1) as u32,
                    expanded,
                });
            }
            if is_gap && !expanded {
                axis.positions
                    .extend(repeat_n(axis.length + (GAP_WIDTH + 1.0) / 2.0, idle));
                axis.length += GAP_WIDTH;
            } else {
                for _ in 0..idle.max(1) {
                    axis.length += 1.0;
                    axis.positions.push(axis.length);
                }
            }
        }
        axis
    }

    pub fn position(&self, step: u32) -> f32 {
        if self.positions.is_empty() {
            return step as f32;
        }
        self.positions
            .get(step as usize)
            .copied()
            .unwrap_or(self.length + 1.0)
    }

    /// The first step after a position.
    pub fn first_step_after(&self, position: f32) -> u32 {
        if self.positions.is_empty() {
            return position.max(0.0) as u32 + 1;
        }
        self.positions.partition_point(|p| *p <= position) as u32
    }

    /// The collapsed gap that contains a step.
    pub fn collapsed_gap_at(&self, step: u32) -> Option<StepGap> {
        let n = self.gaps.partition_point(|gap| gap.to < step);
        self.gaps
            .get(n)
            .copied()
            .filter(|gap| gap.from <= step && !gap.expanded)
    }
}
