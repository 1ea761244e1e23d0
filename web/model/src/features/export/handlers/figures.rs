//! Saves or copies the diagram, a view, a log or a history, and saves slides.

use super::download::{
    clipboard_notice, copy_png, copy_source, save_pdf, save_png, save_source, warn_about_text,
};
use super::file_stem;
use crate::features::documents::report::SavedPicture;
use crate::features::export::{
    ComparisonFigure, Destination, ExportOptions, SentenceFormat, ViewChoice, caption_link,
    lay_out_deck, lay_out_picture, lay_out_view,
};
use crate::page::command::Command;
use crate::page::platform::{DeckFile, FigureFile};
use crate::page::{Message, Page};
use crate::session::Session;
use lightcone_base::format::{file_stem_of, join_sentences};
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg::write_plain;
use lightcone_diagram::{FigurePreset, FigureRequest, OmittedTexts};
use lightcone_export::ExportFormat;
use lightcone_export::picture::sentences::{self, IncludedPicture};
use lightcone_export::picture::source::attach_to_svg;
use lightcone_export::picture::{tex, typst};
use lightcone_figures::ViewName;
use lightcone_figures::experiment::lay_out_figure;
use lightcone_figures::slides::SlideFormat;
use lightcone_scenario::Shared;
use lightcone_script::experiment::Results;

pub(super) fn export_diagram(page: &Page, options: &ExportOptions, destination: Destination) {
    let s = page.store.read();
    let link = caption_link(&s, &page.platform.base_url());
    let picture = lay_out_picture(&s, options, page.canvases.diagram_size(), link.as_deref());
    let figure = Figure {
        scene: picture.figure.scene.clone(),
        paginate: Some(&|| picture.figure.pages()),
        title: &s.title(),
        stem: diagram_file_stem(&s, options),
        // The diagram's SVG has its scenario already.
        source: if options.format != ExportFormat::Svg {
            Shared::for_figure(&s.document.scenario())
        } else {
            None
        },
        write_svg: &|_| picture.to_text(&s, options).unwrap_or_default(),
    };
    deliver(page, figure, options, destination);
}

fn diagram_file_stem(s: &Session, options: &ExportOptions) -> String {
    let mut stem = file_stem(s);
    if let Some(size) = options.size_name() {
        stem += &format!("-{size}");
    }
    match options.chosen_steps(s) {
        Some((first, last)) if first == last => format!("{stem}-step-{first}"),
        Some((first, last)) => format!("{stem}-steps-{first}-{last}"),
        None => stem,
    }
}

pub(super) fn copy_sentences(page: &Page, options: &ExportOptions, format: SentenceFormat) {
    let s = page.store.read();
    let captioned = ExportOptions {
        omitted: OmittedTexts::default(),
        ..*options
    };
    let picture = lay_out_picture(&s, &captioned, page.canvases.diagram_size(), None);
    let text = &picture.figure.text;
    let source = match format {
        SentenceFormat::List => {
            let plain = sentences::plain(text);
            let on_done = page.on_copied(&plain, clipboard_notice("sentences", true));
            return page
                .platform
                .copy_html(&sentences::html(text), &plain, on_done);
        }
        SentenceFormat::Markdown => sentences::markdown(text),
        SentenceFormat::Latex => {
            let saved = lay_out_picture(&s, options, page.canvases.diagram_size(), None).figure;
            let is_paged = options.format != ExportFormat::Png;
            let included = IncludedPicture {
                file_stem: &diagram_file_stem(&s, options),
                pages: if is_paged { saved.pages().len() } else { 1 },
                width_mm: saved.scene.millimetres,
                omitted: OmittedTexts {
                    sentences: options.omitted.sentences || saved.has_dropped_sentences(),
                    ..options.omitted
                },
            };
            sentences::latex(text, included)
        }
    };
    page.copy_text("text", &source);
}

pub(super) fn export_view(
    page: &mut Page,
    options: &ExportOptions,
    choice: &ViewChoice,
    destination: Destination,
) {
    let scene = match lay_out_view(&page.store.read(), options, choice) {
        Ok((scene, _)) => scene,
        Err(problem) => return page.notices.error(problem),
    };
    let ViewName { id, title, .. } = &choice.name;
    let stem = format!("{}-{id}", file_stem(&page.store.read()));
    deliver(
        page,
        Figure {
            scene,
            paginate: None,
            title,
            stem,
            source: Shared::for_figure(&page.store.read().document.scenario()),
            write_svg: &|scene| write_plain(scene, options.theme, title),
        },
        options,
        destination,
    );
    page.export.last_options = Some(*options);
}

