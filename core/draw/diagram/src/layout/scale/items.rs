//! Collects what needs room along the axis: marks, bands, arrows and headings.
//!
//! An *instant* is a sequence of items with the same time, and an *interval* is the time between
//! two instants. A *silence* is a long interval that no arrow spans.

use super::LabelRoom;
use crate::layout::painter::{
    BAND_FONT, CHIP_GAP, LABEL_FONT, MARK_SPACING, SMALL_FONT, chip_width,
};
use crate::layout::view::DiagramView;
use crate::scene::geometry::Orientation;
use crate::scene::text::text_width;
use crate::select::drawing::{BandStart, Drawing, Mark, Transmission};
use crate::select::times::{Axis, Times};
use lightcone_base::shared_map::SharedMap;
use lightcone_trace::DropReason;
use lightcone_trace::MessageId;
use lightcone_trace::hints::{BandHint, BandShape, Hue, Stroke};
use lightcone_trace::{RecordId, RecordKind};

/// A silence becomes a column if it lasts this many message delays, and this share of the picture's
/// time.
pub(super) const SILENCE_DELAYS_MIN: f64 = 8.0;
pub(super) const SILENCE_SHARE_MIN: f64 = 0.12;
/// A band or a label never claims more room than this.
const WORD_PX_MAX: f32 = 130.0;
/// The same for a label with a value that a step rests on, which has no shorter wording.
const VALUE_PX_MAX: f32 = 230.0;
/// With ample room, even a band with a single letter is this wide.
const AMPLE_BAND_PX: f32 = 52.0;
/// Room around the word of a band, and beside a column's heading for a step's number.
pub(super) const WORD_PADDING: f32 = 15.0;
pub(super) const HEADING_PADDING: f32 = 36.0;
/// The room that a state's letter always gets on a track.
const LETTER_PX: f32 = 22.0;
/// The room before a timeline's heading, for its number, and between it and the next step.
pub(crate) const HEADING_INDENT: f32 = 24.0;
pub(crate) const HEADING_GAP: f32 = 8.0;
/// About the share of the distance between two lanes that a chip takes on each side of its own.
const CHIP_SHARE: f32 = 0.17;
/// Only this many items at the end of an instant are searched for chips that overhang.
const OVERHANG_ITEMS_MAX: usize = 64;

/// The width of a fold's column.
const FOLD_PX: f32 = 104.0;
/// An index into [`BandNeed::word_px`].
const READABLE: usize = LabelRoom::Readable as usize;

/// The start of a band, or the end of one.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct BandNeed {
    /// The room that its word needs, for each [`LabelRoom`].
    pub(super) word_px: [f32; 4],
    pub(super) is_solid: bool,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LabelNeed {
    pub(super) px: f32,
    /// Whether an earlier arrow has the same label, so that this one can do without.
    pub(super) is_repeated: bool,
    /// Whether a layout has found no place for it, so that it gets all its room first.
    pub(super) is_wanting: bool,
    pub(super) message: MessageId,
    /// Labels that read and look alike have the same number.
    pub(super) wording: usize,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct ArrowNeed {
    /// The item that has sent it.
    pub(super) sender: usize,
    /// The first and the last gap between lanes that it crosses.
    pub(super) gaps: [usize; 2],
    pub(super) goes_up: bool,
    /// The lanes of the sender and the receiver, if it reaches another lane.
    pub(super) lanes: Option<[usize; 2]>,
    /// The width of the chips that follow its sender, if that has arrows to both sides.
    pub(super) sender_trail: f32,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ItemKind {
    Chip,
    Fault,
    StartOfFold,
    #[default]
    Other,
}

/// Something that has a position on the axis.
#[derive(Clone, Debug, Default)]
pub(super) struct Item {
    pub(super) id: RecordId,
    pub(super) at_us: u64,
    pub(super) units: f64,
    pub(super) lane: Option<usize>,
    /// Half the width of its mark; 0 if it has none.
    pub(super) half_width: f32,
    /// The width of the chips that follow it.
    pub(super) trail: f32,
    /// Whether it is a chip that trails an earlier mark, instead of having a position of its own.
    pub(super) is_attached: bool,
    /// Whether it comes after the earlier items of its instant, instead of lining up with them.
    pub(super) is_sequential: bool,

    /// The room that its clock needs along the axis; 0 if it has none.
    pub(super) clock_px: f32,
    /// The room that its heading needs along the axis; 0 if it has none.
    pub(super) heading_px: f32,
    /// The new band of its lane, if the item is a change of band.
    pub(super) band: Option<BandNeed>,
    /// The arrow that ends here.
    pub(super) arrow: Option<ArrowNeed>,
    /// The room for that arrow's label, if it is the one to carry it.
    pub(super) label: LabelNeed,
    /// The same for an arrow that starts here, with its gaps. Moving its start takes less room than
    /// moving its end.
    pub(super) sent_label: Option<([usize; 2], LabelNeed)>,
    /// If it is the first chip after arrows that leave to both sides: how long these take to get
    /// clear of it.
    pub(super) lead_us: f32,
    /// The interval before it, if it is the first item of its instant.
    pub(super) interval: Interval,
    /// How far the chips of the previous instant reach into that interval.
    pub(super) overhang: f32,
    pub(super) kind: ItemKind,
    /// How far its instant is moved on: by a repair, or for the name of a bar or a fold.
    pub(super) push: f32,
    /// Its position, if a timeline has drawn it already.
    pub(super) fixed_px: Option<f32>,
}

impl Item {
    /// Whether it is a mark with a position of its own.
    pub(super) fn has_own_mark(&self) -> bool {
        self.half_width > 0.0 && !self.is_attached
    }
}

/// How the time before an instant is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Interval {
    /// Its width follows from its duration.
    #[default]
    Timed,
    /// A silence, which is drawn as a grey column unless the picture has columns of its own.
    Silence,
    /// A silence that the user wants to see at its true length.
    Expanded,
    /// At least `px` wide, with a share of the spare room.
    Elastic { px: f32, stretch: f32 },
}

/// Collects the items of a view.
pub(super) struct Collector<'a> {
    pub(super) times: Times<'a>,
    pub(super) view: &'a DiagramView,
    pub(super) drawing: &'a Drawing<'a>,
    pub(super) items: Vec<Item>,
}

