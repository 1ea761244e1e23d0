//! The editor for message patterns to search for in a log.

use crate::ui::controls::{send, set_state};
use lightcone_base::format::pluralize;
use lightcone_log_import::PATTERN_LANES_MAX;
use lightcone_model::features::log_viewer::{ExecutionView, LogCommand};
use web_sys::PointerEvent;
use yew::prelude::*;

const LANE_HEIGHT_PX: usize = 28;
const ARROW_WIDTH_PX: usize = 34;
const WIDTH_PX: usize = 260;
/// The drawing has no room for more.
const ARROWS_MAX: usize = 6;

/// Patterns that many protocols have.
const PRESET_PATTERNS: [(&str, &[(usize, usize)]); 4] = [
    ("request, reply", &[(0, 1), (1, 0)]),
    ("fan-out", &[(0, 1), (0, 2)]),
    ("fan-in", &[(1, 0), (2, 0)]),
    ("forwarding", &[(0, 1), (1, 2)]),
];

pub(super) fn render_pattern_editor(
    view: &ExecutionView,
    on_command: &Callback<LogCommand>,
) -> Html {
    let preset_button = |(name, arrows): (&'static str, &'static [(usize, usize)])| {
        html! {
            <button onclick={send(on_command, LogCommand::SearchPattern(arrows.to_vec()))}>
                { name }
            </button>
        }
    };
    html! {
        <>
            <p class="says">
                { "Draw messages between the lanes to find every occurrence of that pattern, on \
                 any processes." }
            </p>
            <PatternEditor
                arrows={view.pattern.clone()}
                on_change={on_command.reform(LogCommand::SearchPattern)}
            />
            <div class="log-patterns">
                { for PRESET_PATTERNS.map(preset_button) }
                <button
                    disabled={view.pattern.is_empty()}
                    onclick={send(on_command, LogCommand::SearchPattern(Vec::new()))}
                >
                    { "Clear" }
                </button>
            </div>
            if !view.pattern.is_empty() {
                <p class="says">{ pluralize(view.hits.len() as u64, "match", "matches") }</p>
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    arrows: Vec<(usize, usize)>,
    on_change: Callback<Vec<(usize, usize)>>,
}

fn lane_at_pointer(e: &PointerEvent) -> usize {
    (e.offset_y().max(0) as usize / LANE_HEIGHT_PX).min(PATTERN_LANES_MAX - 1)
}

#[component]
fn PatternEditor(props: &Props) -> Html {
    let from = use_state(|| None::<usize>);

    let y = |lane: usize| lane * LANE_HEIGHT_PX + LANE_HEIGHT_PX / 2;
    let line = |lane: usize| {
        html! {
            <path d={format!("M10 {}H{}", y(lane), WIDTH_PX - 10)} />
        }
    };
    let arrow = |(n, &(from, to)): (usize, &(usize, usize))| {
        let x = 20 + n * ARROW_WIDTH_PX;
        let end = 20 + (n + 1) * ARROW_WIDTH_PX - 8;
        html! {
            <>
                <circle cx={x.to_string()} cy={y(from).to_string()} r="4" />
                <path class="arrow" d={format!("M{x} {}L{end} {}", y(from), y(to))} />
                <circle class="end" cx={end.to_string()} cy={y(to).to_string()} r="4" />
            </>
        }
    };

    let onpointerdown = set_state(&from, |e| Some(lane_at_pointer(&e)));
    let onpointerup = {
        let from = from.clone();
        let on_change = props.on_change.clone();
        let arrows = props.arrows.clone();
        Callback::from(move |e: PointerEvent| {
            let end = lane_at_pointer(&e);
            if let Some(start) = *from
                && start != end
                && arrows.len() < ARROWS_MAX
            {
                on_change.emit(arrows.iter().copied().chain([(start, end)]).collect());
            }
            from.set(None);
        })
    };

    html! {
        <svg
            class="log-drawing"
            width={WIDTH_PX.to_string()}
            height={(PATTERN_LANES_MAX * LANE_HEIGHT_PX).to_string()}
            role="img"
            aria-label={format!(
                "A pattern of {}",
                pluralize(props.arrows.len() as u64, "message", "messages")
            )}
            {onpointerdown}
            {onpointerup}
        >
            { for (0..PATTERN_LANES_MAX).map(line) }
            { for props.arrows.iter().enumerate().map(arrow) }
        </svg>
    }
}
