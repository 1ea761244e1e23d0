//! Rows of aligned boxes, such as replicated logs.
//!
//! A *pin* marks a boundary between two columns of a row, with a line or a wedge. A row's *status*
//! is the text after its last column. A *tone* is a number that selects a colour.

use crate::drawing::{Drawing, Font, join_parts, largest, state_hue};
use lightcone_base::format::capitalised;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_trace::frame::{CellStyle, MatrixCell, MatrixRow, PinStyle};
use lightcone_trace::hints::Hue;
use lightcone_trace::replicated_log::GAP_SIGN;

const HEADER_PX: f32 = 17.0;
const ROW_PX: std::ops::RangeInclusive<f32> = 20.0..=38.0;
/// Wedges take a strip below the cells. A lower row has no room for it, and leaves them out.
const WEDGE_STRIP_PX: f32 = 8.0;
const ROW_WITH_WEDGES_PX_MIN: f32 = 28.0;
/// It follows the term of a log's entry that changes the members.
const CONFIGURATION_SUFFIX: char = 'c';
const COLUMN_PX_PREFERRED: f32 = 38.0;
const STATUS_GAP: f32 = 14.0;
const CELL_CORNER_RADIUS: f32 = 4.0;
const HATCH_SPACING_PX: usize = 6;
const INDEX_HEADING: &str = "Index";
const STATUS_FONT: Font = Font::PLAIN.bold();

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Matrix {
    columns: Vec<String>,
    rows: Vec<MatrixRow>,
    /// The text after each row, with its colour.
    statuses: Vec<(String, Hue)>,
    /// Whether the columns are indices. A cell's tone is then a term, and not a state.
    is_log: bool,
    /// The row and column of each cell that an earlier state lacks.
    changes: Vec<(usize, usize)>,
}

/// Each cell that has something to show, with the first column that it covers.
fn cells_of(row: &MatrixRow) -> impl Iterator<Item = (usize, &MatrixCell)> {
    let all = row.cells.iter().scan(0, |next_column, cell| {
        let column = *next_column;
        *next_column += span(cell);
        Some((column, cell))
    });
    all.filter(|(_, cell)| cell.look != CellStyle::Empty || cell.was.is_some())
}

fn span(cell: &MatrixCell) -> usize {
    cell.span.max(1).into()
}

/// An overwritten cell has both its contents, as in "2→3". A deleted one has what it had.
fn cell_text(cell: &MatrixCell) -> String {
    match &cell.was {
        Some(was) if cell.look == CellStyle::Empty => was.clone(),
        Some(was) => format!("{was}→{}", cell.text),
        None => cell.text.clone(),
    }
}

fn describe_cell(cell: &MatrixCell) -> String {
    let was = match &cell.was {
        Some(was) => format!("was {was}"),
        None => String::new(),
    };
    join_parts(&[&cell.text, &cell.word, &was])
}

/// The text after a row, with its colour.
fn status_of(row: &MatrixRow, crashed: &[&str]) -> (String, Hue) {
    if crashed.contains(&row.head.as_str()) {
        return ("Crashed".into(), Hue::Red);
    }
    let hue = match row.tone {
        None | Some(0) => Hue::Grey,
        Some(tone) => state_hue(tone),
    };
    (capitalised(&row.says), hue)
}

impl Matrix {
    pub(crate) fn new(columns: &[String], rows: &[MatrixRow], crashed: &[&str]) -> Matrix {
        let is_index = |column: &String| column == GAP_SIGN || column.parse::<u64>().is_ok();
        let is_log = columns.iter().all(is_index);

        // A log ends at its last used column. Any matrix grows if its cells need more columns.
        let used = rows
            .iter()
            .flat_map(cells_of)
            .map(|(column, cell)| column + span(cell))
            .max()
            .unwrap_or(1);
        let mut columns = columns.to_vec();
        if is_log || used > columns.len() {
            columns.resize(used, String::new());
        }

        Matrix {
            columns,
            rows: rows.to_vec(),
            statuses: rows.iter().map(|row| status_of(row, crashed)).collect(),
            is_log,
            changes: Vec::new(),
        }
    }

