//! The only part of the engine that is compiled per lab.
//!
//! It stores protocol-specific values and passes them to the protocol. All scheduling is left to
//! the simulator, so each new lab adds little code.
//!
//! A long file: it is one implementation of one trait.

mod checks;

use super::erased::{
    DetectedViolation, DynHints, DynInput, DynNarrator, DynProtocol, DynRequest, DynState,
    HintedRecord, PendingEffect, RecordsView, StepOutcome,
};
use super::{
    self as protocol, BrokenAssumption, CheckContext, Context, DiagramHints, DynamicRole, Effect,
    EffectKind, HintContext, Interrupt, InvalidValue, LaneRequest, Meter, Out, PastSearch,
    Presentation, ProcessView, Reading, Situation, TimingAdvice, TracePrefix, TrackHint,
    TrafficRequest, TypedTrace, UncheckedRule,
};
use crate::SummaryHint;
use crate::episodes::{EpisodeLog, Narrator, NarratorQuery, Wording};
use crate::meter::MeterCursor;
use crate::{MarkedRequests, ReplyStatus};
use borsh::BorshSerialize;
use checks::{Checks, DisplayChecks, Sentences};
use lightcone_base::json::JsonObject;
use lightcone_base::shared_vec::LargeSharedVec;
use lightcone_base::table::TextTable;
use lightcone_spec::{LabSpec, LinkSettings, ProgramError, Sample, Value, Values};
use lightcone_trace::cards::Cards;
use lightcone_trace::debugger::{HandlerTrace, Variable};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Badge, Ballot, Band, Field, Panel, RingDetails, StateMachine};
use lightcone_trace::hints::{CutHint, Hint, LaneGroup, RunHints};
use lightcone_trace::{
    MessageId, NONE, NodeId, NoteId, RecordId, RecordKind, RequestAction, TimerId, Violation,
};
use std::any::Any;
use std::cell::RefCell;
use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;
use std::rc::Rc;

/// The [`DynProtocol`] of protocol `P`.
#[derive(Clone)]
pub(crate) struct ProtocolAdapter<P: Presentation> {
    spec: &'static LabSpec,
    ctx: Context<P>,
    /// `ctx` with the user's names, if there are any. Nothing that is simulated or hashed may read
    /// it.
    named_ctx: Option<Context<P>>,
    messages: LargeSharedVec<P::Message>,
    notes: LargeSharedVec<P::Note>,
    /// All timers used in this run so far, indexed by [`TimerId`].
    timers: Vec<P::Timer>,
    /// Empty between steps; kept to reuse its allocation.
    out: Out<P>,
    /// Keeps a loop over [`DynProtocol::metered_samples`] linear.
    meter_cursor: RefCell<Option<MeterCursor<P>>>,
}

/// The [`DynState`] of protocol `P`.
#[derive(Clone)]
struct TypedState<P: Presentation> {
    processes: Vec<ProcessSlot<P>>,
    checks: Checks<P>,
    display_checks: Option<Box<DisplayChecks<P>>>,
    meter: Option<Box<dyn Meter<P>>>,
    /// Number of messages sent so far.
    message_count: usize,
    /// Number of notes made so far.
    note_count: usize,
    seed: u64,
}

#[derive(Clone)]
struct ProcessSlot<P: Presentation> {
    /// `None` while it is down.
    state: Option<P::State>,
    durable: P::Durable,
    /// Pending effects of the current step.
    pending: VecDeque<Effect<P>>,
}

impl<P: Presentation> ProcessSlot<P> {
    fn view(&self) -> ProcessView<'_, P> {
        ProcessView {
            state: self.state.as_ref(),
            durable: &self.durable,
        }
    }

    fn next_effect(&self) -> PendingEffect {
        match self.pending.front() {
            None => PendingEffect::Nothing,
            Some(Effect {
                what: EffectKind::Send { .. },
                ..
            }) => PendingEffect::Send,
            Some(_) => PendingEffect::Other,
        }
    }
}

const VEC_WRITE_INFALLIBLE: &str = "writing to a Vec cannot fail";
const NARRATOR_MATCHES_PROTOCOL: &str = "a narrator stays with the lab that made it";
const STATE_MATCHES_PROTOCOL: &str = "an interior belongs to the machine that made it";

impl<P: Presentation> TypedState<P> {
    fn downcast(protocol_state: &dyn DynState) -> &TypedState<P> {
        (protocol_state as &dyn Any)
            .downcast_ref()
            .expect(STATE_MATCHES_PROTOCOL)
    }

