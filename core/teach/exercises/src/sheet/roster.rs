//! Reads a class list: typed, pasted from a spreadsheet, or exported from a learning platform.
//!
//! A *table* has columns, which are read by their headers. A *plain list* has one student per line.
//! A student's *identity* is the best that the list has of a seed, a student number, an address and
//! a name. It alone gives their *seed*, which determines their sheet. *Data* is a number or an email
//! address, which can be neither a name nor a usual header.

mod file;
mod header_row;
mod headers;
mod migrations;
#[cfg(test)]
mod migrations_tests;
mod table;
#[cfg(test)]
mod tests;

pub use file::decode_class_list;
pub use migrations::EarlierSeeds;

use header_row::{TABLE_COLUMNS_MIN, numbered_headers};
use lightcone_base::random::{Purpose, random_u64};
use lightcone_base::table::read_csv;
use std::collections::{BTreeMap, BTreeSet};
use table::RosterTable;

const STUDENTS_MAX: usize = 2_000;
/// Anything longer is not one student's name.
const LINE_CHARS_MAX: usize = 300;
/// This many students at the top show what a column holds. Later rows may differ without affecting
/// the others.
const LEADING_ROWS: usize = 2;

/// Someone who gets a sheet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Student {
    /// The name to print. Empty if the student is to write it on the sheet.
    pub name: String,
    pub seed: u64,
}

/// A student as the list has them.
struct Entry {
    /// Counted from 1.
    line: usize,
    name: String,
    identity: String,
}

impl Entry {
    fn seed(&self) -> Result<u64, String> {
        seed_from_identity(&self.identity).map_err(|error| format!("line {}: {error}", self.line))
    }
}

/// The columns that the lecturer has chosen, by header. The others are chosen automatically.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RosterColumns {
    /// The parts of the name, in the order in which they are printed.
    pub name: Vec<String>,
    pub seed: Option<String>,
}

/// A class list, and how it was read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    pub students: Vec<Student>,
    /// The columns to choose from; empty for a plain list of names and seeds.
    pub headers: Vec<String>,
    /// Says which line is the header and which columns were used, unless that is obvious.
    pub summary: Option<String>,
    pub warnings: Vec<String>,
}

/// The students of a list whose columns are chosen automatically.
///
/// # Errors
/// Names the line that is wrong.
pub fn parse_students(list: &str) -> Result<Vec<Student>, String> {
    Roster::read(list, &RosterColumns::default()).map(|roster| roster.students)
}

impl Roster {
    /// Reads a table by its headers, or else one student per line.
    ///
    /// # Errors
    /// Names the line that is wrong, or the chosen column that is missing.
    pub fn read(list: &str, selected: &RosterColumns) -> Result<Roster, String> {
        Roster::read_keeping(list, selected, &EarlierSeeds::default())
    }

    pub(super) fn read_keeping(
        list: &str,
        selected: &RosterColumns,
        earlier: &EarlierSeeds,
    ) -> Result<Roster, String> {
        let list = normalise_lines(list);
        let mut roster = Roster::default();
        let entries = roster.read_entries(&list, selected)?;
        let seeds = earlier.seeds(&list, selected, &entries, &mut roster)?;
        roster.add_students(entries, seeds)?;
        Ok(roster)
    }

    /// Finds the students, and notes how they were read.
    fn read_entries(&mut self, list: &str, selected: &RosterColumns) -> Result<Vec<Entry>, String> {
        Ok(match RosterTable::find(list, selected)? {
            Some(table) if table.is_plain(selected) => {
                let line = table.header_line();
                self.summary = table
                    .has_title()
                    .then(|| format!("the list starts after the header in line {line}"));
                parse_plain_list(list, line, &mut self.warnings)?
            }
            Some(table) => table.entries(selected, self)?,
            None => {
                let mut entries = parse_plain_list(list, 0, &mut self.warnings)?;
                match first_line_without_data(list) {
                    Some((line, text)) if is_title(&text, line, &entries) => {
                        entries.retain(|entry| entry.line != line);
                        self.summary =
                            Some(format!("the list starts after the title in line {line}"));
                    }
                    Some((line, text)) => self.warnings.push(format!(
                        "line {line}: “{text}” gets a sheet; if it is a title or a header, delete \
                         it"
                    )),
                    None => {}
                }
                let headers = numbered_headers(list);
                if headers.len() >= TABLE_COLUMNS_MIN {
                    self.headers = headers;
                }
                entries
            }
        })
    }

    /// The columns to choose from when [`Roster::read`] fails, since other columns may work.
    pub fn column_choices(list: &str) -> Vec<String> {
        let list = normalise_lines(list);
        let table = RosterTable::find(&list, &RosterColumns::default())
            .ok()
            .flatten();
        let headers = table.map_or_else(|| numbered_headers(&list), |table| table.headers());
        if headers.len() > 1 {
            headers
        } else {
            Vec::new()
        }
    }

