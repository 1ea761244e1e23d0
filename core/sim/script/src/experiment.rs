//! Experiments: scripts with `vary`, `repeat` and `measure` lines. `docs/experiments.md` defines
//! them.
//!
//! Each run is an ordinary script, made by replacing those lines. So any result can be opened, and
//! checked alone.

mod caption;
mod edit;
mod factor;
mod outcome;
mod program;
mod results;
mod start;
mod values;

pub use edit::{Edit, examples};
pub use outcome::Runner;
pub use program::{attach_program, detach_program};
pub use results::{ChartKind, Distribution, Factor, Level, LogAxes, Outcome, Quantity, Results};
pub use start::from_run;

use crate::Result;
use crate::cleanup::{self, without_tag};
use crate::edit::replace_spans;
use crate::header::{read_lab, words_after};
use crate::parse::Script;
use crate::source::{Line, LineKind, body, lines};
use crate::words::{Dialect, Fragment, Word, cite, find_keyword, is_any, unknown};
use factor::{Variation, variables};
use lightcone_base::format::with_thousands;
use lightcone_base::table::TextTable;
use lightcone_engine::Run;
use lightcone_engine::measure::{Measure, Measurements, measures};
use lightcone_scenario::{Labs, Scenario};
use std::ops::Range;

/// The Raft paper has 1,000 runs for each curve.
const RUNS_MAX: u64 = 100_000;
/// More curves could not be told apart when printed in grey.
const CURVES_MAX: usize = 8;
const KEYWORDS: [&str; 4] = ["vary", "repeat", "measure", "chart"];

/// The lines that make a script an experiment, each with its keyword.
pub(crate) fn directives<'a>(lines: &[Line<'a>]) -> Vec<(&'static str, Fragment<'a>)> {
    let is_process = |word: &str| {
        let names = words_after(lines, "names").unwrap_or_default();
        let labels = body(lines).filter_map(|line| Some(line.whole.split_label()?.0));
        labels.chain(names).any(|name| name.value() == word)
    };
    let directive = |line: Line<'a>| {
        let (first, rest) = line.whole.split_first();
        let keyword = find_keyword(first, KEYWORDS)?;
        let is_arrow =
            rest.text.starts_with(['-', '<']) || rest.text.starts_with(crate::cleanup::is_arrow);
        (!is_arrow && !is_process(first)).then_some((keyword, line.whole))
    };
    body(lines).filter_map(directive).collect()
}

/// Whether a script is meant as an experiment, even if it has mistakes.
pub fn is_experiment(text: &str) -> bool {
    // Searching is far faster than reading the lines.
    let keywords = ["vary", "measure"];
    let lower = text.to_lowercase();
    keywords.iter().any(|keyword| lower.contains(keyword))
        && directives(&lines(text))
            .iter()
            .any(|(keyword, _)| keywords.contains(keyword))
}

fn arguments(line: Fragment<'_>) -> Result<Vec<Word>> {
    let mut words = without_tag(cleanup::words(line.split_first().1, Dialect::Script)?);
    words.retain(|word| !word.is_comma() && !word.is("and"));
    Ok(words)
}

/// A checked experiment. Its runs are numbered so that all groups grow together.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Experiment {
    labs: Labs,
    text: String,
    /// The settings of the first run, and the user's program if there is one.
    base: Scenario,
    variations: Vec<Variation>,
    repetitions: u64,
    /// Each with its key as it was written.
    measures: Vec<(String, Measure)>,
    chart: ChartKind,
    log_axes: LogAxes,
    /// The measures that any group has.
    available: Vec<Measure>,
    has_requests: bool,
}

