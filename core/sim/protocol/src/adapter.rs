//! The only part of the engine that is compiled per lab.
//!
//! It stores protocol-specific values and passes them to the protocol. All scheduling is left to
//! the simulator, so each new lab adds little code.

mod checks;
mod controls;
mod measures;
mod steps;
mod views;
mod words;

use super::erased::{
    DynHints, DynInput, DynNarrator, DynProtocol, DynRequest, DynState, HintedRecord,
    PendingEffect, RecordsView, StepOutcome,
};
use super::{
    self as protocol, CheckContext, Context, DiagramHints, Effect, EffectKind, HintContext,
    Interrupt, InvalidValue, Meter, Out, Presentation, ProcessView, TracePrefix, TypedTrace,
};
use crate::SummaryHint;
use crate::episodes::Narrator;
use crate::meter::MeterCursor;
use borsh::BorshSerialize;
use checks::{Checks, DisplayChecks, Sentences};
use lightcone_base::shared_vec::LargeSharedVec;
use lightcone_spec::{LabSpec, Values};
use lightcone_trace::hints::CutHint;
use lightcone_trace::{
    MessageId, NONE, NodeId, NoteId, RecordId, RecordKind, RequestAction, TimerId,
};
use std::any::Any;
use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

/// The [`DynProtocol`] of protocol `P`.
#[derive(Clone)]
pub(crate) struct ProtocolAdapter<P: Presentation> {
    spec: &'static LabSpec,
    ctx: Context<P>,
    /// `ctx` with the user's names, if there are any. Nothing that is simulated or hashed may read
    /// it.
    named_ctx: Option<Context<P>>,
    /// The context for display, as a sentence needs it. Most runs never do.
    sentence_ctx: OnceCell<Context<P>>,
    messages: LargeSharedVec<P::Message>,
    notes: LargeSharedVec<P::Note>,
    /// All timers used in this run so far, indexed by [`TimerId`].
    timers: Vec<P::Timer>,
    /// Empty between steps; kept to reuse its allocation.
    out: Out<P>,
    /// Keeps a loop over [`DynMeasures::metered_samples`] linear.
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
            sentence_ctx: OnceCell::new(),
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

    fn sentence_ctx(&self) -> &Context<P> {
        self.sentence_ctx.get_or_init(|| Context {
            is_for_sentence: true,
            ..self.display_ctx().clone()
        })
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

    fn timer_name(&self, timer: TimerId) -> &'static str {
        P::timer_name(self.timer(timer))
    }

    fn is_periodic(&self, timer: TimerId) -> bool {
        P::is_periodic(self.timer(timer))
    }

    fn is_progress(&self, timer: TimerId) -> bool {
        (P::EXTENSIONS.is_progress)(self.timer(timer))
    }

    fn settle_us_max(&self) -> u64 {
        P::EXTENSIONS
            .program
            .map_or(u64::MAX, |program| program.settle_us_max)
    }

    fn recovery_us(&self) -> u64 {
        (P::EXTENSIONS.recovery_us)(&self.ctx.setup)
    }

    fn interrupt(&self) -> Option<&Interrupt> {
        Some((P::EXTENSIONS.program?.interrupt)(&self.ctx.setup))
    }

    fn encode_message(&self, message: MessageId, out: &mut Vec<u8>) {
        self.message(message)
            .serialize(out)
            .expect(VEC_WRITE_INFALLIBLE);
    }

    fn encode_note(&self, note: NoteId, out: &mut Vec<u8>) {
        self.note(note).serialize(out).expect(VEC_WRITE_INFALLIBLE);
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
        P::EXTENSIONS.program.is_none_or(|program| {
            let process = Self::process(protocol_state, node).view();
            (program.can_lose_effects)(
                &self.ctx,
                &process,
                &self.pending_records(protocol_state, node),
            )
        })
    }

    fn settles_despite_annotations(&self) -> bool {
        P::EXTENSIONS
            .program
            .is_some_and(|program| (program.settles_despite_annotations)(&self.ctx))
    }
}
