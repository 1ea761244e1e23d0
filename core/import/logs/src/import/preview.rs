//! The first lines of a log, cut into words that the user can choose as process, time or clock.

use super::Candidate;
use crate::clock::find_clocks;
use crate::clockless::{ProcessFinder, ProcessRule, TableColumns, is_logger_word};
use crate::corrections::LinePart;
use crate::format::LogFormat;
use crate::read::lines::{Line, file_of, numbered_lines};
use crate::read::printed_clocks::rule_for_clock;
use crate::text::{numbers, range_in, split_words, word_before};
use lightcone_base::decode::truncate_to_bytes;
use lightcone_base::table::read_csv;
use lightcone_execution::Execution;
use lightcone_execution::text::{EXAMINED_BYTES, TIME_KEYS};
use std::collections::BTreeMap;
use std::ops::Range;

const LINES_MAX: usize = 12;
const FILES_MAX: usize = 4;
/// A long banner is skipped, up to this many lines above a file's first event.
const CONTEXT_LINES: usize = 2;

/// A line as it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PreviewLine {
    /// In the joined text, from 1.
    pub number: usize,
    pub is_used: bool,
    pub pieces: Vec<Piece>,
}

/// A word, time or clock, or the punctuation between them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Piece {
    pub text: String,
    /// What it was taken for.
    pub part: Option<LinePart>,
    rules: [Option<String>; 3],
}

impl Piece {
    /// The correction that takes this piece for a part, if it can be one.
    pub fn rule(&self, part: LinePart) -> Option<&str> {
        self.rules[part as usize].as_deref()
    }

    fn plain(text: &str) -> Piece {
        Piece {
            text: text.into(),
            ..Piece::default()
        }
    }
}

pub(super) fn first_lines(
    text: &str,
    files: &[(String, usize)],
    candidate: &Candidate<'_>,
) -> Vec<PreviewLine> {
    let mut first_events: BTreeMap<usize, usize> = BTreeMap::new();
    for event in candidate
        .log
        .executions
        .iter()
        .flat_map(|execution| &execution.events)
    {
        let first = first_events
            .entry(file_of(files, event.line))
            .or_insert(event.line);
        *first = event.line.min(*first);
    }
    let mut counts = [0; FILES_MAX];
    let is_shown = |(number, _): &(usize, &str)| {
        let file = file_of(files, *number);
        let has_started = first_events
            .get(&file)
            .is_none_or(|first| number + CONTEXT_LINES >= *first);
        if !has_started || file >= FILES_MAX {
            return false;
        }
        counts[file] += 1;
        counts[file] <= LINES_MAX / files.len().clamp(1, FILES_MAX)
    };
    let splitter = Splitter {
        finder: ProcessFinder::new(text, ProcessRule::Numbered),
        table: TableColumns::find_header(text, None),
    };
    let preview = |(number, text)| match candidate
        .lines
        .binary_search_by_key(&number, |line| line.number)
    {
        Ok(index) => splitter.split(&candidate.lines[index]),
        Err(_) => splitter.split(&locate_parts(number, text, candidate)),
    };
    numbered_lines(text, 1)
        .filter(is_shown)
        .take(LINES_MAX)
        .map(preview)
        .collect()
}

/// Finds the parts of an event in its line again. The parsers of fixed formats do not keep their
/// places.
fn locate_parts<'a>(number: usize, text: &'a str, candidate: &Candidate<'_>) -> Line<'a> {
    let mut line = Line {
        number,
        text,
        ..Line::default()
    };

    // All lines before the first left-over one were understood.
    let log = &candidate.log;
    line.is_used = log.has_events() && log.left_over.is_none_or(|(first, _)| number < first);

    for execution in &log.executions {
        for (n, event) in execution.events.iter().enumerate() {
            if event.line == number {
                line.is_used = true;
                locate_event(&mut line, execution, n, candidate);
            } else if event.line.abs_diff(number) == 1 {
                // A description may have a line of its own, above or below its clock.
                line.is_used |= !event.text.is_empty() && text.ends_with(&*event.text);
            }
        }
    }
    line
}

