//! `render --view`, `render --slides`, and the chart of an experiment.

use super::Options;
use crate::experiment::run_all;
use crate::output::{check_outputs, is_stdout, write_file};
use crate::picture::{self, PDF_FONTS};
use crate::terminal::{Context, Failure, bail, input_error};
use lightcone_diagram::Choices;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::write::svg::write_plain;
use lightcone_diagram::{DiagramIndex, FigurePreset, Orientation};
use lightcone_engine::run;
use lightcone_engine::story::Story;
use lightcone_export::picture::source::attach;
use lightcone_export::picture::{Page, pdf};
use lightcone_export::{ExportFormat, ExportSource};
use lightcone_figures::experiment::lay_out_figure;
use lightcone_figures::figure::{Moment, ViewFigure};
use lightcone_figures::slides::{GifWriter, PNG_SCALE, SlideFormat, lay_out_slides, png_name};
use lightcone_figures::{ViewId, ViewSource};
use lightcone_scenario::Scenario;
use lightcone_scenario::Shared;
use lightcone_script::experiment::Experiment;

pub(super) fn parse_step(text: &str) -> Result<Moment, String> {
    match text.parse() {
        _ if text == "all" => Ok(Moment::EveryStep),
        Ok(0) => Ok(Moment::Start),
        Ok(number) => Ok(Moment::Step(number)),
        _ => Err("expected a step's number, 0 for the start, or all".into()),
    }
}

pub(super) fn command(scenario: Scenario, options: &Options) -> Result<(), Failure> {
    reject_diagram_options(options, if options.slides { "--slides" } else { "--view" })?;
    let run = run(scenario);
    let index = DiagramIndex::of(&run);
    let mut source = ViewSource::of(&run, &index);
    source.clocks = options.labels.unwrap_or(source.clocks);
    let view = options
        .view
        .as_ref()
        .map_or_else(|| Ok(source.main_view()), |id| find_view(source, id))?;
    if options.slides {
        write_slides(source, &view, options)
    } else {
        write_view(source, view, options)
    }
}

pub(super) fn write_chart(experiment: &Experiment, options: &Options) -> Result<(), Failure> {
    if options.slides || options.view.is_some() {
        bail!("--view and --slides cannot be used with an experiment");
    }
    reject_diagram_options(options, "an experiment")?;
    let format =
        picture::output_format(&options.output, options.format, &picture::PICTURE_FORMATS)?;
    crate::output::require_folder(&options.output)?;
    let results = run_all(experiment)?;
    let scene = lay_out_figure(&results, options.figure_preset(), options.width);
    let source = Shared::script(&results.text);
    save(&scene, format, &results.title, Some(&source), options)
}

fn reject_diagram_options(options: &Options, mode: &str) -> Result<(), Failure> {
    let given = [
        ("--steps", options.steps.is_some()),
        ("--without", !options.without.is_empty()),
        ("--from-ms", options.from_us.is_some()),
        ("--to-ms", options.to_us.is_some()),
        ("--story-of", options.story_of.is_some()),
        ("--open", !options.open_steps.is_empty()),
        ("--axis", options.axis.is_some()),
        (
            "--orientation",
            options.orientation == Some(Orientation::Down),
        ),
        ("--preset half", options.preset == Some(super::Preset::Half)),
        ("--play", options.animation_seconds.is_some()),
        ("--detail", !options.slides && options.detail.is_some()),
        ("--step", options.slides && options.step.is_some()),
        ("--width", options.slides && options.width.is_some()),
        (
            "--preset",
            options.slides
                && options
                    .figure_preset()
                    .is_some_and(|preset| preset != FigurePreset::Slide),
        ),
    ];
    if let Some((option, _)) = given.iter().find(|(_, is_given)| *is_given) {
        bail!("{option}: cannot be used with {mode}");
    }
    Ok(())
}

fn find_view(source: ViewSource<'_>, id: &str) -> Result<ViewId, Failure> {
    source.find_view(id).ok_or_else(|| {
        let names = source.view_names();
        let ids = Vec::from_iter(names.iter().map(|name| name.id.as_str()));
        input_error(format!(
            "--view: there is no view {id:?}; this run has {}",
            ids.join(", ")
        ))
    })
}

