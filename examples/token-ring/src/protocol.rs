//! The token, the state of a process, and its handlers.

use crate::spec;
use borsh::BorshSerialize;
use lightcone_core::protocol::{Context, Input, InvalidValue, Out, ProcessInfo, Protocol};
use lightcone_core::spec::{LabSpec, Values};
use lightcone_core::trace::{NodeId, RecordId};
use std::collections::VecDeque;

/// How long a request waits before the alarm, in microseconds: many rounds of a ring that works.
const ALARM_US: u64 = 5_000_000;

#[derive(Clone, Copy, Debug, BorshSerialize)]
pub struct TokenRing;

type Ctx = Context<TokenRing>;
type Effects = Out<TokenRing>;

#[derive(Clone, Debug)]
pub struct Setup {
    processes: usize,
    rest_us: u64,
    two_tokens: bool,
    pub(crate) token_in_memory: bool,
}

/// The only message. It counts how often it was passed on.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Token {
    pub(crate) hop: u32,
}

/// A request that waits: its record, and how long it wants to be inside.
#[derive(Clone, Copy, Debug)]
pub struct ClientRequest {
    id: RecordId,
    duration_us: u64,
}

/// What a process holds in memory.
#[derive(Clone, Debug)]
pub struct State {
    pub(crate) token: Option<u32>,
    /// The request whose critical section this process is in.
    pub(crate) inside: Option<RecordId>,
}

/// What is on a process's disk.
#[derive(Clone, Debug)]
pub struct Durable {
    pub(crate) token: Option<u32>,
    pub(crate) waiting: VecDeque<ClientRequest>,
    pub(crate) entered: u32,
}

/// A change of what is on disk.
#[derive(Clone, Debug)]
pub enum Write {
    Ask(ClientRequest),
    Take(u32),
    Enter,
    Pass,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// The critical section is over.
    Leave,
    /// The token has rested where nobody needs it.
    Rest,
    /// A request has waited too long.
    Alarm,
}

/// What the protocol says about an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    Asks,
    Takes,
    /// The critical section begins, for this request.
    Enters(RecordId),
    /// The critical section is over; this answers the request.
    Leaves,
    Passes,
    Alarm,
}

impl Protocol for TokenRing {
    type Setup = Setup;
    type State = State;
    type Durable = Durable;
    type Write = Write;
    type Message = Token;
    type Timer = Timer;
    /// The length of the critical section in microseconds. There is only one operation.
    type Request = u64;
    type Note = Note;

    fn spec() -> &'static LabSpec {
        &spec::SPEC
    }

    fn setup(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        Ok(Setup {
            processes: values.count("processes"),
            rest_us: values.int("rest_ms"),
            two_tokens: broken.contains(&"two-tokens"),
            token_in_memory: broken.contains(&"token-in-memory"),
        })
    }

    fn processes(setup: &Setup) -> Vec<ProcessInfo> {
        (1..=setup.processes)
            .map(|i| ProcessInfo {
                name: format!("R{i}"),
                role: "process",
            })
            .collect()
    }

    fn request(
        _: &Context<Self>,
        _: NodeId,
        _: &str,
        args: Values<'_>,
    ) -> Result<u64, InvalidValue> {
        Ok(args.int("for_ms"))
    }

    fn format(ctx: &Context<Self>, me: NodeId) -> Durable {
        let second = ctx.setup.two_tokens && usize::from(me) == ctx.processes() / 2;
        Durable {
            token: (me == 0 || second).then_some(0),
            waiting: VecDeque::new(),
            entered: 0,
        }
    }

    fn write(durable: &mut Durable, write: Write) {
        match write {
            Write::Ask(request) => durable.waiting.push_back(request),
            Write::Take(hop) => durable.token = Some(hop),
            Write::Enter => {
                durable.waiting.pop_front();
                durable.entered += 1;
            }
            Write::Pass => durable.token = None,
        }
    }

    fn boot(ctx: &Context<Self>, _: NodeId, durable: &Durable, out: &mut Out<Self>) -> State {
        let mut state = State {
            token: durable.token,
            inside: None,
        };
        if state.token.is_some() {
            use_token(ctx, &mut state, durable, out);
        } else if !durable.waiting.is_empty() {
            out.arm(Timer::Alarm, ALARM_US, ALARM_US);
        }
        state
    }

    fn step(
        ctx: &Context<Self>,
        me: NodeId,
        state: &mut State,
        durable: &Durable,
        input: Input<'_, Self>,
        out: &mut Out<Self>,
    ) {
        match input {
            Input::Request { id, request } => on_request(
                state,
                durable,
                ClientRequest {
                    id,
                    duration_us: *request,
                },
                out,
            ),
            Input::Message { message, .. } => on_token(ctx, me, state, durable, message.hop, out),
            Input::Timeout(Timer::Leave) => leave(ctx, me, state, durable, out),
            Input::Timeout(Timer::Rest) => pass_token(ctx, me, state, out),
            Input::Timeout(Timer::Alarm) => out.annotate_input(Some(Note::Alarm), None),
        }
    }

    fn reliable_links(_: &Setup) -> bool {
        true
    }

    fn is_periodic(timer: Timer) -> bool {
        timer == Timer::Rest
    }

    fn timer_name(timer: Timer) -> &'static str {
        match timer {
            Timer::Leave => "leave",
            Timer::Rest => "rest",
            Timer::Alarm => "alarm",
        }
    }
}

