//! Names for items, for processes and for what they wait for.

use super::{Blocker, ItemIndex, ItemTracker, NodeSet, agree, short_list};
use lightcone_protocol::episodes::{Episode, count_in_words};
use lightcone_trace::{NodeId, Record, RecordId, Trace};
use std::fmt;

/// If processes differ in more ways than this, a sentence leaves out the differences.
pub(super) const GROUPS_MAX: usize = 3;

/// More items than this are only counted.
pub(super) const ITEMS_NAMED_MAX: usize = 9;

/// Only this many items, from the first, are compared for equal names. Comparing all would take
/// quadratic time.
const ITEMS_COMPARED_MAX: ItemIndex = 32;

/// The nouns and verbs that a lab uses for its items and their delivery.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Vocabulary {
    pub(super) item: &'static str,
    /// A plural that also covers direct messages.
    items: &'static str,
    pub(super) deliver: &'static str,
    pub(super) delivered: &'static str,
    /// The name of a control message. Only a total order has them.
    pub(super) control: Option<&'static str>,
}

impl Vocabulary {
    pub const MESSAGES: Vocabulary = Vocabulary {
        item: "message",
        items: "messages",
        deliver: "receive",
        delivered: "received",
        control: None,
    };
    pub const MULTICASTS: Vocabulary = Vocabulary {
        item: "multicast",
        items: "messages",
        deliver: "deliver",
        delivered: "delivered",
        control: None,
    };
    pub const WRITES: Vocabulary = Vocabulary {
        item: "write",
        items: "writes",
        deliver: "apply",
        delivered: "applied",
        control: None,
    };

    pub const fn totally_ordered_by(control: &'static str) -> Vocabulary {
        Vocabulary {
            control: Some(control),
            ..Vocabulary::MULTICASTS
        }
    }

    pub(super) fn is_total_order(self) -> bool {
        self.control.is_some()
    }
}

type ItemNamer<'a> = Box<dyn Fn(&Record) -> Option<String> + 'a>;

/// Turns a tracker's facts into sentences.
pub struct ItemWriter<'a> {
    pub(super) tracker: &'a ItemTracker,
    pub(super) trace: &'a Trace,
    pub(super) words: Vocabulary,
    pub(super) names: &'a [String],
    name_item: ItemNamer<'a>,
}

impl fmt::Debug for ItemWriter<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ItemWriter")
    }
}

impl<'a> ItemWriter<'a> {
    /// `name_item` gets the record that creates an item.
    pub fn new(
        tracker: &'a ItemTracker,
        trace: &'a Trace,
        names: &'a [String],
        words: Vocabulary,
        name_item: impl Fn(&Record) -> Option<String> + 'a,
    ) -> ItemWriter<'a> {
        ItemWriter {
            tracker,
            trace,
            words,
            names,
            name_item: Box::new(name_item),
        }
    }

    pub(super) fn name(&self, node: NodeId) -> &str {
        &self.names[usize::from(node)]
    }

    pub fn names(&self, nodes: NodeSet) -> String {
        let nodes: Vec<NodeId> = nodes.iter().collect();
        short_list(&mut nodes.iter().map(|&node| self.name(node).into()))
    }

    /// The start of a sentence: "P1 delivers", "P1 and P2 deliver", "All deliver".
    pub fn subject(&self, nodes: NodeSet, singular: &str, plural: &str) -> String {
        if nodes == self.tracker.group && nodes.len() > 2 {
            let has_clients = nodes.len() < self.names.len();
            return format!("All {}{plural}", if has_clients { "nodes " } else { "" });
        }
        format!(
            "{} {}",
            self.names(nodes),
            agree(nodes.len(), singular, plural)
        )
    }

    /// An item's name, with a number if earlier ones have the same.
    pub fn item(&self, item: ItemIndex) -> String {
        let name_of = |item| {
            (self.name_item)(self.trace.record(self.tracker.item(item).record)).unwrap_or_default()
        };
        let name = name_of(item);
        let earlier = if item < ITEMS_COMPARED_MAX {
            0..item
        } else {
            0..0
        };
        match earlier.filter(|&other| name_of(other) == name).count() {
            0 => name,
            count => format!("{name} (#{})", count + 1),
        }
    }

    pub fn items(&self, items: &[ItemIndex]) -> String {
        if items.len() > ITEMS_NAMED_MAX {
            return count_in_words(items.len(), "", self.words.items);
        }
        short_list(&mut items.iter().map(|&item| self.item(item)))
    }

    /// What is awaited at a record. An item that does not exist by then has no name.
    pub fn awaited(&self, blocker: Blocker, at: RecordId) -> String {
        match blocker {
            Blocker::Processes(nodes) => self.names(nodes),
            Blocker::Behind(item) => self.item(item),
            Blocker::OwnNumber(sequencer) => format!("a number from {}", self.name(sequencer)),
            Blocker::Number(number) => format!("no. {number}"),
            Blocker::Dependencies { first, last, count } => {
                let name = |id| match self
                    .tracker
                    .find(id)
                    .filter(|&item| self.tracker.item(item).record < at)
                {
                    Some(item) => self.item(item),
                    None => format!("{}'s {} {}", self.name(id.0), self.words.item, id.1),
                };
                match count {
                    1 => name(first),
                    2 => format!("{} and {}", name(first), name(last)),
                    _ => format!(
                        "{} and {}",
                        name(first),
                        count_in_words(count as usize - 1, "", "more")
                    ),
                }
            }
        }
    }

    pub(super) fn reason(&self, blocker: Blocker, at: RecordId) -> String {
        let relation = if matches!(blocker, Blocker::Behind(_)) {
            "behind"
        } else {
            "waiting for"
        };
        format!("{relation} {}", self.awaited(blocker, at))
    }

    /// An episode's heading: the verb, followed by the object if there is room.
    pub fn heading(episode: &Episode, verb: &str, object: &str) -> String {
        const CHARS_MAX: usize = 16;
        if episode.joined_to.is_none() && verb.len() + object.chars().count() < CHARS_MAX {
            format!("{verb} {object}")
        } else {
            verb.into()
        }
    }

    /// Lists the items of each group, as in "P1 delivers A; P2 and P3 deliver B".
    pub(super) fn list_by_process(
        &self,
        groups: &[(NodeSet, Vec<ItemIndex>)],
        singular: &str,
        plural: &str,
    ) -> String {
        if groups.len() > GROUPS_MAX {
            let nodes = groups.iter().flat_map(|(nodes, _)| nodes.iter()).collect();
            let most = groups
                .iter()
                .map(|(_, items)| items.len())
                .max()
                .unwrap_or(0);
            let count = count_in_words(most, self.words.item, &format!("{}s", self.words.item));
            let is_even = groups.iter().all(|(_, items)| items.len() == most);
            return format!(
                "{} {}{count} each",
                self.subject(nodes, singular, plural),
                if is_even { "" } else { "up to " }
            );
        }
        let clause = |(nodes, items): &(NodeSet, Vec<ItemIndex>)| {
            format!(
                "{} {}",
                self.subject(*nodes, singular, plural),
                self.items(items)
            )
        };
        groups.iter().map(clause).collect::<Vec<_>>().join("; ")
    }
}
