//! What a scene records for its footer. The layout draws it.

use lightcone_scenario::Element;
use lightcone_trace::RecordKind;
use lightcone_trace::hints::BandKey;

/// What a symbol in the diagram stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LegendSymbol {
    Event(RecordKind),
    /// A faint arrow.
    Routine,
    Violation,
    /// A dashed arrow.
    Notification,
    Band(BandKey),
}

/// How to read a diagram, and what it hides.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DiagramNote {
    /// Whole sentences, such as "Not to scale."
    pub remarks: Vec<String>,
    pub hidden: Vec<HiddenEntry>,
}

/// Something that a diagram hides.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HiddenEntry {
    /// Such as "heartbeats (48)".
    pub text: String,
    /// What to show so that it is drawn.
    pub elements: Vec<Element>,
}

impl From<&str> for HiddenEntry {
    /// Something that cannot be brought back.
    fn from(text: &str) -> HiddenEntry {
        HiddenEntry {
            text: text.into(),
            elements: Vec::new(),
        }
    }
}

/// What stands under a diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Footer {
    /// The symbols that the picture uses, with their meanings.
    pub legend: Vec<(LegendSymbol, &'static str)>,
    pub note: DiagramNote,
    /// Whether the scene has its shapes already.
    pub is_drawn: bool,
}

impl DiagramNote {
    /// "Hidden: heartbeats (48), disk writes (3)"; `None` if nothing is.
    pub fn hidden_text(&self) -> Option<String> {
        let texts = Vec::from_iter(self.hidden.iter().map(|entry| entry.text.as_str()));
        (!texts.is_empty()).then(|| format!("Hidden: {}", texts.join(", ")))
    }

    pub fn text(&self) -> String {
        self.remarks
            .iter()
            .cloned()
            .chain(self.hidden_text())
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Adds what another row of the picture has to say.
    pub(crate) fn merge(&mut self, other: DiagramNote) {
        extend_with_new(&mut self.remarks, other.remarks);
        extend_with_new(&mut self.hidden, other.hidden);
    }
}

pub(crate) fn extend_with_new<T: PartialEq>(list: &mut Vec<T>, mut more: Vec<T>) {
    more.retain(|item| !list.contains(item));
    list.extend(more);
}
