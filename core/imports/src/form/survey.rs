//! Finds the layout of a log by trying the possible ones on a sample of its lines.
//!
//! No list of loggers could be complete, but vector clocks verify themselves: with the right layout, each host's own
//! counter goes up by one from event to event.

use super::layout::{Description, HostPosition, Layout, Located, Notation, words};
use super::plain::is_verb;
use crate::clock::columns::{ListEvent, assign, tick_score};
use crate::clock::{Stamp, Stamps, stamps_in};
use std::collections::{BTreeMap, BTreeSet};

/// The sample consists of runs of lines from all over the log, which may be one host's file after another.
const RUNS: usize = 12;
const RUN_LINES: usize = 20;
/// How many words are tried as the host, in each direction.
const WORDS_MAX: usize = 16;

/// The lines that have clocks in one notation.
pub(super) struct Sample<'a> {
    notation: Notation,
    /// How many such lines the whole log has.
    pub(super) total: usize,
    lines: Vec<(&'a str, Stamps<'a>)>,
}

/// One sample for each notation in a text.
pub(super) fn samples(text: &str) -> Vec<Sample<'_>> {
    let mut by_notation: BTreeMap<Notation, Vec<&str>> = BTreeMap::new();
    for line in text.lines() {
        for (range, stamp) in stamps_in(line) {
            let lines = by_notation.entry(Notation::of(&line[range], &stamp)).or_default();
            if lines.last().is_none_or(|last| !std::ptr::eq(*last, line)) {
                lines.push(line);
            }
        }
    }
    let mut samples = Vec::new();
    for (notation, all) in by_notation {
        let chosen = all.chunks(all.len().div_ceil(RUNS)).flat_map(|run| run.iter().take(RUN_LINES));
        samples.push(Sample {
            notation,
            total: all.len(),
            lines: chosen.map(|line| (*line, stamps_in(line))).collect(),
        });
    }
    samples
}

