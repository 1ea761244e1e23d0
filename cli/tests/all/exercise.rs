//! `lightcone exercise`: JSON, sheets and error messages.

use crate::common::{lightcone, stderr, stdout, temp_file, temp_folder, temp_path, xlsx_workbook};
use serde_json::Value;

fn exercise_json(args: &[&str]) -> Value {
    let output = lightcone(&[&["exercise"], args].concat());
    assert!(output.status.success(), "{args:?}: {}", stderr(&output));
    serde_json::from_str(&stdout(&output)).expect("the text is valid JSON")
}

#[test]
fn an_exercise_is_printed_as_json_and_determined_by_its_seed() {
    let args = [
        "vector-clocks",
        "--kind",
        "cut",
        "--level",
        "2",
        "--seed",
        "7",
        "--json",
    ];
    let one = exercise_json(&args);
    assert_eq!(
        (&one["kind"], &one["level"], &one["seed"]),
        (&"cut".into(), &2.into(), &7.into())
    );
    assert_eq!(one["lanes"].as_array().expect("lanes").len(), 4);
    assert_eq!(one["questions"].as_array().expect("questions").len(), 6);
    assert_eq!(exercise_json(&args), one);
    let other = exercise_json(&[
        "vector-clocks",
        "--kind",
        "cut",
        "--level",
        "2",
        "--seed",
        "8",
        "--json",
    ]);
    assert_ne!(other["lanes"], one["lanes"]);
}

#[test]
fn the_run_option_replaces_the_random_run() {
    let built_in = exercise_json(&["--run", "vector-clocks/textbook", "--json"]);
    assert_eq!(built_in["scenario"]["title"], "The textbook example");
    // The embedded scenario is a valid file and produces the same exercise.
    let path = temp_file("exercise-run.json", &built_in["scenario"].to_string());
    assert_eq!(
        exercise_json(&["vector-clocks", "--run", &path, "--json"]),
        built_in
    );
}

