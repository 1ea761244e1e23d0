//! What a lab tells the diagram about its records. Hints are for display only, and never change a
//! trace.

use crate::{MessageId, NodeId, RecordId};
use std::collections::BTreeMap;

/// A colour, which each theme shades in its own way.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hue {
    /// For a message that belongs to no kind or item with a colour.
    #[default]
    Black,
    /// For an idle state, or an unimportant reply.
    Grey,
    /// For a state that none of the others describes.
    Blue,
    Magenta,
    /// For leading or working.
    Green,
    /// For waiting.
    Amber,
    Purple,
    Teal,
    /// For crashes and refusals.
    Red,
}

impl Hue {
    /// The colour of the `index`th multicast or write. Colours repeat, so labels must name the item
    /// too.
    pub const fn of_item(index: usize) -> Hue {
        [
            Hue::Blue,
            Hue::Magenta,
            Hue::Green,
            Hue::Purple,
            Hue::Teal,
            Hue::Amber,
        ][index % 6]
    }

    /// The colour that a name stands for, or the nearest one. A message called "red" must not be blue.
    pub fn named(name: &str) -> Option<Hue> {
        Some(match name.to_ascii_lowercase().as_str() {
            "red" => Hue::Red,
            "green" => Hue::Green,
            "blue" => Hue::Blue,
            "yellow" | "orange" | "amber" | "brown" => Hue::Amber,
            "magenta" | "pink" => Hue::Magenta,
            "purple" | "violet" => Hue::Purple,
            "teal" | "cyan" => Hue::Teal,
            "grey" | "gray" | "white" => Hue::Grey,
            "black" => Hue::Black,
            _ => return None,
        })
    }

    /// The colour of a log entry with a cell's tone. There is one more tone than there are colours
    /// of items.
    pub const fn of_entry(tone: u8) -> Hue {
        if tone < 6 {
            Hue::of_item(tone as usize)
        } else {
            Hue::Grey
        }
    }

    /// The colour of the `index`th kind of message in a run.
    pub const fn of_kind(index: usize) -> Hue {
        [
            Hue::Amber,
            Hue::Blue,
            Hue::Green,
            Hue::Magenta,
            Hue::Purple,
            Hue::Teal,
        ][index % 6]
    }
}

/// How an arrow is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stroke {
    #[default]
    Strong,
    /// Thin and pale, for acknowledgements and late replies. A crowded figure leaves these out
    /// first.
    Faint,
    /// Thin and dashed, for notifications such as snoops.
    Dashed,
}

/// How a message is drawn.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MessageHint {
    /// The label, longest wording first. `None` uses the label in the trace; an empty list draws no
    /// label.
    pub wordings: Option<Vec<String>>,
    pub hue: Hue,
    pub stroke: Stroke,
    /// What a summary calls such messages when it hides them, such as "heartbeats".
    pub bookkeeping: Option<&'static str>,
}

impl MessageHint {
    /// A strong arrow with the label in the trace.
    pub fn new(hue: Hue) -> MessageHint {
        MessageHint {
            hue,
            ..MessageHint::default()
        }
    }

    /// Sets the label, longest wording first.
    pub fn saying(self, wordings: &[&str]) -> MessageHint {
        MessageHint {
            wordings: Some(wordings.iter().map(ToString::to_string).collect()),
            ..self
        }
    }

    pub fn faint(self) -> MessageHint {
        MessageHint {
            stroke: Stroke::Faint,
            ..self
        }
    }

    /// Hides the message in a summary, whose note calls such messages `plural`.
    pub fn hidden_as(self, plural: &'static str) -> MessageHint {
        MessageHint {
            bookkeeping: Some(plural),
            ..self
        }
    }
}

/// How a band is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum BandShape {
    #[default]
    Plain,
    /// With a dashed outline, for a process that is not running.
    Dashed,
    /// A solid box that covers the marks in it, for a transaction on a bus.
    Solid,
}

/// A state, written inside a band along the lane.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct BandHint {
    /// Longest first, such as "Leader, term 1", "Leader".
    pub wordings: Vec<String>,
    pub hue: Hue,
    pub shape: BandShape,
    /// Small text under the band.
    pub footnote: Option<String>,
}

impl BandHint {
    pub fn new(hue: Hue, wordings: &[&str]) -> BandHint {
        BandHint {
            wordings: wordings.iter().map(ToString::to_string).collect(),
            hue,
            ..BandHint::default()
        }
    }
}

/// Processes that share one lane until the user expands it. Messages between them are hidden.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneGroup {
    pub name: &'static str,
    /// What the members are, such as "servers".
    pub plural: &'static str,
    pub members: Vec<NodeId>,
}

/// A band that the legend explains, because its word is only a letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BandKey {
    pub letter: &'static str,
    pub meaning: &'static str,
    pub hue: Hue,
}

/// A labelled line across the lanes, such as a snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CutHint {
    pub label: String,
    /// The record just after the line, for each process that has reached it.
    pub first_outside: BTreeMap<NodeId, RecordId>,
    /// A sentence that is written instead of the line.
    pub error: Option<String>,
}

impl CutHint {
    pub fn new(label: &str) -> CutHint {
        CutHint {
            label: label.into(),
            ..CutHint::default()
        }
    }
}

/// The hints that apply to a whole run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunHints {
    /// Lanes to show first, in this order.
    pub order: Vec<NodeId>,
    pub groups: Vec<LaneGroup>,
    pub band_keys: Vec<BandKey>,
    /// The legend's words for a chip, a faint arrow and a dashed arrow. An empty word has no entry.
    pub chip_meaning: &'static str,
    pub faint_meaning: &'static str,
    pub dashed_meaning: &'static str,
    /// What the protocol's own clocks are called, beside the simulator's.
    pub own_clocks_title: &'static str,
    /// Whether clocks are the lab's subject. A summary then writes them large, and otherwise starts
    /// without them.
    pub features_clocks: bool,
}

impl Default for RunHints {
    fn default() -> RunHints {
        RunHints {
            order: Vec::new(),
            groups: Vec::new(),
            band_keys: Vec::new(),
            chip_meaning: "Deliver",
            faint_meaning: "Acknowledgement",
            dashed_meaning: "Notification",
            own_clocks_title: "The protocol's vector clocks",
            features_clocks: false,
        }
    }
}

/// One hint, given at a record. It replaces the diagram's default.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Hint {
    /// Describes a message. A later record may describe it again, once its effect is known.
    Message(MessageId, MessageHint),
    /// Makes a message faint, because it came too late to matter.
    Fade(MessageId),
    /// Shows a message that was bookkeeping, because it turned out to matter.
    Reveal(MessageId),
    /// A process's band from this record on.
    Band(NodeId, Option<BandHint>),
    /// Sets the footnote of a process's current band.
    Footnote(NodeId, String),
    /// What this record delivers, in a few characters.
    Chip(String, Hue),
    /// Small text beside this record's mark, such as "hit".
    Note(String),
    /// Bold text beside this record's mark or step, such as "3 of 5 votes".
    Callout(String),
    /// A name that is written before this event's clock.
    Name(String),
    /// This record starts a column with a heading. Columns replace the times above a summary.
    Column(String),
    /// A summary hides a delivery, a local event or a timeout. Its note calls such records by the
    /// plural, if any.
    Bookkeeping(RecordId, &'static str),
    /// The word under a lane's name.
    Role(NodeId, &'static str),
    /// Replaces [`RunHints::order`].
    Order(Vec<NodeId>),
}
