//! The export dialog.

use super::figures::{FileExport, SlidesExport, ViewExport};
use super::other_files::OtherFiles;
use super::range_slider::RangeSlider;
use crate::platform::{self, paint};
use crate::ui::controls::{TextInput, is_checked, manual_link, segmented_buttons, use_modal};
use lightcone_core::base::format::{pluralize, with_thousands};
use lightcone_core::base::json::millis_text;
use lightcone_core::diagram::FigurePreset;
use lightcone_core::diagram::scene::Scene;
use lightcone_core::diagram::theme::Theme;
use lightcone_core::export::ExportFormat;
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_model::export::{
    CAPTION_LINK_CHARS, ExportCommand, ExportOptions, ExportRange, caption_link, is_summarised,
    lay_out_picture, records_text, select_records, speaker_notes_status,
};
use lightcone_model::imported::ImportedFile;
use lightcone_model::session::{Session, parse_millis_as_us};
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

/// Longer texts can be saved, but not previewed or copied.
const TEXT_RECORDS_MAX: u32 = 20_000;
/// Maximum width of the preview.
const PREVIEW_WIDTH_MAX_PX: f64 = 700.0;
/// Lines in a text preview.
const PREVIEW_LINES: usize = 40;

pub(super) const IMAGE_FORMATS: [ExportFormat; 5] = [
    ExportFormat::Svg,
    ExportFormat::Png,
    ExportFormat::Pdf,
    ExportFormat::Tex,
    ExportFormat::Typst,
];
const TEXT_FORMATS: [ExportFormat; 5] = [
    ExportFormat::Mermaid,
    ExportFormat::PlantUml,
    ExportFormat::Shiviz,
    ExportFormat::Csv,
    ExportFormat::JsonLines,
];
pub(super) const SIZES: [(Option<FigurePreset>, &str); 4] = [
    (None, "As on screen"),
    (Some(FigurePreset::Column), "Column, 85 mm"),
    (Some(FigurePreset::Page), "Page, 170 mm"),
    (Some(FigurePreset::Slide), "Slide, 16:9"),
];
pub(super) const THEMES: [(Theme, &str); 3] = [
    (Theme::Light, "Light"),
    (Theme::Dark, "Dark"),
    (Theme::Print, "Print"),
];
pub(super) const SCALES: [(u8, &str); 4] = [(1, "1×"), (2, "2×"), (3, "3×"), (4, "4×")];

#[derive(Clone, Copy, PartialEq)]
enum Subject {
    Diagram,
    View,
    Slides,
}

const SUBJECTS: [(Subject, &str); 3] = [
    (Subject::Diagram, "Diagram"),
    (Subject::View, "Views and charts"),
    (Subject::Slides, "Slides"),
];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// A log or history to export in the place of the run.
    pub file: Option<ImportedFile>,
    /// The initial options.
    pub initial_options: ExportOptions,
    /// The diagram's size on screen, in pixels.
    pub screen_size: (f32, f32),
    pub on_command: Callback<Command>,
}

