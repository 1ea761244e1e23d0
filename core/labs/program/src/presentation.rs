//! Connects a program's labels, panels and checks to the engine.

pub(crate) mod cards;
pub(crate) mod debugger;
mod hints;
mod meter;
pub(crate) mod panels;
mod traffic;
mod views;

use crate::checks::ProgramRuleCheck;
use crate::description::Description;
use crate::protocol::note::{Note, NoteContent};
use crate::protocol::values::{
    VALUE_CHARS_MAX, format_call, format_call_with_names, format_value, json_entries,
};
use crate::protocol::{Message, Python, crash_points};
use lightcone_base::format::shorten;
use lightcone_base::json::{JsonObject, Payload, quote};
use lightcone_base::random::in_range;
use lightcone_protocol::{
    BandFn, Context, DiagramHints, Extensions, MessageFacts, Meter, NoteFacts, Presentation,
    ProcessView, ProgramHooks, ReplyStatus, TracePrefix, TrafficRequest,
};
use lightcone_spec::Value;
use lightcone_trace::cards::Cards;
use lightcone_trace::frame::{Field, Panel};
use lightcone_trace::{NodeId, RecordKind};
use std::rc::Rc;

/// Parameters with these names get a process in random requests.
const PROCESS_PARAMETERS: [&str; 8] = [
    "to",
    "dest",
    "destination",
    "node",
    "peer",
    "process",
    "receiver",
    "target",
];

fn names_process(param: &str, source: &str) -> bool {
    PROCESS_PARAMETERS.contains(&param) || source.contains(&format!("send({param},"))
}

/// Only where marks depend on it, so that other saved runs and older feedback keep their traces.
fn settles_despite_annotations(ctx: &Context<Python>) -> bool {
    let lab = &ctx.setup.lab;
    lab.recorded_verdict.map_or(lab.tests.is_some(), |verdict| {
        verdict.settles_despite_annotations
    })
}

impl Presentation for Python {
    const EXTENSIONS: Extensions<Self> = Extensions {
        recovery_us: |settings| settings.recovery_us(),
        program: Some(ProgramHooks {
            settle_us_max: 60_000_000,
            settles_despite_annotations,
            can_lose_effects: crash_points::can_lose_effects,
            state_check: || Box::new(ProgramRuleCheck::default()),
            interrupt: |settings| &settings.interrupt,
            variables: debugger::variables,
            trace_last_handler: debugger::trace_last_handler,
            handler_findings: debugger::handler_findings,
            closing_sentence: views::closing_sentence,
        }),
        has_role: |process, role| process.state.is_some_and(|state| state.role == Some(role)),
        ..Extensions::NONE
    };

    const BAND: Option<BandFn<Self>> = Some(|_, _, processes| processes.state?.band);

    fn describe_message(
        ctx: &Context<Self>,
        message: &Rc<Message>,
        data: &mut JsonObject,
    ) -> String {
        let mut fields = JsonObject::new();
        for (name, json) in &message.fields {
            fields.raw(name, json);
        }
        data.text("kind", message.kind).raw("fields", &fields.end());
        if ctx.is_for_sentence {
            format_call_with_names(message.kind, &message.fields)
        } else {
            format_call(message.kind, &message.fields)
        }
    }

    fn message_facts(message: &Rc<Message>) -> MessageFacts {
        MessageFacts {
            kind: message.kind,
            ..MessageFacts::PLAIN
        }
    }

    fn reply_status(note: &Note) -> ReplyStatus {
        ReplyStatus::succeeded_if(!note.is_failure)
    }

    fn meter(ctx: &Context<Self>) -> Option<Box<dyn Meter<Self>>> {
        let description = ctx.setup.lab.description;
        if description.measures.is_empty() {
            return None;
        }
        Some(Box::new(meter::ProgramMeter::new(description)))
    }

    fn message_payloads(_ctx: &Context<Self>, message: &Rc<Message>) -> Vec<String> {
        let texts = |(name, json): &(String, String)| {
            let value: String = serde_json::from_str(json).unwrap_or_else(|_| json.clone());
            [format!("{name}={value}"), value]
        };
        message.fields.iter().flat_map(texts).collect()
    }

