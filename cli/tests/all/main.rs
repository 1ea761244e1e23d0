//! Tests of the command line. They are one program, because linking one per file takes minutes.

mod assignment;
#[cfg(feature = "python")]
mod binary;
mod classes;
mod common;
mod conventions;
mod defaults;
mod doc_examples;
#[cfg(feature = "python")]
mod editions;
mod exercise;
mod experiment;
mod explore;
mod export;
mod files;
#[cfg(feature = "python")]
mod grading;
mod history;
mod import;
mod import_figure;
mod interrupt;
mod maelstrom;
mod memory_trace;
mod name_encodings;
#[cfg(feature = "python")]
mod program_measures;
mod programming_task;
mod programs;
mod programs_data;
mod questions;
mod readme_figures;
mod released;
mod released_files;
mod render;
mod run;
mod script_input;
#[cfg(feature = "python")]
mod submissions;
mod terminal;
#[cfg(feature = "python")]
mod testing;
mod text_runs;
mod user_names;
#[cfg(feature = "python")]
mod watchdog;
