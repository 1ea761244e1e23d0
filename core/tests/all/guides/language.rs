//! Checks queries against known facts about one run.

use lightcone_engine::Run;
use lightcone_guides::language::*;
use lightcone_labs::LABS;
use lightcone_trace::RecordId;

/// The example that every textbook has: its clocks are easy to work out.
fn textbook_run() -> Run {
    let builtin = &LABS[0].spec().scenarios[0];
    let scenario = lightcone_labs::parse(&builtin.json()).expect("a scenario");
    simulate_to_end(&Run::new(scenario))
}

fn answer(query: &str) -> Answer {
    Query::parse(query)
        .expect(query)
        .answer(&textbook_run(), &[])
        .expect(query)
}

fn find_event(reference: &str) -> RecordId {
    EventRef::parse(reference)
        .expect(reference)
        .require(&textbook_run())
        .expect(reference)
}

#[test]
fn queries_match_answers_worked_out_by_hand() {
    // P1: a local event, then m1 to P2; P2 has had no event before.
    assert_eq!(answer("clock send P1 #1").text(), "(2,0,0)");
    assert_eq!(answer("clock receive P2 #1").text(), "(2,1,0)");
    assert_eq!(answer("stamp receive P2 #1").text(), "(2,1,0)");
    assert_eq!(answer("lamport receive P2 #1"), Answer::Number(3));
    assert!(
        answer("relation local P1 #1, receive P2 #1")
            .text()
            .starts_with("a → b")
    );
    assert!(
        answer("relation receive P2 #1, local P1 #1")
            .text()
            .starts_with("b → a")
    );
    assert!(
        answer("relation local P1 #1, local P3 #1")
            .text()
            .starts_with("a ∥ b")
    );
    assert_eq!(answer("count local P1"), Answer::Number(2));
    assert_eq!(answer("exists crash").text(), "no");
    assert_eq!(answer("node send \"m2\"").text(), "P2");
    assert_eq!(answer("value message of send P1 \"m1\"").text(), "m1");
    assert_eq!(
        answer("field P2 clock after receive P2 #1").text(),
        "(2,1,0)"
    );
    assert_eq!(
        answer("order send P1").text(),
        "m1 to P2, then m4 to P2, P3"
    );
    assert_eq!(answer("label send P1 last").text(), "m4 to P2, P3");
}

#[test]
fn an_answer_is_right_however_it_is_spaced_and_wrong_otherwise() {
    let given = |texts: &[&str]| texts.iter().map(ToString::to_string).collect::<Vec<_>>();
    let clock = answer("clock receive P2 #1");
    assert!(clock.is_correct(&given(&["2", " 1", "0 "])));
    assert!(clock.is_correct(&clock.correct_input()));
    for wrong in [
        &["2", "1"][..],
        &["2", "1", "1"],
        &["", "", ""],
        &["2", "1", "0", "0"],
        &["-2", "1", "0"],
    ] {
        assert!(!clock.is_correct(&given(wrong)), "{wrong:?}");
    }
    let order = answer("order send P1");
    assert!(order.is_correct(&given(&["m1 to P2", "m4 to P2, P3"])));
    assert!(!order.is_correct(&given(&["m4 to P2, P3", "m1 to P2"])));
    assert!(!Answer::Number(3).is_correct(&[]));
}

#[test]
fn events_are_found_by_reference() {
    let run = textbook_run();
    let label = |reference: &str| run.label(find_event(reference));
    assert_eq!(label("send P1 last"), "m4 to P2, P3");
    assert_eq!(label("receive P1 from P3"), "m3");
    assert_eq!(
        find_event("local P1 #2"),
        EventRef::parse("local P1 last")
            .expect("words")
            .find(&run)
            .expect("one")
    );
    assert_eq!(
        SeekTarget::parse("12.5 ms").expect("a place").find(&run),
        Ok((12_500, None))
    );
    let after = SeekTarget::parse("receive P2 #1")
        .expect("a place")
        .find(&run)
        .expect("an event");
    let before = SeekTarget::parse("before receive P2 #1")
        .expect("a place")
        .find(&run)
        .expect("an event");
    assert_eq!(after.1, before.1.map(|p| p + 1));
    assert!(
        EventRef::parse("receive P2 #99")
            .expect("words")
            .require(&run)
            .is_err()
    );
}

#[test]
fn invalid_commands_and_queries_give_an_error() {
    for line in [
        "",
        "fly",
        "load",
        "seek",
        "seek nowhere",
        "ring",
        "ring receive #0",
        "ring receive P1 P2",
        "point moon",
        "labels red",
        "axis z",
        "choose send, send, send",
        "play to \"open",
        "seek x ms",
    ] {
        assert!(
            StepCommand::parse(line).is_err_and(|e| !e.is_empty()),
            "{line}"
        );
    }
    for line in [
        "",
        "clock",
        "clock now",
        "relation send P1",
        "value of send",
        "field P1 after send",
        "guess send",
    ] {
        assert!(Query::parse(line).is_err_and(|e| !e.is_empty()), "{line}");
    }
}

#[test]
fn a_stored_guide_may_ask_for_a_field_by_its_former_name() {
    let scenario = crate::common::builtin_scenario("queue", "intro");
    let run = simulate_to_end(&Run::new(scenario));
    let field = |name: &str| {
        let query = format!("field b1 {name} after send last");
        Query::parse(&query)
            .expect(&query)
            .answer(&run, &[])
            .expect(&query)
    };
    assert_eq!(field("stands"), field("status"));
}

#[test]
fn the_logical_axis_has_two_names() {
    assert_eq!(
        StepCommand::parse("axis logical"),
        StepCommand::parse("axis order")
    );
    assert!(StepCommand::parse("axis logical").is_ok());
}