/// Describes a format.
fn format_description(format: ExportFormat) -> &'static str {
    match format {
        ExportFormat::Svg => {
            "Vector image with selectable text. It contains the scenario: drop the file on this \
             page to reopen the run."
        }
        ExportFormat::Png => "Bitmap image.",
        ExportFormat::Pdf => {
            "One page, cropped to the figure, with embedded fonts and searchable text."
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

#[component]
pub(crate) fn ExportDialog(props: &Props) -> Html {
    let dialog_ref = use_node_ref();
    use_modal(dialog_ref.clone());
    let state = use_state(|| props.initial_options);
    let options = *state;
    let subject = use_state(|| Subject::Diagram);
    let on_change = {
        let state = state.clone();
        Callback::from(move |next: ExportOptions| state.set(next))
    };
    let s = props.model.get();
    let format_buttons = |formats: [ExportFormat; 5], name: &'static str| {
        let formats = formats.map(|format| (format, format.title()));
        segmented_buttons(
            name,
            &formats,
            options.format,
            on_change.reform(move |format| ExportOptions { format, ..options }),
        )
    };
    let close = props
        .on_command
        .reform(|_: MouseEvent| Command::ExportDialog(ExportCommand::Close));
    // The browser can also close it, for example with a phone's Back button.
    let onclose = props
        .on_command
        .reform(|_: Event| Command::ExportDialog(ExportCommand::Close));
    html! {
        <dialog class="dialog leaving export" aria-label="Export" ref={dialog_ref} {onclose}>
            <button class="plain close" onclick={close} aria-label="Close">{ "×" }</button>
            <div class="subjects">
                <h2>{ "Export" }</h2>
                if props.file.is_none() {
                    { segmented_buttons(
                        "What to export",
                        &SUBJECTS,
                        *subject,
                        subject.setter().into(),
                    ) }
                }
                { manual_link(if props.file.is_some() {
                    "figures.html#logs-and-histories"
                } else {
                    "figures.html"
                }) }
            </div>
            if let Some(file) = props.file.clone() {
                <FileExport {file} {options} {on_change} on_command={props.on_command.clone()} />
            } else if *subject == Subject::Diagram {
                <div>
                    { format_buttons(IMAGE_FORMATS, "Image formats") }
                    { format_buttons(TEXT_FORMATS, "Text formats") }
                    <p class="says">{ format_description(options.format) }</p>
                    { range_controls(&s, options, &on_change) }
                    if options.is_picture() {
                        { appearance_controls(&s, options, &on_change) }
                    }
                </div>
                <ExportPreview
                    model={props.model.clone()}
                    options={options}
                    screen_size={props.screen_size}
                    {on_change}
                />
                { action_buttons(&s, options, &props.on_command) }
            } else if *subject == Subject::View {
                <ViewExport
                    model={props.model.clone()}
                    {options}
                    {on_change}
                    on_command={props.on_command.clone()}
                />
            } else {
                <SlidesExport
                    model={props.model.clone()}
                    {options}
                    {on_change}
                    on_command={props.on_command.clone()}
                />
            }
            if props.file.is_none() {
                <OtherFiles model={props.model.clone()} on_command={props.on_command.clone()} />
            }
        </dialog>
    }
}

/// Controls for the part of the run to export.
fn range_controls(
    s: &Session,
    options: ExportOptions,
    on_change: &Callback<ExportOptions>,
) -> Html {
    // Only events simulated so far can be exported.
    let whole_run_label = if s.is_at_end() || s.is_in_the_past() {
        "Whole run"
    } else {
        "Everything so far"
    };
    let mut ranges = vec![
        (ExportRange::Highlights, "Steps"),
        (ExportRange::Visible, "Visible part"),
        (ExportRange::WholeRun, whole_run_label),
        (ExportRange::TimeRange, "Time range"),
    ];
    if s.selection.selected()[0].is_some() {
        ranges.push((ExportRange::CausalPast, "Causes of the selected event"));
    }
    let edge = |name: &'static str, us: u64, set: fn(ExportOptions, u64) -> ExportOptions| {
        let on_change = on_change.clone();
        let on_commit = Callback::from(move |text: String| {
            if let Ok(us) = parse_millis_as_us(&text) {
                on_change.emit(set(options, us));
            }
        });
        html! {
            <label class="row with-unit">
                <span>{ name }</span>
                <TextInput {name} inputmode="decimal" value={millis_text(us)} {on_commit} />
                <span>{ "ms" }</span>
            </label>
        }
    };
    html! {
        <>
            <div class="row">
                <span>{ "Range" }</span>
                { segmented_buttons(
                    "Range",
                    &ranges,
                    if options.is_highlights() {
                        ExportRange::Highlights
                    } else {
                        options.range
                    },
                    on_change.reform(move |range| ExportOptions { range, ..options }),
                ) }
            </div>
            if options.has_time_range() {
                <div class="pair">
                    { edge("From", options.range_us.0, |c, us| ExportOptions {
                    range_us: (us, c.range_us.1),
                    ..c
                }) }
                    { edge("To", options.range_us.1, |c, us| ExportOptions {
                    range_us: (c.range_us.0, us),
                    ..c
                }) }
                </div>
            }
        </>
    }
}

