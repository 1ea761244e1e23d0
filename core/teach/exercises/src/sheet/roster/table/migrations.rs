//! The seeds that the first format of sheets gave a class list with columns.
//!
//! A row keeps the seed that it would have in a plain list, unless that would be a mark, a date or
//! the like. Then it takes its seed from the student number or the name. This is decided row by
//! row, or else from the top of the list, so that an unusual row of a late student changes nobody
//! else's sheet.
//!
//! The seed that a row would have in a plain list is its *line seed*. A list of line seeds has one
//! entry per student, which is `None` if that seed is rejected.

use super::{Listed, RosterTable, cell};
use crate::sheet::roster::headers::{
    ColumnRole, is_grade_header, is_group_header, is_measurement_header, is_variant_header,
};
use crate::sheet::roster::{
    LEADING_ROWS, RosterColumns, StudentLine, is_email, is_number, seed_from_identity,
    seed_from_text,
};
use lightcone_base::table::CsvRow;
use std::collections::{BTreeMap, BTreeSet};

/// Under an unknown header, numbers up to this may be marks or groups.
const GRADE_MAX: u64 = 100;
/// The longest mark, such as "100.00 %". Longer text under "Note" is a remark.
const GRADE_BYTES_MAX: usize = 8;
/// Groups and variants are often dealt out in turn, so this many of them may look like row numbers.
const GROUPS_MAX: usize = 12;

/// The seed that a row has as a line of a plain list.
#[derive(Clone, Copy)]
struct LineSeed {
    value: u64,
    /// The column that holds the seed; `None` if the seed is a hash of the whole row.
    column: Option<usize>,
}

impl<'a> RosterTable<'a> {
    /// One seed for each student.
    pub(in crate::sheet::roster) fn first_format_seeds(
        &self,
        selected: &RosterColumns,
    ) -> Result<Vec<u64>, String> {
        let ids = self.id_columns(selected)?;
        let id = ids.first().copied();
        let listed = self.student_rows(&self.selected_name_columns(selected)?, id)?;
        if selected.seed.is_some() {
            return self.column_seeds(&listed, id);
        }
        let mut line_seeds = Vec::from_iter(listed.iter().map(|(row, _)| self.line_seed(row)));
        self.reject_other_numbers(&mut line_seeds);
        if line_seeds.iter().take(LEADING_ROWS).all(Option::is_none)
            || self.is_gradebook(&listed, &line_seeds)
        {
            line_seeds.fill(None);
        }
        if self.has_changing_groups() {
            for seed in &mut line_seeds {
                seed.take_if(|seed| seed.column.is_none());
            }
        }
        self.complete_seeds(&listed, &line_seeds, &ids)
    }

    pub(in crate::sheet::roster) fn first_id_header(
        &self,
        selected: &RosterColumns,
    ) -> Option<&str> {
        let ids = self.id_columns(selected).ok()?;
        Some(cell(&self.header, *ids.first()?))
    }

    /// The list as it was before marking, with tabs between its cells. `None` if it has no marks.
    pub(in crate::sheet::roster) fn without_marks(&self) -> Option<String> {
        let mut has_marks = false;
        let mut list = self.header.cells.join("\t");
        for row in &self.rows {
            let mut cells = row.cells.clone();
            for (header, text) in self.header.cells.iter().zip(&mut cells) {
                let is_grade = is_grade_header(header) && !is_variant_header(header);
                if is_grade && (1..=GRADE_BYTES_MAX).contains(&text.len()) && is_mark(text) {
                    text.clear();
                    has_marks = true;
                }
            }
            list += &format!("\n{}", cells.join("\t").replace('\n', " "));
        }
        has_marks.then_some(list)
    }

    /// Takes all seeds from the column `id`, or from the name where it is empty.
    fn column_seeds(
        &self,
        listed: &[Listed<'_, 'a>],
        id: Option<usize>,
    ) -> Result<Vec<u64>, String> {
        let login = self.login_column();
        let mut seen = BTreeSet::new();
        let mut repeated = BTreeSet::new();
        for (_, name) in listed {
            if !seen.insert(name) {
                repeated.insert(name);
            }
        }
        let seed = |(row, name): &Listed<'_, 'a>| {
            let login = if repeated.contains(name) { login } else { None };
            cell_seed(row, name, id, login)
        };
        listed.iter().map(seed).collect()
    }

    /// A row's line seed; `None` if it would be invalid, depend on a mark, or ignore a Seed column.
    fn line_seed(&self, row: &CsvRow<'_>) -> Option<LineSeed> {
        let line = StudentLine::parse(row.source).ok()?;
        if row.source.contains('\n') {
            return None;
        }
        // A plain list is not split at colons, so it would take such a row for a single name. If
        // so, the row has no line seed.
        let is_split_at_colons =
            row.cells.len() > 2 && row.source.matches(':').count() + 1 >= row.cells.len();
        if line.cells.len() == 1 && is_split_at_colons {
            return None;
        }
        let has_seed = self
            .roles
            .iter()
            .zip(&row.cells)
            .any(|(role, cell)| *role == Some(ColumnRole::Seed) && !cell.is_empty());
        let column = match line.seed_index {
            Some(0) => Some(row.cells.iter().position(|cell| !cell.is_empty())?),
            Some(_) => Some(row.cells.len() - 1),
            None if has_seed || self.grades(row).next().is_some() => return None,
            None => None,
        };
        let has_header = column.is_none_or(|column| column < self.roles.len());
        let value = line.first_format_seed().ok()?;
        has_header.then_some(LineSeed { value, column })
    }

