use super::*;
use lightcone_script::correct;

#[test]
fn an_error_gets_a_line_of_the_users_words_that_works() {
    for (text, expected) in [
        ("P2 sned P1 hi\nP1 local", "P2 send P1 hi"),
        ("P1 send P2 \"hello", "P1 send P2 \"hello\""),
        ("crahs P1", "crash P1"),
        ("at 9: P1 local, P2 locl", "at 9: P1 local, P2 local"),
        ("loss 10", "set loss 10%"),
        ("lab rafft-lock\ncrash S1", "lab raft-lock"),
        ("lab mesi\nset protcol=moesi", "set protocol=moesi"),
        ("lab mesi\nset protocol=mosei", "set protocol=moesi"),
        ("lab mesi\nbreak no-invalidation", "break no-invalidate"),
    ] {
        let error = compile(text, None).expect_err(text);
        let correction = correct(BUILT_IN, text, None, &error).expect(text);
        assert_eq!(correction.line, expected);
        compiled(&correction.text);
    }
}

#[test]
fn no_suggestion_changes_a_name_or_a_value() {
    for text in [
        "crash P99",
        "P1 send P2 hello\nP2 receive helo",
        "A: a send m1\nB: b recv m2",
        "lab zk-lock\nhug c1",
        "lab raft-lock\nclient_B snatches printer",
        "lab raft-lock\nat 900: S1 acquire x",
        "lab raft-lock\nset servers=99",
        "lab causal-kv\nPUT node2 /store {\"key\":\"a\",\"value\":1}",
        "sequenceDiagram\nA->>B: x\nalt y",
    ] {
        let error = compile(text, None).expect_err(text);
        assert_eq!(correct(BUILT_IN, text, None, &error), None, "{text}");
    }
}

#[test]
fn a_faulty_request_shows_its_form() {
    let error = compile("lab causal-kv\nnode1 get x", None).unwrap_err();
    assert!(
        error
            .message
            .ends_with("the form is: client1 get [NODE] [KEY]"),
        "{error}"
    );
}
