//! Finds an [`AxisScale`]: the largest number of pixels per microsecond at which everything has its
//! room.
//!
//! One pass from left to right places each instant at its time, or further right if a mark, a
//! clock, the word of a band or the label of an arrow needs that. The length of the result grows
//! with the scale, so bisection finds it.
//!
//! An *instant* is a sequence of items with the same time. It is *pushed* if it lies to the right
//! of where its time would put it. A *gap* is the space between two neighbouring lanes.

use super::clearance::{
    CHIP_REACH, Clearance, MARK_CLEARANCE, MARK_REACH, Obstacle, Ray, lane_positions,
};
use super::items::ArrowNeed;
use super::items::LabelNeed;
use super::items::{
    BandNeed, Collector, HEADING_PADDING, Interval, Item, ItemKind, SILENCE_DELAYS_MIN,
    SILENCE_SHARE_MIN, WORD_PADDING,
};
use super::{AxisScale, Knot, Silence};
use crate::layout::painter::MARK_SPACING;
use crate::layout::view::DiagramView;
use crate::select::drawing::Drawing;
use crate::select::steps::KeyEvent;
use crate::select::times::Axis;
use lightcone_trace::RecordId;

/// The least horizontal extent of an arrow, so that it visibly points forwards.
const SLANT_PX: f32 = 7.0;
/// Room before the first mark and after the last.
pub(super) const MARGIN_PX: f32 = 14.0;
/// A picture starts at time 0 if that adds less than this share of its time. Such a short lead
/// needs no grey column.
const LEAD_SHARE_MAX: f64 = SILENCE_SHARE_MIN;
/// If marks would be pushed by more than this share of the length, long intervals shrink to make
/// room.
const DISTORTION_MAX: f32 = 0.1;
/// The share of the scale that must remain after making room for the longest wordings.
const AMPLE_SCALE_MIN: f64 = 0.88;
/// Intervals keep their length up to this many message delays.
const TO_SCALE_DELAYS: f64 = 2.5;
/// The number of times that the search for the scale halves its range.
const BISECTION_STEPS: usize = 16;
/// Only this many items of an instant decide where it starts.
const ALIGNED_ITEMS_MAX: usize = 64;
/// How many items back the search for an earlier mark on the same lane goes, within an instant.
const LOOKBACK_ITEMS_MAX: usize = 16;
/// How far chips make way for the arrows that leave their event.
const CHIP_LEAD_MAX: f32 = 48.0;
/// The shares of their width that labels try where room is tight. With less than all, some still
/// fit on the other side of their arrows.
const TIGHT_SHARES: [f32; 4] = [1.0, 0.75, 0.5, 0.25];
/// The margin on each side of a grey column.
const SILENCE_MARGIN_PX: f32 = 9.0;

/// How much room words get. Marks and clocks always get theirs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LabelRoom {
    /// No room for words.
    Bare,
    /// Each word of a band once on each lane, and each label once.
    Tight,
    /// A short wording in every band, and every label.
    Readable,
    /// The longest wording in every band.
    Ample,
}

/// The settings of one pass from left to right.
#[derive(Clone, Copy, Debug)]
struct Pass {
    px_per_us: f64,
    /// The longest interval that is drawn to scale. Longer ones shrink.
    to_scale_us: f64,
    label_room: LabelRoom,
    /// The share of their width that labels get if room is tight.
    label_share: f32,
}

impl Pass {
    /// The pass in which time takes no room.
    fn shortest(label_room: LabelRoom) -> Pass {
        Pass {
            px_per_us: 0.0,
            to_scale_us: f64::MAX,
            label_room,
            label_share: TIGHT_SHARES[TIGHT_SHARES.len() - 1],
        }
    }
}

/// What is known about a lane during a pass.
#[derive(Clone, Copy, Debug, Default)]
struct LaneCursor {
    /// The right edge of the last mark or chip.
    edge: f32,
    /// The right edges of the last two clocks. They alternate between above and below the lane.
    clock_edges: [f32; 2],
    band: BandNeed,
    band_start: f32,
    /// The widest stretch without a mark in the current band.
    widest_gap: f32,
    /// The position of the last mark on any track of the process. Only its first track keeps this.
    process_px: f32,
}

