//! Class lists, answers and guides as learning platforms and lecturers save them.

use crate::common::{lightcone_command, shared_data, stderr, stdout, temp_file};
use std::collections::BTreeSet;

/// A command, and how each line that it prints must begin.
const CASES: &[(&str, &[&str])] = &[
    (
        "sheet one.sheet.json --names roster-moodle-gradebook.csv --answers KEY",
        &[
            "Name,Seed,",
            "Ada Lovelace,1815,",
            "Alan Turing,1912,",
            "Grace Hopper,1906,",
        ],
    ),
    (
        "sheet one.sheet.json --names roster-canvas.csv --answers KEY",
        &[
            "Name,Seed,",
            "\"Lovelace, Ada\",4411,",
            "\"Turing, Alan\",4412,",
            "\"Student, Test\",9999,",
        ],
    ),
    (
        "sheet one.sheet.json --names roster-title-row.csv --answers KEY",
        &[
            "\u{feff}Name,Seed,",
            "Jörg Müller,1234567,",
            "Zoë Weiß,1234568,",
        ],
    ),
    (
        "grade forms.csv --assignment homework.md -o -",
        &[
            "Name,",
            "formA,0,0,2,2,",
            ",,,,,forms.csv,\"Line 3",
            ",,,,,forms.csv,\"Line 4",
            ",,,,,forms.csv,\"Line 5",
            "formE,0,0,2,2,",
        ],
    ),
    (
        "grade br.html --assignment homework.md -o -",
        &["Name,", "br,0,0,2,2,"],
    ),
    #[cfg(feature = "python")]
    (
        "grade hanging-answer --assignment prog-assignment.md -o -",
        &[
            "Name,",
            "S14,1,1,",
            "S15,0,0,s015.json,Task 1: The lab or program was changed.",
            "S16,1,1,",
        ],
    ),
    (
        "guide guide-with-heading.md",
        &["Homework 3: 3 steps, no errors", "  1. ", "  2. ", "  3. "],
    ),
];

#[test]
#[ignore = "reads the data beside the project"]
fn every_file_of_the_class_data_gives_its_result() {
    let key = temp_file("key.csv", "");
    for (command, expected) in CASES {
        let args = command
            .split(' ')
            .map(|word| if word == "KEY" { &key } else { word });
        let output = lightcone_command()
            .current_dir(shared_data("classes"))
            .args(args)
            .output()
            .expect("the program starts");
        assert!(output.status.success(), "{command}: {}", stderr(&output));
        let is_key = command.contains("KEY");
        let text = if is_key {
            std::fs::read_to_string(&key).expect("a key")
        } else {
            stdout(&output)
        };
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines.len(), expected.len(), "{command}: {text}");
        assert!(
            lines
                .iter()
                .zip(*expected)
                .all(|(line, start)| line.starts_with(start)),
            "{command}: {text}"
        );
        if is_key {
            let answers: BTreeSet<_> = lines
                .iter()
                .map(|line| line.split_once(",1,6,").map(|(_, rest)| rest))
                .collect();
            assert_eq!(answers.len(), lines.len(), "{command} gives equal sheets");
        }
    }
}