    fn grades<'r>(&self, row: &'r CsvRow<'_>) -> impl Iterator<Item = &'r String> {
        let cells = self.header.cells.iter().zip(&row.cells);
        cells
            .filter(|(header, cell)| {
                (1..=GRADE_BYTES_MAX).contains(&cell.len()) && is_grade_header(header)
            })
            .map(|(_, cell)| cell)
    }

    /// Whether the first row, or at least two rows, have a mark and no line seed. A single mark
    /// below the first row may be a late student's.
    ///
    /// In a gradebook, a student without a mark will get one, which must not change the seed. So no
    /// row of a gradebook uses its line seed.
    fn is_gradebook(&self, listed: &[Listed<'_, 'a>], line_seeds: &[Option<LineSeed>]) -> bool {
        // Under an unknown header, a mark shows by its decimals.
        let is_decimal = |text: &String| is_number(text) && text.matches(['.', ',']).count() == 1;
        let has_mark = |row: &CsvRow<'_>| {
            self.grades(row).any(|text| is_mark(text)) || row.cells.last().is_some_and(is_decimal)
        };
        let mut marked =
            (0..listed.len()).filter(|&i| line_seeds[i].is_none() && has_mark(listed[i].0));
        let is_first_row_marked = marked.next() == Some(0);
        is_first_row_marked || marked.next().is_some()
    }

    /// Whether the text of a row would change with a student's group. That did not count in a list
    /// with addresses, which is a platform's export.
    fn has_changing_groups(&self) -> bool {
        let names = self.name_columns();
        let mut headers = self.header.cells.iter().enumerate();
        let has_address = |column| self.values(column).take(LEADING_ROWS).any(is_email);
        headers.any(|(column, header)| is_group_header(header) && !names.contains(&column))
            && !(0..self.roles.len()).any(has_address)
    }

    /// Removes the numbers that do not identify a student.
    fn reject_other_numbers(&self, line_seeds: &mut [Option<LineSeed>]) {
        // For each column that gives line seeds, the indices of those students and their numbers.
        let mut by_column = BTreeMap::<usize, (Vec<usize>, Vec<u64>)>::new();
        for (row, seed) in line_seeds.iter().enumerate() {
            if let Some(LineSeed {
                value,
                column: Some(column),
            }) = *seed
            {
                by_column.entry(column).or_default().extend([(row, value)]);
            }
        }
        for (column, (rows, numbers)) in by_column {
            for i in self.rejected_numbers(column, &numbers) {
                line_seeds[rows[i]] = None;
            }
        }
    }

    /// The indices of a column's numbers that are not seeds: a few exceptions, or all.
    fn rejected_numbers(&self, column: usize, numbers: &[u64]) -> Vec<usize> {
        let all = 0..numbers.len();
        let is_known = match self.roles[column] {
            Some(ColumnRole::Seed | ColumnRole::StudentNumber) => return Vec::new(),
            None if is_measurement_header(&self.header.cells[column]) => return all.collect(),
            role => role.is_some(),
        };
        let counts_rows = !is_known && numbers[0] == 1;
        let fits = |i: usize| {
            if counts_rows {
                numbers[i] == i as u64 + 1
            } else {
                is_known || numbers[i] > GRADE_MAX
            }
        };
        let mut seen = BTreeSet::new();
        let is_repeat: Vec<bool> = numbers.iter().map(|number| !seen.insert(number)).collect();
        let exceptions: Vec<usize> = all.clone().filter(|&i| is_repeat[i] || !fits(i)).collect();
        let are_groups = counts_rows
            && is_repeat
                .iter()
                .take(GROUPS_MAX + 1)
                .any(|is_repeat| *is_repeat);
        let starts_badly = exceptions.first().is_some_and(|&i| i <= LEADING_ROWS);
        if are_groups || starts_badly || 2 * exceptions.len() >= numbers.len() {
            all.collect()
        } else {
            exceptions
        }
    }

    /// Gives each row without a line seed the seed of its student number or name.
    fn complete_seeds(
        &self,
        listed: &[Listed<'_, 'a>],
        line_seeds: &[Option<LineSeed>],
        ids: &[usize],
    ) -> Result<Vec<u64>, String> {
        // Ignore the columns that are worse than the best one that the leading rows fill. A better
        // column that only later rows fill counts only for them.
        let is_used = |&id: &usize| {
            listed
                .iter()
                .take(LEADING_ROWS)
                .any(|(row, _)| !cell(row, id).is_empty())
        };
        let ids = ids
            .iter()
            .position(is_used)
            .map_or(ids, |last| &ids[..=last]);
        let login = self.login_column();
        let mut seen = BTreeSet::new();
        let mut seeds = Vec::new();
        for ((row, name), line_seed) in listed.iter().zip(line_seeds) {
            let is_namesake = !seen.insert(name);
            let login = if is_namesake { login } else { None };
            let id = ids.iter().copied().find(|&id| !cell(row, id).is_empty());
            let seed = match line_seed {
                Some(seed) => seed.value,
                None => cell_seed(row, name, id, login)?,
            };
            seeds.push(seed);
        }
        Ok(seeds)
    }
}

/// The seed from the column `id`, or else from the name and, for a namesake, the column `login`.
fn cell_seed(
    row: &CsvRow<'_>,
    name: &str,
    id: Option<usize>,
    login: Option<usize>,
) -> Result<u64, String> {
    match id.map_or("", |id| cell(row, id)) {
        "" => Ok(match login {
            Some(login) => seed_from_text(&format!("{name}, {}", cell(row, login))),
            None => seed_from_text(name),
        }),
        text => seed_from_identity(text).map_err(|error| format!("line {}: {error}", row.line)),
    }
}

fn is_mark(text: &str) -> bool {
    text.len() <= "A+".len() || text.contains(char::is_numeric)
}
