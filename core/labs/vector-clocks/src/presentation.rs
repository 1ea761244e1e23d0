//! How a run is shown and explained.

mod cards;
mod episodes;
mod traffic;

use crate::checks::{self, offset_stamp};
use crate::protocol::{ClockChange, Message, Setup, VectorClocks};
use lightcone_base::clock;
use lightcone_base::json::{JsonObject, Payload};
use lightcone_lab_common::labels::{Quoting, shorten_message, vector_json};
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    Context, DiagramHints, Extensions, HintContext, LaneRequest, MessageFacts, NoteFacts,
    PastSearch, Presentation, ProcessView, RuleCheck, ScriptProfile, TracePrefix, TrafficRequest,
};
use lightcone_spec::Value;
use lightcone_trace::cards::Cards;
use lightcone_trace::explanation::{Explanation, Question, Topic};
use lightcone_trace::frame::{Cell, Field, Highlight, Panel};
use lightcone_trace::hints::{Hint, RunHints};
use lightcone_trace::{NodeId, Record, RecordKind};

impl Presentation for VectorClocks {
    const SCRIPT_PROFILE: ScriptProfile = crate::spec::PROFILE;

    const EXTENSIONS: Extensions<Self> = Extensions {
        offset_stamp,
        ..Extensions::NONE
    };

    fn random_argument(
        _ctx: &Context<Self>,
        operation: &'static str,
        param: &'static str,
        _bits: u64,
    ) -> Option<Value> {
        let to_all = (operation, param) == ("multicast", "to");
        to_all
            .then(|| Payload::from_json("[]").ok().map(Value::Json))
            .flatten()
    }

    fn describe_message(ctx: &Context<Self>, message: &Message, data: &mut JsonObject) -> String {
        data.raw("message", message.payload.json())
            .raw("clock", &vector_json(ctx, &message.vector));
        Quoting::of(ctx).value(&message.payload, shorten_message)
    }

    fn message_facts(_message: &Message) -> MessageFacts {
        MessageFacts {
            name: Some("Message"),
            ..MessageFacts::PLAIN
        }
    }

    fn message_payloads(_ctx: &Context<Self>, message: &Self::Message) -> Vec<String> {
        vec![message.payload.display_text()]
    }

    fn describe_note(
        ctx: &Context<Self>,
        kind: RecordKind,
        note: &ClockChange,
        data: &mut JsonObject,
    ) -> Option<String> {
        data.raw("before", &vector_json(ctx, &note.before))
            .raw("after", &vector_json(ctx, &note.after));
        (kind == RecordKind::Local).then(|| "local event".into())
    }

