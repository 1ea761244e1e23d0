//! Gives each line of free text its process and time. Files and containers are stronger evidence
//! than words.

use super::builder::ExecutionBuilder;
use super::executions::{is_boundary, split_executions};
use super::json::value_text;
use super::parsed_log::{ParsedLog, push_execution};
use crate::clock::find_clocks;
use crate::clockless::{
    CLOCK_WORDS, Guess, ProcessChoice, ProcessFinder, ProcessRule, TIME_FIELD, container_name,
    letter_runs, list_examples, message_range, rank_processes,
};
use crate::corrections::{Corrections, LinePart};
use crate::field_names::JsonFields;
use crate::matches::ExecutionMatches;
use crate::text::{numbers, range_in, word_before};
use lightcone_execution::PREFIX_FIELD;
use lightcone_execution::text::{TIME_KEYS, is_process_noun};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// How many lines of each file are searched for the name that it gives itself.
const SAMPLED_LINES: usize = 500;

/// A log, and what is known about its processes.
pub(crate) struct LogText<'a> {
    pub(crate) text: &'a str,
    first_line: usize,
    pub(crate) files: &'a [(String, usize)],
    pub(crate) corrections: &'a Corrections,
    /// The rules that look at the lines, best first.
    pub(crate) guesses: Vec<Guess>,
    /// The same, with [`ProcessRule::File`] in its place.
    pub(crate) choices: Vec<ProcessChoice>,
    /// The lane of each file.
    file_hosts: Vec<String>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Line<'a> {
    pub(crate) number: usize,
    pub(crate) text: &'a str,
    pub(crate) host: Option<usize>,
    pub(crate) name: Option<Range<usize>>,
    pub(crate) time: Option<Range<usize>>,
    pub(crate) clock: Option<Range<usize>>,
    /// What stands between the timestamp and the message.
    pub(crate) prefix: &'a str,
    pub(crate) message: Range<usize>,
    pub(crate) is_used: bool,
    /// The host of each clock, in a line such as `P1 = [1,0], P2 = [1,1]`. Otherwise empty.
    pub(crate) clock_owners: Vec<usize>,
}

/// The lines of a log under one rule.
#[derive(Clone)]
pub(crate) struct Lines<'a> {
    rule: ProcessRule,
    hosts: Vec<String>,
    pub(crate) lines: Vec<Line<'a>>,
    pub(crate) parts: Vec<ExecutionMatches>,
}

/// The lines that have a word, with their numbers.
pub(crate) fn numbered_lines(text: &str, first_line: usize) -> impl Iterator<Item = (usize, &str)> {
    (first_line..)
        .zip(text.lines())
        .filter(|(_, line)| line.contains(char::is_alphanumeric))
}

pub(crate) fn file_of(files: &[(String, usize)], line: usize) -> usize {
    files
        .partition_point(|(_, first)| *first <= line)
        .saturating_sub(1)
}

fn are_distinct(names: &[String]) -> bool {
    BTreeSet::from_iter(names).len() == names.len()
}

/// A name for each file's process: the file's own, or a folder's if two are equal, as with
/// `n1/out.log` and `n2/out.log`.
fn file_names(files: &[(String, usize)]) -> Vec<String> {
    let components = |depth| {
        Vec::from_iter(files.iter().map(|(path, _)| {
            path.rsplit(['/', '\\'])
                .nth(depth)
                .unwrap_or(path)
                .to_string()
        }))
    };
    let stem = |name: &String| {
        let name = name.trim_end_matches(".gz");
        name.rsplit_once('.')
            .map_or(name, |(stem, _)| stem)
            .to_string()
    };
    let stems = Vec::from_iter(components(0).iter().map(stem));
    let distinct = std::iter::once(stems.clone())
        .chain((0..4).map(components))
        .find(|names| are_distinct(names));
    distinct.unwrap_or_else(|| {
        (1..=files.len())
            .map(|number| format!("file {number}"))
            .collect()
    })
}

/// The names right before the clocks of a line such as `P1 = [1,0], P2 = [1,1]`. Empty unless there
/// are several clocks, each with a different name.
fn name_clock_owners(line: &str, finder: &mut ProcessFinder) -> Vec<String> {
    let clocks = find_clocks(line);
    if clocks.len() < 2 {
        return Vec::new();
    }

    let mut owners = Vec::new();
    let mut end = 0;
    for (range, _) in &clocks {
        let gap = &line[end..range.start];
        end = range.end;
        let Some((place, name)) = finder.find(gap) else {
            return Vec::new();
        };
        // "P1 clock" names an owner, but "P1 sends" describes an event.
        let is_numbered = name.ends_with(|c: char| c.is_ascii_digit() || c.is_uppercase());
        let is_label = letter_runs(&gap[place.end..]).all(|word| CLOCK_WORDS.contains(word));
        if !is_numbered || !is_label {
            return Vec::new();
        }
        owners.push(name.to_string());
    }
    if are_distinct(&owners) {
        owners
    } else {
        Vec::new()
    }
}