#[test]
fn invalid_arguments_are_rejected_with_a_message() {
    for (args, expected) in [
        (&["--json"] as &[&str], "needs a lab"),
        (&["mesi"], "needs -o FILE"),
        (
            &["mesi", "-o", "sheet.csv"],
            "the file extension must be one of .svg",
        ),
        (
            &["mesi", "--kind", "hold-back", "--json"],
            "has no exercises of kind hold-back",
        ),
        (
            &["paxos", "--json"],
            "there is no lab \"paxos\"; expected one of vector-clocks",
        ),
        (
            &["mesi", "--run", "vector-clocks/textbook", "--json"],
            "is a scenario for vector-clocks",
        ),
        (
            &["mesi", "--kind", "poems", "--json"],
            "expected one of clocks, order",
        ),
        (
            &["mesi", "--level", "4", "--json"],
            "expected one of 1, 2, 3",
        ),
        (
            &["mesi", "--seed", "-1", "--json"],
            "expected a whole number",
        ),
        (&["--run", "nowhere.json", "--json"], "nowhere.json"),
    ] {
        let output = lightcone(&[&["exercise"], args].concat());
        assert_eq!(output.status.code(), Some(2), "{args:?}");
        assert!(
            stderr(&output).contains(expected),
            "{args:?}: {}",
            stderr(&output)
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn only_the_answer_key_contains_the_answers() {
    let folder = temp_folder();
    let write = |extension: &str| {
        let paths = ["sheet", "answers"].map(|name| folder.join(format!("{name}.{extension}")));
        let [sheet, answers] = paths
            .each_ref()
            .map(|path| path.to_str().expect("the path is UTF-8"));
        let args = [
            "exercise",
            "raft-lock",
            "--kind",
            "states",
            "--seed",
            "4",
            "-o",
            sheet,
            "--answers",
            answers,
        ];
        let output = lightcone(&args);
        assert!(output.status.success(), "{extension}: {}", stderr(&output));
        paths.map(|path| std::fs::read(path).expect("the program wrote the file"))
    };
    for (extension, prefix) in [
        ("pdf", "%PDF"),
        ("png", "\u{89}PNG"),
        ("svg", "<svg"),
        ("tex", "% "),
        ("typ", "// "),
    ] {
        for file in write(extension) {
            let start: String = file.iter().take(4).map(|byte| char::from(*byte)).collect();
            assert!(start.starts_with(prefix), "{extension}: {start:?}");
            assert!(!String::from_utf8_lossy(&file).contains("lightcone-source"));
        }
    }
    let [sheet, answers] =
        write("svg").map(|file| String::from_utf8(file).expect("the output is UTF-8"));
    for text in [
        ">Roles and terms</text>",
        ">election timeout</text>",
        "sheet 4</text>",
    ] {
        assert!(sheet.contains(text) && answers.contains(text), "{text}");
    }
    assert!(!sheet.contains(">leader</text>") && answers.contains(">leader</text>"));
    // An embedded scenario would give away the answers.
    assert!(!sheet.contains("lightcone-scenario"));
}

#[test]
fn several_sheets_become_pages_of_one_pdf() {
    let path = temp_path("class.pdf");
    let path = path.to_str().expect("the path is UTF-8");
    let output = lightcone(&["exercise", "vector-clocks", "--sheets", "30", "-o", path]);
    assert!(output.status.success(), "{}", stderr(&output));
    let pdf = std::fs::read(path).expect("the program wrote the file");
    assert!(String::from_utf8_lossy(&pdf).contains("/Count 30"));
    let refused = lightcone(&[
        "exercise",
        "vector-clocks",
        "--sheets",
        "30",
        "-o",
        "class.svg",
    ]);
    assert!(
        stderr(&refused).contains("only a PDF can hold several sheets"),
        "{}",
        stderr(&refused)
    );
}

#[test]
fn a_sheet_file_gives_a_class_its_sheets_and_one_key() {
    let sheet_file = |task: &str| {
        temp_file(
            "plan.json",
            &format!(r#"{{"format":"lightcone-sheet/2","seed":5,"tasks":[{{{task}}}]}}"#),
        )
    };
    let names = temp_file(
        "names.csv",
        "\u{feff}Name;Seed\r\nZoë Dvořák;5\r\nИван;6\r\n",
    );
    let [pdf, key] = ["handout.pdf", "key.csv"].map(|name| temp_file(name, ""));
    let make = |task: &str| {
        lightcone(&[
            "sheet",
            &sheet_file(task),
            "--names",
            &names,
            "-o",
            &pdf,
            "--answers",
            &key,
        ])
    };
    let output = make(r#""lab":"mesi","kind":"states","points":10"#);
    assert!(output.status.success(), "{}", stderr(&output));
    for (task, expected) in [
        (
            r#""lab":"mesi","kind":"hold-back""#,
            "task 1: the mesi lab has no exercises of kind hold-back",
        ),
        (r#""lab":"paxos","kind":"cut""#, "task 1: there is no lab"),
        (r#""lab":"mesi","kind":"cut","level":4"#, "$.tasks[0].level"),
        (r#""kind":"cut""#, "$.tasks[0]: a task needs either"),
    ] {
        let output = make(task);
        assert!(
            output.status.code() == Some(2) && stderr(&output).contains(expected),
            "{}",
            stderr(&output)
        );
    }
    let [pdf, key] = [pdf, key]
        .map(|path| String::from_utf8_lossy(&std::fs::read(path).expect("a file")).into_owned());
    // Only the Cyrillic name needs the system's fonts, in the heading and in the footer.
    assert!(pdf.contains("/Count 2") && pdf.matches("/ImageMask true").count() == 2);
    assert!(
        key.contains("Points,Q1,Q2,Q3,Q4,Q5\nZoë Dvořák,5,1,10,") && key.contains("\nИван,6,1,10,"),
        "{key}"
    );
}

#[test]
fn a_gradebook_gives_its_names_and_says_which_columns_were_used() {
    let sheet_file = temp_file(
        "columns.json",
        r#"{"format":"lightcone-sheet/1","seed":5,"tasks":[{"lab":"mesi","kind":"states"}]}"#,
    );
    let names = temp_file(
        "gradebook.csv",
        "Surname,First name,ID,Team,Total\nLi,Bo,501,4,80\nNg,Cy,502,4,80\n",
    );
    let key = temp_file("columns-key.csv", "");
    let make = |options: &[&str]| {
        let output = lightcone(
            &[
                &["sheet", &sheet_file, "--names", &names, "--answers", &key],
                options,
            ]
            .concat(),
        );
        (
            stderr(&output),
            std::fs::read_to_string(&key).expect("a key"),
        )
    };
    let (notes, rows) = make(&[]);
    assert!(
        notes.contains("names from “First name” and “Surname”, and seeds from “ID”"),
        "{notes}"
    );
    assert!(
        rows.contains("\nBo Li,501,") && rows.contains("\nCy Ng,502,"),
        "{rows}"
    );
    let (notes, rows) = make(&["--name-column", "Surname", "--seed-column", "Team"]);
    assert!(
        notes.contains("line 3: Li and Ng have the same seed") && rows.contains("\nNg,4,"),
        "{notes}"
    );
    let workbook = xlsx_workbook(&[
        &["Week 3"],
        &[],
        &["Name", "Vorname", "Nr"],
        &["Wu", "Di", "503"],
    ]);
    std::fs::write(&names, workbook).expect("the temporary folder is writable");
    let (notes, rows) = make(&[]);
    assert!(
        notes.contains("line 3 is the header") && rows.contains("\nDi Wu,503,"),
        "{notes}"
    );
}

#[test]
fn sheets_and_their_key_go_to_standard_output() {
    let sheet = temp_file(
        "piped.json",
        r#"{"format":"lightcone-sheet/2","seed":5,"tasks":[{"lab":"mesi","kind":"states"}]}"#,
    );
    for (option, name) in [("-o", "piped.pdf"), ("--answers", "piped.csv")] {
        let file = temp_file(name, "");
        let output = lightcone(&["sheet", &sheet, option, "-", option, &file]);
        assert!(output.status.success(), "{}", stderr(&output));
        assert_eq!(output.stdout, std::fs::read(file).expect("a file"));
    }
}
