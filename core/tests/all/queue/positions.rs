//! Rings with given positions.

use lightcone_core::labs::parse;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_labs::queue::LAB;
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{assert_golden, run_lines, scaled_cases, valid_scenario};
use lightcone_trace::frame::Panel;

const DEGREES: &str = r#"{"brokers":4,"members":3,"ring_size":360,"positions":
    {"b1":[10,200],"b2":120,"b3":300,"b4":[5,90,350],"orders":77,"mail":200,"jobs":340}}"#;

fn scenario_json(setup: &str) -> String {
    format!(r#"{{"format":"lightcone/1","lab":"queue","setup":{setup}}}"#)
}

/// Each queue with its position, initial owner, owner and other replicas.
fn table(run: &Run) -> Vec<String> {
    let Panel::Table { rows, .. } = &run.views()[1] else {
        panic!("the positions follow the ring")
    };
    rows.iter()
        .map(|(queue, cells)| {
            cells
                .iter()
                .fold(queue.clone(), |row, cell| row + " " + &cell.text)
        })
        .collect()
}

/// Stoica et al. 2001, Figure 2 and the join that the text describes.
#[test]
fn in_the_chord_paper_node_7_takes_key_6_from_node_0() {
    let setup = r#"{"brokers":4,"members":3,"replicas":1,"ring_size":8,
        "positions":{"b1":0,"b2":1,"b3":3,"b4":7,"1":1,"2":2,"6":6}}"#;
    let run = run_lines(parse, "queue", setup, &[(10, "b4 join")]);
    assert_eq!(table(&run), ["1 1 b2 b2 –", "2 2 b3 b3 –", "6 6 b1 b4 –"]);
}

#[test]
fn a_numbered_queue_is_at_its_number_modulo_the_size() {
    let setup = r#"{"ring_size":360,"positions":{"b1":0,"b2":120,"b3":240}}"#;
    let run = run_lines(
        parse,
        "queue",
        setup,
        &[(10, "p1 produce 120"), (200, "p1 produce 481")],
    );
    assert_eq!(table(&run), ["120 120 b2 b2 b3", "481 121 b3 b3 b1"]);
    assert!(run.metrics().contains(&("balance_percent", 100)));
}

#[test]
fn the_ring_shows_positions_and_owners_before_anything_happens() {
    let mut run = Run::new(valid_scenario(parse, &scenario_json(DEGREES)));
    run.seek_time(0, 1_000);
    let views = run.views();
    let Panel::Ring { members, keys, .. } = &views[0] else {
        panic!("the ring comes first")
    };
    assert_eq!(members[0].says, "at 10 and 200");
    let owners: Vec<_> = keys
        .iter()
        .map(|key| (key.label.as_str(), key.walk[0].0))
        .collect();
    assert_eq!(
        owners,
        [("jobs (340)", 0), ("mail (200)", 0), ("orders (77)", 1)]
    );
}

#[test]
fn steps_and_explanations_say_what_moves() {
    let lines = [
        &[][..],
        &[(10, "b4 join"), (900, "b1 leave")],
        &[(10, "p1 produce orders tea"), (300, "crash b1")],
    ];
    let stories = lines.map(|lines| {
        let run = run_lines(parse, "queue", DEGREES, lines);
        let rules = run
            .trace()
            .ids()
            .filter_map(|id| Some(run.rule_for_event(id)?.0 + "\n"));
        story_text(&run)
            + &rules
                .filter(|rule| rule.contains(" is at "))
                .take(3)
                .collect::<String>()
    });
    assert_golden(
        &lightcone_test_support::lab_folder("queue"),
        "stories-positions",
        &stories.join("\n"),
    );
}

#[test]
fn bad_positions_get_one_sentence() {
    for (size, positions, expected) in [
        (0, r#"{"b1":1}"#, "positions need a ring_size, such as 360"),
        (
            8,
            r#"{"b1":[1,8]}"#,
            "the position of b1 must be a whole number from 0 to 7",
        ),
        (
            8,
            r#"{"x":1.5}"#,
            "the position of the queue \"x\" must be a whole number from 0 to 7",
        ),
        (8, r#"{"b1":[]}"#, "b1 needs between 1 and 32 positions"),
        (
            8,
            r#"{"b1":3,"b2":3}"#,
            "b2 cannot be at 3, because b1 is already there",
        ),
        (
            8,
            r#"{"B1":3}"#,
            "there is no broker \"B1\"; brokers=3 gives b1, b2, b3",
        ),
        (
            8,
            r#"{"b4":3}"#,
            "there is no broker \"b4\"; brokers=3 gives b1, b2, b3",
        ),
        (2, "{}", "the ring has no free position for b3"),
    ] {
        let setup = format!(r#"{{"ring_size":{size},"positions":{positions}}}"#);
        assert_eq!(parse(&scenario_json(&setup)).unwrap_err().what, expected);
    }
}

#[test]
fn a_broker_that_is_left_out_gets_a_free_position_and_a_warning() {
    let scenario = valid_scenario(
        parse,
        &scenario_json(r#"{"ring_size":3,"positions":{"b1":0,"b3":1}}"#),
    );
    assert_eq!(
        scenario.machine().setup_warnings(),
        ["b2 has no given position, so its hash places it at 2"]
    );
}

#[test]
fn random_runs_with_given_queues_keep_all_rules() {
    let base = valid_scenario(parse, &scenario_json(DEGREES));
    for storage in ["\"replicated\"", "\"shared\""] {
        let setup = base.with_setup_field("storage", storage).unwrap().setup;
        for seed in 0..scaled_cases(30).max(8) {
            let mut run = run(random_scenario(&LAB, &setup, seed));
            checked_story(&run);
            run.settle();
            assert!(
                !run.is_violated(),
                "{storage}, seed {seed}: {:?}",
                run.violations()
            );
        }
    }
}
