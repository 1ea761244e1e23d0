//! Records, messages and the observer's clocks.
//!
//! Records have a fixed size. Labels and `data` are rendered on demand from the protocol's values.

use crate::frame::Band;
use borsh::BorshSerialize;
use lightcone_base::ids::{MessageId, NO_NODE, NONE, NodeId, RecordId};
use lightcone_base::shared_vec::LargeSharedVec;
use serde::Serialize;
use std::collections::BTreeSet;
use std::ops::Range;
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
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum RecordKind {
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

impl RecordKind {
    /// All kinds, in the order of their discriminants.
    pub const ALL: [RecordKind; RecordKind::VARIANTS.len()] =
        *RecordKind::VARIANTS.first_chunk().unwrap();

    /// The name in the trace format.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Whether this kind increments the process's own clock component.
    pub const fn ticks(self) -> bool {
        matches!(
            self,
            RecordKind::Local | RecordKind::Send | RecordKind::Receive | RecordKind::Timeout
        )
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
    /// A partition or a blocked link stopped it.
    Partition,
    /// Its receiver was down.
    Crashed,
    /// The user dropped it.
    Act,
}

impl DropReason {
    /// The name in the trace format.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// One entry of a trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Record {
    pub at_us: u64,
    /// The record that led to this one: a receive's send, an effect's input; [`NONE`] if nothing
    /// did.
    pub cause: RecordId,
    /// The message of a receive or drop, the first one of a send; else [`NONE`].
    pub message: MessageId,
    /// The stamp row with the other processes' components; [`NONE`] for network records. Together
    /// with `tick` it forms the vector stamp. Only receives change these components, so most
    /// records share a row.
    pub stamp: u32,
    /// The process's own component of the vector stamp.
    #[borsh(skip)]
    pub tick: u32,
    pub lamport: u32,
    /// Index into the log of details, or [`NONE`].
    #[borsh(skip)]
    pub detail: u32,
    /// [`NO_NODE`] for network records.
    pub node: NodeId,
    /// For a send: the number of messages. For a receive or drop: which copy, counted from 1.
    pub count: u16,
    pub kind: RecordKind,
    /// For a drop: the [`DropReason`], possibly with the `LAYER_LINK` flag. For a timeout: 1 if the
    /// user fired it.
    pub code: u8,
}

// The fields hold sentinels because an `Option` would make each of them twice as large.
impl Record {
    /// The record that led to this one: a receive's send, or an effect's input.
    #[inline]
    pub fn cause_id(&self) -> Option<RecordId> {
        (self.cause != NONE).then_some(self.cause)
    }

    /// The message of a receive or a drop, or the first one of a send.
    #[inline]
    pub fn message_id(&self) -> Option<MessageId> {
        (self.message != NONE).then_some(self.message)
    }

    /// The messages of a send, whose ids are consecutive. Other records send none.
    #[inline]
    pub fn sent_messages(&self) -> Range<MessageId> {
        if self.kind == RecordKind::Send {
            self.message..self.message + u32::from(self.count)
        } else {
            0..0
        }
    }

    /// The process; `None` for a record of the network.
    #[inline]
    pub fn node_id(&self) -> Option<NodeId> {
        (self.node != NO_NODE).then_some(self.node)
    }
}

/// The envelope of a message. The machine stores its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Message {
    pub from: NodeId,
    pub to: NodeId,
    pub send: RecordId,
    /// Sequence number on its link, counted from 1.
    pub n: u32,
    pub sent_us: u64,
    /// The originally scheduled arrival time.
    pub due_us: u64,
}

/// A change of a process's band.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BandChange {
    /// The record after which the new band applies.
    pub record: RecordId,
    pub node: NodeId,
    /// `None` if the process no longer has a band.
    pub band: Option<Band>,
}

/// The part of a history that does not depend on the protocol.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// In chronological order.
    pub records: LargeSharedVec<Record>,
    /// All messages, in order of sending.
    pub messages: LargeSharedVec<Message>,
    /// All changes of the processes' bands, in order.
    pub bands: LargeSharedVec<BandChange>,
    stamps: LargeSharedVec<u32>,
    /// Number of stamp rows, cached to avoid a division per record.
    stamp_row_count: u32,
    process_count: usize,
    revision: u32,
    /// The lengths after the latest truncations, newest first.
    truncated_lengths: [u32; REMEMBERED_TRUNCATIONS],
}

/// Enough for the actions of one click, each of which truncates the trace.
const REMEMBERED_TRUNCATIONS: usize = 16;

impl Trace {
    pub fn new(processes: usize) -> Trace {
        Trace {
            process_count: processes,
            ..Trace::default()
        }
    }

    /// Number of processes.
    pub fn width(&self) -> usize {
        self.process_count
    }

    /// Number of records.
    #[inline]
    pub fn len(&self) -> u32 {
        self.records.len() as u32
    }

    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// The ids of all records that have not been discarded.
    pub fn ids(&self) -> Range<RecordId> {
        self.first()..self.len()
    }

