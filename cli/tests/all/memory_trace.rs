//! `lightcone memory-trace`: known counter values, errors with line numbers, and very long traces.

use crate::common::{lightcone_with_stdin, spawn_with_pipes, temp_folder, temp_path};
use serde_json::{Value, json};
use std::io::Write;
use std::process::{Child, Output};

const SMALL_CACHE_ARGS: [&str; 8] = [
    "--cpus", "2", "--size", "256", "--ways", "2", "--line", "64",
];

/// Runs the command with `trace` on standard input.
fn run_with_stdin(args: &[&str], trace: &[u8]) -> Output {
    lightcone_with_stdin(&[&["memory-trace"], args].concat(), trace)
}

fn spawn(args: &[&str]) -> Child {
    spawn_with_pipes(&[&["memory-trace"], args].concat())
}

fn small_cache_args(file: &str) -> Vec<&str> {
    [&[file][..], &SMALL_CACHE_ARGS].concat()
}

#[test]
fn a_small_trace_gives_the_expected_counters() {
    // 0 and 80 fall into one set, 40 into the other.
    let trace = "0 r 0\n0 w 4\n1 r 8\n1 w 8\n0 w 0\n1 r 40\n1 w 40\n0 r 80\n0 r 100\n";
    let output = run_with_stdin(&small_cache_args("-"), trace.as_bytes());
    assert_eq!(output.status.code(), Some(0));
    let actual: Value = serde_json::from_slice(&output.stdout).expect("the text is valid JSON");
    // CPU 0: reads 0 (E), writes (M, no bus traffic), is snooped by a read (flush, M→S) and by an
    // upgrade (→I), writes again (BusRdX, from CPU 1), reads 80 and 100 from memory; the latter
    // evicts the modified line 0.
    let first = json!({"reads": 3, "rm": 3, "writes": 2, "wm": 1, "wb": 2, "c2c": 1, "mem": 5, "interv": 1, "inv": 1,
        "flush": 1, "rdx": 1, "upgr": 0});
    // CPU 1: reads 0 from CPU 0, upgrades, is snooped by BusRdX (flush, M→I), reads and writes 40
    // alone.
    let second = json!({"reads": 2, "rm": 2, "writes": 2, "wm": 0, "wb": 1, "c2c": 1, "mem": 2, "interv": 0, "inv": 1,
        "flush": 1, "rdx": 0, "upgr": 1});
    assert_eq!(actual, json!([first, second]));
    let keys = String::from_utf8(output.stdout).expect("the output is UTF-8");
    let order = [
        "reads", "rm", "writes", "wm", "wb", "c2c", "mem", "interv", "inv", "flush", "rdx", "upgr",
    ];
    let positions: Vec<usize> = order
        .iter()
        .map(|k| keys.find(&format!("\"{k}\"")).expect("a key"))
        .collect();
    assert!(positions.is_sorted(), "{keys}");

    let msi = run_with_stdin(
        &[&small_cache_args("-")[..], &["--msi"]].concat(),
        trace.as_bytes(),
    );
    let actual: Value = serde_json::from_slice(&msi.stdout).expect("the text is valid JSON");
    assert_eq!(
        (&actual[0]["upgr"], &actual[1]["upgr"]),
        (&json!(1), &json!(2)),
        "each first write after a read"
    );
}

#[test]
fn a_file_and_standard_input_give_the_same_counters() {
    let path = temp_path("small.trace");
    let mut text = String::new();
    for i in 0..100_000u64 {
        text += &format!(
            "{} {} {:x}\n",
            i % 2,
            if i % 3 == 0 { 'w' } else { 'r' },
            i * i * 7 % 4096
        );
    }
    std::fs::write(&path, &text).expect("the file can be written");
    let file = run_with_stdin(
        &small_cache_args(path.to_str().expect("the path is UTF-8")),
        b"",
    );
    let pipe = run_with_stdin(&small_cache_args("-"), text.as_bytes());
    assert_eq!(file.status.code(), Some(0));
    assert_eq!(file.stdout, pipe.stdout);
    let actual: Value = serde_json::from_slice(&file.stdout).expect("the text is valid JSON");
    let sum = |key: &str| {
        actual
            .as_array()
            .expect("the field is an array")
            .iter()
            .filter_map(|c| c[key].as_u64())
            .sum::<u64>()
    };
    assert_eq!(sum("reads") + sum("writes"), 100_000);
    let empty = run_with_stdin(&small_cache_args("-"), b"");
    let actual: Value = serde_json::from_slice(&empty.stdout).expect("the text is valid JSON");
    assert_eq!(
        (actual[0]["reads"].as_u64(), actual.as_array().map(Vec::len)),
        (Some(0), Some(2))
    );
}

