//! A scenario fully determines its run, seeking reaches any position, and interactive acts replay
//! exactly.

mod discarding;

use crate::common::{
    ALL_FEATURES, TestRng, VisibleState, assert_same_trace, parse_scenario, random_action_json,
    random_scenario_json, scaled_cases, trace_lines, visible_state,
};
use lightcone_core::engine::{Run, run};
use lightcone_core::scenario::Scenario;

#[test]
fn the_same_scenario_gives_the_same_trace_to_the_byte() {
    for seed in 0..scaled_cases(100) {
        let scenario = parse_scenario(&random_scenario_json(seed, ALL_FEATURES, ""));
        assert_same_trace(
            &run(scenario.clone()),
            &run(scenario),
            &format!("seed {seed}"),
        );
    }
}

#[test]
fn both_written_forms_give_the_same_scenario_and_the_same_hash() {
    for seed in 0..scaled_cases(100) {
        let scenario = parse_scenario(&random_scenario_json(seed, ALL_FEATURES, ""));
        let hash = run(scenario.clone()).hash();
        for text in [scenario.to_json(), scenario.to_json_line()] {
            let again = parse_scenario(&text);
            assert_eq!(again, scenario, "seed {seed}");
            assert_eq!(run(again).hash(), hash, "seed {seed}");
        }
        assert!(!scenario.to_json_line().contains('\n'));
    }
}

#[test]
fn running_in_pieces_gives_the_same_trace_as_in_one_go() {
    for seed in 0..scaled_cases(60) {
        let scenario = parse_scenario(&random_scenario_json(seed, ALL_FEATURES, ""));
        let until_us = scenario.until_us;
        let whole = run(scenario.clone());
        let mut rng = TestRng::new(seed ^ 0xabc);
        let mut pieces = Run::new(scenario);
        let mut at_us = 0;
        while at_us < until_us {
            at_us = (at_us + rng.range(0, 20_000)).min(until_us);
            while !pieces.seek_time(at_us, rng.range(1, 9) as u32) {}
            if rng.percent(20) {
                pieces.next_us();
            }
        }
        pieces.seek_time(until_us, u32::MAX);
        // Lookahead may have produced records past the end.
        let one = trace_lines(&whole);
        let two = trace_lines(&pieces);
        assert_eq!(one[..], two[..one.len()], "seed {seed}");
        assert_eq!(visible_state(&whole), visible_state(&pieces), "seed {seed}");
    }
}

/// The moments of a run by their positions, each reached by single steps from the start.
fn states_by_stepping(scenario: &Scenario) -> Vec<VisibleState> {
    let mut run = Run::new(scenario.clone());
    let mut frames = vec![visible_state(&run)];
    while frames.len() < 2_000 && run.step() {
        frames.push(visible_state(&run));
    }
    frames
}

#[test]
fn seeking_shows_the_same_state_as_stepping() {
    for seed in 0..scaled_cases(60) {
        let scenario = parse_scenario(&random_scenario_json(seed, ALL_FEATURES, ""));
        let frames = states_by_stepping(&scenario);
        let until_us = scenario.until_us;
        let mut run = run(scenario);
        let mut rng = TestRng::new(seed);
        for _ in 0..40 {
            match rng.range(0, 9) {
                0 => drop(run.next_us()),
                1 => drop(run.seek_time(rng.range(0, until_us), u32::MAX)),
                _ => {}
            }
            let goal = rng.range(0, u64::from(run.trace().len())) as u32;
            run.seek(goal);
            // A record and its dependent records, such as a crash and the messages it loses, form
            // one step.
            let expected = frames
                .iter()
                .find(|f| f.0.position >= goal)
                .expect("stepping went that far");
            assert_eq!(
                visible_state(&run),
                *expected,
                "seed {seed}, position {goal}"
            );
        }
    }
}

#[test]
fn seeking_back_to_a_time_shows_the_same_state() {
    for seed in 0..scaled_cases(60) {
        let scenario = parse_scenario(&random_scenario_json(seed, ALL_FEATURES, ""));
        let until_us = scenario.until_us;
        let mut rng = TestRng::new(seed);
        let mut times: Vec<u64> = (0..12).map(|_| rng.range(0, until_us)).collect();
        times.sort_unstable();
        let mut run = Run::new(scenario);
        let first: Vec<VisibleState> = times
            .iter()
            .map(|&at_us| {
                run.seek_time(at_us, u32::MAX);
                visible_state(&run)
            })
            .collect();
        run.seek_time(until_us, u32::MAX);
        for _ in 0..30 {
            let i = rng.range(0, 11) as usize;
            run.seek_time(times[i], u32::MAX);
            assert_eq!(
                visible_state(&run),
                first[i],
                "seed {seed}, time {}",
                times[i]
            );
        }
    }
}

/// More than 100,000 records: local events, and messages between five processes.
fn long_scenario() -> Scenario {
    parse_scenario(
        r#"{"format":"lightcone/1","lab":"vector-clocks","seed":9,"setup":{"processes":5},
        "network":{"delay_ms":{"exponential":{"min":1,"mean":30}},"loss":0.01,"duplicate":0.02},
        "acts":[
          {"at_ms":1,"act":{"workload":{"op":"send","nodes":["P1","P2","P3","P4","P5"],"count":40000,"every_ms":0.5}}},
          {"at_ms":700.25,"act":{"pause":{"node":"P3"}}},
          {"at_ms":1900.75,"act":{"resume":{"node":"P3"}}},
          {"at_ms":5000.1,"act":{"crash":{"node":"P2"}}},
          {"at_ms":5600,"act":{"restart":{"node":"P2"}}}
        ],"until_ms":21000}"#,
    )
}

