//! Tests of worker jobs.

use super::*;
use lightcone_engine::Run;
use lightcone_engine::explore::{Condition, Fault};
use lightcone_labs::{self as labs, BUILT_IN, LABS};

/// Runs a job and returns its messages after a round trip through JSON.
fn run_job(job: &str) -> Vec<WorkerMessage> {
    let mut runner = JobRunner::from_json(BUILT_IN, job);
    let messages: Vec<WorkerMessage> = std::iter::from_fn(|| runner.step())
        .map(|message| WorkerMessage::from_json(&message.to_json()))
        .collect();
    let (last, before) = messages.split_last().expect("there is an answer");
    assert!(last.is_final() && !before.iter().any(WorkerMessage::is_final));
    messages
}

fn scenario_with_switch(lab: &str, switch: &'static str) -> Scenario {
    let mut scenario = Scenario::empty(labs::find(lab).expect("the lab"));
    scenario.setup.toggle_switch(switch);
    scenario
}

/// Asserts that a replay first breaks the reported rule at the reported record.
fn assert_reproduces(failing_run: &FailingRunSummary) {
    let mut run = lightcone_engine::run(labs::parse(&failing_run.scenario).expect("a scenario"));
    if failing_run.settle {
        run.settle();
    }
    let first: &_ = &run.violations()[0];
    assert_eq!(
        (first.rule, first.id),
        (failing_run.rule.as_str(), failing_run.record)
    );
    assert_eq!(run.trace().record(first.id).at_us, failing_run.at_us);
    // Replay again from the saved scenario, which includes settling.
    let replay: Run =
        lightcone_engine::run(labs::parse(&run.scenario().to_json()).expect("a scenario"));
    assert_eq!(
        (replay.violations()[0].rule, replay.violations()[0].id),
        (first.rule, first.id)
    );
}

#[test]
fn a_search_ends_with_a_reproducible_shrunk_run_that_violates_the_same_rule() {
    for (lab, switch) in [
        ("total-order", "no-acks"),
        ("causal-multicast", "raw-links"),
        ("mesi", "no-flush"),
    ] {
        let job = Job::Explore {
            scenario: scenario_with_switch(lab, switch),
            runs: 500,
            limits: Limits::default(),
        };
        let messages = run_job(&job.to_json());
        let found = messages.iter().find_map(|w| {
            if let WorkerMessage::ViolationFound(n, _, failing_run) = w {
                Some((*n, failing_run))
            } else {
                None
            }
        });
        let Some((tried, found)) = found else {
            panic!("{switch} is caught")
        };
        let Some(WorkerMessage::Shrunk(shrunk, steps)) = messages.last() else {
            panic!("{switch} is made small")
        };
        assert_reproduces(found);
        assert_reproduces(shrunk);
        assert_eq!(found.rule, shrunk.rule);
        assert!(
            shrunk.events <= found.events && shrunk.processes <= found.processes,
            "{switch}"
        );
        let tries = messages
            .iter()
            .filter(|w| matches!(w, WorkerMessage::SearchProgress(..)))
            .count() as u64;
        assert_eq!(tries, tried);
        let last = steps.last().expect("there are steps");
        assert_eq!(
            (last.acts, last.processes, last.events),
            (shrunk.acts, shrunk.processes, shrunk.events)
        );
    }
}

#[test]
fn a_search_of_a_correct_lab_finds_nothing_and_reports_progress_and_coverage() {
    let job = Job::Explore {
        scenario: Scenario::empty(LABS[0]),
        runs: 40,
        limits: Limits::default(),
    };
    let messages = run_job(&job.to_json());
    let tried = |w: &WorkerMessage| {
        if let WorkerMessage::SearchProgress(runs, coverage) = w {
            Some((*runs, *coverage))
        } else {
            None
        }
    };
    let all: Vec<(u64, u64)> = messages.iter().filter_map(tried).collect();
    assert_eq!(
        all.iter().map(|(runs, _)| *runs).collect::<Vec<_>>(),
        (1..=39).collect::<Vec<_>>()
    );
    let coverage = all[38].1;
    assert!(matches!(
        messages.last(),
        Some(WorkerMessage::NoViolationFound(40, at_last)) if *at_last >= coverage
    ));
    assert!(all.windows(2).all(|w| w[0].1 <= w[1].1) && all[38].1 > 0);
}

