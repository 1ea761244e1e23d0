//! The built-in labs.

#[doc(inline)]
pub use lightcone_labs::{LABS, all, find, parse};

/// Checks that several labs share.
pub mod common {
    /// Checks that no message is delivered twice.
    pub mod deliveries {
        #[doc(inline)]
        pub use lightcone_labs::common::deliveries::{AtMostOnce, MessageNamer};
    }

    /// Checks who holds a lock.
    pub mod exclusion {
        #[doc(inline)]
        pub use lightcone_labs::common::exclusion::{GrantError, Holder, LockTracker};
    }

    /// Checks that all processes agree on one sequence.
    pub mod same_prefix {
        #[doc(inline)]
        pub use lightcone_labs::common::same_prefix::{
            Extractor, MismatchText, SamePrefix, SequencePosition,
        };
    }
}
