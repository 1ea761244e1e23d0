//! How a run is shown and explained.

mod cards;
mod episodes;
mod explain;
mod hints;
pub(crate) mod labels;
pub(crate) mod panels;
mod reasons;
mod traffic;

use crate::checks;
use crate::protocol::{ArrivalResult, CausalMulticast, Ctx, Disk, EventKind, Message, Note};
use lightcone_base::clock;
use lightcone_base::json::JsonObject;
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, DiagramHints, LaneRequest, MessageFacts, NoteFacts, PastSearch, Presentation,
    ProcessView, RuleCheck, ScriptProfile, TracePrefix, TrafficRequest,
};
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Band, Field, Panel};
use lightcone_trace::{NodeId, RecordKind};
use std::sync::Arc;

impl Presentation for CausalMulticast {
    const SCRIPT_PROFILE: ScriptProfile = crate::spec::PROFILE;

    fn describe_message(ctx: &Ctx, message: &Arc<Message>, data: &mut JsonObject) -> String {
        labels::add_message_fields(ctx, message, data);
        if ctx.is_for_sentence {
            labels::payload_label(message, Quoting::On)
        } else {
            labels::short_label(message)
        }
    }

    fn message_facts(message: &Arc<Message>) -> MessageFacts {
        MessageFacts {
            name: Some(match message.direct_number {
                None => "Multicast",
                Some(_) => "Message",
            }),
            item: message.multicast_id(),
            ..MessageFacts::PLAIN
        }
    }

    fn message_payloads(_ctx: &Ctx, message: &Arc<Message>) -> Vec<String> {
        vec![message.payload.display_text()]
    }

    fn describe_note(
        ctx: &Ctx,
        _kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, note, data, Quoting::of(ctx))
    }

    fn note_facts(note: &Note) -> NoteFacts<'_> {
        NoteFacts {
            own_clock: Some((&note.before, &note.after)),
            delivered_item: match &note.event {
                EventKind::Delivered(message, _) => message.multicast_id(),
                _ => None,
            },
            discards_item: matches!(note.event, EventKind::Received(_, ArrivalResult::Duplicate)),
            ..NoteFacts::PLAIN
        }
    }

    fn rule_for_event(
        ctx: &Ctx,
        _kind: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        Some((
            reasons::rule_for_event(ctx, node, note),
            "Birman, Schiper and Stephenson 1991, §5.1",
        ))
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

    fn fields(_ctx: &Ctx, _me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        vec![
            Field::new(
                "multicasts delivered, V",
                clock::format_vector(&process.durable.vector),
            ),
            Field::new("held", process.durable.buffer.len().to_string()),
        ]
    }

    const BAND: Option<BandFn<Self>> = Some(|_, _, processes| {
        let held = processes.durable.buffer.len() as u32;
        (held > 0).then_some(Band {
            word: "holds",
            number: Some(held),
            tone: 3,
            ..Band::default()
        })
    });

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
        _ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        _now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let sum = |metric: fn(&Disk) -> u64| processes.iter().map(|s| metric(s.durable)).sum();
        vec![
            ("deliveries", sum(|disk| disk.delivered.len() as u64)),
            ("messages_held", sum(|disk| disk.held_count)),
            ("held_now", sum(|disk| disk.buffer.len() as u64)),
        ]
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
