//! Ids, and the JSON of scenarios and traces.

/// The numbers of processes, messages, records and timers.
pub mod ids {
    #[doc(inline)]
    pub use lightcone_base::ids::{MessageId, NodeId, RecordId, TimerId};
}

/// Reads and writes JSON.
pub mod json {
    #[doc(inline)]
    pub use lightcone_base::json::{InputError, JsonObject};
}
