//! Turns the lines of a log without clocks into events.

use super::builder::{ExecutionBuilder, RawEvent};
use super::{ParsedLog, push_execution};
use crate::clockless::{
    PREFIX_FIELD, ProcessChoice, ProcessFinder, ProcessRule, TIME_FIELD, TableColumns, guess_processes, message_range,
};
use crate::format::{clock_like_value, parse_separator, range_in};
use crate::matches::ExecutionMatches;
use std::collections::BTreeSet;

/// What the user can say about a log without clocks.
#[derive(Clone, Debug, Default)]
pub struct ClocklessOptions<'a> {
    /// `None` guesses.
    pub process: Option<ProcessRule>,
    /// The name and first line of each file that the log was joined from.
    pub files: &'a [(String, usize)],
}

/// The rules that fit a log, best first.
fn process_choices(text: &str, files: &[&str]) -> Vec<ProcessChoice> {
    let mut choices = guess_processes(text);
    if files.len() > 1 {
        let examples = files[..files.len().min(3)].join(", ") + if files.len() > 3 { ", …" } else { "" };
        // A rule that finds only one name in several files has probably found a peer.
        let better = choices.iter().take_while(|choice| choice.is_likely && choice.has_several()).count();
        choices.insert(better, ProcessChoice { rule: ProcessRule::File, examples, is_likely: true });
    }
    choices
}

/// A name for each file's process: the file's own, or its folder's if two are equal, as with `n1/out.log` and `n2/out.log`.
fn file_names(files: &[(String, usize)]) -> Vec<&str> {
    let parent = |path| str::rsplit(path, ['/', '\\']).nth(1).unwrap_or(path);
    let are_distinct = |names: &Vec<&str>| names.iter().collect::<BTreeSet<_>>().len() == names.len();
    let stems = || files.iter().map(|(path, _)| file_stem(path)).collect();
    let parents = files.iter().map(|(path, _)| parent(path)).collect();
    [stems(), parents].into_iter().find(are_distinct).unwrap_or_else(stems)
}

fn file_stem(path: &str) -> &str {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path).trim_end_matches(".gz");
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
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
    let (header, column) = (text.lines().next().unwrap_or_default(), options.process.as_ref().map(ToString::to_string));
    if let Some(columns) = TableColumns::from_header(header, column.as_deref()) {
        return super::table::read(text, first_line, columns);
    }
    let file_names = file_names(options.files);
    let mut choices = process_choices(text, &file_names);
    let Some(rule) = options.process.clone().or_else(|| Some(choices.first()?.rule.clone())) else {
        return ParsedLog::default();
    };
    let mut finder = ProcessFinder::new(text, rule.clone());
    let parts = parts.unwrap_or_else(|| split_executions(text, &mut finder));
    let mut log = ParsedLog { ignored_clocks: clock_like_value(text), ..ParsedLog::default() };
    let mut lines = super::LineCounter { text, offset: 0, line: first_line };
    for part in parts {
        let mut builder = ExecutionBuilder::default();
        for line in text[part.range].lines().filter(|line| line.contains(char::is_alphanumeric)) {
            let number = lines.line_at(range_in(text, line).start);
            let time = finder.timestamps.find(line);
            let file = || file_names[..options.files.partition_point(|(_, first)| *first <= number)].last();
            let found = if rule == ProcessRule::File { file().map(|name| (0..0, *name)) } else { finder.find(line) };
            let Some((name, host)) = found else {
                if test_boundary(line).is_none() && parse_separator(line).is_none() {
                    log.left_over.get_or_insert((number, 0)).1 += 1;
                }
                continue;
            };
            let from = time.as_ref().map_or(0, |time| time.end);
            let message = message_range(line, from, name);
            let prefix = line.get(from..message.start).unwrap_or_default().trim_start_matches(']').trim();
            let has_more = prefix.trim_matches(|c: char| !c.is_alphanumeric()) != host && !prefix.is_empty();
            let fields = time
                .map(|time| (TIME_FIELD, &line[time]))
                .into_iter()
                .chain(has_more.then_some((PREFIX_FIELD, prefix)));
            builder.add_event(RawEvent {
                line: number,
                host,
                text: line[message].into(),
                fields: fields.map(|(name, value)| (name.into(), value.into())).collect(),
                ..RawEvent::default()
            });
        }
        push_execution(&mut log, builder, part.label);
    }
    if !choices.iter().any(|choice| choice.rule == rule) {
        let hosts = log.executions.iter().flat_map(|execution| &execution.hosts).take(3);
        let examples = hosts.map(String::as_str).collect::<Vec<_>>().join(", ");
        choices.push(ProcessChoice { rule: rule.clone(), examples, is_likely: false });
    }
    (log.process_rule, log.process_choices) = (Some(rule), choices);
    log
}

/// A line that `go test` or the tester of MIT's course prints around each test.
enum TestBoundary<'a> {
    Start(&'a str),
    End,
}

fn test_boundary(line: &str) -> Option<TestBoundary<'_>> {
    let line = line.trim();
    if ["... Passed", "--- PASS", "--- FAIL"].iter().any(|start| line.starts_with(start)) {
        return Some(TestBoundary::End);
    }
    let title = line.strip_suffix("...").filter(|_| line.starts_with("Test (") || line.starts_with("Test: "));
    title.or_else(|| line.strip_prefix("=== RUN")).map(|title| TestBoundary::Start(title.trim()))
}

/// Splits after each test, because its processes start writing before its title is printed.
fn split_executions(text: &str, finder: &mut ProcessFinder) -> Vec<ExecutionMatches> {
    let mut parts = Vec::new();
    let mut part = ExecutionMatches::default();
    // Whether the label comes from `=== RUN`, which the course's own title follows.
    let mut may_be_renamed = false;
    for line in text.lines() {
        let start = range_in(text, line).start;
        // Students also frame important events with equals signs.
        let separator = || parse_separator(line).filter(|label| !label.is_empty() && finder.find(label).is_none());
        let (ends_part, label) = match (test_boundary(line), separator) {
            (Some(TestBoundary::End), _) => (!part.label.is_empty(), ""),
            (Some(TestBoundary::Start(title)), _) => {
                let is_run = line.starts_with('=');
                let ends_part = !part.label.is_empty() && (is_run || !may_be_renamed);
                may_be_renamed = is_run;
                (ends_part, title)
            }
            (None, mut separator) => match separator() {
                Some(label) => (true, label),
                None => continue,
            },
        };
        if ends_part {
            part.range.end = start;
            parts.push(std::mem::replace(
                &mut part,
                ExecutionMatches { range: start..start, ..ExecutionMatches::default() },
            ));
        }
        part.label = label.into();
    }
    // Processes may go on writing after the last test.
    match parts.last_mut().filter(|_| part.label.is_empty()) {
        Some(last) => last.range.end = text.len(),
        None => parts.push(ExecutionMatches { range: part.range.start..text.len(), ..part }),
    }
    parts
}
