//! What a lab implements: a state machine, its checks and its presentation.

#[doc(inline)]
pub use lightcone_protocol::{
    BandFn, BrokenAssumption, Check, CheckContext, Context, CrashNotice, DiagramHints, DynamicRole,
    Extensions, HintContext, Input, InvalidValue, Lab, LabFor, LaneRequest, MarkedRequests,
    MeasureSpec, MessageFacts, Meter, NoteFacts, OperationHints, Out, PastSearch, Presentation,
    ProcessInfo, ProcessView, Protocol, Reading, ReplyStatus, RuleCheck, RuleViolation,
    RuleViolations, ScriptExample, ScriptProfile, Situation, SituationSetup, SummaryHint,
    TimingAdvice, TracePrefix, TrackHint, TrackOwner, TrafficRequest, TypedTrace,
};

/// Writes a run's automatic steps in the lab's words.
pub mod episodes {
    #[doc(inline)]
    pub use lightcone_protocol::episodes::{
        Clause, Episode, EpisodeId, EpisodeKind, EpisodeLog, NamedValue, Narrator, Prominence,
        Wording,
    };
}
