use super::*;
use lightcone_labs::LABS;

const SHEET_JSON: &str = r#"{"format": "lightcone-sheet/2", "seed": 5, "title": "A/B <i>", "text": "{1:SA:=x} & more", "duplex": true,
    "tasks": [{"lab": "vector-clocks", "kind": "clocks", "points": 12}, {"lab": "vector-clocks", "kind": "relation"}]}"#;

fn generate_sheets(names: &str) -> ClassSheets {
    let spec = SheetSpec {
        names: names.into(),
        ..SheetSpec::parse(SHEET_JSON).expect("a plan")
    };
    assert_eq!(SheetSpec::parse(&spec.to_json()).as_ref(), Ok(&spec));
    let mut sheets = ClassSheets::new(spec, LABS).expect("a handout");
    while sheets.generate_next().expect("a sheet") {}
    sheets
}

#[test]
fn a_sheet_depends_only_on_its_own_student() {
    let class = generate_sheets("Ada\nBob, 7\nCy;7");
    let alone = generate_sheets("Bob, 7").key().rows;
    let rows = class.key().rows;
    assert_eq!((rows.len(), class.pages().len()), (6, 6));
    assert_eq!(rows[2..4], alone);
    assert_eq!(rows[2][1..], rows[4][1..]);
    assert_ne!(rows[0][4..], rows[2][4..]);
}

#[test]
fn a_new_sheet_says_nothing_about_older_ones() {
    for list in [
        "Student,ID,SIS User ID,SIS Login ID,Section,Quiz 1 (77),Current Score\n  \
         Points Possible,,,,,10.00,(read only)\n\"Li, Bo\",501,9001,bli,A,9.50,95\n\
         \"Ng, Cy\",502,9002,cng,A,7.00,70",
        "Name,Email,Group\nBo Li,b@x.edu,1\nCy Ng,c@x.edu,2",
    ] {
        let spec = SheetSpec {
            names: list.into(),
            ..SheetSpec::parse(SHEET_JSON).expect("a plan")
        };
        let roster = spec.roster().expect(list);
        let summary = roster.summary.expect(list);
        assert_eq!((roster.students.len(), roster.warnings), (2, Vec::new()));
        for word in ["older", "earlier", "--"] {
            assert!(!summary.contains(word), "{summary}");
        }
    }
}

#[test]
fn names_are_read_as_people_and_spreadsheets_write_them() {
    let list =
        "\u{feff}sep=;\r\nName;Seed\r\n\"O\"\"Neil; Pat\";1\r\n;\r\nDoe, Jane, 2\r3\t李\t明\n4";
    let read: Vec<String> = parse_students(list)
        .expect("a list")
        .iter()
        .map(|s| format!("{}={}", s.name, s.seed))
        .collect();
    assert_eq!(read, ["O\"Neil; Pat=1", "Doe, Jane=2", "李, 明=3", "=4"]);
    for (list, error) in [
        ("A\n\nA", "line 3: A is listed twice"),
        ("A;1,2E+11", "line 1: the seed"),
        ("A, -1", "line 1"),
    ] {
        assert!(
            parse_students(list).is_err_and(|message| message.starts_with(error)),
            "{list}"
        );
    }
}

#[test]
fn moodle_gets_the_answers_of_the_key_and_no_markup_from_the_text() {
    let sheets = generate_sheets("Ada Lovelace, 7\nBob, 7");
    let xml = sheets.moodle();
    let key = sheets.key();
    let gaps: Vec<&str> = xml
        .split('{')
        .skip(1)
        .filter_map(|rest| Some(rest.split_once('}')?.0))
        .collect();
    assert_eq!(gaps.len(), 12);
    for (gap, answer) in gaps.iter().zip(key.rows.iter().flat_map(|row| &row[4..])) {
        assert_eq!(
            gap.split([':', '~'])
                .find_map(|part| part.strip_prefix('=')),
            Some(answer.as_str())
        );
    }
    assert!(gaps[0].starts_with("2:SHORTANSWER:") && gaps[6].starts_with("1:MULTICHOICE:"));
    assert!(xml.contains("/A//B &lt;i&gt;/Task 1") && !xml.contains("Lovelace"));
}

