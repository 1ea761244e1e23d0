//! Figures in the sizes that reports use.

use super::super::index::Arrow;
use super::super::scene::Scene;
use super::super::{Axis, Index, View, font, layout};
use super::{Only, WHOLE};
use lightcone_engine::Run;
use lightcone_trace::causality::is_event;
use lightcone_trace::frame::Frame;
use lightcone_trace::{Kind, NodeId, RecordId};
use std::collections::BTreeSet;
use std::iter;
use strum::VariantArray;

/// Smallest font size, in picture units.
const TYPE: f32 = layout::SMALL;
/// Lane spacings to try, in picture units. The first with room for the labels wins.
const LANES: [f32; 3] = [42.0, 63.0, 84.0];
/// The same for labs that also label their marks.
const WIDE_LANES: [f32; 3] = [76.0, 100.0, 124.0];
/// Maximum figure height: fits on an A4 page with legend and caption.
const HIGHEST_MM: f32 = 230.0;
/// Picture units per unit of the story axis.
const UNIT: f64 = 38.0;
/// Where each kind of key moment goes, as a fraction of the figure's width.
const BROKEN_AT: f64 = 0.85;
const STOP_AT: f64 = 0.8;
const STARTS_AT: f64 = 0.25;
const FAULT_AT: f64 = 0.12;
const FIRST_AT: f64 = 0.06;
/// Maximum distance between a fault and the key moment for showing both, as a fraction of the figure's width.
const BOTH: f64 = 0.8;
/// Like `BOTH`, for a crash before the scenario's `figure_us`.
const LED: f64 = 0.6;
/// Minimum number of events in a candidate range.
const TELLS: usize = 5;
/// A candidate range needs at least 1/3 as many events as the best one.
const MIN_SHARE: usize = 3;
/// Fallback minimum for a range around a key moment.
const TELLS_LITTLE: usize = 2;
/// A range with more messages than this per participating process is too tangled to read.
const KNOT: usize = 5;
/// Target percentage of labelled messages.
const NAMED_PERCENT: u32 = 80;
/// Half the width of a mark, plus padding.
const MARK: f32 = 8.0;
/// Limit on widening a range, since each attempt may clip new marks.
const UNCUT_TRIES: usize = 4;
/// Fractions of its length to try for a range that is tangled or has no room for labels.
const LENGTHS: [f64; 3] = [1.0, 0.75, SHORTEST];
const SHORTEST: f64 = 0.5;

/// A standard figure size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Preset {
    /// One column of a paper: 85 mm, 8 pt text.
    Column,
    /// The width of a page: 170 mm, 9 pt text.
    Page,
    /// A 16:9 slide: 13⅓ × 7½ inches, 18 pt text.
    Slide,
}

impl Preset {
    pub const ALL: [Preset; Preset::VARIANTS.len()] = *Preset::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub const fn width_mm(self) -> f32 {
        match self {
            Preset::Column => 85.0,
            Preset::Page => 170.0,
            Preset::Slide => 338.667,
        }
    }

    /// Smallest font size.
    pub const fn type_pt(self) -> f32 {
        match self {
            Preset::Column => 8.0,
            Preset::Page => 9.0,
            Preset::Slide => 18.0,
        }
    }

    /// Width in picture units, scaled so that the smallest text prints at [`Self::type_pt`].
    pub fn width(self) -> f32 {
        self.width_mm() / 25.4 * 72.0 / self.type_pt() * TYPE
    }
}

/// A view in a preset size. Without a `stretch`, it shows the most informative part of the run.
pub fn figure(run: &Run, index: &Index, axis: Axis, preset: Preset, stretch: Option<(f64, f64)>) -> View {
    let stretches = match stretch {
        Some(stretch) => vec![stretch],
        None => telling(run, index, axis, f64::from(preset.width())),
    };
    let frame = run.frame();
    let lanes = if run.scenario().lab.spec().diagram.label_marks { WIDE_LANES } else { LANES };
    // A slide has a fixed height, so lane spacing makes no difference.
    let lanes = if preset == Preset::Slide { &lanes[..1] } else { &lanes[..] };
    let mut best: Option<(u32, View)> = None;
    for stretch in stretches {
        let mut legible: Option<(u32, View)> = None;
        for &lane in lanes {
            let (view, scene) = uncut(run, index, view_of(run, index, axis, preset, stretch, lane), &frame);
            let (named, all) = scene.named;
            let percent = (named * 100).checked_div(all).unwrap_or(100);
            if percent >= NAMED_PERCENT {
                if scene.clockless == 0 {
                    return view;
                }
                if legible.as_ref().is_none_or(|(least, _)| scene.clockless < *least) {
                    legible = Some((scene.clockless, view));
                }
            } else if best.as_ref().is_none_or(|(most, _)| percent > *most) {
                best = Some((percent, view));
            }
        }
        if let Some((_, view)) = legible {
            return view;
        }
    }
    best.expect("there is a stretch").1
}

