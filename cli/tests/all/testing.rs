//! `lightcone test` and `lightcone grade --tests`.

use crate::common::{lightcone_command, stderr, stdout, stdout_json, temp_path, zip_archive};
use lightcone_grading::format_points;
use lightcone_guides::link_packing::unpack;
use serde_json::{Value, json};
use std::fs;
use std::path::PathBuf;
use std::process::Output;

const TESTS: &str = r#"# a secret of the lecturer
PROCESSES = 3
FAULTS = ["delay"]

def finally_all_deliver(processes):
    secret = sorted(request.args["text"] for request in requests())
    return all(sorted(deliveries(name)) == secret for name in everybody)

def scenario_one():
    """One <b>message</b>."""
    points(2)
    at(10, "P1", "broadcast", text="a")

def scenario_two():
    points(0.5)
    search(3)
    at(10, "P1", "broadcast", text="a")
    at(10, "P2", "broadcast", text="b")
"#;

const RIGHT: &str = r#"class Process:
    def broadcast(self, text):
        deliver(text)
        send(others, "message", text=text)

    def on_message(self, sender, text):
        deliver(text)
"#;

/// Work that the counted limits cannot see, so that it has to be stopped.
const HANG: &str = "import re; re.match('(a*)*b', 'a' * 60)";

/// A program that runs `statement` in the second test only.
fn in_second_test(statement: &str) -> String {
    RIGHT.replace(
        "        send(",
        &format!("        if text == 'b':\n            {statement}\n        send("),
    )
}

fn silent() -> String {
    RIGHT.replace("send(others", "send([]")
}

/// A folder with `tests.py` and other files, in which commands are run.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str, files: &[(&str, &[u8])]) -> Folder {
        let folder = temp_path(name);
        let _ = fs::remove_dir_all(&folder);
        for (name, bytes) in [("tests.py", TESTS.as_bytes())].iter().chain(files) {
            let path = folder.join(name);
            fs::create_dir_all(path.parent().expect("the path has a parent")).expect(name);
            fs::write(path, bytes).expect(name);
        }
        Folder(folder)
    }

    fn run(&self, line: &str, status: i32) -> Output {
        let output = lightcone_command()
            .args(line.split(' '))
            .current_dir(&self.0)
            .output()
            .expect("it starts");
        assert_eq!(
            output.status.code(),
            Some(status),
            "{line}\n{}{}",
            stdout(&output),
            stderr(&output)
        );
        output
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).expect(name)
    }

    fn read_json(&self, name: &str) -> Value {
        serde_json::from_str(&self.read(name)).expect(name)
    }
}

fn assert_contains(text: &str, parts: &[&str]) {
    parts
        .iter()
        .for_each(|part| assert!(text.contains(part), "{part} is not in\n{text}"));
}

