//! Logs as real tools write them give the same events as the documented format.

use super::*;
use crate::{LogParser, ParsedLog, Regex, ShivizFile, read_log};
use lightcone_base::decode::{decode, normalize_lines, strip_ansi_escapes};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use std::collections::BTreeMap;

/// `%n` is the line's number and `%h` its host.
const PREFIXES: &[&str] = &[
    "",
    "Dec  4 03:44:%n pc app[12]: ",
    "<14>Dec 24 03:44:%n pc app: ",
    "2024-12-24T03:44:%n+0100 pc app[12]: ",
    "node-%h-1  | ",
    "\x1b[36mweb_1  |\x1b[0m 2024-12-24T03:44:%n.123456789Z ",
    "[pod/app-7d9f/main] ",
    "INFO:root:",
    "2024-12-24 03:44:%n,123 - demo - INFO - ",
    "03:44:%n.123 [pool-1-thread-2] DEBUG com.example.Node -- ",
    "2024/12/24 03:44:%n main.go:42: ",
    "[2024-12-24T03:44:%nZ INFO  demo::node] ",
    "[03:%n] [main:12] ",
    "    %n\t",
    "%n:",
    "17350000000000000%n ",
];
/// The opening bracket, an entry, the separator and the closing bracket.
const NOTATIONS: &[[&str; 4]] = &[
    ["{", "\"%h\":%n", ",", "}"],
    ["{", "'%h': %n", ", ", "}"],
    ["{", "%h=%n", ", ", "}"],
    ["{ ", "%h: %n", ", ", " }"],
    ["\"{", "\\\"%h\\\":%n", ",", "}\""],
    ["map[", "%h:%n", " ", "]"],
    ["Map(", "%h -> %n", ", ", ")"],
    ["[", "('%h', %n)", ", ", "]"],
    ["(", "%h :> %n", " @@ ", ")"],
    ["[", "%n", ",", "]"],
    ["[", "%n", " ", "]"],
    ["(", "%n", ", ", ")"],
    ["<<", "%n", ", ", ">>"],
];
/// `%c` is the clock and `%e` the description.
const LINE_TEMPLATES: &[&str] = &[
    "%h %c %e",
    "[%h] vc=%c: %e",
    "%h: %e, clock %c",
    "%h\t%c\t%e",
    "%h %c\n%e",
    "%e\n%h %c",
];
const HOSTS: [&str; 3] = ["P10", "anna", "P1"];

fn import(text: &str) -> ParsedLog {
    let text = normalize_lines(text);
    let text = strip_ansi_escapes(&text).unwrap_or_else(|| text.into());
    read_log(
        &text,
        1,
        &LogParser::detect(&text).unwrap_or_else(|e| panic!("{e}\n{text}")),
        None,
    )
}

fn events(text: &str) -> Vec<(String, Box<str>, BTreeMap<String, u64>)> {
    let execution = import(text).executions.remove(0);
    assert_eq!(execution.impossible, [], "{text}");
    let name = |host: u32| execution.hosts[host as usize].clone();
    execution
        .events
        .iter()
        .map(|e| {
            (
                name(e.host),
                e.text.clone(),
                e.clock
                    .iter()
                    .map(|(host, entry)| (name(host), entry))
                    .collect(),
            )
        })
        .collect()
}

fn fill_pattern(pattern: &str, host: &str, number: usize) -> String {
    pattern
        .replace("%h", host)
        .replace("%n", &number.to_string())
}

