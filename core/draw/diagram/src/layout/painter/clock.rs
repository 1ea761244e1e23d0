//! The label with an event's name and clock, and the room that it takes.

use crate::scene::font::text_width;

/// The usual font size of clocks.
pub(crate) const CLOCK_FONT: f32 = 12.0;
/// The distance between an event's name and its clock.
const NAME_GAP: f32 = 4.0;

/// An event's name and timestamp.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Clock {
    pub(crate) name: String,
    /// A user's name is as prominent as the timestamp.
    pub(crate) is_named_by_user: bool,
    /// The timestamp in pieces, each with whether it is bold.
    pub(crate) runs: Vec<(String, bool)>,
    pub(crate) size: f32,
    /// Whether the protocol's clock differs from the correct one.
    pub(crate) is_wrong: bool,
}

impl Clock {
    pub(crate) fn name_size(&self) -> f32 {
        if self.is_named_by_user {
            self.size
        } else {
            (self.size - 4.0).max(CLOCK_FONT)
        }
    }

    /// Where the timestamp starts, measured from the start of the name.
    pub(crate) fn indent(&self) -> f32 {
        let gap = if self.name.is_empty() || self.runs.is_empty() {
            0.0
        } else {
            NAME_GAP
        };
        text_width(&self.name, self.name_size(), self.runs.is_empty()) + gap
    }

    pub(crate) fn width(&self) -> f32 {
        self.indent()
            + self
                .runs
                .iter()
                .map(|(text, bold)| text_width(text, self.size, *bold))
                .sum::<f32>()
    }
}
