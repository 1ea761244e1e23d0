//! Shows how a log's lines were read, and lets the user correct that with a click.

use crate::platform;
use crate::ui::controls::send;
use crate::ui::imported::{SourceLine, render_file_lines, render_lines};
use lightcone_base::format::{capitalised, pluralize};
use lightcone_log_import::{LinePart, Piece, PreviewLine, ProcessRule};
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::features::log_viewer::{LogCommand, LogViewerState};
use lightcone_model::page::command::Command;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

/// As many as a reading's preview has.
const UNMARKED_LINES: usize = 8;
/// More names do not fit into a line.
const NAMED_LANES_MAX: usize = 12;

fn correction(part: LinePart, rule: &str) -> Command {
    Command::Log(LogCommand::Correct(part, rule.into()))
}

/// What may be wrong with the reading, and the readings that compete with it.
pub(crate) fn render_doubts(viewer: &LogViewerState, on_command: &Callback<Command>) -> Html {
    let doubts = viewer.doubts();
    html! {
        if !doubts.is_empty() {
            <p class="doubts hue-amber" role="status">
                <b>
                    { if viewer.problem.is_some() {
                        "This log was not understood. "
                    } else {
                        "Check the reading. "
                    } }
                </b>
                { doubts.join(" ") }
                if viewer.problem.is_some() {
                    { " If a word below names the process, click it." }
                }
                for choice in viewer.other_readings() {
                    <button
                        onclick={send(
                            on_command,
                            correction(LinePart::Process, &choice.rule.to_string()),
                        )}
                    >
                        { format!("Use lanes {}", choice.examples) }
                    </button>
                }
            </p>
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub file: ImportedFile,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn ReadingView(Props { file, on_command }: &Props) -> Html {
    let viewer = file.log.get();
    let chosen = use_state(|| LinePart::Process);
    let area = use_node_ref();
    let part = *chosen;

    let part_button = |other: LinePart| {
        let onclick = Callback::from(chosen.setter()).reform(move |_| other);
        html! {
            <button aria-pressed={(other == part).to_string()} {onclick}>
                <span class={mark_class(other)}>{ capitalised(other.name()) }</span>
            </button>
        }
    };
    let button = |text: &str, command: Command| {
        html! {
            <button onclick={send(on_command, command)}>{ text }</button>
        }
    };

    let lines = match &viewer.reading {
        Some(reading) if !reading.preview.is_empty() => {
            render_preview(file, &reading.preview, part, on_command)
        }
        _ => render_file_lines(file, 0..UNMARKED_LINES, None),
    };
    let onkeydown = {
        let area = area.clone();
        move |e: KeyboardEvent| {
            if let Some(area) = area.cast() {
                move_between_words(&area, &e);
            }
        }
    };

    html! {
        <>
            <div class="reading-bar">
                if viewer.reading.is_none() {
                    <span>{ "Read with a regular expression." }</span>
                } else {
                    <span>{ "Click the word for" }</span>
                    <div class="segmented" role="group" aria-label="Part to correct">
                        { for LinePart::ALL.map(part_button) }
                    </div>
                    if part != LinePart::Process {
                        { button("None", correction(part, "none")) }
                    } else if viewer.files.len() > 1 {
                        { button("One lane for each file", correction(part, "file")) }
                    }
                }
                if viewer.can_reset_reading() {
                    { button("Reset", Command::Log(LogCommand::ResetReading)) }
                }
                if viewer.reading.is_none() || !file.has_diagram() {
                    { button("Log format…", Command::Log(LogCommand::RegexForm { open: true })) }
                }
            </div>
            <div
                class="pane-body with-rows"
                ref={area}
                tabindex="0"
                role="group"
                aria-label="First lines. The arrow keys move between the words."
                {onkeydown}
            >
                { lines }
            </div>
            <p class="conclusion lanes" role="status">
                if let Some(error) = &viewer.correction_error {
                    <span class="trouble">{ error }</span>
                } else if let Some(execution) = viewer.execution() {
                    <b>
                        { pluralize(execution.hosts.len() as u64, "lane", "lanes") }
                        { if viewer.log.process_rule == Some(ProcessRule::File) {
                            ", one for each file: "
                        } else {
                            ": "
                        } }
                    </b>
                    { execution.hosts[..execution.hosts.len().min(NAMED_LANES_MAX)].join(", ") }
                    if execution.hosts.len() > NAMED_LANES_MAX {
                        { ", …" }
                    }
                }
            </p>
        </>
    }
}

/// Each part has its own outline, so that colour is not the only cue.
fn mark_class(part: LinePart) -> &'static str {
    match part {
        LinePart::Process => "part as-process hue-blue",
        LinePart::Time => "part as-time hue-amber",
        _ => "part as-clock hue-green",
    }
}

fn render_preview(
    file: &ImportedFile,
    preview: &[PreviewLine],
    part: LinePart,
    on_command: &Callback<Command>,
) -> Html {
    let lines = preview
        .iter()
        .map(|line| preview_line(file, line, part, on_command));
    render_lines(file, lines.collect())
}

fn preview_line(
    file: &ImportedFile,
    line: &PreviewLine,
    part: LinePart,
    on_command: &Callback<Command>,
) -> SourceLine {
    let is_skipped = !line.is_used && file.has_diagram();
    let content = html! {
        <>
            if is_skipped {
                <i>{ "not used" }</i>
            }
            { for line.pieces.iter().map(|piece| render_piece(piece, part, on_command)) }
        </>
    };
    SourceLine {
        number: line.number,
        class: is_skipped.then_some("empty"),
        content,
    }
}

/// A piece of a line. It is a button if a rule can read it as `part`.
fn render_piece(piece: &Piece, part: LinePart, on_command: &Callback<Command>) -> Html {
    let class = piece.part.map(mark_class);
    let title = piece
        .part
        .map(|marked| format!("Read as the {}", marked.name()));
    match piece.rule(part) {
        Some(rule) => {
            let title = title.unwrap_or_else(|| format!("Use as the {}", part.name()));
            html! {
                <button
                    {class}
                    {title}
                    tabindex="-1"
                    onclick={send(on_command, correction(part, rule))}
                >
                    { &piece.text }
                </button>
            }
        }
        None => html! {
            <span {class} {title}>{ &piece.text }</span>
        },
    }
}

/// The lines are one tab stop, since they have dozens of words. Up and Down go to another line.
fn move_between_words(area: &Element, e: &KeyboardEvent) {
    let key = e.key();
    let Some(all) = area
        .query_selector_all("button")
        .ok()
        .filter(|all| all.length() > 0 && key.starts_with("Arrow"))
    else {
        return;
    };
    e.prevent_default();
    let mut words: Vec<Element> = (0..all.length())
        .filter_map(|i| all.item(i)?.dyn_into().ok())
        .collect();
    if matches!(key.as_str(), "ArrowLeft" | "ArrowUp") {
        words.reverse();
    }
    let focused = platform::document().active_element();
    let start = words
        .iter()
        .position(|word| Some(word) == focused.as_ref())
        .map_or(0, |index| index + 1);
    let skipped_line = if matches!(key.as_str(), "ArrowUp" | "ArrowDown") {
        focused.and_then(|word| word.parent_element())
    } else {
        None
    };
    let next = words[start..]
        .iter()
        .find(|word| word.parent_element() != skipped_line);
    if let Some(word) = next.and_then(|word| word.dyn_ref::<web_sys::HtmlElement>()) {
        let _ = word.focus();
    }
}
