//! The user's changes to single steps. The other steps stay as the run gives them.

use crate::Step;
use crate::steps::{read_limited_text, read_nonempty_line};
use lightcone_base::json::{InputError, JsonObject, JsonValue};

/// What the user has said about one event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Remark {
    /// The pattern of the action that the event belongs to. Empty in the start-up.
    pub action: String,
    /// The event's pattern among those of that action. Empty if an edit has removed the event.
    pub event: String,
    /// The sentence of the step that begins there. If it is empty, the step keeps its own.
    pub says: String,
    /// Shown only to the speaker.
    pub notes: String,
    /// Whether the step that begins there is left out.
    pub is_hidden: bool,
}

impl Remark {
    /// A text that belongs to no event.
    pub fn unattached(says: &str, notes: &str) -> Remark {
        Remark {
            says: says.into(),
            notes: notes.into(),
            ..Remark::default()
        }
    }

    pub fn has_text(&self) -> bool {
        !self.says.is_empty() || !self.notes.is_empty()
    }

    pub(crate) fn read(doc: &JsonValue<'_>) -> Result<Remark, InputError> {
        let mut object = doc.object()?;
        let mut pattern = |key| object.take(key).map(|doc| doc.string()).transpose();
        let action = pattern("action")?.unwrap_or_default();
        let event = pattern("event")?.unwrap_or_default();
        let says = object.take("says").map(|doc| read_nonempty_line(&doc));
        let notes = object.take("notes");
        let notes = notes.map(|doc| read_limited_text(&doc, Step::NOTES_CHARS_MAX));
        let remark = Remark {
            action,
            event,
            says: says.transpose()?.unwrap_or_default(),
            notes: notes.transpose()?.unwrap_or_default(),
            is_hidden: object.take("hidden").map_or(Ok(false), |doc| doc.bool())?,
        };
        object.finish()?;
        Ok(remark)
    }

    pub(crate) fn json(&self) -> String {
        let mut object = JsonObject::new();
        let texts = [
            ("action", &self.action),
            ("event", &self.event),
            ("says", &self.says),
            ("notes", &self.notes),
        ];
        for (key, text) in texts.into_iter().filter(|(_, text)| !text.is_empty()) {
            object.text(key, text);
        }
        if self.is_hidden {
            object.bool("hidden", true);
        }
        object.end()
    }
}
