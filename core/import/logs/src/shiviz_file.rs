//! ShiViz upload files: the parser expression on line 1, the execution delimiter on line 2, then
//! the log.

use super::format::{EVENT_FIRST, GOVECTOR, LogFormat, ONE_LINE};
use super::regex::is_log_expression;

/// Common ShiViz expressions, each with the built-in format that usually matches the same events.
const COMMON_EXPRESSIONS: [(&str, LogFormat); 5] = [
    (
        r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})",
        LogFormat::EventFirst,
    ),
    (
        r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)",
        LogFormat::HostFirst,
    ),
    (EVENT_FIRST, LogFormat::EventFirst),
    (GOVECTOR, LogFormat::HostFirst),
    (ONE_LINE, LogFormat::OneLine),
];

/// The parts of a ShiViz upload file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShivizFile<'a> {
    /// The expression that matches events.
    pub parser: &'a str,
    /// The expression that separates executions. As in ShiViz, it matches whole lines only.
    pub delimiter: Option<String>,
    /// The log, whose lines are counted from [`ShivizFile::LINE`] on.
    pub log: &'a str,
}

impl<'a> ShivizFile<'a> {
    /// The line of the file in which the log begins.
    pub const LINE: usize = 3;

    /// Splits a file; `None` unless its first line is a log expression.
    pub fn parse(text: &'a str) -> Option<ShivizFile<'a>> {
        let (parser, rest) = text.split_once('\n').unwrap_or((text, ""));
        let (delimiter, log) = rest.split_once('\n').unwrap_or((rest, ""));
        let delimiter = Some(delimiter.trim())
            .filter(|delimiter| !delimiter.is_empty())
            .map(anchor_to_line);
        is_log_expression(parser).then(|| ShivizFile {
            parser: parser.trim(),
            delimiter,
            log,
        })
    }
}

/// Anchors an expression at both ends of a line.
fn anchor_to_line(source: &str) -> String {
    let is_anchored = source.starts_with('^') && source.ends_with('$') && !source.contains('|');
    if is_anchored {
        source.into()
    } else {
        format!("^(?:{source})$")
    }
}

/// The built-in format that usually replaces this expression. If it leaves lines unmatched, run the
/// expression.
pub fn equivalent_format(expression: &str) -> Option<LogFormat> {
    COMMON_EXPRESSIONS
        .iter()
        .find(|(common, _)| *common == expression.trim())
        .map(|(_, format)| *format)
}