/// A request: it waits on disk, unless the token rests here.
fn on_request(state: &mut State, durable: &Durable, request: ClientRequest, out: &mut Effects) {
    out.annotate_input(Some(Note::Asks), Some(Write::Ask(request)));
    if state.inside.is_none() && state.token.is_some() {
        out.disarm(Timer::Rest);
        enter(state, request, out);
    } else if state.inside.is_none() && durable.waiting.is_empty() {
        out.arm(Timer::Alarm, ALARM_US, ALARM_US);
    }
}

/// Handles the arrival of the token.
fn on_token(
    ctx: &Ctx,
    me: NodeId,
    state: &mut State,
    durable: &Durable,
    hop: u32,
    out: &mut Effects,
) {
    if state.token.is_some() {
        // Only the switch `two-tokens` creates a second token. Pass it on at once.
        return out.send(successor(ctx, me), Token { hop: hop + 1 });
    }
    out.annotate_input(
        Some(Note::Takes),
        (!ctx.setup.token_in_memory).then_some(Write::Take(hop)),
    );
    state.token = Some(hop);
    use_token(ctx, state, durable, out);
}

/// Serves the oldest waiting request, or lets the token rest if there is none.
fn use_token(ctx: &Ctx, state: &mut State, durable: &Durable, out: &mut Effects) {
    match durable.waiting.front() {
        Some(first) => enter(state, *first, out),
        None => out.arm(Timer::Rest, ctx.setup.rest_us, ctx.setup.rest_us),
    }
}

fn enter(state: &mut State, request: ClientRequest, out: &mut Effects) {
    state.inside = Some(request.id);
    out.disarm(Timer::Alarm);
    out.deliver(Note::Enters(request.id), Some(Write::Enter));
    out.arm(Timer::Leave, request.duration_us, request.duration_us);
}

/// Leaves the critical section and passes the token on.
fn leave(ctx: &Ctx, me: NodeId, state: &mut State, durable: &Durable, out: &mut Effects) {
    let request = state
        .inside
        .take()
        .expect("the leave timer runs only inside the critical section");
    out.reply(request, Note::Leaves);
    if !durable.waiting.is_empty() {
        out.arm(Timer::Alarm, ALARM_US, ALARM_US);
    }
    pass_token(ctx, me, state, out);
}

fn pass_token(ctx: &Ctx, me: NodeId, state: &mut State, out: &mut Effects) {
    let hop = state
        .token
        .take()
        .expect("only the holder passes the token on")
        + 1;
    out.send_with_note(
        successor(ctx, me),
        Token { hop },
        Note::Passes,
        Some(Write::Pass),
    );
}

fn successor(ctx: &Ctx, me: NodeId) -> NodeId {
    (me + 1) % ctx.processes() as NodeId
}
