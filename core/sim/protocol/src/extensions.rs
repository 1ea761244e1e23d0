//! Capabilities that only a few labs need. A lab sets them in
//! [`Presentation::EXTENSIONS`].

use crate::{
    Context, CrashNotice, DynamicRole, Interrupt, Out, PastSearch, Presentation, ProcessView,
    Protocol, StateCheck, TimingAdvice, TracePrefix, TypedTrace,
};
use lightcone_base::table::TextTable;
use lightcone_spec::LinkSettings;
use lightcone_trace::debugger::{HandlerTrace, Variable};
use lightcone_trace::frame::Badge;
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::rc::Rc;

/// Optional behaviour of a lab. Start from [`Extensions::NONE`].
#[expect(
    clippy::type_complexity,
    reason = "an alias would only hide each signature"
)]
pub struct Extensions<P: Presentation> {
    /// Without one, a crash looks the same as a slow link.
    pub crash_detector: Option<CrashDetector<P>>,
    /// The keys that exist before the first write, with their values as JSON. Histories start from
    /// them.
    pub initial_values: fn(&P::Setup) -> Vec<(Rc<str>, String)>,
    /// Adjusts the observer's stamp of an event if the lab's clocks do not start at zero.
    pub offset_stamp: fn(&Context<P>, NodeId, Vec<u32>) -> Vec<u32>,
    /// Whether a timeout counts as progress while a run settles. By default, true for non-periodic
    /// timers.
    pub is_progress: fn(P::Timer) -> bool,
    /// Computes a table from all records before the given one, such as a row for each memory
    /// access.
    pub table: Option<fn(&Context<P>, &TypedTrace<'_, P>, RecordId) -> TextTable>,
    /// The longest time for which a working system may show no progress, not counting message
    /// delays. Liveness does not count as violated before then.
    pub recovery_us: fn(&P::Setup) -> u64,
    /// Whether a process has a role, or believes that it does.
    pub has_role: fn(&ProcessView<'_, P>, DynamicRole) -> bool,
    /// The protocol's clock before and after the search's record, if its note alone does not have
    /// both.
    pub clock_from_past: fn(&PastSearch<'_, P>) -> Option<(Vec<u32>, Vec<u32>)>,
    /// The badges of processes in a frame, such as a candidate's votes. The System view shows them
    /// unless the lab has [`Presentation::cards`].
    pub badges: fn(&Context<P>, &[ProcessView<'_, P>]) -> Vec<(NodeId, Vec<Badge>)>,
    /// Clauses about settings that are valid but probably a mistake.
    pub setup_warnings: fn(&Context<P>) -> Vec<String>,
    /// Predicts how the settings behave on links with this rule.
    pub timing_advice: fn(&Context<P>, LinkSettings) -> Option<TimingAdvice>,
    /// Gets the armed timers, the time and the longest delay. Returns `Some` if only routine remains,
    /// so that a script need not look further ahead. The value is the time within which every message
    /// to a crashed process is repeated, or else 0.
    ///
    /// This is asked only if no switch is on, no process is paused, and a faultless network carries
    /// only routine messages.
    pub routine_period_us:
        Option<fn(&Context<P>, &[ProcessView<'_, P>], &[P::Timer], u64, u64) -> Option<u64>>,
    /// For labs that run a user's program.
    pub program: Option<ProgramHooks<P>>,
}

impl<P: Presentation> Extensions<P> {
    /// The behaviour of a lab without extensions.
    pub const NONE: Extensions<P> = Extensions {
        crash_detector: None,
        initial_values: |_| Vec::new(),
        offset_stamp: |_, _, stamp| stamp,
        is_progress: |timer| !P::is_periodic(timer),
        table: None,
        recovery_us: |_| 0,
        has_role: |_, _| false,
        clock_from_past: |_| None,
        badges: |_, _| Vec::new(),
        setup_warnings: |_| Vec::new(),
        timing_advice: |_, _| None,
        routine_period_us: None,
        program: None,
    };
}

/// A perfect failure detector, such as a bus that notices at once when a board is gone.
#[expect(
    clippy::type_complexity,
    reason = "an alias would only hide each signature"
)]
pub struct CrashDetector<P: Protocol> {
    /// The process that is notified.
    pub node: fn(&P::Setup) -> NodeId,
    /// Called at each crash, and when the detector starts, for each process that is down.
    pub on_crash: fn(&Context<P>, &P::Durable, CrashNotice, &mut Out<P>),
    /// Describes the state lost in a crash, as `state` records after it. Also gets the notes of
    /// cancelled effects.
    pub lost_state: fn(&P::State, &[&P::Note]) -> Vec<P::Note>,
}

/// What the engine needs from a lab whose protocol is a user's program.
#[expect(
    clippy::type_complexity,
    reason = "an alias would only hide each signature"
)]
pub struct ProgramHooks<P: Protocol> {
    /// Ends settling after this time even if there is progress, since a program may never be idle.
    pub settle_us_max: u64,
    /// Whether a run can settle although it keeps writing `state` and `local` records.
    pub settles_despite_annotations: fn(&Context<P>) -> bool,
    /// Whether a real crash could lose the rest of the current step, given as one kind for each
    /// message or record. That is always so in a lab that attaches each write to its effect.
    pub can_lose_effects: fn(&Context<P>, &ProcessView<'_, P>, &[RecordKind]) -> bool,
    /// Creates a check that reads the processes' states after every record.
    pub state_check: fn() -> Box<dyn StateCheck<P>>,
    /// The signal with which the program stops a run whose next event cannot be computed.
    pub interrupt: fn(&P::Setup) -> &Interrupt,

    // The rest is only called for display, and never affects the run.
    pub variables: fn(&Context<P>, &ProcessView<'_, P>) -> Vec<Variable>,
    /// Repeats the process's latest handler. Returns the variables before it, and its course.
    pub trace_last_handler:
        fn(&Context<P>, &ProcessView<'_, P>) -> Option<(Vec<Variable>, HandlerTrace)>,
    /// What the conditions of that handler found, such as "votes (2) is at least 2".
    pub handler_findings: fn(&Context<P>, &ProcessView<'_, P>) -> Vec<String>,
    /// The program's own words for how things stand.
    pub closing_sentence: fn(&TracePrefix<'_, P>, &[ProcessView<'_, P>]) -> Option<String>,
}