    fn downcast_mut(protocol_state: &mut dyn DynState) -> &mut TypedState<P> {
        (protocol_state as &mut dyn Any)
            .downcast_mut()
            .expect(STATE_MATCHES_PROTOCOL)
    }
}

impl<P: Presentation> DynState for TypedState<P> {
    fn is_watched(&self) -> bool {
        !self.checks.rules.is_empty() || self.checks.state.is_some() || self.meter.is_some()
    }

    fn crash(&mut self, node: NodeId) {
        let process = &mut self.processes[usize::from(node)];
        process.state = None;
        process.pending.clear();
    }
}

/// Appends an item, unless a replay finds it already logged. Advances `count` and returns the
/// item's index.
fn append_unless_replayed<T: Clone>(
    log: &mut LargeSharedVec<T>,
    count: &mut usize,
    item: T,
) -> u32 {
    if *count == log.len() {
        log.push(item);
    }
    *count += 1;
    (*count - 1) as u32
}

impl<P: Presentation> ProtocolAdapter<P> {
    pub(crate) fn new(ctx: Context<P>, spec: &'static LabSpec) -> ProtocolAdapter<P> {
        ProtocolAdapter {
            spec,
            ctx,
            named_ctx: None,
            meter_cursor: RefCell::new(None),
            messages: LargeSharedVec::default(),
            notes: LargeSharedVec::default(),
            timers: Vec::new(),
            out: Out::default(),
        }
    }

    fn note(&self, note: NoteId) -> &P::Note {
        self.notes.at(note as usize)
    }

    fn message(&self, message: MessageId) -> &P::Message {
        self.messages.at(message as usize)
    }

    fn timer(&self, timer: TimerId) -> P::Timer {
        self.timers[timer as usize]
    }

    fn timer_id(&mut self, timer: P::Timer) -> TimerId {
        if let Some(index) = self.timers.iter().position(|known| *known == timer) {
            return index as TimerId;
        }
        self.timers.push(timer);
        (self.timers.len() - 1) as TimerId
    }

    /// Applies the input's write, logs its note and queues the step's effects.
    #[inline]
    fn finish_input(&mut self, typed_state: &mut TypedState<P>, node: NodeId) -> StepOutcome {
        let process = &mut typed_state.processes[usize::from(node)];
        assert!(
            process.pending.is_empty(),
            "a process finishes its step before it handles the next input"
        );
        // Swapping leaves `out` with an empty queue whose allocation the next step reuses.
        std::mem::swap(&mut process.pending, &mut self.out.effects);
        if let Some(write) = self.out.input_write.take() {
            P::write(&mut process.durable, write);
        }
        let next_effect = process.next_effect();

        let note = match self.out.input_note.take() {
            Some(note) => {
                append_unless_replayed(&mut self.notes, &mut typed_state.note_count, note)
            }
            None => NONE,
        };
        StepOutcome {
            note,
            left: next_effect,
        }
    }

    fn check_context<'a>(&'a self, records: RecordsView<'a>) -> CheckContext<'a, P> {
        CheckContext {
            ctx: &self.ctx,
            history: self.history(records),
        }
    }

    fn history<'a>(&'a self, records: RecordsView<'a>) -> TypedTrace<'a, P> {
        TypedTrace {
            trace: records.trace,
            details: records.details,
            messages: &self.messages,
            notes: &self.notes,
            is_unabridged: false,
        }
    }

    fn prefix<'a>(&'a self, records: RecordsView<'a>, end: RecordId) -> TracePrefix<'a, P> {
        TracePrefix {
            ctx: self.display_ctx(),
            history: self.history(records),
            end,
        }
    }

    fn process(state: &dyn DynState, node: NodeId) -> &ProcessSlot<P> {
        &TypedState::downcast(state).processes[usize::from(node)]
    }