    /// Outlines what has changed, and leaves out wedges and conflicts, which would distract from
    /// that.
    pub(crate) fn mark_changes(&mut self, previous: &Matrix) {
        for (index, row) in self.rows.iter_mut().enumerate() {
            row.pins
                .retain(|pin| pin.look == PinStyle::Line && pin.before > 0);
            for cell in &mut row.cells {
                cell.was = None;
                if cell.look == CellStyle::Struck {
                    cell.look = CellStyle::Open;
                }
            }

            // Columns are matched by their headings, and rows by their names.
            for (column, cell) in cells_of(row) {
                let mut earlier = previous
                    .rows
                    .iter()
                    .filter(|other| other.head == row.head)
                    .flat_map(cells_of);
                let existed = earlier.any(|(at, other)| {
                    previous.columns[at] == self.columns[column] && other.text == cell.text
                });
                if !existed {
                    self.changes.push((index, column));
                }
            }
        }
    }

    pub(crate) fn draw(&self, room: Point) -> Drawing {
        let drawing = self.draw_rows(room);
        if drawing.width <= room.0 {
            return drawing;
        }

        // A narrow pane shows only the ends of the rows, so repeat each name in the row's status.
        let mut named = self.clone();
        for ((status, _), row) in named.statuses.iter_mut().zip(&self.rows) {
            let first_part = status.split(',').next().unwrap_or_default();
            *status = join_parts(&[&row.head, first_part]);
        }
        Drawing {
            alternative: drawing.alternative,
            ..named.draw_rows(room)
        }
    }

    fn draw_rows(&self, (width, height): Point) -> Drawing {
        // The cells share the width between the names on the left and the statuses on the right.
        let name_widths = self.rows.iter().map(|row| Font::NAME.width(&row.head));
        let status_widths = self
            .statuses
            .iter()
            .map(|(text, _)| STATUS_FONT.width(text));
        let left = largest(name_widths).max(Font::MUTED.width(INDEX_HEADING)) + 10.0;
        let right = STATUS_GAP + largest(status_widths);
        let count = self.columns.len() as f32;
        let column_px = ((width - left - right) / count)
            .floor()
            .min(COLUMN_PX_PREFERRED)
            .max(self.column_width_min());

        let row_px_above = |legend: &Drawing| {
            ((height - HEADER_PX - legend.height) / self.rows.len() as f32)
                .floor()
                .clamp(*ROW_PX.start(), *ROW_PX.end())
        };
        let mut pins = self.rows.iter().flat_map(|row| &row.pins);
        let has_wedges = pins.any(|pin| pin.look != PinStyle::Line)
            && row_px_above(&self.legend(width, true)) >= ROW_WITH_WEDGES_PX_MIN;
        let legend = self.legend(width, has_wedges);
        let row_px = row_px_above(&legend);

        let mut drawing = Drawing::new(left + count * column_px + right, HEADER_PX);
        let header_y = HEADER_PX / 2.0;
        if self.is_log {
            drawing.text((0.0, header_y), INDEX_HEADING, Font::MUTED);
        }
        for (column, heading) in self.columns.iter().enumerate() {
            let x = left + (column as f32 + 0.5) * column_px;
            drawing.text((x, header_y), heading, Font::MUTED.centred());
        }

        let first_column = Rect {
            x: left,
            y: 0.0,
            w: column_px,
            h: row_px,
        };
        for row in 0..self.rows.len() {
            drawing.append(self.draw_row(row, first_column, has_wedges), 0.0);
        }
        drawing.append(legend, 0.0);
        drawing
    }

    /// The width at which every cell and heading has room for its text.
    fn column_width_min(&self) -> f32 {
        let cells = self
            .rows
            .iter()
            .flat_map(cells_of)
            .map(|(_, cell)| (Font::NAME.width(&cell_text(cell)) + 12.0) / span(cell) as f32);
        let headings = self
            .columns
            .iter()
            .map(|heading| Font::MUTED.width(heading) + 4.0);
        largest(cells.chain(headings))
    }

    fn cell_hue(&self, cell: &MatrixCell) -> Hue {
        match cell.tone {
            None => Hue::Grey,
            Some(term) if self.is_log => Hue::of_entry(term),
            Some(state) => state_hue(state),
        }
    }

