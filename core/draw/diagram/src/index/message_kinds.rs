//! Message kinds, by which users filter the diagram, and the labels of messages.

use crate::index::DiagramIndex;
use crate::index::folding::RETRIES;
use lightcone_engine::Run;
use lightcone_trace::hints::MessageHint;
use lightcone_trace::{MessageId, NONE, Record, RecordKind};

/// The message kind of link-layer frames.
pub const LINK_LAYER: &str = "link layer";

/// The kind of a message in transit. `link` is true for a link-layer frame.
pub fn kind_of_message(run: &Run, message: Option<MessageId>, link: bool) -> &'static str {
    match message {
        Some(message) if !link => run.message_kind(message),
        _ => LINK_LAYER,
    }
}

/// The message kind whose filter hides a record, if any.
pub fn message_kind_of_record(run: &Run, record: &Record) -> Option<&'static str> {
    match record.kind {
        RecordKind::Link => Some(LINK_LAYER),
        RecordKind::Drop => {
            (run.trace().record(record.cause).kind == RecordKind::Link).then_some(LINK_LAYER)
        }
        RecordKind::Send | RecordKind::Receive => Some(run.message_kind(record.message)),
        _ => None,
    }
}

/// The kind by which a diagram lists a message as hidden, and the user hides all like it. It does
/// not depend on what is drawn.
pub fn listed_kind(run: &Run, index: &DiagramIndex, message: MessageId) -> &'static str {
    let table = &index.hints.summary;
    let retry = table.retries.first_of(message).map(|_| RETRIES);
    retry
        .or_else(|| Some(table.plumbing.trip_of(message)?.name))
        .or_else(|| index.hints.bookkeeping_kind(message))
        .or_else(|| table.preliminaries.get(&message).copied())
        .unwrap_or_else(|| run.message_kind(message))
}

/// The label on the arrow of a message's copy, longest wording first. It may have none.
pub(crate) fn label_wordings(
    run: &Run,
    index: &DiagramIndex,
    message: MessageId,
    copy: u16,
    hint: &MessageHint,
) -> Vec<String> {
    let mut wordings = match &hint.wordings {
        _ if message == NONE => Vec::new(),
        _ if copy > 1 => vec!["duplicate".into()],
        Some(wordings) => wordings.clone(),
        None => vec![run.display_message_label(message)],
    };
    wordings.retain(|text| !text.is_empty());
    if index.delayed().contains(&(message, copy)) {
        let marked = wordings.iter().map(|text| format!("{text} (delayed)"));
        let shortest = wordings.last().map_or("delayed", String::as_str);
        wordings = marked.chain([shortest.into()]).collect();
    }
    wordings
}

/// How the diagram draws a message, with the wordings of its label filled in.
pub fn drawn_message(run: &Run, index: &DiagramIndex, message: MessageId) -> MessageHint {
    let hint = index.hints.message(message);
    let hint = hint.map_or_else(MessageHint::default, |hint| MessageHint::clone(hint));
    MessageHint {
        wordings: Some(label_wordings(run, index, message, 1, &hint)),
        ..hint
    }
}
