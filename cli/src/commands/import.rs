//! `lightcone import`.

use crate::input::{file_name, read_text, warn_about};
use crate::option_parsers::{number, one_of, theme};
use crate::output::check_outputs;
use crate::picture;
use crate::terminal::{Failure, input_error, warn};
use lightcone_core::base::decode::{normalize_lines, strip_ansi_escapes};
use lightcone_core::base::json::JsonObject;
use lightcone_core::diagram::theme::Theme;
use lightcone_core::diagram::{Axis, lay_out_log, svg};
use lightcone_core::file_kind::FileKind;
use lightcone_core::log_import::{ClockKind, Execution, LogParser, ParsedLog, Regex, ShivizFile, Warning, read_log};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;
use std::{process, thread};

/// Maximum number of warnings per kind and execution. Further ones usually have the same cause.
const WARNINGS_MAX: usize = 20;
const ORDER_FROM_MESSAGES: &str = "no vector clocks, so the order is inferred only from messages with ids";
/// Time limit for a user's regular expression.
const REGEX_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(clap::Args)]
#[command(after_help = "\
Prints one JSON object per execution. Timestamps and other prefixes are skipped, and gzip files are read. As in ShiViz, the log may have its parser on the first line and its delimiter on the second.

Example:
  lightcone import server.log -o server.svg")]
pub(crate) struct Options {
    /// A log in the style of ShiViz or GoVector, JSON lines with host, clock and event, a trace from OpenTelemetry,
    /// Jaeger or Zipkin, or - for standard input
    #[arg(value_hint = clap::ValueHint::FilePath)]
    log: String,
    /// A JavaScript regular expression with the groups host, clock and event [default: detected]
    #[arg(long, value_name = "REGEX")]
    parser: Option<String>,
    /// A regular expression that separates executions
    #[arg(long, value_name = "REGEX")]
    delimiter: Option<String>,
    /// Draw the space-time diagram (- for standard output)
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    format: picture::FormatOption,
    /// Which execution to draw
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = number(1, usize::MAX as u64))]
    execution: u64,
    /// Axis type; order is logical; story collapses periods without messages
    #[arg(long, default_value = "logical")]
    #[arg(value_parser = one_of(["logical", "order", "story"], [Axis::Logical, Axis::Logical, Axis::Story]))]
    axis: Axis,
    /// Colour theme
    #[arg(long, default_value = "light", value_parser = theme())]
    theme: Theme,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let name = &options.log;
    let stream = check_outputs([name], &[options.output.as_ref()])?;
    let log = load_log(name, options)?;
    if !log.has_events() {
        let first = log.executions.iter().find_map(|execution| execution.impossible.first());
        let reason =
            first.map_or_else(|| "the expression matches nothing".into(), |r| format!("line {}: {}", r.line, r.what));
        return Err(input_error(format!("{name}: this log has no events: {reason}")));
    }
    warn_about(name, log.prefix_warning());
    if let Some((line, count)) = log.left_over {
        warn(format!("{name}: line {line}: {} not part of any event", format_line_count(count)));
    }
    // A file of traces may have thousands of executions.
    let has_only_messages = log.executions.iter().all(|execution| execution.clocks == ClockKind::Messages);
    if has_only_messages {
        warn_about(name, [ORDER_FROM_MESSAGES]);
    }
    for (n, execution) in log.executions.iter().enumerate() {
        print_warnings(name, n + 1, log.executions.len(), execution, has_only_messages);
    }
    if let Some(out) = &options.output {
        let count = log.executions.len();
        let selected = log.executions.get(options.execution as usize - 1).ok_or_else(|| {
            let noun = if count == 1 { "execution" } else { "executions" };
            input_error(format!("--execution: {name} has only {count} {noun}, not {}", options.execution))
        })?;
        write_figure(selected, name, out, options)?;
    }
    let lines: Vec<String> = log.executions.iter().map(summary_json).collect();
    stream.print(&(lines.join("\n") + "\n"))
}

fn write_figure(execution: &Execution, name: &str, out: &Path, options: &Options) -> Result<(), Failure> {
    let title = match execution.label.as_str() {
        "" => file_name(name),
        label => label.to_string(),
    };
    let (scene, theme) = (lay_out_log(execution, options.axis == Axis::Story), options.theme);
    picture::save(out, options.format.for_path(out)?, &scene, theme, &title, || {
        svg::write_log(&scene, execution, theme, &title)
    })
}

