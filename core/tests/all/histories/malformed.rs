//! Malformed histories produce a one-sentence error with a line number, never a panic.

use crate::common::{TestRng, scaled_cases};
use lightcone_core::consistency::{
    Consistency, Model, SearchLimits, Verdict, check_history, parse_history,
};

const EDN_HISTORY: &str = "; a comment\n{:process 0, :type :invoke, :f :write, :value 3, :time 120}\n\
    {:process 1, :type :invoke, :f :cas, :value [3 4]}\n#jepsen.history.Op{:process 0, :type :ok, :f :write, :value 3}\n\
    {:process :nemesis, :type :info, :f :start, :value nil}\n{:process 1, :type :fail, :f :cas, :value [3 4]}\n\
    {:process 2, :type :invoke, :f :read, :value nil}\n{:process 2, :type :ok, :f :read, :value 3}\n";
const KV_HISTORY: &str = "[{:process 0, :type :invoke, :f :append, :key \"a\", :value \"x \\\"y\"}\n\
    {:process 0, :type :ok, :f :append, :key \"a\", :value \"x \\\"y\"}\n{:process 1, :type :invoke, :f :get, :key \"a\", :value nil},\n\
    {:process 1, :type :ok, :f :get, :key \"a\", :value \"x \\\"y\"}]\n";
const JEPSEN_LOG: &str = "INFO  jepsen.util - 0\t:invoke\t:cas\t[3 0]\nINFO  jepsen.util - 1\t:invoke\t:read\tnil\n\
    INFO  jepsen.util - 0\t:info\t:cas\t:timed-out\nINFO  jepsen.util - 1\t:ok\t:read\t3\n";
const LIGHTCONE_HISTORY: &str = "{\"type\":\"invoke\",\"operation\":4,\"process\":\"A\",\"at_us\":10,\"data\":{\"op\":\"acquire\",\"args\":{\"resource_id\":\"a\"}}}\n\
    {\"type\":\"return\",\"operation\":4,\"process\":\"A\",\"at_us\":20,\"data\":{\"op\":\"acquire\",\"result\":\"granted\",\"token\":1}}\n\
    {\"type\":\"expire\",\"process\":\"A\",\"at_us\":30,\"data\":{\"resource\":\"a\",\"token\":1}}\n\
    {\"type\":\"invoke\",\"operation\":9,\"process\":\"B\",\"at_us\":40,\"data\":{\"op\":\"locks\",\"args\":{}}}\n\
    {\"type\":\"return\",\"operation\":9,\"process\":\"B\",\"at_us\":50,\"data\":{\"op\":\"locks\",\"locks\":[{\"resource_id\":\"a\",\"holders\":[]}]}}\n";