/// The name on at least three quarters of a file's named lines, or `file_name` if it has none.
fn dominant_name(counts: BTreeMap<String, usize>, file_name: &str) -> Option<String> {
    let total: usize = counts.values().sum();
    if total == 0 {
        return Some(file_name.into());
    }
    let (name, _) = counts
        .into_iter()
        .find(|(_, count)| 4 * count >= 3 * total)?;
    Some(name)
}

/// The number under a key for the time in a line of JSON, as in `{"time": 120}`.
fn json_time(line: &str) -> Option<Range<usize>> {
    numbers(line).find(|number| {
        line[..number.start].trim_end().ends_with("\":")
            && TIME_KEYS.contains(word_before(line, number.start))
    })
}

impl<'a> LogText<'a> {
    pub(crate) fn new(
        text: &'a str,
        first_line: usize,
        files: &'a [(String, usize)],
        corrections: &'a Corrections,
    ) -> LogText<'a> {
        let guesses = rank_processes(text);
        let choices = guesses.iter().map(|guess| guess.choice.clone()).collect();
        let mut log = LogText {
            text,
            first_line,
            files,
            corrections,
            guesses,
            choices,
            file_hosts: file_names(files),
        };
        if files.len() > 1 {
            log.rank_files();
        }
        log
    }

    /// Puts the files first among the choices, unless their lines clearly name other processes.
    fn rank_files(&mut self) {
        let is_process = |name: &String| {
            numbers(name).any(|number| is_process_noun(word_before(name, number.start)))
        };
        let examples = list_examples(&self.file_hosts);
        let own_names = self.own_names().filter(|names| are_distinct(names));
        let has_clear_names = self
            .guesses
            .first()
            .is_some_and(|guess| guess.is_trusted() && guess.choice.has_several());
        let is_overruled =
            has_clear_names && own_names.is_none() && !self.file_hosts.iter().any(is_process);
        // Peers use the name that a process gives itself, and not that of its file.
        if let Some(names) = own_names
            && has_clear_names
            && self.corrections.process_rule().is_none()
        {
            self.file_hosts = names;
        }
        self.choices.insert(
            usize::from(is_overruled),
            ProcessChoice {
                rule: ProcessRule::File,
                examples,
                is_likely: true,
            },
        );
    }

    fn name_finder(&self) -> ProcessFinder {
        ProcessFinder::new(
            self.text,
            self.guesses
                .first()
                .map_or(ProcessRule::Numbered, |guess| guess.choice.rule.clone()),
        )
    }

    /// For each file, the name on nearly all of its lines that have one. `None` if a file has
    /// several.
    fn own_names(&self) -> Option<Vec<String>> {
        let mut finder = self.name_finder();
        let mut counts = vec![BTreeMap::<String, usize>::new(); self.files.len()];
        for (number, line) in numbered_lines(self.text, self.first_line) {
            let file = file_of(self.files, number);
            if number < self.files[file].1 + SAMPLED_LINES
                && let Some((_, name)) = finder.find(line)
            {
                *counts[file].entry(name.into()).or_default() += 1;
            }
        }
        counts
            .into_iter()
            .zip(&self.file_hosts)
            .map(|(counts, file_name)| dominant_name(counts, file_name))
            .collect()
    }

    pub(crate) fn whole(&self) -> Vec<ExecutionMatches> {
        vec![ExecutionMatches::new("", 0..self.text.len())]
    }

    pub(crate) fn lines(&self, rule: ProcessRule) -> Lines<'a> {
        let is_by_file = rule == ProcessRule::File;
        let mut finder = if is_by_file {
            self.name_finder()
        } else {
            ProcessFinder::new(self.text, rule.clone())
        };

        // A banner in one process's output does not start a new run of the others.
        let has_file_per_process = is_by_file && self.files.len() > 1;
        let is_joined = has_file_per_process || rule == ProcessRule::PREFIX;
        let parts = if is_joined {
            self.whole()
        } else {
            split_executions(self.text, &mut finder)
        };

        let mut hosts = Vec::new();
        let mut ids = BTreeMap::new();
        let mut lines = Vec::new();
        for (number, text) in numbered_lines(self.text, self.first_line) {
            // If the file decides the host, a name in the line counts only if it is that host's.
            let file_host = if is_by_file {
                self.file_hosts
                    .get(file_of(self.files, number))
                    .map(String::as_str)
            } else {
                None
            };
            let owners = if is_joined {
                Vec::new()
            } else {
                name_clock_owners(text, &mut finder)
            };
            let (name, host) = finder
                .find(text)
                .filter(|(_, name)| !is_by_file || Some(*name) == file_host)
                .unzip();

            let mut intern = |host: &str| {
                *ids.entry(host.to_string()).or_insert_with(|| {
                    hosts.push(host.to_string());
                    hosts.len() - 1
                })
            };
            let host = file_host.or(host).map(&mut intern);
            let clock_owners = owners.iter().map(|owner| intern(owner)).collect();

            // The prefix starts after the timestamp, or else after the container's name.
            let timestamp = finder.timestamps.find(text);
            let from = if let Some(timestamp) = &timestamp {
                timestamp.end
            } else if finder.has_containers
                && let Some(container) = container_name(text)
            {
                range_in(text, container).end
            } else {
                0
            };
            let message = message_range(text, from, name.clone().unwrap_or_default());
            let prefix = text
                .get(from..message.start)
                .unwrap_or_default()
                .trim_start_matches([']', ' ', '|'])
                .trim();

            let time = self.find_time(text, timestamp, name.as_ref());
            lines.push(Line {
                number,
                text,
                host,
                name,
                time,
                prefix,
                message,
                clock_owners,
                ..Line::default()
            });
        }

        // If the user chose the names and each appears only once, they are headings such as
        // "Terminal 2". The lines below a heading belong to its host.
        if self.corrections.process_rule().is_some()
            && lines.iter().filter(|line| line.host.is_some()).count() == hosts.len()
        {
            for index in 1..lines.len() {
                lines[index].host = lines[index].host.or(lines[index - 1].host);
            }
        }
        Lines {
            rule,
            hosts,
            lines,
            parts,
        }
    }

    /// Where a line has its time. The user's rule overrides the detected `timestamp`.
    fn find_time(
        &self,
        line: &str,
        timestamp: Option<Range<usize>>,
        name: Option<&Range<usize>>,
    ) -> Option<Range<usize>> {
        if let Some(rule) = self.corrections.value_rule(LinePart::Time) {
            // A number that is part of a timestamp stands for all of it.
            let number = rule.find_number(line)?;
            let whole = timestamp.filter(|time| time.contains(&number.start));
            return Some(whole.unwrap_or(number));
        }
        if line.starts_with('{') {
            return timestamp.or_else(|| json_time(line));
        }
        // A leading number cannot be both the process and the time.
        timestamp.filter(|time| Some(time) != name)
    }
}

