//! The functions of `script` that now take the list of labs.

use lightcone_labs::BUILT_IN;
use lightcone_scenario::Scenario;
use lightcone_scenario::console::Completion;
use lightcone_script::{CompiledScript, Correction, ScriptError};

/// Turns a script for a built-in lab into a scenario. `previous` is the run that is being edited.
pub fn compile(text: &str, previous: Option<&Scenario>) -> Result<CompiledScript, ScriptError> {
    lightcone_script::compile(BUILT_IN, text, previous)
}

/// [`lightcone_script::complete`] with the built-in labs.
pub fn complete(text: &str, caret: usize, previous: Option<&Scenario>) -> Vec<Completion> {
    lightcone_script::complete(BUILT_IN, text, caret, previous)
}

/// [`lightcone_script::correct`] with the built-in labs.
pub fn correct(text: &str, previous: Option<&Scenario>, error: &ScriptError) -> Option<Correction> {
    lightcone_script::correct(BUILT_IN, text, previous, error)
}

/// [`lightcone_script::is_script`] with the built-in labs.
pub fn is_script(text: &str) -> bool {
    lightcone_script::is_script(BUILT_IN, text)
}

/// [`lightcone_script::print`] with the built-in labs.
pub fn print(scenario: &Scenario) -> String {
    lightcone_script::print(BUILT_IN, scenario)
}

/// Changes a script for a user who clicks, and keeps the rest of the text as it was written.
pub(crate) mod edit {
    use super::{BUILT_IN, CompiledScript, Scenario, ScriptError};
    use lightcone_script::edit::EditedScript;

    /// [`lightcone_script::edit::compile_possible`] with the built-in labs.
    pub fn compile_possible(scenario: &Scenario) -> Result<EditedScript, ScriptError> {
        lightcone_script::edit::compile_possible(BUILT_IN, scenario)
    }

    /// [`lightcone_script::edit::recompile`] with the built-in labs.
    pub fn recompile(scenario: Scenario) -> Result<Scenario, ScriptError> {
        lightcone_script::edit::recompile(BUILT_IN, scenario)
    }

    /// [`lightcone_script::edit::script_of`] with the built-in labs.
    pub fn script_of(scenario: &Scenario) -> Result<CompiledScript, ScriptError> {
        lightcone_script::edit::script_of(BUILT_IN, scenario)
    }

    /// [`lightcone_script::edit::updated_script`] with the built-in labs.
    pub fn updated_script(scenario: &Scenario) -> Option<CompiledScript> {
        lightcone_script::edit::updated_script(BUILT_IN, scenario)
    }

    /// [`lightcone_script::edit::with_current_settings`] with the built-in labs.
    pub fn with_current_settings(scenario: &Scenario) -> Result<String, ScriptError> {
        lightcone_script::edit::with_current_settings(BUILT_IN, scenario)
    }

    /// [`lightcone_script::edit::with_rows_of`] with the built-in labs.
    pub fn with_rows_of(text: &str, changed: &Scenario) -> Option<CompiledScript> {
        lightcone_script::edit::with_rows_of(BUILT_IN, text, changed)
    }
}
