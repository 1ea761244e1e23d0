use lightcone_base::json::strip_comments;
use serde_json::{Value, json};

#[test]
fn valid_json_is_unchanged() {
    let text = r#"{"a": "“x” // y /* ``` ,] # ' \" \\", "b": [1, 2]}"#;
    assert_eq!(strip_comments(text).as_deref(), Ok(text));
}

#[test]
fn comments_and_trailing_commas_change_neither_the_value_nor_the_lines() {
    for text in [
        "{\n\"a\": [\"x//y\",], // it's mine\n}",
        "/* one\ntwo: ü */ {\"a\": [\"x//y\"],}",
        "# mine\n{\"a\": [\"x//y\"]} // no line end",
    ] {
        let stripped = strip_comments(text).expect(text);
        assert_eq!(
            serde_json::from_str::<Value>(&stripped).expect(text),
            json!({"a": ["x//y"]})
        );
        assert_eq!(stripped.lines().count(), text.lines().count(), "{text}");
    }
}

#[test]
fn pasted_text_is_refused_with_its_line_and_cause() {
    for (text, expected) in [
        ("{\"ü\": 1,\n \"ö\": “x”}", "line 2 has curly quotes"),
        ("{„a“: „lightcone/1“}", "line 1 has curly quotes"),
        ("{\n\u{a0}\"a\": 1}", "line 2 has a no-break space"),
        (
            "Here is one:\n```json\n{}\n```",
            "line 2 is a Markdown fence",
        ),
        ("{'a': 1}", "line 1 has single quotes"),
        (" \n", "empty"),
    ] {
        let error = strip_comments(text).expect_err(text);
        assert!(error.contains(expected), "{text}: {error}");
    }
}
