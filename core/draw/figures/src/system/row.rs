//! Fits a row of items into a card, and draws it. Drawings here are centred on y = 0.

use super::TEXT;
use super::path::Path;
use crate::drawing::{Drawing, Font, largest};
use lightcone_diagram::scene::marks::outline_points;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_trace::cards::{CardItem, CardRow, ItemStyle, RowKind};

const ITEM_GAP: f32 = 0.25;
const CHIP_HEIGHT: f32 = 1.26;
const VOTE_SIZE: f32 = 0.8;
pub(super) const OUTLINE_WIDTH: f32 = 0.08;
pub(super) const DASHES: (f32, f32) = (0.34, 0.22);
/// Text shrinks to this share of its size before any of it is left out.
pub(super) const SHRINK_MIN: f32 = 0.8;
/// The size of a vector clock that is all that its card shows.
const FEATURED_SIZE: f32 = 1.25;

/// The first whole wording that fits, with the font at which it does. Only a text for which the lab has
/// no short wording, such as a user's, ends in an ellipsis.
pub(super) fn fit_text(wordings: &[String], font: Font, room: f32) -> (String, Font) {
    let fits = |text: &str, share: f32| share * font.width(text) <= room + 0.01;
    let nearly_fitting = wordings
        .iter()
        .find(|text| fits(text, 0.92) && !text.contains('…'));
    let Some(text) = nearly_fitting.or(wordings.last()) else {
        return (String::new(), font);
    };
    if !fits(text, SHRINK_MIN) {
        return (abbreviate(text, font, room), font);
    }
    let share = (room / font.width(text).max(0.01)).min(1.0);
    (text.clone(), font.sized(font.size * share))
}

/// Cuts a text after a word. Only a first word that is too long is cut itself.
pub(super) fn abbreviate(text: &str, font: Font, room: f32) -> String {
    if font.width(text) <= room + 0.01 {
        return text.into();
    }
    let room = room - font.width("…");
    let ends = text.char_indices().map(|(end, _)| end);
    let fitting = ends.take_while(|&end| font.width(&text[..end]) <= room);
    let start = &text[..fitting.last().unwrap_or(0)];
    let word_end = start.rfind(' ').filter(|end| *end > 0);
    format!("{}…", &start[..word_end.unwrap_or(start.len())])
}

pub(super) fn describe(row: &CardRow) -> String {
    let mut texts = Vec::from_iter(row.items.iter().map(|item| item.text.clone()));
    match (row.count.saturating_sub(row.items.len()), row.kind) {
        (0, _) => {}
        (others, RowKind::Log) => texts.insert(0, format!("{others} earlier")),
        (others, _) => texts.push(format!("{others} more")),
    }
    match (row.label.as_str(), texts.join(", ")) {
        ("", items) => items,
        (label, items) if items.is_empty() => format!("{label}: none"),
        (label, items) => format!("{label}: {items}"),
    }
}

fn is_vote(item: &CardItem) -> bool {
    use ItemStyle::{Granted, Pending, Refused};
    matches!(item.style, Granted | Pending | Refused)
}

fn font_of(item: &CardItem) -> Font {
    match item.style {
        ItemStyle::Text | ItemStyle::Remark => TEXT.in_hue(item.hue),
        ItemStyle::Filled => TEXT.bold().in_ink(ColourRole::Paper),
        _ => TEXT.bold().in_hue(item.hue),
    }
}

/// The width of an item, besides that of its text.
fn padding_of(item: &CardItem) -> f32 {
    match item.style {
        ItemStyle::Text | ItemStyle::Bold => 0.2,
        ItemStyle::Remark => 1.25,
        _ => 0.6,
    }
}

fn width_of(item: &CardItem) -> f32 {
    if is_vote(item) {
        return VOTE_SIZE;
    }
    // A legend's sample may have no text.
    let is_swatch = item.text.is_empty() && item.style != ItemStyle::Remark;
    let text_width = if is_swatch {
        0.6
    } else {
        font_of(item).width(&item.text)
    };
    text_width + padding_of(item)
}

/// Marks a value that has just changed. A line also shows in print, and under a chip.
pub(super) fn underline(drawing: &mut Drawing, (x, y): Point, width: f32, ink: ColourRole) {
    drawing.line((x, y), (x + width, y), 0.15, ink);
}

pub(super) fn draw_item(item: &CardItem, is_changed: bool) -> Drawing {
    let width = width_of(item);
    let mut drawing = Drawing::new(width, 0.0);
    let mut middle = (width / 2.0, 0.0);
    let chip = Rect::around(middle, width, CHIP_HEIGHT);
    let disc = Rect::around(middle, VOTE_SIZE, VOTE_SIZE);
    let ink = ColourRole::ink(item.hue);
    match item.style {
        ItemStyle::Soft => drawing.fill(chip, 0.25, ColourRole::tint(item.hue)),
        ItemStyle::Filled => drawing.fill(chip, 0.25, ink),
        ItemStyle::Outlined => drawing.outline(chip, 0.25, OUTLINE_WIDTH, ink),
        ItemStyle::Dashed => {
            drawing.dashed_path(&outline_points(chip, 0.25), OUTLINE_WIDTH, DASHES, ink);
        }
        ItemStyle::Granted => {
            drawing.fill(disc, VOTE_SIZE / 2.0, ink);
            let tick = vec![(0.18, 0.0), (0.34, 0.18), (0.62, -0.16)];
            drawing.path(tick, 0.11, ColourRole::Paper);
        }
        ItemStyle::Pending => drawing.outline(disc, VOTE_SIZE / 2.0, OUTLINE_WIDTH, ink),
        // A cross would look like a lost message.
        ItemStyle::Refused => {
            drawing.outline(disc, VOTE_SIZE / 2.0, OUTLINE_WIDTH, ink);
            drawing.line((0.12, 0.28), (0.68, -0.28), 0.14, ink);
        }
        ItemStyle::Remark => {
            draw_eye(&mut drawing, ink);
            middle.0 += padding_of(item) / 2.0;
        }
        // Square and in no hue, so that it looks like no chip.
        _ if is_changed => drawing.add_translucent(Shape::Fill(chip), ColourRole::Future, 0.2),
        _ => {}
    }

    if !is_vote(item) {
        let font = font_of(item);
        let start = middle.0 - font.width(&item.text) / 2.0;
        drawing.text((start, 0.0), item.text.trim_end(), font);
    }
    if is_changed && item.style != ItemStyle::Pending {
        underline(&mut drawing, (0.0, 0.79), width, ColourRole::Text);
    }
    drawing
}

