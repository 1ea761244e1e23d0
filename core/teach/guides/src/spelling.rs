//! Finds misspelt labels in `count` and `exists` questions, which would otherwise just answer 0 or
//! no.

use crate::language::EventRef;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use std::cell::Cell;
use std::collections::BTreeSet;

/// Enough of a built-in scenario to see its kinds of events.
const SAMPLE_RECORDS: u32 = 5_000;

/// Fails if the event's label has a word that the lab does not use. A question may well ask about
/// something that never happens in its run, so the lab's program and its built-in scenarios count
/// too. Adds the records read to `records_processed`.
pub(crate) fn check_label_spelling(
    event: &EventRef,
    complete_run: &Run,
    records_processed: &Cell<u32>,
) -> Result<(), String> {
    let Some(label) = event.label() else {
        return Ok(());
    };
    if !event.all(complete_run).is_empty() {
        return Ok(());
    }
    let mut unknown: BTreeSet<&str> = split_words(label)
        .filter(|word| word.contains(char::is_alphabetic))
        .collect();
    // Crosses off the words that a text has, and returns whether the label is now known.
    let mut learn_from_text = |text: &str| {
        for word in split_words(text) {
            unknown.remove(word);
        }
        unknown.is_empty() || text.contains(label)
    };

    let lab = complete_run.scenario().lab;
    let spec = lab.spec();
    if spec
        .program
        .is_some_and(|program| learn_from_text(program.source))
    {
        return Ok(());
    }

    let mut learn_from_run = |run: &Run| {
        records_processed.update(|records_processed| records_processed + run.trace().len());
        run.trace().ids().any(|id| learn_from_text(&run.label(id)))
    };
    let builtins = if spec.program.is_none() {
        spec.scenarios
    } else {
        &[]
    };
    let mut samples = builtins
        .iter()
        .filter_map(|builtin| Scenario::parse(&builtin.json(), &[lab]).ok())
        .map(simulate_sample);
    if learn_from_run(complete_run) || samples.any(|run| learn_from_run(&run)) {
        return Ok(());
    }

    let word = unknown.first().unwrap_or(&label);
    Err(format!(
        "no label in this run or in the lab's scenarios has the word “{word}”; check its spelling \
         and case"
    ))
}

fn split_words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric())
}

fn simulate_sample(scenario: Scenario) -> Run {
    let mut run = Run::new(scenario);
    run.seek_time(run.scenario().until_us, SAMPLE_RECORDS);
    run
}
