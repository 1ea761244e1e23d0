//! Tests the history checker against published verdicts, a brute-force search and the labs' own
//! histories.

mod brute_force;
mod labs;
mod malformed;

use crate::common::read_shared_data;
use lightcone_consistency::{IncrementalCheck, format_report, format_summary};
use lightcone_core::consistency::{
    Consistency, Model, SearchLimits, Verdict, check_history, parse_history,
};

/// The verdict on a text.
fn check_history_text(text: &str, model: Model, consistency: Consistency) -> Verdict {
    let history = parse_history(text, model).unwrap_or_else(|e| panic!("{e}\n{text}"));
    check_history(&history, model, consistency, SearchLimits::default())
        .unwrap_or_else(|e| panic!("{e}\n{text}"))
        .verdict
}

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn published_verdicts_are_reproduced() {
    let table = read_shared_data("linearizability/VERDICTS.tsv");
    let rows: Vec<Vec<&str>> = table
        .lines()
        .skip(1)
        .map(|line| line.split('\t').collect())
        .collect();
    assert_eq!(rows.len(), 56);
    for row in rows {
        let model = if row[0].starts_with("kv/") {
            Model::Kv
        } else {
            Model::CasRegister
        };
        let expected = if row[1] == "ok" {
            Verdict::Yes
        } else {
            Verdict::No
        };
        let text = read_shared_data(&format!("linearizability/{}", row[0]));
        assert_eq!(
            check_history_text(&text, model, Consistency::Linearizable),
            expected,
            "{}",
            row[0]
        );
    }
}

#[test]
fn the_report_gives_the_longest_prefix_and_the_unplaceable_operation() {
    let text = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n\
                {:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value 1}\n\
                {:process 0, :type :invoke, :f :write, :value 2}\n{:process 0, :type :ok, :f :write, :value 2}\n\
                {:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value 1}\n\
                {:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value 2}\n";
    let history = parse_history(text, Model::Register).expect("a history");
    let result = check_history(
        &history,
        Model::Register,
        Consistency::Linearizable,
        SearchLimits::default(),
    )
    .expect("reads and writes");
    assert_eq!(
        (result.verdict, &result.order[..], &result.breaks[..]),
        (Verdict::No, &[0, 1, 2][..], &[3][..])
    );
    let report_text = format_report(&history, &result);
    assert!(
        report_text.starts_with("not linearizable\nlongest linearizable prefix: 3 of 5 operations"),
        "{report_text}"
    );
    assert!(
        report_text
            .contains("cannot be placed: read → 1, by 1 (called on line 7, returned on line 8)"),
        "{report_text}"
    );
    assert!(report_text.contains("would have seen: 2"), "{report_text}");
}

#[test]
fn a_summary_says_what_the_stuck_operation_would_have_found() {
    let summary = |text: &str, model, consistency| {
        let history = parse_history(text, model).expect("a history");
        let result = check_history(&history, model, consistency, SearchLimits::default());
        format_summary(&history, &result.expect("a check"))
    };
    let opposite_orders = "P1: W(x)a\nP2: W(x)b\nP3: R(x)b R(x)a\nP4: R(x)a R(x)b";
    assert_eq!(
        summary(opposite_orders, Model::Kv, Consistency::Sequential),
        "No order explains every reply: after the longest valid prefix, “read x → a” by P3 would \
         have seen b."
    );

    let acquire = |process| {
        ["invoke", "ok"]
            .map(|kind| format!("{{:process {process}, :type :{kind}, :f :acquire}}\n"))
            .concat()
    };
    let text = summary(
        &(acquire(0) + &acquire(1)),
        Model::Lock,
        Consistency::Linearizable,
    );
    assert!(
        text.contains("it should have seen the lock held by 0, since"),
        "{text}"
    );
}

#[test]
fn one_failing_key_ends_the_check_even_if_another_is_expensive() {
    // In porcupine's format. Key 0: many concurrent appends and a read that sees none. Key 1: a
    // read of a value that was never written.
    let line = |process: u32, kind: &str, call: &str, key: u32, value: &str| {
        format!(
            "{{:process {process}, :type :{kind}, :f :{call}, :key \"{key}\", :value {value}}}\n"
        )
    };
    let mut text = String::new();
    let appends = |kind: &str| {
        (0..18)
            .map(|n| line(n, kind, "append", 0, &format!("\"x{n}\"")))
            .collect::<String>()
    };
    text += &appends("invoke");
    text += &line(50, "invoke", "get", 0, "nil");
    text += &line(50, "ok", "get", 0, "\"none\"");
    text += &appends("ok");
    text += &line(51, "invoke", "get", 1, "nil");
    text += &line(51, "ok", "get", 1, "\"none\"");
    let history = parse_history(&text, Model::Kv).expect("a history");
    let mut check = IncrementalCheck::new(
        &history,
        Model::Kv,
        Consistency::Linearizable,
        SearchLimits::default(),
    )
    .expect("keys alone");
    let mut step_count = 1;
    while check.step(&history) {
        step_count += 1;
    }
    let results = check.into_results(&history);
    assert_eq!(
        (results[0].verdict, results[0].operations.len()),
        (Verdict::No, 1)
    );
    assert!(
        step_count < 5,
        "{step_count} stretches of some milliseconds"
    );
}

#[test]
fn reaching_the_state_limit_gives_unknown() {
    // Many concurrent writes, and an operation that sees a value that none of them wrote.
    let check_with_limit = |states, operation: &str, argument: &str, found: &str| {
        let each = |kind: &str| -> String {
            (0..12)
                .map(|n| format!("{{:process {n}, :type :{kind}, :f :write, :value {n}}}\n"))
                .collect()
        };
        let finds = |kind: &str, value: &str| {
            format!("{{:process 99, :type :{kind}, :f :{operation}, :value {value}}}\n")
        };
        let text = [
            each("invoke"),
            finds("invoke", argument),
            finds("ok", found),
            each("ok"),
        ]
        .concat();
        let history = parse_history(&text, Model::CasRegister).expect("a history");
        let limits = SearchLimits {
            states,
            ..SearchLimits::default()
        };
        let result = check_history(
            &history,
            Model::CasRegister,
            Consistency::Linearizable,
            limits,
        )
        .expect("it fits the model");
        (result.verdict, format_report(&history, &result))
    };
    assert_eq!(
        check_with_limit(1_000, "cas", "[77 1]", "[77 1]"),
        (Verdict::Unknown, "unknown\n".into())
    );
    assert_eq!(
        check_with_limit(1_000_000, "cas", "[77 1]", "[77 1]").0,
        Verdict::No
    );
    // An impossible read is detected at once, but finding the longest valid prefix still needs a
    // search.
    let (verdict, text) = check_with_limit(10, "read", "nil", "77");
    assert!(
        verdict == Verdict::No && text.contains("the longest valid prefix is unknown"),
        "{text}"
    );
    let (verdict, text) = check_with_limit(1_000, "read", "nil", "77");
    assert!(
        verdict == Verdict::No && text.contains("cannot be placed: read → 77"),
        "{text}"
    );
}
