//! `lightcone render`.

mod views;

use crate::input::{Playable, SCENARIO_HELP, ScenarioOptions};
use crate::option_parsers::{clock_labels, millis, number, one_of, theme};
use crate::output::{check_outputs, write_file};
use crate::terminal::{Context, Failure, bail, input_error, warn};
use crate::{apng, picture};
use clap::builder::TypedValueParser;
use lightcone_base::format::pluralize;
use lightcone_base::json::millis_text;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_diagram::{
    Axis, Caption, Choices, DetailLevel, DiagramIndex, DiagramView, FigurePreset, FigureRequest,
    FigureSize, OmittedTexts, Orientation, RecordFilter, ResolvedSteps, RunFigure, fit_figure,
    is_dense,
};
use lightcone_engine::story::Story;
use lightcone_engine::{Run, run};
use lightcone_export::picture::png::with_printed_width;
use lightcone_export::picture::source::attach;
use lightcone_export::picture::{Page, pdf};
use lightcone_export::{ExportFormat, ExportSource, selected_records};
use lightcone_figures::figure::Moment;
use lightcone_scenario::Shared;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use std::ops::Range;
use std::path::PathBuf;

/// In pixels.
const WIDTH_DEFAULT: f32 = 1200.0;

const PLAY_SECONDS_MAX: u64 = 120;

const INVALID_RANGE_MESSAGE: &str = "--from-ms must be before --to-ms";

const AXES: [Axis; 4] = [Axis::Time, Axis::Logical, Axis::Logical, Axis::Story];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Preset {
    Standard(FigurePreset),
    /// As wide as a page, and half as tall.
    Half,
}

const PRESETS: [Preset; 4] = [
    Preset::Standard(FigurePreset::Column),
    Preset::Half,
    Preset::Standard(FigurePreset::Page),
    Preset::Standard(FigurePreset::Slide),
];

const DETAILS: [DetailLevel; 4] = [
    DetailLevel::Overview,
    DetailLevel::Steps,
    DetailLevel::Summary,
    DetailLevel::EveryEvent,
];

/// A text around a figure.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Text {
    Title,
    Settings,
    Sentences,
    Legend,
}

const TEXTS: [Text; 4] = [Text::Title, Text::Settings, Text::Sentences, Text::Legend];

#[derive(clap::Args)]
#[command(after_help = "\
Examples:
  lightcone render raft-lock/leader-crash -o crash.pdf --preset page
  lightcone render raft-lock/leader-crash -o part.png --preset half --steps 2-3 --caption
  lightcone render raft-lock/figure-8 -o logs.svg --view logs --step all
  lightcone render mesi/intro -o lecture.pdf --slides
  lightcone render vector-clocks/textbook -o - --format mmd")]
