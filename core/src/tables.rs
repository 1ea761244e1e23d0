//! The former name of `spec`.

pub use lightcone_spec::{
    Aggregation, BuiltinScenario, Chapter, ClockLabels, DELAY_US_MIN, Delay, DiagramStyle,
    DisabledScenario, ExampleProgram, ExerciseKind, ExerciseSettings, Fields, HoldPeriod, HttpKey,
    HttpRoute, HttpTarget, LabExercise, LabSpec, Labels, LegacyName, LinkChange, LinkSettings,
    MEAN_US_MAX, NodeSelection, Operation, Param, ParamType, Phases, Program, ProgramError,
    RequestTarget, Rule, RuleKind, Sample, ScreenHints, Series, Setup, Sort, Switch, TIME_US_MAX,
    TimerSpec, Topic, Value, Values, WorkloadPreset, WorkloadSettings, WorkloadSpec,
    builtin_scenarios, random_argument, read_node, read_range, specs_json, to_form_text,
};

// Former names.
pub use lightcone_spec::{
    Aggregation as Fold, BuiltinScenario as Builtin, ExampleProgram as Example,
    ExerciseSettings as Exercises, HttpRoute as HttpForm, HttpTarget as Performer,
    LabExercise as OwnExercise, LinkSettings as LinkRule, NodeSelection as Share,
    ParamType as Takes, RequestTarget as Asked, WorkloadPreset as Load, WorkloadSettings as Loads,
    WorkloadSpec as Group, random_argument as made_up, specs_json as listing,
    to_form_text as typed,
};

pub use crate::spec::scenario_file;
