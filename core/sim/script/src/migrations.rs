//! Keeps the runs of scripts in links and saved files from the language's earlier editions.

use crate::experiment::Experiment;
use crate::header::implied_flag;
use crate::parse::Script;
use crate::source::{LineKind, body, fragments, lines};
use crate::{CompiledScript, Result, compile_script, curl, notation, schedule};
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::Value;
use lightcone_split::split_point;

/// The textbook settings that the first edition did not have.
const ADDED_SETTINGS: [&str; 2] = ["stay_candidate", "text_amounts"];

/// How names and calls of curl are read. The first edition reads them as the second does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Edition {
    /// Addresses may merge, the first client sends every anonymous request, an ack comes from a
    /// message's first consumer, and parts of a shell's line may be skipped.
    Second,
    /// A call waits for the retries of a client that is queued. The names of servers may add
    /// clients, and the values of `votes` are ids.
    Third,
    /// An ack waits for the visibility timeout, addresses are hexadecimal, and "interest 1" is an
    /// amount.
    Fourth,
    Fifth,
}

/// Like [`compile`](crate::compile), with the trace hash that a link with this `edition` has had.
#[split_point("script")]
pub fn compile_edition(labs: Labs, text: &str, edition: u64) -> Result<CompiledScript> {
    if let Some(translated) = notation::compile(labs, text, None) {
        return translated;
    }
    let edition = match edition {
        1 => return compile_first_edition(labs, text),
        2 => Edition::Second,
        3 => Edition::Third,
        4 => Edition::Fourth,
        _ => return compile_script(labs, text, None),
    };
    let script = Script::parse_edition(labs, text, None, edition)?;
    let mut compiled = schedule::schedule(&script, None)?;
    compiled.scenario.set_script(Some(text.into()));
    Ok(compiled)
}

/// Gives an experiment of editions 1 to 4 the line that keeps its addresses hexadecimal, if it has any.
#[split_point("tools")]
pub fn upgrade_experiment(labs: Labs, text: &str) -> String {
    let upgraded = || {
        let upgraded = format!("{}\nset decimal_addresses=false\n", text.trim_end());
        // Any other lab refuses the line.
        implied_flag(Experiment::parse(labs, &upgraded, None).ok()?.base())?;
        Some(upgraded)
    };
    upgraded().unwrap_or_else(|| text.into())
}

/// Compiles without the corrections that would change the trace hash of a link that holds only a
/// script.
fn compile_first_edition(labs: Labs, text: &str) -> Result<CompiledScript> {
    let schedule = |script| schedule_first_edition(script, text);
    let corrected = Script::parse_edition(labs, text, None, Edition::Second).and_then(schedule);
    // The first edition had no curl.
    if body(&lines(text)).any(|line| curl::command_of(line.whole).is_some()) {
        return corrected;
    }
    let Ok(mut literal) = parse_literally(labs, text).and_then(schedule) else {
        return corrected;
    };
    if corrected
        .as_ref()
        .is_ok_and(|corrected| corrected.scenario.acts == literal.scenario.acts)
    {
        return corrected;
    }
    let note = "a link without edition=5 takes punctuation and words such as \"it\" literally";
    literal.notes.push(note.into());
    Ok(literal)
}

/// Reads the commands without a clean-up or phrases.
fn parse_literally(labs: Labs, text: &str) -> Result<Script> {
    let mut lines = lines(text);
    let mut typed = fragments(text);
    for line in lines.iter_mut().filter(|line| line.kind == LineKind::Body) {
        line.whole = typed
            .find(|typed| typed.line == line.whole.line)
            .unwrap_or(line.whole);
    }
    let mut script = Script::header_of_edition(labs, &lines, None, Edition::Fourth)?;
    script.vocabulary.is_literal = true;
    script.read_body(&lines)?;
    Ok(script)
}

fn schedule_first_edition(mut script: Script, text: &str) -> Result<CompiledScript> {
    let fields = &mut script.scenario.setup.fields;
    for name in ADDED_SETTINGS {
        if fields.explicit_value(name).is_some() && !text.contains(name) {
            fields.set(name, Value::Bool(false));
        }
    }
    // The settings also decide which requests are valid.
    script.vocabulary.machine = script.scenario.machine();
    let mut compiled = schedule::schedule_from(&script, None, false)?;
    compiled.scenario.set_script(Some(text.into()));
    Ok(compiled)
}

/// The script of a run without the added settings, if they make no difference to it. Its text then
/// needs no line that turns them off.
pub(crate) fn unaffected_script(labs: Labs, scenario: &Scenario) -> Option<CompiledScript> {
    let text = scenario.script()?;
    let params = scenario.lab.spec().setup;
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