    fn add_students(&mut self, entries: Vec<Entry>, seeds: Vec<u64>) -> Result<(), String> {
        let mut listed = BTreeSet::new();
        let mut first_with_seed = BTreeMap::new();
        let mut seed_warnings = Vec::new();
        for (Entry { line, name, .. }, seed) in entries.into_iter().zip(seeds) {
            if self.students.len() == STUDENTS_MAX {
                return Err(format!(
                    "line {line}: the list can have at most {STUDENTS_MAX} names"
                ));
            }
            if !name.is_empty() {
                if !listed.insert((name.clone(), seed)) {
                    return Err(format!(
                        "line {line}: {name} is listed twice; give each a different seed"
                    ));
                }
                let first = first_with_seed.entry(seed).or_insert_with(|| name.clone());
                if *first != name {
                    seed_warnings.push(format!(
                        "line {line}: {first} and {name} have the same seed, so they get the same \
                         sheet"
                    ));
                }
            }
            self.students.push(Student { name, seed });
        }

        if let Some(first) = seed_warnings.first() {
            self.warnings.push(match seed_warnings.len() - 1 {
                0 => first.clone(),
                more => format!("{first} (and {more} more like this)"),
            });
        }
        Ok(())
    }
}

fn normalise_lines(list: &str) -> String {
    list.trim_start_matches('\u{feff}')
        .replace("\r\n", "\n")
        .replace('\r', "\n")
}

/// One student, read without regard to any header.
struct StudentLine {
    /// The cells that are not empty.
    cells: Vec<String>,
    /// The index of the seed: the last cell if it is a number, or else the first.
    seed_index: Option<usize>,
}

impl StudentLine {
    fn parse(text: &str) -> Result<StudentLine, String> {
        if text.chars().nth(LINE_CHARS_MAX).is_some() {
            return Err(format!(
                "this is longer than {LINE_CHARS_MAX} characters; put each name on its own line"
            ));
        }

        // The delimiter is the first of tab, semicolon and comma that occurs outside quotes.
        let separates = |byte: &u8| {
            text.split('"')
                .step_by(2)
                .any(|unquoted| unquoted.as_bytes().contains(byte))
        };
        let delimiter = b"\t;,".iter().copied().find(separates).unwrap_or(b'\t');
        // Setting up a CSV reader takes much longer than splitting a line, so use one only if the
        // line has quotes.
        let mut cells: Vec<String> = if text.contains('"') {
            read_csv(text, delimiter)
                .into_iter()
                .flat_map(|row| row.cells)
                .collect()
        } else {
            text.split(char::from(delimiter))
                .map(|cell| cell.trim().into())
                .collect()
        };
        cells.retain(|cell| !cell.is_empty());

        let people = cells
            .iter()
            .filter(|cell| name_before_address(cell).is_some());
        if people.count() > 1 {
            return Err("this line has several people; put each name on its own line".into());
        }
        let ends = [cells.len().saturating_sub(1), 0];
        let seed_index = ends
            .into_iter()
            .find(|&i| cells.get(i).is_some_and(|cell| is_number(cell)));
        Ok(StudentLine { cells, seed_index })
    }

    /// If a date beside a name stands in the seed's place, returns it and looks for the seed in the
    /// other cells.
    fn skip_date(&mut self) -> Option<String> {
        let seed_cell = &self.cells[self.seed_index?];
        if !is_date(seed_cell) || self.name().is_empty() {
            return None;
        }
        let date = seed_cell.clone();

        let others = || (0..self.cells.len()).filter(|&i| !is_date(&self.cells[i]));
        self.seed_index = [others().next_back(), others().next()]
            .into_iter()
            .flatten()
            .find(|&i| is_number(&self.cells[i]));
        Some(date)
    }

    fn identity(&self) -> String {
        if let Some(i) = self.seed_index {
            return self.cells[i].clone();
        }
        let mut words = self
            .cells
            .iter()
            .flat_map(|cell| cell.split([' ', '<', '>']));
        let address = words.find(|word| is_email(word));
        address.map_or_else(|| self.name(), str::to_lowercase)
    }

    /// The name to print. It omits numbers and addresses, unless an address is all there is.
    fn name(&self) -> String {
        let texts = self
            .cells
            .iter()
            .map(String::as_str)
            .filter(|cell| !is_number(cell));
        let texts = texts.map(|cell| name_before_address(cell).unwrap_or(cell));
        let (addresses, names): (Vec<&str>, Vec<&str>) = texts.partition(|cell| is_email(cell));
        if names.is_empty() { addresses } else { names }.join(", ")
    }
}

