//! `lightcone import`.

mod figure;
mod files;
mod notes;
mod store;

use self::files::JoinedFiles;
use crate::input::{misplaced_script, warn_about};
use crate::option_parsers::number;
use crate::output::check_outputs;
use crate::terminal::{Context, Failure, bail, input_error, shell_quote, warn};
use lightcone_base::decode::strip_ansi_escapes;
use lightcone_base::json::JsonObject;
use lightcone_file_kind::{FileKind, is_script_file};
use lightcone_labs::BUILT_IN;
use lightcone_log_import::{
    ClockKind, Corrections, Execution, LinePart, LogFormat, LogParser, ParsedLog, Reading, Regex,
    ShivizFile, Warning, import_log, read_log,
};
use std::path::PathBuf;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;
use std::{process, thread};

/// Maximum number of warnings per kind and execution. Further ones usually have the same cause.
const WARNINGS_MAX: usize = 20;
/// Time limit for a user's regular expression.
const REGEX_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(clap::Args)]
#[command(after_help = "\
Prints one JSON object per execution. Timestamps and other prefixes are skipped, and gzip files are read. As in ShiViz, the log may have its parser on the first line and its delimiter on the second.

Examples:
  lightcone import server.log -o server.svg
  lightcone import node*.log --band term -o raft.png")]
pub(crate) struct Options {
    /// A log with or without clocks, an OpenTelemetry, Jaeger or Zipkin trace, a Maelstrom store
    /// folder, or - for standard input
    #[arg(value_hint = clap::ValueHint::AnyPath)]
    log: String,
    /// Further files of the same run
    #[arg(value_name = "LOG", value_hint = clap::ValueHint::FilePath)]
    more: Vec<String>,
    /// The word before each line's process, its position among the words after the time and level
    /// (0 is the line's first word), numbered (as in Server 1), or file [default: guessed]
    #[arg(long, value_name = "WORD", conflicts_with_all = ["parser", "delimiter"])]
    process: Option<String>,
    /// The word before each line's time, its position among the numbers, or none [default: guessed]
    #[arg(long, value_name = "WORD", conflicts_with_all = ["parser", "delimiter"])]
    time: Option<String>,
    /// A word before each line's vector or Lamport clock, its position among the clocks, or none
    /// [default: guessed]
    #[arg(long, value_name = "WORD", conflicts_with_all = ["parser", "delimiter"])]
    clock: Option<String>,
    /// Show the value of this word in bands, such as role, term or state; none shows no bands
    /// [default: role or term]
    #[arg(long, value_name = "WORD")]
    band: Option<String>,
    /// A JavaScript regular expression with the groups host and event, and perhaps clock or time
    /// [default: detected]
    #[arg(long, value_name = "REGEX")]
    parser: Option<String>,
    /// A regular expression that separates executions
    #[arg(long, value_name = "REGEX")]
    delimiter: Option<String>,
    /// Draw the space-time diagram (- for standard output)
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Which execution to draw
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = number(1, usize::MAX as u64))]
    execution: u64,
    #[command(flatten)]
    figure: figure::FigureOptions,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let name = &options.log;
    let paths: Vec<&String> = std::iter::once(name).chain(&options.more).collect();
    if let Some(files) = store::test_files(&paths)? {
        return store::command(options, files);
    }

    let stream = check_outputs(&paths, &[options.output.as_ref()])?;
    let files = JoinedFiles::read(name, &paths)?;
    let unless_script = |failure| misplaced_script(name, &files.text).unwrap_or(failure);
    let (mut log, reading) = load_log(&files, options).map_err(unless_script)?;
    if !log.has_events() {
        let reason = why_no_events(&log, options);
        return Err(unless_script(input_error(format!(
            "{name}: this log has no events: {reason}"
        ))));
    }

    if is_script_file(BUILT_IN, name, &files.text) {
        warn_about(
            name,
            ["read as a log; if it is a script, use lightcone run or lightcone render"],
        );
    }
    if let Some(word) = &options.band {
        set_bands(&mut log, word)?;
    }
    warn_about(
        name,
        log.prefix_warning()
            .into_iter()
            .chain(notes::about_order(&log)),
    );
    print_log_warnings(&files, &log);
    warn_about(name, notes::about_reading(&log, reading.as_ref()));

    if let Some(out) = &options.output {
        let selected = selected_execution(&log, options)?;
        let doubts = reading
            .as_ref()
            .map(Reading::figure_notes)
            .unwrap_or_default();
        options
            .figure
            .write(selected, name, &files.starts, doubts, out)?;
    }

    let lines = log
        .executions
        .iter()
        .map(|execution| summary_json(execution).end() + "\n");
    stream.print(&String::from_iter(lines))
}

