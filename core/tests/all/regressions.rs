//! Regression tests: minimised runs in which exploration found real bugs. They must now satisfy all
//! rules.

use lightcone_core::engine::explore::run_and_settle;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs;
use lightcone_engine::explore::{make_self_contained, try_variant};
use std::path::Path;

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn saved_regression_scenarios_violate_nothing() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/all/regressions");
    let mut files: Vec<_> = std::fs::read_dir(folder)
        .expect("the folder is readable")
        .map(|file| file.expect("a file").path())
        .collect();
    files.sort();
    assert!(files.len() >= 10);
    for file in files {
        let scenario =
            labs::parse(&std::fs::read_to_string(&file).expect("the file exists and is UTF-8"))
                .expect("the scenario is valid");
        let run = run_and_settle(scenario);
        assert_eq!(run.violations(), [], "{}", file.display());
    }
}

fn parse_and_settle(text: &str) -> Run {
    run_and_settle(labs::parse(text).expect("the scenario is valid"))
}

fn violated_rules(run: &Run) -> Vec<&'static str> {
    run.violations()
        .iter()
        .map(|violation| violation.rule)
        .collect()
}

fn has_label_containing(run: &Run, words: &str) -> bool {
    run.trace().ids().any(|id| run.label(id).contains(words))
}

#[test]
fn a_watch_on_a_missing_znode_survives_a_reconnect() {
    let run = parse_and_settle(
        r#"{"format":"lightcone/1","lab":"zk-lock","setup":{"clients":2},"network":{"delay_ms":5},"acts":[
        {"at_ms":600,"act":{"request":{"node":"c1","op":"stat","args":{"path":"/x","watch":true}}}},
        {"at_ms":800,"act":{"crash":{"node":"zk1"}}},{"at_ms":900,"act":{"restart":{"node":"zk1"}}},
        {"at_ms":2500,"act":{"request":{"node":"c2","op":"create","args":{"path":"/x"}}}}],"until_ms":3000}"#,
    );
    assert!(
        has_label_containing(&run, "NodeCreated"),
        "c1 hears that it came"
    );
}

#[test]
fn nothing_is_written_under_a_released_lock() {
    for end in ["unlock", "close"] {
        let run = parse_and_settle(&format!(
            r#"{{"format":"lightcone/1","lab":"zk-lock","seed":1,"setup":{{"clients":2,"work_ms":100}},"network":{{"delay_ms":5}},"acts":[
            {{"at_ms":600,"act":{{"request":{{"node":"c1","op":"lock"}}}}}},{{"at_ms":700,"act":{{"request":{{"node":"c2","op":"lock"}}}}}},
            {{"at_ms":790,"act":{{"link":{{"from":"zk1","to":"c1","delay_ms":90}}}}}},
            {{"at_ms":800,"act":{{"request":{{"node":"c1","op":"append","args":{{"text":"late"}}}}}}}},
            {{"at_ms":810,"act":{{"request":{{"node":"c1","op":"{end}"}}}}}}],"until_ms":1500}}"#
        ));
        assert!(
            !has_label_containing(&run, "accepted: append"),
            "{end}: c2 has the lock by then"
        );
    }
}

#[test]
fn an_effect_that_is_read_without_its_cause_breaks_a_rule() {
    let run = parse_and_settle(
        r#"{"format":"lightcone/1","lab":"causal-kv","setup":{"nodes":2,"clients":2,"broken":["no-client-context"]},"network":{"delay_ms":5},"acts":[
        {"at_ms":1,"act":{"link":{"from":"node1","to":"node2","delay_ms":400}}},
        {"at_ms":100,"act":{"request":{"node":"client1","op":"put","args":{"node":"node1","key":"question","value":"lunch?"}}}},
        {"at_ms":150,"act":{"request":{"node":"client1","op":"put","args":{"node":"node1","key":"answer","value":"yes"}}}},
        {"at_ms":200,"act":{"request":{"node":"client2","op":"get","args":{"node":"node1","key":"answer"}}}},
        {"at_ms":250,"act":{"request":{"node":"client2","op":"get","args":{"node":"node2","key":"question"}}}}],"until_ms":300}"#,
    );
    assert_eq!(violated_rules(&run), ["fitting-reads"]);
}

