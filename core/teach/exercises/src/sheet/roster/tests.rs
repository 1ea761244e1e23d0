use super::*;

pub(super) fn format_roster(roster: &Roster) -> String {
    roster
        .students
        .iter()
        .map(|s| format!("{}={}", s.name, s.seed))
        .collect::<Vec<_>>()
        .join(" / ")
}

fn read_roster(list: &str) -> Roster {
    Roster::read(list, &RosterColumns::default()).expect(list)
}

#[test]
fn names_and_seeds_come_from_the_columns_with_those_headers() {
    let wide = format!(
        "Name,ID{}\nBo Li,501{1}\nCy Ng,502{1}",
        ",Quiz".repeat(90),
        ",10.00".repeat(90)
    );
    for list in [
        "First name,Last name,ID number,Email address,Course total (Real),Last downloaded from this course\n\
         Bo,Li,501,b@x.edu,8.00,1700000000\nCy,Ng,502,c@x.edu,-,1700000000",
        "Student,ID,Section,Score\n,,,Manual Posting\n  Points Possible,,,10.00\nBo Li,501,A,9.50\nCy Ng,502,A,",
        "Networks, winter term;;\nStudent;list\n;;\nName;Vorname;Matr.-Nr.;Note\nLi;Bo;501;1,3\nNg;Cy;502;2\nSumme;;1003;3",
        "NOM\tPRÉNOM\tN° étudiant\tGroupe\rLi\tBo\t501\t1\rNg\tCy\t502\t1",
        "Nombre,Apellido(s),Número de ID,Notas\nBo,Li,501.0,\"two\nlines\"\nCy,Ng,502,",
        "学号,姓名,成绩\n501,Bo Li,90\n学号,姓名,成绩\n502,Cy Ng,85",
        "| Name | Seed | Email |\n|---|---|---|\n| Bo Li | 501 | b@x.edu |\n| Cy Ng | 502 | c@x.edu |",
        "Bo Li,b@x.edu,501\nCy Ng,c@x.edu,502\n---\nTotal,,1003",
        &wide,
    ] {
        let roster = read_roster(list);
        assert_eq!(
            (format_roster(&roster).as_str(), roster.warnings.len()),
            ("Bo Li=501 / Cy Ng=502", 0),
            "{list}"
        );
    }
}

#[test]
fn further_languages_longer_headers_and_footers_are_understood() {
    for list in [
        "Vardas,Pavardė,ID numeris,Kurso suma\nBo,Li,501,8.00\nCy,Ng,502,-",
        "MSSV;Họ và tên;Lớp\n501;Bo Li;A\n502;Cy Ng;A",
        "Student's First Name,Student's Last Name,Preferred Name,University ID,Level\nBo,Li,B,501,2\nCy,Ng,C,502,2",
        "Vorname / First name;Nachname / Last name;Matrikelnummer / Student ID\nBo;Li;501\nCy;Ng;502",
        "Timestamp,Email,Your name,What is your student number?\n1/1 9:00,b@x,Bo Li,501\n1/1 9:01,c@x,Cy Ng,502",
        "Primer apellido;Segundo apellido;Nombre;DNI\nLi;;Bo;501\n;Ng;Cy;502",
        "\"First name\":\"Last name\":\"ID number\":Institution\nBo:Li:501:U\nCy:Ng:502:U",
        "Name;Vorname;Matrikelnummer\nGruppe A\nLi;Bo;501\nGruppe B\nNg;Cy;502\nendHISsheet",
        "ID,Name\n501,Bo Li\n502,Cy Ng\nRoom: 7\n,Printed on 1 May 2026",
        "Rolle,Name,Matrikelnummer\nMitglied,Bo Li,501\nMitglied,Cy Ng,502\nSumme,,1003",
        "Distributed Systems 2026\n\nBo Li <b@x.edu>,501\nCy Ng,502",
    ] {
        let roster = read_roster(list);
        assert_eq!(
            (format_roster(&roster).as_str(), roster.warnings.len()),
            ("Bo Li=501 / Cy Ng=502", 0),
            "{list}"
        );
    }
}