fn why_no_events(log: &ParsedLog, options: &Options) -> String {
    let first = log
        .executions
        .iter()
        .find_map(|execution| execution.impossible.first());
    match (first, &options.process) {
        (Some(warning), _) => format!("line {}: {}", warning.line, warning.what),
        (None, Some(word)) => format!("--process {} matches no line", shell_quote(word)),
        (None, None) => "the expression matches nothing".into(),
    }
}

/// The execution that `--execution` chooses, counted from 1.
fn selected_execution<'a>(log: &'a ParsedLog, options: &Options) -> Result<&'a Execution, Failure> {
    let number = options.execution;
    if let Some(execution) = log.executions.get(number as usize - 1) {
        return Ok(execution);
    }
    let name = &options.log;
    let count = log.executions.len();
    let noun = if count == 1 {
        "execution"
    } else {
        "executions"
    };
    Err(input_error(format!(
        "--execution: {name} has only {count} {noun}, not {number}"
    )))
}

fn set_bands(log: &mut ParsedLog, word: &str) -> Result<(), Failure> {
    let shown = if word == "none" { "" } else { word };
    log.executions
        .iter_mut()
        .for_each(|execution| execution.set_bands(shown));
    if shown.is_empty()
        || log
            .executions
            .iter()
            .any(|execution| !execution.bands.is_empty())
    {
        return Ok(());
    }
    let words = log
        .executions
        .first()
        .map(Execution::band_words)
        .unwrap_or_default();
    let advice = if words.is_empty() {
        String::new()
    } else {
        format!("; try {}", words.join(", "))
    };
    Err(input_error(format!(
        "--band: no line has a value for {}{advice}",
        shell_quote(word)
    )))
}

fn print_log_warnings(files: &JoinedFiles, log: &ParsedLog) {
    if let Some((line, count)) = log.left_over {
        let subject = match count {
            1 => "this line is".into(),
            2 => "this line and 1 other are".into(),
            _ => format!("this line and {} others are", count - 1),
        };
        warn(format!(
            "{}: {subject} not part of any event",
            files.locate(line, "")
        ));
    }
    for (n, execution) in log.executions.iter().enumerate() {
        print_warnings(files, n + 1, log.executions.len(), execution);
    }
}

/// Runs `work`, and exits the program on timeout: a user's expression may backtrack indefinitely.
fn with_timeout<T>(work: impl FnOnce() -> T) -> T {
    let (done, finished) = mpsc::channel::<()>();
    thread::spawn(move || {
        if finished.recv_timeout(REGEX_TIMEOUT) == Err(RecvTimeoutError::Timeout) {
            let seconds = REGEX_TIMEOUT.as_secs();
            warn(format!(
                "parsing timed out after {seconds} s; check for nested repetition such as (a+)+"
            ));
            process::exit(2);
        }
    });
    let result = work();
    drop(done);
    result
}

/// Reads the log without its colours, unless the user's expression matches only with them.
fn load_log(
    files: &JoinedFiles,
    options: &Options,
) -> Result<(ParsedLog, Option<Reading>), Failure> {
    let name = &options.log;
    let text = &files.text;
    // With an expression or a word for the process, the user has said what the file is.
    let is_described = options.parser.is_some() || options.process.is_some();
    if let Some(kind) =
        FileKind::detect(text).filter(|kind| *kind != FileKind::Spans && !is_described)
    {
        bail!("{name}: {}", kind.explain());
    }
    let Some(plain) = strip_ansi_escapes(text) else {
        return parse_log(files, text, options);
    };
    let (log, reading) = parse_log(files, &plain, options)?;
    if !log.has_events() {
        return parse_log(files, text, options);
    }
    warn_about(name, ["skipped terminal colour codes"]);
    Ok((log, reading))
}

