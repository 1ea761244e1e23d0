//! The headings above a lab's requests.

use super::Mark;
use lightcone_trace::Trace;

/// Requests of one instant share a column. With one each, they would seem to follow each other.
pub(super) fn join_simultaneous(trace: &Trace, marks: &mut [Mark]) {
    let mut first: Option<(u64, &mut String)> = None;
    for mark in marks.iter_mut().filter(|mark| mark.column.is_some()) {
        let at_us = trace.record(mark.id).at_us;
        match &mut first {
            Some((first_us, heading)) if *first_us == at_us => {
                heading.push_str(", ");
                heading.extend(mark.column.take());
            }
            _ => first = mark.column.as_mut().map(|heading| (at_us, heading)),
        }
    }
}
