//! What an experiment has measured, and its statistics. It needs no lab, so a report can store it.
//! For that reason, a new field needs `#[serde(default)]`.

use lightcone_base::format::{format_amount, pluralize, with_thousands};
use lightcone_base::table::TextTable;
use serde::{Deserialize, Serialize};

/// Further kinds of problem are counted together.
const PROBLEMS_MAX: usize = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ChartKind {
    Median,
    Distribution,
}

impl ChartKind {
    pub fn name(self) -> &'static str {
        match self {
            ChartKind::Median => "median",
            ChartKind::Distribution => "distribution",
        }
    }
}

/// The axes that the script asks to be logarithmic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LogAxes {
    pub x: bool,
    pub y: bool,
}

/// Something that is varied or measured.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Quantity {
    pub key: String,
    pub name: String,
    pub unit: String,
}

impl Quantity {
    pub(super) fn new(key: &str, name: &str, unit: &str) -> Quantity {
        Quantity {
            key: key.into(),
            name: name.into(),
            unit: unit.into(),
        }
    }

    pub fn axis_title(&self) -> String {
        match self.unit.as_str() {
            "" => self.name.clone(),
            unit => format!("{} ({unit})", self.name),
        }
    }

    pub fn with_unit(&self, value: &str) -> String {
        format!("{value} {}", self.unit).trim_end().into()
    }
}

/// A value of a factor.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Level {
    pub label: String,
    /// In thousandths, if it is a number.
    pub amount: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Factor {
    pub quantity: Quantity,
    pub levels: Vec<Level>,
}

/// The result of one run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Outcome {
    /// For each measure, in thousandths of its unit. Empty if the run failed.
    pub values: Vec<Option<u64>>,
    pub unanswered: u64,
    #[serde(default)]
    pub failed: u64,
    /// The indices of the values that the end of the run has cut short.
    #[serde(default)]
    pub bounds: Vec<usize>,
    /// The indices of the durations that leave out the requests which have not succeeded.
    #[serde(default)]
    pub partial: Vec<usize>,
    #[serde(default)]
    pub requests: u64,
    /// Whether all safety rules hold. `None` if one was not checked.
    pub is_safe: Option<bool>,
    /// Clauses about whatever a reader of the values has to know.
    pub problems: Vec<String>,
}

/// One measure in one group of runs.
#[non_exhaustive]
pub struct Distribution {
    /// Each value with its run, in rising order.
    pub samples: Vec<(u64, usize)>,
    /// Includes the runs without a value.
    pub run_count: usize,
    /// How many samples are only bounds.
    pub bound_count: usize,
    lowest_bound: Option<u64>,
    /// If the samples leave out requests: how many have succeeded, and how many there are.
    pub counted_requests: Option<(u64, u64)>,
}

impl Distribution {
    /// The share of the requests that the samples count.
    pub fn counted_percent(&self) -> u64 {
        let percent = self
            .counted_requests
            .and_then(|(counted, all)| (100 * counted).checked_div(all));
        percent.unwrap_or(100)
    }

    /// Whether a percentile with this value could change if the runs went on.
    pub fn is_bound(&self, value: u64) -> bool {
        self.lowest_bound.is_some_and(|lowest| lowest <= value)
    }

    /// A percentile's value for reading.
    pub fn text(&self, value: u64, unit: &str) -> String {
        let amount = format_amount(value, unit);
        if !self.is_bound(value) {
            return amount;
        }
        match unit {
            "" | "ms" => format!("at least {amount}"),
            // A rate or a share could go either way.
            _ => format!("{amount} so far"),
        }
    }