/// Parses with `--parser`, the expression in the log's first line, or a detected format.
fn parse_log(
    files: &JoinedFiles,
    text: &str,
    options: &Options,
) -> Result<(ParsedLog, Option<Reading>), Failure> {
    let name = &options.log;
    let mut corrections = Corrections::default();
    for (part, rule) in
        LinePart::ALL
            .into_iter()
            .zip([&options.process, &options.time, &options.clock])
    {
        corrections.set(part, rule.as_deref());
    }
    let regex = |origin: &str, source: &str| Regex::new(source).context(origin);
    let mut delimiter = options
        .delimiter
        .as_deref()
        .map(|source| regex("--delimiter", source))
        .transpose()?;

    if let Some(source) = &options.parser {
        let parser = LogParser::new(source).context("--parser")?;
        let log = with_timeout(|| read_log(text, 1, &parser, delimiter.as_ref()));
        return Ok((log, None));
    }

    // The file's own expression applies unless the user says where the parts of a line are.
    if corrections == Corrections::default()
        && let Some(shiviz_file) = ShivizFile::parse(text)
    {
        let parser = LogParser::new(shiviz_file.parser).context(format!("{name}: line 1"))?;
        if let Some(source) = shiviz_file.delimiter
            && delimiter.is_none()
        {
            delimiter = Some(regex(&format!("{name}: line 2"), &source)?);
        }
        let log = with_timeout(|| {
            read_log(
                shiviz_file.log,
                ShivizFile::LINE,
                &parser,
                delimiter.as_ref(),
            )
        });
        return Ok((log, None));
    }

    if delimiter.is_none()
        && let Some(imported) = import_log(text, &files.starts, &corrections)
    {
        return Ok((imported.log, Some(imported.reading)));
    }

    let parser = match LogFormat::detect_in_files(text, files.starts.len()) {
        Some(format) => LogParser::Known(format),
        None => LogParser::detect(text).context(name)?,
    };
    Ok((read_log(text, 1, &parser, delimiter.as_ref()), None))
}

fn summary_json(execution: &Execution) -> JsonObject {
    let pairs = execution.pairs();
    let mut o = JsonObject::new();
    o.int("hosts", execution.hosts.len() as u64)
        .int("events", execution.events.len() as u64);
    o.int("happens_before_pairs", pairs.happens_before)
        .int("concurrent_pairs", pairs.concurrent);
    if execution.clocks == ClockKind::Inferred {
        o.int("undecided_pairs", pairs.open)
            .int("inferred_messages", execution.inferred.len() as u64);
    }
    o
}

/// Warns about missing events and impossible clocks.
fn print_warnings(files: &JoinedFiles, number: usize, total: usize, execution: &Execution) {
    let name = &files.name;
    let prefix = match (total, execution.label.as_str()) {
        (1, _) => String::new(),
        (_, "") => format!("execution {number}: "),
        (_, label) => format!("execution {number} ({label}): "),
    };

    match execution.clocks {
        ClockKind::Vector | ClockKind::Messages | ClockKind::Inferred => {}
        ClockKind::Lamport => warn(format!(
            "{name}: {prefix}Lamport clocks alone leave happened-before undecided for {} of the \
             event pairs",
            execution.pairs().open
        )),
    }
    print_first_warnings(files, &prefix, &execution.gaps);
    print_first_warnings(files, &prefix, &execution.impossible);
}

/// Prints up to [`WARNINGS_MAX`] warnings, and the number of the others.
fn print_first_warnings(files: &JoinedFiles, prefix: &str, warnings: &[Warning]) {
    for warning in warnings.iter().take(WARNINGS_MAX) {
        let place = files.locate(warning.line, prefix);
        warn(format!("{place}: {}", warning.what));
    }
    if warnings.len() > WARNINGS_MAX {
        let more = warnings.len() - WARNINGS_MAX;
        warn(format!(
            "{}: {prefix}and {more} more like these",
            files.name
        ));
    }
}
