//! Other notations for a run with vector clocks. Each is translated into a script.

pub(crate) mod arrows;
pub(crate) mod compact;

use crate::{CompiledScript, Result};
use lightcone_scenario::{Labs, Scenario};

/// `None` if the text is in neither notation.
pub(crate) fn compile(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
) -> Option<Result<CompiledScript>> {
    if arrows::is_sequence_diagram(text) {
        Some(arrows::compile(labs, text, previous))
    } else {
        compact::compile(labs, text, previous)
    }
}
