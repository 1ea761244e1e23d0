//! The areas that marks, lines and texts cover, and an index that finds those which overlap.

use crate::scene::geometry::Orientation;
use crate::scene::geometry::{centre, direction, distance, lerp};
use crate::scene::{Point, Rect};
use std::ops::Range;

/// The length of a bucket along the time axis: a few marks or lines of text.
const BUCKET_PX: f32 = 32.0;
/// Everything beyond shares the last bucket, which bounds the memory for an absurd position.
const BUCKETS_MAX: usize = 100_000;

/// A rectangle at any angle, or a disc.
#[derive(Clone, Copy, Debug)]
pub struct Footprint {
    pub(crate) centre: Point,
    /// The unit vector along its width.
    pub(crate) along: Point,
    /// Half its width and height.
    pub(crate) half: Point,
    pub(super) is_disc: bool,
}

fn dot(a: Point, b: Point) -> f32 {
    a.0 * b.0 + a.1 * b.1
}

impl Footprint {
    pub(crate) fn rotated(centre: Point, along: Point, width: f32, height: f32) -> Footprint {
        Footprint {
            centre,
            along,
            half: (width / 2.0, height / 2.0),
            is_disc: false,
        }
    }

    pub fn of_rect(rect: Rect) -> Footprint {
        Footprint::rotated(centre(rect), (1.0, 0.0), rect.w, rect.h)
    }

    pub fn of_segment(from: Point, to: Point, width: f32) -> Footprint {
        let middle = lerp(from, to, 0.5);
        Footprint::rotated(middle, direction(from, to), distance(from, to), width)
    }

    pub fn disc(centre: Point, radius: f32) -> Footprint {
        Footprint {
            is_disc: true,
            ..Footprint::rotated(centre, (1.0, 0.0), 2.0 * radius, 2.0 * radius)
        }
    }

    /// The footprint with more room at its ends, and at its sides. A disc grows by the latter.
    pub(crate) fn padded(self, along: f32, across: f32) -> Footprint {
        let along = if self.is_disc { across } else { along };
        Footprint {
            half: (self.half.0 + along, self.half.1 + across),
            ..self
        }
    }

    /// An upright rectangle or a disc with its axes swapped.
    pub(crate) fn transposed(self) -> Footprint {
        Footprint {
            centre: (self.centre.1, self.centre.0),
            half: (self.half.1, self.half.0),
            ..self
        }
    }

    pub(crate) fn moved(self, dx: f32, dy: f32) -> Footprint {
        Footprint {
            centre: (self.centre.0 + dx, self.centre.1 + dy),
            ..self
        }
    }

    fn across(&self) -> Point {
        (-self.along.1, self.along.0)
    }

    /// The smallest upright rectangle around it.
    pub(crate) fn bounds(&self) -> Rect {
        let (cos, sin) = (self.along.0.abs(), self.along.1.abs());
        let width = 2.0 * (self.half.0 * cos + self.half.1 * sin);
        let height = 2.0 * (self.half.0 * sin + self.half.1 * cos);
        Rect::around(self.centre, width, height)
    }

    /// 0 for a point inside.
    pub(crate) fn distance_to(&self, point: Point) -> f32 {
        if self.is_disc {
            return (distance(self.centre, point) - self.half.0).max(0.0);
        }
        let offset = (point.0 - self.centre.0, point.1 - self.centre.1);
        let beyond_end = (dot(offset, self.along).abs() - self.half.0).max(0.0);
        let beyond_side = (dot(offset, self.across()).abs() - self.half.1).max(0.0);
        distance((0.0, 0.0), (beyond_end, beyond_side))
    }

