//! Scripts: runs that are described by the order of their events. `docs/scripts.md` defines the
//! language.

#[doc(inline)]
pub use crate::released::script::compile;

#[doc(inline)]
pub use lightcone_script::{CompiledScript, ScriptError};

#[doc(hidden)]
pub use crate::released::script::{complete, correct, is_script, print};

#[doc(hidden)]
pub use lightcone_script::{
    Correction, EXTENSION, MessageFate, Placement, action_command, compile_first_edition,
    describe_message, describe_obstacle, lab_id, message_command, reference, title,
};

#[doc(hidden)]
pub mod edit {
    pub use crate::released::script::edit::{
        compile_possible, recompile, script_of, updated_script, with_current_settings, with_rows_of,
    };

    pub use lightcone_script::edit::{
        EditedScript, Insertion, insert, rename_event, rename_process,
    };
}

#[doc(hidden)]
pub mod experiment {
    pub use lightcone_script::experiment::{
        ChartKind, Distribution, Edit, Experiment, Factor, Level, LogAxes, Outcome, Quantity,
        Results, Runner, examples, is_experiment,
    };
}
