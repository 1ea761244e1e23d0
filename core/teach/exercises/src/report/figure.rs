//! The part of a run that a report shows, drawn with its steps and the names of its events.

use crate::document::TEXT_WIDTH;
use lightcone_base::format::format_ms;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{
    Axis, DetailLevel, DetailRequest, DiagramIndex, DiagramView, FigurePreset, FigureRequest,
    FigureSize, KeyEvent, ResolvedSteps, figure_view, fit_story_figure, lay_out, visible_records,
};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_export::picture::caption_words;
use lightcone_spec::ClockLabels;
use lightcone_trace::causality::is_event;
use lightcone_trace::{RecordId, RecordKind};
use std::collections::BTreeSet;
use std::ops::Range;

/// A run with at most this many events is shown whole.
const SMALL_RUN_EVENTS: usize = 80;
/// The most events in a report, and in one of its figures.
const EVENTS_MAX: usize = 200;
const FIGURE_EVENTS_MAX: usize = 48;
/// The most steps of an overview, which fill about as many pages.
const STEPS_MAX: usize = 60;
/// Leaves room for the title and the legend on a page.
const HEIGHT_MAX: f32 = 820.0;
/// An overview stays legible at this share of its height, which is better than a half-empty page.
const SQUEEZE_MIN: f32 = 0.8;

/// Consecutive figures of a run, and the events in them.
#[derive(Debug, Default)]
pub struct ReportFigures {
    pub figures: Vec<Scene>,
    pub events: BTreeSet<RecordId>,
    /// Says which run this is, and how much of it is shown.
    pub extent: String,
    /// Whether the user has chosen clock labels.
    pub shows_clocks: bool,
}

impl ReportFigures {
    /// Draws a summary of the records in `range`. Without one, draws a small run whole, and the
    /// highlights of any other.
    pub fn of(
        run: &Run,
        axis: Axis,
        labels: ClockLabels,
        range: Option<Range<RecordId>>,
    ) -> ReportFigures {
        ReportFigures::at_detail(run, axis, labels, range, Some(DetailLevel::Summary))
    }

    /// Like [`ReportFigures::of`], at a level of detail; `None` draws every event. An overview
    /// covers the whole run.
    pub fn at_detail(
        run: &Run,
        axis: Axis,
        labels: ClockLabels,
        range: Option<Range<RecordId>>,
        detail: Option<DetailLevel>,
    ) -> ReportFigures {
        let story = Story::of(run);
        let is_overview = detail == Some(DetailLevel::Overview) && !story.steps.is_empty();
        let (trace, index) = (run.trace(), &DiagramIndex::of(run));
        let is_small = trace
            .ids()
            .filter(|id| is_event(trace.record(*id)))
            .nth(SMALL_RUN_EVENTS)
            .is_none();
        let mut range = range
            .or((is_small || is_overview).then_some(trace.ids()))
            .unwrap_or_else(|| {
                let view = figure_view(run, index, axis, FigurePreset::Page, None);
                let (first, end) = visible_records(trace, index, &view);
                first..end
            });
        // A small run whose events are listed is drawn with all of them, unless a summary would
        // hide none of them.
        let is_minor = |id: RecordId| {
            let record = trace.record(id);
            is_event(record)
                && (index.is_bookkeeping(trace, id) || record.kind == RecordKind::Timeout)
        };
        let shows_clocks = labels != ClockLabels::None;
        let needs_all = is_small && lists_events(run, shows_clocks) && trace.ids().any(is_minor);
        let folded = is_overview || detail.is_some() && !needs_all;
        let mut steps = ResolvedSteps::with_story(run, &story).events;
        steps.retain(|event| event.step.figure);
        let mut builder = FigureBuilder {
            run,
            index,
            axis,
            labels,
            folded,
            is_overview,
            steps,
            drawn: ReportFigures {
                extent: caption_words(run, None),
                shows_clocks,
                ..ReportFigures::default()
            },
        };
        let starts = Vec::from_iter(
            story
                .steps
                .iter()
                .map(|step| step.first)
                .filter(|id| range.contains(id)),
        );
        let limit = if is_overview {
            starts.get(STEPS_MAX).copied()
        } else {
            builder.events(range.clone()).nth(EVENTS_MAX)
        };
        range.end = limit.unwrap_or(range.end);
        if range.is_empty() {
            builder.drawn.extent += " This part of the run has no events.";
            return builder.drawn;
        }
        if is_overview {
            builder.draw_overview(range.clone(), &starts[..starts.len().min(STEPS_MAX)]);
        } else {
            builder.draw(range.clone());
        }
        if range != trace.ids() {
            let [from, to] =
                [range.start, range.end - 1].map(|id| format_ms(trace.record(id).at_us));
            builder.drawn.extent += &format!(" Only the part from {from} to {to} is shown.");
        }
        if range.any(|id| is_event(trace.record(id)) && !builder.drawn.events.contains(&id)) {
            builder.drawn.extent += " Routine events are counted but not listed.";
        }
        builder.drawn
    }
}

