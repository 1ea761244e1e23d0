use super::*;
use crate::document::zip::zip;
use crate::sheet::{decode_class_list, parse_students};

const HYPERLINKS: &str = r#"<hyperlinks><hyperlink ref="A1" location="x=1"/><hyperlink ref="A2" location="B7"/></hyperlinks>"#;

fn archive(files: &[(&str, &str)]) -> Vec<u8> {
    zip(&files
        .iter()
        .map(|(name, text)| (name.to_string(), text.to_string()))
        .collect::<Vec<_>>())
}

/// A workbook with a hidden sheet, a cover sheet and these rows.
fn xlsx(strings: &str, rows: &str) -> Vec<u8> {
    let cover = r#"<worksheet><sheetData><row><c t="inlineStr"><v>1</v><is><t>Networks</t></is></c></row></sheetData></worksheet>"#;
    archive(&[
        (
            "_rels/.rels",
            r#"<Relationships><Relationship Type="/relationships/officeDocument" Target="xl/workbook.xml"/></Relationships>"#,
        ),
        (
            "xl/workbook.xml",
            r#"<workbook><sheet name="Old" state="hidden" r:id="a"/><sheet name="Cover" r:id="b"/>
            <sheet name="A &amp; B" r:id="c"/></workbook>"#,
        ),
        (
            "xl/_rels/workbook.xml.rels",
            r#"<Relationships><Relationship Id="a" Type="/worksheet" Target="1.xml"/>
            <Relationship Id="b" Type="/worksheet" Target="1.xml"/>
            <Relationship Id="c" Type="/worksheet" Target="/xl/2.xml"/></Relationships>"#,
        ),
        (
            "xl/styles.xml",
            r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode="dd\.mm\.yy"/>
            <numFmt numFmtId="165" formatCode="[Red]0&quot;d&quot;"/></numFmts>
            <cellStyleXfs><xf numFmtId="14"/></cellStyleXfs>
            <cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="165"/>
            <xf numFmtId="31"/><xf numFmtId="20"/></cellXfs></styleSheet>"#,
        ),
        ("xl/sharedStrings.xml", &format!("<sst>{strings}</sst>")),
        ("xl/1.xml", cover),
        (
            "xl/2.xml",
            &format!("<x:worksheet><x:sheetData>{rows}</x:sheetData>{HYPERLINKS}</x:worksheet>"),
        ),
    ])
}

