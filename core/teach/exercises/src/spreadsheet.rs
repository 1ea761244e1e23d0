//! Reads the cells of an Excel (`.xlsx`) or OpenDocument (`.ods`) workbook as text.

mod ods;
mod package;
#[cfg(test)]
mod tests;
mod xlsx;

use package::Package;
use std::collections::BTreeMap;

/// Several times a gradebook of 2,000 students with 200 columns.
const TEXT_BYTES_MAX: usize = 16 << 20;
const TOO_LARGE: &str =
    "this spreadsheet is too large; save only the worksheet and the columns that you need";
const ZIP_MAGIC: &[u8] = b"PK\x03\x04";
/// Starts Office files from before 2007, and newer ones that have a password.
const COMPOUND_FILE_MAGIC: &[u8] = b"\xd0\xcf\x11\xe0";

/// One sheet of a workbook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Worksheet {
    pub name: String,
    /// Tab-separated values. Line numbers equal row numbers.
    pub text: String,
}

/// Whether a file starts like an office document. Its extension says little: Blackboard's `.xls`
/// files are text.
pub fn is_office_file(bytes: &[u8]) -> bool {
    bytes.starts_with(ZIP_MAGIC) || bytes.starts_with(COMPOUND_FILE_MAGIC)
}

/// The sheets that are neither hidden nor empty. There is at least one.
///
/// # Errors
/// Says what the file is instead, and what to do.
pub fn read_workbook(bytes: &[u8]) -> Result<Vec<Worksheet>, String> {
    read_with_formulas(bytes).map(|(sheets, _)| sheets)
}

/// A formula without a stored value, as libraries write them. Its cell reads as empty.
pub(crate) struct UncalculatedCell {
    pub(crate) sheet: String,
    /// Counted from 0, like `column`.
    pub(crate) row: usize,
    pub(crate) column: usize,
}

impl UncalculatedCell {
    pub(crate) fn error(&self) -> String {
        format!(
            "row {}: this spreadsheet's formulas have no stored values; open it in Excel or \
             LibreOffice, and save it again",
            self.row.saturating_add(1)
        )
    }
}

/// Like [`read_workbook`], with the first uncalculated cell of each column.
pub(crate) fn read_with_formulas(
    bytes: &[u8],
) -> Result<(Vec<Worksheet>, Vec<UncalculatedCell>), String> {
    read(bytes, WorkbookBuilder::default()).map(|workbook| (workbook.sheets, workbook.uncalculated))
}

/// Like [`read_workbook`], but each row ends with a cell for each of its hyperlinks whose address
/// `keeps_link` accepts.
///
/// # Errors
/// Says what the file is instead, and what to do.
pub fn read_workbook_with_links(
    bytes: &[u8],
    keeps_link: fn(&str) -> bool,
) -> Result<Vec<Worksheet>, String> {
    read(
        bytes,
        WorkbookBuilder {
            keeps_link: Some(keeps_link),
            ..WorkbookBuilder::default()
        },
    )
    .map(|workbook| workbook.sheets)
}

fn damaged<E>(_: E) -> String {
    "this spreadsheet is damaged; save it again, or as CSV".into()
}

fn read(bytes: &[u8], mut workbook: WorkbookBuilder) -> Result<WorkbookBuilder, String> {
    if bytes.starts_with(COMPOUND_FILE_MAGIC) {
        return Err(
            "this is an old Office file (.xls or .doc), or it has a password; save it as .xlsx or \
             CSV"
            .into(),
        );
    }
    let mut package = Package::open(bytes)?;
    if package
        .files
        .iter()
        .any(|(path, _)| xlsx::is_workbook_part(path))
    {
        xlsx::read(bytes, &mut package, &mut workbook)?;
    } else if package
        .read("mimetype")?
        .is_some_and(|media_type| media_type.starts_with(ods::MEDIA_TYPE))
    {
        ods::read(&mut package, &mut workbook)?;
    } else if package.contains("word/document.xml") || package.contains("content.xml") {
        return Err(
            "this is a word processor's file; copy its table into a spreadsheet or a text file"
                .into(),
        );
    } else {
        return Err(
            "this is an archive or an unsupported kind of spreadsheet; use an .xlsx, .ods or CSV \
             file"
                .into(),
        );
    }
    if workbook.sheets.is_empty() {
        let formula = workbook.uncalculated.first();
        Err(formula.map_or("this spreadsheet is empty".into(), UncalculatedCell::error))
    } else {
        Ok(workbook)
    }
}

