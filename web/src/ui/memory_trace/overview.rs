//! An overview of a trace's misses by cause, with navigation.

use crate::ui::controls::{
    FittedDrawing, TextField, event_value, input_number, is_checked, select_option,
};
use crate::ui::panels::hue_class;
use lightcone_base::format::{pluralize, with_thousands};
use lightcone_figures::misses::{CAUSE_HUES, draw_misses};
use lightcone_memory_trace::{AccessKind, MissCause, TraceAnalysis};
use lightcone_model::features::memory_trace::{MemoryTraceCommand, MemoryTraceState};
use yew::prelude::*;

pub(super) fn cause_class(cause: MissCause) -> Classes {
    let stripes = (cause == MissCause::FalseSharing).then_some("falsely");
    classes!(hue_class(CAUSE_HUES[cause as usize]), stripes)
}

pub(super) fn render_overview(
    viewer: &MemoryTraceState,
    analysis: &TraceAnalysis,
    on_command: &Callback<MemoryTraceCommand>,
) -> Html {
    let buckets = &viewer.overview.miss_buckets;
    let len = analysis.len() as f32;
    let onclick = on_command.reform(move |e: MouseEvent| {
        let width = e.target_unchecked_into::<web_sys::Element>().client_width();
        let share = e.offset_x() as f32 / width.max(1) as f32;
        MemoryTraceCommand::GoToAccess((share * len).ceil() as usize)
    });
    let cursor = analysis.position() as f32 / len.max(1.0);
    let drawn = buckets.clone();
    let draw = move |(width, _)| draw_misses(&drawn, cursor, width);
    html! {
        <figure class="strip">
            <figcaption>{ render_legend(buckets, analysis.len() as u32) }</figcaption>
            <div class="misses" {onclick}>
                <FittedDrawing title="Misses along the trace" {draw} />
            </div>
            { render_navigation(viewer, analysis, on_command) }
        </figure>
    }
}

/// Each cause with its share of all accesses.
fn render_legend(buckets: &[[u32; 4]], total: u32) -> Html {
    let sums: [u32; 4] = std::array::from_fn(|cause| buckets.iter().map(|s| s[cause]).sum());
    let misses: u32 = sums.iter().sum();
    let format_percent = |n: u32| {
        format!(
            "{}.{} %",
            u64::from(n) * 100 / u64::from(total.max(1)),
            u64::from(n) * 1_000 / u64::from(total.max(1)) % 10
        )
    };
    html! {
        <>
            <b>
                { format!(
                    "{}, {} of all accesses",
                    pluralize(misses, "miss", "misses"),
                    format_percent(misses)
                ) }
            </b>
            <ul class="causes">
                { for MissCause::ALL.map(|cause| legend_entry(cause, sums[cause as usize])) }
            </ul>
        </>
    }
}

fn legend_entry(cause: MissCause, misses: u32) -> Html {
    html! {
        <li
            class={classes!(cause_class(cause), (misses == 0).then_some("none"))}
            title={cause.description()}
        >
            <i />
            { format!("{} {}", cause.name(), with_thousands(misses.into())) }
        </li>
    }
}

/// The navigation controls.
fn render_navigation(
    viewer: &MemoryTraceState,
    analysis: &TraceAnalysis,
    on_command: &Callback<MemoryTraceCommand>,
) -> Html {
    let kind = viewer.search_kind;
    let position = analysis.position();
    let total = analysis.len();

    let on_slide = on_command
        .reform(|e: InputEvent| MemoryTraceCommand::GoToAccess(input_number(&e) as usize));
    let on_number = on_command.reform(move |text: String| {
        MemoryTraceCommand::GoToAccess(text.trim().parse().unwrap_or(position))
    });
    let on_kind = on_command.reform(|e: Event| {
        let name = event_value(&e);
        MemoryTraceCommand::SetSearchKind(
            AccessKind::ALL
                .iter()
                .find(|(_, n)| *n == name)
                .map_or(AccessKind::Any, |(kind, _)| *kind),
        )
    });

    let name = AccessKind::ALL
        .iter()
        .find(|(s, _)| *s == kind)
        .map_or("", |(_, name)| name);
    let step = |forward| find_button(viewer, name, forward, on_command);

    html! {
        <div class="walk">
            <input
                type="range"
                min="0"
                max={total.to_string()}
                value={position.to_string()}
                aria-label="Position in the trace"
                aria-valuetext={format!("{position} of {total}")}
                oninput={on_slide}
            />
            <div class="by-one">
                { step(false) }
                <select aria-label="Kind of access to find" onchange={on_kind}>
                    { for AccessKind::ALL.map(|(s, name)| select_option(name, s == kind, name)) }
                </select>
                { step(true) }
                if let Some((line, _)) = &viewer.selected_line {
                    <label class="switch">
                        <input
                            type="checkbox"
                            checked={viewer.searches_selected_line}
                            onchange={on_command.reform(|e: Event| {
                                MemoryTraceCommand::SearchSelectedLineOnly {
                                    enabled: is_checked(&e),
                                }
                            })}
                        />
                        { format!("only line {line:#x}") }
                    </label>
                }
                <span>
                    { "Access" }
                </span>
                <TextField
                    name="Access number"
                    input_type="number"
                    value={position.to_string()}
                    min="0"
                    max={total.to_string()}
                    is_transient=true
                    on_input={on_number}
                />
                <span>{ format!("of {}", with_thousands(total as u64)) }</span>
            </div>
        </div>
    }
}

/// A button that goes to the next or the previous access of the kind called `name`.
fn find_button(
    viewer: &MemoryTraceState,
    name: &str,
    forward: bool,
    on_command: &Callback<MemoryTraceCommand>,
) -> Html {
    let found = viewer.find_access(forward).is_some();
    let title = match (found, forward) {
        (true, true) => format!("Next: {name}"),
        (true, false) => format!("Previous: {name}"),
        (false, true) => format!("No later match: {name}"),
        (false, false) => format!("No earlier match: {name}"),
    };
    html! {
        <button
            class="icon"
            disabled={!found}
            aria-label={title.clone()}
            {title}
            onclick={on_command.reform(move |_| MemoryTraceCommand::Find { forward })}
        >
            { if forward { "▸" } else { "◂" } }
        </button>
    }
}
