//! Finds an [`AxisScale`]: the largest number of pixels per microsecond at which everything has its
//! room.
//!
//! One pass from left to right places each instant at its time, or further right if its marks, arrows or
//! labels need that. The length of the result grows with the scale, so a few passes find it.
//!
//! An instant is *pushed* if it lies to the right of where its time would put it.

use super::items::{self, Interval, Item, SILENCE_DELAYS_MIN, SILENCE_SHARE_MIN, SLANT_PX};
use super::{AxisScale, Knot, Silence};
use crate::layout::axis::Draft;
use crate::layout::painter::MARK_SPACING;
use crate::layout::placement::{self, Anchor, Chart, Faults, Room, Subject, Sweep, place_among};
use crate::layout::view::DiagramView;
use crate::select::times::Axis;
use crate::select::wording::Wording;
use lightcone_base::sort::sort_by;
use lightcone_trace::RecordId;
use std::ops::Range;

/// Room before the first mark and after the last.
pub(super) const MARGIN_PX: f32 = 14.0;
/// A figure starts at time 0 only if that adds less than this share of its time.
const LEAD_SHARE_MAX: f64 = SILENCE_SHARE_MIN;
/// A placement is about to scale if its marks are pushed by at most this share of the length.
const DISTORTION_MAX: f32 = 0.16;
/// The faults that such a placement may have: a stray label or two, or a curve.
const TO_SCALE_FAULTS_MAX: f32 = 0.7;
/// If the labels alone take this share, long intervals shrink.
const CROWDED_SHARE: f32 = 0.5;
/// Intervals keep their length up to this many message delays.
const TO_SCALE_DELAYS: f64 = 2.5;
/// The faults that it is worth if time takes all of the length, and not none.
const SCALE_WORTH: f32 = 1.5;
/// The search for the scale ends after so many passes, or with one that leaves this share of the length.
const PASSES_MAX: usize = 3;
const SLACK_SHARE: f32 = 0.1;
/// Until a scale fits, each pass tries at least this share of the last one.
const FIRST_SHARE_MIN: f32 = 0.5;
/// The longest pushes that a squeezed axis tries.
const SQUEEZED_PUSHES: [f32; 4] = [88.0, 46.0, 33.0, 0.0];
/// The most labels that it leaves out, and for how many an arrow through a mark or a label counts. A curve counts
/// for one.
const SQUEEZED_OMISSIONS_MAX: usize = 6;
const COLLISION_OMISSIONS: usize = 3;
/// Only this many items of an instant decide where it starts.
const ALIGNED_ITEMS_MAX: usize = 16;
/// The share of a row that a grey column takes: usually, and if room is tight.
const SILENCE_SHARE: f32 = 0.08;
const TIGHT_SILENCE_SHARE: f32 = 0.05;
/// The margin on each side of a grey column.
const SILENCE_MARGIN_PX: f32 = 9.0;
/// The time of a pass grows with the items and with those that each arrow passes. Beyond this sum, making room for
/// every label would take many seconds.
const WORK_MAX: usize = 12_000;
/// The share of its length that a clock then gets on each side of its event. It may use both sides of the lane.
const CLOCK_SHARE: f32 = 0.4;
/// How far ahead of a pass the end of a row has to be known. No label is longer.
const WALL_LEAD_PX: f32 = 600.0;

/// How firmly labels hold their places. Marks, clocks and needed labels get room at each level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LabelRoom {
    /// A label gives way rather than take more than a few pixels.
    Tight,
    Readable,
    /// A label gives way only to a slow arrow.
    Ample,
}

impl LabelRoom {
    /// From the most room to the least.
    const ALL: [LabelRoom; 3] = [LabelRoom::Ample, LabelRoom::Readable, LabelRoom::Tight];

