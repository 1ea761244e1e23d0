//! The type-erased interface between the simulator and a protocol.
//!
//! The simulator handles only ids. Protocol-specific values stay behind this module's two traits,
//! so the engine is compiled once for all labs. `adapter.rs` implements both.
//!
//! A [`DynProtocol`] holds a run's settings and its append-only logs of messages and notes. An
//! [`DynState`] holds the state at one moment (memories, disks, pending effects) and is cloned with
//! each snapshot.

use super::{
    BrokenAssumption, CrashNotice, DynamicRole, EffectKind, Interrupt, InvalidValue, LaneRequest,
    Reading, RuleViolation, Situation, TimingAdvice, TrackHint, TrafficRequest, UncheckedRule,
};
use crate::SummaryHint;
use crate::episodes::{EpisodeLog, NarratorQuery, Wording};
use crate::{MarkedRequests, ReplyStatus};
use dyn_clone::DynClone;
use lightcone_base::json::JsonObject;
use lightcone_base::shared_vec::LargeSharedVec;
use lightcone_base::table::TextTable;
use lightcone_spec::{LabSpec, LinkSettings, ProgramError, Sample, Value};
use lightcone_trace::cards::Cards;
use lightcone_trace::debugger::{HandlerTrace, Variable};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Badge, Ballot, Band, Field, Panel, RingDetails, StateMachine};
use lightcone_trace::hints::{CutHint, Hint, LaneGroup, RunHints};
use lightcone_trace::{
    Detail, MessageId, NodeId, NoteId, RecordId, RecordKind, RequestAction, TimerId, Trace,
    Violation,
};
use std::any::Any;
use std::collections::BTreeSet;
use std::ops::Range;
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

