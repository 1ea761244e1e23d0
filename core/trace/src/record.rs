//! What happened: records, the messages they speak of, and the outside observer's clocks.
//!
//! A record is a fixed handful of numbers. Labels and `data` are rendered from the protocol's own values
//! when somebody asks. Everything that a view may know is in here or in a [`crate::frame::Frame`].

use crate::frame::Band;
use borsh::BorshSerialize;
use lightcone_base::ids::{MessageId, NONE, NodeId, RecordId};
use lightcone_base::log::RunLog;
use serde::Serialize;
use std::collections::BTreeSet;
use strum::VariantArray;

/// The kinds of records, as in the trace format.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    BorshSerialize,
    VariantArray,
    strum::IntoStaticStr,
)]
#[serde(rename_all = "lowercase")]
#[repr(u8)]
#[allow(missing_docs, reason = "the names are the trace format's own")]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Kind {
    Boot,
    Local,
    Request,
    Send,
    Receive,
    Timeout,
    Deliver,
    Reply,
    State,
    Persist,
    Link,
    Drop,
    Crash,
    Restart,
    Pause,
    Resume,
    Partition,
    Heal,
    Network,
    Act,
    Refused,
    Violation,
}

impl Kind {
    /// All kinds, in the order of their discriminants.
    pub const ALL: [Kind; Kind::VARIANTS.len()] = *Kind::VARIANTS.first_chunk().unwrap();

    /// The name in the trace format.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Whether the process's own component rises by one.
    pub const fn ticks(self) -> bool {
        matches!(self, Kind::Local | Kind::Send | Kind::Receive | Kind::Timeout)
    }
}

/// Why a message was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, strum::IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[repr(u8)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum DropReason {
    /// The link lost it.
    Loss,
    /// It arrived at a cut.
    Partition,
    /// Its receiver was down.
    Crashed,
    /// Somebody took it away.
    Act,
}

impl DropReason {
    /// The name in the trace format.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// One thing that happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Record {
    /// When, in microseconds.
    pub at_us: u64,
    /// The record that led to this one: a receive's send, an effect's input; [`NONE`] if nothing did.
    pub cause: RecordId,
    /// The message of a receive or drop, the first one of a send; else [`NONE`].
    pub message: MessageId,
    /// Row of what its process had learned of the others; [`NONE`] where the record belongs to the network. With `tick` it is the vector
    /// stamp: a process learns only from what it receives, so most records share a row.
    pub stamp: u32,
    /// The process's own component of the vector stamp.
    #[borsh(skip)]
    pub tick: u32,
    /// Lamport stamp.
    pub lamport: u32,
    /// Where the protocol's or the simulator's details stand; [`NONE`] if there are none.
    #[borsh(skip)]
    pub detail: u32,
    /// Where it happened; [`NO_NODE`](super::NO_NODE) where it belongs to the network.
    pub node: NodeId,
    /// Number of messages of a send; the copy of a receive or drop (1 is the first).
    pub count: u16,
    /// What kind of thing.
    pub kind: Kind,
    /// For a drop: why ([`DropReason`] as a number). For a timeout: 1 when a person fired it.
    pub code: u8,
}

/// A message: who sent it to whom, when, and what became of it at first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Message {
    /// Sender.
    pub from: NodeId,
    /// Receiver.
    pub to: NodeId,
    /// The record of its sending.
    pub send: RecordId,
    /// It is the n-th message on its link, counted from 1.
    pub n: u32,
    /// When it left.
    pub sent_us: u64,
    /// When it would arrive if nobody did anything to it.
    pub due_us: u64,
}

/// From a record on, a process is in another state, as far as its band says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BandChange {
    /// The record after which it was seen.
    pub record: RecordId,
    /// At which process.
    pub node: NodeId,
    /// What there is to say now, if there is anything.
    pub band: Option<Band>,
}

/// The part of a history that does not depend on the protocol.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// All records, in order of happening.
    pub records: RunLog<Record>,
    /// All messages, in order of sending.
    pub messages: RunLog<Message>,
    /// All changes of the processes' bands, in order.
    pub bands: RunLog<BandChange>,
    stamps: RunLog<u32>,
    /// Number of stamp rows: kept, because dividing for it at every record is felt.
    rows: u32,
    width: usize,
    revision: u32,
}

impl Trace {
    /// An empty trace of so many processes.
    pub fn new(processes: usize) -> Trace {
        Trace { width: processes, ..Trace::default() }
    }

    /// Number of processes.
    pub fn width(&self) -> usize {
        self.width
    }