/// Collects cells, and counts their size, since a small file can repeat a long text any number of
/// times.
#[derive(Default)]
struct WorkbookBuilder {
    sheets: Vec<Worksheet>,
    uncalculated: Vec<UncalculatedCell>,
    /// The first row with an uncalculated cell, for each column of the current sheet.
    uncalculated_rows: BTreeMap<usize, usize>,
    /// The current sheet's cells, by row and column, counted from 0.
    cells: BTreeMap<(usize, usize), String>,
    /// The addresses of the current sheet's hyperlinks, with their rows.
    links: Vec<(usize, String)>,
    /// Selects the hyperlinks to keep, by address. `None` keeps none.
    keeps_link: Option<fn(&str) -> bool>,
    /// The size of everything collected so far, in all sheets.
    reserved_bytes: usize,
}

impl WorkbookBuilder {
    /// Counts `bytes` towards [`TEXT_BYTES_MAX`], and fails if that limit is exceeded.
    fn reserve(&mut self, bytes: usize) -> Result<(), String> {
        self.reserved_bytes = self.reserved_bytes.saturating_add(bytes);
        if self.reserved_bytes > TEXT_BYTES_MAX {
            Err(TOO_LARGE.into())
        } else {
            Ok(())
        }
    }

    fn set_cell(&mut self, row: usize, column: usize, text: &str) -> Result<(), String> {
        // An entry of the map costs more than a short text, so each cell counts this much extra.
        const ENTRY_BYTES: usize = 8;
        let text = text
            .replace("\r\n", "\n")
            .replace(char::is_control, " ")
            .trim()
            .to_string();
        if !text.is_empty() {
            self.reserve(text.len() + ENTRY_BYTES)?;
            let text = if text.contains('"') {
                format!("\"{}\"", text.replace('"', "\"\""))
            } else {
                text
            };
            self.cells.insert((row, column), text);
        }
        Ok(())
    }

    fn add_uncalculated(&mut self, row: usize, column: usize) {
        self.uncalculated_rows.entry(column).or_insert(row);
    }

    fn add_link(&mut self, row: usize, address: &str) -> Result<(), String> {
        if self.keeps_link.is_some_and(|keeps| keeps(address)) {
            self.reserve(address.len())?;
            self.links.push((row, address.into()));
        }
        Ok(())
    }

    /// Adds the address of `HYPERLINK("address", "text")`. A long one is joined from several
    /// strings.
    fn add_formula_link(&mut self, row: usize, formula: &str) -> Result<(), String> {
        let Some(start) = formula.to_ascii_uppercase().find("HYPERLINK(") else {
            return Ok(());
        };
        let mut address = String::new();
        let mut parts = formula[start..].split('"').skip(1);
        address.extend(parts.next());
        while parts.next().is_some_and(|operator| operator.trim() == "&") {
            address.extend(parts.next());
        }
        self.add_link(row, &address)
    }

    fn finish_sheet(&mut self, name: String) -> Result<(), String> {
        for (column, row) in std::mem::take(&mut self.uncalculated_rows) {
            self.reserve(name.len())?;
            let sheet = name.clone();
            self.uncalculated
                .push(UncalculatedCell { sheet, row, column });
        }

        // Each hyperlink becomes a new cell at the end of its row.
        for (row, address) in std::mem::take(&mut self.links) {
            let last = self.cells.range((row, 0)..=(row, usize::MAX)).next_back();
            let free_column = last.map_or(0, |((_, column), _)| column.saturating_add(1));
            self.set_cell(row, free_column, &address)?;
        }

        // Empty cells are not stored, so add the line breaks and tabs that lead to each cell.
        let mut text = String::new();
        let mut last_row = 0;
        let mut last_column = 0;
        for ((row, column), cell) in std::mem::take(&mut self.cells) {
            let (lines, tabs) = if row == last_row {
                (0, column - last_column)
            } else {
                (row - last_row, column)
            };
            self.reserve(lines.saturating_add(tabs))?;
            text.extend(["\n".repeat(lines), "\t".repeat(tabs), cell]);
            last_row = row;
            last_column = column;
        }
        if !text.is_empty() {
            self.sheets.push(Worksheet { name, text });
        }
        Ok(())
    }
}
