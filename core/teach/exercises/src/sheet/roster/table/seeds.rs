//! The seeds of a class list with columns.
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
    ColumnRole, is_certain_header, is_grade_header, is_group_header, is_measurement_header,
    is_variant_header,
};
use crate::sheet::roster::{
    LEADING_ROWS, StudentLine, is_email, is_number, parse_seed, seed_from_text,
};
use lightcone_base::table::CsvRow;
use std::collections::{BTreeMap, BTreeSet};

/// Under an unknown header, numbers up to this may be marks or groups.
const GRADE_MAX: u64 = 100;
/// The longest mark, such as "100.00 %". Longer text under "Note" is a remark.
const GRADE_BYTES_MAX: usize = 8;
/// Groups and variants are often dealt out in turn, so this many of them may look like row numbers.
const GROUPS_MAX: usize = 12;

pub(super) struct Seeds {
    /// One seed for each student.
    pub values: Vec<u64>,
    /// Completes "seeds from".
    pub source: String,
    pub warnings: Vec<String>,
}

/// The seed that a row has as a line of a plain list.
#[derive(Clone, Copy)]
struct LineSeed {
    value: u64,
    /// The column that holds the seed; `None` if the seed is a hash of the whole row.
    column: Option<usize>,
}

impl<'a> RosterTable<'a> {
    /// Takes all seeds from the column `id`, or from the name where it is empty.
    pub(super) fn column_seeds(
        &self,
        listed: &[Listed<'_, 'a>],
        id: Option<usize>,
    ) -> Result<Seeds, String> {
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
        let values = listed.iter().map(seed).collect::<Result<_, _>>()?;
        Ok(Seeds {
            values,
            source: self.describe_id(id),
            warnings: Vec::new(),
        })
    }

    /// The seeds of a list whose seed column the lecturer has not chosen. `ids` are the columns
    /// with seeds or student numbers, the best one first.
    pub(super) fn automatic_seeds(
        &self,
        listed: &[Listed<'_, 'a>],
        ids: &[usize],
    ) -> Result<Seeds, String> {
        let id = ids.first().copied();
        let mut line_seeds: Vec<Option<LineSeed>> =
            listed.iter().map(|(row, _)| self.line_seed(row)).collect();
        let mut warnings = self.reject_other_numbers(&mut line_seeds, id);
        if line_seeds.iter().take(LEADING_ROWS).all(Option::is_none)
            || self.is_gradebook(listed, &line_seeds)
        {
            line_seeds.fill(None);
        }
        warnings.extend(self.reject_texts_with_group(&mut line_seeds, id));
        let values = self.complete_seeds(listed, &line_seeds, ids)?;

        // Earlier versions took all seeds from `id` as soon as one row did. If that gives other
        // seeds, say how to get them back, since sheets may have been printed with them.
        if line_seeds.iter().any(Option::is_none)
            && let Ok(former) = self.column_seeds(listed, id)
        {
            if former.values == values {
                return Ok(Seeds { warnings, ..former });
            }
            let advice = match id {
                Some(id) => seed_column_advice(&self.header.cells[id]),
                None => format!(
                    "add an empty column “Seed”, and {}",
                    seed_column_advice("Seed")
                ),
            };
            warnings.push(format!(
                "earlier versions gave this list other seeds; if you printed all its sheets with \
                 one of them, {advice}"
            ));
        }
        let source = self.describe_sources(&line_seeds, id);
        Ok(Seeds {
            values,
            source,
            warnings,
        })
    }

    fn describe_sources(&self, line_seeds: &[Option<LineSeed>], id: Option<usize>) -> String {
        let mut sources = Vec::new();
        for seed in line_seeds {
            let source = match seed {
                Some(seed) => match seed.column {
                    Some(column) => self.describe_columns(&[column]),
                    None => "the text of each row".into(),
                },
                None => self.describe_id(id),
            };
            if !sources.contains(&source) {
                sources.push(source);
            }
        }
        if sources.is_empty() {
            self.describe_id(id)
        } else {
            sources.join(" or ")
        }
    }

