//! A process's memory or disk, as the simulator holds it.

use lightcone_python_rpc::{self as rpc, MemoryUpdate, Pickle};
use std::cell::RefCell;
use std::rc::Rc;

/// A pickle. An event usually just extends it, so its earlier versions in snapshots share the same
/// buffer.
#[derive(Clone, Debug, Default)]
pub(crate) struct Memory {
    buffer: Rc<RefCell<Vec<u8>>>,
    length: usize,
    pub(crate) fingerprint: u64,
    pub(crate) revision: u64,
}

impl Memory {
    pub(crate) fn updated(
        &self,
        MemoryUpdate {
            fingerprint,
            revision,
            is_patch,
            bytes,
        }: MemoryUpdate,
    ) -> Memory {
        if !is_patch {
            return Memory {
                length: bytes.len(),
                buffer: Rc::new(bytes.into()),
                fingerprint,
                revision,
            };
        }
        let mut own = self.buffer.borrow_mut();
        let buffer = if own.len() == self.length {
            own.extend(&bytes);
            Rc::clone(&self.buffer)
        } else if own[self.length..].starts_with(&bytes) {
            // A replay.
            Rc::clone(&self.buffer)
        } else {
            Rc::new([&own[..self.length], &bytes].concat().into())
        };
        Memory {
            buffer,
            length: self.length + bytes.len(),
            fingerprint,
            revision,
        }
    }

    pub(crate) fn pickle(&self) -> Pickle {
        self.buffer.borrow()[..self.length].to_vec()
    }

    pub(crate) fn pickle_bytes(&self) -> usize {
        self.length
    }

    /// How a call names it.
    pub(crate) fn reference(&self) -> rpc::Memory {
        rpc::Memory {
            fingerprint: self.fingerprint,
            pickle: None,
        }
    }
}

/// A process between two handlers.
#[derive(Clone, Copy)]
pub(crate) struct StoredProcess<'a> {
    pub(crate) is_up: bool,
    /// The disk, if it is down.
    pub(crate) memory: &'a Memory,
}

impl StoredProcess<'_> {
    pub(crate) fn reference(self) -> rpc::SavedProcess {
        rpc::SavedProcess {
            is_up: self.is_up,
            memory: self.memory.reference(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_and_branches_keep_their_own_bytes() {
        let extend = |memory: &Memory, text: &str| {
            memory.updated(MemoryUpdate {
                fingerprint: 0,
                revision: 0,
                is_patch: true,
                bytes: text.into(),
            })
        };
        let first = extend(&Memory::default(), "a");
        let second = extend(&first, "bc");
        let replayed = extend(&first, "b");
        let branch = extend(&first, "x");
        let third = extend(&second, "d");
        let other = extend(&replayed, "y");
        let pickles = [&first, &second, &replayed, &branch, &third, &other].map(Memory::pickle);
        assert_eq!(
            pickles,
            ["a", "abc", "ab", "ax", "abcd", "aby"].map(str::as_bytes)
        );
    }
}
