//! Tables of text and chips. The page shows them as HTML instead, except inside a drawing.

use crate::drawing::{Drawing, Font, largest};
use lightcone_diagram::scene::{Point, Rect};
use lightcone_diagram::theme::ColourRole;
use lightcone_trace::frame::{Cell, Chip, ChipRow, ChipStyle, Highlight, Panel};
use lightcone_trace::hints::Hue;
use std::cell::LazyCell;
use std::iter::once;
use std::ops::Range;

const LINE_PX: f32 = 19.0;
const ROW_PADDING: f32 = 2.5;
const CELL_PADDING: f32 = 6.0;
const CHIP_PADDING: f32 = 6.0;
const CHIP_GAP: f32 = 4.0;
/// Rather than wrap a column more narrowly, the table gets wider.
const WRAPPED_COLUMN_MIN: f32 = 72.0;
/// No figure has room for more, so the others need no layout.
const ROWS_MAX: usize = 200;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Table {
    pub(crate) columns: Vec<String>,
    pub(crate) rows: Vec<ChipRow>,
}

fn chips_of(cell: &Cell) -> Vec<Chip> {
    let (style, hue) = match cell.mark {
        Highlight::Plain => (ChipStyle::Text, Hue::Black),
        Highlight::Own => (ChipStyle::Bold, Hue::Blue),
        Highlight::Behind => (ChipStyle::Text, Hue::Grey),
        Highlight::Held => (ChipStyle::Dashed, Hue::Amber),
        Highlight::Ahead | Highlight::Missing => (ChipStyle::Bold, Hue::Red),
        Highlight::Bad => (ChipStyle::Filled, Hue::Red),
    };
    vec![Chip::new(&cell.text, style, hue)]
}

impl Table {
    /// `None` if the panel is a drawing.
    pub(crate) fn from_panel(panel: &Panel) -> Option<Table> {
        let headed =
            |columns: &[String]| once(String::new()).chain(columns.iter().cloned()).collect();
        let row = |header: &str, cells: &[Cell]| {
            ChipRow::new(
                once(vec![Chip::bold(header)])
                    .chain(cells.iter().map(chips_of))
                    .collect(),
            )
        };
        let (columns, rows) = match panel {
            Panel::Chips { columns, rows, .. } => (columns.clone(), rows.clone()),
            Panel::Table { columns, rows, .. } => (
                headed(columns),
                rows.iter()
                    .map(|(header, cells)| row(header, cells))
                    .collect(),
            ),
            Panel::Things { columns, rows, .. } => (
                headed(columns),
                rows.iter()
                    .map(|thing| row(&thing.name, &thing.cells))
                    .collect(),
            ),
            Panel::Lists { lists, .. } => {
                let length = lists
                    .iter()
                    .map(|(_, cells)| cells.len())
                    .max()
                    .unwrap_or(0);
                let row = |i| {
                    ChipRow::new(
                        lists
                            .iter()
                            .map(|(_, cells)| cells.get(i).map(chips_of).unwrap_or_default())
                            .collect(),
                    )
                };
                (
                    lists.iter().map(|(heading, _)| heading.clone()).collect(),
                    (0..length).map(row).collect(),
                )
            }
            _ => return None,
        };
        Some(Table { columns, rows })
    }

    /// Highlights the rows that an earlier state lacks, instead of the current one.
    pub(crate) fn mark_changes(&mut self, previous: &Table) {
        let texts = |row: &ChipRow| {
            Vec::from_iter(row.cells.iter().flatten().map(|chip| chip.text.clone()))
        };
        let known = std::collections::BTreeSet::from_iter(previous.rows.iter().map(texts));
        for row in &mut self.rows {
            row.is_current = !known.contains(&texts(row));
        }
    }

    /// Returns the area of each drawn row too. If not all rows fit, those up to the current one are
    /// drawn.
    pub(crate) fn draw(&self, (width, height): Point) -> (Drawing, Vec<Rect>) {
        let focus = self
            .rows
            .iter()
            .rposition(|row| row.is_current)
            .unwrap_or(0);
        let skipped = focus.saturating_sub(ROWS_MAX);
        let rows = &self.rows[skipped..self.rows.len().min(focus + ROWS_MAX)];
        let header = ChipRow::new(
            self.columns
                .iter()
                .map(|column| vec![Chip::muted(column)])
                .collect(),
        );
        let widths = column_widths(&Vec::from_iter(once(&header).chain(rows)), width);
        let mut table = if self.columns.is_empty() {
            Drawing::default()
        } else {
            draw_row(&header, &widths)
        };
        // Most rows of a long table are never drawn.
        let drawn = Vec::from_iter(
            rows.iter()
                .map(|row| LazyCell::new(|| draw_row(row, &widths))),
        );
        let shown = rows_that_fit(
            rows.len(),
            |i| drawn[i].height,
            focus - skipped,
            height - table.height,
        );
        let mut areas = Vec::new();
        for (row, drawing) in rows[shown.clone()].iter().zip(&drawn[shown.clone()]) {
            let area = Rect {
                x: 0.0,
                y: table.height,
                w: drawing.width,
                h: drawing.height,
            };
            if row.is_current {
                table.add_translucent(
                    lightcone_diagram::scene::Shape::Fill(area),
                    ColourRole::tint(Hue::Blue),
                    0.45,
                );
            }
            table.line(
                (0.0, area.y),
                (area.w, area.y),
                1.0,
                ColourRole::tint(Hue::Black),
            );
            table.append(Drawing::clone(drawing), 0.0);
            areas.push(area);
        }
        if shown.len() < self.rows.len() {
            let note = format!(
                "Rows {} to {} of {}",
                skipped + shown.start + 1,
                skipped + shown.end,
                self.rows.len()
            );
            table.append_paragraph(&note, Font::MUTED);
        }
        (table, areas)
    }
}

