//! The servers' logs in a table beside the cards: aligned by index, with each one's commit point.

use super::layout::Layout;
use super::process::Process;
use super::row::{Entry, draw_item, fit_text};
use super::seating::{MARGIN, Seat};
use super::{NOTE, System, TEXT};
use crate::drawing::Drawing;
use lightcone_diagram::scene::Rect;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_trace::cards::{CardRow, ItemStyle};
use lightcone_trace::frame::Status;
use std::ops::Range;
use std::slice;

/// A card has at least this many of its log's latest entries.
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
    log: &'a CardRow,
}

impl Replica<'_> {
    /// The position among the row's items of the entry at an index. A snapshot has replaced those
    /// before the first.
    fn position_of(&self, index: usize) -> Option<usize> {
        let position = index.checked_sub(self.log.count - self.log.items.len() + 1)?;
        (position < self.log.items.len()).then_some(position)
    }

    /// `None` if the server knows of no commit among the row's items.
    fn commit_index(&self) -> Option<usize> {
        let items = &self.log.items;
        let last = items
            .iter()
            .rposition(|item| item.style == ItemStyle::Filled)?;
        Some(self.log.count - items.len() + last + 1)
    }
}

/// Draws the table to the right of the cards, and returns the entries that it shows.
pub(super) fn draw_logs(drawing: &mut Drawing, system: &System, layout: &Layout) -> Vec<Entry> {
    let seated = system.processes.iter().zip(&layout.seats);
    let servers = seated.filter(|(_, seat)| **seat == Seat::Ring);
    let replicas = Vec::from_iter(servers.filter_map(|(process, _)| {
        let log = process.card.rows.last()?;
        Some(Replica { process, log })
    }));
    let longest = replicas.iter().map(|replica| replica.log.count).max();
    let first = longest.unwrap_or(0).saturating_sub(COLUMN_COUNT) + 1;
    let row_count = (replicas.len() + EXTRA_ROW_COUNT) as f32;
    let row_height = (layout.area.1 / row_count).min(ROW_HEIGHT_MAX);
    let table = Table {
        left: layout.area.0 + MARGIN,
        top: (layout.area.1 - row_count * row_height) / 2.0,
        row_height,
        indices: first..first + COLUMN_COUNT,
    };

    drawing.text(
        (table.left, table.y_of(0)),
        &system.captions.logs,
        TEXT.bold(),
    );
    for index in table.indices.clone() {
        let at = (table.x_before(index) + COLUMN_WIDTH / 2.0, table.y_of(1));
        let (text, font) = fit_text(&[index.to_string()], NOTE.centred(), COLUMN_WIDTH);
        drawing.text(at, &text, font);
    }
    let mut entries = Vec::new();
    let mut has_commit_line = false;
    for (row, replica) in (2..).zip(&replicas) {
        entries.extend(table.draw_entries(drawing, replica, table.y_of(row)));
        let commit = replica.commit_index().filter(|index| *index + 1 >= first);
        if let Some(index) = commit {
            draw_commit_line(drawing, table.x_before(index + 1), table.y_of(row));
            has_commit_line = true;
        }
    }
    if has_commit_line {
        let y = table.y_of(2 + replicas.len());
        let x = table.x_before(first);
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
    /// The same for every server.
    indices: Range<usize>,
}

impl Table {
    fn y_of(&self, row: usize) -> f32 {
        self.top + (row as f32 + 0.5) * self.row_height
    }

    fn x_before(&self, index: usize) -> f32 {
        self.left + NAME_WIDTH + (index - self.indices.start) as f32 * COLUMN_WIDTH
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
        for index in self.indices.clone() {
            let middle = (self.x_before(index) + COLUMN_WIDTH / 2.0, y);
            let Some(position) = replica.position_of(index) else {
                if index <= replica.log.count {
                    drawing.text(middle, "…", NOTE.centred());
                } else {
                    drawing.outline(
                        Rect::around(middle, 1.2, 1.26),
                        0.25,
                        0.05,
                        ColourRole::Grid,
                    );
                }
                continue;
            };
            let item = &replica.log.items[position];
            let row = process.card.rows.len() - 1;
            let is_changed = process.changed_items.contains(&(row, position));
            let chip = draw_item(item, is_changed);
            let size = (0.85 * COLUMN_WIDTH / chip.width).min(1.0);
            let left = middle.0 - size * chip.width / 2.0;
            drawing.place(chip.zoomed(size), (left, y));
            entries.push((item.clone(), is_changed));
        }
        entries
    }
}
