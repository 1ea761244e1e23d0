//! Finds an [`AxisScale`]: the largest number of pixels per microsecond at which everything has its room.
//!
//! One pass from left to right places each instant at its time, or further right if a mark, a clock, the word of a
//! band or the label of an arrow needs that. The length of the result grows with the scale, so bisection finds it.

use super::{AxisScale, Knot, Silence};
use crate::content::{Content, Transmission};
use crate::font::text_width;
use crate::painter::{self, BAND_FONT, CHIP_GAP, LABEL_FONT, MARK_SPACING, SMALL_FONT};
use crate::{Axis, DiagramIndex, DiagramView, Orientation};
use lightcone_engine::Run;
use lightcone_trace::hints::{BandHint, BandShape, Hue, Stroke};
use lightcone_trace::{RecordId, RecordKind};

/// The least horizontal extent of an arrow, so that it visibly points forwards.
const SLANT_PX: f32 = 7.0;
/// Room before the first mark and after the last.
const MARGIN_PX: f32 = 14.0;
/// A silence becomes a column if it lasts this many message delays, and this share of the picture's time.
const SILENCE_DELAYS_MIN: f64 = 8.0;
const SILENCE_SHARE_MIN: f64 = 0.12;
/// A picture starts at time 0 if that adds less than this share of its time, and so no grey column.
const LEAD_SHARE_MAX: f64 = SILENCE_SHARE_MIN;
/// If marks would be pushed by more than this share of the length, long intervals shrink to make room.
const DISTORTION_MAX: f32 = 0.1;
/// The share of the scale that must remain after making room for the longest wordings.
const AMPLE_SCALE_MIN: f64 = 0.88;
/// Intervals keep their length up to this many message delays.
const TO_SCALE_DELAYS: f64 = 2.5;
/// The width of a skip, and the room for a band inside one.
const SKIP_PX: f32 = 34.0;
const SKIPPED_BAND_PX: f32 = 7.0;
/// A band or a label never claims more room than this.
const WORD_PX_MAX: f32 = 130.0;
/// With ample room, even a band with a single letter is this wide.
const AMPLE_BAND_PX: f32 = 52.0;
/// Room around the word of a band, and beside a column's heading for a step's number.
const WORD_PADDING: f32 = 15.0;
const HEADING_PADDING: f32 = 36.0;

/// How much room words get. Marks and clocks always get theirs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LabelRoom {
    /// None.
    Bare,
    /// Each word of a band once on each lane, and half of each label.
    Tight,
    /// A short wording in every band, and every label.
    Readable,
    /// The longest wording in every band.
    Ample,
}

/// The start of a band, or the end of one.
#[derive(Clone, Copy, Debug, Default)]
struct BandNeed {
    /// The room that its word needs, for each [`LabelRoom`].
    word_px: [f32; 4],
    is_solid: bool,
}

/// Something that has a position on the axis.
#[derive(Clone, Debug, Default)]
struct Item {
    id: RecordId,
    at_us: u64,
    units: f64,
    lane: Option<usize>,
    /// Half the width of its mark; 0 if it has none.
    half_width: f32,
    /// The width of the chips that follow it.
    trail: f32,
    is_attached: bool,
    /// Whether it is a band that is kept inside a skip.
    is_skipped: bool,
    clock_px: f32,
    heading_px: f32,
    band: Option<BandNeed>,
    /// The item that sent the arrow that ends here, and the first and last gap between lanes that the arrow crosses.
    arrow: Option<(usize, [usize; 2])>,
    /// The room that the arrow's label needs, if it is the one to carry it.
    label_px: f32,
    /// The interval before it, if it is the first item of its instant.
    interval: Interval,
    /// How far the chips of the previous instant reach into that interval.
    overhang: f32,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Interval {
    #[default]
    Timed,
    Silence,
    /// A silence that the user wants to see at its true length.
    Expanded,
    /// It enters a skip, lies inside one, or leaves one.
    Skip,
}

#[derive(Clone, Copy, Debug)]
struct Pass {
    px_per_us: f64,
    /// Longer intervals shrink.
    to_scale_us: f64,
    label_room: LabelRoom,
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
}

impl LaneCursor {
    /// The least position at which the current band may end.
    fn band_end_min(&self, label_room: LabelRoom) -> f32 {
        let needed = self.band.word_px[label_room as usize];
        match self.band.is_solid {
            true => self.band_start + needed,
            false if needed > self.widest_gap => self.edge.max(self.band_start) + needed,
            false => 0.0,
        }
    }
}

struct Placement {
    /// The position of each item.
    px: Vec<f32>,
    length: f32,
    /// How far instants were pushed from their times, in total.
    pushed: f32,
}

/// Everything that needs room along the axis of a view.
pub(crate) struct Spacing {
    items: Vec<Item>,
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
}

/// Collects the items of a view.
struct Collector<'a> {
    run: &'a Run,
    index: &'a DiagramIndex,
    view: &'a DiagramView,
    content: &'a Content,
    items: Vec<Item>,
}

