//! The hash of a trace: XXH64 (seed 0) over the canonical encoding of every record.
//!
//! The encoding is [Borsh](https://borsh.io): fixed-width little-endian integers, and
//! length-prefixed lists and strings. The process names come first. Each record then adds its
//! fields, its vector stamp if new, its detail (actions as JSON, with payloads verbatim), its note
//! and, for a send, each message. Labels and `data` derive from these, so hashing does not render
//! them.

use super::record_store::RecordStore;
use crate::sim::initial_lamport;
use borsh::BorshSerialize;
use lightcone_trace::{Detail, NodeId, Record, RecordId, Trace};
use xxhash_rust::xxh64::Xxh64;

/// An incremental hash of a trace.
#[derive(Clone)]
pub(crate) struct TraceHasher {
    hasher: Xxh64,
    /// The first record not hashed yet.
    next_record: RecordId,
    /// Number of vector stamps so far, the all-zero one included.
    stamp_count: u32,
    /// Index of each process's latest stamp.
    latest_stamps: Vec<u32>,
    /// Each process's Lamport clock after each of its events, had all clocks started at zero. Empty
    /// if they did.
    lamport_from_zero: Vec<Vec<u32>>,
    /// Reused buffer for encoding one record.
    bytes: Vec<u8>,
}

impl TraceHasher {
    pub(crate) fn new() -> TraceHasher {
        TraceHasher {
            hasher: Xxh64::new(0),
            next_record: 0,
            stamp_count: 0,
            latest_stamps: Vec::new(),
            lamport_from_zero: Vec::new(),
            bytes: Vec::new(),
        }
    }

    /// Hashes the new records before `until`.
    pub(crate) fn hash_records_until(&mut self, store: &RecordStore, until: RecordId) {
        for id in self.next_record..until {
            self.hash_record(store, id);
        }
        self.next_record = until;
    }

    fn hash_record(&mut self, store: &RecordStore, id: RecordId) {
        let record = store.trace.record(id);
        self.bytes.clear();
        let names = store.machine.names();
        if id == 0 {
            self.encode(names);
            if (0..names.len() as NodeId).any(|node| initial_lamport(&*store.machine, node) > 0) {
                self.lamport_from_zero = vec![vec![0]; names.len()];
            }
        }
        self.encode_record_with_stamp(&store.trace, record);
        let note = store.note(record);
        self.encode(&note.is_some());
        match store.detail(record) {
            None | Some(Detail::Note(_)) => {}
            Some(Detail::Timer(timer, _)) => self.encode(store.machine.timer_name(*timer)),
            Some(Detail::Request(action, _) | Detail::Act(action)) => {
                self.encode(&action.json(names))
            }
            Some(Detail::Link(note)) => self.encode(note),
            Some(Detail::Refused(refusal)) => {
                self.encode(&refusal.act.json(names));
                self.encode(&refusal.stable_reason());
            }
            Some(Detail::Violation(violation)) => self.encode(&**violation),
        }
        if let Some(note) = note {
            store.machine.encode_note(note, &mut self.bytes);
        }
        for message in record.sent_messages() {
            self.encode(store.trace.message(message));
            store.machine.encode_message(message, &mut self.bytes);
        }
        self.hasher.update(&self.bytes);
    }

    /// Encodes a record's fields, and its vector stamp on first use.
    fn encode_record_with_stamp(&mut self, trace: &Trace, record: &Record) {
        let Some(vector) = trace.vector(record) else {
            return self.encode(record);
        };
        let first = self.stamp_count == 0;
        if first {
            self.latest_stamps = vec![0; vector.len()];
            self.stamp_count = 1;
        }
        let latest_stamp = &mut self.latest_stamps[usize::from(record.node)];
        if record.kind.ticks() {
            *latest_stamp = self.stamp_count;
            self.stamp_count += 1;
        }
        let stamp = *latest_stamp;
        let lamport = self.hashed_lamport(record, &vector);
        self.encode(&Record {
            stamp,
            lamport,
            ..*record
        });
        if first {
            self.encode(&vec![0u32; vector.len()]);
        }
        if record.kind.ticks() {
            self.encode(&vector);
        }
    }

    /// Released hashes count Lamport clocks from zero, whatever the initial clocks are.
    fn hashed_lamport(&mut self, record: &Record, vector: &[u32]) -> u32 {
        let clocks = &mut self.lamport_from_zero;
        let node = usize::from(record.node);
        if clocks.is_empty() {
            return record.lamport;
        }
        if record.kind.ticks() {
            let mut past = vector.to_vec();
            past[node] -= 1;
            let known = clocks
                .iter()
                .zip(past)
                .map(|(clock, tick)| clock[tick as usize]);
            let next = known.max().unwrap_or(0) + 1;
            clocks[node].push(next);
        }
        clocks[node][record.tick as usize]
    }

    pub(crate) fn digest(&self) -> u64 {
        self.hasher.digest()
    }

    fn encode<T: BorshSerialize + ?Sized>(&mut self, value: &T) {
        value
            .serialize(&mut self.bytes)
            .expect("writing to a Vec cannot fail");
    }
}
