//! The parts of the export dialog for views, comparisons, slides, logs and histories.

use super::options::OptionsHandle;
use super::preview::{Preview, Sheet};
use super::rows::{SIZES, format_row, format_size, scale_row, size_row, theme_row};
use super::words::{EditablePreview, PhraseList};
use crate::ui::controls::{
    TextField, checkbox, choice_row, is_checked, labelled_row, segmented_buttons, select_option,
    select_row, selected_index, send, set_state,
};
use lightcone_diagram::FigurePreset;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_export::ExportFormat;
use lightcone_figures::slides::SlideFormat;
use lightcone_figures::{ViewId, ViewName};
use lightcone_model::Model;
use lightcone_model::features::export::{
    ComparisonFigure, Destination, ExportCommand, ExportOptions, ExportRange, ViewChoice,
    ViewMoment, exportable_views, lay_out_deck, lay_out_view,
};
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::page::command::Command;
use std::rc::Rc;
use yew::prelude::*;

const MOMENTS: [(ViewMoment, &str); 4] = [
    (ViewMoment::Now, "Now"),
    (ViewMoment::Start, "At the start"),
    (ViewMoment::End, "At the end"),
    (ViewMoment::EveryStep, "Every step"),
];
const SLIDE_FORMATS: [(SlideFormat, &str); 3] = [
    (SlideFormat::Pdf, "PDF"),
    (SlideFormat::Png, "PNG files"),
    (SlideFormat::Gif, "Animated GIF"),
];

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub model: Model,
    /// These come first in the list of views.
    pub open_views: Vec<ViewId>,
    pub options: ExportOptions,
    pub on_change: OptionsHandle,
    pub on_command: Callback<Command>,
}

/// The chosen view, and the row in which the user chooses it.
#[hook]
fn use_view_picker(model: &Model, open: &[ViewId]) -> (ViewName, Html) {
    let views = use_memo((), |()| exportable_views(&model.get(), open));
    let chosen = use_state(|| 0_usize);

    let options = views
        .iter()
        .enumerate()
        .map(|(i, view)| select_option(i, i == *chosen, &view.title));
    (
        views[*chosen].clone(),
        select_row("View", options, set_state(&chosen, selected_index)),
    )
}

/// The diagram's form may have left a format that lists records.
fn as_picture(mut options: ExportOptions) -> ExportOptions {
    if !options.is_picture() {
        options.format = ExportFormat::Png;
    }
    options
}

#[component]
pub(super) fn ViewExport(
    Props {
        model,
        open_views,
        options,
        on_change,
        on_command,
    }: &Props,
) -> Html {
    let options = as_picture(*options);
    let (name, picker) = use_view_picker(model, open_views);
    let moment = use_state(|| ViewMoment::Now);
    let choice = ViewChoice {
        name,
        moment: *moment,
    };
    let figure = lay_out_view(&model.get(), &options, &choice);
    let more = html! {
        if let Ok((_, phrases)) = &figure {
            <div class="more-options">
                <PhraseList model={model.clone()} phrases={phrases.to_vec()} {on_command} />
            </div>
        }
    };
    let preview = figure.map(|(scene, phrases)| {
        let preview = Rc::new(Preview {
            scene: Rc::new(scene),
            phrases,
            warning: None,
        });
        html! {
            <EditablePreview
                model={model.clone()}
                {preview}
                {options}
                has_fixed_labels={choice.name.view != ViewId::System}
                {on_command}
            />
        }
    });

    let sizes = SIZES.map(|(size, text)| (size, if size.is_some() { text } else { "Fitted" }));
    let rows = html! {
        <>
            { picker }
            { choice_row("When", &MOMENTS, *moment, moment.setter().into()) }
            { size_row(&sizes, options, on_change) }
        </>
    };
    let handle = on_change.clone();
    let on_export = on_command.reform(move |destination| {
        let options = as_picture(handle.get());
        Command::ExportDialog(ExportCommand::View(options, choice.clone(), destination))
    });
    FigureForm {
        rows,
        has_caption: true,
        preview,
        more,
        on_export,
    }
    .render(options, on_change)
}

