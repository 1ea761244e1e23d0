//! A class list with columns.
//!
//! A column's *role* is what its header says that it holds. *Known* roles come from
//! [`column_role`]; *likely* roles come from [`likely_column_role`], which accepts more headers. An
//! *id* column holds seeds or student numbers. A *label* is a heading or a footer among the rows.

mod migrations;

use super::header_row::{SplitList, header_position, split_at_header};
use super::headers::{
    ColumnRole, column_role, is_grade_header, is_label, is_placeholder, is_summary_row,
    likely_column_role,
};
use super::{
    Entry, LEADING_ROWS, LINE_CHARS_MAX, Roster, RosterColumns, StudentLine, is_email,
    is_number_or_email,
};
use lightcone_base::table::CsvRow;
use std::collections::BTreeSet;

/// The summary names this many of the skipped lines.
const NAMED_LINES_MAX: usize = 5;

/// The role of each column; `None` if its header is not recognised.
type Roles = [Option<ColumnRole>];
/// A student's row and name.
type Listed<'r, 'a> = (&'r CsvRow<'a>, String);

pub(super) struct RosterTable<'a> {
    /// The header row. Its line is 0 if the list has no header, and the columns are only numbered.
    header: CsvRow<'a>,
    /// The known role of each column.
    roles: Vec<Option<ColumnRole>>,
    /// The known or likely role of each column. These must not change how a list is read if `roles`
    /// reads it correctly.
    likely_roles: Vec<Option<ColumnRole>>,
    rows: Vec<CsvRow<'a>>,
    /// Whether there are rows above the header.
    has_title: bool,
}

pub(super) fn cell<'a>(row: &'a CsvRow<'_>, column: usize) -> &'a str {
    row.cells.get(column).map_or("", String::as_str)
}

/// Whether a cell is empty, or has only something like "-" or "n/a".
fn is_missing(cell: &str) -> bool {
    !cell.contains(char::is_alphanumeric) || is_placeholder(cell)
}

