//! How a run is shown and explained.

mod cards;
mod clocks;
mod episodes;
mod explain;
mod hints;
pub(crate) mod labels;
pub(crate) mod panels;
mod reasons;
mod traffic;

use crate::checks;
use crate::protocol::{CausalKv, Ctx, Message, Note, node_state};
use crate::spec::script;
use lightcone_base::json::{JsonObject, Payload};
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, Context, DiagramHints, Extensions, LaneRequest, MessageFacts, NoteFacts, PastSearch,
    Presentation, ProcessView, ReplyStatus, RuleCheck, ScriptProfile, TracePrefix, TrafficRequest,
};
use lightcone_spec::Value;
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{self, Explanation};
use lightcone_trace::frame::{Field, Panel};
use lightcone_trace::{NodeId, RecordKind};

impl Presentation for CausalKv {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    const EXTENSIONS: Extensions<Self> = Extensions {
        // A node asks one peer at a time, and its interval varies by a quarter.
        recovery_us: |setup| setup.anti_entropy_us * (setup.nodes.count() as u64 - 1) * 5 / 4,
        clock_from_past: clocks::before_and_after,
        ..Extensions::NONE
    };

    fn random_argument(
        _ctx: &Ctx,
        _operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        match param {
            // Favour one key, so that writes conflict.
            "key" => Some(Value::Text(
                if bits.is_multiple_of(4) { "y" } else { "x" }.into(),
            )),
            "keys" => Payload::from_json(r#"["x","y"]"#).ok().map(Value::Json),
            _ => None,
        }
    }

    fn reply_status(note: &Note) -> ReplyStatus {
        let Note::Replied { said, .. } = note else {
            return ReplyStatus::Succeeded;
        };
        ReplyStatus::succeeded_if(
            said.outcome
                .as_ref()
                .is_some_and(|outcome| !outcome.is_refusal()),
        )
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data, Quoting::of(ctx))
    }

    fn message_facts(message: &Message) -> MessageFacts {
        MessageFacts {
            kind: match message {
                Message::Ask { .. } => "request",
                Message::Answer { .. } => "answer",
                Message::Replicate(_) => "replication",
                Message::Digest { .. } | Message::Repair { .. } => "anti-entropy",
            },
            name: Some(script::message_name(message)),
            // A repair carries many writes, which are applied on arrival without waiting.
            item: match message {
                Message::Replicate(version) => Some((version.origin, version.seq.into())),
                _ => None,
            },
            is_background: matches!(message, Message::Digest { .. } | Message::Repair { .. }),
            ..MessageFacts::PLAIN
        }
    }

    fn message_payloads(_ctx: &Ctx, message: &Message) -> Vec<String> {
        script::message_payloads(message)
    }

    fn describe_note(
        ctx: &Ctx,
        kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, kind, note, data, Quoting::of(ctx))
    }

    fn note_facts(note: &Note) -> NoteFacts<'_> {
        NoteFacts {
            delivered_item: match note {
                Note::Applied { version, .. } => Some((version.origin, version.seq.into())),
                _ => None,
            },
            discards_item: matches!(note, Note::Arrived { fate, .. } if fate.duplicates > 0),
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
        question: explanation::Question,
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

    fn narrator(ctx: &Context<Self>) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx)))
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
        let (nodes, clients) = processes.split_at(ctx.setup.nodes.count());
        let mut writes = 0;
        let mut applied = 0;
        let mut held = 0;
        let mut waiting = 0;
        let mut conflicts = 0;
        let mut keys = 0;
        for (me, process) in nodes.iter().enumerate() {
            let replica = &process.durable.replica;
            writes += u64::from(replica.clock[me]);
            applied += process.durable.log.len() as u64;
            if let Some(node) = node_state(process) {
                held += node.buffer.len() as u64;
                waiting += node.waiting.len() as u64;
            }
            let in_conflict = replica
                .store
                .values()
                .filter(|slot| !slot.losers.is_empty());
            conflicts = conflicts.max(in_conflict.count() as u64);
            let with_value = replica
                .store
                .values()
                .filter(|slot| slot.winner.value.is_some());
            keys = keys.max(with_value.count() as u64);
        }
        let requests = clients
            .iter()
            .map(|client| u64::from(client.durable.last_request_number));
        vec![
            ("writes", writes),
            ("writes_applied", applied),
            ("writes_held", held),
            ("questions", requests.sum()),
            ("questions_waiting", waiting),
            ("keys_in_conflict", conflicts),
            ("keys", keys),
        ]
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
            LaneRequest::new("Get", "get"),
            LaneRequest::new("Put", "put"),
        ]
    }
}
