//! Error traces of TLC, the TLA+ model checker, whose states have the variables `Host` and `Clock`.

use super::row::{Row, lines, range_in};
use crate::clock::Stamp;

/// Whether a text is such a trace.
pub(super) fn is_trace(text: &str) -> bool {
    text.contains("\n/\\ Host = ") && text.contains("\n/\\ Clock = ")
}

/// Reports each state as an event named after its action.
pub(super) fn each(text: &str, on: &mut dyn FnMut(Row)) {
    let mut lines = lines(text).peekable();
    while let Some((start, line)) = lines.next() {
        let Some((_, action)) = line.split_once(": <") else { continue };
        let event = range_in(text, action.split([' ', '>']).next().unwrap_or(action));
        let (mut host, mut clock, mut end) = (None, None, start);
        while let Some((at, line)) = lines.next_if(|(_, line)| line.starts_with(['/', ' '])) {
            let value = |name| line.strip_prefix(name).map(|value| range_in(text, value.trim().trim_matches('"')));
            host = host.or(value("/\\ Host = "));
            clock = clock.or(value("/\\ Clock = "));
            end = at + line.len();
        }
        // In the initial state, no host has done anything yet.
        let is_initial = |clock| Stamp::parse(clock).is_some_and(|stamp| stamp.counters.iter().all(|c| *c == 0));
        if let Some(host) = host.filter(|_| clock.clone().is_some_and(|clock| !is_initial(&text[clock]))) {
            on(Row { all: start..end, host, clock, event, id: None });
        }
    }
}
