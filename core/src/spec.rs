//! A lab's settings, operations, rules and scenarios, as data.

#[doc(inline)]
pub use lightcone_spec::{
    BuiltinScenario, LabSpec, LabSummary, Operation, Param, Rule, Switch, TimerSpec, Values,
    builtin_scenarios,
};

#[doc(hidden)]
pub use lightcone_spec::{
    Aggregation, Chapter, ClockLabels, DELAY_US_MIN, Delay, DiagramStyle, DisabledScenario,
    ExampleProgram, ExerciseKind, ExerciseSettings, Fields, HoldPeriod, HttpKey, HttpRoute,
    HttpTarget, LabExercise, Labels, LegacyName, LinkChange, LinkSettings, MEAN_US_MAX,
    NodeSelection, ParamType, Phases, Program, ProgramError, RequestTarget, RuleKind, Sample,
    ScreenHints, Series, Setup, Sort, TIME_US_MAX, Topic, Value, WorkloadPreset, WorkloadSettings,
    WorkloadSpec, random_argument, read_node, read_range, specs_json, to_form_text,
};

#[doc(hidden)]
pub mod scenario_file {
    pub use lightcone_spec::scenario_file::{ScenarioFile, StringList};
}
