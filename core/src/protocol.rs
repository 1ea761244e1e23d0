//! What a lab implements: a state machine, its checks and its presentation.

#[doc(inline)]
pub use lightcone_protocol::{
    BandFn, Check, CheckContext, Context, Input, InvalidValue, Lab, LabFor, Out, Presentation,
    ProcessInfo, ProcessView, Protocol, RuleCheck, RuleViolation,
};

#[doc(hidden)]
pub use lightcone_protocol::{
    Answers, BrokenAssumption, Capabilities, CrashDetector, CrashNotice, Debugger, DiagramHints,
    DynamicRole, Effect, EffectKind, Extensions, FromLog, FromMemoryTrace, HintContext, Interrupt,
    Interruption, InterruptionKind, LaneRequest, Language, LoadProgram, LoadProgramWithTests,
    MarkedRequests, MessageFilter, Meter, Narration, Of, PastSearch, Reading, ReplyStatus, RowSend,
    RuleViolations, ScriptProfile, Situation, SituationSetup, StateCheck, SummaryHint,
    TimingAdvice, TracePrefix, TrackHint, TrackOwner, TrafficRequest, TypedTrace, UncheckedRule,
    context, former_hooks,
};

// Former names.
#[doc(hidden)]
pub use lightcone_protocol::{
    BandFn as BandOf, CheckContext as Watch, CrashNotice as Crash, EffectKind as What,
    InvalidValue as Misfit, MessageFilter as Wanted, PastSearch as Inquiry, Presentation as Story,
    ProcessView as Seen, RuleCheck as Guard, RuleViolation as Broken, RuleViolations as Findings,
    SituationSetup as How, TimingAdvice as Outlook, TypedTrace as Past,
};

#[doc(hidden)]
pub mod episodes {
    pub use lightcone_protocol::episodes::{
        Clause, Episode, EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap, FaultState, Narrator,
        NarratorQuery, Prominence, Sentence, Wording, agree, count_in_words, join_with_and,
        loss_reason, sentences, short_list, write_sentences,
    };
}

#[doc(hidden)]
pub mod erased {
    pub use lightcone_protocol::erased::{
        DetectedViolation, DynHints, DynInput, DynNarrator, DynProtocol, DynRequest, DynState,
        HintedRecord, PendingEffect, RecordsView, StepOutcome,
    };
}

#[doc(hidden)]
pub mod machine {
    pub use lightcone_protocol::erased::{
        DetectedViolation, DynHints, DynInput, DynNarrator, DynProtocol, DynRequest, DynState,
        HintedRecord, PendingEffect, RecordsView, StepOutcome,
    };

    // Former names.
    pub use lightcone_protocol::erased::{
        DetectedViolation as Finding, DynInput as Input, DynProtocol as Machine,
        DynRequest as Request, DynState as Interior, PendingEffect as Left, RecordsView as Records,
        StepOutcome as Outcome,
    };
}
