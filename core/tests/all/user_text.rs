//! Sentences and lanes show what the user typed, and nothing that the user did not ask for.

use lightcone_core::engine::{Run, run};
use lightcone_core::labs::parse;
use lightcone_diagram::index::tooltips::describe_event;

/// Plays requests, given as "node op args", 300 ms apart on a network that loses some messages.
fn run_requests(lab: &str, requests: &[&str]) -> Run {
    let action = |(i, request): (usize, &&str)| {
        let [node, op, args] = request.splitn(3, ' ').collect::<Vec<_>>()[..] else {
            panic!("{request}")
        };
        format!(
            r#"{{"at_ms":{},"act":{{"request":{{"node":"{node}","op":"{op}","args":{args}}}}}}}"#,
            600 + 300 * i
        )
    };
    let actions = requests
        .iter()
        .enumerate()
        .map(action)
        .collect::<Vec<_>>()
        .join(",");
    let text = format!(
        r#"{{"format":"lightcone/1","lab":"{lab}","network":{{"loss":0.1}},"acts":[{actions}],"until_ms":5000}}"#
    );
    run(parse(&text).expect("the scenario is valid"))
}

#[test]
fn typed_text_is_quoted_in_every_lab() {
    let cases: [(&str, &[&str]); 8] = [
        (
            "vector-clocks",
            &[r#"P1 multicast {"message":"from Al"}"#; 12],
        ),
        (
            "total-order",
            &[r#"P1 multicast {"payload":"from Al"}"#; 12],
        ),
        (
            "causal-multicast",
            &[r#"P1 multicast {"payload":"from Al"}"#; 12],
        ),
        (
            "causal-kv",
            &[
                r#"client1 put {"key":"from Al","value":"from Al"}"#,
                r#"client1 get {"key":"from Al"}"#,
            ],
        ),
        (
            "zk-lock",
            &[
                r#"c1 append {"text":"from Al"}"#,
                r#"c1 create {"path":"/from Al","data":"from Al"}"#,
                r#"c1 get {"path":"/from Al"}"#,
            ],
        ),
        (
            "raft-lock",
            &[
                r#"client_A acquire {"resource_id":"from Al"}"#,
                r#"client_A release {"resource_id":"from Al"}"#,
            ],
        ),
        (
            "queue",
            &[
                r#"p1 produce {"queue":"from Al","message":"from Al"}"#,
                r#"w1 consume {"queue":"from Al"}"#,
            ],
        ),
        (
            "mesi",
            &[
                r#"C1 write {"key":"from Al","value":"from Al"}"#,
                r#"C2 read {"key":"from Al"}"#,
            ],
        ),
    ];
    for (lab, requests) in cases {
        let run = run_requests(lab, requests);
        let ids = 0..run.trace().len();
        let sentences = ids
            .clone()
            .map(|id| describe_event(&run, id))
            .chain(ids.filter_map(|id| Some(run.rule_for_event(id)?.0)));
        let with_text: Vec<String> = sentences
            .filter(|sentence| sentence.contains("from Al"))
            .collect();
        assert!(with_text.len() >= 2, "{lab}");
        for sentence in with_text {
            assert!(
                !sentence
                    .replace('/', "")
                    .replace("\"from Al\"", "")
                    .contains("from Al"),
                "{lab}: {sentence}"
            );
        }
    }
}

#[test]
fn lanes_show_the_balance_as_the_table_does_and_only_if_the_account_is_used() {
    for (payload, expected) in [
        (r#""hello""#, None),
        (r#"{"add":50}"#, Some("balance 1000.50")),
        (r#"{"add":-150000}"#, Some("balance -500.00")),
    ] {
        let run = run_requests(
            "total-order",
            &[&format!(r#"P1 multicast {{"payload":{payload}}}"#)],
        );
        for process in run.frame().processes {
            assert_eq!(process.band.map(|band| band.text()).as_deref(), expected);
        }
    }
}
