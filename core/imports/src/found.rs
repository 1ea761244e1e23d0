//! Where an expression has matched a text: found here, or by whoever else runs expressions, such as a browser.

use std::ops::Range;

/// In a row: this group has matched nothing.
pub const NONE: u32 = u32::MAX;

/// The events of a text, part by part.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// Names of the groups.
    pub groups: Vec<String>,
    /// The executions, in their order.
    pub parts: Vec<Part>,
}

/// What was found in the part of a text that is one execution.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Part {
    /// What it is called, if it has a name.
    pub label: String,
    /// Where it stands, in bytes.
    pub range: Range<usize>,
    /// For each match where it begins and ends, then the same for each group, in bytes; [`NONE`] twice for a group without a match.
    pub rows: Vec<u32>,
}

/// A match.
pub(super) struct Row<'a>(pub(super) &'a [u32]);

impl Row<'_> {
    /// Where it stands; `None` where a range is none of the text, as only a broken reader would have it.
    pub(super) fn range(&self, column: usize, text: &str) -> Option<Range<usize>> {
        let (from, to) = (*self.0.get(2 * column)?, *self.0.get(2 * column + 1)?);
        let range = from as usize..to as usize;
        (from != NONE && text.get(range.clone()).is_some()).then_some(range)
    }
}

impl Found {
    /// The column of a group; the match itself has the first one.
    pub(super) fn column(&self, name: &str) -> Option<usize> {
        self.groups.iter().position(|group| group == name).map(|place| place + 1)
    }

    pub(super) fn rows<'a>(&self, part: &'a Part) -> impl Iterator<Item = Row<'a>> {
        part.rows.chunks_exact(2 * (self.groups.len() + 1)).map(Row)
    }
}
