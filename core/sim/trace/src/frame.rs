//! The state of a run at one moment, as plain data for views.

mod caches;
mod chips;
mod panel_data;
mod ring_details;
mod state_machine;

use crate::explanation::Question;
pub use caches::{
    ActiveTransaction, BusPanelData, BusRequest, CachePanelData, CacheSet, CacheWay,
    FinishedTransaction, MemoryLine, PlainTable, SelectableRow, caches_as_table, state_tone,
};
pub use chips::{Chip, ChipRow, ChipStyle};
use lightcone_base::inline_string::InlineString;
pub use panel_data::{
    Badge, BadgeStatus, Ballot, CellStyle, GraphEdge, GraphNode, MatrixCell, MatrixRow, Pin,
    PinStyle, RingKey, RingMember, RingMove, RingPosition,
};
pub use ring_details::RingDetails;
use serde::Serialize;
pub use state_machine::{MachineState, MachineTransition, StateMachine};

/// Whether a process is running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, strum::IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Status {
    Up,
    /// Incoming messages are queued.
    Paused,
    /// Incoming messages are lost.
    Crashed,
}

impl Status {
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A named value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Field {
    pub name: String,
    pub value: String,
}

impl Field {
    pub fn new(name: impl Into<String>, value: impl Into<String>) -> Field {
        Field {
            name: name.into(),
            value: value.into(),
        }
    }
}

/// A process's main state, drawn along its lane. Computed for every record, so it must be cheap.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Band {
    /// The state's name, such as `leader`.
    pub word: &'static str,
    /// The subject, such as a lock or a cache line.
    pub about: InlineString,
    /// A term or a count, for example.
    pub number: Option<u32>,
    /// Palette index, 0 to 6.
    pub tone: u8,
}

impl Band {
    /// Joins `word`, `about` and `number`.
    pub fn text(&self) -> String {
        let mut text = String::from(self.word);
        if !self.about.is_empty() {
            text = text + " " + self.about.as_str();
        }
        match self.number {
            Some(number) => format!("{text} {number}"),
            None => text,
        }
    }

    /// The text of a band whose number counts phases, such as "follower (term 2)".
    pub fn text_with_counter_name(&self, phase: &str) -> String {
        self.number.map_or_else(
            || self.text(),
            |number| format!("{} ({phase} {number})", self.word),
        )
    }
}

/// A cell of a table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Cell {
    pub text: String,
    pub mark: Highlight,
    /// The question that the lab answers when the user clicks it.
    #[serde(skip)]
    pub why: Option<Question>,
}

/// How a value is highlighted. No mark relies on colour alone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Highlight {
    #[default]
    Plain,
    /// The process's own entry.
    Own,
    /// Out of date.
    Behind,
    /// Ahead of what the process can know.
    Ahead,
    /// Held back, waiting.
    Held,
    /// A missing dependency.
    Missing,
    /// Wrong, or in conflict.
    Bad,
}

impl Cell {
    pub fn plain(text: impl Into<String>) -> Cell {
        Cell::marked(text, Highlight::Plain)
    }

    pub fn marked(text: impl Into<String>, highlight: Highlight) -> Cell {
        Cell {
            text: text.into(),
            mark: highlight,
            why: None,
        }
    }

    /// Makes the cell a link that asks a question.
    pub fn with_question(self, question: impl Into<Option<Question>>) -> Cell {
        Cell {
            why: question.into(),
            ..self
        }
    }
}

/// A lab-specific view, as data for a component to draw. In each variant, `says` is a one-sentence
/// caption.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "panel", rename_all = "lowercase")]
pub enum Panel {
    /// A table with row and column headers.
    Table {
        title: String,
        says: String,
        columns: Vec<String>,
        rows: Vec<(String, Vec<Cell>)>,
    },
    /// A table with selectable rows. The selection is stored in the set-up field named by
    /// `LabSpec::shows`.
    Things {
        title: String,
        says: String,
        columns: Vec<String>,
        rows: Vec<SelectableRow>,
    },
    /// Lists side by side, such as queues, buffers or delivery orders.
    Lists {
        title: String,
        says: String,
        /// Heading and items of each list.
        lists: Vec<(String, Vec<Cell>)>,
    },
    /// A directed graph, such as a wait-for graph or a state machine.
    Graph {
        title: String,
        /// For an empty graph, explains why it is empty.
        says: String,
        nodes: Vec<GraphNode>,
        edges: Vec<GraphEdge>,
        /// If the graph is a state machine, its full form. That is drawn where there is room.
        #[serde(skip)]
        machine: Option<Box<StateMachine>>,
    },
    /// Rows of aligned cells with markers between columns, such as replicated logs.
    Matrix {
        title: String,
        says: String,
        columns: Vec<String>,
        rows: Vec<MatrixRow>,
    },
    /// A consistent-hashing ring.
    Ring {
        title: String,
        says: String,
        members: Vec<RingMember>,
        keys: Vec<RingKey>,
        moves: Vec<RingMove>,
        #[serde(skip)]
        details: RingDetails,
    },
    /// Caches with their lines, the bus between them, and memory.
    Caches {
        title: String,
        says: String,
        caches: Vec<CachePanelData>,
        bus: BusPanelData,
        memory: Vec<MemoryLine>,
    },
    /// A table of coloured chips.
    Chips {
        title: String,
        says: String,
        /// Includes the column of the rows' headers.
        columns: Vec<String>,
        rows: Vec<ChipRow>,
        /// One sentence under the table, such as "Every process delivers A, then B." May be empty.
        conclusion: String,
    },
}

