//! Static descriptions of labs.
//!
//! Set-up fields, operations, rules, switches, built-in scenarios, HTTP forms, loads, series and
//! link settings are plain data. The scenario parser, the command line, the page's forms and the
//! console all read the same data, so they cannot disagree and need no lab-specific code.
//!
//! This crate does not depend on any lab, protocol or run.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod builtin_scenario;
mod diagram;
mod exercises;
mod hold;
mod http;
pub mod migrations;
mod network;
mod params;
mod plain_names;
mod program;
mod random_args;
pub mod scenario_file;
mod screen;
mod spec;
mod workload_preset;

pub use builtin_scenario::BuiltinScenario;
pub use diagram::{ClockLabels, DiagramStyle, Phases};
pub use exercises::{ExerciseKind, ExerciseSettings, LabExercise};
pub use hold::HoldPeriod;
pub use http::{HttpKey, HttpRoute, HttpTarget};
pub use network::{
    DELAY_US_MIN, Delay, LinkChange, LinkSettings, MEAN_US_MAX, TIME_US_MAX, read_range,
};
pub use params::{Fields, Meaning, Param, ParamType, Setup, Value, Values, read_node};
pub use program::{DisabledScenario, ExampleProgram, Program, ProgramError};
pub use random_args::{RequestTarget, random_argument, to_form_text};
pub use screen::{ScreenHints, Topic};
pub use spec::{
    Aggregation, LabSpec, LabSummary, Operation, Rule, RuleKind, Sample, Series, Switch, TimerSpec,
};
pub use workload_preset::{NodeSelection, WorkloadPreset, WorkloadSettings, WorkloadSpec};