    /// Those records with their ids, in order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (RecordId, &Record)> + Clone {
        self.ids().map(|id| (id, self.record(id)))
    }

    /// Those records without their ids.
    pub fn records(&self) -> impl DoubleEndedIterator<Item = &Record> + Clone {
        self.ids().map(|id| self.record(id))
    }

    /// The ids of those records that are of one kind.
    pub fn ids_of(&self, kind: RecordKind) -> impl DoubleEndedIterator<Item = RecordId> + Clone {
        self.ids().filter(move |&id| self.record(id).kind == kind)
    }

    /// Time of the last record; 0 if the trace is empty.
    pub fn last_us(&self) -> u64 {
        self.len()
            .checked_sub(1)
            .map_or(0, |last| self.record(last).at_us)
    }

    /// Looks up a record. Panics if it does not exist or was discarded.
    #[inline]
    pub fn record(&self, id: RecordId) -> &Record {
        self.records.at(id as usize)
    }

    /// Looks up a message. Panics if it does not exist or was discarded.
    #[inline]
    pub fn message(&self, id: MessageId) -> &Message {
        self.messages.at(id as usize)
    }

    #[inline]
    pub fn message_count(&self) -> u32 {
        self.messages.len() as u32
    }

    /// One component of a record's vector stamp; 0 if the record has none.
    #[inline]
    pub fn component(&self, record: &Record, process: usize) -> u32 {
        match record.stamp {
            NONE => 0,
            _ if process == usize::from(record.node) => record.tick,
            row => *self.stamps.at(row as usize * self.process_count + process),
        }
    }

    /// The vector stamp of a record, if it has one.
    pub fn vector(&self, record: &Record) -> Option<Vec<u32>> {
        if record.stamp == NONE {
            return None;
        }
        let components = (0..self.process_count).map(|process| self.component(record, process));
        Some(components.collect())
    }

    #[inline]
    pub fn stamp_rows(&self) -> u32 {
        self.stamp_row_count
    }

    pub fn push_stamp(&mut self, clock: &[u32]) {
        assert_eq!(
            clock.len(),
            self.process_count,
            "a row has a component for each process"
        );
        self.stamps.extend(clock);
        self.stamp_row_count += 1;
    }

    /// Merges a record's vector stamp into `clock`.
    pub fn merge_stamp(&self, record: &Record, clock: &mut [u32]) {
        let start = record.stamp as usize * self.process_count;
        let row = self.stamps.slice_in_block(start, self.process_count);
        if row.len() == clock.len() {
            lightcone_base::clock::merge(clock, row);
        } else {
            // The row spans two blocks, or was kept from a discarded block.
            for (process, entry) in clock.iter_mut().enumerate() {
                *entry = (*entry).max(*self.stamps.at(start + process));
            }
        }
        let sender = &mut clock[usize::from(record.node)];
        *sender = (*sender).max(record.tick);
    }

    /// Number of truncations so far. Data derived from an earlier revision is stale.
    pub fn revision(&self) -> u32 {
        self.revision
    }

    /// Whether the first `count` records are known to be the same as at an earlier revision.
    pub fn has_kept(&self, count: u32, revision: u32) -> bool {
        let truncations = self.revision.wrapping_sub(revision) as usize;
        let Some(lengths) = self.truncated_lengths.get(..truncations) else {
            return false;
        };
        count <= self.len() && lengths.iter().all(|&length| count <= length)
    }

    pub fn truncate(&mut self, records: u32, messages: u32, stamps: u32) {
        self.truncated_lengths.rotate_right(1);
        self.truncated_lengths[0] = records;
        self.revision += 1;
        self.records.truncate(records as usize);
        self.messages.truncate(messages as usize);
        self.stamps.truncate(stamps as usize * self.process_count);
        self.stamp_row_count = self.stamp_row_count.min(stamps);
    }

    /// The first record after the discarded prefix.
    pub fn first(&self) -> RecordId {
        self.records.first_position() as RecordId
    }

    /// Discards the start of the trace, except for `records` with their stamps, `messages` and the
    /// stamp `rows`. `before` counts the records, messages, stamp rows and band changes up to the
    /// cut-off.
    pub fn discard_before(
        &mut self,
        before: [u32; 4],
        records: &BTreeSet<usize>,
        messages: &BTreeSet<usize>,
        rows: &[u32],
    ) {
        let [record_count, message_count, row_count, bands] = before.map(|n| n as usize);
        let stamps = records
            .iter()
            .map(|id| self.records.at(*id).stamp)
            .filter(|row| *row != NONE);
        let width = self.process_count;
        let cells = |row: u32| (0..width).map(move |process| row as usize * width + process);
        let stamps: BTreeSet<usize> = stamps.chain(rows.iter().copied()).flat_map(cells).collect();
        self.stamps
            .discard_before(row_count * self.process_count, &stamps);
        self.records.discard_before(record_count, records);
        self.messages.discard_before(message_count, messages);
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

    /// Memory per record, including a stamp row but no message.
    pub const fn bytes_per_record(processes: usize) -> usize {
        size_of::<Record>() + 4 * processes
    }
}
