//! Events of the JSON trace, and the plainest way to compute each kind of chart line from them.

use lightcone_analysis::time_series::BUCKETS;
use serde_json::Value;
use std::collections::BTreeMap;

/// A line of the trace. Indexing reads its `data`.
pub(super) struct Event {
    pub(super) id: usize,
    pub(super) at_us: u64,
    pub(super) node: String,
    pub(super) kind: String,
    pub(super) line: Value,
}

impl Event {
    pub(super) fn new(line: Value) -> Event {
        let node = text(&line["node"]).into();
        let kind = text(&line["kind"]).into();
        Event {
            id: int(&line["id"]) as usize,
            at_us: int(&line["at_us"]),
            node,
            kind,
            line,
        }
    }

    /// Whether it is of this kind and has this key in its data.
    pub(super) fn is(&self, kind: &str, key: &str) -> bool {
        self.kind == kind && self.line["data"].get(key).is_some()
    }

    pub(super) fn sent(&self) -> impl Iterator<Item = &Value> {
        if self.kind == "send" {
            items(&self.line["messages"]).iter()
        } else {
            [].iter()
        }
    }

    /// The earlier events of its process, latest first.
    pub(super) fn past<'a>(
        &'a self,
        trace: &'a [Event],
    ) -> impl Iterator<Item = &'a Event> + Clone {
        trace[..self.id]
            .iter()
            .rev()
            .filter(|other| other.node == self.node)
    }
}

impl std::ops::Index<&str> for Event {
    type Output = Value;

    fn index(&self, key: &str) -> &Value {
        &self.line["data"][key]
    }
}

pub(super) fn int(value: &Value) -> u64 {
    value
        .as_u64()
        .unwrap_or_else(|| panic!("{value} is not a number"))
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Values, each after its time.
pub(super) type Points = Vec<(u64, u64)>;

/// A 1 for each matching event.
pub(super) fn ones(trace: &[Event], mut matches: impl FnMut(&Event) -> bool) -> Points {
    trace
        .iter()
        .filter(|e| matches(e))
        .map(|e| (e.at_us, 1))
        .collect()
}

pub(super) fn sum(points: &[(u64, u64)]) -> u64 {
    points.iter().map(|(_, value)| value).sum()
}

pub(super) struct Expected {
    pub(super) end_us: u64,
    /// A metric's value by its name, and a line's by `title: line`. `None` if this trace does not
    /// determine it.
    pub(super) values: BTreeMap<String, Option<Vec<Option<u64>>>>,
}

impl Expected {
    pub(super) fn new(end_us: u64) -> Expected {
        Expected {
            end_us,
            values: BTreeMap::new(),
        }
    }

    pub(super) fn metric(&mut self, name: &str, value: u64) {
        self.values.insert(name.into(), Some(vec![Some(value)]));
    }

    pub(super) fn count(&mut self, name: &str, things: impl IntoIterator) {
        self.metric(name, things.into_iter().count() as u64);
    }

    pub(super) fn quotient(&mut self, name: &str, total: u64, count: u64) {
        self.metric(name, total.checked_div(count).unwrap_or(0));
    }

    pub(super) fn mean(&mut self, name: &str, points: &Points) {
        self.quotient(name, sum(points), points.len() as u64);
    }

    /// Withdraws the values whose names start with one of the prefixes.
    pub(super) fn undetermined(&mut self, prefixes: &[&str]) {
        for (name, value) in &mut self.values {
            value.take_if(|_| prefixes.iter().any(|prefix| name.starts_with(prefix)));
        }
    }

    /// For each bucket, the values before it and those in it.
    fn split(&self, points: &Points) -> Vec<(Vec<u64>, Vec<u64>)> {
        let bucket =
            |at_us: u64| (at_us as usize * BUCKETS / self.end_us as usize).min(BUCKETS - 1);
        let within = |from, to| {
            points
                .iter()
                .filter(|p| (from..to).contains(&bucket(p.0)))
                .map(|p| p.1)
                .collect()
        };
        (0..BUCKETS)
            .map(|b| (within(0, b), within(b, b + 1)))
            .collect()
    }

    pub(super) fn line(
        &mut self,
        title: &str,
        line: &str,
        points: &Points,
        value: impl Fn(&[u64], &[u64]) -> Option<u64>,
    ) {
        let values = self
            .split(points)
            .iter()
            .map(|(before, within)| value(before, within))
            .collect();
        self.values.insert(format!("{title}: {line}"), Some(values));
    }

    pub(super) fn rate(&mut self, title: &str, line: &str, times_us: impl Iterator<Item = u64>) {
        let width_us = self.end_us / BUCKETS as u64;
        self.line(
            title,
            line,
            &times_us.map(|us| (us, 1)).collect(),
            |_, within| Some(within.len() as u64 * 1_000_000 / width_us),
        );
    }

    pub(super) fn spread(&mut self, title: &str, points: &Points) {
        for (line, percent) in [("median", 50), ("95 %", 95)] {
            self.line(title, line, points, |_, all| {
                let covers = |limit: &u64| {
                    100 * all.iter().filter(|value| *value <= limit).count() >= percent * all.len()
                };
                all.iter().copied().filter(covers).min()
            });
        }
    }

    pub(super) fn each(&mut self, title: &str, points: &Points) {
        self.line(title, "each", points, |_, within| Some(within.iter().sum()));
    }

    pub(super) fn total(&mut self, title: &str, line: &str, points: &Points) {
        self.line(title, line, points, |before, within| {
            Some(before.iter().chain(within).sum())
        });
    }

    pub(super) fn level(&mut self, title: &str, line: &str, initial: u64, points: &Points) {
        self.line(title, line, points, |before, within| {
            points
                .first()
                .map(|_| *within.last().or(before.last()).unwrap_or(&initial))
        });
    }

    pub(super) fn ratio(
        &mut self,
        title: &str,
        line: &str,
        factor: f64,
        parts: &Points,
        wholes: &Points,
    ) {
        let totals = |points| {
            self.split(points)
                .into_iter()
                .map(|(before, within)| before.iter().chain(&within).sum::<u64>() as f64)
        };
        let ratio = |(part, whole): (f64, f64)| {
            (whole > 0.0).then(|| (factor * part / whole).round() as u64)
        };
        let values = totals(parts).zip(totals(wholes)).map(ratio).collect();
        self.values.insert(format!("{title}: {line}"), Some(values));
    }

    /// Returns the total length of the intervals.
    pub(super) fn cover(&mut self, title: &str, intervals: &[(u64, u64)]) -> u64 {
        let covered_until = |us: u64| {
            intervals
                .iter()
                .map(|(from, to)| us.min(*to) - us.min(*from))
                .sum::<u64>()
        };
        let share = |b: u64| {
            let [from, to] = [b, b + 1].map(|b| self.end_us * b / BUCKETS as u64);
            Some(100 * (covered_until(to) - covered_until(from)) / (to - from))
        };
        self.values.insert(
            format!("{title}: share"),
            Some((0..BUCKETS as u64).map(share).collect()),
        );
        covered_until(self.end_us)
    }
}