impl<'a> Collector<'a> {
    /// Collects all items in their order. Also returns the bands that the lanes start with.
    pub(super) fn collect(
        drawing: &'a Drawing<'a>,
        view: &'a DiagramView,
    ) -> (Collector<'a>, Vec<BandNeed>) {
        let mut collector = Collector {
            times: drawing.times(),
            view,
            drawing,
            items: Vec::new(),
        };
        if view.is_timeline() {
            collector.add_headings();
        }
        collector.add_marks();

        let first_bands: Vec<BandNeed> = (0..drawing.lanes.all.len())
            .map(|lane| collector.add_bands(lane))
            .collect();
        collector.add_network_events();
        collector.add_bars_and_folds();

        // A mark comes before the change of band that it causes.
        collector.items.sort_by_cached_key(|item| item.id);
        (collector, first_bands)
    }

    /// The extent of a text along the axis.
    fn extent(&self, width: f32, size: f32) -> f32 {
        if self.view.orientation == Orientation::Down {
            size + 4.0
        } else {
            width
        }
    }

    fn item(&self, id: RecordId) -> Item {
        Item {
            id,
            at_us: self.times.us(id),
            units: self.times.units(Axis::Story, id),
            ..Item::default()
        }
    }

    fn add_marks(&mut self) {
        let mut host = 0;
        for mark in &self.drawing.marks {
            let chip = mark.chip.as_deref().filter(|_| mark.bar.is_none());
            let width = chip.map_or(MARK_SPACING, |text| {
                self.extent(chip_width(text), 27.0) + CHIP_GAP
            });
            // An attached chip trails the last mark that has a position of its own.
            if mark.is_attached {
                self.items[host].trail += width;
            } else {
                host = self.items.len();
            }

            let heading = if self.view.has_columns() {
                mark.column.as_deref()
            } else {
                None
            };
            self.items.push(Item {
                lane: Some(mark.lane),
                half_width: width / 2.0,
                is_attached: mark.is_attached,
                kind: match chip {
                    Some(_) => ItemKind::Chip,
                    None if mark.is_fault() => ItemKind::Fault,
                    None => ItemKind::Other,
                },
                clock_px: self.clock_px(mark),
                heading_px: heading.map_or(0.0, |text| {
                    self.extent(text_width(text, SMALL_FONT, true) + HEADING_PADDING, 30.0)
                }),
                ..self.item(mark.id)
            });
        }
    }

