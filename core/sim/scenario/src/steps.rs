//! The steps of a scenario: the events that its figure must contain and at which its presentation
//! stops.

use crate::Scenario;
use lightcone_base::json::{InputError, JsonObject, JsonValue};

/// Maximum number of steps in a scenario.
const STEPS_MAX: usize = 200;
/// Maximum length of a step's event and sentence, in characters. The sentence has to fit on a
/// slide.
const LINE_CHARS_MAX: usize = 500;
const NOTES_CHARS_MAX: usize = 10_000;

/// An event and its meaning. Steps never affect the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// A reference as in guides, such as `receive P2 #1`. It is looked up when the run is shown.
    pub event: String,
    /// The caption.
    pub says: String,
    /// Shown only to the speaker.
    pub notes: String,
    /// Whether figures must contain the event.
    pub figure: bool,
}

impl Step {
    /// Limits for an editor, which must not store what cannot be read again.
    pub const COUNT_MAX: usize = STEPS_MAX;
    pub const TEXT_CHARS_MAX: usize = LINE_CHARS_MAX;
    pub const NOTES_CHARS_MAX: usize = NOTES_CHARS_MAX;

    fn read(doc: &JsonValue<'_>) -> Result<Step, InputError> {
        let mut object = doc.object()?;
        let step = Step {
            event: read_nonempty_line(&object.need("event")?)?,
            says: read_nonempty_line(&object.need("says")?)?,
            notes: object
                .take("notes")
                .map(|doc| read_limited_text(&doc, NOTES_CHARS_MAX))
                .transpose()?
                .unwrap_or_default(),
            figure: object.take("figure").map_or(Ok(true), |doc| doc.bool())?,
        };
        object.finish()?;
        Ok(step)
    }

    pub(crate) fn json(&self) -> String {
        let mut object = JsonObject::new();
        object.text("event", &self.event).text("says", &self.says);
        if !self.notes.is_empty() {
            object.text("notes", &self.notes);
        }
        if !self.figure {
            object.bool("figure", false);
        }
        object.end()
    }
}

pub(crate) fn read_limited_text(
    doc: &JsonValue<'_>,
    chars_max: usize,
) -> Result<String, InputError> {
    let text = doc.string()?;
    if text.chars().count() > chars_max {
        return doc.error(format!("the text is longer than {chars_max} characters"));
    }
    Ok(text)
}

pub(crate) fn read_nonempty_line(doc: &JsonValue<'_>) -> Result<String, InputError> {
    let line = read_limited_text(doc, LINE_CHARS_MAX)?;
    if line.trim().is_empty() {
        doc.error("the text is empty")
    } else {
        Ok(line)
    }
}

pub(crate) fn read(doc: &JsonValue<'_>) -> Result<Vec<Step>, InputError> {
    let items = doc.list()?;
    if items.len() > STEPS_MAX {
        return doc.error(format!(
            "this scenario has {} steps; the limit is {STEPS_MAX}",
            items.len()
        ));
    }
    items.iter().map(Step::read).collect()
}

impl Scenario {
    /// The scenario's own steps, or else those of the built-in scenario that it equals.
    pub fn effective_steps(&self) -> Vec<Step> {
        let own = self.own_steps();
        // The built-in sentences have the usual names in them.
        if own.is_empty() && !self.has_user_names() {
            self.builtin_steps().unwrap_or_default()
        } else {
            own
        }
    }

    /// The steps that the scenario's file lists.
    pub fn own_steps(&self) -> Vec<Step> {
        self.steps
            .iter()
            .filter(|step| !step.is_annotation())
            .cloned()
            .collect()
    }

    /// Replaces [`Scenario::own_steps`], and keeps the subtitle, the names and the script.
    pub fn set_own_steps(&mut self, steps: Vec<Step>) {
        self.steps.retain(Step::is_annotation);
        self.steps.splice(..0, steps);
    }

    /// The file that a user saves. It includes a built-in scenario's steps, so that they can be
    /// edited.
    pub fn to_editable_json(&self) -> String {
        let mut editable = self.clone();
        editable.set_own_steps(self.effective_steps());
        editable.to_json()
    }

    pub(crate) fn builtin_steps(&self) -> Option<Vec<Step>> {
        let builtin = self.builtin()?;
        let steps = match builtin.steps_json() {
            Some(own) => JsonValue::parse(own),
            None => JsonValue::parse(self.lab.spec().steps)
                .and_then(|all| all.object()?.need(builtin.id)),
        };
        read(&steps.ok()?).ok()
    }
}
