//! Which of the files that were handed in get a row from `lightcone grade`.

use crate::common::{
    lightcone_command, shared_data, stderr, stdout, temp_file, temp_path, zip_archive,
};
use std::fs;
use std::path::Path;

const TESTS: &str =
    "def always_true(processes):\n    return True\ndef scenario_one():\n    at(1, 'P1', 'go')\n";
const PROGRAM: &[u8] = b"class Process:\n    def go(self):\n        pass\n";

/// The first cell of each row, and the warnings.
fn grade(path: &Path, option: &str, file: &Path) -> (Vec<String>, String) {
    let output = lightcone_command()
        .arg("grade")
        .arg(path)
        .args(["-o", "-", option])
        .arg(file)
        .output()
        .expect("it starts");
    assert!(output.status.success(), "{}", stderr(&output));
    (
        stdout(&output)
            .lines()
            .skip(1)
            .filter_map(|row| row.split(',').next())
            .map(String::from)
            .collect(),
        stderr(&output),
    )
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_student_is_mentioned_once_in_an_archive_and_in_its_folder() {
    let own_tests = format!("{TESTS}# mine\n").replace('\n', "\r\n");
    let packed = zip_archive(&[("a.py", PROGRAM)]);
    let files: [(&str, &[u8]); 14] = [
        ("w/. Sri/a.py", PROGRAM),
        ("w/. Sri/._a.py", b""),
        ("w/. Sri/.ipynb_checkpoints/a-checkpoint.py", PROGRAM),
        ("w/. Sri/report.pdf", b""),
        ("w/. Sri/tests.py", own_tests.as_bytes()),
        ("w/. Sri/py3/bin/tool.py", b""),
        ("w/. Sri/py3/lib/python3.13/site-packages/x.py", b""),
        ("w/.old/a.py", PROGRAM),
        ("w/Al.zip", &packed),
        ("w/Al/a.py", PROGRAM),
        ("w/Bo/report.pdf", b""),
        ("w/Cy/.DS_Store", b""),
        ("w/Di/tests.py", TESTS.as_bytes()),
        ("w/Ed/venv/Scripts/activate_this.py", b""),
    ];
    let archive = temp_path("class.zip");
    let folder = temp_path("class");
    let tests = temp_file("tests.py", TESTS);
    fs::write(&archive, zip_archive(&files)).expect("the folder is writable");
    let _ = fs::remove_dir_all(&folder);
    for (name, bytes) in files {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().expect("the path has a parent")).expect(name);
        fs::write(path, bytes).expect(name);
    }
    for path in [archive, folder] {
        let (rows, warnings) = grade(&path, "--tests", Path::new(&tests));
        assert_eq!(rows, ["w/. Sri/a.py", "w/Al/a.py"]);
        let skipped = warnings
            .lines()
            .filter_map(|line| line.split_once(": skipped")?.0.rsplit("w/").next());
        assert_eq!(
            skipped.collect::<Vec<_>>(),
            [".old", "Al.zip", "Bo", "Cy", "Di", "Ed"]
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn students_without_a_program_are_found_at_any_depth() {
    let archive = temp_path("depths.zip");
    let tests = temp_file("depths-tests.py", TESTS);
    for (paths, expected) in [
        ("al/a.py al/r.pdf bo/r.pdf bo/s.pdf", "bo"),
        ("index.html w/x/al.py w/x/bo.pdf", "index.html w/x/bo.pdf"),
        (
            "g/al/src/a.py g/al/docs/r.pdf g/bo/r.pdf h/cy.py h/di.py h/ed.rar",
            "g/bo h/ed.rar",
        ),
        (
            "g/a_assignsubmission_file/a.py g/a_assignsubmission_text/t \
             h/b_assignsubmission_file/r",
            "h/b_assignsubmission_file",
        ),
    ] {
        let files = Vec::from_iter(paths.split(' ').map(|path| (path, PROGRAM)));
        fs::write(&archive, zip_archive(&files)).expect("the folder is writable");
        let (_, warnings) = grade(&archive, "--tests", Path::new(&tests));
        let skipped = warnings.lines().filter_map(|line| {
            line.strip_prefix("lightcone: ")?
                .strip_suffix(": skipped, because there is no Python program here")
        });
        assert_eq!(Vec::from_iter(skipped).join(" "), expected);
    }
}

#[test]
#[ignore = "reads the data beside the project"]
fn names_and_hyperlinks_written_by_other_programs_are_read() {
    let folder = shared_data("faults");
    let (rows, _) = grade(
        &folder.join("cp437.zip"),
        "--tests",
        &folder.join("zip-tests.py"),
    );
    assert_eq!(rows, ["Möller/a.py", "Müller/a.py"]);
    let (rows, _) = grade(
        &folder.join("hyperlink.xlsx"),
        "--assignment",
        &folder.join("canvas-url/assignment.md"),
    );
    assert!(
        rows.len() == 2 && rows.iter().all(|name| !name.is_empty()),
        "{rows:?}"
    );
}
