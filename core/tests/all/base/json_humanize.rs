use lightcone_base::json::humanize;

#[test]
fn json_values_become_plain_text() {
    for (json, expected) in [
        (
            r#"{"to":"P2","message":"from P1"}"#,
            r#"to P2, message "from P1""#,
        ),
        (
            r#"{"lock_type":"shared","for_ms":2.5}"#,
            "lock type shared, for 2.5 ms",
        ),
        (
            r#"{"P1":[2,0,0],"lines":[],"vote":null}"#,
            "P1 (2, 0, 0), lines none, vote none",
        ),
        ("{}", ""),
        ("{oops", "{oops"),
    ] {
        assert_eq!(humanize(json), expected);
    }
}
