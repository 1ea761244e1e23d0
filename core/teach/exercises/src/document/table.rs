//! Tables that wrap their cells and continue on the next page.

use super::{Document, LINE_HEIGHT, MARGIN, PARAGRAPH_GAP, SMALL, SMALL_SIZE, wrap_lines};
use lightcone_base::table::TextTable;
use lightcone_diagram::scene::theme::ColourRole;

/// Space between columns.
const GUTTER: f32 = 12.0;

impl Document {
    /// Adds a table across the page. Each page repeats the header.
    pub(crate) fn table(&mut self, table: &TextTable) {
        let widths = column_widths(table, self.width());
        let wrapped = |row: &[String]| -> Vec<Vec<String>> {
            row.iter()
                .zip(&widths)
                .map(|(cell, width)| wrap_lines(cell, SMALL_SIZE, width - GUTTER))
                .collect()
        };
        let header = wrapped(&table.columns);
        for (i, row) in table.rows.iter().enumerate() {
            let row = wrapped(row);
            if self.keep_together(row_height(&header) + row_height(&row)) || i == 0 {
                self.write_row(&header, &widths, true);
            }
            self.write_row(&row, &widths, false);
        }
        self.used_height += PARAGRAPH_GAP;
    }

    fn write_row(&mut self, cells: &[Vec<String>], widths: &[f32], is_header: bool) {
        let (shapes, top) = self.reserve_block(row_height(cells));
        let mut x = MARGIN;
        for (lines, width) in cells.iter().zip(widths) {
            for (i, line) in lines.iter().enumerate() {
                shapes.text(
                    (x, top + SMALL_SIZE * LINE_HEIGHT * (i + 1) as f32 - 1.0),
                    SMALL.bold_if(is_header),
                    line,
                );
            }
            x += width;
        }
        let y = top + row_height(cells);
        shapes.line(
            (MARGIN, y),
            (x, y),
            0.7,
            if is_header {
                ColourRole::Text
            } else {
                ColourRole::Grid
            },
        );
    }
}

fn row_height(cells: &[Vec<String>]) -> f32 {
    cells.iter().map(Vec::len).max().unwrap_or(1) as f32 * SMALL_SIZE * LINE_HEIGHT + PARAGRAPH_GAP
        - 1.0
}

/// Narrow columns get the width that they need, and the others share the rest.
fn column_widths(table: &TextTable, mut available_px: f32) -> Vec<f32> {
    let needed = |column: usize| {
        let cells = table
            .rows
            .iter()
            .chain([&table.columns])
            .flat_map(|row| row[column].lines());
        cells.map(|line| SMALL.width(line)).fold(0.0, f32::max) + GUTTER + 1.0
    };
    let count = table.columns.len();
    let mut widths: Vec<f32> = (0..count).map(needed).collect();
    let mut open: Vec<usize> = (0..count).collect();
    while let Some(&narrowest) = open.iter().min_by_key(|column| widths[**column] as u32) {
        widths[narrowest] = widths[narrowest].min(available_px / open.len() as f32);
        available_px -= widths[narrowest];
        open.retain(|column| *column != narrowest);
    }
    widths
        .iter()
        .map(|width| width + available_px / count as f32)
        .collect()
}
