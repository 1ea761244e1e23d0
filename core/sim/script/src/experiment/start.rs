//! The experiment that starts from a run. It has the run's script, and nothing else happens in it.

use super::edit::with_line;
use super::{Edit, Experiment, Outcome};
use crate::edit::{line_around, replace_spans};
use crate::print::header_lines;
use crate::source::{Line, LineKind, lines};
use lightcone_engine::Run;
use lightcone_engine::measure::main_measures;
use lightcone_scenario::Labs;
use lightcone_spec::Meaning;
use lightcone_trace::{Action, PlannedAction};
use std::cmp::Reverse;

/// The most records of a run that is tried out before the user sees the experiment, and the same for a program.
const TRIED_RECORDS_MAX: [u32; 2] = [10_000, 1_000];
/// For a short run whose seed matters.
const REPETITIONS: &str = "20";
/// A script that names many processes leaves few sizes.
const POINTS_MIN: usize = 3;
const DELAY: &str = "network.delay";
/// Every run has a value for this measure.
const MESSAGES: &str = "messages";

/// How well a chart would start the user off, from the worst on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Promise {
    Empty,
    /// Some of its values are missing or doubtful.
    Patchy,
    Flat,
    Varied,
}

impl Promise {
    fn of(outcomes: &[Outcome], measure: usize) -> Promise {
        let value = |outcome: &Outcome| *outcome.values.get(measure)?;
        // A client that still waits for a lock is missing from every point alike.
        let left_out = |outcome: &Outcome| {
            outcome
                .partial
                .contains(&measure)
                .then_some(outcome.unanswered + outcome.failed)
        };
        let is_sound = |outcome: &Outcome| {
            value(outcome).is_some()
                && !outcome.bounds.contains(&measure)
                && left_out(outcome) == left_out(&outcomes[0])
                && outcome.problems == outcomes[0].problems
        };
        if outcomes
            .iter()
            .all(|outcome| value(outcome).unwrap_or(0) == 0)
        {
            Promise::Empty
        } else if !outcomes.iter().all(is_sound) {
            Promise::Patchy
        } else if outcomes
            .iter()
            .all(|outcome| value(outcome) == value(&outcomes[0]))
        {
            Promise::Flat
        } else {
            Promise::Varied
        }
    }
}

/// A measure against a setting.
struct Chart {
    promise: Promise,
    key: &'static str,
    /// The measure's place among the lab's main ones.
    rank: usize,
    text: String,
}

/// The text of an experiment on a run that has reached its end, and whose script is `script`. It varies a
/// size or the delay, and measures the first of the lab's main measures that this changes.
pub fn from_run(labs: Labs, run: &Run, script: &str) -> String {
    let scenario = run.scenario();
    let is_program = scenario.lab.spec().program.is_some();
    let plain = format!(
        "{}\n\nmeasure {MESSAGES}\n",
        commands(labs, run, script).trim_end()
    );
    let Ok(start) = Experiment::parse(labs, &plain, Some(scenario)) else {
        // The editor shows what is wrong.
        return plain;
    };
    let vary = |start: &Experiment, key: &str| {
        Experiment::parse(labs, &start.edited(&Edit::Vary(key.into())), Some(scenario)).ok()
    };
    if run.trace().len() > TRIED_RECORDS_MAX[usize::from(is_program)] {
        return vary(&start, DELAY).map_or(plain, |experiment| experiment.text);
    }

    let best_of = |start: &Experiment| {
        let sizes = scenario.lab.spec().settings_with(Meaning::Size);
        let keys = sizes.map(|param| param.name).chain([DELAY]);
        let charts = keys.filter_map(|key| best_chart(&vary(start, key)?));
        // Of equals, the first wins.
        charts.min_by_key(|chart| (Reverse(chart.promise), chart.rank))
    };
    let mut best = best_of(&start);
    // A run in which nothing happens gets the lab's usual requests.
    if scenario.acts.is_empty()
        && best
            .as_ref()
            .is_none_or(|chart| chart.promise == Promise::Empty || chart.key == MESSAGES)
        && let Ok(busy) = Experiment::parse(labs, &start.edited(&Edit::AddRequests), Some(scenario))
    {
        best = best_of(&busy);
    }
    best.map_or(plain, |chart| chart.text)
}

/// The script without what tells the story of one run.
fn commands(labs: Labs, run: &Run, script: &str) -> String {
    let scenario = run.scenario();
    // With other settings, requests may take longer. A program may never come to rest.
    let ends_with_work =
        scenario.lab.spec().program.is_none() && scenario.acts.iter().any(is_request);
    let is_dropped = |line: &&Line<'_>| match line.kind {
        LineKind::Header(keyword) => ["lab", "title", "subtitle", "event"].contains(&keyword),
        LineKind::Sentence | LineKind::Comment => true,
        LineKind::Body => ends_with_work && line.whole.split_first().0 == "until",
    };
    let all = lines(script);
    let dropped = all.iter().filter(is_dropped);
    let spans = dropped.map(|line| (line_around(script, line.whole.offset), String::new()));
    let mut headers = header_lines(labs, scenario).into_iter();
    let lab = headers
        .find(|(keyword, _)| *keyword == "lab")
        .unwrap_or_default()
        .1;
    format!("lab {lab}\n{}", replace_spans(script, spans.collect()))
}

fn is_request(planned: &PlannedAction) -> bool {
    matches!(planned.act, Action::Request(_) | Action::Workload(_))
}

/// Tries the main measures once for each group.
fn best_chart(varied: &Experiment) -> Option<Chart> {
    let mut keys = Vec::from_iter(
        main_measures(varied.base())
            .iter()
            .map(|measure| measure.key),
    );
    keys.push(MESSAGES);
    let text = with_line(&varied.text, "measure", &keys.join(" "));
    let trial = Experiment::parse(varied.labs, &text, Some(varied.base())).ok()?;
    let groups = Some(trial.group_count()).filter(|count| *count >= POINTS_MIN)?;
    let outcomes = Vec::from_iter((0..groups).map(|run| trial.run(run)));
    let promises = (0..keys.len()).map(|measure| (Promise::of(&outcomes, measure), measure));
    let (promise, rank) = promises.min_by_key(|&(promise, rank)| (Reverse(promise), rank))?;

    // This run is the last group's with the next seed.
    let has_chance = trial.run(2 * groups - 1).values != outcomes[groups - 1].values;
    let mut text = with_line(&varied.text, "measure", keys[rank]);
    if has_chance {
        text = with_line(&text, "repeat", REPETITIONS);
    }
    Some(Chart {
        promise,
        key: keys[rank],
        rank,
        text,
    })
}