impl LaneCursor {
    fn add_mark(&mut self, centre: f32, half_width: f32) {
        self.widest_gap = self
            .widest_gap
            .max(centre - half_width - self.edge.max(self.band_start));
        self.edge = centre + half_width;
    }

    /// The least position at which the current band may end.
    fn band_end_min(&self, label_room: LabelRoom) -> f32 {
        let needed = self.band.word_px[label_room as usize];
        if self.band.is_solid {
            self.band_start + needed
        } else if needed > self.widest_gap {
            // The word fits between none of the band's marks, so it needs room after the last.
            self.edge.max(self.band_start) + needed
        } else {
            0.0
        }
    }
}

/// The result of a pass.
struct Placement {
    /// The position of each item.
    px: Vec<f32>,
    length: f32,
    /// How far instants were pushed from their times, in total.
    pushed: f32,
}

/// Spaces all instants equally, for a run in which only their order has a meaning.
fn space_by_order(items: &mut [Item]) {
    for instant in items.chunk_by_mut(|a, b| a.at_us == b.at_us) {
        instant[0].interval = Interval::Elastic {
            px: 0.0,
            stretch: 1.0,
        };
    }
}

/// Everything that needs room along the axis of a view.
pub(crate) struct Spacing {
    pub(super) items: Vec<Item>,
    /// The bands that the lanes start with.
    first_bands: Vec<BandNeed>,
    records: std::ops::Range<RecordId>,
    /// The times beyond which the margins must not reach, because other events are there.
    bounds_us: (u64, u64),
    delay_us: f64,
    /// The length of a row, if the picture wraps; no mark may straddle two rows.
    row_px: f32,
    is_wrapped: bool,
    has_columns: bool,
    lane_ys: Vec<f32>,
    /// How much of its room a heading gives up when there is little.
    heading_saving: f32,
    /// Whether a label fits below each lane. Between two tracks, none does.
    label_gaps: Vec<bool>,
    /// For each lane, the first track of its process.
    first_tracks: Vec<usize>,
}

impl Spacing {
    /// `end_us` extends the axis beyond the last mark.
    pub(crate) fn new(drawing: &Drawing, view: &DiagramView, end_us: Option<u64>) -> Spacing {
        let times = drawing.times();
        let records = drawing.records.clone();
        let (mut collector, first_bands) = Collector::collect(drawing, view);
        let items = &mut collector.items;

        let instant = |id: RecordId, at_us: u64| Item {
            id,
            at_us,
            units: times.units_at(Axis::Story, at_us as f64),
            ..Item::default()
        };
        let first_us = items.first().map_or(0, |item| item.at_us);
        let last_us = items.last().map_or(0, |item| item.at_us);
        // On screen, the axis should not shift when the user adds the first event. So it starts at
        // time 0 even if that event comes a few message delays later.
        let on_screen_us = end_us.map_or(0.0, |_| SILENCE_DELAYS_MIN * times.delay_us());
        let lead_max_us = on_screen_us.max(LEAD_SHARE_MAX * last_us as f64);
        let has_short_lead = records.start == 0 && first_us > 0 && (first_us as f64) < lead_max_us;
        if items.is_empty() || has_short_lead {
            items.insert(0, instant(0, drawing.time_before().unwrap_or(0)));
        }

        // Held messages need room for their arrows.
        let ends_with_held = records.end >= times.record_count() && times.ends_with_held_message();
        let end_us = end_us.or(ends_with_held.then_some(times.end_us()));
        if let Some(end_us) = end_us
            && end_us > last_us
        {
            items.push(instant(RecordId::MAX, end_us));
        }

        collector.link_arrows();
        collector.classify_intervals();
        if times.is_only_order() {
            space_by_order(&mut collector.items);
        }
        Spacing::of_items(collector, first_bands)
    }

