//! Excel's workbooks (Office Open XML), read with calamine.

use super::package::Package;
use super::{TOO_LARGE, WorkbookBuilder, damaged};
use calamine::{
    DataRef, ExcelDateTime, Reader, SheetType, SheetVisible, Xlsx, XlsxFormulaMetadata,
};
use std::io::Cursor;

/// Excel's number for 1 January 10000.
const DAYS_LIMIT: f64 = 2_958_466.0;
/// From 2⁵³ on, a float may have lost digits of a student number.
const EXACT_INTEGER_LIMIT: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;
/// Limits the memory that styles or shared strings may take, and the XML that all sheets may refer
/// to.
const EXPANDED_BYTES_MAX: usize = 512 << 20;
/// More than calamine needs to store a style or a string, without its text.
const STYLE_BYTES: usize = 1_024;
const STRING_BYTES: usize = 64;

type Workbook<'a> = Xlsx<Cursor<&'a [u8]>>;

pub(super) fn is_workbook_part(path: &str) -> bool {
    path.starts_with("xl/workbook") && path.ends_with(".xml")
}

pub(super) fn read(
    bytes: &[u8],
    package: &mut Package<'_>,
    builder: &mut WorkbookBuilder,
) -> Result<(), String> {
    let largest_part_bytes = check_parts(package)?;
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    let mut sheets = workbook.sheets_metadata().to_vec();
    sheets.retain(|sheet| {
        sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible
    });
    // Any number of sheets can refer to the same part, so assume that each refers to the largest.
    check_size(sheets.len(), largest_part_bytes)?;
    for sheet in sheets {
        read_cells(&mut workbook, &sheet.name, builder)?;
        if builder.keeps_link.is_some() {
            for link in workbook
                .hyperlinks_by_sheet_name(&sheet.name)
                .map_err(damaged)?
            {
                // Excel stores the fragment of an address separately.
                let parts: Vec<String> = link.target.into_iter().chain(link.location).collect();
                builder.add_link(link.range.start.0 as usize, &parts.join("#"))?;
            }
        }
        builder.finish_sheet(sheet.name)?;
    }
    Ok(())
}

fn check_size(count: usize, bytes_each: usize) -> Result<(), String> {
    if count.saturating_mul(bytes_each) > EXPANDED_BYTES_MAX {
        Err(TOO_LARGE.into())
    } else {
        Ok(())
    }
}

/// Unpacks every part once, since calamine would unpack any amount. Returns the size of the largest
/// one.
fn check_parts(package: &mut Package<'_>) -> Result<usize, String> {
    let mut largest = 0;
    for (path, location) in package.files.clone() {
        let part = package.unpack(location)?;
        let tag_lengths = || part.split(|byte| *byte == b'<').map(<[u8]>::len);
        if path.ends_with("styles.xml") {
            // Each style gets a copy of its font's name and its number format.
            check_size(
                tag_lengths().count(),
                tag_lengths().fold(STYLE_BYTES, usize::max),
            )?;
        } else if path.ends_with("sharedstrings.xml") {
            check_size(tag_lengths().count(), STRING_BYTES)?;
        }
        largest = largest.max(part.len());
    }
    Ok(largest)
}

/// Reads cell by cell, since a whole range would also allocate the empty cells between two distant
/// ones.
fn read_cells(
    workbook: &mut Workbook<'_>,
    sheet: &str,
    builder: &mut WorkbookBuilder,
) -> Result<(), String> {
    let mut cells = workbook.worksheet_cells_reader(sheet).map_err(damaged)?;
    while let Some(cell) = cells.next_cell_with_formula_metadata().map_err(damaged)? {
        let row = cell.pos.0 as usize;
        let column = cell.pos.1 as usize;
        if cell.formula.is_some() && cell.value == DataRef::Empty {
            builder.add_uncalculated(row, column);
        }
        builder.set_cell(row, column, &cell_text(cell.value))?;
        if let Some(
            XlsxFormulaMetadata::Normal { formula } | XlsxFormulaMetadata::Shared { formula, .. },
        ) = cell.formula
        {
            builder.add_formula_link(row, &formula)?;
        }
    }
    Ok(())
}

fn cell_text(value: DataRef<'_>) -> String {
    match value {
        DataRef::Empty => String::new(),
        DataRef::SharedString(text) => text.into(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => text,
        DataRef::Bool(value) => value.to_string().to_uppercase(),
        DataRef::Int(number) => number.to_string(),
        DataRef::Float(number) => format_number(number),
        DataRef::DateTime(date) => format_date(date),
        DataRef::Error(error) => error.to_string(),
    }
}

/// Writes a date as `2001-04-19`, since as a number, a date of birth would look like a student
/// number. A time or a duration stays a number, since seeds are derived from that text.
fn format_date(date: ExcelDateTime) -> String {
    if date.is_duration() || !(1.0..DAYS_LIMIT).contains(&date.as_f64()) {
        return format_number(date.as_f64());
    }
    let (year, month, day, ..) = date.to_ymd_hms_milli();
    format!("{year}-{month:02}-{day:02}")
}

fn format_number(number: f64) -> String {
    if number.abs() >= EXACT_INTEGER_LIMIT {
        // The exponent says that digits are missing.
        format!("{number:E}").replace('E', "E+")
    } else if number.fract() == 0.0 {
        number.to_string()
    } else {
        // Excel shows 15 significant digits, so round to as many.
        format!("{number:.14e}")
            .parse()
            .unwrap_or(number)
            .to_string()
    }
}
