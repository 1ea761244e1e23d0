//! The options of a diagram's export that most users leave alone.

use super::options::OptionsHandle;
use super::preview::Preview;
use super::rows::{list_row, scale_row, theme_row};
use super::words::PhraseList;
use crate::platform;
use crate::ui::controls::{TextField, checkbox, choice_row, is_checked, labelled_row, send};
use lightcone_base::json::millis_text;
use lightcone_diagram::Orientation;
use lightcone_export::ExportFormat;
use lightcone_model::Model;
use lightcone_model::features::export::{
    CAPTION_LINK_CHARS, ExportCommand, ExportOptions, ExportRange, QuickExport, SentenceFormat,
    caption_link, has_marks,
};
use lightcone_model::page::command::Command;
use lightcone_model::session::{Session, parse_millis_as_us};
use std::rc::Rc;
use yew::prelude::*;

const ORIENTATIONS: [(Option<Orientation>, &str); 3] = [
    (None, "Automatic"),
    (Some(Orientation::Right), "Right"),
    (Some(Orientation::Down), "Down"),
];
const SENTENCE_FORMATS: [(SentenceFormat, &str); 3] = [
    (SentenceFormat::List, "Numbered list"),
    (SentenceFormat::Markdown, "Markdown"),
    (SentenceFormat::Latex, "LaTeX figure"),
];

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub model: Model,
    pub options: ExportOptions,
    /// `None` unless the format is a picture.
    pub preview: Option<Rc<Preview>>,
    pub notice: Option<String>,
    pub on_change: OptionsHandle,
    pub on_command: Callback<Command>,
}

#[component]
pub(super) fn MoreOptions(props: &Props) -> Html {
    let Props {
        model,
        on_change,
        on_command,
        ..
    } = props;
    let options = props.options;
    let s = model.get();
    let has_copied = use_state(|| false);
    let copy_button = |(format, text): (SentenceFormat, &'static str)| {
        let has_copied = has_copied.setter();
        let handle = on_change.clone();
        let onclick = on_command.reform(move |_| {
            has_copied.set(true);
            ExportCommand::CopySentences(handle.get(), format).into()
        });
        html! {
            <button {onclick}>{ text }</button>
        }
    };
    let copy_buttons = html! {
        <div class="group wrap" role="group" aria-label="Copy the sentences">
            { for SENTENCE_FORMATS.map(copy_button) }
        </div>
    };
    html! {
        <details class="fold more-options">
            <summary>{ "More" }</summary>
            <p class="says">{ format_description(options.format) }</p>
            if options.is_picture() {
                { text_row(&s, options, on_change) }
                { labelled_row("Copy text", copy_buttons) }
                if *has_copied {
                    <p class="says" role="status">{ props.notice.clone() }</p>
                }
                { appearance_rows(options, on_change) }
            }
            { range_rows(&s, options, on_change) }
            { data_row(&s, on_command) }
            if let Some(preview) = &props.preview {
                <PhraseList model={model.clone()} phrases={preview.phrases.clone()} {on_command} />
            }
        </details>
    }
}

fn format_description(format: ExportFormat) -> &'static str {
    match format {
        ExportFormat::Svg => {
            "Vector image with selectable text. It contains the scenario: drop the file on this \
             page to reopen the run."
        }
        ExportFormat::Png => "Bitmap image. The saved file contains the scenario, as an SVG does.",
        ExportFormat::Pdf => {
            "Cropped to the figure, with embedded fonts and searchable text. A long run continues \
             on further pages. It contains the scenario, as an SVG does."
        }
        ExportFormat::Tex => {
            "LaTeX document that draws the figure with TikZ, using your paper's fonts."
        }
        ExportFormat::Typst => "Typst document.",
        ExportFormat::Mermaid => "Mermaid sequence diagram for Markdown files, wikis and chats.",
        ExportFormat::PlantUml => "PlantUML sequence diagram.",
        ExportFormat::Shiviz => "Log with vector clocks for ShiViz.",
        ExportFormat::Csv => "Table with one row per event.",
        ExportFormat::JsonLines => "Trace with one event per line, as JSON.",
    }
}

fn option_checkbox(
    name: &str,
    checked: bool,
    on_change: &OptionsHandle,
    set: fn(&mut ExportOptions, bool),
) -> Html {
    let onchange = on_change.edit(move |next, e: Event| set(next, is_checked(&e)));
    checkbox(name, checked, onchange)
}