impl<'a> Line<'a> {
    pub(super) fn message(&self) -> &'a str {
        &self.text[self.message.clone()]
    }

    pub(super) fn fields(&self, host: &str) -> Vec<(String, String)> {
        let mut fields = Vec::new();
        if let Some(time) = self.time.clone() {
            fields.push((TIME_FIELD.to_string(), self.text[time].to_string()));
        }

        if self.text.starts_with('{')
            && let Ok(object) = serde_json::from_str::<JsonFields<'_>>(self.text)
        {
            for (key, value) in object {
                let value = value_text(value);
                if !TIME_KEYS.contains(&key) && value != self.message() {
                    fields.push((key, value));
                }
            }
            return fields;
        }

        // `[S1]` only repeats the host, but `[S1 term 2]` says more.
        let bare_prefix = self.prefix.trim_matches(|c: char| !c.is_alphanumeric());
        if !["", host].contains(&bare_prefix) {
            fields.push((PREFIX_FIELD.into(), self.prefix.into()));
        }
        fields
    }
}

impl<'a> Lines<'a> {
    /// `read` gets the lines of each execution and the names of the hosts, and marks the lines that
    /// it uses.
    pub(super) fn read_executions(
        &mut self,
        source: &LogText<'_>,
        read: impl Fn(&mut [Line<'a>], &[String]) -> ExecutionBuilder,
    ) -> ParsedLog {
        let mut log = ParsedLog {
            process_rule: Some(self.rule.clone()),
            process_choices: source.choices.clone(),
            ..ParsedLog::default()
        };
        for part in &self.parts {
            let [start, end] = [part.range.start, part.range.end].map(|offset| {
                self.lines
                    .partition_point(|line| range_in(source.text, line.text).end <= offset)
            });
            let lines = &mut self.lines[start..end];
            push_execution(&mut log, read(lines, &self.hosts), part.label.clone());
            for line in lines
                .iter()
                .filter(|line| !line.is_used && !is_boundary(line.text))
            {
                log.left_over.get_or_insert((line.number, 0)).1 += 1;
            }
        }
        if !source.choices.iter().any(|choice| choice.rule == self.rule) {
            log.process_choices.push(ProcessChoice {
                rule: self.rule.clone(),
                examples: list_examples(&self.hosts),
                is_likely: false,
            });
        }
        log
    }
}
