//! Released methods that nothing here calls, but that need the index's private fields.

use super::{DiagramIndex, HoldBack};

#[doc(hidden)]
impl DiagramIndex {
    /// The finished holds that overlap a time range, followed by all unfinished ones.
    pub fn holds_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = HoldBack> {
        let open = self.waiting.iter().map(|(key, &from)| HoldBack {
            node: key.receiver,
            origin: key.origin,
            from,
            to: None,
        });
        self.holds.overlapping(from_us, to_us).copied().chain(open)
    }

    /// The trace revision and the number of records indexed.
    pub const fn progress(&self) -> (u32, u32) {
        (self.revision, self.indexed_records)
    }
}