    fn process_views(state: &dyn DynState) -> Vec<ProcessView<'_, P>> {
        let processes = &TypedState::downcast(state).processes;
        processes.iter().map(ProcessSlot::view).collect()
    }

    fn display_ctx(&self) -> &Context<P> {
        self.named_ctx.as_ref().unwrap_or(&self.ctx)
    }

    fn display_check_context<'a>(&'a self, records: RecordsView<'a>) -> CheckContext<'a, P> {
        CheckContext {
            ctx: self.display_ctx(),
            ..self.check_context(records)
        }
    }

    fn display_checks<'a>(&self, protocol_state: &'a dyn DynState) -> Option<&'a DisplayChecks<P>> {
        if self.named_ctx.is_some() {
            TypedState::<P>::downcast(protocol_state)
                .display_checks
                .as_deref()
        } else {
            None
        }
    }

    /// Whether the display checks run too. They cannot be interrupted, so they must not repeat a
    /// call that was too slow for the ordinary checks.
    fn repeats_checks(&self) -> bool {
        self.named_ctx.is_some() && !self.interrupt().is_some_and(Interrupt::undoes_event)
    }

    /// The checks whose texts people read.
    fn shown_checks<'a>(&self, protocol_state: &'a dyn DynState) -> &'a Checks<P> {
        let checks = &TypedState::downcast(protocol_state).checks;
        match self.display_checks(protocol_state) {
            Some(display) => &display.checks,
            None => checks,
        }
    }

    fn hint_context<'a>(
        &'a self,
        records: RecordsView<'a>,
        record: HintedRecord,
    ) -> HintContext<'a, P> {
        HintContext {
            ctx: self.display_ctx(),
            history: self.history(records),
            id: record.id,
            record: records.trace.record(record.id),
            band: record.band,
            changes_band: record.changes_band,
        }
    }

    fn typed_hints(source: &mut dyn DynHints) -> &mut Box<dyn DiagramHints<P>> {
        (source as &mut dyn Any)
            .downcast_mut()
            .expect("a source of hints stays with the lab that made it")
    }
}

impl<P: Presentation> DynHints for Box<dyn DiagramHints<P>> {
    fn cuts(&self) -> &[CutHint] {
        DiagramHints::cuts(&**self)
    }

    fn summary_hints(&self) -> &[SummaryHint] {
        DiagramHints::summary_hints(&**self)
    }
}

impl<P: Presentation> DynNarrator for Box<dyn Narrator<P>> {}

