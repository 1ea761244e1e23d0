//! `lightcone guide` and `lightcone grade`.

use crate::common::{lightcone, stderr, stdout, temp_file, temp_path, xlsx_workbook, zip_archive};
use lightcone_core::trace::{ActionTime, PlannedAction};
use lightcone_guides::submission::{AnswerFile, Solution, Submission};
use lightcone_guides::task::DiagramSelection;
use lightcone_guides::{check_guide, link_packing};
use lightcone_labs::BUILT_IN;
use std::fs;

const ASSIGNMENT: &str = "---\ntitle: T\nkind: assignment\n---\n## Crash\n```do\nload vector-clocks/textbook\n```\n\
    ```check\nuntil: where 2 down\nactions: 3\nallow: crash workload\npoints: 5\nshow: act crash\n  P1\nshow: act crash P2\n```\n\
    ```notes\nsecret\n```\n";
const SOLUTION: [&str; 2] = ["crash P1", "crash P3"];

/// The answer file for a run with these console commands.
fn answer_file(name: &str, lines: &[&str]) -> String {
    let guide = check_guide(BUILT_IN, ASSIGNMENT).expect("an assignment");
    let mut scenario = guide.steps[0].start.clone().expect("the scenario is valid");
    for line in lines {
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(1_000),
            act: scenario.read_line(line).expect(line),
        });
    }
    let solutions = vec![Some(Solution {
        scenario,
        events: 30,
        selection: DiagramSelection::default(),
    })];
    Submission {
        name: name.into(),
        handout: guide.handout,
        solutions,
    }
    .json()
}

/// Grades a new folder and returns the CSV rows.
fn grade(folder: &str, files: &[(&str, &[u8])]) -> Vec<String> {
    grade_with(&[], folder, files)
}

fn grade_with(options: &[&str], folder: &str, files: &[(&str, &[u8])]) -> Vec<String> {
    let folder = temp_path(folder);
    let _ = fs::remove_dir_all(&folder);
    for (name, bytes) in [("assignment.md", ASSIGNMENT.as_bytes())]
        .iter()
        .chain(files)
    {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().expect("the path has a parent"))
            .and_then(|()| fs::write(&path, bytes))
            .expect(name);
    }
    let output = lightcone(
        &[
            &[
                "grade",
                folder.to_str().expect("the path is UTF-8"),
                "-o",
                "-",
            ],
            options,
        ]
        .concat(),
    );
    assert!(output.status.success(), "{}", stderr(&output));
    stdout(&output).lines().skip(1).map(String::from).collect()
}

