//! What a scene records for its footer. The layout draws it.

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
    /// Plurals, such as "heartbeats".
    pub hidden: Vec<String>,
}

impl DiagramNote {
    /// "Hidden: heartbeats, disk writes"; `None` if nothing is.
    pub fn hidden_text(&self) -> Option<String> {
        (!self.hidden.is_empty()).then(|| format!("Hidden: {}", self.hidden.join(", ")))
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
