//! `lightcone exercise`.

use crate::input::{load_program, read_scenario};
use crate::option_parsers::{number, one_of, theme};
use crate::output::{check_outputs, write_file};
use crate::picture;
use crate::terminal::{Context, Failure, bail, input_error, unknown_name};
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_engine::run;
use lightcone_exercises::{Edition, Exercise, ExerciseParams, Level};
use lightcone_export::ExportFormat;
use lightcone_export::picture::Page;
use lightcone_export::picture::pdf;
use lightcone_labs::find;
use lightcone_spec::ExerciseKind;
use std::path::{Path, PathBuf};

/// Maximum number of sheets per file.
const SHEETS_MAX: u64 = 1_000;

#[derive(clap::Args)]
#[command(after_help = "\
--json prints one line per sheet, with kind, level, seed, edition, scenario and these lists:
  lanes      Each process's events, with their overall position (place) and extra facts (says)
  messages   Sender, receiver, their events, lost and the label (says)
  questions  id, text, the events concerned (about) and all correct answers (accept)

Example:
  lightcone exercise vector-clocks --edition 2 -o sheet.pdf --answers key.pdf")]
pub(crate) struct Options {
    /// Base the questions on a random run of this lab or Python program
    lab: Option<String>,
    /// Use the start of this scenario instead
    #[arg(long = "run", value_name = "SCENARIO", value_hint = clap::ValueHint::FilePath)]
    scenario: Option<String>,
    /// Question type
    #[arg(long, default_value = "clocks", value_parser = one_of(ExerciseKind::ALL.map(ExerciseKind::name), ExerciseKind::ALL))]
    kind: ExerciseKind,
    /// 1: 8 events, messages in order; 2: 14 events, reordering; 3: 22 events, losses
    #[arg(long, default_value = "1", value_parser = one_of(["1", "2", "3"], Level::ALL), hide_possible_values = true)]
    level: Level,
    /// Random seed; the same seed gives the same exercise
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = number(0, u64::MAX))]
    seed: u64,
    /// 2 spreads the answers evenly and has no idle processes; 1 matches existing answer keys
    #[arg(long, default_value = "1", value_parser = one_of(["1", "2"], [Edition::First, Edition::Second]), hide_possible_values = true)]
    edition: Edition,
    /// Put N sheets with consecutive seeds into one PDF
    #[arg(long = "sheets", value_name = "N", default_value_t = 1, value_parser = number(1, SHEETS_MAX))]
    sheet_count: u64,
    /// Write the sheet (- for standard output)
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Write the sheet with its answers
    #[arg(long, value_name = "FILE")]
    answers: Option<PathBuf>,
    /// Print the exercise as JSON, with every correct answer
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    format: picture::FormatOption,
    /// Colour theme
    #[arg(long, default_value = "print", value_parser = theme())]
    theme: Theme,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let outputs = [options.output.as_ref(), options.answers.as_ref()];
    if !options.json && outputs.iter().all(Option::is_none) {
        bail!("exercise needs -o FILE for a sheet, --answers FILE, or --json");
    }
    let stream = check_outputs(&options.scenario, &outputs)?;
    for out in outputs.iter().flatten() {
        if options.format.for_path(out)? != ExportFormat::Pdf && options.sheet_count > 1 {
            bail!("{}: only a PDF can hold several sheets", out.display());
        }
    }
    let seeds = options.seed..=options.seed.saturating_add(options.sheet_count - 1);
    let exercises = seeds
        .map(|seed| build_exercise(options, seed))
        .collect::<Result<Vec<_>, _>>()?;
    for (out, with_answers) in outputs.iter().zip([false, true]) {
        if let Some(out) = out {
            write_sheets(&exercises, with_answers, out, options)?;
        }
    }
    if options.json {
        for exercise in exercises.iter() {
            stream.print(&format!("{}\n", exercise.json().map_err(input_error)?))?;
        }
    }
    Ok(())
}

/// Writes the sheets. Only PDF supports more than one.
fn write_sheets(
    exercises: &[Exercise],
    with_answers: bool,
    out: &Path,
    options: &Options,
) -> Result<(), Failure> {
    let format = options.format.for_path(out)?;
    let theme = options.theme;
    let title = exercises.first().map_or("", Exercise::title);
    let pages: Vec<Page> = exercises
        .iter()
        .map(|exercise| exercise.sheet(with_answers).into())
        .collect();
    match pages.as_slice() {
        [Page { scene, .. }] => picture::save(out, format, scene, theme, title, None, || {
            svg::write_plain(scene, theme, title)
        }),
        pages => write_file(
            out,
            &pdf::write_pages(pages, theme, title, picture::PDF_FONTS),
        ),
    }
}

/// Builds an exercise from the given scenario, or else from a random run.
fn build_exercise(options: &Options, seed: u64) -> Result<Exercise, Failure> {
    let lab = options.lab.as_deref().map(|name| {
        load_program(name)?.or_else(|| find(name)).ok_or_else(|| {
            let ids: Vec<&str> = lightcone_labs::all().map(|lab| lab.spec().id).collect();
            input_error(unknown_name("lab", name, &ids))
        })
    });
    let lab = lab.transpose()?;
    let params = ExerciseParams {
        kind: options.kind,
        level: options.level,
        seed,
        edition: options.edition,
    };
    let Some(file) = options.scenario.as_deref() else {
        let lab = lab.ok_or_else(|| input_error("exercise needs a lab, or --run SCENARIO"))?;
        return Exercise::random(lab, params).map_err(input_error);
    };
    let scenario = read_scenario(file)?;
    if let Some(lab) = lab.filter(|lab| lab.spec().id != scenario.lab.spec().id) {
        let found = scenario.lab.spec().id;
        let requested = lab.spec().id;
        bail!("--run: {file} is a scenario for {found}, not {requested}");
    }
    Exercise::of(&run(scenario), params).context(file)
}
