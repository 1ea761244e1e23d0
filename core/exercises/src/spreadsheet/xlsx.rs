//! Excel's workbooks (Office Open XML).

use super::package::{Node, Package};
use super::{DAMAGED, WorkbookBuilder};
use rawzip::time::UtcDateTime;
use std::collections::BTreeMap;

pub(super) const WORKBOOK: &str = "xl/workbook.xml";
/// Excel's number for 1 January 1970, in workbooks that count days from 1900 and from 1904.
const UNIX_EPOCH_DAYS: [i64; 2] = [25_569, 24_107];
/// Excel's number for 31 December 9999.
const DAYS_MAX: i64 = 2_958_465;

/// What the cells of all sheets refer to.
struct SharedParts {
    strings: Vec<String>,
    /// For each cell style, whether it shows a number as a date.
    date_styles: Vec<bool>,
    unix_epoch_days: i64,
}

pub(super) fn read(package: &mut Package<'_>, workbook: &mut WorkbookBuilder) -> Result<(), String> {
    let mut paths = BTreeMap::new();
    package.walk("xl/_rels/workbook.xml.rels", &mut |node| {
        if let Node::Start("Relationship", attributes) = node
            && let (Some(id), Some(target)) = (attributes.get("Id"), attributes.get("Target"))
        {
            paths.insert(id, target.strip_prefix('/').map_or_else(|| format!("xl/{target}"), String::from));
        }
        Ok(())
    })?;
    let (mut sheets, mut is_from_1904) = (Vec::new(), false);
    package.walk(WORKBOOK, &mut |node| {
        match node {
            Node::Start("sheet", sheet) if sheet.get("state").is_none_or(|state| state == "visible") => {
                sheets.extend(sheet.get("name").zip(sheet.get("id").and_then(|id| paths.remove(&id))));
            }
            Node::Start("workbookPr", options) => {
                is_from_1904 |= matches!(options.get("date1904").as_deref(), Some("1" | "true"));
            }
            _ => {}
        }
        Ok(())
    })?;
    let shared = SharedParts {
        strings: read_shared_strings(package, workbook)?,
        date_styles: read_date_styles(package)?,
        unix_epoch_days: UNIX_EPOCH_DAYS[usize::from(is_from_1904)],
    };
    for (name, path) in sheets {
        read_cells(package, &path, &shared, workbook)?;
        workbook.finish_sheet(name)?;
    }
    Ok(())
}

/// Collects the text of a cell or a shared string, without formulas and without the readings of Japanese names.
#[derive(Default)]
struct TextCollector {
    text: String,
    is_in_text: bool,
    is_in_reading: bool,
}

impl TextCollector {
    fn visit(&mut self, node: &Node<'_>) {
        match node {
            Node::Start("t" | "v", _) => self.is_in_text = true,
            Node::End("t" | "v") => self.is_in_text = false,
            // An inline string replaces any value.
            Node::Start("is", _) => self.text.clear(),
            Node::Start("rPh", _) => self.is_in_reading = true,
            Node::End("rPh") => self.is_in_reading = false,
            Node::Text(text) if self.is_in_text && !self.is_in_reading => self.text += text,
            _ => {}
        }
    }

    fn take(&mut self) -> String {
        // Excel's escape for a carriage return.
        std::mem::take(&mut self.text).replace("_x000D_", "")
    }
}

fn read_shared_strings(package: &mut Package<'_>, workbook: &mut WorkbookBuilder) -> Result<Vec<String>, String> {
    let (mut strings, mut collector) = (Vec::new(), TextCollector::default());
    package.walk("xl/sharedStrings.xml", &mut |node| {
        collector.visit(&node);
        if let Node::End("si") = node {
            workbook.reserve(size_of::<u64>())?;
            strings.push(collector.take());
        }
        Ok(())
    })?;
    Ok(strings)
}