    /// The room beside a mark for its clock, or for a value that a step rests on.
    fn clock_px(&self, mark: &Mark) -> f32 {
        let clock = mark.clock.as_ref().map(|clock| (clock.width(), clock.size));
        let value = mark.note.as_ref().filter(|_| self.drawing.has_value(mark));
        let value = value.map(|text| (text_width(text, SMALL_FONT, false), SMALL_FONT));
        clock
            .or(value)
            .map_or(0.0, |(width, size)| self.extent(width, size) + 7.0)
    }

    /// A bar takes room on each of its lanes, for itself and its name. A fold takes a column.
    fn add_bars_and_folds(&mut self) {
        for mark in &self.drawing.marks {
            let Some(bar) = &mark.bar else { continue };
            let name = bar.wordings.last().map_or("", String::as_str);
            let name_px = self.extent(text_width(name, LABEL_FONT, true), LABEL_FONT);
            for &lane in bar.lanes.iter().filter(|&&lane| lane != mark.lane) {
                self.items.push(Item {
                    lane: Some(lane),
                    half_width: MARK_SPACING / 2.0,
                    push: name_px.min(WORD_PX_MAX) + WORD_PADDING,
                    ..self.item(mark.id)
                });
            }
        }
        for (records, _) in self.drawing.folds() {
            self.items.push(Item {
                kind: ItemKind::StartOfFold,
                ..self.item(records.start)
            });
            self.items.push(Item {
                push: FOLD_PX,
                is_sequential: true,
                ..self.item(records.end - 1)
            });
        }
    }

    /// Adds the start of each step of a timeline.
    fn add_headings(&mut self) {
        for heading in self.view.mode.headings() {
            if self.drawing.records.contains(&heading.id) {
                let text = self.drawing.words.apply(&heading.text);
                let text_px = self.extent(text_width(&text, SMALL_FONT, true), 0.0);
                self.items.push(Item {
                    heading_px: HEADING_INDENT + text_px + HEADING_GAP,
                    is_sequential: true,
                    ..self.item(heading.id)
                });
            }
        }
    }

    /// Adds the changes of a lane's band, and returns the band that the lane starts with.
    fn add_bands(&mut self, lane: usize) -> BandNeed {
        let records = &self.drawing.records;
        let row = &self.drawing.lanes.all[lane];
        let starts = if row.is_thin {
            &[]
        } else {
            self.drawing.bands(lane)
        };
        let time = |start: &BandStart| self.times.us(start.record);
        let first_us = self
            .drawing
            .marks
            .first()
            .map_or(0, |mark| self.times.us(mark.id));

        let mut first_band = BandNeed::default();
        let mut seen = Vec::<&String>::new();
        for (n, start) in starts.iter().enumerate() {
            let previous = starts[..n].last();
            let next = starts.get(n + 1);

            // A band that ends at once gets no room, unless it is a letter on a track.
            let keeps_instants = row.track.is_some() && is_letter(start);
            let is_kept_letter = keeps_instants && time(start) > 0;
            let lasts_until = |next: &BandStart| time(next) > time(start);
            let needs_room = is_kept_letter || next.is_none_or(lasts_until);
            let band = if needs_room {
                start.band.as_deref()
            } else {
                None
            };

            // This wording gets room when there is little.
            let word = band.and_then(|band| band.wordings.get(band.wordings.len() / 2));
            // A lane's last state is part of the outcome, even if the lane has had it before.
            let is_new = word.is_some_and(|word| {
                let is_outcome = next.is_none() && seen.last() != Some(&word);
                is_outcome || !seen.contains(&word)
            });

            let mut need = band
                .map(|band| band_need(self, band, word, is_new))
                .unwrap_or_default();
            if keeps_instants && band.is_some() {
                need.word_px = need.word_px.map(|px| px.max(LETTER_PX));
            }

            if self.drawing.start_of_fold(start.record).is_some() {
                continue;
            }
            let precedes_marks = time(start) == 0 && first_us > 0;
            if start.record < records.start || precedes_marks {
                first_band = BandNeed {
                    word_px: need.word_px.map(|px| px.min(need.word_px[READABLE])),
                    ..need
                };
            } else {
                let is_instant = |previous: &BandStart| {
                    is_letter(previous) && time(previous) == time(start) && time(start) > 0
                };
                let is_sequential = row.track.is_some() && previous.is_some_and(is_instant);
                self.items.push(Item {
                    lane: Some(lane),
                    band: Some(need),
                    is_sequential,
                    ..self.item(start.record)
                });
            }
            if is_new {
                seen.extend(word);
            }
        }
        first_band
    }

