//! What people expect of any command line: help, suggestions, getopt's rules, `-` and pipes.

use crate::common::{
    lightcone, lightcone_command, stderr, stdout, stdout_json, temp_file, temp_folder,
};
use serde_json::Value;
use std::process::Output;

const LOG: &str = "a {\"a\":1}\nsend\nb {\"a\":1,\"b\":1}\nreceive\n";

/// Runs a line of words, in which `FILE` stands for `path`.
fn run_line(line: &str, path: &str) -> Output {
    lightcone(
        &line
            .split(' ')
            .map(|word| if word == "FILE" { path } else { word })
            .collect::<Vec<_>>(),
    )
}

fn run_successfully(line: &str, path: &str) -> String {
    let output = run_line(line, path);
    assert!(output.status.success(), "{line}: {}", stderr(&output));
    stdout(&output)
}

#[test]
fn the_help_fits_one_screen_and_every_command_has_help_and_a_man_page() {
    let help = run_successfully("--help", "");
    assert!(
        help.lines().count() < 24 && help.lines().all(|line| line.chars().count() <= 80),
        "{help}"
    );
    let folder = format!("{}/man", temp_folder().display());
    run_successfully("man -o FILE", &folder);
    for name in [
        "labs",
        "run",
        "explore",
        "render",
        "exercise",
        "test",
        "import",
        "history",
        "memory-trace",
    ] {
        let command_help = run_successfully(&format!("help {name}"), "");
        assert!(
            help.contains(&format!("\n  {name} "))
                && command_help.contains(&format!("Usage: lightcone {name}")),
            "{command_help}"
        );
        assert_eq!(
            command_help,
            run_successfully(&format!("{name} --help"), "")
        );
        let page =
            std::fs::read_to_string(format!("{folder}/lightcone-{name}.1")).expect("a man page");
        assert!(
            page.contains(".SH OPTIONS") && page == run_successfully(&format!("man {name}"), "")
        );
    }
    for shell in ["bash", "zsh", "fish"] {
        let script = run_successfully(&format!("completions {shell}"), "");
        assert!(
            script.contains("until-ms") && script.contains("cas-register"),
            "{shell}"
        );
    }
}

#[test]
fn the_help_lists_every_command_once() {
    let help = run_successfully("--help", "");
    let grouped = help
        .lines()
        .filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    // The help must fit on one screen, so its footer names this command.
    let listed = grouped.chain(["licences"]);
    let man_page = run_successfully("man", "").replace("\\-", "-");
    let commands = man_page
        .lines()
        .filter_map(|line| line.strip_prefix("lightcone-")?.strip_suffix("(1)"));
    assert_eq!(Vec::from_iter(listed), Vec::from_iter(commands));
}

#[test]
fn the_logical_axis_has_two_names() {
    let work = String::from_iter((2..=8).map(|n| format!("a {{\"a\":{n}}}\nwork\n")));
    let log = temp_file("idle.log", &format!("{LOG}{work}"));
    // Only the other axes have times, or a gap for events without messages.
    for (command, other_axes_text) in [
        ("render vector-clocks/textbook", " ms</text>"),
        ("import FILE", " events</text>"),
    ] {
        let svg = |axis| run_successfully(&format!("{command} -o - --axis {axis}"), &log);
        let logical = svg("logical");
        assert_eq!(svg("order"), logical);
        assert!(!logical.contains(other_axes_text), "{logical}");
        assert!(svg("story").contains(other_axes_text), "{command}");
    }
}

#[test]
fn the_fault_limit_bounds_a_systematic_search() {
    let help = run_successfully("explore -h", "");
    let one_message = r#"{"format":"lightcone/1","lab":"vector-clocks","acts":[
        {"at_ms":1,"act":{"request":{"node":"P1","op":"send","args":{"to":"P2"}}}}]}"#;
    let scenario = temp_file("one-message.json", one_message);
    let output = run_line("explore FILE --systematic --max-faults 2", &scenario);
    // The request, the arrival and two faults.
    assert_eq!(stdout_json(&output)["longest"], 4);
    assert!(help.contains("--max-faults"), "{help}");
}

#[test]
fn licences_are_printed_under_both_spellings() {
    let text = run_successfully("licences", "");
    assert!(text.starts_with("Licences of Lightcone") && text == run_successfully("licenses", ""));
    for part in [
        "\nrustpython-vm ",
        "github.com/mhogrefe/malachite",
        "GNU LESSER GENERAL",
        "GNU GENERAL PUBLIC",
    ] {
        assert!(text.contains(part), "{part}");
    }
    assert!(run_successfully("--help", "").contains("lightcone licences"));
}

#[test]
fn a_misspelt_word_gets_a_suggestion() {
    for (line, suggestion) in [
        ("rn", "run"),
        ("help rendr", "render"),
        ("run - --setle", "--settle"),
        ("render - -o - --theme drak", "dark"),
        ("run raft-lok/leader-crash", "raft-lock"),
        ("run raft-lock/leader-crsh", "leader-crash"),
        ("exercise messi --json", "mesi"),
        ("explore mesi/owner --runs 1 --faults crsh", "crash"),
    ] {
        let output = run_line(line, "");
        assert_eq!(output.status.code(), Some(2));
        assert!(
            stderr(&output).contains(&format!("did you mean {suggestion}?")),
            "{}",
            stderr(&output)
        );
    }
}