    fn describe_id(&self, id: Option<usize>) -> String {
        id.map_or("the names".into(), |id| self.describe_columns(&[id]))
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
        let value = line.seed().ok()?;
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
        let is_mark = |text: &String| text.len() <= "A+".len() || text.contains(char::is_numeric);
        // Under an unknown header, a mark shows by its decimals.
        let is_decimal = |text: &String| is_number(text) && text.matches(['.', ',']).count() == 1;
        let has_mark = |row: &CsvRow<'_>| {
            self.grades(row).any(is_mark) || row.cells.last().is_some_and(is_decimal)
        };
        let mut marked =
            (0..listed.len()).filter(|&i| line_seeds[i].is_none() && has_mark(listed[i].0));
        let is_first_row_marked = marked.next() == Some(0);
        is_first_row_marked || marked.next().is_some()
    }

    /// Removes the seeds that would change with a student's group. Returns a warning if there were
    /// any.
    fn reject_texts_with_group(
        &self,
        line_seeds: &mut [Option<LineSeed>],
        id: Option<usize>,
    ) -> Option<String> {
        let names = self.name_columns();
        let (_, header) = self
            .header
            .cells
            .iter()
            .enumerate()
            .find(|(column, header)| is_group_header(header) && !names.contains(column))?;
        let has_text_seed = line_seeds
            .iter()
            .flatten()
            .any(|seed| seed.column.is_none());
        if !has_text_seed {
            return None;
        }

        // A list with addresses is an export from a learning platform, whose released answer keys
        // must stay valid. Keep its seeds, and only warn.
        let has_address = |&column: &usize| self.values(column).take(LEADING_ROWS).any(is_email);
        if let Some(addresses) = (0..self.roles.len()).find(has_address) {
            let advice = seed_column_advice(&self.header.cells[id.unwrap_or(addresses)]);
            return Some(format!(
                "a change in “{header}” changes that student's sheet; before you print any, {advice}"
            ));
        }
        for seed in line_seeds {
            seed.take_if(|seed| seed.column.is_none());
        }
        Some(format!(
            "“{header}” does not affect the seeds, although it did in earlier versions; to keep \
             sheets that you printed with one of them, rename that column to “Other”"
        ))
    }

    /// Removes the numbers that do not identify a student. Returns warnings about columns that
    /// leave doubt.
    fn reject_other_numbers(
        &self,
        line_seeds: &mut [Option<LineSeed>],
        id: Option<usize>,
    ) -> Vec<String> {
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
        let mut warnings = Vec::new();
        for (column, (rows, numbers)) in by_column {
            let rejected = self.rejected_numbers(column, &numbers);
            for &i in &rejected {
                line_seeds[rows[i]] = None;
            }

            // Warn only about a column that has a header and gives most of the students a number.
            let header = &self.header.cells[column];
            if 2 * rows.len() <= line_seeds.len() || header.is_empty() {
                continue;
            }
            let advice = seed_column_advice(header);
            let counts_rows =
                numbers.len() > 1 && numbers.iter().copied().eq(1..=numbers.len() as u64);
            let is_unused = rejected.len() == rows.len() && id != Some(column);
            if is_unused && self.may_hold_variants(header, id) {
                warnings.push(format!(
                    "“{header}” does not give the seeds, although it did in earlier versions; to \
                     use it, {advice}"
                ));
            } else if rejected.is_empty() && counts_rows && self.roles[column].is_none() {
                warnings.push(format!(
                    "“{header}” may stop giving the seeds if a number repeats; before you add \
                     students, {advice}"
                ));
            } else if counts_rows && self.roles[column] == Some(ColumnRole::Number) {
                warnings.push(format!(
                    "“{header}” only counts the rows, so renumbering them changes the sheets"
                ));
            }
        }
        warnings
    }

    /// Whether a lecturer may have meant a column as seeds. The first version with sheets knew only
    /// the certain headers.
    fn may_hold_variants(&self, header: &str, id: Option<usize>) -> bool {
        let was_readable = self.header.cells.iter().any(|cell| is_certain_header(cell));
        is_variant_header(header)
            || !is_measurement_header(header) && (was_readable || id.is_none())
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
        // A number such as 1,2E+11 has lost digits in a spreadsheet, while 12-345-678 is an id like
        // any text.
        text if is_number(text) && (text.contains('E') || !text[1..].contains('-')) => {
            let whole = [".0", ".00", ",0", ",00"]
                .iter()
                .find_map(|zeros| text.strip_suffix(zeros));
            parse_seed(whole.unwrap_or(text)).map_err(|error| format!("line {}: {error}", row.line))
        }
        text => Ok(text
            .replace(char::is_whitespace, "")
            .parse()
            .unwrap_or_else(|_| seed_from_text(text))),
    }
}

/// A clause that says how to choose a seed column, both on the page and on the command line.
fn seed_column_advice(header: &str) -> String {
    let quote = if header.chars().all(char::is_alphanumeric) {
        ""
    } else {
        "\""
    };
    format!("choose “{header}” as the seed column (--seed-column {quote}{header}{quote})")
}