#[test]
fn a_long_run_keeps_few_snapshots_and_can_seek_anywhere() {
    let mut run = run(long_scenario());
    let len = run.trace().len();
    assert!(len >= 100_000, "only {len} records");
    assert!(run.snapshots() <= 257, "{} snapshots", run.snapshots());
    let mut rng = TestRng::new(5);
    let mut goals: Vec<u32> = (0..40)
        .map(|_| rng.range(0, u64::from(len)) as u32)
        .collect();
    goals.sort_unstable();
    let mut stepped = Run::new(long_scenario());
    let mut frames = Vec::new();
    for &goal in &goals {
        while stepped.position() < goal && stepped.step() {}
        frames.push(visible_state(&stepped));
    }
    for _ in 0..80 {
        let i = rng.range(0, goals.len() as u64 - 1) as usize;
        run.seek(goals[i]);
        assert_eq!(visible_state(&run), frames[i], "position {}", goals[i]);
    }
    assert!(
        run.snapshots() <= 257,
        "{} snapshots after seeking",
        run.snapshots()
    );
    println!("{len} records, {} snapshots", run.snapshots());
}

#[test]
fn snapshots_are_rare_while_many_messages_are_in_transit() {
    let scenario = parse_scenario(
        r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":10000},
        "acts":[{"at_ms":1,"act":{"workload":{"op":"send","nodes":["P1","P2"],"count":30000,"every_ms":0.1}}}],
        "until_ms":20000}"#,
    );
    let mut run = run(scenario.clone());
    assert!(run.trace().len() >= 60_000, "{}", run.trace().len());
    assert!(run.snapshots() <= 25, "{} snapshots", run.snapshots());

    let mut stepped = Run::new(scenario);
    stepped.seek(50_000);
    run.seek(50_000);
    assert_eq!(visible_state(&run), visible_state(&stepped));
}

/// Imitates a user: repeatedly seeks forwards or backwards and performs an act.
fn perform_random_actions(run: &mut Run, rng: &mut TestRng, action_count: u64) {
    let n = run.names().len() as u64;
    for _ in 0..action_count {
        match rng.range(0, 4) {
            0 => run.seek(rng.range(0, u64::from(run.trace().len())) as u32),
            1 => drop(run.seek_time(rng.range(0, 300_000), u32::MAX)),
            2 => drop(run.next_us()),
            _ => {
                for _ in 0..rng.range(0, 30) {
                    run.step();
                }
            }
        }
        if rng.percent(25) {
            let mut planned = run.planned_action_indices();
            planned.retain(|_| rng.percent(50));
            run.remove_planned_actions(&planned);
        }
        let action = random_action_json(rng, n, ALL_FEATURES);
        let action = run.scenario().read_action(&action).expect("an act");
        // Act at the cursor or slightly later, sometimes after the next event.
        let later = if rng.percent(50) {
            0
        } else {
            rng.range(0, 5_000)
        };
        let at_us = run.now_us() + later;
        run.apply_action(action, at_us);
    }
}

#[test]
fn interactive_actions_replay_exactly_from_the_saved_file() {
    for seed in 0..scaled_cases(400) {
        let mut rng = TestRng::new(seed ^ 0x11fe);
        let mut scenario = parse_scenario(&random_scenario_json(seed, ALL_FEATURES, ""));
        let keep = rng.range(0, scenario.acts.len() as u64) as usize;
        scenario.acts.truncate(keep);
        let mut live = Run::new(scenario);
        for round in 0..4 {
            let action_count = rng.range(1, 4);
            perform_random_actions(&mut live, &mut rng, action_count);
            let saved = live.scenario().to_json();
            let until_us = live.scenario().until_us;
            live.seek_time(until_us, u32::MAX);
            let again = run(parse_scenario(&saved));
            let one = trace_lines(&live);
            let two = trace_lines(&again);
            for (id, line) in two.iter().enumerate() {
                assert_eq!(
                    one.get(id),
                    Some(line),
                    "seed {seed}, round {round}: live and replayed\n{saved}"
                );
            }
            assert_eq!(
                visible_state(&live),
                visible_state(&again),
                "seed {seed}, round {round}\n{saved}"
            );
        }
    }
}

#[test]
fn a_branch_keeps_the_old_future_while_the_original_gets_a_new_one() {
    for seed in 0..scaled_cases(60) {
        let mut original = run(parse_scenario(&random_scenario_json(
            seed,
            ALL_FEATURES,
            "",
        )));
        let before = trace_lines(&original);
        let mut rng = TestRng::new(seed);
        original.seek(rng.range(1, u64::from(original.trace().len())) as u32);
        let branch = original.fork();
        let position = original.position();
        let action = original
            .scenario()
            .read_action(r#"{"request":{"node":"P1","op":"local"}}"#)
            .expect("an act");
        let at_us = original.now_us();
        original.apply_action(action, at_us);
        assert_eq!(
            trace_lines(&branch),
            before,
            "seed {seed}: the branch is untouched"
        );
        assert_eq!(branch.position(), position);
        let after = trace_lines(&original);
        assert_eq!(
            after[..position as usize],
            before[..position as usize],
            "seed {seed}: the past is shared"
        );
        assert_eq!(
            original.position(),
            original.trace().len(),
            "seed {seed}: nothing is left of the old future"
        );
    }
}