    /// Draws a row's name, cells, pins and status. `first` is the area of its first column.
    fn draw_row(&self, index: usize, first: Rect, has_wedges: bool) -> Drawing {
        let row = &self.rows[index];
        let (status, status_hue) = &self.statuses[index];
        let x_of = |column: usize| first.x + column.min(self.columns.len()) as f32 * first.w;
        let gap = match (has_wedges, first.h < 24.0) {
            (true, _) => WEDGE_STRIP_PX + 3.0,
            (false, true) => 4.0,
            (false, false) => 6.0,
        };
        let top = 2.0;
        let cell_px = first.h - gap;
        let middle = top + cell_px / 2.0;

        let mut drawing = Drawing::new(0.0, first.h);
        let mut description = vec![join_parts(&[&row.head, status])];
        drawing.text((0.0, middle), &row.head, Font::NAME);

        for (column, cell) in cells_of(row) {
            let rect = Rect {
                x: x_of(column) + 3.0,
                y: top,
                w: span(cell) as f32 * first.w - 6.0,
                h: cell_px,
            };
            let is_changed = self.changes.contains(&(index, column));
            draw_cell(&mut drawing, cell, rect, self.cell_hue(cell), is_changed);
            let tooltip = describe_cell(cell);
            drawing.hotspot(rect, &tooltip, cell.why);
            description.push(format!("{}: {tooltip}", self.columns[column]));
        }

        for pin in &row.pins {
            let foot = (x_of(pin.before.into()), top + cell_px + 1.0);
            if has_wedges || pin.look == PinStyle::Line {
                draw_pin(&mut drawing, pin.look, foot, cell_px + 2.0);
            }
            description.push(pin.says.clone());
        }

        let x = x_of(self.columns.len()) + STATUS_GAP;
        let font = STATUS_FONT
            .in_hue(*status_hue)
            .bold_if(*status_hue != Hue::Grey);
        drawing.text((x, middle), status, font);
        if row.why.is_some() {
            let area = Rect {
                x,
                y: middle - 9.0,
                w: font.width(status),
                h: 18.0,
            };
            drawing.hotspot(area, status, row.why);
        }

        drawing.alternative.push(description.join("; "));
        drawing
    }

    /// Explains each kind of pin that is drawn, and each kind of cell that is not a plain entry.
    fn legend(&self, width: f32, has_wedges: bool) -> Drawing {
        let mut entries = Vec::new();
        for style in [PinStyle::Line, PinStyle::Filled, PinStyle::Open] {
            let mut pins = self.rows.iter().flat_map(|row| &row.pins);
            if let Some(pin) = pins.find(|pin| pin.look == style)
                && (has_wedges || style == PinStyle::Line)
            {
                // The last word of a pin's label is its value, which differs between rows.
                let name = pin
                    .says
                    .rsplit_once(' ')
                    .map_or(pin.says.as_str(), |(name, _)| name);
                entries.push((pin_symbol(style), name.into()));
            }
        }

        entries.extend(self.cell_legend());

        // Even an empty legend takes a line, so the rows keep their height when an entry appears.
        let legend = Drawing::legend(entries, width);
        Drawing {
            height: legend.height.max(HEADER_PX),
            ..legend
        }
    }

    fn cell_legend(&self) -> Vec<(Drawing, String)> {
        let find = |is_wanted: fn(&&MatrixCell) -> bool| {
            let cells = self.rows.iter().flat_map(cells_of);
            cells.map(|(_, cell)| cell).find(is_wanted)
        };
        let word = |text: &str| {
            let font = Font::MUTED.bold();
            let mut symbol = Drawing::new(font.width(text), 0.0);
            symbol.text((0.0, 0.0), text, font);
            symbol
        };
        let sample = |look| {
            let rect = Rect::around((7.0, 0.0), 14.0, 11.0);
            let mut symbol = Drawing::new(rect.w, 0.0);
            draw_box(&mut symbol, look, rect, Hue::Grey);
            symbol
        };

        let mut entries = Vec::new();
        if let Some(cell) = find(|cell| cell.look == CellStyle::Struck) {
            let meaning = cell.word.split(':').next().unwrap_or_default();
            entries.push((sample(cell.look), meaning.into()));
        }
        if find(|cell| cell.look == CellStyle::Empty).is_some() {
            entries.push((sample(CellStyle::Empty), "deleted".into()));
        }
        if find(|cell| cell.was.is_some() && cell.look != CellStyle::Empty).is_some() {
            entries.push((word("→"), "overwritten".into()));
        }
        if self.is_log && find(|cell| cell.look == CellStyle::Hatched).is_some() {
            entries.push((sample(CellStyle::Hatched), "snapshot".into()));
        }
        if self.is_log && find(|cell| cell.text.ends_with(CONFIGURATION_SUFFIX)).is_some() {
            entries.push((
                word(&CONFIGURATION_SUFFIX.to_string()),
                "configuration".into(),
            ));
        }
        entries
    }
}