impl Collector<'_> {
    /// The extent of a text along the axis.
    fn extent(&self, width: f32, size: f32) -> f32 {
        if self.view.orientation == Orientation::Down { size + 4.0 } else { width }
    }

    fn item(&self, id: RecordId) -> Item {
        let trace = self.run.trace();
        Item { id, at_us: trace.record(id).at_us, units: self.index.units(Axis::Story, trace, id), ..Item::default() }
    }

    fn is_skipped(&self, id: RecordId) -> bool {
        self.view.excerpt.skip_at(self.index.units(Axis::Story, self.run.trace(), id)).is_some()
    }

    fn add_marks(&mut self) {
        let mut host = 0;
        for mark in &self.content.marks {
            let width = mark
                .chip
                .as_deref()
                .map_or(MARK_SPACING, |text| self.extent(painter::chip_width(text), 27.0) + CHIP_GAP);
            if mark.is_attached {
                self.items[host].trail += width;
            } else {
                host = self.items.len();
            }
            let heading = mark.column.as_deref().filter(|_| self.view.folded);
            self.items.push(Item {
                lane: Some(mark.lane),
                half_width: width / 2.0,
                is_attached: mark.is_attached,
                clock_px: mark.clock.as_ref().map_or(0.0, |clock| self.extent(clock.width(), clock.size) + 7.0),
                heading_px: heading
                    .map_or(0.0, |text| self.extent(text_width(text, SMALL_FONT, true) + HEADING_PADDING, 30.0)),
                ..self.item(mark.id)
            });
        }
    }

    /// Adds the changes of bands, and returns the bands that the lanes start with.
    fn add_bands(&mut self) -> Vec<BandNeed> {
        let (records, trace) = (&self.content.records, self.run.trace());
        let first_us = self.content.marks.first().map_or(0, |mark| trace.record(mark.id).at_us);
        let mut first_bands = vec![BandNeed::default(); self.content.lanes.all.len()];
        for (i, lane) in self.content.lanes.all.iter().enumerate().filter(|(_, lane)| !lane.is_thin) {
            let starts = self.index.hints.bands(lane.band_slot, records);
            let mut seen: Vec<&String> = Vec::new();
            for (n, start) in starts.iter().enumerate() {
                let at_us = trace.record(start.record).at_us;
                let lasts = starts.get(n + 1).is_none_or(|next| trace.record(next.record).at_us > at_us);
                let band = start.band.as_deref().filter(|_| lasts);
                let word = band.and_then(|band| band.wordings.get(band.wordings.len() / 2));
                // A lane's last state is part of the outcome, even if the lane has had it before.
                let is_new = word
                    .is_some_and(|word| !seen.contains(&word) || n + 1 == starts.len() && seen.last() != Some(&word));
                let need = band.map(|band| band_need(band, is_new, self.view.shares_marks())).unwrap_or_default();
                let is_skipped = self.is_skipped(start.record);
                if start.record < records.start || at_us == 0 && first_us > 0 {
                    first_bands[i] = BandNeed { word_px: need.word_px.map(|px| px.min(need.word_px[2])), ..need };
                } else if !is_skipped || self.view.excerpt.keeps_bands {
                    let need = if is_skipped {
                        BandNeed {
                            word_px: need.word_px.map(|px| px.min(need.word_px[1]).max(SKIPPED_BAND_PX)),
                            ..need
                        }
                    } else {
                        need
                    };
                    self.items.push(Item { lane: Some(i), band: Some(need), is_skipped, ..self.item(start.record) });
                }
                seen.extend(word.filter(|_| is_new));
            }
        }
        first_bands
    }

    /// Adds what has a position but no mark: losses, partitions and violations.
    fn add_network_events(&mut self) {
        let trace = self.run.trace();
        let ends = self.content.arrows.iter().map(|drawn| drawn.arrow.end);
        let losses = ends.filter(|&id| trace.record(id).kind == RecordKind::Drop);
        let cuts = self
            .index
            .changes()
            .iter()
            .copied()
            .filter(|&id| matches!(trace.record(id).kind, RecordKind::Partition | RecordKind::Heal));
        let steps =
            self.view.excerpt.events.iter().map(|event| event.id).filter(|&id| self.content.mark_of(id).is_none());
        for id in losses.chain(cuts).chain(steps).chain(self.index.violations().iter().copied()) {
            if self.content.records.contains(&id) && !self.is_skipped(id) {
                self.items.push(self.item(id));
            }
        }
    }

    fn item_of(&self, id: RecordId) -> Option<usize> {
        let id = self.content.mark_of(id).map_or(id, |mark| self.content.marks[mark].id);
        let first = self.items.partition_point(|item| item.id < id);
        let mut same = self.items[first..].iter().take_while(|item| item.id == id);
        Some(first + same.position(|item| item.band.is_none())?)
    }

    /// Ties the end of each arrow to its start, and gives the first arrow of each round room for the label.
    fn link_arrows(&mut self) {
        let mut rounds: Vec<(&Transmission, u64)> = Vec::new();
        let trace = self.run.trace();
        for drawn in &self.content.arrows {
            let (Some(from), Some(to)) = (self.item_of(drawn.arrow.origin), self.item_of(drawn.arrow.end)) else {
                continue;
            };
            let (sent_us, ended_us) = (trace.record(drawn.arrow.origin).at_us, trace.record(drawn.arrow.end).at_us);
            rounds.retain(|(_, until_us)| *until_us >= sent_us);
            let is_same = |other: &Transmission| {
                other.hint.wordings == drawn.hint.wordings
                    && (drawn.hint.wordings.is_some() || other.arrow.origin == drawn.arrow.origin)
            };
            let width = match &drawn.hint.wordings {
                _ if rounds.iter().any(|(other, _)| is_same(other)) => 0.0,
                Some(wordings) => {
                    wordings.get(wordings.len() / 2).map_or(0.0, |text| text_width(text, LABEL_FONT, true))
                }
                None => text_width(&self.run.message_label(drawn.arrow.message), LABEL_FONT, true),
            };
            rounds.push((drawn, ended_us));
            let share = if drawn.hint.stroke == Stroke::Faint { 0.7 } else { 1.0 };
            let [a, b] = drawn.lanes;
            let label_px =
                if width > 0.0 { share * (self.extent(width, LABEL_FONT).min(WORD_PX_MAX) + 12.0) } else { 0.0 };
            (self.items[to].arrow, self.items[to].label_px) = (Some((from.min(to), [a.min(b), a.max(b)])), label_px);
        }
    }

    /// Decides which intervals are silences or skips.
    fn classify_intervals(&mut self) {
        let Some((first, last)) = self.items.first().zip(self.items.last()) else { return };
        let span_us = (last.at_us - first.at_us) as f64;
        let silence_us = (SILENCE_DELAYS_MIN * self.index.story_unit()).max(SILENCE_SHARE_MIN * span_us);
        // Going backwards, the earliest start of an arrow that ends later.
        let mut earliest_sender = usize::MAX;
        for i in (1..self.items.len()).rev() {
            earliest_sender = self.items[i].arrow.map_or(earliest_sender, |(sender, _)| sender.min(earliest_sender));
            let (before, item) = (&self.items[i - 1], &self.items[i]);
            let previous = self.items[..i].iter().rev().take(64).take_while(|other| other.at_us == before.at_us);
            let overhang = previous.map(|other| other.trail).fold(0.0, f32::max);
            let is_expanded = || {
                self.index
                    .folds(before.units, item.units)
                    .iter()
                    .any(|gap| gap.open && gap.from_us < item.at_us && before.at_us < gap.to_us)
            };
            self.items[i].interval =
                if self.view.excerpt.skips.iter().any(|&(from, to)| before.units < to && from < item.units) {
                    Interval::Skip
                } else if item.at_us > before.at_us && is_expanded() {
                    Interval::Expanded
                } else if (item.at_us - before.at_us) as f64 >= silence_us && earliest_sender >= i {
                    Interval::Silence
                } else {
                    Interval::Timed
                };
            self.items[i].overhang = overhang;
        }
    }
}

