//! How a run is shown and explained.

mod cards;
mod episodes;
mod explain;
mod hints;
pub(crate) mod labels;
mod meter;
pub(crate) mod panels;
mod reasons;
mod traffic;

use crate::checks;
use crate::protocol::{Ctx, LineContent, Mesi, Message, Note, Setup, bus, lost_state};
use crate::spec::{script, workloads};
use lightcone_base::json::JsonObject;
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, CrashDetector, DiagramHints, Extensions, LaneRequest, MessageFacts, Meter, PastSearch,
    Presentation, ProcessView, RuleCheck, ScriptProfile, TracePrefix, TrafficRequest,
};
use lightcone_spec::Value;
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Field, Panel};
use lightcone_trace::{NodeId, RecordKind};
use meter::percent;
use panels::cache_state_of;

impl Presentation for Mesi {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    const EXTENSIONS: Extensions<Self> = Extensions {
        crash_detector: Some(CrashDetector {
            node: Setup::bus,
            on_crash: bus::on_crash,
            lost_state,
        }),
        initial_values: |setup| setup.initial_values().into_iter().collect(),
        table: Some(panels::access_table::access_table_until),
        ..Extensions::NONE
    };

    fn random_argument(
        ctx: &Ctx,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        workloads::random_argument(ctx, operation, param, bits)
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data)
    }

    fn message_facts(message: &Message) -> MessageFacts {
        MessageFacts {
            kind: match message {
                Message::Request { .. } => "request",
                Message::Snoop { .. } | Message::Update { .. } => "snoop",
                Message::Answer { .. } => "answer",
                Message::Grant { .. } => "grant",
                Message::Done { .. } => "done",
            },
            name: Some(script::message_name(message)),
            ..MessageFacts::PLAIN
        }
    }

    fn message_payloads(_ctx: &Ctx, message: &Message) -> Vec<String> {
        Vec::from_iter(hints::line_of(message).map(ToString::to_string))
    }

    fn describe_note(
        ctx: &Ctx,
        _kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, note, data, Quoting::of(ctx))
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

    fn fields(ctx: &Ctx, me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        panels::fields(ctx, me, process)
    }

    const BAND: Option<BandFn<Self>> = Some(|ctx, _, process| panels::band(ctx, process));

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx.setup.caches)))
    }

    fn cards(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Option<Cards> {
        Some(cards::cards(prefix.ctx, processes))
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::views(prefix, processes)
    }

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::all_checks(ctx)
    }

    fn meter(ctx: &Ctx) -> Option<Box<dyn Meter<Self>>> {
        Some(Box::new(meter::CacheMeter::new(ctx.setup.protocol())))
    }

    fn metrics(
        ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let (caches, bus) = processes.split_at(ctx.setup.caches);
        let bus = bus[0].durable;
        let protocol = ctx.setup.protocol();
        // Include the elapsed time of the open transaction.
        let open_us = bus
            .bus
            .open
            .as_ref()
            .map_or(0, |open| now_us.saturating_sub(open.started_us));
        let busy_us = bus.bus_stats.busy_us + open_us;
        let [
            bus_rd,
            bus_rdx,
            bus_upgr,
            write_back,
            bus_wr,
            rescue,
            bus_upd,
        ] = bus.bus_stats.transactions;
        let lines = caches
            .iter()
            .filter_map(cache_state_of)
            .map(|cache_state| cache_state.lines.valid_lines().count() as u64)
            .sum();
        let mut metrics = vec![
            ("bus_rd", bus_rd),
            ("bus_rdx", bus_rdx),
            ("bus_upgr", bus_upgr),
            ("bus_write_back", write_back),
            ("bus_transactions", bus.bus_stats.transactions.iter().sum()),
            ("bus_busy_us", busy_us),
            ("bus_busy_percent", percent(busy_us, now_us)),
            ("cache_lines", lines),
            (
                "cache_places",
                (ctx.setup.caches * ctx.setup.sets * ctx.setup.ways) as u64,
            ),
            ("memory_lines", bus.memory.len() as u64),
            (
                "memory_bytes",
                bus.memory.values().map(LineContent::size_bytes).sum(),
            ),
        ];
        if protocol.writes_through() {
            metrics.push(("bus_wr", bus_wr));
        }
        if protocol.is_write_update() {
            metrics.push(("bus_upd", bus_upd));
        }
        if protocol.has_owner() {
            metrics.push(("bus_rescue", rescue));
        }
        metrics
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
            LaneRequest::new("Read", "read"),
            LaneRequest::new("Write", "write"),
        ]
    }
}
