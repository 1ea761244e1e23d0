//! The sentence for a held message that the user has delivered.

use crate::index::sent_messages;
use lightcone_base::format::shorten;
use lightcone_engine::Run;
use lightcone_protocol::episodes::join_with_and;
use lightcone_trace::{NodeId, RecordId, RecordKind};

const LABEL_CHARS_MAX: usize = 40;
const EFFECTS_MAX: usize = 3;

/// Says what a process receives, and what it sends, delivers or returns at once, or else why it
/// does not.
pub(super) fn describe_arrival(run: &Run, id: RecordId) -> String {
    let (trace, receive) = (run.trace(), run.trace().record(id));
    let name = |node: NodeId| run.display_names()[usize::from(node)].as_str();
    let quoted = |label: String| format!("“{}”", shorten(&label, LABEL_CHARS_MAX));
    let sender = trace.message(receive.message).from;
    let clause = |effect: RecordId| {
        let record = trace.record(effect);
        let label = || run.display_message_label(record.message);
        let alike =
            sent_messages(record).filter(|message| run.display_message_label(*message) == label());
        let receivers: Vec<NodeId> = alike.map(|message| trace.message(message).to).collect();
        Some(match record.kind {
            RecordKind::Send if receivers == [sender] => format!("answers {}", quoted(label())),
            RecordKind::Send => {
                format!(
                    "sends {} to {}",
                    quoted(label()),
                    join_with_and(receivers.into_iter().map(name))
                )
            }
            RecordKind::Deliver => format!("reports {}", quoted(run.display_label(effect))),
            RecordKind::Reply => format!("returns {}", quoted(run.display_label(effect))),
            _ => return None,
        })
    };
    let is_effect = |next: &RecordId| {
        trace.record(*next).cause == id || trace.record(*next).kind == RecordKind::Reply
    };
    let effects = (id + 1..trace.len())
        .take_while(is_effect)
        .filter_map(clause)
        .take(EFFECTS_MAX);
    let arrival = format!(
        "receives {} from {}",
        quoted(run.display_message_label(receive.message)),
        name(sender)
    );
    let is_silent = effects.clone().next().is_none();
    let reason = run
        .explain(id)
        .filter(|_| is_silent)
        .map(|explanation| format!(" {}", explanation.sentence))
        .unwrap_or_default();
    format!(
        "{} {}.{reason}",
        name(receive.node),
        join_with_and(std::iter::once(arrival).chain(effects))
    )
}