    /// Decides how each interval is scaled.
    pub(super) fn classify_intervals(&mut self) {
        let Some((first, last)) = self.items.first().zip(self.items.last()) else {
            return;
        };
        let span_us = (last.at_us - first.at_us) as f64;
        let silence_us =
            (SILENCE_DELAYS_MIN * self.times.delay_us()).max(SILENCE_SHARE_MIN * span_us);

        // Going backwards, the earliest start of an arrow that ends later.
        let mut earliest_sender = usize::MAX;
        for i in (1..self.items.len()).rev() {
            if let Some(ArrowNeed { sender, .. }) = self.items[i].arrow {
                earliest_sender = earliest_sender.min(sender);
            }
            let is_spanned_by_arrow = earliest_sender < i;

            let before = &self.items[i - 1];
            let item = &self.items[i];
            let previous = self.items[..i]
                .iter()
                .rev()
                .take(OVERHANG_ITEMS_MAX)
                .take_while(|other| other.at_us == before.at_us);
            let overhang = previous.map(|other| other.trail).fold(0.0, f32::max);

            let is_expanded = || {
                let mut gaps = self.times.inner_gaps(before.units, item.units).iter();
                gaps.any(|gap| gap.open && gap.from_us < item.at_us && before.at_us < gap.to_us)
            };
            self.items[i].interval = if item.at_us > before.at_us && is_expanded() {
                Interval::Expanded
            } else if (item.at_us - before.at_us) as f64 >= silence_us && !is_spanned_by_arrow {
                Interval::Silence
            } else {
                Interval::Timed
            };
            self.items[i].overhang = overhang;
        }
    }

    /// Adds what has a position but no mark: losses, retransmissions, partitions and violations.
    fn add_network_events(&mut self) {
        let ends = self.drawing.arrows.iter().map(|drawn| drawn.arrow.end);
        let losses = ends.filter(|&id| self.drawing.kind_of(id) == RecordKind::Drop);
        let cuts = self.drawing.faults().iter().copied().filter(|&id| {
            matches!(
                self.drawing.kind_of(id),
                RecordKind::Partition | RecordKind::Heal
            )
        });
        let steps = self
            .view
            .selection
            .excerpt
            .events
            .iter()
            .map(|event| event.id)
            .filter(|&id| self.drawing.mark_of(id).is_none());
        let resent = self
            .drawing
            .arrows
            .iter()
            .filter(|drawn| drawn.start != drawn.arrow.origin)
            .map(|drawn| drawn.start);
        let violations = self.drawing.violation_records().iter().copied();

        for id in losses
            .chain(resent)
            .chain(cuts)
            .chain(steps)
            .chain(violations)
        {
            if self.drawing.records.contains(&id) {
                self.items.push(self.item(id));
            }
        }
    }

    /// The position of the item at which an arrow starts or ends with a record.
    fn item_of(&self, id: RecordId) -> Option<usize> {
        let id = self.drawing.marked_record(id);
        let first = self.items.partition_point(|item| item.id < id);
        let mut same = self.items[first..].iter().take_while(|item| item.id == id);
        Some(first + same.position(|item| item.band.is_none() && !item.is_sequential)?)
    }

