//! Lays out a run. The layout does not know runs, so each of these hands it a [`Source`] of drawings.

use crate::index::DiagramIndex;
use crate::layout::axis;
use crate::layout::figure::RunFigure;
use crate::layout::fit::{FigureRequest, Fitter};
use crate::layout::framing::{Framing, Row};
use crate::layout::scale::{AxisScale, Timeline};
use crate::layout::screen_rows::Rows;
use crate::layout::view::DiagramView;
use crate::scene::Scene;
use crate::scene::footer::LegendSymbol;
use crate::select::caption::Caption;
use crate::select::pointer::Pointer;
use crate::select::selection::Selection;
use crate::select::source::Source;
use lightcone_engine::Run;
use lightcone_split::split_point;
use lightcone_trace::frame::Frame;
use lightcone_trace::{Record, RecordId, Trace};

/// Lays out a view of a run, with the messages that are in transit in `frame`.
pub fn lay_out(run: &Run, index: &DiagramIndex, view: &DiagramView, frame: &Frame) -> Scene {
    axis::lay_out(Source::new(run, index).at(frame), view)
}

/// Chooses the direction, the size and the spacing of a selection's figure.
pub fn fit_selection(
    run: &Run,
    index: &DiagramIndex,
    selection: Selection,
    pointer: Pointer,
    request: FigureRequest,
) -> DiagramView {
    Fitter::new(Source::new(run, index), selection, pointer, request).fit()
}

/// The least height at which labels fit between the lanes of a view.
pub fn readable_height(run: &Run, index: &DiagramIndex, view: &DiagramView) -> f32 {
    axis::readable_height(Source::new(run, index), view)
}

/// Whether a view has too many events for marks and arrows, and shows their density instead.
pub fn is_dense(run: &Run, index: &DiagramIndex, view: &DiagramView) -> bool {
    axis::is_dense(Source::new(run, index), view)
}

/// First record that a view shows, and the one after the last.
pub fn visible_records(
    run: &Run,
    index: &DiagramIndex,
    view: &DiagramView,
) -> (RecordId, RecordId) {
    let records = axis::visible_records(Source::new(run, index), view);
    (records.start, records.end)
}

/// Adds a circled question mark to the scene of a view, at a record that the run has not simulated
/// yet.
pub fn ring_upcoming_event(
    scene: &mut Scene,
    run: &Run,
    index: &DiagramIndex,
    view: &DiagramView,
    id: RecordId,
    record: &Record,
) {
    let times = Source::new(run, index).times();
    axis::ring_upcoming_event(scene, times, view, id, record.node, record.at_us);
}

impl RunFigure {
    /// With a caption, the figure also has the steps' sentences and the run's outcome.
    pub fn new(
        run: &Run,
        index: &DiagramIndex,
        view: &DiagramView,
        frame: &Frame,
        caption: Option<&Caption>,
    ) -> RunFigure {
        RunFigure::of(Source::new(run, index).at(frame), view, caption)
    }
}

impl Framing {
    /// Frames a run that has been simulated to its end. It scrolls if it has no room in the view.
    pub fn of(run: &Run, index: &DiagramIndex, view: &DiagramView) -> Framing {
        let source = Source::new(run, index);
        let row = Row::new(source, view);
        row.whole(source).unwrap_or_else(|| row.scrolling())
    }

    /// Like [`Framing::of`], if the run is readable at the view's size. Otherwise it needs a
    /// [`Timeline`].
    pub fn fit(run: &Run, index: &DiagramIndex, view: &DiagramView) -> Option<Framing> {
        let source = Source::new(run, index);
        let row = (!view.selection.is_tangled).then(|| Row::new(source, view))?;
        row.whole(source)
    }
}

impl Timeline {
    /// Places the run's new records, and returns the framing up to its end. Only a live run
    /// shows heartbeats.
    pub fn extend(
        &mut self,
        run: &Run,
        index: &DiagramIndex,
        view: &DiagramView,
        is_live: bool,
    ) -> Framing {
        self.grow(Source::new(run, index), view, is_live)
    }
}

impl Rows {
    /// Lays out a run that has been simulated to its end. `None` if it has too many events.
    #[split_point("rows")]
    pub fn fit(
        run: &Run,
        index: &DiagramIndex,
        selection: Selection,
        width: f32,
        wants_sentences: bool,
    ) -> Option<Rows> {
        Rows::of(Source::new(run, index), selection, width, wants_sentences)
    }

    /// The same rows with what the user points at.
    #[split_point("rows", Rows)]
    pub fn with_pointer(&self, run: &Run, index: &DiagramIndex, pointer: Pointer) -> Option<Rows> {
        self.pointed_at(Source::new(run, index), pointer)
    }
}

impl AxisScale {
    /// The position of the cursor, which is after `event` at time `us`.
    pub fn px_of_cursor(&self, trace: &Trace, event: Option<RecordId>, us: u64) -> f64 {
        self.px_after(trace.first_at(us), event, us)
    }
}

impl LegendSymbol {
    /// Every symbol that a lab's diagram can have on screen, with its meaning.
    pub fn all(index: &DiagramIndex) -> Vec<(LegendSymbol, &'static str)> {
        LegendSymbol::meanings(&index.hints.run)
    }
}
