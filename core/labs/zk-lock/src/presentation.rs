//! How a run is shown and explained.

mod cards;
mod episodes;
mod explain;
mod hints;
pub(crate) mod labels;
mod meter;
pub(crate) mod panels;
mod queues;
mod reasons;
mod traffic;

use crate::checks;
use crate::protocol::setup::DEFAULT_LOCK_PATH;
use crate::protocol::{Ctx, Message, Note, ZkLock};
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

/// Paths for random tree operations.
const RANDOM_NODE_PATHS: [&str; 3] = ["/node", "/node/a", "/node/b"];

impl Presentation for ZkLock {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    const EXTENSIONS: Extensions<Self> = Extensions {
        // A server gives up on a connection after seven ticks, and the client then tries again.
        recovery_us: |setup| 8 * setup.tick_us + setup.retry_us,
        has_role: script::has_role,
        badges: panels::badges,
        timing_advice: |ctx, link| Some(situations::timing_advice(&ctx.setup, link)),
        ..Extensions::NONE
    };

    /// Generates an argument for a random request.
    fn random_argument(
        _ctx: &Ctx,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        match param {
            "path" if matches!(operation, "increment" | "append" | "read" | "write") => {
                Some(Value::Text(String::new()))
            }
            "path" if matches!(operation, "lock" | "cancel" | "unlock") => {
                Some(Value::Text(DEFAULT_LOCK_PATH.into()))
            }
            "path" => Some(Value::Text(RANDOM_NODE_PATHS[(bits % 3) as usize].into())),
            // One request in three is shared, so that queues contain both modes.
            "mode" => Some(Value::Text(
                if bits.is_multiple_of(3) {
                    "shared"
                } else {
                    "exclusive"
                }
                .into(),
            )),
            "timeout_ms" => Some(Value::Int(if bits.is_multiple_of(4) {
                200_000 + bits % 800_000
            } else {
                0
            })),
            "blocking" => Some(Value::Bool(!bits.is_multiple_of(5))),
            "times" => Some(Value::Int(1 + bits % 3)),
            "version" => Some(Value::Text("any".into())),
            _ => None,
        }
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        let quoted = ctx.is_for_sentence.then(|| labels::quoted_label(message));
        quoted
            .flatten()
            .unwrap_or_else(|| labels::describe_message(ctx, message, data))
    }

    fn message_facts(message: &Message) -> MessageFacts {
        MessageFacts {
            kind: labels::message_kind(message),
            name: Some(script::message_name(message)),
            ..MessageFacts::PLAIN
        }
    }

    fn reply_status(note: &Note) -> ReplyStatus {
        match note {
            Note::Replied(reply) => ReplyStatus::succeeded_if(reply.ok),
            _ => ReplyStatus::Succeeded,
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
        labels::notes::describe_note(ctx, note, data, Quoting::of(ctx))
    }

    fn note_facts(note: &Note) -> NoteFacts<'_> {
        NoteFacts {
            milestone: crate::migrations::milestone(note),
            ..NoteFacts::PLAIN
        }
    }

    fn rule_for_event(
        ctx: &Ctx,
        _kind: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        reasons::rule_for_event(ctx, node, note)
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

    fn fields(ctx: &Ctx, _me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        panels::fields(ctx, process)
    }

    const BAND: Option<BandFn<Self>> = Some(|_, _, processes| panels::band(processes));

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx)))
    }

    fn cards(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Option<Cards> {
        Some(cards::cards(prefix.ctx, processes))
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::views(prefix, processes)
    }

    fn situations(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<Situation> {
        situations::situations(ctx, processes)
    }

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::rule_checks(ctx)
    }

    fn meter(_ctx: &Ctx) -> Option<Box<dyn Meter<Self>>> {
        Some(Box::new(meter::ClientViewMetrics::default()))
    }

    fn traffic_pattern(
        ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        Some(traffic::pattern(ctx, processes, running, turn))
    }

    fn lane_requests(process: &ProcessView<'_, Self>) -> Vec<LaneRequest> {
        Vec::from_iter(script::next_request(process))
    }
}
