//! The seeds of the first format.

use super::tests::format_roster;
use super::*;

/// A list inside a file of the first format.
fn read_roster(list: &str) -> Roster {
    let columns = RosterColumns::default();
    let earlier = EarlierSeeds::of_original(list, &columns);
    Roster::read_keeping(list, &columns, &earlier).expect(list)
}

#[test]
fn further_headers_do_not_change_lists_that_were_read_correctly() {
    for list in [
        "Name,University ID,Total\nBo Li,501,8.5\nCy Ng,502,7",
        "Name,Student First Name,Student Last Name,Total\nBo Li,Bo,Li,8.5\nCy Ng,Cy,Ng,7",
        "Name,Legal Last Name,Total\nBo Li,Li,8.5\nCy Ng,Ng,7",
        "Nama Mahasiswa,NIM,Email,Total\nBo Li,501,b@x,8.5\nCy Ng,502,c@x,7",
    ] {
        assert_eq!(
            read_roster(list).students,
            read_roster("Bo Li\nCy Ng").students,
            "{list}"
        );
    }
    for list in [
        "Bo,Li,n/a\nCy,Ng,502\nDi,Wu,503",
        "Team 1\nTeam 2,5\nTeam 3,6",
        "Name,ID\nBo,1\nMark Date\nSpare 1",
        "Ime,Ten\nBo,Li\nCy,Ng",
    ] {
        assert_eq!(read_roster(list).students.len(), 3, "{list}");
    }
}

#[test]
fn seeds_from_student_numbers_names_and_seed_columns_stay_as_released() {
    let [both, with_address] = ["Bo, Li", "Bo, 501, b@x.edu"].map(seed_from_text);
    for (list, expected) in [
        ("First name,Last name\nBo,Li", format!("Bo Li={both}")),
        ("Name\nBo, Li", format!("Bo, Li={both}")),
        (
            "Name,ID,Email\nBo,501,b@x.edu",
            format!("Bo={with_address}"),
        ),
        (
            "ID,Name,Kennziffer\n1,Bo,7001\n2,Cy,7002",
            "Bo=7001 / Cy=7002".into(),
        ),
        ("ID,Name,Seed\n501,Bo,3\n502,Cy,", "Bo=3 / Cy=502".into()),
        ("Name,ID\nLi, Bo,501\nCy;502", "Li, Bo=501 / Cy=502".into()),
        (
            "Sid\nStudent, 2",
            format!("Sid={} / Student=2", seed_from_text("Sid")),
        ),
        (
            "Studentnummer;Voornaam;Tussenvoegsel;Achternaam\n1;Jan;van der;Berg\n2;Eva;;Smit",
            "Jan van der Berg=1 / Eva Smit=2".into(),
        ),
        (
            "identifier,name,seed\nAda Li,,1\nBo Ng,Bo,2",
            "Ada Li=1 / Bo=2".into(),
        ),
        (
            "Bo, 1\nNimi, 2\nAd, Li, 3",
            "Bo=1 / Nimi=2 / Ad, Li=3".into(),
        ),
    ] {
        assert_eq!(format_roster(&read_roster(list)), expected, "{list}");
    }
}

#[test]
fn repeated_or_missing_values_of_late_students_change_no_other_sheet() {
    for (list, late) in [
        (
            "Name,Kennziffer\nAl,7001\nBo,7002\nCy,7003",
            "Di,7003\nEd,5",
        ),
        ("Pos,Name\n1,Al\n2,Bo\n3,Cy", "9,Di"),
        (
            "Nr,Name,ID,Email\n1,Al,501,a@x\n2,Bo,502,b@x\n3,Cy,503,c@x",
            "3,Di,504,d@x",
        ),
        ("Name,Email,Points\nAl,a@x,1\nBo,b@x,2", "Bo,b2@x,"),
        ("Name,Seed,ID,Points\nAl,,501,1\nBo,,502,2", "Cy,9,503,3"),
        (
            "Name,ID,Email,Points\nAl,501,a@x,\nBo,502,b@x,2\nCy,503,c@x,3",
            "Di,504,d@x,\nEd,505,e@x,1",
        ),
        (
            "Name,ID,Email,Since\nAl,501,a@x,",
            "Bo,502,b@x,1.3.2031\nCy,503,c@x,2.3.2031",
        ),
        ("Jina,Ukoo,Namba\nBo,Li,501\nCy,Ng,502", "Di,,"),
    ] {
        assert!(
            read_roster(&format!("{list}\n{late}"))
                .students
                .starts_with(&read_roster(list).students),
            "{list}"
        );
    }
}

#[test]
fn groups_dates_and_namesakes_keep_their_seeds() {
    let hashed = |text| seed_from_text(text).to_string();
    for (list, expected) in [
        (
            "Name,ID,Group\nAl,501,A\nBo,502,B",
            "Al=501 / Bo=502".into(),
        ),
        (
            "Name,ID,Email,Groups\nAl,501,a@x,A",
            format!("Al={}", hashed("Al, 501, a@x, A")),
        ),
        ("Al,2001-04-19", format!("Al={}", hashed("Al, 2001-04-19"))),
        ("Nr,Name\n1,Al\n2,Al", "Al=1 / Al=2".into()),
    ] {
        assert_eq!(format_roster(&read_roster(list)), expected, "{list}");
    }
}

#[test]
fn a_list_that_is_marked_later_keeps_the_seeds_or_is_refused() {
    let columns = RosterColumns::default();
    let read = |list, earlier: &EarlierSeeds| {
        Roster::read_keeping(list, &columns, earlier).map(|roster| roster.students)
    };
    let [own, numbered] = [
        [
            "Name,Email,Points\nAl,a@x,\nBo,b@x,",
            "Name,Email,Points\nAl,a@x,5\nBo,b@x,3",
        ],
        [
            "Name,ID,Email,Points\nAl,501,a@x,\nBo,502,b@x,",
            "Name,ID,Email,Points\nAl,501,a@x,5\nBo,502,b@x,3",
        ],
    ];
    for [before, after] in [own, numbered] {
        for (original, later) in [(before, after), (after, before)] {
            let kept = EarlierSeeds::of_original(original, &columns);
            assert_eq!(read(later, &kept), read(original, &kept), "{original}");
        }
    }
    // These files do not have their list.
    let pending = EarlierSeeds::Pending;
    assert_eq!(read(own[1], &pending), Ok(read_roster(own[0]).students));
    assert!(read(numbered[1], &pending).is_err_and(|error| error.contains("choose “ID”")));
}