fn ods(rows: &str) -> Vec<u8> {
    archive(&[
        ("mimetype", ods::MEDIA_TYPE),
        (
            "content.xml",
            &format!(r#"<t:table t:name="A">{rows}</t:table>"#),
        ),
    ])
}

#[test]
fn excel_cells_keep_their_place_and_lose_their_markup() {
    let strings = "<si><t>Name</t></si><si><r><t>Zo&#235;</t></r><r><t xml:space='preserve'> \"Z\"\nLi</t></r><rPh><t>zoe</t></rPh></si>";
    let rows = r#"<row r="2"><c r="B2" t="s"><v>0</v></c><c t="str"><f>A1</f><v>ID</v></c></row>
        <row><c r="A3" s="1"/><c t="s"><v>1</v></c><c s="2"><v>1.2345678E7</v></c>
        <c r="E3"><v>8.1999999999999993</v></c><c s="1"><v>36925.5</v></c></row>"#;
    let file = xlsx(strings, rows);
    let sheets = read_workbook(&file).expect("a workbook");
    assert_eq!(
        sheets.iter().map(|sheet| &sheet.name).collect::<Vec<_>>(),
        ["Cover", "A & B"]
    );
    assert_eq!(sheets[0].text, "Networks");
    assert_eq!(
        sheets[1].text,
        "\n\tName\tID\n\t\"Zoë \"\"Z\"\" Li\"\t12345678\t\t8.2\t2001-02-03"
    );
    let list = decode_class_list(&file).expect("a list");
    assert!(
        list.notes[0].contains("only the worksheet “A & B”"),
        "{:?}",
        list.notes
    );
    let student = parse_students(&list.text).expect("a list").remove(0);
    assert_eq!((&*student.name, student.seed), ("Zoë \"Z\" Li", 12_345_678));
}

#[test]
fn repeated_cells_of_libreoffice_are_expanded_unless_they_are_empty() {
    let rows = r#"<t:table-row t:number-rows-repeated="2"><t:table-cell t:number-columns-repeated="2">
        <o:annotation><p>late</p></o:annotation><p>Bo<s/>Li</p></t:table-cell><t:covered-table-cell/>
        <t:table-cell o:value="7"/></t:table-row>
        <t:table-row t:number-rows-repeated="1048574"><t:table-cell t:number-columns-repeated="16384"/></t:table-row>"#;
    assert_eq!(
        read_workbook(&ods(rows)).expect("a workbook")[0].text,
        "Bo Li\tBo Li\t\t7\nBo Li\tBo Li\t\t7"
    );
}

#[test]
fn other_files_get_one_sentence() {
    let long = format!("<si><t>{}</t></si>", "x".repeat(1 << 20));
    for (file, expected) in [
        (
            b"\xd0\xcf\x11\xe0\xa1\xb1".to_vec(),
            "save it as .xlsx or CSV",
        ),
        (archive(&[("word/document.xml", "")]), "word processor"),
        (archive(&[("class.csv", "Bo")]), "an archive"),
        (ods(""), "empty"),
        (ods("")[..60].to_vec(), "damaged"),
        (xlsx("", r#"<c t="s"><v>3</v></c>"#), "damaged"),
        (
            xlsx("", r#"<row r="999999999"><c><v>3</v></c></row>"#),
            "damaged",
        ),
        (
            xlsx(
                "",
                &(1..1_100)
                    .map(|row| format!(r#"<c r="XFD{row}"><v>3</v></c>"#))
                    .collect::<String>(),
            ),
            "too large",
        ),
        (
            archive(&[
                ("xl/workbook.xml", ""),
                ("xl/styles.xml", &format!("{long}{}", "<xf/>".repeat(999))),
            ]),
            "too large",
        ),
        (
            xlsx(&long, &r#"<c t="s"><v>0</v></c>"#.repeat(100)),
            "too large",
        ),
    ] {
        assert!(
            read_workbook(&file).is_err_and(|error| error.contains(expected)),
            "{expected}"
        );
    }
}

#[test]
fn escapes_dates_and_long_numbers_are_read() {
    for (cell, expected) in [
        (r#"<c t="s"><v>0</v></c>"#, "Bo Li Ng _x0041_"),
        (r#"<c s="3"><v>37000</v></c>"#, "2001-04-19"),
        (r#"<c s="4"><v>0.375</v></c>"#, "0.375"),
        ("<c><v>2026123456789012</v></c>", "2026123456789012"),
        ("<c><v>1.23456789012345E+17</v></c>", "1.23456789012345E+17"),
    ] {
        let file = xlsx(
            "<si><t>Bo_x000B_Li_x000D_\nNg _x005F_x0041_</t></si>",
            &format!("<row>{cell}</row>"),
        );
        assert_eq!(read_workbook(&file).expect(cell)[1].text, expected);
    }
}

#[test]
fn hyperlinks_are_added_to_their_rows_on_request() {
    let excel = r#"<row><c><v>7</v></c></row><row><c><f>HYPERLINK("x" &amp; "=2","8")</f><v>8</v></c></row>"#;
    let libreoffice = r#"<t:table-row><t:table-cell><p><a l:href="x=1">7</a></p></t:table-cell></t:table-row>
        <t:table-row><t:table-cell t:formula='of:=HYPERLINK("x=2";"8")'><p>8</p></t:table-cell></t:table-row>"#;
    let last_text = |sheets: Result<Vec<Worksheet>, String>| {
        sheets.expect("a workbook").pop().expect("a sheet").text
    };
    for file in [xlsx("", excel), ods(libreoffice)] {
        assert_eq!(
            last_text(read_workbook_with_links(&file, |address| address.contains('='))),
            "7\tx=1\n8\tx=2"
        );
        assert_eq!(last_text(read_workbook(&file)), "7\n8");
    }
}

#[test]
fn a_class_list_needs_the_values_of_its_formulas_except_for_marks() {
    let text = |text: &str| format!(r#"<c t="str"><v>{text}</v></c>"#);
    let list = |header, cell| {
        let [name, header, student] = ["Name", header, "Bo"].map(text);
        xlsx(
            "",
            &format!("<row>{name}{header}</row><row>{student}{cell}</row>"),
        )
    };
    let open_list = |content| {
        ods(&format!(
            "<t:table-row><t:table-cell><t:p>Bo</t:p></t:table-cell>\
             <t:table-cell t:formula='of:=C1'>{content}</t:table-cell></t:table-row>"
        ))
    };
    for file in [
        list("Seed", "<c><f>1+2</f><v/></c>"),
        list("ID", "<c><f>1+2</f></c>"),
        open_list(""),
    ] {
        assert!(decode_class_list(&file).is_err_and(|error| error.contains("no stored values")));
    }
    for file in [
        list("Points", "<c><f>1+2</f><v/></c>"),
        list("Seed", r#"<c t="str"><f>C1</f><v></v></c>"#),
        open_list("<t:p/>"),
    ] {
        assert!(decode_class_list(&file).unwrap().text.ends_with("Bo"));
    }
}
