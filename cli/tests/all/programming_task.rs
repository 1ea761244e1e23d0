//! Assignments with a programming task, using `examples/fifo.md`.
#![cfg(feature = "python")]

use crate::common::{lightcone, stderr, stdout, temp_file, temp_path};
use lightcone_guides::submission::Submission;
use serde_json::json;
use std::fs;

fn assignment() -> &'static str {
    include_str!("../../../examples/fifo.md")
}

/// The contents of one of the assignment's blocks.
fn block(tag: &str) -> &'static str {
    let rest = assignment()
        .split(&format!("```{tag}\n"))
        .nth(1)
        .expect("the example has this block");
    rest.split("```").next().unwrap_or(rest)
}

fn answer_with_program(source: &str) -> String {
    Submission {
        name: "A".into(),
        solutions: vec![None],
        ..Submission::default()
    }
    .json_with_programs(&[Some(source)])
}

fn answer_with_setup(setup: &serde_json::Value) -> String {
    let scenario = json!({"format": "lightcone/1", "lab": "program", "setup": setup}).to_string();
    let run = json!({"scenario": scenario, "events": 30, "chosen": [], "cut": []});
    format!(r#"{{"format":"lightcone-answer/1","name":"A","assignment":"","solutions":[{run}]}}"#)
}

/// Grades answers, and checks that each row has these points and this part of a remark.
fn assert_grades(folder: &str, assignment: &str, answers: &[(String, u32, &str)]) {
    let folder = temp_path(folder);
    fs::create_dir_all(&folder).expect("the folder can be created");
    fs::write(folder.join("assignment.md"), assignment).expect("the file can be written");
    for (i, (answer, ..)) in answers.iter().enumerate() {
        fs::write(folder.join(format!("{i}.json")), answer).expect("the file can be written");
    }
    let output = lightcone(&[
        "grade",
        folder.to_str().expect("the path is UTF-8"),
        "-o",
        "-",
    ]);
    let table = stdout(&output);
    assert_eq!(
        table.lines().count(),
        answers.len() + 1,
        "{table}{}",
        stderr(&output)
    );
    for (row, (_, points, remark)) in table.lines().skip(1).zip(answers) {
        assert!(
            row.starts_with(&format!("A,{points},{points},")) && row.contains(remark),
            "{remark}: {row}"
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn only_a_program_that_passes_the_lecturers_tests_earns_points() {
    let failure = "Task 1: The program fails 1 of 1 test: three-letters.";
    let lenient_tests = "def scenario_nothing():\n    pass\n";
    let answers = [
        (answer_with_program(block("solution")), 4, ""),
        (answer_with_program(block("program")), 0, failure),
        (answer_with_program("class Process\n"), 0, "SyntaxError"),
        (answer_with_program("while True: pass\n"), 0, "Task 1: "),
        (
            answer_with_setup(&json!({"program": block("program"), "tests": lenient_tests})),
            0,
            failure,
        ),
        (
            answer_with_setup(&json!({"program": block("solution"), "tests": "1 / 0"})),
            4,
            "",
        ),
        (
            answer_with_setup(&json!({})),
            0,
            "The answer contains no program.",
        ),
    ];
    assert_grades("programs", assignment(), &answers);
}

#[test]
fn another_task_refuses_added_tests_without_running_them() {
    let scenario =
        json!({"format": "lightcone/1", "lab": "program", "setup": {"program": block("program")}});
    let task = format!(
        "---\ntitle: T\nkind: assignment\n---\n## A\n```scenario\n{scenario}\n```\n```check\nuntil: receive P2\n```\n"
    );
    let answer = answer_with_setup(&json!({"program": block("program"), "tests": "1 / 0"}));
    assert_grades(
        "added-tests",
        &task,
        &[(answer, 0, "The lab or program was changed.")],
    );
}

#[test]
fn the_handout_has_the_starter_code_and_the_tests_but_no_solution() {
    let handout = stdout(&lightcone(&[
        "guide",
        &temp_file("fifo.md", assignment()),
        "-o",
        "-",
    ]));
    assert!(
        handout.contains(block("program")) && handout.contains(block("tests")),
        "{handout}"
    );
    assert!(
        !handout.contains("solution") && !handout.contains("self.waiting"),
        "{handout}"
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn mistakes_in_the_python_blocks_are_reported_with_their_lines() {
    for (old, new, line, message) in [
        (
            "self.sent += 1",
            "self.sent += 2",
            "```solution",
            "the solution does not solve the task: The program fails",
        ),
        (
            block("program"),
            block("solution"),
            "until: tests",
            "the starter code already passes all tests",
        ),
        (
            "sender, text):",
            "sender, text)",
            "    def on_letter(self, sender, text)",
            "SyntaxError",
        ),
        (
            "PROCESSES = 2",
            "PROCESSES = two",
            "PROCESSES = two",
            "NameError",
        ),
        (
            "self.sent += 1",
            "self.sent +=",
            "        self.sent +=",
            "SyntaxError",
        ),
    ] {
        let text = assignment().replace(old, new);
        let line = 1 + text
            .lines()
            .position(|candidate| candidate == line)
            .expect(line);
        let output = lightcone(&["guide", &temp_file("mistake.md", &text)]);
        let errors = stderr(&output);
        assert!(
            errors.contains(&format!("mistake.md:{line}: {message}")),
            "{line}: {message}: {errors}"
        );
        assert_eq!(output.status.code(), Some(2));
    }
}
