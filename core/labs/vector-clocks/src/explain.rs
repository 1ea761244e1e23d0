//! Why a component of a clock is out of date.

use super::VectorClocks;
use lightcone_protocol::{PastSearch, ProcessView};
use lightcone_trace::explanation::{Explanation, Question};

/// The question's item is the component.
pub(super) fn explain_panel_item(
    past: &PastSearch<'_, VectorClocks>,
    processes: &[ProcessView<'_, VectorClocks>],
    question: Question,
) -> Option<Explanation> {
    let (me, k) = (question.node, question.item);
    let known = *processes[usize::from(me)].durable.get(k)?;
    let (name, other) = (past.ctx.name(me), &past.ctx.names[k]);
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