#[test]
#[expect(clippy::too_many_lines, reason = "a table of cases")]
fn errors_name_their_line_and_exit_with_two() {
    let with = |i: usize, value: &'static str| {
        let mut args = SMALL_CACHE_ARGS.to_vec();
        args[i] = value;
        [&["-"][..], &args].concat()
    };
    for (args, trace, expected) in [
        (
            small_cache_args("-"),
            "0 r 0\n0 r 10\n\n0 q 20\n",
            "standard input: line 4: expected r or w, found \"q\"",
        ),
        (
            small_cache_args("-"),
            "0 r 0\n2 r 10",
            "line 2: expected a processor from 0 to 1, found \"2\"",
        ),
        (
            small_cache_args("-"),
            "0 r 0\n1 w\n",
            "line 2: expected `cpu r|w hexaddress`, found 2 words",
        ),
        (
            small_cache_args("-"),
            "0 r 12345678123456781\n",
            "line 1: expected a hexadecimal address",
        ),
        (small_cache_args("no/such/file"), "", "no/such/file"),
        (vec!["-", "--cpus", "2"], "", "memory-trace needs --size"),
        (SMALL_CACHE_ARGS.to_vec(), "", "memory-trace needs a file"),
        (
            with(1, "0"),
            "",
            "--cpus: expected a whole number from 1 to 64, found \"0\"",
        ),
        (with(1, "65"), "", "--cpus"),
        (
            with(3, "1000"),
            "",
            "--size, --ways, --line: the number of sets must be a power of two, but size / (ways × line) is 1000",
        ),
        (with(7, "48"), "", "a power of two"),
        (with(5, "+2"), "", "--ways: expected a whole number"),
        (
            with(5, "18446744073709551615"),
            "",
            "--size, --ways, --line",
        ),
        (
            [&small_cache_args("-")[..], &["--mesif"]].concat(),
            "",
            "--mesif",
        ),
        (
            small_cache_args("-"),
            "0 r 0 # fine\nP7 r 0\n",
            "line 2: expected a processor from 0 to 1, found \"P7\"",
        ),
        (
            small_cache_args("-"),
            "0 7 0\n",
            "line 1: expected r or w, or a label from 0 to 4, found \"7\"",
        ),
        (
            [&small_cache_args("-")[..], &["--decimal"]].concat(),
            "0 r 10\n0 r a0\n",
            "line 2: expected a decimal address",
        ),
        (
            [&small_cache_args("-")[..], &["--protocol", "dragon"]].concat(),
            "",
            "--protocol: expected one of mesi, msi, moesi, mesif",
        ),
        (
            [&small_cache_args("-")[..], &["--supplier", "bus"]].concat(),
            "",
            "--supplier: expected one of auto, cache, memory",
        ),
        (
            [
                &small_cache_args("-")[..],
                &["--write", "through", "--protocol", "moesi"],
            ]
            .concat(),
            "",
            "--write: write-through uses",
        ),
        (
            [
                &small_cache_args("-")[..],
                &["--protocol", "mesif", "--supplier", "memory"],
            ]
            .concat(),
            "",
            "--supplier: the supplier must be \"cache\" in MESIF",
        ),
        (
            [&small_cache_args("-")[..], &["--table", "no/such/file"]].concat(),
            "0 r 0\n",
            "no/such/file",
        ),
        (
            [&["a", "b"][..], &small_cache_args("c")].concat(),
            "",
            "3 files were given, one per processor, but --cpus is 2",
        ),
        (
            [&["-"][..], &small_cache_args("-")].concat(),
            "",
            "only one file can be - (standard input)",
        ),
    ] {
        let output = run_with_stdin(&args, trace.as_bytes());
        assert_eq!(output.status.code(), Some(2), "{args:?} {trace}");
        assert!(
            output.stdout.is_empty(),
            "{args:?}: data only goes to standard output"
        );
        let actual = String::from_utf8(output.stderr).expect("the output is UTF-8");
        assert!(actual.contains(expected), "{args:?}: {actual}");
    }
}