impl Experiment {
    /// Checks the script of every group, without simulating. `previous` is as for
    /// [`compile`](crate::compile).
    pub fn parse(labs: Labs, text: &str, previous: Option<&Scenario>) -> Result<Experiment> {
        let lines = lines(text);
        let mut experiment = Experiment {
            labs,
            text: text.into(),
            base: Scenario::empty(read_lab(labs, &lines, previous)?),
            variations: Vec::new(),
            repetitions: 1,
            measures: Vec::new(),
            chart: ChartKind::Median,
            log_axes: LogAxes::default(),
            available: Vec::new(),
            has_requests: false,
        };

        let directives = directives(&lines);
        let with = |wanted| {
            directives
                .iter()
                .filter(move |(keyword, _)| *keyword == wanted)
                .map(|(_, line)| *line)
        };
        for (keyword, count, limit) in [
            ("vary", 2, "two vary lines"),
            ("repeat", 1, "one repeat line"),
            ("chart", 1, "one chart line"),
        ] {
            if let Some(line) = with(keyword).nth(count) {
                return line.error(format!("an experiment has at most {limit}"));
            }
        }

        // The `vary` lines come first, because the other lines depend on the groups.
        for line in with("vary") {
            experiment
                .variations
                .push(Variation::read(line, &experiment)?);
        }
        if let Some(line) = with("repeat").next() {
            experiment.read_repetitions(line)?;
        }
        experiment.read_chart(with("chart").next())?;
        experiment.check_groups()?;
        experiment.read_measures(with("measure").collect())?;
        Ok(experiment)
    }

    fn read_repetitions(&mut self, line: Fragment<'_>) -> Result<()> {
        let mut words = arguments(line)?;
        words.pop_if(|word| is_any(word, "runs|times"));
        let [count] = &words[..] else {
            return line.error("expected the number of runs, as in: repeat 100");
        };
        self.repetitions = count.read(|doc| doc.int(1, RUNS_MAX))?;
        let runs = self.repetitions * self.group_count() as u64;
        if runs > RUNS_MAX {
            let [runs, limit] = [runs, RUNS_MAX].map(with_thousands);
            return count.error(format!(
                "this makes {runs} runs, and an experiment has at most {limit}"
            ));
        }
        Ok(())
    }

    fn read_chart(&mut self, line: Option<Fragment<'_>>) -> Result<()> {
        let fits = self.group_count() <= CURVES_MAX;
        // Show distributions by default if the values are ranges, which have no place on an axis.
        if fits && self.repetitions > 1 && self.variations.iter().all(Variation::has_ranges) {
            self.chart = ChartKind::Distribution;
        }
        let Some(line) = line else {
            return Ok(());
        };

        let usage = "expected chart median or chart distribution, and optionally log-x or log-y";
        let words = arguments(line)?;
        for word in &words {
            match word.text.to_lowercase().as_str() {
                "median" => self.chart = ChartKind::Median,
                "distribution" if fits => self.chart = ChartKind::Distribution,
                "distribution" => {
                    return line.error(format!(
                        "more than {CURVES_MAX} groups of runs need: chart median"
                    ));
                }
                "log-x" => self.log_axes.x = true,
                "log-y" => self.log_axes.y = true,
                _ => return line.error(usage),
            }
        }

        let is_positive = |variation: &Variation| {
            variation
                .factor()
                .levels
                .iter()
                .all(|level| level.amount > Some(0))
        };
        if words.is_empty() {
            return line.error(usage);
        }
        match self.chart {
            ChartKind::Distribution if self.log_axes.y => {
                line.error("a distribution has its values on the x axis; write log-x")
            }
            ChartKind::Median
                if self.log_axes.x && !self.variations.first().is_some_and(is_positive) =>
            {
                line.error("log-x needs a vary line whose values are numbers above 0")
            }
            _ => Ok(()),
        }
    }