#[test]
fn a_handout_hides_its_front_matter_from_jekyll_and_counts_as_unchanged() {
    let handout = stdout(&lightcone(&[
        "guide",
        &temp_file("hosted.md", ASSIGNMENT),
        "-o",
        "-",
    ]));
    assert!(handout.starts_with("\n---\n"), "{handout}");
    let answer = answer_file("A", &SOLUTION).replace(r#""---"#, r#""\n---"#);
    assert_eq!(
        AnswerFile::parse(&answer).expect("an answer").handout,
        handout
    );
    assert_eq!(grade("hosted", &[("a", answer.as_bytes())]), ["A,5,5,a,"]);
}

#[test]
fn only_a_run_from_the_given_start_within_the_limits_earns_points() {
    let good = answer_file("A", &SOLUTION);
    assert_eq!(grade("changed", &[("a", good.as_bytes())]), ["A,5,5,a,"]);
    for (text, reason) in [
        (
            good.replace(r#"seed\":7"#, r#"seed\":8"#),
            "The seed was changed",
        ),
        (
            good.replace(r#"processes\":3"#, r#"processes\":4"#),
            "The setting “processes”",
        ),
        (
            good.replace(
                r#"processes\":3"#,
                r#"processes\":3,\"broken\":[\"no-merge\"]"#,
            ),
            "The switch “no-merge”",
        ),
        (good.replace("[12,26]", "[12,27]"), "The initial network"),
        (good.replace("m4", "m5"), "One of the given actions"),
        (
            answer_file("A", &["crash P1"]).replace("2 down", "1 down"),
            "not meet the condition. The student's copy",
        ),
        (
            answer_file("A", &["crash P1", "crash P2", "pause P3"]),
            "“pause” is not allowed",
        ),
        (
            answer_file(
                "A",
                &["crash P1", "crash P2", "workload local count=2 every=1"],
            ),
            "adds 4 actions",
        ),
    ] {
        let rows = grade("changed", &[("a", text.as_bytes())]);
        assert!(
            rows[0].starts_with("A,0,0,a,") && rows[0].contains(reason),
            "{reason}: {rows:?}"
        );
    }
}

#[test]
fn every_file_of_a_platform_export_gets_a_row() {
    let link_to =
        |text: &str| link_packing::link_with_content("https://example.edu/", text).expect("a link");
    let [ada, bo, cy] = ["Ada", "=Bo", "Cy"].map(|name| link_to(&answer_file(name, &SOLUTION)));
    let utf16: Vec<u8> = format!("\u{feff}{}", answer_file("Zoë", &SOLUTION))
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    let rows = grade(
        "export",
        &[
            (
                "1 Ada_7_assignsubmission_onlinetext/onlinetext.html",
                format!("<a href=\"{ada}\">{ada}</a>").as_bytes(),
            ),
            (
                "2.csv",
                format!("id;text\r\n1;{bo}\r\n2;{cy}\r\n").as_bytes(),
            ),
            ("3_late_12_answer-1.json", &utf16),
            (
                "4.txt",
                format!("{}\r\n{}", &ada[..70], &ada[70..]).as_bytes(),
            ),
            ("5.txt", &ada.as_bytes()[..200]),
            ("6.txt", link_to(ASSIGNMENT).as_bytes()),
            ("7.png", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"),
            ("8/.DS_Store", b""),
            ("__MACOSX/x", b""),
        ],
    );
    let expected = [
        "Ada,5,5",
        "'=Bo,5,5",
        "Cy,5,5",
        "Zoë,5,5",
        "same name",
        "damaged",
        "leads to the assignment",
        ",,,7.png",
        ",,,8,",
    ];
    assert_rows(&rows, &expected);
}

#[test]
fn answers_are_found_in_archives() {
    let [ada, bo] = ["Ada", "Bo"].map(|name| answer_file(name, &SOLUTION));
    let download = zip_archive(&[
        (
            "Bo_2_assignsubmission_file/work.zip",
            &zip_archive(&[("answer.json", bo.as_bytes())]),
        ),
        ("Ada_1_assignsubmission_file/", b""),
        ("Ada_1_assignsubmission_file/answer.json", ada.as_bytes()),
        ("Cy_3_assignsubmission_file/", b""),
        ("Di_4_assignsubmission_file/essay.docx", b"PK"),
        ("__MACOSX/._answer.json", b""),
    ]);
    let expected = [
        "Ada,5,5,all.zip/Ada_1_assignsubmission_file/answer.json,",
        "Bo,5,5,all.zip/Bo_2_assignsubmission_file/work.zip/answer.json,",
        ",,,all.zip/Cy_3_assignsubmission_file,",
        "word processor",
        ",,,cut.zip,\"Unreadable: it is not a ZIP archive",
    ];
    assert_rows(
        &grade(
            "archive",
            &[("all.zip", &download), ("cut.zip", &download[..50])],
        ),
        &expected,
    );
}

fn assert_rows(rows: &[String], expected: &[&str]) {
    assert!(
        rows.len() == expected.len()
            && rows
                .iter()
                .zip(expected)
                .all(|(row, part)| row.contains(part)),
        "{rows:#?}"
    );
}

#[test]
fn every_row_of_a_form_and_every_copied_link_gets_a_row() {
    let link = link_packing::link_with_content(
        "https://example.edu/",
        &answer_file("Eve;=1+1;", &SOLUTION),
    )
    .expect("a link");
    let (start, end) = link.split_at(120);
    let form = format!(
        "Week 3\nWho;Link\na;{link}\nb;{link}\nc;too hard\nd;{start}\ne;{start}\nf;\"{start}\n{end}\"\ng;\n"
    );
    let expected = [
        "\"Eve;=1+1;\",5,5,form.csv,",
        "Line 4 (b): An earlier row has the same name",
        "Line 5 (c, too hard): This row contains no answer link",
        "Line 6 (d): The link is damaged",
        "Line 7 (e): The link is damaged",
        ",5,5,",
        "Line 10 (g): This row contains no",
    ];
    assert_rows(&grade("form", &[("form.csv", form.as_bytes())]), &expected);
    let workbook = xlsx_workbook(&[
        &["Who", "Link"],
        &["a", &format!("{start}\n{end}")],
        &["b", "too hard"],
    ]);
    assert_rows(
        &grade("form", &[("form.xlsx", &workbook)]),
        &[",5,5,", "Line 3 (b, too hard): This row contains no"],
    );
    let page = format!("<p>{start}<br>{end}</p><p>{link}</p><p>{start}</p><p>{start}</p>");
    assert_rows(
        &grade("form", &[("all.html", page.as_bytes())]),
        &[",5,5,", "same name", "damaged", "damaged"],
    );
}

/// An answer to one task, with any scenario.
fn raw_answer_file(name: &str, scenario: &str) -> String {
    let run = serde_json::json!({"scenario": scenario, "events": 30, "chosen": [], "cut": []});
    format!(
        r#"{{"format":"lightcone-answer/1","name":"{name}","assignment":"","solutions":[{run}]}}"#
    )
}

#[test]
fn a_program_in_an_answer_is_not_loaded_and_a_damaged_solution_keeps_its_name() {
    // Loading it would report the error in the program, or the missing interpreter.
    let program = raw_answer_file(
        "A",
        r#"{"format": "lightcone/1", "lab": "program", "setup": {"program": "1 / 0"}}"#,
    );
    let rows = grade(
        "unloaded",
        &[
            ("a", program.as_bytes()),
            ("b", raw_answer_file("B", "{").as_bytes()),
        ],
    );
    assert_rows(
        &rows,
        &[
            "A,0,0,a,Task 1: The lab or program was changed.",
            "B,0,0,b,",
        ],
    );
}

#[test]
#[cfg(feature = "python")]
fn a_changed_program_is_refused_before_it_runs() {
    let scenario = |first_line: &str| {
        let program = format!(
            "{first_line}class Process:\n    def ping(self):\n        send(others, 'hi')\n    def on_hi(self, sender):\n        pass\n"
        );
        serde_json::json!({"format": "lightcone/1", "lab": "program", "setup": {"program": program}})
    };
    let task = format!(
        "---\ntitle: T\nkind: assignment\n---\n## A\n```scenario\n{}\n```\n```check\nuntil: receive P2\n```\n",
        scenario("")
    );
    let [endless, good] = [("A", "while True: pass\n"), ("B", "")].map(|(name, first_line)| {
        let mut scenario = scenario(first_line);
        scenario["acts"] =
            serde_json::json!([{"at_ms": 1, "act": {"request": {"node": "P1", "op": "ping", "args": {}}}}]);
        raw_answer_file(name, &scenario.to_string())
    });
    let rows = grade(
        "program",
        &[
            ("assignment.md", task.as_bytes()),
            ("a", endless.as_bytes()),
            ("b", good.as_bytes()),
        ],
    );
    assert_rows(
        &rows,
        &[
            "A,0,0,a,Task 1: The lab or program was changed.",
            "B,1,1,b,",
        ],
    );
}

#[test]
fn a_slow_replay_times_out_and_grading_continues() {
    let task = ASSIGNMENT.replace("actions: 3\n", "");
    let slow = answer_file("A", &["workload local count=100000 every=0.1"])
        .replace("\"events\":30", "\"events\":200000");
    let files = [
        ("assignment.md", task.as_bytes()),
        ("a", slow.as_bytes()),
        ("b", slow.as_bytes()),
        ("c", b"?"),
    ];
    let stopped = "Task 1: Not checked: the replay was stopped after 0.001 s";
    assert_rows(
        &grade_with(&["--timeout", "0.001"], "slow", &files),
        &[stopped, stopped, ",,,c,"],
    );
}

#[test]
fn verifying_a_solution_caps_its_end_time() {
    let guide = check_guide(BUILT_IN, ASSIGNMENT).expect("an assignment");
    let verify = |json: &str| {
        AnswerFile::parse(json)
            .expect("an answer")
            .verify(&guide)
            .remove(0)
            .expect("a solution")
    };
    let mut solution = verify(&answer_file("A", &SOLUTION));
    solution.scenario.until_us = lightcone_spec::TIME_US_MAX;
    let solution = verify(
        &Submission {
            solutions: vec![Some(solution)],
            ..Submission::default()
        }
        .json(),
    );
    assert!(solution.scenario.until_us < 70_000_000);
}

#[test]
fn the_link_to_an_assignment_has_no_solutions_or_notes() {
    let link = stdout(&lightcone(&[
        "guide",
        &temp_file("task.md", ASSIGNMENT),
        "--link",
        "site/",
    ]));
    let packed = link
        .strip_prefix("site/#guide=z-")
        .and_then(|rest| rest.strip_suffix(".1\n"))
        .expect(&link);
    let handout = link_packing::unpack(packed).expect("a text");
    assert!(
        handout.ends_with("points: 5\n```\n") && check_guide(BUILT_IN, &handout).is_ok(),
        "{handout}"
    );
}

#[test]
fn each_faulty_step_is_reported_with_its_line() {
    let output = lightcone(&[
        "guide",
        &temp_file(
            "faulty.md",
            &(ASSIGNMENT.replace("textbook", "x") + "## B\n<hr>"),
        ),
    ]);
    let errors = stderr(&output);
    assert_eq!(output.status.code(), Some(2));
    assert!(
        errors.contains("faulty.md:7: there is no scenario x") && errors.contains("faulty.md:22: "),
        "{errors}"
    );
}

#[test]
fn an_answer_that_one_student_hands_in_twice_gets_one_row() {
    let file = answer_file("A", &SOLUTION);
    let link = link_packing::link_with_content("https://example.edu/", &file).expect("a link");
    let page = format!(
        "<META http-equiv=\"Refresh\" content=\"0; url={link}\"><a href=\"{link}\">here</a>"
    );
    let table = format!("Who,Text,Address\nd,{}…,{link}", &link[..80]);
    let files = [
        ("a_1_assignsubmission_file/a.json", file.as_bytes()),
        ("a_1_assignsubmission_onlinetext/a.html", link.as_bytes()),
        ("b_2_assignsubmission_file/copied.json", file.as_bytes()),
        ("c.html", page.as_bytes()),
        ("d.csv", table.as_bytes()),
    ];
    assert_rows(
        &grade("twice", &files),
        &["5,a_1", "5,b_2", "5,c.html", "5,d.csv"],
    );
}