#[test]
fn rows_that_describe_assignments_are_skipped_and_named() {
    let students = "Li,Bo,b@x.edu,88.5\nNg,Cy,c@x.edu,70";
    let roster = read_roster(&format!(
        "Nazwisko,Imię,E-mail,Esej\nData,,,1 wrz\nPunkty,,,100\n{students}"
    ));
    assert_eq!(
        roster.students,
        read_roster("Bo Li,b@x.edu\nCy Ng,c@x.edu").students
    );
    assert!(
        roster
            .summary
            .is_some_and(|summary| summary.ends_with("; skipping lines 2 and 3"))
    );
    let roster = read_roster(&format!("Networks,,,Essay\nClass average,,,79\n{students}"));
    assert_eq!(
        roster.students,
        read_roster("Li Bo,b@x.edu\nNg Cy,c@x.edu").students
    );
}

#[test]
fn columns_without_a_header_are_chosen_by_number() {
    let list = "Li,Bo,501,8.5\nNg,Cy,502,7";
    assert!(parse_students(list).is_err());
    let columns = Roster::column_choices(list);
    let selected = RosterColumns {
        name: vec![columns[1].clone(), columns[0].clone()],
        seed: Some("column 3".into()),
    };
    assert_eq!(
        format_roster(&Roster::read(list, &selected).expect("a list")),
        "Bo Li=501 / Cy Ng=502"
    );
}

#[test]
fn a_code_page_is_recognised_and_other_files_are_refused() {
    for (bytes, expected) in [
        (
            &b"Nazwisko;Imi\xea\n\xafak;Micha\xb3"[..],
            Ok("Nazwisko;Imię\nŻak;Michał"),
        ),
        (
            b"Name\n\xa3ucja \xaf\xf3\xb3wi\xf1ska",
            Ok("Name\nŁucja Żółwińska"),
        ),
        (
            b"\xd4.\xc8.\xce.\n\xd1\xec\xe8\xf0\xed\xee\xe2\xe0 \xc0\xed\xed\xe0",
            Ok("Ф.И.О.\nСмирнова Анна"),
        ),
        (b"Name\nJ\xe4\xe4skel\xe4inen", Ok("Name\nJääskeläinen")),
        (
            b"\xd0\xd5\xc3\xfb\n\xcd\xf5\xd0\xa1\xc3\xf7\n\xc0\xee\xbd\xa8\xb9\xfa",
            Ok("姓名\n王小明\n李建国"),
        ),
        (
            b"\x8e\x81\x96\xbc\n\x93c\x92\x86\n\x8d\xb2\x93\xa1\x89\xd4\x8eq",
            Ok("氏名\n田中\n佐藤花子"),
        ),
        (b"<table><tr><td>Bo</td></tr></table>", Err("web page")),
        (b"[{\"name\": \"Bo\"}]", Err("JSON")),
    ] {
        match (decode_class_list(bytes), expected) {
            (Ok(decoded), Ok(text)) => assert_eq!(decoded.text, text),
            (Err(error), Err(part)) => assert!(error.contains(part), "{error}"),
            (found, _) => panic!("{found:?} instead of {expected:?}"),
        }
    }
}

#[test]
fn marks_are_never_seeds() {
    for list in [
        "Name,Points\nBo,170\nCy,120",
        "Name,Klausur\nBo,17\nCy,12",
        "Name,Alama\nBo,501\nCy,502",
        "Student Name,Final Grade\nBo,A-\nCy,B",
    ] {
        assert_eq!(
            read_roster(list).students,
            read_roster("Bo\nCy").students,
            "{list}"
        );
    }
}

#[test]
fn an_unknown_header_below_a_title_gives_names() {
    let roster = read_roster("Mtandao 2026,,\n,,\nJina,Ukoo,Namba\nBo,Li,501\nCy,Ng,502");
    assert_eq!(roster.students, read_roster("Bo Li\nCy Ng").students);
}

