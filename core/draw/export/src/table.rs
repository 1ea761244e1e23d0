//! Tables as text to paste into a report.

use crate::picture::{alphabet_macros, tex_escape};
use crate::to_single_line;
use lightcone_base::format::capitalised;
use lightcone_base::table::csv_line;
use lightcone_trace::frame::{Cell, Chip, ChipStyle, MatrixRow, Panel, caches_as_table};
use std::iter::{once, repeat_n};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TableFormat {
    /// Aligned with spaces.
    Text,
    Csv,
    Markdown,
    Latex,
}

impl TableFormat {
    /// All of them, with their names.
    pub const ALL: [(TableFormat, &'static str); 4] = [
        (TableFormat::Text, "Text"),
        (TableFormat::Csv, "CSV"),
        (TableFormat::Markdown, "Markdown"),
        (TableFormat::Latex, "LaTeX"),
    ];
}

/// A table without colours. Each row has a cell for every column.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextTable {
    pub columns: Vec<String>,
    pub rows: Vec<Vec<String>>,
    /// A sentence under the table. May be empty.
    pub conclusion: String,
}

impl From<lightcone_base::table::TextTable> for TextTable {
    fn from(table: lightcone_base::table::TextTable) -> TextTable {
        TextTable {
            columns: table.columns,
            rows: table.rows,
            conclusion: table.says,
        }
    }
}

impl TextTable {
    /// A panel as a table; `None` for a graph or a ring, which are pictures.
    pub fn from_panel(panel: &Panel) -> Option<TextTable> {
        let (columns, mut rows): (Vec<String>, Vec<Vec<String>>) = match panel {
            Panel::Graph { .. } | Panel::Ring { .. } => return None,
            Panel::Table { columns, rows, .. } => (
                with_name_column(columns),
                rows.iter()
                    .map(|(header, cells)| named_row(header, cells))
                    .collect(),
            ),
            Panel::Things { columns, rows, .. } => (
                with_name_column(columns),
                rows.iter()
                    .map(|thing| named_row(&thing.name, &thing.cells))
                    .collect(),
            ),
            Panel::Lists { lists, .. } => (
                lists.iter().map(|(heading, _)| heading.clone()).collect(),
                rows_across_lists(lists),
            ),
            Panel::Matrix { columns, rows, .. } => (
                with_name_column(columns),
                rows.iter().map(matrix_row).collect(),
            ),
            Panel::Caches {
                caches,
                bus,
                memory,
                ..
            } => {
                let (columns, rows) = caches_as_table(caches, memory, bus);
                let rows = rows
                    .into_iter()
                    .map(|(header, cells)| once(header).chain(cells).collect());
                (
                    once("").chain(columns).map(capitalised).collect(),
                    rows.collect(),
                )
            }
            Panel::Chips { columns, rows, .. } => {
                let rows = rows
                    .iter()
                    .map(|row| row.cells.iter().map(|cell| join_chips(cell)).collect());
                (columns.clone(), rows.collect())
            }
        };

        // Give each row exactly one cell for every column.
        for row in &mut rows {
            row.resize(columns.len(), String::new());
        }

        let conclusion = if let Panel::Chips { conclusion, .. } = panel {
            conclusion.clone()
        } else {
            String::new()
        };
        Some(TextTable {
            columns,
            rows,
            conclusion,
        })
    }

    /// Writes the table. CSV leaves out the conclusion, which is not a row, and has no byte order
    /// mark, since it goes to the clipboard.
    pub fn write(&self, format: TableFormat) -> String {
        let (table, conclusion) = match format {
            TableFormat::Csv => return self.lines().map(|cells| csv_line(cells)).collect(),
            TableFormat::Text => (self.aligned_text(), to_single_line(&self.conclusion)),
            TableFormat::Markdown => (self.markdown(), escape_markdown(&self.conclusion)),
            TableFormat::Latex => (self.latex(), tex_escape(&self.conclusion)),
        };
        let mut text = if conclusion.is_empty() {
            table
        } else {
            format!("{table}\n{conclusion}\n")
        };
        if format != TableFormat::Latex {
            return text;
        }

        text.insert_str(0, alphabet_macros(&text));
        // `tex_escape` writes `\lcunknown` for characters that the standard fonts lack. If it has
        // done so, define that command.
        if text.contains(r"\lcunknown") {
            return format!("\\providecommand\\lcunknown[1]{{{{\\tiny U+#1}}}}\n{text}");
        }
        text
    }

