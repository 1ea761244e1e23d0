//! The names that methods had in released versions, for code outside this repository.

use crate::{EventPlacement, Execution, LogEvent};

#[doc(hidden)]
impl Execution {
    pub fn placed(&self) -> Vec<EventPlacement> {
        self.placements()
    }
}

#[doc(hidden)]
impl LogEvent {
    pub fn own(&self) -> u64 {
        self.own_entry()
    }
}