#[test]
fn a_unicast_waits_for_its_causal_past() {
    let text = r#"{"format":"lightcone/1","lab":"causal-multicast","setup":{"processes":3,"broken":[SWITCH]},"network":{"delay_ms":5},"acts":[
        {"at_ms":1,"act":{"link":{"from":"P1","to":"P3","delay_ms":200}}},
        {"at_ms":10,"act":{"request":{"node":"P1","op":"multicast","args":{"payload":"question"}}}},
        {"at_ms":50,"act":{"request":{"node":"P2","op":"send","args":{"to":"P3","payload":"answer"}}}}],"until_ms":500}"#;
    assert_eq!(
        violated_rules(&parse_and_settle(&text.replace("SWITCH", ""))),
        [""; 0]
    );
    assert_eq!(
        violated_rules(&parse_and_settle(&text.replace("SWITCH", "\"no-buffer\""))),
        ["causal-order"]
    );
}

#[test]
fn a_safety_violation_during_settling_is_saved_as_a_self_contained_scenario() {
    let base = labs::parse(
        r#"{"format":"lightcone/1","lab":"mesi","setup":{"broken":["stale-upgrade"]}}"#,
    );
    let base = base.expect("the scenario is valid");
    let late = (0..2_000).filter_map(|number| try_variant(&base, number));
    let late = late
        .filter(|found| found.liveness && found.violation.rule != "stuck")
        .take(2);
    let late: Vec<_> = late.collect();
    assert!(!late.is_empty(), "some do");
    for found in late {
        let (scenario, settles) =
            make_self_contained(&found.scenario, found.violation.rule, found.liveness);
        assert!(!settles);
        let again = labs::parse(&scenario.to_json()).expect("it was just written");
        assert!(violated_rules(&run(again)).contains(&found.violation.rule));
    }
}

/// The last crash has to hit a write, and any other action that is removed moves that write.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_run_whose_actions_only_fix_the_timing_of_a_crash_is_minimised() {
    let scenario = lightcone_core::labs::parse(
        r#"{"format":"lightcone/1","lab":"queue","seed":2,"setup":{"brokers":2,"broken":["no-checksum"]},"acts":[
          {"at_ms":3,"act":{"request":{"node":"p1","op":"produce","args":{"queue":"mail","message":"m1"}}}},
          {"at_ms":696,"act":{"request":{"node":"p1","op":"produce","args":{"message":"m2"}}}},
          {"at_ms":743,"act":{"crash":{"node":"b2"}}}, {"at_ms":758,"act":{"restart":{"node":"b2"}}},
          {"at_ms":758,"act":{"crash":{"node":"b2"}}}, {"at_ms":763,"act":{"restart":{"node":"b2"}}},
          {"at_ms":793,"act":{"request":{"node":"w2","op":"drain","args":{"queue":"mail"}}}},
          {"at_ms":846,"act":{"request":{"node":"w2","op":"drain","args":{}}}},
          {"at_ms":846,"act":{"crash":{"node":"b2"}}},
          {"at_ms":901,"act":{"request":{"node":"p1","op":"produce","args":{"message":"m3"}}}},
          {"at_ms":906,"act":{"restart":{"node":"b2"}}}, {"at_ms":1116,"act":{"crash":{"node":"b2"}}}
        ],"until_ms":1122}"#,
    );
    let minimised = lightcone_engine::shrink::shrink(&scenario.unwrap(), 2_000).unwrap();
    assert_eq!(minimised.violation.rule, "nothing-unexpected");
    assert!(
        minimised.scenario.acts.len() <= 6,
        "{:?}",
        minimised.scenario
    );
}
