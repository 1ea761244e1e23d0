//! The interface that protocols implement.
//!
//! A protocol is a state machine. Messages, timeouts and requests go in; effects come out as
//! values. It has no access to threads, clocks, disks, sockets or random numbers: it requests a
//! timer with a range of durations, and gets the virtual time with each input.
//!
//! State that survives a crash has its own type, [`Protocol::Durable`], and changes only through
//! [`Protocol::Write`]s. A write is atomic with the record of its effect or, with
//! [`Out::annotate_input`], of the input. So a crash cannot separate an event from its write unless
//! the protocol leaves a gap on purpose.
//!
//! [`Protocol`] defines behaviour. [`Presentation`] adds optional labels, views and [`Check`]s.
//! [`Lab`] combines the two for the registry, with their types erased. [`erased`] is the interface
//! that the engine uses; `adapter` implements it.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod adapter;
mod check;
mod diagram_hints;
mod effects;
pub mod episodes;
pub mod erased;
mod extensions;
mod facts;
mod interrupt;
mod lab;
mod lane_request;
mod meter;
mod past_search;
mod presentation;
mod script_profile;
mod situation;
mod trace_prefix;
mod traffic_request;

pub use check::{
    BrokenAssumption, Check, CheckContext, RuleCheck, RuleViolation, RuleViolations, StateCheck,
    TypedTrace, UncheckedRule, table_as,
};
pub use diagram_hints::{DiagramHints, HintContext, SummaryHint, TrackHint, TrackOwner};
pub use effects::{CrashNotice, Effect, EffectKind, Input, Out};
pub use extensions::{CrashDetector, Extensions, ProgramHooks};
pub use facts::{MessageFacts, Narration, NoteFacts};
pub use interrupt::{Interrupt, Interruption, InterruptionKind};
pub use lab::{
    Capabilities, FromLog, FromMemoryTrace, InvalidValue, Lab, LabFor, Language, LoadProgram,
    LoadProgramWithTests, context,
};
pub use lane_request::LaneRequest;
pub use meter::{MarkedRequests, Meter, Reading, ReplyStatus};
pub use past_search::{MessageFilter, PastSearch};
pub use presentation::{BandFn, Presentation};
pub use script_profile::{
    Answers, DynamicRole, MeasureSpec, OperationHints, OrderedRecords, RowSend, ScriptExample,
    ScriptProfile,
};
pub use situation::{Situation, SituationSetup, TimingAdvice};
pub use trace_prefix::TracePrefix;
pub use traffic_request::TrafficRequest;

use borsh::BorshSerialize;
use lightcone_spec::{LabSpec, Values};
use lightcone_trace::NodeId;
use std::fmt::Debug;

/// A process of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProcessInfo {
    pub name: String,
    /// Its role, as the lab's operations name it.
    pub role: &'static str,
}

/// The read-only settings and process list of a run.
#[derive(Clone, Debug)]
pub struct Context<P: Protocol> {
    pub setup: P::Setup,
    pub names: Vec<String>,
    pub roles: Vec<&'static str>,
    /// Whether a label is wanted for a sentence. It then has the user's texts in quotes, as in
    /// `P2 receives "hi" from P1`.
    pub is_for_sentence: bool,
}

impl<P: Protocol> Context<P> {
    pub fn name(&self, node: NodeId) -> &str {
        &self.names[usize::from(node)]
    }

    pub fn processes(&self) -> usize {
        self.names.len()
    }
}

/// A read-only view of a process, for panels and checks.
#[derive(Debug)]
pub struct ProcessView<'a, P: Protocol> {
    /// `None` while the process is down.
    pub state: Option<&'a P::State>,
    pub durable: &'a P::Durable,
}

/// The behaviour of a protocol: its processes, how they handle inputs, and what survives a crash.
pub trait Protocol: Copy + Debug + 'static {
    /// The lab's settings, from a scenario's `setup`.
    type Setup: Clone + Debug;
    /// What a process holds in memory.
    type State: Clone + Debug;
    /// What a process holds on disk.
    type Durable: Clone + Debug;
    /// An update to the durable state.
    type Write: Clone + Debug;
    /// A message between processes. The Borsh encoding of messages and notes goes into the trace
    /// hash.
    type Message: Clone + Debug + BorshSerialize;
    /// Identifies a timer. Use [`Infallible`](std::convert::Infallible) if there are none.
    type Timer: Copy + Eq + Debug;
    /// A request from the user or a workload.
    type Request: Clone + Debug;
    /// An annotation of an event, rendered as its record's `data`.
    type Note: Clone + Debug + BorshSerialize;

    /// The lab's specification.
    fn spec() -> &'static LabSpec;

    /// Builds the settings from validated fields and the active switches in `switches`. Fails if
    /// fields conflict.
    fn setup(values: Values<'_>, switches: &[&'static str]) -> Result<Self::Setup, InvalidValue>;

    /// The processes of a run.
    fn processes(setup: &Self::Setup) -> Vec<ProcessInfo>;

    /// Builds a request from arguments that were validated against the lab's table.
    fn request(
        ctx: &Context<Self>,
        node: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<Self::Request, InvalidValue>;

    /// The initial contents of a process's disk.
    fn format(ctx: &Context<Self>, me: NodeId) -> Self::Durable;

    /// Applies a write to the disk.
    fn write(durable: &mut Self::Durable, write: Self::Write);

    /// Starts a process, for the first time or after a crash, from what is on its disk.
    fn boot(
        ctx: &Context<Self>,
        me: NodeId,
        durable: &Self::Durable,
        out: &mut Out<Self>,
    ) -> Self::State;

    /// Handles one input.
    fn step(
        ctx: &Context<Self>,
        me: NodeId,
        state: &mut Self::State,
        durable: &Self::Durable,
        input: Input<'_, Self>,
        out: &mut Out<Self>,
    );

    /// A timer's name in traces and actions. The default is enough for a protocol with one timer.
    fn timer_name(_timer: Self::Timer) -> &'static str {
        "timer"
    }

    /// Whether a timer only drives periodic traffic, which never ends and does not count as
    /// progress.
    fn is_periodic(_timer: Self::Timer) -> bool {
        false
    }

    /// Whether messages use the reliable FIFO link layer instead of plain links.
    ///
    /// The layer numbers, acknowledges and retransmits frames, drops duplicates and delivers in
    /// order. Unacknowledged frames and the delivery position survive crashes. A delivery is the
    /// protocol's `receive`; the layer's own events are `link` records.
    fn reliable_links(_setup: &Self::Setup) -> bool {
        false
    }

    /// Whether the reliable link layer delivers each message when it arrives, even before an
    /// earlier one.
    fn reliable_links_reorder(_setup: &Self::Setup) -> bool {
        false
    }
}
