//! The description that determines a run.

#[doc(inline)]
pub use lightcone_scenario::Scenario;

#[doc(hidden)]
pub use lightcone_scenario::{
    ACTIONS_MAX, EventKey, FORMAT, Labs, ONE_PER_CLASS, PROGRAM_KEY, ParseContext, Replacements,
    Step, TESTS_KEY, TITLE_BYTES_MAX, UNTIL_US_DEFAULT, WORKLOAD_COUNT_MAX, WORKLOAD_RATE_MAX,
    check_name, read_action, read_id,
};

// Former names.
#[doc(hidden)]
pub use lightcone_scenario::{
    ACTIONS_MAX as ACTS_MAX, PROGRAM_KEY as PROGRAM, ParseContext as Cast, read_action as read_act,
};

#[doc(hidden)]
pub mod console {
    pub use lightcone_scenario::console::{
        COMMANDS, CommandSpec, Completion, Keyword, complete, delimited_len, expand_request,
        format_delay, parse, parse_sequence, parse_words, write,
    };

    // Former names.
    pub use lightcone_scenario::console::{COMMANDS as VERBS, CommandSpec as Verb};
}

#[doc(hidden)]
pub mod http {
    pub use lightcone_scenario::http::{is_method, parse};
}
