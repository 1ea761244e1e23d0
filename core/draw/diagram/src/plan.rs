//! The one planner. It makes the automatic choices of a run's drawing, by measuring it at a reference
//! size. The screen and every export start from its result, so they draw the same.

pub(crate) mod entry;
pub(crate) mod unmatched;

use crate::index::DiagramIndex;
use crate::index::axis::Axis;
use crate::layout::fit::page::{ROWS_MARKS_MAX, rank};
use crate::layout::fit::{FigureRequest, FigureSize, Fitter};
use crate::layout::framing::wording_for_one_row;
use crate::layout::preset::FigurePreset;
use crate::layout::view::DiagramView;
use crate::scene::geometry::Orientation;
use crate::select::choices::{Choices, DetailLevel};
use crate::select::overview::StepDetail;
use crate::select::pointer::Pointer;
use crate::select::selection::Selection;
use crate::select::selector::Selector;
use crate::select::source::Source;
use crate::select::wording::Wording;
use entry::fit_selection;
use lightcone_engine::Run;
use lightcone_engine::story::{Story, builder_for_clocks};
use lightcone_spec::ClockLabels;
use lightcone_split::split_point;
use std::sync::Arc;

/// The reference size for one row is a window of 1366×650. These are the width of its diagram, and that
/// beside a script. For rows of steps it is a page.
const LAPTOP_WIDTH_PX: f32 = 863.0;
const BESIDE_SCRIPT_WIDTH_PX: f32 = 692.0;
/// More lanes than this have no room side by side, so such a run keeps its time axis.
const PROCESSES_MAX: usize = 16;
/// What remains of a summary with more marks is too slow to lay out as rows.
const SUMMARY_MARKS_MAX: usize = 10_000;
/// No row has room for more marks.
const ROW_MARKS_MAX: usize = 300;

/// What is drawn of a run that has been simulated to its end. `story` is written for the chosen clocks.
pub fn plan(run: &Run, index: &DiagramIndex, story: &Arc<Story>, choices: &Choices) -> Selection {
    let selector = Selector::new(run, index, story, choices);
    let mut summary = selector.summary();
    let may_have_one_row = matches!(
        choices.detail,
        DetailLevel::Automatic | DetailLevel::Summary
    );
    let wording = may_have_one_row
        .then(|| one_row(&selector, &summary))
        .flatten();
    summary.wording = wording.unwrap_or_default();
    if wording.is_some()
        && let Some(mut folded) = selector.summary_after_opening()
        && let Some(wording) = one_row(&selector, &folded)
    {
        folded.wording = wording;
        summary = folded;
    }
    let has_rows = choices.detail.has_rows()
        || (choices.detail == DetailLevel::Automatic
            && wording.is_none()
            && may_have_rows(run, &summary));
    let rows = has_rows.then(|| plan_rows(&selector, &summary));
    rows.flatten().unwrap_or(summary).with_overrides(run, index)
}

/// What [`DetailLevel::Automatic`] stands for in a run: the summary or rows.
pub fn automatic_detail(
    run: &Run,
    index: &DiagramIndex,
    story: &Arc<Story>,
    choices: &Choices,
) -> DetailLevel {
    let selector = Selector::new(run, index, story, choices);
    let summary = selector.summary();
    match may_have_rows(run, &summary) && one_row(&selector, &summary).is_none() {
        true => DetailLevel::Rows,
        false => DetailLevel::Summary,
    }
}

fn may_have_rows(run: &Run, summary: &Selection) -> bool {
    run.names().len() <= PROCESSES_MAX && !summary.excerpt.events.is_empty()
}

/// The wording with which a summary is clean in one row. `None` if rows would be better.
fn one_row(selector: &Selector, summary: &Selection) -> Option<Wording> {
    let Selector { run, index, .. } = *selector;
    if summary.is_tangled
        || selector.joins_subject()
        || summary.drawing(run, index, ROW_MARKS_MAX).is_dense
    {
        return None;
    }

    let width = match run.scenario().last_script() {
        Some(_) => BESIDE_SCRIPT_WIDTH_PX,
        None => LAPTOP_WIDTH_PX,
    };
    let mut view = DiagramView {
        selection: summary.clone(),
        axis: Axis::Story,
        height: width,
        ..DiagramView::whole(width, 0, 0.0, 1.0)
    };
    // The lanes' names need room for their chevrons.
    view.cursor.now_us = Some(0);
    view.selection.add_idle_lanes(run, index, None);
    wording_for_one_row(Source::new(run, index), view)
}

