//! ShiViz upload files: the parser expression on line 1, the execution delimiter on line 2, then the log.

use super::expression::is_expression;
use super::form::{EVENT_FIRST, Form, GOVECTOR, ONE_LINE};

/// Common ShiViz expressions, each with the built-in format that usually matches the same events.
const USUAL: [(&str, Form); 5] = [
    (r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})", Form::EventFirst),
    (r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)", Form::HostFirst),
    (EVENT_FIRST, Form::EventFirst),
    (GOVECTOR, Form::HostFirst),
    (ONE_LINE, Form::OneLine),
];

/// The parts of a ShiViz upload file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Upload<'a> {
    /// The expression that matches events.
    pub parser: &'a str,
    /// The expression that separates executions. As in ShiViz, it matches whole lines only.
    pub delimiter: Option<String>,
    /// The log, whose lines are counted from [`Upload::LINE`] on.
    pub log: &'a str,
}

impl<'a> Upload<'a> {
    /// The line of the file in which the log begins.
    pub const LINE: usize = 3;

    /// Splits a file; `None` unless its first line is a log expression.
    pub fn of(text: &'a str) -> Option<Upload<'a>> {
        let (parser, rest) = text.split_once('\n').unwrap_or((text, ""));
        let (delimiter, log) = rest.split_once('\n').unwrap_or((rest, ""));
        let delimiter = Some(delimiter.trim()).filter(|delimiter| !delimiter.is_empty()).map(whole_line);
        is_expression(parser).then(|| Upload { parser: parser.trim(), delimiter, log })
    }
}

/// Anchors an expression at both ends of a line.
fn whole_line(source: &str) -> String {
    let is_anchored = source.starts_with('^') && source.ends_with('$') && !source.contains('|');
    if is_anchored { source.into() } else { format!("^(?:{source})$") }
}

/// The built-in format that usually replaces this expression. If it leaves lines unmatched, run the expression.
pub fn usual_form(expression: &str) -> Option<Form> {
    USUAL.iter().find(|(usual, _)| *usual == expression.trim()).map(|(_, form)| *form)
}
