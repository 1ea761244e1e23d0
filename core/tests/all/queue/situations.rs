//! The situation "Add broker".

use lightcone_engine::run;
use lightcone_protocol::SituationSetup;
use lightcone_test_support::run_lines;
use lightcone_trace::{ActionTime, PlannedAction};

#[test]
fn add_broker_uses_a_running_spare_or_else_a_new_broker() {
    for (setup, earlier, expected, members) in [
        ("{}", "p1 produce", "b4 join", 4),
        (r#"{"brokers":1}"#, "p1 produce", "b2 join", 2),
        (r#"{"members":2}"#, "p1 produce", "b3 join", 3),
        (r#"{"members":2}"#, "crash b3", "b4 join", 3),
        (
            r#"{"ring_size":8,"positions":{"b1":0,"b2":1,"b3":3}}"#,
            "p1 produce",
            "b4 join",
            4,
        ),
    ] {
        let before = run_lines(
            lightcone_core::labs::parse,
            "queue",
            setup,
            &[(10, earlier)],
        );
        let SituationSetup::Command { settings, line } = before.situations().remove(0).how else {
            panic!("{setup}")
        };
        assert_eq!(line, expected);
        let mut scenario = before.scenario().clone();
        for (name, json) in settings {
            scenario = scenario.with_setup_field(name, &json).unwrap();
        }
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(500_000),
            act: scenario.read_line(&line).unwrap(),
        });
        assert!(
            run(scenario).metrics().contains(&("members", members)),
            "{setup}"
        );
    }
}

#[test]
fn add_broker_stops_at_the_limit() {
    let situations = run_lines(
        lightcone_core::labs::parse,
        "queue",
        r#"{"brokers":8}"#,
        &[],
    )
    .situations();
    assert_eq!(
        situations[0].how,
        SituationSetup::Cannot("a run can have at most 8 brokers".into())
    );
}
