//! What a file for ShiViz has before its log: the expression in its first line, and in the second one what parts executions.

use super::expression::is_expression;
use super::form::{EVENT_FIRST, Form, GOVECTOR, ONE_LINE};

/// ShiViz's own expressions, and the form that each finds as a rule.
const USUAL: [(&str, Form); 5] = [
    (r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})", Form::EventFirst),
    (r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)", Form::HostFirst),
    (EVENT_FIRST, Form::EventFirst),
    (GOVECTOR, Form::HostFirst),
    (ONE_LINE, Form::OneLine),
];

/// A file for ShiViz.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Upload<'a> {
    /// The expression.
    pub parser: &'a str,
    /// The expression that separates executions. As in ShiViz, it matches whole lines only.
    pub delimiter: Option<String>,
    /// The log, whose lines are counted from [`Upload::LINE`] on.
    pub log: &'a str,
}

impl<'a> Upload<'a> {
    /// The line of the file in which the log begins.
    pub const LINE: usize = 3;

    /// A file whose first line is an expression for logs.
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

/// The form that an expression finds as a rule; where lines are left over, only the expression itself can tell.
pub fn usual_form(expression: &str) -> Option<Form> {
    USUAL.iter().find(|(usual, _)| *usual == expression.trim()).map(|(_, form)| *form)
}
