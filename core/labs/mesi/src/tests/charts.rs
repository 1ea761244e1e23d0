//! Compares the time series with the counters that the caches and the bus keep independently.

use super::play;
use crate::presentation::panels::charts::SERIES;
use crate::spec::SPEC;
use lightcone_analysis::time_series::charts;
use lightcone_engine::Run;
use lightcone_engine::explore::{random_scenario, run_and_settle};
use lightcone_spec::{Aggregation, Sample, Setup};
use lightcone_test_support::scaled_cases;
use std::collections::{BTreeMap, BTreeSet};

/// Totals of the samples up to the cursor, by title and line. Levels without samples are omitted.
fn sample_totals(run: &Run) -> BTreeMap<(&'static str, &'static str), u64> {
    let mut sums: BTreeMap<_, u64> = BTreeMap::new();
    let all: Vec<Sample> = run
        .timed_samples()
        .into_iter()
        .map(|(_, sample)| sample)
        .collect();
    for (i, series) in SERIES.iter().enumerate() {
        let series_samples = || all.iter().filter(|sample| sample.series == i);
        if series.fold == Aggregation::Level && series_samples().next().is_none() {
            continue;
        }
        let sum = match series.fold {
            Aggregation::Percent | Aggregation::Total | Aggregation::Bar => {
                series_samples().map(|s| s.value).sum()
            }
            Aggregation::Cover => series_samples().map(|s| s.value - s.of).sum(),
            Aggregation::Level => series_samples().fold(
                series_samples().next().map_or(0, |first| first.of),
                |level, s| level + s.value - s.of,
            ),
            fold => panic!("{fold:?} is not used here"),
        };
        sums.insert((series.title, series.line), sum);
    }
    sums
}

/// The same totals, taken from the counters.
fn counter_totals(run: &Run) -> BTreeMap<(&'static str, &'static str), u64> {
    let all: BTreeMap<&str, u64> = run.metrics().into_iter().collect();
    let metric = |name: &str| {
        *all.get(name)
            .unwrap_or_else(|| panic!("there is no {name}"))
    };
    let value = |title: &str, line: &str| match (title, line) {
        ("Hits so far", "of reads") => metric("read_hits"),
        ("Hits so far", "of writes") => metric("write_hits"),
        (_, "no sharing") => {
            metric("read_misses") + metric("write_misses")
                - metric("true_sharing_misses")
                - metric("false_sharing_misses")
        }
        (_, "true sharing") => metric("true_sharing_misses"),
        (_, "false sharing") => metric("false_sharing_misses"),
        (_, "BusRd") => metric("bus_rd"),
        (_, "BusRdX") => metric("bus_rdx"),
        (_, "BusUpgr") => metric("bus_upgr"),
        (_, "WriteBack") => metric("bus_write_back"),
        ("Bus in use", _) => metric("bus_busy_us"),
        (_, "invalidations" | "interventions") => metric(line),
        (_, "write-backs") => metric("write_backs"),
        (_, "in caches") => metric("cache_lines"),
        (_, "in memory") => metric("memory_lines"),
        // A metric that this protocol lacks counts as 0.
        (_, "BusWr") => all.get("bus_wr").copied().unwrap_or(0),
        (_, "BusUpd") => all.get("bus_upd").copied().unwrap_or(0),
        (_, transition) => all
            .get(&*transition.to_lowercase().replace('→', "_to_"))
            .copied()
            .unwrap_or(0),
    };
    SERIES
        .iter()
        .map(|series| {
            (
                (series.title, series.line),
                value(series.title, series.line),
            )
        })
        .collect()
}

/// Whether the record before `position` is the last one with its timestamp.
fn is_end_of_instant(run: &Run, position: u32) -> bool {
    let at = |id: u32| run.trace().record(id).at_us;
    position > 0 && position < run.trace().len() && at(position - 1) < at(position)
}

