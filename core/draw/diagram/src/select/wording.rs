//! Chooses among the wordings that a lab gives each label, which are sorted from the longest on.

use lightcone_trace::hints::{BandHint, BandShape, Hue};

/// How briefly a run's messages and states are named. Every size but a phone's gets the same words.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Wording {
    Full,
    /// A message with three wordings has its second.
    Usual,
    /// A state is only named, unless it has a number that matters, such as a leader's term.
    #[default]
    Brief,
    /// A message with two wordings has its second too.
    Short,
    Shortest,
    /// For a phone, which has room for a state's word beside its band, but not for long words between arrows.
    Narrow,
}

impl Wording {
    /// Those among which the planner chooses.
    pub(crate) const PLANNED: [Wording; 5] = [
        Wording::Full,
        Wording::Usual,
        Wording::Brief,
        Wording::Short,
        Wording::Shortest,
    ];

    /// Empty if the message has no label.
    pub(crate) fn of_message(self, mut wordings: Vec<String>) -> String {
        let Some(last) = wordings.len().checked_sub(1) else {
            return String::new();
        };
        wordings.swap_remove(match self {
            Wording::Full => 0,
            Wording::Usual | Wording::Brief => last / 2,
            Wording::Short | Wording::Narrow => last.div_ceil(2),
            Wording::Shortest => last,
        })
    }

    pub(crate) fn of_state(self, band: &BandHint) -> &str {
        let (Some(longest), Some(shortest)) = (band.wordings.first(), band.wordings.last()) else {
            return "";
        };
        // A value alone would say nothing, as in "Counter = 3".
        if longest.ends_with(shortest) && shortest.starts_with(char::is_numeric) {
            return longest;
        }
        // In "+30.00 waits", the number is only a message's name.
        let has_number = band.hue != Hue::Grey
            && longest.contains(char::is_numeric)
            && longest.starts_with(char::is_alphabetic);
        match self {
            Wording::Narrow if has_number || band.hue == Hue::Grey => shortest,
            Wording::Full | Wording::Usual | Wording::Narrow => longest,
            Wording::Brief | Wording::Short if has_number => longest,
            // A box stands for messages, and is named as fully as they are.
            Wording::Brief if band.shape == BandShape::Solid => longest,
            Wording::Brief | Wording::Short | Wording::Shortest => shortest,
        }
    }
}
