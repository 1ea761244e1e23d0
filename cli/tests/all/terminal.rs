//! What `run` shows to people: the summary and the text diagram.

use crate::common::{lightcone, stderr, stdout, temp_file};

#[test]
fn the_diagram_shows_arrivals_crashes_and_losses() {
    let scenario = r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":5},"acts":[
        {"at_ms":1,"act":{"request":{"node":"P2","op":"multicast","args":{"message":"hi"}}}},
        {"at_ms":2,"act":{"crash":{"node":"P3"}}}]}"#;
    let path = temp_file("diagram.json", scenario);
    let text = stdout(&lightcone(&["run", &path, "--diagram"]));
    for row in [
        "ms   P1 P2 P3",
        "1.000   │  ●  │",
        "2.000   │  │  ×",
        "6.000   ●<─┤  ┊",
        "6.000   │  ├─>×",
        "[1,1,0] (sent at #4)",
    ] {
        assert!(text.contains(row), "{row}\n{text}");
    }
    assert_eq!(
        stdout(&lightcone(&["run", &path, "--diagram", "--json"])),
        stdout(&lightcone(&["run", &path]))
    );
}

#[test]
fn text_from_a_file_cannot_control_the_terminal() {
    let path = temp_file(
        "escape.json",
        r#"{"format":"lightcone/1","lab":"vector-clocks","title":"a\u001b[2Jb"}"#,
    );
    assert!(stdout(&lightcone(&["run", &path, "--diagram"])).contains(r"a\u{1b}[2Jb"));
    assert!(stderr(&lightcone(&["run", "a\u{1b}[2Jb"])).contains(r"a\u{1b}[2Jb"));
}

/// Uses util-linux's `script` for a pseudo-terminal.
#[test]
#[cfg(target_os = "linux")]
fn a_terminal_gets_a_summary_whose_colours_follow_no_color() {
    let on_terminal = |options: &str, no_color: &str| {
        let mut script = std::process::Command::new("script");
        script.args([
            "-qec",
            &format!("\"$PROGRAM\" run vector-clocks/broken-no-merge {options}"),
            "/dev/null",
        ]);
        script
            .env("PROGRAM", env!("CARGO_BIN_EXE_lightcone"))
            .env("TERM", "xterm")
            .env("NO_COLOR", no_color);
        let output = script
            .env_remove("CLICOLOR")
            .output()
            .expect("script is installed");
        assert_eq!(output.status.code(), Some(1));
        stdout(&output)
    };
    let plain = on_terminal("", "1");
    assert!(
        plain.contains("violated at event") && plain.contains("--diagram"),
        "{plain}"
    );
    assert!(!plain.contains(['\u{1b}', '{']), "{plain}");
    assert!(on_terminal("", "").contains("\u{1b}[31m"));
    assert!(
        on_terminal("--json", "")
            .contains(stdout(&lightcone(&["run", "vector-clocks/broken-no-merge"])).trim_end())
    );
}
