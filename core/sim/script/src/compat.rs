//! Keeps the runs of scripts in links and saved files from the language's first edition.

use crate::parse::Script;
use crate::vocabulary::Vocabulary;
use crate::{CompiledScript, Result, compile_script, notation, schedule};
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::Value;
use lightcone_split::split_point;

/// The textbook settings that the first edition did not have.
const ADDED_SETTINGS: [&str; 2] = ["stay_candidate", "text_amounts"];

/// Like [`compile`](crate::compile), without the corrections that would change the trace hash of a
/// link that holds only a script.
#[split_point("script")]
pub fn compile_first_edition(labs: Labs, text: &str) -> Result<CompiledScript> {
    if let Some(translated) = notation::compile(labs, text, None) {
        return translated;
    }
    let mut script = Script::parse(labs, text, None)?;
    let fields = &mut script.scenario.setup.fields;
    for name in ADDED_SETTINGS {
        if fields.explicit_value(name).is_some() && !text.contains(name) {
            fields.set(name, Value::Bool(false));
        }
    }
    // The settings also decide which requests are valid.
    script.vocabulary = Vocabulary::of(&script.scenario);
    let mut compiled = schedule::schedule_from(&script, None, false)?;
    compiled.scenario.set_script(Some(text.into()));
    Ok(compiled)
}

/// The script of a run without the added settings, if they make no difference to it. Its text then
/// needs no line that turns them off.
pub(crate) fn unaffected_script(labs: Labs, scenario: &Scenario) -> Option<CompiledScript> {
    let (text, params) = (scenario.script()?, scenario.lab.spec().setup);
    let added = params
        .iter()
        .find(|param| ADDED_SETTINGS.contains(&param.name))?;
    if text.contains(added.name)
        || scenario.setup.fields.value(params, added.name) == Value::Bool(true)
    {
        return None;
    }
    let compiled = compile_script(labs, text, Some(scenario)).ok()?;
    let hash = |scenario: &Scenario| lightcone_engine::run(scenario.clone()).hash();
    (hash(&compiled.scenario) == hash(scenario)).then_some(compiled)
}