    /// The header, then the rows.
    fn lines(&self) -> impl Iterator<Item = &Vec<String>> {
        once(&self.columns).chain(&self.rows)
    }

    fn aligned_text(&self) -> String {
        let width = |i: usize| {
            self.lines()
                .filter_map(|cells| Some(cells.get(i)?.chars().count()))
                .max()
                .unwrap_or(0)
        };
        let widths: Vec<usize> = (0..self.columns.len()).map(width).collect();
        let line = |cells: &Vec<String>| {
            let mut line = String::new();
            for (cell, width) in cells.iter().zip(&widths) {
                line += &to_single_line(cell);
                line.extend(repeat_n(' ', width + 2 - cell.chars().count()));
            }
            line.trim_end().to_string() + "\n"
        };
        self.lines().map(line).collect()
    }

    fn markdown(&self) -> String {
        let mut text = markdown_row(&self.columns);
        text += &"|---".repeat(self.columns.len());
        text += "|\n";
        for row in &self.rows {
            text += &markdown_row(row);
        }
        text
    }

    fn latex(&self) -> String {
        let alignment = "l".repeat(self.columns.len().max(1));
        let header = latex_row(&self.columns);
        let rows: String = self.rows.iter().map(|row| latex_row(row)).collect();
        format!(
            "\\begin{{tabular}}{{{alignment}}}\n\\hline\n{header}\\hline\n{rows}\\hline\n\\\
             end{{tabular}}\n"
        )
    }
}

/// The headings, after an empty one for the column of row names.
fn with_name_column(headings: &[String]) -> Vec<String> {
    once(String::new())
        .chain(headings.iter().cloned())
        .collect()
}

fn named_row(name: &String, cells: &[Cell]) -> Vec<String> {
    let texts = cells.iter().map(|cell| &cell.text);
    once(name).chain(texts).cloned().collect()
}

/// The rows of a table in which each list is a column. Shorter lists end in empty cells.
fn rows_across_lists(lists: &[(String, Vec<Cell>)]) -> Vec<Vec<String>> {
    let longest = lists.iter().map(|(_, cells)| cells.len()).max();
    let text_at = |cells: &[Cell], row: usize| match cells.get(row) {
        Some(cell) => cell.text.clone(),
        None => String::new(),
    };
    (0..longest.unwrap_or(0))
        .map(|row| lists.iter().map(|(_, cells)| text_at(cells, row)).collect())
        .collect()
}

fn markdown_row(cells: &[String]) -> String {
    let mut line = String::from("|");
    for cell in cells {
        line += &format!(" {} |", escape_markdown(cell));
    }
    line + "\n"
}

fn latex_row(cells: &[String]) -> String {
    let line = Vec::from_iter(cells.iter().map(|cell| tex_escape(cell))).join(" & ");
    // The `\\` that ends the previous row would take a leading `[` or `*` as its argument. If the
    // row starts with one, put an empty group before it.
    let guard = if line.starts_with(['[', '*']) {
        "{}"
    } else {
        ""
    };
    format!("{guard}{line} \\\\\n")
}

/// Joins chips as text. A chip that has a box is followed by a comma, so that two items cannot be
/// read as one.
fn join_chips(chips: &[Chip]) -> String {
    let mut text = String::new();
    for (i, chip) in chips.iter().enumerate() {
        if i > 0 {
            let follows_plain_text =
                matches!(chips[i - 1].style, ChipStyle::Text | ChipStyle::Bold);
            text += if follows_plain_text { " " } else { ", " };
        }
        text += &chip.text;
    }
    text
}

/// Writes each cell with the meaning of its look, as in "x (committed)". A cell that spans several
/// columns goes in the first of them.
fn matrix_row(row: &MatrixRow) -> Vec<String> {
    let with_remark = |text: &str, remark: &str| match (text, remark) {
        (only, "") | ("", only) => only.to_string(),
        _ => format!("{text} ({remark})"),
    };
    let cells = row.cells.iter().flat_map(|cell| {
        once(with_remark(&cell.text, &cell.word))
            .chain(repeat_n(String::new(), usize::from(cell.span.max(1)) - 1))
    });
    once(with_remark(&row.head, &row.says))
        .chain(cells)
        .collect()
}