pub(crate) struct Options {
    #[arg(help = SCENARIO_HELP, value_hint = clap::ValueHint::FilePath)]
    scenario: String,
    #[command(flatten)]
    scenario_options: ScenarioOptions,
    /// The file to write (- for standard output)
    #[arg(short, long, value_name = "FILE")]
    output: PathBuf,
    #[arg(long, help = picture::FORMAT_HELP, value_parser = one_of(ExportFormat::ALL.map(ExportFormat::extension), ExportFormat::ALL))]
    format: Option<ExportFormat>,
    /// Draw a view instead of the diagram, such as logs or ring; `labs` lists them
    #[arg(long, value_name = "ID", help_heading = "Views and slides")]
    view: Option<String>,
    /// Draw the view at this step (0: before the first request), or at all steps side by side
    /// [default: at the end]
    #[arg(long, value_name = "N|all", requires = "view", value_parser = views::parse_step, help_heading = "Views and slides")]
    step: Option<Moment>,
    /// Write a page for each step: a .pdf, a .gif, or numbered .png files
    #[arg(long, help_heading = "Views and slides")]
    slides: bool,
    /// Show only these steps, such as 3-5 or 4
    #[arg(long, value_name = "N-M", value_parser = parse_steps, help_heading = "Range")]
    #[arg(conflicts_with_all = ["from_us", "to_us", "story_of"])]
    steps: Option<(u32, u32)>,
    /// Start at this time
    #[arg(long = "from-ms", value_name = "MS", value_parser = millis(), help_heading = "Range")]
    from_us: Option<u64>,
    /// End at this time
    #[arg(long = "to-ms", value_name = "MS", value_parser = millis(), help_heading = "Range")]
    to_us: Option<u64>,
    /// Show only an event's causes (333), a request's effects ('request 12') or one key ('key x')
    #[arg(long, value_name = "WHAT", help_heading = "Range")]
    story_of: Option<String>,
    /// Clocks to show beside the events [default: depends on the lab]
    #[arg(long, value_parser = clock_labels(), help_heading = "Appearance")]
    labels: Option<ClockLabels>,
    /// A summary hides bookkeeping; steps has only what they tell; an overview draws rounds as bars
    /// [default: all, or with a --preset what the page shows]
    #[arg(long, value_parser = one_of(["overview", "steps", "summary", "all"], DETAILS), help_heading = "Appearance")]
    detail: Option<DetailLevel>,
    /// Draw these steps of an overview with all their arrows, such as 2,5
    #[arg(long = "open", value_name = "STEPS", value_delimiter = ',', value_parser = number(1, u32::MAX.into()), help_heading = "Appearance")]
    open_steps: Vec<u64>,
    /// Colour theme
    #[arg(long, default_value = "light", value_parser = theme(), help_heading = "Appearance")]
    theme: Theme,
    /// Axis type; order is logical; story compresses idle time [default: time, or story for a
    /// summary or a preset]
    #[arg(long, help_heading = "Appearance")]
    #[arg(value_parser = one_of(["time", "logical", "order", "story"], AXES))]
    axis: Option<Axis>,
    /// The direction of time [default: right, or what suits the run in a --preset]
    #[arg(long, value_name = "DIR", help_heading = "Appearance")]
    #[arg(value_parser = one_of(["right", "down"], [Orientation::Right, Orientation::Down]))]
    orientation: Option<Orientation>,
    /// Add a caption with the lab, title, seed, steps and outcome
    #[arg(long, help_heading = "Appearance")]
    caption: bool,
    /// Leave out these texts, such as title,legend
    #[arg(
        long,
        value_name = "TEXTS",
        value_delimiter = ',',
        help_heading = "Appearance"
    )]
    #[arg(value_parser = one_of(["title", "settings", "sentences", "legend"], TEXTS))]
    without: Vec<Text>,
    /// Animate an SVG or PNG for this many seconds
    #[arg(long = "play", value_name = "SECONDS", help_heading = "Appearance")]
    #[arg(value_parser = number(1, PLAY_SECONDS_MAX).map(|n| n as u32))]
    animation_seconds: Option<u32>,
    /// A standard size for reports and talks
    #[arg(long, value_parser = one_of(["column", "half", "page", "slide"], PRESETS), help_heading = "Size")]
    preset: Option<Preset>,
    /// Length along the time axis [default: 1200, or more if clocks need it]
    #[arg(long, value_name = "PIXELS", value_parser = number(200, 8000).map(|n| n as f32), help_heading = "Size")]
    width: Option<f32>,
    /// Pixel density of a PNG, from 1 to 4
    #[arg(long, value_name = "N", value_parser = number(1, 4).map(|n| n as f32), help_heading = "Size")]
    scale: Option<f32>,
}

fn parse_steps(text: &str) -> Result<(u32, u32), String> {
    let (first, last) = text.split_once(['-', '–']).unwrap_or((text, text));
    match (first.trim().parse(), last.trim().parse()) {
        (Ok(first), Ok(last)) => Ok((first, last)),
        _ => Err("expected a step's number, or the first and the last, as in 3-5".into()),
    }
}

