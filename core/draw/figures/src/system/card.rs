//! Draws a process as a card, or as the bar of a bus.

use super::TEXT;
use super::process::Process;
use super::row::{DASHES, Entry, OUTLINE_WIDTH, SHRINK_MIN, draw_items, fit_text, underline};
use crate::drawing::{Drawing, largest};
use lightcone_diagram::scene::geometry::centre;
use lightcone_diagram::scene::marks::outline_points;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_trace::cards::RowKind;
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
use std::slice;

const HEADER_HEIGHT: f32 = 1.8;
const ROW_HEIGHT: f32 = 1.65;
/// Above and below the rows.
const BODY_PADDING: f32 = 0.25;
const SIDE_PADDING: f32 = 0.5;
const LINE_HEIGHT: f32 = 1.15;
const RADIUS: f32 = 0.45;
/// The room for a state of one word, such as "Candidate".
const STATE_WIDTH: f32 = 4.8;
pub(super) const DIAL_WIDTH: f32 = 1.3;
/// A longer name shrinks, and is then abbreviated.
pub(super) const NAME_WIDTH_MAX: f32 = 8.0;
/// Values line up after labels of up to this width.
const ALIGNED_LABEL_WIDTH_MAX: f32 = 3.2;

/// How much a card shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Detail {
    /// A header, and up to this many rows.
    Rows(u8),
    /// Up to this many of its name, its state and one value, each on a line.
    Lines(u8),
}

impl Detail {
    /// From the most to the least.
    pub(super) const ALL: [Detail; 5] = [
        Detail::Rows(3),
        Detail::Rows(2),
        Detail::Lines(3),
        Detail::Lines(2),
        Detail::Lines(1),
    ];

    pub(super) fn has_rows(self) -> bool {
        matches!(self, Detail::Rows(_))
    }

    /// The share of the font size that is worth giving up to keep all rows instead.
    pub(super) fn worth(self) -> f32 {
        match self {
            Detail::Rows(rows) => 0.7 + 0.1 * f32::from(rows),
            Detail::Lines(1) => 0.4,
            Detail::Lines(lines) => 0.55 + 0.07 * f32::from(lines),
        }
    }

    /// With tighter gaps, less detail serves better, because messages could no longer be named.
    pub(super) fn spacing_min(self) -> f32 {
        match self {
            Detail::Rows(_) => 0.62,
            Detail::Lines(3) => 0.5,
            Detail::Lines(_) => 0.35,
        }
    }

    pub(super) fn card_size(self, name_width: f32, wanted_width: f32, row_count: u8) -> Point {
        match self {
            Detail::Rows(rows_max) => {
                let body = match row_count.min(rows_max) {
                    // An empty body leaves the side of the card room for two arrows.
                    0 => 2.0 * RADIUS + BODY_PADDING,
                    rows => f32::from(rows) * ROW_HEIGHT + 2.0 * BODY_PADDING,
                };
                let header_width = name_width + STATE_WIDTH + SIDE_PADDING;
                (wanted_width.max(header_width), HEADER_HEIGHT + body)
            }
            Detail::Lines(lines) => {
                let state_width = match lines {
                    1 => 1.0,
                    // A short name may share its line with the state.
                    2 => STATE_WIDTH + 0.4,
                    _ => STATE_WIDTH,
                };
                let width = name_width.max(state_width) + 2.0 * SIDE_PADDING;
                (width, f32::from(lines) * LINE_HEIGHT + 0.5)
            }
        }
    }
}

/// A card while it is drawn.
pub(super) struct CardPainter<'a> {
    process: &'a Process,
    rect: Rect,
    pub drawing: Drawing,
    /// The items that had room, which the legend explains.
    pub entries: Vec<Entry>,
    /// The centre of its dial, if it has a timer and room for it.
    pub dial_at: Option<Point>,
}

/// The colour of the state and the dial.
pub(super) fn state_ink(process: &Process) -> ColourRole {
    if process.card.is_leader {
        ColourRole::Paper
    } else {
        ColourRole::ink(process.card.hue)
    }
}