#[component]
pub(super) fn ComparisonExport(
    Props {
        model,
        open_views,
        options,
        on_change,
        on_command,
    }: &Props,
) -> Html {
    // Two figures above each other need a page or a column.
    let for_paper = |options: ExportOptions| ExportOptions {
        size: match options.size {
            Some(FigurePreset::Column) => options.size,
            _ => Some(FigurePreset::Page),
        },
        ..as_picture(options)
    };
    let options = for_paper(*options);
    let sizes = [
        (Some(FigurePreset::Page), "Page"),
        (Some(FigurePreset::Column), "Column"),
    ];

    let views = use_memo((), |()| exportable_views(&model.get(), open_views));
    let chosen = use_state(|| 0_usize);
    let titles = views.iter().map(|view| view.title.as_str());
    let entries = std::iter::once("Diagram").chain(titles).enumerate();
    let entries = entries.map(|(i, title)| select_option(i, i == *chosen, title));
    let view = chosen.checked_sub(1).map(|index| views[index].clone());

    let scene = use_memo((view.clone(), options), |(view, options)| {
        ComparisonFigure::new(&model.get(), options, view.as_ref()).map(|figure| figure.scene())
    });
    let preview = (*scene).clone().map(|scene| {
        let size = format_size(&scene, &options);
        render_preview(scene, options.theme, size.into())
    });

    let handle = on_change.clone();
    let on_export = on_command.reform(move |destination| {
        ExportCommand::Comparison(for_paper(handle.get()), view.clone(), destination).into()
    });
    let rows = html! {
        <>
            { select_row("Picture", entries, set_state(&chosen, selected_index)) }
            { size_row(&sizes, options, on_change) }
        </>
    };
    FigureForm {
        rows,
        has_caption: false,
        preview,
        more: Html::default(),
        on_export,
    }
    .render(options, on_change)
}

#[derive(Properties, PartialEq)]
pub(super) struct FileProps {
    pub file: ImportedFile,
    pub options: ExportOptions,
    pub on_change: OptionsHandle,
    pub on_command: Callback<Command>,
}

#[component]
pub(super) fn FileExport(
    FileProps {
        file,
        options,
        on_change,
        on_command,
    }: &FileProps,
) -> Html {
    let options = *options;
    let edge = |name, index| step_range_field(name, index, options, on_change);
    let rows = html! {
        <>
            { choice_row(
            "Range",
            &file.export_ranges(),
            options.range,
            on_change.edit(|next, range| next.range = range),
        ) }
            if options.range == ExportRange::Steps {
                <div class="pair">{ edge("From step", 0) }{ edge("To step", 1) }</div>
            }
            if file.has_sizes(options.range) {
                { size_row(&SIZES, options, on_change) }
            }
        </>
    };

    // Only an SVG file may be taller than a canvas.
    let figure = file.lay_out_figure(&ExportOptions {
        format: ExportFormat::Png,
        ..options
    });
    let is_unbounded = file.is_log()
        && options.format == ExportFormat::Svg
        && options.size != Some(FigurePreset::Slide);
    let status = html! {
        if is_unbounded && matches!(figure, Ok((_, 1..))) {
            { "The preview shows only the start of the figure." }
        } else if let Ok((scene, omitted)) = &figure {
            { format_size(scene, &options.limited_to(scene)) }
            if *omitted > 0 {
                <p class="wrong">
                    { format!(
                        "No room for {omitted} of the {}s. Choose another range or size.",
                        file.item_noun()
                    ) }
                </p>
            }
        }
    };

    let handle = on_change.clone();
    let on_export = on_command.reform(move |destination| {
        Command::ExportDialog(ExportCommand::File(handle.get(), destination))
    });
    let preview = figure.map(|(scene, _)| render_preview(scene, options.theme, status));
    FigureForm {
        rows,
        has_caption: file.is_fitted(&options),
        preview,
        more: Html::default(),
        on_export,
    }
    .render(options, on_change)
}

/// The field for the first (`index` 0) or the last (`index` 1) step of the range.
fn step_range_field(
    name: &'static str,
    index: usize,
    options: ExportOptions,
    on_change: &OptionsHandle,
) -> Html {
    let value = <[u32; 2]>::from(options.steps)[index].to_string();
    let on_input = on_change.edit(move |next, text: String| {
        let mut steps = <[u32; 2]>::from(next.steps);
        steps[index] = text.trim().parse().unwrap_or(steps[index]);
        next.steps = steps.into();
    });
    html! {
        <label class="row">
            <span>{ name }</span>
            <TextField {name} inputmode="numeric" {value} is_transient=true {on_input} />
        </label>
    }
}