/// A pin for the legend, centred in its own width.
fn pin_symbol(style: PinStyle) -> Drawing {
    let (width, foot) = match style {
        PinStyle::Line => (4.0, (2.0, 6.0)),
        PinStyle::Filled => (10.0, (11.0, -4.0)),
        PinStyle::Open => (10.0, (-1.0, -4.0)),
    };
    let mut symbol = Drawing::new(width, 0.0);
    draw_pin(&mut symbol, style, foot, 12.0);
    symbol
}

/// Fills a rectangle with diagonal lines.
fn draw_hatching(drawing: &mut Drawing, Rect { x, y, w, h }: Rect) {
    // Each line joins the points whose offsets from the top left corner add up to `reach`.
    for reach in (HATCH_SPACING_PX..(w + h) as usize).step_by(HATCH_SPACING_PX) {
        let reach = reach as f32;
        let start = (reach - h).max(0.0);
        let end = reach.min(w);
        drawing.line(
            (x + start, y + reach - start),
            (x + end, y + reach - end),
            1.5,
            ColourRole::tint(Hue::Black),
        );
    }
}

/// A cell without its text. An empty one stands for an entry that has been deleted.
fn draw_box(drawing: &mut Drawing, look: CellStyle, rect: Rect, hue: Hue) {
    let Rect { x, y, w, h } = rect;
    match look {
        CellStyle::Empty => drawing.dashed_outline(rect, CELL_CORNER_RADIUS, ColourRole::Bad),
        CellStyle::Solid => drawing.fill(rect, CELL_CORNER_RADIUS, ColourRole::ink(hue)),
        CellStyle::Open | CellStyle::Struck => {
            drawing.fill(rect, CELL_CORNER_RADIUS, ColourRole::tint(hue));
            drawing.dashed_outline(rect, CELL_CORNER_RADIUS, ColourRole::ink(hue));
        }
        CellStyle::Hatched => {
            draw_hatching(drawing, rect);
            drawing.outline(rect, CELL_CORNER_RADIUS, 1.0, ColourRole::Lane);
        }
    }
    // A mark in the corner leaves the term readable.
    if look == CellStyle::Struck {
        let side = 0.5 * h.min(w).min(20.0);
        let corner = vec![(x + w - side, y), (x + w, y), (x + w, y + side)];
        drawing.add(Shape::Polygon(corner), ColourRole::Bad);
    }
}

fn draw_cell(drawing: &mut Drawing, cell: &MatrixCell, rect: Rect, hue: Hue, is_changed: bool) {
    draw_box(drawing, cell.look, rect, hue);

    if is_changed && cell.look != CellStyle::Empty {
        drawing.outline(rect, CELL_CORNER_RADIUS, 3.0, ColourRole::ink(hue));
        // A solid box has the same colour as the outline, so separate the two with a thin gap.
        if cell.look == CellStyle::Solid {
            drawing.outline(rect.padded(-2.0, -2.0), 2.5, 1.0, ColourRole::Paper);
        }
    }

    let font = match cell.look {
        CellStyle::Empty => Font::NAME.in_ink(ColourRole::Bad),
        CellStyle::Solid => Font::NAME.in_ink(ColourRole::Paper),
        CellStyle::Open | CellStyle::Struck => Font::NAME.in_hue(hue),
        CellStyle::Hatched => Font::PLAIN.with_halo().in_ink(ColourRole::Muted),
    };
    let middle = (rect.x + rect.w / 2.0, rect.y + rect.h / 2.0);
    drawing.text(middle, &cell_text(cell), font.centred());
}

/// Draws a pin at a point: a line rises from it. Below it, a filled wedge lies to its left, and an
/// open wedge to its right.
fn draw_pin(drawing: &mut Drawing, style: PinStyle, (x, y): Point, height: f32) {
    let wedge = |tip: f32| vec![(tip, y + 1.0), (tip + 4.0, y + 7.0), (tip - 4.0, y + 7.0)];
    match style {
        PinStyle::Line => drawing.line((x, y - height), (x, y), 2.5, ColourRole::Text),
        PinStyle::Filled => drawing.add(Shape::Polygon(wedge(x - 6.0)), ColourRole::Muted),
        PinStyle::Open => drawing.add(
            Shape::Outline {
                points: wedge(x + 6.0),
                width: 1.1,
            },
            ColourRole::Muted,
        ),
    }
}
