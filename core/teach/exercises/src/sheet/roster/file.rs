//! Turns the file of a class list into text.

use super::RosterColumns;
use super::table::RosterTable;
use crate::spreadsheet::{UncalculatedCell, Worksheet, is_office_file, read_with_formulas};
use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use lightcone_base::decode::{DecodedText, decode};

const GZIP_MAGIC: &[u8] = b"\x1f\x8b";

/// The text of a class list that is a text file or a workbook.
///
/// # Errors
/// Says what the file seems to be, and what to do.
pub fn decode_class_list(bytes: &[u8]) -> Result<DecodedText, String> {
    if is_office_file(bytes) {
        let (sheets, uncalculated) = read_with_formulas(bytes)?;
        return select_worksheet(sheets, &uncalculated);
    }
    let decoded = decode(bytes)?;
    let start = decoded.text.trim_start();
    if start.starts_with('<') && start.contains("</") {
        return Err(
            "this is a web page or an XML file; open it as a spreadsheet, and save it as .xlsx or \
             CSV"
            .into(),
        );
    } else if start.starts_with(['[', '{']) && start.contains("\":") {
        return Err("this is a JSON file; export the class list as .xlsx or CSV".into());
    }
    // Only a guessed encoding gives a note.
    if decoded.notes.is_empty() || bytes.starts_with(GZIP_MAGIC) || is_mostly_utf8(bytes) {
        return Ok(decoded);
    }
    // Excel saves CSV in the system's code page, and does not say which.
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let encoding = detector.guess(None, Utf8Detection::Deny);
    let name = encoding.name().replace("windows", "Windows");
    Ok(DecodedText {
        text: encoding.decode_without_bom_handling(bytes).0.into(),
        notes: vec![format!("this file is not UTF-8 and was read as {name}")],
    })
}

/// The first sheet with a header for the names, since a cover sheet may come first.
fn select_worksheet(
    mut sheets: Vec<Worksheet>,
    uncalculated: &[UncalculatedCell],
) -> Result<DecodedText, String> {
    let has_students = |sheet: &Worksheet| {
        RosterTable::find(&sheet.text, &RosterColumns::default())
            .is_ok_and(|table| table.is_some_and(|t| t.has_names()))
    };
    let has_several = sheets.len() > 1;
    let selected = if has_several {
        sheets.iter().position(has_students)
    } else {
        None
    };
    let Worksheet { name, text } = sheets.swap_remove(selected.unwrap_or(0));
    let table = RosterTable::find(&text, &RosterColumns::default())
        .ok()
        .flatten();
    // Marks give neither names nor seeds.
    let is_mark = |column| {
        table
            .as_ref()
            .is_some_and(|table| table.has_marks_in(column))
    };
    let needed = uncalculated
        .iter()
        .filter(|cell| cell.sheet == name && !is_mark(cell.column));
    if let Some(cell) = needed.min_by_key(|cell| cell.row) {
        return Err(cell.error());
    }
    let note = format!("only the worksheet “{name}” was read; to use another one, save it as CSV");
    Ok(DecodedText {
        text,
        notes: Vec::from_iter(has_several.then_some(note)),
    })
}

/// Whether a few rows in another encoding were added to a UTF-8 file.
fn is_mostly_utf8(bytes: &[u8]) -> bool {
    let valid = bytes
        .utf8_chunks()
        .flat_map(|chunk| chunk.valid().chars())
        .filter(|c| !c.is_ascii())
        .count();
    valid > bytes.utf8_chunks().map(|chunk| chunk.invalid().len()).sum()
}