/// The counters, one for each cache.
fn counters(output: &Output) -> Value {
    let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!(output.status.code(), Some(0), "{stderr}");
    serde_json::from_slice(&output.stdout).expect("the text is valid JSON")
}

#[test]
fn the_trace_formats_of_teaching_simulators_give_the_same_counters() {
    let baseline = "0 r 0\n0 w 4\n1 r 8\n1 w 8\n0 w 0\n1 r 40\n";
    let all = counters(&run_with_stdin(&small_cache_args("-"), baseline.as_bytes()));
    for (extra_args, trace) in [
        (
            &[][..],
            "# a trace\nP0 r 0x0 # P0 has it in E\nP0 w 0x4 // M\n\nP1 r 8 ; S\np1 W 8\ncpu0 w 0\ncore1 r 40\n",
        ),
        // Dinero's labels, with a column for the processor: 2 fetches an instruction.
        (&[], "0 0 0\n0 1 4\n1 2 8\n1 1 8\n0 1 0\n1 0 40\n"),
        (
            &["--decimal"],
            "0 r 0\n0 w 4\n1 r 8\n1 w 8\n0 w 0\n1 r 64\n",
        ),
        (
            &["--decimal"],
            "0 r 0x0\n0 w 4\n1 r 8\n1 w 8\n0 w 0\n1 r 0x40\n",
        ),
    ] {
        assert_eq!(
            counters(&run_with_stdin(
                &[&small_cache_args("-")[..], extra_args].concat(),
                trace.as_bytes()
            )),
            all,
            "{trace}"
        );
    }
    // One file per processor, interleaved round-robin, followed by the rest of the longer one.
    let folder = temp_folder();
    let file = |name: &str, text: &str| {
        let path = folder.join(name);
        std::fs::write(&path, text).expect("the file can be written");
        path.to_str().expect("the path is UTF-8").to_string()
    };
    let first = file("cpu0.din", "0 0\n1 4 4\n1 0\n");
    let second = file("cpu1.din", "2 8\n1 8 # a write\n0 40\n0 80\n");
    let interleaved = "0 r 0\n1 r 8\n0 w 4\n1 w 8\n0 w 0\n1 r 40\n1 r 80\n";
    let files = [&[&*first, &*second][..], &SMALL_CACHE_ARGS].concat();
    assert_eq!(
        counters(&run_with_stdin(&files, b"")),
        counters(&run_with_stdin(
            &small_cache_args("-"),
            interleaved.as_bytes()
        ))
    );
    // Standard input may be one of them, and a single processor's file needs no cpu in its lines.
    let with_pipe = [&[&*first, "-"][..], &SMALL_CACHE_ARGS].concat();
    assert_eq!(
        counters(&run_with_stdin(&with_pipe, b"r 8\nw 8\nr 40\nr 80")),
        counters(&run_with_stdin(&files, b""))
    );
    let one = [
        "-", "--cpus", "1", "--size", "256", "--ways", "2", "--line", "64",
    ];
    assert_eq!(
        counters(&run_with_stdin(&one, b"0 0\n1 40\n"))[0]["writes"],
        json!(1)
    );
}

#[test]
fn protocol_supplier_and_write_policy_can_be_selected() {
    // Two read, one writes, the other reads what was written.
    let trace = b"0 r 0\n1 r 0\n0 w 0\n1 r 0\n";
    let counters_with = |extra_args: &[&str]| {
        counters(&run_with_stdin(
            &[&small_cache_args("-")[..], extra_args].concat(),
            trace,
        ))
    };
    assert_eq!(
        counters_with(&[]),
        counters_with(&[
            "--protocol",
            "mesi",
            "--supplier",
            "cache",
            "--write",
            "back"
        ])
    );
    assert_eq!(
        counters_with(&["--msi"]),
        counters_with(&["--protocol", "msi"])
    );
    let number = |actual: &Value, cpu: usize, name: &str| {
        actual[cpu][name].as_u64().expect("the field is a number")
    };
    let numbers = |actual: &Value| {
        ["c2c", "mem", "flush", "wb"].map(|name| number(actual, 0, name) + number(actual, 1, name))
    };
    assert_eq!(
        numbers(&counters_with(&[])),
        [2, 2, 1, 1],
        "the second and the last read come from a cache, and memory takes one"
    );
    assert_eq!(
        numbers(&counters_with(&["--supplier", "memory"])),
        [1, 3, 1, 1],
        "a clean line comes from memory"
    );
    assert_eq!(
        numbers(&counters_with(&["--protocol", "moesi"])),
        [2, 1, 0, 0],
        "an owner writes nothing back"
    );
    assert_eq!(
        numbers(&counters_with(&["--protocol", "mesif"])),
        [2, 2, 1, 1]
    );
    let through = counters_with(&["--write", "through", "--supplier", "memory"]);
    assert_eq!(
        (numbers(&through), number(&through, 0, "wt")),
        ([0, 4, 0, 0], 1)
    );
    assert!(
        counters_with(&[])[0].get("wt").is_none(),
        "nothing else counts it"
    );
}

