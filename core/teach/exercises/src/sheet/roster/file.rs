//! Turns the file of a class list into text.

use super::RosterColumns;
use super::table::RosterTable;
use crate::spreadsheet::{UncalculatedCell, Worksheet, is_office_file, read_with_formulas};
use lightcone_base::decode::{DecodedText, decode};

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
    Ok(decoded)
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
