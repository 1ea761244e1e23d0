//! The clock of a process, and how each event changes it.

use crate::spec::SPEC;
use borsh::BorshSerialize;
use lightcone_base::clock;
use lightcone_base::json::Payload;
use lightcone_lab_common::peers::{self, Vector};
use lightcone_protocol::{Context, Input, InvalidValue, Out, ProcessInfo, Protocol};
use lightcone_spec::{LabSpec, Values};
use lightcone_trace::NodeId;
use std::convert::Infallible;
use std::sync::Arc;

/// The vector clock protocol.
#[derive(Clone, Copy, Debug)]
pub struct VectorClocks;

/// The lab's settings.
#[derive(Clone, Debug)]
pub struct Setup {
    pub(crate) processes: usize,
    /// Initial clock of each process.
    pub(crate) clocks: Vec<Vector>,
    pub(crate) no_merge: bool,
    pub(crate) no_tick_on_receive: bool,
}

impl Setup {
    pub(crate) fn new(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        let processes = peers::group_size(values);
        Ok(Setup {
            processes,
            clocks: peers::initial_vectors(values, processes)?,
            no_merge: broken.contains(&"no-merge"),
            no_tick_on_receive: broken.contains(&"no-tick-on-receive"),
        })
    }
}

/// The clock before and after an event.
#[derive(Clone, Debug, BorshSerialize)]
pub struct ClockChange {
    pub(crate) before: Vector,
    pub(crate) after: Vector,
}

/// A payload with the sender's clock.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Message {
    pub(crate) payload: Payload,
    pub(crate) vector: Vector,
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
    pub(crate) fn tick(me: NodeId, clock: &[u32]) -> Vector {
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
        if !setup.no_tick_on_receive {
            next[usize::from(me)] += 1;
        }
        next.into()
    }
}

impl Protocol for VectorClocks {
    type Setup = Setup;
    type State = ();
    /// The clock is on disk, so a restarted process continues to count where it stopped.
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
                let change = ClockChange {
                    before,
                    after: Arc::clone(&after),
                };
                out.annotate_input(Some(change), Some(after));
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
