//! A toy protocol for testing the simulator.

use lightcone_core::base::json::JsonObject;
use lightcone_core::protocol::{
    Context, Input, InvalidValue, Out, Presentation, ProcessInfo, ProcessView, Protocol,
};
use lightcone_core::spec::{LabSpec, Operation, Param, ParamType, TimerSpec, Values};
use lightcone_core::trace::frame::Field;
use lightcone_core::trace::{NodeId, RecordKind};
use lightcone_protocol::LabFor;

/// Three processes that only carry out requests.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Toy;

#[derive(Clone, Debug)]
pub(crate) enum ToyRequest {
    /// State, send, persist, multicast, local event, reply: a step of many effects.
    Burst,
    Arm(u64),
    Ping(NodeId, String),
}

const TO_PARAM: Param = Param::required("to", ParamType::Node(&[]), "");
const TEXT_PARAM: Param = Param::new("says", ParamType::Text { max_bytes: 20 }, "\"ping\"", "");
const DELAY_PARAM: Param = Param::new(
    "in_ms",
    ParamType::Millis {
        min_us: 1,
        max_us: 1 << 40,
    },
    "10",
    "",
);
static PING_PARAMS: [Param; 2] = [TO_PARAM, TEXT_PARAM];
static ARM_PARAMS: [Param; 1] = [DELAY_PARAM];

static OPERATIONS: [Operation; 3] = [
    Operation {
        name: "burst",
        at: &[],
        args: &[],
        says: "",
    },
    Operation {
        name: "arm",
        at: &[],
        args: &ARM_PARAMS,
        says: "",
    },
    Operation {
        name: "ping",
        at: &[],
        args: &PING_PARAMS,
        says: "",
    },
];

static SPEC: LabSpec = LabSpec {
    id: "toy",
    title: "Toy",
    operations: &OPERATIONS,
    timers: &[TimerSpec::new("tick", "It ticks.", "a clock")],
    ..LabSpec::EMPTY
};

pub(crate) static LAB: LabFor<Toy> = LabFor::NEW;

impl Protocol for Toy {
    type Setup = ();
    type State = u32;
    type Durable = u32;
    type Write = u32;
    type Message = String;
    type Timer = ();
    type Request = ToyRequest;
    type Note = String;

    fn spec() -> &'static LabSpec {
        &SPEC
    }

    fn setup(_: Values<'_>, _: &[&'static str]) -> Result<(), InvalidValue> {
        Ok(())
    }

    fn processes((): &()) -> Vec<ProcessInfo> {
        (1..=3)
            .map(|i| ProcessInfo {
                name: format!("P{i}"),
                role: "process",
            })
            .collect()
    }

    fn request(
        _: &Context<Self>,
        _: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<ToyRequest, InvalidValue> {
        Ok(match operation {
            "burst" => ToyRequest::Burst,
            "arm" => ToyRequest::Arm(args.int("in_ms")),
            _ => ToyRequest::Ping(args.node("to"), args.text("says")),
        })
    }

    fn format(_: &Context<Self>, _: NodeId) -> u32 {
        0
    }

    fn write(durable: &mut u32, write: u32) {
        *durable += write;
    }

    /// Each boot adds 1 to the value on disk, and each persisted step adds 100.
    fn boot(_: &Context<Self>, _: NodeId, durable: &u32, out: &mut Out<Self>) -> u32 {
        out.annotate_input(Some(format!("disk {durable}")), Some(1));
        *durable
    }

    fn step(
        ctx: &Context<Self>,
        me: NodeId,
        _: &mut u32,
        _: &u32,
        input: Input<'_, Self>,
        out: &mut Out<Self>,
    ) {
        let others = || (0..ctx.processes() as NodeId).filter(|n| *n != me);
        match input {
            Input::Message { message, .. } if message == "disarm" => out.disarm(()),
            Input::Message { message, .. } if message == "arm" => out.arm((), 50_000, 50_000),
            Input::Message { message, .. } => out.state(format!("got {message}")),
            Input::Timeout(()) => out.state("tick".into()),
            Input::Request { id, request } => match request {
                ToyRequest::Burst => {
                    out.state("first".into());
                    out.send(
                        others()
                            .next()
                            .expect("the toy protocol has three processes"),
                        "one".into(),
                    );
                    out.persist("kept".into(), 100);
                    others().for_each(|to| out.send(to, "two".into()));
                    out.local("last".into(), None);
                    out.reply(id, "done".into());
                }
                ToyRequest::Arm(us) => out.arm((), *us, *us),
                ToyRequest::Ping(to, text) => out.send(*to, text.clone()),
            },
        }
    }

    fn timer_name((): ()) -> &'static str {
        "tick"
    }
}

impl Presentation for Toy {
    fn describe_message(_: &Context<Self>, message: &String, _: &mut JsonObject) -> String {
        message.clone()
    }

    fn describe_note(
        _: &Context<Self>,
        _: RecordKind,
        note: &String,
        _: &mut JsonObject,
    ) -> Option<String> {
        Some(note.clone())
    }

    fn fields(_: &Context<Self>, _: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        vec![Field {
            name: "disk".into(),
            value: process.durable.to_string(),
        }]
    }
}
