//! A memory trace held in memory.

use super::{Access, Escape};

/// Most processors of a trace: more are on no bus.
pub const PROCESSORS_MAX: usize = 64;
/// Most accesses that are kept.
pub const ACCESSES_MAX: usize = 1_000_000;

/// Accesses in little room: ten bytes each.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Accesses {
    addresses: Vec<u64>,
    /// Processor, and in the lowest bit whether it writes.
    who: Vec<u8>,
    escapes: Vec<Option<Escape>>,
    processors: usize,
}

impl Accesses {
    /// Takes one more. False when there is no room for it, or no such processor.
    pub fn push(&mut self, access: Access) -> bool {
        if self.len() == ACCESSES_MAX || access.processor >= PROCESSORS_MAX {
            return false;
        }
        self.addresses.push(access.address);
        self.escapes.push(access.escape);
        self.who.push((access.processor << 1) as u8 | u8::from(access.write));
        self.processors = self.processors.max(access.processor + 1);
        true
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.addresses.len()
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.addresses.is_empty()
    }

    /// How many processors they name: one more than the highest.
    pub fn processors(&self) -> usize {
        self.processors
    }

    /// One of them, counted from 0.
    pub fn get(&self, index: usize) -> Access {
        let who = self.who[index];
        Access {
            processor: usize::from(who >> 1),
            write: who & 1 == 1,
            address: self.addresses[index],
            escape: self.escapes[index],
        }
    }

    /// All of them, in order.
    pub fn iter(&self) -> impl Iterator<Item = Access> + '_ {
        (0..self.len()).map(|index| self.get(index))
    }

    /// The whole as a trace file.
    pub fn text(&self) -> String {
        let line = |a: Access| format!("{} {} {:x}\n", a.processor, a.label(), a.address);
        self.iter().map(line).collect()
    }
}
