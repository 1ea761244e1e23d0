//! The type-erased interface between the simulator and a protocol.
//!
//! The simulator handles only ids. Protocol-specific values stay behind this module's two traits,
//! so the engine is compiled once for all labs. `adapter.rs` implements both.
//!
//! A [`DynProtocol`] holds a run's settings and its append-only logs of messages and notes. An
//! [`DynState`] holds the state at one moment (memories, disks, pending effects) and is cloned with
//! each snapshot.

mod controls;
mod measures;
mod steps;
mod views;
mod words;

pub use controls::DynControls;
pub use measures::DynMeasures;
pub use steps::DynSteps;
pub use views::DynViews;
pub use words::DynWords;

use super::{CrashNotice, EffectKind, Interrupt, InvalidValue, RuleViolation};
use crate::SummaryHint;
use dyn_clone::DynClone;
use lightcone_base::shared_vec::LargeSharedVec;
use lightcone_spec::LabSpec;
use lightcone_trace::frame::Band;
use lightcone_trace::hints::CutHint;
use lightcone_trace::{
    Detail, MessageId, NodeId, NoteId, RecordId, RecordKind, RequestAction, TimerId, Trace,
};
use std::any::Any;
use std::collections::BTreeSet;
use std::rc::Rc;

/// A request in the protocol's own type.
pub type DynRequest = Rc<dyn Any>;

/// The input of a step.
#[derive(Debug)]
pub enum DynInput<'a> {
    Message {
        from: NodeId,
        message: MessageId,
    },
    /// A timer expired.
    Timeout(TimerId),
    /// Another process is down.
    Crash(CrashNotice),
    /// A request from the user or a workload.
    Request {
        /// The record of the request.
        id: RecordId,
        request: &'a DynRequest,
    },
}

/// The kind of a step's next pending effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PendingEffect {
    /// The step is complete and the process is ready for the next input.
    Nothing,
    Send,
    Other,
}

/// The result of handling an input or applying an effect.
#[derive(Clone, Copy, Debug)]
pub struct StepOutcome {
    pub note: NoteId,
    pub left: PendingEffect,
}