fn band_need(band: &BandHint, is_new: bool, draws_boxes: bool) -> BandNeed {
    let width = |position: usize| {
        band.wordings
            .get(position)
            .map_or(0.0, |word| text_width(word, BAND_FONT, band.hue != Hue::Grey).min(WORD_PX_MAX) + WORD_PADDING)
    };
    let (long, short) = (width(0), width(band.wordings.len() / 2));
    if band.shape == BandShape::Solid && draws_boxes {
        // A box reaches beyond its first and last record.
        return BandNeed { word_px: [short, short, long, long].map(|px| px - WORD_PADDING), is_solid: true };
    }
    let (is_idle, once) = (band.hue == Hue::Grey, if is_new { short } else { 0.0 });
    BandNeed {
        word_px: [
            0.0,
            if is_idle { 0.0 } else { once },
            if is_idle { once } else { short },
            if is_idle { short } else { long.max(AMPLE_BAND_PX) },
        ],
        is_solid: false,
    }
}

impl Spacing {
    /// `end_us` extends the axis beyond the last mark.
    pub(crate) fn new(
        run: &Run,
        index: &DiagramIndex,
        view: &DiagramView,
        content: &Content,
        end_us: Option<u64>,
    ) -> Spacing {
        let (trace, records) = (run.trace(), content.records.clone());
        let mut collector = Collector { run, index, view, content, items: Vec::new() };
        collector.add_marks();
        let first_bands = collector.add_bands();
        collector.add_network_events();
        let time = |id: Option<RecordId>| id.filter(|&id| id < trace.len()).map(|id| trace.record(id).at_us);
        let bounds_us = (time(records.start.checked_sub(1)).unwrap_or(0), time(Some(records.end)).unwrap_or(u64::MAX));
        // A mark comes before the change of band that it causes.
        let mut order: Vec<u64> =
            (0..).zip(&collector.items).map(|(i, item): (u64, _)| u64::from(item.id) << 32 | i).collect();
        order.sort_unstable();
        let mut items: Vec<Item> = order.into_iter().map(|key| collector.items[key as u32 as usize].clone()).collect();
        let instant = |id: RecordId, at_us: u64| Item {
            id,
            at_us,
            units: index.units_at(Axis::Story, trace, at_us as f64),
            ..Item::default()
        };
        let (first_us, last_us) =
            (items.first().map_or(0, |item| item.at_us), items.last().map_or(0, |item| item.at_us));
        // On screen, the axis should not shift when the user adds the first event.
        let on_screen_us = end_us.map_or(0.0, |_| SILENCE_DELAYS_MIN * index.story_unit());
        let lead_max_us = on_screen_us.max(LEAD_SHARE_MAX * last_us as f64);
        if items.is_empty() || records.start == 0 && first_us > 0 && (first_us as f64) < lead_max_us {
            items.insert(0, instant(0, bounds_us.0));
        }
        items.extend(end_us.filter(|&end_us| end_us > last_us).map(|end_us| instant(RecordId::MAX, end_us)));
        collector.items = items;
        collector.link_arrows();
        collector.classify_intervals();
        let has_columns = collector.items.iter().any(|item| item.heading_px > 0.0);
        let (items, delay_us) = (collector.items, index.story_unit());
        Spacing { items, first_bands, records, bounds_us, delay_us, row_px: 1_000.0, is_wrapped: false, has_columns }
    }