fn cut_sheets() -> ClassSheets {
    let file = r#"{"format": "lightcone-sheet/1", "seed": 0, "names": ["Ada, 7654321", "Bob, 7654322"],
        "tasks": [{"lab": "vector-clocks", "kind": "cut", "points": 9}, {"lab": "vector-clocks", "kind": "clocks"}]}"#;
    let mut sheets =
        ClassSheets::new(SheetSpec::parse(file).expect("a plan"), LABS).expect("a handout");
    while sheets.generate_next().expect("a sheet") {}
    sheets
}

/// The texts between each `start` and the next `end`.
fn texts_between<'a>(text: &'a str, start: &str, end: &str) -> Vec<&'a str> {
    text.split(start)
        .skip(1)
        .filter_map(|rest| Some(rest.split_once(end)?.0))
        .collect()
}

#[test]
fn the_width_of_a_gap_in_moodle_says_nothing_about_its_answer() {
    let xml = cut_sheets().moodle();
    let gaps = texts_between(&xml, ":SHORTANSWER:", "}");
    assert!(
        gaps.iter().any(|gap| gap.starts_with("=consistent"))
            && gaps.iter().any(|gap| gap.starts_with("=m"))
    );
    for gap in gaps {
        assert_eq!(
            gap.split('~')
                .map(|answer| answer.trim_start_matches('=').len())
                .max(),
            Some(24),
            "{gap}"
        );
    }
    assert!(!xml.contains("765432"));
}

#[test]
fn canvas_finds_the_gaps_every_spelling_and_the_points_but_no_student_number() {
    let bytes = cut_sheets().qti();
    let archive = rawzip::ZipArchive::from_slice(&bytes).expect("an archive");
    let mut entries = archive.entries();
    let mut all = String::new();
    while let Some(entry) = entries.next_entry().expect("an entry") {
        let data = archive.get_entry(entry.wayfinder()).expect("its data");
        all +=
            &std::io::read_to_string(flate2::read::DeflateDecoder::new(data.data())).expect("text");
    }
    assert!(!all.contains("765432") && !String::from_utf8_lossy(&bytes).contains("765432"));
    assert_eq!(
        texts_between(&all, r#"<weight identifier="points" value=""#, "\""),
        ["9", "9", "6", "6"]
    );
    let bodies = texts_between(&all, "<itemBody>", "</itemBody>");
    assert_eq!(bodies.len(), 4);
    for body in bodies {
        assert_eq!(
            texts_between(body, "</p><div>", "</div>")
                .concat()
                .matches("<textEntryInteraction")
                .count(),
            6
        );
    }
    for response in texts_between(&all, "<responseDeclaration", "</responseDeclaration>") {
        assert_eq!(
            texts_between(response, "<value>", "<"),
            texts_between(response, "mapKey=\"", "\"")
        );
    }
}

/// Ada's answers to each task of a file, without the task's number and points.
fn answers(format: u8, tasks: &[&str]) -> Result<Vec<Vec<String>>, String> {
    let tasks = tasks.join(",").replace("LAB", r#""lab": "vector-clocks""#);
    let file = format!(
        r#"{{"format": "lightcone-sheet/{format}", "seed": 5, "names": ["Ada"], "tasks": [{tasks}]}}"#
    );
    // As in the page, the sheet is stored and read again.
    let stored = SheetSpec::parse(&file).expect("a plan").to_json();
    let mut sheets = ClassSheets::new(SheetSpec::parse(&stored).expect("a plan"), LABS)?;
    sheets.generate_next()?;
    Ok(Vec::from_iter(
        sheets.key().rows.iter().map(|row| row[4..].to_vec()),
    ))
}

#[test]
fn a_task_keeps_its_exercises_when_another_is_inserted() {
    let [clocks, cut] = [r#"{LAB, "kind": "clocks"}"#, r#"{LAB, "kind": "cut"}"#];
    assert_eq!(
        answers(2, &[clocks]).unwrap()[0],
        answers(2, &[cut, clocks]).unwrap()[1]
    );
    // In the first format, a task's id was its position.
    let first = r#"{LAB, "kind": "clocks", "id": 1}"#;
    assert_eq!(
        answers(1, &[clocks]).unwrap()[0],
        answers(1, &[cut, first]).unwrap()[1]
    );

    let refused = answers(2, &[clocks, clocks]).unwrap_err();
    assert!(
        refused.starts_with("task 2: it would repeat task 1"),
        "{refused}"
    );
    let alike = answers(2, &[clocks, first]).unwrap();
    assert_ne!(alike[0], alike[1]);
}
