//! Passes inputs to a program's handlers, and turns what they do into effects for the simulator.

pub(crate) mod crash_points;
pub(crate) mod note;
pub(crate) mod setup;
pub(crate) mod values;

use crate::description::{cut_views, needs_events};
use crate::interpreter::memory::{Memory, StoredProcess};
use crate::spec::{OTHER_TIMER, SPEC, intern};
use borsh::BorshSerialize;
use lightcone_protocol::{
    Context, DynamicRole, EffectKind, Input, InvalidValue, MarkedRequests, Out, ProcessInfo,
    ProcessView, Protocol, ReplyStatus,
};
use lightcone_python_rpc::{
    self as rpc, Call, DiskUpdate, Effect, Environment, Failure, HandlerResult, Mark, MarkTarget,
    Pickle,
};
use lightcone_spec::{LabSpec, Values};
use lightcone_trace::frame::Band;
use lightcone_trace::{NodeId, RecordId};
use note::{Note, NoteContent, Request, new_narration, new_note};
use setup::{Settings, no_program_error};
use std::collections::VecDeque;
use std::rc::Rc;

/// Maximum number of messages and timers per process and second of virtual time. A program that
/// exceeds it is assumed to multiply them without end.
const RATE_MAX: usize = 50_000;
/// Maximum number of running timers per process.
const TIMERS_MAX: usize = 10_000;
/// Maximum number of unanswered requests that a process remembers. Many operations never reply.
const PENDING_REQUESTS_MAX: usize = 10_000;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Python;

#[derive(Clone, Debug, Default)]
pub(crate) struct State {
    /// `None` after a handler has failed.
    pub(crate) memory: Option<Memory>,
    pub(crate) band: Option<Band>,
    /// Follows `self.state`, even if the band shows another variable.
    pub(crate) role: Option<DynamicRole>,
    /// Handlers since the last start.
    steps: u64,
    /// Indexed by [`Timer::slot`].
    timers: Vec<Option<Rc<RunningTimer>>>,
    /// Unanswered requests, oldest first.
    pending_requests: VecDeque<RecordId>,
    rate: EffectRate,
}

/// The number of messages and timers in the current second of virtual time.
#[derive(Clone, Copy, Debug, Default)]
struct EffectRate {
    second: u64,
    count: usize,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Disk {
    pub(crate) contents: Memory,
    pub(crate) starts: u32,
    /// The latest [`Call::Step`] and the memory before it, for the debugger. It is kept here so
    /// that it outlasts an exception.
    pub(crate) last_step: Option<Rc<(Call, Memory)>>,
}

/// A program can run several timers of one name, with different fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Timer {
    name: &'static str,
    slot: usize,
}

#[derive(Debug)]
struct RunningTimer {
    name: String,
    fields: rpc::KeywordArgs,
    origin: Option<RecordId>,
}

#[derive(Debug, BorshSerialize)]
pub(crate) struct Message {
    pub(crate) kind: &'static str,
    /// Names and JSON values.
    pub(crate) fields: Vec<(String, String)>,
    line: u32,
    #[borsh(skip)]
    pickle: Pickle,
    /// The request that led to this message.
    #[borsh(skip)]
    origin: Option<RecordId>,
}

impl Protocol for Python {
    type Setup = Settings;
    type State = State;
    type Durable = Disk;
    type Write = Disk;
    type Message = Rc<Message>;
    type Timer = Timer;
    type Request = Request;
    type Note = Note;