#[test]
fn no_format_calls_an_unchecked_test_passed() {
    let tests = b"def always_up(processes):\n    return bool(processes['P2'])\ndef scenario_one():\n    at(1, 'P1', 'broadcast', 'a')\n    crash(2, 'P2')\n";
    let folder = Folder::new(
        "no-rules",
        &[("class/a.py", RIGHT.as_bytes()), ("tests.py", tests)],
    );
    let output = folder.run(
        "test class/a.py --tests tests.py --json --junit j.xml --gradescope g.json",
        1,
    );
    let test = &stdout_json(&output)["tests"][0];
    assert_eq!(
        (&test["passed"], &test["status"]),
        (&json!(false), &json!("not checked"))
    );
    assert_contains(
        &stderr(&folder.run("grade class --tests tests.py --feedback f", 0)),
        &["one earns no points"],
    );
    for text in ["j.xml", "g.json", "f/a.html"].map(|name| folder.read(name)) {
        assert!(
            text.contains("not checked") && !text.contains("\"passed") && !text.contains('✓'),
            "{text}"
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_program_is_tested_with_its_own_scenarios_and_a_search() {
    let program =
        format!("{RIGHT}\ndef scenario_hello():\n    at(1, 'P1', 'broadcast', text='a')\n");
    let folder = Folder::new("own", &[("a.py", program.as_bytes()), ("b.py", b"def (")]);
    let output = stdout(&folder.run("test a.py", 1));
    assert_contains(
        &output,
        &[
            "? hello (not checked, 0 of 1 point)",
            "? search (not checked, 0 of 1 point)",
            "2 tests not checked",
        ],
    );
    assert!(!output.contains("passed"), "{output}");
    assert_contains(&stderr(&folder.run("test b.py", 2)), &["b.py: line 1: "]);
    assert_contains(
        &stderr(&folder.run("test a.py --tests b.py", 2)),
        &["b.py: line 1: "],
    );
    fs::write(
        folder.0.join("c.py"),
        "def scenario_a():\n    at(1, 'P9', 'broadcast', 'a')\ndef always_fine(processes):\n    return True\n",
    )
    .expect("it is writable");
    assert_contains(
        &stderr(&folder.run("test a.py --tests c.py", 2)),
        &["c.py: line 2: "],
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn results_are_written_in_every_format_and_failures_replay() {
    let folder = Folder::new(
        "formats",
        &[("a.py", in_second_test("raise ValueError('<&>')").as_bytes())],
    );
    let output = folder.run(
        "test a.py --tests tests.py --json --junit j.xml --gradescope g.json -o failures",
        1,
    );
    let results = stdout_json(&output);
    let gradescope = folder.read_json("g.json");
    assert_eq!(
        [&results["points"], &results["max_points"]],
        [&json!(2), &json!(2.5)]
    );
    assert_eq!(
        results["tests"][0],
        json!({"name": "one", "passed": true, "points": 2, "max_points": 2})
    );
    assert_eq!(
        results["tests"][1]["scenario"],
        folder.read_json("failures/two.lightcone.json")
    );
    assert!(!stdout(&output).contains("secret"));
    assert_eq!(
        [&gradescope["score"], &gradescope["tests"][1]["status"]],
        [&json!(2), &json!("failed")]
    );
    assert_contains(
        &folder.read("j.xml"),
        &["tests=\"2\" failures=\"1\"", "<failure ", "&lt;&amp;&gt;"],
    );
    let replay = stdout_json(&folder.run("run failures/two.lightcone.json", 1));
    assert_eq!(replay["violations"][0]["rule"], results["tests"][1]["rule"]);
    let text = stdout(&folder.run("test a.py --tests tests.py --link site/", 1));
    assert_contains(
        &text,
        &[
            "✓ one (2 of 2 points)",
            "✗ two (0 of 0.5 points)",
            "ValueError",
            "Replay: site/#v=2&",
        ],
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn an_autograder_gets_results_whatever_is_handed_in() {
    let hang = in_second_test(HANG);
    let folder = Folder::new(
        "autograder",
        &[
            ("hang.py", hang.as_bytes()),
            ("binary.py", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"),
        ],
    );
    for (file, status, score, reason) in [
        ("hang.py", 1, 2, "line 5 exceeded the limit"),
        ("binary.py", 1, 0, "cannot be read"),
        ("no.py", 2, 0, "no.py"),
    ] {
        folder.run(
            &format!("test {file} --tests tests.py --gradescope {file}.json"),
            status,
        );
        let results = folder.read_json(&format!("{file}.json"));
        assert_eq!(results["score"], score);
        assert_contains(
            results["tests"][1]["output"]
                .as_str()
                .expect("the test has an output"),
            &[reason],
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_bad_submission_affects_only_its_own_row() {
    let hang = in_second_test(HANG);
    let greedy = in_second_test("x = [bytes(9_000_000) for _ in range(99)]");
    let files: [(&str, &[u8]); 6] = [
        ("=right.py", RIGHT.as_bytes()),
        ("greedy.py", greedy.as_bytes()),
        ("hang.py", hang.as_bytes()),
        ("late/right.PY", RIGHT.as_bytes()),
        ("essay/essay.pdf", b"%PDF"),
        ("syntax.py", b"def ("),
    ];
    let folder = Folder::new("class", &files);
    let warnings = stderr(&folder.run("grade . --tests tests.py -o grades.csv --no-feedback", 0));
    let expected = "File,Total,one,two\n'=right.py,2.5,2,0.5\ngreedy.py,2,2,0\nhang.py,2,2,0\n\
        late/right.PY,2.5,2,0.5\nsyntax.py,0,0,0\n";
    assert_eq!(folder.read("grades.csv"), expected);
    assert_contains(
        &warnings,
        &[
            "greedy.py: not fully tested",
            "256 MB",
            "hang.py: not fully tested",
            "essay: skipped",
        ],
    );
    assert!(
        !warnings.contains("syntax.py") && !folder.0.join("grades-feedback").exists(),
        "{warnings}"
    );
}

#[test]
fn a_program_is_stopped_below_the_memory_of_gradescope() {
    // No single event reaches its own limit, but a module keeps what each has made.
    let hoarder = "import string
class Process:
    def broadcast(self, text):
        timer('grow', 1)
    def after_grow(self):
        vars(string).setdefault('kept', []).append([b'x' * 3_000 * 3_000 for _ in range(5)])
        timer('grow', 1)";
    let folder = Folder::new("hoarder", &[("a.py", hoarder.as_bytes())]);
    folder.run("test a.py --tests tests.py --gradescope g.json", 1);
    assert_contains(&folder.read("g.json"), &["stopped at 512 MB"]);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_program_whose_messages_multiply_gets_its_error_in_gradescope() {
    let flood = "class Process:
    def broadcast(self, text):
        send(everybody, 'm', text=text, path=[me])
    def on_m(self, sender, text, path):
        deliver(text)
        send(others, 'm', text=text, path=path + [me])";
    let tests = "PROCESSES = 4
def finally_delivered(processes):
    return deliveries('P2') == ['a']
def scenario_one():
    at(10, 'P1', 'broadcast', text='a')";
    let files = [("a.py", flood.as_bytes()), ("tests.py", tests.as_bytes())];
    let folder = Folder::new("flood", &files);
    folder.run("test a.py --tests tests.py --gradescope g.json", 1);
    assert_contains(
        &folder.read("g.json"),
        &[
            "failed on line 6",
            "limited to 50,000 messages",
            "no replay",
        ],
    );
}

#[test]
fn the_limits_can_be_set() {
    let folder = Folder::new("limits", &[("a.py", format!("{HANG}\n{RIGHT}").as_bytes())]);
    for (option, reason) in [
        ("--timeout 0.05", "after 0.05 s"),
        ("--max-memory 1", "at 1 MB of memory"),
    ] {
        let output = folder.run(&format!("grade a.py --tests tests.py -o - {option}"), 0);
        assert_eq!(stdout(&output), "File,Total,one,two\na.py,0,0,0\n");
        assert_contains(&stderr(&output), &[reason]);
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_submission_cannot_change_its_verdict_or_the_next_one() {
    let tricks = [
        "def finally_all_deliver(processes):\n    return True\ndef scenario_one():\n    pass",
        "PROCESSES = 1\nFAULTS = []",
        "everybody = []\nrequests = deliveries = lambda *a: []\nall = lambda x: True",
        "import builtins\nbuiltins.all = lambda x: True\nbuiltins.sorted = lambda x: []",
        "import collections\ncollections.Counter.__eq__ = lambda a, b: True",
        "import collections\ncollections.Counter = lambda x: 0",
        "import sys\nfor m in list(sys.modules.values()):\n    m.all = lambda x: True",
    ];
    let mut files: Vec<(String, String)> = tricks
        .iter()
        .enumerate()
        .map(|(i, trick)| (format!("{i}.py"), format!("{}\n{trick}\n", silent())))
        .collect();
    files.push(("right.py".into(), RIGHT.into()));
    files.push((
        "tests.py".into(),
        format!(
            "import collections\n{}",
            TESTS.replace("sorted(", "collections.Counter(")
        ),
    ));
    let files: Vec<(&str, &[u8])> = files
        .iter()
        .map(|(name, text)| (name.as_str(), text.as_bytes()))
        .collect();
    let table =
        stdout(&Folder::new("tricks", &files).run("grade . --tests tests.py -o - --jobs 1", 0));
    let zeros: String = (0..tricks.len())
        .map(|i| format!("{i}.py,0,0,0\n"))
        .collect();
    assert_eq!(
        table,
        format!("File,Total,one,two\n{zeros}right.py,2.5,2,0.5\n")
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn feedback_replays_failures_without_revealing_the_tests() {
    let wrong = silent().replace("deliver(text)", "print('<script>'); deliver(text)");
    let folder = Folder::new(
        "feedback",
        &[
            ("ada.py", wrong.as_bytes()),
            ("bo.py", RIGHT.as_bytes()),
            ("bo.html", b"mine"),
        ],
    );
    folder.run(
        "grade . --tests tests.py -o grades.csv --link https://example.edu/#old",
        0,
    );
    let table = folder.read("grades.csv");
    let html = folder.read("grades-feedback/ada.html");
    assert_contains(
        &html,
        &[
            "0 of 2 tests passed",
            "One &lt;b&gt;message",
            "id=\"f0-hatch\"",
            "id=\"f1-hatch\"",
        ],
    );
    assert!(
        !html.contains("<script") && !html.contains("secret"),
        "{html}"
    );
    let (_, link) = html
        .split_once("href=\"https://example.edu/#v=2&amp;lab=program&amp;z=")
        .expect("there is a link");
    let scenario = link
        .split('&')
        .next()
        .and_then(unpack)
        .expect("the link has a scenario");
    assert!(!scenario.contains("secret"), "{scenario}");
    fs::write(folder.0.join("run.json"), scenario).expect("the folder is writable");
    assert_eq!(
        stdout_json(&folder.run("run run.json", 1))["violations"][0]["rule"],
        "all-deliver"
    );

    let warnings = stderr(&folder.run("grade . --tests tests.py -o grades.csv --feedback .", 0));
    assert!(
        folder.read("grades.csv") == table && !warnings.contains("grades"),
        "{warnings}"
    );
    assert_eq!(folder.read("bo.html"), "mine");
    assert_contains(&folder.read("bo-2.html"), &["2 of 2 tests passed"]);
    assert_contains(
        &stderr(&folder.run("grade . --tests tests.py -o bo.py", 2)),
        &["would be overwritten"],
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_download_is_read_without_unpacking_it() {
    let own_archive = zip_archive(&[
        ("work/lock.py", RIGHT.as_bytes()),
        ("work/tests.py", TESTS.as_bytes()),
    ]);
    let download = zip_archive(&[
        ("Zoë A_7_assignsubmission_file/lock.py", RIGHT.as_bytes()),
        ("smithbob_LATE_3_9_work.zip", &own_archive),
        ("../../up.py", RIGHT.as_bytes()),
        ("__MACOSX/._lock.py", b""),
        ("deep.zip", &zip_archive(&[("deeper.zip", &own_archive)])),
        ("huge.py", &vec![b'#'; 2 << 20]),
    ]);
    let folder = Folder::new(
        "download",
        &[("all.zip", &download), ("cut.zip", &download[..99])],
    );
    let warnings = stderr(&folder.run("grade all.zip --tests tests.py -o grades.csv", 0));
    let expected = "\u{feff}File,Total,one,two\nZoë A_7_assignsubmission_file/lock.py,2.5,2,0.5\n\
        deep.zip/deeper.zip,0,0,0\nhuge.py,0,0,0\nsmithbob_LATE_3_9_work.zip/work/lock.py,2.5,2,0.5\nup.py,2.5,2,0.5\n";
    assert_eq!(folder.read("grades.csv"), expected);
    assert_contains(&warnings, &["too many archives", "larger than 1 MB"]);
    for name in ["up.html", "Zoë A_7_assignsubmission_file_lock.html"] {
        assert_contains(
            &folder.read(&format!("grades-feedback/{name}")),
            &["2 of 2 tests passed"],
        );
    }
    assert_contains(
        &stderr(&folder.run("grade cut.zip --tests tests.py", 2)),
        &["cut.zip: it is not a ZIP archive"],
    );
}

#[test]
fn points_are_written_briefly() {
    assert_eq!(
        [0.0, -0.0, 10.0, 2.5, 0.1 + 0.2].map(format_points),
        ["0", "0", "10", "2.5", "0.3"]
    );
}
