//! Former names of methods, and released functions that nothing here calls, for code outside this
//! repository.

pub(crate) mod moments;

use crate::legend::LegendSymbol;
use crate::scene::{Point, Rect, Scene, Shape};
use crate::search::{Query, Search};
use crate::{
    Axis, DiagramIndex, DiagramView, FigureRequest, FigureSize, Highlights, KeyEvent, LogCut,
    LogGeometry, RecordFilter, fit_figure,
};
use lightcone_base::ids::{NodeId, RecordId};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_execution::Execution;
use lightcone_spec::ClockLabels;
use lightcone_trace::{RecordKind, Trace};
use std::ops::Range;

#[doc(hidden)]
impl DiagramIndex {
    pub const fn known(&self) -> (u32, u32) {
        self.progress()
    }
    pub fn bound_at(&self, axis: Axis, trace: &Trace, units: f64) -> RecordId {
        self.first_record_after(axis, trace, units)
    }
    pub fn deciding(&self, run: &Run, phase: usize) -> Option<RecordId> {
        self.deciding_record(run, phase)
    }
    pub fn leaves_out(&self, id: RecordId) -> bool {
        self.excludes(id)
    }
    pub fn only(&self) -> Option<&RecordFilter> {
        self.filter()
    }
    pub fn only_of(run: &Run, filter: RecordFilter) -> DiagramIndex {
        Self::filtered(run, filter)
    }
    pub fn toggle_fold(&mut self, run: &Run, from_us: u64) {
        self.toggle_gap(run, from_us)
    }
    pub fn units_now(&self, axis: Axis, trace: &Trace, event: Option<RecordId>, us: f64) -> f64 {
        self.cursor_units(axis, trace, event, us)
    }
}

#[doc(hidden)]
impl LogCut {
    pub fn cross(&mut self, geometry: &LogGeometry, host: u32, position: f32) {
        self.move_to(geometry, host, position)
    }
    pub fn cross_behind(&mut self, geometry: &LogGeometry, execution: &Execution, event: u32) {
        self.move_after_event(geometry, execution, event)
    }
}

#[doc(hidden)]
impl LogGeometry {
    pub fn behind(&self, place: f32) -> u32 {
        self.first_step_after(place)
    }
    pub fn folded(&self, event: u32) -> Option<u32> {
        self.gap_hiding(event)
    }
    pub fn heard(&self, event: u32) -> &[(u32, bool)] {
        self.message_sources(event)
    }
    pub fn tell(&mut self, compression: Option<&[u32]>) {
        self.set_compression(compression)
    }
}

#[doc(hidden)]
impl Query {
    /// Whether a record matches all terms. Unlike a [`Search`], this does not look at bands.
    pub fn matches(&self, run: &Run, id: RecordId) -> bool {
        self.matches_with_bands(run, None, id)
    }
    pub fn fits(&self, run: &Run, id: RecordId) -> bool {
        self.matches(run, id)
    }
}

#[doc(hidden)]
impl RecordFilter {
    pub fn lanes_left_out(&self) -> Vec<NodeId> {
        self.excluded_lanes()
    }
    pub fn leaves_out(&self, id: RecordId) -> bool {
        self.excludes(id)
    }
}

#[doc(hidden)]
impl Rect {
    pub fn holds(&self, p: Point) -> bool {
        self.contains(p)
    }
}

#[doc(hidden)]
impl Scene {
    pub fn fold_at(&self, at: Point) -> Option<u64> {
        self.gap_at(at)
    }
    pub fn stretch(&self) -> (f32, f32) {
        self.plot_span()
    }
}

#[doc(hidden)]
impl Search {
    pub fn seen(&self) -> u32 {
        self.examined_count()
    }
}

impl Highlights {
    /// The skip that contains a position.
    pub fn skip_at(&self, units: f64) -> Option<(f64, f64)> {
        let next = self.skips.partition_point(|&(_, to)| to <= units);
        self.skips
            .get(next)
            .copied()
            .filter(|&(from, _)| from < units)
    }

    /// The total length of the skips, in axis units.
    #[doc(hidden)]
    pub fn skipped(&self) -> f64 {
        self.skips.iter().map(|(from, to)| to - from).sum()
    }
}

#[doc(hidden)]
impl LegendSymbol {
    /// The symbols that are visible in a picture, with their meanings.
    pub fn visible_in(scene: &Scene, _run: &Run) -> Vec<(LegendSymbol, &'static str)> {
        scene.legend.clone()
    }

    /// Whether a record is drawn with this symbol. `folded` says that a summary hides it.
    pub fn marks(self, run: &Run, id: RecordId, folded: bool) -> bool {
        let kind = run.trace().record(id).kind;
        match self {
            LegendSymbol::Event(own) => own == kind && !folded,
            LegendSymbol::Violation => kind == RecordKind::Violation,
            _ => false,
        }
    }
}

/// The range and the highlights for an axis that is `length_px` long. `fixed_range` fixes the
/// range.
#[doc(hidden)]
pub fn fit_highlights(
    run: &Run,
    index: &DiagramIndex,
    axis: Axis,
    length_px: f64,
    fixed_range: Option<(f64, f64)>,
) -> ((f64, f64), Highlights) {
    let base = DiagramView {
        width: length_px as f32,
        labels: ClockLabels::None,
        ..DiagramView::summary(run, index, axis)
    };
    let view = fit_figure(
        run,
        index,
        base,
        FigureRequest::story(FigureSize::FixedWidth, fixed_range),
    );
    ((view.from, view.to), view.excerpt)
}

/// Half the width of a tear, and the width and height of its teeth.
const TEAR_HALF_WIDTH: f32 = 2.5;
const TOOTH_SIZE: Point = (1.5, 5.0);

/// The two jagged edges of a tear.
pub fn tear_edges(x: f32, top: f32, bottom: f32) -> [Shape; 2] {
    [x - TEAR_HALF_WIDTH, x + TEAR_HALF_WIDTH].map(|x| {
        let corner = |i: u32| {
            (
                x + if i.is_multiple_of(2) {
                    -TOOTH_SIZE.0
                } else {
                    TOOTH_SIZE.0
                },
                top + i as f32 * TOOTH_SIZE.1,
            )
        };
        Shape::Path {
            points: (0..=((bottom - top) / TOOTH_SIZE.1) as u32)
                .map(corner)
                .collect(),
            width: 0.8,
        }
    })
}

/// The steps of the run's [`Story`] that begin among `records`.
pub fn automatic_steps(
    run: &Run,
    _index: &DiagramIndex,
    records: Range<RecordId>,
    _existing: usize,
) -> Vec<KeyEvent> {
    let story = Story::of(run);
    let steps = story
        .steps
        .iter()
        .filter(|step| records.contains(&step.first));
    steps
        .map(|step| KeyEvent {
            id: step.first,
            step: KeyEvent::automatic(step.first, &step.text).to_stored(run),
        })
        .collect()
}

/// A step at an event, with a sentence that describes it.
pub fn step_at(run: &Run, _index: &DiagramIndex, id: RecordId) -> KeyEvent {
    let sentence = format!(
        "{}.",
        crate::tooltips::describe_event(run, id).trim_end_matches('.')
    );
    KeyEvent {
        id,
        step: KeyEvent::automatic(id, &sentence).to_stored(run),
    }
}