/// Controls for a picture's appearance.
fn appearance_controls(
    s: &Session,
    options: ExportOptions,
    on_change: &Callback<ExportOptions>,
) -> Html {
    let checkbox = |name: &'static str,
                    checked: bool,
                    disabled_reason: Option<String>,
                    set: fn(ExportOptions, bool) -> ExportOptions| {
        let onchange = on_change.reform(move |e: Event| set(options, is_checked(&e)));
        html! {
            <label class="switch" title={disabled_reason.clone()}>
                <input
                    type="checkbox"
                    checked={checked && disabled_reason.is_none()}
                    disabled={disabled_reason.is_some()}
                    {onchange}
                />
                { name }
            </label>
        }
    };
    let no_link = caption_link(s, &platform::base_url()).is_none();
    let too_long = no_link
        .then(|| format!("The link to this run is longer than {CAPTION_LINK_CHARS} characters."));
    html! {
        <>
            <div class="row">
                <span>{ "Size" }</span>
                { segmented_buttons(
                    "Size",
                    &SIZES,
                    options.size,
                    on_change.reform(move |size| ExportOptions { size, ..options }),
                ) }
            </div>
            <div class="row">
                <span>{ "Colours" }</span>
                { segmented_buttons(
                    "Colours",
                    &THEMES,
                    options.theme,
                    on_change.reform(move |theme| ExportOptions { theme, ..options }),
                ) }
            </div>
            <div class="row">
                <span>{ "Resolution" }</span>
                { segmented_buttons(
                    "Resolution",
                    &SCALES,
                    options.scale,
                    on_change.reform(move |scale| ExportOptions { scale, ..options }),
                ) }
            </div>
            <div class="row">
                <span>{ "Caption" }</span>
                <div class="ticks">
                    { checkbox(
                "Title, steps and legend",
                options.caption,
                None,
                |c, caption| ExportOptions { caption, ..c },
            ) }
                    if options.caption {
                        { checkbox("Link", options.link, too_long, |c, link| ExportOptions {
                            link,
                            ..c
                        }) }
                    }
                </div>
            </div>
            if options.format == ExportFormat::Svg {
                <div class="row">
                    <span>{ "Motion" }</span>
                    <div class="ticks">
                        { checkbox("Animated", options.animated, None, |c, animated| {
                    ExportOptions { animated, ..c }
                }) }
                    </div>
                </div>
            }
            if let Some(status) = speaker_notes_status(s, &options) {
                <div class="row">
                    <span>{ "Notes" }</span>
                    <div class="ticks">
                        { checkbox(
                    "Include speaker notes",
                    options.speaker_notes,
                    None,
                    |c, speaker_notes| ExportOptions { speaker_notes, ..c },
                ) }
                    </div>
                </div>
                <p class="says" role="status">{ status }</p>
            }
        </>
    }
}

fn open_step_buttons(
    count: u32,
    options: ExportOptions,
    on_change: &Callback<ExportOptions>,
) -> Html {
    let button = |step: u32| {
        let onclick = on_change.reform(move |_| ExportOptions {
            open_steps: options.open_steps ^ (1 << step),
            ..options
        });
        html! {
            <button aria-pressed={(options.open_steps >> step & 1 == 1).to_string()} {onclick}>
                { step + 1 }
            </button>
        }
    };
    html! {
        <div class="row">
            <span>{ "Open steps" }</span>
            <div class="segmented" role="group" aria-label="Open steps">
                { for (0..count).map(button) }
            </div>
        </div>
    }
}

