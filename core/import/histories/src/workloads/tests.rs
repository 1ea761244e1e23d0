use crate::Verdict::{No, Unknown, Yes};
use crate::{Model, SearchLimits, Verdict, check_history, format_summary, parse_maelstrom_history};

/// Expands steps such as `0 add 5`, `0 read [5]` and `0 add 5 info`, or the halves `0 :invoke …`,
/// to a `history.txt`.
fn history_text(steps: &str) -> String {
    let expand = |step: &str| {
        let (step, end) = ["info", "fail"]
            .iter()
            .find_map(|end| Some((step.strip_suffix(end)?, *end)))
            .unwrap_or((step, "ok"));
        let [process, f, value] = step.trim().splitn(3, ' ').collect::<Vec<_>>()[..] else {
            panic!("{step}")
        };
        let argument = if matches!(f, "read" | "generate") {
            "nil"
        } else {
            value
        };
        match f.starts_with(':') {
            true => format!("{step}\n"),
            false => {
                format!("{process}\t:invoke\t:{f}\t{argument}\n{process}\t:{end}\t:{f}\t{value}\n")
            }
        }
    };
    steps.split("; ").map(expand).collect()
}

fn check(text: &str) -> (Model, Verdict, String) {
    let (model, history) = parse_maelstrom_history(text).expect(text);
    let result = check_history(
        &history,
        model,
        model.consistencies()[0],
        SearchLimits::default(),
    )
    .expect(text);
    (model, result.verdict, format_summary(&history, &result))
}

fn assert_verdicts(model: Model, cases: &[(&str, Verdict, &str)]) {
    for (steps, verdict, evidence) in cases {
        let found = check(&history_text(steps));
        assert!(
            (found.0, found.1) == (model, *verdict) && found.2.contains(evidence),
            "{steps}: {found:?}"
        );
    }
}

#[test]
fn a_broadcast_is_lost_if_the_last_read_lacks_it() {
    assert_verdicts(
        Model::Broadcast,
        &[
            (
                "0 broadcast 1; 0 read []; 0 read [1 1 9]",
                Yes,
                "Of 1 value, none is lost.",
            ),
            (
                "0 broadcast 1; 0 broadcast 2; 0 read [1 2]; 1 read [1]",
                No,
                "2 was acknowledged on line 4",
            ),
            (
                "0 broadcast 1; 0 broadcast 2; 0 read [1]; 1 read [1 2]",
                Yes,
                "the final read on line 6 lacks 2",
            ),
            (
                "0 broadcast 1; 0 broadcast 2; 0 read nil",
                No,
                "on line 6, lacks it and 1 other value.",
            ),
            ("0 broadcast 1; 0 read [\"1\"]", No, "lacks it"),
            ("0 broadcast 1; 1 broadcast 2 info; 0 read [1]", Yes, ""),
            (
                "0 broadcast 1; 1 broadcast 2 fail; 0 read [1 2]; 0 read [1]",
                No,
                "2 was read on line 6",
            ),
            (
                "0 broadcast 1; 1 :invoke :read nil; 0 broadcast 2; 1 :ok :read [1]",
                Yes,
                "",
            ),
            ("0 read []; 0 broadcast 1", Unknown, "returns none"),
            ("0 broadcast 1", Unknown, "No read"),
            ("0 read []; 1 read []", Unknown, "returns none"),
            (
                "0 read :net-timeout fail",
                No,
                "No read operation succeeded.",
            ),
            (
                "0 broadcast 1; 0 read nil fail",
                No,
                "No read operation succeeded.",
            ),
            (
                "0 broadcast 1 info; 1 read [1]",
                No,
                "No broadcast operation succeeded.",
            ),
            ("0 broadcast [1 2]; 0 read [[1 2] 3]", Yes, ""),
        ],
    );
    assert_verdicts(
        Model::GSet,
        &[
            ("0 add 1; 0 add 2; 0 read #{1 2}", Yes, ""),
            ("0 add 1; 0 read []", No, ""),
        ],
    );
}

