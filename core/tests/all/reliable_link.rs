//! The reliable link layer delivers messages exactly once and in order, despite link and process
//! faults.

use lightcone_core::base::json::JsonObject;
use lightcone_core::engine::Run;
use lightcone_core::engine::explore::{random_scenario, run_and_settle};
use lightcone_core::protocol::{
    Context, Input, InvalidValue, Lab, Out, Presentation, ProcessInfo, Protocol,
};
use lightcone_core::spec::{LabSpec, Operation, Param, ParamType, Setup, Values};
use lightcone_core::trace::{NodeId, RecordKind};
use lightcone_protocol::LabFor;
use std::collections::BTreeMap;

/// A protocol that only sends a number to another process.
#[derive(Clone, Copy, Debug)]
struct Pipe;

static ARGS: [Param; 1] = [Param::required("to", ParamType::Node(&[]), "Receiver.")];
static OPERATIONS: [Operation; 1] = [Operation {
    name: "send",
    at: &[],
    args: &ARGS,
    says: "Sends.",
}];
static SPEC: LabSpec = LabSpec {
    id: "pipe",
    title: "Pipe",
    says: "Sends.",
    operations: &OPERATIONS,
    ..LabSpec::EMPTY
};
static LAB: LabFor<Pipe> = LabFor::NEW;

impl Protocol for Pipe {
    type Setup = ();
    type State = ();
    type Durable = ();
    type Write = ();
    type Message = ();
    type Timer = std::convert::Infallible;
    type Request = NodeId;
    type Note = ();

    fn spec() -> &'static LabSpec {
        &SPEC
    }

    fn setup(_: Values<'_>, _: &[&'static str]) -> Result<(), InvalidValue> {
        Ok(())
    }

    fn processes((): &()) -> Vec<ProcessInfo> {
        (1..=4)
            .map(|i| ProcessInfo {
                name: format!("P{i}"),
                role: "process",
            })
            .collect()
    }

    fn request(
        _: &Context<Self>,
        node: NodeId,
        _: &str,
        args: Values<'_>,
    ) -> Result<NodeId, InvalidValue> {
        if args.node("to") == node {
            Err(InvalidValue::new("to", "not to itself"))
        } else {
            Ok(args.node("to"))
        }
    }

    fn reliable_links((): &()) -> bool {
        true
    }

    fn format(_: &Context<Self>, _: NodeId) {}

    fn write((): &mut (), (): ()) {}

    fn boot(_: &Context<Self>, _: NodeId, (): &(), _: &mut Out<Self>) {}

    fn step(
        _: &Context<Self>,
        _: NodeId,
        (): &mut (),
        (): &(),
        input: Input<'_, Self>,
        out: &mut Out<Self>,
    ) {
        if let Input::Request { request, .. } = input {
            out.send(*request, ());
        }
    }
}

impl Presentation for Pipe {
    fn describe_message(_: &Context<Self>, (): &(), _: &mut JsonObject) -> String {
        "drop in the pipe".into()
    }
}

/// The sequence numbers delivered on each link.
fn delivered_sequence_numbers(run: &Run) -> BTreeMap<(NodeId, NodeId), Vec<u32>> {
    let mut links: BTreeMap<_, Vec<u32>> = BTreeMap::new();
    for record in run
        .trace()
        .records
        .iter_from(0)
        .filter(|r| r.kind == RecordKind::Receive)
    {
        let message = run.trace().message(record.message);
        assert_eq!(
            record.cause, message.send,
            "the cause of a hand-up is the protocol's send"
        );
        links
            .entry((message.from, message.to))
            .or_default()
            .push(message.n);
    }
    links
}

#[test]
fn every_message_is_delivered_exactly_once_and_in_order() {
    let mut messages = 0;
    let mut resent = 0;
    let mut lost = 0;
    for seed in 0..crate::common::scaled_cases(600) {
        let scenario = random_scenario(&LAB as &dyn Lab, &Setup::default(), seed);
        let run = run_and_settle(scenario);
        let links = delivered_sequence_numbers(&run);
        for (link, numbers) in &links {
            let expected: Vec<u32> = (1..=numbers.len() as u32).collect();
            assert_eq!(
                *numbers, expected,
                "seed {seed}, link {link:?}: in order, without gaps or doubles"
            );
        }
        let total: usize = links.values().map(Vec::len).sum();
        assert_eq!(
            total,
            run.trace().messages.len(),
            "seed {seed}: everything that was sent arrives in the end"
        );
        messages += total;
        for (id, record) in run.trace().iter() {
            if record.kind == RecordKind::Link {
                assert!(
                    run.trace().vector(record).is_none(),
                    "seed {seed}: frames of the layer have no stamp"
                );
                resent += usize::from(
                    ["resends frame", "duplicate frame"]
                        .iter()
                        .any(|s| run.label(id).starts_with(s)),
                );
            }
            if record.kind == RecordKind::Drop {
                assert!(
                    run.data(id).contains("\"layer\":\"link\""),
                    "seed {seed}: what is lost is a frame"
                );
                lost += 1;
            }
        }
    }
    println!("{messages} messages, {lost} frames lost, {resent} sent again or come again");
    assert!(messages > 0 && resent > 0 && lost > 0);
}
