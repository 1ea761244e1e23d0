//! Points, lines and rectangles, in pixels.

/// A point, in pixels from the top left.
pub type Point = (f32, f32);

/// An axis-aligned rectangle with its top left corner at (`x`, `y`).
#[derive(Clone, Copy, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Rect {
    pub x: f32,
    pub y: f32,
    pub w: f32,
    pub h: f32,
}

impl Rect {
    pub(crate) fn right(&self) -> f32 {
        self.x + self.w
    }

    pub(crate) fn bottom(&self) -> f32 {
        self.y + self.h
    }

    #[inline]
    pub fn overlaps(&self, other: &Rect) -> bool {
        // This has no branches, since a processor cannot predict which comparison will fail.
        (self.x < other.right())
            & (other.x < self.right())
            & (self.y < other.bottom())
            & (other.y < self.bottom())
    }

    pub fn contains(&self, p: Point) -> bool {
        (self.x..=self.right()).contains(&p.0) && (self.y..=self.bottom()).contains(&p.1)
    }

    pub fn around(centre: Point, w: f32, h: f32) -> Rect {
        Rect {
            x: centre.0 - w / 2.0,
            y: centre.1 - h / 2.0,
            w,
            h,
        }
    }

    /// The rectangle with more room at its sides, and above and below.
    pub fn padded(self, dx: f32, dy: f32) -> Rect {
        Rect {
            x: self.x - dx,
            y: self.y - dy,
            w: self.w + 2.0 * dx,
            h: self.h + 2.0 * dy,
        }
    }

    /// The rectangle with its axes swapped.
    pub(crate) fn transposed(self) -> Rect {
        Rect {
            x: self.y,
            y: self.x,
            w: self.h,
            h: self.w,
        }
    }
}

/// Which way time runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Orientation {
    /// To the right: lanes are rows.
    #[default]
    Right,
    /// Downwards: lanes are columns.
    Down,
}

impl Orientation {
    /// A point's coordinates along and across the time axis. Applying this again gives the point back.
    pub(crate) fn time_first(self, (x, y): Point) -> Point {
        match self {
            Orientation::Right => (x, y),
            Orientation::Down => (y, x),
        }
    }

    /// Like [`Orientation::time_first`], for a rectangle.
    pub(crate) fn rect_time_first(self, rect: Rect) -> Rect {
        match self {
            Orientation::Right => rect,
            Orientation::Down => rect.transposed(),
        }
    }
}

pub fn distance(a: Point, b: Point) -> f32 {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    (dx * dx + dy * dy).sqrt()
}

/// Linear interpolation.
pub fn lerp(a: Point, b: Point, fraction: f32) -> Point {
    (a.0 + (b.0 - a.0) * fraction, a.1 + (b.1 - a.1) * fraction)
}

/// The unit vector from one point to another.
pub fn direction(from: Point, to: Point) -> Point {
    let length = distance(from, to).max(0.001);
    ((to.0 - from.0) / length, (to.1 - from.1) / length)
}

pub fn distance_to_segment(p: Point, a: Point, b: Point) -> f32 {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    let square = (dx * dx + dy * dy).max(0.001);
    let fraction = ((p.0 - a.0) * dx + (p.1 - a.1) * dy) / square;
    distance(p, lerp(a, b, fraction.clamp(0.0, 1.0)))
}

pub fn centre(rect: Rect) -> Point {
    (rect.x + rect.w / 2.0, rect.y + rect.h / 2.0)
}

/// The point of a path at which `progress` has a value, clamped to the path's ends. `progress` must
/// not decrease along the path.
pub(crate) fn point_on_path(path: &[Point], value: f32, progress: impl Fn(Point) -> f32) -> Point {
    let next = path[1..].partition_point(|&point| progress(point) < value) + 1;
    let next = next.min(path.len() - 1);
    let [from, to] = [path[next - 1], path[next]];
    let fraction = (value - progress(from)) / (progress(to) - progress(from)).max(1e-6);
    lerp(from, to, fraction.clamp(0.0, 1.0))
}
