//! Vector clocks (Fidge 1988; Mattern 1989).
//!
//! Each of n processes keeps a vector of n counters. Process i increments component i at every
//! local event, send and receive. A message carries the sender's vector. The receiver first takes
//! the component-wise maximum of the two vectors, then increments its own component. Event a
//! happened before event b if and only if V(a) < V(b).
//!
//! Clocks may start above zero, for exercises that begin mid-run. A message from a process to
//! itself is an ordinary send and receive.
//!
//! The vector is written to disk atomically with each event, so it stays accurate across crashes.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod checks;
mod episodes;
mod explain;
mod from_log;
mod hints;
mod labels;
mod note;
mod panels;
mod reasons;
mod scenarios;
mod script;
mod setup;
mod spec;

use borsh::BorshSerialize;
use lightcone_base::clock;
use lightcone_base::json::{JsonObject, Payload};
use lightcone_lab_common::peers::{self, Vector};
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    Capabilities, Context, DiagramHints, Extensions, Input, InvalidValue, LabFor, Out, PastSearch,
    Presentation, ProcessInfo, ProcessView, Protocol, RuleCheck, ScriptProfile,
};
use lightcone_spec::{LabSpec, Value, Values};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Field, Panel};
use lightcone_trace::{NodeId, RecordKind};
pub use note::ClockChange;
pub use setup::Setup;
use spec::SPEC;
use std::convert::Infallible;
use std::sync::Arc;

/// The vector clock protocol.
#[derive(Clone, Copy, Debug)]
pub struct VectorClocks;

/// This lab's entry in the list of labs.
pub static LAB: LabFor<VectorClocks> = LabFor::with(Capabilities {
    log: Some(from_log::scenario_json),
    drawing: true,
    ..Capabilities::NONE
});

/// A payload with the sender's clock.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Message {
    payload: Payload,
    vector: Vector,
}

/// A user's request to a process.
#[derive(Clone, Debug)]
pub enum Request {
    Local,
    Send(NodeId, Payload),
    /// Sends to several processes as one event.
    Multicast(Vec<NodeId>, Payload),
}

impl VectorClocks {
    /// Increments the process's own component.
    fn tick(me: NodeId, clock: &[u32]) -> Vector {
        let mut next = clock.to_vec();
        next[usize::from(me)] += 1;
        next.into()
    }

    /// Merges the message's clock, then increments the process's own component.
    fn merge_and_tick(setup: &Setup, me: NodeId, clock: &[u32], message: &[u32]) -> Vector {
        let mut next = clock.to_vec();
        if !setup.no_merge {
            clock::merge(&mut next, message);
        }
        next[usize::from(me)] += u32::from(!setup.no_tick_on_receive);
        next.into()
    }
}

impl Protocol for VectorClocks {
    type Setup = Setup;
    type State = ();
    type Durable = Vector;
    type Write = Vector;
    type Message = Message;
    type Timer = Infallible;
    type Request = Request;
    type Note = ClockChange;

    fn spec() -> &'static LabSpec {
        &SPEC
    }

    fn setup(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        Setup::new(values, broken)
    }

    fn processes(setup: &Setup) -> Vec<ProcessInfo> {
        peers::processes(setup.processes)
    }

    fn request(
        ctx: &Context<Self>,
        node: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<Request, InvalidValue> {
        match operation {
            "local" => Ok(Request::Local),
            "send" => Ok(Request::Send(args.node("to"), args.json("message"))),
            "multicast" => Ok(Request::Multicast(
                peers::parse_receivers(ctx, node, &args.json("to"))?,
                args.json("message"),
            )),
            other => unreachable!("{other} is not one of the lab's operations"),
        }
    }

    fn format(ctx: &Context<Self>, me: NodeId) -> Vector {
        Arc::clone(&ctx.setup.clocks[usize::from(me)])
    }

    fn write(durable: &mut Vector, write: Vector) {
        *durable = write;
    }

    fn boot(_ctx: &Context<Self>, _me: NodeId, _durable: &Vector, _out: &mut Out<Self>) {}

    fn step(
        ctx: &Context<Self>,
        me: NodeId,
        _state: &mut (),
        durable: &Vector,
        input: Input<'_, Self>,
        out: &mut Out<Self>,
    ) {
        let before = Arc::clone(durable);
        match input {
            Input::Message { message, .. } => {
                let after = Self::merge_and_tick(&ctx.setup, me, &before, &message.vector);
                out.annotate_input(
                    Some(ClockChange {
                        before,
                        after: Arc::clone(&after),
                    }),
                    Some(after),
                );
            }
            Input::Request { request, .. } => {
                let after = Self::tick(me, &before);
                let change = ClockChange {
                    before,
                    after: Arc::clone(&after),
                };
                match request {
                    Request::Local => out.local(change, Some(after)),
                    Request::Send(to, payload) => {
                        let message = Message {
                            payload: payload.clone(),
                            vector: Arc::clone(&after),
                        };
                        out.send_with_note(*to, message, change, Some(after));
                    }
                    Request::Multicast(to, payload) => multicast(to, payload, change, out),
                }
            }
        }
    }
}