    pub(super) fn of_items(collector: Collector<'_>, first_bands: Vec<BandNeed>) -> Spacing {
        let Collector {
            times,
            view,
            drawing,
            ..
        } = collector;
        let records = drawing.records.clone();
        let bounds_us = (
            drawing.time_before().unwrap_or(0),
            drawing.time_of(records.end).unwrap_or(u64::MAX),
        );
        let has_columns = collector.items.iter().any(|item| item.heading_px > 0.0);

        let heading_saving = if view
            .selection
            .excerpt
            .events
            .iter()
            .any(KeyEvent::is_automatic)
        {
            // With automatic steps, each column has a number, so a heading can give up less.
            HEADING_PADDING / 6.0
        } else {
            HEADING_PADDING / 2.0
        };
        let lanes_below = drawing.lanes.all.iter().skip(1);
        let label_gaps = lanes_below
            .map(|below| !below.is_continuation)
            .chain([true])
            .collect();
        let first_tracks = (0..drawing.lanes.all.len())
            .map(|lane| drawing.lanes.tracks_around(lane).start)
            .collect();

        Spacing {
            items: collector.items,
            first_bands,
            records,
            bounds_us,
            delay_us: times.delay_us(),
            row_px: 1_000.0,
            is_wrapped: false,
            has_columns,
            lane_ys: lane_positions(&drawing.lanes, view),
            heading_saving,
            label_gaps,
            first_tracks,
        }
    }

    /// Sets the length of a row, and whether there may be several.
    pub(crate) fn set_rows(&mut self, row_px: f32, is_wrapped: bool) {
        self.row_px = row_px;
        self.is_wrapped = is_wrapped;
    }

    /// The shortest length in which everything has its room.
    pub(crate) fn length_min(&self, label_room: LabelRoom) -> f32 {
        self.place(Pass::shortest(label_room)).length
    }

    /// The items with their positions if all words get their room, and the length that this takes.
    pub(super) fn place_readably(self) -> (Vec<(Item, f32)>, f32) {
        let placement = self.place(Pass::shortest(LabelRoom::Readable));
        (
            self.items.into_iter().zip(placement.px).collect(),
            placement.length,
        )
    }

    fn interval_px(&self, before: &Item, item: &Item, pass: Pass) -> f32 {
        let us = (item.at_us - before.at_us) as f64;
        match item.interval {
            Interval::Elastic { px, stretch } => {
                px + stretch * (self.delay_us * pass.px_per_us) as f32
            }
            Interval::Silence if !self.has_columns => {
                (self.row_px * 0.08).clamp(32.0, 92.0) + item.overhang
            }
            _ if us <= pass.to_scale_us || item.interval == Interval::Expanded => {
                (us * pass.px_per_us) as f32
            }
            // A longer interval grows only logarithmically.
            _ => {
                let shrunk_us = pass.to_scale_us * (1.0 + 0.3 * (us / pass.to_scale_us).ln());
                (shrunk_us * pass.px_per_us) as f32
            }
        }
    }

