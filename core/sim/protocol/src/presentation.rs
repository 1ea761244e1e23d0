//! The presentation of a protocol: labels, views and checks.

use super::{
    Context, DiagramHints, DynamicRole, Extensions, LaneRequest, Meter, PastSearch, ProcessView,
    Protocol, RuleCheck, ScriptProfile, Situation, TimingAdvice, TracePrefix, TrafficRequest,
};
use crate::episodes::Narrator;
use crate::{MarkedRequests, ReplyStatus};
use lightcone_base::json::JsonObject;
use lightcone_spec::{LinkSettings, Sample, Value};
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Badge, Band, Field, Panel, RingDetails, StateMachine};
use lightcone_trace::{NodeId, RecordKind};

/// Computes a process's band, if it has one. Called after every record of a running process, so it
/// must be cheap.
pub type BandFn<P> = fn(&Context<P>, NodeId, &ProcessView<'_, P>) -> Option<Band>;

/// The labels, views and checks that turn a protocol into a lab. All items have defaults; messages
/// fall back to their `Debug` output.
pub trait Presentation: Protocol {
    /// Capabilities that only a few labs need.
    const EXTENSIONS: Extensions<Self> = Extensions::NONE;

    /// The textbook's settings, example scripts and the like.
    const SCRIPT_PROFILE: ScriptProfile = ScriptProfile::DEFAULT;

    /// The JSON arguments of requests that are lists of processes. Labels show them with the user's
    /// names.
    const PROCESS_LIST_ARGS: &'static [&'static str] = &[];

    /// Returns a message's label and writes its fields to `data`.
    fn describe_message(
        _ctx: &Context<Self>,
        message: &Self::Message,
        _data: &mut JsonObject,
    ) -> String {
        format!("{message:?}")
    }

    /// The label with the user's text in quotes, for sentences: `P2 receives "hi" from P1`. `None`
    /// uses the plain label.
    fn quoted_label(_ctx: &Context<Self>, _message: &Self::Message) -> Option<String> {
        None
    }

    /// The message's kind in one word, such as heartbeat. Users can hide messages by kind in the
    /// diagram.
    fn message_kind(_message: &Self::Message) -> &'static str {
        "message"
    }

    /// The message's name in the paper, in one word, such as `RequestVote`. Scripts use it, so it
    /// never changes.
    fn message_name(message: &Self::Message) -> &'static str {
        Self::message_kind(message)
    }

    /// The user's texts in a message, by which a script can pick it. The most telling one comes
    /// first.
    fn message_payloads(_ctx: &Context<Self>, _message: &Self::Message) -> Vec<String> {
        Vec::new()
    }

    /// The running processes that have a role, or believe that they do.
    fn processes_in_role(
        _ctx: &Context<Self>,
        _processes: &[ProcessView<'_, Self>],
        _role: DynamicRole,
    ) -> Vec<NodeId> {
        Vec::new()
    }

    /// Like [`Presentation::quoted_label`], for the label that [`Presentation::describe_note`]
    /// gives.
    fn quoted_note_label(
        _ctx: &Context<Self>,
        _kind: RecordKind,
        _note: &Self::Note,
    ) -> Option<String> {
        None
    }

    /// Writes a note's fields to `data`. May return a label to replace the default for its record
    /// kind.
    fn describe_note(
        _ctx: &Context<Self>,
        _kind: RecordKind,
        _note: &Self::Note,
        _data: &mut JsonObject,
    ) -> Option<String> {
        None
    }

    /// The protocol's own clock before and after an event, where it keeps one; a scalar clock has
    /// one component. Unless [`LabSpec::own_clock`](lightcone_spec::LabSpec::own_clock) names it,
    /// it is a vector clock that must equal the observer's.
    fn own_clock(_note: &Self::Note) -> Option<(&[u32], &[u32])> {
        None
    }

    /// Explains an event's outcome by the protocol's rules, with a literature reference.
    fn rule_for_event(
        _ctx: &Context<Self>,
        _kind: RecordKind,
        _node: NodeId,
        _note: &Self::Note,
    ) -> Option<(String, &'static str)> {
        None
    }

    /// The protocol's clock before and after the search's record, if its note alone does not have
    /// both.
    fn clock_from_past(_past: &PastSearch<'_, Self>) -> Option<(Vec<u32>, Vec<u32>)> {
        None
    }

    /// Says in one sentence why something waits, or is rejected, elected or lost, at the search's
    /// record, and names the messages behind it. `None` for other records. The engine explains lost
    /// messages itself.
    fn explain_event(_past: &PastSearch<'_, Self>) -> Option<Explanation> {
        None
    }

    /// Answers a question that a panel or a view has offered in the same state.
    fn explain_panel_item(
        _past: &PastSearch<'_, Self>,
        _processes: &[ProcessView<'_, Self>],
        _question: Question,
    ) -> Option<Explanation> {
        None
    }

    /// The application message inside a message, as origin and sequence number. Used to measure
    /// delivery latency and hold-back time. `None` for acknowledgements and the like.
    fn item_sent(_message: &Self::Message) -> Option<(NodeId, u64)> {
        None
    }

    /// The application message that a `deliver` record refers to.
    fn item_delivered(_note: &Self::Note) -> Option<(NodeId, u64)> {
        None
    }

    /// Whether a `receive` record's application message is discarded, so that it joins no hold-back
    /// queue.
    fn discards_item(_note: &Self::Note) -> bool {
        false
    }

    /// A short name for a notable event, such as a rejected write or a deadlock. The first
    /// occurrence of each is a key moment of the run.
    fn milestone(_note: &Self::Note) -> Option<&'static str> {
        None
    }

    /// Whether a real crash could lose the rest of the current step, given as one kind for each
    /// message or record. That is always so if the protocol attaches each write to its effect.
    fn can_lose_effects(
        _ctx: &Context<Self>,
        _process: &ProcessView<'_, Self>,
        _pending: &[RecordKind],
    ) -> bool {
        true
    }

    /// Whether a run can settle although it keeps writing `state` and `local` records.
    fn settles_despite_annotations(_ctx: &Context<Self>) -> bool {
        false
    }

    /// An event's samples for the lab's series.
    fn samples(_note: &Self::Note) -> Vec<Sample> {
        Vec::new()
    }

    /// A few named values to display for a process.
    fn fields(_ctx: &Context<Self>, _me: NodeId, _process: &ProcessView<'_, Self>) -> Vec<Field> {
        Vec::new()
    }

    /// In a user's program, what the conditions of a process's latest handler found, such as "votes
    /// (2) is at least 2".
    fn handler_findings(_ctx: &Context<Self>, _process: &ProcessView<'_, Self>) -> Vec<String> {
        Vec::new()
    }

    /// Computes the main state of a process, drawn as a band along its lane.
    const BAND: Option<BandFn<Self>> = None;

    /// Says how the diagram draws this lab's records, where the defaults are not clear enough.
    fn diagram_hints(_ctx: &Context<Self>) -> Option<Box<dyn DiagramHints<Self>>> {
        None
    }

    /// Finds and words this lab's episodes. Without a narrator, they follow from causality.
    fn narrator(_ctx: &Context<Self>) -> Option<Box<dyn Narrator<Self>>> {
        None
    }

    /// Whether a timer ends a wait that took too long. Others, such as a heartbeat or the time that
    /// a disk write takes, are drawn as local events.
    fn is_timeout(_timer: Self::Timer) -> bool {
        true
    }

    /// What each process holds, for the System view. `None` shows its band and its fields. A live
    /// run asks after every event, so the cost must not grow with the run's length.
    fn cards(
        _prefix: &TracePrefix<'_, Self>,
        _processes: &[ProcessView<'_, Self>],
    ) -> Option<Cards> {
        None
    }

    /// The badges of processes in a frame, such as a candidate's votes. The System view shows them
    /// unless the lab has [`Presentation::cards`].
    fn badges(
        _ctx: &Context<Self>,
        _processes: &[ProcessView<'_, Self>],
    ) -> Vec<(NodeId, Vec<Badge>)> {
        Vec::new()
    }

    /// The lab's views, if they need only the current state. Otherwise implement
    /// [`Presentation::views`] instead.
    fn panels(_ctx: &Context<Self>, _processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        Vec::new()
    }

    /// What the page and reports show. Unlike [`Presentation::panels`], this can read earlier
    /// events.
    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        Self::panels(prefix.ctx, processes)
    }

    /// Completes the ring among the [`Presentation::views`] that has this title.
    fn ring_details(
        _prefix: &TracePrefix<'_, Self>,
        _processes: &[ProcessView<'_, Self>],
        _title: &str,
    ) -> RingDetails {
        RingDetails::default()
    }

    /// The full form of the lab's only graph among its [`Presentation::views`].
    #[doc(hidden)]
    fn state_machine(
        _prefix: &TracePrefix<'_, Self>,
        _processes: &[ProcessView<'_, Self>],
    ) -> Option<StateMachine> {
        None
    }

    /// A handler's own words, from the note of its last record.
    #[doc(hidden)]
    fn narration(_note: &Self::Note) -> Option<&Narration> {
        None
    }

    /// A program's own words for how things stand.
    #[doc(hidden)]
    fn closing_sentence(
        _prefix: &TracePrefix<'_, Self>,
        _processes: &[ProcessView<'_, Self>],
    ) -> Option<String> {
        None
    }

    /// Names and values for the run's `metrics`.
    fn metrics(
        _ctx: &Context<Self>,
        _processes: &[ProcessView<'_, Self>],
        _now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        Vec::new()
    }

    /// Measures what spans several processes or a crash, such as the time without a leader.
    fn meter(_ctx: &Context<Self>) -> Option<Box<dyn Meter<Self>>> {
        None
    }

    /// Whether the request of a reply with this note has succeeded.
    fn reply_status(_note: &Self::Note) -> ReplyStatus {
        ReplyStatus::Succeeded
    }

    /// The requests that end at the record with this note, although they get no reply. A request
    /// keeps its first outcome. This is asked only of labs that run a program.
    fn request_marks(_note: &Self::Note) -> &[(MarkedRequests, ReplyStatus)] {
        &[]
    }

    /// `Some` if only routine remains, so that a script need not look further ahead. The value is
    /// the time within which every message to a crashed process is repeated, or else 0.
    ///
    /// This is asked only if [`ScriptProfile::reports_routine`](crate::ScriptProfile) is set, no
    /// switch is on, no process is paused, and a faultless network carries only routine messages.
    fn routine_period_us(
        _ctx: &Context<Self>,
        _processes: &[ProcessView<'_, Self>],
        _timers: &[Self::Timer],
        _now_us: u64,
        _delay_us_max: u64,
    ) -> Option<u64> {
        None
    }

    /// The requests at the end of a process's lane. Those that its role does not take are ignored.
    fn lane_requests(_process: &ProcessView<'_, Self>) -> Vec<LaneRequest> {
        Vec::new()
    }

    /// A few requests that show what the lab is about, for "Keep sending requests". `running` has
    /// the processes that are neither down nor paused, and `turn` counts the earlier patterns.
    ///
    /// An empty pattern is skipped, so a lab returns only those while no request is useful.
    /// With `None`, the processes take turns at all operations, with default arguments.
    fn traffic_pattern(
        _ctx: &Context<Self>,
        _processes: &[ProcessView<'_, Self>],
        _running: &[NodeId],
        _turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        None
    }

    /// The one-click situations offered in this state.
    fn situations(_ctx: &Context<Self>, _processes: &[ProcessView<'_, Self>]) -> Vec<Situation> {
        Vec::new()
    }

    /// Clauses about settings that are valid but probably a mistake.
    fn setup_warnings(_ctx: &Context<Self>) -> Vec<String> {
        Vec::new()
    }

    /// Predicts how the settings behave on links with this rule.
    fn timing_advice(_ctx: &Context<Self>, _link: LinkSettings) -> Option<TimingAdvice> {
        None
    }

    /// Generates an argument of a random request from 64 uniform `bits`. `None` falls back to a
    /// generic value, such as another process or a short text.
    fn random_argument(
        _ctx: &Context<Self>,
        _operation: &'static str,
        _param: &'static str,
        _bits: u64,
    ) -> Option<Value> {
        None
    }

    /// The lab's rules, each with its check.
    fn checks(_ctx: &Context<Self>) -> Vec<RuleCheck<Self>> {
        Vec::new()
    }
}

/// What a program's handler says about itself.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Narration {
    /// Empty if it has nothing to say, although other handlers do.
    pub sentences: Vec<String>,
    pub heading: Option<String>,
}
