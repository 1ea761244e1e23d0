//! The line of the program behind each event.

use crate::labels::VALUE_CHARS_MAX;
use crate::note::Note;
use crate::protocol::Python;
use lightcone_base::format::shorten;
use lightcone_protocol::Context;
use lightcone_trace::{NodeId, RecordKind};

pub(crate) fn rule_for_event(
    ctx: &Context<Python>,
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