    fn place(&self, pass: Pass) -> Placement {
        let within_row = |item: &Item, px: f32| {
            if self.is_wrapped {
                self.within_row(item, px)
            } else {
                px
            }
        };
        let lanes = self
            .first_bands
            .iter()
            .map(|&band| LaneCursor {
                band,
                ..LaneCursor::default()
            })
            .collect();
        let gap_edges = vec![0.0; self.first_bands.len() + 1];
        let mut state = PassState {
            label_room: pass.label_room,
            label_share: pass.label_share,
            px_per_us: pass.px_per_us as f32,
            lanes,
            gap_edges,
            label_gaps: &self.label_gaps,
            first_tracks: &self.first_tracks,
            heading_saving: if pass.label_room <= LabelRoom::Tight {
                self.heading_saving
            } else {
                0.0
            },
            heading_edge: 0.0,
            clearance: Clearance::new(&self.lane_ys),
            px: Vec::with_capacity(self.items.len()),
        };

        let mut end = MARGIN_PX;
        let mut pushed = 0.0;
        let is_same_instant = |a: &Item, b: &Item| {
            a.at_us == b.at_us && !b.is_sequential && a.fixed_px.is_some() == b.fixed_px.is_some()
        };
        for instant in self.items.chunk_by(is_same_instant) {
            if instant[0].fixed_px.is_some() {
                end = end.max(state.commit_fixed(instant));
                continue;
            }

            // The instant is due one interval after the last, but its items may need more room.
            let first = state.px.len();
            let interval_px = match first.checked_sub(1) {
                Some(before) => self.interval_px(&self.items[before], &instant[0], pass),
                None => 0.0,
            };
            let due = end + interval_px;

            // Simultaneous events line up, unless they are on the same lane.
            let is_leading = |i: usize| {
                !instant[..i]
                    .iter()
                    .rev()
                    .take(LOOKBACK_ITEMS_MAX)
                    .any(|other| other.lane == instant[i].lane && other.half_width > 0.0)
            };
            let leading = (0..instant.len())
                .filter(|&i| i < ALIGNED_ITEMS_MAX && (is_leading(i) || instant[i].band.is_some()));
            let mut start = leading
                .map(|i| state.least_position(&instant[i]))
                .fold(due, f32::max);
            start += instant.iter().map(|item| item.push).fold(0.0, f32::max);

            for item in instant {
                start = within_row(item, start);
            }

            let mut last = start;
            for (i, item) in instant.iter().enumerate() {
                let px = if item.has_own_mark() {
                    within_row(item, state.clear_position(item, start))
                } else if item.arrow.is_some() {
                    state.clear_position(item, start)
                } else {
                    // An item without a mark of its own stays with the mark before it.
                    let is_host = |other: &Item| item.lane.is_none() || other.lane == item.lane;
                    let host = instant[..i].iter().rposition(is_host);
                    host.map_or(start, |host| state.px[first + host])
                };
                state.commit(item, px);
                last = last.max(px);
            }
            pushed += if first == 0 { last - start } else { last - due };
            end = last;
        }

        let length = state.needed_length().max(end + MARGIN_PX);
        Placement {
            px: state.px,
            length,
            pushed,
        }
    }

    /// Moves an item to the next row if it would straddle two.
    fn within_row(&self, item: &Item, px: f32) -> f32 {
        let reach = item.half_width.max(item.clock_px / 2.0) + 3.0;
        let after = (reach + item.trail).max(item.heading_px);
        let row_start = ((px + after) / self.row_px).floor() * self.row_px;
        if (item.half_width > 0.0 || item.heading_px > 0.0) && reach + after < self.row_px {
            px.max(row_start + reach + 6.0)
        } else {
            px
        }
    }

    /// The pass with the largest scale that fits in `length`, or scale 0. Words get the room that
    /// they have in `words`.
    fn largest_scale(&self, length: f32, to_scale_us: f64, words: Pass) -> Pass {
        let intervals = self
            .items
            .windows(2)
            .filter(|pair| pair[1].interval == Interval::Timed);
        let timed_us: f64 = intervals
            .map(|pair| ((pair[1].at_us - pair[0].at_us) as f64).min(to_scale_us))
            .sum();
        // A lone instant has no intervals, but still needs a scale for the times in its margins.
        let span_us = if timed_us > 0.0 {
            timed_us
        } else {
            4.0 * self.delay_us
        };
        let mut low = 0.0;
        let mut high = f64::from(length) / span_us;
        let pass = |px_per_us| Pass {
            px_per_us,
            to_scale_us,
            ..words
        };
        for _ in 0..BISECTION_STEPS {
            let middle = f64::midpoint(low, high);
            if self.place(pass(middle)).length <= length {
                low = middle;
            } else {
                high = middle;
            }
        }
        pass(low)
    }

