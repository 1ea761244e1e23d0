use super::*;
use crate::operation::{Call, LockMode, Value};

fn parse_calls(text: &str, model: Model) -> Vec<(String, Option<String>, Call, bool)> {
    let history = parse_history(text, model).unwrap_or_else(|e| panic!("{e}\n{text}"));
    let row = |o: &crate::Operation| {
        (
            o.process.to_string(),
            o.key.as_deref().map(String::from),
            o.call.clone(),
            o.returned.is_some(),
        )
    };
    history.operations.iter().map(row).collect()
}

fn plain(source: &str) -> Value {
    Value::Plain(source.into())
}

#[test]
fn all_formats_give_the_same_history() {
    let edn = "{:process 0, :type :invoke, :f :write, :value 3}\n{:process 1, :type :invoke, :f :cas, :value [3 4]}\n\
               {:process 0, :type :ok, :f :write, :value 3}\n{:process 1, :type :info, :f :cas, :value [3 4]}\n\
               {:process 2, :type :invoke, :f :read, :value nil}\n{:process 2, :type :ok, :f :read, :value 4}\n\
               {:process 0, :type :invoke, :f :cas, :value [9 1]}\n{:process 0, :type :fail, :f :cas, :value [9 1]}\n\
               {:process 2, :type :invoke, :f :read, :value nil}\n{:process 2, :type :fail, :f :read, :error :timeout}\n";
    let expected = vec![
        ("0".to_string(), None, Call::Write(plain("3")), true),
        (
            "1".to_string(),
            None,
            Call::Cas(plain("3"), plain("4")),
            false,
        ),
        ("2".to_string(), None, Call::Read(plain("4")), true),
    ];
    assert_eq!(parse_calls(edn, Model::CasRegister), expected);
    let vector = format!("[{}]", edn.replace('\n', ",\n"));
    assert_eq!(parse_calls(&vector, Model::CasRegister), expected);
    let nemesis = format!(
        "{{:process :nemesis, :type :info, :f :start}}\n{edn}{{:process 7, :type :info, :f :read}}"
    );
    assert_eq!(parse_calls(&nemesis, Model::CasRegister), expected);
    let tagged: String = edn
        .lines()
        .map(|line| format!("#jepsen.history.Op{line}\n"))
        .collect();
    assert_eq!(parse_calls(&tagged, Model::CasRegister), expected);
    let log = edn
        .replace("{:process ", "INFO  jepsen.util - ")
        .replace([','], "\t")
        .replace(":type ", "")
        .replace(":f ", "")
        .replace(":value ", "")
        .replace(":error :timeout", ":timed-out")
        .replace('}', "");
    assert_eq!(parse_calls(&log, Model::CasRegister), expected);
    let json = "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":3}\n{\"process\":1,\"type\":\"invoke\",\"f\":\"cas\",\"value\":[3,4]}\n\
                {\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":3}\n{\"process\":1,\"type\":\"info\",\"f\":\"cas\",\"value\":[3,4]}\n\
                {\"process\":2,\"type\":\"invoke\",\"f\":\"read\",\"value\":null}\n{\"process\":2,\"type\":\"ok\",\"f\":\"read\",\"value\":4}\n";
    assert_eq!(parse_calls(json, Model::CasRegister), expected);
}

#[test]
fn independent_keys_are_taken_out_of_the_values() {
    let text = "{:process 0, :type :invoke, :f :write, :value [:x 1], :time 2500}\n{:process 0, :type :ok, :f :write, :value [:x 1]}\n\
                {:process 1, :type :invoke, :f :cas, :value [:y [1 2]]}\n{:process 1, :type :ok, :f :cas, :value [:y [1 2]]}\n\
                {:process 1, :type :invoke, :f :read, :value [:x nil]}\n{:process 1, :type :ok, :f :read, :value [:x 1]}\n";
    let key = |key: &str| Some(key.to_string());
    let expected = vec![
        ("0".to_string(), key("x"), Call::Write(plain("1")), true),
        (
            "1".to_string(),
            key("y"),
            Call::Cas(plain("1"), plain("2")),
            true,
        ),
        ("1".to_string(), key("x"), Call::Read(plain("1")), true),
    ];
    assert_eq!(parse_calls(text, Model::CasRegister), expected);
    let history = parse_history(text, Model::CasRegister).expect("a history");
    assert_eq!(
        (
            history.operations[0].invoked.at_us,
            history.operations[0].invoked.line
        ),
        (Some(2), 1)
    );
}

