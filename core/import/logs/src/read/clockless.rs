//! Turns the lines of a log without vector clocks into events.

use super::builder::{ExecutionBuilder, RawEvent};
use super::lines::{Lines, LogText};
use super::parsed_log::ParsedLog;
use crate::clockless::{Action, ProcessRule};
use crate::corrections::{Corrections, LinePart};
use crate::format::clock_like_value;
use crate::matches::ExecutionMatches;

/// What the user can say about a log without clocks.
#[derive(Clone, Debug, Default)]
pub struct ClocklessOptions<'a> {
    /// `None` guesses.
    pub process: Option<ProcessRule>,
    /// The name and first line of each file that the log was joined from.
    pub files: &'a [(String, usize)],
}

/// Reads a log without clocks. Each test in the output of `go test` is an execution.
pub fn read_without_clocks(text: &str, options: &ClocklessOptions<'_>) -> ParsedLog {
    read_parts(text, 1, options, None)
}

/// Reads the given parts of a log as executions, or else finds them.
pub(super) fn read_parts(
    text: &str,
    first_line: usize,
    options: &ClocklessOptions<'_>,
    parts: Option<Vec<ExecutionMatches>>,
) -> ParsedLog {
    let mut corrections = Corrections::default();
    corrections.set(
        LinePart::Process,
        options.process.as_ref().map(ToString::to_string).as_deref(),
    );
    if let Some(log) = super::table::read(text, first_line, &corrections) {
        return log;
    }

    let source = LogText::new(text, first_line, options.files, &corrections);
    let Some(rule) = options
        .process
        .clone()
        .or_else(|| Some(source.choices.first()?.rule.clone()))
    else {
        return ParsedLog::default();
    };
    let mut lines = source.lines(rule);
    lines.parts = parts.unwrap_or(lines.parts);
    read_lines(&source, &mut lines)
}

/// Makes an event of each line that has a process.
pub(crate) fn read_lines(source: &LogText<'_>, lines: &mut Lines<'_>) -> ParsedLog {
    let clock_rule = source.corrections.value_rule(LinePart::Clock);
    let log = lines.read_executions(source, |lines, hosts| {
        let mut builder = ExecutionBuilder::default();
        let mut lamport_clocks = vec![0; hosts.len()];
        let mut follows_time = false;
        for line in lines {
            let is_indented = line.text.starts_with(char::is_whitespace);
            if line.time.is_some() || !is_indented {
                follows_time = line.time.is_some();
            }
            let Some(host) = line.host else { continue };
            // The lines of a stack trace, or other details of the event above. They are reported
            // with the lines that are left over.
            let says_nothing = line.name.is_none() && Action::of(line.text).is_none();
            if is_indented && line.time.is_none() && follows_time && says_nothing {
                continue;
            }
            line.is_used = true;

            if let Some(rule) = clock_rule
                && let Some(number) = rule.find_number(line.text)
                && let Ok(value) = line.text[number.clone()].parse()
            {
                line.clock = Some(number);
                // Several lines may describe one tick.
                if lamport_clocks[host] != value {
                    lamport_clocks[host] = value;
                    builder.lamport_by_line.insert(line.number, value);
                }
            }

            let host = &hosts[host];
            let text = line.message().into();
            builder.add_event(RawEvent {
                line: line.number,
                host,
                text,
                fields: line.fields(host),
                ..RawEvent::default()
            });
        }
        builder
    });
    ParsedLog {
        ignored_clocks: if clock_rule.is_none() {
            clock_like_value(source.text)
        } else {
            None
        },
        ..log
    }
}