    pub fn overlaps(&self, other: &Footprint) -> bool {
        if self.is_disc {
            return other.distance_to(self.centre) < self.half.0;
        }
        if other.is_disc {
            return other.overlaps(self);
        }
        // Two rectangles are apart exactly if the direction of one of their edges separates them.
        let offset = (
            other.centre.0 - self.centre.0,
            other.centre.1 - self.centre.1,
        );
        let (cos, sin) = (
            dot(self.along, other.along).abs(),
            dot(self.along, other.across()).abs(),
        );
        let (own, others) = (self.half, other.half);
        dot(offset, self.along).abs() < own.0 + others.0 * cos + others.1 * sin
            && dot(offset, self.across()).abs() < own.1 + others.0 * sin + others.1 * cos
            && dot(offset, other.along).abs() < others.0 + own.0 * cos + own.1 * sin
            && dot(offset, other.across()).abs() < others.1 + own.0 * sin + own.1 * cos
    }
}

/// A footprint with its value.
struct Entry<T> {
    footprint: Footprint,
    buckets: Range<usize>,
    value: T,
}

/// An entry in one bucket. Its bounds rule out most entries, so the bucket has them side by side.
#[derive(Clone, Copy)]
struct Slot {
    bounds: Rect,
    entry: usize,
    /// Whether the entry is in the previous bucket too.
    is_continued: bool,
}

/// Footprints with a value each, in buckets along the time axis.
pub struct FootprintIndex<T> {
    orientation: Orientation,
    entries: Vec<Entry<T>>,
    buckets: Vec<Vec<Slot>>,
    last_bucket: usize,
}

impl<T: Copy> FootprintIndex<T> {
    pub fn new(orientation: Orientation) -> FootprintIndex<T> {
        FootprintIndex {
            orientation,
            entries: Vec::new(),
            buckets: Vec::new(),
            last_bucket: BUCKETS_MAX,
        }
    }

    /// Lets all that lies beyond a position share one bucket. An arrow may end far outside the view.
    pub(crate) fn ending_at(self, end: f32) -> FootprintIndex<T> {
        FootprintIndex {
            last_bucket: ((end / BUCKET_PX) as usize).min(BUCKETS_MAX),
            ..self
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.entries.len()
    }

    /// Removes the latest entries.
    pub(crate) fn truncate(&mut self, len: usize) {
        for entry in self.entries.drain(len..) {
            for bucket in entry.buckets {
                self.buckets[bucket].pop();
            }
        }
    }

    fn buckets_of(&self, bounds: &Rect) -> Range<usize> {
        let bounds = self.orientation.rect_time_first(*bounds);
        let bucket = |at: f32| ((at / BUCKET_PX) as usize).min(self.last_bucket);
        bucket(bounds.x)..bucket(bounds.right()) + 1
    }

    pub fn insert(&mut self, footprint: Footprint, value: T) {
        let bounds = footprint.bounds();
        let buckets = self.buckets_of(&bounds);
        if self.buckets.len() < buckets.end {
            self.buckets.resize(buckets.end, Vec::new());
        }
        for bucket in buckets.clone() {
            self.buckets[bucket].push(Slot {
                bounds,
                entry: self.entries.len(),
                is_continued: bucket > buckets.start,
            });
        }
        self.entries.push(Entry {
            footprint,
            buckets,
            value,
        });
    }

    /// Calls `visit` once for each entry that overlaps a footprint.
    pub fn visit_overlapping(&self, footprint: &Footprint, mut visit: impl FnMut(&Footprint, T)) {
        self.any_overlapping(footprint, |other, value| {
            visit(other, value);
            false
        });
    }

    /// Whether `is_wanted` accepts an entry that overlaps a footprint.
    pub(crate) fn any_overlapping(
        &self,
        footprint: &Footprint,
        mut is_wanted: impl FnMut(&Footprint, T) -> bool,
    ) -> bool {
        let bounds = footprint.bounds();
        let Range { start, end } = self.buckets_of(&bounds);
        for bucket in start..end.min(self.buckets.len()) {
            for slot in &self.buckets[bucket] {
                // An entry counts in the first bucket that it shares with the footprint.
                let is_seen = slot.is_continued & (bucket > start);
                if is_seen | !slot.bounds.overlaps(&bounds) {
                    continue;
                }
                let entry = &self.entries[slot.entry];
                if entry.footprint.overlaps(footprint) && is_wanted(&entry.footprint, entry.value) {
                    return true;
                }
            }
        }
        false
    }
}
