//! A story axis that grows with its run, at a readable density. What it has placed never moves.
//!
//! New items are spaced together with the last placed ones, so the cost does not depend on the
//! length of the run. The time after the last item is the *tail*. It shows the latest heartbeats,
//! and shrinks to an ordinary gap when something happens.

use super::items::{self, Interval, Item};
use super::spacing::MARGIN_PX;
use super::{AxisScale, Knot, Spacing};
use crate::layout::axis::{Draft, axis_length};
use crate::layout::framing::{Framing, laptop_height};
use crate::layout::placement::Room;
use crate::layout::view::DiagramView;
use crate::select::selection::Background;
use crate::select::source::Source;
use crate::select::times::{Axis, Times};
use lightcone_trace::RecordId;
use std::rc::Rc;

/// The width of a message delay in the scenario's own network, and its limits in any other.
const DELAY_PX: f64 = 42.0;
const DELAY_PX_LIMITS: (f64, f64) = (28.0, 110.0);
/// A longer wait is drawn like this many message delays.
const GAP_DELAYS_MAX: f64 = 1.3;
/// How far back placed items are spaced together with new ones. No label or heading reaches
/// further, so earlier items cannot push a new one.
const CONTEXT_PX: f32 = 300.0;
/// Heartbeats have no marks, so they need only this share of the usual width.
const TAIL_SCALE: f64 = 0.65;
/// The widest tail, in pixels and as a share of the visible axis.
const TAIL_PX_MAX: f64 = 170.0;
const TAIL_SHARE_MAX: f64 = 0.3;
/// Room after the current time, in which new marks appear before the picture has scrolled.
const LEAD_PX: f32 = 18.0;
/// A live run grows by this share of the visible axis at once. In between, the picture stands
/// still, so it is easy to read and to click, and only its end is painted again.
const STRIDE_SHARE: f32 = 0.12;
/// A timeline scrolls, so its labels may take some room. A slow arrow is not worth a long detour.
const ROOM: Room = Room {
    push_price: 2.5,
    push_max: 140.0,
    straightening_max: 0.0,
};

/// What stands above the lanes where a step begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepHeading {
    pub id: RecordId,
    /// Counted from 1.
    pub number: usize,
    pub text: String,
    /// Written where `text` has no room.
    pub short_text: String,
}

/// How time maps to pixels while the network has one delay.
#[derive(Clone, Copy, Debug)]
struct Density {
    delay_us: f64,
    delay_px: f64,
}

impl Density {
    /// The density just before a record. A slower network gets flatter arrows. The width grows only with
    /// the square root of the delay, since otherwise one round would fill the screen.
    fn at(times: Times, id: RecordId) -> Density {
        let delay_us = times.delay_us_before(id);
        let delay_px = DELAY_PX * (delay_us / times.delay_us()).sqrt();
        Density {
            delay_us,
            delay_px: delay_px.clamp(DELAY_PX_LIMITS.0, DELAY_PX_LIMITS.1),
        }
    }

    fn gap_px(self, us: f64) -> f64 {
        (us / self.delay_us).min(GAP_DELAYS_MAX) * self.delay_px
    }
}

#[derive(Clone, Debug)]
pub struct Timeline {
    /// The scale of the placed items, without the tail.
    placed: AxisScale,
    /// The number of records that have been read.
    record_count: RecordId,
    /// How far the placed marks and words reach.
    needed_px: f32,
    /// The length of the axis in pixels. It never shrinks while the run grows, so that the picture
    /// only scrolls one way.
    length: f32,
}

impl Default for Timeline {
    fn default() -> Timeline {
        let origin = Knot {
            units: 0.0,
            us: 0.0,
            px: MARGIN_PX,
        };
        let edge = Knot {
            units: -1.0,
            px: 0.0,
            ..origin
        };
        Timeline {
            placed: AxisScale {
                knots: vec![edge, origin],
                positions: Vec::new(),
                silences: Vec::new(),
                records: 0..RecordId::MAX,
                is_to_scale: false,
                squeezed_for: None,
            },
            record_count: 0,
            needed_px: 0.0,
            length: 0.0,
        }
    }
}

impl Timeline {
    /// Forgets all but the first `record_count` records, because the others will change.
    pub fn truncate(&mut self, record_count: RecordId) {
        if record_count >= self.record_count {
            return;
        }
        let AxisScale {
            knots, positions, ..
        } = &mut self.placed;
        positions.retain(|&(id, _)| id < record_count);
        let end_px = positions
            .iter()
            .map(|&(_, px)| px)
            .fold(MARGIN_PX, f32::max);
        knots.retain(|knot| knot.px <= end_px);
        // The last instant is read again, to find the length that its words need.
        self.record_count = positions.last().map_or(0, |&(id, _)| id);
        self.needed_px = 0.0;
        self.length = 0.0;
    }

    /// The first record whose heading [`Timeline::extend`] needs.
    pub fn context_start(&self) -> RecordId {
        let from_px = self.last_knot().px - CONTEXT_PX;
        let earlier = self.placed.positions.iter().rfind(|&&(_, px)| px < from_px);
        earlier.map_or(0, |&(id, _)| id)
    }

