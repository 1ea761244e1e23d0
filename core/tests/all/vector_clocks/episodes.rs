//! Exact stories of small runs.

lightcone_test_support::define_assert_story!("vector-clocks", lightcone_core::labs::parse);

fn send(from: &str, to: &str, text: &str) -> String {
    format!(
        r#"{{"request":{{"node":"{from}","op":"send","args":{{"to":"{to}","message":"{text}"}}}}}}"#
    )
}

#[test]
fn a_resumption_tells_the_messages_that_waited() {
    assert_story(
        "pause",
        "{}",
        &[
            (1, r#"{"pause":{"node":"P2"}}"#),
            (5, &send("P1", "P2", "m1")),
            (20, &send("P3", "P2", "m2")),
            (50, r#"{"resume":{"node":"P2"}}"#),
        ],
    );
}

#[test]
fn a_partition_loses_only_what_arrives_during_it() {
    assert_story(
        "partition",
        "{}",
        &[
            (1, &send("P1", "P2", "m1")),
            (5, r#"{"partition":{"groups":[["P2"]]}}"#),
            (45, &send("P1", "P2", "m2")),
            (50, r#"{"heal":{}}"#),
        ],
    );
}

#[test]
fn a_rescheduled_message_arrives_in_a_later_step() {
    assert_story(
        "rescheduled",
        "{}",
        &[
            (1, &send("P1", "P2", "m1")),
            (
                3,
                r#"{"message":{"from":"P1","to":"P2","n":1,"deliver_in_ms":90}}"#,
            ),
            (20, &send("P1", "P2", "m2")),
            (100, &send("P1", "P3", "m3")),
            (
                102,
                r#"{"message":{"from":"P1","to":"P3","n":1,"deliver_in_ms":90}}"#,
            ),
            (150, r#"{"pause":{"node":"P3"}}"#),
        ],
    );
}