#[test]
fn final_reads_of_a_counter_must_be_possible_sums() {
    assert_verdicts(
        Model::Counter,
        &[
            (
                "0 add 3; 0 add -5; 0 read 77; 0 read -2; 1 read -2",
                Yes,
                "returns -2, the sum",
            ),
            (
                "0 add 3; 0 read 2; 1 read 3",
                No,
                "on line 4 returns 2, but the acknowledged adds sum to 3.",
            ),
            ("1 read 0; 0 add 3; 0 read 3", Yes, ""),
            ("0 add 3; 1 add 4 fail; 0 read 7", No, ""),
            (
                "0 add 3; 1 add 4 info; 2 add -1 info; 0 read 7; 3 read 2; 4 read 6",
                Yes,
                "2 adds with unknown",
            ),
            (
                "0 add 3; 1 add 4 info; 2 add -1 info; 0 read 5",
                No,
                "cannot explain",
            ),
            // The earlier read does not become final because the final one timed out.
            ("0 add 3; 0 read 1; 0 read nil info; 1 read 3", Yes, ""),
            ("0 read 0; 0 add 3", Unknown, "No final read"),
        ],
    );
    let event = |process: u32, kind: &str, rest: &str| {
        format!("{{:process {process}, :type :{kind}, :f {rest}}}\n")
    };
    let marked = [
        (0, ":add, :value 2"),
        (0, ":read, :value 1"),
        (1, ":read, :value 2, :final? true"),
    ];
    assert_eq!(
        check(
            &marked
                .map(|(p, rest)| event(p, "invoke", rest) + &event(p, "ok", rest))
                .concat()
        )
        .1,
        Yes
    );
}

#[test]
fn possible_sums_are_those_of_all_subsets() {
    let deltas = [4, 4, 4, 4, 4, -7, -7, 30];
    let adds: String = deltas
        .iter()
        .zip(1..)
        .map(|(delta, process)| format!("{process} add {delta} info; "))
        .collect();
    let sum = |subset: u32| {
        (0..8)
            .filter(|n| subset >> n & 1 == 1)
            .map(|n| deltas[n])
            .sum::<i32>()
    };
    for read in -16..53 {
        let expected = if (0..256).any(|subset| sum(subset) == read) {
            Yes
        } else {
            No
        };
        assert_eq!(
            check(&history_text(&format!("{adds}0 add 0; 0 read {read}"))).1,
            expected,
            "{read}"
        );
    }
    let huge: String = (1..60)
        .map(|n| format!("{n} add {} info; ", 1_i64 << n))
        .collect();
    assert_eq!(
        check(&history_text(&format!("{huge}0 add 0; 0 read 1"))).1,
        Unknown
    );
}

#[test]
fn ids_of_any_type_must_differ() {
    assert_verdicts(
        Model::UniqueIds,
        &[
            (
                "0 generate 1; 0 generate \"1\"; 1 generate [1 \"n0\"]; 1 generate [1 \"n1\"]",
                Yes,
                "All 4 ids",
            ),
            (
                "0 generate 18446744073709551614N; 0 generate 18446744073709551615N",
                Yes,
                "",
            ),
            (
                "0 generate 1; 1 generate nil info; 2 generate nil info",
                Yes,
                "",
            ),
            (
                "0 generate \"a\"; 0 generate 2; 1 generate \"a\"",
                No,
                "\"a\" is returned on line 2 and on line 6.",
            ),
            (
                "0 generate nil fail",
                No,
                "No generate operation succeeded.",
            ),
        ],
    );
}

#[test]
fn other_workloads_are_refused() {
    for (steps, reason) in [
        ("0 echo \"hello\"", "echo workload"),
        ("0 poll [[:poll]]", "kafka workload"),
        ("0 txn [[:w 1 2]]", "transactions"),
        ("0 txn [[:append 1 2]]", "supported only"),
        ("0 add 1; 0 read 1.5", "expected an integer"),
    ] {
        let error = parse_maelstrom_history(&history_text(steps)).expect_err(steps);
        assert!(error.what.contains(reason), "{steps}: {error}");
    }
}
