use super::*;
use crate::document::zip::zip;
use crate::sheet::{decode_class_list, parse_students};

fn archive(files: &[(&str, &str)]) -> Vec<u8> {
    zip(&files.iter().map(|(name, text)| (name.to_string(), text.to_string())).collect::<Vec<_>>())
}

/// A workbook with a hidden sheet, a cover sheet and these rows.
fn xlsx(strings: &str, rows: &str) -> Vec<u8> {
    let cover = r#"<worksheet><row><c t="inlineStr"><v>1</v><is><t>Networks</t></is></c></row></worksheet>"#;
    archive(&[
        (
            "xl/workbook.xml",
            r#"<workbook><sheet name="Old" state="hidden" r:id="a"/><sheet name="Cover" r:id="b"/>
            <sheet name="A &amp; B" r:id="c"/></workbook>"#,
        ),
        (
            "xl/_rels/workbook.xml.rels",
            r#"<r><Relationship Id="a" Target="1.xml"/><Relationship Id="b" Target="1.xml"/>
            <Relationship Id="c" Target="/xl/2.xml"/></r>"#,
        ),
        (
            "xl/styles.xml",
            r#"<s><numFmt numFmtId="164" formatCode="dd\.mm\.yy"/><numFmt numFmtId="165" formatCode="[Red]0&quot;d&quot;"/>
            <cellStyleXfs><xf numFmtId="14"/></cellStyleXfs>
            <cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="165"/></cellXfs></s>"#,
        ),
        ("xl/sharedStrings.xml", &format!("<sst>{strings}</sst>")),
        ("xl/1.xml", cover),
        ("xl/2.xml", &format!("<x:worksheet>{rows}</x:worksheet>")),
    ])
}

fn ods(rows: &str) -> Vec<u8> {
    archive(&[("mimetype", ods::MEDIA_TYPE), ("content.xml", &format!(r#"<t:table t:name="A">{rows}</t:table>"#))])
}

#[test]
fn excel_cells_keep_their_place_and_lose_their_markup() {
    let strings = "<si><t>Name</t></si><si><r><t>Zo&#235;</t></r><r><t> \"Z\"\nLi</t></r><rPh><t>zoe</t></rPh></si>";
    let rows = r#"<row r="2"><c r="B2" t="s"><v>0</v></c><c t="str"><f>A1</f><v>ID</v></c></row>
        <row><c r="A3" s="1"/><c t="s"><v>1</v></c><c s="2"><v>1.2345678E7</v></c>
        <c r="E3"><v>8.1999999999999993</v></c><c s="1"><v>36925.5</v></c></row>"#;
    let file = xlsx(strings, rows);
    let sheets = read_workbook(&file).expect("a workbook");
    assert_eq!(sheets.iter().map(|sheet| &sheet.name).collect::<Vec<_>>(), ["Cover", "A & B"]);
    assert_eq!(sheets[0].text, "Networks");
    assert_eq!(sheets[1].text, "\n\tName\tID\n\t\"Zoë \"\"Z\"\" Li\"\t12345678\t\t8.2\t2001-02-03");
    let list = decode_class_list(&file).expect("a list");
    assert!(list.notes[0].contains("only the worksheet “A & B”"), "{:?}", list.notes);
    let student = parse_students(&list.text).expect("a list").remove(0);
    assert_eq!((&*student.name, student.seed), ("Zoë \"Z\" Li", 12_345_678));
}

#[test]
fn repeated_cells_of_libreoffice_are_expanded_unless_they_are_empty() {
    let rows = r#"<t:table-row t:number-rows-repeated="2"><t:table-cell t:number-columns-repeated="2">
        <o:annotation><p>late</p></o:annotation><p>Bo<s/>Li</p></t:table-cell><t:covered-table-cell/>
        <t:table-cell o:value="7"/></t:table-row>
        <t:table-row t:number-rows-repeated="1048574"><t:table-cell t:number-columns-repeated="16384"/></t:table-row>"#;
    assert_eq!(read_workbook(&ods(rows)).expect("a workbook")[0].text, "Bo Li\tBo Li\t\t7\nBo Li\tBo Li\t\t7");
}

#[test]
fn other_files_get_one_sentence() {
    let long = format!("<si><t>{}</t></si>", "x".repeat(1 << 20));
    for (file, expected) in [
        (b"\xd0\xcf\x11\xe0\xa1\xb1".to_vec(), "save it as .xlsx or CSV"),
        (archive(&[("word/document.xml", "")]), "word processor"),
        (archive(&[("class.csv", "Bo")]), "an archive"),
        (ods(""), "empty"),
        (ods("")[..60].to_vec(), "damaged"),
        (xlsx("", r#"<c t="s"><v>3</v></c>"#), "damaged"),
        (xlsx("", r#"<row r="999999999"><c><v>3</v></c></row>"#), "too large"),
        (xlsx(&long, &r#"<c t="s"><v>0</v></c>"#.repeat(100)), "too large"),
    ] {
        assert!(read_workbook(&file).is_err_and(|error| error.contains(expected)), "{expected}");
    }
}