impl<'a> CardPainter<'a> {
    pub(super) fn paint(process: &'a Process, rect: Rect, detail: Detail) -> CardPainter<'a> {
        let mut painter = CardPainter {
            process,
            rect,
            drawing: Drawing::default(),
            entries: Vec::new(),
            dial_at: None,
        };
        let hue = process.card.hue;
        let fill = if process.card.is_leader {
            ColourRole::ink(hue)
        } else {
            ColourRole::tint(hue)
        };
        painter.drawing.fill(rect, RADIUS, fill);
        match detail {
            Detail::Rows(rows_max) => {
                painter.draw_header();
                painter.draw_body(rows_max.into());
            }
            Detail::Lines(lines_max) => painter.draw_lines(lines_max.into()),
        }
        painter.draw_outline();
        painter
    }

    fn name_ink(&self) -> ColourRole {
        if self.process.card.is_leader || self.process.status != Status::Up {
            state_ink(self.process)
        } else {
            ColourRole::Text
        }
    }

    fn draw_header(&mut self) {
        let Rect { x, y, w, .. } = self.rect;
        let y = y + HEADER_HEIGHT / 2.0;
        let name_font = TEXT.bold().in_ink(self.name_ink());
        let name = slice::from_ref(&self.process.name);
        let (name, name_font) = fit_text(name, name_font, NAME_WIDTH_MAX);
        self.drawing.text((x + SIDE_PADDING, y), &name, name_font);

        let mut used = SIDE_PADDING + name_font.width(&name);
        if self.process.timer.is_some() && w - used - DIAL_WIDTH >= STATE_WIDTH {
            self.dial_at = Some((x + used + 0.15 + DIAL_WIDTH / 2.0, y));
            used += DIAL_WIDTH;
        }

        let card = &self.process.card;
        let font = TEXT.bold_if(card.hue != Hue::Grey).right_aligned();
        let font = font.in_ink(state_ink(self.process));
        let (state, font) = fit_text(&card.state, font, w - used - 2.0 * SIDE_PADDING);
        self.drawing.text((x + w - SIDE_PADDING, y), &state, font);
    }

    fn draw_body(&mut self, rows_max: usize) {
        let body = Rect {
            y: self.rect.y + HEADER_HEIGHT,
            h: self.rect.h - HEADER_HEIGHT,
            ..self.rect
        };
        // A crashed or paused card stays tinted all over, so that it is seen first.
        if body.h > 2.0 * RADIUS && self.process.status == Status::Up {
            self.drawing.fill(body, RADIUS, ColourRole::Paper);
            let upper_corners = Rect { h: RADIUS, ..body };
            self.drawing
                .add(Shape::Fill(upper_corners), ColourRole::Paper);
        }

        let rows = self.process.card.rows.iter().take(rows_max);
        let label_widths = rows.clone().map(|row| TEXT.width(&row.label));
        let aligned = largest(label_widths.filter(|width| *width <= ALIGNED_LABEL_WIDTH_MAX));
        let room = body.w - 2.0 * SIDE_PADDING;
        let left = body.x + SIDE_PADDING;
        for (number, row) in rows.enumerate() {
            let y = body.y + BODY_PADDING + ROW_HEIGHT * (number as f32 + 0.47);
            let font = TEXT.in_ink(ColourRole::Muted);
            let (label, font) = fit_text(slice::from_ref(&row.label), font, 0.62 * room);
            self.drawing.text((left, y), &label, font);

            let mut indent = 0.0;
            if !label.is_empty() {
                indent = font.width(&label).max(aligned) + 0.35;
            }
            let changes = self.process.changed_items.iter();
            let changed = changes.filter_map(|&(of, position)| (of == number).then_some(position));
            let items = draw_items(
                row,
                &Vec::from_iter(changed),
                room - indent,
                &mut self.entries,
            );
            if row.kind == RowKind::Vector && label.is_empty() {
                indent = (room - items.width) / 2.0;
            }
            self.drawing.place(items, (left + indent, y));
        }
    }

    fn draw_lines(&mut self, lines_max: usize) {
        let process = self.process;
        let card = &process.card;
        let font = TEXT.centred().in_ink(self.name_ink());
        let mut lines = vec![
            (slice::from_ref(&process.name), font.bold(), false),
            (&card.state[..], font.in_ink(state_ink(process)), false),
            (&card.summary[..], font, process.is_summary_changed),
        ];
        let room = self.rect.w - SIDE_PADDING;
        // No value is better than half of one.
        if card
            .summary
            .iter()
            .all(|text| SHRINK_MIN * font.width(text) > room)
        {
            lines.pop();
        }
        lines.retain(|(wordings, ..)| !wordings.is_empty());

        // The state joins the name if that saves the value.
        let titles = Vec::from_iter(
            card.state
                .iter()
                .map(|state| format!("{} {state}", process.name)),
        );
        let title_fits = titles
            .last()
            .is_some_and(|title| 0.88 * font.bold().width(title) <= room);
        if (lines.len(), lines_max) == (3, 2) && title_fits {
            lines.remove(1);
            lines[0].0 = &titles;
        }
        lines.truncate(lines_max);

        let (middle_x, middle_y) = centre(self.rect);
        let top = middle_y - LINE_HEIGHT * lines.len() as f32 / 2.0;
        for (number, (wordings, font, is_changed)) in lines.into_iter().enumerate() {
            let y = top + LINE_HEIGHT * (number as f32 + 0.47);
            let (text, font) = fit_text(wordings, font, room);
            let width = font.width(&text);
            self.drawing.text((middle_x, y), &text, font);
            if is_changed {
                let start = (middle_x - width / 2.0, y + 0.6);
                underline(&mut self.drawing, start, width, font.ink);
            }
            if process.timer.is_some() && width + 2.0 * DIAL_WIDTH <= self.rect.w {
                self.dial_at
                    .get_or_insert((middle_x + (room - 1.0) / 2.0, y + 0.05));
            }
        }
    }

    fn draw_outline(&mut self) {
        let ink = match self.process.card.hue {
            Hue::Grey => ColourRole::Lane,
            hue => ColourRole::ink(hue),
        };
        if self.process.status == Status::Up {
            self.drawing.outline(self.rect, RADIUS, OUTLINE_WIDTH, ink);
        } else {
            let points = outline_points(self.rect, RADIUS);
            let dashes = (2.0 * DASHES.0, 2.0 * DASHES.1);
            self.drawing
                .dashed_path(&points, 2.0 * OUTLINE_WIDTH, dashes, ink);
        }
    }
}

/// Draws a bus: its name and state on the bar, and its rows on the card of its store.
pub(super) fn draw_bus(
    process: &Process,
    bar: Rect,
    store_name: &str,
    store_rect: Rect,
    detail: Detail,
) -> (Drawing, Vec<Entry>) {
    let mut store = process.clone();
    store.name = store_name.into();
    store.card = store.card.with_state(Hue::Grey, &[]);
    store.card.is_leader = false;
    let CardPainter {
        mut drawing,
        entries,
        ..
    } = CardPainter::paint(&store, store_rect, detail);

    let (fill, ink) = match process.card.hue {
        Hue::Grey => (ColourRole::tint(Hue::Black), ColourRole::Text),
        hue => (ColourRole::ink(hue), ColourRole::Paper),
    };
    drawing.fill(bar, RADIUS, fill);
    let font = TEXT.bold().in_ink(ink);
    let (name, name_font) = fit_text(slice::from_ref(&process.name), font, 0.2 * bar.w);
    drawing.text((bar.x + SIDE_PADDING, centre(bar).1), &name, name_font);

    let room = bar.w - 2.0 * (name_font.width(&name) + 2.0 * SIDE_PADDING);
    let font = font.bold_if(process.card.hue != Hue::Grey).centred();
    let (state, font) = fit_text(&process.card.state, font, room);
    drawing.text(centre(bar), &state, font);
    (drawing, entries)
}
