//! Caches, the bus between them, and memory.

use crate::drawing::{Drawing, Hotspot, HotspotAction, join_parts, largest, state_hue};
use crate::table::{Table, draw_chips};
use lightcone_base::format::{format_ms, shorten};
use lightcone_diagram::scene::{Point, Rect};
use lightcone_diagram::theme::ColourRole;
use lightcone_trace::frame::{
    BusPanelData, CachePanelData, CacheWay, Chip, ChipRow, ChipStyle, FinishedTransaction,
    MemoryLine,
};
use lightcone_trace::hints::Hue;

const CARD_WIDTH: std::ops::RangeInclusive<f32> = 170.0..=300.0;
const GAP: f32 = 10.0;
const PADDING: f32 = 4.0;
const VALUE_CHARS_MAX: usize = 60;

/// A heading above a table, some of whose rows are lines that the user can select.
#[derive(Default)]
struct Card {
    heading: Vec<Chip>,
    table: Table,
    selections: Vec<Option<(String, HotspotAction)>>,
}

fn words<'a>(chips: impl IntoIterator<Item = &'a Chip>) -> String {
    join_parts(&Vec::from_iter(
        chips.into_iter().map(|chip| chip.text.as_str()),
    ))
}

fn warning(text: impl Into<String>) -> Chip {
    Chip::new(text, ChipStyle::Text, Hue::Amber)
}

impl Card {
    fn new(title: &str) -> Card {
        Card {
            heading: vec![Chip::bold(title)],
            ..Card::default()
        }
    }

    fn add_row(&mut self, cells: Vec<Vec<Chip>>) {
        self.table.rows.push(ChipRow::new(cells));
        self.selections.push(None);
    }

    fn add_line(&mut self, cells: Vec<Vec<Chip>>, name: &str, key: &str, is_selected: bool) {
        self.table.rows.push(ChipRow {
            is_current: is_selected,
            ..ChipRow::new(cells)
        });
        let label = format!("{name} in {}", self.heading[0].text);
        self.selections.push(Some((
            label,
            HotspotAction::Select {
                key: key.into(),
                is_selected,
            },
        )));
    }

    fn draw(self, width: f32) -> Drawing {
        let mut card = Drawing::new(width - PADDING, 0.0);
        card.place(draw_chips(&self.heading, width - 2.0 * GAP), (GAP, PADDING));
        card.alternative.push(words(&self.heading));
        card.alternative.extend(self.table.rows.iter().map(|row| {
            format!(
                "{}: {}",
                self.heading[0].text,
                words(row.cells.iter().flatten())
            )
        }));
        let (mut table, areas) = self.table.draw((width - 2.0 * PADDING, f32::MAX));
        // A table of hundreds of rows is cut, and its areas are then those of other rows.
        if areas.len() == self.selections.len() {
            for (rect, selection) in areas.into_iter().zip(self.selections) {
                table
                    .hotspots
                    .extend(selection.map(|(label, action)| Hotspot {
                        rect,
                        label,
                        action: Some(action),
                    }));
            }
        }
        card.place(table, (PADDING, card.height));
        Drawing {
            width: card.width + PADDING,
            height: card.height + PADDING,
            ..card
        }
    }
}

fn way_cells(way: &CacheWay) -> Vec<Vec<Chip>> {
    let hue = state_hue(way.tone);
    let is_invalid = hue == Hue::Grey;
    let style = if way.dirty {
        ChipStyle::Filled
    } else if is_invalid {
        ChipStyle::Dashed
    } else {
        ChipStyle::Soft
    };
    let text_hue = if is_invalid { Hue::Grey } else { Hue::Black };
    let mut value = vec![Chip::new(
        shorten(&way.value, VALUE_CHARS_MAX),
        ChipStyle::Text,
        text_hue,
    )];
    if way.dirty {
        value.push(warning("dirty"));
    }
    value.extend(
        [&way.waits, &way.shared_falsely]
            .into_iter()
            .flatten()
            .map(warning),
    );
    vec![
        vec![Chip::new(&way.state, style, hue)],
        vec![Chip::new(&way.line, ChipStyle::Bold, text_hue)],
        value,
    ]
}