fn write_view(source: ViewSource<'_>, view: ViewId, options: &Options) -> Result<(), Failure> {
    if let Some(format) = options
        .format
        .filter(|format| format.source() != ExportSource::Scene)
    {
        bail!(
            "--format: a view is a picture, so it cannot be written as {}",
            format.extension()
        );
    }
    let format =
        picture::output_format(&options.output, options.format, &picture::PICTURE_FORMATS)?;
    let mut figure = ViewFigure::default();
    figure.view = view;
    figure.moment = options.step.unwrap_or_default();
    figure.preset = options.figure_preset();
    figure.width = options.width;
    figure.has_title = options.caption || figure.moment == Moment::EveryStep;
    let scene = figure.lay_out(source).context("--step")?;
    let scenario = Shared::for_figure(source.run.scenario());
    save(
        &scene,
        format,
        &figure.view.title(),
        scenario.as_ref(),
        options,
    )
}

fn save(
    scene: &Scene,
    format: ExportFormat,
    title: &str,
    source: Option<&Shared>,
    options: &Options,
) -> Result<(), Failure> {
    let out = &options.output;
    let theme = options.theme;
    let svg = || write_plain(scene, theme, title);
    if format != ExportFormat::Png {
        return picture::save(out, format, scene, theme, title, source, svg);
    }
    let png = picture::encode_png(scene, &svg(), options.png_scale())?;
    write_file(out, &attach(png, source))
}

fn slide_format(options: &Options) -> Result<SlideFormat, Failure> {
    let out = &options.output;
    let extension = out
        .extension()
        .unwrap_or_default()
        .to_string_lossy()
        .to_lowercase();
    match options
        .format
        .map_or(extension.as_str(), |format| format.extension())
    {
        "pdf" => picture::output_format(out, Some(ExportFormat::Pdf), &[ExportFormat::Pdf])
            .map(|_| SlideFormat::Pdf),
        _ if is_stdout(out) => Err(input_error("--slides: standard output needs --format pdf")),
        "png" => Ok(SlideFormat::Png),
        "gif" => Ok(SlideFormat::Gif),
        _ => Err(input_error(format!(
            "{}: the file extension of slides must be one of .pdf .png .gif",
            out.display()
        ))),
    }
}

fn write_slides(source: ViewSource<'_>, view: &ViewId, options: &Options) -> Result<(), Failure> {
    let format = slide_format(options)?;
    let out = &options.output;
    let choices = Choices {
        detail: options.detail.unwrap_or_default(),
        labels: source.clocks,
        ..Choices::of(source.run, source.index)
    };
    let slides = lay_out_slides(source, view, &choices).context("--slides")?;
    // Without its printed size, a slide has whole numbers of pixels.
    let svg = |scene: &Scene| {
        write_plain(
            &Scene {
                millimetres: None,
                ..scene.clone()
            },
            options.theme,
            "",
        )
    };
    match format {
        SlideFormat::Png => slides.iter().enumerate().try_for_each(|(index, slide)| {
            let path = out.with_file_name(png_name(
                &out.file_stem().unwrap_or_default().to_string_lossy(),
                index,
                slides.len(),
            ));
            check_outputs([&options.scenario], &[Some(&path)])?;
            write_file(
                &path,
                &picture::encode_png(
                    &slide.scene,
                    &svg(&slide.scene),
                    options.scale.unwrap_or(PNG_SCALE),
                )?,
            )
        }),
        SlideFormat::Gif if options.scale.is_some() => {
            Err(input_error("--scale: a GIF always has 1440 × 810 pixels"))
        }
        SlideFormat::Gif => {
            let mut gif = GifWriter::default();
            for slide in &slides {
                gif.add(
                    slide,
                    picture::render_svg(
                        &svg(&slide.scene),
                        &picture::load_fonts(&slide.scene),
                        GifWriter::SCALE,
                    )?
                    .take(),
                );
            }
            write_file(out, &gif.finish())
        }
        _ => {
            let pages = Vec::from_iter(slides.into_iter().map(|slide| Page::from(slide.scene)));
            let title = &Story::of(source.run).title;
            let pdf = pdf::write_pages(&pages, options.theme, title, PDF_FONTS);
            let scenario = Shared::for_figure(source.run.scenario());
            write_file(out, &attach(pdf, scenario.as_ref()))
        }
    }
}
