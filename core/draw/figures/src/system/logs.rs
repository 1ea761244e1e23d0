//! The servers' logs in a table beside the cards: aligned by index, with each one's commit point.

use super::layout::Layout;
use super::process::Process;
use super::row::{Entry, draw_item, fit_text};
use super::seating::{MARGIN, Seat};
use super::{NOTE, System, TEXT};
use crate::drawing::Drawing;
use lightcone_diagram::scene::Rect;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_trace::cards::{CardItem, CardRow, ItemStyle};
use lightcone_trace::frame::Status;
use lightcone_trace::replicated_log::{CompactLog, GAP_SIGN, choose_columns, column_heading};
use std::ops::Range;
use std::slice;

/// More would leave the cards too little room. Longer logs are abridged.
const COLUMN_COUNT: usize = 9;
const COLUMN_WIDTH: f32 = 1.65;
const NAME_WIDTH: f32 = 2.4;
const ROW_HEIGHT_MAX: f32 = 2.3;
/// Entries of a lower row would touch.
const ROW_HEIGHT_MIN: f32 = 1.7;
/// The rows of the title, the indices and the key.
const EXTRA_ROW_COUNT: usize = 3;
const COMMIT_LINE_WIDTH: f32 = 0.18;
pub(super) const WIDTH: f32 = NAME_WIDTH + COLUMN_COUNT as f32 * COLUMN_WIDTH + 2.0 * MARGIN;

pub(super) fn height_min(server_count: usize) -> f32 {
    (server_count + EXTRA_ROW_COUNT) as f32 * ROW_HEIGHT_MIN
}

/// A server with its log.
struct Replica<'a> {
    process: &'a Process,
    row: &'a CardRow,
    log: CompactLog<CardItem>,
}

impl<'a> Replica<'a> {
    fn new(process: &'a Process) -> Option<Replica<'a>> {
        let row = process.card.rows.last()?;
        let latest = || CompactLog::new(row.count, row.items.iter().cloned());
        let log = row.whole_log.clone().unwrap_or_else(latest);
        Some(Replica { process, row, log })
    }

    fn is_changed(&self, index: usize) -> bool {
        let row = self.process.card.rows.len() - 1;
        let position = index.checked_sub(self.row.count - self.row.items.len() + 1);
        position.is_some_and(|position| self.process.changed_items.contains(&(row, position)))
    }

    /// `None` if the server knows of no commit after its snapshot.
    fn commit_index(&self) -> Option<usize> {
        self.log
            .last_index_where(|item| item.style == ItemStyle::Filled)
    }
}

/// Draws the table to the right of the cards, and returns the entries that it shows.
pub(super) fn draw_logs(drawing: &mut Drawing, system: &System, layout: &Layout) -> Vec<Entry> {
    let seated = system.processes.iter().zip(&layout.seats);
    let servers = seated.filter(|(_, seat)| **seat == Seat::Ring);
    let replicas = Vec::from_iter(servers.filter_map(|(process, _)| Replica::new(process)));
    // An entry is the same whether or not a server knows it to be committed.
    let texts = |replica: &Replica<'_>| replica.log.map(|item| item.text.clone());
    let logs = Vec::from_iter(replicas.iter().map(texts));
    let row_count = (replicas.len() + EXTRA_ROW_COUNT) as f32;
    let row_height = (layout.area.1 / row_count).min(ROW_HEIGHT_MAX);
    let table = Table {
        left: layout.area.0 + MARGIN,
        top: (layout.area.1 - row_count * row_height) / 2.0,
        row_height,
        columns: choose_columns(&logs, COLUMN_COUNT),
    };

    drawing.text(
        (table.left, table.y_of(0)),
        &system.captions.logs,
        TEXT.bold(),
    );
    for (column, indices) in table.columns.iter().enumerate() {
        let at = (table.x_before(column) + COLUMN_WIDTH / 2.0, table.y_of(1));
        let (text, font) = fit_text(&[column_heading(indices)], NOTE.centred(), COLUMN_WIDTH);
        drawing.text(at, &text, font);
    }
    let mut entries = Vec::new();
    let mut has_commit_line = false;
    for (row, replica) in (2..).zip(&replicas) {
        entries.extend(table.draw_entries(drawing, replica, table.y_of(row)));
        let commit = replica.commit_index();
        if let Some(x) = commit.and_then(|index| table.x_after_index(index)) {
            draw_commit_line(drawing, x, table.y_of(row));
            has_commit_line = true;
        }
    }
    if has_commit_line {
        let y = table.y_of(2 + replicas.len());
        let x = table.x_before(0);
        draw_commit_line(drawing, x, y);
        drawing.text((x + 0.5, y), &system.captions.commit_point, NOTE);
    }
    entries
}

fn draw_commit_line(drawing: &mut Drawing, x: f32, y: f32) {
    let reach = 0.48 * ROW_HEIGHT_MIN;
    drawing.line(
        (x, y - reach),
        (x, y + reach),
        COMMIT_LINE_WIDTH,
        ColourRole::Text,
    );
}

struct Table {
    left: f32,
    top: f32,
    row_height: f32,
    /// The indices of each column, which are the same for every server.
    columns: Vec<Range<usize>>,
}

impl Table {
    fn y_of(&self, row: usize) -> f32 {
        self.top + (row as f32 + 0.5) * self.row_height
    }

    fn x_before(&self, column: usize) -> f32 {
        self.left + NAME_WIDTH + column as f32 * COLUMN_WIDTH
    }

    /// `None` if no column begins or ends there.
    fn x_after_index(&self, index: usize) -> Option<f32> {
        let starts = self.columns.iter().map(|indices| indices.start);
        let mut borders = starts.chain(self.columns.last().map(|indices| indices.end));
        Some(self.x_before(borders.position(|border| border == index + 1)?))
    }

    fn draw_entries(&self, drawing: &mut Drawing, replica: &Replica<'_>, y: f32) -> Vec<Entry> {
        let process = replica.process;
        let font = if process.card.is_leader || process.status != Status::Up {
            TEXT.bold().in_hue(process.card.hue)
        } else {
            TEXT
        };
        let (name, font) = fit_text(slice::from_ref(&process.name), font, NAME_WIDTH - 0.3);
        drawing.text((self.left, y), &name, font);

        let mut entries = Vec::new();
        for (column, indices) in self.columns.iter().enumerate() {
            let middle = (self.x_before(column) + COLUMN_WIDTH / 2.0, y);
            let is_gap = indices.len() > 1;
            let Some(item) = replica.log.get(indices.start).filter(|_| !is_gap) else {
                if indices.start <= replica.log.last_index() {
                    drawing.text(middle, GAP_SIGN, NOTE.centred());
                } else if !is_gap {
                    drawing.outline(
                        Rect::around(middle, 1.2, 1.26),
                        0.25,
                        0.05,
                        ColourRole::Grid,
                    );
                }
                continue;
            };
            let is_changed = replica.is_changed(indices.start);
            let chip = draw_item(item, is_changed);
            let size = (0.85 * COLUMN_WIDTH / chip.width).min(1.0);
            let left = middle.0 - size * chip.width / 2.0;
            drawing.place(chip.zoomed(size), (left, y));
            entries.push((item.clone(), is_changed));
        }
        entries
    }
}