    fn note_facts(note: &ClockChange) -> NoteFacts<'_> {
        NoteFacts {
            own_clock: Some((&note.before, &note.after)),
            ..NoteFacts::PLAIN
        }
    }

    fn rule_for_event(
        ctx: &Context<Self>,
        kind: RecordKind,
        node: NodeId,
        _note: &ClockChange,
    ) -> Option<(String, &'static str)> {
        let name = ctx.name(node);
        let Setup {
            no_merge,
            no_tick_on_receive,
            ..
        } = ctx.setup;
        let text = match kind {
            RecordKind::Receive if no_merge => format!(
                "Broken on purpose: {name} increments its own component but ignores the message's \
                 timestamp, so it does not learn what happened before the send."
            ),
            RecordKind::Receive if no_tick_on_receive => format!(
                "Broken on purpose: {name} takes the maximum in each component but does not \
                 increment its own component."
            ),
            RecordKind::Receive => format!(
                "{name} takes the component-wise maximum of its clock and the message's timestamp, \
                 then increments its own component."
            ),
            RecordKind::Send => {
                format!(
                    "Sending is an event: {name} increments its own component and attaches its \
                     clock to the message."
                )
            }
            RecordKind::Local => {
                format!("This is a local event, so {name} only increments its own component.")
            }
            _ => return None,
        };
        Some((text, "Fidge 1988; Mattern 1989, §5"))
    }

    /// Why a component of a clock is out of date. The question's item is the component.
    fn explain_panel_item(
        past: &PastSearch<'_, Self>,
        processes: &[ProcessView<'_, Self>],
        question: Question,
    ) -> Option<Explanation> {
        let me = question.node;
        let k = question.item;
        let known = *processes[usize::from(me)].durable.get(k)?;
        let name = past.ctx.name(me);
        let other = &past.ctx.names[k];
        let learned = past.last_note(me, &|change| change.after[k] > change.before[k]);
        let newer_message = past.last_sent(&|m, message| m.to == me && message.vector[k] > known);
        let reason = match newer_message
            .map(|newer_message| past.ctx.name(past.message(newer_message).0.from))
        {
            None => format!("no process that knows of it has sent {name} a message since"),
            Some(from) if past.arrival(newer_message).is_some() => {
                format!("it ignored the timestamp on the message from {from}")
            }
            Some(from) => format!(
                "the message from {from} that would tell it {}",
                past.delivery_status(newer_message)
            ),
        };
        let sentence = format!(
            "{name} does not know of {other}'s event {} because {reason}.",
            known + 1
        );
        let unknown = past.last_note(k as u16, &|change| change.after[k] == known + 1);
        Some(
            past.explanation(
                sentence,
                &[newer_message, learned.and_then(|id| past.until(id).arrow())],
            )
            .at(unknown),
        )
    }

    fn fields(_ctx: &Context<Self>, _me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        vec![Field::new("clock", clock::format_vector(process.durable))]
    }

    fn diagram_hints(_ctx: &Context<Self>) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(Hints))
    }

    fn narrator(ctx: &Context<Self>) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx.processes())))
    }

    fn cards(
        _prefix: &TracePrefix<'_, Self>,
        processes: &[ProcessView<'_, Self>],
    ) -> Option<Cards> {
        Some(cards::cards(processes))
    }

    fn panels(ctx: &Context<Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        let row = |(me, name): (usize, &String)| {
            let cells = (0..ctx.processes()).map(|k| clock_cell(processes, me, k));
            (name.clone(), cells.collect())
        };
        vec![Panel::Table {
            title: "Clocks".into(),
            says: "Each row is a process's clock: how many events of each process it knows about. \
                   Grey: out of date."
                .into(),
            columns: ctx.names.clone(),
            rows: ctx.names.iter().enumerate().map(row).collect(),
        }]
    }

    fn checks(_ctx: &Context<Self>) -> Vec<RuleCheck<Self>> {
        vec![RuleCheck::new(
            "clock-matches-causality",
            checks::ClockMatchesCausality,
        )]
    }

    fn metrics(
        ctx: &Context<Self>,
        processes: &[ProcessView<'_, Self>],
        _now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let own = |(i, s): (usize, &ProcessView<'_, Self>)| {
            u64::from(s.durable[i] - ctx.setup.clocks[i][i])
        };
        vec![(
            "events_counted",
            processes.iter().enumerate().map(own).sum(),
        )]
    }

    fn traffic_pattern(
        ctx: &Context<Self>,
        _processes: &[ProcessView<'_, Self>],
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        Some(traffic::pattern(ctx, running, turn))
    }

    fn lane_requests(_process: &ProcessView<'_, Self>) -> Vec<LaneRequest> {
        vec![LaneRequest::new("Send", "send")]
    }
}

/// Component `k` of process `me`'s clock, compared with the count that process `k` has itself.
fn clock_cell(processes: &[ProcessView<'_, VectorClocks>], me: usize, k: usize) -> Cell {
    let known = processes[me].durable[k];
    let actual = processes[k].durable[k];
    let highlight = match known.cmp(&actual) {
        _ if me == k => Highlight::Own,
        std::cmp::Ordering::Less => Highlight::Behind,
        std::cmp::Ordering::Equal => Highlight::Plain,
        std::cmp::Ordering::Greater => Highlight::Ahead,
    };
    let question =
        (highlight == Highlight::Behind).then_some(Topic::Waiting.about(me as NodeId, k));
    Cell::marked(known.to_string(), highlight).with_question(question)
}

/// Nobody refers to later events of a process by name, and a million names would take 100 MB.
const NAMED_EVENTS_MAX: u32 = 999;

/// P1's events are a1, a2 and so on; P2's are b1, b2.
fn event_name(record: &Record) -> Option<String> {
    if !record.kind.ticks() || record.tick > NAMED_EVENTS_MAX {
        return None;
    }
    let letter = ('a'..='z').nth(usize::from(record.node))?;
    Some(format!("{letter}{}", record.tick))
}

/// Large clocks, and a name for every event.
#[derive(Clone)]
struct Hints;

impl DiagramHints<VectorClocks> for Hints {
    fn for_run(&self, _ctx: &Context<VectorClocks>) -> RunHints {
        RunHints {
            features_clocks: true,
            ..RunHints::default()
        }
    }

    fn observe(&mut self, cx: &HintContext<'_, VectorClocks>, hints: &mut Vec<Hint>) {
        hints.extend(event_name(cx.record).map(Hint::Name));
    }
}