#[test]
fn a_job_round_trips_through_json() {
    let scenario = scenario_with_switch("total-order", "no-acks");
    let condition = Condition::parse("2 down and not total-order", scenario.lab.spec()).ok();
    let faults = vec![Fault::Crash, Fault::Loss];
    let watched = vec!["total-order"];
    let limits = Limits {
        faults,
        most: Some(3),
        watched,
        condition,
    };
    let job = Job::Explore {
        scenario,
        runs: 7,
        limits,
    };
    assert_eq!(
        Job::from_json(BUILT_IN, &job.to_json()).expect("a job"),
        job
    );
    let job = Job::Shrink {
        scenario: scenario_with_switch("total-order", "no-acks"),
    };
    assert_eq!(
        Job::from_json(BUILT_IN, &job.to_json()).expect("a job"),
        job
    );
}

#[test]
fn a_failing_scenario_is_shrunk_and_a_passing_one_is_refused() {
    let spec = labs::find("vector-clocks").expect("the lab").spec();
    let builtin = spec
        .scenario(spec.switches[0].scenario)
        .expect("a scenario")
        .json();
    let scenario = labs::parse(&builtin).expect("a scenario");
    let shrink_messages = run_job(&Job::Shrink { scenario }.to_json());
    let Some(WorkerMessage::Shrunk(shrunk, _)) = shrink_messages.last() else {
        panic!("it breaks a rule")
    };
    assert_reproduces(shrunk);
    let correct = Job::Shrink {
        scenario: Scenario::empty(LABS[0]),
    };
    assert!(matches!(
        run_job(&correct.to_json()).as_slice(),
        [WorkerMessage::Error(_)]
    ));
}

#[test]
fn records_are_written_as_the_page_would_write_them() {
    let scenario = labs::parse(&LABS[0].spec().scenarios[0].json()).expect("a scenario");
    let run = lightcone_engine::run(scenario.clone());
    let record_count = run.trace().len();
    let partial = RecordSelection {
        first: 3,
        end: record_count - 2,
        hidden: vec!["link layer".into()],
        past_of: vec![record_count - 1],
    };
    for selection in [
        RecordSelection {
            first: 0,
            end: record_count,
            ..RecordSelection::default()
        },
        partial,
    ] {
        for format in [
            ExportFormat::JsonLines,
            ExportFormat::Csv,
            ExportFormat::Mermaid,
            ExportFormat::PlantUml,
            ExportFormat::Shiviz,
        ] {
            let text = format
                .write_records_with_steps(&run, &selection.ids(&run))
                .expect("a text");
            let scenario = scenario.clone();
            let selection = selection.clone();
            let messages = run_job(
                &Job::ExportRecords {
                    scenario,
                    record_count,
                    format,
                    selection,
                }
                .to_json(),
            );
            assert_eq!(
                messages,
                [
                    WorkerMessage::Progress(record_count.into(), record_count.into()),
                    WorkerMessage::Text(text)
                ]
            );
        }
    }
    let selection = RecordSelection {
        end: record_count,
        ..RecordSelection::default()
    };
    let messages = run_job(
        &Job::ExportRecords {
            scenario,
            record_count,
            format: ExportFormat::Pdf,
            selection,
        }
        .to_json(),
    );
    assert!(matches!(messages.last(), Some(WorkerMessage::Error(_))));
}

#[test]
fn malformed_json_is_an_error() {
    for job in ["", r#"{"Dance":{}}"#, r#"{"Shrink":{"scenario":""}}"#] {
        assert!(
            matches!(run_job(job).as_slice(), [WorkerMessage::Error(_)]),
            "{job}"
        );
    }
    assert!(matches!(
        WorkerMessage::from_json("{}"),
        WorkerMessage::Error(_)
    ));
    assert!(matches!(
        WorkerMessage::from_json(r#"{"Small":[3,[]]}"#),
        WorkerMessage::Error(_)
    ));
}
