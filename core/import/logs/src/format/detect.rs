//! Finds the layout of a log by trying the possible ones on a sample of its lines.
//!
//! No list of loggers could be complete, but vector clocks verify themselves: with the right
//! layout, each host's own counter goes up by one from event to event.
//!
//! A *layout* is a [`LineTemplate`]: where a line has its host, clock and description. A counter
//! *ticks* when it goes up. A layout *explains* a line if it finds a host and its clock there.

use super::line_template::{
    ClockNotation, DescriptionPosition, HostAndClock, HostPosition, LineTemplate,
};
use super::without_vectors::is_event_verb;
use crate::clock::columns::{ListClockEvent, assign_columns, tick_score};
use crate::clock::{LineClocks, ParsedClock, find_clocks};
use crate::text::{count_filled_lines, split_words};
use lightcone_base::format::shorten;
use std::collections::{BTreeMap, BTreeSet};

/// The sample consists of runs of lines from all over the log, which may be one host's file after
/// another.
const SAMPLE_RUNS: usize = 12;
const LINES_PER_RUN: usize = 20;
/// How many words are tried as the host, in each direction.
const WORDS_MAX: usize = 16;

/// The lines that have clocks in one notation.
pub(super) struct NotationSample<'a> {
    notation: ClockNotation,
    /// How many such lines the whole log has.
    total_lines: usize,
    /// The sampled lines, each with its clocks in any notation.
    lines: Vec<(&'a str, LineClocks<'a>)>,
}

/// One sample for each notation in a text.
pub(super) fn sample_by_notation(text: &str) -> Vec<NotationSample<'_>> {
    let mut by_notation: BTreeMap<ClockNotation, Vec<&str>> = BTreeMap::new();
    for line in text.lines() {
        for (range, parsed_clock) in find_clocks(line) {
            let lines = by_notation
                .entry(ClockNotation::from_clock(&line[range], &parsed_clock))
                .or_default();
            if lines.last().is_none_or(|last| !std::ptr::eq(*last, line)) {
                lines.push(line);
            }
        }
    }
    let mut samples = Vec::new();
    for (notation, all) in by_notation {
        let selected = all
            .chunks(all.len().div_ceil(SAMPLE_RUNS))
            .flat_map(|run| run.iter().take(LINES_PER_RUN));
        samples.push(NotationSample {
            notation,
            total_lines: all.len(),
            lines: selected.map(|line| (*line, find_clocks(line))).collect(),
        });
    }
    samples
}

