//! `run --concurrent` and `run --cut`.

use crate::common::{lightcone_with_stdin, stderr, stdout, stdout_json};
use serde_json::json;
use std::process::Output;

fn ask(options: &[&str]) -> Output {
    let script = "A: a, b send m, c\nB: d, e recv m";
    lightcone_with_stdin(&[&["run", "-"], options].concat(), script)
}

#[test]
fn concurrent_events_are_listed() {
    assert_eq!(
        stdout_json(&ask(&["--concurrent", "all"]))["concurrent"],
        json!([["a", "d"], ["b", "d"], ["c", "d"], ["c", "e"]])
    );
    let text = stdout(&ask(&["--concurrent", "A.3", "--diagram"]));
    assert!(
        text.ends_with("concurrent with c?\n2 events: d, e.\n"),
        "{text}"
    );
}

#[test]
fn a_cut_is_inconsistent_if_it_has_a_receive_without_its_send() {
    for (events, orphans, in_flight) in [
        ("a,d", 0, 0),
        ("b,d", 0, 1),
        ("b, e", 0, 0),
        ("a,e", 1, 0),
        ("e", 1, 0),
    ] {
        let cut = &stdout_json(&ask(&["--cut", events]))["cut"];
        let counts = ["orphans", "in_flight"].map(|key| cut[key].as_array().unwrap().len());
        assert_eq!(cut["consistent"], orphans == 0, "{events}");
        assert_eq!(counts, [orphans, in_flight], "{events}");
    }
    assert!(stderr(&ask(&["--cut", "a,b"])).contains("a and b happen at the same process"));
    assert!(stderr(&ask(&["--cut", "z"])).contains("there is no event \"z\""));
}
