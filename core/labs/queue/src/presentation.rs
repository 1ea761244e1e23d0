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
use crate::protocol::note::ReplyNote;
use crate::protocol::{Ctx, Message, Note, Queue};
use crate::spec::{script, situations};
use lightcone_base::json::JsonObject;
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, DiagramHints, Extensions, LaneRequest, MessageFacts, Meter, NoteFacts, PastSearch,
    Presentation, ProcessView, ReplyStatus, RuleCheck, ScriptProfile, Situation, TracePrefix,
    TrafficRequest,
};
use lightcone_spec::Value;
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Field, Panel};
use lightcone_trace::{NodeId, RecordKind};

/// Highest message number in a random acknowledgement.
const RANDOM_ID_MAX: u64 = 6;

/// Queue names for random requests. There are few, so that requests share queues.
pub(crate) const RANDOM_QUEUE_NAMES: [&str; 3] = ["orders", "mail", "jobs"];

fn setup_warnings(ctx: &Ctx) -> Vec<String> {
    ctx.setup
        .positions
        .as_ref()
        .map(|positions| positions.warnings.clone())
        .unwrap_or_default()
}

impl Presentation for Queue {
    const EXTENSIONS: Extensions<Self> = Extensions {
        badges: panels::badges,
        timing_advice: |ctx, link| Some(panels::timing::timing_advice(&ctx.setup, link)),
        setup_warnings,
        ..Extensions::NONE
    };

    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data, Quoting::of(ctx))
    }

    fn message_facts(message: &Message) -> MessageFacts {
        MessageFacts {
            kind: labels::message_kind(message),
            name: Some(script::message_name(message)),
            is_delivery: script::message_name(message) == script::DELIVERY_MESSAGE,
            ..MessageFacts::PLAIN
        }
    }

    fn reply_status(note: &Note) -> ReplyStatus {
        let Note::Replied(reply) = note else {
            return ReplyStatus::Succeeded;
        };
        match &**reply {
            ReplyNote::Consumed { got: None, .. } | ReplyNote::Drained { count: 0, .. } => {
                ReplyStatus::Empty
            }
            ReplyNote::Drained { is_empty, .. } => ReplyStatus::succeeded_if(*is_empty),
            ReplyNote::Produced { .. } | ReplyNote::Consumed { .. } | ReplyNote::Status { .. } => {
                ReplyStatus::Succeeded
            }
            ReplyNote::Acked { result, .. } => ReplyStatus::succeeded_if(result.is_ok()),
            ReplyNote::Called(_, result) => ReplyStatus::succeeded_if(result.is_ok()),
            ReplyNote::Moved { ok, .. } => ReplyStatus::succeeded_if(*ok),
            ReplyNote::NotReceived => ReplyStatus::Failed,
        }
    }

    fn message_payloads(_ctx: &Ctx, message: &Message) -> Vec<String> {
        script::message_payloads(message)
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
            milestone: crate::migrations::milestone(note),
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

    const BAND: Option<BandFn<Self>> = Some(panels::band);

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::QueueNarrator::new(ctx)))
    }

    fn cards(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Option<Cards> {
        Some(cards::cards(prefix.ctx, processes))
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::views(prefix, processes)
    }

    fn meter(_ctx: &Ctx) -> Option<Box<dyn Meter<Self>>> {
        Some(Box::new(panels::charts::QueueMeter::default()))
    }

    fn metrics(
        ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        panels::charts::metrics(ctx, processes, now_us)
    }

    fn random_argument(
        ctx: &Ctx,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        match param {
            "queue" => Some(Value::Text(
                RANDOM_QUEUE_NAMES[(bits % RANDOM_QUEUE_NAMES.len() as u64) as usize].into(),
            )),
            "message_id" if operation == "ack" => {
                let producer = ctx.roles.iter().position(|role| *role == "producer")?;
                Some(Value::Text(format!(
                    "{}-{}",
                    ctx.names[producer],
                    1 + bits % RANDOM_ID_MAX
                )))
            }
            "via" => Some(Value::Text("any".into())),
            _ => None,
        }
    }

    fn situations(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<Situation> {
        situations::situations(ctx, processes)
    }

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::all_checks(ctx)
    }

    fn traffic_pattern(
        ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        Some(traffic::pattern(ctx, processes, running, turn))
    }

    fn lane_requests(_process: &ProcessView<'_, Self>) -> Vec<LaneRequest> {
        vec![
            LaneRequest::new("Produce", "produce"),
            LaneRequest::new("Consume", "consume"),
        ]
    }
}