/// The layout that explains the most lines, and about how many it explains.
pub(super) fn best_template(
    text: &str,
    samples: &[NotationSample<'_>],
) -> Option<(LineTemplate, usize)> {
    samples
        .iter()
        .filter_map(|sample| sample.best_template(text))
        .max_by_key(|(_, lines)| *lines)
}

impl<'a> NotationSample<'a> {
    fn clocks(&self) -> impl Iterator<Item = &ParsedClock<'a>> {
        self.lines.iter().flat_map(|(line, clocks)| {
            clocks
                .iter()
                .filter(|(range, parsed_clock)| {
                    self.notation.matches(&line[range.clone()], parsed_clock)
                })
                .map(|(_, parsed_clock)| parsed_clock)
        })
    }

    /// Whether these are clocks rather than data: there are several counters, which mostly take
    /// consecutive values.
    fn looks_like_clocks(&self) -> bool {
        let mut values = BTreeSet::new();
        for parsed_clock in self.clocks() {
            for (n, counter) in parsed_clock
                .counters
                .iter()
                .enumerate()
                .filter(|(_, counter)| **counter > 0)
            {
                values.insert((parsed_clock.names.get(n).ok_or(n), *counter));
            }
        }
        let steps = values
            .iter()
            .filter(|(key, counter)| *counter == 1 || values.contains(&(*key, counter - 1)));
        // Between the runs of a long log every counter jumps, and most of them do not tick again
        // within a run. So require steps for only half of the values or of the lines, whichever
        // are fewer.
        2 * steps.count() >= values.len().min(self.lines.len()).max(1)
            && self
                .clocks()
                .any(|parsed_clock| parsed_clock.counters.len() > 1)
    }

    /// Whether these look like clocks, and a third of the lines of the sampled text have one.
    pub(super) fn dominates(&self, text: &str) -> bool {
        3 * self.total_lines >= count_filled_lines(text) && self.looks_like_clocks()
    }

    pub(super) fn example(&self) -> Option<String> {
        let (line, clocks) = self.lines.first()?;
        let (range, _) = clocks
            .iter()
            .find(|(range, clock)| self.notation.matches(&line[range.clone()], clock))?;
        Some(shorten(&line[range.clone()], 40))
    }

    /// All layouts worth trying, the most usual first.
    fn candidate_templates(&self) -> Vec<LineTemplate> {
        let words = self
            .lines
            .iter()
            .map(|(line, _)| split_words(line).take(WORDS_MAX).count())
            .max()
            .unwrap_or(0);
        let mut hosts = vec![HostPosition::NearestName, HostPosition::BeforeClock(0)];
        for position in [
            HostPosition::AfterPrefix,
            HostPosition::BeforeClock,
            HostPosition::FromStart,
            HostPosition::AfterClock,
        ] {
            hosts.extend((0..words).map(position));
        }
        hosts.push(HostPosition::FirstName);
        let mut lengths: Vec<usize> = self
            .clocks()
            .filter(|s| s.is_list())
            .map(|parsed_clock| parsed_clock.counters.len())
            .collect();
        lengths.sort_unstable();
        lengths.dedup();
        let widths = lengths.into_iter().rev().take(3).map(Some).chain([None]);
        let has_several = self.clocks().count() > self.lines.len();
        let mut templates = Vec::new();
        for notation in widths.map(|width| ClockNotation {
            width,
            ..self.notation
        }) {
            for uses_last_clock in std::iter::once(false).chain(has_several.then_some(true)) {
                templates.extend(hosts.iter().map(|&host| LineTemplate {
                    notation,
                    uses_last_clock,
                    host,
                    description: DescriptionPosition::Inline,
                }));
            }
        }
        templates
    }

    fn best_template(&self, text: &str) -> Option<(LineTemplate, usize)> {
        if self.notation.is_list && !self.looks_like_clocks() {
            return None;
        }
        let mut best: Option<(LineTemplate, usize)> = None;
        for (template, score) in self
            .candidate_templates()
            .into_iter()
            .filter_map(|template| Some((template, self.score(template)?)))
        {
            if best.is_none_or(|(_, best_score)| score > best_score) {
                best = Some((template, score));
            }
            // A line earns at most 2 points, so no other layout can do better than this.
            if score == 2 * self.lines.len() {
                break;
            }
        }
        let (template, score) = best?;
        let explained =
            (score as u64 * self.total_lines as u64).div_ceil(2 * self.lines.len() as u64);
        Some((
            LineTemplate {
                description: self.description_position(template, text),
                ..template
            },
            explained as usize,
        ))
    }

    /// The [`tick_score`] of a layout, or `None` if it is too poor even for a program with faulty
    /// clocks.
    fn score(&self, template: LineTemplate) -> Option<usize> {
        let found = self
            .lines
            .iter()
            .filter_map(|(line, clocks)| template.locate(line, clocks));
        let events: Vec<HostAndClock<'_, '_>> = found
            .filter(|e| e.parsed_clock.counters.iter().any(|counter| *counter > 0))
            .collect();
        // Any word of a description fits a few lines by chance, so it needs more evidence than one
        // in a usual place.
        let is_common_position = matches!(
            template.host,
            HostPosition::NearestName | HostPosition::BeforeClock(0) | HostPosition::AfterPrefix(0)
        );
        let (score, explained, expected) = if self.notation.is_list {
            let lists: Vec<ListClockEvent<'_>> = events
                .iter()
                .filter(|e| !is_event_verb(e.host))
                .map(|e| ListClockEvent {
                    host: e.host,
                    counters: &e.parsed_clock.counters,
                })
                .collect();
            let (columns, score) = assign_columns(&lists);
            let width = lists.iter().map(|event| event.counters.len()).max();
            let is_similar = |parsed_clock: &ParsedClock<'_>| {
                Some(parsed_clock.counters.len()) == width
                    && parsed_clock.counters.iter().any(|c| *c > 0)
            };

            // Count the events in which the host's own counter does not tick.
            let mut last_counters = BTreeMap::new();
            let mut stalls = 0;
            for ListClockEvent { host, counters } in &lists {
                if let Some(own) = columns.get(host).and_then(|column| counters.get(*column)) {
                    let previous = last_counters.insert(*host, own);
                    if Some(own) <= previous {
                        stalls += 1;
                    }
                }
            }
            // A word that is the same in every line is the host only if one counter ticks in every
            // line.
            let stalls_max = match columns.len() {
                1 => 0,
                _ if is_common_position => lists.len(),
                _ => lists.len() / 5,
            };
            if stalls > stalls_max {
                return None;
            }
            (
                score,
                lists
                    .iter()
                    .filter(|ListClockEvent { host, .. }| columns.contains_key(host))
                    .count(),
                self.count_lines_with(&is_similar),
            )
        } else {
            let hosts: BTreeSet<&str> = events.iter().map(|e| e.host).collect();
            let is_similar = |parsed_clock: &ParsedClock<'_>| {
                parsed_clock
                    .names
                    .iter()
                    .zip(&parsed_clock.counters)
                    .any(|(name, c)| *c > 0 && hosts.contains(&**name))
            };
            let own = events
                .iter()
                .filter_map(|e| Some((e.host, e.parsed_clock.counter(e.host)?)));
            (
                tick_score(own),
                events.len(),
                self.count_lines_with(&is_similar),
            )
        };
        let needed = if is_common_position {
            explained
        } else {
            3 * expected / 2
        };
        (score > 0 && score >= needed && 3 * explained >= 2 * expected).then_some(score)
    }

    fn count_lines_with(&self, predicate: &dyn Fn(&ParsedClock<'_>) -> bool) -> usize {
        self.lines
            .iter()
            .filter(|(_, clocks)| {
                clocks
                    .iter()
                    .any(|(_, parsed_clock)| predicate(parsed_clock))
            })
            .count()
    }

    fn description_position(&self, template: LineTemplate, text: &str) -> DescriptionPosition {
        let events = self
            .lines
            .iter()
            .filter_map(|(line, clocks)| Some((*line, template.locate(line, clocks)?)));
        let (bare, described): (Vec<_>, Vec<_>) =
            events.partition(|(line, e)| e.description(line).is_empty());
        // Next to bare lines, a line with words is a description if it merely repeats one of their
        // clocks.
        let quoting = described
            .iter()
            .filter(|(_, e)| {
                bare.iter()
                    .any(|(_, other)| other.parsed_clock == e.parsed_clock)
            })
            .count();
        let is_event = |line: Option<&str>| {
            line.is_some_and(|line| template.locate(line, &find_clocks(line)).is_some())
        };
        if 2 * quoting < described.len() {
            DescriptionPosition::Inline
        } else if is_event(text.trim_end().lines().next_back())
            && !is_event(text.trim_start().lines().next())
        {
            DescriptionPosition::Above
        } else {
            DescriptionPosition::Below
        }
    }
}