fn rows_that_fit(
    count: usize,
    height: impl Fn(usize) -> f32,
    focus: usize,
    room: f32,
) -> Range<usize> {
    let fits_in = |range: Range<usize>, room| {
        range.len() as f32 * LINE_PX <= room && range.map(&height).sum::<f32>() <= room
    };
    if count == 0 || fits_in(0..count, room) {
        return 0..count;
    }
    let fits = |range| fits_in(range, room - LINE_PX);
    let start = (0..focus)
        .find(|&start| fits(start..focus + 1))
        .unwrap_or(focus);
    start
        ..(focus + 1..=count)
            .rfind(|&end| fits(start..end))
            .unwrap_or(focus + 1)
}

/// Narrows the widest columns until all fit.
fn column_widths(rows: &[&ChipRow], room: f32) -> Vec<f32> {
    let count = rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
    let cell_width = |chips: &Vec<Chip>| {
        chips
            .iter()
            .map(|chip| chip_width(chip, &chip.text) + CHIP_GAP)
            .sum()
    };
    let natural = Vec::from_iter((0..count).map(|column| {
        largest(
            rows.iter()
                .filter_map(|row| row.cells.get(column))
                .map(cell_width),
        )
    }));
    let mut limit = room;
    while limit > WRAPPED_COLUMN_MIN
        && natural
            .iter()
            .map(|width| width.min(limit) + 2.0 * CELL_PADDING)
            .sum::<f32>()
            > room
    {
        limit -= 4.0;
    }
    natural.iter().map(|width| width.min(limit)).collect()
}

fn draw_row(row: &ChipRow, widths: &[f32]) -> Drawing {
    let mut drawing = Drawing::new(0.0, ROW_PADDING + LINE_PX);
    let mut x = 0.0;
    for (column, width) in widths.iter().enumerate() {
        drawing.place(
            draw_chips(row.cells.get(column).map_or(&[], Vec::as_slice), *width),
            (x + CELL_PADDING, ROW_PADDING),
        );
        x += width + 2.0 * CELL_PADDING;
    }
    Drawing {
        width: x,
        height: drawing.height + ROW_PADDING,
        ..drawing
    }
}

fn chip_font(chip: &Chip) -> Font {
    match chip.style {
        ChipStyle::Text => Font::PLAIN.in_hue(chip.hue),
        ChipStyle::Filled => Font::PLAIN.bold().in_ink(ColourRole::Paper),
        _ => Font::PLAIN.bold().in_hue(chip.hue),
    }
}

fn chip_padding(chip: &Chip) -> f32 {
    if matches!(chip.style, ChipStyle::Text | ChipStyle::Bold) {
        0.0
    } else {
        CHIP_PADDING
    }
}

fn chip_width(chip: &Chip, text: &str) -> f32 {
    chip_font(chip).width(text) + 2.0 * chip_padding(chip)
}

/// Sets chips like the words of a paragraph.
pub(crate) fn draw_chips(chips: &[Chip], width: f32) -> Drawing {
    let mut drawing = Drawing::new(0.0, LINE_PX);
    let mut x = 0.0;
    for chip in chips {
        for line in chip_font(chip).wrap(&chip.text, width - 2.0 * chip_padding(chip)) {
            let w = chip_width(chip, &line);
            if x > 0.0 && x + w > width {
                x = 0.0;
                drawing.height += LINE_PX;
            }
            let rect = Rect {
                x,
                y: drawing.height - LINE_PX + 0.5,
                w,
                h: LINE_PX - 1.0,
            };
            match chip.style {
                ChipStyle::Soft => drawing.fill(rect, 4.0, ColourRole::tint(chip.hue)),
                ChipStyle::Filled => drawing.fill(rect, 4.0, ColourRole::ink(chip.hue)),
                ChipStyle::Dashed => drawing.dashed_outline(rect, 4.0, ColourRole::ink(chip.hue)),
                ChipStyle::Text | ChipStyle::Bold => {}
            }
            drawing.text(
                (x + chip_padding(chip), rect.y + rect.h / 2.0),
                &line,
                chip_font(chip),
            );
            if chip.why.is_some() {
                drawing.hotspot(rect, &chip.text, chip.why);
            }
            drawing.width = drawing.width.max(x + w);
            x += w + CHIP_GAP;
        }
    }
    drawing
}
