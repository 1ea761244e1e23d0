use lightcone_spec::scenario_file::*;

const BASE: &str = r#"{"description": " “A” ", "stop_ms": 12, "panels": ["P", "Q"],
        "scenario": {"title": "}\"]\\"}, "steps": [{"says": "["}]}"#;

#[test]
fn values_are_slices_of_the_file() {
    let file = ScenarioFile::parse("a", BASE);
    assert_eq!(
        (
            file.panels.count(),
            file.panels.to_array(),
            file.broken.count()
        ),
        (2, ["P", "Q"], 0)
    );
    let builtin = file.to_builtin(&[], &[], &[]);
    assert_eq!((builtin.watch, builtin.stop_us), (" “A” ", 12_000));
    assert_eq!(builtin.json(), r#"{"title": "}\"]\\"}"#);
    assert_eq!(builtin.steps_json(), Some(r#"[{"says": "["}]"#));
}

#[test]
fn a_variant_reuses_only_the_scenario_of_its_base() {
    let variant = ScenarioFile::parse(
        "b",
        r#"{"description": "B", "stop_ms": 1, "based_on": "a", "title": "T"}"#,
    );
    let builtin = variant.to_builtin(&[ScenarioFile::parse("a", BASE)], &["s"], &[]);
    assert_eq!(builtin.json(), r#"{"title":"T","setup":{"broken":["s"]}}"#);
    assert_eq!(builtin.steps_json(), None);
}

#[test]
#[should_panic(expected = "scenarios/a.json: unknown key")]
fn an_error_names_the_file() {
    ScenarioFile::parse("a", r#"{"stop": 1}"#);
}
