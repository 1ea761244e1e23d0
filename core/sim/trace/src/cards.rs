//! What each process holds at one instant, as data for the System view.
//!
//! A lab says what a card shows, and the layout decides how much of that fits. The layout adds what
//! the engine knows: names, crashes, pauses, messages and the network. It also finds what has just
//! changed, by comparing cards.

use crate::NodeId;
use crate::hints::Hue;
use crate::replicated_log::CompactLog;

/// A card shows no more rows, so that it can be read from the back of a room.
pub const ROWS_MAX: u8 = 3;
/// No card has room for more items of a list.
const ITEMS_MAX: usize = 12;

/// The cards of all processes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Cards {
    pub arrangement: Arrangement,
    /// One for each process, in their order.
    pub cards: Vec<Card>,
    /// Sample items with their meanings. An entry shows only while a card has an item of its style.
    pub legend: Vec<(CardItem, &'static str)>,
    /// Whether the last rows of the ring's cards are copies of one log, whose indices start at 1.
    /// A wide picture aligns them in a table beside the cards.
    pub has_replicated_log: bool,
}

impl Cards {
    pub fn new(arrangement: Arrangement, cards: Vec<Card>) -> Cards {
        Cards {
            arrangement,
            cards,
            legend: Vec::new(),
            has_replicated_log: false,
        }
    }

    #[must_use]
    pub fn with_legend(mut self, sample: CardItem, meaning: &'static str) -> Cards {
        self.legend.push((sample, meaning));
        self
    }
}

/// Where the cards go. The places may depend only on the run's settings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Arrangement {
    /// Peers, clockwise in their order.
    #[default]
    Ring,
    /// Clients at the two sides, and all other processes on a ring between them.
    Sides {
        left: Vec<NodeId>,
        right: Vec<NodeId>,
    },
    /// One process is a bar, to which all others are wired. Its state is written on the bar, and its
    /// rows are on a card below, which is called `store`.
    Bus { node: NodeId, store: &'static str },
}

/// One process. Wordings are alternatives, longest first; the first that fits is drawn.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Card {
    /// The width that it asks for, in multiples of the font size; a letter takes about half of one.
    /// Like `row_count`, it may depend only on the run's settings, so that cards never move.
    pub width_em: u8,
    /// The number of rows to leave room for, up to three.
    pub row_count: u8,
    /// Wordings such as "Waits for P2" and "Waits". The last should have at most nine letters.
    pub state: Vec<String>,
    pub hue: Hue,
    /// Only a leader's header is solid.
    pub is_leader: bool,
    /// Wordings of the one value that a small card shows instead of its rows, such as "term 2".
    pub summary: Vec<String>,
    /// The most important comes first.
    pub rows: Vec<CardRow>,
    /// The timer that is drawn as a dial while it runs, by its name in the trace.
    pub timer: Option<&'static str>,
    /// The server with which a client has a session or an open request.
    pub connection: Option<NodeId>,
    /// Who a process at a side talks to, if that is not the ring.
    pub peers: Vec<NodeId>,
}

impl Card {
    pub fn new(width_em: u8, row_count: u8) -> Card {
        Card {
            width_em,
            row_count: row_count.min(ROWS_MAX),
            hue: Hue::Grey,
            ..Card::default()
        }
    }

    #[must_use]
    pub fn with_state(self, hue: Hue, wordings: &[&str]) -> Card {
        Card {
            hue,
            state: owned(wordings),
            ..self
        }
    }

    #[must_use]
    pub fn with_summary(self, wordings: &[&str]) -> Card {
        Card {
            summary: owned(wordings),
            ..self
        }
    }

    #[must_use]
    pub fn with_row(mut self, row: CardRow) -> Card {
        self.rows.push(row);
        self
    }
}

/// What a row is, which decides how it is shortened.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum RowKind {
    /// A value, and details that are left out from the end if there is no room.
    #[default]
    Values,
    /// The first items, and a count of the others.
    List,
    /// A count of the earlier items, and the latest ones.
    Log,
    /// The entries of a vector clock, in parentheses.
    Vector,
}

/// A line of a card. One with a label but no items shows a dash.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CardRow {
    /// May be empty.
    pub label: String,
    pub kind: RowKind,
    pub items: Vec<CardItem>,
    /// The length of the whole list or log, of which `items` may be only a part.
    pub count: usize,
    /// All entries of a replicated log, so that its table can show where the copies part.
    pub whole_log: Option<CompactLog<CardItem>>,
}

impl CardRow {
    fn new(label: &str, kind: RowKind, count: usize, items: Vec<CardItem>) -> CardRow {
        CardRow {
            label: label.into(),
            kind,
            items,
            count,
            whole_log: None,
        }
    }

    pub fn values(label: &str, items: Vec<CardItem>) -> CardRow {
        CardRow::new(label, RowKind::Values, items.len(), items)
    }

    /// A list of `count` items. Only the first few are taken from the iterator.
    pub fn list(label: &str, count: usize, items: impl Iterator<Item = CardItem>) -> CardRow {
        CardRow::new(label, RowKind::List, count, items.take(ITEMS_MAX).collect())
    }

    /// A log of `count` items. Only the latest few are taken from the iterator.
    pub fn log(label: &str, count: usize, latest_first: impl Iterator<Item = CardItem>) -> CardRow {
        let mut items = Vec::from_iter(latest_first.take(ITEMS_MAX));
        items.reverse();
        CardRow::new(label, RowKind::Log, count, items)
    }

    pub fn vector(label: &str, entries: &[u32]) -> CardRow {
        let items = entries.iter().map(|n| CardItem::text(&n.to_string()));
        CardRow::new(label, RowKind::Vector, entries.len(), items.collect())
    }
}

/// How an item is drawn. Styles differ in more than colour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum ItemStyle {
    #[default]
    Text,
    Bold,
    /// A pale box.
    Soft,
    /// A box in full colour, for what is final or held.
    Filled,
    /// An outlined box, for what is present but not final.
    Outlined,
    /// A dashed box, for what is held back or hidden.
    Dashed,
    /// A full disc, for a vote that has arrived. As with the next two, its text is only read aloud.
    Granted,
    /// An empty disc, for a vote that is still open.
    Pending,
    /// A struck disc, for a vote that was refused.
    Refused,
    /// What an observer knows but the process does not, such as "stale".
    Remark,
}

/// A value in a row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CardItem {
    pub text: String,
    /// Replaces `text` where that does not fit.
    pub short_text: Option<String>,
    pub style: ItemStyle,
    pub hue: Hue,
}

impl CardItem {
    pub fn new(text: &str, style: ItemStyle, hue: Hue) -> CardItem {
        CardItem {
            text: text.into(),
            short_text: None,
            style,
            hue,
        }
    }

    pub fn text(text: &str) -> CardItem {
        CardItem::new(text, ItemStyle::Text, Hue::Black)
    }

    pub fn bold(text: &str) -> CardItem {
        CardItem::new(text, ItemStyle::Bold, Hue::Black)
    }

    pub fn muted(text: &str) -> CardItem {
        CardItem::new(text, ItemStyle::Text, Hue::Grey)
    }

    #[must_use]
    pub fn or_shorter(self, text: &str) -> CardItem {
        CardItem {
            short_text: Some(text.into()),
            ..self
        }
    }
}

fn owned(texts: &[&str]) -> Vec<String> {
    texts.iter().map(ToString::to_string).collect()
}
