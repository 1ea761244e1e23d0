//! Error traces of TLC, the TLA+ model checker, whose states have the variables `Host` and `Clock`.

use super::position::{EventRanges, lines_with_offsets};
use crate::clock::ParsedClock;
use crate::text::range_in;

/// Whether a text is such a trace.
pub(super) fn is_trace(text: &str) -> bool {
    text.contains("\n/\\ Host = ") && text.contains("\n/\\ Clock = ")
}

/// Reports each state as an event named after its action.
pub(super) fn for_each_event(text: &str, on_event: &mut dyn FnMut(EventRanges)) {
    let mut lines = lines_with_offsets(text).peekable();
    while let Some((start, line)) = lines.next() {
        let Some((_, action)) = line.split_once(": <") else {
            continue;
        };
        let event = range_in(text, action.split([' ', '>']).next().unwrap_or(action));
        let mut host = None;
        let mut clock = None;
        let mut end = start;
        while let Some((offset, line)) = lines.next_if(|(_, line)| line.starts_with(['/', ' '])) {
            let value = |name| {
                line.strip_prefix(name)
                    .map(|value| range_in(text, value.trim().trim_matches('"')))
            };
            host = host.or(value("/\\ Host = "));
            clock = clock.or(value("/\\ Clock = "));
            end = offset + line.len();
        }

        // In the initial state, no host has done anything yet, so that state is not an event.
        let is_initial = |clock| {
            ParsedClock::parse(clock)
                .is_some_and(|parsed_clock| parsed_clock.counters.iter().all(|c| *c == 0))
        };
        if let Some(host) = host
            && clock.clone().is_some_and(|clock| !is_initial(&text[clock]))
        {
            on_event(EventRanges {
                full: start..end,
                host,
                clock,
                description: event,
                message_id: None,
            });
        }
    }
}
