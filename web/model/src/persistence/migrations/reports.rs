//! Released pages stored links and scenarios in reports that a report no longer passes on. They are
//! judged as text, because parsing a scenario would run its program.

use crate::persistence::share_link::{Link, LinkTarget};
use lightcone_program::Edition;
use lightcone_scenario::{Labs, PROGRAM_KEY, TESTS_KEY};
use serde_json::Value;

/// Whether a scenario has speaker notes, tests or the user's own program.
pub(crate) fn is_private(json: &str) -> bool {
    let scenario: Value = serde_json::from_str(json).unwrap_or_default();
    let setup = &scenario["setup"];
    let is_own = |source| Edition::with_source(source).is_none();
    let mut steps = scenario["steps"].as_array().into_iter().flatten();
    setup[TESTS_KEY].is_string()
        || setup[PROGRAM_KEY].as_str().is_some_and(is_own)
        || steps.any(|step| step["notes"].is_string())
}

pub(crate) fn is_private_link(labs: Labs, fragment: &str) -> bool {
    matches!(Link::parse(labs, fragment).target, LinkTarget::Run(json) if is_private(&json))
}
