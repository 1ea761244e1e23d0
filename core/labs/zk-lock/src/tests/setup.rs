//! Invalid settings and arguments produce a one-sentence error with a JSON path.

use super::dialogue::{act, ask, metric, on};
use lightcone_trace::frame::Mark;

fn refused(rest: &str) -> String {
    let text = format!("{{\"format\":\"lightcone/1\",\"lab\":\"zk-lock\",{rest}}}");
    crate::parse(&text).err().unwrap_or_else(|| panic!("{rest} is taken")).to_string()
}

#[test]
fn what_does_not_fit_is_named() {
    let request = |op: &str, args: &str| {
        format!(
            "\"acts\":[{{\"at_ms\":1,\"act\":{{\"request\":{{\"node\":\"c1\",\"op\":\"{op}\",\"args\":{{{args}}}}}}}}}]"
        )
    };
    for (rest, path) in [
        ("\"setup\":{\"servers\":2}".to_string(), "$.setup.servers"),
        ("\"setup\":{\"clients\":13}".into(), "$.setup.clients"),
        ("\"setup\":{\"file\":{\"counter\":-1}}".into(), "$.setup.file"),
        ("\"setup\":{\"file\":{\"lines\":[1]}}".into(), "$.setup.file"),
        ("\"setup\":{\"file\":{\"pages\":[]}}".into(), "$.setup.file"),
        ("\"setup\":{\"watch\":\"none\"}".into(), "$.setup.watch"),
        ("\"setup\":{\"broken\":[\"no-such\"]}".into(), "$.setup.broken"),
        (request("lock", "\"path\":\"lock\""), "$.acts[0].act.request.args.path"),
        (request("lock", "\"path\":\"/a//b\""), "$.acts[0].act.request.args.path"),
        (request("set", "\"version\":\"new\""), "$.acts[0].act.request.args.version"),
        (request("increment", "\"times\":0"), "$.acts[0].act.request.args.times"),
    ] {
        let said = refused(&rest);
        assert!(said.starts_with(path), "{rest}: {said}");
    }
}

#[test]
fn the_session_timeout_is_negotiated_to_at_most_twenty_ticks_and_the_user_is_told() {
    for (setup, granted_ms, advice) in [
        (r#""session_ms":2000"#, 2_000, None),
        (r#""session_ms":5000"#, 2_000, Some("Set tick_ms to 250 ")),
        (r#""session_ms":5000,"tick_ms":250"#, 5_000, None),
        (r#""tick_ms":50"#, 1_000, Some("Set tick_ms to 100 ")),
        (r#""session_ms":60000"#, 2_000, Some("allows 10000 ms")),
    ] {
        let acts = [(1_500, ask(1, "sync", "")), (1_501, on("crash", "c1"))];
        let expiries = |after_ms: u64| metric(&act(setup, &acts, 1_500 + after_ms), "session_expiries");
        assert_eq!((expiries(granted_ms), expiries(granted_ms + 200)), (0, 1), "{setup}");
        let outlook = act(setup, &[], 0).outlook().expect("this lab has one");
        assert_eq!(outlook.mark == Mark::Bad, advice.is_some(), "{setup}");
        assert!(advice.is_none_or(|advice| outlook.says.contains(advice)), "{}", outlook.says);
    }
}