    /// Sets the length of a row, and whether there may be several.
    pub(crate) fn set_rows(&mut self, row_px: f32, is_wrapped: bool) {
        (self.row_px, self.is_wrapped) = (row_px, is_wrapped);
    }

    /// The shortest length in which everything has its room.
    pub(crate) fn length_min(&self, label_room: LabelRoom) -> f32 {
        self.place(Pass { px_per_us: 0.0, to_scale_us: f64::MAX, label_room }).length
    }

    fn interval_px(&self, before: &Item, item: &Item, pass: Pass) -> f32 {
        let us = (item.at_us - before.at_us) as f64;
        match item.interval {
            Interval::Skip if !before.is_skipped && !item.is_skipped => SKIP_PX + item.overhang,
            Interval::Skip if !before.is_skipped || !item.is_skipped => SKIP_PX / 2.0,
            Interval::Skip => 2.0,
            Interval::Silence if !self.has_columns => (self.row_px * 0.08).clamp(32.0, 92.0) + item.overhang,
            _ if us <= pass.to_scale_us || item.interval == Interval::Expanded => (us * pass.px_per_us) as f32,
            _ => (pass.to_scale_us * (1.0 + 0.3 * (us / pass.to_scale_us).ln()) * pass.px_per_us) as f32,
        }
    }

