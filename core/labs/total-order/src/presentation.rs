//! Connects the lab's labels, panels, checks and metrics to the engine.

mod cards;
mod episodes;
mod explain;
mod hints;
pub(crate) mod labels;
pub(crate) mod panels;
mod reasons;
mod traffic;

use crate::checks;
use crate::protocol::{Ctx, Durable, Message, Note, TotalOrder, account};
use lightcone_base::json::JsonObject;
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, DiagramHints, LaneRequest, MessageFacts, NoteFacts, PastSearch, Presentation,
    ProcessView, RuleCheck, ScriptProfile, TracePrefix, TrafficRequest,
};
use lightcone_spec::Value;
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Field, Panel};
use lightcone_trace::{NodeId, RecordKind};

impl Presentation for TotalOrder {
    const SCRIPT_PROFILE: ScriptProfile = crate::spec::PROFILE;

    fn random_argument(
        _ctx: &Ctx,
        _operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        (param == "payload").then(|| Value::Json(account::random_payload(bits)))
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data, Quoting::of(ctx))
    }

    fn message_facts(message: &Message) -> MessageFacts {
        MessageFacts {
            kind: match message {
                Message::Multicast(_) => "multicast",
                Message::Ack { .. } => "acknowledgement",
                Message::Plain { .. } => "plain message",
                Message::Order { .. } => "order message",
            },
            name: Some(match message {
                Message::Multicast(_) => "Multicast",
                Message::Ack { .. } => "Ack",
                Message::Order { .. } => "Order",
                Message::Plain { .. } => "Message",
            }),
            item: match message {
                Message::Multicast(message) => Some((message.origin, message.seq.into())),
                Message::Ack { .. } | Message::Plain { .. } | Message::Order { .. } => None,
            },
            ..MessageFacts::PLAIN
        }
    }

    fn message_payloads(_ctx: &Ctx, message: &Message) -> Vec<String> {
        match message {
            Message::Multicast(multicast) => vec![multicast.payload.display_text()],
            Message::Plain { payload, .. } => vec![payload.display_text()],
            Message::Ack { .. } | Message::Order { .. } => Vec::new(),
        }
    }

    fn describe_note(
        ctx: &Ctx,
        kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, kind, note, data)
    }

    fn note_facts(note: &Note) -> NoteFacts<'_> {
        let (before, after) = note.clock();
        NoteFacts {
            own_clock: Some((std::slice::from_ref(before), std::slice::from_ref(after))),
            delivered_item: match note {
                Note::Deliver { message, .. } => Some((message.origin, message.seq.into())),
                _ => None,
            },
            ..NoteFacts::PLAIN
        }
    }

    fn rule_for_event(
        ctx: &Ctx,
        kind: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        reasons::rule_for_event(ctx, kind, node, note)
    }

    fn explain_event(past: &PastSearch<'_, Self>) -> Option<Explanation> {
        explain::explain_event(past)
    }

    fn explain_panel_item(
        past: &PastSearch<'_, Self>,
        processes: &[ProcessView<'_, Self>],
        question: Question,
    ) -> Option<Explanation> {
        explain::explain_panel_item(past, processes, question)
    }

    fn fields(ctx: &Ctx, me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        panels::fields(ctx, me, process)
    }

    const BAND: Option<BandFn<Self>> = Some(|_, _, processes| panels::band(processes.durable));

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx.processes())))
    }

    fn cards(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Option<Cards> {
        Some(cards::cards(prefix, processes))
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::views(prefix, processes)
    }

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::all(ctx)
    }

    fn metrics(
        ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        _now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let sum = |metric: fn(&Durable) -> u32| {
            processes.iter().map(|s| u64::from(metric(s.durable))).sum()
        };
        let mut metrics = vec![
            ("multicasts", sum(|d| d.sent_count)),
            ("acknowledgements", sum(|d| d.ack_count)),
            ("deliveries", sum(|d| d.delivered_count)),
            ("held", sum(|d| d.queue.len() as u32)),
        ];
        if ctx.setup.sequencer {
            let panels::MessageCounts {
                multicasts,
                orders,
                acks,
            } = panels::message_counts(processes);
            metrics.extend([
                ("messages_with_sequencer", multicasts + orders),
                ("messages_with_lamport", multicasts + acks),
            ]);
        }
        metrics
    }

    fn traffic_pattern(
        _ctx: &Ctx,
        _processes: &[ProcessView<'_, Self>],
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        Some(traffic::pattern(running, turn))
    }

    fn lane_requests(_process: &ProcessView<'_, Self>) -> Vec<LaneRequest> {
        vec![LaneRequest::new("Multicast", "multicast")]
    }
}
