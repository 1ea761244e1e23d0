//! Lists the records that have a position on the axis, with the distances that they need.
//!
//! An *instant* is a sequence of items with the same time, and an *interval* is the time between
//! two instants. A *silence* is a long interval that no arrow spans.

use crate::layout::axis::{Draft, FOLD_PX};
use crate::layout::painter::{CHIP_GAP, Font, MARK_SPACING};
use crate::layout::placement::{Anchor, Need};
use crate::layout::view::DiagramView;
use crate::scene::geometry::Orientation;
use crate::select::times::{Axis, Times};
use lightcone_base::sort::sort_by_key;
use lightcone_trace::{RecordId, RecordKind};
use std::ops::Range;

/// A silence becomes a column if it lasts this many message delays, and this share of the picture's
/// time.
pub(super) const SILENCE_DELAYS_MIN: f64 = 8.0;
pub(super) const SILENCE_SHARE_MIN: f64 = 0.12;
/// The least extent of an arrow in time, so that it visibly points forwards.
pub(super) const SLANT_PX: f32 = 7.0;
/// Room beside a column's heading, for a step's number.
const HEADING_PADDING: f32 = 30.0;
/// The room before a timeline's heading, for its number, and between it and the next step.
pub(crate) const HEADING_INDENT: f32 = 24.0;
pub(crate) const HEADING_GAP: f32 = 8.0;
/// The distance between the last record of a box and the first of the next.
const BOX_GAP: f32 = 21.0;
/// Only this many items at the end of an instant are searched for chips that overhang.
const OVERHANG_ITEMS_MAX: usize = 64;