    /// By nearest rank, so that it is always the value of a run.
    pub fn percentile(&self, percent: usize) -> Option<(u64, usize)> {
        self.samples
            .get((self.samples.len() * percent).div_ceil(100).max(1) - 1)
            .copied()
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Results {
    pub title: String,
    /// The script.
    pub text: String,
    /// Sentences about the settings and the number of runs.
    pub conditions: String,
    pub factors: Vec<Factor>,
    pub measures: Vec<Quantity>,
    pub chart: ChartKind,
    #[serde(default)]
    pub log_axes: LogAxes,
    pub run_count: usize,
    /// Those so far, by the number of the run.
    pub outcomes: Vec<Outcome>,
}

impl Results {
    pub fn group_count(&self) -> usize {
        self.factors
            .iter()
            .map(|factor| factor.levels.len())
            .product()
    }

    /// A group's value of each factor, with its unit.
    pub fn labels(&self, group: usize) -> Vec<String> {
        let mut stride = self.group_count();
        let label = |Factor { quantity, levels }: &Factor| {
            stride /= levels.len();
            quantity.with_unit(&levels[group / stride % levels.len()].label)
        };
        self.factors.iter().map(label).collect()
    }

    pub(super) fn runs_of(&self, group: usize) -> impl Iterator<Item = (usize, &Outcome)> {
        self.outcomes
            .iter()
            .enumerate()
            .skip(group)
            .step_by(self.group_count())
    }

    pub fn distribution(&self, measure: usize, group: usize) -> Distribution {
        let sample =
            |(run, outcome): (usize, &Outcome)| Some(((*outcome.values.get(measure)?)?, run));
        let mut samples = Vec::from_iter(self.runs_of(group).filter_map(sample));
        samples.sort_unstable();
        let bounds = samples
            .iter()
            .filter(|(_, run)| self.outcomes[*run].bounds.contains(&measure));
        let outcomes = || self.runs_of(group).map(|(_, outcome)| outcome);
        let counted_requests = outcomes()
            .any(|outcome| outcome.partial.contains(&measure))
            .then(|| {
                let all: u64 = outcomes().map(|outcome| outcome.requests).sum();
                let missing: u64 = outcomes()
                    .map(|outcome| outcome.unanswered + outcome.failed)
                    .sum();
                (all.saturating_sub(missing), all)
            });
        Distribution {
            counted_requests,
            bound_count: bounds.clone().count(),
            lowest_bound: bounds.map(|(value, _)| *value).next(),
            samples,
            run_count: self.runs_of(group).count(),
        }
    }

    /// The heading and percentile of each of the last columns of [`Results::table`].
    pub fn statistics(&self, measure: usize) -> Vec<(&str, usize)> {
        let Quantity { name, unit, .. } = &self.measures[measure];
        if self.run_count == self.group_count() {
            return vec![(name, 50)];
        }
        let largest = if unit == "ms" { "Longest" } else { "Largest" };
        vec![("Median", 50), ("95th percentile", 95), (largest, 100)]
    }

    /// A row for each group.
    pub fn table(&self, measure: usize) -> TextTable {
        let Quantity { name, unit, .. } = &self.measures[measure];
        let statistics = self.statistics(measure);
        let has_unanswered = self.outcomes.iter().any(|outcome| outcome.unanswered > 0);
        let has_failed = self.outcomes.iter().any(|outcome| outcome.failed > 0);

        let mut columns = Vec::from_iter(
            self.factors
                .iter()
                .map(|factor| factor.quantity.name.clone()),
        );
        columns.push("Runs".into());
        if has_unanswered {
            columns.push("Unanswered requests".into());
        }
        if has_failed {
            columns.push("Failed requests".into());
        }
        columns.extend(statistics.iter().map(|(heading, _)| heading.to_string()));

        let mut rows = Vec::new();
        for group in 0..self.group_count() {
            let mut cells = self.labels(group);
            let values = self.distribution(measure, group);
            cells.push(share_text(values.samples.len(), values.run_count));
            if has_unanswered {
                let unanswered = self.runs_of(group).map(|(_, outcome)| outcome.unanswered);
                cells.push(with_thousands(unanswered.sum()));
            }
            if has_failed {
                let failed = self.runs_of(group).map(|(_, outcome)| outcome.failed);
                cells.push(with_thousands(failed.sum()));
            }
            for (_, percent) in &statistics {
                cells.push(
                    values
                        .percentile(*percent)
                        .map_or("–".into(), |(value, _)| values.text(value, unit)),
                );
            }
            rows.push(cells);
        }

        TextTable {
            title: name.clone(),
            says: String::new(),
            columns,
            rows,
        }
    }

    /// How many runs are done, and whether they keep the rules.
    pub fn status(&self) -> String {
        let is_safe = !self.outcomes.is_empty()
            && self
                .outcomes
                .iter()
                .all(|outcome| outcome.is_safe == Some(true));
        format!(
            "Finished {} of {}.{}{}",
            with_thousands(self.outcomes.len() as u64),
            pluralize(self.run_count as u64, "run", "runs"),
            if is_safe {
                " All safety rules hold in each."
            } else {
                ""
            },
            if self.ignores_seed() {
                " All repetitions gave the same values: the seed made no difference."
            } else {
                ""
            }
        )
    }

    /// Whether runs were repeated, and each equals the first of its group.
    pub fn ignores_seed(&self) -> bool {
        let groups = self.group_count();
        let mut pairs = self.outcomes.iter().zip(self.outcomes.iter().skip(groups));
        self.run_count > groups
            && self.outcomes.len() == self.run_count
            && pairs.all(|(a, b)| a.values == b.values && a.values.iter().any(Option::is_some))
    }

    /// A sentence for each kind of problem, with the first run that has it.
    pub fn problems(&self) -> Vec<(String, usize)> {
        let mut kinds: Vec<(&str, Vec<usize>)> = Vec::new();
        for (run, outcome) in self.outcomes.iter().enumerate() {
            for problem in &outcome.problems {
                let is_violation =
                    outcome.is_safe == Some(false) && *problem == outcome.problems[0];
                let is_listed = kinds.len() < PROBLEMS_MAX
                    || kinds.iter().any(|(known, _)| known == problem)
                    || is_violation;
                let problem = if is_listed {
                    problem
                } else {
                    "there are other problems"
                };
                match kinds.iter_mut().find(|(known, _)| *known == problem) {
                    Some((_, runs)) if runs.last() == Some(&run) => {}
                    Some((_, runs)) => runs.push(run),
                    None => kinds.push((problem, vec![run])),
                }
            }
        }
        let sentence = |(problem, runs): (&str, Vec<usize>)| {
            (
                format!(
                    "In {}, {problem}.",
                    pluralize(runs.len() as u64, "run", "runs")
                ),
                runs[0],
            )
        };
        kinds.into_iter().map(sentence).collect()
    }

    pub fn caption(&self) -> String {
        let problems = self.problems().into_iter().map(|(sentence, _)| sentence);
        Vec::from_iter(
            [self.conditions.clone(), self.status()]
                .into_iter()
                .chain(problems),
        )
        .join(" ")
    }
}

/// `100`, or `97 of 100`.
fn share_text(part: usize, whole: usize) -> String {
    let [part, whole] = [part, whole].map(|count| with_thousands(count as u64));
    if part == whole {
        whole
    } else {
        format!("{part} of {whole}")
    }
}
