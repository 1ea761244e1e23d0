//! The log page: header, diagram and selection.

use super::canvas::LogCanvas;
use super::inspector::render_inspector;
use super::pattern::render_pattern_menu;
use super::regex_form::render_regex_form;
use crate::ui::controls::{
    Dropdown, close_dropdown, event_value, input_number, input_value, picked_files, segmented_buttons, select_option,
};
use crate::ui::diagram::SceneRef;
use lightcone_core::base::format::{pluralize, with_thousands};
use lightcone_core::export::ExportFormat;
use lightcone_core::log_import::{Execution, LogEvent};
use lightcone_model::command::Command;
use lightcone_model::log_viewer::{ExecutionView, LogCommand, LogViewerModel, LogViewerState, describe_cut};
use yew::prelude::*;

/// Maximum width of a tooltip; must match static/style.css.
const TOOLTIP_WIDTH_PX: f32 = 260.0;
/// Export formats with name and description.
const IMAGE_FORMATS: [(ExportFormat, &str, &str); 5] = [
    (ExportFormat::Svg, "SVG", "vector image with selectable text"),
    (ExportFormat::Png, "PNG", "bitmap image at double resolution"),
    (ExportFormat::Pdf, "PDF", "for a report"),
    (ExportFormat::Tex, "LaTeX", "TikZ, using your document's fonts"),
    (ExportFormat::Typst, "Typst", "for Typst documents"),
];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub viewer: LogViewerModel,
    /// For the current and the compared execution.
    pub canvases: [NodeRef; 2],
    pub scenes: [SceneRef; 2],
    pub on_command: Callback<Command>,
    /// Shown below the header.
    pub children: Html,
}

#[component]
pub(crate) fn LogPage(props: &Props) -> Html {
    let viewer = props.viewer.get();
    let on_command: Callback<LogCommand> = props.on_command.reform(Command::Log);
    let shown = viewer.execution().filter(|_| !viewer.regex_form.is_open);
    html! {
        <>
            { render_header(&viewer, &props.on_command, &on_command) }
            { props.children.clone() }
            if let Some(execution) = shown {
                { render_toolbar(&viewer, &on_command) }
                { render_cut_bar(&viewer, &on_command) }
                <main class="log-body">
                    <section class="card log-diagram" aria-label="Space-time diagram of the log">
                        { render_execution(props, &viewer, false, &on_command) }
                        { render_first_difference(&viewer, &on_command) }
                        { render_execution(props, &viewer, true, &on_command.reform(|command| LogCommand::OnCompared(Box::new(command)))) }
                        { render_position_slider(&viewer, execution, &on_command) }
                    </section>
                    { render_inspector(&viewer, &on_command) }
                </main>
            } else {
                { render_regex_form(&viewer, &on_command) }
            }
        </>
    }
}

/// An execution's diagram and tooltip.
fn render_execution(props: &Props, viewer: &LogViewerState, below: bool, on_command: &Callback<LogCommand>) -> Html {
    let Some((execution, view)) = viewer.execution_and_view(below) else { return html! {} };
    let (canvas, scene) = (props.canvases[usize::from(below)].clone(), props.scenes[usize::from(below)].clone());
    let id = if below { "other" } else { "diagram" };
    html! {
        <div class="log-sheet">
            <LogCanvas {id} {canvas} scene={scene.clone()} label={diagram_label(execution)} on_command={on_command.clone()} />
            { render_tooltip(viewer, execution, view, &scene) }
        </div>
    }
}

/// Describes the first difference between two executions.
fn render_first_difference(viewer: &LogViewerState, on_command: &Callback<LogCommand>) -> Html {
    let (Some(other), Some(above)) = (&viewer.compared, viewer.execution()) else { return html! {} };
    let Some(difference) = other.first_difference else {
        return html! { <p class="log-part">{ "The two executions are identical." }</p> };
    };
    let below = &viewer.log.executions[other.execution_index];
    let event = |execution: &Execution, n: Option<u32>| n.map(|n| execution.events[n as usize].clone());
    let (one, two) = (event(above, difference[0]), event(below, difference[1]));
    let host =
        one.as_ref().map(|e| &above.hosts[e.host as usize]).or(two.as_ref().map(|e| &below.hosts[e.host as usize]));
    let quote_event =
        |event: Option<LogEvent>| event.map_or_else(|| "no further event".into(), |event| format!("“{}”", event.text));
    let description = match (one, two) {
        (Some(a), Some(b)) if a.text == b.text => {
            format!("{} has different causes in the two executions", quote_event(Some(a)))
        }
        (a, b) => format!("{} above, {} below", quote_event(a), quote_event(b)),
    };
    html! {
        <p class="log-part"><b>{ "First difference" }</b>{ format!(" at {}: {description}. ", host.map_or("", String::as_str)) }
            <button class="link" onclick={on_command.reform(|_: MouseEvent| LogCommand::GoToFirstDifference)}>{ "Go to first difference" }</button></p>
    }
}

fn diagram_label(execution: &Execution) -> String {
    format!("Space-time diagram of a log: {}. The side panel describes the selected event.", format_size(execution))
}