pub(super) fn export_comparison(
    page: &mut Page,
    options: &ExportOptions,
    view: Option<&ViewName>,
    destination: Destination,
) {
    page.export.last_options = Some(*options);
    let options = &destination.adapt(*options);
    let s = page.store.read();
    let comparison = match ComparisonFigure::new(&s, options, view) {
        Ok(comparison) => comparison,
        Err(problem) => return page.notices.error(problem),
    };
    let title = s
        .document
        .compared_names()
        .unwrap_or_default()
        .join(" and ");
    let figure = Figure {
        scene: comparison.scene(),
        paginate: Some(&|| comparison.pages()),
        title: &title,
        stem: format!("{}-comparison", file_stem(&s)),
        // A file reopens as one run, which would be only half of this figure.
        source: None,
        write_svg: &|scene| write_plain(scene, options.theme, &title),
    };
    deliver(page, figure, options, destination);
}

pub(super) fn export_file(page: &mut Page, options: &ExportOptions, destination: Destination) {
    let Some(file) = page.export.file_kind.map(|kind| page.file_of_kind(kind)) else {
        return;
    };
    page.export.last_options = Some(*options);
    let options = &destination.adapt(*options);
    let format = if destination == Destination::ClipboardImage {
        ExportFormat::Png
    } else {
        options.format
    };
    let scene = match file.lay_out_figure(&ExportOptions { format, ..*options }) {
        Ok((scene, _)) => scene,
        Err(problem) => return page.notices.error(problem),
    };
    let limited = options.limited_to(&scene);
    let write_svg = &|scene: &Scene| file.write_svg(scene, options.theme);
    deliver(
        page,
        Figure {
            scene,
            paginate: None,
            title: &file.caption(),
            stem: file.file_stem(),
            source: None,
            write_svg,
        },
        &limited,
        destination,
    );
}

pub(crate) fn save_chart(page: &Page, results: &Results, format: ExportFormat, source: Shared) {
    let options = ExportOptions {
        format,
        size: Some(FigurePreset::Page),
        ..ExportOptions::figure()
    };
    let figure = Figure {
        scene: lay_out_figure(results, options.size, None),
        paginate: None,
        title: &results.title,
        stem: file_stem_of(&results.title),
        source: Some(source),
        write_svg: &|scene| write_plain(scene, options.theme, &results.title),
    };
    deliver(page, figure, &options, Destination::File);
}

struct Figure<'a> {
    scene: Scene,
    /// Divides the scene among the pages of a PDF. Without it, a page ends where it is full.
    paginate: Option<&'a dyn Fn() -> Vec<Scene>>,
    title: &'a str,
    /// The file's name without its extension.
    stem: String,
    /// The scenario or script as which an SVG, PNG or PDF reopens.
    source: Option<Shared>,
    write_svg: &'a dyn Fn(&Scene) -> String,
}

fn deliver(page: &Page, figure: Figure<'_>, options: &ExportOptions, destination: Destination) {
    let Figure {
        scene,
        paginate,
        title,
        stem,
        source,
        write_svg,
    } = figure;
    let ExportOptions { format, theme, .. } = *options;
    let name = format!("{stem}.{}", format.extension());
    let file = FigureFile { name, source };
    let text = || match format {
        ExportFormat::Tex => tex::write(&scene, theme, title),
        ExportFormat::Typst => typst::write(&scene, theme, title),
        _ => attach_to_svg(write_svg(&scene), file.source.as_ref()),
    };
    match (destination, format) {
        (Destination::ClipboardImage, _) => {
            copy_png(page, &scene, theme, options.png_scale(&scene))
        }
        (Destination::ClipboardText, _) => copy_source(page, &scene, format, &text()),
        (Destination::Report, _) => {
            let picture = SavedPicture::new(join_sentences(&[title]), &scene, file.source);
            page.platform
                .send(Message::Command(Command::AddPictureToReport(
                    picture.into(),
                )));
        }
        (Destination::File, ExportFormat::Png) => {
            save_png(page, &scene, theme, options.png_scale(&scene), file)
        }
        (Destination::File, ExportFormat::Pdf) => {
            let pages = paginate.map_or_else(
                || scene.pages(FigureRequest::PAGE_HEIGHT_MM),
                |paginate| paginate(),
            );
            save_pdf(page, pages, theme, title.into(), file)
        }
        (Destination::File, _) => save_source(page, &scene, format, &text(), &file.name),
    }
}

pub(super) fn save_slides(page: &mut Page, format: SlideFormat, theme: Theme, view: &ViewName) {
    let s = page.store.read();
    match lay_out_deck(&s, view) {
        Ok(slides) => {
            if format != SlideFormat::Pdf {
                warn_about_text(
                    page,
                    &Vec::from_iter(slides.iter().map(|slide| &slide.scene)),
                    ExportFormat::Png,
                );
            }
            let deck = DeckFile {
                slides,
                format,
                theme,
                title: s.title(),
                stem: format!("{}-slides", file_stem(&s)),
                source: Shared::for_figure(&s.document.scenario()),
            };
            page.platform
                .download_slides(deck, page.callback(Message::error));
        }
        Err(problem) => page.notices.error(problem),
    }
}
