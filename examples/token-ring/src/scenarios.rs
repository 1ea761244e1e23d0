//! The built-in scenarios, in the order in which they are shown. Each is declared in
//! `scenarios/ID.json`.

use lightcone_core::spec::{BuiltinScenario, builtin_scenarios};

pub(crate) static SCENARIOS: &[BuiltinScenario] =
    builtin_scenarios!["crash", "two-tokens", "token-in-memory"];
