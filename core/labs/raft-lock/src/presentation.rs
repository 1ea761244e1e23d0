//! How a run is shown and explained.

mod cards;
mod episodes;
mod explain;
mod hints;
pub(crate) mod labels;
pub(crate) mod meter;
pub(crate) mod panels;
mod reasons;
mod traffic;

use crate::checks;
use crate::protocol::locks::Outcome;
use crate::protocol::log::config::servers_json;
use crate::protocol::note::ReconfigureResult;
use crate::protocol::routine;
use crate::protocol::server::noop;
use crate::protocol::{Config, Ctx, Log, Message, Note, RaftLock, ServerReplyNote, Timer, setup};
use crate::spec::{script, situations};
use lightcone_base::json::{JsonObject, Payload};
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, DiagramHints, Extensions, LaneRequest, MessageFacts, Meter, NoteFacts, PastSearch,
    Presentation, ProcessView, ReplyStatus, RuleCheck, ScriptProfile, Situation, TracePrefix,
    TrafficRequest,
};
use lightcone_spec::Value;
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Ballot, Field, Panel};
use lightcone_trace::{NodeId, RecordKind};

/// Lock names for random requests. There are few, so that requests conflict.
const RANDOM_LOCK_NAMES: [&str; 4] = ["a", "b", "c", "d"];

fn is_progress(timer: Timer) -> bool {
    matches!(
        timer,
        Timer::Transfer | Timer::Hold | Timer::CatchUp | Timer::Lease
    )
}

fn ballot(message: &Message) -> Option<Ballot> {
    match message {
        // PreVotes do not count as ballots.
        Message::RequestVote { pre: false, .. } => Some(Ballot::Stands),
        Message::Vote {
            granted,
            pre: false,
            ..
        } => Some(if *granted { Ballot::Yes } else { Ballot::No }),
        _ => None,
    }
}

fn setup_warnings(ctx: &Ctx) -> Vec<String> {
    let voters = Log::default().config_at(ctx, 0).voters.count_ones() as usize;
    let election = setup::initial_state::impossible_election(&ctx.setup.initial_states[..voters]);
    let lease = (ctx.setup.lease_us < 4 * ctx.setup.heartbeat_us).then(|| {
        "A renewal waits for the next heartbeat and two round trips, so a lease shorter than \
             four heartbeats can expire without any fault."
            .into()
    });
    election.into_iter().chain(lease).collect()
}

impl Presentation for RaftLock {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    const EXTENSIONS: Extensions<Self> = Extensions {
        is_progress,
        // A leader looks at its deadlines once per heartbeat, for the start and the end of a wait.
        recovery_us: |setup| setup.lock_wait_timeout_us + 3 * setup.heartbeat_us,
        routine_period_us: Some(routine::period_us),
        has_role: script::has_role,
        badges: panels::badges::badges,
        timing_advice: |ctx, link| Some(situations::timing_advice(&ctx.setup, link)),
        setup_warnings,
        ..Extensions::NONE
    };

    /// Generates an argument for a random request.
    fn random_argument(
        ctx: &Ctx,
        _operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        let name = |n: u64| RANDOM_LOCK_NAMES[(n % RANDOM_LOCK_NAMES.len() as u64) as usize];
        match param {
            "resource_id" => Some(Value::Text(name(bits).into())),
            "resource_ids" => {
                // One to three names. They are distinct because the step is coprime to the number
                // of names.
                let count = 1 + (bits >> 8) % 3;
                let start = bits >> 16;
                let step = if bits & 16 == 0 { 1 } else { 3 };
                let list = lightcone_base::json::list(
                    (0..count).map(|i| lightcone_base::json::quote(name(start % 4 + i * step))),
                );
                Payload::from_json(&list).ok().map(Value::Json)
            }
            // One request in three is shared, so that queues contain both modes.
            "lock_type" => Some(Value::Text(
                if bits.is_multiple_of(3) {
                    "shared"
                } else {
                    "exclusive"
                }
                .into(),
            )),
            "for_ms" => Some(Value::Int(1_000 + bits % 40_000)),
            "as" => Some(Value::Text(
                if bits % 4 == 3 { "learner" } else { "voter" }.into(),
            )),
            "voters" => {
                // About three servers in four, and at least one.
                let count = ctx.setup.servers.count();
                let mask = (bits | bits >> 16) as u16 & Config::with_first_voters(count).voters
                    | 1 << ((bits >> 32) % count as u64);
                Payload::from_json(&servers_json(ctx, mask))
                    .ok()
                    .map(Value::Json)
            }
            "via" => Some(Value::Text("any".into())),
            _ => None,
        }
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data)
    }

    fn message_facts(message: &Message) -> MessageFacts {
        MessageFacts {
            kind: labels::message_kind(message),
            name: Some(script::message_name(message)),
            ballot: ballot(message),
            ..MessageFacts::PLAIN
        }
    }

    fn reply_status(note: &Note) -> ReplyStatus {
        ReplyStatus::succeeded_if(match note {
            Note::Replied(reply) => !matches!(
                reply.outcome,
                Some(Outcome::NotHeld | Outcome::Aborted | Outcome::Expired)
            ),
            Note::Served(reply) => match **reply {
                ServerReplyNote::Transfer { result, .. } => matches!(
                    result,
                    ServerReplyNote::STEPPED_DOWN | ServerReplyNote::LEADS_ALREADY
                ),
                ServerReplyNote::Members { result, .. } => result == ReconfigureResult::Done,
                ServerReplyNote::Metrics(_) => noop::Reply::of(reply) != Some(noop::Reply::Refused),
            },
            _ => true,
        })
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
        labels::describe_note(ctx, note, data)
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

    const BAND: Option<BandFn<Self>> = Some(panels::band);

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::RaftNarrator::new(ctx)))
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

    fn meter(ctx: &Ctx) -> Option<Box<dyn Meter<Self>>> {
        Some(Box::new(meter::ClusterMeter::new(&ctx.setup)))
    }

    fn traffic_pattern(
        _ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        Some(traffic::pattern(processes, running, turn))
    }

    fn lane_requests(process: &ProcessView<'_, Self>) -> Vec<LaneRequest> {
        Vec::from_iter(script::next_request(process))
    }
}
