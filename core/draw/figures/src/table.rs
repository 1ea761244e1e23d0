//! Tables of text and chips. The page shows them as HTML instead, except inside a drawing.

use crate::drawing::{Drawing, Font, largest};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_trace::frame::{Cell, Chip, ChipRow, ChipStyle, Highlight, Panel};
use lightcone_trace::hints::Hue;
use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::iter::once;
use std::ops::Range;

const LINE_PX: f32 = 19.0;
const ROW_PADDING: f32 = 2.5;
const CELL_PADDING: f32 = 6.0;
const CHIP_PADDING: f32 = 6.0;
const CHIP_GAP: f32 = 4.0;
const CHIP_CORNER_RADIUS: f32 = 4.0;
/// Rather than wrap a column more narrowly, the table gets wider.
const WRAPPED_COLUMN_MIN: f32 = 72.0;
/// By how much the widest columns shrink in each attempt to fit the table.
const NARROWING_STEP_PX: f32 = 4.0;
/// Rows farther than this from the current one are ignored, because no figure has room for them.
const ROWS_MAX: usize = 200;
/// An abridged cell keeps this many of its first chips, since a queue's head matters.
const FIRST_CHIPS: usize = 2;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Table {
    pub(crate) columns: Vec<String>,
    pub(crate) rows: Vec<ChipRow>,
    /// The number of earlier rows that it lacks.
    pub(crate) rows_before: usize,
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

/// The headings, after an empty one for the column of row names.
fn with_name_column(headings: &[String]) -> Vec<String> {
    once(String::new())
        .chain(headings.iter().cloned())
        .collect()
}

fn named_row(name: &str, cells: &[Cell]) -> ChipRow {
    let name = vec![Chip::bold(name)];
    ChipRow::new(once(name).chain(cells.iter().map(chips_of)).collect())
}

impl Table {
    fn new(columns: Vec<String>, rows: Vec<ChipRow>) -> Table {
        Table {
            columns,
            rows,
            rows_before: 0,
        }
    }

    /// `None` if the panel is a drawing.
    pub(crate) fn from_panel(panel: &Panel) -> Option<Table> {
        let table = match panel {
            Panel::Chips { columns, rows, .. } => Table::new(columns.clone(), rows.clone()),
            Panel::Table { columns, rows, .. } => {
                let rows = rows.iter().map(|(name, cells)| named_row(name, cells));
                Table::new(with_name_column(columns), rows.collect())
            }
            Panel::Things { columns, rows, .. } => {
                let rows = rows
                    .iter()
                    .map(|thing| named_row(&thing.name, &thing.cells));
                Table::new(with_name_column(columns), rows.collect())
            }
            Panel::Lists { lists, .. } => Table::from_lists(lists),
            _ => return None,
        };
        Some(table)
    }

    /// Makes each list a column. Shorter lists end in empty cells.
    fn from_lists(lists: &[(String, Vec<Cell>)]) -> Table {
        let longest = lists.iter().map(|(_, cells)| cells.len()).max();
        let rows = (0..longest.unwrap_or(0)).map(|row| {
            let cells = lists
                .iter()
                .map(|(_, cells)| cells.get(row).map(chips_of).unwrap_or_default());
            ChipRow::new(cells.collect())
        });
        let headings = lists.iter().map(|(heading, _)| heading.clone());
        Table::new(headings.collect(), rows.collect())
    }

    /// Replaces the middle of each cell with more than `chips_max` chips by an ellipsis.
    pub(crate) fn abridge_cells(&mut self, chips_max: usize) {
        let cells = self.rows.iter_mut().flat_map(|row| &mut row.cells);
        for chips in cells.filter(|chips| chips.len() > chips_max) {
            let end = FIRST_CHIPS + 1 + chips.len() - chips_max;
            chips.splice(FIRST_CHIPS..end, [Chip::muted("…")]);
        }
    }

    /// Highlights the rows that an earlier state lacks, instead of the current one.
    pub(crate) fn mark_changes(&mut self, previous: &Table) {
        let texts = |row: &ChipRow| {
            Vec::from_iter(row.cells.iter().flatten().map(|chip| chip.text.clone()))
        };
        let known = BTreeSet::from_iter(previous.rows.iter().map(texts));
        for row in &mut self.rows {
            row.is_current = !known.contains(&texts(row));
        }
    }

    /// Draws the table, and returns the area of each drawn row too. If not all rows fit, those
    /// around the current one are drawn, with a note that says which.
    pub(crate) fn draw(&self, (width, height): Point) -> (Drawing, Vec<Rect>) {
        // Consider only the rows near the current one. From here on, indices refer to `nearby`.
        let current = self
            .rows
            .iter()
            .rposition(|row| row.is_current)
            .unwrap_or(0);
        let skipped = current.saturating_sub(ROWS_MAX);
        let nearby = &self.rows[skipped..self.rows.len().min(current + ROWS_MAX)];
        let focus = current - skipped;

        let headings = self.columns.iter().map(|column| vec![Chip::muted(column)]);
        let header = ChipRow::new(headings.collect());
        let widths = column_widths(&Vec::from_iter(once(&header).chain(nearby)), width);
        let mut table = if self.columns.is_empty() {
            Drawing::default()
        } else {
            draw_row(&header, &widths)
        };

        // A row is laid out only when its height is needed, since most of a long table never shows.
        let drawings = Vec::from_iter(
            nearby
                .iter()
                .map(|row| LazyCell::new(|| draw_row(row, &widths))),
        );
        let room = height - table.height;
        let shown = rows_that_fit(nearby.len(), |i| drawings[i].height, focus, room);
        let mut areas = Vec::new();
        for i in shown.clone() {
            areas.push(append_row(&mut table, &drawings[i], nearby[i].is_current));
        }

        let count = self.rows_before + self.rows.len();
        if shown.len() < count {
            let first = self.rows_before + skipped + shown.start + 1;
            let note = match shown.len() {
                1 => format!("Row {first} of {count}"),
                rows => format!("Rows {first} to {} of {count}", first + rows - 1),
            };
            table.append_paragraph(&note, Font::MUTED);
        }
        (table, areas)
    }
}

/// Adds a row below a thin rule, and returns the row's area.
fn append_row(table: &mut Drawing, row: &Drawing, is_current: bool) -> Rect {
    let area = Rect {
        x: 0.0,
        y: table.height,
        w: row.width,
        h: row.height,
    };
    if is_current {
        table.add_translucent(Shape::Fill(area), ColourRole::tint(Hue::Blue), 0.45);
    }
    let rule_ink = ColourRole::tint(Hue::Black);
    table.line((0.0, area.y), (area.w, area.y), 1.0, rule_ink);
    table.append(row.clone(), 0.0);
    area
}

/// Chooses the rows to show in a height of `room`. Row `focus` is always among them.
fn rows_that_fit(
    count: usize,
    height_of: impl Fn(usize) -> f32,
    focus: usize,
    room: f32,
) -> Range<usize> {
    // Every row has at least one line. Checking that first avoids laying out rows in vain.
    let fits = |rows: Range<usize>, room| {
        rows.len() as f32 * LINE_PX <= room && rows.map(&height_of).sum::<f32>() <= room
    };
    if count == 0 || fits(0..count, room) {
        return 0..count;
    }

    // Take as many rows before the focus as possible, then fill the rest with later ones.
    let room_above_note = room - LINE_PX;
    let start = (0..focus)
        .find(|&start| fits(start..focus + 1, room_above_note))
        .unwrap_or(focus);
    let end = (focus + 1..=count)
        .rfind(|&end| fits(start..end, room_above_note))
        .unwrap_or(focus + 1);
    start..end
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
    let unwrapped = Vec::from_iter((0..count).map(|column| {
        let cells = rows.iter().filter_map(|row| row.cells.get(column));
        largest(cells.map(cell_width))
    }));

    let table_width = |limit: f32| -> f32 {
        let padded = unwrapped
            .iter()
            .map(|width| width.min(limit) + 2.0 * CELL_PADDING);
        padded.sum()
    };
    let mut limit = room;
    while limit > WRAPPED_COLUMN_MIN && table_width(limit) > room {
        limit -= NARROWING_STEP_PX;
    }
    unwrapped.iter().map(|width| width.min(limit)).collect()
}

fn draw_row(row: &ChipRow, widths: &[f32]) -> Drawing {
    let mut drawing = Drawing::new(0.0, ROW_PADDING + LINE_PX);
    let mut x = 0.0;
    for (column, width) in widths.iter().enumerate() {
        let chips = row.cells.get(column).map_or(&[][..], Vec::as_slice);
        drawing.place(draw_chips(chips, *width), (x + CELL_PADDING, ROW_PADDING));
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

/// Draws chips from left to right, wrapping at `width` like the words of a paragraph.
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
            draw_chip_line(&mut drawing, chip, &line, rect);

            drawing.width = drawing.width.max(x + w);
            x += w + CHIP_GAP;
        }
    }
    drawing
}

/// Draws one line of a chip's text on its background.
fn draw_chip_line(drawing: &mut Drawing, chip: &Chip, line: &str, rect: Rect) {
    let radius = CHIP_CORNER_RADIUS;
    match chip.style {
        ChipStyle::Soft => drawing.fill(rect, radius, ColourRole::tint(chip.hue)),
        ChipStyle::Filled => drawing.fill(rect, radius, ColourRole::ink(chip.hue)),
        ChipStyle::Dashed => drawing.dashed_outline(rect, radius, ColourRole::ink(chip.hue)),
        ChipStyle::Text | ChipStyle::Bold => {}
    }
    let at = (rect.x + chip_padding(chip), rect.y + rect.h / 2.0);
    drawing.text(at, line, chip_font(chip));
    if chip.why.is_some() {
        drawing.hotspot(rect, &chip.text, chip.why);
    }
}