    /// Number of records.
    #[inline]
    pub fn len(&self) -> u32 {
        self.records.len() as u32
    }

    /// True when nothing has happened.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// When the last record was made, in microseconds; 0 where there is none.
    pub fn last_us(&self) -> u64 {
        self.len().checked_sub(1).map_or(0, |last| self.record(last).at_us)
    }

    /// A record.
    ///
    /// # Panics
    /// When there is none with this id.
    #[inline]
    pub fn record(&self, id: RecordId) -> &Record {
        self.records.at(id as usize)
    }

    /// A message.
    ///
    /// # Panics
    /// When there is none with this id.
    #[inline]
    pub fn message(&self, id: MessageId) -> &Message {
        self.messages.at(id as usize)
    }

    /// Number of messages.
    #[inline]
    pub fn message_count(&self) -> u32 {
        self.messages.len() as u32
    }

    /// One component of a record's vector stamp; 0 where the record has none.
    #[inline]
    pub fn component(&self, record: &Record, process: usize) -> u32 {
        match record.stamp {
            NONE => 0,
            _ if process == usize::from(record.node) => record.tick,
            row => *self.stamps.at(row as usize * self.width + process),
        }
    }

    /// The vector stamp of a record, if it has one.
    pub fn vector(&self, record: &Record) -> Option<Vec<u32>> {
        (record.stamp != NONE).then(|| (0..self.width).map(|process| self.component(record, process)).collect())
    }

    /// Number of stamp rows.
    #[inline]
    pub fn stamp_rows(&self) -> u32 {
        self.rows
    }

    pub fn push_stamp(&mut self, clock: &[u32]) {
        assert_eq!(clock.len(), self.width, "a row has a component for each process");
        self.stamps.extend(clock);
        self.rows += 1;
    }

    /// Raises each component of a clock to that of a record's stamp.
    pub fn merge_stamp(&self, record: &Record, clock: &mut [u32]) {
        let start = record.stamp as usize * self.width;
        let run = self.stamps.run(start, self.width);
        if run.len() == clock.len() {
            lightcone_base::clock::merge(clock, run);
        } else {
            // It goes on in the next block, or is one of the few that are left of one that was let go.
            for (process, mine) in clock.iter_mut().enumerate() {
                *mine = (*mine).max(*self.stamps.at(start + process));
            }
        }
        let sender = &mut clock[usize::from(record.node)];
        *sender = (*sender).max(record.tick);
    }

    /// How often the end of this trace was cut off: what was learned from it before holds no more.
    pub fn revision(&self) -> u32 {
        self.revision
    }

    pub fn truncate(&mut self, records: u32, messages: u32, stamps: u32) {
        self.revision += 1;
        self.records.truncate(records as usize);
        self.messages.truncate(messages as usize);
        self.stamps.truncate(stamps as usize * self.width);
        self.rows = self.rows.min(stamps);
    }

    /// The first record from which on all are there: before it only those that are still needed.
    pub fn first(&self) -> RecordId {
        self.records.first() as RecordId
    }

    /// Lets go of what was before a moment, given as the numbers of records, messages, stamps and changes of bands that there were, but for
    /// these records with their stamps, these messages and these rows of stamps.
    pub fn discard_before(
        &mut self,
        before: [u32; 4],
        records: &BTreeSet<usize>,
        messages: &BTreeSet<usize>,
        rows: &[u32],
    ) {
        let [at, sent, stamped, bands] = before.map(|n| n as usize);
        let stamps = records.iter().map(|id| self.records.at(*id).stamp).filter(|row| *row != NONE);
        let width = self.width;
        let cells = |row: u32| (0..width).map(move |place| row as usize * width + place);
        let stamps: BTreeSet<usize> = stamps.chain(rows.iter().copied()).flat_map(cells).collect();
        self.stamps.discard_before(stamped * self.width, &stamps);
        self.records.discard_before(at, records);
        self.messages.discard_before(sent, messages);
        self.bands.discard_before(bands, &BTreeSet::new());
    }

    /// First record at or after a time.
    pub fn first_at(&self, at_us: u64) -> RecordId {
        self.records.partition_point(|r| r.at_us < at_us) as RecordId
    }

    /// Number of records up to and including a time.
    pub fn count_until(&self, at_us: u64) -> u32 {
        self.records.partition_point(|r| r.at_us <= at_us) as u32
    }

    /// Bytes of a record with its stamp, without its message: what the memory of a run grows by.
    pub const fn bytes_a_record(processes: usize) -> usize {
        size_of::<Record>() + 4 * processes
    }
}