/// A text with some bytes, words or lines changed.
fn mutated(rng: &mut TestRng, text: &str) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for _ in 0..rng.range(1, 4) {
        let at = rng.range(0, bytes.len().max(1) as u64 - 1) as usize;
        match rng.range(0, 6) {
            _ if bytes.is_empty() => {}
            0 => bytes[at] = rng.range(0, 255) as u8,
            1 => drop(bytes.remove(at)),
            2 => bytes.insert(at, rng.choose(b"{}[]()\"\\:;#, \n0-tn")),
            3 => bytes.truncate(at),
            4 => {
                let end = (at + rng.range(1, 30) as usize).min(bytes.len());
                let piece = bytes[at..end].to_vec();
                let to = rng.range(0, bytes.len() as u64) as usize;
                bytes.splice(to..to, piece);
            }
            5 => {
                let word = rng.choose(&[
                    "nil",
                    ":ok",
                    ":info",
                    "18446744073709551616",
                    "[1 2]",
                    "null",
                    "-1",
                    "#_",
                    "\\u{0}",
                ]);
                bytes.splice(at..at, word.bytes());
            }
            _ => {
                let mut lines: Vec<&[u8]> = bytes.split(|b| *b == b'\n').collect();
                let a = rng.range(0, lines.len() as u64 - 1) as usize;
                let b = rng.range(0, lines.len() as u64 - 1) as usize;
                lines.swap(a, b);
                bytes = lines.join(&b'\n');
            }
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

#[test]
fn a_malformed_history_gives_a_one_line_error_with_a_line_number() {
    let mut refused = 0u64;
    let mut checked = 0u64;
    for seed in 0..scaled_cases(20_000) {
        let mut rng = TestRng::new(seed ^ 0xb40c);
        let (text, model) = rng.choose(&[
            (EDN_HISTORY, Model::CasRegister),
            (KV_HISTORY, Model::Kv),
            (JEPSEN_LOG, Model::CasRegister),
            (LIGHTCONE_HISTORY, Model::Lock),
        ]);
        let text = mutated(&mut rng, text);
        match parse_history(&text, model) {
            Ok(history) => {
                checked += 1;
                for consistency in Consistency::ALL {
                    let result = check_history(
                        &history,
                        model,
                        consistency,
                        SearchLimits {
                            states: 1_000,
                            ..SearchLimits::default()
                        },
                    );
                    if let Err(e) = result {
                        assert!(
                            consistency == Consistency::Causal && e.line > 0,
                            "{e}\n{text}"
                        );
                    }
                }
            }
            Err(e) => {
                refused += 1;
                let message = e.to_string();
                assert!(
                    !message.is_empty() && !message.contains('\n'),
                    "{message:?}\n{text}"
                );
                assert!(
                    e.line <= text.matches('\n').count() + 1,
                    "{message}\n{text}"
                );
                assert!(
                    e.line > 0
                        || message.contains("empty")
                        || message.contains("none of the operations"),
                    "{message}\n{text}"
                );
            }
        }
    }
    println!("{checked} mutations were judged, {refused} refused");
    assert!(refused > 0 && checked > 0);
}

#[test]
fn parse_errors_give_the_right_line_and_message() {
    for (text, model, line, words) in [
        ("", Model::Register, 0, "empty"),
        ("\n\nhello", Model::Register, 3, "this is not a history"),
        (
            "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :invoke, :f :read}",
            Model::Register,
            2,
            "line 1",
        ),
        (
            "{:process 0, :type :ok, :f :read}",
            Model::Register,
            1,
            "process 0 returns without a matching call",
        ),
        (
            "\n{:process 0, :type :maybe, :f :read}",
            Model::Register,
            2,
            "found :maybe",
        ),
        (
            "{:process 0, :type :invoke, :f :cas, :value [1 2]}",
            Model::Register,
            1,
            "no operation :cas",
        ),
        (
            "{:process 0, :type :invoke,\n :f :cas, :value 1}",
            Model::CasRegister,
            1,
            "expected [expected new], found 1",
        ),
        (
            "[{:process 0, :type :invoke, :f :read}\n",
            Model::Register,
            2,
            "missing its closing ]",
        ),
        (
            "{:process 0,\n:type :invoke, :f :read",
            Model::Register,
            2,
            "ends in the middle",
        ),
        (
            "INFO  jepsen.util - 0 :invoke :read nil\nINFO  jepsen.util - 0 :ok :write 1",
            Model::Register,
            2,
            "called :read",
        ),
        (
            "{\"type\":\"return\",\"operation\":1}",
            Model::Lock,
            1,
            "this operation returns without a matching call",
        ),
        (
            "{\"type\":\"invoke\",\"operation\":1,\"process\":\"a\",\"data\":{\"op\":\"dance\"}}",
            Model::Lock,
            0,
            "dance",
        ),
    ] {
        let e = parse_history(text, model).expect_err(text);
        assert!(e.line == line && e.what.contains(words), "{text}: {e}");
    }
    let deep = format!(
        "{{:process 0, :type :invoke, :f :write, :value {}1{}}}",
        "[".repeat(100_000),
        "]".repeat(100_000)
    );
    assert!(
        parse_history(&deep, Model::Register)
            .expect_err("too deep")
            .what
            .contains("nested")
    );
}

#[test]
fn a_json_value_may_be_long_but_not_deep() {
    let record = |kind: &str, f: &str, value: &str| {
        format!(r#"{{"process":0,"type":"{kind}","f":"{f}","value":{value}}}"#) + "\n"
    };
    // Together, the items are longer than a payload may be.
    let items = Vec::from_iter((0..200).map(|number| format!("\"{number:01000}\"")));
    let verdict = |read: &[String]| {
        let adds = items
            .iter()
            .map(|item| record("invoke", "add", item) + &record("ok", "add", item));
        let text = String::from_iter(adds)
            + &record("invoke", "read", "null")
            + &record("ok", "read", &format!("[{}]", read.join(",")));
        let history = parse_history(&text, Model::GSet).unwrap();
        let result = check_history(
            &history,
            Model::GSet,
            Consistency::SetFull,
            SearchLimits::default(),
        );
        result.unwrap().verdict
    };
    assert_eq!(verdict(&items), Verdict::Yes);
    assert_eq!(verdict(&items[1..]), Verdict::No);

    let deep = record(
        "invoke",
        "write",
        &("[".repeat(100_000) + &"]".repeat(100_000)),
    );
    let error = parse_history(&deep, Model::Register).expect_err("too deep");
    assert!(error.what.contains("nested more than 64"), "{}", error.what);
}
