use lightcone_base::decode::DecodedText;
use lightcone_base::json::*;
use serde_json::{Value, json};

#[test]
fn valid_json_is_unchanged() {
    let text = r#"{"a": "“x” // y /* ``` ,] # ' \" \\", "b": [1, 2]}"#;
    assert_eq!(
        repair(text),
        Ok(DecodedText {
            text: text.into(),
            notes: Vec::new()
        })
    );
}

#[test]
fn repairs_keep_the_value_and_name_the_line() {
    for (text, note) in [
        ("{\u{a0}„a“: [“x//y”] }", "curly quotes (line 1)"),
        (
            "{\n\"a\": [\"x//y\",], // it's mine\n}",
            "a trailing comma (line 2), a comment (line 2)",
        ),
        (
            "/* one\ntwo */ {\"a\": [\"x//y\"],}",
            "a comment (line 1), a trailing comma (line 2)",
        ),
        (
            "Here's one:\n```json\n{\"a\": [\"x//y\"]}\n```\nThen:\n```sh\nls\n```",
            "fence (line 2)",
        ),
    ] {
        let repaired = repair(text).expect(text);
        assert_eq!(
            serde_json::from_str::<Value>(&repaired.text).expect(text),
            json!({"a": ["x//y"]})
        );
        assert!(repaired.notes[0].ends_with(note), "{:?}", repaired.notes);
    }
}

#[test]
fn ambiguous_text_is_refused_with_its_cause() {
    for (text, expected) in [
        ("{“a”: “the “best” one”}", "curly quotes"),
        ("{\"a\": \"x”, \"b\": 1}", "curly quotes"),
        ("```\n{}\n```\n```\n{}\n```", "fence, found 2"),
        ("{\n/* open", "line 2: this comment"),
        ("{'a': 1}", "single quotes"),
        (" \n", "empty"),
    ] {
        assert!(repair(text).expect_err(text).contains(expected), "{text}");
    }
}
