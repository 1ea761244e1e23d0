//! Positions of lines and events in a log.

use std::ops::Range;

/// The byte ranges of the parts of an event.
#[derive(Clone, Debug)]
pub(super) struct EventRanges {
    pub(super) full: Range<usize>,
    pub(super) host: Range<usize>,
    pub(super) clock: Option<Range<usize>>,
    pub(super) description: Range<usize>,
    /// Whether a message is sent rather than received, and its id.
    pub(super) message_id: Option<(bool, Range<usize>)>,
}

impl EventRanges {
    pub(super) fn id(&self, is_send: bool) -> Option<Range<usize>> {
        let (sends, id) = self.message_id.clone()?;
        (sends == is_send).then_some(id)
    }
}

/// Each line with its offset.
pub(super) fn lines_with_offsets(text: &str) -> impl Iterator<Item = (usize, &str)> {
    text.split('\n').scan(0, |next, line| {
        Some((std::mem::replace(next, *next + line.len() + 1), line))
    })
}

/// The range of `part`, which must be a slice of `text`.
pub(crate) fn range_in(text: &str, part: &str) -> Range<usize> {
    let start = part.as_ptr().addr() - text.as_ptr().addr();
    start..start + part.len()
}

pub(crate) fn count_filled_lines(text: &str) -> usize {
    text.lines().filter(|line| !line.trim().is_empty()).count()
}