    /// Ties the end of each arrow to its start, and gives the first arrow of each round room for
    /// the label.
    pub(super) fn link_arrows(&mut self) {
        // The arrows that are still in transit, with the times at which they end.
        let mut in_transit: Vec<(&Transmission, u64)> = Vec::new();
        let mut labels = SharedMap::default();
        // For each sender with chips, the ends of its arrows, and whether they lie below it.
        let mut ends_after_chips: SharedMap<usize, Vec<(usize, bool)>> = SharedMap::default();
        for drawn in &self.drawing.arrows {
            let (Some(from), Some(to)) = (self.item_of(drawn.start), self.item_of(drawn.arrow.end))
            else {
                continue;
            };
            let sent_us = self.times.us(drawn.start);
            let ended_us = self.times.us(drawn.arrow.end);
            in_transit.retain(|(_, until_us)| *until_us >= sent_us);

            // An arrow needs no label if one of its kind is still in transit.
            let is_same = |other: &Transmission| {
                let value = |of: &Transmission| self.drawing.value_on(of.arrow.message);
                other.hint.wordings == drawn.hint.wordings
                    && value(other) == value(drawn)
                    && (drawn.hint.wordings.is_some() || other.arrow.origin == drawn.arrow.origin)
            };
            let is_first = !in_transit.iter().any(|(other, _)| is_same(other));
            let label = is_first
                .then(|| self.drawing.usual_wording(drawn))
                .flatten();
            let width = label
                .as_ref()
                .map_or(0.0, |label| text_width(label, LABEL_FONT, true));
            let wording_count = labels.len() + 1;
            let wording = *labels.get_or_insert_with((drawn.hint.hue, label), || wording_count);
            in_transit.push((drawn, ended_us));

            let share = if drawn.hint.stroke == Stroke::Faint {
                0.9
            } else {
                1.0
            };
            let [a, b] = drawn.lanes;
            let px_max = match self.drawing.value_on(drawn.arrow.message) {
                Some(_) => VALUE_PX_MAX,
                None => WORD_PX_MAX,
            };
            let label_px = if width > 0.0 {
                share * (self.extent(width, LABEL_FONT).min(px_max) + 12.0)
            } else {
                0.0
            };
            let label = LabelNeed {
                px: label_px,
                is_repeated: wording < wording_count,
                is_wanting: false,
                message: drawn.arrow.message,
                wording,
            };
            self.items[to].label = label;
            // A reply starts where its request ends, and a multicast has room further on.
            let is_single = self.drawing.is_unicast(drawn);
            if self.items[from].arrow.is_none() && from != to && is_single {
                self.items[from].sent_label = Some(([a.min(b), a.max(b)], label));
            }

            let reaches_lane = matches!(
                self.drawing.loss_of(drawn),
                None | Some(DropReason::Crashed)
            );
            self.items[to].arrow = Some(ArrowNeed {
                sender: from.min(to),
                gaps: [a.min(b), a.max(b)],
                goes_up: b < a,
                lanes: (reaches_lane && a != b).then_some(drawn.lanes),
                sender_trail: 0.0,
            });
            if self.items[from].trail > 0.0 {
                ends_after_chips
                    .get_or_insert_with(from, Vec::new)
                    .push((to, a < b));
            }
        }

        for (&sender, ends) in ends_after_chips.iter() {
            if ends.iter().any(|&(_, goes_down)| goes_down != ends[0].1) {
                let chip =
                    (sender + 1..self.items.len()).find(|&item| self.items[item].is_attached);
                for &(end, _) in ends {
                    let trail = self.items[sender].trail;
                    if let Some(arrow) = &mut self.items[end].arrow {
                        arrow.sender_trail = trail;
                    }
                    let duration_us = self.items[end].at_us - self.items[sender].at_us;
                    if let (
                        Some(chip),
                        Some(ArrowNeed {
                            gaps: [top, bottom],
                            ..
                        }),
                    ) = (chip, self.items[end].arrow)
                    {
                        let lead_us =
                            CHIP_SHARE * duration_us as f32 / (bottom - top).max(1) as f32;
                        self.items[chip].lead_us = lead_us.max(self.items[chip].lead_us);
                    }
                }
            }
        }
    }
}

/// Whether a band's shortest wording is a single character.
fn is_letter(start: &BandStart) -> bool {
    start
        .band
        .as_ref()
        .and_then(|band| band.wordings.last())
        .is_some_and(|word| word.chars().count() == 1)
}

/// The room that a band's word needs. `short` is its wording for little room, and `is_new` says
/// whether the lane has yet to show that wording.
fn band_need(
    collector: &Collector,
    band: &BandHint,
    short: Option<&String>,
    is_new: bool,
) -> BandNeed {
    let Collector { drawing, view, .. } = collector;
    let width = |word: &String| {
        let word = drawing.words.apply(word);
        text_width(&word, BAND_FONT, band.hue != Hue::Grey).min(WORD_PX_MAX) + WORD_PADDING
    };
    let [long, short] = [band.wordings.first(), short].map(|word| word.map_or(0.0, width));
    if band.shape == BandShape::Solid && drawing.selection.shares_marks() {
        // A box reaches beyond its first and last record.
        return BandNeed {
            word_px: [short, short, long, long].map(|px| px - WORD_PADDING),
            is_solid: true,
        };
    }

    // With little room, only the first band in each state gets its word.
    let is_idle = band.hue == Hue::Grey;
    let once = if is_new { short } else { 0.0 };
    // A number, such as that of a term, says something that the colour does not.
    let has_number = band
        .wordings
        .first()
        .is_some_and(|word| word.contains(char::is_numeric));
    let readable = if has_number && is_new && view.footer {
        long
    } else {
        short
    };
    let word_px = if is_idle {
        [0.0, 0.0, once, short]
    } else {
        [0.0, once, readable, long.max(AMPLE_BAND_PX)]
    };
    BandNeed {
        word_px,
        is_solid: false,
    }
}