/// The log of a run in which, at each step, one host hears from another.
fn generate_log(
    steps: &[(usize, usize)],
    prefix: &str,
    [open, entry, separator, close]: [&str; 4],
    template: &str,
) -> String {
    let mut clocks = [[0; 3]; 3];
    let mut text = String::new();
    for (n, &(host, peer)) in [(0, 0), (1, 0), (2, 0), (0, 1), (1, 2)]
        .iter()
        .chain(steps)
        .enumerate()
    {
        clocks[host] =
            [0, 1, 2].map(|k| clocks[host][k].max(clocks[peer][k]) + usize::from(k == host));
        let entries = [2, 0, 1]
            .map(|k| fill_pattern(entry, HOSTS[k], clocks[host][k]))
            .join(separator);
        let event = template
            .replace("%c", &format!("{open}{entries}{close}"))
            .replace("%e", &format!("grüßt {}", HOSTS[peer]));
        text.extend(
            event
                .lines()
                .map(|line| fill_pattern(&format!("{prefix}{line}\n"), HOSTS[host], n + 10)),
        );
    }
    text
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    #[ignore = "long: cargo xtask test runs it"]
    fn prefixes_notations_and_encodings_do_not_change_the_events(
        steps in prop::collection::vec((0usize..3, 0usize..3), 0..12),
        prefix in select(PREFIXES),
        notation in select(NOTATIONS),
        template in select(LINE_TEMPLATES),
        encoding in 0..3,
    ) {
        let text = generate_log(&steps, prefix, notation, template);
        let bytes: Vec<u8> = match encoding {
            0 => text.bytes().collect(),
            1 => format!("\u{feff}{}", text.replace('\n', "\r\n")).encode_utf16().flat_map(u16::to_le_bytes).collect(),
            _ => text.chars().map(|c| c as u8).collect(),
        };
        let expected = events(&generate_log(&steps, "", NOTATIONS[0], LINE_TEMPLATES[0]));
        prop_assert!(events(&decode(&bytes).expect("text").text) == expected, "{}{:?}", text, events(&text));
    }

    #[test]
    fn a_damaged_log_gives_events_or_one_sentence(
        (prefix, notation, template) in
            (select(PREFIXES), select(NOTATIONS), select(LINE_TEMPLATES)),
        edits in prop::collection::vec((any::<prop::sample::Index>(), 0usize..9, "[\\[\\]{}\"':,=\\\\ \n0-9⟨“é-]{0,3}"), 1..9),
    ) {
        let mut text = generate_log(&[], prefix, notation, template);
        for (at, length, new) in edits {
            let at = text.floor_char_boundary(at.index(text.len() + 1));
            text.replace_range(at..text.floor_char_boundary(at + length), &new);
        }
        let lines = text.lines().count();
        match LogParser::detect(&text).map(|expression| read_log(&text, 1, &expression, None)) {
            Ok(log) => {
                let events: usize =
                    log.executions.iter().map(|execution| execution.events.len()).sum();
                prop_assert!(events + log.left_over.map_or(0, |(_, count)| count) <= lines, "{}", text);
            }
            Err(message) => prop_assert_eq!(message.lines().count(), 1),
        }
    }

    #[test]
    fn an_unknown_prefix_does_not_change_the_events(prefix in "[b-z0-9 é:|.=/#\\[\\](){}<>-]{0,30} ", notation in select(NOTATIONS)) {
        let text = generate_log(&[], &prefix, notation, LINE_TEMPLATES[0]);
        prop_assert!(events(&text) == events(&generate_log(&[], "", NOTATIONS[0], LINE_TEMPLATES[0])), "{}", text);
    }
}

#[test]
fn prefixes_do_not_change_logs_without_vector_clocks() {
    for plain in [
        "A 1 asks\nB 2 answers\nA 3 rests\n",
        "A send m1\nB receive m1\nB thinks hard\n",
        "A: 1 send 7\nB: 2 recv 7\n",
    ] {
        for prefix in &PREFIXES[1..] {
            let text: String = plain
                .lines()
                .zip(10..)
                .map(|(line, n)| fill_pattern(prefix, "x", n) + line + "\n")
                .collect();
            assert_eq!(events(&text), events(plain), "{text}");
            assert!(import(&text).prefix_warning().is_some(), "{text}");
        }
    }
}

