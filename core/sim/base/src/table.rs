//! Text tables and CSV.

use csv_core::{ReadFieldResult, ReaderBuilder};

/// A spreadsheet runs a cell that starts with one of these.
const FORMULA_PREFIXES: [char; 4] = ['=', '+', '-', '@'];
/// Where a spreadsheet may end a cell, besides at commas.
const OTHER_SEPARATORS: [char; 4] = [';', '\t', '\n', '\r'];

/// A text table that summarises a run or part of one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextTable {
    pub title: String,
    /// One-sentence caption.
    pub says: String,
    pub columns: Vec<String>,
    /// Rows, each with a cell for each column.
    pub rows: Vec<Vec<String>>,
}

impl TextTable {
    /// The table as CSV, with a header row.
    pub fn csv(&self) -> String {
        csv([&self.columns].into_iter().chain(&self.rows))
    }
}

/// A CSV file. Excel reads UTF-8 only after a byte order mark; plain ASCII gets none, since the
/// mark confuses simple scripts.
pub fn csv(rows: impl Iterator<Item = impl AsRef<[String]>>) -> String {
    let text: String = rows.map(|cells| csv_line(cells.as_ref())).collect();
    if text.is_ascii() {
        text
    } else {
        format!("\u{feff}{text}")
    }
}

/// A line of CSV (RFC 4180, with a plain line end). An apostrophe keeps a spreadsheet from running
/// a cell as a formula.
pub fn csv_line(cells: &[String]) -> String {
    let escaped: Vec<String> = cells
        .iter()
        .enumerate()
        .map(|(column, text)| escape_csv_cell(column, text))
        .collect();
    escaped.join(",") + "\n"
}

fn escape_csv_cell(column: usize, cell: &str) -> String {
    let mut text = if column == 0 {
        cell.to_string()
    } else {
        escape_inner_formulas(cell)
    };
    if text.starts_with(FORMULA_PREFIXES) || text.starts_with(['\t', '\r']) {
        text = format!("'{text}");
    }
    if text.contains([',', '"']) || text.contains(OTHER_SEPARATORS) {
        text = format!("\"{}\"", text.replace('"', "\"\""));
    }
    text
}

/// A spreadsheet that splits at semicolons or tabs honours only the first cell's quotes, because
/// the others start in the middle of what it takes for a cell. In those, any separator may begin a
/// formula.
fn escape_inner_formulas(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for part in text.split_inclusive(OTHER_SEPARATORS) {
        if !escaped.is_empty() && part.trim_start_matches('"').starts_with(FORMULA_PREFIXES) {
            escaped.push('\'');
        }
        escaped += part;
    }
    escaped
}

/// A row of a CSV file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CsvRow<'a> {
    /// The line on which it starts, counted from 1.
    pub line: usize,
    /// The row as it is in the file. A quoted cell may span several lines.
    pub source: &'a str,
    /// Without surrounding spaces, and without the empty cells at the end.
    pub cells: Vec<String>,
}

/// Reads the rows of a CSV file, leaving out the empty ones.
pub fn read_csv(text: &str, delimiter: u8) -> Vec<CsvRow<'_>> {
    let mut reader = ReaderBuilder::new().delimiter(delimiter).build();
    let mut rows = Vec::new();
    let mut cells = Vec::new();
    let mut cell = vec![0; text.len() + 1];
    let mut start = 0;
    let mut end = 0;
    let mut filled = 0;
    let mut line = 1;
    // The first byte of the previous row, up to which the lines have been counted.
    let mut counted_bytes = 0;
    loop {
        let (result, read, written) =
            reader.read_field(&text.as_bytes()[end..], &mut cell[filled..]);
        end += read;
        filled += written;
        let record_end = match result {
            ReadFieldResult::InputEmpty => continue,
            ReadFieldResult::Field { record_end } => record_end,
            ReadFieldResult::End | ReadFieldResult::OutputFull => return rows,
        };
        cells.push(
            String::from_utf8_lossy(&cell[..std::mem::take(&mut filled)])
                .trim()
                .to_string(),
        );
        if record_end {
            let source = text[start..end].trim_start_matches(['\r', '\n']);
            let skipped = &text[counted_bytes..end - source.len()];
            line += skipped.matches(['\r', '\n']).count() - skipped.matches("\r\n").count();
            counted_bytes = end - source.len();
            start = end;
            cells.truncate(
                cells
                    .iter()
                    .rposition(|cell| !cell.is_empty())
                    .map_or(0, |last| last + 1),
            );
            if !cells.is_empty() {
                let source = source.trim_end_matches(['\r', '\n']);
                rows.push(CsvRow {
                    line,
                    source,
                    cells: std::mem::take(&mut cells),
                });
            }
        }
    }
}