    /// Its pass in which time takes no room.
    fn shortest(self) -> Pass {
        let (push_price, straightening_max, silence_share, slant_px) = match self {
            LabelRoom::Tight => (5.0, 40.0, TIGHT_SILENCE_SHARE, SLANT_PX),
            LabelRoom::Readable => (1.4, 70.0, SILENCE_SHARE, 13.0),
            LabelRoom::Ample => (0.5, 90.0, SILENCE_SHARE, 20.0),
        };
        Pass {
            px_per_us: 0.0,
            to_scale_us: f64::MAX,
            silence_share,
            slant_px,
            room: Room {
                push_price,
                push_max: f32::MAX,
                straightening_max,
            },
        }
    }
}

/// The share of the length that times take at first. The rest is for the margins and for pushes.
const TO_SCALE_FILL: f32 = 0.88;
/// The share by which the whole axis may shrink, if all labels then keep their places.
const SHRINKING_MAX: f32 = 0.06;

/// The settings of one pass from left to right.
#[derive(Clone, Copy, Debug)]
struct Pass {
    px_per_us: f64,
    /// The longest interval that is drawn to scale. Longer ones shrink.
    to_scale_us: f64,
    /// The share of a row that a grey column takes.
    silence_share: f32,
    /// The least extent of an arrow in time. A request and its reply are hard to tell apart if both are steep.
    slant_px: f32,
    room: Room,
}

/// The result of a pass.
#[derive(Clone)]
struct Placement {
    pass: Pass,
    /// The position of each item.
    px: Vec<f32>,
    length: f32,
    /// How far instants were pushed from their times, in total.
    pushed: f32,
    faults: Faults,
}

/// Everything that needs room along the axis of a view.
pub(crate) struct Spacing {
    pub(super) items: Vec<Item>,
    chart: Chart,
    /// The items at both ends of each of the chart's arrows.
    arrows: Vec<Option<[usize; 2]>>,
    /// For each lane, the first track of its process.
    first_tracks: Vec<usize>,
    records: Range<RecordId>,
    /// The times beyond which the margins must not reach, because other events are there.
    bounds_us: (u64, u64),
    delay_us: f64,
    /// The length of a row, if the picture wraps; nothing may straddle two rows.
    row_px: f32,
    is_wrapped: bool,
    has_columns: bool,
    /// The wording of a run that is too busy to make room for its labels.
    busy_wording: Option<Wording>,
}

impl Spacing {
    /// `end_us` extends the axis beyond the last mark.
    pub(crate) fn new(draft: Draft, view: &DiagramView, end_us: Option<u64>) -> Spacing {
        let drawing = &draft.drawing;
        let times = drawing.times();
        let mut items = items::collect(&draft, view);

        let instant = |id: RecordId, at_us: u64| Item {
            id,
            at_us,
            units: times.units_at(Axis::Story, at_us as f64),
            is_news: true,
            ..Item::default()
        };
        let first_us = items.first().map_or(0, |item| item.at_us);
        let last_us = items.last().map_or(0, |item| item.at_us);
        // On screen, the axis should not shift when the user adds the first event. So it starts at
        // time 0 even if that event comes a few message delays later.
        let mut lead_max_us = SILENCE_DELAYS_MIN * times.delay_us();
        if end_us.is_none() {
            lead_max_us = lead_max_us.min(LEAD_SHARE_MAX * last_us as f64);
        }
        let has_short_lead =
            drawing.records.start == 0 && first_us > 0 && (first_us as f64) < lead_max_us;
        if items.is_empty() || has_short_lead {
            items.insert(0, instant(0, drawing.time_before().unwrap_or(0)));
        }

        // Held messages need room for their arrows.
        let ends_with_held =
            drawing.records.end >= times.record_count() && times.ends_with_held_message();
        let end_us = end_us.or(ends_with_held.then_some(times.end_us()));
        if let Some(end_us) = end_us.filter(|&end_us| end_us > last_us) {
            items.push(instant(RecordId::MAX, end_us));
        }

        let mut spacing = Spacing::of_items(draft, items);
        items::classify_intervals(&mut spacing.items, &spacing.arrows, times);
        // If only the order of events has a meaning, all instants are spaced equally.
        if times.is_only_order() {
            for instant in spacing.items.chunk_by_mut(|a, b| a.at_us == b.at_us) {
                instant[0].interval = Interval::Elastic {
                    px: 0.0,
                    stretch: 1.0,
                };
            }
        }
        spacing.limit_work(view.selection.wording);
        spacing
    }

