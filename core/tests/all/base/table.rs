use lightcone_base::table::*;

#[test]
fn spreadsheets_show_formulas_and_accents_as_text() {
    let row = ["=A(1,2)", "+1", "-x", "@y", "\tz", "a=ü"].map(String::from);
    assert_eq!(
        csv([row].iter()),
        "\u{feff}\"'=A(1,2)\",'+1,'-x,'@y,\"'\tz\",a=ü\n"
    );
}

#[test]
fn cells_with_commas_or_quotes_are_quoted() {
    let rows = vec![["a,b", "c \"d\""].map(String::from).to_vec()];
    let table = TextTable {
        columns: ["x", "y"].map(String::from).to_vec(),
        rows,
        ..TextTable::default()
    };
    assert_eq!(table.csv(), "x,y\n\"a,b\",\"c \"\"d\"\"\"\n");
}

#[test]
fn no_separator_turns_a_part_of_a_cell_into_a_formula() {
    assert_eq!(
        csv_line(&["Eve;=1+1;".into(), "5".into()]),
        "\"Eve;=1+1;\",5\n"
    );
    for text in ["Eve;=1+1;", "a\t@b", "a;\"=1\"", ";+1", "=1;-2"] {
        let file = csv_line(&[text, text, text].map(String::from));
        for delimiter in *b",;\t" {
            let cells = read_csv(&file, delimiter).remove(0).cells;
            assert!(
                cells
                    .iter()
                    .all(|cell| !cell.starts_with(['=', '+', '-', '@'])),
                "{cells:?}"
            );
        }
    }
}

#[test]
fn rows_have_their_line_numbers() {
    let rows = read_csv("a;b\r\n\r\n;;\r\n\"c\r\nd\"; ü ;\r\n;e", b';');
    let read: Vec<_> = rows
        .iter()
        .map(|row| (row.line, row.source, row.cells.join("|")))
        .collect();
    assert_eq!(
        read,
        [
            (1, "a;b", "a|b".into()),
            (4, "\"c\r\nd\"; ü ;", "c\r\nd|ü".into()),
            (6, ";e", "|e".into())
        ]
    );
}