#[test]
fn locks_keep_their_mode_and_their_token() {
    let text = "{:process 0, :type :invoke, :f :acquire, :lock \"a\", :mode :shared}\n{:process 0, :type :ok, :f :acquire, :value 7}\n\
                {:process 0, :type :invoke, :f :release, :lock \"a\"}\n{:process 0, :type :ok, :f :release}\n";
    let key = Some("a".to_string());
    let expected = vec![
        (
            "0".to_string(),
            key.clone(),
            Call::Acquire(LockMode::Shared, Some(7)),
            true,
        ),
        ("0".to_string(), key, Call::Release(None, 0), true),
    ];
    assert_eq!(parse_calls(text, Model::Lock), expected);
}

fn is_linearizable(text: &str) -> bool {
    use crate::{Consistency, SearchLimits, Verdict, check_history};
    assert!(is_history(text), "{text}");
    let (model, history) = parse_with_best_model(text).expect(text);
    check_history(
        &history,
        model,
        Consistency::Linearizable,
        SearchLimits::default(),
    )
    .expect("a verdict")
    .verdict
        == Verdict::Yes
}

/// Operations such as `0 :write 1`, one after the other.
fn sequential_history(operations: &[&str]) -> String {
    operations
        .iter()
        .flat_map(|o| [" :invoke ", " :ok "].map(|kind| o.replacen(' ', kind, 1) + "\n"))
        .collect()
}

#[test]
fn the_files_of_jepsen_and_jq_are_read() {
    let lines = [
        "0\t:invoke\t:write\t3",
        ":nemesis\t:info\t:start\t#<cut {",
        "retrying: 1 of 3",
        "0   :ok   :write   3   slow",
    ];
    let prefixes = [
        "",
        "2023-01-01 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
        "\x1b[32mINFO\x1b[0m [2023-01-01 10:00:00,123] jepsen worker 0 - jepsen.print ",
        "[pod/control] ",
    ];
    let analysis = " {:op {:process 0 :type :ok :f :read}\n  :type :ok,\n  :process 0 :type :ok}";
    let logs =
        prefixes.map(|prefix| lines.map(|line| format!("{prefix}{line}\r\n")).concat() + analysis);
    let json = ["invoke", "ok"].map(|kind| {
        format!("{{\n \"process\": 0,\n \"type\": \"{kind}\", \"f\": \"write\", \"value\": 3\n}}")
    });
    for text in logs
        .into_iter()
        .chain([json.join("\n"), format!("[\n{}\n]", json.join(",\n"))])
    {
        assert!(is_history(&text), "{text}");
        assert_eq!(
            parse_calls(&text, Model::Register),
            [("0".into(), None, Call::Write(plain("3")), true)],
            "{text}"
        );
    }
    assert_eq!(
        parse_history(&format!("[\n{},\n{{}}]", json[0]), Model::Register)
            .expect_err("no process")
            .line,
        6
    );
}

#[test]
fn numbers_of_arbitrary_precision_keep_all_their_digits() {
    for (written, seen, same) in [
        ("1N", "1", true),
        ("[-1.50M]", "[-1.5M]", true),
        ("100M", "1M", false),
        ("\"1N\"", "\"1\"", false),
        ("123456789012345678901N", "123456789012345678902N", false),
    ] {
        assert_eq!(
            is_linearizable(&sequential_history(&[
                &format!("0 :write {written}"),
                &format!("1 :read {seen}")
            ])),
            same,
            "{written}"
        );
    }
}

#[test]
fn tags_and_sets_do_not_add_up_to_deep_nesting() {
    let pair = ["invoke", "ok"].map(|kind| {
        format!("#jepsen.history.Op{{:process :a :type :{kind} :f :write :value #{{1}}}}\n")
    });
    assert_eq!(
        parse_calls(&format!("[{}]", pair.concat().repeat(500)), Model::Register).len(),
        500
    );
    assert!(
        parse_history(&"#a #_ 1 ".repeat(9_000), Model::Register)
            .expect_err("too deep")
            .what
            .contains("nested")
    );
}

