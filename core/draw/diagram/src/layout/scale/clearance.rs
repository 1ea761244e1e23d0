//! Keeps straight arrows off foreign marks while the axis is spaced.
//!
//! When an arrow ends, all marks that it could pass have been placed. So it is enough to move its
//! end on until it clears them, and to keep later marks beyond the places where it crosses a lane.

use crate::layout::view::DiagramView;
use crate::select::lanes::Lanes;

/// The height of a diagram is not known yet, so this assumes the distance from the first lane to the
/// last on a laptop. With more room, an arrow only gets steeper.
const LANES_HEIGHT: f32 = 180.0;
/// The least distance between two lanes on screen and in a figure, and the largest.
const LANE_DISTANCES_MIN: [f32; 2] = [34.0, 52.0];
const LANE_DISTANCE_MAX: f32 = 84.0;
const TRACK_DISTANCE: f32 = 18.0;
/// Half the height of a mark and of a chip, with some clearance.
pub(super) const MARK_REACH: f32 = 6.0;
pub(super) const CHIP_REACH: f32 = 12.0;
/// The free room beside a mark.
pub(super) const MARK_CLEARANCE: f32 = 3.5;
/// An arrow that would have to end further away curves instead.
const PUSH_MAX: f32 = 90.0;
/// An arrow looks at only so many of the latest marks of each lane, which keeps a pass linear.
const MARKS_SEARCHED_MAX: usize = 12;
/// Clearing one mark may lead into the next, but seldom more often than this.
const PUSHES_MAX: usize = 4;

/// An arrow between two lanes, without its end.
#[derive(Clone, Copy)]
pub(super) struct Ray {
    pub(super) start_px: f32,
    /// Those of the sender and the receiver.
    pub(super) lanes: [usize; 2],
}

/// What a mark or a chip covers of its lane.
#[derive(Clone, Copy)]
pub(super) struct Obstacle {
    pub(super) left: f32,
    pub(super) right: f32,
    /// Half its height.
    pub(super) reach: f32,
}

/// The assumed position of each lane across the axis.
pub(super) fn lane_positions(lanes: &Lanes, view: &DiagramView) -> Vec<f32> {
    let distance = (LANES_HEIGHT / (lanes.count().max(2) - 1) as f32).clamp(
        LANE_DISTANCES_MIN[usize::from(view.footer)],
        LANE_DISTANCE_MAX,
    );
    let positions = lanes.all.iter().scan(0.0, |y, lane| {
        *y += if lane.is_continuation {
            TRACK_DISTANCE
        } else {
            distance
        };
        Some(*y)
    });
    positions.collect()
}

/// The marks of each lane during one pass.
pub(super) struct Clearance<'a> {
    lane_ys: &'a [f32],
    obstacles: Vec<Vec<Obstacle>>,
}

impl<'a> Clearance<'a> {
    pub(super) fn new(lane_ys: &'a [f32]) -> Clearance<'a> {
        Clearance {
            lane_ys,
            obstacles: vec![Vec::new(); lane_ys.len()],
        }
    }

    pub(super) fn add(&mut self, lane: usize, obstacle: Obstacle) {
        self.obstacles[lane].push(obstacle);
    }

    /// The shares of its way at which an arrow comes within `reach` of a lane, and leaves it.
    fn shares(&self, ray: Ray, lane: usize, reach: f32) -> [f32; 2] {
        let [from, to] = ray.lanes.map(|lane| self.lane_ys[lane]);
        let distance = (self.lane_ys[lane] - from).abs();
        [-reach, reach].map(|offset| ((distance + offset) / (to - from).abs()).clamp(0.01, 1.0))
    }

    /// The lanes after the sender's, up to the receiver's.
    fn lanes_reached(ray: Ray) -> impl Iterator<Item = usize> {
        let [from, to] = ray.lanes;
        (from.min(to)..=from.max(to)).filter(move |&lane| lane != from)
    }

    /// The first position from `least` on at which an arrow can end without touching a mark.
    pub(super) fn clear_end(&self, ray: Ray, least: f32) -> f32 {
        let mut width = least - ray.start_px;
        for _ in 0..PUSHES_MAX {
            let before = width;
            for lane in Clearance::lanes_reached(ray) {
                let latest = self.obstacles[lane].iter().rev().take(MARKS_SEARCHED_MAX);
                for obstacle in latest.take_while(|obstacle| obstacle.right > ray.start_px) {
                    let [enters, leaves] = self.shares(ray, lane, obstacle.reach);
                    if ray.start_px + enters * width < obstacle.right
                        && ray.start_px + leaves * width > obstacle.left
                    {
                        width = (obstacle.right + 0.1 - ray.start_px) / enters;
                    }
                }
            }
            if width == before {
                break;
            }
        }
        let end = (ray.start_px + width).max(least);
        if end - least <= PUSH_MAX { end } else { least }
    }

    /// The share of its way at which an arrow between two lanes is in the middle of a gap. A gap has
    /// the number of the lane above it.
    pub(super) fn share_at_gap(&self, [top, bottom]: [usize; 2], goes_up: bool, gap: usize) -> f32 {
        let middle = f32::midpoint(self.lane_ys[gap], self.lane_ys[gap + 1]);
        let share = (middle - self.lane_ys[top]) / (self.lane_ys[bottom] - self.lane_ys[top]);
        if goes_up { 1.0 - share } else { share }
    }

    /// Where an arrow is far enough from its sender's lane for a chip.
    pub(super) fn departure(&self, ray: Ray, end_px: f32) -> f32 {
        let [_, leaves] = self.shares(ray, ray.lanes[0], CHIP_REACH + MARK_CLEARANCE);
        ray.start_px + (leaves * (end_px - ray.start_px)).min(PUSH_MAX)
    }

    /// The lanes that an arrow crosses, each with the stretch of its band that the arrow takes.
    pub(super) fn crossings(
        &self,
        ray: Ray,
        end_px: f32,
    ) -> impl Iterator<Item = (usize, [f32; 2])> {
        let crossed = Clearance::lanes_reached(ray).filter(move |&lane| lane != ray.lanes[1]);
        crossed.map(move |lane| {
            let shares = self.shares(ray, lane, MARK_REACH);
            (
                lane,
                shares.map(|share| ray.start_px + share * (end_px - ray.start_px)),
            )
        })
    }
}