    fn check_groups(&mut self) -> Result<()> {
        for variable in variables(&self.text) {
            let name = &variable.text[1..];
            if self
                .variations
                .iter()
                .all(|variation| variation.name != name)
            {
                return variable.error(format!(
                    "{} needs values, as in: vary {name} 1 2 4",
                    cite(variable.text)
                ));
            }
        }

        // Check the groups backwards, so that `base` ends up as the first one's scenario.
        for group in (0..self.group_count()).rev() {
            let text = replace_spans(&self.text, self.replacements(group));
            let script = self.check_script(&text).map_err(|mut error| {
                // The line has become a `set` line, with other columns.
                if let Some((_, value)) = self
                    .values(group)
                    .find(|(_, value)| value.line == error.line)
                {
                    error.column = value.column;
                }
                error
            })?;
            self.has_requests |= script.has_requests();
            self.base = script.scenario;

            // Put this group's measures first, followed by those that only later groups have.
            let mut own = measures(&self.base);
            self.available.retain(|measure| !own.contains(measure));
            own.append(&mut self.available);
            self.available = own;
        }
        Ok(())
    }

    fn check_script(&self, text: &str) -> Result<Script> {
        let script = Script::parse(self.labs, text, Some(&self.base))?;
        for statement in &script.statements {
            // A role can only be resolved during a run.
            if statement.has_role(&script.vocabulary) {
                continue;
            }
            let Err(error) = statement.command.read_without_roles(&script.vocabulary) else {
                continue;
            };

            // The line may be meant as one of the experiment's own.
            let word = statement.first_word();
            if KEYWORDS.contains(&word.text.as_str()) {
                return word.error(format!("remove the colon after {}", word.text));
            }
            let meant = KEYWORDS
                .iter()
                .find(|keyword| strsim::osa_distance(keyword, &word.text) <= 1);
            return match meant {
                Some(keyword) => {
                    word.error(format!("expected {keyword}, found {}", cite(&word.text)))
                }
                None => Err(error),
            };
        }
        Ok(script)
    }

    fn read_measures(&mut self, lines: Vec<Fragment<'_>>) -> Result<()> {
        let known = self.available_measures();
        let keys = Vec::from_iter(known.iter().map(|measure| measure.key));
        for line in &lines {
            for word in arguments(*line)? {
                let typed = word.whole_value();
                let Some(measure) = known
                    .iter()
                    .find(|measure| cleanup::fold(measure.key) == cleanup::fold(&typed))
                else {
                    return word.error(unknown("measure", &typed, &keys));
                };
                self.measures.push((typed, *measure));
            }
        }
        if self.measures.is_empty() {
            let place = lines.first().copied().unwrap_or(Fragment::of(""));
            return place.error(format!(
                "an experiment needs a line such as: measure {}",
                keys[0]
            ));
        }
        Ok(())
    }

    pub fn available_measures(&self) -> Vec<Measure> {
        self.available.clone()
    }

    /// The settings of the first run, without its actions.
    pub fn base(&self) -> &Scenario {
        &self.base
    }

    fn group_count(&self) -> usize {
        self.variations
            .iter()
            .map(|variation| variation.values.len())
            .product()
    }

    pub fn run_count(&self) -> usize {
        self.group_count() * self.repetitions as usize
    }

    fn seed(&self, run: usize) -> u64 {
        self.base
            .seed
            .wrapping_add((run / self.group_count()) as u64)
    }

    /// The value of each `vary` line in a run. The last line's value changes fastest.
    fn values(&self, run: usize) -> impl Iterator<Item = (&Variation, &Word)> {
        let mut stride = self.group_count();
        self.variations.iter().map(move |variation| {
            stride /= variation.values.len();
            let index = run / stride % variation.values.len();
            (variation, &variation.values[index])
        })
    }

    /// What turns the text into the script of a run, apart from the seed. Lines keep their numbers.
    fn replacements(&self, run: usize) -> Vec<(Range<usize>, String)> {
        let values = self
            .values(run)
            .flat_map(|(variation, value)| variation.replacements(value));
        let directives = directives(&lines(&self.text)).into_iter();
        values
            .chain(directives.map(|(_, line)| (line.span(), "#".into())))
            .collect()
    }

