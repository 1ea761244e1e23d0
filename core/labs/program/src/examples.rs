//! The programs that come with the lab.

use lightcone_tables::Example;

macro_rules! examples {
    ($($topic:literal: $($id:literal),+;)+) => {
        &[$($(Example { id: $id, topic: $topic, source: include_str!(concat!("../../../../programs/", $id, ".py")) }),+),+]
    };
}

/// In the order in which courses teach them.
pub const ALL: &[Example] = examples! {
    "First steps": "first", "new";
};

const TITLE_CHARS_MAX: usize = 40;

/// Splits a summary such as "Bully: elects a leader." into the title and the rest.
pub(crate) fn split_title(summary: &str) -> Option<(&str, &str)> {
    summary.split_once(": ").filter(|(title, _)| title.chars().count() <= TITLE_CHARS_MAX)
}