/// The protocol of a run, with its logs of messages and notes.
///
/// A replay does not append entries that are already logged. Clones share the logs, which keeps
/// branches cheap.
pub trait DynProtocol: DynClone {
    fn spec(&self) -> &'static LabSpec;
    fn names(&self) -> &[String];
    /// What people read for each process. Explanations, hints, episodes, fields and views use
    /// these.
    fn display_names(&self) -> &[String] {
        self.names()
    }
    /// Violations get the names only in states that are created afterwards.
    fn set_display_names(&mut self, _names: Vec<String>) {}
    /// The label of [`DynProtocol::describe_message`], with display names.
    fn display_message_label(&self, message: MessageId) -> String {
        self.describe_message(message, &mut JsonObject::new())
    }
    /// The label of [`DynProtocol::describe_note`], with display names.
    fn display_note_label(&self, kind: RecordKind, note: NoteId) -> Option<String> {
        self.describe_note(kind, note, &mut JsonObject::new())
    }
    /// The explanation of an earlier violation with the user's names, if there are any.
    fn display_violation(
        &self,
        _protocol_state: &dyn DynState,
        _violation: &Violation,
    ) -> Option<String> {
        None
    }
    /// See [`Presentation::PROCESS_LIST_ARGS`](crate::Presentation::PROCESS_LIST_ARGS).
    fn process_list_args(&self) -> &'static [&'static str] {
        &[]
    }
    fn roles(&self) -> &[&'static str];
    /// Whether messages travel over the reliable link layer.
    fn reliable_links(&self) -> bool;
    /// See [`Protocol::reliable_links_reorder`](crate::Protocol::reliable_links_reorder).
    fn reliable_links_reorder(&self) -> bool {
        false
    }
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
    /// See [`Presentation::random_argument`](super::Presentation::random_argument).
    fn random_argument(
        &self,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value>;
    /// The name of a timer in the lab's table.
    fn timer_name(&self, timer: TimerId) -> &'static str;
    /// Whether a timer only keeps periodic traffic going.
    fn is_periodic(&self, timer: TimerId) -> bool;
    /// See [`Presentation::is_timeout`](crate::Presentation::is_timeout).
    fn is_timeout(&self, _timer: TimerId) -> bool {
        true
    }
    /// Whether the timer's expiry counts as progress while a run settles.
    fn is_progress(&self, timer: TimerId) -> bool;
    /// Whether an input with this note counts as progress while a run settles.
    fn notes_progress(&self, note: NoteId) -> bool;
    /// The lab's own limit on the time that a run takes to settle.
    fn settle_us_max(&self) -> u64;
    /// See [`Extensions::recovery_us`](crate::Extensions::recovery_us).
    fn recovery_us(&self) -> u64;
    /// The line of the program that produced a note's record.
    fn source_line(&self, note: NoteId) -> Option<u32>;
    /// See [`Extensions::interrupt`](crate::Extensions::interrupt).
    fn interrupt(&self) -> Option<&Interrupt> {
        None
    }

    /// Appends the encoded message to `out`.
    fn encode_message(&self, message: MessageId, out: &mut Vec<u8>);
    /// Appends the encoded note to `out`.
    fn encode_note(&self, note: NoteId, out: &mut Vec<u8>);
    /// Returns a message's label and writes its fields to `data`.
    fn describe_message(&self, message: MessageId, data: &mut JsonObject) -> String;
    /// Label of a message within a sentence, if that differs.
    fn quoted_label(&self, message: MessageId) -> Option<String>;
    /// The message's kind, in one word.
    fn message_kind(&self, message: MessageId) -> &'static str;
    /// See [`Presentation::message_name`](crate::Presentation::message_name).
    fn message_name(&self, message: MessageId) -> &'static str {
        self.message_kind(message)
    }
    /// See [`Presentation::message_payloads`](crate::Presentation::message_payloads).
    fn message_payloads(&self, _message: MessageId) -> Vec<String> {
        Vec::new()
    }
    /// See [`Presentation::processes_in_role`](crate::Presentation::processes_in_role).
    fn processes_in_role(&self, _protocol_state: &dyn DynState, _role: DynamicRole) -> Vec<NodeId> {
        Vec::new()
    }
    /// The message's role in an election.
    fn ballot(&self, message: MessageId) -> Option<Ballot>;
    /// Writes a note's fields to `data` and returns its label, if it has one.
    fn describe_note(
        &self,
        kind: RecordKind,
        note: NoteId,
        data: &mut JsonObject,
    ) -> Option<String>;
    /// Label of a note within a sentence, if the lab quotes anything in it.
    fn quoted_note_label(&self, kind: RecordKind, note: NoteId) -> Option<String>;
    /// The protocol's own clock before and after a note's event, if it keeps one.
    fn own_clock(&self, note: NoteId) -> Option<(&[u32], &[u32])>;
    /// Offsets the observer's stamp by the initial values of the lab's clocks.
    fn observed(&self, node: NodeId, stamp: Vec<u32>) -> Vec<u32>;
    /// An explanation of an event's outcome, and a literature reference.
    fn why(&self, kind: RecordKind, node: NodeId, note: NoteId) -> Option<(String, &'static str)>;
    /// See [`Presentation::clock_from_past`](crate::Presentation::clock_from_past).
    fn clock_from_past(
        &self,
        _records: RecordsView<'_>,
        _id: RecordId,
    ) -> Option<(Vec<u32>, Vec<u32>)> {
        None
    }
    /// See [`Presentation::explain_event`](crate::Presentation::explain_event).
    fn explain(&self, records: RecordsView<'_>, id: RecordId) -> Option<Explanation>;
    /// Answers a question about `protocol_state`, the state after record `id`.
    fn answer(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        id: RecordId,
        question: Question,
    ) -> Option<Explanation>;
    /// The application message inside a message: origin and sequence number.
    fn item_sent(&self, message: MessageId) -> Option<(NodeId, u64)>;
    /// The application message that a note reports as delivered.
    fn item_delivered(&self, note: NoteId) -> Option<(NodeId, u64)>;

    /// See [`Presentation::reply_status`](crate::Presentation::reply_status).
    fn reply_status(&self, _note: NoteId) -> ReplyStatus {
        ReplyStatus::Succeeded
    }
    /// See [`Presentation::request_marks`](crate::Presentation::request_marks).
    fn request_marks(&self, _note: NoteId) -> &[(MarkedRequests, ReplyStatus)] {
        &[]
    }
    /// See [`Presentation::routine_period_us`](crate::Presentation::routine_period_us).
    fn routine_period_us(
        &self,
        _protocol_state: &dyn DynState,
        _timers: &[TimerId],
        _now_us: u64,
        _delay_us_max: u64,
    ) -> Option<u64> {
        None
    }
    /// See [`Presentation::discards_item`](crate::Presentation::discards_item).
    fn discards_item(&self, _note: NoteId) -> bool {
        false
    }
    /// See [`Presentation::milestone`](super::Presentation::milestone).
    fn milestone(&self, note: NoteId) -> Option<&'static str>;
    /// The note's samples for the lab's series.
    fn samples(&self, note: NoteId) -> Vec<Sample>;

    /// The samples that the lab's [`Meter`](crate::Meter) takes of the records before `end`, each
    /// with its record, and its open interval at `now_us`.
    fn replay_meter(
        &self,
        _records: RecordsView<'_>,
        _end: RecordId,
        _now_us: u64,
    ) -> (Vec<(RecordId, Sample)>, Option<Sample>) {
        (Vec::new(), None)
    }
    /// The samples that the lab's meter takes of one record.
    fn metered_samples(&self, _records: RecordsView<'_>, _id: RecordId) -> Vec<Sample> {
        Vec::new()
    }
    /// The kind of each message and record that the current step of a process has yet to write.
    fn pending_records(&self, _protocol_state: &dyn DynState, _node: NodeId) -> Vec<RecordKind> {
        Vec::new()
    }
    /// See [`Presentation::can_lose_effects`](super::Presentation::can_lose_effects).
    fn can_lose_effects(&self, _protocol_state: &dyn DynState, _node: NodeId) -> bool {
        true
    }
    /// See
    /// [`Presentation::settles_despite_annotations`](super::Presentation::settles_despite_annotations).
    fn settles_despite_annotations(&self) -> bool {
        false
    }

    /// The values displayed for a process.
    fn fields(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<Field>;
    /// See [`Debugger::variables`](crate::Debugger::variables).
    fn variables(&self, _protocol_state: &dyn DynState, _node: NodeId) -> Vec<Variable> {
        Vec::new()
    }
    /// See [`Debugger::trace_last_handler`](crate::Debugger::trace_last_handler).
    fn trace_last_handler(
        &self,
        _protocol_state: &dyn DynState,
        _node: NodeId,
    ) -> Option<(Vec<Variable>, HandlerTrace)> {
        None
    }
    /// See [`Presentation::handler_findings`](crate::Presentation::handler_findings).
    fn handler_findings(&self, _protocol_state: &dyn DynState, _node: NodeId) -> Vec<String> {
        Vec::new()
    }
    /// Whether the lab draws bands along its lanes.
    fn has_bands(&self) -> bool;
    /// A process's band; `None` if it has none or is down.
    fn band(&self, protocol_state: &dyn DynState, node: NodeId) -> Option<Band>;
    /// See [`Presentation::diagram_hints`](crate::Presentation::diagram_hints).
    fn start_hints(&self) -> Option<(RunHints, Box<dyn DynHints>)> {
        None
    }

    /// Adds a record's hints to `hints`. `source` comes from [`DynProtocol::start_hints`].
    fn collect_hints(
        &self,
        _source: &mut dyn DynHints,
        _records: RecordsView<'_>,
        _record: HintedRecord,
        _hints: &mut Vec<Hint>,
    ) {
    }

    /// Like [`DynProtocol::collect_hints`], for tracks.
    fn collect_track_hints(
        &self,
        _source: &mut dyn DynHints,
        _records: RecordsView<'_>,
        _record: HintedRecord,
        _hints: &mut Vec<TrackHint>,
    ) {
    }

    /// See [`DiagramHints::overview_group`](crate::DiagramHints::overview_group).
    fn overview_group(&self) -> Option<LaneGroup> {
        None
    }

    /// See [`Presentation::narrator`](crate::Presentation::narrator).
    fn start_narrator(&self) -> Option<Box<dyn DynNarrator>> {
        None
    }

    /// Adds the records before `end` that the log lacks.
    fn find_episodes(
        &self,
        _narrator: &mut dyn DynNarrator,
        _records: RecordsView<'_>,
        _end: RecordId,
        _log: &mut EpisodeLog,
    ) {
    }

    /// One of the narrator's texts.
    fn ask_narrator(
        &self,
        _narrator: &dyn DynNarrator,
        _records: RecordsView<'_>,
        _log: &EpisodeLog,
        _query: NarratorQuery<'_>,
    ) -> Option<Wording> {
        None
    }

    /// See [`Presentation::cards`](crate::Presentation::cards).
    fn cards(
        &self,
        _protocol_state: &dyn DynState,
        _records: RecordsView<'_>,
        _end: RecordId,
    ) -> Option<Cards> {
        None
    }

    /// The badges of processes in a frame.
    fn badges(&self, protocol_state: &dyn DynState) -> Vec<(NodeId, Vec<Badge>)>;
    /// The lab's views, which may also show the records before `until`.
    fn views(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        until: RecordId,
    ) -> Vec<Panel>;
    /// The lab's summary table of the records before `until`.
    fn sheet(&self, records: RecordsView<'_>, until: RecordId) -> Option<TextTable>;
    /// The one-click situations offered in this state.
    fn situations(&self, protocol_state: &dyn DynState) -> Vec<Situation>;
    /// The [`Presentation::lane_requests`](crate::Presentation::lane_requests) of a process.
    fn lane_requests(&self, _protocol_state: &dyn DynState, _node: NodeId) -> Vec<LaneRequest> {
        Vec::new()
    }
    /// See [`Presentation::traffic_pattern`](crate::Presentation::traffic_pattern).
    fn traffic_pattern(
        &self,
        _protocol_state: &dyn DynState,
        _running: &[NodeId],
        _turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        None
    }
    /// See [`Presentation::setup_warnings`](crate::Presentation::setup_warnings).
    fn setup_warnings(&self) -> Vec<String> {
        Vec::new()
    }
    /// Predicts how the settings behave on links with this rule.
    fn outlook(&self, link: LinkSettings) -> Option<TimingAdvice>;
    /// See [`Presentation::ring_details`](crate::Presentation::ring_details).
    fn ring_details(
        &self,
        _protocol_state: &dyn DynState,
        _records: RecordsView<'_>,
        _end: RecordId,
        _title: &str,
    ) -> RingDetails {
        RingDetails::default()
    }

    fn state_machine(
        &self,
        _protocol_state: &dyn DynState,
        _records: RecordsView<'_>,
        _end: RecordId,
    ) -> Option<StateMachine> {
        None
    }

    fn narration(&self, _note: NoteId) -> Option<&crate::Narration> {
        None
    }

    fn closing_sentence(
        &self,
        _protocol_state: &dyn DynState,
        _records: RecordsView<'_>,
        _end: RecordId,
    ) -> Option<String> {
        None
    }

    /// Like [`DynProtocol::views`], with all rows of the lab's table.
    fn unabridged_views(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Vec<Panel> {
        self.views(protocol_state, records, end)
    }
    /// The metrics of the lab and its checks.
    fn metrics(&self, protocol_state: &dyn DynState, now_us: u64) -> Vec<(&'static str, u64)>;

    /// Like [`DynProtocol::metrics`], with the lab's meter read at `idle_until_us`, after a time
    /// without events.
    fn metrics_after_idling(
        &self,
        protocol_state: &dyn DynState,
        now_us: u64,
        _idle_until_us: u64,
    ) -> Vec<(&'static str, u64)> {
        self.metrics(protocol_state, now_us)
    }
    /// See [`Meter::readings`](crate::Meter::readings).
    fn readings(&self, _protocol_state: &dyn DynState, _now_us: u64) -> Vec<Reading> {
        Vec::new()
    }
    /// Runs the checks on newly written records.
    fn observe(
        &self,
        protocol_state: &mut dyn DynState,
        records: RecordsView<'_>,
        ids: Range<RecordId>,
    ) -> Vec<DetectedViolation>;
    /// Runs the liveness checks after settling.
    fn settled(
        &self,
        protocol_state: &mut dyn DynState,
        records: RecordsView<'_>,
    ) -> Vec<DetectedViolation>;
    /// The rules that have no check under these settings, or whose check could not be applied.
    fn unchecked(&self, _protocol_state: &dyn DynState) -> Vec<UncheckedRule> {
        Vec::new()
    }
    /// In the order in which they were broken.
    fn broken_assumptions<'a>(&self, _protocol_state: &'a dyn DynState) -> &'a [BrokenAssumption] {
        &[]
    }
    /// See [`StateCheck::raised_error`](crate::StateCheck::raised_error).
    fn raised_error<'a>(&self, _protocol_state: &'a dyn DynState) -> Option<&'a ProgramError> {
        None
    }
}

dyn_clone::clone_trait_object!(DynProtocol);

/// The protocol-independent part of a history. The adapter adds messages and notes for the checks.
#[derive(Clone, Copy, Debug)]
pub struct RecordsView<'a> {
    pub trace: &'a Trace,
    pub details: &'a LargeSharedVec<Detail>,
}
