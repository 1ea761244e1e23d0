//! `lightcone history`.

use crate::input::{
    file_name, find_builtin, load_program, parse_failure, read_scenario, read_text, warn_about,
};
use crate::option_parsers::{number, one_of, theme};
use crate::output::check_outputs;
use crate::picture;
use crate::terminal::{Context, Failure, bail, escape_controls, input_error, warn};
use lightcone_consistency::{
    CheckResult, Consistency, History, IncrementalCheck, KNOSSOS_DIFFERENCES, LineError, Model,
    SearchLimits, Verdict, format_report, format_summary, format_verdict, parse_history,
    parse_with_best_model,
};
use lightcone_diagram::HistoryFigure;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_engine::run;
use lightcone_export::history::ClientHistory;
use lightcone_file_kind::FileKind;
use std::path::{Path, PathBuf};

/// Upper limit of `--states`, since entry indices have 32 bits.
const STATES_MAX: u64 = 1_000_000_000;

#[derive(clap::Args)]
#[command(after_help = format!("\
If the history is not linearizable (status 1), prints the longest linearizable prefix and the operation that breaks it. Maelstrom's workloads are valid or not valid (status 1), with one sentence of evidence.

{KNOSSOS_DIFFERENCES}

Example:
  lightcone history history.edn --model cas-register -o chart.svg"))]
pub(crate) struct Options {
    /// A history from Jepsen, Maelstrom, Porcupine or `run --history`, rows such as
    /// `P2: R(x)1 W(x)2`, a built-in scenario as LAB/ID, or - for standard input
    #[arg(value_hint = clap::ValueHint::FilePath)]
    file: String,
    /// The data type that the operations act on [default: detected]
    #[arg(long, value_parser = one_of(Model::ALL.map(Model::name), Model::ALL))]
    model: Option<Model>,
    /// The guarantee to check [default: linearizable, or sequential for rows without times]
    #[arg(long, value_name = "LEVEL")]
    #[arg(value_parser = one_of(Consistency::ALL.map(Consistency::name), Consistency::ALL))]
    consistency: Option<Consistency>,
    /// Answer "unknown" (status 2) after searching N states
    #[arg(long = "states", value_name = "N", default_value_t = SearchLimits::default().states as u64)]
    #[arg(value_parser = number(1, STATES_MAX))]
    max_states: u64,
    /// Draw the operations and the verdict (- for standard output)
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    format: picture::FormatOption,
    /// Colour theme
    #[arg(long, default_value = "light", value_parser = theme())]
    theme: Theme,
    #[command(flatten)]
    size: picture::SizeOptions,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let name = &options.file;
    let stream = check_outputs([name], &[options.output.as_ref()])?;
    let limits = SearchLimits {
        states: options.max_states as usize,
        ..SearchLimits::default()
    };
    let (model, history) = read_history(name, options.model)?;
    let consistency = options
        .consistency
        .unwrap_or(history.strictest_consistency());
    if consistency == Consistency::Causal && model == Model::Lock {
        bail!("--consistency: causal consistency applies to reads and writes, not to locks");
    }
    if consistency != Consistency::Linearizable && model == Model::TotalQueue {
        bail!("--consistency: the total-queue model does not check ordering; use --model queue");
    }
    if consistency != Consistency::Linearizable && model.is_workload() {
        bail!(
            "--consistency: the {} model does not check ordering",
            model.name()
        );
    }
    warn_about(name, &history.notes);
    let mut check = IncrementalCheck::new(&history, model, consistency, limits)
        .context(format!("{name}: --consistency"))?;
    while check.step(&history) {}
    let judgements = check.into_results(&history);
    let worst = &judgements[0];
    if let Some(out) = &options.output {
        write_figure(&history, &judgements, out, options)?;
    }
    // The report quotes the file, whose lines may have tabs but must not control the terminal.
    let sanitize = |line: &str| {
        line.split('\t')
            .map(escape_controls)
            .collect::<Vec<_>>()
            .join("\t")
            + "\n"
    };
    stream.print(
        &format_report(&history, worst)
            .lines()
            .map(sanitize)
            .collect::<String>(),
    )?;
    match worst.verdict {
        Verdict::Yes => Ok(()),
        Verdict::No => Err(Failure::Violated),
        Verdict::Unknown if model.is_workload() => Err(input_error(format!(
            "{name}: this history allows no verdict"
        ))),
        Verdict::Unknown => Err(input_error(format!(
            "{name}: no verdict within the state limit of {}; raise it with --states N",
            limits.states
        ))),
    }
}

/// Reads a history from a file or a built-in scenario's run. Guesses the model if none is given.
fn read_history(name: &str, model: Option<Model>) -> Result<(Model, History), Failure> {
    let (text, faults) = if find_builtin(name)?.is_some() || load_program(name)?.is_some() {
        let run = run(read_scenario(name)?);
        let lab = run.scenario().lab;
        if !lab.capabilities().history {
            bail!(
                "{name}: the {} lab has no operation history to check",
                lab.spec().id
            );
        }
        let operations = ClientHistory::of(&run, run.trace().len());
        (operations.text, operations.faults)
    } else {
        (read_text(name)?, Vec::new())
    };
    let to_failure = |e: LineError| parse_failure(name, &text, FileKind::History, e);
    let (detected, mut history) = match model {
        Some(model) => (model, parse_history(&text, model).map_err(to_failure)?),
        None => {
            let (detected, history) = parse_with_best_model(&text).map_err(to_failure)?;
            warn(format!(
                "{name}: detected the {} model; use --model to override it",
                detected.name()
            ));
            (detected, history)
        }
    };
    history.faults.extend(faults);
    Ok((detected, history))
}

/// Draws the operations and the verdict.
fn write_figure(
    history: &History,
    judgements: &[CheckResult],
    out: &Path,
    options: &Options,
) -> Result<(), Failure> {
    let name = &options.file;
    let format = options.format.for_path(out)?;
    let theme = options.theme;
    let title = format!("{}: {}", file_name(name), format_verdict(&judgements[0]));
    let mut figure = HistoryFigure::default();
    figure.preset = options.size.preset;
    figure.width = options.size.width;
    figure.title = format!("{title}. {}", format_summary(history, &judgements[0]));
    let scene = figure.lay_out(history, judgements).scene;
    options.size.save(out, format, &scene, theme, &title, || {
        svg::write_history(&scene, history, theme, &title)
    })
}