    /// The scale with the most label room for a length. The scale is longer if marks and clocks
    /// need more.
    pub(crate) fn fit(&self, length: f32) -> AxisScale {
        let tight = TIGHT_SHARES.map(|label_share| Pass {
            label_share,
            ..Pass::shortest(LabelRoom::Tight)
        });
        let mut levels = [Pass::shortest(LabelRoom::Readable)]
            .into_iter()
            .chain(tight);
        let words = levels.find(|&pass| self.place(pass).length <= length);
        let words = words.unwrap_or(Pass::shortest(LabelRoom::Bare));

        let mut pass = self.largest_scale(length, f64::MAX, words);
        if self.has_columns || self.place(pass).pushed > DISTORTION_MAX * length {
            let delays = if self.has_columns {
                1.0
            } else {
                TO_SCALE_DELAYS
            };
            pass = self.largest_scale(length, delays * self.delay_us, words);
        }

        // Give the longest wordings room only if that hardly reduces the scale. Columns are not to
        // scale anyway, so for them any scale above 0 will do.
        let ample = self.largest_scale(length, pass.to_scale_us, Pass::shortest(LabelRoom::Ample));
        let scale_min = if self.has_columns {
            0.0
        } else {
            AMPLE_SCALE_MIN * pass.px_per_us
        };
        if ample.px_per_us > scale_min && self.place(pass).pushed >= 1.0 {
            pass = ample;
        }

        let placement = self.place(pass);
        AxisScale {
            knots: self.knots(&placement.px, placement.length.max(length), pass),
            positions: self.positions(&placement.px),
            silences: self.silences(&placement.px),
            records: self.records.clone(),
            is_to_scale: placement.pushed < 1.0 && pass.to_scale_us == f64::MAX,
        }
    }

    /// Each record's position, given each item's. The items that only mark the start and the end of
    /// the axis are left out.
    fn positions(&self, px: &[f32]) -> Vec<(RecordId, f32)> {
        let has_record =
            |item: &Item| item.id != RecordId::MAX && (item.id > 0 || item.lane.is_some());
        let mut all: Vec<_> = self
            .items
            .iter()
            .zip(px)
            .filter(|(item, _)| has_record(item))
            .map(|(item, px)| (item.id, *px))
            .collect();
        all.dedup_by_key(|(id, _)| *id);
        all
    }

    /// The grey columns, given each item's position. Two become one, unless a message or a fault lies
    /// between them.
    fn silences(&self, px: &[f32]) -> Vec<Silence> {
        let mut all: Vec<Silence> = Vec::new();
        let mut reached = 0.0_f32;
        let mut is_adjacent = false;
        for (i, pair) in self.items.windows(2).enumerate() {
            reached = reached.max(px[i]);
            is_adjacent &= pair[0].lane.is_some()
                && pair[0].arrow.is_none()
                && pair[0].kind != ItemKind::Fault;
            if pair[1].interval == Interval::Silence && !self.has_columns {
                let own_start = (
                    pair[0].at_us,
                    reached + pair[1].overhang + SILENCE_MARGIN_PX,
                );
                let previous = all.pop_if(|_| is_adjacent);
                let (from_us, from_px) =
                    previous.map_or(own_start, |first| (first.from_us, first.from_px));
                all.push(Silence {
                    from_us,
                    to_us: pair[1].at_us,
                    from_px,
                    to_px: px[i + 1] - SILENCE_MARGIN_PX,
                });
                is_adjacent = true;
            }
        }
        all
    }

    /// The knots for the items at `px`, and one for each end of the axis.
    fn knots(&self, px: &[f32], length: f32, pass: Pass) -> Vec<Knot> {
        let mut knots: Vec<Knot> = Vec::new();
        for (item, &px) in self.items.iter().zip(px) {
            let us = item.at_us as f64;
            if knots.last().is_none_or(|last| px > last.px || us > last.us) {
                // Every knot needs units of its own, or the map could not be inverted.
                let units = knots
                    .last()
                    .map_or(item.units, |last| item.units.max(last.units + 0.01));
                knots.push(Knot {
                    units,
                    us,
                    px: knots.last().map_or(px, |last| px.max(last.px + 0.001)),
                });
            }
        }
        // Time continues into a margin only if it stays within the bounds and is short enough to be
        // drawn to scale. Otherwise the whole margin has the time of the nearest item.
        let margin = |end: Knot, px: f32, bounds: std::ops::RangeInclusive<f64>| {
            let us = f64::from(px - end.px) / pass.px_per_us.max(1e-12);
            let is_free = bounds.contains(&(end.us + us))
                && us.abs() <= pass.to_scale_us.min(SILENCE_DELAYS_MIN * self.delay_us);
            Knot {
                units: end.units + us.clamp(-self.delay_us, self.delay_us),
                us: end.us + if is_free { us } else { 0.0 },
                px,
            }
        };
        let bounds = self.bounds_us.0 as f64..=self.bounds_us.1 as f64;
        let start = margin(knots[0], 0.0, bounds.clone());
        let end = margin(knots[knots.len() - 1], length, bounds);
        knots.insert(0, start);
        knots.push(end);
        knots
    }
}

