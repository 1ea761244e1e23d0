//! The cards of the System view: each cache's lines, the bus's transaction, and memory.

use super::hints::state_hue;
use super::panels::{cache_state_of, phase_label, transaction_label};
use crate::protocol::bus::{BusPhase, OpenTransaction};
use crate::protocol::{Bus, CacheState, Ctx, Disk, Line, LineContent, Mesi};
use lightcone_base::format::{capitalised, pluralize};
use lightcone_coherence::{CacheSlot, LineState, Transaction};
use lightcone_lab_common::display::list_names;
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::ProcessView;
use lightcone_trace::cards::{Arrangement, Card, CardItem, CardRow, Cards, ItemStyle, ROWS_MAX};
use lightcone_trace::hints::Hue;
use std::collections::BTreeMap;
use std::rc::Rc;

const CACHE_WIDTH_EM: u8 = 11;
const MEMORY_WIDTH_EM: u8 = 13;
/// One row for the line in use, and one for the others.
const ROWS_MIN: usize = 2;

type Slot = CacheSlot<Rc<str>, LineContent>;

pub(super) fn cards(ctx: &Ctx, processes: &[ProcessView<'_, Mesi>]) -> Cards {
    let (caches, bus) = processes.split_at(ctx.setup.caches);
    let disk = bus[0].durable;
    let system = System {
        ctx,
        disk,
        dirty: dirty_lines(caches, &disk.bus),
    };

    let cache_card = |cache| system.cache_card(cache_state_of(cache));
    let mut cards = Vec::from_iter(caches.iter().map(cache_card));
    cards.push(system.bus_card());
    let arrangement = Arrangement::Bus {
        node: ctx.setup.bus(),
        store: "Memory",
    };
    Cards::new(arrangement, cards)
}

/// The latest content of each line that is dirty in a cache, or on its way from such a cache.
fn dirty_lines<'a>(
    caches: &'a [ProcessView<'_, Mesi>],
    bus: &'a Bus,
) -> BTreeMap<&'a str, &'a LineContent> {
    let mut dirty = BTreeMap::new();
    for cache in caches.iter().filter_map(cache_state_of) {
        if let Some(open) = &bus.open
            && let Some(content) = cache.dirty_content_sent_in(open.txn)
        {
            dirty.entry(&*open.request.line.name).or_insert(content);
        }
        for slot in cache.lines.valid_lines() {
            if slot.state.is_dirty() {
                dirty.insert(&*slot.key, &slot.value);
            }
        }
    }
    dirty
}

fn row_count(initial_lines: usize) -> usize {
    initial_lines.clamp(ROWS_MIN, usize::from(ROWS_MAX))
}

/// How many lines get a row of their own. The others share the last row.
fn detailed_count(line_count: usize, row_count: usize) -> usize {
    if line_count > row_count {
        row_count - 1
    } else {
        line_count
    }
}

fn state_item(text: &str, state: LineState) -> CardItem {
    let style = if state.is_dirty() {
        ItemStyle::Filled
    } else {
        ItemStyle::Soft
    };
    CardItem::new(text, style, state_hue(state))
}

fn remark(text: &str) -> CardItem {
    CardItem::new(text, ItemStyle::Remark, Hue::Amber)
}

struct System<'a> {
    ctx: &'a Ctx,
    /// That of the bus, which includes memory.
    disk: &'a Disk,
    dirty: BTreeMap<&'a str, &'a LineContent>,
}

