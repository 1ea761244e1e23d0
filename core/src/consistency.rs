//! Checks a history of operations against a consistency model.

#[doc(inline)]
pub use lightcone_consistency::{
    CheckResult, Consistency, History, Model, SearchLimits, Verdict, check_history, parse_history,
};

#[doc(hidden)]
pub use lightcone_consistency::{
    Call, Fault, HeldLock, HistoryPosition, IncrementalCheck, KNOSSOS_DIFFERENCES, LineError,
    LockMode, Operation, STATES_DEFAULT, TestVerdict, Value, describe_operation, format_report,
    format_summary, format_verdict, is_history, operation_label, parse_maelstrom_history,
    parse_with_best_model,
};
