//! `lightcone run`.

mod diagram;
mod json;
mod questions;
mod summary;

use crate::experiment;
use crate::input::{Playable, SCENARIO_HELP, ScenarioOptions};
use crate::memory;
use crate::option_parsers::{millis, number};
use crate::output::{ResultStream, Sink, check_outputs, is_stdout, print_styled, write_file};
use crate::terminal::{
    self, Failure, input_error, print_message, show_progress, warn, write_stderr,
};
use json::RecordStats;
use lightcone_diagram::{KeyEvent, ResolvedSteps};
use lightcone_engine::measure::{Measurements, Measurer};
use lightcone_engine::story::Story;
use lightcone_engine::{RECORDS_MAX, Run};
use lightcone_exercises::report::complete_table;
use lightcone_export::history;
use lightcone_script::experiment::Experiment;
use lightcone_trace::frame::Highlight;
use lightcone_trace::{RecordId, RecordKind};
use std::io::IsTerminal;
use std::path::PathBuf;

/// The default number of records kept in memory.
const KEPT_RECORDS_DEFAULT: u32 = 1_000_000;
/// Records refer to earlier ones, so the most recent must stay in memory.
const KEPT_RECORDS_MIN: u64 = 1_000;

#[derive(clap::Args)]
#[command(after_help = "\
Prints a summary on a terminal, and one JSON object otherwise.
An output FILE may be - for standard output.

Examples:
  lightcone run vector-clocks/textbook --diagram
  lightcone run figure.svg --trace trace.jsonl")]
pub(crate) struct Options {
    #[arg(help = SCENARIO_HELP, value_hint = clap::ValueHint::FilePath)]
    scenario: String,
    #[command(flatten)]
    scenario_options: ScenarioOptions,
    /// Stop at this time instead of the scenario's own end
    #[arg(long = "until-ms", value_name = "MS", value_parser = millis())]
    until_us: Option<u64>,
    /// At the end, clear all faults, run until idle and check liveness (at most 120 s of virtual
    /// time, or 20 min while there is progress)
    #[arg(long)]
    settle: bool,
    /// Keep only the last N records in memory; the result is the same [default: 1000000]
    #[arg(long = "keep", value_name = "N", value_parser = number(KEPT_RECORDS_MIN, u32::MAX.into()))]
    max_records: Option<u64>,
    /// Print JSON even on a terminal
    #[arg(long, help_heading = "Output")]
    json: bool,
    /// Print the space-time diagram as text
    #[arg(long, help_heading = "Output")]
    diagram: bool,
    /// Write every record as a line of JSON
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    trace: Option<PathBuf>,
    /// Write the clients' operations, for `lightcone history`
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    history: Option<PathBuf>,
    /// Write the lab's table as CSV, or else the events with their clocks; for an experiment, a row
    /// for each run
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    table: Option<PathBuf>,
    #[command(flatten)]
    questions: questions::QuestionOptions,
}

impl Options {
    fn records_to_keep(&self) -> Result<u32, Failure> {
        let need_all = [
            ("--history", self.history.is_some()),
            ("--table", self.table.is_some()),
            ("--diagram", self.diagram),
            ("--concurrent", self.questions.concurrent.is_some()),
            ("--cut", self.questions.cut.is_some()),
        ];
        match (need_all.iter().find(|(_, given)| *given), self.max_records) {
            (Some((option, _)), Some(_)) => Err(input_error(format!(
                "{option} needs all records, but --keep discards them"
            ))),
            (Some(_), None) => Ok(u32::MAX),
            (None, keep) => Ok(keep.map_or(KEPT_RECORDS_DEFAULT, |keep| keep as u32)),
        }
    }
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let outputs = [&options.trace, &options.history, &options.table].map(Option::as_ref);
    let stream = check_outputs([&options.scenario], &outputs)?;
    let scenario = match options
        .scenario_options
        .read_to_play(&options.scenario, options.until_us)?
    {
        Playable::Scenario(scenario) => scenario,
        Playable::Experiment(experiment) => return run_experiment(&experiment, options, stream),
    };
    let mut run = Run::new(scenario);
    if let Some(advice) = run
        .timing_advice()
        .filter(|advice| advice.mark == Highlight::Bad)
    {
        warn(advice.says);
    }
    let played = play_to_end(&mut run, options)?;
    if let Some(path) = &options.history {
        write_file(path, history::write(&run).as_bytes())?;
    }
    if let Some(path) = &options.table {
        write_file(path, complete_table(&run).csv().as_bytes())?;
    }
    print_result(&run, &played, options, stream)?;
    if let Some(advice) = advice_without_scenarios(&run) {
        print_message(advice);
    }
    let result = if played.is_out_of_memory {
        Err(input_error(format!(
            "the memory is nearly full, so the result covers only the first {} of {} ms",
            run.now_us() / 1_000,
            run.scenario().until_us / 1_000
        )))
    } else if run.violations().is_empty() {
        Ok(())
    } else {
        Err(Failure::Violated)
    };
    // Exiting frees a million small allocations faster than dropping them.
    std::mem::forget(run);
    result
}

