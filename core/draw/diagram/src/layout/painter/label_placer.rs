//! Places labels where they cover no mark or text, and cross as few arrows as possible.

use crate::scene::{Point, Rect};
use std::ops::{ControlFlow, RangeInclusive};

/// The width of a column of the lookup table, roughly that of a label.
const COLUMN_PX: f32 = 56.0;
/// Bounds the table of a viewport without a real width. Everything beyond shares the last column,
/// which is slow.
const COLUMNS_MAX: f32 = 100_000.0;
/// Where more long lines pass, crossings are estimated from a sample.
const LONG_LINES_MAX: usize = 64;
/// The free room at the sides of a label.
const MARGIN_PX: f32 = 2.5;
/// The cost of a place that must not be used.
pub const FORBIDDEN: f32 = 1e6;

/// The round of a line that is no arrow, and that a label may cover at a cost.
pub(crate) const NO_ROUND: usize = usize::MAX;

/// Which place a search returns. The choice of a wording only asks whether there is one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Search {
    Any,
    Cheapest,
}

/// The width and height of a label, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Size {
    pub(crate) w: f32,
    pub(crate) h: f32,
}

#[derive(Clone, Copy, Debug)]
struct Segment {
    from: Point,
    to: Point,
    top: f32,
    bottom: f32,
    first_column: usize,
    cost: f32,
    /// The round of arrows that it belongs to.
    round: usize,
}

#[derive(Clone, Debug, Default)]
struct Column {
    areas: Vec<(Rect, f32)>,
    segments: Vec<Segment>,
    long_lines: usize,
}

/// What is drawn where, and what it costs to cover it.
#[derive(Debug)]
pub struct LabelPlacer {
    columns: Vec<Column>,
    pub(crate) bounds: Rect,
}

impl LabelPlacer {
    pub fn new(bounds: Rect) -> LabelPlacer {
        LabelPlacer {
            columns: vec![
                Column::default();
                (bounds.w / COLUMN_PX).clamp(0.0, COLUMNS_MAX) as usize + 1
            ],
            bounds,
        }
    }

    fn column(&self, x: f32) -> usize {
        (((x - self.bounds.x) / COLUMN_PX).max(0.0) as usize).min(self.columns.len() - 1)
    }

    fn columns_of(&self, left: f32, right: f32) -> RangeInclusive<usize> {
        self.column(left)..=self.column(right)
    }

    /// Keeps all labels off an area.
    pub fn reserve(&mut self, rect: Rect) {
        self.add_area(rect, FORBIDDEN);
    }

    pub fn add_area(&mut self, rect: Rect, cost: f32) {
        for column in self.columns_of(rect.x, rect.right()) {
            self.columns[column].areas.push((rect, cost));
        }
    }

    pub fn add_line(&mut self, from: Point, to: Point, cost: f32, round: usize) {
        let columns = self.columns_of(from.0.min(to.0), from.0.max(to.0));
        let segment = Segment {
            from,
            to,
            top: from.1.min(to.1),
            bottom: from.1.max(to.1),
            first_column: *columns.start(),
            cost,
            round,
        };
        for column in columns {
            self.columns[column].long_lines += usize::from(to.0 - from.0 > 8.0 * COLUMN_PX);
            self.columns[column].segments.push(segment);
        }
    }

    /// The total cost of the lines through a rectangle, except those of one round.
    pub fn crossings(&self, rect: &Rect, except: Option<usize>) -> f32 {
        let mut total = 0.0;
        self.visit_crossings(rect, except, &mut |cost| {
            total += cost;
            ControlFlow::Continue(())
        });
        total
    }

    /// Passes on the cost of each such line. A live diagram asks this thousands of times in a frame.
    fn visit_crossings(
        &self,
        rect: &Rect,
        except: Option<usize>,
        visit: &mut dyn FnMut(f32) -> ControlFlow<()>,
    ) {
        let top = rect.y;
        let bottom = rect.bottom();
        let first = self.column(rect.x);
        for (position, column) in (first..).zip(&self.columns[first..=self.column(rect.right())]) {
            let stride = column.long_lines / LONG_LINES_MAX + 1;
            let mut next = 0;
            while let Some(line) = column.segments.get(next) {
                next += stride;
                // A column spans all lanes, so the heights rule out most of its lines.
                if line.bottom < top || line.top > bottom || Some(line.round) == except {
                    continue;
                }
                // A line that spans several columns counts in the first one that it shares with the
                // rectangle.
                let is_first = position == first || position == line.first_column;
                if is_first && crosses(line, rect) && visit(line.cost * stride as f32).is_break() {
                    return;
                }
            }
        }
    }

