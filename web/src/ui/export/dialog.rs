//! The export dialog.

use super::figures::{FileExport, SlidesExport, ViewExport};
use super::range_slider::RangeSlider;
use crate::platform::{self, paint};
use crate::ui::controls::{
    Dropdown, TextInput, choice_row, close_dropdown, is_checked, manual_link, menu_item,
    segmented_buttons, send, use_modal,
};
use lightcone_base::format::{pluralize, with_thousands};
use lightcone_base::json::millis_text;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::theme::Theme;
use lightcone_diagram::{FigurePreset, Orientation};
use lightcone_export::ExportFormat;
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_model::export::{
    CAPTION_LINK_CHARS, ExportCommand, ExportOptions, ExportRange, QuickExport, caption_link,
    is_summarised, lay_out_picture, records_text, select_records, speaker_notes_status,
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

const MAIN_FORMATS: [ExportFormat; 3] = [ExportFormat::Png, ExportFormat::Pdf, ExportFormat::Svg];
const OTHER_FORMATS: [ExportFormat; 7] = [
    ExportFormat::Tex,
    ExportFormat::Typst,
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
const ORIENTATIONS: [(Option<Orientation>, &str); 3] = [
    (None, "Automatic"),
    (Some(Orientation::Right), "Right"),
    (Some(Orientation::Down), "Down"),
];
const THEMES: [(Theme, &str); 3] = [
    (Theme::Light, "Light"),
    (Theme::Dark, "Dark"),
    (Theme::Print, "Print"),
];
const SCALES: [(u8, &str); 4] = [(1, "1×"), (2, "2×"), (3, "3×"), (4, "4×")];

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

#[component]
pub(crate) fn ExportDialog(props: &Props) -> Html {
    let dialog_ref = use_modal();
    let state = use_state(|| props.initial_options);
    let options = *state;
    let subject = use_state(|| Subject::Diagram);
    let on_change = Callback::from(state.setter());
    let s = props.model.get();

    let close = send(&props.on_command, ExportCommand::Close);
    // The browser can also close it, for example with a phone's Back button.
    let onclose = send(&props.on_command, ExportCommand::Close);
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
                    <button
                        title="Your figure, table and answers to hand in, as PDF or Markdown"
                        onclick={send(&props.on_command, Command::AddRunToReport)}
                    >
                        { "Report…" }
                    </button>
                }
                { manual_link(if props.file.is_some() {
                    "figures.html#logs-and-histories"
                } else {
                    "figures.html"
                }) }
            </div>
            if let Some(file) = props.file.clone() {
                <FileExport {file} {options} {on_change} on_command={&props.on_command} />
            } else if *subject == Subject::Diagram {
                <div>
                    { format_row(options, &on_change, Some(data_items(&s, &props.on_command))) }
                    <p class="says">{ format_description(options.format) }</p>
                    { range_controls(&s, options, &on_change) }
                    if options.is_picture() {
                        { appearance_controls(&s, options, &on_change) }
                    }
                </div>
                <ExportPreview
                    model={props.model.clone()}
                    {options}
                    screen_size={props.screen_size}
                    {on_change}
                />
                { action_buttons(&s, options, &props.on_command) }
            } else if *subject == Subject::View {
                <ViewExport
                    model={props.model.clone()}
                    {options}
                    {on_change}
                    on_command={&props.on_command}
                />
            } else {
                <SlidesExport
                    model={props.model.clone()}
                    {options}
                    {on_change}
                    on_command={&props.on_command}
                />
            }
        </dialog>
    }
}

fn data_items(s: &Session, on_command: &Callback<Command>) -> Html {
    let item = |text, note, export| menu_item(text, note, Command::QuickExport(export), on_command);
    html! {
        <>
            <h3>{ "Save as CSV" }</h3>
            { item("Metrics", "The charts' data", QuickExport::Metrics) }
            if !s.lab().spec().sheet.is_empty() {
                { item("Table", "Every access so far", QuickExport::Table) }
            }
        </>
    }
}

/// Only a run's diagram has text formats and `data_items`.
pub(super) fn format_row(
    options: ExportOptions,
    on_change: &Callback<ExportOptions>,
    data_items: Option<Html>,
) -> Html {
    let with_format = move |format| ExportOptions { format, ..options };
    let choice = |format: ExportFormat| {
        let onclick = on_change.reform(move |e: MouseEvent| {
            close_dropdown(&e);
            with_format(format)
        });
        html! {
            if data_items.is_some() || with_format(format).is_picture() {
                <button {onclick}>{ format.title() }</button>
            }
        }
    };
    let others = OTHER_FORMATS.map(choice);
    let text: String = match MAIN_FORMATS.contains(&options.format) {
        true => "Other".into(),
        false => format!("Other: {}", options.format.title()),
    };
    let main = MAIN_FORMATS.map(|format| (format, format.title()));
    html! {
        <div class="group wrap">
            { segmented_buttons("Format", &main, options.format, on_change.reform(with_format)) }
            <Dropdown {text}>{ for others }{ data_items }</Dropdown>
        </div>
    }
}