/// The options, preview and buttons for one picture.
struct FigureForm {
    /// The options that depend on what is exported.
    rows: Html,
    has_caption: bool,
    /// The picture, or the reason why there is none.
    preview: Result<Html, String>,
    /// Below the buttons.
    more: Html,
    on_export: Callback<Destination>,
}

impl FigureForm {
    fn render(self, options: ExportOptions, on_change: &OptionsHandle) -> Html {
        let disabled = self.preview.is_err();
        let button = |text: &'static str, destination| {
            html! {
                <button
                    class={(destination == Destination::File).then_some("primary")}
                    {disabled}
                    onclick={self.on_export.reform(move |_| destination)}
                >
                    { text }
                </button>
            }
        };

        let toggle_title = on_change.edit(|next, e: Event| next.omitted.title = !is_checked(&e));
        html! {
            <>
                <div class="export-form">
                    { self.rows }
                    { format_row(options, on_change, false) }
                    { theme_row(options, on_change) }
                    { scale_row(options, on_change) }
                    if self.has_caption {
                        { labelled_row(
                            "Caption",
                            checkbox("Title", !options.omitted.title, toggle_title),
                        ) }
                    }
                    <div
                        class="group wrap does"
                    >
                        { button("Save file", Destination::File) }
                        { button("Add to report", Destination::Report) }
                        { button("Copy as image", Destination::ClipboardImage) }
                        if options.is_text() {
                            { button("Copy as text", Destination::ClipboardText) }
                        }
                    </div>
                    { self.more }
                </div>
                { self.preview.unwrap_or_else(render_problem) }
            </>
        }
    }
}

#[component]
pub(super) fn SlidesExport(
    Props {
        model,
        open_views,
        options,
        on_change,
        on_command,
    }: &Props,
) -> Html {
    let options = *options;
    let (view, picker) = use_view_picker(model, open_views);
    let format = use_state(|| SlideFormat::Pdf);
    let page = use_state(|| 0_usize);
    let deck = use_memo(view.clone(), |view| lay_out_deck(&model.get(), view));
    let count = deck.as_deref().map_or(1, <[_]>::len);
    let scene = deck
        .as_deref()
        .map(|slides| slides[*page % count].scene.clone())
        .map_err(String::clone);
    let turn_to = |index: usize| set_state(&page, move |_| index % count);
    let save = Command::ExportDialog(ExportCommand::Slides(*format, options.theme, view));
    let pager = html! {
        <>
            <button onclick={turn_to(*page + count - 1)}>{ "Previous slide" }</button>
            <span role="status">{ format!(" {} of {count} ", *page + 1) }</span>
            <button onclick={turn_to(*page + 1)}>{ "Next slide" }</button>
        </>
    };
    html! {
        <>
            <div class="export-form">
                { segmented_buttons(
                    "Slide formats",
                    &SLIDE_FORMATS,
                    *format,
                    format.setter().into(),
                ) }
                <p class="says">
                    { "One page for each step, with its sentence, the diagram so far and a view. \
                       System takes the diagram's place." }
                </p>
                { picker }
                { theme_row(options, on_change) }
                <div class="group wrap does">
                    <button
                        class="primary"
                        disabled={deck.is_err()}
                        onclick={send(on_command, save)}
                    >
                        { "Save file" }
                    </button>
                </div>
            </div>
            { scene.map_or_else(render_problem, |scene| render_preview(scene, options.theme, pager)) }
        </>
    }
}

fn render_preview(scene: Scene, theme: Theme, caption: Html) -> Html {
    html! {
        <figure class="preview">
            <Sheet scene={Rc::new(scene)} {theme} />
            <figcaption>{ caption }</figcaption>
        </figure>
    }
}

/// Takes the place of the preview.
fn render_problem(problem: String) -> Html {
    html! {
        <p class="preview wrong" role="alert">{ problem }</p>
    }
}
