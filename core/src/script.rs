//! Scripts: runs that are described by the order of their events. `docs/scripts.md` defines the
//! language.

use lightcone_labs::BUILT_IN;
use lightcone_scenario::Scenario;

#[doc(inline)]
pub use lightcone_script::{CompiledScript, ScriptError};

/// Turns a script for a built-in lab into a scenario. `previous` is the run that is being edited.
pub fn compile(text: &str, previous: Option<&Scenario>) -> Result<CompiledScript, ScriptError> {
    lightcone_script::compile(BUILT_IN, text, previous)
}