/// `None` if the run is too long for rows. A short one does not need this, so it stays out of the
/// page's first download.
#[split_point("rows")]
fn plan_rows(selector: &Selector, summary: &Selection) -> Option<Selection> {
    let Selector { run, index, .. } = *selector;
    let has_room =
        |selection: &Selection, marks_max| !selection.drawing(run, index, marks_max).is_dense;
    if !has_room(summary, SUMMARY_MARKS_MAX) {
        return None;
    }

    let selection = match selector.choices.detail {
        _ if selector.needs_summary() => selector.summary_in_rows(),
        DetailLevel::Overview => selector.steps_in_rows(StepDetail::Outline),
        _ => clearest_rows(selector),
    };
    has_room(&selection, ROWS_MARKS_MAX).then_some(selection)
}

/// The rows with the most detail that are clean on a page, or else the clearest. An author's run does not
/// give up detail for a word or two.
fn clearest_rows(selector: &Selector) -> Selection {
    let Selector {
        run,
        index,
        choices,
        ..
    } = *selector;
    let request = FigureRequest {
        has_caption: true,
        ..FigureRequest::story(FigureSize::Preset(FigurePreset::Page), None)
    };
    // An author's steps speak of the summary's arrows, so that comes first.
    let summary = selector.may_keep_summary().then_some(None);
    // A bar would make the clocks jump.
    let may_have_bars = choices.detail != DetailLevel::Steps && choices.labels == ClockLabels::None;
    let bars = may_have_bars.then_some(Some(StepDetail::Outline));

    if summary.is_none() && bars.is_none() {
        return selector.steps_in_rows(StepDetail::Arrows);
    }

    let source = Source::new(run, index);
    let mut passable = None;
    let mut others = Vec::new();
    for detail in summary
        .into_iter()
        .chain([Some(StepDetail::Arrows)])
        .chain(bars)
    {
        let selection = match detail {
            Some(detail) => selector.steps_in_rows(detail),
            None => selector.summary_in_rows(),
        };
        let fitter = Fitter::new(source, selection.clone(), Pointer::default(), request);
        match fitter.judge_rows() {
            Some(figure) if figure.is_clean() => return selection,
            Some(figure) if figure.is_passable() && selector.is_authored() => return selection,
            Some(figure) if figure.is_passable() => passable = passable.or(Some(selection)),
            figure => others.push((figure.as_ref().map(rank), selection)),
        }
    }
    passable.unwrap_or_else(|| {
        // Of equally clear ones, the last is the shortest. One without a rank is too long for rows.
        let others = others.into_iter().rev();
        let clearest = others.min_by_key(|(rank, _)| (rank.is_none(), *rank));
        clearest.expect("the steps with their arrows were judged").1
    })
}

/// Like [`plan`], for a caller that does not have the run's story.
pub fn plan_run(run: &Run, index: &DiagramIndex, choices: &Choices) -> Selection {
    let needs_story = choices.shows_steps || choices.detail != DetailLevel::EveryEvent;
    let story = needs_story.then(|| builder_for_clocks(run, choices.labels).build(run));
    plan(run, index, &Arc::new(story.unwrap_or_default()), choices)
}

/// Plans a run's drawing, and fits it to a figure.
pub fn fit_figure(
    run: &Run,
    index: &DiagramIndex,
    choices: &Choices,
    request: FigureRequest,
) -> DiagramView {
    let mut choices = choices.clone();
    // The screen has rows only on the story axis.
    if choices.detail == DetailLevel::Automatic && request.axis != Axis::Story {
        choices.detail = DetailLevel::Summary;
    }
    let selection = plan_run(run, index, &choices);
    fit_selection(run, index, selection, Pointer::default(), request)
}

/// A run's drawing in a preset size, with time running to the right. With `fixed_range`, it is the
/// summary of that part.
pub fn figure_view(
    run: &Run,
    index: &DiagramIndex,
    axis: Axis,
    preset: FigurePreset,
    fixed_range: Option<(f64, f64)>,
) -> DiagramView {
    let mut choices = Choices::of(run, index);
    if fixed_range.is_some() {
        choices.detail = DetailLevel::Summary;
    }
    let request = FigureRequest {
        axis,
        orientation: Some(Orientation::Right),
        ..FigureRequest::story(FigureSize::Preset(preset), fixed_range)
    };
    fit_figure(run, index, &choices, request)
}
