use super::*;
use lightcone_labs::LABS;

const FILE: &str = r#"{"format": "lightcone-sheet/1", "title": "A/B <i>", "text": "{1:SA:=x} & more", "duplex": true,
    "tasks": [{"lab": "vector-clocks", "kind": "clocks", "points": 12}, {"lab": "vector-clocks", "kind": "relation"}]}"#;

fn handout(names: &str) -> Handout {
    let plan = Plan { names: names.into(), ..Plan::parse(FILE).expect("a plan") };
    assert_eq!(Plan::parse(&plan.to_json()).as_ref(), Ok(&plan));
    let mut handout = Handout::new(plan, LABS).expect("a handout");
    while handout.generate_next().expect("a sheet") {}
    handout
}

#[test]
fn a_sheet_depends_only_on_its_own_student() {
    let (class, alone) = (handout("Ada\nBob, 7\nCy;7"), handout("Bob, 7").key().rows);
    let rows = class.key().rows;
    assert_eq!((rows.len(), class.pages().len()), (6, 6));
    assert_eq!(rows[2..4], alone);
    assert_eq!(rows[2][1..], rows[4][1..]);
    assert_ne!(rows[0][4..], rows[2][4..]);
}

#[test]
fn names_are_read_as_people_and_spreadsheets_write_them() {
    let list = "\u{feff}sep=;\r\nName;Seed\r\n\"O\"\"Neil; Pat\";1\r\n;\r\nDoe, Jane, 2\r3\t李\t明\n4";
    let read: Vec<String> = students(list).expect("a list").iter().map(|s| format!("{}={}", s.name, s.seed)).collect();
    assert_eq!(read, ["O\"Neil; Pat=1", "Doe, Jane=2", "李, 明=3", "=4"]);
    for (list, error) in
        [("A\n\nA", "line 3: A is listed twice"), ("A;1,2E+11", "line 1: the seed"), ("A, -1", "line 1")]
    {
        assert!(students(list).is_err_and(|what| what.starts_with(error)), "{list}");
    }
}

#[test]
fn moodle_gets_the_answers_of_the_key_and_no_markup_from_the_text() {
    let handout = handout("Ada Lovelace, 7\nBob, 7");
    let (xml, key) = (handout.moodle(), handout.key());
    let gaps: Vec<&str> = xml.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0)).collect();
    assert_eq!(gaps.len(), 12);
    for (gap, answer) in gaps.iter().zip(key.rows.iter().flat_map(|row| &row[4..])) {
        assert_eq!(gap.split([':', '~']).find_map(|part| part.strip_prefix('=')), Some(answer.as_str()));
    }
    assert!(gaps[0].starts_with("2:SHORTANSWER:") && gaps[6].starts_with("1:MULTICHOICE:"));
    assert!(xml.contains("/A//B &lt;i&gt;/Task 1") && !xml.contains("Lovelace"));
}
