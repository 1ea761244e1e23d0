//! The user's names on the command line.

use crate::common::{lightcone_with_stdin, stdout};
use serde_json::json;

#[test]
fn a_programs_names_are_in_the_text_but_not_in_the_json() {
    let program = "class Process:\n    def fail(self):\n        raise ValueError(me)\n";
    let acts = json!([{"at_ms": 1, "act": {"request": {"node": "P2", "op": "fail", "args": {}}}}]);
    let mut scenario = json!({"format": "lightcone/1", "lab": "program", "setup": {"program": program}, "acts": acts});
    let plain = stdout(&lightcone_with_stdin(&["run", "-"], scenario.to_string()));
    scenario["names"] = json!({"P1": "P2", "P2": "bob"});
    assert_eq!(
        stdout(&lightcone_with_stdin(&["run", "-"], scenario.to_string())),
        plain
    );
    let text = stdout(&lightcone_with_stdin(
        &["run", "-", "--diagram"],
        scenario.to_string(),
    ));
    assert!(
        text.contains("bob failed on line") && text.contains("ValueError: P2"),
        "{text}"
    );
}
