//! Assembles the memory trace panel.

use super::costliest_lines::render_costliest_lines;
use super::overview::render_overview;
use super::toolbar::{DEFAULT_GENERATOR, MemoryTraceToolbar};
use super::views::{render_counters, render_current_access};
use lightcone_base::format::with_thousands;
use lightcone_memory_trace::{SharingPattern, TraceGenerator};
use lightcone_model::features::memory_trace::{
    MemoryTraceCommand, MemoryTraceModel, MemoryTraceState, TraceStatus,
};
use lightcone_model::page::command::Command;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub viewer: MemoryTraceModel,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn MemoryTracePanel(props: &Props) -> Html {
    let viewer = props.viewer.get();
    let on_command: Callback<MemoryTraceCommand> = props.on_command.reform(Command::MemoryTrace);
    html! {
        <div class="memory-trace">
            <MemoryTraceToolbar viewer={props.viewer.clone()} on_command={on_command.clone()} />
            { render_progress(&viewer, &on_command) }
            if let Some(error) = &viewer.error {
                <p class="why bad" role="alert">{ error }</p>
            }
            { render_analysis(&viewer, &on_command) }
            if viewer.accesses.is_empty() && !viewer.is_busy() {
                { render_example_buttons(&on_command) }
            }
        </div>
    }
}

/// Buttons that generate example traces.
fn render_example_buttons(on_command: &Callback<MemoryTraceCommand>) -> Html {
    let tile =
        |(pattern, name, description)| example_button(pattern, name, description, on_command);
    html! {
        <div class="patterns">{ for SharingPattern::ALL.map(tile) }</div>
    }
}

fn example_button(
    pattern: SharingPattern,
    name: &'static str,
    description: &'static str,
    on_command: &Callback<MemoryTraceCommand>,
) -> Html {
    let onclick = on_command.reform(move |_: MouseEvent| {
        MemoryTraceCommand::Generate(TraceGenerator {
            pattern,
            ..DEFAULT_GENERATOR
        })
    });
    html! {
        <button {onclick}>
            <b>{ name }</b>
            <span>{ description }</span>
        </button>
    }
}

fn render_analysis(viewer: &MemoryTraceState, on_command: &Callback<MemoryTraceCommand>) -> Html {
    let Some(analysis) = viewer.analysis.as_ref() else {
        return html! {};
    };
    if viewer.status != TraceStatus::Idle {
        return html! {};
    }
    html! {
        <>
            { render_overview(viewer, analysis, on_command) }
            <div class="columns">
                { render_current_access(viewer, analysis) }
                <div>
                    { render_counters(viewer, analysis, on_command) }
                    { render_costliest_lines(viewer, on_command) }
                </div>
            </div>
        </>
    }
}

/// The progress bar and stop button.
fn render_progress(viewer: &MemoryTraceState, on_command: &Callback<MemoryTraceCommand>) -> Html {
    let (description, done, total) = match viewer.status {
        TraceStatus::Idle => return html! {},
        TraceStatus::Reading { done, total } => (
            format!(
                "Reading {}: {} accesses",
                viewer.name,
                with_thousands(viewer.accesses.len() as u64)
            ),
            done,
            total,
        ),
        TraceStatus::Simulating => {
            let processed = viewer.analysis.as_ref().map_or(0, |s| s.len());
            let all = viewer.accesses.len();
            (
                format!(
                    "Running {}: {} of {} accesses",
                    viewer.name,
                    with_thousands(processed as u64),
                    with_thousands(all as u64)
                ),
                processed as f64,
                all as f64,
            )
        }
    };
    html! {
        <div class="progress" role="status">
            <span>{ &description }</span>
            <progress
                max={total.max(1.0).to_string()}
                value={done.to_string()}
                aria-label="Progress"
            />
            <button onclick={on_command.reform(|_| MemoryTraceCommand::Stop)}>{ "Stop" }</button>
        </div>
    }
}
