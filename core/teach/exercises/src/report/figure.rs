//! The part of a run that a report shows, as the figure that an export for a page would give.

use super::questions::events_in_questions;
use lightcone_base::format::format_ms;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{
    Axis, Caption, Choices, DetailLevel, DiagramIndex, DiagramView, FigurePreset, FigureRequest,
    FigureSize, OmittedTexts, RunFigure, fit_figure, visible_records,
};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use lightcone_trace::causality::is_event;
use std::collections::BTreeSet;
use std::ops::Range;

/// The most events in a report that draws or lists each, and the most steps in any other.
const EVENTS_MAX: usize = 200;
const STEPS_MAX: usize = 60;
/// The greatest height of a figure. It leaves room for the report's title and the caption
/// on an A4 page.
const HEIGHT_MAX_MM: f32 = 232.0;

/// A run's figure, and the events in it.
#[derive(Debug, Default)]
pub struct DrawnRun {
    /// `None` if no event is in its range.
    pub picture: Option<Scene>,
    pub events: BTreeSet<RecordId>,
    /// Says which run this is, and how much of it is shown.
    pub caption: String,
    /// Whether the user has chosen clock labels. The report then lists the events.
    pub shows_clocks: bool,
}

impl DrawnRun {
    /// Draws the records in `range`, or else all that the choices select. It names the events in some
    /// [questions](super::CausalQuestion::to_entry).
    pub fn of(
        run: &Run,
        axis: Axis,
        choices: Choices,
        range: Option<Range<RecordId>>,
        questions: &[[String; 2]],
    ) -> DrawnRun {
        let mut drawn = DrawnRun {
            caption: run
                .scenario()
                .replacements()
                .apply(&Caption::of(run, None).in_one_line()),
            shows_clocks: choices.labels != ClockLabels::None,
            ..DrawnRun::default()
        };
        if range.as_ref().is_some_and(Range::is_empty) {
            drawn.caption += " This part of the run has no events.";
            return drawn;
        }

        let index = &DiagramIndex::of(run);
        let builder = FigureBuilder::new(run, index, choices, questions);
        let mut view = builder.fit(axis, range.clone());
        let (first, end) = visible_records(run, index, &view);
        let limit = builder.limit(first..end);
        let range = limit.map(|limit| first..limit).or(range);
        if limit.is_some() {
            view = builder.fit(axis, range.clone());
        }
        let mut figure = builder.draw(&view);
        // If some events have no room for their names, redraw on the story axis, since only that
        // axis can make room for every name.
        if figure.scene.counts.clockless > 0 && axis != Axis::Story {
            figure = builder.draw(&builder.fit(Axis::Story, range.clone()));
        }

        drawn.events = named_events(run, &figure.scene);
        drawn.picture = Some(figure.scene);
        let trace = run.trace();
        if let Some(range) = range.filter(|range| *range != trace.ids()) {
            let [from, to] =
                [range.start, range.end - 1].map(|id| format_ms(trace.record(id).at_us));
            drawn.caption += &format!(" Only the part from {from} to {to} is shown.");
        }
        let is_unlisted = |id: RecordId| is_event(trace.record(id)) && !drawn.events.contains(&id);
        if drawn.shows_clocks && (first..limit.unwrap_or(end)).any(is_unlisted) {
            drawn.caption += " Routine events are counted but not listed.";
        }
        drawn
    }
}

/// The events that have a mark of their own, and so can have a name.
fn named_events(run: &Run, scene: &Scene) -> BTreeSet<RecordId> {
    let boxes = BTreeSet::from_iter(scene.ballots.iter().map(|(_, id)| *id));
    let marks = scene.events.iter().filter(|event| !event.folded);
    marks
        .map(|event| event.id)
        .filter(|id| is_event(run.trace().record(*id)) && !boxes.contains(id))
        .collect()
}

struct FigureBuilder<'a> {
    run: &'a Run,
    index: &'a DiagramIndex,
    choices: Choices,
}

impl<'a> FigureBuilder<'a> {
    fn new(
        run: &'a Run,
        index: &'a DiagramIndex,
        mut choices: Choices,
        questions: &[[String; 2]],
    ) -> FigureBuilder<'a> {
        let has_lab_names = choices.detail != DetailLevel::EveryEvent
            && !run.has_event_names()
            && run.trace().ids().any(|id| index.drawn_name(id).is_some());
        choices.named = events_in_questions(run, questions);
        // The table lists the events by their names.
        choices.numbers_events = choices.labels != ClockLabels::None && !has_lab_names;
        FigureBuilder {
            run,
            index,
            choices,
        }
    }

    fn fit(&self, axis: Axis, range: Option<Range<RecordId>>) -> DiagramView {
        let units = |id: RecordId| self.index.units(axis, self.run.trace(), id);
        let range = range.map(|range| (units(range.start), units(range.end - 1)));
        let request = FigureRequest {
            axis,
            has_caption: true,
            omitted: OmittedTexts {
                title: true,
                settings: true,
                ..OmittedTexts::NONE
            },
            height_max_mm: HEIGHT_MAX_MM,
            ..FigureRequest::story(FigureSize::Preset(FigurePreset::Page), range)
        };
        fit_figure(self.run, self.index, &self.choices, request)
    }

    fn draw(&self, view: &DiagramView) -> RunFigure {
        let caption = Caption::of(self.run, None);
        RunFigure::new(
            self.run,
            self.index,
            view,
            &self.run.frame(),
            Some(&caption),
        )
    }

    /// The record before which a report has to end, if some records would fill too many pages.
    fn limit(&self, records: Range<RecordId>) -> Option<RecordId> {
        let trace = self.run.trace();
        let is_summary = self.choices.detail != DetailLevel::EveryEvent;
        if self.choices.labels != ClockLabels::None || !is_summary {
            let is_hidden = |id: RecordId| is_summary && self.index.is_bookkeeping(trace, id);
            let mut events = records.filter(|&id| is_event(trace.record(id)) && !is_hidden(id));
            return events.nth(EVENTS_MAX);
        }
        let starts = Story::of(self.run).steps.into_iter().map(|step| step.first);
        starts.filter(|id| records.contains(id)).nth(STEPS_MAX)
    }
}