    /// Beyond [`WORK_MAX`], lets only the marks and their clocks ask for room. The other labels take what is left,
    /// when they are drawn.
    pub(super) fn limit_work(&mut self, wording: Wording) {
        let passed = self.arrows.iter().flatten().map(|[from, to]| to - from);
        if self.items.len() + passed.sum::<usize>() <= WORK_MAX {
            return;
        }
        self.busy_wording = Some(wording);
        let mut clock_px = vec![0.0; self.chart.nodes.len()];
        for label in std::mem::take(&mut self.chart.labels) {
            if let (Subject::Clock(_), Anchor::Event { node, .. }, [form, ..]) =
                (label.subject, label.anchor, &label.forms[..])
            {
                clock_px[node] = self.chart.turned(form.size).0;
            }
        }
        for item in &mut self.items {
            let nodes = std::mem::take(&mut item.nodes).into_iter();
            item.half_width = nodes.fold(item.half_width, |half, node| {
                half.max(CLOCK_SHARE * clock_px[node])
            });
        }
        self.chart.nodes.clear();
        self.chart.arrows.clear();
    }

    pub(super) fn of_items(draft: Draft, mut items: Vec<Item>) -> Spacing {
        let arrows = items::add_distances(&mut items, &draft);
        let Draft {
            drawing, sketch, ..
        } = draft;
        let first_track = |lane: usize| drawing.lanes.tracks_around(lane).start;
        Spacing {
            has_columns: items.iter().any(|item| item.heading_px > 0.0),
            items,
            chart: sketch.chart,
            arrows,
            first_tracks: (0..drawing.lanes.all.len()).map(first_track).collect(),
            records: drawing.records.clone(),
            bounds_us: (
                drawing.time_before().unwrap_or(0),
                drawing.time_of(drawing.records.end).unwrap_or(u64::MAX),
            ),
            delay_us: drawing.times().delay_us(),
            row_px: 1_000.0,
            is_wrapped: false,
            busy_wording: None,
        }
    }

    /// Sets the length of a row, and whether there may be several.
    pub(crate) fn set_rows(&mut self, row_px: f32, is_wrapped: bool) {
        self.row_px = row_px;
        self.is_wrapped = is_wrapped;
    }

    /// The width of all labels together.
    pub(crate) fn labels_px(&self) -> f32 {
        let forms = self
            .chart
            .labels
            .iter()
            .filter_map(|label| label.forms.first());
        forms.map(|form| form.size.0 + form.size.1).sum()
    }

    /// The shortest length in which everything has its room, or else some length above `length_max`.
    pub(crate) fn length_min(&self, label_room: LabelRoom, length_max: f32) -> f32 {
        self.place(label_room.shortest(), length_max).length
    }

    /// Whether one row has at least this room for labels. More room can be shorter, where it saves a later
    /// push. A long run is not placed to its end.
    pub(crate) fn fits(&self, least: LabelRoom, length: f32) -> bool {
        let mut rooms = LabelRoom::ALL
            .into_iter()
            .rev()
            .skip_while(|room| *room != least);
        rooms.any(|room| self.length_min(room, length) <= length)
    }

    /// The time that the intervals take whose width follows from their duration.
    fn timed_us(&self, to_scale_us: f64) -> f64 {
        let intervals = self
            .items
            .array_windows()
            .filter(|[_, item]| item.interval == Interval::Timed);
        intervals
            .map(|[before, item]| ((item.at_us - before.at_us) as f64).min(to_scale_us))
            .sum()
    }