impl Options {
    /// The records of `--steps`.
    fn step_records(&self, run: &Run) -> Result<Option<Range<RecordId>>, Failure> {
        let Some(numbers) = self.steps else {
            return Ok(None);
        };
        let story = Story::of(run);
        let records = ResolvedSteps::with_story(run, &story).records_of(run, &story, numbers);
        records.map(Some).context("--steps")
    }

    fn has_range(&self) -> bool {
        self.from_us.is_some() || self.to_us.is_some()
    }

    fn png_scale(&self) -> f32 {
        self.scale
            .unwrap_or(picture::default_scale(self.figure_preset()))
    }

    fn figure_preset(&self) -> Option<FigurePreset> {
        self.preset.map(|preset| match preset {
            Preset::Standard(preset) => preset,
            Preset::Half => FigurePreset::Page,
        })
    }
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let name = &options.scenario;
    let out = &options.output;
    check_outputs([name], &[Some(out)])?;
    if options.preset.is_some() && options.width.is_some() {
        bail!("--width: cannot be used with --preset, which sets the size");
    }
    if options.figure_preset() == Some(FigurePreset::Slide)
        && options.orientation == Some(Orientation::Down)
    {
        bail!("--orientation down: time runs to the right on a slide");
    }

    // Charts, slides and views are written elsewhere. The rest of this function is for diagrams.
    let scenario = match options.scenario_options.read_to_play(name, None)? {
        Playable::Scenario(scenario) => scenario,
        Playable::Experiment(experiment) => return views::write_chart(&experiment, options),
    };
    if options.slides || options.view.is_some() {
        return views::command(scenario, options);
    }

    let format = picture::output_format(out, options.format, &ExportFormat::ALL)?;
    if options.animation_seconds.is_some()
        && !matches!(format, ExportFormat::Svg | ExportFormat::Png)
    {
        bail!(
            "--play: only .svg and .png can be animated, not .{}",
            format.extension()
        );
    }

    let run = run(scenario);
    let index = match &options.story_of {
        Some(selector) => DiagramIndex::filtered(
            &run,
            parse_record_filter(&run, selector).context("--story-of")?,
        ),
        None => DiagramIndex::of(&run),
    };
    if format.source() == ExportSource::Records {
        return write_file(out, records_text(&run, &index, format, options)?.as_bytes());
    }

    let figure = build_figure(&run, &index, options)?;
    let theme = options.theme;
    let title = &Story::of(&run).title;
    let source = Shared::for_figure(run.scenario());

    // Only a PDF file has several pages. The other formats may overflow.
    if format == ExportFormat::Pdf {
        let pages = Vec::from_iter(figure.pages().into_iter().map(Page::from));
        let file = pdf::write_pages(&pages, theme, title, picture::PDF_FONTS);
        return write_file(out, &attach(file, source.as_ref()));
    }
    if let Some(overflow) = figure.overflow() {
        warn(overflow);
    }

    let scene = figure.scene;
    let svg = || match options.animation_seconds {
        Some(seconds) => svg::write_animated(&scene, &run, &index, theme, title, seconds as f32),
        None => svg::write(&scene, &run, &index, theme, title, ""),
    };
    let bytes = match format {
        ExportFormat::Png => match options.animation_seconds {
            Some(seconds) => {
                let png = apng::encode(&scene, theme, seconds, options.scale.unwrap_or(1.0))?;
                with_printed_width(png, scene.millimetres)
            }
            None => picture::encode_png(&scene, &svg(), options.png_scale())?,
        },
        _ => return picture::save(out, format, &scene, theme, title, source.as_ref(), svg),
    };
    write_file(out, &attach(bytes, source.as_ref()))
}