/// One line of text in which nothing counts as Markdown or HTML.
pub fn escape_markdown(text: &str) -> String {
    let text = text.trim();
    let mut out = String::new();
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    for (i, c) in text.char_indices() {
        // At the start of a line, "1." or "1)" would begin a numbered list.
        let ends_number = i == digits
            && ".)".contains(c)
            && text[i + 1..].chars().next().is_none_or(char::is_whitespace);
        let is_special_anywhere = "\\`*_[]<>|#&~$".contains(c);
        let is_special_at_start = i == 0 && "+-=".contains(c);
        if is_special_anywhere || is_special_at_start || ends_number {
            out.push('\\');
        }
        out.push(if c.is_control() { ' ' } else { c });
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_trace::frame::{ChipRow, MatrixCell};
    use lightcone_trace::hints::Hue;

    fn table_of_typed_text() -> TextTable {
        let boxed = |text| Chip::new(text, ChipStyle::Filled, Hue::Blue);
        let row = |header, chips| ChipRow {
            cells: vec![vec![Chip::text(header)], chips],
            ..ChipRow::default()
        };
        let rows = vec![
            row("[é]", vec![boxed("=1|2"), boxed("50%")]),
            row("P2", vec![boxed("中\n\"a\"")]),
        ];
        let panel = Panel::chips("Title", "Caption.", &["Process", "Got"], rows, "A & B.");
        TextTable::from_panel(&panel).expect("chips form a table")
    }

    #[test]
    fn typed_text_stays_text_in_every_format() {
        let write = |format| table_of_typed_text().write(format);
        assert_eq!(
            write(TableFormat::Text),
            "Process  Got\n[é]      =1|2, 50%\nP2       中 \"a\"\n\nA & B.\n"
        );
        assert_eq!(
            write(TableFormat::Csv),
            "Process,Got\n[é],\"'=1|2, 50%\"\nP2,\"中\n\"\"a\"\"\"\n"
        );
        assert_eq!(
            write(TableFormat::Markdown),
            "| Process | Got |\n|---|---|\n| \\[é\\] | \\=1\\|2, 50% |\n| P2 | 中 \"a\" |\n\nA \
             \\& B.\n"
        );
        let latex = r"\providecommand\lcunknown[1]{{\tiny U+#1}}
\begin{tabular}{ll}
\hline
Process & Got \\
\hline
{}[\'{e}] & =1\ensuremath{|}2, 50\% \\
P2 & \lcunknown{4E2D}~{''}a{''} \\
\hline
\end{tabular}

A \& B.
";
        assert_eq!(write(TableFormat::Latex), latex);
    }

    #[test]
    fn short_lists_and_wide_cells_keep_the_columns_aligned() {
        let csv = |panel| TextTable::from_panel(&panel).map(|table| table.write(TableFormat::Csv));
        let title = String::new;
        let caption = String::new;
        let lists = vec![
            ("a".into(), vec![Cell::plain("1")]),
            ("b".into(), vec![Cell::plain("2"), Cell::plain("3")]),
        ];
        assert_eq!(
            csv(Panel::Lists {
                title: title(),
                says: caption(),
                lists
            })
            .as_deref(),
            Some("a,b\n1,2\n,3\n")
        );
        let cell = |text: &str, span| MatrixCell {
            text: text.into(),
            span,
            word: "ok".into(),
            ..MatrixCell::default()
        };
        let rows = vec![MatrixRow {
            head: "S1".into(),
            cells: vec![cell("x", 2), cell("y", 1)],
            ..MatrixRow::default()
        }];
        let columns = ["1", "2", "3", "4"].map(String::from).to_vec();
        let matrix = Panel::Matrix {
            title: title(),
            says: caption(),
            columns,
            rows,
        };
        assert_eq!(
            csv(matrix).as_deref(),
            Some(",1,2,3,4\nS1,x (ok),,y (ok),\n")
        );
        assert_eq!(
            csv(Panel::Graph {
                machine: None,
                title: title(),
                says: caption(),
                nodes: Vec::new(),
                edges: Vec::new()
            }),
            None
        );
    }
}
