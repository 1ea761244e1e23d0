//! The user's names are resolved first, and errors quote what the user has typed.

use super::{assert_error, compiled, run};
use lightcone_script::{compile_edition, follow_note};

#[test]
fn naming_the_servers_adds_no_client() {
    for text in [
        "lab raft-lock\nset servers=5\nnames Oslo Lima Pune Kobe Graz\ncrash Oslo",
        "lab raft-lock\nnames A B C D E\ncrash E",
    ] {
        assert_eq!(run(text).names()[5..], ["client_A", "client_B", "client_C"]);
        let released = compile_edition(lightcone_labs::BUILT_IN, text, 3).unwrap();
        assert_eq!(released.scenario.processes().len(), 10, "{text}");
    }
    let beyond = run("lab raft-lock\nset servers=3\nnames X Y Z Ann Bob Cem Dee");
    assert_eq!(beyond.display_names()[6..], ["Dee"]);
}

#[test]
fn a_vote_goes_to_the_server_with_that_name() {
    let start = "lab raft-lock\nset servers=3 terms={\"S1\":1}";
    let named = compiled(&format!(
        "{start}\nnames S0 S1 S2\nset votes={{\"S1\":\"S0\"}}"
    ));
    let json = named.scenario.to_json();
    assert!(
        json.replace([' ', '\n'], "")
            .contains(r#""votes":{"S2":"S1"}"#),
        "{json}"
    );
}

#[test]
fn errors_and_warnings_use_the_users_names() {
    assert_error(
        "lab raft-lock\nset servers=3\nnames S0 S1 S2\nset logs={\"S0\":[1,1,2],\"S1\":[1,2,2]}",
        "line 4, column 5: logs: S0 and S1 have the same term",
    );
    let text =
        "lab raft-lock\nset servers=3\nnames X Y Z\nset logs={\"X\":[2],\"Y\":[1],\"Z\":[1]}";
    let warnings = compiled(text).scenario.warnings().concat();
    assert!(
        warnings.ends_with("Y and Z cannot have voted for it"),
        "{warnings}"
    );
}

#[test]
fn an_error_quotes_the_typed_word() {
    assert_error(
        "lab mesi\nP0 read x\nP1 write x",
        "line 2, column 1: \"P0\" is neither a process",
    );
    assert_error(
        "lab raft-lock\nset servers=3\ncrash server7",
        "line 3, column 7: there is no process \"server7\"",
    );
}

#[test]
fn an_event_that_overtakes_earlier_lines_gets_a_note() {
    let script = compiled(
        "lab queue\np1 produce orders tea\nw1 consume\np1 produce orders rice\nw1 consume\n\
         after w1 receive Deliver: crash w1",
    );
    let note = "line 6 acts before line 4, at the first such event; to change that, write: w1 \
                receive Deliver #2";
    assert!(
        script.notes.iter().any(|known| known == note),
        "{:?}",
        script.notes
    );
    let corrected = follow_note(&script, note).unwrap().text;
    assert!(corrected.ends_with("after w1 receive Deliver #2: crash w1"));
    assert_eq!(compiled(&corrected).notes, [""; 0]);
}