fn run_experiment(
    experiment: &Experiment,
    options: &Options,
    stream: ResultStream,
) -> Result<(), Failure> {
    let given = [
        ("--until-ms", options.until_us.is_some()),
        ("--settle", options.settle),
        ("--keep", options.max_records.is_some()),
        ("--diagram", options.diagram),
        ("--trace", options.trace.is_some()),
        ("--history", options.history.is_some()),
        ("--concurrent", options.questions.concurrent.is_some()),
        ("--cut", options.questions.cut.is_some()),
    ];
    if let Some((option, _)) = given.iter().find(|(_, is_given)| *is_given) {
        return Err(input_error(format!(
            "{option}: cannot be used with an experiment"
        )));
    }
    if let Some(path) = &options.table {
        crate::output::require_folder(path)?;
    }
    let results = experiment::run_all(experiment)?;
    if let Some(path) = &options.table {
        write_file(path, experiment.run_table(&results).csv().as_bytes())?;
    }
    if !options.json && (stream == ResultStream::Stderr || std::io::stdout().is_terminal()) {
        stream.print(&experiment::format_summary(&results))?;
    } else {
        stream.print(&experiment::summary_json(&results))?;
    }
    if results
        .outcomes
        .iter()
        .any(|outcome| outcome.is_safe == Some(false))
    {
        return Err(Failure::Violated);
    }
    if results
        .outcomes
        .iter()
        .all(|outcome| outcome.values.is_empty())
    {
        return Err(input_error(format!(
            "{}: no run has a result",
            options.scenario
        )));
    }
    Ok(())
}

/// What to do next with homework for anysystem that has no scenario. The page shows the same text.
fn advice_without_scenarios(run: &Run) -> Option<&'static str> {
    let scenario = run.scenario();
    let spec = run.scenario().lab.spec();
    let program = spec
        .program
        .filter(|program| program.requested_operations.is_none() && program.tests.is_none())?;
    let is_waiting = scenario.acts.is_empty() && program.takes_any_request();
    if !is_waiting {
        return None;
    }
    spec.scenarios.first().map(|stand_in| stand_in.watch)
}

/// Counts the records of a run and writes them to the trace, a batch at a time.
struct RecordCollector {
    stats: RecordStats,
    measurer: Measurer,
    trace: Option<Sink>,
    next_id: RecordId,
    /// Whether to warn of the next refused action. In a program's scenario, that is nearly always
    /// a mistake.
    warns_of_refusal: bool,
}

impl RecordCollector {
    /// Collects the records since the last call.
    fn collect(&mut self, run: &Run) -> Result<(), Failure> {
        self.measurer.observe(run);
        let new_ids = self.next_id..run.position();
        self.next_id = new_ids.end;
        for id in new_ids {
            self.stats.add(run, id);
            if run.trace().record(id).kind == RecordKind::Refused && self.warns_of_refusal {
                self.warns_of_refusal = false;
                warn(format!(
                    "event {id}: an action was {}",
                    run.display_label(id)
                ));
            }
            if let Some(trace) = &mut self.trace {
                trace.write((run.json_line(id) + "\n").as_bytes())?;
            }
        }
        Ok(())
    }
}