impl<P: Presentation> DynProtocol for ProtocolAdapter<P> {
    fn spec(&self) -> &'static LabSpec {
        self.spec
    }

    fn names(&self) -> &[String] {
        &self.ctx.names
    }

    fn display_names(&self) -> &[String] {
        &self.display_ctx().names
    }

    fn set_display_names(&mut self, names: Vec<String>) {
        self.named_ctx = (names != self.ctx.names).then(|| Context {
            names,
            ..self.ctx.clone()
        });
    }

    fn display_message_label(&self, message: MessageId) -> String {
        P::describe_message(
            self.display_ctx(),
            self.message(message),
            &mut JsonObject::new(),
        )
    }

    fn display_note_label(&self, kind: RecordKind, note: NoteId) -> Option<String> {
        P::describe_note(
            self.display_ctx(),
            kind,
            self.note(note),
            &mut JsonObject::new(),
        )
    }

    fn display_violation(
        &self,
        protocol_state: &dyn DynState,
        violation: &Violation,
    ) -> Option<String> {
        self.display_checks(protocol_state)?
            .sentences
            .with_names(violation.rule, &violation.explain)
    }

    fn process_list_args(&self) -> &'static [&'static str] {
        P::PROCESS_LIST_ARGS
    }

    fn roles(&self) -> &[&'static str] {
        &self.ctx.roles
    }

    fn reliable_links(&self) -> bool {
        P::reliable_links(&self.ctx.setup)
    }

    fn reliable_links_reorder(&self) -> bool {
        P::reliable_links_reorder(&self.ctx.setup)
    }

    fn contents(&self) -> Vec<(Rc<str>, String)> {
        (P::EXTENSIONS.initial_values)(&self.ctx.setup)
    }

    fn interior(&self, seed: u64) -> Box<dyn DynState> {
        let new_process = |node| ProcessSlot {
            state: None,
            durable: P::format(&self.ctx, node),
            pending: VecDeque::new(),
        };
        Box::new(TypedState::<P> {
            processes: (0..self.ctx.processes() as NodeId)
                .map(new_process)
                .collect(),
            checks: Checks::new(&self.ctx),
            display_checks: self.named_ctx.as_ref().map(|ctx| {
                Box::new(DisplayChecks {
                    checks: Checks::new(ctx),
                    sentences: Sentences::default(),
                })
            }),
            meter: P::meter(&self.ctx),
            message_count: 0,
            note_count: 0,
            seed,
        })
    }

    fn boot(
        &mut self,
        protocol_state: &mut dyn DynState,
        node: NodeId,
        now_us: u64,
    ) -> StepOutcome {
        let typed_state = TypedState::downcast_mut(protocol_state);
        let process = &mut typed_state.processes[usize::from(node)];
        self.out.now_us = now_us;
        self.out.seed = typed_state.seed;
        process.state = Some(P::boot(&self.ctx, node, &process.durable, &mut self.out));
        self.finish_input(typed_state, node)
    }

    fn step(
        &mut self,
        protocol_state: &mut dyn DynState,
        node: NodeId,
        now_us: u64,
        input: DynInput<'_>,
    ) -> StepOutcome {
        let typed_state = TypedState::downcast_mut(protocol_state);
        let process = &mut typed_state.processes[usize::from(node)];
        self.out.now_us = now_us;
        self.out.seed = typed_state.seed;
        let state = process
            .state
            .as_mut()
            .expect("a running process has a state");

        let input = match input {
            DynInput::Message { from, message } => protocol::Input::Message {
                from,
                message: self.messages.at(message as usize),
            },
            // A crash notice is not an `Input`: it goes to the lab's detector instead of `step`.
            DynInput::Crash(crash) => {
                let detector = P::EXTENSIONS
                    .crash_detector
                    .expect("only a detector is notified of crashes");
                (detector.on_crash)(&self.ctx, &process.durable, crash, &mut self.out);
                return self.finish_input(typed_state, node);
            }
            DynInput::Timeout(timer) => protocol::Input::Timeout(self.timer(timer)),
            DynInput::Request { id, request } => {
                let request = request
                    .downcast_ref()
                    .expect("a request belongs to the protocol that parsed it");
                protocol::Input::Request { id, request }
            }
        };

        P::step(
            &self.ctx,
            node,
            state,
            &process.durable,
            input,
            &mut self.out,
        );
        self.finish_input(typed_state, node)
    }

    fn watcher(&self) -> Option<NodeId> {
        P::EXTENSIONS
            .crash_detector
            .map(|detector| (detector.node)(&self.ctx.setup))
    }

    fn lost_state(&mut self, protocol_state: &mut dyn DynState, node: NodeId) -> Vec<NoteId> {
        let typed_state = TypedState::<P>::downcast_mut(protocol_state);
        let process = &typed_state.processes[usize::from(node)];
        let (Some(state), Some(detector)) = (&process.state, P::EXTENSIONS.crash_detector) else {
            return Vec::new();
        };

        // The crash cancels the effects that are still pending.
        let cancelled_notes: Vec<&P::Note> = process
            .pending
            .iter()
            .filter_map(|effect| effect.note.as_ref())
            .collect();
        let lost_notes = (detector.lost_state)(state, &cancelled_notes);
        lost_notes
            .into_iter()
            .map(|note| append_unless_replayed(&mut self.notes, &mut typed_state.note_count, note))
            .collect()
    }

    fn effect(
        &mut self,
        protocol_state: &mut dyn DynState,
        node: NodeId,
    ) -> (EffectKind<(), TimerId>, StepOutcome) {
        let typed_state = TypedState::<P>::downcast_mut(protocol_state);
        let process = &mut typed_state.processes[usize::from(node)];
        let effect = process
            .pending
            .pop_front()
            .expect("the step has an effect left");

        // The write and the effect happen in one call, so that no crash can separate them.
        if let Some(write) = effect.write {
            P::write(&mut process.durable, write);
        }
        let next_effect = process.next_effect();
        let note = match effect.note {
            Some(note) => {
                append_unless_replayed(&mut self.notes, &mut typed_state.note_count, note)
            }
            None => NONE,
        };

        // The simulator does not know the protocol's types. Messages stay in the adapter's log,
        // and timers become ids.
        let what = match effect.what {
            EffectKind::Send { to, message } => {
                append_unless_replayed(&mut self.messages, &mut typed_state.message_count, message);
                EffectKind::Send { to, message: () }
            }
            EffectKind::Record(kind) => EffectKind::Record(kind),
            EffectKind::Reply(request) => EffectKind::Reply(request),
            EffectKind::Arm {
                timer,
                min_us,
                max_us,
            } => EffectKind::Arm {
                timer: self.timer_id(timer),
                min_us,
                max_us,
            },
            EffectKind::Disarm(timer) => EffectKind::Disarm(self.timer_id(timer)),
        };

        let outcome = StepOutcome {
            note,
            left: next_effect,
        };
        (what, outcome)
    }

    fn cut(&mut self, protocol_state: &dyn DynState) {
        let typed_state = TypedState::<P>::downcast(protocol_state);
        self.messages.truncate(typed_state.message_count);
        self.notes.truncate(typed_state.note_count);
    }

    fn discard_before(&mut self, protocol_state: &dyn DynState, messages: &BTreeSet<usize>) {
        let typed_state = TypedState::<P>::downcast(protocol_state);
        self.messages
            .discard_before(typed_state.message_count, messages);
        self.notes
            .discard_before(typed_state.note_count, &BTreeSet::new());
    }

    fn request(&self, request: &RequestAction) -> Result<DynRequest, InvalidValue> {
        let args = Values::new(request.operation.args, &request.args);
        let typed_request = P::request(&self.ctx, request.node, request.operation.name, args)?;
        Ok(Rc::new(typed_request))
    }

    fn random_argument(
        &self,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        P::random_argument(&self.ctx, operation, param, bits)
    }

    fn timer_name(&self, timer: TimerId) -> &'static str {
        P::timer_name(self.timer(timer))
    }

    fn is_periodic(&self, timer: TimerId) -> bool {
        P::is_periodic(self.timer(timer))
    }

    fn is_timeout(&self, timer: TimerId) -> bool {
        P::is_timeout(self.timer(timer))
    }

    fn is_progress(&self, timer: TimerId) -> bool {
        (P::EXTENSIONS.is_progress)(self.timer(timer))
    }

    fn notes_progress(&self, note: NoteId) -> bool {
        (P::EXTENSIONS.notes_progress)(self.note(note))
    }

    fn settle_us_max(&self) -> u64 {
        P::EXTENSIONS.settle_us_max
    }

    fn recovery_us(&self) -> u64 {
        (P::EXTENSIONS.recovery_us)(&self.ctx.setup)
    }

    fn source_line(&self, note: NoteId) -> Option<u32> {
        (P::EXTENSIONS.source_line)(self.note(note))
    }

    fn encode_message(&self, message: MessageId, out: &mut Vec<u8>) {
        self.message(message)
            .serialize(out)
            .expect(VEC_WRITE_INFALLIBLE);
    }

    fn encode_note(&self, note: NoteId, out: &mut Vec<u8>) {
        self.note(note).serialize(out).expect(VEC_WRITE_INFALLIBLE);
    }

    fn describe_message(&self, message: MessageId, data: &mut JsonObject) -> String {
        P::describe_message(&self.ctx, self.message(message), data)
    }

    fn quoted_label(&self, message: MessageId) -> Option<String> {
        P::quoted_label(self.display_ctx(), self.message(message))
    }

    fn message_kind(&self, message: MessageId) -> &'static str {
        P::message_kind(self.message(message))
    }

    fn message_name(&self, message: MessageId) -> &'static str {
        P::message_name(self.message(message))
    }

    fn message_payloads(&self, message: MessageId) -> Vec<String> {
        P::message_payloads(&self.ctx, self.message(message))
    }

    fn processes_in_role(&self, protocol_state: &dyn DynState, role: DynamicRole) -> Vec<NodeId> {
        P::processes_in_role(&self.ctx, &Self::process_views(protocol_state), role)
    }

    fn ballot(&self, message: MessageId) -> Option<Ballot> {
        (P::EXTENSIONS.ballot)(self.message(message))
    }

    fn quoted_note_label(&self, kind: RecordKind, note: NoteId) -> Option<String> {
        P::quoted_note_label(self.display_ctx(), kind, self.note(note))
    }

    fn describe_note(
        &self,
        kind: RecordKind,
        note: NoteId,
        data: &mut JsonObject,
    ) -> Option<String> {
        P::describe_note(&self.ctx, kind, self.note(note), data)
    }

    fn own_clock(&self, note: NoteId) -> Option<(&[u32], &[u32])> {
        P::own_clock(self.note(note))
    }

    fn observed(&self, node: NodeId, stamp: Vec<u32>) -> Vec<u32> {
        (P::EXTENSIONS.offset_stamp)(&self.ctx, node, stamp)
    }

    fn why(&self, kind: RecordKind, node: NodeId, note: NoteId) -> Option<(String, &'static str)> {
        P::rule_for_event(self.display_ctx(), kind, node, self.note(note))
    }

    fn clock_from_past(
        &self,
        records: RecordsView<'_>,
        id: RecordId,
    ) -> Option<(Vec<u32>, Vec<u32>)> {
        P::clock_from_past(&PastSearch {
            ctx: &self.ctx,
            id,
            typed_trace: &self.history(records),
        })
    }

    fn explain(&self, records: RecordsView<'_>, id: RecordId) -> Option<Explanation> {
        P::explain_event(&PastSearch {
            ctx: self.display_ctx(),
            id,
            typed_trace: &self.history(records),
        })
    }

    fn answer(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        id: RecordId,
        question: Question,
    ) -> Option<Explanation> {
        P::explain_panel_item(
            &PastSearch {
                ctx: self.display_ctx(),
                id,
                typed_trace: &self.history(records),
            },
            &Self::process_views(protocol_state),
            question,
        )
    }

    fn item_sent(&self, message: MessageId) -> Option<(NodeId, u64)> {
        P::item_sent(self.message(message))
    }

    fn item_delivered(&self, note: NoteId) -> Option<(NodeId, u64)> {
        P::item_delivered(self.note(note))
    }

    fn reply_status(&self, note: NoteId) -> ReplyStatus {
        P::reply_status(self.note(note))
    }

    fn request_marks(&self, note: NoteId) -> &[(MarkedRequests, ReplyStatus)] {
        P::request_marks(self.note(note))
    }

    fn routine_period_us(
        &self,
        protocol_state: &dyn DynState,
        timers: &[TimerId],
        now_us: u64,
        delay_us_max: u64,
    ) -> Option<u64> {
        let timers = Vec::from_iter(timers.iter().map(|&timer| self.timer(timer)));
        let processes = Self::process_views(protocol_state);
        P::routine_period_us(&self.ctx, &processes, &timers, now_us, delay_us_max)
    }

    fn discards_item(&self, note: NoteId) -> bool {
        P::discards_item(self.note(note))
    }

    fn milestone(&self, note: NoteId) -> Option<&'static str> {
        P::milestone(self.note(note))
    }

    fn samples(&self, note: NoteId) -> Vec<Sample> {
        P::samples(self.note(note))
    }

    fn replay_meter(
        &self,
        records: RecordsView<'_>,
        end: RecordId,
        now_us: u64,
    ) -> (Vec<(RecordId, Sample)>, Option<Sample>) {
        let Some(mut meter) = P::meter(&self.ctx) else {
            return (Vec::new(), None);
        };
        let cx = self.check_context(records);
        let mut all = Vec::new();
        let mut samples = Vec::new();
        for id in records.trace.first()..end {
            meter.observe(&cx, id, records.trace.record(id), &mut samples);
            all.extend(samples.drain(..).map(|sample| (id, sample)));
        }
        (all, meter.open_interval(now_us))
    }

    fn metered_samples(&self, records: RecordsView<'_>, id: RecordId) -> Vec<Sample> {
        let first = records.trace.first();
        let trace_revision = records.trace.revision();

        // A meter only reads forward. Start a new one if the trace has changed or the previous
        // call has passed `id`.
        let is_usable = |cursor: &MeterCursor<P>| {
            cursor.trace_revision == trace_revision && (first..=id).contains(&cursor.next)
        };
        let restart = || {
            Some(MeterCursor {
                meter: P::meter(&self.ctx)?,
                next: first,
                trace_revision,
            })
        };
        let Some(mut cursor) = self.meter_cursor.take().filter(is_usable).or_else(restart) else {
            return Vec::new();
        };

        // The meter must see every record on the way, but only the last one's samples are wanted.
        let cx = self.check_context(records);
        let mut samples = Vec::new();
        for next in cursor.next..=id {
            samples.clear();
            let record = records.trace.record(next);
            cursor.meter.observe(&cx, next, record, &mut samples);
        }

        self.meter_cursor.replace(Some(MeterCursor {
            next: id + 1,
            ..cursor
        }));
        samples
    }

    fn pending_records(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<RecordKind> {
        let process = Self::process(protocol_state, node);
        let record_kind = |effect: &Effect<P>| match effect.what {
            EffectKind::Send { .. } => Some(RecordKind::Send),
            EffectKind::Reply(_) => Some(RecordKind::Reply),
            EffectKind::Record(kind) => Some(kind),
            EffectKind::Arm { .. } | EffectKind::Disarm(_) => None,
        };
        process.pending.iter().filter_map(record_kind).collect()
    }

    fn can_lose_effects(&self, protocol_state: &dyn DynState, node: NodeId) -> bool {
        let process = Self::process(protocol_state, node);
        P::can_lose_effects(
            &self.ctx,
            &process.view(),
            &self.pending_records(protocol_state, node),
        )
    }

    fn settles_despite_annotations(&self) -> bool {
        P::settles_despite_annotations(&self.ctx)
    }

    fn fields(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<Field> {
        P::fields(
            self.display_ctx(),
            node,
            &Self::process(protocol_state, node).view(),
        )
    }

    fn variables(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<Variable> {
        let process = Self::process(protocol_state, node);
        P::EXTENSIONS.debugger.map_or_else(Vec::new, |debugger| {
            (debugger.variables)(&self.ctx, &process.view())
        })
    }

    fn trace_last_handler(
        &self,
        protocol_state: &dyn DynState,
        node: NodeId,
    ) -> Option<(Vec<Variable>, HandlerTrace)> {
        let process = Self::process(protocol_state, node);
        (P::EXTENSIONS.debugger?.trace_last_handler)(&self.ctx, &process.view())
    }

    fn handler_findings(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<String> {
        P::handler_findings(&self.ctx, &Self::process(protocol_state, node).view())
    }

    fn band(&self, protocol_state: &dyn DynState, node: NodeId) -> Option<Band> {
        let process = Self::process(protocol_state, node);
        let band = P::BAND?;
        if process.state.is_some() {
            band(&self.ctx, node, &process.view())
        } else {
            None
        }
    }

    fn start_hints(&self) -> Option<(RunHints, Box<dyn DynHints>)> {
        let source = P::diagram_hints(self.display_ctx())?;
        Some((source.for_run(self.display_ctx()), Box::new(source)))
    }

    fn collect_hints(
        &self,
        source: &mut dyn DynHints,
        records: RecordsView<'_>,
        record: HintedRecord,
        hints: &mut Vec<Hint>,
    ) {
        Self::typed_hints(source).observe(&self.hint_context(records, record), hints);
    }

    fn collect_track_hints(
        &self,
        source: &mut dyn DynHints,
        records: RecordsView<'_>,
        record: HintedRecord,
        hints: &mut Vec<TrackHint>,
    ) {
        Self::typed_hints(source).observe_tracks(&self.hint_context(records, record), hints);
    }

    fn overview_group(&self) -> Option<LaneGroup> {
        P::diagram_hints(self.display_ctx())?.overview_group(self.display_ctx())
    }

    fn start_narrator(&self) -> Option<Box<dyn DynNarrator>> {
        Some(Box::new(P::narrator(self.display_ctx())?))
    }

    fn find_episodes(
        &self,
        narrator: &mut dyn DynNarrator,
        records: RecordsView<'_>,
        end: RecordId,
        log: &mut EpisodeLog,
    ) {
        let narrator: &mut Box<dyn Narrator<P>> = (narrator as &mut dyn Any)
            .downcast_mut()
            .expect(NARRATOR_MATCHES_PROTOCOL);
        let cx = self.display_check_context(records);
        while log.record_count() < end {
            log.add_record(records, |id, log| {
                narrator.observe(&cx, id, records.trace.record(id), log)
            });
        }
    }

    fn ask_narrator(
        &self,
        narrator: &dyn DynNarrator,
        records: RecordsView<'_>,
        log: &EpisodeLog,
        query: NarratorQuery<'_>,
    ) -> Option<Wording> {
        let narrator = (narrator as &dyn Any)
            .downcast_ref::<Box<dyn Narrator<P>>>()
            .expect(NARRATOR_MATCHES_PROTOCOL);
        query.ask(&**narrator, &self.display_check_context(records), log)
    }

    fn has_bands(&self) -> bool {
        P::BAND.is_some()
    }

    fn cards(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Option<Cards> {
        let prefix = self.prefix(records, end);
        P::cards(&prefix, &Self::process_views(protocol_state))
    }

    fn badges(&self, protocol_state: &dyn DynState) -> Vec<(NodeId, Vec<Badge>)> {
        P::badges(self.display_ctx(), &Self::process_views(protocol_state))
    }

    fn views(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Vec<Panel> {
        let prefix = self.prefix(records, end);
        P::views(&prefix, &Self::process_views(protocol_state))
    }

    fn ring_details(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
        title: &str,
    ) -> RingDetails {
        let prefix = self.prefix(records, end);
        P::ring_details(&prefix, &Self::process_views(protocol_state), title)
    }

    fn state_machine(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Option<StateMachine> {
        let prefix = self.prefix(records, end);
        P::state_machine(&prefix, &Self::process_views(protocol_state))
    }

    fn narration(&self, note: NoteId) -> Option<&crate::Narration> {
        P::narration(self.note(note))
    }

    fn closing_sentence(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Option<String> {
        P::closing_sentence(
            &self.prefix(records, end),
            &Self::process_views(protocol_state),
        )
    }

    fn unabridged_views(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Vec<Panel> {
        let mut prefix = self.prefix(records, end);
        prefix.history.is_unabridged = true;
        P::views(&prefix, &Self::process_views(protocol_state))
    }

    fn sheet(&self, records: RecordsView<'_>, until: RecordId) -> Option<TextTable> {
        P::EXTENSIONS
            .table
            .map(|table| table(self.display_ctx(), &self.history(records), until))
    }

    fn situations(&self, protocol_state: &dyn DynState) -> Vec<Situation> {
        P::situations(&self.ctx, &Self::process_views(protocol_state))
    }

    fn lane_requests(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<LaneRequest> {
        P::lane_requests(&Self::process_views(protocol_state)[usize::from(node)])
    }

    fn traffic_pattern(
        &self,
        protocol_state: &dyn DynState,
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        let processes = Self::process_views(protocol_state);
        P::traffic_pattern(&self.ctx, &processes, running, turn)
    }

    fn setup_warnings(&self) -> Vec<String> {
        P::setup_warnings(&self.ctx)
    }

    fn outlook(&self, link: LinkSettings) -> Option<TimingAdvice> {
        P::timing_advice(self.display_ctx(), link)
    }

    fn metrics(&self, protocol_state: &dyn DynState, now_us: u64) -> Vec<(&'static str, u64)> {
        self.metrics_after_idling(protocol_state, now_us, now_us)
    }

    fn readings(&self, protocol_state: &dyn DynState, now_us: u64) -> Vec<Reading> {
        let meter = TypedState::<P>::downcast(protocol_state).meter.as_ref();
        meter.map_or_else(Vec::new, |meter| meter.readings(now_us))
    }

    fn metrics_after_idling(
        &self,
        protocol_state: &dyn DynState,
        now_us: u64,
        idle_until_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let typed_state = TypedState::<P>::downcast(protocol_state);
        let mut metrics = typed_state
            .meter
            .as_ref()
            .map_or_else(Vec::new, |meter| meter.metrics(idle_until_us));

        let views = Self::process_views(protocol_state);
        metrics.extend(P::metrics(&self.ctx, &views, now_us));

        for rule_check in &typed_state.checks.rules {
            metrics.extend(rule_check.check.counts());
        }
        metrics
    }

    fn observe(
        &self,
        protocol_state: &mut dyn DynState,
        records: RecordsView<'_>,
        ids: Range<RecordId>,
    ) -> Vec<DetectedViolation> {
        let mut violations = Vec::new();
        let mut named_violations = Vec::new();
        let typed_state = TypedState::<P>::downcast_mut(protocol_state);

        for id in ids {
            // Only the meter's totals are kept. `metered_samples` recomputes a record's samples.
            if let Some(meter) = &mut typed_state.meter {
                meter.observe(
                    &self.check_context(records),
                    id,
                    records.trace.record(id),
                    &mut Vec::new(),
                );
            }

            typed_state.checks.observe(
                &self.check_context(records),
                &typed_state.processes,
                id,
                &mut violations,
            );
            if let Some(display) = &mut typed_state.display_checks
                && self.repeats_checks()
            {
                display.checks.observe(
                    &self.display_check_context(records),
                    &typed_state.processes,
                    id,
                    &mut named_violations,
                );
            }
        }

        // The display checks only contribute their wording, for `display_violation`.
        if let Some(display) = &mut typed_state.display_checks {
            display.sentences.add(&violations, named_violations);
        }
        violations
    }

    fn settled(
        &self,
        protocol_state: &mut dyn DynState,
        records: RecordsView<'_>,
    ) -> Vec<DetectedViolation> {
        let TypedState {
            processes,
            checks,
            display_checks,
            ..
        } = TypedState::<P>::downcast_mut(protocol_state);
        let views: Vec<ProcessView<'_, P>> = processes.iter().map(ProcessSlot::view).collect();
        let violations = checks.settled(&self.check_context(records), &views);

        if let Some(display) = display_checks
            && self.repeats_checks()
        {
            let cx = self.display_check_context(records);
            let named_violations = display.checks.settled(&cx, &views);
            display.sentences.add(&violations, named_violations);
        }
        violations
    }

    fn unchecked(&self, protocol_state: &dyn DynState) -> Vec<UncheckedRule> {
        let checks = self.shown_checks(protocol_state);
        if let Some(state_check) = &checks.state {
            return state_check.unchecked(self.display_ctx());
        }

        let without_check = self
            .spec
            .rules
            .iter()
            .filter(|rule| checks.rules.iter().all(|check| check.rule != rule.name));
        let reason = "it does not apply with these settings";
        without_check
            .map(|rule| UncheckedRule {
                rule: rule.name,
                reason: reason.into(),
            })
            .collect()
    }

    fn broken_assumptions<'a>(&self, protocol_state: &'a dyn DynState) -> &'a [BrokenAssumption] {
        self.shown_checks(protocol_state)
            .state
            .as_ref()
            .map_or(&[], |check| check.broken_assumptions())
    }

    fn raised_error<'a>(&self, protocol_state: &'a dyn DynState) -> Option<&'a ProgramError> {
        self.shown_checks(protocol_state)
            .state
            .as_ref()?
            .raised_error()
    }

    fn interrupt(&self) -> Option<&Interrupt> {
        (P::EXTENSIONS.interrupt)(&self.ctx.setup)
    }
}
