//! A lab's settings, operations, rules and scenarios, as data.

#[doc(inline)]
pub use lightcone_spec::{
    Aggregation, BuiltinScenario, ClockLabels, Delay, DiagramStyle, Fields, LabSpec, LabSummary,
    LinkSettings, Meaning, Operation, Param, ParamType, Phases, Rule, RuleKind, Sample,
    ScreenHints, Series, Setup, Switch, TimerSpec, Topic, Value, Values, builtin_scenarios,
};