#[test]
fn a_shared_seed_and_a_possible_header_get_a_warning() {
    for list in [
        "Name,Seed\nBo,7\nCy,7",
        "Name,ID,Points\nBo,7,1\nCy,7,2",
        "\nBo,7\nCy,7",
    ] {
        assert_eq!(
            read_roster(list).warnings,
            ["line 3: Bo and Cy have the same seed, so they get the same sheet"]
        );
    }
    assert!(
        read_roster("Jina,Namba\nBo,1\nCy,2").warnings[0]
            .starts_with("line 1: “Jina, Namba” gets a sheet")
    );
    assert!(
        parse_students("Name,ID,Notes\nBo,1,\"open\nCy,2,")
            .is_err_and(|error| error.starts_with("line 2: a quotation"))
    );
}

#[test]
fn the_lecturer_can_choose_other_columns() {
    let list = "Jina,Ukoo,Namba,Alama\nBo,Li,5,9\nCy,Ng,6,9";
    let choose = |seed: &str| RosterColumns {
        name: vec!["ukoo".into(), "Jina".into()],
        seed: Some(seed.into()),
    };
    let roster = Roster::read(list, &choose("Namba")).expect("a list");
    assert_eq!(format_roster(&roster), "Li Bo=5 / Ng Cy=6");
    let summary =
        "line 1 is the header; using names from “Ukoo” and “Jina”, and seeds from “Namba”";
    assert_eq!(roster.summary.as_deref(), Some(summary));
    assert!(
        Roster::read(list, &choose("ID"))
            .is_err_and(|error| error.contains("no column “ID” (available: Jina,"))
    );
}

#[test]
fn late_students_with_unusual_rows_change_no_other_sheet() {
    let rows = ["Al,501,a@x,", "Bo,502,b@x,", "Cy,503,c@x,"];
    let long = "x".repeat(LINE_CHARS_MAX);
    for header in ["Remarks", "Notes", "Points", "Phone", "Seed"] {
        let read = |rows: &[&str]| {
            read_roster(&format!("Name,ID,Email,{header}\n{}", rows.join("\n"))).students
        };
        let before = read(&rows);
        for last in ["2031-03-04", "7", "late", "\"two\nlines\"", "x,y,9", &long] {
            let late = format!("Di,504,d@x,{last}");
            for position in usize::from(headers::is_grade_header(header))..=rows.len() {
                let mut after = read(&[&rows[..position], &[&late], &rows[position..]].concat());
                after.remove(position);
                assert_eq!(after, before, "{header}: {last} at {position}");
            }
        }
    }
}

#[test]
fn only_the_identity_gives_a_seed() {
    let seeds = |list: &str| Vec::from_iter(read_roster(list).students.iter().map(|s| s.seed));
    let by_address = ["b@x.edu", "c@x.edu"].map(seed_from_text);
    for (lists, expected) in [
        (
            [
                "Name,Email,Points\nBo,b@x.edu,\nCy,c@x.edu,",
                "Name,Email,Points,Bonus\nBo Li,B@x.edu,5,170\nCy,c@x.edu,3,120",
                "Nr,Name,Email,Group\n2,Bo,b@x.edu,A\n1,Cy,c@x.edu,B",
                "Bo <b@x.edu>\nCy, c@x.edu, late",
            ],
            by_address,
        ),
        (
            [
                "Name,ID,Email\nBo,501,b@x.edu\nCy,502,c@x.edu",
                "Name,ID,Email,Points\nBo,501,new@x.edu,5\nCy,502,c@x.edu,",
                "Nr,Name,University ID,Remarks\n1,Bo,501,ill\n2,Cy,502,",
                "Name,Seed,ID\nBo,501,7\nCy,-,502",
            ],
            [501, 502],
        ),
    ] {
        for list in lists {
            assert_eq!(seeds(list), expected, "{list}");
        }
    }
}

#[test]
fn a_date_in_a_plain_list_is_not_a_seed() {
    let roster = read_roster("Al,2001-04-19\nBo,502,20.4.2001");
    assert_eq!(
        format_roster(&roster),
        format!("Al={} / Bo=502", seed_from_text("Al"))
    );
    assert_eq!(
        roster.warnings,
        ["line 1: dates such as 2001-04-19 are not used as seeds"]
    );
}
