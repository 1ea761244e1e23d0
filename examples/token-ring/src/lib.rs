//! Mutual exclusion by a token on a ring (G. Le Lann, "Distributed systems – towards a formal
//! approach", IFIP Congress 1977, pp. 155–160).
//!
//! Processes share something that only one of them may use at a time: they enter its *critical
//! section* in turn. There is no server to ask. The processes form a ring, R1 → R2 → … → Rn → R1,
//! and one *token* goes round:
//!
//! 1. Only the process with the token may enter.
//! 2. A process with a waiting request enters once, and passes the token on when it leaves. So
//!    every process gets a turn in every round, and none starves.
//! 3. A process without a request passes the token on after a short rest.
//! 4. A process that waits too long raises an alarm. In the paper, this detects a lost token: the
//!    processes then elect one of them to make a new one.
//!
//! Here the token cannot get lost, so nobody needs to make a new one. It is on disk wherever it
//! rests, leaves that disk in the same instant in which it is sent, and travels over reliable FIFO
//! links. Requests wait on disk too. A crash only ends the critical section: the process still has
//! the token when it restarts.

mod checks;
mod scenarios;
mod spec;

use borsh::BorshSerialize;
use lightcone_core::base::json::JsonObject;
use lightcone_core::protocol::{
    BandFn, Context, Input, InvalidValue, LabFor, Out, Presentation, ProcessInfo, ProcessView,
    Protocol, RuleCheck,
};
use lightcone_core::spec::{LabSpec, Values};
use lightcone_core::trace::frame::{Band, Cell, Field, Highlight, Panel};
use lightcone_core::trace::{NodeId, RecordId, RecordKind};
use std::collections::VecDeque;

/// This lab's entry in a list of labs.
pub static LAB: LabFor<TokenRing> = LabFor::NEW;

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
    token_in_memory: bool,
}

/// The only message. It counts how often it was passed on.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Token {
    hop: u32,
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
    token: Option<u32>,
    /// The request whose critical section this process is in.
    inside: Option<RecordId>,
}

/// What is on a process's disk.
#[derive(Clone, Debug)]
pub struct Durable {
    token: Option<u32>,
    waiting: VecDeque<ClientRequest>,
    entered: u32,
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

impl Presentation for TokenRing {
    fn describe_message(_: &Context<Self>, token: &Token, data: &mut JsonObject) -> String {
        data.int("hop", token.hop);
        "token".into()
    }

    fn describe_note(
        _: &Context<Self>,
        _: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        match note {
            Note::Enters(request) => {
                data.int("request", *request);
                Some("enters".into())
            }
            Note::Leaves => Some("leaves".into()),
            Note::Alarm => Some("alarm: still no token".into()),
            _ => None,
        }
    }

    fn rule_for_event(
        ctx: &Context<Self>,
        _: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        let name = ctx.name(node);
        let text = match note {
            Note::Asks => format!("{name} stores the request on disk and waits for the token."),
            Note::Takes if ctx.setup.token_in_memory => {
                format!(
                    "Broken on purpose: {name} keeps the token only in memory, so a crash loses \
                     it."
                )
            }
            Note::Takes => {
                format!(
                    "{name} stores the token on disk. No other process can enter while it is \
                     there."
                )
            }
            Note::Enters(_) => format!("{name} has the token, and this is its oldest request."),
            Note::Leaves => format!(
                "{name}'s turn ends. It gets one turn per round, so it passes the token on."
            ),
            Note::Passes => format!(
                "{name} deletes the token from disk as it sends it, so there is only ever one."
            ),
            Note::Alarm => format!(
                "{name} has waited too long. In the paper, it would now regenerate the token."
            ),
        };
        Some((text, "Le Lann 1977"))
    }

    fn fields(_: &Context<Self>, _: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        let field = |name: &str, value: String| Field {
            name: name.into(),
            value,
        };
        vec![
            field("is", status_and_tone(process).0.into()),
            field("waiting", process.durable.waiting.len().to_string()),
        ]
    }

    const BAND: Option<BandFn<Self>> = Some(|_, _, process| {
        let (word, tone) = status_and_tone(process);
        tone.map(|tone| Band {
            word,
            tone,
            ..Band::default()
        })
    });

    fn panels(ctx: &Context<Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        let row = |(name, s): (&String, &ProcessView<'_, Self>)| {
            let highlight = if held_token(s).is_some() {
                Highlight::Own
            } else {
                Highlight::Plain
            };
            let waits = if s.durable.waiting.is_empty() {
                Highlight::Plain
            } else {
                Highlight::Held
            };
            let cells = vec![
                Cell::marked(status_and_tone(s).0, highlight),
                Cell::marked(s.durable.waiting.len().to_string(), waits),
                Cell::plain(s.durable.entered.to_string()),
            ];
            (name.clone(), cells)
        };
        vec![Panel::Table {
            title: "The ring".into(),
            says: "Who has the token and who is waiting. No process is marked while it is in \
                   transit."
                .into(),
            columns: ["is", "pending requests", "turns so far"]
                .map(String::from)
                .to_vec(),
            rows: ctx.names.iter().zip(processes).map(row).collect(),
        }]
    }

    fn checks(ctx: &Context<Self>) -> Vec<RuleCheck<Self>> {
        checks::all(ctx)
    }

    fn metrics(
        _: &Context<Self>,
        processes: &[ProcessView<'_, Self>],
        _now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let turns = processes.iter().map(|s| u64::from(s.durable.entered)).sum();
        vec![
            ("turns", turns),
            (
                "waiting",
                processes
                    .iter()
                    .map(|s| s.durable.waiting.len() as u64)
                    .sum(),
            ),
        ]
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

/// The process's token, if it has one: on disk, or in the broken variant in memory.
fn held_token(process: &ProcessView<'_, TokenRing>) -> Option<u32> {
    process
        .durable
        .token
        .or(process.state.and_then(|s| s.token))
}

/// What a process is doing in a few words, and the colour of its band.
fn status_and_tone(process: &ProcessView<'_, TokenRing>) -> (&'static str, Option<u8>) {
    match (held_token(process), process.state) {
        (
            Some(_),
            Some(State {
                inside: Some(_), ..
            }),
        ) => ("inside", Some(2)),
        (Some(_), None) => ("down, with the token", Some(0)),
        (Some(_), Some(_)) => ("has the token", Some(0)),
        (None, _) if !process.durable.waiting.is_empty() => ("waits", Some(3)),
        (None, state) => (if state.is_some() { "outside" } else { "down" }, None),
    }
}
