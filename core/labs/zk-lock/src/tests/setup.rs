//! Invalid settings and arguments produce a one-sentence error with a JSON path.

use super::helpers::{client_request, metric, node_action, run_actions};
use crate::tests;
use lightcone_trace::frame::Highlight;

fn parse_error(rest: &str) -> String {
    let text = format!("{{\"format\":\"lightcone/1\",\"lab\":\"zk-lock\",{rest}}}");
    tests::parse(&text)
        .err()
        .unwrap_or_else(|| panic!("{rest} is taken"))
        .to_string()
}

#[test]
fn errors_name_the_path_of_the_invalid_value() {
    let request = |op: &str, args: &str| {
        format!(
            "\"acts\":[{{\"at_ms\":1,\"act\":{{\"request\":{{\"node\":\"c1\",\"op\":\"{op}\",\"args\":{{{args}}}}}}}}}]"
        )
    };
    for (rest, path) in [
        ("\"setup\":{\"servers\":2}".to_string(), "$.setup.servers"),
        ("\"setup\":{\"clients\":13}".into(), "$.setup.clients"),
        (
            "\"setup\":{\"file\":{\"counter\":-1}}".into(),
            "$.setup.file",
        ),
        (
            "\"setup\":{\"file\":{\"lines\":[1]}}".into(),
            "$.setup.file",
        ),
        ("\"setup\":{\"file\":{\"pages\":[]}}".into(), "$.setup.file"),
        ("\"setup\":{\"watch\":\"none\"}".into(), "$.setup.watch"),
        (
            "\"setup\":{\"broken\":[\"no-such\"]}".into(),
            "$.setup.broken",
        ),
        (
            r#""setup":{"per_client":{"c4":{}}}"#.into(),
            "$.setup.per_client",
        ),
        (
            r#""setup":{"per_client":{"c1":{"port":1}}}"#.into(),
            "$.setup.per_client.c1",
        ),
        (
            r#""setup":{"per_client":{"c1":{"server":"zk4"}}}"#.into(),
            "$.setup.per_client.c1.server",
        ),
        (
            r#""setup":{"per_client":{"c1":{"session_ms":0}}}"#.into(),
            "$.setup.per_client.c1.session_ms",
        ),
        (
            request("lock", "\"path\":\"lock\""),
            "$.acts[0].act.request.args.path",
        ),
        (
            request("lock", "\"path\":\"/a//b\""),
            "$.acts[0].act.request.args.path",
        ),
        (
            request("set", "\"version\":\"new\""),
            "$.acts[0].act.request.args.version",
        ),
        (
            request("increment", "\"times\":0"),
            "$.acts[0].act.request.args.times",
        ),
    ] {
        let error = parse_error(&rest);
        assert!(error.starts_with(path), "{rest}: {error}");
    }
}

#[test]
fn the_session_timeout_is_negotiated_to_at_most_twenty_ticks_and_the_user_is_told() {
    for (setup, granted_ms, advice) in [
        (r#""session_ms":2000"#, 2_000, None),
        (r#""session_ms":5000"#, 2_000, Some("Set tick_ms to 250 ")),
        (r#""session_ms":5000,"tick_ms":250"#, 5_000, None),
        (r#""per_client":{"c1":{"session_ms":700}}"#, 700, None),
        (
            r#""session_ms":700,"per_client":{"c1":{"session_ms":5000}}"#,
            2_000,
            Some("Set tick_ms to 250 "),
        ),
        (r#""tick_ms":50"#, 1_000, Some("Set tick_ms to 100 ")),
        (r#""session_ms":60000"#, 2_000, Some("allows only 10000 ms")),
    ] {
        let actions = [
            (1_500, client_request(1, "sync", "")),
            (1_501, node_action("crash", "c1")),
        ];
        let expiries = |after_ms: u64| {
            metric(
                &run_actions(setup, &actions, 1_500 + after_ms),
                "session_expiries",
            )
        };
        assert_eq!(
            (expiries(granted_ms), expiries(granted_ms + 200)),
            (0, 1),
            "{setup}"
        );
        let outlook = run_actions(setup, &[], 0)
            .timing_advice()
            .expect("this lab has one");
        assert_eq!(outlook.mark == Highlight::Bad, advice.is_some(), "{setup}");
        assert!(
            advice.is_none_or(|advice| outlook.says.contains(advice)),
            "{}",
            outlook.says
        );
    }
}

#[test]
fn a_client_starts_at_its_chosen_server_and_keeps_its_timeout_under_a_new_leader() {
    let actions = [
        (600, node_action("crash", "zk3")),
        (2_500, node_action("crash", "c1")),
        (2_500, node_action("crash", "c2")),
    ];
    let run = run_actions(
        r#""per_client":{"c1":{"server":"zk3","session_ms":900}}"#,
        &actions,
        3_600,
    );
    let mut connected = tests::trace_lines(&run);
    connected.retain(|line| line["node"] == "c1" && line["data"]["connection"] == "connected");
    assert_eq!(
        (connected.len(), connected[0]["data"]["server"].as_str()),
        (2, Some("zk3"))
    );
    let mut expired = tests::labels(&run, "zk1", "state");
    expired.retain(|label| label.ends_with("expired"));
    assert!(
        expired.len() == 1 && expired[0].contains("c1"),
        "{expired:?}"
    );
}