#[test]
fn the_formats_of_other_tools_are_read() {
    for text in [
        r#"{"TracerIdentity":"A","TraceID":1,"Tag":"x","Body":{},"VectorClock":{"A":1}}
           {"TracerIdentity":"B","TraceID":1,"Tag":"y","Body":{},"VectorClock":{"A":1,"B":1}}"#,
        r#"a-1 | {"host":"pc","node":"A","msg":"x","clock":1,"vc":{"A":1}}
           b-1 | {"host":"pc","node":"B","msg":"y","clock":2,"vc":{"A":1,"B":1}}"#,
        r#"[{"host":"A","event":"x","clock":[0,1]}, {"host":"B","event":"y","clock":[1,1]}]"#,
        r#"{"log":"A {\"A\":1} x\n","stream":"stdout"}
           {"log":"B {\"A\":1,\"B\":1} y\n","stream":"stdout"}"#,
        "State 1: <Init>\n/\\ Host = \"--\"\n/\\ Clock = \"{}\"\n\n\
         State 2: <x line 1>\n/\\ Host = A\n/\\ Clock = \"{\\\"A\\\":1}\"\n\n\
         State 3: <y line 2>\n/\\ Clock = \"{\\\"A\\\":1,\\\"B\\\":1}\"\n/\\ Host = \"B\"\n",
        "1735000000 A {\"A\":1}\nx\n1735000001 B {\"A\":1, \"B\":1}\ny\n",
        "A {\"A\":1} x\nWARNING:root:B {\"A\":1,\"B\":1} y\n",
        "host,clock,event\nA,\"{\"\"A\"\":1}\",x\nB,\"{\"\"A\"\":1,\"\"B\"\":1}\",y\n",
        "peers [5001, 5002, 5003]\n[1,0] A x\n[1,1] B y\n",
    ] {
        assert_eq!(
            events(text),
            events("A {\"A\":1} x\nB {\"A\":1,\"B\":1} y\n"),
            "{text}"
        );
    }
}

#[test]
fn clocks_are_distinguished_from_payloads() {
    let clocks = |text| {
        events(text)
            .into_iter()
            .map(|(host, _, clock)| (host, clock))
            .collect::<Vec<_>>()
    };
    assert_eq!(
        clocks("A sent [1,0]\nB got [1,0] from A, now [1,1]\n"),
        clocks("A {\"A\":1}\nB {\"A\":1,\"B\":1}\n")
    );
    for text in [
        "A 1 pays {\"eur\":10}\nB 2 gets {\"eur\":10}\n",
        "A 1 moves to (40, 7)\nB 2 moves to (12, 90)\n",
    ] {
        assert_eq!(LogFormat::detect(text), Some(LogFormat::Plain), "{text}");
    }
}

#[test]
fn long_files_of_one_host_after_another_keep_their_hosts() {
    let first = (1..=5_000).map(|n| format!("INFO node A is now [{n}, 0]\n"));
    let text: String = first
        .chain((1..=900).map(|n| format!("INFO node B is now [7, {n}]\n")))
        .collect();
    assert_eq!(import(&text).executions[0].hosts, ["A", "B"]);
}

#[test]
fn vector_clocks_without_a_clear_host_are_named_and_never_lamport_clocks() {
    let text = "pc 1 one {\"A\":1} x\npc 2 two {\"A\":1,\"B\":1} y\n";
    assert_eq!(
        suggested_expression(text),
        None,
        "no word before the clocks is their host"
    );
    assert!(
        LogParser::detect(text)
            .expect_err("unclear")
            .contains("vector clocks such as “{\"A\":1}”")
    );
    assert_eq!(
        suggested_expression(&"one 1 1 x\ntwo 1 1 y\n".repeat(3)),
        None,
        "these numbers do not count events"
    );
    for text in ["one 1 0 x\ntwo 1 1 y\n", "INFO one 1 1,0\nINFO two 2 1,1\n"] {
        let source = suggested_expression(text).expect("a suggestion");
        assert!(
            LogParser::detect(text)
                .expect_err("unclear")
                .contains(&source)
        );
        assert_eq!(
            read_log(text, 1, &LogParser::new(&source).expect("valid"), None).executions[0].hosts,
            ["one", "two"]
        );
    }
    assert_eq!(
        LogFormat::detect(
            "[1,0] writes to B\n[1,1] hears from A\n[1,2] writes to A\n[2,2] hears from B\n"
        ),
        None
    );
    assert_eq!(
        LogFormat::detect("Dec 24 03:44:11 pc app[1]: up\nDec 24 03:44:12 pc app[1]: down\n"),
        None
    );
}