fn format_line_count(count: usize) -> String {
    match count {
        1 => "this line is".into(),
        2 => "this line and 1 other are".into(),
        _ => format!("this line and {} others are", count - 1),
    }
}

/// Runs `work`, and exits the program on timeout: a user's expression may backtrack indefinitely.
fn with_timeout<T>(work: impl FnOnce() -> T) -> T {
    let (done, finished) = mpsc::channel::<()>();
    thread::spawn(move || {
        if finished.recv_timeout(REGEX_TIMEOUT) == Err(RecvTimeoutError::Timeout) {
            let seconds = REGEX_TIMEOUT.as_secs();
            warn(format!("parsing timed out after {seconds} s; check for nested repetition such as (a+)+"));
            process::exit(2);
        }
    });
    let result = work();
    drop(done);
    result
}

/// Reads the log without its colours, unless the user's expression matches only with them.
fn load_log(name: &str, options: &Options) -> Result<ParsedLog, Failure> {
    let text = read_text(name)?;
    // With an expression, the user has said what the file is.
    if let Some(kind) = FileKind::detect(&text).filter(|kind| *kind != FileKind::Spans && options.parser.is_none()) {
        return Err(input_error(format!("{name}: {}", kind.explain())));
    }
    let text = normalize_lines(&text);
    let Some(plain) = strip_ansi_escapes(&text) else { return parse_log(name, &text, options) };
    let log = parse_log(name, &plain, options)?;
    if !log.has_events() {
        return parse_log(name, &text, options);
    }
    warn_about(name, ["skipped terminal colour codes"]);
    Ok(log)
}

/// Parses with `--parser`, the expression in the log's first line, or a detected format.
fn parse_log(name: &str, text: &str, options: &Options) -> Result<ParsedLog, Failure> {
    let regex = |origin: &str, source: &str| Regex::new(source).map_err(|e| input_error(format!("{origin}: {e}")));
    let mut delimiter = options.delimiter.as_deref().map(|source| regex("--delimiter", source)).transpose()?;
    if let Some(source) = &options.parser {
        let parser = LogParser::new(source).map_err(|e| input_error(format!("--parser: {e}")))?;
        return Ok(with_timeout(|| read_log(text, 1, &parser, delimiter.as_ref())));
    }
    if let Some(shiviz_file) = ShivizFile::parse(text) {
        let parser = LogParser::new(shiviz_file.parser).map_err(|e| input_error(format!("{name}: line 1: {e}")))?;
        if let Some(source) = shiviz_file.delimiter.filter(|_| delimiter.is_none()) {
            delimiter = Some(regex(&format!("{name}: line 2"), &source)?);
        }
        return Ok(with_timeout(|| read_log(shiviz_file.log, ShivizFile::LINE, &parser, delimiter.as_ref())));
    }
    let parser = LogParser::detect(text).map_err(|e| input_error(format!("{name}: {e}")))?;
    Ok(read_log(text, 1, &parser, delimiter.as_ref()))
}

fn summary_json(execution: &Execution) -> String {
    let pairs = execution.pairs();
    let mut o = JsonObject::new();
    o.int("hosts", execution.hosts.len() as u64).int("events", execution.events.len() as u64);
    o.int("happens_before_pairs", pairs.happens_before).int("concurrent_pairs", pairs.concurrent);
    o.end()
}

/// Warns about missing events and impossible clocks.
fn print_warnings(name: &str, number: usize, total: usize, execution: &Execution, is_order_explained: bool) {
    let prefix = match (total, execution.label.as_str()) {
        (1, _) => String::new(),
        (_, "") => format!("execution {number}: "),
        (_, label) => format!("execution {number} ({label}): "),
    };
    let print_all = |warnings: &[Warning]| {
        for warning in warnings.iter().take(WARNINGS_MAX) {
            warn(format!("{name}: {prefix}line {}: {}", warning.line, warning.what));
        }
        if let Some(more) = warnings.len().checked_sub(WARNINGS_MAX).filter(|more| *more > 0) {
            warn(format!("{name}: {prefix}and {more} more like these"));
        }
    };
    match execution.clocks {
        ClockKind::Vector => {}
        ClockKind::Messages if is_order_explained => {}
        ClockKind::Messages => warn(format!("{name}: {prefix}{ORDER_FROM_MESSAGES}")),
        ClockKind::Lamport => warn(format!(
            "{name}: {prefix}Lamport clocks alone leave happened-before undecided for {} of the event pairs",
            execution.pairs().open
        )),
    }
    print_all(&execution.gaps);
    print_all(&execution.impossible);
}