impl System<'_> {
    fn line_on_bus(&self) -> Option<&Line> {
        self.disk.bus.open.as_ref().map(|open| &open.request.line)
    }

    fn is_stale(&self, line: &str, content: &LineContent) -> bool {
        let latest = self.dirty.get(line);
        latest.is_some_and(|latest| *latest != content)
    }

    /// Such as "x = 1". A line with other words than its first has their values in brackets.
    fn line_text(line: &str, content: &LineContent) -> String {
        let values = Vec::from_iter(content.display_values().map(|value| cell_text(&value)));
        let name = cell_text(line);
        match values.as_slice() {
            [] => format!("{name} (no value)"),
            [value] if content.get(line).is_some() => format!("{name} = {value}"),
            _ => format!("{name} = [{}]", values.join(", ")),
        }
    }

    fn line_item(line: &str, content: &LineContent) -> CardItem {
        CardItem::text(&Self::line_text(line, content)).or_shorter(&cell_text(line))
    }

    fn cache_card(&self, cache: Option<&CacheState>) -> Card {
        let setup = &self.ctx.setup;
        let initial_lines = setup.contents.iter().map(Vec::len).max().unwrap_or(0);
        let row_count = row_count(initial_lines).min(setup.sets * setup.ways);
        let mut card = Card::new(CACHE_WIDTH_EM, row_count as u8);
        let Some(cache) = cache else {
            return card;
        };

        let slots = cache.lines.sets().flatten();
        let slots = Vec::from_iter(slots.filter(|slot| !slot.key.is_empty()));
        let Some(main) = self.main_slot(cache, &slots) else {
            return self.with_request(card.with_state(Hue::Grey, &["Empty"]), cache);
        };

        let name = cell_text(&main.key);
        let state = capitalised(main.state.name());
        card.hue = state_hue(main.state);
        if slots.len() > 1 {
            card.state.push(format!("{name}: {state}"));
        }
        card.state.push(state);
        if main.state.is_valid() {
            card.summary.push(Self::line_text(&main.key, &main.value));
        }
        card.summary.push(name);
        card.rows = self.cache_rows(slots, main, row_count);
        self.with_request(card, cache)
    }

    /// The line whose state a cache's header gives.
    fn main_slot<'s>(&self, cache: &CacheState, slots: &[&'s Slot]) -> Option<&'s Slot> {
        let candidates = [
            self.ctx.setup.shown_line.as_ref(),
            cache.pending.as_ref().map(|pending| &pending.line),
            self.line_on_bus(),
            cache.last_line.as_ref(),
        ];
        let slot_of = |line: &Line| slots.iter().find(|slot| slot.key == line.name);
        let preferred = candidates.into_iter().flatten().find_map(slot_of);
        preferred.or(slots.first()).copied()
    }

    /// Lines keep their rows while all fit, so that only real changes are marked.
    fn cache_rows<'s>(
        &self,
        mut slots: Vec<&'s Slot>,
        main: &'s Slot,
        row_count: usize,
    ) -> Vec<CardRow> {
        if slots.len() > row_count {
            slots.retain(|slot| slot.state.is_valid() && slot.key != main.key);
            slots.insert(0, main);
        }
        let (detailed, others) = slots.split_at(detailed_count(slots.len(), row_count));
        let mut rows = Vec::from_iter(detailed.iter().map(|slot| self.slot_row(slot)));
        if !others.is_empty() {
            let items = others.iter().map(|slot| {
                let text = format!("{}: {}", cell_text(&slot.key), slot.state.letter());
                state_item(&text, slot.state)
            });
            rows.push(CardRow::list("", others.len(), items));
        }
        rows
    }

    fn slot_row(&self, slot: &Slot) -> CardRow {
        let mut items = vec![state_item(slot.state.letter(), slot.state)];
        if slot.state.is_valid() {
            items.push(Self::line_item(&slot.key, &slot.value));
            if !slot.state.is_dirty() && self.is_stale(&slot.key, &slot.value) {
                items.push(remark("stale"));
            }
        } else {
            items.push(CardItem::muted(&cell_text(&slot.key)));
        }
        CardRow::values("", items)
    }

    /// Replaces a cache's state by what it waits for, if it does.
    fn with_request(&self, card: Card, cache: &CacheState) -> Card {
        let Some(pending) = &cache.pending else {
            return card;
        };
        let access = cache.active_access.as_ref();
        let verb = if pending.transaction == Transaction::WriteBack {
            "evict"
        } else if access.is_some_and(|(_, access)| access.value.is_some()) {
            "write"
        } else {
            "read"
        };
        let line = cell_text(&pending.line.name);
        let waits = format!("Waits to {verb}");
        let mut card = card.with_state(Hue::Purple, &[&format!("{waits} {line}"), &waits, "Waits"]);
        let transaction = pending.transaction.name();
        let request = format!("{transaction} {line}");
        if card.rows.len() < usize::from(card.row_count) {
            let item = CardItem::text(&request).or_shorter(transaction);
            card.rows.push(CardRow::values("needs", vec![item]));
        }
        card.with_summary(&[&request, transaction])
    }

    fn bus_card(&self) -> Card {
        let mut card = self.memory_card();
        let bus = &self.disk.bus;
        let Some(open) = &bus.open else {
            return card.with_state(Hue::Grey, &["Idle"]);
        };

        // The bus starts a rescue by itself.
        let requester = match open.request.requester {
            node if node == self.ctx.setup.bus() => String::new(),
            cache => format!("{}: ", self.ctx.name(cache)),
        };
        let transaction = format!("{requester}{}", transaction_label(open));
        let with_phase = format!("{transaction} · {}", self.phase_text(open));
        if bus.queue.is_empty() {
            card.state.push(with_phase);
        } else {
            let names = list_names(self.ctx, bus.queue.iter().map(|next| next.requester));
            card.state = vec![
                format!("{with_phase} · {names} queued"),
                format!("{transaction} · {names} queued"),
                format!("{transaction} · {} queued", bus.queue.len()),
            ];
        }
        let name = open.request.transaction.name();
        let shortest = [transaction, format!("{requester}{name}"), name.into()];
        card.state.extend(shortest);
        card.hue = Hue::Black;
        card
    }

    fn phase_text(&self, open: &OpenTransaction) -> String {
        let responses = (0..self.ctx.setup.bus()).zip(&open.snoop_responses);
        let silent = responses.filter(|(_, response)| response.is_none());
        let silent = Vec::from_iter(silent.map(|(cache, _)| cache));
        if open.phase == BusPhase::Snoop && !silent.is_empty() {
            format!("waits for {} to reply", list_names(self.ctx, &silent))
        } else {
            phase_label(open.phase).into()
        }
    }

    fn memory_card(&self) -> Card {
        let memory = &self.disk.memory;
        let row_count = row_count(self.ctx.setup.memory.len());
        let mut card = Card::new(MEMORY_WIDTH_EM, row_count as u8);
        let content = |line: &str| memory.get(line).cloned().unwrap_or_default();
        let is_stale = |line: &str| self.is_stale(line, &content(line));

        // A line that was never written back is stale too, although memory has no entry for it.
        let dirty = self.dirty.keys().copied();
        let unwritten = Vec::from_iter(dirty.filter(|line| !memory.contains_key(*line)));
        let count = memory.len() + unwritten.len();
        let all = memory.keys().map(|line| &**line).chain(unwritten);
        let first = if count > row_count {
            self.main_memory_line()
        } else {
            None
        };
        let others = all.filter(|line| Some(*line) != first);
        let mut lines = first.into_iter().chain(others);

        for line in lines.by_ref().take(detailed_count(count, row_count)) {
            let mut items = vec![Self::line_item(line, &content(line))];
            items.extend(is_stale(line).then(|| remark("stale")));
            card.rows.push(CardRow::values("", items));
        }
        if count > row_count {
            let items = lines.map(|line| {
                if is_stale(line) {
                    remark(&format!("{} stale", cell_text(line)))
                } else {
                    let text = Self::line_text(line, &content(line));
                    CardItem::new(&text, ItemStyle::Soft, Hue::Grey).or_shorter(&cell_text(line))
                }
            });
            let row = CardRow::list("", count - card.rows.len(), items);
            card.rows.push(row);
        }

        let stale_count = self.dirty.keys().filter(|line| is_stale(line)).count();
        card.summary = match (count, stale_count) {
            (0, _) => vec!["empty".into()],
            (1, 0) => vec![card.rows[0].items[0].text.clone(), "1 line".into()],
            (1, _) => vec!["stale".into()],
            (_, 0) => vec![pluralize(count as u64, "line", "lines")],
            _ => vec![format!("{stale_count} stale")],
        };
        if count == 0 {
            card.rows = vec![CardRow::values("", vec![CardItem::muted("empty")])];
        }
        card
    }

    /// The line that memory shows first if it cannot show all.
    fn main_memory_line(&self) -> Option<&str> {
        let candidates = [
            self.ctx.setup.shown_line.as_ref(),
            self.line_on_bus(),
            self.disk.log.back().map(|entry| &entry.line),
        ];
        let mut names = candidates.into_iter().flatten().map(|line| &*line.name);
        names.find(|line| self.disk.memory.contains_key(*line) || self.dirty.contains_key(line))
    }
}