#[test]
fn a_transaction_is_atomic_across_registers() {
    let seen = |x, y| {
        format!(
            "0 :invoke :txn [[:w :x 1] [:w :y 1]]\n{}",
            sequential_history(&[&format!("1 :txn [[:r :x {x}] [:r :y {y}]]")])
        )
    };
    assert_eq!(
        [seen("1", "1"), seen("nil", "nil"), seen("1", "nil")].map(|text| is_linearizable(&text)),
        [true, true, false]
    );
    assert!(
        parse_with_best_model("0 :invoke :txn [[:append :x 1]]")
            .expect_err("lists")
            .what
            .contains("supported only")
    );
}

#[test]
fn the_documented_differences_from_knossos_hold() {
    assert!(!is_linearizable(&sequential_history(&[
        "0 :write 1",
        "1 :read nil"
    ])));
    assert!(!is_linearizable(&sequential_history(&[
        "0 :acquire",
        "1 :release"
    ])));
    assert!(is_linearizable(&sequential_history(&[
        "0 :acquire",
        "0 :acquire",
        "0 :release"
    ])));
}

#[test]
fn a_mistyped_operation_is_read_or_refused() {
    let history = |last: &str| {
        format!(
            "{}1 :invoke :read nil\n{last}\n",
            sequential_history(&["0 :write 1"])
        )
    };
    for line in [
        "1, :ok, :read, nil",
        "1,ok,read,nil",
        "INFO jepsen.util - 1,:ok,:read,nil",
        "1 ok read nil",
    ] {
        assert!(!is_linearizable(&history(line)), "{line}");
    }
    for line in [
        "1:ok :read nil",
        "1 :ok:read nil",
        "1;:ok;:read;nil",
        "| 1 | ok | read | nil |",
        "[1 :ok :read nil]",
        ":ok :read nil",
        "1 okay read nil",
        "1 OK READ nil",
        "1 read nil",
        "  1 :okk :raed nil",
        "  1 ok raed nil",
        "c1 :okk :read nil",
        "[pod/control] 1 :okk :read nil",
        "12:00:01,5,1,ok,read,nil",
        "{:process 1, :type :ok, :f :read, :value nil}",
        "{\"process\":1,\"type\":\"ok\",\"f\":\"read\",\"value\":null}",
        "2 :invoke :read nil 1 :ok :read nil",
    ] {
        assert_eq!(
            parse_history(&history(line), Model::Register)
                .err()
                .map(|e| e.line),
            Some(4),
            "{line}"
        );
    }
    for line in [
        "2023-01-01 10:00:00,123 INFO read the configuration",
        "\tat clojure.lang.AFn.invoke(Lock.java:12)",
        " :attempt-count 10, :ok 5,",
        " :by-f {:read {:count 3, :ok-count 3},",
        "   :index 3, :f :read, :type :ok}",
        "WARN jepsen.core - Process 3 crashed",
    ] {
        assert!(is_linearizable(&history(line)), "{line}");
    }
}

#[test]
fn a_misspelt_key_or_operation_in_a_map_is_refused() {
    let edn = "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :vaule 3}";
    assert_eq!(parse_history(edn, Model::Register).expect_err(edn).line, 2);
    let lightcone_history = r#"{"type":"invoke","operation":1,"process":"A","data":{"op":"get","args":{"key":"x"}}}
        {"type":"return","operation":1,"process":"A","data":{"op":"get","ok":true,"value":3}}"#;
    assert_eq!(parse_calls(lightcone_history, Model::Kv).len(), 1);
    for (word, typo, line) in [("get", "gte", 2), ("key", "kee", 1), ("args", "arg", 1)] {
        assert_eq!(
            parse_history(&lightcone_history.replacen(word, typo, 1), Model::Kv)
                .expect_err(typo)
                .line,
            line,
            "{typo}"
        );
    }
}

#[test]
fn none_and_null_mean_nil() {
    for empty in ["None", "null"] {
        assert!(
            is_linearizable(&sequential_history(&[&format!("0 :read {empty}")])),
            "{empty}"
        );
        assert!(
            is_linearizable(&sequential_history(&[
                &format!("0 :cas [{empty} 1]"),
                "0 :read 1"
            ])),
            "{empty}"
        );
    }
    assert!(!is_linearizable(&sequential_history(&["0 :read \"None\""])));
}