impl Panel {
    /// A [`Panel::Chips`].
    pub fn chips(
        title: &str,
        says: &str,
        columns: &[&str],
        rows: Vec<ChipRow>,
        conclusion: impl Into<String>,
    ) -> Panel {
        let columns = columns.iter().map(ToString::to_string).collect();
        Panel::Chips {
            title: title.into(),
            says: says.into(),
            columns,
            rows,
            conclusion: conclusion.into(),
        }
    }

    pub fn title(&self) -> &str {
        match self {
            Panel::Table { title, .. }
            | Panel::Things { title, .. }
            | Panel::Lists { title, .. }
            | Panel::Graph { title, .. }
            | Panel::Matrix { title, .. }
            | Panel::Ring { title, .. }
            | Panel::Caches { title, .. }
            | Panel::Chips { title, .. } => title,
        }
    }
}

/// An armed timer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TimerFrame {
    pub name: String,
    pub armed_us: u64,
    pub due_us: u64,
}

/// A process at a moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ProcessFrame {
    pub name: String,
    pub role: String,
    pub status: Status,
    /// The outside observer's Lamport clock.
    pub lamport: u32,
    /// The outside observer's vector clock.
    pub vector: Vec<u32>,
    /// Lab-specific state.
    pub fields: Vec<Field>,
    pub band: Option<Band>,
    pub timers: Vec<TimerFrame>,
    /// Number of inputs queued while the process is paused.
    pub waiting: u32,
    pub badges: Vec<Badge>,
}

/// A message in transit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct InFlightFrame {
    /// `None` for a link-layer acknowledgement.
    pub message: Option<u32>,
    /// Which copy, 1 for the first.
    pub copy: u16,
    pub from: u16,
    pub to: u16,
    /// Sequence number on its link.
    pub n: u32,
    pub sent_us: u64,
    /// Scheduled arrival time.
    pub arrive_us: u64,
    pub label: String,
    /// True for link-layer retransmissions and acknowledgements.
    pub link: bool,
    /// The send record.
    pub origin: u32,
}

impl InFlightFrame {
    /// Whether this is a copy of `message` other than a link-layer retransmission.
    pub fn carries(&self, message: u32) -> bool {
        self.message == Some(message) && !self.link
    }
}

/// Overrides for one link. `None` means the network's setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LinkFrame {
    pub from: u16,
    pub to: u16,
    /// Delay in the scenario's form, as JSON text.
    pub delay: Option<String>,
    pub loss_ppm: Option<u32>,
    pub duplicate_ppm: Option<u32>,
    pub fifo: Option<bool>,
}

/// The current network settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NetworkFrame {
    /// Delay in the scenario's form, as JSON text.
    pub delay: String,
    pub loss_ppm: u32,
    pub duplicate_ppm: u32,
    pub fifo: bool,
    /// The group of each process, while there is a partition.
    pub groups: Option<Vec<u16>>,
    /// Blocked links, as (from, to).
    pub blocked: Vec<(u16, u16)>,
    /// Links with overrides other than blocking.
    pub links: Vec<LinkFrame>,
}

/// The status of a rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RuleFrame {
    pub rule: String,
    /// The violation record, if there is one yet.
    pub violated: Option<u32>,
}

/// The state of a run at one moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Frame {
    /// Number of records so far.
    pub position: u32,
    /// The last record, if there is one.
    pub event: Option<u32>,
    /// Virtual time, in microseconds.
    pub at_us: u64,
    /// True if a step still has effects pending at this instant.
    pub mid_step: bool,
    pub processes: Vec<ProcessFrame>,
    /// Sorted by message id.
    pub in_flight: Vec<InFlightFrame>,
    pub network: NetworkFrame,
    pub rules: Vec<RuleFrame>,
}