/// A record with a position on the axis.
#[derive(Clone, Debug, Default)]
pub(super) struct Item {
    pub(super) id: RecordId,
    pub(super) at_us: u64,
    pub(super) units: f64,
    /// What stands there in the chart. The first one asks for room, and the others follow it.
    pub(super) nodes: Vec<usize>,
    /// The lanes on which it has a mark, and half the width of that.
    pub(super) lanes: Range<usize>,
    pub(super) half_width: f32,
    /// The width of the chips that follow it.
    pub(super) trail: f32,
    /// Whether it is a chip that trails an earlier mark, instead of having a position of its own.
    pub(super) is_attached: bool,
    /// Whether it comes after the earlier items of its instant, instead of lining up with them.
    pub(super) is_sequential: bool,
    /// Whether it is a fault, or the end of an arrow. Two grey columns with nothing of that between them
    /// are one.
    pub(super) is_news: bool,
    /// Earlier items, each with the least distance from it.
    pub(super) distances: Vec<(usize, f32)>,
    /// The room that its heading needs along the axis; 0 if it has none.
    pub(super) heading_px: f32,
    /// The room for the word of a box that starts here.
    pub(super) box_px: f32,
    /// The interval before it, if it is the first item of its instant.
    pub(super) interval: Interval,
    /// How far the chips of the previous instant reach into that interval.
    pub(super) overhang: f32,
    /// Its position, if a timeline has drawn it already.
    pub(super) fixed_px: Option<f32>,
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

/// The items of a draft, in their order. They have no distances yet.
pub(super) fn collect(draft: &Draft, view: &DiagramView) -> Vec<Item> {
    let Draft {
        drawing, sketch, ..
    } = draft;
    let times = drawing.times();
    let is_cut = |&id: &RecordId| {
        matches!(
            drawing.kind_of(id),
            RecordKind::Partition | RecordKind::Heal
        )
    };
    let steps = view.selection.excerpt.events.iter().map(|event| event.id);
    let mut ids = Vec::from_iter(sketch.records.iter().flatten().copied());
    ids.extend(drawing.faults().iter().copied().filter(is_cut));
    ids.extend(steps.filter(|&id| drawing.mark_of(id).is_none()));
    ids.extend(drawing.violation_records());
    ids.extend(view.mode.headings().iter().map(|heading| heading.id));
    ids.extend(
        drawing
            .folds()
            .into_iter()
            .map(|(records, _)| records.end - 1),
    );
    ids.retain(|id| drawing.records.contains(id));
    ids.sort_unstable();
    ids.dedup();

    let item = |id: RecordId| Item {
        id,
        at_us: times.us(id),
        units: times.units(Axis::Story, id),
        is_news: is_cut(&id) || drawing.is_violation(id),
        ..Item::default()
    };
    let mut items = Vec::from_iter(ids.into_iter().map(item));
    for (node, record) in sketch.records.iter().enumerate() {
        if let Some(item) = record.and_then(|id| position_of(&items, id)) {
            items[item].nodes.push(node);
        }
    }
    add_marks(&mut items, draft, view);
    for band in &draft.boxes {
        if let Some(item) = band.records[0].and_then(|id| position_of(&items, id)) {
            items[item].box_px = band.box_length_min();
        }
    }
    for heading in view.mode.headings() {
        if let Some(item) = position_of(&items, heading.id) {
            let text_px = extent(view, &drawing.words.apply(&heading.text), 4.0);
            items[item].heading_px = HEADING_INDENT + text_px + HEADING_GAP;
            items[item].is_sequential = true;
        }
    }
    items
}

pub(super) fn position_of(items: &[Item], id: RecordId) -> Option<usize> {
    let position = items.partition_point(|item| item.id < id);
    (items.get(position)?.id == id).then_some(position)
}

/// The extent of a heading along the axis. It has the given one if time runs down.
fn extent(view: &DiagramView, heading: &str, height: f32) -> f32 {
    match view.orientation {
        Orientation::Right => Font::SMALL.bold().width(heading),
        Orientation::Down => height,
    }
}

fn add_marks(items: &mut [Item], draft: &Draft, view: &DiagramView) {
    let mut host = 0;
    for (mark, &chip_px) in draft.drawing.marks.iter().zip(&draft.chip_widths) {
        let Some(position) = position_of(items, mark.id) else {
            continue;
        };
        let width = chip_px.map_or(MARK_SPACING, |px| px + CHIP_GAP);
        // An attached chip trails the last mark that has a position of its own.
        if mark.is_attached {
            items[host].trail += width;
        } else {
            host = position;
        }
        let item = &mut items[position];
        item.lanes = match &mark.bar {
            Some(bar) => bar.lanes[0]..bar.lanes[bar.lanes.len() - 1] + 1,
            None => mark.lane..mark.lane + 1,
        };
        item.half_width = width / 2.0;
        item.is_attached = mark.is_attached;
        item.is_news = mark.is_fault();
        if let Some(heading) = mark.column.as_deref().filter(|_| view.has_columns()) {
            item.heading_px = extent(view, heading, 4.0) + HEADING_PADDING;
        }
    }
}

/// Ties the end of each arrow, box, named band and fold to its start. Returns the items at both ends of each arrow.
pub(super) fn add_distances(items: &mut [Item], draft: &Draft) -> Vec<Option<[usize; 2]>> {
    let mut keep_apart = |ids: [Option<RecordId>; 2], px: f32| {
        let [from, to] = ids.map(|id| position_of(items, id?));
        let (from, to) = from.zip(to).filter(|(from, to)| from < to)?;
        items[to].distances.push((from, px));
        Some([from, to])
    };
    let mut previous_end = None;
    for band in &draft.boxes {
        keep_apart([previous_end, band.records[0]], BOX_GAP);
        keep_apart(band.records, band.box_length_min());
        previous_end = band.records[1];
    }
    let folds = draft.drawing.folds().into_iter();
    let folds =
        folds.map(|(records, _)| keep_apart([records.start, records.end - 1].map(Some), FOLD_PX));
    let folds = Vec::from_iter(folds.flatten());

    // The word of a state may stand beside its band, but that has to be seen too.
    let Draft { sketch, .. } = draft;
    for label in &sketch.chart.labels {
        if let (Anchor::Band(band), Need::Needed) = (&label.anchor, label.need) {
            keep_apart(band.span.map(|node| sketch.records[node?]), SLANT_PX);
        }
    }

    let arrows = sketch.chart.arrows.iter();
    let ends = arrows.map(|arrow| [arrow.tail, arrow.head].map(|node| sketch.records[node]));
    let ends = Vec::from_iter(ends.map(|ids| keep_apart(ids, SLANT_PX)));

    for [_, end] in folds {
        items[end].is_sequential = true;
    }
    for (arrow, ends) in sketch.chart.arrows.iter().zip(&ends) {
        if let &Some([_, to]) = ends {
            items[to].is_news = true;
            sort_by_key(&mut items[to].nodes, |&node| node != arrow.head);
        }
    }
    ends
}

/// Decides how each interval is scaled. `arrows` has the items at both ends of each.
pub(super) fn classify_intervals(items: &mut [Item], arrows: &[Option<[usize; 2]>], times: Times) {
    let Some((first, last)) = items.first().zip(items.last()) else {
        return;
    };
    let span_us = (last.at_us - first.at_us) as f64;
    let silence_us = (SILENCE_DELAYS_MIN * times.delay_us()).max(SILENCE_SHARE_MIN * span_us);

    // For each item, the earliest start of an arrow that ends there.
    let mut senders = vec![usize::MAX; items.len()];
    for &[from, to] in arrows.iter().flatten() {
        senders[to] = senders[to].min(from);
    }
    let mut earliest_sender = usize::MAX;
    for i in (1..items.len()).rev() {
        earliest_sender = earliest_sender.min(senders[i]);
        let is_spanned_by_arrow = earliest_sender < i;

        let (before, item) = (&items[i - 1], &items[i]);
        let previous = items[..i].iter().rev().take(OVERHANG_ITEMS_MAX);
        let previous = previous.take_while(|other| other.at_us == before.at_us);
        let overhang = previous.map(|other| other.trail).fold(0.0, f32::max);

        let is_expanded = || {
            let mut gaps = times.inner_gaps(before.units, item.units).iter();
            gaps.any(|gap| gap.open && gap.from_us < item.at_us && before.at_us < gap.to_us)
        };
        items[i].interval = if item.at_us > before.at_us && is_expanded() {
            Interval::Expanded
        } else if (item.at_us - before.at_us) as f64 >= silence_us && !is_spanned_by_arrow {
            Interval::Silence
        } else {
            Interval::Timed
        };
        items[i].overhang = overhang;
    }
}
