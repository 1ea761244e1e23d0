//! Exact stories of small runs.

lightcone_test_support::define_assert_story!("causal-kv", crate::tests::parse);

fn request(client: &str, operation: &str, node: &str, more: &str) -> String {
    format!(
        r#"{{"request":{{"node":"{client}","op":"{operation}","args":{{"node":"{node}","key":"x"{more}}}}}}}"#
    )
}

#[test]
fn a_partition_leads_to_a_stale_read_and_a_conflict() {
    assert_story(
        "conflict",
        "{}",
        &[
            (1, r#"{"partition":{"groups":[["node3","client2"]]}}"#),
            (5, &request("client1", "put", "node1", r#","value":1"#)),
            (50, &request("client2", "get", "node3", "")),
            (90, &request("client2", "put", "node3", r#","value":2"#)),
            (150, r#"{"heal":{}}"#),
        ],
    );
}

#[test]
fn a_retry_is_told_after_the_restart() {
    assert_story(
        "retry",
        "{}",
        &[
            (1, r#"{"crash":{"node":"node1"}}"#),
            (5, &request("client1", "put", "node1", r#","value":1"#)),
            (50, r#"{"restart":{"node":"node1"}}"#),
        ],
    );
}

#[test]
fn a_write_without_an_answer_may_have_taken_effect() {
    assert_story(
        "unanswered",
        "{}",
        &[
            (
                1,
                r#"{"link":{"from":"node1","to":"client1","blocked":true}}"#,
            ),
            (5, &request("client1", "delete", "node1", "")),
            (
                7,
                r#"{"message":{"from":"client1","to":"node1","n":1,"duplicate":true}}"#,
            ),
        ],
    );
}

#[test]
fn a_read_is_answered_before_the_write_that_it_misses() {
    assert_story(
        "overtaken",
        "{}",
        &[
            (5, &request("client2", "get", "node1", "")),
            (7, &request("client1", "put", "node1", r#","value":1"#)),
        ],
    );
}