/// The layout that explains the most lines, and about how many it explains.
pub(super) fn best_layout(text: &str, samples: &[Sample<'_>]) -> Option<(Layout, usize)> {
    samples.iter().filter_map(|sample| sample.best_layout(text)).max_by_key(|(_, lines)| *lines)
}

impl<'a> Sample<'a> {
    fn stamps(&self) -> impl Iterator<Item = &Stamp<'a>> {
        self.lines.iter().flat_map(|(line, stamps)| {
            stamps
                .iter()
                .filter(|(range, stamp)| self.notation.matches(&line[range.clone()], stamp))
                .map(|(_, stamp)| stamp)
        })
    }

    /// Whether these are clocks rather than data: there are several counters, which mostly take consecutive values.
    pub(super) fn counts_up(&self) -> bool {
        let mut values = BTreeSet::new();
        for stamp in self.stamps() {
            for (n, counter) in stamp.counters.iter().enumerate().filter(|(_, counter)| **counter > 0) {
                values.insert((stamp.names.get(n).ok_or(n), *counter));
            }
        }
        let steps = values.iter().filter(|(key, counter)| *counter == 1 || values.contains(&(*key, counter - 1)));
        // Between the runs of a long log every counter jumps, and most of them do not tick again within a run.
        2 * steps.count() >= values.len().min(self.lines.len()).max(1)
            && self.stamps().any(|stamp| stamp.counters.len() > 1)
    }

    /// An expression that takes the word before the clock as the host.
    pub(super) fn expression(&self) -> String {
        let clock = match self.notation.bracket {
            '{' => r"\{.*?\}",
            '[' if self.notation.is_list => r"\[\d+[, ][\d, ]+\]",
            '[' => r"\[.*?\d\)?\]",
            '(' => r"\(.*?\d\)",
            _ => "[<⟨].*?[>⟩]+",
        };
        format!(r"^.*?(?<host>[\w.-]+)\W*?(?<clock>{clock}) *(?<event>.*)$")
    }

    /// All layouts worth trying, the most usual first.
    fn candidates(&self) -> Vec<Layout> {
        let words = self.lines.iter().map(|(line, _)| words(line).take(WORDS_MAX).count()).max().unwrap_or(0);
        let mut hosts = vec![HostPosition::NearestName, HostPosition::BeforeClock(0)];
        for position in
            [HostPosition::AfterPrefix, HostPosition::BeforeClock, HostPosition::FromStart, HostPosition::AfterClock]
        {
            hosts.extend((0..words).map(position));
        }
        hosts.push(HostPosition::FirstName);
        let mut lengths: Vec<usize> = self.stamps().filter(|s| s.is_list()).map(|stamp| stamp.counters.len()).collect();
        lengths.sort_unstable();
        lengths.dedup();
        let widths = lengths.into_iter().rev().take(3).map(Some).chain([None]);
        let has_several = self.stamps().count() > self.lines.len();
        let mut layouts = Vec::new();
        for notation in widths.map(|width| Notation { width, ..self.notation }) {
            for last_clock in std::iter::once(false).chain(has_several.then_some(true)) {
                layouts.extend(hosts.iter().map(|&host| Layout {
                    notation,
                    last_clock,
                    host,
                    description: Description::Inline,
                }));
            }
        }
        layouts
    }

    fn best_layout(&self, text: &str) -> Option<(Layout, usize)> {
        if self.notation.is_list && !self.counts_up() {
            return None;
        }
        let mut best: Option<(Layout, usize)> = None;
        for (layout, score) in self.candidates().into_iter().filter_map(|layout| Some((layout, self.score(layout)?))) {
            best = best.filter(|(_, best)| *best >= score).or(Some((layout, score)));
            if score == 2 * self.lines.len() {
                break;
            }
        }
        let (layout, score) = best?;
        let explained = (score as u64 * self.total as u64).div_ceil(2 * self.lines.len() as u64);
        Some((Layout { description: self.description(layout, text), ..layout }, explained as usize))
    }

    /// The [`tick_score`] of a layout, or `None` if it is too poor even for a program with faulty clocks.
    fn score(&self, layout: Layout) -> Option<usize> {
        let found = self.lines.iter().filter_map(|(line, stamps)| layout.locate(line, stamps));
        let events: Vec<Located<'_, '_>> =
            found.filter(|e| e.stamp.counters.iter().any(|counter| *counter > 0)).collect();
        // Any word of a description fits a few lines by chance, so it needs more evidence than one in a usual place.
        let is_usual = matches!(
            layout.host,
            HostPosition::NearestName | HostPosition::BeforeClock(0) | HostPosition::AfterPrefix(0)
        );
        let (score, explained, expected) = if self.notation.is_list {
            let lists: Vec<ListEvent<'_>> =
                events.iter().filter(|e| !is_verb(e.host)).map(|e| (e.host, &e.stamp.counters[..])).collect();
            let (columns, score) = assign(&lists);
            let width = lists.iter().map(|(_, counters)| counters.len()).max();
            let alike =
                |stamp: &Stamp<'_>| Some(stamp.counters.len()) == width && stamp.counters.iter().any(|c| *c > 0);
            let mut last = BTreeMap::new();
            let stalls = lists.iter().filter(|(host, counters)| {
                let own = columns.get(host).and_then(|column| counters.get(*column));
                own.is_some() && own <= last.insert(*host, own).flatten()
            });
            // A word that is the same in every line is the host only if one counter ticks in every line.
            let stalls_max = match columns.len() {
                1 => 0,
                _ if is_usual => lists.len(),
                _ => lists.len() / 5,
            };
            if stalls.count() > stalls_max {
                return None;
            }
            (score, lists.iter().filter(|(host, _)| columns.contains_key(host)).count(), self.lines_with(&alike))
        } else {
            let hosts: BTreeSet<&str> = events.iter().map(|e| e.host).collect();
            let alike = |stamp: &Stamp<'_>| {
                stamp.names.iter().zip(&stamp.counters).any(|(name, c)| *c > 0 && hosts.contains(&**name))
            };
            let own = events.iter().filter_map(|e| Some((e.host, e.stamp.counter(e.host)?)));
            (tick_score(own), events.len(), self.lines_with(&alike))
        };
        let needed = if is_usual { explained } else { 3 * expected / 2 };
        (score > 0 && score >= needed && 3 * explained >= 2 * expected).then_some(score)
    }

    fn lines_with(&self, test: &dyn Fn(&Stamp<'_>) -> bool) -> usize {
        self.lines.iter().filter(|(_, stamps)| stamps.iter().any(|(_, stamp)| test(stamp))).count()
    }

    fn description(&self, layout: Layout, text: &str) -> Description {
        let events = self.lines.iter().filter_map(|(line, stamps)| Some((*line, layout.locate(line, stamps)?)));
        let (bare, described): (Vec<_>, Vec<_>) = events.partition(|(line, e)| e.description(line).is_empty());
        // Next to bare lines, a line with words is a description if it merely repeats one of their clocks.
        let quoting = described.iter().filter(|(_, e)| bare.iter().any(|(_, other)| other.stamp == e.stamp)).count();
        let is_event = |line: Option<&str>| line.is_some_and(|line| layout.locate(line, &stamps_in(line)).is_some());
        if 2 * quoting < described.len() {
            Description::Inline
        } else if is_event(text.trim_end().lines().next_back()) && !is_event(text.trim_start().lines().next()) {
            Description::Above
        } else {
            Description::Below
        }
    }
}
