//! Files as common tools write them, through every command that reads one.

use crate::common::{lightcone, lightcone_command, shared_data, stderr, stdout, temp_file};
use std::io::Write;
use std::process::Output;

const MEMORY_TRACE_COMMAND: &str = "memory-trace --cpus 1 --size 8192 --ways 8 --line 64";

fn run(command: &str, path: &str) -> Output {
    lightcone(&command.split(' ').chain([path]).collect::<Vec<_>>())
}

fn binary_file(name: &str, bytes: &[u8]) -> String {
    let path = temp_file(name, "");
    std::fs::write(&path, bytes).expect("the temporary folder is writable");
    path
}

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn every_example_file_gives_its_expected_result() {
    let table = std::fs::read_to_string(shared_data("files/EXPECTED.tsv")).expect("the table");
    let mut failures = Vec::new();
    for row in table.lines().skip(1) {
        let [name, command, expected, status, _] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}")
        };
        let output = run(
            command,
            shared_data(&format!("files/{name}"))
                .to_str()
                .expect("the path is UTF-8"),
        );
        // The table lets some files be refused, with a message that names the cause.
        let (status, cause) = status.split_once('|').unwrap_or((status, ""));
        let note = stderr(&output).replace(name, "");
        let is_read =
            output.status.code() == status.parse().ok() && stdout(&output).contains(expected);
        // Only JSON makes use of that.
        let is_refused = command == "run" && !cause.is_empty() && output.status.code() == Some(2);
        let is_right = is_read || (is_refused && note.contains(cause));
        if !is_right {
            failures.push(format!("{name}: {}: {note}", output.status));
        }
    }
    assert!(
        table.lines().count() > 1 && failures.is_empty(),
        "{failures:#?}"
    );
}

#[test]
fn every_command_reads_gzip_and_other_encodings_from_files_and_standard_input() {
    for (command, text) in [
        ("import", "A {\"A\":1} grüßt\n"),
        ("history", "0 :invoke :write \"ü\"\n0 :ok :write \"ü\"\n"),
        (MEMORY_TRACE_COMMAND, "0 1000 für\n1 1004\n"),
        (
            "run",
            "{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\",\"title\":\"ü\"}\n",
        ),
    ] {
        let expected = stdout(&run(command, &temp_file("utf8.txt", text)));
        let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        gzip.write_all(
            &windows
                .encode_utf16()
                .flat_map(u16::to_be_bytes)
                .collect::<Vec<_>>(),
        )
        .expect("memory");
        for (bytes, warns) in [
            (gzip.finish().expect("memory"), false),
            (text.chars().map(|c| c as u8).collect(), true),
        ] {
            let path = binary_file("encoded.txt", &bytes);
            let input = std::fs::File::open(&path).expect("it was just written");
            let piped = lightcone_command()
                .args(command.split(' '))
                .arg("-")
                .stdin(input)
                .output();
            for output in [run(command, &path), piped.expect("the program starts")] {
                assert!(
                    output.status.success() && stdout(&output) == expected,
                    "{command}: {}",
                    stderr(&output)
                );
                assert_eq!(stderr(&output).contains("Windows-1252"), warns, "{command}");
            }
        }
    }
}

#[test]
fn empty_archived_and_oversized_files_are_refused_in_one_sentence() {
    let assert_rejected = |command: &str, path: &str, cause: &str| {
        let output = run(command, path);
        let message = stderr(&output);
        assert!(
            output.status.code() == Some(2)
                && message.contains(cause)
                && message.lines().count() == 1,
            "{message}"
        );
    };
    let sparse = temp_file("sparse.txt", "");
    std::fs::File::create(&sparse)
        .and_then(|file| file.set_len(257 << 20))
        .expect("the temporary folder is writable");
    for command in ["import", "history", "run", MEMORY_TRACE_COMMAND] {
        assert_rejected(command, &temp_file("nothing.txt", ""), "is empty");
        assert_rejected(
            command,
            &binary_file("packed.txt", b"\xfd7zXZ\0\0"),
            "xz archive",
        );
        if command != MEMORY_TRACE_COMMAND {
            assert_rejected(command, &sparse, "the limit is 256 MiB");
        }
    }
    std::fs::remove_file(sparse).expect("it exists");
}

#[test]
fn a_file_for_another_command_or_tool_is_named_in_one_sentence() {
    let spans = r#"[{"traceId":"1","id":"2","name":"a","localEndpoint":{"serviceName":"shop"}}]"#;
    for (text, own_command, advice) in [
        (spans, "import", "lightcone import"),
        (
            "0 :invoke :write 1\n0 :ok :write 1\n",
            "history",
            "lightcone history",
        ),
        (
            "0 r 1000\n0 w 1004\n",
            MEMORY_TRACE_COMMAND,
            "lightcone memory-trace",
        ),
        (
            r#"{"format":"lightcone/1","lab":"vector-clocks"}"#,
            "run",
            "lightcone run",
        ),
        ("<!DOCTYPE html>\n<p>S1 starts</p>\n", "", "web page"),
        (r#"{"traceEvents":[]}"#, "", "Chrome trace"),
    ] {
        let path = temp_file("misplaced.txt", text);
        for command in ["import", "history", "run", MEMORY_TRACE_COMMAND] {
            let output = run(command, &path);
            let message = stderr(&output);
            let is_named = output.status.code() == Some(2)
                && message.contains(advice)
                && message.lines().count() == 1;
            assert!(
                if command == own_command {
                    output.status.success()
                } else {
                    is_named
                },
                "{command}: {message}"
            );
        }
    }
}

#[test]
fn many_traces_are_many_executions_with_one_note() {
    let span = |n| {
        format!(
            r#"{{"traceId":"{n}","id":"2","name":"a","localEndpoint":{{"serviceName":"shop"}}}}"#
        )
    };
    let output = run(
        "import",
        &temp_file("traces.json", &format!("[{},{}]", span(1), span(2))),
    );
    assert_eq!(
        (
            stdout(&output).lines().count(),
            stderr(&output).lines().count()
        ),
        (2, 1)
    );
}

#[test]
fn one_line_says_what_was_skipped() {
    let path = temp_file(
        "prefixed.log",
        "INFO:root:A [1,0] asks\nINFO:root:B [1,1] answers\n",
    );
    assert_eq!(
        stderr(&run("import", &path)).lines().next(),
        Some(&*format!(
            "lightcone: {path}: skipped a prefix such as “INFO:root:” on 2 lines"
        ))
    );
}

#[test]
fn the_histories_of_the_queue_lab_can_be_checked() {
    for (command, scenario, verdict) in [
        ("history --model queue", "happy-path", "linearizable"),
        (
            "history --model queue",
            "consumer-crash",
            "not linearizable",
        ),
        ("history", "consumer-crash", "valid"),
        ("history", "join", "valid"),
    ] {
        assert_eq!(
            stdout(&run(command, &format!("queue/{scenario}")))
                .lines()
                .next(),
            Some(verdict),
            "{scenario}"
        );
    }
}

#[test]
fn the_help_says_where_verdicts_differ_from_knossos() {
    let help = stdout(&run("history", "--help")).replace('\n', " ");
    assert!(
        ["Knossos", "read of nil", "only the holder may release"]
            .iter()
            .all(|words| help.contains(words)),
        "{help}"
    );
}