fn format_size(execution: &Execution) -> String {
    let events = pluralize(execution.events.len() as u64, "event", "events");
    format!("{events} on {}", pluralize(execution.hosts.len() as u64, "host", "hosts"))
}

fn render_header(
    viewer: &LogViewerState,
    on_page_command: &Callback<Command>,
    on_command: &Callback<LogCommand>,
) -> Html {
    let name = match viewer.files.as_slice() {
        [] => String::new(),
        [(name, _)] => name.clone(),
        files => format!("{} files", files.len()),
    };
    let count = viewer.execution().map(format_size);
    html! {
        <header class="top">
            <button class="back primary" onclick={on_command.reform(|_: MouseEvent| LogCommand::Close)}>{ "← Back to simulator" }</button>
            <h1 title={name.clone()}>{ &name }</h1>
            <span class="says">{ count.unwrap_or_default() }</span>
            { render_execution_selects(viewer, on_command) }
            <div class="actions">
                <label class="file button">{ "Open…" }
                    <input type="file" multiple=true onchange={on_page_command.reform(|e: Event| Command::OpenFiles(picked_files(&e)))} />
                </label>
                if viewer.execution().is_some() { { render_export_menu(viewer, on_command) } }
                <a class="button" href="guides/logs.html" target="_blank" rel="noopener">{ "Log your own program" }</a>
                <button class="icon" onclick={on_page_command.reform(|_: MouseEvent| Command::ToggleTheme)} title="Toggle light or dark theme (t)" aria-label="Toggle theme">{ "◐" }</button>
            </div>
        </header>
    }
}

fn render_execution_selects(viewer: &LogViewerState, on_command: &Callback<LogCommand>) -> Html {
    if viewer.log.executions.len() < 2 {
        return html! {};
    }
    let on_choice =
        on_command.reform(|e: Event| LogCommand::ShowExecution(event_value(&e).parse().unwrap_or_default()));
    let option = |(n, execution): (usize, &Execution)| {
        let name = if execution.label.is_empty() { "execution" } else { &execution.label };
        let text = format!("{}. {name}: {}", n + 1, pluralize(execution.events.len() as u64, "event", "events"));
        select_option(n.to_string(), n == viewer.execution_index, text)
    };
    let on_other = on_command.reform(|e: Event| LogCommand::CompareWith(event_value(&e).parse().ok()));
    let other = |(n, _): (usize, &Execution)| {
        let selected = viewer.compared.as_ref().is_some_and(|other| other.execution_index == n);
        (n != viewer.execution_index).then(
            || html! { <option value={n.to_string()} {selected}>{ format!("Compare with no. {}", n + 1) }</option> },
        )
    };
    html! {
        <>
            <select aria-label="Execution" onchange={on_choice}>{ for viewer.log.executions.iter().enumerate().map(option) }</select>
            <select aria-label="Compare with" onchange={on_other}>
                { select_option("", viewer.compared.is_none(), "Compare with…") }
                { for viewer.log.executions.iter().enumerate().filter_map(other) }
            </select>
        </>
    }
}

fn render_export_menu(viewer: &LogViewerState, on_command: &Callback<LogCommand>) -> Html {
    let item = |(format, name, note): (ExportFormat, &'static str, &'static str)| {
        let onclick = on_command.reform(move |e: MouseEvent| {
            close_dropdown(&e);
            LogCommand::Save(format)
        });
        html! { <button {onclick}><b>{ name }</b><span>{ note }</span></button> }
    };
    html! {
        <Dropdown text="Save image">
            { segmented_buttons("Range", &[(false, "Visible part"), (true, "Whole log")], viewer.export_whole, on_command.reform(|enabled| LogCommand::ExportWhole { enabled })) }
            { for IMAGE_FORMATS.map(item) }
        </Dropdown>
    }
}