    fn place(&self, pass: Pass) -> Placement {
        let lanes = self.first_bands.iter().map(|&band| LaneCursor { band, ..LaneCursor::default() }).collect();
        let gap_edges = vec![0.0; self.first_bands.len() + 1];
        let mut state = PassState {
            label_room: pass.label_room,
            lanes,
            gap_edges,
            heading_edge: 0.0,
            px: Vec::with_capacity(self.items.len()),
        };
        let (mut end, mut pushed) = (MARGIN_PX, 0.0);
        for instant in self.items.chunk_by(|a, b| a.at_us == b.at_us && b.interval != Interval::Skip) {
            let first = state.px.len();
            let due = end
                + first.checked_sub(1).map_or(0.0, |before| self.interval_px(&self.items[before], &instant[0], pass));
            // Simultaneous events line up, unless they are on the same lane.
            let is_leading = |i: usize| {
                !instant[..i].iter().rev().take(16).any(|other| other.lane == instant[i].lane && other.half_width > 0.0)
            };
            let leading = (0..instant.len()).filter(|&i| i < 64 && (is_leading(i) || instant[i].band.is_some()));
            let start = leading.map(|i| state.least_position(&instant[i])).fold(due, f32::max);
            let start = instant.iter().fold(start, |start, item| self.within_row(item, start));
            let mut last = start;
            for (i, item) in instant.iter().enumerate() {
                // What has no mark of its own stays with the mark before it.
                let with_mark = || {
                    let is_host = |other: &Item| item.lane.is_none() || other.lane == item.lane;
                    instant[..i].iter().rposition(is_host).map_or(start, |host| state.px[first + host])
                };
                let px = match item.half_width > 0.0 && !item.is_attached {
                    true => self.within_row(item, start.max(state.least_position(item))),
                    false if item.arrow.is_some() => start.max(state.least_position(item)),
                    false => with_mark(),
                };
                state.commit(item, px);
                last = last.max(px);
            }
            pushed += if first == 0 { last - start } else { last - due };
            end = last;
        }
        let needs = state.lanes.iter().flat_map(|lane| {
            // The last clock may have to move to the right of an arrow.
            let slack = if pass.label_room >= LabelRoom::Readable {
                0.6 * (lane.clock_edges[1] - lane.edge).clamp(0.0, 50.0)
            } else {
                0.0
            };
            [lane.edge + 4.0, lane.clock_edges[0], lane.clock_edges[1] + slack, lane.band_end_min(pass.label_room)]
        });
        let labels = state.gap_edges.iter().copied();
        let length = needs.chain(labels).fold((end + MARGIN_PX).max(state.heading_edge), f32::max);
        Placement { px: state.px, length, pushed }
    }

    /// Moves an item to the next row if it would straddle two.
    fn within_row(&self, item: &Item, px: f32) -> f32 {
        let reach = item.half_width.max(item.clock_px / 2.0) + 3.0;
        let after = (reach + item.trail).max(item.heading_px);
        let row_start = ((px + after) / self.row_px).floor() * self.row_px;
        if self.is_wrapped && item.half_width > 0.0 && reach + after < self.row_px {
            px.max(row_start + reach + 6.0)
        } else {
            px
        }
    }