fn records_text(
    run: &Run,
    index: &DiagramIndex,
    format: ExportFormat,
    options: &Options,
) -> Result<String, Failure> {
    let from_us = options.from_us.unwrap_or(0);
    let to_us = options.to_us.unwrap_or(u64::MAX);
    if from_us >= to_us {
        return Err(input_error(INVALID_RANGE_MESSAGE));
    }
    let mut ids = selected_records(run, index, from_us, to_us);
    if let Some(records) = options.step_records(run)? {
        ids.retain(|id| records.contains(id));
    }
    let has_level = options.detail.is_some() || options.preset.is_some();
    let text = if !has_level || !format.is_sequence_diagram() {
        format.write_records(run, &ids)
    } else if options.detail == Some(DetailLevel::EveryEvent) {
        format.write_records_with_steps(run, &ids)
    } else {
        // A text has no page to fit.
        let view = build_view(run, index, options, f32::INFINITY)?;
        format.write_view(run, index, &view)
    };
    Ok(text.unwrap_or_default())
}

fn build_view(
    run: &Run,
    index: &DiagramIndex,
    options: &Options,
    height_max_mm: f32,
) -> Result<DiagramView, Failure> {
    let mut choices = choices(run, index, options)?;
    let mut axis = options.axis;
    let mut orientation = options.orientation;
    if choices.detail == DetailLevel::Overview {
        if orientation == Some(Orientation::Right) || axis.is_some_and(|axis| axis != Axis::Story) {
            warn(
                "an overview is drawn as rows of steps, so --orientation and --axis have no effect",
            );
        }
        (axis, orientation) = (None, orientation.filter(|to| *to == Orientation::Down));
    }

    // The timers of anysystem take seconds, and its messages milliseconds.
    let program = run.scenario().lab.spec().program;
    let is_anysystem = program.is_some_and(|program| program.takes_any_request());
    let has_steps = options.step_records(run)?.is_some();
    let is_story = options.preset.is_some() || choices.detail != DetailLevel::EveryEvent;
    let axis = axis.unwrap_or(if is_story || is_anysystem {
        Axis::Story
    } else {
        Axis::Time
    });
    choices.shows_steps = is_story || has_steps;
    if choices.shows_steps {
        let steps = ResolvedSteps::with_story(run, &Story::of(run));
        steps.problems.into_iter().for_each(warn);
    }

    let range = if options.has_range() || options.preset.is_none() && !has_steps {
        Some(requested_range(run, index, axis, options)?)
    } else {
        None
    };
    let size = match (options.figure_preset(), options.width) {
        (Some(preset), _) => FigureSize::Preset(preset),
        (None, Some(_)) => FigureSize::FixedWidth,
        (None, None) => FigureSize::Growing,
    };
    let request = FigureRequest {
        size,
        canvas: Some(canvas(run, index, options)),
        axis,
        range,
        steps: options.steps,
        has_caption: options.caption,
        omitted: OmittedTexts {
            title: options.without.contains(&Text::Title),
            settings: options.without.contains(&Text::Settings),
            sentences: options.without.contains(&Text::Sentences),
            legend: options.without.contains(&Text::Legend),
        },
        orientation,
        height_max_mm,
    };
    Ok(fit_figure(run, index, &choices, request))
}

fn build_figure(run: &Run, index: &DiagramIndex, options: &Options) -> Result<RunFigure, Failure> {
    let height_max_mm = match options.preset {
        Some(Preset::Half) => FigureRequest::HALF_PAGE_HEIGHT_MM,
        _ => FigureRequest::PAGE_HEIGHT_MM,
    };
    let view = build_view(run, index, options, height_max_mm)?;
    let caption = options.caption.then(|| Caption::of(run, None));
    let figure = RunFigure::new(run, index, &view, &run.frame(), caption.as_ref());
    if figure.has_dropped_sentences() {
        warn("the sentences do not fit on half a page, so the steps have only their numbers");
    }
    let scene = &figure.scene;
    if is_dense(run, index, &view) {
        warn(
            "there are too many events to draw, so the lanes show their density; use --from-ms \
             and --to-ms to zoom in",
        );
    } else if scene.counts.clockless > 0 {
        let noun = if view.selection.labels == ClockLabels::None {
            "name"
        } else {
            "clock"
        };
        let subject = pluralize(
            scene.counts.clockless,
            &format!("{noun} has"),
            &format!("{noun}s have"),
        );
        warn(format!(
            "{subject} no room; use --axis story, or --from-ms and --to-ms to zoom in"
        ));
    }
    Ok(figure)
}

