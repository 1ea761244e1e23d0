//! Scripts in the place of scenarios.

use crate::common::{lightcone, lightcone_with_stdin, stderr, stdout, stdout_json, temp_file};
use lightcone_core::{labs, script};
use lightcone_diagram::write::svg::extract_scenario;
use lightcone_engine::explore::scenario_variant;

/// Ends while P3's messages are held.
const OVERTAKING: &str = "lab causal-multicast\n# a -- b ]]> </metadata> &lt; “c”\nP1: x send a, send b\nP2: recv b, recv a\nP3: y\n";

fn switch() -> &'static str {
    labs::find("causal-multicast").unwrap().spec().switches[0].name
}

#[test]
fn a_figure_keeps_the_script_with_its_comments_and_switches() {
    let figure = temp_file("figure.svg", "");
    lightcone_with_stdin(
        &["render", "-", "--break", switch(), "-o", &figure],
        OVERTAKING,
    );
    let json = extract_scenario(&std::fs::read_to_string(&figure).unwrap()).unwrap();
    let expected = OVERTAKING.replacen('\n', &format!("\nbreak {}\n", switch()), 1);
    assert_eq!(
        labs::parse(&json).unwrap().script(),
        Some(expected.as_str())
    );
    let hash = |file: &str| {
        stdout_json(&lightcone(&["run", file]))["trace_hash"]
            .as_str()
            .unwrap()
            .to_string()
    };
    assert_eq!(hash(&figure), hash(&temp_file("script.txt", &expected)));
}

#[test]
fn figures_reopen_without_speaker_notes_unless_they_are_damaged() {
    let scenario = serde_json::json!({
        "format": "lightcone/1", "lab": "vector-clocks", "title": "“é” startxref %%EOF",
        "acts": [{"at_ms": 5, "act": {"crash": {"node": "P1"}}}],
        "steps": [{"event": "crash P1", "says": "P1 crashes.", "notes": "This is in the exam."}],
    });
    let scenario = temp_file("noted.json", &scenario.to_string());
    let hash = |file: &str| stdout_json(&lightcone(&["run", file]))["trace_hash"].clone();
    for (name, option) in [
        ("diagram.png", "--scale=1"),
        ("diagram.pdf", "--caption"),
        ("view.png", "--view=cluster"),
        ("view.pdf", "--view=cluster"),
        ("slides.pdf", "--slides"),
    ] {
        let figure = temp_file(name, "");
        let output = lightcone(&["render", &scenario, option, "-o", &figure]);
        assert!(output.status.success(), "{}", stderr(&output));
        assert_eq!(hash(&figure), hash(&scenario), "{name}");
        let mut bytes = std::fs::read(&figure).unwrap();
        let text = String::from_utf8_lossy(&bytes);
        assert!(text.contains("P1 crashes.") && !text.contains("in the exam"));

        let in_source = bytes
            .windows(7)
            .rposition(|part| part == b"crashes")
            .unwrap();
        bytes[in_source] = b't';
        for length in [bytes.len(), in_source, 40] {
            std::fs::write(&figure, &bytes[..length]).unwrap();
            let error = stderr(&lightcone(&["run", &figure]));
            assert!(
                error.contains("is damaged or incomplete"),
                "{name}: {error}"
            );
        }
    }
}

#[test]
fn errors_name_the_place_or_the_kind_of_file() {
    for (command, text, expected) in [
        ("run", "P1 local\nP1 sned P2\n", "line 2, column 4"),
        ("run", "0 :invoke :read nil\n0 :ok :read 1\n", "a history"),
        (
            "run",
            "10:00:01 node1 starts\n10:00:02 node2 starts\n",
            "not valid JSON",
        ),
        ("history", OVERTAKING, "seems to be a script"),
        (
            "import",
            "lab raft-lock\ncrash leader\n",
            "seems to be a script",
        ),
    ] {
        let output = lightcone_with_stdin(&[command, "-"], text);
        assert_eq!(output.status.code(), Some(2), "{text}");
        assert!(stderr(&output).contains(expected), "{}", stderr(&output));
    }
}

#[test]
fn searches_of_held_runs_find_only_violations_that_replay() {
    let file = temp_file("held.lightcone", OVERTAKING);
    let found = temp_file("found.json", "");
    for strategy in [&["--runs", "3"][..], &["--systematic"]] {
        let search = [&["explore", &file, "-o", &found], strategy].concat();
        let correct = lightcone(&search);
        assert_eq!(
            correct.status.code(),
            Some(0),
            "{}{}",
            stdout(&correct),
            stderr(&correct)
        );
        assert_eq!(
            lightcone(&[&search[..], &["--break", switch()]].concat())
                .status
                .code(),
            Some(1)
        );
        assert_eq!(lightcone(&["run", &found]).status.code(), Some(1));
    }
}

#[test]
fn variants_keep_only_the_requests_of_a_held_run() {
    let variant = scenario_variant(&script::compile(OVERTAKING, None).unwrap().scenario, 1);
    assert!(variant.setup.hold_periods().is_empty() && variant.event_names().is_empty());
    assert!(
        variant
            .acts
            .iter()
            .all(|planned| matches!(planned.act, lightcone_core::trace::Action::Request(_)))
    );
}

#[cfg(feature = "python")]
#[test]
fn programs_take_the_names_and_processes_of_a_script() {
    for (text, receiver) in [
        ("lab program/first\nnames A B C\nA throw C\n", "P3"),
        ("lab program/central-lock\nclient3 acquire\n", "client3"),
    ] {
        let trace = temp_file("named.jsonl", "");
        lightcone_with_stdin(&["run", "-", "--trace", &trace], text);
        let trace = std::fs::read_to_string(trace).unwrap();
        let last_receive = trace
            .lines()
            .rfind(|line| line.contains(r#""kind":"receive""#))
            .unwrap();
        assert!(
            last_receive.contains(&format!(r#""node":"{receiver}""#)),
            "{last_receive}"
        );
    }
}

#[test]
fn a_line_that_waited_for_a_timeout_gets_a_hint() {
    let messages = |between: &str| {
        let text = format!(
            "lab causal-kv\nclient1 put node2 y 1 vector={{\"node1\":1}}\n{between}client2 put node1 x 1"
        );
        stderr(&lightcone_with_stdin(&["run", "-"], &text))
    };
    assert!(messages("").contains("line 3 waited for a timeout at node2; to start it earlier"));
    assert_eq!(messages("wait 20\n"), "");
}

#[test]
fn a_scenario_whose_script_has_an_error_is_refused_with_the_line() {
    let scenario = serde_json::json!({
        "format": "lightcone/1", "lab": "vector-clocks", "faulty_script": "P1 local\nP2 sned P3",
    });
    let file = temp_file("faulty.json", &scenario.to_string());
    let figure = temp_file("faulty.svg", "");
    let output = lightcone(&["render", &file, "-o", &figure]);
    assert_eq!(output.status.code(), Some(2));
    assert!(
        stderr(&output).contains("error at line 2"),
        "{}",
        stderr(&output)
    );
}