/// Whether a report lists the events with their clocks. Otherwise the lab's own table takes their
/// place.
pub(super) fn lists_events(run: &Run, shows_clocks: bool) -> bool {
    let spec = run.scenario().lab.spec();
    shows_clocks || spec.clocks != ClockLabels::None || spec.screen.table.is_empty()
}

struct FigureBuilder<'a> {
    run: &'a Run,
    index: &'a DiagramIndex,
    axis: Axis,
    labels: ClockLabels,
    /// Whether the figures hide bookkeeping.
    folded: bool,
    is_overview: bool,
    /// The numbered steps of the whole run.
    steps: Vec<KeyEvent>,
    drawn: ReportFigures,
}

impl FigureBuilder<'_> {
    fn events(&self, range: Range<RecordId>) -> impl Iterator<Item = RecordId> {
        let trace = self.run.trace();
        range.filter(move |&id| {
            is_event(trace.record(id)) && !(self.folded && self.index.is_bookkeeping(trace, id))
        })
    }

    /// Uses the user's axis if the names fit, and otherwise the story axis. A figure that is too
    /// tall is split in two.
    fn draw(&mut self, range: Range<RecordId>) {
        let events: Vec<RecordId> = self.events(range.clone()).collect();
        let time = |id: RecordId| self.run.trace().record(id).at_us;
        // A figure shows whole instants.
        let middle = events
            .get(events.len() / 2)
            .map(|&id| self.run.trace().first_at(time(id)));
        let middle =
            middle.filter(|&middle| middle > range.start && time(middle) > time(events[0]));
        for axis in [self.axis, Axis::Story]
            .into_iter()
            .filter(|_| events.len() <= FIGURE_EVENTS_MAX || middle.is_none())
        {
            let scene = lay_out(
                self.run,
                self.index,
                &self.view(axis, &range),
                &self.run.frame(),
            );
            if scene.clockless == 0 && scene.height <= HEIGHT_MAX
                || axis == Axis::Story && middle.is_none()
            {
                return self.add(scene);
            }
        }
        if let Some(middle) = middle {
            self.draw(range.start..middle);
            self.draw(middle..range.end);
        }
    }

    /// An overview that is too tall is split between two steps. `starts` has the first record of
    /// each.
    fn draw_overview(&mut self, range: Range<RecordId>, starts: &[RecordId]) {
        let mut view = self.view(Axis::Story, &range);
        if view.height * SQUEEZE_MIN <= HEIGHT_MAX || starts.len() < 2 {
            view.height = view.height.min(HEIGHT_MAX);
            return self.add(lay_out(self.run, self.index, &view, &self.run.frame()));
        }
        let (earlier, later) = starts.split_at(starts.len() / 2);
        self.draw_overview(range.start..later[0], earlier);
        self.draw_overview(later[0]..range.end, later);
    }

    fn add(&mut self, scene: Scene) {
        // A bar has no name.
        let is_bar =
            |id: RecordId| self.is_overview && scene.ballots.iter().any(|(_, bar)| *bar == id);
        let drawn = scene
            .events
            .iter()
            .filter(|event| !event.folded)
            .map(|event| event.id);
        self.drawn
            .events
            .extend(drawn.filter(|&id| is_event(self.run.trace().record(id)) && !is_bar(id)));
        self.drawn.figures.push(scene);
    }

    fn view(&self, axis: Axis, range: &Range<RecordId>) -> DiagramView {
        let [from, to] =
            [range.start, range.end - 1].map(|id| self.index.units(axis, self.run.trace(), id));
        let whole = DiagramView::whole(TEXT_WIDTH, self.run.names().len(), from, to);
        let base = DiagramView {
            height: whole.height.min(HEIGHT_MAX),
            axis,
            folded: self.folded,
            labels: self.labels,
            numbers_events: !self.is_overview
                || lists_events(self.run, self.labels != ClockLabels::None),
            millimetres: Some(FigurePreset::Page.width_mm()),
            ..whole
        };
        let request = FigureRequest {
            may_skip: false,
            ..FigureRequest::story(FigureSize::FixedWidth, Some((from, to)))
        };
        let level = if self.is_overview {
            DetailLevel::Overview
        } else {
            DetailLevel::Summary
        };
        let mut view = fit_story_figure(
            self.run,
            self.index,
            base,
            request,
            &DetailRequest::new(level, Vec::new()),
        );
        // A step's number is its position in this list, and continues from one figure to the next.
        if let Some(last) = view.excerpt.events.last().map(|event| event.id) {
            view.excerpt.events = self
                .steps
                .iter()
                .filter(|event| event.id <= last)
                .cloned()
                .collect();
        }
        view
    }
}
