//! Reads a list of students: typed, pasted from a spreadsheet, or exported as CSV.

use csv_core::{ReadFieldResult, ReaderBuilder};
use lightcone_base::random::{Purpose, draw};

const STUDENTS_MAX: usize = 2_000;
const LINE_CHARS_MAX: usize = 300;
/// A first line with one of these cells is a header.
const HEADERS: [&str; 8] = ["name", "names", "first name", "last name", "full name", "surname", "student", "seed"];

/// Someone who gets a sheet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Student {
    /// Empty if the student is to write it on the sheet.
    pub name: String,
    pub seed: u64,
}

/// Reads one student per line. A number in the first or last cell is the seed. Otherwise the seed follows from the
/// name, so that editing the list changes nobody else's sheet.
///
/// # Errors
/// Names the line that is wrong.
pub fn students(list: &str) -> Result<Vec<Student>, String> {
    let mut students: Vec<Student> = Vec::new();
    let mut readers = [b'\t', b';', b','].map(|byte| (char::from(byte), ReaderBuilder::new().delimiter(byte).build()));
    for (line, number) in list.trim_start_matches('\u{feff}').replace("\r\n", "\n").split(['\n', '\r']).zip(1..) {
        let wrong = |what: String| format!("line {number}: {what}");
        if line.chars().nth(LINE_CHARS_MAX).is_some() {
            return Err(wrong(format!(
                "this is longer than {LINE_CHARS_MAX} characters; put each name on its own line"
            )));
        }
        let separates = |delimiter: char| line.split('"').step_by(2).any(|unquoted| unquoted.contains(delimiter));
        let reader = readers.iter().position(|(delimiter, _)| separates(*delimiter)).unwrap_or(0);
        let mut cells = cells(&mut readers[reader].1, line);
        let is_header =
            line.starts_with("sep=") || cells.iter().any(|cell| HEADERS.contains(&cell.to_lowercase().as_str()));
        if cells.is_empty() || students.is_empty() && is_header {
            continue;
        }
        let is_number = |i: &usize| {
            cells[*i].chars().all(|c| c.is_ascii_digit() || "+-.,E".contains(c)) && cells[*i].contains(char::is_numeric)
        };
        let seed = [cells.len() - 1, 0].into_iter().find(is_number).map(|i| cells.remove(i));
        let name = cells.join(", ");
        let seed = match seed {
            Some(seed) => {
                seed.parse().map_err(|_| wrong(format!("the seed {seed} is not a whole number of up to 19 digits")))?
            }
            None => name.chars().fold(0, |hash, c| draw(hash, Purpose::Explore, c.into(), 0, 0)) % 100_000_000,
        };
        let student = Student { name, seed };
        if !student.name.is_empty() && students.contains(&student) {
            return Err(wrong(format!("{} is listed twice; give each a different seed", student.name)));
        }
        if students.len() == STUDENTS_MAX {
            return Err(wrong(format!("the list can have at most {STUDENTS_MAX} names")));
        }
        students.push(student);
    }
    Ok(students)
}

/// The cells of a line that are not empty.
fn cells(reader: &mut csv_core::Reader, line: &str) -> Vec<String> {
    reader.reset();
    let (mut rest, mut cell, mut filled, mut cells) = (line.as_bytes(), vec![0; line.len() + 1], 0, Vec::new());
    loop {
        let (result, read, written) = reader.read_field(rest, &mut cell[filled..]);
        (rest, filled) = (&rest[read..], filled + written);
        match result {
            ReadFieldResult::InputEmpty => {}
            ReadFieldResult::Field { .. } => {
                let text = String::from_utf8_lossy(&cell[..std::mem::take(&mut filled)]).trim().to_string();
                cells.extend((!text.is_empty()).then_some(text));
            }
            ReadFieldResult::End | ReadFieldResult::OutputFull => return cells,
        }
    }
}
