//! Finds the delimiter and the header row of a class list.

use super::headers::{
    ColumnRole, column_role, is_ambiguous_header, is_certain_header, is_placeholder,
    is_summary_row, likely_column_role,
};
use super::table::cell;
use super::{LEADING_ROWS, RosterColumns, is_email, is_number_or_email};
use lightcone_base::table::{CsvRow, read_csv};
use std::cmp::Reverse;

/// The most rows that may precede the header. This is more than registrars put above a list.
const TITLE_ROWS_MAX: usize = 20;
/// Narrower lists are typed by hand, and need a known header to count as tables.
pub(super) const TABLE_COLUMNS_MIN: usize = 3;

/// A class list, split into its header and the rows below.
pub(super) struct SplitList<'a> {
    pub header: CsvRow<'a>,
    /// The rows below the header.
    pub rows: Vec<CsvRow<'a>>,
    /// Whether there are rows above the header.
    pub has_title: bool,
}

impl<'a> SplitList<'a> {
    /// Takes `rows[i]` as the header, and drops the rows above it.
    fn at(mut rows: Vec<CsvRow<'a>>, i: usize) -> SplitList<'a> {
        let header = rows
            .drain(..=i)
            .next_back()
            .expect("the header is one of the rows");
        SplitList {
            header,
            rows,
            has_title: i > 0,
        }
    }

    /// Gives a list without a header the headers "Column 1", "Column 2" and so on.
    fn numbered(rows: Vec<CsvRow<'a>>) -> SplitList<'a> {
        let width = rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
        let cells = (1..=width)
            .map(|number| format!("Column {number}"))
            .collect();
        SplitList {
            header: CsvRow {
                line: 0,
                source: "",
                cells,
            },
            rows,
            has_title: false,
        }
    }
}

pub(super) fn header_position(row: &CsvRow<'_>, header: &str) -> Option<usize> {
    row.cells
        .iter()
        .position(|cell| cell.to_lowercase() == header.trim().to_lowercase())
}

fn likely_roles(row: &CsvRow<'_>) -> Vec<ColumnRole> {
    row.cells
        .iter()
        .filter_map(|cell| likely_column_role(cell))
        .collect()
}

fn is_wider_than_above(rows: &[CsvRow<'_>], i: usize) -> bool {
    let width = rows[i].cells.len();
    rows[..i].iter().all(|above| above.cells.len() < width)
}

fn has_data(row: &CsvRow<'_>) -> bool {
    row.cells.iter().any(|cell| is_number_or_email(cell))
}

/// Splits a list into rows, without the `sep=` line that tells Excel the delimiter.
fn read_rows(list: &str, delimiter: u8) -> Vec<CsvRow<'_>> {
    let mut rows = read_csv(list, delimiter);
    rows.retain(|row| !row.source.starts_with("sep="));
    rows
}

/// The rows, split at the delimiter that most of them have.
fn read_rows_without_header(list: &str) -> Vec<CsvRow<'_>> {
    let splits = |rows: &Vec<CsvRow<'_>>| rows.iter().filter(|row| row.cells.len() > 1).count();
    b",;\t"
        .iter()
        .map(|&delimiter| read_rows(list, delimiter))
        .max_by_key(splits)
        .unwrap_or_default()
}

/// The names by which the columns of a list without a header can be chosen.
pub(super) fn numbered_headers(list: &str) -> Vec<String> {
    SplitList::numbered(read_rows_without_header(list))
        .header
        .cells
}

/// Splits a list at its header, or numbers its columns if it has none. `None` for a plain list.
pub(super) fn split_at_header<'a>(
    list: &'a str,
    selected: &RosterColumns,
) -> Result<Option<SplitList<'a>>, String> {
    if let Some(split) = split_at_known_header(list, selected).or_else(|| split_at_colons(list)) {
        return Ok(Some(split));
    }
    let mut rows = read_rows_without_header(list);
    if let Some(i) = average_above_students(&rows) {
        return Ok(Some(SplitList::numbered(rows.split_off(i + 1))));
    }
    if let Some(i) = (0..rows.len().min(TITLE_ROWS_MAX + 1)).find(|&i| is_unknown_header(&rows, i))
    {
        return Ok(Some(SplitList::at(rows, i)));
    }

    // The list has no header. It is still a table if the user has chosen a column by its number.
    let Some(header) = selected.name.iter().chain(&selected.seed).next() else {
        return Ok(None);
    };
    let split = SplitList::numbered(rows);
    match header_position(&split.header, header) {
        Some(_) => Ok(Some(split)),
        None => Err(format!(
            "there is no header with the column “{header}”; name columns as in “Column 1”"
        )),
    }
}