#[test]
fn the_last_option_wins_and_values_may_begin_with_a_hyphen() {
    let twice = run_successfully(
        "run --until-ms 5 --settle vector-clocks/textbook --settle --until-ms=20",
        "",
    );
    assert_eq!(
        twice,
        run_successfully("run vector-clocks/textbook --until-ms 20 --settle", "")
    );
    let log = temp_file("hyphens.log", &format!("{LOG}--\n{LOG}"));
    for delimiter in ["--", "-+", "--+"] {
        assert_eq!(
            run_successfully(&format!("import --delimiter {delimiter} FILE"), &log)
                .lines()
                .count(),
            2
        );
    }
    let trace = temp_file("override.trace", "0 r 0\n0 w 0\n");
    let with = |extra_args: &str| {
        run_successfully(
            &format!("memory-trace FILE --cpus 2 --size 64 --ways 1 --line 64 {extra_args}"),
            &trace,
        )
    };
    assert_ne!(with("--msi"), with("--protocol mesi"));
    assert_eq!(with("--msi --protocol mesi"), with("--protocol mesi"));
    assert_eq!(with("--protocol mesi --msi"), with("--msi"));
}

#[test]
fn a_hyphen_sends_the_file_and_nothing_else_to_standard_output() {
    let broken =
        r#"{"format":"lightcone/1","lab":"vector-clocks","setup":{"broken":["no-merge"]}}"#;
    for (line, input) in [
        ("render vector-clocks/textbook -o", ""),
        ("render vector-clocks/textbook --format pdf -o", ""),
        ("exercise vector-clocks -o", ""),
        ("exercise vector-clocks --json --answers", ""),
        ("import FILE -o", LOG),
        ("history causal-kv/concurrent -o", ""),
        ("explore FILE --runs 50 -o", broken),
        ("run mesi/owner --trace", ""),
        ("run mesi/owner --history", ""),
        ("run mesi/owner --table", ""),
        (
            "memory-trace FILE --cpus 1 --size 64 --ways 1 --line 64 --table",
            "0 r 0\n",
        ),
    ] {
        let input = temp_file("hyphen.in", input);
        let out = temp_file("hyphen.svg", "");
        let args: Vec<&str> = line
            .split(' ')
            .map(|word| if word == "FILE" { &input } else { word })
            .collect();
        let [piped, written] =
            ["-", &out].map(|target| lightcone(&[&args[..], &[target]].concat()));
        assert!(
            !piped.stdout.is_empty() && piped.status == written.status,
            "{line}: {}",
            stderr(&piped)
        );
        assert!(
            piped.stdout == std::fs::read(out).expect("the file"),
            "{line}"
        );
    }
}

#[test]
fn a_closed_pipe_does_not_change_the_exit_status() {
    for (line, status) in [
        ("--help", 0),
        ("completions bash", 0),
        ("man", 0),
        ("licences", 0),
        ("render mesi/owner -o -", 0),
        ("run mesi/owner --trace -", 0),
        ("run mesi/owner --diagram", 0),
        ("run vector-clocks/broken-no-merge", 1),
        ("run raft-lock", 2),
    ] {
        let (_, pipe) = std::io::pipe().expect("the stream is piped");
        let mut command = lightcone_command();
        command
            .args(line.split(' '))
            .stdout(pipe.try_clone().expect("a second handle"))
            .stderr(pipe);
        assert_eq!(
            command.status().expect("the program starts").code(),
            Some(status),
            "{line}"
        );
    }
}

#[test]
fn a_figure_runs_as_the_scenario_inside_it() {
    let figure = temp_file(
        "inside.svg",
        &run_successfully("render mesi/owner -o -", ""),
    );
    assert_eq!(
        run_successfully("run FILE", &figure),
        run_successfully("run mesi/owner", "")
    );
    assert!(
        stderr(&run_line("run FILE", &temp_file("foreign.svg", "<svg/>")))
            .contains("contains no scenario")
    );
}

#[test]
fn a_lab_without_a_scenario_lists_its_scenarios() {
    for spec in lightcone_core::labs::LABS.iter().map(|lab| lab.spec()) {
        let list = stderr(&lightcone(&["run", spec.id]));
        assert!(
            spec.scenarios
                .iter()
                .all(|builtin| list.contains(&format!("{}/{} ", spec.id, builtin.id))),
            "{list}"
        );
    }
}

#[test]
fn messages_per_command_are_reported_under_both_names() {
    let result: Value = serde_json::from_str(&run_successfully("run raft-lock/first-election", ""))
        .expect("the text is valid JSON");
    let metric = |name: &str| result["metrics"][name].as_u64().expect(name);
    assert_eq!(
        metric("messages_a_command_percent"),
        100 * metric("requests_between_servers") / metric("commands")
    );
    assert_eq!(
        metric("messages_a_command"),
        metric("messages_a_command_percent") / 100
    );
}
