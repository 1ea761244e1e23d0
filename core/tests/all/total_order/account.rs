//! The arithmetic of the replicated account, which starts at 1000.00.

use lightcone_core::engine::Run;
use lightcone_core::labs::parse;
use lightcone_test_support::run_lines;

fn multicast_all(payloads: &[&str]) -> Run {
    let lines = Vec::from_iter(
        payloads
            .iter()
            .map(|payload| format!("P1 multicast {payload}")),
    );
    run_lines(
        parse,
        "total-order",
        "{}",
        &Vec::from_iter((1..).zip(lines.iter().map(String::as_str))),
    )
}

fn balance_after(payloads: &[&str]) -> String {
    let fields = multicast_all(payloads).frame().processes.remove(0).fields;
    fields
        .into_iter()
        .find(|field| field.name == "balance")
        .unwrap()
        .value
}

const DEPOSIT: &str = r#"{"add":10000}"#;
const INTEREST: &str = r#"{"mul_percent":1}"#;

#[test]
fn deposits_and_interest_do_not_commute_and_cents_round_down() {
    assert_eq!(balance_after(&[DEPOSIT, INTEREST]), "1111.00");
    assert_eq!(balance_after(&[INTEREST, DEPOSIT]), "1110.00");
    assert_eq!(
        balance_after(&[r#"{"add":-99801}"#, INTEREST]),
        "2.00",
        "1.99 cents become 1"
    );
    assert_eq!(
        balance_after(&[r#"{"add":-100199}"#, INTEREST]),
        "-2.01",
        "down, not towards zero"
    );
    assert_eq!(balance_after(&[DEPOSIT, "note"]), "1100.00");
}

#[test]
fn a_balance_saturates_at_its_limit() {
    let growth = [r#"{"mul_percent":10000}"#; 10];
    assert_eq!(balance_after(&growth), "90071992547409.91");
    let debt = [&[r#"{"add":-200000}"#][..], &growth, &[r#"{"add":-1}"#]].concat();
    assert_eq!(balance_after(&debt), "-90071992547409.91");
}

#[test]
fn only_numeric_add_and_percent_payloads_change_the_account() {
    for (json, balance) in [
        (r#"{"add": -2.5e2}"#, "997.50"),
        (r#"{"mul_percent":0}"#, "1000.00"),
        (r#"{"mul_percent":-100}"#, "0.00"),
    ] {
        assert_eq!(balance_after(&[json]), balance, "{json}");
    }
    let others = [
        "1",
        r#""add""#,
        "{}",
        r#"{"add":"milk"}"#,
        r#"{"add":null}"#,
        r#"{"add":1,"to":2}"#,
        "[1]",
    ];
    assert_eq!(balance_after(&others), "1000.00");
    let run = multicast_all(&[]);
    for json in [
        r#"{"add":1.5}"#,
        r#"{"add":1e13}"#,
        r#"{"mul_percent":-101}"#,
        r#"{"mul_percent":1e99}"#,
    ] {
        let error = run
            .scenario()
            .read_line(&format!("P1 multicast {json}"))
            .unwrap_err();
        assert!(error.to_string().contains("takes whole"), "{json}");
    }
}

#[test]
fn cents_are_formatted_with_two_decimals() {
    assert_eq!(balance_after(&[r#"{"add":5}"#]), "1000.05");
    assert_eq!(balance_after(&[r#"{"add":-100005}"#]), "-0.05");
    let run = multicast_all(&[r#"{"add":-5}"#, INTEREST]);
    let shown = format!("{:?}", run.views());
    assert!(shown.contains("-0.05") && shown.contains("+1 %"), "{shown}");
}
