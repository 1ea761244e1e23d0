use lightcone_spec::*;

#[test]
fn switches_and_title_override_the_file() {
    let overridden = |file| {
        BuiltinScenario::new("x", 0, file, "")
            .broken(&["a", "b"])
            .titled("T")
            .json()
            .into_owned()
    };
    assert_eq!(
        overridden(r#"{"lab":"l"}"#),
        r#"{"lab":"l","title":"T","setup":{"broken":["a","b"]}}"#
    );
    let full = r#"{"title":"old","setup":{"n":[1, 2]},"lab":"l"}"#;
    assert_eq!(
        overridden(full),
        r#"{"lab":"l","title":"T","setup":{"n":[1,2],"broken":["a","b"]}}"#
    );
    let with_file_title = BuiltinScenario::new("x", 0, full, "")
        .broken(&["a"])
        .json()
        .into_owned();
    assert_eq!(
        with_file_title,
        r#"{"lab":"l","title":"old","setup":{"n":[1,2],"broken":["a"]}}"#
    );
    assert_eq!(BuiltinScenario::new("x", 0, full, "").json(), full);
}