/// Marks the name, the time and the clock of event `n` in its line.
fn locate_event(line: &mut Line<'_>, execution: &Execution, n: usize, candidate: &Candidate<'_>) {
    let text = line.text;
    let event = &execution.events[n];
    let clocks = find_clocks(text);
    let find = |part: &str, from: usize| {
        let is_whole_word_outside_clocks = |range: &Range<usize>| {
            !text[..range.start].ends_with(char::is_alphanumeric)
                && !text[range.end..].starts_with(char::is_alphanumeric)
                && !clocks.iter().any(|(clock, _)| clock.contains(&range.start))
        };
        text[from..]
            .matches(part)
            .map(|found| range_in(text, found))
            .find(is_whole_word_outside_clocks)
    };
    line.name = find(&execution.hosts[event.host as usize], 0);
    line.time = event.time().and_then(|time| find(time, 0));

    // A Lamport clock follows the name, except in JSON, whose keys may come in any order.
    let search_start = match &line.name {
        Some(name) if candidate.format != LogFormat::JsonLines => name.end,
        _ => 0,
    };
    let lamport = execution.lamport.get(n);
    line.clock = lamport.and_then(|value| find(&value.to_string(), search_start));

    // Of the line's vectors, take the one whose sum is closest to that of the event's clock.
    if line.clock.is_none() && candidate.has_vectors() {
        let event_sum: u128 = event.clock.iter().map(|(_, entry)| u128::from(entry)).sum();
        let closest = clocks.iter().min_by_key(|(_, clock)| {
            let sum: u128 = clock.counters.iter().copied().map(u128::from).sum();
            sum.abs_diff(event_sum)
        });
        line.clock = closest.map(|(range, _)| range.clone());
    }
}

struct Splitter<'a> {
    finder: ProcessFinder,
    table: Option<(&'a str, TableColumns)>,
}

impl Splitter<'_> {
    fn split(&self, line: &Line<'_>) -> PreviewLine {
        let text = truncate_to_bytes(line.text, EXAMINED_BYTES);
        let marks = [&line.name, &line.time, &line.clock];
        let clocks = Vec::from_iter(find_clocks(text).into_iter().map(|(range, _)| range));
        let mut ranges: Vec<Range<usize>> = Vec::new();
        let wholes = marks
            .into_iter()
            .flatten()
            .chain(&clocks)
            .cloned()
            .chain(self.finder.timestamps.find(text));
        for range in wholes.chain(split_words(text).map(|word| range_in(text, word))) {
            if !range.is_empty()
                && range.end <= text.len()
                && ranges
                    .iter()
                    .all(|other| other.end <= range.start || range.end <= other.start)
            {
                ranges.push(range);
            }
        }
        ranges.sort_by_key(|range| range.start);
        let mut pieces = Vec::new();
        let mut end = 0;
        for range in ranges {
            pieces.push(Piece::plain(
                &text[std::mem::replace(&mut end, range.end)..range.start],
            ));
            let part = LinePart::ALL
                .into_iter()
                .find(|part| marks[*part as usize].as_ref() == Some(&range));
            pieces.push(Piece {
                rules: self.rules(text, &range, &clocks),
                text: text[range].into(),
                part,
            });
        }
        pieces.extend(
            [
                &text[end..],
                if text.len() < line.text.len() {
                    "…"
                } else {
                    ""
                },
            ]
            .map(Piece::plain),
        );
        pieces.retain(|piece| !piece.text.is_empty());
        PreviewLine {
            number: line.number,
            is_used: line.is_used,
            pieces,
        }
    }

    /// The rules that take a piece for the process, the time and the clock.
    fn rules(
        &self,
        line: &str,
        piece: &Range<usize>,
        clocks: &[Range<usize>],
    ) -> [Option<String>; 3] {
        if let Some((header, columns)) = self.table {
            let cells = |text| {
                read_csv(text, columns.delimiter)
                    .pop()
                    .map(|row| row.cells)
                    .unwrap_or_default()
            };
            let name = cells(header)
                .get(cells(&line[..piece.end]).len().saturating_sub(1))
                .map(|name| name.trim().to_string());
            return [name.clone(), name.clone(), name];
        }
        if let Some(index) = clocks.iter().position(|clock| clock == piece) {
            return [None, None, Some(rule_for_clock(line, clocks, index))];
        }
        let process = self
            .finder
            .rule_for(line, piece)
            .map(|rule| rule.to_string());
        let Some((index, number)) = numbers(line)
            .enumerate()
            .find(|(_, number)| piece.contains(&number.start))
        else {
            return [process, None, None];
        };
        let word = word_before(line, number.start);
        let is_label = !word.is_empty() && !is_logger_word(word) || TIME_KEYS.contains(word);
        let rule = if is_label {
            word.to_lowercase()
        } else {
            (index + 1).to_string()
        };
        let is_counter = number.end == piece.end && line[number].parse::<u64>().is_ok();
        [process, Some(rule.clone()), is_counter.then_some(rule)]
    }
}
