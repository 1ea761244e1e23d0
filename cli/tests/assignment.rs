//! `lightcone guide` and `lightcone grade`.

mod common;

use common::{complaint, file, lightcone, said};
use lightcone_core::trace::{PlannedAct, When};
use lightcone_guides::submission::{Solution, Submission};
use lightcone_guides::task::Marks;
use lightcone_guides::{check, link};
use std::fs;
use std::path::Path;

const TASK: &str = "---\ntitle: T\nkind: assignment\n---\n## Crash\n```do\nload vector-clocks/textbook\n```\n\
    ```check\nuntil: where 2 down\nactions: 3\nallow: crash workload\npoints: 5\nshow: act crash\n  P1\nshow: act crash P2\n```\n\
    ```notes\nsecret\n```\n";
const SOLUTION: [&str; 2] = ["crash P1", "crash P3"];

/// The answer file for a run with these console commands.
fn answer(name: &str, lines: &[&str]) -> String {
    let guide = check(TASK).expect("an assignment");
    let mut scenario = guide.steps[0].start.clone().expect("a scenario");
    for line in lines {
        scenario.acts.push(PlannedAct { when: When::At(1_000), act: scenario.read_line(line).expect(line) });
    }
    let solutions = vec![Some(Solution { scenario, events: 30, marks: Marks::default() })];
    Submission { name: name.into(), handout: guide.handout, solutions }.json()
}

/// Grades a new folder and returns the CSV rows.
fn grade(folder: &str, files: &[(&str, &[u8])]) -> Vec<String> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(folder);
    let _ = fs::remove_dir_all(&folder);
    for (name, bytes) in files.iter().chain(&[("assignment.md", TASK.as_bytes())]) {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().expect("a folder")).and_then(|()| fs::write(&path, bytes)).expect(name);
    }
    let output = lightcone(&["grade", folder.to_str().expect("a path"), "-o", "-"]);
    assert!(output.status.success(), "{}", complaint(&output));
    said(&output).lines().skip(1).map(String::from).collect()
}

#[test]
fn only_a_run_from_the_given_start_within_the_limits_earns_points() {
    let good = answer("A", &SOLUTION);
    assert_eq!(grade("changed", &[("a", good.as_bytes())]), ["A,5,5,a,"]);
    for (text, why) in [
        (good.replace(r#"seed\":7"#, r#"seed\":8"#), "The seed was changed"),
        (good.replace(r#"processes\":3"#, r#"processes\":4"#), "The setting “processes”"),
        (good.replace(r#"processes\":3"#, r#"processes\":3,\"broken\":[\"no-merge\"]"#), "The switch “no-merge”"),
        (good.replace("[12,26]", "[12,27]"), "The initial network"),
        (good.replace("m4", "m5"), "One of the given actions"),
        (answer("A", &["crash P1"]).replace("2 down", "1 down"), "not meet the condition. The student's copy"),
        (answer("A", &["crash P1", "crash P2", "pause P3"]), "“pause” is not allowed"),
        (answer("A", &["crash P1", "crash P2", "workload local count=2 every=1"]), "adds 4 actions"),
    ] {
        let rows = grade("changed", &[("a", text.as_bytes())]);
        assert!(rows[0].starts_with("A,0,0,a,") && rows[0].contains(why), "{why}: {rows:?}");
    }
}

#[test]
fn every_file_of_a_platform_export_gets_a_row() {
    let to = |text: &str| link::containing("https://example.edu/", text).expect("a link");
    let [ada, bo, cy] = ["Ada", "=Bo", "Cy"].map(|name| to(&answer(name, &SOLUTION)));
    let utf16: Vec<u8> =
        format!("\u{feff}{}", answer("Zoë", &SOLUTION)).encode_utf16().flat_map(u16::to_le_bytes).collect();
    let rows = grade(
        "export",
        &[
            ("1 Ada_7_assignsubmission_onlinetext/onlinetext.html", format!("<a href=\"{ada}\">{ada}</a>").as_bytes()),
            ("2.csv", format!("id;text\r\n1;{bo}\r\n2;{cy}\r\n").as_bytes()),
            ("3_late_12_answer-1.json", &utf16),
            ("4.txt", format!("{}\r\n{}", &ada[..70], &ada[70..]).as_bytes()),
            ("5.txt", &ada.as_bytes()[..200]),
            ("6.txt", to(TASK).as_bytes()),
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
    assert!(
        rows.len() == expected.len() && rows.iter().zip(expected).all(|(row, part)| row.contains(part)),
        "{rows:#?}"
    );
}

#[test]
fn the_link_to_an_assignment_has_no_solutions_or_notes() {
    let link = said(&lightcone(&["guide", &file("task.md", TASK), "--link", "site/"]));
    let packed = link.strip_prefix("site/#guide=z-").and_then(|rest| rest.strip_suffix(".1\n")).expect(&link);
    let handout = link::unpack(packed).expect("a text");
    assert!(handout.ends_with("points: 5\n```\n") && check(&handout).is_ok(), "{handout}");
}

#[test]
fn each_faulty_step_is_reported_with_its_line() {
    let output = lightcone(&["guide", &file("faulty.md", &(TASK.replace("textbook", "x") + "## B\n<hr>"))]);
    let errors = complaint(&output);
    assert_eq!(output.status.code(), Some(2));
    assert!(errors.contains("faulty.md:7: there is no scenario x") && errors.contains("faulty.md:22: "), "{errors}");
}
