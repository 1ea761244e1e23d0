//! The hash of a trace: XXH64 (seed 0) over every record in its canonical form.
//!
//! The form is [Borsh](https://borsh.io): whole numbers of fixed width with the lowest byte first, lists and texts behind their
//! length. First come the names of the processes; then for each record its numbers, its vector stamp where that is new, what the
//! simulator knows besides (an act as JSON, with payloads as they were written), what the protocol said, and of a send each
//! message. Labels and `data` follow from these, so nobody has to write them for a hash.

use super::history::History;
use borsh::BorshSerialize;
use lightcone_trace::{Detail, Kind, Record, RecordId, Trace};
use xxhash_rust::xxh64::Xxh64;

/// A hash that grows with its trace.
#[derive(Clone)]
pub(crate) struct TraceHash {
    hasher: Xxh64,
    /// The next record.
    next: RecordId,
    /// Vector stamps so far: the canonical form numbers them, from the one that nobody knows anything in.
    stamps: u32,
    /// The number of each process's newest.
    newest: Vec<u32>,
    /// One record, kept for its memory.
    bytes: Vec<u8>,
}

impl TraceHash {
    /// The hash of nothing.
    pub(crate) fn new() -> TraceHash {
        TraceHash { hasher: Xxh64::new(0), next: 0, stamps: 0, newest: Vec::new(), bytes: Vec::new() }
    }

    /// Takes in what has come up to a record.
    pub(crate) fn take(&mut self, history: &History, until: RecordId) {
        for id in self.next..until {
            self.add(history, id);
        }
        self.next = until;
    }

    fn add(&mut self, history: &History, id: RecordId) {
        let record = history.trace.record(id);
        self.bytes.clear();
        let names = history.machine.names();
        if id == 0 {
            self.put(names);
        }
        self.put_stamped(&history.trace, record);
        let note = history.note(record);
        self.put(&note.is_some());
        match history.detail(record) {
            None | Some(Detail::Note(_)) => {}
            Some(Detail::Timer(timer, _)) => self.put(history.machine.timer_name(*timer)),
            Some(Detail::Request(act, _) | Detail::Act(act)) => self.put(&act.json(names)),
            Some(Detail::Link(note)) => self.put(note),
            Some(Detail::Refused(refusal)) => {
                self.put(&refusal.act.json(names));
                self.put(&refusal.reason);
            }
            Some(Detail::Violation(violation)) => self.put(&**violation),
        }
        if let Some(note) = note {
            history.machine.encode_note(note, &mut self.bytes);
        }
        if record.kind == Kind::Send {
            for message in record.message..record.message + u32::from(record.count) {
                self.put(history.trace.message(message));
                history.machine.encode_message(message, &mut self.bytes);
            }
        }
        self.hasher.update(&self.bytes);
    }

    /// A record's numbers, and each vector stamp once, with the first record that has it.
    fn put_stamped(&mut self, trace: &Trace, record: &Record) {
        let Some(vector) = trace.vector(record) else { return self.put(record) };
        let first = self.stamps == 0;
        if first {
            self.newest = vec![0; vector.len()];
            self.stamps = 1;
        }
        let newest = &mut self.newest[usize::from(record.node)];
        if record.kind.ticks() {
            *newest = self.stamps;
            self.stamps += 1;
        }
        let stamp = *newest;
        self.put(&Record { stamp, ..*record });
        if first {
            self.put(&vec![0u32; vector.len()]);
        }
        if record.kind.ticks() {
            self.put(&vector);
        }
    }

    /// The hash of all that was taken in.
    pub(crate) fn value(&self) -> u64 {
        self.hasher.digest()
    }

    fn put<T: BorshSerialize + ?Sized>(&mut self, value: &T) {
        value.serialize(&mut self.bytes).expect("a list of bytes has room for more");
    }
}
