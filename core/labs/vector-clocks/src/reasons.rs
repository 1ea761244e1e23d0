//! The rule of the algorithm behind each event, with its source.

use super::{Setup, VectorClocks};
use lightcone_protocol::Context;
use lightcone_trace::{NodeId, RecordKind};

pub(super) fn rule_for_event(
    ctx: &Context<VectorClocks>,
    kind: RecordKind,
    node: NodeId,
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
            "Broken on purpose: {name} takes the maximum in each component but does not increment \
             its own component."
        ),
        RecordKind::Receive => format!(
            "{name} takes the component-wise maximum of its clock and the message's timestamp, \
             then increments its own component."
        ),
        RecordKind::Send => {
            format!(
                "Sending is an event: {name} increments its own component and attaches its clock \
                 to the message."
            )
        }
        RecordKind::Local => {
            format!("This is a local event, so {name} only increments its own component.")
        }
        _ => return None,
    };
    Some((text, "Fidge 1988; Mattern 1989, §5"))
}
