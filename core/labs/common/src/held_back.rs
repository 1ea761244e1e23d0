//! Diagram hints for labs that hold messages back: each item has a colour, and bands name the items
//! that wait.

use crate::user_text::{ShortTexts, abbreviate};
use lightcone_base::sort::{set_of, sort_by_key};
use lightcone_protocol::SummaryHint;
use lightcone_trace::NodeId;
use lightcone_trace::hints::{BandHint, Hint, Hue};
use std::collections::{BTreeMap, BTreeSet};

/// A chip has room for this many characters. A longer name is shortened.
const CHIP_CHARS_MAX: usize = 12;
/// A band counts more items than this instead of naming them.
const NAMED_MAX: usize = 3;
/// The wording that all of these bands get in a figure without room for their names.
const ANY_WAIT: &str = "Waiting";
/// This many items take their colours in turn. Later ones take them from their ids, so that a panel
/// need not read a whole long run to find a colour.
const COLOURED_IN_TURN_MAX: usize = 240;

/// A multicast or a write, by its origin and its number there.
pub type ItemId = (NodeId, u32);

/// How the diagram shows a multicast or a write.
#[derive(Clone, Debug, Default)]
pub struct Item {
    pub name: String,
    pub hue: Hue,
}

/// The items of a run, and where they wait.
#[derive(Clone, Debug, Default)]
pub struct HeldBack {
    items: BTreeMap<ItemId, Item>,
    short_texts: ShortTexts,
    waiting: BTreeMap<NodeId, BTreeSet<ItemId>>,
    last_delivered: BTreeMap<NodeId, ItemId>,
}

/// A name that is short enough for a chip in a table. A long one loses its middle words.
pub fn chip_text(name: &str) -> String {
    abbreviate(name, CHIP_CHARS_MAX)
}

/// A name for a chip in the diagram, where a long one gets a letter. "x=2" keeps its form.
fn distinct_chip_text(texts: &mut ShortTexts, name: &str) -> String {
    let mut shorten = |text| texts.shorten(text, CHIP_CHARS_MAX);
    match name.split_once('=') {
        Some((key, value)) => format!("{}={}", shorten(key), shorten(value)),
        None => shorten(name),
    }
}

/// The colour of the `index`th item of a run.
fn item_hue((origin, number): ItemId, index: usize) -> Hue {
    Hue::of_item(if index < COLOURED_IN_TURN_MAX {
        index
    } else {
        usize::from(origin) + usize::from(number as u16)
    })
}

/// The diagram's colours of the items, for panels.
#[derive(Debug)]
pub struct ItemHues(BTreeMap<ItemId, usize>);

impl ItemHues {
    /// Takes the items in the order in which the hints introduce them. They may repeat.
    pub fn new(items: impl Iterator<Item = ItemId>) -> ItemHues {
        let mut indices = BTreeMap::new();
        for id in items {
            let index = indices.len();
            if index == COLOURED_IN_TURN_MAX {
                break;
            }
            indices.entry(id).or_insert(index);
        }
        ItemHues(indices)
    }

    /// An item that no record has introduced yet will be the next one.
    pub fn of(&self, id: ItemId) -> Hue {
        item_hue(id, self.0.get(&id).copied().unwrap_or(self.0.len()))
    }

    /// The same for an item whose name may be that of a colour.
    pub fn of_named(&self, id: ItemId, name: &str) -> Hue {
        Hue::named(name).unwrap_or(self.of(id))
    }
}

/// The explanations of the letters that items have got since the last call.
pub fn take_letters(held: &mut HeldBack) -> Vec<SummaryHint> {
    held.short_texts.take_hints()
}

impl HeldBack {
    /// Looks up an item. A new one gets `name`, and the colour of that name or else the next.
    pub fn introduce(&mut self, id: ItemId, name: impl FnOnce() -> String) -> Item {
        let next_hue = item_hue(id, self.items.len());
        let new_item = || {
            let name = name();
            Item {
                hue: Hue::named(&name).unwrap_or(next_hue),
                name: distinct_chip_text(&mut self.short_texts, &name),
            }
        };
        self.items.entry(id).or_insert_with(new_item).clone()
    }

    pub fn item(&self, id: ItemId) -> Option<&Item> {
        self.items.get(&id)
    }

    /// Notes that an item waits at a process.
    pub fn hold(&mut self, node: NodeId, id: ItemId) {
        self.waiting.entry(node).or_default().insert(id);
    }

    /// The callout for an item that has waited for the previous delivery, such as "x, then y". Call
    /// it before [`HeldBack::deliver`].
    pub fn release_callout(&self, node: NodeId, id: ItemId) -> Option<Hint> {
        let previous = self.last_delivered.get(&node)?;
        if !self.waiting.get(&node).is_some_and(|all| all.contains(&id)) {
            return None;
        }
        Some(Hint::Callout(format!(
            "{}, then {}",
            self.item(*previous)?.name,
            self.item(id)?.name
        )))
    }

    /// Ends an item's wait, and returns the chip for its delivery.
    pub fn deliver(&mut self, node: NodeId, id: ItemId) -> Hint {
        self.last_delivered.insert(node, id);
        self.waiting.entry(node).or_default().remove(&id);
        let Item { name, hue } = self.item(id).cloned().unwrap_or_default();
        Hint::Chip(name, hue)
    }

    /// Forgets what waits at a process, which has lost its memory.
    pub fn clear(&mut self, node: NodeId) {
        self.waiting.remove(&node);
    }

    /// The band that names what waits at a process, such as "A and B wait". `cause` is what they
    /// wait for.
    pub fn band(&self, node: NodeId, cause: Option<&str>) -> Option<BandHint> {
        let waiting = self
            .waiting
            .get(&node)
            .filter(|waiting| !waiting.is_empty())?;
        let count = waiting.len();
        if count > NAMED_MAX {
            let counted = format!("{count} messages wait");
            return Some(BandHint::new(Hue::Amber, &[&counted, ANY_WAIT]));
        }

        let items = waiting.iter().filter_map(|id| self.item(*id));
        let names = Vec::from_iter(items.map(|item| item.name.as_str()).chain(cause));
        let mut names = without_values(names);
        let cause = cause.and_then(|_| names.pop());
        // Any other order would suggest that of the queue.
        sort_by_key(&mut names, |&name| name);
        let sentence = match names.split_last()? {
            (only, []) => format!("{only} waits"),
            (last, others) => format!("{} and {last} wait", others.join(", ")),
        };

        let with_cause = cause.map(|cause| format!("{sentence} for {cause}"));
        Some(BandHint {
            wordings: Vec::from_iter(with_cause.into_iter().chain([sentence, ANY_WAIT.into()])),
            hue: Hue::Amber,
            ..BandHint::default()
        })
    }
}

/// Shortens writes such as "x=2" to their keys, if these tell them apart.
fn without_values(names: Vec<&str>) -> Vec<&str> {
    let keys = Vec::from_iter(
        names
            .iter()
            .filter_map(|name| Some(name.split_once('=')?.0)),
    );
    if set_of(&keys).len() == names.len() {
        keys
    } else {
        names
    }
}
