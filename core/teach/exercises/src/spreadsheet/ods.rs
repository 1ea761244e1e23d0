//! LibreOffice's workbooks (OpenDocument). Their cells hold the text as it is shown.
//!
//! calamine gives neither that text, from which seeds follow, nor hyperlinks. It also expands up to
//! 100 million repeated cells before its caller can refuse them.

use super::WorkbookBuilder;
use super::package::{Node, Package};
use std::collections::BTreeSet;
use std::ops::Range;

pub(super) const MEDIA_TYPE: &str = "application/vnd.oasis.opendocument.spreadsheet";

#[derive(Default)]
struct SheetReader {
    /// The name of the style that is being defined.
    style: String,
    /// The names of the styles that hide a sheet.
    hidden_styles: BTreeSet<String>,
    /// The current sheet's name; `None` for a hidden sheet.
    name: Option<String>,
    /// The rows that the current cell fills. The file stores a run of equal rows or equal cells
    /// once, with its length.
    rows: Range<usize>,
    /// The columns that the current cell fills.
    columns: Range<usize>,
    /// The current cell's text, as it is shown.
    text: String,
    /// The current cell's number. It is used if the cell is stored without its text.
    value: Option<String>,
    /// Whether the cell has a formula, and no type for its result.
    has_untyped_formula: bool,
    is_in_paragraph: bool,
    is_in_comment: bool,
}

pub(super) fn read(
    package: &mut Package<'_>,
    workbook: &mut WorkbookBuilder,
) -> Result<(), String> {
    let mut reader = SheetReader::default();
    package.walk("content.xml", &mut |node| reader.visit(node, workbook))
}

/// The rows or columns that an element fills, if it comes after `previous`.
fn following(previous: &Range<usize>, repeats: Option<usize>) -> Range<usize> {
    previous.end..previous.end.saturating_add(repeats.unwrap_or(1).max(1))
}

impl SheetReader {
    fn visit(&mut self, node: Node<'_>, workbook: &mut WorkbookBuilder) -> Result<(), String> {
        match node {
            Node::Start("annotation", _) => self.is_in_comment = true,
            Node::End("annotation") => self.is_in_comment = false,
            _ if self.is_in_comment => {}
            Node::Start("style", style) => self.style = style.get("name").unwrap_or_default(),
            Node::Start("table-properties", properties)
                if properties.get("display").as_deref() == Some("false") =>
            {
                self.hidden_styles.insert(std::mem::take(&mut self.style));
            }
            Node::Start("table", table) => {
                let is_hidden = table
                    .get("style-name")
                    .is_some_and(|style| self.hidden_styles.contains(&style));
                self.name = (!is_hidden).then(|| table.get("name").unwrap_or_default());
                self.rows = 0..0;
            }
            Node::Start("table-row", row) => {
                self.rows = following(&self.rows, row.number("number-rows-repeated"));
                self.columns = 0..0;
            }
            Node::Start("table-cell" | "covered-table-cell", cell) => {
                self.columns = following(&self.columns, cell.number("number-columns-repeated"));
                self.text = String::new();
                self.value = cell.get("value");
                self.has_untyped_formula =
                    cell.get("formula").is_some() && cell.get("value-type").is_none();
                if let Some(formula) = cell.get("formula")
                    && self.name.is_some()
                {
                    workbook.add_formula_link(self.rows.start, &formula)?;
                }
            }
            Node::Start("a", link) if self.name.is_some() => {
                workbook.add_link(self.rows.start, &link.get("href").unwrap_or_default())?
            }
            Node::Start("p", _) => self.is_in_paragraph = true,
            Node::End("p") => {
                self.is_in_paragraph = false;
                self.text.push(' ');
            }
            Node::Start("s" | "tab" | "line-break", _) => self.text.push(' '),
            Node::Text(text) if self.is_in_paragraph => self.text += text,
            Node::End("table-cell") if self.name.is_some() => self.finish_cell(workbook)?,
            Node::End("table") => {
                if let Some(name) = self.name.take() {
                    workbook.finish_sheet(name)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn finish_cell(&self, workbook: &mut WorkbookBuilder) -> Result<(), String> {
        let texts = [&self.text].into_iter().chain(&self.value);
        // Empty cells are repeated up to the end of the sheet, so return before expanding them.
        let Some(text) = texts.map(|text| text.trim()).find(|text| !text.is_empty()) else {
            // A formula with an empty result has an empty paragraph, which leaves a space in
            // `self.text`. Without even that, the formula was never calculated.
            if self.has_untyped_formula && self.text.is_empty() {
                workbook.add_uncalculated(self.rows.start, self.columns.start);
            }
            return Ok(());
        };

        // Only `set_cell` limits the work. Without a column it is never called, so skip the rows.
        if self.columns.is_empty() {
            return Ok(());
        }
        for row in self.rows.clone() {
            for column in self.columns.clone() {
                workbook.set_cell(row, column, text)?;
            }
        }
        Ok(())
    }
}
