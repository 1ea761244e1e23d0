//! Exact stories of small runs.

lightcone_test_support::define_assert_story!("total-order", lightcone_core::labs::parse);

fn multicast(node: &str, payload: &str) -> String {
    format!(
        r#"{{"request":{{"node":"{node}","op":"multicast","args":{{"payload":"{payload}"}}}}}}"#
    )
}

#[test]
fn a_restart_releases_what_waited_for_the_process() {
    assert_story(
        "crash",
        "{}",
        &[
            (1, &multicast("P1", "A")),
            (50, r#"{"crash":{"node":"P3"}}"#),
            (60, &multicast("P2", "B")),
            (90, &multicast("P1", "C")),
            (150, r#"{"restart":{"node":"P3"}}"#),
        ],
    );
}

#[test]
fn the_outcome_says_what_waits_for_the_sequencer() {
    assert_story(
        "sequencer",
        r#"{"algorithm":"sequencer"}"#,
        &[
            (1, &multicast("P2", "A")),
            (50, r#"{"pause":{"node":"P1"}}"#),
            (60, &multicast("P3", "B")),
        ],
    );
}

#[test]
fn a_single_process_waits_for_nobody() {
    assert_story("alone", r#"{"processes":1}"#, &[(1, &multicast("P1", "A"))]);
}

#[test]
fn a_buffered_message_is_not_lost_with_its_retransmission() {
    assert_story(
        "buffered",
        "{}",
        &[
            (1, &multicast("P2", "A")),
            (
                15,
                r#"{"message":{"from":"P1","to":"P3","n":1,"drop":true}}"#,
            ),
            (30, &multicast("P1", "B")),
            (70, r#"{"partition":{"groups":[["P1"]]}}"#),
            (200, r#"{"heal":{}}"#),
        ],
    );
}

#[test]
fn a_resumption_tells_the_acknowledgements_that_waited() {
    assert_story(
        "pause",
        "{}",
        &[
            (1, &multicast("P1", "A")),
            (
                3,
                r#"{"message":{"from":"P1","to":"P3","n":1,"duplicate":true}}"#,
            ),
            (15, r#"{"pause":{"node":"P1"}}"#),
            (50, r#"{"resume":{"node":"P1"}}"#),
        ],
    );
}

#[test]
fn a_long_backlog_is_counted() {
    assert_story(
        "load",
        "{}",
        &[
            (1, r#"{"crash":{"node":"P3"}}"#),
            (
                2,
                r#"{"workload":{"op":"multicast","nodes":["P1"],"count":12,"every_ms":5}}"#,
            ),
        ],
    );
}
