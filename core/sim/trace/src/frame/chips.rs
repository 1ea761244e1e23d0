//! Tables whose cells hold chips in the diagram's colours.

use crate::RecordId;
use crate::explanation::Question;
use crate::hints::Hue;
use serde::Serialize;

/// How a chip is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, strum::IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum ChipStyle {
    /// Text without a box. It is coloured unless its hue is black.
    #[default]
    Text,
    /// Bold text without a box.
    Bold,
    /// A pale box, like a band.
    Soft,
    /// A box in full colour, like a delivery.
    Filled,
    /// A dashed outline, for what is not final yet.
    Dashed,
}

/// A word or value in a table. Its text must not depend on its colour, because a copy of the table
/// has none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Chip {
    pub text: String,
    pub style: ChipStyle,
    #[serde(skip)]
    pub hue: Hue,
    /// The question that the lab answers when the user clicks it.
    #[serde(skip)]
    pub why: Option<Question>,
}

impl Chip {
    pub fn new(text: impl Into<String>, style: ChipStyle, hue: Hue) -> Chip {
        Chip {
            text: text.into(),
            style,
            hue,
            why: None,
        }
    }

    pub fn text(text: impl Into<String>) -> Chip {
        Chip::new(text, ChipStyle::Text, Hue::Black)
    }

    pub fn bold(text: impl Into<String>) -> Chip {
        Chip::new(text, ChipStyle::Bold, Hue::Black)
    }

    /// Grey text, for remarks and placeholders.
    pub fn muted(text: impl Into<String>) -> Chip {
        Chip::new(text, ChipStyle::Text, Hue::Grey)
    }

    /// Makes the chip a link that asks a question.
    pub fn with_question(self, question: impl Into<Option<Question>>) -> Chip {
        Chip {
            why: question.into(),
            ..self
        }
    }
}

/// A row of [`Panel::Chips`](super::Panel::Chips). Its first cell is its header.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ChipRow {
    /// One list of chips for each column.
    pub cells: Vec<Vec<Chip>>,
    /// Whether it is about the latest event. Such a row is highlighted and scrolled into view.
    pub is_current: bool,
    /// The event that a click on its header selects.
    #[serde(skip)]
    pub event: Option<RecordId>,
}

impl ChipRow {
    pub fn new(cells: Vec<Vec<Chip>>) -> ChipRow {
        ChipRow {
            cells,
            is_current: false,
            event: None,
        }
    }
}