/// Why a run does not reach its end.
enum Stop {
    Memory,
    Failure(Failure),
}

struct Played {
    stats: RecordStats,
    measured: Measurements,
    is_out_of_memory: bool,
}

/// Plays the run to its end and writes the trace along the way.
fn play_to_end(run: &mut Run, options: &Options) -> Result<Played, Failure> {
    let keep = options.records_to_keep()?;
    let mut collector = RecordCollector {
        stats: RecordStats::default(),
        measurer: Measurer::new(run),
        trace: options.trace.as_deref().map(Sink::create).transpose()?,
        next_id: 0,
        warns_of_refusal: run.scenario().lab.spec().program.is_some(),
    };

    // The progress line would be drawn over a trace that goes to the same terminal.
    let shows_progress = !options.trace.as_deref().is_some_and(is_stdout);
    let until_ms = run.scenario().until_us / 1_000;
    let played = run.play(keep, |run| {
        if shows_progress {
            show_progress(&format!(
                "{} records, {} of {until_ms} ms",
                run.position(),
                run.now_us() / 1_000
            ));
        }
        collector.collect(run).map_err(Stop::Failure)?;
        // A run that has ended needs no more room.
        let is_cut_short = run.now_us() < run.scenario().until_us && memory::is_nearly_full();
        if is_cut_short {
            return Err(Stop::Memory);
        }
        Ok(())
    });
    if shows_progress {
        show_progress("");
    }
    let is_out_of_memory = match played {
        Ok(()) => false,
        Err(Stop::Memory) => true,
        Err(Stop::Failure(failure)) => return Err(failure),
    };

    if run.position() >= RECORDS_MAX {
        warn(format!(
            "the run reached the limit of {RECORDS_MAX} records and stopped at {} ms",
            run.now_us() / 1_000
        ));
    }
    if options.settle && !is_out_of_memory && !run.settle() {
        warn(format!(
            "the run is still not idle at {} ms, long after the last fault",
            run.now_us() / 1_000
        ));
    }

    // Settling may have added records.
    collector.collect(run)?;
    if let Some(trace) = collector.trace {
        trace.finish()?;
    }
    Ok(Played {
        stats: collector.stats,
        measured: collector.measurer.finish(run),
        is_out_of_memory,
    })
}

/// If the run has discarded its start, that is simulated again.
fn story_and_steps(run: &Run) -> (Story, Vec<KeyEvent>) {
    let mut start = if run.trace().first() > 0 {
        Run::new(run.scenario().clone())
    } else {
        run.fork()
    };
    start.seek(run.trace().len().min(Story::RECORDS_MAX));
    start.discard_future();
    let story = Story::of(&start);
    let steps = ResolvedSteps::with_story(&start, &story).events;
    (story, steps)
}

fn print_result(
    run: &Run,
    played: &Played,
    options: &Options,
    stream: ResultStream,
) -> Result<(), Failure> {
    let answers = options.questions.answer(run)?;
    let width = terminal::width();
    let diagram = if options.diagram {
        diagram::format_diagram(run, width)
    } else {
        String::new()
    };
    let human_readable =
        options.diagram || stream == ResultStream::Stderr || std::io::stdout().is_terminal();
    if human_readable && !options.json {
        let (story, steps) = story_and_steps(run);
        let text = diagram
            + &summary::format_summary(run, &played.measured, &story, &steps, options, width)
            + &answers.text;
        return if stream == ResultStream::Stdout {
            print_styled(&text)
        } else {
            stream.print(&text)
        };
    }
    write_stderr(&diagram);
    let with_ids = run.with_ids();
    let (story, steps) = story_and_steps(&with_ids);
    stream.print(&(json::result_json(&with_ids, played, &story, &steps, &answers) + "\n"))?;
    for violation in run.violations() {
        print_message(format!(
            "{} violated at event {}: {}",
            violation.rule, violation.id, violation.explain
        ));
    }
    Ok(())
}