    fn spec() -> &'static LabSpec {
        &SPEC
    }

    /// Only a [`ProgramLab`](crate::protocol::setup::ProgramLab) can build the settings.
    fn setup(_given: Values<'_>, _broken: &[&'static str]) -> Result<Settings, InvalidValue> {
        Err(no_program_error())
    }

    fn processes(setup: &Settings) -> Vec<ProcessInfo> {
        let processes = setup.lab.processes.iter();
        processes
            .map(|process| ProcessInfo {
                name: process.name.clone(),
                role: &process.role,
            })
            .collect()
    }

    fn request(
        ctx: &Context<Self>,
        _node: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<Request, InvalidValue> {
        Ok(Request {
            operation: operation.into(),
            args: args.given_json(&ctx.names),
        })
    }

    fn format(_ctx: &Context<Self>, _me: NodeId) -> Disk {
        Disk::default()
    }

    fn write(durable: &mut Disk, write: Disk) {
        *durable = write;
    }

    fn boot(ctx: &Context<Self>, me: NodeId, disk: &Disk, out: &mut Out<Self>) -> State {
        let mut state = State::default();
        let disk = Disk {
            starts: disk.starts + 1,
            ..disk.clone()
        };
        HandlerCall {
            ctx,
            me,
            state: &mut state,
            origin: None,
            out,
        }
        .run(rpc::Input::Start, NoteContent::Nothing, disk);
        state
    }

    fn step(
        ctx: &Context<Self>,
        me: NodeId,
        state: &mut State,
        disk: &Disk,
        input: Input<'_, Self>,
        out: &mut Out<Self>,
    ) {
        let mut call = HandlerCall {
            ctx,
            me,
            state,
            origin: None,
            out,
        };
        let (input, content) = match input {
            Input::Message { from, message } => {
                call.origin = message.origin;
                let input = rpc::Input::Message {
                    from,
                    kind: message.kind.into(),
                    fields: message.pickle.clone(),
                    line: message.line,
                };
                (input, NoteContent::Nothing)
            }
            Input::Timeout(timer) => {
                // Free the timer's slot first, so that the handler can start the timer again.
                let running = call.state.timers.get_mut(timer.slot).and_then(Option::take);
                let Some(RunningTimer {
                    name,
                    fields,
                    origin,
                }) = running.as_deref()
                else {
                    return;
                };
                call.origin = *origin;
                let label = format!("{} timeout", values::format_call(name, &fields.json));
                let input = rpc::Input::Timeout {
                    name: name.clone(),
                    fields: fields.pickle.clone(),
                };
                (input, NoteContent::Label(label))
            }
            Input::Request { id, request } => {
                let pending = &mut call.state.pending_requests;
                if pending.len() == PENDING_REQUESTS_MAX {
                    pending.pop_front();
                }
                pending.push_back(id);
                call.origin = Some(id);

                let Request { operation, args } = request.clone();
                let label = values::format_call(&operation, &values::json_entries(&args));
                let input = rpc::Input::Request {
                    id,
                    operation,
                    args,
                };
                (input, NoteContent::Label(label))
            }
        };
        call.run(input, content, disk.clone());
    }

    fn timer_name(timer: Timer) -> &'static str {
        timer.name
    }

    /// Any timer may repeat for ever. [`Note::is_progress`] says whether a run is still busy.
    fn is_periodic(_timer: Timer) -> bool {
        true
    }
}

/// One call of a handler.
struct HandlerCall<'a> {
    ctx: &'a Context<Python>,
    me: NodeId,
    state: &'a mut State,
    /// The request that led to this step, which `reply` answers by default.
    origin: Option<RecordId>,
    out: &'a mut Out<Python>,
}