/// Widens the range until its edges clip no mark.
fn uncut(run: &Run, index: &Index, mut view: View, frame: &Frame) -> (View, Scene) {
    let mut scene = layout::lay_out(run, index, &view, frame);
    for _ in 0..UNCUT_TRIES {
        let Some(plot) = scene.plot else { break };
        let (left, right) = scene.events.iter().fold((0.0_f32, 0.0_f32), |(left, right), event| {
            let x = event.at.0 - plot.x;
            (left.max(MARK - x), right.max(x + MARK - plot.w))
        });
        // An arrow that ends just past the edge has a visible head, so include its target too.
        let ends =
            scene.arrows.iter().map(|arrow| arrow.to.0 - plot.x - plot.w).filter(|over| (0.0..MARK).contains(over));
        let right = ends.fold(right, |right, over| right.max(over + MARK));
        if left <= 0.0 && right <= 0.0 {
            break;
        }
        let unit = (view.to - view.from) / f64::from(plot.w);
        (view.from, view.to) = (view.from - f64::from(left) * unit, view.to + f64::from(right) * unit);
        scene = layout::lay_out(run, index, &view, frame);
    }
    (view, scene)
}

fn view_of(run: &Run, index: &Index, axis: Axis, preset: Preset, (from, to): (f64, f64), lane: f32) -> View {
    let left_out = index.only().map(Only::lanes_left_out).unwrap_or_default();
    let lanes = (run.names().len() - left_out.len()).max(1);
    let width = preset.width();
    let around = layout::TOP + layout::BOTTOM;
    let height = match preset {
        Preset::Slide => width * 9.0 / 16.0,
        // Shrink the spacing if the lanes would not fit on a page.
        _ => around + lane.min((HIGHEST_MM * width / preset.width_mm() - around) / lanes as f32) * lanes as f32,
    };
    let margin = (to - from) * 0.02;
    let view = View {
        height,
        axis,
        folded: axis == Axis::Story,
        labels: run.scenario().lab.spec().clocks,
        millimetres: Some(preset.width_mm()),
        left_out,
        lit: run.blamed(),
        ..View::whole(width, lanes, from - margin, to + margin)
    };
    match preset {
        Preset::Slide => view,
        _ => View { height: height.min(layout::height_max(run, index, &view)), ..view },
    }
}

/// Candidate ranges, longest first. If the whole run does not fit, they surround a violation, a built-in scenario's key
/// moment, the first fault or the start.
fn telling(run: &Run, index: &Index, axis: Axis, width: f64) -> Vec<(f64, f64)> {
    let trace = run.trace();
    let (first, end) = match index.only().and_then(Only::ends) {
        Some((first, last)) => (index.units(axis, trace, first), index.units(axis, trace, last)),
        None => (0.0, index.end(axis, run.scenario().until_us as f64)),
    };
    let names = run.names().iter().map(|name| font::text_width(name, 13.0, true)).fold(0.0, f32::max);
    let span = match axis {
        Axis::Story => (width - f64::from(names) - 44.0) / UNIT * index.story_unit(),
        _ => f64::MAX,
    };
    // A filtered run is shown in full, so that its outcome is visible.
    if end - first <= span * WHOLE || index.only().is_some() {
        return vec![(first, end)];
    }
    let around = |&(at, share): &(f64, f64), length: f64| {
        let from = (at - span * length * share).clamp(first, end - span * length);
        (from, from + span * length)
    };
    // Counts the non-routine events in a range.
    let told = |(from, to): (f64, f64)| {
        let records = index.bound_at(axis, trace, from)..index.bound_at(axis, trace, to);
        records.filter(|&id| is_event(trace.record(id)) && !index.is_routine(id)).count()
    };
    let tells = |place: &Spot, length: f64| told(around(place, length)) >= TELLS;
    let (about, begun) = moments(run, index, axis, span);
    let beginnings: Vec<Spot> = begun.into_iter().chain([(first, 0.0)]).collect();
    let clear = |places: &[Spot]| {
        LENGTHS.into_iter().find_map(|length| {
            // Skip candidates with far fewer events than the best one.
            let most = places.iter().map(|place| told(around(place, length))).max().unwrap_or(0);
            let tells = |place: &Spot| told(around(place, length)) >= TELLS.max(most / MIN_SHARE);
            let is_clear = |place: &&Spot| tells(place) && !is_knot(run, index, axis, around(place, length));
            Some((*places.iter().find(is_clear)?, length))
        })
    };
    // A violation or an explicit `figure_us` always wins.
    let said = run.scenario().builtin().is_some_and(|builtin| builtin.figure_us.is_some());
    let sure = about.first().copied().filter(|_| said || run.is_violated());
    // Prefer a few relevant events to many irrelevant ones.
    let little = || {
        let most = about.iter().map(|place| told(around(place, 1.0))).max().unwrap_or(0);
        let place = about.iter().find(|place| told(around(place, 1.0)) >= TELLS_LITTLE.max(most / MIN_SHARE));
        place.map(|place| (*place, 1.0))
    };
    // If every range is tangled, use the start. If none has enough events, use the fullest.
    let loosest = || tells(&(first, 0.0), SHORTEST).then_some(((first, 0.0), SHORTEST));
    let most = || Some((*about.iter().chain(&beginnings).max_by_key(|place| told(around(place, 1.0)))?, 1.0));
    let found = match sure {
        Some(place) => Some(clear(&[place]).unwrap_or((place, if tells(&place, SHORTEST) { SHORTEST } else { 1.0 }))),
        None => clear(&about).or_else(little).or_else(|| clear(&beginnings)).or_else(loosest).or_else(most),
    };
    let (place, longest) = found.expect("a run has a beginning");
    let shorter = LENGTHS.into_iter().filter(|&length| length < longest && tells(&place, length));
    iter::once(longest).chain(shorter).map(|length| around(&place, length)).collect()
}