fn cache_card(cache: &CachePanelData) -> Card {
    let mut card = Card::new(&cache.name);
    if !cache.up {
        card.heading.push(Chip::new(
            "down: its lines are lost",
            ChipStyle::Text,
            Hue::Red,
        ));
        return card;
    }
    card.heading.extend(
        cache
            .waits
            .as_ref()
            .map(|waits| warning(format!("waiting for {waits}")).with_question(cache.why)),
    );
    if !cache.queue.is_empty() {
        card.heading
            .push(Chip::muted(format!("queued: {}", cache.queue.join(", "))));
    }
    let remark = |text: String| vec![Vec::new(), vec![Chip::muted(text)]];
    for set in &cache.sets {
        if cache.sets_in_all > 1 {
            card.add_row(remark(format!("set {}", set.number)));
        }
        let (free, used): (Vec<_>, Vec<_>) = set.places.iter().partition(|way| way.line.is_empty());
        for way in &used {
            let mut cells = way_cells(way);
            if used.len() > 1 {
                cells[2].push(Chip::muted(format!("LRU {}", way.rank)));
            }
            card.add_line(cells, &way.line, &way.key, way.chosen);
        }
        if !free.is_empty() {
            card.add_row(remark(format!("{} free", free.len())));
        }
    }
    card
}

fn bus_card(bus: &BusPanelData) -> Card {
    let mut card = Card::new("Bus");
    let heading = &mut card.heading;
    if let Some(active) = &bus.now {
        heading.push(Chip::new(
            format!("{} {}", active.what, active.line),
            ChipStyle::Filled,
            Hue::Blue,
        ));
        heading.push(Chip::text(format!("by {}: {}", active.by, active.phase)));
        heading.extend(active.answers.iter().map(|(cache, answer)| match answer {
            Some(answer) => Chip::new(format!("{cache} {answer}"), ChipStyle::Soft, Hue::Green),
            None => Chip::new(
                format!("{cache} no reply yet"),
                ChipStyle::Dashed,
                Hue::Amber,
            ),
        }));
    } else {
        heading.push(Chip::muted("idle"));
    }
    heading.extend(bus.queue.iter().map(|next| {
        warning(format!("next: {} {} by {}", next.what, next.line, next.by)).with_question(next.why)
    }));
    card
}

fn memory_card(memory: &[MemoryLine]) -> Card {
    let mut card = Card::new("Memory");
    if memory.is_empty() {
        card.heading
            .push(Chip::muted("empty: nothing has been written back yet"));
    }
    for line in memory {
        let mut value = vec![Chip::text(if line.value.is_empty() {
            "–".into()
        } else {
            shorten(&line.value, VALUE_CHARS_MAX)
        })];
        value.extend(
            line.newer
                .as_ref()
                .map(|cache| warning(format!("stale: {cache} has a newer value"))),
        );
        card.add_line(
            vec![vec![Chip::bold(&line.line)], value],
            &line.line,
            &line.key,
            line.chosen,
        );
    }
    card
}

fn log_card(log: &[FinishedTransaction]) -> Card {
    let mut card = Card::new("Bus log");
    for FinishedTransaction {
        what,
        line,
        by,
        data,
        at_us,
        ..
    } in log
    {
        let cells = [
            Chip::muted(format_ms(*at_us)),
            Chip::bold(format!("{what} {line}")),
            Chip::text(by),
            Chip::text(data),
        ];
        card.add_row(cells.map(|chip| vec![chip]).into());
    }
    card
}

