//! Scripts: their language, their other notations, and editing them.

mod corrections;
mod curl;
mod detection;
mod editing;
mod exercises;
mod holding;
mod labels;
mod language;
mod meanings;
mod names;
mod notations;
mod properties;
mod sequence_diagrams;
mod typed;

use lightcone_core::script::{CompiledScript, compile};
use lightcone_engine::Run;
use lightcone_labs::BUILT_IN;
use lightcone_trace::{RecordId, RecordKind};

#[track_caller]
fn compiled(text: &str) -> CompiledScript {
    compile(text, None).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

#[track_caller]
fn run(text: &str) -> Run {
    lightcone_engine::run(compiled(text).scenario)
}

#[track_caller]
fn assert_error(text: &str, start: &str) {
    let error = compile(text, None).expect_err(text).to_string();
    assert!(error.starts_with(start), "{error}");
}

fn records(run: &Run, kind: RecordKind) -> impl Iterator<Item = RecordId> {
    run.trace().ids_of(kind)
}

fn times_ms(run: &Run, kind: RecordKind) -> Vec<u64> {
    records(run, kind)
        .map(|id| run.trace().record(id).at_us / 1_000)
        .collect()
}

fn last_clocks(run: &Run) -> Vec<Vec<u32>> {
    run.frame()
        .processes
        .into_iter()
        .map(|process| process.vector)
        .collect()
}
