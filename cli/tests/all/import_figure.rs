//! The figures of `import` and `history`.

use crate::common::{lightcone, lightcone_with_stdin, stderr, stdout};
use std::process::Output;

const CLOCKS: &str = "A {\"A\":1} asks\nB {\"A\":1,\"B\":1} hears\nB {\"A\":1,\"B\":2} thinks\n";
const TIMES: &str = "10:00:01.100 [S1] starts\n10:00:01.200 [S2] starts\n10:00:01.300 [S1] waits\n10:00:01.400 [S2] stops\n";

fn import(log: &str, options: &str) -> Output {
    lightcone_with_stdin(
        &Vec::from_iter("import - -o -".split(' ').chain(options.split_whitespace())),
        log,
    )
}

fn svg(log: &str, options: &str) -> String {
    let output = import(log, options);
    assert!(output.status.success(), "{}", stderr(&output));
    stdout(&output)
}

/// The visible texts, without tooltips.
fn texts(svg: &str) -> Vec<String> {
    let without_tags = |line: &str| {
        line.split('<')
            .filter_map(|part| Some(part.split_once('>')?.1))
            .collect()
    };
    svg.lines()
        .filter(|line| line.starts_with("<text"))
        .map(without_tags)
        .collect()
}

fn long_log(events: usize) -> String {
    (1..=events)
        .map(|n| format!("A {{\"A\":{n}}} stores plum{n}\n"))
        .collect()
}

#[test]
fn presets_have_their_printed_sizes() {
    for (preset, size) in [
        ("column", r#"width="85mm""#),
        ("page", r#"width="170mm""#),
        ("slide", r#"height="190.5mm""#),
    ] {
        assert!(
            svg(CLOCKS, &format!("--preset {preset}")).contains(size),
            "{preset}"
        );
        let history = lightcone(&[
            "history",
            "raft-lock/broken-reads",
            "-o",
            "-",
            "--preset",
            preset,
        ]);
        assert!(stdout(&history).contains(size), "{preset}");
    }
}

#[test]
fn labels_choose_the_clocks() {
    for (options, expected) in [
        ("", Some("(1,2)")),
        ("--labels lamport", Some("3")),
        ("--labels both", Some("3 (1,2)")),
        ("--labels none", None),
    ] {
        let clock = texts(&svg(CLOCKS, options))
            .into_iter()
            .find(|text| text == "3" || text.ends_with("2)"));
        assert_eq!(clock.as_deref(), expected, "{options}");
    }
    assert!(stderr(&import(TIMES, "--labels vector")).contains("has no such clocks"));
}

#[test]
fn clocks_that_count_only_writes_are_shown_as_logged() {
    let log = "s1  | wrote x, clock {'s1': 1, 's2': 0}\ns2  | applied x, clock {'s1': 1, 's2': 0}\n\
               s2  | wrote y, clock {'s1': 1, 's2': 1}\ns1  | applied y, clock {'s1': 1, 's2': 1}\n";
    let clocks = Vec::from_iter(
        texts(&svg(log, ""))
            .into_iter()
            .filter(|text| text.starts_with('(')),
    );
    assert_eq!(clocks, ["(1,0)", "(1,0)", "(1,1)", "(1,1)"]);
}

#[test]
fn a_range_is_given_in_steps_or_milliseconds() {
    for options in ["--from-step 2 --to-step 3", "--from-ms 50 --to-ms 200"] {
        let svg = svg(TIMES, options);
        assert_eq!(
            [1, 2, 3, 4].map(|line| svg.contains(&format!("data-line=\"{line}\""))),
            [false, true, true, false]
        );
        assert!(svg.contains("Steps 2 to 3 of 4."), "{options}");
    }
    for (log, options, expected) in [
        (CLOCKS, "--from-step 4", "ends at step 3"),
        (CLOCKS, "--from-step 3 --to-step 2", "must not be after"),
        (CLOCKS, "--to-ms 5", "use --from-step"),
        (TIMES, "--from-ms 301", "ends at 300 ms"),
        (TIMES, "--from-ms 1 --to-ms 2", "no event in this range"),
    ] {
        let output = import(log, options);
        assert!(
            output.status.code() == Some(2) && stderr(&output).contains(expected),
            "{}",
            stderr(&output)
        );
    }
}

#[test]
fn a_full_figure_says_where_to_continue() {
    let output = import(&long_log(300), "--preset slide");
    let drawn = stdout(&output).matches("data-event=").count();
    let expected = format!(
        "{} later events have no room in the figure; continue with --from-step {}",
        300 - drawn,
        drawn + 1
    );
    assert!(stderr(&output).contains(&expected), "{}", stderr(&output));
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_tall_png_gets_a_lower_density() {
    let output = import(&long_log(80), "--format png --width 200 --scale 4");
    assert!(
        output.stdout.starts_with(b"\x89PNG") && stderr(&output).contains("instead of 4"),
        "{}",
        stderr(&output)
    );
}
