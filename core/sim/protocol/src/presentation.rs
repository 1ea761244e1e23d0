//! The presentation of a protocol: labels, views and checks.

use super::{
    Context, DiagramHints, Extensions, LaneRequest, Meter, PastSearch, ProcessView, Protocol,
    RuleCheck, ScriptProfile, Situation, TracePrefix, TrafficRequest,
};
use crate::episodes::Narrator;
use crate::{MessageFacts, NoteFacts, ReplyStatus};
use lightcone_base::json::JsonObject;
use lightcone_spec::Value;
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Band, Field, Panel};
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

    // Words for a record

    /// Returns a message's label and writes its fields to `data`. See also
    /// [`Context::is_for_sentence`].
    fn describe_message(
        _ctx: &Context<Self>,
        message: &Self::Message,
        _data: &mut JsonObject,
    ) -> String {
        format!("{message:?}")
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

    /// A message's kind and name, and what it means to the engine.
    fn message_facts(_message: &Self::Message) -> MessageFacts {
        MessageFacts::PLAIN
    }

    /// What a note means to the engine, such as the protocol's own clock.
    fn note_facts(_note: &Self::Note) -> NoteFacts<'_> {
        NoteFacts::PLAIN
    }

    /// The user's texts in a message, by which a script can pick it. The most telling one comes
    /// first.
    fn message_payloads(_ctx: &Context<Self>, _message: &Self::Message) -> Vec<String> {
        Vec::new()
    }

    // Explanations

    /// Explains an event's outcome by the protocol's rules, with a literature reference.
    fn rule_for_event(
        _ctx: &Context<Self>,
        _kind: RecordKind,
        _node: NodeId,
        _note: &Self::Note,
    ) -> Option<(String, &'static str)> {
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

    // Views of a state

    /// A few named values to display for a process.
    fn fields(_ctx: &Context<Self>, _me: NodeId, _process: &ProcessView<'_, Self>) -> Vec<Field> {
        Vec::new()
    }

    /// Computes the main state of a process, drawn as a band along its lane.
    const BAND: Option<BandFn<Self>> = None;

    /// What each process holds, for the System view. `None` shows its band and its fields. A live
    /// run asks after every event, so the cost must not grow with the run's length.
    fn cards(
        _prefix: &TracePrefix<'_, Self>,
        _processes: &[ProcessView<'_, Self>],
    ) -> Option<Cards> {
        None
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

    // The diagram and its steps

    /// Says how the diagram draws this lab's records, where the defaults are not clear enough.
    fn diagram_hints(_ctx: &Context<Self>) -> Option<Box<dyn DiagramHints<Self>>> {
        None
    }

    /// Finds and words this lab's episodes. Without a narrator, they follow from causality.
    fn narrator(_ctx: &Context<Self>) -> Option<Box<dyn Narrator<Self>>> {
        None
    }

    // Checks and measures

    /// The lab's rules, each with its check.
    fn checks(_ctx: &Context<Self>) -> Vec<RuleCheck<Self>> {
        Vec::new()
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

    // Controls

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
}
