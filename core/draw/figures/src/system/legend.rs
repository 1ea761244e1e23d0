//! The line below the picture.

use super::card::DIAL_WIDTH;
use super::layout::Layout;
use super::links::draw_connection;
use super::path::Path;
use super::picture::{draw_arc, draw_dial_face};
use super::pills::DOT_SIZE;
use super::row::{Entry, draw_item};
use super::seating::MARGIN;
use super::{NOTE, System};
use crate::drawing::Drawing;
use lightcone_diagram::scene::Shape;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_trace::cards::{CardItem, ItemStyle};
use lightcone_trace::hints::Hue;

/// What a picture contains.
pub(super) struct Symbols {
    pub items: Vec<Entry>,
    pub has_connection: bool,
    pub has_dial: bool,
    pub has_dot: bool,
}

/// Explains the symbols that are in the picture, as far as one line allows.
pub(super) fn draw_legend(
    drawing: &mut Drawing,
    system: &System,
    layout: &Layout,
    drawn: &Symbols,
) {
    let mut line = Drawing::default();
    let room = layout.area.0 + layout.logs_width - 2.0 * MARGIN;
    let mut x = 0.0;
    for (symbol, meaning) in legend_entries(system, drawn) {
        let symbol = symbol.zoomed(NOTE.size);
        let text_x = x + symbol.width + 0.3;
        let end = text_x + NOTE.width(meaning);
        // The line may shrink by a quarter.
        if 0.75 * end <= room {
            line.place(symbol, (x, 0.0));
            line.text((text_x, 0.0), meaning, NOTE);
            line.width = end;
            x = end + 1.0;
        }
    }
    let size = (room / line.width.max(room)).min(1.0);
    let y = layout.area.1 + layout.legend_height / 2.0;
    drawing.place(line.zoomed(size), (MARGIN, y));
}

/// Those that come and go most often are last, so that the others stay in their places.
fn legend_entries<'a>(system: &'a System, drawn: &Symbols) -> Vec<(Drawing, &'a str)> {
    let mut entries: Vec<(Drawing, &str)> = Vec::new();
    let mut timers = system
        .processes
        .iter()
        .filter_map(|process| process.timer.as_ref());
    if drawn.has_dial
        && let Some(first) = timers.next()
    {
        let mut dial = Drawing::new(DIAL_WIDTH, 0.0);
        let centre = (DIAL_WIDTH / 2.0, 0.0);
        draw_dial_face(&mut dial, centre, ColourRole::Muted);
        draw_arc(&mut dial, centre, 0.7, ColourRole::Muted);
        let are_alike = timers.all(|timer| timer.name == first.name);
        entries.push((
            dial,
            if are_alike {
                &first.name
            } else {
                &system.captions.timer
            },
        ));
    }

    let styles = Vec::from_iter(drawn.items.iter().map(|(item, _)| item.style));
    for (sample, meaning) in &system.legend {
        // A sample without a text can only be recognised by its colour, unless it has none.
        let is_any_hue = !sample.text.is_empty() || sample.hue == Hue::Grey;
        let mut items = drawn.items.iter().map(|(item, _)| item);
        if items.any(|item| item.style == sample.style && (is_any_hue || item.hue == sample.hue)) {
            entries.push((draw_item(sample, false), meaning));
        }
    }
    let is_explained = |style| system.legend.iter().any(|(item, _)| item.style == style);
    if styles.contains(&ItemStyle::Remark) && !is_explained(ItemStyle::Remark) {
        let eye = CardItem::new("", ItemStyle::Remark, Hue::Grey);
        entries.push((draw_item(&eye, false), &system.captions.remark));
    }
    if drawn.has_connection {
        let mut line = Drawing::new(1.4, 0.0);
        draw_connection(
            &mut line,
            &Path::straight((0.0, 0.0), (1.4, 0.0)),
            Hue::Grey,
        );
        entries.push((line, &system.captions.connection));
    }
    if drawn.items.iter().any(|(_, is_changed)| *is_changed) {
        let mark = draw_item(&CardItem::text(""), true);
        entries.push((mark.zoomed(0.8), &system.captions.changed));
    }
    if drawn.has_dot {
        let mut dot = Drawing::new(1.4, 0.0);
        dot.line((0.0, 0.0), (1.4, 0.0), 0.1, ColourRole::Muted);
        dot.add(
            Shape::Disc {
                at: (0.7, 0.0),
                r: DOT_SIZE / 2.0,
            },
            ColourRole::Muted,
        );
        entries.push((dot, &system.captions.message));
    }
    entries
}
