//! What the user has hidden in a run's diagram, or brought back into it.

use lightcone_base::json::{InputError, JsonObject, JsonValue};

/// Something that a diagram can draw or leave out.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Element {
    /// All messages or events of a kind, such as `heartbeats`.
    Kind(String),
    /// The lane of the process with this id.
    Process(String),
    /// One message, by the patterns of its action and its send. See [`Remark`](crate::Remark).
    Message { action: String, event: String },
}

impl Element {
    pub(crate) fn read(doc: &JsonValue<'_>) -> Result<Element, InputError> {
        let mut object = doc.object()?;
        let mut text = |key| object.take(key).map(|doc| doc.string()).transpose();
        let element = match [
            text("kind")?,
            text("process")?,
            text("action")?,
            text("event")?,
        ] {
            [Some(kind), None, None, None] => Element::Kind(kind),
            [None, Some(id), None, None] => Element::Process(id),
            [None, None, action, Some(event)] => Element::Message {
                action: action.unwrap_or_default(),
                event,
            },
            _ => return doc.error("expected one of \"kind\", \"process\" and \"event\""),
        };
        object.finish()?;
        Ok(element)
    }

    pub(crate) fn json(&self) -> String {
        let mut object = JsonObject::new();
        match self {
            Element::Kind(kind) => object.text("kind", kind),
            Element::Process(id) => object.text("process", id),
            Element::Message { action, event } if action.is_empty() => object.text("event", event),
            Element::Message { action, event } => {
                object.text("action", action).text("event", event)
            }
        };
        object.end()
    }
}

/// The user's exceptions from what a diagram would draw by itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Visibility {
    pub hidden: Vec<Element>,
    pub shown: Vec<Element>,
}

impl Visibility {
    pub fn is_empty(&self) -> bool {
        self.hidden.is_empty() && self.shown.is_empty()
    }

    pub fn hide(&mut self, element: Element) {
        self.shown.retain(|other| *other != element);
        if !self.hidden.contains(&element) {
            self.hidden.push(element);
        }
    }

    /// Takes back the hiding of an element, or else shows one that the diagram leaves out by itself.
    pub fn show(&mut self, element: Element) {
        if self.hidden.contains(&element) {
            self.hidden.retain(|other| *other != element);
        } else if !self.shown.contains(&element) {
            self.shown.push(element);
        }
    }
}
