//! Writes the rows of a script again after a click has changed its run.

use super::{compile_current, line_around, replace_spans};
use crate::parse::Script;
use crate::source::{LineKind, lines};
use crate::vocabulary::literal;
use crate::words::join;
use crate::{CompiledScript, Result, compile_script};
use lightcone_engine::Run;
use lightcone_protocol::RowSend;
use lightcone_scenario::{Labs, Scenario};
use lightcone_trace::{MessageId, RecordKind};
use std::collections::BTreeSet;

/// The events of each process. `None` if the run has anything that rows cannot say.
fn row_events(run: &Run) -> Option<Vec<Vec<String>>> {
    let trace = run.trace();
    let names = run.display_names();
    let held: BTreeSet<MessageId> = run
        .frame()
        .in_flight
        .iter()
        .filter_map(|flight| flight.message)
        .collect();
    let mut rows = vec![Vec::new(); names.len()];
    for (id, record) in trace.iter() {
        let payload = || {
            run.message_payloads(record.message)
                .first()
                .map(|payload| literal(payload))
        };
        let mut node = record.node;
        let mut words = Vec::from_iter(run.event_name(id).map(literal));
        match record.kind {
            RecordKind::Boot | RecordKind::Request | RecordKind::Violation => continue,
            RecordKind::Local if words.is_empty() => words.push("local".into()),
            RecordKind::Local => {}
            RecordKind::Receive => words.push(format!("recv {}", payload()?)),
            RecordKind::Drop => {
                node = trace.message(record.message).to;
                words.push(format!("lose {}", payload()?));
            }
            RecordKind::Send => {
                words.push(format!("send {}", payload()?));
                let waiting = held.range(record.sent_messages());
                for (i, message) in waiting.enumerate() {
                    if i == 0 {
                        words.push("to".into());
                    }
                    words.push(literal(&names[usize::from(trace.message(*message).to)]));
                }
            }
            _ => return None,
        }
        rows[usize::from(node)].push(words.join(" "));
    }
    Some(rows)
}

/// A script with rows, with the events of `changed` in their order. `None` if it has no rows, or
/// they cannot say it all.
pub(super) fn with_rows_of(labs: Labs, text: &str, changed: &Scenario) -> Option<CompiledScript> {
    let lines = lines(text);
    let is_plain = changed.lab.script_profile().rows == Some(RowSend::ToReceivers)
        && changed.setup.is_always_holding()
        && changed.sentences().is_empty();
    if !is_plain
        || Script::without_statements(labs, &lines, Some(changed))
            .ok()?
            .rows
            .is_empty()
    {
        return None;
    }
    let run = lightcone_engine::run(changed.clone());
    let row = |(name, events): (&String, Vec<String>)| {
        format!("{}: {}\n", literal(name), events.join(", "))
    };
    let mut rows = run.display_names().iter().zip(row_events(&run)?).map(row);
    // Each row takes the place of one line, so that comments stay with theirs.
    let mut replacements = Vec::new();
    for line in &lines {
        let row = match line.kind {
            LineKind::Body => rows.next().unwrap_or_default(),
            LineKind::Header("event") => String::new(),
            _ => continue,
        };
        replacements.push((line_around(text, line.whole.offset), row));
    }
    replacements.last_mut()?.1.extend(rows);
    compile_script(labs, &replace_spans(text, replacements), Some(changed)).ok()
}

/// The same script with a line for each instant of its rows, so that another command can go between
/// them.
pub(super) fn without_rows(compiled: &CompiledScript) -> Result<CompiledScript> {
    let script = Script::parse(compiled.labs, compiled.text(), Some(&compiled.scenario))?;
    let mut commands = String::from("hold\n");
    for instant in script.instants().filter(|instant| instant[0].is_in_row) {
        commands += &join(
            instant
                .iter()
                .map(|statement| statement.command.to_source()),
            " & ",
        );
        commands.push('\n');
        for sentence in instant.iter().flat_map(|statement| &statement.sentence) {
            commands += &format!("> {sentence}\n");
        }
    }
    let text = compiled.text();
    let mut replacements = Vec::new();
    let mut is_in_row = false;
    for line in lines(text) {
        is_in_row = script.rows.has_line(&line) || (is_in_row && line.kind == LineKind::Sentence);
        if is_in_row {
            replacements.push((
                line_around(text, line.whole.offset),
                std::mem::take(&mut commands),
            ));
        }
    }
    let mut scenario = compiled.scenario.clone();
    scenario.set_script(Some(replace_spans(text, replacements)));
    compile_current(compiled.labs, &scenario)
}