fn read_date_styles(package: &mut Package<'_>) -> Result<Vec<bool>, String> {
    let (mut custom, mut styles, mut is_in_cell_styles) = (BTreeMap::new(), Vec::new(), false);
    package.walk("xl/styles.xml", &mut |node| {
        match node {
            // Later ones belong to conditional formats.
            Node::Start("numFmt", format) if styles.is_empty() => {
                custom.extend(format.number("numFmtId").zip(format.get("formatCode").as_deref().map(is_date_format)));
            }
            Node::Start("cellXfs", _) => is_in_cell_styles = true,
            Node::End("cellXfs") => is_in_cell_styles = false,
            Node::Start("xf", style) if is_in_cell_styles => {
                let id = style.number("numFmtId").unwrap_or(0);
                styles.push(custom.get(&id).copied().unwrap_or(matches!(id, 14..=17 | 22)));
            }
            _ => {}
        }
        Ok(())
    })?;
    Ok(styles)
}

/// Whether a format such as `dd.mm.yyyy` shows a day or a year. Quoted and escaped text and `[Red]` do not count.
fn is_date_format(code: &str) -> bool {
    let mut unquoted = code.split(['"', '[', ']']).step_by(2);
    unquoted.any(|part| part.match_indices(['d', 'D', 'y', 'Y']).any(|(i, _)| !part[..i].ends_with('\\')))
}

fn read_cells(
    package: &mut Package<'_>,
    path: &str,
    shared: &SharedParts,
    workbook: &mut WorkbookBuilder,
) -> Result<(), String> {
    // Counted from 1. Rows and cells need not state their position.
    let (mut row, mut column) = (0_usize, 0_usize);
    let (mut collector, mut kind, mut style) = (TextCollector::default(), None, 0);
    package.walk(path, &mut |node| {
        collector.visit(&node);
        match node {
            Node::Start("row", attributes) => {
                (row, column) = (attributes.number("r").unwrap_or(row.saturating_add(1)), 0);
            }
            Node::Start("c", cell) => {
                column = cell.get("r").map_or(column.saturating_add(1), |reference| column_number(&reference));
                (kind, style) = (cell.get("t"), cell.number("s").unwrap_or(0));
            }
            Node::End("c") => {
                let text = shared.cell_text(kind.as_deref(), style, collector.take()).ok_or(DAMAGED)?;
                workbook.set_cell(row.saturating_sub(1), column.saturating_sub(1), &text)?;
            }
            _ => {}
        }
        Ok(())
    })
}

/// 28 for `AB7`.
fn column_number(reference: &str) -> usize {
    let letters = reference.bytes().take_while(u8::is_ascii_alphabetic).take(3);
    letters.fold(0, |number, letter| number * 26 + usize::from(letter.to_ascii_uppercase() - b'A') + 1)
}

impl SharedParts {
    /// `None` if the cell refers to a missing string.
    fn cell_text(&self, kind: Option<&str>, style: usize, value: String) -> Option<String> {
        Some(match kind {
            _ if value.is_empty() => value,
            Some("s") => self.strings.get(value.trim().parse::<usize>().ok()?)?.clone(),
            Some("b") => if value == "0" { "FALSE" } else { "TRUE" }.into(),
            None | Some("n") => {
                let number = plain_number(&value).unwrap_or(value);
                self.date_styles
                    .get(style)
                    .filter(|is_date| **is_date)
                    .and_then(|_| self.date(&number))
                    .unwrap_or(number)
            }
            _ => value,
        })
    }

    /// As a number, a date of birth would look like a student number.
    fn date(&self, number: &str) -> Option<String> {
        let days = number.split('.').next()?.parse().ok().filter(|days| (1..=DAYS_MAX).contains(days))?;
        let date = UtcDateTime::from_unix((days - self.unix_epoch_days) * 86_400);
        Some(format!("{}-{:02}-{:02}", date.year(), date.month(), date.day()))
    }
}

/// A number with the 15 digits that Excel shows. Some writers store a student number as `1.2345678E7`.
fn plain_number(value: &str) -> Option<String> {
    let number: f64 = value.contains(['.', 'E', 'e']).then(|| value.parse().ok())??;
    // Larger numbers have lost digits, and their exponent says so.
    (number.abs() < 1e15).then(|| format!("{number:.14e}").parse::<f64>().ok().map(|rounded| rounded.to_string()))?
}