    /// The placement that is about to scale, if every label finds its place there.
    fn to_scale_within(&self, length: f32) -> Option<Placement> {
        let mut pass = Pass {
            slant_px: SLANT_PX,
            ..LabelRoom::Readable.shortest()
        };
        let untimed_px: f32 = (0..self.items.len())
            .map(|item| self.interval_px(item, pass))
            .sum();
        let timed_us = self.timed_us(f64::MAX);
        let mut timed_px = TO_SCALE_FILL * length - untimed_px;
        if self.has_columns || timed_us == 0.0 || self.items.len() as f32 * MARK_SPACING > length {
            return None;
        }
        // The second attempt knows how much the labels add.
        for _ in 0..2 {
            pass.px_per_us = f64::from(timed_px.max(0.0)) / timed_us;
            let placement = self.place(pass, (1.0 + DISTORTION_MAX) * length);
            let is_complete = placement.px.len() == self.items.len();
            if !is_complete
                || placement.faults.total() > TO_SCALE_FAULTS_MAX
                || placement.pushed > DISTORTION_MAX * length
            {
                return None;
            }
            if placement.length <= length {
                return Some(placement);
            }
            // Another pass may push much more, so a little too much is better taken from everything.
            if (1.0 - SHRINKING_MAX) * placement.length <= length
                && !self.is_wrapped
                && let Some(shorter) = self.rescaled(&placement, length)
            {
                return Some(shorter);
            }
            timed_px -= placement.length - TO_SCALE_FILL * length;
        }
        None
    }

    /// The best placement within a length, if time takes no room. `None` if even the tightest is longer.
    fn best_within(&self, length: f32) -> Option<Placement> {
        let mut best: Option<Placement> = None;
        for label_room in LabelRoom::ALL {
            let next = self.place(label_room.shortest(), length);
            let fitting = Some(next).filter(|next| next.length <= length);
            best = best
                .into_iter()
                .chain(fitting)
                .min_by_key(|it| it.faults.serious());
            // With less room, more labels would stray.
            if best.as_ref().is_some_and(|best| best.faults.is_clean()) {
                break;
            }
        }
        best
    }

    /// What is wrong with that placement, and the share of the length that it takes.
    pub(crate) fn judge(&self, length: f32) -> Option<(Faults, f32)> {
        if self.busy_wording.is_some() {
            return None;
        }
        let to_scale = self.to_scale_within(length);
        let mut best = to_scale.or_else(|| self.best_within(length))?;
        if best.faults.is_clean() {
            best.faults.labels = self.faulty_labels(&best);
        }
        Some((best.faults, best.length / length))
    }

    /// The position of each item if time takes no room, and the length that this takes.
    pub(super) fn place_closely(&self, room: Room) -> (Vec<f32>, f32) {
        let pass = Pass {
            room,
            slant_px: SLANT_PX,
            ..LabelRoom::Readable.shortest()
        };
        let placement = self.place(pass, f32::MAX);
        (placement.px, placement.length)
    }

    /// The lanes of an item, each as the first track of its process.
    fn processes_of(&self, item: &Item) -> Range<usize> {
        match item.lanes.is_empty() {
            true => 0..0,
            false => self.first_tracks[item.lanes.start]..self.first_tracks[item.lanes.end - 1] + 1,
        }
    }

