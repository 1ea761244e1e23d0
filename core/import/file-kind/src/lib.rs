//! Says what a text seems to be, so that a file in the wrong place gets one sentence and not a
//! parser's complaint.
//!
//! Binary files never get here: [`decode`](lightcone_base::decode) names them.

mod json;
mod text;

use lightcone_base::decode::{normalize_lines, truncate_to_bytes};
use lightcone_consistency::{is_history, parse_with_best_model};
use lightcone_log_import::{LogFormat, ShivizFile, has_json_events, has_spans};
use lightcone_scenario::Labs;
use lightcone_script as script;

/// Bytes at the start of a text in which the keys of a scenario must appear.
const SCENARIO_BYTES: usize = 4_000;
/// Bytes at the start of a text that show any other kind.
const HEAD_BYTES: usize = 20_000;

const USE_A_LOG: &str =
    "use a log with one event on each line, or a trace from OpenTelemetry, Jaeger or Zipkin";

/// A kind of text other than a line-based log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    Scenario,
    /// An SVG image, which may contain a scenario.
    Svg,
    /// Python source code.
    Program,
    History,
    MemoryTrace,
    /// A distributed trace, which is opened as a log.
    Spans,
    /// Valid JSON of no known shape.
    Json,
    /// A format that Lightcone does not read.
    Unsupported {
        name: &'static str,
        advice: &'static str,
    },
}

impl FileKind {
    /// What a text seems to be, or `None` if it may be a line-based log.
    ///
    /// Call this before [`LogFormat::detect`], which finds process names in almost any text.
    pub fn detect(text: &str) -> Option<FileKind> {
        let head = normalize_lines(truncate_to_bytes(text, HEAD_BYTES));
        let head = head.trim_start();
        if ShivizFile::parse(head).is_some() {
            return None;
        }
        if let Some(kind) = text::markup(head) {
            return Some(kind);
        }
        let kind = text::source_code(head)
            .or_else(|| is_scenario(text).then_some(FileKind::Scenario))
            .or_else(|| has_spans(text).then_some(FileKind::Spans))
            .or_else(|| is_history(text).then_some(FileKind::History))
            .or_else(|| json::detect(text, head))
            .or_else(|| text::data(head))?;
        // Clocks are stronger evidence than a few words or the shape of the lines, but JSON values
        // can look like them.
        let has_clocks = match LogFormat::detect(head) {
            Some(
                LogFormat::HostFirst | LogFormat::EventFirst | LogFormat::OneLine | LogFormat::Tlc,
            ) => !head.starts_with(['{', '`', '/']),
            Some(LogFormat::Embedded(_)) => kind == FileKind::MemoryTrace,
            Some(LogFormat::JsonLines) => {
                has_json_events(head)
                    && (kind != FileKind::History || parse_with_best_model(text).is_err())
            }
            _ => false,
        };
        (!has_clocks).then_some(kind)
    }

    /// One sentence that says what the file seems to be, and what to do with it.
    pub fn explain(self) -> String {
        let (name, advice) = match self {
            FileKind::Scenario => ("a scenario", "run it with lightcone run"),
            FileKind::Svg => (
                "an SVG image",
                "if Lightcone drew it from a run, replay it with lightcone run",
            ),
            FileKind::Program => (
                "a Python program",
                "open it as a .py file in the page or with lightcone run",
            ),
            FileKind::History => ("a history of operations", "check it with lightcone history"),
            FileKind::MemoryTrace => (
                "a memory trace",
                "open the file in the page or with lightcone memory-trace",
            ),
            FileKind::Spans => (
                "a trace from OpenTelemetry, Jaeger or Zipkin",
                "draw it with lightcone import",
            ),
            FileKind::Json => (
                "JSON, but not a log, trace, history or scenario",
                "convert it to OTLP JSON, or to objects with the keys host and event",
            ),
            FileKind::Unsupported { name, advice } => (name, advice),
        };
        format!("this seems to be {name}: {advice}")
    }
}

const fn unsupported(name: &'static str, advice: &'static str) -> FileKind {
    FileKind::Unsupported { name, advice }
}

/// Whether a text is meant as a scenario, even if it has a comment, curly quotes or a Markdown
/// fence.
pub fn is_scenario(text: &str) -> bool {
    let quoted = || truncate_to_bytes(text, SCENARIO_BYTES).split(['"', '“', '”', '„', '\'']);
    quoted().any(|word| word == "lightcone/1")
        || ["format", "lab"]
            .iter()
            .all(|key| quoted().any(|word| word == *key))
}

/// Whether a text that was given in the place of a scenario is to be compiled as a script, not
/// parsed as JSON or SVG.
pub fn may_be_script(labs: Labs, text: &str) -> bool {
    let first = text
        .trim_start_matches('\u{feff}')
        .trim_start()
        .chars()
        .next();
    let is_plain = first.is_some_and(|first| !"{[</".contains(first)) && !is_scenario(text);
    is_plain || script::is_script(labs, text)
}

/// Whether a file is a script, by its content or else by its name.
pub fn is_script_file(labs: Labs, name: &str, text: &str) -> bool {
    let extension = name.rsplit_once('.').unwrap_or_default().1.to_lowercase();
    let has_extension = [script::EXTENSION, "mmd", "puml"].contains(&extension.as_str());
    let seems_script =
        script::is_script(labs, text) || (has_extension && may_be_script(labs, text));

    // A textbook's history has rows too.
    let is_textbook_history = || {
        is_history(text)
            && parse_with_best_model(text).is_ok_and(|(_, history)| !history.has_real_time())
    };
    seems_script && !is_textbook_history()
}