    /// Whether no arrow passes through a rectangle.
    pub(crate) fn is_off_arrows(&self, rect: &Rect) -> bool {
        let mut is_off = true;
        self.visit_crossings(rect, Some(NO_ROUND), &mut |cost| {
            is_off = cost == 0.0;
            if is_off {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        });
        is_off
    }

    /// The cost of the dearest area under a rectangle; [`FORBIDDEN`] if it sticks out of the
    /// bounds.
    pub fn cover(&self, rect: &Rect) -> f32 {
        if !self.bounds.contains((rect.x, rect.y))
            || !self.bounds.contains((rect.right(), rect.bottom()))
        {
            return FORBIDDEN;
        }
        let mut dearest = 0.0;
        for column in &self.columns[self.columns_of(rect.x, rect.right())] {
            for (area, cost) in &column.areas {
                if *cost > dearest && area.overlaps(rect) {
                    dearest = *cost;
                }
            }
        }
        dearest
    }

    /// The whole cost of a place, unless it reaches `limit`.
    pub(crate) fn cost_below(&self, rect: &Rect, penalty: f32, limit: f32) -> Option<f32> {
        let below = |cost: f32| (cost < limit).then_some(cost);
        let covered = below(below(penalty)? + self.cover(rect))?;
        below(covered + self.crossings(rect, None))
    }

    /// The cheapest candidate below `cost_max`, with its cost. Each candidate comes with a penalty
    /// of its own.
    pub fn cheapest(
        &self,
        candidates: &mut dyn Iterator<Item = (Rect, f32)>,
        cost_max: f32,
    ) -> Option<(Rect, f32)> {
        let mut best: Option<(Rect, f32)> = None;
        for (rect, penalty) in candidates {
            let limit = best.map_or(cost_max, |(_, cost)| cost);
            if let Some(cost) = self.cost_below(&rect, penalty, limit) {
                best = Some((rect, cost));
            }
        }
        best
    }

    /// Like [`LabelPlacer::place`], among the candidates that lie on no arrow.
    pub(crate) fn place_off_arrows(
        &mut self,
        candidates: impl Iterator<Item = (Rect, f32)>,
        cost_max: f32,
    ) -> Option<Rect> {
        let mut clear = candidates.filter(|(rect, _)| self.is_off_arrows(rect));
        let (rect, _) = self.cheapest(&mut clear, cost_max)?;
        self.reserve(rect.padded(MARGIN_PX, 0.0));
        Some(rect)
    }

    /// The same for a text that has to be written. If a place off the arrows would cost
    /// `detour_max` or more, it takes the cheapest of all.
    pub(crate) fn place_anyhow(
        &mut self,
        candidates: &[(Rect, f32)],
        detour_max: f32,
    ) -> Option<Rect> {
        self.place_off_arrows(candidates.iter().copied(), detour_max)
            .or_else(|| self.place(&mut candidates.iter().copied(), FORBIDDEN))
    }

    /// Reserves the cheapest candidate, with a margin at its sides.
    pub fn place(
        &mut self,
        candidates: &mut dyn Iterator<Item = (Rect, f32)>,
        cost_max: f32,
    ) -> Option<Rect> {
        let (rect, _) = self.cheapest(candidates, cost_max)?;
        self.reserve(rect.padded(MARGIN_PX, 0.0));
        Some(rect)
    }
}

/// Whether a line passes through a rectangle.
fn crosses(line: &Segment, rect: &Rect) -> bool {
    let mut enter = 0.0_f32;
    let mut leave = 1.0_f32;
    for (start, end, low, length) in [
        (line.from.0, line.to.0, rect.x, rect.w),
        (line.from.1, line.to.1, rect.y, rect.h),
    ] {
        // Along an axis on which the line does not move, these are infinite, and have the same sign
        // if it misses.
        let a = (low - start) / (end - start);
        let b = (low + length - start) / (end - start);
        enter = enter.max(a.min(b));
        leave = leave.min(a.max(b));
    }
    enter <= leave
}