    /// The width of the interval before an item.
    fn interval_px(&self, position: usize, pass: Pass) -> f32 {
        let Some([before, item]) = self.items[..=position].last_chunk() else {
            return 0.0;
        };
        let us = (item.at_us - before.at_us) as f64;
        match item.interval {
            Interval::Elastic { px, stretch } => {
                px + stretch * (self.delay_us * pass.px_per_us) as f32
            }
            Interval::Silence if !self.has_columns => {
                (self.row_px * pass.silence_share).clamp(32.0, 92.0) + item.overhang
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

    /// Gives up once the result is longer than `length_max`.
    fn place(&self, pass: Pass, length_max: f32) -> Placement {
        let intervals =
            Vec::from_iter((0..self.items.len()).map(|item| self.interval_px(item, pass)));
        let due = intervals.iter().scan(0.0, |sum, px| {
            *sum += px;
            Some(*sum)
        });
        let due = Vec::from_iter(due);
        let forecast = |ends: &Option<[usize; 2]>| {
            ends.map_or(0.0, |[from, to]| due[to] - due[from])
                .max(pass.slant_px)
        };
        let lanes = self.first_tracks.len();
        let mut state = PassState {
            spacing: self,
            slant_px: pass.slant_px,
            sweep: Sweep::new(
                &self.chart,
                pass.room,
                self.arrows.iter().map(forecast).collect(),
            ),
            lane_edges: vec![0.0; lanes],
            process_px: vec![0.0; lanes],
            heading_edge: 0.0,
            row_start: 0.0,
            px: Vec::with_capacity(self.items.len()),
        };

        let mut end = MARGIN_PX;
        let mut pushed = 0.0;
        let mut next_wall = if self.is_wrapped {
            self.row_px
        } else {
            f32::MAX
        };
        let is_same_instant = |a: &Item, b: &Item| {
            a.at_us == b.at_us && !b.is_sequential && a.fixed_px.is_some() == b.fixed_px.is_some()
        };
        for instant in self.items.chunk_by(is_same_instant) {
            if end > length_max {
                break;
            }
            // The instant is due one interval after the last, but its items may need more room.
            let first = state.px.len();
            let due = end + intervals[first];
            while next_wall < due + WALL_LEAD_PX {
                state.sweep.add_wall(next_wall);
                next_wall += self.row_px;
            }
            let (start, last) = state.place_instant(instant, due);
            pushed += if first == 0 { last - start } else { last - due };
            end = end.max(last);
        }

        let reach = state.sweep.tuck_in(
            state
                .lane_edges
                .iter()
                .fold(end + MARGIN_PX, |end, edge| end.max(*edge)),
        );
        let edges = state.lane_edges.iter().map(|edge| edge + 4.0);
        let needs = edges.chain([state.heading_edge, reach]);
        Placement {
            pass,
            length: needs.fold(end + MARGIN_PX, f32::max),
            pushed,
            faults: state.sweep.faults(),
            px: state.px,
        }
    }

    /// The placement with the largest scale that fits in `length`, unless a smaller one has fewer faults.
    /// `shortest` has scale 0.
    fn largest_scale(&self, length: f32, to_scale_us: f64, shortest: &Placement) -> Placement {
        let timed_us = self.timed_us(to_scale_us);
        // A lone instant has no intervals, but still needs a scale for the times in its margins.
        let span_us = if timed_us > 0.0 {
            timed_us
        } else {
            4.0 * self.delay_us
        };
        let place = |px_per_us: f64| {
            let pass = Pass {
                px_per_us,
                to_scale_us,
                ..shortest.pass
            };
            self.place(pass, f32::MAX)
        };
        let widest = f64::from(length) / span_us;
        if timed_us == 0.0 {
            let placement = place(widest);
            if placement.length <= length {
                return placement;
            }
        }

        // Each pass aims at where the line between the nearest two so far reaches the length. The widest is a
        // guess: time takes all of the length, and about a third of the pushes remain.
        let mut bounds = [
            (0.0, shortest.length),
            (widest, length + shortest.length / 3.0),
        ];
        let worth =
            |it: &Placement| SCALE_WORTH * (it.pass.px_per_us / widest) as f32 - it.faults.total();
        let mut fitting = vec![shortest.clone()];
        fitting[0].pass.to_scale_us = to_scale_us;
        for _ in 0..PASSES_MAX {
            let [(low, short), (high, long)] = bounds;
            let is_no_worse = fitting[fitting.len() - 1].faults.total() <= shortest.faults.total();
            if short > length || (low > 0.0 && short >= (1.0 - SLACK_SHARE) * length && is_no_worse)
            {
                break;
            }
            // Time first takes the place of pushes, so some of it may fit even if those fill the length.
            let share_min = if low == 0.0 { FIRST_SHARE_MIN } else { 0.1 };
            let share = ((1.0 - SLACK_SHARE / 2.0) * length - short) / (long - short);
            let next = place(low + (high - low) * f64::from(share.clamp(share_min, 0.95)));
            bounds[usize::from(next.length > length)] = (next.pass.px_per_us, next.length);
            // A truer scale is worth a stray label, but none that is covered.
            if next.length <= length && next.faults.serious() <= shortest.faults.serious() {
                fitting.push(next);
            }
        }

        sort_by(&mut fitting, |a, b| worth(b).total_cmp(&worth(a)));
        let mut stretched = fitting
            .iter()
            .filter_map(|placement| self.stretched(placement, length));
        stretched.next().unwrap_or_else(|| fitting[0].clone())
    }

    /// A placement that fills a length. Stretching everything alike moves no mark onto an arrow, but the arrows
    /// get flatter. `None` if a label then has no room.
    fn stretched(&self, placement: &Placement, length: f32) -> Option<Placement> {
        if placement.length >= length || self.is_wrapped {
            return Some(placement.clone());
        }
        self.rescaled(placement, length)
    }

    fn rescaled(&self, placement: &Placement, length: f32) -> Option<Placement> {
        let factor = length / placement.length;
        let mut scaled = placement.clone();
        scaled.px.iter_mut().for_each(|px| *px *= factor);
        if factor < 1.0 {
            self.keep_marks_apart(&mut scaled.px);
        }
        scaled.pass.px_per_us *= f64::from(factor);
        scaled.length = length;
        let finished = self.finished(&scaled);
        // A band that was just long enough for its word must not shrink.
        let has_room = finished.faulty_labels(&self.chart) <= placement.faults.labels
            && (factor >= 1.0 || finished.stray_labels(&self.chart) <= placement.faults.strays);
        has_room.then_some(scaled)
    }

    /// Restores the room of the marks and chips on each lane, after the axis has shrunk.
    fn keep_marks_apart(&self, positions: &mut [f32]) {
        let mut edges = vec![f32::MIN; self.first_tracks.len()];
        let mut host_px = 0.0;
        for (item, px) in self.items.iter().zip(positions) {
            if item.is_attached {
                *px = px.max(host_px);
            } else if !item.lanes.is_empty() {
                let lanes = &mut edges[item.lanes.clone()];
                *px = lanes
                    .iter()
                    .fold(*px, |px, edge| px.max(edge + item.half_width));
                lanes.fill(*px + item.half_width + item.trail);
                host_px = *px;
            }
        }
    }

    fn faulty_labels(&self, placement: &Placement) -> usize {
        self.finished(placement).faulty_labels(&self.chart)
    }

    /// The places in the finished picture, where the labels choose among events that cannot move.
    fn finished(&self, placement: &Placement) -> placement::Placement {
        let mut xs = vec![f32::NAN; self.chart.nodes.len()];
        for (item, &px) in self.items.iter().zip(&placement.px) {
            item.nodes.iter().for_each(|&node| xs[node] = px);
        }
        // An arrow that leaves the picture has no head in it.
        for arrow in &self.chart.arrows {
            if xs[arrow.head].is_nan() {
                xs[arrow.head] = xs[arrow.tail] + SLANT_PX;
            }
        }
        place_among(&self.chart, &xs, placement.length)
    }

    /// The scale with the most label room for a length. `None` if even the least room needs more.
    pub(crate) fn fit(&self, length: f32) -> Option<AxisScale> {
        let to_scale = self
            .to_scale_within(length)
            .and_then(|it| self.stretched(&it, length));
        let placement =
            to_scale.or_else(|| Some(self.add_time(&self.best_within(length)?, length)));
        Some(self.scale_of(&placement?, length))
    }

    /// The scale for a length that is too short. It is longer by `slack` than its labels need.
    pub(crate) fn overflow(&self, length: f32, label_room: LabelRoom, slack: f32) -> AxisScale {
        let shortest = self.place(label_room.shortest(), f32::MAX);
        self.scale_of(&self.add_time(&shortest, shortest.length * slack), length)
    }

    /// The shortest scale, extended to the end of its last row.
    pub(crate) fn in_whole_rows(&self, label_room: LabelRoom) -> AxisScale {
        let shortest = self.place(label_room.shortest(), f32::MAX);
        self.scale_of(
            &shortest,
            (shortest.length / self.row_px).ceil() * self.row_px,
        )
    }

    /// A scale within a length that is too short for the labels, with the number that then find no room.
    /// `None` if those are more than a few.
    pub(crate) fn squeeze(mut self, length: f32) -> Option<(usize, AxisScale)> {
        (self.chart.may_omit, self.chart.area.w) = (true, length);
        let placements = SQUEEZED_PUSHES.into_iter().filter_map(|push_max| {
            let mut pass = LabelRoom::Tight.shortest();
            pass.room.push_max = push_max;
            let shortest = self.place(pass, length);
            let whole = (shortest.length <= length).then(|| self.add_time(&shortest, length))?;
            let finished = self.finished(&whole);
            let curves = finished.paths.iter().filter(|path| path.len() > 2).count();
            let crossed = finished
                .placed(&self.chart)
                .filter(|(_, place)| place.is_crossed());
            let collisions = whole.faults.collisions + crossed.count();
            let omissions = finished.faulty_labels(&self.chart) + curves;
            Some((COLLISION_OMISSIONS * collisions + omissions, whole))
        });
        let (omissions, best) = placements.min_by_key(|(omissions, _)| *omissions)?;
        (omissions <= SQUEEZED_OMISSIONS_MAX).then(|| (omissions, self.scale_of(&best, length)))
    }

    /// Gives the room that a placement leaves of a length to the time.
    fn add_time(&self, shortest: &Placement, length: f32) -> Placement {
        // Long intervals shrink, since the labels have taken much of the room.
        let to_scale_us = self.delay_us
            * if self.has_columns {
                1.0
            } else {
                TO_SCALE_DELAYS
            };
        let is_crowded = self.has_columns || shortest.length > CROWDED_SHARE * length;
        self.largest_scale(
            length,
            if is_crowded { to_scale_us } else { f64::MAX },
            shortest,
        )
    }

    fn scale_of(&self, placement: &Placement, length: f32) -> AxisScale {
        let Placement { pass, px, .. } = placement;
        AxisScale {
            knots: self.knots(px, placement.length.max(length), *pass),
            positions: self.positions(px),
            silences: self.silences(px),
            records: self.records.clone(),
            is_to_scale: placement.pushed < 1.0 && pass.to_scale_us == f64::MAX,
            squeezed_for: self.busy_wording,
        }
    }

    /// Each record's position, given each item's. The items that only mark the start and the end of
    /// the axis are left out.
    fn positions(&self, px: &[f32]) -> Vec<(RecordId, f32)> {
        let has_record = |item: &Item| {
            item.id != RecordId::MAX
                && (item.id > 0 || !item.nodes.is_empty() || !item.lanes.is_empty())
        };
        let placed = self
            .items
            .iter()
            .zip(px)
            .filter(|(item, _)| has_record(item));
        placed.map(|(item, px)| (item.id, *px)).collect()
    }

    /// The grey columns, given each item's position. Two become one, unless a message or a fault lies
    /// between them.
    fn silences(&self, px: &[f32]) -> Vec<Silence> {
        let mut all: Vec<Silence> = Vec::new();
        let mut reached = 0.0_f32;
        let mut is_adjacent = false;
        for (i, pair) in self.items.windows(2).enumerate() {
            reached = reached.max(px[i]);
            is_adjacent &= !pair[0].is_news;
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
    spacing: &'a Spacing,
    slant_px: f32,
    sweep: Sweep<'a>,
    /// For each lane, the right edge of its last mark or chip.
    lane_edges: Vec<f32>,
    /// For the first track of each process, the position of the last mark on any of its tracks.
    process_px: Vec<f32>,
    /// Where the next heading may start.
    heading_edge: f32,
    /// The first position in the row that the items have reached, if the picture wraps.
    row_start: f32,
    /// The positions of the items placed so far.
    px: Vec<f32>,
}

impl PassState<'_> {
    /// Places the items of an instant, from `due` on. Returns where it starts and ends.
    fn place_instant(&mut self, instant: &[Item], due: f32) -> (f32, f32) {
        // Simultaneous events line up, unless one has to follow another.
        let first = self.px.len();
        let is_leading = |&(position, item): &(usize, &Item)| {
            let shares_lane = |other: &Item| {
                let [own, other] = [item, other].map(|item| self.spacing.processes_of(item));
                other.start < own.end && own.start < other.end
            };
            !item.lanes.is_empty()
                && item.fixed_px.is_none()
                && item.distances.iter().all(|&(earlier, _)| earlier < first)
                && !instant[..position].iter().any(shares_lane)
        };
        let leading = instant
            .iter()
            .enumerate()
            .take(ALIGNED_ITEMS_MAX)
            .filter(is_leading);
        let leading = Vec::from_iter(leading.map(|(_, item)| item));
        let mut start = leading
            .iter()
            .map(|item| self.least_position(item))
            .fold(due, f32::max);
        if leading.len() > 1 {
            let earliest = start;
            for &node in leading.iter().filter_map(|item| item.nodes.first()) {
                start = start.max(self.sweep.demand(node, earliest));
            }
            start = (leading.iter()).fold(start, |start, item| self.within_row(item, start));
        }

        let (mut previous, mut last) = (start, f32::MIN);
        for item in instant {
            // An item without a mark of its own stays with the one before it.
            let is_follower =
                item.is_attached || (item.lanes.is_empty() && item.distances.is_empty());
            let earliest = if is_follower { previous } else { start };
            // Requests that are not level would seem to follow each other.
            let is_level = leading.len() > 1
                && item.distances.is_empty()
                && leading.iter().any(|other| other.id == item.id);
            previous = self.place_item(item, earliest, item.is_attached || is_level);
            last = last.max(previous);
        }
        (start, last)
    }

    /// The leftmost position at which an item is clear of the marks and headings so far.
    fn least_position(&self, item: &Item) -> f32 {
        let distances = item
            .distances
            .iter()
            .map(|&(earlier, px)| self.px[earlier] + px.max(self.slant_px));
        let mut least = distances.fold(0.0, f32::max);
        for lane in item.lanes.clone() {
            // The marks of one process stay in order, even on different tracks.
            let process_px = self.process_px[self.spacing.first_tracks[lane]];
            least = least
                .max(process_px)
                .max(self.lane_edges[lane] + item.half_width);
        }
        if item.heading_px > 0.0 {
            least = least.max(self.heading_edge);
        }
        least
    }

    /// A heading, a box or a row of chips moves to the next row if it would straddle two.
    fn within_row(&self, item: &Item, px: f32) -> f32 {
        let Spacing {
            row_px, is_wrapped, ..
        } = *self.spacing;
        let reach = item
            .heading_px
            .max(item.box_px)
            .max(item.half_width + item.trail);
        match is_wrapped && reach < row_px / 2.0 {
            true => {
                px.max(((px + reach) / row_px).floor() * row_px + MARGIN_PX.max(item.half_width))
            }
            false => px,
        }
    }

    fn place_item(&mut self, item: &Item, earliest: f32, is_pinned: bool) -> f32 {
        // Each row draws a range of records, so no item may stay behind in the row before.
        let earliest = earliest.max(self.row_start);
        let mut px = self.within_row(item, earliest.max(self.least_position(item)));
        if let Some(&node) = item.nodes.first()
            && self.spacing.is_wrapped
            && (item.trail + item.box_px > 0.0 || item.half_width > MARK_SPACING / 2.0)
        {
            let pushed = self.sweep.demand(node, px);
            px = self.within_row(item, pushed);
        }

        let pinned = item.fixed_px.or(is_pinned.then_some(earliest));
        px = pinned.unwrap_or(px);
        for (position, &node) in item.nodes.iter().enumerate() {
            px = match position == 0 && pinned.is_none() {
                true => self.sweep.place(node, px),
                false => self.sweep.pin(node, px),
            };
        }

        self.px.push(px);
        if self.spacing.is_wrapped && px > self.spacing.row_px {
            self.row_start = px.min(px - px % self.spacing.row_px + MARGIN_PX);
        }
        if item.heading_px > 0.0 {
            self.heading_edge = px + item.heading_px;
        }
        for lane in item.lanes.clone().filter(|_| !item.is_attached) {
            self.process_px[self.spacing.first_tracks[lane]] = px;
            self.lane_edges[lane] = px + item.half_width + item.trail;
        }
        px
    }
}