pub(super) fn size_row(
    sizes: &[(Option<FigurePreset>, &'static str)],
    options: ExportOptions,
    on_change: &Callback<ExportOptions>,
) -> Html {
    let on_select = on_change.reform(move |size| ExportOptions {
        size,
        is_half_page: false,
        ..options
    });
    choice_row("Size", sizes, options.size, on_select)
}

/// Only a run's diagram can give up detail to fit half a page.
fn diagram_size_row(options: ExportOptions, on_change: &Callback<ExportOptions>) -> Html {
    let [screen, column, page, slide] = SIZES.map(|(size, text)| ((size, false), text));
    let half = ((Some(FigurePreset::Page), true), "Half page");
    let on_select = on_change.reform(move |(size, is_half_page)| ExportOptions {
        size,
        is_half_page,
        ..options
    });
    let selected = (options.size, options.is_half_page);
    choice_row(
        "Size",
        &[screen, column, half, page, slide],
        selected,
        on_select,
    )
}

fn orientation_row(options: ExportOptions, on_change: &Callback<ExportOptions>) -> Html {
    let on_select = on_change.reform(move |orientation| ExportOptions {
        orientation,
        ..options
    });
    choice_row("Time runs", &ORIENTATIONS, options.orientation, on_select)
}

pub(super) fn theme_row(options: ExportOptions, on_change: &Callback<ExportOptions>) -> Html {
    let on_select = on_change.reform(move |theme| ExportOptions { theme, ..options });
    choice_row("Colours", &THEMES, options.theme, on_select)
}

pub(super) fn scale_row(options: ExportOptions, on_change: &Callback<ExportOptions>) -> Html {
    let on_select = on_change.reform(move |scale| ExportOptions { scale, ..options });
    choice_row("Resolution", &SCALES, options.scale, on_select)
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
    let edge = |name: &'static str, us: u64, set: fn(&mut ExportOptions, u64)| {
        let on_change = on_change.clone();
        let on_commit = Callback::from(move |text: String| {
            if let Ok(us) = parse_millis_as_us(&text) {
                let mut next = options;
                set(&mut next, us);
                on_change.emit(next);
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
            { choice_row(
                    "Range",
                    &ranges,
                    if options.is_highlights() {
                        ExportRange::Highlights
                    } else {
                        options.range
                    },
                    on_change.reform(move |range| ExportOptions { range, ..options }),
                ) }
            if options.has_time_range() {
                <div class="pair">
                    { edge("From", options.range_us.0, |c, us| c.range_us.0 = us) }
                    { edge("To", options.range_us.1, |c, us| c.range_us.1 = us) }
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
                    set: fn(&mut ExportOptions, bool)| {
        let onchange = on_change.reform(move |e: Event| {
            let mut next = options;
            set(&mut next, is_checked(&e));
            next
        });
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
            { diagram_size_row(options, on_change) }
            if options.has_orientation() {
                { orientation_row(options, on_change) }
            }
            { theme_row(options, on_change) }
            { scale_row(options, on_change) }
            <div class="row">
                <span>{ "Caption" }</span>
                <div class="ticks">
                    { checkbox(
                "Title, steps and legend",
                options.caption,
                None,
                |c, caption| c.caption = caption,
            ) }
                    if options.caption {
                        { checkbox("Link", options.link, too_long, |c, link| c.link = link) }
                    }
                </div>
            </div>
            if options.format == ExportFormat::Svg {
                <div class="row">
                    <span>{ "Motion" }</span>
                    <div class="ticks">
                        { checkbox(
                            "Animated",
                            options.animated,
                            None,
                            |c, animated| c.animated = animated,
                        ) }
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
                    |c, speaker_notes| c.speaker_notes = speaker_notes,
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
        let onclick = send(on_command, command);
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
    let (s, options) = (props.model.get(), props.options);
    if options.is_range_reversed() {
        return html! {};
    }
    if options.is_picture() {
        let link = caption_link(&s, &platform::base_url());
        let picture = lay_out_picture(&s, &options, props.screen_size, link.as_deref());
        let overflow = picture.overflow_notice(options.format);
        let (range_us, closable_steps) = (picture.range_us, picture.closable_steps);
        let scene = picture.figure.scene;
        let size = format_size(&scene, &options);
        return html! {
            <figure class={classes!("preview", (closable_steps > 0).then_some("overview"))}>
                <PreviewCanvas {scene} theme={options.theme} />
                if options.range != ExportRange::CausalPast {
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
                <figcaption>
                    { size }
                    if let Some(overflow) = overflow {
                        <p role="status">{ overflow }</p>
                    }
                </figcaption>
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
fn preview_width(scene: &Scene) -> f64 {
    f64::from(scene.width).clamp(1.0, PREVIEW_WIDTH_MAX_PX)
}

#[derive(Properties, PartialEq)]
pub(super) struct PreviewCanvasProps {
    pub scene: Scene,
    pub theme: Theme,
}

#[component]
pub(super) fn PreviewCanvas(PreviewCanvasProps { scene, theme }: &PreviewCanvasProps) -> Html {
    let canvas = use_node_ref();
    use_effect_with(
        (canvas.clone(), scene.clone(), *theme),
        |(canvas, scene, theme)| {
            if let Some(canvas) = canvas.cast() {
                paint_preview(&canvas, scene, *theme);
            }
        },
    );
    let style = format!("width:{}px", preview_width(scene));
    html! {
        <div class="figure-frame" tabindex="0">
            <canvas ref={canvas} {style} role="img" aria-label="Export preview" />
        </div>
    }
}