#[test]
fn only_whole_lines_count_as_unmatched_or_as_separators() {
    let text = "(?<host>\\w) (?<clock>{.*}) (?<event>\\w)\n--\n[1] A {\"A\":1} x --\nnoise\n[2] A {\"A\":2} y z\n--\nB {\"B\":1} x";
    let file = ShivizFile::parse(text).expect("an upload");
    let delimiter = Regex::new(&file.delimiter.expect("a delimiter")).expect("valid");
    let log = read_log(
        file.log,
        ShivizFile::LINE,
        &LogParser::new(file.parser).expect("valid"),
        Some(&delimiter),
    );
    assert_eq!((log.executions.len(), log.left_over), (2, Some((4, 1))));
}

fn matches_by_regex(format: LogFormat, text: &str) -> Vec<(Range<usize>, Range<usize>)> {
    let regex = Regex::new(format.expression().expect("it has one")).expect("an expression");
    let group =
        |m: &regress::Match, name| m.named_group(name).expect("a group that always matches");
    regex
        .0
        .find_iter(text)
        .map(|m| (group(&m, "clock"), group(&m, "event")))
        .collect()
}

fn matches_by_parser(format: LogFormat, text: &str) -> Vec<(Range<usize>, Range<usize>)> {
    let mut found = Vec::new();
    format.for_each_event(text, &mut |row| {
        found.push((row.clock.expect("a clock"), row.description))
    });
    found
}

#[test]
fn logs_without_vector_clocks_are_detected_by_ids_and_lamport_clocks() {
    assert_eq!(
        LogFormat::detect("P1 send m1 hello\nP2 thinks\nP2 receive m1\n"),
        Some(LogFormat::Plain)
    );
    assert_eq!(
        LogFormat::detect("P1 1 starts\nP2 2 starts\nP1 3 ends\n"),
        Some(LogFormat::Plain)
    );
    assert_eq!(LogFormat::detect("hello world\nthis is a text\n"), None);
    assert_eq!(
        LogFormat::detect("P1: sent 4.\nP2: received 4.\n"),
        Some(LogFormat::Plain)
    );
    let text = "P2: local\nP1: 12 sent m4, to P2";
    let row = parse_plain_line(text, &text[10..]).expect("an event");
    assert_eq!(
        (row.host, row.clock, row.description),
        (10..12, Some(14..16), 17..31)
    );
    assert_eq!(row.message_id, Some((true, 22..24)));
    assert_eq!(
        (
            parse_separator("=== run 2 ==="),
            parse_separator("======"),
            parse_separator("== x ==")
        ),
        (Some("run 2"), Some(""), None)
    );
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn built_in_parsers_agree_with_their_expressions(
        lines in prop::collection::vec("(a|b c|é|) ?(\\{\\}|\\{x\\}|\\{\\{y\\}\\}|)[ \t]{0,2}(z|\\{w\\} v|)[ \t]?", 0..9),
    ) {
        let text = lines.join("\n");
        for format in [LogFormat::HostFirst, LogFormat::EventFirst, LogFormat::OneLine] {
            prop_assert_eq!(matches_by_parser(format, &text), matches_by_regex(format, &text), "{:?} {:?}", format, text);
        }
    }
}