/// A position in axis units, and where it goes as a fraction of the figure's width.
type Spot = (f64, f64);

/// Key moments for a figure `span` units wide, best first, and the point where activity starts.
fn moments(run: &Run, index: &Index, axis: Axis, span: f64) -> (Vec<Spot>, Option<Spot>) {
    let trace = run.trace();
    let is_fault = |id: &&RecordId| matches!(trace.record(**id).kind, Kind::Crash | Kind::Pause | Kind::Partition);
    let broken = run.violations().first().and_then(|v| v.events.last().copied());
    let stop = run.scenario().builtin().and_then(|builtin| trace.count_until(builtin.stop_us).checked_sub(1));
    let fault = index.changes().iter().find(is_fault).copied();
    // Activity starts with the first moment, such as a timeout or a reply.
    let begun = index.moments(run).first().map(|moment| index.bound_at(Axis::Time, trace, moment.at_us as f64 - 1.0));
    let begun = begun.filter(|&id| id < trace.len());
    let place = |id: RecordId| index.units(axis, trace, id);
    // The fault and its consequence, if both fit.
    let both = fault.zip(stop).filter(|&(fault, stop)| fault < stop && place(stop) - place(fault) < span * BOTH);
    let both = both.map(|(fault, _)| fault);
    // If the scenario is named after its fault, prefer the fault to later events.
    let builtin = run.scenario().builtin();
    let id = builtin.map_or("", |builtin| builtin.id);
    let named = fault.filter(|&fault| id.contains(trace.record(fault).kind.name()));
    let said = builtin.and_then(|builtin| builtin.figure_us).map(|us| trace.count_until(us.saturating_sub(1)));
    // Include the crash before `figure_us` if both fit.
    let crash = fault.filter(|&fault| trace.record(fault).kind == Kind::Crash);
    let led = crash.zip(said).filter(|&(crash, said)| crash < said && place(said) - place(crash) < span * LED);
    let found = [
        (broken, BROKEN_AT),
        (led.map(|(crash, _)| crash), FAULT_AT),
        (said, FIRST_AT),
        (both, FAULT_AT),
        (named, FAULT_AT),
        (stop, STOP_AT),
        (stop, STARTS_AT),
        (fault, FAULT_AT),
    ];
    let about = found.into_iter().filter_map(|(id, share)| Some((place(id?), share))).collect();
    (about, begun.map(|id| (place(id), FIRST_AT)))
}

/// Whether a range has too many messages to follow.
fn is_knot(run: &Run, index: &Index, axis: Axis, (from, to): (f64, f64)) -> bool {
    let trace = run.trace();
    let us = |units: f64| index.us_at(axis, trace, units).max(0.0) as u64;
    let seen = |arrow: &&Arrow| !arrow.link && !index.is_routine_message(arrow.message);
    let messages: Vec<_> =
        index.arrows_between(us(from), us(to)).filter(seen).map(|a| trace.message(a.message)).collect();
    let nodes: BTreeSet<NodeId> = messages.iter().flat_map(|message| [message.from, message.to]).collect();
    messages.len() > KNOT * nodes.len()
}
