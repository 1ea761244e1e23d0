use lightcone_base::json::*;

fn doc(text: &str) -> JsonValue<'_> {
    JsonValue::parse(text).expect("the test's JSON is valid")
}

#[test]
fn decimals_are_read_exactly() {
    for (text, us) in [
        ("10", 10_000),
        ("10.5", 10_500),
        ("0.001", 1),
        ("1e1", 10_000),
        ("1.50E+0", 1_500),
        ("2000.000", 2_000_000),
        ("0.35000000000000003", 350),
        ("0.3499999999999999", 350),
        ("1.000000999", 1_000),
        ("1e-99", 0),
    ] {
        assert_eq!(doc(text).millis(0, u64::MAX), Ok(us), "{text}");
    }
    for text in [
        "0.0001",
        "1.0000011",
        "-0.0001",
        "-1",
        "\"1\"",
        "1e99",
        "null",
        "1e999999999999999999999",
    ] {
        assert!(doc(text).millis(0, 1 << 50).is_err(), "{text}");
    }
}

#[test]
fn probabilities_round_to_parts_per_million() {
    for (text, ppm) in [
        ("0", 0),
        ("1", 1_000_000),
        ("0.25", 250_000),
        ("1e-05", 10),
        ("0.3333333333333333", 333_333),
        ("1e-300", 0),
    ] {
        assert_eq!(doc(text).probability(), Ok(ppm), "{text}");
    }
    for text in [
        "1.0000001",
        "-0.1",
        "2",
        "true",
        "1.00000000000001",
        "-1e-30",
    ] {
        assert!(doc(text).probability().is_err(), "{text}");
    }
}

#[test]
fn a_payload_keeps_its_source_and_loses_only_white_space() {
    let p = doc("{ \"a b\" : [1.50, 1e3 ,\n \"\\u0041 \\\" x\"] }")
        .payload()
        .expect("a payload");
    assert_eq!(p.json(), "{\"a b\":[1.50,1e3,\"\\u0041 \\\" x\"]}");
    assert_eq!(Payload::from_text("a\"b").display_text(), "a\"b");
    assert!(
        doc(&"["
            .repeat(65)
            .chars()
            .chain("]".repeat(65).chars())
            .collect::<String>())
        .payload()
        .is_err()
    );
}

#[test]
fn pretty_json_has_a_line_for_each_value() {
    assert_eq!(
        pretty(r#"{"a":[1,"x]\\\"y"],"b":{},"c":[]}"#),
        "{\n  \"a\": [\n    1,\n    \"x]\\\\\\\"y\"\n  ],\n  \"b\": {},\n  \"c\": []\n}"
    );
}

#[test]
fn unknown_and_repeated_keys_are_named() {
    let d = doc("{\"a\":1,\"zz\":2}");
    let mut o = d.object().expect("an object");
    assert_eq!(o.need("a").and_then(|d| d.int(0, 9)), Ok(1));
    assert_eq!(
        o.finish().expect_err("unknown").to_string(),
        "$.zz: unknown key (valid keys: a)"
    );
    let twice = doc("{\"a\":1,\"a\":2}")
        .object()
        .err()
        .expect("a repeated key is an error");
    assert!(twice.what.contains("twice"), "{twice}");
}
