use lightcone_execution::Execution;
use lightcone_log_import::{LogFormat, read_with_format};

fn scenario_json(execution: &Execution) -> Result<String, String> {
    let convert = lightcone_labs::find("vector-clocks")
        .unwrap()
        .capabilities()
        .log
        .unwrap();
    convert(execution)
}

#[test]
fn the_scenario_preserves_the_logs_happened_before_order() {
    let text = "anna send 1\nben thinks\nben receive 1\nben send 2\ncleo receive 2\nanna receive 2\nanna rests\ncleo send 3\nben receive 3\n";
    let log = read_with_format(text, 1, LogFormat::Plain);
    let execution = &log.executions[0];
    let scenario = lightcone_core::labs::parse(&scenario_json(execution).expect("a scenario"))
        .expect("it is one");
    assert_eq!(
        scenario.title,
        "From a log: P1 is anna, P2 is ben, P3 is cleo"
    );
    let run = lightcone_engine::run(scenario);
    let events: Vec<u32> = run
        .trace()
        .ids()
        .filter(|id| run.trace().record(*id).kind.ticks())
        .collect();
    assert_eq!(events.len(), execution.events.len());
    let clocks: Vec<_> = events
        .iter()
        .map(|id| {
            run.trace()
                .vector(run.trace().record(*id))
                .expect("a clock")
        })
        .collect();
    let less = |a: &[u32], b: &[u32]| a != b && a.iter().zip(b).all(|(a, b)| a <= b);
    let before = clocks
        .iter()
        .map(|a| clocks.iter().filter(|b| less(a, b)).count() as u64)
        .sum::<u64>();
    assert_eq!(before, execution.pairs().happens_before);
    assert!(run.violations().is_empty());
}

#[test]
fn unsupported_logs_are_rejected_with_a_reason() {
    let many: String = (0..27)
        .map(|n| format!("h{n} {{\"h{n}\":1}} x\n"))
        .collect();
    for (text, expected) in [
        ("a 1 x\nb 2 y\n", "Lamport"),
        (&many, "at most 26 processes"),
    ] {
        let log = read_with_format(text, 1, LogFormat::detect(text).expect("a form"));
        assert!(
            scenario_json(&log.executions[0])
                .expect_err("it cannot")
                .contains(expected)
        );
    }
}