/// The detail, the clocks and the open steps that the options ask for.
fn choices(run: &Run, index: &DiagramIndex, options: &Options) -> Result<Choices, Failure> {
    let has_only_order = run.scenario().setup.is_always_holding();
    let is_figure = has_only_order || options.steps.is_some() || options.preset.is_some();
    let mut choices = Choices::of(run, index);
    choices.detail = match (options.detail, options.open_steps.is_empty()) {
        (Some(DetailLevel::Overview) | None, false) => DetailLevel::Overview,
        (Some(_), false) => {
            bail!("--open: only an overview has closed steps; use --detail overview")
        }
        (Some(detail), true) => detail,
        (None, true) if !is_figure => DetailLevel::EveryEvent,
        // A stretch of time may lie within a fold.
        (None, true) if options.has_range() => DetailLevel::Summary,
        (None, true) if options.steps.is_none() && options.preset.is_none() => DetailLevel::Summary,
        (None, true) => DetailLevel::Automatic,
    };
    if choices.detail == DetailLevel::EveryEvent {
        choices.labels = run.scenario().lab.spec().clocks;
    }
    choices.labels = options.labels.unwrap_or(choices.labels);

    if !options.open_steps.is_empty() {
        let steps = ResolvedSteps::with_story(run, &Story::of(run));
        for &number in &options.open_steps {
            let position = steps.position_of(number as u32).context("--open")?;
            choices.open.push(steps.events[position].id);
        }
    }
    Ok(choices)
}

/// Parses `--story-of`: an event id (`333`), `request 12` or `key x`.
fn parse_record_filter(run: &Run, selector: &str) -> Result<RecordFilter, String> {
    let parse_event_id = |text: &str| {
        let id = text.trim().parse::<u32>();
        let known = id.ok().filter(|&id| id < run.trace().len());
        known.ok_or_else(|| {
            format!(
                "there is no event {:?}; the run has {} events",
                text.trim(),
                run.trace().len()
            )
        })
    };
    match selector.trim().split_once(' ') {
        Some(("request", id)) => RecordFilter::request(run, parse_event_id(id)?),
        Some(("key", key)) => RecordFilter::key(run, key.trim()),
        None if selector.trim().parse::<u32>().is_ok() => {
            Ok(RecordFilter::past_of(run, &[parse_event_id(selector)?]))
        }
        _ => Err(format!(
            "expected an event number, \"request ID\" or \"key K\", found {selector:?}"
        )),
    }
}

/// The requested range, in axis units.
fn requested_range(
    run: &Run,
    index: &DiagramIndex,
    axis: Axis,
    options: &Options,
) -> Result<(f64, f64), Failure> {
    let until_us = run.scenario().until_us;
    // Even a run of zero length gets a picture.
    let from_us = options.from_us.unwrap_or(0);
    let to_us = options.to_us.unwrap_or(until_us.max(1));
    if options.from_us.is_some() && options.to_us.is_none() && from_us >= until_us {
        bail!("--from-ms: the run ends at {} ms", millis_text(until_us));
    }
    if from_us >= to_us {
        return Err(input_error(INVALID_RANGE_MESSAGE));
    }
    Ok(lightcone_diagram::axis_range(
        run, index, axis, from_us, to_us,
    ))
}

/// The width and the height that a figure without a preset starts from.
fn canvas(run: &Run, index: &DiagramIndex, options: &Options) -> (f32, f32) {
    let excluded = index.filter().map(RecordFilter::excluded_lanes);
    let lanes = run.names().len() - excluded.unwrap_or_default().len();
    let mut view = DiagramView::whole(options.width.unwrap_or(WIDTH_DEFAULT), lanes, 0.0, 1.0);
    if options.orientation == Some(Orientation::Down) {
        view = view.down(lanes);
    }
    (view.width, view.height)
}