/// Search and zoom.
fn render_toolbar(viewer: &LogViewerState, on_command: &Callback<LogCommand>) -> Html {
    let view = &viewer.view;
    let noun = if view.pattern.is_empty() { "event" } else { "occurrence" };
    let hits = match (view.has_search(), view.hit_number(), view.hits.len()) {
        (false, ..) => String::new(),
        (_, Some(position), count) => format!("{position} of {count}"),
        (_, None, 0) => format!("no {noun}s"),
        (_, None, 1) => format!("1 {noun}"),
        (_, None, count) => format!("{} {noun}s", with_thousands(count as u64)),
    };
    let button = |command: LogCommand, name: &'static str, symbol: &'static str| {
        html! { <button aria-label={name} title={name} onclick={on_command.reform(move |_: MouseEvent| command.clone())}>{ symbol }</button> }
    };
    let onkeydown = {
        let on_command = on_command.clone();
        Callback::from(move |e: KeyboardEvent| {
            let command = match e.key().as_str() {
                "Enter" => LogCommand::NextHit { forward: !e.shift_key() },
                "Escape" => LogCommand::Search(String::new()),
                _ => return,
            };
            e.prevent_default();
            on_command.emit(command);
        })
    };
    html! {
        <div class="toolbar">
            <div class="search" role="search">
                <input id="search" type="text" value={view.query.clone()} placeholder="Search text or field=value" autocomplete="off" spellcheck="false"
                    aria-label="Search events" title="Finds events that contain every word. Fields such as host=P1 must match exactly. Enter goes to the next match (/)"
                    oninput={on_command.reform(|e: InputEvent| LogCommand::Search(input_value(&e)))} {onkeydown} />
                <output class="hits" aria-live="polite">{ hits }</output>
                if !view.matching_events.is_empty() {
                    <span class="group">{ button(LogCommand::NextHit { forward: false }, "Previous match (Shift+Enter)", "‹") }{ button(LogCommand::NextHit { forward: true }, "Next match (Enter)", "›") }</span>
                }
            </div>
            { render_pattern_menu(view, on_command) }
            <span class="group" role="group" aria-label="Zoom">
                { button(LogCommand::Zoom(0.7, None), "Zoom out (−)", "−") }
                { button(LogCommand::Fit, "Zoom to fit (0)", "fit") }
                { button(LogCommand::Zoom(1.4, None), "Zoom in (+)", "+") }
            </span>
            { segmented_buttons("Axis", &[(false, "Every step"), (true, "Story")], view.folds_gaps, on_command.reform(|folded| LogCommand::FoldGaps { folded })) }
            <button class="toggle" aria-pressed={view.cut.is_some().to_string()} onclick={on_command.reform(|_: MouseEvent| LogCommand::ToggleCut)}
                title="Draw a cut across the lanes to see whether it is consistent (c)">{ "Cut" }</button>
            <button onclick={on_command.reform(|_: MouseEvent| LogCommand::RegexForm { open: true })} title="Edit the regular expression that parses this log">{ "Log format…" }</button>
            <button onclick={on_command.reform(|_: MouseEvent| LogCommand::Replay)} title="Replay these events in the vector clocks lab, where you can drop a message or crash a host">{ "Replay in the simulator" }</button>
        </div>
    }
}

/// The cut's verdict.
fn render_cut_bar(viewer: &LogViewerState, on_command: &Callback<LogCommand>) -> Html {
    let Some((execution, view)) = viewer.execution_and_view(false) else { return html! {} };
    let Some(report) = view.cut_report(execution) else { return html! {} };
    let (is_inconsistent, verdict) = describe_cut(execution, &report);
    let selected = view.selected[0].map(|n| &execution.events[n as usize]);
    html! {
        <div class={classes!("cut-bar", is_inconsistent.then_some("torn"))}>
            <p role="status"><b>{ verdict }</b></p>
            if let Some(event) = selected {
                <button onclick={on_command.reform(|_: MouseEvent| LogCommand::MoveCutToSelection)}>
                    { format!("Cut {} after the selected event", execution.hosts[event.host as usize]) }</button>
            }
            <span class="flying">{ format!("{} in transit", with_thousands(report.in_flight.len() as u64)) }</span>
            <button class="plain" onclick={on_command.reform(|_: MouseEvent| LogCommand::ToggleCut)} aria-label="Remove cut" title="Remove cut (c)">{ "×" }</button>
        </div>
    }
}

fn render_tooltip(viewer: &LogViewerState, execution: &Execution, view: &ExecutionView, scene: &SceneRef) -> Html {
    let scene = scene.painted.borrow();
    let hitbox = view.hover.and_then(|n| scene.events.iter().find(|event| event.id == n));
    let Some((hitbox, event)) = hitbox.and_then(|hitbox| Some((hitbox, execution.events.get(hitbox.id as usize)?)))
    else {
        return html! {};
    };
    let (x, y) = hitbox.at;
    let left =
        if x + TOOLTIP_WIDTH_PX + 20.0 > scene.width { (x - TOOLTIP_WIDTH_PX - 16.0).max(4.0) } else { x + 16.0 };
    let (side, top) = if y > scene.height * 0.55 { ("above", y - 16.0) } else { ("below", y + 16.0) };
    html! {
        <div class={classes!("tip", side)} style={format!("left:{}px;top:{}px", left as i32, top as i32)} aria-hidden="true">
            <b>{ &*event.text }</b>
            <span>{ format!("{}, {}", execution.hosts[event.host as usize], viewer.describe_line(event.line)) }</span>
        </div>
    }
}

/// Scrolls the log, unless all of it is visible.
fn render_position_slider(viewer: &LogViewerState, execution: &Execution, on_command: &Callback<LogCommand>) -> Html {
    let (first, visible_length) = viewer.view.visible_range(execution);
    let last = viewer.view.folded_length() - visible_length;
    if last <= 0.5 {
        return html! {};
    }
    let text = format!("from step {} of {}", viewer.view.step_at(first), viewer.view.step_count());
    html! {
        <input class="log-place" type="range" min="0" max={(last.ceil() as u32 + 1).to_string()} step="any" value={first.to_string()}
            aria-label="Position in the log" aria-valuetext={text} oninput={on_command.reform(|e: InputEvent| LogCommand::ScrollToStep(input_number(&e) as f32))} />
    }
}