impl<'a> RosterTable<'a> {
    /// Finds the header and splits the rows into cells. `None` for a plain list.
    pub(super) fn find(
        list: &'a str,
        selected: &RosterColumns,
    ) -> Result<Option<RosterTable<'a>>, String> {
        let Some(SplitList {
            header,
            mut rows,
            has_title,
        }) = split_at_header(list, selected)?
        else {
            return Ok(None);
        };
        // Lists of several groups repeat the header, and Markdown underlines it. Remove such rows.
        rows.retain(|row| row.cells != header.cells && row.source.contains(char::is_alphanumeric));
        let [roles, likely_roles] = [column_role, likely_column_role]
            .map(|role| header.cells.iter().map(|cell| role(cell)).collect());
        let mut table = RosterTable {
            header,
            roles,
            likely_roles,
            rows,
            has_title,
        };
        table.align_rows();
        Ok(Some(table))
    }

    /// Repairs typed rows: one with another delimiter than the header's, or with an unquoted comma
    /// in the name.
    fn align_rows(&mut self) {
        let name_column = if let [column] = self.name_columns_by(&self.roles)[..] {
            Some(column)
        } else {
            None
        };
        let width = self.roles.len();
        for row in &mut self.rows {
            if row.cells.len() == 1
                && let Ok(StudentLine {
                    cells,
                    seed_index: Some(_),
                }) = StudentLine::parse(row.source)
            {
                row.cells = cells;
            }

            // If the row has one cell too many, and text follows the name, a comma split the name.
            if let Some(name) = name_column
                && row.cells.len() == width + 1
                && !is_number_or_email(&row.cells[name + 1])
            {
                let rest = row.cells.remove(name + 1);
                row.cells[name] = format!("{}, {rest}", row.cells[name])
                    .trim_end_matches([',', ' '])
                    .into();
            }
        }
    }

    pub(super) fn header_line(&self) -> usize {
        self.header.line
    }

    pub(super) fn has_title(&self) -> bool {
        self.has_title
    }

    pub(super) fn headers(&self) -> Vec<String> {
        self.header
            .cells
            .iter()
            .filter(|cell| !cell.is_empty())
            .cloned()
            .collect()
    }

    /// Whether the header only says what every line of a plain list has: a name and perhaps a seed.
    pub(super) fn is_plain(&self, selected: &RosterColumns) -> bool {
        let is_name = |role| matches!(role, ColumnRole::FullName | ColumnRole::Name);
        let fits = match self.roles[..] {
            [None] => self.likely_roles[0].is_some_and(is_name),
            [Some(one)] => is_name(one) || one == ColumnRole::Seed,
            [Some(ColumnRole::Seed), Some(other)] | [Some(other), Some(ColumnRole::Seed)] => {
                is_name(other)
            }
            _ => false,
        };
        fits && !self.header.source.contains('|') && *selected == RosterColumns::default()
    }

    fn values(&self, column: usize) -> impl Iterator<Item = &str> {
        self.rows.iter().map(move |row| cell(row, column))
    }

    /// The first column with this role and a value that `fits`.
    fn find_column(
        &self,
        roles: &Roles,
        role: ColumnRole,
        fits: fn(&str) -> bool,
    ) -> Option<usize> {
        let has_value = |column| {
            self.values(column)
                .any(|cell| !cell.is_empty() && fits(cell))
        };
        (0..roles.len()).find(|&column| roles[column] == Some(role) && has_value(column))
    }

    /// The columns that make up the name according to `roles`, in the order in which they are
    /// printed. Separate first and last names are preferred to a full name.
    fn name_columns_by(&self, roles: &Roles) -> Vec<usize> {
        use ColumnRole::{FirstName, FullName, LastName, LastNamePrefix, Name, SecondLastName};
        let find = |role| self.find_column(roles, role, |cell| !is_number_or_email(cell));
        match [FullName, Name, FirstName, LastName].map(find) {
            [_, _, Some(first), Some(last)] | [None, Some(first), None, Some(last)] => [
                Some(first),
                find(LastNamePrefix),
                Some(last),
                find(SecondLastName),
            ]
            .into_iter()
            .flatten()
            .collect(),
            [Some(full), ..] => vec![full],
            [_, Some(last), Some(first), _] => vec![first, last],
            columns => columns.into_iter().flatten().collect(),
        }
    }

    /// The columns that make up the name. Likely roles are used only if the known ones give no
    /// name, or only part of it.
    fn name_columns(&self) -> Vec<usize> {
        let known = self.name_columns_by(&self.roles);
        let likely = self.name_columns_by(&self.likely_roles);
        // The likely columns complete a known one, unless it already contains one of the others.
        let completes = |part: usize| {
            let is_repeated = |other: usize| {
                self.values(part)
                    .zip(self.values(other))
                    .all(|(a, b)| a.contains(b))
            };
            likely.contains(&part)
                && likely
                    .iter()
                    .all(|&other| other == part || !is_repeated(other))
        };
        match known[..] {
            [] if likely.is_empty() => self.fallback_name_columns(),
            [] => likely,
            [part] if completes(part) => likely,
            [first, last] if matches!(likely[..], [a, _, c] if (a, c) == (first, last)) => likely,
            _ => known,
        }
    }

    /// Whether a header says which column has the names.
    pub(super) fn has_names(&self) -> bool {
        !self.name_columns_by(&self.likely_roles).is_empty()
    }

    pub(super) fn has_marks_in(&self, column: usize) -> bool {
        is_grade_header(cell(&self.header, column))
    }

    fn has_known_header(&self) -> bool {
        self.roles.iter().any(Option::is_some)
    }

    /// Whether a column has no known role, holds only text, and mostly differs between students.
    fn may_hold_names(&self, column: usize) -> bool {
        let fits = |(row, text): (usize, &str)| {
            if text.is_empty() {
                row >= LEADING_ROWS
            } else {
                !is_number_or_email(text) && !text.contains(':')
            }
        };
        self.roles.get(column) == Some(&None)
            && self.values(column).enumerate().all(fits)
            && 2 * self.values(column).collect::<BTreeSet<_>>().len() > self.rows.len()
    }

    /// Without a known header for the name, the first unknown column that differs between students,
    /// or else the login.
    fn fallback_name_columns(&self) -> Vec<usize> {
        let Some(first) = (0..self.roles.len()).find(|&column| self.may_hold_names(column)) else {
            let roles = if self.has_known_header() {
                &self.roles
            } else {
                &self.likely_roles
            };
            return Vec::from_iter(self.find_column(roles, ColumnRole::Login, |_| true));
        };

        // A column of mostly single words is half of the name, and the next may be the other half.
        let with_spaces = self.values(first).filter(|cell| cell.contains(' ')).count();
        let is_part = 2 * with_spaces < self.rows.len();
        if is_part && !self.has_known_header() && self.may_hold_names(first + 1) {
            vec![first, first + 1]
        } else {
            vec![first]
        }
    }

    /// The columns that are not empty and that `roles` marks as seeds or numbers, best first.
    fn id_columns_by(&self, roles: &Roles) -> Vec<usize> {
        let preferred = [
            ColumnRole::Seed,
            ColumnRole::StudentNumber,
            ColumnRole::Number,
        ];
        let columns = preferred
            .into_iter()
            .flat_map(|role| (0..roles.len()).filter(move |&i| roles[i] == Some(role)));
        columns
            .filter(|&column| self.values(column).any(|cell| !cell.is_empty()))
            .collect()
    }

    /// The columns with seeds or student numbers, the best one first.
    fn id_columns(&self, selected: &RosterColumns) -> Result<Vec<usize>, String> {
        if let Some(header) = &selected.seed {
            return Ok(vec![self.selected_column(header)?]);
        }
        // Use likely roles only if the list needs them anyway: it has no known header, or they add
        // to the name. The seeds of the first format depend on this.
        let has_more_names =
            self.name_columns().len() > self.name_columns_by(&self.roles).len().max(1);
        let needs_likely_roles =
            selected.name.is_empty() && (!self.has_known_header() || has_more_names);

        let mut columns = self.id_columns_by(&self.roles);
        if needs_likely_roles {
            columns.extend(self.id_columns_by(&self.likely_roles));
        }
        Ok(columns)
    }

    /// The column with addresses or user names.
    fn login_column(&self) -> Option<usize> {
        let find = |roles, role| self.find_column(roles, role, |_| true);
        find(&self.roles, ColumnRole::Login)
            .or_else(|| (0..self.roles.len()).find(|&column| self.values(column).any(is_email)))
            .or_else(|| find(&self.likely_roles, ColumnRole::StudentNumber))
    }

    fn selected_column(&self, header: &str) -> Result<usize, String> {
        let line = self.header.line.max(1);
        let headers = self.headers().join(", ");
        header_position(&self.header, header).ok_or_else(|| {
            format!("line {line}: there is no column “{header}” (available: {headers})")
        })
    }

    fn describe_columns(&self, columns: &[usize]) -> String {
        columns
            .iter()
            .map(|&column| format!("“{}”", self.header.cells[column]))
            .collect::<Vec<_>>()
            .join(" and ")
    }

    fn selected_name_columns(&self, selected: &RosterColumns) -> Result<Vec<usize>, String> {
        if selected.name.is_empty() {
            return Ok(self.name_columns());
        }
        let headers = selected.name.iter();
        headers.map(|header| self.selected_column(header)).collect()
    }

    /// The columns that can identify a student, the best one first. Row numbers, marks and groups
    /// change during a term, so they never do.
    fn identity_columns(&self, selected: &RosterColumns) -> Result<Vec<usize>, String> {
        if let Some(header) = &selected.seed {
            return Ok(vec![self.selected_column(header)?]);
        }
        let mut columns = self.id_columns_by(&self.likely_roles);
        columns.retain(|&column| self.likely_roles[column] != Some(ColumnRole::Number));
        columns.extend(self.login_column());
        Ok(columns)
    }

    /// The students. Notes in `roster` how they were read.
    pub(super) fn entries(
        &self,
        selected: &RosterColumns,
        roster: &mut Roster,
    ) -> Result<Vec<Entry>, String> {
        let names = self.selected_name_columns(selected)?;
        let listed = self.student_rows(&names, self.id_columns(selected)?.first().copied())?;
        let identities = self.identity_columns(selected)?;
        let login = self.login_column();
        let mut entries = Vec::new();
        let mut sources = Vec::new();
        for (row, name) in &listed {
            let mut columns = identities.iter().copied();
            let column = columns.find(|&column| !is_missing(cell(row, column)));
            let identity = match column {
                Some(column) if Some(column) == login => cell(row, column).to_lowercase(),
                Some(column) => cell(row, column).into(),
                None => name.clone(),
            };
            entries.push(Entry {
                line: row.line,
                name: name.clone(),
                identity,
            });
            let source = column.map_or("the names".into(), |c| self.describe_columns(&[c]));
            if !sources.contains(&source) {
                sources.push(source);
            }
        }

        let names = if names.is_empty() {
            "no names".into()
        } else {
            format!("names from {}", self.describe_columns(&names))
        };
        let mut summary = match self.header.line {
            0 => format!("there is no header; using {names}"),
            line => format!("line {line} is the header; using {names}"),
        };
        if !sources.is_empty() {
            summary += &format!(", and seeds from {}", sources.join(" or "));
        }
        roster.headers = self.headers();
        roster.summary = Some(summary + &self.describe_skipped(&listed));
        Ok(entries)
    }

    /// The rows that are students, each with its name.
    fn student_rows(
        &self,
        names: &[usize],
        id: Option<usize>,
    ) -> Result<Vec<Listed<'_, 'a>>, String> {
        let mut listed = Vec::new();
        // In GitHub Classroom, `name` is empty unless the student's profile has one. For such a
        // row, use the `identifier` column instead.
        let identifier = if names.is_empty() {
            None
        } else {
            header_position(&self.header, "identifier")
        };
        for row in &self.rows {
            let words = |column: usize| cell(row, column).split_whitespace();
            let is_nameless = names.iter().all(|&column| words(column).next().is_none());
            let fallback = if is_nameless { identifier } else { None };
            let columns = names.iter().copied().chain(fallback);
            let name = columns.flat_map(words).collect::<Vec<_>>().join(" ");

            // A quotation that is not closed swallows the students below it. Reject the list rather
            // than lose them.
            if row.source.contains('\n') && row.source.matches('"').count() % 2 == 1 {
                return Err(format!("line {}: a quotation mark is not closed", row.line));
            }
            if name.chars().nth(LINE_CHARS_MAX).is_some() {
                return Err(format!(
                    "line {}: the name is longer than {LINE_CHARS_MAX} characters",
                    row.line
                ));
            }
            let id = id.map_or("", |id| cell(row, id));
            let is_blank = name.is_empty() && id.is_empty();
            if !is_blank && !is_summary_row(&name) && !is_summary_row(id) {
                listed.push((row, name));
            }
        }
        self.remove_labels(&mut listed, names, id);
        Ok(listed)
    }

    /// Removes headings and footers: rows without the number or address that students have, and
    /// without a proper name.
    fn remove_labels(&self, listed: &mut Vec<Listed<'_, 'a>>, names: &[usize], id: Option<usize>) {
        let is_footer = |row: &CsvRow<'_>| {
            is_summary_row(cell(row, 0)) || row.cells.len() == 1 && is_label(cell(row, 0))
        };
        listed.retain(|(row, name)| !(name.is_empty() && is_footer(row)));

        let login = self.login_column();
        let has_identity = |row: &CsvRow<'_>| {
            id.iter()
                .chain(&login)
                .any(|&column| !cell(row, column).is_empty())
        };
        let Some(first) = listed.iter().position(|(row, _)| has_identity(row)) else {
            return;
        };
        // If a real student's name reads like a label, the two cannot be told apart, so keep all
        // remaining rows.
        if listed
            .iter()
            .any(|(row, name)| has_identity(row) && is_label(name))
        {
            return;
        }

        // Google Classroom describes the assignments in rows between the header and the students.
        // Their words depend on the language, so recognise them by their place and missing cells.
        let all_have_logins = login.is_some_and(|c| {
            listed[first..]
                .iter()
                .all(|(row, _)| !cell(row, c).is_empty())
        });
        let first_line = listed[first].0.line;
        let describes_columns = |row: &CsvRow<'_>| {
            let is_incomplete = names.iter().any(|&column| cell(row, column).is_empty());
            all_have_logins
                && row.line < first_line
                && is_incomplete
                && login.is_some_and(|c| row.cells.len() > c)
        };
        listed
            .retain(|(row, name)| has_identity(row) || !(is_label(name) || describes_columns(row)));
    }

    /// A clause with the lines below the header that get no sheet, if there are any.
    fn describe_skipped(&self, listed: &[Listed<'_, 'a>]) -> String {
        let is_skipped = |line: &usize| {
            listed
                .binary_search_by_key(line, |(row, _)| row.line)
                .is_err()
        };
        let lines: Vec<String> = self
            .rows
            .iter()
            .map(|row| row.line)
            .filter(is_skipped)
            .map(|n| n.to_string())
            .collect();
        match &lines[..] {
            [] => String::new(),
            [line] => format!("; skipping line {line}"),
            [others @ .., last] if lines.len() <= NAMED_LINES_MAX => {
                format!("; skipping lines {} and {last}", others.join(", "))
            }
            _ => format!(
                "; skipping lines {} and {} more",
                lines[..NAMED_LINES_MAX].join(", "),
                lines.len() - NAMED_LINES_MAX
            ),
        }
    }
}