    fn script(&self, run: usize) -> String {
        let lines = lines(&self.text);
        let is_replaced =
            |line: &&Line<'_>| matches!(line.kind, LineKind::Header("seed" | "subtitle"));
        let mut replacements = Vec::from_iter(
            lines
                .iter()
                .filter(is_replaced)
                .map(|line| (line.whole.span(), "#".into())),
        );

        // The seed takes the place of the first `measure` line, so that lines keep their numbers.
        let measure = directives(&lines)
            .into_iter()
            .find(|(keyword, _)| *keyword == "measure");
        if let Some((_, line)) = measure {
            replacements.push((line.span(), format!("seed {}", self.seed(run))));
        }
        replacements.extend(self.replacements(run));
        replace_spans(&self.text, replacements)
    }

    /// The ordinary script of a run. A long run may need [`Experiment::complete_script_of`].
    pub fn script_of(&self, run: usize) -> String {
        self.script(run)
            .split_inclusive('\n')
            .filter(|line| line.trim() != "#")
            .collect()
    }

    /// Results without any outcome yet.
    pub fn empty_results(&self) -> Results {
        let quantity = |(_, measure): &(String, Measure)| {
            Quantity::new(measure.key, measure.name, measure.unit)
        };
        let measures = Vec::from_iter(self.measures.iter().map(quantity));
        let title = match self.variations.first() {
            Some(first) => format!(
                "{} by {}",
                measures[0].name,
                first.quantity.name.to_lowercase()
            ),
            None => measures[0].name.clone(),
        };
        Results {
            title: crate::title(&self.text).map_or(title, String::from),
            text: self.text.clone(),
            conditions: caption::describe(self),
            factors: self.variations.iter().map(Variation::factor).collect(),
            measures,
            chart: self.chart,
            log_axes: self.log_axes,
            run_count: self.run_count(),
            outcomes: Vec::new(),
        }
    }

    /// A row for each run so far, group by group.
    pub fn run_table(&self, results: &Results) -> TextTable {
        let mut table = TextTable::default();
        table.columns.extend(
            self.variations
                .iter()
                .map(|variation| variation.name.clone()),
        );
        table.columns.push("seed".into());
        table
            .columns
            .extend(self.measures.iter().map(|(key, _)| key.clone()));
        // Add the column for bounds only when needed, so that released tables keep their columns.
        let has_bounds = results
            .outcomes
            .iter()
            .any(|outcome| !outcome.bounds.is_empty());
        let value_columns = table.columns.len();
        if has_bounds {
            table.columns.push("bounds".into());
        }

        for (run, outcome) in (0..self.group_count()).flat_map(|group| results.runs_of(group)) {
            let mut row = Vec::from_iter(self.values(run).map(|(_, value)| value.value()));
            row.push(self.seed(run).to_string());
            for ((_, measure), value) in self.measures.iter().zip(&outcome.values) {
                row.push(measure.cell(*value));
            }
            row.resize(value_columns, String::new());
            if has_bounds {
                let keys = outcome
                    .bounds
                    .iter()
                    .map(|&measure| self.measures[measure].0.as_str());
                row.push(Vec::from_iter(keys).join(" "));
            }
            table.rows.push(row);
        }
        table
    }
}

/// A clause that says why the runs would measure nothing, if that is known before them.
pub fn futility(experiment: &Experiment) -> Option<String> {
    if experiment.has_requests {
        return None;
    }
    let mut keys = Measurements::of(&Run::new(experiment.base.clone())).request_keys;
    let profile = experiment.base.lab.script_profile();
    let own = profile.measures.iter().filter(|own| own.needs_requests);
    keys.extend(own.map(|own| own.key));
    let (_, measure) = experiment
        .measures
        .iter()
        .find(|(_, m)| keys.contains(&m.key))?;
    Some(format!(
        "“{}” is measured from requests, and no line sends any; add a request or a workload",
        measure.name
    ))
}
