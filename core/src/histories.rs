//! The former name of `consistency`.

pub use lightcone_consistency::{
    Call, CheckResult, Consistency, Fault, HeldLock, History, HistoryPosition, IncrementalCheck,
    KNOSSOS_DIFFERENCES, LineError, LockMode, Model, Operation, STATES_DEFAULT, SearchLimits,
    TestVerdict, Value, Verdict, check_history, describe_operation, format_report, format_summary,
    format_verdict, is_history, operation_label, parse_history, parse_maelstrom_history,
    parse_with_best_model,
};

// Former names.
pub use lightcone_consistency::{
    CheckResult as Judgement, HeldLock as Held, HistoryPosition as Mark,
    IncrementalCheck as Judging, LockMode as Mode, SearchLimits as Limits, check_history as judge,
    describe_operation as in_words, format_report as report, format_summary as sentence,
    operation_label as named, parse_history as read, parse_with_best_model as guess,
};
