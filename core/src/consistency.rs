//! Checks a history of operations against a consistency model.

#[doc(inline)]
pub use lightcone_consistency::{
    CheckResult, Consistency, History, Model, SearchLimits, Verdict, check_history, parse_history,
};
