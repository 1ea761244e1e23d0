//! The time slider, with the numbers of the steps.

use super::playback_bar::Props;
use super::{input_number, send, use_size};
use lightcone_base::json::millis_text;
use lightcone_model::page::command::Command;
use lightcone_model::session::{PlayerCommand, Session, StoryStep};
use lightcone_trace::{RecordId, RecordKind};
use yew::prelude::*;

/// The slider's value at the end of the run.
const RANGE: f64 = 1_000.0;
/// Numbers are moved apart to this distance.
const NUMBER_DISTANCE_PX: f64 = 23.0;
/// The share of the slider that numbers may cover.
const NUMBERS_SHARE_MAX: f64 = 0.6;
/// More marks than this would overlap.
const MARKS_MAX: usize = 40;

#[component]
pub(super) fn Scrubber(
    Props {
        model,
        shows_steps,
        on_command,
        ..
    }: &Props,
) -> Html {
    let s = model.get();
    let oninput = {
        let model = model.clone();
        on_command.reform(move |e: InputEvent| {
            let at_us = model
                .get()
                .time_at_slider_fraction(input_number(&e) / RANGE);
            PlayerCommand::Seek(at_us).into()
        })
    };

    let steps = if *shows_steps {
        &s.view.story.steps()[..s.revealed_step_count()]
    } else {
        &[]
    };
    let marks = use_node_ref();
    let (length_px, _) = use_size(&marks);
    let distance = NUMBER_DISTANCE_PX / f64::from(length_px.max(1));
    // Many numbers would bury the slider, and push each other away from their times.
    let has_numbers = !s.view.has_timeline(&s.document)
        && steps.len().saturating_sub(1) as f64 * distance <= NUMBERS_SHARE_MAX;
    let (steps, dotted) = steps.split_at(if has_numbers { steps.len() } else { 0 });

    let fractions = step_fractions(&s, steps, distance);
    let current = s.view.story.current_step(s.run());
    let at_step = current.filter(|index| {
        steps
            .get(*index)
            .is_some_and(|step| step.at_us == s.player.playback.now_us())
    });
    let fraction = at_step.map_or_else(
        || s.slider_fraction(s.player.playback.view_us()),
        |index| fractions[index],
    );

    let number = |index: usize| {
        step_number(
            &s,
            index,
            fractions[index],
            at_step == Some(index),
            on_command,
        )
    };
    let text = format!(
        "{} of {} milliseconds",
        millis_text(s.player.playback.now_us()),
        millis_text(s.end_us() as u64)
    );
    html! {
        <div class="scrubber" style={format!("--done:{:.2}%", fraction * 100.0)}>
            <input
                type="range"
                id="scrubber"
                min="0"
                max={RANGE.to_string()}
                step="any"
                value={format!("{:.2}", fraction * RANGE)}
                aria-label="Time"
                aria-valuetext={text}
                {oninput}
            />
            // The list of steps and Page Down do the same for keyboard users.
            <div class="marks" ref={marks} aria-hidden="true">
                { step_dots(&s, dotted) }
                { fault_marks(&s, steps) }
                { for (0..steps.len()).map(number) }
            </div>
        </div>
    }
}

/// A step's number, at `fraction` of the slider's length.
fn step_number(
    s: &Session,
    index: usize,
    fraction: f64,
    is_current: bool,
    on_command: &Callback<Command>,
) -> Html {
    let class = classes!("number", is_current.then_some("current"));
    let onclick = send(on_command, PlayerCommand::GoToStep(index));
    html! {
        if let Some(number) = s.step_number(index) {
            <i {class} style={left(fraction)} title={s.step_text(index)} {onclick}>{ number }</i>
        }
    }
}

fn left(fraction: f64) -> String {
    format!("left:{:.2}%", fraction * 100.0)
}

/// Where the numbers go: at their times, but at least `distance` apart.
fn step_fractions(s: &Session, steps: &[StoryStep], distance: f64) -> Vec<f64> {
    let mut fractions: Vec<f64> = steps
        .iter()
        .map(|step| s.slider_fraction(step.at_us as f64))
        .collect();
    for i in 1..fractions.len() {
        fractions[i] = fractions[i].max(fractions[i - 1] + distance);
    }
    for (from_end, fraction) in fractions.iter_mut().rev().enumerate() {
        *fraction = fraction.min(1.0 - from_end as f64 * distance);
    }
    fractions
}

fn step_dots(s: &Session, steps: &[StoryStep]) -> Html {
    if steps.len() > MARKS_MAX {
        return Html::default();
    }
    let dot = |step: &StoryStep| {
        html! {
            <i class="step-dot" style={left(s.slider_fraction(step.at_us as f64))} />
        }
    };
    steps.iter().map(dot).collect()
}

/// Marks for the faults and violations that have no number.
fn fault_marks(s: &Session, steps: &[StoryStep]) -> Html {
    let trace = s.run().trace();
    // The index may lag behind the trace until the next paint.
    let has_mark =
        |id: &&RecordId| **id < trace.len() && steps.iter().all(|step| step.event.id != **id);
    let faults = s
        .index()
        .changes()
        .iter()
        .step_by(s.index().changes().len().div_ceil(MARKS_MAX).max(1));
    let mark = |id: &RecordId| {
        let record = trace.record(*id);
        let is_bad = matches!(record.kind, RecordKind::Crash | RecordKind::Violation);
        html! {
            <i
                class={classes!("fault", is_bad.then_some("bad"))}
                style={left(s.slider_fraction(record.at_us as f64))}
            />
        }
    };
    html! {
        <>
            { for faults
                .chain(s.index().violations().iter().take(MARKS_MAX))
                .filter(has_mark)
                .map(mark) }
        </>
    }
}
