use lightcone_engine::run;
use lightcone_trace::frame::Highlight;

#[test]
fn timing_advice_predicts_the_run() {
    let run_with = |setup: &str| {
        let action = |at, node, op, args| {
            format!(
                r#"{{"at_ms":{at},"act":{{"request":{{"node":"{node}","op":"{op}","args":{args}}}}}}}"#
            )
        };
        let actions = [
            action(50, "p1", "produce", r#"{"message":"pay"}"#),
            action(200, "w1", "drain", "{}"),
        ]
        .join(",");
        run(lightcone_core::labs::parse(&format!(
            r#"{{"format":"lightcone/1","lab":"queue","setup":{setup},"acts":[{actions}],"until_ms":3000}}"#
        ))
        .expect("a scenario"))
    };
    let redelivered = |run: &lightcone_engine::Run| {
        run.metrics()
            .into_iter()
            .find(|(name, _)| *name == "redelivered")
            .map_or(0, |(_, value)| value)
    };
    for (setup, mark, expect_redelivery) in [
        ("{}", Highlight::Plain, false),
        (r#"{"process_ms":400}"#, Highlight::Bad, false),
        (
            r#"{"process_ms":400,"late_ack":"refuse"}"#,
            Highlight::Bad,
            true,
        ),
    ] {
        let run = run_with(setup);
        assert_eq!(
            run.timing_advice().expect("this lab has one").mark,
            mark,
            "{setup}"
        );
        assert_eq!(redelivered(&run) > 0, expect_redelivery, "{setup}");
    }
}