fn action_buttons(s: &Session, options: ExportOptions, on_command: &Callback<Command>) -> Html {
    let button = |class: &'static str,
                  text: &'static str,
                  command: ExportCommand,
                  disabled_reason: Option<&'static str>| {
        let onclick =
            on_command.reform(move |_: MouseEvent| Command::ExportDialog(command.clone()));
        html! {
            <button {class} {onclick} disabled={disabled_reason.is_some()} title={disabled_reason}>
                { text }
            </button>
        }
    };
    let backwards = options.is_range_reversed();
    let disabled_reason = backwards.then_some("The range must end after it starts.");
    let is_too_long = !options.is_picture()
        && !is_summarised(s, &options)
        && select_records(s, &options).max_len() > TEXT_RECORDS_MAX;
    let copy_text_disabled = disabled_reason.or_else(|| {
        is_too_long.then_some("This text is too long for the clipboard. Save it as a file.")
    });
    html! {
        <div class="group wrap does">
            { button("primary", "Save file", ExportCommand::Save(options), disabled_reason) }
            if options.is_picture() {
                { button(
                    "",
                    "Copy as image",
                    ExportCommand::CopyPicture(options),
                    disabled_reason,
                ) }
            }
            if options.is_text() {
                { button("", "Copy as text", ExportCommand::CopyText(options), copy_text_disabled) }
            }
            if backwards {
                <span class="wrong" role="alert">{ disabled_reason }</span>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ExportPreviewProps {
    model: Model,
    options: ExportOptions,
    screen_size: (f32, f32),
    on_change: Callback<ExportOptions>,
}

#[component]
fn ExportPreview(props: &ExportPreviewProps) -> Html {
    let canvas = use_node_ref();
    let s = props.model.get();
    let options = props.options;
    let backwards = options.is_range_reversed();
    let mut closable_steps = 0;
    let (scene, range_us) = (options.is_picture() && !backwards)
        .then(|| {
            let link = caption_link(&s, &platform::base_url());
            let figure = lay_out_picture(&s, &options, props.screen_size, link.as_deref());
            closable_steps = figure.closable_steps;
            (figure.scene, figure.range_us)
        })
        .unzip();
    let size = scene.as_ref().map(|scene| format_size(scene, &options));
    let width = scene.as_ref().map_or(0.0, preview_width);
    {
        let canvas = canvas.clone();
        use_effect(move || {
            if let (Some(canvas), Some(scene)) = (canvas.cast::<HtmlCanvasElement>(), scene) {
                paint_preview(&canvas, &scene, options.theme);
            }
        });
    }
    if backwards {
        return html! {};
    }
    if let Some(size) = size {
        return html! {
            <figure class={classes!("preview", (closable_steps > 0).then_some("overview"))}>
                <div class="figure-frame" tabindex="0">
                    <canvas
                        ref={canvas}
                        style={format!("width:{width}px")}
                        role="img"
                        aria-label="Export preview"
                    />
                </div>
                if let Some(range_us) = range_us.filter(|_| options.range != ExportRange::CausalPast) {
                    <RangeSlider
                        model={props.model.clone()}
                        {range_us}
                        on_change={props
                            .on_change
                            .reform(move |edges| options.with_time_range(edges))}
                    />
                }
                if closable_steps > 0 {
                    { open_step_buttons(closable_steps, options, &props.on_change) }
                }
                <figcaption>{ size }</figcaption>
            </figure>
        };
    }
    let selection = select_records(&s, &options);
    let count = with_thousands(u64::from(selection.max_len()));
    if selection.max_len() > TEXT_RECORDS_MAX && !is_summarised(&s, &options) {
        return html! {
            <p class="says">
                { format!(
                    "The range has {count} events, so the file will be written in the \
                     background."
                ) }
            </p>
        };
    }
    let text = records_text(&s, &options);
    let lines: Vec<&str> = text.lines().take(PREVIEW_LINES).collect();
    let more = text.lines().count() - lines.len();
    html! {
        <figure class="preview">
            <pre class="scroll" tabindex="0">{ lines.join("\n") }</pre>
            if more > 0 {
                <figcaption>
                    { format!("and {}", pluralize(more as u64, "more line", "more lines")) }
                </figcaption>
            }
        </figure>
    }
}

pub(super) fn format_size(scene: &Scene, options: &ExportOptions) -> String {
    let pixels = |length: f32| (f64::from(length) * options.png_scale(scene)).round() as u64;
    match (options.format, scene.millimetres) {
        (ExportFormat::Png, _) => {
            format!(
                "{} × {} px",
                with_thousands(pixels(scene.width)),
                with_thousands(pixels(scene.height))
            )
        }
        (_, Some(mm)) => format!("{mm:.0} × {:.0} mm", mm * scene.height / scene.width),
        (_, None) => format!("{:.0} × {:.0} px", scene.width, scene.height),
    }
}

/// Paints a scene at preview size.
pub(crate) fn paint_preview(canvas: &HtmlCanvasElement, scene: &Scene, theme: Theme) {
    let (width, height) = (
        preview_width(scene),
        preview_width(scene) * f64::from(scene.height / scene.width.max(1.0)),
    );
    if let Some((context, scale)) = platform::size_canvas(canvas, width, height) {
        paint(
            &context,
            scene,
            theme,
            scale * width / f64::from(scene.width),
        );
    }
}

/// The preview's width.
pub(super) fn preview_width(scene: &Scene) -> f64 {
    f64::from(scene.width).clamp(1.0, PREVIEW_WIDTH_MAX_PX)
}