/// Offsets the simulator's stamp by the merged initial clocks of `node` and of all processes in the
/// event's past.
fn offset_stamp(ctx: &Context<VectorClocks>, node: NodeId, stamp: Vec<u32>) -> Vec<u32> {
    let known = stamp
        .iter()
        .enumerate()
        .filter(|(j, count)| **count > 0 || *j == usize::from(node));
    let known: Vec<&Vector> = known.map(|(j, _)| &ctx.setup.clocks[j]).collect();
    let at_start = |k: usize| known.iter().map(|clock| clock[k]).max().unwrap_or(0);
    stamp
        .iter()
        .enumerate()
        .map(|(k, count)| at_start(k) + count)
        .collect()
}

impl Presentation for VectorClocks {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    const EXTENSIONS: Extensions<Self> = Extensions {
        offset_stamp,
        ..Extensions::NONE
    };

    fn random_argument(
        _ctx: &Context<Self>,
        operation: &'static str,
        param: &'static str,
        _bits: u64,
    ) -> Option<Value> {
        let to_all = (operation, param) == ("multicast", "to");
        to_all
            .then(|| Payload::from_json("[]").ok().map(Value::Json))
            .flatten()
    }

    fn describe_message(ctx: &Context<Self>, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data)
    }

    fn quoted_label(_ctx: &Context<Self>, message: &Message) -> Option<String> {
        labels::quoted_label(message)
    }

    fn message_name(_message: &Self::Message) -> &'static str {
        "Message"
    }

    fn message_payloads(_ctx: &Context<Self>, message: &Self::Message) -> Vec<String> {
        vec![message.payload.display_text()]
    }

    fn describe_note(
        ctx: &Context<Self>,
        kind: RecordKind,
        note: &ClockChange,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, kind, note, data)
    }

    fn own_clock(note: &ClockChange) -> Option<(&[u32], &[u32])> {
        Some((&note.before, &note.after))
    }

    fn rule_for_event(
        ctx: &Context<Self>,
        kind: RecordKind,
        node: NodeId,
        _note: &ClockChange,
    ) -> Option<(String, &'static str)> {
        reasons::rule_for_event(ctx, kind, node)
    }

    fn explain_panel_item(
        past: &PastSearch<'_, Self>,
        processes: &[ProcessView<'_, Self>],
        question: Question,
    ) -> Option<Explanation> {
        explain::explain_panel_item(past, processes, question)
    }

    fn fields(_ctx: &Context<Self>, _me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        vec![Field::new("clock", clock::format_vector(process.durable))]
    }

    fn diagram_hints(_ctx: &Context<Self>) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints))
    }

    fn narrator(ctx: &Context<Self>) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx.processes())))
    }

    fn panels(ctx: &Context<Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::panels(ctx, processes)
    }

    const PROCESS_LIST_ARGS: &[&str] = &["to"];

    fn checks(_ctx: &Context<Self>) -> Vec<RuleCheck<Self>> {
        vec![RuleCheck::new(
            "clock-matches-causality",
            checks::ClockMatchesCausality,
        )]
    }

    fn metrics(
        ctx: &Context<Self>,
        processes: &[ProcessView<'_, Self>],
        _now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let own = |(i, s): (usize, &ProcessView<'_, Self>)| {
            u64::from(s.durable[i] - ctx.setup.clocks[i][i])
        };
        vec![(
            "events_counted",
            processes.iter().enumerate().map(own).sum(),
        )]
    }

    lightcone_protocol::former_hooks!(rule_for_event, explain_panel_item, checks);
}

fn multicast(to: &[NodeId], payload: &Payload, change: ClockChange, out: &mut Out<VectorClocks>) {
    let after = Arc::clone(&change.after);
    let message = Message {
        payload: payload.clone(),
        vector: Arc::clone(&after),
    };
    match to.split_first() {
        Some((first, rest)) => peers::send_to_all(*first, rest, message, change, Some(after), out),
        // A multicast without recipients still counts as an event.
        None => out.local(change, Some(after)),
    }
}