/// Finds the delimiter and the row that give the most known headers.
fn split_at_known_header<'a>(list: &'a str, selected: &RosterColumns) -> Option<SplitList<'a>> {
    let candidate = |delimiter: u8| {
        let rows = read_rows(list, delimiter);
        let scores = (0..rows.len().min(TITLE_ROWS_MAX + 1))
            .map(|i| (header_score(&rows, i, selected), Reverse(i)));
        let (score, Reverse(i)) = scores.max().filter(|(score, _)| *score > 0)?;
        // Among equal scores, prefer the earlier line, then the delimiter that gives more cells.
        let rank = (score, Reverse(rows[i].line), rows[i].cells.len());
        Some((rank, i, rows))
    };
    // The tab is always tried, for lists with a single column.
    let is_possible = |byte: &u8| *byte == b'\t' || list.as_bytes().contains(byte);
    let delimiters = b"|,;\t".iter().copied().filter(is_possible);
    let (_, i, rows) = delimiters
        .filter_map(candidate)
        .max_by_key(|(rank, ..)| *rank)?;
    Some(SplitList::at(rows, i))
}

/// The number of recognised headers in `rows[i]`, or 0 if the row may be a student or a title.
fn header_score(rows: &[CsvRow<'_>], i: usize, selected: &RosterColumns) -> usize {
    let row = &rows[i];

    // Count the columns that the user has named, and those with a known header.
    let selected_headers = selected.name.iter().chain(&selected.seed);
    let named = selected_headers
        .filter(|header| header_position(row, header).is_some())
        .count();
    let known = row
        .cells
        .iter()
        .filter(|cell| column_role(cell).is_some())
        .count();

    let is_widest_yet = is_wider_than_above(rows, i);
    let is_certain = row
        .cells
        .iter()
        .any(|cell| is_certain_header(cell) && (i == 0 || !is_ambiguous_header(cell)));
    let is_header = if named > 0 || is_certain {
        true
    } else if has_data(row) {
        false
    } else if known == 1 && row.cells.iter().any(|cell| is_ambiguous_header(cell)) {
        // One ambiguous word is a header only in a table whose next row has data.
        is_widest_yet && row.cells.len() > 1 && rows.get(i + 1).is_some_and(has_data)
    } else {
        known > 1 || is_widest_yet
    };

    // A row without known headers may still have likely ones, such as those in other languages.
    let roles = likely_roles(row);
    let is_likely_header = match roles[..] {
        [role] => i == 0 && role == ColumnRole::FullName && known == 0,
        // Words of up to three letters may also be names, so a row of only those is no header.
        _ if row.cells.iter().all(|cell| cell.len() <= 3) => false,
        _ => roles.len() > 1 && (is_widest_yet || row.cells.len() >= TABLE_COLUMNS_MIN),
    };

    let has_known_words = is_header && known + named > 0;
    let has_likely_words = is_likely_header && !has_data(row);
    if has_known_words || has_likely_words {
        roles.len() + named * row.cells.len()
    } else {
        0
    }
}

/// Splits a list whose delimiter is the colon, which Moodle offers. Its first row must be a header.
fn split_at_colons(list: &str) -> Option<SplitList<'_>> {
    let rows = read_rows(list, b':');
    let header = rows.first()?;
    let is_header = header.cells.len() >= TABLE_COLUMNS_MIN
        && !has_data(header)
        && likely_roles(header).len() > 1;
    is_header.then(|| SplitList::at(rows, 0))
}

/// Whether `rows[i]` has a word above a column of numbers or addresses, and only titles above
/// itself.
fn is_unknown_header(rows: &[CsvRow<'_>], i: usize) -> bool {
    let row = &rows[i];
    let below = &rows[i + 1..];
    // A late student may not have a number yet, so allow missing values below the leading rows.
    let fits = |(i, text): (usize, &str)| {
        let is_missing = text.is_empty() || is_placeholder(text);
        is_number_or_email(text) || (i >= LEADING_ROWS && is_missing)
    };
    let heads_data = |(column, header): (usize, &String)| {
        header.contains(char::is_alphabetic)
            && !header.contains(char::is_numeric)
            && !is_placeholder(header)
            && below
                .iter()
                .map(|row| cell(row, column))
                .enumerate()
                .all(fits)
    };
    row.cells.len() >= TABLE_COLUMNS_MIN
        && below.len() > 1
        && !has_data(row)
        && is_wider_than_above(rows, i)
        && row.cells.iter().enumerate().any(heads_data)
}

/// The row of a gradebook's average, if all addresses are below it. The rows above describe the
/// assignments.
fn average_above_students(rows: &[CsvRow<'_>]) -> Option<usize> {
    let has_email = |row: &CsvRow<'_>| row.cells.iter().any(|cell| is_email(cell));
    let first = rows.iter().position(has_email)?;
    let follows_average = first > 1 && is_summary_row(cell(&rows[first - 1], 0));
    (follows_average && rows[first..].iter().all(has_email)).then(|| first - 1)
}
