//! Every line of each cache, by set and with its LRU rank, and every line of memory.

use crate::drawing::{Drawing, Hotspot, HotspotAction, join_parts, largest, state_hue};
use crate::table::{Table, draw_chips};
use lightcone_base::format::shorten;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect};
use lightcone_trace::frame::{CachePanelData, CacheWay, Chip, ChipRow, ChipStyle, MemoryLine};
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
    value.extend(way.shared_falsely.as_ref().map(warning));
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
    let remark = |chip: Chip| vec![Vec::new(), vec![chip]];
    for set in &cache.sets {
        if cache.sets_in_all > 1 {
            card.add_row(remark(Chip::new(
                format!("set {}", set.number),
                ChipStyle::Soft,
                Hue::Grey,
            )));
        }
        let (free, used): (Vec<_>, Vec<_>) = set.places.iter().partition(|way| way.line.is_empty());
        for way in &used {
            let mut cells = way_cells(way);
            if used.len() > 1 {
                cells[2].push(Chip::muted(match way.rank as usize {
                    0 => "(MRU)".into(),
                    rank if rank + 1 == used.len() => "(LRU)".into(),
                    rank => format!("(rank {rank})"),
                }));
            }
            card.add_line(cells, &way.line, &way.key, way.chosen);
        }
        if !free.is_empty() {
            card.add_row(remark(Chip::muted(format!("{} free", free.len()))));
        }
    }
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

/// Draws the caches in rows of cards.
fn lay_out_caches(caches: &[CachePanelData], width: f32) -> Drawing {
    let per_row = (((width + GAP) / (CARD_WIDTH.start() + GAP)) as usize)
        .min(caches.len())
        .max(1);
    let card_width = ((width - 2.0 + GAP) / per_row as f32 - GAP)
        .floor()
        .min(*CARD_WIDTH.end());

    let mut drawing = Drawing::default();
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
            x += rect.w + GAP;
        }
        drawing.height += GAP;
    }
    drawing.width += 1.0;
    drawing
}

/// Caches alone, side by side.
pub fn draw_cache_cards(caches: &[CachePanelData], width: f32) -> Drawing {
    Drawing {
        hotspots: Vec::new(),
        ..lay_out_caches(caches, width)
    }
}

pub(crate) fn draw_caches(
    caches: &[CachePanelData],
    memory: &[MemoryLine],
    (width, _): Point,
) -> Drawing {
    let mut drawing = lay_out_caches(caches, width);
    let card = memory_card(memory).draw(drawing.width - 2.0);
    let rect = Rect {
        x: 1.0,
        y: drawing.height,
        w: card.width,
        h: card.height,
    };
    drawing.outline(rect, 7.0, 1.2, ColourRole::Lane);
    drawing.place(card, (rect.x, rect.y));
    drawing.height += 1.0;
    drawing
}