    pub(crate) fn grow(&mut self, source: Source, view: &DiagramView, is_live: bool) -> Framing {
        let times = source.times();
        let record_count = times.record_count();
        self.truncate(record_count);
        if source.has_news(&view.selection, self.record_count) {
            self.place_new_items(source, view);
        }
        self.record_count = record_count;

        let axis_px = axis_length(&view.lanes(source), view);
        let heartbeats_px = is_live.then(|| TAIL_PX_MAX.min(TAIL_SHARE_MAX * f64::from(axis_px)));
        let (mut scale, background) = self.with_tail(times, heartbeats_px);
        let now = scale.knots[scale.knots.len() - 1];
        let needed = self.needed_px.max(now.px + LEAD_PX);
        if needed > self.length.max(axis_px) {
            let stride = if is_live { STRIDE_SHARE * axis_px } else { 0.0 };
            self.length = needed + stride;
        }
        scale.knots.push(Knot {
            units: now.units + times.delay_us(),
            us: now.us,
            px: self.length.max(axis_px),
        });
        Framing {
            scale: Some(Rc::new(scale)),
            axis_px: axis_px.into(),
            background,
        }
    }

    fn last_knot(&self) -> Knot {
        self.placed.knots[self.placed.knots.len() - 1]
    }

    fn place_new_items(&mut self, source: Source, view: &DiagramView) {
        let selected = source.records(&view.selection);
        let records = self.context_start().clamp(selected.start, selected.end)..selected.end;
        self.placed.records = view.selection.records.clone();
        let drawing = view.drawing_of(source, records, usize::MAX);
        let draft = Draft::new(source, view, drawing, laptop_height(source, view));
        let mut items = items::collect(&draft, view);
        let old_count = self.fix_old_items(&mut items);
        for i in old_count..items.len() {
            let wait_us = items[i].at_us.saturating_sub(items[i - 1].at_us);
            let px = Density::at(source.times(), items[i].id).gap_px(wait_us as f64) as f32;
            items[i].interval = Interval::Elastic { px, stretch: 0.0 };
        }

        let mut spacing = Spacing::of_items(draft, items);
        spacing.limit_work(view.selection.wording);
        let (positions, length) = spacing.place_closely(ROOM);
        for (item, px) in spacing.items.iter().zip(&positions).skip(old_count) {
            if self.placed.px_of_record(item.id).is_none() {
                self.placed.positions.push((item.id, *px));
            }
            push_knot(
                &mut self.placed.knots,
                Knot {
                    units: item.units,
                    us: item.at_us as f64,
                    px: *px,
                },
            );
        }
        self.needed_px = length;
    }

    /// Pins the items up to the last placed record, and inserts an anchor after them from which the
    /// new items continue. Returns the number of pinned items, including the anchor.
    fn fix_old_items(&self, items: &mut Vec<Item>) -> usize {
        let last_placed = self.placed.positions.last().map(|&(id, _)| id);
        let count = items.partition_point(|item| Some(item.id) <= last_placed);
        for item in &mut items[..count] {
            // A message that only later turned out to matter was never placed. Pin it by its time.
            let by_time = || self.placed.px_at_time(item.at_us as f64) as f32;
            item.fixed_px = Some(self.placed.px_of_record(item.id).unwrap_or_else(by_time));
        }
        let end = self.last_knot();
        let anchor = Item {
            id: last_placed.unwrap_or(0),
            at_us: end.us as u64,
            fixed_px: Some(end.px),
            is_sequential: true,
            ..Item::default()
        };
        items.insert(count, anchor);
        count + 1
    }

    /// The placed scale, extended to the end of the run. `heartbeats_px` is the room for the latest
    /// heartbeats, or `None` if they are not shown.
    fn with_tail(&self, times: Times, heartbeats_px: Option<f64>) -> (AxisScale, Background) {
        let start = self.last_knot();
        let end_us = times.end_us().max(times.last_us()) as f64;
        let density = Density::at(times, times.record_count());
        let knot = |us: f64, px: f64| Knot {
            units: times.units_at(Axis::Story, us),
            us,
            px: start.px + px as f32,
        };

        let mut scale = self.placed.clone();
        let mut background = Background::Skipped;
        let mut tail_px = density.gap_px(end_us - start.us);
        if let Some(room_px) = heartbeats_px
            && times.last_send_us().is_some_and(|us| us as f64 > start.us)
        {
            let px_per_us = TAIL_SCALE * density.delay_px / density.delay_us;

            let from_us = start.us.max(end_us - room_px / px_per_us);
            // All earlier idle time shares a margin.
            let margin_px = f64::from(MARGIN_PX).min((from_us - start.us) * px_per_us);
            push_knot(&mut scale.knots, knot(from_us, margin_px));
            tail_px = tail_px.max(margin_px + (end_us - from_us) * px_per_us);
            background = Background::DrawnAfter(from_us as u64);
        }
        push_knot(&mut scale.knots, knot(end_us, tail_px));
        (scale, background)
    }
}

/// Adds a knot if it lies beyond the last one.
fn push_knot(knots: &mut Vec<Knot>, knot: Knot) {
    let last = knots[knots.len() - 1];
    if knot.px > last.px || knot.us > last.us {
        knots.push(Knot {
            // Every knot needs units of its own, or the map could not be inverted.
            units: knot.units.max(last.units + 0.01),
            us: knot.us.max(last.us),
            px: knot.px.max(last.px),
        });
    }
}