/// The sign of an observer's remark.
fn draw_eye(drawing: &mut Drawing, ink: ColourRole) {
    for bulge in [-0.42, 0.42] {
        let lid = Path::curve([(0.1, 0.0), (0.4, bulge), (0.8, bulge), (1.1, 0.0)]);
        drawing.path(lid.0, OUTLINE_WIDTH, ink);
    }
    drawing.fill(Rect::around((0.6, 0.0), 0.34, 0.34), 0.17, ink);
}

/// An item, and whether it has just changed.
pub(super) type Entry = (CardItem, bool);

fn span(entries: &[Entry], gap: f32) -> f32 {
    let widths = entries.iter().map(|(item, _)| width_of(item) + gap);
    widths.sum::<f32>() - gap
}

/// Draws as many items as fit into `room`, and adds them to `drawn`. `changed` has the positions of
/// those that are new.
pub(super) fn draw_items(
    row: &CardRow,
    changed: &[usize],
    room: f32,
    drawn: &mut Vec<Entry>,
) -> Drawing {
    let is_vector = row.kind == RowKind::Vector;
    // Punctuation needs no padding of its own.
    let gap = if is_vector { -0.1 } else { ITEM_GAP };
    let mut drawing = Drawing::default();
    let mut x = 0.0;
    for (item, is_changed) in fit_items(row, changed, room, gap) {
        drawing.place(draw_item(&item, is_changed), (x, 0.0));
        x = drawing.width + gap;
        drawn.push((item, is_changed));
    }

    let is_featured = is_vector && row.label.is_empty();
    let size_max = if is_featured { FEATURED_SIZE } else { 1.0 };
    let size = (room / drawing.width.max(0.01)).min(size_max);
    drawing.zoomed(size)
}

/// Prefers more items to longer wordings.
fn fit_items(row: &CardRow, changed: &[usize], room: f32, gap: f32) -> Vec<Entry> {
    if row.count == 0 && !row.label.is_empty() {
        return vec![(CardItem::muted("–"), false)];
    }
    // Without its remark, a stale value would look valid.
    let remark = row
        .items
        .iter()
        .position(|item| item.style == ItemStyle::Remark);
    let kept_min = remark.map_or(1, |position| position + 1);
    for kept in (kept_min..=row.items.len()).rev() {
        // Some of the votes would give a wrong tally, so they stay or go together.
        let splits_votes =
            row.items.get(kept).is_some_and(is_vote) && is_vote(&row.items[kept - 1]);
        if splits_votes && row.kind == RowKind::Values {
            continue;
        }
        let is_countable = matches!(row.kind, RowKind::List | RowKind::Log) && kept > 1;
        let shrink_min = if is_countable { 0.92 } else { SHRINK_MIN };
        for (is_short, shrink) in [(false, 0.92), (true, shrink_min)] {
            let entries = entries_of(row, changed, kept, is_short);
            if shrink * span(&entries, gap) <= room {
                return entries;
            }
        }
    }

    // Not even the fewest items fit, so the widest is abbreviated.
    let mut entries = entries_of(row, changed, row.items.len().min(kept_min), true);
    let excess = span(&entries, gap) - room / SHRINK_MIN;
    let widest = largest(entries.iter().map(|(item, _)| width_of(item)));
    if let Some((item, _)) = entries
        .iter_mut()
        .find(|(item, _)| width_of(item) == widest)
    {
        let text_room = widest - padding_of(item) - excess;
        item.text = abbreviate(&item.text, font_of(item), text_room);
    }
    entries
}

/// `kept` of a row's items, with the count of the others and any punctuation.
fn entries_of(row: &CardRow, changed: &[usize], kept: usize, is_short: bool) -> Vec<Entry> {
    let first = match row.kind {
        RowKind::Log => row.items.len() - kept,
        _ => 0,
    };
    let mut entries = Vec::new();
    for (position, item) in (first..).zip(&row.items[first..first + kept]) {
        let mut item = item.clone();
        if is_short && let Some(short) = item.short_text.take() {
            item.text = short;
        }
        entries.push((item, changed.contains(&position)));
    }

    let sign = |text: &str| (CardItem::muted(text), false);
    // Among signed amounts, "+7" would read as another one.
    let has_amounts = row
        .items
        .iter()
        .any(|item| item.text.starts_with(['+', '-']));
    let count = |others: usize| {
        if has_amounts {
            sign(&format!("{others} more"))
        } else {
            sign(&format!("+{others}"))
        }
    };
    match (row.count.saturating_sub(kept), row.kind) {
        (0, _) | (_, RowKind::Values) => {}
        (others, RowKind::Log) => entries.insert(0, count(others)),
        (others, _) => entries.push(count(others)),
    }
    if row.kind == RowKind::Vector {
        for position in (0..entries.len()).rev() {
            entries.insert(position, sign(if position == 0 { "(" } else { ", " }));
        }
        entries.push(sign(")"));
    }
    entries
}