    fn describe_note(
        ctx: &Context<Self>,
        kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        let description = ctx.setup.lab.description;
        data.int("line", note.line);
        Some(match (&note.content, kind) {
            (NoteContent::Nothing, _) => return None,
            (NoteContent::Label(label), _) => {
                match (kind, &description.history) {
                    (RecordKind::Local, _) => data.text("text", label),
                    (RecordKind::Request, Some(model)) => data.text("model", model),
                    _ => data,
                };
                label.clone()
            }
            (NoteContent::Value(json), RecordKind::State) => {
                data.raw("state", json);
                format_value(json)
            }
            (NoteContent::Value(json), _) => describe_output(description, json, data),
            (NoteContent::Error(error), _) => {
                data.text("error", error);
                error.clone()
            }
        })
    }

    fn note_facts(note: &Note) -> NoteFacts<'_> {
        NoteFacts {
            narration: note.narration.as_deref(),
            request_marks: &note.marks,
            is_progress: note.is_progress,
            source_line: Some(note.line),
            ..NoteFacts::PLAIN
        }
    }

    fn rule_for_event(
        ctx: &Context<Self>,
        kind: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        let code = ctx
            .setup
            .lab
            .source
            .text
            .lines()
            .nth((note.line as usize).checked_sub(1)?)?
            .trim();
        let verb = if kind == RecordKind::Crash {
            "failed on"
        } else {
            "runs"
        };
        let sentence = format!(
            "{} {verb} line {}: {}",
            ctx.name(node),
            note.line,
            shorten(code, VALUE_CHARS_MAX)
        );
        Some((sentence, ""))
    }

    fn fields(ctx: &Context<Self>, _me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        panels::fields(ctx, process)
    }

    fn diagram_hints(ctx: &Context<Self>) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::new(ctx)))
    }

    fn cards(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Option<Cards> {
        Some(cards::cards(prefix, processes))
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        views::panels(prefix, processes)
            .into_iter()
            .chain(panels::views(prefix, processes))
            .collect()
    }

    fn traffic_pattern(
        ctx: &Context<Self>,
        _processes: &[ProcessView<'_, Self>],
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        traffic::pattern(ctx, running, turn)
    }

    /// Picks among the values that the program itself uses, since nothing else says what a
    /// parameter accepts.
    fn random_argument(
        ctx: &Context<Self>,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        let operation = ctx
            .setup
            .lab
            .description
            .operations
            .iter()
            .find(|known| known.name == operation)?;
        let parameter = operation
            .parameters
            .iter()
            .find(|known| known.name == param)?;
        let examples = if parameter.examples.is_empty() {
            &parameter.guesses
        } else {
            &parameter.examples
        };
        let default = parameter
            .default
            .iter()
            .filter(|json| *json != "null" || examples.is_empty());
        let mut values: Vec<String> = examples.iter().chain(default).cloned().collect();
        if let Some("true" | "false") = parameter.default.as_deref() {
            return Some(Value::Bool(bits & 1 == 1));
        } else if values.is_empty() && names_process(param, &ctx.setup.lab.source.text) {
            values.extend(ctx.names.iter().map(|name| quote(name)));
        } else if values.is_empty() {
            values.extend((1..=9).map(|number: u8| number.to_string()));
        }
        Payload::from_json(&values[in_range(bits, 0, values.len() as u64 - 1) as usize])
            .ok()
            .map(Value::Json)
    }
}

/// Writes a delivery or a reply, and returns its label.
pub(crate) fn describe_output(
    description: &Description,
    json: &str,
    data: &mut JsonObject,
) -> String {
    data.raw("value", json);
    // These are the fields that the history checker reads.
    match description.history.as_deref() {
        Some("lock") => data.raw("result", json),
        Some("queue") if json == "null" => data.bool("empty", true),
        Some("queue") => data
            .raw("message_id", json)
            .raw("message", json)
            .bool("ok", true),
        _ => data,
    };
    match &description
        .anysystem
        .as_ref()
        .map(|_| json_entries(json))
        .unwrap_or_default()[..]
    {
        [(_, kind), (_, fields)] if fields.starts_with('{') => {
            format_call(&format_value(kind), &json_entries(fields))
        }
        [(_, kind), data] => format_call(&format_value(kind), std::slice::from_ref(data)),
        _ => format_value(json),
    }
}
