//! The results of the inputs in `defaults/` and `read/` of the shared data, with no option set.

use crate::common::{lightcone_command, shared_data, stderr, stdout, temp_path};
use std::process::Output;

/// Runs a command in the data's folder.
#[track_caller]
fn run(line: &str, status: i32) -> Output {
    let output = lightcone_command()
        .current_dir(shared_data("defaults"))
        .args(line.split(' '))
        .output()
        .expect("the program starts");
    assert_eq!(
        output.status.code(),
        Some(status),
        "{line}: {}",
        stderr(&output)
    );
    output
}

#[track_caller]
fn printed(line: &str) -> String {
    stdout(&run(line, 0))
}

#[cfg(feature = "python")]
#[test]
#[ignore = "reads the data beside the project"]
fn what_cannot_be_judged_earns_nothing() {
    let grades = printed("grade 1-idle/submissions --tests 1-idle/tests.py -o -");
    assert!(grades.contains("\nidle.py,0,0"), "{grades}");
    let results = stdout(&run(
        "test 1-idle/submissions/idle.py --tests 1-idle/tests.py",
        1,
    ));
    assert!(results.contains("skipped while P1 was down"), "{results}");
    for program in ["quiet", "loud"] {
        let line = format!("test 12-print/{program}.py --tests 12-print/tests.py");
        assert!(stderr(&run(&line, 2)).contains("line 8: after_event() cannot"));
    }
}

#[test]
#[ignore = "reads the data beside the project"]
fn marks_and_new_tasks_change_no_key_and_no_grade() {
    let key = |list| {
        printed(&format!(
            "sheet week3.sheet.json --names {list} --answers -"
        ))
    };
    assert_eq!(key("2-points/before.csv"), key("2-points/after.csv"));
    assert!(key("8-code-page/polish.csv").contains("\nŁucja Żółwińska,"));

    let grades = |file| {
        printed(&format!(
            "grade 3-insert/answers --assignment 3-insert/{file} -o -"
        ))
    };
    assert!(grades("handed-out.md").contains("\nMira Tolvane,2,3,5,"));
    assert!(grades("extended.md").contains("\nMira Tolvane,0,2,3,5,"));
}

#[test]
#[ignore = "reads the data beside the project"]
fn a_sheet_without_a_secret_seed_is_refused() {
    let output = run(
        "sheet 7-seed/lecturer.sheet.json --names 7-seed/class.csv --answers -",
        2,
    );
    assert!(stderr(&output).contains("a sheet needs a \"seed\""));
}

#[cfg(feature = "python")]
#[test]
#[ignore = "reads the data beside the project"]
fn no_figure_and_no_handout_has_anything_private() {
    let assert_public = |bytes: &[u8], line: &str| {
        assert!(
            !String::from_utf8_lossy(bytes).contains("PRIVATE"),
            "{line}"
        );
    };
    let figures = [
        ("", "svg"),
        ("", "png"),
        ("", "pdf"),
        (" --play 2", "svg"),
        (" --view system", "svg"),
        (" --slides", "pdf"),
    ];
    for file in [
        "notes.lightcone.json",
        "hidden-tests.lightcone.json",
        "program.py",
    ] {
        for (options, extension) in figures {
            let out = temp_path(&format!("private.{extension}"));
            let line = format!("render 4-private/{file}{options} -o {}", out.display());
            run(&line, 0);
            assert_public(&std::fs::read(out).expect("a figure"), &line);
        }
        let line = format!("exercise --json --run 4-private/{file}");
        let exercise = printed(&line).replace("PRIVATE_PROGRAM", "");
        assert_public(exercise.as_bytes(), &line);
    }
    for file in ["lesson.md", "assignment.md"] {
        let handout = printed(&format!("guide 4-private/{file} -o -"));
        assert_public(handout.as_bytes(), file);
        let link = printed(&format!(
            "guide 4-private/{file} --link https://example.edu/"
        ));
        let packed = link.trim().split_once("guide=z-").expect("a link").1;
        let unpacked = lightcone_guides::link_packing::unpack(packed.trim_end_matches(".1"));
        assert_eq!(unpacked.expect("a guide").trim(), handout.trim());
    }

    let scenario = shared_data("defaults").join("4-private/hidden-tests.lightcone.json");
    let scenario = std::fs::read_to_string(scenario).expect("a scenario");
    let lesson = temp_path("tests.md");
    std::fs::write(
        &lesson,
        format!("# T\n## S\n```scenario\n{scenario}\n```\n"),
    )
    .expect("a file");
    let refused = run(&format!("guide {} -o -", lesson.display()), 2);
    assert!(refused.stdout.is_empty() && stderr(&refused).contains(":3: students would see"));
}

#[test]
#[ignore = "reads the data beside the project"]
fn a_class_list_in_a_code_page_keeps_its_names() {
    let key = printed("sheet week3.sheet.json --names 8-code-page/polish.csv --answers -");
    assert!(key.contains("Łucja Żółwińska"), "{key}");
}

#[test]
#[ignore = "reads the data beside the project"]
fn a_query_counts_whole_words() {
    assert!(printed("guide 9-substring/lesson.md").contains("answer: 1\n"));
}

#[test]
#[ignore = "reads the data beside the project"]
fn msi_and_write_through_take_clean_lines_from_memory() {
    let suppliers = |options| {
        let cache = "--cpus 3 --size 1024 --ways 1 --line 64";
        let table = printed(&format!(
            "memory-trace 15-msi/accesses.txt {cache} {options} --table -"
        ));
        let rows = Vec::from_iter(table.lines().skip(1));
        [rows[1], rows[4]].map(|row| row.contains("memory"))
    };
    assert_eq!(suppliers("--protocol msi"), [true, true]);
    assert_eq!(suppliers("--write through"), [true, true]);
    assert_eq!(suppliers("--protocol msi --supplier cache"), [false, false]);
    assert_eq!(suppliers("--protocol mesi"), [false, false]);
}

#[test]
#[ignore = "reads the data beside the project"]
fn a_list_of_addresses_is_read_as_decimal_reads() {
    // With 16 lines, 18 and 34 share one, so only the later 3s hit.
    let json =
        printed("memory-trace ../read/01-address-list.trace --cpus 1 --size 16 --ways 1 --line 1");
    let counters = &serde_json::from_str::<serde_json::Value>(&json).expect("JSON")[0];
    assert_eq!([&counters["reads"], &counters["rm"]], [8, 6], "{json}");
}
