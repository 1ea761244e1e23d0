//! Puts the moment of a command into words that name an event, and not a time.

use crate::anchor::write_pattern;
use crate::messages::MessageEdit;
use crate::print::with_time;
use crate::{CompiledScript, Placement};
use lightcone_base::json::millis_text;
use lightcone_engine::{EventPattern, Run};
use lightcone_trace::{ActionTime, MessageId, RecordId, RecordKind};
use std::ops::Range;

/// The records among which a line looks for its event, if it stands below these commands.
pub(super) fn scope_below<'a>(
    run: &Run,
    above: impl Iterator<Item = &'a Placement>,
) -> Range<RecordId> {
    let commands = above.filter(|placement| placement.begins_scope());
    let from_us = commands.filter_map(|placement| placement.at_us(run)).max();
    run.trace().first_at(from_us.unwrap_or(0))..run.trace().len()
}

/// Whether a reader of the diagram would say that something has happened there.
fn is_notable(run: &Run, id: RecordId) -> bool {
    use RecordKind::{Crash, Heal, Network, Partition, Pause, Restart, Resume};
    let kind = run.trace().record(id).kind;
    let is_fault = matches!(
        kind,
        Crash | Restart | Pause | Resume | Partition | Heal | Network
    );
    is_fault || kind == RecordKind::Request || (kind.ticks() && !run.is_background(id))
}

/// The start of a line whose command happens at `time`, such as `when P2 receive tea + 5: `. It has
/// the time itself only if nothing has happened in `scope` by then.
pub(super) fn timing(run: &Run, scope: Range<RecordId>, time: ActionTime) -> String {
    let pattern = |id| EventPattern::of(run, id, None, scope.clone());
    let at_us = match time {
        ActionTime::After(id) => {
            return format!("as soon as {}: ", write_pattern(run, &pattern(id)));
        }
        ActionTime::At(us) => us,
    };
    let trace = run.trace();
    let Some(last) =
        (scope.start..scope.end.min(trace.count_until(at_us))).rfind(|id| is_notable(run, *id))
    else {
        return with_time(time, "");
    };

    // Of the events of that instant, prefer one that needs no number, and what a request causes to
    // the request itself.
    let last_us = trace.record(last).at_us;
    let instant = (trace.first_at(last_us)..=last).filter(|id| is_notable(run, *id));
    let best = instant
        .map(pattern)
        .min_by_key(|pattern| (pattern.kind == RecordKind::Request, pattern.ordinal));
    when(run, &best.unwrap_or_else(|| pattern(last)), at_us - last_us)
}

fn when(run: &Run, pattern: &EventPattern, offset_us: u64) -> String {
    let event = write_pattern(run, pattern);
    match offset_us {
        0 => format!("when {event}: "),
        us => format!("when {event} + {}: ", millis_text(us)),
    }
}

/// A line such as `when P1 send tea to P2: drop it`.
pub(super) struct MessageLine {
    /// The position, among the script's commands, of the one that it precedes.
    pub(super) next: Option<usize>,
    pub(super) timing: String,
    pub(super) command: String,
}

impl MessageLine {
    /// The line goes below the last command before the message is sent. It acts `offset_us` later.
    pub(super) fn new(
        script: &CompiledScript,
        run: &Run,
        message: MessageId,
        offset_us: u64,
        edit: MessageEdit,
    ) -> MessageLine {
        let sent = run.trace().message(message);
        let all = &script.placements;
        let is_later = |placement: &Placement| {
            placement.begins_scope() && placement.at_us(run).is_some_and(|us| us > sent.sent_us)
        };
        let later = all.iter().position(is_later).unwrap_or(all.len());
        // A wait would otherwise be over before the message is changed.
        let index = all[..later]
            .iter()
            .rposition(|placement| !placement.is_pause());
        let index = index.map_or(0, |index| index + 1);

        let scope = scope_below(run, all[..index].iter());
        let pattern = EventPattern::of(run, sent.send, Some(message), scope);
        MessageLine {
            next: (index < all.len()).then_some(index),
            timing: when(run, &pattern, offset_us),
            command: edit.to_string(),
        }
    }
}