/// The state of one pass from left to right.
struct PassState<'a> {
    label_gaps: &'a [bool],
    first_tracks: &'a [usize],
    heading_saving: f32,
    label_room: LabelRoom,
    label_share: f32,
    px_per_us: f32,
    lanes: Vec<LaneCursor>,
    /// How far the arrows reach at the height of a label, in the gap below each lane.
    gap_edges: Vec<f32>,
    /// Where the next heading may start in each of their rows.
    heading_edge: f32,
    clearance: Clearance<'a>,
    /// The positions of the items placed so far.
    px: Vec<f32>,
}

impl PassState<'_> {
    fn label_px(&self, label: LabelNeed) -> f32 {
        match self.label_room {
            _ if label.is_wanting => label.px,
            LabelRoom::Bare => 0.0,
            LabelRoom::Tight if label.is_repeated => 0.0,
            LabelRoom::Tight => label.px * self.label_share,
            LabelRoom::Readable | LabelRoom::Ample => label.px,
        }
    }

    /// How far the marks, clocks and words so far reach.
    fn needed_length(&self) -> f32 {
        let needs = self.lanes.iter().flat_map(|lane| {
            // The last clock may have to move to the right of an arrow.
            let slack = if self.label_room >= LabelRoom::Readable {
                0.6 * (lane.clock_edges[1] - lane.edge).clamp(0.0, 50.0)
            } else {
                0.0
            };
            [
                lane.edge + 4.0,
                lane.clock_edges[0],
                lane.clock_edges[1] + slack,
                lane.band_end_min(self.label_room),
            ]
        });
        let labels = self.gap_edges.iter().copied();
        needs
            .chain(labels)
            .chain([self.heading_edge])
            .fold(0.0, f32::max)
    }

    /// The least position for any of an arrow's gaps that has room for a label.
    fn least_in_gaps(&self, gaps: [usize; 2], position: impl Fn(usize) -> f32) -> f32 {
        let usable = (gaps[0]..gaps[1]).filter(|&gap| self.label_gaps[gap]);
        usable.map(position).reduce(f32::min).unwrap_or(0.0)
    }

    /// The leftmost position at which an item is clear of everything placed so far.
    fn least_position(&self, item: &Item) -> f32 {
        let mut least = if item.heading_px > 0.0 {
            self.heading_edge.max(MARGIN_PX)
        } else {
            0.0
        };
        if let Some(ArrowNeed {
            sender,
            gaps,
            goes_up,
            ..
        }) = item.arrow
            && let Some(&sent) = self.px.get(sender)
        {
            least = least.max(sent + SLANT_PX);
            // A label stands before its arrow, which only reaches a gap on part of its way.
            let label_px = self.label_px(item.label);
            let end_beyond = |gap: usize| {
                let share = self.clearance.share_at_gap(gaps, goes_up, gap);
                sent + (self.gap_edges[gap] + label_px - sent) / share
            };
            if label_px > 0.0 {
                least = least.max(self.least_in_gaps(gaps, end_beyond));
            }
        }
        if let Some((gaps, label)) = item.sent_label
            && self.label_px(label) > 0.0
        {
            let start_beyond = |gap: usize| self.gap_edges[gap] + self.label_px(label) - SLANT_PX;
            least = least.max(self.least_in_gaps(gaps, start_beyond));
        }
        if item.kind == ItemKind::StartOfFold {
            // The column would cover the last clocks.
            least = self
                .lanes
                .iter()
                .map(|lane| lane.clock_edges[1])
                .fold(least, f32::max);
        }
        let Some(track) = item.lane else {
            return least;
        };
        let lane = &self.lanes[track];
        if item.band.is_some() {
            let clearance = if lane.band.is_solid {
                0.0
            } else {
                MARK_SPACING / 2.0
            };
            least = least.max(lane.band_end_min(self.label_room) + clearance);
        }
        if item.band.is_some_and(|band| band.is_solid) {
            least = least.max(lane.edge + WORD_PADDING);
        }
        if item.has_own_mark() {
            // The marks of one process stay in order, even on different tracks.
            least = least
                .max(self.lanes[self.first_tracks[track]].process_px)
                .max(lane.edge + item.half_width)
                .max(lane.clock_edges[0] + item.clock_px / 2.0);
        }
        least
    }

    fn ray_of(&self, item: &Item) -> Option<Ray> {
        let arrow = item.arrow?;
        Some(Ray {
            start_px: *self.px.get(arrow.sender)?,
            lanes: arrow.lanes?,
        })
    }

    /// The leftmost position from `start` on at which an item's arrow is clear too.
    fn clear_position(&self, item: &Item, start: f32) -> f32 {
        let least = start.max(self.least_position(item));
        self.ray_of(item)
            .map_or(least, |ray| self.clearance.clear_end(ray, least))
    }

    /// Between arrows that leave to both sides, the sender's chips have to move on to where those
    /// have left the lane.
    fn make_room_for_chips(&mut self, item: &Item, ray: Ray, px: f32) {
        if let Some(arrow) = item.arrow.filter(|arrow| arrow.sender_trail > 0.0) {
            let left = self.clearance.departure(ray, px);
            let lane = &mut self.lanes[ray.lanes[0]];
            lane.edge = lane.edge.max(left + arrow.sender_trail);
        }
    }

    /// Commits items whose positions are fixed, and returns the rightmost position.
    fn commit_fixed(&mut self, items: &[Item]) -> f32 {
        let mut end = 0.0;
        for item in items {
            let px = item
                .fixed_px
                .expect("new items start an instant of their own");
            self.commit(item, px);
            end = px.max(end);
        }
        end
    }

    /// Places an item at `px`, and advances the edges of the headings, gaps and lanes that it uses.
    fn commit(&mut self, item: &Item, px: f32) {
        self.px.push(px);
        if item.heading_px > 0.0 {
            self.heading_edge = px + item.heading_px - self.heading_saving;
        }
        if let Some(ArrowNeed {
            sender,
            gaps,
            goes_up,
            ..
        }) = item.arrow
        {
            let sent = self.px[sender];
            for gap in gaps[0]..gaps[1] {
                let share = self.clearance.share_at_gap(gaps, goes_up, gap);
                self.gap_edges[gap] = self.gap_edges[gap].max(sent + share * (px - sent));
            }
        }
        if let Some(ray) = self.ray_of(item) {
            self.make_room_for_chips(item, ray, px);
            // Later marks and the words of bands need their room beyond the arrow.
            for (lane, [left, right]) in self.clearance.crossings(ray, px) {
                if right > self.lanes[lane].edge {
                    self.lanes[lane].add_mark(f32::midpoint(left, right), (right - left) / 2.0);
                }
            }
        }

        let Some(track) = item.lane else {
            return;
        };
        if item.has_own_mark() {
            self.lanes[self.first_tracks[track]].process_px = px;
        }
        let lane = &mut self.lanes[track];
        if let Some(band) = item.band {
            lane.band = band;
            lane.band_start = px;
            lane.widest_gap = 0.0;
        } else {
            let centre = if item.is_attached {
                lane.edge + item.half_width + (item.lead_us * self.px_per_us).min(CHIP_LEAD_MAX)
            } else {
                px
            };
            lane.add_mark(centre, item.half_width);
            let obstacle = Obstacle {
                left: centre - item.half_width - MARK_CLEARANCE,
                right: centre + item.half_width + MARK_CLEARANCE,
                reach: match item.kind {
                    ItemKind::Chip => CHIP_REACH,
                    _ => MARK_REACH,
                },
            };
            self.clearance.add(track, obstacle);
            if item.clock_px > 0.0 {
                let centre = centre.max(lane.clock_edges[0] + item.clock_px / 2.0);
                lane.edge = lane.edge.max(centre + item.half_width);
                lane.clock_edges = [lane.clock_edges[1], centre + item.clock_px / 2.0];
            }
        }
    }
}