#[test]
fn a_table_has_a_row_for_each_access() {
    let path = temp_path("table.csv");
    let table = path.to_str().expect("the path is UTF-8");
    // A published check of a simulator (muditbhargava66/CacheSimulator, issue 16), with its
    // comments.
    let trace = "# Format: P# r|w hex_address\nP0 r 0x1000        # P0: E (no sharers)\nP1 r 0x1000        # P0: E -> S\n\
                 P0 w 0x1000\nP1 r 0x1000\nP1 r 0x2000\nP0 w 0x2000\nP1 r 0x2000\nP0 r 0x3000\nP1 r 0x3000\n";
    let args = [
        "-", "--cpus", "2", "--size", "32768", "--ways", "4", "--line", "64", "--table", table,
    ];
    counters(&run_with_stdin(&args, trace.as_bytes()));
    let actual = std::fs::read_to_string(&path).expect("a table");
    assert_eq!(
        actual,
        "access number,access,P0,P1,bus,data from,also\n\
         1,P0 reads 0x1000,E,I,BusRd,memory,\n\
         2,P1 reads 0x1000,S,S,BusRd,P0,\n\
         3,P0 writes 0x1000,M,I,BusUpgr,none,\n\
         4,P1 reads 0x1000,S,S,BusRd,P0,\n\
         5,P1 reads 0x2000,I,E,BusRd,memory,\n\
         6,P0 writes 0x2000,M,I,BusRdX,P1,\n\
         7,P1 reads 0x2000,S,S,BusRd,P0,\n\
         8,P0 reads 0x3000,E,I,BusRd,memory,\n\
         9,P1 reads 0x3000,S,S,BusRd,P0,\n"
    );
    // A modified line is written back when it is evicted.
    let args = [
        "-",
        "--cpus",
        "1",
        "--size",
        "64",
        "--ways",
        "1",
        "--line",
        "64",
        "--protocol",
        "moesi",
        "--table",
        table,
    ];
    counters(&run_with_stdin(&args, b"w 0\nr 40\n"));
    let actual = std::fs::read_to_string(&path).expect("a table");
    assert!(
        actual.ends_with("2,P0 reads 0x40,E,WriteBack BusRd,memory,0x0 evicted from M\n"),
        "{actual}"
    );
}

/// Resident memory of a process in bytes, if `/proc` is available.
fn resident_bytes(child: &Child) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{}/statm", child.id())).ok()?;
    Some(status.split_whitespace().nth(1)?.parse::<u64>().ok()? * 4096)
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn memory_does_not_grow_with_the_trace() {
    let mut child = spawn(&small_cache_args("-"));
    let mut pipe = child.stdin.take().expect("the stream is piped");
    let chunk: String = (0..10_000)
        .map(|i| format!("{} w {:x}\n", i % 2, i * 64))
        .collect();
    let mut after = Vec::new();
    for round in 0..100 {
        pipe.write_all(chunk.as_bytes())
            .expect("the program keeps reading");
        if round % 33 == 0 {
            after.push(resident_bytes(&child));
        }
    }
    if let (Some(Some(early)), Some(Some(late))) = (after.get(1), after.last()) {
        assert!(*late < early + (1 << 20), "{early} bytes and then {late}");
    }
    drop(pipe);
    let output = child.wait_with_output().expect("the program ends");
    let actual: Value = serde_json::from_slice(&output.stdout).expect("the text is valid JSON");
    assert_eq!(actual[0]["writes"], json!(500_000));
}