/// Reads one student per line, after the first `skipped` lines.
fn parse_plain_list(
    list: &str,
    skipped: usize,
    warnings: &mut Vec<String>,
) -> Result<Vec<Entry>, String> {
    let mut entries = Vec::new();
    let mut date_warning = None;
    for (text, number) in list.lines().zip(1..).skip(skipped) {
        let locate = |error: String| format!("line {number}: {error}");
        let mut line = StudentLine::parse(text).map_err(locate)?;
        if let Some(date) = line.skip_date() {
            date_warning.get_or_insert_with(|| {
                locate(format!("dates such as {date} are not used as seeds"))
            });
        }

        let is_header = || {
            text.starts_with("sep=")
                || line
                    .cells
                    .iter()
                    .any(|cell| headers::is_certain_header(cell))
        };
        let name = line.name();
        if text.contains(char::is_alphanumeric)
            && !headers::is_summary_row(&name)
            && !(entries.is_empty() && is_header())
        {
            entries.push(Entry {
                line: number,
                name,
                identity: line.identity(),
            });
        }
    }
    warnings.extend(date_warning);
    Ok(entries)
}

/// Whether the text in `line` reads like a title, unlike the names in the other lines.
fn is_title(text: &str, line: usize, entries: &[Entry]) -> bool {
    headers::is_label(text)
        && entries
            .iter()
            .all(|entry| entry.line == line || !headers::is_label(&entry.name))
}

/// The number and text of the first line, if only that has neither a number nor an address. It may
/// still be a student.
fn first_line_without_data(list: &str) -> Option<(usize, String)> {
    let lines = list
        .lines()
        .zip(1..)
        .filter_map(|(text, number)| Some((StudentLine::parse(text).ok()?, text, number)));
    let mut lines =
        lines.filter(|(line, text, _)| !line.cells.is_empty() && !text.starts_with("sep="));
    let has_data = |line: &StudentLine| line.cells.iter().any(|cell| is_number_or_email(cell));
    let (first, _, number) = lines.next()?;
    if has_data(&first) {
        return None;
    }
    let others_have_data: Vec<bool> = lines.map(|(line, ..)| has_data(&line)).collect();
    let is_exception = others_have_data.len() > 1 && !others_have_data.contains(&false);
    is_exception.then(|| (number, first.name()))
}

/// A whole number is its own seed, and any other identity is hashed.
fn seed_from_identity(text: &str) -> Result<u64, String> {
    // A number such as 1,2E+11 has lost digits in a spreadsheet, while 12-345-678 is an id like any
    // text.
    if is_number(text) && (text.contains('E') || !text[1..].contains('-')) {
        let whole = [".0", ".00", ",0", ",00"]
            .iter()
            .find_map(|zeros| text.strip_suffix(zeros));
        return parse_seed(whole.unwrap_or(text));
    }
    let digits = text.replace(char::is_whitespace, "");
    Ok(digits.parse().unwrap_or_else(|_| seed_from_text(text)))
}

/// Hashes a text to a seed of at most eight digits.
fn seed_from_text(text: &str) -> u64 {
    text.chars().fold(0, |hash, c| {
        random_u64(hash, Purpose::Explore, c.into(), 0, 0)
    }) % 100_000_000
}

fn parse_seed(cell: &str) -> Result<u64, String> {
    cell.parse()
        .map_err(|_| format!("the seed {cell} is not a whole number of up to 19 digits"))
}

/// Whether a cell is a number, including the forms in which spreadsheets round long ones, such as
/// `1.23E+11`.
fn is_number(cell: &str) -> bool {
    cell.chars()
        .all(|c| c.is_ascii_digit() || "+-.,E".contains(c))
        && cell.contains(char::is_numeric)
}

/// Whether a cell is like 2001-04-19 or 19.4.2001.
fn is_date(cell: &str) -> bool {
    let lengths: Vec<usize> = cell.split(['-', '.']).map(str::len).collect();
    is_number(cell) && matches!(lengths[..], [4, 1 | 2, 1 | 2] | [1 | 2, 1 | 2, 2 | 4])
}

fn is_email(cell: &str) -> bool {
    !cell.contains(' ')
        && cell
            .split_once('@')
            .is_some_and(|(user, host)| !user.is_empty() && !host.is_empty())
}

/// The name in a mail program's `Ada Lovelace <ada@example.edu>`.
fn name_before_address(cell: &str) -> Option<&str> {
    let (name, address) = cell.strip_suffix('>')?.rsplit_once('<')?;
    Some(name.trim()).filter(|name| !name.is_empty() && is_email(address))
}

/// Whether a cell can be neither a name nor a usual header.
fn is_number_or_email(cell: &str) -> bool {
    is_number(cell) || is_email(cell)
}
