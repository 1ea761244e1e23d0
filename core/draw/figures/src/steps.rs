//! A view at each step of a run.

use crate::drawing::{Drawing, Font, LINE_HEIGHT};

use crate::view::{View, ViewSource};
use crate::view_id::ViewId;
use lightcone_diagram::scene::Shape;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::{KeyEvent, ResolvedSteps};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::{RecordId, RecordKind};
use std::ops::Range;

/// A lecture has fewer slides, and a figure fewer pictures.
const STEPS_MAX: usize = 200;

pub(crate) struct Step {
    pub(crate) event: KeyEvent,
    /// The number of records that have happened when the step is over.
    pub(crate) end: RecordId,
    pub(crate) end_us: u64,
}

/// The run's steps, in the user's words.
pub(crate) fn steps_of(source: ViewSource<'_>, story: &Story) -> Vec<Step> {
    let run = source.run;
    let words = source.words();
    let mut resolved = ResolvedSteps::before_replacements(run, story);
    for event in &mut resolved.events {
        event.step.says = words.sentences(&event.step.says);
    }
    let stops = resolved.stops(story).into_iter().enumerate();
    stops
        .map(|(index, stop)| step_at(run, story, &resolved.events, index, stop))
        .collect()
}

/// The step for `events[index]`, which lasts at least until the record `stop`.
fn step_at(run: &Run, story: &Story, events: &[KeyEvent], index: usize, stop: RecordId) -> Step {
    let trace = run.trace();
    let event = &events[index];
    let next = events.get(index + 1).map_or(trace.len(), |next| next.id);

    // An author's sentence also tells what the event leads to, unless the next step does.
    let enclosing = story
        .step_of(stop)
        .map(|step| &story.steps[step])
        .filter(|step| !step.is_folded);
    let is_continued = next < trace.len() && story.step_of(next) == story.step_of(stop);
    let last = match enclosing {
        Some(step) if !is_continued && !event.is_automatic() => step.told_until.max(stop),
        _ => stop,
    };

    // Records of the same instant belong to the step too, such as the copies of a broadcast.
    let end = trace.count_until(trace.record(last).at_us).min(next);
    Step {
        event: event.clone(),
        end,
        end_us: trace.record(end - 1).at_us,
    }
}

pub(crate) fn check_step_count(steps: &[Step]) -> Result<(), String> {
    match steps.len() {
        0 => Err("this run has no steps".into()),
        1..=STEPS_MAX => Ok(()),
        count => Err(format!(
            "this run has {count} steps, but at most {STEPS_MAX} can be drawn"
        )),
    }
}

/// The number of records that make up the state before the first step.
pub(crate) fn start_of(run: &Run, steps: &[Step]) -> RecordId {
    let initial = run.trace().count_until(0);
    steps
        .first()
        .map_or(initial, |first| initial.min(first.event.id))
}

/// The number of records before the first request, or before a fault that precedes it. By then,
/// processes may have taken their roles. `None` if the run has no request.
pub(crate) fn before_first_request(run: &Run) -> Option<RecordId> {
    const FAULTS: [RecordKind; 3] = [RecordKind::Crash, RecordKind::Pause, RecordKind::Partition];
    let trace = run.trace();
    let kind = |id: RecordId| trace.record(id).kind;
    let request = trace.ids().find(|&id| kind(id) == RecordKind::Request)?;
    trace
        .ids()
        .find(|&id| id == request || FAULTS.contains(&kind(id)))
}

/// The view after each of `steps`, which are ranges of records, and a sentence that explains how these views
/// mark changes.
pub(crate) fn views_at(
    source: ViewSource<'_>,
    story: &Story,
    id: &ViewId,
    steps: impl Iterator<Item = Range<RecordId>>,
) -> (Vec<View>, &'static str) {
    let words = source.words();
    let mut run = source.run.fork();
    let mut views = Vec::new();
    let mut note = "";
    for step in steps {
        run.seek(step.end);
        let at_end = ViewSource {
            run: &run,
            selected: [None; 2],
            ..source
        };
        let mut view = at_end.view(id).reworded(&words);
        view.show_step(at_end, story, step.start);
        match views.last() {
            Some(previous) => note = view.follow(previous).unwrap_or(note),
            None => view.mark_changes_since(at_end, step.start),
        }
        views.push(view);
    }
    (views, note)
}

/// A step's sentence beside its number.
pub(crate) fn draw_sentence(number: usize, text: &str, font: Font, width: f32) -> Drawing {
    let radius = font.size * 0.75;
    let indent = 2.7 * radius;
    let centre = (radius, font.size * LINE_HEIGHT / 2.0);
    let mut sentence = Drawing::new(width - indent, 0.0);
    sentence.append_paragraph(text, font);
    let mut drawing = Drawing::default();
    drawing.add(
        Shape::Disc {
            at: centre,
            r: radius,
        },
        ColourRole::Text,
    );
    // Three digits need smaller type to stay inside the disc.
    let size = if number < 100 {
        font.size - 1.0
    } else {
        0.7 * font.size
    };
    let digits = font.sized(size).bold().centred().in_ink(ColourRole::Paper);
    drawing.text(centre, &number.to_string(), digits);
    drawing.place(sentence, (indent, 0.0));
    drawing
}