/// Compares samples and counters at the end, at a few earlier positions, and at the end again.
fn assert_samples_match_counters(run: &mut Run, context: &str) {
    let end = run.trace().len();
    let positions: Vec<u32> = (0..end).filter(|p| is_end_of_instant(run, *p)).collect();
    let sampled = positions
        .iter()
        .rev()
        .step_by(positions.len() / 5 + 1)
        .copied();
    for position in [end].into_iter().chain(sampled).chain([end]) {
        run.seek(position);
        assert_eq!(run.position(), position, "{context}");
        let sums = sample_totals(run);
        let mut counted = counter_totals(run);
        assert!(sums.len() >= SERIES.len() - 2);
        counted.retain(|name, _| sums.contains_key(name));
        assert_eq!(sums, counted, "{context} at {position}");
    }
}

#[test]
fn samples_match_counters_in_every_scenario() {
    let mut non_zero: BTreeSet<(&str, &str)> = BTreeSet::new();
    for builtin in SPEC.scenarios {
        let mut run = play(&builtin.json());
        assert_samples_match_counters(&mut run, builtin.id);
        non_zero.extend(
            counter_totals(&run)
                .into_iter()
                .filter(|(_, value)| *value > 0)
                .map(|(name, _)| name),
        );
    }
    // Every series must be non-zero somewhere, or the comparison proves nothing.
    let missing: Vec<_> = SERIES
        .iter()
        .filter(|s| !non_zero.contains(&(s.title, s.line)))
        .map(|s| s.line)
        .collect();
    assert_eq!(missing, [""; 0]);
}

#[test]
fn samples_match_counters_in_random_runs_with_faults() {
    let lab = &crate::LAB;
    let mut lost = 0;
    let runs = scaled_cases(200).max(40);
    for seed in 0..runs {
        let scenario = random_scenario(lab, &Setup::default(), seed);
        let mut run = run_and_settle(scenario);
        lost += run
            .trace()
            .ids()
            .filter(|id| run.data(*id).contains("\"why\":\"crash\""))
            .count();
        assert_samples_match_counters(&mut run, &format!("seed {seed}"));
    }
    assert!(40 * lost as u64 > runs, "{lost} lines died");
}

#[test]
fn charts_show_the_sample_totals() {
    for id in ["mix", "false-sharing", "eviction"] {
        let json = SPEC.scenario(id).expect("the lab has this scenario").json();
        let run = play(&json);
        let end_us = run.scenario().until_us;
        let charts = charts(&run, end_us);
        let sums = sample_totals(&run);
        let all = run.metrics();
        let mut lines = 0;
        for (chart, line) in charts
            .iter()
            .flat_map(|chart| chart.lines.iter().map(move |line| (chart, line)))
        {
            let Some(series) = SERIES
                .iter()
                .find(|s| s.title == chart.title && s.line == line.name)
            else {
                continue;
            };
            lines += 1;
            assert_eq!(chart.bars, series.fold == Aggregation::Bar);
            match series.fold {
                Aggregation::Percent => {
                    let name = if line.name == "of reads" {
                        "reads"
                    } else {
                        "writes"
                    };
                    let total = all
                        .iter()
                        .find(|(n, _)| *n == name)
                        .expect("they are counted")
                        .1;
                    let hits = sums[&(chart.title, line.name)];
                    assert_eq!(
                        line.now,
                        (total > 0).then(|| (100 * hits + total / 2) / total),
                        "{id}: {}",
                        line.name
                    );
                }
                _ => assert_eq!(
                    line.now,
                    sums.get(&(chart.title, line.name)).copied(),
                    "{id}: {}",
                    line.name
                ),
            }
        }
        // The series of other protocols have their own charts.
        let others = SERIES.iter().skip(25).count();
        assert_eq!(
            lines,
            SERIES.len() - others - 1,
            "{id}: all but the use of the bus, whose one line is called its share"
        );
    }
}