    /// The pass with the largest scale that fits in `length`, or scale 0.
    fn largest_scale(&self, length: f32, to_scale_us: f64, label_room: LabelRoom) -> Pass {
        let intervals = self.items.windows(2).filter(|pair| pair[1].interval == Interval::Timed);
        let timed_us: f64 = intervals.map(|pair| ((pair[1].at_us - pair[0].at_us) as f64).min(to_scale_us)).sum();
        // A lone instant needs some scale for the times in its margins.
        let (mut low, mut high) =
            (0.0, f64::from(length) / if timed_us > 0.0 { timed_us } else { 4.0 * self.delay_us });
        for _ in 0..16 {
            let px_per_us = f64::midpoint(low, high);
            *(if self.place(Pass { px_per_us, to_scale_us, label_room }).length <= length {
                &mut low
            } else {
                &mut high
            }) = px_per_us;
        }
        Pass { px_per_us: low, to_scale_us, label_room }
    }

    /// The scale with the most label room for a length. The scale is longer if marks and clocks need more.
    pub(crate) fn fit(&self, length: f32) -> AxisScale {
        let levels = [LabelRoom::Readable, LabelRoom::Tight];
        let label_room =
            levels.into_iter().find(|&label_room| self.length_min(label_room) <= length).unwrap_or(LabelRoom::Bare);
        let mut pass = self.largest_scale(length, f64::MAX, label_room);
        if self.has_columns || self.place(pass).pushed > DISTORTION_MAX * length {
            let delays = if self.has_columns { 1.0 } else { TO_SCALE_DELAYS };
            pass = self.largest_scale(length, delays * self.delay_us, label_room);
        }
        // The longest wordings get room only if that costs time little of its scale. Columns have no scale to lose.
        let ample = self.largest_scale(length, pass.to_scale_us, LabelRoom::Ample);
        if ample.px_per_us > if self.has_columns { 0.0 } else { AMPLE_SCALE_MIN * pass.px_per_us }
            && self.place(pass).pushed >= 1.0
        {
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

    fn positions(&self, px: &[f32]) -> Vec<(RecordId, f32)> {
        let has_record = |item: &Item| item.id != RecordId::MAX && (item.id > 0 || item.lane.is_some());
        let mut all: Vec<_> =
            self.items.iter().zip(px).filter(|(item, _)| has_record(item)).map(|(item, px)| (item.id, *px)).collect();
        all.dedup_by_key(|(id, _)| *id);
        all
    }

    fn knots(&self, px: &[f32], length: f32, pass: Pass) -> Vec<Knot> {
        let mut knots: Vec<Knot> = Vec::new();
        for (item, &px) in self.items.iter().zip(px) {
            let us = item.at_us as f64;
            if knots.last().is_none_or(|last| px > last.px || us > last.us) {
                // Every knot needs units of its own, or the map could not be inverted.
                let units = knots.last().map_or(item.units, |last| item.units.max(last.units + 0.01));
                knots.push(Knot { units, us, px: knots.last().map_or(px, |last| px.max(last.px + 0.001)) });
            }
        }
        let margin = |end: Knot, px: f32, bounds: std::ops::RangeInclusive<f64>| {
            let us = f64::from(px - end.px) / pass.px_per_us.max(1e-12);
            let is_free =
                bounds.contains(&(end.us + us)) && us.abs() <= pass.to_scale_us.min(SILENCE_DELAYS_MIN * self.delay_us);
            Knot {
                units: end.units + us.clamp(-self.delay_us, self.delay_us),
                us: end.us + if is_free { us } else { 0.0 },
                px,
            }
        };
        let bounds = self.bounds_us.0 as f64..=self.bounds_us.1 as f64;
        let (start, end) = (margin(knots[0], 0.0, bounds.clone()), margin(knots[knots.len() - 1], length, bounds));
        knots.insert(0, start);
        knots.push(end);
        knots
    }

    fn silences(&self, px: &[f32]) -> Vec<Silence> {
        let (mut all, mut reached): (Vec<Silence>, f32) = (Vec::new(), 0.0);
        for (i, pair) in self.items.windows(2).enumerate() {
            reached = reached.max(px[i]);
            let (from_us, to_us, is_skip) = (pair[0].at_us, pair[1].at_us, pair[1].interval == Interval::Skip);
            match all.last_mut() {
                Some(last) if is_skip && pair[0].is_skipped => {
                    (last.to_us, last.to_px) = (to_us, px[i + 1] - 9.0);
                }
                _ if is_skip || pair[1].interval == Interval::Silence && !self.has_columns => {
                    all.push(Silence {
                        from_us,
                        to_us,
                        from_px: reached + pair[1].overhang + 9.0,
                        to_px: px[i + 1] - 9.0,
                        is_skip,
                    });
                }
                _ => {}
            }
        }
        all
    }
}

/// The state of one pass from left to right.
struct PassState {
    label_room: LabelRoom,
    lanes: Vec<LaneCursor>,
    /// How far arrows and their labels reach in the gap below each lane.
    gap_edges: Vec<f32>,
    heading_edge: f32,
    px: Vec<f32>,
}

impl PassState {
    fn label_px(&self, item: &Item) -> f32 {
        item.label_px * [0.0, 0.5, 1.0, 1.0][self.label_room as usize]
    }

    /// The gap that has most room for the label of an arrow.
    fn least_crowded_gap(&self, gaps: [usize; 2]) -> usize {
        (gaps[0]..gaps[1]).min_by(|&a, &b| self.gap_edges[a].total_cmp(&self.gap_edges[b])).unwrap_or(gaps[0])
    }

    fn least_position(&self, item: &Item) -> f32 {
        let mut least = if item.heading_px > 0.0 { self.heading_edge.max(MARGIN_PX) } else { 0.0 };
        if let Some((sender, gaps)) = item.arrow {
            least = least.max(self.px.get(sender).map_or(0.0, |sent| sent + SLANT_PX));
            if item.label_px > 0.0 {
                least = least.max(self.gap_edges[self.least_crowded_gap(gaps)] + self.label_px(item));
            }
        }
        let Some(lane) = item.lane.map(|lane| &self.lanes[lane]) else { return least };
        if item.band.is_some() {
            least = least
                .max(lane.band_end_min(self.label_room) + if lane.band.is_solid { 0.0 } else { MARK_SPACING / 2.0 });
        }
        if item.band.is_some_and(|band| band.is_solid) {
            least = least.max(lane.edge + WORD_PADDING);
        }
        if item.half_width > 0.0 && !item.is_attached {
            least = least.max(lane.edge + item.half_width).max(lane.clock_edges[0] + item.clock_px / 2.0);
        }
        least
    }

    fn commit(&mut self, item: &Item, px: f32) {
        self.px.push(px);
        if item.heading_px > 0.0 {
            self.heading_edge = px
                + if self.label_room > LabelRoom::Tight {
                    item.heading_px
                } else {
                    item.heading_px - HEADING_PADDING / 2.0
                };
        }
        if let Some((sender, gaps)) = item.arrow {
            let (least_crowded, middle) = (self.least_crowded_gap(gaps), f32::midpoint(self.px[sender], px));
            let labelled = self.gap_edges[least_crowded] + self.label_px(item);
            self.gap_edges[gaps[0]..gaps[1]].iter_mut().for_each(|edge| *edge = edge.max(middle));
            self.gap_edges[least_crowded] = self.gap_edges[least_crowded].max(labelled);
        }
        let Some(lane) = item.lane.map(|lane| &mut self.lanes[lane]) else { return };
        if let Some(band) = item.band {
            (lane.band, lane.band_start, lane.widest_gap) = (band, px, 0.0);
        } else {
            let centre = if item.is_attached { lane.edge + item.half_width } else { px };
            lane.widest_gap = lane.widest_gap.max(centre - item.half_width - lane.edge.max(lane.band_start));
            lane.edge = centre + item.half_width;
            if item.clock_px > 0.0 {
                let centre = centre.max(lane.clock_edges[0] + item.clock_px / 2.0);
                lane.edge = lane.edge.max(centre + item.half_width);
                lane.clock_edges = [lane.clock_edges[1], centre + item.clock_px / 2.0];
            }
        }
    }
}
