//! What the user says about the lines of a log.

use crate::clockless::ProcessRule;
use crate::format::range_in;
use std::ops::Range;

/// A part of a line that the importer has to find.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LinePart {
    Process,
    Time,
    Clock,
}

impl LinePart {
    pub const ALL: [LinePart; 3] = [LinePart::Process, LinePart::Time, LinePart::Clock];

    /// Also the name of its command-line option.
    pub fn name(self) -> &'static str {
        match self {
            LinePart::Process => "process",
            LinePart::Time => "time",
            LinePart::Clock => "clock",
        }
    }
}

/// A rule for each part that is not to be guessed, written as on the command line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Corrections {
    rules: [Option<String>; 3],
}

impl Corrections {
    pub fn get(&self, part: LinePart) -> Option<&str> {
        self.rules[part as usize].as_deref()
    }

    pub fn set(&mut self, part: LinePart, rule: Option<&str>) {
        self.rules[part as usize] = rule.map(String::from);
    }

    pub(crate) fn process_rule(&self) -> Option<ProcessRule> {
        self.get(LinePart::Process).map(ProcessRule::parse)
    }

    pub(crate) fn value_rule(&self, part: LinePart) -> Option<ValueRule<'_>> {
        Some(match self.get(part)?.trim().trim_end_matches([':', '=']) {
            "none" => ValueRule::Absent,
            word => word.parse().map_or(ValueRule::After(word), ValueRule::Nth),
        })
    }
}

/// Where a line has its time or clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ValueRule<'a> {
    Absent,
    After(&'a str),
    /// Among the line's numbers or vector clocks, from 1.
    Nth(usize),
}

impl ValueRule<'_> {
    pub(crate) fn find_number(self, line: &str) -> Option<Range<usize>> {
        match self {
            ValueRule::Absent => None,
            ValueRule::Nth(position) => numbers(line).nth(position.checked_sub(1)?),
            ValueRule::After(word) => numbers(line).find(|number| {
                word_before(line, number.start).to_lowercase() == word.to_lowercase()
            }),
        }
    }
}

/// The numbers of a line. A time such as `10:00:01.5` is one number.
pub(crate) fn numbers(line: &str) -> impl Iterator<Item = Range<usize>> {
    let runs = line.split(|c: char| !c.is_ascii_digit() && c != '.' && c != ':');
    runs.map(|run| run.trim_matches(['.', ':']))
        .filter(|run| !run.is_empty())
        .map(move |run| range_in(line, run))
}

/// The word that only punctuation separates from a position. Empty if a number stands there.
pub(crate) fn word_before(line: &str, position: usize) -> &str {
    let before = line[..position].trim_end_matches(|c: char| !c.is_alphanumeric());
    before
        .rsplit(|c: char| !c.is_alphabetic() && c != '_')
        .next()
        .unwrap_or_default()
}