/// A violation: the record at which it was detected, the rule's name, and the evidence.
pub type DetectedViolation = (RecordId, &'static str, RuleViolation);

/// The protocol-specific state at one moment: each process's memory, disk and pending effects, the
/// state of the checks, and positions in the protocol's logs.
///
/// It is cloned with each snapshot, so it holds no history.
pub trait DynState: Any + DynClone {
    /// Whether any check or meter reads the records.
    fn is_watched(&self) -> bool;

    /// Discards a process's memory and pending effects.
    fn crash(&mut self, node: NodeId);
}

dyn_clone::clone_trait_object!(DynState);

/// A lab's [`DiagramHints`](crate::DiagramHints).
pub trait DynHints: Any + DynClone {
    /// See [`DiagramHints::cuts`](crate::DiagramHints::cuts).
    fn cuts(&self) -> &[CutHint] {
        &[]
    }

    /// See [`DiagramHints::summary_hints`](crate::DiagramHints::summary_hints).
    fn summary_hints(&self) -> &[SummaryHint] {
        &[]
    }
}

dyn_clone::clone_trait_object!(DynHints);

/// A lab's [`Narrator`](crate::episodes::Narrator).
pub trait DynNarrator: Any + DynClone {}

dyn_clone::clone_trait_object!(DynNarrator);

/// A record that needs hints.
#[derive(Clone, Copy, Debug)]
pub struct HintedRecord {
    pub id: RecordId,
    /// The band of the record's process afterwards, and whether the record changed it.
    pub band: Option<Band>,
    pub changes_band: bool,
}

/// The protocol of a run, with its logs of messages and notes. Its own methods simulate, and its five
/// parts present.
///
/// A replay does not append entries that are already logged. Clones share the logs, which keeps
/// branches cheap.
pub trait DynProtocol:
    DynWords + DynViews + DynSteps + DynMeasures + DynControls + DynClone
{
    fn spec(&self) -> &'static LabSpec;
    fn names(&self) -> &[String];
    fn roles(&self) -> &[&'static str];
    /// Whether messages travel over the reliable link layer.
    fn reliable_links(&self) -> bool;
    /// See [`Protocol::reliable_links_reorder`](crate::Protocol::reliable_links_reorder).
    fn reliable_links_reorder(&self) -> bool;
    /// The keys that exist before the first write, with their values as JSON.
    fn contents(&self) -> Vec<(Rc<str>, String)>;
    /// The initial state: fresh disks, and no process booted.
    fn interior(&self, seed: u64) -> Box<dyn DynState>;
    /// Starts a process from its disk.
    fn boot(&mut self, protocol_state: &mut dyn DynState, node: NodeId, now_us: u64)
    -> StepOutcome;
    /// Handles one input. The process must have no pending effects.
    fn step(
        &mut self,
        protocol_state: &mut dyn DynState,
        node: NodeId,
        now_us: u64,
        input: DynInput<'_>,
    ) -> StepOutcome;
    /// The crash detector's process, if the lab has one.
    fn watcher(&self) -> Option<NodeId>;
    /// Notes that describe the state a process loses if it crashes now.
    fn lost_state(&mut self, protocol_state: &mut dyn DynState, node: NodeId) -> Vec<NoteId>;
    /// Takes a process's next pending effect, applies its write, and logs its note and message.
    fn effect(
        &mut self,
        protocol_state: &mut dyn DynState,
        node: NodeId,
    ) -> (EffectKind<(), TimerId>, StepOutcome);
    /// Truncates the logs to the positions in `protocol_state`.
    fn cut(&mut self, protocol_state: &dyn DynState);
    /// Discards log entries before the positions in `protocol_state`, except for `messages`.
    fn discard_before(&mut self, protocol_state: &dyn DynState, messages: &BTreeSet<usize>);
    /// Validates a request and converts it to the protocol's type.
    fn request(&self, request: &RequestAction) -> Result<DynRequest, InvalidValue>;
    /// The name of a timer in the lab's table.
    fn timer_name(&self, timer: TimerId) -> &'static str;
    /// Whether a timer only keeps periodic traffic going.
    fn is_periodic(&self, timer: TimerId) -> bool;
    /// Whether the timer's expiry counts as progress while a run settles.
    fn is_progress(&self, timer: TimerId) -> bool;
    /// The lab's own limit on the time that a run takes to settle.
    fn settle_us_max(&self) -> u64;
    /// See [`Extensions::recovery_us`](crate::Extensions::recovery_us).
    fn recovery_us(&self) -> u64;
    /// See [`ProgramHooks::interrupt`](crate::ProgramHooks::interrupt).
    fn interrupt(&self) -> Option<&Interrupt>;
    /// Appends the encoded message to `out`.
    fn encode_message(&self, message: MessageId, out: &mut Vec<u8>);
    /// Appends the encoded note to `out`.
    fn encode_note(&self, note: NoteId, out: &mut Vec<u8>);
    /// The kind of each message and record that the current step of a process has yet to write.
    fn pending_records(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<RecordKind>;
    /// See [`ProgramHooks::can_lose_effects`](crate::ProgramHooks::can_lose_effects).
    fn can_lose_effects(&self, protocol_state: &dyn DynState, node: NodeId) -> bool;
    /// See
    /// [`ProgramHooks::settles_despite_annotations`](crate::ProgramHooks::settles_despite_annotations).
    fn settles_despite_annotations(&self) -> bool;
}

dyn_clone::clone_trait_object!(DynProtocol);

/// The protocol-independent part of a history. The adapter adds messages and notes for the checks.
#[derive(Clone, Copy, Debug)]
pub struct RecordsView<'a> {
    pub trace: &'a Trace,
    pub details: &'a LargeSharedVec<Detail>,
}
