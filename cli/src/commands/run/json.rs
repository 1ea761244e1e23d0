//! The result of a run for programs: one JSON object.

use super::Played;
use super::questions::Answers;
use lightcone_base::json::{JsonObject, list, quote};
use lightcone_diagram::{KeyEvent, ResolvedSteps};
use lightcone_engine::Run;
use lightcone_engine::measure::Measurements;
use lightcone_engine::story::Story;
use lightcone_trace::{RecordId, RecordKind};
use std::collections::BTreeSet;

/// What the result needs from each record, collected before a long run discards it.
#[derive(Default)]
pub(super) struct RecordStats {
    /// The number of records of each kind.
    counts: [u64; RecordKind::ALL.len()],
    replies: Vec<String>,
    deliveries: Vec<String>,
}

impl RecordStats {
    pub(super) fn add(&mut self, run: &Run, id: RecordId) {
        let kind = run.trace().record(id).kind;
        self.counts[kind as usize] += 1;
        match kind {
            RecordKind::Reply => self.replies.push(output_json(run, id)),
            RecordKind::Deliver => self.deliveries.push(output_json(run, id)),
            _ => {}
        }
    }
}

/// The whole object, on one line.
pub(super) fn result_json(
    run: &Run,
    Played {
        stats, measured, ..
    }: &Played,
    story: &Story,
    steps: &[KeyEvent],
    answers: &Answers,
) -> String {
    let scenario = run.scenario();
    let mut o = JsonObject::new();
    o.text("lab", scenario.lab.spec().id)
        .raw("seed", &scenario.seed.to_string());
    o.int("until_us", scenario.until_us)
        .int("events", run.trace().len());
    o.text("trace_hash", &format!("{:016x}", run.hash()));
    o.list(
        "violations",
        run.violations().iter().map(|v| {
            let mut o = JsonObject::new();
            o.int("id", v.id)
                .text("rule", v.rule)
                .text("explain", &v.explain);
            o.list("events", v.events.iter().map(u32::to_string)).end()
        }),
    );
    o.list(
        "not_checked",
        run.unchecked_rules().iter().map(|unchecked| {
            JsonObject::new()
                .text("rule", unchecked.rule)
                .text("reason", &unchecked.reason)
                .end()
        }),
    );
    o.list(
        "broken_assumptions",
        run.broken_assumptions().iter().map(|assumption| {
            JsonObject::new()
                .int("id", assumption.record)
                .text("explain", &assumption.explain)
                .end()
        }),
    );
    o.raw("measures", &measures_json(measured));
    o.raw("metrics", &metrics_json(run, stats, measured))
        .list("replies", stats.replies.iter().map(String::as_str));
    o.list("deliveries", stats.deliveries.iter().map(String::as_str));
    let resolved = ResolvedSteps {
        events: steps.to_vec(),
        problems: Vec::new(),
    };
    let steps = steps.iter().zip(resolved.stops(story));
    o.list(
        "steps",
        steps.map(|(step, end)| step_json(story, step, end)),
    );
    o.text("outcome", &story.outcome);
    for (key, answer) in &answers.json {
        o.raw(key, answer);
    }
    o.raw("state", &state_json(run)).end()
}

fn step_json(story: &Story, step: &KeyEvent, end: RecordId) -> String {
    let clause = |event: RecordId, says: &str| {
        JsonObject::new()
            .int("event", event)
            .text("says", says)
            .end()
    };
    let told = story.step_at(step.id).map(|index| &story.steps[index]);
    let clauses: Vec<String> =
        match told.filter(|told| told.text_until(end) == step.step.says && step.is_automatic()) {
            Some(told) => told
                .sentences
                .iter()
                .filter(|sentence| sentence.record <= end)
                .map(|sentence| clause(sentence.record, &sentence.text))
                .collect(),
            // An author's sentence is one clause.
            None => vec![clause(step.id, &step.step.says)],
        };
    let mut object = JsonObject::new();
    if let Some(number) = step.number {
        object.int("number", number as u64);
    }
    object
        .int("event", step.id)
        .text("says", &step.step.says)
        .int("end", end)
        .list("clauses", clauses.iter().map(String::as_str))
        .end()
}

/// The cells of an experiment's table.
fn measures_json(measured: &Measurements) -> String {
    let mut o = JsonObject::new();
    for &(measure, value) in &measured.values {
        match value {
            Some(_) => o.raw(measure.key, &measure.cell(value)),
            None => o.raw(measure.key, "null"),
        };
    }
    o.end()
}

/// These keys are integers, so they have the whole part of their measure.
fn metrics_json(run: &Run, stats: &RecordStats, measured: &Measurements) -> String {
    let mut o = JsonObject::new();
    o.int("messages", run.trace().message_count());
    for kind in [
        RecordKind::Send,
        RecordKind::Receive,
        RecordKind::Drop,
        RecordKind::Local,
        RecordKind::Deliver,
        RecordKind::Timeout,
        RecordKind::Refused,
    ] {
        o.int(kind.name(), stats.counts[kind as usize]);
    }
    for (name, value) in run.metrics() {
        let mut values = measured.values.iter();
        let exact = values.find(|(measure, _)| measure.key == name);
        o.int(
            name,
            exact.map_or(value, |(measure, value)| measure.whole_part(*value)),
        );
    }
    o.end()
}

fn output_json(run: &Run, id: u32) -> String {
    let record = run.trace().record(id);
    let mut o = JsonObject::new();
    o.int("id", id)
        .int("at_us", record.at_us)
        .text("node", &run.names()[usize::from(record.node)]);
    o.raw("data", &run.data(id)).end()
}

fn state_json(run: &Run) -> String {
    let frame = run.frame();
    let mut o = JsonObject::new();
    for process in &frame.processes {
        let mut p = JsonObject::new();
        // A lab's own `status` is the one that parsers have always returned.
        let has_own_status = process.fields.iter().any(|field| field.name == "status");
        if !has_own_status {
            p.text("status", process.status.name());
        }
        p.text("process_status", process.status.name());
        for field in &process.fields {
            p.text(&field.name, &field.value);
        }
        o.raw(&process.name, &p.end());
    }
    // Duplicates and retransmissions share their message's id.
    let in_flight: BTreeSet<u32> = frame.in_flight.iter().filter_map(|f| f.message).collect();
    o.raw("in_flight", &list(in_flight.iter().map(u32::to_string)));
    if let Some(groups) = &frame.network.groups {
        let sides = (0..=groups.iter().copied().max().unwrap_or(0)).map(|g| {
            let members = run
                .names()
                .iter()
                .zip(groups)
                .filter(|(_, group)| **group == g);
            list(members.map(|(name, _)| quote(name)))
        });
        o.raw("partition", &list(sides));
    }
    o.end()
}
