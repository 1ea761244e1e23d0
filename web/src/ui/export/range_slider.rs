//! Two sliders that move the edges of a figure from event to event.

use crate::ui::controls::event_value;
use lightcone_base::format::format_ms;
use lightcone_diagram::ResolvedSteps;
use lightcone_engine::story::Story;
use lightcone_model::Model;
use lightcone_model::export::{ExportRange, ExportedRun};
use lightcone_model::session::Session;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub model: Model,
    pub range_us: (u64, u64),
    pub on_change: Callback<(u64, u64)>,
}

/// The whole run, as the sliders see it.
struct SliderTrack {
    /// The times at which an edge can be, in order. At least two.
    stops_us: Vec<u64>,
    /// The time and sentence of each step.
    steps: Vec<(u64, String)>,
    problems: Vec<String>,
}

impl SliderTrack {
    fn from_session(s: &Session) -> SliderTrack {
        let source = ExportedRun::new(s, ExportRange::Highlights);
        let (run, index) = source.run_and_index(s);
        let (trace, resolved) = (run.trace(), ResolvedSteps::with_story(run, &Story::of(run)));
        let at_us = |id| trace.record(id).at_us;
        let is_stop = |id: &u32| {
            index.is_notable(trace, *id) || resolved.events.iter().any(|event| event.id == *id)
        };
        let mut stops_us = vec![0];
        stops_us.extend(trace.ids().filter(is_stop).map(at_us));
        stops_us.push((s.end_us() as u64).max(trace.last_us()).max(1));
        stops_us.dedup();
        let steps = resolved
            .events
            .into_iter()
            .map(|event| (at_us(event.id), event.step.says))
            .collect();
        SliderTrack {
            stops_us,
            steps,
            problems: resolved.problems,
        }
    }

    /// The number of stops before a time.
    fn stops_before(&self, us: u64) -> usize {
        self.stops_us.partition_point(|stop| *stop < us)
    }
}

#[component]
pub(super) fn RangeSlider(props: &Props) -> Html {
    // The dialog is modal, so the run cannot change.
    let track = use_memo((), |()| SliderTrack::from_session(&props.model.get()));
    let last = track.stops_us.len() - 1;
    let from = track.stops_before(props.range_us.0).min(last - 1);
    let to = (track.stops_before(props.range_us.1 + 1) - 1).max(from + 1);
    let percent = |stop: usize| stop as f32 * 100.0 / last as f32;
    let time = |stop: usize| format_ms(track.stops_us[stop]);
    let slider = |name: &'static str, stop: usize| {
        let track = track.clone();
        let oninput = props.on_change.reform(move |e: InputEvent| {
            let moved = event_value(&e).parse().unwrap_or(stop);
            // An edge pushes the other one along, so that neither can hide behind the other.
            let (from, to) = if stop == from {
                (moved.min(last - 1), to.max(moved + 1).min(last))
            } else {
                (from.min(moved.saturating_sub(1)), moved.clamp(1, last))
            };
            (track.stops_us[from], track.stops_us[to])
        });
        html! {
            <input
                type="range"
                aria-label={name}
                aria-valuetext={time(stop)}
                max={last.to_string()}
                value={stop.to_string()}
                {oninput}
            />
        }
    };
    let step = |(at_us, description): &(u64, String)| {
        html! {
            <b
                style={format!("left:{}%", percent(track.stops_before(*at_us)))}
                title={description.clone()}
            />
        }
    };
    html! {
        <>
            <div class="edges">
                <div class="track" aria-hidden="true">
                    <i style={format!("left:{}%;width:{}%", percent(from), percent(to - from))} />
                    { for track.steps.iter().map(step) }
                </div>
                { slider("Left edge", from) }
                { slider("Right edge", to) }
            </div>
            <p>
                { format!("{} to {}. Drag the handles to move the edges.", time(from), time(to)) }
            </p>
            if let Some(problem) = track.problems.first() {
                <p class="wrong">{ problem }</p>
            }
        </>
    }
}
