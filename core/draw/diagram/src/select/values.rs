//! The values that the steps rest on, by the arrows and events that show them.

use crate::index::DiagramIndex;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_protocol::episodes::NamedValue;
use lightcone_trace::{MessageId, RecordId};
use std::collections::BTreeMap;

#[derive(Debug, Default)]
pub(crate) struct Values {
    /// The messages that a clause names. Each gets an arrow, even if it is bookkeeping.
    pub(crate) messages: Vec<MessageId>,
    /// These, and the other copies of their multicasts, which share their label.
    pub(crate) on_arrows: BTreeMap<MessageId, String>,
    pub(crate) at_events: BTreeMap<RecordId, String>,
}

impl Values {
    pub(super) fn of(run: &Run, index: &DiagramIndex, story: &Story, is_authored: bool) -> Values {
        let trace = run.trace();
        let is_calm = index.violations().is_empty() && index.changes().is_empty();
        let shows_results = !(is_authored && is_calm);
        let mut values = Values::default();
        let told = story.steps.iter().filter(|step| !step.is_folded);
        let clauses = told.flat_map(|step| &step.clauses);
        for value in clauses.flat_map(|clause| &clause.values) {
            match value {
                // A lab may name a message that a part of the run does not have.
                NamedValue::OnArrow(message, text) if *message < trace.message_count() => {
                    let hint = |id: MessageId| index.hints.message(id);
                    let sent = trace.record(trace.message(*message).send).sent_messages();
                    let copies = sent.filter(|&other| hint(other) == hint(*message));
                    for copy in copies {
                        values.on_arrows.entry(copy).or_insert_with(|| text.clone());
                    }
                    values.on_arrows.insert(*message, text.clone());
                    values.messages.push(*message);
                }
                NamedValue::Arrow(message) => values.messages.push(*message),
                NamedValue::Result(..) if !shows_results => {}
                NamedValue::AtEvent(record, text) | NamedValue::Result(record, text) => {
                    values.at_events.insert(*record, text.clone());
                }
                _ => {}
            }
        }
        values
    }
}