impl HandlerCall<'_> {
    fn run(mut self, input: rpc::Input, content: NoteContent, mut disk: Disk) {
        let Settings {
            lab, environment, ..
        } = &self.ctx.setup;

        // The call consumes the input, so first extract what its note needs.
        let is_routine = match &input {
            rpc::Input::Message { kind: name, .. } | rpc::Input::Timeout { name, .. } => {
                lab.description.routine.contains(name)
            }
            _ => false,
        };
        let request = match &input {
            rpc::Input::Request {
                operation, args, ..
            } if lab.description.history.is_some() || needs_events(lab.description) => {
                Some(Rc::new(Request {
                    operation: operation.clone(),
                    args: args.clone(),
                }))
            }
            _ => None,
        };
        let is_start = matches!(input, rpc::Input::Start);

        // Call the handler. After a start, its memory comes from the disk.
        let before = self
            .state
            .memory
            .take()
            .unwrap_or_else(|| disk.contents.clone());
        self.state.steps += 1;
        let step = Call::Step(rpc::Step {
            environment: Environment {
                now_us: self.out.now_us(),
                ..environment.clone()
            },
            node: self.me,
            random: self.out.random(self.me, disk.starts, self.state.steps),
            input,
            memory: before.reference(),
            revision: before.revision,
        });
        let result = self.ctx.setup.call(&step, &before);
        let result = result.unwrap_or_else(failed_handler);

        // A handler that has failed may still have written to the disk and produced effects.
        let memory = result.memory.map(|update| before.updated(update));
        match (result.disk, &memory) {
            (DiskUpdate::InMemory, Ok(memory)) => disk.contents = memory.clone(),
            (DiskUpdate::Separate(update), _) => disk.contents = disk.contents.updated(update),
            _ => {}
        }
        let applied = result.effects.into_iter().try_for_each(|(line, effect)| {
            self.apply_effect(line, effect).map_err(|error| Failure {
                line,
                error: error.into(),
            })
        });

        // Keep the new memory, or crash the process if the handler or an effect has failed.
        let mut first = Note {
            request,
            ..new_note(result.line, content)
        };
        match applied.and(memory) {
            Ok(memory) => {
                first.is_progress =
                    !is_routine && (is_start || memory.fingerprint != before.fingerprint);
                if let Some(name) = &self.ctx.setup.band_variable {
                    self.state.band = values::variable_band(&self.ctx.setup, name, &memory);
                }
                if cut_views(lab.description).next().is_some() {
                    first.memory = Some(Box::new(memory.clone()));
                }
                self.state.memory = Some(memory);
            }
            Err(Failure { line, error }) => {
                self.out.crash(new_note(line, NoteContent::Error(error)))
            }
        }

        // Measurements and narration belong to the whole step, so they go on its last note.
        let last = self
            .out
            .effects
            .iter_mut()
            .rev()
            .find_map(|effect| effect.note.as_mut());
        let last = last.unwrap_or(&mut first);
        last.is_last = true;
        last.measured = result.measured.into();
        last.marks = resolve_marks(result.marks, self.origin);
        if lab.description.narrates && self.state.memory.is_some() {
            last.narration = Some(new_narration(result.narration));
        }

        disk.last_step = Some(Rc::new((step, before)));
        self.out.annotate_input(Some(first), Some(disk));
    }

    fn apply_effect(&mut self, line: u32, effect: Effect) -> Result<(), &'static str> {
        match effect {
            Effect::Send { to, kind, fields } => {
                self.check_rate_limit(to.len())?;
                let kind = intern(&kind);
                let origin = self.origin;
                let message = Rc::new(Message {
                    kind,
                    fields: fields.json,
                    line,
                    pickle: fields.pickle,
                    origin,
                });
                for receiver in to {
                    self.send(receiver, Rc::clone(&message));
                }
            }
            Effect::Timer {
                name,
                fields,
                min_us,
                max_us,
                restart,
            } => {
                self.check_rate_limit(1)?;
                let running = self.find_timer_slot(&name, &fields);
                if restart || running.is_none() {
                    let slot = match running {
                        Some(slot) => slot,
                        None => self.allocate_timer_slot()?,
                    };
                    let clock = self.ctx.setup.environment.clock(self.me);
                    self.out.arm(
                        self.timer(&name, slot),
                        clock.duration_us(min_us),
                        clock.duration_us(max_us),
                    );
                    self.state.timers[slot] = Some(Rc::new(RunningTimer {
                        name,
                        fields,
                        origin: self.origin,
                    }));
                }
            }
            Effect::Cancel { name, fields } => {
                if let Some(slot) = self.find_timer_slot(&name, &fields) {
                    self.out.disarm(self.timer(&name, slot));
                    self.state.timers[slot] = None;
                }
            }
            Effect::Deliver { value } => self
                .out
                .deliver(new_note(line, NoteContent::Value(value)), None),
            Effect::Reply {
                value,
                request,
                is_failure,
            } => {
                let note = new_note(line, NoteContent::Value(value));
                match self.take_pending_request(request) {
                    Some(id) => self.out.reply(id, Note { is_failure, ..note }),
                    // With no request left to answer, the value is recorded as a delivery.
                    None => self.out.deliver(note, None),
                }
            }
            Effect::Print { text } => self
                .out
                .local(new_note(line, NoteContent::Label(text)), None),
            Effect::State { value } => {
                self.state.role = values::role_of_state(&value);
                self.state.band = values::state_band(self.ctx.setup.lab.description, &value);
                self.out.state(new_note(line, NoteContent::Value(value)));
            }
        }
        Ok(())
    }

    /// Removes and returns the request that a reply answers. If the reply names none, that is the
    /// request that led to this step, or else the oldest one.
    fn take_pending_request(&mut self, named: Option<RecordId>) -> Option<RecordId> {
        let pending = &mut self.state.pending_requests;
        let position = named
            .or(self.origin)
            .and_then(|id| pending.binary_search(&id).ok());
        match position {
            Some(index) => pending.remove(index),
            None if named.is_none() => pending.pop_front(),
            None => None,
        }
    }

    /// Consecutive sends are one event, and only the first can have a note.
    fn send(&mut self, to: NodeId, message: Rc<Message>) {
        if self
            .out
            .effects
            .back()
            .is_some_and(|effect| matches!(effect.what, EffectKind::Send { .. }))
        {
            self.out.send(to, message);
        } else {
            let note = new_note(message.line, NoteContent::Nothing);
            self.out.send_with_note(to, message, note, None);
        }
    }

    fn check_rate_limit(&mut self, added: usize) -> Result<(), &'static str> {
        let second = self.out.now_us() / 1_000_000;
        let rate = &mut self.state.rate;
        if rate.second != second {
            *rate = EffectRate { second, count: 0 };
        }
        rate.count += added;
        if rate.count > RATE_MAX {
            return Err(
                "RuntimeError: a process is limited to 50,000 messages and timers per simulated \
                 second",
            );
        }
        Ok(())
    }

    fn find_timer_slot(&self, name: &str, fields: &rpc::KeywordArgs) -> Option<usize> {
        let is_same = |timer: &RunningTimer| timer.name == name && timer.fields.json == fields.json;
        self.state
            .timers
            .iter()
            .position(|timer| timer.as_deref().is_some_and(is_same))
    }

    fn allocate_timer_slot(&mut self) -> Result<usize, &'static str> {
        let timers = &mut self.state.timers;
        let slot = timers
            .iter()
            .position(Option::is_none)
            .unwrap_or(timers.len());
        timers.resize(timers.len().max(slot + 1), None);
        if slot < TIMERS_MAX {
            Ok(slot)
        } else {
            Err("RuntimeError: a process is limited to 10,000 running timers")
        }
    }

    fn timer(&self, name: &str, slot: usize) -> Timer {
        let listed = self
            .ctx
            .setup
            .lab
            .spec
            .timers
            .iter()
            .find(|timer| timer.name == name);
        Timer {
            name: listed.map_or(OTHER_TIMER, |timer| timer.name),
            slot,
        }
    }
}