/// Draws the caches in rows of cards, and returns the box of each card too.
fn lay_out_caches(caches: &[CachePanelData], width: f32) -> (Drawing, Vec<Rect>) {
    let per_row = (((width + GAP) / (CARD_WIDTH.start() + GAP)) as usize)
        .min(caches.len())
        .max(1);
    let card_width = ((width - 2.0 + GAP) / per_row as f32 - GAP)
        .floor()
        .min(*CARD_WIDTH.end());

    let mut drawing = Drawing::default();
    let mut boxes = Vec::new();
    for row in caches.chunks(per_row) {
        let cards = Vec::from_iter(row.iter().map(|cache| cache_card(cache).draw(card_width)));
        let mut x = 1.0;
        let y = drawing.height + 1.0;
        let h = largest(cards.iter().map(|card| card.height));
        for card in cards {
            let rect = Rect {
                x,
                y,
                w: card.width,
                h,
            };
            drawing.outline(rect, 7.0, 1.2, ColourRole::Lane);
            drawing.place(card, (x, y));
            boxes.push(rect);
            x += rect.w + GAP;
        }
        drawing.height += GAP;
    }
    drawing.width += 1.0;
    (drawing, boxes)
}

/// Caches alone, side by side.
pub fn draw_cache_cards(caches: &[CachePanelData], width: f32) -> Drawing {
    Drawing {
        hotspots: Vec::new(),
        ..lay_out_caches(caches, width).0
    }
}

pub(crate) fn draw_caches(
    caches: &[CachePanelData],
    bus: &BusPanelData,
    memory: &[MemoryLine],
    (width, _): Point,
) -> Drawing {
    let (mut drawing, boxes) = lay_out_caches(caches, width - GAP);
    let bus_y = drawing.height;
    drawing.width += GAP / 2.0;

    // A wire joins each cache to the bus. That of the cache which uses the bus is highlighted.
    for (cache, rect) in caches.iter().zip(boxes) {
        let is_asking = bus
            .now
            .as_ref()
            .is_some_and(|active| active.by == cache.name);
        let (stroke, ink) = if is_asking {
            (3.0, ColourRole::Accent)
        } else {
            (1.2, ColourRole::Lane)
        };
        let x = rect.x + rect.w / 2.0;
        let y = rect.y + rect.h;
        // The wires of upper rows run down beside the lower ones.
        let turn_y = y + GAP / 2.0;
        let trunk_x = drawing.width - 2.0;
        let points = if y + 2.0 * GAP > bus_y {
            vec![(x, y), (x, bus_y)]
        } else {
            vec![(x, y), (x, turn_y), (trunk_x, turn_y), (trunk_x, bus_y)]
        };
        drawing.path(points, stroke, ink);
    }

    // The bus is a bar across the whole width.
    let width = drawing.width;
    let bar = bus_card(bus).draw(width);
    let bar_area = Rect {
        x: 0.0,
        y: bus_y,
        w: width,
        h: bar.height,
    };
    drawing.fill(bar_area, 3.0, ColourRole::tint(Hue::Grey));
    drawing.append(bar, 0.0);

    // The memory hangs below the bus, with the log beside it if there is room, or else below it.
    let is_log_beside = width > 3.0 * CARD_WIDTH.start() && !bus.log.is_empty();
    let memory_width = if is_log_beside {
        width * 0.38
    } else {
        width - 2.0
    };
    let card = memory_card(memory).draw(memory_width);
    let rect = Rect {
        x: 1.0,
        y: drawing.height + GAP,
        w: card.width,
        h: card.height,
    };
    drawing.line(
        (rect.w / 2.0, drawing.height),
        (rect.w / 2.0, rect.y),
        1.2,
        ColourRole::Lane,
    );
    drawing.outline(rect, 7.0, 1.2, ColourRole::Lane);
    drawing.place(card, (rect.x, rect.y));
    drawing.height += 1.0;

    if !bus.log.is_empty() {
        let (x, y) = if is_log_beside {
            (rect.w + PADDING, rect.y)
        } else {
            (0.0, drawing.height)
        };
        drawing.place(log_card(&bus.log).draw(width - x), (x, y));
    }
    drawing
}
