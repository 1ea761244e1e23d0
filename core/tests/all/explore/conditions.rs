//! Conditions that a search looks for, such as `2 down`.

use lightcone_engine::explore::{BATCH_SIZE, Condition, Limits, RunResult, Search};
use lightcone_engine::run;
use lightcone_engine::shrink::{DEFAULT_BUDGET, Shrinker};
use lightcone_labs::{self as labs, LABS};
use lightcone_scenario::Scenario;

const SCENARIO_JSON: &str = r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":10},"acts":[
    {"at_ms":1,"act":{"request":{"node":"P1","op":"send","args":{"to":"P2","message":"a"}}}},
    {"at_ms":1,"act":{"message":{"from":"P1","to":"P2","n":1,"deliver_in_ms":700}}},
    {"at_ms":20,"act":{"crash":{"node":"P3"}}},{"at_ms":300,"act":{"crash":{"node":"P1"}}},
    {"at_ms":400,"act":{"restart":{"node":"P1"}}}],"until_ms":900}"#;

#[test]
fn conditions_are_found_at_the_expected_time() {
    let run = run(labs::parse(SCENARIO_JSON).expect("a scenario"));
    let at_us = |text: &str| {
        let condition = Condition::parse(text, run.scenario().lab.spec())
            .unwrap_or_else(|e| panic!("{text}: {e}"));
        condition
            .find(&run)
            .map(|found| run.trace().record(found.id).at_us)
    };
    for (text, ms) in [
        ("2 down", Some(300)),
        ("1 down", Some(20)),
        ("3 down", None),
        ("message over 500 ms", Some(701)),
        ("message over 700 ms", None),
        ("1 down and message over 500 ms", Some(701)),
        ("1 down and 2 down within 280 ms", Some(300)),
        ("1 down and 2 down within 279 ms", None),
        ("3 down or 2 down", Some(300)),
        ("not 3 down", Some(701)),
        ("not (3 down or 2 down)", None),
        ("1 down and not clock-matches-causality", Some(701)),
        ("clock-matches-causality or 1 lost", None),
    ] {
        assert_eq!(at_us(text), ms.map(|ms| ms * 1_000), "{text}");
    }
}

#[test]
fn parse_errors_say_what_was_expected() {
    let spec = labs::find("raft-lock").expect("the lab").spec();
    for (text, words) in [
        ("", "incomplete"),
        ("2", "followed by what to count"),
        ("2 cats", "\"2 candidate\""),
        ("cats", "unknown condition \"cats\""),
        ("2 down 3 down", "\"and\" or \"or\""),
        ("(2 down", "\")\" is missing"),
        ("message 500 ms", "\"over\""),
        ("message over long", "a time such as"),
        ("2 down and 3 lost within 5", "\"ms\""),
    ] {
        let error = Condition::parse(text, spec).expect_err(text);
        assert!(error.to_string().contains(words), "{text}: {error}");
    }
    for lab in LABS {
        for (text, _) in Condition::examples(lab.spec()) {
            assert_eq!(
                Condition::parse(&text, lab.spec()).map(|c| c.text().to_string()),
                Ok(text)
            );
        }
    }
}

#[test]
fn two_candidates_in_one_term_are_found_and_minimised() {
    let lab = labs::find("raft-lock").expect("the lab");
    let condition = Condition::parse("2 candidate", lab.spec()).ok();
    let limits = Limits {
        condition: condition.clone(),
        ..Limits::default()
    };
    let mut search = Search::new(Scenario::empty(lab)).with_limits(limits.clone());
    let found = loop {
        let from = search.next_run_number();
        assert!(from < 200, "two candidates appear within 200 runs");
        let batch: Vec<RunResult> = (from..from + BATCH_SIZE)
            .map(|i| search.attempt(i))
            .collect();
        if let Some(found) = search.merge_batch(batch) {
            break found;
        }
    };
    let minimised = Shrinker::with_limits(&found.scenario, limits, DEFAULT_BUDGET / 10)
        .expect("the condition holds in the run that was found")
        .finish();
    let replayed =
        run(labs::parse(&minimised.scenario.to_json()).expect("a saved scenario parses"));
    assert_eq!(
        condition.expect("the condition parses").find(&replayed),
        Some(minimised.violation)
    );
    assert!(minimised.after.acts <= 2, "{:?}", minimised.scenario.acts);
}