/// The result of a handler that the interpreter could not finish.
fn failed_handler(failure: Failure) -> HandlerResult {
    HandlerResult {
        line: failure.line,
        effects: vec![],
        narration: vec![],
        measured: vec![],
        marks: vec![],
        disk: DiskUpdate::Unchanged,
        memory: Err(failure),
    }
}

/// `origin` is the request that led to the handler, if there is one.
fn resolve_marks(
    marks: Vec<Mark>,
    origin: Option<RecordId>,
) -> Box<[(MarkedRequests, ReplyStatus)]> {
    let resolve = |mark: Mark| {
        let requests = match mark.target {
            MarkTarget::Origin => MarkedRequests::One(origin?),
            MarkTarget::Request(id) => MarkedRequests::One(id),
            MarkTarget::Operation(name) => MarkedRequests::OfOperation(name),
        };
        Some((requests, ReplyStatus::succeeded_if(!mark.is_failure)))
    };
    marks.into_iter().filter_map(resolve).collect()
}

pub(crate) fn stored_process<'a>(process: &ProcessView<'a, Python>) -> StoredProcess<'a> {
    let memory = process.state.and_then(|state| state.memory.as_ref());
    StoredProcess {
        is_up: memory.is_some(),
        memory: memory.unwrap_or(&process.durable.contents),
    }
}
