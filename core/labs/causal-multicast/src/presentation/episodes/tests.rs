//! Exact stories of small runs.

lightcone_test_support::define_assert_story!("causal-multicast", crate::tests::parse);

fn multicast(node: &str, payload: &str) -> String {
    format!(
        r#"{{"request":{{"node":"{node}","op":"multicast","args":{{"payload":"{payload}"}}}}}}"#
    )
}

#[test]
fn a_retransmission_releases_a_dependent_multicast() {
    assert_story(
        "partition",
        "{}",
        &[
            (1, r#"{"partition":{"groups":[["P3"]]}}"#),
            (5, &multicast("P1", "A")),
            (30, r#"{"heal":{}}"#),
            (40, &multicast("P2", "B")),
        ],
    );
}

#[test]
fn the_outcome_names_the_missing_dependency() {
    assert_story(
        "crash",
        "{}",
        &[
            (1, r#"{"partition":{"groups":[["P3"]]}}"#),
            (5, &multicast("P1", "A")),
            (25, r#"{"crash":{"node":"P1"}}"#),
            (30, r#"{"heal":{}}"#),
            (40, &multicast("P2", "B")),
        ],
    );
}

#[test]
fn an_overtaken_multicast_arrives_in_a_later_step() {
    assert_story(
        "overtaken",
        "{}",
        &[
            (1, r#"{"link":{"from":"P1","to":"P3","delay_ms":80}}"#),
            (5, &multicast("P1", "A")),
            (30, &multicast("P2", "B")),
            (31, &multicast("P3", "C")),
        ],
    );
}
