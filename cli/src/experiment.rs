//! Runs an experiment on all cores, for `run` and `render`.

use crate::terminal::{Context, Failure, escape_controls, show_progress, show_progress_bar, warn};
use crate::threads;
use lightcone_export::table::{TableFormat, TextTable};
use lightcone_script::experiment::{Experiment, Results, Runner};
use serde_json::{Map, Value, json};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

pub(crate) fn run_all(experiment: &Experiment) -> Result<Results, Failure> {
    let threads = threads::pool(threads::default_count().min(experiment.run_count()))
        .context("cannot start threads")?;
    let next = AtomicUsize::new(0);
    let count = experiment.run_count();
    let outcomes = vec![OnceLock::new(); count];
    threads.broadcast(|_| {
        let mut runner = Runner::new(experiment.clone());
        let numbers = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        for number in numbers.take_while(|number| *number < count) {
            show_progress_bar(number, count, &format!("{number} of {count} runs"));
            outcomes[number].get_or_init(|| runner.run(number));
        }
    });
    show_progress("");
    let mut results = experiment.empty_results();
    results.outcomes = outcomes
        .into_iter()
        .filter_map(OnceLock::into_inner)
        .collect();
    results
        .problems()
        .iter()
        .for_each(|(sentence, _)| warn(sentence));
    Ok(results)
}

pub(crate) fn format_summary(results: &Results) -> String {
    let mut text = format!("{}\n{}\n", results.title, results.conditions);
    for (index, measure) in results.measures.iter().enumerate() {
        let table = TextTable::from(results.table(index)).write(TableFormat::Text);
        text += &format!("\n{}\n{table}", measure.name);
    }
    text += &format!("\n{}", results.status());
    text.lines()
        .map(|line| escape_controls(line) + "\n")
        .collect()
}

/// The labels of a group, and the distribution of each measure in it.
fn group_json(results: &Results, group: usize) -> Value {
    let mut measures = Map::new();
    for (index, measure) in results.measures.iter().enumerate() {
        let values = results.distribution(index, group);
        let [median, p95, max] =
            [50, 95, 100].map(|percent| Some(values.percentile(percent)?.0 as f64 / 1000.0));
        let summary = json!({
            "unit": measure.unit,
            "runs": values.samples.len(),
            "bounds": values.bound_count,
            "median": median,
            "p95": p95,
            "max": max,
        });
        measures.insert(measure.key.clone(), summary);
    }
    json!({"values": results.labels(group), "measures": measures})
}

/// The summary's numbers, each in the unit that is given with it.
pub(crate) fn summary_json(results: &Results) -> String {
    let groups = (0..results.group_count()).map(|group| group_json(results, group));
    let outcomes = || results.outcomes.iter();
    let summary = json!({
        "title": results.title,
        "conditions": results.conditions,
        "runs": results.run_count,
        "unanswered": outcomes().map(|outcome| outcome.unanswered).sum::<u64>(),
        "failed_requests": outcomes().map(|outcome| outcome.failed).sum::<u64>(),
        "ignores_seed": results.ignores_seed(),
        "failed_runs": outcomes().filter(|outcome| outcome.values.is_empty()).count(),
        "violating_runs": outcomes().filter(|outcome| outcome.is_safe == Some(false)).count(),
        "problems": Value::from_iter(results.problems().into_iter().map(|(sentence, _)| sentence)),
        "groups": Value::from_iter(groups),
    });
    format!("{summary}\n")
}
