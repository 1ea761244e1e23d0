//! Built-in scenarios.

use lightcone_base::json::{InputError, JsonObject, JsonValue, ObjectReader, list, quote};
use std::borrow::Cow;

/// A built-in scenario: a JSON file, with optional overrides for broken variants.
///
/// Declare them with [`builtin_scenarios!`](crate::builtin_scenarios).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BuiltinScenario {
    /// Used in URLs.
    pub id: &'static str,
    /// One sentence on what to watch for.
    pub watch: &'static str,
    /// A time by which the scenario has made its point.
    pub stop_us: u64,
    pub(crate) file: &'static str,
    /// Switches to set in `setup.broken`.
    pub(crate) switches: &'static [&'static str],
    /// Overrides the file's title.
    pub(crate) title: Option<&'static str>,
    pub(crate) steps: Option<&'static str>,
    pub(crate) is_lesson: bool,
    /// Ids of the views that it opens with. If empty, the lab's.
    pub lesson: &'static [&'static str],
}

impl BuiltinScenario {
    /// A scenario without overrides.
    pub const fn new(
        id: &'static str,
        stop_us: u64,
        file: &'static str,
        what_to_watch: &'static str,
    ) -> BuiltinScenario {
        BuiltinScenario {
            id,
            watch: what_to_watch,
            stop_us,
            file,
            switches: &[],
            title: None,
            steps: None,
            is_lesson: false,
            lesson: &[],
        }
    }

    pub const fn with_views(self, panels: &'static [&'static str]) -> BuiltinScenario {
        BuiltinScenario {
            lesson: panels,
            ..self
        }
    }

    /// Sets the steps, as a JSON list.
    pub const fn with_steps(self, steps: &'static str) -> BuiltinScenario {
        BuiltinScenario {
            steps: Some(steps),
            ..self
        }
    }

    /// Sets switches that break the implementation on purpose.
    pub const fn broken(self, switches: &'static [&'static str]) -> BuiltinScenario {
        BuiltinScenario { switches, ..self }
    }

    pub const fn titled(self, title: &'static str) -> BuiltinScenario {
        BuiltinScenario {
            title: Some(title),
            ..self
        }
    }

    /// Whether this is one of a lab's plain first scenarios, whose ids start with `intro`.
    pub fn is_introduction(&self) -> bool {
        self.id.split('-').next() == Some("intro")
    }

    /// Whether it was written to be read at a glance, as the introductions were. Such a run ends
    /// with its story.
    pub fn is_lesson(&self) -> bool {
        self.is_lesson || self.is_introduction()
    }

    /// The steps in the scenario's file, as a JSON list.
    pub const fn steps_json(&self) -> Option<&'static str> {
        self.steps
    }

    /// The scenario's JSON, with overrides applied.
    ///
    /// # Panics
    /// If the file is not a JSON object. A test reads all built-in scenarios.
    pub fn json(&self) -> Cow<'static, str> {
        if self.switches.is_empty() && self.title.is_none() {
            return Cow::Borrowed(self.file);
        }
        Cow::Owned(
            self.apply_overrides()
                .unwrap_or_else(|e| panic!("{}: {e}", self.id)),
        )
    }

    /// Like [`BuiltinScenario::json`], without white space.
    pub(crate) fn compact_json(&self) -> String {
        let json = self.json();
        // Only a scenario with a long program exceeds the size of a payload, and it is on one line
        // already.
        JsonValue::parse(&json)
            .and_then(|doc| doc.payload())
            .map_or_else(|_| json.to_string(), |line| line.json().into())
    }

    /// Applies the switches and the title to the file.
    fn apply_overrides(&self) -> Result<String, InputError> {
        let doc = JsonValue::parse(self.file)?;
        let mut object = doc.object()?;
        let file_title = object.take("title").map(|doc| doc.string()).transpose()?;
        let mut setup = match object.take("setup") {
            Some(doc) => copy_remaining_fields(&mut doc.object()?)?,
            None => JsonObject::new(),
        };
        let mut derived = copy_remaining_fields(&mut object)?;
        if let Some(title) = self.title.or(file_title.as_deref()) {
            derived.text("title", title);
        }
        setup.raw(
            "broken",
            &list(self.switches.iter().map(|switch| quote(switch))),
        );
        Ok(derived.raw("setup", &setup.end()).end())
    }
}

/// Copies the fields that have not been taken yet.
fn copy_remaining_fields(object: &mut ObjectReader<'_>) -> Result<JsonObject, InputError> {
    let mut copy = JsonObject::new();
    for key in object.keys() {
        copy.raw(&key, object.need(&key)?.payload()?.json());
    }
    Ok(copy)
}