/// What the picture has besides the diagram.
fn text_row(s: &Session, options: ExportOptions, on_change: &OptionsHandle) -> Html {
    let tick = |name, checked, set| option_checkbox(name, checked, on_change, set);
    let omitted = options.omitted;
    let too_long = format!("The link to this run is longer than {CAPTION_LINK_CHARS} characters.");
    let ticks = html! {
        <div class="ticks">
            { tick("Title", !omitted.title, |next, on| next.omitted.title = !on) }
            { tick("Settings", !omitted.settings, |next, on| next.omitted.settings = !on) }
            { tick("Sentences", !omitted.sentences, |next, on| next.omitted.sentences = !on) }
            { tick("Legend", !omitted.legend, |next, on| next.omitted.legend = !on) }
            if has_marks(s) {
                { tick("Selection and cut", options.marks, |next, on| next.marks = on) }
            }
            if caption_link(s, &platform::base_url()).is_some() {
                { tick("Link", options.link, |next, on| next.link = on) }
            } else {
                <label class="switch" title={too_long}>
                    <input type="checkbox" disabled=true />
                    { "Link" }
                </label>
            }
        </div>
    };
    labelled_row("Show", ticks)
}

fn appearance_rows(options: ExportOptions, on_change: &OptionsHandle) -> Html {
    let tick = |name, checked, set| option_checkbox(name, checked, on_change, set);
    let on_orientation = on_change.edit(|next, orientation| next.orientation = orientation);
    let animated = tick("Animated", options.animated, |next, on| next.animated = on);
    html! {
        <>
            if options.has_orientation() {
                { choice_row("Time runs", &ORIENTATIONS, options.orientation, on_orientation) }
            }
            { theme_row(options, on_change) }
            { scale_row(options, on_change) }
            if options.format == ExportFormat::Svg {
                { labelled_row("Motion", animated) }
            }
        </>
    }
}

/// The parts of a run that are not given in steps.
fn range_rows(s: &Session, options: ExportOptions, on_change: &OptionsHandle) -> Html {
    // Only events simulated so far can be exported.
    let whole_run_label = if s.is_at_end() || s.document.is_in_the_past() {
        "Whole run"
    } else {
        "Everything so far"
    };
    let steps = if options.range.is_of_steps() {
        options.range
    } else {
        ExportRange::Highlights
    };
    let mut ranges = vec![
        (steps, "Steps"),
        (ExportRange::Visible, "Visible part"),
        (ExportRange::WholeRun, whole_run_label),
        (ExportRange::TimeRange, "Time range"),
    ];
    if s.view.selection.selected()[0].is_some() {
        ranges.push((ExportRange::CausalPast, "Causes of the selected event"));
    }

    let edge = |name, us, set: fn(&mut ExportOptions, u64)| time_field(name, us, set, on_change);
    let on_range = on_change.edit(|next, range| next.range = range);
    html! {
        <>
            { list_row("Range", &ranges, options.range, on_range) }
            if options.range == ExportRange::TimeRange {
                <div class="pair">
                    { edge("From", options.range_us.0, |next, us| next.range_us.0 = us) }
                    { edge("To", options.range_us.1, |next, us| next.range_us.1 = us) }
                </div>
            }
        </>
    }
}

/// A field in milliseconds. `set` gets the new time in microseconds, unless the text is invalid.
fn time_field(
    name: &'static str,
    us: u64,
    set: fn(&mut ExportOptions, u64),
    on_change: &OptionsHandle,
) -> Html {
    let on_input = on_change.edit(move |next, text: String| {
        if let Ok(us) = parse_millis_as_us(&text) {
            set(next, us);
        }
    });
    html! {
        <label class="row with-unit">
            <span>{ name }</span>
            <TextField
                {name}
                inputmode="decimal"
                value={millis_text(us)}
                is_transient=true
                {on_input}
            />
            <span>{ "ms" }</span>
        </label>
    }
}

fn data_row(s: &Session, on_command: &Callback<Command>) -> Html {
    let button = |text: &'static str, title: &'static str, export: QuickExport| {
        let onclick = send(on_command, Command::QuickExport(export));
        html! {
            <button {title} {onclick}>{ text }</button>
        }
    };
    let buttons = html! {
        <div class="group wrap">
            { button("Metrics", "The charts' data", QuickExport::Metrics) }
            if !s.lab().spec().sheet.is_empty() {
                { button("Table", "Every access so far", QuickExport::Table) }
            }
        </div>
    };
    labelled_row("Save as CSV", buttons)
}
